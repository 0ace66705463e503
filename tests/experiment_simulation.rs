//! Experiments in virtual time: what is measured can be computed, and equal seeds give equal
//! trials.

use quorate_laboratory::simulation::{self, Bench, Done, Ending};
use quorate_laboratory::{Backend, Interrupt, Plan, Source, plan_experiment, read_experiment};
use quorate_report::record::{OperationResult, Trial};
use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;

pub fn planned(text: &str) -> Plan {
    let source = Source { file: "x.yaml".to_string(), text: text.to_string() };
    plan_experiment(&source, read_experiment(&source, &[]).unwrap(), &[]).unwrap().0
}

/// All trials of an experiment.
pub fn trials(text: &str) -> Vec<Trial> {
    let plan = planned(text);
    let interrupt = Interrupt::default();
    let named: Vec<_> =
        plan.trials.iter().enumerate().map(|(at, one)| (format!("{:03}", at + 1), one)).collect();
    let mut trials = Vec::new();
    let keep = |place: usize, ending: Ending| {
        assert_eq!(place, trials.len(), "in the order of the plan");
        trials.push(ending.unwrap());
        Ok(())
    };
    let bench = Bench { phases: plan.spec.phases_on(Backend::Simulation), interrupt: &interrupt };
    let done = Vec::from_iter(named.iter().map(|_| Done::default()));
    assert!(simulation::run(&bench, &named, &done, &|_| false, keep).unwrap());
    assert_eq!(trials.len(), plan.trials.len());
    trials
}

fn operation<'a>(trial: &'a Trial, kind: &str) -> &'a OperationResult {
    trial.operations.iter().find(|operation| operation.kind == kind).unwrap()
}

pub fn measure(trial: &Trial, name: &str) -> f64 {
    trial.measures.iter().find(|measure| measure.name == name).unwrap().value
}

const QUORUM: &str = "\
name: x
question: What does a quorum cost where every delay is known?
backend: simulation
cluster: {nodes: 3}
network: {delay: constant(3ms)}
disk: {commit: constant(1ms)}
workload: {base: a, field_count: 1, field_length: 100}
records: 100
load: {mode: open, rate: 200}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 2}
matrix: {quorum: [[1, 1], [2, 2], [3, 3]]}
";

/// The client is 50 µs away, a peer 3 ms, and a commit takes 1 ms. Every node has every key.
#[test]
fn constant_delays_give_the_latencies_that_are_their_sums() {
    let trials = trials(QUORUM);
    let expected = [(100, 1_100), (6_100, 7_100), (6_100, 7_100)];
    for (trial, (read_us, write_us)) in trials.iter().zip(expected) {
        for (kind, us) in [("read", read_us), ("update", write_us)] {
            let operation = operation(trial, kind);
            let response = &operation.response;
            let near = |found: u64| response.equivalent(found, us);
            assert!(near(response.min()) && near(response.max()), "{kind} {:?}", trial.cell);
            assert_eq!(response, &operation.service);
            assert!(operation.outcomes.invalid == 0 && operation.errors.is_empty());
        }
        let acknowledged: u64 = trial.operations.iter().map(|o| o.outcomes.acknowledged).sum();
        assert_eq!((acknowledged, trial.schedule.unsent, trial.saturated), (400, 0, false));
        let seconds = trial.series.iter().filter(|second| second.kind == "all");
        // The last answer comes after the measured phase, and so in no second of it.
        let in_time = seconds.map(|second| second.acknowledged).sum::<u64>();
        assert!((398..=400).contains(&in_time), "{in_time}");
        assert_eq!(
            trial.by_node.values().filter(|it| !it.is_empty()).count(),
            3,
            "replicas take turns"
        );
    }
}

