//! The laws of anti-entropy.

use crate::law::{Law, laws};
use crate::property::ensure;
use quorate_strategies::partitioning::TokenRange;
use quorate_strategies::repair::{Comparison, Repair, Summary};
use quorate_strategies::{Choice, Token};
use std::collections::BTreeMap;

pub(crate) const LAWS: &[Law<Repair>] = laws![
    Safety equal_records_do_not_differ if has_summary,
    Safety a_difference_is_found if has_summary,
    Safety a_damaged_message_is_survived if has_summary,
    Safety an_imported_range_compares_as_before if exports,
    Quality equal_records_cost_few_bytes if has_summary,
    Quality ten_differences_are_found_at_once if has_summary,
    Quality only_ranges_that_differ_are_named if has_summary,
    Quality lasting_differences_hide_no_others if has_summary,
    Quality a_truncated_message_is_ignored if has_summary,
];

/// Three ranges. Two of them are shared with the peer.
const RANGES: [(u64, u64); 3] = [(0, 1 << 60), (1 << 61, 1 << 62), (1 << 63, u64::MAX)];
const SHARED: [usize; 2] = [0, 2];

fn ranges() -> Vec<TokenRange> {
    RANGES.map(|(start, end)| TokenRange { start: Token(start), end: Token(end) }).to_vec()
}

/// None: the strategy does not repair.
fn summary(choice: &Choice<Repair>) -> Option<Box<dyn Summary>> {
    choice.build().summary(&ranges())
}

fn has_summary(choice: &Choice<Repair>) -> bool {
    summary(choice).is_some()
}

fn exports(choice: &Choice<Repair>) -> bool {
    let Some(mut summary) = choice.build().refined(&ranges(), 0) else { return false };
    fill(summary.as_mut(), &records(5_000));
    summary.export(0).is_some()
}

/// Some records: a hash for each token.
fn records(count: u64) -> BTreeMap<u64, u64> {
    (1..=count)
        .map(|number| (number.wrapping_mul(0x9e37_79b9_7f4a_7c15), number << 7 | 1))
        .collect()
}

fn fill(summary: &mut dyn Summary, records: &BTreeMap<u64, u64>) {
    for (token, hash) in records {
        summary.change(Token(*token), 0, *hash);
    }
}

/// Compares two nodes. Returns the ranges that differ, and the messages.
fn exchange(nodes: [&dyn Summary; 2]) -> (Vec<TokenRange>, Vec<Vec<u8>>) {
    let (mut next, mut messages) = (nodes[0].compare(&SHARED, None), Vec::new());
    while let Some(message) = next.reply {
        messages.push(message.to_vec());
        ensure!(
            messages.len() < MOST_MESSAGES,
            "a comparison goes on for {MOST_MESSAGES} messages"
        );
        next = nodes[messages.len() % 2].compare(&SHARED, Some(&message));
    }
    (next.differing, messages)
}

/// Enough to halve a range down to one token, with a question and an answer each time.
const MOST_MESSAGES: usize = 200;

/// The ranges that differ, and how many bytes were sent.
fn compare(nodes: [&dyn Summary; 2]) -> (Vec<TokenRange>, usize) {
    let (differing, messages) = exchange(nodes);
    (differing, messages.iter().map(Vec::len).sum())
}

fn has(range: &TokenRange, token: u64) -> bool {
    (range.start.0..=range.end.0).contains(&token)
}

fn is_shared(token: &u64) -> bool {
    SHARED.iter().any(|at| (RANGES[*at].0..=RANGES[*at].1).contains(token))
}

/// Compares 5,000 records with the same ones, written twice and in the opposite order.
fn compare_equal(choice: &Choice<Repair>) -> Option<(Vec<TokenRange>, usize)> {
    let (mut one, mut other) = summary(choice).zip(summary(choice))?;
    let records = records(5_000);
    fill(one.as_mut(), &records);
    for (token, hash) in records.iter().rev() {
        other.change(Token(*token), 0, 77);
        other.change(Token(*token), 77, *hash);
    }
    Some(compare([one.as_ref(), other.as_ref()]))
}

