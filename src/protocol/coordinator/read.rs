//! A read. The coordinator asks R replicas, merges their records, repairs stale replicas, and
//! replies.
//!
//! ```text
//!            R equal answers
//!   Asking ───────────────────────────────────► Finished: replicas that answer late are repaired
//!     │ │ R different answers                       ▲
//!     │ └───────────────────► Repairing ────────────┘ R replicas have stored the merged record
//!     └ a replica refuses, or is silent for `hedge_ms`: ask further replicas
//! ```
//!
//! The reply waits until R replicas have stored the record that it shows. Otherwise a client could
//! read a new value and then, with the next read, an old one: a write that failed or is still in
//! progress may be on a single replica. If the repair is not done at the deadline, the read fails.
//! This is Cassandra's blocking read repair. With `read_repair: background` a client's read
//! replies at once, and with `none` it repairs nothing. The reads of jobs and deletes always wait.
//!
//! Tombstones are merged and repaired like any other record. A nearly full disk takes a repair only
//! after the read has tried in vain to do without it.
//!
//! Where stand-ins take part, all live owners are asked at once: only their copies are repaired.
//!
//! A read also replaces damaged copies: see [`rebuild`].

mod completion;
mod enough;
mod moments;
mod rebuild;

use super::handoff::is_member;
use super::participants;
use super::wheel::TICK_US;
use super::{ClientRequest, FollowUp, Kind, conclude};
use crate::Branch;
use crate::cluster::quorum::Quorum;
use crate::cluster::routing::{Owners, Set};
use crate::context::StepContext;
use crate::context::UNTRACKED;
use crate::context::purpose::Purpose;
use crate::time::clock::CLOCK_AHEAD;
use bytes::Bytes;
use quorate_api::guarantees::ReadRepair;
use quorate_api::{Failure, KeyRequest, Level, Message, Refused, Reply, RequestId};
use quorate_config::ReadFanout;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Answer, Change, Record};

/// A key may be written faster than it can be repaired. Then a read gives up to be the last word.
const OVERTAKEN_MAX: u32 = 4;

pub(super) struct Read {
    pub client: ClientRequest,
    purpose: Purpose,
    /// The epoch of the topology that `owners` and `quorum` belong to.
    epoch: u64,
    owners: Owners,
    quorum: Quorum,
    /// When to ask further owners if some that were asked are still silent.
    hedge_at_us: u64,
    last_asked_us: u64,
    pub deadline_us: u64,
    /// Owners that were asked for their record.
    asked: Set,
    answered: Set,
    refused: Set,
    /// Owners that have refused because their copy is damaged.
    unreadable: Set,
    tokens: Vec<rebuild::Token>,
    /// The copy of a stand-in that the owners shall have.
    copy: Option<Record>,
    /// All records that were received, merged into one. It does not change after repair has begun,
    /// because the reply will show it.
    merged: Option<Record>,
    /// Owners whose record contains all of `merged`.
    up_to_date: Set,
    /// Owners that were sent `merged` and have not acknowledged it yet.
    repairing: Set,
    moments: moments::Moments,
    state: State,
    /// When to start over after an owner has refused for a reason that will pass. `u64::MAX` if no
    /// owner has.
    resume_at_us: u64,
    /// When to stop counting on silent owners, after another has refused for the epoch.
    retry_at_us: Option<u64>,
    /// The pause before the next start. It doubles each time.
    pause_us: u64,
    /// When to send again what has no answer. `u64::MAX` before the first sweep.
    resend_at_us: u64,
    /// How often it has started over because an owner had a newer version than the merged one.
    overtaken: u32,
    /// The answers differed, so some owner got a repair.
    has_differed: bool,
    /// Why a job's read has failed.
    failure: Option<Box<Failure>>,
    /// An owner lacks the space for a repair; and repairs may use the reserve of its disk.
    met_full_disk: bool,
    uses_reserve: bool,
    pub follow_up: Option<FollowUp>,
    /// The change to write with the context that this read finds.
    pub then: Option<Box<Change>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Asking,
    Repairing,
    Finished,
    Failed,
}

