//! The coordinator is the node that the client has asked. It finds the owners of the key, sends
//! messages to them, counts their answers, and replies to the client.
//!
//! ```text
//!              admitted             enough answers: reply            all have answered
//!   request ─────────────► waiting ──────────────────────► lingering ──────────────────► removed
//!                             │ deadline, or too many refusals  │ deadline, or too many linger
//!                             └────────► failure: removed       └───────► removed
//! ```
//!
//! The coordinator keeps a request for a while after the reply (it "lingers"), since more replicas
//! will answer. Their acknowledgements of a write show the replication lag, and a replica that
//! sends a stale record is repaired.
//!
//! # Invariants
//!
//! * Every request gets exactly one reply, at most one tick of the timer wheel after its deadline.
//! * If a replica acknowledges a write twice, it counts once.
//! * An answer is dropped if its request is no longer pending.
//! * An answer counts only for the message that it answers. So each attempt has a new id, and so
//!   has the Accept that follows a Prepare.
//! * A failure says "not done" only if no message that was sent can still take effect.
//! * At most `limits.in_flight` requests wait, and at most as many linger. The node's one proposal
//!   for the next epoch comes on top, since the others may be waiting for just that epoch.
//! * What lingers takes no memory that a waiting request needs.

mod admission;
mod anti_entropy;
mod background;
pub(crate) mod census;
mod changing;
mod fallbacks;
mod gather;
mod guard;
mod handoff;
mod nearby;
mod participants;
mod pending;
mod proposal;
mod read;
mod recorder;
mod recount;
mod register;
pub(crate) mod relay;
mod request;
mod restore;
mod scan;
mod slack;
mod streaks;
mod turns;
mod wheel;
mod write;

use super::{ClientTag, Effect, InFlight, Timer};
use crate::context::StepContext;
use crate::context::UNTRACKED;
use crate::context::table::Table;
use crate::records::key_protocol::KeyProtocol;
use crate::time::peer_clocks::Sender;
use bytes::Bytes;
use quorate_api::{Failure, Message, Operation, Refused, Reply, Request, RequestId};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Change;
use quorate_strategies::handoff::Kept;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use wheel::Wheel;

use crate::context::purpose::Purpose;
use crate::removal::collection::Collection;
use admission::Admission;
use anti_entropy::AntiEntropy;
use fallbacks::StandIns;
use handoff::Handoff;
use pending::{ClientRequest, FollowUp, Kind, Pending, conclude};
use proposal::Proposal;
use read::Read;
use recorder::Recorder;
use register::Action;
pub use register::apply_atomic;
pub(crate) use request::sets_expiry;
use scan::Scan;
pub use turns::Preparation;
use turns::Turns;
use write::Write;

/// While so many requests wait, further ones get no longer timeout than the usual one. Otherwise a
/// client could leave behind an hour of work, and no room for others.
const PATIENT: usize = 256;

/// The most rebuilds at a time, since each waits for a write timeout. They take no more than a
/// quarter of `limits.in_flight`.
const REBUILDS: usize = 64;

pub(crate) struct Coordinator {
    pending: Table<Pending>,
    wheel: Wheel,
    /// When the `Sweep` timer fires, if it is set.
    sweep_at_us: Option<u64>,
    admission: Admission,
    /// Requests whose client still waits, by kind.
    reads: usize,
    writes: usize,
    /// Requests that have their reply, oldest first. Some were removed from `pending` since.
    lingering: VecDeque<RequestId>,
    turns: Turns,
    /// See `slack.rs`.
    needs_all_until_us: u64,
    /// The reads that rebuild damaged copies, at most one for each key. Some have ended since.
    rebuilds: BTreeMap<Bytes, RequestId>,
    pub handoff: Handoff,
    /// Nodes whose hints all name writes that an owner in this data centre has.
    repairable_here: BTreeSet<NodeId>,
    anti_entropy: AntiEntropy,
    collection: Collection,
    pub stand_ins: StandIns,
    pub recorder: Recorder,
    /// Used by `sweep` alone. It is stored here to reuse its memory.
    due: Vec<RequestId>,
}

