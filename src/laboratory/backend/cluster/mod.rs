//! A cluster of real processes: this same program, once per node, started by the agent of its host.
//!
//! The nodes cannot outlive the runner. Dropping [`Cluster`] kills them. If their agent dies,
//! the kernel kills them, because they are started with `--die-with-parent`. The kernel acts when
//! the *thread* that started a node ends, so start clusters from the main thread.
//!
//! Each node has a process group of its own. So Ctrl-C reaches only the runner, which can then end
//! the trial in order.

mod cassandra;
pub mod changes;
mod kills;
mod node;
mod operator;
mod security;
mod start;

pub(crate) use self::kills::Throttled;
pub(crate) use self::node::GC_PAUSES;

pub(crate) use self::start::breach_folder;

use self::node::Node;
use super::hosts::agent::http;
use super::hosts::{Fleet, Host};
use super::machine::resources::{Usage, Usages, forget_peak, listener, other_program};
use quorate_config::{MemberConfig, NodeConfig};
use quorate_experiment::common::error::Error;
use quorate_experiment::common::threads::at_once;
use quorate_experiment::settings::target::Member;
use quorate_experiment::stores::resolve;
use quorate_measurement::analysis::prediction::Delays;
use quorate_platform::MEASURES_USAGE;
use quorate_strategies::NodeId;
use rustix::process::Signal;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// A cluster that is not ready after this long is an error.
const START_LIMIT: Duration = Duration::from_secs(30);
/// A node that was asked to stop is killed after this long.
const STOP_LIMIT: Duration = Duration::from_secs(5);
const POLL: Duration = Duration::from_millis(20);

/// Running node processes.
#[derive(Debug, Default)]
pub struct Cluster {
    nodes: Vec<Node>,
    /// Servers that somebody else started, with their processes where they are known.
    named: Vec<(NodeId, Option<u32>)>,
    pub(crate) fleet: Arc<Fleet>,
    /// Its folder on the runner.
    dir: PathBuf,
    /// The settings of the first node, from which those of a joining one are derived.
    first: Option<NodeConfig>,
    fault_flag: Option<OsString>,
    security: Option<security::Security>,
    /// None if the nodes open no Redis port.
    redis_ports: Option<BTreeMap<NodeId, SocketAddr>>,
    /// In place of [`START_LIMIT`].
    start_limit: Option<Duration>,
    operator: operator::Operator,
}

impl Cluster {
    /// Servers that run already. What those on this machine use is measured, too.
    pub(crate) fn with_existing(mut self, servers: Vec<(NodeId, String)>) -> Cluster {
        let process = |server: String| {
            let mut found = (!self.fleet.is_remote()).then(|| resolve(&[server]))?.ok()?;
            listener(found.pop().filter(|it| it.ip().is_loopback())?)
        };
        self.named = servers.into_iter().map(|(id, server)| (id, process(server))).collect();
        self
    }

    /// Asks the hosts of the nodes at the same time.
    fn per_host<T: Send>(&self, ask: impl Fn(&Host, &[&Node]) -> T + Sync) -> Vec<T> {
        let mut groups: BTreeMap<&str, Vec<&Node>> = BTreeMap::new();
        self.nodes.iter().for_each(|it| groups.entry(&it.host().name).or_default().push(it));
        at_once(groups.values(), |nodes| ask(nodes[0].host(), nodes))
    }

    /// The same for each node. The answers are grouped by host.
    fn per_node<T: Send>(&self, ask: impl Fn(&Node) -> T + Sync) -> Vec<T> {
        let all = self.per_host(|_, nodes| Vec::from_iter(nodes.iter().map(|it| ask(it))));
        all.into_iter().flatten().collect()
    }

    /// One answer for each node, in their order, from one question to each host.
    fn by_node<A: Send, T>(
        &self,
        ask: impl Fn(&Host) -> Result<A, Error> + Sync,
        pick: impl Fn(&A, &Node) -> T,
    ) -> Result<Vec<T>, Error> {
        let answers = self.per_host(|host, _| ask(host).map(|it| (host.name.clone(), it)));
        let answers: BTreeMap<String, A> = answers.into_iter().collect::<Result<_, _>>()?;
        Ok(self.nodes.iter().map(|it| pick(&answers[&it.host().name], it)).collect())
    }

    /// Learns which nodes have exited.
    fn reap(&mut self) -> Result<(), Error> {
        let exits = self.by_node(Host::exits, |all, it| all.get(&it.process.number).cloned())?;
        self.nodes.iter_mut().zip(exits).for_each(|(node, exit)| node.ended = exit);
        Ok(())
    }

