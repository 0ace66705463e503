//! Which nodes own a key. The placement of all keys is computed once for each epoch of the
//! topology.

use super::locations::{Locations, Sites};
use super::storage;
use super::storage::SYSTEM_PREFIX;
use super::tokens::Tokens;
use crate::Settings;
use bytes::Bytes;
use quorate_api::cluster::Agreement;
use quorate_api::factor::Factor;
use quorate_api::loss::Loss;
use quorate_api::peer::Intent;
use quorate_api::placement::PlacementState;
use quorate_config::REPLICAS_MAX;
use quorate_strategies::partitioning::{Partitioner, Placement, Share, TokenRange};
use quorate_strategies::{KeyHash, NodeId, Token, Topology};
use smallvec::SmallVec;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::{Arc, OnceLock};

/// The most owners of one key. While a key moves, it has its old owners and its new ones.
pub(crate) const OWNERS_MAX: usize = 2 * REPLICAS_MAX;

/// The owners of one key, in the order of its preference list. A request keeps a copy, which stays
/// valid when the topology changes.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Owners {
    ids: SmallVec<[NodeId; 5]>,
    /// The old owners and the new owners. Both are equal unless the key moves.
    groups: [Set; 2],
    /// Sloppy quorums: nodes that take the place of owners that are down.
    stand_ins: Set,
    /// None: the cluster has one data centre.
    pub sites: Option<Box<Sites>>,
}

impl Owners {
    pub fn new(list: &[NodeId]) -> Self {
        assert!(list.len() <= REPLICAS_MAX, "settings allow at most 16 owners");
        let groups = [Set((1 << list.len()) - 1); 2];
        Owners { ids: SmallVec::from_slice(list), groups, stand_ins: Set::default(), sites: None }
    }

    /// The owners of a key that moves from some nodes to others.
    pub fn changing(before: &[NodeId], after: &[NodeId]) -> Self {
        let mut owners = Owners::new(before);
        owners.groups[1] = Set::default();
        for id in after {
            let position = owners.position(*id).unwrap_or_else(|| {
                owners.ids.push(*id);
                owners.len() - 1
            });
            owners.groups[1].insert(position);
        }
        owners
    }

    /// The groups of owners. A quorum needs enough answers from each group.
    pub fn groups(&self) -> &[Set] {
        if self.groups[0] == self.groups[1] { &self.groups[..1] } else { &self.groups }
    }

    /// Lets another node take the place of an owner.
    pub fn replace(&mut self, position: usize, stand_in: NodeId) {
        self.ids[position] = stand_in;
        self.stand_ins.insert(position);
    }

    /// Adds all these nodes that are no owners. There must be at most `OWNERS_MAX` in all.
    pub(crate) fn with_stand_ins(mut self, nodes: impl Iterator<Item = NodeId>) -> Self {
        for id in nodes {
            if self.position(id).is_none() && self.len() < OWNERS_MAX {
                let position = self.len();
                self.ids.push(id);
                self.stand_ins.insert(position);
                for group in &mut self.groups {
                    group.insert(position);
                }
            }
        }
        self
    }

    /// Nodes that are no owners, and take the place of one that is down.
    pub fn stand_ins(&self) -> Set {
        self.stand_ins
    }

    /// The old owners. While a key moves, only they are sure to have all its data.
    pub fn holders(&self) -> Set {
        self.groups[0]
    }

    /// All owners, old and new.
    pub fn all(&self) -> Set {
        self.groups[0].union(self.groups[1])
    }

    pub fn as_slice(&self) -> &[NodeId] {
        &self.ids
    }

    pub fn len(&self) -> usize {
        self.ids.len()
    }

    pub fn at(&self, position: usize) -> NodeId {
        self.as_slice()[position]
    }

    pub fn position(&self, id: NodeId) -> Option<usize> {
        self.as_slice().iter().position(|owner| *owner == id)
    }
}

