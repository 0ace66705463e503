//! `quorate replay`: runs an experiment again from its results, and compares with them.

use super::experiment::{BUILD, perform};
use super::{FAILED, print, text};
use anyhow::anyhow;
use quorate_laboratory::matrix::plan;
use quorate_laboratory::parse::Source;
use quorate_laboratory::run::Options;
use quorate_laboratory::run::interrupt::ENDED_BY_SIGINT;
use quorate_report::answer::{Answer, Outcome, answer};
use quorate_report::compare::{Difference, Line, difference};
use quorate_report::read;
use quorate_report::trial::SIMULATION;
use std::path::PathBuf;
use std::process::ExitCode;

/// Run a finished experiment again, on this machine, and compare with what it found
#[derive(Debug, clap::Args)]
#[command(after_help = "Exit codes: 0 it was reproduced, be it a test that fails; 1 it was not; \
                        2 it could not run. A simulation must repeat every figure. Processes must \
                        give the same answer, and no figure that is surely a quarter apart.")]
pub struct Args {
    /// The run's folder, such as results/quorum/20260301T120000Z-0123456789ab
    #[arg(value_name = "DIR")]
    run: PathBuf,
    /// Folder of all results
    #[arg(long, value_name = "DIR", default_value = "results")]
    out: PathBuf,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let dir = super::report::newest(&args.run);
    let before = read(&dir)?;
    let cut = "this run was interrupted; finish it with `quorate experiment --resume`";
    anyhow::ensure!(!before.info.interrupted, "{}: {cut}", dir.display());
    let source = Source::read(&dir.join("spec.yaml"))?;
    let plan = plan(&source, source.parse(&[])?, &[])?;
    let options = Options { out: args.out, keep_data: false, resume: None, build: BUILD };
    let Some((summary, code)) = perform(&plan, &options)? else {
        return Ok(ExitCode::from(ENDED_BY_SIGINT));
    };
    let found = difference(&before, summary.run(), &[]).map_err(|message| anyhow!(message))?;
    let width = text::terminal_width().unwrap_or(120).max(80);
    // Both from their files, since JSON may change the last digit of a number.
    let (old, new) = (&before.trials, &read(&summary.dir)?.trials);
    let is_same = old.len() == new.len()
        && old.iter().zip(new).all(|(a, b)| {
            (&a.operations, &a.measures, &a.faults) == (&b.operations, &b.measures, &b.faults)
        });
    let earlier = answer(&before.info, &before.trials);
    let verdict = if is_same {
        Ok(format!("each of {} trials gave the same figures", new.len()))
    } else if before.info.backend == SIMULATION {
        Err("a simulation repeats itself exactly, so these builds behave differently".to_string())
    } else {
        on_processes(&found, [&earlier, &summary.answer])
    };
    let (word, why) = match &verdict {
        Ok(why) => ("Reproduced", why),
        Err(why) => ("Not reproduced", why),
    };
    let table = if is_same { String::new() } else { found.text(width) + "\n" };
    let (now, folder) = (summary.answer_text(width), summary.dir.display());
    let earlier = earlier.sentence;
    print(format!("{table}{now}before     {earlier}\nfiles      {folder}\n\n{word}: {why}.\n"))?;
    Ok(match verdict {
        _ if summary.run().info.interrupted => code,
        Ok(_) => ExitCode::SUCCESS,
        Err(_) => ExitCode::from(FAILED),
    })
}

/// No two runs on processes have the same figures.
fn on_processes(found: &Difference, answers: [&Answer; 2]) -> Result<String, String> {
    const APART: f64 = 1.25;
    let [before, after] = answers.map(|it| {
        let best = it.choices.first().filter(|_| it.outcome == Outcome::Best);
        (it.outcome, best.map(|it| &it.name), it.invalid.is_some())
    });
    let is_apart = |it: &&Line| {
        it.is_new || it.low.max(it.by_cell[1]) > APART || it.high.min(it.by_cell[0]) * APART < 1.0
    };
    let apart = Vec::from_iter(found.lines.iter().filter(is_apart).map(|it| it.figure.as_str()));
    match apart[..] {
        _ if before != after => Err("the answer is another one".to_string()),
        [] => Ok("the same answer, and no figure is surely a quarter apart".to_string()),
        _ => Err(format!("the same answer, but other figures: {}", apart.join(", "))),
    }
}
