//! What the checker reads from the disks.

use crate::scenario::Stored;
use crate::world::World;
use bytes::Bytes;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Record, Sibling};

/// The readable record of a key on a disk.
pub fn stored(world: &World, node: NodeId, key: &[u8]) -> Option<Record> {
    match Stored::read(world, node, key) {
        Ok(Stored::Record { record, .. }) => Some(record),
        _ => None,
    }
}

/// The versions under which a record holds a value: two, where a second owner issued one, too.
pub fn versions_of<'a>(record: &'a Record, value: &'a Bytes) -> impl Iterator<Item = Bytes> {
    let has_value = move |it: &Sibling| it.live_at(0).is_some_and(|payload| payload.value == value);
    record.siblings().filter(has_value).map(|sibling| record.share(sibling.version))
}

/// The ballot of a register's value. A context begins with the promised one, in big-endian order.
pub fn accepted(record: &Record) -> [u8; 16] {
    record.context().get(16..).and_then(<[u8]>::first_chunk).copied().unwrap_or_default()
}
