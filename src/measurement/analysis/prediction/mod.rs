//! Prediction beside measurement: does a model know how soon writes are seen?
//!
//! ```text
//!   nodes ───► Delays ──► wars: the model of PBS ─┐
//!                                                 ├─► measures, and both curves
//!   clients ─► History ─► visibility: its judge ──┘
//! ```
//!
//! The model knows nothing but how long the messages of this trial took, and how many replicas
//! requests wait for. What is left between both curves is chance, or something that the model
//! leaves out. Between data centres, `sites` gives it the delay of each link instead.

mod delays;
pub mod wars;

pub use self::delays::Delays;

use self::wars::{Prediction, Quorum, Random, quantile};
use quorate_checks::visibility::Seen;
use quorate_experiment::plan::Planned;
use quorate_experiment::plan::sites::{Sites, absent};
use quorate_experiment::settings::faults::Fault;
use quorate_experiment::settings::spec::{Backend, RouteSpec};
use quorate_faults::{Delay, MessageKind};
use quorate_report::metric::recorded::{
    FRESH_AT_ONCE_SHARE, PREDICTION_ERROR_SHARE, READ_P99_MS, VISIBILITY_P99_MS,
    VISIBILITY_P999_MS, WRITE_P99_MS,
};
use quorate_report::record::{Latencies, Measure, OperationResult, Visibility, latencies};
use quorate_strategies::NodeId;
use rand::seq::IndexedRandom;

const SOURCE: &str = "the model of PBS for the delays of the links (Bailis et al. 2012)";
const ROUNDS: usize = 200_000;
/// Reads of a point of the curve. Chance moves it by less than 0.01 then.
const POINT_READS: usize = 3_000;
/// There are at least 5 points and at most 20.
const POINTS: std::ops::RangeInclusive<usize> = 5..=20;
/// A percentile is only told where at least so many later reads could miss the write.
const BEYOND: f64 = 10.0;
/// How many of the stale reads at the acknowledgement a line through the soonest reads may miss.
const MOST_BEND: f64 = 0.2;
/// A wait for the disk does not count if it is this share of the p99 that the model gives writes.
const LITTLE: f64 = 0.03;
/// What a disk is taken to need where the experiment does not say.
const SYNC_US: f64 = 1_000.0;

/// What the model says of a trial, held against what clients saw.
#[derive(Debug, Default)]
pub struct Comparison {
    pub measures: Vec<Measure>,
    pub curve: Vec<Visibility>,
}

/// Compares the reads of a trial, by the time since the last write, with what the model expects.
/// Nothing where there are too few reads, or a kind of message was never seen.
pub fn compare(
    planned: &Planned,
    reads: &[Seen],
    operations: &[OperationResult],
    delays: &Delays,
) -> Comparison {
    if reads.len() < *POINTS.start() || delays.least() == 0 {
        return Comparison::default();
    }
    let (sites, quorum, seed) = (Sites::of(planned), quorum(planned), planned.seed);
    let prediction = match &sites {
        Ok(Some(sites)) => wars::play(quorum, ROUNDS, seed, |random| site_round(sites, random)),
        // Where the model does not apply, it only tells whether the reads came soon enough.
        _ => wars::predict(quorum, ROUNDS, seed, |kind, random| delays.draw(kind, random)),
    };
    let mut found = beside(planned, reads, operations, prediction, delays.client_us);
    if let Err(reason) = sites {
        found.curve.iter_mut().for_each(|it| it.expected = f64::NAN);
        let measured =
            found.measures.into_iter().filter(|it| it.name != PREDICTION_ERROR_SHARE.name);
        found.measures =
            measured.map(|it| Measure { expected: None, ..it }.noting(&absent(reason))).collect();
    }
    found
}

