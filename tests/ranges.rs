//! `partitioning: ranges` on real nodes.

use crate::common::{Cluster, until};
use quorate_wire::bounded_scans_client::BoundedScansClient;
use quorate_wire::{BoundedScanRequest, ScanRequest};
use rand::{RngExt, SeedableRng};
use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

fn ok(cluster: &Cluster, line: &str) -> String {
    let said = cluster.cli(line);
    assert_eq!(said.code, 0, "{line}: {said:?}");
    said.out
}

fn write_lines(cluster: &Cluster, name: &str, keys: &BTreeSet<String>) {
    let line = |key: &String| format!("{}\r\n", serde_json::json!({"key": key, "value": "v"}));
    let path = cluster.config_path(1).with_file_name(name);
    fs::write(path, String::from_iter(keys.iter().map(line))).unwrap();
}

/// Three founders whose splits come from these keys, which they hold. n4 has addresses only.
fn start(keys: &BTreeSet<String>) -> Cluster {
    let mut cluster = Cluster::prepare(4, "limits: {stream_kib_per_s: 64}");
    write_lines(&cluster, "keys.jsonl", keys);
    let splits = ok(&cluster, "cluster splits keys.jsonl --ranges 40");
    let splits = String::from_iter(splits.lines().map(|it| format!("    {it}\n")));
    for node in 1..=3 {
        let text = fs::read_to_string(cluster.config_path(node)).unwrap();
        let text =
            String::from_iter(text.split_inclusive('\n').filter(|it| !it.contains("{id: 4")));
        fs::write(cluster.config_path(node), format!("{text}  strategies:\n{splits}")).unwrap();
        cluster.spawn(node);
    }
    (1..=3).for_each(|node| cluster.wait_ready(node));
    (1..=3).for_each(|node| drop(cluster.agreed_id(node)));
    ok(&cluster, "import keys.jsonl");
    cluster
}

#[tokio::test]
async fn every_api_scans_between_two_keys_in_their_order_also_during_a_join() {
    let mut random = rand_xoshiro::Xoshiro256PlusPlus::seed_from_u64(1);
    let mut draw = |most| {
        let kind = ["it's:", "order:", "user:", "ü:"][random.random_range(0..4)];
        format!("{kind}{}", random.random_range(0..most))
    };
    let keys = BTreeSet::from_iter((0..5_000).map(|_| draw(100_000)));
    let mut cluster = start(&keys);
    assert!(ok(&cluster, "status").contains("splits: (39 keys)"));

    fs::remove_file(cluster.config_path(4)).unwrap();
    let mut join = Command::new(env!("CARGO_BIN_EXE_quorate"));
    join.args(["cluster", "join", "n4", "--like", "n1.yaml"]);
    join.args([format!("--grpc={}", cluster.grpc(4)), format!("--http={}", cluster.http(4))]);
    join.current_dir(cluster.config_path(1).with_file_name(""));
    let log = fs::File::create(cluster.log_path(4)).unwrap();
    cluster.adopt(4, join.stderr(log).spawn().unwrap());
    let mut during = 0;
    until("the join has ended", || {
        let mut bounds = [draw(1_000), draw(1_000)];
        bounds.sort();
        let [start, end] = bounds;
        let found = ok(&cluster, &format!("scan --start {start} --end {end} --limit 300"));
        assert_eq!(Vec::from_iter(found.lines()), Vec::from_iter(keys.range(start..end).take(300)));
        let epoch = cluster.request(1, "GET", "/v1/status", &[], b"").json()["epoch"].clone();
        during += u32::from(epoch == 2);
        epoch == 3
    });
    assert!(during > 0);
    assert_eq!(Vec::from_iter(ok(&cluster, "scan").lines()), Vec::from_iter(&keys));

    let expected = Vec::from_iter(keys.range("order:99".to_string().."user:101".into()));
    let page = cluster.request(4, "GET", "/v1/kv?start=order:99&end=user:101", &[], b"").json();
    let listed = page["items"].as_array().unwrap().iter().map(|it| it["key"].as_str().unwrap());
    assert_eq!(Vec::from_iter(listed), expected);
    let address = format!("http://{}", cluster.grpc(2));
    let (scan, start, end) = (Some(ScanRequest::default()), "order:99".into(), "user:101".into());
    let mut grpc = BoundedScansClient::connect(address).await.unwrap();
    let page = grpc.scan(BoundedScanRequest { scan, start, end }).await.unwrap().into_inner();
    assert_eq!(Vec::from_iter(page.entries.iter().map(|it| &it.key)), expected);
    assert_eq!(cluster.request(1, "GET", "/v1/kv?start=b&end=a", &[], b"").status, 400);
}

