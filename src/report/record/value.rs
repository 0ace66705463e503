//! What a trial can say about a metric.

use serde::{Deserialize, Serialize};

/// A metric's value in one trial.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Value {
    Number(f64),
    /// It lies between these, both included.
    Bounds {
        low: f64,
        high: f64,
    },
    /// It did not happen within the trial, so there is no upper bound.
    Censored {
        at_least: f64,
    },
    NotMeasured,
}

impl Value {
    /// The one number that stands for it: of bounds, their middle.
    pub fn number(self) -> Option<f64> {
        self.ends().map(|(low, high)| if low == high { low } else { low.midpoint(high) })
    }

    /// The least and the most that it can be, if both are known.
    pub fn ends(self) -> Option<(f64, f64)> {
        match self {
            Value::Number(value) => Some((value, value)),
            Value::Bounds { low, high } => Some((low, high)),
            Value::Censored { .. } | Value::NotMeasured => None,
        }
    }

    /// The least that it can be.
    pub fn low(self) -> Option<f64> {
        if let Value::Censored { at_least } = self { Some(at_least) } else { Some(self.ends()?.0) }
    }

    pub(crate) fn is_censored(self) -> bool {
        matches!(self, Value::Censored { .. })
    }

    /// Not measured, unless its numbers are finite and in order.
    pub(crate) fn checked(self) -> Value {
        let is_sound = self.low().is_some_and(f64::is_finite)
            && self.ends().is_none_or(|(low, high)| low <= high && high.is_finite());
        if is_sound { self } else { Value::NotMeasured }
    }
}

impl From<Option<f64>> for Value {
    fn from(number: Option<f64>) -> Value {
        number.map_or(Value::NotMeasured, Value::Number).checked()
    }
}
