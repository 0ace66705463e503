//! The command line: one file for each subcommand, with its `Args` and its `run`.
//!
//! ```text
//!   main ─► Cli::run ─► get, put, delete, increment, status ─► client ─► a running cluster
//!                   ├─► cluster ───► client: members that leave, repair, plans of changes
//!                   ├─► data/ ─────► client: scan, export, import, backup, restore
//!                   ├─► hints ─────► client: owners that have missed writes
//!                   ├─► serve ─────► one node, until it is stopped
//!                   ├─► list ──────► the strategies and workloads
//!                   ├─► new, laws ─► a crate or a Python file for a strategy; its property tests
//!                   ├─► engine ────► the folder of an engine that is not open
//!                   ├─► report, plot, results, compare ─► the files of runs
//!                   ├─► sim ───────► a cluster in virtual time
//!                   ├─► compaction ► compaction strategies on the metadata of tables
//!                   ├─► check ─────► the history of an experiment, or of somebody else
//!                   ├─► man, completions ─► help/: the groups of commands, and their examples
//!                   └─► experiment ► a cluster, a load, a report
//! ```
//!
//! # Invariants
//!
//! * Exit codes: 0 success; 1 it ran and failed, or the key was not found; 2 it could not run, or
//!   the arguments are invalid; 3 an experiment brought no verdict; 4 a partial backup or export
//!   has gaps; 130 it was interrupted.
//! * Standard output has only the result. With `--json` that is one JSON document. Everything else
//!   goes to standard error.
//! * An error of a request tells whether a write may have been done.
//! * A closed pipe is not an error. Output goes through [`print()`], because `println!` panics.

mod access;
mod agent;
mod availability;
mod breaches;
mod can_stop;
mod certs;
mod check;
mod check_sets;
mod cluster;
mod compact;
mod compaction;
mod compare;
mod completions;
mod consent;
mod credentials;
mod data;
mod delete;
mod dev;
mod engine;
pub(crate) mod experiment;
mod explore;
mod found;
mod get;
mod guarantees;
pub(crate) mod help;
mod hints;
mod increment;
mod init;
mod join;
mod keyspace;
mod laws;
mod list;
mod man;
mod new;
mod page;
mod plan;
mod plot;
mod put;
pub(crate) mod python;
mod rebalance;
mod recover;
mod redis;
mod redis_port;
mod relocate;
mod replace;
mod replay;
mod report;
mod resize;
mod results;
mod serve;
mod set;
mod settings;
mod shipped;
mod sim;
mod status;
mod sweep;
mod text;
mod tied;
mod traces;
mod users;
mod wait;
mod ycsb;

use anyhow::Context;
use clap::{CommandFactory, Parser, Subcommand};
use quorate_report::text::visible;
use quorate_schema::internal::FILE_BYTES;
use std::io::{ErrorKind, Read, Write};
use std::path::Path;
use std::process::ExitCode;

const VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), " (", env!("QUORATE_COMMIT"), ")");

/// A Dynamo-style key-value store and a testbed for comparing its design choices.
#[derive(Debug, clap::Args)]
#[command(version = VERSION, arg_required_else_help = true)]
#[command(arg = python::option())]
#[command(after_help = "To start: `quorate experiment smoke` measures a small cluster in half a \
                  minute, and `quorate dev` runs one to try the store.\n\nExit codes: 0 success; \
                  1 the command failed or found nothing; 2 it could not run, \
                  or its arguments are invalid.")]
pub struct Cli {
    #[command(subcommand)]
    command: Command,
}

impl CommandFactory for Cli {
    fn command() -> clap::Command {
        help::command()
    }

    fn command_for_update() -> clap::Command {
        <Self as clap::Args>::augment_args_for_update(clap::Command::new("quorate"))
    }
}

impl Parser for Cli {}

#[derive(Debug, Subcommand)]
enum Command {
    Experiment(experiment::Args),
    Ycsb(ycsb::Args),
    Init(init::Args),
    Results(results::Args),
    Report(report::Args),
    Plot(plot::Args),
    Compare(compare::Args),
    Replay(replay::Args),
    List(list::Args),
    New(new::Args),
    Laws(laws::Args),
    Sim(sim::Args),
    Compaction(compaction::Args),
    Check(check::Args),
    Serve(serve::Args),
    Dev(dev::Args),
    Status(status::Args),
    Slow(traces::Args),
    Cluster(cluster::Args),
    Certs(certs::Args),
    Users(users::Args),
    Hints(hints::Args),
    Get(get::Args),
    Put(put::Args),
    Delete(delete::Args),
    Increment(increment::Args),
    Scan(data::scan::Args),
    Export(data::export::Args),
    Import(data::import::Args),
    Backup(data::backup::Args),
    Restore(data::restore::Args),
    Set(set::Args),
    Keyspace(keyspace::Args),
    Redis(redis::Args),
    Engine(engine::Args),
    Agent(agent::Args),
    Completions(completions::Args),
    Man(man::Args),
    Tied(tied::Args),
}

