//! Linearizable keys on real processes that are killed and started again.

use crate::common::http::try_request;
use crate::common::{Cluster, SetOnDrop, until};
use quorate::atomic::{Atomic, Update};
use quorate::client::{CallOptions, Client, Options};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::thread;

const CLIENTS: usize = 64;
const COUNTER: &str = "/v1/kv/count%2Fvisits";

#[derive(Default)]
struct Increments {
    done: AtomicU64,
    unknown: AtomicU64,
}

impl Increments {
    fn add_one(&self, node: SocketAddr) {
        let path = format!("{COUNTER}/increment");
        match try_request(node, "POST", &path, &[], b"{\"by\": 1}") {
            Ok(answer) if answer.status == 200 => self.done.fetch_add(1, Relaxed),
            Ok(answer) if answer.json()["outcome"] == "not_done" => 0,
            Err(error) if error.kind() == std::io::ErrorKind::ConnectionRefused => 0,
            _ => self.unknown.fetch_add(1, Relaxed),
        };
    }
}

#[test]
fn a_counter_has_every_acknowledged_increment_once_while_nodes_are_killed() {
    let mut cluster = Cluster::start(
        5,
        "replication: {n: 3, linearizable: [\"count/\"]}\n  timing: {heartbeat_interval_ms: 50}",
    );
    let nodes: Vec<SocketAddr> = (1..=5).map(|node| cluster.http(node)).collect();
    let (increments, ends) = (Increments::default(), AtomicBool::new(false));
    thread::scope(|scope| {
        let _ends = SetOnDrop(&ends);
        for client in 0..CLIENTS {
            let (nodes, increments, ends) = (&nodes, &increments, &ends);
            scope.spawn(move || {
                for round in 0.. {
                    if ends.load(Relaxed) {
                        break;
                    }
                    increments.add_one(nodes[(client + round) % nodes.len()]);
                }
            });
        }
        for node in 1..=5 {
            let before = increments.done.load(Relaxed);
            until("the counter grows", || increments.done.load(Relaxed) >= before + 50);
            cluster.restart(node);
        }
    });
    (1..=5).for_each(|node| cluster.wait_complete(node));
    let read = cluster.request(1, "GET", COUNTER, &[], b"");
    let count: u64 = read.json()["value"].as_str().unwrap().parse().unwrap();
    let done = increments.done.load(Relaxed);
    let unknown = increments.unknown.load(Relaxed);
    assert!((done..=done + unknown).contains(&count), "{count}: {done} done, {unknown} unknown");
}

#[test]
fn a_lock_has_one_holder() {
    let cluster = Cluster::start(3, "replication: {n: 3, linearizable: [\"lock/\"]}");
    let take = |node: usize, who: &str| {
        let free = [("if-none-match", "*")];
        cluster.request(node, "PUT", "/v1/kv/lock%2Fa", &free, who.as_bytes())
    };
    let ann = take(1, "ann");
    assert_eq!(ann.status, 200, "{}", ann.text());
    let bob = take(2, "bob");
    assert_eq!((bob.status, bob.header("etag")), (412, ann.header("etag")));
    let held = [("if-match", ann.header("etag").unwrap())];
    assert_eq!(cluster.request(3, "DELETE", "/v1/kv/lock%2Fa", &held, b"").status, 204);
    assert_eq!(take(2, "bob").status, 200);
    assert_eq!(cluster.request(1, "DELETE", "/v1/kv/lock%2Fa", &held, b"").status, 412);
    assert_eq!(cluster.request(3, "GET", "/v1/kv/lock%2Fa", &[], b"").text(), "bob");
}

#[tokio::test]
async fn values_expire_by_their_own_ttl_or_that_of_their_keyspace() {
    let keyspace = "{name: leases, prefix: l, linearizable: true, ttl_ms: 900000}";
    let cluster = Cluster::start(3, &format!("{{keyspaces: [{keyspace}]}}"));
    for node in 1..=3 {
        cluster.agreed_id(node);
    }
    let take = |node, path| cluster.request(node, "PUT", path, &[("if-none-match", "*")], b"1");
    assert_eq!(take(1, "/v1/kv/lease?ttl=0.05").status, 200);
    until("the lease is free", || take(2, "/v1/kv/lease").status == 200);
    assert_eq!(take(3, "/v1/kv/lease").status, 412);

    let client = Client::connect(&[cluster.grpc(1)], Options::default()).await.unwrap();
    let options = CallOptions::default();
    for (key, sum) in [("lease", "6"), ("limit", "5")] {
        let report = client.atomic(key.into(), Atomic::new(Update::Add(5)), &options).await;
        assert_eq!(report.unwrap().value.unwrap(), sum);
        let answer = client.get(key.into(), &options).await.unwrap();
        assert!(answer.values[0].payload.expires_at_ms.is_some());
    }
    let refused = client.atomic("plain".into(), Atomic::new(Update::Delete), &options).await;
    assert!(refused.unwrap_err().to_string().contains("create a linearizable keyspace"));
}
