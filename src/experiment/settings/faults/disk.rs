//! Faults of a node's disk.

use super::Trouble;
use super::node::Node;
use quorate_faults::{Conditions, Delay, DiskFault};
use quorate_report::record::FaultEffect;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DiskTrouble {
    /// 1 to the number of nodes, `owner`, `coordinator`, or a data centre such as `dc1`.
    pub node: Node,
    /// Delay added to each file read and fsync, including page cache hits. Only the engine's own
    /// cache avoids it; simulated nodes have none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slow: Option<Delay>,
    /// Write rate limit per file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 10_000))]
    pub bytes_per_s: Option<u64>,
    /// Fail every write with "no space". The node stays read-only until restarted.
    #[serde(default)]
    pub full: bool,
    /// Probability of an I/O error. After a failed write the node stays read-only until restarted.
    #[serde(default)]
    #[schemars(range(min = 0, max = 1))]
    pub errors: f64,
    /// Ignore fsync, so that killing the node loses the writes made during the fault.
    #[serde(default)]
    pub ignores_syncs: bool,
    /// Start time.
    #[schemars(range(min = 0))]
    pub at_s: f64,
    /// Duration. Default: until the measured phase ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(range(max = 86_400), extend("exclusiveMinimum" = 0))]
    pub for_s: Option<f64>,
}

impl DiskTrouble {
    pub fn disk(&self) -> DiskFault {
        let DiskTrouble { slow, bytes_per_s, full, errors, ignores_syncs, .. } = *self;
        DiskFault { slow, bytes_per_s, full, errors, ignores_syncs }
    }
}

impl Trouble for DiskTrouble {
    fn nodes_mut(&mut self) -> Vec<(&'static str, &mut Node)> {
        vec![("node", &mut self.node)]
    }

    fn target(&self) -> String {
        self.node.to_string()
    }

    fn time(&self) -> (f64, Option<f64>) {
        (self.at_s, self.for_s)
    }

    fn lacks(&self) -> Option<&'static str> {
        let any = "`slow`, `bytes_per_s`, `full`, `errors` or `ignores_syncs`";
        (self.disk() == DiskFault::default()).then_some(any)
    }

    fn effects(&self) -> Vec<FaultEffect> {
        Vec::from_iter(self.ignores_syncs.then_some(FaultEffect::IgnoresSyncs))
    }

    fn impose(&self, _: u16, all: &mut [Conditions]) {
        self.node.among(all).for_each(|it| it.disk = self.disk());
    }

    fn may_silence(&self, _: u16, from: u16, to: u16) -> bool {
        self.node.separates(from, to)
    }
}
