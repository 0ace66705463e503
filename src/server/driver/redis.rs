//! Connects the Redis clients to the node.

use super::Driver;
use crate::clients::waiting::Waiter;
use crate::clients::{Client, Kind, RedisClient};
use crate::inbox::Inbound;
use crate::net::socket::Stream;
use quorate_api::atomic::program::Held;
use quorate_redis::{ClientId, Errand, Program, Session, Standing, Ticket};
use quorate_wire::TracedReply;
use std::sync::Arc;

/// How many requests that depend on each other can finish in one round, if none needs the disk or
/// a peer. Their replies then share a system call.
const PASSES: usize = 16;

impl Driver {
    pub(super) fn open_redis(&mut self, stream: Stream, session: Session) {
        if !self.shared.is_stopping() {
            self.open_client(Client::Redis(Box::new(RedisClient::new(stream, session))));
            self.state.redis.count_accepted();
        }
    }

    fn standing(&self) -> Standing {
        Standing {
            connections: self.state.clients.count(Kind::Redis),
            is_open: self.shared.is_open(),
        }
    }

    /// Gives a connection its turn. Returns whether it needs another one.
    pub(super) fn receive_redis(&mut self, id: ClientId, buffer: &mut [u8]) -> bool {
        let standing = self.standing();
        let Some(client) = self.state.clients.redis(id) else { return false };
        let arrival = client.receive(buffer, self.state.reserved.memory.reply_bytes());
        self.now = self.clocks.now();
        let mut turn = self.state.redis.turn(id, standing, &self.node, self.now);
        let has_more = client.connection.take_commands(&mut turn, arrival);
        self.state.clients.changed(id.place);
        self.submit_redis();
        has_more
    }

    pub(super) fn answer_redis(&mut self, ticket: Ticket, reply: TracedReply) {
        let (id, standing) = (ticket.client, self.standing());
        let Some(client) = self.state.clients.redis(id) else { return };
        client.connection.answer(
            &mut self.state.redis.turn(id, standing, &self.node, self.now),
            ticket,
            reply,
        );
        self.state.clients.changed(id.place);
    }

    fn submit_redis(&mut self) {
        while let Some((ticket, begun_us, errand)) = self.state.redis.calls.pop_front() {
            match errand {
                Errand::Request(request) => {
                    self.handle_call(Waiter::Redis(ticket), begun_us, request)
                }
                Errand::Work(work) => self.work(work.1, vec![work.0], Inbound::RedisWorked(ticket)),
            }
        }
    }

    /// Has the workers compute the programs for which a round is held.
    pub(super) fn prepare(&mut self, preparation: quorate_protocol::Preparation) {
        let programs = preparation.programs.iter().map_while(|it| it.logic_as()).collect();
        self.work(preparation.held, programs, Inbound::Prepared(preparation.round));
    }

    fn work(&mut self, held: Held, programs: Vec<Arc<Program>>, done: Inbound) {
        if let Some(done) = self.state.workers.submit(&self.sender, (held, programs), done) {
            self.handle(done);
        }
    }

    /// Starts the requests that have followed from this round's replies.
    pub(super) fn continue_redis(&mut self) {
        for _ in 0..PASSES {
            if self.state.redis.calls.is_empty() {
                break;
            }
            self.submit_redis();
            self.carry_out();
        }
    }
}
