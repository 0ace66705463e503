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
