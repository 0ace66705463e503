//! Which requests must succeed, and which must not.

use super::{Checker, Claim, Invariant, RECOVERY_US, Violation};
use crate::explore::active_faults::ActiveFaults;
use crate::explore::excuses::{Check, Excuse, first};
use crate::scenario::SentRequest;
use crate::world::World;
use quorate_api::jobs::Job;
use quorate_api::keyspace::Keyspace;
use quorate_api::{Failure, Level, Operation};
use quorate_protocol::Health::Unheard;
use quorate_protocol::Node;
use quorate_strategies::NodeId;
use std::collections::BTreeMap;

/// Like [`RECOVERY_US`], where a node has to read its data from the others, without its throttle.
const BOOTSTRAP_US: u64 = 6_000_000;
/// With a shorter timeout, a request may fail by bad luck with healthy links and disks.
const TIMEOUT_US: u64 = 1_000_000;
/// With less room, the requests of a scenario may overload a healthy node.
const IN_FLIGHT: usize = 1_000;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    Network,
    /// The links inside the data centres.
    LocalNetwork,
    Clocks,
    Node(NodeId),
    Pause(NodeId),
    /// The search for the cluster, and the refilling of a disk.
    Rebuild(NodeId),
}

/// When the last fault of each part has ended. `u64::MAX`: it has not.
#[derive(Default)]
pub struct Faulty {
    until_us: BTreeMap<Part, u64>,
    /// A clock keeps what it has gained.
    pub has_drifted: bool,
    /// The only wall clock that is wrong, by how much, and since when.
    wrong_clock: Option<((NodeId, i64), u64)>,
}

impl Faulty {
    pub fn note(&mut self, faults: &ActiveFaults, now_us: u64) {
        self.until_us.values_mut().for_each(|until_us| *until_us = now_us.min(*until_us));
        let ActiveFaults { down, paused, slow, low, read_only, corrupted, clocks, .. } = faults;
        self.has_drifted |= clocks.values().any(|skew| skew.drift_ppm != 0);
        let is_skewed = self.has_drifted || clocks.values().any(|skew| skew.offset_us != 0);
        let mut wrong = clocks.iter().map(|(id, it)| (*id, it.offset_us)).filter(|it| it.1 != 0);
        let only = wrong.next().filter(|_| wrong.next().is_none() && !self.has_drifted);
        if only != self.wrong_clock.map(|(clock, _)| clock) {
            self.wrong_clock = only.map(|clock| (clock, now_us));
        }
        let is_cut = faults.local_cuts || faults.links || !faults.holds.is_empty();
        let nodes = [down, paused, slow, low, read_only, corrupted, &faults.flaky];
        let parts = (nodes.into_iter().flatten().copied().map(Part::Node))
            .chain(paused.iter().copied().map(Part::Pause))
            .chain(is_cut.then_some(Part::LocalNetwork))
            .chain((is_cut || faults.cuts).then_some(Part::Network))
            .chain(is_skewed.then_some(Part::Clocks));
        self.until_us.extend(parts.map(|part| (part, u64::MAX)));
    }

    pub fn rebuilds(&mut self, node: NodeId, now_us: u64) {
        self.until_us.insert(Part::Rebuild(node), now_us);
    }

    pub fn until_us(&self, part: Part) -> Option<u64> {
        self.until_us.get(&part).copied()
    }

    /// Whether others have had a reason, since well before `at_us`, to take a node for lost.
    pub fn may_seem_lost(&self, node: NodeId, at_us: u64) -> bool {
        ![Part::Node(node), Part::Network].into_iter().all(|part| self.had_recovered(part, at_us))
    }

    fn had_recovered(&self, part: Part, at_us: u64) -> bool {
        self.until_us(part).is_none_or(|until_us| until_us.saturating_add(RECOVERY_US) <= at_us)
    }
}

impl Checker {
    pub(super) fn note_rebuilds(&mut self, world: &World) {
        let rebuilds = |id: &NodeId| {
            world.is_seeking(*id) || world.node(*id).is_some_and(Node::has_empty_disk)
        };
        world.ids().filter(rebuilds).for_each(|id| self.faulty.rebuilds(id, world.now_us()));
    }

    /// Must precede the request's entry among the open ones.
    pub(super) fn note_rivals(&mut self, sent: &SentRequest) {
        let key = Some(&sent.request.key).filter(|_| self.is_linearizable(sent));
        for other in self.keyspaces.open.values().filter(|it| Some(&it.request.key) == key) {
            self.rivals.entry(other.tag).or_default().insert(sent.request.node);
            self.rivals.entry(sent.tag).or_default().insert(other.request.node);
        }
    }

