//! SWIM: in each period a node pings one peer, and what it finds travels on pings and answers.
//!
//! ```text
//!   node ──Ping──────────────────────► target    no Ack within `ping_timeout_ms`:
//!   node ──PingFor──► helper ──Ping──► target    no Ack by the end of the period: suspect
//! ```
//!
//! A suspect is down after a timeout, unless it hears the rumour and refutes it with a higher
//! version of itself. The messages of a node do not grow with the cluster.
//!
//! Lifeguard keeps a slow node from accusing healthy ones, in three ways:
//!
//! * A node that misses answers, or is suspected, stretches its own period and ping timeout.
//!   Helpers send a `Nack`, so that a dead target does not count against the node.
//! * A suspicion starts with a long timeout, which shrinks as others confirm it.
//! * A message to a suspect always carries the suspicion.
//!
//! # Caveats
//!
//! * In the paper a member that is down has left for good. Here it stays a member and may refute
//!   that, too. So all live nodes together ping each such peer about once in a period, and a node
//!   pings any whose heartbeat arrives.
//!   A node that was cut off takes all others for down, and must not convince them of that. So only
//!   a peer that is alive can say that a third one is down, and a node that refutes stops that.
//! * Rumours travel only on probes, as in the paper. memberlist, for which Lifeguard was made, also
//!   gossips them five times in a period, and repeats a failed probe over TCP.
//! * The default period and number of helpers are memberlist's. The paper ran with 2 s and 1.
//! * The node's own heartbeats go on. `timing.heartbeat_peers` limits them.

use super::{Context, Detector, Monitor, Monitored, Verdict};
use crate::{Entry, Invalid, Metric, NodeId, read};
use bytes::{Buf, BufMut};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub(super) const ENTRY: Entry<dyn Detector> = Entry {
    name: "swim",
    about: "random pings, direct and through helpers; a suspect can refute before it is down",
    paper: "Das, Gupta and Motivala, DSN 2002; Lifeguard: Dadgar, Phillips and Currey, 2018",
    schema: of::<Settings>,
    build: |settings| {
        let it = read::<Settings>(settings)?;
        if 2 * it.ping_timeout_ms > it.period_ms {
            let allowed = format!("1 to {}, half of `period_ms`", it.period_ms / 2);
            return Err(Invalid::setting("ping_timeout_ms", it.ping_timeout_ms, allowed));
        }
        let metrics = &[SUSPICIONS, REFUTATIONS, STRETCH];
        Ok(Box::new(Monitored::new(it.silence_ms, metrics, move || Swim::new(it))))
    },
};

const SUSPICIONS: Metric = Metric::counter("swim_failed_probes", "Probes that got no answer");
const REFUTATIONS: Metric =
    Metric::counter("swim_refutations", "Rumours about itself that a node has refuted");
const STRETCH: Metric =
    Metric::gauge("swim_stretch", "The factor by which Lifeguard stretches the period");

/// The most rumours in one message.
const RUMOURS: usize = 8;
/// A node passes a rumour on so many times the binary logarithm of the cluster's size.
const REPEATS: u32 = 3;
/// Lifeguard's S, K and β: the worst local health, the confirmations that bring a timeout down to
/// its least, and how many times longer it is without any.
const WORST_HEALTH: u64 = 8;
const CONFIRMATIONS: usize = 3;
const UNCONFIRMED: f64 = 6.0;
/// Lifeguard's α, as memberlist sets it.
const CONFIRMED_PERIODS: u32 = 4;

#[derive(Clone, Copy, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// Time between two probes.
    #[schemars(range(min = 10, max = 10_000))]
    period_ms: u64,
    /// Wait for a direct answer before helpers are asked; at most half of `period_ms`.
    #[schemars(range(min = 1, max = 5_000))]
    ping_timeout_ms: u64,
    /// Peers that are asked to ping a silent target.
    #[schemars(range(min = 0, max = 16))]
    helpers: usize,
    /// A suspect is down after so many periods, times log₁₀ of the cluster's size if that is
    /// above 1. With 0, a failed probe marks its target down at once. By default, it is down after
    /// the paper's 3⌈ln(n + 1)⌉ periods for n nodes; with `lifeguard`, the default is
    /// memberlist's 4.
    #[schemars(range(min = 0, max = 50))]
    suspicion_periods: Option<u32>,
    /// Probe all peers in a shuffled order, which bounds the detection time. Otherwise each target
    /// is drawn anew.
    round_robin: bool,
    /// Use Lifeguard's local health, shrinking suspicion timeouts, and notice to suspects.
    lifeguard: bool,
    /// A peer is also down if the node's own heartbeats are missing for this long. Only this
    /// applies to a peer with another detector.
    #[schemars(range(min = 1, max = 3_600_000))]
    silence_ms: u64,
}

