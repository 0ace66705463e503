//! The write ledger: what became of each acknowledged write?
//!
//! ```text
//!   is it there at the end?
//!     yes ─► kept, or a sibling                        (deleted before, and gone: resurrected)
//!     no ──► the first who may have replaced it: who had seen it, or began after its answer
//!              a write  ─► replaced; merged, if it had seen the siblings, too
//!              a delete ─► deleted
//!              nobody   ─► overwritten, if a concurrent write that knew nothing of it is there
//!                          lost, if not
//! ```
//!
//! The second half of a read-modify-write has seen what its client had read, and nothing else.
//! Any other write may have seen whatever somebody had read or written before it began.
//!
//! # Invariants
//!
//! * Every acknowledged write has one fate.
//! * In doubt a write is replaced, not overwritten or lost. So there may be more of these than the
//!   ledger tells, but not fewer.
//!
//! # Caveats
//!
//! * A counter does not tell its increments apart. As many are lost as make up what it lacks, and
//!   all others are kept. Values that are appended to have no ledger.
//! * Where one value was written several times, nobody can tell which write is there. Such writes
//!   are undecided.

use crate::contents::{Contents, NONE};
use crate::end_state::{counter, settled_us};
use crate::finding::{Finding, Settings};
use crate::history::{Action, History, LOADER, Operation, Outcome, Value};
use crate::violation::Violation;
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;

/// What became of a write. In the order in which they are drawn: the bad ones last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fate {
    Kept,
    Sibling,
    Merged,
    Replaced,
    Deleted,
    Undecided,
    Overwritten,
    Resurrected,
    Lost,
}

impl Fate {
    pub const ALL: [Fate; 9] = [
        Fate::Kept,
        Fate::Sibling,
        Fate::Merged,
        Fate::Replaced,
        Fate::Deleted,
        Fate::Undecided,
        Fate::Overwritten,
        Fate::Resurrected,
        Fate::Lost,
    ];

    /// What it means.
    pub fn about(self) -> &'static str {
        match self {
            Fate::Kept => "still there at the end",
            Fate::Sibling => "still there, beside concurrent writes",
            Fate::Merged => "replaced by a write that had seen it and its siblings",
            Fate::Replaced => {
                "by a write that had seen it, or that began after its acknowledgement"
            }
            Fate::Deleted => "by a client that may have seen it, or itself a delete",
            Fate::Undecided => "the reads of its key at the end are missing, or cannot tell",
            Fate::Resurrected => "there again after its delete",
            Fate::Overwritten => "by a concurrent write that had not seen it",
            Fate::Lost => "gone, though no write took its place",
        }
    }
}

/// The word in files, tables and plots.
impl fmt::Display for Fate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Fate::Kept => "kept",
            Fate::Sibling => "sibling",
            Fate::Merged => "merged",
            Fate::Replaced => "replaced",
            Fate::Deleted => "deleted",
            Fate::Undecided => "undecided",
            Fate::Overwritten => "overwritten",
            Fate::Resurrected => "resurrected",
            Fate::Lost => "lost",
        })
    }
}

/// How many examples of each bad fate are kept.
const EXAMPLES: usize = 3;

/// How many writes had which fate.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ledger {
    pub writes: BTreeMap<Fate, u64>,
    /// Those of them that loaded a record before the history began.
    pub loaded: BTreeMap<Fate, u64>,
    /// When each lost write had been acknowledged. Of counters nobody knows which it was.
    pub lost_us: Vec<u64>,
    /// The smallest ones of what was overwritten, resurrected or lost.
    pub examples: Vec<(Fate, Violation)>,
}

/// Follows every acknowledged write of a history to its end.
pub fn ledger(history: &History) -> Ledger {
    let (settled_us, keeps_siblings) = (history.settled_us(), history.keeps_siblings);
    let settings = Settings { settled_us, keeps_siblings, ..Settings::default() };
    let of_key = |operations: &[Operation]| of_key(operations, &settings);
    history.keys().map(of_key).reduce(Ledger::default, Ledger::and)
}

