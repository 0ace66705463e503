//! `quorate serve`: run one node of a cluster until SIGTERM or SIGINT.

mod log;
mod overrides;

use crate::cli::output::{print, print_json, say, sentence};
use overrides::{Flags, Variables};
use quorate_config::{Address, NodeConfig, Override, Sources};
use quorate_laboratory::program;
use quorate_server::{Security, StartOptions, UnderTest};
use rustix::process::{Pid, getppid};
use std::env;
use std::net::{Ipv4Addr, SocketAddr, SocketAddrV4};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use tokio::signal::unix::{SignalKind, signal};

/// Run one node until SIGTERM or SIGINT
///
/// Flags override variables, which override the file. --config is QUORATE_CONFIG, --listen-grpc is
/// QUORATE_LISTEN_GRPC, and so on; `--set cluster.timing.hedge_ms=20` is
/// QUORATE_CLUSTER__TIMING__HEDGE_MS=20. Changed certificates and users are reloaded within
/// seconds. SIGHUP reloads them at once, and the log filter too.
#[derive(clap::Args, Debug)]
pub struct Args {
    /// Validate the settings and exit, without opening ports or the data folder
    #[arg(long)]
    check: bool,
    /// Print the JSON Schema of the configuration file, for editor completion and validation
    #[arg(long)]
    schema: bool,
    /// Log one JSON object per line. QUORATE_LOG sets the filter, e.g. `info` or
    /// `quorate_server=debug`.
    #[arg(long)]
    log_json: bool,
    /// With an empty data folder, found the cluster at once instead of listening for an existing
    /// one. Never put this in a service: after a disk loss it would found a second cluster
    #[arg(long)]
    new_cluster: bool,
    /// Enable network, disk and clock fault injection through `PUT /v1/faults`. For
    /// tests only.
    #[arg(long)]
    allow_faults: bool,
    /// For experiments: enable fault injection, and lose all unsynced writes when killed.
    #[arg(long = "allow-faults-and-power-cuts", hide = true)]
    power_cuts: bool,
    /// For experiments and tests: this node has never run, so it need not wait for open writes.
    #[arg(long, hide = true)]
    first_start: bool,
    /// For experiments: this node last ran on the same data folder, or started over a second ago.
    #[arg(long, hide = true)]
    at_once: bool,
    /// For experiments: keep the breaches of strategies in a file in this folder.
    #[arg(long, hide = true, value_name = "DIR")]
    breaches: Option<PathBuf>,
    /// Exit when the parent process exits. Given a process id, refuse to start unless it is still
    /// the parent, and take no settings from the variables inherited from it.
    #[arg(long, value_name = "PID", num_args = 0..=1, require_equals = true)]
    die_with_parent: Option<Option<i32>>,
    #[command(flatten)]
    settings: Flags,
}

/// Runs the node until it is asked to stop.
pub fn run(args: Args) -> Result<ExitCode, anyhow::Error> {
    if args.schema {
        print_json(quorate_schema::of::<NodeConfig>().as_value())?;
        return Ok(ExitCode::SUCCESS);
    }
    // The nodes of an experiment must not open the folder in the user's QUORATE_DATA.
    let is_managed = args.die_with_parent.flatten().is_some();
    let variables = if is_managed { Variables::default() } else { Variables::from_environment() };
    let Args { allow_faults, power_cuts, first_start, .. } = args;
    let mut sources = args.settings.into_sources(&variables)?;
    if args.check {
        return check(&sources.load()?);
    }
    if let Some(parent) = args.die_with_parent {
        die_with_parent(parent)?;
    }
    if let Some(dir) = &args.breaches {
        quorate_server::keep_breaches_in(dir)?;
    }
    if sources.file.is_none() && !sources.is_overridden("listen.redis") {
        let address = default_redis(&sources.load()?);
        sources.overrides.push(Override::new("listen.redis", address.map(String::from)));
    }
    if sources.file.is_none() && founds_with_redis(&sources.load()?) {
        super::redis::found_with_databases(&mut sources);
    }
    let mut start = StartOptions::from(UnderTest { allow_faults, power_cuts, first_start });
    start.at_once |= args.at_once;
    start.new_cluster |= args.new_cluster;
    serve(sources, args.log_json, start)
}

/// Whether this node is about to found a cluster alone, and has a Redis port.
fn founds_with_redis(config: &NodeConfig) -> bool {
    let is_new = !quorate_folder::has_cluster(&config.data);
    let is_alone = config.members.len() == 1 && config.join.is_empty();
    is_new && is_alone && config.cluster_id.is_none() && config.listen.redis.is_some()
}

/// Always on loopback, wherever the other ports are: a firewall may know only those.
fn default_redis(config: &NodeConfig) -> Option<Address> {
    let (grpc, http) = config.listens_at()?;
    let host = grpc.to_string().parse::<SocketAddrV4>().ok().map(|it| *it.ip());
    let host = host.filter(Ipv4Addr::is_loopback).unwrap_or(Ipv4Addr::LOCALHOST);
    let port = super::redis_port::choose(host, grpc.port(), 1)?;
    (port != http.port()).then(|| SocketAddr::from((host, port)).into())
}

