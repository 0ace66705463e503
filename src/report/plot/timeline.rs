//! Throughput and latency over time, with the faults shaded: what did users see meanwhile?

use super::axis::Axis;
use super::figure::{Entry, Figure, Sample};
use super::panel::{DataPoint, Moment, Panel, Series, Span, share_latency_axis, share_y};
use super::percentiles::capital;
use super::style::{self, LineStyle};
use crate::files::file_name;
use crate::group::{self, Lines};
use crate::number;
use crate::reader::Run;
use crate::trial::{FaultWindow, Interval, Trial};

/// A figure for each trial with a fault, throughput above latency. The page shows one for each
/// workload and choice: the median trial at the highest load.
pub(super) fn figures(run: &Run) -> Vec<Figure> {
    let lines = Lines::of(&run.trials);
    let groups = group::groups(&run.trials);
    let mut figures = Vec::new();
    for workload in group::workloads(&groups) {
        for (index, line) in lines.names().into_iter().enumerate() {
            let mut trials: Vec<&Trial> = run
                .trials
                .iter()
                .filter(|trial| trial.cell.workload == workload)
                .filter(|trial| lines.index(&trial.cell) == index && !trial.series.is_empty())
                .filter(|trial| run.info.shaped || !trial.faults.is_empty())
                .collect();
            let Some(median) = median_trial(&trials) else { continue };
            trials.sort_by_key(|trial| trial.id != median.id);
            for (part, trial) in trials.into_iter().enumerate() {
                let title = format!("Timeline of {line}, {workload}");
                let name = format!("timeline-{}-{}", file_name(workload), short(&line));
                let mut figure = figure(run, name, &title, trial);
                if part == 0 {
                    figure.notes.push("This is the median trial by failures, then by p99.".into());
                } else {
                    figure.name.push_str(&format!("-part-{}", part + 1));
                    figure.on_page = false;
                }
                figures.push((part, figure));
            }
        }
    }
    // If there are too many, further repeats go first.
    figures.sort_by_key(|(part, _)| *part);
    figures.into_iter().map(|(_, figure)| figure).collect()
}

/// At the last load, by failed operations and then by p99. Of two in the middle, the worse one.
fn median_trial<'a>(trials: &[&'a Trial]) -> Option<&'a Trial> {
    let mode = trials.last()?.cell.mode;
    let at_load: Vec<&Trial> = trials.iter().copied().filter(|it| it.cell.mode == mode).collect();
    let mut trials = group::deciding(&at_load);
    trials.sort_by_cached_key(|trial| {
        let p99 = trial.operations.iter().map(|it| it.response.value_at_quantile(0.99)).max();
        (failed(trial), p99)
    });
    trials.get(trials.len() / 2).copied()
}

fn failed(trial: &Trial) -> u64 {
    trial.operations.iter().map(|it| it.outcomes.failed + it.outcomes.unknown).sum()
}

/// `R=1 W=3 lww` as `r1-w3-lww`.
fn short(line: &str) -> String {
    file_name(&line.to_lowercase().replace('=', "").replace(' ', "-"))
}

fn figure(run: &Run, name: String, title: &str, trial: &Trial) -> Figure {
    let kinds = group::kinds_of(&[trial]);
    let mut panels = vec![rate_panel(trial, &kinds), latency_panel(trial, &kinds)];
    share_y(&mut panels[..1], |values| {
        let highest = values.iter().copied().fold(0.0, f64::max);
        Axis::linear("operations/s", highest * 1.2, 5)
    });
    share_latency_axis(&mut panels[1..]);
    let how = format!(
        "Trial {}. Operations count when they end. Intervals are shorter, and therefore noisier, \
         near the start and end of a fault.",
        trial.id
    );
    let notes = [how].into_iter().chain(failed_later(trial)).collect();
    let figure = Figure::new(&run.info, name, title, panels);
    Figure { panel_height: 115.0, legend: legend(&kinds, trial), notes, ..figure }
}

/// Operations that were still waiting at the end are in no interval. Their count is a lower bound,
/// since the intervals also include failed requests of the warm-up.
fn failed_later(trial: &Trial) -> Option<String> {
    let drawn = trial.operations.iter().flat_map(|it| intervals(trial, &it.kind));
    let count = match failed(trial).saturating_sub(drawn.map(|it| it.failed + it.unknown).sum()) {
        0 => String::new(),
        count => format!(" (at least {})", number::grouped(count as f64)),
    };
    (failed(trial) > 0).then(|| format!("Failures after the end{count} are not shown."))
}

fn legend(kinds: &[String], trial: &Trial) -> Vec<Entry> {
    let mut entries = Vec::new();
    for (index, kind) in kinds.iter().enumerate() {
        let (name, style) = (capital(kind), style::line(index));
        entries.push((format!("{name} rate and p99"), Sample::Plain(style, THICK)));
        entries.push((format!("{name} p50"), Sample::Plain(style, THIN)));
    }
    if trial.series.iter().any(|it| it.failed + it.unknown > 0) {
        entries.push(("failed or unknown".into(), Sample::Plain(lost(), THICK)));
    }
    entries.extend(trial.faults.first().map(|_| ("fault".into(), Sample::Fault)));
    entries
}

const THICK: f64 = 1.9;
const THIN: f64 = 0.8;

