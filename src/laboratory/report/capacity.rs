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

impl RunInfo {
    /// Whether a choice kept a rate, by all its trials there: most of those that decide met
    /// everything at once, and none broke a promise. Search, answer and comparison all ask it.
    pub fn is_rate_kept(&self, trials: &[&Trial]) -> bool {
        let Ok(goal) = self.answer.clone().unwrap_or_default().goal() else { return false };
        is_kept(trials, |trial| self.is_met_by(trial))
            && !trials.iter().any(|trial| goal.is_broken_by(trial, &self.targets))
    }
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
        let mut tried = Vec::new();
        for group in groups.iter().filter(|group| group.cell.at_any_rate() == *choice) {
            let Mode::Open { rate } = group.cell.mode else { return None };
            tried.push((rate, &group.all[..]));
        }
        let kept = tried.iter().map(|(rate, all)| if info.is_rate_kept(all) { *rate } else { 0.0 });
        let trials = tried.iter().flat_map(|(_, trials)| *trials);
        Some(Capacity::above(kept.reduce(f64::max)?, trials.copied()))
    }

    /// From the highest rate that a choice kept, and its trials at all rates.
    pub fn above<'a>(kept: f64, trials: impl Iterator<Item = &'a Trial>) -> Capacity {
        let calm = trials.filter(|trial| trial.disturbed.is_empty() && !trial.cut);
        let missed = calm.filter_map(|trial| match trial.cell.mode {
            Mode::Open { rate } if rate > kept => Some(rate),
            _ => None,
        });
        Capacity { kept, missed: missed.fold(f64::INFINITY, f64::min) }
    }

    /// The lowest and the highest ratio to an earlier capacity that both runs allow.
    pub fn by(self, earlier: Capacity) -> (f64, f64) {
        (self.kept / earlier.missed, self.missed / earlier.kept)
    }
}
