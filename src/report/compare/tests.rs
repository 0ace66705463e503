//! Comparisons of synthetic runs, and their guards.
#![allow(clippy::unwrap_used)]
use super::trust::difference;
use super::*;
use crate::record::{Mode, Run, Trial};
use crate::sample::{self, Matrix};

fn run(rates: &[f64], cpu: f64) -> Run {
    let matrix =
        Matrix { levels: &[(2, 2)], workloads: &["ycsb_a"], rates, repeats: 5, seconds: 1 };
    let mut trials = sample::trials(&matrix);
    for trial in &mut trials {
        let wobble = 1.0 + 0.01 * f64::from(trial.cell.repeat);
        trial.processes.iter_mut().for_each(|it| it.cpu_user_s = 0.1 * cpu * wobble);
    }
    Run::new(sample::info(), trials)
}

#[test]
fn a_difference_is_found_and_guards_a_build() {
    let found = difference(&run(&[500.0], 1.0), &run(&[500.0], 1.3), &[]).unwrap();
    let fails = |text: &str| Guard::parse(text).unwrap().fails(&found);
    assert_eq!(fails("cpu_us_per_op > 1.1x"), Ok(true));
    assert_eq!(fails("cpu_us_per_op > 1.5x"), Ok(false));
    assert_eq!(fails("read.p50 > 1.1x"), Ok(false), "the same");
    assert!(fails("delete.p50 > 1.1x").unwrap_err().contains("there are: read p50"));
    let text = found.text(120);
    assert!(text.contains("no difference seen") && text.contains("+2"), "{text}");
}

fn fails(text: &str, runs: &[Run; 2]) -> Result<bool, String> {
    let guards = [Guard::parse(text).unwrap()];
    guards[0].fails(&difference(&runs[0], &runs[1], &guards).unwrap())
}

#[test]
fn no_guard_passes_for_a_store_that_has_lost_its_records() {
    let mut runs = [1.0, 1.0].map(|cpu| run(&[500.0], cpu));
    let all = runs[1].trials.iter_mut().flat_map(|it| &mut it.operations);
    for reads in all.filter(|it| it.kind == "read") {
        reads.outcomes.not_found = reads.outcomes.acknowledged / 2;
    }
    assert!(
        fails("cpu_us_per_op > 1.6x", &runs).unwrap_err().contains(Reason::EmptyReads.advice())
    );
    runs[1].trials.iter_mut().for_each(|trial| trial.removes = true);
    assert!(fails("cpu_us_per_op > 1.6x", &runs).is_err(), "both have deleted as much");
}

#[test]
fn a_guard_sees_one_cell_that_got_worse_or_lost_its_figure() {
    let mut runs = [1.0, 1.0].map(|cpu| run(&[500.0, 600.0, 700.0], cpu));
    let is_first = |trial: &&mut Trial| trial.cell.mode == Mode::Open { rate: 500.0 };
    let nodes = runs[1].trials.iter_mut().filter(is_first).flat_map(|it| &mut it.processes);
    nodes.for_each(|node| node.cpu_user_s *= 3.0);
    assert_eq!(fails("cpu_us_per_op > 1.6x", &runs), Ok(true));
    runs[1].trials.iter_mut().filter(is_first).for_each(|trial| trial.processes.clear());
    assert!(fails("cpu_us_per_op > 1.6x", &runs).is_err());
}

