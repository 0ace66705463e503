//! Whether chance may be why a rival has missed a limit that the first choice has kept.
//!
//! It was no chance if their trials part, by Fisher's exact test: at the limit, or far above it.
//! One trial never tells, however bad it is. A p99 jumps from 2 ms to 50 ms because 1.1 % of the
//! requests were slow and not 0.9 %, and slow and failed requests come in bursts.

use super::choices::{Choice, Table};
use super::conditions::failures_at;
use super::decide::{RATE_PRECISION, Row, is_of_rates};
use super::doubts::choice;
use super::fairness::{Crowd, differs};
use super::figure::Figure;
use super::implied::MOST_FAILED;
use super::statistics::{ALPHA, fisher};
use super::wanted::{Goal, Limit, Order};
use crate::report::number;
use crate::report::trial::{Mode, Trial};

/// Fewer failures rule nobody out unasked, unless they are a large share.
const FEW: u64 = 20;
/// A trial that is so many times better than each of the rival's is not like them.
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
        if !is_of_rates(asked) || !table.is_open() {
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

/// Whether at each load, four trials or more of the first row are all better than all of the rest.
/// One outlier among those can still leave the ratio open.
pub(super) fn leads_in_every_trial(goal: &Goal, rows: &[Row]) -> bool {
    let [first, _, ..] = rows else { return false };
    let sign = if goal.order == Order::Highest { -1.0 } else { 1.0 };
    let leads = |(own, other): (&Vec<f64>, &Vec<f64>)| {
        own.len().min(other.len()) >= 4
            && own.iter().all(|own| other.iter().all(|other| sign * own < sign * other))
    };
    let is_tied = |row: &Row| !row.judged.ratio.is_some_and(|it| it.is_real);
    rows[1..].iter().any(is_tied)
        && rows.iter().all(|row| row.is_disturbed == first.is_disturbed)
        && rows[1..].iter().all(|row| first.all_cells.iter().zip(&row.all_cells).all(leads))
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
        !self.own.kept_up(load)
            && !differs(Crowd::of(own), Crowd::of(best))
            && (is_far || self.part([own, best], |it| it.saturated))
    }

    /// Whether luck explains each limit that the rival has missed at a load. The first choice has
    /// kept them at the load `kept`.
    fn is_luck(&self, load: usize, kept: usize) -> bool {
        let both @ [own, best] = [&self.own.at[load][..], &self.best.at[kept][..]];
        let is_luck = |limit: Limit| {
            let seen: Vec<f64> = own.iter().filter_map(|it| limit.seen(it)).collect();
            let (least, most) = number::spread(&seen).unwrap_or_default();
            let is_like_its = |value: f64| match limit.allows(f64::MAX) {
                true => value <= most * FAR,
                false => value >= least / FAR,
            };
            let is_far = |it: &Trial| !limit.holds(it) && limit.seen(it).is_none_or(is_like_its);
            let outcomes = own.iter().flat_map(|it| &it.operations).map(|it| &it.outcomes);
            let is_few = outcomes.map(|it| it.failed + it.unknown).sum::<u64>() < FEW
                && seen.iter().all(|share| *share < 5.0 * MOST_FAILED);
            match limit.is_of_failures() {
                // It has kept all that was asked, so nobody has asked for this.
                true if self.own.contends && is_few => true,
                false if limit.is_promise() && limit.figure.is_of_promises() || seen.is_empty() => {
                    false
                }
                _ if limit.figure.is_timed() && differs(Crowd::of(own), Crowd::of(best)) => true,
                _ => !self.part(both, |it| !limit.holds(it)) && !self.part(both, is_far),
            }
        };
        let missed = failures_at(self.table, self.own, self.limits, load);
        missed.iter().all(|(place, _)| is_luck(self.limits[*place].at(self.table, load)))
    }

    /// Whether more of the first trials miss something than of the second, by more than chance.
    /// Every load is one more chance, unless all of the first miss it and none of the second.
    fn part(&self, both: [&[&Trial]; 2], misses: impl Fn(&Trial) -> bool) -> bool {
        let [own, best] = both.map(|all| (all.iter().filter(|it| misses(it)).count(), all.len()));
        let chances = if own.0 == own.1 && best.0 == 0 { 1 } else { self.table.loads.len() };
        fisher(own, best) * chances as f64 <= ALPHA * 1.001
    }
}
