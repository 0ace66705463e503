//! Notes the messages of clients' requests, for their traces. It only watches: the shell takes the
//! steps after each input, and keeps them by request.

use super::pending::Pending;
use crate::context::StepContext;
use crate::{ClientTag, Effect};
use quorate_api::Message;
use quorate_api::trace::{Event, Step};
use quorate_strategies::NodeId;

#[derive(Default)]
pub(crate) struct Recorder {
    pub is_on: bool,
    /// Their times are monotonic.
    pub steps: Vec<(ClientTag, Step)>,
}

/// How far the node's output had got before a request handled an event.
pub(super) struct Mark {
    tag: ClientTag,
    effects: usize,
    own_messages: usize,
    hedges: u64,
}

impl Recorder {
    #[inline]
    fn tag_of(&self, pending: &Pending) -> Option<ClientTag> {
        if self.is_on { pending.waiting_client() } else { None }
    }

    /// None: nothing of this request is noted.
    #[inline]
    pub(super) fn mark(&self, ctx: &StepContext, pending: &Pending) -> Option<Mark> {
        let (effects, own_messages) = (ctx.out.len(), ctx.loopback.messages.len());
        Some(Mark {
            tag: self.tag_of(pending)?,
            effects,
            own_messages,
            hedges: ctx.counters.hedges,
        })
    }

    /// Notes what a request has sent since its mark.
    pub(super) fn sent(&mut self, ctx: &StepContext, pending: &Pending, mark: &Mark) {
        let mut note =
            |to, event| self.steps.push((mark.tag, Step::new(ctx.now.mono_us, to, event)));
        if ctx.counters.hedges > mark.hedges {
            note(ctx.settings.id, Event::Hedge);
        }
        let own = ctx.loopback.messages.range(mark.own_messages..).map(|it| (ctx.settings.id, it));
        let others = ctx.out[mark.effects..].iter().filter_map(|effect| match effect {
            Effect::Send { to, message } => Some((*to, message)),
            _ => None,
        });
        for (to, message) in own.chain(others) {
            match message {
                Message::Read { .. } => note(to, Event::Read),
                Message::Merge { .. } if matches!(pending, Pending::Read(_)) => {
                    note(to, Event::Repair)
                }
                Message::Merge { .. } | Message::Apply { .. } => note(to, Event::Write),
                Message::Relay { others, .. } => {
                    [to].iter().chain(&others[..]).for_each(|id| note(*id, Event::Write))
                }
                Message::Prepare { .. } => note(to, Event::Prepare),
                Message::Accept { .. } => note(to, Event::Accept),
                Message::List(_) => note(to, Event::List),
                _ => {}
            }
        }
    }

    #[inline]
    pub(super) fn heard(&mut self, now_us: u64, pending: &Pending, from: NodeId, answer: &Message) {
        let Some(tag) = self.tag_of(pending) else { return };
        let event = match answer {
            Message::Applied { .. } => Event::Versioned,
            Message::Stored { .. } => Event::Stored,
            Message::Refused { reason, .. } => Event::of_refusal(reason),
            _ => Event::Found,
        };
        self.steps.push((tag, Step::new(now_us, from, event)));
    }
}
