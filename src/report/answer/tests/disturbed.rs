//! What an answer says of the trials that it leaves out.

use super::*;
use crate::answer::Conditions;

/// R=1 is the cheapest, except in most of its trials, which are disturbed.
fn with_stalls(others: f64) -> Vec<Trial> {
    let mut trials = trials(7, [1.0, 1.5, 2.0]);
    for trial in trials.iter_mut().filter(|it| it.cell.r == 1 && it.cell.repeat > 3) {
        trial.processes[0].cpu_user_s *= 30.0;
        trial.processes[0].resident_peak_mib = 99.0;
        trial.disturbed = vec!["late".into()];
        let machine = format!("{{others: {others}, stolen: 0.07, waiting: 0}}");
        trial.machine = serde_yaml::from_str(&machine).unwrap();
    }
    trials
}

#[test]
fn no_choice_wins_because_it_disturbed_its_own_worst_trials() {
    let found = asked("{where: []}", &with_stalls(0.0));
    assert_eq!(found.outcome, Outcome::Undecided);
    assert!(found.sentence.contains("R=1 W=1 is the answer only without"), "{found:?}");
}

#[test]
fn an_answer_says_if_it_rests_on_leaving_trials_out() {
    let mut trials = with_stalls(0.5);
    let found = asked("{where: []}", &trials);
    assert_eq!(found.outcome, Outcome::Best);
    assert!(found.sure.starts_with("In those, the"), "{found:?}");
    assert!(found.sentence.starts_with("In the calm trials, R=1 W=1 is the"), "{found:?}");
    let expect = Some(Conditions::One("memory_mib < 50".into()));
    let found = answer(&RunInfo { expect, ..sample::info() }, &with_stalls(0.0));
    assert!(found.unmet.is_empty() && found.sure.contains("them: Failed: "), "{found:?}");
    assert!(found.sentence.starts_with("Passed in the calm trials: "), "{found:?}");
    let stalled = trials.iter_mut().filter(|it| !it.disturbed.is_empty());
    for trial in stalled {
        trial.processes[0].cpu_user_s /= 30.0;
        trial.machine = None;
    }
    let Answer { sentence, sure, .. } = asked("{where: []}", &trials);
    assert!(sentence.starts_with("R=1 W=1 is the"), "{sentence}");
    assert!(sure.starts_with("Sure: the") && !sure.contains("With them"), "{sure}");
}

#[test]
fn a_busy_run_says_which_way_all_trials_point() {
    let mut one = trials(3, [1.0, 2.0, 3.0]);
    for trial in one.iter_mut().filter(|it| it.cell.r > 1) {
        trial.disturbed = vec!["another program".into()];
        trial.machine = serde_yaml::from_str("{others: 0.9, stolen: 0, waiting: 0}").unwrap();
    }
    assert!(!asked("{where: []}", &one).sure.contains("Yet"), "three trials may be chance");
    let mut two = one.clone();
    two.iter_mut().for_each(|trial| trial.cell.workload = "another".into());
    two.extend(one);
    for wanted in ["{where: []}", "{where: read.p99 < 0.001ms}"] {
        let found = asked(wanted, &two);
        assert_ne!(found.outcome, Outcome::Best);
        assert!(found.sure.contains("Yet each trial of R=1 W=1"), "{found:?}");
        assert!(found.sure.contains("only a hint"), "{found:?}");
    }
}

/// Three trials of two choices, of which only the first is calm. Those of R=2 cost so many times
/// more, calm and disturbed, and other programs did so much beside its disturbed ones.
fn hardly_calm(more: [f64; 2], others: f64) -> Answer {
    let mut trials = trials(3, [1.0; 3]);
    trials.retain(|trial| trial.cell.r < 3);
    for trial in &mut trials {
        let is_disturbed = trial.cell.repeat > 1;
        trial.disturbed.extend(is_disturbed.then(|| "late".to_string()));
        if trial.cell.r == 2 {
            trial.processes[0].cpu_user_s *= more[usize::from(is_disturbed)];
            let machine = format!("{{others: {others}, stolen: 0, waiting: 0}}");
            trial.machine = is_disturbed.then(|| serde_yaml::from_str(&machine).unwrap());
        }
    }
    asked("{where: []}", &trials)
}

