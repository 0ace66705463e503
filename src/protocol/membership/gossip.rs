//! Gossip: at each interval a node exchanges the states of members with one random peer.
//!
//! ```text
//!   node ──Gossip: (id, incarnation, version) of some members──► peer
//!        ◄─GossipReply: newer states, and wanted ids────────────
//!        ──GossipReply: the wanted states──────────────────────►
//! ```
//!
//! This is push-pull gossip (Demers et al., "Epidemic Algorithms for Replicated Database
//! Maintenance", 1987, section 1.3). A node that learns a new state tells several peers at once, so
//! that it reaches all members in O(log members) steps.
//!
//! A message names few members, whatever the size of the cluster: those with new states, those that
//! the sender knows nothing of, and a part of the others that changes from message to message. So
//! what gossip costs a node does not grow with the cluster, as in SWIM (Das, Gupta and Motivala,
//! DSN 2002).

use super::{Membership, MembershipContext};
use crate::{Effect, Event, Timer};
use quorate_api::{Digest, MemberState, Message};
use quorate_strategies::NodeId;
use rand::RngExt;

/// How many peers are told of news at once.
const PEERS_AT_ONCE: usize = 5;

/// How many peers are told of a new state before others.
const TOLD_FIRST: u8 = 12;

/// A message names so many members at most that have new states, and as many that this node knows
/// nothing of.
const NEWS: usize = 64;

/// A message names so many members, if there are that many and no more have new states.
const NAMED: usize = 10;

impl Membership {
    /// A state is new, so this node must tell it to others.
    pub(super) fn spread(&mut self, index: usize) {
        self.members[index].to_tell = TOLD_FIRST;
        self.has_news = true;
    }

    /// The `Gossip` timer has fired. Returns false if that was for the monitor alone.
    pub fn gossip_due(&mut self, ctx: &mut MembershipContext) -> bool {
        let is_due = self.monitoring.is_none() || ctx.now.mono_us >= self.gossip_due_us;
        if is_due {
            self.gossip(ctx);
            self.greet(ctx);
            self.gossip_due_us = ctx.now.mono_us + self.gossip_interval_us;
        }
        self.wake_monitor(ctx);
        self.set_shared_timer(ctx);
        is_due
    }

    /// Tells some peers at once what is new.
    pub(super) fn spread_news(&mut self, ctx: &mut MembershipContext) {
        if std::mem::take(&mut self.has_news) {
            (0..PEERS_AT_ONCE.min(self.members.len() - 1)).for_each(|_| self.gossip(ctx));
        }
    }

    /// Begins an exchange with a random peer. This may also be one that is down, because it may be
    /// back.
    fn gossip(&mut self, ctx: &mut MembershipContext) {
        let own = self.index(self.id);
        let peers = self.members.len() - usize::from(own.is_some());
        if peers > 0 {
            let chosen = self.random.random_range(0..peers);
            let skips_own = own.is_some_and(|own| chosen >= own);
            let partner = self.members[chosen + usize::from(skips_own)].state.id;
            let digests = self.digests();
            ctx.send(partner, Message::Gossip { digests });
        }
    }

    pub(super) fn arm_gossip(&mut self, ctx: &mut MembershipContext) {
        self.gossip_due_us = ctx.now.mono_us + self.gossip_interval_us;
        self.set_shared_timer(ctx);
    }

    /// One timer serves gossip and the monitor. If both are due, their messages leave together.
    pub(super) fn set_shared_timer(&self, ctx: &mut MembershipContext) {
        let wake_us = self.monitoring.as_ref().and_then(|it| it.wake_us);
        let at_us = self.gossip_due_us.min(wake_us.unwrap_or(u64::MAX));
        ctx.out.push(Effect::Timer { at_us, timer: Timer::Gossip });
    }

    /// The members to name in the next message.
    fn digests(&mut self) -> Vec<Digest> {
        let count = self.members.len();
        let first = if count > NAMED { self.random.random_range(0..count) } else { 0 };
        let is_new = |place: &usize| self.members[*place].to_tell > 0;
        let is_unknown = |place: &usize| self.members[*place].state.incarnation == 0;
        let unknown = (first..count).chain(0..first);
        let unknown = unknown.filter(|place| is_unknown(place) && !is_new(place));
        // To a node that has just started, all that it learns is news. It must go on asking.
        let news = (0..count).filter(is_new).take(NEWS);
        let mut named: Vec<usize> = news.chain(unknown.take(NEWS)).collect();
        let others = (first..count).chain(0..first);
        let others = others.filter(|place| !is_new(place) && !is_unknown(place));
        named.extend(others.take(NAMED.saturating_sub(named.len())));
        let digest = |place: usize| {
            let member = &mut self.members[place];
            member.to_tell = member.to_tell.saturating_sub(1);
            let MemberState { id, incarnation, version, .. } = member.state;
            Digest { id, incarnation, version }
        };
        named.into_iter().map(digest).collect()
    }

    /// A peer has begun an exchange. Sends it the states for which this node has a newer version,
    /// and asks for those for which the peer has a newer one.
    pub fn on_gossip(&mut self, ctx: &mut MembershipContext, from: NodeId, digests: &[Digest]) {
        let (mut members, mut wanted) = (Vec::new(), Vec::new());
        for digest in digests {
            let Some(index) = self.index(digest.id) else { continue };
            let state = &self.members[index].state;
            let ours = (state.incarnation, state.version);
            let theirs = (digest.incarnation, digest.version);
            if ours > theirs {
                members.push(state.clone());
            } else if theirs > ours && state.id == self.id {
                ctx.event(Event::NewerSelfSeen { incarnation: digest.incarnation });
            } else if theirs > ours {
                wanted.push(state.id);
            }
        }
        if !members.is_empty() || !wanted.is_empty() {
            ctx.send(from, Message::GossipReply { members, wanted });
        }
    }

    /// Stores the newer states that a peer has sent, and sends the states that it asks for.
    pub fn on_gossip_reply(
        &mut self,
        ctx: &mut MembershipContext,
        from: NodeId,
        members: Vec<MemberState>,
        wanted: &[NodeId],
    ) {
        for state in members {
            self.learn(ctx, state);
        }
        let told: Vec<MemberState> = wanted
            .iter()
            .filter_map(|id| self.index(*id))
            .map(|index| self.members[index].state.clone())
            .filter(|state| state.incarnation > 0)
            .collect();
        if !told.is_empty() {
            ctx.send(from, Message::GossipReply { members: told, wanted: Vec::new() });
        }
    }

    fn learn(&mut self, ctx: &mut MembershipContext, state: MemberState) {
        let Some(index) = self.index(state.id) else { return };
        let known = &self.members[index].state;
        if (state.incarnation, state.version) <= (known.incarnation, known.version) {
            return;
        }
        if !ctx.is_plausible(state.incarnation) {
            ctx.counters.incarnations_ignored += 1;
        } else if state.id == self.id {
            ctx.event(Event::NewerSelfSeen { incarnation: state.incarnation });
        } else {
            let member = &mut self.members[index];
            let heard = member.liveness.incarnation();
            let is_new = !member.is_watched && heard < state.incarnation;
            member.state = state;
            if is_new {
                let id = member.state.id;
                ctx.send(id, self.greeting(heard, false));
            }
            self.spread(index);
        }
    }
}
