//! Whether the end of a history may hide that a fault has lost writes. A lost write leaves no trace
//! once its key is written again.
//!
//! If enough nodes forget, losses are to be expected, and only a load that covers none can rule
//! them out. If wrong clocks decide, no load can. Otherwise it takes a bug, and reads are the
//! witnesses.

use super::seconds;
use crate::injection::window::Window;
use quorate_checks::staleness::{Reads, Stale};
use quorate_checks::{Action, History, LOADER, Operation, Outcome};
use quorate_config::{EngineConfig, SyncPolicy};
use quorate_experiment::plan::Planned;
use quorate_experiment::plan::roles::cast;
use quorate_experiment::settings::faults::Fault;
use quorate_experiment::settings::faults::node::Node;
use quorate_report::record::{FaultEffect, Hidden};
use rayon::iter::ParallelIterator;
use std::collections::BTreeSet;

pub(super) fn hidden(
    planned: &Planned,
    history: &History,
    reads: &Reads,
    faults: &[Window],
    began_us: u64,
) -> Option<Hidden> {
    let restarts = || faults.iter().filter(|fault| fault.has(FaultEffect::EndsNode));
    let clocks =
        || faults.iter().filter(|it| planned.is_by_clocks() && it.has(FaultEffect::SkewsClock));
    let (cell, Copies { all_die, all_forget, lying, .. }) = (&planned.cell, copies(planned));
    let is_sloppy = planned.cluster.replication.sloppy;
    let must_see = planned.quorums_intersect().unwrap_or(cell.r + cell.w > cell.n) && !is_sloppy;
    let may_be_lost = |read: &Stale| {
        let [written_s, read_s] = [read.age_us, 0].map(|us| seconds(read.at_us - us, began_us));
        all_die && restarts().any(|it| written_s <= it.from_s && it.to_s < read_s)
            || clocks().any(|it| it.from_s < read_s)
    };
    let missed = reads.stale.iter().filter(|it| must_see && may_be_lost(it)).count() as u64;
    let leaves = faults.iter().filter(|it| it.has(FaultEffect::RemovesNode));
    let first_s =
        restarts().chain(clocks()).chain(leaves).map(|it| it.from_s).fold(f64::MAX, f64::min);
    let covers = |of_key: &[Operation]| {
        let mut writes = of_key.iter().filter(|it| it.writes());
        // Only an increment that was not counted can make up for another one.
        let may_cover = |it: &Operation| match it.accumulates() {
            true => it.outcome == Outcome::Unknown,
            false => it.client != LOADER && seconds(it.ended_us, began_us) >= first_s,
        };
        writes.clone().nth(1).is_some() && writes.any(may_cover)
    };
    let may_not_meet = 2 * cell.w as usize <= cell.n as usize + lying || is_sloppy;
    let trusts_clocks = (may_not_meet || drift_apart(&planned.faults))
        && !planned.is_by_paxos()
        && clocks().next().is_some();
    let is_proven = missed > 0 && cell.r == cell.n;
    if trusts_clocks && !is_proven {
        return Some(Hidden::Clocks);
    } else if !history.keys().any(covers) {
        return None;
    } else if all_forget && !is_proven {
        return Some(Hidden::Covered);
    } else if missed > 0 {
        return Some(Hidden::Missed(missed));
    }
    let is_read_first = |of_key: &[Operation], restart: &Window| {
        let at = of_key.partition_point(|it| seconds(it.invoked_us, began_us) < restart.to_s);
        let last = of_key[..at].iter().rfind(|it| it.writes());
        let next = of_key[at..].iter().find(|it| it.outcome != Outcome::NotDone);
        // A deleted key looks the same if it is lost.
        last.is_some_and(|it| it.action != Action::Delete)
            && next.is_some_and(|it| !it.writes() && it.outcome == Outcome::Done)
    };
    let is_read = |restart| history.keys().any(|of_key| is_read_first(of_key, restart));
    (!restarts().all(is_read)).then_some(Hidden::Unread)
}

