//! Which members are slow, and whom to ask first.

use super::{Membership, SLOW_US};
use crate::routing::{Owners, Set};
use crate::{Health, Settings};
use quorate_strategies::NodeId;

/// Reads within this time prefer the same peer, so that they share frames and wake-ups.
const TOGETHER_US: u64 = 2_000;

/// The members in other data centres than this node, ascending.
pub(super) fn remote(settings: &Settings) -> Vec<NodeId> {
    let all = settings.next.iter().chain([&settings.topology]).flat_map(|it| &it.members);
    let own = all.clone().find(|it| it.id == settings.id).map(|it| &it.data_center);
    let mut ids: Vec<_> = all.filter(|it| Some(&it.data_center) != own).map(|it| it.id).collect();
    ids.sort_unstable();
    ids
}

impl Membership {
    /// A member did not answer a request in time.
    pub fn found_slow(&mut self, id: NodeId, now_us: u64) {
        if let Some(index) = self.index(id) {
            let member = &mut self.members[index];
            member.slow_until_us = now_us + SLOW_US;
            self.unproven.insert(id, now_us);
            if !member.is_watched && id != self.id {
                member.probe(now_us, &self.detection);
            }
        }
    }

    pub fn has_stored(&mut self, id: NodeId) {
        self.unproven.remove(&id);
    }

    /// Whether a member goes down again and again. It then gets no hints for a while.
    pub fn is_flapping(&self, id: NodeId, now_us: u64) -> bool {
        self.index(id).is_some_and(|index| self.members[index].damped_until_us > now_us)
    }

    pub fn end_damping(&mut self) {
        self.members.iter_mut().for_each(|member| member.damped_until_us = 0);
    }

    /// For how long a member has been down, in the eyes of those that watch it.
    pub fn down_for_us(&self, id: NodeId, now_us: u64) -> u64 {
        let since_us = self.index(id).and_then(|index| self.members[index].down_since_us);
        since_us.map_or(0, |since_us| now_us - since_us)
    }

    /// The owners that have recently not answered in time.
    pub fn slow(&self, owners: &Owners, now_us: u64) -> Set {
        let mut slow = Set::default();
        for (position, owner) in owners.as_slice().iter().enumerate() {
            if self.is_slow(*owner, now_us) {
                slow.insert(position);
            }
        }
        slow
    }

    fn is_slow(&self, id: NodeId, now_us: u64) -> bool {
        self.is_flapping(id, now_us)
            || self.index(id).is_some_and(|index| self.members[index].slow_until_us > now_us)
    }

    /// The first choice for a write. One that can be sent only `once` must not be what finds out
    /// whether a member is still slow.
    pub fn issuer(&self, owners: &Owners, among: Set, once: bool, now_us: u64) -> Option<usize> {
        among.positions().min_by_key(|position| {
            let id = owners.at(*position);
            (self.unproven.get(&id).filter(|_| once), self.rank(id, now_us))
        })
    }

    fn rank(&self, id: NodeId, now_us: u64) -> (bool, bool, bool, bool) {
        let is_remote = self.remote.binary_search(&id).is_ok();
        (self.is_slow(id, now_us), id != self.id, self.health(id) != Health::Up, is_remote)
    }

    /// Chooses the owner to ask first. Owners that were not slow recently come first. Among equals,
    /// this node itself comes first, then nodes that are up, and of these the ones in its
    /// data centre.
    pub fn first_choice(&self, owners: &Owners, among: Set, now_us: u64) -> Option<usize> {
        among.positions().min_by_key(|position| self.rank(owners.at(*position), now_us))
    }

    /// Like [`Self::first_choice`], but among equals it takes the peer that was just asked.
    pub fn reader(&mut self, owners: &Owners, among: Set, now_us: u64) -> Option<usize> {
        let recent = (now_us < self.reader.1).then_some(self.reader.0);
        let chosen = among.positions().min_by_key(|position| {
            let id = owners.at(*position);
            (self.rank(id, now_us), Some(id) != recent)
        })?;
        if recent.is_none() && owners.at(chosen) != self.id {
            self.reader = (owners.at(chosen), now_us + TOGETHER_US);
        }
        Some(chosen)
    }
}
