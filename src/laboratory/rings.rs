//! Who owns what is a matter of chance with `vnodes`, and may decide a comparison of partitionings.

use super::matrix::Planned;
use quorate_strategies::Choice;

const SEED: &str = "seed";

/// Whether the partitioning is compared, and no seed is chosen for it.
pub fn are_drawn(cells: &[Planned]) -> bool {
    let all = || cells.iter().map(|it| &it.cluster.strategies.partitioning);
    let is_compared = all().any(|it| Some(it) != all().next());
    is_compared && !all().any(|it| it.settings().get(SEED).is_some_and(|seed| seed != 0))
}

/// Whether the repeats of a cell differ in their tokens. None: no such rings are compared.
pub fn were_drawn(trials: &[Planned]) -> Option<bool> {
    let rings = || trials.iter().map(|it| (&it.cell.labels, &it.cluster.strategies.partitioning));
    let (labels, first) = rings().find(|(_, it)| it.settings().contains_key(SEED))?;
    let is_compared = labels.keys().any(|name| name.contains("partitioning"));
    let repeats = trials.iter().any(|it| it.cell.repeat > 1);
    (is_compared && repeats).then(|| rings().any(|it| it.0 == labels && it.1 != first))
}

/// Gives each trial other tokens.
pub fn draw(trials: &mut [Planned]) {
    for Planned { cluster, seed, .. } in trials {
        let choice = &mut cluster.strategies.partitioning;
        let mut settings = choice.settings().clone();
        settings.entry(SEED).and_modify(|it| *it = (*seed >> 32).into());
        if let Ok(drawn) = Choice::new(choice.name(), settings) {
            *choice = drawn;
        }
    }
}
