//! Gives numbers to the nodes that a fault names by their role or their data centre.

use super::Planned;
use crate::common::error::SpecError;
use crate::settings::faults::Fault;
use crate::settings::faults::node::{Location, Node, Role};
use crate::settings::parse::Source;
use crate::settings::spec::RouteSpec;
use quorate_report::tidy::same_load;
use quorate_strategies::NodeId;

/// The faults of a trial, in which every node has its number.
pub fn cast(faults: &[Fault], planned: &Planned) -> Vec<Fault> {
    let mut faults = faults.to_vec();
    let mut actors = None;
    let block = |center: Option<String>| {
        let all = planned.cluster.node_locations();
        let (is_its, number) =
            (|it: &String| Some(it) == center.as_ref(), |at: usize| at as u16 + 1);
        (
            all.iter().position(is_its).map_or(0, number),
            all.iter().rposition(is_its).map_or(0, number),
        )
    };
    for node in faults.iter_mut().flat_map(Fault::nodes_mut) {
        match *node {
            Node::Role(role) => {
                let (owner, coordinator) = actors.get_or_insert_with(|| find(planned));
                let actor = if role == Role::Owner { &*owner } else { &*coordinator };
                // At most 1,000.
                *node = Node::Acting(role, actor.0 as u16);
            }
            Node::DataCenter(data_center) => {
                let (first, last) = block(node.center(&planned.cluster));
                *node = Node::Nodes { data_center, first, last };
            }
            Node::Named(location) => {
                *node = Node::Named(Location {
                    nodes: block(node.center(&planned.cluster)),
                    ..location
                });
            }
            Node::Number(_) | Node::Acting(..) | Node::Nodes { .. } => {}
        }
    }
    faults
}

/// Choices can be compared only if their faults hit the same kind of node.
pub fn check_roles(source: &Source, cells: &[Planned]) -> Result<(), SpecError> {
    let hits_coordinator = |planned: &&Planned| {
        planned.faults.iter().flat_map(Fault::nodes).any(|it| it.1 == Node::Role(Role::Coordinator))
    };
    let (owners, others): (Vec<_>, Vec<_>) =
        cells.iter().filter(hits_coordinator).partition(|it| {
            it.load.route == RouteSpec::Replica
                || it.cluster.replication.n >= it.cluster.nodes as usize
        });
    let is_unfair = owners.iter().any(|a| others.iter().any(|b| same_load(&a.cell, &b.cell)));
    let message = "`coordinator` owns the most popular key under only some of the choices, \
                   so they would bear different faults; allowed: `owner`, or a number";
    if is_unfair { Err(source.error("faults", message)) } else { Ok(()) }
}

/// The owner and the coordinator.
fn find(planned: &Planned) -> (NodeId, NodeId) {
    let Planned { cluster, workload, records, seed, load, .. } = planned;
    let key = workload.record(*seed, workload.most_popular(*records, *seed)).0;
    let ids = || (1..=u64::from(cluster.nodes)).map(NodeId);
    let partitioner = cluster.strategies.partitioning.build();
    let topology = cluster.topology();
    let placement = cluster.replication.factor().place(&*partitioner, &topology);
    let owners = placement.owners(partitioner.token(&key));
    let owner = owners.first().copied().unwrap_or(NodeId(1));
    let others = ids().find(|id| !owners.contains(id) && load.route != RouteSpec::Replica);
    (owner, others.or(owners.get(1).copied()).unwrap_or(owner))
}
