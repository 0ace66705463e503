//! Synthetic trials whose true values are known: which count, and what the tables show.
#![allow(clippy::unwrap_used)]

use crate::metric::recorded::{BALANCE, MOVING_P99_MS};
use crate::metric::{self, Estimate, Metric};
use crate::record::{Latencies, MachineUse, Mode, Run, RunInfo, Selection, Trial, latencies};
use crate::sample::{self, Matrix, summary};
use crate::summary::Summary;
use crate::tables::measure_tables;
use crate::tables::overview::Presentation;
use crate::tidy::cells;
use crate::verdict::{Outcome, Reason, Sample};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// Five repeats of R=1 and R=2, each edited by its R and its repeat.
fn run(answer: &str, edit: impl Fn(&mut Trial, u32, u32)) -> Run {
    let (levels, workloads) = (&[(1, 1), (2, 2)], &["ycsb_a"]);
    let mut trials =
        sample::trials(&Matrix { levels, workloads, rates: &[400.0], repeats: 5, seconds: 1 });
    trials.iter_mut().for_each(|it| edit(it, it.cell.r, it.cell.repeat));
    let answer = serde_yaml::from_str(answer).unwrap();
    Run::new(RunInfo { answer, targets: Vec::new(), ..sample::info() }, trials)
}

fn constant(ms: u32) -> Latencies {
    let mut all = latencies();
    all.record_n(u64::from(ms) * 1_000, 200).unwrap();
    all
}

fn reads_take(trial: &mut Trial, service_ms: u32, lag_ms: u32) {
    trial.operations[0].service = constant(service_ms);
    trial.operations[0].response = constant(service_ms + lag_ms);
    trial.schedule.lag = constant(lag_ms);
}

fn column(summary: &Summary, heading: &str) -> Vec<String> {
    let table = summary.overview();
    let place = table.headings().iter().position(|it| it == heading).unwrap();
    table.cells().into_iter().map(|row| row[place].clone()).collect()
}

#[test]
fn a_slow_choice_that_makes_the_load_late_shows_its_true_median() {
    // R=2 takes 9, 32, 33, 34 and 35 ms. Only its lucky trial is on schedule, and beats R=1.
    let found = summary(run("{lowest: read.p99}", |it, r, repeat| {
        it.machine = Some(MachineUse::default());
        match (r, repeat) {
            (1, _) => reads_take(it, 10, 0),
            (_, 1) => reads_take(it, 9, 0),
            _ => {
                reads_take(it, 27 + repeat, 3);
                it.disturbed = vec!["1 % of the requests were sent more than 3.0 ms late".into()];
            }
        }
    }));
    assert_eq!(column(&found, "read p99 (ms)"), ["10.0", "33.0"]);
    assert_eq!(column(&found, "trials"), ["5", "5"]);
    assert_eq!(column(&found, "note"), ["best", ""]);
    let text = found.to_string().to_lowercase();
    assert!(text.contains("in 4 of 10 trials") && !text.contains("disturbed"), "{text}");
}

#[test]
fn late_sends_widen_the_bounds_and_so_decide_nothing() {
    for metric in ["read.p99", "read.mean", "moving_p99_ms"] {
        let run = run(&format!("{{lowest: {metric}}}"), |it, r, repeat| {
            reads_take(it, 10 + repeat, 20 * (r - 1));
            it.measures.push(MOVING_P99_MS.of(f64::from(10 + repeat + 20 * (r - 1)), 200));
        });
        let late = Sample::of(&Metric::parse(metric).unwrap(), &[&run.trials[5]], 0.0).bounds[0];
        assert_eq!([late.low, late.value, late.high].map(f64::round), [11.0, 31.0, 31.0]);
        assert_eq!(summary(run).answer.next.as_deref(), Some(Reason::LateSends.advice()));
    }
}

#[test]
fn other_programs_set_trials_aside_unless_all_are_asked_for() {
    let run = run("{lowest: read.p99}", |it, r, repeat| {
        reads_take(it, 10 * r + repeat, 0);
        if r == 2 && repeat > 3 {
            sample::disturb(it);
        }
    });
    let all = Presentation { selection: Selection::All, intervals: true };
    let (usual, all) = (summary(run.clone()), Summary::new("run".as_ref(), run, &all));
    assert_eq!(column(&usual, "read p99 (ms)"), ["13.0", "22.0"]);
    assert_eq!(column(&usual, "trials"), ["5", "3 of 5"]);
    // The logarithms of 21 to 25 have a mean of 3.1336 and an error of 0.0308; t(4) is 2.776.
    assert_eq!(column(&all, "read p99 (ms)")[1], "23.0 [21.1, 25.0]");
    assert_eq!(column(&all, "trials"), ["5", "5"]);
    assert!(all.answer.sure.contains("including 2 disturbed"));
}

