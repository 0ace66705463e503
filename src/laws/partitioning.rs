//! What holds for every partitioner, over random topologies.
#![allow(clippy::unwrap_used)]

use crate::for_all;
use proptest::prelude::*;
use quorate_strategies::partitioning::*;
use quorate_strategies::{Choice, Member, NodeId, Token, Topology};
use std::collections::BTreeSet;

/// Checks the laws of a partitioning strategy, and panics at the first violation.
pub fn partitioning(choice: &Choice<Partitioning>) {
    racks_do_not_keep_owners_from_spreading_over_data_centres(choice);
    owners_are_distinct_and_spread(choice);
    lookups_find_the_range(choice);
    the_order_of_members_does_not_matter(choice);
    a_join_moves_ranges_to_the_joiner_alone(choice);
    shares_add_up(choice);
    nobody_owns_anything_in_an_empty_topology(choice);
    a_joiner_takes_its_part_of_all_keys(choice);
    the_tokens_of_a_prefix_include_its_keys(choice);
    ordered_tokens_follow_the_keys(choice);
}

/// Few kinds of bytes, so that keys share prefixes and have `{tags}`.
fn any_key() -> impl Strategy<Value = Vec<u8>> {
    prop::collection::vec(prop::sample::select(b"\0\x0101a{}\xff".to_vec()), 1..14)
}

fn the_tokens_of_a_prefix_include_its_keys(choice: &Choice<Partitioning>) {
    let (name, partitioner) = (choice.name(), choice.build());
    for_all(512, any_key(), |key| {
        let token = partitioner.token(&key);
        for prefix in (0..=key.len()).map(|length| &key[..length]) {
            let TokenRange { start, end } = partitioner.tokens_of_prefix(prefix);
            prop_assert!(
                (start..=end).contains(&token),
                "{}: a scan of {:?} misses it",
                name,
                prefix
            );
        }
        Ok(())
    });
}

fn ordered_tokens_follow_the_keys(choice: &Choice<Partitioning>) {
    let (name, partitioner) = (choice.name(), choice.build());
    for_all(CASES, prop::collection::vec(any_key(), 500), |mut keys| {
        keys.sort();
        let ascend = keys.iter().map(|key| partitioner.token(key)).is_sorted();
        prop_assert!(ascend || !partitioner.is_ordered(), "{}: tokens are out of order", name);
        Ok(())
    });
}

/// Members of rising ids, some of them heavier, in up to five racks.
fn any_members() -> impl Strategy<Value = Vec<Member>> {
    prop::collection::vec((1..4u64, 1..4u32, 0..5usize), 1..10).prop_map(|list| {
        let mut id = 0;
        let member = |(step, weight, rack): (u64, u32, usize)| {
            id += step;
            let rack = ["", "a", "b", "c", "d"][rack].to_string();
            Member { weight, rack, ..Member::new(NodeId(id)) }
        };
        list.into_iter().map(member).collect()
    })
}

fn even(count: u64) -> Topology {
    Topology::new(1, (1..=count).map(|id| Member::new(NodeId(id))).collect())
}

fn width(range: TokenRange) -> f64 {
    ((range.end.0 - range.start.0) as f64 + 1.0) / 2f64.powi(64)
}

fn racks<'a>(members: impl Iterator<Item = &'a Member>) -> usize {
    members.map(|member| &member.rack).collect::<BTreeSet<_>>().len()
}

fn racks_do_not_keep_owners_from_spreading_over_data_centres(choice: &Choice<Partitioning>) {
    let mut topology = Topology::first(9, 3);
    topology.members.iter_mut().for_each(|member| member.rack = member.id.to_string());
    let (name, partitioner) = (choice.name(), choice.build());
    for each in [1, 2] {
        for (_, owners) in partitioner.place(&topology, 3 * each).ranges() {
            let count = |centre| owners.iter().filter(|id| (id.0 - 1) / 3 == centre).count();
            assert_eq!([0, 1, 2].map(count), [each; 3], "{name}");
        }
    }
}

const CASES: u32 = 8;

fn owners_are_distinct_and_spread(choice: &Choice<Partitioning>) {
    let inputs = (any_members(), 0..6usize);
    for_all(CASES, inputs, |(members, replicas)| {
        let topology = Topology::new(1, members);
        let members = &topology.members;
        let (name, partitioner) = (choice.name(), choice.build());
        let placement = partitioner.place(&topology, replicas);
        let wanted = replicas.min(members.len());
        prop_assert_eq!(placement.width(), wanted, "{}", name);
        let mut next = 0;
        for (range, owners) in placement.ranges() {
            prop_assert_eq!(range.start.0, next, "{}: ranges leave no gap", name);
            next = range.end.0.wrapping_add(1);
            prop_assert_eq!(owners.iter().collect::<BTreeSet<_>>().len(), wanted, "{}", name);
            let spread = racks(members.iter().filter(|member| owners.contains(&member.id)));
            prop_assert_eq!(spread, wanted.min(racks(members.iter())), "{}: racks", name);
        }
        prop_assert_eq!(next, 0, "{}: the ranges cover the token space", name);
        Ok(())
    });
}

