//! Is a difference between two choices more than chance?
//!
//! Trials vary by a factor, so everything here is in logarithms. Each choice has a list of trials
//! for each load. The difference is the mean over the loads of the difference of their means.
//!
//! The test and the interval are Welch's (Biometrika 34, 1947): each cell has its own variance.
//! Trials that had the same random numbers are pairs, and the test is Student's on their
//! differences.
//!
//! Sums are an exception: where their trials lie far apart, a permutation test may narrow it.

use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use statrs::distribution::{ContinuousCDF, FisherSnedecor, StudentsT};
use statrs::function::factorial::ln_binomial;

/// Fixed, so that a report that is made again says the same.
const SEED: u64 = 0x0A05_0E57;
const RESAMPLES: usize = 2_000;
/// The share of equal pairs that may be called different.
pub const ALPHA: f64 = 0.05;
/// Standard errors that a true difference must lie beyond the limit to be found in 80 % of runs.
const POWER: f64 = 0.84;

/// The largest logarithm that [`additive`] gives. Its power is still a number.
const FAR: f64 = 500.0;

/// An interval that reaches further than this factor from its estimate tells only a direction.
pub(crate) const WIDEST: f64 = 100.0;

/// The difference between two choices, on a logarithmic scale.
#[derive(Clone, Debug)]
pub struct Comparison {
    /// The logarithm of the ratio of the first to the second.
    pub difference: f64,
    /// Its standard error.
    error: f64,
    /// Its degrees of freedom.
    freedom: f64,
    /// Beside few pairs: Welch's error and degrees of freedom. Either test may then decide, each at
    /// about half of the level (Šidák's correction).
    unpaired: Option<(f64, f64)>,
}

impl Comparison {
    /// How often chance alone makes a difference as large as this one.
    pub fn p(&self) -> f64 {
        let own = two_sided(self.difference, self.error, self.freedom);
        let Some((error, freedom)) = self.unpaired else { return own };
        let least = own.min(two_sided(self.difference, error, freedom));
        least * (2.0 - least)
    }

    pub fn ratio(&self) -> f64 {
        self.difference.exp()
    }

    /// The ratios that the data allow, at this chance to be wrong. Beyond `WIDEST`, an end is 0
    /// or infinite, unless it is the one that shows a difference.
    pub fn interval(&self, alpha: f64) -> (f64, f64) {
        let reach = self.reach(alpha);
        let (low, high) = ((self.difference - reach).exp(), (self.difference + reach).exp());
        let is_vague = reach > WIDEST.ln();
        (
            if is_vague && low <= 1.0 { 0.0 } else { low },
            if is_vague && high >= 1.0 { f64::INFINITY } else { high },
        )
    }

    /// How many times as many trials would show `ratio`, were that the true one.
    pub fn effort(&self, ratio: f64) -> f64 {
        let needed = (self.reach(ALPHA) + POWER * self.error) / ratio.ln().abs();
        needed * needed
    }

    /// The same, if a repeat may have had the same luck at each of so many loads.
    pub fn with_shared_luck(self, loads: usize) -> Comparison {
        let times = (loads as f64).sqrt();
        let unpaired = self.unpaired.map(|(error, freedom)| (error * times, freedom));
        Comparison { error: self.error * times, unpaired, ..self }
    }

    /// Half of the width of the interval.
    fn reach(&self, alpha: f64) -> f64 {
        let own = |alpha| limit(self.freedom, alpha) * self.error;
        let Some((error, freedom)) = self.unpaired else { return own(alpha) };
        let each = 1.0 - (1.0 - alpha).sqrt();
        own(each).min(limit(freedom, each) * error)
    }

    /// The same difference with the error that gives it this p-value.
    fn with_p(&self, p: f64) -> Comparison {
        let freedom = self.unpaired.map_or(self.freedom, |it| it.1);
        let error = self.difference.abs() / limit(freedom, p);
        Comparison { error, freedom, unpaired: None, ..*self }
    }
}

/// The two-sided quantile of Student's t.
fn limit(freedom: f64, alpha: f64) -> f64 {
    let t = StudentsT::new(0.0, 1.0, freedom);
    t.map_or(f64::INFINITY, |it| it.inverse_cdf((1.0 - alpha / 2.0).clamp(0.5, 1.0 - 1e-12)))
}

/// The p-value of Student's t.
fn two_sided(difference: f64, error: f64, freedom: f64) -> f64 {
    match difference.abs() / error {
        // Simulated trials may repeat exactly, up to rounding.
        t if difference.abs() < 1e-12 || t.is_nan() => 1.0,
        f64::INFINITY => 0.0,
        t => StudentsT::new(0.0, 1.0, freedom).map_or(1.0, |it| 2.0 * it.sf(t)),
    }
}

