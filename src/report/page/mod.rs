//! `report.html`: the result, the main table and the figures, in one file that needs no network.
//!
//! The figures are the SVG files of `plots/`, and the main table is that of the terminal.

mod tables;

use crate::error::ReportError;
use crate::plot::Plot;
use crate::record::RunInfo;
use crate::store::files;
use crate::summary::Summary;
use crate::tables::export::MainTable;
use crate::tables::ledger;
use crate::tables::violations::{self, Example};
use crate::text::{Sheet, visible};
use crate::tidy::cells::{self, Names};
use crate::verdict::Answer;
use crate::verdict::tradeoff::Tradeoff;
use minijinja::value::{Serde, Value};
use minijinja::{AutoEscape, Environment};
use serde::Serialize;
use std::path::Path;
use tables::Fact;

const TEMPLATE: &str = include_str!("page.html");

#[derive(Serialize)]
struct Page<'a> {
    info: &'a RunInfo,
    answer: &'a Answer,
    headline: &'a [String],
    /// The table of the answer.
    cases: &'a Sheet,
    ruled_out: Vec<String>,
    warnings: &'a [String],
    command: String,
    table: &'a MainTable,
    plots: &'a [Plot],
    /// How many of them stand above the main table.
    leading: usize,
    /// How each choice or curve compares with the others.
    comparisons: Vec<String>,
    promises: Sheet,
    fairness: Vec<Fact>,
    disturbed: Vec<Fact>,
    hosts: Sheet,
    cells: Sheet,
    measures: Sheet,
    faults: Sheet,
    ledger: Vec<ledger::Bar>,
    violations: Vec<Example>,
}

/// Writes the page of a run into its folder.
pub(super) fn write(
    dir: &Path,
    summary: &Summary,
    table: &MainTable,
    plots: &[Plot],
) -> Result<(), ReportError> {
    let path = dir.join(files::PAGE);
    let text = render(summary, table, plots)
        .map_err(|error| ReportError::Draw { path: path.clone(), reason: format!("{error:#}") })?;
    files::write_whole(&path, visible(&text).as_bytes())
}

fn render(
    summary: &Summary,
    table: &MainTable,
    plots: &[Plot],
) -> Result<String, minijinja::Error> {
    let (run, answer) = (summary.run(), &summary.answer);
    let tradeoff = Tradeoff::asked(run);
    let (groups, names) = (cells::groups(&run.trials), Names::of(&run.trials));
    let ledger = ledger::bars(&groups, &names);
    let mut comparisons = tradeoff.map_or_else(|| tables::comparisons(summary), |it| it.details());
    comparisons.extend(answer.effects_sentence());
    let page = Page {
        info: &run.info,
        answer,
        headline: &summary.answer.headline,
        cases: &summary.answer.table,
        ruled_out: summary.first_ruled_out("in the main table"),
        warnings: &summary.answer.warnings,
        command: summary.command(),
        table,
        plots,
        leading: if run.info.searched { 2 } else { 1 },
        comparisons,
        promises: tables::promises(run),
        fairness: tables::fairness(run, &summary.hosts),
        hosts: tables::hosts(&summary.hosts),
        disturbed: tables::disturbed(run),
        cells: tables::cells(run),
        measures: tables::measures(run),
        faults: tables::faults(run),
        ledger,
        violations: violations::examples(&run.info, &groups, &names),
    };
    let mut environment = Environment::new();
    environment.set_auto_escape_callback(|_| AutoEscape::Html);
    environment.add_filter("pieces", pieces);
    environment.add_template("page", TEMPLATE)?;
    environment.get_template("page")?.render(Value::from(Serde(page)))
}

/// Plain text and code in turn. Backticks mark code only around whole words, so that those within a
/// name remain.
fn pieces(text: &str) -> Vec<String> {
    let (mut all, mut from) = (Vec::<String>::new(), 0);
    for (at, _) in text.match_indices('`') {
        let (before, after) = (text[..at].chars().next_back(), text[at + 1..].chars().next());
        let outside = if all.len().is_multiple_of(2) { before } else { after };
        if outside.is_none_or(|it| " ().,:;".contains(it)) {
            all.push(text[from..at].to_string());
            from = at + 1;
        }
    }
    // A backtick that nothing closes is text.
    let open = if all.len().is_multiple_of(2) { None } else { all.pop().map(|it| it + "`") };
    all.push(open.unwrap_or_default() + &text[from..]);
    all
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::record::Run;
    use crate::sample::{self, Matrix};

    fn page(change: impl Fn(&mut Run)) -> String {
        let trials = sample::trials(&Matrix {
            levels: &[(1, 1), (2, 2), (3, 3)],
            workloads: &["ycsb_a"],
            rates: &[500.0, 2_000.0],
            repeats: 3,
            seconds: 3,
        });
        let mut run = Run::new(sample::info(), trials);
        change(&mut run);
        let summary = sample::summary(run);
        render(&summary, &MainTable::of(&summary.overview()), &[]).unwrap()
    }

    #[test]
    fn the_page_has_the_warnings_of_the_terminal() {
        let words = ["INVALID DATA: 7", "saturated</td>", "Expected:"];
        let plain = page(|_| {});
        assert_eq!(words.map(|word| plain.contains(word)), [false; 3]);
        let text = page(|run| {
            run.trials[0].operations[0].outcomes.invalid = 7;
            run.trials.iter_mut().for_each(|trial| trial.saturated = trial.cell.r == 3);
            run.info.expect = serde_yaml::from_str("'read.p99 < 100s'").unwrap();
            run.info.answer = serde_yaml::from_str("{lowest: read.p50}").unwrap();
        });
        assert_eq!(words.map(|word| text.contains(word)), [true; 3]);
    }

    #[test]
    fn the_table_does_not_say_0_of_what_some_trial_had() {
        let text = page(|run| {
            run.info.answer = serde_yaml::from_str("{lowest: failed}").unwrap();
            run.trials[0].operations[0].outcomes.failed = 1;
        });
        assert!(text.contains(">0 (max "));
    }

    #[test]
    fn several_networks_are_not_pooled() {
        let text = page(|run| {
            let near = run.trials.clone();
            run.trials.extend(near);
            let half = run.trials.len() / 2;
            for (place, trial) in run.trials.iter_mut().enumerate() {
                let delay = if place < half { "1ms" } else { "9ms" };
                trial.cell.labels.insert("network.delay".into(), delay.into());
            }
        });
        assert!(text.contains("s, delay 9ms</td>") && text.contains("s, delay 1ms</td>"));
    }

    #[test]
    fn the_answer_stands_before_everything_else() {
        let text = page(|_| {});
        let at = |what: &str| text.find(what).unwrap_or_else(|| panic!("{what} is missing"));
        assert!(at("What do reads and writes pay") < at("<p class=\"answer\">"));
        assert!(at("<p class=\"answer\">") < at("<table"));
        assert!(!text.contains("http://") && !text.contains("https://"), "no network");
        assert!(!text.contains("NaN") && !text.contains("inf%"));
    }

    #[test]
    fn only_backticks_around_words_mark_code() {
        assert_eq!(pieces("Run `a b`, then `c`d e`."), ["Run ", "a b", ", then ", "c`d e", "."]);
        for plain in ["a`b beats a`c", "`a is best", ""] {
            assert_eq!(pieces(plain), [plain]);
        }
    }

    #[test]
    fn what_a_user_wrote_is_text_and_no_markup() {
        let text = page(|run| run.info.question = "Is <b>R & W</b> \"fair\"?".into());
        assert!(text.contains("Is &lt;b&gt;R &amp; W") && !text.contains("<b>R & W"));
    }
}
