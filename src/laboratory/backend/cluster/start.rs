//! Starts the servers of a cluster on their hosts.

use super::Cluster;
use super::node::{Node, Process};
use super::security::Security;
use crate::backend::hosts::agent::processes::Launch;
use crate::backend::hosts::{Fleet, Host};
use quorate_config::{Found, Listen, MemberConfig, NodeConfig, RedisCounts, RedisMulti};
use quorate_experiment::common::error::Error;
use quorate_experiment::settings::spec::ClusterSpec;
use quorate_experiment::settings::target::{Member, Target};
use quorate_strategies::NodeId;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::Arc;

impl Cluster {
    /// A cluster without servers. `dir` is its folder on the runner.
    pub(crate) fn on(fleet: &Arc<Fleet>, dir: &Path) -> Result<Cluster, Error> {
        std::fs::create_dir_all(dir).map_err(Error::io("create", dir))?;
        let mut cluster = Cluster::default();
        (cluster.fleet, cluster.dir) = (Arc::clone(fleet), dir.to_path_buf());
        Ok(cluster)
    }

    pub(crate) fn with_redis_ports(mut self, are_open: bool) -> Cluster {
        self.redis_ports = are_open.then(Default::default);
        self
    }

    /// Whether nodes without users could not keep others out.
    fn is_exposed(&self) -> bool {
        self.fleet.is_remote() || !quorate_platform::tells_accounts()
    }

    /// Starts the nodes, and waits until each one is ready. `fault_flag` lets them spoil their
    /// links, disks or clocks. `stop` is asked while waiting: true ends the start with
    /// [`Error::Interrupted`].
    pub(crate) fn with_nodes(
        mut self,
        spec: &ClusterSpec,
        seed: u64,
        fault_flag: Option<&str>,
        stop: &dyn Fn() -> bool,
    ) -> Result<Cluster, Error> {
        self.fault_flag = fault_flag.map(OsString::from);
        if spec.tls.unwrap_or(self.is_exposed()) {
            self.security = Some(Security::new(&self.fleet)?);
        }
        self.found(spec, seed)?;
        self.wait_ready(stop).map(|()| self)
    }

    fn found(&mut self, spec: &ClusterSpec, seed: u64) -> Result<(), Error> {
        let members = self.reserve(spec.nodes)?;
        let data_centers = spec.topology().members.into_iter().map(|member| member.data_center);
        let configs =
            members.iter().zip(data_centers).map(|(member, it)| super::member_config(member, it));
        let configs: Vec<MemberConfig> = configs.collect();
        for member in members {
            let config = NodeConfig {
                id: member.id,
                data: PathBuf::from(member.id.to_string()), // Beside the file that says so.
                members: configs.clone(),
                replaces: None,
                cluster_id: None,
                moved_from: None,
                join: Vec::new(),
                listen: Listen::default(),
                cluster: spec.config(),
                seed: Some(seed ^ member.id.0),
                threads: spec.threads,
                found: Found::Auto,
            };
            self.add_node(member, &config)?;
            self.first.get_or_insert(config);
        }
        Ok(())
    }

    /// Starts the servers of another store, and waits until they accept connections.
    pub(crate) fn with_others(
        mut self,
        target: &dyn Target,
        program: impl Fn(&Host) -> Result<PathBuf, Error>,
        count: u16,
        stop: &dyn Fn() -> bool,
    ) -> Result<Cluster, Error> {
        let programs = (1..=count).map(|id| program(self.fleet.host_of(NodeId(id.into()))));
        let programs: Vec<PathBuf> = programs.collect::<Result<_, _>>()?;
        let members = self.reserve(count)?;
        for (member, program) in members.iter().zip(programs) {
            let host = self.fleet.host_of(member.id);
            let data = host.folder(&self.dir).join(member.id.to_string());
            host.create_dir(data.clone())?;
            let arguments = tied(host, &program, target.arguments(member, &members, &data));
            self.add(*member, arguments, false)?;
        }
        self.wait_ready(stop).map(|()| self)
    }

