//! Watches the free space of the disk. A full disk makes the engine read-only until the node is
//! restarted, so the node stops writes before that, and takes them again by itself.

use super::handle::NodeHandle;
use super::inbox::Inbound;
use quorate_config::EngineConfig;
use quorate_protocol::{Input, Space};
use std::sync::Arc;
use std::time::Duration;

const INTERVAL: Duration = Duration::from_millis(250);

/// What an operator must know of a node with this space.
pub fn problem(space: Space) -> Option<&'static str> {
    match space {
        Space::Enough => None,
        Space::Low => Some(
            "has less free space than `cluster.limits.disk_reserve_mib`, and takes only deletes",
        ),
        Space::Critical => Some(
            "has less free space than half of `cluster.limits.disk_reserve_mib`, and takes no \
             writes",
        ),
    }
}

/// Tells the node whenever the free space crosses the reserve, or half of it.
pub async fn watch_space(node: Arc<NodeHandle>) {
    if node.config.cluster.engine == EngineConfig::Memory {
        return;
    }
    let (mut before, reserve_mib) = (Space::Enough, node.config.cluster.limits.disk_reserve_mib);
    loop {
        if let Ok(disk) = rustix::fs::statvfs(&node.config.data) {
            let free_mib = disk.f_bavail.saturating_mul(disk.f_frsize) >> 20;
            // Some file systems do not tell their size.
            let space = if disk.f_blocks == 0 || free_mib >= reserve_mib {
                Space::Enough
            } else if free_mib >= reserve_mib.div_ceil(2) {
                Space::Low
            } else {
                Space::Critical
            };
            if std::mem::replace(&mut before, space) != space {
                match problem(space) {
                    Some(problem) => tracing::error!(free_mib, "this node {problem}"),
                    None => tracing::info!(free_mib, "the disk has space again"),
                }
                // The node may be stopping.
                let _ = node.inbox.send(Inbound::Input(Input::Space(space))).await;
            }
        }
        tokio::time::sleep(INTERVAL).await;
    }
}
