//! Small simulated experiments whose right verdict is known, as a user runs them.

use crate::common::experiment::{PROGRAM, experiment, stderr};
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::process::{Command, Output};

const BASE: &str = "\
name: x
question: y
backend: simulation
workload: {base: a, field_count: 1}
records: 20
";

const OPEN: &str = "load: {rate: 100}\nphases: {warm_up_s: 0, measure_s: 4}";

const SAMPLE_STEP: usize = 10;

/// A row of verdicts.yaml, which describes the fields.
#[derive(serde::Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    exit: i32,
    file: String,
    winner: Option<String>,
    shows: Option<String>,
    guard: Option<String>,
    #[serde(default)]
    runs: Vec<String>,
}

impl Case {
    /// The output of the last command, and the winner of an experiment.
    fn run(&self) -> (Output, Option<String>) {
        let run = |more: &str| {
            let folder = tempfile::tempdir().unwrap();
            let yaml = format!("{BASE}{}\n{more}", self.file);
            (experiment(folder.path(), &yaml).arg("--verbose").output().unwrap(), folder)
        };
        let Some(guard) = &self.guard else {
            let (output, folder) = run("");
            let runs =
                quorate_report::listing::list(&folder.path().join("results")).unwrap_or_default();
            let answer = runs.into_iter().find_map(|it| it.answer);
            let best = answer.filter(|it| it.outcome == quorate_report::verdict::Outcome::Best);
            return (
                output,
                best.filter(|it| it.choices.len() > 1).map(|it| it.choices[0].name.clone()),
            );
        };
        let folders = Vec::from_iter(self.runs.iter().map(|it| run(it).1));
        let runs = folders.iter().map(|it| it.path().join("results/x"));
        (
            Command::new(PROGRAM)
                .arg("compare")
                .args(runs)
                .args(["--fail-if", guard])
                .output()
                .unwrap(),
            None,
        )
    }
}

/// A row takes over a second, so only a sample runs by default. `QUORATE_CASE=words` runs the rows
/// whose name contains these words. With an empty value that is all of them, as in CI.
#[test]
fn outcomes() {
    let mut table: BTreeMap<String, Vec<Case>> =
        serde_yaml::from_str(include_str!("verdicts.yaml")).unwrap();
    let words = std::env::var("QUORATE_CASE").ok();
    table.retain(|name, _| words.as_ref().is_none_or(|it| name.contains(it)));
    let cases = table.iter().flat_map(|(name, all)| all.iter().map(move |it| (name, it)));
    let cases = Vec::from_iter(cases.step_by(if words.is_some() { 1 } else { SAMPLE_STEP }));
    let wrong = cases.par_iter().filter_map(|(name, case)| {
        let (output, winner) = case.run();
        let text = String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output);
        let flowing = Vec::from_iter(text.split_whitespace()).join(" ");
        let is_right = output.status.code() == Some(case.exit)
            && winner == case.winner
            && case.shows.as_ref().is_none_or(|it| flowing.contains(it));
        (!is_right).then(|| format!("{name}: {}, {winner:?}\n{}\n{text}", output.status, case.file))
    });
    let wrong: Vec<String> = wrong.collect();
    assert!(!cases.is_empty() && wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_finished_run_can_be_asked_something_else() {
    let folder = tempfile::tempdir().unwrap();
    let lines = "repeats: 3\nnetwork: {delay: exponential(2ms)}\nanswer: {lowest: read.p50}
matrix: {quorum: [[1, 3], [3, 1]]}";
    let ran = experiment(folder.path(), &format!("{BASE}{OPEN}\n{lines}")).output().unwrap();
    assert!(String::from_utf8_lossy(&ran.stdout).contains("R=1 W=3 has the lowest read p50"));
    let ask = |answer: &str| {
        let mut report = Command::new(PROGRAM);
        report.arg("report").arg(folder.path().join("results/x")).args(["--answer", answer]);
        let output = report.output().unwrap();
        String::from_utf8_lossy(&output.stdout).into_owned() + &stderr(&output)
    };
    let said = ask("{cheapest: update.p50}");
    assert!(said.contains("R=3 W=1 has the lowest update p50"), "{said}");
    let said = ask("{lowest: lost_writes}");
    assert!(said.contains("measure") && !said.contains("question"), "{said}");
    let said = ask("{lowest: read.mean}");
    assert!(said.contains("R=1 W=3 has the lowest read mean"), "{said}");
    let said = ask("{lowest: read.most}");
    assert!(said.contains("--answer: invalid statistic `most`"), "{said}");
}

#[test]
fn the_replay_of_a_simulation_says_that_it_is_the_same() {
    let folder = tempfile::tempdir().unwrap();
    let faults = "faults: [kill: {node: 1, at_s: 1}]\nmeasure: [promises]\nrepeats: 2";
    experiment(folder.path(), &format!("{BASE}{OPEN}\n{faults}")).output().unwrap();
    let mut replay = Command::new(PROGRAM);
    let output = replay.args(["replay", "results/x"]).current_dir(&folder).output().unwrap();
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(text.contains("Reproduced: each of 2 trials"), "{text}{}", stderr(&output));
    assert!(output.status.success());

    let mut again = Command::new(PROGRAM);
    let output = again.args(["replay", "results/x"]).current_dir(&folder).output().unwrap();
    assert!(stderr(&output).contains("has several runs"), "{output:?}");

    // As if another build had measured it.
    let run = std::fs::read_dir(folder.path().join("results/x")).unwrap().next().unwrap().unwrap();
    std::fs::remove_file(run.path().join("SHA256SUMS")).unwrap();
    let spec = std::fs::read_to_string(run.path().join("spec.yaml")).unwrap();
    std::fs::write(run.path().join("spec.yaml"), spec.replace("seed: 1\n", "seed: 2\n")).unwrap();
    let mut replay = Command::new(PROGRAM);
    let output = replay.arg("replay").arg(run.path()).current_dir(&folder).output().unwrap();
    let is_said = String::from_utf8_lossy(&output.stdout).contains("Not reproduced");
    assert!(is_said && output.status.code() == Some(1), "{output:?}");
}

#[test]
fn updates_that_are_too_short_to_be_judged_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    let base = BASE.replace("field_count: 1", "field_count: 10, update: field");
    let yaml =
        format!("{base}{OPEN}\nmeasure: [promises]\nmatrix: {{workload.field_length: [99, 20]}}");
    let output = experiment(folder.path(), &yaml).output().unwrap();
    assert!(stderr(&output).contains("allowed: fields of at least 28 bytes"), "{output:?}");
}

#[test]
fn a_wrong_value_of_the_command_line_is_not_blamed_on_the_file() {
    let folder = tempfile::tempdir().unwrap();
    let mut run = experiment(folder.path(), &format!("{BASE}{OPEN}"));
    let said = stderr(&run.args(["--set", "load.rate=-1"]).output().unwrap());
    assert!(said.contains("--set load.rate=-1") && !said.contains(".yaml"), "{said}");
}

#[test]
fn the_runs_of_one_experiment_are_listed() {
    let folder = tempfile::tempdir().unwrap();
    experiment(folder.path(), &format!("{BASE}{OPEN}")).output().unwrap();
    let listed = Command::new(PROGRAM).arg("results").arg(folder.path().join("results/x")).output();
    assert!(String::from_utf8_lossy(&listed.unwrap().stdout).contains("R=2 W=2"));
}
