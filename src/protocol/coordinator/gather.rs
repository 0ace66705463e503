//! Gather and repair: reads one key from its owners on behalf of a job, and repairs stale copies.
//!
//! Handoff, fallback copies, tombstone collection and scans all use it. A linearizable key is read
//! through Paxos. Each call ends in exactly one [`Completion`], even if the read cannot begin.

use super::handoff::Delivery;
use super::register::Action;
use super::{ClientRequest, Coordinator, Kind, Pending, Proposal, Purpose, Read};
use crate::cluster::routing::Set;
use crate::context::StepContext;
use crate::records::key_protocol::KeyProtocol;
use bytes::Bytes;
use quorate_api::jobs::Job;
use quorate_api::{Failure, RequestId};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;

/// The record that enough owners hold after the repair.
pub(super) type Gathered = Result<Option<Record>, Failure>;

/// What a job learns of its read.
pub(super) enum Completion {
    /// `bytes`: the size of the record. `silent`: other owners that did not answer.
    Handoff {
        key: Bytes,
        to: NodeId,
        delivery: Delivery,
        bytes: usize,
        silent: Vec<NodeId>,
    },
    /// `without`: the live owners that have not taken the copy, if that is known.
    HandBack {
        key: Bytes,
        without: Option<Set>,
    },
    Collect {
        key: Bytes,
        purpose: Purpose,
        result: Gathered,
        has_differed: bool,
    },
    Scan {
        scan: RequestId,
        index: usize,
        result: Gathered,
    },
}

impl Completion {
    fn not_begun(key: Bytes, purpose: Purpose, failure: Failure) -> Option<Completion> {
        Some(match purpose {
            Purpose::Reply | Purpose::Delete | Purpose::Rebuild => return None,
            Purpose::Handoff { to } => {
                let (delivery, silent) = (Delivery::Skipped, Vec::new());
                Completion::Handoff { key, to, delivery, bytes: 0, silent }
            }
            Purpose::HandBack { .. } => Completion::HandBack { key, without: None },
            Purpose::Collect { .. } | Purpose::Expire => {
                Completion::Collect { key, purpose, result: Err(failure), has_differed: false }
            }
            Purpose::Scan { scan, index } => Completion::Scan { scan, index, result: Err(failure) },
        })
    }
}

impl ClientRequest {
    /// A read of the coordinator's own, with the default timeout.
    pub(super) fn internal(key: Bytes) -> ClientRequest {
        ClientRequest { tag: 0, kind: Kind::Get, key, level: None, timeout_ms: None, sloppy: false }
    }
}

impl Coordinator {
    /// Begins the read. If there is a `copy`, the owners also get that.
    pub(super) fn gather(
        &mut self,
        ctx: &mut StepContext,
        request: ClientRequest,
        purpose: Purpose,
        copy: Option<Record>,
    ) {
        let key = request.key.clone();
        match self.prepare(ctx, request, purpose, copy) {
            Ok(pending) => self.begin(ctx, pending),
            Err(failure) => {
                if let Some(completion) = Completion::not_begun(key, purpose, failure) {
                    self.complete(ctx, completion);
                }
            }
        }
    }

    /// A scan of records copies an expired value, and so needs no write.
    fn register_read(&mut self, purpose: Purpose) -> Action {
        let Purpose::Scan { scan, .. } = purpose else { return Action::Get };
        match self.pending.get_mut(scan) {
            Some(Pending::Scan(scan)) if scan.copies_records() => Action::Repair,
            _ => Action::Get,
        }
    }

    fn prepare(
        &mut self,
        ctx: &mut StepContext,
        request: ClientRequest,
        purpose: Purpose,
        copy: Option<Record>,
    ) -> Result<Pending, Failure> {
        self.require_room(ctx)?;
        let may_be_register = !matches!(purpose, Purpose::HandBack { .. });
        if may_be_register && let KeyProtocol::Paxos { .. } = ctx.protocol_of(&request.key) {
            if let Some(loss) = ctx.loss_of(&request.key) {
                let reason = loss.to_string();
                return Err(Failure::Refused { acks: 0, needed: 1, reason, maybe_done: false });
            }
            let request = ClientRequest { level: None, ..request };
            let proposal = Proposal::new(ctx, request, self.register_read(purpose), None)?;
            return proposal.gathering(ctx, purpose).map(Pending::Proposal);
        }
        let level = self.background_level(purpose).or(request.level);
        let read = Read::new(ctx, ClientRequest { level, ..request }, purpose)?;
        let read = read.without(ctx, |owner| self.handoff.leaves_out(owner));
        let read = read.ok_or(Failure::TooFewReplicas { needed: 1, alive: 0 })?;
        Ok(Pending::Read(read.with_copy(copy)))
    }

    /// Leaves a hint for each other owner. Its delivery also repairs this node.
    fn repair_register(&mut self, ctx: &mut StepContext, key: &[u8]) {
        let own = ctx.settings.id;
        for owner in ctx.routing.owners(key).iter().filter(|id| **id != own) {
            self.handoff.note(ctx, *owner, key);
        }
    }

    /// Hands a completion to its job.
    pub(super) fn complete(&mut self, ctx: &mut StepContext, completion: Completion) {
        match completion {
            Completion::Handoff { key, to, delivery, bytes, silent } => {
                ctx.jobs.pay(ctx.now.mono_us, 1, bytes);
                if delivery == Delivery::Done {
                    ctx.jobs.cost(Job::Handoff).sent.add(1, bytes);
                }
                self.handoff.saw(ctx.now.mono_us, bytes, silent);
                self.handoff.ended(ctx, to, &key, delivery);
                self.handoff.go_on(ctx);
            }
            Completion::HandBack { key, without } => {
                self.stand_ins.ended(ctx, &key, without);
                self.hand_back(ctx);
            }
            Completion::Collect { key, purpose, result, has_differed } => {
                if has_differed && ctx.protocol_of(&key).resolver().is_none() {
                    self.repair_register(ctx, &key);
                }
                match self.collection.read(ctx, &key, purpose, result, has_differed) {
                    Some(next) => self.gather(ctx, ClientRequest::internal(key), next, None),
                    None => self.check_tombstones(ctx),
                }
            }
            Completion::Scan { scan, index, result } => self.touch(ctx, scan, |pending, ctx| {
                if let Pending::Scan(scan) = pending {
                    scan.gathered(ctx, index, result);
                }
            }),
        }
    }
}
