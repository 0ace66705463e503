//! Nodes with strategies of another crate, outside any experiment.

use crate::program::{Program, assert_says};
use quorate_platform::ReservedPort;
use std::io::{Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::process::{Child, Stdio};
use std::time::Duration;

/// A cluster of one node, which is killed when this is dropped.
struct Node {
    child: Child,
    ports: [ReservedPort; 2],
}

impl Node {
    fn write_file(program: &Program, ports: &[ReservedPort; 2], strategies: &str) {
        let [grpc, http] = ports.each_ref().map(ReservedPort::address);
        let members = format!("[{{id: 1, grpc: '{grpc}', http: '{http}'}}]");
        let cluster = format!("{{replication: {{n: 1}}, strategies: {strategies}}}");
        program.write(
            "node.yaml",
            &format!("id: 1\ndata: data\nmembers: {members}\ncluster: {cluster}\n"),
        );
    }

    fn start(program: &Program, strategies: &str) -> Node {
        let ports = [(); 2].map(|()| ReservedPort::any(Ipv4Addr::LOCALHOST.into()).unwrap());
        Node::write_file(program, &ports, strategies);
        let mut command = program.command(&["serve", "--new-cluster", "--config", "node.yaml"]);
        let mut node = Node { child: command.stderr(Stdio::null()).spawn().unwrap(), ports };
        node.await_page("/health/ready", "200 OK");
        node
    }

    fn send(&self, path: &str) -> Option<TcpStream> {
        let mut stream = TcpStream::connect(self.ports[1].address()).ok()?;
        write!(stream, "GET {path} HTTP/1.0\r\n\r\n").ok().map(|()| stream)
    }

    fn await_page(&mut self, path: &str, part: &str) -> String {
        let mut page = String::new();
        for _ in 0..1_200 {
            assert_eq!(self.child.try_wait().unwrap(), None, "the node has ended");
            page.clear();
            self.send(path).map(|mut it| it.read_to_string(&mut page));
            if page.contains(part) {
                return page;
            }
            std::thread::sleep(Duration::from_millis(50));
        }
        panic!("{path} never had `{part}`:\n{page}");
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        let _ = self.child.kill().and_then(|()| self.child.wait());
    }
}

pub fn a_node_refuses_a_weak_placement() {
    let program = Program::new();
    let member = |id| format!("{{id: {id}, grpc: '127.0.0.1:{id}1', http: '127.0.0.1:{id}2'}}");
    let members = [1, 2, 3].map(member).join(", ");
    let cluster = "{strategies: {partitioning: {planted: {mistake: two_owners}}}}";
    program.write(
        "node.yaml",
        &format!("id: 1\ndata: data\nmembers: [{members}]\ncluster: {cluster}\n"),
    );
    let [_, error] = program.run(&["serve", "--check", "--config", "node.yaml"], 2);
    assert_says(
        &error,
        &["`planted` broke the contract of `place`: a range has 2 owners with N = 3"],
    );

    // A change that would lead to one is refused, and the cluster goes on.
    let cluster = "cluster nodes=5 members=4 locations=late:5 partitioning=planted \
                   partitioning.mistake=late_two_owners";
    program
        .write("join.qs", &format!("{cluster}\ntick 2s\njoin n5\ntick 8s\nput n1 k v\nget n2 k\n"));
    let [shown, error] = program.run(&["sim", "--script", "join.qs"], 2);
    assert_says(&shown, &["get k: v"]);
    assert!(!shown.contains("epoch"), "{shown}");
    assert_says(&error, &["broke the contract of `place`"]);
}

pub fn a_node_whose_strategy_hangs_is_not_live() {
    let mut program = Program::new();
    let mut node = Node::start(&program, "{selection: {planted: {mistake: wild_index}}}");
    node.await_page("/v1/kv/k", "404");
    let labels = r#"family="selection",strategy="planted",method="choose",kind="contract""#;
    node.await_page("/metrics", &format!("quorate_broken_strategy_calls_total{{{labels}}} 1"));
    node.await_page("/v1/status", "the selection strategy `planted` broke the contract");
    node.await_page("/health/live", "200 OK");
    drop(node);

    program.timeout_s = 3;
    let mut node = Node::start(&program, "{selection: {planted: {mistake: endless}}}");
    let _open = node.send("/v1/kv/k");
    assert_says(
        &node.await_page("/health/live", "503"),
        &["`planted` did not return from `choose`"],
    );
}

pub fn the_standard_binary_names_the_strategy_that_it_lacks() {
    let program = Program::new();
    let node = Node::start(&program, "{partitioning: rendezvous}");
    let address = node.ports[0].address().to_string();
    program.run(&["put", "k", "v", "--cluster", &address], 0);
    let [_, error] = program.run_standard(&["get", "k", "--cluster", &address], 2);
    assert_says(&error, &["`rendezvous`", "binary that was built with it"]);
    drop(node);
    let [_, error] = program.run_standard(&["serve", "--config", "node.yaml"], 2);
    assert_says(&error, &["`rendezvous`", "binary that was built with it"]);
    let file = std::fs::read_to_string(program.path("node.yaml")).unwrap();
    program.write("node.yaml", &file.replace("rendezvous", "vnodes"));
    let [_, error] = program.run_standard(&["serve", "--config", "node.yaml"], 2);
    assert_says(&error, &["the data needs the partitioning strategy `rendezvous`", "use a binary"]);
}

pub fn a_name_that_became_built_in_keeps_its_meaning_and_its_folders() {
    let program = Program::new();
    // The built-in `maglev` has no such setting.
    let node = Node::start(&program, "{partitioning: {maglev: {mistake: none}}}");
    let address = node.ports[0].address().to_string();
    program.run(&["put", "k", "v", "--cluster", &address], 0);
    let [_, error] = program.run_standard(&["get", "k", "--cluster", &address], 2);
    assert_says(&error, &["`maglev` of another crate"]);
    drop(node);
    let file = std::fs::read_to_string(program.path("node.yaml")).unwrap();
    program.write("node.yaml", &file.replace("{maglev: {mistake: none}}", "maglev"));
    let [_, error] = program.run_standard(&["serve", "--config", "node.yaml"], 2);
    assert_says(&error, &["the data needs the partitioning strategy `maglev` of another crate"]);

    std::fs::remove_dir_all(program.path("data")).unwrap();
    let mut standard = std::process::Command::new(env!("CARGO_BIN_EXE_quorate"));
    standard
        .args(["serve", "--new-cluster", "--config", "node.yaml"])
        .current_dir(program.path(""));
    let ports = [(); 2].map(|()| ReservedPort::any(Ipv4Addr::LOCALHOST.into()).unwrap());
    Node::write_file(&program, &ports, "{partitioning: maglev}");
    let mut node = Node { child: standard.stderr(Stdio::null()).spawn().unwrap(), ports };
    node.await_page("/health/ready", "200 OK");
    node.child.kill().and_then(|()| node.child.wait()).unwrap();
    let [_, error] = program.run(&["serve", "--config", "node.yaml"], 2);
    assert_says(&error, &[r#"was {"quorate.maglev":"#, r#"and is {"maglev":"#]);
    let file = std::fs::read_to_string(program.path("node.yaml")).unwrap();
    program.write("node.yaml", &file.replace("maglev", "quorate.maglev"));
    let mut command = program.command(&["serve", "--config", "node.yaml"]);
    node.child = command.stderr(Stdio::null()).spawn().unwrap();
    node.await_page("/health/ready", "200 OK");
}

pub fn a_folder_refuses_an_edited_partitioner() {
    let program = Program::new();
    drop(Node::start(&program, "{partitioning: planted}"));
    drop(Node::start(&program, "{partitioning: planted}"));
    let mut edited = program.command(&["serve", "--config", "node.yaml"]);
    edited.env(crate::planted::EDITED, "1");
    assert_says(&crate::program::finish(edited, 2)[1], &["`planted` placed keys otherwise"]);
}
