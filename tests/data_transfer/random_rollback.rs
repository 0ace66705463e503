//! For random data of every kind and random later changes, a rollback gives the backup's values.

use super::{EVERY_KIND, exported, ok, run, start};
use crate::common::Cluster;
use bytes::Bytes;
use quorate_api::atomic::{Atomic, Expiry, Update};
use quorate_api::{Failure, Level, Operation, Request};
use quorate_client::{CallOptions, Client, Options, Route};
use quorate_strategies::conflict::SetChange;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus as Random;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::process::{Command, Stdio};
use tokio::runtime::Runtime;
use tokio::task::JoinSet;

const KINDS: [&str; 10] = ["lww", "ttl", "lock", "lease", "vc", "newest", "pn", "g", "or", "gset"];
const KEYS_PER_KIND: usize = 20;
const SEEDS: u64 = 2;

type Contents = BTreeMap<String, Value>;

fn any_operation(kind: &str, random: &mut Random) -> Operation {
    let mut elements = || Vec::from_iter((0..2).map(|_| random.random_range(0..6).to_string()));
    let (add, remove) = (elements(), elements());
    let value = Bytes::from(vec![random.random_range(120..130_u8); random.random_range(0..3)]);
    match (kind, random.random_range(0..6)) {
        ("gset", _) => Operation::Set(SetChange::add(add)),
        (_, 0) => Operation::Delete,
        ("or", _) => Operation::Set(SetChange { add, remove }),
        ("pn", _) => Operation::Increment(random.random_range(-2..3)),
        ("g", _) => Operation::Increment(random.random_range(1..1_000)),
        ("lease", 1) => Atomic::new(Update::Expire(Expiry::Never)).into(),
        _ => Operation::Put {
            value,
            content_type: if random.random_bool(0.3) { "text/plain" } else { "" }.into(),
            flags: random.random_range(0..2),
            ttl_ms: random.random_bool(0.4).then(|| random.random_range(86_400_000..90_000_000)),
        },
    }
}

/// Changes each key up to three times. Writes without a context leave siblings.
async fn change_keys(client: &Client, seed: u64, random: &mut Random) {
    let mut writers = JoinSet::new();
    for (kind, number) in KINDS.iter().flat_map(|it| (0..KEYS_PER_KIND).map(move |at| (it, at))) {
        let (client, key) = (client.clone(), Bytes::from(format!("{kind}:{seed}:{number}")));
        let level = (!["lock", "lease"].contains(kind)).then_some(Level::All);
        let count = random.random_range(0..4);
        let operations = Vec::from_iter((0..count).map(|_| any_operation(kind, random)));
        writers.spawn(async move {
            for operation in operations {
                let (key, timeout_ms) = (key.clone(), Some(60_000));
                let request =
                    Request { key, operation, level, context: None, timeout_ms, sloppy: None };
                let reply = client.call(request, Route::Replica).await;
                // A key may be at its limit of siblings.
                assert!(matches!(reply, Ok(_) | Err(Failure::RejectedByResolver(_))), "{reply:?}");
            }
        });
    }
    writers.join_all().await;
}

fn elements(line: Option<&Value>) -> BTreeSet<String> {
    line.map_or_else(BTreeSet::new, |it| {
        serde_json::from_str(it["value"].as_str().unwrap()).unwrap()
    })
}

/// The keys of all records, tombstones included.
fn recorded(cluster: &Cluster) -> BTreeSet<String> {
    let page = cluster.request(1, "GET", "/v1/kv?detail=records&limit=10000", &[], b"").json();
    assert!(page["cursor"].is_null());
    page["items"].as_array().unwrap().iter().map(|it| it["key"].as_str().unwrap().into()).collect()
}

struct Backup {
    folder: tempfile::TempDir,
    keys: BTreeSet<String>,
    contents: Contents,
}

impl Backup {
    fn of(cluster: &Cluster) -> Backup {
        let folder = tempfile::tempdir().unwrap();
        ok(cluster, &["backup", folder.path().to_str().unwrap()], "");
        Backup { folder, keys: recorded(cluster), contents: exported(cluster) }
    }

