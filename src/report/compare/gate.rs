//! The two sides of one interleaved run: the trials with one value of an axis against those with
//! another.

use super::terms::Terms;
use super::trust::difference_on;
use super::{Difference, Guard};
use crate::collect::distinct;
use crate::record::{Run, TWIN_LABEL, Trial};
use crate::tidy::cases::{of_records, settings};
use crate::tidy::{Level, Setting};
use crate::verdict::{Reason, looks};
use serde_json::Value;

/// Which trials of a run are compared. What is left out follows from the run's matrix.
#[derive(Clone, Debug, Default)]
pub struct Split {
    pub axis: Option<String>,
    pub before: Option<String>,
    pub after: Option<String>,
}

/// Compares two values of an axis. `spec` is the run's experiment file.
///
/// # Errors
/// If it is unclear which trials are meant: says what is allowed.
pub fn difference_within(
    run: &Run,
    spec: &Value,
    split: &Split,
    guards: &[Guard],
) -> Result<Difference, String> {
    let settings = settings(&of_records(&run.trials));
    let matrix = Vec::from_iter(spec["matrix"].as_object().into_iter().flatten());
    let axis = settings.axis(split.axis.as_deref().map_or_else(|| usual_axis(&matrix), Ok)?)?;
    let is_own = |name: &str| settings.axis(name).is_ok_and(|it| it.name == axis.name);
    let listed = matrix.iter().find(|it| is_own(it.0)).and_then(|it| it.1.as_array());
    let [before, after] = sides(axis, listed.map_or(&[], |it| it), split)?;
    let runs = [before, after].map(|side| {
        let is_on_side = |(row, trial): &(usize, &Trial)| {
            axis.at(*row).is_some_and(|it| it.rank == side.rank)
                && !trial.cell.labels.contains_key(TWIN_LABEL)
        };
        let trials = run.trials.iter().enumerate().filter(is_on_side);
        let mut part = run.with(trials.map(|it| it.1.clone()).collect());
        part.trials.iter_mut().for_each(|it| drop(it.cell.labels.remove(&axis.name)));
        part
    });
    let runs = runs.each_ref();
    let terms = Terms::of_sides(runs);
    let mut found = difference_on(runs, guards, terms)?;
    let name = |side: &Level| match run.info.builds.get(&side.text) {
        Some(build) if axis.name == "binary" => format!("{} (commit {})", side.text, build.commit),
        _ => side.text.clone(),
    };
    found.notes.insert(0, format!("{}: from {} to {}", axis.name, name(before), name(after)));
    found.notes.extend(looks(&run.design, terms.share));
    found.trust.advice = Reason::NearLimit.advice_for(None, run).text(run);
    Ok(found)
}

/// That of builds, that of named configurations, or the only one.
fn usual_axis<'a>(matrix: &[(&'a String, &Value)]) -> Result<&'a str, String> {
    let varied = matrix.iter().filter(|it| it.1.as_array().is_some_and(|it| it.len() > 1));
    let names = Vec::from_iter(varied.map(|it| it.0.as_str()));
    match (["binary", "cluster"].into_iter().find(|it| names.contains(it)), &names[..]) {
        (Some(name), _) | (_, &[name]) => Ok(name),
        (_, []) => Err("this run varies nothing; allowed: two runs, or one with an axis such as \
                        `binary`"
            .to_string()),
        _ => Err(format!("this run has several axes; allowed: --axis with {}", names.join(" or "))),
    }
}

/// Before and after. By default, before is the value that the matrix lists first.
fn sides<'a>(axis: &'a Setting, listed: &[Value], split: &Split) -> Result<[&'a Level; 2], String> {
    let levels = || axis.levels.iter().flatten();
    let texts = distinct(levels().map(|it| it.text.as_str()));
    let refusal = |what: String| format!("{what}; `{}` has: {}", axis.name, texts.join("; "));
    let find = |name: &String| levels().find(|it| it.is_called(name));
    let given = |name: &Option<String>| {
        let found = name.as_ref().map(|it| find(it).ok_or(format!("no trial has `{it}`")));
        found.transpose().map_err(refusal)
    };
    let other = |of: &Level| levels().find(|it| it.rank != of.rank).filter(|_| texts.len() == 2);
    let first = || {
        let names = Vec::from_iter(listed.iter().map(name_of));
        names.first().filter(|it| !names[1..].contains(it)).and_then(find)
    };
    let (before, after) = (given(&split.before)?, given(&split.after)?);
    let before = before.or_else(|| after.and_then(other)).or_else(first);
    match before.zip(after.or_else(|| other(before?))) {
        Some((before, after)) if before.rank != after.rank => Ok([before, after]),
        _ => Err(refusal("name two values with --before and --after".to_string())),
    }
}

/// What a filter would call a value of the matrix.
fn name_of(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Object(named) if named.len() == 1 => named.keys().cloned().collect(),
        Value::Array(all) => Vec::from_iter(all.iter().map(name_of)).join(","),
        other => other.to_string(),
    }
}
