//! Hinted handoff: a coordinator notes which owners missed a write, and repairs them when they are
//! back.
//!
//! ```text
//!   a write ends, and n3 has not confirmed it ─► save a hint: n3 │ key
//!   n3 is up ─► read some hints for n3 ─► read each key from all live owners, which repairs n3
//!                                      ─► remove the hint
//! ```
//!
//! A hint has no value: the owners that took the write have it. So a hint takes little space, many
//! writes of one key leave one, and an old value cannot come back with it. If another owner refuses
//! or hangs, or so many are down that the write may be missing, the node is repaired from the rest,
//! but the hint stays.
//!
//! # Caveats
//!
//! * The owners that are up may lack the write, if it reached fewer than W of them. Then its
//!   hint is used up in vain, and a read or anti-entropy repairs them.
//! * A coordinator that dies before a write has ended leaves no hint. Then a read of the key
//!   repairs its owners.
//! * The hints of a node that never comes back are lost, also if it has left the cluster. Then
//!   anti-entropy finds what they named.
//! * `limits.hints_mib` counts every missed write since this node has started, also of one key.
//! * A write to a linearizable key leaves no hint. Anti-entropy finds what an owner has missed.

use crate::cluster::storage;
use crate::context::StepContext;
use crate::context::pager::{Entries, Job, Pager};
use crate::io::tickets::HINTS;
use crate::{Effect, Space};
use bytes::Bytes;
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Bound::{Excluded, Unbounded};
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// The least and the most keys that are repaired at the same time. In between there is one for each
/// [`KEY_US`] that a repair takes, so that a distant node is repaired as fast as a near one.
const AT_ONCE: [usize; 2] = [64, 2_048];
const KEY_US: u64 = 100;
/// Fewer are if their records may have more bytes than this together.
const AT_ONCE_BYTES: usize = 8 << 20;

/// The memory for hints that wait for the disk, and what each takes beside its key.
const UNSAVED_BYTES: usize = 64 << 20;
const OVERHEAD_BYTES: usize = 128;

/// After so long a pass gives way to that of another node. A slow one must not hold up the others.
const TURN_US: u64 = 1_000_000;

/// How long a node is left alone that could not be repaired, at first and at most.
const FIRST_PAUSE_US: u64 = 200_000;
const LONGEST_PAUSE_US: u64 = 60_000_000;

/// For so long an empty node is believed to be so. It may say nothing more to this one.
const EMPTY_US: u64 = 5_000_000;

pub(crate) struct Handoff {
    /// Nodes for which this one has hints, and since when. None: an earlier incarnation may have
    /// left some.
    nodes: BTreeMap<NodeId, Option<u64>>,
    /// Whether it still looks for whom earlier incarnations have left hints. No pass begins before.
    pub is_surveying: bool,
    /// At least the bytes of the hints that this incarnation keeps for each node.
    bytes: BTreeMap<NodeId, u64>,
    /// The node and the memory of each hint that is being saved, oldest first. A scan does not find
    /// these yet. None: it is being removed.
    unsaved: VecDeque<(Option<NodeId>, usize)>,
    unsaved_bytes: usize,
    /// Makes the pauses of coordinators differ.
    seed: u64,
    /// The latest time that this knows.
    now_us: u64,
    /// Whether no node is repaired, because somebody has asked for that.
    pub is_paused: bool,
    pub space: Space,
    /// It goes on at the next judgement.
    pub waits_for_budget: bool,
    /// The node of the latest pass. Others come first, so that one that cannot be repaired delays
    /// none of them.
    latest: NodeId,
    present: Option<Pass>,
    turn_ends_us: u64,
    /// Passes that have given way.
    suspended: BTreeMap<NodeId, Pass>,
    /// The hints whose keys are being repaired. False: the node has missed another write meanwhile.
    repairing: BTreeMap<Bytes, bool>,
    /// Nodes that could not be repaired, such as one with a full disk: when to try again, and the
    /// pause after that.
    pauses: BTreeMap<NodeId, (u64, u64)>,
    /// Where their passes go on, so that keys that cannot be repaired block no others.
    stopped_after: BTreeMap<NodeId, Pager>,
    /// Nodes that still read their data, and until when. Repairs would only take their bandwidth.
    empty: BTreeMap<NodeId, u64>,
}

/// How the repair of a hinted key has ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Delivery {
    /// The node holds what all live owners hold.
    Done,
    Failed,
    /// Too few other owners have answered. Other keys may fare better.
    Skipped,
}

