//! Compares two choices so that neither wins by what else the machine did. That can work either
//! way: a busy machine delays requests, but its cores never sleep, and its batches are larger.

use super::decide::Row;
use super::figure::Figure;
use super::statistics::{self, Comparison};
use crate::report::group::deciding;
use crate::report::number;
use crate::report::trial::{MachineUse, Trial};

/// Whether other programs did much more beside some trials than beside the others. All other
/// disturbances may come from a choice itself.
pub(super) fn differs(one: Crowd, other: Crowd) -> bool {
    (one.0 - other.0).abs() > 1.0
}

/// The median [`MachineUse::crowd`] of the trials that count.
#[derive(Clone, Copy)]
pub(super) struct Crowd(f64);

impl Crowd {
    pub fn of(trials: &[&Trial]) -> Crowd {
        let crowd = |it: &Trial| it.machine.as_ref().map_or(0.0, MachineUse::crowd);
        let each: Vec<f64> = deciding(trials).into_iter().map(crowd).collect();
        Crowd(number::median(&each).unwrap_or_default())
    }
}

/// Whether two rows can be compared. A load cannot be left out instead: the rival may win there.
pub(super) fn is_fair(figure: &Figure, rival: &Row, first: &Row) -> bool {
    !figure.is_timed() || !rival.crowds.iter().zip(&first.crowds).any(|(a, b)| differs(*a, *b))
}

/// None if chance cannot be told, or if a disturbance may have made the difference.
pub(super) fn compare(figure: &Figure, rival: &Row, first: &Row) -> Option<Comparison> {
    let calm =
        figure.compare(&rival.cells, &first.cells).filter(|_| is_fair(figure, rival, first))?;
    let all = || statistics::compare(&rival.all_cells, &first.all_cells);
    match (rival.is_disturbed || first.is_disturbed).then(all).flatten() {
        Some(all) if calm.difference * all.difference <= 0.0 => None,
        Some(all) if calm.p() < all.p() => Some(all),
        _ => Some(calm),
    }
}
