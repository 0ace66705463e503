//! The gRPC service `Replication`.

use crate::admin::factor::{REQUEST_BYTES, change, current};
use crate::node::factors::Factors;
use crate::node::handle::NodeHandle;
use quorate_wire::replication_server::{Replication, ReplicationServer};
use quorate_wire::{FactorChange, FactorReply, FactorRequest};
use std::sync::Arc;
use tonic::{Request, Response, Status};

pub struct Service(Arc<NodeHandle>);

pub fn service(node: &Arc<NodeHandle>) -> ReplicationServer<Service> {
    ReplicationServer::new(Service(Arc::clone(node))).max_decoding_message_size(REQUEST_BYTES)
}

#[tonic::async_trait]
impl Replication for Service {
    async fn get_factor(&self, _: Request<FactorRequest>) -> Result<Response<FactorReply>, Status> {
        current(&self.0).await.map(encode)
    }

    async fn set_factor(
        &self,
        request: Request<FactorChange>,
    ) -> Result<Response<FactorReply>, Status> {
        change(&self.0, request.into_inner()).await.map(encode)
    }
}

fn encode(factors: Factors) -> Response<FactorReply> {
    let next = factors.next.map(|it| it.to_string()).unwrap_or_default();
    Response::new(FactorReply { n: factors.n.to_string(), next })
}
