//! One page of a client's scan.
//!
//! ```text
//!   list some ranges ─► equal copies are the result; other keys are gathered and repaired
//!         ▲                                   │
//!         └──── the page has room and work left ┴─► reply with the position as the cursor
//! ```
//!
//! # Invariants
//!
//! * The position only grows, and passes a key only after a quorum of one epoch has answered for
//!   it. So each key is read exactly once, with the guarantees of a get at that level.
//! * A page that has made progress never fails. It ends early, and the next one meets the error.
//! * Only owners are asked, also if the cluster has sloppy quorums.
//! * A [`partial`] scan has the same guarantees outside the gaps that it reports.

mod bounds;
mod partial;
mod probe;
mod round;

use super::gather::Gathered;
use super::wheel::TICK_US;
use super::{ClientRequest, FollowUp, conclude, describe};
use crate::cluster::{cursor, storage};
use crate::context::StepContext;
use crate::records::acceptor;
use crate::records::key_protocol::KeyProtocol;
use bytes::Bytes;
use probe::Probe;
use quorate_api::scan::{self, Detail, Entry, LIMIT_MAX, ListRequest, PAGE_BYTES, Page};
use quorate_api::{Failure, Level, Message, Refused, Reply, RequestId};
use quorate_strategies::conflict::{Answer, Record};
use quorate_strategies::{NodeId, Token};
use round::{Candidate, Listing, Round, State};

/// The work of a page: its rounds, and the records that a replica reads in those that were cut.
const PAGE_ROUNDS: u32 = 32;
const PAGE_RECORDS: u32 = 32_768;
/// The work of a round. Other requests wait while its listings are compared.
const ROUND_RECORDS: u32 = 4_096;
const ROUND_RANGES: usize = 1_024;
/// A listing reserves this much memory on its replica for each record.
const BYTES_PER_RECORD: usize = 4 << 10;
/// Disputed keys that are read at the same time.
const GATHERS: usize = 128;

pub(super) struct Scan {
    pub client: ClientRequest,
    query: scan::Scan,
    level: Level,
    deadline_us: u64,
    /// All keys up to this storage key are handled.
    position: Bytes,
    start: Bytes,
    /// The scan ends before this storage key.
    until: Bytes,
    /// Without its cursor.
    page: Page,
    /// Of the keys and records behind its entries.
    pub bytes: usize,
    effort: Effort,
    phase: Phase,
    /// Set while the rounds look for the end of damage.
    probe: Option<Probe>,
    /// When the present round began.
    asked_us: u64,
    /// When to ask more owners, or to end a pause.
    wake_us: u64,
    /// The next pause after a refusal because of another epoch.
    pause_us: u64,
    pub follow_up: Option<FollowUp>,
}

/// Rounds begin small, and grow while they leave the page unfilled.
struct Effort {
    rounds: u32,
    records: u32,
    /// The ranges of the next round.
    width: usize,
    /// The records that it reads for each missing entry.
    factor: u32,
}

enum Phase {
    /// Before a round.
    Paused,
    Listing {
        round: Round,
        has_hedged: bool,
    },
    Gathering {
        listing: Listing,
        open: usize,
        failure: Option<Failure>,
    },
    Replied,
}

impl Scan {
    pub fn new(
        ctx: &StepContext,
        client: ClientRequest,
        query: scan::Scan,
    ) -> Result<Scan, Failure> {
        let level = client.level.unwrap_or(ctx.settings.read_level());
        if level == Level::Own {
            let why = "a scan has no level own; allowed: one, quorum, all or a number";
            return Err(Failure::Invalid(why.to_string()));
        }
        if !(1..=LIMIT_MAX).contains(&query.limit) {
            let why = format!("the limit is {}; allowed: 1 to {LIMIT_MAX}", query.limit);
            return Err(Failure::Invalid(why));
        }
        if !query.end.is_empty() && query.start > query.end {
            let why = "the start key is after the end key; allowed: a start up to the end";
            return Err(Failure::Invalid(why.to_string()));
        }
        let (start, until) = bounds::of(ctx.routing, &query, &client.key)?;
        let timeout_ms = client.timeout_ms.unwrap_or(ctx.settings.timing.read_timeout_ms);
        Ok(Scan {
            client,
            query,
            level,
            deadline_us: ctx.now.mono_us + u64::from(timeout_ms) * 1_000,
            position: start.clone(),
            start,
            until,
            page: Page::default(),
            bytes: 0,
            effort: Effort { rounds: 0, records: 0, width: 1, factor: 1 },
            phase: Phase::Paused,
            probe: None,
            asked_us: 0,
            wake_us: 0,
            pause_us: TICK_US,
            follow_up: None,
        })
    }