/// One way through all hints for a node.
struct Pass {
    node: NodeId,
    pager: Pager,
    /// There must be another pass: some hints stay, or new ones came that this pass may miss.
    needs_another: bool,
    /// Some keys had too few live owners.
    has_skipped: bool,
    /// Other owners that have let a repair wait. This pass goes on without them.
    silent: BTreeSet<NodeId>,
    /// The size of the largest record that was repaired lately. It halves with each scan.
    largest_bytes: usize,
    /// When the latest repairs began, and how long the fastest one of the pass took.
    began_us: u64,
    fastest_us: Option<u64>,
}

impl Pass {
    fn new(node: NodeId) -> Pass {
        let (pager, needs_another, has_skipped, silent) = Default::default();
        let (largest_bytes, began_us, fastest_us) = Default::default();
        Pass {
            node,
            pager,
            needs_another,
            has_skipped,
            silent,
            largest_bytes,
            began_us,
            fastest_us,
        }
    }
}

impl Handoff {
    /// `members`: earlier incarnations may have left hints for each of them.
    pub fn new(now_us: u64, seed: u64, members: impl IntoIterator<Item = NodeId>) -> Self {
        Handoff {
            nodes: members.into_iter().map(|id| (id, None)).collect(),
            is_surveying: false,
            bytes: BTreeMap::new(),
            unsaved: VecDeque::new(),
            unsaved_bytes: 0,
            seed,
            now_us,
            is_paused: false,
            space: Space::Enough,
            waits_for_budget: false,
            latest: NodeId(0),
            present: None,
            turn_ends_us: 0,
            suspended: BTreeMap::new(),
            repairing: BTreeMap::new(),
            pauses: BTreeMap::new(),
            stopped_after: BTreeMap::new(),
            empty: BTreeMap::new(),
        }
    }

    /// A node says whether it answers as a replica.
    pub fn heard(&mut self, node: NodeId, votes: bool, now_us: u64) {
        if votes {
            self.empty.remove(&node);
        } else if self.nodes.get(&node).is_some_and(Option::is_some) {
            self.empty.insert(node, now_us + EMPTY_US);
        }
    }

    /// Whether the latest pass has left no hint for its node.
    pub fn has_served_latest(&self) -> bool {
        !self.has_hints_for(self.latest)
    }

    pub fn has_hints_for(&self, node: NodeId) -> bool {
        self.nodes.contains_key(&node)
    }

    /// Whether a pass through the hints for this node is under way.
    pub fn is_delivering_to(&self, node: NodeId) -> bool {
        self.suspended.contains_key(&node)
            || self.present.as_ref().is_some_and(|it| it.node == node)
    }

    /// How far the slowest pass is.
    pub fn progress(&self) -> Option<f64> {
        let cursors =
            self.present.iter().chain(self.suspended.values()).flat_map(|it| &it.pager.after);
        cursors.map(|at| storage::share_before(&storage::hinted_record(at))).reduce(f64::min)
    }

    /// Nodes that may lack writes.
    pub fn behind(&self) -> Vec<(NodeId, u64)> {
        let for_us = |since_us: &Option<u64>| since_us.map_or(0, |us| self.now_us - us);
        self.nodes.iter().map(|(id, since_us)| (*id, for_us(since_us))).collect()
    }

    /// Reads the first hint after a storage key. One for each node tells who is behind, also while
    /// that node is down.
    pub fn survey(&mut self, ctx: &mut StepContext, after: Bytes) {
        self.is_surveying = true;
        Pager::default().read(ctx, Job::Hints, (after, storage::all_hints().1), 1);
    }

    /// That hint was read. If the disk could not read it, the passes must find out.
    pub fn surveyed(&mut self, ctx: &mut StepContext, hints: Entries) {
        (self.is_surveying, self.now_us) = (false, ctx.now.mono_us);
        let Ok(hints) = hints else { return };
        let Some(node) = hints.first().map(|(hint, _)| storage::hinted_node(hint)) else {
            return self.nodes.retain(|_, since_us| since_us.is_some());
        };
        self.nodes.entry(node).or_default().get_or_insert(self.now_us);
        self.survey(ctx, storage::hints_of(node).1);
    }

    /// A node has missed a write. That is noted unless there are too many hints for it.
    pub fn note_if_room(&mut self, ctx: &mut StepContext, node: NodeId, key: &[u8]) {
        if self.bytes.get(&node).is_some_and(|bytes| bytes >> 20 >= ctx.settings.limits.hints_mib) {
            ctx.counters.hints_dropped += 1;
        } else {
            self.note(ctx, node, key);
        }
    }

