//! A write. It gets one version, which W owners must store durably before the client gets a reply.
//!
//! The conflict strategy (the resolver) decides which node creates the version. Under `lww` a
//! version is a timestamp, and the coordinator creates it. Under the others a version is a dot: the
//! id of a replica, and the number of the write at that replica. So one of the key's owners creates
//! it.
//!
//! ```text
//!   lww: the coordinator                     others: an owner, on top of its own record
//!   coordinator ──Merge──► every owner       coordinator ──Apply──► one owner
//!               ◄─Stored── W owners                      ◄Applied── its new record
//!                                                        ──Merge──► the other owners
//!                                                        ◄─Stored── W owners, it included
//! ```
//!
//! # Attempts
//!
//! One attempt may not be enough. Then the coordinator sends the write again, with a new request id
//! and the same deadline. It ignores late answers to the earlier attempt. There are several reasons
//! to try again:
//!
//! * The owner replies that it has created no version. The next attempt asks another owner.
//! * The owner does not answer within `hedge_ms`. It may have created a version anyway. So the next
//!   attempt names that possible version in its context. If a replica gets both versions, it keeps
//!   only the one of the later attempt. Counters do not support this: the increment is not retried,
//!   and its outcome is unknown. The owner gets twice as long as the slowest one took of late.
//! * The attempt takes longer than `write_timeout_ms`, and the client waits for longer than that.
//!   The coordinator then needs new acknowledgements, because an owner may have lost its disk since
//!   it sent the first one.
//! * An owner refuses because it knows another epoch of the topology. The coordinator waits until
//!   all know the same epoch, and sends the same version to the owners of that epoch. If its
//!   creator is none of them, its record may hold what they have deleted and forgotten since. Then
//!   it is treated like an owner that has not answered.
//! * Under `lww`: some owners had a newer version already, and fewer than W took this one. The next
//!   attempt uses a timestamp above the newer version. This is done only once. If there is a newer
//!   version even then, it was written after this write began. A write that is older than
//!   `write_timeout_ms` gets no new timestamp. Its outcome is then unknown.

mod attempt;
mod epochs;
mod remote;

use super::admission::{Admission, Admitted};
use super::wheel::TICK_US;
use super::{ClientRequest, FollowUp, conclude, describe};
use crate::Branch;
use crate::cluster::quorum::Quorum;
use crate::cluster::routing::{Owners, Set};
use crate::context::StepContext;
use crate::context::outcome::in_doubt_if;
use attempt::CurrentAttempt;
use bytes::Bytes;
use quorate_api::{Failure, KeyRequest, Message, Refused, Reply, RequestId};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Attempt, Change, Issued, Record, Stamp};

pub(super) struct Write {
    pub client: ClientRequest,
    pub admitted: Admitted,
    change: Change,
    /// Names the versions that this write replaces: those that the client has seen, and those that
    /// earlier attempts may have created.
    context: Option<Bytes>,
    /// The epoch of the topology that `owners` and `quorum` belong to.
    epoch: u64,
    owners: Owners,
    quorum: Quorum,
    /// When the client gets a failure if there is no other reply until then.
    deadline_us: u64,
    /// When the current attempt ends.
    ends_us: u64,
    /// `lww`: until when the write may get a new timestamp.
    young_until_us: u64,
    /// When to ask another owner if the one that should create the version is still silent.
    hedge_at_us: u64,
    /// The time from the start of an attempt to `hedge_at_us`. It doubles with each silent owner.
    hedge_after_us: u64,
    /// When to try again after a refusal because of another epoch. `u64::MAX`: there was none.
    resume_at_us: u64,
    /// The pause before the next such attempt. It doubles each time.
    pause_us: u64,
    /// The version that an earlier attempt has created. The next attempt sends it again.
    issued_before: Option<Issued>,
    /// A record from a backup. Every attempt sends it, and none creates a version.
    restored: Option<Box<Record>>,
    /// The owner that has created the latest version, and in which attempt and epoch.
    issued_by: Option<(NodeId, Attempt, u64)>,
    /// Owners that have refused to create the version. They are not asked again.
    declined: Set,
    /// Owners that were asked once more because they had restarted.
    restarted: Set,
    /// Owners that should have created the version and did not answer. They are asked last.
    silent: Set,
    /// Whether a version may be stored although all owners refuse the current attempt.
    maybe_done: bool,
    /// `lww`: the coordinator's timestamp for this write. All attempts use the same.
    stamp: Option<Stamp>,
    /// `lww`: whether the version was created again, above a newer one that some owner held.
    is_reissued: bool,
    current: CurrentAttempt,
    state: State,
    pub follow_up: Option<FollowUp>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    /// The client has no reply yet.
    Waiting,
    /// The client was told at `at_us` that the write is done. Acknowledgements after that show the
    /// replication lag.
    Written {
        at_us: u64,
    },
    Failed,
}

