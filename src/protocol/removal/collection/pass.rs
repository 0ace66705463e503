//! When a node reads its notes, and how fast it checks the keys that are due.
//!
//! A pass begins a quarter of a grace after the one before. If there are so many notes that passes
//! would take a noticeable part of the budget, it waits until enough are due: see
//! [`crate::jobs::backlog`].
//!
//! Between two judgements of the failure detectors a node checks at most [`PER_JUDGEMENT`] keys. A
//! pass that is late goes as fast as the owners answer and the budget allows. Otherwise clients
//! could delete faster than it removes.

use crate::Effect;
use crate::cluster::storage;
use crate::context::StepContext;
use crate::context::pager::{Entries, Job, Pager};
use crate::jobs::backlog::Backlog;
use crate::removal::notes::{Found, Note};
use bytes::Bytes;
use std::collections::{BTreeMap, VecDeque};

const PER_JUDGEMENT: usize = 512;
/// The keys that are read at the same time, and the size of their records.
const AT_ONCE: usize = 2_048;
const AT_ONCE_BYTES: u64 = 4 << 20;

/// A pass that takes less than this part of the budget begins however few notes are due.
const CHEAP_PART: u64 = 1_000;

/// So many graces after the note of a register was due, any owner checks it.
const TAKEOVER_GRACES: u64 = 4;

#[derive(Default)]
pub(crate) struct Collection {
    /// When the first pass began, since the clock was last known to be ahead.
    started_us: Option<u64>,
    /// When the last pass ended. None: there was none.
    ended_us: Option<u64>,
    /// From then on this pass is late.
    late_us: u64,
    pager: Pager,
    /// No note of this pass expires by then, in seconds since 1970.
    expired_s: u64,
    /// The keys of the latest page that are due, with their notes.
    waiting: VecDeque<(Bytes, Note)>,
    /// The keys that are being read, with their notes, and whether owners had to be repaired.
    reading: BTreeMap<Bytes, (Note, bool)>,
    reading_bytes: u64,
    /// The keys that may still be checked before the next judgement.
    allowance: usize,
    /// The coordinator is beginning reads, some of which end at once.
    pub is_beginning: bool,
}

fn quarter_grace_us(ctx: &StepContext) -> u64 {
    u64::from(ctx.settings.timing.grace_ms()) * 250
}

/// Counts a note among those that will be due, if this node is the one to check it.
pub(super) fn expect(ctx: &mut StepContext, key: &[u8], note: &Note) {
    let owners = ctx.routing.owners(key);
    if owners.first() == Some(&ctx.settings.id) {
        ctx.backlog.expect(ctx.now.wall_us / 1_000, note.due_ms, owners.len() as u64, note.bytes);
    }
}

impl Collection {
    /// Is called at each judgement.
    pub fn tend(&mut self, ctx: &mut StepContext) {
        self.started_us.take_if(|_| ctx.is_ahead);
        self.allowance = PER_JUDGEMENT;
        ctx.backlog.advance(ctx.now.wall_us / 1_000);
        let is_idle =
            !self.pager.has_begun() && !self.pager.is_reading() && self.reading.is_empty();
        if !is_idle || !may_run(ctx) || !self.is_due(ctx) {
            return;
        }
        self.late_us = ctx.now.mono_us + quarter_grace_us(ctx);
        // Saves since the pass before expire later. So this pass may miss their notes.
        self.expired_s = *ctx.expiry_floor_s;
        *ctx.expiry_floor_s = self.expired_s.max(ctx.wall_ms() / 1_000);
        (*ctx.backlog, self.pager.after) = (Backlog::default(), Some(storage::all_tombstones().0));
    }

    fn is_due(&self, ctx: &StepContext) -> bool {
        let Some(paused_us) = self.ended_us.map(|us| ctx.now.mono_us.saturating_sub(us)) else {
            return true;
        };
        let is_cheap = paused_us / CHEAP_PART >= ctx.jobs.takes_us(ctx.backlog.notes(), 0);
        paused_us >= quarter_grace_us(ctx) && (is_cheap || ctx.backlog.is_worth_a_pass())
    }

