//! Every route, RPC and frame, with every kind of caller. What each row needs is stated here a
//! second time, independently of `rules`.

use super::calls::{Call, Outcome, Who, request};
use super::{Node, users};
use crate::access::rules::ROUTES;
use crate::node::handle::NodeHandle;
use Need::*;
use prost::Message;
use quorate_api::Operation;
use quorate_api::atomic::{Atomic, Update};
use quorate_api::guard::Writes;
use quorate_api::scan::Scan;
use quorate_security::{Authority, Credentials, Subject};
use quorate_security::{Grant, Role, TokenHash};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Record, SetChange};
use quorate_wire::frame::Kind;
use quorate_wire::{Ask, encode_request};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Ascending. Roles are for the key `app-key`. Only `Admin` may read keys outside `app-`.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
enum Need {
    Nothing,
    AnyUser,
    Read,
    Write,
    AdminOfKey,
    Admin,
    CertificateOfN2,
}

const HTTP: &[(&str, Need)] = &[
    ("GET /health/live", Nothing),
    ("GET /health/ready", Nothing),
    ("GET /health/serving", Nothing),
    ("GET /v1/activity", AnyUser),
    ("GET /metrics", AnyUser),
    ("GET /v1/status", AnyUser),
    ("GET /v1/kv/{key}", Read),
    (r#"PUT /v1/kv/{key} {"value":"v"}"#, Write),
    ("DELETE /v1/kv/{key}", Write),
    (r#"POST /v1/kv/{key}/increment {"by":1}"#, Write),
    (r#"POST /v1/batch {"requests":[{"op":"get","key":"{key}"}]}"#, Read),
    (r#"POST /v1/batch {"requests":[{"op":"delete","key":"{key}"}]}"#, Write),
    (r#"POST /v1/batch {"requests":[{"op":"get","key":"{key}"},{"op":"get","key":"b"}]}"#, Admin),
    ("GET /v1/ring", AnyUser),
    ("GET /", Nothing),
    ("GET /openapi.json", Nothing),
    ("GET /v1/kv?prefix=app-", Read),
    ("GET /v1/kv?prefix=app&from={key}", Admin),
    ("GET /v1/kv", Admin),
    ("PUT /v1/kv/{key}/record \x02\0\0", AdminOfKey),
    ("GET /v1/sets/{key}", Read),
    (r#"POST /v1/sets/{key} {"add":["a"]}"#, Write),
    ("GET /v1/admin/compact", Admin),
    ("POST /v1/admin/compact", Admin),
    ("GET /v1/keyspaces", AnyUser),
    ("POST /v1/keyspaces", Admin),
    ("PATCH /v1/keyspaces/{name}", Admin),
    ("DELETE /v1/keyspaces/{name}", Admin),
    ("GET /v1/replication", AnyUser),
    ("PUT /v1/replication", Admin),
    // These only explain that a key must not be empty.
    ("GET /v1/kv/", AnyUser),
    ("PUT /v1/kv/", AnyUser),
    ("DELETE /v1/kv/", AnyUser),
    ("PUT /v1/faults", Admin),
];

/// With their encoded requests. `Call` and `Session` follow from [`operations`].
const RPCS: &[(&str, &[u8], Need)] = &[
    ("/quorate.v1.Store/Status", b"", AnyUser),
    ("/quorate.v1.Store/ChangeMembers", b"", Admin),
    ("/grpc.health.v1.Health/Check", b"", Nothing),
    ("/grpc.health.v1.Health/Watch", b"", Nothing),
    ("/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", b"", AnyUser),
    ("/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", b"", AnyUser),
    ("/quorate.v1.Counters/Increment", b"\x0a\x05app-k\x10\x02", Write),
    ("/quorate.v1.Counters/Increment", b"\x0a\x05other\x10\x02", Admin),
    ("/quorate.v1.Scans/Scan", b"\x0a\x04app-", Read),
    ("/quorate.v1.Scans/Scan", b"", Admin),
    ("/quorate.v1.BoundedScans/Scan", b"\x0a\x06\x0a\x04app-", Read),
    ("/quorate.v1.BoundedScans/Scan", b"\x12\x04app-", Admin),
    ("/quorate.v1.Keyspaces/ListKeyspaces", b"", AnyUser),
    ("/quorate.v1.Keyspaces/CreateKeyspace", b"", Admin),
    ("/quorate.v1.KeyspaceChanges/AlterKeyspace", b"", Admin),
    ("/quorate.v1.KeyspaceChanges/DropKeyspace", b"", Admin),
    ("/quorate.v1.Replication/GetFactor", b"", AnyUser),
    ("/quorate.v1.Replication/SetFactor", b"", Admin),
    ("/quorate.v1.Compaction/Compact", b"", Admin),
    ("/quorate.v1.Founding/Init", b"", Admin),
];

fn operations() -> Vec<(Operation, Need)> {
    let (value, content_type) = Default::default();
    let mut own = Box::<Scan>::default();
    own.prefix = "app-".into();
    vec![
        (Operation::Get, Read),
        (Operation::Put { value, content_type, flags: 0, ttl_ms: None }, Write),
        (Operation::Delete, Write),
        (Operation::Increment(1), Write),
        (Operation::Sum(1), Write),
        (Atomic::new(Update::Add(1)).into(), Write),
        (Operation::GetNewest, Read),
        (Operation::Get.needing(Writes::Lossless), Read),
        (Operation::Delete.needing(Writes::Conditional), Write),
        (Operation::Set(SetChange::add(["a"])), Write),
        (Operation::Scan(own), Read),
        (Operation::Scan(Box::default()), Admin),
        (Operation::Restore(Record::new(&[], &[])), AdminOfKey),
    ]
}

fn asks() -> Vec<(Ask, Need)> {
    vec![
        (Ask::Status, AnyUser),
        (Ask::Members(Default::default()), Admin),
        (Ask::SetFactor(Default::default()), Admin),
        (Ask::Members(quorate_wire::MembersChange { cancel: true, ..Default::default() }), Admin),
        (Ask::Repair, Admin),
        (Ask::Hints { pause: false }, Admin),
        (Ask::Compact { start: true }, Admin),
        (Ask::Compact { start: false }, AnyUser),
        (Ask::Scrub, Admin),
        (Ask::Order(quorate_api::order::Order::Rebalance { id: 9 }.into()), Admin),
        (Ask::CreateKeyspace(Default::default()), Admin),
    ]
}

/// No connection may begin with these.
const OTHER_FRAMES: [Kind; 5] = [Kind::Requests, Kind::Replies, Kind::Pong, Kind::Told, Kind::End];

fn first_word(text: &str) -> &str {
    text.split(|it: char| !it.is_alphanumeric()).next().unwrap()
}

/// Each call with its name, as [`served`] gives it.
fn rows() -> Vec<(String, Call, Need)> {
    let mut rows = vec![
        ("Kind::Ping".to_string(), Call::Ping, AnyUser),
        ("Kind::Ask".to_string(), Call::Ask(Ask::Status), AnyUser),
        ("Kind::Ask".to_string(), Call::Recover, Admin),
        ("Kind::Messages".to_string(), Call::Messages, CertificateOfN2),
    ];
    for (line, need) in HTTP {
        let aliases = [line.to_string(), line.replace(" /v1/", " /api/v1/")];
        let aliases = aliases.into_iter().flat_map(|it| [it.replace("GET ", "HEAD "), it]);
        for line in BTreeSet::from_iter(aliases) {
            let name = Vec::from_iter(line.split([' ', '?']).take(2)).join(" ");
            rows.push((
                name,
                Call::Http(line.replace("{name}", "none").replace("{key}", "app-key")),
                *need,
            ));
        }
    }
    let rpc = |path, body, need| (format!("RPC {path}"), Call::Rpc(path, body), need);
    rows.extend(RPCS.iter().map(|&(path, body, need)| rpc(path, body.to_vec(), need)));
    for (operation, need) in operations() {
        let encoded = encode_request(1, request(&operation));
        // Some operations have an RPC of their own instead.
        if encoded.operation.is_some() {
            rows.push(rpc("/quorate.v1.Store/Call", encoded.encode_to_vec(), need));
            let session = Call::RpcSession(operation.clone());
            rows.push(("RPC /quorate.v1.Store/Session".to_string(), session, need));
        }
        let name = format!("Operation::{}", first_word(&format!("{operation:?}")));
        rows.push((name, Call::Requests(operation), need));
    }
    for (ask, need) in asks() {
        rows.push((format!("Ask::{}", first_word(&format!("{ask:?}"))), Call::Ask(ask), need));
    }
    rows
}

/// Each with the most that it may do. None: its handshake fails.
fn callers(node: &Node) -> Vec<(&'static str, Who, Option<Need>)> {
    let user = |name: &str| Subject::User(name.parse().unwrap());
    let issue = |subject, days| Some(node.authority.issue(&subject, &[], days).unwrap());
    let (token, n2) = (|token| Some(node.token(token)), || Subject::Node(NodeId(2)));
    let mut foreign = Authority::generate().unwrap().issue(&n2(), &[], 1).unwrap();
    foreign.ca = node.authority.certificate().into();
    let proxy = |token| issue(user("admin"), 1).map(|it| it.with_token(token));
    vec![
        ("plaintext", None, Some(Nothing)),
        ("no credentials", Some(Credentials::new(&foreign.ca)), Some(Nothing)),
        ("a wrong token", token("wrong"), Some(Nothing)),
        ("a certificate with a wrong token", proxy("wrong"), Some(Nothing)),
        ("an unknown user's certificate", issue(user("gone"), 1), Some(Nothing)),
        ("an expired user certificate", issue(user("admin"), -1), None),
        ("an expired node certificate", issue(n2(), -1), None),
        ("another CA's certificate", Some(foreign), None),
        ("no role", token("monitor"), Some(AnyUser)),
        ("another prefix", token("neighbour"), Some(AnyUser)),
        ("a reader's token", token("reader"), Some(Read)),
        ("a reader's certificate", issue(user("reader"), 1), Some(Read)),
        ("a writer", token("writer"), Some(Write)),
        ("an admin of the prefix", token("owner"), Some(AdminOfKey)),
        ("an admin's token", token("admin"), Some(Admin)),
        ("an admin's certificate", issue(user("admin"), 1), Some(Admin)),
        ("another node", issue(Subject::Node(NodeId(3)), 1), Some(Admin)),
        ("the node n2", issue(n2(), 1), Some(CertificateOfN2)),
    ]
}

/// All that a node serves, according to its router, the protobuf file and the enums of frames.
async fn served(node: &Node) -> BTreeSet<String> {
    let (driver, inbox, storage) =
        crate::tests::driver(Arc::new(quorate_engine::Memory::default()));
    let (config, (security, memory)) = (node.config.clone(), Default::default());
    let handle =
        NodeHandle::new(&inbox, &driver.shared, config, driver.clocks, &storage, security, memory);
    // axum lists its paths only in its debug output, and their methods in a 405 response.
    let router = format!("{:?}", crate::ports::http::router(Arc::new(handle)));
    storage.stop();
    let routes = router.split_once("fallback_router").unwrap().0;
    let mut all = BTreeSet::from_iter(ROUTES.iter().map(|it| format!("{} {}", it.0, it.1)));
    for path in routes.split('"').filter(|it| it.starts_with('/')) {
        let line = format!("TRACE {}", path.replace(['{', '}'], ""));
        let answer = node.http(&Some(node.token("admin")), &line).await.unwrap();
        let allowed = answer.lines().find_map(|it| it.strip_prefix("allow: ")).expect(path);
        all.extend(allowed.split(',').map(|method| format!("{method} {path}")));
    }
    let source = |path| std::fs::read_to_string(format!("../../{path}")).unwrap();
    for service in source("proto/quorate.proto").split("\nservice ").skip(1) {
        let methods = service.split("\n  rpc ").skip(1).map(first_word);
        all.extend(methods.map(|it| format!("RPC /quorate.v1.{}/{it}", first_word(service))));
    }
    for (name, path) in [
        ("Kind", "src/wire/frame.rs"),
        ("Ask", "src/wire/tables.rs"),
        ("Operation", "src/api/lib.rs"),
    ] {
        let text = source(path);
        let body = text.split_once(&format!("pub enum {name} {{")).unwrap().1;
        let variants = body.split_once("\n}").unwrap().0.split("\n    ").map(first_word);
        all.extend(variants.filter(|it| !it.is_empty()).map(|it| format!("{name}::{it}")));
    }
    all
}

#[tokio::test]
async fn every_route_rpc_and_frame_is_checked() {
    let (node, rows) = (Node::start().await, rows());
    let others = OTHER_FRAMES.map(|kind| format!("Kind::{kind:?}"));
    let listed = BTreeSet::from_iter(rows.iter().map(|row| row.0.clone()).chain(others));
    let missing = &served(&node).await ^ &listed;
    assert!(missing.is_empty(), "each needs a rule and a row in this table: {missing:?}");

    let mut wrong = Vec::new();
    for (caller, who, most) in callers(&node) {
        for (name, call, need) in &rows {
            let expected = match most {
                None => Outcome::Disconnected,
                Some(most) if *need <= most => Outcome::Served,
                Some(Nothing) if *need != CertificateOfN2 => Outcome::Unauthenticated,
                Some(_) => Outcome::Forbidden,
            };
            let found = node.call(&who, call).await;
            if found != expected {
                wrong.push(format!("{name} with {caller}: {found:?}, not {expected:?}"));
            }
        }
        for kind in OTHER_FRAMES {
            assert!(node.refuses(&who, kind).await, "{kind:?} with {caller}");
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[tokio::test]
async fn a_node_that_has_left_can_only_learn_that() {
    let node = Node::start().await;
    let n2 = Some(node.authority.issue(&Subject::Node(NodeId(2)), &[], 1).unwrap());
    // The driver publishes the removed nodes again when the features become active.
    while !node.http(&n2, "GET /v1/status").await.unwrap().contains("\"inactive_features\":{}") {
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    }
    let mut open = node.session(&n2).await.unwrap();
    assert_eq!(open.request(&Operation::Get).await, Ok(Outcome::Served));
    node.security.set_removed([NodeId(2)].into());
    assert_eq!(open.request(&Operation::Get).await, Ok(Outcome::Forbidden));
    for (name, call, need) in rows() {
        let asks_for_members = matches!(&call, Call::Rpc(path, body)
            if path.ends_with("/ChangeMembers") && body.is_empty());
        let is_served = need == Nothing || asks_for_members;
        let expected = if is_served { Outcome::Served } else { Outcome::Forbidden };
        assert_eq!(node.call(&n2, &call).await, expected, "{name}");
    }
    let commands = ["get k", "set k v", "info", "flushall"];
    assert_eq!(node.redis(&n2, &commands).await.unwrap(), [Outcome::Forbidden; 4]);
}

/// Redis commands, separated by commas. `K` stands for the key.
const REDIS: &[(&str, Need)] = &[
    ("multi,discard,exec,auth a b c", Nothing),
    ("hello,ping,echo a,select 0,client id,quorate.level,command count,config get a", AnyUser),
    ("info,time,unwatch,eval a 0,eval_ro a 0,evalsha a 0,evalsha_ro a 0", AnyUser),
    ("fcall a 0,fcall_ro a 0,function a,script load a,slowlog get", AnyUser),
    ("watch K,eval_ro a 1 K,evalsha_ro a 1 K,smismember K a,sscan K 0,srandmember K", Read),
    ("hget K a,hmget K a,hgetall K,hkeys K,hvals K,hlen K,hexists K a,hstrlen K a,hscan K 0", Read),
    ("eval a 1 K,evalsha a 1 K,delex K,spop K,hset K a b,hmset K a b,hsetnx K a b", Write),
    ("hdel K a,hincrby K a 1,hincrbyfloat K a 1", Write),
    ("eval a 1 b,eval_ro a 2 K b,watch b,script flush,slowlog reset", Admin),
    ("get K,mget K K,strlen K,getrange K 0 1,exists K,type K,ttl K,pttl K,expiretime K", Read),
    ("pexpiretime K,smembers K,sismember K a,scard K,scan 0 match app-*,keys app-*", Read),
    ("set K v,mset K v K w,setex K 1 v,psetex K 1 v,setnx K v,getset K v,getdel K", Write),
    ("append K v,del K,unlink K,delifeq K v,incr K,decr K,incrby K 1,decrby K 1", Write),
    ("incrbyfloat K 1,expire K 1,pexpire K 1,expireat K 1,pexpireat K 1,persist K", Write),
    ("getex K,sadd K a,srem K a", Write),
    ("mget K b,exists K b,mset K v b v,del K b,unlink K b,flushdb,flushall", Admin),
    ("dbsize,scan 0,scan 0 match app-* match *,keys *,keys app*,keys app?key", Admin),
    ("quit", Nothing),
];

#[tokio::test]
async fn every_redis_command_is_checked() {
    let rows = REDIS.iter().flat_map(|row| row.0.split(',').map(|it| (it, row.1)));
    let rows = Vec::from_iter(rows.map(|(line, need)| (line.replace('K', "app-key"), need)));
    let lines = Vec::from_iter(rows.iter().map(|row| row.0.as_str()));
    let listed = BTreeSet::from_iter(lines.iter().filter_map(|it| it.split(' ').next()));
    assert_eq!(listed, BTreeSet::from_iter(quorate_redis::command_names()));

    let node = Node::start().await;
    for (caller, who, most) in callers(&node) {
        let Ok(outcomes) = node.redis(&who, &lines).await else {
            assert_eq!(most, None, "{caller}");
            continue;
        };
        assert_eq!(outcomes.len(), rows.len(), "{caller}");
        for ((line, need), found) in rows.iter().zip(outcomes) {
            let expected = match most.unwrap() {
                most if *need <= most => Outcome::Served,
                Nothing => Outcome::Unauthenticated,
                _ => Outcome::Forbidden,
            };
            assert_eq!(found, expected, "{line} with {caller}");
        }
    }
}

#[tokio::test]
async fn a_redis_login_applies_to_the_commands_after_it() {
    let node = Node::start().await;
    let script = [
        ("AUTH writer admin", "-WRONGPASS"),
        ("AUTH admin admin", "+OK"),
        ("SET b v", "+OK"),
        ("SET b w", "+OK"),
        ("AUTH default writer", "+OK"),
        ("MSET app-a v b v", "-NOPERM"),
        ("KEYS app-*", "*0"),
        ("HELLO 3 AUTH default wrong", "-WRONGPASS"),
        ("GET app-a", "-NOAUTH"),
    ];
    let (who, lines) = (Some(node.token("")), script.map(|it| it.0).join("\n"));
    let replies = node.redis_replies(&who, &lines).await.unwrap();
    let found = Vec::from_iter(replies.lines().filter_map(|it| it.split(' ').next()));
    assert_eq!(found, script.map(|it| it.1));
}

#[tokio::test]
async fn roles_apply_to_the_stored_keys_of_databases_and_scripts() {
    let (node, mut users) = (Node::start().await, users());
    let tenant = users.users.entry("tenant".parse().unwrap()).or_default();
    tenant.grants.extend([Grant::new(Role::Admin, "redis/1/"), Grant::new(Role::Read, "redis/2/")]);
    tenant.tokens.push(TokenHash::of("tenant"));
    assert!(node.reload("users", &users.to_yaml()));
    let (write, read) =
        ("\"return redis.call('del', KEYS[1])\"", "\"return redis.call('ttl', KEYS[1])\"");
    let script = format!(
        "AUTH tenant => +OK; GET k => -NOPERM; SELECT 1 => +OK; SET k v => +OK; DBSIZE => :1
        EVAL {write} 1 k => :1; FLUSHDB => +OK; FLUSHALL => -NOPERM; SELECT 10 => +OK
        GET k => -NOPERM; DBSIZE => -NOPERM; EVAL_RO {read} 1 k => -NOPERM; SELECT 2 => +OK
        EVAL_RO {read} 1 k => :-2; EVAL_RO {write} 1 k => -ERR; EVAL {write} 1 k => -NOPERM
        EVAL {write} 0 => -ERR; FLUSHDB => -NOPERM; WATCH k => +OK; MULTI => +OK
        SET k v => -NOPERM; EXEC => -EXECABORT; AUTH writer => +OK; GET app-k => -NOPERM"
    );
    let rows = script.split([';', '\n']).map(|it| it.trim().split_once(" => ").unwrap());
    let (lines, expected): (Vec<_>, Vec<_>) = rows.unzip();
    let replies = node.redis_replies(&Some(node.token("")), &lines.join("\n")).await.unwrap();
    assert_eq!(Vec::from_iter(replies.lines().filter_map(|it| it.split(' ').next())), expected);
}
