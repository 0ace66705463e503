//! The history of what clients saw: one row for each operation.
//!
//! ```text
//!   client 1   ├── write 7 ──┤             invoked 10, ended 40, done
//!   client 2        ├── write 8 ────── …   invoked 20, ended 90, unknown: it may still be done
//!   client 3                 ├─ read 7 ─┤  invoked 50, ended 60, done
//! ```
//!
//! A value is known by its [`Value`], a number that stands for its bytes, and a version by its
//! [`Version`]. So a row has 64 bytes, whatever the client wrote.
//!
//! # Invariants
//!
//! * All times are from one clock. An operation precedes another one if it ended before the other
//!   was invoked. At equal times they are concurrent.
//! * A key holds nothing before its history. What was loaded before is a write that ended at 0.

use rayon::prelude::*;
use std::fmt;
use std::num::NonZeroU64;

/// The client of what was written before the history.
pub const LOADER: u32 = u32::MAX;
/// The client of the reads that show the end state.
pub const LAST_READER: u32 = u32::MAX - 1;

/// An operation as its client saw it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operation {
    /// Operations of a client that do not overlap are a session.
    pub client: u32,
    /// The position of the key in a list of the caller.
    pub key: u32,
    pub action: Action,
    /// The version that the answer names: of the value that a read returned, or of what a write
    /// left. Needed where equal values are written several times, and after deletions.
    pub version: Option<Version>,
    /// Whether this write is the second half of a read-modify-write: it follows from what its
    /// client had read just before.
    pub is_update: bool,
    pub invoked_us: u64,
    /// When the answer came, or when the client gave up.
    pub ended_us: u64,
    pub outcome: Outcome,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// Returned this value.
    Read(Value),
    /// A further value of the read in the row before: a sibling.
    Sibling(Value),
    Write(Value),
    Delete,
    /// Wrote the new value, because the key held the expected one. One that found another value is
    /// a read of that value.
    CompareAndSet {
        expected: Value,
        new: Value,
    },
    /// Added to a counter. The [`Value`] of a counter is the number itself.
    Increment(i64),
    /// Appended bytes to the value.
    Append(Suffix),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Done,
    /// Certainly not done.
    NotDone,
    /// Perhaps done, perhaps later.
    Unknown,
}

/// What stands for a value. Equal values must have equal numbers, and others different ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Value(pub u64);

/// What stands for a version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version(pub NonZeroU64);

/// What stands for bytes at the end of a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Suffix {
    value: u64,
    /// What the bytes before it are multiplied with.
    factor: u64,
}

/// Fingerprints are polynomials modulo this prime, because those of joined bytes follow from those
/// of the parts (Karp and Rabin, "Efficient randomized pattern-matching algorithms", 1987).
const PRIME: u64 = (1 << 61) - 1;
const BASE: u64 = 0x0b5_3ad4_c0de_7a11;

fn multiply(a: u64, b: u64) -> u64 {
    (u128::from(a) * u128::from(b) % u128::from(PRIME)) as u64
}

impl Value {
    /// Never written, or deleted. Also a counter at 0 and an empty value.
    pub const NOTHING: Value = Value(0);
    /// In the history of an experiment: what each key held before the first operation.
    pub const LOADED: Value = Value(1);

    /// The fingerprint of bytes. Of a million values, two are equal by chance once in 4 million
    /// histories.
    pub fn of(bytes: &[u8]) -> Value {
        Value(0).with(Suffix::of(bytes))
    }

    /// The value with these bytes behind it.
    #[must_use]
    pub fn with(self, suffix: Suffix) -> Value {
        Value((multiply(self.0, suffix.factor) + suffix.value) % PRIME)
    }
}

/// As a timeline of an experiment calls it.
impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Value::NOTHING => f.write_str("nothing"),
            Value::LOADED => f.write_str("the loaded value"),
            Value(number) => write!(f, "#{number}"),
        }
    }
}

impl Suffix {
    pub fn of(bytes: &[u8]) -> Suffix {
        let empty = Suffix { value: 0, factor: 1 };
        bytes.iter().fold(empty, |before, byte| Suffix {
            value: (multiply(before.value, BASE) + u64::from(*byte) + 1) % PRIME,
            factor: multiply(before.factor, BASE),
        })
    }
}

impl Version {
    /// The version of a key that was never written.
    pub(crate) const INITIAL: Version = Version(NonZeroU64::MIN);

    /// The version of a token. An empty one means that the key was never written.
    pub fn of(token: &[u8]) -> Version {
        Version(NonZeroU64::MIN.saturating_add(Value::of(token).0))
    }
}

impl Operation {
    /// Whether this one had ended before the other one began.
    pub(crate) fn precedes(&self, other: &Operation) -> bool {
        self.ended_us < other.invoked_us
    }

    /// Whether it may have changed something.
    pub fn writes(&self) -> bool {
        self.outcome != Outcome::NotDone
            && !matches!(self.action, Action::Read(_) | Action::Sibling(_))
    }

    /// Whether the next value depends on the one before: the key is more than a register.
    pub fn accumulates(&self) -> bool {
        matches!(self.action, Action::Increment(_) | Action::Append(_)) && self.writes()
    }
}

/// An operation that cannot be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "operation {place} of client {client} ends at {ended_us} µs, but begins at {invoked_us} µs"
)]
pub struct EndsBeforeItBegins {
    /// Its position, from 0.
    pub place: usize,
    pub client: u32,
    pub invoked_us: u64,
    pub ended_us: u64,
}

/// Operations on many keys. Those of a key lie together, in the order of their invocation.
#[derive(Clone, Debug, Default)]
pub struct History {
    operations: Vec<Operation>,
    /// The last instant before the reads of [`LAST_READER`]. 0 if there are none.
    settled_us: u64,
    /// The store keeps concurrent writes side by side. At first: some read has shown that.
    pub keeps_siblings: bool,
}

impl History {
    /// Takes operations in any order, but siblings directly behind their read.
    ///
    /// # Errors
    /// If an operation ends before it begins.
    pub fn new(mut operations: Vec<Operation>) -> Result<History, EndsBeforeItBegins> {
        if let Some(place) = operations.iter().position(|it| it.ended_us < it.invoked_us) {
            let Operation { client, invoked_us, ended_us, .. } = operations[place];
            return Err(EndsBeforeItBegins { place, client, invoked_us, ended_us });
        }
        // Stable, so that siblings stay with their read.
        operations.par_sort_by_key(|it| (it.key, it.invoked_us, it.client));
        let last = operations.par_iter().filter(|it| it.client == LAST_READER);
        let settled_us = last.map(|it| it.invoked_us.saturating_sub(1)).min().unwrap_or_default();
        let keeps_siblings = operations.iter().any(|it| matches!(it.action, Action::Sibling(_)));
        Ok(History { operations, settled_us, keeps_siblings })
    }

    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// When the reads that show the end state had not yet begun. 0 if nobody made them.
    pub fn settled_us(&self) -> u64 {
        self.settled_us
    }

    /// The operations of each key, to judge keys in parallel.
    pub fn keys(&self) -> impl ParallelIterator<Item = &[Operation]> {
        self.operations.par_chunk_by(|a, b| a.key == b.key)
    }
}
