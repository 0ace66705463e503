//! Runs the monitor of the detection strategy, if it has one.
//!
//! Nodes may have different strategies. So a node with a monitor asks each incarnation of a member
//! for its strategy, once the feature `probes` is active. Those with the same one are the peers of
//! the monitor. Heartbeats alone decide about all others, and about any that has not answered yet.
//!
//! # Invariants
//!
//! * A monitor gets only the messages of its own strategy, from the incarnations in its `peers`.
//! * A verdict never applies to a later incarnation than the one that the monitor knew.

use super::{Member, Membership, MembershipContext};
use crate::Settings;
use quorate_api::Message;
use quorate_api::peer::{Content, Detector};
use quorate_strategies::NodeId;
use quorate_strategies::detection::{Context, Monitor, Peer, Verdict, WAKE_GAP_US};
use quorate_strategies::registry::is_outside;
use rand::{Rng, SeedableRng};
use rand_xoshiro::SplitMix64;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// The most members that are asked for their strategy at one judgement.
const QUESTIONS: usize = 64;

pub(super) struct Monitoring {
    monitor: Box<dyn Monitor>,
    /// Never 0.
    protocol: u64,
    own: Peer,
    /// As the monitor was last told.
    peers: Vec<Peer>,
    random: SplitMix64,
    /// When the monitor is woken next, and the earliest time for that.
    pub wake_us: Option<u64>,
    rests_until_us: u64,
}

/// What a member has said about its strategy.
#[derive(Default)]
pub(super) struct Protocol {
    /// The incarnation that has said it.
    incarnation: u64,
    is_same: bool,
    /// It is not asked again before this time.
    ask_us: u64,
}

impl Monitoring {
    pub fn new(settings: &Settings, incarnation: u64) -> Option<Box<Monitoring>> {
        let choice = &settings.detection;
        let monitor = choice.build().monitor()?;
        // Another crate may use the name of a built-in strategy.
        let protocol = xxh3_64_with_seed(choice.name().as_bytes(), is_outside(choice).into());
        Some(Box::new(Monitoring {
            monitor,
            protocol: protocol.max(1),
            own: Peer::new(settings.id, incarnation, true),
            peers: Vec::new(),
            random: SplitMix64::seed_from_u64(settings.seed ^ protocol ^ incarnation),
            wake_us: None,
            rests_until_us: 0,
        }))
    }

    fn knows(&self, id: NodeId, incarnation: u64) -> bool {
        let place = self.peers.binary_search_by_key(&id, |it| it.id);
        place.is_ok_and(|at| self.peers[at].incarnation == incarnation)
    }
}

impl Member {
    fn as_peer(&self) -> Option<Peer> {
        let Protocol { incarnation, is_same, .. } = self.protocol;
        (is_same && incarnation >= self.incarnation())
            .then(|| Peer::new(self.state.id, incarnation, self.is_watched))
    }
}

impl Membership {
    /// Asks the live members for their strategies that have not told them since they started.
    pub fn seek_monitors(&mut self, ctx: &mut MembershipContext) {
        if self.monitoring.is_none() {
            return;
        }
        let now_us = ctx.now.mono_us;
        let is_unknown = |index: &usize| {
            let it = &self.members[*index];
            it.state.id != self.id
                && it.protocol.incarnation < it.incarnation()
                && it.protocol.ask_us <= now_us
                && it.liveness.health().is_alive()
        };
        for index in Vec::from_iter((0..self.members.len()).filter(is_unknown).take(QUESTIONS)) {
            self.members[index].protocol.ask_us = now_us + self.heartbeat_interval_us;
            self.send_detector(ctx, self.members[index].state.id, Content::Question);
        }
    }

