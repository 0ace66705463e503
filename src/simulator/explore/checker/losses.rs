//! Lost disks excuse nothing until the cluster has reported them, or an operator has consented.
//!
//! ```text
//!   disks are lost ──► [an operator admits them] ──► a loss is recorded ──► he acknowledges it
//!                                                     other keys may be stale   linearizable keys
//!                                                                               are cut
//! ```
//!
//! When the loss ends, most owners of such a key must have the latest value that any has.
//! In turn, a cluster must not ask for an operator unless so many disks were lost.

use super::records::{accepted, stored};
use super::{Checker, Invariant, RECOVERY_US, Violation};
use crate::explore::coverage::Feature;
use crate::explore::excuses::{Check, Excuse, first};
use crate::scenario::{DiskFault, SentRequest, Statement};
use crate::world::World;
use quorate_api::Operation;
use quorate_api::loss::Loss;
use quorate_protocol::topology::SYSTEM_PREFIX;
use quorate_strategies::NodeId;
use std::collections::BTreeMap;

#[derive(Default)]
pub struct Losses {
    /// That of the latest epoch.
    in_force: Option<Loss>,
    /// When one was last in force.
    recorded_us: Option<u64>,
    /// When a disk last waited for an operator.
    unadmitted_us: Option<u64>,
    /// When one was last acknowledged, and when it ended.
    acknowledged_us: u64,
    ended_us: Option<u64>,
    snapshots_us: BTreeMap<NodeId, u64>,
}

impl Checker {
    pub(super) fn follow_losses(&mut self, world: &World) -> Result<(), Violation> {
        if world.is_founding_anew() {
            self.follow_votes(world);
        }
        if world.loss().is_some() || self.losses.in_force.is_some() || world.may_have_forked {
            self.data_loss.report(world.now_us());
        }
        if world.loss().is_some() || self.losses.in_force.is_some() {
            self.losses.recorded_us = Some(world.now_us());
        }
        if world.loss() == self.losses.in_force.as_ref() {
            return Ok(());
        }
        let before = std::mem::replace(&mut self.losses.in_force, world.loss().cloned());
        if let Some(loss) = world.loss() {
            self.marks.insert("a possible loss was recorded");
            if before.is_none_or(|it| it.acknowledged_in.is_none()) {
                self.losses.acknowledged_us = world.now_us();
            }
            let whole = loss.nodes.iter().find(|id| !self.data_loss.since(**id, 0));
            let text = |id| format!("a loss names {id}, which has never lost data");
            return whole
                .map_or(Ok(()), |id| Err(Violation::new(Invariant::Availability, text(id))));
        }
        self.tally.features.insert(Feature::Consent);
        let keys = self.linearizable.keys().cloned();
        let is_affected = |key: &[u8]| before.iter().any(|it| it.affects(world.owners(key)));
        for key in Vec::from_iter(keys.filter(|key| is_affected(key))) {
            self.cut(world, &key, Excuse::Consent, 0);
            self.check_latest(world, &key)?;
        }
        self.losses.ended_us = Some(world.now_us());
        Ok(())
    }

    fn check_latest(&mut self, world: &World, key: &[u8]) -> Result<(), Violation> {
        let (owners, since_us) = (world.owners(key), self.losses.acknowledged_us);
        let excuse = first([
            (Excuse::SecondCluster, world.may_have_forked),
            (Excuse::Split, world.recoveries.has_split),
            (Excuse::MembersChange, world.is_moving()),
            (Excuse::Dropped, self.keyspaces.was_purged(key)),
            (Excuse::LostCopies, owners.iter().any(|id| self.data_loss.since(*id, since_us))),
        ]);
        let ballot =
            |id: &NodeId| stored(world, *id, key).as_ref().map(accepted).unwrap_or_default();
        let latest = owners.iter().map(ballot).max();
        let holders = owners.iter().filter(|id| Some(ballot(id)) == latest).count();
        if !self.tally.is_due(Check::RecoveredKeys, excuse) || 2 * holders > owners.len() {
            return Ok(());
        }
        let key = key.escape_ascii();
        let text = format!("a loss has ended, and most owners lack the latest value of `{key}`");
        Err(Violation::new(Invariant::Durability, text))
    }

    /// A snapshot from before the end of a loss may bring back what the operator has given up.
    pub(super) fn note_snapshots(&mut self, world: &World, statement: &Statement) {
        match *statement {
            Statement::Disk { node, fault: DiskFault::Snapshot } => {
                self.losses.snapshots_us.insert(node, world.now_us());
            }
            Statement::Start { node, options } if options.restored => {
                let taken_us = self.losses.snapshots_us.get(&node).copied();
                let is_over = world.loss().is_some_and(|it| it.acknowledged_in.is_some());
                if taken_us.is_some() && (is_over || taken_us <= self.losses.ended_us) {
                    let keys =
                        self.linearizable.keys().filter(|it| world.owners(it).contains(&node));
                    for key in Vec::from_iter(keys.cloned()) {
                        self.cut(world, &key, Excuse::Consent, 0);
                    }
                }
            }
            _ => {}
        }
    }

    /// This asks every node, so it is done for statements and replies only.
    pub(super) fn check_admissions(&mut self, world: &World) -> Result<(), Violation> {
        let Some((id, node)) = world.unadmitted().and_then(|id| Some((id, world.node(id)?))) else {
            return Ok(());
        };
        self.losses.unadmitted_us = Some(world.now_us());
        self.marks.insert("an empty disk waited for an operator");
        let voters = world.owners(SYSTEM_PREFIX);
        if node.epoch() != world.epoch() || 2 * self.data_loss.of(voters, 0).emptied > voters.len()
        {
            return Ok(());
        }
        let text = format!("{id} waits for an operator, though most voters have never lost a disk");
        Err(Violation::new(Invariant::Availability, text))
    }

    /// Whether a request may have been refused for want of an operator's consent.
    pub(super) fn awaited_consent(&self, sent: &SentRequest) -> bool {
        let was_so = |us: Option<u64>| us.is_some_and(|us| sent.at_us <= us + RECOVERY_US);
        let may_be_refused =
            self.is_linearizable(sent) || matches!(sent.request.operation, Operation::Scan(_));
        was_so(self.losses.unadmitted_us) || may_be_refused && was_so(self.losses.recorded_us)
    }
}
