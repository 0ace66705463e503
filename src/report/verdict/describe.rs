//! Sentences that say what was measured, and rank nothing.

use crate::collect::distinct;
use crate::metric::{self, Metric};
use crate::number;
use crate::record::Trial;
use crate::tidy::backends::pairs;
use crate::tidy::cells::{Group, groups};
use crate::tidy::choices::Grid;
use crate::words::{first_few, list};

/// The result of a run without an objective: the range of what `measure` asks for, and of the
/// main metrics.
pub(super) fn run(trials: &[Trial]) -> String {
    let (table, metrics) = (Grid::whole(trials), main_metrics(trials));
    let asked = metric::headlines(trials);
    let range = |metric: &Metric| {
        let cells = table.choices.iter().flat_map(|it| &it.at);
        let values = Vec::from_iter(cells.filter_map(|it| Some(metric.estimate(it)?.value)));
        if trials.iter().any(|it| metric.is_censored(it)) {
            return Some(format!("{} unfinished", metric.title()));
        }
        let (low, high) =
            number::spread(&values).filter(|it| it.1 > 0.0 || asked.contains(metric))?;
        let said = match metric.seldom(&values, &Vec::from_iter(trials)) {
            Some(seldom) => metric.with_value(&seldom, ""),
            None => metric.with_value(&metric.span((low, high)), &metric.suffix(high)),
        };
        let may_hide = trials.iter().any(|it| metric.may_hide(it));
        Some(if may_hide { said + " (more may be hidden)" } else { said })
    };
    let ranges = list(asked.iter().chain(&metrics).filter_map(range));
    let [only] = &table.choices[..] else {
        return format!(
            "Across {} choices: {ranges}. None is ranked without an `answer` or `targets`.",
            table.choices.len()
        );
    };
    let loads = Vec::from_iter(0..table.loads.len());
    let trend = metrics.first().and_then(|it| trend(&table, it, &loads, true));
    let measured = list(asked.iter().filter_map(range));
    let trend = trend.map(|it| if measured.is_empty() { it } else { format!("{measured}; {it}") });
    format!("{}: {}.", only.name, trend.unwrap_or(ranges))
}

/// The result of a run that compares backends: each metric in the cell where they differ most.
pub(super) fn backends(trials: &[Trial]) -> Option<String> {
    let groups = groups(trials);
    let pairs = pairs(&groups);
    let widest = |metric: Metric| {
        let value = |group: &Group<'_>| metric.estimate(&group.all)?.known();
        let gap = |(a, b): &(f64, f64)| if metric.adds_up() { a - b } else { (a / b).ln() }.abs();
        let both = pairs.iter().filter_map(|it| value(it.other).zip(value(it.reference)));
        let (other, reference) =
            both.filter(|it| *it != (0.0, 0.0)).max_by(|a, b| gap(a).total_cmp(&gap(b)))?;
        Some(format!(
            "{} {} against {}",
            metric.title(),
            metric.number(other),
            metric.show(reference)
        ))
    };
    let metrics = metric::headlines(trials).into_iter().chain([Metric::rate(), Metric::failed()]);
    let gaps = Some(list(metrics.filter_map(widest))).filter(|it| !it.is_empty())?;
    let [other, reference] = [pairs[0].other, pairs[0].reference].map(|it| it.cell.backend());
    Some(format!("Where {} differs most from {}: {gaps}.", other?, reference?))
}

fn main_metrics(trials: &[Trial]) -> Vec<Metric> {
    let rate = trials.iter().any(|it| it.cell.mode.is_closed()).then_some(Metric::rate());
    let served = trials.iter().flat_map(|it| &it.operations).find(|it| !it.response.is_empty());
    let latency = served.map(|it| Metric::latency(&it.kind, 50.0));
    rate.into_iter().chain(latency).chain([Metric::cpu(), Metric::failed()]).collect()
}

/// How a metric of the only choice changes from one end of a numeric axis to the other. Unless
/// `names_rate`, loads that differ only in their rate lie on one line.
pub(super) fn trend(
    table: &Grid<'_>,
    metric: &Metric,
    loads: &[usize],
    names_rate: bool,
) -> Option<String> {
    let (axis, choice) = (table.swept_axis()?, table.choices.first()?);
    let point = |load: &usize| {
        let (line, x) = table.along(axis, *load, names_rate)?;
        let found = metric
            .estimate(&choice.at[*load])
            .filter(|it| it.bounds.is_none() && it.censored == 0)?;
        (found.value > 0.0).then_some((line, x, found.value))
    };
    let points: Vec<(String, f64, f64)> = loads.iter().map(point).collect::<Option<_>>()?;
    let (first, last) = number::spread(&Vec::from_iter(points.iter().map(|it| it.1)))?;
    let change = |line: &String| {
        let at = |x: f64| points.iter().find(|it| it.0 == *line && it.1 == x).map(|it| it.2);
        let (from, to) = at(first).zip(at(last))?;
        let how = match to / from {
            times @ 2.0.. => format!("grows {times:.1}-fold"),
            times => format!("changes by {}", number::difference(times - 1.0)),
        };
        let line = if line.is_empty() { String::new() } else { format!("{line}: ") };
        Some(format!("{how} ({line}{} to {})", metric.number(from), metric.show(to)))
    };
    let lines = distinct(points.iter().map(|it| &it.0));
    let changes: Vec<String> = lines.into_iter().map(change).collect::<Option<_>>()?;
    let changes = if changes.len() > 3 { first_few(&changes) } else { list(changes) };
    let axis = axis.rsplit('.').next()?;
    Some(format!("as `{axis}` goes from {first} to {last}, {} {changes}", metric.title()))
}