impl Read {
    pub fn new(
        ctx: &StepContext,
        client: ClientRequest,
        purpose: Purpose,
    ) -> Result<Read, Failure> {
        let owners = participants::of(purpose, ctx, &client);
        let quorum = participants::quorum(purpose, ctx, &client, &owners)?;
        quorum.require(ctx.membership.alive(&owners))?;
        let timing = &ctx.settings.timing;
        let default_ms = match purpose {
            Purpose::Delete => timing.write_timeout_ms,
            _ => timing.read_timeout_ms,
        };
        let mut timeout_us = u64::from(client.timeout_ms.unwrap_or(default_ms)) * 1_000;
        if purpose == Purpose::Rebuild {
            timeout_us += ctx.attempt_us();
        }
        Ok(Read {
            client,
            purpose,
            epoch: ctx.routing.epoch(),
            owners,
            quorum,
            hedge_at_us: 0,
            last_asked_us: 0,
            deadline_us: ctx.now.mono_us + timeout_us,
            asked: Set::default(),
            answered: Set::default(),
            refused: Set::default(),
            unreadable: Set::default(),
            tokens: Vec::new(),
            copy: None,
            merged: None,
            up_to_date: Set::default(),
            repairing: Set::default(),
            moments: Default::default(),
            state: State::Asking,
            resume_at_us: u64::MAX,
            retry_at_us: None,
            pause_us: TICK_US,
            resend_at_us: u64::MAX,
            overtaken: 0,
            has_differed: false,
            failure: None,
            met_full_disk: false,
            uses_reserve: false,
            follow_up: None,
            then: None,
        })
    }

    /// Gives the owners a record that they may lack.
    pub fn with_copy(mut self, copy: Option<Record>) -> Read {
        (self.copy, self.merged) = (copy.clone(), copy);
        self
    }

    pub fn is_of_minority(&self) -> bool {
        !self.quorum.is_majority_of(&self.owners)
    }

    pub fn purpose(&self) -> Purpose {
        self.purpose
    }

    /// Asks the first replicas. Returns when `sweep` must be called.
    pub fn begin(&mut self, ctx: &mut StepContext, id: RequestId) -> u64 {
        if self.copy.is_some() && !is_member(ctx, ctx.settings.id) {
            self.abandon(ctx, "this node is no longer a member");
            return self.deadline_us;
        }
        if self.resume_at_us != u64::MAX {
            self.start_over(ctx);
            if self.is_of_client() && !self.quorum.is_met(ctx.membership.alive(&self.owners)) {
                // It may need a new owner that this node has not heard yet.
                return self.pause(ctx).min(self.deadline_us);
            }
        }
        self.moments.asked_us = ctx.now.mono_us;
        self.hedge_at_us = ctx.now.mono_us + ctx.hedge_us();
        if matches!(self.purpose, Purpose::Handoff { .. }) {
            // All are asked at once, and distant ones are worth waiting for.
            self.hedge_at_us = ctx.now.mono_us.midpoint(self.deadline_us);
        }
        let own = self.owners.position(ctx.settings.id);
        let own =
            own.filter(|_| self.purpose == Purpose::Reply && self.client.level == Some(Level::Own));
        if let Some(position) = own {
            self.hedge_at_us = u64::MAX;
            self.ask(ctx, id, position);
        }
        if self.has_stand_ins() {
            // So each has had its time when stand-ins may answer alone.
            self.willing_owners(ctx).positions().for_each(|position| self.ask(ctx, id, position));
        }
        let asks_all = ctx.settings.replication.read_fanout == ReadFanout::All && own.is_none()
            || self.copy.is_some();
        while (asks_all || !self.quorum.is_met(self.asked)) && self.ask_another(ctx, id) {}
        if self.is_of_client() && own.is_none() {
            ctx.plan_read(id, &self.owners);
        }
        self.hedge_at_us.min(self.deadline_us)
    }

    /// Asks one more live owner. Returns false if there is none.
    fn ask_another(&mut self, ctx: &mut StepContext, id: RequestId) -> bool {
        let mut unasked = ctx.membership.alive(&self.owners).minus(self.asked);
        if self.is_of_client() {
            unasked =
                self.quorum.worth_asking(&self.owners, unasked, self.asked.minus(self.refused));
        }
        let first = ctx.membership.reader(&self.owners, unasked, ctx.now.mono_us);
        first.map(|position| self.ask(ctx, id, position)).is_some()
    }

