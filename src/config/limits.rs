//! What a node refuses.

use crate::{IN_FLIGHT_MAX, RECORD_BYTES};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Limits {
    /// Length of the longest key.
    #[schemars(range(min = 1, max = 65_000))]
    pub key_bytes: usize,
    /// Size of the largest value. HTTP answers 413 above it. With siblings, `n` such values must
    /// fit in a record of about 32 MiB.
    #[schemars(range(min = 1, max = 16_777_216))]
    pub value_bytes: usize,
    /// Requests that one coordinator works on at once. It refuses more as "overloaded".
    #[schemars(range(min = 1, max = IN_FLIGHT_MAX / 2))]
    pub in_flight: usize,
    /// Requests for one key that one coordinator takes in a second. It refuses more as "rate
    /// limited", which clients must not retry. 0: no limit.
    #[schemars(range(min = 0, max = 1_000_000_000))]
    pub key_requests_per_s: u32,
    /// With less free space on its disk, a node takes deletes but no other writes; with less than
    /// half of it, none. What waits for a flush counts as used. Nodes that share a
    /// disk need this much for each of them, so multiply it.
    #[schemars(range(min = 0, max = 1_000_000_000))]
    pub disk_reserve_mib: u64,
    /// The most hints that a node keeps for another one, and the most records that it keeps for
    /// all others. Anti-entropy repairs the rest.
    #[schemars(range(min = 1, max = 1_000_000_000))]
    pub hints_mib: u64,
    /// How fast a node reads data from the others when it gains ranges or has lost its disk.
    #[schemars(range(min = 1, max = 100_000_000))]
    pub stream_kib_per_s: u64,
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

impl Default for Limits {
    fn default() -> Self {
        Limits {
            key_bytes: 256,
            value_bytes: 1 << 20,
            in_flight: 65_536,
            key_requests_per_s: 0,
            disk_reserve_mib: 256,
            hints_mib: 1_024,
            stream_kib_per_s: 50 << 10,
            record_bytes: RECORD_BYTES,
            clock_check: true,
            stagger: true,
        }
    }
}
