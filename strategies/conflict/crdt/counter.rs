//! Counters. Each replica has its own total, and the value is the sum of all totals.
//!
//! ```text
//!   (actor, born)   added  taken  │  removed_added  removed_taken
//!   (n1, t4)           12      2  │             10              2     10 of the 12 were deleted
//!   (n2, t9)            5      0  │              0              0
//!   value    (12 − 10) − (2 − 2) + 5 = 7
//! ```
//!
//! A replica adds increments only to its own row. All four numbers of a row only grow. So if two
//! replicas have different numbers for the same row, the higher ones are newer, and a merge takes
//! the maximum.
//!
//! A delete sets the removed totals to the totals that its client had seen. Increments that the
//! client had not seen still count. The key is deleted if nothing else is left. So a delete never
//! removes a concurrent increment.
//!
//! A row is identified by the actor id and the time of its first increment. If a replica has lost a
//! key, it starts a new row. If it continued an old row from zero, other replicas would ignore its
//! smaller totals. So each start of a node adds a row, until [`folding`] removes it.
//!
//! # Caveats
//!
//! * If a client repeats an increment after an unknown outcome, it may count twice.
//! * Context tokens contain totals. A client can forge a token, and so change a counter.
//! * After 1,000 times 2^64 of increments a counter takes no more, until it is folded.
//! * If a client adds 0 to a deleted counter, it stays deleted.
//! * Counters have no content type, and do not expire.

mod folding;
mod state;
#[cfg(test)]
mod tests;

use super::super::{Answer, Change, Issued, Payload, Record, Sibling, Stamp, TOKEN_BYTES};
use super::{NAME, Refusal, Resolver};
use crate::conflict::Folding;
use bytes::Bytes;
use folding::{FOLD_ABOVE, RECENT_ROWS};
use state::{ROW_BYTES, Row, State, join};
use xxhash_rust::xxh3::xxh3_64;

/// Tokens and full rows do not give a counter more rows than this.
const MOST_ROWS: usize = 1_000;

/// The resolver. Negative increments are allowed only if `shrinks` is set.
pub(super) struct Counter {
    pub(super) shrinks: bool,
}

impl Resolver for Counter {
    fn apply(
        &self,
        local: Option<&Record>,
        change: &Change,
        context: Option<&[u8]>,
        stamp: Stamp,
    ) -> Result<Issued, Refusal> {
        let held = local.map_or_else(State::default, state_of);
        let token = context.unwrap_or_default();
        let seen = State::read(token).ok_or(Refusal::BadContext { strategy: NAME })?;
        match change {
            Change::Set(_) => Err(Refusal::no_set(NAME)),
            Change::Put(_) => Err(wrong("put", "a counter takes increment and delete")),
            Change::Increment(by) if *by < 0 && !self.shrinks => {
                Err(wrong("negative increment", "a g_counter only grows; choose pn_counter"))
            }
            Change::Increment(by) => {
                let after = add(held.clone(), *by, stamp)?;
                let token = see_own(seen, &held.rows, &after.rows, stamp.actor).token();
                Ok(Issued { record: record(&after), token })
            }
            Change::Delete => {
                let seen = if context.is_none() { held.clone() } else { seen };
                let (before, after) = (held.rows.len(), remove(held, &seen, stamp)?);
                if after.rows.len() > before.max(MOST_ROWS) {
                    return Err(Refusal::BadContext { strategy: NAME });
                }
                Ok(Issued { record: record(&after), token: seen.token() })
            }
        }
    }

    fn merge(&self, left: &Record, right: &Record) -> Record {
        if left == right {
            return left.clone();
        }
        record(&state_of(left).join(&state_of(right)))
    }

    fn answer(&self, record: &Record, now_ms: u64) -> Answer {
        let values = record.siblings().filter_map(|sibling| record.show(sibling, now_ms));
        let context = match record.context() {
            short if short.len() <= TOKEN_BYTES => record.share(short),
            _ => state_of(record).token(),
        };
        Answer { values: values.collect(), context }
    }

    fn whole_token(&self, record: &Record) -> Bytes {
        record.share(record.context())
    }

    fn latest(&self, token: &[u8]) -> u64 {
        let state = State::read(token).unwrap_or_default();
        state.all().map(|row| row.born).fold(state.sealed, u64::max)
    }

    fn join(&self, left: &[u8], right: &[u8]) -> Bytes {
        let [left, right] = [left, right].map(|it| State::read(it).unwrap_or_default());
        left.join(&right).token()
    }

    fn wants_pruning(&self, record: &Record) -> bool {
        record.context().len() > FOLD_ABOVE * ROW_BYTES && state_of(record).rows.len() > FOLD_ABOVE
    }

    fn folding(&self) -> Option<&dyn Folding> {
        Some(self)
    }

    fn is_counter(&self) -> bool {
        true
    }

    fn keeps_concurrent(&self) -> bool {
        true
    }
}

impl Folding for Counter {
    fn stage(&self, record: &Record) -> u64 {
        state_of(record).sealed
    }

    fn step(&self, before: &Record, time: u64) -> Record {
        record(&state_of(before).step(time))
    }

    fn can_merge(&self, left: &Record, right: &Record) -> bool {
        let [left, right] = [left, right].map(state_of);
        !left.may_hide(&right) && !right.may_hide(&left)
    }
}

fn wrong(change: &'static str, instead: &'static str) -> Refusal {
    Refusal::WrongChange { strategy: NAME, change, instead }
}

