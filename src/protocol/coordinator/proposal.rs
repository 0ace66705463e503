//! An operation on a linearizable key.
//!
//! The algorithm is CASPaxos (Rystsov, arXiv 1802.07000). It is Paxos for a single value that can
//! change, and it needs no log. The coordinator is the proposer, and the owners of the key are the
//! acceptors.
//!
//! ```text
//!   Read ──► a majority holds the same value ──► reply (a get)
//!     │ they hold different values: a write is in progress
//!     ▼
//!   Prepare(ballot) ──► a majority promises, and sends the values that it has accepted
//!                       the one with the highest ballot is the current value
//!   Accept(ballot, new value) ──► a majority has stored it durably ──► reply
//! ```
//!
//! If an owner has promised a higher ballot to another coordinator, this one waits for a moment and
//! tries again with an even higher ballot. The operations of one coordinator take turns: see
//! `turns.rs`.
//!
//! A write needs no Prepare if this node has won the key's latest round: see `streaks.rs`.
//!
//! A write that is often skipped begins like a get. Clients that poll a lock would otherwise
//! overtake its holder with their ballots. A get that finds an expired value goes on like a write,
//! unless all owners have stripped it: see [`crate::records::acceptor`].
//!
//! A repair begins like a get. If a majority holds the same value, the owners that are behind get
//! its Accept once more, as if that had been delayed. Only otherwise does a repair propose.
//!
//! `register/command.rs` explains how an attempt finds out what became of the earlier ones.
//! `tests/models/register.pml` is a model of all this, to be changed first:
//! see `docs/internals/model.md`.
//!
//! # Caveats
//!
//! * An owner with a damaged copy of a linearizable key has lost its promises. It cannot vote on
//!   this key until its disk is replaced.

mod majority;
mod phase;
mod recall;
mod reserve;
mod retry;

pub(super) use phase::Chosen;

use super::admission::{Admission, Admitted};
use super::gather::Completion;
use super::handoff::Delivery;
use super::register::{Action, Command, Register, new_version};
use super::{ClientRequest, FollowUp, Purpose, conclude, streaks};
use crate::cluster::quorum::Quorum;
use crate::cluster::routing::{Owners, Set};
use crate::cluster::storage::SYSTEM_PREFIX;
use crate::context::outcome::in_doubt_if;
use crate::context::{OWN_TAG, StepContext};
use crate::records::acceptor::{ballots, has_value};
use bytes::Bytes;
use phase::{Ending, Latest, Phase, Round};
use quorate_api::atomic::program::Program;
use quorate_api::{Ballot, Failure, KeyRequest, Level, Message, Reply, RequestId};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;
use reserve::Reserve;

/// How often a get finds a write in progress before it uses Prepare and Accept.
const QUICK_READS: u32 = 3;
/// A round takes no further writes once it has computed values of this size.
const ROUND_BYTES: usize = 1 << 20;

pub(super) struct Proposal {
    pub client: ClientRequest,
    command: Box<Command>,
    /// The epoch of the topology that the owners and quorums belong to.
    epoch: u64,
    owners: Owners,
    quorum: Quorum,
    pub deadline_us: u64,
    /// Until when a write waits for its turn. One that begins later would hardly end in time, and
    /// keep the next one waiting as long. Nor may a client leave work for hours.
    turn_us: u64,
    arrived_us: u64,
    /// Set for a handoff.
    repair: Option<Repair>,
    pub purpose: Purpose,
    /// When the current attempt ends.
    pub ends_us: u64,
    /// When `sweep` has to begin the next attempt.
    next_attempt_us: u64,
    /// How long an attempt waits for answers. This doubles each time it was not long enough.
    patience_us: u64,
    /// Whether it has begun with the patience of one that timed out.
    inherited: bool,
    attempts: u32,
    /// Reads among them that no majority has answered in time. They have seen no write.
    unanswered: u32,
    /// Whether it is the one operation of this node that may propose for the key.
    pub has_turn: bool,
    /// The ballot number of the round that this node has just won for the key.
    pub follows: Option<u64>,
    /// The epoch and the ballot of the round that this node has won last for the key.
    pub streak: Option<(u64, Ballot)>,
    /// The highest ballot that an owner has promised to another coordinator.
    highest: Ballot,
    /// The number of its own latest ballot. Owners that have promised it would refuse it again.
    prepared: u64,
    reserve: Reserve,
    current: CurrentAttempt,
    phase: Phase,
    /// Of a write that has the turn.
    pub admitted: Option<Admitted>,
    pub follow_up: Option<FollowUp>,
}

