//! The result columns: files and headers come from a real run, descriptions from `columns.yaml`.

use super::{publish, table};
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::process::Command;

const EXPERIMENT: &str = "{name: columns, question: Which columns exist, backend: simulation, \
    records: 10, load: {rate: 100}, phases: {warm_up_s: 0, measure_s: 1}}";

/// The header of each CSV file that a run writes.
fn headers() -> BTreeMap<String, Vec<String>> {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("columns.yaml"), EXPERIMENT).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    let output = command.args(["experiment", "columns.yaml"]).current_dir(&folder).output();
    assert!(output.as_ref().unwrap().status.success(), "{output:?}");
    let run = fs::read_dir(folder.path().join("results/columns")).unwrap().next().unwrap().unwrap();
    let files = fs::read_dir(run.path()).unwrap().map(Result::unwrap);
    let tables = files.filter(|file| file.path().extension().is_some_and(|it| it == "csv"));
    tables
        .map(|file| {
            let mut reader = csv::Reader::from_path(file.path()).unwrap();
            let header = reader.headers().unwrap().iter().map(String::from).collect();
            (file.file_name().into_string().unwrap(), header)
        })
        .collect()
}

/// Fails unless exactly the given columns are described. One key may name several columns.
fn section(title: &str, columns: &[String], described: &Map<String, Value>) -> String {
    let names: BTreeSet<&str> = described.keys().flat_map(|key| key.split(' ')).collect();
    let written: BTreeSet<&str> = columns.iter().map(String::as_str).collect();
    let wrong = Vec::from_iter(names.symmetric_difference(&written));
    assert!(wrong.is_empty(), "tests/reference/columns.yaml, {title}: add or remove {wrong:?}");
    let rows = described.iter().map(|(key, about)| {
        [format!("`{}`", key.replace(' ', "`, `")), about.as_str().unwrap().to_string()]
    });
    format!("## {title}\n\n{}", table(["Column", "Description"], rows))
}

#[test]
fn result_columns_are_current() {
    let described: BTreeMap<String, Map<String, Value>> =
        serde_yaml::from_str(include_str!("columns.yaml")).unwrap();
    let headers = headers();
    let first = &headers["trials.csv"];
    let is_shared = |at: &usize| headers.values().all(|it| it.get(*at) == first.get(*at));
    let shared = (0..first.len()).take_while(is_shared).count();
    let mut page = "Columns of the CSV files in a [result folder](../../results/README.md). A \
                    name's suffix is its unit; shares range from 0 to 1. An empty field was not \
                    measured.\n\n"
        .to_string();
    page += &section("All files", &first[..shared], &described["all"]);
    for (file, columns) in &headers {
        page += &section(file, &columns[shared..], described.get(file).unwrap_or(&Map::new()));
    }
    publish("columns", "Result columns", &page);
}
