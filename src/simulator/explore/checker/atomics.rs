//! The calls of a linearizable key, with atomic operations, expiry and restores.
//!
//! Every reply must be that of a sequential register, in an order that respects real time. So no
//! increment is lost or doubled, and an expired value never returns. A value expires at its time,
//! give or take the largest clock error so far, so a lease has one holder. A step of a clock ends
//! no earlier value, but may hide it from requests that do not depend on it.
//!
//! A call of unknown outcome takes effect before any acknowledged write that was sent after its
//! failure, or never: that write has a higher ballot.

mod model;
mod search;
#[cfg(test)]
mod tests;

pub use model::State;
pub use search::{Piece, Verdict};

use super::clocks::Skew;
use crate::WALL_START_US;
use crate::explore::excuses::Excuse;
use crate::scenario::{ClientRequest, SentRequest};
use bytes::Bytes;
use model::Span;
use quorate_api::{Failure, Operation, Outcome, Reply};
use quorate_protocol::ClientTag;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Answer, Record};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// Nodes overlook small steps, and compare their clocks only to within a round trip.
const NOISE_MS: u64 = 1_000;

/// The tag of a read of the disks. No request has it.
const DISKS: ClientTag = 0;

#[derive(Clone)]
struct Call {
    sent: SentRequest,
    /// None: the outcome is unknown.
    reply: Option<Reply>,
    /// `u64::MAX`: an order need not contain it.
    ended_us: u64,
    /// What a wall clock may have shown during the call.
    clock: Span,
    /// How much a coordinator may add to its clock, because it has heard a faster one.
    lead_ms: u64,
    /// The value of the version in its context, if that is known.
    seen: Option<Bytes>,
    /// From then on, the tombstone of a later delete than that of its context may be gone.
    forgotten_us: u64,
    /// The checker's sequence at its request, and at its reply or failure.
    during: Range<u64>,
    /// Those that its keyspace may have had.
    default_ttls_ms: BTreeSet<Option<u64>>,
    /// Why its reply proves nothing.
    excuse: Option<Excuse>,
    /// It is a restore that must find a value or a tombstone, unless data was lost.
    is_idle: bool,
    /// Its coordinator has reported a hidden value.
    may_hide: bool,
    /// Values from before the first time end only by the second one. Both are since 1970.
    unstepped_ms: Span,
}

impl Call {
    fn is_required(&self) -> bool {
        self.ended_us < u64::MAX
    }

    fn new(sent: SentRequest, sequence: u64, default_ttl_ms: Option<u64>) -> Call {
        Call {
            sent,
            reply: None,
            ended_us: u64::MAX,
            clock: (0, u64::MAX),
            lead_ms: 0,
            seen: None,
            forgotten_us: u64::MAX,
            during: sequence..u64::MAX,
            default_ttls_ms: [default_ttl_ms].into(),
            excuse: None,
            is_idle: false,
            may_hide: false,
            unstepped_ms: (0, u64::MAX),
        }
    }
}

/// [`Call::unstepped_ms`] for a call that ends now.
fn unstepped_ms(now_us: u64, skew: Skew) -> Span {
    let ms = |us: u64| (WALL_START_US + us) / 1_000;
    skew.stepped_us.map_or((0, u64::MAX), |us| (ms(us), ms(now_us) + NOISE_MS))
}

/// The calls for one key, without those that have neither done nor shown anything.
#[derive(Default)]
pub struct Calls {
    calls: BTreeMap<ClientTag, Call>,
    /// What the owners' disks have held, as reads.
    held: Vec<Call>,
    values: BTreeMap<Bytes, Bytes>,
    /// For each version that may be a tombstone's: the earliest time at which the key had it.
    deletes: BTreeMap<Bytes, u64>,
    /// A tombstone stays at least so long.
    grace_us: u64,
}

impl Calls {
    pub fn new(grace_us: u64) -> Calls {
        Calls { grace_us, ..Calls::default() }
    }

    pub fn sent(&mut self, sent: &SentRequest, sequence: u64, default_ttl_ms: Option<u64>) {
        let seen = sent.context.as_ref().and_then(|it| self.values.get(it).cloned());
        let deleted_us = sent.context.as_ref().and_then(|it| self.deletes.get(it));
        let forgotten_us =
            deleted_us.filter(|_| seen.is_none()).map_or(u64::MAX, |us| us + self.grace_us);
        let call = Call { seen, forgotten_us, ..Call::new(sent.clone(), sequence, default_ttl_ms) };
        self.calls.insert(sent.tag, call);
    }