#[test]
fn all_trials_confirm_what_too_few_calm_ones_show() {
    let found = hardly_calm([3.0, 3.2], 0.0);
    assert_eq!(found.outcome, Outcome::Best, "{found:?}");
    assert!(found.sure.contains(", 3 repeats)"), "{found:?}");
    assert!(found.sure.contains("disturbed ones count"), "{found:?}");
    assert_eq!(hardly_calm([3.0, 3.2], 0.9).outcome, Outcome::Undecided, "beside one side");
    assert_eq!(hardly_calm([0.98, 1.2], 0.0).outcome, Outcome::Undecided);
}

#[test]
fn a_calm_trial_that_contradicts_withholds_the_verdict() {
    for (calm, outcome) in [(0.9, Outcome::Undecided), (3.1, Outcome::Best)] {
        let mut trials = trials(8, [1.0, 3.0, 9.0]);
        for trial in trials.iter_mut().filter(|trial| trial.cell.r == 2) {
            match trial.cell.repeat {
                1 => trial.processes[0].cpu_user_s *= calm / 3.0,
                _ => trial.disturbed = vec!["late".into()],
            }
        }
        assert_eq!(asked("{where: []}", &trials).outcome, outcome);
    }
}

#[test]
fn trials_that_were_disturbed_were_repeats_all_the_same() {
    let mut trials = trials(3, [1.0, 2.0, 3.0]);
    trials[0].processes[0].resident_peak_mib = 99.0;
    let last = trials.iter_mut().filter(|trial| trial.cell.repeat == 3);
    last.for_each(|trial| trial.disturbed = vec!["late".into()]);
    let found = asked("{where: memory_mib < 20}", &trials);
    assert!(found.next.as_ref().unwrap().contains("a calmer machine"), "{found:?}");
    let missed = found.choices.last().unwrap();
    assert!(!missed.failures.is_empty() && !found.is_out(missed), "{found:?}");
}

#[test]
fn one_calm_trial_passes_no_test_that_all_trials_fail() {
    let (mut trials, mut kept) = (with_stalls(0.5), Vec::new());
    trials.retain(|it| {
        let cell = Cell { repeat: 0, ..it.cell.clone() };
        let is_first = it.disturbed.is_empty() && !kept.contains(&cell);
        kept.extend(is_first.then_some(cell));
        is_first || !it.disturbed.is_empty()
    });
    let expect = Some(Conditions::One("memory_mib < 50".into()));
    let found = answer(&RunInfo { expect, ..sample::info() }, &trials);
    assert!(!found.unmet.is_empty() && found.sure.contains("too few are calm"), "{found:?}");
}

#[test]
fn two_repeats_are_too_few_on_any_machine() {
    let mut trials = trials(2, [1.0, 1.01, 1.02]);
    let retried = Trial { disturbed: vec!["late".into()], ..trials[0].clone() };
    trials.push(retried);
    let found = asked("{lowest: read.p99, where: []}", &trials);
    assert!(found.next.as_ref().unwrap().contains("`repeats: 5`"), "{found:?}");
}

#[test]
fn an_answer_does_not_call_trials_calm_if_a_choice_had_none() {
    let mut trials = with_stalls(0.5);
    trials.iter_mut().filter(|it| it.cell.r == 3).for_each(|it| it.disturbed = vec!["late".into()]);
    let expect = Some(Conditions::One("memory_mib < 50".into()));
    let found = answer(&RunInfo { expect, ..sample::info() }, &trials);
    assert!(found.sentence.starts_with("Passed in the counted trials: "), "{found:?}");
}
