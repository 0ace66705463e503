//! Whether trials had enough operations to show something. A figure that nothing has put to the
//! test looks perfect.

use super::figure::Figure;
use super::wanted::{Limit, Relation};
use crate::report::measure::{
    BROKEN_LINEARIZABILITY, LOST_UPDATES, Quantity, SESSIONS, STALE_READS_SHARE,
};
use crate::report::trial::{OperationResult, Trial};
use crate::report::{group, number, verdict};

/// That nothing went wrong says something only if it could have so many times.
const LEAST_CHANCES: u64 = 10;

impl Figure {
    /// Says so if the usual one of these trials has too few operations for a percentile.
    pub(crate) fn too_few(&self, trials: &[&Trial]) -> Option<String> {
        let Figure::Latency { kind, percentile } = self else { return None };
        // Of so many, the slowest is beyond the percentile in half of the trials.
        let needed = (std::f64::consts::LN_2 * 100.0 / (100.0 - percentile)).floor().max(1.0);
        let needed = if needed.is_finite() { needed } else { 1.0 };
        let absent = trials.iter().flat_map(|trial| trial.judged.absent.clone());
        let kinds = group::kinds_of(trials).into_iter().chain(absent);
        let mut kinds = kinds.filter(|it| verdict::is_kind(it, kind));
        kinds.find_map(|kind| {
            let count = |trial: &&Trial| {
                let of = trial.operations.iter().find(|it| it.kind == kind).map(|it| &it.outcomes);
                of.map_or(0.0, |of| of.acknowledged as f64)
            };
            let usual = number::median(&trials.iter().map(count).collect::<Vec<_>>())?;
            (usual < needed).then(|| {
                let (usual, needed) = (number::grouped(usual), number::grouped(needed));
                format!("only {usual} of the kind `{kind}` in a trial, and it takes {needed}")
            })
        })
    }

    /// Says so if it is 0 in all these trials, and could hardly have been anything else.
    pub(crate) fn untested(&self, trials: &[&Trial]) -> Option<String> {
        let (chances, what) = self.chances(trials)?;
        let is_none = trials.iter().all(|trial| self.of(trial).is_none_or(|it| it == 0.0));
        (is_none && chances < LEAST_CHANCES).then(|| lacks(chances, what, LEAST_CHANCES as f64))
    }

    /// How many operations could have made it more than 0, and which. None: that is not counted.
    pub(super) fn chances(&self, trials: &[&Trial]) -> Option<(u64, &'static str)> {
        let sum = |of: fn(&Trial) -> Option<u64>| -> Option<u64> {
            trials.iter().filter_map(|trial| of(trial)).reduce(|all, one| all + one)
        };
        let mut kinds = trials.iter().flat_map(|trial| &trial.operations).map(|it| &it.kind);
        match self {
            // The records that were loaded are writes, too.
            Figure::Measure(BROKEN_LINEARIZABILITY) if kinds.all(|kind| kind == "read") => None,
            Figure::Measure(STALE_READS_SHARE | BROKEN_LINEARIZABILITY) => {
                Some((sum(|it| it.judged.reads_after_writes)?, "reads after a write of their key"))
            }
            Figure::Measure(LOST_UPDATES) => {
                Some((sum(|it| it.judged.concurrent_updates)?, "concurrent updates of a key"))
            }
            Figure::Measure(it) if SESSIONS.contains(it) => {
                Some((samples(it, trials), "reads that could have broken it"))
                    .filter(|(reads, _)| *reads > 0)
            }
            _ => None,
        }
    }

    /// Why nothing but luck may have kept this promise in these trials.
    pub(super) fn by_luck(&self, trials: &[&Trial]) -> Option<String> {
        let Figure::Measure(quantity) = self else { return None };
        let is_weak = trials.iter().any(|trial| !trial.overlaps());
        let is_plain = trials.iter().any(|trial| !trial.by_paxos && trial.cell.n > 1);
        let why = match *quantity {
            BROKEN_LINEARIZABILITY if is_weak => "R + W ≤ N cannot keep a key linearizable".into(),
            BROKEN_LINEARIZABILITY if is_plain => {
                "only keys of `replication.linearizable` are sure to be linearizable".into()
            }
            STALE_READS_SHARE if is_weak => "R + W ≤ N allows stale reads".into(),
            it if SESSIONS.contains(&it) && is_weak => {
                format!("R + W ≤ N does not promise {}", self.subject())
            }
            _ => return None,
        };
        trials.iter().all(|trial| self.of(trial).is_none_or(|it| it == 0.0)).then_some(why)
    }
}

impl Limit {
    /// Says so if these trials have too few operations for a ceiling on a share. Without any
    /// failure it is shown only if there was room for three (the rule of three).
    pub(super) fn too_few(&self, trials: &[&Trial]) -> Option<String> {
        let is_ceiling = matches!(self.relation, Relation::Below | Relation::AtMost);
        let needed = Some((3.0 / self.value).round()).filter(|it| is_ceiling && it.is_finite())?;
        let (found, what) = match self.figure {
            Figure::Failed => {
                let count = |OperationResult { outcomes: of, .. }: &OperationResult| {
                    of.acknowledged + of.failed + of.unknown
                };
                (trials.iter().flat_map(|trial| &trial.operations).map(count).sum(), "operations")
            }
            Figure::Measure(STALE_READS_SHARE) => (samples(&STALE_READS_SHARE, trials), "reads"),
            _ => return None,
        };
        (found > 0 && (found as f64) < needed).then(|| lacks(found, what, needed))
    }
}

fn samples(quantity: &Quantity, trials: &[&Trial]) -> u64 {
    let measures = trials.iter().flat_map(|trial| &trial.measures);
    measures.filter(|it| it.name == quantity.name).map(|it| it.samples).sum()
}

fn lacks(found: u64, what: &str, needed: f64) -> String {
    let (count, needed) = (number::grouped(found as f64), number::grouped(needed));
    match found {
        0 => format!("no {what}"),
        _ => format!("too few {what}: {count} in its trials, and it takes {needed}"),
    }
}
