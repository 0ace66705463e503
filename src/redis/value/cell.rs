//! A linearizable key while a program runs on it. Commands change it without any request.

use super::collection::{Collection, Type};
use crate::resp::error::{Error, Prefix};
use crate::resp::reply::Value;
use bytes::Bytes;
use quorate_api::atomic::program::{Held, Updated};
use quorate_api::atomic::{Atomic, Report, Status, Update};
use quorate_protocol::apply_atomic;
use quorate_strategies::conflict::Payload;

pub type Replied = Result<Value, Error>;

/// Takes the arguments after the command's name. If it fails, it has changed nothing.
pub type CellHandler = fn(&mut Cell, &[Bytes]) -> Replied;

/// Why values cannot have an expiry or a type yet, during an upgrade.
#[derive(Default)]
pub struct Inactive {
    pub expiry: Option<String>,
    pub types: Option<String>,
}

fn require(inactive: &Option<String>) -> Result<(), Error> {
    inactive.as_ref().map_or(Ok(()), |why| Err(Prefix::TryAgain.with(why)))
}

pub struct Cell<'a> {
    /// The bytes of its value are outdated while `is_edited`.
    held: Held,
    inactive: &'a Inactive,
    /// The decoded value.
    open: Option<Collection>,
    is_edited: bool,
    is_written: bool,
}

/// A state to which a cell can return.
pub struct Checkpoint(Option<Payload>, bool);

impl<'a> Cell<'a> {
    pub fn new(held: Held, inactive: &'a Inactive) -> Cell<'a> {
        Cell { held, inactive, open: None, is_edited: false, is_written: false }
    }

    pub fn now_us(&self) -> u64 {
        self.held.now_us
    }

    /// None: it is absent.
    pub fn kind(&self) -> Option<Type> {
        self.held.value.as_ref().map(Type::of)
    }

    pub fn expires_at_ms(&self) -> Option<Option<u64>> {
        self.held.value.as_ref().map(|it| it.expires_at_ms)
    }

    fn expect(&self, kind: Type) -> Result<(), Error> {
        if self.kind().is_none_or(|it| it == kind) { Ok(()) } else { Err(Error::wrong_type()) }
    }

    pub fn string(&self) -> Result<Option<Bytes>, Error> {
        self.expect(Type::String).map(|()| self.held.value.as_ref().map(|it| it.value.clone()))
    }

    /// For a value of any type.
    pub fn update(&mut self, atomic: &Atomic) -> Result<Report, Error> {
        let Updated { write, report, .. } = self.trial(atomic, &self.held)?;
        if let Some(value) = write {
            if value.as_ref().is_some_and(|it| it.expires_at_ms.is_some()) {
                require(&self.inactive.expiry)?;
            }
            if value.is_none() || !matches!(atomic.update, Update::Expire(_)) {
                (self.open, self.is_edited) = (None, false);
            }
            (self.held.value, self.is_written) = (value, true);
        }
        Ok(report)
    }

    pub fn update_string(&mut self, atomic: &Atomic) -> Result<Report, Error> {
        self.expect(Type::String).and_then(|()| self.update(atomic))
    }

    /// What an update would make of other bytes.
    pub fn update_field(&self, field: Option<Bytes>, update: Update) -> Result<Report, Error> {
        let mut held = self.held.clone();
        held.value = field.map(|value| Payload { value, ..Payload::default() });
        Ok(self.trial(&Atomic::new(update), &held)?.report)
    }

    fn trial(&self, atomic: &Atomic, held: &Held) -> Result<Updated, Error> {
        let fits = atomic.operands().iter().all(|it| it.len() <= held.value_bytes);
        let updated = apply_atomic(atomic, held).filter(|it| it.report.status != Status::TooLarge);
        updated.filter(|_| fits).ok_or_else(Error::too_large)
    }

    /// An absent value is empty.
    pub fn collection(&mut self, kind: Type) -> Result<&Collection, Error> {
        self.open(kind).map(|it| &*it)
    }

    fn open(&mut self, kind: Type) -> Result<&mut Collection, Error> {
        self.expect(kind)?;
        let bytes = || self.held.value.as_ref().map(|it| it.value.clone()).unwrap_or_default();
        let open = self.open.take().filter(|it| it.kind == kind);
        Ok(self.open.insert(open.map_or_else(|| Collection::decode(kind, bytes()), Ok)?))
    }

    /// Returns how many entries are new.
    pub fn insert<'b>(
        &mut self,
        kind: Type,
        entries: impl Iterator<Item = (&'b Bytes, Bytes)>,
    ) -> Result<usize, Error> {
        require(&self.inactive.types)?;
        let limit = self.held.value_bytes;
        let count = self.open(kind)?.insert_all(entries, limit)?;
        if count > 0 || kind == Type::Hash {
            let (content_type, expires_at_ms) =
                (kind.content_type().into(), self.held.default_expiry());
            self.held.value.get_or_insert(Payload {
                content_type,
                expires_at_ms,
                ..Payload::default()
            });
            (self.is_edited, self.is_written) = (true, true);
        }
        Ok(count)
    }

    /// Returns how many entries were there. The last one takes the key with it.
    pub fn remove(&mut self, kind: Type, fields: &[Bytes]) -> Result<usize, Error> {
        let open = self.open(kind)?;
        let (count, is_empty) = (open.remove_all(fields), open.entries().is_empty());
        if count > 0 {
            self.held.value.take_if(|_| is_empty);
            (self.is_edited, self.is_written) = (!is_empty, true);
        }
        Ok(count)
    }

    pub fn checkpoint(&mut self) -> Checkpoint {
        if let (Some(value), Some(open), true) = (&mut self.held.value, &self.open, self.is_edited)
        {
            (value.value, self.is_edited) = (open.encode(), false);
        }
        Checkpoint(self.held.value.clone(), self.is_written)
    }

    pub fn restore(&mut self, checkpoint: Checkpoint) {
        Checkpoint(self.held.value, self.is_written) = checkpoint;
        (self.open, self.is_edited) = (None, false);
    }

    /// None: nothing was written. `Some(None)`: the key was deleted.
    pub fn into_write(mut self) -> Option<Option<Payload>> {
        let Checkpoint(value, is_written) = self.checkpoint();
        is_written.then_some(value)
    }
}
