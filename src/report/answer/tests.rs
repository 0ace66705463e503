//! Whole answers, from made-up trials whose truth is known.
#![allow(clippy::unwrap_used)]

mod disturbed;
mod failures;
mod missing;
mod offered;
mod outliers;
mod pitfalls;
mod rates;
mod zero;

use super::{Answer, Outcome, Wanted, answer};
use crate::measure::{
    BROKEN_LINEARIZABILITY, LOST_WRITES, MISTAKES_PER_PEER_HOUR, STALE_READS_SHARE,
};
use crate::sample::{self, Matrix};
use crate::trial::{Cell, Mode, ProcessUse, RunInfo, TWIN_LABEL, Trial};

const CHOICES: [(u32, u32); 3] = [(1, 1), (2, 2), (3, 3)];

/// Trials in which each choice uses as much CPU as its factor says, give or take 2 %.
fn trials(repeats: u32, cpu: [f64; 3]) -> Vec<Trial> {
    let matrix =
        Matrix { levels: &CHOICES, workloads: &["ycsb_a"], rates: &[500.0], repeats, seconds: 1 };
    let mut trials = sample::trials(&matrix);
    for trial in &mut trials {
        let choice = CHOICES.iter().position(|it| it.0 == trial.cell.r).unwrap();
        let wobble = 1.0 + 0.02 * f64::from(trial.cell.repeat % 3);
        let cpu_user_s = 0.05 * cpu[choice] * wobble;
        trial.processes = vec![ProcessUse {
            name: "n1".into(),
            cpu_user_s,
            cpu_system_s: 0.0,
            resident_peak_mib: 10.0,
        }];
        trial.measures = vec![STALE_READS_SHARE.of(0.0, 100)];
        trial.judged.reads_after_writes = Some(30);
    }
    trials
}

fn asked(yaml: &str, trials: &[Trial]) -> Answer {
    let wanted: Wanted = serde_yaml::from_str(yaml).unwrap();
    wanted.goal().unwrap();
    answer(&RunInfo { answer: Some(wanted), ..sample::info() }, trials)
}

const FRESH: &str = "{cheapest: cpu_us_per_op, where: [targets, 'stale_reads = 0']}";

#[test]
fn the_cheapest_that_does_what_was_asked_wins() {
    let mut trials = trials(4, [1.0, 1.5, 2.0]);
    // One stale read in one trial breaks the promise of the cheapest.
    trials[0].measures = vec![STALE_READS_SHARE.of(0.002, 500)];
    let found = asked(FRESH, &trials);
    assert_eq!(found.outcome, Outcome::Best);
    let names: Vec<&str> = found.choices.iter().map(|it| it.name.as_str()).collect();
    assert_eq!(names, ["R=2 W=2", "R=3 W=3", "R=1 W=1"]);
    assert!(
        found.sentence.starts_with(
            "R=2 W=2 is the cheapest of the 2 choices that met all targets and never read stale \
             data: "
        ),
        "{}",
        found.sentence
    );
    assert!(found.sentence.ends_with("of CPU per operation, 24 % less than R=3 W=3."), "{found:?}");
    assert_eq!(found.ruled_out(), ["R=1 W=1: stale reads 0.2 %, wanted none (1 of 4 trials)"]);
}

#[test]
fn fresh_reads_follow_from_the_quorum_until_one_is_seen_that_is_not() {
    let wanted = "{cheapest: cpu_us_per_op, where: fresh}";
    let mut trials = trials(4, [1.0, 1.5, 2.0]);
    let found = asked(wanted, &trials);
    assert_eq!(found.choices[0].name, "R=2 W=2");
    let out = "R=1 W=1: reads can be stale, since R + W is not above N";
    assert_eq!(found.ruled_out(), [out]);
    let broken = trials.iter_mut().find(|trial| trial.cell.r == 2).unwrap();
    broken.measures = vec![STALE_READS_SHARE.of(0.01, 500)];
    let found = asked(wanted, &trials);
    assert_eq!(found.choices[0].name, "R=3 W=3");
    let seen = "R=2 W=2: reads can be stale; up to 1 % were (1 of 4 trials)";
    assert!(found.ruled_out().contains(&seen.to_string()), "{:?}", found.ruled_out());
}

