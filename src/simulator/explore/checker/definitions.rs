//! What altering and dropping a keyspace means for the histories of its keys.

use super::Checker;
use super::cuts::FOR_GOOD;
use crate::explore::coverage::Feature;
use crate::scenario::SentRequest;
use crate::world::World;
use quorate_api::Operation;
use quorate_api::Reply;
use quorate_api::keyspace::Keyspace;

/// The keyspace of a key in both lists, if it is the same one with other defaults.
fn altered<'a>(
    key: &[u8],
    one: &'a [Keyspace],
    other: &'a [Keyspace],
) -> Option<[&'a Keyspace; 2]> {
    let both = Keyspace::of(key, one).zip(Keyspace::of(key, other));
    both.filter(|(one, other)| one.prefix == other.prefix && one != other).map(Into::into)
}

impl Checker {
    /// An open request may get either defaults.
    pub(super) fn follow_alterations(&mut self, before: &[Keyspace], after: &[Keyspace]) {
        if after.iter().any(|it| altered(it.prefix.as_bytes(), before, after).is_some()) {
            self.tally.features.insert(Feature::Alter);
        }
        for sent in Vec::from_iter(self.keyspaces.open.values().cloned()) {
            let both = altered(&sent.request.key, before, after);
            both.into_iter().for_each(|it| self.allow_defaults(&sent, it));
        }
    }

    /// The same if its coordinator has not heard of the change.
    pub(super) fn note_old_defaults(&mut self, world: &World, sent: &SentRequest) {
        let known = world.node(sent.request.node).map(|it| &it.shared_settings().keyspaces);
        let both = known.and_then(|it| altered(&sent.request.key, it, world.keyspaces()));
        both.into_iter().for_each(|it| self.allow_defaults(sent, it));
    }

    /// `sent` must not have the defaults of its keyspace yet.
    fn allow_defaults(&mut self, sent: &SentRequest, [one, other]: [&Keyspace; 2]) {
        if (one.r, one.w) != (other.r, other.w) {
            self.keyspaces.altered.insert(sent.tag);
        }
        for ttl_ms in [one.ttl_ms, other.ttl_ms] {
            self.linearizable.allow_ttl(sent, ttl_ms);
            if let Operation::Put { ttl_ms: None, .. } = sent.request.operation
                && let Some(history) = self.keys.get_mut(&sent.request.key)
                && let Some(place) = history.write_of(sent.tag)
            {
                history.writes[place].allow_ttl(ttl_ms.map(|ms| ms * 1_000));
            }
        }
    }

    /// The time of the latest purge of a request's keys that its coordinator has not heard of.
    fn missed_purge_us(&self, world: &World, sent: &SentRequest) -> Option<u64> {
        let (node, key) = (sent.request.node, &sent.request.key);
        let known = world.node(node).and_then(|it| it.agreement()).map_or(0, |it| it.revision);
        let missed = self.keyspaces.purges.iter().filter(|(purge, _)| {
            known < purge.revision
                && match &sent.request.operation {
                    Operation::Scan(scan) => purge.overlaps(&scan.prefix),
                    _ => purge.covers(key),
                }
        });
        missed.map(|it| it.1).max()
    }

    /// Until its owners hear of a drop, a read finds no value, and has the token of a tombstone of
    /// the old keyspace. It is judged as one that has found nothing at all.
    pub(super) fn without_old_token(
        &self,
        world: &World,
        sent: &SentRequest,
        reply: &Reply,
    ) -> Option<Reply> {
        let is_empty = matches!(reply, Reply::Read(answer) if answer.values.is_empty());
        let is_get = matches!(sent.request.operation, Operation::Get | Operation::GetNewest);
        let is_old = is_get && is_empty && self.missed_purge_us(world, sent).is_some();
        is_old.then(|| Reply::Read(Default::default()))
    }

    /// Whether a reply is about keys that have been purged since. That is in order if the request
    /// was sent before, or its coordinator is no member.
    pub(super) fn predates_purge(&mut self, world: &World, sent: &SentRequest) -> bool {
        let (node, key) = (sent.request.node, &sent.request.key);
        let Some(purged_us) = self.missed_purge_us(world, sent) else { return false };
        let may_fork = self.may_fork(world) || self.is_left_behind(world, sent);
        if may_fork && !matches!(sent.request.operation, Operation::Scan(_)) {
            let why = self.why_apart(world);
            self.cut(world, key, why, FOR_GOOD);
        }
        sent.at_us <= purged_us || world.has_removed(node) || may_fork
    }
}
