//! Compares two choices so that neither wins by what else the machine did. That can work either
//! way: a busy machine delays requests, but its cores never sleep, and its batches are larger.

use super::choices::Choice;
use super::decide::Row;
use super::figure::Figure;
use super::statistics::{ALPHA, Comparison};
use crate::group::deciding;
use crate::number;
use crate::trial::{MachineUse, Trial};

/// Fewer calm trials say little of chance.
const ENOUGH: usize = 3;

/// Whether other programs did much more beside some trials than beside the others. All other
/// disturbances may come from a choice itself.
pub(super) fn differs(one: Crowd, other: Crowd) -> bool {
    (one.deciding - other.deciding).abs() > 1.0
}

/// The median [`MachineUse::crowd`] of the trials that decide, and of all.
#[derive(Clone, Copy)]
pub(super) struct Crowd {
    deciding: f64,
    all: f64,
}

impl Crowd {
    pub fn of(trials: &[&Trial]) -> Crowd {
        let crowd = |it: &&Trial| it.machine.as_ref().map_or(0.0, MachineUse::crowd);
        let median = |trials: &[&Trial]| {
            number::median(&trials.iter().map(crowd).collect::<Vec<_>>()).unwrap_or_default()
        };
        Crowd { deciding: median(&deciding(trials)), all: median(trials) }
    }

    /// Whether other programs have disturbed most of the trials that decide.
    pub fn is_busy(self) -> bool {
        self.deciding > 1.0
    }

    fn of_all(self) -> Crowd {
        Crowd { deciding: self.all, ..self }
    }
}

/// Whether two rows can be compared. A load cannot be left out instead: the rival may win there.
pub(super) fn is_fair(figure: &Figure, rival: &Row, first: &Row) -> bool {
    !figure.is_timed() || !rival.crowds.iter().zip(&first.crowds).any(|(a, b)| differs(*a, *b))
}

/// None if chance cannot be told, or if a disturbance may have made the difference.
pub(super) fn compare(figure: &Figure, rival: &Row, first: &Row) -> Option<Comparison> {
    with_disturbed(figure, rival, first).or_else(|| of_deciding(figure, rival, first))
}

/// The difference in all trials, where too few were calm to show one. A disturbance may have made
/// it, so those that decide must bear it out: at each load they all point its way, and even the
/// nearest of them are as far apart as its interval says at least.
pub(super) fn with_disturbed(figure: &Figure, rival: &Row, first: &Row) -> Option<Comparison> {
    let is_short = |row: &Row| {
        let mut loads = row.cells.iter().zip(&row.all_cells);
        loads.any(|(calm, all)| calm.len() < all.len().min(ENOUGH))
    };
    let is_even = |(a, b): (&Crowd, &Crowd)| !differs(*a, *b) && !differs(a.of_all(), b.of_all());
    let is_fair = !figure.is_timed() || rival.crowds.iter().zip(&first.crowds).all(is_even);
    let is_real = |it: &Comparison| it.p() <= ALPHA;
    let is_shown = || of_deciding(figure, rival, first).as_ref().is_some_and(is_real);
    if !(is_short(rival) || is_short(first)) || !is_fair || is_shown() {
        return None;
    }
    let all = between(figure, [rival, first], |row| &row.all_cells).filter(is_real)?;
    let (low, high) = all.interval(ALPHA);
    let (more, less, least) =
        if all.difference > 0.0 { (rival, first, low) } else { (first, rival, 1.0 / high) };
    let gap = |(more, less): (&Vec<f64>, &Vec<f64>)| {
        Some(number::spread(more)?.0 / number::spread(less)?.1).filter(|gap| *gap > 1.0)
    };
    let gaps: Option<f64> = more.cells.iter().zip(&less.cells).map(gap).product();
    (gaps?.powf(1.0 / more.cells.len() as f64) >= least).then_some(all)
}

/// Disturbed trials may tell chance, but the size of a difference is that of the trials that
/// decide. None if these are all.
pub(super) fn calm_ratio(figure: &Figure, rival: &Row, first: &Row) -> Option<f64> {
    let has_others = [rival, first].iter().any(|row| row.cells != row.all_cells);
    let ratio = ((rival.score - first.score) / first.cells.len() as f64).exp();
    (has_others && !figure.adds_up() && ratio.is_normal()).then_some(ratio)
}

/// Whether each repeat of a choice ran its loads one after the other, on a real machine. Then a
/// slow minute hits all of them, and no other choice.
pub(super) fn ran_in_a_row(choice: &Choice<'_>) -> bool {
    let all = choice.at.concat();
    let is_in_a_row = |one: &&Trial| {
        let repeat = all.iter().filter(|it| it.cell.repeat == one.cell.repeat);
        let places: Vec<f64> = repeat.filter_map(|it| it.id.parse().ok()).collect();
        number::spread(&places).is_some_and(|(first, last)| last - first < places.len() as f64)
    };
    all.iter().all(|it| it.machine.is_some()) && all.iter().all(is_in_a_row)
}

fn between(figure: &Figure, rows: [&Row; 2], of: fn(&Row) -> &[Vec<f64>]) -> Option<Comparison> {
    let shares_luck = figure.is_timed() && rows.iter().all(|row| row.ran_in_a_row);
    let loads = if shares_luck { rows[0].cells.len() } else { 1 };
    Some(figure.compare(of(rows[0]), of(rows[1]))?.with_shared_luck(loads))
}

fn of_deciding(figure: &Figure, rival: &Row, first: &Row) -> Option<Comparison> {
    let calm = between(figure, [rival, first], |row| &row.cells);
    let calm = calm.filter(|_| is_fair(figure, rival, first))?;
    let all = || between(figure, [rival, first], |row| &row.all_cells);
    match (rival.is_disturbed || first.is_disturbed).then(all).flatten() {
        Some(all) if calm.difference * all.difference <= 0.0 => None,
        Some(all) if calm.p() < all.p() => Some(all),
        _ => Some(calm),
    }
}
