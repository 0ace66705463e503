//! Why a promise counts as broken: the few operations that show it, for the summary and the page.

use crate::metric::recorded::PROMISES;
use crate::record::{RunInfo, Violation};
use crate::tidy::cells::{Group, Names, load_name};
use crate::verdict::Question;
use crate::verdict::goal::{Goal, metrics_named};
use serde::Serialize;

/// The summary shows so many; the page shows all.
const SHOWN: usize = 5;

#[derive(Serialize)]
pub(crate) struct Example {
    /// Which choice broke which promise, and how.
    title: String,
    /// A line for each operation.
    timeline: String,
    is_asked: bool,
}

/// One for each cell and promise: that of the first repeat that has any. Promises that the
/// experiment asks for come first.
pub(crate) fn examples(info: &RunInfo, groups: &[Group<'_>], names: &Names) -> Vec<Example> {
    let (goal, expected) = (info.goal(), info.expected());
    let asked = Vec::from_iter(goal.iter().flat_map(Goal::metrics).chain(metrics_named(&expected)));
    let is_asked = |promise: &str| {
        PROMISES.iter().any(|(name, it)| *name == promise && asked.iter().any(|of| *of == it))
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
pub(crate) fn text(info: &RunInfo, groups: &[Group<'_>], names: &Names) -> String {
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
