//! What an experiment wants to know, as its YAML says it: `answer: {cheapest: cpu_us_per_op, where:
//! [targets, "stale_reads = 0"]}`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The `answer` of an experiment.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "WantedFields", into = "WantedFields")]
pub struct Wanted {
    /// Those that the file names. [`Wanted::objective`] refuses a second one by its field.
    objectives: Vec<Objective>,
    /// The field `where`.
    pub conditions: Conditions,
}

/// What an experiment ranks its choices by, with the names of the metrics.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Objective {
    Cheapest(String),
    Lowest(String),
    Highest(String),
    Tradeoff { x: String, y: String },
}

impl Wanted {
    /// None if it leaves the objective to the default.
    pub(crate) fn objective(&self) -> Result<Option<&Objective>, Refused> {
        let field = match self.objectives.get(1) {
            None => return Ok(self.objectives.first()),
            Some(Objective::Highest(_)) => "highest",
            Some(_) => "lowest",
        };
        Err(Refused { field, message: ONE_GOAL.to_string() })
    }

    /// Whether it says `highest: rate`.
    pub fn seeks_rate(&self) -> bool {
        self.objectives.iter().any(|it| matches!(it, Objective::Highest(name) if name == "rate"))
    }
}

const ONE_GOAL: &str =
    "stands beside another goal; allowed: one of `cheapest`, `lowest`, `highest` and `tradeoff`";

impl TryFrom<WantedFields> for Wanted {
    type Error = String;

    fn try_from(fields: WantedFields) -> Result<Self, String> {
        let WantedFields { cheapest, lowest, highest, tradeoff, conditions } = fields;
        let named = [
            cheapest.map(Objective::Cheapest),
            lowest.map(Objective::Lowest),
            highest.map(Objective::Highest),
        ];
        let mut objectives = Vec::from_iter(named.into_iter().flatten());
        match tradeoff.as_deref() {
            None => {}
            Some(_) if !objectives.is_empty() => {
                return Err(format!("`tradeoff` {ONE_GOAL}"));
            }
            Some([x, y]) if x != y => {
                objectives.push(Objective::Tradeoff { x: x.clone(), y: y.clone() })
            }
            Some(found) => {
                return Err(format!(
                    "found `tradeoff: [{}]`; allowed: two different metrics, such as \
                     `[space_amplification, write_amplification]`",
                    found.join(", ")
                ));
            }
        }
        Ok(Wanted { objectives, conditions })
    }
}

impl From<Wanted> for WantedFields {
    fn from(wanted: Wanted) -> Self {
        let mut fields = WantedFields { conditions: wanted.conditions, ..Self::default() };
        for objective in wanted.objectives {
            match objective {
                Objective::Cheapest(name) => fields.cheapest = Some(name),
                Objective::Lowest(name) => fields.lowest = Some(name),
                Objective::Highest(name) => fields.highest = Some(name),
                Objective::Tradeoff { x, y } => fields.tradeoff = Some(vec![x, y]),
            }
        }
        fields
    }
}

impl JsonSchema for Wanted {
    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Wanted".into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        WantedFields::json_schema(generator)
    }
}

/// How choices are compared. At most one of `cheapest`, `lowest`, `highest` and `tradeoff`.
#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename = "Wanted", deny_unknown_fields, default)]
struct WantedFields {
    /// Cost to minimise, e.g. `cpu_us_per_op` or `memory_mib`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cheapest: Option<String>,
    /// Metric to minimise, e.g. `read.p99`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lowest: Option<String>,
    /// Metric to maximise. `rate` is the highest offered rate that meets the conditions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub highest: Option<String>,
    /// Two metrics, `[x, y]`. Draws each strategy's Pareto curve over its settings, and reports
    /// which has the better y at equal x.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tradeoff: Option<Vec<String>>,
    /// Conditions that a choice must meet: `targets`, `fresh` (quorums intersect), a guarantee
    /// such as `linearizable`, or a limit such as `read.p99 < 10ms`. Combine them in a list or with
    /// `and`.
    /// Without `targets` here, a missed target is reported but does not fail the run.
    #[serde(rename = "where")]
    pub conditions: Conditions,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(
    untagged,
    expecting = "no condition; allowed: text such as `read.p99 < 10ms`, a list, or a map such \
                         as `{lost_writes: 0}`"
)]
pub enum Conditions {
    One(String),
    All(Vec<String>),
    /// Such as `{linearizable: true, lost_writes: 0}`.
    Each(BTreeMap<String, Value>),
}

/// What a figure must be, or `true` for a promise that must be kept.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(untagged, expecting = "no value; allowed: a number, or `true` for a promise")]
pub enum Value {
    Kept(bool),
    Number(f64),
}

impl Default for Conditions {
    fn default() -> Self {
        Conditions::One(TARGETS.to_string())
    }
}

/// The condition that all targets of the experiment are met.
pub(crate) const TARGETS: &str = "targets";

/// What is wrong with a wish: the field below `answer`, and a sentence.
#[derive(Debug, PartialEq, Eq)]
pub struct Refused {
    pub field: &'static str,
    pub message: String,
}
