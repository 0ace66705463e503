//! The reads at the end of a trial: what each owner of a key holds when all faults are over.
//!
//! Only the judges of the end state may see them: a single copy may lack a write that every quorum
//! shows. Records that no operation has touched are read, too. They enter the history only if one
//! of them has changed, or was not read.

use super::batch::{Batch, Requests};
use super::history::{Asked, Kept, Recorded};
use super::shared_count::Tallies;
use super::{Clock, LoadResult, level_for};
use bytes::Bytes;
use quorate_api::{Level, Operation as Ask, Reply, Request};
use quorate_checks::{Action, LAST_READER, Operation, Outcome, Value};
use quorate_client::Route;
use quorate_config::Replication;
use quorate_drivers::Store;
use quorate_experiment::plan::Planned;
use quorate_experiment::plan::shared_count::needs_tallies;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

/// How long the cluster is left alone before them: late writes arrive, and hints are handed over.
pub const SETTLE: Duration = Duration::from_secs(1);

/// With sloppy quorums, the only copies of a write may lie on stand-ins, which are not read. So the
/// cluster is left alone up to so many more times, until no node is behind, and all is read again.
/// Convergence is judged by the first reads, since other choices get no more time.
pub const MOST_SETTLES: usize = 90;

/// The records that a history is about.
#[derive(Clone, serde::Serialize, serde::Deserialize)]
pub struct Touched {
    records: BTreeSet<u64>,
    /// See [`Kept::share`].
    share: f64,
}

impl Touched {
    pub fn of(LoadResult { history, .. }: &LoadResult) -> Touched {
        let records = history.operations.iter().map(|it| u64::from(it.key)).collect();
        Touched { records, share: history.share }
    }
}

/// One read for each copy of each key.
pub struct LastReads {
    /// By the numbers of their records.
    keys: Vec<(u64, Bytes)>,
    /// Those among them that no operation has touched.
    cold: BTreeSet<u64>,
    copies: u8,
    has_tallies: bool,
    level: Level,
    replication: Replication,
    clock: Clock,
    /// All of them count from here on, so none is older than another.
    began_ns: u64,
    history: Recorded,
}

impl LastReads {
    /// Not generic, so that the batch is compiled in this crate.
    pub fn begin(self, store: Arc<dyn Store>) -> Arc<Batch<LastReads>> {
        Batch::begin(store, self)
    }

    /// One batch after the other. Each copy of a counter may have other increments, so counters
    /// are then read from all copies at once.
    pub fn of(touched: &Touched, planned: &Planned, clock: &Clock) -> Vec<LastReads> {
        let each = || LastReads::new(touched, planned, clock.clone());
        let merged = || LastReads { copies: 1, level: Level::All, ..each() };
        std::iter::once(each()).chain(planned.has_counters().then(merged)).collect()
    }

    fn new(Touched { records, share }: &Touched, planned: &Planned, clock: Clock) -> LastReads {
        let Planned { workload, seed, .. } = planned;
        let kept = Kept { operations: Vec::new(), share: *share };
        let is_cold = |it: &u64| !records.contains(it) && kept.follows(*it);
        let cold: BTreeSet<u64> = (0..planned.records).filter(is_cold).collect();
        let keys = records.iter().chain(&cold).map(|it| (*it, workload.record(*seed, *it).0));
        // In the next microsecond: not while a write ends.
        let began_ns = clock.now_ns() + 1_000;
        LastReads {
            keys: keys.collect(),
            cold,
            copies: planned.cell.n as u8,
            has_tallies: needs_tallies(planned),
            level: Level::Own,
            replication: planned.cluster.replication.clone(),
            clock,
            began_ns,
            history: Recorded::default(),
        }
    }

    /// The reads of the keys of which every copy has answered. Another copy may have any write.
    pub fn take(&self) -> Vec<Operation> {
        let (mut reads, mut answers) = (self.history.take().operations, BTreeMap::new());
        for read in reads.iter().filter(|it| matches!(it.action, Action::Read(_))) {
            *answers.entry(read.key).or_default() += 1;
        }
        reads.retain(|read| answers.get(&read.key) == Some(&self.copies));
        let unread =
            self.cold.iter().filter(|it| answers.get(&(**it as u32)) != Some(&self.copies));
        let span_ns = (self.began_ns, self.began_ns);
        reads.extend(unread.map(|&record| {
            let asked = Asked { client: LAST_READER, record, span_ns };
            asked.row(Action::Read(Value::NOTHING), Outcome::Unknown)
        }));
        let is_cold = |read: &Operation| self.cold.contains(&read.key.into());
        if reads.iter().all(|it| !is_cold(it) || it.action == Action::Read(Value::LOADED)) {
            reads.retain(|read| !is_cold(read));
        }
        reads
    }

    fn place(&self, number: u64) -> (&(u64, Bytes), u8) {
        let copies = u64::from(self.copies);
        (&self.keys[(number / copies) as usize], (number % copies) as u8)
    }
}

impl Requests for LastReads {
    fn count(&self) -> u64 {
        self.keys.len() as u64 * u64::from(self.copies)
    }

    fn request(&self, number: u64) -> (Request, Route) {
        let ((_, key), owner) = self.place(number);
        let request = Request {
            key: key.clone(),
            operation: Ask::Get,
            level: level_for(key, &self.replication, self.level),
            context: None,
            timeout_ms: None,
            sloppy: Some(false),
        };
        (request, Route::Owner(owner))
    }

    fn answered(&self, number: u64, mut reply: Reply) {
        if self.has_tallies {
            Tallies::take_from(&mut reply);
        }
        let Reply::Read(answer) = reply else { return };
        let ((record, key), _) = self.place(number);
        let span_ns = (self.began_ns, self.clock.now_ns().max(self.began_ns));
        self.history.read(key, Asked { client: LAST_READER, record: *record, span_ns }, &answer);
    }
}
