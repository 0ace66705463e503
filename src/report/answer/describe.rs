//! Sentences that say what was measured, and rank nothing.

use super::choices::Table;
use super::figure::Figure;
use super::render::{first_few, list};
use crate::group::distinct;
use crate::trial::Trial;
use crate::{catalogue, number};

/// The result of a run without an objective: the range of what `measure` asks for, and of the
/// main metrics.
pub(super) fn run(trials: &[Trial]) -> String {
    let (table, metrics) = (Table::whole(trials), main_metrics(trials));
    let asked = catalogue::headlines(trials);
    let range = |metric: &Figure| {
        let cells = table.choices.iter().flat_map(|it| &it.at);
        let values = Vec::from_iter(cells.filter_map(|it| Some(metric.estimate(it)?.value)));
        if trials.iter().any(|it| metric.left_out(it).is_some()) {
            return Some(format!("{} unfinished", metric.title()));
        }
        let (low, high) =
            number::spread(&values).filter(|it| it.1 > 0.0 || asked.contains(metric))?;
        let from = Some(metric.number(low)).filter(|it| *it != metric.number(high));
        let from = from.map(|it| it + " to ").unwrap_or_default();
        let seldom = metric.seldom(&values, &Vec::from_iter(trials));
        Some(metric.with_value(&seldom.unwrap_or_else(|| from + &metric.brief(high))))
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

fn main_metrics(trials: &[Trial]) -> Vec<Figure> {
    let rate = trials.iter().any(|it| it.cell.mode.is_closed()).then_some(Figure::Rate);
    let served = trials.iter().flat_map(|it| &it.operations).find(|it| !it.response.is_empty());
    let latency = served.map(|it| Figure::Latency { kind: it.kind.clone(), percentile: 50.0 });
    rate.into_iter().chain(latency).chain([Figure::Cpu, Figure::Failed]).collect()
}

/// How a metric of the only choice changes from one end of a numeric axis to the other. Unless
/// `names_rate`, loads that differ only in their rate lie on one line.
pub(super) fn trend(
    table: &Table<'_>,
    metric: &Figure,
    loads: &[usize],
    names_rate: bool,
) -> Option<String> {
    let (axis, choice) = (table.swept_axis()?, table.choices.first()?);
    let point = |load: &usize| {
        let (line, x) = table.along(axis, *load, names_rate)?;
        Some((line, x, metric.estimate(&choice.at[*load]).filter(|it| it.value > 0.0)?.value))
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
        Some(format!("{how} ({line}{} to {})", metric.number(from), metric.brief(to)))
    };
    let lines = distinct(points.iter().map(|it| &it.0));
    let changes: Vec<String> = lines.into_iter().map(change).collect::<Option<_>>()?;
    let changes = if changes.len() > 3 { first_few(&changes) } else { list(changes) };
    let axis = axis.rsplit('.').next()?;
    Some(format!("as `{axis}` goes from {first} to {last}, {} {changes}", metric.title()))
}
