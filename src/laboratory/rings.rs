//! Who owns what is a matter of chance with `vnodes`, and may decide a comparison of partitionings.

use super::matrix::Planned;
use quorate_strategies::Choice;

const SEED: &str = "seed";

/// Gives each trial other tokens, if the partitioning is compared and no seed is chosen for it.
pub fn draw(trials: &mut [Planned]) {
    let all = || trials.iter().map(|it| &it.cluster.strategies.partitioning);
    let is_compared = all().any(|it| Some(it) != all().next());
    if !is_compared || all().any(|it| it.settings().get(SEED).is_some_and(|seed| seed != 0)) {
        return;
    }
    for Planned { cluster, seed, .. } in trials {
        let choice = &mut cluster.strategies.partitioning;
        let mut settings = choice.settings().clone();
        settings.entry(SEED).and_modify(|it| *it = (*seed >> 32).into());
        if let Ok(drawn) = Choice::new(choice.name(), settings) {
            *choice = drawn;
        }
    }
}
