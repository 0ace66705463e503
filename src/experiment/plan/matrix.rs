//! From a specification to its trials: the product of the axes, repeated and ordered.

use super::names::title;
use super::only::{keep, parts};
use super::other_build::OtherBuild;
use super::validate::{Doubts, Refusal};
use super::{
    Plan, Planned, carts, clients, design, effective, figures, keyspaces, matrix_size, only,
    operations, other_build, random_faults, rings, roles, rounds, splits, stage, validate,
    workload,
};
use crate::common::error::SpecError;
use crate::settings::axes::{
    Matrix, check_nothing_is_lost, coordinates, known_axis, path, set_faults,
};
use crate::settings::parse::{Source, set};
use crate::settings::spec::{Experiment, Stage};
use crate::settings::{axes, backends};
use quorate_api::Level;
use quorate_config::Replication;
use quorate_report::record::{Cell, LEVEL_LABEL, Mode, TARGET_LABEL, TWIN_LABEL};
use quorate_report::tidy::same_choice;
use quorate_report::verdict::search::RateSearch;
use quorate_workloads::{Kind, Workload};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// What a cell without load has for its workload.
const NO_WORKLOAD: &str = "none";

/// Multiplies, checks each cell, repeats and orders. `only` are filters, each `name=value`. Also
/// returns the flaws that may distort the results. In a file with `answer` or `expect`, such a flaw
/// is an error.
///
/// The plan's own specification runs exactly this again, wherever it is written to: it holds the
/// workloads that were files, and `only`.
pub fn plan_experiment(
    source: &Source,
    mut spec: Experiment,
    only: &[String],
) -> Result<(Plan, Vec<SpecError>), SpecError> {
    let mut notes = BTreeSet::new();
    super::strategies::register_metrics(&quorate_strategies::registry::AnyChoice::all());
    let mut doubts = Doubts::of(&spec);
    validate::whole(source, &spec)?;
    matrix_size::check_product(source, &spec, only)?;
    workload::hold(source, &mut spec)?;
    other_build::hold(source, &mut spec)?;
    if spec.stage == Stage::Load {
        stage::reduce_to_loading(&mut spec);
    }
    if !varies_target(&spec.matrix) {
        notes.extend(stage::learn(source, &mut spec)?);
    }
    let drawn = random_faults::draw(source, &mut spec)?;
    let mut cells = cells(source, &spec, &mut notes, &mut doubts)?;
    Planned::share_interval(&mut cells);
    // Metrics may depend on the settings.
    cells.iter().for_each(|it| super::strategies::register_metrics(&it.outside_strategies()));
    let records = cells.first().map(|it| it.records);
    let records = records.filter(|_| cells.iter().all(|it| it.workload.trace.is_none()));
    spec.records = spec.records.or(records.filter(|it| cells.iter().all(|of| of.records == *it)));
    doubts.note(validate::kinds(source, &spec, &cells))?;
    validate::choices(source, &spec, &cells)?;
    roles::check_roles(source, &cells)?;
    doubts.note(validate::commits(source, &cells, &spec.matrix))?;
    validate::prefixes(source, &cells, &spec.matrix)?;
    validate::repairs(source, &cells, &spec.matrix)?;
    let draws_rings = rings::decide(source, &spec, &mut cells)?;
    notes.extend(rings::notes(&cells));
    let cells = super::exclude::apply(source, cells, &spec.exclude)?;
    let cells = only::of_backends(source, &spec, cells)?;
    design::check(source, &spec, &cells)?;
    let only = only::spelled_out(&cells, only);
    spec.only = only::spelled_out(&cells, &spec.only);
    let cells = keep(source, cells, &spec.only, "only:")?;
    let cells = keep(source, cells, &only, "--only")?;
    let cells = stage::select(source, spec.stage, cells)?;
    // A filter may leave a target without work, but not a condition.
    validate::kinds(source, &Experiment { targets: Vec::new(), ..spec.clone() }, &cells)?;
    let name = |filter: &String| parts(filter).map(|it| it.0);
    spec.only.retain(|filter| only.iter().all(|it| name(it) != name(filter)));
    spec.only.extend(only);
    let trials = repeated(source, &spec, cells)?;
    doubts.warnings.extend(figures::check(source, &spec, &trials)?);
    let plan = Plan { spec, trials, drawn, draws_rings, notes, recorded_seeds: Vec::new() };
    Ok((plan.with_seeds(), doubts.warnings))
}

