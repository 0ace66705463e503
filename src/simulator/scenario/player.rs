//! Runs a scenario on a simulated cluster.

use super::history::HistoryEntry;
use super::inspect::waits;
use super::lexer::Quoted;
use super::{
    ClientRequest, DiskFault, Expect, InvalidSetting, Setup, Statement, Stored, disagreement,
};
use crate::log::Log;
use crate::page::Recorder;
use crate::text::format_ms;
use crate::world::{InvalidAction, SimOutput, World};
use bytes::Bytes;
use quorate_api::keyspace::Keyspace;
use quorate_api::scan::Page;
use quorate_api::{Operation, Reply, Request};
use quorate_protocol::Space;
use quorate_protocol::{ClientTag, Event, InFlight};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;
use std::collections::BTreeMap;

/// How long a statement waits for a reply after the deadline of its request.
const REQUEST_LIMIT_US: u64 = 60_000_000;
/// How long the end of a scenario waits for its observer.
const FINISH_US: u64 = 180_000_000;
/// How often `settle` checks whether the cluster is idle.
const POLL_US: u64 = 10_000;
/// How many pending events an error message shows.
const PENDING_SHOWN: usize = 20;

/// Watches a scenario while it runs. If a method returns an error, the scenario stops.
pub trait Observer {
    /// Called before each statement.
    fn on_statement(&mut self, _world: &World, _statement: &Statement) -> Result<(), String> {
        Ok(())
    }

    /// Called before a request is sent to its node.
    fn on_request(&mut self, _world: &World, _sent: &SentRequest) -> Result<(), String> {
        Ok(())
    }

    /// Called after each event of the simulation.
    fn on_event(&mut self, _world: &World) -> Result<(), String> {
        Ok(())
    }

    /// Called for each output of the simulation. If it is a reply, `sent` is its request.
    fn on_output(
        &mut self,
        _world: &World,
        _output: &SimOutput,
        _sent: Option<&SentRequest>,
    ) -> Result<(), String> {
        Ok(())
    }

    /// Whether more time should pass before the end. It gets three minutes at most.
    fn waits(&self, _world: &World) -> bool {
        false
    }

    /// Called at the end of the scenario.
    fn on_end(&mut self, _world: &World) -> Result<(), String> {
        Ok(())
    }
}

pub struct NoObserver;

impl Observer for NoObserver {}

/// A request without a reply.
#[derive(Clone, Debug)]
pub struct SentRequest {
    pub tag: ClientTag,
    pub request: ClientRequest,
    /// The context token of the request.
    pub context: Option<Bytes>,
    pub at_us: u64,
}

/// Why a scenario has stopped.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum ScenarioError {
    #[error("the first statement must be `cluster`")]
    NoCluster,
    #[error(transparent)]
    InvalidSetting(#[from] InvalidSetting),
    #[error("the nodes refuse the settings: {0}")]
    BadSettings(String),
    #[error(transparent)]
    InvalidAction(#[from] InvalidAction),
    #[error("no reply was named `{0}`, or it had no version")]
    NoContext(String),
    /// The cluster did not become idle. `pending` has one line for each request without a reply,
    /// for each node that has work left, and for each pending event.
    #[error(
        "did not settle by {} ms of virtual time; pending:\n  {}",
        format_ms(*at_us as i64),
        .pending.join("\n  ")
    )]
    Unsettled { at_us: u64, pending: Vec<String> },
    /// An `expect` statement was not fulfilled.
    #[error("found {found}")]
    Unexpected { found: String },
    /// The observer stopped the scenario.
    #[error("{0}")]
    Violated(String),
}

/// Runs statements, one after the other.
pub struct Player<O: Observer> {
    pub observer: O,
    world: World,
    next_tag: ClientTag,
    sent: BTreeMap<ClientTag, SentRequest>,
    /// The context tokens of earlier replies. Their names were chosen by the requests.
    contexts: BTreeMap<String, Bytes>,
    /// What scans of records have last returned for each key, and its keyspace at that time.
    backup: BTreeMap<Bytes, (Record, Option<Keyspace>)>,
    /// Those that the coordinator of each open scan had when it was asked.
    scanned_keyspaces: BTreeMap<ClientTag, Vec<Keyspace>>,
    history: Vec<HistoryEntry>,
}

impl<O: Observer> Player<O> {
    /// Starts a cluster.
    ///
    /// # Errors
    /// If the setup is invalid.
    pub fn new(setup: &Setup, observer: O, log: Log) -> Result<Self, ScenarioError> {
        Player::recorded(setup, observer, log, None)
    }