/// The two-sided p-value of a one-sample t-test against `expected`. None of fewer than two values.
pub fn against(values: &[f64], expected: f64) -> Option<f64> {
    let cell = Some(values.to_vec()).filter(|it| it.len() > 1)?;
    let (variance, freedom) = pooled([&cell]);
    Some(two_sided(mean(&cell) - expected, (variance / cell.len() as f64).sqrt(), freedom))
}

/// Student's 95 % confidence interval of a mean. None of fewer than two values.
pub fn mean_interval(values: &[f64]) -> Option<(f64, f64)> {
    let cell = Some(values.to_vec()).filter(|it| it.len() > 1)?;
    let (variance, freedom) = pooled([&cell]);
    let t = StudentsT::new(0.0, 1.0, freedom).ok()?.inverse_cdf(1.0 - ALPHA / 2.0);
    let reach = t * (variance / cell.len() as f64).sqrt();
    Some((mean(&cell) - reach, mean(&cell) + reach))
}

/// The two values that enclose the median of any distribution with a confidence of at least 95 %.
/// None of fewer than six values.
pub fn median_interval(values: &[f64]) -> Option<(f64, f64)> {
    let (mut sorted, count, mut tail) = (values.to_vec(), values.len(), 0.0);
    sorted.sort_by(f64::total_cmp);
    let is_rare = |below: &usize| {
        tail += (ways(count, *below) - count as f64 * 2_f64.ln()).exp();
        tail <= ALPHA / 2.0
    };
    let outside = (0..count).take_while(is_rare).last()?;
    Some((sorted[outside], sorted[count - 1 - outside]))
}

/// The p-value of a ratio of variances with these degrees of freedom (the F-test).
pub fn f_tail(ratio: f64, freedom: [usize; 2]) -> f64 {
    let f = FisherSnedecor::new(freedom[0] as f64, freedom[1] as f64).ok();
    f.filter(|_| ratio > 0.0).map_or(1.0, |it| it.sf(ratio))
}

/// The logarithms of one choice's trials at one load.
type Cell = Vec<f64>;

/// Compares two choices: for each load, in the same order, the values of their trials.
///
/// None where chance cannot be told: a value that is not above 0, a load without trials, a choice
/// without a repeat, or fewer than two repeats in all. Two trials of a coarse figure often tie, so
/// it takes three to believe that they never vary.
pub fn compare(a: &[Vec<f64>], b: &[Vec<f64>]) -> Option<Comparison> {
    let positive = |values: &Vec<f64>| !values.is_empty() && values.iter().all(|it| *it > 0.0);
    if a.is_empty() || a.len() != b.len() || !a.iter().chain(b).all(positive) {
        return None;
    }
    // One choice's spread says little of another's.
    if [a, b].iter().any(|cells| cells.iter().all(|values| values.len() < 2)) {
        return None;
    }
    let logs = |cells: &[Vec<f64>]| -> Vec<Cell> {
        cells.iter().map(|cell| cell.iter().map(|value| value.ln()).collect()).collect()
    };
    let cells = [logs(a), logs(b)].concat();
    let (difference, error) = estimate(&cells)?;
    if error == 0.0 && [a, b].iter().any(|cells| cells.concat().len() < 3) {
        return None;
    }
    let freedom = variances(&cells).and_then(|it| freedom(&it)).unwrap_or(1.0);
    Some(Comparison { difference, error, freedom, unpaired: None })
}

/// With fewer degrees of freedom, pairs lose much where the noise of two trials is not shared.
const PAIRED_FREEDOM: f64 = 4.0;

/// Fewer pairs all point the same way in one of eight runs, or more often.
const LEAST_SWAPPED: usize = 5;

/// [`compare`] for pairs: trials at the same place of a load's lists had the same random numbers.
pub fn compare_pairs(a: &[Vec<f64>], b: &[Vec<f64>]) -> Option<Comparison> {
    let welch = compare(a, b)?;
    if a.iter().zip(b).any(|(a, b)| a.len() != b.len() || a.len() < 2) {
        return Some(welch);
    }
    let of_load = |(a, b): (&Cell, &Cell)| {
        let differences: Cell = a.iter().zip(b).map(|(a, b)| a.ln() - b.ln()).collect();
        let (variance, freedom) = pooled([&differences]);
        (variance / a.len() as f64, freedom)
    };
    let parts = Vec::from_iter(a.iter().zip(b).map(of_load));
    let (variance, most) = parts.iter().fold((0.0, 0.0), |sum, it| (sum.0 + it.0, sum.1 + it.1));
    let error = f64::sqrt(variance) / a.len() as f64;
    // Two differences of a coarse figure often tie.
    if error < 1e-12 && most < 2.0 {
        return Some(welch);
    }
    let unpaired = (most < PAIRED_FREEDOM).then_some((welch.error, welch.freedom));
    let freedom = freedom(&parts).map_or(most, |it| it.min(most));
    Some(Comparison { error, freedom, unpaired, ..welch })
}

