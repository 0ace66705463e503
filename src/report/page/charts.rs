//! Small charts, one beside the other: a column for each choice, a row for each kind of operation.

mod cost;
mod visibility;

use super::scale::{Scale, Tick, round};
use super::tables::{Column, Columns};
use crate::group::{deciding, distinct};
use crate::number;
use crate::plot::timeline::lost_later;
use crate::trial::{Mode, Trial};
use crate::verdict::{at, targets_of};
use serde::Serialize;

const HEIGHT: f64 = 130.0;
/// What the label of a rate needs, in per cent of the width of all panels.
const LABEL_WIDTH: f64 = 4.5;
/// The rare ones need as much room as the many: each step is a tenth of the requests before it.
const PERCENTILES: [f64; 4] = [50.0, 90.0, 99.0, 99.9];

#[derive(Serialize)]
pub struct Chart {
    title: String,
    /// How to read it, in a sentence or two.
    lead: String,
    rows: Vec<Row>,
    x: Vec<Tick>,
}

#[derive(Serialize)]
struct Row {
    label: String,
    unit: &'static str,
    height: f64,
    y: Vec<Tick>,
    panels: Vec<Panel>,
}

#[derive(Default, Serialize)]
struct Panel {
    /// The best choice, to compare with: a broad line beneath.
    reference: Vec<String>,
    lines: Vec<String>,
    /// Lines of disturbed trials.
    faint: Vec<String>,
    dots: Vec<Dot>,
    /// Upper ends of what is allowed.
    limits: Vec<f64>,
    bands: Vec<Band>,
}

impl Panel {
    /// With a line for each trial.
    fn of(trials: &[&Trial], line: impl Fn(&Trial) -> String) -> Panel {
        let [lines, faint] = [true, false].map(|is_calm| {
            let trials = trials.iter().filter(|trial| is_faint(trial) != is_calm);
            trials.map(|trial| line(trial)).collect()
        });
        Panel { lines, faint, ..Panel::default() }
    }
}

fn is_faint(trial: &Trial) -> bool {
    trial.cut || !trial.disturbed.is_empty()
}

#[derive(Serialize)]
struct Dot {
    x: f64,
    y: f64,
    text: String,
    is_missed: bool,
    /// Of a disturbed trial.
    is_faint: bool,
}

#[derive(Serialize)]
struct Band {
    x: f64,
    width: f64,
    text: String,
}

/// Only those that have something to say about this run.
pub fn charts(columns: &Columns<'_>) -> Vec<Chart> {
    let mut charts = Vec::new();
    charts.extend(columns.workloads.iter().filter_map(|workload| cost::chart(columns, workload)));
    for workload in &columns.workloads {
        charts.extend(by_rate(columns, workload).or_else(|| by_percentile(columns, workload)));
        charts.extend(visibility::chart(columns, workload));
        charts.extend(by_time(columns, workload));
    }
    let has_faint = |it: &Panel| !it.faint.is_empty() || it.dots.iter().any(|dot| dot.is_faint);
    for chart in &mut charts {
        if chart.rows.iter().flat_map(|row| &row.panels).any(has_faint) {
            chart.lead += " Faint: disturbed trials, and those cut short. Medians are of these \
                           where there is no other.";
        }
    }
    charts.retain(|chart| !chart.rows.is_empty());
    charts
}

/// A step that `path` of SVG understands, from points; a gap where one is no number.
fn path(points: &[(f64, f64)]) -> String {
    let mut text = String::new();
    let mut pen = 'M';
    for (x, y) in points {
        if y.is_finite() {
            // A line of no length shows a point that stays alone.
            let dot = if pen == 'M' { "h0" } else { "" };
            text.push_str(&format!("{pen}{} {}{dot}", round(*x), round(*y)));
            pen = 'L';
        } else {
            pen = 'M';
        }
    }
    text
}

fn latency_row(kind: &str, scale: &Scale, panels: Vec<Panel>) -> Row {
    let (label, y) = (kind.replace('_', " "), scale.ticks());
    Row { label, unit: "ms", height: HEIGHT, y, panels }
}

