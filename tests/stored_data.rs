//! Data that earlier releases wrote opens whole. `fixtures/make_data.py` describes the fixtures.

use crate::common::{Cluster, assert_nodes_run, output, until};
use quorate_config::NodeConfig;
use quorate_engine::Write;
use rustix::process::Signal;
use serde_json::{Value, json};
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::Command;

const FIRST: &str = "bdc3949";
const SECOND: &str = "07a06158";
const THIRD: &str = "04b50656";
const FOURTH: &str = "e529008b";
const FIFTH: &str = "4d58bf61";
const JSON: (&str, &str) = ("content-type", "application/json");

struct Fixture {
    cluster: Cluster,
    root: PathBuf,
    about: Value,
}

impl Fixture {
    /// Unpacks the data folders, and gives their nodes free addresses.
    fn new(release: &str, name: &str, nodes: usize) -> Fixture {
        let cluster = Cluster::prepare(nodes, "{}");
        let root = cluster.data_path(1).parent().unwrap().to_path_buf();
        let file = File::open(format!("tests/fixtures/{release}/data/{name}.tar.gz")).unwrap();
        tar::Archive::new(flate2::read::GzDecoder::new(file)).unpack(&root).unwrap();
        let about = fs::read(root.join("fixture.json")).unwrap();
        let fixture = Fixture { cluster, root, about: serde_json::from_slice(&about).unwrap() };
        fixture.configure();
        fixture
    }

    fn nodes(&self) -> std::ops::RangeInclusive<usize> {
        1..=self.about["members"].as_array().unwrap().len()
    }

    fn configure(&self) {
        let mut members = self.about["members"].clone();
        for node in self.nodes() {
            members[node - 1]["grpc"] = json!(self.cluster.grpc(node));
            members[node - 1]["http"] = json!(self.cluster.http(node));
        }
        for node in self.nodes() {
            let config = json!({
                "id": node,
                "data": self.cluster.data_path(node),
                "members": members,
                "moved_from": self.about["members"][0]["grpc"],
                "cluster": self.about["cluster"],
            });
            fs::write(self.cluster.config_path(node), config.to_string()).unwrap();
        }
    }

    fn stop(&mut self) {
        for node in self.nodes() {
            self.cluster.signal(node, Signal::TERM);
            assert!(self.cluster.wait_exit(node).success());
        }
    }

    fn run(&self, line: &str) -> String {
        let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
        command.env("QUORATE_CLUSTER", self.cluster.grpc(1).to_string());
        let output = output(command.args(line.split(' ')).current_dir(&self.root));
        assert!(output.status.success(), "{line}: {output:?}");
        String::from_utf8(output.stdout).unwrap()
    }

    /// The first column of `engine dump`.
    fn dump(&self, arguments: &str) -> Vec<String> {
        let printed = self.run(&format!("engine dump {arguments}"));
        printed.lines().map(|line| line.split('\t').next().unwrap().to_string()).collect()
    }

    /// How many records of keys with this text the stopped nodes hold together.
    fn copies(&self, text: &str) -> usize {
        let keys = self.nodes().flat_map(|node| self.dump(&format!("n{node} --keys client")));
        keys.filter(|key| key.contains(text)).count()
    }

    fn get(&self, key: &str) -> Value {
        let reply = self.cluster.request(1, "GET", &format!("/v1/kv/{key}?json"), &[], b"");
        json!({"status": reply.status, "body": reply.json()})
    }

    /// Every key reads as it did under the release.
    fn check(&self, answers: &str) {
        let answers = self.about[answers].as_object().unwrap();
        assert!(answers.len() >= 10);
        for (key, expected) in answers {
            let (found, settings) = (self.get(key), &self.about["cluster"]);
            assert_eq!(values(&found), values(expected), "{key} with {settings}: {found}");
        }
    }

    /// A write with the context of a read replaces all old versions.
    fn replace(&self, key: &str) {
        let read = self.get(key);
        let path = format!("/v1/kv/{key}?version={}", read["body"]["version"].as_str().unwrap());
        let reply = self.cluster.request(1, "PUT", &path, &[JSON], br#"{"value":"new"}"#);
        assert_eq!(reply.status, 200, "{}", reply.text());
        assert_eq!(self.get(key)["body"]["value"], "new");
    }

    fn metric(&self, node: usize, name: &str) -> u64 {
        let text = self.cluster.request(node, "GET", "/metrics", &[], b"").text();
        text.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok()).unwrap()
    }