/// Values whose geometric mean is the arithmetic one of these, and has its standard error. A
/// geometric mean of what adds up would favour the choice that varies more.
///
/// That error is the jackknife's: how far the mean moves if a trial is left out. So a sum that is
/// mostly one bad trial is known to be uncertain.
pub fn additive(cells: &[Vec<f64>]) -> Vec<Vec<f64>> {
    let all = cells.iter().map(mean).sum::<f64>() / cells.len() as f64;
    let cell = |cell: &Cell| {
        let (own, others) = (mean(cell), (cell.len().max(2) - 1) as f64 * cells.len() as f64);
        let without = |value: &f64| (1.0 - (value - own) / (others * all)).max(1e-6);
        let pulls: Cell = cell.iter().map(|it| (-others * without(it).ln()).min(FAR)).collect();
        let middle = own / all - 1.0 - mean(&pulls);
        // Where nothing was counted at all, nobody knows how much that varies.
        pulls.iter().map(|pull| if all > 0.0 { all * (middle + pull).exp() } else { 0.0 }).collect()
    };
    cells.iter().map(cell).collect()
}

fn is_none(cell: &Cell) -> bool {
    !cell.is_empty() && cell.iter().all(|it| *it == 0.0)
}

/// Whether the loads at which nothing was counted are the same for both.
pub fn zeros_agree(a: &[Vec<f64>], b: &[Vec<f64>]) -> bool {
    a.iter().map(is_none).eq(b.iter().map(is_none))
}

/// [`compare`] for what adds up. Such values may have a long tail, which few trials do not show. So
/// a difference is also chance if trials that are dealt out anew often differ as much (a
/// permutation test). That takes four trials of each choice at one load, or more loads. Pairs
/// are only swapped. Five must all point the same way, and fewer are taken as unpaired.
pub fn compare_sums(a: &[Vec<f64>], b: &[Vec<f64>], are_paired: bool) -> Option<Comparison> {
    // A load at which neither has any adds nothing to the sums.
    let loads = (a.len() == b.len()).then(|| a.iter().cloned().zip(b.iter().cloned()))?;
    let (a, b): &(Vec<_>, Vec<_>) = &loads.filter(|(a, b)| !is_none(a) || !is_none(b)).unzip();
    let pairs = a.concat().len();
    let are_paired = are_paired && pairs >= LEAST_SWAPPED;
    let test = if are_paired { compare_pairs } else { compare };
    let found = test(&additive(a), &additive(b))?;
    let ways = |(a, b): (&Cell, &Cell)| -> f64 {
        (1..=a.len()).map(|it| (b.len() + it) as f64 / it as f64).product()
    };
    // Even trials that lie far apart are dealt out so again in two of all ways.
    let least_p = 2.0 / a.iter().zip(b).map(ways).product::<f64>();
    if least_p > 0.6 * ALPHA {
        return Some(found);
    }
    // The logarithm of a sum near 0 is unsure, but not which side is the lower one.
    let is_far_below = |(a, b): (&Cell, &Cell)| a.iter().all(|a| b.iter().all(|b| 2.0 * a < *b));
    if a.iter().zip(b).all(is_far_below) || b.iter().zip(a).all(is_far_below) {
        let by_order = found.with_p(least_p.max(ALPHA / 20.0));
        return Some(if by_order.reach(ALPHA) < found.reach(ALPHA) { by_order } else { found });
    }
    let each = || a.iter().flatten().zip(b.iter().flatten());
    let is_one_way = each().all(|(a, b)| a > b) || each().all(|(a, b)| a < b);
    if are_paired && is_one_way {
        return Some(found);
    }
    let p = if are_paired { swaps(a, b) } else { permutation(a, b) };
    let dealt = found.with_p(p.min(0.5));
    let is_wider = p > ALPHA && dealt.error.is_finite() && dealt.reach(ALPHA) > found.reach(ALPHA);
    Some(if is_wider { dealt } else { found })
}