/// An owner is to get the present value of a key.
struct Repair {
    to: NodeId,
    /// The size of the largest record that was read.
    bytes: usize,
}

/// What the owners have answered to the current attempt.
#[derive(Default)]
struct CurrentAttempt {
    began_us: u64,
    asked: Set,
    /// Live owners that a get has not asked yet.
    spare: Set,
    answered: Set,
    refused: Set,
    /// Whether an owner has promised a higher ballot to another coordinator.
    is_contended: bool,
    /// Whether the round waits for the shell to prepare its program.
    is_held: bool,
    /// Whether an owner may hold the round's value although it refuses.
    is_in_doubt: bool,
}

/// The timeout of an operation that names none.
fn usual_ms(ctx: &StepContext, is_write: bool) -> u32 {
    let timing = &ctx.settings.timing;
    if is_write { timing.write_timeout_ms } else { timing.read_timeout_ms }
}

impl Proposal {
    pub fn new(
        ctx: &mut StepContext,
        client: ClientRequest,
        action: Action,
        expected: Option<Bytes>,
    ) -> Result<Proposal, Failure> {
        let is_located = ctx.routing.locations.are_several();
        let level = client.level.map(|it| if is_located { it } else { it.plain() });
        if !matches!(level, None | Some(Level::Quorum)) {
            let why = "a linearizable key is always read and written at level quorum";
            return Err(Failure::Invalid(why.to_string()));
        }
        let command = Box::new(Command::new(action, expected));
        let owners = ctx.routing.write_owners(&client.key);
        let quorum = Quorum::new(Level::Quorum, &owners)?;
        quorum.require(ctx.membership.alive(&owners))?;
        let timing = &ctx.settings.timing;
        let default_ms = usual_ms(ctx, command.is_write());
        let timeout_us = u64::from(client.timeout_ms.unwrap_or(default_ms)) * 1_000;
        Ok(Proposal {
            client,
            command,
            epoch: ctx.routing.epoch(),
            owners,
            quorum,
            deadline_us: ctx.now.mono_us + timeout_us,
            turn_us: ctx.now.mono_us + (timeout_us / 2).min(u64::from(default_ms) * 1_000),
            arrived_us: ctx.now.mono_us,
            repair: None,
            purpose: Purpose::Reply,
            ends_us: 0,
            next_attempt_us: 0,
            patience_us: (u64::from(timing.hedge_ms) * 1_000)
                .max(2 * ctx.membership.majority_us[0]),
            inherited: false,
            attempts: 0,
            unanswered: 0,
            has_turn: false,
            follows: None,
            streak: None,
            highest: Ballot::default(),
            prepared: 0,
            reserve: Reserve::default(),
            current: CurrentAttempt::default(),
            phase: Phase::Queued,
            admitted: None,
            follow_up: None,
        })
    }

    /// Refuses a client's write under overload.
    pub fn admit(self, ctx: &StepContext, admission: &mut Admission) -> Result<Proposal, Failure> {
        if self.is_write() && self.client.tag != OWN_TAG {
            admission.allow_proposal(ctx, self.command.bytes())?;
        }
        Ok(self)
    }

    /// A write counts as load once it has the turn.
    pub fn count(&mut self, ctx: &StepContext, admission: &mut Admission) {
        if self.has_turn && self.is_write() && self.admitted.is_none() {
            self.admitted = Some(admission.proposes(ctx, self.command.bytes()));
        }
    }

    /// A get on behalf of a job.
    pub fn gathering(mut self, ctx: &StepContext, purpose: Purpose) -> Result<Proposal, Failure> {
        match purpose {
            Purpose::Handoff { to } => {
                self.command.action = Action::Repair;
                (self.repair, self.patience_us) = (Some(Repair { to, bytes: 0 }), ctx.attempt_us());
            }
            Purpose::Collect { .. } => {
                (self.quorum, self.patience_us) = (Quorum::all(&self.owners), ctx.attempt_us());
                self.quorum.require(ctx.membership.alive(&self.owners))?;
            }
            _ => {}
        }
        Ok(Proposal { purpose, ..self })
    }

    /// Whether it only finds out if all owners have accepted the same value. It never proposes.
    fn is_census(&self) -> bool {
        matches!(self.purpose, Purpose::Collect { .. })
    }

    /// Whether it may share a round with others.
    pub fn shares(&self) -> bool {
        self.repair.is_none() && !self.key().starts_with(SYSTEM_PREFIX)
    }

