//! Admission control: which requests a coordinator refuses before they cost anything.
//!
//! **Overload.** If replicas get more writes than their disks take, queues grow until every write
//! times out. As in CoDel (Nichols and Jacobson, 2012), a queue stands if no write has been quick
//! for a while. A burst, or a slow range beside healthy ones, does not count. While it stands, only
//! so many bytes may wait as were lately done in a third of the timeout. By Little's law a write
//! then takes that long. Further writes are refused at once.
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
//! * A write to a linearizable key counts with its new value, although its promises store the old
//!   one again. It may take half of the timeout.
//! * Large probes are rare. If they hit slow ranges, large writes to healthy ones are refused, too.

use crate::context::Balance;
use crate::context::StepContext;
use quorate_api::room::{SIZE_CLASSES, change_bytes, has_room, size_class};
use quorate_api::{Failure, Level, Message, Refused, RequestId};
use quorate_config::{Limits, REPLICAS_MAX};
use quorate_strategies::KeyHash;
use quorate_strategies::conflict::Change;
use std::collections::{BTreeMap, HashMap};
use std::hash::BuildHasher;

/// So many bytes may always wait.
const LEAST_BYTES: u64 = 256 << 10;
/// What a write costs beside its value.
const OVERHEAD_BYTES: u64 = 128;
/// Only a write can show that the queue is gone. So one is admitted at least this often, and one
/// above [`PROBE_BYTES`] more seldom: probes alone must not fill the disks.
const PROBE_US: u64 = 100_000;
const PROBE_BYTES: u64 = 8 << 10;

/// What replicas have answered to unfinished requests is bounded, if it is large.
const HELD_BYTES: usize = 256 << 20;
const LARGE_BYTES: usize = 2 << 10;
/// One for each number of replicas, and the three levels of data centres.
const LEVELS: usize = REPLICAS_MAX + 3;
/// The queue of writes to linearizable keys.
const PAXOS: usize = 0;

pub(super) struct Admission {
    /// One for each number of replicas that writes wait for. A slow replica fills only that of ALL.
    queues: [Queue; 1 + LEVELS],
    /// The present second, and its requests by the hash of their key.
    second: u64,
    requests: HashMap<u64, u32, KeyHash>,
    /// The bytes of large records that each request holds, and their sum.
    held: BTreeMap<RequestId, usize>,
    held_bytes: usize,
    most_held_bytes: usize,
    /// The last record has found no room; and when that was last told.
    was_short: bool,
    told_us: u64,
}

#[derive(Default)]
struct Queue {
    /// Its writes take two rounds, so they may take longer.
    is_of_paxos: bool,
    /// Of the writes whose clients wait, by their size class.
    bytes: [u64; SIZE_CLASSES],
    /// The recent throughput: bytes that were done, and for how long writes waited meanwhile.
    done_bytes: u64,
    busy_us: u64,
    /// When the latest write was admitted, and when the latest one has ended.
    admitted_us: u64,
    ended_us: u64,
    /// When a write was last quick, or none waited.
    quick_us: u64,
}

/// When a write was admitted, and its size.
#[derive(Clone, Copy, Default)]
pub(super) struct Admitted {
    pub at_us: u64,
    level: usize,
    bytes: u64,
}

