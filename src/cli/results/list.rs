//! `quorate results`: the runs that there are, with what they were asked and what they said.

use super::runs::saved_summary;
use crate::cli::output::{print_result, say, text};
use quorate_report::listing::{Listed, list};
use quorate_report::text::{shell_word, wrap};
use std::path::PathBuf;
use std::process::ExitCode;

/// List the runs, newest first, with question and answer
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Folder of all results, or of one experiment
    #[arg(default_value = "results", value_name = "DIR")]
    results: PathBuf,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let Args { results, .. } = &args;
    if !results.is_dir() {
        anyhow::bail!("no runs yet: there is no folder {}", results.display());
    }
    let runs = list(results)?;
    if runs.is_empty() {
        say(format!("no runs in {}", results.display()));
    }
    let width = text::terminal_width().unwrap_or(120).max(60);
    let document = || serde_json::to_value(&runs).unwrap_or_default();
    let all = || runs.iter().map(|run| entry(run, width)).collect::<Vec<_>>().join("\n");
    print_result(args.json, document, all)?;
    Ok(ExitCode::SUCCESS)
}

fn entry(run: &Listed, width: usize) -> String {
    let answer = match &run.answer {
        Some(answer) => answer.sentence.clone(),
        None if run.dir.join("trials").is_dir() => {
            format!("no answer yet: quorate report {}", shell_word(&run.dir))
        }
        None => match saved_summary(&run.dir) {
            Some(file) => format!("its result is in {}", file.display()),
            None => "neither its answer nor its trials are kept here".into(),
        },
    };
    let place = format!("{}  {}\n", run.info.provenance.started_utc, run.dir.display());
    place + &wrap(&run.info.question, 2, 2, width) + &wrap(&answer, 2, 2, width)
}
