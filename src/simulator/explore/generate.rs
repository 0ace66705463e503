//! Generates a random scenario from a seed.
//!
//! Each scenario has only some kinds of faults, chosen at random. With all kinds at once, the
//! cluster would rarely do anything interesting. This is swarm testing (Groce, Zhang, Eide, Chen,
//! Regehr: "Swarm Testing", ISSTA 2012).

mod aging;
mod atomics;
mod bad_days;
mod centers;
mod choices;
mod clock_steps;
mod cluster;
mod faults;
mod keyspaces;
mod load;
mod members;
mod operators;
mod placement;
mod refusals;
mod snapshots;
mod straggler;

use super::active_faults::ActiveFaults;
use super::fault::{Fault, Faults};
use super::plan::Plan;
use crate::random::{Purpose, stream};
use crate::scenario::{InvalidSetting, Setup, Statement};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Change, Stamp};
use quorate_strategies::registry::AnyChoice;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::collections::BTreeSet;

/// The options for all scenarios.
#[derive(Clone, Debug, PartialEq)]
pub struct ScenarioOptions {
    pub nodes: u16,
    pub n: Option<usize>,
    /// The allowed kinds of faults. Each scenario has some of them.
    pub faults: Faults,
    /// The conflict strategy. None: each scenario has a random one.
    pub conflict: Option<String>,
    /// All keys are linearizable. Otherwise a seed in five has one such key.
    pub linearizable: bool,
    /// Every scenario has data centres. Otherwise a seed in seven has, unless `n` is given.
    pub data_centers: bool,
}

impl Default for ScenarioOptions {
    fn default() -> Self {
        let (faults, linearizable) = (Faults::default(), false);
        ScenarioOptions {
            nodes: 5,
            n: None,
            faults,
            conflict: None,
            linearizable,
            data_centers: false,
        }
    }
}

/// Generates the scenario of a seed. The same seed and options always give the same scenario.
///
/// # Errors
/// If the options are invalid, for example with more copies than nodes.
pub fn generate(seed: u64, shape: &ScenarioOptions) -> Result<Plan, InvalidSetting> {
    super::search::Search::from(shape.clone()).generate(seed)
}

/// With these strategies in the place of those that the seed would have.
pub(super) fn generate_with(
    seed: u64,
    shape: &ScenarioOptions,
    strategies: &[AnyChoice],
) -> Result<Plan, InvalidSetting> {
    let resolver = strategies.iter().find(|it| matches!(it, AnyChoice::Conflict(_)));
    let conflict = resolver.map(|it| it.name().to_string()).or_else(|| shape.conflict.clone());
    let shape = &ScenarioOptions { conflict, ..shape.clone() };
    let random = Xoshiro256PlusPlus::seed_from_u64(stream(seed, Purpose::Scenario));
    let mut generator = Generator::new(random, shape);
    let mut setup = generator.cluster(seed, shape);
    setup.mark_displaced();
    strategies.iter().for_each(|it| setup.choose(it));
    let config = setup.config()?;
    generator.learn_values(&config);
    generator.collects = setup.get("grace").is_some();
    generator.strict_clocks = needs_good_clocks(&setup);
    generator.active_faults = ActiveFaults::new(&config);
    generator.outsider = u64::from(config.members) + 1;
    generator.locations.clone_from(&config.locations);
    generator.body(config.cluster.limits.stream_kib_per_s == 1);
    generator.edit_files(&mut setup);
    let keyspaces = generator.add_keyspaces(&mut setup);
    let locks = keyspaces.iter().filter(|it| it.linearizable).cloned();
    let plain = config.cluster.is_linearizable(b"k1").then(|| "k1".to_string());
    let locks = Vec::from_iter(plain.into_iter().chain(locks.map(|it| it.prefix)));
    for prefix in &locks {
        generator.add_atomics(&format!("{prefix}a"));
    }
    generator.add_backups();
    generator.add_refusals(&config, &locks);
    generator.add_bad_days(&mut setup, &keyspaces, config.members);
    generator.add_choices(&mut setup);
    generator.add_consent(&mut setup);
    generator.add_partitioner(&mut setup);
    generator.add_probes(&mut setup);
    setup.mark_displaced();
    strategies.iter().for_each(|it| setup.choose(it));
    generator.add_rebalances(&mut setup);
    generator.add_snapshots(&mut setup, &config, &locks);
    generator.add_clock_steps(&locks);
    Ok(Plan { setup, body: generator.body })
}

