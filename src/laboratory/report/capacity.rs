//! The highest rate of a choice. A run never sees it: it lies between two rates that were offered.

use super::group::{Group, deciding};
use super::trial::{Cell, Mode, RunInfo, Trial};

/// In operations per second.
#[derive(Clone, Copy)]
pub(super) struct Capacity {
    /// The highest rate that was kept, or 0.
    pub kept: f64,
    /// The next one that calm trials missed, or infinity.
    pub missed: f64,
}

/// Whether most of the deciding trials at one rate were good.
pub(super) fn is_kept(trials: &[&Trial], is_good: impl Fn(&Trial) -> bool) -> bool {
    let trials = deciding(trials);
    2 * trials.iter().filter(|trial| is_good(trial)).count() > trials.len()
}

impl Cell {
    /// What the trials of one search have in common.
    pub fn at_any_rate(&self) -> Cell {
        Cell { mode: Mode::Idle, repeat: 0, ..self.clone() }
    }
}

impl Capacity {
    /// None if the run does not ask for the highest rate, lacks the choice, or has a closed loop.
    pub fn of(info: &RunInfo, groups: &[Group<'_>], choice: &Cell) -> Option<Capacity> {
        info.answer.as_ref()?.highest.as_ref().filter(|it| *it == "rate")?;
        let mut rates = Vec::new();
        for group in groups.iter().filter(|group| group.cell.at_any_rate() == *choice) {
            let Mode::Open { rate } = group.cell.mode else { return None };
            let is_calm = group.trials.iter().all(|it| it.disturbed.is_empty() && !it.cut);
            rates.push((rate, is_kept(&group.trials, |it| info.is_met_by(it)), is_calm));
        }
        let kept = rates.iter().map(|(rate, is_kept, _)| if *is_kept { *rate } else { 0.0 });
        let kept = kept.reduce(f64::max)?;
        let above = rates.iter().filter(|(rate, _, is_calm)| *rate > kept && *is_calm);
        Some(Capacity { kept, missed: above.fold(f64::INFINITY, |least, it| least.min(it.0)) })
    }

    /// The lowest and the highest ratio to an earlier capacity that both runs allow.
    pub fn by(self, earlier: Capacity) -> (f64, f64) {
        (self.kept / earlier.missed, self.missed / earlier.kept)
    }
}