impl Default for Settings {
    fn default() -> Self {
        Settings {
            period_ms: 1_000,
            ping_timeout_ms: 300,
            helpers: 3,
            suspicion_periods: None,
            round_robin: true,
            lifeguard: false,
            silence_ms: 30_000,
        }
    }
}

/// Within one version of a node, the later state wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    Alive,
    Suspect,
    Down,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Rumour {
    about: NodeId,
    incarnation: u64,
    /// Only the node itself raises it. The paper calls it the incarnation number.
    version: u32,
    state: State,
    /// Whose probe has failed, if one has.
    by: NodeId,
}

/// What this node believes of a member, or of itself.
struct Member {
    latest: Rumour,
    since_us: u64,
    /// Those who have suspected it independently.
    accusers: Vec<NodeId>,
}

struct Probe {
    target: NodeId,
    /// When to ask helpers. None: that is done.
    timeout_us: Option<u64>,
    /// The helpers that have sent no `Nack`. None: there were no helpers.
    silent_helpers: Option<Vec<NodeId>>,
}

struct Swim {
    settings: Settings,
    members: BTreeMap<NodeId, Member>,
    /// How often the latest rumour about each member is still to be passed on.
    untold: BTreeMap<NodeId, u32>,
    /// When each suspect is down.
    deadlines_us: BTreeMap<NodeId, u64>,
    /// The targets that are left in this round.
    round: Vec<NodeId>,
    /// The number of this period, its end, and its probe until that is answered.
    period: u32,
    ends_us: Option<u64>,
    probe: Option<Probe>,
    /// For whom this node has pinged, in which of their periods, and when a `Nack` is due.
    nacks: BTreeMap<NodeId, (u32, u64)>,
    /// Lifeguard's local health multiplier. 0 is healthy.
    health: u64,
}

impl Swim {
    fn new(settings: Settings) -> Swim {
        let (members, untold, deadlines_us, round, nacks) = Default::default();
        let (period, ends_us, probe, health) = Default::default();
        Swim {
            settings,
            members,
            untold,
            deadlines_us,
            round,
            period,
            ends_us,
            probe,
            nacks,
            health,
        }
    }

    fn state(&self, id: NodeId) -> Option<State> {
        self.members.get(&id).map(|it| it.latest.state)
    }

    fn change_health(&mut self, by: i64) {
        if self.settings.lifeguard {
            self.health = self.health.saturating_add_signed(by).min(WORST_HEALTH);
        }
    }

    /// The confirmations that count. Without Lifeguard, none do.
    fn confirmations(&self) -> usize {
        let others = self.members.len().saturating_sub(2);
        if self.settings.lifeguard { CONFIRMATIONS.min(others) } else { 0 }
    }

    fn suspicion_us(&self, accusers: usize) -> u64 {
        let Settings { suspicion_periods, period_ms, lifeguard, .. } = self.settings;
        let nodes = self.members.len() as f64;
        let periods = match suspicion_periods.or(lifeguard.then_some(CONFIRMED_PERIODS)) {
            Some(periods) => f64::from(periods) * nodes.log10().max(1.0),
            None => 3.0 * nodes.ln_1p().ceil(),
        };
        let wanted = self.confirmations() + 1;
        let sure = if accusers < wanted { (accusers as f64).log(wanted as f64) } else { 1.0 };
        (periods * (UNCONFIRMED - (UNCONFIRMED - 1.0) * sure) * period_ms as f64 * 1e3) as u64
    }

    fn spread(&mut self, about: NodeId) {
        self.untold.insert(about, REPEATS * (self.members.len().ilog2() + 1));
    }

