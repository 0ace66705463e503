//! What each judge says of a few operations.

use super::{done, read, write};
use crate::linearizable::{Verdict, judge};
use crate::staleness::{Reads, Stale, measure};
use crate::{
    Action, CHECKS, EndsBeforeItBegins, Finding, History, Names, Operation, Outcome, Settings,
    Value,
};

fn find(check: &str, operations: &[Operation]) -> Finding {
    let history = History::new(operations.to_vec()).unwrap();
    let check = CHECKS.iter().find(|it| it.name == check).unwrap();
    check.judge(&history, &Settings::default())
}

/// Kept, broken, undecided.
fn counts(check: &str, operations: &[Operation]) -> (u64, u64, u64) {
    let finding = find(check, operations);
    (finding.kept, finding.broken, finding.undecided)
}

#[test]
fn an_update_is_lost_if_the_one_that_replaced_it_had_not_seen_it() {
    let rivals = [
        write(5, 0, 1),
        read(5, 10, 20).by(1),
        read(5, 12, 22).by(2),
        write(6, 30, 40).by(1).updating(),
        write(7, 32, 42).by(2).updating(),
    ];
    let and = |more: &[Operation]| [&rivals, more].concat();
    let count = |more: &[Operation]| counts("no_lost_updates", &and(more));
    assert_eq!(count(&[read(7, 50, 51)]), (1, 1, 0));
    let example = find("no_lost_updates", &and(&[read(7, 50, 51)])).example.unwrap();
    assert_eq!(example.window, rivals[1..]);
    let siblings = [read(6, 50, 51), done(Action::Sibling(Value(7)), 50, 51)];
    assert_eq!(count(&siblings), (2, 0, 0));
    let next = [read(7, 50, 51), write(8, 60, 61).updating(), read(8, 70, 71)];
    assert_eq!(count(&next), (2, 1, 0), "the next update had seen only 7");
    let merged = [siblings[0], siblings[1], write(8, 60, 61).updating(), read(8, 70, 71)];
    assert_eq!(count(&merged), (3, 0, 0));
    let blind = [write(9, 60, 61), read(9, 70, 71)];
    assert_eq!(count(&blind), (1, 1, 0), "one of the two was gone before");
    let both_go_on = [
        read(6, 50, 51),
        write(16, 52, 53).updating(),
        read(7, 54, 55),
        write(17, 56, 63).updating(),
    ];
    assert_eq!(count(&[&both_go_on[..], &blind].concat()), (2, 2, 0));
    assert_eq!(count(&[]), (0, 0, 2), "nobody looked at the end");
}

#[test]
fn a_write_that_timed_out_excuses_a_lost_update_only_where_a_read_shows_it() {
    for (action, shown) in [(Action::Write(Value(4)), 4), (Action::Delete, 0)] {
        let broken = |last| {
            let operations = [
                write(5, 0, 1),
                Operation { outcome: Outcome::Unknown, ..done(action, 2, 3) },
                read(5, 10, 20).by(1),
                write(6, 30, 40).by(1).updating(),
                read(last, 50, 51),
            ];
            find("no_lost_updates", &operations).broken
        };
        assert_eq!((broken(5), broken(shown)), (1, 0));
    }
}

#[test]
fn a_stale_read_before_a_delete_makes_no_update_lost() {
    let operations = [
        write(1, 0, 1),
        read(1, 10, 11).by(1),
        write(2, 20, 21).by(1).updating(),
        read(1, 30, 31).by(2),
        done(Action::Delete, 40, 41),
        read(0, 50, 51),
    ];
    assert_eq!(counts("no_lost_updates", &operations), (1, 0, 0));
}

