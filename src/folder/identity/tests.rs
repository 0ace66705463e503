//! Identities in temporary folders.
#![allow(clippy::unwrap_used)]

use super::*;
use crate::names::BACKUP;

/// The layout of a cluster of so many nodes.
fn layout(nodes: u64) -> Layout {
    let member = |id| format!("{{id: {id}, grpc: '127.0.0.1:{id}', http: '127.0.0.1:9{id}'}}");
    let members = (1..=nodes).map(member).collect::<Vec<_>>().join(", ");
    let yaml = format!("{{id: 1, data: d, members: [{members}]}}");
    Layout::of(&serde_yaml::from_str(&yaml).unwrap())
}

fn claim(folder: &Path, id: u64) -> Result<Identity, FolderError> {
    Identity::claim(folder, NodeId(id), layout(3), 1)
}

fn start(folder: &Path, wall_s: u64) -> Boot {
    Identity::claim(folder, NodeId(1), layout(3), wall_s).unwrap().boot()
}

#[test]
fn data_of_format_2_is_refused_only_if_its_keys_would_move() {
    for (rack, is_taken) in [("", true), ("a", false)] {
        let (folder, mut layout) = (tempfile::tempdir().unwrap(), layout(5));
        layout.members[0].data_center = "far".to_string();
        layout.members[1].rack = rack.to_string();
        let claim = || Identity::claim(folder.path(), NodeId(1), layout.clone(), 1);
        let stored = claim().unwrap().stored.lock().clone();
        Stored { format: 2, ..stored }.write(folder.path()).unwrap();
        assert_eq!(claim().is_ok(), is_taken);
    }
}

#[test]
fn incarnations_grow_even_when_the_clock_goes_back() {
    let folder = tempfile::tempdir().unwrap();
    let boots = [1_000, 1_000, 10, 5_000].map(|at| start(folder.path(), at));
    assert_eq!(boots.map(|boot| boot.incarnation), [1_000, 1_001, 1_002, 5_000]);
}

#[test]
fn a_plain_copy_is_trusted_only_after_an_orderly_stop() {
    let node = tempfile::tempdir().unwrap();
    let checkpoint_of_copy = || {
        let copy = tempfile::tempdir().unwrap();
        fs::hard_link(node.path().join(FILE), copy.path().join(FILE)).unwrap();
        claim(copy.path(), 1).unwrap().checkpoint()
    };
    start(node.path(), 1);
    fs::remove_file(node.path().join(LOCK)).unwrap();
    let identity = claim(node.path(), 1).unwrap();
    let backup = fs::read(node.path().join(FILE)).unwrap();
    assert_eq!([identity.checkpoint(), checkpoint_of_copy()], [0, 2]);
    identity.stop();
    identity.keep_checkpoint(1).unwrap();
    assert_eq!(checkpoint_of_copy(), 1);
    drop(identity);
    fs::write(node.path().join(FILE), backup).unwrap();
    assert_eq!(claim(node.path(), 1).unwrap().checkpoint(), 2, "it was put back in place");
}

#[test]
fn a_folder_that_replaces_that_of_a_running_node_keeps_its_identity() {
    let dir = tempfile::tempdir().unwrap();
    let [data, volume, under] = ["data", "volume", "under"].map(|it| dir.path().join(it));
    start(&volume, 100);
    let running = claim(&data, 1).unwrap();
    fs::rename(&data, under).and_then(|()| fs::rename(volume, &data)).unwrap();
    assert!(running.keep_checkpoint(1).is_err());
    assert_eq!(claim(&data, 1).unwrap().boot().incarnation, 101);
}

#[test]
fn a_copy_counts_as_incomplete_and_never_keeps_an_earlier_identity() {
    let (node, backup) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    start(node.path(), 100);
    assert!(copy_identity(node.path(), backup.path()).unwrap());
    assert_eq!(read(&backup.path().join(FILE), 100).unwrap().unwrap().checkpoint, 2);
    start(node.path(), 200);
    let again = copy_identity(node.path(), backup.path());
    assert!(matches!(again, Err(FolderError::Older { .. })), "{again:?}");
    assert!(copy_identity(backup.path(), node.path()).unwrap(), "a restore keeps the later one");
}

#[test]
fn no_two_incarnations_share_an_actor() {
    let folder = tempfile::tempdir().unwrap();
    let actors = [1, 2, 3].map(|at| start(folder.path(), at).actor);
    assert!(actors[0] != actors[1] && actors[1] != actors[2] && actors[0] != actors[2]);
}

#[test]
fn a_folder_has_one_owner_at_a_time_and_for_ever() {
    let folder = tempfile::tempdir().unwrap();
    let first = claim(folder.path(), 1).unwrap();
    assert!(matches!(claim(folder.path(), 1).unwrap_err(), FolderError::InUse { .. }));
    drop(first);
    let error = claim(folder.path(), 2).unwrap_err().to_string();
    assert!(error.contains("belongs to node n1, not to n2"), "{error}");
    claim(folder.path(), 1).unwrap();
}

#[test]
fn data_of_another_layout_is_refused_and_left_as_it_is() {
    let folder = tempfile::tempdir().unwrap();
    start(folder.path(), 1_000);
    // Without data, the members may still be corrected.
    Identity::claim(folder.path(), NodeId(1), layout(4), 1_000).unwrap();
    start(folder.path(), 1_000);
    fs::create_dir(folder.path().join(ENGINE)).unwrap();
    let before = fs::read(folder.path().join(FILE)).unwrap();
    let refused = Identity::claim(folder.path(), NodeId(1), layout(4), 2_000).unwrap_err();
    let said = "`members` was n1, n2, n3 and is n1, n2, n3, n4, but it only names";
    assert!(refused.to_string().contains(said), "{refused}");
    assert_eq!(fs::read(folder.path().join(FILE)).unwrap(), before);
    start(folder.path(), 2_000);
}

