//! Scans in frames and in protobuf.

use crate::convert::{decode_level, encode_failure, encode_shown};
use crate::{
    Answer, BoundedScanRequest, Codec, Input, Malformed, ScanEntry, ScanReply, ScanRequest,
};
use quorate_api::scan::{Detail, Entry, Page, Scan};
use quorate_api::{Failure, Operation, Request};

/// Set in the byte of the detail. Only nodes with the feature `partial_scans` know it.
const PARTIAL: u8 = 0x80;
/// The same for `bounded_scans`. The start and the end follow.
const BOUNDED: u8 = 0x40;

impl Codec for Scan {
    fn put(&self, out: &mut Vec<u8>) {
        self.prefix.put(out);
        self.cursor.put(out);
        self.limit.put(out);
        let bounded = if self.is_bounded() { BOUNDED } else { 0 };
        out.push(self.detail as u8 | bounded | if self.partial { PARTIAL } else { 0 });
        if self.is_bounded() {
            self.start.put(out);
            self.end.put(out);
        }
    }

    fn take(input: &mut Input) -> Result<Self, Malformed> {
        let (prefix, cursor): (bytes::Bytes, bytes::Bytes) = Codec::take(input)?;
        let (limit, byte): (u32, u8) = Codec::take(input)?;
        let detail = Detail::from_number(byte & !(PARTIAL | BOUNDED))
            .ok_or_else(|| input.unknown("Detail", byte))?;
        let mut scan = Scan::new(prefix, limit, detail).at(cursor);
        scan.partial = byte & PARTIAL != 0;
        if byte & BOUNDED != 0 {
            (scan.start, scan.end) = Codec::take(input)?;
        }
        Ok(scan)
    }
}

/// Decodes the request for a page.
pub fn decode_scan(request: ScanRequest) -> Result<Request, Malformed> {
    let ScanRequest { prefix, cursor, limit, detail, start_key, level, timeout_ms } = request;
    let unknown = || Malformed::new("ScanRequest", format!("detail {detail}; allowed: 0 to 2"));
    let detail = u8::try_from(detail).ok().and_then(Detail::from_number).ok_or_else(unknown)?;
    let limit = if limit == 0 { Scan::default().limit } else { limit };
    Ok(Request {
        key: start_key,
        operation: Operation::Scan(Box::new(Scan::new(prefix, limit, detail).at(cursor))),
        level: decode_level(level)?,
        context: None,
        timeout_ms: (timeout_ms != 0).then_some(timeout_ms),
        sloppy: None,
    })
}

/// Decodes the request for a page between two keys.
pub fn decode_bounded_scan(request: BoundedScanRequest) -> Result<Request, Malformed> {
    let mut decoded = decode_scan(request.scan.unwrap_or_default())?;
    if let Operation::Scan(scan) = &mut decoded.operation {
        (scan.start, scan.end) = (request.start, request.end);
    }
    Ok(decoded)
}

/// Encodes a page, or why there is none.
pub fn encode_page(page: Result<Page, Failure>) -> ScanReply {
    match page {
        Ok(page) => ScanReply {
            entries: page.entries.into_iter().map(encode_entry).collect(),
            cursor: page.cursor.unwrap_or_default(),
            failure: None,
        },
        Err(failure) => ScanReply { failure: Some(encode_failure(failure)), ..Default::default() },
    }
}

fn encode_entry(entry: Entry) -> ScanEntry {
    let values: Vec<_> = entry.answer.values.into_iter().map(encode_shown).collect();
    let answer = (!values.is_empty()).then_some(Answer { values, context: entry.answer.context });
    let record = entry.record.map(|it| it.bytes().clone()).unwrap_or_default();
    ScanEntry { key: entry.key, answer, record }
}
