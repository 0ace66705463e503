//! Ends nodes, and keeps what they have counted.

use super::{Cluster, add};
use rustix::process::Signal;
use std::time::Instant;

impl Cluster {
    /// Reads the counters of a node that is about to end. That takes milliseconds, which must not
    /// lie between the deaths of one instant.
    pub fn prepare_end(&mut self, node: u16) {
        if let Some(node) = self.nodes.get_mut(node as usize - 1).filter(|it| !it.killed) {
            node.last_counters = Some(node.counters());
        }
    }

    /// Reads the counters of a node, counted from 1, and ends it by this signal. Returns when; None
    /// if it had ended.
    pub fn end(&mut self, node: u16, signal: Signal) -> Option<Instant> {
        let node = self.nodes.get_mut(node as usize - 1)?;
        node.reap();
        if node.ended.is_some() || node.killed {
            return None;
        }
        let counted = node.last_counters.take().unwrap_or_else(|| node.counters());
        add(&mut node.earlier, &counted);
        node.spent = node.usage();
        node.killed = true;
        node.signal(signal);
        Some(Instant::now())
    }
}
