//! The names that the figures of an experiment give to the values of its settings.

use super::TrialRecord;
use std::collections::BTreeMap;
use std::sync::Arc;

/// By the label of each value, such as `hedge_ms 2`. No two values have one name.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Aliases(pub Arc<BTreeMap<String, String>>);

impl Aliases {
    /// All trials of a run have the same.
    pub fn of(trials: &[TrialRecord]) -> Self {
        trials.first().map(|it| it.aliases.clone()).unwrap_or_default()
    }

    pub fn get(&self, label: &str) -> Option<&String> {
        self.0.get(label)
    }

    /// What a report calls the value with this label.
    pub fn name(&self, label: &str) -> String {
        self.get(label).map_or(label, String::as_str).to_string()
    }

    /// What each name stands for. Empty if there are none.
    pub fn meanings(&self) -> String {
        let each = self.0.iter().map(|(label, name)| format!("{name} = {label}"));
        Vec::from_iter(each).join("; ")
    }
}
