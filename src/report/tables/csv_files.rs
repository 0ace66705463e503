//! Every number of a run as CSV, for spreadsheets and notebooks.
//!
//! Others read these columns by name (see `docs/reference/columns.md`). So new ones come last,
//! and none is renamed or moved. An empty field means that there was nothing to measure.

use crate::error::ReportError;
use crate::record::{
    FaultWindow, Impact, Interval, Latencies, MachineUse, Measure, Mode, OperationResult,
    ProcessUse, Run, RunInfo, Trial, at_percentile, gap, usage,
};
use crate::store::files::{self, as_text};
use crate::store::hosts;
use crate::verdict::targets::{self, Verdict};
use std::path::Path;

/// The columns of a table: the name of each, and its value in a row.
struct Columns<T>(Vec<Column<T>>);
type Column<T> = (String, Box<dyn Fn(&T) -> String>);

impl<T> Columns<T> {
    fn new() -> Self {
        Self(Vec::new())
    }

    fn with<V: ToString>(
        mut self,
        name: impl Into<String>,
        value: impl Fn(&T) -> V + 'static,
    ) -> Self {
        self.0.push((name.into(), Box::new(move |row| value(row).to_string())));
        self
    }
}

/// Writes all CSV files of the run into `dir`.
pub(crate) fn write(dir: &Path, run: &Run) -> Result<(), ReportError> {
    let (trials, info) = (&run.trials, &run.info);
    table(dir, "trials.csv", trials, &operation_columns(), |trial| {
        trial.operations.iter().map(move |operation| OperationRow::new(trial, operation, info))
    })?;
    table(dir, "series.csv", trials, &second_columns(), |trial| trial.series.iter())?;
    table(dir, "processes.csv", trials, &process_columns(), |trial| trial.processes.iter())?;
    let hosts = trials.iter().map(|it| Ok((&it.id, hosts::read(dir, &it.id)?)));
    let hosts: std::collections::BTreeMap<_, _> = hosts.collect::<Result<_, ReportError>>()?;
    table(dir, "hosts.csv", trials, &host_columns(), |trial| hosts[&trial.id].iter())?;
    let counters = Columns::new()
        .with("counter", |it: &(&String, &f64)| it.0.clone())
        .with("value", |it| *it.1);
    table(dir, "counters.csv", trials, &counters, |trial| trial.counters.iter())?;
    table(dir, "measures.csv", trials, &measure_columns(), |trial| trial.measures.iter())?;
    let fates =
        Columns::new().with("fate", |it: &(&String, &u64)| it.0.clone()).with("writes", |it| *it.1);
    table(dir, "ledger.csv", trials, &fates, |trial| {
        trial.judged.ledger.iter().flat_map(|ledger| &ledger.writes)
    })?;
    let faults = Columns::<&FaultWindow>::new()
        .with("fault", |it| it.what.clone())
        .with("node", |it| it.node.clone())
        .with("from_s", |it| float(it.from_s))
        .with("to_s", |it| float(it.to_s))
        .with("p99_before_us", |it| seen(it, |of| served(of.before.response_p99_us)))
        .with("p99_during_us", |it| seen(it, |of| served(of.during.response_p99_us)))
        .with("p99_after_us", |it| seen(it, |of| served(of.after.response_p99_us)))
        .with("lost_during", |it| seen(it, |of| Some(of.during.lost as f64)))
        .with("longest_outage_s", |it| seen(it, |of| Some(of.longest_outage_s)))
        .with("noticed_s", |it| seen(it, |of| of.noticed_s))
        .with("recovered_s", |it| seen(it, |of| of.recovered_s));
    table(dir, "faults.csv", trials, &faults, |trial| trial.faults.iter())
}

/// What clients saw of a fault; empty where it was not measured.
fn seen(fault: &FaultWindow, of: fn(&Impact) -> Option<f64>) -> String {
    fault.impact.as_ref().and_then(of).map_or(String::new(), float)
}

/// Writes the rows of all trials. Each one begins with the columns that name its trial.
fn table<'a, T, I: Iterator<Item = T>>(
    dir: &Path,
    name: &str,
    trials: &'a [Trial],
    columns: &Columns<T>,
    rows: impl Fn(&'a Trial) -> I,
) -> Result<(), ReportError> {
    let path = dir.join(name);
    let mut writer = csv::Writer::from_writer(Vec::new());
    let (cell, columns) = (cell_columns().0, &columns.0);
    let mut write = || -> Result<(), csv::Error> {
        let names = cell.iter().map(|it| &it.0).chain(columns.iter().map(|it| &it.0));
        writer.write_record(names)?;
        for trial in trials {
            let of_trial: Vec<String> = cell.iter().map(|(_, value)| value(trial)).collect();
            for row in rows(trial) {
                let values = columns.iter().map(|(_, value)| value(&row));
                writer.write_record(of_trial.iter().cloned().chain(values).map(as_text))?;
            }
        }
        Ok(())
    };
    write().map_err(|error| ReportError::io("encode", &path)(error.into()))?;
    let text = writer
        .into_inner()
        .map_err(|error| ReportError::io("encode", &path)(error.into_error()))?;
    files::write_whole(&path, &text)
}