impl Coordinator {
    /// Request ids begin at `sequence`, which differs for each start of a node. So a late answer to
    /// an earlier incarnation of the node matches no request.
    pub fn new(
        now_us: u64,
        sequence: u64,
        members: impl IntoIterator<Item = NodeId>,
        settings: &crate::Settings,
    ) -> Self {
        Coordinator {
            pending: Table::new(sequence),
            wheel: Wheel::new(now_us, &settings.timing),
            admission: Admission::new(sequence, &settings.limits),
            sweep_at_us: None,
            reads: 0,
            writes: 0,
            lingering: VecDeque::new(),
            turns: Turns::new(sequence),
            needs_all_until_us: 0,
            repairable_here: BTreeSet::new(),
            rebuilds: BTreeMap::new(),
            handoff: Handoff::new(now_us, sequence, members),
            anti_entropy: AntiEntropy::new(sequence),
            collection: Collection::default(),
            stand_ins: StandIns::default(),
            recorder: Recorder::default(),
            due: Vec::new(),
        }
    }

    pub fn client(&mut self, ctx: &mut StepContext, tag: ClientTag, request: Request) {
        let kind = Kind::of(&request.operation);
        if let Err(failure) = self.admit(ctx, tag, kind, request) {
            conclude(ctx, tag, kind, Reply::Failed(failure));
        }
    }

    fn admit(
        &mut self,
        ctx: &mut StepContext,
        tag: ClientTag,
        kind: Kind,
        mut request: Request,
    ) -> Result<(), Failure> {
        let protocol = ctx.protocol_of(&request.key);
        let kept_expiry = guard::pass(ctx, protocol, &mut request)?;
        if let Operation::Sum(by) = request.operation {
            request.operation = Operation::Increment(by);
        }
        if tag != crate::context::OWN_TAG {
            request::check(ctx, protocol, &request)?;
            if !matches!(kind, Kind::Scan) {
                self.admission.count(ctx, &request.key)?;
            }
            changing::raise_level(ctx, &mut request)?;
            request::apply_defaults(ctx, &mut request);
            self.require_room(ctx)?;
        }
        let limit = ctx.settings.limits.in_flight;
        let Request { key, operation, level, context, timeout_ms, sloppy } = request;
        let timing = &ctx.settings.timing;
        let usual_ms = timing.read_timeout_ms.max(timing.write_timeout_ms);
        let is_crowded = self.reads + self.writes >= PATIENT.min(limit.div_ceil(2));
        let timeout_ms = timeout_ms.map(|ms| if is_crowded { ms.min(usual_ms) } else { ms });
        let sloppy = sloppy.unwrap_or(ctx.settings.replication.sloppy);
        let asked = ClientRequest { tag, kind, key, level, timeout_ms, sloppy };
        let writes = !operation.is_read();
        if let (true, Some(suspended_ms)) = (writes, ctx.suspended_ms) {
            let what = format!(
                "this node was suspended for {suspended_ms} ms, and the write may be as old"
            );
            return Err(Failure::Overloaded { what });
        }
        if writes && ctx.is_ahead {
            return Err(Failure::Overloaded { what: crate::time::clock::CLOCK_AHEAD.to_string() });
        }
        let pending = match (operation, protocol) {
            (Operation::Scan(query), _) => Pending::Scan(Box::new(Scan::new(ctx, asked, *query)?)),
            (Operation::Restore(record), _) => self.restore(ctx, asked, protocol, record)?,
            (operation, KeyProtocol::Paxos { .. }) => {
                let action = match operation {
                    Operation::GetNewest => Action::GetVersioned,
                    Operation::Atomic(atomic) => Action::Atomic(atomic),
                    Operation::Increment(by) if matches!(kind, Kind::Sum) => Action::Sum(by),
                    other => {
                        request::change(ctx, other, kept_expiry).map_or(Action::Get, Action::Change)
                    }
                };
                let proposal = Proposal::new(ctx, asked, action, context)?;
                Pending::Proposal(proposal.admit(ctx, &mut self.admission)?)
            }
            (operation, KeyProtocol::Quorum(_)) => {
                let change = request::change(ctx, operation, kept_expiry);
                return self.admit_for_key(ctx, asked, change, context);
            }
        };
        self.begin(ctx, pending);
        Ok(())
    }

