//! `kill -9` of each node at each step of a change, while a client writes and deletes.
//!
//! `cargo test` takes one case of each change. `QUORATE_KILLS=all` takes all 56.

use super::{QUICK, change_file, metric, quorate, three_and_one_with, wait_for_members};
use crate::common::{Cluster, http, until};
use std::net::SocketAddr;
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::Duration;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Change {
    /// n4 joins.
    Join,
    /// n3 leaves.
    Leave,
    /// n4 takes the place of n3, which is dead.
    Replace,
    /// n3 was away, and gets what it has missed.
    Drain,
}

#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
enum Step {
    Asked,
    Agreed,
    Streaming,
    Moved,
}

const KEYS: usize = 100;

fn value(key: usize) -> String {
    format!("{key:0500}")
}

/// Whether a write was acknowledged.
fn write(node: SocketAddr, method: &str, key: usize) -> bool {
    let body = if method == "PUT" { value(key) } else { String::new() };
    let answer = http::try_request(node, method, &format!("/v1/kv/{key}"), &[], body.as_bytes());
    answer.is_ok_and(|it| it.status / 100 == 2)
}

/// Writes new keys and deletes some old ones. Returns whether each key must exist, if known.
fn client(nodes: [SocketAddr; 2], stop: &Receiver<()>) -> Vec<Option<bool>> {
    let mut exists = vec![Some(true); KEYS];
    while stop.recv_timeout(Duration::from_millis(40)) == Err(RecvTimeoutError::Timeout) {
        let (key, node) = (exists.len(), nodes[exists.len() % 2]);
        exists.push(write(node, "PUT", key).then_some(true));
        if key % 3 == 0 {
            exists[key - KEYS] = write(node, "DELETE", key - KEYS).then_some(false);
        }
    }
    exists
}

fn prepare(change: Change) -> Cluster {
    let settings = format!("{QUICK}\n  limits: {{stream_kib_per_s: 200}}");
    let (mut cluster, members) = match change {
        Change::Join | Change::Replace => (three_and_one_with(&settings), 1..=3),
        Change::Leave => (Cluster::prepare(4, &settings), 1..=4),
        Change::Drain => (Cluster::prepare(3, &settings), 1..=3),
    };
    members.clone().for_each(|node| cluster.spawn(node));
    members.for_each(|node| cluster.wait_ready(node));
    if change == Change::Drain {
        cluster.kill(3);
    }
    (0..KEYS).for_each(|key| until("a write", || write(cluster.http(1), "PUT", key)));
    if change == Change::Drain {
        // If n3 came back sooner, it would get the writes themselves.
        until("hints are kept", || metric(&cluster, 1, "quorate_hints_total") >= 100);
    }
    if change == Change::Replace {
        cluster.kill(3);
        change_file(&cluster, 4, |file| format!("replaces: 3\n{file}"));
    }
    cluster
}

fn epoch(cluster: &Cluster) -> u64 {
    cluster.request(2, "GET", "/v1/status", &[], b"").json()["epoch"].as_u64().unwrap()
}

fn has_reached(cluster: &Cluster, change: Change, step: Step) -> bool {
    match (change, step) {
        (_, Step::Asked) => true,
        (Change::Drain, Step::Agreed) => cluster.log(3).matches("INFO ready").count() > 1,
        (Change::Drain, Step::Streaming) => metric(cluster, 1, "quorate_hints_done_total") > 0,
        (Change::Drain, Step::Moved) => metric(cluster, 1, "quorate_hints_done_total") >= 100,
        (_, Step::Agreed) => epoch(cluster) > 1,
        (_, Step::Streaming) => {
            epoch(cluster) > 1 && metric(cluster, 4, "quorate_streamed_bytes_total") > 0
        }
        (_, Step::Moved) => epoch(cluster) > 2,
    }
}

fn run(change: Change, step: Step, victim: usize, members: &[u64]) {
    let case = format!("{change:?}, n{victim} killed when {step:?}");
    let mut cluster = prepare(change);
    let (nodes, (stop, stopped)) = ([cluster.http(1), cluster.http(2)], channel());
    let client = std::thread::spawn(move || client(nodes, &stopped));
    let seeds = format!("--cluster={},{}", cluster.grpc(1), cluster.grpc(2));
    let leave = || drop(quorate(&["cluster", "leave", "n3", "--no-wait", &seeds]));
    std::thread::scope(|scope| {
        match change {
            Change::Join | Change::Replace => cluster.spawn(4),
            Change::Leave => drop(scope.spawn(leave)),
            Change::Drain => cluster.spawn(3),
        }
        std::thread::sleep(Duration::from_millis(10));
        until(&case, || has_reached(&cluster, change, step));
        cluster.kill(victim);
    });
    cluster.spawn(victim);
    members.iter().for_each(|node| cluster.wait_ready(*node as usize));
    if change == Change::Leave {
        // A change on which nobody had agreed has not begun. The operator asks again.
        until(&case, || {
            leave();
            epoch(&cluster) > 1
        });
    }
    members.iter().for_each(|node| wait_for_members(&cluster, *node as usize, members));
    drop(stop);
    let exists = client.join().unwrap();
    // Old copies must not hide what the new owners lack.
    let (reader, level, gone) = match change {
        Change::Drain => (3, 1, vec![1, 2]),
        _ => (4, 2, vec![1]),
    };
    if change == Change::Drain {
        // A coordinator that dies leaves no hints of its last writes.
        assert!(quorate(&["cluster", "repair", &seeds]).status.success(), "{case}");
    }
    gone.into_iter().for_each(|node| cluster.kill(node));
    for (key, exists) in exists.into_iter().enumerate() {
        let Some(exists) = exists else { continue };
        until(&case, || {
            let read = cluster.request(reader, "GET", &format!("/v1/kv/{key}?r={level}"), &[], b"");
            let is_right = if exists { read.text() == value(key) } else { read.status == 404 };
            assert!(is_right || read.status >= 500, "{case}: key {key}: {}", read.text());
            is_right
        });
    }
}

/// The first of `victims` receives data.
fn run_all(change: Change, victims: &[usize], members: &[u64]) {
    if std::env::var_os("QUORATE_KILLS").is_none() {
        return run(change, Step::Streaming, victims[0], members);
    }
    for step in [Step::Asked, Step::Agreed, Step::Streaming, Step::Moved] {
        victims.iter().for_each(|victim| run(change, step, *victim, members));
    }
}

#[test]
fn a_join_goes_on() {
    run_all(Change::Join, &[4, 1, 2, 3], &[1, 2, 3, 4]);
}

#[test]
fn a_leave_goes_on() {
    run_all(Change::Leave, &[4, 1, 2, 3], &[1, 2, 4]);
}

#[test]
fn a_replacement_goes_on() {
    run_all(Change::Replace, &[4, 1, 2], &[1, 2, 4]);
}

#[test]
fn a_drain_of_hints_goes_on() {
    run_all(Change::Drain, &[3, 1, 2], &[1, 2, 3]);
}
