//! What a restore selects, counts and refuses, and its care for fencing tokens.

use super::{exported, ok, run, start};
use crate::common::{Cluster, until};
use serde_json::{Value, json};

fn backup(cluster: &Cluster) -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    ok(cluster, &["backup", folder.path().to_str().unwrap()], "");
    folder
}

fn restore(cluster: &Cluster, folder: &tempfile::TempDir, flags: &str) -> (i32, String, String) {
    let command = ["restore", folder.path().to_str().unwrap()].into_iter();
    run(cluster, &Vec::from_iter(command.chain(flags.split_whitespace())), b"")
}

fn put_all(cluster: &Cluster, pairs: &[(&str, &str)]) {
    let lines =
        pairs.iter().map(|(key, value)| format!("{}\n", json!({"key": key, "value": value})));
    ok(cluster, &["import"], &String::from_iter(lines));
}

fn values(cluster: &Cluster) -> Value {
    Value::from_iter(exported(cluster).into_iter().map(|(key, line)| (key, line["value"].clone())))
}

#[test]
fn a_restore_counts_what_it_did_and_a_rollback_changes_only_selected_keys() {
    let counters = "keyspaces: [{name: n, prefix: 'n:', conflict: {crdt: {type: pn_counter}}}]";
    let (source, target) = (start(1, 1, counters), start(1, 1, counters));
    let old =
        ["a:same", "a:later", "a:gone", "b", "bb", "lock:new", "lock:gone"].map(|it| (it, "old"));
    put_all(&source, &[&old[..], &[("n:1", "5")]].concat());
    let folder = backup(&source);
    put_all(&target, &[("a:same", "old"), ("a:later", "new"), ("b", "new"), ("bb", "new")]);
    put_all(&target, &[("a:extra", "new"), ("n:1", "2")]);
    for key in ["a:gone", "lock:gone"] {
        ok(&target, &["delete", key], "");
    }
    let counts = "1 keys; 1 unchanged, 5 superseded, 1 merged\n";
    let (before, (_, listed, _)) = (values(&target), restore(&target, &folder, "--dry-run"));
    assert!(listed.ends_with(&format!("would restore {counts}")), "{listed}");
    assert!(listed.contains("superseded\tlock:gone\n") && listed.contains("written\tlock:new\n"));
    assert_eq!(values(&target), before);
    let (code, printed, said) = restore(&target, &folder, "");
    assert_eq!((code, printed), (0, format!("restored {counts}")));
    assert!(said.contains("`--overwrite`") && said.contains("merged\tn:1\n"), "{said}");

    let (code, printed, said) =
        restore(&target, &folder, "--overwrite --prefix a: --key b --key n:1");
    assert_eq!((code, &*printed, &*said), (0, "restored 4 keys; 1 unchanged, 3 skipped\n", ""));
    let expected = json!({"a:extra": "new", "a:gone": "old", "a:later": "old", "a:same": "old",
        "b": "old", "bb": "new", "lock:new": "old", "n:1": "5"});
    assert_eq!(values(&target), expected);
    let report: Value = serde_json::from_str(&restore(&target, &folder, "--json").1).unwrap();
    assert_eq!([&report["keys"], &report["unchanged"], &report["superseded"]], [8, 6, 2]);
}

#[test]
fn a_folded_counter_erases_no_increment() {
    let counters = "keyspaces: [{name: n, prefix: 'n:', conflict: {crdt: {type: pn_counter}}}]";
    let quick = "timing: {tombstone_grace_ms: 1000, max_clock_drift_ms: 100, \
                 read_timeout_ms: 1000, write_timeout_ms: 1000}";
    let target = start(1, 1, counters);
    let mut source = start(1, 1, &format!("{counters}\n  {quick}"));
    put_all(&target, &[("n:1", "1000")]);
    put_all(&source, &[("n:1", "1")]);
    let early = backup(&source);
    // The thirteenth row is one too many.
    for total in 2..=13 {
        source.restart(1);
        put_all(&source, &[("n:1", &total.to_string())]);
    }
    let token = || source.request(1, "GET", "/v1/kv/n:1", &[], b"").header("etag").map(str::len);
    until("the counter is folded", || token().is_some_and(|length| length < 500));
    let (ours, theirs) = (backup(&source), backup(&target));
    // The source cannot show that it has not lost the early row before it folded the others.
    let cases = [(&target, &ours, "1000"), (&source, &theirs, "13"), (&source, &early, "13")];
    for (cluster, folder, total) in cases {
        let (code, _, said) = restore(cluster, folder, "");
        assert!(code == 1 && said.contains("has folded its old increments"), "{said}");
        assert_eq!(values(cluster), json!({ "n:1": total }));
    }
    assert_eq!(restore(&target, &ours, "--overwrite").0, 0);
    assert_eq!(values(&target), json!({"n:1": "13"}));
}

