//! Data centres and changes of the replication factor, under the checker.

use crate::Log;
use crate::explore::{Checker, ScenarioOptions, explore_seeds};
use crate::scenario::{Player, Script};
use quorate_strategies::NodeId;

const TWO: &str = "cluster nodes=6 locations=east:3,west:3 r=local_quorum w=local_quorum";

/// Returns the player, and for each request whether it succeeded.
pub(super) fn play(text: &str) -> (Player<Checker>, Vec<bool>) {
    let script = Script::parse(&text.replace("; ", "\n")).unwrap();
    let checker = Checker::new(&script.setup().config().unwrap());
    let mut player = Player::new(&script.setup(), checker, Log::Off).unwrap();
    let mut done = Vec::new();
    for statement in script.statements() {
        let before = player.observer.outcomes();
        player.play(statement).unwrap_or_else(|error| panic!("{text}\n{statement}: {error}"));
        let after = player.observer.outcomes();
        done.extend((after != before).then_some(after.done > before.done));
    }
    player.finish().unwrap();
    (player, done)
}

#[test]
fn both_sides_of_a_cut_serve_local_levels_and_converge() {
    for conflict in ["lww", "vector_clock"] {
        let (player, done) = play(&format!(
            "{TWO} n=east:3,west:3 conflict={conflict}; tick 1s; partition n1 n2 n3 | n4 n5 n6; \
             put n1 a 1; put n4 b 2; get n2 a; delete n5 c; put n1 d 3 level=each_quorum; \
             tick 15s; put n6 e 4; get n1 a level=quorum; heal; tick 5s; expect n6 holds a 1; \
             expect n1 holds b 2; expect replicas agree e; partition n1 n2 n3 | n4 n5 n6; tick 15s"
        ));
        assert_eq!(done, [true, true, true, true, false, true, false]);
        assert!(player.world().ids().all(|id| player.world().node(id).unwrap().is_ready()));
    }
}

#[test]
fn remote_acknowledgements_do_not_satisfy_a_local_level() {
    let (_, done) = play(&format!(
        "{TWO} n=east:3,west:3; tick 1s; pause n2; pause n3; put n1 a 1; get n1 a; \
         put n1 a 2 level=quorum; put n1 a 3 level=local_one"
    ));
    assert_eq!(done, [false, false, true, true]);
}

#[test]
fn without_locations_the_levels_equal_the_plain_ones() {
    let (_, done) = play(
        "cluster; tick 1s; pause n3; put n1 a 1 level=each_quorum; get n2 a level=local_quorum; \
         pause n2; get n1 a level=local_quorum; get n1 a level=local_one",
    );
    assert_eq!(done, [true, true, false, true]);
}

#[test]
fn a_dead_relay_loses_nothing() {
    for (dead, live) in [(4, 5), (5, 6), (6, 4)] {
        for (fault, level) in [("pause", "each"), ("crash", "each"), ("pause", "local")] {
            let (_, done) = play(&format!(
                "{TWO} n=east:3,west:3; tick 1s; {fault} n{dead}; put n1 a 1 level={level}_quorum; \
                 tick 10s; expect n{live} holds a 1"
            ));
            assert_eq!(done, [true]);
        }
    }
}

#[test]
fn a_new_data_centre_and_an_empty_disk_stream_one_copy() {
    // Each source also sends its own membership registers, about 2 KB.
    let value = "v".repeat(100_000);
    let (player, done) = play(&format!(
        "{TWO} n=east:3; tick 1s; put n1 a {value}; get n4 a; resize east:3,west:3; tick 6s; \
         get n4 a; crash n1; tick 2s; restart n1 empty; tick 6s; expect replicas agree a"
    ));
    assert_eq!(done, [true, false, true]);
    for id in [1, 4, 5, 6].map(NodeId) {
        let bytes = player.world().node(id).unwrap().counters().streamed_bytes;
        assert!((100_000..120_000).contains(&bytes), "{id}: {bytes}");
    }
}

#[test]
fn a_removed_data_centre_hands_over_what_only_it_has() {
    play(&format!(
        "{TWO} n=east:3,west:3 handoff=none; tick 1s; partition n1 n2 n3 | n4 n5 n6; put n4 a 1; \
         tick 3s; heal; tick 2s; expect n1 holds a nothing; resize east:3; tick 6s; \
         expect n1 holds a 1; expect replicas agree a; expect n4 holds a nothing"
    ));
}

#[test]
fn a_lost_data_centre_is_removed_only_by_force() {
    let (_, done) = play(
        "cluster nodes=5 locations=east:3,west:2 n=east:3,west:2 w=all; tick 1s; crash n4; \
         crash n5; tick 15s; resize east:3 leave n4 n5; tick 40s; put n1 a 1; \
         resize east:3 force_leave n4 n5; tick 6s; put n1 a 2",
    );
    assert_eq!(done, [false, true]);
}

#[test]
fn a_smaller_factor_keeps_the_writes_of_every_quorum() {
    let each = |verb: &str, rest: &str| {
        String::from_iter((0..20).map(|key| format!("{verb} k{key} {rest}; ")))
    };
    let (player, done) = play(&format!(
        "cluster nodes=5 n=5 handoff=none; tick 1s; partition n1 n2 n3 | n4 n5; {}heal; tick 3s; \
         resize 3; tick 6s; {}resize 4; tick 500ms; cancel; tick 6s",
        each("put n1", "v"),
        each("get n5", "")
    ));
    assert_eq!((done, player.world().owners(b"k").len()), (vec![true; 40], 3));
}

#[test]
fn the_checker_notices_a_level_that_is_not_kept() {
    let cut = "tick 1s\npartition n1 n2 n3 | n4 n5 n6\nput n1 a 1\nget n4 a\n";
    let script = Script::parse(&format!("{TWO} n=east:3,west:3\n{cut}")).unwrap();
    for invariant in ["AckedCopies", "Durability"] {
        let mut config = script.setup().config().unwrap();
        let it = &mut config.cluster.replication;
        let level = if invariant == "Durability" { &mut it.r } else { &mut it.w };
        *level = quorate_api::Level::EachQuorum;
        let mut player = Player::new(&script.setup(), Checker::new(&config), Log::Off).unwrap();
        let error = script.play(&mut player, |_| {}).unwrap_err();
        assert!(error.to_string().contains(invariant), "{error}");
    }
}

#[test]
fn seeds_with_data_centres_violate_nothing() {
    let options = ScenarioOptions { nodes: 6, data_centers: true, ..ScenarioOptions::default() };
    assert_eq!(explore_seeds(1..9, &options, true, |_| {}).unwrap().violations, []);
}
