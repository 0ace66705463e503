//! Atomic read-modify-write operations on linearizable keys.
//!
//! An [`Atomic`] is a condition and an update. Send it as [`Operation::Atomic`], and pass the
//! answer in the reply to [`Report::unpack`]. It is applied at most once.

#[doc(hidden)]
pub mod program;

use crate::Operation;
use bytes::{Buf, BufMut, Bytes};
use quorate_strategies::conflict::{Answer, Payload, Shown, Version};

/// The feature for atomic operations, and for the expiry of linearizable keys.
pub const ATOMICS: &str = "atomics";

/// An update that is applied if a condition holds. An expired value counts as absent.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Atomic {
    pub update: Update,
    pub condition: Condition,
    /// Whether [`Report::value`] is the value before the operation.
    pub returns_previous: bool,
}

impl Atomic {
    /// An unconditional update.
    pub fn new(update: Update) -> Atomic {
        Atomic { update, condition: Condition::Always, returns_previous: false }
    }

    #[must_use]
    pub fn only_if(self, condition: Condition) -> Atomic {
        Atomic { condition, ..self }
    }

    #[must_use]
    pub fn returning_previous(self, returns_previous: bool) -> Atomic {
        Atomic { returns_previous, ..self }
    }

    /// The operands of the update and of the condition, which may be empty.
    pub fn operands(&self) -> [&[u8]; 2] {
        let update: &[u8] = match &self.update {
            Update::Put { value, .. } | Update::Append(value) | Update::AddFloat(value) => value,
            Update::Add(_) => &[],
            Update::Delete | Update::Expire(_) | Update::Program(_) => &[],
        };
        [update, if let Condition::Equals(value) = &self.condition { &value[..] } else { &[] }]
    }

    /// The operands that it has.
    pub fn operands_mut(&mut self) -> [Option<&mut Bytes>; 2] {
        let update = match &mut self.update {
            Update::Put { value, .. } | Update::Append(value) | Update::AddFloat(value) => {
                Some(value)
            }
            Update::Add(_) => None,
            Update::Delete | Update::Expire(_) | Update::Program(_) => None,
        };
        [
            update,
            if let Condition::Equals(value) = &mut self.condition { Some(value) } else { None },
        ]
    }

    /// The size of the operands.
    pub fn bytes(&self) -> usize {
        let own = if let Update::Program(program) = &self.update { program.bytes } else { 0 };
        own + self.operands().iter().map(|operand| operand.len()).sum::<usize>()
    }

    /// Whether it at most deletes.
    #[doc(hidden)]
    pub fn only_deletes(&self) -> bool {
        match &self.update {
            Update::Program(program) => program.only_deletes,
            other => *other == Update::Delete,
        }
    }

    /// Whether a read can often answer it.
    #[doc(hidden)]
    pub fn is_often_skipped(&self) -> bool {
        match &self.update {
            Update::Program(program) => program.is_often_skipped,
            Update::Delete | Update::Expire(_) => true,
            _ => self.condition != Condition::Always,
        }
    }

    /// Whether a value may keep it from writing.
    pub fn is_conditional(&self) -> bool {
        match &self.update {
            Update::Program(program) => program.is_conditional,
            _ => self.condition != Condition::Always,
        }
    }
}

impl From<Atomic> for Operation {
    fn from(atomic: Atomic) -> Operation {
        Operation::Atomic(Box::new(atomic))
    }
}

/// What becomes of the value. Appends and additions keep its expiry and metadata, and create an
/// absent one with [`Expiry::Default`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Update {
    Put {
        value: Bytes,
        expiry: Expiry,
    },
    /// Skipped if the value is absent.
    Delete,
    Append(Bytes),
    /// Adds to a decimal integer without a plus sign or leading zeros.
    Add(i64),
    /// Adds a number in text form, with 80-bit precision. The sum has up to 17 decimal places.
    AddFloat(Bytes),
    /// Skipped if the value is absent.
    Expire(Expiry),
    /// Made by a node for its Redis clients. No frame carries it.
    #[doc(hidden)]
    Program(program::Program),
}

/// When a value expires. A time that has already come deletes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Expiry {
    /// After the keyspace's default TTL, or else never.
    Default,
    Never,
    /// When the previous value would have. Without one, as [`Expiry::Default`].
    Keep,
    AfterMs(u64),
    /// Milliseconds since 1970.
    AtMs(u64),
}

/// What the previous value must be. All but the first two require that it exists.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Condition {
    Always,
    Absent,
    Present,
    Equals(Bytes),
    /// It has no expiry.
    Persistent,
    /// It has an expiry.
    Expiring,
    /// The update makes it expire later. No expiry counts as the latest.
    Extends,
    /// The update makes it expire earlier.
    Shortens,
    /// Both [`Condition::Expiring`] and [`Condition::Shortens`].
    ShortensExpiring,
}

/// Whether the update was applied, or why not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Status {
    Applied = 0,
    /// The condition does not hold, or there is no value to update.
    Skipped = 1,
    /// The value or the operand is not a number of the required kind.
    NotANumber = 2,
    /// The sum exceeds 64 bits, or is not finite.
    Overflow = 3,
    /// The value would exceed `limits.value_bytes`.
    TooLarge = 4,
}

/// The result of an [`Atomic`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Report {
    pub status: Status,
    /// The previous value if it was asked for, and otherwise the sum of an addition.
    pub value: Option<Bytes>,
    /// The length of the value after the operation.
    pub length: u64,
}

impl Report {
    pub fn new(status: Status, value: Option<Bytes>, length: u64) -> Report {
        Report { status, value, length }
    }

    /// The answer that carries this report in a [`Reply::Read`](crate::Reply::Read).
    pub fn pack(self) -> Answer {
        let mut context = vec![self.status as u8];
        context.put_u64(self.length);
        let payload = self.value.map(|value| Payload { value, ..Payload::default() });
        let shown = payload.map(|payload| Shown { payload, version: Version::default() });
        Answer { values: Vec::from_iter(shown), context: context.into() }
    }

    /// The reverse of [`Report::pack`]. None: the answer is not to an atomic operation.
    pub fn unpack(answer: &Answer) -> Option<Report> {
        use Status::{Applied, NotANumber, Overflow, Skipped, TooLarge};
        let mut context = &answer.context[..];
        let number = usize::from(context.try_get_u8().ok()?);
        let status = *[Applied, Skipped, NotANumber, Overflow, TooLarge].get(number)?;
        let length = context.try_get_u64().ok()?;
        let value = answer.values.first().map(|shown| shown.payload.value.clone());
        context.is_empty().then_some(Report { status, value, length })
    }
}
