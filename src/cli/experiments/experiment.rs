//! `quorate experiment`: runs the experiment that a YAML file describes.

use crate::cli::arguments::Machines;
use crate::cli::output::{print, print_json, say};
use crate::cli::program::{BUILD, python};
use crate::cli::results::consent::{Consent, Use, is_saved};
use crate::cli::results::runs::{self, code};
use anyhow::ensure;
use quorate_laboratory::{
    ENDED_BY_SIGINT, Error, Experiment, Interrupt, Options, Plan, plan_experiment, read_experiment,
};
use quorate_report::record::{Run, Trial};
use quorate_report::{Presentation, Selection, Summary, read, render_with};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Start a cluster, load it, measure it and draw the result, as a YAML file says
#[derive(Debug, clap::Args)]
#[command(
    after_help = "Exit codes: 0 it ran; 1 no choice did what was asked, something that the file \
                  expects did not hold, a guarantee was violated, or a read returned a value that \
                  nobody wrote; 2 it could not run; 3 no verdict, though the file has an \
                  `answer:`; 130 it was interrupted. Ctrl-C ends the running trial and reports \
                  what was measured; a second one ends at once."
)]
pub struct Args {
    /// A YAML file, the name of a built-in experiment such as `quorum`, or `-` for standard input
    #[arg(required_unless_present_any = ["schema", "resume"])]
    file: Option<PathBuf>,
    /// Print the JSON schema of experiments, with which an editor completes and checks them
    #[arg(long)]
    schema: bool,
    /// Change a field of the file, such as `phases.measure_s=5` or `matrix.rate=[500]`; repeatable
    #[arg(long = "set", value_name = "PATH=VALUE")]
    settings: Vec<String>,
    /// Run only the trials with this coordinate, such as workload=a or quorum=2,2. Repeat it
    /// for another name, or for another value of the same one
    #[arg(long, value_name = "NAME=VALUE")]
    only: Vec<String>,
    /// Folder of all results
    #[arg(long, value_name = "DIR", default_value = "results")]
    out: PathBuf,
    /// Keep what the nodes stored
    #[arg(long)]
    keep_data: bool,
    /// Check the file, list the trials, and start nothing
    #[arg(long)]
    dry_run: bool,
    /// Go on with an interrupted run: the folder that it left
    #[arg(long, value_name = "DIR", conflicts_with_all = ["file", "settings", "only", "seed"])]
    resume: Option<PathBuf>,
    /// Add so many repeats to the finished run of --resume. Each addition halves the significance
    /// level, because the result has been looked at before
    #[arg(long, value_name = "N", requires = "resume", conflicts_with = "file")]
    #[arg(value_parser = 1..=1_000)]
    add_repeats: Option<i64>,
    /// Print the answer as JSON in the place of the tables
    #[arg(long)]
    json: bool,
    /// Print every table and warning, as in summary.txt
    #[arg(long)]
    verbose: bool,
    /// Count every trial, also those that other programs disturbed
    #[arg(long)]
    all_trials: bool,
    /// Another seed than the file's
    #[arg(long, value_name = "NUMBER")]
    seed: Option<u64>,
    /// Add the strategies in this file to those of `python`; repeatable. Needs the Python package
    #[arg(long, value_name = "FILE")]
    python: Vec<PathBuf>,
    #[command(flatten)]
    consent: Consent,
    #[command(flatten)]
    machines: Machines,
}