fn of_key(operations: &[Operation], settings: &Settings) -> Ledger {
    let settled_us = settled_us(operations, settings);
    if operations.iter().any(Operation::accumulates) {
        let writes = of_counter(operations, settled_us);
        // Unless some increments are lost, all have one fate.
        let is_loaded = operations.iter().any(|it| it.client == LOADER);
        let loaded = writes.keys().take(is_loaded.into()).map(|fate| (*fate, 1)).collect();
        return Ledger { writes, loaded, ..Ledger::default() };
    }
    let mut ledger = Ledger::default();
    let key = Key::new(operations, settings.keeps_siblings, settled_us);
    for (place, write) in operations.iter().enumerate() {
        let Some(fate) = key.fate(place) else { continue };
        *ledger.writes.entry(fate).or_default() += 1;
        if write.client == LOADER {
            *ledger.loaded.entry(fate).or_default() += 1;
        }
        if fate == Fate::Lost {
            ledger.lost_us.push(write.ended_us);
        }
        let known = ledger.examples.iter().filter(|(of, _)| *of == fate).count();
        if fate >= Fate::Overwritten && known < EXAMPLES {
            ledger.examples.push((fate, key.example(place, fate)));
        }
    }
    ledger
}

fn of_counter(operations: &[Operation], settled_us: u64) -> BTreeMap<Fate, u64> {
    let Finding { kept, broken, undecided, .. } = counter(operations, settled_us);
    let fates = [(Fate::Kept, kept), (Fate::Lost, broken), (Fate::Undecided, undecided)];
    fates.into_iter().filter(|(_, writes)| *writes > 0).collect()
}

impl Ledger {
    fn and(mut self, other: Ledger) -> Ledger {
        for (fate, writes) in other.writes {
            *self.writes.entry(fate).or_default() += writes;
        }
        for (fate, writes) in other.loaded {
            *self.loaded.entry(fate).or_default() += writes;
        }
        self.lost_us.extend(other.lost_us);
        self.examples.extend(other.examples);
        self.examples.sort_by_key(|(fate, it)| {
            let first = it.window.first().map(|first| (first.invoked_us, first.key));
            (*fate, it.window.len(), first)
        });
        let mut kept = BTreeMap::new();
        self.examples.retain(|(fate, _)| {
            let of_fate: &mut usize = kept.entry(*fate).or_default();
            *of_fate += 1;
            *of_fate <= EXAMPLES
        });
        self
    }
}

/// The rows of an answer: a read and its siblings.
type Answer = Range<usize>;

/// What is known of a key. Contents stand for values: [`Contents`] tells which write left which.
pub(crate) struct Key<'a> {
    operations: &'a [Operation],
    contents: Contents,
    /// For each content, when the first read of it had ended.
    read_us: Vec<u64>,
    /// For each content, the first write of a client that had read it, and whether with siblings.
    successors: Vec<Option<(usize, bool)>>,
    /// Writes that did not ask for the value before, in the order of their invocation.
    blind: Vec<usize>,
    /// When the last of them may have taken effect.
    blind_until_us: u64,
    /// When the last delete among them has ended. A delete may read while it lasts.
    deletes_until_us: u64,
    /// A store that keeps siblings lets no update replace what it had not seen.
    has_siblings: bool,
    /// Some key had siblings, so this one may have had some that nobody has read.
    keeps_siblings: bool,
    /// What each read-modify-write had read.
    origins: BTreeMap<usize, Answer>,
    /// All answers, in the order of their invocation.
    answers: Vec<Answer>,
    /// The first answer that shows the end state.
    last: usize,
}

