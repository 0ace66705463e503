//! The list of all commands, and the way from the arguments to the exit code.

use crate::cli::experiments::{agent, experiment, init, replay, tied, ycsb};
use crate::cli::help::{self, completions, man, slips};
use crate::cli::keys::{delete, get, increment, put, set};
use crate::cli::output::{COULD_NOT_RUN, is_closed, say, sentence};
use crate::cli::program::{VERSION, breaches, python};
use crate::cli::results::{self, check, compare, plot, report};
use crate::cli::simulation::{compaction, sim, sweep};
use crate::cli::store::{certs, dev, keyspace, redis, serve, users};
use crate::cli::strategies::{laws, list, new};
use crate::cli::transfer::{backup, export, import, restore, scan};
use crate::cli::{cluster, engine};
use clap::{CommandFactory, Parser, Subcommand};
use quorate_strategies::Registry;
use serde_json::Value;
use std::ffi::OsStr;
use std::process::ExitCode;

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
    pub command: Command,
}

impl CommandFactory for Cli {
    fn command() -> clap::Command {
        help::complete(definition())
    }

    fn command_for_update() -> clap::Command {
        <Self as clap::Args>::augment_args_for_update(clap::Command::new("quorate"))
    }
}

impl Parser for Cli {}

#[derive(Debug, Subcommand)]
pub enum Command {
    Experiment(experiment::Args),
    Ycsb(ycsb::Args),
    Init(init::Args),
    Results(results::list::Args),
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
    Status(cluster::status::Args),
    Slow(cluster::slow::Args),
    Cluster(cluster::Args),
    Certs(certs::Args),
    Users(users::Args),
    Hints(cluster::hints::Args),
    Get(get::Args),
    Put(put::Args),
    Delete(delete::Args),
    Increment(increment::Args),
    Scan(scan::Args),
    Export(export::Args),
    Import(import::Args),
    Backup(backup::Args),
    Restore(restore::Args),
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
    fn dispatch(self) -> anyhow::Result<ExitCode> {
        match self.command {
            Command::Get(args) => get::run(args),
            Command::Put(args) => put::run(args),
            Command::Delete(args) => delete::run(args),
            Command::Increment(args) => increment::run(args),
            Command::Scan(args) => scan::run(args),
            Command::Export(args) => export::run(args),
            Command::Import(args) => import::run(args),
            Command::Backup(args) => backup::run(args),
            Command::Restore(args) => restore::run(args),
            Command::Set(args) => set::run(args),
            Command::Keyspace(args) => keyspace::run(args),
            Command::Redis(args) => redis::run(args),
            Command::Status(args) => cluster::status::run(args),
            Command::Slow(args) => cluster::slow::run(args),
            Command::Cluster(args) => cluster::run(args),
            Command::Certs(args) => certs::run(args),
            Command::Users(args) => users::run(args),
            Command::Hints(args) => cluster::hints::run(args),
            Command::Serve(args) => serve::run(args),
            Command::Dev(args) => dev::run(args),
            Command::List(args) => list::run(args),
            Command::New(args) => new::run(args),
            Command::Laws(args) => laws::run(args),
            Command::Engine(args) => engine::run(args),
            Command::Report(args) => report::run(args),
            Command::Plot(args) => plot::run(args),
            Command::Results(args) => results::list::run(args),
            Command::Compare(args) => compare::run(args),
            Command::Replay(args) => replay::run(args),
            Command::Experiment(args) => experiment::run(args),
            Command::Ycsb(args) => ycsb::run(args),
            Command::Init(args) => init::run(args),
            Command::Sim(args) => sim::run(args),
            Command::Compaction(args) => compaction::run(args),
            Command::Check(args) => check::run(args),
            Command::Completions(args) => completions::run(args, Cli::command()),
            Command::Agent(args) => agent::run(args, job),
            Command::Man(args) => man::run(args, Cli::command()),
            Command::Tied(args) => tied::run(args),
        }
    }
}

/// Runs the command line. Without a registry, the command's Python files decide on the strategies.
pub fn main(registry: Option<Registry>) -> ExitCode {
    quorate_laboratory::allow_own_processes();
    let run = || {
        registry.map_or(Ok(()), Registry::install)?;
        let line = python::load_given(has_python_option)?;
        let advise = |error| slips::advise(error, &line, &definition());
        let cli = Cli::try_parse_from(&line).unwrap_or_else(|error| advise(error).exit());
        breaches::watched(|| cli.dispatch())
    };
    match run() {
        Ok(code) => code,
        // `quorate list | head` ends early and means no harm.
        Err(error) if is_closed(&error) => ExitCode::SUCCESS,
        Err(error) => {
            say(format!("quorate: {}", sentence(&error)));
            ExitCode::from(COULD_NOT_RUN)
        }
    }
}

/// The commands and their options, without groups and examples.
pub fn definition() -> clap::Command {
    <Cli as clap::Args>::augment_args(clap::Command::new("quorate"))
}

/// Whether a subcommand defines `--python` itself.
pub fn has_python_option(subcommand: &OsStr) -> bool {
    let all = Cli::command();
    let own = all.find_subcommand(subcommand);
    own.is_some_and(|it| it.get_arguments().any(|it| it.get_long() == Some(python::OPTION)))
}

/// What an agent does for `quorate sim --hosts`.
fn job(job: Value) -> Result<Value, String> {
    sweep::job(job, |line| match Cli::try_parse_from(line)?.command {
        Command::Sim(args) => Ok(args.explore),
        _ => anyhow::bail!("only `quorate sim` has jobs"),
    })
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
