//! Trade-offs between made-up detectors whose true curves are known.
#![allow(clippy::unwrap_used)]

use super::*;
use crate::collect::distinct;
use crate::metric::Metric;
use crate::metric::recorded::{DETECTION_TIME_S, MISTAKES_PER_PEER_HOUR, UNDETECTED_DEATHS};
use crate::number;
use crate::record::{Mode, PROCESSES, Run, Wanted};
use crate::sample::{self, Matrix};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus as Random;

const ASKED: &str = "{tradeoff: [mistakes_per_peer_hour, detection_time_s]}";

/// Three trials at each (x, y) of each strategy, with up to 2 % of noise.
pub(crate) fn run(curves: &[(&str, &[(f64, f64)])]) -> Run {
    let matrix =
        Matrix { levels: &[(2, 2)], workloads: &["none"], rates: &[1.0], repeats: 3, seconds: 0 };
    let (mut random, mut trials) = (Random::seed_from_u64(1), Vec::new());
    for (strategy, points) in curves {
        for (index, (x, y)) in points.iter().enumerate() {
            for mut trial in sample::trials(&matrix) {
                let [x, y] = [x, y].map(|it| it * random.random_range(0.98..1.02));
                trial.measures =
                    vec![MISTAKES_PER_PEER_HOUR.of(x, 500), DETECTION_TIME_S.of(y, 500)];
                let label = format!("{strategy} threshold {index}");
                trial.cell.labels = [("strategies.detection".to_string(), label)].into();
                (trial.cell.mode, trial.measured_s) = (Mode::Idle, 3_000.0);
                trial.operations.clear();
                trials.push(trial);
            }
        }
    }
    let mut info = sample::info();
    (info.answer, info.targets) = (serde_yaml::from_str(ASKED).unwrap(), Vec::new());
    Run::new(info, trials)
}

fn judged(run: Run) -> (Answer, Tradeoff) {
    let summary = sample::summary(run);
    let tradeoff = Tradeoff::asked(summary.run()).unwrap();
    (summary.answer, tradeoff)
}

fn winners(scenario: &Scenario) -> Vec<&str> {
    distinct(scenario.leads().iter().map(|lead| lead.winner))
}

const FAST: &[(f64, f64)] = &[(0.0, 4.0), (10.0, 2.0), (100.0, 1.0)];
const SLOW: &[(f64, f64)] = &[(20.0, 6.0), (200.0, 3.0)];

#[test]
fn the_lower_curve_leads_over_one_merged_range() {
    let (answer, tradeoff) = judged(run(&[("a", FAST), ("b", SLOW)]));
    assert_eq!(answer.outcome, Outcome::Passed);
    assert!(answer.sentence.contains("a has a lower detection time than b"), "{answer:?}");
    let leads = tradeoff.scenarios[0].leads();
    assert_eq!(leads.len(), 1);
    assert_eq!(leads[0].range.map(|it| (it.at[0].value / 10.0).round()), [0.0, 20.0]);
}

#[test]
fn the_best_curve_is_named_first_even_if_another_has_the_widest_lead() {
    let middle = &[(2.0, 5.0), (150.0, 1.5)][..];
    let best = &[(1.0, 4.0), (100.0, 1.2)][..];
    let others = [("slow", &[(200.0, 50.0)][..]), ("slower", &[(300.0, 60.0)][..])];
    let (answer, tradeoff) =
        judged(run(&[("middle", middle), ("best", best), others[0], others[1]]));
    let first = &answer.sentence;
    assert!(first.contains("best has a lower detection time than middle"), "{answer:?}");
    assert!(first.ends_with("it also leads slow and slower, each in some range."), "{answer:?}");
    assert_eq!(tradeoff.table().rows[3][..2], ["middle", "slow"]);
}

#[test]
fn curves_that_cross_are_both_named() {
    let (answer, _) = judged(run(&[("a", FAST), ("b", &[(5.0, 20.0), (50.0, 0.5)])]));
    assert!(answer.sentence.contains(", but b leads from"), "{answer:?}");
}

#[test]
fn overshooting_the_first_setting_without_false_positives_is_no_loss() {
    let (answer, tradeoff) = judged(run(&[("a", FAST), ("b", &[(0.0, 30.0), (30.0, 1.5)])]));
    assert_eq!((answer.outcome, winners(&tradeoff.scenarios[0])), (Outcome::Passed, vec![]));
}

#[test]
fn settings_that_violate_a_condition_or_miss_crashes_are_on_no_curve() {
    let mut run = run(&[("a", FAST), ("b", SLOW)]);
    let limit = |text: &str| serde_yaml::from_str(text).unwrap();
    run.info.answer.as_mut().unwrap().conditions = limit("mistakes_per_peer_hour < 50");
    run.trials[0].measures.push(UNDETECTED_DEATHS.of(3.0, 500));
    let (_, tradeoff) = judged(run.clone());
    assert_eq!(tradeoff.curves().map(|it| it.front().len()).collect::<Vec<_>>(), [1, 1]);
    assert!(tradeoff.warning().unwrap().contains("a threshold 0"));
    run.info.expect = Some(limit("detection_time_s < 0.1"));
    assert_eq!(judged(run).0.outcome, Outcome::NotAsExpected);
}

