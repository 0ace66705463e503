//! The value of a linearizable key during one round of Paxos, and the commands that change it.
//!
//! # Expiry
//!
//! Expiry is a write: the first round that finds a value past its time replaces it with a
//! tombstone, and no client hears of it before a majority has accepted that. So a coordinator with
//! a slower clock cannot bring the value back. Only a value that all owners have stripped needs no
//! tombstone for that: see [`crate::records::acceptor`].
//!
//! A TTL counts from the fastest wall clock that the coordinator knows, but it ends by a
//! coordinator's own wall clock. So a known skew makes a lease longer rather than shorter.
//!
//! A value that only a [step](crate::time::clock_steps) of that clock has ended is *hidden*:
//! requests see none, but it stays, and a write that would build on its absence is refused. The
//! round still has it accepted again, since a renewal may be on its way.
//!
//! # The version of a delete
//!
//! A client may keep it for longer than the owners keep the tombstone. A key without a record may
//! have had any history, so the version itself says that it is a delete's: it then holds, as the
//! empty version does. That of a value never does, because its holder has lost the key.

mod atomic;
mod command;
mod number;

pub use atomic::apply_atomic;
pub use command::{Action, Command};

use crate::Branch;
use crate::context::StepContext;
use crate::records::acceptor::{self, VERSION_BYTES};
use crate::time::clock::CLOCK_AHEAD;
use crate::time::clock_steps::Expiry;
use bytes::{BufMut, Bytes, BytesMut};
use quorate_api::Failure;
use quorate_api::atomic::program::Held;
use quorate_strategies::conflict::{
    Answer, LOGICAL_BITS, Payload, Record, Shown, Sibling, Version,
};

/// Ends the version of a tombstone, in place of half of the random actor id.
const DELETED: &[u8] = b"\xde\x1e\x7e\xd0";

pub struct Register {
    /// The latest record that the owners have sent.
    base: Record,
    value: Option<Payload>,
    /// Of the value or the tombstone. Empty: the key was never written, or its tombstone is gone.
    version: Bytes,
    /// Names this round in the record's list of versions.
    pub round: Bytes,
    default_ttl_ms: Option<u64>,
    writes: usize,
    /// The size of all values that this round has written.
    pub written_bytes: usize,
    /// An owner may hold the value of an earlier attempt, which this round must overrule.
    pub overrules: bool,
    is_hidden: bool,
    /// Only a blind write may replace the hidden value.
    is_guarded: bool,
}

impl Register {
    /// `round` is a [`new_version`], or empty for a trial whose writes are discarded.
    pub fn new(ctx: &StepContext, key: &[u8], latest: Option<&Record>, round: Bytes) -> Register {
        let base = latest.cloned().unwrap_or_default();
        Register {
            value: base.first().and_then(|it| base.show(it, 0)).map(|it| it.payload),
            version: base.first().map(|it| Bytes::copy_from_slice(it.version)).unwrap_or_default(),
            base,
            round,
            default_ttl_ms: ctx.keyspaces.of(key).and_then(|it| it.ttl_ms),
            writes: 0,
            written_bytes: 0,
            overrules: false,
            is_hidden: false,
            is_guarded: false,
        }
    }

    pub fn is_changed(&self) -> bool {
        self.writes > 0
    }

    /// What the owners are to accept.
    pub fn into_record(self) -> Record {
        if !self.is_changed() {
            return self.base;
        }
        let payload = self.value.as_ref().map(Payload::borrowed);
        acceptor::next(&self.base, &self.round, Sibling { version: &self.version, payload })
    }

    fn write(&mut self, ctx: &mut StepContext, value: Option<Payload>) {
        self.version = if self.is_changed() { new_version(ctx) } else { self.round.clone() };
        if value.is_none() && !self.version.is_empty() {
            self.version =
                [&self.version[..VERSION_BYTES - DELETED.len()], DELETED].concat().into();
        }
        self.writes += 1;
        self.written_bytes += value.as_ref().map_or(0, |it| it.value.len());
        (self.value, self.is_hidden) = (value, false);
    }

    /// Also undoes the writes of this round.
    fn hide(&mut self) {
        (self.value, self.version, self.writes, self.written_bytes) = Default::default();
        (self.is_hidden, self.overrules) = (true, true);
    }

    /// Whether a write may go ahead that requires this version. Empty: the key must have no value.
    fn has_version(&self, expected: &[u8]) -> bool {
        if expected.is_empty() {
            self.value.is_none()
        } else if self.version.is_empty() {
            expected.len() == VERSION_BYTES && expected.ends_with(DELETED)
        } else {
            expected == self.version
        }
    }

    fn expire(&mut self, ctx: &mut StepContext) -> Result<(), Failure> {
        let expires_at_ms = self.value.as_ref().and_then(|it| it.expires_at_ms);
        let Some(ms) = expires_at_ms.filter(|_| ctx.is_past(expires_at_ms)) else { return Ok(()) };
        if ctx.is_ahead {
            let what = format!("a value may only seem expired: {CLOCK_AHEAD}");
            return Err(Failure::Overloaded { what });
        }
        let time = self.version.first_chunk().map_or(0, |it| u64::from_be_bytes(*it));
        let written_us = if self.is_changed() { u64::MAX } else { time >> LOGICAL_BITS };
        match ctx.passed_time.steps.expiry(ctx.now, written_us, ms) {
            Expiry::Live => {}
            Expiry::Hidden { is_guarded } => {
                self.is_guarded = is_guarded;
                ctx.reached(Branch::HidValue);
                self.hide();
            }
            Expiry::Final => self.write(ctx, None),
        }
        Ok(())
    }

    pub fn held(&self, ctx: &StepContext) -> Held {
        let mut held = Held::default();
        (held.value, held.version) = (self.value.clone(), self.version.clone());
        (held.now_us, held.fastest_ms) = (ctx.now.wall_us, ctx.wall_ms());
        held.default_ttl_ms = self.default_ttl_ms;
        held.value_bytes = ctx.settings.limits.value_bytes;
        held
    }

    fn bytes(&self) -> Option<&[u8]> {
        self.value.as_ref().map(|it| &it.value[..])
    }

    fn answer(&self) -> Answer {
        let version = Version(self.version.clone());
        acceptor::answer_with(self.value.clone().map(|payload| Shown { payload, version }))
    }
}

/// A version that no other attempt has.
pub fn new_version(ctx: &mut StepContext) -> Bytes {
    let stamp = ctx.stamp();
    let mut version = BytesMut::with_capacity(VERSION_BYTES);
    version.put_u64(stamp.time);
    version.put_u64(stamp.actor);
    version.freeze()
}
