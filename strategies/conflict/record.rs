//! A record is everything that a replica stores for one key. This file also defines its format.
//!
//! ```text
//!   format │ length, context │ count │ sibling, sibling, …            ascending by version
//!                                      └► length, version │ kind, and if it is live:
//!                                         [expiry] │ flags │ length, type │ length, value
//! ```
//!
//! Equal records always have equal bytes, so records can be compared as bytes. Numbers are varints
//! (little-endian, base 128) in their shortest form. `kind` is 0 for a tombstone, 1 for a value,
//! and 3 for a value that expires.
//!
//! A record stays in this form in memory, too. So a replica stores and sends it as it is, and a
//! sibling is only a view of its bytes.

use super::Shown;
use bytes::Bytes;
use std::fmt;

/// The version of the format. It is the first byte of every record.
const FORMAT: u8 = 2;

const TOMBSTONE: u8 = 0;
const LIVE: u8 = 1;
const EXPIRES: u8 = 2;

/// Identifies a write. Only the conflict strategy that has created a version can interpret it.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version(pub Bytes);

/// A value with its metadata. It owns its bytes, or borrows those of a record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Payload<B = Bytes> {
    pub value: B,
    /// The MIME type from the client. It may be empty.
    pub content_type: B,
    /// A number from the client. The store does not use it.
    pub flags: u32,
    /// When the value expires, in milliseconds since 1970. It is the same on all replicas.
    pub expires_at_ms: Option<u64>,
}

impl Payload {
    pub fn borrowed(&self) -> Payload<&[u8]> {
        let Payload { value, content_type, flags, expires_at_ms } = self;
        Payload { value, content_type, flags: *flags, expires_at_ms: *expires_at_ms }
    }
}

/// One version of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sibling<'a> {
    pub version: &'a [u8],
    /// None: a tombstone. It prevents that an old value from another replica comes back.
    pub payload: Option<Payload<&'a [u8]>>,
}

/// Everything that a replica stores for one key. Its bytes are always well-formed.
#[derive(Clone, PartialEq, Eq)]
pub struct Record(Bytes);

impl Default for Record {
    fn default() -> Self {
        Record(Bytes::from_static(&[FORMAT, 0, 0]))
    }
}

impl fmt::Debug for Record {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        out.debug_list().entry(&self.context()).entries(self.siblings()).finish()
    }
}

impl Record {
    /// The same in memory of its own.
    pub fn detached(&self) -> Record {
        Record(Bytes::copy_from_slice(&self.0))
    }

    /// `siblings` must be in ascending order of their versions.
    pub fn new(context: &[u8], siblings: &[Sibling]) -> Record {
        debug_assert!(siblings.is_sorted_by(|a, b| a.version < b.version), "{siblings:?}");
        let count = siblings.len() as u64;
        let bytes = siblings.iter().map(Sibling::encoded_len).sum::<usize>();
        let mut out = Vec::with_capacity(1 + bytes_len(context) + number_len(count) + bytes);
        out.push(FORMAT);
        put_bytes(&mut out, context);
        put_number(&mut out, count);
        siblings.iter().for_each(|sibling| sibling.encode_into(&mut out));
        Record(out.into())
    }

    /// Fails unless [`Self::new`] writes such bytes. So there is only one encoding of each record.
    pub fn decode(bytes: Bytes) -> Result<Record, Malformed> {
        let mut input = Input { bytes: &bytes, offset: 0 };
        if input.byte()? != FORMAT {
            return Err(Malformed { offset: 0, what: "unknown format" });
        }
        input.slice()?;
        let mut last = None;
        for _ in 0..input.number()? {
            let (offset, version) = (input.offset, input.sibling()?.version);
            if last.replace(version).is_some_and(|last| last >= version) {
                return Err(Malformed { offset, what: "siblings out of order" });
            }
        }
        match input.offset == bytes.len() {
            true => Ok(Record(bytes)),
            false => Err(input.malformed("bytes after the end")),
        }
    }

    #[inline]
    pub fn bytes(&self) -> &Bytes {
        &self.0
    }

    /// The writes that the record has seen. Empty if the conflict strategy does not need this.
    #[inline]
    pub fn context(&self) -> &[u8] {
        Input { bytes: &self.0, offset: 1 }.slice().unwrap_or_default()
    }

