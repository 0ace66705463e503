//! The part of the storage keys that a scan reads.

use crate::cluster::routing::Routing;
use crate::cluster::{cursor, storage};
use bytes::Bytes;
use quorate_api::Failure;
use quorate_api::scan::Scan;

/// Two storage keys, between which all keys of a page lie. Without a cursor it begins at the token
/// of `from`, or in key order at that very key.
///
/// # Errors
/// If the cursor is invalid.
pub fn of(routing: &Routing, query: &Scan, from: &[u8]) -> Result<(Bytes, Bytes), Failure> {
    let partitioner = routing.partitioner();
    let (mut after, mut until) = storage::records_in(partitioner.tokens_of_prefix(&query.prefix));
    let from = if query.cursor.is_empty() { from } else { &[] };
    if partitioner.is_ordered() {
        let start = from.max(&query.start).max(&query.prefix);
        after = storage::record_key(partitioner.token(start), &cursor::key_below(start));
        for end in [&query.end[..], &behind(&query.prefix)].iter().filter(|it| !it.is_empty()) {
            until = until.min(routing.storage_key(end));
        }
    } else if !from.is_empty() {
        after = after.max(storage::record_key(partitioner.token(from), b""));
    }
    if !query.cursor.is_empty() {
        after = after.max(cursor::position(&query.cursor)?);
    }
    Ok((after, until))
}

/// The least key that is greater than all keys with this prefix. Empty: there is none.
fn behind(prefix: &[u8]) -> Vec<u8> {
    let last = prefix.iter().rposition(|byte| *byte < u8::MAX);
    last.map(|at| [&prefix[..at], &[prefix[at] + 1]].concat()).unwrap_or_default()
}