    /// Whether a proposal may have been overtaken, or have waited too long for its turn.
    fn had_rivals(&self, sent: &SentRequest, failure: Option<&Failure>) -> bool {
        let was_queued = matches!(failure, Some(Failure::Overloaded { .. }));
        let mut rivals = self.rivals.get(&sent.tag).into_iter().flatten();
        rivals.any(|node| was_queued || *node != sent.request.node)
    }

    /// Counts every request by whether it had to succeed. A condition that is not met is a success.
    pub(super) fn check_availability(
        &mut self,
        world: &World,
        sent: &SentRequest,
        failure: Option<&Failure>,
    ) -> Result<(), Violation> {
        let failure = failure.filter(|it| !matches!(it, Failure::OtherVersion { .. }));
        let is_scan = matches!(sent.request.operation, Operation::Scan(_));
        let check = match !is_scan && self.is_linearizable(sent) {
            true => Check::LinearizableAvailability,
            false => Check::Availability,
        };
        let excuse = self.why_may_fail(world, sent, failure);
        match (self.tally.is_due(check, excuse), failure) {
            (true, Some(why)) => {
                let text = format!("#{} failed though enough nodes are healthy: {why}", sent.tag);
                Err(Violation::new(Invariant::Availability, text))
            }
            _ => Ok(()),
        }
    }

    fn why_may_fail(
        &mut self,
        world: &World,
        sent: &SentRequest,
        failure: Option<&Failure>,
    ) -> Option<Excuse> {
        let (node, is_paxos) = (sent.request.node, self.is_linearizable(sent));
        let scan =
            if let Operation::Scan(scan) = &sent.request.operation { Some(scan) } else { None };
        let feature = match sent.request.operation {
            Operation::Scan(_) => Some(quorate_api::cluster::SCANS),
            // Any expiry needs it.
            _ => is_paxos.then_some(quorate_api::atomic::ATOMICS),
        };
        let is_inactive =
            world.node(node).zip(feature).is_some_and(|it| it.0.require(it.1).is_err());
        // As `replied` makes it of a reply from before a drop.
        let is_void = matches!(failure, Some(Failure::Disconnected { .. }))
            && self.predates_purge(world, sent);
        let is_busy = |prefix| failure.is_some() && self.linearizable.were_busy(prefix, sent.at_us);
        let is_put_off = matches!(failure, Some(Failure::Overloaded { .. }))
            && !sent.request.operation.is_read()
            && self.clocks.may_have_hidden(sent);
        let always = first([
            (Excuse::LostNodes, world.has_lost(node)),
            (Excuse::RemovedNodes, knows_only_removed_nodes(world, node)),
            (Excuse::AllDisksLost, world.has_forgotten_recovery()),
            (Excuse::Recovery, self.recoveries.has_disturbed_since(sent.at_us)),
            (Excuse::AwaitsConsent, self.awaited_consent(sent)),
            (Excuse::Dropped, is_void),
            (Excuse::TightLimits, is_paxos && self.has_slow_disks(sent)),
            (Excuse::OldRelease, is_inactive),
            (Excuse::WrongClock, is_put_off),
        ]);
        // A proposal needs a place at each owner twice.
        let places = self.config.cluster.limits.in_flight;
        let is_full = (places == 1 || is_paxos && places < IN_FLIGHT) && was_shed(world, failure);
        // An owner that has forgotten versions fills its share of a record a second time. A
        // comparison or a collection may take the only place in a queue.
        let is_too_large = self.incarnations.has_restarts() && has_refused_a_record(world, failure);
        let explained = failure.and_then(|it| self.explains(world, sent, it));
        let is_final = match is_paxos && scan.is_none() {
            true => {
                explained.is_none()
                    && sent.request.timeout_ms.is_none()
                    && self.is_calm(world, sent)
            }
            false => !is_too_large && self.must_succeed(world, sent),
        };
        let unless_final = || {
            let why = explained.or_else(|| self.why_no_quorum(world, sent, failure));
            why.filter(|_| is_full || !is_final)
        };
        let has_competed =
            scan.is_some_and(|it| is_busy(&it.prefix)) || self.had_rivals(sent, failure);
        always.or_else(unless_final).or(has_competed.then_some(Excuse::Contention))
    }

