//! Anti-entropy: owners compare their records from time to time, and repair what differs.
//!
//! ```text
//!   n1 ──Compare──► n2      summaries of all shared records; mostly they are equal
//!      ◄─Compare───         … else they go on until one of them knows the ranges that differ
//!      ──Records──► n2      the hashes of all records in such a range
//!                   n2 finds the keys of which n1 has no copy or another one, and leaves hints
//!      ◄─Records───         … or, if n2 lacks records, which: then n1 leaves the hints
//! ```
//!
//! Hashes are sent a page at a time. A page ends between two tokens if it can, and otherwise at a
//! key, so any number of keys may share a token.
//!
//! Hinted handoff then reads each of these keys from all live owners, and repairs them. So there is
//! one way to repair a record, and a key that was only being written is found to be equal by then.
//! A linearizable key is repaired by the rules of Paxos: a copy could break an owner's promise.
//!
//! What differs but is left to a later comparison counts as one key that differs. So if a
//! comparison counts none, it has looked at the records of all ranges that differed. `quorate
//! cluster repair` relies on that.
//!
//! # Caveats
//!
//! * A node whose disk cannot read all records does not compare them.

use crate::cluster::storage;
use crate::context::StepContext;
use crate::context::table::Table;
use crate::jobs::walk;
use crate::{Effect, Ticket};
use bytes::{Buf, BufMut, Bytes, BytesMut};
use quorate_api::Message;
use quorate_api::jobs::Job;
use quorate_api::peer::Hashes;
use quorate_strategies::partitioning::TokenRange;
use quorate_strategies::{NodeId, Token};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The most records in one scan.
const RECORDS: usize = 4_096;
/// The size after which a scan ends.
const BYTES: usize = 4 << 20;
/// Ranges that are read at the same time, and that may wait for their turn.
const AT_ONCE: usize = 4;
const WAITING: usize = 16_384;
/// A comparison that an operator has asked for begins again if it has not ended after this time.
const AGAIN_US: u64 = 1_000_000;
/// So many periodic comparisons in a row leave out the peers whose hints are being delivered. They
/// would only find the same keys.
const POSTPONED: u32 = 10;

pub(super) struct AntiEntropy {
    /// When to begin the next comparison.
    next_us: u64,
    /// An operator has asked for comparisons with these peers, and none has ended since. With the
    /// time at which to begin the next one.
    hurried: BTreeMap<NodeId, u64>,
    /// The latest local and remote peer. With replicas per data centre, every other comparison is
    /// local, so a record that has crossed once spreads from there.
    latest: [NodeId; 2],
    is_remote_turn: bool,
    postponed: u32,
    reading: Table<Task>,
    waiting: VecDeque<Task>,
    /// The peers and the ends of the lists that have further pages. None is begun twice.
    long_lists: BTreeSet<(NodeId, Bytes)>,
}

/// Two storage keys, both excluded.
type Span = (Bytes, Bytes);

/// The records of a span are to be read for a peer.
struct Task {
    peer: NodeId,
    span: Span,
    reason: Reason,
    salt: Salt,
    /// Where the next page begins, unless it is the first.
    position: Option<Bytes>,
}

impl Task {
    fn new(peer: NodeId, span: Span, reason: Reason, salt: Salt) -> Task {
        Task { peer, span, reason, salt, position: None }
    }

    fn after(&self) -> Bytes {
        self.position.as_ref().unwrap_or(&self.span.0).clone()
    }
}

enum Reason {
    /// The peer needs their hashes.
    List,
    /// The peer has records with these hashes. `unseen`: those that this node has not found so
    /// far, or none once it has found a record that the peer lacks.
    Compare { theirs: BTreeSet<u32>, unseen: BTreeSet<u32> },
    /// The peer lacks the records with these hashes.
    Find(BTreeSet<u32>),
}

/// Stands before a list of hashes, and says how they were shortened. So two that are equal by
/// chance differ in the next comparison.
#[derive(Clone, Copy)]
struct Salt(u32);

impl Salt {
    fn shorten(self, hash: u64) -> u32 {
        let odd = (u64::from(self.0) + 1).wrapping_mul(0x9E37_79B9_7F4A_7C15) | 1;
        (hash.wrapping_mul(odd) >> 32) as u32
    }
}

impl AntiEntropy {
    pub fn new(sequence: u64) -> Self {
        // The distance ensures that tickets are never those of the replica.
        let reading = Table::new(sequence ^ (1 << 42));
        let (hurried, waiting, long_lists) = Default::default();
        AntiEntropy {
            next_us: 0,
            hurried,
            latest: [NodeId(0); 2],
            is_remote_turn: false,
            postponed: 0,
            reading,
            waiting,
            long_lists,
        }
    }

    /// Compares with each of these peers that is alive, as soon as both have read their records.
    pub fn hurry(&mut self, peers: impl Iterator<Item = NodeId>) {
        self.hurried = peers.map(|peer| (peer, 0)).collect();
    }

    pub fn is_hurrying(&self) -> bool {
        !self.hurried.is_empty() || self.reading.len() > 0 || !self.waiting.is_empty()
    }

