//! Compares two choices so that neither wins by what else the machine did. A busy machine makes
//! requests slower. But it also makes batches larger, and so an operation cheaper.

use super::decide::Row;
use super::figure::Figure;
use super::statistics::{self, ALPHA, Comparison};
use crate::report::group::deciding;
use crate::report::trial::Trial;

/// Whether other programs ran beside most of the trials that count. All other disturbances may come
/// from the choice itself.
pub(super) fn is_crowded(trials: &[&Trial]) -> bool {
    let trials = deciding(trials);
    let crowded = trials.iter().filter(|it| it.machine.as_ref().is_some_and(|it| it.is_crowded()));
    2 * crowded.count() > trials.len()
}

/// None if chance cannot be told, or if a disturbance may have made the difference.
pub(super) fn compare(figure: &Figure, rival: &Row, first: &Row) -> Option<Comparison> {
    let (calm, is_cpu) = (figure.compare(&rival.cells, &first.cells)?, *figure == Figure::Cpu);
    let agrees = |other: &Comparison| calm.difference * other.difference > 0.0;
    let is_fair = |place: &usize| {
        let is_crowded =
            |row: &Row| row.loads.get(*place).is_some_and(|it| row.crowded.contains(it));
        is_crowded(rival) == is_crowded(first) || is_crowded(first) && !is_cpu
    };
    let [other, own] = [rival, first].map(|row| {
        (0..row.cells.len()).filter(is_fair).map(|it| row.cells[it].clone()).collect::<Vec<_>>()
    });
    if figure.is_timed() && own.len() < first.cells.len() {
        figure.compare(&other, &own).filter(|it| agrees(it) && it.p() <= ALPHA)?;
    }
    let counts_all = rival.is_disturbed || first.is_disturbed && is_cpu;
    match statistics::compare(&rival.all_cells, &first.all_cells).filter(|_| counts_all) {
        Some(all) if !agrees(&all) => None,
        Some(all) if calm.p() < all.p() => Some(all),
        _ => Some(calm),
    }
}
