//! What an atomic operation makes of a value.

use super::number;
use bytes::Bytes;
use quorate_api::atomic::program::{Held, Updated};
use quorate_api::atomic::{Atomic, Condition, Expiry, Report, Status, Update};
use quorate_strategies::conflict::Payload;

/// None: it is a program that the shell must prepare first.
pub fn apply_atomic(atomic: &Atomic, held: &Held) -> Option<Updated> {
    if let Update::Program(program) = &atomic.update {
        return program.logic.run(held);
    }
    let next = updated(atomic, held);
    let status = next.as_ref().err().copied().unwrap_or(Status::Applied);
    let after = next.as_ref().unwrap_or(&held.value).as_ref();
    let shown = match atomic.update {
        _ if atomic.returns_previous => held.value.as_ref(),
        Update::Add(_) | Update::AddFloat(_) if status == Status::Applied => after,
        _ => None,
    };
    let length = after.map_or(0, |it| it.value.len() as u64);
    let report = Report::new(status, shown.map(|it| it.value.clone()), length);
    Some(Updated::new(next.ok(), report))
}

/// Other bytes with the metadata of the present value, or with that of a new one.
pub(super) fn edited(held: &Held, value: Bytes) -> Payload {
    let new = || Payload { expires_at_ms: held.default_expiry(), ..Payload::default() };
    Payload { value, ..held.value.clone().unwrap_or_else(new) }
}

/// The next value, or why there is no change.
fn updated(atomic: &Atomic, held: &Held) -> Result<Option<Payload>, Status> {
    let expiry = match atomic.update {
        Update::Put { expiry, .. } | Update::Expire(expiry) => expiry,
        _ => Expiry::Keep,
    };
    let (expires_at_ms, is_over) = match (expiry, &held.value) {
        (Expiry::Never, _) => (None, false),
        (Expiry::Keep, Some(value)) => (value.expires_at_ms, false),
        (Expiry::AfterMs(ms), _) => (Some(held.fastest_ms.saturating_add(ms)), ms == 0),
        (Expiry::AtMs(ms), _) => (Some(ms), ms <= held.now_us / 1_000),
        _ => (held.default_expiry(), false),
    };
    if !meets(held.value.as_ref(), &atomic.condition, expires_at_ms) {
        return Err(Status::Skipped);
    }
    let edited = |value: Bytes| match value.len() <= held.value_bytes {
        true => Ok(edited(held, value)),
        false => Err(Status::TooLarge),
    };
    let bytes = held.value.as_ref().map(|it| &it.value[..]);
    let next = match (&atomic.update, &held.value) {
        (Update::Put { value, .. }, _) => Payload { value: value.clone(), ..Payload::default() },
        (Update::Append(end), _) => edited([bytes.unwrap_or_default(), &end[..]].concat().into())?,
        (Update::Add(by), _) => edited(number::add(bytes, *by)?.into())?,
        (Update::AddFloat(by), _) => edited(number::add_float(bytes, by)?.into())?,
        (Update::Expire(_), Some(value)) => value.clone(),
        (Update::Delete, Some(_)) => return Ok(None),
        _ => return Err(Status::Skipped),
    };
    Ok((!is_over).then_some(Payload { expires_at_ms, ..next }))
}

fn meets(held: Option<&Payload>, condition: &Condition, next_ms: Option<u64>) -> bool {
    let Some(held) = held else {
        return matches!(condition, Condition::Always | Condition::Absent);
    };
    let order = next_ms.unwrap_or(u64::MAX).cmp(&held.expires_at_ms.unwrap_or(u64::MAX));
    match condition {
        Condition::Always | Condition::Present => true,
        Condition::Equals(value) => *value == held.value,
        Condition::Persistent => held.expires_at_ms.is_none(),
        Condition::Expiring => held.expires_at_ms.is_some(),
        Condition::Extends => order.is_gt(),
        Condition::Shortens => order.is_lt(),
        Condition::ShortensExpiring => order.is_lt() && held.expires_at_ms.is_some(),
        _ => false,
    }
}
