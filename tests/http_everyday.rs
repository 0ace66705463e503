//! JSON documents, batches and conditional requests over HTTP.

use crate::common::Cluster;
use serde_json::{Value, json};

const JSON: (&str, &str) = ("content-type", "application/json");

fn start() -> Cluster {
    Cluster::start(1, "engine: memory\n  replication: {n: 1, linearizable: [lock]}")
}

#[test]
fn json_is_read_back_as_it_was_written() {
    let cluster = start();
    let get = |path| cluster.request(1, "GET", path, &[], b"");
    for text in [r#"{"id": 123456789012345678901234567890}"#, "7", r#""7""#, "null", "[1.10]"] {
        assert_eq!(cluster.request(1, "PUT", "/v1/kv/a?raw", &[JSON], text.as_bytes()).status, 200);
        let read = get("/v1/kv/a");
        assert_eq!((read.text().as_str(), read.header("content-type")), (text, Some(JSON.1)));
        assert_eq!(read.header("cache-control"), Some("no-store"));

        let body = format!(r#"{{"value": {text}}}"#);
        assert_eq!(cluster.request(1, "PUT", "/v1/kv/b", &[JSON], body.as_bytes()).status, 200);
        let read = get("/v1/kv/b").text();
        assert!(read.starts_with(&format!(r#"{{"value":{text},"version""#)), "{read}");
    }
    assert_eq!(get("/v1/kv/b?raw").header("content-type"), Some(JSON.1));
    for accept in ["application/json;q=0", "application/json; q=0.5, application/octet-stream"] {
        let read = cluster.request(1, "GET", "/v1/kv/b", &[("accept", accept)], b"");
        assert_eq!(read.text(), "[1.10]");
    }
}

#[test]
fn conditions_take_a_star_and_lists() {
    let cluster = start();
    let path = "/v1/kv/lock";
    let status =
        |method, name, tags: &str| cluster.request(1, method, path, &[(name, tags)], b"").status;
    assert_eq!(status("PUT", "if-match", "*"), 412);
    let written = cluster.request(1, "PUT", path, &[], b"one");
    let tags = format!("\"AAAA\", {}", written.header("etag").unwrap());
    assert_eq!(status("GET", "if-none-match", &tags), 304);
    assert_eq!(status("GET", "if-match", &tags), 200);
    assert_eq!(status("PUT", "if-match", &tags), 200);
    assert_eq!(status("PUT", "if-match", &tags), 412);
    assert_eq!(status("GET", "if-match", &tags), 412);
    assert_eq!(status("GET", "if-none-match", &tags), 200);
    assert_eq!(status("DELETE", "if-match", "*"), 204);
    assert_eq!(status("GET", "if-none-match", "*"), 404);
}

#[test]
fn a_batch_has_one_outcome_for_each_key() {
    let cluster = start();
    let send = |requests: Value| {
        let body = json!({"requests": requests}).to_string();
        cluster.request(1, "POST", "/v1/batch", &[JSON], body.as_bytes()).json()
    };
    let column = |reply: &Value, name: &str| -> Value {
        reply["results"].as_array().unwrap().iter().map(|it| it[name].clone()).collect()
    };
    let written = send(json!([
        {"op": "put", "key": "a", "value": {"n": 1}, "ttl": 3600},
        {"op": "put", "key_base64": "/w==", "value_base64": "/g=="},
        {"op": "increment", "key": "c", "by": 1},
        {"op": "put", "key": "lock", "value": null, "version": ""},
    ]));
    assert_eq!(column(&written, "status"), json!([200, 200, 409, 200]));

    for bad in [json!({"op": "get", "key": "a"}), json!({"op": "put", "key": "b"})] {
        let refused = send(json!([{"op": "delete", "key": "a"}, bad]));
        assert!(refused["error"].as_str().unwrap().starts_with("requests[1]: "), "{refused}");
    }
    let read = send(json!([
        {"op": "get", "key": "a"},
        {"op": "get", "key_base64": "/w=="},
        {"op": "get", "key": "c"},
        {"op": "put", "key": "lock", "value": "late", "version": ""},
    ]));
    assert_eq!(column(&read, "status"), json!([200, 200, 404, 412]));
    assert_eq!(column(&read, "value")[0], json!({"n": 1}));
    assert_eq!(column(&read, "value_base64")[1], "/g==");
    let gets = |count: u32| (0..count).map(|it| json!({"op": "get", "key": it.to_string()}));
    assert_eq!(send(gets(1_001).collect())["error"], "found 1001 requests; allowed: at most 1000");
}