    /// A majority of the owners hold this record now. Its value may have expired.
    pub fn held(
        &mut self,
        key: &Bytes,
        (at_us, sequence, skew): (u64, u64, Skew),
        record: &Record,
    ) {
        let request = ClientRequest::new(NodeId(0), key.clone(), Operation::Get);
        let values = Vec::from_iter(record.first().and_then(|it| record.show(it, 0)));
        self.held.push(Call {
            reply: Some(Reply::Read(Answer { values, ..Answer::default() })),
            ended_us: at_us,
            clock: (0, (WALL_START_US + at_us + skew.ahead_us) / 1_000),
            during: sequence..sequence,
            unstepped_ms: unstepped_ms(at_us, skew),
            ..Call::new(SentRequest { tag: DISKS, request, context: None, at_us }, sequence, None)
        });
    }

    pub fn restores(&mut self, sent: &SentRequest, sequence: u64, is_late: bool) {
        self.sent(sent, sequence, None);
        self.calls.entry(sent.tag).and_modify(|it| it.is_idle = !is_late);
    }

    pub fn allow_ttl(&mut self, tag: ClientTag, ttl_ms: Option<u64>) {
        self.calls.entry(tag).and_modify(|it| it.default_ttls_ms.extend([ttl_ms]));
    }

    pub fn may_hide(&mut self, tag: ClientTag) {
        self.calls.entry(tag).and_modify(|it| it.may_hide = true);
    }

    pub fn replied(
        &mut self,
        tag: ClientTag,
        (now_us, sequence, skew): (u64, u64, Skew),
        reply: &Reply,
        excuse: Option<Excuse>,
    ) {
        let Some(call) = self.calls.get_mut(&tag) else { return };
        (call.during.end, call.excuse) = (sequence, excuse);
        let earliest_us = (WALL_START_US + call.sent.at_us).saturating_sub(skew.behind_us);
        call.clock = (earliest_us / 1_000, (WALL_START_US + now_us + skew.ahead_us) / 1_000);
        call.lead_ms = (skew.behind_us + skew.ahead_us).div_ceil(1_000);
        call.unstepped_ms = unstepped_ms(now_us, skew);
        match (reply, &call.sent.request.operation) {
            (Reply::Failed(Failure::OtherVersion { context }), _)
            | (Reply::Written { context, .. }, Operation::Delete) => {
                self.deletes.entry(context.clone()).or_insert(call.sent.at_us);
            }
            (Reply::Failed(failure), _) => {
                if failure.outcome() == Outcome::NotDone {
                    self.calls.remove(&tag);
                }
                return;
            }
            // Its reply is the same whether it has had an effect or not.
            (_, Operation::Restore(_)) => return,
            (Reply::Written { context, .. }, Operation::Put { value, .. }) => {
                self.values.insert(context.clone(), value.clone());
            }
            (Reply::Read(answer), Operation::Get) => {
                let shown = answer.values.iter().cloned();
                self.values.extend(shown.map(|it| (it.version.0, it.payload.value)));
            }
            _ => {}
        }
        (call.reply, call.ended_us) = (Some(reply.clone()), now_us);
    }

    /// The calls with a result.
    pub fn answered(&self) -> impl Iterator<Item = (ClientTag, Range<u64>, Option<Excuse>)> {
        let answered = self.calls.values().filter(|it| it.reply.is_some());
        answered.map(|it| (it.sent.tag, it.during.clone(), it.excuse))
    }

    /// What may have taken effect `within` these values of the checker's sequence, after `start`. A
    /// call that reaches over either end need not have done so.
    pub fn piece(&self, within: Range<u64>, start: &State, has_lost_data: bool) -> Piece {
        let is_past = |it: &Call| it.during.end < within.start;
        let past_writes = self.calls.values().filter(|it| is_past(it) && it.has_written());
        let overruled = past_writes.map(|it| it.during.start).max().unwrap_or(0);
        let clip = |it: &Call| {
            let is_trusted =
                it.reply.is_some() && it.during.end < within.end && it.excuse.is_none();
            let is_over = it.during.end < overruled || it.reply.is_some() && is_past(it);
            if is_over || it.during.start >= within.end || it.is_idle && !has_lost_data {
                None
            } else if is_trusted && within.start <= it.during.start {
                Some(it.clone())
            } else {
                let reply = it.reply.clone().filter(|_| is_trusted);
                Some(Call { reply, ended_us: u64::MAX, ..it.clone() }).filter(|_| it.may_write())
            }
        };
        let is_plain = self.calls.values().filter(|it| !it.is_idle).all(|it| {
            let is_special = matches!(
                it.sent.request.operation,
                Operation::Atomic(_)
                    | Operation::Sum(_)
                    | Operation::Restore(_)
                    | Operation::Put { ttl_ms: Some(_), .. }
            );
            !is_special && it.excuse.is_none() && it.default_ttls_ms.iter().all(Option::is_none)
        });
        let calls = self.calls.values().chain(&self.held).filter_map(clip);
        Piece::new(calls.collect(), start.clone(), is_plain)
    }
}
