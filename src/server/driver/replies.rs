//! Hands a reply of the node to all who wait for it.

use super::Driver;
use crate::waiting::{Pending, Waiter};
use quorate_api::trace::Trace;
use quorate_api::{Failure, Reply, Request};
use quorate_protocol::{ClientTag, Input};
use quorate_strategies::conflict::Shown;
use quorate_wire::TracedReply;

/// A reply of so few bytes costs less to copy than to read again.
const SMALL_BYTES: usize = 2 << 10;

impl Driver {
    /// Each equal read gets a copy. Those for which the round has no time are read again.
    pub(super) fn reply(&mut self, mut tag: ClientTag, reply: Reply) {
        self.collect_steps();
        let leader = tag;
        while let Some(pending) = self.state.waiting.remove(tag) {
            let trace = self.explain(leader, &pending, &reply);
            let Pending { waiter, kind, since_us, .. } = pending;
            if !matches!(reply, Reply::Failed(_)) {
                self.state.stats.latencies[kind as usize].record(self.now.mono_us - since_us);
            }
            let Some((next, read)) = self.state.waiting.follower(tag) else {
                return self.answer_with(waiter, reply, trace);
            };
            self.answer_with(waiter, reply.clone(), trace);
            let bytes = bytes(&reply);
            self.state.loaded_bytes += bytes;
            if bytes > SMALL_BYTES && !self.may_load() {
                return self.read_again(next, read, since_us);
            }
            tag = next;
        }
    }

    /// Begins a read, and all that follow it, anew in what is left of its time.
    fn read_again(&mut self, tag: ClientTag, mut request: Request, since_us: u64) {
        let waited_ms = ((self.now.mono_us - since_us) / 1_000) as u32;
        // No longer than usual: a client that has gone must not leave an hour of work behind.
        let timeout_ms = self.node.timeout_ms(&request).min(self.node.usual_timeout_ms());
        let left_ms = timeout_ms.saturating_sub(waited_ms);
        if left_ms == 0 {
            let what = "too many reads ask for this large value at once".to_string();
            return self.reply(tag, Reply::Failed(Failure::Overloaded { what }));
        }
        request.timeout_ms = Some(left_ms);
        self.step(Input::Client { tag, request });
    }

    pub(super) fn answer(&mut self, waiter: Waiter, reply: Reply) {
        self.answer_with(waiter, reply, None);
    }

    fn answer_with(&mut self, waiter: Waiter, reply: Reply, trace: Option<Box<Trace>>) {
        let mut reply = TracedReply::from(reply);
        reply.trace = trace;
        match waiter {
            Waiter::Session { session, tag } => self.state.sessions.reply(session, tag, reply),
            Waiter::Redis(ticket) => self.state.redis.answer(ticket, reply, &self.node, self.now),
            // The caller may have disconnected.
            Waiter::Call(caller) => drop(caller.send(reply)),
            Waiter::Once(caller) => drop(caller.send(reply.reply)),
        }
    }
}

fn bytes(reply: &Reply) -> usize {
    let Reply::Read(answer) = reply else { return 0 };
    let bytes =
        |it: &Shown| size_of::<Shown>() + it.payload.value.len() + it.payload.content_type.len();
    answer.context.len() + answer.values.iter().map(bytes).sum::<usize>()
}