    /// Whether a repair still waits for one of the two owners that were found to differ.
    fn lacks_owner(&self, ctx: &StepContext) -> bool {
        let both = self.repair.iter().flat_map(|it| [it.to, ctx.settings.id]);
        let mut positions = both.filter_map(|node| self.owners.position(node));
        positions.any(|position| !self.current.answered.contains(position))
    }

    pub fn key(&self) -> &Bytes {
        &self.client.key
    }

    pub fn is_write(&self) -> bool {
        self.command.is_write()
    }

    pub fn is_waiting(&self) -> bool {
        !matches!(self.phase, Phase::Ended(_))
    }

    /// None: it still waits.
    pub fn ending(&mut self) -> Option<&mut Ending> {
        if let Phase::Ended(ending) = &mut self.phase { Some(ending) } else { None }
    }

    /// Begins an attempt. Returns when `sweep` must be called.
    pub fn begin(&mut self, ctx: &mut StepContext, id: RequestId) -> u64 {
        self.current = CurrentAttempt { began_us: ctx.now.mono_us, ..CurrentAttempt::default() };
        self.ends_us = ctx.attempt_ends_us(self.deadline_us);
        self.attempts += 1;
        if self.epoch != ctx.routing.epoch() && self.key().starts_with(SYSTEM_PREFIX) {
            // That epoch is decided. Its committee may know nothing of it, and decide it again.
            self.fail(ctx, Failure::OtherVersion { context: Bytes::new() });
            return self.deadline_us;
        } else if self.epoch != ctx.routing.epoch() {
            self.epoch = ctx.routing.epoch();
            self.owners = ctx.routing.write_owners(&self.client.key);
            let all = Quorum::all(&self.owners);
            self.quorum = Quorum::new(Level::Quorum, &self.owners).unwrap_or(all);
        }
        self.phase = Phase::Reading(Latest::default());
        if !self.quorum.is_met(ctx.membership.alive(&self.owners)) {
            // It would only load the owners that are left. The next attempt looks again.
        } else if !self.has_turn || self.reserve == Reserve::Asking {
            self.ask_for_values(ctx, id);
        } else {
            self.expect_promises(ctx);
            if !self.recall(ctx, id) {
                self.prepare(ctx, id);
            }
        }
        self.next_attempt_us = self.ends_us.min(ctx.now.mono_us + self.patience_us);
        self.next_attempt_us.min(self.deadline_us)
    }

    fn prepare(&mut self, ctx: &mut StepContext, id: RequestId) {
        let stamp = ctx.stamp();
        let follows = self.follows.take();
        let time = stamp.time.saturating_add(self.seniority(ctx));
        let least = self.highest.number.max(self.prepared) + 1;
        let number = follows.map_or(time, |won| won + 1).max(least);
        self.prepared = number;
        let ballot = Ballot { number, actor: streaks::first_actor(stamp.actor) };
        let round = Round { ballot, yields: follows.is_some(), is_prepared: true };
        self.phase = Phase::Preparing { round, latest: Latest::default() };
        self.ask(ctx, id, |request| Message::Prepare { request, ballot });
    }

    /// Sends a message to all live owners.
    fn ask(
        &mut self,
        ctx: &mut StepContext,
        id: RequestId,
        message: impl Fn(KeyRequest) -> Message,
    ) {
        self.current.asked = ctx.membership.alive(&self.owners);
        (self.current.answered, self.current.refused) = Default::default();
        self.send(ctx, id, self.current.asked, message);
    }

    fn send(
        &self,
        ctx: &mut StepContext,
        id: RequestId,
        to: Set,
        message: impl Fn(KeyRequest) -> Message,
    ) {
        let for_read = self.may_use_reserve();
        for position in to.positions() {
            let (key, deadline_us) = (self.client.key.clone(), self.ends_us);
            let request = KeyRequest {
                id,
                key,
                epoch: self.epoch,
                deadline_us,
                stand_in: false,
                for_read,
                syncs: false,
            };
            ctx.send(self.owners.at(position), message(request));
        }
    }

