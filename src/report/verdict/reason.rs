//! Why the trials leave something open, and what would settle it.

use crate::collect::distinct;
use crate::metric::Metric;
use crate::number::grouped;
use crate::record::{Hidden, Run};
use std::fmt;

/// Stands for the folder in advice that is saved with a run, which may be moved.
pub(crate) const ANY_RUN: &str = "RUN";

/// The command that goes on with the run in this folder. It has no `--trust`, so that whoever
/// pastes it first sees what the run would do.
pub(crate) fn resume(folder: &str) -> String {
    format!("quorate experiment --resume {folder}")
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Reason {
    NotMeasured,
    TooFew { what: &'static str, found: f64, needed: f64 },
    Failures,
    Refusals,
    EmptyReads,
    ClosedLoop,
    LateSends,
    Unfinished,
    Bracketed,
    Negative,
    MistakenObservers,
    HiddenLoss(Hidden),
    Unsynced,
    WarmUp,
    RateBracket,
    FewMisses,
    FewRepeats,
    Noise,
    Identical,
    NearLimit,
    NoiseFloor,
    Reversal,
    Disturbed,
    UnequalWork,
}

impl Reason {
    /// A clause that says what happened, and a sentence of advice.
    fn text(self) -> (&'static str, &'static str) {
        const REPEAT: &str = "Raise `repeats` or `phases.measure_s`.";
        const SAMPLE: &str = "Run longer, or raise the rate of these operations.";
        const QUIET: &str = "Use a quiet machine.";
        const MORE: &str = "Raise `repeats`.";
        const ALLOW: &str = "Use milder faults, or accept failures with a limit on `failed`.";
        const INSERT: &str = "Only insert: `workload: {base: d, proportions: {insert: 1}}`.";
        match self {
            Self::NotMeasured => ("some trials did not measure or exercise it", SAMPLE),
            Self::TooFew { .. } => ("too few", SAMPLE),
            Self::Failures => ("failed operations may make the result look better", ALLOW),
            Self::Refusals => (
                "refused conflicting updates count as failures",
                "Add a limit on `failed`, or `no_lost_updates`, to `where`.",
            ),
            Self::EmptyReads => ("more reads found no record", "Check for lost records."),
            Self::ClosedLoop => (
                "a closed loop sends nothing while it stalls, which hides the effect",
                "Use an open loop (`load.rate`), or shorter timeouts.",
            ),
            Self::LateSends => (
                "the load generator sent requests late",
                "Lower the rate, or give the load its own cores.",
            ),
            Self::Unfinished => (
                "some events had not finished, so only a lower bound is known",
                "Let faults last longer, and let the trial continue after the last one.",
            ),
            Self::Bracketed => {
                ("only bounds were measured, and they leave it open", "Measure it more finely.")
            }
            Self::Negative => ("values below zero have no ratio", "Limit it with `expect`."),
            Self::MistakenObservers => (
                "nodes were marked down before they died, which gives no detection time",
                "Kill nodes while their links and clocks are healthy.",
            ),
            Self::HiddenLoss(Hidden::Clocks) => (
                "a wrong clock can lose writes unnoticed",
                "Write to a majority without `sloppy`, or use `vector_clock`.",
            ),
            Self::HiddenLoss(_) => ("later writes may have hidden lost ones", INSERT),
            Self::Unsynced => ("W nodes died before fsync, so writes survived by luck", SAMPLE),
            Self::WarmUp => ("stale reads occurred only in the warm-up", REPEAT),
            Self::RateBracket => (
                "the loads that were offered do not separate the highest sustained rates",
                "Offer more rates, or omit `rate` to search.",
            ),
            Self::FewRepeats => ("there are too few repeats for a significance test", MORE),
            Self::FewMisses => ("too few trials missed the higher rate to rule out chance", MORE),
            Self::Noise => ("the difference is not statistically significant", REPEAT),
            Self::Identical => (
                "each pair of their trials gave the same value",
                "The choice had no effect in these trials: `tolerance` accepts a tie.",
            ),
            Self::NearLimit => ("the trials vary too much to tell the side of the limit", REPEAT),
            Self::NoiseFloor => ("two identical clusters differed by as much", REPEAT),
            Self::Reversal => (
                "the order depends on the load",
                "To answer for each load, name its axes in `for_each`, or `report --for-each`.",
            ),
            Self::Disturbed => ("the result depends on disturbed trials", QUIET),
            Self::UnequalWork => (
                "the runs did different amounts of work",
                "Give both the same `rate`, `phases` and `repeats`.",
            ),
        }
    }

    pub fn advice(self) -> &'static str {
        self.text().1
    }

    /// The advice for one run, in which `metric` is in question.
    pub fn advice_for(self, metric: Option<&Metric>, run: &Run) -> Advice {
        let (text, repeats) = match self {
            Self::FewRepeats | Self::FewMisses => (None, Repeats::Needed),
            Self::Noise | Self::NearLimit | Self::NoiseFloor if run.design.is_extended() => (
                Some(
                    "The added repeats did not settle it either: take the interval under \
                     \"Comparisons\" in the report as the result.",
                ),
                Repeats::Useless,
            ),
            Self::Noise | Self::NoiseFloor => {
                (Some("They may be equal: `tolerance` accepts a tie."), Repeats::IfLessMatters)
            }
            Self::NearLimit => (None, Repeats::Needed),
            Self::TooFew { .. } if metric.is_some_and(Metric::is_of_promises) => {
                (Some("Run longer, raise the rate, or use fewer `records`."), Repeats::Useless)
            }
            Self::RateBracket if run.info.searched => (search_advice(run), Repeats::Useless),
            Self::NotMeasured => {
                let why = metric.and_then(|it| never_measured(it, run));
                (why.or(Some(self.advice())), Repeats::Useless)
            }
            Self::RateBracket if repeats_of(run) < 3 => (Some(self.advice()), Repeats::Needed),
            _ => (Some(self.advice()), Repeats::Useless),
        };
        Advice { sentences: text.into_iter().map(String::from).collect(), repeats }
    }
}

/// What would bring the bounds of a search closer. None if the run has not searched.
pub(crate) fn search_advice(run: &Run) -> Option<&'static str> {
    let is_open = run.trials.iter().any(|it| Metric::capacity().is_censored(it));
    run.info.searched.then_some(match run.design.search.max_rate {
        Some(_) if is_open => "Raise `search.max_rate`: a search has found no rate that is missed.",
        _ => "For closer bounds, lower `search.precision` or raise `phases.measure_s`.",
    })
}

