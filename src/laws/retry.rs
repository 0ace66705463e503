//! The laws of retry strategies.

use crate::law::{Law, laws};
use crate::property::{ensure, for_all, samples};
use proptest::prelude::*;
use quorate_strategies::Choice;
use quorate_strategies::retry::{Cause, Failed, Retrier, Retry};

pub(crate) const LAWS: &[Law<Retry>] = laws![
    Safety attempts_and_pauses_are_bounded,
    Quality retries_return_after_an_outage if ever_retries,
];

const HOUR_US: u64 = 3_600_000_000;
const CAUSES: [Cause; 4] =
    [Cause::TimedOut, Cause::Overloaded, Cause::Conflict, Cause::Unavailable];

/// An operation whose first attempts fail at once, as a client reports it. Returns the pauses.
fn operation(
    retrier: &mut dyn Retrier,
    now_us: u64,
    failures: u32,
    (cause, random): (Cause, u64),
) -> Vec<u64> {
    let mut pauses_us = Vec::new();
    retrier.began(now_us);
    for attempts in 1..=failures {
        let failed = Failed::new(now_us, attempts, 0, cause, random.rotate_left(attempts));
        match retrier.failed(failed).filter(|_| attempts < retrier.most_attempts()) {
            Some(pause_us) => pauses_us.push(pause_us),
            None => return pauses_us,
        }
    }
    retrier.succeeded(now_us);
    pauses_us
}

/// The pause before an operation, how often it fails, why, and its random number.
type Operation = (u64, u32, Cause, u64);

fn any_operations() -> impl Strategy<Value = Vec<Operation>> {
    let failures = prop_oneof![0..4u32, Just(1_000)];
    let one = (0..1_000_000u64, failures, prop::sample::select(&CAUSES[..]), any::<u64>());
    prop::collection::vec(one, 1..40)
}

fn describe((pause_us, failures, cause, _): &Operation) -> String {
    format!("after {pause_us} µs, an operation that fails {failures} times: {cause:?}")
}

/// The pauses of each operation.
fn play(choice: &Choice<Retry>, operations: &[Operation]) -> Vec<Vec<u64>> {
    let (mut retrier, mut now_us) = (choice.build(), 0);
    let most = retrier.most_attempts();
    let each = operations.iter().map(|&(pause_us, failures, cause, random)| {
        now_us += pause_us;
        let pauses_us = operation(&mut *retrier, now_us, failures, (cause, random));
        let now = retrier.most_attempts();
        ensure!(now == most, "`most_attempts` changes from {most} to {now}");
        pauses_us
    });
    each.collect()
}

pub(crate) fn transcript(choice: &Choice<Retry>) -> Vec<String> {
    let line = |(pauses_us, it)| format!("pauses of {pauses_us:?} µs {}", describe(it));
    let mut all = samples(64, any_operations());
    let long = all.split_off(8).concat();
    all.push(long);
    all.iter().flat_map(|each| play(choice, each).into_iter().zip(each).map(line)).collect()
}

/// The guard checks each result.
fn attempts_and_pauses_are_bounded(choice: &Choice<Retry>) {
    let describe = |all: &Vec<Operation>| all.iter().map(describe).collect();
    for_all(64, any_operations(), describe, |operations| drop(play(choice, &operations)));
}

/// How many retries 10,000 operations get, ten a second from `from_us` on.
fn retries(retrier: &mut dyn Retrier, from_us: u64, failures: impl Fn(u64) -> u32) -> usize {
    let each = (0..10_000_u64).map(|number| {
        let drawn =
            (CAUSES[number as usize / 1_000 % 4], number.wrapping_mul(0x9E37_79B9_7F4A_7C15));
        operation(retrier, from_us + number * 100_000, failures(number), drawn).len()
    });
    each.sum()
}

fn ever_retries(choice: &Choice<Retry>) -> bool {
    choice.build().most_attempts() > 1
}

fn retries_return_after_an_outage(choice: &Choice<Retry>) {
    let (rarely, mut retrier) = (|number| u32::from(number % 1_000 == 999), choice.build());
    retries(&mut *retrier, 0, |_| 20);
    let later = retries(&mut *retrier, HOUR_US, rarely);
    let usual = retries(&mut *choice.build(), HOUR_US, rarely);
    ensure!(2 * later >= usual, "an hour after an outage, it retries {later} times, not {usual}");
}