    /// Does to the identities what a start of the first release does.
    fn start_first_release(&self) {
        for node in self.nodes() {
            let path = self.cluster.data_path(node).join("identity.json");
            let old: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
            let incarnation = old["incarnation"].as_u64().unwrap() + 1;
            let new = json!({"id": node, "incarnation": incarnation, "actor": 7});
            fs::remove_file(&path).and_then(|()| fs::write(&path, new.to_string())).unwrap();
        }
    }
}

/// The status, and all values with their metadata. Version tokens are opaque.
fn values(answer: &Value) -> Value {
    let body = &answer["body"];
    let all = body["siblings"].as_array().cloned().unwrap_or_else(|| vec![body.clone()]);
    let fields = ["value", "value_base64", "content_type", "expires_at_ms"];
    json!([answer["status"], Vec::from_iter(all.iter().map(|it| fields.map(|name| &it[name])))])
}

fn every_engine_and_resolver_opens(release: &str) {
    for engine in ["lsm", "btree", "hash"] {
        for resolver in ["lww", "vector_clock", "pn_counter", "g_counter", "lww_register"] {
            let mut it = Fixture::new(release, &format!("{engine}-{resolver}"), 1);
            it.cluster.start_all();
            it.check("answers");
            if resolver.ends_with("counter") {
                let path = "/v1/kv/recreated/increment";
                it.cluster.request(1, "POST", path, &[JSON], br#"{"by":2}"#);
                assert_eq!(it.get("recreated")["body"]["value"], "7");
            } else {
                assert_eq!(it.get("siblings")["status"] == 300, resolver == "vector_clock");
                it.replace("siblings");
            }
            assert_eq!(it.cluster.log(1).contains("migration finished"), release == FIRST);
            assert!(release != FIFTH || !it.cluster.log(1).contains("saved Merkle summary"));
        }
    }
}

#[test]
fn folders_of_format_1_open() {
    every_engine_and_resolver_opens(FIRST);
}

#[test]
fn folders_of_format_3_open() {
    every_engine_and_resolver_opens(SECOND);
}

#[test]
fn folders_of_format_4_open() {
    every_engine_and_resolver_opens(THIRD);
}

#[test]
fn folders_with_a_saved_summary_open() {
    every_engine_and_resolver_opens(FOURTH);
}

#[test]
fn folders_with_a_journal_of_format_1_open() {
    every_engine_and_resolver_opens(FIFTH);
}

#[test]
fn a_cluster_of_format_1_serves_every_key_with_a_node_down() {
    let mut it = Fixture::new(FIRST, "cluster-plain", 4);
    (1..=3).for_each(|node| it.cluster.spawn(node));
    (1..=3).for_each(|node| it.cluster.wait_ready(node));
    it.check("answers");
    it.replace("siblings");
    // The old siblings of a node that is migrated later do not come back.
    it.cluster.restart(4);
    it.cluster.wait_complete(1);
    let reply = it.cluster.request(1, "GET", "/v1/kv/siblings?r=all", &[], b"");
    assert_eq!(reply.json()["value"], "new");
}

#[test]
fn replicas_of_format_1_move_to_every_data_centre() {
    for partitioner in ["vnodes", "hash_slots"] {
        let mut it = Fixture::new(FIRST, &format!("cluster-centres-{partitioner}"), 5);
        let users = |it: &Fixture, node| it.dump(&format!("{node} --from user: --to user;")).len();
        assert!(users(&it, "n4") < 50 && users(&it, "n5") < 50);
        it.cluster.start_all();
        it.check("answers");
        until("the ranges have moved", || {
            let status = it.cluster.request(1, "GET", "/v1/status", &[], b"").json();
            status["members"][4]["data_center"] == "c"
        });
        it.run("cluster wait --timeout-ms 60000");
        it.check("answers");
        it.stop();
        assert_eq!((users(&it, "n4"), users(&it, "n5"), it.copies("user:")), (50, 50, 150));
    }
}

#[test]
fn changed_members_locks_and_hints_of_format_3_survive() {
    changed_members_locks_and_hints_survive(SECOND);
}

#[test]
fn changed_members_locks_and_hints_of_format_4_survive() {
    [THIRD, FOURTH, FIFTH].into_iter().for_each(changed_members_locks_and_hints_survive);
}

fn changed_members_locks_and_hints_survive(release: &str) {
    let mut it = Fixture::new(release, "cluster-changed", 4);
    let missed = 3 * 12 - it.copies("hinted:") as u64;
    assert!(missed > 0);
    it.cluster.start_all();
    until("the hints are delivered", || it.metric(1, "quorate_hints_done_total") >= missed);
    it.stop();
    assert_eq!(it.copies("hinted:"), 3 * 12);
    // Only the identity knows that the members have changed.
    it.start_first_release();
    it.cluster.start_all();
    it.check("answers");
    let status = it.cluster.request(1, "GET", "/v1/status", &[], b"").json();
    assert!(status["epoch"].as_u64() >= Some(3), "{status}");
    let taken = it.cluster.request(1, "PUT", "/v1/kv/lock:held", &[("if-none-match", "*")], b"x");
    assert_eq!(taken.status, 412);
    it.replace("lock:held");
}

#[test]
fn restored_snapshots_open() {
    for release in [FIRST, SECOND, THIRD, FOURTH, FIFTH] {
        for (removed, target) in [("n1", "n1"), ("n1", "n1/engine"), ("n1/engine", "n1")] {
            let mut it = Fixture::new(release, "lsm-vector_clock", 1);
            it.run("engine verify snapshot1");
            // The second time, the node has run under this build.
            for _ in 0..2 {
                fs::remove_dir_all(it.root.join(removed)).unwrap();
                it.run(&format!("engine restore snapshot1 {target}"));
                it.cluster.start_all();
                it.check("snapshot_answers");
                it.stop();
            }
        }
    }
}

#[test]
fn a_node_restored_from_format_1_catches_up() {
    let mut it = Fixture::new(FIRST, "cluster-plain", 4);
    it.about["cluster"]["strategies"]["repair"] = json!("none");
    it.configure();
    let all = it.dump("n1 --from user:");
    fs::remove_dir_all(it.root.join("n1/engine")).unwrap();
    it.run("engine restore snapshot1 n1/engine");
    assert!(it.dump("n1 --from user:").len() < all.len());
    it.cluster.start_all();
    it.stop();
    assert_eq!(it.dump("n1 --from user:"), all);
}

#[test]
fn tombstones_and_expired_values_of_format_1_are_collected() {
    let mut it = Fixture::new(FIRST, "lsm-lww", 1);
    it.about["cluster"]["timing"] =
        json!({"tombstone_grace_ms": 1_000, "read_timeout_ms": 1_000, "write_timeout_ms": 500});
    it.configure();
    it.cluster.start_all();
    until("both are collected", || it.metric(1, "quorate_tombstones_collected_total") == 2);
    it.check("answers");
}

#[test]
fn a_migration_that_is_killed_in_each_phase_loses_nothing() {
    for engine in ["lsm", "btree", "hash"] {
        let mut it = Fixture::new(FIRST, &format!("{engine}-lww"), 1);
        for phase in ["checking", "sorting", "writing", "verifying", "finished"] {
            fs::write(it.cluster.log_path(1), "").unwrap();
            it.cluster.spawn(1);
            while ![phase, "starting"].iter().any(|word| it.cluster.log(1).contains(word)) {
                assert_nodes_run();
                std::thread::sleep(std::time::Duration::from_millis(1));
            }
            it.cluster.kill(1);
        }
        it.cluster.start_all();
        it.check("answers");
    }
}

#[test]
fn a_folder_survives_a_start_of_the_first_release() {
    for engine in ["lsm", "btree", "hash"] {
        let mut it = Fixture::new(SECOND, &format!("{engine}-lww"), 1);
        // First without a backup of the identity, and then with one.
        for _ in 0..2 {
            it.start_first_release();
            it.cluster.start_all();
            it.check("answers");
            it.stop();
        }
    }
}

#[test]
fn writes_of_the_first_release_to_a_newer_btree_are_kept() {
    let open = |it: &Fixture| {
        let NodeConfig { cluster, data, .. } = NodeConfig::load(&it.root.join("n1.yaml")).unwrap();
        let picker = cluster.strategies.compaction.build();
        quorate_engine::open(&cluster.engine, &data.join("engine"), picker).unwrap()
    };
    let [old, mut it] = [FIRST, SECOND].map(|release| Fixture::new(release, "btree-g_counter", 1));
    let value = open(&old).get(b"recreated").unwrap().unwrap();
    it.start_first_release();
    open(&it).commit(vec![Write::Put { key: "recreated".into(), value }]).unwrap();
    it.cluster.start_all();
    assert_eq!(it.get("recreated")["body"]["value"], "10");
}

#[test]
fn engine_commands_take_both_formats_and_client_keys() {
    for release in [FIRST, SECOND, THIRD, FOURTH, FIFTH] {
        let it = Fixture::new(release, "lsm-lww", 1);
        assert!(it.run("engine verify n1").ends_with("no damage found\n"));
        it.run("engine snapshot n1 copy");
        assert_eq!(it.root.join("copy/CURRENT").exists(), release == FIRST);
        let migrated = it.run("engine migrate --config n1.yaml");
        assert_eq!(migrated.ends_with(": migrated\n"), release == FIRST, "{migrated}");
        assert!(it.run("engine verify n1").ends_with("no damage found\n"));
        assert_eq!(it.dump("n1 --keys client"), it.dump("copy --keys client"));
        for dir in ["n1", "copy"] {
            let dump = |arguments| it.dump(&format!("{dir} {arguments}"));
            assert_eq!(dump("--from user:2 --limit 2"), ["user:2", "user:3"]);
            assert_eq!(dump("--from replaced --to user:0"), ["replaced", "siblings"]);
            assert_eq!(dump("--keys client --from r --to s"), ["replaced"]);
        }
        let stored = it.dump("n1");
        for (index, key) in stored.iter().enumerate() {
            let key = key.replace(' ', "\\x20");
            assert_eq!(it.dump(&format!("n1 --from {key}")), stored[index..]);
        }
        assert_eq!(it.dump("n1 --from r --to s").len(), it.dump("n1 --keys client").len());
    }
}

#[test]
fn stopped_folders_export_what_their_nodes_serve_even_with_a_damaged_identity() {
    let folders = [SECOND, THIRD, FOURTH, FIFTH].map(|release| (release, "lsm-vector_clock"));
    let others = [(SECOND, "hash-pn_counter"), (THIRD, "btree-lww"), (FOURTH, "keyspaces")];
    for (release, name) in folders.into_iter().chain(others) {
        let (mut served, stopped) =
            (Fixture::new(release, name, 1), Fixture::new(release, name, 1));
        served.cluster.start_all();
        served.cluster.agreed_id(1);
        let all = served.run("export");
        assert_eq!(stopped.run("export --from n1"), all, "{release} {name}");
        for file in ["identity.json", "identity.backup"] {
            fs::write(stopped.cluster.data_path(1).join(file), "").unwrap();
        }
        assert_eq!(stopped.run("export --from n1 --config n1.yaml"), all, "{release} {name}");
    }
}

#[test]
fn keyspaces_and_sets_open() {
    for release in ["0.2.0", THIRD, FOURTH, FIFTH] {
        let mut it = Fixture::new(release, "keyspaces", 1);
        it.cluster.start_all();
        it.check("answers");
        let listed: Value = serde_json::from_str(&it.run("keyspace list --json")).unwrap();
        let names = listed["keyspaces"].as_array().unwrap().iter().map(|it| it["name"].clone());
        assert_eq!(Vec::from_iter(names), ["cart", "lock", "note", "tag"]);
        it.run("set add cart:1 jam");
        assert_eq!(it.run("set read cart:1"), "jam\nphase 0\nphase 1\n");
        let taken =
            it.cluster.request(1, "PUT", "/v1/kv/lock:held", &[("if-none-match", "*")], b"x");
        assert_eq!(taken.status, 412);
    }
}

#[test]
fn ranges_racks_changed_keyspaces_and_summaries_survive() {
    let it = Fixture::new(FOURTH, "cluster-maintained", 3);
    assert!(it.nodes().all(|node| it.cluster.data_path(node).join("summary").exists()));
    maintenance_survives(it);
    maintenance_survives(Fixture::new(FIFTH, "cluster-maintained", 3));
}

fn maintenance_survives(mut it: Fixture) {
    it.cluster.start_all();
    it.check("answers");
    assert_eq!(it.get("gone:1")["status"], 404);
    assert_eq!(it.get("gone:2")["body"]["value"], "after the drop");
    let listed: Value = serde_json::from_str(&it.run("keyspace list --json")).unwrap();
    let names = listed["keyspaces"].as_array().unwrap().iter().map(|it| it["name"].clone());
    assert_eq!(Vec::from_iter(names), ["renamed"]);
    let status = it.cluster.request(1, "GET", "/v1/status", &[], b"").json();
    assert_eq!(status["members"][2]["rack"], "c");
    for log in it.nodes().map(|node| it.cluster.log(node)) {
        assert!(!log.contains("saved Merkle summary"), "{log}");
    }
}

#[test]
fn the_placement_of_a_rebalance_survives() {
    let mut it = Fixture::new(FIFTH, "cluster-rebalanced", 3);
    it.cluster.start_all();
    it.check("answers");
    let status = it.cluster.request(1, "GET", "/v1/status", &[], b"").json();
    let shares = status["members"].as_array().unwrap().iter().map(|it| &it["owns_any"]);
    assert_eq!(json!(Vec::from_iter(shares)), it.about["shares"]);
}