    fn restore(&self, cluster: &Cluster, flags: &[&str]) -> (i32, Value) {
        let command = ["restore", self.folder.path().to_str().unwrap(), "--json"];
        let (code, printed, said) = run(cluster, &[&command, flags].concat(), b"");
        (code, serde_json::from_str(&printed).unwrap_or_else(|_| panic!("{said}")))
    }

    /// Rolls back, and checks each key against its contents `before` any rollback.
    fn roll_back(&self, cluster: &Cluster, before: &Contents) -> Value {
        let (code, report) = self.restore(cluster, &["--overwrite"]);
        let (after, mut impossible) = (exported(cluster), BTreeSet::new());
        for key in self.keys.iter().chain(before.keys()).chain(after.keys()) {
            let wanted = if self.keys.contains(key) { &self.contents } else { before }.get(key);
            if key.starts_with("gset:") && elements(before.get(key)) != elements(wanted) {
                assert_eq!(after.get(key), before.get(key));
                impossible.insert(key.as_str());
            } else {
                assert_eq!(after.get(key), wanted, "{key} was {:?}", before.get(key));
            }
        }
        let named =
            report["named"].as_array().unwrap().iter().map(|it| it["key"].as_str().unwrap());
        assert_eq!(BTreeSet::from_iter(named), impossible);
        assert!(code == 1 && !impossible.is_empty(), "{report}");
        report
    }

    /// Kills a rollback as soon as a write of it is visible.
    fn interrupt(&self, cluster: &Cluster, runtime: &Runtime, client: &Client) {
        let (_, dry) = self.restore(cluster, &["--overwrite", "--dry-run"]);
        let first = dry["named"].as_array().unwrap().iter().find(|it| it["outcome"] == "written");
        let key = Bytes::from(first.unwrap()["key"].as_str().unwrap().to_string());
        let options = CallOptions { timeout_ms: Some(60_000), ..CallOptions::default() };
        let read = || runtime.block_on(client.get(key.clone(), &options)).unwrap();
        let (before, mut command) = (read(), Command::new(env!("CARGO_BIN_EXE_quorate")));
        command.arg("restore").arg(self.folder.path()).stdout(Stdio::null()).stderr(Stdio::null());
        command.args(["--overwrite", "--cluster", &cluster.grpc(2).to_string()]);
        let mut child = command.spawn().unwrap();
        while child.try_wait().unwrap().is_none() && read() == before {}
        child.kill().unwrap();
        child.wait().unwrap();
    }
}

fn counts(report: &Value) -> [&Value; 6] {
    ["written", "deleted", "unchanged", "superseded", "merged", "impossible"].map(|it| &report[it])
}

#[test]
fn every_key_equals_the_backup_or_is_named_also_after_a_kill() {
    let (cluster, runtime) = (start(3, 3, EVERY_KIND), Runtime::new().unwrap());
    let client = runtime.block_on(Client::connect(&[cluster.grpc(1)], Options::default())).unwrap();
    for seed in 0..SEEDS {
        let mut random = Random::seed_from_u64(seed);
        let mut change = || runtime.block_on(change_keys(&client, seed, &mut random));
        change();
        let backup = Backup::of(&cluster);
        change();
        let before = exported(&cluster);
        let differing = backup.keys.iter().filter(|it| before.get(*it) != backup.contents.get(*it));
        let (differing, dry) = (differing.count(), backup.restore(&cluster, &["--dry-run"]));
        let (code, merged) = backup.restore(&cluster, &[]);
        assert_eq!((code, counts(&merged)), (dry.0, counts(&dry.1)));
        assert!(merged["written"] == 0 && merged["superseded"] == differing, "{merged}");
        let (_, dry) = backup.restore(&cluster, &["--overwrite", "--dry-run"]);
        assert_eq!(exported(&cluster), before, "a merge undoes nothing, nor does a dry run");

        let report = backup.roll_back(&cluster, &before);
        assert_eq!(counts(&report), counts(&dry));
        assert_eq!(report["unchanged"], backup.keys.len() - differing);
        assert_eq!(backup.restore(&cluster, &["--overwrite"]).1["written"], 0);

        change();
        let before = exported(&cluster);
        backup.interrupt(&cluster, &runtime, &client);
        backup.roll_back(&cluster, &before);
    }
}
