//! Combines the trials of a cell into the one value that tables, figures and sentences show.

use super::Metric;
use super::recorded::NOT_FOUND_SHARE;
use crate::collect::distinct;
use crate::number;
use crate::record::{Trial, Value, deciding, is_kind, kinds_of, usage};
use quorate_checks::statistics::{
    Comparison, compare, compare_pairs, compare_sums, mean_interval, median_interval, zeros_agree,
};

/// The share of operations that may fail by default.
pub(crate) const MOST_FAILED: f64 = 0.01;

/// A metric over the trials of one cell.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Estimate {
    /// The median, or the mean of rare events.
    pub value: f64,
    pub trials: usize,
    /// The lowest and the highest trial.
    pub range: (f64, f64),
    /// The 95 % confidence interval of `value`. None of a single trial.
    pub interval: Option<(f64, f64)>,
    /// If trials know only bounds: the middle lower and upper one. `value` is the worse of them.
    pub bounds: Option<(f64, f64)>,
    /// The trials that have only a lower bound. They count with it.
    pub censored: usize,
    /// `value` would be higher if those trials had gone on.
    pub is_lower_bound: bool,
}

impl Estimate {
    pub fn median(values: &[f64]) -> Option<Estimate> {
        let (value, range) = (number::median(values)?, number::spread(values)?);
        // Too few trials for ranks need a model, in which mean and median coincide.
        let interval = median_interval(values).or_else(|| match range.0 > 0.0 {
            true => mean_interval(&Vec::from_iter(values.iter().map(|it| it.ln())))
                .map(|(low, high)| (low.exp(), high.exp())),
            false => mean_interval(values),
        });
        let (trials, bounds, censored, is_lower_bound) = (values.len(), None, 0, false);
        let found = Estimate { value, trials, range, interval, bounds, censored, is_lower_bound };
        Some(found.up_to(f64::MAX))
    }

    /// Keeps the interval around the value, and within what the metric can be.
    fn up_to(self, most: f64) -> Estimate {
        let least = if self.range.0 < 0.0 { f64::MIN } else { 0.0 };
        let cut = |(low, high): (f64, f64)| {
            (low.max(least).min(self.value), high.min(most).max(self.value))
        };
        Estimate { interval: self.interval.map(cut), ..self }
    }

    /// Its value, unless that is only a lower bound.
    pub fn known(self) -> Option<f64> {
        (!self.is_lower_bound).then_some(self.value)
    }
}

impl Metric {
    /// The value of a cell, given all its trials.
    pub(crate) fn estimate(&self, trials: &[&Trial]) -> Option<Estimate> {
        self.combine(&Vec::from_iter(self.counted(trials).iter().map(|it| self.read(it))))
    }

    /// The same, given the values of the trials that count.
    pub(crate) fn combine(&self, values: &[Value]) -> Option<Estimate> {
        let ends = |it: &Value| Some((it.low()?, it.ends().map_or(f64::MAX, |it| it.1)));
        let (lows, highs): (Vec<f64>, Vec<f64>) = values.iter().filter_map(ends).unzip();
        let low = self.estimate_of(&lows)?;
        if let censored @ 1.. = values.iter().filter(|it| it.is_censored()).count() {
            let is_lower_bound = self.is_averaged() || number::median(&highs) != Some(low.value);
            return Some(Estimate { interval: None, censored, is_lower_bound, ..low });
        }
        if lows == highs {
            return Some(low);
        }
        let high = self.estimate_of(&highs)?;
        Some(Estimate {
            range: (low.range.0, high.range.1),
            interval: low.interval.zip(high.interval).map(|(low, high)| (low.0, high.1)),
            bounds: Some((low.value, high.value)),
            ..if self.higher_is_better() { low } else { high }
        })
    }

    /// The same, given their numbers.
    pub(crate) fn estimate_of(&self, values: &[f64]) -> Option<Estimate> {
        let mut found = Estimate::median(values)?;
        if self.is_averaged() {
            (found.value, found.interval) = (number::mean(values), mean_interval(values));
        }
        let is_fraction = (self.is_share() || self.is_computed()) && found.range.1 <= 1.0;
        Some(found.up_to(if is_fraction { 1.0 } else { f64::MAX }))
    }

