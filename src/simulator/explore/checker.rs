//! Checks all invariants while a scenario is played.
//!
//! ```text
//!   requests ─► history of the key, deadline of the request
//!   replies  ─► outcome; W copies on disks at this instant; a lower bound for later reads
//!   events   ─► overdue requests, bounded queues
//!   faults   ─► which nodes are down, which disks lost data, which clocks are wrong
//! ```
//!
//! [`Invariant`] lists the invariants, and the faults under which they are not checked.

mod atomics;
mod availability;
mod copies;
mod data_loss;
mod deadlines;
mod definitions;
mod features;
mod history;
mod incarnations;
mod invariant;
mod keyspaces;
mod levels;
mod linearizability;
mod liveness;
mod newest;
mod observer;
mod reads;
mod records;
mod recovery;
mod rollbacks;
mod scans;
mod sets;
#[cfg(test)]
mod tests;
mod version_order;

pub use invariant::{Invariant, Violation};

use super::active_faults::ActiveFaults;
use super::coverage::Tally;
use crate::config::Config;
use crate::disk::Durability;
use crate::scenario::{SentRequest, Statement, disagreement};
use crate::world::World;
use availability::{Faulty, Part, has_handed_back};
use bytes::Bytes;
use data_loss::DataLoss;
use deadlines::{Deadlines, Timeouts};
use history::{History, LowerBound, State};
use incarnations::Incarnations;
use levels::Claim;
use linearizability::Histories;
use quorate_api::guarantees::ReadRepair;
use quorate_api::{Failure, Level, Operation, Outcome, Reply};
use quorate_protocol::{ClientTag, InFlight};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Answer, Record, TOKEN_BYTES};
use reads::CheckedRead;
use records::{stored, versions_of};
use std::collections::{BTreeMap, BTreeSet};
use version_order::VersionOrder;

/// How long after a fault it may still make requests fail.
pub(super) const RECOVERY_US: u64 = 1_500_000;
/// A node notices a pause of this length.
const LONG_PAUSE_US: u64 = 1_000_000;
/// When a write ends whose coordinator is paused.
const NEVER_US: u64 = u64::MAX / 2;

/// Requests by what became of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Outcomes {
    pub done: u64,
    pub not_done: u64,
    pub unknown: u64,
}

/// The observer that checks all invariants.
pub struct Checker {
    keyspaces: keyspaces::Keyspaces,
    recoveries: recovery::Recoveries,
    rollbacks: rollbacks::Rollbacks,
    sets: BTreeMap<Bytes, sets::SetHistory>,
    config: Config,
    timeouts: Timeouts,
    active_faults: ActiveFaults,
    fault_free_since_us: Option<u64>,
    faulty: Faulty,
    /// An operator has asked for other members or a keyspace at some time.
    members_change: bool,
    /// A clock was wrong at some time.
    skewed: bool,
    /// Nodes whose monotonic clocks stand still, so that they cannot notice their pause.
    frozen: BTreeSet<NodeId>,
    keys: BTreeMap<Bytes, History>,
    linearizable: Histories,
    deadlines: Deadlines,
    data_loss: DataLoss,
    /// The same for linearizable keys, whose saves are always synchronised.
    synced_loss: DataLoss,
    has_oversized_key: bool,
    pub(super) tally: Tally,
    incarnations: Incarnations,
    /// Requests and replies so far, and how many there were when each open request was sent.
    sequence: u64,
    sent_at: BTreeMap<ClientTag, u64>,
    claims: BTreeMap<ClientTag, Claim>,
    /// Keys that were read from all replicas after the last fault and the last write.
    read_at_all: BTreeSet<Bytes>,
    events: u64,
    outcomes: Outcomes,
    marks: BTreeSet<&'static str>,
    violation: Option<Violation>,
}