    pub fn is_waiting(&self) -> bool {
        !matches!(self.phase, Phase::Replied)
    }

    pub fn prefix(&self) -> &[u8] {
        &self.query.prefix
    }

    pub fn copies_records(&self) -> bool {
        self.query.detail == Detail::Records
    }

    fn missing(&self) -> u32 {
        if self.bytes < PAGE_BYTES { self.query.limit - self.page.entries.len() as u32 } else { 0 }
    }

    fn records_to_read(&self) -> u32 {
        // The spare ones save a round if there are a few tombstones.
        (self.missing() + 4).saturating_mul(self.effort.factor).min(ROUND_RECORDS)
    }

    /// Begins a round. Returns when `sweep` must be called.
    pub fn begin(&mut self, ctx: &mut StepContext, id: RequestId) -> u64 {
        if self.position >= self.until {
            self.reply(ctx, None);
            return self.deadline_us;
        }
        let (after, limit) = match self.probe.as_ref().and_then(Probe::next_token) {
            Some(token) => (storage::record_key(Token(token), b""), 1),
            None => (self.position.clone(), self.records_to_read()),
        };
        let room = (PAGE_BYTES - self.bytes).max(PAGE_BYTES / 16);
        let request = ListRequest {
            id,
            epoch: ctx.routing.epoch(),
            after,
            until: self.until.clone(),
            prefix: self.query.prefix.clone(),
            limit,
            bytes: room.min(limit as usize * BYTES_PER_RECORD) as u32,
        };
        self.asked_us = ctx.now.mono_us;
        self.wake_us = self.asked_us + ctx.hedge_us();
        let round = Round::new(ctx, request, &self.query, self.level, self.effort.width);
        match round.and_then(|mut round| round.ask(ctx, false).map(|()| round)) {
            Ok(round) => self.phase = Phase::Listing { round, has_hedged: false },
            Err(failure) => self.reply(ctx, Some(failure)),
        }
        // A partial scan may have found nobody to ask.
        self.compare_if_complete(ctx);
        self.wake_us.min(self.deadline_us)
    }

    pub fn answer(&mut self, ctx: &mut StepContext, from: NodeId, message: Message) {
        let Phase::Listing { round, .. } = &mut self.phase else { return };
        match message {
            Message::Listed { records, next, .. } => round.listed(from, records, next),
            Message::Refused { reason, .. } => {
                if round.refused(from, &reason) && round.ask(ctx, false).is_err() {
                    return self.wait_or_fail(ctx, from, &reason);
                }
            }
            _ => return,
        }
        self.compare_if_complete(ctx);
    }

    fn wait_or_fail(&mut self, ctx: &mut StepContext, from: NodeId, reason: &Refused) {
        let ((acks, needed), what) = (self.progress(), describe(from, reason));
        let failure = match reason {
            Refused::OtherEpoch { .. } => {
                (self.phase, self.wake_us) = (Phase::Paused, ctx.now.mono_us + self.pause_us);
                self.pause_us *= 2;
                self.follow_up = Some(FollowUp::LookAt(self.wake_us));
                return;
            }
            Refused::Overloaded => Failure::Overloaded { what },
            _ => Failure::Refused { acks, needed, reason: what, maybe_done: false },
        };
        self.reply(ctx, Some(failure));
    }

    fn progress(&self) -> (u32, u32) {
        let Phase::Listing { round, .. } = &self.phase else { return (0, 0) };
        round.shortfall().unwrap_or_default()
    }

    /// An owner may have lost its disk since an older answer: see `read::moments`.
    fn is_round_fresh(&self, ctx: &StepContext) -> bool {
        ctx.now.mono_us <= self.asked_us + ctx.attempt_us()
    }

    /// Asks the other owners too, if their listings may spare it the writes of tombstones. It waits
    /// for them only until the hedge.
    fn confirm_expiries(&mut self, ctx: &mut StepContext) {
        if let Phase::Listing { round, has_hedged: false } = &mut self.phase
            && !round.awaits_all
            && round.shortfall().is_none()
            && round.has_stripped_value(ctx)
        {
            round.awaits_all = round.ask(ctx, true).is_ok();
        }
    }

    fn compare_if_complete(&mut self, ctx: &mut StepContext) {
        self.confirm_expiries(ctx);
        match std::mem::replace(&mut self.phase, Phase::Paused) {
            Phase::Listing { round, .. } if round.shortfall().is_none() => {
                if self.pass_damage(ctx, &round) {
                    return;
                }
                let listing = round.compare(ctx, self.is_round_fresh(ctx));
                self.effort.rounds += 1;
                if listing.is_cut {
                    self.effort.records += self.records_to_read();
                } else if self.is_sparse(ctx, &listing) {
                    self.effort.width = (8 * self.effort.width).min(ROUND_RANGES);
                }
                // Reading more helps only if the filter or tombstones have emptied the listings.
                let (before, read) = (self.page.entries.len(), self.records_to_read() as usize);
                let is_cut = listing.is_cut;
                self.advance(ctx, listing, None);
                if is_cut && self.page.entries.len() < before + read / 2 {
                    self.effort.factor = self.effort.factor.saturating_mul(4);
                }
            }
            phase => self.phase = phase,
        }
    }