#[test]
fn a_slow_delete_does_not_excuse_a_value_that_an_update_had_replaced() {
    for is_update in [false, true] {
        let mut history = History::new(vec![
            done(Action::Delete, 0, 40).by(1),
            write(5, 10, 11),
            read(5, 20, 21),
            Operation { is_update, ..write(6, 30, 31) },
            read(5, 50, 51),
        ])
        .unwrap();
        history.keeps_siblings = true;
        for check in CHECKS.iter().filter(|it| ["durability", "fresh_reads"].contains(&it.name)) {
            let found = check.judge(&history, &Settings::default());
            assert_eq!(found.broken > 0, is_update, "{}", check.name);
        }
    }
}

#[test]
fn an_update_that_timed_out_keeps_what_it_had_read_only_if_it_stays() {
    let broken = |last| {
        let operations = [
            write(1, 0, 1),
            read(1, 10, 11),
            write(2, 20, 21).updating(),
            read(2, 30, 31),
            Operation { outcome: Outcome::Unknown, ..write(3, 40, 41).updating() },
            read(last, 50, 51),
        ];
        find("no_lost_updates", &operations).broken
    };
    assert_eq!((broken(1), broken(3)), (1, 0));
}

#[test]
fn the_proof_of_a_lost_update_shows_its_rival_and_not_its_predecessor() {
    let operations = [
        read(0, 1, 2),
        write(2, 3, 6).updating(),
        read(2, 5, 7).by(2),
        read(2, 7, 8).by(3),
        write(3, 8, 9).by(2).updating(),
        write(4, 10, 11).by(3).updating(),
        read(4, 90, 91),
    ];
    assert_eq!(find("no_lost_updates", &operations).example.unwrap().window, operations[2..6]);
}

#[test]
fn a_write_with_a_late_answer_does_not_excuse_the_loss_of_an_update_that_had_read_it() {
    let operations = [
        write(2, 10, 55),
        read(2, 20, 30).by(2),
        read(0, 20, 30).by(3),
        write(3, 31, 40).by(2).updating(),
        write(4, 70, 80).by(3).updating(),
        read(4, 90, 91),
    ];
    assert_eq!(counts("no_lost_updates", &operations), (1, 1, 0));
}

#[test]
fn an_update_that_was_read_and_then_deleted_is_not_lost() {
    let operations = [
        write(1, 0, 1),
        read(1, 10, 11).by(1),
        write(2, 20, 21).by(1).updating(),
        read(2, 30, 31).by(2),
        done(Action::Delete, 40, 41),
        read(0, 50, 51).by(1),
        write(3, 60, 61).by(1).updating(),
        read(3, 70, 71),
    ];
    assert_eq!(counts("no_lost_updates", &operations), (2, 0, 0));
}

#[test]
fn the_age_and_the_lag_of_a_stale_read_count_from_certain_writes() {
    let writes = [write(1, 1, 10), write(2, 20, 30), write(3, 40, 50), write(4, 60, 100)];
    let stale = |value, at_us| {
        let mut operations = writes.to_vec();
        operations.push(read(value, at_us, 200));
        let Reads { stale, fresh } = measure(&History::new(operations).unwrap(), 0..u64::MAX);
        assert_eq!(stale.len() as u64 + fresh, 1);
        stale.first().map(|Stale { age_us, versions, .. }| (*age_us, *versions))
    };
    assert_eq!(stale(1, 31), Some((1, 1)));
    assert_eq!(stale(1, 30), None, "the second write had not ended");
    assert_eq!(stale(1, 90), Some((60, 2)), "the last write is in progress");
    assert_eq!(stale(0, 110), Some((100, 4)), "nothing was there before the first write");
    assert_eq!(stale(4, 110), None);
}

#[test]
fn writes_that_overlap_or_have_no_answer_make_no_read_stale() {
    let unknown = write(3, 40, 50).with(Outcome::Unknown);
    let operations = [write(1, 1, 20), write(2, 10, 30), unknown, read(1, 60, 70)];
    assert_eq!(counts("fresh_reads", &operations), (1, 0, 0));
    let operations = [write(1, 1, 20), unknown, write(2, 60, 70), read(3, 80, 90)];
    assert_eq!(counts("fresh_reads", &operations), (1, 0, 0), "it may have been done last");
}

