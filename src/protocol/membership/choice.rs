//! Which members are slow or far away, and whom to ask first.

use super::{Membership, SLOW_US};
use crate::cluster::quorum::Quorum;
use crate::cluster::routing::{Owners, Set};
use crate::{Health, Settings};
use quorate_api::RequestId;
use quorate_strategies::NodeId;
use quorate_strategies::selection::Candidate;
use smallvec::SmallVec;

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
            member.is_silent = id != self.id;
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
            if self.candidate(*owner, now_us).is_slow {
                slow.insert(position);
            }
        }
        slow
    }

    /// The first choice for a write. One that can be sent only `once` must not be what finds out
    /// whether a member is still slow. Distances count in multiples of `hedge_us`.
    pub fn issuer(
        &self,
        owners: &Owners,
        among: Set,
        once: bool,
        (now_us, hedge_us): (u64, u64),
    ) -> Option<usize> {
        among.positions().min_by_key(|position| {
            let id = owners.at(*position);
            let distance = self.round_trip_us(id).unwrap_or(0) / hedge_us;
            (self.unproven.get(&id).filter(|_| once), self.rank(id, now_us), distance)
        })
    }

    fn rank(&self, id: NodeId, now_us: u64) -> (bool, bool, bool, bool) {
        let it = self.candidate(id, now_us);
        (it.is_slow, !it.is_own, it.is_suspect, it.is_remote)
    }

    fn candidate(&self, id: NodeId, now_us: u64) -> Candidate {
        let (member, mut it) = (self.index(id).map(|at| &self.members[at]), Candidate::new(id));
        it.is_own = id == self.id;
        it.is_remote = self.remote.binary_search(&id).is_ok();
        it.is_slow = member.is_some_and(|it| it.slow_until_us.max(it.damped_until_us) > now_us);
        it.is_suspect = member.is_none_or(|it| it.liveness.health() != Health::Up);
        it.is_suspect |= it.is_slow && member.is_some_and(|it| it.is_silent);
        it.round_trip_us = if it.is_own { Some(0) } else { member.and_then(|it| it.distance.us()) };
        it
    }

    /// None: it has not been measured.
    pub fn round_trip_us(&self, id: NodeId) -> Option<u64> {
        if id == self.id { Some(0) } else { self.members[self.index(id)?].distance.us() }
    }

    /// The round trip to the nearest of these owners that make a quorum. 0: they make none.
    pub fn quorum_us(&self, owners: &Owners, among: Set, quorum: Quorum) -> u64 {
        let distance = |at: usize| (self.round_trip_us(owners.at(at)).unwrap_or(0), at);
        let mut all = SmallVec::<[_; 5]>::from_iter(among.positions().map(distance));
        all.sort_unstable();
        let mut nearest = Set::default();
        let last = all.iter().find(|it| nearest.insert(it.1) && quorum.is_met(nearest));
        last.map_or(0, |it| it.0)
    }

    /// Whether a member is known to be at most so far away.
    pub fn is_within(&self, id: NodeId, round_trip_us: u64) -> bool {
        self.round_trip_us(id).is_some_and(|us| us <= round_trip_us)
    }

    /// The owner that the selection strategy would ask next.
    pub fn reader(&mut self, owners: &Owners, among: Set, now_us: u64) -> Option<usize> {
        let candidates = among.positions().map(|at| self.candidate(owners.at(at), now_us));
        let candidates = SmallVec::<[Candidate; 5]>::from_iter(candidates);
        let last = candidates.len().checked_sub(1)?;
        let chosen = self.selecting.choose(now_us, self.members.len(), &candidates);
        among.positions().nth(chosen.min(last))
    }

    /// Lets the selection strategy plan a read. Returns the owners to probe.
    pub fn plan(&mut self, id: RequestId, owners: &Owners, now_us: u64) -> Vec<NodeId> {
        let alive = self.alive(owners).positions().map(|at| self.candidate(owners.at(at), now_us));
        let replicas = SmallVec::<[Candidate; 5]>::from_iter(alive);
        if replicas.is_empty() {
            return Vec::new();
        }
        self.selecting.plan(id, (now_us, self.members.len()), &replicas)
    }

    /// A batch of a peer has answered one that this node sent so long ago, waiting aside.
    pub fn measured(&mut self, id: NodeId, now_us: u64, round_trip_us: u64) {
        if let Some(index) = self.index(id) {
            let member = &mut self.members[index];
            member.is_silent = false;
            member.distance.add(now_us, round_trip_us);
        }
    }
}

/// The shortest round trip in the latest three windows that had any. One of them has nearly always
/// got through a busy node at once, and yet a longer route shows within seconds.
#[derive(Default)]
pub(super) struct Distance {
    /// The latest window comes first.
    shortest_us: Option<[u64; 3]>,
    window_ends_us: u64,
}

impl Distance {
    const WINDOW_US: u64 = 500_000;

    fn add(&mut self, now_us: u64, round_trip_us: u64) {
        let windows = self.shortest_us.get_or_insert([round_trip_us; 3]);
        if now_us >= self.window_ends_us {
            *windows = [round_trip_us, windows[0], windows[1]];
            self.window_ends_us = now_us + Self::WINDOW_US;
        }
        windows[0] = round_trip_us.min(windows[0]);
    }

    fn us(&self) -> Option<u64> {
        self.shortest_us?.into_iter().min()
    }
}
