//! What an experiment says under `load` about its clients: their patience, their pauses, what they
//! read, and their groups.

use super::spec::{Load, WorkloadRef};
use quorate_faults::Delay;
use quorate_strategies::{Choice, Retry};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A group of clients. It takes from `load` whatever it does not set.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ClientGroup {
    /// Its mix and key distribution: `a` to `f`, `mixgraph`, or a map. The records are always those
    /// of the experiment's `workload`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub workload: Option<WorkloadRef>,
    /// Operations per second in an open loop. If `load.rate` is set or searched, the groups share
    /// that in proportion to their rates.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 10_000_000), extend("exclusiveMinimum" = 0))]
    pub rate: Option<f64>,
    /// Its clients in a closed loop.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 16_384))]
    pub outstanding: Option<u32>,
    /// Its data centre, which gets all its requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub data_center: Option<String>,
    /// Replaces `load.timeout_ms`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 60_000))]
    pub timeout_ms: Option<u32>,
    /// Replaces `load.retry`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry: Option<Choice<Retry>>,
    /// Replaces `load.think`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub think: Option<Delay>,
    /// Replaces `load.keys_per_read`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 1_000))]
    pub keys_per_read: Option<u32>,
    /// Replaces `load.missing_share`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 0, max = 1))]
    pub missing_share: Option<f64>,
}

impl Load {
    /// The settings that apply to one of its groups.
    pub(crate) fn of_group(&self, group: &ClientGroup) -> Load {
        Load {
            timeout_ms: group.timeout_ms.or(self.timeout_ms),
            retry: group.retry.clone().or_else(|| self.retry.clone()),
            think: group.think.or(self.think),
            keys_per_read: group.keys_per_read.or(self.keys_per_read),
            missing_share: group.missing_share.or(self.missing_share),
            groups: BTreeMap::new(),
            ..self.clone()
        }
    }

    /// The same load from clients that wait, retry, pause, read and form groups as in `other`.
    pub(crate) fn with_habits_of(&self, other: &Load) -> Load {
        Load {
            timeout_ms: other.timeout_ms,
            propagate_timeout: other.propagate_timeout,
            retry: other.retry.clone(),
            retry_unknown: other.retry_unknown,
            think: other.think,
            keys_per_read: other.keys_per_read,
            missing_share: other.missing_share,
            groups: other.groups.clone(),
            ..self.clone()
        }
    }

    /// The same load from clients that only send each operation once.
    pub fn without_habits(&self) -> Load {
        self.with_habits_of(&Load::default())
    }

    /// Whether an operation may have more than one attempt. Groups are not considered.
    pub fn retries(&self) -> bool {
        self.retry.as_ref().is_some_and(|it| it.build().most_attempts() > 1)
    }

    /// Whether any clients have a timeout or a retry strategy, so that attempts are worth counting.
    pub fn counts_attempts(&self) -> bool {
        let of_groups = self.groups.values().map(|it| (it.timeout_ms, &it.retry));
        of_groups.chain([(self.timeout_ms, &self.retry)]).any(|it| it != (None, &None))
    }

    /// The timeout that requests carry.
    pub fn propagated_ms(&self) -> Option<u32> {
        self.timeout_ms.filter(|_| self.propagate_timeout != Some(false))
    }

    /// Whether any clients read keys that were never written.
    pub fn reads_missing_keys(&self) -> bool {
        let of_groups = self.groups.values().map(|it| it.missing_share);
        of_groups.chain([self.missing_share]).any(|it| it > Some(0.0))
    }
}
