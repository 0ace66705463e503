//! The load and the length that a YCSB file or a trace gives to a trial.
//!
//! The experiment's own `load` takes precedence, and `phases.measure_s` remains a time limit.

use super::validate::Refusal;
use super::{Plan, Planned};
use crate::common::error::SpecError;
use crate::settings::spec::{Backend, Experiment, Load, LoadMode, Phases};
use quorate_workloads::{ClientSettings, Trace, Workload};

/// Gives a cell without a load that of its workload, and leaves in the workload only the settings
/// that apply.
pub fn settle(
    spec: &mut Experiment,
    workload: &mut Workload,
    refused: impl Fn(String) -> SpecError,
) -> Result<(), Refusal> {
    if let Some(client) = &mut workload.client {
        settle_client(spec, client);
    }
    let Some(trace) = &mut workload.trace else { return Ok(()) };
    let lasts_s = settle_trace(spec, trace).map_err(&refused)?;
    let is_due_to_faults = !spec.faults.is_empty();
    lasts(spec, lasts_s).map_err(|it| Refusal { error: refused(it), is_due_to_faults })
}

fn is_unset(load: &Load) -> bool {
    load.mode == LoadMode::Open && load.rate.is_none() && load.outstanding.is_none()
}

/// The field whose times count on a trial of full length.
fn timed_field(spec: &Experiment) -> Option<&'static str> {
    let faults = (!spec.faults.is_empty()).then_some("`faults`");
    faults.or((!spec.load.shape.is_empty()).then_some("`load.shape`"))
}

fn settle_client(spec: &mut Experiment, client: &mut ClientSettings) {
    let mut overrule = |name: &str, was_set: bool, field: &str| {
        client.ignored.extend(was_set.then(|| format!("{name} (the experiment has {field})")));
    };
    if is_unset(&spec.load) {
        let threads = *client.threads.get_or_insert(1);
        match client.target {
            Some(rate) => spec.load.rate = Some(rate),
            None => {
                (spec.load.mode, spec.load.outstanding) = (LoadMode::Closed, Some(threads));
                client.threads = None;
            }
        }
    } else {
        overrule("threadcount", client.threads.take().is_some(), "`load`");
        overrule("target", client.target.take().is_some(), "`load`");
    }
    // An older build does not know these settings, and all builds must do the same work.
    let binary = spec.binary.as_ref().map(|_| "`binary`");
    if let Some(field) = binary {
        overrule("threadcount", client.threads.take().is_some(), field);
        overrule("warmuptime", client.warm_up_s.take().is_some(), field);
    }
    // A backlog needs time to show.
    let seeks_rate = spec.answer.as_ref().is_some_and(|it| it.seeks_rate());
    let search = (seeks_rate && spec.load.mode == LoadMode::Open).then_some("`highest: rate`");
    let idle = (spec.load.mode == LoadMode::Idle).then_some("no load");
    if let Some(field) = timed_field(spec).or(binary).or(search).or(idle) {
        overrule("operationcount", client.operations.take().is_some(), field);
        overrule("maxexecutiontime", client.max_s.take().is_some(), field);
    }
}

/// Returns for how many seconds the trace lasts; 0 if that is not known.
fn settle_trace(spec: &mut Experiment, trace: &mut Trace) -> Result<f64, String> {
    let measure_s = spec.phases.measure_s;
    let lasts_s = if is_unset(&spec.load) && spec.load.shape.is_empty() {
        trace.speed.get_or_insert(1.0);
        let lasts_s = trace.duration_s().map_err(|it| it.to_string())?;
        // The rate in reports, and of the warm-up, is the mean of the part that is replayed.
        let rate = if lasts_s <= measure_s {
            trace.requests() as f64 / lasts_s
        } else {
            let all = trace.replay().map_err(|it| it.to_string())?.map_while(Result::ok);
            all.take_while(|it| it.at_ns < Some((measure_s * 1e9) as u64)).count() as f64
                / measure_s
        };
        spec.load.rate = Some(format!("{rate:.3e}").parse().unwrap_or(rate));
        let too_fast = |it| format!("the trace is too fast; lower `trace.speed`: {it}");
        quorate_schema::check(&spec.load).map_err(too_fast)?;
        lasts_s
    } else if trace.speed.is_some() {
        return Err("found `trace.speed` and a rate, shape or mode under `load`; allowed: one of \
                    them"
            .to_string());
    } else if let quorate_report::record::Mode::Open { rate } = spec.load.offered(measure_s) {
        trace.requests() as f64 / rate
    } else {
        0.0
    };
    Ok(lasts_s)
}