    /// A node may lack the record of a key.
    pub fn note(&mut self, ctx: &mut StepContext, node: NodeId, key: &[u8]) {
        if self.space >= Space::Critical || self.unsaved_bytes >= UNSAVED_BYTES {
            ctx.counters.hints_dropped += 1;
            return;
        }
        let hint = storage::hint_key(node, &ctx.routing.storage_key(key));
        if let Some(is_last) = self.repairing.get_mut(&hint) {
            *is_last = false;
        }
        self.now_us = ctx.now.mono_us;
        self.nodes.entry(node).or_default().get_or_insert(self.now_us);
        let present = self.present.as_mut().filter(|pass| pass.node == node);
        if let Some(pass) = present.or(self.suspended.get_mut(&node)) {
            pass.needs_another = true;
        }
        *self.bytes.entry(node).or_default() += hint.len() as u64;
        ctx.counters.hints += 1;
        self.wait_for_disk(Some(node), &hint);
        let record = Bytes::from_static(b"1");
        ctx.out.push(Effect::Save { ticket: HINTS, key: hint, record, expires_s: 0 });
    }

    fn wait_for_disk(&mut self, node: Option<NodeId>, hint: &[u8]) {
        self.unsaved.push_back((node, hint.len() + OVERHEAD_BYTES));
        self.unsaved_bytes += hint.len() + OVERHEAD_BYTES;
    }

    /// The oldest save or removal has ended. Returns whether it was a save.
    pub fn saved(&mut self) -> bool {
        let (node, bytes) = self.unsaved.pop_front().unwrap_or_default();
        self.unsaved_bytes -= bytes;
        node.is_some()
    }

    /// Reads the next hints, if there may be some for a node that is up.
    pub fn go_on(&mut self, ctx: &mut StepContext) {
        self.now_us = ctx.now.mono_us;
        let is_full = self.unsaved_bytes >= UNSAVED_BYTES;
        // A hint that is delivered must be removed, which is a write.
        let is_paused = self.is_paused || self.space == Space::Exhausted;
        if is_paused || is_full || self.is_surveying || !self.repairing.is_empty() {
            return;
        }
        let now_us = ctx.now.mono_us;
        if !ctx.jobs.allows(now_us) {
            self.waits_for_budget = true;
            return;
        }
        let over =
            self.present.take_if(|pass| !pass.pager.is_reading() && now_us >= self.turn_ends_us);
        self.suspended.extend(over.map(|pass| (pass.node, pass)));
        if self.present.is_none() {
            let is_due = |node| self.pauses.get(&node).is_none_or(|(until, _)| *until <= now_us);
            let is_up = |node: NodeId| {
                let health = ctx.membership.health(node);
                let is_empty = self.empty.get(&node).is_some_and(|until| now_us < *until);
                health.is_alive() && !is_empty && !ctx.membership.is_flapping(node, now_us)
            };
            // Of a node that has left, the hints are only removed.
            let may_go = |node: NodeId| is_due(node) && (is_up(node) || !is_member(ctx, node));
            let Some(node) = self.next_node(may_go) else { return };
            let resumed = self.suspended.remove(&node);
            (self.latest, self.turn_ends_us) = (node, now_us + TURN_US);
            let (pass, stopped) = (Pass::new(node), self.stopped_after.remove(&node));
            let needs_another =
                stopped.is_some() || self.unsaved.iter().any(|it| it.0 == Some(node));
            let pager = stopped.unwrap_or_default();
            let largest_bytes = ctx.settings.limits.value_bytes;
            self.present = resumed.or(Some(Pass { pager, needs_another, largest_bytes, ..pass }));
        }
        let Some(pass) = self.present.as_mut().filter(|it| !it.pager.is_reading()) else { return };
        let most = ((pass.fastest_us.unwrap_or(0) / KEY_US) as usize).clamp(AT_ONCE[0], AT_ONCE[1]);
        // Clients need places, too.
        let most = ctx.settings.limits.in_flight.div_ceil(4).clamp(1, most);
        let limit = (AT_ONCE_BYTES / pass.largest_bytes.max(1)).clamp(1, most);
        pass.largest_bytes /= 2;
        pass.pager.read(ctx, Job::Hints, storage::hints_of(pass.node), limit);
    }

    /// The next node after the latest one that is up.
    fn next_node(&self, is_up: impl Fn(NodeId) -> bool) -> Option<NodeId> {
        let later = self.nodes.range((Excluded(self.latest), Unbounded));
        later.chain(&self.nodes).map(|(node, _)| *node).find(|node| is_up(*node))
    }

