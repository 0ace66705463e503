//! The records of a block.
//!
//! ```text
//!   for each record   length of the storage key │ length of the record │ storage key │ record
//!   at the end        records │ records that were left out │ checksum, 8 bytes
//! ```
//!
//! The other numbers have 4 bytes, and all are little-endian. The checksum chains the hashes of the
//! records, which both sides need anyway. So it covers them from the source's scan to the load.

use crate::records;
use bytes::{BufMut, Bytes};
use xxhash_rust::xxh3::xxh3_64_with_seed;

const HEAD_BYTES: usize = 8;
const END_BYTES: usize = 16;

fn chain(checksum: u64, hash: u64) -> u64 {
    (checksum.rotate_left(23) ^ hash).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

pub(super) struct Writer {
    out: Vec<u8>,
    count: u32,
    pub skipped: u32,
    checksum: u64,
}

impl Writer {
    pub fn with_capacity(bytes: usize) -> Writer {
        Writer { out: Vec::with_capacity(bytes), count: 0, skipped: 0, checksum: 0 }
    }

    pub fn bytes(&self) -> usize {
        self.out.len()
    }

    /// `hash` is that of [`records::hash`].
    pub fn add(&mut self, place: &[u8], record: &[u8], hash: u64) {
        self.out.put_u32_le(place.len() as u32);
        self.out.put_u32_le(record.len() as u32);
        self.out.extend_from_slice(place);
        self.out.extend_from_slice(record);
        (self.count, self.checksum) = (self.count + 1, chain(self.checksum, hash));
    }

    pub fn finish(mut self) -> Packed {
        let counts = [self.count, self.skipped].map(u32::to_le_bytes).concat();
        self.out.extend_from_slice(&counts);
        self.out.put_u64_le(xxh3_64_with_seed(&counts, self.checksum));
        Packed(self.out.into())
    }
}

/// It may be damaged.
#[derive(Clone, Debug)]
pub(crate) struct Packed(pub Bytes);

/// A record with its storage key, and their hash.
#[derive(Clone, Copy)]
pub(crate) struct Item<'a> {
    pub place: &'a [u8],
    pub record: &'a [u8],
    pub hash: u64,
}

impl Packed {
    /// How many records it has, and how many the source has left out.
    pub fn counts(&self) -> [usize; 2] {
        let end = self.0.last_chunk::<END_BYTES>().unwrap_or(&[0; END_BYTES]);
        let (numbers, _) = end.as_chunks::<4>();
        [0, 1].map(|at| u32::from_le_bytes(numbers[at]) as usize)
    }

    /// The size of its keys and records, without the type and the token of each key.
    pub fn data_bytes(&self) -> usize {
        let framing = self.counts()[0] * (HEAD_BYTES + crate::cluster::storage::PREFIX_BYTES);
        self.0.len().saturating_sub(framing + END_BYTES)
    }

    /// None: it is damaged.
    pub fn items(&self) -> Option<Vec<Item<'_>>> {
        let (mut rest, end) = self.0.split_last_chunk::<END_BYTES>()?;
        let mut items = Vec::with_capacity(self.counts()[0].min(rest.len() / HEAD_BYTES));
        let mut checksum = 0;
        while !rest.is_empty() {
            let (lengths, _) = rest.split_off(..HEAD_BYTES)?.as_chunks::<4>();
            let mut part = |at: usize| rest.split_off(..u32::from_le_bytes(lengths[at]) as usize);
            let (place, record) = (part(0)?, part(1)?);
            let hash = records::hash(place, record);
            items.push(Item { place, record, hash });
            checksum = chain(checksum, hash);
        }
        let (counts, expected) = end.split_at(8);
        (xxh3_64_with_seed(counts, checksum).to_le_bytes() == expected).then_some(items)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::{RngExt, SeedableRng};
    use rand_xoshiro::Xoshiro256PlusPlus;

    fn pack(records: &[[Vec<u8>; 2]], skipped: u32) -> Packed {
        let mut writer = Writer { skipped, ..Writer::with_capacity(0) };
        records.iter().for_each(|[key, it]| writer.add(key, it, records::hash(key, it)));
        writer.finish()
    }

    #[test]
    fn a_block_keeps_its_bytes() {
        let packed = pack(&[[b"rk".to_vec(), b"abc".to_vec()]], 5);
        let (bytes, checksum) = packed.0.split_at(packed.0.len() - 8);
        assert_eq!(bytes, b"\x02\0\0\0\x03\0\0\0rkabc\x01\0\0\0\x05\0\0\0");
        assert_eq!(checksum, [152, 244, 154, 69, 53, 134, 13, 35]);
    }

    #[test]
    fn a_block_comes_back_whole_or_is_refused() {
        for seed in 0..200 {
            let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
            let mut bytes = || Vec::from_iter((0..random.random_range(0..20)).map(|it| it % 3));
            let records = Vec::from_iter((0..seed % 6).map(|_| [bytes(), bytes()]));
            let packed = pack(&records, 7);
            let read = packed.items().into_iter().flatten();
            let read = read.map(|it| [it.place, it.record].map(<[u8]>::to_vec));
            assert_eq!((Vec::from_iter(read), packed.counts()), (records, [seed as usize % 6, 7]));
            for at in 0..packed.0.len() {
                let mut flipped = packed.0.to_vec();
                flipped[at] ^= 1 << random.random_range(0..8);
                assert!(Packed(flipped.into()).items().is_none(), "seed {seed}, byte {at}");
                assert!(Packed(packed.0.slice(..at)).items().is_none(), "seed {seed}, cut {at}");
            }
        }
    }
}