/// With W=1 a read asks one replica and a write tells two others: 2 messages each way.
#[test]
fn messages_are_those_of_the_protocol() {
    let text = QUORUM.replace("[[1, 1], [2, 2], [3, 3]]", "[[1, 1]]") + "measure: [messages]\n";
    let trial = &trials(&text)[0];
    let writes = operation(trial, "update").outcomes.acknowledged as f64;
    let expected = 4.0 * writes / 400.0;
    let found = measure(trial, "request_messages_per_operation");
    assert!((found - expected).abs() < 0.02, "{found} for {expected}");
    assert!(measure(trial, "messages_per_operation") > found);
    assert!(measure(trial, "bytes_per_operation") > 100.0 * found / 2.0);
}

#[test]
fn a_closed_loop_asks_as_fast_as_answers_travel() {
    let closed = QUORUM.replace("{mode: open, rate: 200}", "{mode: closed, outstanding: 4}");
    let trial = &trials(&closed.replace("[[1, 1], [2, 2], [3, 3]]", "[[2, 1]]"))[0];
    // Reads take 6.1 ms and writes 1.1 ms, half of each: 3.6 ms on average.
    let acknowledged: u64 = trial.operations.iter().map(|o| o.outcomes.acknowledged).sum();
    let expected = 4.0 * 2.0 / 3.6e-3;
    assert!((acknowledged as f64 / expected - 1.0).abs() < 0.1, "{acknowledged} for {expected}");
}

#[test]
fn an_open_loop_sees_what_a_pause_costs() {
    let text = QUORUM.replace("nodes: 3", "nodes: 1, replication: {n: 1}")
        + "faults: [{pause: {node: 1, at_s: 0.5, every_s: 5, for_s: 1}}]\n";
    let trial = &trials(&text.replace("[[1, 1], [2, 2], [3, 3]]", "[[1, 1]]"))[0];
    // Half of all requests arrive in the pause and wait for 0.5 s on average.
    let response = &operation(trial, "read").response;
    let found = response.value_at_quantile(0.75);
    assert!((400_000..=600_000).contains(&found), "{found}");
    assert!((990_000..=1_010_000).contains(&response.max()));
    let window = &trial.faults[0];
    assert_eq!((window.what.as_str(), window.from_s, window.to_s), ("pause", 0.5, 1.5));
}

#[test]
fn faults_of_links_and_disks_cost_what_they_say_while_they_last() {
    let text = QUORUM.replace("[[1, 1], [2, 2], [3, 3]]", "[[3, 3]]")
        + "faults:\n- link: {delay: constant(10ms), at_s: 0.3, for_s: 0.3}\n\
           - partition: {shape: node, at_s: 0.9, for_s: 0.1}\n";
    let trial = &trials(&text)[0];
    let [link, partition] = [0, 1].map(|at| trial.faults[at].impact.clone().unwrap());
    // A read takes 6.1 ms and a write 7.1 ms. Both cross two links.
    assert!([6_100, 7_100].contains(&link.before.response_p50_us), "{link:?}");
    assert!([26_100, 27_100].contains(&link.during.response_p50_us), "{link:?}");
    assert!([6_100, 7_100].contains(&link.after.response_p50_us), "{link:?}");
    assert_eq!((link.before.lost, link.during.lost), (0, 0));
    assert!(partition.longest_outage_s >= 0.1, "{partition:?}");

    // With mostly reads, the median is that of a read.
    let text = text.replace("base: a,", "base: a, proportions: {read: 0.8, update: 0.2},");
    let text = text.replace("link: {", "disk: {node: 1, slow: constant(20ms), ");
    let trial = &trials(&text.replace("delay: constant(10ms), ", ""))[0];
    let disk = trial.faults[0].impact.clone().unwrap();
    // Reads ask all three disks; a write may also wait for the commit before its own.
    assert_eq!((disk.before.response_p50_us, disk.during.response_p50_us), (6_100, 26_100));
    assert!(disk.during.response_p99_us >= 27_100, "{disk:?}");
}

