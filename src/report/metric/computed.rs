//! The metrics that follow from the histograms and counters of a trial, so that every run has them.

use super::Direction::{Higher, Lower};
use super::Scale::{Additive, Invariant, Ratio};
use super::definition::{Digits, Source};
use super::obtain::{failed, overlap, stalled_s};
use super::{Definition, LeastSample, Metric, Scale, Statistic, Unit};
use crate::number;
use crate::record::{ALL, FaultWindow, Mode, Span, Trial, Value, is_kind_name, usage};
use std::sync::LazyLock;

/// Precedes the name of a counter of the nodes.
const COUNTER: &str = "counter.";
pub(crate) const FAULT_P99: &str = "fault_p99_ms";
pub(crate) const LONGEST_OUTAGE: &str = "longest_outage_s";

/// The metrics that need no handle of their own. Lower is better for all of them.
pub(super) fn rows() -> Vec<Definition> {
    let row = |name, unit, scale: Scale, words| {
        Definition::new(name, Unit::of(unit), Lower, scale).called(words)
    };
    let skew = |name, words, place: usize| {
        row(name, "share", Additive, words).computed(move |it| Some(it.realised_skew?[place]))
    };
    vec![
        row("request_imbalance", "max/mean", Ratio, "request imbalance")
            .factor()
            .headed("request imbalance (max/mean)")
            .computed(usage::request_imbalance),
        row("cpu_cores", "cores", Ratio, "server CPU")
            .timed()
            .computed(|it| positive(usage::server_cpu_s(it) / it.measured_s)),
        row("load_cpu_cores", "cores", Ratio, "load CPU")
            .timed()
            .computed(|it| positive(usage::load_cpu_s(it) / it.measured_s)),
        row("load_cpu_us_per_op", "µs", Ratio, "load CPU per operation")
            .timed()
            .computed(|it| positive(usage::load_cpu_per_operation_us(it))),
        row("unsent", "requests", Additive, "unsent requests")
            .computed(|it| (!it.schedule.lag.is_empty()).then_some(it.schedule.unsent as f64)),
        row(FAULT_P99, "ms", Ratio, "p99 during a fault")
            .timed()
            .rounded(Digits::Latency)
            .computed(|it| worst_fault(it, |_, fault| p99_during(fault).into())),
        row(LONGEST_OUTAGE, "s", Additive, "longest outage")
            .unranked()
            .unended(None)
            .computed(|it| worst_fault(it, Trial::outage_s)),
        row("recovered_s", "s", Additive, "recovery time")
            .unended(Some("never"))
            .computed(|it| worst_fault(it, Trial::recovery_s)),
        row("noticed_s", "s", Additive, "time to notice a fault")
            .unended(Some("never"))
            .computed(|it| worst_fault(it, Trial::notice_s)),
        skew("share_top_key", "requests for the top key", 0),
        skew("share_top_1_percent", "requests for the top hundredth of keys", 1),
        skew("share_top_10_percent", "requests for the top tenth of keys", 2),
        skew("share_top_20_percent", "requests for the top fifth of keys", 3),
        row("others_cpu_share", "share", Additive, "CPU of other programs")
            .computed(|it| Some(it.machine?.others)),
        row("stolen_cpu_share", "share", Additive, "steal time")
            .computed(|it| Some(it.machine?.stolen)),
        row("waiting_share", "share", Additive, "CPU pressure")
            .computed(|it| Some(it.machine?.waiting)),
        row("round_trip_us", "µs", Ratio, "CPU per local round trip")
            .timed()
            .computed(|it| it.machine?.round_trip_us),
        row("others_disk_mib_per_s", "MiB/s", Additive, "disk traffic of other programs")
            .computed(|it| Some(it.machine?.others_disk_mib_per_s)),
    ]
}

fn positive(value: f64) -> Option<f64> {
    (value > 0.0).then_some(value)
}

fn p99_during(fault: &FaultWindow) -> Option<f64> {
    positive(fault.impact.as_ref()?.during.response_p99_us as f64 / 1e3)
}

/// Censored if that of some fault is. Otherwise not measured, unless every fault has a value.
fn worst_fault(trial: &Trial, of: fn(&Trial, &FaultWindow) -> Value) -> Value {
    let each = Vec::from_iter(trial.faults.iter().map(|it| of(trial, it)));
    match each.iter().filter_map(|it| it.low()).reduce(f64::max) {
        Some(at_least) if each.iter().any(|it| it.is_censored()) => Value::Censored { at_least },
        worst => worst.filter(|_| !each.contains(&Value::NotMeasured)).into(),
    }
}