    pub(crate) fn recorded(
        setup: &Setup,
        observer: O,
        log: Log,
        recorder: Option<Box<Recorder>>,
    ) -> Result<Self, ScenarioError> {
        let config = setup.config()?;
        let world = World::with_files(setup.files(&config)?, config, log, recorder);
        let mut world = world.map_err(|error| ScenarioError::BadSettings(error.to_string()))?;
        world.plan_orders();
        Ok(Player {
            observer,
            world,
            backup: BTreeMap::new(),
            scanned_keyspaces: BTreeMap::new(),
            next_tag: 1,
            sent: BTreeMap::new(),
            contexts: BTreeMap::new(),
            history: Vec::new(),
        })
    }

    pub fn world(&self) -> &World {
        &self.world
    }

    pub(crate) fn world_mut(&mut self) -> &mut World {
        &mut self.world
    }

    /// What happened during the last statement, also if it failed.
    pub fn history(&self) -> &[HistoryEntry] {
        &self.history
    }

    /// Runs one statement. A `cluster` statement does nothing, because the cluster was started by
    /// `new`.
    ///
    /// # Errors
    /// If the statement is impossible, fails or does not end, or if the observer stops it.
    pub fn play(&mut self, statement: &Statement) -> Result<(), ScenarioError> {
        self.history.clear();
        if !matches!(statement, Statement::Cluster(_)) {
            let seen = self.observer.on_statement(&self.world, statement);
            seen.map_err(ScenarioError::Violated)?;
            self.execute(statement)?;
        }
        self.take_outputs()
    }

    /// Tells the observer that the scenario has ended.
    ///
    /// # Errors
    /// Returns the error of the observer.
    pub fn finish(&mut self) -> Result<(), ScenarioError> {
        let until_us = self.world.now_us() + FINISH_US;
        while self.observer.waits(&self.world) && self.world.now_us() < until_us {
            self.run_to(self.world.now_us() + 10 * POLL_US)?;
        }
        self.observer.on_end(&self.world).map_err(ScenarioError::Violated)
    }

    fn execute(&mut self, statement: &Statement) -> Result<(), ScenarioError> {
        match statement {
            Statement::Request(request) => self.send(request),
            Statement::Tick(us) => self.run_to(self.world.now_us() + us),
            Statement::Settle { within_us } => self.settle(*within_us),
            Statement::Expect(expect) => self.expect(expect),
            Statement::Inspect(inspect) => {
                let lines = inspect.run(&self.world)?;
                self.history.extend(lines.into_iter().map(HistoryEntry::Inspected));
                Ok(())
            }
            fault => Ok(inject(&mut self.world, fault)?),
        }
    }

    fn run_to(&mut self, until_us: u64) -> Result<(), ScenarioError> {
        while self.advance(until_us)? {}
        Ok(())
    }

    fn advance(&mut self, until_us: u64) -> Result<bool, ScenarioError> {
        let advanced = self.world.advance(until_us);
        if advanced {
            self.observer.on_event(&self.world).map_err(ScenarioError::Violated)?;
        }
        self.take_outputs()?;
        Ok(advanced)
    }

    fn take_outputs(&mut self) -> Result<(), ScenarioError> {
        while let Some(output) = self.world.next_output() {
            let sent = match &output {
                SimOutput::Reply { tag, .. } => self.sent.remove(tag),
                SimOutput::Event { .. } => None,
            };
            let seen = self.observer.on_output(&self.world, &output, sent.as_ref());
            seen.map_err(ScenarioError::Violated)?;
            let at_us = self.world.now_us();
            match (output, sent) {
                (
                    SimOutput::Reply { reply, .. },
                    Some(SentRequest { tag, request, at_us: sent_us, .. }),
                ) => {
                    self.remember(tag, &request, &reply);
                    let took_us = at_us - sent_us;
                    let retry =
                        self.retry(&request, &reply).or_else(|| next_page(&request, &reply));
                    let request = Box::new(request);
                    self.history.push(HistoryEntry::Reply { request, at_us, took_us, reply });
                    retry.map_or(Ok(()), |retry| self.send(&retry))?;
                }
                (SimOutput::Reply { .. }, None) => {}
                (
                    SimOutput::Event { event: Event::Reached(_) | Event::PeerHeard { .. }, .. },
                    _,
                ) => {}
                (SimOutput::Event { node, event }, _) => {
                    self.history.push(HistoryEntry::Event { at_us, node, event });
                }
            }
        }
        Ok(())
    }

    /// The same request for the next node, if its client would try again.
    fn retry(&self, request: &ClientRequest, reply: &Reply) -> Option<ClientRequest> {
        let retries = request.retries.checked_sub(1)?;
        let node = NodeId(request.node.0 % u64::from(self.world.config().nodes) + 1);
        matches!(reply, Reply::Failed(failure) if failure.may_be_retried()).then(|| ClientRequest {
            node,
            retries,
            ..request.clone()
        })
    }

