//! The field `exclude`: combinations of the axes that do not run.

use super::Planned;
use super::only::keep;
use crate::common::error::SpecError;
use crate::settings::parse::Source;

/// Drops the cells that match one of the rules. Each rule is a list of filters, as under `only`.
pub fn apply(
    source: &Source,
    mut cells: Vec<Planned>,
    rules: &[Vec<String>],
) -> Result<Vec<Planned>, SpecError> {
    let matched = rules.iter().map(|rule| keep(source, cells.clone(), rule, "exclude:"));
    let excluded = matched.collect::<Result<Vec<_>, _>>()?.concat();
    let is_same = |a: &Planned, b: &Planned| (&a.cell, a.records) == (&b.cell, b.records);
    cells.retain(|it| !excluded.iter().any(|other| is_same(it, other)));
    match cells.is_empty() {
        true => Err(source.error("exclude", "no trial is left; allowed: rules that leave some")),
        false => Ok(cells),
    }
}
