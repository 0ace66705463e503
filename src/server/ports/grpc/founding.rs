//! The gRPC service `Founding`.

use crate::inbox::{Inbound, Sighting};
use crate::node::handle::{NodeHandle, STOPPING};
use quorate_protocol::founding::Wait;
use quorate_wire::founding_server::{Founding, FoundingServer};
use quorate_wire::{InitReply, InitRequest};
use std::sync::Arc;
use tokio::sync::oneshot;
use tonic::{Code, Request, Response, Status};

pub struct Service(Arc<NodeHandle>);

pub fn service(node: &Arc<NodeHandle>) -> FoundingServer<Service> {
    FoundingServer::new(Service(Arc::clone(node))).max_decoding_message_size(1_024)
}

#[tonic::async_trait]
impl Founding for Service {
    async fn init(&self, _: Request<InitRequest>) -> Result<Response<InitReply>, Status> {
        let (reply, answered) = oneshot::channel();
        // If the node is stopping, the reply is dropped.
        let _ = self.0.inbox.send(Inbound::Search(Sighting::Order(reply))).await;
        let founded =
            answered.await.map_err(|_| Status::unavailable(STOPPING))?.map_err(|wait| {
                let code = match wait {
                    Wait::Named(_) | Wait::Refused { .. } => Code::FailedPrecondition,
                    _ => Code::Unavailable,
                };
                Status::new(code, format!("{} {wait}", self.0.shared.id()))
            })?;
        Ok(Response::new(InitReply { founded }))
    }
}