#[test]
fn an_expectation_holds_for_every_choice_or_names_those_that_broke_it() {
    let mut trials = trials(2, [1.0, 1.5, 2.0]);
    for trial in &mut trials {
        trial.measures = vec![LOST_WRITES.of(0.0, 100), BROKEN_LINEARIZABILITY.of(0.0, 10)];
    }
    let unmet = |yaml: &str, trials: &[Trial]| {
        let expect = Some(serde_yaml::from_str(yaml).unwrap());
        answer(&RunInfo { expect, ..sample::info() }, trials).unmet
    };
    for all_hold in ["{linearizable: true, lost_writes: 0}", "[linearizable, 'lost_writes = 0']"] {
        assert_eq!(unmet(all_hold, &trials), Vec::<String>::new());
    }
    let info = RunInfo { expect: serde_yaml::from_str("linearizable").unwrap(), ..sample::info() };
    let said = answer(&info, &trials).expected.unwrap();
    assert!(said.contains("by luck"), "R=1 W=1 is among them: {said}");
    trials[0].measures = vec![LOST_WRITES.of(3.0, 100)];
    let name = &asked("{}", &trials[..1]).choices[0].name;
    let lost = format!("{name}: lost 3 writes, wanted none (1 of 2 trials)");
    let why = "not judged, or no operation put it to the test";
    let unjudged = format!("{name}: linearizability: {why} (1 of 2 trials)");
    assert_eq!(unmet("{lost_writes: 0}", &trials), [lost]);
    let mut cut = trials.clone();
    cut.iter_mut().rev().take(1).for_each(|it| (it.cut, it.measures) = (true, Vec::new()));
    assert_eq!(unmet("{lost_writes: 0}", &cut).len(), 1, "a trial that was cut broke nothing");
    cut.iter_mut().rev().take(1).for_each(|it| it.measures = vec![LOST_WRITES.of(1.0, 100)]);
    assert_eq!(unmet("{lost_writes: 0}", &cut).len(), 2, "unless that was seen");
    let mut alone = trials.clone();
    alone[0].cell.workload = "only for one choice".into();
    assert_eq!(unmet("{lost_writes: 0}", &alone).len(), 1, "every load is judged");
    trials[0].measures.clear();
    assert_eq!(unmet("linearizable", &trials), [unjudged], "what was not judged was not kept");
}

#[test]
fn what_was_expected_and_did_not_hold_is_the_answer() {
    let expect = Some(serde_yaml::from_str("{linearizable: true}").unwrap());
    let info = RunInfo { expect, ..sample::info() };
    let found = answer(&info, &trials(2, [1.0, 2.0, 3.0]));
    assert_eq!(found.outcome, Outcome::NotAsExpected);
    assert!(found.sentence.starts_with("Failed: R=1 W=1: "), "{}", found.sentence);
}

#[test]
fn a_run_that_only_expects_says_first_whether_it_passed() {
    let expect = serde_yaml::from_str("memory_mib < 50").unwrap();
    let info = RunInfo { expect, ..sample::info() };
    let mut trials = trials(1, [1.0; 3]);
    let found = answer(&info, &trials);
    assert!(found.sentence.starts_with("Passed: every choice kept memory"), "{found:?}");
    assert_eq!((found.outcome, found.next), (Outcome::Passed, None));
    let cut = answer(&RunInfo { interrupted: true, ..info.clone() }, &trials);
    assert!(!cut.sentence.contains("Passed"), "{cut:?}");
    trials[0].operations[0].outcomes.invalid = 1;
    assert!(answer(&info, &trials).sentence.starts_with("Failed: Reads returned"));
}

#[test]
fn what_chance_may_have_made_is_no_verdict() {
    let found = asked(FRESH, &trials(4, [1.0, 1.001, 2.0]));
    assert_eq!(found.outcome, Outcome::Undecided);
    assert!(found.sentence.starts_with("No verdict between R=1 W=1 and R=2 W=2: both met"));
    assert!(found.sure.contains("Clearly behind R=1 W=1: R=3 W=3."), "{}", found.sure);
    assert!(found.next.unwrap().contains("as good as equal"));
    let found = asked(FRESH, &trials(3, [1.0, 1.03, 2.0]));
    assert!(found.next.unwrap().contains("repeats would show a difference of 5.0 %"));
}

