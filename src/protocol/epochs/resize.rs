//! Changes of the replication factor. They move ranges as a join does, over two epochs.
//!
//! ```text
//!   epoch 1   n=3
//!   epoch 2   n=3, next n=5     requests need their level under both factors
//!   epoch 3   n=5
//! ```
//!
//! Both factors are part of the agreement, which is decided together with the epoch.

use super::Epochs;
use super::members::allowed_for;
use crate::cluster::topology::{ClusterState, EpochState, TopologyChange};
use crate::health::view::View;
use crate::{ClientTag, Effect};
use quorate_api::cluster::REPLICATION;
use quorate_api::factor::Factor;
use quorate_api::guarantees::Guarantees;
use quorate_api::{Failure, Reply};

impl Epochs {
    pub fn resize(
        &mut self,
        view: &View,
        tag: ClientTag,
        factor: Factor,
        change: TopologyChange,
        out: &mut Vec<Effect>,
    ) {
        match self.resized(view, factor, change) {
            Ok(state) => self.propose(view, state, Some(tag)),
            Err(failure) => out.push(Effect::Reply { tag, reply: Reply::Failed(failure) }),
        }
    }

    /// The state in which ranges begin to move for this factor, if it is allowed now.
    fn resized(
        &self,
        view: &View,
        factor: Factor,
        change: TopologyChange,
    ) -> Result<EpochState, Failure> {
        self.require(view, REPLICATION)
            .map_err(|it| Failure::Overloaded { what: it.to_string() })?;
        let members = &view.settings.topology.members;
        factor.check(members).map_err(|it| Failure::Invalid(it.to_string()))?;
        let after = view.keyspaces.guarantees_with(view.settings, &factor);
        // After a recovery, the factor may have to grow in steps.
        let shrinks = factor.total() < view.settings.replication.n;
        if let Some(why) = after.iter().find_map(Guarantees::why_unusable).filter(|_| shrinks) {
            return Err(Failure::Invalid(why));
        }
        let is_repeated = view.settings.replication.next_factor.as_ref() == Some(&factor);
        if self.proposed.is_some() || view.settings.next.is_some() && !is_repeated {
            let what = "another change is in progress (run `quorate cluster wait`)".to_string();
            return Err(Failure::Overloaded { what });
        }
        let members = allowed_for(view, TopologyChange { cancel: false, ..change }, &factor)?;
        let mut agreement = self.agreement().cloned();
        if let Some(agreement) = &mut agreement {
            agreement.revision += 1;
            agreement.next_factor = Some(factor);
        }
        let mut state = EpochState::new(members, agreement);
        self.remember_move(view, &mut state).map_err(Failure::Invalid)?;
        Ok(state)
    }

    /// The next epoch with these members, in which a move may begin.
    pub(super) fn changed_state(
        &self,
        view: &View,
        members: ClusterState,
    ) -> Result<EpochState, Failure> {
        let mut state = self.next_state(members, false);
        self.remember_move(view, &mut state).map_err(Failure::Invalid)?;
        Ok(state)
    }

    /// The next epoch with these members. If it ends a move, the next factor and the partitioner's
    /// next state take effect or are dropped.
    pub(super) fn next_state(&self, members: ClusterState, has_moved: bool) -> EpochState {
        let mut agreement = self.agreement().cloned();
        if let Some(agreement) = agreement.as_mut().filter(|_| members.next.is_none()) {
            let (factor, state) = (agreement.next_factor.take(), agreement.next_placement.take());
            agreement.revision += u64::from(factor.is_some() || state.is_some());
            if has_moved {
                factor.inspect(|it| agreement.settings.set_factor(it));
                state.into_iter().for_each(|it| agreement.placement = it);
            }
        }
        EpochState::new(members, agreement)
    }
}