    fn ask(&mut self, ctx: &mut StepContext, id: RequestId, position: usize) {
        self.asked.insert(position);
        self.last_asked_us = ctx.now.mono_us;
        if self.is_of_client() {
            ctx.membership.selecting.asked(id, self.owners.at(position), ctx.now.mono_us);
        }
        let request = self.request(id, position);
        let message = match self.purpose {
            Purpose::Collect { .. } => Message::ReadSynced { request },
            _ => Message::Read { request },
        };
        ctx.send(self.owners.at(position), message);
    }

    fn request(&self, id: RequestId, position: usize) -> KeyRequest {
        let (key, to) = (&self.client.key, (&self.owners, position));
        let request = StepContext::request(self.epoch, id, key, self.deadline_us, to);
        let syncs = self.purpose == Purpose::HandBack { is_last: true };
        KeyRequest { for_read: self.uses_reserve, syncs, ..request }
    }

    pub fn is_waiting(&self) -> bool {
        matches!(self.state, State::Asking | State::Repairing)
    }

    pub fn is_finished(&self) -> bool {
        match self.state {
            State::Asking | State::Repairing => false,
            State::Finished => self.silent().is_empty() && self.repairing.is_empty(),
            State::Failed => true,
        }
    }

    fn silent(&self) -> Set {
        self.asked.minus(self.answered.union(self.refused))
    }

    pub fn found(
        &mut self,
        ctx: &mut StepContext,
        id: RequestId,
        from: NodeId,
        record: Option<Record>,
    ) {
        let Some(position) = self.owners.position(from) else { return };
        if !self.asked.contains(position) || !self.answered.insert(position) {
            return;
        }
        if self.state != State::Asking {
            return self.found_late(ctx, id, position, record);
        }
        if matches!(self.purpose, Purpose::Collect { .. })
            && record.is_some()
            && self.owners.stand_ins().contains(position)
        {
            return self.abandon(ctx, "a fallback replica must hand back its copy first");
        }
        self.merge_answer(ctx, position, record);
        if self.is_answered(ctx) {
            self.decide(ctx, id);
        } else {
            self.fail_if_unknown(ctx, id);
        }
    }

    /// Merges one answer into `merged`, and updates `up_to_date`.
    fn merge_answer(&mut self, ctx: &StepContext, position: usize, record: Option<Record>) {
        if record == self.merged {
            self.up_to_date.insert(position);
            return;
        }
        let Some(record) = record else { return };
        let Some(merged) = &self.merged else {
            self.merged = Some(record);
            self.up_to_date = Set::one(position);
            return;
        };
        let both = ctx.resolver_of(&self.client.key).merge(merged, &record);
        if both == *merged {
            return;
        }
        self.up_to_date = if both == record { Set::one(position) } else { Set::default() };
        self.merged = Some(both);
    }

    fn decide(&mut self, ctx: &mut StepContext, id: RequestId) {
        if self.waits_to_rebuild(ctx) {
            return;
        }
        // What a stand-in lacks, it need not get.
        self.up_to_date =
            self.up_to_date.union(self.answered.intersection(self.owners.stand_ins()));
        let mut stale = self.answered.minus(self.up_to_date);
        if self.purpose == Purpose::Rebuild {
            stale = stale.union(self.unreadable);
        }
        let mode = self.repair_mode(ctx);
        if mode == ReadRepair::None {
            stale = Set::default();
        }
        ctx.counters.read_repairs += u64::from(!stale.is_empty());
        if !mode.blocks() {
            self.finish(ctx);
            return stale.positions().for_each(|position| self.repair(ctx, id, position));
        } else if stale.is_empty() {
            return self.finish_or_confirm(ctx, id);
        }
        (self.state, self.has_differed) = (State::Repairing, true);
        for position in stale.positions() {
            self.repair(ctx, id, position);
        }
        self.finish_if_repaired(ctx, id);
    }

    fn repair_mode(&self, ctx: &StepContext) -> ReadRepair {
        match self.purpose {
            Purpose::Reply | Purpose::Scan { .. } => ctx.settings.replication.read_repair,
            _ => ReadRepair::Blocking,
        }
    }

