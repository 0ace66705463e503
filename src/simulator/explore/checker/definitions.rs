//! What altering and dropping a keyspace means for the histories of its keys.

use super::Checker;
use crate::explore::coverage::Feature;
use crate::scenario::SentRequest;
use crate::world::World;
use quorate_api::Operation;
use quorate_api::keyspace::Keyspace;

const ALTERED: &str = "the defaults of a request were being altered";

/// Whether a key has the same keyspace in both lists, with other defaults.
fn is_altered(key: &[u8], one: &[Keyspace], other: &[Keyspace]) -> bool {
    let both = Keyspace::of(key, one).zip(Keyspace::of(key, other));
    both.is_some_and(|(one, other)| one.prefix == other.prefix && one != other)
}

impl Checker {
    /// The checker cannot tell which defaults an open request gets. The model of a linearizable key
    /// has one TTL.
    pub(super) fn follow_alterations(&mut self, before: &[Keyspace], after: &[Keyspace]) {
        if after.iter().any(|it| is_altered(it.prefix.as_bytes(), before, after)) {
            self.tally.features.insert(Feature::Alter);
        }
        let open = self.keyspaces.open.values().map(|it| &it.request.key);
        let keys = open.chain(self.linearizable.keys()).filter(|it| is_altered(it, before, after));
        Vec::from_iter(keys.cloned()).iter().for_each(|key| self.excuse(key, ALTERED));
    }

    /// The same if its coordinator has not heard of the change.
    pub(super) fn note_old_defaults(&mut self, world: &World, sent: &SentRequest) {
        let (key, node) = (&sent.request.key, world.node(sent.request.node));
        if node
            .is_some_and(|it| is_altered(key, &it.shared_settings().keyspaces, world.keyspaces()))
        {
            self.excuse(key, ALTERED);
        }
    }

    /// Whether a reply is about keys that have been purged since. That is in order if the request
    /// was sent before, or its coordinator is no member.
    pub(super) fn predates_purge(&mut self, world: &World, sent: &SentRequest) -> bool {
        let (node, key) = (sent.request.node, &sent.request.key);
        let known = world.node(node).and_then(|it| it.agreement()).map_or(0, |it| it.revision);
        let missed = self.keyspaces.purges.iter().filter(|(purge, _)| {
            known < purge.revision
                && match &sent.request.operation {
                    Operation::Scan(scan) => purge.overlaps(&scan.prefix),
                    _ => purge.covers(key),
                }
        });
        let Some(purged_us) = missed.map(|it| it.1).max() else { return false };
        let may_fork = self.may_fork(world) || self.is_left_behind(world, sent);
        if may_fork && !matches!(sent.request.operation, Operation::Scan(_)) {
            self.keyspaces.forked.insert(key.clone());
        }
        sent.at_us <= purged_us || world.has_removed(node) || may_fork
    }
}
