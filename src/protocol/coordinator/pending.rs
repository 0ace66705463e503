//! What a coordinator does for one request: a read, a write, a Paxos proposal, or a scan.

use super::gather::Completion;
use super::proposal::Proposal;
use super::read::Read;
use super::scan::Scan;
use super::write::Write;
use crate::context::StepContext;
use crate::context::purpose::Purpose;
use crate::context::watch::Sight;
use crate::{ClientTag, Counters, Outcomes};
use bytes::Bytes;
use quorate_api::{Failure, Level, Message, Operation, Reply, RequestId};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Issued;

/// A request that this node coordinates.
pub(super) enum Pending {
    Read(Read),
    Write(Write),
    Proposal(Proposal),
    Scan(Box<Scan>),
}

/// What the coordinator has to do after a request has handled an event.
pub(super) enum FollowUp {
    /// Attempt the request again, with another id.
    AttemptAgain,
    /// Call `sweep` at this time, in microseconds.
    LookAt(u64),
    /// Begin a delete. A read has found the versions that it deletes, and `context` names them.
    Delete { context: Bytes },
    /// A majority has promised: compute the value to propose.
    Decide,
    /// All owners have refused the value of this round.
    Retract { round: Bytes },
    /// Rebuild a damaged copy from the copies of the other owners.
    Rebuild,
    /// Read these keys for a scan, which knows them by their indexes.
    Gather(Vec<(usize, ClientRequest)>),
}

/// The part of a client's request that reads and writes have in common.
#[derive(Clone)]
pub(super) struct ClientRequest {
    pub tag: ClientTag,
    pub kind: Kind,
    pub key: Bytes,
    pub level: Option<Level>,
    pub timeout_ms: Option<u32>,
    /// Whether other nodes count for owners that are down.
    pub sloppy: bool,
}

/// The kind of a request. There are counters for each kind.
#[derive(Clone, Copy, Debug)]
pub(super) enum Kind {
    Get,
    GetNewest,
    Put,
    Delete,
    Increment,
    /// An increment that asks for the new number.
    Sum,
    Scan,
}

impl Kind {
    pub fn of(operation: &Operation) -> Kind {
        match operation {
            Operation::Guarded(guarded) => Kind::of(&guarded.operation),
            Operation::Sum(_) => Kind::Sum,
            Operation::Get => Kind::Get,
            Operation::GetNewest => Kind::GetNewest,
            Operation::Put { .. }
            | Operation::Restore(_)
            | Operation::Set(_)
            | Operation::Atomic(_) => Kind::Put,
            Operation::Scan(_) => Kind::Scan,
            Operation::Delete => Kind::Delete,
            Operation::Increment(_) => Kind::Increment,
        }
    }

    fn outcomes(self, counters: &mut Counters) -> &mut Outcomes {
        match self {
            Kind::Get | Kind::GetNewest => &mut counters.gets,
            Kind::Put => &mut counters.puts,
            Kind::Scan => &mut counters.scans,
            Kind::Delete => &mut counters.deletes,
            Kind::Increment | Kind::Sum => &mut counters.increments,
        }
    }
}

/// Sends the only reply to a request, and counts the outcome.
pub(super) fn conclude(ctx: &mut StepContext, tag: ClientTag, kind: Kind, reply: Reply) {
    let outcomes = kind.outcomes(ctx.counters);
    match &reply {
        // The counters are of clients' requests.
        _ if tag == crate::context::OWN_TAG => {}
        Reply::Read(_) | Reply::Written { .. } | Reply::Sum(_) => outcomes.done += 1,
        Reply::Failed(Failure::TooFewReplicas { .. }) => outcomes.too_few_replicas += 1,
        Reply::Failed(Failure::TimedOut { .. }) => outcomes.timed_out += 1,
        Reply::Failed(Failure::Overloaded { .. }) => outcomes.overloaded += 1,
        Reply::Failed(Failure::RateLimited { .. }) => outcomes.rate_limited += 1,
        Reply::Failed(Failure::Invalid(_) | Failure::RejectedByResolver(_)) => {
            outcomes.invalid += 1;
        }
        Reply::Failed(_) => outcomes.refused += 1,
    }
    ctx.reply(tag, reply);
}

impl Pending {
    pub fn key(&self) -> Option<&Bytes> {
        match self {
            Pending::Read(read) => Some(read.key()),
            Pending::Write(write) => Some(write.key()),
            Pending::Proposal(proposal) => Some(proposal.key()),
            Pending::Scan(_) => None,
        }
    }

    pub fn is_waiting(&self) -> bool {
        match self {
            Pending::Read(read) => read.is_waiting(),
            Pending::Write(write) => write.is_waiting(),
            Pending::Proposal(proposal) => proposal.is_waiting(),
            Pending::Scan(scan) => scan.is_waiting(),
        }
    }

    #[inline]
    fn origin(&self) -> (ClientTag, Purpose) {
        match self {
            Pending::Read(read) => (read.client.tag, read.purpose()),
            Pending::Write(write) => (write.client.tag, Purpose::Reply),
            Pending::Proposal(proposal) => (proposal.client.tag, proposal.purpose),
            Pending::Scan(scan) => (scan.client.tag, Purpose::Reply),
        }
    }

