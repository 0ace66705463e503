//! What all parts know of the cluster in one epoch: its settings and members, which nodes own a
//! key, how many of them make a quorum, and under which storage keys a node keeps its data.
//!
//! The **owners** of a key are the N replicas that store it, its preference list.

pub mod cursor;
pub(crate) mod locations;
pub(crate) mod overlap;
pub(crate) mod quorum;
pub(crate) mod routing;
pub(crate) mod settings;
pub mod storage;
pub(crate) mod tokens;
pub mod topology;
