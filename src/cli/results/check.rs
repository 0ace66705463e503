//! `quorate check`: judges a history, of an experiment or of somebody else.

use crate::cli::arguments::open;
use crate::cli::output::text::{TextTable, width};
use crate::cli::output::{COULD_NOT_RUN, FAILED, print_result, say};
use anyhow::Context;
use quorate_checks::import::{self, Imported};
use quorate_checks::ledger::{Ledger, ledger};
use quorate_checks::{
    Action, CHECKS, Check, Finding, History, LAST_READER, LOADER, Names, Outcome, Settings,
    Violation,
};
use quorate_schema::text::Text;
use quorate_schema::unknown;
use quorate_workloads::decompressed;
use rayon::iter::ParallelIterator;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::process::ExitCode;

/// Check a history from an experiment, Jepsen or Porcupine for consistency violations
#[derive(Debug, clap::Args)]
#[command(after_help = "Exit codes: 0 no violation; 1 a guarantee was violated; 2 the history is \
                        invalid, tests nothing or exceeds the budget, or a requested guarantee is \
                        undecided.")]
pub struct Args {
    /// The history, such as trials/001/history.csv.gz of a run, or Jepsen's history.edn; `-` is
    /// standard input
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Check only these guarantees, e.g. linearizable,monotonic_reads
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = check)]
    promise: Vec<&'static Check>,
    /// Initial value of every key in a Jepsen history, e.g. 0 [default: empty]
    #[arg(long, value_name = "VALUE", allow_negative_numbers = true)]
    initial: Option<String>,
    /// Read a pair in a Jepsen history as a value, not as a key and a value
    #[arg(long)]
    single_key: bool,
    /// Assume that the store keeps concurrent writes as siblings, even if no read returned any
    #[arg(long)]
    siblings: bool,
    /// Maximum number of states that the linearizability search visits per key
    #[arg(long, value_name = "NUMBER", default_value_t = Settings::default().budget)]
    budget: usize,
    /// Print one JSON document instead of text
    #[arg(long)]
    json: bool,
}

fn check(name: &str) -> Result<&'static Check, String> {
    let names: Vec<&str> = CHECKS.iter().map(|check| check.name).collect();
    CHECKS.iter().find(|check| check.name == name).ok_or_else(|| unknown("promise", name, &names))
}

/// What was found in a history.
struct Judged {
    promises: Vec<(&'static Check, Finding)>,
    /// Empty if only some promises were asked for, or if nobody read every copy at the end.
    ledger: Ledger,
}

impl Judged {
    /// What was assumed, and may be why a promise seems broken.
    fn doubt(&self, starts_empty: bool, history: &History) -> Option<&'static str> {
        let mut examples = self.promises.iter().flat_map(|(_, finding)| &finding.example);
        if starts_empty && examples.any(|it| it.reason.starts_with("nobody had written")) {
            return Some("keys start empty; if yours do not, give --initial VALUE");
        }
        let mut broken = self.promises.iter().filter(|(_, finding)| finding.broken > 0);
        (history.settled_us() == 0 && broken.any(|(check, _)| check.is_of_end)).then_some(
            "the last reads are treated as final; if the store had not converged, they may only \
             be stale",
        )
    }
}

const OWN_START: &str = "in place of --initial, give it writes of the client `before`";

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let shown = args.file.display();
    anyhow::ensure!(
        !args.file.is_dir(),
        "{shown} is a folder; allowed: a history, such as trials/001/history.csv.gz of a run with \
         `measure: [promises]`"
    );
    let refused = || format!("cannot check {shown}");
    let input = decompressed(open(&args.file)?).with_context(refused)?;
    let mut imported = import::read(Text::new(input), args.single_key).with_context(refused)?;
    if let Some(value) = &args.initial {
        anyhow::ensure!(!imported.is_table(), "{shown} is a table: {OWN_START}");
        imported.start_with(value);
    }
    let mut history = History::new(std::mem::take(&mut imported.operations))?;
    history.keeps_siblings |= args.siblings;
    let settings = Settings { budget: args.budget, ..Settings::default() };
    let has_ledger = args.promise.is_empty() && history.settled_us() > 0;
    let checks =
        if args.promise.is_empty() { CHECKS.iter().collect() } else { args.promise.clone() };
    let of_sets = super::check_sets::findings(&imported.sets);
    let judge = |check: &'static Check| {
        let of_sets = of_sets.get(check.name).cloned().unwrap_or_default();
        (check, check.judge(&history, &settings).and(of_sets))
    };
    let judged = Judged {
        promises: checks.into_iter().map(judge).collect(),
        ledger: if has_ledger { ledger(&history) } else { Ledger::default() },
    };
    print_result(args.json, || as_json(&judged), || as_text(&imported, &history, &judged))?;
    if judged.promises.iter().any(|(_, finding)| finding.broken > 0) {
        let starts_empty = args.initial.is_none() && !imported.is_table();
        if let Some(doubt) = judged.doubt(starts_empty, &history) {
            say(format!("quorate: {shown}: {doubt}"));
        }
        return Ok(ExitCode::from(FAILED));
    }
    if let Some(why) = inconclusive(&args, &imported, &history, &judged) {
        say(format!("quorate: {shown}: {why}"));
        return Ok(ExitCode::from(COULD_NOT_RUN));
    }
    Ok(ExitCode::SUCCESS)
}