/// Each key has one copy in each of two data centres.
#[test]
fn a_data_centre_is_far_away_then_cut_off_and_then_dead() {
    let text = QUORUM
        .replace("{nodes: 3}", "{nodes: 4, data_centers: 2, replication: {n: 2}}")
        .replace("[[1, 1], [2, 2], [3, 3]]", "[[2, 2], [1, 1]]")
        + "faults:\n- link: {node: dc2, delay: constant(10ms), at_s: 0.3, for_s: 0.3}\n\
           - partition: {shape: node, node: dc2, at_s: 0.9, for_s: 0.2}\n\
           - kill: {node: dc1, at_s: 1.5}\n";
    let [both, one] = trials(&text).try_into().unwrap();
    let [link, partition, kill] = [0, 1, 2].map(|at| both.faults[at].impact.clone().unwrap());
    let late_us = link.during.response_p50_us - link.before.response_p50_us;
    assert!((19_000..=21_000).contains(&late_us) && link.during.lost == 0, "{link:?}");
    assert!(partition.longest_outage_s >= 0.2, "{partition:?}");
    assert!(kill.during.acknowledged == 0 && both.faults[2].node == "dc1", "{kill:?}");
    let served = |at: usize| one.faults[at].impact.as_ref().unwrap().during;
    assert!([0, 1].iter().all(|at| served(*at).lost == 0), "{:?}", one.faults);
    assert!(served(2).acknowledged > 50, "{:?}", one.faults);
}

#[test]
fn a_slow_processor_holds_up_whoever_needs_the_node() {
    let text = QUORUM.replace("[[1, 1], [2, 2], [3, 3]]", "[[3, 3]]")
        + "faults: [{cpu: {node: 1, share: 0.25, at_s: 0.5, for_s: 1}}]\n";
    let trial = &trials(&text)[0];
    assert_eq!(trial.faults.len(), 1, "{:?}", trial.faults);
    let impact = trial.faults[0].impact.clone().unwrap();
    // Of every 20 ms the node stands still for 15.
    assert!(impact.before.response_p99_us < 7_200, "{impact:?}");
    assert!(impact.during.response_p99_us > 15_000, "{impact:?}");
    assert!(impact.after.response_p50_us < 7_200 && impact.during.lost == 0, "{impact:?}");
}

/// One record on one of five nodes, which all requests are about.
#[test]
fn a_fault_hits_the_owner_of_the_most_popular_key_or_another_coordinator() {
    let text = QUORUM
        .replace("{nodes: 3}", "{nodes: 5, replication: {n: 1}}")
        .replace("[[1, 1], [2, 2], [3, 3]]", "[[1, 1]]")
        .replace("records: 100", "records: 1")
        .replace("rate: 200", "rate: 200, route: any");
    let longest_outage_s = |node: &str| {
        let fault = format!("faults: [{{kill: {{node: {node}, at_s: 1}}}}]\n");
        let trial = trials(&format!("{text}{fault}")).remove(0);
        trial.faults[0].impact.as_ref().unwrap().longest_outage_s
    };
    assert!(longest_outage_s("owner") > 0.9);
    assert!(longest_outage_s("coordinator") < 0.5);
}

#[test]
fn nodes_that_are_cut_off_notice_it_and_the_fault_says_when() {
    let detection = "{nodes: 3, timing: {heartbeat_interval_ms: 100, judge_interval_ms: 10}, \
                     strategies: {detection: {heartbeat: {interval_ms: 100, \
                     suspect_after_ms: 200, down_after_ms: 400}}}}";
    let text =
        QUORUM.replace("{nodes: 3}", detection).replace("[[1, 1], [2, 2], [3, 3]]", "[[1, 1]]")
            + "faults: [{partition: {shape: node, at_s: 0.5, for_s: 1}}, \
                    {kill: {node: 2, at_s: 1.7}}]\n";
    let trial = &trials(&text)[0];
    let noticed_s = |at: usize| trial.faults[at].impact.as_ref().unwrap().noticed_s;
    assert!((0.3..0.42).contains(&noticed_s(0).unwrap()), "{:?}", trial.faults);
    assert_eq!(noticed_s(1), None, "the trial ended before");
}