/// How often the sums differ as much if the trials of each pair may change places.
fn swaps(a: &[Vec<f64>], b: &[Vec<f64>]) -> f64 {
    let of_load = |(a, b): (&Cell, &Cell)| {
        Vec::from_iter(a.iter().zip(b).map(|(own, other)| (own - other) / a.len() as f64))
    };
    let differences = Vec::from_iter(a.iter().zip(b).flat_map(of_load));
    let seen = differences.iter().sum::<f64>().abs();
    let mut random = Xoshiro256PlusPlus::seed_from_u64(SEED);
    let is_as_large = |_: &usize| {
        let swapped = differences.iter().map(|it| if random.random() { *it } else { -it });
        swapped.sum::<f64>().abs() >= seen * (1.0 - 1e-9)
    };
    (0..RESAMPLES).filter(is_as_large).count() as f64 / RESAMPLES as f64
}

/// How often the sums differ as much if the trials of each load are dealt out anew. This needs no
/// ratio, so it also tells about a choice that has counted nothing.
pub fn permutation(a: &[Vec<f64>], b: &[Vec<f64>]) -> f64 {
    let mut loads: Vec<(Cell, usize)> =
        a.iter().zip(b).map(|(a, b)| ([&a[..], b].concat(), a.len())).collect();
    let apart = |loads: &[(Cell, usize)]| {
        let of = |values: &[f64]| values.iter().sum::<f64>() / values.len() as f64;
        loads.iter().map(|(all, first)| of(&all[..*first]) - of(&all[*first..])).sum::<f64>().abs()
    };
    let (seen, mut random) = (apart(&loads), Xoshiro256PlusPlus::seed_from_u64(SEED));
    let is_as_large = |_: &usize| {
        loads.iter_mut().for_each(|(all, _)| all.shuffle(&mut random));
        apart(&loads) >= seen * (1.0 - 1e-9)
    };
    (0..RESAMPLES).filter(is_as_large).count() as f64 / RESAMPLES as f64
}

/// What each load adds to the variance of the sum of the differences, and from how many degrees of
/// freedom that is known. None with fewer than two repeats: a pair of trials that happen to be near
/// each other would make any difference sure.
fn variances(cells: &[Cell]) -> Option<Vec<(f64, f64)>> {
    let (first, second) = cells.split_at(cells.len() / 2);
    let of_cell = |cell: &Cell, other: &Cell, choice: &[Cell]| {
        // A single trial is taken to vary like those of its choice at other loads.
        let (own, freedom) = if cell.len() > 1 { pooled([cell]) } else { pooled(choice) };
        // Fewer trials may lie close together by luck.
        let least = if cell.len() < other.len() { pooled([cell, other]).0 } else { 0.0 };
        (own.max(least) / cell.len() as f64, freedom)
    };
    let of_load = |(a, b)| {
        let [(a, of_a), (b, of_b)] = [of_cell(a, b, first), of_cell(b, a, second)];
        let squares = a * a / of_a + b * b / of_b;
        (a + b, if squares > 0.0 { (a + b).powi(2) / squares } else { of_a + of_b })
    };
    (pooled(cells).1 >= 2.0).then(|| first.iter().zip(second).map(of_load).collect())
}

/// The variance within some cells, and its degrees of freedom.
fn pooled<'a>(cells: impl IntoIterator<Item = &'a Cell>) -> (f64, f64) {
    let (mut squares, mut freedom) = (0.0, 0.0);
    for cell in cells {
        let mean = mean(cell);
        squares += cell.iter().map(|value| (value - mean).powi(2)).sum::<f64>();
        freedom += (cell.len() - 1) as f64;
    }
    (squares / freedom, freedom)
}

/// The degrees of freedom of the sum of the variances.
fn freedom(parts: &[(f64, f64)]) -> Option<f64> {
    let sum: f64 = parts.iter().map(|(part, _)| part).sum();
    let squares: f64 = parts.iter().map(|(part, freedom)| part * part / (freedom + 2.0)).sum();
    (squares > 0.0).then(|| sum * sum / squares - 2.0)
}

/// The difference between the first half of the cells and the second, and its standard error.
fn estimate(cells: &[Cell]) -> Option<(f64, f64)> {
    let (first, second) = cells.split_at(cells.len() / 2);
    let difference = first.iter().map(mean).sum::<f64>() - second.iter().map(mean).sum::<f64>();
    let variance: f64 = variances(cells)?.iter().map(|(part, _)| part).sum();
    Some((difference / first.len() as f64, variance.sqrt() / first.len() as f64))
}

