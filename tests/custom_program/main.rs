//! Runs the example `custom_strategy` as a program, in the simulator and on real nodes.
//!
//! It has no test harness, because the program starts its own executable as each node.
#![allow(clippy::unwrap_used)]

#[path = "../../examples/custom_strategy.rs"]
mod example;

use serde_json::Value;
use std::path::Path;
use std::process::{Command, ExitCode};
use std::{env, fs};

const AS_EXAMPLE: &str = "QUORATE_TEST_AS_EXAMPLE";
const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/custom_strategy.yaml");

const ON_PROCESSES: &str = "\
name: real
question: Do the nodes know the strategy?
cluster: {nodes: 3, engine: memory, strategies: {detection: {moving_average: {intervals: 20}}}}
records: 20
load: {rate: 100}
phases: {settle_s: 0, warm_up_s: 0, measure_s: 1}
retry_disturbed: 0
";

fn main() -> ExitCode {
    if env::var_os(AS_EXAMPLE).is_some() {
        return example::main();
    }
    // As with a harness, `cargo test NAME` selects tests.
    let mut filters = env::args().skip(1).take_while(|it| !it.starts_with('-')).peekable();
    if filters.peek().is_none() || filters.any(|it| "custom_program".contains(&it)) {
        let folder = tempfile::tempdir().unwrap();
        it_is_listed_and_its_settings_are_checked(folder.path());
        it_wins_the_simulated_experiment(folder.path());
        real_nodes_inherit_it(folder.path());
    }
    ExitCode::SUCCESS
}

/// Standard output and standard error of a run that exits with `code`.
fn run(folder: &Path, arguments: &[&str], code: i32) -> [String; 2] {
    let mut command = Command::new(env::current_exe().unwrap());
    let output = command.env(AS_EXAMPLE, "1").current_dir(folder).args(arguments).output().unwrap();
    let [out, err] = [output.stdout, output.stderr].map(|it| String::from_utf8(it).unwrap());
    assert_eq!(output.status.code(), Some(code), "{arguments:?}\n{out}\n{err}");
    [out, err]
}

fn experiment(folder: &Path, file: &str) -> Value {
    serde_json::from_str(&run(folder, &["experiment", file, "--json"], 0)[0]).unwrap()
}

fn it_is_listed_and_its_settings_are_checked(folder: &Path) {
    assert!(run(folder, &["list"], 0)[0].contains("moving_average"));
    fs::write(folder.join("bad.yaml"), ON_PROCESSES.replace("intervals: 20", "intervals: 0"))
        .unwrap();
    let [_, error] = run(folder, &["experiment", "bad.yaml"], 2);
    assert!(error.contains("bad.yaml:3") && error.contains("allowed: 1 to 20"), "{error}");
}

fn it_wins_the_simulated_experiment(folder: &Path) {
    let result = experiment(folder, FILE);
    assert_eq!(result["answer"]["outcome"], "best", "{result:#}");
    assert!(
        result["answer"]["choices"][0]["name"].to_string().contains("moving_average"),
        "{result:#}"
    );

    // Colleagues without the strategy can read the results.
    let mut stock = Command::new(env!("CARGO_BIN_EXE_quorate"));
    stock.current_dir(folder).args(["report", result["dir"].as_str().unwrap()]);
    let output = stock.output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

fn real_nodes_inherit_it(folder: &Path) {
    fs::write(folder.join("real.yaml"), ON_PROCESSES).unwrap();
    let dir = folder.join(experiment(folder, "real.yaml")["dir"].as_str().unwrap());
    let run = quorate::report::read(&dir).unwrap();
    assert!(run.info.setup.contains("moving_average"), "{}", run.info.setup);
    assert!(run.trials[0].operations.iter().any(|it| it.outcomes.acknowledged > 0));
}
