//! What a replica stores while its disk is nearly full: at least all that only frees space.

use super::latch::Job;
use crate::Space;
use crate::records::acceptor;
use crate::records::key_protocol::KeyProtocol;
use quorate_strategies::conflict::{Change, Record};

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Takes {
    Yes,
    /// That depends on the record: see [`frees`].
    IfItFrees,
    No,
}

/// Whether a request is taken. Without a `job` it is a read.
pub(super) fn takes(
    space: Space,
    protocol: KeyProtocol,
    job: &Option<Job>,
    (for_read, syncs): (bool, bool),
) -> Takes {
    match (space, job) {
        (Space::Enough, _) => Takes::Yes,
        (Space::Exhausted, _) if job.is_some() || syncs => Takes::No,
        (_, None | Some(Job::Collect { .. })) => Takes::Yes,
        (Space::Low, Some(job)) if for_read || !job.adds_data() => Takes::Yes,
        (_, Some(job)) if may_free(protocol, job, for_read) => Takes::IfItFrees,
        _ => Takes::No,
    }
}

fn may_free(protocol: KeyProtocol, job: &Job, for_read: bool) -> bool {
    match job {
        Job::Prepare { .. } => for_read,
        Job::Accept { .. } => true,
        Job::Apply { change, .. } => only_removes(change),
        // Other siblings or elements may be left.
        Job::Merge { .. } if protocol.resolver().is_some_and(|it| it.needs_record()) => true,
        _ => !job.adds_data(),
    }
}

pub(super) fn only_removes(change: &Change) -> bool {
    match change {
        Change::Set(change) => change.add.is_empty(),
        other => matches!(other, Change::Delete),
    }
}

/// Whether a record lacks a value of the one that it replaces, and has no new one. The promise to
/// a delete counts if there is a value, and so does the repetition of a delete. A linearizable
/// value may also become shorter, or expire sooner.
pub(super) fn frees(
    protocol: KeyProtocol,
    held: Option<&Record>,
    record: &Record,
    is_promise: bool,
) -> bool {
    let Some(held) = held else { return false };
    if is_promise {
        return acceptor::has_value(held);
    }
    if let (None, Some(old), Some(new)) = (protocol.resolver(), extent(held), extent(record)) {
        return held.first() == record.first() || new != old && new.0 <= old.0 && new.1 <= old.1;
    }
    let (mut before, mut after) = (versions(held), versions(record));
    let is_repeated = held == record && record.is_deleted();
    // Both are in ascending order.
    is_repeated
        || versions(record).count() < versions(held).count()
            && after.all(|version| before.any(|it| it == version))
}

/// The length of a register's value, and its expiry.
fn extent(record: &Record) -> Option<(usize, u64)> {
    let payload = record.first()?.payload?;
    Some((payload.value.len(), payload.expires_at_ms.unwrap_or(u64::MAX)))
}

fn versions(record: &Record) -> impl Iterator<Item = &[u8]> {
    record.siblings().filter(|it| it.payload.is_some()).map(|it| it.version)
}
