//! Whether a trial can run on the cluster and the records of the one before it.

use super::carts::Carts;
use super::{Plan, Planned};
use crate::settings::faults::Fault;
use crate::settings::spec::Fresh;

/// Values of an earlier trial have the names of this one's, so a history begins with a new load.
pub fn needs_reload(planned: &Planned) -> bool {
    planned.measure.iter().any(|kind| kind.needs_history())
}

/// Whether `next` cannot run on the cluster that `before` ran on.
pub fn needs_fresh(plan: &Plan, before: &Planned, next: &Planned) -> bool {
    let changed = before.workload.inserts()
        || before.workload.ttl_s.is_some()
        || before.workload.share(|it| it.delete) > 0.0
        || before.workload.shrinks_records()
        || Carts::of(before).is_some()
        // Siblings pile up.
        || before.cluster.strategies.conflict.build().keeps_concurrent();
    plan.spec.cluster.fresh == Fresh::PerTrial
        || before.other_build.is_some()
        || next.other_build.is_some()
        || changed
        || leave_damage(&before.faults)
        || needs_reload(next) && (before.counts() || !before.faults.is_empty())
        || !before.shares_cluster(next)
}

/// Whether a cluster cannot serve another trial after these faults: a node is dead, takes no more
/// writes, has lost some, or believes that it is tomorrow.
pub fn leave_damage(faults: &[Fault]) -> bool {
    faults.iter().any(|fault| !matches!(fault, Fault::Pause(_) | Fault::Cpu(_)))
}

/// Whether `next` runs on the cluster of `before`.
pub fn can_follow(plan: &Plan, before: &Planned, next: &Planned) -> bool {
    let mut cluster = next.cluster.clone();
    // They travel with each request.
    (cluster.replication.r, cluster.replication.w) =
        (before.cluster.replication.r, before.cluster.replication.w);
    !needs_fresh(plan, before, next)
        && before.cluster == cluster
        && before.load == before.load.with_habits_of(&next.load)
}
