//! Lists the gRPC services, and serves them.

use super::keyspaces::KeyspaceService;
use super::{ClientService, bounds, compaction, founding, replication, with_conventions};
use crate::budget::HTTP2_STREAM_BYTES;
use crate::net::listener::Listener;
use crate::node::handle::NodeHandle;
use crate::ports::grpc_port::GrpcPort;
use quorate_wire::bounded_scans_server::BoundedScansServer;
use quorate_wire::counters_server::CountersServer;
use quorate_wire::keyspace_changes_server::KeyspaceChangesServer;
use quorate_wire::keyspaces_server::KeyspacesServer;
use quorate_wire::scans_server::ScansServer;
use quorate_wire::store_server::StoreServer;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::transport::server::Server;

/// Window of a connection: so large that batches rarely wait for flow control.
const HTTP2_WINDOW_BYTES: u32 = 8 << 20;

/// What a gRPC message may have beyond one largest value. Decoded it can be a hundred times as
/// large.
const MESSAGE_BYTES: usize = 3 << 20;

/// Calls and sessions of one gRPC connection. Further ones wait in the client.
const HTTP2_STREAMS: u32 = 128;

/// Serves frames and gRPC, which share a port.
pub fn serve(
    listener: Listener,
    node: &Arc<NodeHandle>,
    closing: &CancellationToken,
    ended: &CancellationToken,
) -> JoinHandle<Result<(), tonic::transport::Error>> {
    let port = Arc::new(GrpcPort {
        node: Arc::clone(node),
        closing: closing.clone(),
        ended: ended.clone(),
    });
    let store = StoreServer::new(ClientService { port: Arc::clone(&port) });
    let store =
        store.max_decoding_message_size(MESSAGE_BYTES + node.config.cluster.limits.value_bytes);
    let counted = axum::middleware::from_fn_with_state(Arc::clone(node), bounds::count);
    let keyspaces = KeyspacesServer::new(KeyspaceService(Arc::clone(node)));
    let scans = ScansServer::new(ClientService { port: Arc::clone(&port) });
    let routes = tonic::service::Routes::new(store).add_service(scans).add_service(keyspaces);
    let routes = routes.add_service(BoundedScansServer::new(ClientService { port: port.clone() }));
    let routes = routes.add_service(CountersServer::new(ClientService { port: port.clone() }));
    let changes = KeyspaceChangesServer::new(KeyspaceService(Arc::clone(node)));
    let routes = routes.add_service(changes.max_decoding_message_size(1_024));
    let routes = routes.add_service(replication::service(node));
    let routes = routes.add_service(compaction::service(node));
    let routes = routes.add_service(founding::service(node));
    let routes = with_conventions(routes, &port);
    let routes = routes.layer(counted);
    let router = Server::builder()
        .initial_stream_window_size(HTTP2_STREAM_BYTES)
        .initial_connection_window_size(HTTP2_WINDOW_BYTES)
        .max_concurrent_streams(HTTP2_STREAMS)
        // `h2` may keep each stream that it resets for an error of the client.
        .http2_max_local_error_reset_streams(Some(1024))
        .http2_keepalive_interval(Some(Duration::from_secs(10)))
        .http2_keepalive_timeout(Some(Duration::from_secs(20)))
        .add_routes(routes.into());
    let (sender, streams) = mpsc::channel(1);
    let until = closing.clone().cancelled_owned();
    tokio::spawn(async move {
        let streams = ReceiverStream::new(streams);
        let grpc = router.serve_with_incoming_shutdown(streams, until);
        tokio::join!(grpc, port.listen(listener, sender)).0
    })
}