fn beside(
    planned: &Planned,
    reads: &[Seen],
    operations: &[OperationResult],
    prediction: Prediction,
    client_us: f64,
) -> Comparison {
    let curve = curve(reads, &prediction, client_us);
    let (of_reads, of_writes) = service_times(operations);
    let write_us = of_writes.value_at_quantile(0.99) as f64;
    // The model knows no disks, so it cannot tell of a bend that they make. Nor of other waits.
    let expected_us = quantile(&prediction.write_us, 0.99) + client_us;
    let disks_us = disks_us(planned).filter(|us| *us > LITTLE * expected_us);
    let other_us = (write_us > 2.0 * expected_us).then_some(MOST_BEND * write_us);
    let latest_us = disks_us.map(|us| us / 2.0).chain(other_us).fold(f64::MAX, f64::min);
    let at_once = at_once(reads, &prediction, client_us, latest_us);
    let mut measures: Vec<Measure> = at_once.into_iter().collect();
    let are_soon = !measures.is_empty();
    for (quantity, share) in [(VISIBILITY_P99_MS, 0.99), (VISIBILITY_P999_MS, 0.999)] {
        if let Some(visible_us) = visible_us(reads, share).filter(|_| are_soon) {
            let expected_ms = (prediction.visible_us(share) - client_us).max(0.0) / 1e3;
            let measure = quantity.of(visible_us as f64 / 1e3, reads.len() as u64);
            measures.push(measure.expecting(expected_ms, SOURCE));
        }
    }
    let squares = curve.iter().map(|it| (it.fresh - it.expected).powi(2)).sum::<f64>();
    let error = (squares / curve.len() as f64).sqrt();
    measures.push(PREDICTION_ERROR_SHARE.of(error, reads.len() as u64));
    for (quantity, found, expected) in [
        (READ_P99_MS, of_reads, &prediction.read_us),
        (WRITE_P99_MS, of_writes, &prediction.write_us),
    ] {
        if !found.is_empty() {
            let measure = quantity.of(found.value_at_quantile(0.99) as f64 / 1e3, found.len());
            measures.push(measure.expecting((quantile(expected, 0.99) + client_us) / 1e3, SOURCE));
        }
    }
    Comparison { measures, curve }
}

/// About how long a copy waits for a disk: without a fault, and with each.
fn disks_us(planned: &Planned) -> impl Iterator<Item = f64> {
    let mean_us = |delay: &Delay| delay.mean_us().unwrap_or(SYNC_US);
    let is_virtual = planned.backend == Backend::Simulation;
    let commit_us = if is_virtual { mean_us(&planned.disk.commit) } else { SYNC_US };
    let slow_us = planned.faults.iter().filter_map(move |fault| match fault {
        Fault::Disk(disk) => Some(disk.slow.as_ref().map_or(SYNC_US, mean_us)),
        _ => None,
    });
    slow_us.chain(planned.syncs_always().then_some(commit_us))
}

fn quorum(planned: &Planned) -> Quorum {
    let cell = &planned.cell;
    let (n, nodes) = (cell.n as usize, f64::from(planned.cluster.nodes));
    let local = match planned.load.route {
        RouteSpec::Replica => 1.0,
        RouteSpec::Any => n as f64 / nodes,
        RouteSpec::NonReplica => f64::from(u8::from(n as f64 >= nodes)),
    };
    Quorum { n, r: cell.r as usize, w: cell.w as usize, local }
}

/// Equally many reads for each point, by the time since the write.
fn curve(reads: &[Seen], prediction: &Prediction, client_us: f64) -> Vec<Visibility> {
    let points = (reads.len() / POINT_READS).clamp(*POINTS.start(), *POINTS.end());
    let point = |number: usize| {
        let part = &reads[number * reads.len() / points..(number + 1) * reads.len() / points];
        let mean = |of: &dyn Fn(&Seen) -> f64| part.iter().map(of).sum::<f64>() / part.len() as f64;
        Visibility {
            after_ms: mean(&|read| read.after_us as f64 / 1e3),
            reads: part.len() as u64,
            fresh: mean(&|read| f64::from(u8::from(read.is_fresh))),
            expected: mean(&|read| prediction.fresh(read.after_us as f64 + client_us)),
        }
    };
    (0..points).map(point).collect()
}

/// Extrapolates to the moment of the acknowledgement. The prediction goes the same way, so that a
/// bend of the curve moves both. None: the reads came so late that it would move them far.
/// That includes later than `latest_us`.
fn at_once(
    reads: &[Seen],
    prediction: &Prediction,
    client_us: f64,
    latest_us: f64,
) -> Option<Measure> {
    let soonest = &reads[..reads.len().div_ceil(3)];
    soonest.last().filter(|it| it.after_us as f64 <= latest_us)?;
    let after_us = |read: &Seen| read.after_us as f64 + client_us;
    let fresh = soonest.iter().map(|read| (after_us(read), f64::from(u8::from(read.is_fresh))));
    let expected = soonest.iter().map(|read| (after_us(read), prediction.fresh(after_us(read))));
    let measure = FRESH_AT_ONCE_SHARE.of(at_zero(fresh), soonest.len() as u64);
    let expected = at_zero(expected);
    let fresh = prediction.fresh(0.0);
    (expected - fresh <= MOST_BEND * (1.0 - fresh) + 1e-4)
        .then(|| measure.expecting(expected, SOURCE))
}

