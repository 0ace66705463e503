//! Reasons to give no verdict although one choice is first. None of them makes another one win.

use super::choices::{Choice, Table};
use super::decide::{Row, failures_at, is_of_rates};
use super::figure::Figure;
use super::implied::{MOST_FAILED, MOST_OUTAGE, rewards_failures};
use super::statistics::{ALPHA, fisher};
use super::wanted::{Goal, Limit};
use crate::report::group::deciding;
use crate::report::number;
use crate::report::trial::Trial;

/// Fewer failed operations prove nothing, unless they are a large share.
const FEW: u64 = 20;
/// A shorter outage is none that a client would notice.
const OUTAGE_S: f64 = 0.1;

/// Why the first choice may not be the best, and what would tell.
pub(super) type Doubt = (String, &'static str);

fn choice<'a, 'b>(table: &'a Table<'b>, row: &Row) -> Option<&'a Choice<'b>> {
    table.choices.iter().find(|it| it.name == row.judged.name)
}

/// The first choice may be so because of what its figure leaves out: operations that failed, or
/// that a closed loop never asked.
pub(super) fn unfair(
    asked: &Goal,
    table: &Table<'_>,
    passing: &[Row],
    trials: &[Trial],
) -> Option<Doubt> {
    let (first, rivals) = passing.split_first().filter(|_| rewards_failures(asked, trials))?;
    let first = choice(table, first)?;
    rivals.iter().filter_map(|rival| choice(table, rival)).find_map(|rival| {
        let mut loads = first.at.iter().zip(&rival.at).map(|(own, other)| [&own[..], other]);
        let (figure, [own, other], next) =
            loads.find_map(|both| drops_more(asked, both).or_else(|| stalls_more(asked, both)))?;
        let sentence = format!(
            "No verdict between {} and {}: the first has the better {}, but more {}: {} \
             against {}.",
            first.name,
            rival.name,
            asked.figure.title(),
            figure.words(),
            figure.show(own),
            figure.show(other)
        );
        Some((sentence, next))
    })
}

/// What the first of two choices has more of, how much each has, and what would tell.
type Excess = (Figure, [f64; 2], &'static str);

fn medians(both: [&[&Trial]; 2], of: impl Fn(&Trial) -> Option<f64>) -> [f64; 2] {
    both.map(|trials| {
        let values: Vec<f64> = deciding(trials).into_iter().filter_map(&of).collect();
        number::median(&values).unwrap_or_default()
    })
}

fn drops_more(asked: &Goal, both: [&[&Trial]; 2]) -> Option<Excess> {
    let Figure::Latency { kind, .. } = &asked.figure else { return None };
    let failed = Figure::FailedOf(kind.clone());
    let [own, other] = medians(both, |trial| failed.of(trial));
    let next = "What fails may be what was slow. Say in `where` how much may: `failed < 1%`.";
    let is_more = own - other > asked.figure.most_failed() && asked.allowed_failures().is_none();
    is_more.then_some((failed, [own, other], next))
}

/// A stall is measured by what is usual for each choice, so a slow choice has few. They count only
/// against a choice that also does less, or has the longer outage.
fn stalls_more(asked: &Goal, both: [&[&Trial]; 2]) -> Option<Excess> {
    let [own, other] = medians(both, |trial| Figure::Outage.of(trial));
    let [rate, other_rate] = medians(both, |trial| Figure::Rate.of(trial));
    let [longest_s, other_s] = medians(both, |trial| {
        trial
            .faults
            .iter()
            .filter_map(|it| Some(it.impact.as_ref()?.longest_outage_s))
            .reduce(f64::max)
    });
    let most = MOST_OUTAGE.max(asked.allowed_failures().unwrap_or_default()).max(2.0 * other);
    // The rate has paid for its stalls already.
    let is_more = own >= most && asked.figure != Figure::Rate;
    let is_worse = rate < other_rate || longest_s > other_s.max(OUTAGE_S);
    let next = "Clients of a closed loop send nothing while they wait. Offer a `rate` instead.";
    (is_more && is_worse).then_some((Figure::Outage, [own, other], next))
}

/// The places of the rows that are out by luck. A search for a rate misses some anyway.
pub(super) fn unlucky(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    rows: &[Row],
) -> Vec<usize> {
    let is_searched = is_of_rates(asked) && table.is_open();
    let first = rows.first().filter(|it| it.judged.failures.is_empty() && !is_searched);
    let Some(first) = first.and_then(|row| choice(table, row)) else { return Vec::new() };
    let is_unlucky = |row: &Row| {
        let out = choice(table, row).filter(|it| it.contends && !row.judged.failures.is_empty());
        out.is_some_and(|out| is_out_by_luck(table, limits, [out, first]))
    };
    (0..rows.len()).filter(|place| is_unlucky(&rows[*place])).collect()
}

/// Whether only implied limits on failures put a choice out, and chance may have done that. Nobody
/// has asked for them, so they need more proof than a median.
fn is_out_by_luck(table: &Table<'_>, limits: &[Limit], [out, first]: [&Choice<'_>; 2]) -> bool {
    let is_luck = |load: usize, limit: &Limit| {
        let all = |it: &Choice<'_>| -> Vec<f64> {
            it.at[load].iter().filter_map(|trial| limit.figure.of(trial)).collect()
        };
        // The trials may also part far above the limit.
        let far = number::spread(&all(out)).map_or(0.0, |(least, _)| least / 2.0);
        let missed = |it: &Choice<'_>| {
            let all = all(it);
            (all.iter().filter(|share| **share >= limit.value.max(far)).count(), all.len())
        };
        let operations = out.at[load].iter().flat_map(|trial| &trial.operations);
        let failed: u64 = operations.map(|it| it.outcomes.failed + it.outcomes.unknown).sum();
        let shares = table.values(&limit.figure, &out.at[load]);
        let is_few = failed < FEW && shares.iter().all(|share| *share < 5.0 * MOST_FAILED);
        matches!(limit.figure, Figure::Failed | Figure::FailedOfKind | Figure::FailedOf(_))
            && (is_few || fisher(missed(out), missed(first)) > ALPHA * 1.001)
    };
    (0..table.loads.len()).all(|load| {
        let missed = failures_at(table, out, limits, load);
        missed.iter().all(|(place, _)| is_luck(load, &limits[*place].at(table, load)))
    })
}
