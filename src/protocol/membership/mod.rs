//! Membership: the members of the cluster, their addresses, and which of them are alive.
//!
//! A member's addresses and epoch are spread by gossip, with a version that only the member itself
//! increases. Each node decides from the heartbeats that it receives which members are alive. In a
//! large cluster it receives those of some members only, and follows what others say about the rest
//! ([`watchers`]).
//!
//! # Invariants
//!
//! * Only a member itself increases its (incarnation, version). Other nodes keep the highest that
//!   they have received.
//! * A peer is up only if both nodes receive each other's heartbeats. The heartbeats must come from
//!   the current incarnations of the two.
//! * An incarnation that is more than a year ahead of the wall clock is corrupt and is ignored.
//!   Otherwise no later incarnation could replace it.
//! * After a pause of its own process, a node receives heartbeats for one interval before it
//!   decides again who is down.
//!
//! Failure detectors see only heartbeats. Other messages depend on the workload, and a detector
//! that learns intervals would learn the workload. The detectors are asked for their verdicts more
//! often than heartbeats are sent. So a dead peer is found as soon as its detector allows. A
//! strategy may also run a protocol of its own ([`monitoring`]).
//!
//! # One-way failures
//!
//! A link may fail in one direction only. If a peer's heartbeats arrive here, but ours do not
//! arrive there, then our requests would not arrive either. So each heartbeat names the incarnation
//! that its sender hears:
//!
//! ```text
//!   n1 ──(incarnation 7, hears none)─► n2   n2 hears n1 for the first time, and answers at once
//!   n1 ◄─(incarnation 9, hears 7)───── n2   n1 hears n2, and n2 hears n1: n2 is up
//!   n1 ──(incarnation 7, hears 9)────► n2   now n1 is up at n2, too
//! ```
//!
//! "n1 hears n2" depends only on the detector for n2 at n1. It does not depend on whether n2 hears
//! n1. Otherwise each could wait for the other for ever. If heartbeats overtake each other, only
//! the newest counts.
//!
//! A node that hears a peer again after a silence tells the peer at once, in a heartbeat that is
//! marked `unscheduled`. Detectors ignore such heartbeats, because they do not come at regular
//! intervals.
//!
//! # Caveats
//!
//! * If our heartbeats stop arriving at a peer, we learn this with the first heartbeat that the
//!   peer sends after its detector has noticed. Writes that were sent to the peer until then have
//!   an unknown outcome.
//! * Heartbeats show that the network works, not that requests are served. A peer whose disk hangs
//!   is up.
//! * If a node starts with a lower incarnation than before, its peers ignore it. This can happen on
//!   a new disk, if the clock was ahead earlier. The node learns of it by gossip and logs it. It
//!   works again when it is restarted after its clock has passed the old incarnation.

mod choice;
mod gossip;
mod liveness;
mod monitoring;
pub(crate) mod selecting;
mod watchers;

use super::{Boot, Counters, Effect, Event, Health, MemberStatus, Now, Settings, Timer};
use crate::cluster::routing::{Owners, Set};
use crate::io::status::MemberChange;
pub(crate) use liveness::Beat;
use liveness::{Contact, FAREWELL, Heard, Liveness};
use quorate_api::{MemberState, Message};
use quorate_strategies::partitioning::Share;
use quorate_strategies::{Choice, Detection, NodeId, Topology};
use rand::SeedableRng;
use rand_xoshiro::Xoshiro256PlusPlus;
use std::collections::BTreeMap;

const YEAR_S: u64 = 365 * 24 * 3_600;

/// A member that has not answered a request in time is asked last for this long.
const SLOW_US: u64 = 5_000_000;

/// A member that goes down again within this time is asked last when it is back, for longer each
/// time, and gets no hints meanwhile.
const FLAPPING_US: u64 = 600_000_000;

