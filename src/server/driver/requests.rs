//! Admits or refuses the requests of clients and operators, and hands them to the node.

use super::Driver;
use crate::clients::waiting::{Pending, Waiter};
use crate::inbox::Kind;
use crate::node::shared::SEEKING;
use bytes::Bytes;
use quorate_api::overload::{UNFINISHED_WRITES_MAX_BYTES, UnfinishedWrites, write_bytes};
use quorate_api::{Failure, Operation, Reply, Request};
use quorate_protocol::Input;
use tokio::sync::oneshot;

fn kind_of(request: &Request) -> Kind {
    match request.operation.unguarded() {
        Operation::Get | Operation::GetNewest => Kind::Get,
        Operation::Put { .. }
        | Operation::Restore(_)
        | Operation::Set(_)
        | Operation::Atomic(_)
        | Operation::Guarded(_) => Kind::Put,
        Operation::Scan(_) => Kind::Scan,
        Operation::Delete => Kind::Delete,
        Operation::Increment(_) | Operation::Sum(_) => Kind::Increment,
    }
}

impl Driver {
    /// Hands an operator's request to the node.
    pub(super) fn order(
        &mut self,
        reply: oneshot::Sender<Reply>,
        hand: impl FnOnce(&mut Self, u64),
    ) {
        if self.state.search.is_some() {
            return drop(reply.send(Reply::Failed(Failure::Overloaded { what: SEEKING.into() })));
        }
        let (waiter, since_us) = (Waiter::Once(reply), self.now.mono_us);
        let pending = Pending { waiter, kind: Kind::Put, key: Bytes::new(), bytes: 0, since_us };
        let tag = self.state.waiting.insert(pending);
        hand(self, tag);
    }

    pub(super) fn handle_call(&mut self, waiter: Waiter, begun_us: u64, request: Request) {
        let kind = kind_of(&request);
        if kind.writes() && self.node.may_have_waited(begun_us) {
            self.state.stats.writes_refused[kind as usize] += 1;
            let what = "this node was suspended or too busy, and the write may be old".to_string();
            return self.answer(waiter, Reply::Failed(Failure::Overloaded { what }));
        }
        self.handle_request(waiter, request);
    }

    /// Why this node must not serve clients, at any level.
    pub(super) fn isolation(&self) -> Option<String> {
        if self.state.search.is_some() {
            return Some(SEEKING.to_string());
        }
        // Empty nodes that name the members of a running cluster must not become a second one.
        if self.node.has_empty_disk()
            && let Some(why) = self.peers.refusal()
        {
            return Some(format!("this node has no data yet, and no link to a member: {why}"));
        }
        self.peers.exclusion().map(|why| format!("this node cannot link to most members: {why}"))
    }

    pub(super) fn handle_request(&mut self, waiter: Waiter, mut request: Request) {
        if let Some(reason) = self.isolation() {
            let failure = Failure::Refused { acks: 0, needed: 0, reason, maybe_done: false };
            return self.answer(waiter, Reply::Failed(failure));
        }
        let kind = kind_of(&request);
        // Reads need no context, and must not take the room of writes.
        request.context.take_if(|_| !kind.writes());
        let bytes = write_bytes(&request);
        let key = match &request.operation {
            Operation::Scan(scan) => scan.prefix.clone(),
            _ => request.key.clone(),
        };
        let pending = Pending { waiter, kind, key, bytes, since_us: self.now.mono_us };
        let tag = self.state.waiting.insert(pending);
        if kind != Kind::Scan {
            self.state.hot_keys.note(&request.key);
        }
        let unfinished = || UnfinishedWrites {
            bytes: self.state.waiting.bytes(),
            most_bytes: self.node.limits().queue_bytes(UNFINISHED_WRITES_MAX_BYTES),
            usual_timeout_ms: self.node.usual_timeout_ms(),
        };
        if kind.writes()
            && let Err(failure) = unfinished().check(&mut request, bytes)
        {
            self.state.stats.writes_refused[kind as usize] += 1;
            self.reply(tag, Reply::Failed(failure));
        } else if kind == Kind::Get && self.state.waiting.len() < self.node.in_flight_limit() {
            match self.state.waiting.join(tag, request) {
                Some(request) => self.begin_read(tag, request),
                None => self.state.stats.coalesced += 1,
            }
        } else {
            self.step(Input::Client { tag, request });
        }
    }
}
