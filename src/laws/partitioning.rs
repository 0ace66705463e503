//! The laws of partitioners, over random topologies.

use crate::law::{Law, laws};
use crate::partitioning_state::{
    self, a_rebalance_relieves_the_busiest_node, each_state_fits_and_decides_the_placement,
    keeps_state, rebalances,
};
use crate::property::{ensure, for_all, quoted, samples};
use proptest::prelude::*;
use quorate_strategies::partitioning::*;
use quorate_strategies::{Choice, Member, NodeId, Topology};
use std::collections::BTreeSet;

pub(crate) const LAWS: &[Law<Partitioning>] = laws![
    Safety each_range_has_n_members_as_owners,
    Safety the_placement_depends_only_on_the_members,
    Safety each_state_fits_and_decides_the_placement if keeps_state,
    Safety the_tokens_of_a_prefix_include_its_keys,
    Safety ordered_tokens_follow_the_keys if is_ordered,
    Quality owners_are_in_different_racks,
    Quality owners_are_spread_over_data_centers,
    Quality a_join_moves_ranges_only_to_the_new_node,
    Quality a_new_node_takes_its_share,
    Quality a_rebalance_relieves_the_busiest_node if rebalances,
];

const CASES: u32 = 8;

/// Few kinds of bytes, so that keys share prefixes and have `{tags}`.
fn any_key() -> impl Strategy<Value = Vec<u8>> {
    prop::collection::vec(prop::sample::select(b"\0\x0101a{}\xff".to_vec()), 1..14)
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

fn describe(members: &[Member], replicas: usize) -> Vec<String> {
    let one = |it: &Member| {
        let weight =
            if it.weight == 1 { String::new() } else { format!(" of weight {}", it.weight) };
        let rack = if it.rack.is_empty() { String::new() } else { format!(" in rack {}", it.rack) };
        format!("{}{weight}{rack}", it.id)
    };
    vec![format!("N = {replicas}, and the members {}", list(members.iter().map(one)))]
}

fn list(all: impl IntoIterator<Item = impl ToString>) -> String {
    Vec::from_iter(all.into_iter().map(|it| it.to_string())).join(", ")
}

pub(crate) fn transcript(choice: &Choice<Partitioning>) -> Vec<String> {
    let partitioner = choice.build();
    let token = |key: Vec<u8>| {
        let (token, of_prefix) = (partitioner.token(&key), partitioner.tokens_of_prefix(&key));
        format!("the key {} has {token:?}, and as a prefix {of_prefix:?}", quoted(&key))
    };
    let mut lines = Vec::from_iter(samples(64, any_key()).into_iter().map(token));
    for members in samples(4, any_members()) {
        let (count, placement) = (members.len(), partitioner.place(&Topology::new(1, members), 3));
        lines.extend(placement.ranges().map(|(range, owners)| {
            format!("among {count} nodes, {} own the range up to {}", list(owners), range.end.0)
        }));
    }
    partitioning_state::transcript(&*partitioner, &mut lines);
    lines
}

/// The placements before and after the last of these members has joined the founders.
fn join(partitioner: &dyn Partitioner, members: &[Member], replicas: usize) -> [Placement; 2] {
    let [before, after] =
        [&members[..members.len() - 1], members].map(|it| Topology::new(1, it.to_vec()));
    let change = Transition::new(&[], (&before, replicas), (&after, replicas));
    let state = partitioner.next_state(&change);
    [change.placement(partitioner), place(partitioner, &after, replicas, &state)]
}

/// Numbers of equal members.
fn sizes() -> impl Iterator<Item = u64> {
    (0..=32).chain([50, 64, 100])
}

/// The guard checks each placement.
fn each_range_has_n_members_as_owners(choice: &Choice<Partitioning>) {
    let partitioner = choice.build();
    for_all(
        CASES,
        (any_members(), 1..6usize),
        |it| describe(&it.0, it.1),
        |(members, replicas)| {
            partitioner.place(&Topology::new(1, members), replicas);
        },
    );
    let small = (0..=8).flat_map(|nodes| [0, 1, 2, 5].map(|replicas| (nodes, replicas)));
    for (nodes, replicas) in sizes().map(|nodes| (nodes, 3)).chain(small) {
        partitioner.place(&even(nodes), replicas);
    }
}

/// Nodes place the same members at different times, and ahead of their epoch.
fn the_placement_depends_only_on_the_members(choice: &Choice<Partitioning>) {
    let used = choice.build();
    let law = |members: Vec<Member>| {
        let count = members.len();
        let one = choice.build().place(&Topology::new(1, members.clone()), 3);
        let other = used.place(&Topology::new(2, members), 3);
        ensure!(
            one == other,
            "that of {count} nodes differs in another epoch, or after other calls"
        );
    };
    for_all(CASES, any_members(), |it| describe(it, 3), law);
    sizes().for_each(|nodes| law(even(nodes).members));
}

fn the_tokens_of_a_prefix_include_its_keys(choice: &Choice<Partitioning>) {
    let partitioner = choice.build();
    for_all(
        512,
        any_key(),
        |key| vec![format!("the key {}", quoted(key))],
        |key| {
            let token = partitioner.token(&key);
            for prefix in (0..=key.len()).map(|length| &key[..length]) {
                let TokenRange { start, end } = partitioner.tokens_of_prefix(prefix);
                ensure!((start..=end).contains(&token), "a scan of {} misses it", quoted(prefix));
            }
        },
    );
}

fn is_ordered(choice: &Choice<Partitioning>) -> bool {
    choice.build().is_ordered()
}

fn ordered_tokens_follow_the_keys(choice: &Choice<Partitioning>) {
    let partitioner = choice.build();
    let keys = BTreeSet::from_iter(samples(4_000, any_key()));
    for (low, high) in keys.iter().zip(keys.iter().skip(1)) {
        ensure!(
            partitioner.token(low) <= partitioner.token(high),
            "`is_ordered` is true, but {} has a greater token than {}",
            quoted(low),
            quoted(high)
        );
    }
}

fn owners_are_in_different_racks(choice: &Choice<Partitioning>) {
    let partitioner = choice.build();
    for_all(
        CASES,
        (any_members(), 1..6usize),
        |it| describe(&it.0, it.1),
        |(members, replicas)| {
            let placement = partitioner.place(&Topology::new(1, members.clone()), replicas);
            let wanted = placement.width().min(racks(members.iter()));
            for (_, owners) in placement.ranges() {
                let found = racks(members.iter().filter(|member| owners.contains(&member.id)));
                ensure!(
                    found == wanted,
                    "{} own a range, in {found} of {wanted} racks",
                    list(owners)
                );
            }
        },
    );
}

fn owners_are_spread_over_data_centers(choice: &Choice<Partitioning>) {
    let (partitioner, mut topology) = (choice.build(), Topology::first(9, 3));
    topology.members.iter_mut().for_each(|member| member.rack = member.id.to_string());
    for each in [1, 2] {
        for (_, owners) in partitioner.place(&topology, 3 * each).ranges() {
            let count = |center| owners.iter().filter(|id| (id.0 - 1) / 3 == center).count();
            ensure!(
                [0, 1, 2].map(count) == [each; 3],
                "with n1 to n3, n4 to n6 and n7 to n9 in three data centres, {} own a range",
                list(owners)
            );
        }
    }
}

fn a_join_moves_ranges_only_to_the_new_node(choice: &Choice<Partitioning>) {
    let partitioner = choice.build();
    let inputs = (any_members(), 1..5usize, 1..4u32, 0..6usize).prop_map(|drawn| {
        let (mut members, replicas, weight, rack) = drawn;
        let id = NodeId(members.last().map_or(1, |it| it.id.0 + 1));
        let rack = ["", "a", "b", "c", "d", "e"][rack].to_string();
        members.push(Member { weight, rack, ..Member::new(id) });
        (members, replicas)
    });
    for_all(
        CASES,
        inputs,
        |it| describe(&it.0, it.1),
        |(members, replicas)| {
            let Some(joiner) = members.last() else { return };
            let [old, new] = join(&*partitioner, &members, replicas);
            let astray = Placement::moves(&old, &new).into_iter().filter(|it| it.to != joiner.id);
            let (id, percent) = (joiner.id, 100.0 * astray.map(|it| width(it.range)).sum::<f64>());
            ensure!(
                percent == 0.0 || old.width() < new.width(),
                "when {id} joins, {percent:.2} % of the tokens move between other nodes"
            );
        },
    );
}

fn a_new_node_takes_its_share(choice: &Choice<Partitioning>) {
    let partitioner = choice.build();
    let [old, new] = join(&*partitioner, &even(10).members, 1);
    let percent =
        100.0 * Placement::moves(&old, &new).iter().map(|it| width(it.range)).sum::<f64>();
    ensure!(
        (5.0..17.0).contains(&percent),
        "the join of a tenth node moves {:.1} % of the tokens; expected: 5 to 17 %",
        percent.abs()
    );
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_strategies::{Family, Token};

    #[test]
    fn ranges_lookups_shares_and_moves_of_a_placement_agree() {
        let inputs = samples(CASES, (any_members(), 1..5usize, any::<[u64; 20]>()));
        for entry in Partitioning::entries() {
            let partitioner = Choice::<Partitioning>::named(entry.name).unwrap().build();
            for (members, replicas, tokens) in &inputs {
                let place =
                    |all: &[Member]| partitioner.place(&Topology::new(1, all.into()), *replicas);
                let (old, new) = (place(&members[..members.len() - 1]), place(members));
                let mut next = 0;
                for (range, owners) in new.ranges() {
                    assert_eq!(range.start.0, next);
                    next = range.end.0.wrapping_add(1);
                    let inside = tokens.map(Token).into_iter();
                    let inside = inside.filter(|it| (range.start..=range.end).contains(it));
                    assert!(
                        inside.chain([range.start, range.end]).all(|it| new.owners(it) == owners)
                    );
                }
                let (shares, moves) = (new.ownership(), Placement::moves(&old, &new));
                let sum = |of: fn(&Share) -> f64| shares.values().map(of).sum::<f64>();
                assert!(next == 0 && (sum(|it| it.primary) - 1.0).abs() < 1e-9);
                assert!((sum(|it| it.replica) - new.width() as f64).abs() < 1e-9);
                assert!(moves.iter().all(|it| old.owners(it.range.start) == it.from));
                let joiner = members.last().unwrap().id;
                let gained = moves.iter().filter(|it| it.to == joiner).map(|it| width(it.range));
                let share = shares.get(&joiner).copied().unwrap_or_default();
                assert!((gained.sum::<f64>() - share.replica).abs() < 1e-9);
            }
        }
    }

    #[test]
    fn slots_are_dealt_by_weight() {
        let slots = Choice::<Partitioning>::named("hash_slots").unwrap().build();
        for members in samples(CASES, any_members()) {
            let shares = slots.place(&Topology::new(1, members.clone()), 1).ownership();
            let weights = members.iter().map(|member| f64::from(member.weight)).sum::<f64>();
            for member in &members {
                let wanted = 16_384.0 * f64::from(member.weight) / weights;
                let held = shares[&member.id].primary * 16_384.0;
                assert!((held - wanted).abs() < 2.0, "{}: {held} for {wanted}", member.id);
            }
        }
    }
}
