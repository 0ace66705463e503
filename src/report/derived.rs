//! Metrics that are computed from the histograms and counters of a trial, so every run has them.

use crate::answer::{ALL_KINDS, Figure};
use crate::measure::Quantity;
use crate::trial::{Impact, Latencies, OperationResult, Trial};
use crate::{group, tidy, verdict};
use quorate_checks::latencies::{add, mean};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

/// Precedes the name of a counter of the nodes.
pub(crate) const COUNTER: &str = "counter.";
pub(crate) const FAULT_P99: &str = "fault_p99_ms";
/// It can be drawn, but not ranked.
pub(crate) const LONGEST_OUTAGE: &str = "longest_outage_s";

/// A name, a unit, the name in words, and the value of a trial.
type Scalar = (&'static str, &'static str, &'static str, fn(&Trial) -> Option<f64>);

pub(crate) const SCALARS: &[Scalar] = &[
    ("request_imbalance", "max/mean", "request imbalance", tidy::request_imbalance),
    ("cpu_cores", "cores", "server CPU", |it| positive(group::server_cpu_s(it) / it.measured_s)),
    ("load_cpu_cores", "cores", "load CPU", |it| positive(group::load_cpu_s(it) / it.measured_s)),
    ("load_cpu_us_per_op", "µs", "load CPU per operation", |it| {
        positive(group::load_cpu_per_operation_us(it))
    }),
    ("unsent", "requests", "unsent requests", |it| {
        (!it.schedule.lag.is_empty()).then_some(it.schedule.unsent as f64)
    }),
    (FAULT_P99, "ms", "p99 during a fault", |it| {
        worst_fault(it, |of| positive(of.during.response_p99_us as f64 / 1e3))
    }),
    (LONGEST_OUTAGE, "s", "longest outage", |it| worst_fault(it, |of| Some(of.longest_outage_s))),
    ("recovered_s", "s", "recovery time", |it| worst_fault(it, |of| of.recovered_s)),
    ("noticed_s", "s", "time to notice a fault", |it| worst_fault(it, |of| of.noticed_s)),
    ("share_top_key", "share", "requests for the top key", |it| Some(it.realised_skew?[0])),
    ("share_top_1_percent", "share", "requests for the top hundredth of keys", |it| {
        Some(it.realised_skew?[1])
    }),
    ("share_top_10_percent", "share", "requests for the top tenth of keys", |it| {
        Some(it.realised_skew?[2])
    }),
    ("share_top_20_percent", "share", "requests for the top fifth of keys", |it| {
        Some(it.realised_skew?[3])
    }),
    ("others_cpu_share", "share", "CPU of other programs", |it| Some(it.machine?.others)),
    ("stolen_cpu_share", "share", "steal time", |it| Some(it.machine?.stolen)),
    ("waiting_share", "share", "CPU pressure", |it| Some(it.machine?.waiting)),
    ("round_trip_us", "µs", "CPU per local round trip", |it| it.machine?.round_trip_us),
    ("others_disk_mib_per_s", "MiB/s", "disk traffic of other programs", |it| {
        Some(it.machine?.others_disk_mib_per_s)
    }),
];

fn positive(value: f64) -> Option<f64> {
    (value > 0.0).then_some(value)
}

/// None unless every fault has a value.
fn worst_fault(trial: &Trial, of: fn(&Impact) -> Option<f64>) -> Option<f64> {
    let each: Option<Vec<f64>> = trial.faults.iter().map(|it| of(it.impact.as_ref()?)).collect();
    each?.into_iter().reduce(f64::max)
}

/// One number of a histogram.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Statistic {
    Percentile(f64),
    Mean,
}

impl Statistic {
    pub fn parse(word: &str) -> Option<Statistic> {
        let percentile = match word {
            "mean" => return Some(Statistic::Mean),
            "max" => 100.0,
            _ => word.strip_prefix('p')?.parse().ok()?,
        };
        (0.0..=100.0).contains(&percentile).then_some(Statistic::Percentile(percentile))
    }

    fn ms(self, all: &Latencies) -> Option<f64> {
        (!all.is_empty()).then(|| match self {
            Statistic::Percentile(percentile) => verdict::at(all, percentile) / 1e3,
            Statistic::Mean => mean(all) / 1e3,
        })
    }
}

/// A latency of acknowledged operations.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Timing<'a> {
    pub kind: &'a str,
    /// Counted from the send, and not from the intended start.
    pub is_service: bool,
    pub statistic: Statistic,
}

