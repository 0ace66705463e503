//! When times that the trial has cut off, or could not take, leave no verdict.

use super::choices::{Choice, Table};
use super::decide::Row;
use super::doubts::{Doubt, choice};
use super::figure::Figure;
use super::wanted::Goal;
use crate::measure::{DETECTED_BY_ALL_S, DETECTION_TIME_S, MISTAKEN_OBSERVERS};
use crate::trial::Trial;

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
    let next = "Let deaths last longer, other faults end, and the trial go on after them.";
    Some((format!("No verdict: {why}."), next))
}

impl Figure {
    /// Of a detection time: the share of the observers that gave none, since they were mistaken.
    pub(crate) fn untimed(&self, trials: &[&Trial]) -> f64 {
        let applies = matches!(self, Figure::Measure(DETECTION_TIME_S | DETECTED_BY_ALL_S));
        let all = trials.iter().flat_map(|it| &it.measures);
        let all = all.filter(|it| applies && it.name == MISTAKEN_OBSERVERS.name);
        all.clone().map(|it| it.value).sum::<f64>()
            / all.map(|it| it.samples).sum::<u64>().max(1) as f64
    }
}

/// Where a node falls silent before it dies, a slow detector is timed with the rest of its timeout,
/// and a quick one not at all.
pub(super) fn was_too_quick(asked: &Goal, table: &Table<'_>, passing: &[Row]) -> Option<Doubt> {
    let mut choices = passing.iter().filter_map(|row| choice(table, row));
    let first = choices.next()?;
    let of = |trials: &[&Trial]| {
        let time = asked.figure.middle(&table.values(&asked.figure, trials));
        (time, time.unwrap_or_default() * (1.0 - asked.figure.untimed(trials)))
    };
    let turns = |(own, best): (&Vec<&Trial>, &Vec<&Trial>)| {
        let is_behind = of(own).0.is_none() || of(own).0 >= of(best).0;
        asked.figure.untimed(own) > 0.0 && is_behind && of(own).1 < of(best).1
    };
    let rival = &choices.find(|it| it.at.iter().zip(&first.at).any(turns))?.name;
    let sentence =
        format!("No verdict: {rival} held nodes for dead before they died, which gives no time.");
    Some((sentence, "Kill nodes while their links and clocks are sound."))
}
