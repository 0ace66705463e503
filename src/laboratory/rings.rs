//! Who owns what is a matter of chance with `vnodes`, and may decide a comparison of partitionings.

use super::matrix::Planned;
use quorate_strategies::Choice;

const SEED: &str = "seed";

/// Gives each repeat other tokens, if the partitioning is compared and no seed is chosen for it.
pub fn draw(mut cells: Vec<Planned>, repeat: u32) -> Vec<Planned> {
    let all = || cells.iter().map(|it| &it.cluster.strategies.partitioning);
    let is_compared = all().any(|it| Some(it) != all().next());
    if !is_compared || all().any(|it| it.settings().get(SEED).is_some_and(|seed| seed != 0)) {
        return cells;
    }
    for choice in cells.iter_mut().map(|it| &mut it.cluster.strategies.partitioning) {
        let mut settings = choice.settings().clone();
        settings.entry(SEED).and_modify(|seed| *seed = (repeat - 1).into());
        if let Ok(drawn) = Choice::new(choice.name(), settings) {
            *choice = drawn;
        }
    }
    cells
}
