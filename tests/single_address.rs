//! The command line with only one reachable address.

use crate::common::{Cluster, free_addresses, output, until};
use quorate_api::cluster::Hello;
use quorate_wire::Ask;
use quorate_wire::frame::{Kind, single};
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::Command;

fn quorate(cluster: &Cluster, line: &str) -> Result<String, String> {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    command.args(line.split(' ')).env("QUORATE_CLUSTER", cluster.grpc(1).to_string());
    let output = output(&mut command);
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    if output.status.success() { Ok(text) } else { Err(text) }
}

#[test]
fn a_mapped_port_needs_no_flag() {
    let mut cluster = Cluster::prepare(1, "replication: {n: 1}");
    let (file, bound) = (cluster.config_path(1), cluster.grpc(1).to_string());
    let text = std::fs::read_to_string(&file).unwrap();
    let text = text.replace(&bound, &free_addresses(1)[0].to_string());
    let text = text.replace("{id: 1,", "{id: 1, data_center: east,");
    std::fs::write(file, format!("{text}listen: {{grpc: '{bound}'}}\n")).unwrap();
    cluster.start_all();
    quorate(&cluster, "put k Ada").unwrap();
    assert!(quorate(&cluster, "get k").unwrap().starts_with("Ada"));
    assert!(quorate(&cluster, "get k --node 1").unwrap_err().contains("cannot be chosen"));
    assert!(quorate(&cluster, "get k --local-dc east").unwrap_err().contains("single address"));
}

#[test]
fn orders_reach_every_member_through_one_node() {
    let mut cluster = Cluster::start(3, "replication: {n: 1}");
    for key in 0..6 {
        quorate(&cluster, &format!("put {key} v --single-address")).unwrap();
    }
    let metrics = cluster.request(1, "GET", "/metrics", &[], b"").text();
    assert!(metrics.contains(r#"{kind="put",outcome="done"} 6"#), "{metrics}");
    quorate(&cluster, "hints pause --single-address").unwrap();
    assert_eq!(cluster.request(3, "GET", "/v1/status", &[], b"").json()["hints_paused"], true);
    let wait = "cluster wait --single-address --timeout-ms 1000";
    until("all are ready", || quorate(&cluster, wait).is_ok());
    cluster.kill(3);
    quorate(&cluster, wait).unwrap_err();
}

#[test]
fn a_node_forwards_only_to_members() {
    let cluster = Cluster::start(1, "replication: {n: 1}");
    let (other, mut hello) = (TcpListener::bind("127.0.0.1:0").unwrap(), Hello::new(None));
    hello.forward_to = Some(other.local_addr().unwrap().to_string());
    let (mut stream, mut answer) = (TcpStream::connect(cluster.grpc(1)).unwrap(), Vec::new());
    stream.write_all(&single(Kind::Ask, &(Ask::Status, hello))).unwrap();
    stream.read_to_end(&mut answer).unwrap();
    assert!(String::from_utf8_lossy(&answer).contains("no member has this address"));
    other.set_nonblocking(true).unwrap();
    assert!(other.accept().is_err());
}
