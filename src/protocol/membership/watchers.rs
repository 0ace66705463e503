//! Who watches whom, and what the watchers of a member say about it.
//!
//! In a small cluster every node sends heartbeats to every other one. In a large one these would be
//! n² messages, so each node exchanges heartbeats only with `heartbeat_peers` others: its
//! neighbours on several rings. Each ring has another random order, so the watchers of a node are
//! not all in one rack (Suresh et al., "Stable and Consistent Membership at Scale with Rapid",
//! USENIX ATC 2018, section 4).
//!
//! A node tells in its own state which of the members that it watches are down, and gossip spreads
//! that. Nodes that do not watch a member themselves take it for down if more than half of its live
//! watchers do. So one broken link does not make a member look dead.
//!
//! # Probes
//!
//! Two nodes must have talked before one takes requests of the other: otherwise it could not tell
//! how old they are (`peer_clocks`). So a node greets each new incarnation of a member once. It
//! also sends heartbeats to a member for a while, which answers them,
//!
//! * if a request to it was not answered in time, since the link between the two may be broken,
//! * if half of its watchers are down, or those that may be down would decide about it,
//! * if most of those are silent that the node watches, since it may be cut off itself.

use super::{Beat, Member, Membership, MembershipContext};
use crate::{Event, Health};
use quorate_api::Message;
use quorate_strategies::{Choice, Detection, NodeId};
use std::collections::BTreeMap;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// For how long a member is probed.
const PROBED_US: u64 = 60_000_000;

/// New incarnations that are greeted again in one round of gossip, if they have not answered.
const GREETINGS: usize = 64;

/// The watchers of each of these nodes, by their places. If `a` watches `b`, `b` watches `a`.
fn watchers(ids: &[NodeId], most: usize) -> Vec<Vec<usize>> {
    let places = 0..ids.len();
    if ids.len() <= most + 1 {
        return places
            .clone()
            .map(|own| places.clone().filter(|it| *it != own).collect())
            .collect();
    }
    let mut watchers = vec![Vec::new(); ids.len()];
    for ring in 0..most as u64 / 2 {
        let mut order: Vec<usize> = places.clone().collect();
        order.sort_by_cached_key(|place| xxh3_64_with_seed(&ids[*place].0.to_le_bytes(), ring));
        for (before, after) in order.iter().zip(order.iter().cycle().skip(1)) {
            watchers[*before].push(*after);
            watchers[*after].push(*before);
        }
    }
    for watchers in &mut watchers {
        watchers.sort_unstable();
        watchers.dedup();
    }
    watchers
}

impl Membership {
    /// Must be called after members were added or removed.
    pub(super) fn choose_watchers(&mut self, now_us: u64) {
        let ids: Vec<NodeId> = self.members.iter().map(|member| member.state.id).collect();
        let own = self.index(self.id);
        let chosen = watchers(&ids, self.heartbeat_peers);
        for (member, watchers) in self.members.iter_mut().zip(chosen) {
            let is_watched = own.is_some_and(|own| watchers.contains(&own));
            let is_new = is_watched && !member.is_watched;
            if is_new && member.liveness.health().is_alive() {
                member.liveness.begin_to_watch(now_us, &self.detection);
            }
            (member.watchers, member.is_watched) = (watchers, is_watched);
        }
    }

    /// The members with which this node exchanges heartbeats.
    pub fn watchers(&self) -> impl Iterator<Item = NodeId> {
        self.members.iter().filter(|it| it.is_watched).map(|it| it.state.id)
    }

    /// Tells the others which members this node takes for down, of those that it watches.
    /// A new watcher says what the others say, until it had time to hear the member.
    pub(super) fn report_silent(&mut self) {
        let reports = self.reports();
        let is_silent = |(place, member): &(usize, &Member)| {
            let is_new = member.liveness.health() == Health::Unheard;
            member.is_watched
                && (member.liveness.is_silent() || is_new && reports.contains_key(place))
        };
        let silent = self.members.iter().enumerate().filter(is_silent).map(|(_, member)| member);
        let down: Vec<_> = silent.map(|it| (it.state.id, it.incarnation())).collect();
        if let Some(own) = self.index(self.id).filter(|own| self.members[*own].state.down != down) {
            self.members[own].state.down = down;
            self.has_changed(own);
        }
    }

