//! How often capacities and gates are wrong, on synthetic trials whose truth is known.
#![allow(clippy::unwrap_used, clippy::print_stdout)]

use crate::compare::Guard;
use crate::compare::gate::{Split, difference_within};
use crate::metric::Metric;
use crate::record::{Mode, Run, RunInfo, Trial};
use crate::sample::{self, Matrix};
use crate::verdict::Outcome;
use crate::verdict::search::RateSearch;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use rayon::prelude::*;

/// A trial that has only its memory, so that thousands of runs are quick.
fn bare_trial() -> Trial {
    let matrix =
        Matrix { levels: &[(2, 2)], workloads: &["a"], rates: &[9.0], repeats: 1, seconds: 1 };
    let mut trial = sample::trials(&matrix).remove(0);
    trial.processes.truncate(1);
    (trial.operations, trial.by_node, trial.series) = Default::default();
    trial.schedule.lag = crate::record::growing_histogram();
    trial
}

fn empty_run(answer: &str) -> Run {
    let answer = serde_yaml::from_str(answer).unwrap();
    Run::new(RunInfo { answer, targets: Vec::new(), ..sample::info() }, Vec::new())
}

/// A factor around 1, whose logarithm has this deviation.
fn noise(random: &mut Xoshiro256PlusPlus, deviation: f64) -> f64 {
    (deviation * ((0..12).map(|_| random.random::<f64>()).sum::<f64>() - 6.0)).exp()
}

/// Whether a search confirms its bounds, and they contain the rate that half of the trials sustain.
fn contains_capacity(seed: u64, deviation: f64, precision: f64) -> bool {
    let random = &mut Xoshiro256PlusPlus::seed_from_u64(seed);
    let (capacity, mut run) = (random.random_range(500.0..20_000.0), empty_run("highest: rate"));
    let bare = bare_trial();
    run.design.search.precision = precision;
    loop {
        let tried = run.trials.iter().map(|it| (crate::verdict::capacity::offered(it), it));
        let next = RateSearch(run.design.search).after(&run.info, &Vec::from_iter(tried), 5, 0);
        let Some((rate, repeat)) = next else { break };
        let mut trial = bare.clone();
        (trial.cell.mode, trial.cell.repeat) = (Mode::Open { rate }, repeat);
        trial.saturated = rate > capacity * noise(random, deviation);
        run.trials.push(trial);
    }
    crate::verdict::complete(&mut run);
    let bounds =
        Vec::from_iter(run.trials.iter().filter_map(|it| Metric::capacity().read(it).ends()));
    bounds.len() >= 5 && (bounds[0].0..=bounds[0].1).contains(&capacity)
}

#[test]
fn the_bounds_contain_a_noisy_capacity_in_95_of_100_searches() {
    for (deviation, precision) in [(0.02, 0.1), (0.05, 0.1), (0.1, 0.1), (0.02, 0.02)] {
        let seeds = (0..200).into_par_iter();
        let contained = seeds.filter(|it| contains_capacity(*it, deviation, precision)).count();
        println!("deviation {deviation}, precision {precision}: {contained} of 200");
        assert!(contained >= 190, "{contained} of 200 with {deviation} and {precision}");
    }
}

/// A gate on eight repeats with 5 % noise, after a change by `ratio`. Until it `ends`, eight more
/// are added, up to four times.
fn gate(seed: u64, ratio: f64, guard: &str, ends: fn(Option<bool>) -> bool) -> Option<bool> {
    let (random, mut run) = (&mut Xoshiro256PlusPlus::seed_from_u64(seed), empty_run("null"));
    let (spec, bare) = (serde_json::json!({"matrix": {"binary": ["old", "new"]}}), bare_trial());
    let guards = [Guard::parse(guard).unwrap()];
    loop {
        for (name, times) in [("old", 1.0), ("new", ratio)].repeat(8) {
            let mut trial = bare.clone();
            trial.cell.labels.insert("binary".into(), name.into());
            trial.processes[0].resident_peak_mib = 100.0 * times * noise(random, 0.05);
            run.trials.push(trial);
        }
        let found = difference_within(&run, &spec, &Split::default(), &guards).unwrap();
        let verdict = guards[0].fails(&found).ok();
        if ends(verdict) || run.design.added_repeats.len() == 4 {
            return verdict;
        }
        run.design.added_repeats.push(8);
    }
}

#[test]
fn a_gate_catches_a_regression_and_seldom_raises_a_false_alarm() {
    // In how many of 400 runs it fails, and in how many it passes.
    let count = |ratio: f64, guard: &str, ends: fn(Option<bool>) -> bool| {
        let all: Vec<_> = (0..400).into_par_iter().map(|it| gate(it, ratio, guard, ends)).collect();
        let counts = [true, false].map(|fails| all.iter().filter(|it| **it == Some(fails)).count());
        println!("{ratio} against {guard}: {counts:?} of 400");
        counts
    };
    let (usual, any) = ("memory_mib > 1.1x", "memory_mib > 1x");
    for ends in [|_| true, |it: Option<bool>| it.is_some()] {
        assert!(matches!(count(1.2, usual, ends), [360..=400, 0]));
        assert!(matches!(count(1.0, usual, ends), [0..=20, 300..=400]));
    }
    // Nor does it help to add repeats until the gate says what one wants.
    assert!(count(1.0, any, |it| it == Some(true))[0] <= 20);
    assert!(count(1.1, usual, |it| it == Some(false))[1] <= 20);
}