    /// None: since well before the request was sent, the network, its coordinator and enough owners
    /// were healthy. Other nodes may do what they like. Even a coordinator that has just started
    /// must not take healthy owners for dead.
    fn why_no_quorum(
        &self,
        world: &World,
        sent: &SentRequest,
        failure: Option<&Failure>,
    ) -> Option<Excuse> {
        let (request, cluster) = (&sent.request, &self.config.cluster);
        let had_recovered = |part| self.faulty.had_recovered(part, sent.at_us);
        let is_healthy = |id| had_recovered(Part::Node(id)) && had_recovered(Part::Rebuild(id));
        let (owners, is_paxos) = (world.owners(&request.key), self.is_linearizable(sent));
        let claim = self.claim(sent);
        let claim = if is_paxos { Claim { level: Level::Quorum, ..claim } } else { claim };
        let is_local = claim.level.is_local() && !self.config.locations.is_empty();
        let is_met = |level| Claim { level, ..claim }.is_met(world, owners, is_healthy, 0);
        let own_r = Keyspace::of(&request.key, &cluster.keyspaces).and_then(|it| it.r);
        let r = own_r.unwrap_or(world.replication_of(request.node).r);
        let are_all_healthy = world.ids().all(is_healthy) && had_recovered(Part::Network);
        let is_enough = match request.operation {
            // It needs owners of every range.
            Operation::Scan(_) => are_all_healthy,
            _ if is_paxos => is_met(claim.level),
            // A counter's owner is never replaced.
            _ if self.has_one_attempt(&request.key) && !request.operation.is_read() => {
                owners.iter().copied().all(is_healthy)
            }
            _ => is_met(claim.level),
        };
        let reads_locally = is_local && knows_several_centers(world, request.node);
        let read_level = if reads_locally { Level::LocalQuorum } else { r };
        let is_enough = is_enough && (is_paxos || !may_read_first(sent) || is_met(read_level));
        // Across a cut between data centres, a node may have missed an epoch.
        let is_local = is_local && world.ids().all(|id| !self.is_behind(world, id));
        let network = if is_local { Part::LocalNetwork } else { Part::Network };
        // Members that it does not watch, a node cannot ask before gossip has named them.
        let watches_all = usize::from(self.config.nodes) <= cluster.timing.heartbeat_peers + 1;
        let gave_up_at_once = matches!(failure, Some(Failure::TooFewReplicas { .. }))
            && watches_all
            && !self.members_change
            && had_recovered(Part::Pause(request.node));
        let can_coordinate = (is_healthy(request.node) || gave_up_at_once)
            && (watches_all || sent.at_us >= RECOVERY_US)
            && is_member(world, request.node);
        let is_tight = self.timeouts.of(sent) < TIMEOUT_US || cluster.limits.in_flight < IN_FLIGHT;
        first([
            (Excuse::TightLimits, is_tight),
            (Excuse::Network, !had_recovered(network) || !was_quick(world, sent)),
            (Excuse::Coordinator, !can_coordinate),
            (Excuse::TooFewOwners, !is_enough),
            (Excuse::WrongClock, !had_recovered(Part::Clocks)),
            // While ranges move, both groups count.
            (Excuse::MembersChange, self.was_changing(world, sent) && !are_all_healthy),
            (Excuse::RemovedNodes, world.has_removed(request.node) && !are_all_healthy),
            (Excuse::Fence, self.keyspaces.was_fenced(sent)),
            (Excuse::Altered, self.keyspaces.altered.contains(&sent.tag)),
            (Excuse::RepeatedIncarnation, self.incarnations.repeated),
            (Excuse::SecondCluster, self.may_have_two_clusters(world)),
        ])
    }

    /// A proposal waits for two reads and two commits, and doubles its patience until that
    /// suffices.
    fn has_slow_disks(&self, sent: &SentRequest) -> bool {
        let (disk, most_us) = (&self.config.disk, self.timeouts.of(sent) as f64 / 8.0);
        let means = disk.read.mean_us().zip(disk.commit.mean_us());
        means.is_none_or(|(read_us, commit_us)| read_us + commit_us > most_us)
    }

    fn is_behind(&self, world: &World, id: NodeId) -> bool {
        world.node(id).is_some() && !world.has_removed(id) && !world.is_in_latest_epoch(id)
    }

    /// Whether ranges moved, or an epoch began, since well before the request was sent.
    fn was_changing(&self, world: &World, sent: &SentRequest) -> bool {
        let began_us = self.votes.epoch.1;
        world.is_moving() || began_us > 0 && began_us + RECOVERY_US > sent.at_us
    }

