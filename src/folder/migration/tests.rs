//! Migrations of the fixtures of release bdc3949: interrupted, short of space, and with damage.
#![allow(clippy::unwrap_used)]

use super::*;
use quorate_protocol::storage::{BOOTSTRAPPED, client_key};
use serde_json::{Value, json};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs;
use tempfile::TempDir;

type Files = BTreeMap<PathBuf, Vec<u8>>;

fn fixture(name: &str, data: &str) -> (TempDir, NodeConfig) {
    let root = tempfile::tempdir().unwrap();
    let file = File::open(format!("../../tests/fixtures/bdc3949/data/{name}.tar.gz")).unwrap();
    tar::Archive::new(flate2::read::GzDecoder::new(file)).unpack(&root).unwrap();
    let about = fs::read(root.path().join("fixture.json")).unwrap();
    let about: Value = serde_json::from_slice(&about).unwrap();
    let (data, members, cluster) = (root.path().join(data), &about["members"], &about["cluster"]);
    let config = json!({"id": 1, "data": data, "members": members, "cluster": cluster});
    (root, serde_json::from_value(config).unwrap())
}

/// Everything below a folder. The name of a folder ends in a slash.
fn files(dir: &Path) -> Files {
    let mut found = Files::new();
    for path in dir.read_dir().unwrap().map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            found.insert(path.join(""), Vec::new());
            found.extend(files(&path));
        } else {
            found.insert(path.clone(), fs::read(path).unwrap());
        }
    }
    found
}

fn put_back(dir: &Path, files: &Files) {
    fs::remove_dir_all(dir).and_then(|()| fs::create_dir(dir)).unwrap();
    for (path, bytes) in files {
        let is_dir = path.to_str().unwrap().ends_with('/');
        if is_dir { fs::create_dir(path) } else { fs::write(path, bytes) }.unwrap();
    }
}

/// The entries of an engine. Notes depend on the clock, so only their keys count.
fn entries(engine: &Path) -> Result<BTreeMap<Bytes, Vec<u8>>, EngineError> {
    let mut found = BTreeMap::new();
    legacy::read(engine, &mut |key, value| {
        let value = value.filter(|_| !key.starts_with(b"tr")).unwrap_or_default();
        found.insert(Bytes::copy_from_slice(key), value.to_vec());
        Ok(Continue(()))
    })?;
    Ok(found)
}

fn migration(config: &NodeConfig) -> Migration<'_> {
    Migration { config, force: false, free_bytes, after_step: &|| () }
}

/// The error of a migration that must leave every file as it was.
fn refusal(migration: &Migration) -> String {
    let before = files(&migration.config.data);
    let error = migration.run().unwrap_err().to_string();
    assert!(files(&migration.config.data) == before, "{error}");
    error
}

#[test]
fn a_crash_after_any_step_ends_in_the_same_folder() {
    for (name, data) in [
        ("lsm-vector_clock", "n1"),
        ("lsm-lww", "snapshot1"),
        ("btree-pn_counter", "n1"),
        ("hash-lww", "n1"),
    ] {
        let (_root, config) = fixture(name, data);
        let (data, crashes) = (&config.data, RefCell::new(Vec::new()));
        let source = migration(&config).source().unwrap();
        let old = entries(&source).unwrap();
        let after_step = &|| crashes.borrow_mut().push(files(data));
        assert!(Migration { after_step, ..migration(&config) }.run().unwrap());
        let state = || (entries(&data.join(ENGINE)).unwrap(), fs::read(data.join(IDENTITY)).ok());
        let expected = state();
        assert_eq!(expected.0.keys().filter(|key| key[0] == b'r').count(), old.len());
        assert_eq!(expected.0.contains_key(&BOOTSTRAPPED), source != *data);
        assert!(crashes.borrow().len() >= 8);
        for (step, crash) in crashes.take().iter().enumerate() {
            put_back(data, crash);
            if !data.join(IDENTITY).exists() || is_first_format(data).unwrap_or(false) {
                assert!(entries(&source).unwrap() == old, "{name}, step {step}");
            }
            migrate(&config, false).unwrap();
            assert!(state() == expected, "{name}, step {step}");
            assert!(!migration(&config).work().exists() && bulk::engine_of(data).is_none());
            assert!(!migrate(&config, false).unwrap());
        }
    }
}

#[test]
fn too_little_space_is_refused() {
    let (_root, config) = fixture("lsm-lww", "n1");
    let error = refusal(&Migration { free_bytes: |_| Some(3 << 20), ..migration(&config) });
    assert!(error.ends_with("it needs 65 MiB of free space; found 3 MiB"), "{error}");
}

