//! Moves ranges between replicas, and tells the members when this one has its own.

use crate::records::floor::Floor;
use crate::replica::blocks::{BlockResult, Outcome, Packed, Rules};
use crate::replica::pages::Page;
use crate::streaming::epoch_check::Answer;
use crate::streaming::{Answered, Content, LOST_US, Next};
use crate::{Effect, Event, Health, Input, Node, Now};
use quorate_api::cluster::STRIPPING;
use quorate_api::peer::{AskBlock, Block};
use quorate_api::{Ballot, Message};
use quorate_strategies::NodeId;
use std::sync::Arc;

impl Node {
    /// Begins to read the ranges that move to this node.
    pub(super) fn fetch_new_ranges(&mut self, now: Now, out: &mut Vec<Effect>) {
        self.receiver.enter_epoch(&self.routing, &self.settings, &mut self.clock, now);
        self.go_on_bootstrapping(now, out);
    }

    #[inline]
    pub(super) fn go_on_bootstrapping(&mut self, now: Now, out: &mut Vec<Effect>) {
        if self.is_purging() || !self.floor.is_loaded() {
            return;
        }
        if self.jobs.is_judging {
            self.receiver.review_admission(&self.routing, &self.settings, now);
        }
        if self.receiver.discard.is_some() {
            self.go_on_discarding(now, None, out);
        }
        let parts = (&self.membership, &self.replica, &self.jobs);
        let Some(next) = self.receiver.go_on(&self.settings, parts, now, out) else { return };
        let rules = Arc::clone(&self.rules);
        let recent = self.receiver.bootstrap().map(|it| it.recent.clone()).unwrap_or_default();
        let (_, replica, mut ctx) = self.split(now, out);
        match next {
            Next::Fetch(pages) => pages.into_iter().for_each(|it| match it.block_bytes {
                Some(_) => replica.survey(&ctx, it, Arc::clone(&rules), recent.clone()),
                None => replica.fetch_missing(&mut ctx, it),
            }),
            Next::Finish => {
                replica.mark_bootstrapped(&mut ctx);
                out.push(Effect::Event(Event::Bootstrapped));
            }
        }
    }

    /// `result`: that of its storage operation.
    pub(super) fn go_on_discarding(
        &mut self,
        now: Now,
        result: Option<Input>,
        out: &mut Vec<Effect>,
    ) {
        let Some(mut discard) = self.receiver.discard.take() else { return };
        let (_, replica, mut ctx) = self.split(now, out);
        match result {
            Some(Input::Scanned { result, .. }) => discard.scanned(&mut ctx, result),
            Some(Input::Saved { result, .. }) => {
                replica.read_only |= result.is_err();
                discard.saved();
            }
            _ => discard.go_on(&mut ctx, |ctx| !replica.changes_what_it_lacks(ctx)),
        }
        match discard.is_done() {
            true => self.receiver.has_discarded(),
            false => self.receiver.discard = Some(discard),
        }
    }

    /// Whether it answers a question for a page of this epoch. An empty page shows no record.
    fn may_stream(&self, now: Now, epoch: u64, is_empty: bool) -> bool {
        now.mono_us >= self.epochs.settled_us()
            && !self.is_purging()
            && epoch == self.epoch()
            && (is_empty || self.receiver.discard.is_none())
    }

    /// Handles a message about the data that a node reads from the other owners.
    pub(super) fn streaming(
        &mut self,
        now: Now,
        from: NodeId,
        message: Message,
        out: &mut Vec<Effect>,
    ) {
        let (peer, block_bytes) = (from, None);
        match message {
            Message::Fetch { id, epoch, after, only_gained }
                if self.may_stream(now, epoch, false) =>
            {
                let page = Page { peer, id, after, through: None, only_gained, block_bytes };
                let (_, replica, mut ctx) = self.split(now, out);
                replica.fetch(&mut ctx, page, Default::default());
            }
            Message::FetchMissing { id, epoch, after, through, known, only_gained }
                if self.may_stream(now, epoch, through.as_ref() == Some(&after)) =>
            {
                let page = Page { peer, id, after, through, only_gained, block_bytes };
                let (_, replica, mut ctx) = self.split(now, out);
                replica.fetch(&mut ctx, page, known);
            }
            Message::Fetched { id, mut records, next, is_new } => {
                let (floor, content) = (Floor::detach(&mut records), Content::Records(records));
                self.take_page(now, Answered { from, id, next, is_new, content }, floor, out);
            }
            Message::InEpoch { id, is_new, is_undecided } => {
                self.receiver.confirmed(from, id, Answer { is_new, is_undecided });
            }
            Message::AskEpoch { id, epoch } => {
                self.epochs.confirm_epoch(&self.view(), from, (id, epoch), out);
            }
            _ => {}
        }
    }

    /// No page is asked for before this node's own floor is loaded.
    fn take_page(&mut self, now: Now, page: Answered, floor: Ballot, out: &mut Vec<Effect>) {
        if !self.floor.is_loaded() {
            return;
        }
        self.floor.raise(floor, out);
        self.receiver.heard_floor(page.from, floor);
        let (cluster, counts) =
            ((&self.settings, &*self.routing), (&mut self.counters, &mut self.jobs));
        let Some((id, records)) = self.receiver.answered(cluster, counts, now, page) else {
            return;
        };
        let (_, replica, mut ctx) = self.split(now, out);
        for (key, record) in records {
            replica.restore(&mut ctx, id, &key, record);
        }
    }