/// The first choice is within the limit in three of four trials, the second one in one.
#[test]
fn a_condition_that_chance_decides_is_no_verdict() {
    let wanted = "{cheapest: cpu_us_per_op, where: 'cpu_us_per_op < 103'}";
    let found = asked(wanted, &trials(4, [1.0, 1.0, 2.0]));
    assert_eq!(found.outcome, Outcome::Undecided, "{found:?}");
    assert!(found.sentence.starts_with("No verdict between R=1 W=1 and R=2 W=2"), "{found:?}");
    assert!(found.sure.contains("1 of 4 trials. R=2 W=2: CPU per operation"), "{}", found.sure);
    assert_eq!(found.ruled_out().len(), 1, "R=3 W=3 never was below it");
    let found = asked(wanted, &trials(4, [0.9, 1.0, 2.0]));
    assert_eq!(found.outcome, Outcome::Best, "the first one never missed it");
}

#[test]
fn chance_decides_nothing_about_a_choice_that_costs_far_more() {
    let outcome = |cpu| {
        let mut trials = trials(4, [1.0, cpu, 3.0]);
        for trial in &mut trials {
            let is_large = trial.cell.repeat <= [1, 3, 4][trial.cell.r as usize - 1];
            trial.processes[0].resident_peak_mib = if is_large { 20.0 } else { 10.0 };
        }
        asked("{cheapest: cpu_us_per_op, where: 'memory_mib < 15'}", &trials)
    };
    let found = outcome(2.0);
    assert_eq!(found.outcome, Outcome::Best, "{found:?}");
    assert!(found.sure.contains("Chance may have ruled out R=2 W=2"), "{found:?}");
    assert_eq!([1.001, 0.5].map(|cpu| outcome(cpu).outcome), [Outcome::Undecided; 2]);
}

#[test]
fn one_repeat_brings_no_verdict_but_the_way_to_one() {
    let found = asked(FRESH, &trials(1, [1.0, 2.0, 3.0]));
    assert_eq!(found.outcome, Outcome::Undecided);
    assert!(found.sure.contains("chance is unknown"), "{}", found.sure);
    assert!(found.next.unwrap().contains("repeats: 5"));
}

#[test]
fn a_goal_that_nothing_reached_says_the_best_seen() {
    let found = asked("{where: 'read.p99 < 0.001 ms'}", &trials(3, [1.0, 1.5, 2.0]));
    assert_eq!(found.outcome, Outcome::NoneMeets);
    assert!(found.sentence.starts_with("None of 3 choices kept read p99 below 0.001 ms."));
    assert!(found.sentence.contains("R=1 W=1 came closest: read p99 "), "{}", found.sentence);
}

#[test]
fn a_difference_that_two_equal_clusters_have_is_none() {
    let mut trials = trials(4, [1.0, 1.2, 2.0]);
    assert_eq!(asked(FRESH, &trials).outcome, Outcome::Best);
    let mut twins: Vec<Trial> = trials.iter().filter(|trial| trial.cell.r == 1).cloned().collect();
    for twin in &mut twins {
        twin.cell.labels.insert(TWIN_LABEL.into(), "twin".into());
        twin.processes[0].cpu_user_s *= 1.25;
    }
    trials.extend(twins);
    let found = asked(FRESH, &trials);
    assert_eq!(found.outcome, Outcome::Undecided);
    assert!(found.sure.contains("two equal clusters differed by 25 %"), "{}", found.sure);
    trials.reverse();
    assert_eq!(asked(FRESH, &trials).sure, found.sure, "whichever choice stands first");
}

#[test]
fn disturbed_trials_decide_nothing_while_there_are_calm_ones() {
    let mut trials = trials(4, [1.0, 1.5, 2.0]);
    let slow = trials.iter_mut().find(|trial| trial.cell.r == 1).unwrap();
    slow.processes[0].cpu_user_s *= 30.0;
    assert_eq!(asked(FRESH, &trials).outcome, Outcome::Undecided);
    trials[0].disturbed = vec!["another program".into()];
    // The same trial was measured again.
    trials.push(Trial { disturbed: Vec::new(), ..trials[1].clone() });
    let found = asked(FRESH, &trials);
    assert_eq!(found.outcome, Outcome::Best);
    assert!(found.sure.contains("4 repeats"), "{}", found.sure);
    trials.pop();
    trials.iter_mut().for_each(|trial| trial.disturbed = vec!["another program".into()]);
    trials.retain(|trial| trial.cell.repeat > 1);
    let found = asked(FRESH, &trials);
    assert!(found.sure.contains("every choice had no calm trial"), "{found:?}");
}

