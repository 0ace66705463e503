//! Shows the records that the nodes have on their disks for a key, and whether they are equal.

use super::lexer::Quoted;
use crate::WALL_START_US;
use crate::text::format_ms;
use crate::world::{InvalidAction, World};
use bytes::Bytes;
use quorate_protocol::next_actor;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{LOGICAL_BITS, Record, Resolver, Sibling, Stamp};
use std::iter::successors;
use xxhash_rust::xxh3::xxh3_64;

/// The record of a key on one disk.
#[derive(PartialEq)]
pub enum Stored {
    Nothing,
    Record { record: Record, checksum: u64, key: Bytes },
    Damaged(String),
}

impl Stored {
    /// Reads the record of a key. The node does not have to run.
    ///
    /// # Errors
    /// If there is no such node.
    pub fn read(world: &World, node: NodeId, key: &[u8]) -> Result<Stored, InvalidAction> {
        let bytes = match world.disk(node)?.get(&world.storage_key(key)) {
            Ok(Some(bytes)) => bytes,
            Ok(None) => return Ok(Stored::Nothing),
            Err(error) => return Ok(Stored::Damaged(error.to_string())),
        };
        let checksum = xxh3_64(&bytes);
        Ok(match Record::decode(bytes) {
            Ok(record) => Stored::Record { record, checksum, key: Bytes::copy_from_slice(key) },
            Err(malformed) => Stored::Damaged(malformed.to_string()),
        })
    }

    /// The versions of the record, and a checksum. Two records are equal if their checksums are.
    pub fn describe(&self, world: &World) -> String {
        let (record, checksum, key) = match self {
            Stored::Nothing => return "nothing".to_string(),
            Stored::Damaged(error) => return format!("a damaged record: {error}"),
            Stored::Record { record, checksum, key } => (record, checksum, key),
        };
        let resolver = world.resolver_of(key);
        let one = |sibling| version(world, &*resolver, sibling);
        let versions: Vec<String> = record.siblings().map(one).collect();
        let versions =
            if versions.is_empty() { "no version".to_string() } else { versions.join(", ") };
        format!("{versions}; record {:04x}", checksum >> 48)
    }

    /// Whether the owners may be removing it just now: it has shown no value for a grace.
    fn may_be_removed(&self, world: &World) -> bool {
        let (record, key) = match self {
            Stored::Nothing => return true,
            Stored::Damaged(_) => return false,
            Stored::Record { record, key, .. } => (record, key),
        };
        let (cluster, now_ms) = (&world.config().cluster, wall_ms(world));
        let resolver = world.resolver_of(key);
        let token = resolver.answer(record, now_ms).context;
        let written_ms = (resolver.latest(&token) >> LOGICAL_BITS) / 1_000;
        let ended_ms = record.ends_at_ms().map(|end_ms| end_ms.max(written_ms));
        ended_ms.is_some_and(|ended_ms| ended_ms + u64::from(cluster.timing.grace_ms()) <= now_ms)
    }

    /// The live values, sorted. Returns None if the record is damaged.
    pub fn values(&self, world: &World) -> Option<Vec<Bytes>> {
        let (record, key) = match self {
            Stored::Nothing => return Some(Vec::new()),
            Stored::Damaged(_) => return None,
            Stored::Record { record, key, .. } => (record, key),
        };
        let resolver = world.resolver_of(key);
        let answer = resolver.answer(record, wall_ms(world));
        if let Some(elements) = answer.elements() {
            return Some(elements.into_iter().map(Bytes::from).collect());
        }
        let mut values: Vec<Bytes> = answer.values.into_iter().map(|it| it.payload.value).collect();
        values.sort();
        Some(values)
    }
}

fn version(world: &World, resolver: &dyn Resolver, sibling: Sibling) -> String {
    let value = match sibling.live_at(wall_ms(world)) {
        Some(payload) => Quoted(payload.value).to_string(),
        None if sibling.payload.is_some() => "an expired value".to_string(),
        None => "a tombstone".to_string(),
    };
    let origin = resolver.origin(sibling.version);
    origin.map_or(value.clone(), |stamp| format!("{value} ({})", issued(world, stamp)))
}

/// The node that has created a version, and the time of its hybrid clock.
fn issued(world: &World, stamp: Stamp) -> String {
    // A node takes another actor after it has lost a record, or its clock was wrong.
    let is_actor = |id: &NodeId| {
        let first = world.boot_of(*id).map(|boot| boot.actor);
        // The version of a linearizable tombstone has only the upper half.
        let is_same = |actor: u64| actor >> 32 == stamp.actor >> 32;
        successors(first, |actor| Some(next_actor(*actor))).take(9).any(is_same)
    };
    let actor = world.ids().find(is_actor);
    let actor = actor.map_or("an earlier actor".to_string(), |id| id.to_string());
    format!("{actor} at {}", time_text(stamp.time))
}

/// A time of a hybrid clock, since the start of the simulation.
pub(crate) fn time_text(time: u64) -> String {
    let us = (time >> LOGICAL_BITS) as i64 - WALL_START_US as i64;
    let count = time & ((1 << LOGICAL_BITS) - 1);
    let count = if count == 0 { String::new() } else { format!(" + {count}") };
    format!("{} ms{count}", format_ms(us))
}

fn wall_ms(world: &World) -> u64 {
    (WALL_START_US + world.now_us()) / 1_000
}

/// Compares the records of all running owners of a key. Returns a description if they differ.
pub(crate) fn disagreement(world: &World, key: &[u8]) -> Result<Option<String>, InvalidAction> {
    let mut stored = Vec::new();
    for owner in world.owners(key).iter().filter(|owner| world.node(**owner).is_some()) {
        stored.push((owner, Stored::read(world, *owner, key)?));
    }
    let equal = stored.windows(2).all(|pair| pair[0].1 == pair[1].1)
        || stored.iter().all(|(_, stored)| stored.may_be_removed(world));
    if equal && !stored.iter().any(|(_, it)| matches!(it, Stored::Damaged(_))) {
        return Ok(None);
    }
    let one = |(owner, it): &(&NodeId, Stored)| format!("{owner} with {}", it.describe(world));
    Ok(Some(stored.iter().map(one).collect::<Vec<_>>().join(" | ")))
}
