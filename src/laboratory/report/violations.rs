//! Why a promise counts as broken: the few operations that show it, for the summary and the page.

use super::group::{Group, Names, load_name};
use super::trial::Violation;
use serde::Serialize;

/// The summary shows so many; the page shows all.
const SHOWN: usize = 5;

#[derive(Serialize)]
pub(super) struct Example {
    /// Which choice broke which promise, and how.
    title: String,
    /// A line for each operation.
    timeline: String,
}

/// One for each cell and promise: that of the first repeat that has any.
pub(super) fn examples(groups: &[Group<'_>], names: &Names) -> Vec<Example> {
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
        };
        first.into_iter().map(example).collect::<Vec<_>>()
    };
    groups.iter().flat_map(of_group).collect()
}

/// For the summary; empty where every promise was kept.
pub(super) fn text(groups: &[Group<'_>], names: &Names) -> String {
    let examples = examples(groups, names);
    if examples.is_empty() {
        return String::new();
    }
    let mut text = "\nBroken promises, each with the fewest operations that show it\n".to_string();
    for Example { title, timeline } in examples.iter().take(SHOWN) {
        text.push_str(&format!("{title}\n{timeline}"));
    }
    if examples.len() > SHOWN {
        text.push_str(&format!("and {} more in report.html\n", examples.len() - SHOWN));
    }
    text
}