    /// Whether the next round needs more ranges. In key order, the owners of later ones would read
    /// what the page has no room for, and the first round covers only a part of one.
    fn is_sparse(&self, ctx: &StepContext, listing: &Listing) -> bool {
        let is_short = 2 * listing.candidates.len() < self.missing() as usize;
        !ctx.routing.partitioner().is_ordered() || self.effort.rounds > 1 && is_short
    }

    /// The read of a disputed key has ended.
    pub fn gathered(&mut self, ctx: &mut StepContext, index: usize, result: Gathered) {
        let Phase::Gathering { listing, open, failure } = &mut self.phase else { return };
        match result {
            Ok(record) => listing.candidates[index].state = State::Known(record),
            Err(error @ (Failure::Refused { .. } | Failure::TooFewReplicas { .. }))
                if self.query.partial =>
            {
                listing.settle(index..index + 1, &error);
            }
            Err(error) => *failure = failure.take().or(Some(error)),
        }
        *open -= 1;
        if *open == 0 {
            self.stop_waiting(ctx, None);
        }
    }

    /// Goes on with the keys that are known.
    fn stop_waiting(&mut self, ctx: &mut StepContext, timeout: Option<Failure>) {
        let mut phase = std::mem::replace(&mut self.phase, Phase::Paused);
        let failure = match &mut phase {
            Phase::Gathering { failure, .. } => failure.take().or(timeout),
            _ => timeout,
        };
        let is_stuck = self.query.partial && self.position == self.start;
        let listing = match (phase, &failure) {
            (phase, Some(timeout @ Failure::TimedOut { .. })) if is_stuck => {
                self.settle_for_less(ctx, phase, timeout)
            }
            (Phase::Gathering { listing, .. }, _) => Some(listing),
            _ => None,
        };
        match listing {
            Some(listing) => self.advance(ctx, listing, failure),
            None => self.reply(ctx, failure),
        }
    }

    /// Adds keys to the page up to the first disputed one.
    fn take_known(&mut self, ctx: &StepContext, listing: &mut Listing) -> Result<(), Failure> {
        while self.missing() > 0
            && let Some(candidate) = listing.candidates.pop_front_if(|it| !it.is_disputed())
        {
            let Candidate { place, state } = candidate;
            match state {
                State::Known(Some(record)) => self.add(ctx, &place, record, true)?,
                State::Unconfirmed(Some(record)) => self.add(ctx, &place, record, false)?,
                _ => {}
            }
            self.position = place;
        }
        if listing.candidates.is_empty() {
            self.position = listing.end.clone();
        }
        Ok(())
    }

    /// Takes what a listing has decided, and decides what comes next.
    fn advance(&mut self, ctx: &mut StepContext, mut listing: Listing, failure: Option<Failure>) {
        let from = self.position.clone();
        if self.query.is_bounded() {
            listing.candidates.retain(|it| self.query.covers(&storage::client_key(&it.place)));
        }
        let failure = self.take_known(ctx, &mut listing).err().or(failure);
        self.pass_gaps(&mut listing, &from);
        let is_spent = self.effort.rounds >= PAGE_ROUNDS || self.effort.records >= PAGE_RECORDS;
        if self.missing() == 0 || failure.is_some() {
            self.reply(ctx, failure);
        } else if !listing.candidates.is_empty() {
            self.gather(ctx, listing);
        } else if is_spent || self.position >= self.until {
            self.reply(ctx, None);
        } else {
            self.follow_up = Some(FollowUp::AttemptAgain);
        }
    }

    /// Asks for reads of the next disputed keys. The first candidate is one.
    fn gather(&mut self, ctx: &StepContext, listing: Listing) {
        let left_ms = self.deadline_us.saturating_sub(ctx.now.mono_us).div_ceil(1_000) as u32;
        let read = |candidate: &Candidate| ClientRequest {
            level: Some(self.level),
            timeout_ms: Some(left_ms),
            ..ClientRequest::internal(storage::client_key(&candidate.place))
        };
        let wanted = listing.candidates.iter().enumerate().take(self.missing() as usize);
        let disputed = wanted.filter(|(_, it)| it.is_disputed());
        let most = GATHERS.min(ctx.settings.limits.in_flight.div_ceil(4));
        let reads: Vec<_> = disputed.take(most).map(|(index, it)| (index, read(it))).collect();
        self.phase = Phase::Gathering { listing, open: reads.len(), failure: None };
        self.follow_up = Some(FollowUp::Gather(reads));
    }

