//! No mark destroys data by its absence, also after a salvage that is interrupted or run on a copy.

use super::*;
use bytes::Bytes;
use quorate_config::NodeConfig;
use quorate_engine::inspect::Inspection;
use quorate_engine::{Engine, Write};
use quorate_protocol::storage::PURGED;
use std::ops::Bound::{Excluded, Included};
use std::process::Command;
use std::sync::Arc;

fn open(cluster: &Cluster) -> Arc<dyn Engine> {
    let NodeConfig { cluster, data, .. } = NodeConfig::load(&cluster.config_path(1)).unwrap();
    let picker = cluster.strategies.compaction.build();
    quorate_engine::open(&cluster.engine, &data.join("engine"), picker).unwrap()
}

fn lose(cluster: &Cluster, marks: &[Bytes]) {
    let removals = marks.iter().map(|key| Write::Remove { key: key.clone() });
    open(cluster).commit(removals.collect()).unwrap();
}

fn served(cluster: &mut Cluster) -> Keys {
    cluster.start_all();
    let keys = parse(&ok(cluster, "export"));
    stop(cluster, 1);
    keys
}

#[test]
fn each_mark_in_the_engine_can_be_lost_and_so_can_all() {
    let (mut cluster, keys) = with_an_earlier_drop(1);
    stop(&mut cluster, 1);
    let marks = open(&cluster).scan(Included(b"n"), Excluded(b"o"), usize::MAX).unwrap();
    let marks = Vec::from_iter(marks.into_iter().map(|it| it.0));
    assert!(marks.len() >= 5 && marks.contains(&PURGED), "{marks:?}");
    for lost in marks.chunks(1).chain([&marks[..]]) {
        lose(&cluster, lost);
        assert!(served(&mut cluster) == keys, "without {lost:?}");
    }
}

#[test]
fn a_snapshot_from_before_the_first_drop_is_purged_also_that_of_an_earlier_release() {
    let mut cluster = Cluster::start(1, &settings(1));
    cluster.agreed_id(1);
    ok(&cluster, "keyspace create order --conflict lww");
    load(&cluster, "order:", 10, 5);
    let keys = load(&cluster, "user:", 10, 5);
    stop(&mut cluster, 1);
    ok(&cluster, "engine snapshot n1 snapshot");
    cluster.start_all();
    ok(&cluster, "keyspace drop order --delete-data");
    stop(&mut cluster, 1);
    for unknown in [vec![], vec![PURGED, "nmarked".into()]] {
        fs::remove_dir_all(cluster.data_path(1).join("engine")).unwrap();
        ok(&cluster, "engine restore snapshot n1");
        lose(&cluster, &unknown);
        let said = cluster.cli("export --from n1");
        assert!(parse(&said.out) == keys && said.error.contains("left out 10 keys"), "{said:?}");
        assert_eq!(served(&mut cluster), keys);
    }
}

/// The node's own keys are in the first block of its table.
fn with_damaged_marks() -> (Cluster, Keys) {
    let (mut cluster, keys) = with_an_earlier_drop(1);
    stop(&mut cluster, 1);
    flip(&files_with(&cluster, "table")[0], 20);
    (cluster, keys)
}

fn assert_only_a_block_is_lost(cluster: &mut Cluster, keys: &Keys) {
    let lost = keys.len() - served(cluster).len();
    assert!((1..100).contains(&lost), "{lost}");
    assert!(cluster.log(1).contains("was restored, salvaged or copied"), "{}", cluster.log(1));
}

#[test]
fn a_salvage_that_ends_after_replacing_its_tables_repeats_no_drop() {
    let (mut cluster, keys) = with_damaged_marks();
    let data = cluster.data_path(1);
    quorate_folder::mark_incomplete(&data).unwrap();
    Inspection::open(&data.join("engine")).unwrap().salvage_tables().unwrap().commit().unwrap();
    assert_only_a_block_is_lost(&mut cluster, &keys);
}

#[test]
fn a_salvage_that_is_killed_at_each_step_is_finished_and_reported_by_the_next() {
    let (mut cluster, keys) = with_damaged_marks();
    let engine = cluster.data_path(1).join("engine");
    let salvage = || {
        let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
        // Nobody reads its report, so that none of these gets to its end.
        let closed = std::io::pipe().unwrap().1;
        command.args(["engine", "salvage"]).arg(&engine).stdout(closed).spawn().unwrap()
    };
    for changes in 1..12 {
        let (mut running, mut seen) = (salvage(), Vec::new());
        while seen.len() <= changes && running.try_wait().unwrap().is_none() {
            seen.push(engine.metadata().unwrap().modified().unwrap());
            seen.dedup();
        }
        running.kill().and_then(|()| running.wait()).unwrap();
    }
    salvage().wait().unwrap();
    for (code, line) in [(2, "serve --config n1.yaml"), (1, "engine snapshot n1 copy")] {
        assert!(expect(&cluster, code, line).contains("run `quorate engine salvage` again"));
    }
    let report = ok(&cluster, "engine salvage n1");
    assert!(report.contains("  lost: keys from") && report.contains(".damaged"), "{report}");
    assert!(ok(&cluster, "engine salvage n1").contains("nothing was changed"));
    assert_only_a_block_is_lost(&mut cluster, &keys);
}

#[test]
fn a_copy_of_the_engine_is_salvaged_and_put_back() {
    let (mut cluster, keys) = with_damaged_marks();
    let (engine, copy) = (cluster.data_path(1).join("engine"), beside(&cluster, "copy"));
    fs::rename(&engine, &copy).unwrap();
    ok(&cluster, "engine salvage copy");
    fs::rename(&copy, &engine).unwrap();
    files_with(&cluster, "damaged").iter().for_each(|it| fs::remove_file(it).unwrap());
    let lost = keys.len() - served(&mut cluster).len();
    assert!((1..100).contains(&lost), "{lost}");
}
