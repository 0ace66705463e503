//! A choice must not win by failing, by stalling, or by what the machine or the load did.

use super::*;
use crate::trial::{FaultWindow, Impact};

#[test]
fn a_tail_is_not_won_by_failing_it() {
    let mut trials = trials(4, [1.0; 3]);
    let quick = trials.iter_mut().filter(|trial| trial.cell.r == 1);
    quick.for_each(|trial| trial.operations[0].outcomes.failed = 1);
    let is_out = |figure: &str| {
        let found = asked(&format!("{{lowest: {figure}, where: []}}"), &trials);
        found.choices.iter().any(|it| it.name == "R=1 W=1" && !it.failures.is_empty())
    };
    assert_eq!(["read.p99.9", "read.p100"].map(is_out), [true; 2]);
    assert_eq!(["read.p50", "update.p99.9"].map(is_out), [false; 2]);
}

#[test]
fn a_limit_on_all_failures_lets_nobody_cut_off_a_tail() {
    let trials = with_failed_reads(|cell| if cell.r == 1 { 300 } else { 0 });
    let found = asked("{lowest: read.p99, where: 'failed < 5 %'}", &trials);
    assert_eq!(found.choices[0].name, "R=2 W=2", "{found:?}");
}

#[test]
fn a_winner_that_pays_with_time_says_so() {
    let said = |cpu| {
        let mut trials = trials(4, cpu);
        let slow = trials.iter_mut().filter(|trial| trial.cell.r == 3);
        slow.for_each(|trial| trial.operations[1].response.record_n(9_000, 5_000).unwrap());
        asked("{where: []}", &trials).sure
    };
    assert!(said([1.5, 2.0, 1.0]).contains("times that of R=1 W=1"), "{}", said([1.5, 2.0, 1.0]));
    assert!(!said([1.0, 2.0, 1.5]).contains("times that of"));
}

#[test]
fn a_closed_loop_that_the_load_limits_says_so() {
    let mut trials = trials(3, [1.0, 40.0, 40.0]);
    for trial in &mut trials {
        trial.cell.mode = Mode::Closed { outstanding: 32 };
        let load = ProcessUse { name: "load".into(), cpu_user_s: 0.7, ..trial.processes[0] };
        trial.processes.push(load);
    }
    let sure = asked("{highest: rate}", &trials).sure;
    assert!(sure.contains("half as much CPU as the servers of R=1 W=1: "), "{sure}");
}

#[test]
fn a_closed_loop_that_stands_still_is_no_answer() {
    let mut trials = trials(3, [1.0, 1.5, 2.0]);
    for trial in &mut trials {
        trial.cell.mode = Mode::Closed { outstanding: 4 };
        let stalled_s = if trial.cell.r == 1 { 2.0 } else { 0.04 };
        let impact = Some(Impact { stalled_s, outage_goes_on: true, ..Impact::default() });
        trial.faults = vec![FaultWindow {
            what: "kill".into(),
            node: "n1".into(),
            from_s: 0.5,
            to_s: 1.0,
            impact,
        }];
    }
    let is_doubted = |wanted| asked(wanted, &trials).sentence.contains("R=1 W=1 stalled for 50 %");
    assert_eq!(["{where: []}", "{where: 'failed < 1 %'}"].map(is_doubted), [true; 2]);
    assert_eq!(asked("{where: []}", &trials).outcome, Outcome::Undecided);
    assert!(!is_doubted("{highest: rate, where: []}"));
    assert!(is_doubted("{lowest: failed, where: []}"));
    let found = asked("{where: 'failed < 60 %'}", &trials);
    assert!(found.sure.contains("0.5 s in all that had not ended"), "{found:?}");
    // Stalls that all share hide latencies, but leave the costs to be compared.
    trials.iter_mut().for_each(|it| it.faults[0].impact.as_mut().unwrap().stalled_s = 2.0);
    assert!(asked("{lowest: read.p99, where: []}", &trials).sentence.contains("stalled for 50 %"));
    let found = asked("{where: []}", &trials);
    assert!(
        found.outcome == Outcome::Best && found.sure.contains("R=1 W=1 had stalls"),
        "{found:?}"
    );
    // They hide failures, too: in a comparison, in a limit, and in the limit that rules rivals out.
    trials
        .iter_mut()
        .for_each(|it| it.operations[0].outcomes.failed = u64::from(it.cell.r - 1) * 900);
    for wanted in ["{lowest: failed, where: []}", "{where: 'failed < 1 %'}", "{where: []}"] {
        assert!(asked(wanted, &trials).sentence.contains("stalled for 50 %"), "{wanted}");
    }
    // Even short ones do.
    trials.iter_mut().for_each(|it| it.faults[0].impact.as_mut().unwrap().stalled_s = 0.2);
    for wanted in ["{lowest: failed, where: 'failed < 90 %'}", "{where: 'failed < 1 %'}"] {
        assert!(asked(wanted, &trials).sentence.contains("stalled for 5"), "{wanted}");
    }
}