    /// The next members, with ports that are held as long as the cluster exists.
    pub(super) fn reserve(&mut self, count: u16) -> Result<Vec<Member>, Error> {
        let member = |number: u16| {
            let id = NodeId(self.nodes.len() as u64 + u64::from(number));
            let host = self.fleet.host_of(id);
            host.create_dir(host.folder(&self.dir))?;
            let port = || host.reserve_port(host.address, false);
            if let Some(redis_ports) = &mut self.redis_ports {
                redis_ports.insert(id, port()?);
            }
            Ok(Member { id, grpc: port()?, http: port()? })
        };
        let members: Vec<Member> = (1..=count).map(member).collect::<Result<_, Error>>()?;
        if let Some(security) = &mut self.security {
            security.announce(&members)?;
        }
        Ok(members)
    }

    pub(super) fn add_node(&mut self, member: Member, config: &NodeConfig) -> Result<(), Error> {
        let host = self.fleet.host_of(member.id);
        let file = host.folder(&self.dir).join(format!("{}.yaml", member.id));
        let mut config = config.clone();
        config.listen.redis = self.redis_port(member.id).map(Into::into);
        if self.redis_ports.is_some() {
            // The load sends independent requests over shared connections, and uses no count. An
            // experiment may still set either, to measure what it costs.
            config.cluster.redis_multi.get_or_insert(RedisMulti::Batch);
            config.cluster.redis_counts.get_or_insert(RedisCounts::Estimate);
        }
        match &self.security {
            Some(security) => security.equip(member, &mut config.cluster)?,
            // If they are exposed, only `tls: false` gets here.
            None => config.cluster.trusted_network = self.is_exposed(),
        }
        let text = serde_yaml::to_string(&config).expect("a configuration is always YAML");
        host.write_file(file.clone(), text.into())?;
        let tie = format!("--die-with-parent={}", host.agent.pid);
        let mut arguments = vec!["serve".into(), tie.into(), "--config".into(), file.into()];
        arguments.extend(self.fault_flag.clone());
        if quorate_strategies::registry::has_outside() {
            arguments.extend(["--breaches".into(), breach_folder(host, &self.dir).into()]);
        }
        // A restart leaves it out.
        arguments.push("--first-start".into());
        self.add(member, arguments, true)?.process.launch.arguments.pop();
        Ok(())
    }

    pub(super) fn add(
        &mut self,
        member: Member,
        arguments: Vec<OsString>,
        is_ours: bool,
    ) -> Result<&mut Node, Error> {
        self.add_with(member, arguments, Vec::new(), is_ours)
    }

    /// With further variables in its environment.
    pub(super) fn add_with(
        &mut self,
        member: Member,
        arguments: Vec<OsString>,
        variables: Vec<(String, String)>,
        is_ours: bool,
    ) -> Result<&mut Node, Error> {
        let (host, name) = (self.fleet.host_of(member.id), format!("{}.log", member.id));
        let log = host.folder(&self.dir).join(&name);
        host.write_file(log.clone(), bytes::Bytes::new())?;
        let mut launch = Launch::new(arguments, log);
        launch.variables = variables;
        let process = Process::start(host, launch)?;
        self.nodes.push(Node::new(member, process, self.dir.join(name), is_ours));
        Ok(&mut self.nodes[member.id.0 as usize - 1])
    }
}

/// Where the nodes of the cluster in `dir` write their breaches. It outlasts a cluster that fails
/// to start.
pub(crate) fn breach_folder(host: &Host, dir: &Path) -> PathBuf {
    host.folder(dir).with_extension("breaches")
}

/// The arguments with which this program turns into another one that dies with the agent.
pub(super) fn tied(host: &Host, program: &Path, arguments: Vec<String>) -> Vec<OsString> {
    let tie = ["tied".into(), host.agent.pid.to_string().into(), "--".into(), program.into()];
    tie.into_iter().chain(arguments.into_iter().map(OsString::from)).collect()
}