fn mean(values: &Cell) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}

/// Trials beyond one for each cell that a slope needs. With fewer it would add as much as it takes.
const SLOPE_FREEDOM: usize = 6;

/// How much the second number of each point follows the first within the cells, from 0 to 1: an
/// analysis of covariance. None where too few trials tell.
pub fn slope(cells: &[Vec<(f64, f64)>]) -> Option<f64> {
    let (mut products, mut squares, mut freedom) = (0.0, 0.0, 0);
    for cell in cells.iter().filter(|cell| !cell.is_empty()) {
        let mean =
            |of: fn(&(f64, f64)) -> f64| cell.iter().map(of).sum::<f64>() / cell.len() as f64;
        let (x, y) = (mean(|it| it.0), mean(|it| it.1));
        products += cell.iter().map(|it| (it.0 - x) * (it.1 - y)).sum::<f64>();
        squares += cell.iter().map(|it| (it.0 - x).powi(2)).sum::<f64>();
        freedom += cell.len() - 1;
    }
    (freedom >= SLOPE_FREEDOM && squares > 0.0).then(|| (products / squares).clamp(0.0, 1.0))
}

/// The logarithm of a binomial coefficient.
fn ways(of: usize, taken: usize) -> f64 {
    ln_binomial(of as u64, taken as u64)
}

/// How often a fair coin shows so many heads, or more.
pub fn heads(least: usize, tosses: usize) -> f64 {
    (least..=tosses).map(|it| (ways(tosses, it) - tosses as f64 * 2_f64.ln()).exp()).sum()
}

/// How often chance alone puts so many of the events into the first of two groups: each is events
/// and trials (Fisher's exact test, one-sided).
pub fn fisher((events, trials): (usize, usize), (others, other_trials): (usize, usize)) -> f64 {
    let all = events + others;
    let chance = |here: usize| {
        let split = ways(trials, here) + ways(other_trials, all - here);
        (split - ways(trials + other_trials, all)).exp()
    };
    (events..=all.min(trials)).map(chance).sum()
}

