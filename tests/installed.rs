//! The binary in an empty folder. Before a release, run these with the feature `portable`, too.

use crate::common::experiment::{PROGRAM, SHORT, stderr};
use quorate_platform::MEASURES_USAGE;
use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;
use std::process::{Command, Output, Stdio};

fn quorate(folder: &Path, arguments: &[&str], code: i32) -> Output {
    let output = Command::new(PROGRAM).current_dir(folder).args(arguments).output().unwrap();
    assert_eq!(output.status.code(), Some(code), "{arguments:?}: {}", stderr(&output));
    output
}

#[test]
fn init_writes_every_shipped_experiment_and_keeps_edits() {
    let folder = tempfile::tempdir().unwrap();
    quorate(folder.path(), &["init", "my/lab"], 0);
    let lab = folder.path().join("my/lab");
    for entry in fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/experiments")).unwrap() {
        let path = entry.unwrap().path();
        if path.extension().is_some_and(|it| it == "yaml") {
            let written = fs::read(lab.join(path.file_name().unwrap())).ok();
            let list = "src/cli/experiments/shipped.rs";
            assert!(written == fs::read(&path).ok(), "add {path:?} to {list}");
        }
    }
    fs::write(lab.join("quorum.yaml"), "edited").unwrap();
    fs::remove_file(lab.join("smoke.yaml")).unwrap();
    assert!(stderr(&quorate(&lab, &["init", "."], 0)).contains("quorum.yaml"));
    assert_eq!(fs::read_to_string(lab.join("quorum.yaml")).unwrap(), "edited");
    assert!(lab.join("smoke.yaml").is_file());
}

#[test]
fn a_bare_name_selects_a_shipped_experiment_unless_it_is_a_file() {
    let folder = tempfile::tempdir().unwrap();
    let listed = |name, code| quorate(folder.path(), &["experiment", "--dry-run", name], code);
    quorate(folder.path(), &["init", "quorum"], 0);
    for name in ["quorum", "conflict"] {
        let file = format!("quorum/{name}.yaml");
        let from_file = quorate(folder.path(), &["experiment", "--dry-run", &file], 0);
        assert_eq!(listed(name, 0).stdout, from_file.stdout);
    }
    assert!(stderr(&listed("quorm", 2)).contains("did you mean `quorum`?"));
    listed("quorum.yaml", 2);
    fs::write(folder.path().join("smoke"), "own_field: 1").unwrap();
    assert!(stderr(&listed("smoke", 2)).contains("own_field"));
}

#[test]
fn a_run_has_resource_usage_only_where_the_platform_measures_it() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("short.yaml"), SHORT).unwrap();
    let output = quorate(folder.path(), &["experiment", "short.yaml", "--json"], 0);
    let result: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    let run = quorate_report::read(&folder.path().join(result["dir"].as_str().unwrap())).unwrap();
    assert_eq!(!run.trials[0].processes.is_empty(), MEASURES_USAGE);
    assert_eq!(run.trials[0].machine.is_some(), MEASURES_USAGE);
}

#[test]
fn a_node_without_users_starts_only_where_it_can_tell_accounts_apart() {
    let folder = tempfile::tempdir().unwrap();
    let can_tell = quorate_platform::tells_accounts();
    let checked = quorate(folder.path(), &["serve", "--check"], if can_tell { 0 } else { 2 });
    assert_eq!(stderr(&checked).contains("`cluster.trusted_network: true`"), !can_tell);
    quorate(folder.path(), &["serve", "--check", "--set", "cluster.trusted_network=true"], 0);
}

#[test]
fn a_tied_program_dies_with_its_parent() {
    let program = "echo up; for i in $(seq 60); do sleep 1; done; echo survived";
    let script = &format!("\"$0\" tied $$ -- sh -c '{program}' & wait");
    let mut shell = Command::new("sh");
    let mut parent = shell.args(["-c", script, PROGRAM]).stdout(Stdio::piped()).spawn().unwrap();
    let (mut output, mut text) = (BufReader::new(parent.stdout.take().unwrap()), String::new());
    output.read_line(&mut text).unwrap();
    parent.kill().unwrap();
    parent.wait().unwrap();
    output.read_to_string(&mut text).unwrap();
    assert_eq!(text, "up\n");
}
