//! The metrics of partitioning: balance, data moved, and response times while it moves.

use crate::generator::completed::Completed;
use crate::injection::schedule;
use quorate_api::placement::PlacementState;
use quorate_experiment::plan::planned::reports_balance;
use quorate_experiment::plan::{Planned, roles, splits};
use quorate_experiment::settings::faults::Fault;
use quorate_report::metric::recorded::{
    BALANCE, LOSS_CHANCE, MOVED_SHARE, MOVING_MAX_MS, MOVING_P99_MS,
};
use quorate_report::record::Measure;
use quorate_strategies::partitioning::{Partitioner, Placement, TokenRange};
use quorate_strategies::{NodeId, Topology};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// `balance`, `loss_chance` and `moved_share`, from the placement that the nodes compute too.
pub fn measures(planned: &Planned, measure_s: f64) -> Vec<Measure> {
    if !reports_balance(planned) {
        return Vec::new();
    }
    let cluster = &planned.cluster;
    let (partitioner, n) = (cluster.strategies.partitioning.build(), cluster.replication.factor());
    let (mut before, mut state) = (cluster.topology(), PlacementState::default());
    let mut members = before.members.clone();
    let Some(mut newest) = members.last().cloned() else { return Vec::new() };
    let mut placement = n.place(&*partitioner, &before);
    let share = share_of_data(&*partitioner, planned);
    let mut shares = BTreeMap::<NodeId, f64>::new();
    for (range, owners) in placement.ranges() {
        owners.iter().for_each(|id| *shares.entry(*id).or_default() += share(range));
    }
    let largest = shares.into_values().fold(0.0, f64::max);
    let mean = placement.width() as f64 / members.len() as f64;
    let balance = BALANCE.of(mean / largest, members.len() as u64);
    let loss = LOSS_CHANCE.of(loss_chance(&placement, members.len()), members.len() as u64);

    let faults = roles::cast(&planned.faults, planned);
    let (mut moved, mut changes) = (0.0, 0);
    for step in schedule::steps(&faults, measure_s, planned.seed).iter().filter(|it| it.begins) {
        match &faults[step.fault] {
            Fault::Join(_) => {
                newest.id = NodeId(newest.id.0 + 1);
                members.push(newest.clone());
            }
            Fault::Leave(leave) => members.retain(|it| !leave.node.contains(it.id.0 as u16)),
            // What moves from then on depends on the measured load.
            Fault::Rebalance(_) if partitioner.rebalances() => return vec![balance, loss],
            _ => continue,
        }
        let (after, choice) = (Topology::new(1, members.clone()), &cluster.strategies.partitioning);
        let Ok(next) = state.following(choice, (&before, &n), (&after, &n), None) else { break };
        (state, before) = (next, after);
        let next = state.place(&*partitioner, &before, &n);
        let ranges = Placement::moves(&placement, &next).into_iter().map(|it| it.range);
        moved += ranges.map(&share).sum::<f64>() / next.width() as f64;
        (placement, changes) = (next, changes + 1);
    }
    [balance, loss]
        .into_iter()
        .chain((changes > 0).then(|| MOVED_SHARE.of(moved, changes)))
        .collect()
}

/// The different sets of owners, as a share of all sets of their size.
fn loss_chance(placement: &Placement, nodes: usize) -> f64 {
    let sets = BTreeSet::from_iter(placement.ranges().map(|it| BTreeSet::from_iter(it.1)));
    let factors = (0..placement.width()).map(|at| (nodes - at) as f64 / (at + 1) as f64);
    sets.len() as f64 / factors.product::<f64>()
}

/// Hashes spread any keys evenly. Ordered tokens do not, so there a sample of the records tells.
fn share_of_data(
    partitioner: &dyn Partitioner,
    planned: &Planned,
) -> impl Fn(TokenRange) -> f64 + use<> {
    let keys = splits::sample(&planned.workload, 100_000 * u64::from(partitioner.is_ordered()));
    let mut tokens = Vec::from_iter(keys.iter().map(|key| partitioner.token(key)));
    tokens.sort_unstable();
    move |TokenRange { start, end }| match tokens.len() {
        0 => ((end.0 - start.0) as f64 + 1.0) / 2f64.powi(64),
        all => {
            let before = tokens.partition_point(|it| *it < start);
            tokens[before..].partition_point(|it| *it <= end) as f64 / all as f64
        }
    }
}

/// The tail of the requests that overlap one of `moves_s`, in seconds of the measured phase.
pub fn latencies(requests: &[Completed], moves_s: &[Range<f64>]) -> Vec<Measure> {
    let overlaps = |it: &&Completed| {
        moves_s.iter().any(|span| it.begin_s() < span.end && span.start <= it.end_s())
    };
    let mut times_us = Vec::from_iter(requests.iter().filter(overlaps).map(|it| it.response_us));
    times_us.sort_unstable();
    let count = times_us.len();
    let ranks = [(MOVING_P99_MS, (99 * count).div_ceil(100)), (MOVING_MAX_MS, count)];
    let found = ranks.into_iter().filter(|_| count > 0);
    found.map(|(it, rank)| it.of(f64::from(times_us[rank - 1]) / 1e3, count as u64)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_pairs_of_four_nodes_are_a_third_of_all() {
        let pairs = [[1, 2], [3, 4], [2, 1]].map(|it| it.map(NodeId).to_vec());
        assert_eq!(loss_chance(&Placement::of_slots(&pairs), 4), 1.0 / 3.0);
    }

    #[test]
    fn only_requests_that_overlap_a_move_count() {
        let request = |at_ms: u64, response_ms: u32| Completed {
            at_us: at_ms * 1_000,
            response_us: response_ms * 1_000,
            acknowledged: true,
            writes: false,
            record: 0,
        };
        let mut all = vec![request(900, 800), request(2_100, 300), request(4_000, 900)];
        all.extend((1..100).map(|ms| request(1_500, ms)));
        let found = latencies(&all, &[1.0..2.0, 5.0..6.0]);
        assert_eq!((found[0].value, found[1].value, found[0].samples), (99.0, 300.0, 100));
        assert!(latencies(&all, &[]).is_empty());
    }
}