    fn require_room(&self, ctx: &StepContext) -> Result<(), Failure> {
        let limit = ctx.settings.limits.in_flight;
        if self.reads + self.writes >= limit {
            let what = format!("this node coordinates {limit} requests, its limit");
            return Err(Failure::Overloaded { what });
        }
        Ok(())
    }

    fn admit_for_key(
        &mut self,
        ctx: &mut StepContext,
        asked: ClientRequest,
        change: Option<Change>,
        context: Option<Bytes>,
    ) -> Result<(), Failure> {
        let pending = match change {
            None => {
                let read = Read::new(ctx, asked, Purpose::Reply)?;
                self.note_level(&read, ctx.now.mono_us);
                Pending::Read(read)
            }
            // A delete without a context deletes the versions that a read finds. A single owner
            // may not have them all.
            Some(change) if context.is_none() && request::removes(ctx, &asked.key, &change) => {
                let mut read = Read::new(ctx, asked, Purpose::Delete)?;
                read.then = Some(change.into());
                Pending::Read(read)
            }
            Some(change) => {
                Pending::Write(Write::new(ctx, &mut self.admission, asked, change, context)?)
            }
        };
        self.begin(ctx, pending);
        Ok(())
    }

    fn insert(&mut self, pending: Pending) -> RequestId {
        let count = if pending.is_write() { &mut self.writes } else { &mut self.reads };
        *count += 1;
        self.pending.insert(pending)
    }

    fn begin(&mut self, ctx: &mut StepContext, pending: Pending) {
        let rebuilt = match &pending {
            Pending::Read(read) if read.purpose() == Purpose::Rebuild => Some(read.key().clone()),
            _ => None,
        };
        let kept_bytes = match &pending {
            Pending::Write(write) => write.kept_bytes(ctx),
            Pending::Scan(scan) => scan.bytes,
            _ => 0,
        };
        let id = self.insert(pending);
        self.admission.keep(id, kept_bytes);
        if let Some(key) = rebuilt {
            self.rebuilds.insert(key, id);
        }
        match self.waits_for_turn(ctx, id) {
            Some(until_us) => self.wheel.insert(id, until_us),
            None => self.start(ctx, id),
        }
    }

    fn start(&mut self, ctx: &mut StepContext, id: RequestId) {
        if let Some(Pending::Proposal(proposal)) = self.pending.get_mut(id) {
            proposal.count(ctx, &mut self.admission);
        }
        let mut look_at_us = 0;
        self.touch(ctx, id, |pending, ctx| {
            ctx.loopback.watch(ctx.out, || pending.sight(id));
            look_at_us = pending.begin(ctx, id);
        });
        self.wheel.insert(id, look_at_us);
    }