impl Timing<'_> {
    pub fn ms<'t>(self, trial: &'t Trial) -> Option<f64> {
        let times =
            |it: &'t OperationResult| if self.is_service { &it.service } else { &it.response };
        let kinds = trial.operations.iter().filter(|it| verdict::is_kind(&it.kind, self.kind));
        let mut kinds = kinds.map(times);
        let mut all = Cow::Borrowed(kinds.next()?);
        kinds.try_for_each(|it| add(all.to_mut(), it)).ok()?;
        self.statistic.ms(&all)
    }
}

/// The meaning of a metric's name.
#[derive(Clone, Copy)]
pub(crate) enum Derived<'a> {
    Timing(Timing<'a>),
    /// The throughput of one kind of operation.
    Rate(&'a str),
    Lag(Statistic),
    Counter(&'a str),
    Scalar(&'static Scalar),
}

pub(crate) fn is_kind_name(word: &str) -> bool {
    word == verdict::ALL || ALL_KINDS.contains(&word)
}

impl<'a> Derived<'a> {
    pub fn parse(name: &'a str) -> Option<Self> {
        if let Some(counter) = name.strip_prefix(COUNTER) {
            return Some(Derived::Counter(counter));
        }
        match name.split_once('.') {
            None => SCALARS.iter().find(|it| it.0 == name).map(Derived::Scalar),
            Some(("lag", rest)) => Statistic::parse(rest).map(Derived::Lag),
            Some((kind, _)) if !is_kind_name(kind) => None,
            Some((kind, "rate")) => Some(Derived::Rate(kind)),
            Some((kind, rest)) => {
                let service = rest.strip_prefix("service.");
                let statistic = Statistic::parse(service.unwrap_or(rest))?;
                Some(Derived::Timing(Timing { kind, is_service: service.is_some(), statistic }))
            }
        }
    }

    /// The metric that `name` was parsed to.
    pub fn figure(self, name: &str) -> Figure {
        let (unit, words) = match self {
            Derived::Timing(Timing {
                kind,
                is_service: false,
                statistic: Statistic::Percentile(percentile),
            }) => {
                return Figure::Latency { kind: kind.to_string(), percentile };
            }
            Derived::Timing(Timing { is_service: true, .. }) => ("ms", name.replacen('.', " ", 2)),
            Derived::Timing(_) | Derived::Lag(_) => ("ms", name.replacen('.', " ", 1)),
            Derived::Rate(kind) => ("op/s", format!("{kind} throughput")),
            Derived::Counter(counter) => ("", counter.to_string()),
            Derived::Scalar((_, unit, words, _)) => (*unit, words.to_string()),
        };
        Figure::Measure(Quantity {
            name: intern(name),
            unit,
            about: intern(&words.replace('_', " ")),
        })
    }

    pub fn of(self, trial: &Trial) -> Option<f64> {
        match self {
            Derived::Timing(timing) => timing.ms(trial),
            Derived::Rate(kind) => {
                // A share of the total, so that the kinds add up to `rate` under overload, too.
                let own = trial.operations.iter().filter(|it| verdict::is_kind(&it.kind, kind));
                let own = own.map(|it| it.outcomes.acknowledged).reduce(|a, b| a + b)?;
                Some(group::achieved(trial) * own as f64 / group::acknowledged(trial).max(1) as f64)
            }
            Derived::Lag(statistic) => statistic.ms(&trial.schedule.lag),
            // A counter that stayed at zero is not recorded. Other stores have no counters at all.
            Derived::Counter(_) if trial.counters.is_empty() => None,
            Derived::Counter(name) => Some(trial.counters.get(name).copied().unwrap_or(0.0)),
            Derived::Scalar(scalar) => scalar.3(trial),
        }
    }
}

/// The texts of a [`Quantity`] are static. Each distinct one is allocated once.
fn intern(text: &str) -> &'static str {
    static ALL: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let mut all = ALL.lock().unwrap_or_else(PoisonError::into_inner);
    let found = all.get(text).copied().unwrap_or_else(|| text.to_string().leak());
    all.insert(found);
    found
}

impl Figure {
    pub(crate) fn derived(&self) -> Option<Derived<'static>> {
        if let Figure::Measure(it) = self { Derived::parse(it.name) } else { None }
    }

    pub(crate) fn timing(&self) -> Option<Timing<'_>> {
        match (self, self.derived()) {
            (Figure::Latency { kind, percentile }, _) => Some(Timing {
                kind,
                is_service: false,
                statistic: Statistic::Percentile(*percentile),
            }),
            (_, Some(Derived::Timing(timing))) => Some(timing),
            _ => None,
        }
    }

    /// The kind of operation that it is about, such as `read` or `write`.
    pub fn kind(&self) -> Option<&str> {
        match (self, self.derived()) {
            (Figure::FailedOf(kind), _) => Some(kind),
            (_, Some(Derived::Rate(kind))) => Some(kind),
            _ => self.timing().map(|it| it.kind),
        }
    }
}
