//! How much work a simulated trial is, in events, and how much of that it has done.

use quorate_experiment::plan::Planned;
use quorate_experiment::settings::spec::{LoadMode, Phases};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// Roughly what one core handles.
const EVENTS_PER_S: f64 = 1e6;
/// A trial that runs is never further, because its last reads and its checks are not counted.
const MOST: f64 = 0.99;

/// The share of a trial that is done, which other threads may read.
#[derive(Clone, Debug, Default)]
pub struct Done(Arc<AtomicU64>);

impl Done {
    pub fn get(&self) -> f64 {
        f64::from_bits(self.0.load(Relaxed))
    }

    /// It never falls. The bits of numbers from 0 are ordered as they are.
    pub fn set(&self, share: f64) {
        self.0.fetch_max(share.to_bits(), Relaxed);
    }
}

/// Virtual time, and the requests that the client has sent until then.
#[derive(Clone, Copy, Debug, Default)]
pub struct Moment {
    pub at_s: f64,
    pub requests: f64,
}

/// The events that a trial's timers and requests are expected to cause.
#[derive(Clone, Copy, Debug)]
pub struct Cost {
    timers_per_s: f64,
    per_record: f64,
    requests_per_s: f64,
    records: f64,
    start_s: f64,
    settle_s: f64,
    /// Of the warm-up and the measured phase.
    load_s: f64,
    /// The operations after which the load ends early.
    count: Option<f64>,
}

impl Cost {
    pub fn of(planned: &Planned, phases: Phases) -> Cost {
        let timing = &planned.cluster.timing;
        let per_s = |interval_ms: u32| 1e3 / f64::from(interval_ms.max(1));
        let nodes = f64::from(planned.cluster.nodes);
        // A read or a write is some packets, commits and timers for each replica.
        let per_record = 6.0 * planned.cluster.replication.n as f64;
        let further_keys = f64::from(planned.load.keys_per_read.unwrap_or(1) - 1);
        let requests = 1.0 + further_keys * planned.workload.proportions.read;
        let rate = match planned.load.mode {
            LoadMode::Open => planned.load.rate.unwrap_or_default(),
            // What answers within a millisecond allow.
            LoadMode::Closed => 1e3 * f64::from(planned.load.outstanding.unwrap_or_default()),
            LoadMode::Idle => 0.0,
        };
        let timers = per_s(timing.judged_every_ms()) + 4.0 * per_s(timing.gossip_interval_ms);
        let peers = nodes.min(timing.heartbeat_peers as f64);
        let heartbeats = peers * per_s(timing.heartbeat_interval_ms);
        // Each time, a node asks the watchers of all that it does not watch.
        let judgements = 0.13 * (nodes - peers) * per_s(timing.judged_every_ms());
        let Phases { settle_s, warm_up_s, measure_s } = planned.limited(phases);
        let count = planned.operations().map(|count| count as f64);
        Cost {
            timers_per_s: nodes * (timers + heartbeats + judgements),
            per_record,
            requests_per_s: rate * requests,
            records: if planned.load.mode == LoadMode::Idle { 0.0 } else { planned.records as f64 },
            start_s: start_us(planned) as f64 / 1e6,
            settle_s,
            load_s: warm_up_s + count.map_or(measure_s, |count| measure_s.min(count / rate)),
            count: count.map(|count| (count + rate * warm_up_s) * requests),
        }
    }

    pub fn events(&self) -> f64 {
        self.events_until(self.start_s + self.settle_s, self.records, 1.0)
    }

    fn events_until(&self, idle_s: f64, records: f64, of_load: f64) -> f64 {
        let load_per_s = self.timers_per_s + self.requests_per_s * self.per_record;
        self.timers_per_s * idle_s + self.per_record * records + of_load * self.load_s * load_per_s
    }

    /// The share that is done `now`. `loaded`: when the last record was written, if it was.
    pub fn share(&self, now: Moment, loaded: Option<Moment>) -> f64 {
        let events = match loaded {
            None => {
                self.events_until(now.at_s.min(self.start_s), now.requests.min(self.records), 0.0)
            }
            Some(loaded) => {
                let since_s = now.at_s - loaded.at_s;
                let by_time = (since_s - self.settle_s).max(0.0) / self.load_s;
                let by_count = self.count.map(|count| (now.requests - loaded.requests) / count);
                let idle_s = self.start_s + since_s.min(self.settle_s);
                self.events_until(idle_s, self.records, by_count.unwrap_or(by_time))
            }
        };
        (events / self.events()).min(MOST)
    }
}

/// Nodes start within the longest of their intervals.
pub(super) fn start_us(planned: &Planned) -> u64 {
    let timing = &planned.cluster.timing;
    u64::from(timing.heartbeat_interval_ms.max(timing.gossip_interval_ms)) * 1_000
}

/// How long simulated trials should take on this machine.
pub fn expected_s<'a>(phases: &Phases, trials: impl Iterator<Item = &'a Planned>) -> f64 {
    let cores = std::thread::available_parallelism().map_or(1, |cores| cores.get());
    let each: Vec<f64> = trials.map(|it| Cost::of(it, *phases).events()).collect();
    // A trial has one core.
    let shared = each.iter().sum::<f64>() / cores as f64;
    each.into_iter().fold(shared, f64::max) / EVENTS_PER_S
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_experiment::settings::parse::Source;

    fn cost(yaml: &str) -> Cost {
        let text = format!("{{name: x, question: y, backend: simulation, {yaml}}}");
        let plan = quorate_experiment::plan::of_file(&Source { file: "x.yaml".to_string(), text });
        Cost::of(&plan.trials[0], plan.spec.phases)
    }

    #[test]
    fn loading_and_the_load_count_by_their_requests() {
        let at = |at_s, requests| Moment { at_s, requests };
        let near = |found: f64, expected: f64| assert!((found - expected).abs() < 0.02, "{found}");
        let phases = "phases: {settle_s: 0, warm_up_s: 0, measure_s: 100}";
        let open = cost(&format!("records: 1000000, load: {{rate: 10000}}, {phases}"));
        near(open.share(at(900.0, 5e5), None), 0.25);
        near(open.share(at(1_850.0, 15e5), Some(at(1_800.0, 1e6))), 0.75);
        assert_eq!(open.share(at(9e3, 2e6), Some(at(1_800.0, 1e6))), MOST);
        // How long a count of operations takes in a closed loop is only a guess.
        let load = "load: {mode: closed, outstanding: 4}, matrix: {operations: [100000]}";
        let counted = cost(&format!("records: 10, {load}, {phases}"));
        near(counted.share(at(80.0, 4e4), Some(at(1.0, 10.0))), 0.4);
    }
}