#[test]
fn any_answer_names_the_choices_that_lack_calm_trials() {
    let mut trials = trials(3, [1.0, 1.001, 2.0]);
    let of_one = trials.iter_mut().filter(|trial| trial.cell.r == 3);
    of_one.for_each(|trial| trial.disturbed = vec!["another program".into()]);
    for wanted in [FRESH, "{where: 'read.p99 < 0.001 ms'}", "{lowest: read.p50}"] {
        let sure = asked(wanted, &trials).sure;
        assert!(sure.contains("that R=3 W=3 had no calm trial"), "{wanted}: {sure}");
    }
}

#[test]
fn the_luck_of_calm_trials_does_not_win() {
    let mut trials = trials(5, [1.0, 1.0, 2.0]);
    for trial in &mut trials {
        if trial.cell.r == 1 && trial.cell.repeat <= 2 {
            trial.processes[0].cpu_user_s *= 0.7;
        } else {
            trial.disturbed = vec!["another program".into()];
        }
    }
    assert_eq!(asked(FRESH, &trials).outcome, Outcome::Undecided);
}

#[test]
fn the_luck_of_calm_trials_keeps_no_limit() {
    let mut trials = trials(5, [1.0, 1.0, 1.0]);
    for trial in &mut trials {
        if trial.cell.r == 1 && trial.cell.repeat <= 2 {
            trial.processes[0].resident_peak_mib = 5.0;
        } else {
            trial.disturbed = vec!["another program".into()];
        }
    }
    let answer = asked("{where: 'memory_mib < 8'}", &trials);
    assert!(answer.sentence.contains("only in calm trials"), "{answer:?}");
}

#[test]
fn compaction_strategies_that_never_ran_are_said_to_be_equal() {
    let mut trials = trials(3, [1.0, 1.0, 1.0]);
    for trial in &mut trials {
        trial.cell.labels.insert("strategies.compaction".into(), trial.cell.r.to_string());
        trial.counters.insert("quorate_engine_writes_total".into(), 9.0);
    }
    let answer = asked(FRESH, &trials);
    assert!(answer.sure.contains("No compaction ran"), "{answer:?}");
    trials[0].counters.insert("quorate_engine_compactions_total".into(), 1.0);
    assert!(!asked(FRESH, &trials).sure.contains("No compaction ran"));
}

#[test]
fn decisions_that_change_together_explain_nothing() {
    let mut trials = trials(3, [1.0, 2.0, 4.0]);
    for trial in &mut trials {
        trial.cell.labels.insert("target".into(), trial.cell.r.to_string());
    }
    assert_eq!(asked(FRESH, &trials).effects, []);
}

#[test]
fn a_choice_that_always_has_some_is_not_tied_with_one_that_has_none() {
    let mut trials = trials(3, [1.0, 1.0, 1.0]);
    for trial in trials.iter_mut().filter(|it| it.cell.r == 1) {
        trial.measures = vec![STALE_READS_SHARE.of(0.07, 100)];
    }
    let sentence = asked("{lowest: stale_reads}", &trials).sentence;
    assert!(sentence.starts_with("No verdict") && !sentence.contains("R=1"), "{sentence}");
}

#[test]
fn a_loss_in_several_trials_is_that_of_the_worst() {
    let mut trials = trials(3, [1.0, 1.5, 2.0]);
    for (trial, lost) in trials.iter_mut().zip([3.0, 7.0].into_iter().chain([0.0; 7])) {
        trial.measures = vec![LOST_WRITES.of(lost, 100)];
    }
    let out = "R=1 W=1: lost 7 writes in the worst trial, wanted none (2 of 3 trials)";
    assert_eq!(asked("{where: durability}", &trials).ruled_out(), [out]);
}

#[test]
fn a_trial_that_was_cut_short_bounds_no_highest_rate() {
    let rates = &[500.0, 2_000.0, 8_000.0];
    let levels = &[(1, 1), (3, 3)];
    let matrix = Matrix { levels, workloads: &["ycsb_a"], rates, repeats: 3, seconds: 1 };
    let mut trials = sample::trials(&matrix);
    for trial in &mut trials {
        let limit = if trial.cell.r == 1 { 2_000.0 } else { 500.0 };
        trial.saturated = matches!(trial.cell.mode, Mode::Open { rate } if rate > limit);
    }
    let low = |trials: &[Trial]| {
        asked("{highest: rate, where: []}", trials).choices[1].ratio.unwrap().low
    };
    assert!(low(&trials) > 0.0);
    trials.iter_mut().for_each(|trial| trial.cut = trial.saturated);
    assert_eq!(low(&trials), 0.0);
}

