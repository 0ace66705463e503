//! The answer as `answer.json` stores it.

use super::cases::{Case, Standings};
use super::effects::Effect;
use crate::text::Sheet;
use serde::{Deserialize, Serialize};

/// What a run says to its question.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Answer {
    pub outcome: Outcome,
    /// The answer in one sentence.
    pub sentence: String,
    /// How sure that is, and what it rests on.
    pub sure: String,
    /// What would bring a verdict, where there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// Reads returned values that nobody wrote, or a trial contradicts what its settings guarantee.
    /// Then nothing else here can be trusted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub invalid: Option<String>,
    /// That what `expect` asks has held, and with which reservations.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected: Option<String>,
    /// What `expect` asks and did not hold.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unmet: Vec<String>,
    /// What the choices are compared by, in words.
    #[serde(default)]
    pub figure: String,
    /// Those that meet everything first, then by the figure that was asked for.
    pub choices: Vec<Judged>,
    /// Which decision makes how much of the figure, where several vary.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub effects: Vec<Effect>,
    /// The result in each case, load or scenario, if one sentence cannot give it.
    #[serde(skip_deserializing, skip_serializing_if = "Sheet::is_empty")]
    pub(crate) table: Sheet,
    /// Empty without `for_each`.
    #[serde(skip_deserializing, skip_serializing_if = "Vec::is_empty")]
    pub(crate) cases: Vec<Case>,
    /// The parts of `sentence`: the result, and whether the targets were met.
    #[serde(skip)]
    pub(crate) headline: Vec<String>,
    /// The parts of `sure`, the most important first.
    #[serde(skip)]
    pub(crate) warnings: Vec<String>,
    #[serde(skip)]
    pub(crate) standings: Standings,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// One choice is better than all others.
    Best,
    /// Several choices do, and chance may have made the difference between them.
    Undecided,
    /// No choice meets the conditions.
    NoneMeets,
    /// There is nothing to compare, or no objective to compare by.
    NoData,
    /// What `expect` asks has held, and nothing else was asked.
    Passed,
    /// What `expect` asks did not hold.
    NotAsExpected,
}

/// One choice, and why it is an answer or not.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Judged {
    pub name: String,
    /// What it did not meet; empty for an answer.
    pub failures: Vec<Failure>,
    /// Trials that missed a condition, and all.
    pub missed: usize,
    pub trials: usize,
    /// The figure that was asked for, as the median of its trials at each load.
    pub values: Vec<f64>,
    /// What some trials had, where all those medians are 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seldom: Option<String>,
    /// Against the first choice of the list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ratio: Option<Ratio>,
    /// The rate that only late sends made it miss. Then its values are lower bounds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late_at: Option<f64>,
    /// Only set by version 0.1: a losing choice that beat this one in every trial.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trails: Option<String>,
    /// It missed nothing, but its trials could not show that it meets the conditions.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unshown: bool,
}

/// A condition that a choice did not meet, at the load where most trials missed it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Failure {
    /// `read p99 12.3 ms, wanted below 10 ms`.
    pub what: String,
    pub load: String,
    pub missed: usize,
    pub trials: usize,
    /// It follows from the choice itself, not from what was measured.
    #[serde(default)]
    pub is_certain: bool,
    /// The trials leave open whether the condition holds.
    #[serde(default)]
    pub varies: bool,
    /// How far the median was from the limit, as a share of it; from a limit of 0, the value.
    #[serde(default)]
    pub distance: f64,
}

/// How many times as much, with the interval that chance allows.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Ratio {
    pub ratio: f64,
    pub low: f64,
    pub high: f64,
    /// Chance does not make a difference like this, nor do two equal clusters.
    pub is_real: bool,
}

impl Ratio {
    /// Whether the interval has two ends. That of a highest rate may be open.
    pub fn is_bounded(&self) -> bool {
        self.low > 0.0 && self.high < f64::MAX
    }
}

impl Answer {
    /// Whether a choice missed a condition, and the lack of a verdict does not leave that open.
    pub fn is_out(&self, judged: &Judged) -> bool {
        match self.outcome {
            Outcome::Passed => false,
            Outcome::Undecided | Outcome::NoData => judged.failures.iter().any(|it| !it.varies),
            _ => !judged.failures.is_empty(),
        }
    }
}
