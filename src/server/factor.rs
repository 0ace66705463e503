//! Shows and changes the replication factor, for HTTP, gRPC and the client library.

use crate::handle::{NodeHandle, STOPPING};
use crate::http::{Problem, read};
use crate::inbox::Report;
use crate::join::{Failed, are_members, are_up, decide};
use axum::Json;
use axum::body::Body;
use axum::extract::State;
use quorate_api::factor::Factor;
use quorate_api::shortened;
use quorate_protocol::topology::TopologyChange;
use quorate_strategies::NodeId;
use quorate_wire::replication_server::{Replication, ReplicationServer};
use quorate_wire::{FactorChange, FactorReply, FactorRequest};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use tonic::{Code, Request, Response, Status};

const REQUEST_BYTES: usize = 16 << 10;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Wanted {
    n: Factor,
    #[serde(default)]
    leave: Vec<u64>,
    #[serde(default)]
    force: bool,
}

#[derive(Serialize)]
pub struct Factors {
    n: Factor,
    /// While data moves.
    next: Option<Factor>,
}

impl Factors {
    fn of(node: &NodeHandle, report: &Report) -> Factors {
        match &report.agreement {
            Some(it) => Factors { n: it.settings.factor(), next: it.next_factor.clone() },
            None => Factors { n: node.config.cluster.replication.factor(), next: None },
        }
    }

    fn into_grpc(self) -> Response<FactorReply> {
        let next = self.next.map(|it| it.to_string()).unwrap_or_default();
        Response::new(FactorReply { n: self.n.to_string(), next })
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

async fn current(node: &NodeHandle) -> Result<Factors, Status> {
    let report = node.report().await.ok_or_else(|| Status::unavailable(STOPPING))?;
    Ok(Factors::of(node, &report))
}

/// Returns when the members have agreed. A repeated request changes nothing.
async fn set(node: &NodeHandle, Wanted { n, leave, force }: Wanted) -> Result<Factors, Failed> {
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

fn invalid(error: impl ToString) -> Status {
    Status::invalid_argument(shortened(error.to_string()))
}

pub async fn change(node: &NodeHandle, asked: FactorChange) -> Result<Factors, Status> {
    let n = asked.n.parse::<Factor>().map_err(invalid)?;
    set(node, Wanted { n, leave: asked.leave, force: asked.force }).await.map_err(|it| it.status)
}

fn problem(status: Status) -> Problem {
    match status.code() {
        Code::InvalidArgument => Problem::bad_request(status.message()),
        _ => Problem::unavailable(status.message()),
    }
}

pub async fn get(State(node): State<Arc<NodeHandle>>) -> Result<Json<Factors>, Problem> {
    current(&node).await.map(Json).map_err(problem)
}

pub async fn put(
    State(node): State<Arc<NodeHandle>>,
    body: Body,
) -> Result<Json<Factors>, Problem> {
    let body = read(&node, body, REQUEST_BYTES, REQUEST_BYTES).await?;
    let wanted = serde_json::from_slice(body.strip_prefix(b"\xEF\xBB\xBF").unwrap_or(&body[..]))
        .map_err(|error| problem(invalid(format!("invalid body: {error}"))))?;
    set(&node, wanted).await.map(Json).map_err(|it| problem(it.status).with_outcome(it.outcome))
}

pub struct Service(Arc<NodeHandle>);

pub fn service(node: &Arc<NodeHandle>) -> ReplicationServer<Service> {
    ReplicationServer::new(Service(Arc::clone(node))).max_decoding_message_size(REQUEST_BYTES)
}

#[tonic::async_trait]
impl Replication for Service {
    async fn get_factor(&self, _: Request<FactorRequest>) -> Result<Response<FactorReply>, Status> {
        current(&self.0).await.map(Factors::into_grpc)
    }

    async fn set_factor(
        &self,
        request: Request<FactorChange>,
    ) -> Result<Response<FactorReply>, Status> {
        change(&self.0, request.into_inner()).await.map(Factors::into_grpc)
    }
}