    pub(super) fn take_block(
        &mut self,
        now: Now,
        from: NodeId,
        block: Block,
        out: &mut Vec<Effect>,
    ) {
        let Block { id, floor, is_new, next, records } = block;
        let content = Content::Block(Packed(records));
        self.take_page(now, Answered { from, id, next, is_new, content }, floor, out);
    }

    /// If its shell runs no jobs, it answers with an ordinary page.
    pub(super) fn asked_for_block(
        &mut self,
        now: Now,
        peer: NodeId,
        question: AskBlock,
        out: &mut Vec<Effect>,
    ) {
        let AskBlock { id, epoch, bytes, only_gained, after, through, known } = question;
        if !self.may_stream(now, epoch, false) {
            return;
        }
        let block_bytes = self.receiver.block_sizes().map(|it| it.block_bytes.min(bytes as usize));
        let page = Page { peer, id, after, through, only_gained, block_bytes };
        let (_, replica, mut ctx) = self.split(now, out);
        match block_bytes {
            Some(_) => replica.asked_for_block(page, known),
            None => replica.fetch(&mut ctx, page, known),
        }
        self.go_on_packing(now, out);
    }

    pub(super) fn go_on_packing(&mut self, now: Now, out: &mut Vec<Effect>) {
        let routing = Arc::clone(&self.routing);
        let (_, replica, ctx) = self.split(now, out);
        replica.go_on_packing(&ctx, &routing);
    }

    /// Another thread has ended a job.
    pub(super) fn take_result(&mut self, now: Now, result: BlockResult, out: &mut Vec<Effect>) {
        let (_, replica, mut ctx) = self.split(now, out);
        match *result.0 {
            Outcome::Surveyed(read) => replica.surveyed(&mut ctx, read),
            Outcome::Packed(read) => {
                replica.packed(&mut ctx, read);
                self.go_on_packing(now, out);
            }
            Outcome::Loaded(loaded) => {
                replica.release(&mut ctx, &loaded);
                self.receiver.loaded(now, loaded);
            }
        }
    }

    /// Hands the blocks that wait to the replica. Returns whether that may have answered.
    pub(super) fn store_blocks(&mut self, now: Now, out: &mut Vec<Effect>) -> bool {
        while let Some(batch) =
            self.receiver.next_batch(now, &self.settings, |it| self.replica.holds_part_of(it))
        {
            let rules = Arc::clone(&self.rules);
            let (_, replica, mut ctx) = self.split(now, out);
            replica.hold(&mut ctx, batch, rules);
        }
        while let Some((id, key, record)) = self.receiver.next_merge(now, &self.settings) {
            let (_, replica, mut ctx) = self.split(now, out);
            replica.restore(&mut ctx, id, &key, record);
        }
        !self.loopback.messages.is_empty()
    }

    /// Call it after a change of the keyspaces or the features.
    pub(super) fn follow_rules(&mut self) {
        let (keyspaces, record_bytes) = (self.keyspaces.clone(), self.settings.limits.record_bytes);
        self.rules =
            Arc::new(Rules { keyspaces, record_bytes, strips: self.epochs.is_active(STRIPPING) });
    }

    /// Tells the others if this node has what it owns. If no ranges move, it must also have removed
    /// what it does not own. With sloppy quorums, a node that leaves must have handed back what it
    /// holds for others.
    pub(super) fn tell_complete(&mut self) {
        let (settings, epoch) = (&self.settings, self.routing.epoch());
        let leaves = |id| settings.is_leaving(id);
        let is_clean = self.replica.unsaved_marks == 0 && self.cleanup.is_done();
        let has_what_it_owns = !self.is_bootstrapping() && is_clean;
        let is_complete = if !self.keeps_copies {
            has_what_it_owns
        } else if leaves(settings.id) {
            self.has_handed_back()
        } else {
            // Those that leave may hold copies for others.
            let members = settings.topology.members.iter().map(|member| member.id);
            let holds = |id: &NodeId| leaves(*id) && self.membership.epoch_of(*id) < epoch;
            let is_forced = settings.lost.is_forced;
            let is_late = is_forced && self.time.stepped_us() >= self.epochs.settled_us() + LOST_US;
            let is_lost = |id| match self.membership.health(id) {
                Health::Deaf => is_late,
                health => health.is_down() && (is_forced || !settings.counts_stand_ins()),
            };
            has_what_it_owns && members.filter(holds).all(is_lost) && !self.may_count_twice()
        };
        if is_complete {
            self.membership.set_complete(epoch);
        } else if epoch > 1 && settings.next.is_none() && is_clean {
            self.membership.set_clean(epoch);
        }
    }

    /// A stand-in may take the place of an owner: when one leaves, or when a join moves ranges
    /// between members. If both have acknowledged a write, that makes one copy of two. So it hands
    /// its copies back first. Any request may be sloppy.
    fn may_count_twice(&self) -> bool {
        let settings = &self.settings;
        let members = || settings.topology.members.iter().map(|it| it.id);
        members().count() > settings.replication.n
            && !settings.lost.is_forced
            && members().any(|id| id == settings.id)
            && !self.has_handed_back()
            && (members().any(|id| settings.is_leaving(id)) || self.routing.gains(settings.id))
    }
}
