//! The faults of a trial. `trial.json` records the kind beside the label. Only the kind decides.
//!
//! ```json
//! {"what": "disk slow lying", "kind": {"name": "disk", "effects": ["ignores_syncs"]}}
//! ```
//!
//! Checks ask for effects, not for names. So they also judge a kind that was added after them.

use super::Impact;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A fault that was injected during the trial.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(from = "SavedWindow")]
pub struct FaultWindow {
    pub what: String,
    pub node: String,
    /// Seconds since the measured phase began.
    pub from_s: f64,
    pub to_s: f64,
    /// None: there was no load.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub impact: Option<Impact>,
    pub kind: FaultKind,
}

impl FaultWindow {
    /// Stands behind the node of a join or a leave that outlasted its trial.
    pub const NOT_ENDED: &str = " (not ended)";
    pub const POWER_CUT: &str = "power cut";
}

/// A fault in `trial.json`. Results up to 0.3 have no kind.
#[derive(Deserialize)]
struct SavedWindow {
    what: String,
    node: String,
    from_s: f64,
    to_s: f64,
    impact: Option<Impact>,
    kind: Option<FaultKind>,
}

impl From<SavedWindow> for FaultWindow {
    fn from(SavedWindow { what, node, from_s, to_s, impact, kind }: SavedWindow) -> Self {
        let kind = kind.unwrap_or_else(|| FaultKind::of_label(&what, &node));
        FaultWindow { what, node, from_s, to_s, impact, kind }
    }
}

/// What a fault is, and what it did.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FaultKind {
    pub name: FaultName,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub effects: BTreeSet<FaultEffect>,
}

/// A fault's word in an experiment file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FaultName {
    Pause,
    Kill,
    Stop,
    Partition,
    Link,
    Disk,
    Clock,
    Cpu,
    Join,
    Leave,
    /// One that this build does not know.
    #[serde(untagged)]
    Other(String),
}

/// A consequence of a fault that some check must allow for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FaultEffect {
    /// The node's process ends, gracefully or not.
    EndsNode,
    /// The process gets no time to sync.
    Kills,
    /// The disk acknowledges syncs that it has not made.
    IgnoresSyncs,
    /// The node's clock is wrong.
    SkewsClock,
    /// The node leaves the cluster with its data.
    RemovesNode,
    /// A change of the members was still in progress when the trial ended.
    Unfinished,
    /// One that this build does not know.
    #[serde(untagged)]
    Other(String),
}

impl FaultKind {
    /// With the effects that every fault of this name has.
    pub fn new(name: FaultName) -> Self {
        let effects = match name {
            FaultName::Kill => vec![FaultEffect::EndsNode, FaultEffect::Kills],
            FaultName::Stop => vec![FaultEffect::EndsNode],
            FaultName::Clock => vec![FaultEffect::SkewsClock],
            FaultName::Leave => vec![FaultEffect::RemovesNode],
            _ => Vec::new(),
        };
        FaultKind { name, effects: effects.into_iter().collect() }
    }

    /// Adds an effect, if there is one.
    #[must_use]
    pub fn with(mut self, effect: impl Into<Option<FaultEffect>>) -> Self {
        self.effects.extend(effect.into());
        self
    }

    pub fn has(&self, effect: FaultEffect) -> bool {
        self.effects.contains(&effect)
    }

    /// The kind of a fault that was recorded without one. Nothing else may interpret a label.
    pub fn of_label(label: &str, node: &str) -> Self {
        let word = label.split(' ').next().unwrap_or_default();
        let kind = match label {
            FaultWindow::POWER_CUT => Self::new(FaultName::Kill),
            "kill after stop" => Self::new(FaultName::Stop).with(FaultEffect::Kills),
            _ if label.starts_with("kill") => Self::new(FaultName::Kill),
            _ if label.starts_with("stop") => Self::new(FaultName::Stop),
            _ => Self::new(
                quorate_schema::json::from_value(&word.into())
                    .unwrap_or(FaultName::Other(word.into())),
            ),
        };
        kind.with(label.contains("lying").then_some(FaultEffect::IgnoresSyncs))
            .with(node.ends_with(FaultWindow::NOT_ENDED).then_some(FaultEffect::Unfinished))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::FaultEffect::*;
    use super::*;

    #[test]
    fn every_label_of_a_release_has_its_kind() {
        let other = FaultName::Other("flood".into());
        for (what, node, name, effects) in [
            ("pause", "n1", FaultName::Pause, vec![]),
            ("kill", "n1 #2", FaultName::Kill, vec![EndsNode, Kills]),
            ("power cut", "n1", FaultName::Kill, vec![EndsNode, Kills]),
            ("stop", "n1", FaultName::Stop, vec![EndsNode]),
            ("kill after stop", "n1", FaultName::Stop, vec![EndsNode, Kills]),
            ("partition", "halves", FaultName::Partition, vec![]),
            ("link", "all", FaultName::Link, vec![]),
            ("disk slow full", "n1", FaultName::Disk, vec![]),
            ("disk slow lying", "n1", FaultName::Disk, vec![IgnoresSyncs]),
            ("clock", "n1", FaultName::Clock, vec![SkewsClock]),
            ("cpu", "n1", FaultName::Cpu, vec![]),
            ("join", "new node (not ended)", FaultName::Join, vec![Unfinished]),
            ("leave", "n4", FaultName::Leave, vec![RemovesNode]),
            ("flood", "n1", other, vec![]),
        ] {
            let saved = serde_json::json!({"what": what, "node": node, "from_s": 0, "to_s": 1});
            let fault: FaultWindow = serde_json::from_value(saved).unwrap();
            let expected = FaultKind { name, effects: effects.into_iter().collect() };
            assert_eq!(fault.kind, expected, "{what}");
        }
    }

    #[test]
    fn a_kind_of_a_later_release_keeps_its_name_and_effects() {
        let text = r#"{"name":"flood","effects":["ends_node","soaks"]}"#;
        let kind: FaultKind = serde_json::from_str(text).unwrap();
        assert!(kind.has(EndsNode) && !kind.has(Kills));
        assert_eq!(serde_json::to_string(&kind).unwrap(), text);
        let grown: FaultKind = serde_json::from_str(r#"{"name":"kill","depth_m":3}"#).unwrap();
        assert_eq!(grown.name, FaultName::Kill);
    }
}