/// A set of owners of one key. It contains their positions in [`Owners`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Set(u32);

impl Set {
    pub fn one(position: usize) -> Self {
        Set(1 << position)
    }

    pub fn contains(self, position: usize) -> bool {
        self.0 & (1 << position) != 0
    }

    /// Adds an owner. Returns false if the set already had it.
    pub fn insert(&mut self, position: usize) -> bool {
        let is_new = !self.contains(position);
        self.0 |= 1 << position;
        is_new
    }

    /// Removes an owner. Returns false if the set did not have it.
    pub fn remove(&mut self, position: usize) -> bool {
        let was_there = self.contains(position);
        self.0 &= !(1 << position);
        was_there
    }

    pub fn len(self) -> usize {
        self.0.count_ones() as usize
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub fn union(self, other: Set) -> Set {
        Set(self.0 | other.0)
    }

    /// The set, or another one if it is empty.
    pub fn or(self, other: Set) -> Set {
        if self.is_empty() { other } else { self }
    }

    pub fn intersection(self, other: Set) -> Set {
        Set(self.0 & other.0)
    }

    pub fn minus(self, other: Set) -> Set {
        Set(self.0 & !other.0)
    }

    pub fn positions(self) -> impl Iterator<Item = usize> {
        let end = (u32::BITS - self.0.leading_zeros()) as usize;
        (0..end).filter(move |position| self.contains(*position))
    }
}

/// The owners of a range of tokens.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Group {
    pub before: BTreeSet<NodeId>,
    /// The new owners. They are the same as `before` unless the range moves.
    pub after: BTreeSet<NodeId>,
}

/// Finds the owners of keys, for one epoch of the topology.
pub struct Routing {
    partitioner: Box<dyn Partitioner>,
    pub(crate) placement: Arc<Placement>,
    /// The placement after the change, while the topology changes.
    next: Option<Arc<Placement>>,
    /// The replication factors of both placements.
    factors: [Factor; 2],
    /// The partitioner's states for both.
    pub(crate) states: [PlacementState; 2],
    pub(crate) locations: Locations,
    epoch: u64,
    /// The nodes that decide on changes of the topology.
    committee: Vec<NodeId>,
    /// The members that a recovery in progress has given up.
    lost: BTreeSet<NodeId>,
    /// The owners that it affects read each other.
    acknowledged: Option<Loss>,
    /// The owners of all ranges, without duplicates.
    groups: Arc<BTreeSet<Group>>,
    /// The owners of all ranges, if there are no other members. They need no look-up.
    everywhere: Vec<NodeId>,
    /// Computed for the first status.
    shares: OnceLock<BTreeMap<NodeId, Share>>,
    data_shares: OnceLock<BTreeMap<NodeId, Share>>,
}

/// How many members are in the committee. More would make decisions slower.
const COMMITTEE: usize = 7;

/// The first members. With replicas per data centre these take turns, so that the loss of one
/// among three leaves a majority. Those that a recovery has given up take no part.
fn committee(settings: &Settings) -> Vec<NodeId> {
    let (mut turns, mut order) = (BTreeMap::<&str, usize>::new(), Vec::new());
    for member in settings.topology.members.iter().filter(|it| !settings.removed.contains(&it.id)) {
        let turn = turns.entry(&member.data_center).or_default();
        *turn += usize::from(settings.replication.is_per_center());
        order.push((*turn, member.id));
    }
    order.sort_unstable();
    order.into_iter().map(|(_, id)| id).take(COMMITTEE).collect()
}

/// The placements before and after.
type Move = [Arc<Placement>; 2];

/// Placements and their groups that were computed already. Both take long with many slots.
#[derive(Clone, Debug, Default)]
pub(crate) struct Known {
    placements: Vec<(Intent, Arc<Placement>)>,
    groups: Vec<(Move, Arc<BTreeSet<Group>>)>,
}

