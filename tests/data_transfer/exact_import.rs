//! An import takes whatever an export writes, also where ordinary writes cannot.

use super::{EVERY_KIND, by_key, exported, ok, run, start};
use crate::common::{Cluster, output, until};
use quorate_strategies::conflict::SET_CONTENT_TYPE;
use serde_json::{Value, json};
use std::process::Command;

const LATE_MS: u64 = 4_000_000_000_000;

fn lines(all: &[Value]) -> String {
    all.iter().map(|line| format!("{line}\n")).collect()
}

#[test]
fn expiry_large_sets_many_siblings_and_any_counter_come_through_unchanged() {
    let cluster = start(1, 1, &format!("{EVERY_KIND}\n  limits: {{value_bytes: 1000}}"));
    let set = |range: std::ops::Range<u32>| {
        json!(Vec::from_iter(range.map(|it| format!("{it:05}")))).to_string()
    };
    let siblings = Vec::from_iter((0..10).map(|it| json!({"value": it.to_string()})));
    let two = json!([{"value": "a", "expires_at_ms": LATE_MS}, {"value": "b"}]);
    let mut all = vec![
        json!({"key": "or:", "value": set(0..300), "content_type": SET_CONTENT_TYPE}),
        json!({"key": "gset:", "value": set(0..300), "content_type": SET_CONTENT_TYPE}),
        json!({"key": "vc:many", "siblings": siblings}),
        json!({"key": "vc:two", "siblings": two}),
        json!({"key": "g:", "value": "5"}),
        json!({"key": "pn:", "value": (3 * i128::from(i64::MIN)).to_string()}),
    ];
    for kind in ["lww", "ttl", "lock", "lease", "vc", "newest"] {
        all.extend([
            json!({"key": format!("{kind}:1"), "value": "v"}),
            json!({"key": format!("{kind}:2"), "value": "v", "flags": 7}),
            json!({"key": format!("{kind}:3"), "value": "v", "expires_at_ms": LATE_MS}),
            json!({"key": format!("{kind}:4"), "value": "v", "flags": 7, "expires_at_ms": LATE_MS}),
        ]);
    }
    for _ in 0..2 {
        ok(&cluster, &["import"], &lines(&all));
        assert_eq!(exported(&cluster), by_key(&lines(&all)));
        ok(&cluster, &["increment", "g:", "10"], "");
    }
    ok(&cluster, &["import"], &lines(&[json!({"key": "or:", "value": set(200..500)})]));
    let plain = ["ttl:1", "lease:1"].map(|key| json!({"key": key, "value": "v"}));
    ok(&cluster, &["import", "--default-ttl"], &lines(&plain));
    let found = exported(&cluster);
    assert_eq!(found["or:"]["value"], set(0..500));
    assert!(["ttl:1", "lease:1"].iter().all(|key| found[*key]["expires_at_ms"].is_u64()));
    for (line, code, cause) in [
        (json!({"key": "g:", "value": -1}), 1, "a g_counter only grows"),
        (
            json!({"key": "k", "value": "v".repeat(1_001), "expires_at_ms": LATE_MS}),
            2,
            "1001 bytes",
        ),
        (json!({"key": "or:", "value": ["a"], "expires_at_ms": LATE_MS}), 2, "no `expires_at_ms`"),
    ] {
        let (exit, _, said) = run(&cluster, &["import"], line.to_string().as_bytes());
        assert!(exit == code && said.contains("line 1") && said.contains(cause), "{exit}: {said}");
    }
    assert_eq!(exported(&cluster), found);
}

#[test]
fn a_user_who_is_no_admin_imports_with_a_warning_about_expiry() {
    let tls = "{ca: certs/ca.crt, certificate: 'certs/n{id}.crt', key: 'certs/n{id}.key'}";
    let settings = "replication: {n: 1, linearizable: [app/l]}, users: certs/users.yaml, \
        keyspaces: [{name: ttl, prefix: app/t, ttl_ms: 86400000}]";
    let mut cluster = Cluster::prepare(1, &format!("{{{settings}, tls: {tls}}}"));
    let (folder, seed) = (cluster.config_path(1).with_file_name(""), cluster.grpc(1));
    let run = |line: &str| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
        let done = output(command.current_dir(&folder).args(line.split_whitespace()));
        let [printed, said] = [done.stdout, done.stderr].map(|it| String::from_utf8(it).unwrap());
        (done.status.success(), printed, said)
    };
    run("certs certs --nodes 1");
    std::fs::write(folder.join("token"), run("users add certs/users.yaml app --write app/").1)
        .unwrap();
    cluster.restart(1);
    let app = |line: &str| {
        run(&format!("{line} --cluster {seed} --tls-ca certs/ca.crt --token-file token"))
    };
    until("it takes a write", || app("put app/1 v").0);
    let all = ["app/1", "app/2", "app/l"]
        .map(|key| json!({"key": key, "value": "w", "expires_at_ms": LATE_MS}));
    // A put may hit a time of expiry exactly, but it can never avoid a default TTL.
    let endless = json!({"key": "app/t", "value": "w"});
    std::fs::write(folder.join("input"), lines(&all) + &lines(&[endless])).unwrap();
    let (succeeded, _, said) = app("import input");
    assert!(succeeded && said.matches("lacks the role admin").count() == 1, "{said}");
    let found = by_key(&app("export --prefix app/").1);
    assert_eq!(found["app/l"], all[2]);
    assert!(found["app/1"]["value"] == "w" && found["app/2"]["expires_at_ms"].is_u64());
    assert!(found["app/t"]["expires_at_ms"].as_u64() > Some(LATE_MS));

    assert!(app("backup saved --prefix app/").0 && app("put app/l x").0);
    let (succeeded, _, said) = app("restore saved --overwrite --key app/l");
    assert!(!succeeded && said.contains("nothing was restored: the user lacks the role"), "{said}");
}
