//! Experiments in which a careless judge would report a success.

use crate::experiment_answers::Folder;

const READS: &str = "
cluster: {nodes: 3}
workload: {base: c, field_count: 1, field_length: 100}
network: {delay: exponential(1ms)}
phases: {settle_s: 0, warm_up_s: 0.2, measure_s: 4}
repeats: 4
";

fn drawn(folder: &Folder, options: &str) -> Vec<f64> {
    folder.says(&format!("plot results/e {options} --out {:?}", folder.result().join("p.svg")), 0);
    folder.rows("p.csv").iter().map(|it| it["y"].parse().unwrap()).collect()
}

#[test]
fn a_short_timeout_does_not_improve_the_latency_of_a_small_group() {
    let folder = Folder::with(&format!(
        "{READS}load: {{groups: {{web: {{rate: 20}}, batch: {{rate: 900}}}}}}
matrix: {{load.groups.web.timeout_ms: [3, 500]}}
answer: {{lowest: group_web_read_p99_ms}}"
    ));
    let said = folder.says("experiment e.yaml", 0);
    assert!(said.contains("`timeout_ms 500` has the lowest web read p99"), "{said}");
    assert!(folder.says("report results/e", 0).contains("among failures in 4 of 4"));
    let guard = "--fail-if 'group_web_read_p99_ms > 1.1x'";
    let said = folder.says(&format!("compare results/e --before 500 {guard}"), 1);
    assert!(said.contains("and is among failures in 4 of 4"), "{said}");
    folder.says(&format!("compare results/e --before 3 {guard}"), 3);
    folder.says("experiment e.yaml --out 2 --set 'expect=group_web_read_p99_ms < 50'", 1);
}

#[test]
fn a_window_has_the_operations_that_fail_after_it() {
    let folder = Folder::with(&format!(
        "{READS}load: {{rate: 200, timeout_ms: 1500}}
faults: [pause: {{node: dc1, at_s: 2, for_s: 2}}]"
    ));
    folder.says("experiment e.yaml --set 'expect=read.p50@0-2s < 20ms'", 0);
    for limit in ["read.p90@1-3s < 20ms", "failed@1-3s < 5%", "read.p50@2-3s < 20ms"] {
        let said = folder.says(&format!("experiment e.yaml --set 'expect={limit}'"), 1);
        assert!(said.contains("4 of 4 trials"), "{limit}: {said}");
    }
}

#[test]
fn timelines_draw_attempts_and_groups() {
    let folder = Folder::with(&format!(
        "{READS}load:
  timeout_ms: 100
  retry: {{fixed: {{attempts: 2, pause_ms: 0}}}}
  groups: {{web: {{rate: 100}}, web_batch: {{rate: 50}}}}
faults: [pause: {{node: dc1, at_s: 2, for_s: 2}}]"
    ));
    folder.says("experiment e.yaml", 0);
    let attempts = drawn(&folder, "--kind timeline --y attempts_per_s");
    assert!((attempts[1] - 150.0).abs() < 2.0 && (attempts[3] - 300.0).abs() < 2.0, "{attempts:?}");
    let web = drawn(&folder, "--kind timeline --y group_web_rate");
    assert!((98.0..=102.0).contains(&web[1]) && web[3] == 0.0, "{web:?}");
    let batch = drawn(&folder, "--kind timeline --y group_web_batch_read_p50_ms --where second=1");
    assert!((0.5..10.0).contains(&batch[0]), "{batch:?}");
}

#[test]
fn increments_that_time_out_do_not_hide_lost_ones() {
    let folder = Folder::with(
        "workload: shared_count
cluster: {nodes: 3}
network: {delay: exponential(2ms)}
load: {mode: closed, outstanding: 8, timeout_ms: 6, retry_unknown: true,
  retry: {fixed: {attempts: 20}}}
phases: {settle_s: 0, warm_up_s: 0.2, measure_s: 2}
measure: [promises]
expect: no_lost_updates",
    );
    let said = folder.says("experiment e.yaml --set cluster.strategies.conflict=lww", 1);
    assert!(said.contains("updates, wanted none"), "{said}");
    folder.says("experiment e.yaml --set cluster.strategies.conflict=vector_clock", 0);
}

#[test]
fn a_comparison_of_searches_follows_from_their_bounds() {
    let folder = Folder::with(
        "workload: {base: a, field_count: 1, field_length: 100}
cluster: {nodes: 1, replication: {n: 1}, cpu_us_per_message: 5000}
load: {arrival: poisson}
phases: {settle_s: 0, warm_up_s: 0.2, measure_s: 3}
repeats: 5
search: {max_rate: 200}
answer: {highest: rate, where: read.p99 < 60ms}
for_each: cluster
matrix: {cluster: [old: {}, slow: {cpu_us_per_message: 10000}]}",
    );
    folder.says("experiment e.yaml", 0);
    let bounds = |side: &str| {
        let rows = folder.rows("tidy/trials.csv");
        let row = rows.iter().find(|it| it["probe"] == "false" && it["cluster"] == side).unwrap();
        ["capacity.low", "capacity.high"].map(|it| row[it].parse::<f64>().unwrap())
    };
    let (old, slow) = (bounds("old"), bounds("slow"));
    let found: serde_json::Value =
        serde_json::from_str(&folder.says("compare results/e --json", 0)).unwrap();
    let number = |name: &str| found["lines"][0][name].as_f64().unwrap();
    assert!((number("ratio") - slow[0] / old[0]).abs() < 1e-6);
    assert!(number("low") <= slow[0] / old[1] + 1e-6 && slow[1] / old[0] <= number("high") + 1e-6);
    // No overloaded rate has a part in the latencies.
    let mut tails =
        found["lines"].as_array().unwrap().iter().filter(|it| it["figure"] == "read p99");
    assert!(tails.all(|it| it["after"].as_f64() < Some(60.0)), "{found}");
    folder.says("compare results/e --fail-if 'capacity < 0.9x'", 1);
    let said = folder.says("compare results/e --fail-if 'rate > 1.1x'", 0);
    assert!(said.contains("only an improvement fails it; `rate < 0.91x`"), "{said}");
}

#[test]
fn advice_names_the_cause() {
    let folder = Folder::with(&format!("{READS}load: {{rate: 100}}"));
    let capped = "--set load={} --set 'answer={highest: rate}' --set search.max_rate=50 \
                  --set cluster.cpu_us_per_message=10 --set 'matrix.quorum=[[1, 3], [3, 1]]'";
    let early = "--set 'answer={lowest: recovered_s}' --set phases.warm_up_s=0 \
                 --set 'faults=[pause: {node: 1, at_s: 0, for_s: 1}]'";
    for (options, code, told) in [
        (capped, 3, "Raise `search.max_rate`"),
        (early, 3, "before the first fault"),
        ("--set 'expect=counter.hints_stord_total < 10'", 1, "is misspelt"),
        ("--add-repeats 3", 2, "cannot be used with"),
    ] {
        let said = folder.says(&format!("experiment e.yaml {options}"), code);
        assert!(said.contains(told), "{options}: {said}");
    }
}
