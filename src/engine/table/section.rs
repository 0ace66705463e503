//! Each section of a table is compressed if that pays, and has a checksum.
//!
//! ```text
//!   bytes │ compression u8 │ checksum u32
//!   compressed bytes: plain length u32 │ what the algorithm made of them
//! ```
//!
//! The checksum covers the table's number and the section's offset, too: a sound block in the wrong
//! place is as wrong as a flipped bit.

use bytes::Bytes;
use quorate_config::Compression;
use std::cell::RefCell;
use zstd::bulk::{Compressor, Decompressor};

/// The size of the compression type and the checksum. They follow the bytes of each section.
pub(crate) const TRAILER_BYTES: usize = 5;
/// The largest section that is compressed. If a compressed section claims to be larger, it is
/// damaged.
const MOST_PLAIN_BYTES: usize = 64 << 20;
const SIZE_BYTES: usize = 4;
/// The fastest normal level of zstd. For blocks of a few KiB, higher levels have little benefit.
const ZSTD_LEVEL: i32 = 1;

const PLAIN: u8 = 0;
const LZ4: u8 = 1;
const ZSTD: u8 = 2;

/// Compresses the sections of an SSTable, and adds their checksums.
pub struct SectionEncoder {
    table: u64,
    zstd: Option<Compressor<'static>>,
    compressed: Vec<u8>,
}

impl SectionEncoder {
    pub fn new(table: u64) -> Self {
        SectionEncoder { table, zstd: None, compressed: Vec::new() }
    }

    /// Appends a section to `out`. `offset` is its position in the file. The section is compressed
    /// if this saves at least an eighth. Otherwise the time to decompress it is not worth it.
    pub fn encode(
        &mut self,
        bytes: &[u8],
        offset: u64,
        compression: Compression,
        out: &mut Vec<u8>,
    ) {
        let start = out.len();
        let enough = bytes.len() - bytes.len() / 8;
        let code = self.compress(bytes, compression);
        match code.filter(|_| self.compressed.len() + SIZE_BYTES < enough) {
            Some(code) => {
                out.extend_from_slice(&(bytes.len() as u32).to_le_bytes());
                out.extend_from_slice(&self.compressed);
                out.push(code);
            }
            None => {
                out.extend_from_slice(bytes);
                out.push(PLAIN);
            }
        }
        let sum = checksum(self.table, offset, &out[start..]);
        out.extend_from_slice(&sum.to_le_bytes());
    }

    /// Compresses the bytes into `compressed`. Returns None if the section must be stored without
    /// compression.
    fn compress(&mut self, bytes: &[u8], compression: Compression) -> Option<u8> {
        if bytes.len() > MOST_PLAIN_BYTES {
            return None;
        }
        match compression {
            Compression::None => None,
            Compression::Lz4 => {
                let most = lz4_flex::block::get_maximum_output_size(bytes.len());
                self.compressed.resize(most, 0);
                let len = lz4_flex::block::compress_into(bytes, &mut self.compressed).ok()?;
                self.compressed.truncate(len);
                Some(LZ4)
            }
            Compression::Zstd => {
                if self.zstd.is_none() {
                    self.zstd = Compressor::new(ZSTD_LEVEL).ok();
                }
                self.compressed.clear();
                self.compressed.reserve(zstd::zstd_safe::compress_bound(bytes.len()));
                let compressor = self.zstd.as_mut()?;
                compressor.compress_to_buffer(bytes, &mut self.compressed).ok()?;
                Some(ZSTD)
            }
        }
    }
}

/// The checksum is a CRC-32. It detects every flipped bit, and is faster than xxh3 if the compiler
/// must support old processors.
fn checksum(table: u64, offset: u64, bytes: &[u8]) -> u32 {
    // The multipliers are odd, so that tables and offsets do not repeat each other's seeds; the
    // high half is where a multiplication mixes best.
    let seed = table.wrapping_mul(0x9e37_79b9_7f4a_7c15) ^ offset;
    crc32fast::hash(bytes) ^ (seed.wrapping_mul(0xff51_afd7_ed55_8ccd) >> 32) as u32
}

/// Checks and decompresses a section. The error says what is wrong.
pub(crate) fn decode_section(table: u64, offset: u64, encoded: &[u8]) -> Result<Plain, String> {
    let Some((rest, sum)) = encoded.split_last_chunk::<4>() else {
        return Err(format!("a section of {} bytes", encoded.len()));
    };
    let (stored, computed) = (u32::from_le_bytes(*sum), checksum(table, offset, rest));
    if stored != computed {
        return Err(format!("checksum {stored:08x} over bytes of {computed:08x}"));
    }
    match rest.split_last() {
        Some((&PLAIN, body)) => Ok(Plain::First(body.len())),
        Some((&code, body)) => {
            decompress(code, body).map(|bytes| Plain::Decompressed(bytes.into()))
        }
        None => Err("a section without a byte for its compression".into()),
    }
}

/// The size of the section with which `bytes` begin, going by its checksum alone.
pub(crate) fn first_section_bytes(table: u64, offset: u64, bytes: &[u8]) -> Option<usize> {
    let (seed, mut hasher, mut hashed) =
        (checksum(table, offset, &[]), crc32fast::Hasher::new(), 0);
    let mut trailers = bytes.windows(TRAILER_BYTES).enumerate().filter(|(_, it)| it[0] <= ZSTD);
    trailers.find_map(|(at, trailer)| {
        hasher.update(&bytes[hashed..=at]);
        hashed = at + 1;
        let sum = (hasher.clone().finalize() ^ seed).to_le_bytes();
        (trailer[1..] == sum).then_some(at + TRAILER_BYTES)
    })
}

