//! The laws of resolvers, over records that random histories reach. A resolver for sets has one law
//! in their place, which compares it with a model.

mod premises;
mod world;

use crate::law::{Law, laws};
use crate::property::{ensure, fail, for_all, quoted, samples};
use crate::report::Failure;
use crate::sets;
use bytes::Bytes;
use premises::*;
use proptest::prelude::*;
use quorate_strategies::Choice;
use quorate_strategies::conflict::*;
pub(crate) use world::show;
use world::{REPLICAS, World, any_history, put, some, takes_puts, values, write};

pub(crate) const LAWS: &[Law<Conflict>] = laws![
    Safety merge_is_commutative if is_no_set,
    Safety merge_is_associative if is_no_set,
    Safety merge_is_idempotent if is_no_set,
    Safety a_write_covers_the_record_that_it_changed if is_no_set,
    Safety puts_reach_the_reader if takes_values,
    Safety any_token_is_taken_or_refused,
    Safety only_counters_refuse_puts,
    Safety an_expired_value_is_hidden if takes_expiry,
    Safety stripping_removes_only_what_has_expired if strips,
    Safety a_counter_keeps_concurrent_increments if counts,
    Safety a_set_follows_its_model if is_set,
    Quality valid_writes_are_taken if is_no_set,
    Quality a_write_replaces_what_it_has_seen if replaces_values,
    Quality a_later_write_survives_a_tombstone if deletes,
    Quality concurrent_puts_stay_as_it_says if is_register,
];

const CASES: u32 = 96;
const EXPIRY_MS: u64 = 1_000;

fn expiring_put(value: &'static [u8]) -> Change {
    let (value, expires_at_ms) = (Bytes::from_static(value), Some(EXPIRY_MS));
    Change::Put(Payload { value, expires_at_ms, ..Payload::default() })
}

/// Tests a law in random worlds, each with a further input.
fn for_all_worlds<S: Strategy>(
    choice: &Choice<Conflict>,
    more: S,
    law: impl Fn(&dyn Resolver, World, S::Value),
) {
    let resolver = &*choice.build();
    for_all(
        CASES,
        (any_history(), more),
        |it| it.0.describe(),
        |(history, more)| {
            law(resolver, World::live(resolver, &history), more);
        },
    );
}

pub(crate) fn transcript(choice: &Choice<Conflict>) -> Vec<String> {
    let resolver = &*choice.build();
    let reached = match resolver.is_set() {
        true => sets::records(resolver),
        false => (samples(16, any_history()).iter())
            .flat_map(|history| World::live(resolver, history).reached)
            .collect(),
    };
    let line = |it: &Record| format!("{}, which shows {:?}", show(it), values(resolver, it));
    reached.iter().map(line).collect()
}

