//! Gather and repair: reads one key from its owners on behalf of a job, and repairs stale copies.
//!
//! Handoff, fallback copies, tombstone collection and scans all use it. A linearizable key is read
//! through Paxos. Each call ends in exactly one [`Completion`], even if the read cannot begin.

use super::handoff::Delivery;
use super::register::Action;
use super::{ClientRequest, Coordinator, Kind, Pending, Proposal, Purpose, Read};
use crate::key_protocol::KeyProtocol;
use crate::routing::Set;
use crate::step_context::StepContext;
use bytes::Bytes;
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
            Purpose::Collect { .. } => {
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
        let may_be_register = matches!(
            purpose,
            Purpose::Handoff { .. } | Purpose::Scan { .. } | Purpose::Collect { .. }
        );
        if may_be_register && let KeyProtocol::Paxos { .. } = ctx.protocol_of(&request.key) {
            let request = ClientRequest { level: None, ..request };
            let proposal = Proposal::new(ctx, request, self.register_read(purpose), None)?;
            return Ok(Pending::Proposal(proposal.gathering(ctx, purpose)));
        }
        let level = self.background_level(purpose).or(request.level);
        let read = Read::new(ctx, ClientRequest { level, ..request }, purpose)?;
        let read = read.without(ctx, |owner| self.handoff.leaves_out(owner));
        let read = read.ok_or(Failure::TooFewReplicas { needed: 1, alive: 0 })?;
        Ok(Pending::Read(read.with_copy(copy)))
    }

    /// Hands a completion to its job.
    pub(super) fn complete(&mut self, ctx: &mut StepContext, completion: Completion) {
        match completion {
            Completion::Handoff { key, to, delivery, bytes, silent } => {
                self.handoff.saw(bytes, silent);
                self.handoff.ended(ctx, to, &key, delivery);
                self.handoff.go_on(ctx);
            }
            Completion::HandBack { key, without } => {
                self.stand_ins.ended(ctx, &key, without);
                self.stand_ins.go_on(ctx);
            }
            Completion::Collect { key, purpose, result, has_differed } => {
                if let Some(next) = self.collection.read(ctx, &key, purpose, result, has_differed) {
                    self.gather(ctx, ClientRequest::internal(key), next, None);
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