    /// That it begins.
    pub fn sight(&self, id: RequestId) -> Sight {
        let (client, purpose) = (self.waiting_client(), self.origin().1);
        Sight::Begun { id, client, purpose, key: self.key().cloned() }
    }

    /// None: a job has begun it, or its client has the reply.
    #[inline]
    pub fn waiting_client(&self) -> Option<ClientTag> {
        let (tag, purpose) = self.origin();
        let is_of_client = matches!(purpose, Purpose::Reply | Purpose::Delete);
        (is_of_client && tag != crate::context::OWN_TAG && self.is_waiting()).then_some(tag)
    }

    pub fn is_finished(&self) -> bool {
        match self {
            Pending::Read(read) => read.is_finished(),
            Pending::Write(write) => write.is_finished(),
            Pending::Proposal(proposal) => !proposal.is_waiting(),
            Pending::Scan(scan) => !scan.is_waiting(),
        }
    }

    pub fn answer(&mut self, ctx: &mut StepContext, id: RequestId, from: NodeId, message: Message) {
        match (self, message) {
            (Pending::Write(write), Message::Applied { record, token, .. }) => {
                write.applied(ctx, id, from, Issued { record, token });
            }
            (Pending::Write(write), Message::Stored { newer_version, .. }) => {
                write.stored(ctx, from, newer_version);
            }
            (Pending::Write(write), Message::Refused { reason, .. }) => {
                write.refused(ctx, id, from, reason);
            }
            (Pending::Read(read), Message::Found { record, .. }) => {
                read.found(ctx, id, from, record);
            }
            (Pending::Read(read), Message::Stored { newer_version, .. }) => {
                read.repaired(ctx, id, from, newer_version.is_some());
            }
            (Pending::Read(read), Message::Refused { reason, .. }) => {
                read.refused(ctx, id, from, reason);
            }
            (Pending::Proposal(proposal), Message::Found { record, .. }) => {
                proposal.found(ctx, id, from, record);
            }
            (Pending::Proposal(proposal), Message::Stored { .. }) => proposal.accepted(ctx, from),
            (Pending::Proposal(proposal), Message::Refused { reason, .. }) => {
                proposal.refused(ctx, id, from, reason);
            }
            (Pending::Scan(scan), message) => scan.answer(ctx, from, message),
            _ => ctx.counters.late_dropped += 1,
        }
    }

    /// Begins the request, or attempts it again with a new id. Returns when `sweep` must be called.
    pub fn begin(&mut self, ctx: &mut StepContext, id: RequestId) -> u64 {
        match self {
            Pending::Read(read) => read.begin(ctx, id),
            Pending::Write(write) => write.begin(ctx, id),
            Pending::Proposal(proposal) => proposal.begin(ctx, id),
            Pending::Scan(scan) => scan.begin(ctx, id),
        }
    }

    pub fn is_write(&self) -> bool {
        match self {
            Pending::Read(_) | Pending::Scan(_) => false,
            Pending::Write(_) => true,
            Pending::Proposal(proposal) => proposal.is_write(),
        }
    }

    /// Does what is due now. Returns when to call this again, or None if the request has ended.
    pub fn sweep(&mut self, ctx: &mut StepContext, id: RequestId) -> Option<u64> {
        match self {
            Pending::Read(read) => read.sweep(ctx, id),
            Pending::Write(write) => write.sweep(ctx, id),
            Pending::Proposal(proposal) => proposal.sweep(ctx, id),
            Pending::Scan(scan) => scan.sweep(ctx),
        }
    }

    /// The delay that the selection strategy has named for a read is over.
    pub fn hedge_early(&mut self, ctx: &mut StepContext, id: RequestId) {
        match self {
            Pending::Read(read) => read.hedge_early(ctx, id),
            Pending::Proposal(proposal) => proposal.hedge_early(ctx, id),
            Pending::Write(_) | Pending::Scan(_) => {}
        }
    }

    /// Brings the ends of the request and of its attempt forward. Returns the new deadline.
    pub fn age(&mut self, by_us: u64) -> u64 {
        match self {
            Pending::Read(read) => read.age(by_us),
            Pending::Write(write) => write.age(by_us),
            Pending::Scan(scan) => scan.age(by_us),
            Pending::Proposal(it) => {
                it.ends_us = it.ends_us.saturating_sub(by_us);
                it.deadline_us = it.deadline_us.saturating_sub(by_us);
                it.deadline_us
            }
        }
    }

    /// Of a request that has just stopped waiting. None: no job began it.
    pub fn completion(&mut self, ctx: &StepContext) -> Option<Box<Completion>> {
        match self {
            Pending::Read(read) => read.completion(ctx),
            Pending::Proposal(proposal) => proposal.ending()?.completion.take(),
            Pending::Write(_) | Pending::Scan(_) => None,
        }
    }

    pub fn take_follow_up(&mut self) -> Option<FollowUp> {
        match self {
            Pending::Read(read) => read.follow_up.take(),
            Pending::Write(write) => write.follow_up.take(),
            Pending::Proposal(proposal) => proposal.follow_up.take(),
            Pending::Scan(scan) => scan.follow_up.take(),
        }
    }
}
