//! What a trial has put to the test, and what became of its writes.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The history of a trial, and what became of its writes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Judged {
    /// With the levels of data centres: whether every read quorum intersects every write quorum.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quorums_intersect: Option<bool>,
    /// The share of the keys that were judged, where the history was too long for all of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub share: Option<f64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ledger: Option<Ledger>,
    /// If kills took what was not synchronised, the most nodes that were dead at once, or died
    /// between two syncs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dead_at_once: Option<usize>,
    /// Kinds of operation that the workload has, and that did not occur.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub absent: Vec<String>,
    /// Reads that followed an acknowledged write of a client to their key. Only they can be stale.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads_after_writes: Option<u64>,
    /// The share of stale reads in the warm-up, if only that had some. They break a promise, too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stale_in_warm_up: Option<f64>,
    /// Read-modify-writes that began before another one of their key had ended, or whose read was
    /// stale; of counters, all increments.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub concurrent_updates: Option<u64>,
    /// The operations of clients that were judged, with the warm-up; in a closed loop, those done.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operations: Option<u64>,
    /// Why more writes may have been lost than the ledger has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hidden: Option<Hidden>,
    /// The metrics that are above 0, although the trial's settings rule that out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub contradicted: Vec<String>,
    /// The file beside `trial.json`. Written, but not read back: it may be large.
    #[serde(skip)]
    pub history: Vec<u8>,
    /// For the interval logs. Also written, but not read back.
    #[serde(skip)]
    pub seconds: Vec<super::SecondHistograms>,
}

/// A write that is lost leaves no trace at the end if its key is written again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Hidden {
    /// After a restart each key was written before it was read.
    Unread,
    /// Enough nodes have forgotten something to lose a write, and keys were written again.
    Covered,
    /// A clock was wrong, and two writes need not meet.
    Clocks,
    /// So many reads missed a write across a restart, or beside a wrong clock.
    Missed(u64),
}

impl Judged {
    pub(super) fn is_empty(&self) -> bool {
        let counts = [self.reads_after_writes, self.concurrent_updates];
        self.share.is_none()
            && self.ledger.is_none()
            && self.absent.is_empty()
            && self.contradicted.is_empty()
            && counts == [None; 2]
    }
}

/// What became of the acknowledged writes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Ledger {
    /// How many had which fate, such as `lost`.
    pub writes: BTreeMap<String, u64>,
    /// Those of them that loaded a record before the load began. None: that is not known.
    pub loaded: Option<BTreeMap<String, u64>>,
    /// A few of the bad ones.
    pub examples: Vec<Example>,
}

/// A write, and the fewest operations that show what became of it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Example {
    pub fate: String,
    /// A line for each operation.
    pub timeline: String,
}