impl Cli {
    /// # Errors
    /// If the subcommand could not run: the caller prints the chain of causes and exits with 2.
    pub fn run(self) -> anyhow::Result<ExitCode> {
        breaches::watched(|| self.dispatch())
    }

    fn dispatch(self) -> anyhow::Result<ExitCode> {
        match self.command {
            Command::Get(args) => get::run(args),
            Command::Put(args) => put::run(args),
            Command::Delete(args) => delete::run(args),
            Command::Increment(args) => increment::run(args),
            Command::Scan(args) => data::scan::run(args),
            Command::Export(args) => data::export::run(args),
            Command::Import(args) => data::import::run(args),
            Command::Backup(args) => data::backup::run(args),
            Command::Restore(args) => data::restore::run(args),
            Command::Set(args) => set::run(args),
            Command::Keyspace(args) => keyspace::run(args),
            Command::Redis(args) => redis::run(args),
            Command::Status(args) => status::run(args),
            Command::Slow(args) => traces::run(args),
            Command::Cluster(args) => cluster::run(args),
            Command::Certs(args) => certs::run(args),
            Command::Users(args) => users::run(args),
            Command::Hints(args) => hints::run(args),
            Command::Serve(args) => serve::run(args),
            Command::Dev(args) => dev::run(args),
            Command::List(args) => list::run(args),
            Command::New(args) => new::run(args),
            Command::Laws(args) => laws::run(args),
            Command::Engine(args) => engine::run(args),
            Command::Report(args) => report::run(args),
            Command::Plot(args) => plot::run(args),
            Command::Results(args) => results::run(args),
            Command::Compare(args) => compare::run(args),
            Command::Replay(args) => replay::run(args),
            Command::Experiment(args) => experiment::run(args),
            Command::Ycsb(args) => ycsb::run(args),
            Command::Init(args) => init::run(args),
            Command::Sim(args) => sim::run(args),
            Command::Compaction(args) => compaction::run(args),
            Command::Check(args) => check::run(args),
            Command::Completions(args) => completions::run(args),
            Command::Agent(args) => agent::run(args),
            Command::Man(args) => man::run(args),
            Command::Tied(args) => tied::run(args),
        }
    }
}

/// The exit code if a command ran and failed, or found nothing.
const FAILED: u8 = 1;
/// The exit code if a command could not run.
pub const COULD_NOT_RUN: u8 = 2;

/// What to call this program in a command: the standard binary lacks the strategies of another
/// crate.
fn program() -> String {
    let own = quorate_laboratory::internal::program::arguments().into_iter().next();
    let own = own.filter(|_| quorate_strategies::internal::has_outside());
    own.map_or("quorate".into(), |it| it.to_string_lossy().into_owned()) + &python::options()
}

/// An error and its causes in one line. Leaves out causes that the text contains already.
pub fn sentence(error: &anyhow::Error) -> String {
    let mut sentence = String::new();
    for cause in error.chain().map(ToString::to_string) {
        match () {
            () if sentence.is_empty() => sentence = cause,
            () if sentence.contains(&cause) => {}
            () => sentence = format!("{sentence}: {cause}"),
        }
    }
    sentence.split_inclusive('\n').map(abridged).collect()
}

/// A very long line repeats its input. Its start has the place, and its end what is allowed.
fn abridged(line: &str) -> String {
    if line.len() <= 4_000 {
        return line.to_string();
    }
    let [start, end] = [300, line.len() - 500].map(|at| line.floor_char_boundary(at));
    format!("{}…{}", &line[..start], &line[end..])
}

/// A file, or standard input if it is `-`.
fn open(path: &Path) -> anyhow::Result<Box<dyn Read + Send>> {
    if path == Path::new("-") {
        return Ok(Box::new(std::io::stdin()));
    }
    Ok(Box::new(std::fs::File::open(path).with_context(|| cannot_read(path))?))
}

/// Its text, up to the limit of a file with settings.
fn read_text(path: &Path) -> anyhow::Result<String> {
    quorate_schema::text::read(open(path)?, FILE_BYTES).with_context(|| cannot_read(path))
}

fn cannot_read(path: &Path) -> String {
    format!("cannot read {}", path.display())
}

/// The reader of standard output has closed it.
#[derive(Debug, thiserror::Error)]
#[error("standard output was closed")]
pub struct OutputClosed;

