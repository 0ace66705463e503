//! The name and the values of a metric as text.

use super::definition::{Digits, Phrase};
use super::{Estimate, Metric, Unit};
use crate::number;
use crate::record::{Measure, Trial};

impl Metric {
    /// The name in words: `read p99`, `CPU per operation`.
    pub(crate) fn words(&self) -> String {
        self.0.words.clone()
    }

    /// The name where no value follows it: `lost writes`.
    pub(crate) fn title(&self) -> String {
        self.0.title.clone()
    }

    /// `lowest read p99`, `fewest lost writes`, or the opposite.
    pub(crate) fn superlative(&self, is_highest: bool) -> String {
        let title = self.title();
        let is_plural = title.split(" per ").next().is_some_and(|it| it.ends_with('s'));
        let word = match (matches!(self.unit(), Unit::Count(_)) && is_plural, is_highest) {
            (true, true) => "most",
            (true, false) => "fewest",
            (false, true) => "highest",
            (false, false) => "lowest",
        };
        format!("{word} {title}")
    }

    /// The name and unit for a column or an axis, such as `read p99 (ms)`.
    pub(crate) fn heading(&self) -> String {
        let (title, unit) = (self.title(), self.unit().shown());
        match self.0.heading {
            Some(heading) => heading.to_string(),
            None if self.0.is_factor || title.split(' ').any(|it| it == unit) => title,
            None => format!("{title} ({unit})"),
        }
    }

    /// A rounded value without its unit.
    pub(crate) fn number(&self, value: f64) -> String {
        match (self.unit(), self.0.digits) {
            (Unit::Share | Unit::ShareOfTime, _) => number::significant(round(value * 100.0, 2)),
            (Unit::OperationsPerSecond, _) => number::count(value),
            (_, Digits::Usual) => number::significant(round(value, 3)),
            (_, Digits::Latency) => number::ms(value * 1_000.0),
            (_, Digits::Full) => number::significant(value),
            (_, Digits::Whole) => number::grouped(value),
        }
    }

    /// What follows the number of a value: ` ms`, ` write`, `/h`.
    pub(crate) fn suffix(&self, value: f64) -> String {
        match self.unit() {
            _ if self.0.is_factor => String::new(),
            Unit::OperationsPerSecond => " operations/s".into(),
            Unit::Per(time) => format!("/{time}"),
            Unit::Count(plural) if self.number(value) == "1" => {
                format!(" {}", plural.strip_suffix('s').unwrap_or(plural))
            }
            unit => format!(" {}", unit.shown()),
        }
    }

    /// A value with its unit.
    pub(crate) fn show(&self, value: f64) -> String {
        self.number(value) + &self.suffix(value)
    }

    /// `2 to 3`, or one number if both ends round to it.
    pub(crate) fn span(&self, (low, high): (f64, f64)) -> String {
        match [low, high].map(|it| self.number(it)) {
            [from, to] if from == to => to,
            [from, to] => format!("{from} to {to}"),
        }
    }

    /// The value of a cell for a table: `2.3`, `2 to 3`, `≥ 2`, `never in 4 of 5`. Seconds end
    /// with their milliseconds.
    pub(crate) fn in_table(&self, found: &Estimate) -> String {
        let is_rounded = *self.unit() == Unit::Seconds && (0.001..0.1).contains(&found.value);
        let value = if is_rounded { (found.value * 1e3).round() / 1e3 } else { found.value };
        self.stated(&Estimate { value, ..*found }, ["≥ ", "", ""])
    }

    /// The same for a sentence, with its unit.
    pub(crate) fn in_sentence(&self, found: &Estimate) -> String {
        let most = found.bounds.map_or(found.value, |it| it.1);
        let trials = if found.trials == 1 { " trial" } else { " trials" };
        self.stated(found, ["at least ", &self.suffix(most), trials])
    }

