//! From a specification to its trials: the product of the axes, repeated and ordered.

use super::axes::{Matrix, check_nothing_is_lost, coordinates, known_axis, path, set_faults};
use super::error::SpecError;
use super::extras::{Experiment, ExperimentPlan, PlanExtras, Stage};
pub use super::only::labels;
use super::only::{keep, parts};
use super::parse::{Source, set};
use super::spec::{Backend, ClusterSpec, Fault, Load, MeasureKind, Order, Spec};
use super::{backends, matrix_size, operations, stage, validate, workload};
use crate::faults;
use crate::load::records::TIMEOUT_MS;
use crate::load::shared_count;
use crate::run::other_build::{self, OtherBuild};
use crate::run::setup;
use crate::target::TargetChoice;
use crate::validate::Doubts;
use quorate_api::Level;
use quorate_config::{Replication, SyncPolicy};
use quorate_report::answer::same_choice;
use quorate_report::search;
use quorate_report::trial::{Cell, LEVEL_LABEL, Mode, TARGET_LABEL, TWIN_LABEL};
use quorate_simulator::{DiskSpeed, Link};
use quorate_workloads::{Kind, Workload};
use rand::SeedableRng;
use rand::seq::SliceRandom;
use rand_xoshiro::{SplitMix64, Xoshiro256PlusPlus};
use serde_json::Value;
use std::collections::BTreeMap;

/// What a cell without load has for its workload.
const NO_WORKLOAD: &str = "none";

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
    /// Of syncs, in the whole matrix: see [`Planned::phases`].
    pub longest_interval_s: f64,
}

/// Whether all keys are counters.
pub fn counts(strategies: &quorate_config::Strategies) -> bool {
    strategies.conflict.build().is_counter()
}

impl Planned {
    /// Whether all keys are counters.
    pub fn counts(&self) -> bool {
        counts(&self.cluster.strategies) || shared_count::is_used_by(&self.workload)
    }

    /// Whether writes wait for the disk.
    pub fn syncs_always(&self) -> bool {
        matches!(self.cluster.engine.sync(), Some((SyncPolicy::Always, _)))
    }

    /// Of a write before the load. Nodes refuse what could outlast a tombstone.
    pub fn loading_timeout_ms(&self) -> u32 {
        TIMEOUT_MS.min(self.cluster.timing.grace_ms())
    }

    /// Whether two trials with the same settings differ in their labels alone.
    fn is_like(&self, other: &Planned) -> bool {
        (self.backend, &self.target) == (other.backend, &other.target)
            && (&self.workload, self.records) == (&other.workload, other.records)
            && self.faults == other.faults
            && self.operations() == other.operations()
            && self.other_build.is_none()
    }

    /// Whether two trials may run on one cluster with one set of loaded records.
    ///
    /// R and W travel with each request, so they do not matter here.
    pub fn shares_cluster(&self, other: &Planned) -> bool {
        let settings = |planned: &Planned| {
            let mut cluster = planned.cluster.clone();
            (cluster.replication.r, cluster.replication.w) = (Level::Quorum, Level::Quorum);
            cluster
        };
        let records = |planned: &Planned| {
            // What the operations do matters as little as the name.
            let loaded = &planned.workload;
            let size = (loaded.field_count, loaded.field_length, loaded.min_field_length);
            let names = (loaded.insert_order, loaded.key_prefix.clone());
            let drawn =
                [&loaded.key_size, &loaded.value_size, &loaded.field_size].map(Clone::clone);
            let numbers = (loaded.zero_padding, loaded.first_record);
            (planned.records, size, loaded.field_length_distribution, names, drawn, numbers)
        };
        let world = |planned: &Planned| (planned.backend, planned.network, planned.disk);
        // A trace changes which keys exist.
        [self, other].iter().all(|it| it.workload.trace.is_none())
            && world(self) == world(other)
            && (&self.target, &self.faults) == (&other.target, &other.faults)
            && settings(self) == settings(other)
            && self.load.data_center == other.load.data_center
            && self.load.connections == other.load.connections
            && self.load.context == other.load.context
            && records(self) == records(other)
    }
}

