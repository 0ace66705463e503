//! Default conditions, so that no choice wins by leaving work undone or by luck alone.

use super::conditions::{Check, Status, check};
use super::goal::{Condition, Goal, Limit, Order, Relation};
use super::observe::by_faults;
use super::reason::Reason;
use crate::metric::recorded::{BROKEN_LINEARIZABILITY, LOST_UPDATES, LOST_WRITES, NOT_FOUND_SHARE};
use crate::metric::{Bias, MOST_FAILED, Metric};
use crate::record::{Mode, Trial, kinds_of};
use crate::tidy::choices::Grid;

/// If more than this share fails, the remaining operations say nothing.
const MOSTLY: f64 = 0.8;

fn below(metric: Metric, value: f64) -> Limit {
    Limit { metric, relation: Relation::Below, value }
}

impl Goal {
    /// Whether a trial kept up with its load.
    pub(crate) fn keeps_up(&self, trial: &Trial) -> bool {
        let limit = self.refusal_limit(trial.cell.mode);
        !trial.saturated && limit.is_none_or(|it| it.seen(trial).is_none_or(|seen| it.allows(seen)))
    }

    pub fn seeks_rate(&self) -> bool {
        self.order == Order::Highest && self.metric == Metric::rate()
    }

    /// The limit that the experiment puts on a metric.
    pub(super) fn limit_on(&self, metric: &Metric) -> Option<&Limit> {
        self.conditions.iter().find_map(|condition| match condition {
            Condition::Limit(limit) if limit.metric == *metric => Some(limit),
            _ => None,
        })
    }

    /// Whether the experiment limits failures, overall or in the window of its objective.
    fn limits_failures(&self) -> bool {
        let within = Metric::failed().limited_to(self.metric.window());
        [Metric::failed(), within].iter().any(|it| self.limit_on(it).is_some())
    }

    /// An offered rate is not sustained if one kind of operation is refused.
    pub(super) fn refusal_limit(&self, mode: Mode) -> Option<Limit> {
        let allowed = self.limit_on(&Metric::failed()).map(|it| (2.0 * it.value).max(0.5));
        (self.seeks_rate() && matches!(mode, Mode::Open { .. }))
            .then(|| below(Metric::failed_of_worst_kind(), allowed.unwrap_or(MOST_FAILED)))
    }
}

/// The default limits at one load, each relaxed to twice what the best contender has. A choice
/// that misses one is no contender for the next.
pub(super) fn limits(goal: &Goal, table: &Grid<'_>, load: usize) -> Vec<Limit> {
    let (metric, mut limits) = (&goal.metric, Vec::new());
    let (is_default, window) = (!goal.limits_failures(), metric.window());
    let is_offered = goal.refusal_limit(table.loads[load].mode).is_some();
    let all = Vec::from_iter(table.choices.iter().flat_map(|it| it.at[load].clone()));
    if metric.has_bias(Bias::Failures) && is_default && !is_offered {
        // Failures outside a window cannot make its value look better.
        let of_kinds = match window {
            None => vec![Metric::failed_of_worst_kind()],
            Some(_) => kinds_of(&all).iter().map(|it| Metric::failed_of(it)).collect(),
        };
        let shares = of_kinds.into_iter().chain([Metric::failed()]);
        limits.extend(shares.map(|it| below(it.limited_to(window), MOST_FAILED)));
    }
    if let Some((kind, percentile)) = metric.percentile() {
        let half_tail = if is_default { 0.0 } else { (100.0 - percentile) / 200.0 };
        limits.push(below(Metric::failed_of(kind), metric.tolerated_failures().max(half_tail)));
    }
    let empty = Metric::from(NOT_FOUND_SHARE);
    let is_stated = goal.metrics().any(|it| *it == empty);
    if metric.has_bias(Bias::EmptyReads) && !is_stated && !all.iter().any(|it| it.removes) {
        // A read may overtake the insert of its key.
        let inserts = kinds_of(&all).iter().any(|it| it == "insert");
        limits.push(below(empty, if inserts { 0.5 } else { 0.001 }));
    }
    let mut contenders = Vec::from_iter(table.choices.iter().filter(|it| it.contends));
    for limit in &mut limits {
        let seen = contenders.iter().filter_map(|it| check(limit, &it.at[load]).seen);
        let best = seen.map(|it| it.value).reduce(f64::min).unwrap_or_default();
        limit.value = limit.value.max((2.0 * best).min(best.midpoint(1.0) + limit.value));
        contenders.retain(|it| !check(limit, &it.at[load]).is_missed());
    }
    limits
}

/// The default limit that a cell misses most clearly. They overlap, so one is enough to report.
pub(super) fn missed(goal: &Goal, limits: &[Limit], trials: &[&Trial]) -> Option<Check> {
    let is_settled = goal.limits_failures() || goal.limit_on(&Metric::from(LOST_UPDATES)).is_some();
    let checks = limits.iter().map(|it| check(it, trials)).filter(Check::is_missed);
    super::conditions::worst(checks.map(|found| {
        let excused = Vec::from_iter(trials.iter().map(|it| without_refusals(it)));
        let stands = is_settled || check(&found.limit, &Vec::from_iter(&excused)).is_missed();
        let status = if stands { found.status } else { Status::Unknown(Reason::Refusals) };
        Check { status, is_implied: true, ..found }
    }))
}

/// A linearizable key refuses a conflicting update by design, where others may lose it.
fn without_refusals(trial: &Trial) -> Trial {
    let mut copy = trial.clone();
    for it in
        copy.operations.iter_mut().filter(|it| trial.by_paxos && it.kind == "read_modify_write")
    {
        it.outcomes.acknowledged += std::mem::take(&mut it.outcomes.failed);
    }
    copy
}

/// What a choice must show at all its loads together before it is recommended.
pub(super) fn overall(goal: &Goal, cells: &[Vec<&Trial>], has_rivals: bool) -> Vec<Check> {
    let (all, mut found) = (cells.concat(), Vec::new());
    // A short run may not violate linearizability, but only intersecting quorums provide it.
    if goal.limit_on(&Metric::from(BROKEN_LINEARIZABILITY)).is_some()
        && !all.iter().any(|it| it.overlaps())
    {
        found.extend(Condition::Fresh.limits(&[]).iter().map(|it| check(it, &all)));
    }
    let is_at_risk = |it: &&Trial| {
        it.judged.dead_at_once >= Some(it.cell.w as usize) && kinds_of(&[it]) != ["read"]
    };
    let durable = goal.limit_on(&Metric::from(LOST_WRITES)).filter(|it| !it.allows(1.0));
    let lucky = durable.filter(|it| all.iter().any(is_at_risk) && it.metric.is_clean(&all));
    found.extend(lucky.map(|it| Check::new(it, Status::Unknown(Reason::Unsynced))));
    if goal.metric.has_bias(Bias::Failures) && !goal.limits_failures() {
        let (figures, groups) = match has_rivals {
            true => {
                (kinds_of(&all).iter().map(|it| Metric::failed_of(it)).collect(), cells.to_vec())
            }
            false => (vec![Metric::failed()], by_faults(&all)),
        };
        let mut figures = figures.into_iter().map(|it| it.limited_to(goal.metric.window()));
        let failing = figures.find(|of| groups.iter().any(|it| of.mean(it) > MOSTLY));
        let doubt = |it| Check::new(&below(it, MOSTLY), Status::Unknown(Reason::Failures));
        found.extend(failing.map(|it| Check { is_implied: true, ..doubt(it) }));
    }
    found
}
