//! The gRPC service `Compaction`.

use crate::admin::compaction::report;
use crate::node::handle::NodeHandle;
use quorate_wire::compaction_server::{Compaction, CompactionServer};
use quorate_wire::{CompactionReport, CompactionRequest};
use std::sync::Arc;
use tonic::{Request, Response, Status};

pub struct Service(Arc<NodeHandle>);

pub fn service(node: &Arc<NodeHandle>) -> CompactionServer<Service> {
    CompactionServer::new(Service(Arc::clone(node))).max_decoding_message_size(1_024)
}

#[tonic::async_trait]
impl Compaction for Service {
    async fn compact(
        &self,
        request: Request<CompactionRequest>,
    ) -> Result<Response<CompactionReport>, Status> {
        Ok(Response::new(report(&self.0, request.into_inner().start)))
    }
}
