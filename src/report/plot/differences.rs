//! Names every setting that differs between the marks of a chart.
//!
//! A setting that changes only together with another one needs no axis or series of its own. Unless
//! the figure names it, a reader takes the other one for the cause.

use super::Kind;
use super::chart::Chart;
use super::marks::Marker;
use crate::collect::distinct;
use crate::tidy::{Role, Setting};
use crate::words::{first_few, list};

/// In the caption and the CSV file, and below the legend if nothing else in the figure does.
pub(super) fn name(marker: &Marker<'_>, chart: &mut Chart) {
    let (settings, query) = (&marker.table.settings, &marker.query);
    let rows = Vec::from_iter(marker.cells.iter().map(|it| it[0]));
    let varies = |it: &&Setting| Setting::count(&[it], &rows) > 1;
    let texts = |it: &Setting| {
        let text = |row: &usize| it.at(*row).map(|it| it.text.clone()).unwrap_or_default();
        Vec::from_iter(rows.iter().map(text))
    };
    let (placed, mut named, mut hidden) = (query.placed(), Vec::new(), Vec::new());
    let is_placed = |of: &Setting| placed.iter().any(|it| texts(it) == texts(of));
    for axis in settings.axes().filter(varies) {
        chart.settings.push((axis.name.clone(), rows.iter().copied().zip(texts(axis)).collect()));
        let parts = settings.0.iter().filter(|it| it.axis == axis.name && it.role != Role::Axis);
        let (shared, parts): (Vec<_>, Vec<_>) = parts.filter(varies).partition(|it| it.is_shared());
        let numbers = parts.iter().filter(|it| it.role == Role::Piece && it.is_numeric);
        named.push(match list(numbers.map(|it| last(it))) {
            numbers if numbers.is_empty() => axis.name.clone(),
            numbers => format!("{} ({numbers})", axis.name),
        });
        if is_placed(axis) || axis.name == "load" && query.has_found_rates {
            continue;
        }
        let has_numbers = shared.iter().any(|it| is_placed(it));
        match placed.iter().any(|it| it.axis == axis.name) {
            true => hidden.extend(parts.into_iter().filter(|it| !(has_numbers && it.is_numeric))),
            false => hidden.push(axis),
        }
    }
    chart.notes.extend((!named.is_empty()).then(|| format!("Varied: {}.", named.join(", "))));
    // Left alone, a trade-off names its curves, points and panels by all their settings.
    if chart.kind == Kind::Tradeoff && query.asked_by == 0 && query.panels.is_empty() {
        return;
    }
    let remark = |it: &Setting| {
        let values =
            texts(it).into_iter().map(|it| if it.is_empty() { "unset".into() } else { it });
        format!("Also varies: {} ({}).", last(it), first_few(&distinct(values)))
    };
    chart.remarks = distinct(hidden.into_iter().filter(|it| !is_placed(it)).map(remark));
}

/// A number within the value of an axis needs only its own name.
fn last(setting: &Setting) -> &str {
    let own = setting.name.strip_prefix(&setting.axis).and_then(|it| it.strip_prefix('.'));
    own.filter(|_| setting.is_numeric).unwrap_or(&setting.name)
}