#[test]
fn of_siblings_the_newest_decides() {
    let sibling = |value| done(Action::Sibling(Value(value)), 40, 50);
    let both = [write(1, 1, 10), write(2, 20, 30), read(1, 40, 50), sibling(2)];
    assert_eq!(counts("fresh_reads", &both), (1, 0, 0));
    assert!(matches!(judge(&both, 9), Verdict::Violated(_)), "a register has one value");
    let old = [write(1, 1, 10), write(2, 20, 30), read(1, 40, 50), sibling(0)];
    assert_eq!(counts("fresh_reads", &old), (0, 1, 0));
}

#[test]
fn a_delete_may_leave_the_older_sibling_only_if_it_began_too_early_to_see_it() {
    let siblings = [read(1, 32, 33), done(Action::Sibling(Value(2)), 32, 33)];
    let broken = |delete_us, seen: &[Operation]| {
        let delete = done(Action::Delete, delete_us, 40).by(7);
        let all = [&[write(1, 5, 10), write(2, 20, 30), delete, read(1, 50, 60)], seen].concat();
        ["fresh_reads", "read_your_writes", "durability"].map(|name| counts(name, &all).1 > 0)
    };
    assert_eq!(broken(1, &siblings), [false; 3]);
    assert_eq!(broken(11, &siblings), [true; 3]);
    assert_eq!(broken(1, &[]), [true; 3], "a register has no older value left");
}

#[test]
fn each_session_guarantee_is_broken_alone() {
    let guarantees =
        ["read_your_writes", "monotonic_reads", "monotonic_writes", "writes_follow_reads"];
    let own = [write(1, 1, 2).by(9), write(2, 3, 4), read(1, 5, 6)];
    let back = [write(1, 1, 2).by(8), write(2, 3, 4).by(9), read(2, 5, 6), read(1, 7, 8)];
    let twin =
        [write(1, 1, 20).by(8), write(2, 1, 20).by(9), read(1, 2, 3), read(2, 4, 5), read(1, 6, 7)];
    let swapped = [write(1, 1, 2).by(9), write(2, 3, 4).by(9), read(2, 5, 6), read(1, 7, 8)];
    // The first write is still in progress, so only the reads of client 9 order the two.
    let caused = [
        write(1, 1, 90).by(8),
        read(1, 2, 3).by(9),
        write(2, 4, 5).by(9),
        read(2, 6, 7),
        read(1, 8, 9),
    ];
    for (operations, broken) in [
        (&own[..], [1, 0, 0, 0]),
        (&back, [0, 1, 0, 0]),
        (&twin, [0, 1, 0, 0]),
        (&swapped, [0, 1, 1, 0]),
        (&caused, [0, 0, 0, 1]),
    ] {
        let found = guarantees.map(|name| counts(name, operations).1);
        assert_eq!(found, broken, "{operations:#?}");
    }
    let other = [write(1, 1, 2), write(2, 3, 4), read(2, 5, 6), read(1, 7, 8).by(5)];
    assert_eq!(guarantees.map(|name| counts(name, &other).1), [0; 4], "another session");
}

#[test]
fn a_write_is_lost_if_all_last_reads_show_older_ones() {
    let writes = [write(1, 1, 10), write(2, 20, 30), write(3, 40, 50)];
    let ends = |values: &[u64]| {
        let last = values.iter().map(|value| read(*value, 60, 70));
        let operations: Vec<Operation> = writes.into_iter().chain(last).collect();
        (counts("durability", &operations), counts("convergence", &operations))
    };
    assert_eq!(ends(&[3, 3]), ((3, 0, 0), (1, 0, 0)));
    assert_eq!(ends(&[1, 3]), ((3, 0, 0), (0, 1, 0)), "one replica has it");
    assert_eq!(ends(&[1, 1]), ((2, 1, 0), (1, 0, 0)), "the second write was replaced, not lost");
    assert_eq!(ends(&[]), ((0, 0, 3), (0, 0, 1)));
}