/// Generates a scenario that begins with the statements of `from`, and continues with random ones.
///
/// # Errors
/// As for [`generate`].
pub fn go_on(seed: u64, shape: &ScenarioOptions, from: &Plan) -> Result<Plan, InvalidSetting> {
    let random = Xoshiro256PlusPlus::seed_from_u64(stream(seed, Purpose::Scenario));
    let mut generator = Generator::new(random, shape);
    generator.collects = from.setup.get("grace").is_some();
    generator.strict_clocks = needs_good_clocks(&from.setup);
    let config = from.setup.config()?;
    generator.learn_values(&config);
    generator.active_faults = ActiveFaults::new(&config);
    generator.outsider = u64::from(config.members) + 1;
    generator.locations.clone_from(&config.locations);
    // No value may be written twice, so new values get higher numbers.
    generator.requests = from.body.len() as u32;
    from.body.iter().for_each(|statement| generator.add(statement.clone()));
    generator.rounds();
    Ok(Plan { setup: from.setup.clone(), body: generator.body })
}

/// Whether it is a request of the rounds. What is woven in follows only those.
fn is_plain_request(statement: &Statement) -> bool {
    matches!(statement, Statement::Request(it) if it.key.starts_with(b"k") && it.key.len() == 2)
}

/// Whether the nodes tolerate only small differences between clocks, or keep their promises only if
/// no clock drifts by more than a real one does.
fn needs_good_clocks(setup: &Setup) -> bool {
    setup.get("max_clock_drift").is_some() || setup.get("conflict") != Some("vector_clock")
}

struct Generator {
    random: Xoshiro256PlusPlus,
    nodes: u16,
    /// The kinds of faults in this scenario.
    faults: BTreeSet<Fault>,
    /// Those that the options allow.
    allowed: BTreeSet<Fault>,
    body: Vec<Statement>,
    active_faults: ActiveFaults,
    /// Whether the values of the keys are counters, or sets.
    counts: bool,
    has_sets: bool,
    /// Whether tombstones are removed while the scenario runs.
    collects: bool,
    grows_only: bool,
    /// The nodes from this id on have not been asked to join yet.
    outsider: u64,
    /// The data centre of each node. Empty: there are none.
    locations: Vec<String>,
    /// Whether the replication factor may change.
    resizes: bool,
    /// See [`needs_good_clocks`].
    strict_clocks: bool,
    /// Sizes of this seed.
    rounds: u32,
    keys: u32,
    clients: u32,
    /// In percent: what a round does, and what a request is.
    fault_share: u32,
    heal_share: u32,
    /// In percent: the faults after which the cluster has time to recover.
    calm_share: u32,
    get_share: u32,
    delete_share: u32,
    ttl_share: u32,
    context_share: u32,
    level_share: u32,
    retry_share: u32,
    /// The longest time between two rounds, in microseconds.
    round_us: u64,
    requests: u32,
}

impl Generator {
    fn new(mut random: Xoshiro256PlusPlus, shape: &ScenarioOptions) -> Self {
        let mut share = |of: &[u32]| of[random.random_range(0..of.len())];
        let rounds = share(&[8, 20, 40, 80]);
        let (keys, clients) = (share(&[1, 1, 2, 4]), share(&[1, 2, 4]));
        let (fault_share, heal_share) = (share(&[10, 25, 50]), share(&[10, 30, 60]));
        let (get_share, delete_share) = (share(&[10, 30, 60]), share(&[0, 0, 5, 20]));
        let ttl_share = share(&[0, 0, 0, 20, 60]);
        let (calm_share, retry_share) = (share(&[0, 0, 20]), share(&[0, 0, 50]));
        let (context_share, level_share) = (share(&[0, 30, 70]), share(&[0, 0, 20]));
        let round_us = [2_000, 20_000, 100_000, 500_000][share(&[0, 1, 2, 3]) as usize];
        let chance = share(&[0, 15, 30, 60]);
        let only = random.random_range(0..shape.faults.0.len().max(1));
        let faults = shape.faults.0.iter().copied().enumerate();
        let faults = faults.filter(|(at, _)| *at == only || random.random_range(0..100) < chance);
        let faults = faults.map(|(_, fault)| fault).collect();
        Generator {
            random,
            nodes: shape.nodes,
            faults,
            allowed: shape.faults.0.clone(),
            body: Vec::new(),
            active_faults: ActiveFaults::default(),
            counts: false,
            has_sets: false,
            collects: false,
            grows_only: false,
            outsider: u64::MAX,
            locations: Vec::new(),
            resizes: shape.n.is_none(),
            strict_clocks: false,
            rounds,
            keys,
            clients,
            fault_share,
            heal_share,
            calm_share,
            get_share,
            delete_share,
            ttl_share,
            context_share,
            level_share,
            retry_share,
            round_us,
            requests: 0,
        }
    }

