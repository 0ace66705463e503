//! The options of a random search, with the strategies that it is to use.
//!
//! A family without a given strategy gets a built-in one, or in half of the seeds one that another
//! crate has registered. Those are drawn from a stream of their own, so a program without any plays
//! the same scenario for each seed.

use super::coverage::Coverage;
use super::generate::{ScenarioOptions, generate_with};
use super::plan::Plan;
use super::run::play_covered;
use super::run::{FoundViolation, Totals};
use crate::scenario::{FAMILIES, InvalidSetting, ScenarioError};
use quorate_strategies::guard::{Breach, Scope, caught};
use quorate_strategies::registry::AnyChoice;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::SplitMix64;
use rayon::prelude::*;
use std::ops::Range;

#[derive(Clone, Debug, Default)]
pub struct Search {
    pub options: ScenarioOptions,
    given: Vec<AnyChoice>,
    registered: Vec<AnyChoice>,
}

/// Why a search has ended early.
#[derive(Debug, thiserror::Error)]
pub enum Stopped {
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
    #[error("seed {seed}: {breach}")]
    Breach { seed: u64, breach: Breach },
}

/// The result of many seeds.
#[derive(Clone, Debug, Default)]
pub struct Summary {
    pub seeds: u64,
    pub totals: Totals,
    /// The seeds whose scenarios have violated an invariant, in ascending order.
    pub violations: Vec<(u64, FoundViolation)>,
}

impl From<ScenarioOptions> for Search {
    fn from(options: ScenarioOptions) -> Search {
        let is_open = |it: &AnyChoice| it.family() != "conflict" || options.conflict.is_none();
        let mut registered = AnyChoice::outside();
        registered.retain(|it| FAMILIES.contains(&it.family()) && is_open(it));
        Search { options, given: Vec::new(), registered }
    }
}

impl Search {
    /// Uses a strategy in every scenario.
    ///
    /// # Errors
    /// If its family has one already, or is not simulated.
    pub fn give(&mut self, choice: AnyChoice) -> Result<(), String> {
        let family = choice.family();
        if !FAMILIES.contains(&family) {
            let allowed = FAMILIES.join(", ");
            return Err(format!(
                "scenarios use no {family} strategy, so test it with `laws`; allowed: {allowed}"
            ));
        } else if self.given.iter().any(|it| it.family() == family) {
            return Err(format!("two {family} strategies; allowed: one of each family"));
        }
        self.registered.retain(|it| it.family() != family);
        self.given.push(choice);
        Ok(())
    }

    /// The strategies that take the place of those that a seed would have.
    pub(super) fn strategies(&self, seed: u64) -> Vec<AnyChoice> {
        let (mut random, mut all) = (SplitMix64::seed_from_u64(seed), self.given.clone());
        for of_family in self.registered.chunk_by(|a, b| a.family() == b.family()) {
            all.extend(of_family.get(random.random_range(0..2 * of_family.len())).cloned());
        }
        all
    }

    /// # Errors
    /// If the options are invalid.
    pub fn generate(&self, seed: u64) -> Result<Plan, InvalidSetting> {
        generate_with(seed, &self.options, &self.strategies(seed))
    }

    /// The resolvers of other crates that it may use.
    pub fn outside_resolvers(&self) -> Vec<AnyChoice> {
        let named =
            self.options.conflict.iter().map(|it| AnyChoice::read("conflict", it.as_str().into()));
        let all = self.given.iter().chain(&self.registered).cloned().chain(named.flatten());
        all.filter(|it| it.is_outside() && matches!(it, AnyChoice::Conflict(_))).collect()
    }

    /// For each strategy of another crate that is drawn, in how many of these seeds.
    pub fn draws(&self, seeds: Range<u64>) -> Vec<(String, usize)> {
        let count = |it| seeds.clone().filter(|seed| self.strategies(*seed).contains(it)).count();
        self.registered.iter().map(|it| (it.label(), count(it))).collect()
    }

    /// Runs the scenarios of all these seeds at once, and tells what they have covered.
    ///
    /// # Errors
    /// If the options are invalid, or a strategy breaks its contract or panics.
    pub fn cover(&self, seeds: Range<u64>) -> Result<(Summary, Coverage), Stopped> {
        let play = |seed| {
            let scope = Scope::titled(format!("seed {seed}"));
            let played =
                scope.enter(|| caught(|| play_covered(&self.generate(seed)?.statements()?)));
            match scope.breaches().into_iter().next().map_or(played, Err) {
                Ok(played) => Ok(played?),
                Err(breach) => Err(Stopped::Breach { seed, breach }),
            }
        };
        // All of them, so that the error is that of the lowest seed.
        let runs: Vec<_> = seeds.clone().into_par_iter().map(play).collect();
        let (mut summary, mut coverage) = (Summary::default(), Coverage::default());
        for (seed, played) in seeds.zip(runs) {
            let (run, _, covered) = played?;
            summary.seeds += 1;
            summary.totals.add(run.totals);
            summary.violations.extend(run.violation.map(|violation| (seed, violation)));
            coverage.add(covered);
        }
        Ok((summary, coverage))
    }
}