#[test]
fn siblings_of_blind_updates_are_explained() {
    let mut trials = trials(3, [1.0, 1.5, 2.0]);
    let error = quorate_strategies::conflict::Refusal::TooManySiblings { found: 100, limit: 100 };
    trials[0].operations[0].errors.insert(error.to_string(), 9);
    assert!(asked(FRESH, &trials).sure.contains("`load.context: last_seen`"));
}

#[test]
fn a_load_that_all_fail_excuses_no_failures_at_another() {
    let mut trials = trials(3, [1.0, 1.5, 2.0]);
    let mut overload = trials.clone();
    for trial in &mut overload {
        trial.cell.workload = "too much".into();
        trial.operations.iter_mut().for_each(|it| it.outcomes.failed = 9_000);
    }
    let quick = trials.iter_mut().filter(|trial| trial.cell.r == 1);
    quick.for_each(|trial| trial.operations[1].outcomes.failed = 30);
    let found = asked("{where: []}", &[trials, overload].concat());
    assert_eq!(found.ruled_out().len(), 1, "{found:?}");
    assert!(found.sentence.contains("R=2 W=2 comes first, but with 97 %"), "{found:?}");
}

#[test]
fn disturbed_trials_create_no_verdict() {
    let mut trials = trials(6, [1.0, 1.05, 9.0]);
    for trial in trials.iter_mut().filter(|trial| trial.cell.r == 2 && trial.cell.repeat > 1) {
        trial.disturbed = vec!["another program".into()];
        trial.processes[0].cpu_user_s *= 4.0;
    }
    assert_eq!(asked(FRESH, &trials).outcome, Outcome::Undecided);
}

#[test]
fn nobody_wins_because_other_programs_ran_beside_one_side() {
    for r in [1, 2] {
        let mut trials = trials(6, [1.0, 2.0, 9.0]);
        assert_eq!(asked("{where: []}", &trials).outcome, Outcome::Best);
        let mut calm = trials.clone();
        calm.iter_mut().for_each(|trial| trial.cell.workload = "another".into());
        for trial in trials.iter_mut().filter(|trial| trial.cell.r == r) {
            trial.disturbed = vec!["another program".into()];
            trial.machine = serde_yaml::from_str("{others: 0.9, stolen: 0, waiting: 0}").unwrap();
        }
        let found = asked("{where: []}", &[trials.clone(), calm].concat());
        assert!(found.sure.starts_with(&format!("Too few trials of R={r}")), "{found:?}");
        for trial in &mut trials {
            trial.operations[0].response.reset();
            trial.operations[0].response.record_n(1_000 * u64::from(trial.cell.r), 500).unwrap();
        }
        for wanted in ["{lowest: read.p50, where: []}", "{where: read.p50 < 1.5ms}"] {
            assert_eq!(asked(wanted, &trials).outcome, Outcome::Undecided, "{wanted}");
        }
    }
}

#[test]
fn cpu_is_not_corrected_by_a_probe_that_follows_the_choice() {
    let is_corrected = |by_choice: f64| {
        let mut trials = trials(6, [1.0, 1.5, 2.0]);
        for trial in &mut trials {
            let us = 20.0 + f64::from(trial.cell.repeat % 3) - by_choice * f64::from(trial.cell.r);
            let machine = format!("{{others: 0, stolen: 0, waiting: 0, round_trip_us: {us}}}");
            trial.machine = serde_yaml::from_str(&machine).unwrap();
        }
        asked(FRESH, &trials).sure.contains("corrected")
    };
    assert_eq!([0.0, 2.0].map(is_corrected), [true, false]);
}

