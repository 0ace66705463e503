//! Shows and changes the replication factor, for HTTP, gRPC and the client library.

use super::members::{Failed, are_members, are_up, decide};
use crate::node::factors::Factors;
use crate::node::handle::{NodeHandle, STOPPING};
use quorate_api::factor::Factor;
use quorate_api::shortened;
use quorate_protocol::topology::TopologyChange;
use quorate_strategies::NodeId;
use quorate_wire::FactorChange;
use serde::Deserialize;
use tonic::Status;

pub const REQUEST_BYTES: usize = 16 << 10;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Wanted {
    n: Factor,
    #[serde(default)]
    leave: Vec<u64>,
    #[serde(default)]
    force: bool,
}

pub async fn current(node: &NodeHandle) -> Result<Factors, Status> {
    let report = node.report().await.ok_or_else(|| Status::unavailable(STOPPING))?;
    Ok(Factors::of(node, &report))
}

/// Returns when the members have agreed. A repeated request changes nothing.
pub async fn set(node: &NodeHandle, Wanted { n, leave, force }: Wanted) -> Result<Factors, Failed> {
    let report = node.report().await.ok_or_else(|| Status::unavailable(STOPPING))?;
    let (factors, members) = (Factors::of(node, &report), &report.members);
    let leave = leave.into_iter().map(NodeId).filter(|id| !members.removed.contains(id)).collect();
    let change = TopologyChange { leave, force, ..TopologyChange::default() };
    are_members(members, node.shared.id(), &change.leave)?;
    let staying = members.next.as_ref().unwrap_or(&members.members);
    let is_repeated = *factors.next.as_ref().unwrap_or(&factors.n) == n
        && staying.iter().all(|it| !change.leave.contains(&it.id))
        && (!force || members.lost.is_forced || change.leave.is_empty());
    if is_repeated {
        return Ok(factors);
    }
    n.check(&members.members).map_err(invalid)?;
    are_up(&report.node.members, &change)?;
    decide(node, change, Some(n)).await?;
    current(node).await.map_err(Failed::unknown)
}

pub fn invalid(error: impl ToString) -> Status {
    Status::invalid_argument(shortened(error.to_string()))
}

pub async fn change(node: &NodeHandle, asked: FactorChange) -> Result<Factors, Status> {
    let n = asked.n.parse::<Factor>().map_err(invalid)?;
    set(node, Wanted { n, leave: asked.leave, force: asked.force }).await.map_err(|it| it.status)
}