#[test]
fn a_refused_restore_has_created_and_written_nothing() {
    let source = start(
        2,
        2,
        "keyspaces: [{name: a, prefix: 'a:'}, {name: t, prefix: 't:'}, \
        {name: w, prefix: 'w:', w: 2}]",
    );
    let (long, large) = (format!("long{}", "x".repeat(40)), "x".repeat(200));
    put_all(&source, &[("a:1", "v"), ("t:1", "v"), ("w:1", "v"), (&long, "v"), ("lock:1", &large)]);
    let folder = backup(&source);
    let target = start(1, 1, "limits: {key_bytes: 32, value_bytes: 100}");
    put_all(&target, &[("t:early", "v")]);
    let state = || (values(&target), ok(&target, &["keyspace", "list"], ""));
    let before = state();
    for (flags, cause) in [
        ("--prefix long", "`cluster.limits.key_bytes`"),
        ("--prefix lock: --overwrite", "`cluster.limits.value_bytes`"),
        ("--prefix t:", "such as `t:early`"),
        ("--prefix w:", "cannot create the keyspace `w`: `w` is"),
        ("--key a:2", "no key that matches `--key a:2`"),
        ("--level 2", "invalid request"),
        ("--bump a:=5", "are not linearizable"),
    ] {
        let (code, _, said) = restore(&target, &folder, &format!("--prefix a: {flags}"));
        assert!(
            code == 2 && said.contains("nothing was restored") && said.contains(cause),
            "{said}"
        );
        assert_eq!(state(), before, "{flags}");
    }
    let said = restore(&target, &folder, "--prefix a: --dry-run").2;
    assert_eq!((&*said, state()), ("would create the keyspace `a`\n", before));
    assert_eq!(restore(&target, &folder, "--prefix a:").1, "restored 1 keys; 4 skipped\n");
}

#[test]
fn a_restore_warns_of_fencing_tokens_and_raises_only_counters() {
    let (source, target) = (start(1, 1, ""), start(1, 1, ""));
    put_all(
        &source,
        &[("lock:t:1", "5"), ("lock:t:holder", "me"), ("lock:other", "5"), ("k", "5")],
    );
    let folder = backup(&source);
    assert_eq!(restore(&target, &folder, "--key k").2, "");
    let said = restore(&target, &folder, "--dry-run --bump lock:t:=7").2;
    assert!(said.contains("fencing tokens under `lock:` can repeat"), "{said}");
    assert_eq!(values(&target), json!({"k": "5"}));
    let (code, _, said) = restore(&target, &folder, "--bump lock:t:=1000 --bump lock:none=1");
    assert!(code == 0 && said.contains("no counter under `lock:none`"), "{said}");
    let expected = json!({"k": "5", "lock:other": "5", "lock:t:1": "1005", "lock:t:holder": "me"});
    assert_eq!(values(&target), expected);
    let (code, _, said) = restore(&target, &folder, &format!("--bump lock:t:={}", i64::MAX));
    assert!(code == 2 && said.contains("`lock:t:1` would overflow"), "{said}");
}

#[test]
fn a_second_rollback_repeats_no_token() {
    let cluster = start(1, 1, "");
    put_all(&cluster, &[("lock:token", "41")]);
    let folder = backup(&cluster);
    for expected in ["1042", "2043"] {
        assert_eq!(restore(&cluster, &folder, "--overwrite --bump lock:token=1000").0, 0);
        ok(&cluster, &["increment", "lock:token", "1"], "");
        assert_eq!(values(&cluster), json!({ "lock:token": expected }));
    }
}

#[test]
fn a_backup_is_not_resumed_over_a_keyspace_that_has_changed_its_strategy() {
    let mut cluster = start(3, 1, "keyspaces: [{name: hits, prefix: 'hits:'}]");
    let keys = Vec::from_iter((0..2_000).map(|it| format!("hits:{it}")));
    put_all(&cluster, &Vec::from_iter(keys.iter().map(|key| (&key[..], "1"))));
    cluster.kill(3);
    let folder = tempfile::tempdir().unwrap();
    let backup = ["backup", folder.path().to_str().unwrap(), "--retry-s", "1"];
    assert_eq!(run(&cluster, &backup, b"").0, 1);
    cluster.restart(3);
    ok(&cluster, &["keyspace", "drop", "hits", "--delete-data"], "");
    ok(&cluster, &["keyspace", "create", "hits", "--conflict", "pn_counter"], "");
    let (code, _, said) = run(&cluster, &backup, b"");
    assert!(code == 2 && said.contains("was `lww` when it was saved"), "{said}");
}

#[test]
fn writes_at_an_earlier_level_count_for_warnings_and_backups() {
    let cluster = start(3, 3, "keyspaces: [{name: fast, prefix: 'fast:', w: one}]");
    let said = run(&cluster, &["keyspace", "alter", "fast", "-w", "quorum"], b"").2;
    assert!(said.contains("writes at the earlier `w`"), "{said}");
    let folder = tempfile::tempdir().unwrap();
    let report = ok(&cluster, &["backup", folder.path().to_str().unwrap(), "--json"], "");
    assert_eq!(serde_json::from_str::<Value>(&report).unwrap()["level"], "all");
}