    /// Takes a rumour if it is news, and refutes one about this node.
    fn learn(&mut self, context: &Context<'_>, mut rumour: Rumour) {
        let (about, confirmations) = (rumour.about, self.confirmations());
        let Some(it) = self.members.get_mut(&about) else { return };
        let rank = |it: &Rumour| (it.version, it.state);
        let is_confirmation = rumour.state == State::Suspect
            && rank(&rumour) == rank(&it.latest)
            && it.accusers.len() <= confirmations
            && !it.accusers.contains(&rumour.by);
        let is_news = rank(&rumour) > rank(&it.latest) || is_confirmation;
        if rumour.incarnation != it.latest.incarnation || !is_news {
            return;
        }
        let (refutes, was_down) = (about == context.own.id, rumour.state == State::Down);
        if refutes {
            (rumour.version, rumour.state) = (rumour.version.saturating_add(1), State::Alive);
        }
        if !is_confirmation {
            (it.since_us, it.accusers) = (context.now_us, Vec::new());
        }
        it.latest = rumour;
        it.accusers.push(rumour.by);
        let (since_us, accusers) = (it.since_us, it.accusers.len());
        self.deadlines_us.remove(&about);
        if rumour.state == State::Suspect {
            self.deadlines_us.insert(about, since_us + self.suspicion_us(accusers));
        }
        self.spread(about);
        if refutes {
            REFUTATIONS.record(1.0);
            self.change_health(1);
            self.untold.retain(|id, _| self.members[id].latest.state != State::Down);
        }
        if refutes && was_down {
            // Its suspects have not heard of that yet.
            let anew_us = context.now_us + self.suspicion_us(1);
            self.deadlines_us.values_mut().for_each(|it| *it = anew_us);
            self.members.values_mut().for_each(|it| it.since_us = context.now_us);
        }
    }

    /// This node itself finds a member in this state.
    fn conclude(&mut self, context: &Context<'_>, about: NodeId, state: State) {
        if let Some(it) = self.members.get(&about) {
            self.learn(context, Rumour { state, by: context.own.id, ..it.latest });
        }
    }

    /// Adds the rumours that have been passed on least often.
    fn send(&mut self, context: &mut Context<'_>, to: NodeId, kind: Kind, of: (NodeId, u32)) {
        let Some(own) = self.members.get(&context.own.id) else { return };
        let Some(state) = self.state(to).filter(|_| to != context.own.id) else { return };
        let must_know = state == State::Down || state == State::Suspect && self.settings.lifeguard;
        let mut told = Vec::from_iter(self.untold.keys().copied());
        told.sort_by_key(|id| std::cmp::Reverse(self.untold[id]));
        told.retain(|id| !must_know || *id != to);
        told.truncate(RUMOURS - usize::from(must_know));
        told.extend(must_know.then_some(to));
        self.untold.retain(|id, left| {
            *left -= u32::from(told.contains(id));
            *left > 0
        });
        let rumours = told.iter().map(|id| self.members[id].latest).collect();
        let message =
            Message { kind, node: of.0, period: of.1, version: own.latest.version, rumours };
        context.send(to, message.encode());
    }

    /// The peers that are down, or those that are not, in a random order.
    fn shuffled(&self, context: &mut Context<'_>, down: bool) -> Vec<NodeId> {
        let ids = context.peers.iter().map(|it| it.id);
        let mut ids =
            Vec::from_iter(ids.filter(|id| down == (self.state(*id) == Some(State::Down))));
        for last in 1..ids.len() {
            ids.swap(last, (context.random() % (last as u64 + 1)) as usize);
        }
        ids
    }

    fn next_target(&mut self, context: &mut Context<'_>) -> Option<NodeId> {
        while let Some(id) = self.round.pop().filter(|_| self.settings.round_robin) {
            if self.state(id).is_some_and(|it| it != State::Down) {
                return Some(id);
            }
        }
        self.round = self.shuffled(context, false);
        self.round.pop()
    }