#[test]
fn writes_that_all_fail_keep_no_promise_and_make_no_backlog() {
    let mut trials = trials(3, [1.0; 3]);
    for trial in &mut trials {
        let writes = &mut trial.operations[1].outcomes;
        (writes.unknown, writes.acknowledged) = (writes.acknowledged, 0);
        (trial.measures, trial.saturated) = (vec![LOST_WRITES.of(0.0, 100)], true);
    }
    assert_eq!(asked("{where: durability}", &trials).outcome, Outcome::NoData);
    let found = asked("{lowest: read.p50, where: []}", &trials);
    assert!(
        found.sentence.contains("100 % failed") && !found.sure.contains("backlog"),
        "{found:?}"
    );
}

#[test]
fn failing_about_as_often_as_the_best_rules_nobody_out() {
    let out = |failed: [u64; 3]| {
        let mut trials = trials(3, [1.0, 1.5, 2.0]);
        for trial in &mut trials {
            for outcomes in trial.operations.iter_mut().map(|it| &mut it.outcomes) {
                outcomes.failed = failed[trial.cell.r as usize - 1];
                outcomes.acknowledged = 10_000 - outcomes.failed;
            }
        }
        asked("{where: []}", &trials).ruled_out().len()
    };
    assert_eq!([[105, 95, 95], [105, 0, 0], [300, 95, 95]].map(out), [0, 1, 1]);
}

/// Trials of which `failed` says how many of 10,000 reads fail. R=1 has the quickest ones.
pub(super) fn with_failed_reads(failed: impl Fn(&Cell) -> u64) -> Vec<Trial> {
    let mut trials = trials(5, [1.0; 3]);
    for trial in &mut trials {
        let reads = &mut trial.operations[0];
        reads.outcomes.failed = failed(&trial.cell);
        reads.outcomes.acknowledged = 10_000 - reads.outcomes.failed;
        let us = 2_000 * u64::from(trial.cell.r) + 20 * u64::from(trial.cell.repeat);
        reads.response.record_n(us, 1_000_000).unwrap();
    }
    trials
}

#[test]
fn one_bad_trial_switches_off_no_stricter_rule() {
    let trials = with_failed_reads(|it| match (it.r, it.repeat) {
        (1, 1) => 120,
        (1, _) => 80,
        _ => 0,
    });
    let found = asked("{lowest: read.p99, where: []}", &trials);
    assert!(found.ruled_out()[0].starts_with("R=1 W=1: failed reads"), "{found:?}");
}

#[test]
fn a_choice_that_is_out_sets_no_standard_of_failures() {
    let trials = with_failed_reads(|it| if it.r == 1 { 0 } else { 500 });
    let found = asked("{lowest: read.p90, where: fresh}", &trials);
    assert!(found.sentence.starts_with("R=2 W=2 has the lowest"), "{found:?}");
}

#[test]
fn where_all_fail_the_one_that_fails_more_does_not_win() {
    let trials = with_failed_reads(|it| if it.r == 1 { 1_800 } else { 1_200 });
    let found = asked("{lowest: read.p99, where: []}", &trials);
    assert!(found.sentence.ends_with("succeeds, with 18 % failed reads."), "{found:?}");
    let outcome = |it| asked(&format!("{{lowest: {it}, where: 'failed < 30%'}}"), &trials).outcome;
    assert_eq!(["read.p99", "read.p50"].map(outcome), [Outcome::Undecided, Outcome::Best]);
}

#[test]
fn a_winner_of_a_closed_loop_that_does_less_says_so() {
    let mut trials = with_failed_reads(|_| 0);
    for trial in &mut trials {
        trial.cell.mode = Mode::Closed { outstanding: 4 };
        trial.served = Some(1_000 * u64::from(trial.cell.r));
    }
    let sure = asked("{lowest: read.p99, where: []}", &trials).sure;
    assert!(sure.contains("But in a closed loop it did"), "{sure}");
}

#[test]
fn a_few_failures_decide_nothing_by_a_limit_that_nobody_asked_for() {
    let outcome = |failed: [u64; 5]| {
        let of = |it: &Cell| if it.r == 1 { failed[it.repeat as usize % 5] } else { 0 };
        asked("{lowest: read.p99.99, where: []}", &with_failed_reads(of)).outcome
    };
    let outcomes = [[1; 5], [0, 0, 90, 90, 90], [0, 90, 90, 90, 90]].map(outcome);
    assert_eq!(outcomes, [Outcome::Undecided, Outcome::Undecided, Outcome::Best]);
}