#[test]
fn scenarios_without_a_lead_say_so_and_give_their_ends() {
    let of = |curves: &[(&str, &[(f64, f64)])]| {
        let mut all = run(curves);
        let mut lossy = all.trials.clone();
        lossy
            .iter_mut()
            .for_each(|it| _ = it.cell.labels.insert("network.loss".into(), "1".into()));
        all.trials.extend(lossy);
        let (answer, tradeoff) = judged(all);
        assert!(tradeoff.table().rows[1][2].starts_with("a threshold 2 ("), "{answer:?}");
        answer.sentence
    };
    assert!(of(&[("a", FAST)]).ends_with("comes with a worse detection time."));
    let close = of(&[("a", FAST), ("b", &[(5.0, 3.0), (50.0, 1.5)])]);
    assert!(close.contains("no strategy has a clear overall lead"), "{close}");
}

#[test]
fn scenarios_stay_apart_and_real_points_do_not_decide() {
    let mut all = run(&[]);
    for loss in 0..4 {
        for (backend, [a, b]) in [(SIMULATION, [FAST, SLOW]), (PROCESSES, [SLOW, &FAST[..1]])] {
            for mut trial in run(&[("a", a), ("b", b)]).trials {
                trial.cell.labels.insert("network.loss".into(), loss.to_string());
                trial.cell.labels.insert(BACKEND_LABEL.into(), backend.into());
                all.trials.push(trial);
            }
        }
    }
    let (answer, tradeoff) = judged(all);
    assert_eq!(tradeoff.scenarios.iter().map(winners).collect::<Vec<_>>(), [["a"]; 4]);
    assert_eq!(tradeoff.curves().map(|it| it.real.len()).sum::<usize>(), 12);
    assert!(answer.sentence.ends_with("goes to a in 4 of 4 scenarios."), "{answer:?}");
    assert_eq!(tradeoff.table().rows[3][..3], ["loss 3", "a", "b"]);
}

/// Strategies on the curves y = factor / x, each at `settings` random points of a coarse lattice.
fn random_grids(random: &mut Random, factors: [f64; 2], settings: usize) -> Scenario {
    let mut scenario = Scenario { level: ALPHA, name: String::new(), curves: Vec::new() };
    for (strategy, factor) in [("a", factors[0]), ("b", factors[1])].repeat(settings) {
        let x = 1.5_f64.powi(random.random_range(0..8));
        let at = [x, factor / x].map(|mean| {
            let low: Vec<f64> = (0..5).map(|_| mean * random.random_range(0.9..1.1)).collect();
            let value = number::median(&low).unwrap();
            Estimate { value, high: low.clone(), low, higher_is_better: false }
        });
        let variant = Variant { strategy: strategy.into(), settings: Vec::new() };
        scenario.add(Point { variant, at, cell: any_cell() }, false);
    }
    scenario
}

#[test]
fn neither_the_grid_nor_noise_makes_a_winner() {
    let mut random = Random::seed_from_u64(7);
    let mut wins = |factors, settings, name| {
        let mut won = || winners(&random_grids(&mut random, factors, settings)).contains(&name);
        (0..200).filter(|_| won()).count()
    };
    for settings in [2, 6, 12] {
        assert!(wins([1.0, 1.0], settings, "a") <= 5, "equal curves, {settings} settings");
        assert_eq!(wins([1.0, 1.2], settings, "b"), 0, "the worse curve, {settings} settings");
    }
    assert!(wins([1.0, 2.0], 6, "a") >= 180);
}

#[test]
fn more_throughput_is_better() {
    let rate = |value: f64| {
        let low = vec![value - 1.0, value, value + 1.0];
        let higher_is_better = Metric::rate().higher_is_better();
        Estimate { value, high: low.clone(), low, higher_is_better }
    };
    let mut scenario = Scenario { level: ALPHA, name: String::new(), curves: Vec::new() };
    for (strategy, value) in [("a", 100.0), ("b", 200.0)] {
        let variant = Variant { strategy: strategy.into(), settings: Vec::new() };
        let at = [rate(value), rate(value)];
        scenario.add(Point { variant, at, cell: any_cell() }, false);
    }
    assert_eq!(winners(&scenario), ["b"]);
}

#[test]
fn the_field_is_written_as_it_was_read_and_bad_ones_are_refused() {
    let wanted: Wanted = serde_yaml::from_str(ASKED).unwrap();
    let written = r#"{"tradeoff":["mistakes_per_peer_hour","detection_time_s"],"where":"targets"}"#;
    assert_eq!(serde_json::to_string(&wanted).unwrap(), written);
    for (yaml, said) in [
        ("{tradeoff: []}", "two different metrics"),
        ("{tradeoff: [rate]}", "two different metrics"),
        ("{tradeoff: [rate, rate]}", "two different metrics"),
        ("{tradeoff: [rate, failed, read.p99]}", "two different metrics"),
        ("{tradeoff: [rate, memory_mb]}", "`memory_mib`"),
        ("{tradeoff: [rate, failed], lowest: failed}", "another goal"),
    ] {
        let read = serde_yaml::from_str::<Wanted>(yaml).map_err(|error| error.to_string());
        let error = read
            .and_then(|it| crate::verdict::Goal::of(&it).map_err(|error| error.message))
            .unwrap_err();
        assert!(error.contains(said), "{yaml}: {error}");
    }
}

fn any_cell() -> Cell {
    let (workload, labels) = Default::default();
    Cell { workload, n: 3, r: 2, w: 2, mode: crate::record::Mode::Idle, repeat: 1, labels }
}
