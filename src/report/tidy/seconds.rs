//! A row for each interval of a trial, all of one width.
//!
//! A trial records tenths of a second near a fault. Their counts add up, but their percentiles do
//! not, so those come from the histograms of whole seconds. A run without these has none there.

use super::grain::{includes, of_kind, sum};
use super::{Header, Row, Source};
use crate::error::ReportError;
use crate::metric::{Metric, Unit};
use crate::number;
use crate::record::{ALL, Interval, Latencies, Mode, Trial, at_percentile, is_kind_name};
use crate::store::hlog::Lines;
use crate::store::{files, intervals};
use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;

/// Also the setting that has its mean over the trial.
pub(crate) const OFFERED: &str = "offered_per_s";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Statistic {
    Offered,
    Attempts,
    Rate,
    FailedRate,
    FailedShare,
    Max,
    Mean,
    Percentile(f64),
}

/// Reads `rate`, `read.rate` or `all.p99` as a kind of operation and a statistic.
fn parse(name: &str) -> Option<(&str, Statistic)> {
    let (kind, rest) = name.split_once('.').filter(|it| is_kind_name(it.0)).unwrap_or((ALL, name));
    let statistic = match rest {
        OFFERED if name == OFFERED => Statistic::Offered,
        "attempts_per_s" if name == rest => Statistic::Attempts,
        "rate" => Statistic::Rate,
        "failed_rate" => Statistic::FailedRate,
        "failed" => Statistic::FailedShare,
        "max" => Statistic::Max,
        "mean" => Statistic::Mean,
        _ => {
            let percentile = rest.strip_prefix('p')?.parse().ok();
            Statistic::Percentile(percentile.filter(|it| (0.0..=100.0).contains(it))?)
        }
    };
    Some((kind, statistic))
}

/// Reads `group_web_rate` as the tag `web:`, or `group_web_read_p99_ms` as `web:read`.
fn parse_of_group(name: &str) -> Option<(String, Statistic)> {
    let name = name.strip_prefix("group_").filter(|_| Metric::find(name).is_some())?;
    if let Some(group) = name.strip_suffix("_rate") {
        return Some((format!("{group}:"), Statistic::Rate));
    }
    let (rest, digits) = name.strip_suffix("_ms")?.rsplit_once("_p")?;
    let ((group, kind), (whole, fraction)) = (rest.rsplit_once('_')?, digits.split_at_checked(2)?);
    let percentile = format!("{whole}.{fraction}").parse().ok()?;
    Some((format!("{group}:{kind}"), Statistic::Percentile(percentile)))
}

pub(super) fn percentile(name: &str) -> Option<f64> {
    let statistic = parse(name).map(|it| it.1).or_else(|| Some(parse_of_group(name)?.1))?;
    if let Statistic::Percentile(it) = statistic { Some(it) } else { None }
}

pub(super) fn names(kind: &str) -> Vec<String> {
    let prefix = if kind == ALL { String::new() } else { format!("{kind}.") };
    let counts = ["rate", "failed_rate", "failed"].map(|it| format!("{prefix}{it}"));
    let offered = (kind == ALL).then(|| OFFERED.to_string());
    let latencies = ["p50", "p99", "max"].map(|it| format!("{kind}.{it}"));
    counts.into_iter().chain(latencies).chain(offered).collect()
}

pub(super) fn header(name: &str) -> Option<Header> {
    if let Some(metric) = parse_of_group(name).and_then(|_| Metric::find(name)) {
        return Some(Header::new(name, &metric.title(), metric.unit().clone()));
    }
    let (kind, statistic) = parse(name)?;
    let (what, unit) = match statistic {
        Statistic::Offered => ("offered rate".into(), Unit::OperationsPerSecond),
        Statistic::Attempts => ("attempts".into(), Unit::OperationsPerSecond),
        Statistic::Rate if kind == ALL => ("total throughput".into(), Unit::OperationsPerSecond),
        Statistic::Rate => ("throughput".into(), Unit::OperationsPerSecond),
        Statistic::FailedRate => ("failures".into(), Unit::OperationsPerSecond),
        Statistic::FailedShare => ("failed".into(), Unit::Share),
        Statistic::Max => ("max latency".into(), Unit::Milliseconds),
        Statistic::Mean => ("mean latency".into(), Unit::Milliseconds),
        Statistic::Percentile(it) => (number::percentile(it), Unit::Milliseconds),
    };
    Some(Header::new(name, &of_kind(kind, &what), unit))
}

