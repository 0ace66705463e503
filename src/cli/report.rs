//! `quorate report`: shows a finished run again, and redraws its tables and plots.

use super::{print, text};
use quorate_laboratory::report::{self, Summary};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Show a finished run again, and remake its tables and plots from its files
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The run's folder, such as results/quorum/20260301T120000Z-0123456789ab; results/quorum
    /// stands for the newest run in it
    #[arg(value_name = "DIR")]
    run: PathBuf,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let runs = report::listing::list(&args.run.join("..")).unwrap_or_default();
    let name = args.run.file_name();
    let newest = runs.iter().find(|run| run.dir.parent().and_then(Path::file_name) == name);
    let newest = newest.and_then(|run| run.dir.file_name()).map(|run| args.run.join(run));
    show(&report::render(&newest.unwrap_or(args.run))?)?;
    Ok(ExitCode::SUCCESS)
}

/// Prints the evidence as wide as the terminal, where the files are, and last the answer.
pub(super) fn show(summary: &Summary) -> anyhow::Result<()> {
    let width = text::terminal_width().map_or(120, |width| width.clamp(80, 160));
    let (text, answer) = (summary.text(width), summary.answer_text(width));
    let dir = summary.dir.display();
    print(format!("{text}{:<11}{dir}\n{:<11}{dir}/report.html\n\n{answer}", "files", "page"))
}