pub(crate) struct Membership {
    id: NodeId,
    incarnation: u64,
    /// Ascending by id, this node included.
    members: Vec<Member>,
    /// See [`choice::remote`].
    remote: Vec<NodeId>,
    /// When those were last found slow that have stored no write since.
    unproven: BTreeMap<NodeId, u64>,
    detection: Choice<Detection>,
    /// None: the detection strategy has no monitor.
    monitoring: Option<Box<monitoring::Monitoring>>,
    /// The messages that this node has sent for its monitor, or in answer to another one.
    pub detector_messages: u64,
    heartbeat_interval_us: u64,
    gossip_interval_us: u64,
    gossip_due_us: u64,
    judge_interval_us: u64,
    /// With how many others a node exchanges heartbeats.
    heartbeat_peers: usize,
    failed_after_us: u64,
    /// Whether a state has changed that the others may not know yet.
    has_news: bool,
    /// If the `Judge` timer fires this late, the process was paused.
    pause_guard_us: u64,
    /// When the `Judge` timer should fire next.
    judge_due_us: u64,
    phase_us: Option<u64>,
    greets_until_us: u64,
    /// The start phase ends at this time. Before that, peers may not have sent a heartbeat yet, so
    /// requests are sent to all.
    started_until_us: u64,
    /// Whether the node is still in its start phase.
    starting: bool,
    /// Whether it has sent its last heartbeats.
    stopped: bool,
    /// The longest time that it has lately taken to get a version from another member.
    pub issued_after_us: u64,
    /// The same for the answers of a majority about a linearizable key: to any request, and to
    /// a Prepare alone, which waits for disks.
    pub majority_us: [u64; 2],
    /// The patience of a proposal that got no promises in time. Only the next one inherits it.
    pub backoff_us: u64,
    pub selecting: selecting::Selecting,
    random: Xoshiro256PlusPlus,
}

struct Member {
    state: MemberState,
    liveness: Liveness,
    /// Whether a batch of this member was dropped. Then it does not get the next heartbeat.
    muted: bool,
    /// Until this time other members are asked first, because this one did not answer in time.
    slow_until_us: u64,
    /// Nothing has come from it since then.
    is_silent: bool,
    distance: choice::Distance,
    protocol: monitoring::Protocol,
    /// The members with which this one exchanges heartbeats, by their places.
    watchers: Vec<usize>,
    /// Whether this node is one of them.
    is_watched: bool,
    /// Until then this node sends heartbeats to the member anyway.
    probed_until_us: u64,
    /// Since when its watchers agree that it is down.
    down_since_us: Option<u64>,
    /// How often it went down in a short time, and when it last did.
    downs: u32,
    went_down_us: u64,
    /// Until then it is asked last and gets no hints, because it went down again and again.
    damped_until_us: u64,
    /// To how many peers this node still tells the newest state first.
    to_tell: u8,
}

impl Member {
    fn new(state: MemberState, liveness: Liveness) -> Self {
        Member {
            state,
            liveness,
            muted: false,
            slow_until_us: 0,
            is_silent: false,
            distance: Default::default(),
            protocol: Default::default(),
            watchers: Vec::new(),
            is_watched: false,
            probed_until_us: 0,
            damped_until_us: 0,
            down_since_us: None,
            downs: 0,
            went_down_us: 0,
            to_tell: 0,
        }
    }

    /// A member that goes down again and again is not trusted at once when it is back.
    fn damp(&mut self, event: &Event, now_us: u64) {
        match event {
            Event::PeerDown { .. } => {
                let again = self.downs > 0 && now_us - self.went_down_us < FLAPPING_US;
                self.downs = if again { self.downs + 1 } else { 1 };
                self.went_down_us = now_us;
            }
            Event::PeerUp { .. } if self.downs > 1 => {
                self.damped_until_us = now_us + (SLOW_US << (self.downs - 1).min(6));
            }
            _ => {}
        }
    }
}

/// What membership can use while the node handles one input.
pub(crate) struct MembershipContext<'a> {
    pub now: Now,
    pub counters: &'a mut Counters,
    pub out: &'a mut Vec<Effect>,
}

impl MembershipContext<'_> {
    fn send(&mut self, to: NodeId, message: Message) {
        self.out.push(Effect::Send { to, message });
    }

    fn event(&mut self, event: Event) {
        self.out.push(Effect::Event(event));
    }

    fn is_plausible(&self, incarnation: u64) -> bool {
        is_plausible(incarnation, self.now)
    }
}

/// Whether an incarnation is possible. Incarnations are Unix times in seconds, or slightly higher.
pub(crate) fn is_plausible(incarnation: u64, now: Now) -> bool {
    incarnation <= (now.wall_us / 1_000_000).saturating_add(YEAR_S)
}

