//! Which unreadable copies may be replaced.
//!
//! A rebuild brings what the other owners had when it asked them. An error may pass and return, and
//! in between the copy may have acknowledged or shown something newer. So each refusal has a
//! fencing token, which ends with the next use of the copy and with a restart. The rebuild learns
//! it before it asks the others, and replaces the copy only if the token still holds.

use crate::context::StepContext;
use quorate_api::Refused;
use std::collections::BTreeMap;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// While so many copies are watched, no further one is replaced.
const WATCHED_MAX: usize = 1 << 16;

pub(super) struct Damage {
    /// The copies that could not be read lately, by the hashes of their storage keys.
    watched: BTreeMap<u64, Watched>,
    seed: u64,
    last_token: u64,
}

struct Watched {
    token: u64,
    failed_us: u64,
}

impl Damage {
    /// `sequence` is drawn for each incarnation.
    pub fn new(sequence: u64) -> Damage {
        Damage { watched: BTreeMap::new(), seed: sequence, last_token: sequence }
    }

    pub fn hash(&self, storage_key: &[u8]) -> u64 {
        xxh3_64_with_seed(storage_key, self.seed)
    }

    /// The copy could not be read. Returns the refusal.
    pub fn failed(&mut self, ctx: &StepContext, hash: u64, error: String) -> Refused {
        self.last_token = self.last_token.wrapping_add(1);
        let (mut token, failed_us) = (self.last_token, ctx.now.mono_us);
        if self.watched.len() < WATCHED_MAX || self.watched.contains_key(&hash) {
            let watched = self.watched.entry(hash).or_insert(Watched { token, failed_us });
            (watched.failed_us, token) = (failed_us, watched.token);
        }
        Refused::Unreadable { error, token }
    }

    pub fn may_replace(&self, hash: u64, token: u64) -> bool {
        self.watched.get(&hash).is_some_and(|it| it.token == token)
    }

    /// The copy was read, changed or replaced.
    pub fn was_whole(&mut self, hash: u64) {
        self.watched.remove(&hash);
    }

    /// Forgets the copies that no rebuild is under way for.
    pub fn forget_old(&mut self, ctx: &StepContext) {
        let rebuild_us = ctx.attempt_us() + u64::from(ctx.settings.timing.read_timeout_ms) * 1_000;
        self.watched.retain(|_, it| ctx.now.mono_us < it.failed_us + 2 * rebuild_us);
    }
}
