//! Latency against offered rate: at which rate do queues form? And what does each rate cost?

use super::axis::Axis;
use super::figure::{Figure, MEDIANS};
use super::palette::Palette;
use super::panel::{DataPoint, Limit, Panel, Series, share_latency_axis, share_y};
use super::percentiles::{LATENCY, capital, latency, legend};
use super::style::LineStyle;
use crate::files::file_name;
use crate::group::{self, Group, Lines};
use crate::reader::Run;
use crate::trial::Mode;
use crate::{answer, number, verdict};

const PERCENTILES: [f64; 2] = [50.0, 99.0];
/// Between neighbouring lines at one rate, as a part of the highest rate: some two pixels, so that
/// their bars stand side by side.
const DODGE: f64 = 0.007;

/// One figure per workload: a row per kind of operation, p50 left and p99 right. It needs at least
/// two offered rates; a closed loop has none.
pub(super) fn figures(run: &Run) -> Vec<Figure> {
    let groups = group::groups(&run.trials);
    let lines = Lines::of(&run.trials);
    let (mut figures, mut all) = (Vec::new(), Vec::new());
    for workload in group::workloads(&groups) {
        let open: Vec<&Group<'_>> = groups
            .iter()
            .filter(|group| group.cell.workload == workload && rate(group).is_some())
            .collect();
        if group::modes(&open).len() > 1 {
            figures.push(figure(run, &open, &lines, workload));
            all.extend(open);
        }
    }
    let goal = run.info.answer.clone().unwrap_or_default().goal();
    let is_asked = goal.is_ok_and(|goal| goal.figure == answer::Figure::Cpu);
    if is_asked && all.iter().any(|group| cpu(group).is_some()) {
        figures.insert(0, costs(run, &all, &lines));
    }
    figures
}

fn cpu(group: &Group<'_>) -> Option<DataPoint> {
    let us: Vec<f64> = group.trials.iter().filter_map(|it| answer::Figure::Cpu.of(it)).collect();
    let spread = number::spread(&us).filter(|_| us.len() > 1);
    let (hollow, disturbed) = (group.has_trouble(), group.has_too_few_calm());
    let (x, y) = (rate(group)?, number::median(&us)?);
    Some(DataPoint { x_spread: None, x, y, spread, marker: true, hollow, disturbed })
}

