//! What would move if nodes joined, left or changed their racks.

use crate::cluster::members::{Racks, member, rack_warnings, with_rack};
use crate::cluster::{partitioning, states};
use crate::error::ClusterError;
use quorate_api::cluster::Hello;
use quorate_api::factor::Factor;
use quorate_api::placement::REBALANCING;
use quorate_client::Descriptions;
use quorate_strategies::partitioning::Placement;
use quorate_strategies::{Member, NodeId, Topology};
use quorate_wire::StatusReply;
use std::collections::{BTreeMap, BTreeSet};

/// A change of the members, and what moves because of it.
#[derive(Debug)]
pub struct Plan {
    pub replicas: usize,
    pub members: usize,
    /// Every node before and after the change.
    pub nodes: BTreeMap<NodeId, Node>,
    /// Of one copy of all data. None if the engines do not tell.
    pub copy_bytes: Option<f64>,
    pub warnings: Vec<String>,
}

/// Shares are parts of one copy of all data.
#[derive(Debug, Default)]
pub struct Node {
    pub owns_now: f64,
    pub owns_then: f64,
    pub receives: f64,
    pub from: BTreeSet<NodeId>,
}

impl Plan {
    pub fn of(
        all: Descriptions,
        join: &[Member],
        leave: &[NodeId],
        racks: &Racks,
    ) -> Result<Plan, ClusterError> {
        let described = all.nodes.iter().flat_map(|it| &it.1);
        let hello = described.max_by_key(|it| it.status.epoch).map(|it| it.hello.clone());
        let running = Vec::from_iter(all.into_statuses().into_iter().flat_map(|it| it.1));
        Plan::new(&running, join, leave, racks, hello)
    }

    fn new(
        running: &[StatusReply],
        join: &[Member],
        leave: &[NodeId],
        racks: &Racks,
        hello: Option<Hello>,
    ) -> Result<Plan, ClusterError> {
        let status =
            running.iter().max_by_key(|status| status.epoch).ok_or(ClusterError::NoNodeAnswers)?;
        if let Some(it) = status.members.iter().find(|it| !it.change.is_empty()) {
            return Err(ClusterError::Changing { id: NodeId(it.id), change: it.change.clone() });
        }
        let members: Vec<Member> = status.members.iter().map(member).collect();
        let mut named = leave.iter().chain(racks.keys());
        if let Some(stranger) = named.find(|id| !members.iter().any(|it| it.id == **id)) {
            let members = members.iter().map(|it| it.id).collect();
            return Err(ClusterError::PlansStranger { id: *stranger, members });
        }
        for new in join {
            if members.iter().any(|it| it.id == new.id) {
                return Err(ClusterError::PlansMember(new.id));
            }
            quorate_server::check_location(&members, new).map_err(ClusterError::Unplaceable)?;
        }
        let stay = members.iter().filter(|it| !leave.contains(&it.id)).cloned();
        let stay = stay.map(|it| with_rack(it, racks));
        let later: Vec<Member> = stay.chain(join.iter().cloned()).collect();
        let replicas = status.replicas as usize;
        if later.len() < replicas {
            return Err(ClusterError::TooFewNodes { left: later.len(), replicas });
        }
        let factor = hello.as_ref().and_then(Hello::factor).unwrap_or(Factor::Total(replicas));
        factor.check(&later).map_err(ClusterError::PlannedFactor)?;
        let (chosen, count) = (partitioning(status)?, later.len());
        let warnings = rack_warnings(&members, &later);
        let [before, after] = [members, later].map(|it| Topology::new(status.epoch, it));
        let [state, _] = hello.as_ref().map(states).transpose()?.unwrap_or_default();
        let agreement = hello.and_then(|it| it.agreement);
        let remembers = agreement.as_ref().is_some_and(|it| it.features.contains(REBALANCING));
        let next = match remembers {
            true => state
                .following(&chosen, (&before, &factor), (&after, &factor), None)
                .map_err(ClusterError::Unplaceable)?,
            false => state.clone(),
        };
        let by_data = state.by_data(&*chosen.build(), &before, &factor);
        let [now, then] = [(state, before), (next, after)]
            .map(|(state, members)| by_data(&state.place(&*chosen.build(), &members, &factor)));
        let stored: u64 = running.iter().map(|status| status.data_bytes).sum();
        let shares = now.ownership();
        let held = running.iter().filter_map(|it| Some(shares.get(&NodeId(it.id))?.replica));
        let copy_bytes = (stored > 0).then(|| stored as f64 / held.sum::<f64>());
        Ok(Plan { replicas, members: count, nodes: nodes(&now, &then), copy_bytes, warnings })
    }

