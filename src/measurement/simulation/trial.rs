//! The simulated backend: starts the nodes, loads the records, and advances virtual time.

use super::client::{Client, ONE_WAY_US};
use super::cost::{Cost, Done, start_us};
use super::faults::SimulatedNodes;
use super::gossip_spread::GossipSpread;
use super::harness::{Harness, Interrupted};
use super::moves::Moves;
use super::pacer::Pacer;
use crate::analysis::conclusion::Observations;
use crate::analysis::convergence::Convergence;
use crate::analysis::detection_measures::grace_us;
use crate::analysis::prediction::Delays;
use crate::analysis::simulated::Observed;
use crate::analysis::strategy_metrics::{self, Readings};
use crate::analysis::{measures, noticed, placement, simulated};
use crate::generator::batch::{Batch, RETRY_POLLS, Requests};
use crate::generator::groups::{Groups, Offer};
use crate::generator::last_reads::{LastReads, Touched};
use crate::generator::merge::Part;
use crate::generator::parameters::parameters;
use crate::generator::shared_count::Loading;
use crate::generator::{Behaviour, Clock, LoadResult, Parameters, Tokens};
use crate::injection::conditions::conditions;
use crate::injection::dispatch::Dispatcher;
use crate::injection::schedule;
use crate::injection::window::{note_kills, windows};
use crate::phases;
use quorate_api::READ_ONLY;
use quorate_experiment::common::error::{Error, unless_interrupted};
use quorate_experiment::common::interrupt::Interrupt;
use quorate_experiment::plan::Planned;
use quorate_experiment::plan::roles::cast;
use quorate_experiment::settings::centers::Links;
use quorate_experiment::settings::faults::Fault;
use quorate_experiment::settings::spec::{MeasureKind, Phases};
use quorate_faults::Delay;
use quorate_report::record::{Mode, Trial};
use quorate_simulator::{Config, Log, Purpose, SimStats, World, stream};
use quorate_strategies::NodeId;
use quorate_strategies::guard::{Breach, Scope};
use quorate_watchdog::{Apart, apart};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::collections::BTreeMap;
use std::time::Duration;

/// How often readiness of nodes, loaded records and missing replies are checked.
const POLL_US: u64 = 10_000;
/// A cluster that is not ready so long after its last start never becomes ready.
const START_LIMIT_US: u64 = 60_000_000;
/// How long the load waits for ready nodes to hear of each other.
const MEETING_US: u64 = 10_000_000;

/// A trial, or the breaches of its strategies that make it worthless.
pub type Ending = Result<Trial, Vec<Breach>>;

/// What all trials of a run share.
pub struct Bench<'a> {
    pub phases: Phases,
    pub interrupt: &'a Interrupt,
}

