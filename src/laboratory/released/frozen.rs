//! The exhaustive types of the released API, and their conversions to and from the open ones.

pub use crate::settings::faults::closed::Fault;

use crate::analysis::detection::DetectionResults;
use crate::backend::cluster::Cluster;
use crate::common::error::SpecError;
use crate::common::interrupt::Interrupt;
use crate::common::progress::Progress;
use crate::generator::Tokens;
use crate::plan;
use crate::plan::other_build::OtherBuild;
use crate::settings::extras::ExperimentExtras;
use crate::settings::offer::Load;
use crate::settings::parse::Source;
use crate::settings::spec::{Backend, ClusterSpec, MeasureKind, Phases};
use crate::settings::target::{Store, TargetChoice};
use crate::settings::{extras, faults, spec};
use quorate_report::trial::{Cell, FaultWindow, TWIN_LABEL};
use quorate_schema::Extended;
use quorate_simulator::{DiskSpeed, Link};
use quorate_workloads::Workload;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// An experiment: a question, a cluster and a load.
pub type Spec = spec::Spec<Fault>;

/// All settings of an experiment. [`Source::parse_experiment`] reads them, and `into` makes them
/// from a [`Spec`].
pub type Experiment = Extended<Spec, ExperimentExtras>;

/// One trial, complete: nothing of the specification is asked again while it runs.
#[derive(Clone, Debug, serde::Serialize, serde::Deserialize)]
pub struct Planned {
    pub cell: Cell,
    pub backend: Backend,
    /// The build that runs it, where that is not this one.
    #[serde(skip)]
    pub other_build: Option<OtherBuild>,
    pub target: TargetChoice,
    pub cluster: ClusterSpec,
    /// Of a simulation; real processes have the network and the disks that they have.
    pub network: Link,
    pub disk: DiskSpeed,
    pub workload: Workload,
    pub records: u64,
    pub load: Load,
    pub faults: Vec<Fault>,
    pub measure: Vec<MeasureKind>,
    pub seed: u64,
    /// Whether its seed decides who owns which key.
    pub draws_ring: bool,
    /// Of syncs, among all real cells: see [`Planned::phases`].
    pub longest_interval_s: f64,
}

/// Everything that will run, in order.
#[derive(Clone, Debug)]
pub struct Plan {
    /// Whether each repeat gets another ring. None: the ring is not expected to decide.
    pub draws_rings: Option<bool>,
    pub spec: Spec,
    pub trials: Vec<Planned>,
    /// The faults that were drawn, as YAML; empty if none was.
    pub drawn: String,
}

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

/// The faults that were injected, and how soon they were noticed.
#[derive(Debug, Default)]
pub struct InjectedFaults {
    pub windows: Vec<FaultWindow>,
    /// When each death was noticed.
    pub noticed: DetectionResults,
    /// How long it took until data had moved.
    pub moved_s: Vec<f64>,
    /// How long the rest had moved when the trial ended.
    pub moving_s: Vec<f64>,
}

/// What a trial needs besides its plan.
pub struct TrialRunner<'a> {
    pub cluster: &'a mut Cluster,
    pub store: &'a Arc<dyn Store>,
    pub phases: Phases,
    pub faults: &'a [Fault],
    pub tokens: &'a Tokens,
    /// Has no effect: late sends do not disturb a trial.
    pub bearable_lag_ms: f64,
    pub progress: &'a Progress,
    pub interrupt: &'a Interrupt,
}

impl PlanExtras {
    /// The settings of one trial, also of a retry or of a step in a search for a rate.
    pub fn of(&self, trial: &Planned) -> &ExperimentExtras {
        self.by_labels.get(&labels(&trial.cell)).unwrap_or(&self.experiment)
    }
}

/// A twin has the settings of its original.
fn labels(cell: &Cell) -> BTreeMap<String, String> {
    let mut labels = cell.labels.clone();
    labels.remove(TWIN_LABEL);
    labels
}

pub fn open_faults<'a>(all: impl IntoIterator<Item = &'a Fault>) -> Vec<faults::Fault> {
    all.into_iter().map(Fault::open).collect()
}

/// Refuses a kind that is newer than [`Fault`].
pub fn close_faults(source: &Source, all: &[faults::Fault]) -> Result<Vec<Fault>, SpecError> {
    let refuse = |it: &faults::Fault| {
        let found = format!("found `{}`, which the library's `Fault` lacks", it.kind());
        source.error("faults", format!("{found}; allowed: with `quorate experiment`"))
    };
    all.iter().map(|it| it.closed().ok_or_else(|| refuse(it))).collect()
}

pub fn open_spec(it: &Spec) -> spec::Spec {
    it.clone().with_faults(open_faults(&it.faults))
}

pub fn close_spec(source: &Source, it: spec::Spec) -> Result<Spec, SpecError> {
    close_faults(source, &it.faults).map(|faults| it.with_faults(faults))
}

pub fn close_experiment(source: &Source, it: extras::Experiment) -> Result<Experiment, SpecError> {
    Ok(Experiment::new(close_spec(source, it.base)?, it.extras))
}

/// A `Planned` with the fields that both forms share, and these.
macro_rules! planned {
    ($($to:ident)::+, $from:ident, $($rest:tt)*) => {
        $($to)::+ {
            cell: $from.cell,
            backend: $from.backend,
            other_build: $from.other_build,
            target: $from.target,
            cluster: $from.cluster,
            network: $from.network,
            disk: $from.disk,
            workload: $from.workload,
            records: $from.records,
            load: $from.load,
            measure: $from.measure,
            seed: $from.seed,
            draws_ring: $from.draws_ring,
            longest_interval_s: $from.longest_interval_s,
            $($rest)*
        }
    };
}

impl Planned {
    /// With default extras.
    pub(super) fn open(&self) -> plan::Planned {
        let (it, extras) = (self.clone(), ExperimentExtras::default());
        planned!(plan::Planned, it, faults: open_faults(&self.faults), extras)
    }

    pub(super) fn of(it: plan::Planned, faults: Vec<Fault>) -> Planned {
        planned!(Planned, it, faults)
    }
}

impl Plan {
    /// With default extras.
    pub(super) fn open(&self) -> plan::Plan {
        self.open_with(&PlanExtras::default())
    }

    pub(super) fn open_with(&self, all: &PlanExtras) -> plan::Plan {
        let open = |it: &Planned| plan::Planned { extras: all.of(it).clone(), ..it.open() };
        plan::Plan {
            draws_rings: self.draws_rings,
            spec: open_spec(&self.spec),
            extras: all.experiment.clone(),
            trials: self.trials.iter().map(open).collect(),
            drawn: self.drawn.clone(),
            notes: all.notes.clone(),
            recorded_seeds: Vec::new(),
        }
    }
}

pub fn close_plan(source: &Source, it: plan::Plan) -> Result<ExperimentPlan, SpecError> {
    let plan::Plan { draws_rings, spec, extras: experiment, trials, drawn, notes, .. } = it;
    let by_labels = trials.iter().map(|it| (labels(&it.cell), it.extras.clone())).collect();
    let close =
        |it: plan::Planned| close_faults(source, &it.faults).map(|all| Planned::of(it, all));
    let trials = trials.into_iter().map(close).collect::<Result<_, _>>()?;
    let plan = Plan { draws_rings, spec: close_spec(source, spec)?, trials, drawn };
    Ok(ExperimentPlan::new(plan, PlanExtras { experiment, by_labels, notes }))
}