#[test]
fn a_rate_that_chance_may_have_missed_is_no_ceiling() {
    // How many trials miss each rate, of so many.
    let sweep = |missed: [(u32, u32); 4]| {
        let rates = [500.0, 700.0, 1_000.0, 1_400.0];
        let mut run = run(&rates, 1.0);
        run.info.answer = serde_yaml::from_str("highest: rate").unwrap();
        run.info.targets.clear();
        run.trials.retain_mut(|trial| {
            let at = rates.iter().position(|rate| trial.cell.mode == Mode::Open { rate: *rate });
            let (missed, all) = missed[at.unwrap()];
            trial.saturated = trial.cell.repeat <= missed;
            trial.cell.repeat <= all
        });
        run
    };
    let lucky = [(0, 3), (0, 3), (1, 3), (1, 3)];
    let unlucky = [(0, 3), (2, 3), (2, 3), (3, 3)];
    let guard = |runs: [_; 2]| fails("rate < 0.9x", &runs.map(sweep)).ok();
    assert_eq!(guard([lucky, unlucky]), None);
    assert!(!difference(&sweep(unlucky), &sweep(lucky), &[]).unwrap().lines[0].is_real);
    assert_eq!(guard([unlucky, lucky]), None, "only 700 is sure, and it may have been 1,399");
    assert_eq!(guard([unlucky, [(0, 3); 4]]), Some(false));
    assert_eq!(guard([unlucky, [(0, 3), (0, 3), (3, 3), (3, 3)]]), None, "it may keep 1,399");
    assert_eq!(guard([[(0, 3); 4], [(0, 2), (1, 2), (0, 0), (0, 0)]]), None, "a tie");
    // A search tries a rate that it keeps once, and one that it misses twice.
    let halved = [(0, 1), (0, 3), (2, 2), (0, 0)];
    assert_eq!(guard([[(0, 1), (0, 1), (0, 2), (0, 3)], halved]), Some(true));
}

#[test]
fn two_searches_are_compared_by_their_highest_rates() {
    let search = |kept: f64, missed: f64| {
        let mut run = run(&[100.0, kept, missed], 1.0);
        run.info.answer = serde_yaml::from_str("highest: rate").unwrap();
        run.info.targets.clear();
        for trial in &mut run.trials {
            trial.saturated = trial.cell.mode == Mode::Open { rate: missed };
        }
        run
    };
    let guard = |after| fails("rate < 0.8x", &[search(1_000.0, 1_100.0), after]).ok();
    assert_eq!(guard(search(950.0, 1_020.0)), Some(false));
    assert_eq!(guard(search(500.0, 550.0)), Some(true));
    assert_eq!(guard(search(500.0, 1_000.0)), None, "it may keep 999");
    assert_eq!(guard(search(1_000.0, 30_000.0)), Some(false));
    let coarse = [search(1_000.0, 30_000.0), search(1_000.0, 30_000.0)];
    assert!(fails("rate < 0.8x", &coarse).is_err(), "it may have kept 29,000 before");
    let with_another = |mut run: Run, other: Run| {
        run.trials.extend(other.trials.into_iter().map(|mut it| {
            it.cell.r = 1;
            it
        }));
        run
    };
    let two = [(search(1_000.0, 1_100.0), 1_000.0), (search(500.0, 1_000.0), 2_000.0)];
    let two = two.map(|(run, other)| with_another(run, search(other, other + 50.0)));
    assert!(fails("rate < 0.8x", &two).is_err(), "one choice does not make up for another");
    let mut refusing = search(1_000.0, 1_100.0);
    let fast = refusing.trials.iter_mut().filter(|it| it.cell.mode != Mode::Open { rate: 100.0 });
    fast.for_each(|it| it.operations[0].outcomes.failed = 500);
    assert_eq!(guard(refusing), None, "it kept 100, and refused much of 1,000");
    let mut disturbed = search(500.0, 550.0);
    disturbed.trials.iter_mut().for_each(sample::disturb);
    assert_eq!(guard(disturbed), None);
    let mut runs = [search(1_000.0, 1_100.0), search(500.0, 550.0)];
    let trials = runs.iter_mut().flat_map(|run| &mut run.trials);
    let lowest = trials.filter(|it| it.cell.mode == Mode::Open { rate: 100.0 });
    lowest.for_each(sample::disturb);
    assert_eq!(fails("rate < 0.8x", &runs), Ok(true), "calm trials missed 550");
}