/// Operations that were not acknowledged.
fn lost() -> LineStyle {
    LineStyle { colour: style::LOST, dash: style::DOTS, ..style::line(0) }
}

fn rate_panel(trial: &Trial, kinds: &[String]) -> Panel {
    let mut series: Vec<Series> = Vec::new();
    for (index, kind) in kinds.iter().enumerate() {
        let points = intervals(trial, kind).map(|it| point(it, it.per_s(it.acknowledged)));
        series.push(Series::new(style::line(index), points.collect(), THICK));
    }
    let lost_in = |it: &Interval| it.per_s(it.failed + it.unknown);
    let all = trial.series.iter().filter(|it| kinds.contains(&it.kind));
    let mut points: Vec<DataPoint> = Vec::new();
    for interval in all {
        let next = point(interval, lost_in(interval));
        match points.last_mut().filter(|last| last.x == next.x) {
            Some(last) => last.y += next.y,
            None => points.push(next),
        }
    }
    if points.iter().any(|point| point.y > 0.0) {
        series.push(Series::new(lost(), points, THICK));
    }
    let repeat = match trial.cell.repeat {
        0 | 1 => String::new(),
        repeat => format!(", repeat {repeat}"),
    };
    let trouble =
        trial.trouble().map(|word| format!(", {}", word.to_lowercase())).unwrap_or_default();
    let disturbed = if trial.is_disturbed() { ", disturbed" } else { "" };
    let load = group::load_name(trial.cell.mode);
    let mut panel = panel(trial, format!("{load}{repeat}{trouble}{disturbed}"), series);
    for (span, fault) in panel.spans.iter_mut().zip(&trial.faults) {
        // Of names at the same place only the first is drawn.
        let is_alike =
            |it: &&FaultWindow| it.what == fault.what && (it.from_s - fault.from_s).abs() < 0.1;
        let nodes: Vec<&str> = trial.faults.iter().filter(is_alike).map(|it| &*it.node).collect();
        span.label = format!("{} {}", fault.what, nodes.join(", "));
    }
    panel.spans.dedup_by(|a, b| a.label == b.label && (a.to - b.to).abs() < 0.1);
    panel.moments = trial.faults.iter().flat_map(moments).collect();
    Panel { show_x: false, ..panel }
}

/// When a fault was noticed, and when clients were served as fast as before.
fn moments(fault: &FaultWindow) -> Vec<Moment> {
    let Some(impact) = &fault.impact else { return Vec::new() };
    let told = [("detected", impact.noticed_s), ("recovered", impact.recovered_s)];
    let since_s = told.into_iter().filter_map(|(label, since_s)| Some((label, since_s?)));
    let moments = since_s.filter(|(_, since_s)| *since_s > 0.0);
    moments.map(|(label, since_s)| Moment { x: fault.from_s + since_s, label }).collect()
}

fn latency_panel(trial: &Trial, kinds: &[String]) -> Panel {
    let mut series: Vec<Series> = Vec::new();
    for (index, kind) in kinds.iter().enumerate() {
        // A second without an acknowledged operation has no latency, and the line has a gap.
        let all: Vec<&Interval> = intervals(trial, kind).collect();
        let at = |interval: &Interval, us: u64| point(interval, us.max(1) as f64 / 1_000.0);
        for part in all.split(|second| second.acknowledged == 0).filter(|part| !part.is_empty()) {
            // A single point makes no line.
            let marked = |point| DataPoint { marker: part.len() == 1, ..point };
            let p99 =
                part.iter().map(|second| marked(at(second, second.response_p99_us))).collect();
            let p50 = part.iter().map(|second| at(second, second.response_p50_us)).collect();
            series.push(Series::new(style::line(index), p99, THICK));
            series.push(Series::new(style::line(index), p50, THIN));
        }
    }
    let mut panel = panel(trial, String::new(), series);
    panel.spans.dedup_by(|a, b| (a.from - b.from).abs() < 0.1 && (a.to - b.to).abs() < 0.1);
    panel
}

fn intervals<'a>(trial: &'a Trial, kind: &'a str) -> impl Iterator<Item = &'a Interval> {
    let of_kind = move |second: &&Interval| second.kind == kind && is_whole(trial, second);
    trial.series.iter().filter(of_kind)
}

/// Answers that came after the measured phase fill a fraction of a second, which would look like a
/// collapse of the rate.
fn is_whole(trial: &Trial, second: &Interval) -> bool {
    second.end_s() <= trial.measured_s.ceil() + 1e-6
}

/// The value of an interval stands in its middle.
fn point(interval: &Interval, y: f64) -> DataPoint {
    DataPoint::at(interval.middle_s(), y)
}

fn panel(trial: &Trial, heading: String, series: Vec<Series>) -> Panel {
    let spans = trial.faults.iter().map(|fault| Span {
        from: fault.from_s,
        to: fault.to_s,
        label: String::new(),
    });
    let whole = trial.series.iter().filter(|second| is_whole(trial, second));
    let seconds = whole.map(Interval::end_s);
    // Ends with the trial: empty seconds up to a round number would look like an outage.
    let x = Axis::linear_to("time (s)", seconds.fold(trial.measured_s, f64::max), 6);
    let empty = "nothing was measured".to_string();
    Panel { spans: spans.collect(), empty, ..Panel::new(heading, x, series) }
}