#[test]
fn a_choice_that_fails_its_writes_sets_no_standard_for_reads() {
    let mut trials = with_failed_reads(|it| if it.r == 1 { 0 } else { 52 });
    let hopeless = trials.iter_mut().filter(|trial| trial.cell.r == 1);
    hopeless.for_each(|trial| trial.operations[1].outcomes.failed = 500);
    let found = asked("{lowest: read.p99, where: []}", &trials);
    assert!(found.sentence.starts_with("R=2 W=2 has the lowest"), "{found:?}");
}

#[test]
fn zeros_do_not_keep_a_far_worse_choice_in_a_tie() {
    let sentence = |second: u64| {
        let of = |it: &Cell| [u64::from(it.repeat % 2), second, 5_000][it.r as usize - 1];
        asked("{lowest: failed, where: []}", &with_failed_reads(of)).sentence
    };
    assert!(sentence(1).starts_with("No verdict between R=1 W=1 and R=2 W=2:"), "{}", sentence(1));
    assert!(sentence(900).starts_with("R=1 W=1 has the lowest"), "{}", sentence(900));
}

#[test]
fn a_limit_between_two_choices_takes_repeats() {
    let found = |repeats: u32, cpu: [f64; 3]| {
        let trials = trials(repeats, cpu);
        let us = |trial| super::super::Figure::Cpu.of(trial).unwrap();
        let most = trials.iter().filter(|it| it.cell.r == 1).map(us).fold(0.0, f64::max);
        asked(&format!("{{where: 'cpu_us_per_op > {}', lowest: memory_mib}}", most * 1.01), &trials)
    };
    let near = found(1, [1.0, 1.1, 0.1]);
    assert!(near.sentence.contains("whether R=1 W=1 and R=3 W=3 missed"), "{near:?}");
    assert_eq!(near.ruled_out().len(), 0, "{near:?}");
    let sure = found(3, [1.0, 1.1, 0.1]);
    assert!(sure.sentence.starts_with("R=2 W=2 is the only one"), "{sure:?}");
}

#[test]
fn limits_that_nobody_asked_for_do_not_fail_a_run() {
    let here = with_failed_reads(|it| if it.r == 1 { 0 } else { 500 });
    let mut there = with_failed_reads(|it| if it.r == 1 { 500 } else { 0 });
    there.iter_mut().for_each(|trial| trial.cell.workload = "other".into());
    let found = asked("{lowest: read.p99, where: []}", &[here, there].concat());
    assert_eq!((found.outcome, found.ruled_out().len()), (Outcome::Undecided, 3), "{found:?}");
}

/// Each trial has 1,000 quick reads, and so many slow ones as its choice and its repeat say.
pub(super) fn with_slow_reads(mut trials: Vec<Trial>, slow: impl Fn(&Cell) -> u64) -> Vec<Trial> {
    for trial in &mut trials {
        let (count, reads) = (slow(&trial.cell), &mut trial.operations[0]);
        reads.response.reset();
        reads.response.record_n(1_000, 1_000).unwrap();
        reads.response.record_n(50_000, count).unwrap();
        reads.outcomes.acknowledged = 1_000 + count;
    }
    trials
}

#[test]
fn a_limit_rules_a_rival_out_only_if_the_trials_part() {
    let outcome = |limit: &str, trials: Vec<Trial>| {
        let two: Vec<Trial> = trials.into_iter().filter(|it| it.cell.r < 3).collect();
        asked(&format!("{{where: '{limit}'}}"), &two).outcome
    };
    // Bad operations in each trial of the first choice, and of its cheaper rival.
    let cases: [(&[u64], &[u64], _); 5] = [
        (&[0], &[60], Outcome::Undecided),
        (&[0, 0, 0], &[60, 60, 0], Outcome::Undecided),
        (&[50, 0, 0], &[60, 60, 60], Outcome::Undecided),
        (&[0, 0, 0], &[13, 13, 13], Outcome::Best),
        (&[20, 0, 0, 0, 0, 0, 0], &[20, 20, 20, 20, 20, 20, 0], Outcome::Best),
    ];
    for (first, rival, expected) in cases {
        let all = || trials(first.len() as u32, [1.5, 1.0, 1.0]);
        let of = |it: &Cell| (if it.r == 1 { first } else { rival })[it.repeat as usize - 1];
        assert_eq!(outcome("read.p99 < 10ms", with_slow_reads(all(), of)), expected);
        let (mut failing, mut stale) = (with_slow_reads(all(), |_| 0), all());
        failing.iter_mut().for_each(|it| it.operations[0].outcomes.failed = of(&it.cell));
        assert_eq!(outcome("read.p99 < 10ms", failing.clone()), expected);
        assert_eq!(outcome("failed < 0.7%", failing.clone()), expected);
        if first[0] == 0 {
            assert_eq!(outcome("failed = 0", failing), expected);
            let mut mistaken = all();
            for trial in &mut mistaken {
                trial.measures = vec![MISTAKES_PER_PEER_HOUR.of(of(&trial.cell) as f64, 1)];
            }
            assert_eq!(outcome("mistakes_per_peer_hour = 0", mistaken), expected);
        }
        for trial in &mut stale {
            trial.measures = vec![STALE_READS_SHARE.of(of(&trial.cell) as f64 / 1e3, 1_000)];
        }
        assert_eq!(outcome("stale_reads < 1%", stale), expected);
    }
}