/// Defines a function for each row that returns its metric.
macro_rules! handles {
    ($($(#[$doc:meta])* $function:ident: $row:expr;)*) => {
        impl Metric {
            $($(#[$doc])* pub fn $function() -> Metric {
                static METRIC: LazyLock<Metric> = LazyLock::new(|| Metric::new($row));
                METRIC.clone()
            })*
        }
    };
}

handles! {
    /// Acknowledged operations per second.
    rate: Definition::new("rate", Unit::OperationsPerSecond, Higher, Ratio)
        .called("throughput").timed()
        .computed(|it| (it.cell.mode != Mode::Idle).then(|| usage::achieved(it)));
    /// Between a sustained and a missed rate. The run gives it to its trials at the former.
    capacity: Definition::new("capacity", Unit::OperationsPerSecond, Higher, Ratio)
        .timed().unranked().unended(None);
    /// CPU time of all nodes per acknowledged operation.
    cpu: Definition::new("cpu_us_per_op", Unit::Microseconds, Lower, Ratio)
        .called("CPU per operation").timed()
        .computed(|it| positive(usage::server_cpu_per_operation_us(it)));
    /// Peak memory of all nodes together.
    memory: Definition::new("memory_mib", Unit::of("MiB"), Lower, Ratio)
        .called("memory").rounded(Digits::Whole)
        .computed(|it| positive(usage::server_memory_mib(it)));
    /// Operations that were not acknowledged, as a share of all.
    failed: Definition::new("failed", Unit::Share, Lower, Additive)
        .called("failed operations").titled("share of failed operations").headed("failed (%)")
        .of_failures().needs(LeastSample::Operations)
        .computed(|it| failed(&it.operations));
    /// The same of the kind that fails most. Rare writes can all fail beside many reads.
    failed_of_worst_kind:
        Definition::new("failed_operations_of_one_kind", Unit::Share, Lower, Additive)
        .called("failures of the worst-hit operation").of_failures()
        .computed(|it| it.operations.iter().filter_map(|it| failed([it])).reduce(f64::max));
    /// The outages of a closed loop. Its clients wait, so few of their operations fail.
    stalls: Definition::new("time_in_stalls", Unit::ShareOfTime, Lower, Ratio)
        .biased(&[])
        .computed(|it| Some(stalled_s(it) / it.measured_s));
    /// 1 if a read has a copy in common with the last write before it. 0 if R + W ≤ N, or if a
    /// stale read was seen all the same.
    overlap: Definition::new("fresh_copies", Unit::None, Higher, Invariant)
        .headed("stale reads").rounded(Digits::Whole).needs(LeastSample::ReadsAfterWrites)
        .computed(overlap);
}

impl Statistic {
    fn parse(word: &str) -> Option<Statistic> {
        let percentile = match word {
            "mean" => return Some(Statistic::Mean),
            "max" => 100.0,
            _ => word.strip_prefix('p')?.parse().ok()?,
        };
        (0.0..=100.0).contains(&percentile).then_some(Statistic::Percentile(percentile))
    }
}

fn milliseconds(name: &str, words: &str) -> Definition {
    let row = Definition::new(name, Unit::Milliseconds, Lower, Ratio);
    row.called(&words.replace('_', " ")).timed().rounded(Digits::Latency)
}

fn timing(row: Definition, kind: &str, is_service: bool, statistic: Statistic) -> Metric {
    let source = Source::Timing { kind: kind.into(), is_service, statistic };
    Metric::new(row.needs(LeastSample::Tail).obtained(source))
}

/// The families of metrics, which have a row for any kind of operation, percentile or counter.
impl Metric {
    /// Response time at a percentile. `write` stands for all writes together, but a ceiling holds
    /// for each kind of them.
    pub(crate) fn latency(kind: &str, percentile: f64) -> Metric {
        let word = number::percentile(percentile);
        let name = format!("{kind}.{}", if percentile == 100.0 { "max" } else { &word });
        let row =
            milliseconds(&name, &format!("{} {word}", if kind == ALL { "overall" } else { kind }));
        timing(row, kind, false, Statistic::Percentile(percentile))
    }

    /// The same from the send.
    pub(crate) fn service_time(kind: &str, percentile: f64) -> Metric {
        let word = number::percentile(percentile);
        let row =
            milliseconds(&format!("{kind}.service.{word}"), &format!("{kind} service {word}"));
        timing(row, kind, true, Statistic::Percentile(percentile))
    }

    /// The share of failed operations of one kind, or of all writes together.
    pub(crate) fn failed_of(kind: &str) -> Metric {
        let row = Definition::new(&format!("{kind}.failed"), Unit::Share, Lower, Additive);
        let row = row.called(&format!("failed {}s", kind.replace('_', " "))).of_failures();
        Metric::new(row.obtained(Source::Failed(kind.into())))
    }

    pub(crate) fn counter(counter: &str) -> Metric {
        let row = Definition::new(&format!("{COUNTER}{counter}"), Unit::None, Lower, Additive);
        Metric::new(
            row.called(&counter.replace('_', " ")).obtained(Source::Counter(counter.into())),
        )
    }

    /// The member of a family that has this name, such as `read.service.p99`.
    pub(super) fn of_family(name: &str) -> Option<Metric> {
        if let Some((whole, span)) = name.split_once('@') {
            return Metric::find(whole)?.during(Span::parse(span)?);
        }
        if let Some(counter) = name.strip_prefix(COUNTER) {
            return Some(Metric::counter(counter));
        }
        Some(match name.split_once('.')? {
            ("lag", word) => {
                let statistic = Statistic::parse(word)?;
                let row = milliseconds(name, &format!("lag {word}"));
                Metric::new(row.computed(move |it| statistic.ms(&it.schedule.lag)))
            }
            (kind, _) if !is_kind_name(kind) => return None,
            (ALL, "failed") => Metric::failed(),
            (kind, "failed") => Metric::failed_of(kind),
            (kind, "rate") => {
                let row = Definition::new(name, Unit::OperationsPerSecond, Higher, Ratio).timed();
                let row = row.called(&format!("{} throughput", kind.replace('_', " ")));
                Metric::new(row.obtained(Source::Rate(kind.into())))
            }
            (kind, rest) => match (rest.strip_prefix("service."), Statistic::parse(rest)) {
                (None, Some(Statistic::Percentile(it))) => Metric::latency(kind, it),
                (None, mean) => {
                    timing(milliseconds(name, &format!("{kind} mean")), kind, false, mean?)
                }
                (Some(word), _) => {
                    let row = milliseconds(name, &format!("{kind} service {word}"));
                    timing(row, kind, true, Statistic::parse(word)?)
                }
            },
        })
    }
}
