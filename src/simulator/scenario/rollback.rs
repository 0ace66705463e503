//! The statement `rollback`: the write with which `restore --overwrite` takes a key back.

use crate::WALL_START_US;
use crate::world::World;
use quorate_api::Operation;
use quorate_api::keyspace::Keyspace;
use quorate_protocol::{ClientTag, Node, storage};
use quorate_strategies::conflict::roll_back;
use quorate_strategies::conflict::{LOGICAL_BITS, Record, Stamp};

/// A rollback without its record yet.
pub(crate) fn rollback() -> Operation {
    Operation::Restore(Record::new(b"rollback", &[]))
}

/// Replaces all that any disk holds of a key, as after a read at level `all`. None: no write is
/// needed or possible, or it would be an ordinary one of a linearizable key.
pub(super) fn write(
    world: &mut World,
    tag: ClientTag,
    key: &[u8],
    backup: &Record,
) -> Option<Operation> {
    let is_lock = Keyspace::of(key, world.keyspaces()).is_some_and(|it| it.linearizable);
    let mut locks = world.config().cluster.replication.linearizable.iter();
    if is_lock || locks.any(|it| key.starts_with(it.as_bytes())) {
        return None;
    }
    let (resolver, place) = (world.resolver_of(key), world.storage_key(key));
    let places = [storage::copy_key(&place), place];
    let members = || world.ids().filter(|id| !world.has_removed(*id));
    // Such a disk may hold the key's records, or those of a keyspace that is gone.
    if members().filter_map(|id| world.node(id)).any(Node::is_purging) {
        return None;
    }
    let disks = members().filter_map(|id| world.disk(id).ok());
    let stored = disks.flat_map(|disk| places.iter().filter_map(move |it| disk.get(it).ok()?));
    let records = stored.filter_map(|it| Record::decode(it).ok());
    let current = records.reduce(|all, it| resolver.merge(&all, &it));
    let now_us = WALL_START_US + world.now_us();
    let stamp = Stamp::new(tag << 32 | 1 << 63, now_us << LOGICAL_BITS);
    let plan = roll_back(&*resolver, backup, current.as_ref(), stamp);
    let wanted = resolver.answer(backup, now_us / 1_000).values;
    let record = plan.record?;
    world.rollbacks.insert(tag, plan.impossible.is_none().then_some(wanted));
    Some(Operation::Restore(record))
}
