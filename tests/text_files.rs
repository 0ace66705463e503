//! Every command reads text in the same encodings, and keeps its errors short.

use crate::common::experiment::{PROGRAM, stderr};
use crate::common::output;
use std::process::Command;

const EXPERIMENT: &str = "experiment f.yaml --dry-run";
const WORKLOAD: &str = "experiment quorum --dry-run --set workload=./f.yaml";
const TRACE: &str = "experiment smoke --dry-run --set targets=[] --set workload=f.csv";
const SCENARIO: &str = "sim --script f.yaml";

/// The exit code and the errors of a command whose file has these contents.
fn run(line: &str, contents: &[u8]) -> (Option<i32>, String) {
    let folder = tempfile::tempdir().unwrap();
    for name in ["f.yaml", "f.csv"] {
        std::fs::write(folder.path().join(name), contents).unwrap();
    }
    let done = output(Command::new(PROGRAM).args(line.split(' ')).current_dir(&folder));
    (done.status.code(), stderr(&done))
}

#[test]
fn utf16_is_read_and_latin1_is_refused_at_its_line() {
    for (line, text) in [
        (EXPERIMENT, "name: x\nquestion: Café?\nload: {rate: 1}\n"),
        (WORKLOAD, "base: a\nkey_prefix: é\n"),
        (TRACE, "key,op\né,get\n"),
        (SCENARIO, "cluster nodes=3\n# é\n"),
        ("ycsb -P f.yaml --dry-run", "recordcount=5\nkeyprefix=é\n"),
        ("check f.csv", "; a\n0 :invoke :put é\n0 :ok :put é\n0 :invoke :get nil\n0 :ok :get é\n"),
        ("cluster splits f.csv --ranges 2", "a\né\n"),
    ] {
        let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        let utf16 = Vec::from_iter(windows.encode_utf16().flat_map(u16::to_le_bytes));
        let (code, error) = run(line, &utf16);
        assert_eq!(code, Some(0), "{line}: {error}");
        let (code, error) = run(line, &Vec::from_iter(text.chars().map(|it| it as u8)));
        let is_named = error.contains("line 2") && error.contains("Save the file as UTF-8");
        assert!(code == Some(2) && is_named, "{line}: {error}");
    }
}

#[test]
fn an_error_quotes_only_an_excerpt() {
    let (long, head) = ("x".repeat(20_000), "name: x\nquestion: Why?\n");
    for (line, text, cause) in [
        (EXPERIMENT, format!("{head}with_hosts: {}", "{a: ".repeat(5_000)), "at most 64 levels"),
        (EXPERIMENT, format!("{head}repeats: {long}"), "allowed: a whole number"),
        (EXPERIMENT, format!("{head}backend: {long}"), "allowed: processes"),
        (EXPERIMENT, format!("{head}network: {{delay: {long}}}"), "allowed: "),
        (SCENARIO, format!("cluster nodes=3 delay={long}"), "line 1"),
        (SCENARIO, format!("cluster nodes=3\n{long}"), "line 2"),
        (TRACE, format!("key,op\na,{long}"), "line 2: op"),
        ("ycsb -P f.yaml --dry-run", format!("recordcount={long}"), "line 1: recordcount"),
        ("check f.csv", format!("{{:process 1 :{long}}}"), "has no value"),
    ] {
        let (code, error) = run(line, text.as_bytes());
        assert!(
            code == Some(2) && error.contains(cause) && error.len() < 1_500,
            "{cause}: {error}"
        );
    }
}
