//! What is said where every choice fails some of its operations.

use super::pitfalls::with_failed_reads;
use super::*;
use crate::trial::{FaultWindow, Impact};

#[test]
fn a_percentile_that_lies_among_the_failures_ranks_nobody() {
    let trials = with_failed_reads(|_| 800);
    let found = asked("{lowest: read.p99, where: []}", &trials);
    assert!(found.sentence.ends_with("what succeeds, with 8 % failed reads."), "{found:?}");
    for wanted in ["{lowest: read.p50, where: []}", "{lowest: read.p99, where: 'failed < 30%'}"] {
        assert_eq!(asked(wanted, &trials).outcome, Outcome::Best, "{wanted}");
    }
}

#[test]
fn what_cannot_be_fresh_is_not_closer_than_what_fails() {
    let trials = with_failed_reads(|it| if it.r == 1 { 0 } else { 5_000 });
    let found = asked("{where: [fresh, 'failed < 1%']}", &trials);
    assert!(found.sentence.contains("R=3 W=3, for one: failed operations 49 %"), "{found:?}");
}

#[test]
fn a_closed_loop_beside_a_fault_ranks_no_latency_and_keeps_no_limit() {
    let mut trials = with_failed_reads(|_| 0);
    let wanted = ["{lowest: read.p50, where: []}", "{where: 'read.p99 < 10ms'}"];
    let is_said = |wanted, trials: &[Trial]| asked(wanted, trials).sure.contains("a closed loop,");
    assert!(!is_said(wanted[0], &trials));
    trials.iter_mut().for_each(|trial| trial.cell.mode = Mode::Closed { outstanding: 4 });
    assert!(wanted.iter().all(|it| is_said(it, &trials)) && !is_said("{where: []}", &trials));
    for trial in &mut trials {
        let (what, node) = ("cpu".into(), "n1".into());
        trial.faults = vec![FaultWindow { what, node, from_s: 0.2, to_s: 0.5, impact: None }];
    }
    for wanted in wanted.into_iter().chain(["{where: 'read.p99 < 9000ms'}"]) {
        let sentence = asked(wanted, &trials).sentence;
        assert!(sentence.contains("hides what faults do to the read p"), "{wanted}: {sentence}");
    }
    let is_hidden = |trials: &[Trial]| {
        asked("{lowest: failed, where: []}", trials).sentence.contains("to the share")
    };
    assert!(!is_hidden(&trials), "none is none at any rate");
    trials.iter_mut().for_each(|trial| trial.operations[0].outcomes.failed = 5);
    assert!(is_hidden(&trials), "a slow time gets too few of them");
}

#[test]
fn copies_that_are_read_just_after_a_fault_are_said_to_have_had_no_time() {
    let sure = |to_s| {
        let mut trials = trials(3, [1.0; 3]);
        for trial in &mut trials {
            let (what, node) = ("kill".into(), "n1".into());
            trial.faults = vec![FaultWindow { what, node, from_s: 0.0, to_s, impact: None }];
            trial.measures = vec![crate::measure::DIVERGED_KEYS.of(4.0, 9)];
        }
        asked("{where: convergence}", &trials).sure
    };
    assert!(sure(1.0).contains("lasts to the end"));
    assert!(sure(0.2).contains("read 0.8 s after the last fault"));
}

#[test]
fn faults_that_meet_no_request_are_said_to_test_nothing() {
    let mut trials = trials(3, [1.0; 3]);
    for trial in &mut trials {
        let (what, node, impact) = ("kill".into(), "n1".into(), Some(Impact::default()));
        trial.faults = vec![FaultWindow { what, node, from_s: 0.2, to_s: 0.5, impact }];
    }
    assert!(asked("{where: []}", &trials).sure.contains("no request met a fault"));
}