/// Who must store the write. Nodes that only keep it for owners count if the client allows it.
fn quorum(ctx: &StepContext, client: &ClientRequest, owners: &Owners) -> Result<Quorum, Failure> {
    let quorum = Quorum::new(client.level.unwrap_or(ctx.settings.write_level()), owners)?;
    Ok(if client.sloppy { quorum } else { quorum.without(owners.stand_ins()) })
}

impl Write {
    pub fn new(
        ctx: &StepContext,
        admission: &mut Admission,
        client: ClientRequest,
        change: Change,
        context: Option<Bytes>,
    ) -> Result<Write, Failure> {
        let owners = ctx.participants(&client.key);
        let quorum = quorum(ctx, &client, &owners)?;
        let alive = ctx.membership.alive(&owners);
        quorum.require(alive)?;
        if ctx.resolver_of(&client.key).needs_record() {
            Quorum::any_of(quorum.voters().minus(owners.stand_ins())).require(alive)?;
        }
        let timing = &ctx.settings.timing;
        let timeout_ms = client.timeout_ms.unwrap_or(timing.write_timeout_ms);
        let level = (client.level.unwrap_or(ctx.settings.write_level()), quorum.progress(alive).1);
        let admitted = admission.admit(ctx, &change, context.as_deref(), level);
        Ok(Write {
            admitted: admitted?,
            client,
            change,
            context,
            epoch: ctx.routing.epoch(),
            owners,
            quorum,
            deadline_us: ctx.now.mono_us + u64::from(timeout_ms) * 1_000,
            ends_us: 0,
            young_until_us: ctx.now.mono_us + ctx.attempt_us(),
            hedge_at_us: 0,
            hedge_after_us: u64::from(timing.hedge_ms) * 1_000,
            resume_at_us: u64::MAX,
            pause_us: TICK_US,
            issued_before: None,
            restored: None,
            issued_by: None,
            declined: Set::default(),
            restarted: Set::default(),
            silent: Set::default(),
            maybe_done: false,
            stamp: None,
            is_reissued: false,
            current: CurrentAttempt::default(),
            state: State::Waiting,
            follow_up: None,
        })
    }

    /// Stores this record instead of the change. An owner with a newer version counts, too.
    pub fn restoring(self, record: Record) -> Write {
        Write { restored: Some(Box::new(record)), is_reissued: true, ..self }
    }