    fn stated(&self, found: &Estimate, [at_least, unit, trials]: [&str; 3]) -> String {
        let value = self.span(found.bounds.unwrap_or((found.value, found.value))) + unit;
        let unended = self.0.unended.filter(|_| found.censored > 0);
        let unended =
            unended.map(|word| format!("{word} in {} of {}{trials}", found.censored, found.trials));
        match (unended, found.is_lower_bound) {
            (Some(unended), true) => unended,
            (Some(unended), false) => format!("{value} ({unended})"),
            (None, true) => format!("{at_least}{value}"),
            (None, false) => value,
        }
    }

    /// The name with an amount and its suffix: `lost 3 writes`, `3 reads broke monotonic reads`.
    pub(crate) fn with_value(&self, amount: &str, suffix: &str) -> String {
        let words = &self.whole().0.words;
        let said = match self.0.phrase {
            Phrase::NameFirst => format!("{words} {amount}{suffix}"),
            Phrase::WithoutUnit => format!("{words} {amount}"),
            Phrase::NumberFirst => format!("{amount} {words}{suffix}"),
            Phrase::Broke(promise) => format!("{amount}{suffix} broke {promise}"),
        };
        self.with_window(said)
    }

    /// The title with a value that is in words already: `read p99 2 to 3 ms by load`.
    pub(crate) fn titled(&self, value: &str) -> String {
        self.with_window(format!("{} {value}", self.whole().title()))
    }

    /// A window follows the value, because two numbers in a row are hard to read.
    fn with_window(&self, said: String) -> String {
        match self.window() {
            Some(window) => format!("{said} {}", window.words()),
            None => said,
        }
    }

    /// What to say in place of medians that are all 0, if some trial had more, calm or not:
    /// `up to 1 key in 2 of 5 trials`.
    pub(crate) fn seldom(&self, medians: &[f64], trials: &[&Trial]) -> Option<String> {
        let seen = |it: &&Trial| self.of(it).or(self.may_hide(it).then_some(0.0));
        let all: Vec<f64> = trials.iter().filter_map(seen).collect();
        let some = all.iter().filter(|value| **value > 0.0).count();
        let most = self.show(number::spread(&all)?.1);
        let is_hidden = some > 0 && number::spread(medians) == Some((0.0, 0.0));
        is_hidden.then(|| format!("up to {most} in {some} of {} trials", all.len()))
    }
}

/// A measure with its name and unit: `stale reads 10 %`.
pub fn measure_in_words(measure: &Measure) -> String {
    let metric = Metric::of_measure(&measure.name, &measure.unit);
    metric.with_value(&metric.number(measure.value), &metric.suffix(measure.value))
}

/// To so many significant digits.
fn round(value: f64, digits: i32) -> f64 {
    if value == 0.0 || !value.is_finite() {
        return value;
    }
    let scale = 10_f64.powi(digits - 1 - value.abs().log10().floor() as i32);
    (value * scale).round() / scale
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn values_have_few_digits_and_their_unit() {
        let shown = |name: &str, value: f64| Metric::parse(name).unwrap().show(value);
        assert_eq!(shown("read.p99", 2.3456), "2.35 ms");
        assert_eq!(shown("cpu_us_per_op", 95.432), "95.4 µs");
        assert_eq!(shown("stale_reads", 0.001_234), "0.12 %");
        assert_eq!(shown("rate", 12_345.6), "12,346 operations/s");
        assert_eq!(shown("detection_time_s", 1.0), "1 s");
        assert_eq!(shown("siblings_per_read", 1.0) + " " + &shown("balance", 0.9), "1 0.9");
        assert_eq!(shown("lost_writes", 1.0), "1 write");
        assert_eq!(shown("mistakes_per_peer_hour", 3.8), "3.8/h");
    }

    #[test]
    fn only_what_is_counted_can_be_fewest() {
        let least = |name: &str| Metric::parse(name).unwrap().superlative(false);
        assert_eq!(least("siblings_per_read"), "fewest siblings per read");
        assert_eq!(least("stale_reads"), "lowest stale reads");
        assert_eq!(least("read_amplification"), "lowest read amplification");
    }
}
