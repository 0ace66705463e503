//! Hands each message to the part of the node that it is for.

use crate::cluster::storage::SYSTEM_PREFIX;
use crate::context::watch::Sight;
use crate::membership::{self, Beat};
use crate::time::clock::Drift;
use crate::time::peer_clocks::Sender;
use crate::time::suspension;
use crate::{Effect, Event, Node, Now};
use quorate_api::scan::ListRequest;
use quorate_api::{Header, Message, Refused};
use quorate_strategies::NodeId;

impl Node {
    /// Handles a batch of a peer. If the peer's clock is too far ahead, the whole batch is dropped.
    /// Since this includes heartbeats, the peer counts as down until its clock is right, and its
    /// versions do not spread.
    pub(super) fn peer(
        &mut self,
        now: Now,
        header: Header,
        messages: Vec<Message>,
        out: &mut Vec<Effect>,
    ) {
        if header.to != self.settings.id || header.from == self.settings.id {
            self.counters.misdirected += 1;
            return;
        }
        if self.is_fenced() || self.epochs.shuts_out(&self.view(), header.from) {
            return self.turn_away(header.from, &messages, out);
        }
        // Nobody calls a node that has left, so it would go on with this one as its replica.
        if self.outdated().is_some() && header.epoch <= self.routing.epoch() {
            return;
        }
        if !membership::is_plausible(header.incarnation, now) {
            self.counters.incarnations_ignored += 1;
            return;
        }
        self.check_echo(now, &header, out);
        let followed = self.clock.observe(header.clock, header.wall_us, now);
        if let Err(Drift { ahead_ms }) = followed {
            self.counters.clock_drift_dropped += 1;
            self.membership.mute(header.from);
            // The header of an empty answer shows the peer what is wrong.
            let asks = |it: &_| matches!(it, Message::Heartbeat { .. } | Message::Gossip { .. });
            if messages.iter().any(asks) {
                let message = Message::GossipReply { members: Vec::new(), wanted: Vec::new() };
                out.push(Effect::Send { to: header.from, message });
            }
            out.push(Effect::Event(Event::ClockDrift { peer: header.from, ahead_ms }));
            return;
        }
        self.peer_reports.heard(&header, now);
        if let Some(missed_us) = suspension::missed_us(&self.peer_clocks, &header, now) {
            self.age(now, missed_us, out);
        }
        let Some(sender) = self.peer_clocks.observe(header, self.boot.incarnation, now.mono_us)
        else {
            self.counters.copies_dropped += 1;
            return;
        };
        if sender.knows_us {
            let left_us = header.heard.sent_us.saturating_add(header.heard.held_us);
            self.membership.measured(header.from, now.mono_us, now.mono_us.saturating_sub(left_us));
        }
        if sender.newest {
            self.coordinator.handoff.heard(header.from, header.votes, now.mono_us);
        }
        if self.time.is_ahead()
            || now.wall_us.saturating_sub(header.wall_us) > self.clock.drift_max_us
        {
            self.time.compare_wall_clocks(now, &self.settings, &mut self.peer_clocks);
        }
        let is_behind = header.epoch < self.routing.epoch()
            && messages.iter().any(|message| matches!(message, Message::Heartbeat { .. }));
        if is_behind {
            self.epochs.tell(&self.view(), header.from, out);
        }
        let delay_us = now.wall_us.saturating_sub(header.wall_us);
        for message in messages {
            self.counters.delays.record(&message, delay_us);
            self.loopback.watch(out, || Sight::Heard);
            self.message(now, header.from, sender, message, out);
        }
    }

    /// A node that a recovery has given up learns so from the answer to its heartbeat.
    fn turn_away(&self, from: NodeId, messages: &[Message], out: &mut Vec<Effect>) {
        let beats = messages.iter().any(|it| matches!(it, Message::Heartbeat { .. }));
        if beats && !self.is_fenced() && !self.epochs.recoveries().is_empty() {
            self.epochs.tell(&self.view(), from, out);
        }
    }