/// The trials of all cells, in their order.
fn repeated(
    source: &Source,
    spec: &Experiment,
    cells: Vec<Planned>,
) -> Result<Vec<Planned>, SpecError> {
    let repeats_of =
        |it: &Planned| if spec.searches_rate() { 1 } else { spec.repeats_on(it.backend) };
    let repeats = cells.iter().map(repeats_of).max().unwrap_or(1);
    let cells = if spec.noise_floor { with_twins(cells) } else { cells };
    let added: u32 = spec.added_repeats.iter().sum();
    let count: usize = cells.iter().map(|it| (repeats_of(it) + added) as usize).sum();
    matrix_size::check_trials(source, spec, cells.len(), repeats + added, count)?;
    let mut trials = Vec::new();
    for repeat in 1..=repeats {
        let due = cells.iter().filter(|it| repeat <= repeats_of(it));
        for mut planned in rounds::round(spec, due.cloned().collect(), repeat, repeats) {
            planned.cell.repeat = repeat;
            trials.push(planned);
        }
    }
    Ok(rounds::for_priming(spec, trials))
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

/// The product of the axes; the last one varies fastest.
fn cells(
    source: &Source,
    spec: &Experiment,
    notes: &mut BTreeSet<String>,
    doubts: &mut Doubts,
) -> Result<Vec<Planned>, SpecError> {
    let mut base = spec.clone();
    if spec.searches_rate() {
        base.load.rate = Some(RateSearch(spec.search).first());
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
        resolve(source, resolved, &spec.matrix, labels, notes, doubts)
            .map_err(|error| of_faults(source, faults, spec.faults.len(), error))
    };
    let cells = without_equals(source, partial.into_iter().map(finish).collect::<Result<_, _>>()?)?;
    check_distinct(source, &cells)?;
    Ok(cells)
}

fn check_distinct(source: &Source, cells: &[Planned]) -> Result<(), SpecError> {
    let settings: Vec<_> = cells.iter().map(effective::effective).collect();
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
                let why = effective::why_the_same(one, other);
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
    Refusal { error, is_due_to_faults }: Refusal,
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
        None if is_due_to_faults => {
            source.error(&error.field, format!("with the faults `{name}`, {}", error.message))
        }
        None => error,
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
        "cluster" => axes::set_cluster(source, spec, &new)?,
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
fn waits(spec: &Experiment, workload: &Workload) -> (u8, u8, u8) {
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
    mut spec: Experiment,
    axes: &Matrix,
    labels: BTreeMap<String, String>,
    notes: &mut BTreeSet<String>,
    doubts: &mut Doubts,
) -> Result<Planned, Refusal> {
    if varies_target(axes) {
        notes.extend(stage::learn(source, &mut spec)?);
    }
    validate::fields(source, &spec, axes)?;
    notes.extend(validate::links(source, &spec, axes)?);
    clients::settle_load(source, &mut spec, axes)?;
    let mut workload = workload::resolve(source, &mut spec, axes)?;
    keyspaces::apply(source, &mut spec, &mut workload, axes)?;
    if let Some(problem) = carts::problem(&spec, &workload) {
        return Err(source.error(&axes.place("workload"), problem).into());
    }
    clients::settle_workload(source, &spec, &mut workload, axes)?;
    if spec.stage == Stage::Load {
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
    let other_build = OtherBuild::for_cell(&workload::for_other_build(&spec, &workload));
    let Experiment { backend, target, cluster, network, disk, load, measure, seed, .. } = spec;
    let (network, disk) = (network.unwrap_or_default(), disk.unwrap_or_default());
    let mut planned = Planned {
        cell,
        backend,
        other_build,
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
        draws_ring: false,
        longest_interval_s: 0.0,
        serial_reads: spec.serial_reads,
    };
    operations::apply(source, &mut planned)?;
    splits::derive(&mut planned);
    name_levels(&mut planned, copies.is_none());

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
