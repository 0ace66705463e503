//! The load generator: sends operations and measures how long the answers take.
//!
//! ```text
//!   open loop    schedule ─► pacer thread ─┐ operations that are due            Sink::complete
//!                                          ├──► slots ──► client ──► cluster ──► slots ─► Recorder
//!   closed loop  answer ─► next operation ─┘                                   (client's thread)
//! ```
//!
//! Each operation has three times. The **intended start** is when the schedule wants it sent. The
//! **send** is when the client got it. The third one is the **answer**.
//!
//! * response time = answer − intended start: what a user waits for
//! * service time = answer − send
//! * schedule lag = send − intended start: how late the load itself was
//!
//! A load generator that measures only from the send stops asking while the store is stuck, and
//! then reports good latencies. This error is called coordinated omission. Response times do not
//! have it: an operation that could not be sent has waited since its intended start. A closed loop
//! has no schedule, so there both times are the same.
//!
//! An open loop is **saturated** when the cluster or the load did not keep up. Its latencies then
//! measure the backlog, not the store. It is saturated if one of these holds:
//!
//! * fewer than 99 % of the operations that were due got an answer during the measured phase, and
//!   the backlog still grew, or operations failed
//! * the same holds of the reads or the writes alone, and their waits grew in each quarter, or a
//!   tenth of them is left
//! * an operation that was due was never sent
//! * half of the operations were sent more than [`LATE_US`] late
//!
//! A pause of a load generator that otherwise keeps its schedule is none of these.
//!
//! # Invariants
//!
//! * An open loop skips no operation. At most [`OPEN_LIMIT`] are in flight; others wait for a free
//!   slot, and their wait counts. What is not sent within [`CATCH_UP`] after the end counts as
//!   unsent.
//! * An operation belongs to the measured phase if its intended start does. Its answer is awaited
//!   after the end. Without an answer, a write counts as unknown and a read as failed. In a closed
//!   loop, one of the warm-up belongs to it, too, if it holds up its client for 100 ms of it.
//! * Only acknowledged operations have latencies. The three outcomes are counted apart.
//! * An operation counts once, however many attempts it takes. Both its times include them all.
//! * An answer costs two uncontended locks and no allocation, unless clients have timeouts,
//!   retries, think time, several or missing keys, or groups.
//!
//! # Caveats: what is left out, and what it would take
//!
//! * A generator has one thread for the client and one for the pacer of each group, and one for
//!   all timers. More load needs more load hosts.
//! * The pacer sleeps at least [`PACE`], so the schedule lag of an idle machine is up to that long.
//!   The response times include it.

mod backlog;
pub mod batch;
mod behaviour;
pub mod cart;
mod clock;
pub mod completed;
pub mod connection;
pub mod groups;
pub mod history;
mod in_flight;
pub mod last_reads;
pub mod merge;
mod pacer;
pub mod parameters;
pub mod preparation;
mod read_back;
mod read_sizes;
mod recorder;
pub mod records;
mod scan;
pub mod shared_count;
mod source;
#[cfg(test)]
mod tests;
mod timeout;
pub mod timers;
mod tokens;
mod trace_reader;
pub mod transfer;

pub use self::behaviour::Behaviour;
pub use self::clock::Clock;
pub(crate) use self::in_flight::InFlight;
pub(crate) use self::pacer::PacerStats;
pub use self::recorder::LoadResult;
pub use self::tokens::Tokens;

pub use quorate_drivers::OPEN_LIMIT;

use self::groups::{Groups, Offer};
use self::pacer::Pacer;
use quorate_api::Level;
use quorate_config::Replication;
use quorate_experiment::settings::spec::{Levels, RouteSpec};
use quorate_report::record::Interval;
use quorate_schema::OutOfRange;
use quorate_strategies::NodeId;
use quorate_workloads::{Arrival, Schedule, Shape, Workload};
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// How long an open loop goes on sending what was due before the end.
pub const CATCH_UP: Duration = Duration::from_secs(5);
/// The shortest sleep of the pacer.
pub const PACE: Duration = Duration::from_micros(100);
/// A median lag above this makes a trial saturated.
pub const LATE_US: u64 = 50_000;

/// The level of a request. A linearizable key has one of its own, and refuses others.
fn level_for(key: &[u8], replication: &Replication, level: Level) -> Option<Level> {
    (!replication.is_linearizable(key)).then_some(level)
}

