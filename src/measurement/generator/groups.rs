//! All clients of one generator: a single load, or one for each named group. They share a clock
//! and its timers, and their results are merged like those of several hosts.

use super::in_flight::Habits;
use super::merge::{Part, merge};
use super::source::Source;
use super::timeout::WithTimeout;
use super::timers::Timers;
use super::{Behaviour, Clock, InFlight, PacerStats, Parameters};
use quorate_experiment::common::seeds::mix;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::spec::Load;
use quorate_experiment::settings::target::Store;
use quorate_report::record::{Interval, Latencies, OperationResult, latencies, of_group};
use quorate_schema::OutOfRange;
use quorate_workloads::{Schedule, Share};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::time::Duration;

/// What one group of clients is to offer.
pub struct Offer {
    pub name: Option<String>,
    pub store: Arc<dyn Store>,
    pub parameters: Parameters,
    pub behaviour: Behaviour,
    pub habits: Load,
}

impl Offer {
    /// One for each group of a trial. `complete` gets the trial as that group sees it.
    pub fn all<E>(
        planned: &Planned,
        mut complete: impl FnMut(&Planned) -> Result<(Arc<dyn Store>, Parameters, Behaviour), E>,
    ) -> Result<Vec<Offer>, E> {
        let groups = planned.groups();
        let of = groups.len() as u32;
        let offer = |(index, (name, own)): (u32, (Option<String>, Planned))| {
            let (store, parameters, behaviour) = complete(&own)?;
            let behaviour = Behaviour { group: Share { index, of }, ..behaviour };
            Ok(Offer { name, store, parameters, behaviour, habits: own.load })
        };
        (0..).zip(groups).map(offer).collect()
    }

    fn schedule(&self) -> Result<Option<Schedule>, OutOfRange> {
        if self.name.is_none() {
            return self.parameters.schedule();
        }
        // Groups must not send at the same instants.
        let seed = mix(self.parameters.seed, self.behaviour.group.index.into());
        let own = Parameters { seed, ..self.parameters.clone() }.schedule()?;
        Ok(own.map(|it| it.with_drawn_phase(seed)))
    }
}

pub struct Group {
    name: Option<String>,
    pub in_flight: Arc<InFlight>,
    /// None: it is no open loop.
    pub schedule: Option<Schedule>,
}

pub struct Groups {
    pub all: Vec<Group>,
    /// None: no client needs any.
    pub timers: Option<Arc<Timers>>,
    /// No operation ends later than this after the measured phase.
    pub answer_limit: Duration,
}

impl Groups {
    /// `begin` is called once, at the moment when the warm-up begins. Nothing is sent yet.
    pub fn new(offers: Vec<Offer>, begin: impl FnOnce() -> Clock) -> Result<Groups, OutOfRange> {
        // Opening a trace takes time, which must not count as lag.
        let sources =
            Vec::from_iter(offers.iter().map(|it| Source::new(&it.parameters, it.behaviour)));
        let answer_limit = offers.iter().map(|it| it.parameters.answer_limit).max();
        let needs_timers =
            offers.iter().any(|it| it.name.is_some() || it.habits != it.habits.without_habits());
        let clock = begin();
        let timers = needs_timers.then(|| Arc::new(Timers::new(clock.clone())));
        let group = |(offer, source): (Offer, Source)| {
            let schedule = offer.schedule()?;
            let Offer { name, mut store, parameters, behaviour, habits } = offer;
            if let (Some(timers), Some(timeout_ms)) = (timers.clone(), habits.timeout_ms) {
                let propagated_ms = habits.propagated_ms();
                store = Arc::new(WithTimeout { store, timers, timeout_ms, propagated_ms });
            }
            let (seed, stream) = (parameters.seed, behaviour.stream().index);
            let habits = timers.clone().map(|timers| Habits::new(habits, timers, seed, stream));
            let in_flight =
                InFlight::new(store, &parameters, behaviour, clock.clone(), (source, habits));
            Ok(Group { name, in_flight, schedule })
        };
        let all = offers.into_iter().zip(sources).map(group).collect::<Result<_, _>>()?;
        Ok(Groups { all, timers, answer_limit: answer_limit.unwrap_or_default() })
    }

