//! The highest rate that a choice sustains. A run only brackets it, between an offered rate that
//! was sustained and one that was missed.

use super::{Question, Reason, is_uneven, may_be_own};
use crate::collect::distinct;
use crate::record::{Cell, LATE_MS, Mode, RunInfo, Trial, Value, deciding};
use crate::tidy::cells::Group;
use quorate_checks::statistics::{ALPHA, fisher, heads};

pub(crate) struct Capacity<'a> {
    /// The highest rate that most of its trials sustained, in operations per second, or 0.
    pub kept: f64,
    /// The highest that they surely sustained, or 0: the lower bound.
    pub surely_kept: f64,
    /// The significance level of its comparisons.
    level: f64,
    info: &'a RunInfo,
    /// Those that count, at all rates.
    trials: Vec<&'a Trial>,
}

/// Whether so many of the trials at one rate tell on which side of the capacity it is: all of them,
/// or enough for a sign test.
pub(super) fn is_sure(agreeing: usize, trials: usize) -> bool {
    agreeing == trials || heads(agreeing, trials) <= ALPHA / 2.0
}

fn surely_sustains(info: &RunInfo, trials: &[&Trial]) -> bool {
    let counted = deciding(trials);
    let met = counted.iter().filter(|it| info.is_met_in(it)).count();
    is_sure(met, counted.len()) && info.sustains(trials)
}

/// Whether most of the deciding trials at one rate were good.
pub(crate) fn is_kept(trials: &[&Trial], is_good: impl Fn(&Trial) -> bool) -> bool {
    let trials = deciding(trials);
    2 * trials.iter().filter(|trial| is_good(trial)).count() > trials.len()
}

/// Highest for the result of a search: the lower bound of the capacity. Without one, the highest
/// rate that most trials sustained, or else the lowest tried.
pub(crate) fn search_merit(info: &RunInfo, trials: &[&Trial]) -> (u8, f64) {
    match info.sustains(trials) {
        true => (1 + u8::from(surely_sustains(info, trials)), offered(trials[0])),
        false => (0, -offered(trials[0])),
    }
}

pub(crate) fn offered(trial: &Trial) -> f64 {
    if let Mode::Open { rate } = trial.cell.mode { rate } else { 0.0 }
}

fn is_crowded(trial: &Trial) -> bool {
    trial.is_disturbed() && !may_be_own(trial)
}

