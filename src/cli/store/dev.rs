//! `quorate dev`: run a cluster on loopback until Ctrl-C.

use crate::cli::output::{print, say};
use anyhow::{Context, bail, ensure};
use quorate_admin::maintenance::wait;
use quorate_client::{Client, Options};
use quorate_config::{Override, Sources};
use quorate_platform::private;
use rustix::process::{Pid, Signal, kill_process};
use std::fs::{self, File};
use std::net::{Ipv4Addr, SocketAddr};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Child, ExitCode, ExitStatus, Stdio};
use std::time::Duration;
use tokio::signal::unix::{SignalKind, signal};

/// Run a local cluster until Ctrl-C
///
/// The nodes are separate processes on 127.0.0.1, without TLS or users.
#[derive(clap::Args, Debug)]
pub struct Args {
    /// Number of nodes
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u16).range(1..=64))]
    nodes: u16,
    /// Keep the data and logs in this folder [default: a temporary folder, removed at the end]
    #[arg(long, value_name = "FOLDER")]
    data: Option<PathBuf>,
    /// gRPC port of the first node. The others count up, and HTTP ports are 100 higher
    #[arg(long, default_value_t = 7101, value_parser = clap::value_parser!(u16).range(1..=65_000))]
    port: u16,
    /// Redis port of the first node [default: 6379, or else 200 above --port]
    #[arg(long, value_name = "PORT", value_parser = clap::value_parser!(u16).range(1..=65_000))]
    redis_port: Option<u16>,
    #[command(flatten)]
    redis: super::redis::Flags,
    /// Make all keys linearizable
    #[arg(long)]
    linearizable: bool,
    /// Change a setting of all nodes, e.g. cluster.strategies.conflict=vector_clock
    #[arg(long, value_name = "PATH=VALUE")]
    set: Vec<Override>,
    /// Enable fault injection through `PUT /v1/faults`
    #[arg(long)]
    allow_faults: bool,
    /// No cluster has run in the folder.
    #[arg(skip)]
    is_new: bool,
}

const HTTP_OFFSET: u16 = 100;
const POLL: Duration = Duration::from_millis(100);

struct Node {
    id: u16,
    process: Child,
    log: PathBuf,
}

/// Dropping it stops the nodes, and waits for them.
struct Cluster(Vec<Node>);

impl Drop for Cluster {
    fn drop(&mut self) {
        // Errors mean that a node has already ended.
        for node in &self.0 {
            let _ = kill_process(Pid::from_child(&node.process), Signal::TERM);
            let _ = kill_process(Pid::from_child(&node.process), Signal::CONT);
        }
        for node in &mut self.0 {
            let _ = node.process.wait();
        }
    }
}

impl Cluster {
    async fn next_exit(&mut self) -> anyhow::Result<(Node, ExitStatus)> {
        loop {
            for index in 0..self.0.len() {
                if let Some(status) = self.0[index].process.try_wait()? {
                    return Ok((self.0.remove(index), status));
                }
            }
            tokio::time::sleep(POLL).await;
        }
    }
}

pub fn run(mut args: Args) -> anyhow::Result<ExitCode> {
    for address in (1..=args.nodes).flat_map(|id| args.addresses(id)) {
        // Otherwise the nodes of another cluster would be taken for ours.
        std::net::TcpListener::bind(address)
            .with_context(|| format!("cannot listen on {address} (see `--port`)"))?;
    }
    let default = || super::redis_port::choose(Ipv4Addr::LOCALHOST, args.port, args.nodes);
    args.redis_port = args.redis_port.or_else(default);
    args.is_new = args.data.as_ref().is_none_or(|it| !quorate_folder::has_cluster(&it.join("n1")));
    let temporary;
    let folder = match &args.data {
        Some(folder) => folder.as_path(),
        None => {
            temporary = tempfile::TempDir::with_prefix("quorate-dev-")?;
            private::restrict_path(temporary.path())?;
            temporary.path()
        }
    };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let mut hangup = signal(SignalKind::hangup())?;
        tokio::select! {
            biased;
            () = super::serve::stop_signal() => Ok(ExitCode::SUCCESS),
            _ = hangup.recv() => Ok(ExitCode::SUCCESS),
            failed = args.supervise(folder) => failed,
        }
    })
}