impl Bench<'_> {
    /// Runs a trial. None: it was interrupted.
    ///
    /// # Errors
    /// Settings that nodes refuse, nodes that do not find each other, records that cannot be
    /// written.
    pub fn simulate(
        &self,
        id: &str,
        planned: &Planned,
        done: &Done,
    ) -> Result<Option<Ending>, Error> {
        let (phases, interrupt) = (planned.phases(self.phases), self.interrupt.clone());
        let is_built_in = planned.outside_strategies().is_empty();
        let (id, planned, done) = (id.to_string(), planned.clone(), done.clone());
        let run = move || Bench { phases, interrupt: &interrupt }.complete(&id, &planned, done);
        if is_built_in {
            return unless_interrupted(Scope::new().enter(run).map(Ok));
        }
        let Apart { result, scope } = apart(run);
        match (result, scope.breaches()) {
            (Some(result), breaches) if breaches.is_empty() => unless_interrupted(result.map(Ok)),
            (_, breaches) => Ok(Some(Err(breaches))),
        }
    }

    fn complete(&self, id: &str, planned: &Planned, done: Done) -> Result<Trial, Error> {
        let mut harness = self.harness(planned, done)?;
        // Records are loaded to all their owners, whatever the network loses later.
        let network = harness.world.config().network;
        harness.world.set_network(quorate_faults::Link { loss: 0.0, ..network });
        start(&mut harness, planned)?;
        let tokens = Tokens::new(planned.load.context);
        load(&mut harness, planned, tokens.clone())?;
        harness.loaded = Some(harness.moment());
        harness.world.set_network(network);
        harness.world.set_cpu_us_per_message(planned.cluster.cpu_us_per_message.unwrap_or(0));
        quorate_simulator::set_serial_reads(&mut harness.world, planned.serial_reads);
        let (faults, phases) = (&cast(&planned.faults, planned), self.phases);
        let clock = Clock::Virtual(harness.clock());
        let mut backend = SimulatedTrial { harness, planned, phases, faults, tokens, clock };
        phases::run(&mut backend, (id, planned), phases, faults)
    }

    fn harness(&self, planned: &Planned, done: Done) -> Result<Harness<'_>, Error> {
        let mut disk = planned.disk;
        if !planned.syncs_always() {
            disk.commit = Delay::constant_us(0);
        }
        let locations = locations(planned);
        let config = Config {
            nodes: locations.len() as u16,
            members: planned.cluster.nodes,
            data_centers: planned.cluster.data_centers,
            locations,
            cluster: planned.cluster.config(),
            network: planned.network,
            disk,
            uptime_ms: 0,
            seed: planned.seed,
        };
        let refused = |bad: &dyn std::fmt::Display| Error::Simulation(bad.to_string());
        let mut world = World::stopped(config, Log::Off).map_err(|bad| refused(&bad))?;
        world.set_sync_phase_us(planned.sync_phase_us());
        if planned.cuts_power() {
            world.make_disks_volatile();
        }
        let needs_bytes =
            |wanted: &MeasureKind| matches!(wanted, MeasureKind::Messages | MeasureKind::Gossip);
        if planned.measure.iter().any(needs_bytes) {
            world.count_bytes();
        }
        let timing = &planned.cluster.timing;
        let timeout_ms = timing.read_timeout_ms.max(timing.write_timeout_ms);
        let client = Client::new(timeout_ms, planned.cluster.replication.sloppy, local(planned));
        Ok(Harness::new(world, client, (Cost::of(planned, self.phases), done), self.interrupt))
    }
}

/// The data centre of each node. Those that will join are in that of the last member.
fn locations(planned: &Planned) -> Vec<String> {
    let mut all = planned.cluster.node_locations();
    let joins = planned.faults.iter().filter(|it| matches!(it, Fault::Join(_))).count();
    all.resize(all.len() + joins, all.last().cloned().unwrap_or_default());
    all
}

/// The nodes in the data centre of the clients, if they have one.
fn local(planned: &Planned) -> Option<Vec<NodeId>> {
    let own = planned.load.data_center.as_ref()?;
    Some((1..).zip(locations(planned)).filter(|it| it.1 == *own).map(|it| NodeId(it.0)).collect())
}

fn first_members(planned: &Planned) -> Vec<NodeId> {
    (1..=planned.cluster.nodes.into()).map(NodeId).collect()
}

struct SimulatedTrial<'a> {
    harness: Harness<'a>,
    planned: &'a Planned,
    phases: Phases,
    faults: &'a [Fault],
    tokens: Tokens,
    /// That of the load, once it has begun.
    clock: Clock,
}

