//! The measures of a trial on real processes: messages, detection time, storage, moving data.

use super::detection::DetectionResults;
use super::detection_measures::detection;
use crate::generator::LoadResult;
use crate::injection::window::Window;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::spec::MeasureKind;
use quorate_report::metric::recorded::{
    BYTES_PER_OPERATION, COMPARISON_BYTES, DIFFERING_KEYS, FALSE_POSITIVE_SHARE,
    MESSAGES_PER_OPERATION, MOVING_TIME_S, READ_AMPLIFICATION, REPAIRED_RECORDS,
    REQUEST_MESSAGES_PER_OPERATION, SPACE_AMPLIFICATION, STREAMED_MIB, UNENDED_MOVES,
    WRITE_AMPLIFICATION, WRITE_STALLS_MS,
};
use quorate_report::record::Measure;
use std::collections::BTreeMap;

/// What was seen of a trial while it ran.
#[derive(Debug)]
pub struct Observed<'a> {
    /// Operations of all kinds.
    pub acknowledged: u64,
    /// How much the nodes' counters grew over the measured phase.
    pub counters: &'a BTreeMap<String, f64>,
    /// Entries in the SSTables of all nodes together, one sample each second. Dead large values
    /// count as the entries that would take the same space.
    pub table_entries: &'a [f64],
    pub noticed: &'a DetectionResults,
}

/// The measures that were asked for, as far as there was something to measure.
pub fn measures(planned: &Planned, seen: &Observed<'_>) -> Vec<Measure> {
    let mut all = Vec::new();
    for one in &planned.measure {
        match one {
            MeasureKind::Messages => all.extend(messages(seen)),
            MeasureKind::Detection => all.extend(detection(seen.noticed, planned)),
            MeasureKind::Storage if planned.target.build().is_other() => {}
            MeasureKind::Storage => all.extend(storage(planned, seen)),
            MeasureKind::Repair => all.extend(repair(seen)),
            // The judges do.
            MeasureKind::Staleness | MeasureKind::Promises | MeasureKind::Prediction => {}
            // Only the simulation backend measures this; validation has rejected it here.
            MeasureKind::Gossip => {}
        }
    }
    all
}

fn messages(seen: &Observed<'_>) -> Vec<Measure> {
    let sent = |what: &str| {
        let name = format!("quorate_peer_{what}_sent_total");
        seen.counters.get(&name).copied().unwrap_or_default()
    };
    let requests = sent("requests");
    let all = requests + sent("heartbeats") + sent("gossip") + sent("detector");
    [
        MESSAGES_PER_OPERATION.ratio(all, seen.acknowledged),
        REQUEST_MESSAGES_PER_OPERATION.ratio(requests, seen.acknowledged),
        BYTES_PER_OPERATION.ratio(sent("bytes"), seen.acknowledged),
    ]
    .into_iter()
    .flatten()
    .collect()
}

fn repair(seen: &Observed<'_>) -> Vec<Measure> {
    let count = |what: &str| {
        seen.counters.get(&format!("quorate_{what}_total")).copied().unwrap_or_default()
    };
    let comparisons = count("comparisons") as u64;
    // If nobody compared, nobody knows what differs, nor what it costs to find that.
    if comparisons == 0 {
        return Vec::new();
    }
    vec![
        DIFFERING_KEYS.of(count("differing_keys"), comparisons),
        COMPARISON_BYTES.of(count("comparison_bytes"), comparisons),
        REPAIRED_RECORDS.of(count("repair_merges"), comparisons),
    ]
}