type Pair = [Box<dyn Summary>; 2];

/// Two nodes with 5,000 records, and the tokens of the ten that differ.
fn unequal(choice: &Choice<Repair>) -> Option<(Pair, Vec<u64>)> {
    let (mut one, mut other) = summary(choice).zip(summary(choice))?;
    let mut records = records(5_000);
    fill(one.as_mut(), &records);
    let changed: Vec<u64> = records.keys().copied().step_by(500).collect();
    records.extend(changed.iter().map(|token| (*token, 3)));
    fill(other.as_mut(), &records);
    Some(([one, other], changed))
}

pub(crate) fn transcript(choice: &Choice<Repair>) -> Vec<String> {
    let Some(([one, other], _)) = unequal(choice) else { return Vec::new() };
    let (differing, messages) = exchange([&*one, &*other]);
    let hash = |bytes: &[u8]| quorate_strategies::partitioning::hash(bytes, 0);
    let line = |it: &Vec<u8>| format!("a message of {} bytes, with hash {:x}", it.len(), hash(it));
    messages.iter().map(line).chain(differing.iter().map(|it| format!("{it:?} differs"))).collect()
}

fn equal_records_do_not_differ(choice: &Choice<Repair>) {
    let count = compare_equal(choice).map_or(0, |it| it.0.len());
    ensure!(count == 0, "{count} ranges differ if the same records are written in another order");
}

fn equal_records_cost_few_bytes(choice: &Choice<Repair>) {
    let bytes = compare_equal(choice).map_or(0, |it| it.1);
    ensure!(bytes < 100, "it sends {bytes} bytes to see that nothing differs; wanted: below 100");
}

fn a_difference_is_found(choice: &Choice<Repair>) {
    let Some(([one, other], changed)) = unequal(choice) else { return };
    let names_one = |range: &TokenRange| changed.iter().any(|token| has(range, *token));
    // A strategy may look at another part each time.
    let is_found = (0..100).any(|_| compare([&*one, &*other]).0.iter().any(names_one));
    ensure!(is_found, "ten of 5,000 records differ, and 100 comparisons name none of them");
}

fn ten_differences_are_found_at_once(choice: &Choice<Repair>) {
    let Some(([one, other], changed)) = unequal(choice) else { return };
    let (differing, _) = compare([&*one, &*other]);
    for token in changed.into_iter().filter(is_shared) {
        ensure!(differing.iter().any(|range| has(range, token)), "it misses the token {token}");
    }
}

fn only_ranges_that_differ_are_named(choice: &Choice<Repair>) {
    let Some(([one, other], changed)) = unequal(choice) else { return };
    for range in compare([&*one, &*other]).0 {
        ensure!(changed.iter().any(|token| has(&range, *token)), "nothing differs in {range:?}");
    }
}

fn lasting_differences_hide_no_others(choice: &Choice<Repair>) {
    let Some((mut one, other)) = summary(choice).zip(summary(choice)) else { return };
    let mut hidden = records(5_000);
    fill(one.as_mut(), &hidden);
    hidden.retain(|token, _| is_shared(token));
    for _ in 0..20 {
        for range in
            compare([one.as_ref(), other.as_ref()]).0.iter().filter(|it| it.start <= it.end)
        {
            hidden.extract_if(range.start.0..=range.end.0, |_, _| true).for_each(drop);
        }
    }
    ensure!(hidden.is_empty(), "20 comparisons with an empty node miss {} records", hidden.len());
}

/// A node with some records, and the message with which it begins a comparison.
fn opening(choice: &Choice<Repair>) -> Option<(Box<dyn Summary>, bytes::Bytes)> {
    let mut one = summary(choice)?;
    fill(one.as_mut(), &records(100));
    let message = one.compare(&SHARED, None).reply;
    ensure!(message.is_some(), "`compare` without a message returns none to begin with");
    Some((one, message?))
}

/// At most some hundred lengths below this one.
fn shorter(length: usize) -> impl Iterator<Item = usize> {
    (0..length).filter(move |it| *it < 100 || it % (length / 100 + 1) == 0)
}

