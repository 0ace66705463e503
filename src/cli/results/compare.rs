//! `quorate compare`: two runs side by side, or two values of an axis in one, and a guard for a
//! build.

use super::runs::NO_VERDICT;
use crate::cli::output::{COULD_NOT_RUN, FAILED, print_result, say, text};
use anyhow::anyhow;
use quorate_report::compare::{
    Difference, Guard, Split, difference, difference_within, note_settings,
};
use quorate_report::store::read_spec;
use quorate_report::{Selection, read};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Compare two builds or settings in one run, or two runs, and report significant differences
#[derive(Debug, clap::Args)]
#[command(after_help = "Exit codes: 0 compared, and not worse; 1 a significant regression beyond \
                  --fail-if; 2 nothing to compare; 3 one run cannot tell. If two runs cannot \
                  tell, it is 2.")]
pub struct Args {
    /// The folder of a run, such as results/quorum/20260301T120000Z-0123456789ab
    run: PathBuf,
    /// The folder of a later run. Without it, two values of an axis of the first are compared
    later: Option<PathBuf>,
    /// That axis. Default: `binary`, `cluster`, or the only one
    #[arg(long, value_name = "NAME", conflicts_with = "later")]
    axis: Option<String>,
    /// Its value before the change. Default: the first
    #[arg(long, value_name = "VALUE", conflicts_with = "later")]
    before: Option<String>,
    /// Its value after the change. Default: the other one
    #[arg(long, value_name = "VALUE", conflicts_with = "later")]
    after: Option<String>,
    /// Regression check, e.g. `read.p99 > 1.1x` or `rate < 0.9x`; repeatable. It passes only if the
    /// trials rule such a regression out
    #[arg(long, value_name = "FIGURE > RATIOx")]
    fail_if: Vec<String>,
    /// Count every trial, also those that other programs disturbed
    #[arg(long)]
    all_trials: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Args {
    /// Only after a run has been read are the metrics known that it has brought.
    fn guards(&self) -> anyhow::Result<Vec<Guard>> {
        let guard = |text: &String| {
            Guard::parse(text).map_err(|why| anyhow!("invalid value '{text}' for --fail-if: {why}"))
        };
        self.fail_if.iter().map(guard).collect()
    }

    fn within_run(&self) -> anyhow::Result<Difference> {
        let dir = super::runs::newest(&self.run);
        let mut run = read(&dir)?;
        let admitted = Selection::of(self.all_trials).apply(&mut run);
        let [axis, before, after] = [&self.axis, &self.before, &self.after].map(Clone::clone);
        let split = Split { axis, before, after };
        let mut found = difference_within(&run, &read_spec(&dir)?, &split, &self.guards()?)
            .map_err(|message| anyhow!(message))?;
        found.notes.splice(0..0, admitted);
        Ok(found)
    }

    fn between_runs(&self, second: &Path) -> anyhow::Result<Difference> {
        let [earlier, later] = [&self.run, second].map(super::runs::newest);
        let is_same = earlier.canonicalize().is_ok_and(|it| later.canonicalize().ok() == Some(it));
        if is_same && (earlier != self.run || later != second) {
            let both = later.display();
            return Err(anyhow!("both are the run {both}; allowed: the folders of two runs"));
        }
        let (mut before, mut after) = (read(&earlier)?, read(&later)?);
        let admitted = [("earlier", &mut before), ("later", &mut after)].map(|(name, run)| {
            Some(format!("the {name} run: {}", Selection::of(self.all_trials).apply(run)?))
        });
        let mut found =
            difference(&before, &after, &self.guards()?).map_err(|message| anyhow!(message))?;
        note_settings(&mut found, [&earlier, &later])?;
        found.notes.splice(0..0, admitted.into_iter().flatten());
        Ok(found)
    }
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let found =
        args.later.as_ref().map_or_else(|| args.within_run(), |it| args.between_runs(it))?;
    let guards = args.guards()?;
    let width = text::terminal_width().unwrap_or(120).max(80);
    let document = || serde_json::to_value(&found).unwrap_or_default();
    print_result(args.json, document, || found.text(width))?;
    let verdicts: Vec<_> = guards.iter().map(|guard| guard.fails(&found)).collect();
    for (guard, verdict) in guards.iter().zip(&verdicts) {
        match verdict {
            Ok(false) => say(format!("quorate: {}", guard.passed(&found))),
            Ok(true) => say(format!("quorate: {}", guard.failed(&found))),
            Err(why) => say(format!("quorate: {why}")),
        }
    }
    Ok(ExitCode::from(match verdicts.iter().any(Result::is_err) {
        _ if verdicts.contains(&Ok(true)) => FAILED,
        true if args.later.is_none() && guards.iter().all(|it| it.is_compared(&found)) => {
            NO_VERDICT
        }
        true => COULD_NOT_RUN,
        false => 0,
    }))
}