    fn begin_period(&mut self, context: &mut Context<'_>) {
        if let Some(Probe { target, silent_helpers, .. }) = self.probe.take() {
            SUSPICIONS.record(1.0);
            self.change_health(silent_helpers.map_or(1, |it| it.len() as i64));
            let is_final = self.settings.suspicion_periods == Some(0);
            self.conclude(context, target, if is_final { State::Down } else { State::Suspect });
        }
        STRETCH.record((self.health + 1) as f64);
        let [ends_us, timeout_us] = [self.settings.period_ms, self.settings.ping_timeout_ms]
            .map(|ms| Some(context.now_us + ms * 1_000 * (self.health + 1)));
        (self.period, self.ends_us) = (self.period.wrapping_add(1), ends_us);
        if let Some(target) = self.next_target(context) {
            self.probe = Some(Probe { target, timeout_us, silent_helpers: None });
            self.send(context, target, Kind::Ping, (context.own.id, self.period));
        }
        let down = self.shuffled(context, true);
        let live = (context.peers.len() + 1 - down.len()) as u64;
        if let Some(peer) = down.last().filter(|_| context.random() % live < down.len() as u64) {
            self.call_back(context, *peer);
        }
    }

    /// Pings a peer that is down. The answer belongs to no current probe.
    fn call_back(&mut self, context: &mut Context<'_>, peer: NodeId) {
        self.send(context, peer, Kind::Ping, (context.own.id, self.period.wrapping_sub(1)));
    }

    fn ask_helpers(&mut self, context: &mut Context<'_>, target: NodeId) {
        let mut helpers = self.shuffled(context, false);
        helpers.retain(|id| *id != target);
        helpers.truncate(self.settings.helpers);
        for helper in &helpers {
            self.send(context, *helper, Kind::PingFor, (target, self.period));
        }
        let silent_helpers = Some(helpers).filter(|it| !it.is_empty());
        self.probe = Some(Probe { target, timeout_us: None, silent_helpers });
    }

    fn probe_answered(&mut self) {
        let Some(Probe { target, .. }) = self.probe.take() else { return };
        self.change_health(-1);
        // Only the suspect can refute the rumour, but this node need not believe it any more.
        if let Some(it) = self.members.get_mut(&target)
            && self.deadlines_us.remove(&target).is_some()
        {
            it.latest.state = State::Alive;
        }
    }
}

impl Monitor for Swim {
    fn peers_changed(&mut self, context: &mut Context<'_>) {
        let mut before = std::mem::take(&mut self.members);
        for peer in context.peers.iter().chain([&context.own]) {
            let (about, incarnation) = (peer.id, peer.incarnation);
            let latest = Rumour { about, incarnation, version: 0, state: State::Alive, by: about };
            let known =
                before.extract_if(about..=about, |_, it| it.latest.incarnation == incarnation);
            let new = Member { latest, since_us: context.now_us, accusers: Vec::new() };
            self.members.insert(about, known.last().map_or(new, |it| it.1));
        }
        // What is left has gone, or has restarted.
        self.untold.retain(|id, _| !before.contains_key(id));
        self.deadlines_us.retain(|id, _| !before.contains_key(id));
        self.probe.take_if(|it| before.contains_key(&it.target));
        let phase_us = context.random() % (self.settings.period_ms * 1_000);
        self.ends_us.get_or_insert(context.now_us + phase_us);
    }

    fn received(&mut self, context: &mut Context<'_>, from: NodeId, message: &[u8]) {
        let Some(Message { kind, node, period, version, rumours }) = Message::decode(message)
        else {
            return;
        };
        let sender = self.members.get(&from).map(|it| it.latest);
        let sender = sender.map(|it| Rumour { version, state: State::Alive, ..it });
        sender.into_iter().for_each(|it| self.learn(context, it));
        let (own, is_trusted) = (context.own.id, self.state(from) == Some(State::Alive));
        let counts = |it: &Rumour| is_trusted || it.about == own || it.state != State::Down;
        rumours.into_iter().filter(counts).for_each(|it| self.learn(context, it));
        let is_current = node == context.own.id && period == self.period;
        match kind {
            Kind::Ping => self.send(context, from, Kind::Ack, (node, period)),
            Kind::PingFor => {
                self.send(context, node, Kind::Ping, (from, period));
                if self.settings.lifeguard {
                    let due_us = context.now_us + self.settings.ping_timeout_ms * 800;
                    self.nacks.insert(from, (period, due_us));
                }
            }
            Kind::Ack if is_current => self.probe_answered(),
            Kind::Ack => {
                self.nacks.retain(|id, it| (*id, it.0) != (node, period));
                self.send(context, node, Kind::Ack, (node, period));
            }
            Kind::Nack => {
                let probe = self.probe.as_mut().filter(|_| is_current);
                if let Some(silent) = probe.and_then(|it| it.silent_helpers.as_mut()) {
                    silent.retain(|id| *id != from);
                }
            }
        }
    }

