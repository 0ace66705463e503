//! What is doubtful in a node file, though the node accepts it.

use crate::{NodeConfig, REPLICAS_MAX};
use quorate_schema::OutOfRange;

impl NodeConfig {
    /// The doubtful settings of a valid configuration. `allowed` says what is recommended.
    pub fn warnings(&self) -> Vec<OutOfRange> {
        let nodes = if self.join.is_empty() { self.members.len() } else { REPLICAS_MAX };
        self.wildcard_addresses()
            .chain(self.cluster.warnings(nodes))
            .chain(self.cluster.large_buffers())
            .chain(self.few_ranges())
            .collect()
    }

    /// An experiment derives its splits, so only a node file is warned.
    fn few_ranges(&self) -> Option<OutOfRange> {
        let splits = self.cluster.strategies.partitioning.settings().get("splits")?.as_array()?;
        let (members, n) = (self.members.len(), self.cluster.replication.n);
        let allowed = "several for each node, from `quorate cluster splits`: a cluster cannot \
                       change them later, and keys with a common prefix would fill a few nodes";
        let field = "cluster.strategies.partitioning.ranges.splits";
        let is_few = splits.is_empty() || members > n && splits.len() + 1 < members;
        is_few.then(|| OutOfRange::new(field, format!("{} splits", splits.len()), allowed))
    }

    /// Members at an address such as `0.0.0.0`, which other hosts cannot connect to.
    pub(crate) fn wildcard_addresses(&self) -> impl Iterator<Item = OutOfRange> {
        let members = self.members.iter().enumerate();
        let all = members.flat_map(|(at, it)| [(at, "grpc", &it.grpc), (at, "http", &it.http)]);
        all.filter(|(_, _, address)| address.is_unspecified()).map(|(at, name, address)| {
            let allowed = "an address at which others reach this node; `listen` takes this one";
            OutOfRange::new(format!("members[{at}].{name}"), address, allowed)
        })
    }
}