#[test]
fn a_guard_does_not_blame_the_store_for_a_busy_machine() {
    let mut runs = [run(&[500.0], 1.0), run(&[500.0], 2.0)];
    assert_eq!(fails("cpu_us_per_op > 1.1x", &runs), Ok(true));
    runs[1].trials.iter_mut().for_each(sample::disturb);
    assert!(fails("cpu_us_per_op > 1.1x", &runs).unwrap_err().contains(Reason::Disturbed.advice()));
    assert!(fails("cpu_us_per_op > 3x", &runs).is_err(), "it may cost less when it is busy");
    runs.reverse();
    assert!(fails("cpu_us_per_op > 1.1x", &runs).unwrap_err().contains(Reason::Disturbed.advice()));
}

#[test]
fn a_guard_asks_for_calm_trials_where_those_lack() {
    for cpu in [1.01, 2.0] {
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], cpu)];
        let trials = runs.iter_mut().flat_map(|run| &mut run.trials[1..]);
        trials.for_each(sample::disturb);
        let said = fails("cpu_us_per_op > 1.1x", &runs).unwrap_err();
        assert!(said.contains(Reason::FewRepeats.advice()), "{said}");
    }
}

#[test]
fn two_disturbed_runs_decide_no_guard() {
    for cpu in [1.0, 2.0] {
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], cpu)];
        let trials = runs.iter_mut().flat_map(|run| &mut run.trials);
        trials.for_each(sample::disturb);
        assert!(
            fails("cpu_us_per_op > 1.1x", &runs).unwrap_err().contains(Reason::Disturbed.advice())
        );
    }
}

#[test]
fn a_guard_passes_only_what_the_runs_rule_out() {
    let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
    for (trial, factor) in runs[1].trials.iter_mut().zip([0.5, 2.0, 0.5, 2.0, 1.0]) {
        trial.processes.iter_mut().for_each(|it| it.cpu_user_s *= factor);
    }
    assert!(fails("cpu_us_per_op > 1.1x", &runs).unwrap_err().contains("the ratio may be"));
    assert_eq!(fails("cpu_us_per_op > 9x", &runs), Ok(false));
}

#[test]
fn stalls_that_both_runs_have_are_said_and_let_no_latency_pass() {
    let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
    for trial in runs.iter_mut().flat_map(|run| &mut run.trials) {
        trial.cell.mode = Mode::Closed { outstanding: 4 };
        trial.operations[0].response.record_n(400_000, 5).unwrap();
    }
    assert!(fails("read.p50 > 1.1x", &runs).unwrap_err().contains(Reason::ClosedLoop.advice()));
    let notes = difference(&runs[0], &runs[1], &[]).unwrap().notes;
    assert!(notes.iter().any(|it| it.contains(&Reason::ClosedLoop.to_string())), "{notes:?}");
}

#[test]
fn failing_writes_do_not_hide_that_the_tail_of_reads_is_cut_off() {
    let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
    for (run, reads) in runs.iter_mut().zip([0, 10]) {
        for trial in &mut run.trials {
            trial.operations[0].outcomes.failed = reads;
            trial.operations[1].outcomes.failed = 100;
        }
    }
    assert!(fails("read.p99 > 1.1x", &runs).unwrap_err().contains(Reason::Failures.advice()));
}

#[test]
fn no_guard_fails_against_a_run_that_hid_its_slow_requests() {
    let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
    for trial in &mut runs[1].trials {
        trial.operations[0].response.record_n(90_000, 100).unwrap();
    }
    assert_eq!(fails("read.p99 > 1.1x", &runs), Ok(true));
    runs[0].trials.iter_mut().for_each(|it| it.operations[0].outcomes.failed = 100);
    assert!(fails("read.p99 > 1.1x", &runs).unwrap_err().contains(Reason::Failures.advice()));
}

