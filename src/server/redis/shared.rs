//! What the Redis connections of a node have in common.

use super::census::Census;
use super::clients::Stats;
use super::scripts::Cache;
use super::slow_log::SlowLog;

#[derive(Default)]
pub struct Shared {
    pub stats: Stats,
    pub(super) scripts: Cache,
    pub(super) slow_log: SlowLog,
    pub(super) census: Census,
}
