//! The axis `operations`: trials that end at an operation count, so that all choices do equal work.
//!
//! `phases.measure_s` remains as a time limit.

use super::Planned;
use super::validate::Refusal;
use crate::settings::parse::Source;
use quorate_report::record::Mode;

pub const AXIS: &str = "operations";

impl Planned {
    /// The number of operations after which the measured phase ends.
    pub fn operations(&self) -> Option<u64> {
        let own = self.workload_operations();
        match self.cell.labels.get(AXIS) {
            Some(label) => label.parse().ok().map(|it: u64| it.min(own.unwrap_or(it))),
            None => own.filter(|_| self.scheduled_rate().is_none() && self.cell.mode != Mode::Idle),
        }
    }
}

/// Checks a trial's operation count, and sizes its workload for it.
pub fn apply(source: &Source, planned: &mut Planned) -> Result<(), Refusal> {
    let Some(found) = planned.cell.labels.get(AXIS) else { return Ok(()) };
    if let Some(client) = &mut planned.workload.client
        && client.operations.take().is_some()
    {
        client.ignored.push("operationcount (the experiment has `matrix.operations`)".to_string());
    }
    let refused = |allowed: &str| {
        source.error("matrix.operations", format!("found {found}; allowed: {allowed}"))
    };
    let allowed = match (planned.cell.mode, found.parse::<u64>().ok()) {
        (Mode::Open { .. } | Mode::Idle, _) => {
            "with `load.mode: closed`; an open loop sends `rate` times `measure_s` operations"
        }
        _ if !planned.faults.is_empty() => {
            let allowed = "without `faults`, which need a trial of known length";
            return Err(Refusal::due_to_faults(refused(allowed)));
        }
        (Mode::Closed { outstanding }, Some(count))
            if (u64::from(outstanding) + 1..=1 << 53).contains(&count) =>
        {
            planned.workload.operation_count = count;
            return Ok(());
        }
        _ => "a whole number above `load.outstanding`, up to 2^53",
    };
    Err(refused(allowed).into())
}
