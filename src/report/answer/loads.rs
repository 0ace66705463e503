//! What the average over several loads hides: a choice may win at one, and lose at another.

use super::conditions::clauses;
use super::decide::{Findings, Judged, Outcome, Row, is_of_rates};
use super::statistics::{ALPHA, compare, permutation};
use super::wanted::Order;
use super::words::{Said, list, value};
use crate::number;

/// A difference of this size at one load is not averaged away.
const CLEARLY: f64 = 1.1;

pub(super) const ONE_LOAD: &str = "Keep only the load that you expect.";

/// At some load another choice is clearly better than the first one, and by more than chance.
pub(super) fn depends_on_load(found: &Findings<'_>, first: &Row, rivals: &[Row]) -> Option<Said> {
    rivals.iter().all(|it| super::fairness::is_fair(&found.goal.figure, it, first)).then_some(())?;
    let level = ALPHA / (rivals.len() * found.loads) as f64;
    let is_better = |a: &Vec<f64>, b: &Vec<f64>, by: f64| {
        let (low, high) = if found.goal.order == Order::Highest { (b, a) } else { (a, b) };
        // Of many trials, some always overlap.
        let by_means = || found.goal.figure.compare(&[high.to_vec()], &[low.to_vec()]);
        // A sum near 0 has no sure ratio.
        let mean = |values: &[f64]| values.iter().sum::<f64>() / values.len() as f64;
        let by_sums = || {
            found.goal.figure.adds_up()
                && mean(low) * by < mean(high)
                && permutation(&[high.to_vec()], &[low.to_vec()]) <= level
        };
        let is_clear = low.len().min(high.len()) >= 5
            && (by_means().is_some_and(|it| it.ratio() > by && it.interval(level).0 > 1.0)
                || by_sums());
        is_clear
            || low.iter().all(|low| high.iter().all(|high| low * by < *high))
                && compare(&[low.to_vec()], &[high.to_vec()])
                    .map_or(low.len().min(high.len()) >= 3, |it| it.p() <= level)
    };
    let wins = |a: &Row, b: &Row, by: f64| {
        a.cells.iter().zip(&b.cells).filter(|(a, b)| is_better(a, b, by)).count()
    };
    let loses = |row: &Row| row.judged.ratio.is_some_and(|it| it.is_real);
    let loses_too = |rival: &Row| loses(rival) || wins(first, rival, 1.0) > 0;
    rivals.iter().find(|it| wins(it, first, CLEARLY) > 0 && loses_too(it))?;
    let middle = if found.goal.figure.is_averaged() { "mean" } else { "median" };
    let sentence =
        format!("It depends on the load. The best {middle} is that of {}.", leaders(found));
    Some((Outcome::Undecided, sentence, String::new(), Some(ONE_LOAD.to_string())))
}

/// `A (ycsb_a at 500/s) and B (4 of 6 loads)`.
fn leaders(found: &Findings<'_>) -> String {
    let (rows, is_highest) = (&found.rows[..found.passing], found.goal.order == Order::Highest);
    let median = |row: &Row, load: usize| found.goal.figure.middle(row.cells.get(load)?);
    let better = if is_highest { f64::max } else { f64::min };
    let best = |load: usize| rows.iter().filter_map(|row| median(row, load)).reduce(better);
    let leads = |row: &Row| {
        let is_own = |load: &usize| median(row, *load).is_some_and(|it| Some(it) == best(*load));
        let name = |load: usize| found.table.load_name(&found.table.loads[row.loads[load]]);
        let own: Vec<String> = (0..found.loads).filter(is_own).map(name).collect();
        let loads = match own.len() {
            0 => return None,
            1..=3 => own.join("; "),
            many => format!("{many} of {} loads", found.loads),
        };
        Some(format!("{} ({loads})", row.judged.name))
    };
    let each: Vec<String> = rows.iter().filter_map(leads).collect();
    list(&each.iter().map(String::as_str).collect::<Vec<_>>())
}