#[test]
fn quorums_keep_every_promise_and_single_copies_do_not_while_the_cluster_is_cut() {
    let text = QUORUM.replace("[[1, 1], [2, 2], [3, 3]]", "[[1, 1], [2, 2]]")
        + "measure: [promises]\nfaults: [{partition: {shape: node, at_s: 0.5, for_s: 1}}]\n";
    let [one, quorum] = trials(&text).try_into().unwrap();
    let promises = ["broken_linearizability", "lost_writes", "stale_reads_share"];
    for name in promises {
        let measure = quorum.measures.iter().find(|measure| measure.name == name).unwrap();
        assert!(measure.value == 0.0 && measure.samples > 50, "{measure:?}");
    }
    let has = |name| quorum.measures.iter().any(|measure| measure.name == name);
    assert!(!has("lost_updates"), "without read-modify-writes nothing is known of them");
    assert!(!has("broken_read_your_writes"), "no client of this open loop came twice");
    let stale = |trial: &Trial| {
        let impact = trial.faults[0].impact.clone().unwrap();
        [impact.before, impact.during, impact.after].map(|stage| stage.stale_reads.unwrap())
    };
    assert_eq!(stale(&quorum), [0, 0, 0]);
    let share = one.measures.iter().find(|measure| measure.name == "stale_reads_share").unwrap();
    let all = stale(&one).iter().sum::<u64>() as f64;
    assert!(all > 0.0 && (all - share.value * share.samples as f64).abs() < 0.5, "{share:?}");
    assert_eq!(quorum.violations, []);
    assert!(measure(&one, "broken_linearizability") > 0.0);
    assert!(measure(&one, "stale_reads_share") > 0.0);
    let shown = &one.violations[0];
    assert!(shown.timeline.contains("write #") && shown.timeline.contains("ms"), "{shown:?}");
}

/// Copies get writes late and out of order, so a write often meets a newer one on its way.
#[test]
fn a_write_that_was_seen_does_not_come_back_after_the_next_one() {
    let text = "\
name: x
question: Is a quorum linearizable while copies lag behind?
backend: simulation
cluster: {nodes: 3, engine: memory}
workload: {base: a, field_count: 1, field_length: 100}
records: 50
load: {mode: closed, outstanding: 8}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 4}
measure: [promises]
faults: [{link: {messages: write, delay: exponential(2ms), ordered: false, at_s: 0}}]
matrix: {quorum: [[2, 2]]}
";
    let trial = &trials(text)[0];
    assert_eq!(trial.violations, []);
    assert_eq!(measure(trial, "stale_reads_share"), 0.0);
}

#[test]
fn a_disk_that_ignores_its_syncs_loses_what_it_acknowledged() {
    let lying = QUORUM
        .replace("nodes: 3", "nodes: 1, replication: {n: 1}")
        .replace("[[1, 1], [2, 2], [3, 3]]", "[[1, 1]]")
        + "measure: [promises]\nfaults:\n- kill: {node: 1, at_s: 1, restart_after_s: 0.2}\n";
    let honest = &trials(&lying)[0];
    assert_eq!(measure(honest, "lost_writes"), 0.0);
    let lying = lying + "- disk: {node: 1, ignores_syncs: true, at_s: 0.2, for_s: 0.9}\n";
    let trial = &trials(&lying)[0];
    assert!(measure(trial, "lost_writes") > 10.0, "{:?}", trial.measures);
    assert_eq!(measure(trial, "diverged_keys"), 0.0, "there is one copy");
}