#[test]
fn the_highest_rate_is_sought_for_each_choice_among_those_it_can_serve() {
    let matrix = Matrix {
        levels: &[(1, 1), (3, 3)],
        workloads: &["ycsb_a"],
        rates: &[500.0, 2_000.0, 8_000.0],
        repeats: 3,
        seconds: 1,
    };
    let trials = sample::trials(&matrix);
    let found = asked("{highest: rate, where: 'read.p99 < 50 ms'}", &trials);
    assert_eq!(found.outcome, Outcome::Best, "{}", found.sentence);
    assert_eq!(found.choices[0].name, "R=1 W=1");
    let rates: Vec<f64> = found.choices.iter().map(|it| it.values[0]).collect();
    assert!(rates[0] > 7_000.0 && rates[1] < 2_500.0, "{rates:?}");
    let ratio = found.choices[1].ratio.unwrap();
    assert!(ratio.low == 0.0 && ratio.high > 0.95, "the other may keep 7,999: {ratio:?}");
    assert!(!found.sentence.contains("% more"), "{}", found.sentence);
    assert!(trials.iter().any(|it| it.cell.mode == Mode::Open { rate: 8_000.0 } && it.saturated));
}

#[test]
fn a_run_that_was_ended_early_says_so() {
    let trials = trials(1, [1.0; 3]);
    let info = RunInfo { interrupted: true, ..sample::info() };
    let found = answer(&info, &trials[..0]);
    assert_eq!(found.outcome, Outcome::NoData);
    assert!(found.sentence.contains("ended before"), "{}", found.sentence);
}

#[test]
fn a_run_on_both_backends_compares_them_and_not_its_choices() {
    let trials = trials(3, [1.0; 3]);
    let backend = "processes and simulation".to_string();
    let info = RunInfo { backend, answer: None, ..sample::info() };
    let found = answer(&info, &trials);
    assert_eq!(found.outcome, Outcome::NoData);
    assert!(found.sentence.contains("simulated and measured figures"), "{}", found.sentence);
}

#[test]
fn what_fails_meets_no_target_and_wins_no_comparison() {
    let mut trials = trials(4, [1.0, 1.5, 2.0]);
    for trial in trials.iter_mut().filter(|trial| trial.cell.r == 1) {
        trial.operations.iter_mut().for_each(|it| it.outcomes.failed = it.outcomes.acknowledged);
    }
    assert_eq!(asked("{cheapest: cpu_us_per_op, where: []}", &trials).choices[0].name, "R=2 W=2");
    let out = asked("{cheapest: cpu_us_per_op, where: ['read.p99 < 9s', 'failed < 90%']}", &trials);
    assert!(out.ruled_out()[0].starts_with("R=1 W=1: 50 % of one kind failed"), "{out:?}");
}

#[test]
fn one_lost_write_breaks_a_limit_however_that_is_written() {
    let mut trials = trials(4, [1.0, 1.5, 2.0]);
    trials.iter_mut().for_each(|trial| trial.measures = vec![LOST_WRITES.of(0.0, 100)]);
    trials[0].measures[0].value = 1.0;
    for limit in ["= 0", "<= 0", "< 1"] {
        let found = asked(&format!("{{where: 'lost_writes {limit}'}}"), &trials);
        assert_eq!(found.ruled_out().len(), 1, "{limit}");
    }
    let comma: Wanted = serde_yaml::from_str("{where: 'read.p99 < 0,5ms'}").unwrap();
    assert!(comma.goal().is_err());
}

#[test]
fn none_at_all_is_the_lowest() {
    let mut trials = trials(3, [1.0; 3]);
    trials.iter_mut().filter(|it| it.cell.r != 2).for_each(|it| it.measures[0].value = 0.2);
    let found = asked("{lowest: stale_reads}", &trials);
    assert!(found.sentence.starts_with("R=2 W=2 has the lowest stale reads: none."), "{found:?}");
}

#[test]
fn a_winner_on_average_that_clearly_loses_at_one_load_is_no_verdict() {
    let mut other = trials(4, [1.5, 1.0, 9.0]);
    other.iter_mut().for_each(|trial| trial.cell.workload = "ycsb_b".into());
    // Also where the averages are equal.
    for second in [3.0, 1.501] {
        let found = asked(FRESH, &[trials(4, [1.0, second, 9.0]), other.clone()].concat());
        assert!(found.sentence.contains("R=2 W=2 (ycsb_b)"), "{found:?}");
    }
}

