//! The replication factor of the cluster, and what it means for the default levels of this node.

use super::handle::NodeHandle;
use crate::inbox::Report;
use quorate_api::factor::Factor;
use serde::Serialize;

#[derive(Serialize)]
pub struct Factors {
    pub n: Factor,
    /// While data moves.
    pub next: Option<Factor>,
}

impl Factors {
    pub fn of(node: &NodeHandle, report: &Report) -> Factors {
        match &report.agreement {
            Some(it) => Factors { n: it.settings.factor(), next: it.next_factor.clone() },
            None => Factors { n: node.config.cluster.replication.factor(), next: None },
        }
    }
}

/// Why this node refuses requests at its default levels, so that load balancers must avoid it.
pub fn why_no_local_level(node: &NodeHandle, report: &Report) -> Option<&'static str> {
    let own = report.node.members.iter().find(|it| it.id == report.node.id)?;
    let (Factors { n, next }, defaults) =
        (Factors::of(node, report), &node.config.cluster.replication);
    let mut named = next.iter().chain([&n]).map(Factor::data_centers);
    let is_omitted = named.any(|it| !it.is_empty() && !it.contains_key(&own.member.data_center));
    (is_omitted && (defaults.r.is_local() || defaults.w.is_local()))
        .then_some("its default level is local, and its data centre has no replicas")
}