    /// An owner has answered a Read or a Prepare with its record.
    pub fn found(
        &mut self,
        ctx: &mut StepContext,
        id: RequestId,
        from: NodeId,
        record: Option<Record>,
    ) {
        if let Phase::Recalling { .. } = self.phase {
            return self.recalled(ctx, record);
        }
        let Some(position) = self.owners.position(from) else { return };
        let (Phase::Reading(latest) | Phase::Preparing { latest, .. }) = &mut self.phase else {
            return;
        };
        let had_majority = self.quorum.is_met(self.current.answered);
        if ctx.now.mono_us >= self.ends_us || !self.current.answered.insert(position) {
            return;
        }
        if let Some((repair, record)) = self.repair.as_mut().zip(record.as_ref()) {
            repair.bytes = repair.bytes.max(record.bytes().len());
        }
        if latest.add(position, record) && !self.has_turn {
            // Only a proposal makes a vote of a copy.
            self.stop_reading();
        }
        let has_majority = self.quorum.is_met(self.current.answered);
        if let (Phase::Reading(latest), true) = (&self.phase, self.is_census()) {
            if has_majority {
                self.conclude(ctx, latest.record.clone(), Reply::Read(Default::default()));
            }
            return;
        }
        if has_majority && !had_majority {
            self.note_round_trip(ctx);
        }
        let have_all = self.current.answered.union(self.current.refused) == self.current.asked;
        match &self.phase {
            Phase::Preparing { .. } if has_majority => self.follow_up = Some(FollowUp::Decide),
            Phase::Reading(_) if self.reserve == Reserve::Asking && has_majority => {
                self.read_for_reserve()
            }
            Phase::Reading(it) if it.is_stripped_on_all && self.may_ask_all(ctx) => {
                self.confirm_expiry(ctx, id)
            }
            Phase::Reading(it) if self.quorum.is_met(it.holders) && !self.lacks_owner(ctx) => {
                self.read(ctx, id, it.record.clone(), it.holders);
            }
            Phase::Reading(_) if have_all && self.current.spare.is_empty() => {
                self.try_later(ctx, id)
            }
            Phase::Reading(_) if have_all => _ = self.ask_the_rest(ctx, id),
            _ => {}
        }
    }

    /// A majority holds this record.
    fn read(&mut self, ctx: &mut StepContext, id: RequestId, record: Option<Record>, holders: Set) {
        let trial = Register::new(ctx, self.key(), record.as_ref(), Bytes::new());
        let Some(reply) = self.command.read(ctx, trial) else {
            self.stop_reading();
            self.follow_up = Some(FollowUp::AttemptAgain);
            return;
        };
        let behind = std::mem::replace(&mut self.current.answered, holders).minus(holders);
        if !self.lacks_owner(ctx) {
            return self.conclude(ctx, record, reply);
        }
        let record = record.unwrap_or_default();
        let ballot = ballots(&record).1;
        self.phase = Phase::Repairing { reply };
        let accept = |request| Message::Accept { request, ballot, record: record.clone() };
        self.send(ctx, id, behind, accept);
    }

    /// A majority has promised. Applies its own command to the current value. Without a reply,
    /// the round is held until [`Self::release`].
    pub fn open_round(&mut self, ctx: &mut StepContext) -> Option<(Register, Option<Reply>)> {
        let (Phase::Preparing { latest, .. }, false) = (&self.phase, self.current.is_held) else {
            return None;
        };
        let round = new_version(ctx);
        let mut register = Register::new(ctx, self.key(), latest.record.as_ref(), round);
        let reply = self.command.run(ctx, &mut register);
        if reply.is_none() {
            (self.current.is_held, self.next_attempt_us) = (true, self.ends_us);
        }
        Some((register, reply))
    }

    pub fn program(&self) -> Option<&Program> {
        self.command.program()
    }

    /// Lets a held round go on. Returns when `sweep` must be called, or None if it is too late.
    pub fn release(&mut self, ctx: &StepContext) -> Option<u64> {
        let now_us = ctx.now.mono_us;
        (std::mem::take(&mut self.current.is_held) && now_us < self.ends_us).then(|| {
            self.next_attempt_us = self.next_attempt_us.min(now_us + self.patience_us);
            self.next_attempt_us
        })
    }

    /// Applies its command in the round of another proposal, if it may. The round of a get takes no
    /// new writes, since it may use the reserve of a disk.
    pub fn ride(
        &mut self,
        ctx: &mut StepContext,
        register: &mut Register,
        takes_writes: bool,
    ) -> Option<Reply> {
        let has_room = !self.is_write() || takes_writes && register.written_bytes < ROUND_BYTES;
        let is_open = self.shares() && ctx.now.mono_us < self.deadline_us;
        (is_open && (has_room || self.command.maybe_done()))
            .then(|| self.command.run(ctx, register))?
    }

    /// No owner has the value of this round.
    pub fn retract(&mut self, round: &[u8]) {
        self.command.retract(round);
    }