/// So many places side by side, in per cent of the width.
fn places(count: usize) -> Vec<f64> {
    (0..count).map(|place| round((place as f64 + 0.5) / count as f64 * 100.0)).collect()
}

fn latency(trial: &Trial, kind: &str, percentile: f64) -> f64 {
    let operation = trial.operations.iter().find(|all| all.kind == kind);
    operation.map_or(f64::NAN, |all| at(&all.response, percentile) / 1_000.0)
}

fn middle(trials: &[&Trial], of: impl Fn(&Trial) -> f64) -> f64 {
    let values: Vec<f64> = trials.iter().map(|trial| of(trial)).collect();
    number::median(&values).unwrap_or(f64::NAN)
}

/// The limits of a kind at a percentile, in milliseconds.
fn limits(columns: &Columns<'_>, kind: &str, percentile: f64) -> Vec<f64> {
    let targets = targets_of(&columns.run.info.targets, kind);
    targets.iter().filter(|it| it.percentile == percentile).map(|it| it.below_ms).collect()
}

fn title(columns: &Columns<'_>, text: &str, workload: &str) -> String {
    let title = match columns.workloads.len() {
        1 => text.to_string(),
        _ => format!("{text}: {workload}"),
    };
    title + columns.world(workload)
}

fn rate(trial: &&Trial) -> Option<f64> {
    match trial.cell.mode {
        Mode::Open { rate } => Some(rate),
        _ => None,
    }
}

/// The offered rates in ascending order, if there are several.
fn rates(columns: &Columns<'_>, workload: &str) -> Option<Vec<f64>> {
    let mut rates = distinct(columns.trials(workload).iter().filter_map(rate));
    rates.sort_by(f64::total_cmp);
    (rates.len() > 1).then_some(rates)
}

/// Of ascending rates, in per cent of the width: equal ratios are equally far apart.
fn log_places(rates: &[f64]) -> Vec<f64> {
    let (low, high) = number::spread(rates).unwrap_or((1.0, 10.0));
    rates.iter().map(|rate| round(8.0 + 84.0 * (rate / low).ln() / (high / low).ln())).collect()
}

/// The lowest rate, the highest one, and those between that have room in one of so many panels.
fn rate_ticks(x: &[f64], rates: &[f64], panels: usize) -> Vec<Tick> {
    let (room, end) = (LABEL_WIDTH * panels as f64, x.last().copied().unwrap_or_default());
    let mut ticks: Vec<Tick> = Vec::new();
    for (place, (at, rate)) in x.iter().zip(rates).enumerate() {
        let has_room = ticks.last().is_none_or(|last| (at - last.at).min(end - at) >= room);
        if has_room || place + 1 == x.len() {
            ticks.push(Tick { at: *at, text: short(*rate) });
        }
    }
    ticks
}

fn by_rate(columns: &Columns<'_>, workload: &str) -> Option<Chart> {
    let rates = rates(columns, workload)?;
    let x = log_places(&rates);

    let line = |column: &Column<'_>, kind: &str, percentile: f64, scale: &Scale| {
        let y = |wanted: &f64| {
            let trials = column.of(workload).into_iter().filter(|it| rate(it) == Some(*wanted));
            let trials = deciding(&trials.collect::<Vec<_>>());
            scale.y(middle(&trials, |it| latency(it, kind, percentile)))
        };
        let points = x.iter().copied().zip(rates.iter().map(y));
        path(&points.filter(|(_, y)| y.is_finite()).collect::<Vec<_>>())
    };
    let row = |kind: &String| {
        let all = columns.trials(workload);
        let values = all.iter().flat_map(|it| [50.0, 99.0].map(|p| latency(it, kind, p)));
        let scale = Scale::log(values, HEIGHT);
        let both = |column: &Column<'_>| -> Vec<String> {
            [99.0, 50.0].map(|percentile| line(column, kind, percentile, &scale)).into()
        };
        let panel = |column: &Column<'_>| {
            let place =
                |trial| Some((trial, rates.iter().position(|it| rate(&trial) == Some(*it))?));
            let dots =
                column.of(workload).into_iter().filter_map(place).flat_map(|(trial, place)| {
                    [50.0, 99.0]
                        .map(|percentile| dot(columns, trial, kind, percentile, x[place], &scale))
                });
            let reference = columns.reference(column).map(both).unwrap_or_default();
            let limits = limits(columns, kind, 99.0).into_iter().filter(|ms| scale.has(*ms));
            Panel {
                reference,
                lines: both(column),
                dots: dots.filter(|dot| dot.y.is_finite()).collect(),
                limits: limits.map(|ms| scale.y(ms)).collect(),
                ..Panel::default()
            }
        };
        latency_row(kind, &scale, columns.shown.iter().map(panel).collect())
    };
    Some(Chart {
        title: title(columns, "Latency against offered rate", workload),
        lead: format!(
            "Operations a second to the right, response time upward, both on log scales. A dot \
             is a trial, a line joins the medians: the p99 above, the p50 below.{}{}",
            match columns.run.info.targets.iter().any(|target| target.percentile == 99.0) {
                true => " Dashed, where trials come near it: what the p99 must stay below.",
                false => "",
            },
            columns.legend()
        ),
        rows: columns.kinds(workload).iter().map(row).collect(),
        x: rate_ticks(&x, &rates, columns.shown.len()),
    })
}