#[test]
fn a_write_without_an_answer_may_land_between_the_last_reads() {
    let writes = [write(1, 1, 2), write(2, 3, 4).with(Outcome::Unknown)];
    let by = |client| {
        let reads = [read(1, 5, 6).by(client), read(2, 7, 8).by(client)];
        counts("convergence", &[writes, reads].concat())
    };
    assert_eq!(by(1), (0, 0, 1));
    assert_eq!(by(crate::LAST_READER), (0, 1, 0), "these reads begin when all has settled");
    let others = [write(3, 5, 6), read(3, 7, 8), read(1, 9, 10)];
    assert_eq!(counts("convergence", &[&writes[..], &others].concat()), (0, 1, 0), "none shows it");
}

#[test]
fn without_a_settled_end_convergence_is_judged_by_the_order_of_the_reads() {
    let found = |reads: &[(u32, u64)]| {
        let reads = reads.iter().zip(3..).map(|(it, at)| read(it.1, 2 * at, 2 * at + 1).by(it.0));
        let all: Vec<_> = [write(1, 1, 2), write(2, 3, 4)].into_iter().chain(reads).collect();
        counts("convergence", &all)
    };
    assert_eq!(found(&[(1, 1), (1, 2), (1, 1)]), (0, 1, 0));
    assert_eq!(found(&[(1, 1), (1, 2), (1, 2)]), (0, 0, 1), "one early read was stale");
    assert_eq!(found(&[[(1, 1); 6].as_slice(), &[(1, 2); 2]].concat()), (0, 0, 1), "healed late");
    assert_eq!(found(&[(1, 1), (2, 2), (1, 1), (2, 2), (3, 2)]), (0, 1, 0), "one stays behind");
    assert_eq!(found(&[(1, 1), (1, 2)]), (0, 0, 1), "stale during the load, and right at the end");
    assert_eq!(found(&[(1, 1)]), (0, 0, 1), "one read agrees with nothing");
}

#[test]
fn an_end_that_was_not_read_or_that_has_changed_is_undecided() {
    let writes = [write(1, 1, 2), write(2, 3, 4)];
    assert_eq!(counts("convergence", &writes), (0, 0, 1));
    let end =
        [read(2, 5, 6), read(0, 5, 6).with(Outcome::Unknown)].map(|it| it.by(crate::LAST_READER));
    assert_eq!(counts("convergence", &[writes, end].concat()), (0, 0, 1));
    let end =
        [read(1, 5, 6), read(0, 5, 6).with(Outcome::Unknown)].map(|it| it.by(crate::LAST_READER));
    assert_eq!(counts("durability", &[writes, end].concat()), (1, 0, 1));
    let gone = [read(2, 6_000, 6_001), read(1, 9_000, 9_001)];
    assert_eq!(counts("durability", &[writes, gone].concat()), (1, 0, 1));
}

#[test]
fn a_counter_ends_between_what_was_acknowledged_and_what_may_have_been_done() {
    let add = |amount, at_us| done(Action::Increment(amount), at_us, at_us + 1);
    let adds = [add(5, 1), add(3, 3).with(Outcome::Unknown), add(1, 5).with(Outcome::NotDone)];
    for (number, broken) in [(4, [1, 0]), (5, [0, 0]), (8, [0, 0]), (9, [0, 1])] {
        let operations = [&adds[..], &[read(number, 10, 11)]].concat();
        let found = ["durability", "convergence"].map(|promise| counts(promise, &operations).1);
        assert_eq!(found, broken, "{number}: too much is no loss");
    }
}