impl Checker {
    pub fn new(config: &Config) -> Self {
        let timing = &config.cluster.timing;
        let timeouts = Timeouts {
            read_us: u64::from(timing.read_timeout_ms) * 1_000,
            write_us: u64::from(timing.write_timeout_ms) * 1_000,
        };
        let active_faults = ActiveFaults::new(config);
        let mut faulty = Faulty::default();
        faulty.note(&active_faults, 0);
        Checker {
            faulty,
            members_change: config.cluster.replication.remove_failed,
            keyspaces: Default::default(),
            recoveries: Default::default(),
            rollbacks: Default::default(),
            sets: BTreeMap::new(),
            timeouts,
            fault_free_since_us: active_faults.is_empty().then_some(0),
            active_faults,
            skewed: false,
            frozen: BTreeSet::new(),
            keys: BTreeMap::new(),
            linearizable: Histories::new(config.cluster.timing.grace_ms()),
            deadlines: Deadlines::default(),
            data_loss: DataLoss::new(Durability::of(&config.cluster.engine)),
            synced_loss: DataLoss::new(Durability::of(&config.cluster.engine).on_request()),
            has_oversized_key: false,
            tally: Tally::default(),
            incarnations: Incarnations::default(),
            sequence: 0,
            sent_at: BTreeMap::new(),
            claims: BTreeMap::new(),
            read_at_all: BTreeSet::new(),
            events: 0,
            outcomes: Outcomes::default(),
            marks: BTreeSet::new(),
            violation: None,
            config: config.clone(),
        }
    }

    pub fn outcomes(&self) -> Outcomes {
        self.outcomes
    }

