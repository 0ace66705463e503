//! The workloads of an experiment: read from their files, sized and named.

use super::validate::Refusal;
use super::{pace, shared_count, traces};
use crate::common::error::SpecError;
use crate::settings::axes::Matrix;
use crate::settings::parse::Source;
use crate::settings::spec::{Experiment, MOST_RECORDS, WorkloadRef};
use quorate_report::record::Mode;
use quorate_schema::yaml;
use quorate_schema::yaml::Malformed;
use quorate_workloads::Workload;
use serde_json::Value;

/// Puts the contents of workloads that are files in the place of their paths.
pub fn hold(source: &Source, spec: &mut Experiment) -> Result<(), SpecError> {
    let held = |name: &str, field: &str| -> Result<Option<Value>, SpecError> {
        if Workload::named(name).is_ok() && !source.folder().join(name).is_file() {
            return Ok(None);
        }
        let workload = Workload::load_from(source.folder(), name)
            .map_err(|error| source.error(field, error.to_string()))?;
        Ok(Some(serde_json::to_value(&workload).expect("a workload has only string keys")))
    };
    if let WorkloadRef::Named(name) = &spec.workload
        && spec.matrix.place("workload") == "workload"
        && let Some(Value::Object(map)) = held(name, "workload")?
    {
        spec.workload = WorkloadRef::Inline(map);
    }
    if let WorkloadRef::Inline(map) = &mut spec.workload {
        locate(source, map.get_mut("trace")).map_err(|it| source.error("workload", it))?;
    }
    let axes = spec.matrix.0.iter_mut().filter(|(axis, _)| axis == "workload");
    for value in axes.flat_map(|(_, values)| values) {
        locate(source, value.get_mut("trace")).map_err(|it| source.error("matrix.workload", it))?;
        if let Value::String(name) = value
            && let Some(workload) = held(name, "matrix.workload")?
        {
            *value = workload;
        }
    }
    Ok(())
}

/// Makes the path of a trace absolute, because a run is repeated from its own folder.
fn locate(source: &Source, trace: Option<&mut Value>) -> Result<(), String> {
    if let Some(Value::String(file)) = trace.and_then(|trace| trace.get_mut("file")) {
        *file = traces::locate(source, file.as_ref())?.display().to_string();
    }
    Ok(())
}

/// The cell as another build gets it. That build finds the load of a trace itself.
pub fn for_other_build(cell: &Experiment, workload: &Workload) -> Experiment {
    let mut spec = cell.clone();
    match &workload.trace {
        Some(trace) => spec.load.rate = spec.load.rate.filter(|_| trace.speed.is_none()),
        None => spec.records = Some(workload.record_count),
    }
    if let WorkloadRef::Inline(map) = &mut spec.workload {
        map.shift_remove("client");
    }
    spec
}

/// The workload, sized for this experiment's records and its expected number of operations. A cell
/// without a load gets that of the workload.
pub fn resolve(source: &Source, spec: &mut Experiment, axes: &Matrix) -> Result<Workload, Refusal> {
    let path = axes.place("workload");
    let refused = |message: String| source.error(&path, message);
    let mut workload = match &mut spec.workload {
        WorkloadRef::Named(name) => {
            Workload::load_from(source.folder(), name).map_err(|e| refused(e.to_string()))?
        }
        WorkloadRef::Inline(map) => {
            locate(source, map.get_mut("trace")).map_err(refused)?;
            inline(map).map_err(refused)?
        }
    };
    pace::settle(spec, &mut workload, refused)?;
    if workload.trace.is_some() {
        return Ok(workload);
    }
    workload.record_count = spec.records.unwrap_or(workload.record_count);
    if workload.record_count > MOST_RECORDS {
        let found = workload.record_count;
        return Err(refused(format!("found {found} records; allowed: up to {MOST_RECORDS}")).into());
    }
    // The label of such an axis tells the mix.
    if !axes.0.iter().any(|(axis, _)| axis.starts_with("workload.proportions")) {
        workload.name = name(&workload);
    }
    if let Mode::Open { rate } = spec.load.offered(spec.phases.measure_s) {
        let seconds = spec.phases.warm_up_s + spec.phases.measure_s;
        let limit = workload.client.as_ref().and_then(|it| it.operations).unwrap_or(u64::MAX);
        workload.operation_count = ((rate * seconds) as u64).clamp(1, limit);
    }
    workload.validate().map_err(|invalid| refused(invalid.to_string()))?;
    shared_count::problem(spec, &workload).map_or(Ok(workload), |it| Err(refused(it.into()).into()))
}

/// With another mix, a workload of YCSB is none any more. It is then called `read10_update90`.
fn name(workload: &Workload) -> String {
    let Workload { name, proportions, .. } = workload;
    if !Workload::named(name).is_ok_and(|it| it.name == *name && it.proportions != *proportions) {
        return name.clone();
    }
    let kinds = proportions.named().into_iter().filter(|(_, share)| *share > 0.0);
    let parts = kinds.map(|(kind, share)| format!("{kind}{}", (share * 1e6).round() / 1e4));
    parts.collect::<Vec<_>>().join("_")
}

/// Through YAML, so that a misspelt field is met with the near one, as elsewhere in the file.
pub(super) fn inline(map: &serde_json::Map<String, Value>) -> Result<Workload, String> {
    let text = serde_yaml::to_string(map).expect("a map of values is always YAML");
    yaml::read(&text).map_err(|error| {
        let Malformed { field, message, .. } = Malformed::new(&text, &error);
        if field.is_empty() { message } else { format!("{field}: {message}") }
    })
}
