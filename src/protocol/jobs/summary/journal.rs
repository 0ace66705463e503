//! The summary on the disk: a journal in the engine, from which the next process takes it.
//!
//! The shell ends each round of saves with an entry, in the same commit. So whatever prefix of the
//! commits a crash leaves, the journal describes the records that are there.
//!
//! ```text
//!   entry    format │ continued? │ writer │ lap │ events …
//!   events   Change: a token and two hashes      State: the hashes of a range, as exported
//!            Forget: a range has no state        Due: a range is due for a scrub
//! ```
//!
//! The changes pay for the states: after a few of them, the next range is saved again. Once all
//! have been, a **lap** ends, and the one before it is not needed any more. So two laps suffice,
//! which overwrite each other's keys in turn, and a start reads some ten times the summary at most.
//!
//! Numbers are little-endian.
//!
//! # Invariants
//!
//! * If a range changes in a way that no event shows, it is forgotten in the same round or before.
//! * A journal counts only if the previous process has written its last entry. Another release, or
//!   a process that could not read it, may have changed the records without it.
//! * While a round is committed in parts, [`TORN`] says that the journal does not count.

use super::RecordSummary;
use crate::cluster::storage::JOURNAL;
use bytes::{Buf, BufMut, Bytes};
use quorate_storage::{Engine, Write};
use quorate_strategies::Token;
use quorate_strategies::partitioning::TokenRange;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Included};
use std::ops::ControlFlow;

const FORMAT: u8 = 1;

pub const TORN: Bytes = Bytes::from_static(b"ntorn");

const CHANGE: u8 = 0;
const STATE: u8 = 1;
const FORGET: u8 = 2;
const DUE: u8 = 3;

const HEAD_BYTES: usize = 18;
/// The events of a round that has more are continued in further entries.
const ENTRY_BYTES: usize = 1 << 20;

/// For so many bytes of other events, or of loaded records, one byte of states is saved.
const EVENTS_PER_STATE: i64 = 4;
const LOADED_PER_STATE: usize = 1_024;
/// So much of the states that are missing is saved at a judgement.
const CATCH_UP_BYTES: i64 = 256 << 10;

/// The first and the last token of a range.
pub(super) type Bounds = (u64, u64);

pub(super) fn bounds(range: TokenRange) -> Bounds {
    (range.start.0, range.end.0)
}

#[derive(Default)]
pub(super) struct Journal {
    /// The actor of this process.
    writer: u64,
    lap: u64,
    /// Of the next entry.
    number: u32,
    events: Vec<u8>,
    /// The ranges that have a state, and whether that says that they are due for a scrub.
    saved: BTreeMap<Bounds, bool>,
    /// Those whose state is of the lap before.
    old: BTreeSet<Bounds>,
    /// Known ranges without a state.
    pub unsaved: BTreeSet<Bounds>,
    /// The bytes of states that may be saved.
    credit: i64,
    /// On top of that, for missing states alone. Otherwise what is left of it would be spent on
    /// the next laps, and delay the first writes to a slow disk.
    catch_up_bytes: i64,
    /// Any range may have become unknown, or due.
    pub needs_review: bool,
    /// The process has yet to write its first entry.
    is_new: bool,
}

fn key(lap: u64, number: u32) -> Vec<u8> {
    [&[JOURNAL, (lap % 2) as u8][..], &number.to_be_bytes()].concat()
}

/// Whether a write is that of an entry.
pub fn is_entry(write: &Write) -> bool {
    matches!(write, Write::Put { key, .. } if key.first() == Some(&JOURNAL))
}

impl Journal {
    #[inline]
    pub fn change(&mut self, token: Token, before: u64, after: u64) {
        if !self.saved.is_empty() && before != after {
            self.event(CHANGE, [token.0, before, after]);
        }
    }

    #[inline]
    fn event<const N: usize>(&mut self, kind: u8, numbers: [u64; N]) {
        self.events.push(kind);
        self.events.extend_from_slice(numbers.map(u64::to_le_bytes).as_flattened());
    }

    pub fn forget(&mut self, range: Bounds) {
        if self.saved.remove(&range).is_some() {
            self.old.remove(&range);
            self.event(FORGET, [range.0, range.1]);
        }
    }

    pub fn forget_all(&mut self) {
        Vec::from_iter(self.saved.keys().copied()).into_iter().for_each(|it| self.forget(it));
        self.needs_review = true;
    }

    pub fn count_load(&mut self, bytes: usize) {
        self.credit += (bytes / LOADED_PER_STATE) as i64;
    }

    pub fn catch_up(&mut self) {
        if self.needs_review || !self.unsaved.is_empty() {
            self.catch_up_bytes = CATCH_UP_BYTES;
        }
    }

