//! A rollback is a new write: one record that replaces all that a key has with earlier values.
//!
//! | Values | The record |
//! |---|---|
//! | `lww` | The old value, with a later timestamp |
//! | `vector_clock` | The old siblings with new dots, covering the present context |
//! | `or_set` | All present members removed, the old elements added with new dots |
//! | Counters | All present increments deleted, the old total added |
//! | `g_set` | The missing elements. Further ones cannot be removed. |
//!
//! Replicas merge it like any other record, so it is atomic, and may arrive twice. A write that it
//! has not seen is concurrent with it.
//!
//! Two rollbacks of a counter that have not seen each other must not add its total twice. So the
//! actor of that increment follows from the total, and both make the same change to the same row.

use super::{Change, LOGICAL_BITS, Payload, Record, Refusal, Resolver, Shown, Stamp};
use std::collections::BTreeSet;
use xxhash_rust::xxh3::xxh3_64;

/// Concurrent increments can take a counter beyond 64 bits, but not by more than this factor.
const MOST_INCREMENTS: u128 = 1_000;

/// How to give a key some values. With neither field, it has them already.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Rollback {
    /// The record to merge into the key.
    pub record: Option<Record>,
    /// Why the key will differ even then.
    pub impossible: Option<Impossible>,
}

/// Why no record gives a key the wanted values.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Impossible {
    /// The elements that stay.
    #[error("the set only grows, and keeps {} later elements, such as {:?}", .0.len(), .0[0])]
    ExtraElements(Vec<String>),
    #[error(transparent)]
    Refused(#[from] Refusal),
    #[error("its conflict strategy cannot hold these values")]
    OtherValues,
}

/// Makes a key that has the record `current` show what `backup` shows at the time of the stamp.
/// The result also replaces `backup` itself, which may be merged in later.
///
/// The stamp's actor must be new, and so must the next ones, one for each further sibling.
pub fn roll_back(
    resolver: &dyn Resolver,
    backup: &Record,
    current: Option<&Record>,
    stamp: Stamp,
) -> Rollback {
    let wanted = resolver.answer(backup, now_ms(stamp)).values;
    let replaced = current.map_or_else(|| backup.clone(), |it| resolver.merge(it, backup));
    plan(resolver, &wanted, current, Some(&replaced), stamp)
}

/// Like [`roll_back`], for values without a record. Their versions only order them by age, and may
/// be empty.
pub fn supersede(
    resolver: &dyn Resolver,
    wanted: &[Shown],
    current: Option<&Record>,
    stamp: Stamp,
) -> Rollback {
    let is_live = |it: &&Shown| it.payload.expires_at_ms.is_none_or(|ms| ms > now_ms(stamp));
    let wanted = Vec::from_iter(wanted.iter().filter(is_live).cloned());
    plan(resolver, &wanted, current, current, stamp)
}

/// Whether two reads have the same values and metadata, whatever their versions and order.
pub fn shows_the_same(left: &[Shown], right: &[Shown]) -> bool {
    let has = |all: &[Shown], one: &Shown| all.iter().any(|it| it.payload == one.payload);
    left.iter().all(|it| has(right, it)) && right.iter().all(|it| has(left, it))
}

fn now_ms(stamp: Stamp) -> u64 {
    (stamp.time >> LOGICAL_BITS) / 1_000
}

