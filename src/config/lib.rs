//! The settings of a node and of a cluster, and what is wrong with a YAML file.
//!
//! ```text
//!   node.yaml ───────► NodeConfig    who this node is, and where its members are
//!                        └─ cluster: ClusterConfig   equal on every node
//!   experiment.yaml ─────── cluster:      ┘          the same block
//!                             ├─ replication, timing, limits
//!                             ├─ strategies   one of each family
//!                             └─ engine       [`EngineConfig`]
//! ```
//!
//! `quorate serve --config node.yaml` reads a node's file; an experiment writes one for each of its
//! processes. Unknown fields are errors that name the known ones, and every error says where it is.
//!
//! The modules are in layers, each of which uses only earlier ones: `address`, `engine`, `cluster`
//! and `node`. Only `node::sources` reads files.
//!
//! A release refuses a file with a field that it does not know. So a new setting is written only if
//! it differs from its default, and a node that is rolled back can read its file.
//!
//! # Caveats
//!
//! SIGHUP reloads certificates, tokens and the log filter. Other changes need a restart.

mod address;
mod cluster;
mod engine;
mod node;

pub use address::Address;
pub use cluster::limits::{IN_FLIGHT_MAX, Limits, RECORD_BYTES};
pub use cluster::redis::{Profile, RedisCounts, RedisMulti};
pub use cluster::replication::{REPLICAS_MAX, ReadFanout, Replication};
pub use cluster::security::{Tls, TlsMode};
pub use cluster::timing::Timing;
pub use cluster::{ClusterConfig, Strategies};
pub use engine::{
    BtreeConfig, Compression, CompressionByLevel, EngineConfig, Engines, HashConfig, LsmConfig,
    SyncPolicy,
};
pub use node::sources::{ConfigError, Override, Sources};
pub use node::{Found, Listen, MemberConfig, NodeConfig};
