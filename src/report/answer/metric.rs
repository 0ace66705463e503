//! Rule 1: the statistical properties of every metric, in one table.

use super::figure::Figure;
use crate::derived::Derived;
use crate::measure::{
    BALANCE, BROKEN_LINEARIZABILITY, LEFT_OUT, LOST_UPDATES, MOVED_SHARE, MOVING_MAX_MS,
    MOVING_P99_MS, MeasureKind, SESSIONS, SPACE_AMPLIFICATION, STALE_READS_SHARE,
    WRITE_AMPLIFICATION,
};

/// With fewer flushes per node, a trial sees only a part of one compaction cycle.
pub const LEAST_FLUSHES: f64 = 30.0;

/// How the values of several trials combine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scale {
    /// Varies by a factor; compared by geometric means.
    Ratio,
    /// A share, count or waiting time; compared by arithmetic means.
    Additive,
    /// Counts violations of a guarantee. One trial is enough to break a limit.
    Invariant,
}

/// The minimum sample, without which a good value means nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Needs {
    Nothing,
    /// Enough operations to reach the percentile.
    Tail,
    /// [`LEAST_FLUSHES`], and as many writes as there are records.
    Compactions,
    Operations,
    ReadsAfterWrites,
    SessionReads,
    ConcurrentUpdates,
}

/// What can make a value look better than it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Bias {
    /// Failing operations instead of serving them.
    Failures,
    /// Reads that find nothing because records were lost.
    EmptyReads,
    /// Other activity on the machine.
    Machine,
}

pub(crate) struct Metric {
    pub scale: Scale,
    pub needs: Needs,
    pub biases: &'static [Bias],
}

impl Figure {
    pub(crate) fn metric(&self) -> Metric {
        use {Bias::*, Figure::*, Needs::*, Scale::*};
        const WORK: &[Bias] = &[Failures, EmptyReads];
        const TIME: &[Bias] = &[Failures, EmptyReads, Machine];
        let (scale, needs, biases): (_, _, &[Bias]) = match self {
            Latency { .. } => (Ratio, Tail, TIME),
            Rate | Cpu => (Ratio, Nothing, TIME),
            Memory => (Ratio, Nothing, WORK),
            Failed => (Additive, Operations, &[EmptyReads]),
            FailedOfKind | FailedOf(_) => (Additive, Nothing, &[EmptyReads]),
            Outage => (Ratio, Nothing, &[]),
            Overlap | Measure(BROKEN_LINEARIZABILITY) => (Invariant, ReadsAfterWrites, &[Failures]),
            Measure(LOST_UPDATES) => (Invariant, ConcurrentUpdates, &[Failures]),
            Measure(it) if SESSIONS.contains(it) => (Invariant, SessionReads, &[Failures]),
            Measure(_) if self.counts_violations() => (Invariant, Nothing, &[Failures]),
            Measure(STALE_READS_SHARE) => (Additive, ReadsAfterWrites, &[Failures]),
            Measure(MOVING_P99_MS | MOVING_MAX_MS) => (Ratio, Nothing, TIME),
            Measure(WRITE_AMPLIFICATION | SPACE_AMPLIFICATION) => (Ratio, Compactions, WORK),
            Measure(it) if self.derived().is_some() => match (self.derived(), it.unit) {
                (Some(Derived::Timing(_)), _) => (Ratio, Tail, TIME),
                (_, "ms" | "µs" | "op/s" | "cores") => (Ratio, Nothing, TIME),
                (_, "max/mean") => (Ratio, Nothing, WORK),
                _ => (Additive, Nothing, WORK),
            },
            Measure(it) => match MeasureKind::of(it) {
                MeasureKind::Detection => (Additive, Nothing, &[]),
                MeasureKind::Staleness => (Additive, ReadsAfterWrites, &[Failures]),
                _ if self.is_share() || LEFT_OUT.iter().any(|of| [of.0, of.1].contains(it)) => {
                    (Additive, Nothing, WORK)
                }
                _ => (Ratio, Nothing, WORK),
            },
        };
        Metric { scale, needs, biases }
    }

    /// Its direction in a trade-off.
    pub(crate) fn higher_is_better(&self) -> bool {
        match self {
            Figure::Measure(it) => {
                ["balance", "fresh_at_once_share"].contains(&it.name) || it.unit == "op/s"
            }
            other => *other == Figure::Rate,
        }
    }

    pub(crate) fn has_bias(&self, bias: Bias) -> bool {
        self.metric().biases.contains(&bias)
    }

    /// Whether it follows from the settings of a trial, so that no disturbance can change it.
    pub(crate) fn is_computed(&self) -> bool {
        matches!(self, Figure::Measure(BALANCE | MOVED_SHARE))
    }

    /// Whether it depends on what else the machine does.
    pub(crate) fn is_timed(&self) -> bool {
        self.has_bias(Bias::Machine)
    }

    /// Whether trials are compared by their arithmetic mean.
    pub(crate) fn adds_up(&self) -> bool {
        self.metric().scale != Scale::Ratio
    }
}