    /// Handles one message, from a peer or from this node itself.
    pub(super) fn message(
        &mut self,
        now: Now,
        from: NodeId,
        sender: Sender,
        message: Message,
        out: &mut Vec<Effect>,
    ) {
        if self.witnesses.holds(&message) {
            return self.witnesses.hold((from, sender, message));
        }
        if let Message::Prepare { request, .. } | Message::Accept { request, .. } = &message
            && request.key.starts_with(SYSTEM_PREFIX)
        {
            self.decide(now, out, |it, view, _| it.notice_proposal(view, &request.key));
        }
        self.census.note(&self.routing, now.mono_us, &message);
        match message {
            Message::Found { id, .. }
            | Message::Stored { id, .. }
            | Message::Refused { id, .. }
                if self.epochs.awaits_vote(id) =>
            {
                self.voted(now, from, message, out)
            }
            Message::Apply { .. }
            | Message::Merge { .. }
            | Message::Prepare { .. }
            | Message::Accept { .. }
            | Message::Collect { .. }
            | Message::Read { .. }
            | Message::ReadSynced { .. } => {
                let (coordinator, replica, mut ctx) = self.split(now, out);
                let copies_bytes = coordinator.stand_ins.bytes(ctx.counters);
                replica.request(&mut ctx, (from, sender), message, copies_bytes);
            }
            Message::Stored { id, .. } | Message::Refused { id, .. }
                if self.receiver.awaits(id) =>
            {
                self.receiver.stored(now, id, &message);
            }
            Message::Relay { request, record, others } => {
                let write = (&request, &record);
                self.relays.forward(&self.settings, now, (from, sender), write, &others, out);
                let merge = Message::Merge { request, record, replaces: None };
                self.message(now, from, sender, merge, out);
            }
            Message::Relayed { id, owner, newer_version, refused } => {
                let refused = refused.map(|reason| Message::Refused { id, reason });
                let answer = refused.unwrap_or(Message::Stored { id, newer_version });
                let (coordinator, _, mut ctx) = self.split(now, out);
                coordinator.answer(&mut ctx, id, (owner, sender), answer);
            }
            Message::Stored { id, .. } | Message::Refused { id, .. } if self.relays.awaits(id) => {
                self.relays.answered(from, message, out);
            }
            Message::Applied { id, .. }
            | Message::Stored { id, .. }
            | Message::Found { id, .. }
            | Message::Listed { id, .. }
            | Message::Refused { id, .. } => {
                let (coordinator, _, mut ctx) = self.split(now, out);
                coordinator.answer(&mut ctx, id, (from, sender), message);
            }
            Message::Fetch { .. }
            | Message::FetchMissing { .. }
            | Message::Fetched { .. }
            | Message::AskEpoch { .. }
            | Message::InEpoch { .. } => self.streaming(now, from, message, out),
            Message::List(request) => self.list(now, from, request, out),
            Message::Heartbeat { .. } | Message::Gossip { .. } | Message::GossipReply { .. } => {
                self.sign_of_life(now, (from, sender), message, out)
            }
            other => self.background(now, from, other, out),
        }
    }

    fn sign_of_life(
        &mut self,
        now: Now,
        (from, sender): (NodeId, Sender),
        message: Message,
        out: &mut Vec<Effect>,
    ) {
        let (membership, mut ctx) = self.membership_context(now, out);
        match message {
            Message::Heartbeat { incarnation, hears, unscheduled } => {
                let beat = Beat { incarnation, hears, unscheduled, newest: sender.newest };
                membership.heard(&mut ctx, from, beat);
            }
            Message::Gossip { digests } => membership.on_gossip(&mut ctx, from, &digests),
            Message::GossipReply { members, wanted } => {
                membership.on_gossip_reply(&mut ctx, from, members, &wanted);
            }
            _ => {}
        }
    }

    fn list(&mut self, now: Now, from: NodeId, request: Box<ListRequest>, out: &mut Vec<Effect>) {
        let (_, replica, mut ctx) = self.split(now, out);
        if ctx.keyspaces.may_list_dropped(&request.prefix) {
            let reason = Refused::OtherEpoch { epoch: ctx.routing.epoch() };
            return ctx.send(from, Message::Refused { id: request.id, reason });
        }
        replica.list(&mut ctx, from, request);
    }

    /// Handles a message of the epochs, the detectors or a job.
    fn background(&mut self, now: Now, from: NodeId, message: Message, out: &mut Vec<Effect>) {
        match message {
            Message::Epoch(state) => self.told_topology(now, &state, out),
            Message::Offer(offer) => {
                self.decide(now, out, |it, view, out| it.offered(view, from, offer, out));
            }
            Message::Fenced(progress) => {
                let counts = self
                    .decide(now, out, |it, view, out| it.told_progress(view, from, progress, out));
                if counts {
                    self.verify_fence(now, out);
                }
            }
            Message::Measure(it) => self.with_census(now, out, |own, ctx| own.asked(ctx, from, it)),
            Message::Measured(answer) => {
                self.decide(now, out, |it, view, _| it.measured(view, from, answer));
            }
            Message::Compare { .. } | Message::Records { .. } if self.is_purging() => {}
            Message::Compare { .. } | Message::Records { .. } => {
                let (coordinator, _, mut ctx) = self.split(now, out);
                coordinator.compared(&mut ctx, from, message);
            }
            Message::Hashes(hashes) if !self.is_purging() => {
                let (coordinator, _, mut ctx) = self.split(now, out);
                coordinator.compared_keys(&mut ctx, from, *hashes);
            }
            Message::Load(load) => self.membership.selecting.told(from, now.mono_us, load),
            Message::Probe(_) => {
                let (_, replica, mut ctx) = self.split(now, out);
                replica.report_load(&mut ctx, from);
            }
            Message::Detector(message) => {
                let (membership, mut ctx) = self.membership_context(now, out);
                membership.on_detector(&mut ctx, from, message);
            }
            Message::AskBlock(question) => self.asked_for_block(now, from, *question, out),
            Message::Block(block) => self.take_block(now, from, *block, out),
            Message::Witness(it) => self.receiver.witnessed(from, it.id),
            Message::Mark(it) => self.witnesses.told(from, it.mark),
            Message::AskTime(question) => {
                let message = Message::Time(self.passed_time.steps.answer(now, question));
                out.push(Effect::Send { to: from, message });
            }
            Message::Time(answer) => self.passed_time.steps.answered(now, answer),
            Message::Vote(vote) => self.vote(now, from, vote, out),
            Message::Intent(intent) => self.placer.prepare(&self.settings, &self.routing, *intent),
            // A hello is for the shell.
            _ => {}
        }
    }
}
