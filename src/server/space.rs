//! Watches the free space of the disk. A full disk makes the engine read-only until the node is
//! restarted, so the node stops writes before that, and takes them again by itself.

use super::handle::NodeHandle;
use super::inbox::Inbound;
use quorate_config::EngineConfig;
use quorate_protocol::Input;
use std::sync::Arc;
use std::time::Duration;

const INTERVAL: Duration = Duration::from_millis(250);

pub const LACKS_SPACE: &str =
    "has less free space than `cluster.limits.disk_reserve_mib`, and takes only deletes";

/// Tells the node whenever the free space crosses the reserve.
pub async fn watch_space(node: Arc<NodeHandle>) {
    if node.config.cluster.engine == EngineConfig::Memory {
        return;
    }
    let mut lacked = false;
    loop {
        if let Ok(disk) = rustix::fs::statvfs(&node.config.data) {
            let free_mib = disk.f_bavail.saturating_mul(disk.f_frsize) >> 20;
            // Some file systems do not tell their size.
            let lacks = disk.f_blocks > 0 && free_mib < node.config.cluster.limits.disk_reserve_mib;
            if std::mem::replace(&mut lacked, lacks) != lacks {
                match lacks {
                    true => tracing::error!(free_mib, "this node {LACKS_SPACE}"),
                    false => tracing::info!(free_mib, "the disk has space again"),
                }
                // The node may be stopping.
                let _ = node.inbox.send(Inbound::Input(Input::LacksSpace(lacks))).await;
            }
        }
        tokio::time::sleep(INTERVAL).await;
    }
}