#[test]
fn a_store_that_was_skipped_is_not_beaten_and_keeps_nothing() {
    let skipped = [("etcd".to_string(), "it is missing".to_string())].into();
    let (info, trials) = (RunInfo { skipped, ..sample::info() }, trials(4, [1.0, 1.5, 2.0]));
    assert!(answer(&info, &trials).sentence.starts_with("No verdict on etcd: not measured."));
    let none =
        RunInfo { answer: serde_yaml::from_str("where: read.p50 < 1us").unwrap(), ..info.clone() };
    assert_eq!(answer(&none, &trials).outcome, Outcome::Undecided);
    let mut targets_alone = RunInfo { answer: None, ..info.clone() };
    targets_alone.targets.iter_mut().for_each(|target| target.below_ms = 0.001);
    assert_eq!(answer(&targets_alone, &trials).outcome, Outcome::NoneMeets);
    let info = RunInfo { expect: serde_yaml::from_str("failed < 1%").unwrap(), ..info };
    assert_eq!(answer(&info, &trials).unmet, ["etcd: not measured"]);
}

#[test]
fn a_closed_loop_that_stalls_for_any_cause_keeps_no_latency_limit() {
    let sentence = |stalls: u64, limit: &str| {
        let mut trials = with_slow_reads(trials(3, [1.0; 3]), |_| 0);
        trials.retain(|trial| trial.cell.r == 1);
        for trial in &mut trials {
            trial.cell.mode = Mode::Closed { outstanding: 4 };
            trial.operations[0].response.record_n(400_000, stalls).unwrap();
            let (what, node) = ("clock".into(), "n1".into());
            let fault = FaultWindow { what, node, from_s: 0.5, to_s: 0.6, impact: None };
            trial.faults.extend((stalls == 200).then_some(fault));
        }
        let found = asked(&format!("{{where: 'read.p50 < {limit}'}}"), &trials);
        let expect = serde_yaml::from_str(&format!("read.p50 < {limit}")).unwrap();
        let unmet = answer(&RunInfo { expect, targets: vec![], ..sample::info() }, &trials).unmet;
        assert_eq!(unmet.is_empty(), found.outcome == Outcome::Best, "`expect` says the same");
        found.sentence
    };
    assert!(sentence(5, "10ms").contains("stalled for 50 %"), "{}", sentence(5, "10ms"));
    assert!(sentence(200, "10ms").contains("stalled for"), "also if the p90 is a stall");
    for kept in [sentence(0, "10ms"), sentence(5, "60000ms")] {
        assert!(kept.contains("kept read p50"), "{kept}");
    }
}

#[test]
fn two_trials_of_a_tail_give_no_verdict() {
    let found = |repeats| {
        let trials = with_slow_reads(trials(repeats, [1.0; 3]), |it| 20 * u64::from(it.r > 1));
        asked("{lowest: read.p99, where: []}", &trials)
    };
    assert!(found(2).sure.contains("fewer than 3 trials"), "{:?}", found(2));
    assert_eq!(found(3).outcome, Outcome::Best);
}

#[test]
fn a_trial_that_collapses_under_a_floor_does_not_help_its_choice() {
    let mut trials = trials(3, [1.5, 1.0, 1.0]);
    trials.retain(|trial| trial.cell.r < 3);
    for trial in &mut trials {
        let served = if trial.cell.r == 1 { [300, 300, 150] } else { [289, 288, 287] };
        trial.served = Some(served[trial.cell.repeat as usize - 1]);
    }
    assert_eq!(asked("{where: 'rate > 290'}", &trials).outcome, Outcome::Undecided);
}