    /// Begins an attempt. Returns when `sweep` must be called.
    pub fn begin(&mut self, ctx: &mut StepContext, id: RequestId) -> u64 {
        self.maybe_done = self.may_be_stored();
        self.current = CurrentAttempt::default();
        self.ends_us = ctx.attempt_ends_us(self.deadline_us);
        if let Some(record) = self.restored.as_deref().cloned() {
            self.issued_before = Some(Issued { record, token: Bytes::new() });
        }
        // An owner that was down may be back.
        let owners = ctx.keeps_copies.then(|| ctx.participants(&self.client.key));
        if self.epoch != ctx.routing.epoch() || owners.is_some_and(|it| it != self.owners) {
            self.follow_topology(ctx);
        }
        self.allow_relays(ctx);
        if !self.drop_record_of_former_owner(ctx) {
            let why = "the owner that took it may have given the key away meanwhile";
            self.fail(ctx, self.too_many_refused(why.to_string()));
        } else if self.issued_before.is_some()
            && !self.quorum.is_met(ctx.membership.alive(&self.owners))
        {
            // It would only load the owners that are left. The hedge looks again.
        } else if let Some(issued) = self.issued_before.take() {
            self.send_to_owners(ctx, id, issued);
        } else if self.awaits_new_owner(ctx) {
            return self.resume_at_us.min(self.deadline_us);
        } else if ctx.resolver_of(&self.client.key).needs_record() {
            self.ask_to_issue(ctx, id);
        } else {
            self.issue(ctx, id);
        }
        self.hedge_at_us = self.patient_until_us(ctx).max(self.late_at_us(ctx));
        self.hedge_at_us.min(self.ends_us).min(self.bypass_at_us())
    }

    /// `lww`: creates the version here, and sends it to the owners.
    fn issue(&mut self, ctx: &mut StepContext, id: RequestId) {
        let stamp = *self.stamp.get_or_insert_with(|| ctx.stamp());
        match ctx.resolver_of(&self.client.key).apply(
            None,
            &self.change,
            self.context.as_deref(),
            stamp,
        ) {
            Ok(issued) => self.send_to_owners(ctx, id, issued),
            Err(refusal) => self.fail(ctx, Failure::RejectedByResolver(refusal.to_string())),
        }
    }

    /// Asks an owner to create the version. If no owner can be asked now, the next attempt tries
    /// again.
    fn ask_to_issue(&mut self, ctx: &mut StepContext, id: RequestId) {
        let candidates = self.may_issue(ctx);
        let among = candidates.minus(self.silent).or(candidates);
        let once = matches!(self.change, Change::Increment(_) | Change::Set(_));
        let issuer =
            ctx.membership.issuer(&self.owners, among, once, (ctx.now.mono_us, ctx.hedge_us()));
        let Some(issuer) = issuer else { return };
        let Stamp { actor, time, .. } = ctx.stamp();
        let attempt = Attempt { actor, time };
        (self.current.issuer, self.current.name) = (Some(issuer), attempt);
        self.current.asked.insert(issuer);
        self.current.asked_us = ctx.now.mono_us;
        let (change, context) = (self.change.clone().into(), self.context.clone());
        let request = self.request(id, issuer);
        ctx.send(self.owners.at(issuer), Message::Apply { request, change, context, attempt });
    }

    /// The live owners that may be asked to create the version. A node that is still receiving the
    /// key's range must not create one, nor one that has refused, nor a stand-in.
    fn may_issue(&self, ctx: &StepContext) -> Set {
        let able = self.owners.holders().minus(self.owners.stand_ins()).minus(self.declined);
        ctx.membership.alive(&self.owners).intersection(able).intersection(self.quorum.voters())
    }

    fn request(&self, id: RequestId, position: usize) -> KeyRequest {
        StepContext::request(
            self.epoch,
            id,
            &self.client.key,
            self.ends_us,
            (&self.owners, position),
        )
    }

    /// An owner has created the version. The coordinator sends it to the other owners at once,
    /// while the first owner still writes it to its disk.
    pub fn applied(&mut self, ctx: &mut StepContext, id: RequestId, from: NodeId, issued: Issued) {
        if self.current.issued.is_none() && self.is_issuer(from) {
            if from != ctx.settings.id {
                // An answer comes after the hedge only if this node itself has stood still.
                let took_us = ctx.now.mono_us.min(self.hedge_at_us) - self.current.asked_us;
                let usual_us = &mut ctx.membership.issued_after_us;
                *usual_us = took_us.max(*usual_us - *usual_us / 64);
            }
            self.issued_by = Some((from, self.current.name, self.epoch));
            self.send_to_owners(ctx, id, issued);
            self.hedge_at_us = self.hedge_at_us.max(self.late_at_us(ctx));
        }
    }

