//! A run: what holds for all its trials, and where it was measured.

use super::{Conditions, Design, PROCESSES, SIMULATION, Span, StrategyFinding, Trial, Wanted};
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize, de};
use std::collections::BTreeMap;
use std::fmt;

/// Everything that the files of a run say.
#[derive(Clone, Debug)]
pub struct Run {
    pub info: RunInfo,
    /// In the order of execution.
    pub trials: Vec<Trial>,
    pub design: Design,
}

impl Run {
    #[cfg(test)]
    pub(crate) fn new(info: RunInfo, trials: Vec<Trial>) -> Self {
        Run { info, trials, design: Design::default() }
    }

    /// The same run with other trials.
    pub(crate) fn with(&self, trials: Vec<Trial>) -> Self {
        Run { info: self.info.clone(), trials, design: self.design.clone() }
    }
}

/// A latency that a trial is held against, per kind of operation.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Target {
    /// `read`, `update` … or `write` for every kind that writes.
    pub kind: String,
    /// Percentile of the response times, such as 99.9.
    #[serde(deserialize_with = "percentile")]
    #[schemars(range(min = 1, max = 100))]
    pub percentile: f64,
    /// The response time at that percentile must be below this.
    #[schemars(extend("exclusiveMinimum" = 0))]
    pub below_ms: f64,
}

/// Says what is allowed where a percentile is no number, such as `p99`.
fn percentile<'de, D: Deserializer<'de>>(deserializer: D) -> Result<f64, D::Error> {
    struct Number;
    impl de::Visitor<'_> for Number {
        type Value = f64;
        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a percentile: a number from 1 to 100, such as 99.9")
        }
        fn visit_f64<E: de::Error>(self, number: f64) -> Result<f64, E> {
            Ok(number)
        }
        fn visit_u64<E: de::Error>(self, number: u64) -> Result<f64, E> {
            Ok(number as f64)
        }
        fn visit_i64<E: de::Error>(self, number: i64) -> Result<f64, E> {
            Ok(number as f64)
        }
    }
    deserializer.deserialize_any(Number)
}

/// The form of a run's files. It grows when a program cannot read any more what an earlier one
/// wrote.
pub const FORMAT: u32 = 1;

fn first_format() -> u32 {
    1
}

/// What holds for all trials of a run, and the contents of `run.json`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RunInfo {
    /// [`FORMAT`] of the program that wrote it.
    #[serde(default = "first_format")]
    pub format: u32,
    pub experiment: String,
    pub question: String,
    /// [`PROCESSES`], [`SIMULATION`], or both in words where a run has trials of both.
    pub backend: String,
    /// What all trials had in common: sizes, and the settings that are not the default.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub setup: String,
    /// By the label of a strategy on an axis: its settings that the label leaves out.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub tuned: BTreeMap<String, String>,
    /// Whether each repeat has another ring. None: the ring is not expected to decide.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draws_rings: Option<bool>,
    pub targets: Vec<Target>,
    /// What the experiment wants to know; the default where it does not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answer: Option<Wanted>,
    /// What must hold for every choice.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expect: Option<Conditions>,
    /// What the stores promise, in a run that compares several or another one than ours.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stores: Vec<Promise>,
    /// Stores that could not be started, and why.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub skipped: BTreeMap<String, String>,
    /// True when Ctrl-C or an error ended it before the last trial.
    pub interrupted: bool,
    /// The run chose its rates itself, to find the highest one.
    #[serde(default)]
    pub searched: bool,
    /// Some load had a shape, so its rate is a mean.
    #[serde(default)]
    pub shaped: bool,
    pub provenance: Provenance,
    /// The other builds that ran trials, by name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub builds: BTreeMap<String, Provenance>,
    /// What must be the same for the run to go on, by name: its file, builds and machine.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub made_with: BTreeMap<String, String>,
    /// When it went on after an interruption.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub resumed_utc: Vec<String>,
    /// The part of each trial in which the targets must hold. A run has it in its `spec.yaml`.
    #[serde(skip)]
    pub targets_window: Option<Span>,
    /// From `strategies.json`.
    #[serde(skip)]
    pub strategies: Vec<StrategyFinding>,
}

/// What an answer of a store means, in few words.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Promise {
    /// As the trials call it.
    pub store: String,
    pub version: String,
    /// What has happened to a write on each copy that was waited for.
    pub write: String,
    /// What a read may return.
    pub read: String,
    /// What is held in memory.
    pub memory: String,
    /// Sizes of what is written.
    pub payload: String,
    /// Whom the load sends a request to.
    #[serde(default)]
    pub asks: String,
    /// What becomes of the requests that a silent server has got.
    #[serde(default)]
    pub waits: String,
}

impl Promise {
    /// Stands for what is unknown of servers that the experiment has not started.
    pub const UNKNOWN: &str = "as configured there";
}

impl RunInfo {
    /// `heartbeat has down_after_ms 9000; …`
    pub(crate) fn tuned_text(&self) -> String {
        let each = self.tuned.iter().map(|(name, settings)| format!("{name} has {settings}"));
        each.collect::<Vec<_>>().join("; ")
    }

    pub(crate) fn has_both_backends(&self) -> bool {
        ![PROCESSES, SIMULATION].contains(&self.backend.as_str())
    }

    /// What a title says of the backend: nothing where everything is real.
    pub(crate) fn backend_in_title(&self) -> Option<&str> {
        match self.backend.as_str() {
            PROCESSES => None,
            SIMULATION => Some("simulated"),
            several => Some(several),
        }
    }
}

/// Enough to run it again and to doubt it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Provenance {
    pub command: String,
    pub started_utc: String,
    pub version: String,
    /// Commit of the build, with `-dirty` where the tree had changes; `unknown` without git.
    pub commit: String,
    pub compiler: String,
    pub profile: String,
    pub kernel: String,
    pub cpu: String,
    pub cores: u32,
    pub memory_gib: f64,
    pub file_system: String,
    pub seed: u64,
    /// `always`, `interval 100 ms`, `never`: what an acknowledged write means on one node.
    pub durability: String,
}
