//! A figure that is missing may be perfect, unending or untested.

use super::*;
use crate::compare::{Guard, difference};
use crate::measure::{
    BYTES_PER_NODE_S, DETECTION_TIME_S, MISTAKE_DURATION_S, MOVING_TIME_S, READ_P99_MS,
    ROUNDS_TO_INFORM_ALL, STALE_READ_AGE_MS, UNENDED_MISTAKES, UNENDED_MOVES,
    UNHEARD_ANNOUNCEMENTS,
};
use crate::reader::Run;

fn unmet(yaml: &str, trials: &[Trial]) -> Vec<String> {
    let expect = serde_yaml::from_str(yaml).unwrap();
    answer(&RunInfo { expect, targets: Vec::new(), ..sample::info() }, trials).unmet
}

fn guard(text: &str, runs: [&[Trial]; 2]) -> Result<bool, String> {
    let [before, after] = runs.map(|it| Run { info: sample::info(), trials: it.to_vec() });
    let guards = [Guard::parse(text).unwrap()];
    guards[0].fails(&difference(&before, &after, &guards).unwrap())
}

#[test]
fn without_stale_reads_their_age_is_zero() {
    let mut trials = trials(3, [1.0; 3]);
    for trial in trials.iter_mut().filter(|it| it.cell.r < 3) {
        trial.measures = vec![STALE_READS_SHARE.of(0.1, 100), STALE_READ_AGE_MS.of(7.0, 10)];
    }
    assert_eq!(unmet("stale_read_age_ms < 500", &trials), [""; 0]);
    let found = asked("{lowest: stale_read_age_ms}", &trials).sentence;
    assert!(found.starts_with("R=3 W=3 has the lowest mean stale read age"), "{found}");
}

#[test]
fn trials_without_stale_reads_do_not_lower_the_age_of_those_of_others() {
    let mut trials = trials(3, [1.0; 3]);
    trials.retain(|it| it.cell.r == 3);
    trials[0].measures = vec![STALE_READS_SHARE.of(0.1, 100), STALE_READ_AGE_MS.of(7.0, 10)];
    assert_eq!(unmet("stale_read_age_ms < 1", &trials).len(), 1);
}

#[test]
fn a_few_trials_with_stale_reads_are_not_surely_behind_none() {
    let mut trials = trials(8, [1.0; 3]);
    trials.retain(|it| it.cell.r > 1);
    for trial in trials.iter_mut().filter(|it| it.cell.r == 2 && it.cell.repeat <= 3) {
        trial.measures = vec![STALE_READS_SHARE.of(0.01, 100), STALE_READ_AGE_MS.of(7.0, 1)];
    }
    let found = asked("{lowest: stale_read_age_ms}", &trials).sentence;
    assert!(found.starts_with("No verdict"), "{found}");
}

#[test]
fn a_time_that_never_ends_keeps_no_limit_and_wins_nothing() {
    for (mean, count) in [
        (MOVING_TIME_S, UNENDED_MOVES),
        (MISTAKE_DURATION_S, UNENDED_MISTAKES),
        (ROUNDS_TO_INFORM_ALL, UNHEARD_ANNOUNCEMENTS),
    ] {
        let cut_off_after = |time: f64| {
            let mut trials = trials(3, [1.0; 3]);
            for trial in &mut trials {
                let ended = [f64::from(trial.cell.r * 100 + trial.cell.repeat)];
                let cut_off = [if trial.cell.r == 1 { time } else { 0.0 }];
                trial.measures =
                    vec![mean.of(ended[0], 1), count.outlasting(mean, &cut_off, &ended)];
            }
            trials
        };
        let ([soon, late], name) = ([50.0, 900.0].map(cut_off_after), mean.name);
        let missed = [&soon, &late].map(|it| unmet(&format!("{name} < 500"), it).len());
        assert_eq!(missed, [0, 1]);
        let best = [&soon, &late].map(|it| asked(&format!("lowest: {name}"), it).sentence);
        assert!(best[0].starts_with("R=1") && best[1].starts_with("R=2"), "{best:?}");
        assert!(guard(&format!("{name} > 2x"), [&soon, &late]).is_err());
    }
}

