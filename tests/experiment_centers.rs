//! Experiments with named data centres, in virtual time.

use crate::experiment_simulation::{measure, trials};
use quorate_laboratory::{Source, plan_experiment, read_experiment};

const TWO: &str = "\
name: x
question: What does a remote data centre cost?
backend: simulation
cluster:
  nodes: 6
  replication: {n: {us-east: 3, west: 3}}
  links: {us-east-west: 60ms}
  timing: {write_timeout_ms: 500, read_timeout_ms: 500}
workload: {base: a, field_count: 1, field_length: 40}
records: 20
load: {rate: 50, data_center: west}
phases: {settle_s: 0, warm_up_s: 0.5, measure_s: 6}
measure: [promises]
faults: [partition: {shape: node, node: west, at_s: 1, for_s: 1}]
matrix: {quorum: [[local_quorum, local_quorum], [each_quorum, EACH_QUORUM]]}
";

#[test]
fn only_each_quorum_pays_the_link_and_fails_in_a_cut() {
    let [local, each] = trials(TWO).try_into().unwrap();
    let [near, far] = [&local, &each].map(|it| it.faults[0].impact.clone().unwrap());
    assert!(near.before.response_p50_us < 2_000 && near.during.lost == 0, "{near:?}");
    assert!((60_000..62_000).contains(&far.before.response_p50_us), "{far:?}");
    assert!(far.during.lost > 30, "{far:?}");
    for trial in [&local, &each] {
        assert_eq!(trial.judged.quorums_intersect, Some(true));
        for name in ["lost_writes", "stale_reads_share", "diverged_keys"] {
            assert_eq!(measure(trial, name), 0.0, "{name}");
        }
        assert!(measure(trial, "convergence_time_s") > 0.06);
    }
    let everywhere = &trials(&TWO.replace(", data_center: west", ""))[0];
    assert_eq!(everywhere.judged.quorums_intersect, Some(false));
    assert!(measure(everywhere, "stale_reads_share") > 0.0);
}

#[test]
fn a_refusal_names_the_data_centres() {
    for (right, wrong, said) in [
        ("us-east-west", "us-east-mars", "has us-east, west"),
        ("node: west", "node: mars", "has us-east, west"),
        ("center: west", "center: mars", "has us-east, west"),
        ("west: 3", "west: 4", "us-east has 3, west has 3"),
        ("60ms", "60ms, west-us-east: 1ms", "each pair once"),
        ("60ms", "soon", "a duration"),
    ] {
        let source = Source { file: "x.yaml".to_string(), text: TWO.replace(right, wrong) };
        let error = plan_experiment(&source, read_experiment(&source, &[]).unwrap(), &[])
            .unwrap_err()
            .to_string();
        assert!(error.contains(said), "{error}");
    }
}

#[test]
fn a_pair_that_requests_cross_needs_a_link_unless_a_run_has_recorded_none() {
    let folder = tempfile::tempdir().unwrap();
    let notes = |load: &str| {
        let cluster = "cluster: {nodes: 3, locations: [a, b, c], links: {a-b: 9ms, c-a: 0ms}}";
        let text = format!("name: x\nquestion: Why?\n{cluster}\nload: {{rate: 9, {load}}}");
        let source = Source { file: folder.path().join("spec.yaml").display().to_string(), text };
        let planned =
            read_experiment(&source, &[]).and_then(|it| plan_experiment(&source, it, &[]));
        planned.map(|it| String::from_iter(it.0.notes)).map_err(|it| it.to_string())
    };
    for load in ["", "data_center: b"] {
        let error = notes(load).unwrap_err();
        assert!(error.contains("cluster.links: found no link for b-c; allowed"), "{error}");
    }
    assert!(notes("data_center: a").unwrap().contains("adds no delay to b-c"));
    std::fs::write(folder.path().join("run.json"), "{}").unwrap();
    assert!(notes("").unwrap().contains("adds no delay to b-c"));
}
