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

/// Trials in one figure; more go on in further figures.
const COLUMNS: usize = 3;

/// One figure per workload and line (R, W, labels): its trials side by side, throughput above
/// latency. Only those during which something was done to a node.
pub(super) fn figures(run: &Run) -> Vec<Figure> {
    let lines = Lines::of(&run.trials);
    let groups = group::groups(&run.trials);
    let mut figures = Vec::new();
    for workload in group::workloads(&groups) {
        for (index, line) in lines.names().into_iter().enumerate() {
            let trials: Vec<&Trial> = run
                .trials
                .iter()
                .filter(|trial| trial.cell.workload == workload)
                .filter(|trial| lines.index(&trial.cell) == index && !trial.series.is_empty())
                .filter(|trial| !trial.faults.is_empty())
                .collect();
            for (part, shown) in trials.chunks(COLUMNS).enumerate() {
                let title = format!("Over time · workload {workload}, {line}");
                let mut name = format!("timeline-{}-{}", file_name(workload), short(&line));
                if part > 0 {
                    name.push_str(&format!("-part-{}", part + 1));
                }
                figures.push((part, figure(run, name, &title, shown)));
            }
        }
    }
    // If there are too many, further repeats go first.
    figures.sort_by_key(|(part, _)| *part);
    figures.into_iter().map(|(_, figure)| figure).collect()
}

/// `R=1 W=3 lww` as `r1-w3-lww`.
fn short(line: &str) -> String {
    file_name(&line.to_lowercase().replace('=', "").replace(' ', "-"))
}

fn figure(run: &Run, name: String, title: &str, trials: &[&Trial]) -> Figure {
    let kinds = group::kinds_of(trials);
    let mut panels: Vec<Panel> = trials.iter().map(|trial| rate_panel(trial, &kinds)).collect();
    share_y(&mut panels, |values| {
        let highest = values.iter().copied().fold(0.0, f64::max);
        Axis::linear("operations/s", highest * 1.12, 4)
    });
    let mut latencies: Vec<Panel> =
        trials.iter().map(|trial| latency_panel(trial, &kinds)).collect();
    share_latency_axis(&mut latencies);
    panels.append(&mut latencies);
    let columns = trials.len();
    for (index, panel) in panels.iter_mut().enumerate() {
        panel.show_y = index % columns == 0;
    }
    let legend = legend(&kinds, trials);
    let uneven = "Intervals are shorter where a fault begins or ends, so lines vary more.";
    let notes = [uneven.to_string()].into_iter().chain(lost_later(trials)).collect();
    Figure {
        columns,
        panel_height: 190.0,
        legend,
        notes,
        ..Figure::new(&run.info, name, title, panels)
    }
}

/// Operations that were still waiting at the end are in no interval. Their count is a lower bound,
/// since the intervals also have failures of what the warm-up has asked.
pub(crate) fn lost_later(trials: &[&Trial]) -> Option<String> {
    let count = |trial: &&Trial| {
        let all = trial.operations.iter().map(|it| it.outcomes.failed + it.outcomes.unknown);
        let drawn = trial.operations.iter().flat_map(|it| intervals(trial, &it.kind));
        all.sum::<u64>().saturating_sub(drawn.map(|it| it.failed + it.unknown).sum())
    };
    let each: Vec<String> = trials.iter().map(|it| number::grouped(count(it) as f64)).collect();
    let is_known = trials.iter().any(|it| count(it) > 0);
    let each =
        if is_known { format!(" (at least {}, in order)", each.join("; ")) } else { String::new() };
    let mut all = trials.iter().flat_map(|it| &it.operations);
    all.any(|it| it.outcomes.failed + it.outcomes.unknown > 0)
        .then(|| format!("Not drawn: any operation that failed or timed out after the end{each}."))
}

fn legend(kinds: &[String], trials: &[&Trial]) -> Vec<Entry> {
    let mut entries = Vec::new();
    for (index, kind) in kinds.iter().enumerate() {
        let name = capital(kind);
        entries.push((format!("{name}: rate (above) and p99"), Sample::Plain(thick(index), THICK)));
        entries.push((format!("{name}: p50"), Sample::Plain(thin(index), THIN)));
    }
    if trials.iter().any(|trial| trial.series.iter().any(|it| it.failed + it.unknown > 0)) {
        let label = "failed and unknown, when they end".to_string();
        entries.push((label, Sample::Plain(lost(), THICK)));
    }
    if trials.iter().any(|trial| !trial.faults.is_empty()) {
        entries.push(("fault".into(), Sample::Fault));
    }
    entries
}

const THICK: f64 = 2.0;
const THIN: f64 = 1.3;

/// Throughput and p99: solid, told apart by colour.
fn thick(index: usize) -> LineStyle {
    LineStyle { dash: None, ..style::line(index) }
}

/// The median: the same colour, dotted and thinner.
fn thin(index: usize) -> LineStyle {
    LineStyle { dash: Some((3.0, 2.5)), ..style::line(index) }
}

/// Operations that were not acknowledged.
fn lost() -> LineStyle {
    LineStyle { colour: style::LOST, dash: Some((7.0, 4.0)), ..style::line(0) }
}

fn rate_panel(trial: &Trial, kinds: &[String]) -> Panel {
    let mut series: Vec<Series> = Vec::new();
    for (index, kind) in kinds.iter().enumerate() {
        let points = intervals(trial, kind).map(|it| point(it, it.per_s(it.acknowledged)));
        series.push(Series::new(thick(index), points.collect(), THICK));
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
        repeat => format!(" · repeat {repeat}"),
    };
    let trouble = trial.trouble().map(|word| format!(" · {word}")).unwrap_or_default();
    let disturbed = if trial.disturbed.is_empty() { "" } else { " · DISTURBED" };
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
    let told = [("noticed", impact.noticed_s), ("fast again", impact.recovered_s)];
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
            series.push(Series::new(thick(index), p99, THICK));
            series.push(Series::new(thin(index), p50, THIN));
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