/// The load of a trial.
#[derive(Clone, Debug)]
pub struct Parameters {
    pub workload: Workload,
    /// Records in the store.
    pub records: u64,
    pub seed: u64,
    /// Tells the keys that are linearizable.
    pub replication: Replication,
    /// Replicas that each read waits for.
    pub r: u8,
    /// Replicas that each write waits for.
    pub w: u8,
    pub route: RouteSpec,
    pub nodes: Vec<NodeId>,
    pub tokens: Tokens,
    /// Whether each write adds 1 to a counter.
    pub counts: bool,
    /// Reads ask for one of so many records that were written last.
    pub read_back: Option<u32>,
    /// Of kinds of operation that wait for other numbers of replicas.
    pub levels: Levels,
    pub offer: OfferedLoad,
    /// How the rate of an open loop changes over time.
    pub shape: Shape,
    pub warm_up: Duration,
    pub measure: Duration,
    /// Whether the history is kept, to be judged. Costs a check of every value, and 64 bytes for
    /// each operation until the end of the trial, up to a limit.
    pub keeps_history: bool,
    /// When faults begin and end, in seconds since the measured phase began. If there are some, the
    /// time of every answer is kept, to see what they did.
    pub edges_s: Vec<f64>,
    /// No answer comes later than this after its request.
    pub answer_limit: Duration,
}

impl Parameters {
    /// When the operations of an open loop are due.
    pub fn schedule(&self) -> Result<Option<Schedule>, OutOfRange> {
        let OfferedLoad::Open { rate, arrival } = self.offer else { return Ok(None) };
        let even = Schedule::new(arrival, rate, self.seed, 0, 1)?;
        let even = if self.edges_s.is_empty() { even } else { even.with_drawn_phase(self.seed) };
        Ok(Some(even.shaped(self.shape.clone(), self.warm_up.as_nanos() as u64)))
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum OfferedLoad {
    Closed { outstanding: u32 },
    Open { rate: f64, arrival: Arrival },
    Idle,
}

/// A load that is being offered.
pub struct Running {
    origin: Instant,
    pub groups: Arc<Groups>,
    /// One for each group. None: it is no open loop.
    pacers: Vec<Option<JoinHandle<PacerStats>>>,
}

impl Running {
    /// Starts to offer: the warm-up begins now.
    pub fn start(offers: Vec<Offer>) -> std::io::Result<Running> {
        let mut origin = Instant::now();
        let begin = || {
            origin = Instant::now();
            Clock::Real(origin)
        };
        let mut groups = Groups::new(offers, begin).map_err(std::io::Error::other)?;
        let thread = |name: &str| std::thread::Builder::new().name(name.into());
        if let Some(timers) = groups.timers.clone() {
            thread("timers").spawn(move || timers.run())?;
        }
        let mut pacers = Vec::new();
        for group in &mut groups.all {
            let pacer = group.schedule.take().map(|it| Pacer::new(group.in_flight.clone(), it));
            // Nothing to start for an idle one, which has no slots.
            if pacer.is_none() {
                group.in_flight.start_closed_loop();
            }
            pacers.push(pacer.map(|it| thread("pacer").spawn(move || it.run())).transpose()?);
        }
        Ok(Running { origin, groups: Arc::new(groups), pacers })
    }

    /// When the warm-up began.
    pub fn origin(&self) -> Instant {
        self.origin
    }

    /// The last whole second of the measured phase, and how many operations were not acknowledged
    /// since it began.
    pub fn latest(&self) -> Option<(Interval, u64)> {
        self.groups.latest()
    }

    /// Ends the measured phase now, unless it has ended already. The load stops; answers still
    /// count.
    pub fn end_now(&self) {
        self.groups.end_now();
    }

    /// Ends the measured phase at its end, or now if that is earlier, and waits for the answers.
    pub fn finish(self) -> LoadResult {
        self.into_part().result
    }

    pub fn into_part(self) -> merge::Part {
        self.groups.end_now();
        let join = |pacer: Option<JoinHandle<_>>| pacer.and_then(|it| it.join().ok());
        let paced = self.pacers.into_iter().map(|it| join(it).unwrap_or_default()).collect();
        let begin = Instant::now();
        while self.groups.count() > 0 && begin.elapsed() < self.groups.answer_limit {
            std::thread::sleep(Duration::from_millis(2));
        }
        self.groups.measured(paced)
    }
}
