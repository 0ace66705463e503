//! Sloppy quorums: other nodes take the writes for owners that are down, and hand them back.
//!
//! ```text
//!   owners n1 n2 n3; n2 and n3 are down ─► n1, n4 and n5 take the write
//!   n2 is up again ─► n4 sends its copy to the owners that are up ─► all have it ─► n4 removes it
//! ```
//!
//! A copy lies apart from the records that a node owns, so that nothing mistakes it for one.
//! [`Owners::stand_ins`] says who took part for whom.
//!
//! A copy is removed only when the owners have synchronised it, and never while ranges move. A node
//! that leaves is done when all owners that stay have its copies.
//!
//! A removal can fail unnoticed, so passes go on until one finds nothing. No tombstone is collected
//! while any member has a copy of its key, even one that owns the key by now.
//!
//! # Caveats
//!
//! * A read may ask other nodes than the write did. So R + W > N does not make reads fresh: every
//!   read sees the write only after the copies were handed back.
//! * Nobody repairs a copy. So it may show what is long gone, if no owner answers in time.
//! * A stand-in would forget which versions it has created once it has handed back the copy. So it
//!   creates none, and except under `lww` a write needs an owner that is up.
//! * A stand-in cannot tell a coordinator of a newer version. So under `lww` a write may lose to an
//!   older one from a clock that was ahead, if no owner is up.
//! * Removing a node that is down also removes the copies that it holds for others. So that
//!   takes an operator who forces it.
//! * A delete without a context deletes what its quorum has, so it may miss such a write.
//! * Keys that are linearizable have no stand-ins, nor has any key while ranges move.

use super::handoff::is_member;
use crate::cluster::routing::{Owners, Set};
use crate::cluster::storage;
use crate::context::StepContext;
use crate::context::UNTRACKED;
use crate::context::pager::{Entries, Job, Pager};
use crate::records;
use crate::{Counters, Effect};
use bytes::Bytes;
use quorate_api::{KeyRequest, Message};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;
use std::collections::{BTreeMap, BTreeSet};
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// Copies that are handed back at the same time.
const AT_ONCE: usize = 64;

/// So many receipts are kept in a pass. Further copies are handed back again in each.
const RECEIPTS: usize = 1 << 20;

/// The pause after a pass in which some copies could not be handed back. It doubles while none can.
const FIRST_PAUSE_US: u64 = 1_000_000;
const LONGEST_PAUSE_US: u64 = 16_000_000;

#[derive(Default)]
pub(crate) struct StandIns {
    /// How many copies were saved when a pass began that has handed back all. None: there may be
    /// some.
    settled_at: Option<u64>,
    /// How many were saved when the present pass began.
    begun_at: u64,
    begun_us: u64,
    /// Both of the last whole pass.
    passed: (u64, u64),
    /// `copied_bytes` when the present pass began, and the bytes that it has found.
    pass_bytes: (u64, u64),
    /// The same of the last whole pass.
    counted_bytes: (u64, u64),
    next_us: u64,
    pause_us: u64,
    /// Whether some copy could not be handed back in the present pass.
    has_failed: bool,
    epoch: u64,
    pager: Pager,
    /// Whether it still looks whether earlier incarnations have left copies. No pass begins before.
    pub is_surveying: bool,
    /// The keys whose copies are being handed back, with the hashes of these and their [`receipt`].
    returning: BTreeMap<Bytes, (u64, u64)>,
    /// The receipts of copies that must stay although the owners that are up have taken them: of
    /// the last whole pass, and of the present one.
    receipts: [BTreeSet<u64>; 2],
    /// Owners whose disks have refused a write in the present pass. A copy that only they lack is
    /// not offered again.
    pub refusing: BTreeSet<NodeId>,
    /// Members that may lack what a copy has, and since when.
    pub lacking: BTreeMap<NodeId, u64>,
    /// Those of them that are down, and those that have taken all that this pass had for them.
    down: BTreeSet<NodeId>,
    served: BTreeSet<NodeId>,
}

/// The owners that must have a copy. The level of the write may have counted on all of them, so
/// these are all that stay, also if this node is one of them by now.
pub(super) fn takers(ctx: &StepContext, owners: &Owners) -> Set {
    let staying = owners.all().positions().filter(|it| !ctx.settings.is_leaving(owners.at(*it)));
    staying.map(Set::one).fold(Set::default(), Set::union)
}

/// Whether all are up that must have a copy.
pub(super) fn may_go(ctx: &StepContext, key: &[u8]) -> bool {
    let owners = ctx.owners(key);
    takers(ctx, &owners).minus(ctx.membership.alive(&owners)).is_empty()
}

