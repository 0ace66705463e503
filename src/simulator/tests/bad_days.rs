//! Recoveries and drops under the checker, with a crash at each of their steps.

use super::centers::play;
use crate::explore::Checker;
use crate::scenario::Player;
use quorate_strategies::NodeId;

/// Times after an order, in microseconds. A message takes 200, and the later steps wait for timers.
fn moments() -> impl Iterator<Item = u64> {
    (1..40).map(|step| step * 200).chain((1..16).map(|step| step * step * 25_000))
}

fn members(player: &Player<Checker>, id: u64) -> Vec<u64> {
    let state = player.world().node(NodeId(id)).unwrap().cluster_state();
    assert!(state.next.is_none());
    state.members.iter().map(|it| it.id.0).collect()
}

fn is_fenced(player: &Player<Checker>, id: u64) -> bool {
    player.world().node(NodeId(id)).unwrap().is_fenced()
}

#[test]
fn a_recovery_keeps_what_one_survivor_has_whoever_crashes_when() {
    for (step, us) in moments().enumerate() {
        let victim = step % 3 + 1;
        let (player, done) = play(&format!(
            "cluster nodes=6 locations=east:3,west:3 n=east:3,west:3 linearizable=l \
             order.1=\"n1 5s recover n4 n5 n6\"; tick 1s; partition n1 n2 | n3 n4 n5 n6; \
             put n4 a 1 &; put n5 l 2 &; tick 1s; crash n4; crash n5; crash n6; heal; tick 3s; \
             tick {us}us; power_cut n{victim}; tick 300ms; restart n{victim}; tick 10s; \
             expect n1 holds a 1; expect n2 holds l 2; restart n4; tick 1s; \
             put n4 a 3 level=local_one; put n2 l 4; tick 1s; expect n3 holds a 1"
        ));
        assert_eq!(done, [true, false, true], "{us} us");
        assert!((1..=3).all(|id| members(&player, id) == [1, 2, 3]), "{us} us");
        assert!(is_fenced(&player, 4));
    }
}

#[test]
fn a_survivor_that_is_lost_during_a_recovery_is_given_up_by_the_next() {
    for us in moments().step_by(2) {
        let (player, _) = play(&format!(
            "cluster nodes=5 n=5 order.1=\"n1 5s recover n4 n5\" \
             order.2=\"n2 16s recover n1 n4 n5\"; tick 1s; put n1 a 1 level=all &; tick 1s; \
             crash n4; crash n5; tick 3s; tick {us}us; crash n1; tick 25s; expect n3 holds a 1"
        ));
        assert_eq!([members(&player, 2), members(&player, 3)], [[2, 3]; 2], "{us} us");
    }
}

#[test]
fn lost_nodes_that_return_during_a_recovery_prevent_it_or_are_fenced() {
    let mut outcomes = std::collections::BTreeSet::new();
    for us in moments().step_by(2) {
        let (player, done) = play(&format!(
            "cluster nodes=3 n=3 linearizable=l order.1=\"n1 5s recover n2 n3\"; tick 1s; \
             put n1 l 1 &; tick 1s; partition n1 | n2 n3; tick 2998ms; tick {us}us; heal; \
             tick 10s; put n2 l 2; get n1 l"
        ));
        let has_recovered = members(&player, 1) == [1];
        assert_eq!([is_fenced(&player, 2), is_fenced(&player, 3)], [has_recovered; 2]);
        assert_eq!(done, [true, !has_recovered, true], "{us} us");
        outcomes.insert(has_recovered);
    }
    assert!(outcomes.contains(&true));
}

#[test]
fn a_drop_removes_all_keys_or_none_whoever_crashes_when() {
    let mut outcomes = std::collections::BTreeSet::new();
    for (step, us) in moments().enumerate() {
        let victim = step % 4 + 1;
        let (player, _) = play(&format!(
            "cluster nodes=4 n=3 keyspace.1=\"c/ conflict=or_set\" \
             order.1=\"n1 2s drop c/ delete_data\"; tick 1s; set_add n1 c/1 tea level=all &; \
             put n1 other 1 level=all &; tick 1s; tick {us}us; power_cut n{victim}; tick 300ms; \
             restart n{victim}; tick 8s; get n2 c/1 level=all; get n2 other level=all"
        ));
        let (world, place) = (player.world(), player.world().storage_key(b"c/1"));
        let holds = |id: &NodeId| world.disk(*id).unwrap().get(&place).unwrap().is_some();
        let is_dropped = world.keyspaces().is_empty();
        assert_eq!(world.ids().filter(holds).count(), if is_dropped { 0 } else { 3 }, "{us} us");
        outcomes.insert(is_dropped);
    }
    assert!(outcomes.contains(&true));
}

#[test]
fn no_hint_or_copy_brings_a_dropped_key_back() {
    for sloppy in ["on", "off"] {
        let (player, _) = play(&format!(
            "cluster nodes=5 n=3 sloppy={sloppy} keyspace.1=\"c/ w=one\" \
             order.1=\"n1 6s drop c/ delete_data\"; tick 1s; partition n1 n2 n3 | n4 n5; tick 4s; \
             put n1 c/1 a &; put n1 c/2 b &; put n4 c/3 c &; put n4 c/4 d &; tick 900ms; heal; \
             tick 20s; get n1 c/1 level=all; get n5 c/3 level=all"
        ));
        let world = player.world();
        assert!(world.keyspaces().is_empty());
        for key in [b"c/1", b"c/2", b"c/3", b"c/4"] {
            let stored = |id| world.disk(id).unwrap().get(&world.storage_key(key)).unwrap();
            assert!(world.ids().all(|id| stored(id).is_none()), "sloppy={sloppy}");
        }
    }
}