/// The state in the context of a record. If the record is not a counter, it is empty.
fn state_of(record: &Record) -> State {
    State::read(record.context()).unwrap_or_default()
}

/// Adds an amount to the actor's latest row, or to a new one if that is full, sealed or not recent.
fn add(mut state: State, by: i64, stamp: Stamp) -> Result<State, Refusal> {
    let after = state.value() + i128::from(by);
    // Concurrent increments may have passed the limit together. The way back is open.
    if i64::try_from(after).is_err() && (after > 0) == (by > 0) {
        return Err(Refusal::Overflow);
    }
    if by == 0 {
        return Ok(state);
    }
    let (rows, sealed) = (&mut state.rows, state.sealed);
    let is_full = |row: &Row| row.added.max(row.taken).checked_add(by.unsigned_abs()).is_none();
    let latest = rows.iter().rposition(|row| row.actor == stamp.actor);
    let own = latest.map(|place| rows[place]);
    let later = rows.iter().map(|it| it.born).filter(|born| own.is_some_and(|it| *born > it.born));
    let is_recent = later.clone().count() < RECENT_ROWS;
    let is_open = |row: Row| {
        is_recent
            && (row.born > sealed || sealed == 0)
            && (!is_full(&row) || rows.len() >= MOST_ROWS)
    };
    let place = match latest {
        Some(place) if is_open(rows[place]) => place,
        _ => {
            let before = if is_recent { own.map(|it| it.born) } else { later.max() };
            let born = before.unwrap_or(0).max(sealed).checked_add(1).ok_or(Refusal::Overflow)?;
            let place = rows.partition_point(|row| row.actor <= stamp.actor);
            let born = born.max(stamp.time);
            rows.insert(place, Row { actor: stamp.actor, born, ..Row::default() });
            place
        }
    };
    let row = &mut rows[place];
    let total = if by > 0 { &mut row.added } else { &mut row.taken };
    *total = total.checked_add(by.unsigned_abs()).ok_or(Refusal::Overflow)?;
    Ok(state)
}

/// Adds the new increment to the context token of its client. This is possible only if the client
/// had seen the whole row before. Otherwise the token does not cover the increment, and a delete
/// with this token does not remove it.
fn see_own(mut seen: State, before: &[Row], after: &[Row], actor: u64) -> State {
    let own = after.iter().rfind(|row| row.actor == actor);
    let Some(own) = own.filter(|it| it.born > seen.base.born.max(seen.closed)) else { return seen };
    let old = before.iter().find(|row| row.name() == own.name());
    let known = seen.rows.iter_mut().find(|row| row.name() == own.name());
    let totals = |row: &Row| (row.added, row.taken);
    match (old, known) {
        (None, None) => seen.rows = join(&seen.rows, &[*own]),
        (Some(old), Some(known)) if totals(old) == totals(known) => *known = *own,
        _ => {}
    }
    seen
}

/// Removes the increments that `seen` covers. This replica may not know all of them yet.
///
/// A row that it lacks may also have been collected, with higher totals that other tokens still
/// name. So its actor gets a new row to add to.
fn remove(held: State, seen: &State, stamp: Stamp) -> Result<State, Refusal> {
    // Up to here the rows go all together, or not at all.
    let old = held.closed.max(seen.closed).max(seen.base.born);
    let mut held = if old == 0 { held } else { remove_old(held, seen, old)? };
    let seen = Vec::from_iter(seen.rows.iter().filter(|it| it.born > old || old == 0));
    let lacks = |row: &&&Row| held.rows.binary_search_by_key(&row.name(), Row::name).is_err();
    let latest = seen.chunk_by(|a, b| a.actor == b.actor).filter_map(<[_]>::last);
    let successors = latest.filter(lacks).map(|row| Row {
        actor: row.actor,
        born: stamp.time.max(row.born.saturating_add(1)),
        ..Row::default()
    });
    let rows = join(&held.rows, &successors.collect::<Vec<_>>());
    held.rows = join(&rows, &Vec::from_iter(seen.iter().map(|it| it.removed())));
    Ok(held)
}

/// The same for the rows that were born by this time: all that are closed, or lack in the token.
fn remove_old(mut held: State, seen: &State, time: u64) -> Result<State, Refusal> {
    if seen.closed == time {
        let cleared = State { rows: Vec::new(), sealed: time, ..seen.cleared(time) };
        return Ok(held.join(&cleared));
    }
    let digest = seen.digest_up_to(time);
    if digest == held.digest_up_to(time) {
        held.rows.iter_mut().filter(|it| it.born <= time).for_each(|it| *it = it.removed());
        return Ok(if held.closed > 0 { held.cleared(held.closed) } else { held });
    }
    let is_gone = time == held.closed && held.all().all(|it| it.born > time || it.is_removed());
    if digest == 0 || is_gone { Ok(held) } else { Err(Refusal::other_history(NAME)) }
}

/// Creates the record of a counter. It has one sibling with the value. The version is a hash of the
/// rows.
fn record(state: &State) -> Record {
    let (context, value) = (state.bytes(), state.value().to_string());
    let payload = Payload { value: value.as_bytes(), ..Payload::default() };
    let payload = (!state.all().all(Row::is_removed)).then_some(payload);
    Record::new(&context, &[Sibling { version: &xxh3_64(&context).to_be_bytes(), payload }])
}
