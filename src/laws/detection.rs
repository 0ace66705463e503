//! The laws of failure detectors, over random heartbeats.

mod cluster;
mod monitors;

use crate::law::{Law, laws};
use crate::property::{attempt, ensure, for_all, samples};
use monitors::{
    a_garbled_message_is_no_panic, a_healthy_cluster_has_no_mistakes, a_monitor_notices_a_crash,
    a_running_peer_comes_back, has_monitor, messages_keep_their_limits,
};
use proptest::prelude::*;
use quorate_strategies::Choice;
use quorate_strategies::detection::*;

pub(crate) const LAWS: &[Law<Detection>] = laws![
    Safety regular_heartbeats_keep_a_peer_up,
    Safety silence_never_improves_the_verdict,
    Safety a_day_of_silence_is_down,
    Quality an_hour_of_silence_is_down,
    Quality any_heartbeat_makes_a_peer_up,
    Quality the_origin_of_the_clock_does_not_matter,
    Quality a_peer_never_heard_is_down,
    Quality a_clock_that_goes_back_is_no_silence,
    Safety messages_keep_their_limits if has_monitor,
    Safety a_garbled_message_is_no_panic if has_monitor,
    Safety a_running_peer_comes_back if has_monitor,
    Quality a_monitor_notices_a_crash if has_monitor,
    Quality a_healthy_cluster_has_no_mistakes if has_monitor,
];

const CASES: u32 = 128;
const HOUR_US: u64 = 3_600_000_000;

/// When the first heartbeat arrives, and the intervals after it.
type Heartbeats = (u64, Vec<u64>);

fn any_heartbeats() -> impl Strategy<Value = Heartbeats> {
    let usual = 900_000..1_100_000u64;
    let interval = prop_oneof![8 => usual, 1 => 0..1_000u64, 1 => 0..100_000_000u64];
    (0..u64::MAX / 2, prop::collection::vec(interval, 0..60))
}

fn describe((start_us, intervals_us): &Heartbeats) -> Vec<String> {
    vec![format!("a heartbeat at {start_us} µs, and more after these intervals: {intervals_us:?}")]
}

/// The detector, and the time of its last heartbeat.
fn heard(choice: &Choice<Detection>, heartbeats: &Heartbeats) -> (Box<dyn Detector>, u64) {
    let (mut detector, mut now_us) = (choice.build(), heartbeats.0);
    detector.heard(now_us);
    for interval_us in &heartbeats.1 {
        now_us += interval_us;
        detector.heard(now_us);
    }
    (detector, now_us)
}

pub(crate) fn transcript(choice: &Choice<Detection>) -> Vec<String> {
    let mut lines = Vec::new();
    let many = samples(64, any_heartbeats()).into_iter().flat_map(|it| it.1).collect();
    for heartbeats in samples(16, any_heartbeats()).into_iter().chain([(0, many)]) {
        let (detector, now_us) = heard(choice, &heartbeats);
        // In steps of 1 %, from 1 ms to several minutes.
        let silences = std::iter::successors(Some(1_000), |us| Some(us + us / 100)).take(1_300);
        let mut verdicts = Vec::from_iter(silences.map(|us| (us, detector.verdict(now_us + us))));
        verdicts.dedup_by_key(|it| it.1);
        lines.extend(verdicts.iter().map(|(us, it)| format!("{it:?} after {us} µs of silence")));
    }
    lines.extend(monitors::transcript(choice));
    lines
}

fn badness(verdict: Verdict) -> (u8, f64) {
    match verdict {
        Verdict::Up => (0, 0.0),
        Verdict::Suspect(score) => (1, score),
        Verdict::Down => (2, 0.0),
    }
}

