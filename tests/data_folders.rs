//! Data folders that lose files and marks, and the tools that read and repair them.

mod each_file;
mod export;
mod marks;
mod past;
mod running;

use crate::common::Cluster;
use rustix::process::Signal;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

const PARTIAL: i32 = 4;

type Keys = BTreeMap<String, String>;

fn settings(nodes: usize) -> String {
    format!(
        "replication: {{n: {nodes}}}
  engine: {{lsm: {{wal_segment_mib: 1, separate_values_kib: 4}}}}
  timing: {{heartbeat_interval_ms: 100, gossip_interval_ms: 100, write_timeout_ms: 1000}}"
    )
}

#[track_caller]
fn expect(cluster: &Cluster, code: i32, line: &str) -> String {
    let said = cluster.cli(line);
    assert_eq!(said.code, code, "{line}: {said:?}");
    said.out + &said.error
}

#[track_caller]
fn ok(cluster: &Cluster, line: &str) -> String {
    let said = cluster.cli(line);
    assert_eq!(said.code, 0, "{line}: {said:?}");
    said.out
}

fn beside(cluster: &Cluster, name: &str) -> PathBuf {
    cluster.data_path(1).with_file_name(name)
}

fn stop(cluster: &mut Cluster, node: usize) {
    cluster.signal(node, Signal::TERM);
    cluster.wait_exit(node);
}

/// Writes so many keys with values of this length to every replica.
fn load(cluster: &Cluster, prefix: &str, count: usize, bytes: usize) -> Keys {
    let pair = |it| (format!("{prefix}{it}"), format!("v{it:0bytes$}"));
    let keys = Keys::from_iter((0..count).map(pair));
    let lines =
        keys.iter().map(|(key, value)| format!("{}\n", json!({"key": key, "value": value})));
    fs::write(beside(cluster, "lines"), String::from_iter(lines)).unwrap();
    ok(cluster, "import lines --level all");
    keys
}

fn parse(export: &str) -> Keys {
    let pair = |line| {
        let it: Value = serde_json::from_str(line).unwrap();
        ["key", "value"].map(|field| it[field].as_str().unwrap().to_string()).into()
    };
    export.lines().map(pair).collect()
}

/// A cluster whose keys under `order:` were written after a drop of that prefix, and are in tables.
fn with_an_earlier_drop(nodes: usize) -> (Cluster, Keys) {
    let cluster = Cluster::start(nodes, &settings(nodes));
    (1..=nodes).for_each(|node| drop(cluster.agreed_id(node)));
    ok(&cluster, "keyspace create order --conflict lww");
    load(&cluster, "order:void", 10, 50);
    ok(&cluster, "keyspace drop order --delete-data");
    let mut keys = load(&cluster, "order:", 500, 50);
    keys.extend(load(&cluster, "large:", 5, 5_000));
    ok(&cluster, "cluster compact");
    (cluster, keys)
}

/// All files below a folder, sorted.
fn files(folder: &Path) -> Vec<PathBuf> {
    let paths = folder.read_dir().unwrap().map(|it| it.unwrap().path());
    let mut all =
        Vec::from_iter(paths.flat_map(|it| if it.is_dir() { files(&it) } else { vec![it] }));
    all.sort();
    all
}

fn files_with(cluster: &Cluster, extension: &str) -> Vec<PathBuf> {
    let mut all = files(&cluster.data_path(1));
    all.retain(|it| it.extension().is_some_and(|it| it == extension));
    all
}

fn flip(path: &Path, place: usize) {
    let mut bytes = fs::read(path).unwrap();
    bytes[place] ^= 16;
    fs::write(path, bytes).unwrap();
}
