//! Whether every range keeps its quorum without some nodes.

use crate::cluster::intents;
use crate::cluster::members::newest;
use crate::error::ClusterError;
use quorate_api::Level;
use quorate_api::spread::Spread;
use quorate_client::{ClientError, Description, Descriptions};
use quorate_strategies::partitioning::Placement;
use quorate_strategies::{NodeId, Topology};
use quorate_wire::MemberStatus;
use std::collections::{BTreeMap, BTreeSet};

/// What is left without the nodes.
pub struct Verdict {
    /// `quorum`, or `each_quorum` if a data centre must keep its own majority.
    pub level: Level,
    /// Of the keys, from 0 to 1. The nodes can stop if it is 0.
    pub share_without_quorum: f64,
    /// Why other members do not count, in one sentence each.
    pub unusable: Vec<String>,
    pub warnings: Vec<String>,
}

/// Members that are down, cut off or still reading their data do not count.
pub fn assess(all: &Descriptions, nodes: &[NodeId]) -> Result<Verdict, ClusterError> {
    let view = newest(all).ok_or(ClusterError::NoMemberAnswers)?;
    let members = Vec::from_iter(view.status.members.iter().map(|it| NodeId(it.id)));
    if let Some(id) = nodes.iter().find(|id| !members.contains(id)) {
        return Err(ClusterError::NoMember { id: *id, members });
    }
    let mut unusable = unusable(all, view);
    unusable.retain(|id, _| !nodes.contains(id));
    let without = BTreeSet::from_iter(unusable.keys().chain(nodes).copied());
    let (placements, defaults) = (placements(view)?, default_levels(all, view));
    let share = |level| {
        let each = placements.iter().map(|it| share_without(it, level, &without));
        each.fold(0.0, f64::max)
    };
    let is_local = defaults.iter().any(|it| [Level::LocalQuorum, Level::EachQuorum].contains(it));
    let (level, lost) = match share(Level::Quorum) {
        0.0 if is_local => (Level::EachQuorum, share(Level::EachQuorum)),
        lost => (Level::Quorum, lost),
    };
    let stricter = defaults.iter().filter(|it| lost == 0.0 && share(**it) > 0.0);
    let warnings = stricter.map(|it| format!("requests at the default level `{it}` would fail"));
    let warnings = Vec::from_iter(warnings.chain(own_warnings(all, nodes)));
    let unusable = unusable.iter().map(|(id, why)| format!("{id} {why}")).collect();
    Ok(Verdict { level, share_without_quorum: lost, unusable, warnings })
}

fn answers(all: &Descriptions) -> impl Iterator<Item = &Description> {
    all.nodes.iter().flat_map(|it| &it.1)
}

/// Such as that of an invalid users file, with which a node would not start again.
fn own_warnings(all: &Descriptions, nodes: &[NodeId]) -> impl Iterator<Item = String> {
    let stopped = answers(all).filter(|it| nodes.contains(&NodeId(it.status.id)));
    stopped.flat_map(|it| {
        let warnings = it.hello.node.iter().flat_map(|own| &own.warnings);
        warnings.map(|warning| format!("{} {warning}", NodeId(it.status.id)))
    })
}

/// The members that no quorum should count on, and why.
fn unusable(all: &Descriptions, view: &Description) -> BTreeMap<NodeId, String> {
    let why = |member: &MemberStatus| {
        let Some(own) = answers(all).find(|it| it.status.id == member.id) else {
            let error = all.nodes.iter().find(|it| it.0.0 == member.id).map(|it| &it.1);
            return Some(match error {
                Some(Err(ClientError::Unreachable { cause, .. })) if member.verdict == "up" => {
                    format!("does not answer: {cause}")
                }
                _ => "does not answer".to_string(),
            });
        };
        let why_not_serving = match &own.hello.node {
            Some(node) => node.why_not_serving.as_deref(),
            None => (!own.status.ready).then_some("it is not ready"),
        };
        if member.verdict != "up" {
            Some(format!("is {} to {}", member.verdict, NodeId(view.status.id)))
        } else if !own.status.problem.is_empty() {
            Some(own.status.problem.clone())
        } else {
            why_not_serving.map(|why| format!("does not serve: {why}"))
        }
    };
    view.status.members.iter().filter_map(|it| Some((NodeId(it.id), why(it)?))).collect()
}

/// Those of the nodes and of the keyspaces.
fn default_levels(all: &Descriptions, view: &Description) -> Vec<Level> {
    let of_nodes = answers(all).flat_map(|it| &it.hello.node);
    let of_nodes = of_nodes.flat_map(|it| [it.defaults.r, it.defaults.w]);
    let keyspaces = view.hello.agreement.iter().flat_map(|it| &it.settings.keyspaces);
    let mut distinct = Vec::new();
    for level in of_nodes.chain(keyspaces.flat_map(|it| [it.r, it.w]).flatten()) {
        distinct.extend((!distinct.contains(&level)).then_some(level));
    }
    distinct
}

/// The owners before and after the present change. Meanwhile a request needs a quorum of both.
fn placements(view: &Description) -> Result<[(Placement, Topology); 2], ClusterError> {
    let (partitioner, intents) = intents(view)?;
    Ok(intents.map(|(topology, factor, state)| {
        let by_data = state.by_data(&*partitioner, &topology, &factor);
        (by_data(&state.place(&*partitioner, &topology, &factor)), topology)
    }))
}

/// The share of the keys, from 0 to 1, whose other owners cannot satisfy a level.
fn share_without(
    (placement, topology): &(Placement, Topology),
    level: Level,
    without: &BTreeSet<NodeId>,
) -> f64 {
    let centers = BTreeMap::from_iter(topology.members.iter().map(|it| (it.id, &it.data_center)));
    let fails = |owners: &[NodeId]| {
        let mut counts = BTreeMap::<_, (usize, usize)>::new();
        for owner in owners {
            let (all, left) = counts.entry(centers.get(owner)).or_default();
            (*all, *left) = (*all + 1, *left + usize::from(!without.contains(owner)));
        }
        let (all, left): (Vec<_>, Vec<_>) = counts.into_values().unzip();
        let spread = Spread::new(all);
        !spread.centers().all(|home| spread.is_met(level.within(owners.len()), home, &left))
    };
    let ranges = placement.ranges().filter(|(_, owners)| fails(owners));
    let tokens = ranges.map(|(range, _)| u128::from(range.end.0 - range.start.0) + 1);
    tokens.sum::<u128>() as f64 / 2f64.powi(64)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_api::factor::Factor;
    use quorate_strategies::{Choice, Partitioning};

    #[test]
    fn a_data_centre_loses_its_majority_before_the_cluster_does() {
        let (topology, factor) = (Topology::first(6, 2), "dc1:3,dc2:3".parse::<Factor>().unwrap());
        let placed =
            (factor.place(&*Choice::<Partitioning>::default().build(), &topology), topology);
        let shares = |ids: &[u64]| {
            let without = ids.iter().copied().map(NodeId).collect();
            [Level::Quorum, Level::EachQuorum].map(|level| share_without(&placed, level, &without))
        };
        assert_eq!([shares(&[1, 4]), shares(&[1, 2])], [[0.0, 0.0], [0.0, 1.0]]);
        assert_eq!(shares(&[1, 2, 4]), [1.0, 1.0]);
    }
}
