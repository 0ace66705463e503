//! One change to the record of a key: a new version, a merge, or a step of Paxos.

use super::arrivals::VersionId;
use super::latch::{Job, Latch, Work};
use super::{Change, Confirmation, Save, Saves, is_expired, refuse, tombstones};
use crate::key_protocol::KeyProtocol;
use crate::step_context::StepContext;
use crate::table::Table;
use crate::{Effect, Event, acceptor, storage};
use bytes::Bytes;
use quorate_api::{Message, Refused, room};
use quorate_strategies::conflict::{self, Attempt, Issued, Record, Resolver, Stamp};

const MARK: Bytes = Bytes::from_static(b"1");

/// The most that may wait for the disk.
const UNSAVED_BYTES: usize = 128 << 20;
/// A promise or a new sibling saves all of its record again, and no coordinator can know how large
/// that is. So much of it may wait.
const REWRITTEN_BYTES: usize = 16 << 20;

/// A write that is refused or changes nothing costs as much as a copy of its record. Of records
/// that are so large, the replica may waste copies of so many bytes in a microsecond, and for a
/// second at once.
const LARGE_BYTES: usize = 4 << 10;
const WASTED_BYTES_PER_US: usize = 256;
const WASTED_AHEAD_US: u64 = 1_000_000;

/// Makes one change to the newest record of a key. Saves the result if it differs.
pub(super) fn make_change(
    ctx: &mut StepContext,
    latch: &mut Latch,
    Saves { open: saves, bytes: unsaved, rewritten, wasted_until_us, arrivals }: &mut Saves,
    key: &Bytes,
    work: Work,
) {
    let Work { from, id, sent_us, expires_us, syncs, is_streamed, job } = work;
    let held_bytes = latch.record.as_ref().map_or(0, |record| record.bytes().len());
    let is_costly = held_bytes > LARGE_BYTES && matches!(job, Job::Apply { .. });
    let is_flooded = is_costly && *wasted_until_us > ctx.now.mono_us + WASTED_AHEAD_US;
    let costs_us = if is_costly { (held_bytes / WASTED_BYTES_PER_US) as u64 } else { 0 };
    if is_expired(ctx, expires_us) {
        return refuse(ctx, from, id, Refused::Expired);
    } else if is_flooded || !has_room(ctx, &job, held_bytes, *unsaved, *rewritten) && !is_streamed {
        return refuse(ctx, from, id, Refused::Overloaded);
    }
    let client_key = &key[storage::prefix_bytes(key)..];
    let (held, protocol) = (latch.record.as_ref(), ctx.protocol_of(client_key));
    let (mut token, mut newer_version, mut promises) = (None, None, false);
    // What replaces a lost disk or a damaged copy was written long before it comes.
    let is_old = is_streamed || matches!(job, Job::Merge { replaces: Some(_), .. });
    let brought = job.begins_a_write().then(|| job.bytes());
    let made = match job {
        Job::Apply { change, context, attempt } => {
            issue(ctx, ctx.resolver_of(client_key), held, &change, context, attempt).map(|issued| {
                token = Some(issued.token);
                issued.record
            })
        }
        Job::Prepare { ballot } => {
            promises = true;
            protocol.admit(ctx, ballot).and_then(|()| acceptor::prepare(held, ballot))
        }
        Job::Accept { ballot, record } => {
            protocol.admit(ctx, ballot).and_then(|()| acceptor::accept(held, ballot, record))
        }
        Job::Merge { record, .. } => {
            if let Some((resolver, held)) = protocol.resolver().zip(held) {
                let version = || VersionId::of(resolver, &record);
                newer_version = resolver.newer_version(&record, held);
                newer_version.take_if(|_| arrivals.are_concurrent(key, sent_us, version()));
            }
            Ok(protocol.merge(held, record))
        }
        Job::Collect { hash } => return tombstones::collect(ctx, latch, saves, key, hash),
    };
    let record = match made.and_then(|record| limited(ctx, protocol, record)) {
        // Answers with an unchanged record share its memory.
        Ok(record) => held.filter(|held| **held == record).cloned().unwrap_or(record),
        Err(reason) => {
            if is_streamed {
                ctx.out.push(Effect::Event(Event::TooLarge { key: storage::client_key(key) }));
            }
            *wasted_until_us = ctx.now.mono_us.max(*wasted_until_us) + costs_us;
            return refuse(ctx, from, id, reason);
        }
    };
    let promise = promises.then(|| Confirmation::Found(Some(record.clone())));
    let answer = promise.unwrap_or(Confirmation::Stored { newer_version });
    if let Some(token) = token {
        ctx.send(from, Message::Applied { id, record: record.clone(), token });
    }
    if latch.record.as_ref() == Some(&record) {
        ctx.counters.unchanged += 1;
        *wasted_until_us = ctx.now.mono_us.max(*wasted_until_us) + costs_us;
    } else {
        if let Some(resolver) = protocol.resolver().filter(|it| !it.needs_record() && !is_old) {
            arrivals.note(key, ctx.now.mono_us, held.and_then(|it| VersionId::of(resolver, it)));
        }
        let bytes = record.bytes().len();
        let again = brought.map_or(0, |brought| bytes.saturating_sub(brought));
        (*unsaved, *rewritten) = (*unsaved + bytes, *rewritten + again);
        latch.last_save = saves.insert(Save { bytes, again, ..Save::unasked(key) });
        save(ctx, latch, key, record, protocol);
    }
    confirm(ctx, latch, saves, Change { from, id, answer }, syncs);
}

