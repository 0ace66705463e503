//! Reads the verdicts of each failure detector, and the owners of each key, when they change.

use super::recorder::{Draft, Recorder};
use super::trace::{Kind, Moment, Ring, State, Tone, list, quoted};
use super::versions::rule_of;
use crate::text::format_ms;
use crate::world::World;
use quorate_protocol::watch::{coming_owners, owners_at, token_of};
use quorate_protocol::{Health, Routing};
use quorate_strategies::{NodeId, Token};
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Default)]
pub(super) struct Members {
    /// The placement that the trace has.
    routing: Option<Arc<Routing>>,
    /// When the latest epoch was decided.
    pub epoch: Option<Moment>,
    /// The epoch of each node, and the members in it.
    known: BTreeMap<NodeId, (u64, Vec<NodeId>)>,
    /// By node and peer: when the last sign of life has arrived.
    heard: BTreeMap<(NodeId, NodeId), (u64, Option<Moment>)>,
    /// By node and peer: the verdict, and the event that has brought it.
    verdicts: BTreeMap<(NodeId, NodeId), (Health, Option<Moment>)>,
}

impl Members {
    pub fn hear(&mut self, node: NodeId, peer: NodeId, now_us: u64, arrival: Option<Moment>) {
        self.heard.insert((node, peer), (now_us, arrival));
    }

    pub fn latest_verdict(&self, node: NodeId, peer: NodeId) -> Option<Moment> {
        self.verdicts.get(&(node, peer))?.1
    }
}

impl Recorder {
    pub(super) fn follow_verdicts(&mut self, world: &World, id: NodeId) {
        let Some(node) = world.node(id) else { return };
        let known = self.members.known.entry(id).or_default();
        if known.0 != node.epoch() {
            let state = node.cluster_state();
            *known = (node.epoch(), world.ids().filter(|it| state.has(*it)).collect());
        }
        let members = known.1.clone();
        for peer in world.ids().filter(|it| *it != id) {
            let is = members.contains(&peer).then(|| node.health(peer));
            let was = self.members.verdicts.get(&(id, peer)).map(|it| it.0);
            if is.map(Health::name) == was.map(Health::name) {
                continue;
            }
            match is {
                Some(is) => {
                    let moment = self.verdict(id, peer, was.unwrap_or(Health::Unheard), is);
                    self.members.verdicts.insert((id, peer), (is, moment))
                }
                None => self.members.verdicts.remove(&(id, peer)),
            };
            let now = self.now();
            self.node(id).verdicts.entry(peer.0).or_default().set(now, is.map_or("", Health::name));
        }
    }

    fn verdict(&mut self, node: NodeId, peer: NodeId, was: Health, is: Health) -> Option<Moment> {
        let (label, mut says) = match is {
            Health::Unheard => return None,
            Health::Up => {
                (format!("sees {peer} up"), format!("{node} hears {peer}, and counts it as up."))
            }
            Health::Suspect(score) => (
                format!("suspects {peer}"),
                format!(
                    "The detector of {node} suspects {peer}, with the score {score:.2}. {peer} \
                     still gets requests."
                ),
            ),
            Health::Deaf => (
                format!("learns that {peer} does not hear it"),
                format!(
                    "{node} hears {peer}, but {peer} does not hear {node}. So {peer} gets no \
                     requests from it."
                ),
            ),
            Health::Down => (
                format!("marks {peer} down"),
                format!(
                    "The detector of {node} marks {peer} down, so {node} sends it no more requests."
                ),
            ),
            Health::Failed => (
                format!("counts {peer} as failed"),
                format!("{peer} has been down for so long that {node} counts it as failed."),
            ),
        };
        let mut causes = vec![self.cause()];
        let is_doubt = matches!(is, Health::Suspect(_) | Health::Down);
        let mut is_false = false;
        if is_doubt {
            if let Some((at_us, arrival)) = self.members.heard.get(&(node, peer)).copied() {
                let ago = format_ms((self.now_us - at_us) as i64);
                says += &format!(" It last heard from {peer} {ago} ms ago.");
                causes.push(arrival);
            }
            let (truth, fault, is_alive) = self.truth_about(node, peer);
            says += &format!(" In fact, {truth}.");
            causes.push(fault);
            is_false = is_alive && was == Health::Up;
        }
        let kind = if (was, is) == (Health::Unheard, Health::Up) {
            Kind::Heartbeat
        } else {
            Kind::Verdict
        };
        let tone = (is != Health::Up).then_some(Tone::Warn);
        let moment = self.add(Draft {
            causes,
            tone,
            ..Draft::new(kind, node, format!("{node} {label}"), says)
        });
        let finding = moment
            .filter(|_| is_false)
            .map(|it| (it, format!("False suspicion of {peer} by {node}")));
        self.trace.findings.extend(finding);
        moment
    }

