//! Runs the measurement for a rebalance, and shows its plan.

use crate::context::StepContext;
use crate::coordinator::census::Census;
use crate::{Effect, Node, Now};
use quorate_api::rebalance::Plan;

impl Node {
    /// The latest rebalance that this node was asked to plan.
    pub fn rebalance_plan(&self) -> Option<Plan> {
        self.epochs.rebalance_plan()
    }

    pub(super) fn with_census(
        &mut self,
        now: Now,
        out: &mut Vec<Effect>,
        event: impl FnOnce(&mut Census, &mut StepContext),
    ) {
        let mut census = std::mem::take(&mut self.census);
        event(&mut census, &mut self.split(now, out).2);
        self.census = census;
    }
}
