//! The title and the caption of a chart: what its numbers are, and what they leave out.

use super::chart::Chart;
use super::marks::{Marker, is_drawn, unfinished};
use super::query::X;
use super::{Kind, Whiskers};
use crate::collect::{distinct, grouped};
use crate::metric::{Metric, Unit};
use crate::number;
use crate::record::{BACKEND_LABEL, RunInfo, SIMULATION, Span, Trial};
use crate::tidy::{Column, Grain, Table};
use crate::words::sentence_case;

const BY_COORDINATOR: &str = "An acknowledged request counts for the node that coordinated it.";

pub(super) fn write(marker: &Marker<'_>, filters: &[String], chart: &mut Chart) {
    chart.is_simulated = marker.cells.iter().all(|rows| is_simulated(marker.table, rows[0]));
    let span = marker.span().map(Span::words);
    let is_said =
        |it: &String| span.is_some() && marker.query.window.iter().any(|of| of.text == it);
    let named = filters.iter().filter(|it| !is_said(it)).chain(&span);
    let named = String::from_iter(named.map(|it| format!(", {it}")));
    chart.title = chart.titled(&(sentence_case(&title(marker, chart)) + &named));
    let filters = filters.join(", ");
    let mut notes = vec![statistics(marker, chart)];
    let rows = Vec::from_iter(marker.cells.iter().flat_map(|it| marker.table.counted(it)));
    let trials = marker.table.trials(&rows);
    notes.extend((!filters.is_empty()).then(|| format!("Filter: {filters}.")));
    let found = "Each cell is shown at the highest rate that its search sustained.";
    notes.extend(marker.query.has_found_rates.then(|| found.into()));
    chart.warnings = caveats(marker, chart, &rows);
    notes.extend(chart.warnings.clone());
    match marker.query.grain {
        Grain::Trial => notes.extend(marker.query.y.iter().flat_map(|it| of_metric(marker, it))),
        Grain::Seconds(width) => {
            notes.push(format!("Intervals are {width} s wide. Operations count when they end."));
            let has_gap = chart.marks.iter().any(|it| it.y.is_none());
            notes.extend(has_gap.then(|| "A gap has no recorded value.".into()));
            notes.extend(failed_later(&trials));
            notes.extend(marker.query.by_node.then(|| BY_COORDINATOR.into()));
        }
        Grain::Cdf | Grain::Tail => {
            notes.push("Latency of acknowledged requests from their scheduled start.".into());
            notes.extend(failures(marker, chart));
        }
        Grain::Node | Grain::NodeRank => {
            notes.push(BY_COORDINATOR.into());
            let is_relative = chart.y.iter().any(|it| it.header.name == "relative_load");
            notes.extend(
                is_relative.then(|| "A relative load of 1 is the mean of the nodes.".into()),
            );
        }
        Grain::Visibility => {
            notes.push("Time counts from the acknowledgement.".into());
            let model = "The prediction applies the model of probabilistically bounded staleness \
                         (PBS) to the message delays.";
            notes.extend(chart.marks.iter().any(|it| it.predicted.is_some()).then(|| model.into()));
        }
    }
    if let (X::Metric(_), Kind::Line, [along]) =
        (&marker.query.x, chart.kind, &marker.query.along[..])
    {
        notes.push(format!("The {} grows along each line.", along.header().title));
    }
    if let Some(run) = marker.table.settings.get("run").filter(|_| marker.table.sources.len() > 1) {
        let names = distinct(rows.iter().filter_map(|row| Some(run.at(*row)?.text.as_str())));
        notes.push(format!("Runs: {}.", names.join(", ")));
        let settings = marker.table.settings.between_runs(&rows);
        let settings = Vec::from_iter(settings.iter().map(|it| it.name.as_str())).join(", ");
        notes.extend((!settings.is_empty()).then(|| format!("They differ in {settings}.")));
    }
    chart.notes.splice(0..0, distinct(notes.into_iter()));
}

fn is_simulated(table: &Table<'_>, row: usize) -> bool {
    let record = &table.records[row];
    let own = record.trial.cell.labels.get(BACKEND_LABEL);
    own.map_or_else(|| table.sources[record.source].is_simulated(), |it| it == SIMULATION)
}