    fn repair(&mut self, ctx: &mut StepContext, id: RequestId, position: usize) {
        // If no other owner has a record, an empty one replaces the damaged copy.
        let record = self.merged.clone().unwrap_or_default();
        self.repairing.insert(position);
        ctx.counters.repair_merges += 1;
        let replaces = self.replaces(ctx, position);
        if replaces.is_some() {
            let is_lost = self.merged.is_none();
            ctx.reached(if is_lost { Branch::NothingLeftOfCopy } else { Branch::RebuiltCopy });
        }
        let request = self.request(id, position);
        ctx.send(self.owners.at(position), Message::Merge { request, record, replaces });
    }

    /// An owner has answered after `merged` was fixed. If its record is stale, it is repaired. If
    /// it is newer, the other owners get it, and a later read will show it.
    fn found_late(
        &mut self,
        ctx: &mut StepContext,
        id: RequestId,
        position: usize,
        record: Option<Record>,
    ) {
        if self.repair_mode(ctx) == ReadRepair::None {
            return;
        }
        let both = match (&self.merged, &record) {
            (Some(merged), Some(record)) => {
                Some(ctx.resolver_of(&self.client.key).merge(merged, record))
            }
            (merged, record) => merged.clone().or(record.clone()),
        };
        let is_newer = both == record && record != self.merged;
        if is_newer && self.may_start_again() && !ctx.resolver_of(&self.client.key).needs_record() {
            return self.start_again(ctx);
        }
        if both == record || self.owners.stand_ins().contains(position) {
            self.up_to_date.insert(position);
        } else {
            self.repair(ctx, id, position);
        }
        if both != self.merged {
            ctx.reached(Branch::RepairedLate);
            self.spread(ctx, position, both);
        }
        if self.state == State::Repairing {
            self.finish_if_repaired(ctx, id);
        }
    }

    fn spread(&mut self, ctx: &mut StepContext, except: usize, record: Option<Record>) {
        let Some(record) = record else { return };
        let others = self.answered.minus(Set::one(except)).minus(self.owners.stand_ins());
        for position in others.positions() {
            ctx.counters.repair_merges += 1;
            let (request, record) = (self.request(UNTRACKED, position), record.clone());
            ctx.send(self.owners.at(position), Message::Merge { request, record, replaces: None });
        }
    }

    /// An owner has stored the merged record durably. `has_newer`: under `lww` it had got a newer
    /// version before this one was sent.
    pub fn repaired(
        &mut self,
        ctx: &mut StepContext,
        id: RequestId,
        from: NodeId,
        has_newer: bool,
    ) {
        let Some(position) = self.owners.position(from) else { return };
        if !self.repairing.remove(position) {
            return;
        }
        if has_newer && self.may_start_again() {
            return self.start_again(ctx);
        }
        self.up_to_date.insert(position);
        if self.state == State::Repairing {
            self.finish_if_repaired(ctx, id);
        }
    }

    /// `lww`: an owner that never held the merged version cannot vouch for it. The write that it
    /// would show may be repeated with a higher timestamp, after others have seen the newer
    /// version.
    fn start_again(&mut self, ctx: &mut StepContext) {
        self.overtaken += 1;
        self.resume_at_us = ctx.now.mono_us;
        self.follow_up = Some(FollowUp::AttemptAgain);
    }

    fn may_start_again(&self) -> bool {
        self.state == State::Repairing && self.overtaken < OVERTAKEN_MAX && self.copy.is_none()
    }

    fn finish(&mut self, ctx: &mut StepContext) {
        self.state = State::Finished;
        let mut answer = match &self.merged {
            Some(record) => ctx.resolver_of(&self.client.key).answer(record, ctx.wall_ms()),
            None => Answer::default(),
        };
        if matches!(self.client.kind, Kind::GetNewest) {
            answer.keep_newest(ctx.resolver_of(&self.client.key));
        }
        let looks_expired = |record: &Record| {
            record.siblings().any(|it| it.payload.is_some() && it.live_at(ctx.wall_ms()).is_none())
        };
        match self.purpose {
            Purpose::Reply if ctx.is_ahead && self.merged.as_ref().is_some_and(looks_expired) => {
                let what = format!("a value may only seem expired: {CLOCK_AHEAD}");
                let reply = Reply::Failed(Failure::Overloaded { what });
                conclude(ctx, self.client.tag, self.client.kind, reply);
            }
            Purpose::Reply => {
                conclude(ctx, self.client.tag, self.client.kind, Reply::Read(answer));
            }
            Purpose::Delete => {
                let whole = |it| ctx.resolver_of(&self.client.key).whole_token(it);
                let context = self.merged.as_ref().map(whole).unwrap_or_default();
                self.follow_up = Some(FollowUp::Delete { context });
            }
            _ => {}
        }
    }