#[test]
fn one_clean_trial_does_not_pass_a_guard_for_those_that_lost_writes() {
    let [clean, losing] = [0.0, 3.0].map(|lost| {
        let mut trials = trials(3, [1.0; 3]);
        for trial in &mut trials {
            let lost = if trial.cell.repeat > 1 { lost } else { 0.0 };
            trial.measures = vec![LOST_WRITES.of(lost, 99), BROKEN_LINEARIZABILITY.of(0.0, 9)];
        }
        trials
    });
    assert_eq!(guard("broken_linearizability > 1x", [&clean, &clean]), Ok(false));
    assert!(guard("broken_linearizability > 1x", [&clean, &losing]).is_err());
}

#[test]
fn a_latency_is_not_kept_for_lack_of_operations() {
    let mut trials = trials(3, [1.0; 3]);
    trials.iter_mut().filter(|it| it.cell.r == 3).for_each(|it| it.operations.truncate(1));
    let found = asked("{where: 'update.p50 < 1us'}", &trials);
    assert_eq!(found.sentence, "No verdict on update p50: R=3 W=3 had no such operation.");
    assert_eq!(unmet("update.p50 < 9s", &trials).len(), 1);
}

#[test]
fn what_a_choice_that_is_out_lacks_withholds_no_verdict() {
    let mut trials = trials(3, [1.0, 2.0, 3.0]);
    for trial in trials.iter_mut().filter(|it| it.cell.r == 3) {
        trial.operations.truncate(1);
        trial.operations[0].outcomes.failed = 9_000;
    }
    let found = asked("{where: 'update.p50 < 9s'}", &trials);
    assert!(found.sentence.starts_with("R=1 W=1 is the cheapest"), "{found:?}");
}

#[test]
fn reads_are_not_fresh_if_all_of_them_fail() {
    let mut trials = trials(3, [1.0; 3]);
    trials.retain(|trial| trial.cell.r > 1);
    assert_eq!(unmet("fresh", &trials), [""; 0]);
    for reads in trials.iter_mut().map(|trial| &mut trial.operations[0].outcomes) {
        (reads.failed, reads.acknowledged) = (250, 0);
    }
    assert!(unmet("fresh", &trials)[0].contains("all reads or all writes failed"));
}

#[test]
fn no_measure_is_won_or_kept_by_failing() {
    let mut trials = trials(3, [1.0; 3]);
    for trial in &mut trials {
        let value = f64::from(trial.cell.r * 100 + trial.cell.repeat);
        trial.measures = vec![BYTES_PER_NODE_S.of(value, 3), READ_P99_MS.of(1.0, 9)];
        trial.operations[0].outcomes.failed = if trial.cell.r == 1 { 500 } else { 0 };
    }
    assert!(asked("{lowest: bytes_per_node_s, where: []}", &trials).sentence.starts_with("R=2"));
    assert_eq!(unmet("read_p99_ms < 10", &trials).len(), 1);
}

#[test]
fn the_choice_that_broke_an_expectation_is_not_cleared_in_the_list() {
    let mut trials = trials(3, [1.0, 2.0, 3.0]);
    trials[0].measures = vec![STALE_READS_SHARE.of(0.1, 100)];
    let expect = serde_yaml::from_str("stale_reads = 0").unwrap();
    let last = answer(&RunInfo { expect, ..sample::info() }, &trials).choices.pop().unwrap();
    assert_eq!((&last.name[..], last.failures.len(), last.missed), ("R=1 W=1", 1, 1));
}

#[test]
fn a_load_at_which_all_have_none_leaves_the_order_to_the_others() {
    let (calm, mut busy) = (trials(4, [1.0; 3]), trials(4, [1.0; 3]));
    for trial in &mut busy {
        trial.cell.workload = "other".into();
        let share = f64::from(trial.cell.r * 100 + trial.cell.repeat) / 1e4;
        trial.measures = vec![STALE_READS_SHARE.of(share, 100)];
    }
    let found = asked("{lowest: stale_reads, where: []}", &[calm, busy].concat());
    assert!(found.sentence.starts_with("R=1 W=1 has the lowest"), "{found:?}");
}

