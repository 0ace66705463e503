//! What the Redis connections of a node have in common.

use super::census::Census;
use super::error::PREFIXES;
use super::scripts::Cache;
use super::slow_log::SlowLog;
use super::versions::Versions;

#[derive(Default)]
pub struct Shared {
    pub stats: Stats,
    pub(super) scripts: Cache,
    pub(super) slow_log: SlowLog,
    pub(super) census: Census,
    pub(super) versions: Versions,
}

#[derive(Clone, Debug, Default)]
pub struct Stats {
    pub connections: u64,
    pub commands: u64,
    pub accepted: u64,
    pub(super) errors: [u64; PREFIXES.len()],
}

impl Stats {
    pub fn errors_by_prefix(&self) -> impl Iterator<Item = (&'static str, u64)> {
        PREFIXES.into_iter().zip(self.errors)
    }
}