    fn each(&self) -> impl Iterator<Item = &InFlight> {
        self.all.iter().map(|it| &*it.in_flight)
    }

    /// See `InFlight::latest`.
    pub fn latest(&self) -> Option<(Interval, u64)> {
        let each = self.each().filter_map(InFlight::latest);
        each.reduce(|one, other| (together(one.0, other.0), one.1 + other.1))
    }

    /// See `InFlight::take_window`.
    pub fn take_window(&self) -> Option<Interval> {
        self.each().filter_map(InFlight::take_window).reduce(together)
    }

    /// See `InFlight::unwritten`.
    pub fn unwritten(&self) -> Vec<u64> {
        self.each().flat_map(InFlight::unwritten).collect()
    }

    /// Operations that have not ended.
    pub fn count(&self) -> usize {
        self.each().map(InFlight::count).sum()
    }

    /// See `InFlight::operations_left`.
    pub fn operations_left(&self) -> Option<u64> {
        self.each().map(InFlight::operations_left).sum()
    }

    pub fn end_now(&self) {
        self.each().for_each(InFlight::end_now);
    }

    /// What was recorded. `paced` has an entry for each group.
    pub fn measured(&self, paced: Vec<PacerStats>) -> Part {
        self.timers.iter().for_each(|it| it.stop());
        let part = |(group, paced): (&Group, PacerStats)| {
            let mut part = group.in_flight.measured(paced);
            let (name, served) = (group.name.clone(), part.result.served);
            let operations = part.result.operations.iter().filter(|_| name.is_some()).cloned();
            let operations = operations.collect();
            let seconds = name.as_ref().map(|it| of_group(it, &part.result.seconds));
            part.result.seconds.extend(seconds.into_iter().flatten());
            let counts = group.in_flight.take_counts();
            part.groups.extend(counts.map(|counts| GroupResult {
                name,
                counts,
                operations,
                served,
            }));
            part
        };
        merge(self.all.iter().zip(paced).map(part).collect())
    }
}

impl Drop for Groups {
    /// A timer may hold the load that has set it.
    fn drop(&mut self) {
        self.timers.iter().for_each(|it| it.stop());
    }
}

/// For a status line: the sum of the counts, and the latencies of the slower group.
fn together(one: Interval, other: Interval) -> Interval {
    let [acknowledged, failed, unknown] = [
        one.acknowledged + other.acknowledged,
        one.failed + other.failed,
        one.unknown + other.unknown,
    ];
    let slower = if one.response_p99_us < other.response_p99_us { other } else { one };
    Interval { acknowledged, failed, unknown, ..slower }
}

/// What a group has measured by itself.
#[derive(Serialize, Deserialize)]
pub struct GroupResult {
    /// None: it is the whole load.
    pub name: Option<String>,
    pub counts: Counts,
    /// Empty for the whole load.
    #[serde(with = "crate::generator::transfer")]
    pub operations: Vec<OperationResult>,
    pub served: u64,
}

/// Of the measured phase.
#[derive(Default, Serialize, Deserialize)]
pub struct Counts {
    pub attempts: u64,
    pub attempts_by_second: Vec<u64>,
    pub first_attempts: u64,
    pub timed_out: u64,
    /// Of all clients together.
    pub thinking_ns: u64,
    pub fan_out: Option<FanOut>,
}

impl Counts {
    pub fn add_attempts(&mut self, second: usize, attempts: u64) {
        let all = &mut self.attempts_by_second;
        all.resize(all.len().max(second + 1), 0);
        all[second] += attempts;
        self.attempts += attempts;
    }
}

/// The first attempts of reads with `keys_per_read`.
#[derive(Serialize, Deserialize)]
pub struct FanOut {
    /// The time of each key.
    #[serde(with = "crate::generator::transfer")]
    pub keys: Latencies,
    /// That of the last key of each read.
    #[serde(with = "crate::generator::transfer")]
    pub reads: Latencies,
}

impl Default for FanOut {
    fn default() -> Self {
        FanOut { keys: latencies(), reads: latencies() }
    }
}

impl FanOut {
    pub(super) fn record(&mut self, us: u64, is_last: bool) {
        self.keys.saturating_record(us);
        if is_last {
            self.reads.saturating_record(us);
        }
    }
}