#[test]
fn a_cell_that_hid_its_slow_requests_does_not_excuse_another_one() {
    let mut runs = [run(&[500.0, 600.0], 1.0), run(&[500.0, 600.0], 1.0)];
    for trial in &mut runs[1].trials {
        trial.operations[0].response.record_n(90_000, 100).unwrap();
    }
    let first = runs[0].trials.iter_mut().filter(|it| it.cell.mode == Mode::Open { rate: 500.0 });
    first.for_each(|it| it.operations[0].outcomes.failed = 100);
    assert_eq!(fails("read.p99 > 1.1x", &runs), Ok(true));
}

#[test]
fn a_guard_that_demands_a_gain_does_not_pass_an_unchanged_cell() {
    let mut runs = [run(&[500.0, 600.0], 1.0), run(&[500.0, 600.0], 1.0)];
    let first = runs[0].trials.iter_mut().filter(|it| it.cell.mode == Mode::Open { rate: 500.0 });
    first.for_each(|it| it.operations[0].response.record_n(90_000, 100).unwrap());
    assert!(fails("read.p99 > 0.9x", &runs).unwrap_err().contains("600"));
}

#[test]
fn a_guard_may_name_any_latency() {
    let runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
    assert_eq!(fails("write.p99.5 > 2x", &runs), Ok(false));
    assert!(fails("write.p99.9 > 2x", &runs).unwrap_err().contains("needs 693"));
}

#[test]
fn a_guard_does_not_pass_what_is_new_what_fails_or_what_it_cannot_tell() {
    use crate::metric::recorded::LOST_UPDATES;
    use crate::metric::recorded::LOST_WRITES;
    let mut runs = [run(&[500.0], 1.0), run(&[500.0], 2.0)];
    for trial in runs.iter_mut().flat_map(|run| &mut run.trials) {
        trial.measures = vec![LOST_UPDATES.of(0.0, 9), LOST_WRITES.of(0.0, 9)];
    }
    runs[1].trials[0].measures[1].value = 1.0;
    assert_eq!(fails("lost_writes > 1.1x", &runs), Ok(true));
    assert_eq!(fails("lost_updates > 1.1x", &runs), Ok(false));
    runs.iter_mut().for_each(|run| run.trials.truncate(1));
    assert!(fails("cpu_us_per_op > 1.1x", &runs).unwrap_err().contains("Raise `repeats`"));
    runs[1].trials[0].operations[0].outcomes.failed = 500;
    assert!(fails("read.p99 > 1.1x", &runs).unwrap_err().contains(Reason::Failures.advice()));
}

#[test]
fn a_guard_does_not_pass_a_tail_that_fails_instead() {
    let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
    runs[1].trials.iter_mut().for_each(|it| it.operations[0].outcomes.failed = 1);
    assert!(fails("read.p99.9 > 3x", &runs).unwrap_err().contains(Reason::Failures.advice()));
    assert_eq!(fails("read.p50 > 3x", &runs), Ok(false));
}

#[test]
fn a_guard_does_not_pass_noise_missing_cells_or_a_loss_in_one_disturbed_trial() {
    use crate::metric::recorded::LOST_WRITES;
    let mut runs = [run(&[500.0, 800.0], 1.0), run(&[500.0, 800.0], 1.0)];
    let first = runs[0].trials[0].cell.mode;
    for trial in runs.iter_mut().flat_map(|run| &mut run.trials) {
        let lost = if trial.cell.mode == first { 0.0 } else { 90.0 };
        trial.measures = vec![LOST_WRITES.of(lost, 900)];
    }
    runs[1].trials[0].processes[0].cpu_user_s *= 500.0;
    assert!(fails("cpu_us_per_op > 1.1x", &runs).unwrap_err().contains("Raise `repeats`"));
    runs[1].trials[0].measures[0].value = 1.0;
    sample::disturb(&mut runs[1].trials[0]);
    assert_eq!(fails("lost_writes > 1.1x", &runs), Ok(true));
    runs[1].trials.retain(|trial| trial.cell.mode != first);
    assert!(fails("lost_writes > 1.1x", &runs).unwrap_err().contains("lacks some cells"));
}

