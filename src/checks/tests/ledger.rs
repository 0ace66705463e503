//! What the ledger says of a few operations.

use super::{done, read, write};
use crate::ledger::{Fate, ledger};
use crate::{Action, History, LAST_READER, Operation, Outcome, Value};

/// The fate of each write of a history in which every write has another one.
fn fates(operations: &[Operation]) -> Vec<(Fate, u64)> {
    let history = History::new(operations.to_vec()).unwrap();
    let ledger = ledger(&history);
    let durability = crate::CHECKS.iter().find(|check| check.name == "durability").unwrap();
    let lost = durability.judge(&history, &Default::default()).broken;
    assert_eq!(ledger.writes.get(&Fate::Lost).copied().unwrap_or(0), lost);
    ledger.writes.into_iter().collect()
}

/// What a copy holds at the end: the first value, and its siblings.
fn copy(values: &[u64]) -> Vec<Operation> {
    let row = |(place, value): (usize, &u64)| match place {
        0 => read(*value, 900, 901).by(LAST_READER),
        _ => done(Action::Sibling(Value(*value)), 900, 901).by(LAST_READER),
    };
    values.iter().enumerate().map(row).collect()
}

fn delete(invoked_us: u64, ended_us: u64) -> Operation {
    done(Action::Delete, invoked_us, ended_us)
}

/// Two clients read 5. Each makes something else of it.
fn rivals() -> Vec<Operation> {
    vec![
        write(5, 0, 1),
        read(5, 10, 20).by(1),
        read(5, 12, 22).by(2),
        write(6, 30, 40).by(1).updating(),
        write(7, 32, 42).by(2).updating(),
    ]
}

#[test]
fn of_two_updates_of_one_value_one_is_overwritten_unless_both_are_kept() {
    let with = |more: &[Operation]| fates(&[rivals(), more.to_vec()].concat());
    assert_eq!(with(&copy(&[7])), [(Fate::Kept, 1), (Fate::Replaced, 1), (Fate::Overwritten, 1)]);
    assert_eq!(with(&copy(&[6, 7])), [(Fate::Sibling, 2), (Fate::Replaced, 1)]);
    // Somebody reads both siblings, and makes one value of them.
    let siblings = done(Action::Sibling(Value(7)), 50, 51);
    let merges = [read(6, 50, 51), siblings, write(8, 60, 61).updating()];
    let expected = [(Fate::Kept, 1), (Fate::Merged, 2), (Fate::Replaced, 1)];
    assert_eq!(with(&[merges.to_vec(), copy(&[8])].concat()), expected);
    let expected = [(Fate::Kept, 1), (Fate::Replaced, 1), (Fate::Lost, 1)];
    assert_eq!(with(&[&merges[..2], &copy(&[7])].concat()), expected, "a sibling is gone");
    assert_eq!(with(&[]), [(Fate::Undecided, 3)], "nobody looked at the end");
}

#[test]
fn a_delete_may_have_seen_a_write_that_it_overlaps() {
    let both = [write(1, 10, 30), done(Action::Delete, 20, 40).by(2)];
    assert_eq!(fates(&[&both[..], &copy(&[0])].concat()), [(Fate::Deleted, 2)]);
}

#[test]
fn an_overwritten_write_is_shown_with_its_rival() {
    let operations = [rivals(), vec![read(7, 50, 51)], copy(&[7])].concat();
    let found = ledger(&History::new(operations.clone()).unwrap());
    let [(Fate::Overwritten, example)] = found.examples.as_slice() else { panic!("{found:?}") };
    assert_eq!(example.window, operations[1..6]);
}

