//! What one very bad trial does to an answer.

use super::*;

#[test]
fn one_very_bad_trial_makes_no_choice_a_candidate() {
    let with = |cpu: [f64; 3], factors: [f64; 3]| {
        let mut trials = trials(3, cpu);
        for (trial, factor) in trials.iter_mut().filter(|it| it.cell.r == 3).zip(factors) {
            trial.processes[0].cpu_user_s *= factor;
        }
        asked("{where: []}", &trials)
    };
    let found = with([1.0, 1.5, 2.0], [1.0, 1.0, 400.0]);
    assert_eq!(found.outcome, Outcome::Best, "{found:?}");
    assert!(found.sure.contains("of R=3 W=3 was worse than each of R=2 W=2."), "{found:?}");
    assert_eq!(with([1.0, 1.5, 2.0], [0.6, 1.0, 400.0]).outcome, Outcome::Undecided);
    let found = with([1.0, 1.001, 2.0], [1.0, 1.0, 400.0]);
    assert_eq!(found.choices[2].trails, None, "nobody is clearly behind");
}

#[test]
fn a_backlog_is_said_of_the_trials_that_had_one() {
    let mut trials = trials(3, [1.0; 3]);
    trials[8].saturated = true;
    let sure = asked("{lowest: read.p50, where: []}", &trials).sure;
    assert!(sure.contains("In 1 of 3 trials of R=3 W=3, latency is that of a backlog."), "{sure}");
}

#[test]
fn a_limit_that_was_kept_by_luck_makes_no_winner() {
    let with = |memory: [f64; 3]| {
        let mut trials = trials(3, [1.0, 1.5, 2.0]);
        for (trial, mib) in trials.iter_mut().filter(|it| it.cell.r == 1).zip(memory) {
            trial.processes[0].resident_peak_mib = mib;
        }
        asked("{cheapest: cpu_us_per_op, where: 'memory_mib < 20'}", &trials)
    };
    for close in [[18.0, 19.5, 21.0], [17.0, 19.5, 19.9]] {
        let found = with(close);
        assert!(found.outcome == Outcome::Undecided && found.sentence.contains("by chance"));
    }
    for clear in [[18.0, 18.1, 18.2], [10.0, 11.0, 90.0]] {
        assert_eq!(with(clear).outcome, Outcome::Best);
    }
}

#[test]
fn few_mistakes_by_luck_make_no_winner() {
    let outcome = |mistakes: [f64; 3]| {
        let mut trials = trials(3, [1.0, 1.5, 2.0]);
        let own = trials.iter_mut().filter(|it| it.cell.r == 1).zip(mistakes);
        own.for_each(|(trial, it)| trial.measures = vec![MISTAKES_PER_PEER_HOUR.of(it, 1)]);
        let others = trials.iter_mut().filter(|it| it.cell.r > 1);
        others.for_each(|trial| trial.measures = vec![MISTAKES_PER_PEER_HOUR.of(0.0, 1)]);
        asked("{where: 'mistakes_per_peer_hour < 7.5'}", &trials).outcome
    };
    assert_eq!(outcome([0.0, 3.0, 12.0]), Outcome::Undecided);
    assert_eq!(outcome([0.0, 1.0, 2.0]), Outcome::Best);
}

#[test]
fn a_choice_that_puts_compactions_off_is_said_to() {
    use crate::report::measure::{SPACE_AMPLIFICATION, WRITE_AMPLIFICATION};
    let mut trials = trials(3, [1.0; 3]);
    for trial in &mut trials {
        let (writes, space) = if trial.cell.r == 1 { (1.0, 1.8) } else { (4.0, 1.2) };
        trial.measures = vec![WRITE_AMPLIFICATION.of(writes, 1), SPACE_AMPLIFICATION.of(space, 1)];
    }
    let sure = asked("{lowest: write_amplification, where: []}", &trials).sure;
    assert!(sure.contains("space amplification is 1.5 times"), "{sure}");
}