impl phases::Testbed for SimulatedTrial<'_> {
    type Load = (Groups, Pacer);
    const KEEPS_CUT: bool = false;

    fn idle(&mut self, length: Duration) -> Result<(), Error> {
        Ok(self.harness.run_to(self.harness.world.now_us() + us(length.as_secs_f64()))?)
    }

    fn warm_up(&mut self, edges_s: Vec<f64>) -> Result<Self::Load, Error> {
        let SimulatedTrial { ref mut harness, planned, phases, .. } = *self;
        let links = Links::of(&planned.cluster);
        if !links.is_empty() {
            let mut all = conditions(std::iter::empty(), planned.cluster.nodes);
            links.add_to(&mut all);
            harness.set_conditions(&all);
            harness.run_to(harness.world.now_us() + us(Links::learning_s(&planned.cluster)))?;
        }
        let offers = Offer::all(planned, |group| {
            let store = match planned.load.groups.is_empty() {
                true => harness.client.store(),
                false => harness.client.store_of_group(local(group)),
            };
            let (edges_s, tokens) = (edges_s.clone(), self.tokens.clone());
            let usual = parameters(group, phases, first_members(planned));
            Ok::<_, Error>((store, Parameters { edges_s, tokens, ..usual }, Behaviour::of(group)))
        })?;
        let origin_us = harness.world.now_us();
        self.clock = Clock::Virtual(harness.clock());
        let mut groups = Groups::new(offers, || self.clock.clone())
            .map_err(|bad| Error::Client(bad.to_string()))?;
        harness.timers.clone_from(&groups.timers);
        let mut pacer = Pacer::start(&mut groups, origin_us);
        pacer.run_to(harness, origin_us + us(phases.warm_up_s))?;
        Ok((groups, pacer))
    }

    fn measure(&mut self, load: Self::Load) -> Result<(LoadResult, Observations), Error> {
        let SimulatedTrial { ref mut harness, planned, phases, faults, .. } = *self;
        let ((clients, mut pacer), begin_us) = (load, harness.world.now_us());
        let end_us = begin_us + us(phases.measure_s);
        harness.detection.grace_us = grace_us(planned);
        harness.detection.begin(begin_us);
        let (began, delays) = (harness.world.stats().clone(), delays(&harness.world));
        let spread = GossipSpread::new(planned.cluster.timing.gossip_interval_ms);
        let mut watch = Watch { spread, moves: Moves::new(&harness.world) };
        let recorded = || Readings::of(&Scope::current().tallies());
        let recorded_before = recorded();
        let mut dispatcher = Dispatcher::new(faults.into());
        dispatcher.set_links(Links::of(&planned.cluster), &mut watch.nodes(harness))?;
        for step in schedule::fine_steps(faults, phases.measure_s, planned.seed) {
            watch.run_to(harness, &mut pacer, begin_us + us(step.at_s))?;
            dispatcher.apply(step, &mut watch.nodes(harness))?;
        }
        let mut convergence = Convergence::new(planned, faults, phases.measure_s);
        while let Some(at_s) = convergence.next_s().filter(|at_s| *at_s < phases.measure_s) {
            watch.run_to(harness, &mut pacer, begin_us + us(at_s))?;
            let has_hints =
                |id| harness.world.node(id).is_none_or(|it| !it.status().behind.is_empty());
            convergence.observe(at_s, harness.members().any(has_hints));
        }
        let end_us = send_counted(harness, &mut pacer, &clients, end_us)?;
        watch.run_to(harness, &mut pacer, end_us)?;
        clients.end_now();
        let ended = harness.world.stats().clone();
        let values = strategy_metrics::values(planned, &recorded_before, &recorded());
        let mut delays = self::delays(&harness.world).since(&delays);
        delays.client_us = 2.0 * ONE_WAY_US as f64;
        let (detection, spread) = (harness.detection.end(end_us), watch.spread.end());
        let streamed = watch.moves.streamed_bytes;
        pacer.catch_up(harness, end_us)?;
        await_answers(harness, &clients)?;
        let Part { result: measured, measures: of_clients, groups, .. } =
            clients.measured(pacer.paced());
        let windows = windows(faults, measured.measured_s, planned.seed);
        let (mut injected, moves_s) = watch.moves.end(windows, measured.measured_s);
        noticed::note(&detection, &mut injected.windows, faults, planned.cluster.nodes);
        note_kills(&mut injected.windows, &dispatcher.forced);
        let observed = Observed { began, ended, detection, spread, of_clients };
        let mut measures = simulated::measures(planned, &measured, &observed);
        measures.extend(measures::moves(&injected, streamed as f64));
        measures.extend(placement::latencies(&measured.ended.measured, &moves_s));
        measures.extend(convergence.measure());
        let (counters, faults) = (counters(&observed), injected.windows);
        let seen = Observations {
            counters,
            delays,
            faults,
            measures,
            groups,
            values,
            ..Default::default()
        };
        Ok((measured, seen))
    }

    fn heal(&mut self) -> Result<(), Error> {
        let harness = &mut self.harness;
        let (ids, network) = (Vec::from_iter(harness.members()), harness.world.config().network);
        harness.set_conditions(&conditions(std::iter::empty(), harness.nodes));
        harness.world.set_network(quorate_faults::Link { loss: 0.0, ..network });
        for id in ids {
            harness.resume(id);
            if harness.world.node(id).is_some_and(|node| node.why_not_ready() == Some(READ_ONLY)) {
                harness.kill(id);
            }
            harness.start(id, false);
        }
        wait_ready(harness)
    }

    fn has_handed_back(&self) -> bool {
        let harness = &self.harness;
        harness.members().filter_map(|id| harness.world.node(id)).all(|node| node.has_handed_back())
    }

    fn read_copies(&mut self, touched: &Touched) -> Result<Vec<quorate_checks::Operation>, Error> {
        let mut all = Vec::new();
        for reads in LastReads::of(touched, self.planned, &self.clock) {
            let batch = Batch::begin(self.harness.client.store(), reads);
            // Copies that cannot be read leave their keys undecided.
            let _ = answer_all(&mut self.harness, &batch)?;
            all.extend(batch.requests.take());
        }
        Ok(all)
    }
}

