//! Why the coordinator reads a record.

use super::StepContext;
use crate::cluster::routing::OWNERS_MAX;
use quorate_api::RequestId;
use quorate_config::REPLICAS_MAX;
use quorate_strategies::NodeId;

/// So many members have room in a read beside the owners.
pub(crate) const AT_ONCE: usize = OWNERS_MAX - REPLICAS_MAX;

/// What the result of a read is used for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// It is sent to the client.
    Reply,
    /// It becomes an entry of a client's scan.
    Scan { scan: RequestId, index: usize },
    /// A delete, or a remove from a set, will replace the versions that were found.
    Delete,
    /// It replaces damaged copies. No client waits for it.
    Rebuild,
    /// Nobody's answer: the copy of an owner that missed a write.
    Handoff { to: NodeId },
    /// The owners get the copy that a stand-in has held for them. `is_last`: the stand-in will not
    /// offer it again, so they synchronise it.
    HandBack { is_last: bool },
    /// If all owners have the same tombstone, it can be removed. Earlier reads in this epoch have
    /// asked so many members for old copies.
    Collect { epoch: u64, asked: usize },
    /// The expired value of a linearizable key becomes a tombstone.
    Expire,
}

impl Purpose {
    /// The next read of a collection, if more members must be asked than one read can.
    pub(crate) fn next(self, ctx: &StepContext) -> Option<Purpose> {
        let Purpose::Collect { epoch, asked } = self else { return None };
        let asked = asked + AT_ONCE;
        let has_more = ctx.keeps_copies && asked < ctx.settings.topology.members.len();
        has_more.then_some(Purpose::Collect { epoch, asked })
    }
}
