//! Who owns what is a matter of chance, and may decide a comparison of partitionings.

use super::Planned;
use crate::common::error::SpecError;
use crate::settings::faults::Fault;
use crate::settings::faults::node::Node;
use crate::settings::parse::Source;
use crate::settings::spec::{Backend, Experiment};
use quorate_report::record::Mode;
use quorate_strategies::Choice;
use quorate_strategies::partitioning::Partitioning;
use std::collections::BTreeSet;

const SEED: &str = "seed";
/// Seeds of `vnodes` that are closer than this give nearly the same tokens to other nodes.
const CLOSE: u64 = 1 << 16;

/// Whether chance would decide a comparison of these cells, if they kept their rings.
fn may_decide(cells: &[Planned]) -> bool {
    // Which keys a fault or a slow link hits differs much from ring to ring. Even if all nodes own
    // a key, the ring says which of them are asked first.
    let hits_some_keys = |it: &Planned| {
        let has_load =
            it.cell.mode != Mode::Idle && (!it.target.build().is_other() || has_fixed_slots(it));
        let hits_all = |it: &Fault| matches!(it.process(), Some(Node::DataCenter(_)));
        let is_uneven = !it.faults.iter().all(hits_all)
            || it.network.bytes_per_s.is_some()
            || it.cluster.centers().len() > 1;
        has_load && is_uneven && it.cluster.nodes > 1
    };
    compare_partitionings(cells) || cells.iter().any(hits_some_keys)
}

fn compare_partitionings(cells: &[Planned]) -> bool {
    let all = || cells.iter().map(|it| &it.cluster.strategies.partitioning);
    all().any(|it| Some(it) != all().next())
}

fn has_fixed_slots(cell: &Planned) -> bool {
    ["redis_cluster", "valkey_cluster"].contains(&cell.target.name())
}

/// Whether a `seed` of the partitioning names the ring. The default of 0 names none.
fn names_ring(cell: &Planned) -> bool {
    cell.cluster.strategies.partitioning.settings().get(SEED).is_some_and(|seed| seed != 0)
}

/// Marks the cells that get another ring in each repeat, and says whether all do. None: they do
/// not, and the ring is not expected to decide. For a simulated cell, no other cell matters.
pub fn decide(
    source: &Source,
    spec: &Experiment,
    cells: &mut [Planned],
) -> Result<Option<bool>, SpecError> {
    let is_asked = spec.draw_rings == Some(true);
    if is_asked && cells.iter().any(names_ring) {
        let message = "would replace the ring that a `seed` of the partitioning names; allowed: \
                       one of the two";
        return Err(source.error("draw_rings", message));
    }
    if is_asked && cells.iter().any(has_fixed_slots) {
        let message = "`redis_cluster` places keys by their names alone; allowed: without it, and \
                       with several values of `workload.key_prefix`";
        return Err(source.error("draw_rings", message));
    }
    let on_processes = compare_partitionings(cells)
        && !cells.iter().any(|it| names_ring(it) || has_fixed_slots(it));
    for cell in cells.iter_mut() {
        let by_default = cell.backend == Backend::Simulation || on_processes;
        cell.draws_ring = spec.draw_rings.unwrap_or(by_default) && !names_ring(cell);
    }
    let all_draw = cells.iter().all(|it| it.draws_ring);
    Ok((all_draw || may_decide(cells)).then_some(all_draw))
}

/// What a sweep over the seeds of rings may not be expected to do.
pub fn notes(cells: &[Planned]) -> impl Iterator<Item = String> {
    let seed_of = |it: &Planned| {
        let choice = &it.cluster.strategies.partitioning;
        choice.settings().get(SEED)?.as_u64().filter(|_| choice.name() == "vnodes")
    };
    let seeds = BTreeSet::from_iter(cells.iter().filter(|it| !it.draws_ring).filter_map(seed_of));
    let are_close = seeds.iter().zip(seeds.iter().skip(1)).any(|(low, high)| high - low < CLOSE);
    let close = "note: `vnodes` seeds this close give nearly the same tokens to other nodes; for \
                 independent rings, use `repeats` and `draw_rings: true`";
    let is_mixed = cells.iter().any(names_ring) && cells.iter().any(|it| it.draws_ring);
    let mixed = "note: a partitioning with the default `seed: 0` gets another ring in each \
                 repeat; `draw_rings: false` keeps its ring";
    are_close.then_some(close).into_iter().chain(is_mixed.then_some(mixed)).map(String::from)
}

/// Gives a trial the ring that follows from its seed, if it draws one.
pub fn draw(trial: &mut Planned) {
    if trial.draws_ring {
        set_seed(&mut trial.cluster.strategies.partitioning, trial.seed >> 32);
    }
}

/// Gives a trial that would draw its ring the default one.
pub fn keep_default(trial: &mut Planned) {
    if std::mem::take(&mut trial.draws_ring) {
        set_seed(&mut trial.cluster.strategies.partitioning, 0);
    }
}

fn set_seed(choice: &mut Choice<Partitioning>, seed: u64) {
    let mut settings = choice.settings().clone();
    settings.entry(SEED).and_modify(|it| *it = seed.into());
    if let Ok(seeded) = Choice::new(choice.name(), settings) {
        *choice = seeded;
    }
}