fn dot(
    columns: &Columns<'_>,
    trial: &Trial,
    kind: &str,
    percentile: f64,
    x: f64,
    scale: &Scale,
) -> Dot {
    let ms = latency(trial, kind, percentile);
    let disturbed = if trial.disturbed.is_empty() { "" } else { ", disturbed" };
    Dot {
        x,
        y: scale.y(ms),
        text: format!(
            "trial {}: p{percentile} {} ms{disturbed}",
            trial.id,
            number::ms(ms * 1_000.0)
        ),
        is_missed: limits(columns, kind, percentile).iter().any(|limit| ms >= *limit),
        is_faint: is_faint(trial),
    }
}

/// `8k`, `12.5k`: short enough for a phone.
fn short(rate: f64) -> String {
    if rate < 1_000.0 { number::count(rate) } else { format!("{}k", number::count(rate / 1_000.0)) }
}

fn by_percentile<'a>(columns: &Columns<'a>, workload: &str) -> Option<Chart> {
    let (busiest, load) = columns.busiest(workload)?;
    let x = places(PERCENTILES.len());
    let points = |of: &dyn Fn(f64) -> f64, scale: &Scale| {
        let y = PERCENTILES.map(|percentile| scale.y(of(percentile)));
        path(&x.iter().copied().zip(y).collect::<Vec<_>>())
    };
    let row = |kind: &String| {
        let at_load = |column: &Column<'a>| -> Vec<&'a Trial> {
            column.of(workload).into_iter().filter(|it| it.cell.mode == busiest).collect()
        };
        let all: Vec<&Trial> = columns.shown.iter().flat_map(at_load).collect();
        let values = all.iter().flat_map(|it| PERCENTILES.map(|p| latency(it, kind, p)));
        let scale = Scale::log(values, HEIGHT);
        let panel = |column: &Column<'a>| {
            let trials = at_load(column);
            let medians = |of: &Column<'a>| {
                let calm = deciding(&at_load(of));
                vec![points(&|p| middle(&calm, |it| latency(it, kind, p)), &scale)]
            };
            let one = |trial: &Trial| points(&|p| latency(trial, kind, p), &scale);
            let dots = x.iter().zip(PERCENTILES).flat_map(|(x, percentile)| {
                trials
                    .iter()
                    .map(|it| dot(columns, it, kind, percentile, *x, &scale))
                    .collect::<Vec<_>>()
            });
            Panel {
                reference: columns.reference(column).map(medians).unwrap_or_default(),
                dots: dots.filter(|dot| dot.is_missed).collect(),
                ..Panel::of(&trials, one)
            }
        };
        latency_row(kind, &scale, columns.shown.iter().map(panel).collect())
    };
    let tick = |(at, it): (&f64, f64)| Tick { at: *at, text: number::percentile(it) };
    Some(Chart {
        title: title(columns, "The slow requests", workload),
        lead: format!(
            "Response time of acknowledged requests by percentile, {load}. \
             To the right are the rare, slow ones. Each thin \
             line is a trial: where they part, chance decides.{}",
            columns.legend()
        ),
        rows: columns.kinds(workload).iter().map(row).collect(),
        x: x.iter().zip(PERCENTILES).map(tick).collect(),
    })
}