fn storage(planned: &Planned, seen: &Observed<'_>) -> Vec<Measure> {
    let grown = |what: &str| {
        seen.counters.get(&format!("quorate_engine_{what}_total")).copied().unwrap_or_default()
    };
    let written = grown("flushed_bytes") + grown("compaction_written_bytes");
    let false_positives = grown("bloom_false_positives");
    let probes = grown("reads") + grown("bloom_negatives") + false_positives;
    let copies = (planned.records * planned.cluster.replication.n as u64) as f64;
    let space: Vec<f64> = seen.table_entries.iter().map(|entries| entries / copies).collect();
    // Otherwise the number of records changes. Below 1, many are still in memtables.
    let workload = &planned.workload;
    let is_known = !workload.inserts() && !planned.removes_records();
    let stalled_ms = (grown("stalled_us") + grown("slowed_us")) / 1e3;
    [
        WRITE_AMPLIFICATION.ratio(written, grown("flush_input_bytes") as u64),
        SPACE_AMPLIFICATION.mean(&space).filter(|it| is_known && it.value >= 1.0),
        FALSE_POSITIVE_SHARE
            .ratio(false_positives, (false_positives + grown("bloom_negatives")) as u64),
        WRITE_STALLS_MS.ratio(stalled_ms, planned.cluster.nodes.into()),
        READ_AMPLIFICATION.ratio(probes, grown("reads") as u64),
    ]
    .into_iter()
    .flatten()
    .collect()
}

/// The faults that were injected, and how soon they were noticed.
#[derive(Debug, Default)]
pub struct Injected {
    pub windows: Vec<Window>,
    /// When each death was noticed.
    pub noticed: DetectionResults,
    /// How long it took until data had moved.
    pub moved_s: Vec<f64>,
    /// How long the rest had moved when the trial ended.
    pub moving_s: Vec<f64>,
}

/// By how much each counter has grown. Those at 0 stay, which tells them from unknown names.
pub fn growth(
    before: &BTreeMap<String, f64>,
    mut now: BTreeMap<String, f64>,
) -> BTreeMap<String, f64> {
    now.iter_mut().for_each(|(name, value)| *value -= before.get(name).unwrap_or(&0.0));
    now.retain(|_, delta| *delta >= 0.0);
    now
}

/// The metrics of joins, leaves and lost disks.
pub fn moves(faults: &Injected, streamed_bytes: f64) -> Vec<Measure> {
    let Injected { moved_s, moving_s, .. } = faults;
    // A mean of those that have ended would reward what is too slow to end.
    let mut measures = Vec::from_iter(MOVING_TIME_S.mean(moved_s).filter(|_| moving_s.is_empty()));
    let moves = (moving_s.len() + moved_s.len()) as u64;
    let unended = UNENDED_MOVES.of(moving_s.len() as f64, moves);
    measures.extend((moves > 0).then(|| unended.bounding(MOVING_TIME_S, moved_s, moving_s)));
    let has_moved = moves > 0 && moving_s.is_empty();
    measures.extend(has_moved.then(|| STREAMED_MIB.of(streamed_bytes / 1_048_576.0, moves)));
    measures
}

