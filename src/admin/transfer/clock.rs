//! The time of the cluster. It decides timestamps and expiry, whatever this machine's clock shows.

use quorate_api::cluster::NodeTime;
use std::sync::atomic::{AtomicI64, Ordering::Relaxed};

/// How far the cluster is ahead of this machine.
static LEAD_US: AtomicI64 = AtomicI64::new(0);

fn own_us() -> u64 {
    std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_micros() as u64
}

/// Takes the median of the nodes' clocks, which were read since `asked_us` by [`now_us`].
pub fn follow(mut nodes: Vec<NodeTime>, asked_us: u64) {
    nodes.sort_by_key(|it| it.wall_us);
    let Some(median) = nodes.get(nodes.len().saturating_sub(1) / 2) else { return };
    // Any reading between the question and the answer shows that the clocks agree.
    let nearest_us = median.wall_us.max(asked_us).min(now_us());
    LEAD_US.fetch_add(median.wall_us.wrapping_sub(nearest_us) as i64, Relaxed);
}

pub fn now_us() -> u64 {
    own_us().saturating_add_signed(LEAD_US.load(Relaxed))
}

pub fn now_ms() -> u64 {
    now_us() / 1_000
}
