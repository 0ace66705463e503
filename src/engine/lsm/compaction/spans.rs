//! Returns disk space by rewriting a span of a sorted run in place, a few SSTables in each job.
//!
//! ```text
//!   newer runs   [a───────────m][n───────────z]     only read
//!   the run      [a─c][d─f][g─k][l─p][q─t][u─z]
//!                     └─ one job ────┘
//!   afterwards   [a─c][d────────────p][q─t][u─z]    without the keys that the newer runs have
//! ```
//!
//! The output has the level, the run and the sequence numbers of the inputs. So the strategy finds
//! its runs as it left them, and under every strategy a job needs space for only a few SSTables.
//!
//! # Why no entry is lost, and none comes back
//!
//! * An entry is dropped only if a newer SSTable, which is durable, has its key. That entry stays
//!   until a still newer one replaces it, or until no older one is left.
//! * A job in slices copies entries downwards before it removes its upper inputs. These inputs hide
//!   nothing: the copies are about to become the only ones. So a job of a span waits while a newer
//!   SSTable is busy whose entries may be among its own inputs.

use super::Compactor;
use super::jobs::{ClaimedJob, RunningJobs, check, interleave, is_before, origin_of};
use crate::entry::Cursor;
use crate::lsm::signals::Signals;
use crate::lsm::version::{LevelTable, Run, Version, stored_bytes};
use crate::table::{MergeCursor, RunCursor, Table};
use quorate_storage::EngineError;
use quorate_strategies::compaction::Job;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A job takes SSTables until they have the size of so many full ones.
const JOB_TABLES: u64 = 4;
/// After passing so many keys of the newer runs, a seek is cheaper than further steps.
const MOST_STEPS: u32 = 4_096;

/// The SSTables of a run that overlap the keys from `first_key` to `last_key`.
pub struct Span {
    pub level: u32,
    pub run: u64,
    pub first_key: Vec<u8>,
    pub last_key: Vec<u8>,
    pub wanted: Wanted,
}

impl Span {
    /// From the first to the last of `tables`, which are neighbours in `run`.
    pub fn of(level: u32, run: &Run, tables: &[Arc<Table>], wanted: Wanted) -> Span {
        let first_key = tables.first().map_or(Vec::new(), |it| it.first_key().to_vec());
        let last_key = tables.last().map_or(Vec::new(), |it| it.last_key().to_vec());
        Span { level, run: run.id, first_key, last_key, wanted }
    }
}

/// Which SSTables of a span are rewritten.
#[derive(Clone)]
pub enum Wanted {
    /// The older runs are yet to be rewritten, so it does not pay to look there for the keys of
    /// tombstones.
    All,
    /// Those with tombstones, or with pointers into these files of large values.
    Leftovers(BTreeSet<u64>),
    /// Those with these ids. Any others were merged since the garbage was found.
    Listed(BTreeSet<u64>),
}

impl Wanted {
    fn has(&self, table: &Table) -> bool {
        match self {
            Wanted::All => true,
            Wanted::Leftovers(victims) => {
                let mut references = table.blob_references().iter();
                table.tombstones() > 0 || references.any(|(file, _)| victims.contains(file))
            }
            Wanted::Listed(ids) => ids.contains(&table.id()),
        }
    }
}

/// What is left of a span, and how far its jobs are.
pub struct Request {
    rest: Span,
    state: State,
}

#[derive(Clone, Copy, PartialEq)]
enum State {
    Waiting,
    Running,
    /// With whether all of the span was rewritten.
    Ended(bool),
}

impl Request {
    pub(crate) fn job_ended(&mut self, rewrite: &mut Rewrite) {
        self.rest.first_key = std::mem::take(&mut rewrite.next_key);
        self.state = if rewrite.is_done { State::Waiting } else { State::Ended(false) };
    }
}

/// What a job of a span needs beside its inputs.
pub struct Rewrite {
    /// The SSTables whose entries hide those of the inputs.
    newer: Version,
    /// Whether a tombstone stays only if an older SSTable really has its key.
    pub looks_up: bool,
    /// The first key after the inputs.
    next_key: Vec<u8>,
    pub is_done: bool,
}

impl Compactor {
    /// The size of the SSTables that the job of a span writes.
    pub fn table_bytes(&self, version: &Version) -> u64 {
        self.picker.table_bytes(version.table_bytes()).max(1)
    }

    /// Has the span rewritten from now on. The caller allows one span at a time.
    pub fn begin_span(&self, span: Span, signals: &Signals) {
        self.running.lock().request = Some(Request { rest: span, state: State::Waiting });
        self.tables_changed(signals);
    }

    /// Whether all of the span was rewritten. None while its jobs go on.
    pub fn span_outcome(&self) -> Option<bool> {
        match self.running.lock().request.as_ref()?.state {
            State::Ended(is_done) => Some(is_done),
            State::Waiting | State::Running => None,
        }
    }

