//! The replica ranking of C3. The replica with the lowest score is asked:
//!
//! ```text
//!   score = response time − service time + queue³ × service time
//!   queue = 1 + own open requests × coordinators + the queue that the replica reports
//! ```
//!
//! Times and reported queues are moving averages. The cube makes a long queue cost more than a slow
//! replica does, and the open requests keep all coordinators from choosing the same one. A peer
//! that is suspected comes last, since it sends nothing that could raise its score.
//!
//! # Caveats
//!
//! * C3's rate control is left out: no read waits at its coordinator.
//! * In Cassandra, occasional reads of all replicas kept the averages current. Here they expire
//!   instead, and the round trip stands for them.

use super::{Candidate, Feedback, Occasion, Selector};
use crate::{Entry, Metric, NodeId, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub(super) const ENTRY: Entry<dyn Selector> = Entry {
    name: "c3",
    about: "ranks replicas by response time and queue length; reacts to load, but costs more CPU",
    paper: "Suresh, Canini, Schmid and Feldmann, NSDI 2015, section 3.1",
    schema: of::<Settings>,
    build: |settings| Ok(Box::new(C3 { settings: read(settings)?, replicas: BTreeMap::new() })),
};

const QUEUE: Metric = Metric::gauge("c3_queue", "The queue that a replica has reported");
const SERVICE: Metric =
    Metric::gauge("c3_service_ms", "The service time that a replica has reported").in_unit("ms");
const FORGOTTEN: Metric =
    Metric::counter("c3_forgotten", "Averages of a replica that expired because it was not asked");

/// A read from memory is over before the clock has moved, but its queue still counts.
const LEAST_SERVICE_US: f64 = 1.0;

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// The weight of the newest sample in each moving average.
    #[schemars(range(min = 0.001, max = 1))]
    alpha: f64,
    /// A replica that has not been asked for this long is judged by its round trip again.
    #[schemars(range(min = 1, max = 600_000))]
    forget_ms: u64,
}

impl Default for Settings {
    fn default() -> Self {
        Settings { alpha: 0.9, forget_ms: 1_000 }
    }
}

struct C3 {
    settings: Settings,
    replicas: BTreeMap<NodeId, Replica>,
}

#[derive(Default)]
struct Replica {
    open: u32,
    active_us: u64,
    response_us: Option<f64>,
    service_us: Option<f64>,
    queue: Option<f64>,
}

impl C3 {
    fn replica(&mut self, id: NodeId, now_us: u64) -> &mut Replica {
        let replica = self.replicas.entry(id).or_default();
        let idle_us = now_us.saturating_sub(replica.active_us);
        if replica.open == 0 && idle_us > self.settings.forget_ms * 1_000 {
            if replica.response_us.is_some() {
                FORGOTTEN.record(1.0);
            }
            *replica = Replica { active_us: now_us, ..Replica::default() };
        }
        replica
    }

    fn score(&mut self, occasion: Occasion, candidate: &Candidate) -> f64 {
        let it = self.replica(candidate.id, occasion.now_us);
        let service_us = it.service_us.unwrap_or(0.0);
        let distance_us = candidate.round_trip_us.unwrap_or(0) as f64;
        let way_us = it.response_us.map_or(distance_us, |us| (us - service_us).max(0.0));
        let queue = 1.0 + f64::from(it.open) * occasion.members as f64 + it.queue.unwrap_or(0.0);
        way_us + queue * queue * queue * service_us.max(LEAST_SERVICE_US)
    }
}

fn average(mean: &mut Option<f64>, alpha: f64, sample: f64) {
    *mean = Some(mean.map_or(sample, |mean| mean + alpha * (sample - mean)));
}

impl Selector for C3 {
    fn choose(&mut self, occasion: Occasion, candidates: &[Candidate]) -> usize {
        let is_gone = |it: &Candidate| it.is_suspect && !it.is_own;
        let ranks = candidates.iter().map(|it| (is_gone(it), self.score(occasion, it))).enumerate();
        let least = ranks.min_by(|(_, a), (_, b)| a.0.cmp(&b.0).then(a.1.total_cmp(&b.1)));
        least.map_or(0, |it| it.0)
    }

    fn observes(&self) -> bool {
        true
    }

    fn asked(&mut self, replica: NodeId, now_us: u64) {
        self.replica(replica, now_us).open += 1;
    }

    fn ended(&mut self, replica: NodeId, now_us: u64, took_us: u64) {
        let (alpha, it) = (self.settings.alpha, self.replica(replica, now_us));
        (it.open, it.active_us) = (it.open.saturating_sub(1), now_us);
        average(&mut it.response_us, alpha, took_us as f64);
    }

    fn told(&mut self, replica: NodeId, now_us: u64, feedback: Feedback) {
        let (alpha, it) = (self.settings.alpha, self.replica(replica, now_us));
        average(&mut it.service_us, alpha, feedback.service_us as f64);
        average(&mut it.queue, alpha, feedback.queue.into());
        QUEUE.record(feedback.queue.into());
        SERVICE.record(feedback.service_us as f64 / 1e3);
    }

    fn metrics(&self) -> &'static [Metric] {
        &[QUEUE, SERVICE, FORGOTTEN]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_score_is_that_of_the_paper() {
        let mut c3 = C3 { settings: Settings::default(), replicas: BTreeMap::new() };
        let (id, occasion) = (NodeId(1), Occasion::new(10, 5, 0));
        (0..3).for_each(|_| c3.asked(id, 0));
        c3.told(id, 10, Feedback::new(4, 100));
        c3.ended(id, 10, 700);
        assert_eq!(c3.score(occasion, &Candidate::new(id)), 600.0 + 15.0 * 15.0 * 15.0 * 100.0);
    }

    #[test]
    fn a_fast_replica_loses_reads_as_its_queue_grows() {
        let mut c3 = C3 { settings: Settings::default(), replicas: BTreeMap::new() };
        let all = [1, 2].map(|id| Candidate::new(NodeId(id)));
        let mut counts = [0; 2];
        c3.told(NodeId(1), 0, Feedback::new(0, 1_000));
        c3.told(NodeId(2), 0, Feedback::new(0, 8_000));
        for _ in 0..30 {
            let chosen = c3.choose(Occasion::new(0, 1, 0), &all);
            c3.asked(all[chosen].id, 0);
            counts[chosen] += 1;
        }
        assert_eq!(counts, [20, 10], "eight times as fast, so the cube root of that");
    }
}