/// By failed operations, and among equals by the p99. Of two in the middle, the worse one.
fn median_trial<'a>(trials: &[&'a Trial]) -> Option<&'a Trial> {
    let mut trials = deciding(trials);
    trials.sort_by_cached_key(|trial| {
        let all = trial.operations.iter();
        let failed: u64 = all.clone().map(|it| it.outcomes.failed + it.outcomes.unknown).sum();
        (failed, all.map(|it| it.response.value_at_quantile(0.99)).max())
    });
    trials.get(trials.len() / 2).copied()
}

/// The median trial of each choice at the busiest load, second by second, if it had faults.
fn by_time<'a>(columns: &Columns<'a>, workload: &str) -> Option<Chart> {
    let (mode, load) = columns.busiest(workload)?;
    let median = |column: &Column<'a>| -> Option<&'a Trial> {
        let mut trials = column.of(workload);
        trials.retain(|trial| trial.cell.mode == mode && !trial.faults.is_empty());
        median_trial(&trials)
    };
    let trials: Vec<Option<&Trial>> = columns.shown.iter().map(median).collect();
    let length_s = trials.iter().flatten().map(|trial| trial.measured_s).reduce(f64::max);
    // A single second makes no line.
    let length_s = length_s.filter(|length_s| *length_s > 1.0)?;
    let x = |second: f64| round(second / length_s * 100.0);
    let seconds = |trial: &Trial, of: &dyn Fn(&crate::trial::Interval) -> f64| {
        let all = trial.series.iter().filter(|second| second.kind == "all");
        all.map(|interval| (x(interval.middle_s()), of(interval))).collect::<Vec<_>>()
    };
    type Of = fn(&crate::trial::Interval) -> f64;
    let row = |label: &str, unit: &'static str, of: Of, is_log: bool| {
        let all = trials.iter().flatten().flat_map(|trial| seconds(trial, &of));
        let values: Vec<f64> = all.map(|(_, value)| value).collect();
        let scale = match is_log {
            true => Scale::log(values.into_iter(), 90.0),
            false => Scale::linear(values.into_iter(), 90.0),
        };
        let panel = |trial: &Option<&Trial>| {
            let Some(trial) = trial else { return Panel::default() };
            let points = seconds(trial, &of).into_iter().map(|(x, value)| (x, scale.y(value)));
            let points: Vec<(f64, f64)> = points.collect();
            let band = |fault: &crate::trial::FaultWindow| Band {
                x: x(fault.from_s),
                width: x(fault.to_s.min(length_s) - fault.from_s),
                text: format!("{} {}", fault.what, fault.node),
            };
            Panel {
                bands: trial.faults.iter().map(band).collect(),
                ..Panel::of(&[trial], |_| path(&points))
            }
        };
        let panels = trials.iter().map(panel).collect();
        Row { label: label.to_string(), unit, height: 90.0, y: scale.ticks(), panels }
    };
    let later = lost_later(&trials.iter().flatten().copied().collect::<Vec<_>>());
    let later = later.unwrap_or_default();
    let p99: Of = |it| match it.acknowledged {
        0 => f64::NAN,
        _ => it.response_p99_us as f64 / 1_000.0,
    };
    Some(Chart {
        title: title(columns, "What users saw while a fault lasted", workload),
        lead: format!(
            "The median trial {load}, by failed operations and then by p99. Seconds to the \
             right; shaded: the fault. Operations count when they end, and failed ones include the \
             unknown. The p99 is of those served. A line that ends is a second without one. \
             {later}"
        ),
        rows: vec![
            row("served", "1/s", |it| it.per_s(it.acknowledged), false),
            row("failed", "1/s", |it| it.per_s(it.failed + it.unknown), false),
            row("p99", "ms", p99, true),
        ],
        x: [0.0, 0.5, 1.0]
            .map(|part| Tick {
                at: part * 100.0,
                text: format!("{} s", number::count(part * length_s)),
            })
            .into(),
    })
}
