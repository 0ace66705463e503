//! `quorate cluster plan`: what would move if nodes joined, left or changed their racks.

use super::access::{ClusterArgs, node_id};
use super::join::Place;
use super::relocate::{self, Racks, member};
use super::text::TextTable;
use super::{COULD_NOT_RUN, print_result, say};
use quorate_api::cluster::Hello;
use quorate_api::factor::Factor;
use quorate_api::placement::{PlacementState, REBALANCING};
use quorate_client::Client;
use quorate_strategies::partitioning::Placement;
use quorate_strategies::registry::read_written;
use quorate_strategies::{Choice, Member, NodeId, Partitioning, Topology};
use quorate_wire::StatusReply;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::process::ExitCode;

/// Preview the data movement of a membership change without applying it
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Nodes to add, e.g. n4. Placement depends on the id
    #[arg(long, value_name = "ID[,ID]", value_delimiter = ',', value_parser = node_id)]
    join: Vec<NodeId>,
    #[command(flatten)]
    place: Place,
    /// Nodes to remove, e.g. n3
    #[arg(long, value_name = "ID[,ID]", value_delimiter = ',', value_parser = node_id)]
    leave: Vec<NodeId>,
    /// Other racks for members, as for `cluster set rack=`, e.g. n1:a,n2:b
    #[arg(long, value_name = "ID:RACK[,ID:RACK]", value_parser = relocate::racks)]
    set_rack: Option<Racks>,
    #[command(flatten)]
    access: ClusterArgs,
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let Args { join, place, leave, set_rack, access } = args;
    let member = |id| {
        let Place { weight, rack, data_center } = place.clone();
        Member { id, weight, rack, data_center }
    };
    let join: Vec<Member> = BTreeSet::from_iter(join).into_iter().map(member).collect();
    let answers = access.as_operator(async |client: &Client| client.describe_all().await)?;
    let described = answers.nodes.iter().filter_map(|(_, it)| it.as_ref().ok());
    let hello = described.max_by_key(|it| it.status.epoch).map(|it| it.hello.clone());
    let answers = answers.into_statuses();
    let running: Vec<StatusReply> = answers.into_iter().filter_map(|(_, it)| it.ok()).collect();
    match Plan::new(&running, &join, &leave, &set_rack.unwrap_or_default(), hello) {
        Ok(plan) => {
            super::guarantees::warn(&plan.warnings);
            print_result(access.json, || plan.as_json(), || plan.as_text())?;
            Ok(ExitCode::SUCCESS)
        }
        Err(why) => {
            say(format!("quorate: {why}"));
            Ok(ExitCode::from(COULD_NOT_RUN))
        }
    }
}

/// The partitioning strategy of a cluster.
pub(super) fn partitioning(status: &StatusReply) -> Result<Choice<Partitioning>, String> {
    read_written(&status.partitioning).map_err(|why| format!("the cluster {why}"))
}

/// The partitioner's state now, and after the present move.
pub(super) fn states(hello: &Hello) -> Result<[PlacementState; 2], String> {
    if hello.node.as_ref().is_some_and(|it| it.hides_placement) {
        let why = "the cluster has been rebalanced, so the ends of its ranges reveal keys; this \
                   command needs the role `read` for all keys";
        return Err(why.to_string());
    }
    Ok(hello.placement_states())
}

/// A change of the members, and what moves because of it.
#[derive(Debug)]
struct Plan {
    replicas: usize,
    members: usize,
    /// Every node before and after the change.
    nodes: BTreeMap<NodeId, Node>,
    /// Of one copy of all data. None if the engines do not tell.
    copy_bytes: Option<f64>,
    warnings: Vec<String>,
}

/// Shares are parts of one copy of all data.
#[derive(Debug, Default)]
struct Node {
    owns_now: f64,
    owns_then: f64,
    receives: f64,
    from: BTreeSet<NodeId>,
}