#[test]
fn a_write_may_replace_what_its_client_may_have_seen() {
    let first = write(1, 10, 50);
    let end = copy(&[2]);
    let with = |more: &[Operation]| fates(&[&[first][..], more, &end[..]].concat());
    assert_eq!(with(&[write(2, 20, 30)]), [(Fate::Kept, 1), (Fate::Overwritten, 1)]);
    assert_eq!(with(&[write(2, 51, 60)]), [(Fate::Kept, 1), (Fate::Replaced, 1)]);
    // It was read before it was acknowledged, so others may know of it.
    let seen = [read(1, 12, 15), write(2, 20, 30)];
    assert_eq!(with(&seen), [(Fate::Kept, 1), (Fate::Replaced, 1)]);
    let unanswered = [write(2, 1, 5).with(Outcome::Unknown)];
    assert_eq!(with(&unanswered), [(Fate::Overwritten, 1)], "it may have come late");
    let refused = [write(3, 51, 60).with(Outcome::NotDone), write(2, 20, 30)];
    assert_eq!(with(&refused), [(Fate::Kept, 1), (Fate::Overwritten, 1)]);
}

#[test]
fn a_write_that_a_later_one_could_not_replace_is_kept_and_the_later_one_lost() {
    let writes = [write(1, 10, 20), write(2, 30, 40)];
    let ends = |copies: &[&[u64]]| {
        let copies = copies.iter().flat_map(|values| copy(values));
        fates(&writes.iter().copied().chain(copies).collect::<Vec<_>>())
    };
    assert_eq!(ends(&[&[1], &[1]]), [(Fate::Kept, 1), (Fate::Lost, 1)]);
    assert_eq!(ends(&[&[1], &[2]]), [(Fate::Kept, 1), (Fate::Replaced, 1)], "one copy is behind");
    assert_eq!(ends(&[&[0], &[0]]), [(Fate::Replaced, 1), (Fate::Lost, 1)]);
    let unanswered = [writes[0], writes[1].with(Outcome::Unknown), copy(&[0])[0]];
    assert_eq!(fates(&unanswered), [(Fate::Lost, 1)]);
}

#[test]
fn what_was_deleted_stays_so_or_is_resurrected() {
    let ends = |seen: u64, last: u64| {
        let operations = vec![write(1, 10, 20), delete(30, 40), read(seen, 50, 51)];
        fates(&[operations, copy(&[last])].concat())
    };
    assert_eq!(ends(0, 0), [(Fate::Deleted, 2)]);
    assert_eq!(ends(0, 1), [(Fate::Resurrected, 1), (Fate::Lost, 1)], "the delete is lost");
    assert_eq!(ends(1, 1), [(Fate::Kept, 1), (Fate::Lost, 1)], "it never was gone");
    let behind = [vec![write(1, 10, 20), delete(30, 40)], copy(&[0]), copy(&[1])].concat();
    assert_eq!(fates(&behind), [(Fate::Deleted, 2)], "one copy is behind");
}

#[test]
fn equal_values_are_undecided() {
    let twice = [vec![write(1, 10, 20), write(1, 30, 40)], copy(&[1])].concat();
    assert_eq!(fates(&twice), [(Fate::Undecided, 2)]);
}

#[test]
fn a_counter_lost_what_it_lacks() {
    let add = |by| done(Action::Increment(by), 10, 20);
    let lost = add(4).with(Outcome::Unknown);
    let ends = |copies: &[u64]| {
        let copies = copies.iter().flat_map(|number| copy(&[*number]));
        fates(&[add(1), add(2), add(2), lost].into_iter().chain(copies).collect::<Vec<_>>())
    };
    assert_eq!(ends(&[5, 1]), [(Fate::Kept, 3)], "one copy is behind");
    assert_eq!(ends(&[9]), [(Fate::Kept, 3)]);
    assert_eq!(ends(&[2]), [(Fate::Kept, 1), (Fate::Lost, 2)]);
    assert_eq!(ends(&[]), [(Fate::Undecided, 3)]);
    assert_eq!(fates(&[add(1), delete(30, 40), copy(&[0])[0]]), [(Fate::Undecided, 1)]);
}

#[test]
fn a_client_is_not_concurrent_with_itself() {
    let writes = [write(2, 1, 5), write(3, 5, 9), write(4, 9, 12)];
    let with = |last| fates(&[&writes[..], &copy(&[last])].concat());
    assert_eq!(with(4), [(Fate::Kept, 1), (Fate::Replaced, 2)]);
    assert_eq!(with(2), [(Fate::Kept, 1), (Fate::Replaced, 1), (Fate::Lost, 1)]);
}
