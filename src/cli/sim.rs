//! `quorate sim`: clusters in virtual time.

use super::{FAILED, explore, print, read_text, say};
use anyhow::Context;
use quorate_simulator::Log;
use quorate_simulator::explore::Checker;
use quorate_simulator::scenario::{NoObserver, Observer, Player, ScenarioError, Script};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Play scenarios in virtual time: the same nodes, without processes, sockets or waiting
#[derive(Debug, clap::Args)]
#[command(group(clap::ArgGroup::new("what").required(true).multiple(true)
                .args(["script", "seed", "seeds", "explore", "fresh"])))]
#[command(after_help = "Exit codes: 0 it ran; 1 an `expect` or an invariant did not hold, or it \
                        did not settle; 2 the scenario does not parse or asks the impossible.")]
pub struct Args {
    /// The scenario, such as tests/scripts/quorum/write_and_read.qs; `-` is standard input
    #[arg(long, value_name = "FILE")]
    script: Option<PathBuf>,
    /// Play it under the invariants of random exploration. They tell writes apart by their values,
    /// so no two writes of a key may have the same
    #[arg(long, requires = "script")]
    check: bool,
    /// Print the trace of all inputs, effects and faults after the output
    #[arg(long, requires = "script")]
    trace: bool,
    /// Another seed than the scenario's; without --script the one seed to explore
    #[arg(long, value_name = "NUMBER", conflicts_with = "seeds")]
    seed: Option<u64>,
    #[command(flatten)]
    explore: explore::Args,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let Some(path) = &args.script else { return explore::run(&args.explore, args.seed) };
    let shown = path.display();
    let mut script =
        Script::parse(&read_text(path)?).with_context(|| format!("cannot play {shown}"))?;
    args.seed.into_iter().for_each(|seed| script.reseed(seed));
    match args.check {
        true => play(&args, path, &script, Checker::new(&script.setup().config()?)),
        false => play(&args, path, &script, NoObserver),
    }
}

fn play(
    args: &Args,
    path: &Path,
    script: &Script,
    observer: impl Observer,
) -> anyhow::Result<ExitCode> {
    let shown = path.display();
    let log = if args.trace { Log::text() } else { Log::Off };
    let mut player = Player::new(&script.setup(), observer, log)
        .with_context(|| format!("cannot play {shown}"))?;
    let mut printed = Ok(());
    let played = script.play(&mut player, |block| {
        if printed.is_ok() {
            printed = print(block);
        }
    });
    printed?;
    if args.trace {
        print("\n# All that happened, in microseconds.\n")?;
        print(player.world().log().lines())?;
    }
    let Err(error) = played else {
        let Err(error) = player.finish() else { return Ok(ExitCode::SUCCESS) };
        say(format!("quorate: {shown}: {error}"));
        return Ok(ExitCode::from(FAILED));
    };
    match error.error {
        ScenarioError::Unsettled { .. }
        | ScenarioError::Unexpected { .. }
        | ScenarioError::Violated(_) => {
            say(format!("quorate: {shown}: {error}"));
            Ok(ExitCode::from(FAILED))
        }
        _ => Err(error).with_context(|| format!("cannot play {shown}")),
    }
}