/// Everything that will run, in order.
#[derive(Clone, Debug)]
pub struct Plan {
    /// See `rings::decide`.
    pub draws_rings: Option<bool>,
    pub spec: Spec,
    pub trials: Vec<Planned>,
    /// The faults that were drawn, as YAML; empty if none was.
    pub drawn: String,
}

/// Multiplies, checks each cell, repeats and orders. `only` are filters, each `name=value`.
///
/// The plan's own specification runs exactly this again, wherever it is written to: it holds the
/// workloads that were files, and `only`.
pub fn plan(source: &Source, spec: Spec, only: &[String]) -> Result<Plan, SpecError> {
    plan_with_warnings(source, spec, only).map(|(plan, _)| plan)
}

/// Like [`plan`], and also returns the flaws that may distort the results. In a file with `answer`
/// or `expect`, such a flaw is an error.
pub fn plan_with_warnings(
    source: &Source,
    spec: Spec,
    only: &[String],
) -> Result<(Plan, Vec<SpecError>), SpecError> {
    let (plan, warnings) = plan_experiment(source, spec.into(), only)?;
    for trial in &plan.trials {
        let cell = Experiment::new(plan.spec.clone(), plan.extras.of(trial).clone());
        cell.into_base("plan_experiment").map_err(|it| source.error("matrix", it.to_string()))?;
    }
    Ok((plan.base, warnings))
}

/// Like [`plan_with_warnings`], with the settings that [`Spec`] and [`Plan`] cannot hold.
pub fn plan_experiment(
    source: &Source,
    experiment: Experiment,
    only: &[String],
) -> Result<(ExperimentPlan, Vec<SpecError>), SpecError> {
    let (mut spec, mut extras) = (experiment.base, PlanExtras::new(experiment.extras));
    let mut doubts = Doubts::of(&spec);
    validate::whole(source, &spec)?;
    matrix_size::check_product(source, &spec, only)?;
    workload::hold(source, &mut spec)?;
    other_build::hold(source, &mut spec)?;
    if extras.experiment.stage == Stage::Load {
        stage::reduce_to_loading(&mut spec, &mut extras.experiment);
    }
    if !varies_target(&spec.matrix) {
        extras.notes.extend(stage::learn(source, &mut spec)?);
    }
    let drawn = faults::random::draw(source, &mut spec)?;
    let cells = Planned::share_interval(cells(source, &spec, &mut extras, &mut doubts)?);
    let records = cells.first().map(|it| it.records);
    let records = records.filter(|_| cells.iter().all(|it| it.workload.trace.is_none()));
    spec.records = spec.records.or(records.filter(|it| cells.iter().all(|of| of.records == *it)));
    doubts.note(validate::kinds(source, &spec, &cells))?;
    validate::choices(source, &spec, &cells)?;
    faults::target::check_roles(source, &cells)?;
    doubts.note(validate::commits(source, &cells, &spec.matrix))?;
    validate::prefixes(source, &cells, &spec.matrix)?;
    let draws_rings = crate::rings::decide(source, &spec, &cells)?;
    let cells = backends::select(source, &spec, crate::rings::mix_swept_seeds(cells))?;
    let cells = keep(source, cells, &spec.only, "only:")?;
    let cells = keep(source, cells, only, "--only")?;
    let cells = stage::select(source, extras.experiment.stage, cells)?;
    // A filter may leave a target without work, but not a condition.
    validate::kinds(source, &Spec { targets: Vec::new(), ..spec.clone() }, &cells)?;
    let name = |filter: &String| parts(filter).map(|it| it.0);
    spec.only.retain(|filter| only.iter().all(|it| name(it) != name(filter)));
    spec.only.extend_from_slice(only);
    let repeats_of =
        |it: &Planned| if spec.searches_rate() { 1 } else { spec.repeats_on(it.backend) };
    let repeats = cells.iter().map(repeats_of).max().unwrap_or(1);
    let cells = if spec.noise_floor { with_twins(cells) } else { cells };
    let count: usize = cells.iter().map(|it| repeats_of(it) as usize).sum();
    matrix_size::check_trials(source, &spec, cells.len(), repeats, count)?;
    let by_default = if repeats > 1 { Order::Shuffled } else { Order::Listed };
    let is_shuffled = spec.order.unwrap_or(by_default) == Order::Shuffled;
    let mut trials = Vec::new();
    for repeat in 1..=repeats {
        let due = cells.iter().filter(|it| repeat <= repeats_of(it));
        let mut round = group(due.cloned().collect(), is_shuffled);
        if is_shuffled {
            let mut random = Xoshiro256PlusPlus::seed_from_u64(mix(spec.seed, repeat.into()));
            round.iter_mut().for_each(|shared| shared.shuffle(&mut random));
            round.shuffle(&mut random);
        }
        for mut planned in round.into_iter().flatten() {
            planned.cell.repeat = repeat;
            planned.seed = mix(spec.seed, trials.len() as u64 + 1);
            trials.push(planned);
        }
    }
    // Priming takes minutes, so a cluster serves all its repeats.
    if extras.experiment.prime_s > 0.0 && spec.cluster.fresh != crate::spec::Fresh::PerTrial {
        trials = group(trials, false).concat();
    }
    crate::rings::draw(&mut trials, draws_rings);
    doubts.warnings.extend(crate::figures::check(source, &spec, &extras.experiment, &trials)?);
    Ok((ExperimentPlan::new(Plan { spec, trials, drawn, draws_rings }, extras), doubts.warnings))
}

