//! Starts Cassandra nodes. Drivers expect them on one port, so each needs its own IP address.

use super::Cluster;
use super::start::tied;
use quorate_experiment::common::error::{Error, JAVA};
use quorate_experiment::settings::spec::ClusterSpec;
use quorate_experiment::settings::target::Member;
use quorate_experiment::stores::cassandra::jemalloc::Jemalloc;
use quorate_experiment::stores::cassandra::server::{GC_LOG, Server};
use quorate_experiment::stores::cassandra::{Cassandra, NAME};
use quorate_strategies::NodeId;
use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

/// JVMs that share two cores need over a minute, and more to replay their logs.
const START_LIMIT: Duration = Duration::from_secs(300);
/// To find a port that is free on all hosts.
const ATTEMPTS: usize = 20;

impl Cluster {
    pub(crate) fn with_cassandra(
        mut self,
        target: &Cassandra,
        cluster: &ClusterSpec,
        stop: &dyn Fn() -> bool,
        say: &dyn Fn(&str),
    ) -> Result<Cluster, Error> {
        let ids = Vec::from_iter((1..=cluster.nodes.into()).map(NodeId));
        let find = |id: &NodeId| {
            let found = self.fleet.host_of(*id).find_cassandra(target.home.clone())?;
            let found = found.ok_or(Error::NoProgram { program: NAME })?;
            Ok((found.java.clone().ok_or(Error::NoProgram { program: JAVA })?, found))
        };
        let installed: Vec<_> = ids.iter().map(find).collect::<Result<_, Error>>()?;
        if BTreeSet::from_iter(ids.iter().map(|id| self.own_ip(*id))).len() < ids.len() {
            let why =
                "Cassandra needs one host for each node; add `hosts`, or lower `cluster.nodes`";
            return Err(Error::Report(why.to_string()));
        }
        if installed.iter().any(|it| it.1.jemalloc == Jemalloc::Missing) {
            say("warning: Cassandra runs without jemalloc; install it, or set \
                 CASSANDRA_LIBJEMALLOC");
        }
        let ports = self.common_port(&ids)?.into_iter().zip(self.common_port(&ids)?);
        let members = ids.iter().zip(ports).map(|(&id, (grpc, http))| Member { id, grpc, http });
        let members = &Vec::from_iter(members);
        for (at, (java, installed)) in installed.iter().enumerate() {
            let host = self.fleet.host_of(ids[at]);
            let dir = host.folder(&self.dir).join(ids[at].to_string());
            let dir = &std::path::absolute(&dir).map_err(Error::io("find", &dir))?;
            host.create_dir(dir.clone())?;
            let server = Server { target, installed, cluster, members, at, dir };
            for (name, text) in server.files() {
                host.write_file(dir.join(name), text.into())?;
            }
            let arguments = tied(host, java, server.arguments());
            let variables = installed.jemalloc.variables();
            self.add_with(members[at], arguments, variables, false)?.gc_log =
                Some(dir.join(GC_LOG));
        }
        self.start_limit = Some(START_LIMIT);
        self.wait_ready(stop).map(|()| self)
    }

    fn own_ip(&self, id: NodeId) -> IpAddr {
        match self.fleet.host_of(id).address {
            it if it.is_loopback() => Ipv4Addr::from_bits((127 << 24) + id.0 as u32).into(),
            it => it,
        }
    }

    fn common_port(&self, ids: &[NodeId]) -> Result<Vec<SocketAddr>, Error> {
        let attempt = || {
            let first = self.fleet.host_of(ids[0]).reserve_port(self.own_ip(ids[0]), false)?;
            let others = ids[1..].iter().map(|id| {
                let address = SocketAddr::new(self.own_ip(*id), first.port());
                self.fleet.host_of(*id).reserve_address(address).map(|()| address)
            });
            std::iter::once(Ok(first)).chain(others).collect::<Result<Vec<_>, Error>>()
        };
        (1..ATTEMPTS).fold(attempt(), |found, _| found.or_else(|_| attempt()))
    }
}
