//! `quorate report`: shows a finished run again, and redraws its tables and plots.

use super::consent::{Consent, Use};
use super::runs::{code, newest, saved_summary, show, width};
use crate::cli::output::{print, say};
use quorate_laboratory::{Source, SpecError, plan_experiment, read_experiment};
use quorate_report::record::Design;
use quorate_report::{self as report, Presentation, ReportError, Selection, Summary, read};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Print a finished run's report and regenerate its tables and plots
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The run's folder, such as results/quorum/20260301T120000Z-0123456789ab; results/quorum
    /// stands for the newest run in it
    #[arg(value_name = "DIR")]
    run: PathBuf,
    /// Evaluate another objective, e.g. '{lowest: read.p99}', without changing any file. Exit codes
    /// are those of `experiment`. Trying many objectives raises the risk of a false positive
    #[arg(long, value_name = "YAML")]
    answer: Option<String>,
    /// Answer for each value of this axis, without changing any file; repeatable
    #[arg(long, value_name = "AXIS")]
    for_each: Vec<String>,
    /// Accept a tie within this relative difference, such as 0.05, without changing any file
    #[arg(long, value_name = "SHARE")]
    tolerance: Option<f64>,
    /// Print every table and warning, as in summary.txt
    #[arg(long)]
    verbose: bool,
    /// Count every trial, also those that other programs disturbed
    #[arg(long)]
    all_trials: bool,
    /// Show 95 % confidence intervals in the main table and the plots
    #[arg(long)]
    intervals: bool,
    #[command(flatten)]
    consent: Consent,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let dir = newest(&args.run);
    let mut shown = Presentation::default();
    (shown.selection, shown.intervals) = (Selection::of(args.all_trials), args.intervals);
    let mut settings = Vec::from_iter(args.answer.iter().map(|it| format!("answer={it}")));
    if args.answer.is_some() {
        // These belong to the run's own objective.
        settings.extend(["for_each=[]", "tolerance=0"].map(String::from));
    }
    let axes = Some(&args.for_each).filter(|it| !it.is_empty());
    settings.extend(axes.map(|it| format!("for_each={}", serde_json::json!(it))));
    settings.extend(args.tolerance.map(|it| format!("tolerance={it}")));
    let again = || show(&report::render_with(&dir, &shown)?, args.verbose);
    let ended = match settings.is_empty() {
        true => again().map(|()| ExitCode::SUCCESS),
        false => ask(&dir, args.answer, &settings, &shown, &args.consent),
    };
    ended.map_err(|error| match (error.downcast_ref(), saved_summary(&dir)) {
        (Some(ReportError::NoTrials { .. }), Some(file)) => {
            anyhow::anyhow!("{error}\ntip: its result is in {}", file.display())
        }
        _ => error,
    })
}

/// Judges a run with other settings of its question. `answer` is the objective among them.
fn ask(
    dir: &Path,
    answer: Option<String>,
    settings: &[String],
    shown: &Presentation,
    consent: &Consent,
) -> anyhow::Result<ExitCode> {
    let mut run = read(dir)?;
    anyhow::ensure!(
        !run.info.searched || answer.is_none(),
        "this run searched rates for its own `answer`; a different objective needs a new run"
    );
    // What the trials cannot tell is refused as it would have been in the file.
    let source = Source::read(&dir.join("spec.yaml"))?;
    consent.admit((&source, &[]), &[], Use::Plan)?;
    let of_option = |field: &str, error| SpecError {
        file: format!("--{}", field.replace('_', "-")),
        line: None,
        field: String::new(),
        ..error
    };
    let blame = |error: SpecError| {
        // An error in a setting has that in the place of the file.
        let place = error.file.strip_prefix("--set ").unwrap_or(&error.field);
        let field = place.split(['.', '=']).next();
        match ["answer", "for_each", "tolerance"].into_iter().find(|it| Some(*it) == field) {
            Some(field) => of_option(field, error),
            None => error,
        }
    };
    let spec = read_experiment(&source, settings).map_err(blame)?;
    run.design = Design::of(&serde_json::json!(spec));
    let (plan, _) = plan_experiment(&source, spec, &[]).map_err(blame)?;
    if let Some(answer) = answer {
        (run.info.question, run.info.answer, run.info.expect) = (answer, plan.spec.answer, None);
    }
    let summary = Summary::new(dir, run, shown);
    print(format!("{}\n{}", summary.answer_text(width()), summary.main_table(width())))?;
    summary.plot_command().into_iter().for_each(|it| say(format!("To draw it: {it}")));
    let is_wrong = summary.answer.invalid.is_some();
    Ok(code(is_wrong, false, summary.answer.outcome, true).into())
}