/// The most nodes that were dead together, or died between two syncs, of kills that take what was
/// not synchronised.
pub(super) fn dead_at_once(planned: &Planned, windows: &[Window]) -> Option<usize> {
    let lying = || windows.iter().filter(|it| it.has(FaultEffect::IgnoresSyncs));
    let lies = |node: u16, at_s: f64| {
        let mut then = lying().filter(|it| (it.from_s..=it.to_s + 0.05).contains(&at_s));
        then.any(|it| it.hit.is_some_and(|hit| hit.contains(node)))
    };
    let nodes = |window: &Window| {
        let all = window.hit.into_iter().flat_map(Node::numbers);
        Vec::from_iter(all.filter(|it| planned.kills_lose_writes() || lies(*it, window.from_s)))
    };
    let kills = || windows.iter().filter(|it| it.has(FaultEffect::Kills) && !nodes(it).is_empty());
    let is_honest = lying().next().is_none();
    let unsynced_s = match planned.cluster.engine.sync()? {
        (SyncPolicy::Interval, ms) if is_honest => ms as f64 / 1e3,
        _ => f64::INFINITY,
    };
    let counts = |it: &Window| it.from_s..=it.to_s.max(it.from_s + unsynced_s);
    let dead = |at_s| kills().filter(move |it| counts(it).contains(&at_s));
    kills().map(|it| BTreeSet::from_iter(dead(it.from_s).flat_map(nodes)).len()).max()
}

/// Whether two clocks may differ in speed by more than replicas allow for.
fn drift_apart(faults: &[Fault]) -> bool {
    let drifts = faults.iter().map(|it| it.trouble().drift_ppm());
    let (slowest, fastest) = drifts.fold((0, 0), |(low, high), it| (it.min(low), it.max(high)));
    fastest - slowest > 1_000
}

/// Whether the faults may take acknowledged writes from some node.
pub(super) fn may_forget(planned: &Planned) -> bool {
    let Copies { all_forget, any_forgets, .. } = copies(planned);
    all_forget || any_forgets
}

/// What the faults may do to the nodes that have acknowledged a write.
struct Copies {
    all_die: bool,
    all_forget: bool,
    any_forgets: bool,
    /// Nodes that forget unawares. Two quorums may have only these in common.
    lying: usize,
}

fn copies(planned: &Planned) -> Copies {
    let [mut ended, mut emptied, mut lying] = [const { BTreeSet::new() }; 3];
    let is_memory = planned.cluster.engine == EngineConfig::Memory;
    let buffers = planned.kills_lose_writes();
    let faults = cast(&planned.faults, planned);
    let with =
        |effect: FaultEffect| faults.iter().filter(move |it| it.recorded().has(effect.clone()));
    let hit = |fault: &Fault| Vec::from_iter(fault.nodes().iter().flat_map(|it| it.1.numbers()));
    for fault in with(FaultEffect::EndsNode) {
        let last_s = fault.trouble().last_begin_s();
        let has_lied = |node: &u16| {
            with(FaultEffect::IgnoresSyncs).any(|it| {
                it.trouble().time().0 <= last_s && it.nodes().iter().any(|it| it.1.contains(*node))
            })
        };
        ended.extend(hit(fault));
        emptied
            .extend(hit(fault).into_iter().filter(|_| fault.trouble().loses_disk() || is_memory));
        let drops_buffers = buffers && fault.recorded().has(FaultEffect::Kills);
        lying.extend(hit(fault).into_iter().filter(|node| drops_buffers || has_lied(node)));
    }
    // A node that is dead or cut off when it leaves takes its writes along.
    let may_silence = |fault: &Fault, node| match fault {
        _ if fault.moves_data() => false,
        Fault::Disk(disk) => disk.node.contains(node),
        _ => fault.process().is_none_or(|it| it.contains(node)),
    };
    let has_trouble = |node: &u16| faults.iter().any(|it| may_silence(it, *node));
    emptied.extend(with(FaultEffect::RemovesNode).flat_map(hit).filter(has_trouble));
    let w = planned.cell.w as usize;
    let replication = &planned.cluster.replication;
    // If one acceptor forgets unawares, a majority without a write can replace its last copy.
    let breaks_paxos = !replication.linearizable.is_empty()
        && (!lying.is_empty() || 2 * emptied.len() > replication.n);
    let may_lose_the_only = w == 1 && !faults.is_empty() && replication.remove_failed;
    Copies {
        all_die: ended.len() >= w,
        lying: lying.len(),
        any_forgets: !lying.is_empty() || !emptied.is_empty(),
        all_forget: breaks_paxos || may_lose_the_only || (&lying | &emptied).len() >= w,
    }
}
