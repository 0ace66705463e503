//! Runs a scenario on a store, and checks the results.

use super::Totals;
use super::model::{Map, Model, compare};
use super::scenario::{End, Injected, KEYS, Run, Scenario, Step, key};
use crate::disk::Simulated;
use crate::disk::simulated::Operation;
use crate::laws::Lawful;
use crate::{Engine, EngineError, Write};
use bytes::Bytes;
use quorate_config::SyncPolicy;
use std::fmt;
use std::ops::Bound;
use std::rc::Rc;

/// Opens stores.
pub trait Subject {
    /// The name of the store, for error messages.
    fn name(&self) -> String;

    /// The default durability of commits.
    fn sync(&self) -> SyncPolicy;

    fn open(&self, disk: &Simulated) -> Result<Box<dyn Store>, EngineError>;
}

/// The methods of an engine that the crash test needs.
pub trait Store {
    fn commit(&self, batch: Vec<Write>, sync: Option<SyncPolicy>) -> Result<(), EngineError>;
    fn get(&self, key: &[u8]) -> Result<Option<Bytes>, EngineError>;
    fn everything(&self) -> Result<Vec<(Bytes, Bytes)>, EngineError>;
    /// Returns when all commits are durable.
    fn flush(&self) -> Result<(), EngineError>;
    fn settle(&self) -> Result<(), EngineError>;
    /// Closes the store. All commits are durable then.
    fn close(&self) -> Result<(), EngineError>;
}

impl<E: Lawful> Store for E {
    fn commit(&self, batch: Vec<Write>, sync: Option<SyncPolicy>) -> Result<(), EngineError> {
        self.commit_with(batch, sync)
    }

    fn get(&self, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        Engine::get(self, key)
    }

    fn everything(&self) -> Result<Vec<(Bytes, Bytes)>, EngineError> {
        self.scan(Bound::Unbounded, Bound::Unbounded, usize::MAX)
    }

    fn flush(&self) -> Result<(), EngineError> {
        Lawful::flush(self)
    }

    fn settle(&self) -> Result<(), EngineError> {
        Lawful::settle(self)
    }

    fn close(&self) -> Result<(), EngineError> {
        Engine::close(self)
    }
}

#[derive(Clone, Debug)]
pub struct Failure {
    pub run: usize,
    pub step: usize,
    pub what: String,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "run {}, step {}: {}", self.run, self.step, self.what)
    }
}

/// The reason why a run ends early.
enum Stop {
    /// The disk has stopped, because the scenario says so.
    NoPower,
    /// An operation has failed because of an injected fault.
    Injected(String),
    Wrong(String),
}

/// The error messages of the simulated disk.
const DISK_ERRORS: [&str; 2] = ["simulated failure", "no storage space"];

type Stepped<T> = Result<T, Stop>;

fn wrong(what: impl Into<String>) -> Stop {
    Stop::Wrong(what.into())
}

struct Runner<'a> {
    subject: &'a dyn Subject,
    disk: Simulated,
    /// The open store. It is dropped after the crash, and must then no longer change the disk.
    store: Option<Rc<dyn Store>>,
    model: Model,
    /// Whether the result of the last run was compared with the model.
    was_checked: bool,
    /// Whether the last run has ended without a power failure.
    lossless: bool,
    with_faults: bool,
    step: usize,
    commits: u64,
    failures: u64,
}

/// Makes all runs of a scenario. Then opens the store once more to check the result of the last
/// run.
pub(crate) fn run_scenario(subject: &dyn Subject, scenario: &Scenario) -> Result<Totals, Failure> {
    let mut runner = Runner {
        subject,
        disk: Simulated::new(scenario.seed),
        store: None,
        model: Model::default(),
        was_checked: true,
        lossless: true,
        with_faults: false,
        step: 0,
        commits: 0,
        failures: 0,
    };
    let last = Run {
        injected: None,
        stop_after: None,
        steps: vec![Step::Scan, Step::Flush],
        end: End::Kill,
    };
    for (number, run) in scenario.runs.iter().chain([&last]).enumerate() {
        runner.live(run).map_err(|what| Failure { run: number, step: runner.step, what })?;
    }
    let (crashes, commits, failures) =
        (scenario.runs.len() as u64, runner.commits, runner.failures);
    Ok(Totals { scenarios: 1, crashes, commits, failures })
}