    /// Begins a comparison with the next peer, if it is time.
    pub fn go_on(&mut self, ctx: &mut StepContext, gets_hints: impl Fn(NodeId) -> bool) {
        self.hurried.retain(|peer, _| ctx.membership.health(*peer).is_alive());
        self.read_waiting(ctx);
        if !self.waiting.is_empty() {
            return;
        }
        let now_us = ctx.now.mono_us;
        let due = self.hurried.iter_mut().find(|(_, again_us)| **again_us <= now_us);
        if let Some((&peer, again_us)) = due.filter(|_| can_compare(ctx)) {
            *again_us = now_us + AGAIN_US;
            if !begin(ctx, peer) {
                self.hurried.remove(&peer);
            }
            return;
        }
        if now_us < self.next_us {
            return;
        }
        let interval_us = ctx.settings.repair.build().interval_ms().saturating_mul(1_000);
        self.next_us = ctx.now.mono_us.saturating_add(interval_us);
        let own = ctx.settings.id;
        let peers = ctx.settings.topology.members.iter().map(|member| member.id);
        let peers = peers.filter(|id| *id != own && ctx.membership.health(*id).is_alive());
        let mut peers: BTreeSet<NodeId> = peers.collect();
        let postpones = self.postponed < POSTPONED && peers.iter().any(|id| gets_hints(*id));
        self.postponed = if postpones { self.postponed + 1 } else { 0 };
        peers.retain(|id| !postpones || !gets_hints(*id));
        let (is_split, locations) =
            (ctx.settings.replication.is_per_center(), &ctx.routing.locations);
        let is_remote = |id: NodeId| is_split && !locations.are_together(id, own);
        let mut peers = Vec::from_iter(peers.into_iter().map(|id| (is_remote(id), id)));
        peers.sort_by_key(|&(far, id)| {
            (far != self.is_remote_turn, id <= self.latest[usize::from(far)])
        });
        if let Some((far, peer)) = peers.into_iter().find(|(_, peer)| begin(ctx, *peer)) {
            (self.latest[usize::from(far)], self.is_remote_turn) = (peer, !far);
        }
    }

    /// A peer has sent its part of a comparison. An empty one says that it has ended.
    pub fn compare(&mut self, ctx: &mut StepContext, peer: NodeId, message: &[u8]) {
        if message.is_empty() {
            return self.ended(peer);
        } else if !can_compare(ctx) {
            return;
        }
        let found = ctx.summary.compare(peer, Some(message)).unwrap_or_default();
        ctx.counters.differing_keys += u64::from(found.is_partial);
        if found.reply.is_none() {
            self.ended(peer);
        }
        send(ctx, peer, found.reply.unwrap_or_default());
        for span in found.differing.into_iter().map(storage::records_in) {
            if self.long_lists.contains(&(peer, span.1.clone())) {
                ctx.counters.differing_keys += 1;
            } else {
                self.read(ctx, Task::new(peer, span, Reason::List, Salt(ctx.now.mono_us as u32)));
            }
        }
    }

    /// This node must have begun one, too: in a large range each finds other differences.
    fn ended(&mut self, peer: NodeId) {
        self.hurried.retain(|other, again_us| *other != peer || *again_us == 0);
    }

    /// A peer has sent the hashes of its records in a range, or of those that it lacks.
    pub fn listed(
        &mut self,
        ctx: &mut StepContext,
        peer: NodeId,
        span: Span,
        (mut hashes, lacks): (Bytes, bool),
    ) {
        if !storage::is_record(&span.0) || span.0 >= span.1 || span.1 > storage::all_records().1 {
            return;
        }
        let Ok(salt) = hashes.try_get_u32().map(Salt) else { return };
        let theirs = BTreeSet::from_iter(std::iter::from_fn(|| hashes.try_get_u32().ok()));
        let reason = match lacks {
            true => Reason::Find(theirs),
            false => Reason::Compare { unseen: theirs.clone(), theirs },
        };
        self.read(ctx, Task::new(peer, span, reason, salt));
    }

    /// Reads the records of a range when it is its turn. If too many wait, the next comparison will
    /// find the range again.
    fn read(&mut self, ctx: &mut StepContext, task: Task) {
        if task.position.is_some() {
            self.waiting.push_front(task);
        } else if self.waiting.len() < WAITING {
            self.waiting.push_back(task);
        } else {
            ctx.counters.differing_keys += 1;
        }
        self.read_waiting(ctx);
    }

    fn read_waiting(&mut self, ctx: &mut StepContext) {
        while self.reading.len() < AT_ONCE
            && ctx.jobs.allows(ctx.now.mono_us)
            && let Some(task) = self.waiting.pop_front()
        {
            let (after, until) = (task.after(), task.span.1.clone());
            let ticket = self.reading.insert(task);
            let (limit, bytes) = (RECORDS, BYTES);
            ctx.out.push(Effect::Scan { ticket, after, until, limit, bytes });
        }
    }