    /// The current versions, in ascending order.
    #[inline]
    pub fn siblings(&self) -> impl Iterator<Item = Sibling<'_>> {
        let mut input = Input { bytes: &self.0, offset: 1 };
        let count = input.slice().and_then(|_| input.number()).unwrap_or(0);
        (0..count).map_while(move |_| input.sibling().ok())
    }

    /// The only version, for strategies that keep one.
    #[inline]
    pub fn first(&self) -> Option<Sibling<'_>> {
        let mut input = Input { bytes: &self.0, offset: 1 };
        input.slice().and_then(|_| input.number()).ok().filter(|count| *count > 0)?;
        input.sibling().ok()
    }

    /// Whether it has no context, and this sibling is its only one. A sibling of another record
    /// does not count, even if it is equal.
    pub(super) fn is_only(&self, sibling: Sibling) -> bool {
        self.0.starts_with(&[FORMAT, 0, 1])
            && self.0.as_ptr_range().contains(&sibling.version.as_ptr())
    }

    /// Its version, if it has no context and exactly one sibling.
    #[inline]
    pub(super) fn only_version(&self) -> Option<&[u8]> {
        Input { bytes: self.0.strip_prefix(&[FORMAT, 0, 1])?, offset: 0 }.slice().ok()
    }

    /// The same siblings with another context.
    pub fn with_context(&self, context: &[u8]) -> Record {
        let mut input = Input { bytes: &self.0, offset: 1 };
        let siblings = input.slice().map_or(&[][..], |_| &self.0[input.offset..]);
        let mut out = Vec::with_capacity(1 + bytes_len(context) + siblings.len());
        out.push(FORMAT);
        put_bytes(&mut out, context);
        out.extend_from_slice(siblings);
        Record(out.into())
    }

    /// Keeps a part of this record, without a copy. Other bytes are copied.
    pub fn share(&self, part: &[u8]) -> Bytes {
        match self.0.as_ptr_range().contains(&part.as_ptr()) {
            true => self.0.slice_ref(part),
            false => Bytes::copy_from_slice(part),
        }
    }

    /// What a reader sees of one of its siblings: nothing if it was deleted or has expired.
    pub fn show(&self, sibling: Sibling, now_ms: u64) -> Option<Shown> {
        let Payload { value, content_type, flags, expires_at_ms } = sibling.live_at(now_ms)?;
        let (value, content_type) = (self.share(value), self.share(content_type));
        let payload = Payload { value, content_type, flags, expires_at_ms };
        Some(Shown { payload, version: Version(self.share(sibling.version)) })
    }

    /// Whether all versions are tombstones.
    pub fn is_deleted(&self) -> bool {
        self.ends_at_ms() == Some(0)
    }

    /// When the last value expires, in milliseconds since 1970. 0 if all versions are tombstones.
    /// None if a value stays for ever.
    pub fn ends_at_ms(&self) -> Option<u64> {
        let mut payloads = self.siblings().filter_map(|sibling| sibling.payload);
        payloads.try_fold(0, |latest, payload| Some(payload.expires_at_ms?.max(latest)))
    }
}

impl<'a> Sibling<'a> {
    /// The value, unless it was deleted or has expired. `now_ms`: milliseconds since 1970.
    pub fn live_at(&self, now_ms: u64) -> Option<Payload<&'a [u8]>> {
        self.payload.filter(|payload| payload.expires_at_ms.is_none_or(|end| now_ms < end))
    }

    fn encode_into(&self, out: &mut Vec<u8>) {
        put_bytes(out, self.version);
        let Some(payload) = &self.payload else { return out.push(TOMBSTONE) };
        match payload.expires_at_ms {
            None => out.push(LIVE),
            Some(instant) => {
                out.push(LIVE | EXPIRES);
                put_number(out, instant);
            }
        }
        put_number(out, u64::from(payload.flags));
        put_bytes(out, payload.content_type);
        put_bytes(out, payload.value);
    }

    fn encoded_len(&self) -> usize {
        let payload = self.payload.map_or(0, |payload| {
            payload.expires_at_ms.map_or(0, number_len)
                + number_len(u64::from(payload.flags))
                + bytes_len(payload.content_type)
                + bytes_len(payload.value)
        });
        bytes_len(self.version) + 1 + payload
    }
}

#[inline]
fn put_number(out: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

fn number_len(number: u64) -> usize {
    (64 - number.leading_zeros()).div_ceil(7).max(1) as usize
}

#[inline]
fn put_bytes(out: &mut Vec<u8>, bytes: &[u8]) {
    put_number(out, bytes.len() as u64);
    out.extend_from_slice(bytes);
}

fn bytes_len(bytes: &[u8]) -> usize {
    number_len(bytes.len() as u64) + bytes.len()
}

/// The input of the decoder.
struct Input<'a> {
    bytes: &'a [u8],
    offset: usize,
}

impl<'a> Input<'a> {
    fn malformed(&self, what: &'static str) -> Malformed {
        Malformed { offset: self.offset, what }
    }

    #[inline]
    fn byte(&mut self) -> Result<u8, Malformed> {
        let byte = *self.bytes.get(self.offset).ok_or_else(|| self.malformed("cut short"))?;
        self.offset += 1;
        Ok(byte)
    }

    #[inline(always)]
    fn number(&mut self) -> Result<u64, Malformed> {
        match self.bytes.get(self.offset) {
            Some(..0x80) => self.byte().map(u64::from),
            _ => self.long_number(),
        }
    }

