//! The names that the figures of an experiment give to the values of its settings.

use super::Trial;
use std::collections::BTreeMap;
use std::sync::Arc;

/// By the label of each value, such as `hedge_ms 2`. No two values have one name.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Aliases(pub(crate) Arc<BTreeMap<String, String>>);

impl Aliases {
    /// All trials of a run have the same.
    pub(crate) fn of(trials: &[Trial]) -> Self {
        trials.first().map(|it| it.aliases.clone()).unwrap_or_default()
    }

    pub(crate) fn get(&self, label: &str) -> Option<&String> {
        self.0.get(label)
    }

    /// What a report calls the value with this label.
    pub(crate) fn name(&self, label: &str) -> String {
        self.get(label).map_or(label, String::as_str).to_string()
    }

    /// What each name stands for. Empty if there are none.
    pub(crate) fn meanings(&self) -> String {
        let each = self.0.iter().map(|(label, name)| format!("{name} = {label}"));
        Vec::from_iter(each).join("; ")
    }
}