    pub fn reads(&self, ticket: Ticket) -> bool {
        self.reading.contains(ticket)
    }

    /// A page was read. Returns the peer and the keys that it may lack.
    pub fn found(
        &mut self,
        ctx: &mut StepContext,
        ticket: Ticket,
        result: Result<Vec<(Bytes, Bytes)>, String>,
    ) -> Option<(NodeId, Vec<Bytes>)> {
        let mut task = self.reading.remove(ticket)?;
        self.read_waiting(ctx);
        let (peer, salt, is_list) = (task.peer, task.salt, matches!(task.reason, Reason::List));
        if is_list {
            self.long_lists.remove(&(peer, task.span.1.clone()));
        }
        let mut page = result.ok()?;
        let (until, next) = cut(&task, &mut page);
        let mut own = Vec::from_iter(page.into_iter().filter_map(|(storage_key, record)| {
            let hash = ctx.keyspaces.protocol_at(&storage_key).digest(&storage_key, &record);
            (hash != 0).then(|| (salt.shorten(hash), storage::client_key(&storage_key)))
        }));
        let after = task.after();
        match &mut task.reason {
            Reason::List => {
                let hashes = BTreeSet::from_iter(own.drain(..).map(|it| it.0));
                list(ctx, peer, (after, until), (salt, &hashes), false);
            }
            Reason::Find(lacking) => own.retain(|it| lacking.contains(&it.0)),
            Reason::Compare { theirs, unseen } => {
                own.iter().for_each(|it| _ = unseen.remove(&it.0));
                own.retain(|it| !theirs.contains(&it.0));
                // Only one of the two asks for repairs. Otherwise both would repair the same keys.
                if !own.is_empty() {
                    unseen.clear();
                } else if next.is_none() && !unseen.is_empty() {
                    list(ctx, peer, task.span.clone(), (salt, unseen), true);
                }
            }
        }
        if next.is_some() {
            self.long_lists.extend(is_list.then(|| (peer, task.span.1.clone())));
            self.read(ctx, Task { position: next, ..task });
        }
        if own.is_empty() {
            return None;
        }
        *ctx.counters.differing_parts.entry(peer).or_default() += 1;
        ctx.counters.differing_keys += own.len() as u64;
        Some((peer, own.into_iter().map(|it| it.1).collect()))
    }
}

/// The storage key before which a page ends, and the one after which the next page begins.
fn cut(task: &Task, page: &mut Vec<(Bytes, Bytes)>) -> (Bytes, Option<Bytes>) {
    let is_full = page.len() >= RECORDS || walk::size(page) >= BYTES;
    let Some((last, _)) = page.last().filter(|_| is_full) else {
        return (task.span.1.clone(), None);
    };
    let boundary = storage::record_key(storage::token(last), b"");
    if boundary > task.after() {
        page.retain(|it| it.0 < boundary);
        return (boundary.clone(), Some(boundary));
    }
    ([&last[..], &[0]].concat().into(), Some(last.clone()))
}

/// Begins a comparison. False: this node has nothing to compare with that peer.
fn begin(ctx: &mut StepContext, peer: NodeId) -> bool {
    let begun = can_compare(ctx).then(|| ctx.summary.compare(peer, None));
    let first = begun.flatten().and_then(|begun| begun.reply);
    ctx.counters.comparisons += u64::from(first.is_some());
    first.map(|summary| send(ctx, peer, summary)).is_some()
}

fn can_compare(ctx: &StepContext) -> bool {
    ctx.summary.has_read_all() && !ctx.bootstrap.is_some_and(|it| it.is_new())
}

fn send(ctx: &mut StepContext, peer: NodeId, summary: Bytes) {
    ctx.counters.comparison_bytes += summary.len() as u64;
    let epoch = ctx.routing.epoch();
    ctx.send(peer, Message::Compare { epoch, summary });
}

/// Sends the hashes of records.
fn list(
    ctx: &mut StepContext,
    peer: NodeId,
    span: Span,
    (salt, records): (Salt, &BTreeSet<u32>),
    lacks: bool,
) {
    let mut hashes = BytesMut::with_capacity(4 + 4 * records.len());
    [salt.0].iter().chain(records).for_each(|hash| hashes.put_u32(*hash));
    ctx.counters.comparison_bytes += hashes.len() as u64;
    ctx.jobs.cost(Job::Repair).sent.add(records.len(), hashes.len());
    let (epoch, hashes) = (ctx.routing.epoch(), hashes.freeze());
    let end = Token(storage::last_token(&span.1));
    let range = TokenRange { start: storage::token(&span.0), end };
    let message = match storage::records_in(range) == span {
        true => Message::Records { epoch, range, hashes, lacks },
        false => Message::Hashes(Hashes::new(epoch, span, hashes, lacks).into()),
    };
    ctx.send(peer, message);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hashes_that_are_alike_in_32_bits_are_told_apart() {
        for other in [7 | 1 << 32, 7 | 1 << 63, 8] {
            assert!((0..100).all(|it| Salt(it).shorten(7) != Salt(it).shorten(other)));
        }
    }
}
