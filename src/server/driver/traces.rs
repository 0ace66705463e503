//! Explains a request to the client that has asked for that, and to the slow log.

use super::Driver;
use crate::clients::waiting::{Pending, Waiter};
use crate::inbox::Kind;
use quorate_api::Reply;
use quorate_api::trace::{KEY_BYTES, Step, Trace, Tracing};
use quorate_protocol::ClientTag;

impl Driver {
    /// Files the steps that the node has noted with their requests.
    pub(super) fn collect_steps(&mut self) {
        let super::State { output, waiting, .. } = &mut self.state;
        output.steps.drain(..).for_each(|(tag, step)| waiting.note(tag, step));
    }

    /// The trace for a request's client, if it wants one. `leader` is the request whose reply it
    /// shares, or else itself.
    #[inline]
    pub(super) fn explain(
        &mut self,
        leader: ClientTag,
        pending: &Pending,
        reply: &Reply,
    ) -> Option<Box<Trace>> {
        let lacks_answers = matches!(reply, Reply::Failed(it) if it.lacks_answers());
        let tracing = match pending.waiter {
            Waiter::Session { session, .. } => {
                self.state.clients.session(session).map_or(Tracing::Off, |it| it.tracing)
            }
            Waiter::Redis(_) | Waiter::Call(_) => Tracing::Failures,
            Waiter::Once(_) => return None,
        };
        let is_wanted = tracing == Tracing::All || tracing == Tracing::Failures && lacks_answers;
        let now_us = self.now.mono_us;
        let is_logged =
            self.state.slow_log.admits(now_us, now_us - pending.since_us, lacks_answers);
        let trace = (is_wanted || is_logged).then(|| self.trace(leader, pending, reply))?;
        if is_logged {
            self.state.slow_log.push(now_us, Trace::clone(&trace));
        }
        is_wanted.then_some(trace)
    }

    #[cold]
    fn trace(&self, leader: ClientTag, pending: &Pending, reply: &Reply) -> Box<Trace> {
        let Pending { kind, key, since_us, .. } = pending;
        let failure = if let Reply::Failed(failure) = reply { Some(failure) } else { None };
        let mut trace = Trace::new(self.shared.id(), kind.name(), failure);
        trace.key = Some(key[..key.len().min(KEY_BYTES)].to_vec());
        (trace.ended_us, trace.took_us) = (self.now.wall_us, self.now.mono_us - since_us);
        let relative = |it: &Step| Step::new(it.at_us.saturating_sub(*since_us), it.node, it.event);
        trace.steps = self.state.waiting.steps(leader).iter().map(relative).collect();
        trace.unanswered = self.node.unanswered(&trace, (*kind != Kind::Scan).then_some(key));
        Box::new(trace)
    }
}