#[test]
fn new_files_that_differ_do_not_replace_the_old_ones() {
    let (_root, config) = fixture("lsm-lww", "n1");
    let new = migration(&config).work().join(install::NEW);
    let after_step = &|| {
        if new.exists() {
            let key = entries(&new).unwrap().into_keys().find(|key| key[0] == b'r').unwrap();
            let picker = config.cluster.strategies.compaction.build();
            let engine = quorate_engine::open(&config.cluster.engine, &new, picker).unwrap();
            engine.commit(vec![quorate_engine::Write::Remove { key }]).unwrap();
        }
    };
    let error = refusal(&Migration { after_step, ..migration(&config) });
    assert!(error.contains("do not match"), "{error}");
}

#[test]
fn a_newer_format_and_a_folder_in_use_are_refused() {
    let (_root, config) = fixture("lsm-lww", "n1");
    let held = lock(&config.data).unwrap();
    assert!(refusal(&migration(&config)).contains("another process"));
    drop(held);
    fs::write(config.data.join(IDENTITY), r#"{"format":99}"#).unwrap();
    assert!(refusal(&migration(&config)).contains("format 99"));
}

#[test]
fn another_node_file_is_refused_unless_forced() {
    let (_root, config) = fixture("cluster-plain", "n1");
    let changed = |path: &str, value: Value| -> NodeConfig {
        let mut fields = json!(config);
        *fields.pointer_mut(path).unwrap() = value;
        serde_json::from_value(fields).unwrap()
    };
    for (path, value, expected) in [
        ("/id", json!(2), "belongs to node n1"),
        ("/cluster/engine", json!("btree"), "of the engine `lsm`"),
        ("/cluster/replication/n", json!(1), "belongs to other nodes"),
        ("/cluster/strategies/partitioning", json!({"vnodes": {"seed": 9}}), "to other nodes"),
        ("/cluster/strategies/conflict", json!("lww"), "another `conflict` strategy"),
        ("/cluster/replication/linearizable", json!(["user:"]), "listed in `linearizable`"),
    ] {
        let error = refusal(&migration(&changed(path, value)));
        assert!(error.contains(expected), "{error}");
    }
    let engine = config.data.join(ENGINE);
    let old = entries(&engine).unwrap();
    migrate(&changed("/cluster/replication/linearizable", json!(["user:"])), true).unwrap();
    assert!(entries(&engine.join("format-1")).unwrap() == old);
    let records = entries(&engine).unwrap().into_keys().filter(|key| key[0] == b'r');
    let mut keys: Vec<_> = records.map(|key| client_key(&key)).collect();
    keys.sort();
    assert_eq!(keys, Vec::from_iter(old.into_keys().filter(|key| !key.starts_with(b"user:"))));
}

#[test]
fn a_linked_engine_folder_and_foreign_files_stay() {
    let (root, config) = fixture("lsm-lww", "n1");
    let (link, volume) = (config.data.join(ENGINE), root.path().join("volume"));
    fs::rename(&link, &volume).and_then(|()| std::os::unix::fs::symlink(&volume, &link)).unwrap();
    fs::write(volume.join("notes.log"), "mine").unwrap();
    assert!(migrate(&config, false).unwrap());
    assert!(link.is_symlink() && volume.join("notes.log").exists());
    assert!(entries(&volume).unwrap().contains_key(&CHECKPOINT));
}

#[test]
fn the_memory_engine_gets_a_new_identity() {
    let (_root, mut config) = fixture("lsm-lww", "n1");
    config.cluster.engine = quorate_config::EngineConfig::Memory;
    fs::remove_dir_all(config.data.join(ENGINE)).unwrap();
    assert!(migrate(&config, false).unwrap());
    assert_eq!(crate::checkpoint_of(&config.data).unwrap(), 0);
}

#[test]
fn old_hash_files_may_be_torn_but_not_damaged() {
    let (_root, config) = fixture("hash-pn_counter", "n1");
    let engine = config.data.join(ENGINE);
    let (sound, log) = (entries(&engine).unwrap(), engine.join("0000000001.log"));
    let mut bytes = fs::read(&log).unwrap();
    // Drop most of the zeros that were written ahead.
    let used = bytes.iter().rposition(|byte| *byte != 0).unwrap();
    bytes.truncate(used + 16);
    fs::write(&log, [&bytes[..], &bytes[32..90]].concat()).unwrap();
    assert_eq!(entries(&engine).unwrap(), sound);
    for (path, range) in [(log, 32..used), (engine.join("FILES"), 0..36)] {
        let bytes = fs::read(&path).unwrap();
        for at in range.step_by(7) {
            let mut flipped = bytes.clone();
            flipped[at] ^= 1 << (at % 8);
            for damaged in [&flipped, &bytes[..at]] {
                fs::write(&path, damaged).unwrap();
                assert!(entries(&engine).is_err(), "{path:?} at {at}");
            }
        }
        assert!(refusal(&migration(&config)).contains(path.to_str().unwrap()));
        fs::write(&path, bytes).unwrap();
    }
}
