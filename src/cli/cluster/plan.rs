//! `quorate cluster plan`: what would move if nodes joined, left or changed their racks.

use super::join::Place;
use super::relocate;
use crate::cli::arguments::{ClusterArgs, node_id};
use crate::cli::output::text::{TextTable, size};
use crate::cli::output::{COULD_NOT_RUN, print_result, say, warn};
use quorate_admin::cluster::members::Racks;
use quorate_admin::maintenance::plan::Plan;
use quorate_client::Client;
use quorate_strategies::{Member, NodeId};
use serde_json::json;
use std::collections::BTreeSet;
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
    match Plan::of(answers, &join, &leave, &set_rack.unwrap_or_default()) {
        Ok(plan) => {
            warn(&plan.warnings);
            print_result(access.json, || as_json(&plan), || as_text(&plan))?;
            Ok(ExitCode::SUCCESS)
        }
        Err(why) => {
            say(format!("quorate: {why}"));
            Ok(ExitCode::from(COULD_NOT_RUN))
        }
    }
}

fn as_text(plan: &Plan) -> String {
    let about = |share: f64| plan.copy_bytes.map(|copy| size(share * copy));
    let headings = ["node", "owns now", "owns then", "receives", "about", "from"];
    let mut table = TextTable::plain(&headings, &[1, 2, 3, 4]);
    let share = |share: f64| match share {
        0.0 => "–".to_string(),
        _ => format!("{:.1} %", 100.0 * share),
    };
    for (id, node) in &plan.nodes {
        let size = about(node.receives).filter(|_| node.receives > 0.0);
        table.row(vec![
            id.to_string(),
            share(node.owns_now),
            share(node.owns_then),
            share(node.receives),
            size.unwrap_or_default(),
            node.from.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", "),
        ]);
    }
    let moved = plan.moved();
    let size = about(moved).map_or(String::new(), |size| format!(", about {size}"));
    let of_all = 100.0 * moved / plan.replicas as f64;
    let (members, replicas) = (plan.members, plan.replicas);
    format!(
        "{members} nodes and {replicas} replicas of each key after the change, in which \
         {of_all:.1} % of the data moves{size}\n\n{table}"
    )
}

fn as_json(plan: &Plan) -> serde_json::Value {
    let bytes = |share: f64| plan.copy_bytes.map(|copy| (share * copy) as u64);
    let nodes = plan.nodes.iter().map(|(id, node)| {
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
        "replicas": plan.replicas,
        "moves": plan.moved() / plan.replicas as f64,
        "moves_bytes": bytes(plan.moved()),
        "nodes": nodes.collect::<Vec<_>>(),
        "warnings": plan.warnings,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_text_tells_the_nodes_and_the_size_of_what_moves() {
        let joined =
            quorate_admin::maintenance::plan::Node { receives: 0.75, ..Default::default() };
        let (nodes, copy_bytes) = ([(NodeId(4), joined)].into(), Some((3u64 << 30) as f64));
        let text =
            as_text(&Plan { replicas: 3, members: 4, nodes, copy_bytes, warnings: Vec::new() });
        assert!(text.starts_with("4 nodes and 3 replicas") && text.contains("GiB"), "{text}");
    }
}
