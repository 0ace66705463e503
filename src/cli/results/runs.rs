//! Finds a saved run, shows its result, and says with which code its command exits.

use crate::cli::output::{FAILED, print, text};
use quorate_laboratory::ENDED_BY_SIGINT;
use quorate_report::Summary;
use quorate_report::listing::{self, Listed};
use quorate_report::verdict::Outcome;
use std::path::{Path, PathBuf};

/// The newest run in the folder of an experiment. Any other folder is itself.
pub fn newest(dir: &Path) -> PathBuf {
    let runs = listing::list(&dir.join("..")).unwrap_or_default();
    let is_inside = |run: &&Listed| {
        run.dir.parent().and_then(Path::file_name).is_some_and(|it| Some(it) == dir.file_name())
    };
    let name = runs.iter().find(is_inside).and_then(|run| run.dir.file_name());
    name.map_or_else(|| dir.to_path_buf(), |name| dir.join(name))
}

/// What is left to read of a run whose trials were not kept.
pub fn saved_summary(dir: &Path) -> Option<PathBuf> {
    Some(dir.join("summary.txt")).filter(|it| it.is_file())
}

pub fn width() -> usize {
    text::terminal_width().map_or(120, |width| width.clamp(80, 160))
}

/// Prints the result as wide as the terminal, and where the report is.
pub fn show(summary: &Summary, verbose: bool) -> anyhow::Result<()> {
    let text = if verbose { summary.verbose(width()) } else { summary.brief(width()) };
    print(format!("{text}report: {}/report.html\n", summary.dir.display()))
}

/// The exit code of an experiment that asked for an answer and got none.
pub const NO_VERDICT: u8 = 3;

/// `is_wrong`: the run has invalid data, violates a guarantee, or misses what the file expects.
/// That counts as a failure, even if the run was interrupted.
pub fn code(is_wrong: bool, interrupted: bool, outcome: Outcome, asked: bool) -> u8 {
    match (interrupted, outcome) {
        _ if is_wrong => FAILED,
        (true, _) => ENDED_BY_SIGINT,
        (false, Outcome::NoneMeets) => FAILED,
        (false, Outcome::Undecided | Outcome::NoData) if asked => NO_VERDICT,
        (false, _) => 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_can_tell_how_it_ended() {
        let codes = [(false, false), (false, true), (true, false), (true, true)]
            .map(|(is_wrong, cut)| code(is_wrong, cut, Outcome::Best, true));
        assert_eq!(codes, [0, 130, 1, 1]);
        let answers = [Outcome::NoneMeets, Outcome::Undecided, Outcome::NoData];
        assert_eq!(answers.map(|outcome| code(false, false, outcome, true)), [1, 3, 3]);
        assert_eq!(answers.map(|outcome| code(false, false, outcome, false)), [1, 0, 0]);
    }
}
