//! `quorate replay`: runs an experiment again from its results, and compares with them.

use super::experiment::perform;
use crate::cli::output::{FAILED, print, say, text};
use crate::cli::program::BUILD;
use crate::cli::results::consent::{Consent, Use};
use crate::cli::results::runs::{self, NO_VERDICT};
use anyhow::anyhow;
use quorate_laboratory::{ENDED_BY_SIGINT, Options, Source, plan_experiment, read_experiment};
use quorate_report::compare::{Difference, difference, other_code};
use quorate_report::record::{PROGRAM_HASH, Run, SIMULATION, Trial};
use quorate_report::verdict::{Answer, Outcome, failed_conditions};
use quorate_report::{Presentation, Summary, read};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::ExitCode;

/// Rerun a finished experiment on this machine and compare the results
#[derive(Debug, clap::Args)]
#[command(after_help = "Exit codes: 0 reproduced (including a test that fails again); 1 not \
                        reproduced; 2 could not run; 3 inconclusive. A simulation must repeat \
                        every metric exactly. Real processes must give the same answer, with no \
                        significant difference of 25 % or more. An apparent factor of two is \
                        inconclusive, as is any difference if a cell has only disturbed trials.")]
pub struct Args {
    /// The run's folder, such as results/quorum/20260301T120000Z-0123456789ab
    #[arg(value_name = "DIR")]
    run: PathBuf,
    /// Root folder for results
    #[arg(long, value_name = "DIR", default_value = "results")]
    out: PathBuf,
    #[command(flatten)]
    consent: Consent,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let dir = runs::newest(&args.run);
    // The newest of several may be an earlier replay, which would then vouch for itself.
    let folders = args.run.read_dir().into_iter().flatten().flatten();
    let has_others = dir != args.run && folders.filter(|it| it.path().is_dir()).count() > 1;
    let (all, newest) = (args.run.display(), dir.display());
    anyhow::ensure!(!has_others, "{all} has several runs; allowed: one of them, such as {newest}");
    let before = read(&dir)?;
    let cut = "this run was interrupted; finish it with `quorate experiment --resume`";
    anyhow::ensure!(!before.info.interrupted, "{}: {cut}", dir.display());
    let source = Source::read(&dir.join("spec.yaml"))?;
    args.consent.admit((&source, &[]), &[], Use::Run)?;
    let (plan, _) = plan_experiment(&source, read_experiment(&source, &[])?, &[])?;
    let options = Options { out: args.out, keep_data: false, resume: None, build: BUILD };
    let Some((summary, code)) = perform(&plan.with_seeds_of(&before), &options)? else {
        return Ok(ExitCode::from(ENDED_BY_SIGINT));
    };
    if summary.run().info.interrupted {
        say(format!("quorate: nothing was compared; the new run is {}", summary.dir.display()));
        return Ok(code);
    }
    // Both from their files, since JSON may change the last digit of a number.
    let after = read(&summary.dir)?;
    let found = difference(&before, &after, &[]).map_err(|message| anyhow!(message))?;
    let width = text::terminal_width().unwrap_or(120).max(80);
    let earlier = Summary::new(&dir, before.clone(), &Presentation::default()).answer;
    let is_simulated = before.info.backend == SIMULATION;
    let (code, verdict) = match is_simulated {
        true => in_simulation(&before, &after),
        false if !before.info.skipped.keys().eq(after.info.skipped.keys()) => {
            (NO_VERDICT, "Cannot tell: one of the runs has skipped a store".to_string())
        }
        false => on_processes(&found, [(&earlier, &before), (&summary.answer, &after)]),
    };
    let table = if is_simulated && code == 0 { String::new() } else { found.text(width) + "\n" };
    let (now, folder) = (summary.answer_text(width), summary.dir.display());
    let earlier = earlier.sentence;
    let code_notes = other_code(&before.info, &after.info).into_iter();
    let other = String::from_iter(code_notes.map(|it| format!("other code {it}\n")));
    print(format!("{table}{now}before     {earlier}\n{other}files      {folder}\n\n{verdict}.\n"))?;
    Ok(ExitCode::from(code))
}

fn in_simulation(before: &Run, after: &Run) -> (u8, String) {
    let (old, new) = (&before.trials, &after.trials);
    let [was, is] = [before, after].map(|it| it.info.made_with.get(PROGRAM_HASH));
    let is_same = |(a, b): (&Trial, &Trial)| {
        // A later build may record more.
        (&a.operations, &a.measures, &a.faults) == (&b.operations, &b.measures, &b.faults)
            && a.values.iter().all(|(name, value)| b.values.get(name) == Some(value))
    };
    match old.len() == new.len() && old.iter().zip(new).all(is_same) {
        true => (0, format!("Reproduced: each of {} trials gave the same metrics", new.len())),
        false if was == is => {
            let why = "a strategy may use a clock, unseeded randomness or a static variable";
            (FAILED, format!("Not reproduced, though the binary is the same: {why}"))
        }
        false => (FAILED, "Not reproduced: repeating a simulation requires the same build".into()),
    }
}

/// No two runs on processes have the same figures.
fn on_processes(found: &Difference, runs: [(&Answer, &Run); 2]) -> (u8, String) {
    let [before, after] = runs.map(|(it, run)| {
        let best = it.choices.first().filter(|_| it.outcome == Outcome::Best);
        let has_failed = matches!(it.outcome, Outcome::NotAsExpected | Outcome::NoneMeets);
        let failed = has_failed.then(|| failed_conditions(run));
        (it.outcome, best.map(|it| &it.name), it.invalid.is_some(), failed)
    });
    let is_open = [before.0, after.0].contains(&Outcome::Undecided);
    let [out_before, out_after] = runs.map(|(it, _)| {
        BTreeSet::from_iter(
            it.choices.iter().filter(|it| !it.failures.is_empty()).map(|it| &it.name),
        )
    });
    let [apart, seemingly] = [found.apart(), found.seemingly_apart()].map(|it| it.join(", "));
    let (is_sure, what) = if !apart.is_empty() {
        (true, format!("a quarter apart or more: {apart}"))
    } else if before != after && !is_open {
        (true, "the answers differ".to_string())
    } else if before != after {
        (false, "one of the runs has no verdict".to_string())
    } else if out_before != out_after {
        (false, "the runs have ruled out different choices".to_string())
    } else if !seemingly.is_empty() {
        (false, format!("twice as large in some cell, perhaps by chance: {seemingly}"))
    } else {
        return (
            0,
            "Reproduced: the same answer, and all metrics within a factor of 2".to_string(),
        );
    };
    match found.unfair() {
        Some(why) => (NO_VERDICT, format!("Cannot tell, since {why}: {what}")),
        None if is_sure => (FAILED, format!("Not reproduced: {what}")),
        None => (NO_VERDICT, format!("Cannot tell: {what}")),
    }
}