impl Membership {
    pub fn new(settings: &Settings, boot: Boot, now: Now) -> Self {
        let timing = &settings.timing;
        let heartbeat_interval_us = u64::from(timing.heartbeat_interval_ms) * 1_000;
        let mut membership = Membership {
            id: settings.id,
            incarnation: boot.incarnation,
            unproven: BTreeMap::new(),
            members: Vec::new(),
            remote: Vec::new(),
            detection: settings.detection.clone(),
            monitoring: monitoring::Monitoring::new(settings, boot.incarnation),
            detector_messages: 0,
            gossip_due_us: 0,
            heartbeat_interval_us,
            gossip_interval_us: u64::from(timing.gossip_interval_ms) * 1_000,
            judge_interval_us: u64::from(timing.judged_every_ms()) * 1_000,
            heartbeat_peers: timing.heartbeat_peers,
            failed_after_us: u64::from(timing.failed_after_ms) * 1_000,
            has_news: false,
            pause_guard_us: heartbeat_interval_us * u64::from(timing.pause_guard_intervals),
            judge_due_us: now.mono_us,
            started_until_us: now.mono_us + heartbeat_interval_us,
            starting: true,
            stopped: false,
            issued_after_us: 0,
            selecting: selecting::Selecting::new(settings),
            majority_us: [0; 2],
            backoff_us: 0,
            phase_us: None,
            greets_until_us: 0,
            random: Xoshiro256PlusPlus::seed_from_u64(settings.seed),
        };
        membership.follow(settings, now);
        if let Some(own) = membership.index(settings.id) {
            let Member { state, liveness, .. } = &mut membership.members[own];
            (state.incarnation, state.version) = (boot.incarnation, 1);
            // Before the first change, a node has nothing that it does not own.
            state.epoch = u64::from(settings.topology.epoch == 1);
            *liveness = Liveness::own();
            membership.spread(own);
        }
        membership
    }

    /// Adds and removes members, to follow a new topology.
    pub fn follow(&mut self, settings: &Settings, now: Now) {
        let next = settings.next.iter().flat_map(|next| &next.members);
        let mut ids: Vec<NodeId> =
            settings.topology.members.iter().chain(next).map(|member| member.id).collect();
        ids.push(self.id);
        ids.sort_unstable();
        ids.dedup();
        self.members.retain(|member| ids.contains(&member.state.id));
        for id in ids {
            let Err(index) = self.members.binary_search_by_key(&id, |member| member.state.id)
            else {
                continue;
            };
            let address = settings.addresses.get(&id).cloned().unwrap_or_default();
            let (grpc, http) = (address.grpc, address.http);
            let (incarnation, version, epoch, clean_epoch, down) = Default::default();
            let state =
                MemberState { id, incarnation, version, grpc, http, epoch, clean_epoch, down };
            let liveness = Liveness::unheard(now.mono_us, self.heartbeat_interval_us);
            self.members.insert(index, Member::new(state, liveness));
        }
        self.remote = choice::remote(settings);
        self.choose_watchers(now.mono_us);
    }

    /// This node has what it owns in an epoch, and nothing else if no ranges move. Gossip tells the
    /// others.
    pub fn set_complete(&mut self, epoch: u64) {
        let is_older = |own: &usize| self.members[*own].state.epoch < epoch;
        if let Some(own) = self.index(self.id).filter(is_older) {
            self.members[own].state.epoch = epoch;
            self.has_changed(own);
        }
    }

    /// This node still lacks data, but has nothing that it does not own. Gossip tells the others.
    pub fn set_clean(&mut self, epoch: u64) {
        let is_older = |own: &usize| self.members[*own].state.clean_epoch < epoch;
        if let Some(own) = self.index(self.id).filter(is_older) {
            self.members[own].state.clean_epoch = epoch;
            self.has_changed(own);
        }
    }

    pub fn is_clean(&self, id: NodeId, epoch: u64) -> bool {
        self.index(id).is_some_and(|index| self.members[index].state.clean_epoch == epoch)
    }

    /// This node's own state has changed.
    fn has_changed(&mut self, own: usize) {
        self.members[own].state.version += 1;
        self.spread(own);
    }