/// What the experiment asks for: the processor time, with a panel for each workload.
fn costs(run: &Run, groups: &[&Group<'_>], lines: &Lines<'_>) -> Figure {
    let styles = Palette::of(&run.trials).lines(lines.cells());
    let panel = |workload: &str| {
        let mut groups = groups.to_vec();
        groups.retain(|group| group.cell.workload == workload);
        panel(format!("Workload {workload}"), &groups, lines, &styles, cpu)
    };
    let workloads = group::distinct(groups.iter().map(|group| group.cell.workload.as_str()));
    let mut panels: Vec<Panel> = workloads.into_iter().map(panel).collect();
    let most = |values: &[f64]| values.iter().copied().fold(0.0, f64::max);
    share_y(&mut panels, |us| Axis::linear("node CPU per operation (µs)", most(us), 5));
    let (columns, legend) = (panels.len().min(2), legend(groups, lines, &styles, false));
    let figure = Figure::new(&run.info, "cpu-by-rate".into(), "CPU time by offered rate", panels);
    Figure { columns, notes: vec![MEDIANS.into()], legend, ..figure }
}

/// A line for each choice, through the point of each of its rates.
fn panel(
    heading: String,
    groups: &[&Group<'_>],
    lines: &Lines<'_>,
    styles: &[LineStyle],
    point: impl Fn(&Group<'_>) -> Option<DataPoint>,
) -> Panel {
    let highest = groups.iter().filter_map(|group| rate(group)).fold(0.0, f64::max);
    let x = Axis::linear_to("offered rate (ops/s)", highest * 1.06, 5);
    let used = lines.used_by(groups);
    let series = used.iter().enumerate().map(|(place, (index, _))| {
        let of_line = groups.iter().filter(|group| lines.index(group.cell) == *index);
        let mut points: Vec<DataPoint> = of_line.filter_map(|group| point(group)).collect();
        points.sort_by(|a, b| a.x.total_cmp(&b.x));
        points.iter_mut().for_each(|point| point.x += dodge(place, used.len()) * highest);
        Series::new(styles[*index], points, 1.6)
    });
    Panel::new(heading, x, series.collect())
}

fn rate(group: &Group<'_>) -> Option<f64> {
    match group.cell.mode {
        Mode::Open { rate } => Some(rate),
        Mode::Closed { .. } | Mode::Idle => None,
    }
}

fn figure(run: &Run, groups: &[&Group<'_>], lines: &Lines<'_>, workload: &str) -> Figure {
    let styles = Palette::of(&run.trials).lines(lines.cells());
    let kinds = group::kinds(groups);
    let mut panels = Vec::new();
    for (row, kind) in kinds.iter().enumerate() {
        for percentile in PERCENTILES {
            let point = |group: &Group<'_>| latency(group, kind, percentile, rate(group)?);
            let heading = format!("{} {}", capital(kind), number::percentile(percentile));
            let mut panel = Panel {
                limits: limits(run, kind, percentile),
                empty: "no acknowledged operation".into(),
                show_x: row + 1 == kinds.len(),
                ..panel(heading, groups, lines, &styles, point)
            };
            share_latency_axis(std::slice::from_mut(&mut panel));
            if percentile != PERCENTILES[0] {
                panel.y.name.clear();
            }
            panels.push(panel);
        }
    }
    let legend =
        legend(groups, lines, &styles, panels.iter().any(|panel| !panel.limits.is_empty()));
    let name = format!("latency-by-rate-{}", file_name(workload));
    let title = format!("Latency by offered rate, {workload}");
    let figure = Figure::new(&run.info, name, &title, panels);
    Figure {
        columns: PERCENTILES.len(),
        panel_height: 120.0,
        notes: vec![LATENCY.into(), MEDIANS.into()],
        legend,
        ..figure
    }
}

/// How far to the right of its rate a line's points stand, as a part of the highest rate.
fn dodge(place: usize, lines: usize) -> f64 {
    (place as f64 - (lines as f64 - 1.0) / 2.0) * DODGE
}

fn limits(run: &Run, kind: &str, percentile: f64) -> Vec<Limit> {
    let line = |name: &str, ms: f64| Limit { y: ms, x: None, label: format!("{name} {ms} ms") };
    let asked = |condition: answer::Condition| {
        let answer::Condition::Limit(limit) = condition else { return None };
        let answer::Figure::Latency { kind: of, percentile: at } = &limit.figure else {
            return None;
        };
        (verdict::is_kind(kind, of) && *at == percentile).then(|| line("limit", limit.value))
    };
    let conditions =
        run.info.answer.iter().flat_map(|it| it.conditions.parse().unwrap_or_default());
    let targets = verdict::targets_of(&run.info.targets, kind);
    let targets = targets.iter().filter(|target| target.percentile == percentile);
    let mut all: Vec<Limit> = targets.map(|target| line("target", target.below_ms)).collect();
    all.extend(conditions.filter_map(asked));
    all.dedup_by(|a, b| a.y == b.y);
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_stand_side_by_side_around_their_rate() {
        assert_eq!(dodge(0, 1), 0.0);
        let five: Vec<f64> = (0..5).map(|place| dodge(place, 5)).collect();
        assert!(five.windows(2).all(|pair| pair[0] < pair[1]), "{five:?}");
        assert!(five.iter().sum::<f64>().abs() < 1e-12, "{five:?}");
        // Even sixteen lines keep to their own rate where four are a quarter apart.
        assert!(dodge(15, 16) < 0.25 / 4.0);
    }
}