impl Runner<'_> {
    fn live(&mut self, run: &Run) -> Result<(), String> {
        if let Some(changes) = run.stop_after {
            self.disk.crash_after(changes);
        }
        match &run.injected {
            Some(Injected::Full(left_bytes)) => self.disk.set_full(*left_bytes),
            Some(Injected::Fault(fault)) => self.disk.plan(fault.clone()),
            None => {}
        }
        self.with_faults = run.injected.is_some();
        let outcome = self.open_and_step(run);
        self.disk.heal();
        let lost_pages = match (&run.injected, &outcome) {
            (Some(Injected::Fault(fault)), Err(Stop::Injected(_))) => fault.on == Operation::Sync,
            _ => false,
        };
        let lossless = match run.end {
            End::Power { seed } => {
                self.disk = self.disk.crash(seed);
                false
            }
            End::Kill => {
                self.disk = self.disk.kill();
                !lost_pages
            }
        };
        self.store = None;
        // If the store could not be opened, the losses of the run before were not checked yet.
        self.lossless = lossless && (self.was_checked || self.lossless);
        self.was_checked = false;
        match outcome {
            Ok(()) | Err(Stop::NoPower) => Ok(()),
            Err(Stop::Injected(_)) => {
                self.failures += 1;
                Ok(())
            }
            Err(Stop::Wrong(what)) => Err(what),
        }
    }

    fn open_and_step(&mut self, run: &Run) -> Stepped<()> {
        self.step = 0;
        let mut store = self.open()?;
        for step in &run.steps {
            self.step += 1;
            if matches!(step, Step::Reopen) {
                self.expect("a close", store.close())?;
                self.model.make_durable();
                self.store = None;
                drop(store);
                self.lossless = true;
                store = self.open()?;
                continue;
            }
            match self.take(store.as_ref(), step) {
                Err(Stop::Injected(error)) => {
                    self.check_after_failure(store.as_ref(), step, &error)?;
                    return Err(Stop::Injected(error));
                }
                taken => taken?,
            }
        }
        Ok(())
    }

    fn take(&mut self, store: &dyn Store, step: &Step) -> Stepped<()> {
        match step {
            Step::Commit(changes, sync) => {
                let batch = changes.iter().map(|change| change.write()).collect();
                self.commit(store, batch, *sync)?;
            }
            Step::Get(number) => {
                let found = self.expect("a read", store.get(&key(*number)))?;
                if found.as_ref() != self.model.acknowledged_state().get(&key(*number)) {
                    return Err(wrong(format!("a read of key {number} found {found:?}")));
                }
            }
            Step::Scan => self.check(store)?,
            Step::Flush => {
                self.expect("a flush", store.flush())?;
                self.model.make_durable();
            }
            Step::Settle => self.expect("a compaction", store.settle())?,
            Step::Reopen => {}
        }
        Ok(())
    }

    /// Checks a store after a failed write. It must refuse further writes with the reason, and
    /// reads must still work.
    fn check_after_failure(&self, store: &dyn Store, failed: &Step, error: &str) -> Stepped<()> {
        if !DISK_ERRORS.iter().any(|text| error.contains(text)) {
            return Err(wrong(format!("an error that does not say what has failed: {error}")));
        }
        if matches!(failed, Step::Get(_) | Step::Scan) {
            return Ok(());
        }
        // The disk works again from now on. The store must stay read-only anyway, because it cannot
        // know which data was written.
        self.disk.heal();
        let batch = vec![Write::Put { key: key(0), value: "after the failure".into() }];
        match store.commit(batch, Some(SyncPolicy::Never)) {
            Ok(()) => return Err(wrong(format!("a commit was taken after {error}"))),
            Err(refusal) if DISK_ERRORS.iter().any(|text| refusal.to_string().contains(text)) => {}
            Err(refusal) => {
                let what = format!("a refusal does not say what has failed: {refusal}");
                return Err(wrong(what));
            }
        }
        let found = self.everything(store)?;
        if self.model.shows(&found) {
            return Ok(());
        }
        let (_, first) = compare(self.model.acknowledged_state(), &found);
        Err(wrong(format!("reads are wrong after a failure: {first}")))
    }

    /// Checks a result. An error is allowed only if the disk has stopped.
    fn expect<T>(&self, what: &str, result: Result<T, EngineError>) -> Stepped<T> {
        match result {
            Ok(value) => Ok(value),
            Err(_) if !self.disk.has_power() => Err(Stop::NoPower),
            Err(error) if self.with_faults => Err(Stop::Injected(error.to_string())),
            Err(error) => Err(wrong(format!("{what} failed: {error}"))),
        }
    }

    fn open(&mut self) -> Stepped<Rc<dyn Store>> {
        let store: Rc<dyn Store> = self.expect("opening", self.subject.open(&self.disk))?.into();
        self.store = Some(Rc::clone(&store));
        let found = self.everything(store.as_ref())?;
        self.model.check_recovered(&found, self.lossless).map_err(Stop::Wrong)?;
        self.was_checked = true;
        if self.subject.sync() == SyncPolicy::Always {
            // A reader has seen this state, so a crash must not undo it.
            self.model.make_durable();
        }
        Ok(store)
    }

    fn commit(
        &mut self,
        store: &dyn Store,
        batch: Vec<Write>,
        sync: Option<SyncPolicy>,
    ) -> Stepped<()> {
        let result = store.commit(batch.clone(), sync);
        if let Err(stop) = self.expect("a commit", result) {
            self.model.leave_unacknowledged(batch);
            return Err(stop);
        }
        self.commits += 1;
        self.model.acknowledge(batch);
        if sync.unwrap_or(self.subject.sync()) == SyncPolicy::Always {
            self.model.make_durable();
        }
        Ok(())
    }

    /// Reads all entries, by a scan and by point reads.
    fn everything(&self, store: &dyn Store) -> Stepped<Map> {
        let scanned = self.expect("a scan", store.everything())?;
        let map: Map = scanned.iter().cloned().collect();
        if !map.iter().eq(scanned.iter().map(|(key, value)| (key, value))) {
            return Err(wrong("a scan is not in order"));
        }
        for number in 0..KEYS {
            let found = self.expect("a read", store.get(&key(number)))?;
            if found.as_ref() != map.get(&key(number)) {
                return Err(wrong(format!("a read and a scan disagree on key {number}")));
            }
        }
        Ok(map)
    }

    fn check(&self, store: &dyn Store) -> Stepped<()> {
        let found = self.everything(store)?;
        match compare(self.model.acknowledged_state(), &found) {
            (0, _) => Ok(()),
            (differences, first) => {
                Err(wrong(format!("a scan finds {differences} differences: {first}")))
            }
        }
    }
}