    /// The latest epoch for which a member has all its ranges, as far as this node knows.
    pub fn epoch_of(&self, id: NodeId) -> u64 {
        self.index(id).map_or(0, |index| self.members[index].state.epoch)
    }

    /// Sends the first heartbeats at once, so that a new cluster is ready quickly. The others have
    /// a `drawn` phase, which outlasts pauses. So nodes that start together do not beat in step,
    /// and a fault may come at any moment between two heartbeats.
    pub fn start(&mut self, ctx: &mut MembershipContext, drawn: Option<u64>) {
        self.phase_us = drawn.map(|it| it % self.heartbeat_interval_us);
        self.beat(ctx);
        self.greets_until_us = ctx.now.mono_us + self.heartbeat_interval_us;
        self.arm_gossip(ctx);
        self.arm_judgement(ctx, self.judge_interval_us);
    }

    /// Asks the detectors which peers are up. If this process was paused, it has received no
    /// heartbeats. Then it first waits for a heartbeat interval.
    pub fn judgement_due(&mut self, ctx: &mut MembershipContext) {
        let late_us = ctx.now.mono_us.saturating_sub(self.judge_due_us);
        if late_us > self.pause_guard_us {
            ctx.counters.pauses += 1;
            ctx.event(Event::Paused { late_ms: late_us / 1_000 });
            return self.arm_judgement(ctx, self.heartbeat_interval_us);
        }
        self.starting &= ctx.now.mono_us < self.started_until_us;
        let now_us = ctx.now.mono_us;
        self.ask_monitor(ctx);
        for member in self.members.iter_mut().filter(|member| member.is_judged_here(now_us)) {
            if let Some(event) = member.liveness.judge(member.state.id, ctx.now.mono_us) {
                member.damp(&event, ctx.now.mono_us);
                ctx.event(event);
            }
        }
        self.selecting.expire(now_us);
        self.report_silent();
        self.hear_watchers(ctx);
        self.spread_news(ctx);
        self.arm_judgement(ctx, self.judge_interval_us);
    }

    fn arm_judgement(&mut self, ctx: &mut MembershipContext, after_us: u64) {
        self.judge_due_us = ctx.now.mono_us + after_us;
        let (at_us, timer) = (self.judge_due_us, Timer::Judge);
        ctx.out.push(Effect::Timer { at_us, timer });
    }

    /// Sends a heartbeat to every peer that this node watches, and sets the timer for the next one.
    pub fn beat(&mut self, ctx: &mut MembershipContext) {
        if self.stopped {
            return;
        }
        let (incarnation, now_us) = (self.incarnation, ctx.now.mono_us);
        for member in self.members.iter_mut().filter(|member| member.is_judged_here(now_us)) {
            let hears = member.liveness.hears();
            // A peer whose answer is still on its way would take this node for deaf.
            let is_early = hears == 0 && now_us < self.greets_until_us;
            if !std::mem::take(&mut member.muted) && !is_early {
                ctx.send(
                    member.state.id,
                    Message::Heartbeat { incarnation, hears, unscheduled: false },
                );
            }
        }
        let late_us = self.phase_us.map_or(0, |it| (now_us + it) % self.heartbeat_interval_us);
        let at_us = now_us + self.heartbeat_interval_us - late_us;
        ctx.out.push(Effect::Timer { at_us, timer: Timer::Heartbeat });
    }

    /// Tells this node's watchers that it stops, so that they need not wait for their detectors.
    pub fn stop(&mut self, ctx: &mut MembershipContext) {
        self.stopped = true;
        for member in self.members.iter().filter(|member| member.is_watched) {
            ctx.send(member.state.id, self.greeting(FAREWELL, true));
        }
    }

    pub fn has_stopped(&self) -> bool {
        self.stopped
    }

