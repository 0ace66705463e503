//! Who owns what is a matter of chance, and may decide a comparison of partitionings.

use super::matrix::Planned;
use super::report::trial::Mode;
use quorate_strategies::Choice;

const SEED: &str = "seed";

/// Whether each trial gets another ring: if partitionings are compared, and none has a seed.
/// None: the ring is not expected to decide.
pub fn are_drawn(cells: &[Planned]) -> Option<bool> {
    let all = || cells.iter().map(|it| &it.cluster.strategies.partitioning);
    if all().any(|it| Some(it) != all().next()) {
        return Some(!all().any(|it| it.settings().get(SEED).is_some_and(|seed| seed != 0)));
    }
    // Which keys a fault hits differs much from ring to ring.
    let hits_some_keys = |it: &Planned| {
        let has_load = it.cell.mode != Mode::Idle && it.target.name() == "quorate";
        let is_uneven = it.faults.iter().any(|fault| fault.target() != "all");
        has_load && is_uneven && u32::from(it.cluster.nodes) > it.cell.n
    };
    cells.iter().any(hits_some_keys).then_some(false)
}

/// Gives each trial another ring, if [`are_drawn`] has said so.
pub fn draw(trials: &mut [Planned], are_drawn: Option<bool>) {
    for Planned { cluster, seed, .. } in trials.iter_mut().filter(|_| are_drawn == Some(true)) {
        let choice = &mut cluster.strategies.partitioning;
        let mut settings = choice.settings().clone();
        settings.entry(SEED).and_modify(|it| *it = (*seed >> 32).into());
        if let Ok(drawn) = Choice::new(choice.name(), settings) {
            *choice = drawn;
        }
    }
}