#[test]
fn keys_are_judged_apart_and_the_smallest_window_is_kept() {
    let stale = [write(1, 1, 2), write(2, 3, 4), read(1, 5, 6)];
    let on = |key, operations: &[Operation]| -> Vec<Operation> {
        operations.iter().map(|it| Operation { key, ..*it }).collect()
    };
    let fresh = [stale[0], stale[1], read(2, 5, 6)];
    let operations = [on(1, &stale), on(0, &fresh), on(2, &[read(7, 1, 2)])].concat();
    let finding = find("linearizable", &operations);
    assert_eq!((finding.kept, finding.broken), (1, 2));
    let violation = finding.example.unwrap();
    assert_eq!((violation.reason, violation.window.len()), ("nobody had written this", 1));
}

#[test]
fn a_refused_write_that_was_read_is_named() {
    let operations = [write(7, 1, 2).with(Outcome::NotDone), read(7, 3, 4)];
    let Verdict::Violated(violation) = judge(&operations, 0) else { panic!() };
    assert_eq!(
        (violation.reason, violation.window.len()),
        ("the write of this value was refused", 2)
    );
}

#[test]
fn a_search_beyond_the_budget_is_undecided() {
    // There are 2^12 ways to have done some of the increments, and none leads to the last read.
    let add = |place| done(Action::Increment(1i64 << place), 1, 9);
    let mut operations: Vec<Operation> = (0..12).map(add).collect();
    operations.push(read(1 << 12, 10, 11));
    assert_eq!(judge(&operations, 1_000), Verdict::Undecided);
    assert!(matches!(judge(&operations, 1 << 12), Verdict::Violated(_)));
}

#[test]
fn an_operation_that_ends_before_it_begins_is_refused() {
    let error = History::new(vec![write(1, 1, 2), write(2, 9, 8).by(4)]).unwrap_err();
    assert_eq!(error, EndsBeforeItBegins { place: 1, client: 4, invoked_us: 9, ended_us: 8 });
}

#[test]
fn a_timeline_shows_who_did_what_when() {
    let operations =
        [write(7, 10, 20), write(8, 15, 40).by(12).with(Outcome::Unknown), read(7, 30, 30)];
    let window = operations.to_vec();
    let violation = crate::Violation { reason: "", is_of_counter: false, window };
    let names =
        Names { value: &|value| value.0.to_string(), time: &|at_us| format!("{at_us} µs") };
    let expected = "  client 1   ├───────┤          write 7             10 µs … 20 µs\n  \
                      client 12      ├────────────  write 8, no answer  15 µs … 40 µs\n  \
                      client 1               │      read 7              30 µs … 30 µs\n";
    assert_eq!(violation.timeline(&names), expected);
}

#[test]
fn a_counter_loses_increments_and_not_copies_and_can_be_read_stale() {
    let adds = [1, 3, 5].map(|at_us| done(Action::Increment(1), at_us, at_us + 1));
    let with = |copies: [u64; 2]| [&adds[..], &copies.map(|number| read(number, 10, 11))].concat();
    for promise in ["durability", "no_lost_updates"] {
        assert_eq!(counts(promise, &with([1, 3])), (3, 0, 0));
        assert_eq!(counts(promise, &with([1, 1])), (1, 2, 0));
    }
    let reads = crate::staleness::measure(&crate::History::new(with([1, 3])).unwrap(), 0..20);
    assert_eq!((reads.fresh, reads.stale[0].versions, reads.stale[0].age_us), (1, 2, 6));
}

#[test]
fn a_key_that_nobody_has_read_does_not_count_as_linearizable() {
    assert_eq!(counts("linearizable", &[write(5, 0, 1), write(6, 2, 3)]), (0, 0, 0));
    assert_eq!(counts("linearizable", &[read(0, 0, 1), write(6, 2, 3)]), (0, 0, 0));
    assert_eq!(counts("linearizable", &[write(5, 0, 1), read(5, 2, 3)]), (1, 0, 0));
}

