//! The highest rate of a choice. A run never sees it: near it, chance decides which of the offered
//! rates are kept. So it is not below the next rate just because most trials missed that one.

use super::answer::is_sure_miss;
use super::group::{Group, deciding, distinct};
use super::trial::{Cell, Mode, RunInfo, Trial};

/// What one run has seen of it.
pub(super) struct Capacity<'a> {
    /// The highest rate that was kept, in operations per second, or 0.
    pub kept: f64,
    info: &'a RunInfo,
    /// Those that decide, at all rates.
    trials: Vec<&'a Trial>,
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
            && !goal.is_missed_in_the_mean(&deciding(trials), &self.targets)
            && !trials.iter().any(|trial| goal.is_broken_by(trial, &self.targets))
    }
}

impl Cell {
    /// What the trials of one search have in common.
    pub fn at_any_rate(&self) -> Cell {
        Cell { mode: Mode::Idle, repeat: 0, ..self.clone() }
    }
}

fn offered(trial: &Trial) -> f64 {
    if let Mode::Open { rate } = trial.cell.mode { rate } else { 0.0 }
}

fn calm_above<'a>(rate: f64, trials: &[&'a Trial]) -> Vec<&'a Trial> {
    let counts = |it: &&Trial| it.disturbed.is_empty() && !it.cut && offered(it) > rate;
    trials.iter().copied().filter(counts).collect()
}

/// The next rate above `kept` that each of its calm trials missed, two at least. Or infinity.
pub(super) fn always_missed(info: &RunInfo, kept: f64, trials: &[&Trial]) -> f64 {
    let calm = calm_above(kept, trials);
    let is_missed = |rate: &f64| {
        let mut at = calm.iter().filter(|it| offered(it) == *rate);
        at.clone().count() >= 2 && !at.any(|it| info.is_met_by(it))
    };
    calm.iter().map(|it| offered(it)).filter(is_missed).fold(f64::INFINITY, f64::min)
}

impl<'a> Capacity<'a> {
    /// None if the run does not ask for the highest rate, lacks the choice, or has a closed loop.
    pub fn of(info: &'a RunInfo, groups: &[Group<'a>], choice: &Cell) -> Option<Self> {
        info.answer.as_ref()?.highest.as_ref().filter(|it| *it == "rate")?;
        let (mut kept, mut trials) = (0.0, Vec::new());
        for group in groups.iter().filter(|group| group.cell.at_any_rate() == *choice) {
            let Mode::Open { rate } = group.cell.mode else { return None };
            if info.is_rate_kept(&group.all) {
                kept = rate.max(kept);
            }
            trials.extend(&group.trials);
        }
        (!trials.is_empty()).then_some(Capacity { kept, info, trials })
    }

    /// The most that it may be. That is less than another run kept only if the misses up to some
    /// rate are more than chance, against the trials of the other run from that rate on.
    fn ceiling(&self, other: &Capacity<'_>) -> f64 {
        let calm = calm_above(self.kept, &self.trials);
        let rates = distinct(calm.iter().map(|it| offered(it)));
        let is_sure = |rate: &f64| {
            let own: Vec<_> = calm.iter().copied().filter(|it| offered(it) <= *rate).collect();
            let above = rate.min(other.kept)..=other.kept;
            let others = other.trials.iter().copied().filter(|it| above.contains(&offered(it)));
            is_sure_miss(self.info, [&own, &others.collect::<Vec<_>>()], rates.len())
        };
        let unsure = always_missed(self.info, self.kept, &self.trials).max(other.kept);
        rates.iter().copied().filter(is_sure).fold(unsure, f64::min)
    }

    /// The lowest and the highest ratio to an earlier capacity that both runs allow.
    pub fn by(&self, earlier: &Capacity<'_>) -> (f64, f64) {
        (self.kept / earlier.ceiling(self), self.ceiling(earlier) / earlier.kept)
    }
}
