//! Axes: the place of each value, and the ticks with their labels.

use super::wrap;
use crate::number;

pub(super) const TICK_SIZE: f64 = 12.0;
pub(super) const TICK_LINE: f64 = 13.0;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Scale {
    Linear,
    /// Equal ratios are equal lengths. Values must be above 0.
    Log,
    /// Logarithmic, with 0 drawn at this value, behind a break in the axis.
    LogWithZero(f64),
    /// Percentiles from 0 to below 100, by how rare what lies beyond is: 90, 99 and 99.9 are one
    /// length apart.
    Percentile,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Axis {
    pub name: String,
    pub scale: Scale,
    pub from: f64,
    pub to: f64,
    /// Values with a label.
    pub ticks: Vec<(f64, String)>,
    /// Values with a minor tick only.
    pub fine: Vec<f64>,
}

impl Axis {
    /// 0 at the beginning of the axis, 1 at its end.
    pub fn position(&self, value: f64) -> f64 {
        let [value, from, to] = [value, self.from, self.to].map(|value| self.project(value));
        (value - from) / (to - from)
    }

    fn project(&self, value: f64) -> f64 {
        match self.scale {
            Scale::Linear => value,
            Scale::Log => value.max(f64::MIN_POSITIVE).log10(),
            Scale::LogWithZero(zero) => if value > 0.0 { value } else { zero }.log10(),
            Scale::Percentile => -(1.0 - value / 100.0).max(1e-9).log10(),
        }
    }

    /// A log scale that holds all `values`; those that are not above 0 have no place on it.
    pub fn log(name: &str, values: &[f64]) -> Self {
        let shown: Vec<f64> = values.iter().copied().filter(|value| *value > 0.0).collect();
        let (low, high) = number::spread(&shown).unwrap_or((0.1, 10.0));
        let from = step_below(low * 0.97);
        let (from, to) = with_third_decade(from, step_above(high * 1.03).max(from * 10.0));
        let decades = (to * 1.001).log10().floor() - (from * 0.999).log10().floor();
        let short = (to / from).log10() < 2.2 || decades < LEAST_LABELS as f64;
        let (mut ticks, mut fine) = (Vec::new(), Vec::new());
        let first = from.log10().floor() as i32;
        for decade in first..=to.log10().ceil() as i32 {
            for digit in 1..10 {
                let value = f64::from(digit) * 10f64.powi(decade);
                if value < from * 0.999 || value > to * 1.001 {
                    continue;
                }
                if digit == 1 || (short && matches!(digit, 2 | 5)) {
                    ticks.push((value, log_label(value)));
                } else {
                    fine.push(value);
                }
            }
        }
        Self { name: name.into(), scale: Scale::Log, from, to, ticks, fine }
    }

    /// As [`Axis::fitting`], but a 0 among values that span decades gets a place of its own.
    pub fn with_zero(name: &str, values: &[f64]) -> Self {
        let others: Vec<f64> = values.iter().copied().filter(|value| *value != 0.0).collect();
        let axis = Self::fitting(name, &others);
        if axis.scale == Scale::Log { Self::log_with_zero(name, values) } else { axis }
    }

    pub fn log_with_zero(name: &str, values: &[f64]) -> Self {
        let mut axis = Self::log(name, values);
        if values.contains(&0.0) {
            let span = axis.to / axis.from;
            let zero = axis.from / span.powf(0.16);
            (axis.scale, axis.from) = (Scale::LogWithZero(zero), zero / span.powf(0.05));
            axis.ticks.insert(0, (0.0, "0".to_string()));
        }
        axis
    }

    /// For a scatter plot: a linear axis starts at the last round number below the values.
    pub fn around(name: &str, values: &[f64]) -> Self {
        let axis = Self::with_zero(name, values);
        let Some((low, high)) = number::spread(values) else { return axis };
        if axis.scale != Scale::Linear || low <= 0.0 {
            return axis;
        }
        let span = (high - low).max(high / 10.0);
        let step = step_above(span / 7.0);
        let first = ((low - span / 30.0) / step).floor().max(0.0);
        let last = ((high + span / 30.0) / step).ceil();
        let ticks = (first as u32..=last as u32).map(|index| f64::from(index) * step);
        let ticks = ticks.map(|value| (value, number::significant(value))).collect();
        Self { from: first * step, to: last * step, ticks, ..axis }
    }

    /// For the values of a setting: logarithmic if the lowest would crowd on a linear axis.
    pub fn of_settings(values: &[f64]) -> Self {
        let mut values = values.to_vec();
        values.sort_by(f64::total_cmp);
        values.dedup();
        let (low, high) = number::spread(&values).unwrap_or((0.0, 1.0));
        let is_crowded = values.len() > 2 && values[(values.len() - 1) / 2] < high / 9.5;
        let is_geometric = values.len() > 2
            && high >= 10.0 * low
            && values.windows(2).all(|it| low > 0.0 && it[1] >= 2.0 * it[0])
            && values[1] - low < high / 4.0;
        if low < 0.0 || !is_crowded && !is_geometric {
            return Self::from_zero("", &values).whole_for(&values);
        }
        let mut axis = Self::log_with_zero("", &values);
        if low > 0.0 {
            let margin = (high / low).powf(0.06);
            let (from, to) = (low / margin, high * margin);
            axis.ticks.retain(|it| (from..=to).contains(&it.0));
            axis.fine.retain(|it| (from..=to).contains(it));
            (axis.from, axis.to) = (from, to);
            let is_apart = |it: &[f64]| axis.position(it[1]) - axis.position(it[0]) > 0.12;
            if values.windows(2).all(is_apart) {
                axis.fine.extend(axis.ticks.iter().map(|it| it.0));
                axis.ticks = values.iter().map(|it| (*it, number::significant(*it))).collect();
            }
        }
        axis
    }

    /// If a value is 0, a linear axis begins a little below it, so that it is clear of the frame.
    pub fn clear_of_zero(mut self, values: &[f64]) -> Self {
        if self.scale == Scale::Linear && self.from == 0.0 && values.contains(&0.0) {
            self.from = -0.07 * self.to;
        }
        self
    }

    /// Without ticks at fractions, if no value is one.
    pub fn whole_for(mut self, values: &[f64]) -> Self {
        let are_whole = values.iter().all(|it| it.fract() == 0.0);
        self.ticks.retain(|it| !are_whole || it.0.fract() == 0.0);
        self
    }

    /// Linear, with exactly these ends.
    pub fn between(from: f64, to: f64) -> Self {
        let to = if to > from { to } else { from + 1.0 };
        let step = step_above((to - from) / 8.0);
        let ticks = ((from / step).ceil() as u64..=(to / step) as u64).map(|it| it as f64 * step);
        let ticks = ticks.map(|value| (value, number::significant(value))).collect();
        Self { name: String::new(), scale: Scale::Linear, from, to, ticks, fine: Vec::new() }
    }

    /// A place for each label, at 0, 1, 2 … from the left.
    pub fn categories(labels: Vec<String>) -> Self {
        let (from, to) = (-0.5, labels.len() as f64 - 0.5);
        let ticks = (0..).map(f64::from).zip(labels).collect();
        Self { name: String::new(), scale: Scale::Linear, from, to, ticks, fine: Vec::new() }
    }

    /// The position of the break between 0 and the logarithmic part.
    pub fn gap(&self) -> Option<f64> {
        matches!(self.scale, Scale::LogWithZero(_)).then(|| self.position(0.0) + 0.075)
    }

    /// Whether it is linear, and its labels are its values.
    fn is_plain(&self) -> bool {
        self.scale == Scale::Linear && self.ticks.iter().all(|it| it.1 == number::significant(it.0))
    }

    /// Where the lines of the grid are, given the ticks that have a label.
    pub fn grid(&self, labelled: &[(f64, String)]) -> Vec<f64> {
        if self.is_plain() { labelled } else { &self.ticks }.iter().map(|it| it.0).collect()
    }

    /// Ticks whose labels do not touch on an axis of `length` pixels: round ones, and at least
    /// [`LEAST_LABELS`] if so many fit.
    pub fn spaced(&self, length: f64, extent: impl Fn(&str) -> f64) -> Vec<(f64, String)> {
        let fits = |ticks: &Vec<(f64, String)>| {
            ticks.windows(2).all(|pair| {
                let distance = (self.position(pair[1].0) - self.position(pair[0].0)).abs() * length;
                distance >= f64::midpoint(extent(&pair[0].1), extent(&pair[1].1))
            })
        };
        let mut ticks = self.ticks.clone();
        ticks.sort_by(|a, b| a.0.total_cmp(&b.0));
        if fits(&ticks) {
            return ticks;
        }
        if let Some(rounder) =
            self.rounder(&ticks).filter(|it| it.len() >= LEAST_LABELS && fits(it))
        {
            return rounder;
        }
        let is_decade = |value: f64| (value.log10() - value.log10().round()).abs() < 1e-9;
        let mut round = ticks.clone();
        round.retain(|it| it.0 == 0.0 || is_decade(it.0));
        if self.scale == Scale::Linear || round.len() < 2 {
            round.clone_from(&ticks);
        }
        let every = |step| Vec::from_iter(round.iter().step_by(step).cloned());
        let mut shown = (1..=round.len()).map(every).find(fits).unwrap_or_default();
        // On a linear axis, uneven labels would mislead.
        for tick in ticks.iter().rev().filter(|_| self.scale != Scale::Linear) {
            let mut more = shown.clone();
            more.insert(more.partition_point(|it| it.0 < tick.0), tick.clone());
            if shown.len() < LEAST_LABELS && fits(&more) {
                shown = more;
            }
        }
        shown
    }

    /// The ticks of a plain axis at the next larger round step.
    fn rounder(&self, ticks: &[(f64, String)]) -> Option<Vec<(f64, String)>> {
        let step = step_above((ticks.get(1).filter(|_| self.is_plain())?.0 - ticks[0].0) * 1.5);
        let (first, last) = ((self.from / step - 1e-9).ceil(), (self.to / step + 1e-9).floor());
        let values = (first as i64..=last as i64).map(|it| it as f64 * step);
        Some(values.map(|it| (it, number::significant(it))).collect())
    }

    /// Log where the values are above 0 and span more than one and a half decades, else linear from
    /// 0, or from below it where there are such values.
    pub fn fitting(name: &str, values: &[f64]) -> Self {
        let (low, high) = number::spread(values).unwrap_or((0.0, 1.0));
        if low > 0.0 && (high / low).log10() > LOG_FROM_DECADES {
            return Self::log(name, values);
        }
        Self::from_zero(name, values)
    }

    /// Linear, and holds 0 and all values.
    pub fn from_zero(name: &str, values: &[f64]) -> Self {
        let (low, high) = number::spread(values).unwrap_or((0.0, 1.0));
        if low >= 0.0 {
            return Self::linear_to(name, high * 1.08, 6);
        }
        let mut axis = Self::linear(name, high.max(-low) * 1.06, 5);
        let below: Vec<_> = axis.ticks.iter().skip(1).map(|(value, _)| -value).collect();
        axis.ticks.extend(below.into_iter().map(|value| (value, number::significant(value))));
        axis.from = -axis.to;
        axis
    }

    /// From 0 to a round number not below `high`, with about `count` ticks.
    pub fn linear(name: &str, high: f64, count: usize) -> Self {
        let high = if high.is_finite() && high > 0.0 { high } else { 1.0 };
        let step = step_above(high / count as f64);
        let steps = (high / step * 0.9999).ceil();
        let value = |index: usize| index as f64 * step;
        let ticks =
            (0..=steps as usize).map(|index| (value(index), number::significant(value(index))));
        Self {
            name: name.into(),
            scale: Scale::Linear,
            from: 0.0,
            to: steps * step,
            ticks: ticks.collect(),
            fine: Vec::new(),
        }
    }

    /// As [`Axis::linear`], but ends at `end` and not at the next round number.
    pub fn linear_to(name: &str, end: f64, count: usize) -> Self {
        let mut axis = Self::linear(name, end, count);
        if end > 0.0 {
            axis.to = end;
            axis.ticks.retain(|(value, _)| *value <= end);
        }
        axis
    }

    /// A row for each label, at 0, 1, 2 … from the top. Labels wrap at `width` pixels.
    pub fn rows(labels: Vec<String>, width: f64) -> Self {
        let (from, to) = (labels.len() as f64 - 0.5, -0.5);
        let wrapped = labels.iter().map(|it| wrap::phrases(it, width, TICK_SIZE).join("\n"));
        let ticks = (0..).map(f64::from).zip(wrapped).collect();
        Self { name: String::new(), scale: Scale::Linear, from, to, ticks, fine: Vec::new() }
    }

    /// The pixels that [`Self::rows`] need for their labels.
    pub fn height(&self) -> f64 {
        let lines = self.ticks.iter().map(|(_, label)| label.lines().count()).fold(1, usize::max);
        ((TICK_LINE + 3.0) * lines as f64) * self.ticks.len() as f64
    }

    /// From below the median, which so stands free of the axis, to 99.99 %.
    pub fn percentiles(name: &str) -> Self {
        let ticks = crate::tidy::TAIL_TICKS.map(|value| (value, value.to_string()));
        Self {
            name: name.into(),
            scale: Scale::Percentile,
            from: 30.0,
            to: 99.992,
            ticks: ticks.to_vec(),
            fine: Vec::new(),
        }
    }
}

/// Two labels do not show whether an axis is linear.
const LEAST_LABELS: usize = 3;

/// What a log axis needs at least; less is easier to read on a linear one.
const LOG_FROM_DECADES: f64 = 1.5;

/// Widens a logarithmic axis by one step, if it then has three powers of ten to label.
fn with_third_decade(from: f64, to: f64) -> (f64, f64) {
    let decades =
        |from: f64, to: f64| (to * 1.001).log10().floor() - (from * 0.999).log10().floor();
    let mut ends = [(from, to), (from, to * 2.0), (from / 2.0, to)].into_iter();
    ends.find(|it| decades(it.0, it.1) >= LEAST_LABELS as f64).unwrap_or((from, to))
}

fn log_label(value: f64) -> String {
    match value {
        value if value < 0.000_99 => format!("{value:.0e}"),
        value if value < 0.999 => format!("{value:.4}").trim_end_matches('0').to_string(),
        value => number::grouped(value),
    }
}

/// The next value of 1, 2, 5 times a power of ten, at or below.
fn step_below(value: f64) -> f64 {
    let decade = 10f64.powf(value.log10().floor());
    [5.0, 2.0, 1.0].map(|m| m * decade).into_iter().find(|step| *step <= value).unwrap_or(decade)
}

fn step_above(value: f64) -> f64 {
    let decade = 10f64.powf(value.log10().floor());
    let steps = [1.0, 2.0, 5.0, 10.0].map(|multiple| multiple * decade);
    steps.into_iter().find(|step| *step >= value).unwrap_or(decade * 10.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels(axis: &Axis) -> Vec<&str> {
        axis.ticks.iter().map(|(_, label)| label.as_str()).collect()
    }

    #[test]
    fn a_long_log_axis_labels_decades_and_a_short_one_more() {
        let long = Axis::log("ms", &[0.08, 901.0]);
        assert_eq!(labels(&long), ["0.1", "1", "10", "100", "1,000"]);
        let short = Axis::log("ms", &[0.6, 3.0]);
        assert_eq!(labels(&short), ["0.5", "1", "2", "5"]);
        assert!((short.position(0.5)).abs() < 1e-9 && (short.position(5.0) - 1.0).abs() < 1e-9);
    }

    #[test]
    fn an_axis_is_logarithmic_where_values_span_decades() {
        assert_eq!(Axis::fitting("s", &[1.0, 20.0]).scale, Scale::Linear);
        assert_eq!(Axis::fitting("s", &[0.0, 2_000.0]).scale, Scale::Linear);
        let log = Axis::fitting("s", &[3e-5, 0.01]);
        assert_eq!((log.scale, labels(&log)[0]), (Scale::Log, "1e-4"));
        let below = Axis::fitting("s", &[-3.0, 1.0]);
        assert_eq!((below.from, below.to), (-4.0, 4.0));
    }

    #[test]
    fn a_short_axis_keeps_three_round_labels() {
        let shown = |axis: Axis| {
            let ticks = axis.spaced(90.0, |it| 6.0 + 7.0 * it.len() as f64);
            Vec::from_iter(ticks.into_iter().map(|it| it.1))
        };
        assert_eq!(shown(Axis::from_zero("", &[1.0])), ["0", "0.5", "1"]);
        assert_eq!(shown(Axis::log("", &[0.3, 40.0])), ["1", "10", "100"]);
        assert_eq!(shown(Axis::log("", &[0.1, 3.0])), ["0.1", "1", "10"]);
    }

    #[test]
    fn percentiles_are_spaced_by_rarity() {
        let axis = Axis::percentiles("%");
        let gap = |a: f64, b: f64| axis.position(b) - axis.position(a);
        assert!((gap(90.0, 99.0) - gap(99.0, 99.9)).abs() < 1e-9);
        assert!((gap(99.0, 99.9) - gap(99.9, 99.99)).abs() < 1e-6);
    }

    #[test]
    fn linear_axes_end_on_a_round_number() {
        assert_eq!(labels(&Axis::linear("1/s", 5_900.0, 4)), ["0", "2,000", "4,000", "6,000"]);
        assert_eq!(labels(&Axis::linear("s", 0.0, 4)), ["0", "0.5", "1"]);
    }
}