/// Counts the acknowledged updates of which nothing is left, straight from the lines of a history:
/// no client had read them before it wrote, and no copy has them at the end. And the counters that
/// are not the sum of what was added. `with_chains`: an update that is lost keeps nothing alive.
fn lost_updates(packed: &[u8], with_chains: bool) -> u64 {
    let mut text = String::new();
    flate2::read::GzDecoder::new(packed).read_to_string(&mut text).unwrap();
    let mut rows: Vec<Vec<&str>> = text.lines().skip(1).map(|it| it.split(',').collect()).collect();
    rows.sort_by_key(|row| row[4].parse::<u64>().unwrap());
    let (mut lives_on, mut written, mut parents) = (BTreeSet::new(), Vec::new(), Vec::new());
    let mut read: BTreeMap<(&str, &str), Vec<&str>> = BTreeMap::new();
    let mut sums: BTreeMap<&str, u64> = BTreeMap::new();
    for row in &rows {
        let [client, key, operation, value, _, _, outcome] = row[..] else { panic!("{row:?}") };
        match operation {
            "read" | "sibling" if client == "end" => drop(lives_on.insert((key, value))),
            "read" => drop(read.insert((client, key), vec![value])),
            "sibling" => read.get_mut(&(client, key)).unwrap().push(value),
            "update" => {
                let seen = read[&(client, key)].iter().filter(|_| outcome != "not_done");
                parents.extend(seen.map(|parent| (key, value, *parent)));
                written.extend((outcome == "done").then_some((key, value)));
            }
            "increment" => *sums.entry(key).or_default() += value.parse::<u64>().unwrap(),
            _ => assert_eq!((client, operation, value), ("before", "write", "1")),
        }
    }
    for (key, value, parent) in parents.into_iter().rev() {
        if !with_chains || lives_on.contains(&(key, value)) {
            lives_on.insert((key, parent));
        }
    }
    let wrong = sums.iter().filter(|(key, sum)| !lives_on.contains(&(**key, &*sum.to_string())));
    let lost = written.iter().filter(|write| !lives_on.contains(write));
    (lost.count() + wrong.count()) as u64
}

#[test]
fn the_ledger_loses_as_many_writes_as_the_raw_history() {
    let text = "\
name: x
question: Which way to resolve conflicts loses no update?
backend: simulation
cluster: {nodes: 3, engine: memory}
workload: {base: f, field_count: 1, field_length: 100}
records: 20
load: {mode: closed}
phases: {settle_s: 0, warm_up_s: 0.2, measure_s: 1}
measure: [promises]
matrix:
  strategies.conflict: [lww, vector_clock, {crdt: {type: g_counter}}]
  outstanding: [2, 16]
";
    let trials = trials(text);
    let lost = |trial: &Trial| {
        let ledger = trial.judged.ledger.as_ref().unwrap();
        let lost = ledger.writes.get("overwritten").copied().unwrap_or_default();
        assert_eq!(lost, lost_updates(&trial.judged.history, false), "{:?}", trial.cell);
        // Of a lost chain of updates, only the last one was overwritten.
        assert_eq!(
            lost_updates(&trial.judged.history, true) as f64,
            measure(trial, "lost_updates")
        );
        assert_eq!(
            ledger.examples.iter().filter(|it| it.fate == "overwritten").count() as u64,
            lost.min(3)
        );
        let all: u64 = ledger.writes.values().sum();
        assert!(all > 1_000, "{:?}", ledger.writes);
        lost as f64 / all as f64
    };
    let lost: Vec<f64> = trials.iter().map(lost).collect();
    assert!(lost[0] > 0.0 && lost[1] > 2.0 * lost[0], "{lost:?}");
    assert_eq!(lost[2..], [0.0; 4], "vector clocks and counters");
    assert!(trials[3].judged.ledger.as_ref().unwrap().writes["merged"] > 100);
}

