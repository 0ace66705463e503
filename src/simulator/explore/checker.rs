//! Checks all invariants while a scenario is played.
//!
//! ```text
//!   requests ─► history of the key, deadline of the request
//!   replies  ─► outcome; W copies on disks at this instant; a lower bound for later reads
//!   events   ─► overdue requests, bounded queues
//!   faults   ─► which nodes are down, which disks lost data, which clocks are wrong
//! ```
//!
//! [`Invariant`] lists the invariants, and the faults under which they are not checked. Each such
//! exemption is counted under its name in `excuses.rs`.

mod atomics;
mod availability;
mod clocks;
mod copies;
mod cuts;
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
mod losses;
mod newest;
mod observer;
mod opaque;
mod plain;
#[cfg(test)]
mod planted;
mod reads;
mod records;
mod recovery;
mod restores;
mod rollbacks;
mod scans;
mod sets;
mod shortening;
#[cfg(test)]
mod tests;
mod version_order;
mod votes;

pub use invariant::{Invariant, Violation};

use super::active_faults::ActiveFaults;
use super::coverage::Tally;
use super::excuses::{Check, Excuse, first};
use crate::config::Config;
use crate::disk::Durability;
use crate::scenario::{DiskFault, SentRequest, Statement, disagreement};
use crate::world::World;
use availability::{Faulty, has_handed_back};
use bytes::Bytes;
use data_loss::DataLoss;
use deadlines::{Deadlines, Timeouts};
use history::{History, LowerBound, State};
use incarnations::Incarnations;
use levels::Claim;
use linearizability::Histories;
use quorate_api::guarantees::ReadRepair;
use quorate_api::keyspace::Keyspace;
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

/// Whether a reply tells something about its key. A failed condition shows the key's version.
fn has_result(reply: &Reply) -> bool {
    !matches!(reply, Reply::Failed(it) if !matches!(it, Failure::OtherVersion { .. }))
}

/// The observer that checks all invariants.
pub struct Checker {
    keyspaces: keyspaces::Keyspaces,
    recoveries: recovery::Recoveries,
    losses: losses::Losses,
    rollbacks: rollbacks::Rollbacks,
    sets: BTreeMap<Bytes, sets::SetHistory>,
    config: Config,
    timeouts: Timeouts,
    active_faults: ActiveFaults,
    fault_free_since_us: Option<u64>,
    faulty: Faulty,
    /// An operator has asked for other members or a keyspace at some time.
    members_change: bool,
    clocks: clocks::Clocks,
    cuts: cuts::Cuts,
    votes: votes::Votes,
    calls: opaque::Calls,
    keys: BTreeMap<Bytes, History>,
    linearizable: Histories,
    deadlines: Deadlines,
    data_loss: DataLoss,
    has_oversized_key: bool,
    pub(super) tally: Tally,
    incarnations: Incarnations,
    /// Grows with every statement, event, request and reply. So it orders those of one instant.
    sequence: u64,
    sent_at: BTreeMap<ClientTag, u64>,
    claims: BTreeMap<ClientTag, Claim>,
    /// For each request on a linearizable key, the coordinators of those that overlapped it.
    rivals: BTreeMap<ClientTag, BTreeSet<NodeId>>,
    /// Keys that were read from all replicas after the last fault and the last write.
    read_at_all: BTreeSet<Bytes>,
    events: u64,
    outcomes: Outcomes,
    marks: BTreeSet<&'static str>,
    violation: Option<Violation>,
    /// The request whose reply shows the violation, if one does.
    pub(crate) witness: Option<ClientTag>,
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
            losses: Default::default(),
            rollbacks: Default::default(),
            sets: BTreeMap::new(),
            timeouts,
            fault_free_since_us: active_faults.is_empty().then_some(0),
            active_faults,
            clocks: Default::default(),
            cuts: Default::default(),
            votes: Default::default(),
            calls: Default::default(),
            keys: BTreeMap::new(),
            linearizable: Histories::new(config.cluster.timing.grace_ms()),
            deadlines: Deadlines::default(),
            data_loss: DataLoss::new(Durability::of(&config.cluster.engine)),
            has_oversized_key: false,
            tally: Tally::default(),
            incarnations: Incarnations::default(),
            sequence: 0,
            sent_at: BTreeMap::new(),
            claims: BTreeMap::new(),
            rivals: BTreeMap::new(),
            read_at_all: BTreeSet::new(),
            events: 0,
            outcomes: Outcomes::default(),
            marks: BTreeSet::new(),
            violation: None,
            witness: None,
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
        self.check_admissions(world)?;
        if self.members_change {
            self.check_epochs(world)?;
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
        self.calls.tap.open();
        self.sequence += 1;
        self.sent_at.insert(sent.tag, self.sequence);
        self.claims.insert(sent.tag, self.claim(sent));
        self.deadlines.start(sent, timeout_us, self.faulty.has_drifted);
        self.end_gaps(world);
        let is_scan = matches!(sent.request.operation, Operation::Scan(_));
        self.note_disks(world, sent);
        if self.is_for_lost_node(world, sent) || is_scan {
            return;
        }
        self.note_rollback(world, sent);
        self.note_rivals(sent);
        self.keyspaces.open.insert(sent.tag, sent.clone());
        self.record(world, sent);
        self.note_old_defaults(world, sent);
        self.follow_votes(world);
    }