    /// Handles an answer of a replica.
    pub fn answer(
        &mut self,
        ctx: &mut StepContext,
        id: RequestId,
        (from, sender): (NodeId, Sender),
        message: Message,
    ) {
        if id == UNTRACKED {
            return;
        }
        let has_refused = matches!(message, Message::Refused { .. });
        ctx.membership.selecting.answered(id, from, ctx.now.mono_us, has_refused);
        let held = match self.pending.get_mut(id) {
            Some(pending) => {
                self.recorder.heard(ctx.now.mono_us, pending, from, &message);
                self.admission.hold(id, message)
            }
            None => Some(message),
        };
        if self.admission.is_newly_short(ctx.now.mono_us) {
            self.hurry(ctx);
        }
        let Some(message) = held else { return };
        if let Message::Refused { reason: Refused::DiskFull | Refused::ReadOnly, .. } = message {
            self.stand_ins.refusing.insert(from);
        }
        self.touch(ctx, id, |pending, ctx| {
            if let (Pending::Read(read), false) = (&mut *pending, has_refused) {
                read.heard(ctx, from, sender);
            }
            pending.answer(ctx, id, from, message);
        });
    }

    /// Requests with long timeouts must not keep the room from all others for so long.
    fn hurry(&mut self, ctx: &StepContext) {
        for id in self.pending.ids() {
            let deadline_us = match self.pending.get_mut(id) {
                Some(Pending::Read(read)) => read.hurry(ctx),
                Some(Pending::Write(write)) => write.hurry(ctx),
                Some(Pending::Proposal(proposal)) => proposal.hurry(ctx),
                Some(Pending::Scan(scan)) => scan.hurry(ctx),
                None => None,
            };
            deadline_us.into_iter().for_each(|at_us| self.wheel.insert(id, at_us));
        }
    }

    /// The connection to a peer is lost. Requests that wait for an answer of this peer ask another
    /// node at once.
    pub fn disconnected(&mut self, ctx: &mut StepContext, peer: NodeId) {
        for id in self.pending.ids() {
            self.touch(ctx, id, |pending, ctx| match pending {
                Pending::Read(read) => read.disconnected(ctx, id, peer),
                Pending::Write(write) => write.disconnected(ctx, id, peer),
                Pending::Scan(scan) => scan.disconnected(ctx, peer),
                Pending::Proposal(proposal) => proposal.disconnected(ctx, id, peer),
            });
        }
    }

    /// Handles the requests that have reached their deadline, or should ask further replicas.
    pub fn sweep(&mut self, ctx: &mut StepContext) {
        if self.sweep_at_us.take_if(|at_us| *at_us <= ctx.now.mono_us).is_none() {
            // The request for which the timer was set has ended.
            return;
        }
        while let Some(id) = ctx.membership.selecting.take_hedge(ctx.now.mono_us) {
            if self.pending.contains(id) {
                self.touch(ctx, id, |pending, ctx| pending.hedge_early(ctx, id));
            }
        }
        let mut due = std::mem::take(&mut self.due);
        self.wheel.take_due(ctx.now.mono_us, &mut due);
        for id in due.drain(..) {
            if !self.pending.contains(id) {
                continue;
            }
            let mut look_again = None;
            self.touch(ctx, id, |pending, ctx| look_again = pending.sweep(ctx, id));
            match look_again {
                Some(at_us) => self.wheel.insert(id, at_us),
                None => self.remove(ctx, id),
            }
        }
        self.due = due;
        self.wheel.drop_ended(|id| self.pending.contains(id));
    }

    /// Makes all requests older, and ends those whose deadline has passed then.
    pub fn age(&mut self, ctx: &mut StepContext, by_us: u64) {
        self.age_requests(ctx, self.pending.ids(), by_us);
    }

    /// Lets the requests for some keys time out now, and the scans of some prefixes.
    pub fn end_requests(
        &mut self,
        ctx: &mut StepContext,
        keys: impl Fn(&[u8]) -> bool,
        prefixes: impl Fn(&[u8]) -> bool,
    ) {
        let mut ids = self.pending.ids();
        ids.retain(|id| match self.pending.get_mut(*id) {
            Some(Pending::Scan(scan)) => prefixes(scan.prefix()),
            other => other.and_then(|it| it.key()).is_some_and(|key| keys(key)),
        });
        self.age_requests(ctx, ids, u64::MAX);
    }

