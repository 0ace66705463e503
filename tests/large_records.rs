//! Keys whose values together reach the limit of a record.

use crate::common;
use crate::common::Cluster;
use crate::common::http::Response;

const MIB: usize = 1 << 20;

const SETTINGS: &str = "limits: {value_bytes: 16777216, key_bytes: 65000}\n  \
    strategies: {conflict: vector_clock}\n  timing: {heartbeat_interval_ms: 50, \
    read_timeout_ms: 15000, write_timeout_ms: 15000}";

fn put(cluster: &Cluster, node: usize, path: &str, bytes: usize) -> Response {
    write(cluster, node, path, &[], &vec![b'x'; bytes])
}

/// On a busy machine, such records can stall a node. It then refuses the writes that have waited.
fn write(
    cluster: &Cluster,
    node: usize,
    path: &str,
    headers: &[(&str, &str)],
    value: &[u8],
) -> Response {
    common::until_some("the node takes up the write", || {
        let answer = cluster.request(node, "PUT", path, headers, value);
        let must_wait = answer.status == 429 && answer.json()["outcome"] == "not_done";
        (!must_wait).then_some(answer)
    })
}

/// Adds siblings of 5 MiB until one is refused. Returns how many there are.
fn fill(cluster: &Cluster, node: usize) -> usize {
    for sibling in 0..10 {
        let value = [format!("{node} {sibling}").into_bytes(), vec![b'x'; 5 * MIB]].concat();
        let answer = write(cluster, node, "/v1/kv/cart?w=1", &[], &value);
        if answer.status != 200 {
            refused(&answer);
            return sibling;
        }
    }
    panic!("no limit")
}

/// What a refused write says: the bytes that all values would have, and those that are allowed.
fn refused(response: &Response) -> (usize, usize) {
    assert_eq!(response.status, 409, "{}", response.text());
    let said = response.json()["error"].as_str().unwrap().to_string();
    let numbers = said.split(|it: char| !it.is_ascii_digit()).filter_map(|it| it.parse().ok());
    let numbers: Vec<usize> = numbers.collect();
    (numbers[0], numbers[1])
}

#[test]
fn a_record_at_its_limit_leaves_the_node_writable() {
    let mut cluster = Cluster::start(1, &format!("replication: {{n: 1}}\n  {SETTINGS}"));
    let longest = format!("/v1/kv/{}", "k".repeat(65_000));
    assert_eq!(put(&cluster, 1, &longest, 16 * MIB).status, 200);
    let (found, allowed) = refused(&put(&cluster, 1, &longest, 16 * MIB));
    let exactly = 16 * MIB - (found - allowed);
    assert_eq!(refused(&put(&cluster, 1, &longest, exactly + 1)), (allowed + 1, allowed));
    let last = put(&cluster, 1, &longest, exactly);
    assert_eq!(last.status, 200, "{}", last.text());

    assert_eq!(put(&cluster, 1, "/v1/kv/other", 5).status, 200, "{}", cluster.log(1));
    cluster.restart(1);
    let read = cluster.request(1, "GET", &longest, &[], b"");
    assert_eq!(read.status, 300);
    assert_eq!(read.json()["siblings"].as_array().unwrap().len(), 2);
}

/// The counts of messages that the three nodes did not send.
fn dropped(cluster: &Cluster) -> Vec<String> {
    let metrics = |node| cluster.request(node, "GET", "/metrics", &[], b"").text().to_string();
    let all: String = (1..=3).map(metrics).collect();
    let counts = all.lines().filter(|line| line.starts_with("quorate_peer_messages_dropped"));
    counts.map(str::to_string).collect()
}

/// Each node takes as much as it can while it is alone. All of that together is one record.
#[test]
fn what_replicas_took_while_they_were_apart_can_be_read_and_replaced() {
    // A node with an empty disk first asks the others what it should have.
    let settings = SETTINGS.replace("16777216", "11000000").replace("15000", "50000");
    let mut cluster = Cluster::start(3, &settings);
    (1..=3).for_each(|node| cluster.kill(node));
    let mut siblings = 0;
    for node in 1..=3 {
        cluster.spawn(node);
        cluster.wait_open(node);
        siblings += fill(&cluster, node);
        cluster.kill(node);
    }
    cluster.start_all();
    // Hints may fill an outbox with the same record. What does not fit in then is dropped.
    let attempt = |_| {
        let before = dropped(&cluster);
        let read = cluster.request(1, "GET", "/v1/kv/cart?r=3", &[], b"");
        (read.status != 504 || dropped(&cluster) == before).then_some(read)
    };
    let read = (0..3).find_map(attempt).unwrap();
    assert_eq!(read.status, 300, "{:.300}", read.text());
    assert_eq!(read.json()["siblings"].as_array().unwrap().len(), siblings);

    let seen = [("if-match", read.header("etag").unwrap())];
    let merged = write(&cluster, 2, "/v1/kv/cart?w=3", &seen, b"merged");
    assert_eq!(merged.status, 200, "{}", merged.text());
    assert_eq!(cluster.request(3, "GET", "/v1/kv/cart?r=3", &[], b"").text(), "merged");
}

#[test]
fn responses_that_nobody_reads_are_bounded() {
    use std::io::{Read, Write};
    let cluster = Cluster::start(1, &format!("replication: {{n: 1}}\n  {SETTINGS}"));
    assert_eq!(put(&cluster, 1, "/v1/kv/k", 16 * MIB).status, 200);
    let ask = |_| {
        let (mut stream, mut head) =
            (std::net::TcpStream::connect(cluster.http(1)).unwrap(), [0; 12]);
        stream.write_all(b"GET /v1/kv/k HTTP/1.1\r\nHost: localhost\r\n\r\n").unwrap();
        stream.read_exact(&mut head).unwrap();
        (&head != b"HTTP/1.1 429").then_some(stream)
    };
    let unread: Vec<_> = (0..100).map_while(ask).collect();
    assert!((20..100).contains(&unread.len()), "{}", unread.len());
    assert_eq!(cluster.request(1, "PUT", "/v1/kv/small", &[], b"small").status, 200);
    drop(unread);
    common::until("large values are served again", || ask(0).is_some());
}