    /// Handles a heartbeat. The first one of an incarnation, and the first one after a silence, is
    /// answered at once, so that the peer learns that we hear it. After a silence the answer is
    /// marked `unscheduled`. Nobody answers an `unscheduled` heartbeat.
    pub fn heard(&mut self, ctx: &mut MembershipContext, from: NodeId, beat: Beat) {
        let plausible = ctx.is_plausible(beat.incarnation);
        let Some(index) = self.index(from).filter(|_| !self.stopped) else { return };
        let (own_incarnation, now_us) = (self.incarnation, ctx.now.mono_us);
        let member = &mut self.members[index];
        if !plausible || beat.incarnation < member.state.incarnation {
            ctx.counters.incarnations_ignored += 1;
            return;
        }
        if !member.is_judged_here(now_us) {
            return self.greeted(ctx, index, beat);
        }
        if beat.hears == FAREWELL {
            // A planned stop does not count as flapping.
            return ctx.out.extend(member.liveness.stop(from, beat.incarnation).map(Effect::Event));
        }
        // The answers of a member that is only probed come at regular intervals, too.
        let beat = Beat { unscheduled: beat.unscheduled && member.is_watched, ..beat };
        match member.liveness.heard(from, own_incarnation, now_us, beat, &self.detection) {
            Heard::Outdated => ctx.counters.incarnations_ignored += 1,
            Heard::Current { changed, contact } => {
                let hears = member.liveness.hears();
                if let Some(event) = changed {
                    member.damp(&event, now_us);
                    ctx.event(event);
                }
                if contact != Contact::Continued {
                    let (incarnation, unscheduled) =
                        (self.incarnation, contact == Contact::Resumed);
                    ctx.send(from, Message::Heartbeat { incarnation, hears, unscheduled });
                }
                if !beat.unscheduled {
                    self.show_heartbeat(ctx, from, beat.incarnation);
                }
            }
        }
    }

    /// A batch of a peer was dropped, so its requests get no answers. The peer must not see this
    /// node as up, so it does not get the next heartbeat.
    pub fn mute(&mut self, id: NodeId) {
        if let Some(index) = self.index(id) {
            self.members[index].muted = true;
        }
    }

    fn index(&self, id: NodeId) -> Option<usize> {
        self.members.binary_search_by_key(&id, |member| member.state.id).ok()
    }

    /// The health of a member. A node that is no member counts as down.
    pub fn health(&self, id: NodeId) -> Health {
        self.index(id).map_or(Health::Down, |index| self.members[index].liveness.health())
    }

    /// The owners that are alive, so that requests can be sent to them.
    pub fn alive(&self, owners: &Owners) -> Set {
        let mut alive = Set::default();
        for (position, owner) in owners.as_slice().iter().enumerate() {
            let health = self.health(*owner);
            // What a member says at first may be meant for the incarnation before this one.
            let is_early = self.starting && matches!(health, Health::Unheard | Health::Deaf);
            if health.is_alive() || is_early {
                alive.insert(position);
            }
        }
        alive
    }

    /// When the `Judge` timer should fire next.
    pub fn judge_due_us(&self) -> u64 {
        self.judge_due_us
    }

    /// The (incarnation, version) of the newest state of a member that this node has received.
    pub fn known_version(&self, id: NodeId) -> (u64, u64) {
        self.index(id).map_or((0, 0), |index| {
            let state = &self.members[index].state;
            (state.incarnation, state.version)
        })
    }

    pub fn status(
        &self,
        settings: &Settings,
        shares: &BTreeMap<NodeId, Share>,
    ) -> Vec<MemberStatus> {
        let is_in = |topology: &Topology, id| topology.members.iter().any(|it| it.id == id);
        let change = |id| match &settings.next {
            Some(_) if !is_in(&settings.topology, id) => MemberChange::Joins,
            Some(next) if !is_in(next, id) => MemberChange::Leaves,
            _ => MemberChange::Stays,
        };
        let next = settings.next.iter().flat_map(|next| &next.members);
        let members: Vec<_> = settings.topology.members.iter().chain(next).collect();
        let described = |id| members.iter().find(|member| member.id == id).copied().cloned();
        let status = |member: &Member| MemberStatus {
            id: member.state.id,
            incarnation: member.incarnation(),
            grpc: member.state.grpc.clone(),
            http: member.state.http.clone(),
            epoch: member.state.epoch,
            health: member.liveness.health(),
            member: described(member.state.id)
                .unwrap_or_else(|| quorate_strategies::Member::new(member.state.id)),
            change: change(member.state.id),
            share: shares.get(&member.state.id).copied().unwrap_or_default(),
        };
        self.members
            .iter()
            .filter(|it| {
                !settings.removed.contains(&it.state.id) || is_in(&settings.topology, it.state.id)
            })
            .map(status)
            .collect()
    }
}
