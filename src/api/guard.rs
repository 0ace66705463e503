//! Requests that rely on what their key does with concurrent writes.
//!
//! The same context is a condition on a linearizable key, keeps siblings apart under
//! `vector_clock`, and only orders a write under `lww`. A client cannot know which applies: its
//! view of the keyspaces may be old, and they may change between its read and its write. So it
//! says what it needs. The coordinator compares that with the key's keyspace in the step that
//! admits the request, and refuses it as [`Failure::Invalid`](crate::Failure::Invalid) if the
//! keyspace gives less.

use crate::Operation;

/// The feature for [`Guarded`] operations in the frames of clients.
pub const GUARDS: &str = "guards";

/// What a write with a context does to the writes that it has not seen, from weak to strong.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Writes {
    /// It may replace them.
    Ordered,
    /// It keeps them, as siblings or merged into one value.
    Lossless,
    /// It fails if there is one.
    Conditional,
}

/// An operation that is refused unless its key guarantees enough.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Guarded {
    pub needs: Writes,
    /// For a put: the expiry of the value that it replaces, which overrules any TTL. That is a time
    /// in milliseconds since 1970, or `Some(None)` for a value that never expires.
    pub kept_expiry: Option<Option<u64>>,
    /// Frames carry only a get, a put, a delete or an increment.
    pub operation: Operation,
}

impl From<Guarded> for Operation {
    fn from(guarded: Guarded) -> Operation {
        Operation::Guarded(Box::new(guarded))
    }
}

impl Operation {
    /// The same operation, for keys that guarantee at least this.
    #[must_use]
    pub fn needing(self, needs: Writes) -> Operation {
        Guarded { needs, kept_expiry: None, operation: self }.into()
    }

    /// The operation without its guard.
    #[inline]
    pub fn unguarded(&self) -> &Operation {
        if let Operation::Guarded(guarded) = self { &guarded.operation } else { self }
    }
}