/// Why a history without violations still does not pass.
fn inconclusive(
    args: &Args,
    imported: &Imported,
    history: &History,
    judged: &Judged,
) -> Option<String> {
    // A key without last reads is no failure of the search.
    let mut promises = judged.promises.iter();
    if let Some((check, it)) =
        promises.find(|(check, it)| check.counts == "keys" && !check.is_of_end && it.undecided > 0)
    {
        return Some(format!(
            "{} keys exceed the search budget for `{}`; try a larger --budget than {}",
            it.undecided, check.name, args.budget
        ));
    }
    let mut of_clients =
        outcomes(imported, history).filter(|it| ![LOADER, LAST_READER].contains(&it.0));
    if !of_clients.any(|it| it.1 == Outcome::Done) {
        return Some("no operation of a client succeeded, so nothing was tested".to_string());
    }
    let mut named = judged.promises.iter().filter(|_| !args.promise.is_empty());
    if let Some((check, _)) = named.clone().find(|(_, it)| it.undecided > 0) {
        let why = if check.is_of_end { "some final states are unknown" } else { "values repeat" };
        return Some(format!("{why}, so `{}` is undecided", check.name));
    }
    if !imported.sets.is_empty() && named.clone().any(|(check, _)| check.name == "linearizable") {
        return Some("`linearizable` cannot be confirmed for sets".to_string());
    }
    if let Some((check, _)) = named.find(|(_, finding)| finding.kept == 0) {
        return Some(format!("no operation tests `{}`", check.name));
    }
    let is_untested = judged.promises.iter().all(|(_, finding)| finding.kept == 0);
    is_untested.then(|| "no operation tests any guarantee".to_string())
}

/// The client and the outcome of every operation.
fn outcomes(imported: &Imported, history: &History) -> impl Iterator<Item = (u32, Outcome)> {
    let of_sets = imported.sets.iter().map(|it| (it.client, it.outcome));
    history.operations().iter().map(|it| (it.client, it.outcome)).chain(of_sets)
}

const SETS: &str = "Sets are checked per element, by `fresh_reads` and `durability`.\n\
                    That can disprove `linearizable`, but not confirm it.\n";
const NO_REGISTERS: &str = "Counters and appends are checked by `linearizable`,\nnot by \
                            `fresh_reads` or the session guarantees.\n";

fn as_text(imported: &Imported, history: &History, judged: &Judged) -> String {
    let operations = history.operations();
    let count = |outcome| outcomes(imported, history).filter(|it| it.1 == outcome).count();
    let mut text = format!(
        "keys        {}\noperations  {} done, {} certainly not done, {} unknown\n\n",
        history.keys().count() + BTreeSet::from_iter(imported.sets.iter().map(|it| it.key)).len(),
        count(Outcome::Done),
        count(Outcome::NotDone),
        count(Outcome::Unknown),
    );
    let mut table =
        TextTable::plain(&["promise", "", "kept", "broken", "undecided", ""], &[2, 3, 4]);
    for (check, finding) in &judged.promises {
        let verdict = match finding {
            Finding { broken: 1.., .. } => "broken",
            Finding { undecided: 1.., .. } => "undecided",
            Finding { kept: 0, .. } => "not seen",
            _ => "kept",
        };
        let number = |count: u64| count.to_string();
        table.row(vec![
            check.name.to_string(),
            verdict.to_string(),
            number(finding.kept),
            number(finding.broken),
            number(finding.undecided),
            check.counts.to_string(),
        ]);
    }
    text.push_str(&table.render(width()));
    if operations.iter().any(|it| matches!(it.action, Action::Increment(_) | Action::Append(_))) {
        text.push_str(NO_REGISTERS);
    }
    if !imported.sets.is_empty() {
        text.push_str(SETS);
    }
    push_ledger(&mut text, &judged.ledger);
    let names =
        Names { value: &|value| imported.value(value), time: &|at_us| imported.time(at_us) };
    let mut show = |what: &str, violation: &Violation| {
        let key = violation.window.first().map(|it| imported.key(it.key));
        let key = key.filter(|key| !key.is_empty()).map(|key| format!(", key {key}"));
        text.push_str(&format!("\n{what}{}: {}\n", key.unwrap_or_default(), violation.reason));
        text.push_str(&violation.timeline(&names));
    };
    for (check, finding) in &judged.promises {
        finding.example.iter().for_each(|violation| show(check.name, violation));
    }
    let examples = judged.ledger.examples.iter();
    examples.for_each(|(fate, violation)| show(&fate.to_string(), violation));
    text
}

/// What became of the writes, if that is known.
fn push_ledger(text: &mut String, ledger: &Ledger) {
    if ledger.writes.is_empty() {
        return;
    }
    let mut table = TextTable::plain(&["acknowledged writes", "", ""], &[1]);
    for (fate, writes) in &ledger.writes {
        table.row(vec![fate.to_string(), writes.to_string(), fate.about().to_string()]);
    }
    text.push('\n');
    text.push_str(&table.render(width()));
}

fn as_json(judged: &Judged) -> serde_json::Value {
    let row = |(check, finding): &(&Check, Finding)| {
        json!({
            "promise": check.name,
            "counts": check.counts,
            "kept": finding.kept,
            "broken": finding.broken,
            "undecided": finding.undecided,
        })
    };
    let promises: serde_json::Value = judged.promises.iter().map(row).collect();
    let writes = judged.ledger.writes.iter().map(|(fate, writes)| (fate.to_string(), *writes));
    json!({"promises": promises, "writes": writes.collect::<BTreeMap<_, _>>()})
}