#[test]
fn what_the_twin_loses_counts_and_a_winner_that_fails_says_so() {
    let mut trials = trials(4, [1.0, 1.5, 2.0]);
    trials.iter_mut().for_each(|trial| trial.operations[0].outcomes.failed = 100);
    let sure = asked("{cheapest: cpu_us_per_op, where: fresh}", &trials).sure;
    assert!(sure.contains("of one kind failed with R=2 W=2"), "{sure}");
    trials.iter_mut().for_each(|trial| trial.measures = vec![LOST_WRITES.of(0.0, 9)]);
    let mut twin = trials[0].clone();
    twin.cell.labels.insert(TWIN_LABEL.into(), "twin".into());
    twin.measures[0].value = 1.0;
    trials.push(twin);
    let found = asked("{cheapest: cpu_us_per_op, where: durability}", &trials);
    assert_eq!(found.ruled_out(), ["R=1 W=1: lost 1 write, wanted none (1 of 5 trials)"]);
}

#[test]
fn a_rate_that_a_search_mostly_missed_is_no_answer_and_breaks_no_expectation() {
    let rates = &[500.0, 600.0];
    let matrix =
        Matrix { levels: &[(2, 2)], workloads: &["ycsb_a"], rates, repeats: 3, seconds: 1 };
    let mut trials = sample::trials(&matrix);
    for trial in trials.iter_mut().filter(|it| it.cell.mode == Mode::Open { rate: 600.0 }).skip(1) {
        (trial.saturated, trial.operations[0].outcomes.failed) = (true, 100);
    }
    let mut info = RunInfo { searched: true, targets: Vec::new(), ..sample::info() };
    info.answer = serde_yaml::from_str("highest: rate").unwrap();
    info.expect = serde_yaml::from_str("failed < 1 %").unwrap();
    let found = answer(&info, &trials);
    assert!(found.unmet.is_empty() && found.choices[0].values[0] < 550.0, "{found:?}");
    assert!(!found.sure.contains("failed"), "{found:?}");
    assert_eq!(answer(&RunInfo { searched: false, ..info }, &trials).unmet.len(), 1);
}

#[test]
fn mistakes_that_most_trials_lack_still_count() {
    let mut trials = trials(5, [1.0, 1.5, 2.0]);
    for trial in &mut trials {
        let has_one = trial.cell.r == 1 && trial.cell.repeat <= 2;
        trial.measures = vec![MISTAKES_PER_PEER_HOUR.of(if has_one { 12.0 } else { 0.0 }, 1)];
    }
    let found = asked("{where: 'mistakes_per_peer_hour < 1'}", &trials);
    assert!(found.sure.contains("R=1 W=1: mistakes per peer hour 4.8/h"), "{found:?}");
    assert_eq!(found.outcome, Outcome::Undecided, "two mistakes against none may be chance");
    trials.retain(|trial| trial.cell.repeat <= 3);
    let found = asked("{where: 'mistakes_per_peer_hour < 9'}", &trials);
    assert!(found.ruled_out().is_empty(), "the mean is 8: {found:?}");
}

#[test]
fn a_choice_with_one_trial_is_within_no_bound() {
    let mut trials = trials(3, [1.0, 1.001, 2.0]);
    trials.retain(|trial| trial.cell.repeat == 1 || trial.cell.r == 2);
    let found = asked(FRESH, &trials);
    assert!(found.sure.contains("chance is unknown"), "{found:?}");
}

#[test]
fn a_lucky_load_does_not_make_it_depend_on_the_load() {
    let mut other = trials(3, [1.0, 0.8, 9.0]);
    other.iter_mut().for_each(|trial| trial.cell.workload = "ycsb_b".into());
    let mut noisy = trials(3, [0.7, 1.0, 9.0]);
    noisy[0].processes[0].cpu_user_s *= 2.0;
    let found = asked(FRESH, &[noisy, other].concat());
    assert!(found.sentence.starts_with("No verdict between"), "{found:?}");
}

#[test]
fn a_store_with_one_quorum_is_named_by_its_target_alone() {
    let mut trials = trials(3, [1.0, 1.5, 2.0]);
    for trial in &mut trials {
        let (n, store) = if trial.cell.r == 1 { (1, "redis") } else { (3, "quorate") };
        trial.cell.n = n;
        trial.cell.labels.insert("target".into(), store.into());
    }
    let names: Vec<_> = asked(FRESH, &trials).choices.into_iter().map(|it| it.name).collect();
    assert_eq!(names, ["redis", "R=2 W=2 quorate", "R=3 W=3 quorate"]);
}