#[test]
fn a_kept_fingerprint_binds_a_node_without_files_to_its_settings() {
    let folder = tempfile::tempdir().unwrap();
    let start = |layout| Identity::claim(folder.path(), NodeId(1), layout, 5);
    let mut other = serde_json::to_value(layout(3)).unwrap();
    other["conflict"] = "vector_clock".into();
    let other: Layout = serde_json::from_value(other).unwrap();
    drop(start(other.clone()).unwrap());
    let state = serde_json::json!({
        "epoch": 3, "members": layout(3).members, "next": null, "addresses": []
    });
    start(layout(3)).unwrap().keep(7, serde_json::from_value(state).unwrap()).unwrap();
    assert!(matches!(start(other), Err(FolderError::OtherLayout { .. })));
    assert_eq!(start(layout(3)).unwrap().fingerprint(), Some(7));
    // A new lock prefix is accepted, but only the agreement can make it active.
    let mut with_locks = layout(3);
    with_locks.shared.linearizable.push("lock/".into());
    assert_eq!(start(with_locks).unwrap().founding(), layout(3).shared);
}

#[test]
fn a_folder_keeps_format_3_until_it_has_an_agreement() {
    let folder = tempfile::tempdir().unwrap();
    let format = || read(&folder.path().join(FILE), 1).unwrap().unwrap().format;
    let identity = claim(folder.path(), 1).unwrap();
    let state = serde_json::json!({"epoch": 1, "members": layout(3).members, "addresses": []});
    let mut state: EpochState = serde_json::from_value(state).unwrap();
    identity.keep(7, state.clone()).unwrap();
    assert_eq!(format(), 3);
    state.agreement = Some(Agreement::new(9, 7, Default::default(), layout(3).shared));
    identity.keep(7, state.clone()).unwrap();
    drop(identity);
    assert_eq!(claim(folder.path(), 1).unwrap().agreement(), state.agreement);
    assert_eq!(format(), 4);
}

#[test]
fn format_4_opens_unless_it_needs_an_unknown_feature() {
    let (folder, fixture) = (tempfile::tempdir().unwrap(), include_str!("format-4.json"));
    let (path, later) = (folder.path().join(FILE), fixture.replace("cluster_state", "later"));
    let claim = || Identity::claim(folder.path(), NodeId(1), layout(3), 2_000_000_000);
    fs::write(&path, &later).unwrap();
    let error = claim().unwrap_err().to_string();
    assert!(error.contains("needs the feature `later`"), "{error}");
    assert_eq!(fs::read_to_string(&path).unwrap(), later);
    fs::write(&path, fixture).unwrap();
    assert_eq!(claim().unwrap().agreement().unwrap().settings, layout(3).shared);
}

#[test]
fn data_without_an_identity_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    start(folder.path(), 1_000);
    fs::create_dir(folder.path().join(ENGINE)).unwrap();
    start(folder.path(), 1_000);
    [FILE, BACKUP].iter().for_each(|it| fs::remove_file(folder.path().join(it)).unwrap());
    assert!(matches!(claim(folder.path(), 1).unwrap_err(), FolderError::Missing { .. }));
}

#[test]
fn either_file_can_be_lost_also_after_a_crash() {
    let folder = tempfile::tempdir().unwrap();
    start(folder.path(), 1);
    fs::create_dir(folder.path().join(ENGINE)).unwrap();
    for (name, is_removed) in [(FILE, false), (BACKUP, true), (FILE, true), (BACKUP, false)] {
        claim(folder.path(), 1).unwrap().keep_checkpoint(5).unwrap();
        let path = folder.path().join(name);
        if is_removed { fs::remove_file(path) } else { fs::write(path, "") }.unwrap();
        assert_eq!(needs_backup(folder.path()).unwrap(), name == FILE);
        assert_eq!(claim(folder.path(), 1).unwrap().checkpoint(), 5);
        assert!(!needs_backup(folder.path()).unwrap());
    }
}

#[test]
fn a_file_in_the_place_of_the_folder_is_refused() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let error = claim(file.path(), 1).unwrap_err().to_string();
    assert!(error.ends_with("`data` is a file; allowed: a folder, or what can become one"));
}

#[test]
fn a_damaged_identity_and_one_of_another_format_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    start(folder.path(), 1_000);
    let good = fs::read_to_string(folder.path().join(FILE)).unwrap();
    fs::remove_file(folder.path().join(BACKUP)).unwrap();
    let claim = |stored: &str| {
        fs::write(folder.path().join(FILE), stored).unwrap();
        claim(folder.path(), 1).unwrap_err()
    };
    let flipped = good.replace("\"checkpoint\":0", "\"checkpoint\":8");
    for bad in ["", "7", "{\"format\":2}", &flipped] {
        assert!(matches!(claim(bad), FolderError::Damaged { .. }), "{bad}");
    }
    let old = claim(r#"{"id":1,"incarnation":7,"actor":1}"#).to_string();
    assert!(
        old.contains("is of format 1, and this version of quorate reads formats up to 4"),
        "{old}"
    );
    let ahead = claim(&good.replace(":1000,", ":99999999999,"));
    assert!(matches!(ahead, FolderError::AheadOfTime { .. }), "{ahead}");
}
