//! Which unreadable copies may be replaced.
//!
//! A rebuild brings what the other owners had when it asked them. An error may pass and return, and
//! in between the copy may have acknowledged or shown something newer. So it is replaced only if it
//! has not been read for as long as a rebuild lasts.

use crate::step_context::StepContext;
use std::collections::BTreeMap;
use xxhash_rust::xxh3::xxh3_64;

/// While so many copies are watched, no further one is replaced.
const WATCHED_MAX: usize = 1 << 16;

/// The copies that could not be read lately, by the hashes of their storage keys.
#[derive(Default)]
pub(super) struct Damage(BTreeMap<u64, Watched>);

struct Watched {
    failed_us: u64,
    /// From when on it may be replaced.
    free_us: u64,
}

/// From the error that starts a rebuild to its deadline, at most.
fn rebuild_us(ctx: &StepContext) -> u64 {
    ctx.attempt_us() + u64::from(ctx.settings.timing.read_timeout_ms) * 1_000
}

impl Damage {
    pub fn hash(storage_key: &[u8]) -> u64 {
        xxh3_64(storage_key)
    }

    /// Returns whether the copy may be replaced now.
    pub fn failed(&mut self, ctx: &StepContext, hash: u64) -> bool {
        let failed_us = ctx.now.mono_us;
        if self.0.len() >= WATCHED_MAX && !self.0.contains_key(&hash) {
            return false;
        }
        // Writes that are in progress may count on it.
        let free_us = failed_us + ctx.attempt_us();
        let watched = self.0.entry(hash).or_insert(Watched { failed_us, free_us });
        watched.failed_us = failed_us;
        watched.free_us <= failed_us
    }

    /// The copy was read, or replaced.
    pub fn was_whole(&mut self, ctx: &StepContext, hash: u64) {
        if let Some(watched) = self.0.get_mut(&hash) {
            watched.free_us = ctx.now.mono_us + rebuild_us(ctx);
        }
    }

    pub fn forget_old(&mut self, ctx: &StepContext) {
        self.0.retain(|_, it| ctx.now.mono_us < it.failed_us + 2 * rebuild_us(ctx));
    }
}