    fn heard(&mut self, context: &mut Context<'_>, from: NodeId) {
        if self.state(from) == Some(State::Down) {
            self.call_back(context, from);
        }
    }

    fn wake_us(&self) -> Option<u64> {
        let timeout_us = self.probe.as_ref().and_then(|it| it.timeout_us);
        let others = self.deadlines_us.values().chain(self.nacks.values().map(|it| &it.1));
        others.chain(&timeout_us).chain(&self.ends_us).min().copied()
    }

    fn woken(&mut self, context: &mut Context<'_>) {
        let now_us = context.now_us;
        for (id, _) in Vec::from_iter(self.deadlines_us.extract_if(.., |_, us| *us <= now_us)) {
            self.conclude(context, id, State::Down);
        }
        for (id, it) in Vec::from_iter(self.nacks.extract_if(.., |_, it| it.1 <= now_us)) {
            self.send(context, id, Kind::Nack, (id, it.0));
        }
        let is_due = |us: Option<u64>| us.is_some_and(|us| us <= now_us);
        if is_due(self.ends_us) {
            self.begin_period(context);
        } else if let Some(probe) = self.probe.as_ref().filter(|it| is_due(it.timeout_us)) {
            self.ask_helpers(context, probe.target);
        }
    }

    /// The score of a suspect is the age of the suspicion, in periods.
    fn verdict(&self, peer: NodeId, now_us: u64) -> Option<Verdict> {
        let it = self.members.get(&peer)?;
        let age_ms = now_us.saturating_sub(it.since_us) as f64 / 1e3;
        Some(match it.latest.state {
            State::Alive => Verdict::Up,
            State::Suspect => Verdict::Suspect(age_ms / self.settings.period_ms as f64),
            State::Down => Verdict::Down,
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    Ping,
    Ack,
    PingFor,
    Nack,
}

/// It is encoded field by field, in big-endian.
#[derive(Debug, PartialEq)]
struct Message {
    kind: Kind,
    /// The node whose probe this is, or in a `PingFor` the target.
    node: NodeId,
    /// The period of that probe.
    period: u32,
    /// The sender's own.
    version: u32,
    rumours: Vec<Rumour>,
}

impl Message {
    fn encode(&self) -> Vec<u8> {
        let mut out = vec![self.kind as u8];
        out.put_u64(self.node.0);
        out.put_u32(self.period);
        out.put_u32(self.version);
        for it in &self.rumours {
            out.put_u64(it.about.0);
            out.put_u64(it.incarnation);
            out.put_u32(it.version);
            out.put_u8(it.state as u8);
            out.put_u64(it.by.0);
        }
        out
    }

    fn decode(mut bytes: &[u8]) -> Option<Message> {
        const KINDS: [Kind; 4] = [Kind::Ping, Kind::Ack, Kind::PingFor, Kind::Nack];
        const STATES: [State; 3] = [State::Alive, State::Suspect, State::Down];
        let mut message = Message {
            kind: *KINDS.get(usize::from(bytes.try_get_u8().ok()?))?,
            node: NodeId(bytes.try_get_u64().ok()?),
            period: bytes.try_get_u32().ok()?,
            version: bytes.try_get_u32().ok()?,
            rumours: Vec::new(),
        };
        while !bytes.is_empty() {
            message.rumours.push(Rumour {
                about: NodeId(bytes.try_get_u64().ok()?),
                incarnation: bytes.try_get_u64().ok()?,
                version: bytes.try_get_u32().ok()?,
                state: *STATES.get(usize::from(bytes.try_get_u8().ok()?))?,
                by: NodeId(bytes.try_get_u64().ok()?),
            });
        }
        Some(message)
    }
}

#[cfg(test)]
mod tests;
