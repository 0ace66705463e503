//! `report.html`: the answer first, then why it is the answer. One file that needs no network.
//!
//! ```text
//!   Run, Answer ─► tables (text) ─┐
//!               ─► charts (SVG) ──┴─► page.html, a template ─► report.html
//! ```
//!
//! # Invariants
//!
//! * A choice keeps its column in every chart, in the order of the table. So no legend of colours
//!   is needed, and the page says the same in print and to the colour-blind. Only the bars of the
//!   ledger have colours, from a palette for all.
//! * Everything is in the page without its script, which shows values where a finger rests, and
//!   opens the tables for print.
//! * A chart stands only where it says something: rates where there are several, time where a fault
//!   was injected.
//!
//! # Caveats
//!
//! * Charts show the first eight choices; the tables show all.
//! * Of several workloads, the decision table shows the last one at its highest rate.

mod charts;
mod scale;
mod tables;

use super::answer::Answer;
use super::group::{self, Names};
use super::ledger;
use super::reader::Run;
use super::trial::{RunInfo, SIMULATION};
use super::violations::{self, Example};
use super::{ReportError, files};
use charts::Chart;
use minijinja::value::{Serde, Value};
use minijinja::{AutoEscape, Environment};
use serde::Serialize;
use std::path::Path;
use tables::{Decision, Fact, Sheet};

const TEMPLATE: &str = include_str!("page.html");

#[derive(Serialize)]
struct Page<'a> {
    info: &'a RunInfo,
    answer: &'a Answer,
    effects: Option<String>,
    is_simulated: bool,
    decision: Decision,
    /// The columns of the charts.
    choices: Vec<String>,
    /// The plot of the figure that was asked for, as SVG.
    asked: Option<String>,
    charts: Vec<Chart>,
    promises: Sheet,
    fairness: Vec<Fact>,
    disturbed: Vec<Fact>,
    cells: Sheet,
    measures: Sheet,
    faults: Sheet,
    /// What the bars say.
    finding: String,
    fates: Vec<ledger::Entry>,
    ledger: Vec<ledger::Bar>,
    violations: Vec<Example>,
}

/// Writes the page of a run into its folder, after the plots.
pub(super) fn write(dir: &Path, run: &Run, answer: &Answer) -> Result<(), ReportError> {
    let path = dir.join(files::PAGE);
    let asked = std::fs::read_to_string(dir.join(files::PLOTS).join("answer.svg")).ok();
    let text = render(run, answer, asked)
        .map_err(|error| ReportError::Draw { path: path.clone(), reason: format!("{error:#}") })?;
    files::write_whole(&path, text.as_bytes())
}

