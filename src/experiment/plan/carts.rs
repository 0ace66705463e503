//! Whether a trial has shopping carts, and how its store keeps them.

use super::Planned;
use crate::settings::spec::{Experiment, MeasureKind};
use quorate_strategies::conflict::{Change, Stamp};
use quorate_workloads::Workload;

/// Keys that begin with this are carts. A workload inherits it from `base: shopping_cart`.
const PREFIX: &str = "shopping_cart:";

/// How carts are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Carts {
    Values,
    Sets,
    /// Nothing is ever removed.
    GrowOnlySets,
}

pub fn is_cart(key: &[u8]) -> bool {
    key.starts_with(PREFIX.as_bytes())
}

/// Why carts, or a cluster of sets, do not fit this experiment.
pub fn problem(spec: &Experiment, workload: &Workload) -> Option<&'static str> {
    let resolver = spec.cluster.strategies.conflict.build();
    if !is_cart(workload.key_prefix.as_bytes()) {
        resolver.is_set().then_some("found values for keys that are sets; allowed: `shopping_cart`")
    } else if resolver.is_counter() {
        Some("found carts for keys that are counters; allowed: sets, `lww` or `vector_clock`")
    } else if workload.share(|it| it.update + it.insert + it.delete) > 0.0
        || workload.ttl_s.is_some()
    {
        Some("found carts with other writes or a `ttl_s`; allowed: `read` and `read_modify_write`")
    } else if spec.measure.contains(&MeasureKind::Prediction) {
        Some("found carts with `measure: prediction`; allowed: a workload of plain values")
    } else {
        None
    }
}

impl Carts {
    /// None: the workload has no carts.
    pub fn of(planned: &Planned) -> Option<Carts> {
        let resolver = planned.cluster.strategies.conflict.build();
        let shrinks = || resolver.apply(None, &Change::Delete, None, Stamp::new(1, 1)).is_ok();
        is_cart(planned.workload.key_prefix.as_bytes()).then(|| {
            match resolver.is_set() && !planned.is_by_paxos() {
                false => Carts::Values,
                true if shrinks() => Carts::Sets,
                true => Carts::GrowOnlySets,
            }
        })
    }
}
