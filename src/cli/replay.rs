//! `quorate replay`: runs an experiment again from its results, and compares with them.

use super::experiment::{BUILD, perform};
use super::{print, text};
use anyhow::anyhow;
use quorate_laboratory::matrix::plan;
use quorate_laboratory::parse::Source;
use quorate_laboratory::run::Options;
use quorate_laboratory::run::interrupt::ENDED_BY_SIGINT;
use quorate_report::compare::difference;
use quorate_report::read;
use std::path::PathBuf;
use std::process::ExitCode;

/// Run a finished experiment again, on this machine, and compare with what it found
#[derive(Debug, clap::Args)]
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
    let compared = match is_same {
        true => format!("Reproduced: each of {} trials gave the same figures.\n", new.len()),
        false => found.text(width),
    };
    print(format!("{compared}\n{}", summary.answer_text(width)))?;
    Ok(code)
}
