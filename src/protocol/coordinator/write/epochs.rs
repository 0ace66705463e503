//! What a write does when the topology changes under it.

use super::{FollowUp, TICK_US, Write, quorum};
use crate::Branch;
use crate::cluster::quorum::Quorum;
use crate::context::StepContext;

impl Write {
    pub(super) fn follow_topology(&mut self, ctx: &StepContext) {
        self.epoch = ctx.routing.epoch();
        self.owners = ctx.participants(&self.client.key);
        let quorum = quorum(ctx, &self.client, &self.owners);
        self.quorum = quorum.unwrap_or(Quorum::all(&self.owners));
        (self.declined, self.silent) = Default::default();
    }

    /// False if another version cannot replace the one in that record.
    pub(super) fn drop_record_of_former_owner(&mut self, ctx: &StepContext) -> bool {
        let Some((node, attempt, epoch)) = self.issued_by else { return true };
        // In two epochs it may have given the key away, and be about to get it back.
        if self.epoch <= epoch + 1 && ctx.owners(&self.client.key).position(node).is_some() {
            return true;
        }
        (self.issued_by, self.issued_before, self.maybe_done) = (None, None, true);
        self.current.name = attempt;
        self.add_attempt_to_context(ctx)
    }

    /// Pauses again if the new epoch needs an owner that this node has not heard yet.
    pub(super) fn awaits_new_owner(&mut self, ctx: &mut StepContext) -> bool {
        let has_paused = self.pause_us > TICK_US;
        let waits = has_paused && !self.quorum.is_met(ctx.membership.alive(&self.owners));
        if waits {
            self.wait_for_topology(ctx);
        }
        waits
    }

    /// An owner has refused for the epoch. The others may suffice, or be down without being
    /// suspected yet. So they get half of the time that is left.
    pub(super) fn limit_wait_for_the_others(&mut self, ctx: &StepContext) {
        let half_us = ctx.now.mono_us.midpoint(self.deadline_us);
        let at_us = *self.current.retry_at_us.get_or_insert(half_us);
        self.follow_up.get_or_insert(FollowUp::LookAt(at_us));
    }

    /// Tries again after a pause, because this node or an owner does not know the newest topology
    /// yet.
    pub(super) fn wait_for_topology(&mut self, ctx: &mut StepContext) {
        self.issued_before = self.current.issued.take();
        self.resume_at_us = ctx.now.mono_us + self.pause_us;
        self.pause_us *= 2;
        self.follow_up = Some(FollowUp::LookAt(self.resume_at_us));
        self.hedge_at_us = u64::MAX;
        ctx.reached(Branch::OtherEpoch);
    }
}