    fn is_issuer(&self, owner: NodeId) -> bool {
        self.current.issuer.is_some_and(|issuer| self.owners.at(issuer) == owner)
    }

    /// Sends the new version to all reachable owners, except the one that has created it.
    fn send_to_owners(&mut self, ctx: &mut StepContext, id: RequestId, issued: Issued) {
        self.send_to_relays(ctx, id, &issued.record);
        for position in 0..self.owners.len() {
            let owner = self.owners.at(position);
            if !self.current.asked.contains(position)
                && !ctx.membership.health(owner).is_out_of_reach()
            {
                self.current.asked.insert(position);
                let (request, record) = (self.request(id, position), issued.record.clone());
                ctx.send(owner, Message::Merge { request, record, replaces: None });
            }
        }
        self.current.issued = Some(issued);
        self.reply_if_durable(ctx);
    }

    /// An owner has stored the version durably. If it holds a newer version, `newer_version` is the
    /// token of that one.
    pub fn stored(&mut self, ctx: &mut StepContext, from: NodeId, newer_version: Option<Bytes>) {
        let Some(position) = self.owners.position(from) else { return };
        if !self.current.stored.insert(position) {
            return;
        }
        ctx.membership.has_stored(from);
        self.record_lag(ctx, from);
        if let Some(token) = newer_version {
            self.current.with_newer.insert(position);
            self.current.newer_version =
                ctx.resolver_of(&self.client.key).join(&self.current.newer_version, &token);
        }
        if let State::Written { at_us } = self.state {
            ctx.counters.lag.record(ctx.now.mono_us - at_us);
        }
        self.reply_if_durable(ctx);
    }

    /// Replies to the client if W owners have stored the version durably, and none of these holds a
    /// newer one. The reply must contain the version token. If the creating owner's message with
    /// the token was lost, even W acknowledgements are not enough.
    fn reply_if_durable(&mut self, ctx: &mut StepContext) {
        let CurrentAttempt { issued, stored, with_newer, .. } = &self.current;
        let Some(issued) = issued else { return };
        let in_time = ctx.now.mono_us < self.ends_us;
        if self.state != State::Waiting || !in_time || !self.quorum.is_met(*stored) {
            return;
        }
        let visible = stored.minus(*with_newer);
        if self.is_reissued || self.quorum.is_met(visible) {
            self.state = State::Written { at_us: ctx.now.mono_us };
            let stand_ins = stored.intersection(self.owners.stand_ins()).len() as u32;
            let reply = Reply::Written { context: issued.token.clone(), stand_ins };
            // It stays until all owners have answered, but nothing is sent again.
            (self.change, self.restored) = (Change::Delete, None);
            if let Some(issued) = &mut self.current.issued {
                issued.record = Record::default();
            }
            return conclude(ctx, self.client.tag, self.client.kind, reply);
        }
        let slow = ctx.membership.slow(&self.owners, ctx.now.mono_us);
        if !self.quorum.is_met(visible.union(self.current.awaited().minus(slow))) {
            self.reissue(ctx);
        }
    }

    /// Creates the version again, with a timestamp above the newer version that an owner holds.
    fn reissue(&mut self, ctx: &mut StepContext) {
        // Others may have read the value long ago, and replaced it. It must not come back.
        if ctx.now.mono_us >= self.young_until_us {
            self.maybe_done = true;
            let why = "an owner has a newer version, which may have replaced this write";
            return self.fail(ctx, self.too_many_refused(why.to_string()));
        }
        let seen = self.context.as_deref().unwrap_or_default();
        self.context =
            Some(ctx.resolver_of(&self.client.key).join(seen, &self.current.newer_version));
        (self.is_reissued, self.maybe_done) = (true, true);
        ctx.reached(Branch::ReissuedVersion);
        self.follow_up = Some(FollowUp::AttemptAgain);
    }