    fn remember(&mut self, tag: ClientTag, request: &ClientRequest, reply: &Reply) {
        if let Some(before) = self.scanned_keyspaces.remove(&tag)
            && let Ok(page) = Page::of_reply(reply.clone())
            && let Some(node) = self.world.node(request.node)
        {
            for entry in page.entries {
                let keyspace = Keyspace::of(&entry.key, &node.shared_settings().keyspaces).cloned();
                // If its keyspace has changed during the scan, the record may be of either one.
                let is_same = keyspace.as_ref() == Keyspace::of(&entry.key, &before);
                let record = entry.record.filter(|_| is_same);
                self.backup.extend(record.map(|record| (entry.key, (record, keyspace))));
            }
        }
        let token = match reply {
            Reply::Written { context, .. } => Some(context.clone()),
            Reply::Read(answer) => Some(answer.context.clone()),
            Reply::Sum(stored) => Some(stored.context.clone()),
            Reply::Failed(_) => None,
        };
        if let (Some(name), Some(token)) = (&request.name, token) {
            self.contexts.insert(name.clone(), token);
        }
    }

    /// None: it restores a key that the backup lacks, or has in another keyspace.
    fn operation(&mut self, request: &ClientRequest) -> Option<Operation> {
        let rolls_back = request.operation == super::rollback();
        if request.operation != super::restore() && !rolls_back {
            return Some(request.operation.clone());
        }
        let (record, keyspace) = self.backup.get(&request.key)?;
        let fits = keyspace.as_ref() == Keyspace::of(&request.key, self.world.keyspaces());
        if fits && rolls_back {
            return super::rollback::write(&mut self.world, self.next_tag, &request.key, record);
        }
        fits.then(|| Operation::Restore(record.clone()))
    }

    fn send(&mut self, request: &ClientRequest) -> Result<(), ScenarioError> {
        let Some(operation) = self.operation(request) else { return Ok(()) };
        let context = self.context(request)?;
        let tag = self.next_tag;
        self.next_tag += 1;
        if let Operation::Restore(record) = &operation {
            self.world.restores.insert(tag, record.clone());
        }
        if let (Operation::Scan(_), Some(node)) = (&operation, self.world.node(request.node)) {
            self.scanned_keyspaces.insert(tag, node.shared_settings().keyspaces.to_vec());
        }
        let at_us = self.world.now_us();
        let sent = SentRequest { tag, request: request.clone(), context, at_us };
        let seen = self.observer.on_request(&self.world, &sent);
        seen.map_err(ScenarioError::Violated)?;
        let ClientRequest { node, level, timeout_ms, .. } = *request;
        let key = request.key.clone();
        let context = sent.context.clone();
        self.world.record(|it, _| it.expect_request(request));
        self.sent.insert(tag, sent);
        let asked = Request { key, operation, level, context, timeout_ms, sloppy: None };
        self.world.submit(node, tag, asked)?;
        self.take_outputs()?;
        if request.background {
            return Ok(());
        }
        let until_us = at_us + REQUEST_LIMIT_US + u64::from(timeout_ms.unwrap_or(0)) * 1_000;
        while self.sent.contains_key(&tag) {
            if !self.advance(until_us)? {
                return Err(self.unsettled());
            }
        }
        Ok(())
    }

    /// The context token that a request uses by name. With `name?`, the token may be missing.
    fn context(&self, request: &ClientRequest) -> Result<Option<Bytes>, ScenarioError> {
        let Some(name) = &request.context else { return Ok(None) };
        match name.strip_suffix('?') {
            Some(optional) => Ok(self.contexts.get(optional).cloned()),
            None => match self.contexts.get(name) {
                Some(token) => Ok(Some(token.clone())),
                None => Err(ScenarioError::NoContext(name.clone())),
            },
        }
    }

    fn settle(&mut self, within_us: u64) -> Result<(), ScenarioError> {
        let until_us = self.world.now_us() + within_us;
        while !self.is_settled() {
            if self.world.now_us() >= until_us {
                return Err(self.unsettled());
            }
            self.run_to((self.world.now_us() + POLL_US).min(until_us))?;
        }
        self.history.push(HistoryEntry::Settled { at_us: self.world.now_us() });
        Ok(())
    }

    fn is_settled(&self) -> bool {
        let mut nodes = self.world.ids().filter_map(|id| self.world.node(id));
        self.sent.is_empty() && nodes.all(|node| node.in_flight() == InFlight::default())
    }