/// Stands for a copy and those who would get it now.
fn receipt(ctx: &StepContext, key: &[u8], hash: u64) -> u64 {
    let owners = ctx.owners(key);
    let alive = ctx.membership.alive(&owners).intersection(takers(ctx, &owners));
    let alive = alive.positions().map(|it| owners.at(it));
    let starts = alive.flat_map(|id| [id.0, ctx.membership.known_version(id).0]);
    starts
        .chain([ctx.routing.epoch()])
        .fold(hash, |all, it| xxh3_64_with_seed(&it.to_le_bytes(), all))
}

/// The receipt of a copy that all owners that are up have taken, except those at these positions.
fn except(receipt: u64, positions: impl Iterator<Item = usize>) -> u64 {
    positions.fold(receipt, |all, it| xxh3_64_with_seed(&[it as u8], all))
}

impl StandIns {
    /// Whether this node holds nothing that the owners lack.
    pub fn is_settled(&self, counters: &Counters, epoch: u64) -> bool {
        self.epoch == epoch && self.settled_at == Some(counters.copies_held)
    }

    /// At least the age of the copies that no pass has seen. Nobody knows yet who lacks them.
    pub fn unseen_us(&self, counters: &Counters, now_us: u64) -> Option<u64> {
        let (seen, begun_us) = self.passed;
        (seen != counters.copies_held).then(|| now_us.saturating_sub(begun_us))
    }

    pub fn is_reading(&self) -> bool {
        self.pager.is_reading()
    }

    /// The next pass begins now, and hands all back again.
    pub fn end_pause(&mut self) {
        self.receipts = Default::default();
        self.next_us = 0;
    }

    /// At least the bytes of all copies on this node.
    pub fn bytes(&self, counters: &Counters) -> u64 {
        let (copied, found) = self.counted_bytes;
        found + counters.copied_bytes - copied
    }

    /// Reads the first copy. Any other member may lack what an earlier incarnation has left.
    pub fn survey(&mut self, ctx: &mut StepContext) {
        let members = ctx.settings.topology.members.iter().map(|member| member.id);
        let others = members.filter(|id| *id != ctx.settings.id);
        self.lacking = others.map(|id| (id, ctx.now.mono_us)).collect();
        self.is_surveying = true;
        Pager::default().read(ctx, Job::Copies, storage::all_copies(), 1);
    }

    /// If there may be copies, the passes find out who lacks them.
    pub fn surveyed(&mut self, has_none: bool) {
        self.is_surveying = false;
        if has_none {
            self.lacking.clear();
        }
    }

    /// A member that is down may own the keys of the copies. When it is back, the pause ends.
    fn watch_members(&mut self, ctx: &StepContext) {
        let members = ctx.settings.topology.members.iter().map(|member| member.id);
        for id in members.filter(|id| *id != ctx.settings.id) {
            if !ctx.membership.health(id).is_alive() {
                self.lacking.entry(id).or_insert(ctx.now.mono_us);
                self.down.insert(id);
                self.served.remove(&id);
            } else if self.down.remove(&id) {
                (self.next_us, self.pause_us) = (0, 0);
            }
        }
    }

    /// Reads the next copies.
    pub fn go_on(&mut self, ctx: &mut StepContext) {
        let is_old = ctx.bootstrap.is_some_and(|it| it.is_old());
        if self.is_surveying || ctx.keyspaces.is_purging() || is_old {
            return;
        }
        if self.epoch != ctx.routing.epoch() {
            // This node may own some of the keys by now.
            (self.epoch, self.next_us, self.settled_at) = (ctx.routing.epoch(), 0, None);
            self.has_failed |= self.pager.has_begun();
        }
        if self.bytes(ctx.counters) > 0 || !self.lacking.is_empty() {
            self.watch_members(ctx);
        }
        let is_busy = self.pager.is_reading() || !self.returning.is_empty();
        let has_leftovers = self.pass_bytes.1 > 0 && ctx.settings.next.is_none();
        // A node that was removed may hold what was deleted since.
        if !is_member(ctx, ctx.settings.id)
            || is_busy
            || ctx.now.mono_us < self.next_us
            || self.is_settled(ctx.counters, ctx.routing.epoch()) && !has_leftovers
        {
            return;
        }
        if !self.pager.has_begun() {
            (self.begun_at, self.begun_us) = (ctx.counters.copies_held, ctx.now.mono_us);
            self.served =
                self.lacking.keys().filter(|id| !self.down.contains(id)).copied().collect();
            self.refusing.clear();
            self.pass_bytes = (ctx.counters.copied_bytes, 0);
        }
        let limit = AT_ONCE.min(ctx.settings.limits.in_flight.div_ceil(2));
        self.pager.read(ctx, Job::Copies, storage::all_copies(), limit);
    }

