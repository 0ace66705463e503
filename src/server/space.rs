//! Watches the free space of the disk. A full disk makes the engine read-only until the node is
//! restarted, so the node stops writes before that, and takes them again by itself.

use super::handle::NodeHandle;
use super::inbox::Inbound;
use quorate_config::EngineConfig;
use quorate_engine::disk::free_bytes;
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
    let mut before = Space::Enough;
    loop {
        let measured = Arc::clone(&node);
        let measured = tokio::task::spawn_blocking(move || measure(&measured)).await;
        if let Ok(Some((space, free_mib))) = measured
            && std::mem::replace(&mut before, space) != space
        {
            match problem(space) {
                Some(problem) => tracing::error!(free_mib, "this node {problem}"),
                None => tracing::info!(free_mib, "the disk has space again"),
            }
            // The node may be stopping.
            let _ = node.inbox.send(Inbound::Input(Input::Space(space))).await;
        }
        tokio::time::sleep(INTERVAL).await;
    }
}

/// With the free MiB. The files that the engine keeps for reuse go before any write is refused.
fn measure(node: &NodeHandle) -> Option<(Space, u64)> {
    let reserve_mib = node.config.cluster.limits.disk_reserve_mib;
    let free_mib = || Some(free_bytes(&node.config.data)? >> 20);
    if free_mib()? < reserve_mib {
        node.storage.engine().release_spares();
    }
    Some(match free_mib()? {
        mib if mib >= reserve_mib => (Space::Enough, mib),
        mib if mib >= reserve_mib.div_ceil(2) => (Space::Low, mib),
        mib => (Space::Critical, mib),
    })
}