impl Known {
    pub fn placement(
        &mut self,
        partitioner: &dyn Partitioner,
        epoch: u64,
        intent: &Intent,
    ) -> Arc<Placement> {
        let known = self.placements.iter().find(|it| it.0 == *intent);
        known.map(|it| Arc::clone(&it.1)).unwrap_or_else(|| {
            let topology = Topology::new(epoch, intent.members.clone());
            let new = Arc::new(intent.placement.place(partitioner, &topology, &intent.factor));
            self.placements.push((intent.clone(), Arc::clone(&new)));
            new
        })
    }

    pub fn groups(&mut self, old: &Arc<Placement>, new: &Arc<Placement>) -> Arc<BTreeSet<Group>> {
        let fits = |[one, other]: &[_; 2]| Arc::ptr_eq(one, old) && Arc::ptr_eq(other, new);
        let known = self.groups.iter().find(|it| fits(&it.0));
        known.map(|it| Arc::clone(&it.1)).unwrap_or_else(|| {
            let groups = Arc::new(groups(old, new));
            self.groups.push(([old, new].map(Arc::clone), Arc::clone(&groups)));
            groups
        })
    }
}

/// All that a placement depends on.
fn intent(topology: &Topology, factor: &Factor, state: &PlacementState) -> Intent {
    let mut intent = Intent::new(topology.members.clone(), factor.clone());
    intent.placement = state.clone();
    intent
}

/// The partitioner's states before and after the move of an epoch.
pub(crate) fn states(agreement: Option<&Agreement>) -> [PlacementState; 2] {
    agreement.map(Agreement::placement_states).unwrap_or_default()
}

fn acknowledged(agreement: Option<&Agreement>) -> Option<&Loss> {
    agreement?.loss.as_ref().filter(|it| it.acknowledged_in.is_some())
}

impl Routing {
    /// For a cluster whose partitioner has no state.
    pub fn new(settings: &Settings) -> Self {
        Routing::agreed(settings, None)
    }

    /// With the partitioner's state in the agreement of this epoch.
    pub fn agreed(settings: &Settings, agreement: Option<&Agreement>) -> Self {
        Routing::with(settings, agreement, Known::default())
    }