fn check(config: &NodeConfig) -> anyhow::Result<ExitCode> {
    log::filter(config.cluster.log.as_deref())?;
    quorate_server::check(config)?;
    for warning in Security::load(config)?.warnings() {
        say(format!("warning: {} {warning}", config.id));
    }
    for it in config.warnings() {
        say(format!("warning: `{}` is {}; recommended: {}", it.field, it.found, it.allowed));
    }
    print(format!("valid: {}\n", summary(config)))?;
    Ok(ExitCode::SUCCESS)
}

fn summary(config: &NodeConfig) -> String {
    let ports = config.listens_at().map(|(grpc, http)| format!("grpc {grpc}, http {http}"));
    let redis = config.listen.redis.as_ref().map(|it| format!(", redis {it}")).unwrap_or_default();
    format!("{}, {}{redis}, data {}", config.id, ports.unwrap_or_default(), config.data.display())
}

pub fn run_node(file: &Path, log_json: bool, start: StartOptions) -> anyhow::Result<ExitCode> {
    serve(Sources::from_file(file), log_json, start)
}

fn serve(
    mut sources: Sources,
    log_json: bool,
    mut start: StartOptions,
) -> anyhow::Result<ExitCode> {
    start.file.clone_from(&sources.file);
    sources.machine_bytes = quorate_platform::memory_bytes();
    let config = sources.load()?;
    let log = log::start(log::filter(config.cluster.log.as_deref())?, log_json);
    if config.cluster.huge_pages
        && let Err(error) = use_huge_pages(&sources)
    {
        tracing::warn!("continuing without huge pages: {error}");
    }
    if let Some((set, bytes)) = config.cluster.limits.memory_mib.zip(sources.machine_bytes)
        && set > bytes >> 20
    {
        tracing::warn!("`limits.memory_mib` is {set}, but this machine has {} MiB", bytes >> 20);
    }
    if let Some(note) = super::redis::note_on_databases(&config) {
        tracing::info!("{note}");
    }
    let security = Security::load(&config)?;
    let (running, credentials) = (config.clone(), security.clone());
    on_hangup(move || {
        let mut current = if can_reread(&sources) { sources.load()? } else { running.clone() };
        let filter = log::filter(current.cluster.log.as_deref())?;
        credentials.reload()?;
        log.reload(filter)?;
        current.cluster.log.clone_from(&running.cluster.log);
        if current != running {
            tracing::warn!("the node file has other changes, which need a restart");
        }
        Ok(())
    })?;
    quorate_server::run(config, start, security, Box::pin(stop_signal()))?;
    Ok(ExitCode::SUCCESS)
}

/// Calls `reload` at each SIGHUP. It has its own thread, because it reads files.
fn on_hangup(reload: impl Fn() -> anyhow::Result<()> + Send + 'static) -> std::io::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build()?;
    let mut hangups = runtime.block_on(async { signal(SignalKind::hangup()) })?;
    let work = move || {
        while runtime.block_on(hangups.recv()).is_some() {
            match reload().map_err(|error| sentence(&error)) {
                Ok(()) => tracing::info!("reloaded certificates, tokens and the log filter"),
                Err(why) => tracing::error!("reload failed; keeping the previous settings: {why}"),
            }
        }
    };
    std::thread::Builder::new().name("reload".into()).spawn(work).map(drop)
}

/// The settings may have come from a pipe.
fn can_reread(sources: &Sources) -> bool {
    sources.file.as_deref().is_none_or(Path::is_file)
}

/// The allocator reads its settings before `main`. So this process starts itself again with them.
fn use_huge_pages(sources: &Sources) -> anyhow::Result<()> {
    const SETTINGS: &str = "_RJEM_MALLOC_CONF";
    anyhow::ensure!(cfg!(feature = "jemalloc"), "this build has no jemalloc");
    anyhow::ensure!(can_reread(sources), "the node file cannot be read twice");
    let settings = match env::var(SETTINGS).unwrap_or_default() {
        given if given.contains("thp:") => return Ok(()),
        given if given.is_empty() => "thp:always".to_string(),
        given => format!("{given},thp:always"),
    };
    let mut again = program::named_command()?;
    Err(again.args(&program::arguments()[1..]).env(SETTINGS, settings).exec().into())
}

/// Asks the kernel to kill this process together with its parent. If the parent has ended already,
/// the process id shows it.
pub fn die_with_parent(expected: Option<i32>) -> Result<(), anyhow::Error> {
    let before = getppid();
    quorate_platform::die_with_parent()?;
    let expected = expected.map_or(before, Pid::from_raw);
    if getppid() != expected {
        anyhow::bail!("the process that started this node has ended");
    }
    Ok(())
}

/// Logs to standard error, as text or JSON.
pub fn start_log(json: bool) -> anyhow::Result<()> {
    log::start(log::filter(None)?, json);
    Ok(())
}

/// Completes at the first SIGTERM or SIGINT.
pub async fn stop_signal() {
    let (Ok(mut terminate), Ok(mut interrupt)) =
        (signal(SignalKind::terminate()), signal(SignalKind::interrupt()))
    else {
        tracing::warn!("signals cannot be received; only SIGKILL will stop this node");
        return std::future::pending().await;
    };
    tokio::select! {
        _ = terminate.recv() => {}
        _ = interrupt.recv() => {}
    }
}
