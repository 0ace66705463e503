//! The records with a value that expires, in the order of their times.
//!
//! A record has one entry, for the first second after its earliest expiry. The entry holds the
//! record's size. `stripping.rs` reads the entries that are due.
//!
//! It is only a hint. An entry without its record is removed when it is due, and a value without an
//! entry stays until its record is collected.

use crate::Effect;
use crate::cluster::storage;
use crate::context::StepContext;
use crate::records::key_protocol::STRIPPED_MS;
use bytes::Bytes;
use quorate_api::cluster::STRIPPING;
use quorate_strategies::conflict::Record;

/// The time of a record's entry, in seconds since 1970. None: it has nothing to strip.
pub fn due_s(record: &Record) -> Option<u64> {
    let times = record.siblings().filter_map(|it| it.payload?.expires_at_ms);
    times.filter(|ms| *ms > STRIPPED_MS).min().map(|ms| ms / 1_000 + 1)
}

/// Moves the entry of a record that is being saved, and that `expires_s` in the engine. Returns
/// the time of a new entry.
pub fn update(
    ctx: &mut StepContext,
    place: &[u8],
    (before, record): (Option<&Record>, &Record),
    expires_s: u64,
) -> Option<u64> {
    let (old_s, new_s) = (before.and_then(due_s), due_s(record));
    if old_s == new_s || !ctx.is_active(STRIPPING) {
        return None;
    }
    ctx.out.extend(old_s.map(|at_s| removal(at_s, place)));
    let key = storage::expiry_key(new_s?, place);
    let size = Bytes::copy_from_slice(&entry(record));
    ctx.out.push(Effect::Save { ticket: 0, key, record: size, expires_s });
    new_s
}

/// The value of a record's entry.
pub fn entry(record: &Record) -> [u8; 4] {
    (record.bytes().len() as u32).to_be_bytes()
}

pub fn removal(at_s: u64, place: &[u8]) -> Effect {
    Effect::Remove { ticket: 0, key: storage::expiry_key(at_s, place) }
}

/// Removes the entry of what a job removes without a latch, if that is a record and has one.
pub fn forget(ctx: &mut StepContext, place: &Bytes, stored: &Bytes) {
    let record = storage::is_record(place).then(|| Record::decode(stored.clone()).ok()).flatten();
    ctx.out.extend(record.as_ref().and_then(due_s).map(|at_s| removal(at_s, place)));
}

/// The size of the record, from the value of its entry.
pub fn record_bytes(entry: &[u8]) -> usize {
    entry.first_chunk().map_or(0, |size| u32::from_be_bytes(*size) as usize)
}