/// How long requests and answers take between client and coordinator, in the mean: what the client
/// waits, less what the nodes count from the arrival of a request to its reply.
pub fn client_us(measured: &LoadResult, counters: &BTreeMap<String, f64>) -> f64 {
    let mean = |sum: f64, count: f64| if count > 0.0 { sum / count } else { 0.0 };
    let services = measured.operations.iter().map(|all| &all.service);
    let (sum, count) = services.fold((0.0, 0.0), |(sum, count), all| {
        (sum + all.mean() * all.len() as f64, count + all.len() as f64)
    });
    let counted = |what: &str| {
        let name = format!("quorate_request_duration_seconds_{what}");
        counters.get(&name).copied().unwrap_or_default()
    };
    (mean(sum, count) - mean(counted("sum") * 1e6, counted("count"))).max(0.0)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    use quorate_experiment::settings::parse::Source;
    use quorate_report::metric::recorded::{
        LASTING_MISTAKES, MISTAKEN_OBSERVERS, UNDETECTED_DEATHS, UNENDED_MISTAKES,
    };

    fn planned(measure: &str) -> Planned {
        let text = format!(
            "name: x\nquestion: y\nload: {{mode: open, rate: 1}}\nmeasure: [{measure}]\n\
             faults: [{{kill: {{node: 1, at_s: 1}}}}]\n\
             cluster: {{strategies: {{detection: {{heartbeat: {{down_after_ms: 3000}}}}}}}}\n"
        );
        let source = Source { file: "x.yaml".to_string(), text };
        quorate_experiment::plan::of_file(&source).trials.remove(0)
    }

    fn observed(counters: &BTreeMap<String, f64>) -> Observed<'_> {
        Observed {
            acknowledged: 100,
            counters,
            table_entries: &[],
            noticed: Box::leak(Box::default()),
        }
    }

    #[test]
    fn without_a_comparison_nothing_is_known_of_differences() {
        assert!(repair(&observed(&BTreeMap::new())).is_empty());
        let once = BTreeMap::from([("quorate_comparisons_total".to_string(), 1.0)]);
        assert_eq!(repair(&observed(&once))[0].value, 0.0);
    }

    #[test]
    fn storage_is_measured_per_committed_byte_and_per_record() {
        let named = |pairs: &[(&str, f64)]| -> BTreeMap<String, f64> {
            pairs.iter().map(|(name, value)| (format!("quorate_engine_{name}"), *value)).collect()
        };
        let planned = planned("storage");
        let counters = named(&[
            ("stalled_us_total", 40_000.0 * f64::from(planned.cluster.nodes)),
            ("flush_input_bytes_total", 100.0),
            ("flushed_bytes_total", 60.0),
            ("compaction_written_bytes_total", 290.0),
            ("bloom_negatives_total", 99.0),
            ("bloom_false_positives_total", 1.0),
        ]);
        let table_entries = [1.25, 1.5, 1.75].map(|times| 3.0 * times * planned.records as f64);
        let seen = Observed { table_entries: &table_entries, ..observed(&counters) };
        let found: Vec<f64> = measures(&planned, &seen).iter().map(|m| m.value).collect();
        assert_eq!(found, [3.5, 1.5, 0.01, 40.0]);
        let unseen = measures(&planned, &observed(&counters));
        assert!(unseen.iter().all(|measure| measure.name != SPACE_AMPLIFICATION.name));
    }

    #[test]
    fn messages_are_counted_per_acknowledged_operation() {
        let counter = |what: &str, value| (format!("quorate_peer_{what}_sent_total"), value);
        let counters = BTreeMap::from([
            counter("requests", 400.0),
            counter("heartbeats", 30.0),
            counter("gossip", 20.0),
            counter("bytes", 90_000.0),
        ]);
        let seen = observed(&counters);
        let found = measures(&planned("messages"), &seen);
        let values: Vec<f64> = found.iter().map(|measure| measure.value).collect();
        assert_eq!(values, [4.5, 4.0, 900.0]);
        let idle = Observed { acknowledged: 0, ..seen };
        assert!(measures(&planned("messages"), &idle).is_empty());
    }

    #[test]
    fn detection_times_are_averaged_and_missed_deaths_are_reported() {
        let mut missed = DetectionResults::default();
        missed.undetected = 1;
        let mut all = missed.clone();
        all.detections_s = vec![2.0, 3.0];
        let counters = BTreeMap::new();
        let seen = Observed { noticed: &all, ..observed(&counters) };
        let spec = planned("detection");
        let found = measures(&spec, &seen);
        assert_eq!((found[0].value, found[0].samples), (2.5, 2));
        assert_eq!(found[0].expected.as_ref().unwrap().value, 2.5);
        assert!(found[0].about.contains("judged every") && found[1].value == 1.0);
        let none = Observed { noticed: &missed, ..observed(&counters) };
        assert_eq!(
            measures(&spec, &none),
            [
                UNDETECTED_DEATHS.of(1.0, 1),
                MISTAKEN_OBSERVERS.of(0.0, 1),
                UNENDED_MISTAKES.of(0.0, 0),
                LASTING_MISTAKES.of(0.0, 0)
            ]
        );
    }
}
