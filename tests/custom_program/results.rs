//! What a result says about the strategies and the code that made it.

use crate::program::{Program, assert_says};
use serde_json::Value;
use sha2::{Digest, Sha256};
use std::fs;

const REAL_AND_SIMULATED: &str = "\
name: both
question: Which timeout is shorter?
answer: {lowest: strategy_moving_average_timeout_ms}
cluster: {nodes: 2, replication: {n: 2}, engine: memory, timing: {heartbeat_interval_ms: 20}}
load: {mode: none}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 0.5}
retry_disturbed: 0
repeats: 5
matrix:
  backend: [simulation, processes: {repeats: 1}]
  strategies.detection: [moving_average: {intervals: 2}, moving_average: {intervals: 20}]
";

pub fn the_examples_are_listed_and_safe() {
    let program = Program::new();
    assert_says(&program.run(&["list"], 0)[0], &["moving_average", "rendezvous", "hash_list"]);
    program.write("bad.yaml", &REAL_AND_SIMULATED.replace("intervals: 20", "intervals: 0"));
    let [_, error] = program.run(&["experiment", "bad.yaml"], 2);
    assert_says(&error, &["bad.yaml:", "allowed: 1 to 20"]);
    let reports: Vec<Value> =
        serde_json::from_str(&program.run(&["laws", "--json"], 0)[0]).unwrap();
    assert_eq!(reports.len(), 17);
    for report in
        reports.iter().filter(|it| it["strategy"] != "planted" && it["strategy"] != "swim")
    {
        let applying = report["laws"].as_array().unwrap().iter();
        let applying = applying.filter(|it| it["outcome"] != "not_applicable");
        let failed = applying.filter(|it| it["outcome"] != "holds");
        let failed = Vec::from_iter(failed.map(|it| it["name"].as_str().unwrap()));
        let is_flat = report["strategy"] == "hash_list";
        assert_eq!(failed, Vec::from_iter(is_flat.then_some("equal_records_cost_few_bytes")));
    }
}

pub fn own_metrics_decide_a_verdict_on_both_backends() {
    let program = Program::new();
    program.write("both.yaml", REAL_AND_SIMULATED);
    let run = |backend: &str| -> Value {
        let only = format!("backend={backend}");
        let output =
            program.command(&["experiment", "both.yaml", "--json", "--only", &only]).output();
        serde_json::from_slice(&output.unwrap().stdout).unwrap()
    };
    let simulated = run("simulation");
    assert_eq!(simulated["answer"]["outcome"], "best", "{simulated:#}");
    for result in [&simulated, &run("processes")] {
        let choices = result["answer"]["choices"].as_array().unwrap();
        let [short, long] = [0, 1].map(|at| choices[at]["values"][0].as_f64().unwrap());
        // An average falls from a second to the interval of the heartbeats.
        assert!(short >= 2.0 * 19.0 && long >= 20.0 * 19.0, "{result:#}");
        assert!(
            program.read(result, "tidy/trials.csv").contains(",strategy_moving_average_timeout_ms")
        );
    }
    // Colleagues without the strategy can read and draw the results.
    let (dir, metric) = (simulated["dir"].as_str().unwrap(), "strategy_moving_average_timeout_ms");
    program.run_standard(&["report", dir], 0);
    program.run_standard(&["plot", dir, "--y", metric, "--out", "own.svg"], 0);
    assert_says(&fs::read_to_string(program.path("own.svg")).unwrap(), &["moving average timeout"]);
}

pub fn a_changed_program_is_noticed() {
    let mut program = Program::new();
    let experiment =
        REAL_AND_SIMULATED.replace("[simulation, processes: {repeats: 1}]", "[simulation]");
    let result = program.experiment(&experiment, 0);
    let mut binary = fs::read(&program.binary).unwrap();
    let hash = String::from_iter(Sha256::digest(&binary).iter().map(|it| format!("{it:02x}")));
    assert_says(&program.read(&result, "run.json"), &[&hash, "planted commit 0123456789ab"]);
    assert_says(&program.read(&result, "report.html"), &[&hash, "planted commit 0123456789ab"]);

    // Written by another process, so that no child of this one holds it open.
    binary.push(0);
    fs::write(program.path("bytes"), binary).unwrap();
    let mut install = std::process::Command::new("install");
    assert!(
        install.args([program.path("bytes"), program.path("edited")]).status().unwrap().success()
    );
    program.binary = program.path("edited");
    let dir = result["dir"].as_str().unwrap();
    let [_, error] = program.run(&["experiment", "--resume", dir, "--add-repeats", "1"], 2);
    assert_says(&error, &["the program's SHA-256", &hash]);
    let note = format!("binary: {} before,", &hash[..12]);
    assert_says(&program.run(&["replay", dir], 0)[0], &["other code", &note]);
    let later = program.experiment(&experiment, 0);
    assert_says(&program.run(&["compare", dir, later["dir"].as_str().unwrap()], 0)[0], &[&note]);
}
