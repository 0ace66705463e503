//! When times that the trial has cut off, or could not take, leave no verdict.

use super::choices::{Choice, Table};
use super::conditions::failures_at;
use super::decide::Row;
use super::doubts::{Doubt, choice, leads};
use super::figure::Figure;
use super::wanted::{Condition, Goal, Limit};
use crate::measure::{DETECTED_BY_ALL_S, DETECTION_TIME_S, MISTAKEN_OBSERVERS, UNDETECTED_DEATHS};
use crate::trial::{FaultWindow, RunInfo, Trial};

pub(super) const UNDETECTED: Figure = Figure::Measure(UNDETECTED_DEATHS);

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
            let all = table.choices.iter().flat_map(|it| it.at.iter().flatten());
            let watch = shortest_watch(all).filter(|_| of.is_of_detection()).unwrap_or_default();
            return Some(format!("{title} is unknown for each choice because of {cause}{watch}"));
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

    /// Of a detection time: its mean, had each undetected death been detected when its watch ended.
    fn at_least(&self, trial: &Trial) -> f64 {
        let Figure::Measure(quantity) = self else { return 0.0 };
        let timed = trial.measures.iter().find(|it| it.name == quantity.name);
        let (mean_s, count) = timed.map_or((0.0, 0.0), |it| (it.value, it.samples as f64));
        let watched_s = least_watched(trial).map_or(0.0, |it| it.1);
        let with = |more: f64| (mean_s * count + watched_s * more) / (count + more).max(1.0);
        let missed = UNDETECTED.of(trial).unwrap_or_default();
        // All these observers may have missed the same death.
        let fewest = if *quantity == DETECTED_BY_ALL_S { missed.min(1.0) } else { missed };
        with(missed).min(with(fewest))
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

/// With undetected deaths, only a lower bound of a detection time is known. A choice is out only if
/// even that misses a limit, or is behind the winner.
pub(super) fn ended_too_soon(
    asked: &Goal,
    table: &Table<'_>,
    limits: &[Limit],
    (rows, info): (&[Row], &RunInfo),
) -> Option<Doubt> {
    let first = rows.first().filter(|it| it.judged.failures.is_empty());
    let stated = info.answer.as_ref().and_then(|it| it.goal().ok());
    let stated = |limit: &Limit| {
        stated.iter().any(|it| it.conditions.contains(&Condition::Limit(limit.clone())))
    };
    let may_keep = |it: &Choice<'_>, limit: &Limit, load: usize| match &it.at[load] {
        _ if limit.figure == UNDETECTED && asked.figure.is_of_detection() && !stated(limit) => true,
        trials if limit.figure.is_of_detection() && trials.iter().any(|it| has_missed(it)) => {
            trials.iter().any(|it| limit.allows(limit.figure.at_least(it)))
        }
        _ => failures_at(table, it, std::slice::from_ref(limit), load).is_empty(),
    };
    let may_be_quicker = |(own, best): (&Vec<&Trial>, &Vec<&Trial>)| {
        let time = |it| asked.figure.at_least(it);
        own.iter().any(|own| best.iter().any(|best| time(own) < time(best)))
    };
    let may_win = |row: &Row, it: &Choice<'_>| match first {
        None => true,
        Some(first) if asked.figure.is_of_detection() => {
            choice(table, first).is_some_and(|best| it.at.iter().zip(&best.at).any(may_be_quicker))
        }
        Some(first) => !leads(asked, first, row) || leads(asked, row, first),
    };
    let sentence = rows.iter().find_map(|row| {
        let it = choice(table, row).filter(|it| !table.meets(it, limits) && may_win(row, it))?;
        let watch = shortest_watch(it.at.iter().flatten())?;
        let mut loads = (0..it.at.len()).filter(|load| !it.at[*load].is_empty());
        loads.all(|load| limits.iter().all(|limit| may_keep(it, limit, load))).then(|| {
            format!("a death was not watched as long as {} may take to detect it{watch}", it.name)
        })
    })?;
    let next = "Raise `restart_after_s` or `measure_s`, and let deaths lie further apart.";
    Some((format!("No verdict: {sentence}."), next))
}

fn has_missed(trial: &Trial) -> bool {
    UNDETECTED.of(trial) > Some(0.0)
}

/// The death with the shortest time until the node was back, an observer dead, or the trial over.
fn least_watched(trial: &Trial) -> Option<(&FaultWindow, f64)> {
    let deaths = || trial.faults.iter().filter(|it| it.ends_a_node());
    let watched = deaths().map(|one| {
        let later = deaths().map(|it| it.from_s).filter(|it| *it >= one.from_s + 0.05);
        (one, later.fold(one.to_s, f64::min) - one.from_s)
    });
    watched.min_by(|a, b| a.1.total_cmp(&b.1))
}

/// Names that death in brackets. None: no trial has missed one.
pub(super) fn shortest_watch<'a>(
    trials: impl IntoIterator<Item = &'a &'a Trial>,
) -> Option<String> {
    let all = trials.into_iter().filter(|it| has_missed(it)).filter_map(|it| least_watched(it));
    let (FaultWindow { what, node, from_s, .. }, for_s) = all.min_by(|a, b| a.1.total_cmp(&b.1))?;
    Some(format!(" (shortest watch: {what} {node} at {from_s:.1} s, for {for_s:.1} s)"))
}

/// What to do if no trial has the figure that was asked for.
pub(super) fn how_to_measure(info: &RunInfo) -> &'static str {
    let goal = info.answer.as_ref().and_then(|it| it.goal().ok());
    match goal.is_some_and(|it| it.figure.is_of_detection()) {
        true => "Kill a node that the others still hear, and long before the trial ends.",
        false => "See measures.csv for what was measured.",
    }
}
