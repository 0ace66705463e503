//! Latency by percentile: how slow is one request in a hundred, in a thousand, in ten thousand?

use super::axis::Axis;
use super::figure::{Entry, Figure, MEDIANS, Sample};
use super::palette::Palette;
use super::panel::{DataPoint, Limit, Panel, Series, share_latency_axis};
use super::style::LineStyle;
use crate::files::file_name;
use crate::group::{self, Group, Lines};
use crate::reader::Run;
use crate::{number, verdict};

/// Percentiles with a tick on the axis and a marker on the lines.
pub(super) const MARKED: [f64; 5] = [50.0, 90.0, 99.0, 99.9, 99.99];

pub(super) const LATENCY: &str =
    "Latency of acknowledged requests from their scheduled start, on a log scale.";

/// One figure per workload and kind of operation, with a panel per offered load.
pub(super) fn figures(run: &Run) -> Vec<Figure> {
    let groups = group::groups(&run.trials);
    let lines = Lines::of(&run.trials);
    let mut figures = Vec::new();
    for workload in group::workloads(&groups) {
        let of_workload: Vec<&Group<'_>> =
            groups.iter().filter(|group| group.cell.workload == workload).collect();
        for kind in group::kinds(&of_workload) {
            figures.push(figure(run, &of_workload, &lines, workload, kind));
        }
    }
    figures
}

fn figure(
    run: &Run,
    groups: &[&Group<'_>],
    lines: &Lines<'_>,
    workload: &str,
    kind: &str,
) -> Figure {
    let modes = group::modes(groups);
    let limits = limits(run, kind);
    let columns = modes.len().clamp(1, 2);
    let styles = Palette::of(&run.trials).lines(lines.cells());
    let mut panels: Vec<Panel> = Vec::new();
    for (index, mode) in modes.iter().enumerate() {
        let shown: Vec<&&Group<'_>> = groups.iter().filter(|g| g.cell.mode == *mode).collect();
        let series = shown.iter().map(|group| line(group, styles[lines.index(group.cell)], kind));
        let heading = format!("{}{}", group::load_name(*mode), saturated(&shown));
        let x = Axis::percentiles("percentile");
        panels.push(Panel {
            limits: limits.clone(),
            empty: "no acknowledged operation".into(),
            show_y: index % columns == 0,
            ..Panel::new(heading, x, series.collect())
        });
    }
    share_latency_axis(&mut panels);
    let name = format!("latency-percentiles-{}-{}", file_name(workload), file_name(kind));
    let title = format!("{} latency by percentile, {workload}", capital(kind));
    let mut legend = legend(groups, lines, &styles, !limits.is_empty());
    let failed = crate::answer::Figure::FailedOf(kind.to_string());
    for ((index, _), (name, _)) in lines.used_by(groups).into_iter().zip(&mut legend) {
        let own = groups.iter().filter(|it| lines.index(it.cell) == index);
        let most = own.flat_map(|it| &it.trials).filter_map(|it| failed.of(it)).fold(0.0, f64::max);
        name.extend((most >= 0.001).then(|| format!(" (up to {} failed)", failed.show(most))));
    }
    let figure = Figure::new(&run.info, name, &title, panels);
    let notes = vec![LATENCY.into(), MEDIANS.into()];
    Figure { columns, panel_height: 170.0, notes, legend, ..figure }
}

/// `read_modify_write` as `Read-modify-write`.
pub(super) fn capital(kind: &str) -> String {
    super::sentence_case(&kind.replace('_', "-"))
}

/// The legend of a figure with a line per cell.
pub(super) fn legend(
    groups: &[&Group<'_>],
    lines: &Lines<'_>,
    styles: &[LineStyle],
    limits: bool,
) -> Vec<Entry> {
    let entry = |(index, name): (usize, String)| (name, Sample::Line(styles[index]));
    let mut entries: Vec<Entry> = lines.used_by(groups).into_iter().map(entry).collect();
    if limits {
        entries.push(("target".into(), Sample::Limit));
    }
    if groups.iter().any(|group| group.has_trouble()) {
        entries.push((trouble(groups.iter().copied()), Sample::Hollow));
    }
    entries
}

/// The words of the tables for the trials that fell behind their load, or failed.
fn trouble<'a>(groups: impl Iterator<Item = &'a Group<'a>>) -> String {
    let behind = groups.flat_map(|group| &group.trials);
    group::distinct(behind.filter_map(|trial| trial.trouble())).join(" or ").to_lowercase()
}

fn saturated(groups: &[&&Group<'_>]) -> String {
    let word = trouble(groups.iter().map(|it| **it));
    match groups.iter().filter(|group| group.has_trouble()).count() {
        0 => String::new(),
        count if count == groups.len() => format!(", {word}"),
        count => format!(", {count} of {} {word}", groups.len()),
    }
}

fn limits(run: &Run, kind: &str) -> Vec<Limit> {
    let limit = |target: &&crate::trial::Target| Limit {
        y: target.below_ms,
        x: Some(target.percentile),
        label: String::new(),
    };
    let targets = verdict::targets_of(&run.info.targets, kind);
    let shown = targets.iter().filter(|target| (50.0..=99.99).contains(&target.percentile));
    shown.map(limit).collect()
}

/// The response time of a cell at a percentile: the median of its repeats, and their spread. None
/// where nothing was acknowledged.
pub(super) fn latency(group: &Group<'_>, kind: &str, percentile: f64, x: f64) -> Option<DataPoint> {
    let us = group::each_at(&group.operations(kind), |it| &it.response, percentile);
    let ms: Vec<f64> = us.into_iter().map(|us| us / 1_000.0).filter(|ms| *ms > 0.0).collect();
    let spread = number::spread(&ms).filter(|_| ms.len() > 1);
    let (hollow, disturbed) = (group.has_trouble(), group.has_too_few_calm());
    Some(DataPoint {
        x_spread: None,
        x,
        y: number::median(&ms)?,
        spread,
        marker: true,
        hollow,
        disturbed,
    })
}

/// A line ends where no operation lies beyond: a higher percentile would repeat the maximum.
fn line(group: &Group<'_>, style: LineStyle, kind: &str) -> Series {
    let operations = group.operations(kind);
    let most = operations.iter().map(|operation| operation.response.len()).max().unwrap_or(0);
    let last = if most == 0 { 0.0 } else { 100.0 * (1.0 - 1.0 / most as f64) };
    let point = |percentile: f64| {
        let marker = MARKED.contains(&percentile);
        Some(DataPoint { marker, ..latency(group, kind, percentile, percentile)? })
    };
    let reached = percentiles().into_iter().filter(|p| *p == 50.0 || *p <= last + 1e-9);
    Series::new(style, reached.filter_map(point).collect(), 1.6)
}

/// Evenly spaced on the axis, with the marked ones among them exactly.
fn percentiles() -> Vec<f64> {
    const STEPS_PER_DECADE: i32 = 40;
    let mut all: Vec<f64> = (1..4 * STEPS_PER_DECADE)
        .map(|step| 100.0 * (1.0 - 10f64.powf(-f64::from(step) / f64::from(STEPS_PER_DECADE))))
        .filter(|percentile| *percentile > 50.0)
        .filter(|percentile| MARKED.iter().all(|marked| (marked - percentile).abs() > 1e-6))
        .chain(MARKED)
        .collect();
    all.sort_by(f64::total_cmp);
    all
}
