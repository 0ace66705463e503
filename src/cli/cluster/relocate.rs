//! `quorate cluster set data_center=` and `rack=`: changes where the members are.

use crate::cli::arguments::{ClusterArgs, node_id};
use crate::cli::output::{FAILED, Terminal, print_result, say, warn};
use quorate_admin::cluster::members::{Racks, member, rack_warnings, with_rack};
use quorate_admin::error::ClusterError;
use quorate_admin::maintenance::wait::until_at_rest;
use quorate_api::order::Order;
use quorate_client::Client;
use quorate_strategies::Member;
use quorate_wire::StatusReply;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::process::ExitCode;

/// `n1:a,n2:b`. Nothing after a colon means no rack.
pub fn racks(text: &str) -> Result<Racks, String> {
    let mut racks = Racks::new();
    for pair in text.split(',') {
        let wrong = || format!("found {pair:?}; expected ID:RACK for each node, as in n1:a,n2:b");
        let (id, rack) = pair.split_once(':').ok_or_else(wrong)?;
        let id = node_id(id.trim())?;
        if racks.insert(id, rack.trim().to_string()).is_some() {
            return Err(format!("{id} is named twice; allowed: one rack for each node"));
        }
    }
    Ok(racks)
}

pub fn name_center(name: &str, no_wait: bool, access: &ClusterArgs) -> anyhow::Result<ExitCode> {
    let order = Order::NameDataCenter { name: name.to_string() };
    let change = |it: Member| match it.data_center.is_empty() {
        true => Member { data_center: name.to_string(), ..it },
        false => it,
    };
    let (document, text) = (json!({ "data_center": name }), format!("data_center={name}"));
    carry_out(&order, change, (document, text), no_wait, access)
}

pub fn set_racks(racks: &Racks, no_wait: bool, access: &ClusterArgs) -> anyhow::Result<ExitCode> {
    let pairs = Vec::from_iter(racks.iter().map(|(id, rack)| format!("{id}:{rack}")));
    let (document, text) = (json!({ "racks": racks }), format!("rack={}", pairs.join(",")));
    let order = Order::SetRacks { racks: racks.clone() };
    carry_out(&order, |it| with_rack(it, racks), (document, text), no_wait, access)
}

/// The order is in effect once `change` leaves each member as it is.
fn carry_out(
    order: &Order,
    change: impl Fn(Member) -> Member,
    (mut document, setting): (Value, String),
    no_wait: bool,
    access: &ClusterArgs,
) -> anyhow::Result<ExitCode> {
    let members = |it: &StatusReply| Vec::from_iter(it.members.iter().map(member));
    let changed = |it: &StatusReply| Vec::from_iter(members(it).into_iter().map(&change));
    let set = access.as_operator(async |client: &Client| {
        client.order(order).await.map_err(|error| error.to_string())?;
        let statuses = client.status_all().await;
        let view = statuses.iter().flat_map(|it| &it.1).max_by_key(|it| it.epoch);
        let warnings = view.map(|it| rack_warnings(&members(it), &changed(it))).unwrap_or_default();
        warn(&warnings);
        // The members are never at rest while one of them is being relocated.
        let is_done = |it: &StatusReply| match members(it) == changed(it) {
            true => Ok(true),
            false => Err(ClusterError::Cancelled),
        };
        if !no_wait {
            access.try_within(until_at_rest(client, &BTreeSet::new(), is_done, &Terminal)).await?;
        }
        Ok::<_, String>(warnings)
    })?;
    let (state, text) = if no_wait { ("moving", "accepted") } else { ("done", "in effect") };
    match set {
        Ok(warnings) => (document["state"], document["warnings"]) = (state.into(), warnings.into()),
        Err(error) => {
            say(format!("quorate: {error}"));
            return Ok(ExitCode::from(FAILED));
        }
    }
    print_result(access.json, || document, || format!("{setting}: {text}\n"))?;
    Ok(ExitCode::SUCCESS)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_strategies::NodeId;
    use rand::{RngExt, SeedableRng};
    use rand_xoshiro::Xoshiro256PlusPlus;

    #[test]
    fn racks_are_pairs_of_distinct_nodes() {
        let expected = [(1, "a"), (2, "row 2:top"), (3, "")];
        let expected = Racks::from(expected.map(|(id, rack)| (NodeId(id), rack.to_string())));
        assert_eq!(racks("n3:, n1: a,2:row 2:top"), Ok(expected));
        assert!(racks("a").unwrap_err().contains("as in n1:a,n2:b"));
        assert!(racks("n1:a,n1:b").unwrap_err().starts_with("n1 is named twice"));
    }

    #[test]
    fn any_text_is_refused_or_means_the_same_when_printed() {
        let (mut random, mut accepted) = (Xoshiro256PlusPlus::seed_from_u64(1), 0);
        let parts = ["n1:", "n2:", "3", ":", ",", "a", " ", "é", "n"];
        for _ in 0..5_000 {
            let count = random.random_range(0..6);
            let text = String::from_iter((0..count).map(|_| parts[random.random_range(0..9)]));
            let Ok(parsed) = racks(&text) else { continue };
            let printed = Order::SetRacks { racks: parsed.clone() }.to_string();
            assert_eq!(racks(printed.strip_prefix("cluster set rack=").unwrap()), Ok(parsed));
            accepted += 1;
        }
        assert!(accepted > 100, "{accepted}");
    }
}
