//! The settings of an experiment that bear on its verdict. A run has them in its `spec.yaml`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
pub struct Design {
    /// The settings whose values each get their own answer.
    pub for_each: Axes,
    /// The relative difference that does not matter.
    pub tolerance: f64,
    pub search: Search,
    /// The repeats that were added after each look at the result.
    pub added_repeats: Vec<u32>,
    /// As the file has them. Their `rename` holds for the whole report.
    pub(crate) figures: serde_json::Value,
}

impl Design {
    /// From an experiment file. The default if that is invalid.
    pub fn of(spec: &serde_json::Value) -> Design {
        Design::deserialize(spec).unwrap_or_default()
    }

    pub(crate) fn is_extended(&self) -> bool {
        !self.added_repeats.is_empty()
    }

    /// The share of the significance level that this look at the run may use. It halves with each
    /// look, so that all later ones together use less than the first.
    pub(crate) fn share_of_level(&self) -> f64 {
        0.5_f64.powi(self.added_repeats.len() as i32)
    }
}

/// The name of a setting, or a list of them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, expecting = "no axis; allowed: the name of one, or a list of names")]
pub enum Axes {
    One(String),
    All(Vec<String>),
}

impl Axes {
    pub fn names(&self) -> &[String] {
        match self {
            Axes::One(name) => std::slice::from_ref(name),
            Axes::All(names) => names,
        }
    }
}

impl Default for Axes {
    fn default() -> Self {
        Axes::All(Vec::new())
    }
}

/// The limits and the precision of the search for `highest: rate`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Search {
    /// The lowest rate to offer, in operations per second.
    #[schemars(range(min = 1, max = 10_000_000))]
    pub min_rate: f64,
    /// The highest rate to offer. Default: no limit.
    #[schemars(range(min = 1, max = 10_000_000))]
    pub max_rate: Option<f64>,
    /// The search ends when a missed rate exceeds a sustained one by at most this share.
    #[schemars(range(min = 0.001, max = 1))]
    pub precision: f64,
}

impl Default for Search {
    fn default() -> Self {
        Search { min_rate: 10.0, max_rate: None, precision: 0.1 }
    }
}
