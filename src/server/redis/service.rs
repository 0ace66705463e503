//! What the driver keeps for all its Redis connections.

use super::connection::{Call, Turn};
use super::shared::Shared;
use super::workers::Workers;
use crate::clients::ClientId;
use quorate_protocol::{Node, Now};
use std::collections::VecDeque;

#[derive(Default)]
pub struct Service {
    /// Requests that the driver must hand to the node.
    pub calls: VecDeque<Call>,
    pub shared: Shared,
    pub workers: Workers,
}

impl Service {
    /// `open`: how many Redis connections the node has.
    pub fn turn<'a>(&'a mut self, id: ClientId, open: usize, node: &'a Node, now: Now) -> Turn<'a> {
        self.shared.stats.connections = open as u64;
        Turn { node, now, client: id, shared: &mut self.shared, calls: &mut self.calls }
    }
}