/// Where there is nothing to choose, the differences between a few loads are the result:
/// `0.50 ms (nodes 3) and 0.61 ms (nodes 5)`.
pub(super) fn of_only_choice(found: &Findings<'_>) -> Option<String> {
    let ([only], loads) = (found.rows, &found.table.loads) else { return None };
    let (values, at) = (&only.judged.values, &found.table.choices.first()?.at);
    if is_of_rates(found.goal) || values.len() != loads.len() || !(2..=6).contains(&loads.len()) {
        return None;
    }
    let each = loads.iter().zip(values).zip(at).map(|((load, value), trials)| {
        let value = found.goal.figure.show_median(*value, trials);
        format!("{value} ({})", found.table.load_name(load))
    });
    Some(list(&each.collect::<Vec<_>>().iter().map(String::as_str).collect::<Vec<_>>()))
}

/// The same as the answer, if the experiment asks for that figure.
pub(super) fn at_each_load(found: &Findings<'_>) -> Option<String> {
    let each = of_only_choice(found).filter(|_| found.is_asked)?;
    let (mut figure, did) = (found.goal.figure.title(), clauses(found));
    figure.get_mut(..1)?.make_ascii_uppercase();
    let did = if did.is_empty() { did } else { format!("; each {did}") };
    Some(format!("{figure}: {each}{did}."))
}

/// By which share the median of the first choice is above that of each other one, at each load.
pub(super) fn differences(first: &Judged, others: &[&Judged]) -> Vec<f64> {
    let pairs = others.iter().flat_map(|other| first.values.iter().zip(&other.values));
    pairs.map(|(own, other)| own / other - 1.0).filter(|it| it.is_finite()).collect()
}

/// What follows an interval. Empty where there is one load.
pub(super) fn by_load(first: &Judged, others: &[&Judged]) -> String {
    let has_none = |other: &&&Judged| {
        first.values.iter().zip(&other.values).any(|(own, other)| *own > 0.0 && *other == 0.0)
    };
    if let Some(other) = others.iter().filter(|it| it.values.len() > 1).find(has_none) {
        let (own, other) = (&first.name, &other.name);
        return format!(
            " That is the average; at some load, it is 0 for {other}, but not for {own}."
        );
    }
    let each = differences(first, others);
    let spread = number::spread(&each).filter(|_| each.len() > others.len());
    spread.map_or(String::new(), |(least, most)| {
        let (least, most) = (number::difference(least), number::difference(most));
        let range = if least == most { most } else { format!("{least} to {most}") };
        format!(" That is the average; by load, they differ by {range}.")
    })
}

/// What stands before a difference.
pub(super) fn on_average(found: &Findings<'_>) -> &'static str {
    match found.loads {
        ..=1 => "",
        _ if found.goal.figure.adds_up() => "on average ",
        _ => "in the geometric mean ",
    }
}

/// The values of a few choices that cannot be ranked. More of them are a table.
pub(super) fn measured(found: &Findings<'_>, names: &[&str]) -> String {
    let rows = found.rows.iter().filter(|row| names.contains(&&row.judged.name[..]));
    // The worst trial of one must not stand beside the median of another.
    let is_seldom = rows.clone().any(|row| row.judged.seldom.is_some());
    if names.len() > 3
        || is_seldom
        || !rows.clone().flat_map(|row| &row.judged.values).any(|it| *it > 0.0)
    {
        return String::new();
    }
    let each = rows.map(|it| format!("{} with {}", value(&found.goal.figure, it), it.judged.name));
    format!(" Measured: {}.", each.collect::<Vec<_>>().join("; "))
}

/// Which choices that meet the conditions lack the figure at some load.
pub(super) fn unmeasured(found: &Findings<'_>) -> Option<String> {
    let lacking =
        found.rows[..found.passing].iter().filter(|it| it.cells.iter().any(Vec::is_empty));
    let names: Vec<&str> = lacking.map(|it| it.judged.name.as_str()).collect();
    let at = if found.loads > 1 { " at some load" } else { "" };
    let figure = found.goal.figure.title();
    (!names.is_empty())
        .then(|| format!("No trial of {} could measure any {figure}{at}.", list(&names)))
}