    pub fn refused(&mut self, ctx: &mut StepContext, id: RequestId, from: NodeId, reason: Refused) {
        let Some(position) = self.owners.position(from) else { return };
        if self.current.issued.is_none() {
            if self.current.issuer == Some(position) && self.current.refused.insert(position) {
                self.not_issued(ctx, position, reason);
            }
            return;
        }
        if reason == Refused::EarlierIncarnation
            && self.state == State::Waiting
            && let Some(issued) = self.current.issued.as_ref().filter(|_| !self.is_issuer(from))
            && self.restarted.insert(position)
        {
            // This node may know the present one now. The earlier one may have stored the version.
            self.maybe_done = true;
            let (request, record) = (self.request(id, position), issued.record.clone());
            return ctx.send(from, Message::Merge { request, record, replaces: None });
        }
        if matches!(reason, Refused::Unreadable { .. }) {
            self.follow_up = Some(FollowUp::Rebuild);
        }
        if !self.current.refused.insert(position) || self.state != State::Waiting {
            return;
        }
        self.maybe_done |= reason.may_have_issued();
        if self.quorum.is_met(self.current.stored.union(self.current.awaited())) {
            self.reply_if_durable(ctx);
            if matches!(reason, Refused::OtherEpoch { .. }) && self.is_waiting() {
                self.limit_wait_for_the_others(ctx);
            }
        } else if matches!(reason, Refused::OtherEpoch { .. }) {
            self.wait_for_topology(ctx);
        } else {
            let what = describe(from, &reason);
            let failure = match reason {
                Refused::Overloaded if !self.may_be_stored() => Failure::Overloaded { what },
                _ => self.too_many_refused(what),
            };
            self.fail(ctx, failure);
        }
    }

    /// The owner that should create the version has refused. Asks another owner, if that is safe:
    /// the first owner may have created a version anyway, and the next attempt must be able to
    /// replace it.
    fn not_issued(&mut self, ctx: &mut StepContext, owner: usize, reason: Refused) {
        if matches!(reason, Refused::OtherEpoch { .. }) {
            return self.wait_for_topology(ctx);
        }
        if reason != Refused::EarlierIncarnation || !self.restarted.insert(owner) {
            self.declined.insert(owner);
        }
        let from = self.owners.at(owner);
        let is_safe = !reason.may_have_issued() || self.add_attempt_to_context(ctx);
        self.maybe_done |= reason.may_have_issued();
        // After a freeze, an owner can take a deadline for past that is still far away.
        let is_mistaken =
            reason == Refused::Expired && ctx.now.mono_us + self.hedge_after_us < self.ends_us;
        if is_safe && (reason.is_of_the_owner() || is_mistaken) && !self.may_issue(ctx).is_empty() {
            self.follow_up = Some(FollowUp::AttemptAgain);
            return;
        }
        let failure = match reason {
            _ if self.maybe_done => self.too_many_refused(describe(from, &reason)),
            Refused::Resolver(why) => Failure::RejectedByResolver(why),
            Refused::Overloaded => Failure::Overloaded { what: describe(from, &reason) },
            Refused::Expired => self.timed_out(),
            _ => self.too_many_refused(describe(from, &reason)),
        };
        self.fail(ctx, failure);
    }

    /// Adds the version that the current attempt may have created to the context. So the next
    /// attempt replaces it. Returns false if the resolver does not support this.
    fn add_attempt_to_context(&mut self, ctx: &StepContext) -> bool {
        let Some(token) = ctx.resolver_of(&self.client.key).attempted(self.current.name) else {
            return false;
        };
        let seen = self.context.as_deref().unwrap_or_default();
        self.context = Some(ctx.resolver_of(&self.client.key).join(seen, &token));
        true
    }

    /// How many owners have acknowledged the version, and how many are needed.
    fn progress(&self) -> (u32, u32) {
        let is_issued = self.current.issued.is_some();
        self.quorum.progress(if is_issued { self.current.stored } else { Set::default() })
    }