/// The guard notices a panic.
fn a_damaged_message_is_survived(choice: &Choice<Repair>) {
    let Some((one, message)) = opening(choice) else { return };
    for length in shorter(message.len()) {
        one.compare(&SHARED, Some(&message[..length]));
    }
    one.compare(&SHARED, Some(&[0xff; 64]));
    one.compare(&[], Some(&message));
    one.compare(&[], None);
}

fn a_truncated_message_is_ignored(choice: &Choice<Repair>) {
    let Some((one, message)) = opening(choice) else { return };
    for length in shorter(message.len()) {
        let is_ignored = one.compare(&SHARED, Some(&message[..length])) == Comparison::default();
        ensure!(is_ignored, "it acts on the first {length} of {} bytes", message.len());
    }
}

fn an_imported_range_compares_as_before(choice: &Choice<Repair>) {
    for steps in [0, 1] {
        let build = |ranges: &[TokenRange]| choice.build().refined(ranges, steps);
        let Some((mut one, mut other)) = build(&ranges()).zip(build(&ranges())) else { return };
        fill(one.as_mut(), &records(5_000));
        fill(other.as_mut(), &records(77));
        for at in SHARED {
            let alone = build(&ranges()[at..=at]);
            ensure!(alone.is_some(), "it has a summary for three ranges, but none for one");
            let Some(mut alone) = alone else { return };
            fill(alone.as_mut(), &records(5_000));
            let Some(state) = alone.export(0) else { return };
            ensure!(other.import(at, &state), "it refuses its own export");
            alone.import(0, &state[..state.len() / 2]);
        }
        let count = compare([one.as_ref(), other.as_ref()]).0.len();
        ensure!(count == 0, "{count} ranges differ after the import of equal records");
    }
}

#[test]
fn a_merkle_tree_wants_the_depth_at_which_leaves_have_few_keys() {
    let wanted = |keys_per_leaf: u64, steps, count| {
        let given = [("depth".into(), 2.into()), ("keys_per_leaf".into(), keys_per_leaf.into())];
        let merkle = Choice::<Repair>::new("merkle", given.into_iter().collect());
        let all = [TokenRange { start: Token(0), end: Token(u64::MAX) }];
        let tree = merkle.expect("it is built in").build().refined(&all, steps);
        let mut tree = tree.expect("it has a summary");
        fill(tree.as_mut(), &records(count));
        tree.wanted_steps()
    };
    assert_eq!([40, 41, 640, 641].map(|count| wanted(10, 0, count)), [0, 1, 1, 2]);
    assert_eq!([wanted(10, 1, 641), wanted(0, 0, 641)], [1, 0]);
}

/// The published figures for a tree of depth 15: 992, 54,200 and 1,350,000 bytes to find 1, 100 and
/// 10,000 differences among a million keys. 4 bytes for each record of a differing part are added
/// here, because owners compare those next.
#[test]
fn a_merkle_tree_needs_no_more_than_the_published_one() {
    let merkle = Choice::named("merkle").expect("it is built in");
    let mut one = summary(&merkle).expect("it has a summary");
    let records = records(1_000_000);
    fill(one.as_mut(), &records);
    let inside: Vec<u64> = records.keys().copied().filter(|token| *token < 1 << 60).collect();
    for (count, published) in [(1, 992), (100, 54_200)] {
        let mut other = summary(&merkle).expect("it has a summary");
        fill(other.as_mut(), &records);
        for token in inside.iter().step_by(inside.len() / count).take(count) {
            other.change(Token(*token), 0, 99);
        }
        let (differing, bytes) = compare([one.as_ref(), other.as_ref()]);
        let has =
            |token: &&u64| differing.iter().any(|it| (it.start.0..=it.end.0).contains(*token));
        let listed = 4 * inside.iter().filter(has).count();
        assert_eq!(differing.len(), count);
        assert!(bytes + listed <= published, "{count}: {bytes} and {listed} bytes");
    }
}
