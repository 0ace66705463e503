//! One change to the record of a key: a new version, a merge, or a step of Paxos.

use super::arrivals::VersionId;
use super::latch::{Job, Latch, Work};
use super::{Change, Confirmation, Save, Saves, is_expired, refuse, removal, search, space};
use crate::cluster::storage;
use crate::context::StepContext;
use crate::context::table::Table;
use crate::context::watch::{Decision, Sight};
use crate::records::acceptor;
use crate::records::key_protocol::KeyProtocol;
use crate::removal::stripping;
use crate::removal::{expiry_index, notes};
use crate::{Effect, Event};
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
    saves: &mut Saves,
    key: &Bytes,
    work: Work,
) {
    let Work { from, id, sent_us, expires_us, syncs, is_streamed, must_free, job } = work;
    let held_bytes = latch.record.as_ref().map_or(0, |record| record.bytes().len());
    let is_costly = held_bytes > LARGE_BYTES && matches!(job, Job::Apply { .. });
    let is_flooded = is_costly && saves.wasted_until_us > ctx.now.mono_us + WASTED_AHEAD_US;
    let costs_us = if is_costly { (held_bytes / WASTED_BYTES_PER_US) as u64 } else { 0 };
    if is_expired(ctx, expires_us) {
        return refuse(ctx, from, id, Refused::Expired);
    } else if is_flooded || !has_room(ctx, &job, held_bytes, saves) && !is_streamed {
        return refuse(ctx, from, id, Refused::Overloaded);
    }
    let (protocol, promises) = (ctx.keyspaces.protocol_at(key), matches!(job, Job::Prepare { .. }));
    // What replaces a lost disk or a damaged copy was written long before it comes.
    let is_old = is_streamed || matches!(job, Job::Merge { replaces: Some(_), .. });
    let brought = job.begins_a_write().then(|| job.bytes());
    let offered = ctx.loopback.watched.as_ref().and_then(|_| job.record().cloned());
    let Some(made) = make(ctx, latch, saves, key, (job, sent_us)) else { return };
    let held = latch.record.as_ref();
    let frees = |made: &Made| space::frees(protocol, held, &made.record, promises);
    let made = made.and_then(|it| match must_free && !frees(&it) {
        true => Err(Refused::DiskFull),
        false => Ok(Made { record: limited(ctx, protocol, it.record)?, ..it }),
    });
    let Made { record, token, newer_version } = match made {
        Ok(made) => made,
        Err(reason) => {
            if is_streamed {
                ctx.out.push(Effect::Event(Event::TooLarge { key: storage::client_key(key) }));
            }
            saves.wasted_until_us = ctx.now.mono_us.max(saves.wasted_until_us) + costs_us;
            return refuse(ctx, from, id, reason);
        }
    };
    // Answers with an unchanged record share its memory.
    let record = held.filter(|held| **held == record).cloned().unwrap_or(record);
    ctx.loopback.watch(ctx.out, || {
        let (storage_key, before, after) = (key.clone(), held.cloned(), record.clone());
        Sight::Decided(Decision { from, id, storage_key, before, offered, after })
    });
    let promise = promises.then(|| Confirmation::Found(Some(record.clone())));
    let answer = promise.unwrap_or(Confirmation::Stored { newer_version });
    if let Some(token) = token {
        ctx.send(from, Message::Applied { id, record: record.clone(), token });
    }
    if held == Some(&record) {
        ctx.counters.unchanged += 1;
        saves.wasted_until_us = ctx.now.mono_us.max(saves.wasted_until_us) + costs_us;
    } else {
        if let Some(resolver) = protocol.resolver().filter(|it| !it.needs_record() && !is_old) {
            let before = held.and_then(|it| VersionId::of(resolver, it));
            saves.arrivals.note(key, ctx.now.mono_us, before);
        }
        let again = brought.map_or(0, |brought| record.bytes().len().saturating_sub(brought));
        save(ctx, latch, saves, Save { again, ..Save::unasked(key) }, record);
    }
    confirm(ctx, latch, &mut saves.open, Change { from, id, answer }, syncs);
}