    /// Takes checkpoints of the linearizable keys that a request is about.
    fn note_disks(&mut self, world: &World, sent: &SentRequest) {
        let is_scan = matches!(sent.request.operation, Operation::Scan(_));
        if (is_scan || self.is_linearizable(sent)) && self.has_settled(world) {
            let is_meant = |key: &[u8]| is_scan || key == sent.request.key;
            self.linearizable.note_disks(world, (self.sequence, self.clocks.skew), is_meant);
        }
    }

    fn sent_at(&self, sent: &SentRequest) -> u64 {
        self.sent_at.get(&sent.tag).copied().unwrap_or(self.sequence)
    }

    /// Adds a request to the history of its key.
    fn record(&mut self, world: &World, bare: &SentRequest) {
        let (sent, timeout_us) = (&self.in_keyspace(bare), self.timeouts.of(bare));
        let key = &sent.request.key;
        self.claims.insert(sent.tag, self.claim(sent));
        match sent.request.operation {
            Operation::Restore(_) => return self.restore_sent(world, sent),
            _ if self.is_set(key) => return self.set_request(sent),
            Operation::Set(_) => return,
            _ if self.is_linearizable(sent) => {
                let keyspace = Keyspace::of(key, &self.config.cluster.keyspaces);
                let ttl_ms = keyspace.and_then(|it| it.ttl_ms);
                return self.linearizable.sent(bare, self.sent_at(sent), ttl_ms);
            }
            Operation::Atomic(_) | Operation::Sum(_) => return,
            _ => {}
        }
        if !sent.request.operation.is_read() {
            // A paused coordinator starts its timeout when it is resumed.
            let paused = self.active_faults.paused.contains(&sent.request.node);
            self.read_at_all.remove(key);
            let history = self.keys.entry(key.clone()).or_default();
            history.add_write(sent, timeout_us);
            let gap = self.cuts.of(key).last().map(|it| it.why);
            if let Some(token) = sent.context.as_ref().filter(|it| !it.is_empty())
                && !self.tally.is_due(Check::Contexts, history.doubt_token(token, gap))
            {
                history.trust_context();
            }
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
        self.clocks.note(world);
        self.sequence += 1;
        self.note_disks(world, sent);
        self.sequence += 1;
        self.deadlines.replied(tag);
        self.note_rebuilds(world);
        self.check_admissions(world)?;
        if matches!(reply, Reply::Written { stand_ins: 1.., .. })
            && self.config.cluster.replication.sloppy
        {
            self.claims.entry(tag).and_modify(|it| it.level = Level::One);
        }
        *match reply {
            Reply::Written { .. } | Reply::Read(_) | Reply::Sum(_) => &mut self.outcomes.done,
            Reply::Failed(failure) => match failure.outcome() {
                Outcome::NotDone => &mut self.outcomes.not_done,
                Outcome::Unknown => &mut self.outcomes.unknown,
            },
        } += 1;
        if matches!(reply, Reply::Written { .. }) && self.must_be_refused(sent) {
            let text = format!("#{tag} was taken by a node that hears that its clock is far ahead");
            return Err(Violation::new(Invariant::FastClock, text));
        }
        self.note_old_defaults(world, sent);
        self.keyspaces.open.remove(&tag);
        if self.is_from_lost_side(world, sent, reply)? {
            return Ok(());
        }
        let is_split = world.recoveries.has_split;
        let is_void = !matches!(reply, Reply::Failed(_)) && self.predates_purge(world, sent);
        let excuse = first([(Excuse::Split, is_split), (Excuse::Dropped, is_void)]);
        excuse.filter(|_| has_result(reply)).into_iter().for_each(|why| self.leave_out(sent, why));
        let unknown = Reply::Failed(Failure::Disconnected { maybe_done: true });
        if is_split {
            return Ok(());
        }
        let judged =
            if is_void { Some(unknown) } else { self.without_old_token(world, sent, reply) };
        self.check_reply(world, sent, judged.as_ref().unwrap_or(reply))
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
        if self.has_two_keyspaces(world, sent, reply)? {
            return Ok(());
        }
        let restores = matches!(sent.request.operation, Operation::Restore(_));
        if !restores {
            let failure = if let Reply::Failed(failure) = reply { Some(failure) } else { None };
            self.check_availability(world, sent, failure)?;
        }
        if self.is_linearizable(sent) {
            self.paxos_reply(world, sent, reply);
            return Ok(());
        } else if restores {
            return Ok(());
        } else if has_result(reply) {
            self.count_operation(world, sent);
        }
        if self.is_set(&sent.request.key) {
            return self.set_reply(world, sent, reply);
        }
        match reply {
            Reply::Written { context, stand_ins } => {
                self.written(world, sent, context, *stand_ins as usize)
            }
            Reply::Read(answer) if self.hides_siblings(sent) => {
                self.read_newest(world, sent, answer)
            }
            Reply::Read(answer) => self.read(world, sent, answer),
            Reply::Sum(stored) => self.read(world, sent, stored),
            Reply::Failed(failure) => self.failed(world, sent, failure),
        }
    }

    fn is_linearizable(&self, sent: &SentRequest) -> bool {
        self.config.cluster.is_linearizable(&sent.request.key)
    }

    fn paxos_reply(&mut self, world: &World, sent: &SentRequest, reply: &Reply) {
        let excuse = self.stale_votes(world, sent);
        if self.clocks.may_have_hidden(sent) {
            self.linearizable.may_hide(sent);
        }
        self.linearizable.replied(
            sent,
            (world.now_us(), self.sequence, self.clocks.skew),
            reply,
            excuse,
        );
    }

    /// Those of linearizable keys are counted when they are judged.
    fn count_operation(&mut self, world: &World, sent: &SentRequest) {
        if !self.is_linearizable(sent) {
            let excuse = self.doubt(world, sent);
            self.tally.is_due(Check::Operations, excuse);
        }
    }

    fn failed(
        &mut self,
        world: &World,
        sent: &SentRequest,
        failure: &Failure,
    ) -> Result<(), Violation> {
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
        let (promised, excuse) = (self.needed(world, sent), self.doubt(world, sent));
        let needed = if excuse.is_some() { 0 } else { promised };
        let order = self.order(&sent.request.key);
        let token = &order.confirmed(token, sent.context.as_deref().unwrap_or_default());
        let key = &sent.request.key;
        let owners = world.owners(key);
        let records: Vec<Option<Record>> =
            owners.iter().map(|it| stored(world, *it, key)).collect();
        let issued = self.issued(sent, token, world.now_us());
        self.check_merges(key, &Vec::from_iter(records.iter().flatten().cloned()))?;
        // To delete a counter again changes nothing, and its tombstone may go before the reply.
        let may_be_gone =
            sent.request.operation == Operation::Delete && self.resolver(key).is_counter();
        let has_copy = |(owner, record): (&NodeId, &Option<Record>)| {
            self.data_loss.since(*owner, sent.at_us)
                || may_be_gone && record.is_none()
                || record
                    .as_ref()
                    .is_some_and(|record| self.includes(key, record, (token, &issued)))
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
            records: issued,
            // All owners have it in the end.
            copies: promised.saturating_sub(stand_ins).max(promised.min(1)),
            since_us: sent.at_us,
            sequence: self.sequence,
            values: if is_value { vec![place] } else { Vec::new() },
            write: Some(place),
            excuse,
        });
        history.show(token, seen.into_iter().chain([place]));
        self.note_issuer(world, sent, token);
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
        let counts = is_settled && self.doubt(world, sent).is_none();
        let replicas = if counts { self.needed(world, sent) } else { 0 };
        self.count_read(world, sent, is_settled);
        let (clock_error, sequence) =
            (self.clock_error(world, &sent.request.key), self.sent_at(sent));
        self.count_values(sent, answer, clock_error.ahead_us);
        let (owners, replication) =
            (world.owners(&sent.request.key), self.replication(world, &sent.request.key));
        let states = self.answered(sent, answer, world.now_us());
        let opaque = (order == VersionOrder::Opaque).then(|| self.resolver(&sent.request.key));
        let history = self.keys.entry(sent.request.key.clone()).or_default();
        let records = || world.ids().filter_map(|id| stored(world, id, &sent.request.key));
        history.note_owners(owners);
        let (n, data_loss, mut owners) = (owners.len(), &self.data_loss, history.owners.clone());
        if self.config.cluster.replication.sloppy {
            owners.extend(world.ids());
        }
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
            sequence,
            clock_error,
            sloppy: self.config.cluster.replication.sloppy,
            grace_us: u64::from(self.config.cluster.timing.grace_ms()) * 1_000,
            sent_us: sent.at_us,
            now_us: world.now_us(),
        };
        let lost = |us| data_loss.with_rebuilds(&owners, us, &replication);
        match opaque {
            Some(resolver) => opaque::check_read((&*resolver, &states), history, &read, lost)?,
            None => order.check_read(history, &read, lost)?,
        }
        let origins = answer.values.iter().filter_map(|it| history.origin(&it.payload.value));
        let values: Vec<usize> = origins.collect();
        history.show(&answer.context, values.iter().copied());
        let values = if order == VersionOrder::Siblings { values } else { Vec::new() };
        // Without a blocking repair, a later read need not find what this one has returned.
        let read_repair = world.config().cluster.replication.read_repair;
        history.lower_bounds.push(LowerBound {
            tag: sent.tag,
            token: answer.context.clone(),
            records: states,
            copies: if read_repair.blocks() { replicas } else { 0 },
            since_us: sent.at_us,
            sequence: self.sequence,
            values,
            write: None,
            excuse: None,
        });
        self.note_issuer(world, sent, &answer.context);
        if is_settled && self.must_succeed(world, sent) {
            self.read_at_all.insert(sent.request.key.clone());
        }
        Ok(())
    }

    /// Counts the checks of what a read has returned. That of a deadline is widened by `ahead_us`,
    /// and counts as excused if that is more than a write's timeout.
    fn count_values(&mut self, sent: &SentRequest, answer: &Answer, ahead_us: u64) {
        let key = &sent.request.key;
        if self.resolver(key).is_counter() {
            let is_foreign = self.keys.get(key).is_some_and(|it| it.has_foreign_rows);
            self.tally.is_due(Check::CounterSums, is_foreign.then_some(Excuse::LateRestore));
        } else if !answer.values.is_empty() && self.order(key) != VersionOrder::Opaque {
            let excuse = first([
                (Excuse::ForeignContext, self.has_foreign_context(key)),
                (Excuse::WrongClock, ahead_us > self.timeouts.write_us),
            ]);
            self.tally.is_due(Check::Deadlines, excuse);
        }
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

    fn check_agreement(&mut self, world: &World, key: &Bytes) -> Result<(), Violation> {
        if self.config.cluster.is_linearizable(key) {
            return Ok(());
        }
        let is_forked = world.ids().any(|id| self.may_be_a_new_cluster(world, id));
        let excuse = self.cuts.now(key).or(first([
            (
                Excuse::WeakRepair,
                world.config().cluster.replication.read_repair == ReadRepair::None,
            ),
            (Excuse::Split, world.recoveries.has_split),
            (Excuse::SecondCluster, is_forked),
            (Excuse::NoFinalRead, !self.read_at_all.contains(key) || !self.is_healed()),
        ]));
        let differs = disagreement(world, key).unwrap_or_default();
        let is_pruned = differs.is_some() && self.is_half_shortened(world, key);
        if !self.tally.is_due(Check::Convergence, excuse.or(is_pruned.then_some(Excuse::Removable)))
        {
            return Ok(());
        }
        match differs {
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
        self.note_lost_votes(world, statement);
        self.note_snapshots(world, statement);
        self.clocks.apply(world, statement);
        self.active_faults.apply(statement);
        self.faulty.note(&self.active_faults, now_us);
        self.data_loss.apply(now_us, statement);
        self.data_loss.give_up(world, &self.faulty);
        self.note_further_losses(world, statement);
        self.incarnations.apply(&self.data_loss, statement);
        self.follow_votes(world);
        match *statement {
            Statement::Pause { node } => self.paused(now_us, node),
            Statement::Suspend { node } => {
                self.paused(now_us, node);
                self.clocks.freeze(now_us, node);
                self.open_writes(node).for_each(|write| write.ends_us = NEVER_US);
            }
            Statement::Resume { node } => self.resumed(now_us, node),
            Statement::Crash { node, .. } => {
                self.clocks.thaw(now_us, node);
                self.deadlines.resumed(now_us, node);
            }
            Statement::Change(_) | Statement::Resize(..) | Statement::Keyspace { .. } => {
                self.members_change = true
            }
            Statement::ClockDrift { .. } => self.deadlines.stretch(),
            _ => {}
        }
        let is_fault = !matches!(
            statement,
            Statement::Request(_)
                | Statement::Tick(_)
                | Statement::Settle { .. }
                | Statement::Expect(_)
                | Statement::Inspect(_)
                | Statement::Disk { fault: DiskFault::Snapshot, .. }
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
        let can_notice = !self.clocks.thaw(now_us, node);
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
