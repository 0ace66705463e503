//! The commands that run a store: its nodes, keyspaces, Redis databases, certificates and users.

pub mod certs;
pub mod dev;
pub mod keyspace;
pub mod redis;
mod redis_port;
pub mod serve;
pub mod users;
