//! The measures of a simulated trial, named as on every backend.

use super::detection::DetectionResults;
use super::detection_measures::detection;
use crate::generator::LoadResult;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::spec::MeasureKind;
use quorate_report::metric::recorded::{
    BYTES_PER_NODE_S, BYTES_PER_OPERATION, DETECTOR_MESSAGES_PER_NODE_S,
    MEMBERSHIP_MESSAGES_PER_NODE_S, MESSAGES_PER_OPERATION, REQUEST_MESSAGES_PER_OPERATION,
    ROUNDS_TO_INFORM_ALL, UNHEARD_ANNOUNCEMENTS,
};
use quorate_report::record::Measure;
use quorate_simulator::SimStats;

/// What was measured of a trial besides its operations.
pub struct Observed {
    /// Counters at both ends of the measured phase.
    pub began: SimStats,
    pub ended: SimStats,
    pub detection: DetectionResults,
    pub spread: SpreadResults,
    /// What the clients measured besides latencies.
    pub of_clients: Vec<Measure>,
}

impl Observed {
    fn counted(&self, of: fn(&SimStats) -> u64) -> f64 {
        (of(&self.ended) - of(&self.began)) as f64
    }
}

/// The measures that were asked for, as far as there was something to measure.
pub fn measures(planned: &Planned, measured: &LoadResult, observed: &Observed) -> Vec<Measure> {
    let mut all = observed.of_clients.clone();
    for one in &planned.measure {
        match one {
            MeasureKind::Messages => all.extend(messages(measured, observed)),
            // The judges do.
            MeasureKind::Staleness | MeasureKind::Promises | MeasureKind::Prediction => {}
            // Refused when the specification was read.
            MeasureKind::Storage | MeasureKind::Repair => {}
            MeasureKind::Detection => all.extend(detection(&observed.detection, planned)),
            MeasureKind::Gossip => all.extend(gossip(planned, measured.measured_s, observed)),
        }
    }
    all
}

/// Messages and bytes by acknowledged operation.
fn messages(measured: &LoadResult, observed: &Observed) -> Vec<Measure> {
    let acknowledged = measured.operations.iter().map(|all| all.outcomes.acknowledged).sum();
    let sent = |it: &SimStats| {
        let of_members = it.heartbeats + it.gossip_messages + it.detector_messages;
        it.request_messages + it.witness_messages + of_members
    };
    let requests = observed.counted(|stats| stats.request_messages);
    let found = [
        MESSAGES_PER_OPERATION.ratio(observed.counted(sent), acknowledged),
        REQUEST_MESSAGES_PER_OPERATION.ratio(requests, acknowledged),
        BYTES_PER_OPERATION.ratio(observed.counted(|stats| stats.bytes), acknowledged),
    ];
    found.into_iter().flatten().collect()
}

/// How fast gossip spreads, and how many bytes it takes.
fn gossip(planned: &Planned, measured_s: f64, observed: &Observed) -> Vec<Measure> {
    let mut measures = Vec::new();
    let SpreadResults { rounds, cut_off } = &observed.spread;
    if let Some(measure) = ROUNDS_TO_INFORM_ALL.mean(rounds) {
        let note = "a round lasts `gossip_interval_ms`; each time is rounded up to 0.05 rounds or \
                    50 ms, whichever is less; the news is that a node has started";
        measures.push(measure.noting(note));
    }
    let unheard = UNHEARD_ANNOUNCEMENTS.outlasting(ROUNDS_TO_INFORM_ALL, cut_off, rounds);
    measures.extend((unheard.samples > 0).then_some(unheard));
    let nodes = u64::from(planned.cluster.nodes);
    let messages = observed.counted(|stats| stats.heartbeats + stats.gossip_messages);
    let bytes = observed.counted(|stats| stats.bytes);
    measures.extend(MEMBERSHIP_MESSAGES_PER_NODE_S.ratio(messages / measured_s, nodes));
    let of_detectors = observed.counted(|stats| stats.detector_messages);
    measures.extend(DETECTOR_MESSAGES_PER_NODE_S.ratio(of_detectors / measured_s, nodes));
    measures.extend(BYTES_PER_NODE_S.ratio(bytes / measured_s, nodes));
    measures
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct SpreadResults {
    /// Of each update, until all nodes knew it.
    pub rounds: Vec<f64>,
    /// Of each update that not all nodes knew, until its node crashed or the trial ended.
    pub cut_off: Vec<f64>,
}