    /// What a detector cannot know, the fault behind it, and whether the peer is alive and in
    /// reach.
    fn truth_about(&self, node: NodeId, peer: NodeId) -> (String, Option<Moment>, bool) {
        let latest = self.faults.latest_of(peer);
        match self.state(peer) {
            None => (format!("{peer} has not started"), None, false),
            Some(State::Down) => (format!("{peer} is down"), latest, false),
            Some(_) if self.faults.is_closed(peer, node) => {
                let truth = format!("{peer} is alive, but its link to {node} lets nothing pass");
                (truth, self.faults.barrier(peer, node), false)
            }
            Some(State::Paused) => (format!("{peer} is alive, and only paused"), latest, true),
            Some(State::Running) => {
                let heard_us = self.members.heard.get(&(node, peer)).map_or(0, |it| it.0);
                let Some((at_us, cut)) = self.faults.opened_after((peer, node), heard_us) else {
                    return (format!("{peer} is running"), self.faults.link(peer, node), true);
                };
                let ago = format_ms((self.now_us - at_us) as i64);
                (format!("{peer} is running, but was cut off until {ago} ms ago"), cut, false)
            }
        }
    }

    pub(super) fn follow_epoch(&mut self, world: &World) {
        let routing = world.routing();
        let before = self.members.routing.replace(Arc::clone(routing));
        if before.as_ref().is_some_and(|it| Arc::ptr_eq(it, routing)) {
            return;
        }
        let is_first = before.is_none();
        let place = |it: &Routing, key: &[u8]| (it.owners(key).to_vec(), coming_owners(it, key));
        if let Some(before) = before.filter(|it| it.epoch() != routing.epoch()) {
            let moved = self.keys.keys().filter(|key| place(&before, key) != place(routing, key));
            let moves = moved.map(|key| match place(routing, key) {
                (owners, coming) if coming.is_empty() => {
                    format!("{} belongs to {}", quoted(key), list(owners, "nobody"))
                }
                (_, coming) => format!("{} is moving to {}", quoted(key), list(coming, "")),
            });
            let (epoch, moves) =
                (routing.epoch(), list(moves, "no key of this page has other owners"));
            let (label, says) = (
                format!("epoch {epoch}: {moves}"),
                format!("The members have decided epoch {epoch}, in which {moves}."),
            );
            let causes = vec![self.cause()];
            self.members.epoch =
                self.add(Draft { kind: Kind::Membership, label, says, causes, ..Draft::default() });
        }
        let now = if is_first { 0 } else { self.now() };
        for (key, index) in &self.keys {
            let shown = &mut self.trace.keys[*index];
            shown.position = token_of(routing, key).0 as f64 / u64::MAX as f64;
            shown.owners.set(now, place(routing, key));
            shown.rule.set(now, rule_of(world, key).to_string());
        }
        self.trace.ring.set(now, ring(routing));
    }
}

/// The first owner in the middle of each degree.
fn ring(routing: &Routing) -> Ring {
    let mut arcs = Vec::<(u16, NodeId)>::new();
    for degree in 0..360 {
        let token = Token(u64::MAX / 720 * (2 * u64::from(degree) + 1));
        let owner = owners_at(routing, token).first().copied().unwrap_or(NodeId(0));
        arcs.pop_if(|it| it.1 == owner);
        arcs.push((degree + 1, owner));
    }
    Ring { epoch: routing.epoch(), arcs }
}
