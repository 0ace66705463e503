//! The keys that a node uses in its storage engine.
//!
//! ```text
//!   r │ token, 8 bytes │ key     a record
//!   s │ token, 8 bytes │ key     a copy of a record, for an owner that was down
//!   h │ node, 8 bytes │ storage key of a record   a hint: that node may have missed a write
//!   t │ storage key of a record                   the record is a tombstone, or has a time to live
//!   e │ second, 8 bytes │ storage key of a record a value of the record has expired by then
//!   n │ name                                      the node's own state
//!   u │ half │ number, 4 bytes                    an entry in the journal of its Merkle summary
//! ```
//!
//! A hint has no data of its own. Records are sorted by token, so an owner can send a range of
//! tokens to another node with one scan.

use bytes::Bytes;
use quorate_strategies::partitioning::TokenRange;
use quorate_strategies::{NodeId, Token};

/// The prefix of keys that are reserved for the cluster. Requests of clients for them are refused.
pub const SYSTEM_PREFIX: &[u8] = b"\0quorate/";

const RECORDS: u8 = b'r';
const COPIES: u8 = b's';
const HINTS: u8 = b'h';
const TOMBSTONES: u8 = b't';
const EXPIRIES: u8 = b'e';
pub(crate) const JOURNAL: u8 = b'u';
/// Stands before the storage key of a record in that of its note.
pub(crate) const NOTE_PREFIX: &[u8] = &[TOMBSTONES];
/// The type, and the 8 bytes of the token or the node.
pub(crate) const PREFIX_BYTES: usize = 9;

/// Written when the node has all data that it owns. If it is missing at a start, the node reads its
/// data from others.
pub const BOOTSTRAPPED: Bytes = Bytes::from_static(b"nbootstrapped");

/// How far the node has read the data of the others.
pub const STREAMED: Bytes = Bytes::from_static(b"nstreamed");

/// A number that the identity of the node has, too, unless the engine has lost writes.
pub const CHECKPOINT: Bytes = Bytes::from_static(b"ncheckpoint");

/// The node and the cluster that have last started on this data.
pub const ORIGIN: Bytes = Bytes::from_static(b"norigin");

/// The keyspaces of the node file that the cluster has refused, with the reasons.
pub(crate) const REFUSED: Bytes = Bytes::from_static(b"nrefused");

/// The revision of the latest purge that this disk has finished, as 8 bytes in big-endian order.
pub const PURGED: Bytes = Bytes::from_static(b"npurged");

/// The ballot floor: its number and its actor, as 8 bytes each in big-endian order.
pub(crate) const FLOOR: Bytes = Bytes::from_static(b"nfloor");

/// The time that had passed at the latest save of a record, in seconds since 1970. Then the boot of
/// the machine, and its time in microseconds. See [`crate::Age`].
pub const PASSED: Bytes = Bytes::from_static(b"npassed");

/// The mark of the latest synchronised commit. See [`crate::streaming::witnesses`].
pub(crate) const LATEST: Bytes = Bytes::from_static(b"nlatest");

/// The last mark of each earlier run, each followed by the first one of the next run.
pub(crate) const GAPS: Bytes = Bytes::from_static(b"ngaps");

/// The id of each peer, followed by its highest mark.
pub(crate) const PEER_MARKS: Bytes = Bytes::from_static(b"npeers");

/// The values above are lists of numbers, each 8 bytes in big-endian order.
pub(crate) fn of_numbers(numbers: impl IntoIterator<Item = u64>) -> Bytes {
    numbers.into_iter().flat_map(u64::to_be_bytes).collect()
}

pub(crate) fn numbers(value: &[u8]) -> Vec<u64> {
    value.as_chunks::<8>().0.iter().copied().map(u64::from_be_bytes).collect()
}

/// Saved only so that all before it is synchronised.
pub(crate) const SYNCED: Bytes = Bytes::from_static(b"nsynced");

/// Whether a save must be synchronised with all before it, whatever the engine's `sync` says. Old
/// owners remove their records once the mark is saved, and a vote on an epoch is a promise.
pub fn needs_sync(storage_key: &[u8]) -> bool {
    let key = storage_key.strip_prefix(&[RECORDS]).and_then(|rest| rest.get(PREFIX_BYTES - 1..));
    *storage_key == BOOTSTRAPPED
        || *storage_key == SYNCED
        || *storage_key == LATEST
        || *storage_key == PURGED
        || key.is_some_and(|key| key.starts_with(SYSTEM_PREFIX))
}

