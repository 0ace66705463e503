//! What is said where every choice fails some of its operations.

use super::pitfalls::with_failed_reads;
use super::*;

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
    assert!(found.sentence.contains("R=1 W=1, for one: reads can be stale"), "{found:?}");
}

#[test]
fn waits_below_a_tenth_of_a_second_win_no_ranking_and_keep_no_limit() {
    let mut trials = with_failed_reads(|_| 0);
    for trial in &mut trials {
        trial.cell.mode = Mode::Closed { outstanding: 4 };
        // Half a percent of the reads take a sixth of the time.
        let waits = if trial.cell.r == 1 { 5_000 } else { 0 };
        trial.operations[0].response.record_n(80_000, waits).unwrap();
    }
    for wanted in ["{lowest: read.p99, where: []}", "{where: 'read.p99 < 10ms'}"] {
        let sentence = asked(wanted, &trials).sentence;
        assert!(sentence.contains("clients of R=1 W=1 stalled for 1"), "{wanted}: {sentence}");
    }
    for wanted in ["{lowest: read.p50, where: []}", "{where: 'read.p99 < 90ms'}"] {
        assert!(!asked(wanted, &trials).sentence.contains("stalled"), "{wanted}");
    }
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
