//! What a node refuses.

use super::memory::{LEAST_MIB, MOST_MIB};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Requests that a table can name: the width of the slot in a request's id.
pub const IN_FLIGHT_MAX: usize = 1 << 20;

/// The largest record, with all its siblings. An engine must be able to write it in one batch. A
/// single write may fill only an N-th of it. So the records of N replicas can still be merged after
/// a network partition.
pub const RECORD_BYTES: usize = (32 << 20) - (128 << 10);

pub(crate) const BUFFER_MIB: usize = 1_024;
const CONNECTIONS: usize = 16_384;

/// Earlier releases refuse a file that has such a field, so it is written only if it is changed.
fn is<const DEFAULT: usize>(value: &usize) -> bool {
    *value == DEFAULT
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Limits {
    /// Maximum key length. A value above 65,000 acts as 65,000. With `profile: redis`, the default
    /// is 4096.
    #[schemars(range(min = 1, max = 65_535))]
    pub key_bytes: usize,
    /// Maximum value size; HTTP returns 413 above it. With siblings, `n` such values must fit in a
    /// record of about 32 MiB.
    #[schemars(range(min = 1, max = 16_777_216))]
    pub value_bytes: usize,
    /// Maximum concurrent requests per coordinator. Further requests fail as "overloaded".
    #[schemars(range(min = 1, max = IN_FLIGHT_MAX / 2))]
    pub in_flight: usize,
    /// Request rate limit per key and coordinator. Further requests fail as "rate limited" and must
    /// not be retried. 0 means unlimited.
    #[schemars(range(min = 0, max = 1_000_000_000))]
    pub key_requests_per_s: u32,
    /// Free space below which a node accepts only deletes; below half of it, only those that free
    /// space. Unflushed data counts as used. Multiply it by the number of nodes that share the
    /// disk.
    #[schemars(range(min = 0, max = 1_000_000_000))]
    pub disk_reserve_mib: u64,
    /// Maximum size of the hints for one peer, and of all fallback copies together. Anti-entropy
    /// repairs what does not fit.
    #[schemars(range(min = 1, max = 1_000_000_000))]
    pub hints_mib: u64,
    /// Rate limit for streaming data to a node that gains ranges or has lost its disk. Below it,
    /// streaming uses an idle machine, and gives way to requests.
    #[schemars(range(min = 1, max = 100_000_000))]
    pub stream_kib_per_s: u64,
    /// Memory of a node, apart from requests in transit. It sizes the memtables and replaces
    /// `cache_mib`. Default for `quorate serve` with `lsm`, unless the file sets those sizes: a
    /// quarter of the machine or cgroup.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = LEAST_MIB, max = MOST_MIB))]
    pub memory_mib: Option<u64>,
    /// Memory for the requests and replies that all connections are sending and receiving. Each
    /// internal queue holds a quarter of it at most. With `memory_mib`, the default is a quarter of
    /// that, but at least 64 and 32 times `value_bytes`, and at most 1024.
    #[serde(skip_serializing_if = "is::<BUFFER_MIB>")]
    #[schemars(range(min = 64, max = 1_000_000), extend("default" = BUFFER_MIB))]
    pub buffer_mib: usize,
    /// Maximum connections on all ports together, if the open-file limit allows them. Clients can
    /// use three quarters; the rest is reserved for probes, peers and operators.
    #[serde(skip_serializing_if = "is::<CONNECTIONS>")]
    #[schemars(range(min = 24, max = 1_000_000), extend("default" = CONNECTIONS))]
    pub connections: usize,
    /// Rate limit for what all background jobs of a node read together. Each record counts 256
    /// bytes more than it has. Default: 64 MiB/s while the node serves requests, apart from
    /// streamed blocks; otherwise no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1, max = 100_000_000))]
    pub background_kib_per_s: Option<u64>,
    /// [`RECORD_BYTES`]. Only scenarios lower it, so that their short values reach it.
    #[serde(skip)]
    pub record_bytes: usize,
    /// A node refuses writes if it sees that its clock is far ahead. Only scenarios turn that off,
    /// to reach what otherwise needs a long partition.
    #[serde(skip)]
    pub clock_check: bool,
    /// A node draws the phase of its heartbeats. Scenarios can count whole intervals instead.
    #[serde(skip)]
    pub stagger: bool,
}

impl Limits {
    /// The effective `key_bytes`. Engines take 65,535 bytes, and the node adds prefixes to a key.
    #[inline]
    pub fn longest_key(&self) -> usize {
        self.key_bytes.min(65_000)
    }

    /// The size of an internal queue that holds `most` bytes if memory is plentiful.
    #[inline]
    pub fn queue_bytes(&self, most: usize) -> usize {
        most.min(self.buffer_mib.saturating_mul(1 << 18))
    }
}

impl Default for Limits {
    fn default() -> Self {
        Limits {
            key_bytes: 256,
            value_bytes: 1 << 20,
            in_flight: 65_536,
            key_requests_per_s: 0,
            disk_reserve_mib: 256,
            hints_mib: 1_024,
            stream_kib_per_s: 2 << 20,
            memory_mib: None,
            buffer_mib: BUFFER_MIB,
            connections: CONNECTIONS,
            background_kib_per_s: None,
            record_bytes: RECORD_BYTES,
            clock_check: true,
            stagger: true,
        }
    }
}
