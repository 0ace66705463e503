//! When times that the trial has cut off, or could not take, leave no verdict.

use super::choices::{Choice, Table};
use super::decide::Row;
use super::doubts::{Doubt, choice, leads};
use super::figure::Figure;
use super::wanted::{Goal, Limit};
use crate::measure::{DETECTED_BY_ALL_S, DETECTION_TIME_S, MISTAKEN_OBSERVERS};
use crate::trial::{FaultWindow, RunInfo, Trial};

/// The time that is compared is known of no choice. Or some are out for lasting mistakes, and the
/// `first` may only have made them later, so that they were younger at the end.
pub(super) fn never_ended(
    asked: &Goal,
    table: &Table<'_>,
    first: Option<&Choice<'_>>,
) -> Option<Doubt> {
    let count =
        |it: &Choice<'_>, of: &Figure| it.at.iter().flatten().find_map(|it| of.left_out(it));
    let in_each = |of: &Figure| table.choices.iter().all(|it| count(it, of).is_some());
    let length = Figure::Measure(crate::measure::MISTAKE_DURATION_S);
    let why = asked.figures().find_map(|(_, of)| {
        let cause = table.choices.iter().find_map(|it| count(it, of))?.title();
        let title = of.title();
        if in_each(of) && (of.is_rare() || *of == asked.figure) {
            return Some(format!("{title} is unknown for each choice because of {cause}"));
        }
        let is_open = first.map_or(in_each(&length), |it| count(it, &length).is_some());
        let rest = first.map_or("the others", |it| &it.name);
        (of.is_rare() && is_open)
            .then(|| format!("some choices made {cause}, and those of {rest} had not ended either"))
    })?;
    let next =
        "Let deaths last longer and lie apart, other faults end, and the trial go on after them.";
    Some((format!("No verdict: {why}."), next))
}

impl Figure {
    fn is_of_detection(&self) -> bool {
        matches!(self, Figure::Measure(DETECTION_TIME_S | DETECTED_BY_ALL_S))
    }

    /// Of a detection time: the share of the observers that gave none, since they were mistaken.
    pub(crate) fn untimed(&self, trials: &[&Trial]) -> f64 {
        let all = trials.iter().flat_map(|it| &it.measures);
        let all = all.filter(|it| self.is_of_detection() && it.name == MISTAKEN_OBSERVERS.name);
        all.clone().map(|it| it.value).sum::<f64>()
            / all.map(|it| it.samples).sum::<u64>().max(1) as f64
    }
}

/// Where a node falls silent before it dies, a slow detector is timed with the rest of its timeout,
/// and a quick one not at all.
pub(super) fn was_too_quick(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    rows: &[Row],
) -> Option<Doubt> {
    let mut choices = rows.iter().filter_map(|row| choice(table, row));
    let first = choices.next()?;
    let turns = |figure: &Figure, (own, best): (&Vec<&Trial>, &Vec<&Trial>)| {
        let time = |trials| figure.middle(&table.values(figure, trials));
        let with_zeros = |it| time(it).unwrap_or_default() * (1.0 - figure.untimed(it));
        let is_behind = time(own).is_none() || time(own) >= time(best);
        figure.untimed(own) > 0.0 && is_behind && with_zeros(own) < with_zeros(best)
    };
    let others = Vec::from_iter(limits.iter().filter(|it| !it.figure.is_of_detection()).cloned());
    let may_be_better = |rival: &&Choice<'_>| {
        let is_out = !table.meets(rival, limits);
        let mut deciding =
            asked.figures().map(|it| it.1).filter(|it| is_out || **it == asked.figure);
        table.meets(rival, &others)
            && deciding.any(|of| rival.at.iter().zip(&first.at).any(|it| turns(of, it)))
    };
    let rival = &choices.find(may_be_better)?.name;
    let sentence =
        format!("No verdict: {rival} held nodes for dead before they died, which gives no time.");
    Some((sentence, "Kill nodes while their links and clocks are sound."))
}

/// A death that is shorter than a limit on its detection cannot show that a choice misses it.
pub(super) fn ended_too_soon(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    rows: &[Row],
) -> Option<Doubt> {
    let first = rows.first().filter(|it| it.judged.failures.is_empty());
    let is_cut_short = |limit: &Limit, trial: &Trial| {
        limit.figure.is_of_detection()
            && limit.figure.of(trial).is_none()
            && least_watched_s(trial).is_some_and(|it| it < limit.value)
    };
    let is_open = |it: &&Choice<'_>| {
        let (open, others): (Vec<_>, Vec<_>) = limits
            .iter()
            .cloned()
            .partition(|limit| it.at.iter().flatten().any(|it| is_cut_short(limit, it)));
        !open.is_empty() && !table.meets(it, limits) && table.meets(it, &others)
    };
    let may_win = rows
        .iter()
        .filter(|row| first.is_none_or(|it| !leads(asked, it, row) || leads(asked, row, it)));
    let name = &may_win.filter_map(|row| choice(table, row)).find(is_open)?.name;
    let sentence =
        format!("No verdict: a death was not watched as long as {name} may take to detect it.");
    Some((sentence, "Raise `restart_after_s` or `measure_s`, and let deaths lie further apart."))
}

/// The shortest time from a death until the node was back, an observer dead, or the trial over.
/// Of repeated deaths, one that the end cuts short does not count.
fn least_watched_s(trial: &Trial) -> Option<f64> {
    let deaths = || trial.faults.iter().filter(|it| it.ends_a_node());
    let is_repeated =
        |one: &FaultWindow| deaths().any(|it| it.node == one.node && it.to_s < one.to_s);
    let watched = deaths().filter(|it| it.to_s < trial.measured_s || !is_repeated(it));
    let overlaps = deaths().flat_map(|one| {
        let meanwhile = deaths().filter(|it| (one.from_s + 0.05..one.to_s).contains(&it.from_s));
        meanwhile.map(|it| it.from_s - one.from_s)
    });
    watched.map(|it| it.to_s - it.from_s).chain(overlaps).reduce(f64::min)
}

/// What to do if no trial has the figure that was asked for.
pub(super) fn how_to_measure(info: &RunInfo) -> &'static str {
    let goal = info.answer.as_ref().and_then(|it| it.goal().ok());
    match goal.is_some_and(|it| it.figure.is_of_detection()) {
        true => "Kill a node that the others still hear, and long before the trial ends.",
        false => "See measures.csv for what was measured.",
    }
}
