//! Where a value stands in a panel: per cent from the left, pixels from the top.

use crate::number;
use serde::Serialize;

/// A mark on an axis.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Tick {
    pub at: f64,
    pub text: String,
}

/// The height of a panel, low values at its foot.
#[derive(Clone, Copy, Debug)]
pub struct Scale {
    low: f64,
    high: f64,
    height: f64,
    is_log: bool,
}

impl Scale {
    /// Equal distances are equal ratios. Whole steps of 1, 2 and 5 hold all values.
    pub fn log(values: impl Iterator<Item = f64>, height: f64) -> Scale {
        let values: Vec<f64> = values.filter(|it| *it > 0.0).collect();
        let (low, high) = number::spread(&values).unwrap_or((1.0, 10.0));
        let (low, high) = (step_below(low), step_above(high * 1.000_1));
        Scale { low: low.ln(), high: high.ln(), height, is_log: true }
    }

    /// From 0.
    pub fn linear(values: impl Iterator<Item = f64>, height: f64) -> Scale {
        let most = values.filter(|it| it.is_finite()).fold(0.0, f64::max);
        Scale { low: 0.0, high: step_above(most.max(1.0)), height, is_log: false }
    }

    pub fn y(&self, value: f64) -> f64 {
        let value = if self.is_log { value.ln() } else { value };
        let share = ((value - self.low) / (self.high - self.low)).clamp(0.0, 1.0);
        round(self.height * (1.0 - share))
    }

    pub fn has(&self, value: f64) -> bool {
        let value = if self.is_log { value.ln() } else { value };
        (self.low..=self.high).contains(&value)
    }

    /// Few enough to be read: decades, or steps of 1, 2 and 5 where there are less than two.
    pub fn ticks(&self) -> Vec<Tick> {
        let tick = |value: f64| Tick { at: self.y(value), text: number::significant(value) };
        if !self.is_log {
            return [0.0, self.high / 2.0, self.high].map(tick).into();
        }
        let decades = (self.high - self.low) / 10_f64.ln();
        let first = self.low / 10_f64.ln();
        let steps: &[f64] = if decades < 1.7 { &[1.0, 2.0, 5.0] } else { &[1.0] };
        let exponents = first.floor() as i32..=(self.high / 10_f64.ln()).ceil() as i32;
        let values =
            exponents.flat_map(|power| steps.iter().map(move |it| it * 10_f64.powi(power)));
        let inside = |value: &f64| {
            let at = value.ln();
            at > self.low - 1e-6 && at < self.high + 1e-6
        };
        values.filter(inside).map(tick).collect()
    }
}

/// One digit after the point is finer than any screen.
pub fn round(value: f64) -> f64 {
    (value * 10.0).round() / 10.0
}

const STEPS: [f64; 4] = [1.0, 2.0, 5.0, 10.0];

fn step_below(value: f64) -> f64 {
    let decade = 10_f64.powf(value.log10().floor());
    let below = STEPS.iter().rev().map(|step| step * decade).find(|step| *step <= value * 1.000_1);
    below.unwrap_or(decade)
}

fn step_above(value: f64) -> f64 {
    let decade = 10_f64.powf(value.log10().floor());
    let above = STEPS.iter().map(|step| step * decade).find(|step| *step >= value);
    above.unwrap_or(decade * 10.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(scale: &Scale) -> Vec<String> {
        scale.ticks().into_iter().map(|tick| tick.text).collect()
    }

    #[test]
    fn all_values_are_inside_and_equal_ratios_are_equally_far() {
        let scale = Scale::log([0.3, 40.0].into_iter(), 100.0);
        assert_eq!(texts(&scale), ["1", "10"]);
        assert!(scale.y(0.3) < 100.0 && scale.y(40.0) > 0.0);
        let steps = [scale.y(1.0) - scale.y(2.0), scale.y(10.0) - scale.y(20.0)];
        assert!((steps[0] - steps[1]).abs() < 0.2, "{steps:?}");
    }

    #[test]
    fn a_narrow_range_has_more_marks() {
        assert_eq!(texts(&Scale::log([1.1, 4.0].into_iter(), 100.0)), ["1", "2", "5"]);
        assert_eq!(texts(&Scale::linear([700.0].into_iter(), 100.0)), ["0", "500", "1,000"]);
        assert_eq!(Scale::linear([].into_iter(), 100.0).y(0.0), 100.0);
    }
}