    /// Asks the owners to accept the result of the round. No message has had this `id` so far.
    pub fn propose(
        &mut self,
        ctx: &mut StepContext,
        id: RequestId,
        register: Register,
        reply: Reply,
        riders: Vec<(RequestId, Reply)>,
    ) {
        let Phase::Preparing { round, ref latest } = self.phase else { return };
        // Even a failure describes the current value, so a quorum must hold that value first.
        // Riders may have arrived after the promises, which then say nothing about their time.
        let is_settled = !register.is_changed() && !register.overrules && riders.is_empty();
        if is_settled && self.repair.is_none() && self.quorum.is_met(latest.holders) {
            return self.conclude(ctx, latest.record.clone(), reply);
        }
        let version = register.round.clone();
        let (record, ballot) = (register.into_record(), round.ballot);
        let resend_us = self.expect_votes(ctx, &record);
        self.phase =
            Phase::Accepting { round, version, record: record.clone(), resend_us, reply, riders };
        self.ask(ctx, id, |request| Message::Accept { request, ballot, record: record.clone() });
        self.follow_up = Some(FollowUp::LookAt(self.next_attempt_us.min(self.deadline_us)));
    }

    /// An owner has accepted the value and stored it durably.
    pub fn accepted(&mut self, ctx: &mut StepContext, from: NodeId) {
        let Some(position) = self.owners.position(from) else { return };
        let is_enough = matches!(self.phase, Phase::Accepting { .. } | Phase::Repairing { .. })
            && self.current.answered.insert(position)
            && ctx.now.mono_us < self.ends_us
            && self.quorum.is_met(self.current.answered)
            && !self.lacks_owner(ctx);
        if !is_enough {
            return;
        }
        self.phase = match std::mem::take(&mut self.phase) {
            Phase::Repairing { reply } => Phase::Ended(self.answer(ctx, None, reply)),
            Phase::Accepting { round, record, reply, riders, .. } => {
                if !round.is_prepared {
                    self.note_round_trip(ctx);
                }
                let (epoch, ballot) = (self.epoch, round.ballot);
                let ending = self.answer(ctx, Some(record.clone()), reply);
                let took_us = ctx.now.mono_us - self.current.began_us;
                let chosen = Some(Box::new(Chosen { epoch, ballot, took_us, record, riders }));
                Phase::Ended(Ending { chosen, ..ending })
            }
            other => other,
        };
    }

    /// Ends it without a decision of the owners.
    fn fail(&mut self, ctx: &mut StepContext, failure: Failure) {
        let failure = in_doubt_if(self.command.maybe_done(), failure);
        self.conclude(ctx, None, Reply::Failed(failure));
    }

    /// Ends it. `record` is what a majority holds, by its own round or by one in which it rode.
    pub fn conclude(&mut self, ctx: &mut StepContext, record: Option<Record>, reply: Reply) {
        self.phase = Phase::Ended(self.answer(ctx, record, reply));
    }

    /// Replies to the client, or completes the read of a job.
    fn answer(&self, ctx: &mut StepContext, record: Option<Record>, reply: Reply) -> Ending {
        let is_decided = matches!(
            reply,
            Reply::Written { .. }
                | Reply::Read(_)
                | Reply::Sum(_)
                | Reply::Failed(Failure::OtherVersion { .. })
        );
        let completion = match (self.purpose, reply) {
            (Purpose::Handoff { to }, reply) => {
                let is_done = matches!(reply, Reply::Read(_));
                let delivery = if is_done { Delivery::Done } else { Delivery::Failed };
                let (key, bytes) =
                    (self.key().clone(), self.repair.as_ref().map_or(0, |it| it.bytes));
                Completion::Handoff { key, to, delivery, bytes, silent: Vec::new() }
            }
            (Purpose::Scan { scan, index }, Reply::Failed(failure)) => {
                Completion::Scan { scan, index, result: Err(failure) }
            }
            (Purpose::Scan { scan, index }, reply) => {
                let is_absent = matches!(reply, Reply::Read(it) if it.values.is_empty());
                let is_hidden = is_absent && record.as_ref().is_some_and(has_value);
                Completion::Scan { scan, index, result: Ok(record.filter(|_| !is_hidden)) }
            }
            (purpose @ (Purpose::Collect { .. } | Purpose::Expire), reply) => {
                let result = match reply {
                    Reply::Failed(failure) => Err(failure),
                    _ => Ok(record),
                };
                let all = self.owners.all();
                let are_equal = matches!(&self.phase, Phase::Reading(it) if it.holders == all);
                let has_differed = self.is_census() && result.is_ok() && !are_equal;
                Completion::Collect { key: self.key().clone(), purpose, result, has_differed }
            }
            (_, reply) => {
                conclude(ctx, self.client.tag, self.client.kind, reply);
                return Ending { is_decided, chosen: None, completion: None };
            }
        };
        Ending { is_decided, chosen: None, completion: Some(Box::new(completion)) }
    }
}