    fn wait_ready(&mut self, stop: &dyn Fn() -> bool) -> Result<(), Error> {
        let (begin, limit) = (Instant::now(), self.start_limit.unwrap_or(START_LIMIT));
        for index in 0..self.nodes.len() {
            loop {
                if self.nodes[index].has_left || self.nodes[index].is_ready() {
                    self.nodes[index].started_by.get_or_insert_with(Instant::now);
                    break;
                }
                self.check()?;
                if stop() {
                    return Err(Error::Interrupted);
                }
                if begin.elapsed() > limit {
                    let what = format!("was not ready after {} s", limit.as_secs());
                    return Err(self.nodes[index].error(what));
                }
                std::thread::sleep(POLL);
            }
        }
        Ok(())
    }

    /// An error when a node ended that nobody killed, or its host was lost.
    pub fn check(&mut self) -> Result<(), Error> {
        self.reap()?;
        for node in &self.nodes {
            if let (Some(exit), false) = (&node.ended, node.killed) {
                return Err(node.error(format!("exited unexpectedly ({})", exit.status)));
            }
        }
        Ok(())
    }

    /// Where clients find the nodes.
    pub fn members(&self) -> impl Iterator<Item = &Member> {
        self.nodes.iter().map(|node| &node.member)
    }

    /// Where the load connects to each server.
    pub(crate) fn load_addresses(&self) -> Vec<SocketAddr> {
        self.members().map(|it| self.redis_port(it.id).unwrap_or(it.grpc)).collect()
    }

    fn redis_port(&self, id: NodeId) -> Option<SocketAddr> {
        self.redis_ports.as_ref()?.get(&id).copied()
    }

    /// What every node has used since its first start, also in processes that were killed.
    pub fn usage(&self) -> Usages {
        if !MEASURES_USAGE && !self.fleet.is_remote() {
            return Usages::new();
        }
        let of = |node: &Node| (node.member.id.to_string(), node.usage());
        let named = |&(id, pid): &(NodeId, Option<u32>)| {
            let name = other_program(pid?).map_or(id.to_string(), |it| format!("{id} ({it})"));
            Some((name, Usage::of(pid?)?))
        };
        self.per_node(of).into_iter().chain(self.named.iter().filter_map(named)).collect()
    }

    pub fn named_processes(&self) -> impl Iterator<Item = u32> {
        self.named.iter().filter_map(|(_, pid)| *pid)
    }

    /// Every server that requests can go to.
    pub fn ids(&self) -> Vec<NodeId> {
        let named = self.named.iter().map(|(id, _)| *id);
        self.nodes.iter().map(|node| node.member.id).chain(named).collect()
    }

    /// Lets the peaks of the nodes' memory count from here on.
    pub fn forget_peaks(&self) {
        self.per_host(|host, _| host.forget_peaks());
        self.named_processes().for_each(forget_peak);
    }

    /// Name and log file of every node.
    pub fn logs(&self) -> impl Iterator<Item = (String, &Path)> {
        self.nodes.iter().map(|node| (node.member.id.to_string(), node.log.as_path()))
    }

    /// Brings the files of [`Cluster::logs`] up to date.
    pub(crate) fn fetch_logs(&self) -> Result<(), Error> {
        let fetch =
            |it: &Node| it.host().fetch(&self.dir, format!("{}.log", it.member.id).as_ref());
        self.per_node(fetch).into_iter().collect()
    }

    /// Copies all files of the nodes into the cluster's folder on the runner.
    pub(crate) fn fetch_data(&self) -> Result<(), Error> {
        let fetched = self.per_host(|host, _| {
            let files = host.list_files(host.folder(&self.dir))?;
            files.iter().try_for_each(|file| host.fetch(&self.dir, file))
        });
        fetched.into_iter().collect()
    }

    /// For each node, how far the clock of its log is ahead of the runner's.
    pub(crate) fn log_offsets_us(&self) -> Result<Vec<i64>, Error> {
        self.by_node(Host::offset, |offset, _| offset.ahead.monotonic_us)
    }

    /// Whether no running node holds writes for another one.
    pub(crate) fn has_handed_back(&self) -> bool {
        let is_done = |it: &Node| it.host().has_handed_back(it.member.http).unwrap_or(false);
        !self.per_node(|it| it.is_ours && it.runs() && !is_done(it)).contains(&true)
    }

    /// Counters of all nodes that answer, summed, and what killed ones had counted.
    pub fn counters(&self) -> BTreeMap<String, f64> {
        let mut sums = BTreeMap::new();
        self.nodes.iter().for_each(|node| add(&mut sums, &node.earlier));
        self.per_node(Node::counters).iter().for_each(|counted| add(&mut sums, counted));
        sums
    }

