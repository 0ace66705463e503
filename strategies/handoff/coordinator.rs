//! The coordinator of a write notes which owners missed it.
//!
//! A hint is the key alone, since the other owners have the record. So many writes of one key leave
//! one hint.
//!
//! # Caveats
//!
//! If the disk of the coordinator is lost, so are its hints. Then anti-entropy repairs the owners.

use super::{HintKeeper, Kept};
use crate::{Entry, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn HintKeeper> = Entry {
    name: "coordinator",
    about: "the coordinator stores the keys that a replica missed, and repairs them later",
    paper: "Cassandra, hinted handoff (there with the whole write)",
    schema: of::<Coordinator>,
    build: |settings| Ok(Box::new(read::<Coordinator>(settings)?)),
};

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub(super) struct Coordinator {
    /// Stop storing hints for a node that has been down this long. Anti-entropy repairs it.
    #[schemars(range(min = 0, max = 31_536_000_000_u64))]
    window_ms: u64,
}

impl Default for Coordinator {
    /// As in Cassandra.
    fn default() -> Self {
        Coordinator { window_ms: 3 * 3_600_000 }
    }
}

impl HintKeeper for Coordinator {
    fn kept(&self, down_for_ms: u64) -> Kept {
        if down_for_ms <= self.window_ms { Kept::Key } else { Kept::Nothing }
    }
}