#[test]
fn the_proof_for_a_counter_keeps_its_delete_and_shows_numbers() {
    let add = |amount, at_us| done(Action::Increment(amount), at_us, at_us + 1);
    let operations =
        [add(6, 1), done(Action::Delete, 3, 8), add(1, 4), read(6, 6, 7), read(1, 9, 10)];
    let example = find("linearizable", &operations).example.unwrap();
    let text = example.timeline(&Names { value: &|it| it.to_string(), time: &|us| us.to_string() });
    assert!(text.contains("delete") && !text.contains('#'), "{text}");
}

#[test]
fn each_fork_counts_also_if_it_began_with_a_timeout() {
    let fork = |at: u64| {
        [
            write(at + 1, at, at + 1),
            read(at + 1, at + 2, at + 3),
            read(at + 1, at + 2, at + 3).by(2),
            write(at + 2, at + 4, at + 5).updating(),
            write(at + 3, at + 4, at + 9).by(2).updating().with(Outcome::Unknown),
            read(at + 3, at + 10, at + 11).by(2),
            read(at + 2, at + 12, at + 13),
            write(at + 4, at + 14, at + 15).by(2).updating(),
        ]
    };
    let all = [&fork(0)[..], &fork(20), &[write(99, 50, 51), read(99, 60, 61)]].concat();
    assert_eq!(counts("no_lost_updates", &all), (2, 2, 0));
}

#[test]
fn a_late_delete_may_make_room_for_an_update_of_nothing() {
    for (delete, expected) in [(Outcome::Unknown, (0, 0, 1)), (Outcome::NotDone, (0, 1, 0))] {
        let operations = [
            read(0, 30, 40),
            write(2, 50, 60).updating().with(Outcome::Unknown),
            done(Action::Delete, 61, 65).by(3).with(delete),
            read(0, 70, 80).by(2),
            write(3, 90, 100).by(2).updating(),
            read(2, 900, 910),
        ];
        assert_eq!(counts("no_lost_updates", &operations), expected);
    }
}

#[test]
fn two_increments_that_write_the_same_number_are_a_lost_update() {
    let operations = [
        write(5, 0, 1),
        read(5, 10, 20),
        read(5, 10, 20).by(2),
        write(6, 30, 40).updating(),
        write(6, 30, 40).by(2).updating(),
        read(6, 50, 51),
    ];
    assert_eq!(counts("no_lost_updates", &operations), (1, 1, 0));
}

#[test]
fn all_updates_of_a_lost_chain_count_whatever_the_clock() {
    for step_us in [0, 10] {
        let update = |number: u64| {
            let at_us = 10 + number * step_us;
            let both = [read(number, at_us, at_us), write(number + 1, at_us, at_us).updating()];
            both.map(|it| it.by(9 - number as u32))
        };
        let with = |last| {
            let all = [[write(1, 0, 1), read(last, 90, 91)], update(3), update(2), update(1)];
            counts("no_lost_updates", &all.concat())
        };
        assert_eq!([with(4), with(2), with(1)], [(3, 0, 0), (1, 2, 0), (0, 3, 0)]);
    }
}

#[test]
fn a_client_replaces_its_own_write_of_the_same_instant() {
    let lost = |last| counts("durability", &[write(2, 5, 5), write(3, 5, 5), read(last, 9, 9)]).1;
    assert_eq!((lost(3), lost(2)), (0, 1));
}

#[test]
fn of_two_chains_before_a_blind_write_the_shorter_one_is_lost() {
    let update = |old, new, us| [read(old, us, us + 1), write(new, us + 2, us + 3).updating()];
    let end = [write(9, 50, 51), read(9, 60, 61)];
    let all = [update(1, 2, 10), update(2, 3, 20), update(1, 4, 30), end].concat();
    assert_eq!(counts("no_lost_updates", &all), (2, 1, 0));
}