/// What must be equal for any three operands, and how an example calls both sides.
struct Equation {
    sides: [&'static str; 2],
    operands: usize,
}

/// Tests an equation on records and, if the resolver merges values, on those.
macro_rules! equation {
    ($choice:expr, |$merge:ident, $($operand:ident),+| $left:expr, $right:expr) => {{
        let equation = Equation {
            sides: [stringify!($left), stringify!($right)],
            operands: [$(stringify!($operand)),+].len(),
        };
        for_all_worlds($choice, some(30), |resolver, world, picks| {
            for triple in picks.chunks(3).filter(|_| !world.reached.is_empty()) {
                let operands = [0, 1, 2].map(|at| triple[at].get(&world.reached).clone());
                let $merge = |left: Record, right: Record| resolver.merge(&left, &right);
                let [$($operand,)+ ..] = operands.each_ref().map(|it| || it.clone());
                equation.require(&operands, [$left, $right], show);
            }
        });
        let resolver = $choice.build();
        let cases = resolver.merge_values(b"1", b"1").map_or(0, |_| 4 * CASES);
        let describe = |all: &[Vec<u8>; 3]| all.iter().map(|it| quoted(it)).collect();
        for_all(cases, [any_value(), any_value(), any_value()], describe, |drawn| {
            let $merge = |left: Vec<u8>, right: Vec<u8>| {
                resolver.merge_values(&left, &right).unwrap_or_default()
            };
            // A function may bring values into a normal form, such as sorted.
            let operands = drawn.map(|it| $merge(it.clone(), it));
            let [$($operand,)+ ..] = operands.each_ref().map(|it| || it.clone());
            equation.require(&operands, [$left, $right], |it| quoted(it));
        });
    }};
}

fn any_value() -> impl Strategy<Value = Vec<u8>> {
    let number = (0..2_000u32).prop_map(|it| it.to_string().into_bytes());
    let text = prop::collection::vec(prop::sample::select(&b"ab1,"[..]), 0..6);
    prop_oneof![number, text, prop::collection::vec(any::<u8>(), 0..10)]
}

impl Equation {
    fn require<T: PartialEq>(&self, operands: &[T; 3], sides: [T; 2], show: fn(&T) -> String) {
        if sides[0] == sides[1] {
            return;
        }
        let [left, right] = self.sides.map(|it| it.replace("()", ""));
        let given = ["a", "b", "c"].into_iter().zip(operands).take(self.operands);
        let lines = given.chain([&*left, &*right].into_iter().zip(&sides));
        let mut example = Vec::from_iter(lines.map(|(name, it)| format!("{name} = {}", show(it))));
        example.dedup();
        fail(Failure::new(format!("{left} is not {right}")).with(example));
    }
}

fn merge_is_commutative(choice: &Choice<Conflict>) {
    equation!(choice, |merge, a, b| merge(a(), b()), merge(b(), a()));
}

fn merge_is_associative(choice: &Choice<Conflict>) {
    equation!(choice, |merge, a, b, c| merge(merge(a(), b()), c()), merge(a(), merge(b(), c())));
}

fn merge_is_idempotent(choice: &Choice<Conflict>) {
    equation!(choice, |merge, a| a(), merge(a(), a()));
    equation!(choice, |merge, a, b| merge(merge(a(), b()), a()), merge(a(), b()));
}

fn a_write_covers_the_record_that_it_changed(choice: &Choice<Conflict>) {
    for_all_worlds(choice, 100..200u64, |resolver, world, number| {
        for (at, before) in world.held.iter().enumerate() {
            for change in [write(resolver, number), Change::Delete] {
                let Some(after) = world.apply(at, &change, None) else { continue };
                let is_covered = before.iter().all(|it| resolver.merge(&after, it) == after);
                ensure!(is_covered, "the old record of replica {at} changes {}", show(&after));
                let is_valid = Record::decode(after.bytes().clone()).is_ok();
                ensure!(is_valid, "the siblings are not sorted by version in {}", show(&after));
            }
        }
        let merged = world.reached.iter().cloned().reduce(|a, b| resolver.merge(&a, &b));
        let is_valid = merged.iter().all(|it| Record::decode(it.bytes().clone()).is_ok());
        ensure!(is_valid, "`merge` returns siblings that are not sorted by version");
    });
}

/// A resolver may prefer the greater of two values, or the smaller, or merge them. But one that
/// hides both a greater and a smaller later value only loses writes.
fn puts_reach_the_reader(choice: &Choice<Conflict>) {
    let resolver = &*choice.build();
    // Each put has read the one before. None: it is refused, so its client knows.
    let shown_after = |numbers: &[u64]| {
        let mut held: Option<Record> = None;
        for (time, number) in (1_000..).zip(numbers) {
            let context = held.as_ref().map(|it| resolver.answer(it, 0).context);
            let local = held.as_ref().filter(|_| resolver.needs_record());
            let issued =
                resolver.apply(local, &put(*number), context.as_deref(), Stamp::new(1, time));
            let record = issued.ok()?.record;
            held = Some(held.map_or(record.clone(), |old| resolver.merge(&old, &record)));
        }
        Some(values(resolver, &held?))
    };
    let Some(first) = shown_after(&[2]) else { return };
    ensure!(!first.is_empty(), "after a put of 2, a read shows nothing");
    let is_lost = |later| shown_after(&[2, later]).as_ref() == Some(&first);
    ensure!(
        !is_lost(1) || !is_lost(3),
        "after a put of 2, neither a put of 1 nor one of 3 is shown"
    );
}

fn any_token_is_taken_or_refused(choice: &Choice<Conflict>) {
    let resolver = &*choice.build();
    let describe = |token: &Vec<u8>| vec![format!("the context {}", quoted(token))];
    for_all(CASES, prop::collection::vec(any::<u8>(), 0..100), describe, |token| {
        resolver.join(&token, &token);
        resolver.latest(&token);
        for change in [write(resolver, 1), Change::Delete, Change::Increment(1)] {
            let issued = resolver.apply(None, &change, Some(&token), Stamp::new(1, 1_000));
            let Ok(Issued { record, .. }) = issued else { continue };
            let is_sound = resolver.merge(&record, &record) == record;
            ensure!(is_sound, "it issues {}, which changes if merged with itself", show(&record));
        }
    });
}

fn only_counters_refuse_puts(choice: &Choice<Conflict>) {
    let resolver = &*choice.build();
    let (is_counter, takes) = (resolver.is_counter(), takes_puts(resolver));
    let does = if takes { "takes" } else { "refuses" };
    ensure!(
        is_counter != takes || resolver.is_set(),
        "`is_counter` is {is_counter}, and it {does} puts"
    );
}

/// The guard checks each answer.
fn an_expired_value_is_hidden(choice: &Choice<Conflict>) {
    let resolver = choice.build();
    if let Ok(issued) = resolver.apply(None, &expiring_put(b"1"), None, Stamp::new(1, 1)) {
        resolver.answer(&issued.record, EXPIRY_MS);
    }
}

fn stripping_removes_only_what_has_expired(choice: &Choice<Conflict>) {
    for_all_worlds(choice, 0..REPLICAS, |resolver, mut world, at| {
        world.stamps[at].time += 1;
        let Some(whole) = world.apply(at, &expiring_put(b"brief"), None) else { return };
        let shown = |record: &Record, at_ms| resolver.answer(record, at_ms).values;
        for up_to_ms in [EXPIRY_MS - 1, EXPIRY_MS] {
            let Some(stripped) = resolver.stripped(&whole, up_to_ms) else { continue };
            let step = format!("at {up_to_ms} ms, {} becomes {}", show(&whole), show(&stripped));
            ensure!(resolver.merge(&whole, &stripped) == stripped, "{step}, but wins over that");
            for other in world.reached.iter().chain([&whole]) {
                let [before, after] = [&whole, &stripped].map(|it| resolver.merge(it, other));
                ensure!(
                    [0, up_to_ms].iter().all(|ms| shown(&after, *ms) == shown(&before, up_to_ms)),
                    "{step}, which shows something else in a merge with {}",
                    show(other)
                );
            }
        }
    });
}

/// The values before and after two replicas take these writes at once.
fn concurrently(
    resolver: &dyn Resolver,
    mut world: World,
    writes: &[Change; 2],
) -> Option<[Vec<Bytes>; 2]> {
    let base = world.held[0].clone();
    world.held[1].clone_from(&base);
    let context = base.as_ref().map(|record| resolver.answer(record, 0).context);
    world.stamps.iter_mut().for_each(|it| it.time += 1);
    let [one, other] = [0, 1].map(|at| world.apply(at, &writes[at], context.as_deref()));
    let before = base.map_or(vec![], |record| values(resolver, &record));
    Some([before, values(resolver, &resolver.merge(&one?, &other?))])
}

fn a_counter_keeps_concurrent_increments(choice: &Choice<Conflict>) {
    for_all_worlds(choice, Just(()), |resolver, world, ()| {
        let writes = [1_001, 1_002].map(|number| write(resolver, number));
        let [Change::Increment(one), Change::Increment(other)] = writes else { return };
        let Some(shown) = concurrently(resolver, world, &writes) else { return };
        let [before, after] = shown.each_ref().map(|all| {
            all.first().map_or(Some(0), |it| str::from_utf8(it).ok()?.parse::<i64>().ok())
        });
        ensure!(
            before.is_some_and(|it| Some(it + one + other) == after),
            "{:?} becomes {:?} when two replicas add {one} and {other}",
            shown[0],
            shown[1]
        );
    });
}

fn a_set_follows_its_model(choice: &Choice<Conflict>) {
    sets::follows_model(&*choice.build());
}

fn valid_writes_are_taken(choice: &Choice<Conflict>) {
    for_all_worlds(choice, Just(()), |resolver, world, ()| {
        let contexts = world.reached.iter().map(|it| Some(resolver.answer(it, 0).context));
        for context in contexts.chain([None]) {
            for change in [write(resolver, 1), Change::Delete] {
                let (held, stamp) = (world.held[0].as_ref(), world.stamps[0]);
                if let Err(refusal) = resolver.apply(held, &change, context.as_deref(), stamp) {
                    fail(Failure::new(format!("replica 0 refuses the next write: {refusal}")));
                }
            }
        }
    });
}

fn a_write_replaces_what_it_has_seen(choice: &Choice<Conflict>) {
    for_all_worlds(choice, Just(()), |resolver, world, ()| {
        world.reached.iter().for_each(|seen| replaces(resolver, &world, seen));
    });
}

fn replaces(resolver: &dyn Resolver, world: &World, seen: &Record) {
    let answer = resolver.answer(seen, 0);
    let token = Some(&answer.context[..]);
    let shown = |written: &Record| resolver.answer(&resolver.merge(written, seen), 0).values;
    for at in 0..REPLICAS {
        let after = world.apply(at, &put(1_000), token).map_or(vec![], |it| shown(&it));
        let is_old = |new: &Shown| answer.values.iter().any(|it| it.version == new.version);
        ensure!(!after.iter().any(is_old), "a put of 1000 has seen {}, and it stays", show(seen));
        let deleted = resolver.apply(None, &Change::Delete, token, world.stamps[at]);
        let is_gone = deleted.iter().all(|it| shown(&it.record).is_empty());
        ensure!(is_gone, "a delete has seen {}, and it stays", show(seen));
    }
}

/// Owners remove a tombstone one after the other. Meanwhile somebody writes the key again.
fn a_later_write_survives_a_tombstone(choice: &Choice<Conflict>) {
    for_all_worlds(choice, 0..REPLICAS, |resolver, mut world, at| {
        let held = world.held.iter().flatten().cloned();
        let Some(all) = held.reduce(|left, right| resolver.merge(&left, &right)) else { return };
        let token = resolver.answer(&all, 0).context;
        world.held[at] = Some(all);
        let Some(tombstone) = world.apply(at, &Change::Delete, Some(&token)) else { return };
        let latest = resolver.latest(&resolver.answer(&tombstone, 0).context);
        world.held[at] = None;
        world.stamps[at].time = latest.max(200_000).saturating_add(1);
        let Some(written) = world.apply(at, &write(resolver, 1_000), None) else { return };
        let stays =
            values(resolver, &resolver.merge(&written, &tombstone)) == values(resolver, &written);
        ensure!(stays, "{} is later, but loses to {}", show(&written), show(&tombstone));
    });
}

fn concurrent_puts_stay_as_it_says(choice: &Choice<Conflict>) {
    for_all_worlds(choice, Just(()), |resolver, world, ()| {
        let Some([_, both]) = concurrently(resolver, world, &[1_001, 1_002].map(put)) else {
            return;
        };
        let holds = |shown: &Bytes, written: &[u8]| match resolver.merge_values(shown, written) {
            Some(merged) => shown == &merged,
            None => shown == written,
        };
        let keeps = resolver.keeps_concurrent();
        let is_so = match keeps {
            true => [b"00001001", b"00001002"]
                .iter()
                .all(|it| both.iter().any(|shown| holds(shown, *it))),
            false => both.len() == 1,
        };
        ensure!(is_so, "`keeps_concurrent` is {keeps}, but puts of 1001 and 1002 leave {both:?}");
    });
}