    /// How many of the nodes are JVMs.
    pub(crate) fn jvms(&self) -> u64 {
        self.nodes.iter().filter(|it| it.gc_log.is_some()).count() as u64
    }

    /// The space that the folder of each member takes.
    pub(crate) fn disk_mib(&self) -> Result<Vec<f64>, Error> {
        let each = self.per_node(|it| {
            let dir = it.host().folder(&self.dir).join(it.member.id.to_string());
            (!it.has_left).then(|| Ok(it.host().used_bytes(dir)? as f64 / f64::from(1 << 20)))
        });
        each.into_iter().flatten().collect()
    }

    /// Reads the gauges of each member; none of one that does not answer. That may take long, so
    /// it is not for the thread that ends faults.
    pub fn gauges(&self) -> impl FnOnce() -> Vec<BTreeMap<String, f64>> + Send + use<> {
        let members = self.nodes.iter().filter(|node| !node.has_left);
        let members = Vec::from_iter(members.map(|it| (Arc::clone(it.host()), it.member)));
        move || members.iter().map(|(host, it)| http::gauges(&node::metrics(host, *it))).collect()
    }

    /// How long messages took so far, of all nodes that answer.
    pub fn delays(&self) -> Delays {
        let mut delays = Delays::default();
        self.per_node(Node::metrics).iter().for_each(|page| delays.read(page));
        delays
    }

    /// SIGSTOP or SIGCONT to a node, counted from 1. False if it does not run.
    pub fn signal(&mut self, node: u16, signal: Signal) -> bool {
        self.nodes.get(node as usize - 1).is_some_and(|it| it.process.signal(signal))
    }

    /// Starts a node that was ended, counted from 1, again on its data. No effect on one that runs.
    pub fn restart(&mut self, node: u16) -> Result<(), Error> {
        match self.nodes.get_mut(node as usize - 1) {
            Some(node) if node.killed => node.restart(true),
            _ => Ok(()),
        }
    }

    /// Starts every node again that was ended or is read-only, and waits until all are ready.
    pub fn restart_all(&mut self, stop: &dyn Fn() -> bool) -> Result<(), Error> {
        let read_only = self.per_node(|it| {
            let (_, why) = (it.is_ours && it.runs()).then(|| it.readiness())??;
            why.contains(quorate_api::READ_ONLY).then_some(it.member.id)
        });
        for id in read_only.into_iter().flatten() {
            self.end(id.0 as u16, Signal::KILL);
        }
        for node in self.nodes.iter_mut().filter(|node| node.killed && !node.has_left) {
            node.restart(true)?;
        }
        match self.wait_ready(stop) {
            // All run, but one still receives data. The trial counts.
            Err(Error::Node { .. }) if self.check().is_ok() => return Ok(()),
            outcome => outcome?,
        }
        let begin = Instant::now();
        while self.operator.is_needed() && begin.elapsed() < START_LIMIT && !stop() {
            std::thread::sleep(POLL);
        }
        Ok(())
    }

    /// Id and HTTP address of every node that runs.
    pub fn observers(&self) -> impl Iterator<Item = (NodeId, SocketAddr)> {
        let running = self.nodes.iter().filter(|node| node.runs());
        // Servers of other stores tell nothing of each other.
        running.filter(|node| node.is_ours).map(|node| (node.member.id, node.member.http))
    }

    /// Signals all nodes, and waits a while for their end.
    pub(crate) fn shut_down(&mut self, signal: Signal) {
        self.per_node(|it| it.process.signal(signal));
        let begin = Instant::now();
        while begin.elapsed() < STOP_LIMIT
            && self.reap().is_ok()
            && self.nodes.iter().any(|node| node.ended.is_none())
        {
            std::thread::sleep(POLL);
        }
    }
}

/// Kills what still runs, also a stopped process, and removes the files on other hosts.
impl Drop for Cluster {
    fn drop(&mut self) {
        self.shut_down(Signal::KILL);
        self.per_host(|host, nodes| {
            let ports = |it: Member| [Some(it.grpc), Some(it.http), self.redis_port(it.id)];
            host.release_ports(nodes.iter().flat_map(|it| ports(it.member)).flatten().collect())
        });
        self.per_host(|host, _| host.is_remote().then(|| host.remove_dir(host.folder(&self.dir))));
    }
}

fn add(sums: &mut BTreeMap<String, f64>, counted: &BTreeMap<String, f64>) {
    for (name, value) in counted {
        *sums.entry(name.clone()).or_insert(0.0) += value;
    }
}

fn member_config(member: &Member, data_center: String) -> MemberConfig {
    MemberConfig {
        id: member.id,
        grpc: member.grpc.into(),
        http: member.http.into(),
        weight: 1,
        rack: String::new(),
        data_center,
    }
}