    /// In copies of all data.
    pub fn moved(&self) -> f64 {
        self.nodes.values().map(|node| node.receives).sum()
    }
}

fn nodes(now: &Placement, then: &Placement) -> BTreeMap<NodeId, Node> {
    let mut nodes: BTreeMap<NodeId, Node> = BTreeMap::new();
    for (id, share) in now.ownership() {
        nodes.entry(id).or_default().owns_now = share.replica;
    }
    for (id, share) in then.ownership() {
        nodes.entry(id).or_default().owns_then = share.replica;
    }
    for moved in Placement::moves(now, then) {
        let node = nodes.entry(moved.to).or_default();
        node.receives += (moved.range.end.0 - moved.range.start.0) as f64 / 2f64.powi(64);
        node.from.extend(moved.from);
    }
    nodes
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_wire::MemberStatus;

    fn running(count: u64) -> Vec<StatusReply> {
        let member = |id| MemberStatus { id, weight: 1, ..MemberStatus::default() };
        let status = |id| StatusReply {
            id,
            epoch: 1,
            replicas: 3,
            partitioning: r#"{"vnodes":{"per_node":256}}"#.to_string(),
            members: (1..=count).map(member).collect(),
            data_bytes: 3 << 30,
            ..StatusReply::default()
        };
        (1..=count).map(status).collect()
    }

    #[test]
    fn a_joining_node_gets_its_part_of_all_copies() {
        // Each of three nodes holds one copy of 3 GiB. The fourth one takes a quarter of each.
        let plan =
            Plan::new(&running(3), &[Member::new(NodeId(4))], &[], &Racks::new(), None).unwrap();
        let joined = &plan.nodes[&NodeId(4)];
        assert!((0.6..0.9).contains(&joined.receives), "{joined:?}");
        assert_eq!((joined.owns_now, joined.from.len()), (0.0, 3));
        assert!((plan.moved() - joined.receives).abs() < 1e-9, "nobody else gains");
        assert_eq!(plan.copy_bytes, Some((3u64 << 30) as f64));
        assert_eq!((plan.members, plan.replicas), (4, 3));
    }

    #[test]
    fn a_joining_node_needs_a_new_id_and_a_location_if_all_members_have_one() {
        let mut east = running(3);
        east[2].members.iter_mut().for_each(|it| it.data_center = "east".to_string());
        let plan = |id, place: &str| {
            let new = Member { data_center: place.to_string(), ..Member::new(NodeId(id)) };
            Plan::new(&east, &[new], &[], &Racks::new(), None)
                .map(|plan| plan.nodes[&NodeId(id)].owns_then)
        };
        assert!(plan(1, "east").unwrap_err().to_string().starts_with("n1 is a member already"));
        assert!(plan(6, "").unwrap_err().to_string().contains("`--data-center east`"));
        assert!(plan(6, "east").unwrap() < 0.9 && plan(6, "west").unwrap() > 0.99);
    }

    #[test]
    fn a_change_that_cannot_be_is_refused() {
        let refused = |leave: &[u64]| {
            let leave: Vec<NodeId> = leave.iter().copied().map(NodeId).collect();
            Plan::new(&running(3), &[], &leave, &Racks::new(), None).unwrap_err().to_string()
        };
        assert_eq!(refused(&[9]), "n9 is not a member; allowed: n1, n2, n3");
        assert_eq!(refused(&[1]), "2 nodes would remain; allowed: 3 or more");
        assert_eq!(
            Plan::new(&[], &[], &[], &Racks::new(), None).unwrap_err().to_string(),
            "no node answers"
        );
        let mut changing = running(4);
        changing[3].members[3].change = "joining".to_string();
        assert!(
            Plan::new(&changing, &[], &[], &Racks::new(), None)
                .unwrap_err()
                .to_string()
                .contains("n4 is still joining")
        );
    }
}
