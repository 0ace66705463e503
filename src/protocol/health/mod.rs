//! Whether this node can serve clients, and which requests the cluster can serve.

pub mod availability;
pub(crate) mod readiness;
pub(crate) mod view;