fn lookups_find_the_range(choice: &Choice<Partitioning>) {
    let inputs = (any_members(), prop::collection::vec(any::<u64>(), 20));
    for_all(CASES, inputs, |(members, tokens)| {
        let topology = Topology::new(1, members);
        let (name, partitioner) = (choice.name(), choice.build());
        let placement = partitioner.place(&topology, 3);
        for (range, owners) in placement.ranges() {
            prop_assert_eq!(placement.owners(range.start), owners, "{}", name);
            prop_assert_eq!(placement.owners(range.end), owners, "{}", name);
        }
        for token in &tokens {
            let token = Token(*token);
            let mut ranges = placement.ranges();
            let (_, owners) = ranges.find(|(range, _)| token <= range.end).unwrap();
            prop_assert_eq!(placement.owners(token), owners, "{}", name);
        }
        Ok(())
    });
}

fn the_order_of_members_does_not_matter(choice: &Choice<Partitioning>) {
    let inputs = any_members();
    for_all(CASES, inputs, |members| {
        let reversed = members.iter().rev().cloned().collect();
        let (one, other) = (Topology::new(1, members), Topology::new(2, reversed));
        let (name, partitioner) = (choice.name(), choice.build());
        prop_assert_eq!(partitioner.place(&one, 3), partitioner.place(&other, 3), "{}", name);
        Ok(())
    });
}

fn a_join_moves_ranges_to_the_joiner_alone(choice: &Choice<Partitioning>) {
    let inputs = (any_members(), 1..5usize, 1..4u32, 0..6usize);
    for_all(CASES, inputs, |(mut members, replicas, weight, rack)| {
        let before = Topology::new(1, members.clone());
        let joiner = NodeId(members.last().unwrap().id.0 + 1);
        let rack = ["", "a", "b", "c", "d", "e"][rack].to_string();
        members.push(Member { weight, rack, ..Member::new(joiner) });
        let after = Topology::new(2, members);
        let (name, partitioner) = (choice.name(), choice.build());
        let old = partitioner.place(&before, replicas);
        let new = partitioner.place(&after, replicas);
        if old.width() < new.width() {
            return Ok(());
        }
        let moves = Placement::moves(&old, &new);
        prop_assert!(moves.iter().all(|gain| gain.to == joiner), "{}: {:?}", name, moves);
        let gained = moves.iter().map(|gain| width(gain.range)).sum::<f64>();
        let share = new.ownership().get(&joiner).copied().unwrap_or_default();
        prop_assert!((gained - share.replica).abs() < 1e-9, "{}", name);
        let sources = moves.iter().all(|gain| old.owners(gain.range.start) == gain.from);
        prop_assert!(sources, "{}: the former owners are the sources", name);
        Ok(())
    });
}

fn shares_add_up(choice: &Choice<Partitioning>) {
    let inputs = (any_members(), 1..5usize);
    for_all(CASES, inputs, |(members, replicas)| {
        let topology = Topology::new(1, members);
        let (name, partitioner) = (choice.name(), choice.build());
        let placement = partitioner.place(&topology, replicas);
        let shares = placement.ownership();
        let primary = shares.values().map(|share| share.primary).sum::<f64>();
        let replica = shares.values().map(|share| share.replica).sum::<f64>();
        prop_assert!((primary - 1.0).abs() < 1e-9, "{}", name);
        prop_assert!((replica - placement.width() as f64).abs() < 1e-9, "{}", name);
        Ok(())
    });
}

fn nobody_owns_anything_in_an_empty_topology(choice: &Choice<Partitioning>) {
    let (name, partitioner) = (choice.name(), choice.build());
    let placement = partitioner.place(&Topology::new(1, vec![]), 3);
    assert!(placement.owners(partitioner.token(b"key")).is_empty(), "{name}");
}

fn a_joiner_takes_its_part_of_all_keys(choice: &Choice<Partitioning>) {
    let (name, partitioner) = (choice.name(), choice.build());
    let (old, new) = (partitioner.place(&even(9), 1), partitioner.place(&even(10), 1));
    let moved = Placement::moves(&old, &new).iter().map(|m| width(m.range)).sum::<f64>();
    assert!((0.05..0.17).contains(&moved), "{name} moved {moved}, wanted 0.1");
}

#[test]
fn slots_are_dealt_by_weight() {
    let slots = Choice::<Partitioning>::named("hash_slots").unwrap().build();
    for_all(CASES, any_members(), |members| {
        let topology = Topology::new(1, members);
        let shares = slots.place(&topology, 1).ownership();
        let weights = topology.members.iter().map(|member| f64::from(member.weight)).sum::<f64>();
        for member in &topology.members {
            let wanted = 16_384.0 * f64::from(member.weight) / weights;
            let held = shares[&member.id].primary * 16_384.0;
            prop_assert!((held - wanted).abs() < 2.0, "{}: {} for {}", member.id, held, wanted);
        }
        Ok(())
    });
}