    /// What the scenario has reached: rare branches of the protocol, and kinds of events and
    /// failures.
    pub fn marks(&self) -> &BTreeSet<&'static str> {
        &self.marks
    }

    /// The first violation.
    pub fn violation(&self) -> Option<&Violation> {
        self.violation.as_ref()
    }

    /// Whether no fault is active and peers know every node's latest incarnation.
    pub fn is_healed(&self) -> bool {
        self.fault_free_since_us.is_some() && !self.incarnations.repeated
    }

    pub fn is_corrupted(&self, node: NodeId) -> bool {
        self.active_faults.corrupted.contains(&node)
    }

    fn check_state(&mut self, world: &World) -> Result<(), Violation> {
        self.check_deadlines(world)?;
        self.check_queues(world)?;
        self.check_copies(world)?;
        if self.members_change {
            incarnations::check_topologies(world, &self.data_loss)?;
        }
        self.incarnations.check(world)
    }

    fn check_deadlines(&self, world: &World) -> Result<(), Violation> {
        match self.deadlines.overdue(world.now_us()) {
            None => Ok(()),
            Some((due_us, tag)) => {
                let text = format!("request #{tag} has no reply, which was due at {due_us} us");
                Err(Violation::new(Invariant::OneReply, text))
            }
        }
    }

    fn check_queues(&self, world: &World) -> Result<(), Violation> {
        let limit = self.config.cluster.limits.in_flight;
        // One request is let in while there is room, and may then wait and load. So may a scan.
        let as_replica = limit * usize::from(self.config.nodes) + 2;
        for id in world.ids() {
            let Some(node) = world.node(id).filter(|node| !node.is_bootstrapping()) else {
                continue;
            };
            let InFlight { reads, writes, lingering, loads, saves, queued, queued_bytes } =
                node.in_flight();
            let proposals = usize::from(reads + writes > limit && node.is_settling());
            for (what, found, limit) in [
                ("requests", reads + writes, limit + proposals),
                ("answered requests", lingering, limit),
                ("changes and reads as a replica", loads + saves + queued, as_replica),
                ("bytes of no change", if queued == 0 { queued_bytes } else { 0 }, 0),
            ] {
                if found > limit {
                    let text = format!("{id} has {found} {what} in flight; its limit is {limit}");
                    return Err(Violation::new(Invariant::QueueLimits, text));
                }
            }
        }
        Ok(())
    }

    fn request_sent(&mut self, world: &World, sent: &SentRequest) {
        let timeout_us = self.timeouts.of(sent);
        self.sequence += 1;
        self.sent_at.insert(sent.tag, self.sequence);
        self.claims.insert(sent.tag, self.claim(sent));
        self.deadlines.start(sent, timeout_us, self.skewed);
        if self.is_for_lost_node(world, sent)
            || matches!(sent.request.operation, Operation::Scan(_))
        {
            return;
        }
        self.note_old_defaults(world, sent);
        self.note_rollback(world, sent);
        self.keyspaces.open.insert(sent.tag, sent.clone());
        self.record(sent);
    }

    /// Adds a request to the history of its key.
    fn record(&mut self, sent: &SentRequest) {
        let (sent, timeout_us) = (&self.in_keyspace(sent), self.timeouts.of(sent));
        self.claims.insert(sent.tag, self.claim(sent));
        match sent.request.operation {
            Operation::Restore(_) => return self.restore_sent(sent),
            _ if self.is_set(&sent.request.key) => return self.set_request(sent),
            Operation::Set(_) => return,
            _ if self.is_linearizable(sent) => return self.linearizable.sent(sent),
            Operation::Atomic(_) => return,
            _ => {}
        }
        if !sent.request.operation.is_read() {
            // A paused coordinator starts its timeout when it is resumed.
            let paused = self.active_faults.paused.contains(&sent.request.node);
            self.read_at_all.remove(&sent.request.key);
            self.keys.entry(sent.request.key.clone()).or_default().add_write(sent, timeout_us);
            if paused {
                self.paused(sent.at_us, sent.request.node);
            }
        }
    }

    fn replied(
        &mut self,
        world: &World,
        sent: Option<&SentRequest>,
        tag: ClientTag,
        reply: &Reply,
    ) -> Result<(), Violation> {
        let Some(sent) = sent.filter(|_| self.deadlines.is_open(tag)) else {
            let text = format!("request #{tag} got a second reply: {reply:?}");
            return Err(Violation::new(Invariant::OneReply, text));
        };
        self.check_deadlines(world)?;
        self.sequence += 1;
        self.deadlines.replied(tag);
        if matches!(reply, Reply::Written { stand_ins: 1.., .. })
            && self.config.cluster.replication.sloppy
        {
            self.claims.entry(tag).and_modify(|it| it.level = Level::One);
        }
        *match reply {
            Reply::Written { .. } | Reply::Read(_) => &mut self.outcomes.done,
            Reply::Failed(failure) => match failure.outcome() {
                Outcome::NotDone => &mut self.outcomes.not_done,
                Outcome::Unknown => &mut self.outcomes.unknown,
            },
        } += 1;
        if matches!(reply, Reply::Written { .. }) && self.must_be_refused(sent) {
            let text = format!("#{tag} was taken by a node that hears that its clock is far ahead");
            return Err(Violation::new(Invariant::FastClock, text));
        }
        self.keyspaces.open.remove(&tag);
        if self.is_from_lost_side(world, sent, reply)? || world.recoveries.has_split {
            return Ok(());
        }
        let unknown = Reply::Failed(Failure::Disconnected { maybe_done: true });
        let is_void = !matches!(reply, Reply::Failed(_)) && self.predates_purge(world, sent);
        self.check_reply(world, sent, if is_void { &unknown } else { reply })
    }

    fn check_reply(
        &mut self,
        world: &World,
        sent: &SentRequest,
        reply: &Reply,
    ) -> Result<(), Violation> {
        self.check_rollback(world, sent, reply)?;
        if !matches!(reply, Reply::Failed(_)) {
            self.note_success(world, sent);
        }
        let sent = &self.in_keyspace(sent);
        if let Operation::Scan(scan) = &sent.request.operation {
            return self.scanned(world, sent, scan, reply);
        }
        if self.has_two_keyspaces(world, sent, reply)?
            || matches!(sent.request.operation, Operation::Restore(_))
        {
            return Ok(());
        } else if self.is_set(&sent.request.key) {
            return self.set_reply(world, sent, reply);
        }
        if self.is_linearizable(sent) {
            self.linearizable.replied(world, sent, reply);
            return Ok(());
        }
        match reply {
            Reply::Written { context, stand_ins } => {
                self.written(world, sent, context, *stand_ins as usize)
            }
            Reply::Read(answer) if self.hides_siblings(sent) => {
                self.read_newest(world, sent, answer)
            }
            Reply::Read(answer) => self.read(world, sent, answer),
            Reply::Failed(failure) => self.failed(world, sent, failure),
        }
    }

    fn is_linearizable(&self, sent: &SentRequest) -> bool {
        self.config.cluster.is_linearizable(&sent.request.key)
    }

    fn failed(
        &mut self,
        world: &World,
        sent: &SentRequest,
        failure: &Failure,
    ) -> Result<(), Violation> {
        // An owner that has forgotten versions fills its share of a record a second time.
        let is_too_large = self.incarnations.has_restarts()
            && failure.to_string().contains("values of the key together");
        // A comparison or a collection may take the only place.
        let is_full = self.config.cluster.limits.in_flight == 1
            && matches!(failure, Failure::Overloaded { .. });
        let is_due = self.must_succeed(world, sent) && !is_too_large && !is_full
            || self.had_a_quorum(world, sent, failure);
        // As `is_void` makes it.
        let is_void =
            matches!(failure, Failure::Disconnected { .. }) && self.predates_purge(world, sent);
        let is_lost = world.has_lost(sent.request.node) || world.has_forgotten_recovery();
        // Members of an earlier release do not understand it.
        let agreed = world.node(sent.request.node).and_then(|it| it.agreement());
        let is_inactive = matches!(sent.request.operation, quorate_api::Operation::Scan(_))
            && agreed.is_none_or(|it| !it.features.contains(quorate_api::cluster::SCANS));
        let is_due = is_due && !is_inactive;
        if is_due && !is_void && !is_lost && !self.recoveries.has_disturbed_since(sent.at_us) {
            let text = format!("#{} failed though enough nodes are healthy: {failure}", sent.tag);
            return Err(Violation::new(Invariant::Availability, text));
        }
        let Some(history) = self.keys.get_mut(&sent.request.key) else { return Ok(()) };
        let Some(place) = history.failed(sent.tag, failure, world.now_us()) else { return Ok(()) };
        let write = &history.writes[place];
        if write.state == State::NotDone && write.was_read {
            let text = format!("#{} is reported as not done, and was read before", write.tag);
            return Err(Violation::new(Invariant::NoAbortedReads, text));
        }
        Ok(())
    }

    fn written(
        &mut self,
        world: &World,
        sent: &SentRequest,
        token: &Bytes,
        stand_ins: usize,
    ) -> Result<(), Violation> {
        let needed = if self.is_left_behind(world, sent) { 0 } else { self.needed(world, sent) };
        let order = self.order(&sent.request.key);
        let token = &order.confirmed(token, sent.context.as_deref().unwrap_or_default());
        let key = &sent.request.key;
        let owners = world.owners(key);
        let records: Vec<Option<Record>> =
            owners.iter().map(|it| stored(world, *it, key)).collect();
        // To delete a counter again changes nothing, and its tombstone may go before the reply.
        let may_be_gone =
            order == VersionOrder::Counter && sent.request.operation == Operation::Delete;
        let has_copy = |(owner, record): (&NodeId, &Option<Record>)| {
            self.data_loss.since(*owner, sent.at_us)
                || may_be_gone && record.is_none()
                || record.as_ref().is_some_and(|record| order.covers(&order.token(record), token))
        };
        let holders = owners.iter().zip(&records).filter(|pair| has_copy(*pair));
        let holders = Vec::from_iter(holders.map(|pair| *pair.0));
        // Others may keep the write, but count only in a sloppy quorum.
        let stand_ins = if self.config.cluster.replication.sloppy { stand_ins } else { 0 };
        let (claim, copies) = (self.claim(sent), holders.len());
        if needed > 0 && !claim.is_met(world, owners, |id| holders.contains(&id), stand_ins) {
            let text = format!(
                "write #{} is acknowledged with {copies} copies on disks; it needs {}",
                sent.tag, claim.level
            );
            return Err(Violation::new(Invariant::AckedCopies, text));
        }
        let Some(history) = self.keys.get_mut(key) else { return Ok(()) };
        let Some(place) = history.write_of(sent.tag) else { return Ok(()) };
        history.writes[place].sent_before_ack = history.writes.len();
        let write = &mut history.writes[place];
        (write.state, write.ended_us) = (State::Done, Some(world.now_us()));
        write.acknowledged = Some((token.clone(), needed));
        write.copies = needed.saturating_sub(stand_ins);
        if let Operation::Put { value, .. } = &write.operation {
            for version in records.iter().flatten().flat_map(|record| versions_of(record, value)) {
                if !write.versions.contains(&version) {
                    write.versions.push(version);
                }
            }
        }
        let seen = write.seen.clone();
        let is_value = order == VersionOrder::Siblings && !write.versions.is_empty();
        history.lower_bounds.push(LowerBound {
            tag: sent.tag,
            token: token.clone(),
            // All owners have it in the end.
            copies: needed.saturating_sub(stand_ins).max(needed.min(1)),
            since_us: sent.at_us,
            sequence: self.sequence,
            values: if is_value { vec![place] } else { Vec::new() },
            write: Some(place),
        });
        history.show(token, seen.into_iter().chain([place]));
        Ok(())
    }

    fn read(
        &mut self,
        world: &World,
        sent: &SentRequest,
        answer: &Answer,
    ) -> Result<(), Violation> {
        let order = self.order(&sent.request.key);
        let is_settled = !self.config.cluster.replication.sloppy
            || (self.must_succeed(world, sent) && has_handed_back(world));
        let counts = is_settled && !self.is_left_behind(world, sent);
        let replicas = if counts { self.needed(world, sent) } else { 0 };
        self.count_read(world, sent, is_settled);
        let (owners, replication) =
            (world.owners(&sent.request.key), self.replication(world, &sent.request.key));
        let history = self.keys.entry(sent.request.key.clone()).or_default();
        let records = || world.ids().filter_map(|id| stored(world, id, &sent.request.key));
        history.note_owners(owners);
        let (n, data_loss, mut owners) = (owners.len(), &self.data_loss, history.owners.clone());
        if self.config.cluster.replication.sloppy {
            owners.extend(world.ids());
        }
        // A context of a dropped keyspace may be read as any time, like that of a wrong clock.
        let was_purged = self.keyspaces.purges.iter().any(|it| it.0.covers(&sent.request.key));
        let skewed = self.skewed || was_purged && history.has_foreign_context();
        let claims = &self.claims;
        let meets = |earlier, since_us, later| {
            levels::meet(world, (claims, data_loss, &owners[..]), (earlier, since_us), later)
        };
        let read = CheckedRead {
            meets: &meets,
            is_trimmed: &|| records().map(|it| it.context().len()).any(|it| it > TOKEN_BYTES),
            tag: sent.tag,
            answer,
            replicas,
            n,
            sequence: self.sent_at.get(&sent.tag).copied().unwrap_or(u64::MAX),
            skewed,
            sloppy: self.config.cluster.replication.sloppy,
            clocks_right_us: self.faulty.until_us(Part::Clocks).unwrap_or(0),
            drift_us: u64::from(self.config.cluster.timing.max_clock_drift_ms) * 1_000,
            grace_us: u64::from(self.config.cluster.timing.grace_ms()) * 1_000,
            sent_us: sent.at_us,
            now_us: world.now_us(),
        };
        let lost = |us| data_loss.with_rebuilds(&owners, us, &replication);
        order.check_read(history, &read, lost)?;
        let origins = answer.values.iter().filter_map(|it| history.origin(&it.payload.value));
        let values: Vec<usize> = origins.collect();
        history.show(&answer.context, values.iter().copied());
        let values = if order == VersionOrder::Siblings { values } else { Vec::new() };
        // Without a blocking repair, a later read need not find what this one has returned.
        let read_repair = world.files.extras.replication.read_repair;
        history.lower_bounds.push(LowerBound {
            tag: sent.tag,
            token: answer.context.clone(),
            copies: if read_repair.blocks() { replicas } else { 0 },
            since_us: sent.at_us,
            sequence: self.sequence,
            values,
            write: None,
        });
        if is_settled && self.must_succeed(world, sent) {
            self.read_at_all.insert(sent.request.key.clone());
        }
        Ok(())
    }

    fn claim(&self, sent: &SentRequest) -> Claim {
        let node = sent.request.node;
        let defaults = self.keyspaces.edited.get(&node).unwrap_or(&self.config.cluster.replication);
        Claim { level: sent.request.level(defaults), node }
    }

    /// How many replicas the request waits for at least.
    fn needed(&self, world: &World, sent: &SentRequest) -> usize {
        world.factors.iter().map(|it| self.claim(sent).total(world, it)).min().unwrap_or(0)
    }

    fn check_agreement(&self, world: &World, key: &Bytes) -> Result<(), Violation> {
        let is_excused = self.keyspaces.is_forked(key)
            || world.files.extras.replication.read_repair == ReadRepair::None
            || world.recoveries.has_split
            || self.is_half_pruned(world, key)
            || world.ids().any(|id| self.may_be_a_new_cluster(world, id));
        if !self.read_at_all.contains(key) || !self.is_healed() || is_excused {
            return Ok(());
        }
        match disagreement(world, key).unwrap_or_default() {
            None => Ok(()),
            Some(found) => {
                let key = String::from_utf8_lossy(key);
                let text = format!("the replicas of `{key}` differ: {found}");
                Err(Violation::new(Invariant::Convergence, text))
            }
        }
    }

    fn apply(&mut self, world: &World, statement: &Statement) {
        let now_us = world.now_us();
        self.active_faults.apply(statement);
        self.faulty.note(&self.active_faults, now_us);
        for loss in [&mut self.data_loss, &mut self.synced_loss] {
            loss.apply(now_us, statement);
            loss.give_up(world, &self.faulty);
        }
        self.note_further_losses(world, statement);
        self.incarnations.apply(&self.data_loss, statement);
        if let Statement::Start { node, options } = *statement
            && options.empty
        {
            self.linearizable.note_empty_disks(world, &self.data_loss, node);
        }
        match *statement {
            Statement::Pause { node } => self.paused(now_us, node),
            Statement::Suspend { node } => {
                self.paused(now_us, node);
                self.frozen.insert(node);
                self.skewed = true;
                self.open_writes(node).for_each(|write| write.ends_us = NEVER_US);
            }
            Statement::Resume { node } => self.resumed(now_us, node),
            Statement::Crash { node, .. } => {
                self.frozen.remove(&node);
                self.deadlines.resumed(now_us, node);
            }
            Statement::Change(_) | Statement::Resize(..) | Statement::Keyspace { .. } => {
                self.members_change = true
            }
            Statement::ClockOffset { .. } => self.skewed = true,
            Statement::ClockDrift { .. } => {
                self.deadlines.stretch();
                self.skewed = true;
            }
            _ => {}
        }
        let is_fault = !matches!(
            statement,
            Statement::Request(_)
                | Statement::Tick(_)
                | Statement::Settle { .. }
                | Statement::Expect(_)
                | Statement::Inspect(_)
        );
        if is_fault {
            self.fault_free_since_us = self.active_faults.is_empty().then_some(now_us);
            self.read_at_all.clear();
        }
    }

    /// A node that was resumed at this very instant has handled nothing, so its requests wait on.
    fn paused(&mut self, now_us: u64, node: NodeId) {
        self.deadlines.paused(node);
        for write in self.open_writes(node) {
            if write.ends_us == now_us + write.timeout_us {
                write.ends_us = NEVER_US;
            }
        }
    }

    /// The timeouts of requests that waited for a paused coordinator start now. But it must notice
    /// a long pause: then a write keeps the deadline that its client has in mind.
    fn resumed(&mut self, now_us: u64, node: NodeId) {
        self.deadlines.resumed(now_us, node);
        let can_notice = !self.frozen.remove(&node);
        for write in self.open_writes(node).filter(|write| write.ends_us == NEVER_US) {
            let is_old = can_notice && now_us > write.sent_us + LONG_PAUSE_US;
            write.ends_us = write.timeout_us + if is_old { write.sent_us } else { now_us };
        }
    }

    fn open_writes(&mut self, coordinator: NodeId) -> impl Iterator<Item = &mut history::Write> {
        let writes = self.keys.values_mut().flat_map(|history| &mut history.writes);
        writes.filter(move |write| write.state == State::Open && write.node == coordinator)
    }
}
