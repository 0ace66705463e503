//! Repeats the cells in rounds, so that a slow minute does not hit one choice alone.

use super::{Plan, Planned};
use crate::common::seeds::mix;
use crate::settings::spec::{Backend, Experiment, Fresh, Order};
use rand::SeedableRng;
use rand::seq::SliceRandom;
use rand_xoshiro::Xoshiro256PlusPlus;

/// The cells in the order of the round with this number, from 1. `repeats` is that of the run.
pub fn round(spec: &Experiment, cells: Vec<Planned>, number: u32, repeats: u32) -> Vec<Planned> {
    let by_default = if repeats > 1 { Order::Shuffled } else { Order::Listed };
    let is_shuffled = spec.order.unwrap_or(by_default) == Order::Shuffled;
    let mut round = group(cells, is_shuffled);
    if is_shuffled {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(mix(spec.seed, number.into()));
        round.iter_mut().for_each(|shared| shared.shuffle(&mut random));
        round.shuffle(&mut random);
    }
    round.concat()
}

/// Priming takes minutes, so a primed cluster serves all its repeats.
pub fn for_priming(spec: &Experiment, trials: Vec<Planned>) -> Vec<Planned> {
    let is_primed = spec.prime_s > 0.0 && spec.cluster.fresh != Fresh::PerTrial;
    if is_primed { group(trials, false).concat() } else { trials }
}

/// Trials that can share a cluster side by side, in the order of the first of each kind. Those
/// that get their own anyway are shuffled one by one.
fn group(cells: Vec<Planned>, is_shuffled: bool) -> Vec<Vec<Planned>> {
    let mut groups: Vec<Vec<Planned>> = Vec::new();
    for cell in cells {
        let is_alone = is_shuffled
            && cell.backend == Backend::Processes
            && cell.cluster.fresh == Fresh::PerTrial;
        match groups.iter_mut().find(|group| !is_alone && group[0].shares_cluster(&cell)) {
            Some(group) => group.push(cell),
            None => groups.push(vec![cell]),
        }
    }
    groups
}

impl Plan {
    /// The trials of each entry of `added_repeats`.
    pub fn added(&self) -> Vec<Vec<Planned>> {
        let cells = Vec::from_iter(self.trials.iter().filter(|it| it.cell.repeat == 1).cloned());
        let planned = self.trials.iter().map(|it| it.cell.repeat).max().unwrap_or(1);
        let mut added = 0;
        let batch = |count: &u32| {
            let mut trials = Vec::new();
            for _ in 0..*count {
                added += 1;
                for mut trial in round(&self.spec, cells.clone(), planned + added, planned + added)
                {
                    trial.cell.repeat = self.spec.repeats_on(trial.backend) + added;
                    trials.push(self.seeded(trial, 0));
                }
            }
            for_priming(&self.spec, trials)
        };
        self.spec.added_repeats.iter().map(batch).collect()
    }

    /// Its own trials, and then the added ones.
    pub fn with_added(&self) -> Vec<Planned> {
        [self.trials.clone(), self.added().concat()].concat()
    }
}
