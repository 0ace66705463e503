//! When times that the trial has cut off leave no verdict.

use super::choices::{Choice, Table};
use super::doubts::Doubt;
use super::figure::Figure;
use super::wanted::Goal;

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