    #[inline(never)]
    fn long_number(&mut self) -> Result<u64, Malformed> {
        let mut number = 0;
        for shift in (0..64).step_by(7) {
            let byte = self.byte()?;
            if (shift == 63 && byte > 1) || (shift > 0 && byte == 0) {
                self.offset -= 1;
                break;
            }
            number |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Ok(number);
            }
        }
        Err(self.malformed("number too large or not in its shortest form"))
    }

    #[inline(always)]
    fn slice(&mut self) -> Result<&'a [u8], Malformed> {
        let length = usize::try_from(self.number()?).unwrap_or(usize::MAX);
        let slice = self.bytes[self.offset..].get(..length);
        let slice = slice.ok_or_else(|| self.malformed("cut short"))?;
        self.offset += length;
        Ok(slice)
    }

    #[inline(always)]
    fn sibling(&mut self) -> Result<Sibling<'a>, Malformed> {
        let version = self.slice()?;
        let (offset, kind) = (self.offset, self.byte()?);
        if kind == TOMBSTONE {
            return Ok(Sibling { version, payload: None });
        }
        if kind & !EXPIRES != LIVE {
            return Err(Malformed { offset, what: "unknown kind of sibling" });
        }
        let expires_at_ms = if kind & EXPIRES != 0 { Some(self.number()?) } else { None };
        let offset = self.offset;
        let flags = u32::try_from(self.number()?)
            .map_err(|_| Malformed { offset, what: "flags of more than 32 bits" })?;
        let (content_type, value) = (self.slice()?, self.slice()?);
        Ok(Sibling {
            version,
            payload: Some(Payload { value, content_type, flags, expires_at_ms }),
        })
    }
}

/// The error for bytes that are not a record.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("malformed record at byte {offset}: {what}")]
pub struct Malformed {
    pub offset: usize,
    pub what: &'static str,
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeMap;

    fn any_bytes(limit: usize) -> impl Strategy<Value = Bytes> {
        prop::collection::vec(any::<u8>(), 0..limit).prop_map(Bytes::from)
    }

    type Parts = (Bytes, BTreeMap<Bytes, Option<Payload>>);

    fn any_parts() -> impl Strategy<Value = Parts> {
        let payload = (any_bytes(200), any_bytes(20), any::<u32>(), any::<Option<u64>>()).prop_map(
            |(value, content_type, flags, expires_at_ms)| Payload {
                value,
                content_type,
                flags,
                expires_at_ms,
            },
        );
        (any_bytes(40), prop::collection::btree_map(any_bytes(20), prop::option::of(payload), 0..4))
    }

    fn siblings(parts: &Parts) -> Vec<Sibling<'_>> {
        let all = parts.1.iter().map(|(version, it)| (version, it.as_ref().map(Payload::borrowed)));
        all.map(|(version, payload)| Sibling { version, payload }).collect()
    }

    fn any_record() -> impl Strategy<Value = Record> {
        any_parts().prop_map(|parts| Record::new(&parts.0, &siblings(&parts)))
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(256))]

        #[test]
        fn a_record_comes_back(parts in any_parts()) {
            let bytes = Record::new(&parts.0, &siblings(&parts)).bytes().clone();
            let record = Record::decode(bytes).unwrap();
            prop_assert_eq!(record.context(), &parts.0);
            prop_assert_eq!(record.siblings().collect::<Vec<_>>(), siblings(&parts));
            for (sibling, payload) in record.siblings().zip(parts.1.values()) {
                let shown = record.show(sibling, 0).map(|shown| shown.payload);
                prop_assert_eq!(shown, payload.clone().filter(|it| it.expires_at_ms != Some(0)));
            }
        }

        #[test]
        fn what_decodes_is_canonical(bytes in any_bytes(64)) {
            if let Ok(record) = Record::decode(bytes) {
                prop_assert_eq!(record.with_context(record.context()), record);
            }
        }

        #[test]
        fn a_damaged_record_is_refused_or_canonical(
            record in any_record(), at in any::<prop::sample::Index>(), byte in any::<u8>(),
        ) {
            let mut bytes = record.bytes().to_vec();
            let at = at.index(bytes.len());
            bytes[at] = byte;
            if let Ok(record) = Record::decode(bytes.into()) {
                prop_assert_eq!(record.with_context(record.context()), record);
            }
        }

        #[test]
        fn a_torn_record_is_refused(record in any_record(), at in any::<prop::sample::Index>()) {
            let bytes = record.bytes();
            prop_assert!(Record::decode(bytes.slice(..at.index(bytes.len()))).is_err());
        }
    }

    #[test]
    fn numbers_have_one_form() {
        for (number, length) in [(0, 1), (127, 1), (128, 2), (u64::MAX, 10)] {
            let mut out = Vec::new();
            put_number(&mut out, number);
            assert_eq!((out.len(), number_len(number)), (length, length));
            assert_eq!(Input { bytes: &out, offset: 0 }.number().unwrap(), number);
        }
        for wrong in [&[0x80, 0x00][..], &[0xff; 10][..], &[0x80][..]] {
            assert!(Input { bytes: wrong, offset: 0 }.number().is_err());
        }
    }
}