    /// See [`super::Invariant::FastClock`].
    pub(super) fn must_be_refused(&self, sent: &SentRequest) -> bool {
        let Some(((node, ahead_us), since_us)) = self.faulty.wrong_clock else { return false };
        let (config, drift_ms) = (&self.config, self.config.cluster.timing.max_clock_drift_ms);
        let nodes = (1..=u64::from(config.members)).map(|id| Part::Node(NodeId(id)));
        node == sent.request.node
            && ahead_us > 2_000 * i64::from(drift_ms)
            && since_us + RECOVERY_US <= sent.at_us
            && config.cluster.limits.clock_check
            && config.members >= 3
            && !self.members_change
            && nodes.chain([Part::Network]).all(|it| self.faulty.had_recovered(it, sent.at_us))
    }

    /// Whether nodes that were removed, and may not know it, can answer a request by themselves.
    /// That takes force, W = 1, or a level that makes no fresh reads in this cluster.
    pub(super) fn is_left_behind(&self, world: &World, sent: &SentRequest) -> bool {
        let (claim, needed) = (self.claim(sent), self.needed(world, sent));
        let mut replication = self.replication(world, &sent.request.key);
        let is_promised = !world.files.levels_differ()
            && world.factors.iter().all(|factor| {
                replication.set_factor(factor);
                let needed = claim.total(world, factor);
                match sent.request.operation {
                    Operation::Get | Operation::GetNewest => {
                        replication.fresh_read_quorum().is_some_and(|r| r <= needed)
                    }
                    _ => needed >= replication.needed(replication.w).max(2),
                }
            });
        let removed = world.ids().filter(|id| world.has_removed(*id)).count();
        let node = sent.request.node;
        // A node that has left belongs to no data centre.
        if self.may_be_a_new_cluster(world, node)
            || claim.level.is_local() && world.has_removed(node)
        {
            return true;
        }
        (world.has_removed(node) || world.node(node).is_some_and(|it| it.has_empty_disk()))
            && needed <= removed
            && (!is_promised || self.data_loss.has_forced())
    }

    /// If most of the first members have lost their disks, they may take themselves for one.
    pub(super) fn may_be_a_new_cluster(&self, world: &World, node: NodeId) -> bool {
        (world.is_outdated(node) || world.is_apart(node) || world.has_other_keyspaces(node))
            && self.may_fork(world)
    }

    /// Whether nodes whose disks were lost or have gone back may never find the other members.
    pub(super) fn may_have_two_clusters(&self, world: &World) -> bool {
        world.has_stranded_founders()
            || world.has_stranded_images()
            || world.ids().any(|id| self.may_be_a_new_cluster(world, id))
    }

    /// Blank disks need an admission, unless they have founded the cluster anew or keep their data
    /// in memory.
    pub(super) fn may_fork(&self, world: &World) -> bool {
        let first: Vec<NodeId> = world.ids().take(self.config.members.into()).collect();
        (self.data_loss.is_unguarded() || world.may_have_forked)
            && 2 * self.data_loss.of(&first, 0).emptied > first.len()
    }

    /// Why a healthy cluster may give this failure.
    fn explains(&self, world: &World, sent: &SentRequest, why: &Failure) -> Option<Excuse> {
        let (node, key) = (world.node(sent.request.node), &sent.request.key);
        let is_unheard = |id| node.is_some_and(|it| it.health(id) == Unheard);
        let is_by_change = match why {
            Failure::Invalid(_) | Failure::RejectedByResolver(_) => return Some(Excuse::Invalid),
            _ if has_refused_a_record(world, Some(why)) => return Some(Excuse::TooLarge),
            // The owner that took an increment may have given its key away, and no other may.
            Failure::Refused { maybe_done: true, .. } => {
                !self.is_linearizable(sent) && self.has_one_attempt(key)
            }
            // A node that joins is an owner before its first heartbeat.
            Failure::TooFewReplicas { .. } => world.ids().any(is_unheard),
            _ => false,
        };
        (is_by_change && self.was_changing(world, sent)).then_some(Excuse::MembersChange)
    }

    /// Whether it is a read of all replicas in a calm cluster.
    pub(super) fn must_succeed(&self, world: &World, sent: &SentRequest) -> bool {
        let request = &sent.request;
        request.operation.is_read()
            && request.level == Some(Level::All)
            && self.is_calm(world, sent)
    }

