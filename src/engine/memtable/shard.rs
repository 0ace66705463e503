//! One of the 16 shards of a memtable. It has an arena with the entries, and a hash table with
//! their addresses.
//!
//! ```text
//!   entry: sequence u64 │ expires u64 │ room u32 │ value bytes u32 │ key bytes u16 │ kind u8
//!          │ key │ value
//! ```
//!
//! `room` is the maximum length of the value at this address. If a new value is longer, the entry
//! is written to another address, and the first address of the key points to it. A large value has
//! its own buffer, and the entry has the index of this buffer.

use super::arena::{Arena, At};
use super::index::Index;
use super::undo::{OpenScans, Undo};
use crate::entry::{Found, Item, Kind};
use bytes::Bytes;

const HEADER_BYTES: usize = 8 + 8 + 4 + 4 + 2 + 1;
/// Values above this size have their own buffers.
const LARGE_BYTES: usize = 64 << 10;
/// The value of `room` if the value has its own buffer.
const SEPARATE: u32 = u32::MAX;
/// The value of `room` if the entry has moved. `sequence` is then its new address.
const MOVED: u32 = u32::MAX - 1;
/// The average memory for each key: in the hash table, in the list of keys, and in the sorted list
/// of a flush, which one of two memtables has.
const KEY_OVERHEAD_BYTES: usize = 16 + 8 + 16 / 2;

/// The memory for an entry, without its key and its value.
pub const OVERHEAD_BYTES: usize = HEADER_BYTES + KEY_OVERHEAD_BYTES;

#[derive(Default)]
pub struct Shard {
    table: Index,
    arena: Arena,
    /// The first addresses of all keys, in the order in which the keys were added.
    keys: Vec<At>,
    large: Vec<Bytes>,
    undo: Undo,
}

/// The fields of an entry before its key and value.
#[derive(Clone, Copy)]
struct Header {
    sequence: u64,
    expires_s: u64,
    room: u32,
    value_bytes: u32,
    key_bytes: u16,
    kind: Kind,
}

impl Header {
    fn read(bytes: &[u8]) -> Header {
        let (sequence, rest) = bytes.split_first_chunk().expect("an entry has a header");
        let (expires, rest) = rest.split_first_chunk().expect("an entry has a header");
        let (room, rest) = rest.split_first_chunk().expect("an entry has a header");
        let (value_bytes, rest) = rest.split_first_chunk().expect("an entry has a header");
        let (key_bytes, rest) = rest.split_first_chunk().expect("an entry has a header");
        Header {
            sequence: u64::from_le_bytes(*sequence),
            expires_s: u64::from_le_bytes(*expires),
            room: u32::from_le_bytes(*room),
            value_bytes: u32::from_le_bytes(*value_bytes),
            key_bytes: u16::from_le_bytes(*key_bytes),
            kind: Kind::from_code(rest[0]).unwrap_or(Kind::Tombstone),
        }
    }

    fn write(&self, bytes: &mut [u8]) {
        bytes[..8].copy_from_slice(&self.sequence.to_le_bytes());
        bytes[8..16].copy_from_slice(&self.expires_s.to_le_bytes());
        bytes[16..20].copy_from_slice(&self.room.to_le_bytes());
        bytes[20..24].copy_from_slice(&self.value_bytes.to_le_bytes());
        bytes[24..26].copy_from_slice(&self.key_bytes.to_le_bytes());
        bytes[26] = self.kind.code();
    }
}

impl Shard {
    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    /// The first addresses of all keys, in the order in which the keys were added.
    pub fn keys(&self) -> &[At] {
        &self.keys
    }

    /// The current address of an entry.
    fn newest(&self, first: At) -> At {
        let header = Header::read(self.arena.bytes(first));
        if header.room == MOVED { At::from_u64(header.sequence) } else { first }
    }

    pub fn key(&self, at: At) -> &[u8] {
        let bytes = self.arena.bytes(at);
        let (_, key_bytes) = bytes[..26].split_last_chunk().expect("an entry has a header");
        &bytes[HEADER_BYTES..HEADER_BYTES + usize::from(u16::from_le_bytes(*key_bytes))]
    }

    fn first_place(&self, hash: u64, key: &[u8]) -> Option<At> {
        self.table.find(hash, |first| self.key(first) == key)
    }

    /// The first address of some key with this hash.
    pub(crate) fn likely_place(&self, hash: u64) -> Option<At> {
        self.table.find(hash, |_| true)
    }

    /// Reads a byte from each of the first cache lines of an entry.
    pub fn touch(&self, at: At) {
        let lines = self.arena.bytes(at).iter().step_by(64).take(4);
        std::hint::black_box(lines.fold(0, |all, byte| all ^ byte));
    }

