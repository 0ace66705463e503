//! The units of metrics, and what a number in another unit is worth.

use serde::{Deserialize, Serialize};

/// The unit of a metric or a setting. Files hold its symbol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub enum Unit {
    #[default]
    None,
    /// A fraction from 0 to 1, shown in per cent.
    Share,
    /// The same of a time in which no events are counted.
    ShareOfTime,
    Seconds,
    Milliseconds,
    Microseconds,
    OperationsPerSecond,
    /// Events in this unit of time, such as `h`.
    Per(String),
    /// A number of things, in the plural: `writes`.
    Count(String),
    Other(String),
}

impl Unit {
    /// Reads a symbol.
    pub fn of(symbol: &str) -> Unit {
        let is_noun = |stem: &str| stem.len() > 2 && stem.chars().all(char::is_alphabetic);
        match symbol {
            "" => Unit::None,
            "share" => Unit::Share,
            "share of time" => Unit::ShareOfTime,
            "s" => Unit::Seconds,
            "ms" => Unit::Milliseconds,
            "µs" => Unit::Microseconds,
            "op/s" => Unit::OperationsPerSecond,
            _ if symbol.strip_suffix('s').is_some_and(is_noun) => Unit::Count(symbol.into()),
            _ => match symbol.strip_prefix("1/") {
                Some(time) => Unit::Per(time.into()),
                None => Unit::Other(symbol.into()),
            },
        }
    }

    pub(crate) fn symbol(&self) -> String {
        match self {
            Unit::None => String::new(),
            Unit::Share => "share".into(),
            Unit::ShareOfTime => "share of time".into(),
            Unit::Seconds => "s".into(),
            Unit::Milliseconds => "ms".into(),
            Unit::Microseconds => "µs".into(),
            Unit::OperationsPerSecond => "op/s".into(),
            Unit::Per(time) => format!("1/{time}"),
            Unit::Count(symbol) | Unit::Other(symbol) => symbol.clone(),
        }
    }

    fn is_fraction(&self) -> bool {
        matches!(self, Unit::Share | Unit::ShareOfTime)
    }

    /// The symbol in headings and on axes.
    pub(crate) fn shown(&self) -> String {
        if self.is_fraction() { "%".into() } else { self.symbol() }
    }

    /// What a value is multiplied by to be in the unit that is shown.
    pub(crate) fn magnification(&self) -> f64 {
        if self.is_fraction() { 100.0 } else { 1.0 }
    }

    /// What a limit in this unit looks like.
    pub(crate) fn expected(&self) -> String {
        match self {
            Unit::Seconds | Unit::Milliseconds | Unit::Microseconds => {
                format!("a duration, e.g. `1{}`", self.symbol())
            }
            Unit::Share => "a share, e.g. `1%`".into(),
            Unit::ShareOfTime => "a share, e.g. `0.01`".into(),
            Unit::OperationsPerSecond => "a rate, e.g. `1000/s`".into(),
            Unit::Per(time) => format!("a rate, e.g. `1/{time}`"),
            Unit::None => "a number, e.g. `1`".into(),
            Unit::Count(unit) | Unit::Other(unit) => format!("a number of {unit}, e.g. `1`"),
        }
    }

    /// How much of this unit is one of the unit that a condition names. None if they do not fit.
    pub(crate) fn worth(&self, named: &str) -> Option<f64> {
        match (self, named) {
            (_, "") | (Unit::Microseconds, "us") | (Unit::OperationsPerSecond, "/s") => Some(1.0),
            (Unit::Milliseconds, "s") => Some(1_000.0),
            (Unit::Milliseconds, "us" | "µs") | (Unit::Seconds, "ms") => Some(0.001),
            (Unit::Share, "%") => Some(0.01),
            (Unit::Per(time), _) if named.strip_prefix('/') == Some(time) => Some(1.0),
            _ => (self.symbol() == named).then_some(1.0),
        }
    }
}

impl From<String> for Unit {
    fn from(symbol: String) -> Unit {
        Unit::of(&symbol)
    }
}

impl From<Unit> for String {
    fn from(unit: Unit) -> String {
        unit.symbol()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::{RngExt, SeedableRng};

    #[test]
    fn any_symbol_reads_back_as_it_was_written() {
        let mut random = rand_xoshiro::SplitMix64::seed_from_u64(1);
        let parts = ["", "1", "/", "s", "m", "µ", "op", "share", " of time", "key"];
        for _ in 0..5_000 {
            let symbol = String::from_iter((0..3).map(|_| parts[random.random_range(0..10)]));
            assert_eq!(Unit::of(&symbol).symbol(), symbol);
        }
    }
}
