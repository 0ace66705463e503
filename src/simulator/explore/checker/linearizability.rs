//! Checks the histories of linearizable keys at the end of a scenario, piece by piece.
//!
//! A piece ends at a gap, or where the search for an order exceeds its budget. The next one begins
//! at a checkpoint: a moment at which the owners' disks leave no doubt about the key's value.
//! Each checkpoint also counts as a read. That leaves the search few ways from one to the next.

use super::atomics::{Calls, Piece, State, Verdict};
use super::clocks::Skew;
use super::cuts::{Cuts, Gap};
use super::invariant::{Invariant, Violation};
use super::plain::PlainHistory;
use super::records::accepted;
use crate::explore::coverage::Tally;
use crate::explore::excuses::{Check, Excuse};
use crate::scenario::{SentRequest, Stored};
use crate::world::World;
use bytes::Bytes;
use quorate_api::Reply;
use quorate_protocol::ClientTag;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;
use std::collections::{BTreeMap, BTreeSet};

/// The operations of each linearizable key.
pub struct Histories {
    keys: BTreeMap<Bytes, KeyHistory>,
    /// Of keyspaces that have been replaced.
    closed: Vec<(Bytes, KeyHistory)>,
    grace_us: u64,
}

struct KeyHistory {
    calls: Calls,
    /// The same for the faster checker of registers without expiry and atomic operations.
    plain: PlainHistory,
    /// The first is the key's beginning, without a value.
    checkpoints: Vec<Checkpoint>,
}

struct Checkpoint {
    sequence: u64,
    at_us: u64,
    state: State,
}

/// The value that every later round finds: a majority of the owners hold it, and none a later one.
fn decided(world: &World, key: &[u8]) -> Option<Record> {
    let read = |id: &NodeId| match Stored::read(world, *id, key).ok()? {
        Stored::Nothing => Some((*id, Record::default())),
        Stored::Record { record, .. } => Some((*id, record)),
        Stored::Damaged(_) => None,
    };
    let all: Vec<(NodeId, Record)> = world.owners(key).iter().map(read).collect::<Option<_>>()?;
    let latest = all.iter().map(|it| &it.1).max_by_key(|it| accepted(it))?;
    let votes = |id: NodeId| {
        world.is_in_latest_epoch(id)
            && world.node(id).is_some_and(|it| !it.is_purging() && !it.lacks(key))
            && world.loss().is_none_or(|it| !it.affects(world.owners(key)))
    };
    // A stripped value has expired at the time 1. It is gone once all owners have that record.
    let is_stripped = |it: &Record| accepted(it) == accepted(latest) && it.ends_at_ms() == Some(1);
    if all.iter().any(|it| is_stripped(&it.1)) {
        return all.iter().all(|(id, it)| it == latest && votes(*id)).then(Record::default);
    }
    let holds = |(id, record): &&(NodeId, Record)| {
        // A record of the key's former keyspace may have no ballot either.
        (accepted(record), State::of(record)) == (accepted(latest), State::of(latest)) && votes(*id)
    };
    (all.iter().filter(holds).count() > all.len() / 2).then(|| latest.clone())
}

impl KeyHistory {
    /// Returns the calls that were judged, or a violation with its witness.
    fn judge(
        &self,
        gaps: &[Gap],
        marks: &mut BTreeSet<&'static str>,
    ) -> Result<BTreeSet<ClientTag>, (String, Option<ClientTag>)> {
        let (mut judged, mut unexplained, mut next) = (BTreeSet::new(), BTreeSet::new(), 0);
        while let Some(Checkpoint { sequence, state, .. }) = self.checkpoints.get(next) {
            let later = &self.checkpoints[next + 1..];
            let gap = gaps.iter().find(|it| it.to > *sequence);
            let until = gap.map_or(u64::MAX, |it| it.from);
            let is_after_gap = gaps.iter().any(|it| it.to <= *sequence);
            let piece = self.calls.piece(*sequence..until, state, is_after_gap);
            let stuck_us = match self.search(&piece, (next == 0).then_some(until), marks) {
                Verdict::Linearizable => None,
                Verdict::Undecided { from_us } => Some(from_us),
                Verdict::Violated(why, witness) if next == 0 => return Err((why, witness)),
                Verdict::Violated(why, witness) => {
                    let at_us = self.checkpoints[next].at_us;
                    return Err((
                        format!("{why}; at {at_us} us its owners held {state:?}"),
                        witness,
                    ));
                }
            };
            judged.extend(piece.answered(0..stuck_us.unwrap_or(u64::MAX)));
            // The next checkpoint may agree with this call, but nothing explains that one.
            unexplained
                .extend(stuck_us.and_then(|us| piece.answered(us..u64::MAX).first().copied()));
            let within = &later[..later.partition_point(|it| it.sequence < until)];
            // A search from just before the difficult place has far fewer states.
            next += 1 + match stuck_us {
                Some(us) => within.partition_point(|it| it.at_us < us).saturating_sub(1),
                None => within.len(),
            };
        }
        Ok(&judged - &unexplained)
    }

    /// `plain_until`: the end of the piece, if it is the first.
    fn search(
        &self,
        piece: &Piece,
        plain_until: Option<u64>,
        marks: &mut BTreeSet<&'static str>,
    ) -> Verdict {
        let plain = plain_until.filter(|_| piece.is_plain()).and_then(|it| self.plain.judge(it));
        plain.unwrap_or_else(|| {
            let verdict = piece.judge();
            marks.extend(match verdict {
                _ if piece.is_plain() => None,
                Verdict::Linearizable => Some("atomic operations or expiry were verified"),
                Verdict::Undecided { .. } => Some("atomic operations had too many orders to check"),
                Verdict::Violated(..) => None,
            });
            verdict
        })
    }
}