impl<'a> Capacity<'a> {
    /// From the trials at each rate.
    pub fn new<'b>(info: &'a RunInfo, cells: impl Iterator<Item = &'b [&'a Trial]>) -> Self
    where
        'a: 'b,
    {
        let (mut kept, mut surely_kept, mut trials) = (0.0, 0.0, Vec::new());
        for cell in cells {
            if info.sustains(cell) {
                kept = offered(cell[0]).max(kept);
                if surely_sustains(info, cell) {
                    surely_kept = offered(cell[0]).max(surely_kept);
                }
            }
            trials.extend(deciding(cell));
        }
        Capacity { kept, surely_kept, level: ALPHA, info, trials }
    }

    /// From the cells of a run that differ only in their rate. None if the run does not ask for the
    /// highest rate, has no such cell, or has a closed loop among them.
    pub fn of(
        info: &'a RunInfo,
        groups: &[Group<'a>],
        is_own: impl Fn(&Cell) -> bool,
    ) -> Option<Self> {
        info.seeks_capacity().then_some(())?;
        let own = groups.iter().filter(|group| is_own(group.cell));
        let is_open = own.clone().map(|it| matches!(it.cell.mode, Mode::Open { .. })).min()?;
        is_open.then(|| Capacity::new(info, own.map(|it| &it.all[..])))
    }

    /// With only this share of the significance level.
    pub fn with_share(self, share: f64) -> Self {
        Capacity { level: ALPHA * share, ..self }
    }

    /// From the highest rate that was surely sustained to the lowest that was surely missed. A rate
    /// whose trials disagree lies between them.
    pub fn bounds(&self) -> Value {
        let above = self.above();
        let is_missed = |rate: &f64| {
            let at = above.iter().filter(|it| offered(it) == *rate);
            is_sure(at.clone().filter(|it| self.has_missed(it)).count(), at.count())
        };
        let missed = distinct(above.iter().map(|it| offered(it))).into_iter().filter(is_missed);
        match (self.surely_kept, missed.reduce(f64::min)) {
            (low, Some(high)) => Value::Bounds { low, high },
            (0.0, None) => Value::NotMeasured,
            (at_least, None) => Value::Censored { at_least },
        }
    }

    /// Whether other programs or late sends may be why a trial missed its rate.
    fn is_excused(&self, trial: &Trial) -> bool {
        let punctual = || {
            let mut trial = trial.clone();
            trial.operations.iter_mut().for_each(|it| it.response = it.service.clone());
            trial
        };
        let late_ms =
            self.info.stated_limits().iter().map(|it| it.late_ms()).fold(LATE_MS, f64::min);
        let was_held_up = trial.is_disturbed() || trial.sent_later_than(late_ms);
        is_crowded(trial) || was_held_up && self.info.is_met_in(&punctual())
    }

    /// Whether a trial missed its rate even at its optimistic bound.
    fn has_missed(&self, trial: &Trial) -> bool {
        !self.info.is_met_in(trial) && !self.is_excused(trial)
    }

    /// Why it is not shown to be below `other`, although it missed a rate that `other` sustained.
    pub fn doubt(&self, other: &Capacity<'_>) -> Option<Reason> {
        let is_between = |it: &&&Trial| self.kept < offered(it) && offered(it) <= other.kept;
        let mut between = self.trials.iter().filter(is_between).peekable();
        between.peek()?;
        Some(match self.doubtful_miss() {
            _ if between.any(|it| it.is_disturbed()) => Reason::Disturbed,
            Some(_) => Reason::LateSends,
            None => Reason::FewMisses,
        })
    }

    /// The next rate above the sustained one, if the machine may have caused that miss.
    pub fn doubtful_miss(&self) -> Option<f64> {
        let next = self
            .trials
            .iter()
            .map(|it| offered(it))
            .filter(|it| *it > self.kept)
            .reduce(f64::min)?;
        let trials = Vec::from_iter(self.trials.iter().copied().filter(|it| offered(it) == next));
        is_kept(&trials, |it| self.is_excused(it)).then_some(next)
    }

    /// The trials above the sustained rate that can bound it.
    fn above(&self) -> Vec<&'a Trial> {
        let counts = |it: &&Trial| !it.cut && offered(it) > self.kept && !is_crowded(it);
        self.trials.iter().copied().filter(counts).collect()
    }

    /// The lowest rate up to which it misses significantly more often than `other` does from that
    /// rate on (Fisher's exact test), or infinity.
    fn significant_miss(&self, other: &Capacity<'_>) -> f64 {
        let above = self.above();
        let rates = distinct(above.iter().map(|it| offered(it)));
        let is_significant = |rate: &f64| {
            let own = Vec::from_iter(above.iter().copied().filter(|it| offered(it) <= *rate));
            let range = rate.min(other.kept)..=other.kept;
            let others = Vec::from_iter(
                other.trials.iter().copied().filter(|it| range.contains(&offered(it))),
            );
            let a = (own.iter().filter(|it| self.has_missed(it)).count(), own.len());
            let b = (others.iter().filter(|it| !self.info.is_met_in(it)).count(), others.len());
            // Each rate is one more test, unless the trials separate completely.
            let tests = if a.0 == a.1 && b.0 == 0 { 1 } else { rates.len() };
            !is_uneven([&own, &others]) && fisher(a, b) * tests as f64 <= self.level * 1.001
        };
        rates.iter().copied().filter(is_significant).fold(f64::INFINITY, f64::min)
    }

    pub fn is_below(&self, other: &Capacity<'_>) -> bool {
        self.significant_miss(other) <= other.kept
    }

    /// The top of the bracket: a rate that two or more trials all missed, and never less than the
    /// upper bound. It is below what `other` sustained only if that is significant.
    fn ceiling(&self, other: &Capacity<'_>) -> f64 {
        let above = self.above();
        let is_missed = |rate: &f64| {
            let mut at = above.iter().filter(|it| offered(it) == *rate);
            at.clone().count() >= 2 && at.all(|it| self.has_missed(it))
        };
        let missed =
            above.iter().map(|it| offered(it)).filter(is_missed).fold(f64::INFINITY, f64::min);
        let upper_bound = self.bounds().ends().map_or(f64::INFINITY, |it| it.1);
        missed.max(other.kept).min(self.significant_miss(other)).max(upper_bound)
    }

    /// The lowest and the highest ratio to an earlier capacity that both runs allow.
    pub fn by(&self, earlier: &Capacity<'_>) -> (f64, f64) {
        (self.surely_kept / earlier.ceiling(self), self.ceiling(earlier) / earlier.surely_kept)
    }
}