#[test]
fn equal_seeds_give_equal_trials_and_others_others() {
    let text = QUORUM.replace("constant(3ms)", "exponential(3ms), loss: 0.01")
        + "faults: [{kill: {node: 2, at_s: 1}}]\n";
    let all = |text: &str| -> Vec<String> {
        trials(text).iter().map(|trial| serde_json::to_string_pretty(trial).unwrap()).collect()
    };
    let first = all(&text);
    assert_eq!(first, all(&text));
    assert_ne!(first, all(&format!("{text}seed: 2\n")));
}

/// LinkedIn's disks, as Bailis et al. published them: with R = W = 1, 43.9 % of the reads see a
/// write the moment it is acknowledged. All delays are 50 times as long, and so are the times.
#[test]
fn writes_are_seen_as_soon_as_the_delays_of_messages_predict() {
    let text = QUORUM
        .replace("{nodes: 3}", "{nodes: 5, replication: {n: 3, read_fanout: all}}")
        .replace("constant(3ms)", "constant(0ms)")
        .replace("[[1, 1], [2, 2], [3, 3]]", "[[1, 1]]")
        .replace("rate: 200", "rate: 1000, route: non_replica, read_back: 1000")
        .replace("base: a,", "base: a, request_distribution: uniform,")
        .replace("records: 100", "records: 10000")
        .replace("warm_up_s: 0.5, measure_s: 2", "warm_up_s: 0, measure_s: 8")
        + "measure: [prediction]\n\
           faults: [{link: {delay: lnkd_disk * 50, ordered: false, at_s: 0}}]\n";
    let trial = &trials(&text)[0];
    let at_once = trial.measures.iter().find(|it| it.name == "fresh_at_once_share").unwrap();
    // Four standard errors of a thousand reads.
    assert!((at_once.value - 0.439).abs() < 0.06, "{at_once:?}");
    assert!((at_once.expected.as_ref().unwrap().value - 0.439).abs() < 0.01, "{at_once:?}");
    assert!(measure(trial, "prediction_error_share") < 0.04, "{:?}", trial.visibility);
    assert!(trial.visibility.is_sorted_by(|a, b| a.after_ms < b.after_ms));
}

#[test]
fn late_reads_tell_nothing_of_the_first_moment_if_disks_make_it_stale() {
    let text = QUORUM
        .replace("{nodes: 3}", "{nodes: 5, replication: {n: 3, read_fanout: all}}")
        .replace("[[1, 1], [2, 2], [3, 3]]", "[[1, 1]]")
        .replace("rate: 200", "rate: 10, route: non_replica, read_back: 200")
        .replace("base: a,", "base: a, request_distribution: uniform,")
        .replace("records: 100", "records: 1000")
        .replace("warm_up_s: 0.5, measure_s: 2", "warm_up_s: 0, measure_s: 60")
        .replace("disk: {commit: constant(1ms)}", "disk: {commit: exponential(30ms)}")
        + "measure: [prediction]\n";
    // With the slower network, the latency of writes hardly shows the disks.
    let far = text.replace("constant(3ms)", "constant(40ms)");
    let stall = "faults: [{disk: {node: 1, slow: constant(9s), at_s: 59.9}}]\n";
    for text in [far.clone() + stall, far, text] {
        let measures = &trials(&text)[0].measures;
        let has = |name| measures.iter().any(|it| it.name == name);
        assert!(has("prediction_error_share") && !has("fresh_at_once_share"), "{measures:?}");
    }
}

const DETECTION: &str = "\
name: x
question: When is a death noticed?
backend: simulation
cluster:
  nodes: 4
  timing: {judge_interval_ms: 20, gossip_interval_ms: 60000}
network: {delay: exponential(20ms)}
load: {mode: none}
phases: {settle_s: 0, warm_up_s: 15, measure_s: 800}
measure: [detection]
faults: [{kill: {node: 1, at_s: 1, every_s: 40, restart_after_s: 25, jitter_s: 1}}]
";

