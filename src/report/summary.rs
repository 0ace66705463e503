//! The summary that a run ends with, in tables of text.

use crate::metric::Metric;
use crate::number;
use crate::record::{
    Admitted, Aliases, BACKEND_LABEL, OTHER_MESSAGES, Provenance, Run, SIMULATION, Selection,
    Target, Trial,
};
use crate::tables::cell_tables::{
    FIRST_PERCENTILE, cost_table, is_missed, latency_table, percentiles,
};
use crate::tables::hosts::Hosts;
use crate::tables::overview::{Overview, Presentation};
use crate::tables::{fault_table, ledger, measure_tables, stores, violations};
use crate::text::{shell_word, visible, wrap};
use crate::tidy::cells::{self, Group, Names};
use crate::verdict::{self, ANY_RUN, Answer, Question, resume, targets};
use std::collections::BTreeMap;
use std::fmt;

/// Columns of `summary.txt` and of a terminal whose width is not known.
const WIDTH: usize = 120;

/// The short form shows this many warnings.
const WARNINGS: usize = 3;
/// And this many choices that are ruled out.
const RULED_OUT: usize = 3;
const VERBOSE: &str = "with --verbose";
/// Notes begin behind their names.
const NOTE_INDENT: usize = 11;

/// What a run came to. Displays as text, 120 columns wide; [`Summary::text`] fits other widths.
#[derive(Clone, Debug)]
pub struct Summary {
    run: Run,
    pub(crate) hosts: Hosts,
    pub(crate) presentation: Presentation,
    pub(crate) admitted: Admitted,
    /// How many trials ran to their end.
    finished: usize,
    /// The folder the run was read from.
    pub dir: std::path::PathBuf,
    /// Rows (trial and kind of operation) that missed a target or had no data for it.
    pub missed: usize,
    /// Acknowledged reads of all trials that returned a value which nobody had written for that
    /// key. One is enough to condemn the store, or the load.
    pub invalid: u64,
    /// What the run says to its question.
    pub answer: Answer,
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let table = self.main_table(WIDTH);
        let answer = self.answer_with(self.answer.next.as_ref(), WIDTH);
        f.write_str(&visible(&format!("{answer}\n{table}\n{}", self.text(WIDTH))))
    }
}

impl Summary {
    /// Judges a run that was read from `dir`. Writes nothing.
    pub fn new(dir: &std::path::Path, mut run: Run, presentation: &Presentation) -> Self {
        let finished = run.trials.iter().filter(|trial| !trial.cut).count();
        let admitted = presentation.selection.admit(&mut run);
        crate::tidy::sort(&mut run.trials);
        verdict::complete(&mut run);
        let missed = targets::count_missed(&run.trials, &run.info);
        let operations = run.trials.iter().flat_map(|trial| &trial.operations);
        let invalid = operations.map(|operation| operation.outcomes.invalid).sum();
        let mut answer = verdict::answer(&run);
        if run.info.interrupted {
            answer.next = Some(format!("To continue: `{}`.", resume(&shell_word(dir))));
        }
        let hosts = Hosts::read(dir, &run.trials);
        let warning = hosts.as_ref().map_or_else(|it| Some(format!("{it}.")), Hosts::warning);
        let (hosts, dir) = (hosts.unwrap_or_default(), dir.to_path_buf());
        let mut summary = Self {
            run,
            hosts,
            presentation: *presentation,
            admitted,
            finished,
            dir,
            missed,
            invalid,
            answer,
        };
        warning.into_iter().chain(summary.admitted.warning()).for_each(|it| summary.warn(it));
        summary
    }

    /// The run that it sums up.
    pub fn run(&self) -> &Run {
        &self.run
    }