    /// Starts no further job for the span.
    pub fn end_span(&self) {
        self.running.lock().request = None;
    }

    /// The next job of the span, unless it has ended or must wait.
    pub(super) fn claim_rewrite(
        &self,
        running: &mut RunningJobs,
        version: &Version,
    ) -> Option<ClaimedJob<'_>> {
        let mut request = running.request.take()?;
        let is_waiting = request.state == State::Waiting;
        let claimed = is_waiting.then(|| self.next_rewrite(&mut request, running, version));
        running.request = Some(request);
        claimed?
    }

    fn next_rewrite(
        &self,
        Request { rest, state }: &mut Request,
        running: &mut RunningJobs,
        version: &Version,
    ) -> Option<ClaimedJob<'_>> {
        let table_bytes = self.table_bytes(version);
        let inputs = next_inputs(version, rest, table_bytes.saturating_mul(JOB_TABLES));
        let Some((first, last)) = inputs.first().zip(inputs.last()) else {
            *state = State::Ended(true);
            return None;
        };
        let (first_key, last_key) = (first.table.first_key(), last.table.last_key());
        let newest = origin_of(&inputs).max_sequence;
        let is_newer = |other: &LevelTable| is_before(other, rest.level, newest);
        let newer = Version::part(version.within(first_key, last_key).filter(is_newer));
        let may_be_copied = newer.tables().filter(|other| other.table.max_sequence() <= newest);
        if may_be_copied.chain(inputs.iter().cloned()).any(|it| running.is_busy(it.table.id())) {
            return None;
        }
        let job = Job {
            inputs: inputs.iter().map(|input| input.table.id()).collect(),
            output_level: rest.level,
            output_run: Some(rest.run),
            table_bytes,
            reason: "to return disk space",
        };
        if let Err(what) = check(version, &job, |id| running.is_busy(id)) {
            tracing::error!(?job, what, "cannot rewrite these tables");
            *state = State::Ended(false);
            return None;
        }
        let looks_up = !matches!(rest.wanted, Wanted::All);
        let rewrite =
            Rewrite { newer, looks_up, next_key: [last_key, &[0]].concat(), is_done: false };
        let mut claimed = self.reserve(running, job, inputs)?;
        (claimed.rewrite, *state) = (Some(rewrite), State::Running);
        Some(claimed)
    }
}

/// The first wanted SSTables of the span that are neighbours, up to about `most_bytes`.
fn next_inputs(version: &Version, span: &Span, most_bytes: u64) -> Vec<LevelTable> {
    let run = version.run(span.level, span.run).filter(|_| span.first_key <= span.last_key);
    let Some(run) = run else { return Vec::new() };
    let tables = run.at_level(span.level, run.within(&span.first_key, &span.last_key));
    let (mut inputs, mut bytes) = (Vec::new(), 0);
    for next in tables.skip_while(|it| !span.wanted.has(&it.table)) {
        if bytes >= most_bytes || !span.wanted.has(&next.table) {
            break;
        }
        bytes += stored_bytes(&next.table);
        inputs.push(next);
        if inputs.len() > 1 && !may_be_joined(version, &inputs) {
            inputs.pop();
            break;
        }
    }
    inputs
}

/// Whether one SSTable made of these neighbours would be newer or older throughout than each one of
/// the level's other runs that it overlaps.
fn may_be_joined(version: &Version, inputs: &[LevelTable]) -> bool {
    let (first, last, origin) = (&inputs[0], &inputs[inputs.len() - 1], origin_of(inputs));
    let rivals = version.runs().filter(|(level, run)| *level == first.level && run.id != first.run);
    rivals
        .flat_map(|(_, run)| run.within(first.table.first_key(), last.table.last_key()))
        .all(|other| !interleave(other.origin(), origin))
}

/// Tells which keys the newer SSTables have. It must be asked in the order of the keys.
pub struct Hidden(MergeCursor<RunCursor>);

impl Hidden {
    /// Without a rewrite, it has no keys.
    pub fn new(rewrite: Option<&Rewrite>, start: &[u8]) -> Result<Self, EngineError> {
        let runs = rewrite.iter().flat_map(|rewrite| rewrite.newer.runs());
        let cursor = |(level, run): (u32, &Run)| {
            RunCursor::for_compaction(Arc::clone(&run.tables), level + 1)
        };
        let mut newer = MergeCursor::new(runs.map(cursor).collect());
        newer.seek(start)?;
        Ok(Hidden(newer))
    }

    #[inline]
    pub fn has(&mut self, key: &[u8]) -> Result<bool, EngineError> {
        let (newer, mut steps) = (&mut self.0, 0);
        while newer.is_valid() && newer.key() < key {
            steps += 1;
            if steps < MOST_STEPS { newer.next()? } else { newer.seek(key)? }
        }
        Ok(newer.is_valid() && newer.key() == key)
    }
}