fn plan(
    resolver: &dyn Resolver,
    wanted: &[Shown],
    current: Option<&Record>,
    replaced: Option<&Record>,
    stamp: Stamp,
) -> Rollback {
    let show = |record: &Record| resolver.answer(record, now_ms(stamp)).values;
    let before = current.map(show).unwrap_or_default();
    if shows_the_same(&before, wanted) {
        return Rollback::default();
    }
    let built = match resolver.is_counter() {
        true => recount(resolver, wanted, replaced, stamp),
        false => rewrite(resolver, wanted, replaced, stamp),
    };
    let record = match built {
        Ok(record) => record,
        // A set that only grows takes no delete.
        Err(_) if resolver.is_set() && wanted.is_empty() => Record::default(),
        Err(why) => return Rollback { record: None, impossible: Some(why) },
    };
    let after = current.map_or_else(|| show(&record), |it| show(&resolver.merge(it, &record)));
    if shows_the_same(&after, wanted) {
        return Rollback { record: Some(record), impossible: None };
    }
    let extra = Vec::from_iter(&elements(&after) - &elements(wanted));
    if extra.is_empty() {
        return Rollback { record: None, impossible: Some(Impossible::OtherValues) };
    }
    let record = (!shows_the_same(&after, &before)).then_some(record);
    Rollback { record, impossible: Some(Impossible::ExtraElements(extra)) }
}

/// Empty unless the value is a set.
fn elements(values: &[Shown]) -> BTreeSet<String> {
    values.iter().flat_map(|it| super::crdt::set::elements(&it.payload)).flatten().collect()
}

/// Concurrent puts that have all seen `replaced`, or a delete.
fn rewrite(
    resolver: &dyn Resolver,
    wanted: &[Shown],
    replaced: Option<&Record>,
    stamp: Stamp,
) -> Result<Record, Impossible> {
    let context = replaced.map(|it| resolver.answer(it, 0).context);
    let latest = context.as_deref().map_or(0, |it| resolver.latest(it));
    let write = |change: Change, place: usize, age: usize| {
        let actor = stamp.actor.wrapping_add(place as u64).max(1);
        let time = stamp.time.max(latest.saturating_add(1)).saturating_add(age as u64);
        let issued = resolver.apply(replaced, &change, context.as_deref(), Stamp::new(actor, time));
        issued.map(|it| it.record)
    };
    // Siblings keep their order, and the newest stays the newest.
    let mut by_age = Vec::from_iter(wanted.iter().enumerate());
    by_age.sort_by_key(|(_, it)| resolver.origin(&it.version.0).map(|origin| origin.time));
    let mut record = None;
    for (age, (place, value)) in by_age.into_iter().enumerate() {
        let written = write(Change::Put(value.payload.clone()), place, age)?;
        record = Some(record.map_or_else(|| written.clone(), |it| resolver.merge(&it, &written)));
    }
    Ok(record.map_or_else(|| write(Change::Delete, 0, 0), Ok)?)
}

/// A delete of `replaced`, and increments that add up to the wanted number.
fn recount(
    resolver: &dyn Resolver,
    wanted: &[Shown],
    replaced: Option<&Record>,
    stamp: Stamp,
) -> Result<Record, Impossible> {
    let deleted = resolver.apply(replaced, &Change::Delete, None, stamp)?.record;
    let Some(Shown { payload: Payload { value, .. }, .. }) = wanted.first() else {
        return Ok(deleted);
    };
    let total = std::str::from_utf8(value).ok().and_then(|it| it.parse().ok());
    let amounts = total.and_then(increments).ok_or(Impossible::OtherValues)?;
    let mut record = deleted.clone();
    for (place, amount) in (0..).zip(amounts) {
        let stamp = Stamp::new(xxh3_64(value).wrapping_add(place), 1);
        let added = resolver.apply(Some(&deleted), &Change::Increment(amount), None, stamp)?;
        record = resolver.merge(&record, &added.record);
    }
    Ok(record)
}

/// None: there would be too many.
fn increments(total: i128) -> Option<Vec<i64>> {
    if total == 0 {
        // Adding 0 creates no counter.
        return Some(vec![1, -1]);
    }
    let most = if total > 0 { i64::MAX } else { -i64::MAX };
    let (whole, rest) = ((total / i128::from(most)).unsigned_abs(), total % i128::from(most));
    (whole <= MOST_INCREMENTS).then(|| [vec![most; whole as usize], vec![rest as i64]].concat())
}