/// Whether a trace lasts as long as the times of the other settings need.
fn lasts(spec: &Experiment, lasts_s: f64) -> Result<(), String> {
    let measure_s = spec.phases.measure_s;
    match timed_field(spec) {
        Some(field) if spec.load.mode == LoadMode::Closed => {
            Err(format!("a closed loop may finish the trace before {field}; allowed: an open loop"))
        }
        Some(field) if spec.load.mode == LoadMode::Open && lasts_s < measure_s => Err(format!(
            "the trace ends after {lasts_s:.3} s; allowed with {field}: a `phases.measure_s` up \
             to that"
        )),
        _ => Ok(()),
    }
}

impl Planned {
    /// The most operations that an open loop has in flight.
    pub fn threads(&self) -> Option<u32> {
        self.workload.client.as_ref()?.threads
    }

    /// Whether its nodes need time to compute, so that there is a rate which they cannot sustain.
    pub(crate) fn has_cpu_cost(&self) -> bool {
        self.backend == Backend::Processes || self.cluster.cpu_us_per_message > Some(0)
    }

    /// The number of operations that the workload has.
    pub fn workload_operations(&self) -> Option<u64> {
        let Workload { trace, client, .. } = &self.workload;
        trace.as_ref().map(Trace::requests).or_else(|| client.as_ref()?.operations)
    }

    /// The rate of an open loop that keeps its schedule, so that a count is a length of time.
    pub(crate) fn scheduled_rate(&self) -> Option<f64> {
        self.load.rate.filter(|_| self.load.mode == LoadMode::Open && self.threads().is_none())
    }

    /// Whether a shape or the times of a trace change the rate.
    pub fn rate_varies(&self) -> bool {
        !self.load.shape.is_empty() || self.workload.trace.iter().any(|it| it.speed.is_some())
    }

    /// The phases within the workload's limits.
    pub fn limited(&self, asked: Phases) -> Phases {
        let client = self.workload.client.as_ref();
        let recorded = self.workload.trace.as_ref().filter(|trace| trace.speed.is_some());
        let rate = self.scheduled_rate().filter(|_| self.load.shape.is_empty());
        let lasts_s = match recorded {
            Some(trace) => trace.duration_s().ok(),
            None => self.workload_operations().zip(rate).map(|(count, rate)| count as f64 / rate),
        };
        let limits = lasts_s.into_iter().chain(client.and_then(|it| it.max_s));
        let warm_up_s = asked.warm_up_s.max(client.and_then(|it| it.warm_up_s).unwrap_or(0.0));
        Phases { measure_s: limits.fold(asked.measure_s, f64::min), warm_up_s, ..asked }
    }
}

/// What was read from each workload file, and what in it has no effect.
pub fn notes(plan: &Plan) -> Vec<String> {
    let mut notes = Vec::new();
    for planned in &plan.trials {
        let Workload { name, client, trace, .. } = &planned.workload;
        let mut parts = Vec::from_iter(trace.as_ref().map(Trace::summary));
        let has_records = trace.is_some() && plan.spec.records.is_some();
        parts.extend(has_records.then(|| "`records` does not apply to a trace".to_string()));
        if let Some(ClientSettings { operations, ignored, .. }) = client {
            parts.extend(operations.map(|it| format!("a trial ends after {it} operations")));
            parts.extend((!ignored.is_empty()).then(|| format!("ignored: {}", ignored.join(", "))));
        }
        parts.extend(planned.workload.key_size_note());
        let note = format!("note: {name}: {}", parts.join("; "));
        if !parts.is_empty() && !notes.contains(&note) {
            notes.push(note);
        }
    }
    notes
}