/// What a reader must know before trusting the figure. `rows` are the trials that count.
fn caveats(marker: &Marker<'_>, chart: &Chart, rows: &[usize]) -> Vec<String> {
    let (table, mut all) = (marker.table, Vec::new());
    for rows in grouped(rows.iter().copied(), |row| table.records[*row].source) {
        let info = table.info(rows[0]);
        let name = table.settings.get("run").and_then(|it| it.at(rows[0]));
        all.extend(
            name.filter(|_| info.interrupted)
                .map(|it| format!("The run {} was interrupted, so trials are missing.", it.text)),
        );
        all.extend(info.skipped.keys().map(|it| format!("Not measured: {it}.")));
        let broken = info.strategies.iter().filter(|it| it.is_broken);
        all.extend(broken.map(|it| format!("Ruled out as broken: {}.", it.strategy)));
    }
    let records = || rows.iter().map(|row| &table.records[*row]);
    for (what, count) in [
        ("Disturbed by a busy machine", records().filter(|it| it.was_disturbed).count()),
        ("Cut short", records().filter(|it| it.was_cut).count()),
    ] {
        all.extend((count > 0).then(|| format!("{what}: {count} of {} trials shown.", rows.len())));
    }
    let drawn = || chart.marks.iter().filter(|it| it.y.is_some());
    if let count @ 1.. = drawn().filter(|it| it.exceeds_sample).count() {
        all.push(format!(
            "For {count} of {} values there are too few operations, so the percentile is the \
             maximum.",
            drawn().count()
        ));
    }
    all
}

fn title(marker: &Marker<'_>, chart: &Chart) -> String {
    let is_latency = |it: &Column| {
        it.header.unit == Unit::Milliseconds
            && it.metric.as_ref().is_none_or(|it| it.percentile().is_some())
    };
    let subjects = chart.y.iter().zip(&marker.query.y).map(|(it, metric)| {
        if chart.y.len() > 1 && is_latency(metric) { "latency" } else { &it.header.title }
    });
    let y = match distinct(subjects)[..] {
        [one] => one.to_string(),
        [one, other] => format!("{one} and {other}"),
        _ => format!("{}: results", marker.table.sources[0].run.info.experiment.replace('_', " ")),
    };
    let x = &chart.x.header.title;
    match (chart.kind, &marker.query.x) {
        (Kind::Ledger, _) => "outcome of acknowledged writes".into(),
        (Kind::Cdf, _) => format!("distribution of {y}"),
        (Kind::Timeline, _) if marker.query.by_node => format!("{y} of each node"),
        (Kind::Timeline, _) => format!("{y} over time"),
        (_, X::Cells) => y,
        _ if matches!(marker.query.grain, Grain::Node | Grain::NodeRank) => format!("{y} per node"),
        (_, X::Metric(_)) => format!("{y} against {x}"),
        _ => format!("{y} by {x}"),
    }
}

fn statistics(marker: &Marker<'_>, chart: &Chart) -> String {
    let drawn = || chart.marks.iter().filter(|it| it.y.is_some());
    let count = match number::spread(&Vec::from_iter(drawn().map(|it| it.trials as f64))) {
        None | Some((_, 1.0)) => return "Each value is from 1 trial.".into(),
        Some((low, high)) if low == high => format!("{low} trials"),
        Some((low, high)) => format!("{low} to {high} trials"),
    };
    if chart.kind == Kind::Ledger {
        return format!("Each bar has the writes of {count}.");
    }
    if marker.query.y.iter().all(|it| it.metric == Some(Metric::capacity())) {
        return format!("Each marker rests on {count}.");
    }
    let x = if let X::Metric(x) = &marker.query.x { Some(x) } else { None };
    let figures = marker.query.y.iter().chain(x).filter_map(|it| it.metric.as_ref());
    let means =
        Vec::from_iter(figures.filter(|it| it.is_averaged()).map(Metric::title)).join(" and ");
    let means = if means.is_empty() { means } else { format!(" (means for {means})") };
    let shape = if chart.is_dense() { "bands" } else { "whiskers" };
    let spread = match marker.whiskers {
        Whiskers::Range => format!("; {shape} span the lowest and the highest trial"),
        Whiskers::Ci => format!("; {shape} are 95 % confidence intervals"),
        Whiskers::None => String::new(),
    };
    format!("Values are medians of {count}{means}{spread}.")
}

