//! What the Redis connections of a node have in common.

use super::commands::census::Census;
use super::commands::cursors::Cursors;
use super::commands::slow_log::SlowLog;
use super::scripts::Cache;
use crate::ordering::versions::Versions;
use crate::resp::error::PREFIXES;

#[derive(Default)]
pub struct Shared {
    pub stats: Stats,
    /// The node takes requests of clients.
    pub(crate) is_open: bool,
    pub(crate) cursors: Cursors,
    pub(crate) scripts: Cache,
    pub(crate) slow_log: SlowLog,
    pub(crate) census: Census,
    pub(crate) versions: Versions,
}

#[derive(Clone, Debug, Default)]
pub struct Stats {
    pub connections: u64,
    pub commands: u64,
    pub accepted: u64,
    pub(crate) errors: [u64; PREFIXES.len()],
}

impl Stats {
    pub fn errors_by_prefix(&self) -> impl Iterator<Item = (&'static str, u64)> {
        PREFIXES.into_iter().zip(self.errors)
    }
}
