//! Hashes and sets as values of linearizable keys.
//!
//! The content type says which of them a value is, so exports and backups keep that. The bytes are
//! netstrings, such as `3:fig,1:2,`: each field and its value, or each member.

use crate::resp::error::Error;
use crate::resp::parser;
use bytes::Bytes;
use indexmap::IndexMap;
use quorate_strategies::conflict::Payload;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Type {
    String,
    Hash,
    Set,
}

impl Type {
    pub fn of(payload: &Payload) -> Type {
        let is_it = |it: &Type| payload.content_type == it.content_type();
        [Type::Hash, Type::Set].into_iter().find(is_it).unwrap_or(Type::String)
    }

    pub fn content_type(self) -> &'static str {
        ["", "application/vnd.quorate.redis-hash", "application/vnd.quorate.redis-set"]
            [self as usize]
    }

    pub fn name(self) -> &'static str {
        ["string", "hash", "set"][self as usize]
    }
}

/// In the order of insertion. The members of a set have empty values.
#[derive(Debug, PartialEq)]
pub struct Collection {
    pub kind: Type,
    entries: IndexMap<Bytes, Bytes>,
    /// The size of its encoding.
    bytes: usize,
}

fn netstring_bytes(text: &[u8]) -> usize {
    text.len().checked_ilog10().unwrap_or(0) as usize + 3 + text.len()
}

fn take_netstring(rest: &mut Bytes) -> Option<Bytes> {
    let digits = rest.iter().take(20).position(|it| *it == b':')?;
    let end = (digits + 1).checked_add(parser::integer(&rest[..digits])?.try_into().ok()?)?;
    (rest.get(end) == Some(&b',')).then(|| rest.split_to(end + 1).slice(digits + 1..end))
}

impl Collection {
    pub fn decode(kind: Type, mut rest: Bytes) -> Result<Collection, Error> {
        let mut all = Collection { kind, entries: IndexMap::new(), bytes: 0 };
        let damaged =
            || Error::new(format!("the value has the type {}, but not its encoding", kind.name()));
        while !rest.is_empty() {
            let field = take_netstring(&mut rest).ok_or_else(damaged)?;
            let value =
                if kind == Type::Hash { take_netstring(&mut rest) } else { Some(Bytes::new()) };
            all.insert(field, value.ok_or_else(damaged)?);
        }
        Ok(all)
    }

    pub fn encode(&self) -> Bytes {
        let (mut out, width) = (Vec::with_capacity(self.bytes), self.width());
        for text in self.entries.iter().flat_map(|it| [it.0, it.1].into_iter().take(width)) {
            out.extend_from_slice(itoa::Buffer::new().format(text.len()).as_bytes());
            out.push(b':');
            out.extend_from_slice(text);
            out.push(b',');
        }
        out.into()
    }

    /// The netstrings of one entry.
    fn width(&self) -> usize {
        if self.kind == Type::Hash { 2 } else { 1 }
    }

    fn entry_bytes(&self, field: &[u8], value: &[u8]) -> usize {
        [field, value].into_iter().take(self.width()).map(netstring_bytes).sum()
    }

    pub fn entries(&self) -> &IndexMap<Bytes, Bytes> {
        &self.entries
    }

    fn insert(&mut self, field: Bytes, value: Bytes) -> Option<Bytes> {
        self.bytes += self.entry_bytes(&field, &value);
        let old = self.entries.insert(field.clone(), value);
        self.bytes -= old.as_ref().map_or(0, |old| self.entry_bytes(&field, old));
        old
    }

    /// Inserts all entries, or none if its size would exceed the limit. Returns how many are new.
    pub fn insert_all<'a>(
        &mut self,
        entries: impl Iterator<Item = (&'a Bytes, Bytes)>,
        limit: usize,
    ) -> Result<usize, Error> {
        let before = self.entries.len();
        let replaced =
            Vec::from_iter(entries.map(|(it, value)| (it, self.insert(it.clone(), value))));
        if self.bytes <= limit {
            return Ok(self.entries.len() - before);
        }
        let (name, found) = (self.kind.name(), self.bytes);
        for (field, old) in replaced.into_iter().rev() {
            match old {
                Some(old) => drop(self.insert(field.clone(), old)),
                None => {
                    self.bytes -= self.entries.pop().map_or(0, |it| self.entry_bytes(&it.0, &it.1))
                }
            }
        }
        Err(Error::new(format!(
            "the {name} would have {found} bytes; allowed: at most {limit} (`limits.value_bytes`)"
        )))
    }

    /// Returns how many of them it had.
    pub fn remove_all(&mut self, fields: &[Bytes]) -> usize {
        let mut gone = Vec::from_iter(
            fields
                .iter()
                .filter_map(|it| self.entries.get_full(it))
                .map(|(index, field, value)| (index, self.entry_bytes(field, value))),
        );
        gone.sort_unstable();
        gone.dedup();
        self.bytes -= gone.iter().map(|it| it.1).sum::<usize>();
        let (mut next, mut indexes) = (gone.iter().peekable(), 0..);
        if !gone.is_empty() {
            self.entries.retain(|_, _| {
                let index = indexes.next();
                next.next_if(|it| Some(it.0) == index).is_none()
            });
        }
        gone.len()
    }
}