#[test]
fn a_choice_that_only_a_default_puts_out_is_shown_with_its_figure() {
    let mut trials = with_failed_reads(|it| if it.r == 1 { 0 } else { 500 });
    for trial in &mut trials {
        let lost = if trial.cell.r == 1 { 50.0 } else { 0.0 };
        trial.measures = vec![crate::measure::LOST_WRITES.of(lost, 900)];
    }
    let found = asked("{lowest: lost_writes, where: []}", &trials);
    assert!(found.sure.contains("did better in the median: lost 0 writes."), "{found:?}");
}

#[test]
fn a_short_stall_may_hide_a_low_limit_on_failures() {
    let mut trials = with_failed_reads(|_| 1);
    trials.retain(|trial| trial.cell.r == 1);
    for trial in &mut trials {
        // The clients are busy all the time, and stall for half a percent of it.
        trial.cell.mode = Mode::Closed { outstanding: 4 };
        trial.measured_s = 10.0;
        trial.operations[0].response.record_n(200_000, 1).unwrap();
    }
    let outcome = |limit| asked(&format!("{{where: 'failed < {limit}'}}"), &trials).outcome;
    assert_eq!(["0.1%", "1%"].map(outcome), [Outcome::Undecided, Outcome::Best]);
}

#[test]
fn filters_that_rule_nothing_out_are_said_to_be_idle() {
    let mut trials = trials(3, [1.0; 3]);
    for trial in &mut trials {
        let labels = ["cluster.engine.lsm.bloom_bits", "cluster.replication.r"];
        trial.cell.labels.extend(labels.map(|it| (it.to_string(), trial.cell.r.to_string())));
    }
    let found = asked("{where: []}", &trials);
    assert!(found.sure.contains("No Bloom filter"), "{found:?}");
    assert!(found.choices.iter().all(|it| !it.name.contains(" + ")), "R is named once: {found:?}");
    for trial in &mut trials {
        trial.cell.labels = [("engine".into(), format!("lsm bloom_bits {}", trial.cell.r))].into();
    }
    assert!(asked("{where: []}", &trials).sure.contains("No Bloom filter"));
    trials[0].counters.insert("quorate_engine_bloom_negatives_total".into(), 1.0);
    assert!(!asked("{where: []}", &trials).sure.contains("No Bloom filter"));
}

#[test]
fn a_cache_that_still_fills_is_named_and_a_full_one_is_not() {
    let is_named = |gained: f64| {
        let mut trials = trials(3, [1.0; 3]);
        let grown = [("reads_total", 900.0), ("cache_misses_total", 99.0), ("cache_bytes", gained)];
        trials[0].counters.extend(grown.map(|(it, n)| (format!("quorate_engine_{it}"), n)));
        asked("{where: []}", &trials).sure.contains("cache was still filling")
    };
    assert_eq!([500_000.0, 900.0].map(is_named), [true, false]);
}

#[test]
fn writes_in_memory_are_at_risk_only_if_w_nodes_forget_them() {
    let sure = |durability: &str, faults: &[&str]| {
        let (mut info, mut trials) = (sample::info(), trials(3, [1.0; 3]));
        info.provenance.durability = durability.into();
        trials.retain(|trial| trial.cell.w == 2);
        for trial in &mut trials {
            trial.measures = vec![crate::measure::LOST_WRITES.of(0.0, 900)];
            for (node, what) in faults.iter().enumerate() {
                let from_s = if what.ends_with("later") { 0.7 } else { 0.2 };
                let (what, node, to_s) = (what.to_string(), (node % 2).to_string(), from_s + 0.3);
                trial.faults.push(FaultWindow { what, node, from_s, to_s, impact: None });
            }
        }
        answer(&info, &trials).sure
    };
    assert!(sure("always", &["disk lying"]).contains("No node was killed"));
    assert!(sure("never", &["stop", "stop"]).contains("No node was killed"));
    for said in [
        sure("memory", &["kill", "kill later"]),
        sure("always or never with btree: what", &["kill"]),
        sure("never", &["kill", "kill", "disk lying later", "disk lying later"]),
    ] {
        assert!(said.contains("fewer than W") && !said.contains("failure: writes"), "{said}");
    }
    let mixed = sure("never or never with btree: what", &["kill", "kill"]);
    assert!(mixed.contains("no power failure: with `lsm` or `hash`"), "{mixed}");
    let lying = sure("always", &["kill", "kill", "disk lying", "disk lying"]);
    for said in [sure("memory", &["kill", "stop"]), sure("always", &["kill"]), lying] {
        assert!(!said.contains("at risk") && !said.contains("by luck"), "{said}");
    }
}