impl Admission {
    pub fn new(seed: u64, limits: &Limits) -> Self {
        let requests = HashMap::with_hasher(KeyHash::seeded(seed));
        let (mut queues, held): ([Queue; 1 + LEVELS], _) = Default::default();
        queues[PAXOS].is_of_paxos = true;
        Admission {
            queues,
            second: 0,
            requests,
            held,
            held_bytes: 0,
            most_held_bytes: limits.queue_bytes(HELD_BYTES),
            was_short: false,
            told_us: 0,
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
    pub fn admit(
        &mut self,
        ctx: &StepContext,
        change: &Change,
        context: Option<&[u8]>,
        (level, needed): (Level, u32),
    ) -> Result<Admitted, Failure> {
        // Writes that wait for a remote data centre must not crowd out local ones.
        let level = match level {
            Level::LocalOne => REPLICAS_MAX + 1,
            Level::LocalQuorum => REPLICAS_MAX + 2,
            Level::EachQuorum => REPLICAS_MAX + 3,
            _ => (needed as usize).min(REPLICAS_MAX),
        };
        let bytes = cost(change, context);
        self.queues[level].allow(ctx, bytes)?;
        Ok(self.enter(ctx, level, bytes))
    }

    /// A write to a linearizable key may be refused when it comes, but it counts only from
    /// [`Self::proposes`] on: while it reads, or waits for its turn, it costs no disk anything.
    pub fn allow_proposal(&mut self, ctx: &StepContext, bytes: usize) -> Result<(), Failure> {
        self.queues[PAXOS].allow(ctx, OVERHEAD_BYTES + bytes as u64)
    }

    /// [`Self::ended`] must follow.
    pub fn proposes(&mut self, ctx: &StepContext, bytes: usize) -> Admitted {
        self.enter(ctx, PAXOS, OVERHEAD_BYTES + bytes as u64)
    }

    fn enter(&mut self, ctx: &StepContext, level: usize, bytes: u64) -> Admitted {
        self.queues[level].bytes[size_class(bytes as usize)] += bytes;
        Admitted { at_us: ctx.now.mono_us, level, bytes }
    }

    /// The client of a write has its reply.
    pub fn ended(&mut self, ctx: &StepContext, write: Admitted, is_done: bool) {
        self.queues[write.level].ended(ctx, write, is_done);
    }

    /// Takes the answer of a replica, if there is room for its record until [`Self::release`].
    /// Otherwise a read is refused, and a new version counts as lost on its way.
    pub fn hold(&mut self, id: RequestId, answer: Message) -> Option<Message> {
        let bytes = answer.data_bytes();
        if bytes >= LARGE_BYTES {
            // Those that hold something may go further, so that they can end.
            let most = self.most_held_bytes / if self.held.contains_key(&id) { 1 } else { 2 };
            if !has_room(self.held_bytes, most, bytes) {
                self.was_short = true;
                let is_read = matches!(answer, Message::Found { .. } | Message::Listed { .. });
                return is_read.then_some(Message::Refused { id, reason: Refused::Overloaded });
            }
        }
        self.keep(id, bytes);
        Some(answer)
    }

    /// Counts a record that a request has, until [`Self::release`].
    pub fn keep(&mut self, id: RequestId, bytes: usize) {
        if bytes >= LARGE_BYTES {
            *self.held.entry(id).or_default() += bytes;
            self.held_bytes += bytes;
        }
    }

    /// Whether there was no room for a record. True at most once in a second.
    pub fn is_newly_short(&mut self, now_us: u64) -> bool {
        let is_due = std::mem::take(&mut self.was_short) && now_us >= self.told_us + 1_000_000;
        self.told_us = if is_due { now_us } else { self.told_us };
        is_due
    }

    /// Whether a request holds a large record while room gets scarce.
    pub fn crowds(&self, id: RequestId) -> bool {
        self.held_bytes > self.most_held_bytes / 4 && self.held.contains_key(&id)
    }

    /// Compares its counts with the writes that wait, and with the requests that exist.
    pub fn balances(
        &self,
        waiting: impl Iterator<Item = Admitted>,
        exists: impl Fn(RequestId) -> bool,
    ) -> [Balance; 2] {
        let admitted: u64 = self.queues.iter().flat_map(|it| it.bytes).sum();
        let held = self.held.iter().filter(|(id, _)| exists(**id)).map(|(_, bytes)| bytes);
        [
            ("admitted bytes", admitted as usize, waiting.map(|it| it.bytes as usize).sum()),
            ("held bytes", self.held_bytes, held.sum()),
        ]
    }

    /// A request has a new id, and keeps its records.
    pub fn renew(&mut self, old: RequestId, new: RequestId) {
        if let Some(bytes) = self.held.remove(&old) {
            self.held.insert(new, bytes);
        }
    }

    pub fn release(&mut self, id: RequestId) {
        self.held_bytes -= self.held.remove(&id).unwrap_or(0);
    }
}

fn cost(change: &Change, context: Option<&[u8]>) -> u64 {
    OVERHEAD_BYTES + change_bytes(change, context) as u64
}

impl Queue {
    fn allow(&mut self, ctx: &StepContext, bytes: u64) -> Result<(), Failure> {
        let now_us = ctx.now.mono_us;
        let (class, all) = (size_class(bytes as usize), self.bytes.iter().sum::<u64>());
        if all == 0 {
            self.quick_us = now_us;
        }
        let stands = now_us > self.quick_us + quick_us(ctx);
        // Small writes are not refused for a queue that larger ones have made.
        let has_part = self.bytes[..=class].iter().sum::<u64>() > LEAST_BYTES / 4;
        let pause_us = (PROBE_US * bytes / PROBE_BYTES).min(ctx.attempt_us()).max(PROBE_US);
        if stands && has_part && all > self.limit_bytes(ctx) && now_us < self.admitted_us + pause_us
        {
            let what = "too many writes wait for slow or silent replicas".to_string();
            return Err(Failure::Overloaded { what });
        }
        self.admitted_us = now_us;
        Ok(())
    }

    fn ended(&mut self, ctx: &StepContext, write: Admitted, is_done: bool) {
        self.bytes[size_class(write.bytes as usize)] -= write.bytes;
        let now_us = ctx.now.mono_us;
        let busy_us = now_us - std::mem::replace(&mut self.ended_us, now_us).max(write.at_us);
        if busy_us > 0 && self.busy_us > self.target_us(ctx) {
            (self.done_bytes, self.busy_us) = (self.done_bytes / 2, self.busy_us / 2);
        }
        self.busy_us += busy_us;
        if is_done {
            self.done_bytes += write.bytes;
            if now_us < write.at_us + quick_us(ctx) {
                self.quick_us = now_us;
            }
        }
    }

    fn limit_bytes(&self, ctx: &StepContext) -> u64 {
        let bearable =
            self.done_bytes.saturating_mul(self.target_us(ctx)).checked_div(self.busy_us);
        bearable.unwrap_or(u64::MAX).max(LEAST_BYTES)
    }

    /// How long a write shall take under overload.
    fn target_us(&self, ctx: &StepContext) -> u64 {
        ctx.attempt_us() / if self.is_of_paxos { 2 } else { 3 }
    }
}

/// A write is quick if it takes less.
fn quick_us(ctx: &StepContext) -> u64 {
    ctx.attempt_us() / 18
}
