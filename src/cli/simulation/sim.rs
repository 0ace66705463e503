//! `quorate sim`: clusters in virtual time.

use super::explore;
use super::page::{self, Page};
use crate::cli::arguments::read_text;
use crate::cli::output::{FAILED, print, say};
use crate::cli::program::breaches;
use anyhow::Context;
use quorate_simulator::explore::{Checker, excuses_so_far};
use quorate_simulator::scenario::{NoObserver, Observer, Player, ScenarioError, Script};
use quorate_simulator::{Checks, Log, PageError, Story};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Run scripted or random scenarios in the deterministic simulator
#[derive(Debug, clap::Args)]
#[command(group(clap::ArgGroup::new("what").required(true).multiple(true)
                .args(["script", "seed", "seeds", "explore", "fresh"])))]
#[command(after_help = "Exit codes: 0 success; 1 an `expect` or invariant failed, the scenario \
                        did not settle, or its output differs from the recorded output; 2 the \
                        scenario is invalid.")]
pub struct Args {
    /// The scenario, such as tests/scripts/quorum/write_and_read.qs; `-` is standard input
    #[arg(long, value_name = "FILE")]
    script: Option<PathBuf>,
    /// Also check the invariants used for random scenarios. Each write to a key must have a
    /// distinct value
    #[arg(long, requires = "script")]
    check: bool,
    /// Print the trace of all inputs, effects and faults after the output
    #[arg(long, requires = "script")]
    trace: bool,
    /// Override the scenario's seed; without --script, run the random scenario with this seed
    #[arg(long, value_name = "NUMBER", conflicts_with = "seeds")]
    seed: Option<u64>,
    #[command(flatten)]
    page: page::Args,
    #[command(flatten)]
    pub explore: explore::Args,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let code = simulate(&args)?;
    breaches::require_none().map(|()| code)
}

fn simulate(args: &Args) -> anyhow::Result<ExitCode> {
    let is_local = !args.explore.machines.are_given();
    anyhow::ensure!(
        is_local || args.explore.seeds.is_some(),
        "--hosts and --launcher need --seeds"
    );
    let page = args.page.page()?;
    let Some(path) = &args.script else { return explore::run(&args.explore, args.seed, page) };
    let shown = path.display();
    let text = read_text(path)?;
    let mut script = Script::parse(&text).with_context(|| format!("cannot play {shown}"))?;
    args.seed.into_iter().for_each(|seed| script.reseed(seed));
    page.map_or(Ok(()), |page| write_page(args, &page, path, &script))?;
    if !args.check {
        return Ok(play(args, (path, &text), &script, NoObserver)?.0);
    }
    let checker = Checker::new(&script.setup().config()?);
    let (code, checker) = play(args, (path, &text), &script, checker)?;
    if let Some(table) = excuses_so_far(&checker).filter(|_| code == ExitCode::SUCCESS) {
        say(format!("no violation was found, but some checks were excused:\n{}", table.trim_end()));
    }
    Ok(code)
}

/// Before the output, so that a scenario past the limits of a page is refused at once.
fn write_page(args: &Args, page: &Page, path: &Path, script: &Script) -> anyhow::Result<()> {
    let name = path.file_name().filter(|name| *name != "-");
    let story = Story {
        title: name.map_or("Scenario".into(), |name| name.to_string_lossy().into_owned()),
        statements: script.blocks.iter().flat_map(|it| it.statements.clone()).collect(),
        checks: if args.check { Checks::Both } else { Checks::Expectations },
    };
    match page.render(&story) {
        // The play that follows reports it, with its line.
        Err(PageError::Scenario(_)) => {
            page.skip("the scenario is invalid");
            Ok(())
        }
        rendered => page.write(rendered),
    }
}

fn play<O: Observer>(
    args: &Args,
    (path, text): (&Path, &str),
    script: &Script,
    observer: O,
) -> anyhow::Result<(ExitCode, O)> {
    let shown = path.display();
    let log = if args.trace { Log::text() } else { Log::Off };
    let mut player = Player::new(&script.setup(), observer, log)
        .with_context(|| format!("cannot play {shown}"))?;
    let (mut printed, mut output) = (Ok(()), String::new());
    let played = script.play(&mut player, |block| {
        output.push_str(block);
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
        let differs = || other_output(text, &output).filter(|_| args.seed.is_none());
        let error = player.finish().err().map(|it| it.to_string()).or_else(differs);
        let Some(error) = error else { return Ok((ExitCode::SUCCESS, player.observer)) };
        say(format!("quorate: {shown}: {error}"));
        return Ok((ExitCode::from(FAILED), player.observer));
    };
    match error.error {
        ScenarioError::Unsettled { .. }
        | ScenarioError::Unexpected { .. }
        | ScenarioError::Violated(_) => {
            say(format!("quorate: {shown}: {error}"));
            Ok((ExitCode::from(FAILED), player.observer))
        }
        _ => Err(error).with_context(|| format!("cannot play {shown}")),
    }
}

/// Names the first line at which the file has recorded something else than it has shown now.
fn other_output(text: &str, output: &str) -> Option<String> {
    let lines = Vec::from_iter(text.lines().map(str::trim_end).zip(1..));
    let blocks = lines.split(|(line, _)| line.is_empty());
    let shown = Vec::from_iter(output.lines().map(str::trim_end));
    let shown = shown.split(|line| line.is_empty()).filter(|block| block.contains(&"---"));
    // Blocks of comments alone show nothing.
    let is_played = |block: &&[(&str, usize)]| block.iter().any(|it| !it.0.trim().starts_with('#'));
    let is_recorded = |block: &[(&str, usize)]| block.iter().rev().skip(1).any(|it| it.0 == "---");
    blocks.filter(is_played).zip(shown).filter(|it| is_recorded(it.0)).find_map(|(old, new)| {
        let old = &old[old.iter().position(|it| it.0 == "---")?..];
        let new = &new[new.iter().position(|it| *it == "---")?..];
        let lines = |at: usize| (old.get(at).map(|it| it.0), new.get(at).copied());
        let at = (0..old.len().max(new.len())).find(|at| lines(*at).0 != lines(*at).1)?;
        let [was, is] = <[_; 2]>::from(lines(at)).map(|it| it.unwrap_or("nothing more"));
        let line = old[0].1 + at;
        Some(format!(
            "line {line}: output differs from the recording\n  recorded: {was}\n  shown:    {is}"
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recorded_output_must_come_again_and_hides_no_statement() {
        let output = "cluster nodes=3\n---\nok\n\nget n1 a\n---\n  n1 get a: 1\n";
        for same in [output, "cluster nodes=3\r\n---\r\nok\r\n\r\nget n1 a\r\n"] {
            assert_eq!(other_output(same, output), None);
        }
        let other = other_output(&output.replace(": 1", ": 2"), output);
        assert!(other.is_some_and(|it| it.starts_with("line 7:") && it.contains("get a: 2")));
        assert!(Script::parse(output).is_ok());
        assert!(Script::parse(&format!("{output}expect n1 holds a 2\n")).is_err());
    }
}
