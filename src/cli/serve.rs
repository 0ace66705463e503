//! `quorate serve`: run one node of a cluster until SIGTERM or SIGINT.

use anyhow::Context;
use quorate_config::NodeConfig;
use quorate_server::UnderTest;
use rustix::process::{Pid, getppid};
use std::collections::BTreeMap;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::sync::{Mutex, PoisonError};
use std::{env, panic};
use tokio::signal::unix::{SignalKind, signal};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::prelude::*;

/// Run one node of a cluster until SIGTERM or SIGINT
#[derive(clap::Args, Debug)]
pub struct Args {
    /// The node's YAML configuration file
    #[arg(long, value_name = "FILE", required_unless_present = "schema")]
    config: Option<PathBuf>,
    /// Print the JSON Schema of the configuration file, for editor completion and validation
    #[arg(long)]
    schema: bool,
    /// Log one JSON object per line. QUORATE_LOG sets the filter, e.g. `info` or
    /// `quorate_server=debug`.
    #[arg(long)]
    log_json: bool,
    /// Enable unauthenticated network, disk and clock fault injection through `PUT /v1/faults`. For
    /// tests only.
    #[arg(long)]
    allow_faults: bool,
    /// For experiments: enable fault injection, and lose all unsynced writes when killed.
    #[arg(long = "allow-faults-and-power-cuts", hide = true)]
    power_cuts: bool,
    /// For experiments and tests: this node has never run, so it need not wait for open writes.
    #[arg(long, hide = true)]
    first_start: bool,
    /// Exit when the parent process exits. Given a process id, refuse to start unless it is still
    /// the parent.
    #[arg(long, value_name = "PID", num_args = 0..=1, require_equals = true)]
    die_with_parent: Option<Option<i32>>,
}

/// Runs the node until it is asked to stop.
pub fn run(args: Args) -> Result<ExitCode, anyhow::Error> {
    let Some(file) = args.config.filter(|_| !args.schema) else {
        super::print_json(quorate_schema::of::<NodeConfig>().as_value())?;
        return Ok(ExitCode::SUCCESS);
    };
    if let Some(parent) = args.die_with_parent {
        die_with_parent(parent)?;
    }
    let Args { allow_faults, power_cuts, first_start, .. } = args;
    run_node(&file, args.log_json, UnderTest { allow_faults, power_cuts, first_start })
}

pub(super) fn run_node(file: &Path, log_json: bool, test: UnderTest) -> anyhow::Result<ExitCode> {
    start_log(log_json)?;
    let config = NodeConfig::load(file)?;
    if config.cluster.huge_pages
        && let Err(error) = use_huge_pages(file)
    {
        tracing::warn!("continuing without huge pages: {error}");
    }
    quorate_server::run(config, test, Box::pin(stop_signal()))?;
    Ok(ExitCode::SUCCESS)
}

/// The allocator reads its settings before `main`. So this process starts itself again with them.
fn use_huge_pages(config: &Path) -> anyhow::Result<()> {
    const SETTINGS: &str = "_RJEM_MALLOC_CONF";
    anyhow::ensure!(cfg!(feature = "jemalloc"), "this build has no jemalloc");
    anyhow::ensure!(config.is_file(), "{} cannot be read twice", config.display());
    let settings = match env::var(SETTINGS).unwrap_or_default() {
        given if given.contains("thp:") => return Ok(()),
        given if given.is_empty() => "thp:always".to_string(),
        given => format!("{given},thp:always"),
    };
    let mut again = Command::new(env::current_exe()?);
    Err(again.args(env::args_os().skip(1)).env(SETTINGS, settings).exec().into())
}

/// Asks the kernel to kill this process together with its parent. If the parent has ended already,
/// the process id shows it.
pub(super) fn die_with_parent(expected: Option<i32>) -> Result<(), anyhow::Error> {
    let before = getppid();
    quorate_platform::die_with_parent()?;
    let expected = expected.map_or(before, Pid::from_raw);
    if getppid() != expected {
        anyhow::bail!("the process that started this node has ended");
    }
    Ok(())
}

/// Logs to standard error, as text or JSON.
pub(super) fn start_log(json: bool) -> anyhow::Result<()> {
    let wanted = env::var("QUORATE_LOG").unwrap_or_else(|_| "info".to_string());
    let filter: Targets = wanted.parse().with_context(|| {
        format!(
            "QUORATE_LOG: found `{wanted}`; expected a filter, e.g. `warn` or \
             `quorate_server=debug`"
        )
    })?;
    let log = tracing_subscriber::registry().with(filter);
    let lines = tracing_subscriber::fmt::layer().with_writer(std::io::stderr);
    match json {
        true => log.with(lines.json()).init(),
        false => log.with(lines.with_ansi(false).with_target(false)).init(),
    }
    thin_out_panics();
    Ok(())
}

/// Prints ever fewer of the panics of one place. The engine `btree` catches one at each read of a
/// damaged page.
fn thin_out_panics() {
    let (print, counts) = (panic::take_hook(), Mutex::new(BTreeMap::<_, u64>::new()));
    panic::set_hook(Box::new(move |info| {
        let mut counts = counts.lock().unwrap_or_else(PoisonError::into_inner);
        let count = counts.entry(info.location().map(ToString::to_string)).or_default();
        *count += 1;
        if count.is_power_of_two() {
            print(info);
        }
    }));
}

/// Completes at the first SIGTERM or SIGINT.
async fn stop_signal() {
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
