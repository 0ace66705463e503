//! Keeps the nodes that a recovery has given up away from the survivors.
//!
//! Those may have been a majority, and may be in a later epoch. So epochs count only within one
//! list of recoveries, and a node is shut out by its id. It learns that it is fenced from the state
//! with which a survivor answers its heartbeat.
//!
//! A survivor shuts them out from the moment at which it accepts the recovery. That vote is on its
//! disk, so the pledge outlasts a restart.

use super::Epochs;
use crate::cluster::topology::EpochState;
use crate::health::view::View;
use quorate_api::recovery::Recovery;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;
use std::collections::BTreeSet;

/// How a decided state relates to that of this node.
#[derive(PartialEq)]
pub(crate) enum Descent {
    /// The later one follows from the earlier one.
    Common,
    /// It lacks a recovery that this node knows.
    Foreign,
    /// It has recovered without this node, or without the epoch that this node is in.
    Fences,
}

/// The state that the register of an epoch has accepted.
pub(super) fn accepted_state(record: &Record) -> Option<EpochState> {
    quorate_schema::json::read(record.first()?.payload?.value).ok()
}

impl Epochs {
    pub fn recoveries(&self) -> &[Recovery] {
        self.agreement().map_or(&[], |it| &it.recoveries)
    }

    pub fn descent(&self, view: &View, told: &EpochState) -> Descent {
        let Some(news) = told.recoveries().strip_prefix(self.recoveries()) else {
            return Descent::Foreign;
        };
        // A lost node with an empty disk may have started from a state that has given it up.
        let own = view.settings.id;
        let is_lost = told.recoveries().iter().any(|it| it.lost.contains(&own));
        let Some(first) = news.first() else {
            return if is_lost { Descent::Fences } else { Descent::Common };
        };
        let ids = self.agreement().zip(told.agreement.as_ref());
        if ids.is_some_and(|(ours, theirs)| ours.id != theirs.id) {
            return Descent::Foreign;
        }
        let is_known = told.members.has(own) || told.members.removed.contains(&own);
        if is_lost || !is_known || view.epoch() >= first.epoch {
            Descent::Fences
        } else {
            Descent::Common
        }
    }

    /// This node accepts a record for the next epoch, or has done so before its start.
    pub fn note_accepted(&mut self, record: &Record) {
        let is_recovery = |it: &EpochState| {
            it.recoveries().last().is_some_and(|last| last.epoch == it.members.epoch)
        };
        if let Some(state) = accepted_state(record).filter(is_recovery) {
            let survivors = state.members.survivors(&BTreeSet::new());
            self.pledge = Some(survivors.iter().map(|it| it.id).collect());
        }
    }

    pub fn is_pledged(&self) -> bool {
        self.pledge.is_some()
    }

    /// Whether this node's disk has accepted the recovery that began this epoch.
    pub fn has_accepted_recovery(&self, epoch: u64) -> bool {
        self.is_pledged() && self.recoveries().iter().any(|it| it.epoch == epoch)
    }

    /// Whether a recovery has given a node up, or one that this node has accepted does.
    #[inline]
    pub fn has_given_up(&self, id: NodeId) -> bool {
        self.pledge.as_ref().is_some_and(|survivors| !survivors.contains(&id))
            || self.recoveries().iter().any(|it| it.lost.contains(&id))
    }

    /// The same, or the lost members may have let it join.
    #[inline]
    pub fn shuts_out(&self, view: &View, id: NodeId) -> bool {
        let is_known =
            || view.settings.addresses.contains_key(&id) || view.settings.removed.contains(&id);
        self.has_given_up(id) || !self.recoveries().is_empty() && !is_known()
    }
}