    fn age_requests(&mut self, ctx: &mut StepContext, mut ids: Vec<RequestId>, by_us: u64) {
        // All at first: one that ends may start the next one.
        ids.retain(|id| {
            self.pending.get_mut(*id).is_some_and(|it| it.age(by_us) <= ctx.now.mono_us)
        });
        for id in ids {
            self.touch(ctx, id, |pending, ctx| _ = pending.sweep(ctx, id));
            self.remove(ctx, id);
        }
    }

    /// Sets the timer for the next deadline, if a request is pending, or for a planned hedge.
    #[inline]
    pub fn arm_sweep(&mut self, hedge_us: Option<u64>, out: &mut Vec<Effect>) {
        let next_us = self.wheel.next_us();
        let next_us = hedge_us.map(|us| us.min(next_us.unwrap_or(us))).or(next_us);
        if next_us != self.sweep_at_us {
            self.sweep_at_us = next_us;
            out.extend(next_us.map(|at_us| Effect::Timer { at_us, timer: Timer::Sweep }));
        }
    }

    /// Lets one pending request handle an event, and then updates the counts and tables.
    fn touch(
        &mut self,
        ctx: &mut StepContext,
        id: RequestId,
        change: impl FnOnce(&mut Pending, &mut StepContext),
    ) {
        let Some(pending) = self.pending.get_mut(id) else {
            ctx.counters.late_dropped += 1;
            return;
        };
        let waited = pending.is_waiting();
        let mark = self.recorder.mark(ctx, pending);
        change(pending, ctx);
        if let Some(mark) = mark {
            self.recorder.sent(ctx, pending, &mark);
        }
        let follow_up = pending.take_follow_up();
        let settled = waited && !pending.is_waiting();
        let (mut ended, mut completion) = (None, None);
        if settled {
            let count = if pending.is_write() { &mut self.writes } else { &mut self.reads };
            *count -= 1;
            if let Pending::Write(write) = pending {
                self.admission.ended(ctx, write.admitted, write.is_done());
                self.admission.release(id);
            }
            if let Pending::Proposal(it) = pending
                && let Some(ending) = it.ending()
            {
                let (is_decided, chosen) = (ending.is_decided, ending.chosen.take());
                it.admitted.inspect(|write| self.admission.ended(ctx, *write, is_decided));
                ended = it.has_turn.then(|| (it.key().clone(), chosen));
            }
            completion = pending.completion(ctx);
        }
        let finished = pending.is_finished() || !pending.is_waiting() && self.admission.crowds(id);
        let next = follow_up.and_then(|follow_up| self.next(ctx, id, follow_up));
        if finished {
            self.remove(ctx, id);
        } else if settled {
            self.linger(ctx, id);
        }
        if let Some(pending) = next {
            self.begin(ctx, pending);
        }
        if let Some((key, chosen)) = ended {
            self.pass_turn(ctx, &key, chosen);
        }
        if let Some(completion) = completion {
            self.complete(ctx, *completion);
        }
    }

