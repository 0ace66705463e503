//! One node dies or stands still under load: the others go on.
//!
//! `QUORATE_FAULT_S=10 cargo test --release --test all node_faults -- --nocapture --test-threads 1`
//! lasts for 10 s before, during and after each fault, and prints the timelines.
#![allow(clippy::print_stdout)]

use crate::common;
use crate::common::Cluster;
use crate::common::http::{Response, request_within};
use crate::common::load::Load;
use rustix::process::Signal;
use std::time::Duration;

const AT_A_TIME: usize = 32;

/// Successes of each range of keys before the fault, during it, and after it.
const SUCCESSES: usize = 50;

fn load(cluster: &Cluster, nodes: usize) -> Load {
    let load = Load::start((1..=nodes).map(|node| cluster.grpc(node)).collect(), AT_A_TIME);
    go_on(&load);
    load
}

/// Waits for successes of every range, and for the time that a longer run asks for.
fn go_on(load: &Load) {
    load.wait_for_successes(SUCCESSES);
    let more_s = std::env::var("QUORATE_FAULT_S").map_or(0, |it| it.parse().unwrap());
    std::thread::sleep(Duration::from_secs(more_s));
}

/// Only requests that the node had, or was about to get, may fail.
fn assert_few_failures(mut load: Load, what: &str, at_s: f64) {
    let failures = load.stop();
    println!("{what} at {at_s:.3} s\n{}", load.timeline(Duration::from_millis(100)));
    println!("{}", failures.join("\n"));
    assert!(failures.len() <= AT_A_TIME, "{failures:#?}");
}

#[test]
fn a_node_that_is_killed_and_started_again_takes_no_other_requests_along() {
    let mut cluster = Cluster::start(3, "engine: {lsm: {sync: never}}");
    let load = load(&cluster, 3);
    let at_s = load.elapsed().as_secs_f64();
    cluster.kill(2);
    go_on(&load);
    cluster.spawn(2);
    cluster.wait_ready(2);
    go_on(&load);
    assert_few_failures(load, "n2 was killed", at_s);
}

#[test]
fn a_stopped_node_takes_no_range_of_keys_along() {
    let cluster = Cluster::start(5, "engine: memory");
    let load = load(&cluster, 5);
    let at_s = load.elapsed().as_secs_f64();
    cluster.signal(4, Signal::STOP);
    go_on(&load);
    cluster.signal(4, Signal::CONT);
    go_on(&load);
    assert_few_failures(load, "n4 was stopped", at_s);
}

/// A put waits in the sockets of a node that stands still. Its client gives up, and somebody else
/// writes the key. The late put must not replace that value.
#[test]
fn a_put_that_its_client_gave_up_does_not_come_back() {
    let cluster = Cluster::start(3, "engine: memory");
    for limit_ms in [50, 200, 900] {
        let key = format!("/v1/kv/given-up-after-{limit_ms}");
        cluster.signal(1, Signal::STOP);
        let limit = Duration::from_millis(limit_ms);
        let given_up = request_within(limit, cluster.http(1), "PUT", &key, &[], b"old");
        assert!(given_up.is_err(), "{given_up:?}");
        let put = cluster.request(2, "PUT", &key, &[], b"new");
        assert_eq!(put.status, 200, "{}", put.text());
        cluster.signal(1, Signal::CONT);
        (1..=3).for_each(|node| cluster.wait_complete(node));
        for node in 1..=3 {
            let found = cluster.request(node, "GET", &key, &[], b"").text();
            assert_eq!(found, "new", "given up after {limit_ms} ms");
        }
    }
}

#[test]
fn a_put_whose_body_ends_long_after_a_suspension_is_refused() {
    use std::io::{Read, Write};
    let cluster = Cluster::start(1, "engine: memory\n  replication: {n: 1}");
    let mut stream = std::net::TcpStream::connect(cluster.http(1)).unwrap();
    let head =
        "PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: 3";
    stream.write_all(format!("{head}\r\n\r\n").as_bytes()).unwrap();
    stream.read_exact(&mut [0; "HTTP/1.1 100 Continue\r\n\r\n".len()]).unwrap();
    cluster.signal(1, Signal::STOP);
    std::thread::sleep(Duration::from_secs(2));
    cluster.signal(1, Signal::CONT);
    let put = || cluster.request(1, "PUT", "/v1/kv/k", &[], b"new");
    common::until("it takes writes again", || put().status == 200);
    stream.write_all(b"old").unwrap();
    let mut status = [0; 12];
    stream.read_exact(&mut status).unwrap();
    assert_eq!(&status, b"HTTP/1.1 429");
    assert_eq!(cluster.request(1, "GET", "/v1/kv/k", &[], b"").text(), "new");
}

/// Its peers stand still, so the new process cannot hear them.
#[test]
fn a_restarted_node_takes_no_requests_before_it_hears_its_peers() {
    let mut cluster = Cluster::start(3, "engine: memory");
    // Before that its folder knows of no cluster, and it would look for one.
    common::until("n1 keeps the agreement", || cluster.log(1).contains("features are active"));
    assert_eq!(cluster.request(1, "PUT", "/v1/kv/k", &[], b"v").status, 200);
    cluster.kill(1);
    (2..=3).for_each(|node| cluster.signal(node, Signal::STOP));
    cluster.spawn(1);
    cluster.wait_for(1, "/health/live", 200);
    let put = || cluster.request(1, "PUT", "/v1/kv/k", &[], b"v");
    let is_early = |answer: &Response| answer.text().contains("waits until it hears its peers");
    let early = put();
    assert!(early.status == 503 && is_early(&early), "{}", early.text());

    (2..=3).for_each(|node| cluster.signal(node, Signal::CONT));
    let first = std::iter::repeat_with(put).find(|answer| !is_early(answer)).unwrap();
    assert_eq!(first.status, 200, "{}", first.text());
}