impl Args {
    fn addresses(&self, id: u16) -> [SocketAddr; 2] {
        [0, HTTP_OFFSET].map(|offset| ([127, 0, 0, 1], self.port + offset + id - 1).into())
    }

    async fn supervise(&self, folder: &Path) -> anyhow::Result<ExitCode> {
        let mut cluster = Cluster(Vec::new());
        for id in 1..=self.nodes {
            cluster.0.push(self.spawn(folder, id)?);
        }
        tokio::select! {
            () = all_ready(self.addresses(1)[0]) => {}
            ended = cluster.next_exit() => {
                let (Node { id, log, .. }, _) = ended?;
                let log = fs::read_to_string(log)?;
                bail!("n{id} did not start: {}", log.lines().last().unwrap_or_default());
            }
        }
        for Node { id, process, .. } in &cluster.0 {
            let [grpc, http] = self.addresses(*id);
            let config = self.sources(*id).load()?;
            let redis =
                config.listen.redis.as_ref().map(|it| format!("  redis {it}")).unwrap_or_default();
            print(format!("n{id}  grpc {grpc}  http://{http}/{redis}  pid {}\n", process.id()))?;
        }
        if let Some(note) = super::redis::note_on_databases(&self.sources(1).load()?) {
            say(note);
        }
        print(format!("ready; data and logs are in {}; Ctrl-C stops\n", folder.display()))?;
        loop {
            let (Node { id, log, .. }, status) = cluster.next_exit().await?;
            ensure!(!cluster.0.is_empty(), "all nodes have ended");
            let file = log.with_extension("yaml");
            let again = format!("quorate serve --config {}", file.display());
            say(format!("n{id} has ended ({status}); to restart it, run `{again}`"));
        }
    }

    fn sources(&self, id: u16) -> Sources {
        let members = (1..=self.nodes).map(|id| {
            let [grpc, http] = self.addresses(id);
            serde_json::json!({"id": id, "grpc": grpc, "http": http})
        });
        let overrides = vec![
            Override::new("id", id),
            Override::new("data", format!("n{id}")),
            Override::new("members", Vec::from_iter(members)),
            Override::new("cluster.replication.n", self.nodes.min(3)),
        ];
        let mut sources = Sources { overrides, ..Sources::default() };
        let redis = self.redis_port.map(|first| format!("127.0.0.1:{}", first + id - 1));
        sources.overrides.extend(redis.map(|it| Override::new("listen.redis", it)));
        if self.linearizable {
            sources.overrides.push(Override::new("cluster.replication.linearizable", vec![""]));
        }
        sources.overrides.extend(self.redis.overrides());
        sources.overrides.extend(self.set.iter().cloned());
        if self.is_new {
            super::redis::found_with_databases(&mut sources);
        }
        sources
    }

    fn config(&self, id: u16) -> anyhow::Result<String> {
        let sources = self.sources(id);
        let has_tls = sources.load()?.cluster.tls.is_some();
        ensure!(!has_tls, "`quorate dev` has no TLS; use `quorate serve`");
        Ok(sources.merged()?)
    }

    fn spawn(&self, folder: &Path, id: u16) -> anyhow::Result<Node> {
        let (file, config) = (folder.join(format!("dev{id}.yaml")), self.config(id)?);
        private::create_folder(folder)
            .and_then(|()| fs::write(&file, config))
            .with_context(|| format!("cannot write {}", file.display()))?;
        let log = file.with_extension("log");
        let mut command = quorate_laboratory::program::named_command()?;
        command.arg("serve").arg("--config").arg(file);
        command.args((!log.exists()).then_some("--new-cluster"));
        command.arg(format!("--die-with-parent={}", std::process::id()));
        command.args(self.allow_faults.then_some("--allow-faults"));
        command.args(self.data.is_none().then_some("--first-start"));
        command.stderr(File::options().create(true).append(true).open(&log)?);
        // In its own group, Ctrl-C reaches only this process.
        command.stdin(Stdio::null()).stdout(Stdio::null()).process_group(0);
        Ok(Node { id, log, process: command.spawn().context("cannot start a node")? })
    }
}

async fn all_ready(seed: SocketAddr) {
    loop {
        tokio::time::sleep(POLL).await;
        if let Ok(client) = Client::connect(&[seed], Options::default()).await
            && wait::ready(client.describe_all().await, &[]).is_ok()
        {
            return;
        }
    }
}