    fn too_many_refused(&self, reason: String) -> Failure {
        let (acks, needed) = self.progress();
        Failure::Refused { acks, needed, reason, maybe_done: self.may_be_stored() }
    }

    fn timed_out(&self) -> Failure {
        let (acks, needed) = self.progress();
        Failure::TimedOut { acks, needed, maybe_done: self.may_be_stored() }
    }

    fn fail(&mut self, ctx: &mut StepContext, failure: Failure) {
        let failure = in_doubt_if(self.may_be_stored(), failure);
        self.state = State::Failed;
        conclude(ctx, self.client.tag, self.client.kind, Reply::Failed(failure));
    }

    /// The connection to an owner is lost. If this owner should have created the version, another
    /// one is asked.
    pub fn disconnected(&mut self, ctx: &mut StepContext, id: RequestId, lost: NodeId) {
        if self.owners.position(lost).is_some_and(|it| self.current.relays.contains(it)) {
            self.bypass_relays(ctx, id);
        }
        if self.is_waiting() && self.current.issued.is_none() && self.is_issuer(lost) {
            self.replace_issuer(ctx);
        }
    }

    /// The owner that should create the version does not answer. Asks another one.
    fn replace_issuer(&mut self, ctx: &mut StepContext) {
        if let Some(issuer) = self.current.issuer {
            if !self.add_attempt_to_context(ctx) {
                return ctx.reached(Branch::UnknownIncrement);
            }
            ctx.reached(Branch::SecondAttempt);
            self.silent.insert(issuer);
            if self.may_issue(ctx).minus(self.silent).is_empty() {
                // Each gets another turn. Otherwise all further attempts might ask a dead one.
                self.silent = Set::one(issuer);
            }
            self.maybe_done = true;
            self.hedge_after_us *= 2;
            ctx.counters.hedges += 1;
        }
        self.follow_up = Some(FollowUp::AttemptAgain);
    }

    /// Does what is due now. Returns when to call this again, or None if the request has ended.
    pub fn sweep(&mut self, ctx: &mut StepContext, id: RequestId) -> Option<u64> {
        let now_us = ctx.now.mono_us;
        if now_us >= self.deadline_us || self.is_given_up(ctx) {
            if self.is_waiting() {
                let failure = self.timed_out();
                self.fail(ctx, failure);
            }
            return None;
        }
        if self.is_waiting() && now_us >= self.ends_us && self.current.issued.is_some() {
            self.issued_before = self.current.issued.take();
            self.follow_up = Some(FollowUp::AttemptAgain);
            return Some(self.deadline_us);
        }
        let is_overdue = self.current.retry_at_us.take_if(|at_us| *at_us <= now_us).is_some();
        if is_overdue && self.is_waiting() && self.current.issued.is_some() {
            self.wait_for_topology(ctx);
        }
        if self.is_waiting() && now_us >= self.resume_at_us {
            self.resume_at_us = u64::MAX;
            self.follow_up = Some(FollowUp::AttemptAgain);
            return Some(self.deadline_us);
        }
        if now_us >= self.bypass_at_us() {
            self.end_relaying(ctx, id);
        }
        if now_us >= self.hedge_at_us && self.resume_at_us == u64::MAX {
            self.hedge_at_us = u64::MAX;
            let remote = self.current.relays.union(self.current.relayed);
            for position in self.current.awaited().minus(remote).positions() {
                ctx.membership.found_slow(self.owners.at(position), now_us);
            }
            if self.is_waiting() && self.current.issued.is_none() {
                self.replace_issuer(ctx);
            } else if self.is_waiting() && self.quorum.is_met(self.current.stored) {
                self.reissue(ctx);
            }
        }
        let next_us = if now_us < self.ends_us { self.ends_us } else { self.deadline_us };
        let resume_us = if self.is_waiting() { self.resume_at_us } else { u64::MAX };
        Some(self.hedge_at_us.min(next_us).min(resume_us).min(self.bypass_at_us()))
    }
}
