//! A condition holds atomically, or its request is refused: through every interface, and on every
//! kind of key.

use crate::common::http::Response;
use crate::common::{Cluster, until};
use bytes::Bytes;
use quorate::client::{CallOptions, Client, NewValue, Options};
use quorate::keyspace::Keyspace;
use quorate::message::Failure;
use quorate::message::order::Order;
use quorate_wire::store_client::StoreClient;
use quorate_wire::{Delete, Put, Request, failure, reply, request};
use serde_json::json;

/// Of two concurrent writes to these keys, only one is shown.
const LOSSY: [&str; 3] = ["plain", "register", "newest"];
const CURE: &str = "a linearizable keyspace";

fn start() -> Cluster {
    let keyspaces = json!([
        {"name": "lock", "prefix": "lock", "linearizable": true, "ttl_ms": 9_000_000},
        {"name": "cart", "prefix": "cart", "conflict": "vector_clock", "ttl_ms": 9_000_000},
        {"name": "new", "prefix": "new", "conflict": {"vector_clock": {"siblings": "newest"}}},
        {"name": "register", "prefix": "register", "conflict": {"crdt": {"type": "lww_register"}}},
        {"name": "count", "prefix": "count", "conflict": {"crdt": {"type": "pn_counter"}}},
        {"name": "set", "prefix": "set", "conflict": {"crdt": {"type": "or_set"}}},
    ]);
    let settings = json!({"engine": "memory", "replication": {"n": 1}, "keyspaces": keyspaces});
    let cluster = Cluster::start(1, &settings.to_string());
    cluster.agreed_id(1);
    cluster
}

fn ask(cluster: &Cluster, line: &str, headers: &[(&str, &str)], body: &str) -> Response {
    let (method, path) = line.split_once(' ').unwrap();
    cluster.request(1, method, &format!("/v1/{path}"), headers, body.as_bytes())
}

/// Returns the new version.
fn put(cluster: &Cluster, key: &str, value: &str) -> String {
    ask(cluster, &format!("PUT kv/{key}"), &[], value).json()["version"].as_str().unwrap().into()
}

fn get(cluster: &Cluster, key: &str) -> String {
    ask(cluster, &format!("GET kv/{key}?raw"), &[], "").text()
}

#[track_caller]
fn assert_refused(response: &Response, words: &str) {
    let (status, text) = (response.status, response.text());
    assert!(status == 400 && text.contains(words), "{status} {text}");
}

#[test]
fn over_http() {
    let cluster = start();
    for key in LOSSY.into_iter().chain(["cart"]) {
        // Also where a read would say that the condition is false.
        assert_refused(&ask(&cluster, &format!("PUT kv/{key}"), &[("if-match", "*")], ""), CURE);
        let version = put(&cluster, key, "draft");
        let (tag, list) = (format!("\"{version}\""), format!("\"AAAA\", \"{version}\""));
        for line in ["PUT", "DELETE"].map(|method| format!("{method} kv/{key}")) {
            for header in [("if-match", "*"), ("if-match", &*list), ("if-none-match", "*")] {
                assert_refused(&ask(&cluster, &line, &[header], "lost"), CURE);
            }
            if key != "cart" {
                let refused = ask(&cluster, &line, &[("if-match", &tag)], "lost");
                [CURE, "`?version=`"].into_iter().for_each(|it| assert_refused(&refused, it));
            }
        }
        let empty = ask(&cluster, &format!("DELETE kv/{key}"), &[("if-match", "\"\"")], "");
        assert_refused(&empty, "the version is empty");
        assert_eq!(get(&cluster, key), "draft");
        let ordered = format!("PUT kv/{key}?version={version}");
        assert_refused(&ask(&cluster, &ordered, &[("if-match", &tag)], ""), "allowed: one");
        assert_eq!(ask(&cluster, &ordered, &[], "final").status, 200);
        assert_eq!(get(&cluster, key), "final");
    }
    // An outdated version destroys nothing.
    for (key, statuses) in [("cart2", [200, 200, 204]), ("lock", [200, 412, 412])] {
        let seen = [("if-match", &*put(&cluster, key, "draft"))];
        let writes = [("PUT", "ann"), ("PUT", "bob"), ("DELETE", "")];
        let write = |(method, body)| ask(&cluster, &format!("{method} kv/{key}"), &seen, body);
        assert_eq!(writes.map(|it| write(it).status), statuses);
        assert!(get(&cluster, key).contains("ann"));
    }
}