#[test]
fn a_closed_loop_that_ends_in_an_outage_wins_no_rate() {
    let mut trials = trials(3, [1.0; 3]);
    for trial in &mut trials {
        trial.cell.mode = Mode::Closed { outstanding: 4 };
        let impact =
            Some(Impact { longest_outage_s: 0.3, outage_goes_on: true, ..Impact::default() });
        let (what, node) = ("kill".into(), "n1".into());
        trial.faults = vec![FaultWindow { what, node, from_s: 0.5, to_s: 1.0, impact }];
    }
    assert!(asked("{highest: rate, where: []}", &trials).sentence.contains("outlasted the trial"));
    trials.iter_mut().for_each(|trial| {
        trial.faults[0].impact.as_mut().unwrap().longest_outage_s = trial.measured_s;
    });
    assert!(!asked("{highest: rate, where: []}", &trials).sentence.contains("outlasted"));
}

#[test]
fn failures_that_differ_by_chance_leave_a_median_to_be_compared() {
    let sentence = |first: u64| {
        let mut trials = with_failed_reads(|it| if it.r == 1 { first } else { 4_000 });
        trials.retain(|trial| trial.cell.repeat <= 3);
        asked("{lowest: read.p50, where: []}", &trials).sentence
    };
    let is_doubted = |first| sentence(first).contains("but more failed");
    assert_eq!([4_110, 4_400].map(is_doubted), [false, true], "{}", sentence(4_400));
}

#[test]
fn one_copy_beside_a_partition_is_said_to_be_in_reach_of_clients() {
    let mut trials = trials(3, [1.0; 3]);
    for trial in &mut trials {
        let (what, node) = ("partition".into(), "n1".into());
        trial.faults = vec![FaultWindow { what, node, from_s: 0.2, to_s: 0.5, impact: None }];
    }
    assert!(asked("{where: []}", &trials).sure.contains("clients reach each node"));
    trials.retain(|trial| trial.cell.r > 1);
    assert!(!asked("{where: []}", &trials).sure.contains("clients reach each node"));
}

#[test]
fn none_against_some_blames_a_busy_machine_if_too_few_trials_were_calm() {
    let mut trials = with_failed_reads(|it| if it.r == 1 { 0 } else { 60 });
    trials.retain(|trial| trial.cell.repeat <= 3 && trial.cell.r < 3);
    for trial in trials.iter_mut().filter(|it| it.cell.r == 1 && it.cell.repeat == 1) {
        trial.disturbed = vec!["late".into()];
    }
    let found = asked("{lowest: failed, where: []}", &trials);
    assert!(found.sure.contains("Too few trials of R=1 W=1 were calm"), "{found:?}");
}

#[test]
fn a_cache_that_no_read_has_used_is_said_to_be_idle() {
    let mut trials = trials(3, [1.0; 3]);
    for trial in &mut trials {
        trial.cell.labels.insert("engine.lsm.cache_mib".into(), trial.cell.r.to_string());
        trial.counters.insert("quorate_engine_reads_total".into(), 9.0);
    }
    assert!(asked("{where: []}", &trials).sure.contains("No table was read"));
    trials[0].counters.insert("quorate_engine_cache_hits_total".into(), 1.0);
    assert!(!asked("{where: []}", &trials).sure.contains("No table was read"));
}
