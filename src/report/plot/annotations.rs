//! What a chart takes from the rest of the report: targets, faults, Pareto fronts and the ledger.

use super::Description;
use super::chart::{Chart, Dimension, Mark, Reading};
use super::marks::Marker;
use super::panel::{Moment, Span};
use super::query::X;
use crate::collect::{distinct, grouped};
use crate::metric::{Metric, Unit};
use crate::record::{self, Cell, FaultWindow, is_kind};
use crate::tables::ledger;
use crate::tidy::{Column, Grain, Header, Table, cells};
use crate::verdict::Question;
use crate::verdict::tradeoff::Tradeoff;
use crate::words::sentence_case;

/// By so much a fault may begin or end off its time.
const JITTER_S: f64 = 0.1;

/// The targets and conditions on a metric, in the unit of its axis. A limit of 0 needs no line.
pub(super) fn targets(table: &Table<'_>, grain: Grain, metric: &Column) -> Vec<(f64, Option<f64>)> {
    let limits = table
        .sources
        .iter()
        .map(|it| &it.run.info)
        .flat_map(|info| [info.target_limits(), info.stated_limits(), info.expected_limits()]);
    distinct(limits.flatten().filter(|it| it.value > 0.0).filter_map(|limit| {
        let own = metric.metric.as_ref();
        let is_of_every_window = matches!(limit.metric.window(), Some(record::Span::Worst(_)))
            && matches!(grain, Grain::Seconds(_))
            && limit.metric.whole().name() == metric.header.name;
        let at = match (limit.metric.percentile(), own.map(Metric::percentile)) {
            _ if is_of_every_window => None,
            (Some((kind, percentile)), None) => {
                let name = &metric.header.name;
                let holds = grain == Grain::Tail && name != "all" && is_kind(name, kind);
                Some((holds && (50.0..=99.99).contains(&percentile)).then_some(percentile)?)
            }
            (Some((kind, percentile)), Some(Some((own, at))))
                if own != "all" && is_kind(own, kind) && at == percentile =>
            {
                None
            }
            _ if own == Some(&limit.metric) => None,
            _ => return None,
        };
        Some((limit.value * metric.header.scale(), at))
    }))
}

/// Shades the faults of a timeline, unless they are renamed to nothing. A single trial also shows
/// what followed them.
pub(super) fn faults(marker: &Marker<'_>, chart: &mut Chart) {
    let rows = marker.cells.iter().flat_map(|rows| marker.table.counted(rows));
    let (panel, mut lasting) = (|row: &usize| marker.names.of(&marker.query.panels, *row), vec![]);
    let mut unnamed = Vec::new();
    for rows in grouped(rows, panel) {
        let mut windows = Vec::new();
        for trial in marker.table.trials(&rows) {
            for fault in &trial.faults {
                let lasts = fault.from_s < JITTER_S && fault.to_s > trial.measured_s - JITTER_S;
                if lasts { &mut lasting } else { &mut windows }.push(fault);
            }
        }
        windows.sort_by(|a, b| a.from_s.total_cmp(&b.from_s));
        let moments = windows.iter().filter(|_| rows.len() == 1).flat_map(|it| moments(it));
        let mut shaded = Vec::new();
        for span in spans(&windows) {
            match marker.names.text(&span.label) {
                label if label.is_empty() => unnamed.push(span.label),
                label => shaded.push(Span { label, ..span }),
            }
        }
        chart.events.insert(panel(&rows[0]), (shaded, moments.collect()));
    }
    let unnamed = distinct(unnamed.into_iter()).join("; ");
    chart.notes.extend((!unnamed.is_empty()).then(|| format!("Not shaded: {unnamed}.")));
    let lasting = distinct(lasting.iter().map(|it| it.what.as_str())).join("; ");
    chart.notes.extend(
        (!lasting.is_empty())
            .then(|| format!("Faults that last the whole trial are not shaded: {lasting}.")),
    );
}

/// Joins the overlapping windows of one kind of fault, which are in the order of time. A fault that
/// begins as another ends stays apart.
fn spans(windows: &[&FaultWindow]) -> Vec<Span> {
    let mut joined = Vec::<(Span, Vec<&str>)>::new();
    for fault in windows {
        let overlaps = |(span, nodes): &&mut (Span, Vec<&str>)| {
            let follows = fault.from_s > (span.to - JITTER_S).max(span.from + JITTER_S)
                && !nodes.contains(&fault.node.as_str());
            span.label == fault.what && fault.from_s <= span.to && !follows
        };
        match joined.iter_mut().rfind(overlaps) {
            Some((span, nodes)) => {
                span.to = span.to.max(fault.to_s);
                nodes.push(&fault.node);
            }
            None => {
                let span = Span { from: fault.from_s, to: fault.to_s, label: fault.what.clone() };
                joined.push((span, vec![&fault.node]));
            }
        }
    }
    let named = joined.into_iter().map(|(span, nodes)| Span {
        label: format!("{} {}", span.label, distinct(nodes.into_iter()).join(", ")),
        ..span
    });
    named.collect()
}

/// When a fault was noticed, and when clients were served as fast as before.
fn moments(fault: &FaultWindow) -> Vec<Moment> {
    let Some(impact) = &fault.impact else { return Vec::new() };
    let told = [("detected", impact.noticed_s), ("recovered", impact.recovered_s)];
    let since_s = told.into_iter().filter_map(|(label, since_s)| Some((label, since_s?)));
    let moments = since_s.filter(|(_, since_s)| *since_s > 0.0);
    moments.map(|(label, since_s)| Moment { x: fault.from_s + since_s, label }).collect()
}

