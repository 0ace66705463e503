//! A median of 0 must not hide the trials that had more.

use super::*;

/// Five trials of each choice. R=1 breaks linearizability in these keys, the others in many.
fn broken(keys: [f64; 5]) -> Vec<Trial> {
    let mut trials = trials(5, [1.0; 3]);
    for trial in &mut trials {
        let count = if trial.cell.r == 1 { keys[trial.cell.repeat as usize - 1] } else { 15.0 };
        trial.measures = vec![BROKEN_LINEARIZABILITY.of(count, 100)];
    }
    trials
}

#[test]
fn no_answer_says_0_of_what_some_trial_had() {
    let said = |trials: &[Trial]| asked("{lowest: broken_linearizability, where: []}", trials);
    let mut trials = broken([0.0, 0.0, 1.0, 0.0, 1.0]);
    let some = "up to 1 key in 2 of 5 trials broke linearizability";
    assert!(said(&trials).sentence.contains(some), "{:?}", said(&trials));
    for trial in trials.iter_mut().filter(|trial| trial.measures[0].value == 1.0) {
        trial.disturbed = vec!["late".into()];
    }
    assert!(said(&trials).sentence.contains(some), "a disturbed trial breaks a promise, too");
    trials.retain(|trial| trial.cell.r == 1);
    assert!(said(&trials).sentence.contains(some), "as the only choice");
    let mut two = trials.clone();
    two.iter_mut().for_each(|trial| trial.cell.workload = "b".into());
    two.extend(trials);
    assert!(said(&two).sentence.contains("in 2 of 5 trials (b)"), "{:?}", said(&two));
    assert!(said(&broken([0.0; 5])).sentence.contains("linearizability: none."));
}

#[test]
fn who_never_had_any_beats_who_often_had_some() {
    for (bad_repeats, outcome) in [(9, Outcome::Best), (3, Outcome::Undecided)] {
        let mut trials = trials(12, [1.0; 3]);
        for trial in &mut trials {
            let is_bad = trial.cell.r > 1 && trial.cell.repeat <= bad_repeats;
            trial.measures = vec![BROKEN_LINEARIZABILITY.of(f64::from(u8::from(is_bad)), 100)];
        }
        assert_eq!(asked("{lowest: broken_linearizability, where: []}", &trials).outcome, outcome);
    }
}

#[test]
fn one_stray_failure_withholds_no_verdict() {
    for (failed, outcome) in [(50, Outcome::Best), (3, Outcome::Undecided)] {
        let mut trials = trials(3, [1.0; 3]);
        for trial in trials.iter_mut().filter(|it| it.cell.r > 1) {
            trial.operations[0].outcomes.failed = failed + u64::from(trial.cell.repeat);
        }
        trials[0].operations[0].outcomes.failed = 1;
        let found = asked("{lowest: failed, where: []}", &trials);
        assert_eq!(found.outcome, outcome, "{found:?}");
    }
}
