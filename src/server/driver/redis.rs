//! Connects the Redis clients to the node.

use super::Driver;
use super::event_loop::Owner;
use crate::inbox::Inbound;
use crate::redis::{Connection, Errand, Program};
use crate::waiting::Waiter;
use quorate_api::atomic::program::Held;
use std::sync::Arc;

/// How many requests that depend on each other can finish in one round, if none needs the disk or
/// a peer. Their replies then share a system call.
const PASSES: usize = 16;

impl Driver {
    pub(super) fn open_redis(&mut self, mut connection: Box<Connection>) {
        if !self.shared.is_stopping() {
            self.watch(&mut connection.stream, Owner::Redis(self.state.redis.next_place()));
            self.state.redis.open(connection);
        }
    }

    /// Returns whether the connection may have more commands.
    pub(super) fn receive_redis(&mut self, place: usize, buffer: &mut [u8]) -> bool {
        let has_more = self.state.redis.receive(place, buffer, &self.node, || {
            self.now = self.clocks.now();
            self.now
        });
        self.submit_redis();
        has_more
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

    /// Has the workers compute the programs for which rounds are held.
    pub(super) fn begin_preparations(&mut self) {
        for preparation in self.node.take_preparations() {
            let programs = preparation.programs.iter().map_while(|it| it.logic_as()).collect();
            self.work(preparation.held, programs, Inbound::Prepared(preparation.round));
        }
    }

    fn work(&mut self, held: Held, programs: Vec<Arc<Program>>, done: Inbound) {
        if let Some(done) = self.state.redis.workers.submit(&self.sender, (held, programs), done) {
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

    pub(super) fn flush_redis(&mut self) {
        let state = &mut self.state;
        state.redis.flush(self.now.mono_us, |place| state.ready.push((Owner::Redis(place), true)));
        state.at_once |= !state.redis.calls.is_empty();
    }
}