/// How the trials of a synthetic run vary: by a factor for each seed, and one for each trial.
#[derive(Clone, Copy, Debug)]
struct Design {
    loads: u32,
    repeats: u32,
    deviations: [f64; 2],
    /// A sum with a long tail in place of a figure that varies by a factor.
    adds_up: bool,
}

impl Design {
    /// The choices `old` and `new`, which has `ratio` times as much, with common seeds.
    fn run(self, bare: &Trial, seed: u64, ratio: f64) -> Run {
        let random = &mut Xoshiro256PlusPlus::seed_from_u64(seed);
        let mut run = empty_run(&format!("{{lowest: {}, where: []}}", self.metric()));
        for (load, repeat) in
            (1..=self.loads).flat_map(|it| (1..=self.repeats).map(move |n| (it, n)))
        {
            let (seed, shared) = (random.random(), noise(random, self.deviations[0]));
            for (name, times) in [("old", 1.0), ("new", ratio)] {
                let mut trial = bare.clone();
                trial.cell.labels.insert("binary".into(), name.into());
                (trial.cell.mode, trial.cell.repeat) = (Mode::Open { rate: load.into() }, repeat);
                let tail = if self.adds_up && random.random_bool(0.15) { 20.0 } else { 1.0 };
                let value = 100.0 * times * shared * tail * noise(random, self.deviations[1]);
                (trial.seed, trial.processes[0].resident_peak_mib) = (seed, value);
                trial.counters.insert("hints".into(), value);
                run.trials.push(trial);
            }
        }
        run
    }

    fn metric(self) -> &'static str {
        if self.adds_up { "counter.hints" } else { "memory_mib" }
    }

    /// In how many runs a ranking has a winner, and in how many a gate fails.
    fn alarms(self, runs: u64, ratio: f64, edit: fn(&mut Run)) -> [u64; 2] {
        let (spec, bare) =
            (serde_json::json!({"matrix": {"binary": ["old", "new"]}}), bare_trial());
        let guards = [Guard::parse(&format!("{} > 1x", self.metric())).unwrap()];
        let of_run = |seed| {
            let mut run = self.run(&bare, seed, ratio);
            edit(&mut run);
            let found = difference_within(&run, &spec, &Split::default(), &guards).unwrap();
            let has_winner = crate::verdict::answer(&run).outcome == Outcome::Best;
            [has_winner, guards[0].fails(&found) == Ok(true)].map(u64::from)
        };
        let all = (0..runs).into_par_iter().map(of_run);
        let counts = all.reduce(|| [0; 2], |a, b| [a[0] + b[0], a[1] + b[1]]);
        println!("{self:?}, {ratio}: {counts:?} of {runs}");
        counts
    }
}

#[test]
fn pairs_raise_a_false_alarm_in_at_most_5_of_100_runs() {
    for (loads, repeats, adds_up) in [(1, 5, false), (3, 2, false), (1, 5, true), (1, 7, true)] {
        let deviations = [if adds_up { 0.0 } else { 0.3 }, 0.1];
        let found = Design { loads, repeats, deviations, adds_up }.alarms(200, 1.0, |_| {});
        // At a true rate of 5 %, more come about in one test of 400.
        assert!(found.iter().all(|it| *it <= 19), "{found:?}");
    }
}

#[test]
fn only_trials_with_equal_seeds_are_compared_in_pairs() {
    let design = Design { loads: 1, repeats: 6, deviations: [0.3, 0.01], adds_up: false };
    assert_eq!(design.alarms(20, 1.05, |_| {}), [20; 2]);
    let edits: [fn(&mut Run); 3] = [
        // As releases before 0.5 gave them.
        |run| (1..).zip(&mut run.trials).for_each(|(place, it)| it.seed = place),
        // A retry, and a trial that is missing.
        |run| run.trials[0].seed += 1,
        |run| drop(run.trials.remove(0)),
    ];
    for edit in edits {
        assert_eq!(design.alarms(20, 1.05, edit), [0; 2]);
    }
}

#[test]
fn choices_with_the_same_luck_count_once_between_two_runs() {
    let design = Design { loads: 1, repeats: 5, deviations: [0.3, 0.01], adds_up: false };
    let bare = bare_trial();
    let differ = |seed: &u64| {
        let [before, after] = [0, 1].map(|side| design.run(&bare, 2 * seed + side, 1.0));
        let found = crate::compare::trust::difference(&before, &after, &[]).unwrap();
        found.lines.iter().any(|it| it.is_real)
    };
    // As two independent cells, they would differ in about 70 runs.
    let count = (0..400).into_par_iter().filter(differ).count();
    assert!(count <= 30, "{count} of 400");
}
