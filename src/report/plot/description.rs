//! What to draw: the fields of `quorate plot` and of an experiment's `figures`.

use super::PlotError;
use super::filter::Filter;
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;

/// A figure, in terms of the columns of the tidy table.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Description {
    /// Name of its files in `plots/`. Default: `answer` for the first figure, then `figure-2` and
    /// so on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// Default: `line` if `x` is a number, `bars` for nodes, and otherwise `points`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<Kind>,
    /// A setting, a metric, `node`, `node_rank`, `second` or `after_ms`. Default: a row for each
    /// cell.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub x: Option<String>,
    /// Metrics, each in its own panel. For `cdf` and `tail`, operation types.
    #[serde(deserialize_with = "one_or_more", skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "OneOrMore")]
    pub y: Vec<String>,
    /// Settings whose values are series. `metric` overlays the metrics of one unit, and in a
    /// timeline `node` the nodes.
    #[serde(deserialize_with = "one_or_more", skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "OneOrMore")]
    pub by: Vec<String>,
    /// Settings whose values are panels.
    #[serde(deserialize_with = "one_or_more", skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "OneOrMore")]
    pub panels: Vec<String>,
    /// Filters on settings, such as `quorum=2,2` or `nodes>=10`.
    #[serde(rename = "where")]
    #[serde(deserialize_with = "one_or_more", skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "OneOrMore")]
    pub filters: Vec<String>,
    /// Default: `log` if the values span decades.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub x_scale: Option<Scale>,
    /// Default: `log` if the values span decades.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub y_scale: Option<Scale>,
    /// New names for series, panels, rows and metrics, such as `{R=1 W=1: Weak}`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub rename: BTreeMap<String, String>,
    /// Name of the x axis.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub x_label: Option<String>,
    /// Name of the y axis.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub y_label: Option<String>,
    /// An empty title is left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// Default: 8.5, one column of a two-column paper. Text keeps its size.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 4, max = 40))]
    pub width_cm: Option<f64>,
    /// Default: what the panels need.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 2, max = 60))]
    pub height_cm: Option<f64>,
    /// Panels side by side.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 8))]
    pub columns: Option<usize>,
    /// Default: `range`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub whiskers: Option<Whiskers>,
    /// Width of a timeline's intervals. Default: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 86_400))]
    pub bin_s: Option<u32>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// Markers joined by lines.
    #[default]
    Line,
    /// Grouped bars.
    Bars,
    /// Markers alone. If `x` is text, a row for each of its values.
    Points,
    /// The fraction of requests up to each latency.
    Cdf,
    /// Latency from the median to p99.99.
    Tail,
    /// Metrics over time, with the faults shaded.
    Timeline,
    /// Two metrics, with a line through each strategy's Pareto-optimal settings.
    Tradeoff,
    /// The outcome of acknowledged writes, as stacked bars.
    Ledger,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Scale {
    Linear,
    Log,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Whiskers {
    /// From the lowest to the highest trial.
    #[default]
    Range,
    /// The 95 % confidence interval.
    Ci,
    /// No whiskers.
    None,
}

#[derive(Deserialize, JsonSchema)]
#[serde(untagged, expecting = "no text; allowed: one text, or a list of texts")]
enum OneOrMore {
    One(String),
    More(Vec<String>),
}

fn one_or_more<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    Ok(match OneOrMore::deserialize(deserializer)? {
        OneOrMore::One(one) => vec![one],
        OneOrMore::More(more) => more,
    })
}

impl Description {
    /// The name of its files, if it stands at this index of `figures`.
    pub(super) fn file_name(&self, index: usize) -> String {
        let usual = if index == 0 { "answer".into() } else { format!("figure-{}", index + 1) };
        self.name.clone().unwrap_or(usual)
    }

    /// Refuses what is wrong for any run.
    pub(super) fn validate(&self) -> Result<(), PlotError> {
        for (field, value, allowed) in [
            ("width_cm", self.width_cm, 4.0..=40.0),
            ("height_cm", self.height_cm, 2.0..=60.0),
            ("columns", self.columns.map(|it| it as f64), 1.0..=8.0),
            ("bin_s", self.bin_s.map(f64::from), 1.0..=86_400.0),
        ] {
            if let Some(value) = value.filter(|it| !allowed.contains(it)) {
                let (low, high) = allowed.into_inner();
                return Err(PlotError::invalid(
                    field,
                    format!("found {value}; allowed: {low} to {high}"),
                ));
            }
        }
        let is_plain = |name: &&String| {
            (1..=super::NAME_LENGTH).contains(&name.len())
                && crate::store::files::file_name(name) == **name
        };
        if let Some(name) = self.name.as_ref().filter(|it| !is_plain(it)) {
            let allowed = format!("up to {} letters, digits, `-` and `_`", super::NAME_LENGTH);
            return Err(PlotError::invalid("name", format!("found `{name}`; allowed: {allowed}")));
        }
        self.filters.iter().try_for_each(|it| Filter::parse(it).map(drop))
    }

    /// The arguments with which `quorate plot` draws it, quoted for a shell.
    pub(super) fn arguments(&self) -> String {
        let text = |it: &Value| it.as_str().map_or_else(|| it.to_string(), String::from);
        let (fields, mut words) = (serde_json::json!(self), Vec::new());
        for (field, value) in fields.as_object().into_iter().flatten().filter(|it| it.0 != "name") {
            let values: Vec<Vec<String>> = match value {
                Value::Array(all) => all.iter().map(|it| vec![text(it)]).collect(),
                Value::Object(all) => all.iter().map(|it| vec![it.0.clone(), text(it.1)]).collect(),
                one => vec![vec![text(one)]],
            };
            for value in values {
                words.push(format!("--{}", field.replace('_', "-")));
                words.extend(value.iter().map(|it| it.replace(char::is_control, " ")));
            }
        }
        shlex::try_join(words.iter().map(String::as_str)).expect("no word has a NUL")
    }
}
