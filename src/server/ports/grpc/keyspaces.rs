//! The gRPC services `Keyspaces` and `KeyspaceChanges`.

use crate::admin::keyspaces::{create, invalid, status_of};
use crate::node::handle::NodeHandle;
use quorate_api::order::Order;
use quorate_wire::keyspace_changes_server::KeyspaceChanges;
use quorate_wire::keyspaces_server::Keyspaces;
use quorate_wire::{AlterKeyspaceRequest, DropKeyspaceRequest, KeyspaceList, ListKeyspacesRequest};
use std::sync::Arc;
use tonic::{Request, Response, Status};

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
