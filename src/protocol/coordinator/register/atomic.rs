//! What an atomic operation makes of a register.

use super::{Register, number};
use crate::step_context::StepContext;
use bytes::Bytes;
use quorate_api::atomic::{Atomic, Condition, Expiry, Report, Status, Update};
use quorate_strategies::conflict::Payload;

impl Register {
    pub(super) fn update(&mut self, ctx: &mut StepContext, atomic: &Atomic) -> Report {
        let previous = self.value.clone();
        let status = match self.updated(ctx, atomic) {
            Ok(value) => {
                self.write(ctx, value);
                Status::Applied
            }
            Err(status) => status,
        };
        let shown = match atomic.update {
            _ if atomic.returns_previous => previous,
            Update::Add(_) | Update::AddFloat(_) if status == Status::Applied => self.value.clone(),
            _ => None,
        };
        Report::new(status, shown.map(|it| it.value), self.bytes().map_or(0, |it| it.len() as u64))
    }

    /// The next value, or why there is no change.
    fn updated(&self, ctx: &StepContext, atomic: &Atomic) -> Result<Option<Payload>, Status> {
        let expiry = match atomic.update {
            Update::Put { expiry, .. } | Update::Expire(expiry) => expiry,
            _ => Expiry::Keep,
        };
        let (expires_at_ms, is_over) = match (expiry, &self.value) {
            (Expiry::Never, _) => (None, false),
            (Expiry::Keep, Some(held)) => (held.expires_at_ms, false),
            (Expiry::AfterMs(ms), _) => (Some(ctx.wall_ms().saturating_add(ms)), ms == 0),
            (Expiry::AtMs(ms), _) => (Some(ms), ms <= ctx.now.wall_us / 1_000),
            _ => (self.default_expiry(ctx), false),
        };
        if !self.meets(&atomic.condition, expires_at_ms) {
            return Err(Status::Skipped);
        }
        let edited = |value: Bytes| match value.len() <= ctx.settings.limits.value_bytes {
            true => Ok(self.edited(ctx, value)),
            false => Err(Status::TooLarge),
        };
        let held = self.bytes();
        let next = match (&atomic.update, &self.value) {
            (Update::Put { value, .. }, _) => {
                Payload { value: value.clone(), ..Payload::default() }
            }
            (Update::Append(end), _) => {
                edited([held.unwrap_or_default(), &end[..]].concat().into())?
            }
            (Update::Add(by), _) => edited(number::add(held, *by)?.into())?,
            (Update::AddFloat(by), _) => edited(number::add_float(held, by)?.into())?,
            (Update::Expire(_), Some(value)) => value.clone(),
            (Update::Delete, Some(_)) => return Ok(None),
            _ => return Err(Status::Skipped),
        };
        Ok((!is_over).then_some(Payload { expires_at_ms, ..next }))
    }

    fn meets(&self, condition: &Condition, next_ms: Option<u64>) -> bool {
        let Some(held) = &self.value else {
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
}
