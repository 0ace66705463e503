//! The standard gRPC health service, `grpc.health.v1.Health`.

use crate::budget::SMALL_BYTES;
use crate::node::handle::NodeHandle;
use crate::ports::grpc_port::GrpcPort;
use futures_util::stream::{BoxStream, unfold};
use std::sync::Arc;
use std::time::Duration;
use tonic::{Request, Response, Status};
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_server::{Health, HealthServer};
use tonic_health::pb::{HealthCheckRequest, HealthCheckResponse};

/// How often a watch looks for a change.
const WATCH_INTERVAL: Duration = Duration::from_millis(500);

pub struct Probes(Arc<GrpcPort>);

pub fn service(port: Arc<GrpcPort>) -> HealthServer<Probes> {
    HealthServer::new(Probes(port)).max_decoding_message_size(SMALL_BYTES)
}

async fn status_of(port: &GrpcPort, service: &str) -> ServingStatus {
    let why_not = match service {
        "liveness" | "quorate.v1.Founding" => None,
        "serving" => port.node.probe(NodeHandle::why_not_serving).await,
        ""
        | "quorate.v1.Store"
        | "quorate.v1.Counters"
        | "quorate.v1.Scans"
        | "quorate.v1.BoundedScans"
        | "quorate.v1.Compaction"
        | "quorate.v1.Keyspaces"
        | "quorate.v1.Replication" => port.node.probe(NodeHandle::why_not_ready).await,
        _ => return ServingStatus::ServiceUnknown,
    };
    if why_not.is_none() { ServingStatus::Serving } else { ServingStatus::NotServing }
}

#[tonic::async_trait]
impl Health for Probes {
    type WatchStream = BoxStream<'static, Result<HealthCheckResponse, Status>>;

    async fn check(
        &self,
        request: Request<HealthCheckRequest>,
    ) -> Result<Response<HealthCheckResponse>, Status> {
        match status_of(&self.0, &request.into_inner().service).await {
            ServingStatus::ServiceUnknown => Err(Status::not_found(
                "unknown service; allowed: an empty name, quorate.v1.*, serving or liveness",
            )),
            status => Ok(Response::new(HealthCheckResponse { status: status.into() })),
        }
    }

    /// Ends when the node stops, after it has reported that.
    async fn watch(
        &self,
        request: Request<HealthCheckRequest>,
    ) -> Result<Response<Self::WatchStream>, Status> {
        let start = (Arc::clone(&self.0), request.into_inner().service, None);
        let changes = unfold(start, |(port, service, sent)| async move {
            loop {
                let is_last = port.closing.is_cancelled();
                let status = status_of(&port, &service).await;
                if sent != Some(status) {
                    let response = HealthCheckResponse { status: status.into() };
                    return Some((Ok(response), (port, service, Some(status))));
                } else if is_last {
                    return None;
                }
                port.closing.run_until_cancelled(tokio::time::sleep(WATCH_INTERVAL)).await;
            }
        });
        Ok(Response::new(Box::pin(changes)))
    }
}
