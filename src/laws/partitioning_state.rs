//! The laws of a partitioner's state, over random histories of a cluster.

use crate::property::{ensure, for_all, samples};
use proptest::prelude::*;
use quorate_strategies::partitioning::*;
use quorate_strategies::{Choice, Member, NodeId, Token, Topology};

const CASES: u32 = 24;

#[derive(Clone, Debug)]
enum Change {
    /// With its weight and its rack.
    Join(u32, usize),
    /// Members are named by their place, modulo their number.
    Leave(usize),
    Rack(usize, usize),
    Replicas(usize),
    /// The requests go to the tokens from this one on.
    Rebalance(u64),
}

fn any_history() -> impl Strategy<Value = Vec<Change>> {
    let change = prop_oneof![
        (1..4u32, 0..4usize).prop_map(|(weight, rack)| Change::Join(weight, rack)),
        (0..16usize).prop_map(Change::Leave),
        (0..16usize, 0..4usize).prop_map(|(member, rack)| Change::Rack(member, rack)),
        (1..6usize).prop_map(Change::Replicas),
        (0..u64::MAX / 2).prop_map(Change::Rebalance),
    ];
    prop::collection::vec(change, 1..12)
}

/// The data is even, and nine in ten requests go to these tokens.
fn usage(hot: impl Iterator<Item = Token> + Clone) -> Usage {
    let each = 9 * 1_024 * 10 / hot.clone().count().max(1) as u64;
    let even = (0..1_024).map(|it| (Token(it << 54), Load::new(1_000, 10)));
    even.chain(hot.map(|it| (it, Load::new(0, each)))).collect()
}

/// Five equal members go through the changes. Visits each side that has a state.
fn play(
    partitioner: &dyn Partitioner,
    history: &[Change],
    mut visit: impl FnMut(&Topology, usize, &[u8]),
) {
    let (mut before, mut replicas, mut state) = (Topology::first(5, 1), 3, Vec::new());
    for (change, id) in history.iter().zip(6..) {
        let (mut after, was, mut measured) = (before.clone(), replicas, None);
        let (count, named) = (before.members.len(), |rack: usize| ["", "a", "b", "c"][rack].into());
        match *change {
            Change::Join(weight, rack) => {
                after.members.push(Member { weight, rack: named(rack), ..Member::new(NodeId(id)) });
            }
            Change::Leave(at) if count > 1 => drop(after.members.remove(at % count)),
            Change::Rack(at, rack) => after.members[at % count].rack = named(rack),
            Change::Replicas(number) => replicas = number,
            Change::Rebalance(from) if partitioner.rebalances() => {
                measured = Some(usage((0..256).map(|it| Token(from + (it << 51)))));
            }
            _ => continue,
        }
        let mut transition = Transition::new(&state, (&before, was), (&after, replicas));
        transition.usage = measured.as_ref();
        (state, before) = (partitioner.next_state(&transition), after.clone());
        if !state.is_empty() {
            visit(&after, replicas, &state);
        }
    }
}

pub(crate) fn transcript(partitioner: &dyn Partitioner, lines: &mut Vec<String>) {
    for history in samples(4, any_history()) {
        play(partitioner, &history, |members, replicas, state| {
            let placement = format!("{:?}", partitioner.place_with(members, replicas, state));
            let [state, placement] = [state, placement.as_bytes()].map(|it| hash(it, 0));
            lines.push(format!(
                "in {history:?}, the state {state:x} has the placement {placement:x}"
            ));
        });
    }
}

pub(crate) fn keeps_state(choice: &Choice<Partitioning>) -> bool {
    let partitioner = choice.build();
    samples(CASES, any_history()).iter().any(|history| {
        let mut has_state = false;
        play(&*partitioner, history, |_, _, _| has_state = true);
        has_state
    })
}

pub(crate) fn rebalances(choice: &Choice<Partitioning>) -> bool {
    choice.build().rebalances()
}

/// The guard checks the size of each state, and each placement.
pub(crate) fn each_state_fits_and_decides_the_placement(choice: &Choice<Partitioning>) {
    let proposer = choice.build();
    let describe = |it: &Vec<Change>| vec![format!("five nodes with N = 3, and then {it:?}")];
    for_all(CASES, any_history(), describe, |history| {
        play(&*proposer, &history, |members, replicas, state| {
            let later = Topology::new(members.epoch + 1, members.members.clone());
            ensure!(
                proposer.place_with(members, replicas, state)
                    == choice.build().place_with(&later, replicas, state),
                "another node, or a later epoch, gets another placement from the same state"
            );
        });
    });
}

pub(crate) fn a_rebalance_relieves_the_busiest_node(choice: &Choice<Partitioning>) {
    let (partitioner, topology) = (choice.build(), Topology::first(8, 1));
    let before = partitioner.place(&topology, 3);
    let (busiest, tokens) = (before.owners(Token(0))[0], (0..4_096).map(|it| Token(it << 52)));
    let usage = usage(tokens.filter(|it| before.owners(*it).contains(&busiest)));
    let state = partitioner.next_state(&Transition::rebalance(&[], &topology, 3, &usage));
    let [was, is] = [&before, &place(&*partitioner, &topology, 3, &state)].map(|placement| {
        let requests = |id: NodeId| -> u64 {
            let owned = placement.ranges().filter(|it| it.1.contains(&id));
            owned.map(|it| usage.of(it.0).requests).sum()
        };
        let most = topology.members.iter().map(|it| requests(it.id)).max().unwrap_or(0);
        100.0 * most as f64 / 3.0 / usage.total().requests as f64
    });
    ensure!(
        is < 0.8 * was,
        "of eight nodes, one has {was:.1} % of the requests, and then {is:.1} %"
    );
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_strategies::Family;
    use quorate_strategies::registry::guarded;

    /// A client may hold a state with other members than it was made for.
    #[test]
    fn a_built_in_places_validly_by_a_damaged_state() {
        for entry in Partitioning::entries() {
            let partitioner = guarded(&Choice::<Partitioning>::named(entry.name).unwrap()).build();
            for history in samples(4, any_history()) {
                play(&*partitioner, &history, |members, replicas, state| {
                    let (mut flipped, at) = (state.to_vec(), hash(state, 0) as usize % state.len());
                    flipped[at] ^= 1 << (at % 8);
                    for damaged in [&flipped, &state[..at], &state[at..]] {
                        partitioner.place_with(members, replicas, damaged);
                    }
                    let (other, side) = (Topology::first(2, 1), (members, replicas));
                    partitioner.place_with(&other, replicas, state);
                    partitioner.next_state(&Transition::new(&flipped, (&other, 2), side));
                });
            }
        }
    }
}
