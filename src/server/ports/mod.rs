//! The three ports of a node. Each admits connections, and checks who calls.
//!
//! HTTP and gRPC are served here, by tokio. Connections with frames or Redis commands pass to the
//! driver.

pub mod connection;
pub mod grpc;
pub mod grpc_port;
pub mod http;
pub mod redis;