fn varies_target(matrix: &Matrix) -> bool {
    matrix.0.iter().any(|(axis, _)| axis.starts_with(TARGET_LABEL))
}

/// Adds the cells of the first choice once more, under another name.
fn with_twins(mut cells: Vec<Planned>) -> Vec<Planned> {
    let twin = |planned: &Planned| {
        let mut planned = planned.clone();
        planned.cell.labels.insert(TWIN_LABEL.to_string(), "twin".to_string());
        planned
    };
    let first = cells.iter().filter(|planned| same_choice(&planned.cell, &cells[0].cell));
    let twins: Vec<Planned> = first.map(twin).collect();
    cells.extend(twins);
    cells
}

/// A seed of its own for a trial with this number.
pub fn mix(seed: u64, number: u64) -> u64 {
    use rand::Rng;
    SplitMix64::seed_from_u64(seed ^ number.wrapping_mul(0x9E37_79B9_7F4A_7C15)).next_u64()
}

/// Trials that can share a cluster side by side, in the order of the first of each kind. Those
/// that get their own anyway are shuffled one by one: a slow minute must not hit one choice alone.
fn group(cells: Vec<Planned>, is_shuffled: bool) -> Vec<Vec<Planned>> {
    let mut groups: Vec<Vec<Planned>> = Vec::new();
    for cell in cells {
        let is_alone = is_shuffled
            && cell.backend == Backend::Processes
            && cell.cluster.fresh == crate::spec::Fresh::PerTrial;
        match groups.iter_mut().find(|group| !is_alone && group[0].shares_cluster(&cell)) {
            Some(group) => group.push(cell),
            None => groups.push(vec![cell]),
        }
    }
    groups
}