    pub fn on_detector(&mut self, ctx: &mut MembershipContext, from: NodeId, message: Detector) {
        let Detector { incarnation, protocol, content, .. } = message;
        let Some(index) = self.index(from).filter(|_| ctx.is_plausible(incarnation)) else {
            return;
        };
        let member = &mut self.members[index];
        if incarnation < member.incarnation().max(member.protocol.incarnation) {
            return;
        }
        let monitoring = self.monitoring.as_ref().filter(|it| it.protocol == protocol);
        (member.protocol.incarnation, member.protocol.is_same) =
            (incarnation, monitoring.is_some());
        match (content, monitoring) {
            (Content::Opaque(message), Some(monitoring)) => {
                if !monitoring.knows(from, incarnation) {
                    self.tell_peers(ctx);
                }
                self.call_monitor(ctx, |it, context| it.received(context, from, &message));
                self.take_back(ctx, index);
            }
            // The sender of a message that is not for this strategy means an earlier incarnation.
            (Content::Question | Content::Opaque(_), _) => {
                self.send_detector(ctx, from, Content::Answer);
            }
            _ => {}
        }
    }

    /// A message may bring its sender back at once. Worse verdicts wait for the judgement, which
    /// knows whether this node was paused.
    fn take_back(&mut self, ctx: &mut MembershipContext, index: usize) {
        let (Some(it), member) = (&self.monitoring, &mut self.members[index]) else { return };
        let (id, now_us) = (member.state.id, ctx.now.mono_us);
        if it.monitor.verdict(id, now_us) == Some(Verdict::Up) {
            member.liveness.set_monitored(Some((member.protocol.incarnation, Verdict::Up)));
            if let Some(event) = member.liveness.conclude(id) {
                member.damp(&event, now_us);
                ctx.event(event);
            }
        }
    }

    /// A regular heartbeat has come.
    pub(super) fn show_heartbeat(&mut self, ctx: &mut MembershipContext, from: NodeId, of: u64) {
        if self.monitoring.as_ref().is_some_and(|it| it.knows(from, of)) {
            self.call_monitor(ctx, |it, context| it.heard(context, from));
        }
    }

    /// Takes the monitor's verdicts about all members.
    pub(super) fn ask_monitor(&mut self, ctx: &mut MembershipContext) {
        self.tell_peers(ctx);
        let Some(it) = &self.monitoring else { return };
        for member in &mut self.members {
            let verdict = |peer: Peer| {
                Some((peer.incarnation, it.monitor.verdict(peer.id, ctx.now.mono_us)?))
            };
            member.liveness.set_monitored(member.as_peer().and_then(verdict));
        }
    }

    pub(super) fn wake_monitor(&mut self, ctx: &mut MembershipContext) {
        let now_us = ctx.now.mono_us;
        let Some(it) = &mut self.monitoring else { return };
        if it.wake_us.take_if(|at_us| *at_us <= now_us).is_some() {
            it.rests_until_us = now_us + WAKE_GAP_US;
            self.call_monitor(ctx, |it, context| it.woken(context));
        }
    }

    /// Tells the monitor its peers, if they have changed.
    fn tell_peers(&mut self, ctx: &mut MembershipContext) {
        let Some(it) = &mut self.monitoring else { return };
        let peers = self.members.iter().filter_map(Member::as_peer);
        if !peers.clone().eq(it.peers.iter().copied()) {
            it.peers = peers.collect();
            self.call_monitor(ctx, |it, context| it.peers_changed(context));
        }
    }

    fn call_monitor(
        &mut self,
        ctx: &mut MembershipContext,
        call: impl FnOnce(&mut dyn Monitor, &mut Context<'_>),
    ) {
        let Some(it) = &mut self.monitoring else { return };
        let mut context = Context::new(ctx.now.mono_us, it.own, &it.peers, it.random.next_u64());
        call(&mut *it.monitor, &mut context);
        let sent = context.into_sent();
        let wake_us = it.monitor.wake_us().map(|us| us.max(it.rests_until_us));
        if std::mem::replace(&mut it.wake_us, wake_us) != wake_us {
            self.set_shared_timer(ctx);
        }
        for (to, message) in sent {
            self.send_detector(ctx, to, Content::Opaque(message.into()));
        }
    }

    /// Like heartbeats, these messages do not go to a muted member, and end with the node's stop.
    fn send_detector(&mut self, ctx: &mut MembershipContext, to: NodeId, content: Content) {
        if !self.stopped && self.index(to).is_some_and(|index| !self.members[index].muted) {
            let protocol = self.monitoring.as_ref().map_or(0, |it| it.protocol);
            let message = Detector::new(self.incarnation, protocol, content);
            self.detector_messages += 1;
            ctx.send(to, Message::Detector(message));
        }
    }
}
