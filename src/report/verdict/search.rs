//! Finds the highest rate at which a choice still does what its answer wants.
//!
//! The rate doubles until a trial misses a condition, and then goes between the highest that was
//! met and the lowest that was missed, until they are within the precision. Both are then confirmed
//! by repeats. If most of these contradict the first trials, the search goes on. If only some do,
//! the next rate outwards is confirmed in its place, so that the bounds cover the noise.

use super::Question;
use super::capacity::is_sure;
use crate::record::{RunInfo, Search, Trial};

/// The first rate, in operations per second.
pub const FIRST: f64 = 1_000.0;
/// About how many trials a search takes before it confirms.
pub const TRIALS: usize = 10;
/// How often each bound may move outwards.
const WIDENINGS: usize = 4;

/// One trial: the rate that was offered, and whether all conditions were met.
type Tried = (f64, bool);

/// A search within these limits.
#[derive(Clone, Copy)]
pub struct RateSearch(pub Search);

impl RateSearch {
    pub fn first(&self) -> f64 {
        self.within(FIRST)
    }

    /// The rate and the repeat of the next trial of a choice, from those so far and the rates that
    /// their loads were given. None: the search ends.
    pub fn after(
        &self,
        info: &RunInfo,
        trials: &[(f64, &Trial)],
        repeats: usize,
        retries: usize,
    ) -> Option<(f64, u32)> {
        let at = |rate: f64| Vec::from_iter(trials.iter().filter(|it| it.0 == rate).map(|it| it.1));
        let tried =
            trials.iter().map(|(rate, it)| ((*rate, info.is_met_in(it)), !it.is_disturbed()));
        let tried = counting(&Vec::from_iter(tried), retries);
        let rate = self.next(&tried, repeats, |rate| info.sustains(&at(rate)))?;
        Some((rate, at(rate).len() as u32 + 1))
    }

    fn within(&self, rate: f64) -> f64 {
        rate.max(self.0.min_rate).min(self.0.max_rate.unwrap_or(f64::MAX))
    }

    /// The rate of the next trial. None when both bounds have been seen `repeats` times.
    fn next(&self, tried: &[Tried], repeats: usize, is_met: impl Fn(f64) -> bool) -> Option<f64> {
        let at = |rate: f64| tried.iter().filter(move |trial| trial.0 == rate);
        let is_doubtful =
            |rate| at(rate).filter(|it| !it.1).count() < repeats.min(2) && at(rate).count() < 3;
        let rates = || tried.iter().map(|trial| trial.0);
        let missed = rates().filter(|rate| !is_met(*rate)).reduce(f64::min);
        let below = |rate: &f64| missed.is_none_or(|missed| *rate < missed);
        let met = rates().filter(|rate| is_met(*rate)).filter(below).reduce(f64::max);
        let new = match (met, missed) {
            // One unlucky trial must not become the ceiling.
            (_, Some(missed)) if is_doubtful(missed) => return Some(missed),
            (None, None) => Some(FIRST),
            (Some(met), None) => Some(2.0 * met),
            (None, Some(missed)) => Some(missed / 2.0),
            (Some(met), Some(missed)) => {
                (missed > (1.0 + self.0.precision) * met).then(|| (met * missed).sqrt().round())
            }
        };
        let new = new.map(|it| self.within(it)).filter(|it| below(it) && Some(*it) > met);
        new.or_else(|| self.confirm(tried, repeats, (met?, true)))
            .or_else(|| self.confirm(tried, repeats, (met.and(missed)?, false)))
    }

    /// The next trial for one bound, which is to be sustained or missed.
    fn confirm(&self, tried: &[Tried], repeats: usize, (mut rate, is_met): Tried) -> Option<f64> {
        let step = if is_met { 1.0 / (1.0 + self.0.precision) } else { 1.0 + self.0.precision };
        for _ in 0..=WIDENINGS {
            let at = tried.iter().filter(|it| it.0 == rate);
            let (agreeing, all) = (at.clone().filter(|it| it.1 == is_met).count(), at.count());
            if all < repeats || is_sure(agreeing, all) {
                return (all < repeats).then_some(rate);
            }
            // A rate that was tried on the way would count as the bound, so it comes first.
            let is_outwards = |it: &f64| if is_met { *it < rate } else { *it > rate };
            let others = tried.iter().map(|it| it.0).filter(is_outwards);
            let rates = others.chain([self.within((rate * step).round())]);
            rate = rates.reduce(if is_met { f64::max } else { f64::min })?;
        }
        None
    }
}

