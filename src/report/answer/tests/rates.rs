//! The search, the answer and a comparison agree on which rate was kept.

use super::*;
use crate::capacity::Capacity;
use crate::group::groups;
use crate::search;

fn info() -> RunInfo {
    let wanted = "{highest: rate, where: 'rate > 1 and memory_mib < 20 and lost_writes = 0'}";
    RunInfo { answer: serde_yaml::from_str(wanted).unwrap(), searched: true, ..sample::info() }
}

/// Trials at a rate, a letter for each: `m` met all, `s` was saturated, `b` too big, `l` lost a
/// write. A capital one was disturbed.
fn at(rate: f64, letters: &str) -> Vec<Trial> {
    let usual = trials(1, [1.0; 3]).remove(1);
    let trial = |letter: char| {
        let is = |wanted: char| letter.eq_ignore_ascii_case(&wanted);
        let mut trial = Trial { saturated: is('s'), served: Some(rate as u64), ..usual.clone() };
        trial.cell.mode = Mode::Open { rate };
        trial.processes[0].resident_peak_mib = if is('b') { 30.0 } else { 10.0 };
        trial.measures = vec![LOST_WRITES.of(f64::from(is('l')), 100)];
        trial.disturbed.extend(letter.is_uppercase().then(|| "busy".to_string()));
        trial
    };
    letters.chars().map(trial).collect()
}

#[test]
fn the_rate_that_is_told_is_the_one_that_the_search_confirmed() {
    let cases = [
        ("bms", 1_000.0),
        ("BMS", 1_000.0),
        ("mml", 1_000.0),
        ("mLmm", 1_000.0),
        ("sMMMM", 1_000.0),
        ("mSSSS", 1_050.0),
        ("smm", 1_050.0),
    ];
    for (letters, kept) in cases {
        let trials = [at(1_000.0, "m"), at(1_090.0, "ss"), at(1_050.0, letters)].concat();
        let tried: Vec<_> = trials.iter().map(|it| (it.served.unwrap() as f64, it)).collect();
        let next = search::after(&info(), &tried, 3, 2);
        assert_eq!(next, (kept == 1_000.0).then_some((kept, 2)), "{letters}");
        assert_eq!(answer(&info(), &trials).choices[0].values, [kept], "{letters}");
        let choice = trials[0].cell.at_any_rate();
        let compared = Capacity::of(&info(), &groups(&trials), &choice).unwrap().kept;
        assert_eq!(compared, kept, "{letters}");
    }
}

#[test]
fn a_saturated_trial_has_missed_its_rate() {
    let found = answer(&info(), &at(1_000.0, "msm"));
    assert!(found.sure.contains("limit is unknown. 1 of its 3 trials missed"), "{found:?}");
    let found = answer(&info(), &at(1_000.0, "bms"));
    assert_eq!(found.outcome, Outcome::Undecided);
    assert!(found.sentence.ends_with("its rate or some condition (2 of 3 trials)."), "{found:?}");
}

#[test]
fn a_search_without_calm_trials_asks_for_those() {
    let one = [at(1_000.0, "MMM"), at(1_090.0, "SS")].concat();
    let mut other = one.clone();
    other.iter_mut().for_each(|trial| trial.cell.r = 3);
    let found = answer(&info(), &[one, other].concat());
    assert!(found.next.as_ref().unwrap().contains("calmer machine"), "{found:?}");
}

#[test]
fn one_choice_at_several_loads_is_answered_with_its_figure_at_each() {
    let found = asked("{lowest: memory_mib, where: []}", &[at(5.0, "m"), at(7.0, "b")].concat());
    assert!(found.sentence.ends_with(": 10 MiB (at 5/s) and 30 MiB (at 7/s)."), "{found:?}");
    assert!(!format!("{} {}", found.sentence, found.sure).contains("R="), "{found:?}");
}