#[test]
fn replicas_converge_when_all_keys_share_a_long_prefix() {
    let strategies = "strategies: {partitioning: ranges, handoff: none}";
    let mut cluster = Cluster::start(3, strategies);
    (1..=3).for_each(|node| drop(cluster.agreed_id(node)));
    let key = |it: u32| format!("tenant/0042/orders/2027/{it:06}");
    let (missed, early): (BTreeSet<_>, _) = (0..20_000).map(key).partition(|it| it.ends_with("77"));
    write_lines(&cluster, "early.jsonl", &early);
    write_lines(&cluster, "missed.jsonl", &missed);
    ok(&cluster, "import early.jsonl --level all");
    cluster.kill(3);
    until("n3 is down", || ok(&cluster, "status").contains("down"));
    ok(&cluster, "import missed.jsonl");
    cluster.restart(3);
    cluster.wait_complete(1);
    ok(&cluster, "cluster repair");
    for key in missed {
        let path = format!("/v1/kv/{}?r=own", key.replace('/', "%2F"));
        assert_eq!(cluster.request(3, "GET", &path, &[], b"").status, 200, "{key}");
    }
}

#[test]
fn a_node_file_with_wrong_or_no_splits_says_so() {
    let check = |partitioning: &str| {
        let cluster = Cluster::prepare(3, &format!("strategies: {{partitioning: {partitioning}}}"));
        cluster.cli("serve --check --config n1.yaml")
    };
    let unsorted = check("{ranges: {splits: [a, c, b]}}");
    assert!(unsorted.code == 2 && unsorted.error.contains("`splits[2]` is `b`"), "{unsorted:?}");
    let none = check("ranges");
    assert!(none.code == 0 && none.error.contains("quorate cluster splits"), "{none:?}");
}

#[test]
fn a_user_sees_only_the_splits_that_it_may_read() {
    let tls = "{ca: certs/ca.crt, certificate: certs/n1.crt, key: certs/n1.key}";
    let ranges = "{partitioning: {ranges: {splits: ['cart:m', 'patient:ada']}}}";
    let settings = "replication: {n: 1}, users: certs/users.yaml";
    let mut cluster =
        Cluster::prepare(1, &format!("{{{settings}, tls: {tls}, strategies: {ranges}}}"));
    ok(&cluster, "certs certs --nodes 1");
    let token = ok(&cluster, "users add certs/users.yaml shop --write cart:");
    fs::write(cluster.config_path(1).with_file_name("certs/shop.token"), token).unwrap();
    cluster.restart(1);
    let of = |user| format!("--tls-ca certs/ca.crt --token-file certs/{user}.token");
    for command in ["status --json", "cluster settings --json"] {
        let said = |user| cluster.cli(&format!("{command} {}", of(user))).out;
        until(command, || said("admin").contains("patient:ada"));
        let shown = said("shop");
        assert!(shown.contains("cart:m") && !shown.contains("patient"), "{shown}");
    }
    ok(&cluster, &format!("put cart:z v {}", of("shop")));
    assert_eq!(ok(&cluster, &format!("scan --prefix cart: {}", of("shop"))), "cart:z\n");
}

#[test]
fn a_changed_split_is_named() {
    let ranges = "{partitioning: {ranges: {splits: [a, b, c]}}}";
    let mut cluster =
        Cluster::start(1, &format!("{{replication: {{n: 1}}, strategies: {ranges}}}"));
    cluster.agreed_id(1);
    cluster.signal(1, rustix::process::Signal::TERM);
    cluster.wait_exit(1);
    let file = fs::read_to_string(cluster.config_path(1)).unwrap();
    fs::write(cluster.config_path(1), file.replace("[a, b, c]", "[a, c]")).unwrap();
    cluster.spawn(1);
    cluster.wait_exit(1);
    let log = cluster.log(1);
    assert!(log.contains(r#"ranges.splits[1]` was "b" and is "c""#), "{log}");
}