#[test]
fn reads_are_not_fresh_for_lack_of_writes() {
    let info =
        RunInfo { expect: serde_yaml::from_str("stale_reads = 0").unwrap(), ..sample::info() };
    let mut trials = trials(3, [1.0; 3]);
    assert!(answer(&info, &trials).unmet.is_empty());
    for updates in trials.iter_mut().map(|trial| &mut trial.operations[1].outcomes) {
        (updates.failed, updates.acknowledged) = (250, 0);
    }
    assert!(answer(&info, &trials).unmet[0].contains("no write succeeded"));
    trials.iter_mut().for_each(|trial| trial.operations.truncate(1));
    assert!(answer(&info, &trials).unmet[0].contains("has no writes"));
    for wanted in [FRESH, "{lowest: stale_reads}"] {
        assert!(asked(wanted, &trials).sentence.starts_with("No verdict on stale reads"));
    }
}

#[test]
fn every_load_is_one_more_chance_to_miss_a_limit() {
    let outcome = |rates: &[f64]| {
        let levels = &CHOICES[..2];
        let matrix = Matrix { levels, workloads: &["ycsb_a"], rates, repeats: 5, seconds: 1 };
        let is_slow =
            |it: &Cell| it.r == 2 && it.mode == Mode::Open { rate: 200.0 } && it.repeat > 1;
        let trials = with_slow_reads(sample::trials(&matrix), |it| 60 * u64::from(is_slow(it)));
        asked("{lowest: read.p50, where: 'read.p99 < 10ms'}", &trials).outcome
    };
    assert_eq!(outcome(&[200.0]), Outcome::Best);
    assert_eq!(outcome(&[200.0, 300.0, 400.0]), Outcome::Undecided);
}

#[test]
fn lost_writes_are_named_and_are_not_linearizable() {
    for cpu in [[1.0, 1.5, 2.0], [1.0; 3]] {
        let mut trials = trials(4, cpu);
        for trial in &mut trials {
            let lost = if trial.cell.r == 3 { 0.0 } else { 2.0 };
            trial.measures.extend([LOST_WRITES.of(lost, 99), BROKEN_LINEARIZABILITY.of(0.0, 9)]);
        }
        let said = "R=1 W=1 and R=2 W=2 lost acknowledged writes, 8 and 8 in all";
        assert!(asked(FRESH, &trials).sure.contains(said));
        let found = asked("{where: linearizable}", &trials);
        assert!(found.sentence.starts_with("R=3 W=3 is the only one"), "{found:?}");
        assert!(found.ruled_out()[0].contains("missing at the end"), "{found:?}");
    }
}

#[test]
fn that_no_choice_keeps_a_limit_must_be_more_than_chance() {
    let outcome = |repeats: u32, kept: u32| {
        let slow = |it: &Cell| 60 * u64::from(it.r > 1 || it.repeat > kept);
        asked("{where: 'read.p99 < 10ms'}", &with_slow_reads(trials(repeats, [1.0; 3]), slow))
    };
    assert!(outcome(3, 1).sentence.contains("R=1 W=1 may have missed"), "{:?}", outcome(3, 1));
    let outcomes = [(3, 1), (3, 0), (10, 1)].map(|(repeats, kept)| outcome(repeats, kept).outcome);
    assert_eq!(outcomes, [Outcome::Undecided, Outcome::NoneMeets, Outcome::NoneMeets]);
}

#[test]
fn a_tie_says_so_if_an_outlier_hides_a_lead_in_every_trial() {
    let mut trials = trials(4, [1.0, 1.2, 9.0]);
    let outlier = trials.iter_mut().find(|it| it.cell.r == 2).unwrap();
    outlier.processes[0].cpu_user_s *= 30.0;
    assert!(asked(FRESH, &trials).sure.contains("Yet each trial of R=1 W=1"));
}

#[test]
fn a_simulated_fault_of_a_disk_says_that_there_is_no_cache() {
    let said = |what: &str| {
        let mut trials = trials(3, [1.0; 3]);
        for trial in &mut trials {
            (trial.machine, trial.processes) = (None, Vec::new());
            let (what, node) = (what.to_string(), "n1".to_string());
            trial.faults = vec![crate::trial::FaultWindow {
                what,
                node,
                from_s: 0.5,
                to_s: 0.6,
                impact: None,
            }];
        }
        asked("{lowest: read.p50, where: []}", &trials).sure.contains("no cache")
    };
    assert_eq!(["disk slow", "disk full"].map(said), [true, false]);
}
