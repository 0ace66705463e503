//! What a shell needs to explain a request.

use crate::{Health, Node};
use quorate_api::trace::{Replica, Trace};
use std::collections::BTreeSet;

impl Node {
    /// The replicas that a request has waited for in vain, and the owners that were too dead to
    /// be asked. Without a key, all members count as owners.
    pub fn unanswered(&self, trace: &Trace, key: Option<&[u8]>) -> Vec<Replica> {
        let owners = match key {
            Some(key) => self.routing.write_owners(key).as_slice().to_vec(),
            None => self.settings.topology.members.iter().map(|it| it.id).collect(),
        };
        let waits = trace.waits_us();
        let is_skipped = |id: &_| !waits.contains_key(id) && !self.health(*id).is_alive();
        let open = waits.iter().filter(|it| it.1.is_none()).map(|it| *it.0);
        let silent = open.filter(|id| trace.has_awaited(*id) || self.health(*id) != Health::Up);
        let all = BTreeSet::from_iter(silent.chain(owners.into_iter().filter(is_skipped)));
        let center = |id| self.routing.locations.name(id).unwrap_or_default();
        all.into_iter().map(|id| Replica::new(id, self.health(id).name(), center(id))).collect()
    }
}