    /// The key at a first address, and its current entry.
    pub fn entry(&self, first: At) -> (&[u8], Item<'_>) {
        let bytes = self.arena.bytes(self.newest(first));
        let Header { kind, expires_s, .. } = Header::read(bytes);
        (self.key(first), Item { kind, expires_s, value: self.value(bytes) })
    }

    fn value<'a>(&'a self, bytes: &'a [u8]) -> &'a [u8] {
        let header = Header::read(bytes);
        let start = HEADER_BYTES + usize::from(header.key_bytes);
        if header.room == SEPARATE {
            return &self.large[number(&bytes[start..])];
        }
        &bytes[start..start + header.value_bytes as usize]
    }

    pub fn get(&self, hash: u64, key: &[u8]) -> Option<Found> {
        self.first_place(hash, key).map(|first| self.found(self.newest(first)))
    }

    /// The entry that a key had at the start of a scan.
    pub(crate) fn get_for(&self, scan: u64, key: &[u8], first: At) -> Option<Found> {
        match self.undo.before(scan, key) {
            Some(old) => old.clone(),
            None => Some(self.found(self.newest(first))),
        }
    }

    fn found(&self, at: At) -> Found {
        let bytes = self.arena.bytes(at);
        let header = Header::read(bytes);
        let value = if header.room == SEPARATE {
            self.large[number(&bytes[HEADER_BYTES + usize::from(header.key_bytes)..])].clone()
        } else {
            Bytes::copy_from_slice(self.value(bytes))
        };
        Found { kind: header.kind, expires_s: header.expires_s, value }
    }

    /// Stores an entry, unless the key already has a newer one. Returns how much memory it needed.
    pub fn put(
        &mut self,
        scans: OpenScans,
        hash: u64,
        sequence: u64,
        key: &[u8],
        item: Item<'_>,
    ) -> usize {
        let place = self.first_place(hash, key).map(|first| {
            let at = self.newest(first);
            (first, at, Header::read(self.arena.bytes(at)))
        });
        if place.is_some_and(|(.., old)| old.sequence > sequence) {
            return 0;
        }
        if scans.any() {
            let old = place.map(|(_, at, _)| self.found(at));
            self.undo.keep(scans, key, old);
        } else {
            self.undo.clear();
        }
        let Some((first, at, old)) = place else {
            let (first, taken) = self.add(sequence, key, item);
            self.keys.push(first);
            self.table.insert(hash, first);
            return taken + KEY_OVERHEAD_BYTES;
        };
        if old.room != SEPARATE && item.value.len() <= old.room as usize {
            self.overwrite(at, Header { sequence, room: old.room, ..header(0, key, item) }, item);
            return 0;
        }
        let (new, taken) = self.add(sequence, key, item);
        let moved = Header { sequence: new.to_u64(), room: MOVED, ..old };
        moved.write(self.arena.bytes_mut(first));
        taken
    }

    fn overwrite(&mut self, at: At, header: Header, item: Item<'_>) {
        let bytes = self.arena.bytes_mut(at);
        header.write(bytes);
        let start = HEADER_BYTES + usize::from(header.key_bytes);
        bytes[start..start + item.value.len()].copy_from_slice(item.value);
    }

    fn add(&mut self, sequence: u64, key: &[u8], item: Item<'_>) -> (At, usize) {
        let mut header = header(sequence, key, item);
        let index = (self.large.len() as u32).to_le_bytes();
        let is_separate = item.value.len() > LARGE_BYTES;
        let (value, large_bytes) = match is_separate {
            true => (&index[..], item.value.len()),
            false => (item.value, 0),
        };
        if is_separate {
            self.large.push(Bytes::copy_from_slice(item.value));
            header.room = SEPARATE;
        }
        let bytes = HEADER_BYTES + key.len() + value.len();
        let at = self.arena.reserve(bytes);
        self.overwrite(at, header, Item { value, ..item });
        self.arena.bytes_mut(at)[HEADER_BYTES..][..key.len()].copy_from_slice(key);
        (at, bytes + large_bytes)
    }
}

fn header(sequence: u64, key: &[u8], item: Item<'_>) -> Header {
    Header {
        sequence,
        expires_s: item.expires_s,
        room: item.value.len() as u32,
        value_bytes: item.value.len() as u32,
        key_bytes: key.len() as u16,
        kind: item.kind,
    }
}

fn number(bytes: &[u8]) -> usize {
    let (number, _) = bytes.split_first_chunk().expect("a large value has an index");
    u32::from_le_bytes(*number) as usize
}
