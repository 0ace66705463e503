//! What a trial has put to the test, and what became of its writes.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The history of a trial, and what became of its writes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Judged {
    /// The share of the keys that were judged, where the history was too long for all of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub share: Option<f64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ledger: Option<Ledger>,
    /// Kinds of operation that the workload has, and that did not occur.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub absent: Vec<String>,
    /// Reads that followed an acknowledged write of a client to their key. Only they can be stale.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads_after_writes: Option<u64>,
    /// Read-modify-writes that began before another one of their key had ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub concurrent_updates: Option<u64>,
    /// Reads that missed a write from before a restart. If it was lost, a later write hides that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missed_after_restarts: Option<u64>,
    /// The file beside `trial.json`. Written, but not read back: it may be large.
    #[serde(skip)]
    pub history: Vec<u8>,
}

impl Judged {
    pub(super) fn is_empty(&self) -> bool {
        let counts = [self.reads_after_writes, self.concurrent_updates];
        self.share.is_none()
            && self.ledger.is_none()
            && self.absent.is_empty()
            && counts == [None; 2]
    }
}

/// What became of the acknowledged writes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Ledger {
    /// How many had which fate, such as `lost`.
    pub writes: BTreeMap<String, u64>,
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