/// The sources of a metric's predictions, and the cells in which it is not drawn.
fn of_metric(marker: &Marker<'_>, metric: &Column) -> Vec<String> {
    let cells = Vec::from_iter(marker.cells.iter().map(|rows| marker.table.trials(rows)));
    let sources =
        distinct(cells.iter().flatten().filter_map(|it| Some(&metric.predicted(it)?.source)));
    let sources = sources.into_iter().filter(|_| marker.query.kind != Kind::Tradeoff);
    let cause = |cell: &Vec<&Trial>| {
        let found = metric.metric.as_ref()?.estimate(cell)?;
        let effect = match found.is_lower_bound {
            _ if !is_drawn(&found) || marker.query.kind == Kind::Tradeoff => "Not drawn",
            true => "Only a lower bound",
            false => "No upper end of the range",
        };
        Some(format!("{effect} because of {}", unfinished(metric, cell)?))
    };
    let causes = grouped(cells.iter().filter_map(cause), String::clone);
    let causes =
        causes.iter().map(|it| format!("{}: {} of {} cells.", it[0], it.len(), cells.len()));
    let bracketed = metric
        .metric
        .iter()
        .filter(|of| cells.iter().any(|it| of.estimate(it).is_some_and(|it| it.bounds.is_some())));
    let bracketed = bracketed.map(|it| match *it == Metric::capacity() {
        true => "The whisker of a capacity reaches the lowest rate that was missed.".to_string(),
        false => format!(
            "Only bounds of {} were measured: whiskers include them, from the worse one.",
            it.title()
        ),
    });
    sources.map(|it| format!("Prediction: {it}.")).chain(causes).chain(bracketed).collect()
}

/// A distribution has only acknowledged requests, so the legend says how many it lacks.
fn failures(marker: &Marker<'_>, chart: &mut Chart) -> Option<String> {
    let mut most = std::collections::BTreeMap::<String, f64>::new();
    let cells =
        std::collections::HashMap::<_, _>::from_iter(marker.cells.iter().map(|it| (it[0], it)));
    for curve in chart.marks.chunk_by(|a, b| (a.row, a.metric) == (b.row, b.metric)) {
        let kind = marker.query.y[curve[0].metric].header.name.as_str();
        let failed = |trial: &Trial| match kind {
            _ if !marker.query.window.is_empty() => Some(marker.failed_within(trial, kind)),
            "all" => Metric::failed().value(trial),
            kind => Metric::failed_of(kind).value(trial),
        };
        let trials = marker.table.trials(&marker.table.counted(cells[&curve[0].row]));
        let share = most.entry(curve[0].series.clone()).or_default();
        *share = trials.iter().filter_map(|it| failed(it)).fold(*share, f64::max);
    }
    most.retain(|_, share| *share >= 0.001);
    let names = chart.marks.iter_mut().map(|it| &mut it.series);
    for name in names.chain(chart.series.iter_mut().map(|it| &mut it.1)) {
        if let Some(share) = most.get(name) {
            *name =
                format!("{name} (up to {} failed)", Metric::failed().show(*share)).trim().into();
        }
    }
    (!most.is_empty()).then(|| "Failed requests are not in the curves.".into())
}

/// Operations that were still waiting at the end are in no interval. Their count is a lower bound,
/// since the intervals also include failed requests of the warm-up.
fn failed_later(trials: &[&Trial]) -> Option<String> {
    let later = |trial: &&Trial| {
        let kinds = trial.operations.iter().map(|all| {
            let drawn = trial.series.iter().filter(|it| it.kind == all.kind);
            let drawn = drawn.map(|it| it.failed + it.unknown).sum();
            (all.outcomes.failed + all.outcomes.unknown).saturating_sub(drawn)
        });
        kinds.sum::<u64>()
    };
    let most = number::grouped(trials.iter().map(later).max().filter(|it| *it > 0)? as f64);
    Some(format!("Failures after the end (at least {most}) are not shown."))
}

/// Where the numbers come from, in one line.
pub(super) fn provenance(info: &RunInfo) -> String {
    let p = &info.provenance;
    let state = if info.interrupted { " (interrupted)" } else { "" };
    format!(
        "Experiment {}{state}; quorate {} commit {}{}; {}, {} cores, {:.1} GiB; backend {}; \
         fsync {}; seed {}; {}.",
        info.experiment,
        p.version,
        p.commit,
        info.strategy_crate().map(|it| format!("; {it}")).unwrap_or_default(),
        p.cpu,
        p.cores,
        p.memory_gib,
        info.backend,
        p.durability,
        p.seed,
        p.started_utc
    )
}
