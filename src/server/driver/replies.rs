//! Hands a reply of the node to all who wait for it.

use super::Driver;
use crate::clients::waiting::{Pending, Waiter};
use crate::inbox::Kind;
use quorate_api::trace::Trace;
use quorate_api::{Failure, Reply, Request};
use quorate_protocol::ClientTag;
use quorate_strategies::conflict::Shown;
use quorate_wire::TracedReply;

/// A reply of so few bytes costs less to copy than to read again.
const SMALL_BYTES: usize = 2 << 10;

impl Driver {
    /// Each equal read gets a copy. Those for which the round has no time are read again.
    pub(super) fn reply(&mut self, mut tag: ClientTag, reply: Reply) {
        self.collect_steps();
        let leader = tag;
        self.state.reserved.release(tag);
        while let Some(pending) = self.state.waiting.remove(tag) {
            let trace = self.explain(leader, &pending, &reply);
            let Pending { waiter, kind, since_us, .. } = pending;
            if !matches!(reply, Reply::Failed(_)) {
                if kind != Kind::Scan {
                    self.state.reserved.memory.note_value(pending.bytes + bytes(&reply));
                }
                self.state.stats.latencies[kind as usize].record(self.now.mono_us - since_us);
            }
            let Some((next, read)) = self.state.waiting.follower(tag) else {
                return self.answer_with(waiter, reply, trace);
            };
            self.answer_with(waiter, reply.clone(), trace);
            let bytes = bytes(&reply);
            self.state.loaded_bytes += bytes;
            if bytes > SMALL_BYTES && !self.may_load() {
                // It begins anew, with all that follow it.
                let again = self.with_time_left(next, read, since_us);
                return again.into_iter().for_each(|read| self.begin_read(next, read));
            }
            tag = next;
        }
    }

    /// Shortens the timeout of a read that has waited. None: it was refused, for too little is
    /// left.
    pub(super) fn with_time_left(
        &mut self,
        tag: ClientTag,
        request: Request,
        since_us: u64,
    ) -> Option<Request> {
        let waited_ms = ((self.now.mono_us - since_us) / 1_000) as u32;
        // No longer than usual: a client that has gone must not leave an hour of work behind.
        let timeout_ms = self.node.timeout_ms(&request).min(self.node.usual_timeout_ms());
        if waited_ms > 0 && waited_ms >= timeout_ms - timeout_ms / 4 {
            let what = "too many reads of large values wait (`limits.buffer_mib`)".to_string();
            self.reply(tag, Reply::Failed(Failure::Overloaded { what }));
            return None;
        }
        Some(Request { timeout_ms: Some(timeout_ms - waited_ms), ..request })
    }

    pub(super) fn answer(&mut self, waiter: Waiter, reply: Reply) {
        self.answer_with(waiter, reply, None);
    }

    fn answer_with(&mut self, waiter: Waiter, reply: Reply, trace: Option<Box<Trace>>) {
        let mut reply = TracedReply::from(reply);
        reply.trace = trace;
        match waiter {
            Waiter::Session { session: id, tag, is_write } => {
                if let Some(session) = self.state.clients.session(id) {
                    session.reply(tag, is_write, reply);
                    self.state.clients.changed(id.place);
                }
            }
            Waiter::Redis(ticket) => self.answer_redis(ticket, reply),
            // The caller may have disconnected.
            Waiter::Call(caller) => drop(caller.send(reply)),
            Waiter::Once(caller) => drop(caller.send(reply.reply)),
        }
    }
}

fn bytes(reply: &Reply) -> usize {
    let answer = match reply {
        Reply::Read(answer) => answer,
        Reply::Sum(stored) => stored,
        _ => return 0,
    };
    let bytes =
        |it: &Shown| size_of::<Shown>() + it.payload.value.len() + it.payload.content_type.len();
    answer.context.len() + answer.values.iter().map(bytes).sum::<usize>()
}
