//! Searches for a linearization of a key with atomic operations or expiry.
//!
//! Every reply must be that of a sequential register, in an order that respects real time. So no
//! increment is lost or doubled, and an expired value never returns. A value expires at its time,
//! give or take the largest clock error so far, so a lease has one holder.

mod model;
#[cfg(test)]
mod tests;

use crate::WALL_START_US;
use crate::scenario::SentRequest;
use crate::world::World;
use bytes::Bytes;
use model::{Span, State};
use quorate_api::{Failure, Operation, Outcome, Reply};
use quorate_protocol::ClientTag;
use std::collections::{BTreeMap, BinaryHeap};

/// The most states that one search generates.
const BUDGET: usize = 100_000;

/// The searches expect that few calls of unknown outcome were done, that most were, or hardly any.
const COSTS: [i64; 3] = [2, -1, 32];

/// How far any wall clock has been behind and ahead.
#[derive(Clone, Copy, Default)]
pub struct Skew {
    behind_us: u64,
    ahead_us: u64,
}

impl Skew {
    pub fn note(&mut self, world: &World) {
        let true_us = WALL_START_US + world.now_us();
        for now in world.ids().filter_map(|id| world.now_of(id)) {
            self.behind_us = self.behind_us.max(true_us.saturating_sub(now.wall_us));
            self.ahead_us = self.ahead_us.max(now.wall_us.saturating_sub(true_us));
        }
    }
}

struct Call {
    sent: SentRequest,
    /// None: the outcome is unknown.
    reply: Option<Reply>,
    ended_us: u64,
    /// What a wall clock may have shown during the call.
    clock: Span,
    /// How much a coordinator may add to its clock, because it has heard a faster one.
    lead_ms: u64,
    /// The value of the version in its context, if that is known.
    seen: Option<Bytes>,
    /// From then on, the tombstone of a later delete than that of its context may be gone.
    forgotten_us: u64,
}

#[derive(Debug, PartialEq)]
pub enum Verdict {
    Linearizable,
    Undecided,
    Violated(String),
}

/// The places that a search has reached.
#[derive(Default)]
struct Visited {
    /// By the state and the answered calls that were placed: the sets of the other placed calls.
    unanswered: BTreeMap<(State, Vec<bool>), Vec<Vec<usize>>>,
    count: usize,
}

impl Visited {
    /// Returns whether it is new. A call of unknown outcome need never be placed, so a place that
    /// has used more of them than an equal one leads to nothing new.
    fn insert(&mut self, calls: &[&Call], state: &State, placed: &[bool]) -> bool {
        let used = (0..calls.len()).filter(|it| placed[*it] && calls[*it].reply.is_none());
        let (used, mut answered) = (Vec::from_iter(used), placed.to_vec());
        used.iter().for_each(|it| answered[*it] = false);
        let known = self.unanswered.entry((state.clone(), answered)).or_default();
        if known.iter().any(|earlier| earlier.iter().all(|it| placed[*it])) {
            return false;
        }
        known.push(used);
        self.count += 1;
        true
    }
}

/// The calls for one key, without those that have neither done nor shown anything.
#[derive(Default)]
pub struct Calls {
    calls: BTreeMap<ClientTag, Call>,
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

    pub fn sent(&mut self, sent: &SentRequest) {
        let seen = sent.context.as_ref().and_then(|it| self.values.get(it).cloned());
        let (ended_us, clock) = (u64::MAX, (0, u64::MAX));
        let deleted_us = sent.context.as_ref().and_then(|it| self.deletes.get(it));
        let forgotten_us =
            deleted_us.filter(|_| seen.is_none()).map_or(u64::MAX, |us| us + self.grace_us);
        let sent = sent.clone();
        let call = Call { sent, reply: None, ended_us, clock, lead_ms: 0, seen, forgotten_us };
        self.calls.insert(call.sent.tag, call);
    }

    pub fn replied(&mut self, tag: ClientTag, now_us: u64, skew: Skew, reply: &Reply) {
        let Some(call) = self.calls.get_mut(&tag) else { return };
        let earliest_us = (WALL_START_US + call.sent.at_us).saturating_sub(skew.behind_us);
        call.clock = (earliest_us / 1_000, (WALL_START_US + now_us + skew.ahead_us) / 1_000);
        call.lead_ms = (skew.behind_us + skew.ahead_us).div_ceil(1_000);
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

    /// Whether a register without expiry and atomic operations describes them.
    pub fn are_plain(&self) -> bool {
        let mut all = self.calls.values().map(|it| &it.sent.request.operation);
        !all.any(|it| matches!(it, Operation::Atomic(_) | Operation::Put { ttl_ms: Some(_), .. }))
    }

    /// Each search is exhaustive, but for its budget. So the first that ends decides.
    pub fn judge(&self, default_ttl_ms: Option<u64>) -> Verdict {
        let mut verdicts = COSTS.into_iter().map(|cost| self.search(default_ttl_ms, cost));
        verdicts.find(|it| *it != Verdict::Undecided).unwrap_or(Verdict::Undecided)
    }

    /// A best-first search. A call of unknown outcome counts against `cost` answered ones.
    fn search(&self, default_ttl_ms: Option<u64>, cost: i64) -> Verdict {
        let calls = Vec::from_iter(self.calls.values());
        let mut heap = BinaryHeap::from([(0i64, vec![false; calls.len()], State::default())]);
        let (mut visited, mut furthest) = (Visited::default(), None::<(&Call, State)>);
        while let Some((score, placed, state)) = heap.pop() {
            let open = || calls.iter().copied().enumerate().filter(|it| !placed[it.0]);
            let answered = open().map(|it| it.1).filter(|it| it.reply.is_some());
            let Some(due) = answered.min_by_key(|it| it.ended_us) else {
                return Verdict::Linearizable;
            };
            if visited.count > BUDGET {
                return Verdict::Undecided;
            } else if furthest.as_ref().is_none_or(|it| it.0.ended_us < due.ended_us) {
                furthest = Some((due, state.clone()));
            }
            let mut steps = Vec::new();
            for (index, call) in open().filter(|it| it.1.sent.at_us <= due.ended_us) {
                let mut next = call.successors(&state, default_ttl_ms);
                if call.only_observes() && next.contains(&state) {
                    // Placing it now rules nothing out.
                    steps = vec![(index, state.clone())];
                    break;
                }
                next.retain(|it| call.reply.is_some() || *it != state);
                steps.extend(next.into_iter().map(|it| (index, it)));
            }
            for (index, state) in steps {
                let mut placed = placed.clone();
                placed[index] = true;
                if visited.insert(&calls, &state, &placed) {
                    let gain = if calls[index].reply.is_some() { 1 } else { -cost };
                    heap.push((score + gain, placed, state));
                }
            }
        }
        Verdict::Violated(furthest.map_or_else(String::new, |(call, state)| {
            let Call { sent: SentRequest { tag, request, at_us, .. }, ended_us, reply, .. } = call;
            format!(
                "no order explains #{tag} `{request}` from {at_us} to {ended_us} us, with the \
                 reply {reply:?}; one state before it is {state:?}"
            )
        }))
    }
}
