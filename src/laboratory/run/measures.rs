//! The measures of a trial on real processes: messages, detection time, storage.

use crate::faults::detection::DetectionResults;
use crate::faults::detection_measures::detection;
use crate::matrix::Planned;
use crate::spec::MeasureKind;
use quorate_report::measure::{
    BYTES_PER_OPERATION, FALSE_POSITIVE_SHARE, MESSAGES_PER_OPERATION, Measure,
    REQUEST_MESSAGES_PER_OPERATION, SPACE_AMPLIFICATION, WRITE_AMPLIFICATION, WRITE_STALLS_MS,
};
use quorate_report::measure::{
    COMPARISON_BYTES, DIFFERING_KEYS, READ_AMPLIFICATION, REPAIRED_RECORDS,
};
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

/// Samples the size of the tables once a second, because it changes with every compaction. All
/// nodes together are one sample: they hold the same records and compact at the same time.
#[derive(Debug, Default)]
pub struct GaugeSamples {
    next_s: f64,
    reading: Vec<std::thread::JoinHandle<Gauges>>,
}

/// Of each member.
type Gauges = Vec<BTreeMap<String, f64>>;

impl GaugeSamples {
    /// Begins a sample if one is due at this time of the measured phase.
    pub fn sample(&mut self, now_s: f64, gauges: impl FnOnce() -> Gauges + Send + 'static) {
        if now_s >= self.next_s {
            self.next_s = now_s.floor() + 1.0;
            self.reading.extend(std::thread::Builder::new().spawn(gauges));
        }
    }

    /// A member that does not answer is taken to hold as much as the others.
    pub fn table_entries(self) -> Vec<f64> {
        let entries = |nodes: Gauges| {
            let sum = |what| engine_gauges(&nodes, what).sum::<f64>();
            let dead = sum("dead_value_bytes");
            let used = sum("table_bytes") + sum("value_bytes") - dead;
            let answered = engine_gauges(&nodes, "table_entries").count() as f64;
            let all = sum("table_entries") * nodes.len() as f64 / answered;
            (answered > 0.0).then(|| all * (1.0 + dead / used.max(1.0)))
        };
        self.reading.into_iter().filter_map(|it| entries(it.join().ok()?)).collect()
    }
}

fn engine_gauges<'a>(
    nodes: &'a [BTreeMap<String, f64>],
    what: &str,
) -> impl Iterator<Item = f64> + 'a {
    let name = format!("quorate_engine_{what}");
    nodes.iter().filter_map(move |node| node.get(&name).copied())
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
    let all = requests + sent("heartbeats") + sent("gossip");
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

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::matrix::plan;
    use crate::parse::Source;
    use quorate_report::measure::{
        LASTING_MISTAKES, MISTAKEN_OBSERVERS, UNDETECTED_DEATHS, UNENDED_MISTAKES,
    };

    fn planned(measure: &str) -> Planned {
        let text = format!(
            "name: x\nquestion: y\nload: {{mode: open, rate: 1}}\nmeasure: [{measure}]\n\
             faults: [{{kill: {{node: 1, at_s: 1}}}}]\n\
             cluster: {{strategies: {{detection: {{heartbeat: {{down_after_ms: 3000}}}}}}}}\n"
        );
        let source = Source { file: "x.yaml".to_string(), text };
        let spec = source.parse(&[]).unwrap();
        plan(&source, spec, &[]).unwrap().trials.remove(0)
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
    fn tables_are_sampled_once_a_second_and_summed_over_nodes() {
        let mut samples = GaugeSamples::default();
        for (now_s, entries) in [(-1.0, 1.0), (0.0, 2.0), (0.9, 3.0), (1.05, 4.0), (3.5, 5.0)] {
            let node = BTreeMap::from([("quorate_engine_table_entries".to_string(), entries)]);
            let other = if now_s < 1.0 { node.clone() } else { BTreeMap::new() };
            samples.sample(now_s, || vec![node, other]);
        }
        assert_eq!(samples.table_entries(), [4.0, 8.0, 10.0]);
    }

    #[test]
    fn a_paused_node_does_not_hold_up_whoever_will_resume_it() {
        let (mut samples, (resume, resumed)) =
            (GaugeSamples::default(), std::sync::mpsc::channel());
        samples.sample(0.0, move || resumed.recv().unwrap());
        resume.send(vec![BTreeMap::from([("quorate_engine_table_entries".into(), 1.0)])]).unwrap();
        assert_eq!(samples.table_entries(), [1.0]);
    }

    #[test]
    fn dead_large_values_count_as_space() {
        let node = [("table_entries", 10.0), ("table_bytes", 100.0)]
            .into_iter()
            .chain([("value_bytes", 1_400.0), ("dead_value_bytes", 500.0)])
            .map(|(name, value)| (format!("quorate_engine_{name}"), value));
        let mut samples = GaugeSamples::default();
        samples.sample(0.0, || vec![node.collect()]);
        assert_eq!(samples.table_entries(), [15.0]);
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