/// A write is best refused where it begins: nothing is lost there, and nothing needs a repair.
fn has_room(
    ctx: &StepContext,
    job: &Job,
    held_bytes: usize,
    unsaved: usize,
    rewritten: usize,
) -> bool {
    room::has_room(
        unsaved,
        ctx.settings.limits.queue_bytes(UNSAVED_BYTES),
        held_bytes.max(job.bytes()),
    ) && (!job.begins_a_write() || room::has_room(rewritten, REWRITTEN_BYTES, held_bytes))
}

/// Creates the version of a client's change.
fn issue(
    ctx: &mut StepContext,
    resolver: &dyn Resolver,
    held: Option<&Record>,
    change: &conflict::Change,
    context: Option<Bytes>,
    attempt: Attempt,
) -> Result<Issued, Refused> {
    let stamp = Stamp { attempt, ..ctx.stamp() };
    let issued = resolver.apply(held, change, context.as_deref(), stamp);
    let issued = issued.map_err(|refusal| Refused::Resolver(refusal.to_string()))?;
    // A merge or a higher N may have left a record above its share. It must be able to shrink.
    let only_removes = match change {
        conflict::Change::Set(change) => change.add.is_empty(),
        other => matches!(other, conflict::Change::Delete),
    };
    let is_no_larger = |held: &Record| issued.record.siblings().count() <= held.siblings().count();
    let shrinks = only_removes && held.is_some_and(is_no_larger);
    let parts = if shrinks { 1 } else { ctx.settings.replication.n };
    Ok(Issued { record: bounded(ctx, issued.record, parts)?, ..issued })
}

/// Saves the new record of a key, with what the node keeps about it.
fn save(
    ctx: &mut StepContext,
    latch: &mut Latch,
    key: &Bytes,
    record: Record,
    protocol: KeyProtocol,
) {
    let (encoded, mut expires_s) = (record.bytes().clone(), 0);
    let before = std::mem::replace(&mut latch.hash, protocol.digest(key, &encoded));
    if storage::is_copy(key) {
        ctx.counters.copied_bytes += (key.len() + encoded.len()) as u64;
    } else {
        ctx.summary.change(key, before, latch.hash);
        expires_s = protocol.note(ctx, key, latch.record.as_ref(), &record);
    }
    let (ticket, key) = (latch.last_save, key.clone());
    if ctx.keyspaces.must_ask_for_sync
        && matches!(protocol, KeyProtocol::Paxos { is_system: false })
    {
        // A vote must survive a power cut, so the save counts as done only after the fsync.
        ctx.out.push(Effect::Save { ticket: 0, key, record: encoded, expires_s });
        ctx.out.push(Effect::Save { ticket, key: storage::SYNCED, record: MARK, expires_s: 0 });
    } else {
        ctx.out.push(Effect::Save { ticket, key, record: encoded, expires_s });
    }
    latch.record = Some(record);
    latch.saves += 1;
}

/// The size limit is for users' data. An epoch must be decided whatever it is.
fn limited(ctx: &StepContext, protocol: KeyProtocol, record: Record) -> Result<Record, Refused> {
    match protocol {
        KeyProtocol::Paxos { is_system: true } => Ok(record),
        _ => bounded(ctx, record, 1),
    }
}

/// Refuses a record that is too large to be merged from so many `parts`.
fn bounded(ctx: &StepContext, record: Record, parts: usize) -> Result<Record, Refused> {
    let bytes = record.bytes().len();
    // A record with a single value is always allowed, since the value has its own limit.
    let parts = if parts > 1 && record.siblings().count() == 1 { 1 } else { parts };
    let most = ctx.settings.limits.record_bytes / parts;
    if bytes <= most {
        return Ok(record);
    }
    let why = format!(
        "all values of the key together, expired ones included, have {bytes} bytes; allowed: \
         {most}. Write with the context of a read (at level `one`, if others fail), or delete the \
         key"
    );
    Err(Refused::Resolver(why))
}

/// Acknowledges a change after the last save of its key, or at once if there is none.
fn confirm(
    ctx: &mut StepContext,
    latch: &Latch,
    saves: &mut Table<Save>,
    change: Change,
    syncs: bool,
) {
    match saves.get_mut(latch.last_save) {
        _ if syncs => mark(ctx, saves, storage::SYNCED, Some(change)),
        Some(save) if save.request.is_none() => save.request = Some(change),
        Some(save) => save.also.push(change),
        None => change.confirm(ctx),
    }
}

/// Saves a key that synchronises all before it.
pub(super) fn mark(
    ctx: &mut StepContext,
    saves: &mut Table<Save>,
    key: Bytes,
    request: Option<Change>,
) {
    let ticket = saves.insert(Save { request, ..Save::unasked(&key) });
    ctx.out.push(Effect::Save { ticket, key, record: MARK, expires_s: 0 });
}
