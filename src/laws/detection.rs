//! What holds for every detector, over random heartbeats.
#![allow(clippy::unwrap_used)]

use crate::for_all;
use proptest::prelude::*;
use quorate_strategies::Choice;
use quorate_strategies::detection::*;

/// Checks the laws of a detection strategy, and panics at the first violation.
pub fn detection(choice: &Choice<Detection>) {
    silence_only_makes_it_worse(choice);
    hearing_makes_it_up_at_once(choice);
    only_what_was_heard_counts_not_when(choice);
    a_peer_never_heard_is_down(choice);
    a_time_before_the_last_heartbeat_is_no_silence(choice);
}

/// How bad a verdict is.
fn badness(verdict: Verdict) -> f64 {
    match verdict {
        Verdict::Up => -1.0,
        Verdict::Suspect(score) => score,
        Verdict::Down => f64::INFINITY,
    }
}

fn heard(
    choice: &Choice<Detection>,
    start_us: u64,
    intervals_us: &[u64],
) -> (Box<dyn Detector>, u64) {
    let mut detector = choice.build();
    let mut now_us = start_us;
    detector.heard(now_us);
    for interval_us in intervals_us {
        now_us += interval_us;
        detector.heard(now_us);
    }
    (detector, now_us)
}

fn any_intervals() -> impl Strategy<Value = Vec<u64>> {
    let usual = 900_000..1_100_000u64;
    let interval = prop_oneof![8 => usual, 1 => 0..1_000u64, 1 => 0..100_000_000u64];
    prop::collection::vec(interval, 0..60)
}

const CASES: u32 = 128;

fn silence_only_makes_it_worse(choice: &Choice<Detection>) {
    let inputs = (0..u64::MAX / 2, any_intervals(), prop::collection::vec(0..2_000_000u64, 1..60));
    for_all(CASES, inputs, |(start_us, intervals, silences)| {
        let name = choice.name();
        let (detector, mut now_us) = heard(choice, start_us, &intervals);
        let mut last = badness(detector.verdict(now_us));
        for silence_us in &silences {
            now_us += silence_us;
            let next = badness(detector.verdict(now_us));
            prop_assert!(next >= last, "{}: {} after {}", name, next, last);
            last = next;
        }
        let verdict = detector.verdict(now_us + 86_400_000_000);
        prop_assert_eq!(verdict, Verdict::Down, "{}: a day of silence", name);
        Ok(())
    });
}

fn hearing_makes_it_up_at_once(choice: &Choice<Detection>) {
    let inputs = (0..u64::MAX / 2, any_intervals());
    for_all(CASES, inputs, |(start_us, intervals)| {
        let name = choice.name();
        let (mut detector, now_us) = heard(choice, start_us, &intervals);
        prop_assert_eq!(detector.verdict(now_us), Verdict::Up, "{}", name);
        let later_us = now_us + 3_600_000_000;
        prop_assert_eq!(detector.verdict(later_us), Verdict::Down, "{}", name);
        detector.heard(later_us);
        prop_assert_eq!(detector.verdict(later_us), Verdict::Up, "{}", name);
        Ok(())
    });
}

fn only_what_was_heard_counts_not_when(choice: &Choice<Detection>) {
    let inputs = (0..u64::MAX / 2, 0..u64::MAX / 4, any_intervals(), 0..30_000_000u64);
    for_all(CASES, inputs, |(start_us, shift_us, intervals, silence_us)| {
        let name = choice.name();
        let (one, one_us) = heard(choice, start_us, &intervals);
        let (other, other_us) = heard(choice, start_us + shift_us, &intervals);
        let verdict = one.verdict(one_us + silence_us);
        prop_assert_eq!(verdict, other.verdict(other_us + silence_us), "{}", name);
        Ok(())
    });
}

fn a_peer_never_heard_is_down(choice: &Choice<Detection>) {
    let name = choice.name();
    assert_eq!(choice.build().verdict(0), Verdict::Down, "{name}");
}

/// A verdict does not depend on when it was asked for before, nor on a clock that seems to go back.
fn a_time_before_the_last_heartbeat_is_no_silence(choice: &Choice<Detection>) {
    let name = choice.name();
    let mut detector = choice.build();
    detector.heard(1_000_000);
    detector.heard(900_000);
    assert_eq!(detector.verdict(800_000), Verdict::Up, "{name}");
}