    /// Asks the watchers of all members: who is down, and who has been for so long that it counts
    /// as failed?
    pub(super) fn hear_watchers(&mut self, ctx: &mut MembershipContext) {
        let is_live = |member: &Member| !member.liveness.health().is_out_of_reach();
        let dead = self.members.iter().filter(|member| !is_live(member)).count();
        let reports = self.reports();
        let is_cut_off = self.is_cut_off();
        for index in 0..self.members.len() {
            let Member { watchers, .. } = &self.members[index];
            let against = reports.get(&index).copied().unwrap_or_default();
            let (mut is_down, mut is_unsure) = (false, false);
            if against > 0 || 2 * dead >= watchers.len() {
                let live = watchers.iter().filter(|place| is_live(&self.members[**place]));
                // Two that have died together would keep each other up.
                let doubted = live.clone().filter(|place| reports.contains_key(place)).count();
                let live = live.count();
                is_down = 2 * against > live;
                let are_few = 2 * live <= watchers.len();
                is_unsure = live == 0 || !is_down && (are_few || 2 * against >= live - doubted);
            }
            let (now_us, failed_after_us) = (ctx.now.mono_us, self.failed_after_us);
            let member = &mut self.members[index];
            let id = member.state.id;
            if id == self.id {
                continue;
            }
            // Whom only this node cannot reach, it goes on probing.
            let is_unreachable = member.is_judged_here(now_us) && member.liveness.is_silent();
            if (is_unsure || is_cut_off || is_unreachable && !is_down) && !member.is_watched {
                member.probe(now_us, &self.detection);
            } else if is_down && member.liveness.is_untrained() {
                // The watchers know more than a detector that has only begun with the probe.
                member.probed_until_us = 0;
            }
            if !member.is_judged_here(now_us) {
                let incarnation = member.state.incarnation;
                let changed = member.liveness.follow(id, incarnation, is_down, now_us);
                changed.into_iter().for_each(|event| ctx.event(event));
            }
            member.down_since_us = is_down.then(|| member.down_since_us.unwrap_or(now_us));
            let has_failed = |since_us: u64| now_us - since_us >= failed_after_us;
            if member.down_since_us.is_some_and(has_failed) && member.liveness.fail() {
                ctx.event(Event::PeerFailed { peer: id });
            }
        }
    }

    /// Whether a member is down for this node and for most of its watchers. A broken link is not
    /// enough, nor that this node is cut off.
    pub fn is_agreed_down(&self, id: NodeId) -> bool {
        let is_agreed = |index: usize| self.members[index].down_since_us.is_some();
        self.health(id).is_down() && self.index(id).is_some_and(is_agreed) && !self.is_cut_off()
    }

    /// Whether this node hears less than half of those that it watches.
    pub fn is_cut_off(&self) -> bool {
        let watched = || self.members.iter().filter(|member| member.is_watched);
        2 * watched().filter(|member| member.liveness.is_silent()).count() > watched().count()
    }

    /// Greets members that this node does not watch, and has not talked to since they started.
    pub(super) fn greet(&mut self, ctx: &mut MembershipContext) {
        let is_new = |member: &&Member| {
            member.state.id != self.id
                && !member.is_watched
                && !member.liveness.health().is_out_of_reach()
                && member.liveness.incarnation() < member.state.incarnation
        };
        for member in self.members.iter().filter(is_new).take(GREETINGS) {
            ctx.send(member.state.id, self.greeting(member.liveness.incarnation(), false));
        }
    }

    pub(super) fn greeting(&self, hears: u64, unscheduled: bool) -> Message {
        Message::Heartbeat { incarnation: self.incarnation, hears, unscheduled }
    }

    /// A member that this node does not watch has sent a heartbeat. It is answered, but not the
    /// answer. The member counts as greeted once it has heard this node, too.
    pub(super) fn greeted(&mut self, ctx: &mut MembershipContext, index: usize, beat: Beat) {
        let member = &mut self.members[index];
        if beat.hears == self.incarnation {
            member.liveness.greeted(beat.incarnation);
        }
        let id = member.state.id;
        if !beat.unscheduled {
            ctx.send(id, self.greeting(beat.incarnation, true));
        }
    }

    /// How many live members take others for down.
    fn reports(&self) -> BTreeMap<usize, usize> {
        let mut reports = BTreeMap::new();
        for member in self.members.iter().filter(|it| !it.liveness.health().is_out_of_reach()) {
            for (id, incarnation) in &member.state.down {
                let is_current = |it: &usize| {
                    let Member { state, liveness, .. } = &self.members[*it];
                    *incarnation >= state.incarnation && !liveness.hears_later_than(*incarnation)
                };
                if let Some(index) = self.index(*id).filter(is_current) {
                    *reports.entry(index).or_default() += 1;
                }
            }
        }
        reports
    }
}

impl Member {
    /// The latest that gossip or its own heartbeats have told. Either may come first.
    pub(super) fn incarnation(&self) -> u64 {
        self.liveness.incarnation().max(self.state.incarnation)
    }

    /// Sends it heartbeats for a while, although this node does not watch it.
    pub(super) fn probe(&mut self, now_us: u64, detection: &Choice<Detection>) {
        if !self.is_judged_here(now_us) && self.liveness.health().is_alive() {
            self.liveness.begin_to_watch(now_us, detection);
        }
        self.probed_until_us = now_us + PROBED_US;
    }

    /// Whether this node finds out itself if the member is up.
    pub(super) fn is_judged_here(&self, now_us: u64) -> bool {
        self.is_watched || now_us < self.probed_until_us
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn in_a_small_cluster_everybody_watches_everybody() {
        let ids: Vec<NodeId> = (1..=4).map(NodeId).collect();
        assert_eq!(watchers(&ids, 3), [[1, 2, 3], [0, 2, 3], [0, 1, 3], [0, 1, 2]]);
        assert_eq!(watchers(&ids[..1], 3), [[0_usize; 0]]);
    }

    #[test]
    fn in_a_large_cluster_each_node_has_few_watchers_and_they_watch_each_other() {
        let ids: Vec<NodeId> = (1..=1_000).map(NodeId).collect();
        let watchers = watchers(&ids, 10);
        for (own, its) in watchers.iter().enumerate() {
            assert!((7..=10).contains(&its.len()) && !its.contains(&own), "{own}: {its:?}");
            assert!(its.iter().all(|other| watchers[*other].contains(&own)), "{own}: {its:?}");
        }
    }
}
