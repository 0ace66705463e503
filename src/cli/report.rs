//! `quorate report`: shows a finished run again, and redraws its tables and plots.

use super::{print, text};
use quorate_laboratory::report::{self, Summary, listing::Listed};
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
    show(&report::render(&newest(&args.run))?)?;
    Ok(ExitCode::SUCCESS)
}

/// The newest run in the folder of an experiment. Any other folder is itself.
pub(super) fn newest(dir: &Path) -> PathBuf {
    let runs = report::listing::list(&dir.join("..")).unwrap_or_default();
    let is_inside = |run: &&Listed| run.dir.parent().and_then(Path::file_name) == dir.file_name();
    let name = runs.iter().find(is_inside).and_then(|run| run.dir.file_name());
    name.map_or_else(|| dir.to_path_buf(), |name| dir.join(name))
}

/// Prints the evidence as wide as the terminal, where the files are, and last the answer.
pub(super) fn show(summary: &Summary) -> anyhow::Result<()> {
    let width = text::terminal_width().map_or(120, |width| width.clamp(80, 160));
    let (text, answer) = (summary.text(width), summary.answer_text(width));
    let dir = summary.dir.display();
    print(format!("{text}{:<11}{dir}\n{:<11}{dir}/report.html\n\n{answer}", "files", "page"))
}