#[test]
fn on_counters_sets_batches_and_routes_without_conditions() {
    let cluster = start();
    let (add, by) = ("POST kv/count/increment", r#"{"by": 1}"#);
    assert_eq!(ask(&cluster, add, &[], by).status, 200);
    let read = ask(&cluster, "GET kv/count", &[], "");
    assert_refused(&ask(&cluster, add, &[("if-match", read.header("etag").unwrap())], by), CURE);
    assert_eq!(get(&cluster, "count"), "1");

    let change = |headers: &[(&str, &str)], body| ask(&cluster, "POST sets/set", headers, body);
    change(&[], r#"{"add": ["tea", "jam"]}"#);
    let read = ask(&cluster, "GET sets/set", &[], "");
    let tag = read.header("etag").unwrap();
    assert_eq!(ask(&cluster, "GET sets/set", &[("if-none-match", tag)], "").status, 304);
    assert_refused(&change(&[("if-match", "*")], r#"{"add": ["milk"]}"#), CURE);
    change(&[], r#"{"add": ["tea"]}"#);
    assert_eq!(change(&[("if-match", tag)], r#"{"remove": ["tea", "jam"]}"#).status, 200);
    assert_eq!(get(&cluster, "set"), r#"["tea"]"#);
    assert_eq!(ask(&cluster, "GET sets/set", &[("if-match", tag)], "").status, 412);

    let create = |key| json!({"op": "put", "key": key, "value": "new", "if_version": ""});
    put(&cluster, "lock2", "old");
    let body = json!({ "requests": (["plain", "cart", "lock1", "lock2"].map(create)) }).to_string();
    for line in ["POST batch", "PUT kv/plain/record", "DELETE keyspaces/new"] {
        assert_refused(&ask(&cluster, line, &[("if-match", "*")], &body), "has no conditions");
    }
    let batch = ask(&cluster, "POST batch", &[], &body).json();
    let statuses = [0, 1, 2, 3].map(|at| &batch["results"][at]["status"]);
    assert_eq!(json!(statuses), json!([400, 400, 200, 412]));
}

#[tokio::test]
async fn over_grpc_and_from_the_command_line() {
    let cluster = start();
    let mut store = StoreClient::connect(format!("http://{}", cluster.grpc(1))).await.unwrap();
    let mut call = async |key: &'static str, operation, context| {
        let request = Request { key: key.into(), operation, context, ..Request::default() };
        match store.call(request).await.unwrap().into_inner().outcome.unwrap() {
            reply::Outcome::Written(written) => Ok(written.context),
            reply::Outcome::Failure(it) => Err(it.kind()),
            reply::Outcome::Answer(answer) => panic!("{answer:?}"),
        }
    };
    let put_if = || Some(request::Operation::PutIf(Put::default()));
    let delete_if = || Some(request::Operation::DeleteIf(Delete {}));
    let absent = || Some(Bytes::new());
    for key in LOSSY.into_iter().chain(["cart"]) {
        for operation in [put_if(), delete_if()] {
            assert_eq!(call(key, operation, absent()).await, Err(failure::Kind::Invalid));
        }
    }
    let version = call("lock", put_if(), absent()).await.unwrap();
    assert_eq!(call("lock", put_if(), absent()).await, Err(failure::Kind::OtherVersion));
    call("lock", delete_if(), Some(version)).await.unwrap();

    let version = put(&cluster, "plain", "kept");
    for command in ["put plain lost", "delete plain"] {
        let said = cluster.cli(&format!("{command} --if-version={version}"));
        assert!(said.code != 0 && said.error.contains(CURE), "{said:?}");
    }
    assert_eq!(get(&cluster, "plain"), "kept");
    let taken = cluster.cli("put lock ann --if-version=");
    let late = cluster.cli("put lock bob --if-version=");
    assert!(late.error.contains("another version"), "{late:?}");
    assert_eq!(cluster.cli(&format!("delete lock --if-version={}", taken.out)).code, 0);
}

fn value(ttl_ms: Option<u64>) -> NewValue {
    NewValue { value: "new".into(), ttl_ms, ..NewValue::default() }
}

#[tokio::test]
async fn an_update_keeps_the_expiry_and_is_refused_where_it_could_lose_a_write() {
    let (cluster, plain) = (start(), CallOptions::default());
    let client = Client::connect(&[cluster.grpc(1)], Options::default()).await.unwrap();
    for key in LOSSY {
        let refused = client.update(key.into(), |_| panic!("it has merged"), &plain).await;
        assert!(
            matches!(&refused, Err(Failure::Invalid(why)) if why.contains(CURE)),
            "{refused:?}"
        );
    }
    let update = async |key: &'static str, ttl_ms| {
        client.update(key.into(), |_| value(ttl_ms), &plain).await.unwrap();
        let read = client.get(key.into(), &plain).await.unwrap();
        assert_eq!(read.values.len(), 1);
        read.values[0].payload.expires_at_ms
    };
    for key in ["lock", "cart"] {
        let by_default = update(key, None).await.unwrap();
        let given = update(key, Some(3_000_000)).await.unwrap();
        assert!(given < by_default);
        assert_eq!(update(key, None).await, Some(given));
    }
    // Of siblings, the one that lasts longest counts.
    for ttl_ms in [5_000_000, 1_000_000] {
        client.put("cart".into(), value(Some(ttl_ms)), &plain).await.unwrap();
    }
    let siblings = client.get("cart".into(), &plain).await.unwrap().values;
    let latest = siblings.iter().map(|it| it.payload.expires_at_ms).max().unwrap();
    assert_eq!((siblings.len(), update("cart", None).await), (3, latest));

    // A value without an expiry does not get the keyspace's.
    let mut late = Keyspace::new("late", "late");
    late.linearizable = true;
    client.create_keyspace(&late).await.unwrap();
    assert_eq!(update("late", None).await, None);
    let path = "PATCH keyspaces/late";
    until("it has a TTL", || ask(&cluster, path, &[], r#"{"ttl_ms": 9000000}"#).status == 200);
    assert_eq!((update("late", None).await, update("late2", None).await.is_some()), (None, true));
}

#[tokio::test]
async fn an_update_follows_a_keyspace_that_changes_between_its_read_and_its_write() {
    let (cluster, plain) = (start(), CallOptions::default());
    let client = Client::connect(&[cluster.grpc(1)], Options::default()).await.unwrap();
    put(&cluster, "lock", "old");
    let read = client.begin_update("lock".into(), &plain).await.unwrap();
    client.order(&Order::DropKeyspace { name: "lock".into(), deletes_data: true }).await.unwrap();
    until("the key is served", || ask(&cluster, "PUT kv/lock", &[], "rival").status == 200);
    let refused = client.finish_update("lock".into(), &read, value(None), &plain).await;
    assert!(matches!(refused, Err(Failure::Invalid(_))), "{refused:?}");
    assert_eq!(get(&cluster, "lock"), "rival");
}
