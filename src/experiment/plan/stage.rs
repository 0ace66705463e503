//! Loading and running as separate experiments, on servers that outlive them.

use super::Planned;
use super::carts::Carts;
use super::shared_count::needs_tallies;
use crate::common::error::SpecError;
use crate::settings::axes::path;
use crate::settings::parse::Source;
use crate::settings::spec::{Backend, Experiment, LoadMode, Phases, Stage, WorkloadRef};
use quorate_workloads::{Proportions, Workload};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Requests in flight while loading, unless the experiment or its workload says otherwise.
const OUTSTANDING: u32 = 64;

/// Replaces the settings under `cluster` by those that existing servers tell. Returns a note if
/// that changes any.
pub fn learn(source: &Source, spec: &mut Experiment) -> Result<Option<String>, SpecError> {
    if spec.backend == Backend::Simulation {
        return Ok(None);
    }
    let asked = json!(spec.cluster);
    spec.target.build().describe(&mut spec.cluster).map_err(|why| source.error("target", why))?;
    let all = changes("cluster", &asked, &json!(spec.cluster));
    Ok((!all.is_empty()).then(|| format!("note: the servers' settings apply: {}", all.join(", "))))
}

/// Each as `path is new (not old)`.
fn changes(path: &str, old: &Value, new: &Value) -> Vec<String> {
    // A strategy or an engine is its name with its settings.
    let name = |it: &Value| it.as_object().filter(|it| it.len() == 1)?.keys().next().cloned();
    let shown = |it: &Value| match it {
        Value::Null => "unset".to_string(),
        Value::String(text) => text.clone(),
        _ => name(it).unwrap_or_else(|| it.to_string()),
    };
    let is_other_choice = name(old).zip(name(new)).is_some_and(|(one, other)| one != other);
    match (old, new) {
        _ if old == new => Vec::new(),
        (Value::Object(one), Value::Object(other)) if !is_other_choice => {
            let keys = BTreeSet::from_iter(one.keys().chain(other.keys())).into_iter();
            keys.flat_map(|it| changes(&format!("{path}.{it}"), &old[it], &new[it])).collect()
        }
        _ => vec![format!("{path} is {} (not {})", shown(new), shown(old))],
    }
}

/// Leaves what decides the records, so that the file of a run can also load them.
pub fn reduce_to_loading(spec: &mut Experiment) {
    let of_records =
        |axis: &str| ["target", "workload", "records"].iter().any(|it| path(axis).starts_with(it));
    spec.matrix.0.retain(|(axis, _)| of_records(axis));
    spec.only.retain(|filter| of_records(filter.split('=').next().unwrap_or_default()));
    spec.question =
        "How fast are the records loaded, before failed inserts are repeated?".to_string();
    (spec.answer, spec.expect, spec.targets, spec.measure) = Default::default();
    (spec.repeats, spec.retry_disturbed, spec.noise_floor) = (1, 0, false);
    (spec.load.shape, spec.load.read_back, spec.figures, spec.prime_s) = Default::default();
    spec.load = spec.load.without_habits();
    (spec.exclude, spec.targets_window) = Default::default();
    spec.phases = Phases { settle_s: 0.0, warm_up_s: 0.0, measure_s: 86_400.0 };
    let has_threads =
        matches!(&spec.workload, WorkloadRef::Inline(it) if it.contains_key("client"));
    let load = &mut spec.load;
    if load.rate.is_none() && (load.mode != LoadMode::Open || !has_threads) {
        (load.mode, load.outstanding) = (LoadMode::Closed, load.outstanding.or(Some(OUTSTANDING)));
    }
}

/// Makes the workload one insert for each record.
pub fn insert_all(spec: &Experiment, workload: &mut Workload) {
    workload.proportions =
        Proportions { read: 0.0, update: 0.0, insert: 1.0, ..Default::default() };
    (workload.later, workload.ttl_s) = Default::default();
    workload.operation_count = workload.record_count;
    let client = workload.client.get_or_insert_default();
    (client.operations, client.warm_up_s) = (Some(workload.record_count), None);
    // With a limit on requests in flight, an open loop ends at the count and not by the clock.
    client.threads = client.threads.or((spec.load.mode == LoadMode::Open).then_some(OUTSTANDING));
}

/// Checks the cells, and drops those that would load the same records again.
pub fn select(source: &Source, stage: Stage, all: Vec<Planned>) -> Result<Vec<Planned>, SpecError> {
    let mut cells: Vec<Planned> = Vec::new();
    for cell in all {
        let clash = cells.iter().any(|it| clash(it, &cell)).then_some(
            "two workloads have other record sizes under the same keys; allowed: `both`, or a \
             `key_prefix` for each size",
        );
        if let Some(problem) = problem(&cell).or(clash).filter(|_| stage != Stage::Both) {
            return Err(source.error("stage", problem));
        } else if stage != Stage::Load || !cells.iter().any(|it| it.shares_cluster(&cell)) {
            cells.push(cell);
        }
    }
    Ok(cells)
}

fn clash(one: &Planned, other: &Planned) -> bool {
    let sizes = |it: &Workload| (it.least_bytes(), it.record_bytes());
    one.target == other.target
        && one.workload.key_prefix == other.workload.key_prefix
        && sizes(&one.workload) != sizes(&other.workload)
}

fn problem(cell: &Planned) -> Option<&'static str> {
    if !cell.target.build().is_external() {
        Some(
            "new nodes keep no records between runs; allowed: `both`, or a `target` with `servers`",
        )
    } else if cell.measure.iter().any(|it| it.needs_history()) {
        Some("a check of the history needs known initial values; allowed: `both`, or no `measure`")
    } else if cell.workload.trace.is_some() || needs_tallies(cell) || Carts::of(cell).is_some() {
        Some("traces, carts and shared counts must begin from known records; allowed: `both`")
    } else {
        None
    }
}