#[test]
fn a_dead_cluster_has_no_winner() {
    let mut trials = trials(4, [1.0, 2.0, 3.0]);
    trials.iter_mut().flat_map(|it| &mut it.operations).for_each(|it| it.outcomes.failed = 9_000);
    assert!(asked("{where: []}", &trials).sentence.starts_with("No verdict: even R=1 W=1 failed"));
}

#[test]
fn a_winner_without_overlapping_quorums_may_be_fresh_by_luck() {
    assert!(asked(FRESH, &trials(4, [1.0, 2.0, 3.0])).sure.contains("120 reads after a write"));
    assert!(!asked(FRESH, &trials(4, [3.0, 1.0, 2.0])).sure.contains("reads after a write"));
}

#[test]
fn a_promise_to_a_client_needs_reads_that_test_it_of_every_choice_that_may_win() {
    let wanted = "{cheapest: cpu_us_per_op, where: read_your_writes}";
    let with = |reads: u64| {
        let mut trials = trials(4, [1.0, 2.0, 3.0]);
        let kept = crate::measure::BROKEN_READ_YOUR_WRITES.of(0.0, reads);
        trials.iter_mut().for_each(|trial| trial.measures = vec![kept.clone()]);
        trials
    };
    assert!(asked(wanted, &with(2)).sentence.contains("8 in its trials, and it takes 10"));
    let mut trials = with(50);
    assert!(asked(wanted, &trials).sure.contains("does not promise read your writes"));
    trials[0].measures.clear();
    let found = asked(wanted, &trials);
    assert!(found.sentence.starts_with("No verdict on R=1 W=1"), "{found:?}");
    assert!(found.ruled_out().is_empty());
}

#[test]
fn the_reads_of_one_choice_do_not_test_another_one() {
    let at_cost = |cost| {
        let mut trials = trials(4, [1.0, cost, 3.0]);
        let second = trials.iter_mut().filter(|trial| trial.cell.r == 2);
        second.for_each(|trial| trial.judged.reads_after_writes = Some(2));
        asked(FRESH, &trials)
    };
    let said = at_cost(1.0).sentence;
    assert!(said.starts_with("No verdict on stale reads: R=2 W=2 had too few reads"), "{said}");
    assert!(at_cost(2.0).choices[1].is_unshown, "it loses anyway");
}

#[test]
fn one_trial_with_old_stale_reads_counts_for_their_mean_age() {
    let mut trials = trials(5, [1.0; 3]);
    trials.retain(|it| it.cell.r == 1);
    for trial in &mut trials {
        let age_ms = if trial.cell.repeat == 1 { 46.0 } else { 1.0 };
        trial.measures = vec![STALE_READS_SHARE.of(0.01, 100), STALE_READ_AGE_MS.of(age_ms, 1)];
    }
    assert_eq!(unmet("stale_read_age_ms < 5", &trials).len(), 1);
}

#[test]
fn a_few_trials_can_miss_a_limit_on_a_share_or_on_a_time_that_never_ends() {
    let mut trials = trials(5, [1.0; 3]);
    trials.retain(|it| it.cell.r == 1);
    for trial in &mut trials {
        let some = f64::from(trial.cell.repeat == 1);
        trial.measures = vec![
            STALE_READS_SHARE.of(0.1 * some, 10_000),
            MISTAKE_DURATION_S.of(1.0, 9),
            UNENDED_MISTAKES.of(some, 9),
        ];
    }
    let limits = ["stale_reads < 1%", "stale_reads < 3%", "mistake_duration_s < 5"];
    assert_eq!(limits.map(|it| unmet(it, &trials).len()), [1, 0, 1]);
}