    /// Does what a request has asked for after an event. Returns the request to begin, if there is
    /// one.
    fn next(
        &mut self,
        ctx: &mut StepContext,
        id: RequestId,
        follow_up: FollowUp,
    ) -> Option<Pending> {
        match (follow_up, self.pending.get_mut(id)?) {
            (FollowUp::AttemptAgain, pending) => {
                let count = if pending.is_write() { &mut self.writes } else { &mut self.reads };
                *count -= 1;
                self.admission.release(id);
                self.pending.remove(id)
            }
            (FollowUp::Gather(reads), _) => {
                for (index, read) in reads {
                    self.gather(ctx, read, Purpose::Scan { scan: id, index }, None);
                }
                None
            }
            (FollowUp::Decide, _) => {
                self.decide(ctx, id);
                None
            }
            (FollowUp::Retract { round }, _) => {
                self.retract(id, &round);
                None
            }
            (FollowUp::LookAt(at_us), _) => {
                self.wheel.insert(id, at_us);
                None
            }
            (FollowUp::Delete { context }, Pending::Read(read)) => {
                let (request, change) = (read.client(ctx), *read.then.take()?);
                match Write::new(ctx, &mut self.admission, request.clone(), change, Some(context)) {
                    Ok(write) => return Some(Pending::Write(write)),
                    Err(failure) => {
                        conclude(ctx, request.tag, request.kind, Reply::Failed(failure))
                    }
                }
                None
            }
            (FollowUp::Rebuild, pending) => {
                let client = match pending {
                    Pending::Read(read) => read.client(ctx),
                    Pending::Write(write) => write.client(),
                    Pending::Proposal(_) | Pending::Scan(_) => return None,
                };
                let client = ClientRequest { level: None, timeout_ms: None, ..client };
                self.wheel.insert(id, ctx.now.mono_us);
                self.rebuilds.retain(|_, id| self.pending.contains(*id));
                let limit = ctx.settings.limits.in_flight;
                let is_free = !self.rebuilds.contains_key(&client.key)
                    && self.rebuilds.len() < REBUILDS.min(limit.div_ceil(4))
                    && self.reads + self.writes < limit;
                let read = is_free.then(|| Read::new(ctx, client, Purpose::Rebuild))?;
                read.ok().map(Pending::Read)
            }
            _ => None,
        }
    }

    /// Keeps a request after its reply, for late answers. If there are too many, removes the
    /// oldest. Otherwise a silent replica, until it is known to be down, could fill the table.
    fn linger(&mut self, ctx: &mut StepContext, id: RequestId) {
        while let Some(oldest) = self.lingering.front().copied() {
            let gone = !self.pending.contains(oldest);
            if !gone && self.lingering.len() < ctx.settings.limits.in_flight {
                break;
            }
            self.lingering.pop_front();
            self.remove(ctx, oldest);
        }
        self.lingering.push_back(id);
    }

    /// A request has ended. Owners that missed its write get a hint.
    fn remove(&mut self, ctx: &mut StepContext, id: RequestId) {
        let Some(pending) = self.pending.remove(id) else { return };
        self.admission.release(id);
        let Pending::Write(write) = pending else { return };
        write.count_unacknowledged(ctx);
        let Some((participants, stored)) = write.stored_by() else { return };
        for owner in ctx.owners(write.key()).as_slice() {
            let has_it = participants.position(*owner).is_some_and(|at| stored.contains(at));
            let down_for_ms = ctx.membership.down_for_us(*owner, ctx.now.mono_us) / 1_000;
            if !has_it && ctx.hint_keeper.kept(down_for_ms) != Kept::Nothing {
                let local = participants.sites.as_ref().map(|it| it.local.intersection(stored));
                self.note_source(ctx, *owner, local.is_some_and(|it| !it.is_empty()));
                self.handoff.note_if_room(ctx, *owner, write.key());
            } else if !has_it {
                ctx.counters.hints_dropped += 1;
            }
        }
    }

    /// For how long each member has owed the acknowledgement of its oldest write.
    pub fn unacknowledged(&self, now_us: u64) -> BTreeMap<NodeId, u64> {
        let mut oldest = BTreeMap::new();
        for pending in self.pending.values() {
            let Pending::Write(write) = pending else { continue };
            for owner in write.awaited() {
                let for_us = oldest.entry(owner).or_default();
                *for_us = now_us.saturating_sub(write.admitted.at_us).max(*for_us);
            }
        }
        oldest
    }

    pub fn in_flight(&self) -> InFlight {
        let waiting = self.reads + self.writes;
        InFlight {
            reads: self.reads,
            writes: self.writes,
            lingering: self.pending.len() - waiting,
            ..InFlight::default()
        }
    }
}

fn describe(from: NodeId, reason: &Refused) -> String {
    format!("{from}: {reason}")
}