    /// Asks the resolver which writes it takes.
    fn learn_values(&mut self, config: &crate::Config) {
        let resolver = config.cluster.strategies.conflict.build();
        (self.counts, self.has_sets) = (resolver.is_counter(), resolver.is_set());
        let shrink = if self.has_sets { Change::Delete } else { Change::Increment(-1) };
        self.grows_only = resolver.apply(None, &shrink, None, Stamp::new(1, 1)).is_err();
    }

    fn body(&mut self, imports: bool) {
        // The nodes need some time to receive heartbeats from each other.
        self.tick(300_000);
        self.grow();
        if imports {
            self.import();
        }
        self.rounds();
        self.age_counter();
    }

    fn rounds(&mut self) {
        self.add_center();
        if self.faults.contains(&Fault::Members) && self.chance(60) {
            // Later there is mostly a fault that keeps a change from ending.
            self.change_members();
        }
        for _ in 0..self.rounds {
            self.trouble_center();
            if self.chance(self.heal_share) {
                self.heal_one();
            }
            if !self.faults.is_empty() && self.chance(self.fault_share) {
                self.inject_fault();
            }
            for _ in 0..self.range(1..=4) {
                self.request_anywhere();
            }
            self.wait(100, self.round_us);
        }
        if self.collects && self.allowed.contains(&Fault::Hold) && self.chance(50) {
            let from = self.node();
            self.straggle(from);
        }
    }

    /// Adds a statement if it is possible.
    fn add(&mut self, statement: Statement) {
        if self.active_faults.allows(&statement) {
            self.active_faults.apply(&statement);
            self.body.push(statement);
        }
    }

    fn tick(&mut self, us: u64) {
        self.add(Statement::Tick(us));
    }

    /// Lets a random time pass, in microseconds.
    fn wait(&mut self, least_us: u64, most_us: u64) {
        let us = self.log_uniform(least_us, most_us);
        self.tick(us);
    }

    fn chance(&mut self, percent: u32) -> bool {
        self.random.random_range(0..100) < percent
    }

    fn range(&mut self, range: std::ops::RangeInclusive<u64>) -> u64 {
        self.random.random_range(range)
    }

    fn pick<T: Copy>(&mut self, of: &[T]) -> T {
        of[self.random.random_range(0..of.len())]
    }

    /// A random number for which all orders of magnitude are equally likely. It is rounded to two
    /// digits, so that scripts are easy to read.
    fn log_uniform(&mut self, least: u64, most: u64) -> u64 {
        let (low, high) = ((least as f64).ln(), (most as f64).ln());
        let drawn = (low + (high - low) * self.random.random::<f64>()).exp() as u64;
        let unit = 10u64.pow(drawn.max(1).ilog10().saturating_sub(1));
        (drawn / unit * unit).clamp(least, most)
    }

    fn node(&mut self) -> NodeId {
        NodeId(self.random.random_range(1..=u64::from(self.nodes)))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn a_seed_is_a_scenario_and_another_seed_another_one() {
        let shape = ScenarioOptions::default();
        assert_eq!(generate(7, &shape).unwrap(), generate(7, &shape).unwrap());
        assert_ne!(generate(7, &shape).unwrap(), generate(8, &shape).unwrap());
    }

    #[test]
    fn only_allowed_faults_occur_and_all_of_them_do() {
        let text = |faults: &str| {
            let shape =
                ScenarioOptions { faults: faults.parse().unwrap(), ..ScenarioOptions::default() };
            let plans = (0..300).map(|seed| generate(seed, &shape).unwrap());
            let lines = plans.flat_map(|plan| {
                [plan.setup.to_string()]
                    .into_iter()
                    .chain(plan.body.into_iter().map(|statement| statement.to_string()))
            });
            lines.collect::<Vec<_>>().join("\n")
        };
        let words = [
            "crash ",
            "power_cut ",
            "empty",
            " rot",
            " snapshot",
            " restored",
            " image",
            "partition ",
            "cut n",
            "hold ",
            "pause ",
            "suspend ",
            "offset=",
            " full",
            " slow=",
            " flaky=",
            "loss=",
            "duplicate=",
            "reorder=",
            "join ",
            " replaces ",
            "\nleave ",
            "force_leave ",
            "cancel",
            "resize ",
            " via=",
        ];
        let (without, with) = (text("none"), text("all"));
        for word in words {
            assert!(!without.contains(word), "{word}");
            assert!(with.contains(word), "{word}");
        }
    }

    #[test]
    fn more_copies_than_nodes_are_refused() {
        let shape = ScenarioOptions { nodes: 2, n: Some(3), ..ScenarioOptions::default() };
        assert!(generate(1, &shape).is_err());
    }
}