/// A hundred deaths before three observers: within a tenth of what the settings promise.
#[test]
fn detectors_notice_deaths_when_their_closed_form_says() {
    let detectors = "\
matrix:
  strategies.detection:
    - heartbeat: {down_after_ms: 3000}
    - phi_accrual: {threshold: 2, suspect_threshold: 1, window: 10}
    - phi_accrual: {threshold: 8, suspect_threshold: 1, window: 10}
";
    let trials = trials(&format!("{DETECTION}{detectors}").replace("800", "4000"));
    let labels: Vec<_> =
        trials.iter().map(|trial| trial.cell.labels["strategies.detection"].as_str()).collect();
    assert_eq!(labels, ["heartbeat", "phi_accrual threshold 2", "phi_accrual threshold 8"]);
    for (trial, seconds) in trials.iter().zip([2.52, 4.125, 17.94]) {
        let measure = trial.measures.iter().find(|it| it.name == "detection_time_s").unwrap();
        let expected = measure.expected.as_ref().unwrap().value;
        assert!((expected - seconds).abs() < 0.005, "{expected} for {seconds}");
        let gap = measure.value / expected - 1.0;
        assert!(gap.abs() < 0.1, "{} for {expected}", measure.value);
        assert_eq!(measure.samples, 100 * 3);
        let spread = measure.spread.unwrap();
        assert!(spread.p75 - spread.p25 > 0.4, "deaths come at any moment: {spread:?}");
        assert_eq!(trial.faults.len(), 100);
    }
}

#[test]
fn lost_heartbeats_make_a_short_timeout_err() {
    let text = DETECTION.replace("20ms)", "20ms), loss: 0.1")
        + "matrix:\n  strategies.detection:\n    \
           - heartbeat: {down_after_ms: 1500, suspect_after_ms: 1000}\n";
    let trial = &trials(&text)[0];
    // One heartbeat in ten is lost, so every peer is mistaken for dead 360 times in an hour, but
    // for the time in which it is.
    let found = measure(trial, "mistakes_per_peer_hour");
    assert!((260.0..420.0).contains(&found), "{found}");
    // From 0.5 s before the next heartbeat that arrives; a tenth of those are lost, too.
    let lasted = measure(trial, "mistake_duration_s");
    assert!((0.5..0.75).contains(&lasted), "{lasted}");
}

#[test]
fn all_learn_of_deaths_and_restarts_at_a_cost_that_does_not_grow_with_the_cluster() {
    let text = "\
name: x
question: What does membership cost?
backend: simulation
load: {mode: none}
cluster:
  timing: {heartbeat_peers: 10}
  strategies: {detection: {heartbeat: {down_after_ms: 3500}}}
phases: {settle_s: 0, warm_up_s: 12, measure_s: 60}
measure: [gossip, detection]
matrix: {nodes: [11, 100]}
faults: [{kill: {node: 1, at_s: 1, every_s: 25, restart_after_s: 12}}]
";
    let trials = trials(text);
    let both = |name| [0, 1].map(|trial: usize| measure(&trials[trial], name));
    for seconds in both("detected_by_all_s") {
        assert!((2.5..5.0).contains(&seconds), "{seconds}");
    }
    assert!(both("rounds_to_inform_all").iter().all(|rounds| *rounds < 9.0));
    for [few, many] in [both("membership_messages_per_node_s"), both("bytes_per_node_s")] {
        assert!(many < 1.2 * few, "{few} and {many}");
    }
}

#[test]
fn reads_that_go_on_do_not_hide_an_outage_of_writes() {
    let text = QUORUM.replace("[[1, 1], [2, 2], [3, 3]]", "[[1, 3]]")
        + "faults: [{kill: {node: 1, at_s: 0.5, restart_after_s: 1}}]\n";
    let impact = trials(&text)[0].faults[0].impact.clone().unwrap();
    assert!(impact.longest_outage_s > 0.9, "{impact:?}");
}