/// The product of the axes; the last one varies fastest.
fn cells(
    source: &Source,
    spec: &Spec,
    extras: &mut PlanExtras,
    doubts: &mut Doubts,
) -> Result<Vec<Planned>, SpecError> {
    let mut base = Experiment::new(spec.clone(), extras.experiment.clone());
    if spec.searches_rate() {
        base.load.rate = Some(search::FIRST);
    }
    base.matrix.0.clear();
    let base = serde_json::to_value(&base).expect("a specification has only string keys");
    let mut partial = vec![(base.clone(), BTreeMap::new(), String::new())];
    for (axis, values) in &spec.matrix.0 {
        let path = format!("matrix.{axis}");
        known_axis(source, axis)?;
        if values.is_empty() {
            return Err(source.error(&path, "the list is empty; allowed: one value or more"));
        }
        let mut next = Vec::new();
        for (value, labels, _) in &partial {
            for new in values {
                if new.is_null() {
                    return Err(
                        source.error(&path, "a value is empty; allowed: values of the field")
                    );
                }
                let mut value = value.clone();
                apply(source, &mut value, axis, new)?;
                source.experiment(value.clone(), "").map_err(|e| source.error(&path, e.message))?;
                let mut labels: BTreeMap<String, String> = labels.clone();
                labels.extend(coordinates(axis, new, values));
                next.push((value, labels, path.clone()));
            }
        }
        partial = next;
    }
    check_nothing_is_lost(source, &base, &spec.matrix)?;
    let finish = |(value, labels, at): (Value, BTreeMap<String, String>, String)| {
        let resolved = source.experiment(value, "").map_err(|e| source.error(&at, e.message))?;
        let faults = labels.get("faults").cloned();
        resolve(source, resolved, &spec.matrix, labels, extras, doubts)
            .map_err(|error| of_faults(source, faults, spec.faults.len(), error))
    };
    let cells = without_equals(source, partial.into_iter().map(finish).collect::<Result<_, _>>()?)?;
    check_distinct(source, &cells, extras)?;
    Ok(cells)
}

fn check_distinct(
    source: &Source,
    cells: &[Planned],
    extras: &PlanExtras,
) -> Result<(), SpecError> {
    let settings: Vec<_> = cells.iter().map(|it| setup::effective(it, extras.of(it))).collect();
    for (at, one) in cells.iter().enumerate() {
        let is_same = |(it, own): &(&Planned, &Vec<_>)| {
            it.cell == one.cell || it.is_like(one) && **own == settings[at]
        };
        let Some((other, _)) = cells[..at].iter().zip(&settings).find(is_same) else { continue };
        let (name, other_name) = (title(one), title(other));
        let message = match other.cell == one.cell {
            true => format!(
                "two trials are both {name}; allowed: values that differ, a `name` of its own for \
                 each workload, and no axis that the `target` lacks"
            ),
            false => {
                let why = setup::why_the_same(one, other);
                format!("{other_name} and {name} would run the same{why}")
            }
        };
        return Err(source.error("matrix", message));
    }
    Ok(())
}

/// Names the list of an axis of faults that an error is about. The file's `common` faults come
/// first.
fn of_faults(
    source: &Source,
    faults: Option<String>,
    common: usize,
    error: SpecError,
) -> SpecError {
    let Some(name) = faults else { return error };
    let in_axis =
        |rest: &str| source.error("matrix.faults", format!("{name}{rest}: {}", error.message));
    match error.field.strip_prefix("faults") {
        Some(rest) => {
            let entry = rest.strip_prefix('[').and_then(|it| it.split_once(']'));
            match entry.and_then(|(index, rest)| Some((index.parse::<usize>().ok()?, rest))) {
                Some((index, _)) if index < common => error,
                Some((index, rest)) => in_axis(&format!("[{}]{rest}", index - common)),
                None => in_axis(rest),
            }
        }
        None if error.message.contains("`faults`") => {
            source.error(&error.field, format!("with the faults `{name}`, {}", error.message))
        }
        None => error,
    }
}

/// `ycsb_a R=1 W=3 strategies.conflict=lww, open loop at 3000/s`.
pub fn title(planned: &Planned) -> String {
    let Cell { workload, r, w, mode, repeat, labels, .. } = &planned.cell;
    let mode = match mode {
        Mode::Closed { outstanding } => format!("closed loop of {outstanding}"),
        Mode::Open { rate } => format!("open loop at {rate}/s"),
        Mode::Idle => "without load".to_string(),
    };
    let labels: String = labels.iter().map(|(name, value)| format!(" {name}={value}")).collect();
    let repeat = if *repeat > 1 { format!(", repeat {repeat}") } else { String::new() };
    match planned.cell.mode {
        Mode::Idle => format!("{mode}{labels}{repeat}"),
        _ if planned.target.build().level().is_some() => {
            format!("{workload}{labels}, {mode}{repeat}")
        }
        _ => format!("{workload} R={r} W={w}{labels}, {mode}{repeat}"),
    }
}

