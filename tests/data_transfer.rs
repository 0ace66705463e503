//! Scans, export, import, backup and restore on real nodes.

mod exact_import;
mod random_rollback;
mod restore;

use crate::common::{Cluster, output_with, until};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::io::{Seek, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

const SIBLINGS: &str = "strategies: {conflict: vector_clock}";

/// One keyspace of each kind. The names are the prefixes, without the colon.
const EVERY_KIND: &str = "keyspaces: [\
    {name: ttl, prefix: 'ttl:', ttl_ms: 86400000}, \
    {name: lease, prefix: 'lease:', linearizable: true, ttl_ms: 86400000}, \
    {name: vc, prefix: 'vc:', conflict: {vector_clock: {max_siblings: 8}}}, \
    {name: newest, prefix: 'newest:', conflict: {vector_clock: {siblings: newest}}}, \
    {name: pn, prefix: 'pn:', conflict: {crdt: {type: pn_counter}}}, \
    {name: g, prefix: 'g:', conflict: {crdt: {type: g_counter}}}, \
    {name: or, prefix: 'or:', conflict: {crdt: {type: or_set}}}, \
    {name: gset, prefix: 'gset:', conflict: {crdt: {type: g_set}}}]";

fn start(nodes: usize, n: usize, more: &str) -> Cluster {
    let replication = format!("replication: {{n: {n}, linearizable: [\"lock:\"]}}");
    let cluster = Cluster::start(nodes, &format!("{replication}\n  {more}"));
    (1..=nodes).for_each(|node| drop(cluster.agreed_id(node)));
    cluster
}

/// The exit code, standard output and standard error.
fn run(cluster: &Cluster, arguments: &[&str], input: &[u8]) -> (i32, String, String) {
    let mut file = tempfile::tempfile().unwrap();
    file.write_all(input).unwrap();
    file.rewind().unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    command.args(arguments).args(["--cluster", &cluster.grpc(1).to_string()]);
    let (output, text) =
        (output_with(&mut command, file), |bytes| String::from_utf8(bytes).unwrap());
    (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
}

fn ok(cluster: &Cluster, arguments: &[&str], input: &str) -> String {
    let (code, printed, said) = run(cluster, arguments, input.as_bytes());
    assert_eq!(code, 0, "{arguments:?}: {said}");
    printed
}

fn numbered(count: usize) -> String {
    (0..count).map(|it| format!("{}\n", json!({"key": format!("k {it}"), "value": "v"}))).collect()
}

/// All keys with their values and versions.
fn contents(cluster: &Cluster) -> Value {
    serde_json::from_str(&ok(cluster, &["scan", "--values", "--json"], "")).unwrap()
}

/// The lines of an export by their keys, with siblings in a fixed order.
fn exported(cluster: &Cluster) -> BTreeMap<String, Value> {
    by_key(&ok(cluster, &["export"], ""))
}

fn by_key(lines: &str) -> BTreeMap<String, Value> {
    let parse = |line: &str| {
        let mut line: Value = serde_json::from_str(line).unwrap();
        if let Some(Value::Array(siblings)) = line.get_mut("siblings") {
            siblings.sort_by_key(Value::to_string);
        }
        (line["key"].as_str().unwrap().to_string(), line)
    };
    lines.lines().map(parse).collect()
}

fn fixture() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/backup-1")
}

#[tokio::test]
async fn http_grpc_and_the_command_line_page_through_the_same_keys() {
    use quorate_wire::{ScanRequest, scans_client::ScansClient};
    let cluster = start(3, 2, "engine: btree");
    ok(&cluster, &["import"], &numbered(40));
    ok(&cluster, &["delete", "k 12"], "");
    let expected = ok(&cluster, &["scan", "--prefix", "k 1"], "");
    assert_eq!(expected.lines().count(), 10);
    let (mut found, mut next) = (String::new(), Some(String::new()));
    for node in (1..=3).cycle() {
        let Some(cursor) = next else { break };
        let path = format!("/v1/kv?prefix=k+%31&limit=3&cursor={cursor}");
        let page = cluster.request(node, "GET", &path, &[], b"").json();
        let items = page["items"].as_array().unwrap();
        found.extend(items.iter().map(|it| format!("{}\n", it["key"].as_str().unwrap())));
        next = page["cursor"].as_str().map(str::to_string);
    }
    assert_eq!(found, expected);
    let mut grpc = ScansClient::connect(format!("http://{}", cluster.grpc(2))).await.unwrap();
    let request = ScanRequest { prefix: "k 1".into(), limit: 4, ..Default::default() };
    let page = grpc.scan(request).await.unwrap().into_inner();
    let first =
        String::from_iter(page.entries.iter().map(|it| format!("{}\n", it.key.escape_ascii())));
    let cursor = quorate_api::token::encode(&page.cursor);
    let rest = ok(&cluster, &["scan", "--prefix", "k 1", "--cursor", &cursor], "");
    assert_eq!(first + &rest, expected);
    for query in ["limit=0", "limit=x", "cursor=AAAA", "detail=all", "r=own", "perfix=k"] {
        let response = cluster.request(1, "GET", &format!("/v1/kv?{query}"), &[], b"");
        assert_eq!(response.status, 400, "{query}");
    }
    let request = ScanRequest { detail: 2, prefix: "k 7".into(), ..Default::default() };
    let record = grpc.scan(request).await.unwrap().into_inner().entries.remove(0).record;
    assert_eq!(cluster.request(1, "PUT", "/v1/kv/copy/record", &[], &record[1..]).status, 400);
    assert_eq!(cluster.request(1, "PUT", "/v1/kv/copy/record", &[], &record).status, 204);
    assert_eq!(ok(&cluster, &["scan", "--prefix", "copy", "--values"], ""), "copy\tv\n");
}

#[test]
fn an_import_can_be_repeated_and_names_a_bad_line() {
    let cluster = start(1, 1, SIBLINGS);
    let lines = [
        r#"{"key":"cart","siblings":[{"value":"eggs"},{"value":"milk"}]}"#,
        r#"{"key":"lock:a","value":"Zoë"}"#,
        r#"{"key_base64":"/wA=","value_base64":"gAo=","content_type":"image/png","flags":7}"#,
    ];
    let text = lines.join("\r\n\r\n");
    let marked = format!("\u{feff}{text}");
    let utf16 = Vec::from_iter(marked.encode_utf16().flat_map(u16::to_le_bytes));
    ok(&cluster, &["put", "cart", "replaced"], "");
    for input in [text.as_bytes(), marked.as_bytes(), &utf16] {
        assert_eq!(run(&cluster, &["import"], input).1, "imported 3 keys\n");
        let exported = ok(&cluster, &["export"], "");
        let mut exported = Vec::from_iter(exported.lines());
        exported.sort_unstable();
        assert_eq!(exported, lines);
    }
    let input = r#"{"key":"t1","value":"expired","expires_at_ms":1}
        {"key":"t2","value":"first"}
        {"key":"t2","value":{"a": 1},"expires_at_ms":4000000000000}
        {"key":"t3" "value":"bad"}
        {"key":"t4","value":"after"}"#;
    let (code, _, said) = run(&cluster, &["import"], input.as_bytes());
    assert!(code == 2 && said.contains("line 4: column 21"), "{said}");
    let only: Value =
        serde_json::from_str(&ok(&cluster, &["export", "--prefix", "t"], "")).unwrap();
    assert_eq!(only["value"], r#"{"a": 1}"#);
    assert_eq!(only["expires_at_ms"], 4_000_000_000_000_u64);
}

#[test]
fn counters_do_not_grow_when_an_import_or_a_restore_is_repeated() {
    let counters = "strategies: {conflict: {crdt: {type: pn_counter}}}";
    let (source, target) = (start(1, 1, counters), start(1, 1, counters));
    let input = "{\"key\":\"a\",\"value\":-7}\n{\"key\":\"b\",\"value\":\"0\"}";
    (0..2).for_each(|_| drop(ok(&source, &["import"], input)));
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path().to_str().unwrap();
    ok(&source, &["backup", folder], "");
    ok(&target, &["restore", folder], "");
    ok(&target, &["increment", "a", "2"], "");
    ok(&target, &["restore", folder], "");
    let found = ok(&target, &["scan", "--values"], "");
    let found = BTreeMap::from_iter(found.lines().filter_map(|line| line.split_once('\t')));
    assert_eq!(found, BTreeMap::from([("a", "-5"), ("b", "0")]));
    let before = contents(&target);
    let (code, _, said) = run(&target, &["restore", fixture().to_str().unwrap()], b"");
    assert!(code == 2 && said.contains("`vector_clock` in the backup"), "{said}");
    assert_eq!(contents(&target), before);
}

#[test]
fn a_backup_of_three_nodes_with_one_killed_is_restored_into_five() {
    let mut source = start(3, 3, SIBLINGS);
    ok(&source, &["import"], &numbered(300));
    source.kill(3);
    let input = r#"{"key":"cart","siblings":[{"value":"a"},{"value":"b"}]}
        {"key":"lock:a","value":"held"}
        {"key":"session","value":"s","expires_at_ms":4000000000000}"#;
    ok(&source, &["import"], input);
    ok(&source, &["delete", "k 7"], "");
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path().to_str().unwrap();
    assert!(ok(&source, &["backup", folder], "").starts_with("backed up 303 keys"));
    assert!(run(&source, &["backup", folder], b"").2.contains("holds a complete backup"));
    let expected = contents(&source);
    assert_eq!(expected["items"].as_array().unwrap().len(), 302);
    drop(source);
    let target = start(5, 3, &format!("{SIBLINGS}\n  engine: hash"));
    assert_eq!(ok(&target, &["restore", folder], ""), "restored 302 keys; 1 unchanged\n");
    assert_eq!(contents(&target), expected);
}

#[test]
fn an_interrupted_backup_is_not_restored_and_resumes() {
    let mut cluster = start(3, 1, "strategies: {partitioning: {vnodes: {per_node: 1}}}");
    ok(&cluster, &["import"], &numbered(200));
    cluster.kill(3);
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path().to_str().unwrap();
    let (code, _, said) = run(&cluster, &["backup", folder, "--retry-s", "0"], b"");
    assert!(code == 1 && said.contains("run it again"), "{said}");
    assert!(run(&cluster, &["restore", folder], b"").2.contains("is incomplete"));
    assert_eq!(run(&cluster, &["backup", folder, "--prefix", "k"], b"").0, 2);
    cluster.restart(3);
    until("the backup resumes", || run(&cluster, &["backup", folder], b"").0 == 0);
    assert_eq!(
        ok(&cluster, &["restore", folder, "--check"], ""),
        "the backup is intact: 200 keys\n"
    );
}

#[test]
fn a_backup_of_format_1_is_restored_and_a_damaged_one_writes_nothing() {
    let (cluster, copy) = (start(1, 1, SIBLINGS), tempfile::tempdir().unwrap());
    for file in fs::read_dir(fixture()).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), copy.path().join(file.file_name())).unwrap();
    }
    let last = copy.path().join("part-000002.zst");
    let mut bytes = fs::read(&last).unwrap();
    bytes[20] ^= 1;
    fs::write(last, bytes).unwrap();
    let (code, _, said) = run(&cluster, &["restore", copy.path().to_str().unwrap()], b"");
    assert!(code == 2 && said.contains("part-000002.zst is damaged"), "{said}");
    assert_eq!(contents(&cluster)["items"], json!([]));
    ok(&cluster, &["restore", fixture().to_str().unwrap()], "");
    let expected = fs::read(fixture().join("expected.json")).unwrap();
    assert_eq!(contents(&cluster), serde_json::from_slice::<Value>(&expected).unwrap());
}

