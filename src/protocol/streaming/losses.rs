//! What a node does if too few of its sources have their data.
//!
//! For the votes on epochs it stays out, unless [`crate::streaming::epoch_check`] admits it. For a
//! range it reads all that is left, and has the cluster record a possible loss. Only then does it
//! serve the range, or tell others that its disk is whole.
//!
//! A record counts only if it is in force in a later epoch than the one in which this node was
//! confirmed. Its acknowledgement then comes after the disk was lost. One that is in force in the
//! same epoch may have been acknowledged already, and written upon, without this node knowing.

use super::{Bootstrap, Range};
use quorate_api::loss::Loss;
use quorate_strategies::NodeId;
use std::collections::BTreeSet;

impl Bootstrap {
    /// Whether a node has been seen without its data.
    fn is_empty(&self, id: NodeId) -> bool {
        let is_new = || self.sources.iter().any(|it| it.id == id && it.is_new == Some(true));
        if id == self.own { self.is_new } else { is_new() }
    }

    /// The empty owners of a range, if a write may have been on them alone and no record says so.
    pub(super) fn lost_owners(&self, range: &Range) -> Option<BTreeSet<NodeId>> {
        if !self.standing.is_guarded || !range.has_data {
            return None;
        }
        let is_empty = |id: NodeId| self.is_empty(id);
        let owners = range.overlap.is_loss(is_empty).then_some(&range.owners.before)?;
        let empty = BTreeSet::from_iter(owners.iter().copied().filter(|id| is_empty(*id)));
        (!self.recorded.iter().any(|it| it.is_superset(&empty))).then_some(empty)
    }

    /// The nodes that the cluster must name in a loss before this one can go on.
    pub fn unrecorded_loss(&self) -> BTreeSet<NodeId> {
        let read = self.ranges.iter().filter(|it| self.epoch_check.is_passed() && self.is_read(it));
        read.filter_map(|it| self.lost_owners(it)).flatten().collect()
    }

    /// This is in force in an epoch into which the node has carried its reading over.
    pub(super) fn note_loss(&mut self, loss: &Loss) {
        if !self.recorded.contains(&loss.nodes) {
            self.recorded.push(loss.nodes.clone());
        }
    }

    /// Whether the rules for lost disks have let it vote on epochs. It may still lack ranges.
    pub(super) fn is_admitted(&self) -> bool {
        self.is_new
            && self.standing.is_guarded
            && self.epoch_check.is_passed()
            && self.committee.as_ref().is_none_or(|it| self.is_read(it))
            && !self.has_lost_its_witnesses()
    }

    /// Whether sources that had confirmed the epoch have lost their disks before they were read, so
    /// that a vote on the next one may be missing.
    pub(super) fn has_lost_its_witnesses(&self) -> bool {
        let is_whole = |id: NodeId| {
            self.sources.iter().any(|it| it.id == id && it.is_read && it.is_new == Some(false))
        };
        self.committee.as_ref().is_some_and(|it| self.is_read(it))
            && !self.epoch_check.has_witnesses(is_whole)
    }
}