pub(super) fn rows(
    Source { dir, run, .. }: &Source<'_>,
    trial: &Trial,
    width_s: u32,
    metrics: &[&str],
) -> Result<Vec<Row>, ReportError> {
    let (width, mut bins) = (u64::from(width_s), BTreeMap::<u64, Vec<&Interval>>::new());
    for interval in trial.series.iter().filter(|it| it.second < trial.measured_s) {
        bins.entry(interval.second as u64 / width * width).or_default().push(interval);
    }
    let folder = dir.join(files::TRIALS).join(&trial.id);
    let log = Lines::read(&folder.join(intervals::FILES[0]))?;
    let of_groups = folder.join(files::BY_GROUP_INTERVALS);
    let of_groups = of_groups.is_file().then(|| Lines::read(&of_groups)).transpose()?;
    // Releases before 0.4.0 recorded only the mean of a load that changes.
    let has_offer = !run.info.shaped || run.trials.iter().any(|it| !it.offered_per_s.is_empty());
    let metrics = Vec::from_iter(metrics.iter().map(|it| (parse_of_group(it), parse(it))));
    let mut rows = Vec::new();
    for (start, parts) in bins {
        let length_s = (trial.measured_s - start as f64).min(width as f64);
        let (mut decoded, mut values, mut samples) = (None, Vec::new(), Vec::new());
        for (of_group, of_kind) in &metrics {
            if let Some((tag, statistic)) = of_group {
                let lines =
                    of_groups.as_ref().map(|it| it.decode(start..start + width)).transpose()?;
                let all =
                    sum(lines.iter().flatten().filter(|it| it.0.starts_with(tag)).map(|it| &it.1));
                samples.push(all.len());
                values.push(lines.and_then(|_| statistic.of(&all, length_s)).into());
            }
            let Some((kind, statistic)) = *of_kind else { continue };
            let value = match recorded(&parts, length_s, kind, statistic) {
                _ if statistic == Statistic::Offered && !has_offer => f64::NAN,
                _ if statistic == Statistic::Offered => offered(trial, start..start + width),
                _ if statistic == Statistic::Attempts => {
                    mean(&trial.attempts_per_s, start..start + width)
                }
                Some(value) => value,
                None => {
                    if decoded.is_none() {
                        decoded = Some(log.decode(start..start + width)?);
                    }
                    let own = decoded.iter().flatten().filter(|it| includes(kind, &it.0));
                    statistic.of(&sum(own.map(|it| &it.1)), length_s).unwrap_or(f64::NAN)
                }
            };
            samples.push(own(&parts, kind).iter().map(|it| it.acknowledged).sum());
            values.push(Some(value).into());
        }
        let (key, is_partial) = (start.to_string(), length_s < 0.99 * width as f64);
        rows.push(Row { key, at: start as f64, values, samples, predicted: None, is_partial });
    }
    Ok(rows)
}

impl Statistic {
    /// Of the operations that were acknowledged within so many seconds.
    fn of(self, all: &Latencies, length_s: f64) -> Option<f64> {
        match self {
            Statistic::Rate => Some(all.len() as f64 / length_s),
            _ if all.is_empty() => None,
            Statistic::Percentile(it) => Some(at_percentile(all, it) / 1e3),
            Statistic::Max => Some(all.max() as f64 / 1e3),
            _ => Some(quorate_checks::latencies::mean(all) / 1e3),
        }
    }
}

/// Of a rate that was recorded for each second. NaN if it was not.
fn mean(rates: &[f64], seconds: Range<u64>) -> f64 {
    let own = Vec::from_iter(seconds.map_while(|it| rates.get(it as usize).copied()));
    own.iter().sum::<f64>() / own.len() as f64
}

/// NaN without a schedule.
fn offered(trial: &Trial, seconds: Range<u64>) -> f64 {
    match trial.cell.mode {
        Mode::Open { rate } if trial.offered_per_s.is_empty() => rate,
        _ => mean(&trial.offered_per_s, seconds),
    }
}

/// Whether a node has this column by second: its rate, or a latency of all its requests.
pub(crate) fn is_of_nodes(name: &str) -> bool {
    use Statistic::{Max, Mean, Percentile, Rate};
    matches!(parse(name), Some((ALL, Rate | Max | Mean | Percentile(_))))
}

/// For each node, the rows of the requests that it coordinated. Empty if they were not recorded.
pub(crate) fn rows_by_node(
    dir: &Path,
    trial: &Trial,
    width_s: u32,
    metrics: &[&str],
) -> Result<Vec<(String, Row)>, ReportError> {
    let path = dir.join(files::TRIALS).join(&trial.id).join(files::BY_NODE_INTERVALS);
    let (log, width, mut rows) = (Lines::read(&path)?, u64::from(width_s), Vec::new());
    let end = if path.is_file() { trial.measured_s.ceil() as u64 } else { 0 };
    for start in (0..end).step_by(width as usize) {
        let length_s = (trial.measured_s - start as f64).min(width as f64);
        let decoded = log.decode(start..start + width)?;
        for node in trial.by_node.keys() {
            let all = sum(decoded.iter().filter(|it| it.0 == *node).map(|it| &it.1));
            let value = |name: &&str| parse(name)?.1.of(&all, length_s);
            let row = Row {
                key: start.to_string(),
                at: start as f64,
                values: metrics.iter().map(|it| value(it).into()).collect(),
                samples: vec![all.len(); metrics.len()],
                predicted: None,
                is_partial: length_s < 0.99 * width as f64,
            };
            rows.push((node.clone(), row));
        }
    }
    Ok(rows)
}

fn own<'a>(parts: &[&'a Interval], kind: &str) -> Vec<&'a Interval> {
    let mut own = Vec::from_iter(parts.iter().copied().filter(|it| it.kind == kind));
    if own.is_empty() {
        own.extend(parts.iter().filter(|it| includes(kind, &it.kind)));
    }
    own
}

/// The value from the trial's own series; NaN if there is none. None: it takes the histograms.
fn recorded(parts: &[&Interval], length_s: f64, kind: &str, statistic: Statistic) -> Option<f64> {
    let own = own(parts, kind);
    let served = own.iter().map(|it| it.acknowledged).sum::<u64>() as f64;
    let failed = own.iter().map(|it| it.failed + it.unknown).sum::<u64>() as f64;
    Some(match (statistic, &own[..]) {
        (_, []) => f64::NAN,
        (Statistic::Rate, _) => served / length_s,
        (Statistic::FailedRate, _) => failed / length_s,
        (Statistic::FailedShare, _) => failed / (served + failed),
        _ if served == 0.0 => f64::NAN,
        (Statistic::Max, _) => own.iter().map(|it| it.response_max_us).max()? as f64 / 1e3,
        (Statistic::Percentile(50.0), [one]) => one.response_p50_us as f64 / 1e3,
        (Statistic::Percentile(99.0), [one]) => one.response_p99_us as f64 / 1e3,
        _ => return None,
    })
}
