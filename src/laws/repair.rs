//! What every repair strategy must do.

use quorate_strategies::partitioning::TokenRange;
use quorate_strategies::repair::{Comparison, Repair, Summary};
use quorate_strategies::{Choice, Token};
use std::collections::BTreeMap;

/// Checks the laws of a repair strategy, and panics at the first violation.
pub fn repair(choice: &Choice<Repair>) {
    equal_records_do_not_differ_in_whatever_order_they_came(choice);
    what_differs_in_shared_ranges_is_found_and_nothing_else(choice);
    differences_that_last_do_not_hide_others(choice);
    damaged_messages_are_ignored(choice);
    an_exported_range_compares_as_before(choice);
}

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

/// Compares two nodes. Returns the ranges that differ, and how many bytes were sent.
fn compare(nodes: [&dyn Summary; 2]) -> (Vec<TokenRange>, usize) {
    let mut bytes = 0;
    let mut next = nodes[0].compare(&SHARED, None);
    for turn in 1.. {
        let Some(message) = next.reply else { break };
        assert!(turn < 20, "a comparison ends");
        bytes += message.len();
        next = nodes[turn % 2].compare(&SHARED, Some(&message));
    }
    (next.differing, bytes)
}

fn equal_records_do_not_differ_in_whatever_order_they_came(choice: &Choice<Repair>) {
    let name = choice.name();
    let Some((mut one, mut other)) = summary(choice).zip(summary(choice)) else { return };
    let records = records(5_000);
    fill(one.as_mut(), &records);
    for (token, hash) in records.iter().rev() {
        other.change(Token(*token), 0, 77);
        other.change(Token(*token), 77, *hash);
    }
    let (differing, bytes) = compare([one.as_ref(), other.as_ref()]);
    assert_eq!(differing, [], "{name}");
    assert!(bytes < 100, "{name} needs {bytes} bytes to see that nothing differs");
}

fn what_differs_in_shared_ranges_is_found_and_nothing_else(choice: &Choice<Repair>) {
    let shared = SHARED.map(|at| ranges()[at]);
    let name = choice.name();
    let Some((mut one, mut other)) = summary(choice).zip(summary(choice)) else { return };
    let mut records = records(5_000);
    fill(one.as_mut(), &records);
    let changed: Vec<u64> = records.keys().copied().step_by(500).collect();
    for token in &changed {
        records.insert(*token, 3);
    }
    fill(other.as_mut(), &records);
    let (differing, _) = compare([one.as_ref(), other.as_ref()]);
    let has = |range: &TokenRange, token: u64| (range.start.0..=range.end.0).contains(&token);
    for token in changed.iter().filter(|it| shared.iter().any(|range| has(range, **it))) {
        assert!(differing.iter().any(|range| has(range, *token)), "{name} misses {token}");
    }
    for range in differing {
        assert!(changed.iter().any(|token| has(&range, *token)), "{name} names {range:?}");
    }
}

fn differences_that_last_do_not_hide_others(choice: &Choice<Repair>) {
    let shared = SHARED.map(|at| ranges()[at]);
    let has = |range: &TokenRange, token: u64| (range.start.0..=range.end.0).contains(&token);
    let name = choice.name();
    let Some((mut one, other)) = summary(choice).zip(summary(choice)) else { return };
    let mut hidden = records(5_000);
    fill(one.as_mut(), &hidden);
    hidden.retain(|token, _| shared.iter().any(|range| has(range, *token)));
    for _ in 0..20 {
        for range in compare([one.as_ref(), other.as_ref()]).0 {
            let found = hidden.range(range.start.0..=range.end.0).map(|(token, _)| *token);
            for token in found.collect::<Vec<_>>() {
                hidden.remove(&token);
            }
        }
    }
    assert_eq!(hidden.len(), 0, "{name}");
}

fn damaged_messages_are_ignored(choice: &Choice<Repair>) {
    let name = choice.name();
    let Some(mut one) = summary(choice) else { return };
    fill(one.as_mut(), &records(100));
    let Some(message) = one.compare(&SHARED, None).reply else { panic!("{name} begins") };
    for length in 0..message.len() {
        assert_eq!(one.compare(&SHARED, Some(&message[..length])), Comparison::default());
    }
    let _ = one.compare(&SHARED, Some(&[0xff; 64]));
    let _ = one.compare(&[], Some(&message));
    let _ = one.compare(&[], None);
}

fn an_exported_range_compares_as_before(choice: &Choice<Repair>) {
    let name = choice.name();
    for steps in [0, 1] {
        let build = |ranges: &[TokenRange]| choice.build().refined(ranges, steps);
        let Some((mut one, mut other)) = build(&ranges()).zip(build(&ranges())) else { return };
        fill(one.as_mut(), &records(5_000));
        fill(other.as_mut(), &records(77));
        for at in SHARED {
            let Some(mut alone) = build(&ranges()[at..=at]) else { panic!("{name} has a summary") };
            fill(alone.as_mut(), &records(5_000));
            let Some(state) = alone.export(0) else { return };
            assert!(other.import(at, &state), "{name} refuses its own export");
            let _ = alone.import(0, &state[..state.len() / 2]);
        }
        assert_eq!(compare([one.as_ref(), other.as_ref()]).0, [], "{name}");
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
