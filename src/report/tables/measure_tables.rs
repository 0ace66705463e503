//! The tables of measures: what each cell reached, and how far two backends are apart.

use super::cell_tables::coordinates;
use crate::collect::distinct;
use crate::metric::{Estimate, Metric};
use crate::number::{self, NONE};
use crate::record::{Expected, Measure, Trial, gap};
use crate::text::{Align, Column, TextTable, wrap};
use crate::tidy::backends::pairs;
use crate::tidy::cells::{Group, Names};

/// Letters of a heading's line before the name goes on in the next one.
const HEADING: usize = 14;

/// All tables of measures, each with its title; nothing of a run without any.
pub(crate) fn text(trials: &[Trial], groups: &[Group<'_>], names: &Names, width: usize) -> String {
    let kinds = kinds(trials);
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
pub(crate) fn notes(trials: &[Trial]) -> Vec<(String, String)> {
    let mut notes = Vec::new();
    for kind in kinds(trials) {
        let all = trials.iter().flat_map(|trial| &trial.measures);
        let own = all.filter(|measure| measure.name == kind.name);
        let sources = distinct(own.filter_map(|it| Some(&it.expected.as_ref()?.source[..])));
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
        let found: Vec<_> = kinds.iter().map(|kind| of(group, kind)).collect();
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
    let pairs = pairs(groups);
    let backend = |group: &Group<'_>| group.cell.backend().unwrap_or_default().to_string();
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
            let value = |group| of(group, kind).map(|found| found.value);
            let (Some(reference), Some(other)) = (value(pair.reference), value(pair.other)) else {
                continue;
            };
            let gap = match gap(other, reference) {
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

/// One measure of one cell.
pub(crate) struct Measured<'a> {
    /// The median of the repeats.
    pub value: f64,
    /// From the smallest repeat to the largest; of a single one the quartiles of its samples.
    pub spread: Option<(f64, f64)>,
    trials: usize,
    /// The number of trials that its row states.
    of_row: usize,
    /// Stands before a value that may be higher.
    least: &'static str,
    pub expected: Option<&'a Expected>,
}

impl Measured<'_> {
    pub fn number(&self) -> String {
        self.least.to_string()
            + &number::significant(self.value)
            + &number::own_count(self.trials, self.of_row)
    }

    /// `1 (0–3)`: with the lowest and the highest trial.
    pub fn text(&self) -> String {
        let value = self.number();
        let range = self.spread.filter(|(low, high)| low < high && self.trials > 1);
        let range = range.map(|ends| <[f64; 2]>::from(ends).map(number::significant));
        range.map_or(value.clone(), |[low, high]| format!("{value} ({low}–{high})"))
    }

    /// How far it is from what was expected, as a share of that.
    pub fn gap(&self) -> Option<f64> {
        gap(self.value, self.expected?.value)
    }
}

/// The measures of a run, one of each name, in the order of first appearance.
pub(crate) fn kinds(trials: &[Trial]) -> Vec<&Measure> {
    let mut kinds: Vec<&Measure> = Vec::new();
    for measure in trials.iter().flat_map(|trial| &trial.measures) {
        if kinds.iter().all(|known| known.name != measure.name) {
            kinds.push(measure);
        }
    }
    kinds
}

/// A measure of a cell. None where no repeat has it.
pub(crate) fn of<'a>(group: &Group<'a>, kind: &Measure) -> Option<Measured<'a>> {
    let metric = Metric::of_measure(&kind.name, &kind.unit);
    let trials = metric.counted(&group.all);
    let all = Vec::from_iter(trials.iter().filter_map(|trial| trial.measure(&kind.name)));
    let recorded = metric.estimate_of(&Vec::from_iter(all.iter().map(|it| it.value)));
    let is_unfinished = trials.iter().any(|it| metric.is_censored(it));
    let found = metric.estimate(&group.all).filter(|_| !is_unfinished);
    let found = found.filter(|it| recorded.is_some() || it.is_lower_bound).or(recorded)?;
    let Estimate { value, trials, range, is_lower_bound, .. } = found;
    let spread = match all.as_slice() {
        [only] if trials == 1 => {
            only.spread.filter(|_| group.all.len() == 1).map(|it| (it.p25, it.p75))
        }
        _ => Some(range),
    };
    let expected = all.iter().find_map(|measure| measure.expected.as_ref());
    let least = if is_unfinished || is_lower_bound { "≥ " } else { "" };
    Some(Measured { value, least, spread, trials, of_row: group.trials.len(), expected })
}