pub fn run(mut args: Args) -> anyhow::Result<ExitCode> {
    args.resume = args.resume.as_deref().map(runs::newest);
    // A run's folder holds the experiment with every setting of the command line.
    let of_run = args.resume.as_ref().map(|dir| dir.join("spec.yaml"));
    let Some(file) = of_run.or(args.file).filter(|_| !args.schema) else {
        python::load_paths(&args.python)?;
        print_json(quorate_schema::of::<Experiment>().as_value())?;
        return Ok(ExitCode::SUCCESS);
    };
    let source = super::shipped::source(&file)?;
    let mut settings = args.settings;
    settings.extend(args.seed.map(|seed| format!("seed={seed}")));
    settings.extend(args.machines.settings());
    let (asked, given) = ((&source, &settings[..]), &args.python);
    match args.resume.is_some() || is_saved(&source) {
        true => args.consent.admit(asked, given, Use::Run)?,
        false => python::load_named(&source, &python::named(asked, given), given)?,
    }
    if let Some((dir, count)) = args.resume.as_ref().zip(args.add_repeats) {
        settings.push(with_more_repeats(dir, count as u32)?);
    }
    let experiment = read_experiment(&source, &settings)?;
    let (plan, warnings) = plan_experiment(&source, experiment, &args.only)
        .map_err(|error| error.with_settings(&settings))?;
    for warning in warnings {
        say(format!("quorate: warning: {}", warning.with_settings(&settings)));
    }
    if args.dry_run {
        quorate_laboratory::check_capacity(&plan, args.resume.as_ref().unwrap_or(&args.out))?;
        let there = args.resume.as_deref().map(read).transpose()?;
        list(&plan, &there.map(|run| run.trials).unwrap_or_default())?;
        return Ok(ExitCode::SUCCESS);
    }
    let Args { out, keep_data, resume, .. } = args;
    let options = Options { out, keep_data, resume, build: BUILD };
    let Some((summary, code)) = perform_with(&plan, &options, Selection::of(args.all_trials))?
    else {
        return Ok(ExitCode::from(ENDED_BY_SIGINT));
    };
    match args.json {
        true => print_json(&serde_json::json!({
            "dir": summary.dir,
            "question": plan.spec.question,
            "answer": summary.answer,
        }))?,
        false => runs::show(&summary, args.verbose)?,
    }
    Ok(code)
}

/// The setting that adds repeats to a saved run.
fn with_more_repeats(dir: &Path, count: u32) -> anyhow::Result<String> {
    let Run { info, mut design, .. } = read(dir)?;
    let name = dir.display();
    ensure!(!info.interrupted, "{name} was interrupted; finish it with --resume alone first");
    ensure!(
        !info.searched,
        "{name} searched for its rates, and takes no more repeats; run it anew"
    );
    design.added_repeats.push(count);
    Ok(format!("added_repeats={:?}", design.added_repeats))
}

/// The output of `--dry-run`.
pub fn list(plan: &Plan, there: &[Trial]) -> anyhow::Result<()> {
    let notes: String = plan.notes.iter().map(|it| format!("{it}\n")).collect();
    print(quorate_laboratory::listing(plan, there) + &notes)?;
    Ok(())
}

/// Runs a plan until its end or Ctrl-C, and says with which code to exit. None: it was interrupted
/// before anything was measured.
pub fn perform(plan: &Plan, options: &Options) -> anyhow::Result<Option<(Summary, ExitCode)>> {
    perform_with(plan, options, Selection::default())
}

fn perform_with(
    plan: &Plan,
    options: &Options,
    selection: Selection,
) -> anyhow::Result<Option<(Summary, ExitCode)>> {
    let ending = "interrupted: ending the trial and reporting; once more to end at once";
    let interrupt = Interrupt::install(move || say(ending))?;
    let mut summary = match quorate_laboratory::run(plan, options, &interrupt) {
        Err(error @ Error::Interrupted) => {
            say(format!("quorate: {error}"));
            return Ok(None);
        }
        outcome => outcome?,
    };
    if selection != Selection::default() {
        let shown = Presentation { selection, ..Presentation::default() };
        summary = render_with(&summary.dir, &shown)?;
    }
    let asked = plan.spec.answer.is_some();
    let is_wrong = summary.answer.invalid.is_some() || !summary.answer.unmet.is_empty();
    let code = code(is_wrong, interrupt.is_set(), summary.answer.outcome, asked);
    Ok(Some((summary, ExitCode::from(code))))
}