#[test]
fn a_rate_that_late_sends_have_limited_is_a_lower_bound() {
    let told = |kept: &str, missed: &str, is_served_slowly: bool, has_rival: bool| {
        let mut late = at(1_090.0, missed);
        for operation in late.iter_mut().flat_map(|trial| &mut trial.operations) {
            operation.response.record_n(500_000, 100).unwrap();
            if is_served_slowly {
                operation.service = operation.response.clone();
            }
        }
        let mut rival = [at(9_000.0, "mmm"), at(9_500.0, "sss")].concat();
        rival.iter_mut().for_each(|trial| trial.cell.r = 3);
        rival.retain(|_| has_rival);
        asked(
            "{highest: rate, where: 'read.p99 < 100ms'}",
            &[at(1_000.0, kept), late, rival].concat(),
        )
    };
    let bound =
        "Disturbed trials may have set the limit: R=2 W=2 keeps at least 1,000 operations/s";
    let found = told("mmm", "MMM", false, true);
    assert_eq!((found.outcome, found.choices[1].ratio), (Outcome::Undecided, None), "{found:?}");
    assert!(found.sentence.starts_with(bound) && found.sure.contains("at 1,090/s"), "{found:?}");
    assert!(told("mmm", "MMM", false, false).sentence.starts_with(bound));
    let found = told("", "MMM", false, true);
    assert!(found.outcome == Outcome::Undecided && found.ruled_out().is_empty(), "{found:?}");
    for found in [told("mmm", "MMM", true, true), told("mmm", "mmm", false, true)] {
        assert!(
            found.outcome == Outcome::Best && !found.sentence.contains("at least"),
            "{found:?}"
        );
    }
}

#[test]
fn a_rate_that_other_programs_have_limited_is_a_lower_bound() {
    let mut missed = at(1_090.0, "SSS");
    for trial in &mut missed {
        trial.machine = serde_yaml::from_str("{others: 0.4, stolen: 0, waiting: 0}").unwrap();
    }
    let found = asked("{highest: rate}", &[at(1_000.0, "mmm"), missed.clone()].concat());
    assert!(found.sentence.contains("keeps at least 1,000 operations/s"), "{found:?}");
    let expect = serde_yaml::from_str("memory_mib < 5").unwrap();
    let found = answer(&RunInfo { expect, ..info() }, &missed);
    assert_eq!(found.outcome, Outcome::NotAsExpected);
    assert!(found.sure.contains("beside busy programs"), "{found:?}");
}

#[test]
fn a_busy_machine_excuses_no_broken_promise() {
    let mut trials = [at(1_000.0, "LLL"), at(1_000.0, "MMM")].concat();
    trials[3..].iter_mut().for_each(|trial| trial.cell.r = 3);
    for trial in &mut trials {
        trial.machine = serde_yaml::from_str("{others: 0.4, stolen: 0, waiting: 0}").unwrap();
    }
    let found = answer(&info(), &trials);
    assert_eq!((found.outcome, found.ruled_out().len()), (Outcome::Best, 1), "{found:?}");
}

#[test]
fn a_promise_that_broke_at_one_rate_is_not_kept_at_another() {
    let mut rival = at(500.0, "mmm");
    rival.iter_mut().for_each(|trial| trial.cell.r = 3);
    let mut trials = [at(500.0, "mml"), at(1_000.0, "mmm"), rival].concat();
    trials[2].measures.push(STALE_READS_SHARE.of(0.03, 100));
    for promise in ["lost_writes = 0", "lost_writes < 1", "fresh"] {
        let found = asked(&format!("{{highest: rate, where: '{promise}'}}"), &trials);
        assert!(found.sentence.starts_with("R=3 W=2 is the only one"), "{found:?}");
    }
}

#[test]
fn a_closed_loop_keeps_no_limit_by_luck_either() {
    let mut trials = [at(900.0, "mmm"), at(500.0, "mmm")].concat();
    for (trial, mib) in trials.iter_mut().zip([18.0, 19.5, 21.0, 10.0, 10.0, 10.0]) {
        (trial.cell.mode, trial.cell.r) =
            (Mode::Closed { outstanding: 1 }, 2 + u32::from(mib < 11.0));
        trial.processes[0].resident_peak_mib = mib;
    }
    let found = asked("{highest: rate, where: 'memory_mib < 20'}", &trials);
    assert!(found.sentence.contains("may have kept a limit by chance"), "{found:?}");
}

#[test]
fn late_sends_rule_no_choice_out() {
    let mut trials = [at(500.0, "MMM"), at(500.0, "mmm")].concat();
    for trial in &mut trials[..3] {
        trial.cell.r = 3;
        trial.operations.iter_mut().for_each(|it| it.response.record_n(500_000, 100).unwrap());
    }
    let found = asked("{lowest: memory_mib, where: 'read.p99 < 100ms'}", &trials);
    assert_eq!((found.outcome, found.ruled_out().len()), (Outcome::Undecided, 0), "{found:?}");
}
