//! The open form of an experiment's settings. A new setting is a field of one of these structs.

pub use super::clients::LoadExtras;

use super::python::Paths;
use super::spec::Spec;
use quorate_report::internal::{Axes, Search, Span};
use quorate_report::plot::Description;
use quorate_schema::Extended;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// All settings of an experiment.
pub type Experiment = Extended<Spec, ExperimentExtras>;

/// The settings of an experiment that `Spec` lacks. Those in `cluster` and `load` can be axes of
/// the matrix; the others apply to the whole run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[non_exhaustive]
pub struct ExperimentExtras {
    pub load: LoadExtras,
    /// A Python file with strategies, or a list of them, relative to this file. Needs the Python
    /// package.
    pub(crate) python: Paths,
    /// Each disk serves one read at a time, so that reads queue for it; simulation only. Otherwise
    /// all reads overlap.
    pub(crate) serial_reads: bool,
    /// Combinations of the axes that do not run. Each is a list of filters, as under `only`.
    pub(crate) exclude: Vec<Vec<String>>,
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
    /// An axis, or a list of axes. Each combination of their values gets its own `answer`.
    pub(crate) for_each: Axes,
    /// The relative difference in the metric of `answer` that does not matter, such as 0.05. A
    /// choice then wins if no other is better by more.
    #[schemars(range(min = 0, max = 1))]
    pub(crate) tolerance: f64,
    pub(crate) search: Search,
    /// The seconds of each trial in which `targets` must hold, such as `10-20s`, or `worst-5s` for
    /// every window of 5 s. Default: the trial as a whole.
    pub(crate) targets_window: Option<Span>,
    /// The repeats that each `--add-repeats` has added to a finished run.
    #[schemars(length(max = 20), inner(range(min = 1, max = 1_000)))]
    pub(crate) added_repeats: Vec<u32>,
}

/// Whether to load the records, to run the workload, or both.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Stage {
    /// Load the records before the workload.
    #[default]
    Both,
    /// Insert each record once into existing servers, and measure that.
    Load,
    /// Run the workload on records that existing servers already have.
    Run,
}