fn regular_heartbeats_keep_a_peer_up(choice: &Choice<Detection>) {
    // Its settings may suit one interval only.
    let is_up = |interval_us| {
        let (detector, now_us) = heard(choice, &(HOUR_US, vec![interval_us; 2_000]));
        detector.verdict(now_us) == Verdict::Up
    };
    let is_ever_up = [1_000, 10_000, 100_000, 1_000_000, 10_000_000].into_iter().any(is_up);
    ensure!(is_ever_up, "the peer is not up at the last of 2,000 regular heartbeats");
}

fn silence_never_improves_the_verdict(choice: &Choice<Detection>) {
    let inputs = (any_heartbeats(), prop::collection::vec(0..2_000_000u64, 1..60));
    for_all(
        CASES,
        inputs,
        |it| describe(&it.0),
        |(heartbeats, pauses_us)| {
            let (detector, heard_us) = heard(choice, &heartbeats);
            let (mut before, mut before_us) = (detector.verdict(heard_us), 0);
            for pause_us in pauses_us {
                let after_us = before_us + pause_us;
                let after = detector.verdict(heard_us + after_us);
                ensure!(
                    badness(after) >= badness(before),
                    "{before:?} after {before_us} µs of silence, but {after:?} after {after_us} µs"
                );
                (before, before_us) = (after, after_us);
            }
        },
    );
}

fn is_down_after(choice: &Choice<Detection>, silence_us: u64, words: &str) {
    for_all(CASES, any_heartbeats(), describe, |heartbeats| {
        let (detector, now_us) = heard(choice, &heartbeats);
        let verdict = detector.verdict(now_us + silence_us);
        ensure!(verdict == Verdict::Down, "{verdict:?} after {words} of silence");
    });
}

fn a_day_of_silence_is_down(choice: &Choice<Detection>) {
    is_down_after(choice, 24 * HOUR_US, "a day");
}

fn an_hour_of_silence_is_down(choice: &Choice<Detection>) {
    is_down_after(choice, HOUR_US, "an hour");
}

fn any_heartbeat_makes_a_peer_up(choice: &Choice<Detection>) {
    for_all(CASES, any_heartbeats(), describe, |heartbeats| {
        let (mut detector, now_us) = heard(choice, &heartbeats);
        let verdict = detector.verdict(now_us);
        ensure!(verdict == Verdict::Up, "{verdict:?} at the last heartbeat");
        detector.heard(now_us + HOUR_US);
        let verdict = detector.verdict(now_us + HOUR_US);
        ensure!(verdict == Verdict::Up, "{verdict:?} at a heartbeat an hour after these");
    });
}

fn the_origin_of_the_clock_does_not_matter(choice: &Choice<Detection>) {
    let inputs = (any_heartbeats(), 0..u64::MAX / 4, 0..30_000_000u64);
    for_all(
        CASES,
        inputs,
        |it| describe(&it.0),
        |(heartbeats, shift_us, silence_us)| {
            let [one, other] = [0, shift_us].map(|shift_us| {
                let (detector, now_us) =
                    heard(choice, &(heartbeats.0 + shift_us, heartbeats.1.clone()));
                detector.verdict(now_us + silence_us)
            });
            ensure!(
                one == other,
                "{one:?} after {silence_us} µs of silence, but {other:?} from {shift_us} µs later"
            );
        },
    );
}

fn a_peer_never_heard_is_down(choice: &Choice<Detection>) {
    let verdict = choice.build().verdict(0);
    ensure!(verdict == Verdict::Down, "{verdict:?} without any heartbeat");
}

fn a_clock_that_goes_back_is_no_silence(choice: &Choice<Detection>) {
    // No node does this, so even a panic shows only that the quality is missing.
    let verdict = attempt(|| {
        let mut detector = choice.build();
        detector.heard(1_000_000);
        detector.heard(900_000);
        detector.verdict(800_000)
    });
    let is_up = verdict == Ok(Verdict::Up);
    let found = verdict.map_or_else(|failure| failure.what, |it| format!("{it:?}"));
    ensure!(is_up, "at 0.8 s, after heartbeats at 1 s and 0.9 s: {found}");
}