    /// Some copies were read. Returns those to hand back.
    pub fn found(&mut self, ctx: &mut StepContext, copies: Entries) -> Vec<(Bytes, Record)> {
        if copies.is_err() {
            self.has_failed = true;
            self.served.clear();
        }
        let copies = self.pager.turn(copies);
        if copies.is_empty() {
            self.receipts[0] = std::mem::take(&mut self.receipts[1]);
            let has_failed = std::mem::take(&mut self.has_failed);
            let is_repeated = self.settled_at == Some(self.begun_at) && self.pass_bytes.1 > 0;
            self.passed = (self.begun_at, self.begun_us);
            self.settled_at = (!has_failed).then_some(self.begun_at);
            let is_settled = self.settled_at == Some(ctx.counters.copies_held);
            self.lacking
                .retain(|id, _| !is_settled && !self.served.contains(id) && is_member(ctx, *id));
            self.counted_bytes = if has_failed { self.pass_bytes } else { (self.pass_bytes.0, 0) };
            let pause_us = if has_failed || is_repeated { 2 * self.pause_us } else { 0 };
            self.pause_us = pause_us.clamp(FIRST_PAUSE_US, LONGEST_PAUSE_US);
            self.next_us = ctx.now.mono_us + self.pause_us;
            return Vec::new();
        }
        let mut found = Vec::new();
        for (place, copy) in copies {
            let (key, hash) = (storage::client_key(&place), records::hash(&place, &copy));
            self.pass_bytes.1 += (place.len() + copy.len()) as u64;
            let receipt = receipt(ctx, &key, hash);
            if self.receipts[0].remove(&receipt) {
                self.has_failed |= !may_go(ctx, &key);
                self.keep(receipt);
                continue;
            }
            let owners = ctx.owners(&key);
            let alive = ctx.membership.alive(&owners).positions();
            let refusal =
                except(receipt, alive.filter(|it| self.refusing.contains(&owners.at(*it))));
            if refusal != receipt && self.receipts[0].remove(&refusal) {
                self.keep(refusal);
                self.note_lacking(ctx, &key);
                continue;
            }
            match Record::decode(copy) {
                Ok(record) => {
                    self.returning.insert(key.clone(), (hash, receipt));
                    found.push((key, record));
                }
                // The others that took the write have theirs.
                Err(_) => ctx.out.push(Effect::Remove { ticket: 0, key: place }),
            }
        }
        found
    }

    fn keep(&mut self, receipt: u64) {
        if self.receipts[1].len() < RECEIPTS {
            self.receipts[1].insert(receipt);
        }
    }

    fn note_lacking(&mut self, ctx: &StepContext, key: &[u8]) {
        let owners = ctx.owners(key);
        self.served.retain(|id| owners.position(*id).is_none());
        for owner in owners.as_slice().iter().filter(|id| **id != ctx.settings.id) {
            self.lacking.entry(*owner).or_insert(ctx.now.mono_us);
        }
        self.has_failed = true;
    }

    /// `without`: the owners that are up, and have not taken the copy. None: nobody knows. It does
    /// not go if it has changed since.
    pub fn ended(&mut self, ctx: &mut StepContext, key: &Bytes, without: Option<Set>) {
        // An owner that has restarted meanwhile may have lost it.
        let is_current = |(hash, begun): &(u64, u64)| *begun == receipt(ctx, key, *hash);
        let returned = self.returning.remove(key).filter(is_current);
        let Some(((hash, begun), without)) = returned.zip(without) else {
            return self.note_lacking(ctx, key);
        };
        if !without.is_empty() {
            self.keep(except(begun, without.positions()));
            return self.note_lacking(ctx, key);
        }
        self.has_failed |= !may_go(ctx, key);
        // New owners would remove it if the change is cancelled.
        if !may_go(ctx, key) || ctx.settings.next.is_some() {
            return self.keep(begun);
        }
        let (key, epoch) = (key.clone(), ctx.routing.epoch());
        // However late it comes, the hash says whether the copy has changed.
        let deadline_us = u64::MAX;
        let request = KeyRequest {
            id: UNTRACKED,
            key,
            epoch,
            deadline_us,
            stand_in: true,
            for_read: false,
            syncs: false,
        };
        ctx.send(ctx.settings.id, Message::Collect { request, hash });
    }
}