impl<'a> Key<'a> {
    pub fn new(operations: &'a [Operation], keeps_siblings: bool, settled_us: u64) -> Key<'a> {
        let contents = Contents::new(operations);
        let mut key = Key {
            read_us: vec![u64::MAX; contents.len()],
            successors: vec![None; contents.len()],
            operations,
            contents,
            blind: Vec::new(),
            blind_until_us: 0,
            deletes_until_us: 0,
            has_siblings: operations.iter().any(|it| matches!(it.action, Action::Sibling(_))),
            keeps_siblings,
            origins: BTreeMap::new(),
            answers: Vec::new(),
            last: 0,
        };
        let mut reads: BTreeMap<u32, Answer> = BTreeMap::new();
        let mut next = 0;
        for rows in operations.chunk_by(|_, next| matches!(next.action, Action::Sibling(_))) {
            let (place, operation) = (next, &rows[0]);
            next += rows.len();
            match operation.action {
                Action::Read(_) if operation.outcome == Outcome::Done => {
                    key.read(place..next, settled_us);
                    reads.insert(operation.client, place..next);
                }
                _ if !operation.writes() => {}
                Action::CompareAndSet { .. } => key.update(place, place..next),
                _ => match reads.get(&operation.client).filter(|_| operation.is_update) {
                    Some(read) => key.update(place, read.clone()),
                    None => key.blind.push(place),
                },
            }
        }
        let until_us =
            |it: Operation| if it.outcome == Outcome::Done { it.ended_us } else { u64::MAX };
        key.blind_until_us =
            key.blind.iter().map(|it| until_us(operations[*it])).max().unwrap_or(0);
        let deletes = key.blind.iter().map(|it| operations[*it]);
        let deletes = deletes.filter(|it| it.action == Action::Delete);
        key.deletes_until_us = deletes.map(|it| it.ended_us).max().unwrap_or(0);
        key
    }

    fn read(&mut self, answer: Answer, settled_us: u64) {
        let Operation { invoked_us, ended_us, .. } = self.operations[answer.start];
        for content in &self.contents.found[answer.clone()] {
            if let Some(first_us) = self.read_us.get_mut(*content as usize) {
                *first_us = ended_us.min(*first_us);
            }
        }
        self.answers.push(answer);
        self.last += usize::from(invoked_us <= settled_us);
    }

    /// A write that follows from what its client had read.
    fn update(&mut self, place: usize, read: Answer) {
        for content in &self.contents.found[read.clone()] {
            if let Some(successor) = self.successors.get_mut(*content as usize) {
                successor.get_or_insert((place, read.len() > 1));
            }
        }
        self.origins.insert(place, read);
    }

    fn shows(&self, answer: &Answer, content: u32) -> bool {
        self.contents.found[answer.clone()].contains(&content)
    }

    /// Of an acknowledged write.
    pub fn fate(&self, place: usize) -> Option<Fate> {
        let write = Some(&self.operations[place]).filter(|it| it.outcome == Outcome::Done)?;
        match write.action {
            Action::Write(_) | Action::CompareAndSet { .. } => Some(self.fate_of_value(place)),
            Action::Delete => {
                let mut last =
                    self.answers[self.last..].iter().map(|it| &self.operations[it.start]);
                let is_lost = self.last < self.answers.len()
                    && last.all(|read| read.action != Action::Read(Value::NOTHING))
                    && self.is_last(place)
                    && !self.has_rival(place);
                let fate = if is_lost { Fate::Lost } else { Fate::Deleted };
                (self.last < self.answers.len()).then_some(fate)
            }
            _ => None,
        }
    }

    fn fate_of_value(&self, place: usize) -> Fate {
        let (write, content) = (&self.operations[place], self.contents.left[place]);
        let last = &self.answers[self.last..];
        if last.is_empty() || self.contents.writers(content) != [place as u32] {
            return Fate::Undecided;
        }
        let known_us = self.read_us[content as usize].min(write.ended_us);
        let later = self.blind.partition_point(|it| self.operations[*it].invoked_us <= known_us);
        let later = &self.blind[later..];
        let showing = || last.iter().filter(|answer| self.shows(answer, content));
        if showing().count() == last.len() && self.was_gone(content, later) {
            return Fate::Resurrected;
        }
        let blind = self.next_at_once(place).filter(|it| !self.origins.contains_key(it));
        let blind = blind.or(later.first().copied()).map(|place| (place, false));
        let successor = self.successors[content as usize].into_iter().chain(blind).min();
        let must_stay = self.has_siblings && self.blind_until_us < write.invoked_us;
        match successor {
            // Its heir was not acknowledged, and is not there either.
            _ if showing().next().is_none() && self.is_last(place) && !self.has_rival(place) => {
                Fate::Lost
            }
            // A copy that missed the newer write keeps nothing alive.
            Some((heir, merges)) if showing().count() < last.len() => {
                match self.operations[heir].action {
                    Action::Delete => Fate::Deleted,
                    _ if merges => Fate::Merged,
                    _ => Fate::Replaced,
                }
            }
            None if showing().next().is_none() && self.has_rival(place) && !must_stay => {
                let meets_delete = write.invoked_us < self.deletes_until_us;
                if meets_delete { Fate::Deleted } else { Fate::Overwritten }
            }
            None if showing().next().is_none() => Fate::Lost,
            _ if showing().any(|answer| answer.len() > 1) => Fate::Sibling,
            _ => Fate::Kept,
        }
    }

    /// Whether no acknowledged write began after this one had ended.
    fn is_last(&self, place: usize) -> bool {
        let ended_us = self.operations[place].ended_us;
        let mut later = self.operations[place..].iter().filter(|it| it.invoked_us > ended_us);
        !later.any(|it| it.writes() && it.outcome == Outcome::Done)
            && self
                .next_at_once(place)
                .is_none_or(|it| self.operations[it].outcome != Outcome::Done)
    }

    /// The next write of the same client, if it began the instant that this one ended.
    fn next_at_once(&self, place: usize) -> Option<usize> {
        let Operation { client, ended_us, .. } = self.operations[place];
        let from = self.operations.partition_point(|it| it.invoked_us < ended_us).max(place + 1);
        let mut tied = self.operations[from..].iter().take_while(|it| it.invoked_us == ended_us);
        tied.position(|it| it.client == client && it.writes()).map(|at| from + at)
    }

    /// Whether the key shows another write at the end that had not ended before this one began.
    fn has_rival(&self, place: usize) -> bool {
        let Operation { invoked_us: began_us, client, .. } = self.operations[place];
        let last = self.answers[self.last..].iter().cloned();
        let shown = last.flat_map(|answer| &self.contents.found[answer]);
        let writers = shown.filter(|it| **it != NONE).flat_map(|it| self.contents.writers(*it));
        // A write without an answer may take effect at any later time.
        let is_open = |at: usize, it: &Operation| {
            let touches = it.ended_us == began_us && (it.client != client || at > place);
            it.ended_us > began_us || touches || it.outcome == Outcome::Unknown
        };
        // A delete may have missed the older sibling, and removed this one.
        let may_be_deleted = self.keeps_siblings && self.operations[place].action != Action::Delete;
        let was_missed = |older: &Operation| {
            let mut early = self.operations.iter().take_while(|it| it.invoked_us <= older.ended_us);
            early.any(|it| it.action == Action::Delete && it.writes() && it.ended_us >= began_us)
        };
        let may_stay = |writer: usize| {
            let heir = self.successors[self.contents.left[writer] as usize];
            heir.is_none_or(|(heir, _)| self.operations[heir].outcome != Outcome::Done)
        };
        let mut writers =
            writers.filter_map(|it| Some((*it as usize, self.operations.get(*it as usize)?)));
        writers.any(|(at, it)| is_open(at, it) || may_be_deleted && may_stay(at) && was_missed(it))
    }

    /// Whether somebody saw a content gone after one of these writes had deleted it.
    fn was_gone(&self, content: u32, later: &[usize]) -> bool {
        let later = later.iter().map(|place| &self.operations[*place]);
        let deletes = later.filter(|it| it.action == Action::Delete && it.outcome == Outcome::Done);
        let Some(deleted_us) = deletes.map(|it| it.ended_us).min() else { return false };
        self.since(deleted_us).any(|answer| !self.shows(answer, content))
    }

    /// The answers to reads that began after this.
    fn since(&self, at_us: u64) -> impl Iterator<Item = &Answer> {
        let begun = |answer: &Answer| self.operations[answer.start].invoked_us <= at_us;
        self.answers[self.answers.partition_point(begun)..].iter()
    }

    /// A write, the next answer without it, who wrote what that shows, and what both writers had
    /// read. Of a write that came back, also the answer that shows it again.
    fn example(&self, place: usize, fate: Fate) -> Violation {
        let content = self.contents.left[place];
        let gone = self.since(self.operations[place].ended_us).find(|it| !self.shows(it, content));
        let gone = gone.map(|answer| answer.start);
        let rival = gone.and_then(|read| match self.contents.writers(self.contents.found[read]) {
            [rival] if *rival != NONE => Some(*rival as usize),
            _ => None,
        });
        let origin = |place: usize| Some(self.origins.get(&place)?.start);
        let origins = std::iter::once(place).chain(rival).filter_map(origin);
        let back = self.answers[self.last..].iter().find(|answer| self.shows(answer, content));
        let back = back.map(|answer| answer.start);
        let places = [place].into_iter().chain(gone).chain(rival).chain(origins).chain(back);
        Violation::new(fate.about(), self.operations, places)
    }
}
