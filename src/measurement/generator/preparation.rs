//! The unmeasured requests that prepare a cluster for its trials.

use super::batch::{Batch, Requests};
use super::in_flight::is_genuine;
use super::level_for;
use super::shared_count::Loading;
use parking_lot::Mutex;
use quorate_api::{Operation, Reply, Request};
use quorate_client::Route;
use quorate_drivers::Store;
use quorate_experiment::plan::Planned;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// Records that are read to tell whether all are there.
const SAMPLE: u64 = 256;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Step {
    /// Write every record to all its replicas.
    Load,
    /// Write these records, whose measured inserts have failed.
    Complete(Vec<u64>),
    /// Read evenly spaced records, including the first and the last.
    Verify,
}

impl Step {
    pub fn requests(&self, records: u64) -> u64 {
        match self {
            Step::Load => records,
            Step::Complete(missing) => missing.len() as u64,
            Step::Verify => records.min(SAMPLE),
        }
    }

    pub fn title(&self, records: u64) -> String {
        let count = self.requests(records);
        match self {
            Step::Load => format!("loading {count} records"),
            Step::Complete(_) => format!("repeating {count} failed inserts"),
            Step::Verify => format!("looking for {count} of the {records} records"),
        }
    }
}

pub struct Preparation {
    step: Step,
    planned: Arc<Planned>,
    loading: Loading,
    /// Records of the sample that are missing, and those with a value of another workload.
    flawed: Mutex<[Vec<u64>; 2]>,
}

impl Preparation {
    /// Not generic, so that the batch is compiled in this crate.
    pub fn begin(self, store: Arc<dyn Store>) -> Arc<Batch<Preparation>> {
        Batch::begin(store, self)
    }

    pub fn new(step: Step, planned: Arc<Planned>, loading: Loading) -> Preparation {
        Preparation { step, planned, loading, flawed: Mutex::default() }
    }

    fn record(&self, number: u64) -> u64 {
        match &self.step {
            Step::Load => number,
            Step::Complete(missing) => missing[number as usize],
            Step::Verify => number * (self.planned.records - 1) / (self.count() - 1).max(1),
        }
    }

    fn fits(&self, record: u64, value: &[u8]) -> bool {
        let it = &self.planned.workload;
        let least = if it.shrinks_records() { 0 } else { it.least_bytes() };
        let has_size = (least..=it.record_bytes()).contains(&value.len());
        self.planned.counts() || has_size && is_genuine(&it.key_names().name(record), value)
    }

    /// Why the workload cannot run on the records that were found.
    pub fn problem(&self) -> Option<String> {
        let ([missing, foreign], all) = (&*self.flawed.lock(), self.count());
        let is_usual = self.planned.removes_records() && (missing.len() as u64) < all;
        let (records, what) = match missing.is_empty() || is_usual {
            true => (foreign, "have another size, or were written by another program"),
            false => (missing, "are missing"),
        };
        let key = self.planned.workload.key_names().name(*records.iter().min()?);
        Some(format!(
            "{} of {all} sampled records {what}, such as `{}`. Load the {} records of this \
             workload first, with `quorate ycsb load` or `--set stage=load`",
            records.len(),
            String::from_utf8_lossy(&key),
            self.planned.records
        ))
    }
}

impl Requests for Preparation {
    fn count(&self) -> u64 {
        self.step.requests(self.planned.records)
    }

    fn request(&self, number: u64) -> (Request, Route) {
        let (write, route) = self.loading.request(self.record(number));
        let it = &self.planned.cluster.replication;
        let (operation, level) = match self.step {
            Step::Load => return (write, route),
            Step::Complete(_) => (write.operation, it.w),
            Step::Verify => (Operation::Get, it.r),
        };
        (Request { operation, level: level_for(&write.key, it, level), ..write }, route)
    }

    fn answered(&self, number: u64, reply: Reply) {
        let record = self.record(number);
        if let (Step::Verify, Reply::Read(answer)) = (&self.step, &reply) {
            let [missing, foreign] = &mut *self.flawed.lock();
            missing.extend(answer.values.is_empty().then_some(record));
            let fits = answer.values.iter().all(|it| self.fits(record, &it.payload.value));
            foreign.extend((!fits).then_some(record));
        }
        self.loading.answered(record, reply);
    }
}