#[test]
fn a_measure_has_one_value_and_one_count_in_all_tables() {
    let found = summary(run("{highest: balance}", |it, _, repeat| {
        it.measures.push(BALANCE.of(f64::from(repeat) / 10.0, 1));
        if repeat > 1 {
            sample::disturb(it);
        }
    }));
    let cell = &cells::groups(&found.run().trials)[0];
    assert_eq!(column(&found, "balance (mean/max)")[0], "0.3 (n=5)");
    assert_eq!(measure_tables::of(cell, &BALANCE.of(0.0, 0)).unwrap().number(), "0.3 (n=5)");
    assert_eq!(found.answer.choices[0].values, [0.3]);
    assert!(found.answer.next.unwrap().contains("--add-repeats 5"));
}

#[test]
fn a_run_without_an_objective_ranks_nothing() {
    let found = summary(run("null", |it, r, repeat| {
        reads_take(it, 30 - 10 * r, 0);
        it.operations[1].outcomes.failed = u64::from(r - 1) * 20;
        it.saturated = (r, repeat) == (1, 1);
    }));
    assert_eq!(column(&found, "note"), ["saturated in 1 of 5", ""]);
    let answer = found.answer;
    assert!(
        answer.sentence.starts_with("Across 2 choices: read p50 10.0 to 20.0 ms"),
        "{answer:?}"
    );
    assert!(answer.choices.iter().all(|it| it.ratio.is_none() && it.failures.is_empty()));
    assert_eq!((answer.outcome, answer.next), (Outcome::NoData, None));
}

#[test]
fn a_sweep_of_nodes_states_its_speed_up() {
    let found = summary(run("{highest: rate}", |it, r, _| {
        (it.cell.r, it.cell.w, it.cell.mode) = (1, 1, Mode::Closed { outstanding: 1 });
        it.cell.labels.insert("nodes".into(), (3 * r * r).to_string());
        it.served = Some(if r == 1 { 100 } else { 350 });
    }));
    let said = "from 3 to 12, throughput grows 3.5-fold (100 to 350 operations/s).";
    assert!(found.answer.sentence.ends_with(said), "{}", found.answer.sentence);
}

#[test]
fn latency_against_throughput_has_one_curve_for_each_choice() {
    let run = run("{tradeoff: [rate, read.p99]}", |it, _, repeat| {
        it.cell.mode = Mode::Closed { outstanding: repeat };
    });
    let found = crate::verdict::tradeoff::Tradeoff::asked(&run).unwrap();
    assert_eq!(Vec::from_iter(found.curves().map(|it| it.points.len())), [5, 5]);
}

#[test]
fn every_listed_metric_has_a_name_that_parses_and_a_value() {
    let trials = run("null", |it, _, _| reads_take(it, 1, 1)).trials;
    let all = metric::listed(&trials);
    for metric in &all {
        assert_eq!(Metric::parse(metric.name()).as_ref(), Ok(metric));
        assert!(metric.value(&trials[0]).is_some() && metric.kind() != Some("scan"), "{metric:?}");
    }
    let value =
        |name: &str| all.iter().find(|it| it.name() == name).unwrap().value(&trials[0]).unwrap();
    let names = ["read.mean", "read.max", "read.service.p99", "lag.p99", "counter.wal_syncs_total"];
    assert_eq!(names.map(value), [2.0, 2.0, 1.0, 1.0, 1_234.0]);
    assert_eq!(value("read.rate") + value("write.rate"), value("rate"));
}

#[test]
fn intervals_cover_the_true_median_in_95_of_100_runs() {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
    let mut draw = || ((0..12).map(|_| random.random::<f64>()).sum::<f64>() - 6.0).exp();
    for trials in [2, 3, 5, 6, 10, 40] {
        let covers = |_: &u32| {
            let values = Vec::from_iter((0..trials).map(|_| draw()));
            let (low, high) = Estimate::median(&values).unwrap().interval.unwrap();
            (low..high).contains(&1.0)
        };
        let covered = (0..1_000).filter(covers).count();
        assert!((930..=990).contains(&covered), "{trials} trials: {covered}");
    }
    assert_eq!(Estimate::median(&[1.0]).unwrap().interval, None);
}

#[test]
fn a_run_without_an_objective_shows_what_it_measured_even_if_that_is_zero() {
    let found = summary(run("null", |it, _, _| {
        it.measures.push(crate::metric::recorded::MESSAGES_PER_OPERATION.of(2.0, 200));
        it.measures.push(crate::metric::recorded::STALE_READS_SHARE.of(0.0, 200));
    }));
    assert_eq!(column(&found, "stale reads (%)"), ["0", "0"]);
    assert_eq!(column(&found, "messages per operation"), ["2", "2"]);
    let said = "stale reads 0 %, messages per operation 2,";
    assert!(found.answer.sentence.contains(said), "{}", found.answer.sentence);
}
