//! The open successors of [`Trial`], [`RunInfo`] and [`Run`], which are exhaustive and so cannot
//! grow.

use super::{
    Design, FaultEffect, FaultKind, FaultWindow, RunInfo, SecondHistograms, Span, Trial, Value,
};
use serde::Deserialize;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

/// A run and its trials.
#[derive(Clone, Debug)]
pub struct Run {
    pub info: RunInfo,
    /// In the order of execution.
    pub trials: Vec<Trial>,
}

/// What holds for all trials of a run.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct OpenInfo {
    pub base: RunInfo,
    /// The part of each trial in which the targets must hold. A run has it in its `spec.yaml`.
    pub targets_window: Option<Span>,
    /// From `strategies.json`.
    pub strategies: Vec<super::StrategyFinding>,
}

impl OpenInfo {
    pub fn new(base: RunInfo, targets_window: Option<Span>) -> Self {
        OpenInfo { base, targets_window, strategies: Vec::new() }
    }

    pub(crate) fn has_broken_strategy(&self) -> bool {
        self.strategies.iter().any(|it| it.is_broken)
    }
}

impl From<RunInfo> for OpenInfo {
    fn from(base: RunInfo) -> Self {
        OpenInfo::new(base, None)
    }
}

impl Deref for OpenInfo {
    type Target = RunInfo;

    fn deref(&self) -> &RunInfo {
        &self.base
    }
}

impl DerefMut for OpenInfo {
    fn deref_mut(&mut self) -> &mut RunInfo {
        &mut self.base
    }
}

/// Everything that the files of a run say.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct RunRecord {
    pub info: OpenInfo,
    /// In the order of execution.
    pub trials: Vec<TrialRecord>,
    pub design: Design,
}

impl RunRecord {
    pub(crate) fn new(info: impl Into<OpenInfo>, trials: Vec<TrialRecord>) -> Self {
        RunRecord { info: info.into(), trials, design: Design::default() }
    }

    /// The same run with other trials.
    pub(crate) fn with(&self, trials: Vec<TrialRecord>) -> Self {
        RunRecord { info: self.info.clone(), trials, design: self.design.clone() }
    }
}

impl From<Run> for RunRecord {
    fn from(Run { info, trials }: Run) -> Self {
        RunRecord::new(info, trials.into_iter().map(TrialRecord::from).collect())
    }
}

impl From<RunRecord> for Run {
    fn from(RunRecord { info, trials, .. }: RunRecord) -> Self {
        Run { info: info.base, trials: trials.into_iter().map(|it| it.trial).collect() }
    }
}

/// All that is recorded of a trial.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct TrialRecord {
    pub trial: Trial,
    /// The kind of each of [`Trial::faults`], in their order. A fault without one has the kind
    /// that its label names.
    pub fault_kinds: Vec<FaultKind>,
    /// The values of metrics that were registered at run time, by name. For a report, also those
    /// that only the whole run tells.
    pub values: BTreeMap<String, Value>,
    /// The scheduled rate in each second, if it is not that of the cell throughout.
    pub offered_per_s: Vec<f64>,
    /// The attempts in each second, if clients have a timeout or retry.
    pub attempts_per_s: Vec<f64>,
    /// When the measured phase began, in milliseconds since 1970. Virtual time begins at 0.
    pub start_ms: Option<u64>,
    /// The operations by the second in which they were due, if the trial was read from its files.
    pub(crate) read_seconds: Arc<[SecondHistograms]>,
    /// Those of its run, if it is part of a report.
    pub(crate) aliases: super::Aliases,
}

impl TrialRecord {
    pub fn new(trial: Trial, fault_kinds: Vec<FaultKind>) -> Self {
        let (values, offered_per_s, attempts_per_s, start_ms, read_seconds) = Default::default();
        TrialRecord {
            trial,
            fault_kinds,
            values,
            offered_per_s,
            attempts_per_s,
            start_ms,
            read_seconds,
            aliases: super::Aliases::default(),
        }
    }

    /// Each fault with its kind.
    pub fn typed_faults(&self) -> impl Iterator<Item = (&FaultWindow, Cow<'_, FaultKind>)> {
        self.trial.faults.iter().enumerate().map(|(place, fault)| {
            let recorded = self.fault_kinds.get(place).map(Cow::Borrowed);
            (fault, recorded.unwrap_or_else(|| Cow::Owned(FaultKind::of_label(fault))))
        })
    }

    pub(crate) fn faults_with(&self, effect: FaultEffect) -> impl Iterator<Item = &FaultWindow> {
        self.typed_faults().filter(move |(_, kind)| kind.effects.contains(&effect)).map(|it| it.0)
    }

    /// The contents of `trial.json`. Earlier releases refuse unknown fields in a trial, but pass
    /// over those of a fault.
    pub(crate) fn to_json(&self) -> serde_json::Result<serde_json::Value> {
        let mut json = serde_json::to_value(&self.trial)?;
        for (place, (_, kind)) in self.typed_faults().enumerate() {
            json["faults"][place]["kind"] = serde_json::to_value(kind)?;
        }
        Ok(json)
    }

    /// Reads `trial.json`, which has no histograms.
    pub(crate) fn from_json(text: &[u8]) -> serde_json::Result<Self> {
        #[derive(Deserialize)]
        struct Kinds {
            faults: Vec<Kind>,
        }
        #[derive(Deserialize)]
        struct Kind {
            kind: Option<FaultKind>,
        }
        let trial: Trial = serde_json::from_slice(text)?;
        if trial.faults.is_empty() {
            return Ok(trial.into());
        }
        let recorded = serde_json::from_slice::<Kinds>(text)?.faults.into_iter().zip(&trial.faults);
        let kinds =
            recorded.map(|(it, fault)| it.kind.unwrap_or_else(|| FaultKind::of_label(fault)));
        let kinds = kinds.collect();
        Ok(TrialRecord::new(trial, kinds))
    }
}

impl From<Trial> for TrialRecord {
    fn from(trial: Trial) -> Self {
        TrialRecord::new(trial, Vec::new())
    }
}

impl From<&Trial> for TrialRecord {
    fn from(trial: &Trial) -> Self {
        trial.clone().into()
    }
}

impl Deref for TrialRecord {
    type Target = Trial;

    fn deref(&self) -> &Trial {
        &self.trial
    }
}

impl DerefMut for TrialRecord {
    fn deref_mut(&mut self) -> &mut Trial {
        &mut self.trial
    }
}