impl Histories {
    /// `grace_ms` is that of tombstones.
    pub fn new(grace_ms: u32) -> Histories {
        let grace_us = u64::from(grace_ms) * 1_000;
        Histories { keys: BTreeMap::new(), closed: Vec::new(), grace_us }
    }

    pub fn keys(&self) -> impl Iterator<Item = &Bytes> {
        self.keys.keys()
    }

    /// Whether proposals for a key with this prefix may have competed since then.
    pub fn were_busy(&self, prefix: &[u8], since_us: u64) -> bool {
        let mut under = self.keys.iter().filter(|(key, _)| key.starts_with(prefix));
        under.any(|(_, history)| history.plain.was_busy(since_us))
    }

    /// Ends the histories of these keys. They are judged like the others.
    pub fn close(&mut self, is_gone: impl Fn(&[u8]) -> bool) {
        self.closed.extend(self.keys.extract_if(.., |key, _| is_gone(key)));
    }

    /// Begins the history of a key, unless it has one.
    pub fn open(&mut self, key: &Bytes, sequence: u64) {
        self.history(key, sequence);
    }

    fn history(&mut self, key: &Bytes, sequence: u64) -> &mut KeyHistory {
        self.keys.entry(key.clone()).or_insert_with(|| KeyHistory {
            calls: Calls::new(self.grace_us),
            plain: PlainHistory::default(),
            checkpoints: vec![Checkpoint { sequence, at_us: 0, state: State::default() }],
        })
    }

    /// Takes a checkpoint of each of these keys that allows it. No data may be moving.
    pub fn note_disks(
        &mut self,
        world: &World,
        (sequence, skew): (u64, Skew),
        is_meant: impl Fn(&[u8]) -> bool,
    ) {
        for (key, history) in self.keys.iter_mut().filter(|it| is_meant(it.0)) {
            let Some(record) = decided(world, key) else { continue };
            let (at_us, state) = (world.now_us(), State::of(&record));
            if history.checkpoints.last().is_none_or(|it| it.state != state) {
                history.calls.held(key, (at_us, sequence, skew), &record);
            }
            history.checkpoints.push(Checkpoint { sequence, at_us, state });
        }
    }

    /// `sent` must not have the defaults of its keyspace yet.
    pub fn sent(&mut self, sent: &SentRequest, sequence: u64, default_ttl_ms: Option<u64>) {
        let history = self.history(&sent.request.key, sequence);
        // A scan is recorded at its end, and an open request again in a new keyspace.
        history.checkpoints[0].sequence = history.checkpoints[0].sequence.min(sequence);
        history.calls.sent(sent, sequence, default_ttl_ms);
        history.plain.sent(sent, sequence);
    }

    /// `is_late`: the key's tombstone may be gone.
    pub fn restores(&mut self, sent: &SentRequest, sequence: u64, is_late: bool) {
        self.history(&sent.request.key, sequence).calls.restores(sent, sequence, is_late);
    }

    /// The request may get this default instead.
    pub fn allow_ttl(&mut self, sent: &SentRequest, ttl_ms: Option<u64>) {
        if let Some(history) = self.keys.get_mut(&sent.request.key) {
            history.calls.allow_ttl(sent.tag, ttl_ms);
        }
    }

    /// The request may have missed a value that has expired only by a step of a clock.
    pub fn may_hide(&mut self, sent: &SentRequest) {
        if let Some(history) = self.keys.get_mut(&sent.request.key) {
            history.calls.may_hide(sent.tag);
        }
    }

    /// With an `excuse`, the request may have taken effect or not, whatever its result says.
    pub fn replied(
        &mut self,
        sent: &SentRequest,
        (now_us, sequence, skew): (u64, u64, Skew),
        reply: &Reply,
        excuse: Option<Excuse>,
    ) {
        let Some(history) = self.keys.get_mut(&sent.request.key) else { return };
        history.calls.replied(sent.tag, (now_us, sequence, skew), reply, excuse);
        history.plain.replied(sent.tag, (now_us, sequence), reply);
    }

    pub fn judge(
        &self,
        cuts: &Cuts,
        marks: &mut BTreeSet<&'static str>,
        tally: &mut Tally,
        witness: &mut Option<ClientTag>,
    ) -> Result<(), Violation> {
        for (key, history) in self.closed.iter().map(|it| (&it.0, &it.1)).chain(&self.keys) {
            let gaps = cuts.of(key);
            let judged = history.judge(gaps, marks).map_err(|(why, request)| {
                *witness = request;
                Violation::new(
                    Invariant::Linearizability,
                    format!("`{}`: {why}", key.escape_ascii()),
                )
            })?;
            for (tag, during, excuse) in history.calls.answered() {
                // A gap lasts until the next checkpoint.
                let start = history.checkpoints.iter().rfind(|it| it.sequence <= during.start);
                let since = start.map_or(0, |it| it.sequence);
                let gap = gaps.iter().rfind(|it| it.from <= during.end && it.to > since);
                let why = excuse.or(gap.map(|it| it.why)).unwrap_or(Excuse::TooManyOrders);
                tally.is_due(Check::Linearizable, (!judged.contains(&tag)).then_some(why));
            }
        }
        Ok(())
    }
}
