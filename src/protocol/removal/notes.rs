//! A replica notes which of its records show no value, so that `collection.rs` finds
//! them once they may be removed.

use crate::Effect;
use crate::cluster::storage;
use crate::context::StepContext;
use crate::records::acceptor;
use crate::records::key_protocol::KeyProtocol;
use bytes::Bytes;
use quorate_strategies::conflict::{LOGICAL_BITS, Record, Resolver};

/// What a replica notes of a record without a value, or with a long context.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Note {
    /// When to look at the record, in milliseconds since 1970.
    pub due_ms: u64,
    /// The record does not expire earlier in the engine, in seconds since 1970.
    pub expires_s: u64,
    /// The size of the record.
    pub bytes: u64,
    pub found: Found,
    /// When that was found: this node's incarnation, and its monotonic clock.
    pub since: [u64; 2],
}

/// What the last read from all owners has found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Found {
    Nothing,
    /// They had the tombstone with this hash.
    Equal {
        epoch: u64,
        hash: u64,
    },
    /// They had a context that reaches this timestamp, or a counter with this stage.
    Reached {
        epoch: u64,
        time: u64,
    },
}

/// What a new note depends on, beside its record.
#[derive(Clone, Copy)]
pub struct Times {
    wall_ms: u64,
    grace_ms: u64,
    expiry_floor_s: u64,
}

impl Times {
    #[inline]
    pub fn of(ctx: &StepContext) -> Times {
        let (grace_ms, expiry_floor_s) =
            (ctx.settings.timing.grace_ms().into(), *ctx.expiry_floor_s);
        Times { wall_ms: ctx.wall_ms(), grace_ms, expiry_floor_s }
    }

    /// The note of a record that is to be looked at one grace after this time, or after now.
    pub fn note(self, at_ms: u64, record: &Record) -> Note {
        let due_ms = at_ms.max(self.wall_ms).saturating_add(self.grace_ms);
        let expires_s = (due_ms / 1_000).max(self.expiry_floor_s + 1);
        let bytes = record.bytes().len() as u64;
        Note { due_ms, expires_s, bytes, found: Found::Nothing, since: [0; 2] }
    }
}

impl Note {
    /// Saves the first note of a record.
    fn begin(self, ctx: &mut StepContext, place: &[u8]) {
        self.count(ctx);
        self.save(ctx, place);
    }

    /// It is the first note of its record.
    pub fn count(&self, ctx: &mut StepContext) {
        ctx.backlog.count(self.bytes);
        ctx.backlog.expect(ctx.now.wall_us / 1_000, self.due_ms, 1, self.bytes);
    }

    pub fn save(self, ctx: &mut StepContext, place: &[u8]) {
        let (key, record) =
            (storage::tombstone_key(place), self.encode([ctx.incarnation, ctx.now.mono_us]));
        ctx.out.push(Effect::Save { ticket: 0, key, record, expires_s: self.expires_s });
    }

    /// With another value for `since`.
    pub fn encode(self, [start, us]: [u64; 2]) -> Bytes {
        let Note { due_ms, expires_s, bytes, found, .. } = self;
        let numbers: &[u64] = match found {
            Found::Nothing => &[due_ms, expires_s, bytes],
            Found::Equal { epoch, hash } => &[due_ms, expires_s, 1, epoch, hash, start, us, bytes],
            Found::Reached { epoch, time } => {
                &[due_ms, expires_s, 2, epoch, time, start, us, bytes]
            }
        };
        numbers.iter().flat_map(|number| number.to_be_bytes()).collect()
    }

    /// A damaged note is due at once, and says nothing.
    pub fn decode(bytes: &[u8]) -> Note {
        let numbers = bytes.as_chunks().0.iter().map(|number| u64::from_be_bytes(*number));
        let numbers: Vec<u64> = numbers.collect();
        let (found, since, bytes) = match numbers[..] {
            [_, _, 1, epoch, hash, start, us, bytes] => {
                (Found::Equal { epoch, hash }, [start, us], bytes)
            }
            [_, _, 2, epoch, time, start, us, bytes] => {
                (Found::Reached { epoch, time }, [start, us], bytes)
            }
            [_, _, bytes] => (Found::Nothing, [0; 2], bytes),
            _ => (Found::Nothing, [0; 2], 0),
        };
        let [due_ms, expires_s] = numbers.first_chunk().copied().unwrap_or_default();
        Note { due_ms, expires_s, bytes, found, since }
    }

    /// The clock was set back since the first read. A value may be live again.
    pub fn is_of_a_fast_clock(&self, ctx: &StepContext) -> bool {
        let timing = &ctx.settings.timing;
        let most_ms = u64::from(timing.grace_ms()) + u64::from(timing.max_clock_drift_ms);
        self.found != Found::Nothing && self.due_ms > ctx.wall_ms().saturating_add(most_ms)
    }