    /// The `quorate plot` command that draws the metrics of its objective.
    pub fn plot_command(&self) -> Option<String> {
        let goal = self.run.info.goal()?;
        self.run.trials.iter().find(|it| goal.metric.is_recorded(it))?;
        let mut words = vec![self.dir.display().to_string()];
        words.extend(match goal.tradeoff() {
            Some([x, y]) => vec![
                "--kind".into(),
                "tradeoff".into(),
                "--x".into(),
                x.name().into(),
                "--y".into(),
                y.name().into(),
            ],
            None => vec!["--y".into(), goal.metric.name().into()],
        });
        words
            .extend((self.presentation.selection == Selection::All).then(|| "--all-trials".into()));
        let words = shlex::try_join(words.iter().map(String::as_str)).ok()?;
        Some(format!("quorate plot {words} --out answer.pdf"))
    }

    /// Adds a warning before the others.
    pub(crate) fn warn(&mut self, warning: String) {
        self.answer.sure = format!("{warning} {}", self.answer.sure).trim_end().to_string();
        self.answer.warnings.insert(0, warning);
    }

    pub(crate) fn overview(&self) -> Overview<'_> {
        Overview::new(&self.run, &self.answer.standings).with(self.presentation)
    }

    /// The advice, with the run's folder filled into its command.
    fn advice(&self) -> Option<String> {
        let [any, own] = [ANY_RUN, &shell_word(&self.dir)].map(|it| resume(it) + " ");
        Some(self.answer.next.as_ref()?.replace(&any, &own))
    }

    /// A line for each of the first choices that are ruled out. `rest` says where the others are.
    pub(crate) fn first_ruled_out(&self, rest: &str) -> Vec<String> {
        // With cases, the table has the winners, and a line for each loser would bury it.
        let most = if self.answer.cases.is_empty() { RULED_OUT } else { 1 };
        first(self.answer.ruled_out().iter().map(|it| format!("Ruled out: {it}.")), most, rest)
    }

    /// The command that makes the run again, with the repeats that were added later.
    pub(crate) fn command(&self) -> String {
        let (command, added) = (&self.run.info.provenance.command, &self.run.design.added_repeats);
        let takes_settings = shlex::Shlex::new(command).any(|it| it == "experiment");
        match added.is_empty() {
            true => command.clone(),
            false if takes_settings => format!("{command} --set 'added_repeats={added:?}'"),
            false => format!("quorate experiment {ANY_RUN}/spec.yaml"),
        }
    }

    /// One screen: the question, the main table, the result and the most important warnings.
    pub fn brief(&self, width: usize) -> String {
        let overview = self.overview();
        let expected = self.answer.expected.as_ref().filter(|_| self.run.info.answer.is_some());
        let more = [
            overview.legend().filter(|_| overview.missed_rows() > 0),
            self.advice(),
            Some(self.first_ruled_out(VERBOSE).join("\n")).filter(|it| !it.is_empty()),
            expected.map(|it| format!("{it}.")),
        ];
        let mut text = format!("{}\n{}\n", self.heading(width), overview.text(width, false));
        text.extend(self.answer.headline.iter().map(|it| wrap(it, 0, 0, width)));
        text += &self.table_text(width);
        text.extend(more.iter().flatten().take(2).map(|it| wrap(it, 0, 0, width)));
        let skipped =
            self.run.info.skipped.iter().map(|(store, why)| format!("Skipped {store}: {why}"));
        let warnings =
            first(skipped.chain(self.answer.warnings.iter().cloned()), WARNINGS, VERBOSE);
        text.extend(warnings.iter().map(|it| wrap(&format!("warning: {it}"), 0, 2, width)));
        text
    }

    /// The table of the answer between blank lines, if there is one.
    fn table_text(&self, width: usize) -> String {
        if self.answer.table.is_empty() {
            String::new()
        } else {
            format!("\n{}\n", self.answer.table.text(width))
        }
    }

    /// The main table alone, with all its rows.
    pub fn main_table(&self, width: usize) -> String {
        self.overview().text(width, true)
    }

    /// Every table, and then the result with all its warnings.
    pub fn verbose(&self, width: usize) -> String {
        let table = self.main_table(width);
        format!("{}\n{table}\n{}", self.text(width), self.answer_text(width))
    }

    /// The question and its answer, for the first lines of a file and the last ones of a terminal.
    pub fn answer_text(&self, width: usize) -> String {
        self.answer_with(self.advice().as_ref(), width)
    }

    fn answer_with(&self, next: Option<&String>, width: usize) -> String {
        let Answer { outcome, expected, invalid, .. } = &self.answer;
        let skipped = self.run.info.skipped.iter().map(|(store, why)| format!("{store}: {why}"));
        let expected = expected.iter().filter(|_| *outcome != verdict::Outcome::Passed);
        let (result, targets) = self.answer.headline.split_at(1);
        [
            notes("question", [&self.run.info.question], width),
            notes("invalid", invalid, width),
            notes("expected", expected, width),
            notes("answer", result, width),
            notes("", targets, width),
            self.table_text(width),
            notes("targets", self.overview().legend(), width),
            notes("warning", &self.answer.warnings, width),
            notes("ruled out", self.answer.ruled_out(), width),
            notes("effects", self.answer.effects_sentence(), width),
            notes("next", next, width),
            notes("skipped", skipped, width),
        ]
        .concat()
    }

    /// As text for a terminal of `width` columns. Below about 120 the least important columns are
    /// left out, from the service time on; they are all in `trials.csv`.
    pub fn text(&self, width: usize) -> String {
        let groups = cells::groups(&self.run.trials);
        let names = Names::of(&self.run.trials);
        let mut text = self.heading(width);
        self.push_tables(&mut text, &groups, &names, width);
        let mut all = measure_tables::notes(&self.run.trials);
        all.extend(self.skew());
        all.extend(self.errors());
        all.extend(self.reading_help());
        all.extend(self.provenance());
        text.push('\n');
        text.extend(all.iter().map(|(name, note)| notes(name, [note], width)));
        // Wrapped, it could not be pasted.
        text + &format!("{:<NOTE_INDENT$}{}\n", "command", visible(&self.command()))
    }

    /// A run may have no load, or nothing but latencies.
    fn push_tables(&self, text: &mut String, groups: &[Group<'_>], names: &Names, width: usize) {
        let trials = &self.run.trials;
        if trials.iter().any(|trial| !trial.operations.is_empty()) {
            text.push('\n');
            let table = latency_table(groups, names, &self.run.info);
            text.push_str(&table.render(width));
            let shown = table.shown(width);
            let mut columns = (FIRST_PERCENTILE..).zip(percentiles(&self.run.info));
            let has_tail = columns.any(|it| (99.9..100.0).contains(&it.1) && shown.contains(&it.0));
            let mut kinds = trials.iter().flat_map(|it| &it.operations);
            if has_tail && kinds.any(|it| it.outcomes.acknowledged < 1_000) {
                text.push_str(
                    "With fewer than 1,000 operations in a trial, p99.9 is its maximum.\n",
                );
            }
        }
        if trials.iter().any(|trial| !trial.processes.is_empty()) {
            text.push_str("\nResource use and load generator lag\n");
            text.push_str(&cost_table(groups, names).render(width));
        }
        text.push_str(&self.hosts.text(width));
        if let Some(table) = fault_table::table(groups, names) {
            text.push_str("\nClient impact of each fault\n");
            text.push_str(&table.render(width));
        }
        text.push_str(&measure_tables::text(trials, groups, names, width));
        text.push_str(&ledger::text(groups, names, width));
        text.push_str(&violations::text(&self.run.info, groups, names));
        text.push_str(&stores::text(&self.run, width));
    }

    fn heading(&self, width: usize) -> String {
        let info = &self.run.info;
        let trials = &self.run.trials;
        let finished = self.finished;
        let plural = if finished == 1 { "" } else { "s" };
        let mut text = String::new();
        let backend = info.backend_in_title().map_or(String::new(), |name| format!(" ({name})"));
        let title = format!("{}{backend}: {}", info.experiment, info.question);
        text.push_str(&wrap(&title, 0, 0, width));
        if info.interrupted {
            let cut = if finished < trials.len() { "; the last one was CUT short" } else { "" };
            text.push_str(&format!("INTERRUPTED after {finished} finished trial{plural}{cut}\n"));
        }
        if let Some(warning) = &self.answer.invalid {
            text.push_str(&wrap(warning, 0, 0, width));
        }
        text
    }

    fn skew(&self) -> Vec<(String, String)> {
        let mut by_workload: BTreeMap<String, [f64; 4]> = BTreeMap::new();
        for trial in &self.run.trials {
            if let Some(skew) = trial.realised_skew {
                by_workload.entry(cells::keys_name(&trial.cell)).or_insert(skew);
            }
        }
        let line = |(workload, skew): (String, [f64; 4])| {
            let [top, one, ten, twenty] = skew.map(|share| format!("{:.1} %", share * 100.0));
            let text = format!(
                "{workload}: top key {top} of requests, top 1 % of keys {one}, 10 % {ten}, \
                 20 % {twenty}"
            );
            ("skew".to_string(), text)
        };
        by_workload.into_iter().map(line).collect()
    }

    /// The five most frequent error messages of the run.
    fn errors(&self) -> Vec<(String, String)> {
        let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
        for operation in self.run.trials.iter().flat_map(|trial| &trial.operations) {
            for (message, count) in &operation.errors {
                *counts.entry(message).or_default() += count;
            }
        }
        let unnamed = counts.remove(OTHER_MESSAGES).unwrap_or_default();
        let mut counts: Vec<_> = counts.into_iter().collect();
        counts.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
        let line = |(message, count): &(&str, u64)| {
            ("errors".to_string(), format!("{} × {message}", number::grouped(*count as f64)))
        };
        let others = unnamed + counts.iter().skip(5).map(|(_, count)| count).sum::<u64>();
        counts.truncate(5);
        counts.extend((others > 0).then_some((OTHER_MESSAGES, others)));
        counts.iter().map(line).collect()
    }

    fn reading_help(&self) -> Vec<(String, String)> {
        let targets = &self.run.info.targets;
        let mut notes = Vec::new();
        if !targets.is_empty() {
            let names: Vec<String> = targets.iter().map(target_name).collect();
            let when = self.run.info.targets_window.map(|it| format!(", {}", it.words()));
            notes.push(("targets".to_string(), names.join(", ") + &when.unwrap_or_default()));
        }
        notes.push((
            "latency".into(),
            "of acknowledged operations, from the intended start (response) or from the send \
             (service)"
                .into(),
        ));
        if self.run.trials.iter().flat_map(|it| &it.operations).any(|it| it.outcomes.unknown > 0) {
            let unknown =
                "operations that may have been applied; the verdict counts them as failed";
            notes.push(("unknown".into(), unknown.into()));
        }
        if cells::groups(&self.run.trials).iter().any(|it| it.saturated() > 0 && it.failing() == 0)
        {
            notes.push((
                "SATURATED".into(),
                "the store fell behind the offered rate, so response times include queueing; \
                 lower the rate. In a short trial, one stall can cause this"
                    .into(),
            ));
        }
        if cells::groups(&self.run.trials).iter().any(|it| is_missed(it, &self.run.info)) {
            let missed = "this rate was not sustained: it missed a target or a `where` condition";
            notes.push(("MISSED".into(), missed.into()));
        }
        notes.extend(cells::disturbances(&self.run.trials).map(|it| ("disturbed".into(), it)));
        if self.run.trials.iter().any(|trial| trial.faults.iter().any(|it| it.impact.is_some())) {
            notes.push(("faults".into(), fault_table::HOW.into()));
            notes.push((
                "fast again".into(),
                "time from the start of a fault until one second passes with no failure and 90 % \
                 of operations within their earlier p99. `not found` counts as a response. `never` \
                 means not before the next fault or the end; a dash, no baseline before the fault"
                    .into(),
            ));
        }
        if cells::groups(&self.run.trials)
            .iter()
            .any(|it| it.trials.len() > 1 || it.all.iter().any(|it| it.cell.repeat > 1))
        {
            let spread =
                "values are medians of the repeats, with min–max below; failures are totals";
            let mut measures = self.run.trials.iter().flat_map(|it| &it.measures);
            let has_mean = measures.any(|it| Metric::of_measure(&it.name, &it.unit).is_averaged());
            let mean = if has_mean {
                "; detector mistakes and the age and lag of stale reads are means"
            } else {
                ""
            };
            notes.push(("spread".into(), format!("{spread}{mean}")));
        } else if self.run.trials.iter().flat_map(|it| &it.measures).any(|it| it.spread.is_some()) {
            notes.push(("spread".into(), "beneath a mean, the quartiles of its samples".into()));
        }
        notes
    }

    /// How long the simulated trials measured, on their own clocks; empty where all were real.
    fn virtual_time(&self) -> String {
        let simulated = |trial: &&Trial| match trial.cell.labels.get(BACKEND_LABEL) {
            Some(backend) => backend == SIMULATION,
            None => self.run.info.backend == SIMULATION,
        };
        let seconds: f64 =
            self.run.trials.iter().filter(simulated).map(|trial| trial.measured_s).sum();
        match seconds {
            0.0 => String::new(),
            seconds => format!(", {} s of virtual time measured", number::count(seconds)),
        }
    }

    fn provenance(&self) -> Vec<(String, String)> {
        let info = &self.run.info;
        let p = &info.provenance;
        let line = |name: &str, text: String| (name.to_string(), text);
        let build = |p: &Provenance| {
            let Provenance { version, commit, profile, compiler, .. } = p;
            format!("quorate {version} commit {commit} ({profile}, {compiler})")
        };
        let others = info.builds.iter().map(|(name, it)| format!("; {name}: {}", build(it)));
        let lines = [
            line("setup", info.setup.clone()),
            line("settings", info.tuned_text()),
            line("names", Aliases::of(&self.run.trials).meanings()),
            line(
                "machine",
                format!(
                    "{}, {} cores, {:.1} GiB, {}, {}",
                    p.cpu, p.cores, p.memory_gib, p.kernel, p.file_system
                ),
            ),
            line("hosts", self.hosts.hardware().join("; ")),
            line("build", build(p) + &others.collect::<String>()),
            line("strategies", info.strategy_crate().unwrap_or_default().to_string()),
            line(
                "binary",
                info.short_hash().map(|it| format!("SHA-256 {it}…")).unwrap_or_default(),
            ),
            line(
                "run",
                format!(
                    "{} · backend {}{} · durability {} · seed {}",
                    p.started_utc,
                    info.backend,
                    self.virtual_time(),
                    p.durability,
                    p.seed
                ),
            ),
            line("resumed", info.resumed_utc.join(", ")),
        ];
        lines.into_iter().filter(|(_, text)| !text.is_empty()).collect()
    }
}

/// A paragraph for each text, behind their name.
fn notes(name: &str, texts: impl IntoIterator<Item = impl fmt::Display>, width: usize) -> String {
    texts.into_iter().map(|it| wrap(&format!("{name:<10} {it}"), 0, NOTE_INDENT, width)).collect()
}

/// At most so many lines, the last of which counts the others and says where they are.
fn first(lines: impl Iterator<Item = String>, most: usize, rest: &str) -> Vec<String> {
    let mut all = Vec::from_iter(lines);
    if let more @ 1.. = all.len().saturating_sub(most) {
        all.truncate(most);
        all[most - 1] += &format!(" ({more} more {rest})");
    }
    all
}

/// `read p99 < 10 ms`.
fn target_name(target: &Target) -> String {
    let percentile = number::percentile(target.percentile);
    format!("{} {percentile} < {} ms", target.kind, target.below_ms)
}