/// The storage key for the record of a client's key.
pub(crate) fn record_key(token: Token, key: &[u8]) -> Bytes {
    [&[RECORDS][..], &token.0.to_be_bytes(), key].concat().into()
}

/// Where a node keeps its copy of a record that it does not own.
pub fn copy_key(storage_key: &[u8]) -> Bytes {
    [&[COPIES], storage_key.get(1..).unwrap_or_default()].concat().into()
}

/// Whether it begins like the storage key of a record: with its type and a token.
pub(crate) fn is_record(storage_key: &[u8]) -> bool {
    storage_key.first() == Some(&RECORDS) && storage_key.len() >= PREFIX_BYTES
}

pub(crate) fn is_copy(storage_key: &[u8]) -> bool {
    storage_key.first() == Some(&COPIES)
}

/// Before the first copy, and after the last one.
pub(crate) fn all_copies() -> (Bytes, Bytes) {
    (Bytes::from_static(&[COPIES]), Bytes::from_static(&[COPIES + 1]))
}

/// The client's key that belongs to a storage key. Returns the storage key itself if it is not that
/// of a record or a copy.
pub fn client_key(storage_key: &Bytes) -> Bytes {
    storage_key.slice(prefix_bytes(storage_key)..)
}

/// Where the client's key begins.
pub(crate) fn prefix_bytes(storage_key: &[u8]) -> usize {
    let is_record = storage_key.first() == Some(&RECORDS) || is_copy(storage_key);
    if is_record && storage_key.len() > PREFIX_BYTES { PREFIX_BYTES } else { 0 }
}

/// Two storage keys: one before all records, and one after them.
pub fn all_records() -> (Bytes, Bytes) {
    (Bytes::from_static(&[RECORDS]), Bytes::from_static(&[RECORDS + 1]))
}

/// The same with the copies, which follow the records.
pub(crate) fn all_records_and_copies() -> (Bytes, Bytes) {
    (all_records().0, all_copies().1)
}

/// Two storage keys: one before the records of a range, and one after them.
pub(crate) fn records_in(range: TokenRange) -> (Bytes, Bytes) {
    let before = |token: u64| record_key(Token(token), b"");
    let until = range.end.0.checked_add(1).map_or(all_records().1, before);
    (before(range.start.0), until)
}

/// The token in the storage key of a record.
pub(crate) fn token(storage_key: &[u8]) -> Token {
    let token = storage_key.get(1..).and_then(|rest| rest.first_chunk::<8>());
    Token(token.map_or(0, |token| u64::from_be_bytes(*token)))
}

/// The highest token of the records up to a storage key.
pub(crate) fn last_token(position: &[u8]) -> u64 {
    if *position >= all_records().1 {
        return u64::MAX;
    }
    token(position).0.saturating_sub(u64::from(position.len() == PREFIX_BYTES))
}

/// How far a pass through all records is that has reached this storage key, from 0 to 1.
pub(crate) fn share_before(storage_key: &[u8]) -> f64 {
    match storage_key.first() {
        Some(&RECORDS) => token(storage_key).0 as f64 / u64::MAX as f64,
        first => f64::from(first > Some(&RECORDS)),
    }
}

/// Where a coordinator notes that a node may have missed a write of a record.
pub(crate) fn hint_key(node: NodeId, storage_key: &[u8]) -> Bytes {
    [&[HINTS][..], &node.0.to_be_bytes(), storage_key].concat().into()
}

/// Before the first hint for a node, and after the last one.
pub(crate) fn hints_of(node: NodeId) -> (Bytes, Bytes) {
    (hint_key(node, b""), hint_key(node, &[u8::MAX]))
}

/// Before the first hint, and after the last one.
pub(crate) fn all_hints() -> (Bytes, Bytes) {
    (Bytes::from_static(&[HINTS]), Bytes::from_static(&[HINTS + 1]))
}

/// The node of a hint. It stands where a record has its token.
pub(crate) fn hinted_node(hint: &[u8]) -> NodeId {
    NodeId(token(hint).0)
}

/// The storage key of a hint's record.
pub(crate) fn hinted_record(hint: &Bytes) -> Bytes {
    hint.slice(PREFIX_BYTES.min(hint.len())..)
}

