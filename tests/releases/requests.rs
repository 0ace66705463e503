//! Requests and commands that bdc3949 accepted.

use super::{ONE_NODE, quorate};
use crate::common::Cluster;
use serde_json::Value;

#[test]
fn the_version_of_a_value_is_a_context() {
    let cluster = Cluster::start(3, "{engine: memory, strategies: {conflict: vector_clock}}");
    let seed = cluster.grpc(1).to_string();
    let run =
        |words: &[&str]| quorate(&[words, &["--cluster", &seed, "--level", "all"]].concat()).0;
    let version_of = |value: &str| {
        let read: Value = serde_json::from_str(&run(&["get", "k", "--json"])).unwrap();
        let found = read["values"].as_array().unwrap().iter().find(|it| it["value"] == value);
        found.unwrap()["version"].as_str().unwrap().to_string()
    };
    run(&["put", "k", "first"]);
    run(&["put", "k", "second", &format!("--context={}", version_of("first"))]);
    assert_eq!(run(&["get", "k"]), "second");

    run(&["put", "k", "sibling"]);
    let seen = [("if-match", &*version_of("sibling"))];
    assert_eq!(cluster.request(2, "DELETE", "/v1/kv/k", &seen, b"").status, 204);
    assert_eq!(run(&["get", "k"]), "second");
}

#[test]
fn a_delete_may_have_a_body() {
    let cluster = Cluster::start(1, ONE_NODE);
    for body in ["{}", "null", "any text"] {
        assert_eq!(cluster.request(1, "PUT", "/v1/kv/k", &[], b"v").status, 200);
        assert_eq!(cluster.request(1, "DELETE", "/v1/kv/k", &[], body.as_bytes()).status, 204);
        assert_eq!(cluster.request(1, "GET", "/v1/kv/k", &[], b"").status, 404, "{body}");
    }
}

#[test]
fn an_empty_if_match_releases_no_lock() {
    let cluster = Cluster::start(1, "{replication: {n: 1, linearizable: [lock]}}");
    assert_eq!(cluster.request(1, "PUT", "/v1/kv/lock", &[], b"held").status, 200);
    let empty = [("if-match", "\"\"")];
    assert_eq!(cluster.request(1, "DELETE", "/v1/kv/lock", &empty, b"").status, 400);
    assert_eq!(cluster.request(1, "GET", "/v1/kv/lock", &[], b"").body, b"held");
}

#[test]
fn the_last_of_a_repeated_parameter_counts() {
    let cluster = Cluster::start(1, ONE_NODE);
    assert_eq!(cluster.request(1, "PUT", "/v1/kv/k?w=2&w=1", &[], b"v").status, 200);
    assert_eq!(cluster.request(1, "PUT", "/v1/kv/k?w=1&w=2", &[], b"v").status, 400);
}

#[test]
fn the_proto_file_has_both_names_of_a_rejected_change() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/proto");
    let files = protox::compile(["quorate.proto"], [folder]).unwrap();
    let failure = files.file[0].message_type.iter().find(|it| it.name() == "Failure").unwrap();
    let sixes = failure.enum_type[0].value.iter().filter(|it| it.number() == 6);
    assert_eq!(Vec::from_iter(sixes.map(|it| it.name())), ["REJECTED_BY_RESOLVER", "WRONG_CHANGE"]);
}