    fn unsettled(&self) -> ScenarioError {
        let world = &self.world;
        let request = |sent: &SentRequest| format!("request {}: {}", sent.tag, sent.request);
        let mut pending: Vec<String> = self.sent.values().map(request).collect();
        let nodes = world.ids().filter_map(|id| Some((id, world.node(id)?)));
        pending.extend(nodes.filter_map(|(id, node)| waits(id, &node.in_flight())));
        let events = world.pending();
        pending.extend(events.iter().take(PENDING_SHOWN).cloned());
        if events.len() > PENDING_SHOWN {
            pending.push(format!("and {} more", events.len() - PENDING_SHOWN));
        }
        ScenarioError::Unsettled { at_us: world.now_us(), pending }
    }

    fn expect(&self, expect: &Expect) -> Result<(), ScenarioError> {
        let world = &self.world;
        let found = match expect {
            Expect::Stored { node, key, values } => {
                let stored = Stored::read(world, *node, key)?;
                match stored.values(world) {
                    Some(found) if found == *values => return Ok(()),
                    Some(found) => list(&found),
                    None => stored.describe(world),
                }
            }
            Expect::Health { node, peer, is } => {
                let observer =
                    world.node(*node).ok_or(InvalidAction::NotRunning { node: *node })?;
                let found = observer.health(*peer).name();
                if found == is {
                    return Ok(());
                }
                found.to_string()
            }
            Expect::Agree { key } => match disagreement(world, key)? {
                None if world.owners(key).iter().any(|it| world.node(*it).is_some()) => {
                    return Ok(());
                }
                None => "no owner that runs".to_string(),
                Some(found) => found,
            },
        };
        Err(ScenarioError::Unexpected { found })
    }
}

/// A scan follows its cursors to the end of the ring.
fn next_page(request: &ClientRequest, reply: &Reply) -> Option<ClientRequest> {
    let Operation::Scan(scan) = &request.operation else { return None };
    let next = scan.at(Page::of_reply(reply.clone()).ok()?.cursor?);
    Some(ClientRequest { operation: Operation::Scan(Box::new(next)), ..request.clone() })
}

/// Formats values for the output.
fn list(values: &[Bytes]) -> String {
    let values: Vec<String> = values.iter().map(|value| Quoted(value).to_string()).collect();
    if values.is_empty() { "nothing".to_string() } else { values.join(" ") }
}

/// Begins or ends a fault.
fn inject(world: &mut World, fault: &Statement) -> Result<(), InvalidAction> {
    match *fault {
        Statement::Network(link) => world.set_network(link),
        Statement::Direction { from, to, link } => world.set_link(from, to, link)?,
        Statement::Partition(ref groups) => partition(world, groups)?,
        Statement::Cut { from, to } => world.cut(from, to)?,
        Statement::Heal => world.heal(),
        Statement::Hold { from, to } => world.hold(from, to)?,
        Statement::Release { from, to } => world.release(from, to)?,
        Statement::Crash { node, how } => world.crash(node, how)?,
        Statement::Start { node, options } => world.start(node, options)?,
        Statement::Change(ref change) => world.change(change)?,
        Statement::Keyspace { node, ref keyspace } => world.create_keyspace(node, keyspace)?,
        Statement::Resize(ref factor, ref change) => world.resize(factor, change)?,
        Statement::Pause { node } => world.pause(node)?,
        Statement::Suspend { node } => world.suspend(node)?,
        Statement::Resume { node } => world.resume(node)?,
        Statement::ClockOffset { node, us } => world.set_clock_offset(node, us)?,
        Statement::ClockDrift { node, ppm } => world.set_clock_drift(node, ppm)?,
        Statement::Disk { node, fault } => match fault {
            DiskFault::Slow { us } => world.set_disk_slow(node, us)?,
            DiskFault::Flaky { percent } => world.set_disk_flaky(node, percent)?,
            DiskFault::Full => world.set_disk_full(node, true)?,
            DiskFault::Low => world.set_space(node, Space::Low)?,
            DiskFault::Critical => world.set_space(node, Space::Critical)?,
            DiskFault::Free => {
                world.set_disk_full(node, false)?;
                world.set_space(node, Space::Enough)?;
            }
            DiskFault::Snapshot => world.take_snapshot(node)?,
            DiskFault::Rot => drop(world.rot_disk(node)?),
        },
        Statement::Cluster(_)
        | Statement::Request(_)
        | Statement::Tick(_)
        | Statement::Settle { .. }
        | Statement::Expect(_)
        | Statement::Inspect(_) => {}
    }
    Ok(())
}

fn partition(world: &mut World, groups: &[Vec<NodeId>]) -> Result<(), InvalidAction> {
    for group in groups {
        let outside = groups.iter().filter(|other| *other != group).flatten();
        for (from, to) in outside.flat_map(|to| group.iter().map(move |from| (*from, *to))) {
            world.cut(from, to)?;
        }
    }
    Ok(())
}
