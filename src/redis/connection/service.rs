//! What the server keeps for all its Redis connections.

use super::{Call, ClientId, Turn};
use crate::execution::shared::{Shared, Stats};
use quorate_protocol::{Node, Now};
use std::collections::VecDeque;

#[derive(Default)]
pub struct Service {
    /// Requests that the server must hand to the node.
    pub calls: VecDeque<Call>,
    shared: Shared,
}

/// What the commands of a turn learn of the server.
#[derive(Clone, Copy)]
pub struct Standing {
    /// How many Redis connections it has.
    pub connections: usize,
    /// It takes requests of clients.
    pub is_open: bool,
}

impl Service {
    #[inline]
    pub fn turn<'a>(
        &'a mut self,
        client: ClientId,
        standing: Standing,
        node: &'a Node,
        now: Now,
    ) -> Turn<'a> {
        self.shared.stats.connections = standing.connections as u64;
        self.shared.is_open = standing.is_open;
        Turn { node, now, client, shared: &mut self.shared, calls: &mut self.calls }
    }

    pub fn count_accepted(&mut self) {
        self.shared.stats.accepted += 1;
    }

    pub fn stats(&self) -> &Stats {
        &self.shared.stats
    }
}