/// Keeps the settings that the verdict compares, and joins the Pareto-optimal ones. Unless the
/// description says otherwise, a series is a strategy and a panel is a load.
pub(super) fn fronts(marker: &Marker<'_>, description: &Description, chart: &mut Chart) {
    let Marker { table, query, names, .. } = marker;
    let X::Metric(Column { metric: Some(x), .. }) = &query.x else { return };
    let Some(y) = &query.y[0].metric else { return };
    let metrics = [x.clone(), y.clone()];
    let tradeoffs = Vec::from_iter(table.sources.iter().map(|it| {
        let asked = Tradeoff::asked(it.run).filter(|it| it.metrics == metrics);
        asked.unwrap_or_else(|| Tradeoff::of(&it.run.trials, metrics.clone(), |_| None))
    }));
    let is_usual =
        description.by.is_empty() && description.panels.is_empty() && tradeoffs.len() == 1;
    chart.marks.retain_mut(|mark| {
        let record = &table.records[mark.row];
        let is_own = |it: &&crate::verdict::tradeoff::Point| {
            Cell { repeat: record.trial.cell.repeat, ..it.cell.clone() } == record.trial.cell
        };
        for scenario in &tradeoffs[record.source].scenarios {
            for curve in &scenario.curves {
                let real = curve.real.iter().find(is_own);
                let Some(point) = real.or_else(|| curve.points.iter().find(is_own)) else {
                    continue;
                };
                mark.predicted = None;
                mark.is_real = real.is_some();
                if is_usual {
                    mark.panel = names.text(&sentence_case(&scenario.name));
                    (mark.series, mark.point) =
                        (names.text(&curve.strategy), point.variant.values());
                }
                mark.label = Some(mark.point.clone()).filter(|it| !it.is_empty());
                return true;
            }
        }
        false
    });
    if is_usual {
        chart.series = Vec::from_iter(
            tradeoffs[0].strategies().into_iter().map(|it| (it.into(), names.text(it))),
        );
        let labels = tradeoffs[0].curves().filter_map(|curve| {
            let settings =
                curve.points.iter().chain(&curve.real).flat_map(|it| &it.variant.settings);
            let settings = distinct(settings.map(|it| it.0.as_str())).join(", ");
            (!settings.is_empty()).then(|| match curve.strategy.as_str() {
                "" => settings,
                strategy => format!("{settings} of {}", names.text(strategy)),
            })
        });
        let labels = distinct(labels).join("; ");
        chart.labelled_by = Some(labels).filter(|it| !it.is_empty());
        chart.notes.extend(chart.labelled_by.iter().map(|it| format!("Labels of points: {it}.")));
    }
    let [right, upper] = metrics.each_ref().map(Metric::higher_is_better);
    chart.marks = pareto(std::mem::take(&mut chart.marks), right, upper);
    chart.notes.push(format!(
        "The {} {} is better. A line joins the Pareto-optimal settings of a series.",
        if upper { "upper" } else { "lower" },
        if right { "right" } else { "left" },
    ));
    let omitted = tradeoffs.iter().flat_map(|it| &it.omitted);
    chart.notes.extend(omitted.map(|cell| format!("Not shown: {cell}.")));
}

/// Orders each series from the best x to the worst, and takes dominated marks off its line.
fn pareto(marks: Vec<Mark>, right_is_better: bool, upper_is_better: bool) -> Vec<Mark> {
    let costs = |it: &Mark| {
        [(it.x, right_is_better), (it.y, upper_is_better)].map(|(at, is_gain)| {
            at.map_or(f64::INFINITY, |it| if is_gain { -it.value } else { it.value })
        })
    };
    let mut lines = grouped(marks, |it| (it.panel.clone(), it.series.clone()));
    for line in &mut lines {
        line.sort_by(|a, b| costs(a).partial_cmp(&costs(b)).unwrap_or(std::cmp::Ordering::Equal));
        let mut best = f64::INFINITY;
        for mark in line {
            mark.is_off_line = mark.is_real || costs(mark)[1] >= best;
            if !mark.is_off_line {
                best = costs(mark)[1];
            }
        }
    }
    lines.concat()
}

/// A mark for each fate of each cell's acknowledged writes.
pub(super) fn fates(marker: &Marker<'_>, chart: &mut Chart) {
    let sources = marker.table.sources.iter();
    let names = Vec::from_iter(sources.map(|it| cells::Names::of(&it.run.trials)));
    let mut bars = Vec::new();
    for rows in &marker.cells {
        let (group, blank) = (marker.table.group(rows), marker.blank(rows));
        for bar in ledger::bars(&[group], &names[marker.table.records[rows[0]].source]) {
            chart.marks.extend(bar.parts.iter().map(|part| Mark {
                series: marker.names.text(&part.fate.to_string()),
                point: format!("{}: {}", blank.point, bar.lost).trim_start_matches(": ").into(),
                y: Some(Reading::exact(part.width)),
                trials: rows.len(),
                hollow: None,
                is_disturbed: false,
                ..blank.clone()
            }));
            bars.push(bar);
        }
    }
    let header = Header::new("ledger", "acknowledged writes", Unit::Share);
    chart.y = vec![Dimension { header, targets: Vec::new() }];
    let mut meanings = Vec::new();
    for ledger::Entry { fate, .. } in ledger::legend(&bars) {
        let name = marker.names.text(&fate.to_string());
        meanings.push(format!("{name}: {}", fate.about()));
        chart.colours.insert(name.clone(), ledger::colour(fate));
        chart.series.push((fate.to_string(), name));
    }
    chart.notes.push(ledger::finding(&bars));
    chart.notes.push(format!("From left to right, {}.", meanings.join("; ")));
}
