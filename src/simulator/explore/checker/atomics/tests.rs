//! Invented histories: each wrong one differs from a right one in a single detail.

use super::*;
use crate::scenario::ClientRequest;
use quorate_api::atomic::{Atomic, Condition, Expiry, Report, Status, Update};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Payload, Shown, Version};

type Step = (Operation, Reply);

fn judge(calls: &Calls) -> Verdict {
    calls.piece(0..u64::MAX, &State::default(), false).judge()
}

/// Each step begins at its time, in milliseconds, and ends within that millisecond.
fn is_right(skew_ms: u64, steps: &[(u64, Step)]) -> bool {
    let (mut calls, skew) =
        (Calls::default(), Skew { ahead_us: skew_ms * 1_000, ..Skew::default() });
    for (tag, (ms, (operation, reply))) in (1..).zip(steps) {
        let request = ClientRequest::new(NodeId(1), "k", operation.clone());
        calls.sent(&SentRequest { tag, request, context: None, at_us: ms * 1_000 }, ms * 2, None);
        calls.replied(tag, (ms * 1_000 + 500, ms * 2 + 1, skew), reply, None);
    }
    let verdict = judge(&calls);
    assert!(!matches!(verdict, Verdict::Undecided { .. }));
    verdict == Verdict::Linearizable
}

fn reply(is_applied: bool, value: Option<&'static str>, length: u64) -> Reply {
    let status = if is_applied { Status::Applied } else { Status::Skipped };
    Reply::Read(Report::new(status, value.map(Bytes::from), length).pack())
}

/// An increment whose reply shows this number.
fn increment(sum: &'static str) -> Step {
    let payload = Payload { value: sum.into(), ..Payload::default() };
    let values = vec![Shown { payload, version: Version(sum.into()) }];
    (Operation::Sum(1), Reply::Sum(Answer { values, ..Answer::default() }.into()))
}

#[test]
fn two_increments_with_the_same_number_are_found() {
    let is_next = |sum| is_right(0, &[(0, increment("1")), (1, add("2")), (1, increment(sum))]);
    assert_eq!(["1", "2", "3", "4"].map(is_next), [false, false, true, false]);
}

fn add(sum: &'static str) -> Step {
    (Atomic::new(Update::Add(1)).into(), reply(true, Some(sum), 1))
}

fn acquire(is_granted: bool) -> Step {
    let put = Update::Put { value: "a".into(), expiry: Expiry::AfterMs(100) };
    (Atomic::new(put).only_if(Condition::Absent).into(), reply(is_granted, None, 1))
}

#[test]
fn lost_and_doubled_increments_are_found() {
    let failed = |maybe_done| (add("").0, Reply::Failed(Failure::Disconnected { maybe_done }));
    let after = |second: Step| {
        ["1", "2", "3", "4"]
            .map(|sum| is_right(0, &[(0, add("1")), (1, second.clone()), (2, add(sum))]))
    };
    assert_eq!(after(add("2")), [false, false, true, false]);
    assert_eq!(after(failed(true)), [false, true, true, false]);
    assert_eq!(after(failed(false)), [false, true, false, false]);
    assert!(is_right(0, &[(0, add("2")), (0, add("1"))]));
    assert!(!is_right(0, &[(0, add("2")), (1, add("1"))]));
}

#[test]
fn a_failed_increment_does_not_take_effect_after_a_later_write() {
    let failed = (add("").0, Reply::Failed(Failure::Disconnected { maybe_done: true }));
    let ends_with = |sum| is_right(0, &[(0, failed.clone()), (1, add("1")), (2, add(sum))]);
    assert_eq!(["2", "3"].map(ends_with), [true, false]);
    assert!(is_right(0, &[(0, failed.clone()), (0, add("1")), (2, add("3"))]));
}

#[test]
fn a_second_holder_and_an_overdue_lease_are_found() {
    let second = |skew_ms, at_ms| {
        [true, false].map(|it| is_right(skew_ms, &[(0, acquire(true)), (at_ms, acquire(it))]))
    };
    assert_eq!([second(0, 100), second(0, 101)], [[false, true], [true, false]]);
    assert_eq!([second(20, 80), second(20, 81)], [[false, true], [true, true]]);
}

#[test]
fn an_undone_expiry_is_found_under_any_skew() {
    let gone = (Atomic::new(Update::Delete).into(), reply(false, None, 0));
    for is_free in [true, false] {
        let steps = [(0, acquire(true)), (50, gone.clone()), (60, acquire(is_free))];
        assert_eq!(is_right(60_000, &steps), is_free);
    }
}

#[test]
fn an_outdated_version_holds_only_if_it_is_a_deletes_and_the_last_tombstone_may_be_gone() {
    let put =
        || Operation::Put { value: "v".into(), content_type: Bytes::new(), flags: 0, ttl_ms: None };
    let is_right = |version: &'static str, last_ms: u64, is_done: bool| {
        let mut calls = Calls::new(100_000);
        let steps = [Operation::Delete, put(), Operation::Delete, put()];
        for (tag, (operation, ms)) in (1..).zip(steps.into_iter().zip([0, 1, 2, last_ms])) {
            let request = ClientRequest::new(NodeId(1), "k", operation);
            let context = (tag == 4).then(|| version.into());
            calls.sent(&SentRequest { tag, request, context, at_us: ms * 1_000 }, ms * 2, None);
            let reply = match tag < 4 || is_done {
                true => Reply::Written { context: tag.to_string().into(), stand_ins: 0 },
                false => Reply::Failed(Failure::OtherVersion { context: Bytes::new() }),
            };
            calls.replied(tag, (ms * 1_000 + 500, ms * 2 + 1, Skew::default()), &reply, None);
        }
        judge(&calls) == Verdict::Linearizable
    };
    let done_at = |ms| ["1", "2", "3"].map(|version| is_right(version, ms, true));
    assert_eq!([done_at(50), done_at(500)], [[false, false, true], [true, false, true]]);
    assert!(is_right("1", 500, false) && !is_right("3", 500, false));
}
