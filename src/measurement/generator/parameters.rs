//! From a planned trial to the [`Parameters`] of its load.

use super::{CATCH_UP, OfferedLoad, Parameters, Tokens};
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::spec::{Arrivals, Phases};
use quorate_report::record::Mode;
use quorate_strategies::NodeId;
use quorate_workloads::Arrival;
use std::time::Duration;

/// More than the client waits after the deadline of a request.
const ANSWER_GRACE: Duration = Duration::from_secs(2);

/// The load of a trial, for these nodes.
pub fn parameters(planned: &Planned, phases: Phases, nodes: Vec<NodeId>) -> Parameters {
    let timing = &planned.cluster.timing;
    let habits = &planned.load;
    let usual_ms = timing.read_timeout_ms.max(timing.write_timeout_ms);
    let longest_ms = usual_ms.max(habits.timeout_ms.unwrap_or(0));
    let for_retries = if habits.retries() { CATCH_UP } else { Duration::ZERO };
    let offer = match planned.cell.mode {
        Mode::Closed { outstanding } => OfferedLoad::Closed { outstanding },
        Mode::Idle => OfferedLoad::Idle,
        Mode::Open { .. } => {
            let arrival = match planned.load.arrival {
                Arrivals::Constant => Arrival::Constant,
                Arrivals::Poisson => Arrival::Poisson,
            };
            OfferedLoad::Open { rate: planned.load.rate.unwrap_or_default(), arrival }
        }
    };
    let replication = &planned.cluster.replication;
    Parameters {
        workload: planned.workload.clone(),
        records: planned.records,
        seed: planned.seed,
        replication: replication.clone(),
        // At most 16: the specification was checked.
        r: replication.r.needed(replication.n) as u8,
        w: replication.w.needed(replication.n) as u8,
        route: planned.load.route,
        nodes: planned.coordinators(nodes),
        tokens: Tokens::default(),
        counts: planned.counts(),
        read_back: planned.load.read_back,
        levels: planned.load.levels,
        offer,
        shape: planned.load.shape.clone(),
        warm_up: Duration::from_secs_f64(phases.warm_up_s),
        measure: Duration::from_secs_f64(phases.measure_s),
        edges_s: Vec::new(),
        keeps_history: planned.measure.iter().any(|kind| kind.needs_history()),
        answer_limit: Duration::from_millis(longest_ms.into()) + ANSWER_GRACE + for_retries,
    }
}
