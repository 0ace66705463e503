//! The open form of an experiment's settings. A new setting is a field of one of these structs.

use crate::matrix::{Plan, Planned};
use crate::spec::Spec;
pub use crate::stage::Stage;
use quorate_config::ClusterExtras;
use quorate_report::plot::Description;
use quorate_report::trial::TWIN_LABEL;
use quorate_schema::Extended;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// All settings of an experiment. [`crate::parse::Source::parse_experiment`] reads them, and `into`
/// makes them from a [`Spec`].
pub type Experiment = Extended<Spec, ExperimentExtras>;

/// The settings of an experiment that [`Spec`] lacks. Those in `cluster` and `load` can be axes of
/// the matrix; the others apply to the whole run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct ExperimentExtras {
    pub cluster: ClusterExtras,
    pub load: LoadExtras,
    /// Figures to draw before the automatic ones, with the options of `quorate plot`.
    pub figures: Vec<Description>,
    pub stage: Stage,
    /// Before its first trial, each cluster serves the trials' workloads until its CPU time per
    /// operation is steady, but at most for so many seconds. This warms up a JVM. 0 turns it off.
    /// With `cluster.fresh: when_needed`, a primed cluster serves all its repeats in a row.
    #[schemars(range(min = 0, max = 86_400))]
    pub prime_s: f64,
    /// Interval of the status lines on stderr; 0 turns them off. Default: 30.
    #[schemars(range(min = 0, max = 86_400))]
    pub status_s: Option<f64>,
}

/// More fields of `load`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct LoadExtras {}

/// The trials of an [`Experiment`], from [`crate::matrix::plan_experiment`].
pub type ExperimentPlan = Extended<Plan, PlanExtras>;

/// The settings of a run that [`Plan`] lacks.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct PlanExtras {
    /// As the experiment has them, before the matrix is applied.
    pub experiment: ExperimentExtras,
    /// Each axis of an extra setting gives a label, so the labels of a cell determine its extras.
    by_labels: BTreeMap<BTreeMap<String, String>, ExperimentExtras>,
    /// What existing servers have changed in the settings, as lines for the user.
    pub notes: BTreeSet<String>,
}

impl PlanExtras {
    pub(crate) fn new(experiment: ExperimentExtras) -> PlanExtras {
        PlanExtras { experiment, ..PlanExtras::default() }
    }

    pub(crate) fn insert(&mut self, cell: &Planned, extras: ExperimentExtras) {
        self.by_labels.insert(cell.cell.labels.clone(), extras);
    }

    /// The settings of one trial, also of a retry or of a step in a search for a rate.
    pub fn of(&self, trial: &Planned) -> &ExperimentExtras {
        let mut labels = trial.cell.labels.clone();
        labels.remove(TWIN_LABEL);
        self.by_labels.get(&labels).unwrap_or(&self.experiment)
    }
}