/// Why no longer run would measure it, if that is known.
pub(super) fn never_measured(metric: &Metric, run: &Run) -> Option<&'static str> {
    let mut faults = run.trials.iter().flat_map(|it| &it.faults);
    if !run.trials.is_empty() && run.trials.iter().all(|it| metric.is_unlisted(it)) {
        Some(
            "No trial has this counter, so it is misspelt or of another backend: see \
             `counters.csv`. Runs before version 0.5 also lack those that stayed at 0.",
        )
    } else if metric.name() == "recovered_s" && faults.any(|it| it.from_s == 0.0) {
        Some("A recovery is a return to the state before the first fault, so begin that later.")
    } else {
        None
    }
}

fn repeats_of(run: &Run) -> u32 {
    run.trials.iter().map(|it| it.cell.repeat).max().unwrap_or(1)
}

/// Whether more repeats would settle a doubt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Repeats {
    #[default]
    Useless,
    IfLessMatters,
    Needed,
}

/// What would bring a verdict. That of several cases adds up, and says everything once.
#[derive(Clone, Debug, Default)]
pub(crate) struct Advice {
    sentences: Vec<String>,
    repeats: Repeats,
}

impl Advice {
    pub fn of(sentence: String) -> Advice {
        Advice { sentences: vec![sentence], repeats: Repeats::Useless }
    }

    pub fn add(&mut self, other: Advice) {
        self.sentences.extend(other.sentences);
        self.repeats = self.repeats.max(other.repeats);
    }

    /// None if there is nothing to advise. A new run for each doubt would find a difference by
    /// chance in the end, so it names the way that allows for every look.
    pub fn text(&self, run: &Run) -> Option<String> {
        let repeats = repeats_of(run);
        let count = repeats.max(5_u32.saturating_sub(repeats));
        let more = match run.info.searched {
            true => format!("Plan a new run with {} `repeats`", repeats + count),
            false => {
                format!("Add repeats: `{} --add-repeats {count}`", resume(ANY_RUN))
            }
        };
        let more = match self.repeats {
            Repeats::Useless => None,
            Repeats::IfLessMatters => Some(format!("{more}, to find a smaller difference.")),
            Repeats::Needed => Some(format!("{more}.")),
        };
        let all = distinct(self.sentences.iter().cloned().chain(more));
        Some(all.join(" ")).filter(|it| !it.is_empty())
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.text().0)?;
        let Self::TooFew { what, found, needed } = *self else { return Ok(()) };
        write!(f, " {what} ({}, needs {})", grouped(found), grouped(needed))
    }
}
