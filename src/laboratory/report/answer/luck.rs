//! Whether chance may be why a rival has missed a limit that the first choice has kept.
//!
//! It is no chance if their trials part (Fisher's exact test), or if the rival is far worse. Of a
//! percentile or a share, "far" is judged by the operations that count against the limit: a p99 may
//! jump from 2 ms to 50 ms because 1.1 % instead of 0.9 % of the requests were slow.

use super::choices::{Choice, Table};
use super::conditions::failures_at;
use super::decide::{RATE_PRECISION, Row, is_of_rates};
use super::doubts::choice;
use super::figure::Figure;
use super::implied::MOST_FAILED;
use super::statistics::{ALPHA, fisher};
use super::wanted::{Goal, Limit};
use crate::report::trial::{Mode, OperationResult, Trial};
use crate::report::{number, verdict};

/// Fewer operations prove nothing.
const FEW: f64 = 20.0;
/// So many times the share of operations is far worse, and so many times any other figure.
const FAR_SHARE: f64 = 3.0;
const FAR: f64 = 1.5;

/// The places of the rows that luck may have put out, or behind in a search for the highest rate.
pub(super) fn unlucky(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    rows: &[Row],
) -> Vec<usize> {
    let Some(first) = rows.first().filter(|it| it.judged.failures.is_empty()) else {
        return Vec::new();
    };
    let is_unlucky = |row: &Row| {
        let Some((own, best)) = choice(table, row).zip(choice(table, first)) else { return false };
        let rivals = Rivals { table, limits, own, best };
        let is_out = !row.judged.failures.is_empty();
        if first.judged.missed > 0 && row.judged.is_by_chance() {
            return true;
        } else if !is_of_rates(asked) || !table.is_open() {
            return is_out && (0..table.loads.len()).all(|load| rivals.is_luck(load, load));
        }
        let missed = rivals.missed_rates(first, Some(row).filter(|_| !is_out));
        let is_luck =
            |(load, kept): &_| rivals.is_luck(*load, *kept) && !rivals.is_slower(*load, *kept);
        let is_behind = is_out || row.judged.ratio.is_some_and(|it| it.is_real);
        is_behind && !missed.is_empty() && missed.iter().all(is_luck)
    };
    (1..rows.len()).filter(|place| is_unlucky(&rows[*place])).collect()
}

struct Rivals<'a> {
    table: &'a Table<'a>,
    limits: &'a [Limit],
    own: &'a Choice<'a>,
    best: &'a Choice<'a>,
}

impl Rivals<'_> {
    /// The loads that the rival was tried at above its own rate, each with the highest one of that
    /// kind which the first choice has kept.
    fn missed_rates(&self, first: &Row, row: Option<&Row>) -> Vec<(usize, usize)> {
        let loads = &self.table.loads;
        let rate = |load: usize| match loads[load].mode {
            Mode::Open { rate } => rate,
            _ => 0.0,
        };
        let highest = |row: &Row, load: usize| {
            let is_alike = |it: &usize| loads[*it].without_rate() == loads[load].without_rate();
            row.loads.iter().copied().find(is_alike)
        };
        let tried = (0..loads.len()).filter(|load| !self.own.at[*load].is_empty());
        let missed = tried.filter_map(|load| {
            let own = row.and_then(|row| highest(row, load)).map_or(0.0, rate);
            Some((load, highest(first, load).filter(|_| own < rate(load))?))
        });
        missed.filter(|(load, kept)| rate(*load) <= rate(*kept)).collect()
    }

    /// Whether the rival was saturated at a load, and that was no chance.
    fn is_slower(&self, load: usize, kept: usize) -> bool {
        let (own, best) = (&self.own.at[load], &self.best.at[kept]);
        let served = |trials| number::median(&self.table.values(&Figure::Rate, trials));
        let is_far = served(own).map(|it| it * RATE_PRECISION) < served(best);
        !self.own.kept_up(load) && (is_far || part([own, best], |it| it.saturated))
    }

    /// Whether luck explains each limit that the rival has missed at a load. The first choice has
    /// kept them at the load `kept`.
    fn is_luck(&self, load: usize, kept: usize) -> bool {
        let both @ [own, _] = [&self.own.at[load][..], &self.best.at[kept][..]];
        let is_luck = |limit: Limit| {
            if limit.is_promise() {
                return false;
            } else if !(self.own.contends && limit.is_of_failures()) {
                return !part(both, |it| !limit.holds(it)) && !self.is_far(&limit, both);
            }
            // Nobody has asked for this limit, and failures come in bursts: the trials must part.
            // They may do so far above the limit.
            let shares: Vec<f64> = own.iter().filter_map(|it| limit.figure.of(it)).collect();
            let far = number::spread(&shares).map_or(0.0, |(least, _)| least / 2.0);
            let failed: f64 = own.iter().flat_map(|it| &it.operations).map(lost).sum();
            let is_few = failed < FEW && shares.iter().all(|share| *share < 5.0 * MOST_FAILED);
            is_few || !part(both, |it| limit.figure.of(it) >= Some(limit.value.max(far)))
        };
        let missed = failures_at(self.table, self.own, self.limits, load);
        missed.iter().all(|(place, _)| is_luck(self.limits[*place].at(self.table, load)))
    }

    fn is_far(&self, limit: &Limit, both: [&[&Trial]; 2]) -> bool {
        let middle = |trials: &[&Trial]| {
            let (counts, shares): (Vec<_>, Vec<_>) =
                trials.iter().filter_map(|it| against(limit, it)).unzip();
            number::median(&counts).zip(number::median(&shares))
        };
        if let [Some((count, own)), Some((_, best))] = both.map(middle) {
            return count >= FEW && own >= (FAR_SHARE * best).min(best.midpoint(1.0));
        }
        let middles = both.map(|it| limit.figure.middle(&self.table.values(&limit.figure, it)));
        let [Some(own), Some(best)] = middles else { return true };
        own.max(best) >= FAR * own.min(best)
    }
}

/// Whether more of the first trials miss something than of the second, by more than chance.
fn part(both: [&[&Trial]; 2], misses: impl Fn(&Trial) -> bool) -> bool {
    let [own, best] = both.map(|all| (all.iter().filter(|it| misses(it)).count(), all.len()));
    fisher(own, best) <= ALPHA * 1.001
}

fn lost(all: &OperationResult) -> f64 {
    (all.outcomes.failed + all.outcomes.unknown) as f64
}

/// How many operations of a trial count against a ceiling, and their share. None for a figure that
/// is not made of operations.
fn against(limit: &Limit, trial: &Trial) -> Option<(f64, f64)> {
    match &limit.figure {
        _ if limit.allows(f64::MAX) => None,
        Figure::Latency { kind, .. } => {
            let kinds = trial.operations.iter().filter(|all| verdict::is_kind(&all.kind, kind));
            let each = kinds.map(|all| {
                let slow = all.response.count_between((limit.value * 1e3) as u64, u64::MAX);
                let count = slow as f64 + lost(all);
                (count, count / (all.response.len() as f64 + lost(all)).max(1.0))
            });
            each.max_by(|a, b| a.1.total_cmp(&b.1))
        }
        Figure::Measure(it) if it.unit == "share" => {
            let found = trial.measures.iter().find(|measure| measure.name == it.name)?;
            Some((found.value * found.samples as f64, found.value))
        }
        figure if limit.is_of_failures() => {
            Some((trial.operations.iter().map(lost).sum(), figure.of(trial)?))
        }
        _ => None,
    }
}