/// Which of several comparisons are more than chance, together wrong in at most 5 % of runs, and
/// the level at which each was judged (Holm, "A Simple Sequentially Rejective Multiple Test
/// Procedure", 1979).
pub fn holm(ps: &[f64]) -> Vec<(bool, f64)> {
    let mut order: Vec<usize> = (0..ps.len()).collect();
    order.sort_by(|a, b| ps[*a].total_cmp(&ps[*b]));
    let mut judged = vec![(false, ALPHA); ps.len()];
    // What could not be compared cannot be wrong.
    let tested = ps.iter().filter(|p| **p < 1.0).count();
    let (mut open, mut level) = (true, ALPHA);
    for (rank, index) in order.into_iter().enumerate() {
        // After the first one that may be chance, no interval must rule chance out.
        if open {
            level = ALPHA / tested.saturating_sub(rank).max(1) as f64;
        }
        open &= ps[index] <= level;
        judged[index] = (open, level);
    }
    judged
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use std::collections::BTreeMap;

    /// Values as trials have them: normal in logarithms, with this deviation; with `stalls`, every
    /// seventh has a long tail of its own.
    fn trials(
        random: &mut Xoshiro256PlusPlus,
        count: usize,
        spread: f64,
        stalls: bool,
    ) -> Vec<f64> {
        let mut one = || {
            let normal: f64 = (0..12).map(|_| random.random::<f64>()).sum::<f64>() - 6.0;
            let stalled = stalls && random.random::<f64>() < 0.15;
            let tail = if stalled { -random.random::<f64>().ln() * 1.5 } else { 0.0 };
            (normal * spread + tail).exp()
        };
        (0..count).map(|_| one()).collect()
    }

    /// How many of `runs` pairs are called different, the second `ratio` times the first.
    fn found(
        runs: u64,
        loads: usize,
        repeats: usize,
        spread: f64,
        stalls: bool,
        ratio: f64,
    ) -> usize {
        let different = |run: &u64| {
            let mut random = Xoshiro256PlusPlus::seed_from_u64(*run);
            let mut side = |times: f64| -> Vec<Vec<f64>> {
                let mut cell = || trials(&mut random, repeats, spread, stalls);
                (0..loads).map(|_| cell().iter().map(|it| it * times).collect()).collect()
            };
            let (a, b) = (side(1.0), side(ratio));
            compare(&a, &b).unwrap().p() <= ALPHA
        };
        use rayon::prelude::*;
        (0..runs).into_par_iter().filter(|run| different(run)).count()
    }

    #[test]
    fn equal_choices_are_seldom_called_different() {
        for (loads, repeats, stalls) in [(1, 3, false), (2, 4, true)] {
            let called = found(1_000, loads, repeats, 0.3, stalls, 1.0);
            assert!(called <= 70, "{called} of 1,000 with {loads} loads, {repeats} repeats");
        }
    }

    #[test]
    fn counts_of_trials_are_judged_exactly() {
        let ps = [((1, 1), (0, 1)), ((3, 3), (0, 3)), ((2, 3), (1, 3))].map(|(a, b)| fisher(a, b));
        assert_eq!(ps.map(|p| (p * 1e3).round()), [500.0, 50.0, 500.0]);
        assert!(fisher((35, 40), (0, 40)) < 1e-9);
    }

    #[test]
    fn a_doubling_is_seen_among_many_figures_and_no_interval_contradicts_its_verdict() {
        let doubled = compare(&[vec![67.3, 69.9, 71.9]], &[vec![35.2, 36.4, 37.3]]).unwrap();
        assert!(doubled.p() < ALPHA / 10.0, "{}", doubled.p());
        assert_eq!(holm(&[0.03, 0.04]), [(false, 0.025); 2]);
    }

    #[test]
    fn quiet_loads_do_not_vouch_for_a_noisy_one() {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
        for quiet in [2, 5] {
            let loads = [(2, 0.3), (quiet, 0.01), (quiet, 0.01), (quiet, 0.01)];
            let mut side =
                || loads.map(|(count, spread)| trials(&mut random, count, spread, false));
            let called = (0..100).filter(|_| compare(&side(), &side()).unwrap().p() <= ALPHA);
            assert!(called.count() <= 11, "with {quiet} trials at each quiet load");
        }
    }

    #[test]
    fn a_quiet_choice_does_not_vouch_for_a_noisy_one_with_fewer_trials() {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
        for sides in [[(2, 0.3), (6, 0.03)], [(2, 0.15), (5, 0.05)]] {
            let mut is_called = || {
                let [a, b] = sides.map(|(count, spread)| trials(&mut random, count, spread, false));
                compare(&[a], &[b]).unwrap().p() <= ALPHA
            };
            let called = (0..400).filter(|_| is_called()).count();
            // With one variance for both, it is about 160 and 90.
            assert!(called <= 44, "{called} of 400 with {sides:?}");
        }
    }

    /// The deviations from the mean, scaled to the variance of the trials themselves.
    fn residuals(cell: &Cell) -> Vec<f64> {
        if cell.len() < 2 {
            return Vec::new();
        }
        let (mean, n) = (mean(cell), cell.len() as f64);
        cell.iter().map(|value| (value - mean) * (n / (n - 1.0)).sqrt()).collect()
    }

    /// How far the calm trials of each cell of a run of `quorum.yaml` lie from their mean.
    fn real_residuals(column: &str) -> Vec<f64> {
        let mut rows = include_str!("tests/real_trials.csv").lines().map(|row| row.split(','));
        let at = rows.next().unwrap().position(|name| name == column).unwrap();
        let mut cells: BTreeMap<&str, Cell> = BTreeMap::new();
        for row in rows.map(Vec::from_iter) {
            cells.entry(row[0]).or_default().push(row[at].parse::<f64>().unwrap().ln());
        }
        cells.values().flat_map(residuals).collect()
    }

    /// How many of 1,000 pairs are called different, whose trials are drawn from those of a real
    /// run, and of which the second costs `ratio` times the first.
    fn found_in_real(column: &str, repeats: usize, ratio: f64) -> usize {
        let all = real_residuals(column);
        let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
        let mut different = || {
            let mut draw = |times: f64| -> Vec<Vec<f64>> {
                let mut one = || times * all[random.random_range(0..all.len())].exp();
                vec![(0..repeats).map(|_| one()).collect()]
            };
            let (a, b) = (draw(1.0), draw(ratio));
            compare(&a, &b).is_some_and(|it| it.p() <= ALPHA)
        };
        (0..1_000).filter(|_| different()).count()
    }

    #[test]
    fn equal_trials_of_a_real_run_are_seldom_called_different() {
        for column in ["server_cpu_us_per_operation", "response_p99_us"] {
            let called = found_in_real(column, 5, 1.0);
            assert!(called <= 70, "{called} of 1,000 by {column}");
        }
        let called = found_in_real("server_cpu_us_per_operation", 8, 1.1);
        assert!(called >= 800, "{called} of 1,000 with 10 % more CPU");
    }

    #[test]
    fn ten_percent_more_cpu_is_found_within_eight_repeats() {
        let called = found(200, 1, 8, 0.05, false, 1.1);
        assert!(called >= 170, "{called} of 200");
    }

    #[test]
    fn the_interval_holds_the_ratio_and_more_trials_make_it_narrow() {
        let a = vec![vec![2.0, 2.2, 2.1, 1.9]];
        let b = vec![vec![1.0, 1.1, 1.05, 0.95]];
        let compared = compare(&a, &b).unwrap();
        let (low, high) = compared.interval(ALPHA);
        assert!((compared.ratio() - 2.0).abs() < 1e-9);
        assert!(1.7 < low && low < 2.0 && 2.0 < high && high < 2.4, "{low}–{high}");
        assert!(compared.p() < 0.01 && compared.effort(1.01) > 10.0 * compared.effort(1.1));
    }

    #[test]
    fn without_repeats_or_with_zeros_chance_is_unknown() {
        assert!(compare(&[vec![1.0]], &[vec![2.0]]).is_none());
        assert!(compare(&[vec![1.0]], &[vec![1.2, 1.201]]).is_none());
        assert!(compare(&[vec![0.0, 1.0]], &[vec![2.0, 2.0]]).is_none());
        assert!(compare(&[vec![1.0, 1.0]], &[vec![]]).is_none());
        assert!(compare(&[vec![1.0; 2]], &[vec![2.0; 2]]).is_none());
        let exact = compare(&[vec![1.0; 3]], &[vec![2.0; 3]]).unwrap();
        assert!(exact.p() < ALPHA && (exact.interval(ALPHA).1 - 0.5).abs() < 1e-9);
    }

    #[test]
    fn holm_asks_more_of_many_comparisons_than_of_one() {
        let called = |ps: &[f64]| holm(ps).iter().map(|(real, _)| *real).collect::<Vec<_>>();
        assert_eq!(called(&[0.04]), [true]);
        assert_eq!(called(&[0.04, 0.01]), [true, true]);
        assert_eq!(called(&[0.04, 0.03]), [false, false]);
        assert_eq!(called(&[0.04, 0.001, 0.03]), [false, true, false]);
    }

    /// Trials on a machine whose kernel is now dear and now cheap, as measured on a virtual
    /// machine: by 14 %, of which the processor time follows 60 %.
    #[test]
    fn what_the_machine_does_is_taken_out() {
        let called = |times: f64| {
            let different = |run: &u64| {
                let mut random = Xoshiro256PlusPlus::seed_from_u64(*run);
                let mut normal = || (0..12).map(|_| random.random::<f64>()).sum::<f64>() - 6.0;
                let mut cell = |times: f64| -> Vec<(f64, f64)> {
                    let mut one = |_| {
                        let cost = 0.14 * normal();
                        (cost, 0.6 * cost + 0.035 * normal() + times.ln())
                    };
                    (0..8).map(&mut one).collect()
                };
                let cells = [cell(1.0), cell(times)];
                let slope = slope(&cells).unwrap();
                let steadied = cells.map(|cell| {
                    vec![cell.iter().map(|(cost, value)| (value - slope * cost).exp()).collect()]
                });
                compare(&steadied[0], &steadied[1]).unwrap().p() <= ALPHA
            };
            use rayon::prelude::*;
            (0..1_000u64).into_par_iter().filter(|run| different(run)).count()
        };
        let (equal, dearer) = (called(1.0), called(1.1));
        assert!(equal <= 70 && dearer >= 950, "{equal} {dearer}");
    }

    #[test]
    fn equal_sums_with_a_long_tail_are_seldom_called_different() {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
        // Mostly about 1, and in one trial of seven about 40.
        let mut trial =
            |_| (0.5 + random.random::<f64>()) * [1.0, 40.0][usize::from(random.random_bool(0.15))];
        let differ = |_: &usize| {
            let [a, b] = [(); 2].map(|()| [(0..10).map(&mut trial).collect()]);
            compare_sums(&a, &b, false).is_some_and(|it| it.p() < ALPHA)
        };
        let called = (0..100).filter(differ).count();
        assert!(called <= 6, "{called}");
    }

    #[test]
    fn one_bad_trial_does_not_make_the_other_choice_sure() {
        let p = |a: [f64; 5], b: [f64; 5]| {
            compare_sums(&[a.into()], &[b.into()], false).map(|it| it.p())
        };
        let low = [0.4, 0.5, 0.5, 0.6, 0.5];
        assert!(p([0.5, 0.7, 0.4, 0.6, 80.0], low) > Some(ALPHA));
        assert!(p([0.0, 0.0, 0.0, 0.0, 80.0], low) > Some(ALPHA));
        let loads = |low: f64| [vec![low, 1.01 * low], vec![2.0 * low, 2.01 * low]];
        assert!(compare_sums(&loads(20.0), &loads(1.0), false).is_some_and(|it| it.p() < ALPHA));
        assert!(p([15.0, 12.0, 18.0, 14.0, 20.0], low).is_some_and(|p| p < ALPHA));
    }

    #[test]
    fn one_small_count_among_zeros_does_not_hide_a_wide_gap() {
        let (few, many) = (vec![0.0, 0.0, 1.0, 0.0, 0.0], vec![99.0, 97.0, 105.0, 121.0, 98.0]);
        assert!(compare_sums(&[few], &[many], false).is_some_and(|it| it.p() < ALPHA / 2.0));
    }

    #[test]
    fn a_sum_that_is_one_trial_has_no_interval() {
        let [a, b] = [[0.0, 0.0, 1.0, 0.0, 0.0], [1.0, 0.0, 0.0, 0.0, 0.0]].map(|it| [it.into()]);
        assert_eq!(compare_sums(&a, &b, false).unwrap().interval(ALPHA), (0.0, f64::INFINITY));
    }

    #[test]
    fn a_load_without_any_does_not_void_a_sum() {
        let few = [vec![0.0; 5], vec![9.0, 11.0, 10.0, 12.0, 8.0]];
        let many = [vec![1.0, 0.0, 2.0, 1.0, 1.0], vec![99.0, 97.0, 105.0, 101.0, 93.0]];
        let found = compare_sums(&few, &many, false).unwrap();
        assert!(found.p() < ALPHA && (found.ratio() - 0.1).abs() < 1e-9);
    }

    /// Student's data on two soporifics (1908), for which t is 4.062 with 9 degrees of freedom.
    #[test]
    fn pairs_give_the_t_of_their_differences() {
        let first = [0.7, -1.6, -0.2, -1.2, -0.1, 3.4, 3.7, 0.8, 0.0, 2.0];
        let second = [1.9, 0.8, 1.1, 0.1, -0.1, 4.4, 5.5, 1.6, 4.6, 3.4];
        let [a, b] = [second, first].map(|it| [it.map(f64::exp).into()]);
        let found = compare_pairs(&a, &b).unwrap();
        assert!((found.difference / found.error - 4.062).abs() < 0.001);
        assert!(found.p() < 0.003 && compare(&a, &b).unwrap().p() > ALPHA);
        assert_eq!(compare_pairs(&a, &a).unwrap().interval(ALPHA), (1.0, 1.0));
    }

    #[test]
    fn equal_choices_differ_in_at_most_5_of_100_paired_runs() {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
        for (loads, repeats) in [(1, 3), (1, 5), (1, 10), (3, 2), (2, 4)] {
            let differ = |_: &usize| {
                let mut factor = |width: f64| {
                    (width * (0..12).map(|_| random.random::<f64>() - 0.5).sum::<f64>()).exp()
                };
                let luck = Vec::from_iter((0..loads * repeats).map(|_| factor(0.2)));
                let [a, b] = [(); 2].map(|()| {
                    let all = Vec::from_iter(luck.iter().map(|it| it * factor(0.1)));
                    Vec::from_iter(all.chunks(repeats).map(<[f64]>::to_vec))
                });
                compare_pairs(&a, &b).unwrap().p() < ALPHA
            };
            // At a true rate of 5 %, more come about in one test of 500.
            let count = (0..10_000).filter(differ).count();
            assert!(count <= 563, "{loads} loads, {repeats} repeats: {count} of 10,000");
        }
    }

    #[test]
    fn the_interval_of_few_pairs_agrees_with_their_test() {
        let a = [vec![1.0, 2.0, 4.0]];
        for b in [[1.1, 2.22, 4.38], [40.0, 10.0, 20.0]] {
            let found = compare_pairs(&a, &[b.into()]).unwrap();
            assert!(found.p() < ALPHA && (found.interval(found.p()).1 - 1.0).abs() < 1e-3);
        }
    }

    #[test]
    fn quantiles_of_students_t_are_those_of_the_tables() {
        for (freedom, known) in [(1.0, 12.706), (2.0, 4.303), (6.0, 2.447), (1e3, 1.962)] {
            let found = limit(freedom, ALPHA);
            assert!((found - known).abs() < 0.001, "{found} with {freedom}");
        }
    }
}