#[test]
fn who_holds_all_for_dead_has_no_detection_time() {
    let mut trials = trials(3, [1.0; 3]);
    let measures = vec![DETECTION_TIME_S.of(0.0, 4), UNENDED_MISTAKES.of(20.0, 20)];
    trials.iter_mut().for_each(|trial| trial.measures = measures.clone());
    let found = asked("lowest: detection_time_s", &trials);
    assert!(found.sentence.ends_with("each choice because of unended mistakes."), "{found:?}");
}

#[test]
fn no_guard_passes_a_run_that_is_corrupt_or_interrupted_or_stalls_itself() {
    let good = trials(9, [1.0; 3]);
    assert_eq!(guard("read.p99 > 5x", [&good, &good]), Ok(false));
    let mut corrupt = good.clone();
    corrupt[0].operations[0].outcomes.invalid = 1;
    assert!(guard("read.p99 > 5x", [&good, &corrupt]).unwrap_err().contains("INVALID DATA"));

    let mut stalls = good.clone();
    for trial in stalls.iter_mut().filter(|it| it.cell.repeat % 2 == 0) {
        let response = &mut trial.operations[0].response;
        response.record_n(3_000_000, response.len() / 10).unwrap();
        (trial.disturbed, trial.machine) = (vec!["late".into()], Some(Default::default()));
    }
    assert!(guard("read.p99 > 5x", [&good, &stalls]).unwrap_err().contains("disturbed itself"));

    let run =
        |interrupted| Run { info: RunInfo { interrupted, ..sample::info() }, trials: good.clone() };
    let guards = [Guard::parse("failed > 1x").unwrap()];
    let found = difference(&run(false), &run(true), &guards).unwrap();
    assert!(guards[0].fails(&found).unwrap_err().contains("the later run was interrupted"));
    assert!(found.text(100).starts_with("the later run was interrupted"));
}

#[test]
fn runs_are_apart_also_from_zero_and_seem_so_without_repeats() {
    for (repeats, is_sure) in [(5, true), (1, false)] {
        let good = Run { info: sample::info(), trials: trials(repeats, [1.0; 3]) };
        let mut bad = Run { info: sample::info(), trials: good.trials.clone() };
        bad.trials.iter_mut().for_each(|it| it.operations[0].outcomes.failed = 500);
        let same = difference(&good, &good, &[]).unwrap();
        assert!(same.apart().is_empty() && same.seemingly_apart().is_empty());
        for found in [difference(&good, &bad, &[]).unwrap(), difference(&bad, &good, &[]).unwrap()]
        {
            assert_eq!(found.apart().iter().any(|it| it.contains("failed")), is_sure);
            assert!(found.seemingly_apart().iter().any(|it| it.contains("failed")));
        }
    }
}

#[test]
fn neither_one_event_nor_a_busy_machine_sets_runs_apart() {
    let run = |first: f64| {
        let mut trials = trials(3, [1.0; 3]);
        for (at, trial) in trials.iter_mut().enumerate() {
            trial
                .measures
                .push(crate::measure::LOST_WRITES.of(if at == 0 { first } else { 0.0 }, 9));
        }
        Run { info: sample::info(), trials }
    };
    let found = difference(&run(0.0), &run(1.0), &[]).unwrap();
    assert!(found.apart().is_empty() && found.unfair().is_none());
    assert_eq!(found.seemingly_apart(), ["lost writes"]);
    let mut busy = run(0.0);
    busy.trials.iter_mut().for_each(|it| it.disturbed.push("other programs".into()));
    assert!(difference(&run(0.0), &busy, &[]).unwrap().unfair().is_some());
}

#[test]
fn runs_are_compared_in_what_they_ask_for() {
    let mut run = Run { info: sample::info(), trials: trials(3, [1.0; 3]) };
    run.info.answer = serde_yaml::from_str("{lowest: read.p99.9, where: read.p75 < 1s}").unwrap();
    run.info.expect = serde_yaml::from_str("read.p95 < 1s").unwrap();
    let text = difference(&run, &run, &[]).unwrap().text(120);
    assert!(["p99.9", "p75", "p95"].iter().all(|it| text.contains(it)), "{text}");
}