    fn add(
        &mut self,
        ctx: &StepContext,
        place: &Bytes,
        record: Record,
        is_confirmed: bool,
    ) -> Result<(), Failure> {
        let (key, bytes) = (storage::client_key(place), place.len() + record.bytes().len());
        let protocol = ctx.protocol_of(&key);
        // No majority has replaced such a value by a tombstone.
        let is_past_lease = !is_confirmed
            && matches!(protocol, KeyProtocol::Paxos { .. })
            && ctx.is_past(acceptor::expires_at_ms(&record));
        let entry = match self.query.detail {
            Detail::Records => protocol.backed_up(record).map(|it| Entry::of_record(key, it)),
            _ if is_past_lease => None,
            detail => match ctx.show(protocol, &record)? {
                answer if answer.values.is_empty() => None,
                _ if detail == Detail::Keys => Some(Entry::new(key, Answer::default())),
                answer => Some(Entry::new(key, answer)),
            },
        };
        if let Some(entry) = entry {
            self.page.entries.push(entry);
            self.page.unconfirmed += u32::from(!is_confirmed);
            self.bytes += bytes;
        }
        Ok(())
    }

    fn reply(&mut self, ctx: &mut StepContext, failure: Option<Failure>) {
        self.phase = Phase::Replied;
        let mut page = std::mem::take(&mut self.page);
        page.cursor = cursor::encode(&self.position).filter(|_| self.position < self.until);
        let reply = match failure {
            Some(failure) if self.position == self.start => Reply::Failed(failure),
            _ => Reply::Read(page.pack()),
        };
        conclude(ctx, self.client.tag, self.client.kind, reply);
    }

    pub fn disconnected(&mut self, ctx: &mut StepContext, lost: NodeId) {
        let Phase::Listing { round, .. } = &self.phase else { return };
        if round.silent().any(|node| node == lost) {
            self.ask_all(ctx);
        }
    }

    fn ask_all(&mut self, ctx: &mut StepContext) {
        let Phase::Listing { round, .. } = &mut self.phase else { return };
        ctx.counters.hedges += 1;
        if let Err(failure) = round.ask(ctx, true) {
            self.reply(ctx, Some(failure));
        }
        // The round may have become shorter.
        self.compare_if_complete(ctx);
    }

    /// Does what is due now. Returns when to call this again, or None if the request has ended.
    pub fn sweep(&mut self, ctx: &mut StepContext) -> Option<u64> {
        let now_us = ctx.now.mono_us;
        if now_us >= self.deadline_us {
            let (acks, needed) = self.progress();
            self.stop_waiting(ctx, Some(Failure::TimedOut { acks, needed, maybe_done: false }));
            return None;
        }
        if now_us >= self.wake_us
            && let Phase::Listing { round, has_hedged: false } = &self.phase
        {
            self.wake_us = ctx.late_at_us(self.asked_us, round.quorum_us(ctx), self.deadline_us);
        }
        if now_us >= self.wake_us {
            self.wake_us = now_us + usual_us(ctx);
            match &mut self.phase {
                Phase::Paused => self.follow_up = Some(FollowUp::AttemptAgain),
                Phase::Listing { round, has_hedged: true } => {
                    round.silent().for_each(|node| round.send(ctx, node));
                }
                Phase::Listing { round, has_hedged } => {
                    (*has_hedged, round.awaits_all) = (true, false);
                    round.silent().for_each(|node| ctx.membership.found_slow(node, now_us));
                    self.ask_all(ctx);
                }
                Phase::Gathering { .. } | Phase::Replied => {}
            }
        }
        Some(self.wake_us.min(self.deadline_us))
    }

    /// This node's clock has missed so much time. Returns the new deadline.
    pub fn age(&mut self, by_us: u64) -> u64 {
        self.asked_us = self.asked_us.saturating_sub(by_us);
        self.deadline_us = self.deadline_us.saturating_sub(by_us);
        self.deadline_us
    }

    /// Ends it no later than a read that begins now. Returns the deadline if that is a new one.
    pub fn hurry(&mut self, ctx: &StepContext) -> Option<u64> {
        let at_us = Some(ctx.now.mono_us + usual_us(ctx)).filter(|us| *us < self.deadline_us)?;
        self.deadline_us = at_us;
        Some(at_us)
    }
}

fn usual_us(ctx: &StepContext) -> u64 {
    u64::from(ctx.settings.timing.read_timeout_ms) * 1_000
}
