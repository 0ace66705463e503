//! The names of keys, as in YCSB: `user`, followed by the number of the record or by its hash.

use crate::size::Size;
use crate::spec::Workload;
use crate::trace::Index;
use bytes::{BufMut, Bytes, BytesMut};
use rand::SeedableRng;
use rand_xoshiro::SplitMix64;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// About 2,500 keys share one allocation of this size. It is freed when none of them is used any
/// more.
const CHUNK_BYTES: usize = 64 * 1024;

const FNV_OFFSET: u64 = 0xCBF2_9CE4_8422_2325;
const FNV_PRIME: u64 = 0x0000_0100_0000_01B3;

/// How the number of a record becomes the number in its key's name (YCSB's `insertorder`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum InsertOrder {
    /// `user` + FNV-1a of the number: neighbours in time lie far apart in the key space.
    #[default]
    Hashed,
    /// `user` + the number itself.
    Ordered,
}

/// YCSB's `Utils.fnvhash64`: 64-bit FNV-1a over the eight octets, lowest first, then Java's
/// `Math.abs`.
///
/// `Math.abs` has one negative result, for the smallest integer. It is kept, as YCSB would have it.
pub(crate) fn fnv(number: u64) -> i64 {
    let hash = number
        .to_le_bytes()
        .iter()
        .fold(FNV_OFFSET, |hash, octet| (hash ^ u64::from(*octet)).wrapping_mul(FNV_PRIME));
    (hash as i64).wrapping_abs()
}

/// Creates the names of keys.
#[derive(Clone, Debug)]
pub struct KeyNames {
    prefix: Box<[u8]>,
    order: InsertOrder,
    digits: usize,
    size: Option<Size>,
    records: u64,
    /// What is added to the number of a loaded record, and of an inserted one.
    offsets: [u64; 2],
    /// The numbers that are left out after each `records` inserts.
    gap: u64,
    trace: Option<Arc<Index>>,
    chunk: BytesMut,
}

impl KeyNames {
    pub fn new(prefix: &str, order: InsertOrder) -> Self {
        let (digits, size, records, offsets, gap, trace, chunk) = Default::default();
        let prefix = prefix.as_bytes().into();
        KeyNames { prefix, order, digits, size, records, offsets, gap, trace, chunk }
    }

    pub(crate) fn of(workload: &Workload) -> Self {
        let (records, first) = (workload.record_count, workload.first_record.unwrap_or(0));
        let inserted = match workload.first_insert.unwrap_or(0).checked_sub(records) {
            // YCSB's load phase has a record only because a trial needs one, and inserts it again.
            _ if records == 1 && workload.first_insert == Some(first) => first.wrapping_sub(1),
            offset => offset.unwrap_or(0).max(first),
        };
        KeyNames {
            digits: workload.zero_padding.unwrap_or(0) as usize,
            size: workload.key_size.clone(),
            records,
            offsets: [first, inserted],
            gap: workload.insert_stride.unwrap_or(0).saturating_sub(records),
            trace: workload.trace.as_ref().map(|trace| Arc::clone(&trace.index)),
            ..KeyNames::new(&workload.key_prefix, workload.insert_order)
        }
    }

    /// The key of record `number`.
    pub fn name(&mut self, number: u64) -> Bytes {
        if self.chunk.capacity() < crate::spec::KEY_BYTES {
            self.chunk.reserve(CHUNK_BYTES);
        }
        if let Some(key) = self.trace.as_ref().and_then(|it| it.keys.get(number as usize)) {
            self.chunk.put_slice(&key.name);
            // Padding with zeros would make `1` and `10` one key.
            self.chunk.resize(key.size as usize, b'~');
            return self.chunk.split().freeze();
        }
        let offset = match number.checked_sub(self.records) {
            None => self.offsets[0],
            Some(_) if self.gap == 0 => self.offsets[1],
            Some(inserts) => {
                self.offsets[1].wrapping_add((inserts / self.records.max(1)).wrapping_mul(self.gap))
            }
        };
        let number = number.wrapping_add(offset);
        let shown = match self.order {
            InsertOrder::Hashed => fnv(number) as i128,
            InsertOrder::Ordered => i128::from(number),
        };
        let size =
            self.size.as_ref().map_or(0, |it| it.draw(&mut SplitMix64::seed_from_u64(number)));
        let digits = self.digits.max((size as usize).saturating_sub(self.prefix.len()));
        self.chunk.put_slice(&self.prefix);
        put_decimal(&mut self.chunk, shown, digits);
        self.chunk.split().freeze()
    }
}

impl Workload {
    /// Says so if keys are longer than a constant `key_size`, which only pads them.
    pub fn key_size_note(&self) -> Option<String> {
        let Some(Size::Constant(size)) = self.key_size else { return None };
        let mut names = self.key_names();
        let longest =
            (0..self.record_count).rev().take(100).map(|it| names.name(it).len()).max()?;
        (longest > size as usize).then(|| {
            format!(
                "keys have up to {longest} bytes, not {size}, because they are never cut; the \
                 insert order `ordered` and a short prefix give the shortest"
            )
        })
    }
}

/// The most characters of a 64-bit number: twenty digits, or a sign and nineteen.
const DIGITS: usize = 20;

fn put_decimal(out: &mut BytesMut, number: i128, width: usize) {
    let mut text = [0u8; DIGITS];
    let mut at = DIGITS;
    let mut rest = number.unsigned_abs() as u64;
    loop {
        at -= 1;
        text[at] = b'0' + (rest % 10) as u8;
        rest /= 10;
        if rest == 0 {
            break;
        }
    }
    out.put_bytes(b'0', width.saturating_sub(DIGITS - at + usize::from(number < 0)));
    if number < 0 {
        out.put_u8(b'-');
    }
    out.put_slice(&text[at..]);
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Computed by hand from the definition: eight zero octets only multiply.
    #[test]
    fn the_hash_is_fnv_1a_with_javas_abs() {
        let mut hash = FNV_OFFSET;
        for _ in 0..8 {
            hash = hash.wrapping_mul(FNV_PRIME);
        }
        assert_eq!(fnv(0), (hash as i64).wrapping_abs());
    }

    /// The first keys that YCSB loads, as its users know them from their tables.
    #[test]
    fn names_equal_ycsbs() {
        let mut names = KeyNames::new("user", InsertOrder::Hashed);
        assert_eq!(names.name(0), "user6284781860667377211");
        assert_eq!(names.name(1), "user8517097267634966620");
        assert_eq!(names.name(2), "user1820151046732198393");
    }

    #[test]
    fn ordered_names_carry_the_number_itself() {
        let mut names = KeyNames::new("k", InsertOrder::Ordered);
        assert_eq!(names.name(0), "k0");
        assert_eq!(names.name(u64::MAX), "k18446744073709551615");
    }

    #[test]
    fn the_one_negative_number_is_written_as_java_writes_it() {
        let mut out = BytesMut::new();
        put_decimal(&mut out, i128::from(i64::MIN), 0);
        assert_eq!(&out[..], b"-9223372036854775808");
    }

    #[test]
    fn names_stay_whole_across_chunks() {
        let mut names = KeyNames::new("user", InsertOrder::Ordered);
        let keys: Vec<Bytes> = (0..20_000).map(|number| names.name(number)).collect();
        for (number, key) in keys.iter().enumerate() {
            assert_eq!(*key, format!("user{number}"));
        }
    }
}