    /// How far the present pass is.
    pub fn progress(&self) -> Option<f64> {
        self.pager.after.as_ref().map(|at| storage::share_before(&storage::tombstone_record(at)))
    }

    /// The next key to read from all owners. If none waits, it reads further notes.
    pub fn next(&mut self, ctx: &mut StepContext) -> Option<Bytes> {
        if !may_run(ctx) {
            self.waiting.clear();
            return None;
        } else if !ctx.jobs.allows(ctx.now.mono_us) {
            return None;
        } else if self.waiting.is_empty() && self.pager.has_begun() {
            self.pager.read(ctx, Job::Tombstones, storage::all_tombstones(), ctx.jobs.page().0);
        }
        // Most places are for clients.
        let has_room = self.reading.len() < AT_ONCE.min(ctx.settings.limits.in_flight.div_ceil(4))
            && self.reading_bytes < AT_ONCE_BYTES
            && (self.allowance > 0 || ctx.now.mono_us > self.late_us);
        let (key, note) = self.waiting.pop_front_if(|_| has_room)?;
        self.allowance = self.allowance.saturating_sub(1);
        self.reading_bytes += note.bytes.min(AT_ONCE_BYTES);
        ctx.jobs.pay(ctx.now.mono_us, 1, note.bytes.min(AT_ONCE_BYTES) as usize);
        self.reading.insert(key.clone(), (note, false));
        Some(key)
    }

    /// Some notes were read.
    pub fn found(&mut self, ctx: &mut StepContext, notes: Entries) {
        let started_us = *self.started_us.get_or_insert(ctx.now.mono_us);
        match &notes {
            Ok(notes) if notes.is_empty() => {
                ctx.out.push(Effect::Expire { up_to_s: self.expired_s })
            }
            Ok(_) => {}
            // What it has not read may be due.
            Err(_) => *ctx.backlog = Backlog::default(),
        }
        let notes = self.pager.turn(notes);
        if notes.is_empty() {
            self.ended_us = Some(ctx.now.mono_us);
        }
        for (place, note) in notes {
            let (record, mut note) = (storage::tombstone_record(&place), Note::decode(&note));
            let key = storage::client_key(&record);
            if note.is_of_a_fast_clock(ctx) {
                (note.due_ms, note.found) = (0, Found::Nothing);
                note.save(ctx, &record);
            }
            if ctx.protocol_of(&key).resolver().is_some() {
                self.expired_s = self.expired_s.min(note.expires_s.saturating_sub(1));
            }
            ctx.backlog.count(note.bytes);
            if note.is_due(ctx, started_us) && is_in_charge(ctx, &key, &note) {
                self.waiting.push_back((key, note));
            } else {
                expect(ctx, &key, &note);
            }
        }
    }

    pub(super) fn reading_mut(&mut self, key: &Bytes) -> Option<&mut (Note, bool)> {
        self.reading.get_mut(key)
    }

    pub(super) fn finish(&mut self, key: &Bytes) -> Option<(Note, bool)> {
        self.reading.remove(key).inspect(|it| self.reading_bytes -= it.0.bytes.min(AT_ONCE_BYTES))
    }
}

fn may_run(ctx: &StepContext) -> bool {
    !ctx.is_ahead && ctx.settings.next.is_none() && !ctx.keyspaces.is_purging()
}

fn is_in_charge(ctx: &StepContext, key: &[u8], note: &Note) -> bool {
    let overdue_ms = TAKEOVER_GRACES * u64::from(ctx.settings.timing.grace_ms());
    let is_left =
        note.found != Found::Nothing || note.due_ms.saturating_add(overdue_ms) <= ctx.wall_ms();
    match ctx.routing.owners(key).iter().position(|id| *id == ctx.settings.id) {
        Some(0) => true,
        Some(_) => is_left && ctx.protocol_of(key).resolver().is_none(),
        None => false,
    }
}
