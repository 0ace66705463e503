//! Creates or drops a keyspace in two epochs. A record does not name its resolver, so none may stay
//! under the prefix.
//!
//! ```text
//!   epoch e + 1   the prefix is fenced; each member searches its disk, and tells all others
//!   epoch e + 2   the keyspace is active or gone, or the agreement names the obstacle
//! ```
//!
//! A value is an obstacle, unless the operator wants it deleted. Whatever else the members hold is
//! voided in the second epoch, and each removes it by itself: see [`crate::removal::purge`].
//!
//! Reads go on meanwhile, unless the values are to be deleted. An operator may lift the fence.
//!
//! A member searches only after it has heard all others in the fenced epoch. So even if it then
//! loses its disk, no member takes it back to an epoch in which the prefix could be written. Any
//! member ends the fenced epoch, so the change does not depend on the node that began it. Hints
//! need no search, because they hold no values.

use super::Epochs;
use crate::cluster::topology::{ClusterState, EpochState};
use crate::health::view::View;
use crate::records::keyspaces::{Fence, Tolerated};
use crate::{ClientTag, Effect};
use quorate_api::Message;
use quorate_api::cluster::Agreement;
use quorate_api::keyspace::{Creation, KEYSPACE_CHANGES, Obstacle};
use quorate_api::peer::FenceProgress;
use quorate_strategies::NodeId;
use std::collections::BTreeMap;

/// Between two equal reports, and between the proposals of two members.
pub(super) const REPEAT_US: u64 = 250_000;

/// Why a change has failed that an operator has cancelled.
pub(super) const CANCELLED: &str = "it was cancelled";

/// The state of one fenced epoch.
#[derive(Default)]
pub(super) struct Verification {
    epoch: u64,
    began_us: u64,
    /// Whether each peer is clear of the prefix, and when it last reported.
    peers: BTreeMap<NodeId, (bool, u64)>,
    /// The same for this node.
    reported: Option<(bool, u64)>,
    /// A peer has records without a value under the prefix.
    has_remnants: bool,
    propose_at_us: Option<u64>,
}

/// How long a change of the keyspaces waits for a member that makes no progress.
pub(super) fn patience_us(view: &View) -> u64 {
    (u64::from(view.settings.timing.write_timeout_ms) * 2_000).max(3_000_000)
}

fn progress(view: &View) -> Message {
    let mut progress = FenceProgress::new(view.epoch(), view.replica.is_clear());
    progress.has_remnants = view.replica.search.has_remnants;
    Message::Fenced(progress)
}

/// Ends a fence in the next revision.
fn lift(next: &mut Agreement, fence: Fence, obstacle: Option<Obstacle>, has_remnants: bool) {
    let (Fence { keyspace, drops, .. }, revision) = (fence, next.revision);
    // An old snapshot may have keys of a dropped keyspace, even if no member has.
    if obstacle.is_none() && (drops || has_remnants) {
        next.purge(&keyspace.prefix);
    }
    match (drops, obstacle) {
        (false, None) => {
            next.settings = next.settings.clone().with_keyspaces(&[keyspace]);
            next.creation = None;
        }
        (false, obstacle) => {
            next.creation = Some(Creation::new(keyspace, revision, obstacle).into())
        }
        (true, None) => {
            next.retire(&keyspace);
            next.dropping = None;
        }
        (true, obstacle) => {
            if let Some(it) = &mut next.dropping {
                (it.revision, it.obstacle) = (revision, obstacle);
            }
        }
    }
}

impl Epochs {
    /// The keyspace that the cluster is creating or dropping.
    pub fn fenced(&self) -> Option<Fence> {
        let agreement = self.agreement()?;
        if let Some(it) = agreement.dropping.as_ref().filter(|it| it.obstacle.is_none()) {
            let tolerates =
                if it.deletes_data { Tolerated::Everything } else { Tolerated::Remnants };
            return Some(Fence { keyspace: it.keyspace.clone(), drops: true, tolerates });
        }
        let creation = agreement.creation.as_ref().filter(|it| it.obstacle.is_none())?;
        let can_purge = agreement.features.contains(KEYSPACE_CHANGES);
        let tolerates = if can_purge { Tolerated::Remnants } else { Tolerated::Nothing };
        Some(Fence { keyspace: creation.keyspace.clone(), drops: false, tolerates })
    }

    /// Proposes the next revision of the agreement, in the next epoch.
    pub(super) fn revise(&mut self, view: &View, edit: impl FnOnce(&mut Agreement)) {
        self.revise_for(view, None, edit);
    }

    /// The same for an operator who waits for the result.
    fn revise_for(
        &mut self,
        view: &View,
        tag: Option<ClientTag>,
        edit: impl FnOnce(&mut Agreement),
    ) {
        let Some(mut agreement) = self.agreement().cloned() else { return };
        agreement.revision += 1;
        edit(&mut agreement);
        let members = ClusterState { epoch: view.epoch() + 1, ..view.cluster_state() };
        self.propose(view, EpochState::new(members, Some(agreement)), tag);
    }

    /// Proposes to lift a fence without its change.
    pub(super) fn cancel(&mut self, view: &View, tag: ClientTag, fence: Fence) {
        let (drops, obstacle) = (fence.drops, Obstacle::Unavailable(view.settings.id));
        self.revise_for(view, Some(tag), |next| {
            lift(next, fence, Some(obstacle), false);
            match drops {
                true => next.dropping.iter_mut().for_each(|it| it.is_cancelled = true),
                false => next.creation.iter_mut().for_each(|it| it.is_cancelled = true),
            }
        });
    }

    /// Returns whether the report is about the present fence.
    pub fn told_progress(
        &mut self,
        view: &View,
        from: NodeId,
        FenceProgress { epoch, is_clear, has_remnants, .. }: FenceProgress,
        out: &mut Vec<Effect>,
    ) -> bool {
        if epoch < view.epoch() {
            self.tell(view, from, out);
            return false;
        }
        let is_present = epoch == self.verification.epoch;
        self.verification.has_remnants |= is_present && has_remnants;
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
                && !view.keyspaces.is_purging()
                && view.peers().all(|id| self.verification.peers.contains_key(&id)),
        )
    }

    /// Reports on the search, and proposes the end of the fence when that is due.
    pub fn verify_fence(&mut self, view: &View, out: &mut Vec<Effect>) {
        let Some(fence) = self.fenced() else { return };
        let (now_us, rank) =
            (view.now_us, view.settings.addresses.range(..view.settings.id).count());
        let is_clear = view.replica.is_clear();
        let is_due = |(was, at_us): (bool, u64)| was != is_clear || now_us >= at_us + REPEAT_US;
        if self.verification.reported.is_none_or(is_due) {
            self.verification.reported = Some((is_clear, now_us));
            out.extend(view.peers().map(|to| Effect::Send { to, message: progress(view) }));
        }
        let obstacle = self.obstacle(view, &fence);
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
        let has_remnants = self.verification.has_remnants || view.replica.search.has_remnants;
        self.revise(view, |next| lift(next, fence, obstacle, has_remnants));
    }

    fn obstacle(&self, view: &View, fence: &Fence) -> Option<Obstacle> {
        let (own, Verification { peers, began_us, .. }) = (view.settings.id, &self.verification);
        if view.replica.search.has_found {
            return Some(if fence.drops {
                Obstacle::HasValues(own)
            } else {
                Obstacle::HasKeys(own)
            });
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
