//! The work of a coordinator for which no client waits: handoff, anti-entropy, and the removal of
//! tombstones. Each scans for keys, and then reads them from their owners.

use super::collection::TOMBSTONES;
use super::handoff::{self, HINTS};
use super::proposal::Repair;
use super::scrub::SCRUB;
use super::stand_ins::{COPIES, may_go};
use super::{ClientRequest, Coordinator, Kind, Pending, Proposal, Purpose, Read};
use crate::step_context::StepContext;
use crate::{Counters, Ticket, storage};
use bytes::Bytes;
use quorate_api::Message;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;
use std::collections::BTreeMap;

impl Coordinator {
    /// Looks for hints and copies of earlier incarnations. Until then all members may be behind.
    pub fn survey(&mut self, ctx: &mut StepContext) {
        self.handoff.survey(ctx, storage::all_hints().0);
        self.stand_ins.survey(ctx);
    }

    /// Repairs owners that missed writes, if some are up again.
    pub fn hand_off(&mut self, ctx: &mut StepContext) {
        self.handoff.go_on(ctx);
        self.stand_ins.go_on(ctx);
    }

    /// Nodes that may lack writes, by the hints and the copies on this one, and for how long.
    pub fn behind(&self, now_us: u64) -> Vec<(NodeId, u64)> {
        let lacking =
            self.stand_ins.lacking.iter().map(|(id, us)| (*id, now_us.saturating_sub(*us)));
        lacking.chain(self.handoff.behind()).collect::<BTreeMap<_, _>>().into_iter().collect()
    }

    /// Whether this node holds nothing for other ones.
    pub fn has_handed_back(&self, counters: &Counters, epoch: u64) -> bool {
        self.stand_ins.is_settled(counters, epoch)
    }

    /// Hints were read: repairs their keys.
    fn hints(&mut self, ctx: &mut StepContext, result: Result<Vec<(Bytes, Bytes)>, String>) {
        let hints = result.ok().map(|found| found.into_iter().map(|(hint, _)| hint).collect());
        if self.handoff.is_surveying {
            return self.handoff.surveyed(ctx, hints);
        }
        let Some((node, keys)) = self.handoff.found(hints) else { return };
        let has_left = !handoff::is_member(ctx, node);
        for key in keys {
            if has_left {
                self.handoff.ended(ctx, node, &key, true);
            } else if !self.read_for(ctx, &key, Purpose::Handoff { to: node }, None) {
                self.handoff.skipped(ctx, node, &key);
            }
        }
        self.handoff.go_on(ctx);
    }

    /// The repair of a linearizable key has ended.
    pub(super) fn repaired(&mut self, ctx: &mut StepContext, repair: Repair) {
        self.handoff.saw(repair.bytes);
        self.handoff.ended(ctx, repair.to, &repair.key, repair.is_done);
        self.handoff.go_on(ctx);
    }

    /// Begins a read for which no client waits. If there is a copy, the owners get it. Returns
    /// false if that is not possible now.
    fn read_for(
        &mut self,
        ctx: &mut StepContext,
        key: &Bytes,
        purpose: Purpose,
        copy: Option<Record>,
    ) -> bool {
        let (tag, kind, key) = (0, Kind::Get, key.clone());
        let (level, timeout_ms, sloppy) = (None, None, false);
        let client = ClientRequest { tag, kind, key, level, timeout_ms, sloppy };
        let is_free = self.reads + self.writes < ctx.settings.limits.in_flight;
        if let Purpose::Handoff { to } = purpose
            && ctx.is_linearizable(&client.key)
        {
            let proposal = Proposal::new(ctx, client, None, None).ok().filter(|_| is_free);
            let proposal = proposal.map(|it| it.repairing(ctx, to));
            return proposal.map(|it| self.begin(ctx, Pending::Proposal(it))).is_some();
        }
        let read = Read::new(ctx, client, purpose).ok().filter(|_| is_free);
        let read = read.and_then(|read| read.without(ctx, |owner| self.handoff.leaves_out(owner)));
        read.map(|read| self.begin(ctx, Pending::Read(read.with_copy(copy)))).is_some()
    }

    /// Removes tombstones that all owners have, if it is time.
    pub fn collect(&mut self, ctx: &mut StepContext) {
        self.collection.go_on(ctx);
    }

    pub(super) fn check_tombstone(&mut self, ctx: &mut StepContext, key: &Bytes, purpose: Purpose) {
        if !self.read_for(ctx, key, purpose, None) {
            self.collection.ended(ctx, key, None);
        }
    }

    /// Compares the records of this node with those of another owner, if it is time.
    pub fn compare_records(&mut self, ctx: &mut StepContext) {
        self.anti_entropy.go_on(ctx);
        self.scrub.go_on(ctx);
    }

    /// Compares the records with those of all other owners, without waiting for the time of each.
    pub fn compare_all(&mut self, peers: impl Iterator<Item = NodeId>) {
        self.handoff.end_pauses();
        self.stand_ins.end_pause();
        self.anti_entropy.hurry(peers);
    }

    pub fn is_comparing(&self) -> bool {
        self.anti_entropy.is_hurrying() || self.scrub.is_running()
    }

    /// A peer compares its records with those of this node.
    pub fn compared(&mut self, ctx: &mut StepContext, from: NodeId, message: Message) {
        match message {
            Message::Compare { epoch, summary } if epoch == ctx.routing.epoch() => {
                self.anti_entropy.compare(ctx, from, &summary);
            }
            Message::Records { epoch, range, hashes, lacks } if epoch == ctx.routing.epoch() => {
                self.anti_entropy.listed(ctx, from, range, (hashes, lacks));
            }
            _ => {}
        }
    }

    /// Records were read: hints, or a range in which this node and another owner differ.
    pub fn scanned(
        &mut self,
        ctx: &mut StepContext,
        ticket: Ticket,
        result: Result<Vec<(Bytes, Bytes)>, String>,
    ) {
        if ticket == HINTS {
            return self.hints(ctx, result);
        }
        if ticket == COPIES && self.stand_ins.is_surveying {
            return self.stand_ins.surveyed(result.is_ok_and(|copies| copies.is_empty()));
        }
        if ticket == COPIES {
            for (key, copy) in self.stand_ins.found(ctx, result) {
                let is_last = may_go(ctx, &key);
                if !self.read_for(ctx, &key, Purpose::HandBack { is_last }, Some(copy)) {
                    self.stand_ins.ended(ctx, &key, None);
                }
            }
            return self.stand_ins.go_on(ctx);
        }
        if ticket == SCRUB {
            return self.scrub.found(result);
        }
        if ticket == TOMBSTONES {
            for key in self.collection.found(ctx, result) {
                let epoch = ctx.routing.epoch();
                self.check_tombstone(ctx, &key, Purpose::Collect { epoch, asked: 0 });
            }
            return self.collection.catch_up(ctx);
        }
        let found = self.anti_entropy.found(ctx, ticket, result);
        for (peer, key) in
            found.into_iter().flat_map(|(peer, keys)| keys.into_iter().map(move |key| (peer, key)))
        {
            self.handoff.note(ctx, peer, &key);
        }
    }

    /// Whether the result of a scan is for the coordinator.
    pub fn has_asked(&self, ticket: Ticket) -> bool {
        [HINTS, TOMBSTONES, COPIES, SCRUB].contains(&ticket) || self.anti_entropy.reads(ticket)
    }
}