    /// For the epoch after this one. `before`: the topology and the next one of this epoch.
    pub(crate) fn following<'a>(
        &self,
        before: (&Topology, Option<&Topology>),
        (settings, agreement): (&Settings, Option<&Agreement>),
        prepared: impl Iterator<Item = &'a Known>,
    ) -> Self {
        let next = before.1.zip(self.next.as_ref()).map(|it| (it.0, 1, it.1));
        let placed = next.into_iter().chain([(before.0, 0, &self.placement)]);
        let mut known = Known {
            placements: placed
                .map(|(topology, side, it)| (self.intent(topology, side), it.clone()))
                .collect(),
            groups: vec![([&self.placement, self.coming()].map(Arc::clone), self.groups.clone())],
        };
        for other in prepared {
            known.placements.extend_from_slice(&other.placements);
            known.groups.extend_from_slice(&other.groups);
        }
        Routing::with(settings, agreement, known)
    }

    fn intent(&self, topology: &Topology, side: usize) -> Intent {
        intent(topology, &self.factors[side], &self.states[side])
    }

    /// The partitioner's state after the present move, if there is one.
    pub(crate) fn coming_state(&self) -> &PlacementState {
        &self.states[1]
    }

    /// Whether this epoch has the placement of an intended one.
    pub(crate) fn has_placed(&self, settings: &Settings, intent: &Intent) -> bool {
        let topologies = [&settings.topology].into_iter().chain(&settings.next);
        topologies.zip(0..).any(|(topology, side)| self.intent(topology, side) == *intent)
    }

    /// The placement after the present move, if there is one.
    pub(crate) fn coming(&self) -> &Arc<Placement> {
        self.next.as_ref().unwrap_or(&self.placement)
    }

    /// Whether an agreement places the keys alike, and has no owner read a range anew.
    pub(crate) fn agrees_with(&self, agreement: Option<&Agreement>) -> bool {
        let since = |loss: Option<&Loss>| loss?.acknowledged_in;
        self.states == states(agreement)
            && since(acknowledged(agreement)) <= since(self.acknowledged.as_ref())
    }

    fn with(settings: &Settings, agreement: Option<&Agreement>, mut known: Known) -> Self {
        let (partitioner, states) = (settings.partitioning.build(), states(agreement));
        let topology = &settings.topology;
        let factor = settings.replication.factor();
        let factors = [factor.clone(), settings.replication.next_factor.clone().unwrap_or(factor)];
        let mut place = |it: &Topology, side: usize| {
            known.placement(&*partitioner, it.epoch, &intent(it, &factors[side], &states[side]))
        };
        let (placement, next) = (place(topology, 0), settings.next.as_ref().map(|it| place(it, 1)));
        let groups = known.groups(&placement, next.as_ref().unwrap_or(&placement));
        let committee = committee(settings);
        let is_full = placement.width() == topology.members.len();
        let members = topology.members.iter().map(|it| it.id);
        let everywhere = members.clone().filter(|_| is_full).collect();
        Routing {
            partitioner,
            placement,
            next,
            factors,
            states,
            locations: Locations::new(settings),
            epoch: topology.epoch,
            committee,
            lost: members.filter(|id| settings.removed.contains(id)).collect(),
            acknowledged: acknowledged(agreement).cloned(),
            groups,
            everywhere,
            shares: OnceLock::new(),
            data_shares: OnceLock::new(),
        }
    }

    pub fn epoch(&self) -> u64 {
        self.epoch
    }

    /// The preference list of a key. Reads ask these nodes.
    pub fn owners(&self, key: &[u8]) -> &[NodeId] {
        if key.starts_with(SYSTEM_PREFIX) {
            return &self.committee;
        }
        self.placement.owners(self.partitioner.token(key))
    }

    /// The owners that a write is sent to. While a key moves, they include its new owners.
    pub(crate) fn write_owners(&self, key: &[u8]) -> Owners {
        let before = self.owners(key);
        match &self.next {
            Some(next) if !key.starts_with(SYSTEM_PREFIX) => {
                Owners::changing(before, next.owners(self.partitioner.token(key)))
            }
            _ => Owners::new(before),
        }
    }

    /// The ranges from a token to the end of the ring: the last token of each, and its old and new
    /// owners. If all keys have the same owners, that is one range.
    pub(crate) fn spans(&self, from: Token) -> impl Iterator<Item = (Token, Owners)> {
        let (old, new) = (&self.placement, self.next.as_ref().unwrap_or(&self.placement));
        let span = move |start: Token| {
            let end = match self.groups.len() {
                1 => Token(u64::MAX),
                _ => old.end_of(start).min(new.end_of(start)),
            };
            (end, Owners::changing(old.owners(start), new.owners(start)))
        };
        let first = Some(span(from));
        std::iter::successors(first, move |(end, _)| end.0.checked_add(1).map(Token).map(span))
    }

    /// Whether a node is among the [`Self::write_owners`] of a key.
    pub(crate) fn stores(&self, id: NodeId, key: &[u8]) -> bool {
        (self.everywhere.contains(&id) && !key.starts_with(SYSTEM_PREFIX))
            || self.owners(key).contains(&id)
            || self.write_owners(key).position(id).is_some()
    }

    /// The key under which the storage engine has the record of `key`.
    pub fn storage_key(&self, key: &[u8]) -> Bytes {
        storage::record_key(self.partitioner.token(key), key)
    }

    /// A number for choices that shall differ between keys.
    pub(crate) fn spread(&self, key: &[u8]) -> usize {
        match self.partitioner.is_ordered() {
            true => xxhash_rust::xxh3::xxh3_64(key) as usize,
            false => self.partitioner.token(key).0 as usize,
        }
    }

    pub(crate) fn partitioner(&self) -> &dyn Partitioner {
        &*self.partitioner
    }

    /// The ranges that a node owns after any present move, ascending, each with all its owners.
    pub(crate) fn coming_ranges_of(&self, id: NodeId) -> Vec<(TokenRange, Vec<NodeId>)> {
        let owned = self.coming().ranges().filter(|(_, owners)| owners.contains(&id));
        owned.map(|(range, owners)| (range, owners.to_vec())).collect()
    }

    /// The tokens whose old and new owners satisfy a condition.
    pub(crate) fn tokens(&self, is_among: impl Fn(&[NodeId], &[NodeId]) -> bool) -> Tokens {
        let all = overlaps(&self.placement, self.coming());
        all.filter(|(_, before, after)| is_among(before, after)).map(|it| it.0).collect()
    }

    /// The tokens that one node streams to another. With those of its ranges, an empty member of
    /// the committee needs the tokens of the keys that decide what follows this epoch.
    pub(crate) fn streamed(&self, from: NodeId, to: NodeId, only_gained: bool) -> Tokens {
        let ranges = self.streamed_ranges(from, to, only_gained);
        let decides = !only_gained && [from, to].iter().all(|id| self.committee.contains(id));
        let tokens = super::topology::open_keys(self.epoch).map(|key| self.partitioner.token(&key));
        let system = tokens.into_iter().filter(|_| decides);
        ranges.chain(system.map(|token| TokenRange { start: token, end: token })).collect()
    }

    pub(crate) fn streamed_ranges(
        &self,
        from: NodeId,
        to: NodeId,
        only_gained: bool,
    ) -> impl Iterator<Item = TokenRange> {
        let is_wanted = move |before: &[NodeId], after: &[NodeId]| match only_gained {
            true => self.must_read(to, before, after),
            false => before.contains(&to) || after.contains(&to),
        };
        let all = overlaps(&self.placement, self.coming());
        all.filter(move |it| self.may_hold(from, it.1) && is_wanted(it.1, it.2)).map(|it| it.0)
    }

    /// Whether a node may have a write that the other owners of a range lack.
    fn may_hold(&self, id: NodeId, owners: &[NodeId]) -> bool {
        owners.contains(&id) || self.has_lost_some(owners)
    }

    /// Then any survivor may have their writes, from a move that the recovery has replaced.
    pub(crate) fn has_lost_some<'a>(&self, owners: impl IntoIterator<Item = &'a NodeId>) -> bool {
        !self.lost.is_empty() && owners.into_iter().any(|id| self.lost.contains(id))
    }

    /// Whether these owners read each other before a loss ends. One of them may have got its folder
    /// back after the others had refilled theirs.
    pub(crate) fn is_read_anew<'a>(&self, owners: impl IntoIterator<Item = &'a NodeId>) -> bool {
        self.acknowledged.as_ref().is_some_and(|it| it.affects(owners))
    }

    /// The nodes that will own a range that a loss affects, unless that has one owner throughout.
    pub(crate) fn affected_owners(&self, loss: &Loss) -> BTreeSet<NodeId> {
        let shared = self.groups.iter().filter(|it| it.before.union(&it.after).count() > 1);
        shared.filter(|it| loss.affects(&it.before)).flat_map(|it| &it.after).copied().collect()
    }

    /// Whether one node streams a key to another. A system key has other owners than its token.
    pub(crate) fn streams_key(
        &self,
        from: NodeId,
        to: NodeId,
        only_gained: bool,
        key: &[u8],
    ) -> bool {
        self.may_hold(from, self.owners(key))
            && self.stores(to, key)
            && (!only_gained || self.gains_key(to, key))
    }

    /// The groups of owners that a node belongs to: one for each range that it owns, and the
    /// committee.
    pub(crate) fn owned(&self, id: NodeId) -> BTreeSet<Group> {
        let committee = self.committee.iter().copied().collect();
        let groups = self.groups.iter().map(|group| group.before.clone()).chain([committee]);
        let owned = groups.filter(|group| group.contains(&id));
        owned.map(|before| Group { after: before.clone(), before }).collect()
    }

    /// The owners of each range, before any change.
    pub(crate) fn owner_sets(&self) -> impl Iterator<Item = &BTreeSet<NodeId>> {
        self.groups.iter().map(|group| &group.before)
    }

    /// Whether these are the owners of some range, before any change.
    pub(crate) fn owns_a_range(&self, owners: &BTreeSet<NodeId>) -> bool {
        let first = Group { before: owners.clone(), after: BTreeSet::new() };
        self.groups.range(first..).next().is_some_and(|it| it.before == *owners)
    }

    /// Whether a node must read a range from its old owners. One that keeps it must, too, if
    /// replicas go away without a successor: the smaller quorums could miss what only they had.
    fn must_read<'a, I>(&self, id: NodeId, before: I, after: I) -> bool
    where
        I: IntoIterator<Item = &'a NodeId> + Copy,
    {
        let has = |owners: I| owners.into_iter().any(|it| *it == id);
        let beside = |node: NodeId, owners: I| {
            owners.into_iter().filter(|it| self.locations.are_together(**it, node)).count()
        };
        let shrinks = |node: &NodeId| beside(*node, after) < beside(*node, before);
        let is_resized = self.factors[0] != self.factors[1];
        let is_thinned = shrinks(&id) || is_resized && before.into_iter().any(shrinks);
        has(after) && (!has(before) || is_thinned || self.is_read_anew(before))
    }

    /// Whether a node reads a key because ranges move.
    pub(crate) fn gains_key(&self, id: NodeId, key: &[u8]) -> bool {
        let token = self.partitioner.token(key);
        !key.starts_with(SYSTEM_PREFIX)
            && self.must_read(id, self.placement.owners(token), self.coming().owners(token))
    }

    /// Whether any range moves to a node.
    pub(crate) fn gains(&self, id: NodeId) -> bool {
        self.groups.iter().any(|it| self.must_read(id, &it.before, &it.after))
    }

    /// The owners of all ranges that move to a node.
    pub(crate) fn gained(&self, id: NodeId) -> BTreeSet<Group> {
        let gains = |it: &&Group| self.must_read(id, &it.before, &it.after);
        self.groups.iter().filter(gains).cloned().collect()
    }

    /// Whether a majority of every range's owners satisfies `is_alive`.
    pub(crate) fn has_quorum(&self, is_alive: impl Fn(NodeId) -> bool) -> bool {
        self.groups.iter().flat_map(|it| [&it.before, &it.after]).all(|group| {
            let alive = group.iter().filter(|owner| is_alive(**owner)).count();
            alive > group.len() / 2
        })
    }

    /// The same among the owners in the data centre of a node.
    pub(crate) fn has_local_quorum(&self, of: NodeId, is_alive: impl Fn(NodeId) -> bool) -> bool {
        self.groups.iter().flat_map(|it| [&it.before, &it.after]).all(|group| {
            let local = group.iter().filter(|it| self.locations.are_together(**it, of));
            local.clone().filter(|it| is_alive(**it)).count() > local.count() / 2
        })
    }

    /// Whether some range has a majority that satisfies `is_alive`: of all its owners, or of those
    /// in the data centre of a node if the replication factor names data centres.
    pub(crate) fn has_some_quorum(&self, of: NodeId, is_alive: impl Fn(NodeId) -> bool) -> bool {
        let is_per_center = matches!(self.factors[0], Factor::PerCenter(_));
        let has_majority = |group: &BTreeSet<NodeId>, is_local: bool| {
            let all = group.iter().filter(|it| !is_local || self.locations.are_together(**it, of));
            all.clone().filter(|it| is_alive(**it)).count() > all.count() / 2
        };
        self.groups.iter().any(|Group { before, after }| {
            let has_both = |local| has_majority(before, local) && has_majority(after, local);
            has_both(false) || is_per_center && has_both(true)
        })
    }

    /// What each node owns of the token space.
    pub fn shares(&self) -> &BTreeMap<NodeId, Share> {
        self.shares.get_or_init(|| self.placement.ownership())
    }

    /// The same of the data, as far as the partitioner knows it.
    pub(crate) fn data_shares(&self, topology: &Topology) -> &BTreeMap<NodeId, Share> {
        self.data_shares.get_or_init(|| {
            let by_data = self.states[0].by_data(self.partitioner(), topology, &self.factors[0]);
            by_data(&self.placement).ownership()
        })
    }
}

