//! Real nodes keep their Merkle summaries, and report their background jobs.

use crate::common::http::try_request;
use crate::common::{Cluster, output, until, until_some};
use rustix::process::Signal;
use std::fs;
use std::process::Command;

const KEYS: usize = 100;
const REFUSED: &str = "the saved Merkle summary is damaged";

fn loaded(settings: &str) -> Cluster {
    let cluster = Cluster::start(1, &format!("replication: {{n: 1}}\n  {settings}"));
    cluster.agreed_id(1);
    for key in 0..KEYS {
        assert_eq!(cluster.request(1, "PUT", &format!("/v1/kv/{key}"), &[], b"v").status, 200);
    }
    cluster
}

/// Returns the summary that it leaves.
fn stop(cluster: &mut Cluster) -> Vec<u8> {
    cluster.signal(1, Signal::TERM);
    assert!(cluster.wait_exit(1).success());
    fs::read(cluster.data_path(1).join("summary")).unwrap()
}

fn summarized(cluster: &Cluster) -> usize {
    let metrics = cluster.request(1, "GET", "/metrics", &[], b"").text();
    let name = r#"quorate_background_records_total{task="summary",what="read"} "#;
    metrics.lines().find_map(|line| line.strip_prefix(name)).unwrap().parse().unwrap()
}

#[test]
fn a_saved_summary_counts_only_for_the_next_start_of_its_folder() {
    let (mut cluster, foreign) = (loaded(""), stop(&mut loaded("")));
    let stale = stop(&mut cluster);
    cluster.restart(1);
    assert_eq!(cluster.request(1, "DELETE", "/v1/kv/0", &[], b"").status, 204);
    cluster.wait_complete(1);
    assert!(summarized(&cluster) == 0 && !cluster.log(1).contains(REFUSED));
    for other in [Some(stale), Some(foreign), None] {
        let mut damaged = stop(&mut cluster);
        let middle = damaged.len() / 2;
        damaged[middle] ^= 1;
        fs::write(cluster.data_path(1).join("summary"), other.unwrap_or(damaged)).unwrap();
        fs::write(cluster.log_path(1), "").unwrap();
        cluster.restart(1);
        until("it has read its records", || summarized(&cluster) >= KEYS);
        assert!(cluster.log(1).contains(REFUSED), "{}", cluster.log(1));
    }
}

#[test]
fn status_shows_a_running_job() {
    let mut cluster = loaded("limits: {background_kib_per_s: 1}");
    cluster.kill(1);
    cluster.restart(1);
    let row = until_some("status has a job with an estimate", || {
        let mut status = Command::new(env!("CARGO_BIN_EXE_quorate"));
        let done = output(status.args(["status", "--cluster", &cluster.grpc(1).to_string()]));
        let text = String::from_utf8(done.stdout).unwrap();
        text.lines().find(|it| it.contains(" summary ") && !it.ends_with('?')).map(str::to_string)
    });
    assert!(row.starts_with("n1") && row.contains(" % "), "{row}");
}

#[test]
fn a_stop_during_a_rebuild_keeps_the_summary() {
    let mut cluster = Cluster::start(2, "replication: {n: 2}\n  limits: {stream_kib_per_s: 1}");
    cluster.agreed_id(1);
    for key in 0..KEYS {
        let put = cluster.request(1, "PUT", &format!("/v1/kv/{key}"), &[], &[7; 1_000]);
        assert_eq!(put.status, 200);
    }
    cluster.kill(1);
    fs::remove_dir_all(cluster.data_path(1)).unwrap();
    cluster.spawn(1);
    until("it has stored some pages", || {
        let metrics = try_request(cluster.http(1), "GET", "/metrics", &[], b"").map(|it| it.text());
        let name = r#"quorate_background_records_total{task="stream_in",what="written"} "#;
        let written = |line: &str| line.strip_prefix(name)?.parse::<usize>().ok();
        metrics.is_ok_and(|it| it.lines().find_map(written) >= Some(6))
    });
    stop(&mut cluster);
    cluster.spawn(1);
    until("it has started again", || cluster.log(1).matches("listening").count() == 3);
    assert!(!cluster.log(1).contains(REFUSED), "{}", cluster.log(1));
}
