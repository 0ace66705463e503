//! The hash table of a shard: from the hash of a key to its first address.
//!
//! ```text
//!   slot: 24 bits of the hash │ 40 bits of the address, plus one            0: empty
//! ```
//!
//! A lookup probes linearly, so it mostly reads one cache line. Keys are never removed. Like the
//! arena, the slots take their memory from the operating system.

use super::arena::{At, CHUNK_BYTES, map};
use memmap2::MmapMut;

const ADDRESS_BITS: u32 = 40;
const SLOT_BYTES: usize = 8;
const FIRST_SLOTS: usize = 512;

#[derive(Default)]
pub struct Index {
    slots: Option<MmapMut>,
    len: usize,
}

/// The shard is chosen by the bits above these.
fn tag_of(hash: u64) -> u64 {
    hash & (u64::MAX >> ADDRESS_BITS)
}

/// Where the probing begins. A larger table keeps the order, so growing it writes front to back.
fn home(tag: u64, slots: usize) -> usize {
    ((tag * slots as u64) >> (u64::BITS - ADDRESS_BITS)) as usize
}

fn place(slots: &mut [u8], slot: u64) {
    let slots = slots.as_chunks_mut::<SLOT_BYTES>().0;
    let mut at = home(slot >> ADDRESS_BITS, slots.len());
    while slots[at] != [0; SLOT_BYTES] {
        at = (at + 1) & (slots.len() - 1);
    }
    slots[at] = slot.to_ne_bytes();
}

impl Index {
    fn slots(&self) -> &[[u8; SLOT_BYTES]] {
        self.slots.as_deref().unwrap_or_default().as_chunks().0
    }

    /// The first address with such a hash that `is_right` accepts.
    #[inline]
    pub fn find(&self, hash: u64, is_right: impl Fn(At) -> bool) -> Option<At> {
        let (slots, tag) = (self.slots(), tag_of(hash));
        let mut at = home(tag, slots.len());
        loop {
            let slot = u64::from_ne_bytes(*slots.get(at)?);
            let address = (slot & ((1 << ADDRESS_BITS) - 1)).checked_sub(1)?;
            let (chunk, offset) = (address / CHUNK_BYTES as u64, address % CHUNK_BYTES as u64);
            let first = At { chunk: chunk as u32, offset: offset as u32 };
            if slot >> ADDRESS_BITS == tag && is_right(first) {
                return Some(first);
            }
            at = (at + 1) & (slots.len() - 1);
        }
    }

    /// The key must be new. The table grows before it is more than three quarters full.
    pub fn insert(&mut self, hash: u64, first: At) {
        self.len += 1;
        let count = self.slots().len();
        if 4 * self.len > 3 * count {
            let mut larger = map(FIRST_SLOTS.max(2 * count) * SLOT_BYTES);
            let taken = self.slots().iter().map(|it| u64::from_ne_bytes(*it)).filter(|it| *it != 0);
            taken.for_each(|slot| place(&mut larger, slot));
            self.slots = Some(larger);
        }
        let address = u64::from(first.chunk) * CHUNK_BYTES as u64 + u64::from(first.offset);
        let slots = self.slots.as_mut().expect("it has room");
        place(slots, tag_of(hash) << ADDRESS_BITS | (address + 1));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_hashes_and_those_at_the_end_of_the_table_are_found_as_it_grows() {
        let at = |number: u32| At { chunk: number / 7, offset: number % 7 * 149_796 };
        let hash = |number: u32| match number % 3 {
            0 => u64::MAX - u64::from(number % 5),
            1 => 0,
            _ => u64::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15),
        };
        let mut index = Index::default();
        for number in 0..2_000 {
            assert_eq!(index.find(hash(number), |it| it == at(number)), None);
            index.insert(hash(number), at(number));
        }
        assert!((0..2_000).all(|it| index.find(hash(it), |to| to == at(it)) == Some(at(it))));
        assert_eq!(index.slots().len(), 4_096);
    }
}
