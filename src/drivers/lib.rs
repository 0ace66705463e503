//! The clients through which a load reaches a store: our own, and those to compare it with.
//!
//! Each module has a function `connect`, which turns [`Endpoints`] into a [`Store`]. The settings
//! of a store, its servers and its promises are in `quorate-experiment`.
//!
//! Everything that runs for each request belongs here, because this crate is optimised and that one
//! is not. An `async fn` is compiled in the crate that awaits it, so the public functions return
//! boxed futures.
//!
//! # Caveats: what is left out, and what it would take
//!
//! * Requests of other stores go through their client libraries: a small task for each. That costs
//!   the load more processor time than our own client does, and the servers nothing.
//! * Tokens of versions and content types are our own. Others get the key, the value and the time
//!   to live, and Cassandra also the consistency level.
//! * Only our own client gives up the requests to a silent server before their timeout. The sheet
//!   of promises says so.

pub mod cassandra;
pub mod dynamodb;
pub mod etcd;
pub mod exec;
mod health;
pub mod http;
pub mod keyring;
pub mod quorate;
pub mod redis;
mod tasks;
pub mod transport;

use quorate_api::Request;
use quorate_client::{Route, Sink};
use quorate_strategies::NodeId;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;

/// The most operations that an open loop has in flight.
pub const OPEN_LIMIT: u32 = 32_768;

/// A result, or why no server answers.
pub type Asking<'a, T> = Pin<Box<dyn Future<Output = Result<T, String>> + Send + 'a>>;

pub type Connecting<'a> = Asking<'a, Arc<dyn Store>>;

/// The servers that hold a key. None are named where each holds all keys.
pub type Owners = Box<dyn Fn(&[u8]) -> Vec<NodeId>>;

/// Where requests go: the client of a cluster, or a fake in a test.
pub trait Store: Send + Sync {
    /// Must call `sink.complete(tag, ..)` exactly once, and never from inside this call.
    fn submit(&self, tag: u64, request: Request, route: Route, sink: &Arc<dyn Sink>);
}

/// Where clients find a node.
#[derive(Clone, Copy, Debug, serde::Serialize, serde::Deserialize)]
pub struct Member {
    pub id: NodeId,
    pub grpc: SocketAddr,
    pub http: SocketAddr,
}

/// Where a client connects, and how.
pub struct Endpoints {
    pub addresses: Vec<SocketAddr>,
    /// With both addresses, if the experiment started them.
    pub started: Vec<Member>,
    /// To each server.
    pub connections: usize,
    /// Of reads and of writes, for servers that have none of their own.
    pub timeouts_ms: [u32; 2],
    /// That of the client.
    pub data_center: Option<String>,
}

impl Endpoints {
    /// How long the load waits for an answer at most.
    fn timeout_ms(&self) -> u32 {
        self.timeouts_ms[0].max(self.timeouts_ms[1])
    }
}