/// The ranges into which two placements divide the tokens together, with the owners in each.
pub(crate) fn overlaps<'a>(
    old: &'a Placement,
    new: &'a Placement,
) -> impl Iterator<Item = (TokenRange, &'a [NodeId], &'a [NodeId])> {
    let (mut old, mut new) = (old.ranges().peekable(), new.ranges().peekable());
    std::iter::from_fn(move || {
        let (&(one, before), &(other, after)) = (old.peek()?, new.peek()?);
        old.next_if(|_| one.end <= other.end);
        new.next_if(|_| other.end <= one.end);
        let (start, end) = (one.start.max(other.start), one.end.min(other.end));
        Some((TokenRange { start, end }, before, after))
    })
}

/// The distinct pairs of old and new owners. Thousands of hash slots have few distinct owners, so
/// duplicates are dropped before anything is allocated or sorted.
fn groups(old: &Placement, new: &Placement) -> BTreeSet<Group> {
    let mut lists = HashSet::with_hasher(KeyHash::seeded(0));
    lists.extend(overlaps(old, new).map(|(_, before, after)| (before, after)));
    let sorted = |owners: &[NodeId]| {
        let mut ids = SmallVec::<[NodeId; 5]>::from_slice(owners);
        ids.sort_unstable();
        ids
    };
    let mut sets = HashSet::with_hasher(KeyHash::seeded(0));
    sets.extend(lists.into_iter().map(|(before, after)| [before, after].map(sorted)));
    let sets = BTreeSet::from_iter(sets).into_iter().map(|pair| pair.map(BTreeSet::from_iter));
    sets.map(|[before, after]| Group { before, after }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_set_counts_machines_not_messages() {
        let mut set = Set::one(2);
        assert!(!set.insert(2));
        assert!(set.insert(15));
        assert_eq!(set.len(), 2);
        assert_eq!(set.positions().collect::<Vec<_>>(), [2, 15]);
        assert_eq!(set.minus(Set::one(15)), Set::one(2));
        assert!(set.remove(2) && !set.remove(2));
        assert!(set.minus(Set::one(15)).is_empty());
    }

    #[test]
    fn groups_pair_the_owners_of_overlapping_ranges() {
        let place = |ranges: [(u64, u64); 3]| {
            let ranges = ranges.map(|(end, id)| (end, [NodeId(id)]));
            Placement::new(1, ranges.iter().map(|(end, owner)| (*end, &owner[..])))
        };
        let old = place([(5, 1), (9, 2), (u64::MAX, 1)]);
        let new = place([(5, 3), (7, 4), (u64::MAX, 3)]);
        let group =
            |(from, to)| Group { before: [NodeId(from)].into(), after: [NodeId(to)].into() };
        assert_eq!(groups(&old, &new), [(1, 3), (2, 3), (2, 4)].map(group).into());
    }

    #[test]
    fn owners_know_their_positions() {
        let owners = Owners::new(&[NodeId(7), NodeId(3)]);
        assert_eq!((owners.len(), owners.at(1)), (2, NodeId(3)));
        assert_eq!((owners.position(NodeId(3)), owners.position(NodeId(4))), (Some(1), None));
    }
}
