//! When times that the trial has cut off, or could not take, leave no verdict.

use super::choices::{Choice, Table};
use super::conditions::failures_at;
use super::decide::Row;
use super::doubts::{Doubt, choice, leads};
use super::figure::Figure;
use super::wanted::{Condition, Goal, Limit, Order};
use crate::measure::{
    DETECTED_BY_ALL_S, DETECTION_TIME_S, MISTAKEN_OBSERVERS, MISTAKES_PER_PEER_HOUR,
    UNDETECTED_DEATHS,
};
use crate::trial::{RunInfo, Trial};

pub(super) const TOO_SOON: &str = "was not watched as long as";
const UNDETECTED: Figure = Figure::Measure(UNDETECTED_DEATHS);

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
        let lacking = table.choices.iter().find_map(|it| count(it, of))?;
        let (title, cause) = (of.title(), lacking.title());
        if in_each(of) && (of.is_rare() || *of == asked.figure) {
            let all = table.choices.iter().flat_map(|it| it.at.iter().flatten());
            let watch = lacking.example(all);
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

    /// Of a mean of times, some of which the trial has cut off. Older results tell none: 0.
    pub(super) fn lower_bound(&self, trial: &Trial) -> Option<f64> {
        let Figure::Measure(quantity) = self else { return None };
        self.left_out(trial).filter(|_| *quantity != MISTAKES_PER_PEER_HOUR)?;
        let bound = trial.measures.iter().find_map(|it| it.lower_bounds.get(quantity.name));
        Some(bound.copied().unwrap_or_default())
    }

    fn at_least(&self, trial: &Trial) -> f64 {
        self.lower_bound(trial).or_else(|| self.of(trial)).unwrap_or_default()
    }

    /// Of a count: one of its cases in brackets, or nothing.
    pub(super) fn example<'a>(&self, trials: impl IntoIterator<Item = &'a &'a Trial>) -> String {
        let all = trials.into_iter().flat_map(|it| &it.measures);
        let mut own = all.filter(|it| matches!(self, Figure::Measure(of) if of.name == it.name));
        own.find_map(|it| it.example.as_ref()).map(|it| format!(" ({it})")).unwrap_or_default()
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

/// Of a mean of times that were cut off, only a lower bound is known. A choice is out only if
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
    let is_cut = |of: &Figure, all: &[&Trial]| all.iter().any(|it| of.lower_bound(it).is_some());
    let may_keep = |it: &Choice<'_>, limit: &Limit, load: usize| {
        let (trials, of) = (&it.at[load], &limit.figure);
        let is_implied = !stated(limit)
            && is_cut(&asked.figure, trials)
            && trials.iter().any(|it| asked.figure.left_out(it).as_ref() == Some(of));
        let has_room = |least: f64| least < limit.value || limit.allows(least);
        is_implied
            || is_cut(of, trials) && trials.iter().any(|it| has_room(of.at_least(it)))
            || failures_at(table, it, std::slice::from_ref(limit), load).is_empty()
    };
    let may_be_better = |(own, best): (&Vec<&Trial>, &Vec<&Trial>)| {
        let time = |it| asked.figure.at_least(it);
        asked.order == Order::Highest
            || own.iter().any(|own| best.iter().any(|best| time(own) < time(best)))
    };
    let may_win = |row: &Row, it: &Choice<'_>| match first {
        None => true,
        Some(first) if it.at.iter().any(|it| is_cut(&asked.figure, it)) => {
            choice(table, first).is_some_and(|best| it.at.iter().zip(&best.at).any(may_be_better))
        }
        Some(first) => !leads(asked, first, row) || leads(asked, row, first),
    };
    rows.iter().find_map(|row| {
        let it = choice(table, row).filter(|it| !table.meets(it, limits) && may_win(row, it))?;
        let (_, of) = asked.figures().find(|(_, of)| it.at.iter().any(|it| is_cut(of, it)))?;
        let mut loads = (0..it.at.len()).filter(|load| !it.at[*load].is_empty());
        let is_open = loads.all(|load| limits.iter().all(|limit| may_keep(it, limit, load)));
        let (name, example) = (&it.name, UNDETECTED.example(it.at.iter().flatten()));
        is_open.then(|| match of.is_of_detection() {
            true => (
                format!("No verdict: a death {TOO_SOON} {name} may take to detect it{example}."),
                "Raise `restart_after_s` or `measure_s`, and let deaths lie further apart.",
            ),
            false => (
                format!("No verdict: {} {TOO_SOON} {name} may take.", of.title()),
                "Let the trial go on longer after its faults have ended.",
            ),
        })
    })
}

/// What to do if no trial has the figure that was asked for.
pub(super) fn how_to_measure(info: &RunInfo) -> &'static str {
    let goal = info.answer.as_ref().and_then(|it| it.goal().ok());
    match goal.is_some_and(|it| it.figure.is_of_detection()) {
        true => "Kill a node that the others still hear, and long before the trial ends.",
        false => "See measures.csv for what was measured.",
    }
}
