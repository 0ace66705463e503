//! Former names, kept so that existing programs compile.

use crate::{Health, Node};
use quorate_strategies::NodeId;

impl Node {
    #[deprecated(note = "use `health`")]
    pub fn standing(&self, id: NodeId) -> Health {
        self.health(id)
    }

    #[deprecated(note = "use `known_version`")]
    pub fn told_of(&self, id: NodeId) -> (u64, u64) {
        self.known_version(id)
    }
}