/// Runs a load with an operation count until it has sent them all, at most until `end_us`. Returns
/// the end of the measured phase.
fn send_counted(
    harness: &mut Harness,
    pacer: &mut Pacer,
    clients: &Groups,
    end_us: u64,
) -> Result<u64, Interrupted> {
    while let Some(left) = clients.operations_left() {
        let now_us = harness.world.now_us();
        if left == 0 || now_us >= end_us {
            return Ok(now_us);
        }
        pacer.run_to(harness, (now_us + POLL_US).min(end_us))?;
    }
    Ok(end_us)
}

fn await_answers(harness: &mut Harness, clients: &Groups) -> Result<(), Interrupted> {
    let given_up_us = harness.world.now_us() + clients.answer_limit.as_micros() as u64;
    while clients.count() > 0 && harness.world.now_us() < given_up_us {
        harness.run_to((harness.world.now_us() + POLL_US).min(given_up_us))?;
    }
    Ok(())
}

/// How long messages took so far, of all nodes that run.
fn delays(world: &World) -> Delays {
    let mut delays = Delays::default();
    let nodes = world.ids().filter_map(|id| world.node(id));
    for (kind, histogram) in nodes.flat_map(|node| node.counters().delays.named()) {
        let mut below = 0.0;
        for (end_us, count) in histogram.buckets() {
            below += count as f64;
            delays.add(kind, end_us, below);
        }
    }
    delays
}

fn us(seconds: f64) -> u64 {
    (seconds * 1e6).round() as u64
}

/// What is polled during the measured phase.
struct Watch {
    spread: GossipSpread,
    moves: Moves,
}

impl Watch {
    fn nodes<'a, 'h>(&'a mut self, harness: &'a mut Harness<'h>) -> SimulatedNodes<'a, 'h> {
        SimulatedNodes { harness, spread: &mut self.spread, moves: &mut self.moves }
    }

    /// Advances to `until_us`, and polls meanwhile how gossip spreads and data moves.
    fn run_to(
        &mut self,
        harness: &mut Harness,
        pacer: &mut Pacer,
        until_us: u64,
    ) -> Result<(), Interrupted> {
        loop {
            let next_us = self.spread.next_us().into_iter().chain(self.moves.next_us()).min();
            let Some(at_us) = next_us.filter(|at_us| *at_us <= until_us) else {
                return pacer.run_to(harness, until_us);
            };
            pacer.run_to(harness, at_us)?;
            if self.spread.next_us() == next_us {
                self.spread.poll(&harness.world);
            }
            if self.moves.next_us() == next_us {
                self.moves.poll(harness);
            }
        }
    }
}

