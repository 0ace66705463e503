//! The summary's tables of measures: what each cell reached, and how far two backends are apart.

use super::group::{Group, Names};
use super::measure::{self, Measure};
use super::measured::{self, Measured};
use super::number::{self, NONE};
use super::text::{Align, Column, TextTable, wrap};
use super::trial::{Mode, Trial};

/// Letters of a heading's line before the name goes on in the next one.
const HEADING: usize = 14;

/// All tables of measures, each with its title; nothing of a run without any.
pub(super) fn text(trials: &[Trial], groups: &[Group<'_>], names: &Names, width: usize) -> String {
    let kinds = measured::kinds(trials);
    if kinds.is_empty() {
        return String::new();
    }
    let mut text = "\nMeasures\n".to_string();
    push_fitting(&mut text, groups, names, &kinds, width);
    let gaps = gap_table(groups, names, &kinds);
    if let Some(gaps) = gaps {
        text.push_str("\nGap between the backends\n");
        text.push_str(&gaps.render(width));
    }
    text
}

/// What each measure is and what its expected value comes from, one note each.
pub(super) fn notes(trials: &[Trial]) -> Vec<(String, String)> {
    let mut notes = Vec::new();
    for kind in measured::kinds(trials) {
        let all = trials.iter().flat_map(|trial| &trial.measures);
        let own = all.filter(|measure| measure.name == kind.name);
        let sources =
            crate::group::distinct(own.filter_map(|it| Some(&it.expected.as_ref()?.source[..])));
        let lead = if sources.is_empty() { "" } else { "; expected: " };
        let source = format!("{lead}{}", sources.join("; or "));
        notes.push(("measure".to_string(), format!("{}: {}{source}", kind.name, kind.about)));
    }
    notes.extend(forgotten(trials).map(|text| ("history".to_string(), text)));
    notes
}

/// Says where a history was too long to be judged whole.
fn forgotten(trials: &[Trial]) -> Option<String> {
    let shares = trials.iter().filter_map(|trial| Some((&trial.id, trial.judged.share?)));
    let (id, share) = shares.min_by(|a, b| a.1.total_cmp(&b.1))?;
    let percent = number::significant(100.0 * share);
    Some(format!(
        "too long to judge every key: promises and stale reads are those of a part of the keys, \
         {percent} % in trial {id}"
    ))
}

/// As many measures beside each other as fit; the others beneath, with the same rows.
fn push_fitting(
    text: &mut String,
    groups: &[Group<'_>],
    names: &Names,
    kinds: &[&Measure],
    width: usize,
) {
    let mut shown = kinds.len();
    let mut table = measure_table(groups, names, kinds).render(width);
    while shown > 1 && widest(&table) > width {
        shown -= 1;
        table = measure_table(groups, names, &kinds[..shown]).render(width);
    }
    text.push_str(&table);
    if shown < kinds.len() {
        text.push('\n');
        push_fitting(text, groups, names, &kinds[shown..], width);
    }
}

fn widest(table: &str) -> usize {
    table.lines().map(|line| line.chars().count()).max().unwrap_or(0)
}

fn measure_table(groups: &[Group<'_>], names: &Names, kinds: &[&Measure]) -> TextTable {
    let mut columns = coordinate_columns(groups);
    for kind in kinds {
        columns.push(Column::headed(heading(kind), Align::Right));
        columns.push(Column::new("to the", "expected", Align::Right, 0));
    }
    // It gives way only where not even one measure fits beside it.
    columns.push(Column::new("", "trials", Align::Right, u8::from(kinds.len() == 1)));
    let mut table = TextTable::new(columns);
    for group in groups {
        let found: Vec<_> = kinds.iter().map(|kind| measured::of(group, &kind.name)).collect();
        if found.iter().all(Option::is_none) {
            continue;
        }
        let mut cells = coordinates(group, names);
        cells.extend(found.iter().flat_map(|found| match found {
            Some(found) => [found.number(), gap_to_expected(found)],
            None => [NONE.to_string(), String::new()],
        }));
        cells.push(group.trials.len().to_string());
        table.row(cells);
        if found.iter().any(|found| !spread(found.as_ref()).is_empty()) {
            let mut cells = vec![String::new(); coordinate_columns(groups).len()];
            cells.extend(found.iter().flat_map(|found| [spread(found.as_ref()), String::new()]));
            cells.push(String::new());
            table.row(cells);
        }
    }
    table
}

/// What tells the rows apart always stays.
fn coordinate_columns(groups: &[Group<'_>]) -> Vec<Column> {
    let one_workload = groups.iter().all(|it| it.cell.workload == groups[0].cell.workload);
    let one_mode = groups.iter().all(|it| it.cell.mode == groups[0].cell.mode);
    vec![
        Column::new("", "R,W", Align::Left, 0),
        Column::new("", "with", Align::Left, 0),
        Column::new("", "workload", Align::Left, 2 * u8::from(one_workload)),
        Column::new("offered", "1/s", Align::Right, 2 * u8::from(one_mode)),
    ]
}

fn coordinates(group: &Group<'_>, names: &Names) -> Vec<String> {
    let cell = group.cell;
    let offered = match cell.mode {
        Mode::Open { rate } => number::count(rate),
        Mode::Closed { outstanding } => format!("closed {outstanding}"),
        Mode::Idle => NONE.to_string(),
    };
    vec![names.levels(cell), names.labels(cell), cell.workload.clone(), offered]
}

/// The name in short lines, then the unit.
fn heading(kind: &Measure) -> String {
    wrap(&kind.words(), 0, 0, HEADING) + &kind.unit
}

/// Empty where nothing was expected, so that a column without any vanishes.
fn gap_to_expected(found: &Measured<'_>) -> String {
    match (found.expected, found.gap()) {
        (None, _) => String::new(),
        (Some(_), Some(gap)) => number::difference(gap),
        (Some(_), None) if found.value == 0.0 => number::difference(0.0),
        (Some(_), None) => NONE.to_string(),
    }
}

fn spread(found: Option<&Measured<'_>>) -> String {
    let spread = found.and_then(|found| found.spread).filter(|(low, high)| low < high);
    spread.map_or(String::new(), |(low, high)| {
        format!("{}–{}", number::significant(low), number::significant(high))
    })
}

/// A row for each cell and measure that two backends have. None where there is no such cell.
fn gap_table(groups: &[Group<'_>], names: &Names, kinds: &[&Measure]) -> Option<TextTable> {
    let pairs = measured::pairs(groups);
    let backend = |group: &Group<'_>| measured::backend(group.cell).unwrap_or_default().to_string();
    let mut columns = coordinate_columns(groups);
    columns.push(Column::new("", "measure", Align::Left, 0));
    columns.push(Column::new("", "unit", Align::Left, 3));
    let first = pairs.first()?;
    columns.push(Column::headed(backend(first.reference), Align::Right));
    columns.push(Column::headed(backend(first.other), Align::Right));
    columns.push(Column::new("", "gap", Align::Right, 0));
    let mut table = TextTable::new(columns);
    let mut is_empty = true;
    for pair in pairs {
        let mut cells = coordinates(pair.reference, names);
        cells[1] = names.labels_without_backend(pair.reference.cell);
        for kind in kinds {
            let of = |group| measured::of(group, &kind.name).map(|found| found.value);
            let (Some(reference), Some(other)) = (of(pair.reference), of(pair.other)) else {
                continue;
            };
            let gap = match measure::gap(other, reference) {
                Some(gap) => number::difference(gap),
                None if other == 0.0 => number::difference(0.0),
                None => NONE.to_string(),
            };
            let mut row = std::mem::replace(&mut cells, vec![String::new(); 4]);
            row.extend([kind.name.clone(), kind.unit.clone()]);
            row.extend([reference, other].map(number::significant));
            row.push(gap);
            table.row(row);
            is_empty = false;
        }
    }
    (!is_empty).then_some(table)
}
