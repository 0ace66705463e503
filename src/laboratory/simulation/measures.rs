//! The measures of a simulated trial, named as on every backend.

use super::gossip_spread::SpreadResults;
use crate::faults::detection::DetectionResults;
use crate::faults::kinds::Fault;
use crate::load::LoadResult;
use crate::matrix::Planned;
use crate::prediction::Delays;
use crate::spec::MeasureKind;
use quorate_report::measure::{
    BYTES_PER_NODE_S, BYTES_PER_OPERATION, DETECTED_BY_ALL_S, LASTING_MISTAKES,
    MEMBERSHIP_MESSAGES_PER_NODE_S, MESSAGES_PER_OPERATION, MISTAKE_DURATION_S,
    MISTAKES_PER_PEER_HOUR, Measure, REQUEST_MESSAGES_PER_OPERATION, ROUNDS_TO_INFORM_ALL,
    UNENDED_MISTAKES, UNHEARD_ANNOUNCEMENTS,
};
use quorate_simulator::SimStats;

const US_PER_HOUR: f64 = 3.6e9;

/// What was measured of a trial besides its operations.
pub struct Observed {
    /// Counters at both ends of the measured phase.
    pub began: SimStats,
    pub ended: SimStats,
    pub detection: DetectionResults,
    pub spread: SpreadResults,
    pub delays: Delays,
    /// Restarts that came before their stop had ended.
    pub forced: Vec<crate::faults::schedule::Step>,
}

impl Observed {
    fn counted(&self, of: fn(&SimStats) -> u64) -> f64 {
        (of(&self.ended) - of(&self.began)) as f64
    }
}

/// The measures that were asked for, as far as there was something to measure.
pub fn measures(planned: &Planned, measured: &LoadResult, observed: &Observed) -> Vec<Measure> {
    let mut all = Vec::new();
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
    let sent = |stats: &SimStats| stats.request_messages + stats.heartbeats + stats.gossip_messages;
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
    measures.extend(BYTES_PER_NODE_S.ratio(bytes / measured_s, nodes));
    measures
}

/// Detection time with its closed form, mistakes and their duration.
fn detection(results: &DetectionResults, planned: &Planned) -> Vec<Measure> {
    let mut measures = results.of_deaths(planned);
    measures.extend(DETECTED_BY_ALL_S.mean(&results.by_all_s));
    let heartbeat_s = planned.cluster.timing.heartbeat_interval_ms as f64 / 1e3;
    // To take a restarted node back so late is a mistake, too.
    let [heard_s, unheard_s] = [&results.heard_s, &results.unheard_s]
        .map(|all| Vec::from_iter(all.iter().copied().filter(|it| *it > 10.0 * heartbeat_s)));
    let mistakes = results.mistakes + (heard_s.len() + unheard_s.len()) as u64;
    let watched_hours = results.watched_us as f64 / US_PER_HOUR;
    if watched_hours > 0.0 {
        let rate = mistakes as f64 / watched_hours;
        let measure = MISTAKES_PER_PEER_HOUR.of(rate, mistakes);
        measures.push(measure.noting("the samples are mistakes"));
    }
    // It takes a heartbeat to end a mistake, so one young one by chance is no sign that they last.
    let mut durations_s = [&results.mistake_durations_s[..], &heard_s].concat();
    let longest_s = durations_s.iter().copied().fold(0.0, f64::max);
    let only_deaths = planned.faults.iter().all(|it| matches!(it, Fault::Kill(_) | Fault::Stop(_)));
    if let [one_s] = Vec::from_iter(results.cut_off_s.iter().filter(|it| **it > longest_s))[..] {
        durations_s.extend((only_deaths && *one_s < 3.0 * heartbeat_s).then_some(one_s));
    }
    measures.extend(MISTAKE_DURATION_S.mean(&durations_s));
    let mut cut_off_s = [&results.cut_off_s[..], &unheard_s].concat();
    // Where mistakes come and go all the time, the end of a trial always meets a few.
    if only_deaths && 10 * cut_off_s.len() <= durations_s.len() {
        cut_off_s.retain(|it| *it >= 3.0 * heartbeat_s);
    }
    measures.push(UNENDED_MISTAKES.outlasting(MISTAKE_DURATION_S, &cut_off_s, &durations_s));
    let lasting = cut_off_s.iter().filter(|it| **it > (10.0 * heartbeat_s).max(2.0 * longest_s));
    measures.push(LASTING_MISTAKES.of(lasting.count() as f64, cut_off_s.len() as u64));
    measures
}
