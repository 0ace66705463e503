//! Counts what the background jobs read, send and write, and paces their scans by one budget.
//!
//! A job asks before each scan, and pays once it has the page. While the budget lasts it goes on at
//! once, and otherwise at the next judgement of the failure detectors. There each job may overdraw
//! the budget a little, so that one which asks more often does not starve the others.
//!
//! The default budget holds only while the node serves requests. Blocks cost the event loop little,
//! so they are outside it, and the shell paces their threads.

pub(crate) mod backlog;
pub(crate) mod summary;
pub(crate) mod walk;

use crate::Settings;
use bytes::Bytes;
use quorate_api::jobs::{Cost, Job, Progress};
use std::collections::BTreeMap;
use walk::{PageSize, size};

const DEFAULT_KIB_PER_S: u64 = 64 << 10;

/// What a record costs beside its bytes.
const RECORD_BYTES: usize = 256;

/// Beside requests, the scans get so much of a core with the default budget, and more with a larger
/// one. On a slow machine, this limit is reached before the budget.
const CORE_PERCENT: u64 = 10;

/// Clients wait while the event loop handles a page. This takes well below a millisecond.
pub(crate) const PAGE: PageSize = (64, 128 << 10);
/// The first client of an idle node may wait for about two milliseconds.
const IDLE_PAGE: PageSize = (1_024, 1 << 20);
/// Beside requests, a block holds up the event loop, a core and a link for no longer than a page.
const BLOCK_BYTES: usize = 256 << 10;
const PAGES_PER_S: u64 = 50;

/// A job is reported once it has run for so long.
const REPORTED_US: u64 = 1_000_000;

pub(crate) struct Jobs {
    costs: [Cost; Job::ALL.len()],
    bytes_per_s: u64,
    /// The operator has set the budget. Then it always holds, and for all jobs.
    is_fixed: bool,
    /// No requests come.
    pub is_idle: bool,
    /// The time between two judgements. So much of the budget can be saved up.
    slack_us: u64,
    /// When all that was read so far is paid for.
    paid_us: u64,
    pub is_judging: bool,
    /// When each running job was first seen and how far it was, and the same for the last time.
    running: BTreeMap<Job, [(u64, f64); 2]>,
}

impl Jobs {
    pub fn new(settings: &Settings) -> Jobs {
        let fixed = settings.limits.background_kib_per_s;
        Jobs {
            costs: Default::default(),
            bytes_per_s: fixed.unwrap_or(DEFAULT_KIB_PER_S).max(1) << 10,
            is_fixed: fixed.is_some(),
            is_idle: false,
            slack_us: u64::from(settings.timing.judged_every_ms()) * 1_000,
            paid_us: 0,
            is_judging: false,
            running: BTreeMap::new(),
        }
    }

    /// Whether a job may begin a scan.
    pub fn allows(&self, now_us: u64) -> bool {
        self.paid_us <= now_us + if self.is_judging { self.slack_us } else { 0 }
    }

    /// The same for the read of a block.
    pub fn allows_block(&self, now_us: u64) -> bool {
        !self.is_fixed || self.allows(now_us)
    }

    /// The largest block that the budget and the requests allow.
    pub fn block_bytes(&self) -> usize {
        let most = if self.is_idle { usize::MAX } else { BLOCK_BYTES };
        if self.is_fixed { most.min((self.bytes_per_s / PAGES_PER_S) as usize) } else { most }
    }

    fn is_unlimited(&self) -> bool {
        self.is_idle && !self.is_fixed
    }

    pub fn page(&self) -> PageSize {
        if self.is_unlimited() {
            return IDLE_PAGE;
        }
        let bytes = PAGE.1.min((self.bytes_per_s / PAGES_PER_S) as usize);
        (PAGE.0.min(bytes.div_ceil(RECORD_BYTES)), bytes)
    }

    pub fn core_percent(&self) -> u32 {
        let scaled = CORE_PERCENT * self.bytes_per_s / (DEFAULT_KIB_PER_S << 10);
        scaled.clamp(CORE_PERCENT, 100) as u32
    }

    /// How long it takes to read so much, if no other job runs.
    pub fn takes_us(&self, records: u64, bytes: u64) -> u64 {
        let bytes = u128::from(records) * RECORD_BYTES as u128 + u128::from(bytes);
        (bytes * 1_000_000 / u128::from(self.bytes_per_s)) as u64
    }

    /// Pays for records that a job reads by their keys.
    pub fn pay(&mut self, now_us: u64, records: usize, bytes: usize) {
        if !self.is_unlimited() {
            let from_us = self.paid_us.max(now_us.saturating_sub(self.slack_us));
            self.paid_us = from_us + self.takes_us(records as u64, bytes as u64);
        }
    }

    /// Counts the read for a block, and pays for it.
    pub fn read_block(&mut self, job: Job, now_us: u64, records: usize, bytes: usize) {
        self.cost(job).read.add(records, bytes);
        if self.is_fixed {
            self.pay(now_us, records, bytes);
        }
    }

    /// Counts the result of a scan, and pays for it.
    pub fn read(&mut self, job: Job, now_us: u64, page: &Result<Vec<(Bytes, Bytes)>, String>) {
        let (records, bytes) = page.as_ref().map_or((0, 0), |it| (it.len(), size(it)));
        self.cost(job).read.add(records, bytes);
        self.pay(now_us, records, bytes);
    }

    pub fn cost(&mut self, job: Job) -> &mut Cost {
        &mut self.costs[job as usize]
    }

    pub fn costs(&self) -> Vec<(Job, Cost)> {
        Job::ALL.iter().copied().zip(self.costs).collect()
    }

    /// Notes how far a job is. None: it does not run.
    pub fn observe(&mut self, job: Job, now_us: u64, done: Option<f64>) {
        let Some(done) = done else {
            self.running.remove(&job);
            return;
        };
        let [first, last] = self.running.entry(job).or_insert([(now_us, done); 2]);
        if done < last.1 {
            *first = (now_us, done);
        }
        *last = (now_us, done);
    }

    pub fn progress(&self) -> Vec<Progress> {
        let long = self.running.iter().filter(|(_, [first, last])| last.0 >= first.0 + REPORTED_US);
        let report = |(job, [first, last]): (&Job, &[(u64, f64); 2])| {
            let (took_s, gained) = ((last.0 - first.0) as f64 / 1e6, last.1 - first.1);
            let left_s = (gained > 0.0).then(|| (took_s * (1.0 - last.1) / gained).ceil() as u64);
            Progress::new(*job, last.1, left_s)
        };
        long.map(report).collect()
    }
}