#[test]
fn a_cell_that_always_fails_does_not_hide_one_that_has_begun_to() {
    let mut runs = [run(&[500.0, 800.0], 1.0), run(&[500.0, 800.0], 1.0)];
    for (run, failed) in runs.iter_mut().zip([[0, 1], [20, 20]]) {
        for trial in &mut run.trials {
            let is_low = trial.cell.mode == Mode::Open { rate: 500.0 };
            trial.operations[0].outcomes.failed =
                if is_low { failed[trial.cell.repeat as usize % 2] } else { 5_000 };
        }
    }
    assert_eq!(fails("failed > 1.1x", &runs), Ok(true));
    assert!(fails("read.p99 > 1.1x", &runs).unwrap_err().contains(Reason::Failures.advice()));
    let found = difference(&runs[0], &runs[1], &[]).unwrap();
    assert!(found.lines.iter().all(|line| line.after >= line.before));
}

#[test]
fn the_ratio_of_shares_is_that_of_the_means_beside_it() {
    let runs = [[30, 30], [1, 99]].map(|failed| {
        let mut run = run(&[500.0, 900.0], 1.0);
        for trial in &mut run.trials {
            let at = usize::from(trial.cell.mode == Mode::Open { rate: 900.0 });
            trial.operations.iter_mut().for_each(|it| it.outcomes.failed = failed[at]);
        }
        run
    });
    let lines = difference(&runs[0], &runs[1], &[]).unwrap().lines;
    let failures: Vec<_> = lines.iter().filter(|it| it.figure.contains("failed")).collect();
    assert!(!failures.is_empty());
    for Line { before, after, ratio, .. } in failures {
        assert!(after > before && (ratio.unwrap() - after / before).abs() < 1e-9);
    }
}

#[test]
fn a_few_failures_neither_fail_a_guard_nor_pass_it() {
    let guard = |failed: [[u64; 5]; 2]| {
        let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
        for (run, failed) in runs.iter_mut().zip(failed) {
            let trials = run.trials.iter_mut().zip(failed);
            trials.for_each(|(trial, failed)| trial.operations[0].outcomes.failed = failed);
        }
        fails("failed > 1.5x", &runs).ok()
    };
    assert_eq!(guard([[0; 5], [1, 0, 0, 0, 0]]), None);
    assert_eq!(guard([[2, 0, 3, 1, 1], [2, 2, 0, 1, 1]]), None);
    assert_eq!(guard([[2, 0, 3, 1, 1], [0; 5]]), Some(false));
    assert_eq!(guard([[2, 0, 3, 1, 1], [9; 5]]), Some(true));
}

#[test]
fn of_many_cells_with_a_few_failures_one_may_part_by_chance() {
    let found = |parted: usize| {
        let rates = [500.0, 600.0, 700.0, 800.0];
        let mut runs = [run(&rates, 1.0), run(&rates, 1.0)];
        for (side, run) in (0..).zip(&mut runs) {
            run.trials.retain(|trial| trial.cell.repeat <= 3);
            for trial in &mut run.trials {
                let has_parted = rates[..parted]
                    .iter()
                    .any(|rate| trial.cell.mode == Mode::Open { rate: *rate });
                let failed = if has_parted { side } else { trial.cell.repeat.into() };
                trial.operations[0].outcomes.failed = failed;
            }
        }
        let text = difference(&runs[0], &runs[1], &[]).unwrap().text(200);
        (fails("failed > 1.5x", &runs).ok(), text.contains("significantly more in one cell"))
    };
    assert_eq!([1, 2].map(found), [(None, false), (Some(true), true)]);
}

