//! Creates a keyspace in two epochs. A record does not name its resolver, so no node may hold one
//! under the prefix.
//!
//! ```text
//!   epoch e + 1   the prefix is fenced; each member searches its disk, and tells all others
//!   epoch e + 2   the keyspace is active, or the agreement names the obstacle
//! ```
//!
//! A member searches only after it has heard all others in the fenced epoch. So even if it then
//! loses its disk, no member takes it back to an epoch in which the prefix could be written. Any
//! member ends the fenced epoch, so the creation does not depend on the node that began it. Hints
//! need no search, because they hold no values.

use super::Epochs;
use crate::Effect;
use crate::topology::{ClusterState, EpochState};
use crate::view::View;
use quorate_api::Message;
use quorate_api::cluster::Agreement;
use quorate_api::extension::{Extension, FenceProgress};
use quorate_api::keyspace::{Creation, Keyspace, Obstacle};
use quorate_strategies::NodeId;
use std::collections::BTreeMap;

/// Between two equal reports, and between the proposals of two members.
pub(super) const REPEAT_US: u64 = 250_000;

/// The state of one fenced epoch.
#[derive(Default)]
pub(super) struct Verification {
    epoch: u64,
    began_us: u64,
    /// Whether each peer is clear of the prefix, and when it last reported.
    peers: BTreeMap<NodeId, (bool, u64)>,
    /// The same for this node.
    reported: Option<(bool, u64)>,
    propose_at_us: Option<u64>,
}

/// How long a creation waits for a member that makes no progress.
pub(super) fn patience_us(view: &View) -> u64 {
    (u64::from(view.settings.timing.write_timeout_ms) * 2_000).max(3_000_000)
}

fn progress(view: &View) -> Message {
    Extension::Fenced(FenceProgress::new(view.epoch(), view.replica.is_clear())).into()
}

impl Epochs {
    /// The keyspace that the cluster is creating.
    pub fn fenced(&self) -> Option<&Keyspace> {
        let creation = self.agreement()?.creation.as_ref()?;
        creation.obstacle.is_none().then_some(&creation.keyspace)
    }

    /// Proposes the next revision of the agreement, in the next epoch.
    pub(super) fn revise(&mut self, view: &View, edit: impl FnOnce(&mut Agreement)) {
        let Some(mut agreement) = self.agreement().cloned() else { return };
        agreement.revision += 1;
        edit(&mut agreement);
        let members = ClusterState { epoch: view.epoch() + 1, ..view.cluster_state() };
        self.propose(view, EpochState::new(members, Some(agreement)), None);
    }

    /// Returns whether the report is about the present fence.
    pub fn told_progress(
        &mut self,
        view: &View,
        from: NodeId,
        FenceProgress { epoch, is_clear, .. }: FenceProgress,
        out: &mut Vec<Effect>,
    ) -> bool {
        if epoch < view.epoch() {
            self.tell(view, from, out);
            return false;
        }
        let is_present = epoch == self.verification.epoch;
        if is_present && self.verification.peers.insert(from, (is_clear, view.now_us)).is_none() {
            // It may not have been in this epoch when the last report arrived.
            out.push(Effect::Send { to: from, message: progress(view) });
        }
        is_present
    }

    /// Begins to verify a fence, once in its epoch. Returns whether the replica may search its disk
    /// now. None: there is no fence, or this node is no member.
    pub fn enter_fence(&mut self, view: &View) -> Option<bool> {
        self.fenced()?;
        view.settings.addresses.get(&view.settings.id)?;
        let (epoch, began_us) = (view.epoch(), view.now_us);
        if self.verification.epoch != epoch {
            self.verification = Verification { epoch, began_us, ..Verification::default() };
        }
        Some(
            view.bootstrap.is_none()
                && view.peers().all(|id| self.verification.peers.contains_key(&id)),
        )
    }

    /// Reports on the search, and proposes the end of the fence when that is due.
    pub fn verify_fence(&mut self, view: &View, out: &mut Vec<Effect>) {
        let Some(keyspace) = self.fenced().cloned() else { return };
        let (now_us, rank) =
            (view.now_us, view.settings.addresses.range(..view.settings.id).count());
        let is_clear = view.replica.is_clear();
        let is_due = |(was, at_us): (bool, u64)| was != is_clear || now_us >= at_us + REPEAT_US;
        if self.verification.reported.is_none_or(is_due) {
            self.verification.reported = Some((is_clear, now_us));
            out.extend(view.peers().map(|to| Effect::Send { to, message: progress(view) }));
        }
        let obstacle = self.obstacle(view);
        let has_cleared = |id| self.verification.peers.get(&id).is_some_and(|it| it.0);
        if obstacle.is_none() && !(is_clear && view.peers().all(has_cleared)) {
            return;
        }
        // Members take turns, except that clients of existing keys must not wait.
        let turn = if view.replica.search.has_found { 0 } else { rank.min(4) as u64 };
        let at_us = self.verification.propose_at_us.get_or_insert(now_us + turn * REPEAT_US);
        if now_us < *at_us || self.proposed.is_some() {
            return;
        }
        *at_us = now_us + REPEAT_US;
        let end = |it: &mut Agreement| match obstacle {
            None => {
                (it.settings, it.creation) = (it.settings.clone().with_keyspaces(&[keyspace]), None)
            }
            _ => it.creation = Some(Creation::new(keyspace, it.revision, obstacle).into()),
        };
        self.revise(view, end);
    }

    fn obstacle(&self, view: &View) -> Option<Obstacle> {
        let (own, Verification { peers, began_us, .. }) = (view.settings.id, &self.verification);
        if view.replica.search.has_found {
            return Some(Obstacle::HasKeys(own));
        } else if view.settings.next.is_some() {
            return Some(Obstacle::Moving);
        }
        let others = view.peers().map(|id| (id, *peers.get(&id).unwrap_or(&(false, *began_us))));
        let mut all =
            others.chain([(own, (view.replica.is_clear(), view.replica.search.moved_us))]);
        let stalled =
            all.find(|(_, (is_clear, us))| !is_clear && view.now_us > us + patience_us(view));
        stalled.map(|it| Obstacle::Unavailable(it.0))
    }
}
