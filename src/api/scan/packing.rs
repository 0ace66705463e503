//! A page as the value of an [`Answer`]. The answer's context is the cursor.
//!
//! ```text
//!   entry   key │ record, or empty │ context │ count │ value, value, …
//!   value   bytes │ content type │ version │ flags │ 0, or 1 and the expiry
//! ```
//!
//! Numbers are little-endian, and byte strings follow their 32-bit length. A page with gaps has
//! them in a second value, as JSON.

use super::{Entry, Page};
use bytes::{Buf, BufMut, Bytes};
use quorate_strategies::conflict::{Answer, Payload, Record, Shown, Version};

const CONTENT_TYPE: &[u8] = b"application/vnd.quorate.page";

impl Page {
    /// The answer that carries this page.
    pub fn pack(&self) -> Answer {
        let mut out = Vec::new();
        for Entry { key, answer, record } in &self.entries {
            put(&mut out, key);
            put(&mut out, record.as_ref().map_or(&[][..], |record| &record.bytes()[..]));
            put(&mut out, &answer.context);
            out.put_u32_le(answer.values.len() as u32);
            for Shown { payload, version } in &answer.values {
                put(&mut out, &payload.value);
                put(&mut out, &payload.content_type);
                put(&mut out, &version.0);
                out.put_u32_le(payload.flags);
                out.put_u8(payload.expires_at_ms.is_some().into());
                payload.expires_at_ms.into_iter().for_each(|ms| out.put_u64_le(ms));
            }
        }
        let content_type = Bytes::from_static(CONTENT_TYPE);
        let payload = Payload { value: Bytes::from(out), content_type, ..Payload::default() };
        let gaps = (!self.gaps.is_empty()).then(|| {
            let json = serde_json::to_vec(&(&self.gaps, self.unconfirmed));
            let value = json.expect("numbers and strings are valid JSON").into();
            Payload { value, ..Payload::default() }
        });
        let shown = |payload| Shown { payload, version: Version::default() };
        let values = [payload].into_iter().chain(gaps).map(shown).collect();
        Answer { values, context: self.cursor.clone().unwrap_or_default() }
    }

    /// The page in the answer to a scan. None: the answer is not a page.
    pub fn unpack(answer: &Answer) -> Option<Page> {
        let packed = answer.values.first().filter(|it| it.payload.content_type == CONTENT_TYPE)?;
        let (mut input, mut entries) = (packed.payload.value.clone(), Vec::new());
        while !input.is_empty() {
            entries.push(take_entry(&mut input)?);
        }
        let (gaps, unconfirmed) = match answer.values.get(1) {
            Some(json) => serde_json::from_slice(&json.payload.value).ok()?,
            None => Default::default(),
        };
        let cursor = Some(answer.context.clone()).filter(|it| !it.is_empty());
        Some(Page { entries, cursor, gaps, unconfirmed })
    }
}

fn put(out: &mut Vec<u8>, bytes: &[u8]) {
    out.put_u32_le(bytes.len() as u32);
    out.extend_from_slice(bytes);
}

fn take(input: &mut Bytes) -> Option<Bytes> {
    let length = input.try_get_u32_le().ok()? as usize;
    (length <= input.len()).then(|| input.split_to(length))
}

fn take_entry(input: &mut Bytes) -> Option<Entry> {
    let (key, record, context) = (take(input)?, take(input)?, take(input)?);
    let record = if record.is_empty() { None } else { Some(Record::decode(record).ok()?) };
    let count = input.try_get_u32_le().ok()?;
    let mut values = Vec::with_capacity(count.min(16) as usize);
    for _ in 0..count {
        let (value, content_type, version) = (take(input)?, take(input)?, take(input)?);
        let flags = input.try_get_u32_le().ok()?;
        let expires_at_ms = match input.try_get_u8().ok()? {
            0 => None,
            _ => Some(input.try_get_u64_le().ok()?),
        };
        let payload = Payload { value, content_type, flags, expires_at_ms };
        values.push(Shown { payload, version: Version(version) });
    }
    Some(Entry { key, answer: Answer { values, context }, record })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scan::{Gap, GapKind};

    #[test]
    fn a_page_survives_packing_and_a_truncated_one_yields_only_whole_entries() {
        let shown = |expires_at_ms| Shown {
            payload: Payload {
                value: "v".into(),
                content_type: "t".into(),
                flags: 7,
                expires_at_ms,
            },
            version: Version("1".into()),
        };
        let answer = Answer { values: vec![shown(None), shown(Some(9))], context: "c".into() };
        assert_eq!(Page::unpack(&answer), None);
        let record = Entry::of_record("b".into(), Record::default());
        let mut page = Page::new(vec![Entry::new("a".into(), answer), record], Some("next".into()));
        assert_eq!(page.pack().values.len(), 1);
        page.gaps.push(Gap::new(GapKind::Unconfirmed, 7, u64::MAX, "why".into()));
        page.unconfirmed = 2;
        let mut packed = page.pack();
        assert_eq!(Page::unpack(&packed).as_ref(), Some(&page));
        let mut whole = Vec::new();
        for length in (0..packed.values[0].payload.value.len()).rev() {
            packed.values[0].payload.value.truncate(length);
            whole.extend(Page::unpack(&packed).map(|page| page.entries));
        }
        assert_eq!(whole, [page.entries[..1].to_vec(), Vec::new()]);
    }
}