    /// Hints were read. Returns the node, and the keys to repair.
    pub fn found(&mut self, now_us: u64, hints: Entries) -> Option<(NodeId, Vec<Bytes>)> {
        let pass = self.present.as_mut()?;
        pass.began_us = now_us;
        pass.needs_another |= hints.is_err();
        let hints = pass.pager.turn(hints);
        if hints.is_empty() {
            match self.present.take() {
                Some(pass) if !pass.needs_another => {
                    self.nodes.remove(&pass.node);
                    self.bytes.remove(&pass.node);
                }
                Some(pass) if pass.has_skipped => self.pause(pass.node),
                _ => {}
            }
            return None;
        }
        self.nodes.entry(pass.node).or_default().get_or_insert(self.now_us);
        let keys = hints.iter().map(|(hint, _)| storage::hinted_key(hint)).collect();
        self.repairing.extend(hints.into_iter().map(|(hint, _)| (hint, true)));
        Some((pass.node, keys))
    }

    pub fn leaves_out(&self, owner: NodeId) -> bool {
        self.present.as_ref().is_some_and(|pass| pass.silent.contains(&owner))
    }

    /// Leaves a node alone for a while, for longer each time.
    fn pause(&mut self, node: NodeId) {
        let pause_us = self.pauses.get(&node).map_or(FIRST_PAUSE_US, |(_, pause_us)| *pause_us);
        let next_us = (2 * pause_us).min(LONGEST_PAUSE_US);
        let jitter_us = xxh3_64_with_seed(&self.now_us.to_le_bytes(), self.seed) % (pause_us / 2);
        self.pauses.insert(node, (self.now_us + pause_us - jitter_us, next_us));
    }

    /// An operator waits for the repairs.
    pub fn end_pauses(&mut self) {
        self.pauses.clear();
    }

    /// A repair has read a record of this size, and has waited in vain for these owners.
    pub fn saw(&mut self, now_us: u64, bytes: usize, silent: Vec<NodeId>) {
        if let Some(pass) = &mut self.present {
            let took_us = (bytes > 0).then(|| now_us.saturating_sub(pass.began_us));
            pass.fastest_us = pass.fastest_us.into_iter().chain(took_us).min();
            pass.largest_bytes = pass.largest_bytes.max(bytes);
            pass.silent.extend(silent);
        }
    }

    /// The repair of a key has ended.
    pub fn ended(&mut self, ctx: &mut StepContext, node: NodeId, key: &[u8], delivery: Delivery) {
        let hint = storage::hint_key(node, &ctx.routing.storage_key(key));
        let is_last = self.repairing.remove(&hint).unwrap_or(false);
        let is_done = delivery == Delivery::Done;
        if is_done {
            self.pauses.remove(&node);
        } else if delivery == Delivery::Skipped {
            self.present.iter_mut().for_each(|pass| pass.has_skipped = true);
        } else if self.repairing.is_empty() {
            // The other hints may meet the same.
            self.stopped_after.extend(self.present.take().map(|pass| (node, pass.pager)));
            self.pause(node);
        }
        if is_done && is_last {
            ctx.counters.hints_done += 1;
            self.wait_for_disk(None, &hint);
            ctx.out.push(Effect::Remove { ticket: HINTS, key: hint });
        } else if let Some(pass) = &mut self.present {
            pass.needs_another = true;
        }
    }
}

pub(super) fn is_member(ctx: &StepContext, node: NodeId) -> bool {
    let next = ctx.settings.next.iter().flat_map(|next| &next.members);
    ctx.settings.topology.members.iter().chain(next).any(|member| member.id == node)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scanning(node: u64) -> Handoff {
        let mut handoff = Handoff::new(0, 0, [1, 2, 3].map(NodeId));
        handoff.latest = NodeId(node);
        handoff.present = Some(Pass::new(NodeId(node)));
        handoff
    }

    #[test]
    fn a_node_is_settled_once_no_hint_is_left_but_not_if_they_cannot_be_read() {
        let mut handoff = scanning(2);
        assert_eq!(handoff.found(0, Err("unreadable".to_string())), None);
        assert!(handoff.present.is_none() && handoff.nodes.contains_key(&NodeId(2)));
        let mut handoff = scanning(2);
        assert_eq!(handoff.found(0, Ok(Vec::new())), None);
        assert!(handoff.present.is_none() && !handoff.nodes.contains_key(&NodeId(2)));
    }

    #[test]
    fn nodes_take_turns() {
        assert_eq!(scanning(1).next_node(|_| true), Some(NodeId(2)));
        assert_eq!(scanning(3).next_node(|_| true), Some(NodeId(1)));
        assert_eq!(scanning(1).next_node(|node| node == NodeId(1)), Some(NodeId(1)));
        assert_eq!(scanning(1).next_node(|_| false), None);
    }
}
