//! Lists, creates, alters and drops keyspaces, for HTTP, frames and gRPC.

use crate::handle::NodeHandle;
use crate::inbox::Inbound;
use quorate_api::keyspace::Keyspace;
use quorate_api::order::Order;
use quorate_api::{Failure, Reply, shortened};
use quorate_wire::keyspace_changes_server::KeyspaceChanges;
use quorate_wire::keyspaces_server::Keyspaces;
use quorate_wire::{AlterKeyspaceRequest, DropKeyspaceRequest, KeyspaceList, ListKeyspacesRequest};
use std::sync::Arc;
use tokio::sync::oneshot;
use tonic::{Request, Response, Status};

impl NodeHandle {
    pub fn keyspaces(&self) -> Vec<Keyspace> {
        self.shared.keyspaces.lock().clone()
    }

    /// Returns when the keyspace is active.
    pub async fn create_keyspace(&self, keyspace: Keyspace) -> Result<(), Failure> {
        self.decided(|reply| Inbound::CreateKeyspace { keyspace: keyspace.into(), reply }).await
    }

    /// Returns when the members have agreed on it.
    pub async fn order(&self, order: Order) -> Result<(), Failure> {
        self.decided(|reply| Inbound::Order { order: order.into(), reply }).await
    }

    async fn decided(
        &self,
        asked: impl FnOnce(oneshot::Sender<Reply>) -> Inbound,
    ) -> Result<(), Failure> {
        let (reply, answered) = oneshot::channel();
        let sent = self.inbox.send(asked(reply)).await;
        sent.map_err(|_| Failure::Disconnected { maybe_done: false })?;
        match answered.await.map_err(|_| Failure::Disconnected { maybe_done: true })? {
            Reply::Failed(failure) => Err(failure),
            _ => Ok(()),
        }
    }
}

fn invalid(why: impl ToString) -> Status {
    Status::invalid_argument(shortened(why.to_string()))
}

pub fn status_of(failure: Failure) -> Status {
    match failure {
        Failure::Invalid(why) => invalid(why),
        other => Status::unavailable(other.to_string()),
    }
}

pub async fn create(node: &NodeHandle, given: quorate_wire::Keyspace) -> Result<(), Status> {
    node.create_keyspace(Keyspace::try_from(given).map_err(invalid)?).await.map_err(status_of)
}

pub struct KeyspaceService(pub Arc<NodeHandle>);

impl KeyspaceService {
    fn list(&self) -> Response<KeyspaceList> {
        let keyspaces = self.0.keyspaces().into_iter().map(Into::into).collect();
        Response::new(KeyspaceList { keyspaces })
    }
}

#[tonic::async_trait]
impl Keyspaces for KeyspaceService {
    async fn list_keyspaces(
        &self,
        _: Request<ListKeyspacesRequest>,
    ) -> Result<Response<KeyspaceList>, Status> {
        Ok(self.list())
    }

    async fn create_keyspace(
        &self,
        request: Request<quorate_wire::Keyspace>,
    ) -> Result<Response<KeyspaceList>, Status> {
        create(&self.0, request.into_inner()).await.map(|()| self.list())
    }
}

#[tonic::async_trait]
impl KeyspaceChanges for KeyspaceService {
    async fn alter_keyspace(
        &self,
        request: Request<AlterKeyspaceRequest>,
    ) -> Result<Response<KeyspaceList>, Status> {
        let order = Order::try_from(request.into_inner()).map_err(invalid)?;
        self.0.order(order).await.map(|()| self.list()).map_err(status_of)
    }

    async fn drop_keyspace(
        &self,
        request: Request<DropKeyspaceRequest>,
    ) -> Result<Response<KeyspaceList>, Status> {
        let DropKeyspaceRequest { name, delete_data: deletes_data } = request.into_inner();
        let dropped = self.0.order(Order::DropKeyspace { name, deletes_data }).await;
        dropped.map(|()| self.list()).map_err(status_of)
    }
}