/// Leaves out the disturbed trials that are measured again, at most `retries` at each rate. Each
/// trial comes with whether it was calm.
fn counting(tried: &[(Tried, bool)], retries: usize) -> Vec<Tried> {
    let mut again = Vec::new();
    let counts = |((rate, _), is_calm): &&(Tried, bool)| {
        // The answer does not look at it beside a calm one.
        let has_calm = tried.iter().any(|(other, is_calm)| other.0 == *rate && *is_calm);
        // Without one, it goes by the majority of all.
        let has_met = tried.iter().any(|(other, _)| *other == (*rate, true));
        let is_doubtful = !is_calm && (has_calm || !has_met);
        again.extend(is_doubtful.then_some(*rate));
        !is_doubtful || again.iter().filter(|it| *it == rate).count() > retries
    };
    tried.iter().filter(counts).map(|(trial, _)| *trial).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Searches a store that serves up to `capacity`, but not in the trials of `unlucky`.
    fn search(search: Search, capacity: f64, unlucky: &[usize]) -> Vec<Tried> {
        let mut tried: Vec<Tried> = Vec::new();
        let is_met = |tried: &[Tried], rate: f64| {
            let at = tried.iter().filter(|trial| trial.0 == rate);
            2 * at.clone().filter(|trial| trial.1).count() > at.count()
        };
        while let Some(rate) = RateSearch(search).next(&tried, 3, |rate| is_met(&tried, rate)) {
            let met = rate <= capacity && !unlucky.contains(&tried.len());
            tried.push((rate, met));
            assert!(tried.len() < 50, "{tried:?}");
        }
        tried
    }

    /// The highest rate that three trials all met, and the lowest that three all missed.
    fn bounds(tried: &[Tried]) -> (Option<f64>, Option<f64>) {
        let confirmed = |is_met: bool| {
            let at = move |rate: f64| tried.iter().filter(move |it| it.0 == rate).map(|it| it.1);
            tried.iter().map(|it| it.0).filter(move |it| at(*it).eq([is_met; 3]))
        };
        (confirmed(true).reduce(f64::max), confirmed(false).reduce(f64::min))
    }

    #[test]
    fn both_bounds_are_found_within_the_precision_and_confirmed() {
        for precision in [0.5, 0.1, 0.001] {
            for capacity in [25.0, 990.0, 12_345.0, 150_000.0] {
                let tried = search(Search { precision, ..Search::default() }, capacity, &[]);
                let (Some(low), Some(high)) = bounds(&tried) else { panic!("{tried:?}") };
                assert!(low <= capacity && capacity < high, "{capacity}: {low} to {high}");
                assert!(high <= ((1.0 + precision) * low).max(low + 1.0), "{low} to {high}");
            }
        }
    }

    #[test]
    fn no_rate_beyond_the_limits_is_offered() {
        let limited = Search { min_rate: 1_500.0, max_rate: Some(5_000.0), precision: 0.1 };
        let [above, below] = [9_000.0, 100.0].map(|capacity| search(limited, capacity, &[]));
        assert!(above.iter().all(|it| (1_500.0..=5_000.0).contains(&it.0)), "{above:?}");
        assert_eq!(bounds(&above), (Some(5_000.0), None));
        assert_eq!(below, [(1_500.0, false); 2]);
    }

    #[test]
    fn a_disturbed_miss_is_measured_again_but_not_for_ever() {
        let (met, missed) = (((1.0, true), false), ((2.0, false), false));
        assert_eq!(counting(&[met, missed, missed], 2), [met.0]);
        assert_eq!(counting(&[met, missed, missed], 1), [met.0, missed.0]);
        let lucky = ((2.0, true), false);
        assert_eq!(counting(&[missed, lucky], 2), [missed.0, lucky.0], "as the answer counts");
    }

    #[test]
    fn only_bad_luck_at_the_bound_moves_it() {
        let run = |unlucky: &[usize]| search(Search::default(), 10_000.0, unlucky);
        let calm = run(&[]);
        let (low, high) = bounds(&calm);
        assert_eq!(bounds(&run(&[1])), (low, high));
        let last = calm.iter().rposition(|it| Some(it.0) == low).unwrap_or_default();
        for unlucky in [&[last][..], &[last - 1, last]] {
            let lower = bounds(&run(unlucky)).0;
            assert!(lower.is_some() && lower < low, "{lower:?}");
        }
    }
}