/// The client's key of a hint.
pub(crate) fn hinted_key(hint: &Bytes) -> Bytes {
    client_key(&hinted_record(hint))
}

/// Where a replica notes that a record is a tombstone, or has a time to live.
pub(crate) fn tombstone_key(storage_key: &[u8]) -> Bytes {
    [&[TOMBSTONES], storage_key].concat().into()
}

/// The storage key of the record, from the key of its tombstone.
pub(crate) fn tombstone_record(note: &Bytes) -> Bytes {
    note.slice(note.len().min(1)..)
}

/// The client's key of a record, a copy or a note.
pub(crate) fn subject(storage_key: &Bytes) -> Bytes {
    let is_note = storage_key.first() == Some(&TOMBSTONES);
    client_key(&storage_key.slice(usize::from(is_note)..))
}

/// Before the first note, and after the last one.
pub(crate) fn all_tombstones() -> (Bytes, Bytes) {
    (Bytes::from_static(&[TOMBSTONES]), Bytes::from_static(&[TOMBSTONES + 1]))
}

/// The entry of a record in the [index](crate::removal::expiry_index), at so many seconds since
/// 1970.
pub(crate) fn expiry_key(at_s: u64, storage_key: &[u8]) -> Bytes {
    [&[EXPIRIES][..], &at_s.to_be_bytes(), storage_key].concat().into()
}

/// The time of such an entry. It stands where a record has its token.
pub(crate) fn expiry_s(entry: &[u8]) -> u64 {
    token(entry).0
}

/// The storage key of its record.
pub(crate) fn expiring_record(entry: &Bytes) -> Bytes {
    entry.slice(PREFIX_BYTES.min(entry.len())..)
}

/// The storage keys above the first one, up to the second one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Span(pub Bytes, pub Bytes);

impl Span {
    #[inline]
    pub fn contains(&self, place: &[u8]) -> bool {
        *self.0 < *place && *place <= *self.1
    }

    pub fn overlaps(&self, other: &Span) -> bool {
        self.0 < other.1 && other.0 < self.1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_lie_in_the_order_of_their_tokens() {
        let place = |token, key: &str| record_key(Token(token), key.as_bytes());
        let places = [place(0, "b"), place(1, "a"), place(256, "a"), place(u64::MAX, "z")];
        assert!(places.is_sorted());
        let (first, last) = all_records();
        assert!(places.iter().all(|place| first < *place && *place < last));
        assert!(BOOTSTRAPPED < first);
        assert_eq!(client_key(&places[0]), "b");
        assert_eq!(client_key(&BOOTSTRAPPED), BOOTSTRAPPED);
        assert_eq!(token(&places[2]), Token(256));
        let inside = |start, end| {
            let (after, until) = records_in(TokenRange { start: Token(start), end: Token(end) });
            places.iter().filter(|place| after < **place && **place < until).count()
        };
        assert_eq!((inside(0, 0), inside(1, 256), inside(2, u64::MAX)), (1, 2, 2));
    }

    #[test]
    fn entries_of_expiring_values_keep_their_bytes() {
        let place = record_key(Token(2), b"k");
        let entry = expiry_key(258, &place);
        assert_eq!(entry, b"e\0\0\0\0\0\0\x01\x02r\0\0\0\0\0\0\0\x02k"[..]);
        assert_eq!((expiry_s(&entry), expiring_record(&entry)), (258, place));
    }

    #[test]
    fn hints_lie_together_by_node() {
        let place = record_key(Token(u64::MAX), b"apple");
        let hint = hint_key(NodeId(2), &place);
        let (first, last) = hints_of(NodeId(2));
        assert!(first < hint && hint < last && last < hints_of(NodeId(3)).0);
        assert!(last < BOOTSTRAPPED);
        assert_eq!(hinted_key(&hint), "apple");
        let note = tombstone_key(&place);
        let (first, last) = all_tombstones();
        assert!(BOOTSTRAPPED < first && first < note && note < last);
        assert_eq!(tombstone_record(&note), place);
        let copy = copy_key(&place);
        assert!(all_records().1 <= all_copies().0 && all_copies().0 < copy && copy < first);
        assert_eq!((client_key(&copy), token(&copy)), (client_key(&place), token(&place)));
    }
}