fn cell_columns() -> Columns<Trial> {
    let labels = |it: &Trial| {
        let labels = it.cell.labels.iter().map(|(name, value)| format!("{name}={value}"));
        labels.collect::<Vec<_>>().join(";")
    };
    let mode = |it: &Trial| match it.cell.mode {
        Mode::Open { .. } => "open",
        Mode::Closed { .. } => "closed",
        Mode::Idle => "none",
    };
    let rate = |it: &Trial| match it.cell.mode {
        Mode::Open { rate } => rate.to_string(),
        _ => String::new(),
    };
    let outstanding = |it: &Trial| match it.cell.mode {
        Mode::Closed { outstanding } => outstanding.to_string(),
        _ => String::new(),
    };
    Columns::<Trial>::new()
        .with("trial", |it| it.id.clone())
        .with("workload", |it| it.cell.workload.clone())
        .with("n", |it| it.cell.n)
        .with("r", |it| it.cell.r)
        .with("w", |it| it.cell.w)
        .with("labels", labels)
        .with("mode", mode)
        .with("offered_per_s", rate)
        .with("outstanding", outstanding)
        .with("repeat", |it| it.cell.repeat)
}

/// A row of `trials.csv`: one kind of operation of one trial.
struct OperationRow<'a> {
    trial: &'a Trial,
    operation: &'a OperationResult,
    verdict: Verdict,
}

impl<'a> OperationRow<'a> {
    fn new(trial: &'a Trial, operation: &'a OperationResult, info: &RunInfo) -> Self {
        Self { trial, operation, verdict: targets::judge_in(trial, operation, info) }
    }

    fn missed(&self) -> String {
        match &self.verdict {
            Verdict::Missed(percentiles) => percentiles.join(" "),
            _ => String::new(),
        }
    }
}

fn operation_columns<'a>() -> Columns<OperationRow<'a>> {
    let mut columns = Columns::<OperationRow<'a>>::new()
        .with("seed", |it| it.trial.seed)
        .with("measured_s", |it| float(it.trial.measured_s))
        .with("achieved_per_s", |it| float(usage::achieved(it.trial)))
        .with("saturated", |it| it.trial.saturated)
        .with("operation", |it| it.operation.kind.clone())
        .with("operation_per_s", |it| {
            float(usage::per_second(it.operation.outcomes.acknowledged, it.trial))
        })
        .with("acknowledged", |it| it.operation.outcomes.acknowledged)
        .with("failed", |it| it.operation.outcomes.failed)
        .with("unknown", |it| it.operation.outcomes.unknown)
        .with("not_found", |it| it.operation.outcomes.not_found)
        .with("invalid", |it| it.operation.outcomes.invalid);
    columns = with_latencies(columns, "response", |operation| &operation.response);
    columns = with_latencies(columns, "service", |operation| &operation.service)
        .with("targets", |it| it.verdict.word())
        .with("targets_missed", |it| it.missed())
        .with("lag_p50_us", |it| float(at_percentile(&it.trial.schedule.lag, 50.0)))
        .with("lag_p99_us", |it| float(at_percentile(&it.trial.schedule.lag, 99.0)))
        .with("lag_max_us", |it| float(at_percentile(&it.trial.schedule.lag, 100.0)))
        .with("unsent", |it| it.trial.schedule.unsent)
        .with("server_cpu_us_per_operation", |it| {
            float(usage::server_cpu_per_operation_us(it.trial))
        })
        .with("server_cpu_s", |it| float(usage::server_cpu_s(it.trial)))
        .with("load_cpu_s", |it| float(usage::load_cpu_s(it.trial)))
        .with("server_memory_peak_mib", |it| float(usage::server_memory_mib(it.trial)));
    let shares = ["top_key", "top_1_percent", "top_10_percent", "top_20_percent"];
    for (index, name) in shares.into_iter().enumerate() {
        columns = columns.with(format!("share_{name}"), move |it| {
            it.trial.realised_skew.map_or(String::new(), |shares| format!("{:.6}", shares[index]))
        });
    }
    let machine = |of: fn(&MachineUse) -> f64| {
        move |it: &OperationRow<'a>| {
            it.trial.machine.as_ref().map_or(String::new(), |it| float(of(it)))
        }
    };
    columns
        .with("cut", |it| it.trial.cut)
        .with("disturbed", |it| it.trial.disturbances().join("; "))
        .with("others_cpu_share", machine(|it| it.others))
        .with("stolen_cpu_share", machine(|it| it.stolen))
        .with("waiting_share", machine(|it| it.waiting))
        .with("round_trip_us", machine(|it| it.round_trip_us.unwrap_or(f64::NAN)))
        .with("others_disk_mib_per_s", machine(|it| it.others_disk_mib_per_s))
}