    /// Wall clocks may step. After a restart, only the time since `started_us` is certain.
    pub fn is_due(&self, ctx: &StepContext, started_us: u64) -> bool {
        let [incarnation, us] = self.since;
        let since_us = if incarnation == ctx.incarnation { us.max(started_us) } else { started_us };
        // A hundredth more, for the clocks of others may be slower.
        let grace_us = u64::from(ctx.settings.timing.grace_ms()) * 1_010;
        let has_waited = ctx.now.mono_us.saturating_sub(since_us) >= grace_us;
        let steps_ms = match self.found {
            Found::Nothing => 0,
            _ if has_waited => 0,
            // Restarts are what makes contexts long, so pruning cannot wait for their end.
            Found::Reached { .. } if incarnation != ctx.incarnation => {
                2 * u64::from(ctx.settings.timing.max_clock_drift_ms)
            }
            _ => return false,
        };
        self.due_ms.saturating_add(steps_ms) <= ctx.wall_ms()
    }
}

/// Since when a record shows no value: the time of its latest version, or of the expiry if that is
/// later. None: it has a value that stays.
pub fn ended_ms(wall_ms: u64, resolver: &dyn Resolver, record: &Record) -> Option<u64> {
    let expires_ms = record.ends_at_ms()?;
    let token = resolver.answer(record, wall_ms).context;
    let written_ms = (resolver.latest(&token) >> LOGICAL_BITS) / 1_000;
    Some(expires_ms.max(written_ms))
}

/// What becomes of the note of a record that is saved.
pub enum Update {
    Nothing,
    Begin {
        note: Note,
        /// When the record expires in the engine. 0: never.
        record_expires_s: u64,
    },
    Remove,
}

#[inline]
pub fn update(
    times: Times,
    protocol: KeyProtocol,
    before: Option<&Record>,
    record: &Record,
) -> Update {
    match protocol {
        KeyProtocol::Quorum(resolver) => update_versions(times, resolver, before, record),
        KeyProtocol::Paxos { is_system: true } => Update::Nothing,
        KeyProtocol::Paxos { is_system: false } => update_register(times, before, record),
    }
}

/// Notes when a saved record is due for collection. Returns when it expires in the engine; 0:
/// never.
#[inline]
pub fn note(
    ctx: &mut StepContext,
    protocol: KeyProtocol,
    place: &Bytes,
    before: Option<&Record>,
    record: &Record,
) -> u64 {
    match update(Times::of(ctx), protocol, before, record) {
        Update::Nothing => {}
        Update::Begin { note, record_expires_s } => {
            note.begin(ctx, place);
            return record_expires_s;
        }
        Update::Remove => {
            ctx.out.push(Effect::Remove { ticket: 0, key: storage::tombstone_key(place) })
        }
    }
    0
}

/// A record has a note if it shows no value from some time on, or if its context is long.
fn update_versions(
    times: Times,
    resolver: &dyn Resolver,
    before: Option<&Record>,
    record: &Record,
) -> Update {
    let long_before = before.filter(|it| resolver.wants_pruning(it));
    if resolver.wants_pruning(record) {
        // If each write began the note anew, a busy key would never be pruned.
        let size = |record: &Record| record.context().len().checked_ilog2();
        if long_before.is_none_or(|before| size(before) < size(record)) {
            return Update::Begin { note: times.note(0, record), record_expires_s: 0 };
        }
    } else if let Some(end_ms) = ended_ms(times.wall_ms, resolver, record) {
        let note = times.note(end_ms, record);
        return Update::Begin { note, record_expires_s: note.expires_s };
    } else if long_before.is_some() || before.and_then(Record::ends_at_ms).is_some() {
        return Update::Remove;
    }
    Update::Nothing
}

/// Since when a register has had no value: the time of its latest promise, or of the expiry. None:
/// it has a value that stays.
pub fn register_ended_ms(record: &Record) -> Option<u64> {
    match acceptor::has_value(record) {
        true => acceptor::expires_at_ms(record),
        false => Some((acceptor::ballots(record).0.number >> LOGICAL_BITS) / 1_000),
    }
}

/// A register has a note if it has no value, or one that expires. The engine never drops such a
/// record, which also holds promises. A mere promise is nearly always followed by a value, so it
/// gets no note until a scrub finds it.
fn update_register(times: Times, before: Option<&Record>, record: &Record) -> Update {
    let end_ms = |it: &Record| it.first()?.payload.map_or(Some(0), |it| it.expires_at_ms);
    match end_ms(record) {
        same if same == before.and_then(end_ms) => Update::Nothing,
        Some(end_ms) => {
            let note = Note { expires_s: 0, ..times.note(end_ms, record) };
            Update::Begin { note, record_expires_s: 0 }
        }
        None => Update::Remove,
    }
}

/// Notes a record that was found without a note. It may have changed since, and got one. So this
/// note names the earliest time at which any new record can expire in the engine.
pub fn note_late(ctx: &mut StepContext, place: &Bytes, record: &Record) {
    let may_expire = ctx.keyspaces.protocol_at(place).resolver().is_some();
    let expires_s = if may_expire { *ctx.expiry_floor_s + 1 } else { 0 };
    Note { expires_s, ..Times::of(ctx).note(0, record) }.begin(ctx, place);
}