#[test]
fn the_backups_of_the_releases_are_restored() {
    for backup in ["04b50656/backup", "e529008b/backup", "4d58bf61/backup"] {
        let (cluster, backup) = (start(1, 1, SIBLINGS), fixture().with_file_name(backup));
        ok(&cluster, &["restore", backup.to_str().unwrap()], "");
        let expected = fs::read(backup.join("expected.json")).unwrap();
        assert_eq!(contents(&cluster), serde_json::from_slice::<Value>(&expected).unwrap());
    }
}

#[test]
fn json_values_are_imported_and_listed_as_a_get_shows_them() {
    let sets = "keyspaces: [{name: sets, prefix: set, conflict: {crdt: {type: or_set}}}]";
    let cluster = start(1, 1, sets);
    for value in [json!({"b": 1}), json!(7), json!("7"), json!(null)] {
        ok(&cluster, &["import"], &json!({"key": "k", "value": value}).to_string());
        ok(&cluster, &["import"], &ok(&cluster, &["export"], ""));
        let mut got = cluster.request(1, "GET", "/v1/kv/k?json", &[], b"").json();
        assert_eq!(got.get("value"), Some(&value));
        got["key"] = "k".into();
        assert_eq!(cluster.request(1, "GET", "/v1/kv", &[], b"").json()["items"], json!([got]));
    }
    ok(&cluster, &["import"], r#"{"key":"set","value":["b","a"]}"#);
    let set = cluster.request(1, "GET", "/v1/sets/set", &[], b"").json();
    assert_eq!(set["elements"], json!(["a", "b"]));
    let said = run(&cluster, &["import"], br#"{"key":"set","value":"c"}"#).2;
    assert!(said.contains("line 1: the key is a set"), "{said}");
}

#[test]
fn a_refused_backup_blocks_no_other_and_only_its_owner_reads_one() {
    let (cluster, parent) = (start(1, 1, SIBLINGS), tempfile::tempdir().unwrap());
    ok(&cluster, &["import"], &numbered(3));
    let folder = parent.path().join("backup");
    assert_eq!(run(&cluster, &["backup", folder.to_str().unwrap(), "--level", "2"], b"").0, 2);
    let printed = ok(&cluster, &["backup", folder.to_str().unwrap(), "--prefix", "k"], "");
    assert!(printed.starts_with("backed up 3 keys"), "{printed}");
    for name in [".", "backup.json", "part-000001.zst"] {
        assert_eq!(folder.join(name).metadata().unwrap().permissions().mode() & 0o077, 0, "{name}");
    }
}