/// The content of a section.
#[derive(Debug, PartialEq, Eq)]
pub enum Plain {
    /// The section was not compressed. The content is its first bytes, as many as this.
    First(usize),
    Decompressed(Bytes),
}

impl Plain {
    /// Returns the content if `encoded` has only this section. The bytes are not copied.
    pub(crate) fn of_own(self, mut encoded: Vec<u8>) -> Bytes {
        match self {
            Plain::First(len) => {
                encoded.truncate(len);
                encoded.into()
            }
            Plain::Decompressed(bytes) => bytes,
        }
    }

    /// Returns the content as a slice of the buffer. It keeps the whole buffer in memory.
    pub(crate) fn of_shared(self, encoded: &Bytes) -> Bytes {
        match self {
            Plain::First(len) => encoded.slice(..len),
            Plain::Decompressed(bytes) => bytes,
        }
    }

    /// Returns a copy of the content.
    pub fn copied(self, encoded: &[u8]) -> Bytes {
        match self {
            Plain::First(len) => Bytes::copy_from_slice(&encoded[..len]),
            Plain::Decompressed(bytes) => bytes,
        }
    }
}

thread_local! {
    /// The zstd context of a thread. It is reused, because creating one takes longer than
    /// decompressing a block.
    static ZSTD_CONTEXT: RefCell<Option<Decompressor<'static>>> = const { RefCell::new(None) };
}

fn decompress(code: u8, body: &[u8]) -> Result<Vec<u8>, String> {
    let (size, compressed) = body.split_first_chunk().ok_or("no length before compressed bytes")?;
    let size = u32::from_le_bytes(*size) as usize;
    if size > MOST_PLAIN_BYTES {
        return Err(format!("a section that would decompress to {size} bytes"));
    }
    let bytes = match code {
        LZ4 => lz4_flex::block::decompress(compressed, size).map_err(|error| error.to_string())?,
        ZSTD => ZSTD_CONTEXT.with_borrow_mut(|context| {
            let fresh = || Decompressor::new().map_err(|error| error.to_string());
            let decompressor = match context {
                Some(decompressor) => decompressor,
                None => context.insert(fresh()?),
            };
            decompressor.decompress(compressed, size).map_err(|error| error.to_string())
        })?,
        _ => return Err(format!("compression {code}")),
    };
    match bytes.len() == size {
        true => Ok(bytes),
        false => Err(format!("{} bytes where {size} were compressed", bytes.len())),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::table::hash;
    use proptest::prelude::*;

    const ALL: [Compression; 3] = [Compression::None, Compression::Lz4, Compression::Zstd];

    fn encoded(bytes: &[u8], compression: Compression) -> Vec<u8> {
        let mut out = Vec::new();
        SectionEncoder::new(1).encode(bytes, 2, compression, &mut out);
        out
    }

    #[test]
    fn sections_are_unsealed_as_they_were_sealed() {
        for compression in ALL {
            for bytes in [vec![], vec![7; 4_000], (0..=255).collect::<Vec<u8>>()] {
                let encoded = encoded(&bytes, compression);
                let plain = || decode_section(1, 2, &encoded).unwrap();
                assert_eq!(plain().copied(&encoded), bytes);
                assert_eq!(plain().of_own(encoded.clone()), bytes);
                assert_eq!(plain().of_shared(&encoded.clone().into()), bytes);
                assert!(decode_section(1, 3, &encoded).is_err(), "misplaced within the table");
                assert!(decode_section(9, 2, &encoded).is_err(), "of another table");
            }
        }
        assert!(encoded(&[7; 4_000], Compression::Lz4).len() < 100);
        assert!(encoded(&[7; 4_000], Compression::Zstd).len() < 100);
    }

    /// A encoder's buffers carry nothing over from one section to the next.
    #[test]
    fn one_sealer_seals_many() {
        for compression in ALL {
            let mut encoder = SectionEncoder::new(1);
            for len in [5_000, 10, 0, 300, 9_000] {
                let bytes: Vec<u8> = (0..len).map(|at| (at / 50) as u8).collect();
                let mut out = b"before".to_vec();
                encoder.encode(&bytes, 2, compression, &mut out);
                assert_eq!(decode_section(1, 2, &out[6..]).unwrap().copied(&out[6..]), bytes);
            }
        }
    }

    #[test]
    fn what_does_not_shrink_is_stored_plain() {
        let random: Vec<u8> = (0..500u64).map(|at| hash(&at.to_le_bytes()) as u8).collect();
        for compression in ALL {
            let encoded = encoded(&random, compression);
            assert_eq!(encoded.len(), random.len() + TRAILER_BYTES);
            assert_eq!(decode_section(1, 2, &encoded), Ok(Plain::First(random.len())));
        }
    }

    /// The bytes with a checksum that holds, as no accident makes them.
    fn forged(mut bytes: Vec<u8>) -> Vec<u8> {
        let sum = checksum(1, 2, &bytes);
        bytes.extend_from_slice(&sum.to_le_bytes());
        bytes
    }

    #[test]
    fn a_length_out_of_all_proportion_is_refused() {
        let mut bytes = u32::MAX.to_le_bytes().to_vec();
        bytes.extend_from_slice(&[1, 2, 3, ZSTD]);
        let error = decode_section(1, 2, &forged(bytes)).unwrap_err();
        assert!(error.contains("4294967295"), "{error}");
    }

    proptest! {
        #[test]
        fn no_bytes_make_it_panic(
            mut bytes in proptest::collection::vec(any::<u8>(), 0..60), code in 0u8..4
        ) {
            if let Some(high) = bytes.get_mut(2..4) {
                high.fill(0);
            }
            bytes.push(code);
            let encoded = forged(bytes);
            if let Ok(plain) = decode_section(1, 2, &encoded) {
                plain.copied(&encoded);
            }
        }
    }
}