fn apply(source: &Source, spec: &mut Value, axis: &str, new: &Value) -> Result<(), SpecError> {
    let new = new.clone();
    match axis {
        "quorum" => {
            let (r, w) = pair(&new).ok_or_else(|| {
                let is_named =
                    new.as_object().is_some_and(|it| it.values().any(|it| pair(it).is_some()));
                let hint = if is_named { ". To name it in a figure, use `rename`" } else { "" };
                let message =
                    format!("invalid quorum {new}; allowed: [r, w] or {{r: .., w: ..}}{hint}");
                source.error("matrix.quorum", message)
            })?;
            set(spec, &["cluster", "replication", "r"], r);
            set(spec, &["cluster", "replication", "w"], w);
        }
        "backend" => backends::apply(source, spec, new)?,
        // It sets no field: the trial has it as a coordinate.
        operations::AXIS => {}
        "faults" => set_faults(source, spec, &new)?,
        "cluster" => crate::axes::set_cluster(source, spec, &new)?,
        "load" => {
            let Value::Object(fields) = new else {
                let message =
                    format!("invalid load {new}; allowed: a map such as {{mode: closed}}");
                return Err(source.error("matrix.load", message));
            };
            fields.into_iter().for_each(|(name, value)| set(spec, &["load", &name], value));
        }
        _ => {
            let path = path(axis);
            let steps: Vec<&str> = path.split('.').collect();
            let refused = |message| source.error(&format!("matrix.{axis}"), message);
            source.spell_out_workload(spec, &steps).map_err(refused)?;
            set(spec, &steps, new);
        }
    }
    Ok(())
}

fn pair(value: &Value) -> Option<(Value, Value)> {
    match value {
        Value::Array(items) => match items.as_slice() {
            [r, w] => Some((r.clone(), w.clone())),
            _ => None,
        },
        Value::Object(map) if map.len() == 2 => {
            Some((map.get("r")?.clone(), map.get("w")?.clone()))
        }
        _ => None,
    }
}

/// The copies of a key, and the fewest that any kind of read and of write waits for.
fn waits(spec: &Spec, workload: &Workload) -> (u8, u8, u8) {
    let Replication { n, r, w, .. } = spec.cluster.replication;
    let later = workload.later.iter().filter(|later| later.from_s < spec.phases.measure_s);
    let later = later.filter_map(|later| later.proportions.as_ref());
    let mixes = later.chain([&workload.proportions]);
    let parts = mixes.flat_map(|mix| mix.named().into_iter().zip(Kind::ALL));
    let kinds: Vec<Kind> = parts.filter(|((_, part), _)| *part > 0.0).map(|(_, it)| it).collect();
    let needed = |level: Level| spec.cluster.replication.needed(level);
    let least = |silent: Level, is_asked: fn(Kind) -> bool| {
        let asked = kinds.iter().filter(|kind| is_asked(**kind));
        let levels = asked.map(|kind| needed(spec.load.levels.of(*kind).unwrap_or(silent)));
        levels.min().unwrap_or(needed(silent)) as u8
    };
    let r = least(r, |kind| matches!(kind, Kind::Read | Kind::Scan | Kind::ReadModifyWrite));
    let w = least(w, |kind| !matches!(kind, Kind::Read | Kind::Scan));
    (n as u8, r, w)
}