    /// The trials of a cell that count for this metric. A busy machine neither changes a placement
    /// nor excuses a violation.
    pub(crate) fn counted<'a>(&self, trials: &[&'a Trial]) -> Vec<&'a Trial> {
        self.telling(if self.is_computed() || self.counts_violations() {
            trials.to_vec()
        } else {
            deciding(trials)
        })
    }

    /// A mean of bad events is of the trials that had some, if any had.
    pub(crate) fn telling<'a>(&self, mut trials: Vec<&'a Trial>) -> Vec<&'a Trial> {
        if trials.iter().any(|it| self.applies_to(it)) {
            trials.retain(|it| self.applies_to(it));
        }
        let Some(events) = self.0.events.map(Metric::from) else { return trials };
        if trials.iter().any(|it| events.of(it) > Some(0.0)) {
            trials.retain(|it| events.of(it) != Some(0.0));
        }
        trials
    }

    /// Trials with few events mostly lack the long ones, so their median would be too low.
    pub(crate) fn is_averaged(&self) -> bool {
        self.is_rare() || self.is_of_events()
    }

    /// What several trials had together. The median would hide events that most of them lack.
    pub(crate) fn middle(&self, values: &[f64]) -> Option<f64> {
        let mean = || values.iter().sum::<f64>() / values.len() as f64;
        (self.is_averaged() && !values.is_empty()).then(mean).or_else(|| number::median(values))
    }

    /// Its arithmetic mean in the trials that count; 0 without any.
    pub(crate) fn mean(&self, trials: &[&Trial]) -> f64 {
        number::mean(&Vec::from_iter(self.counted(trials).iter().filter_map(|it| self.of(it))))
    }

    /// How many operations or events its values are computed from.
    pub(crate) fn population(&self, trials: &[&Trial]) -> f64 {
        let of = |trial: &&Trial| match self.quantity() {
            _ if self.window().is_some() => self.operations_per_window(trial),
            None | Some(NOT_FOUND_SHARE) => Some(usage::attempts(trial)),
            Some(it) => Some(trial.measure(it.name)?.samples as f64),
        };
        trials.iter().filter_map(of).sum()
    }

    /// Whether none of these trials saw a violation.
    pub(crate) fn is_clean(&self, trials: &[&Trial]) -> bool {
        let clean = f64::from(*self == Metric::overlap());
        trials.iter().all(|it| self.of(it).is_none_or(|it| it == clean))
    }

    /// A latency of all writes as that of each kind, as a ceiling takes it. Others as they are.
    pub(crate) fn by_kind(&self, trials: &[&Trial]) -> Vec<Metric> {
        let Some((kind, percentile)) = self.whole().percentile() else { return vec![self.clone()] };
        let absent = trials.iter().flat_map(|trial| trial.judged.absent.clone());
        let kinds = distinct(kinds_of(trials).into_iter().chain(absent));
        kinds
            .iter()
            .filter(|it| is_kind(it, kind))
            .map(|it| Metric::latency(it, percentile).limited_to(self.window()))
            .collect()
    }

    /// The share of operations that may fail before it says nothing. Those that fail may be the
    /// slow ones, so it is at most half of the tail above a percentile.
    pub(crate) fn tolerated_failures(&self) -> f64 {
        let half_tail = |(_, percentile): (_, f64)| (100.0 - percentile) / 200.0;
        self.whole().percentile().map_or(MOST_FAILED, |it| half_tail(it).clamp(1e-6, MOST_FAILED))
    }

    /// A percentile jumps between quick and slow requests, so two trials may agree by chance.
    pub fn least_trials(&self) -> usize {
        if self.whole().timing().is_some() { 3 } else { 1 }
    }

    /// What stands for a confidence interval that is too wide to have two ends.
    pub(crate) fn too_few(&self) -> &'static str {
        if self.adds_up() { "too few events" } else { "too few trials" }
    }

    /// [`compare`], if both sides have enough repeats for this metric. More loads are no repeats.
    pub(crate) fn compare(
        &self,
        a: &[Vec<f64>],
        b: &[Vec<f64>],
        are_paired: bool,
    ) -> Option<Comparison> {
        let has_enough =
            |cells: &[Vec<f64>]| cells.iter().any(|it| it.len() >= self.least_trials());
        let has_ratio = a.iter().chain(b).flatten().all(|it| *it >= 0.0);
        (has_ratio && has_enough(a) && has_enough(b) && (!self.is_of_events() || zeros_agree(a, b)))
            .then(|| match are_paired {
                _ if self.adds_up() => compare_sums(a, b, are_paired),
                true => compare_pairs(a, b),
                false => compare(a, b),
            })?
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_detector_does_not_win_by_varying_more() {
        let [wide, narrow] = [[0.1, 2.1], [0.9, 1.0]].map(|it| [it.repeat(20)]);
        let time = Metric::parse("detection_time_s").unwrap();
        assert!(time.compare(&wide, &narrow, false).unwrap().ratio() > 1.1);
    }
}
