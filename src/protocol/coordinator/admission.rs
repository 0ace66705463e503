//! Admission control: which requests a coordinator refuses before they cost anything.
//!
//! **Overload.** If replicas get more writes than their disks take, queues grow until every write
//! times out. As in CoDel (Nichols and Jacobson, 2012), a queue stands if even the quickest write
//! was slow for a while. A burst, or a slow range beside healthy ones, does not count. Each slow
//! write then tells how many bytes were ahead of it, and how long they took. By Little's law that
//! gives the bytes that may wait if a write shall take a third of its timeout. Further writes are
//! refused at once.
//!
//! The coordinator decides, and not each replica. Otherwise replicas would refuse different writes,
//! and spend their disks on writes that reach no quorum.
//!
//! **Rate limit.** A single key may get at most `limits.key_requests_per_s`.
//!
//! # Caveats
//!
//! * If every write takes more than a third of `write_timeout_ms` even without load, only
//!   [`LEAST_BYTES`] may wait. Such a network needs a longer timeout.
//! * Writes to linearizable keys are bounded by `limits.in_flight` alone.

use crate::step_context::StepContext;
use quorate_api::Failure;
use quorate_strategies::KeyHash;
use quorate_strategies::conflict::Change;
use std::collections::HashMap;
use std::hash::BuildHasher;

/// So many bytes may always wait.
const LEAST_BYTES: u64 = 256 << 10;
/// What a write costs beside its value.
const OVERHEAD_BYTES: u64 = 128;
/// A queue stands if all writes were slow for this long.
const STANDS_US: u64 = 100_000;

pub(super) struct Admission {
    /// Of the writes whose clients wait.
    bytes: u64,
    limit_bytes: u64,
    /// When the latest write was admitted.
    admitted_us: u64,
    /// When the first slow write has ended since the last quick one.
    slow_since_us: Option<u64>,
    /// The present second, and its requests by the hash of their key.
    second: u64,
    requests: HashMap<u64, u32, KeyHash>,
}

/// When a write was admitted, and what waited then.
#[derive(Clone, Copy, Default)]
pub(super) struct Admitted {
    pub at_us: u64,
    bytes: u64,
    /// Its own included.
    waiting_bytes: u64,
}

impl Admission {
    pub fn new(seed: u64) -> Self {
        let requests = HashMap::with_hasher(KeyHash::seeded(seed));
        Admission {
            bytes: 0,
            limit_bytes: u64::MAX,
            admitted_us: 0,
            slow_since_us: None,
            second: 0,
            requests,
        }
    }

    /// Counts a request for a key, and refuses it above the rate limit.
    pub fn count(&mut self, ctx: &StepContext, key: &[u8]) -> Result<(), Failure> {
        let (per_s, second) = (ctx.settings.limits.key_requests_per_s, ctx.now.mono_us / 1_000_000);
        if per_s == 0 {
            return Ok(());
        }
        if std::mem::replace(&mut self.second, second) != second {
            self.requests.clear();
        }
        let count = self.requests.entry(self.requests.hasher().hash_one(key)).or_default();
        *count = count.saturating_add(1);
        if *count > per_s { Err(Failure::RateLimited { per_s }) } else { Ok(()) }
    }

    /// Admits a write, unless it would wait for too long. [`Self::ended`] must follow.
    pub fn admit(&mut self, ctx: &StepContext, change: &Change) -> Result<Admitted, Failure> {
        // Only a write can show that the queue is gone, so one is let through now and then.
        if self.bytes > self.limit_bytes && ctx.now.mono_us < self.admitted_us + STANDS_US {
            let what = "the replicas get more writes than they can store".to_string();
            return Err(Failure::Overloaded { what });
        }
        let bytes = match change {
            Change::Put(payload) => OVERHEAD_BYTES + payload.value.len() as u64,
            _ => OVERHEAD_BYTES,
        };
        self.bytes += bytes;
        self.admitted_us = ctx.now.mono_us;
        Ok(Admitted { at_us: ctx.now.mono_us, bytes, waiting_bytes: self.bytes })
    }

    /// The client of a write has its reply.
    pub fn ended(&mut self, ctx: &StepContext, write: Admitted, is_done: bool) {
        self.bytes -= write.bytes;
        let now_us = ctx.now.mono_us;
        let (took_us, target_us) = (now_us - write.at_us, ctx.attempt_us() / 3);
        if took_us < target_us / 2 {
            if is_done {
                (self.slow_since_us, self.limit_bytes) = (None, u64::MAX);
            }
        } else if now_us >= *self.slow_since_us.get_or_insert(now_us) + STANDS_US {
            let bearable = write.waiting_bytes.saturating_mul(target_us) / took_us;
            self.limit_bytes = bearable.max(LEAST_BYTES);
        }
    }
}