fn resolve(
    source: &Source,
    mut cell: Experiment,
    axes: &Matrix,
    labels: BTreeMap<String, String>,
    all: &mut PlanExtras,
    doubts: &mut Doubts,
) -> Result<Planned, SpecError> {
    if varies_target(axes) {
        all.notes.extend(stage::learn(source, &mut cell)?);
    }
    validate::fields(source, &cell, axes)?;
    let Experiment { base: mut spec, extras, .. } = cell;
    let mut workload = workload::resolve(source, &mut spec, axes)?;
    crate::keyspaces::apply(source, &mut spec, &mut workload, axes)?;
    if let Some(problem) = crate::load::cart::problem(&spec, &workload) {
        return Err(source.error(&axes.place("workload"), problem));
    }
    if extras.stage == Stage::Load {
        stage::insert_all(&spec, &mut workload);
    }
    validate::cell(source, &spec, &workload, axes, doubts)?;
    let copies = spec.target.build().copies(spec.cluster.nodes);
    let (n, r, w) = copies.unwrap_or_else(|| waits(&spec, &workload));
    let mode = spec.load.offered(spec.phases.measure_s);
    let cell = Cell {
        workload: match mode {
            Mode::Idle => NO_WORKLOAD.to_string(),
            Mode::Open { .. } | Mode::Closed { .. } => workload.name.clone(),
        },
        n: n.into(),
        r: r.into(),
        w: w.into(),
        mode,
        repeat: 1,
        labels,
    };
    let other_build = OtherBuild::of(&workload::for_other_build(&spec, &workload));
    let Spec { backend, target, cluster, network, disk, load, measure, seed, .. } = spec;
    let (network, disk) = (network.unwrap_or_default(), disk.unwrap_or_default());
    let mut planned = Planned {
        cell,
        backend,
        other_build: other_build.map(|it| it.with_extras(&extras)),
        target,
        cluster,
        network,
        disk,
        records: workload.record_count,
        workload,
        load,
        faults: spec.faults,
        measure,
        seed,
        longest_interval_s: 0.0,
    };
    operations::apply(source, &mut planned)?;
    crate::splits::derive(&mut planned);
    name_levels(&mut planned, copies.is_none());
    all.insert(&planned, extras);
    Ok(planned)
}

/// Where R and W do not tell what a request waits for.
fn name_levels(planned: &mut Planned, has_levels: bool) {
    let own = planned.target.build().level().map(String::from);
    if has_levels && planned.is_by_paxos() {
        let majority = planned.cell.n / 2 + 1;
        (planned.cell.r, planned.cell.w) = (majority, majority);
        let is_level = |part: &str| ["r", "w", "levels"].contains(&part);
        planned.cell.labels.retain(|name, _| !name.split('.').any(is_level));
    } else if let Some(label) = planned.level_label().filter(|_| has_levels).or(own) {
        planned.cell.labels.insert(LEVEL_LABEL.to_string(), label);
    }
}

/// Cells that differ only in what they ignore are one: R and W for linearizable keys, and what
/// only quorate has for another store beside it.
fn without_equals(source: &Source, all: Vec<Planned>) -> Result<Vec<Planned>, SpecError> {
    let (count, mut cells) = (all.len(), Vec::<Planned>::new());
    let is_ours = |it: &Planned| it.target.build().copies(it.cluster.nodes).is_none();
    let has_ours = all.iter().any(is_ours);
    for planned in all {
        let ignores = planned.is_by_paxos() || has_ours && !is_ours(&planned);
        if !ignores || cells.iter().all(|it| it.cell != planned.cell) {
            cells.push(planned);
        }
    }
    // The load decides whether a choice has its own quorum.
    let is_split = |(one, plain): (&Planned, &Planned)| {
        let [own, other] = [one, plain].map(|it| &it.cluster.replication.linearizable);
        let quorum = |it: &Planned| (it.cell.r, it.cell.w);
        own == other && one.cell.n == plain.cell.n && quorum(one) != quorum(plain)
    };
    let (by_paxos, plain): (Vec<_>, Vec<_>) = cells.iter().partition(|it| it.is_by_paxos());
    if by_paxos.iter().any(|one| plain.iter().any(|plain| is_split((one, plain)))) {
        let message = "the keys of some loads are linearizable, and wait for a majority whatever R \
                       and W are; allowed: such loads in an experiment of their own";
        return Err(source.error("matrix", message));
    } else if cells.len() < count && plain.is_empty() {
        let message = "all keys are linearizable, and wait for a majority whatever R and W are; \
                       allowed: one quorum";
        return Err(source.error("matrix", message));
    }
    Ok(cells)
}