#[test]
fn a_tail_that_jumps_in_one_cell_and_a_stray_failure_decide_nothing() {
    let mut runs = [1.0, 1.0].map(|cpu| run(&[500.0, 600.0, 700.0, 800.0], cpu));
    for (side, run) in (0..).zip(&mut runs) {
        run.trials.retain(|trial| trial.cell.repeat <= 3);
        for trial in &mut run.trials {
            let is_first = trial.cell.mode == Mode::Open { rate: 500.0 };
            let us =
                if is_first { 500 + 400 * side } else { 400 + 200 * u64::from(trial.cell.repeat) };
            trial.operations[0].response.reset();
            trial.operations[0].response.record(us).unwrap();
            let stray = u64::from(side == 0 && trial.cell.repeat == 1);
            trial.operations[1].outcomes.failed = if is_first { 5_000 * side } else { stray };
        }
    }
    assert_ne!(fails("read.p99 > 1.5x", &runs), Ok(true));
    let is_named = |runs: &[Run; 2]| {
        let text = difference(&runs[0], &runs[1], &[]).unwrap().text(200);
        text.contains("read p99 went from")
    };
    assert!(!is_named(&runs));
    let first = runs[1].trials.iter_mut().filter(|it| it.cell.mode == Mode::Open { rate: 500.0 });
    first.for_each(|trial| trial.operations[0].response.record_n(5_000, 9).unwrap());
    assert!(is_named(&runs), "ten times as much is shown, sure or not");
    assert_eq!(fails("failed > 1.5x", &runs), Ok(true));
}

#[test]
fn calm_cells_do_not_average_a_bad_one_away() {
    let mut runs = [1.0, 1.0].map(|cpu| run(&[500.0, 600.0, 700.0, 800.0], cpu));
    let bad = runs[1].trials.iter_mut().filter(|it| it.cell.mode == Mode::Open { rate: 500.0 });
    for (trial, factor) in bad.zip([2.1, 6.0, 2.1, 6.0, 3.0]) {
        trial.processes.iter_mut().for_each(|it| it.cpu_user_s *= factor);
    }
    assert!(fails("cpu_us_per_op > 2x", &runs).unwrap_err().contains("at R=2 W=2"));
}

#[test]
fn runs_without_a_common_cell_say_what_differs() {
    let refused = difference(&run(&[500.0], 1.0), &run(&[800.0], 1.0), &[]).unwrap_err();
    let said = "load is 500/s offered there and 800/s offered here";
    assert!(refused.contains(said), "{refused}");
}

#[test]
fn a_bad_guard_says_what_is_allowed() {
    for text in ["read.p99", "read.p99 > 1.1", "read.p99 > fast", "read.p99 > -1x"] {
        assert!(Guard::parse(text).unwrap_err().contains("such as `read.p99 > 1.1x`"));
    }
    assert!(Guard::parse("speed > 1.1x").unwrap_err().contains("is no figure"));
}

#[test]
fn stale_reads_of_a_disturbed_trial_let_no_guard_pass() {
    let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
    for trial in runs.iter_mut().flat_map(|run| &mut run.trials) {
        trial.measures = vec![crate::metric::recorded::STALE_READS_SHARE.of(0.0, 900)];
    }
    assert_eq!(fails("stale_reads > 1x", &runs), Ok(false));
    runs[1].trials[0].measures[0].value = 0.03;
    sample::disturb(&mut runs[1].trials[0]);
    assert!(fails("stale_reads > 1x", &runs).is_err());
}

#[test]
fn totals_need_runs_of_one_length() {
    let mut runs = [run(&[500.0], 1.0), run(&[500.0], 1.0)];
    for trial in runs.iter_mut().flat_map(|run| &mut run.trials) {
        trial.measures = vec![crate::metric::recorded::COMPARISON_BYTES.of(1e3, 900)];
    }
    assert_eq!(fails("comparison_bytes > 1.1x", &runs), Ok(false));
    runs[1].trials.iter_mut().for_each(|it| it.measured_s /= 2.0);
    assert!(
        fails("comparison_bytes > 1.1x", &runs).unwrap_err().contains(Reason::UnequalWork.advice())
    );
}
