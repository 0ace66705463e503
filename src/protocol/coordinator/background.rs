//! The work of a coordinator for which no client waits: handoff, anti-entropy, and the removal of
//! tombstones. Each scans for keys, and then reads them from their owners.

use super::fallbacks::may_go;
use super::handoff::{self, Delivery};
use super::{ClientRequest, Coordinator, Purpose};
use crate::cluster::storage;
use crate::context::StepContext;
use crate::context::pager::{Entries, Job};
use crate::{Counters, Ticket};
use quorate_api::peer::Hashes;
use quorate_api::{Message, jobs};
use quorate_strategies::NodeId;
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
        self.hand_back(ctx);
    }

    /// Reads the next copies for other owners, once the budget allows it.
    pub(super) fn hand_back(&mut self, ctx: &mut StepContext) {
        match ctx.jobs.allows(ctx.now.mono_us) {
            true => self.stand_ins.go_on(ctx),
            false => self.handoff.waits_for_budget = true,
        }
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
    fn hints(&mut self, ctx: &mut StepContext, hints: Entries) {
        if self.handoff.is_surveying {
            return self.handoff.surveyed(ctx, hints);
        }
        let Some((node, keys)) = self.handoff.found(ctx.now.mono_us, hints) else {
            // A data centre returns with many nodes, which must not wait for a gossip round each.
            if ctx.settings.replication.is_per_center() && self.handoff.has_served_latest() {
                self.handoff.go_on(ctx);
            }
            return;
        };
        let has_left = !handoff::is_member(ctx, node);
        for key in keys {
            if has_left {
                self.handoff.ended(ctx, node, &key, Delivery::Done);
            } else {
                self.gather(ctx, ClientRequest::internal(key), Purpose::Handoff { to: node }, None);
            }
        }
        self.handoff.go_on(ctx);
    }

    /// Copies for other owners were read: hands them back.
    fn copies(&mut self, ctx: &mut StepContext, copies: Entries) {
        if self.stand_ins.is_surveying {
            return self.stand_ins.surveyed(copies.is_ok_and(|copies| copies.is_empty()));
        }
        let copies = if ctx.keyspaces.is_purging() { Err(String::new()) } else { copies };
        for (key, copy) in self.stand_ins.found(ctx, copies) {
            let purpose = Purpose::HandBack { is_last: may_go(ctx, &key) };
            self.gather(ctx, ClientRequest::internal(key), purpose, Some(copy));
        }
        self.hand_back(ctx);
    }

    /// Does what is due at a judgement.
    pub fn tend(&mut self, ctx: &mut StepContext) {
        self.anti_entropy.go_on(ctx, |peer| self.handoff.is_delivering_to(peer));
        self.collection.tend(ctx);
        self.check_tombstones(ctx);
        if std::mem::take(&mut self.handoff.waits_for_budget) {
            self.hand_off(ctx);
        }
    }

    /// Reads the keys from their owners whose notes are due.
    pub(super) fn check_tombstones(&mut self, ctx: &mut StepContext) {
        if std::mem::replace(&mut self.collection.is_beginning, true) {
            return;
        }
        while let Some(key) = self.collection.next(ctx) {
            let purpose = Purpose::Collect { epoch: ctx.routing.epoch(), asked: 0 };
            self.gather(ctx, ClientRequest::internal(key), purpose, None);
        }
        self.collection.is_beginning = false;
    }

    /// How far the passes through notes and hints are.
    pub fn progress(&self) -> [(jobs::Job, Option<f64>); 2] {
        let (notes, hints) = (self.collection.progress(), self.handoff.progress());
        [(jobs::Job::Tombstones, notes), (jobs::Job::Handoff, hints)]
    }

    /// Compares the records with those of all other owners, without waiting for the time of each.
    pub fn compare_all(&mut self, peers: impl Iterator<Item = NodeId>) {
        self.handoff.end_pauses();
        self.stand_ins.end_pause();
        self.anti_entropy.hurry(peers);
    }

    pub fn is_comparing(&self) -> bool {
        self.anti_entropy.is_hurrying()
    }

    /// A peer compares its records with those of this node.
    pub fn compared(&mut self, ctx: &mut StepContext, from: NodeId, message: Message) {
        match message {
            Message::Compare { epoch, summary } if epoch == ctx.routing.epoch() => {
                self.anti_entropy.compare(ctx, from, &summary);
            }
            Message::Records { epoch, range, hashes, lacks } if epoch == ctx.routing.epoch() => {
                self.anti_entropy.listed(ctx, from, storage::records_in(range), (hashes, lacks));
            }
            _ => {}
        }
    }

    /// The same for a page that is bounded by keys.
    pub fn compared_keys(&mut self, ctx: &mut StepContext, from: NodeId, page: Hashes) {
        if page.epoch == ctx.routing.epoch() {
            self.anti_entropy.listed(
                ctx,
                from,
                (page.after, page.until),
                (page.hashes, page.lacks),
            );
        }
    }

    /// Records were read: hints, or a range in which this node and another owner differ.
    pub fn scanned(&mut self, ctx: &mut StepContext, ticket: Ticket, page: Entries) {
        let job = match Job::of(ticket) {
            Some(Job::Hints | Job::Copies) => jobs::Job::Handoff,
            Some(Job::Tombstones) => jobs::Job::Tombstones,
            None => jobs::Job::Repair,
        };
        ctx.jobs.read(job, ctx.now.mono_us, &page);
        match Job::of(ticket) {
            Some(Job::Hints) => self.hints(ctx, page),
            Some(Job::Copies) => self.copies(ctx, page),
            Some(Job::Tombstones) => {
                self.collection.found(ctx, page);
                self.check_tombstones(ctx);
            }
            None => {
                let Some((peer, keys)) = self.anti_entropy.found(ctx, ticket, page) else { return };
                self.note_source(ctx, peer, true);
                keys.iter().for_each(|key| self.handoff.note(ctx, peer, key));
            }
        }
    }

    /// Whether the result of a scan is for the coordinator.
    pub fn has_asked(&self, ticket: Ticket) -> bool {
        Job::of(ticket).is_some() || self.anti_entropy.reads(ticket)
    }
}