fn render(run: &Run, answer: &Answer, asked: Option<String>) -> Result<String, minijinja::Error> {
    let columns = tables::Columns::of(run, answer);
    let (groups, names) = (group::groups(&run.trials), Names::of(&run.trials));
    let ledger = ledger::bars(&groups, &names);
    let page = Page {
        info: &run.info,
        answer,
        effects: answer.effects_sentence(),
        is_simulated: run.info.backend == SIMULATION,
        decision: tables::decision(&columns, answer),
        choices: columns.shown.iter().map(|column| column.name.clone()).collect(),
        asked,
        charts: charts::charts(&columns),
        promises: tables::promises(run),
        fairness: tables::fairness(run),
        disturbed: tables::disturbed(run),
        cells: tables::cells(run),
        measures: tables::measures(run),
        faults: tables::faults(run),
        finding: ledger::finding(&ledger),
        fates: ledger::legend(&ledger),
        ledger,
        violations: violations::examples(&run.info, &groups, &names),
    };
    let mut environment = Environment::new();
    environment.set_auto_escape_callback(|_| AutoEscape::Html);
    environment.add_template("page", TEMPLATE)?;
    environment.get_template("page")?.render(Value::from(Serde(page)))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::answer::answer;
    use crate::sample::{self, Matrix};
    use crate::trial::FaultWindow;

    fn page(change: impl Fn(&mut Run)) -> String {
        let trials = sample::trials(&Matrix {
            levels: &[(1, 1), (2, 2), (3, 3)],
            workloads: &["ycsb_a"],
            rates: &[500.0, 2_000.0],
            repeats: 3,
            seconds: 3,
        });
        let mut run = Run { info: sample::info(), trials };
        change(&mut run);
        render(&run, &answer(&run.info, &run.trials), None).unwrap()
    }

    #[test]
    fn the_page_has_the_warnings_of_the_terminal() {
        let words = ["INVALID DATA: 7", "(saturated)", "SATURATED", "Expected:", "a backlog"];
        let plain = page(|_| {});
        assert_eq!(words.map(|word| plain.contains(word)), [false; 5]);
        let text = page(|run| {
            run.trials[0].operations[0].outcomes.invalid = 7;
            run.trials.iter_mut().for_each(|trial| trial.saturated = trial.cell.r == 3);
            run.info.expect = serde_yaml::from_str("'read.p99 < 100s'").unwrap();
            run.info.answer = serde_yaml::from_str("{lowest: read.p50}").unwrap();
        });
        assert_eq!(words.map(|word| text.contains(word)), [true; 5]);
    }

    #[test]
    fn the_table_does_not_say_0_of_what_some_trial_had() {
        let text = page(|run| {
            run.info.answer = serde_yaml::from_str("{lowest: failed}").unwrap();
            run.trials[0].operations[0].outcomes.failed = 1;
        });
        assert!(text.contains("% in 1 of 6 trials</td>"));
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
        assert!(text.contains("network.delay 9ms (one of 2;"));
    }

    #[test]
    fn the_answer_stands_before_everything_else() {
        let text = page(|_| {});
        let at = |what: &str| text.find(what).unwrap_or_else(|| panic!("{what} is missing"));
        assert!(at("What do reads and writes pay") < at("<p class=\"answer\">"));
        assert!(at("<p class=\"answer\">") < at("<table") && at("<table") < at("class=\"chart\""));
        assert!(!text.contains("http://") && !text.contains("https://"), "no network");
        assert!(!text.contains("NaN") && !text.contains("inf%"));
    }

    #[test]
    fn what_a_user_wrote_is_text_and_no_markup() {
        let text = page(|run| run.info.question = "Is <b>R & W</b> \"fair\"?".into());
        assert!(text.contains("Is &lt;b&gt;R &amp; W") && !text.contains("<b>R & W"));
    }

    #[test]
    fn time_is_drawn_only_where_something_happens_in_it() {
        let title = "What users saw while a fault lasted";
        assert!(!page(|_| {}).contains(title));
        let fault = FaultWindow {
            what: "kill".into(),
            node: "n2".into(),
            from_s: 1.0,
            to_s: 3.0,
            impact: None,
        };
        let text = page(|run| run.trials.iter_mut().for_each(|it| it.faults = vec![fault.clone()]));
        assert!(text.contains(title) && text.contains("kill n2"));
    }

    #[test]
    fn the_timeline_is_of_the_median_trial() {
        let text = page(|run| {
            for trial in &mut run.trials {
                let (what, node) = ("kill".into(), format!("n{}", trial.cell.repeat));
                trial.faults =
                    vec![FaultWindow { what, node, from_s: 1.0, to_s: 2.0, impact: None }];
                trial.operations[0].outcomes.failed = [90, 1, 5][trial.cell.repeat as usize - 1];
            }
        });
        let shown = ["n1", "n2", "n3"].map(|node| text.contains(&format!("<title>kill {node}<")));
        assert_eq!(shown, [false, false, true]);
        assert!(text.contains("The median trial at 2,000 operations"));
        assert!(text.contains("timed out after the end (at least 5; 5; 5, in order)"));
    }

    #[test]
    fn rates_stand_on_a_log_scale_and_their_labels_apart() {
        let text = page(|run| {
            for (trial, rate) in run.trials.iter_mut().zip([1e3, 2e3, 15e3, 16e3].iter().cycle()) {
                trial.cell.mode = crate::trial::Mode::Open { rate: *rate };
            }
        });
        for label in ["8.0%\">1k<", "29.0%\">2k<", "92.0%\">16k<"] {
            assert!(text.contains(label), "{label}");
        }
        assert!(!text.contains(">15k<"));
    }
}