/// The result of a job.
struct Made {
    record: Record,
    /// Of a new version.
    token: Option<Bytes>,
    /// See [`Confirmation::Stored`].
    newer_version: Option<Bytes>,
}

/// Computes the next record for a job that was sent at this time. None: the job has ended without.
#[inline]
fn make(
    ctx: &mut StepContext,
    latch: &mut Latch,
    saves: &mut Saves,
    key: &Bytes,
    (job, sent_us): (Job, u64),
) -> Option<Result<Made, Refused>> {
    let client_key = &key[storage::prefix_bytes(key)..];
    let (held, protocol) = (latch.record.as_ref(), ctx.protocol_of(client_key));
    let (mut token, mut newer_version) = (None, None);
    let admit =
        |ballot| search::require_remnant(ctx, client_key, held).and(ctx.admit(protocol, ballot));
    let record = match job {
        Job::Apply { change, context, attempt } => {
            issue(ctx, ctx.resolver_of(client_key), held, &change, context, attempt).map(|issued| {
                token = Some(issued.token);
                issued.record
            })
        }
        Job::Prepare { ballot } => admit(ballot).and_then(|()| acceptor::prepare(held, ballot)),
        Job::Accept { ballot, record } => {
            admit(ballot).and_then(|()| acceptor::accept(held, ballot, record))
        }
        Job::Merge { record, .. } => {
            if let Some((resolver, held)) = protocol.resolver().zip(held) {
                let version = || VersionId::of(resolver, &record);
                newer_version = resolver.newer_version(&record, held);
                newer_version.take_if(|_| saves.arrivals.are_concurrent(key, sent_us, version()));
            }
            Ok(protocol.merge(held, record))
        }
        Job::Strip { entry_s, passed_s } => {
            Ok(stripping::stripped(ctx, latch.record.as_ref(), key, (entry_s, passed_s))?)
        }
        Job::Collect { hash } => {
            removal::collect(ctx, latch, &mut saves.open, key, hash);
            return None;
        }
    };
    Some(record.map(|record| Made { record, token, newer_version }))
}

/// A write is best refused where it begins: nothing is lost there, and nothing needs a repair.
fn has_room(ctx: &StepContext, job: &Job, held_bytes: usize, saves: &Saves) -> bool {
    room::has_room(
        saves.bytes,
        ctx.settings.limits.queue_bytes(UNSAVED_BYTES),
        held_bytes.max(job.bytes()),
    ) && (!job.begins_a_write() || room::has_room(saves.rewritten, REWRITTEN_BYTES, held_bytes))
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
    let is_no_larger = |held: &Record| issued.record.siblings().count() <= held.siblings().count();
    let shrinks = space::only_removes(change) && held.is_some_and(is_no_larger);
    let parts = if shrinks { 1 } else { ctx.settings.replication.n };
    Ok(Issued { record: bounded(ctx, issued.record, parts)?, ..issued })
}

/// Saves the new record of a key, with what the node keeps about it.
fn save(
    ctx: &mut StepContext,
    latch: &mut Latch,
    saves: &mut Saves,
    mut save: Save,
    record: Record,
) {
    let (key, protocol) = (save.key.clone(), ctx.keyspaces.protocol_at(&save.key));
    let (encoded, mut expires_s) = (record.bytes().clone(), 0);
    let before = std::mem::replace(&mut latch.hash, protocol.digest(&key, &encoded));
    if storage::is_copy(&key) {
        ctx.counters.copied_bytes += (key.len() + encoded.len()) as u64;
    } else {
        ctx.summary.change(&key, before, latch.hash);
        expires_s = notes::note(ctx, protocol, &key, latch.record.as_ref(), &record);
        save.expiry_s =
            expiry_index::update(ctx, &key, (latch.record.as_ref(), &record), expires_s);
    }
    ctx.passed_time.save(ctx.out);
    save.bytes = encoded.len();
    (saves.bytes, saves.rewritten) = (saves.bytes + save.bytes, saves.rewritten + save.again);
    latch.last_save = saves.open.insert(save);
    let ticket = latch.last_save;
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
