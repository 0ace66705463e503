//! Hands this node's proposal for the next epoch to the coordinator, once its placement is ready.

use crate::context::OWN_TAG;
use crate::{Effect, Node, Now};
use quorate_api::{Failure, Reply};

impl Node {
    pub(super) fn propose(&mut self, now: Now, out: &mut Vec<Effect>) {
        let view = self.view();
        let (intent, is_overtaken) = (self.epochs.intent(&view), self.epochs.is_overtaken(&view));
        let yields = self.epochs.yields_to_recovery(&view);
        let cluster = (&self.settings, &*self.routing);
        if (intent.clone())
            .is_some_and(|it| !is_overtaken && self.placer.holds(now.mono_us, cluster, it, out))
        {
            return;
        }
        let Some(request) = self.epochs.take_request() else { return };
        self.placer.release();
        let refusal = intent.and_then(|it| self.placer.refusal(&self.settings, &it));
        let (coordinator, _, mut ctx) = self.split(now, out);
        let failure = if is_overtaken {
            Failure::OtherVersion { context: Default::default() }
        } else if yields {
            Failure::Overloaded { what: "a recovery is being decided".to_string() }
        } else if let Some(why) = refusal {
            Failure::Invalid(why)
        } else {
            return coordinator.client(&mut ctx, OWN_TAG, request);
        };
        ctx.reply(OWN_TAG, Reply::Failed(failure));
    }
}