/// Starts the nodes one by one, spread over the longest of their intervals. Nodes whose timers fire
/// together would be a special case.
fn start(harness: &mut Harness, planned: &Planned) -> Result<(), Error> {
    let spread_us = start_us(planned);
    let seed = stream(planned.seed, Purpose::Scenario);
    let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
    let ids = harness.members();
    let mut starts: Vec<(u64, NodeId)> =
        ids.map(|id| (random.random_range(0..spread_us), id)).collect();
    starts.sort_unstable();
    for (at_us, id) in starts {
        harness.run_to(at_us)?;
        harness.start(id, false);
    }
    harness.run_to(spread_us)?;
    if planned.cell.mode == Mode::Idle { Ok(()) } else { wait_ready(harness) }
}

fn wait_ready(harness: &mut Harness) -> Result<(), Error> {
    let begin_us = harness.world.now_us();
    let ready = |harness: &Harness| {
        harness.members().all(|id| harness.world.node(id).is_some_and(|node| node.is_ready()))
    };
    while !ready(harness) {
        if harness.world.now_us() > begin_us + START_LIMIT_US {
            let late_s = START_LIMIT_US / 1_000_000;
            let message = format!("some node has not heard of a majority after {late_s} s");
            return Err(Error::Simulation(message));
        }
        harness.run_to(harness.world.now_us() + POLL_US)?;
    }
    Ok(())
}

fn all_see_each_other(harness: &Harness) -> bool {
    let mut nodes = harness.members().filter_map(|id| harness.world.node(id));
    nodes.all(|node| harness.members().all(|other| node.health(other).is_alive()))
}

/// Writes all records, unless there is no load to read them.
fn load(harness: &mut Harness, planned: &Planned, tokens: Tokens) -> Result<(), Error> {
    if planned.cell.mode == Mode::Idle {
        return Ok(());
    }
    // A ready node may not have heard of all others yet. On a bad network it never sees all.
    let until_us = harness.world.now_us() + MEETING_US;
    while harness.world.now_us() < until_us && !all_see_each_other(harness) {
        harness.run_to(harness.world.now_us() + POLL_US)?;
    }
    let batch = Batch::begin(harness.client.store(), Loading::of(planned, planned.seed, tokens));
    answer_all(harness, &batch)?.map_err(Error::Loading)
}

/// Advances until all requests are answered, or one of them fails again and again.
fn answer_all<R: Requests>(
    harness: &mut Harness,
    batch: &Batch<R>,
) -> Result<Result<(), String>, Interrupted> {
    let mut polls = 0_u32;
    while !batch.is_complete() {
        harness.run_to(harness.world.now_us() + POLL_US)?;
        polls += 1;
        if polls.is_multiple_of(RETRY_POLLS)
            && let Err(message) = batch.retry_failed()
        {
            return Ok(Err(message));
        }
    }
    Ok(Ok(()))
}

fn counters(observed: &Observed) -> BTreeMap<String, f64> {
    let Observed { began, ended, .. } = observed;
    let count = |name: &str, of: fn(&SimStats) -> u64| {
        (format!("simulated_{name}_total"), (of(ended) - of(began)) as f64)
    };
    let all = [
        count("happenings", |stats| stats.events),
        count("packets", |stats| stats.packets),
        count("packets_lost", |stats| stats.lost),
        count("heartbeats", |stats| stats.heartbeats),
        count("gossip_messages", |stats| stats.gossip_messages),
        count("detector_messages", |stats| stats.detector_messages),
        count("witness_messages", |stats| stats.witness_messages),
        count("request_messages", |stats| stats.request_messages),
        count("summaries", |stats| stats.summaries),
        count("shed_requests", |stats| stats.shed_requests),
        count("late_packets", |stats| stats.late_packets),
    ];
    all.into()
}