    pub fn key(&self) -> &Bytes {
        &self.client.key
    }

    /// The client's request, with the time that is left as its timeout.
    pub fn client(&self, ctx: &StepContext) -> ClientRequest {
        let left_us = self.deadline_us.saturating_sub(ctx.now.mono_us);
        let timeout_ms = Some(left_us.div_ceil(1_000) as u32);
        ClientRequest { timeout_ms, ..self.client.clone() }
    }

    pub fn refused(&mut self, ctx: &mut StepContext, id: RequestId, from: NodeId, reason: Refused) {
        let Some(position) = self.owners.position(from) else { return };
        // The copies are too large together. A delete must be able to end that.
        if matches!(reason, Refused::Resolver(_)) && self.purpose == Purpose::Delete {
            return self.repaired(ctx, id, from, false);
        }
        self.repairing.remove(position);
        self.refused.insert(position);
        if let Refused::Unreadable { token, .. } = reason {
            self.met_damage(ctx, position, token);
        }
        self.met_full_disk |= matches!(reason, Refused::DiskFull);
        let is_last_chance = self.hedge_at_us == u64::MAX || !self.may_do_without(ctx);
        if is_last_chance && self.turn_to_reserve(ctx) {
            return;
        }
        self.go_on_with_fewer(ctx, id);
        if self.state == State::Asking && self.is_answered(ctx) {
            return self.decide(ctx, id);
        }
        while self.is_waiting() && !self.quorum.is_met(self.may_still_answer()) {
            if !self.ask_another(ctx, id) {
                return self.wait_or_fail(ctx, from, &reason);
            }
            ctx.counters.hedges += 1;
        }
        self.fail_if_unknown(ctx, id);
        if matches!(reason, Refused::OtherEpoch { .. }) && self.is_waiting() && self.is_of_client()
        {
            let at_us = *self.retry_at_us.get_or_insert(ctx.now.mono_us.midpoint(self.deadline_us));
            self.follow_up.get_or_insert(FollowUp::LookAt(at_us));
        }
    }

    fn fail(&mut self, ctx: &mut StepContext, failure: Failure) {
        self.state = State::Failed;
        if matches!(self.purpose, Purpose::Reply | Purpose::Delete) {
            conclude(ctx, self.client.tag, self.client.kind, Reply::Failed(failure));
        } else {
            self.failure = Some(Box::new(failure));
        }
    }

    /// The connection to an owner is lost. If this read waits for its answer, another owner is
    /// asked.
    pub fn disconnected(&mut self, ctx: &mut StepContext, id: RequestId, lost: NodeId) {
        let waits = self.owners.position(lost).is_some_and(|it| self.silent().contains(it));
        if self.state == State::Asking && waits && self.ask_another(ctx, id) {
            ctx.counters.hedges += 1;
        }
    }

    /// Does what is due now. Returns when to call this again, or None if the request has ended.
    pub fn sweep(&mut self, ctx: &mut StepContext, id: RequestId) -> Option<u64> {
        let now_us = ctx.now.mono_us;
        if now_us >= self.deadline_us {
            if self.is_waiting() {
                let (acks, needed) = self.quorum.progress(self.done());
                self.fail(ctx, Failure::TimedOut { acks, needed, maybe_done: false });
            }
            return None;
        }
        if self.retry_at_us.take_if(|at_us| *at_us <= now_us).is_some() {
            self.resume_at_us = now_us;
        }
        if self.is_waiting() && now_us >= self.resume_at_us {
            self.follow_up = Some(FollowUp::AttemptAgain);
            return Some(self.deadline_us);
        }
        if self.is_waiting() && self.resume_at_us != u64::MAX {
            return Some(self.resume_at_us.min(self.deadline_us));
        }
        if self.is_waiting() && now_us >= self.hedge_at_us {
            self.hedge_at_us = self.hedge_at_us.max(self.late_at_us(ctx));
        }
        if self.is_waiting() && now_us >= self.hedge_at_us && !self.turn_to_reserve(ctx) {
            self.hedge(ctx, id);
        }
        Some(self.hedge_at_us.min(self.resend(ctx, id)).max(now_us + 1).min(self.deadline_us))
    }
}
