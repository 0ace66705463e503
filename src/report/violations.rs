//! Why a promise counts as broken: the few operations that show it, for the summary and the page.

use super::answer::{Figure, figures};
use super::group::{Group, Names, load_name};
use super::measure::PROMISES;
use super::trial::{RunInfo, Violation};
use serde::Serialize;

/// The summary shows so many; the page shows all.
const SHOWN: usize = 5;

#[derive(Serialize)]
pub(super) struct Example {
    /// Which choice broke which promise, and how.
    title: String,
    /// A line for each operation.
    timeline: String,
    is_asked: bool,
}

/// One for each cell and promise: that of the first repeat that has any. Promises that the
/// experiment asks for come first.
pub(super) fn examples(info: &RunInfo, groups: &[Group<'_>], names: &Names) -> Vec<Example> {
    let goal = info.answer.as_ref().and_then(|it| it.goal().ok());
    let expected = info.expect.as_ref().and_then(|it| it.parse().ok()).unwrap_or_default();
    let asked = goal.iter().flat_map(|it| it.figures()).map(|it| it.1).chain(figures(&expected));
    let asked: Vec<&Figure> = asked.collect();
    let is_asked = |promise: &str| {
        PROMISES.iter().any(|(name, it)| *name == promise && asked.contains(&&Figure::Measure(*it)))
    };
    let of_group = |group: &Group<'_>| {
        let mut first: Vec<(&str, &Violation)> = Vec::new();
        for trial in &group.all {
            for violation in &trial.violations {
                if first.iter().all(|(_, known)| known.promise != violation.promise) {
                    first.push((&trial.id, violation));
                }
            }
        }
        let cell = format!("{}, {}", names.line(group.cell), load_name(group.cell.mode));
        let example = |(id, it): (&str, &Violation)| Example {
            title: format!("{cell}: not `{}`: {} (trial {id})", it.promise, it.reason),
            timeline: it.timeline.clone(),
            is_asked: is_asked(&it.promise),
        };
        first.into_iter().map(example).collect::<Vec<_>>()
    };
    let mut all: Vec<Example> = groups.iter().flat_map(of_group).collect();
    all.sort_by_key(|it| !it.is_asked);
    all
}

/// For the summary; empty where every promise was kept.
pub(super) fn text(info: &RunInfo, groups: &[Group<'_>], names: &Names) -> String {
    let examples = examples(info, groups, names);
    if examples.is_empty() {
        return String::new();
    }
    let mut text = "\nBroken promises, each with the fewest operations that show it\n".to_string();
    for Example { title, timeline, .. } in examples.iter().take(SHOWN) {
        text.push_str(&format!("{title}\n{timeline}"));
    }
    if examples.len() > SHOWN {
        text.push_str(&format!("and {} more in report.html\n", examples.len() - SHOWN));
    }
    text
}
