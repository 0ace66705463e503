//! All hosts of a run, and their roles.

use super::bootstrap::Program;
use super::{Host, Reach, bootstrap, failure, launcher};
use quorate_experiment::common::build::Build;
use quorate_experiment::common::error::Error;
use quorate_experiment::common::interrupt::Interrupt;
use quorate_experiment::common::threads::at_once;
use quorate_experiment::plan::Plan;
use quorate_experiment::settings::hosts::Place;
use quorate_experiment::settings::launcher::Launcher;
use quorate_experiment::settings::spec::Backend;
use quorate_strategies::NodeId;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

/// Logins at a time. By default, sshd on a jump host drops connections beyond ten.
const LOGINS: usize = 8;
const PROBE_LIMIT: Duration = Duration::from_secs(5);

/// The default is this process alone.
#[derive(Debug)]
pub struct Fleet {
    pub hosts: Vec<Arc<Host>>,
    nodes: Vec<Arc<Host>>,
    pub load: Vec<Arc<Host>>,
}

impl Default for Fleet {
    fn default() -> Fleet {
        Fleet::alike(vec![Arc::new(Host::new("localhost", Reach::Local(Box::default())))])
    }
}

/// What to start.
#[derive(Default)]
pub(super) struct Wanted<'a> {
    pub hosts: &'a [String],
    pub launcher: Option<&'a str>,
    pub place: Place,
    pub dir: Option<&'a str>,
    /// The largest cluster of real processes. Simulations need no addresses.
    pub nodes: usize,
}

impl Fleet {
    /// Each host has every role.
    pub(super) fn alike(hosts: Vec<Arc<Host>>) -> Fleet {
        Fleet { nodes: hosts.clone(), load: hosts.clone(), hosts }
    }

    /// Starts the agents of a plan, and checks that their hosts reach each other.
    pub fn of(plan: &Plan, build: &Build, interrupt: &Interrupt) -> Result<Fleet, Error> {
        // Another build starts its own agents.
        let (spec, own) = (&plan.spec, plan.trials.iter().filter(|it| it.other_build.is_none()));
        if !spec.uses_hosts() || own.clone().next().is_none() {
            return Ok(Fleet::default());
        }
        let real = own.filter(|it| it.backend == Backend::Processes);
        let wanted = Wanted {
            hosts: &spec.hosts,
            launcher: spec.launcher.as_deref(),
            place: spec.place.clone().unwrap_or_default(),
            dir: spec.host_dir.as_deref(),
            nodes: real.map(|it| it.cluster.nodes.into()).max().unwrap_or(0),
        };
        Fleet::start(&wanted, build, interrupt)
    }

    pub(super) fn start(
        wanted: &Wanted,
        build: &Build,
        interrupt: &Interrupt,
    ) -> Result<Fleet, Error> {
        let invalid = |field: &'static str| move |why| Error::Report(format!("{field}: {why}"));
        let launcher = Launcher::parse(wanted.launcher, !wanted.hosts.is_empty());
        let launcher = launcher.map_err(invalid("launcher"))?;
        let entries = launcher::hosts(&launcher, wanted.hosts).map_err(invalid("hosts"))?;
        let (nodes, load) = wanted.place.resolve(&entries).map_err(invalid("place"))?;
        let (found, each) = (wanted.nodes, usize::from(Backend::Processes.most_nodes()));
        if found > each * nodes.len() {
            let why = format!("found {found}; allowed: {}, {each} per host", each * nodes.len());
            return Err(invalid("cluster.nodes")(why));
        }
        let (program, mut started) = (Program::read(build)?, Vec::new());
        for group in entries.chunks(LOGINS) {
            let group: Result<Vec<_>, Error> = at_once(group, |it| {
                let (command, stop) = (launcher::shell(&launcher, &it.name), || interrupt.is_set());
                bootstrap::start((&it.name, &command), wanted.dir, &program, &stop)
            });
            started.extend(group?);
        }
        let (mut hosts, reached): (Vec<Host>, Vec<Option<String>>) = started.into_iter().unzip();
        for &at in nodes.iter().filter(|_| found > 0) {
            let known = entries[at].address.as_deref().or(reached[at].as_deref());
            let name = known.or(entries[at].name.rsplit('@').next()).unwrap_or_default();
            hosts[at].address = address(&hosts[at], &hosts[(at + 1) % hosts.len()], name)?;
        }
        let hosts = Vec::from_iter(hosts.into_iter().map(Arc::new));
        let pick = |some: Vec<usize>| some.into_iter().map(|at| Arc::clone(&hosts[at])).collect();
        let fleet = Fleet { nodes: pick(nodes), load: pick(load), hosts };
        if found > 0 {
            at_once::<_, _, Result<(), Error>>(0..fleet.nodes.len(), |at| fleet.check_route(at))?;
        }
        Ok(fleet)
    }

    /// Connects to a node host from its neighbour and from each load host.
    fn check_route(&self, at: usize) -> Result<(), Error> {
        let host = &self.nodes[at];
        for from in self.load.iter().chain([&self.nodes[(at + 1) % self.nodes.len()]]) {
            let port = host.reserve_port(host.address, true)?;
            from.probe(port, PROBE_LIMIT).map_err(|error| {
                Error::Report(format!(
                    "{error}. That is host {0}: open its firewall to the other hosts, or give \
                     another address, as in `{0}=ADDRESS`",
                    host.name
                ))
            })?;
            host.release_ports(vec![port])?;
        }
        Ok(())
    }

    pub fn is_remote(&self) -> bool {
        self.hosts[0].is_remote()
    }

    pub fn host_of(&self, node: NodeId) -> &Arc<Host> {
        &self.nodes[(node.0 as usize - 1) % self.nodes.len()]
    }
}

/// Lets all agents clean up at the same time.
impl Drop for Fleet {
    fn drop(&mut self) {
        for host in &self.hosts {
            if let Reach::Remote(link) = &host.reach {
                link.close();
            }
        }
    }
}

/// A neighbour resolves the name, because many hosts map their own name to a loopback address.
fn address(host: &Host, neighbour: &Host, name: &str) -> Result<IpAddr, Error> {
    let mut found = neighbour.resolve(name.to_string())?;
    found.sort_by_key(IpAddr::is_ipv6);
    let mut specific = found.iter().filter(|it| !it.is_unspecified());
    let Some(port) = specific.find_map(|it| host.reserve_port(*it, false).ok()) else {
        let why = if found.is_empty() { "does not resolve" } else { "is none of its addresses" };
        let advice = format!("give the address for its nodes, as in `{}=ADDRESS`", host.name);
        return Err(failure(&host.name, format!("`{name}` {why}; {advice}")));
    };
    host.release_ports(vec![port]).map(|()| port.ip())
}
