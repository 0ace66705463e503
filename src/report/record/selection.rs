//! Which trials count. Every table, figure and verdict takes its trials from [`deciding`].
//!
//! Only evidence that is independent of the store sets a trial aside: other programs, steal time,
//! or an interruption. Late sends do not. A store that takes all cores causes them itself, so the
//! trials without them would be its lucky ones.

use super::{Mode, Run, Trial, at_percentile};
use std::collections::BTreeSet;

/// A load generator is late if it sent 1 % of its requests later than this.
pub(crate) const LATE_MS: f64 = 2.0;

/// The trials that a report uses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Selection {
    /// Disturbed and interrupted trials count only in cells that have no others.
    #[default]
    Undisturbed,
    /// Every trial counts.
    All,
}

impl Selection {
    /// The selection for the flag `--all-trials`.
    pub fn of(all_trials: bool) -> Selection {
        if all_trials { Selection::All } else { Selection::Undisturbed }
    }

    /// Makes everything that is computed from `run` follow this selection. No file changes.
    /// Returns a warning if that makes disturbed or interrupted trials count.
    pub fn apply(self, run: &mut Run) -> Option<String> {
        self.admit(run).warning()
    }

    /// Takes the marks off the trials that are to count like all others.
    pub(crate) fn admit(self, run: &mut Run) -> Admitted {
        let mut admitted = Admitted::default();
        for trial in run.trials.iter_mut().filter(|_| self == Selection::All) {
            admitted.disturbed.extend(trial.is_disturbed().then(|| trial.id.clone()));
            admitted.cut.extend(trial.cut.then(|| trial.id.clone()));
            trial.disturbed.clear();
            trial.cut = false;
        }
        admitted
    }
}

/// The marks that a selection took off, by trial. Whatever reports a mark must ask here.
#[derive(Clone, Debug, Default)]
pub(crate) struct Admitted {
    disturbed: BTreeSet<String>,
    cut: BTreeSet<String>,
}

impl Admitted {
    pub fn was_disturbed(&self, trial: &Trial) -> bool {
        trial.is_disturbed() || self.disturbed.contains(&trial.id)
    }

    pub fn was_cut(&self, trial: &Trial) -> bool {
        trial.cut || self.cut.contains(&trial.id)
    }

    pub fn warning(&self) -> Option<String> {
        let count = self.disturbed.union(&self.cut).count();
        (count > 0).then(|| format!("All trials count, including {count} disturbed or cut short."))
    }
}

/// The trials of one cell that count: those that ran to their end, and of these the undisturbed
/// ones, where there are any.
pub(crate) fn deciding<'a>(trials: &[&'a Trial]) -> Vec<&'a Trial> {
    let best = |trials: &[&'a Trial], is_good: fn(&Trial) -> bool| {
        let good: Vec<&Trial> = trials.iter().copied().filter(|it| is_good(it)).collect();
        if good.is_empty() { trials.to_vec() } else { good }
    };
    best(&best(trials, |it| !it.cut), |it| !it.is_disturbed())
}

impl Trial {
    /// What other programs or the hypervisor took from the trial, under any [`Selection`].
    pub fn disturbances(&self) -> Vec<String> {
        self.machine.map(|it| it.disturbances()).unwrap_or_default()
    }

    /// Whether it gives way to undisturbed trials. The machine's counters must confirm the mark,
    /// because results before version 0.3 also marked late sends.
    pub fn is_disturbed(&self) -> bool {
        !self.disturbed.is_empty() && !self.disturbances().is_empty()
    }

    /// Whether the load generator fell behind its schedule at times.
    pub(crate) fn sent_late(&self) -> bool {
        self.sent_later_than(LATE_MS)
    }

    /// A simulated load generator waits only for the store, so it is never late.
    pub(crate) fn sent_later_than(&self, ms: f64) -> bool {
        let is_real = self.machine.is_some() || !self.processes.is_empty();
        is_real
            && matches!(self.cell.mode, Mode::Open { .. })
            && at_percentile(&self.schedule.lag, 99.0) > ms * 1e3
    }
}
