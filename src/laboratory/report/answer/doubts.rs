//! Reasons to give no verdict although one choice is first. None of them makes another one win.

use super::choices::{Choice, Table};
use super::decide::{Row, failures_at, is_of_rates};
use super::figure::Figure;
use super::implied::{MOST_FAILED, MOST_OUTAGE, rewards_failures};
use super::statistics::{ALPHA, fisher};
use super::wanted::{Goal, Limit};
use crate::report::number;
use crate::report::trial::Trial;

/// Fewer failed operations prove nothing, unless they are a large share.
const FEW: u64 = 20;
/// Figures that are further apart than this need no repeats to differ.
const NEAR: f64 = 1.5;

const SAY_HOW_MUCH: &str = "Say in `where` how much may fail: `failed < 1%`.";

/// Why the first choice may not be the best, and what would tell.
pub(super) type Doubt = (String, &'static str);

fn choice<'a, 'b>(table: &'a Table<'b>, row: &Row) -> Option<&'a Choice<'b>> {
    table.choices.iter().find(|it| it.name == row.judged.name)
}

/// The first choice may be so because it drops more of its tail than a rival.
pub(super) fn drops_more(asked: &Goal, table: &Table<'_>, passing: &[Row]) -> Option<Doubt> {
    let Figure::Latency { kind, .. } = &asked.figure else { return None };
    let failed = Figure::FailedOf(kind.clone());
    let (first, rivals) = passing.split_first().filter(|_| asked.allowed_failures().is_none())?;
    let first = choice(table, first)?;
    rivals.iter().filter_map(|rival| choice(table, rival)).find_map(|rival| {
        let mut loads =
            medians(table, first, &failed).into_iter().zip(medians(table, rival, &failed));
        let (own, other) = loads.find(|(own, other)| own - other > asked.figure.most_failed())?;
        let sentence = format!(
            "No verdict between {} and {}: the first has the lower {}, but more {}: {} against {}.",
            first.name,
            rival.name,
            asked.figure.words(),
            failed.words(),
            failed.show(own),
            failed.show(other)
        );
        Some((sentence, SAY_HOW_MUCH))
    })
}

/// A closed loop asks nothing while it stalls. So it does not know the latencies of a choice that
/// stalls, nor the other costs of one that stalls more than its rival. The rate has paid for it.
pub(super) fn stalls(
    asked: &Goal,
    table: &Table<'_>,
    passing: &[Row],
    trials: &[Trial],
) -> Option<Doubt> {
    if passing.len() < 2 || asked.figure == Figure::Rate || !rewards_failures(asked, trials) {
        return None;
    }
    let most = MOST_OUTAGE.max(asked.allowed_failures().unwrap_or_default());
    let shares = |row: &Row| Some(medians(table, choice(table, row)?, &Figure::Outage));
    let all: Vec<Vec<f64>> = passing.iter().filter_map(shares).collect();
    let shared = |load: usize| match asked.figure {
        Figure::Latency { .. } => 0.0,
        _ => all.iter().map(|shares| shares[load]).fold(f64::MAX, f64::min),
    };
    let may_win = |(row, _): &(&Row, _)| !row.judged.ratio.is_some_and(|it| it.is_real);
    passing.iter().zip(&all).filter(may_win).find_map(|(row, shares)| {
        let (_, share) =
            shares.iter().enumerate().find(|(load, it)| *it - shared(*load) >= most)?;
        let sentence = format!(
            "No verdict: the clients of {} stalled for {} of their time, and a closed loop hides \
             that from its {}.",
            row.judged.name,
            Figure::Outage.show(*share),
            asked.figure.title()
        );
        Some((sentence, "Clients that wait send nothing. Offer a `rate` instead."))
    })
}

/// Some choice does what was asked, but limits that nobody has asked for put every one out.
pub(super) fn all_fail(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    trials: &[Trial],
) -> Option<Doubt> {
    let others: Vec<Limit> = limits.iter().filter(|it| !is_of_failures(it)).cloned().collect();
    let is_implied = asked.allowed_failures().is_none() && rewards_failures(asked, trials);
    let sentence = "No verdict: each choice fails more than another one at some load.";
    let is_any_in = table.choices.iter().any(|it| table.meets(it, &others));
    (is_implied && is_any_in).then(|| (sentence.to_string(), SAY_HOW_MUCH))
}

fn is_of_failures(limit: &Limit) -> bool {
    matches!(limit.figure, Figure::Failed | Figure::FailedOfKind | Figure::FailedOf(_))
}

/// Of each load.
fn medians(table: &Table<'_>, choice: &Choice<'_>, figure: &Figure) -> Vec<f64> {
    let median = |trials: &Vec<&Trial>| number::median(&table.values(figure, trials));
    choice.at.iter().map(|trials| median(trials).unwrap_or_default()).collect()
}

/// The places of the rows that are out by luck: they and the first one keep the limits only in
/// some trials, or there are too few trials to tell. A search for a rate misses some anyway.
pub(super) fn unlucky(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    rows: &[Row],
) -> Vec<usize> {
    let is_searched = is_of_rates(asked) && table.is_open();
    let first = rows.first().filter(|it| it.judged.failures.is_empty());
    let Some(first) = first.and_then(|row| choice(table, row)) else { return Vec::new() };
    let is_unlucky = |row: &Row| {
        let out = choice(table, row).filter(|_| !row.judged.failures.is_empty() && !is_searched);
        rows[0].judged.missed > 0 && row.judged.is_by_chance()
            || out.is_some_and(|out| is_out_by_luck(table, limits, [out, first]))
    };
    (0..rows.len()).filter(|place| is_unlucky(&rows[*place])).collect()
}

/// Whether chance may have put a choice out, for each limit that it has missed. Failures come in
/// bursts, so they always need several trials, unless the experiment sets their limit. Other
/// figures need them where the two choices are near each other.
fn is_out_by_luck(table: &Table<'_>, limits: &[Limit], [out, first]: [&Choice<'_>; 2]) -> bool {
    let is_luck = |load: usize, limit: &Limit| {
        let all = |it: &Choice<'_>| -> Vec<f64> {
            it.at[load].iter().filter_map(|trial| limit.figure.of(trial)).collect()
        };
        let may_be_chance = |misses: &dyn Fn(f64) -> bool| {
            let missed = |all: Vec<f64>| (all.iter().filter(|it| misses(**it)).count(), all.len());
            fisher(missed(all(out)), missed(all(first))) > ALPHA * 1.001
        };
        if !(out.contends && is_of_failures(limit)) {
            let [own, best] = [out, first].map(|it| medians(table, it, &limit.figure)[load]);
            // A latency may also be missed by operations that failed.
            let is_near = !limit.allows(own) && own.max(best) < NEAR * own.min(best);
            return !limit.is_promise() && is_near && may_be_chance(&|it| !limit.allows(it));
        }
        // The trials may also part far above the limit.
        let far = number::spread(&all(out)).map_or(0.0, |(least, _)| least / 2.0);
        let operations = out.at[load].iter().flat_map(|trial| &trial.operations);
        let failed: u64 = operations.map(|it| it.outcomes.failed + it.outcomes.unknown).sum();
        let is_few = failed < FEW && all(out).iter().all(|share| *share < 5.0 * MOST_FAILED);
        is_few || may_be_chance(&|share| share >= limit.value.max(far))
    };
    (0..table.loads.len()).all(|load| {
        let missed = failures_at(table, out, limits, load);
        missed.iter().all(|(place, _)| is_luck(load, &limits[*place].at(table, load)))
    })
}