/// Adds `response_p50_us` and so on.
fn with_latencies<'a>(
    mut columns: Columns<OperationRow<'a>>,
    clock: &str,
    of: fn(&OperationResult) -> &Latencies,
) -> Columns<OperationRow<'a>> {
    for (name, percentile) in [
        ("p50", 50.0),
        ("p90", 90.0),
        ("p95", 95.0),
        ("p99", 99.0),
        ("p99_9", 99.9),
        ("p99_99", 99.99),
        ("max", 100.0),
    ] {
        columns = columns.with(format!("{clock}_{name}_us"), move |it| {
            float(at_percentile(of(it.operation), percentile))
        });
    }
    columns.with(format!("{clock}_mean_us"), move |it| {
        let latencies = of(it.operation);
        if latencies.is_empty() {
            String::new()
        } else {
            float(quorate_checks::latencies::mean(latencies))
        }
    })
}

fn second_columns<'a>() -> Columns<&'a Interval> {
    Columns::<&'a Interval>::new()
        .with("second", |it| float(it.second))
        .with("length_s", |it| float(it.length_s))
        .with("operation", |it| it.kind.clone())
        .with("acknowledged", |it| it.acknowledged)
        .with("failed", |it| it.failed)
        .with("unknown", |it| it.unknown)
        .with("response_p50_us", |it| latency(it, it.response_p50_us))
        .with("response_p99_us", |it| latency(it, it.response_p99_us))
        .with("response_max_us", |it| latency(it, it.response_max_us))
        .with("service_p99_us", |it| latency(it, it.service_p99_us))
}

/// Without an acknowledgement there is no latency.
fn served(us: u64) -> Option<f64> {
    (us > 0).then_some(us as f64)
}

/// A second without an acknowledgement has no latency.
fn latency(second: &Interval, us: u64) -> String {
    if second.acknowledged == 0 { String::new() } else { us.to_string() }
}

fn host_columns<'a>() -> Columns<&'a hosts::HostUse> {
    let known = |value: Option<f64>| value.map_or(String::new(), float);
    Columns::<&'a hosts::HostUse>::new()
        .with("host", |it| it.host.clone())
        .with("hardware", |it| it.hardware.to_string())
        .with("hosted_nodes", |it| it.nodes.join(" "))
        .with("generates_load", |it| it.generates_load)
        .with("cpu_share", move |it| known(it.cpu_share))
        .with("others_cpu_share", move |it| known(it.others_cpu_share))
        .with("resident_peak_mib", move |it| known(it.resident_peak_mib))
        .with("disk_mib_per_s", move |it| known(it.disk_mib_per_s))
        .with("clock_offset_ms", |it| float(it.clock_offset_ms))
        .with("clock_uncertainty_ms", |it| float(it.clock_uncertainty_ms))
}

fn process_columns<'a>() -> Columns<&'a ProcessUse> {
    Columns::<&'a ProcessUse>::new()
        .with("process", |it| it.name.clone())
        .with("cpu_user_s", |it| float(it.cpu_user_s))
        .with("cpu_system_s", |it| float(it.cpu_system_s))
        .with("resident_peak_mib", |it| float(it.resident_peak_mib))
}

fn measure_columns<'a>() -> Columns<&'a Measure> {
    let digits = |value: Option<f64>| value.map_or(String::new(), |value| value.to_string());
    Columns::<&'a Measure>::new()
        .with("measure", |it| it.name.clone())
        .with("unit", |it| it.unit.clone())
        .with("value", |it| it.value)
        .with("samples", |it| it.samples)
        .with("p25", move |it| digits(it.spread.map(|spread| spread.p25)))
        .with("p75", move |it| digits(it.spread.map(|spread| spread.p75)))
        .with("expected", move |it| digits(it.expected.as_ref().map(|it| it.value)))
        .with("gap_to_expected", move |it| {
            let expected = it.expected.as_ref();
            digits(expected.and_then(|expected| gap(it.value, expected.value)))
        })
        .with("expected_source", |it| {
            it.expected.as_ref().map_or(String::new(), |expected| expected.source.clone())
        })
        .with("about", |it| it.about.clone())
}

/// Three digits after the point, without trailing zeros; empty when it is no number.
fn float(value: f64) -> String {
    if !value.is_finite() {
        return String::new();
    }
    // An empty sum is -0.
    let text = format!("{:.3}", value + 0.0);
    text.trim_end_matches('0').trim_end_matches('.').to_string()
}