/// Where the line of the least squares meets the y axis; a share is within 0 and 1.
fn at_zero(points: impl Iterator<Item = (f64, f64)> + Clone) -> f64 {
    let count = points.clone().count() as f64;
    let (x, y) = points.clone().fold((0.0, 0.0), |sum, at| (sum.0 + at.0, sum.1 + at.1));
    let (x, y) = (x / count, y / count);
    let (both, square) = points
        .fold((0.0, 0.0), |sum, at| (sum.0 + (at.0 - x) * (at.1 - y), sum.1 + (at.0 - x).powi(2)));
    let slope = if square > 0.0 { both / square } else { 0.0 };
    (y - slope * x).clamp(0.0, 1.0)
}

/// From when on this share of the reads is fresh, given that it only grows: the most likely such
/// curve (Ayer et al., "An Empirical Distribution Function for Sampling with Incomplete
/// Information", 1955). None: too few reads began later.
fn visible_us(reads: &[Seen], share: f64) -> Option<u64> {
    struct Block {
        begin_us: u64,
        fresh: f64,
        reads: f64,
    }
    let mut blocks: Vec<Block> = Vec::new();
    for read in reads {
        let fresh = f64::from(u8::from(read.is_fresh));
        let mut block = Block { begin_us: read.after_us, fresh, reads: 1.0 };
        while let Some(before) =
            blocks.pop_if(|before| before.fresh * block.reads >= block.fresh * before.reads)
        {
            let Block { begin_us, fresh, reads } = before;
            block = Block { begin_us, fresh: fresh + block.fresh, reads: reads + block.reads };
        }
        blocks.push(block);
    }
    let begin = blocks.iter().position(|block| block.fresh >= share * block.reads)?;
    let later: f64 = blocks[begin..].iter().map(|block| block.reads).sum();
    let begin_us = if begin == 0 { 0 } else { blocks[begin].begin_us };
    (later * (1.0 - share) >= BEYOND).then_some(begin_us)
}

/// Of reads and of writes.
fn service_times(operations: &[OperationResult]) -> (Latencies, Latencies) {
    let (mut reads, mut writes) = (latencies(), latencies());
    for operation in operations.iter().filter(|it| it.kind != "read_modify_write") {
        let all = if operation.kind == "read" { &mut reads } else { &mut writes };
        // All have the same bounds.
        let _ = all.add(&operation.service);
    }
    (reads, writes)
}

/// The messages of one write and one read of a record, each with a coordinator of its own.
fn site_round(sites: &Sites, random: &mut Random) -> wars::Round {
    let [owners, coordinators] = sites.records.choose(random).expect("there is a record");
    wars::KINDS.map(|[there, back]| {
        let from = *coordinators.choose(random).expect("a record has a replica");
        let mut delay = |kind: MessageKind, to: NodeId| match to == from {
            true => 0.0,
            false => sites.links.between_us(from, to) + sites.delay.sample(kind, random) as f64,
        };
        owners.iter().map(|to| (delay(there, *to), delay(back, *to))).collect()
    })
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn seen(after_us: u64, is_fresh: bool) -> Seen {
        Seen { after_us, is_fresh }
    }

    #[test]
    fn writes_are_visible_from_when_on_no_block_of_reads_is_stale() {
        let reads = (0..12_000).map(|at| seen(at, at >= 1_000 || at % 2 == 0));
        let reads: Vec<Seen> = reads.collect();
        assert_eq!(visible_us(&reads, 0.999), Some(1_000));
        // One late stale read in three thousand is within the share.
        let mut with_late = reads.clone();
        with_late[4_000].is_fresh = false;
        assert_eq!(visible_us(&with_late, 0.999), Some(1_000));
        assert_eq!(visible_us(&reads[..9_000], 0.999), None, "too few came later");
        assert_eq!(visible_us(&reads[..9_000], 0.99), Some(1_000));
    }

    #[test]
    fn the_first_moment_is_where_a_line_through_the_soonest_reads_begins() {
        let line = (1..50).map(|at| (f64::from(at), 0.4 + 0.01 * f64::from(at)));
        assert!((at_zero(line) - 0.4).abs() < 1e-9);
        assert_eq!(at_zero([(3.0, 0.5), (3.0, 0.7)].into_iter()), 0.6);
    }

    #[test]
    fn a_curve_that_is_as_predicted_has_no_error() {
        let quorum = Quorum { n: 3, r: 1, w: 1, local: 0.0 };
        let prediction = wars::predict(quorum, 1_000, 1, |_, _| 0.0);
        let reads: Vec<Seen> = (0..100).map(|at| seen(at, true)).collect();
        let curve = curve(&reads, &prediction, 0.0);
        assert_eq!(curve.len(), 5);
        assert!(curve.iter().all(|it| (it.reads, it.fresh, it.expected) == (20, 1.0, 1.0)));
        assert!((curve[0].after_ms - 0.009_5).abs() < 1e-9 && curve[4].after_ms > 0.08);
    }
}