    fn save(&mut self, range: Bounds, (terms, is_due): (u64, bool), state: &[u8]) {
        let (start, packed) = (self.events.len(), pack(state));
        self.event(STATE, [range.0, range.1, terms, state.len() as u64, packed.len() as u64]);
        self.events.extend(packed);
        if is_due {
            self.event(DUE, [range.0, range.1]);
        }
        self.saved.insert(range, is_due);
        let pays =
            if self.catch_up_bytes > 0 { &mut self.catch_up_bytes } else { &mut self.credit };
        *pays -= (self.events.len() - start) as i64;
    }

    fn may_save_missing(&self, sealing: Sealing) -> bool {
        let is_paid = self.credit > 0 || self.catch_up_bytes > 0;
        !self.unsaved.is_empty() && (is_paid || sealing == Sealing::Last)
    }

    /// The next range whose state is to be saved in this round.
    fn next_to_save(&mut self, sealing: Sealing) -> Option<Bounds> {
        if self.may_save_missing(sealing) {
            return self.unsaved.pop_first();
        }
        self.catch_up_bytes = 0;
        (self.credit > 0).then(|| self.old.pop_first())?
    }

    fn entries(&mut self, out: &mut Vec<Write>) {
        if std::mem::take(&mut self.is_new) {
            out.push(Write::Remove { key: TORN });
        }
        let count = self.events.len().div_ceil(ENTRY_BYTES).max(1);
        for at in 0..count {
            let part =
                &self.events[at * ENTRY_BYTES..self.events.len().min((at + 1) * ENTRY_BYTES)];
            let mut value = Vec::with_capacity(HEAD_BYTES + part.len());
            value.extend([FORMAT, (at + 1 < count).into()]);
            value.put_u64_le(self.writer);
            value.put_u64_le(self.lap);
            value.extend_from_slice(part);
            out.push(Write::Put { key: key(self.lap, self.number).into(), value: value.into() });
            self.number += 1;
        }
        self.events.clear();
        self.events.shrink_to(ENTRY_BYTES);
    }
}

/// Each eight words follow a byte that says which of them are not zero. The others are left out.
fn pack(state: &[u8]) -> Vec<u8> {
    let mut out = Vec::new();
    for group in state.chunks(64) {
        let mask = out.len();
        out.push(0);
        for (bit, word) in group.chunks(8).enumerate().filter(|it| *it.1 != [0; 8]) {
            out[mask] |= 1 << bit;
            out.extend_from_slice(word);
        }
    }
    out
}

fn unpack(mut packed: &[u8], length: usize) -> Option<Vec<u8>> {
    let mut state = vec![0; Some(length).filter(|it| *it / 64 <= packed.len())?];
    for group in state.chunks_mut(64) {
        let mask = packed.try_get_u8().ok()?;
        for (_, word) in group.chunks_mut(8).enumerate().filter(|it| mask & 1 << it.0 != 0) {
            word.copy_from_slice(packed.split_off(..word.len())?);
        }
    }
    packed.is_empty().then_some(state)
}

/// What the shell asks for when it ends a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sealing {
    /// No more than the round's saves need, because the disk lacks space.
    Least,
    Usual,
    /// The process ends.
    Last,
}

impl RecordSummary {
    /// The position of a range whose hashes are those of its records.
    fn known(&self, range: Bounds) -> Option<usize> {
        self.hashes.as_ref()?;
        let at = self.position(range).filter(|at| !self.unread.contains(at))?;
        (!self.loads.iter().any(|it| self.ranges_of(it).contains(&at))).then_some(at)
    }

    fn position(&self, range: Bounds) -> Option<usize> {
        self.bounds.binary_search_by_key(&range, |it| bounds(*it)).ok()
    }

    fn review(&self, journal: &mut Journal) {
        for (range, was_due) in journal.saved.clone() {
            match self.known(range).map(|at| self.scrub.due.contains(&at)) {
                Some(true) if !was_due => {
                    journal.event(DUE, [range.0, range.1]);
                    journal.saved.insert(range, true);
                }
                Some(_) => {}
                None => journal.forget(range),
            }
        }
        let all = self.bounds.iter().map(|it| bounds(*it)).filter(|_| self.is_divisible());
        journal.unsaved = all.filter(|it| !journal.saved.contains_key(it)).collect();
    }

    /// Adds the writes that end a round.
    #[inline]
    pub fn seal(&mut self, sealing: Sealing, out: &mut Vec<Write>) {
        let has_work = |it: &mut Box<Journal>| {
            !it.events.is_empty() || it.needs_review || it.may_save_missing(sealing)
        };
        let Some(mut journal) = self.journal.take_if(has_work) else { return };
        if std::mem::take(&mut journal.needs_review) {
            self.review(&mut journal);
        }
        // Each entry also costs its key, and a place in the memtable.
        let earned = if journal.events.is_empty() { 0 } else { journal.events.len() + 64 };
        journal.credit = (journal.credit + earned as i64 / EVENTS_PER_STATE).min(CATCH_UP_BYTES);
        while sealing != Sealing::Least
            && let Some(range) = journal.next_to_save(sealing)
        {
            let export = |at| Some((at, self.hashes.as_ref()?.export(at)?));
            match self.known(range).and_then(export) {
                Some((at, it)) => {
                    journal.save(range, (self.terms, self.scrub.due.contains(&at)), &it)
                }
                None => journal.forget(range),
            }
        }
        if !journal.events.is_empty() || journal.is_new && !journal.saved.is_empty() {
            journal.entries(out);
            if journal.old.is_empty() {
                (journal.lap, journal.number) = (journal.lap + 1, 0);
                journal.old = journal.saved.keys().copied().collect();
            }
        }
        self.journal = Some(journal);
    }

