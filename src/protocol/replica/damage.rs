//! Which unreadable copies may be replaced.
//!
//! A rebuild brings what the other owners had when it asked them. An error may pass and return, and
//! in between the copy may have acknowledged or shown something newer. So it is replaced only if
//! this incarnation has known it as unreadable, and has not used it, since the rebuild began.

use crate::step_context::StepContext;
use std::collections::BTreeMap;
use xxhash_rust::xxh3::xxh3_64;

/// While so many copies are watched, no further one is replaced.
const WATCHED_MAX: usize = 1 << 16;

/// The copies that could not be read lately, by the hashes of their storage keys.
#[derive(Default)]
pub(super) struct Damage(BTreeMap<u64, Watched>);

struct Watched {
    /// Since when it has been unreadable without a break.
    since_us: u64,
    failed_us: u64,
}

/// From the beginning of a rebuild to its deadline.
fn rebuild_us(ctx: &StepContext) -> u64 {
    ctx.attempt_us() + u64::from(ctx.settings.timing.read_timeout_ms) * 1_000
}

impl Damage {
    pub fn hash(storage_key: &[u8]) -> u64 {
        xxh3_64(storage_key)
    }

    pub fn failed(&mut self, ctx: &StepContext, hash: u64) {
        let now_us = ctx.now.mono_us;
        if self.0.len() < WATCHED_MAX || self.0.contains_key(&hash) {
            let first = Watched { since_us: now_us, failed_us: now_us };
            self.0.entry(hash).or_insert(first).failed_us = now_us;
        }
    }

    /// Whether the rebuild with this deadline may replace the copy.
    pub fn may_replace(&self, ctx: &StepContext, hash: u64, deadline_us: u64) -> bool {
        // It is of another clock, and may seem early. Then only the next rebuild succeeds.
        let deadline_us = deadline_us.saturating_add(crate::wheel::TICK_US);
        self.0.get(&hash).is_some_and(|it| {
            it.since_us + rebuild_us(ctx) <= deadline_us
                && it.since_us + ctx.attempt_us() <= ctx.now.mono_us
        })
    }

    /// The copy was read, changed or replaced.
    pub fn was_whole(&mut self, hash: u64) {
        self.0.remove(&hash);
    }

    pub fn forget_old(&mut self, ctx: &StepContext) {
        self.0.retain(|_, it| ctx.now.mono_us < it.failed_us + 2 * rebuild_us(ctx));
    }
}
