//! Any function of a linearizable key's value, as one atomic update.
//!
//! A program exists only in the process of its coordinator, which calls it between the two phases
//! of a Paxos round. It may be called again for another value, and at most one call takes effect.

use super::Report;
use bytes::Bytes;
use quorate_strategies::conflict::Payload;
use std::any::Any;
use std::fmt;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::Arc;

/// All that an update may depend on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Held {
    /// None if it is absent or has expired.
    pub value: Option<Payload>,
    /// Of the value or the tombstone. Empty: the key has no record.
    pub version: Bytes,
    /// The coordinator's wall clock, by which values expire.
    pub now_us: u64,
    /// The fastest wall clock that it knows, from which a TTL counts.
    pub fastest_ms: u64,
    pub default_ttl_ms: Option<u64>,
    /// The size of the largest allowed value.
    pub value_bytes: usize,
}

impl Held {
    /// When a value expires that is written without a TTL.
    pub fn default_expiry(&self) -> Option<u64> {
        self.default_ttl_ms.map(|ms| self.fastest_ms.saturating_add(ms))
    }
}

/// What an update makes of a key.
#[derive(Clone, Debug)]
pub struct Updated {
    /// None: the key stays as it is. `Some(None)` deletes it.
    pub write: Option<Option<Payload>>,
    pub report: Report,
}

impl Updated {
    pub fn new(write: Option<Option<Payload>>, report: Report) -> Updated {
        Updated { write, report }
    }
}

pub trait Logic: Any + Send + Sync + UnwindSafe + RefUnwindSafe {
    /// Must return quickly. None: the shell has to compute the result for this value first. The
    /// node then holds the round, and hands its shell a preparation.
    fn run(&self, held: &Held) -> Option<Updated>;

    /// Tells it the version that the key has if its latest run takes effect.
    fn leaves(&self, _version: &Bytes) {}
}

/// The logic, and what the coordinator must know of it in advance.
#[derive(Clone)]
pub struct Program {
    pub logic: Arc<dyn Logic>,
    /// The size of its operands.
    pub bytes: usize,
    /// It never writes, so a reader may run it.
    pub only_reads: bool,
    /// It at most deletes, so a full disk takes it.
    pub only_deletes: bool,
    /// It often writes nothing, so it begins with a read.
    pub is_often_skipped: bool,
    /// It may write only because the key has no value, as the taker of a lock does.
    pub is_conditional: bool,
}

impl Program {
    pub fn new(logic: Arc<dyn Logic>, bytes: usize) -> Program {
        let (only_reads, only_deletes, is_often_skipped) = Default::default();
        Program { logic, bytes, only_reads, only_deletes, is_often_skipped, is_conditional: true }
    }

    /// Its logic, if that has this type.
    pub fn logic_as<T: Logic>(&self) -> Option<Arc<T>> {
        (Arc::clone(&self.logic) as Arc<dyn Any + Send + Sync>).downcast().ok()
    }
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a program of {} bytes", self.bytes)
    }
}

impl PartialEq for Program {
    fn eq(&self, other: &Program) -> bool {
        Arc::ptr_eq(&self.logic, &other.logic)
    }
}

impl Eq for Program {}