/// Writes text to standard output, with control characters escaped.
///
/// # Errors
/// [`OutputClosed`] if the reader has gone. `main` treats that as success.
pub fn print(text: impl AsRef<str>) -> anyhow::Result<()> {
    print_bytes(visible(text.as_ref()))
}

/// Writes data to standard output, as it is.
fn print_bytes(bytes: impl AsRef<[u8]>) -> anyhow::Result<()> {
    let mut out = std::io::stdout().lock();
    match out.write_all(bytes.as_ref()).and_then(|()| out.flush()) {
        Ok(()) => Ok(()),
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Err(OutputClosed.into()),
        Err(error) => Err(error).context("cannot write to standard output"),
    }
}

/// For a command that prints stored data or a token: if a shell has redirected standard output to
/// a file, no other account may read that.
fn restrict_output() {
    let out = std::io::stdout();
    let is_file = |it: rustix::fs::Stat| rustix::fs::FileType::from_raw_mode(it.st_mode).is_file();
    if rustix::fs::fstat(&out).is_ok_and(is_file)
        && let Err(error) = quorate_platform::private::restrict(&out)
    {
        say(format!("warning: other accounts may read the output file: {error}"));
    }
}

/// Writes a result to standard output, as one JSON document or as text.
fn print_result(
    json: bool,
    document: impl FnOnce() -> serde_json::Value,
    text: impl FnOnce() -> String,
) -> anyhow::Result<()> {
    if json { print_json(&document()) } else { print(text()) }
}

/// Writes one JSON document to standard output.
fn print_json(document: &serde_json::Value) -> anyhow::Result<()> {
    print(format!("{document:#}\n"))
}

/// Writes a message to standard error, with control characters escaped.
pub(crate) fn say(line: impl std::fmt::Display) {
    // If standard error is closed, there is nobody to tell.
    let _ = writeln!(std::io::stderr(), "{}", visible(&line.to_string()));
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn refusal(arguments: &[&str]) -> (i32, String) {
        let error = Cli::try_parse_from([&["quorate"], arguments].concat()).unwrap_err();
        (error.exit_code(), error.to_string())
    }

    #[test]
    fn the_definition_is_sound() {
        Cli::command().debug_assert();
    }

    #[test]
    fn a_value_may_be_a_negative_number_and_a_time_to_live_a_fraction() {
        for arguments in [&["put", "k", "-5"][..], &["put", "k", "v", "--ttl", "0.5"]] {
            Cli::try_parse_from([&["quorate"], arguments].concat()).unwrap();
        }
    }

    #[test]
    fn every_subcommand_says_what_it_is_for() {
        for command in Cli::command().get_subcommands() {
            assert!(command.get_about().is_some(), "{}", command.get_name());
        }
    }

    #[test]
    fn a_cause_that_is_said_already_is_not_said_again() {
        let gone = || std::io::Error::from(ErrorKind::NotFound);
        let error = quorate_config::ConfigError::Read { path: "x".to_string(), source: gone() };
        assert_eq!(sentence(&error.into()), "x: entity not found");
        let error = anyhow::Error::from(gone()).context("cannot read x");
        assert_eq!(sentence(&error), "cannot read x: entity not found");
    }

    #[test]
    fn bad_arguments_exit_with_2_and_say_what_is_allowed() {
        for (arguments, said) in [
            (&["get", "k", "--level", "most"][..], "allowed: strong, eventual, one, two"),
            (&["get", "k", "--cluster", "nowhere"], "HOST:PORT"),
            (&["get", ""], "must not be empty"),
            (&["put", "k", "v", "--ttl", "0"], "is `0`; allowed: seconds above 0 and up to"),
            (&["put", "k", "v", "--ttl", "-1"], "is `-1`; allowed: seconds above 0 and up to"),
            (&["put", "k"], "--file"),
            (&["put", "k", "v", "--context", "?"], "invalid version token"),
            (&["increment", "k", "many"], "many"),
            (&["report"], "<DIR>"),
            (&["sim"], "--script"),
            (&["sim", "--seeds", "many"], "many"),
            (&["sim", "--seeds", "0"], "0 is not in"),
            (&["sim", "--seed", "-1"], "-1"),
            (&["sim", "--seeds", "5", "--faults", "crush"], "did you mean `crash`?"),
            (&["sim", "--seeds", "5", "--script", "a.qs"], "--script"),
            (&["frobnicate"], "unrecognized subcommand"),
        ] {
            let (code, text) = refusal(arguments);
            assert_eq!(code, 2, "{arguments:?}");
            assert!(text.contains(said), "{arguments:?}: {text}");
        }
    }
}
