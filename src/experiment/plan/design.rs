//! Checks the settings that shape a verdict: `for_each`, `tolerance`, `search`, `targets_window`
//! and added repeats.

use super::Planned;
use crate::common::error::SpecError;
use crate::settings::parse::Source;
use crate::settings::spec::{Backend, Experiment};
use quorate_report::record::Search;
use quorate_report::tidy::split_cases;
use quorate_report::verdict::Goal;

pub fn check(source: &Source, spec: &Experiment, cells: &[Planned]) -> Result<(), SpecError> {
    let Experiment { for_each, tolerance, search, added_repeats, .. } = spec;
    let refuse = |field, message: &str| Err(source.error(field, message));
    let goal = spec.answer.as_ref().and_then(|it| Goal::of(it).ok());
    let ranking = goal.filter(|it| it.tradeoff().is_none());
    for (field, is_set) in
        [("for_each", !for_each.names().is_empty()), ("tolerance", *tolerance > 0.0)]
    {
        if is_set && ranking.is_none() {
            let allowed = "allowed: with an `answer` that has `cheapest`, `lowest` or `highest`";
            return refuse(field, &format!("nothing is ranked; {allowed}"));
        }
    }
    if spec.serial_reads && cells.iter().all(|it| it.backend != Backend::Simulation) {
        let allowed = "allowed: with `backend: simulation`";
        return refuse("serial_reads", &format!("real processes have real disks; {allowed}"));
    }
    if !for_each.names().is_empty() {
        let cells = Vec::from_iter(cells.iter().map(|it| (&it.cell, it.records)));
        split_cases(for_each.names(), &cells, ranking.is_some_and(|it| it.seeks_rate()))
            .map_err(|message| source.error("for_each", message))?;
    }
    if let Some(window) = spec.targets_window {
        if spec.targets.is_empty() {
            return refuse("targets_window", "there are no targets; allowed: with `targets`");
        }
        let measure_s = spec.phases.measure_s;
        if !window.fits(measure_s) {
            let message =
                format!("found `{window}`; allowed: within `phases.measure_s`, {measure_s}");
            return refuse("targets_window", &message);
        }
    }
    if *search != Search::default() && !spec.searches_rate() {
        let message = "no rate is searched for; allowed: with `answer: {highest: rate}`, in an \
                       open loop without `load.rate`";
        return refuse("search", message);
    }
    if let Some(most) = search.max_rate.filter(|it| *it < search.min_rate) {
        let message = format!("found {most}; allowed: `min_rate`, {}, or more", search.min_rate);
        return refuse("search.max_rate", &message);
    }
    if !added_repeats.is_empty() && spec.searches_rate() {
        let message = "a search chooses each rate by the trials before it, so it takes no more \
                       repeats; allowed: a new run";
        return refuse("added_repeats", message);
    }
    Ok(())
}
