//! Puts a trial together from its load and from what was observed besides.

use super::judge::judge;
use super::prediction::Delays;
use super::ranges::KeyRanges;
use super::{clients, impact, placement};
use crate::generator::LoadResult;
use crate::generator::groups::GroupResult;
use crate::injection::window::Window;
use quorate_experiment::plan::Planned;
use quorate_report::record::{MachineUse, Measure, Mode, ProcessUse, Trial, Value};
use std::collections::BTreeMap;

/// What was observed during the measured phase, besides the load.
#[derive(Default)]
pub struct Observations {
    /// Ctrl-C ended the phase early.
    pub cut: bool,
    /// When the phase began, in milliseconds since 1970. 0 in virtual time.
    pub start_ms: u64,
    pub processes: Vec<ProcessUse>,
    pub machine: Option<MachineUse>,
    pub counters: BTreeMap<String, f64>,
    /// Of messages between the nodes.
    pub delays: Delays,
    pub faults: Vec<Window>,
    pub measures: Vec<Measure>,
    pub groups: Vec<GroupResult>,
    /// The metrics of the strategies.
    pub values: BTreeMap<String, Value>,
}

pub fn conclude(
    (id, planned): (&str, &Planned),
    measure_s: f64,
    mut measured: LoadResult,
    mut seen: Observations,
) -> Trial {
    let judgement = judge(planned, &mut measured, &seen.delays, &seen.faults);
    let LoadResult { measured_s, operations, by_node, series, schedule, ended, .. } = measured;
    let mut ranges = KeyRanges::new(planned);
    let mut faults = Vec::from_iter(seen.faults.into_iter().map(|it| it.shown));
    impact::judge(&mut faults, ended, |it| ranges.number(it), &judgement.broken, measured_s);
    seen.measures.extend(judgement.measures);
    seen.measures.extend(placement::measures(planned, measure_s));
    let mut trial = Trial {
        by_paxos: planned.is_by_paxos(),
        sloppy: planned.cluster.replication.sloppy,
        by_clocks: planned.is_by_clocks(),
        removes: planned.removes_records() || planned.load.reads_missing_keys(),
        id: id.to_string(),
        cell: planned.cell.clone(),
        seed: planned.seed,
        records: planned.records,
        measured_s,
        run_time_s: planned.workload.client.as_ref().map(|_| measured.run_time_s),
        cut: seen.cut,
        disturbed: seen.machine.map(|it| it.disturbances()).unwrap_or_default(),
        operations,
        by_node,
        series,
        served: Some(measured.served),
        processes: seen.processes,
        machine: seen.machine,
        schedule,
        saturated: measured.saturated,
        faults,
        counters: seen.counters,
        realised_skew: realised_skew(planned, measure_s),
        measures: seen.measures,
        violations: judgement.violations,
        visibility: judgement.visibility,
        judged: judgement.judged,
        values: seen.values,
        offered_per_s: Vec::new(),
        attempts_per_s: Vec::new(),
        start_ms: Some(seen.start_ms),
        read_seconds: Default::default(),
        aliases: Default::default(),
    };
    clients::add_to(&mut trial, &planned.load, &seen.groups);
    trial
}

/// Operations drawn to measure the skew; enough for 100,000 keys (20 each).
const SKEW_DRAWS: u64 = 2_000_000;

/// The share of requests that go to the most popular keys while it measures. None without load,
/// and where that depends on the rate: with inserts, or if popularity changes under an uneven load.
pub fn realised_skew(planned: &Planned, measure_s: f64) -> Option<[f64; 4]> {
    let Planned { cell, load, workload, .. } = planned;
    let is_uneven = cell.mode.is_closed() || !load.shape.is_empty();
    let is_unknown =
        is_uneven && workload.popularity_changes(measure_s) || planned.has_group_workloads();
    if cell.mode == Mode::Idle || workload.share(|it| it.insert) > 0.0 || is_unknown {
        return None;
    }
    let draws = (20 * planned.records).clamp(20_000, SKEW_DRAWS);
    let skew = planned.workload.realised_skew(planned.records, planned.seed, draws, measure_s);
    Some([skew.top_key, skew.top_1_percent, skew.top_10_percent, skew.top_20_percent])
}
