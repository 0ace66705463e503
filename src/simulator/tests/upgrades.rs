//! Rolling upgrades, rollbacks and feature activation.

use super::*;
use crate::explore::{Checker, ScenarioOptions, generate};
use crate::scenario::{Player, ScenarioError};
use quorate_api::cluster::{Agreement, CLUSTER_STATE};
use std::collections::BTreeSet;

const OLD: &[&str] = &[];
const NEW: &[&str] = &[CLUSTER_STATE];
const NEXT: &[&str] = &[CLUSTER_STATE, "next"];

fn world(nodes: u16, seed: u64) -> World {
    let mut world = super::world(nodes, seed);
    world.remove_features();
    world
}

fn restart(world: &mut World, node: u64, release: &[&str]) -> Result<(), InvalidAction> {
    if world.node(NodeId(node)).is_some() {
        world.crash(NodeId(node), Crash::Process)?;
    }
    world.install(NodeId(node), release)?;
    world.start(NodeId(node), StartOptions::default())?;
    run(world, 1_200 * MS);
    Ok(())
}

fn agreements(world: &World) -> impl Iterator<Item = &Agreement> {
    world.ids().filter_map(|id| world.node(id)?.agreement())
}

/// The agreement, which every node must have.
fn agreed(world: &World) -> Agreement {
    let all = Vec::from_iter(agreements(world));
    assert_eq!(all, vec![all[0]; world.ids().count()]);
    all[0].clone()
}

fn old_nodes(world: &World, asked: u64, feature: &str) -> Vec<u64> {
    let error = world.node(NodeId(asked)).unwrap().require(feature).unwrap_err();
    error.old.iter().map(|id| id.0).collect()
}

#[test]
fn a_feature_waits_for_the_last_node_and_then_forbids_a_rollback() {
    let mut world = world(3, 1);
    call(&mut world, 1, put("key", "kept"));
    let mut ids = BTreeSet::new();
    for (from, to, feature, epoch) in [(OLD, NEW, CLUSTER_STATE, 1), (NEW, NEXT, "next", 2)] {
        restart(&mut world, 1, to).unwrap();
        assert_eq!(old_nodes(&world, 1, feature), [2, 3]);
        restart(&mut world, 2, to).unwrap();
        assert_eq!(old_nodes(&world, 2, feature), [3]);
        // The offer that n2 made before its rollback must not count.
        restart(&mut world, 2, from).unwrap();
        restart(&mut world, 3, to).unwrap();
        assert_eq!(old_nodes(&world, 1, feature), [2]);

        restart(&mut world, 2, to).unwrap();
        assert!(agreed(&world).features.contains(feature));
        assert_eq!(world.node(NodeId(3)).unwrap().epoch(), epoch);
        assert!(matches!(restart(&mut world, 3, from), Err(InvalidAction::CannotStart { .. })));
        restart(&mut world, 3, to).unwrap();
        assert_eq!(values(call(&mut world, 3, get("key"))), ["kept"]);
        ids.insert(agreed(&world).id);
    }
    assert_eq!(ids.len(), 1);
}

/// Checks after each event that no second id appears.
fn watch_ids(world: &mut World, for_us: u64, ids: &mut BTreeSet<u64>) {
    let until_us = world.now_us() + for_us;
    while world.advance(until_us) {
        ids.extend(agreements(world).map(|it| it.id));
        assert!(ids.len() <= 1, "seed {}: {ids:?}", world.config().seed);
    }
}

#[test]
fn one_id_survives_the_loss_of_the_proposer_at_any_moment() {
    let (mut all_ids, mut early_losses) = (BTreeSet::new(), 0);
    for seed in 0..40 {
        let (mut world, mut ids) = (world(3, seed), BTreeSet::new());
        world.ids().for_each(|id| world.install(id, NEW).unwrap());
        while world.node(NodeId(1)).unwrap().in_flight().writes == 0 {
            assert!(world.advance(5_000 * MS), "n1 proposes");
        }
        watch_ids(&mut world, seed * 200, &mut ids);
        early_losses += usize::from(ids.is_empty());
        world.crash(NodeId(1), Crash::PowerCut).unwrap();
        watch_ids(&mut world, 1_000 * MS, &mut ids);
        world
            .start(NodeId(1), StartOptions { empty: seed % 2 == 0, ..StartOptions::default() })
            .unwrap();
        watch_ids(&mut world, 6_000 * MS, &mut ids);
        assert!(all_ids.insert(agreed(&world).id), "each cluster draws its own");
    }
    assert!((5..35).contains(&early_losses), "{early_losses}");
}

#[test]
fn a_change_of_the_members_waits_for_the_first_agreement() {
    let mut world = world(4, 1);
    world.ids().for_each(|id| world.install(id, NEW).unwrap());
    while world.node(NodeId(1)).unwrap().in_flight().writes == 0 {
        assert!(world.advance(5_000 * MS), "n1 proposes");
    }
    world.change(&Change { leave: vec![NodeId(4)], ..Change::default() }).unwrap();
    run(&mut world, 6_000 * MS);
    assert!(world.has_removed(NodeId(4)));
    assert_eq!(agreed(&world).settings.replicas, 3);
}

/// `QUORATE_SEEDS` asks for more scenarios.
#[test]
fn activation_amid_random_faults_violates_no_invariant() {
    let seeds = std::env::var("QUORATE_SEEDS").map_or(14, |it| it.parse().unwrap());
    let mut activated = 0;
    for seed in 0..seeds {
        let mut plan = generate(seed, &ScenarioOptions::default()).unwrap();
        // A cluster of a release without features has no id yet.
        plan.setup.0.retain(|it| it.0 != "cluster_id");
        // A node that looks for its cluster refuses one with a feature of no real release.
        let seeks = plan.setup.0.iter().any(|it| it.0 == "found");
        let next = if seeks { quorate_api::cluster::FEATURES } else { NEXT };
        let checker = Checker::new(&plan.setup.config().unwrap());
        let mut player = Player::new(&plan.setup, checker, Log::Off).unwrap();
        player.world_mut().remove_features();
        let (upgrade_at, mut ids) = (plan.body.len() * (seed as usize % 7) / 10, BTreeSet::new());
        for (index, statement) in plan.statements().unwrap().iter().enumerate() {
            // The second upgrade needs an epoch, unless the first one is still undecided.
            for (at, release) in [(upgrade_at, NEW), (upgrade_at + plan.body.len() / 3, next)] {
                let world = player.world_mut();
                if index == at {
                    world.ids().for_each(|id| world.install(id, release).unwrap());
                }
            }
            match player.play(statement) {
                Ok(()) | Err(ScenarioError::Unexpected { .. }) => {}
                Err(error) => panic!("seed {seed}: {error}"),
            }
            ids.extend(agreements(player.world()).map(|it| it.id));
        }
        // A keyspace in a node file waits for its feature.
        let (world, all) = (player.world_mut(), [next, quorate_api::cluster::FEATURES].concat());
        world.ids().for_each(|id| world.install(id, &all).unwrap());
        assert_eq!(player.finish(), Ok(()), "seed {seed}");
        assert!(ids.len() <= 1, "seed {seed}: {ids:?}");
        activated += ids.len() as u64;
    }
    assert!(activated >= seeds * 3 / 4, "{activated} of {seeds}");
}