    /// Begins to keep a journal, after it has read that of the `previous` writer. False: there was
    /// one, but it does not count.
    pub fn resume(&mut self, engine: &dyn Engine, writer: u64, previous: Option<u64>) -> bool {
        let laps = [0, 1].map(|half| {
            let first = engine.get(&key(half, 0)).ok().flatten()?;
            Some(Head::of(&first)?.0.lap)
        });
        let replayed = previous.and_then(|previous| {
            let journal = self.replay(engine, laps).filter(|it| it.writer == previous);
            let journal = journal.filter(|_| engine.get(&TORN).is_ok_and(|it| it.is_none()));
            if journal.is_none() {
                self.forget_all();
            }
            journal
        });
        let counts = replayed.is_some() || previous.is_none() || laps == [None; 2];
        // A new journal begins in the first half, at a lap that follows no other.
        let journal = replayed.unwrap_or(Journal { lap: writer >> 2 << 1, ..Journal::default() });
        let (needs_review, is_new, credit) = (true, true, 0);
        self.journal = Some(Journal { writer, needs_review, is_new, credit, ..journal }.into());
        counts
    }

    /// None: it is damaged, or ends within a round.
    fn replay(&mut self, engine: &dyn Engine, laps: [Option<u64>; 2]) -> Option<Journal> {
        let first = laps[0]?;
        let neighbour = laps[1].filter(|it| it.abs_diff(first) == 1);
        let mut journal = Journal::default();
        for lap in BTreeSet::from_iter(neighbour.into_iter().chain([first])) {
            (journal.lap, journal.number) = (lap, 0);
            journal.old = journal.saved.keys().copied().collect();
            let (from, to, mut is_whole) = (key(lap, 0), key(lap, u32::MAX), true);
            let read =
                engine.scan_with(Included(&from), Excluded(&to), usize::MAX, &mut |at, entry| {
                    // What follows is left of a longer lap.
                    let entry = Head::of(entry).filter(|it| it.0.lap == lap);
                    let Some((head, events)) = entry else { return ControlFlow::Break(()) };
                    is_whole &= at == key(lap, journal.number);
                    (journal.writer, journal.number) = (head.writer, journal.number + 1);
                    journal.events.extend_from_slice(events);
                    if !head.is_continued {
                        let events = std::mem::take(&mut journal.events);
                        is_whole &= self.apply(&events, &mut journal).is_some();
                    }
                    ControlFlow::Continue(())
                });
            (read.is_ok() && is_whole && journal.events.is_empty()).then_some(())?;
        }
        Some(journal)
    }

    fn apply(&mut self, mut events: &[u8], journal: &mut Journal) -> Option<()> {
        while let Ok(kind) = events.try_get_u8() {
            let mut number = || events.try_get_u64_le().ok();
            let (first, second) = (number()?, number()?);
            let range = (first, second);
            match kind {
                CHANGE => self.hashes.as_mut()?.change(Token(first), second, number()?),
                STATE => {
                    let (terms, length, packed) = (number()?, number()?, number()?);
                    let packed = events.split_off(..usize::try_from(packed).ok()?)?;
                    let state = unpack(packed, usize::try_from(length).ok()?)?;
                    self.set_unread(range);
                    if terms == self.terms {
                        self.take_over(
                            TokenRange { start: Token(first), end: Token(second) },
                            &state,
                        );
                    }
                    journal.saved.insert(range, false);
                    journal.old.remove(&range);
                }
                FORGET => {
                    self.set_unread(range);
                    journal.saved.remove(&range);
                    journal.old.remove(&range);
                }
                DUE => {
                    self.scrub.due.extend(self.position(range));
                    journal.saved.entry(range).and_modify(|it| *it = true);
                }
                _ => return None,
            }
        }
        Some(())
    }

    fn set_unread(&mut self, range: Bounds) {
        if let Some(at) = self.position(range).filter(|_| self.hashes.is_some()) {
            self.unread.insert(at);
            self.scrub.due.remove(&at);
        }
    }
}

struct Head {
    is_continued: bool,
    writer: u64,
    lap: u64,
}

impl Head {
    /// With the events. None: of another format.
    fn of(mut entry: &[u8]) -> Option<(Head, &[u8])> {
        let &[FORMAT, continued] = entry.split_off(..2)? else { return None };
        let (writer, lap) = (entry.try_get_u64_le().ok()?, entry.try_get_u64_le().ok()?);
        Some((Head { is_continued: continued != 0, writer, lap }, entry))
    }
}