impl Plan {
    fn new(
        running: &[StatusReply],
        join: &[Member],
        leave: &[NodeId],
        racks: &Racks,
        hello: Option<Hello>,
    ) -> Result<Plan, String> {
        let status = running.iter().max_by_key(|status| status.epoch).ok_or("no node answers")?;
        if let Some(it) = status.members.iter().find(|it| !it.change.is_empty()) {
            return Err(format!("n{} is still {}; plan when that has ended", it.id, it.change));
        }
        let members: Vec<Member> = status.members.iter().map(member).collect();
        let mut named = leave.iter().chain(racks.keys());
        if let Some(stranger) = named.find(|id| !members.iter().any(|it| it.id == **id)) {
            let known = members.iter().map(|it| it.id.to_string()).collect::<Vec<_>>().join(", ");
            return Err(format!("{stranger} is not a member; allowed: {known}"));
        }
        for new in join {
            if members.iter().any(|it| it.id == new.id) {
                return Err(format!("{} is a member already; allowed: ids of new nodes", new.id));
            }
            quorate_server::check_location(&members, new)?;
        }
        let stay = members.iter().filter(|it| !leave.contains(&it.id)).cloned();
        let stay = stay.map(|it| relocate::with_rack(it, racks));
        let later: Vec<Member> = stay.chain(join.iter().cloned()).collect();
        let replicas = status.replicas as usize;
        if later.len() < replicas {
            let left = later.len();
            return Err(format!("{left} nodes would remain; allowed: {replicas} or more"));
        }
        let factor = hello.as_ref().and_then(Hello::factor).unwrap_or(Factor::Total(replicas));
        factor.check(&later).map_err(|why| format!("after this change, {why}"))?;
        let (chosen, count) = (partitioning(status)?, later.len());
        let warnings = relocate::warnings(&members, &later);
        let [before, after] = [members, later].map(|it| Topology::new(status.epoch, it));
        let [state, _] = hello.as_ref().map(states).transpose()?.unwrap_or_default();
        let agreement = hello.and_then(|it| it.agreement);
        let remembers = agreement.as_ref().is_some_and(|it| it.features.contains(REBALANCING));
        let next = match remembers {
            true => state.following(&chosen, (&before, &factor), (&after, &factor), None)?,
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

    fn moved(&self) -> f64 {
        self.nodes.values().map(|node| node.receives).sum()
    }

    fn size(&self, share: f64) -> Option<String> {
        self.copy_bytes.map(|copy| size(share * copy))
    }

    fn as_text(&self) -> String {
        let headings = ["node", "owns now", "owns then", "receives", "about", "from"];
        let mut table = TextTable::plain(&headings, &[1, 2, 3, 4]);
        let share = |share: f64| match share {
            0.0 => "–".to_string(),
            _ => format!("{:.1} %", 100.0 * share),
        };
        for (id, node) in &self.nodes {
            let size = self.size(node.receives).filter(|_| node.receives > 0.0);
            table.row(vec![
                id.to_string(),
                share(node.owns_now),
                share(node.owns_then),
                share(node.receives),
                size.unwrap_or_default(),
                node.from.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", "),
            ]);
        }
        let moved = self.moved();
        let size = self.size(moved).map_or(String::new(), |size| format!(", about {size}"));
        let of_all = 100.0 * moved / self.replicas as f64;
        let (members, replicas) = (self.members, self.replicas);
        format!(
            "{members} nodes and {replicas} replicas of each key after the change, in which \
             {of_all:.1} % of the data moves{size}\n\n{table}"
        )
    }

    fn as_json(&self) -> serde_json::Value {
        let bytes = |share: f64| self.copy_bytes.map(|copy| (share * copy) as u64);
        let nodes = self.nodes.iter().map(|(id, node)| {
            json!({
                "id": id.0,
                "owns_now": node.owns_now,
                "owns_then": node.owns_then,
                "receives": node.receives,
                "receives_bytes": bytes(node.receives),
                "from": node.from.iter().map(|id| id.0).collect::<Vec<_>>(),
            })
        });
        json!({
            "replicas": self.replicas,
            "moves": self.moved() / self.replicas as f64,
            "moves_bytes": bytes(self.moved()),
            "nodes": nodes.collect::<Vec<_>>(),
            "warnings": self.warnings,
        })
    }
}

pub(super) fn size(bytes: f64) -> String {
    match bytes / f64::from(1 << 20) {
        mib @ 1_024.0.. => format!("{:.1} GiB", mib / 1_024.0),
        mib => format!("{mib:.1} MiB"),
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
        let text = plan.as_text();
        assert!(text.starts_with("4 nodes and 3 replicas") && text.contains("GiB"), "{text}");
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
        assert!(plan(1, "east").unwrap_err().starts_with("n1 is a member already"));
        assert!(plan(6, "").unwrap_err().contains("`--data-center east`"));
        assert!(plan(6, "east").unwrap() < 0.9 && plan(6, "west").unwrap() > 0.99);
    }

    #[test]
    fn a_change_that_cannot_be_is_refused() {
        let refused = |leave: &[u64]| {
            let leave: Vec<NodeId> = leave.iter().copied().map(NodeId).collect();
            Plan::new(&running(3), &[], &leave, &Racks::new(), None).unwrap_err()
        };
        assert_eq!(refused(&[9]), "n9 is not a member; allowed: n1, n2, n3");
        assert_eq!(refused(&[1]), "2 nodes would remain; allowed: 3 or more");
        assert_eq!(Plan::new(&[], &[], &[], &Racks::new(), None).unwrap_err(), "no node answers");
        let mut changing = running(4);
        changing[3].members[3].change = "joining".to_string();
        assert!(
            Plan::new(&changing, &[], &[], &Racks::new(), None)
                .unwrap_err()
                .contains("n4 is still joining")
        );
    }
}