    /// Whether a request was sent when no fault had been active for a while and no other request
    /// was open.
    fn is_calm(&self, world: &World, sent: &SentRequest) -> bool {
        let request = &sent.request;
        let bytes_per_s = self.config.cluster.limits.stream_kib_per_s << 10;
        let recovery_us = world
            .ids()
            .filter_map(|id| world.node(id).filter(|node| node.is_bootstrapping()))
            .map(|node| BOOTSTRAP_US + node.counters().streamed_bytes * 1_000_000 / bytes_per_s)
            .map(|us| us + budget_us(world))
            .fold(RECOVERY_US, u64::max);
        // An empty node begins anew when ranges move.
        let began_us = if recovery_us > RECOVERY_US { world.moved_us } else { 0 };
        let quiet =
            self.fault_free_since_us.is_some_and(|us| us.max(began_us) + recovery_us <= sent.at_us);
        let state = world.node(request.node).map(|node| node.cluster_state());
        !request.background
            && quiet
            && !self.keyspaces.was_fenced(sent)
            && was_quick(world, sent)
            && self.is_healed()
            && self.deadlines.are_none()
            && !self.may_have_two_clusters(world)
            && !world.ids().any(|id| world.is_seeking(id) && !world.has_removed(id))
            && is_member(world, request.node)
            && state.is_some_and(|state| state.next.is_none())
    }
}

/// The longest that a low `background_kib_per_s` has held up the streaming of a node. A source also
/// pays for the stale questions that a held link delivers.
fn budget_us(world: &World) -> u64 {
    let Some(kib_per_s) = world.config().cluster.limits.background_kib_per_s else { return 0 };
    let paid = |node: &Node| {
        let costs = node.job_costs().into_iter();
        let streamed = costs.filter(|it| matches!(it.0, Job::StreamIn | Job::StreamOut));
        streamed.map(|(_, it)| it.read.bytes + 256 * it.read.records).sum::<u64>()
    };
    let most = world.ids().filter_map(|id| world.node(id)).map(paid).max();
    most.unwrap_or(0) * 1_000_000 / (kib_per_s << 10)
}

/// While all members are in one data centre, a local level is a plain one.
fn knows_several_centers(world: &World, id: NodeId) -> bool {
    let Some(state) = world.node(id).map(Node::cluster_state) else { return true };
    let mut centers = state.members.iter().map(|it| world.config().location(it.id));
    centers.next().is_some_and(|first| centers.any(|it| it != first))
}

/// Whether it removes what a read finds.
fn may_read_first(sent: &SentRequest) -> bool {
    match &sent.request.operation {
        Operation::Set(change) => !change.remove.is_empty() && sent.request.context.is_none(),
        operation => matches!(operation, Operation::Delete),
    }
}

/// Whether a full queue may be the cause. `Overloaded` means "not done", so a request that an
/// earlier attempt has left in doubt reports it as a refusal.
fn was_shed(world: &World, failure: Option<&Failure>) -> bool {
    let mut nodes = world.ids().filter_map(|id| world.node(id));
    match failure {
        Some(Failure::Refused { maybe_done: true, .. }) => {
            nodes.any(|it| it.counters().refused_overloaded > 0)
        }
        failure => matches!(failure, Some(Failure::Overloaded { .. })),
    }
}

/// Whether the failure is a refusal, and some replica has refused a record as too large.
fn has_refused_a_record(world: &World, failure: Option<&Failure>) -> bool {
    let mut nodes = world.ids().filter_map(|id| world.node(id));
    matches!(failure, Some(Failure::Refused { .. } | Failure::RejectedByResolver(_)))
        && nodes.any(|it| it.counters().refused_resolver > 0)
}

/// Whether no packet was very late since well before the request.
fn was_quick(world: &World, sent: &SentRequest) -> bool {
    world.late_until_us == 0 || world.late_until_us + RECOVERY_US <= sent.at_us
}

/// Whether a node and all that it knows of were removed, so that nobody can tell it so.
fn knows_only_removed_nodes(world: &World, id: NodeId) -> bool {
    let known = |it: &Node| it.cluster_state().addresses.iter().all(|it| world.has_removed(it.0));
    world.has_removed(id) && world.node(id).is_some_and(known)
}

/// Whether a node runs, and takes itself for a member.
fn is_member(world: &World, id: NodeId) -> bool {
    world.node(id).is_some_and(|node| node.cluster_state().members.iter().any(|it| it.id == id))
}

/// Whether no node holds copies for others.
pub(super) fn has_handed_back(world: &World) -> bool {
    world.ids().filter_map(|id| world.node(id)).all(|node| node.has_handed_back())
}
