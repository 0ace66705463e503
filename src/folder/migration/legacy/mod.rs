//! All that quorate knows about data format 1, which release bdc3949 wrote.
//!
//! | | format 1 | format 3 |
//! |---|---|---|
//! | key in the engine | the client's key | type, token, the client's key |
//! | first byte of a record | 1 | 2 |
//! | context of `vector_clock` | the highest counter per actor | ranges of counters |
//! | files of `hash` | version 1 | version 2 |
//! | replicas are spread over | racks | data centres, then racks |
//!
//! Tokens and the files of `lsm` and `btree` are the same in both.

mod hash;

use quorate_engine::EngineError;
use quorate_engine::bulk::{self, Visit};
use quorate_strategies::conflict::Record;
use quorate_strategies::{Choice, Conflict, Member, Topology};
use std::path::Path;

/// Like [`bulk::read`], for the files of any release.
pub fn read(dir: &Path, visit: &mut Visit<'_>) -> Result<(), EngineError> {
    match hash::Store::open(dir)? {
        Some(store) => store.read(visit),
        None => bulk::read(dir, visit),
    }
}

/// What a record holds. Format 1 does not name the resolver, but each leaves its own shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    Register,
    Siblings,
    Counter,
}

impl Shape {
    /// None for a resolver that format 1 did not have.
    pub fn of(conflict: &Choice<Conflict>) -> Option<Shape> {
        match (conflict.name(), conflict.settings().get("type").and_then(|it| it.as_str())) {
            ("lww", _) | ("crdt", Some("lww_register")) => Some(Shape::Register),
            ("vector_clock", _) => Some(Shape::Siblings),
            ("crdt", Some("g_counter" | "pn_counter")) => Some(Shape::Counter),
            _ => None,
        }
    }
}

/// Converts a record. None if the bytes are no record of format 1. Equal records stay equal, so
/// replicas that agreed before their migrations agree afterwards.
pub fn record(bytes: &[u8]) -> Option<(Record, Shape)> {
    let record = Record::decode([&[2], bytes.strip_prefix(&[1])?].concat().into()).ok()?;
    // The version of a counter is a hash; the others are an actor and a time.
    if record.first().is_some_and(|sibling| sibling.version.len() == 8) {
        return Some((record, Shape::Counter));
    }
    if record.context().is_empty() {
        return Some((record, Shape::Register));
    }
    let (dots, []) = record.context().as_chunks::<16>() else { return None };
    let ranges = dots.iter().flat_map(|dot| [&dot[..8], &[0; 8], &dot[8..]].concat());
    Some((record.with_context(&ranges.collect::<Vec<u8>>()), Shape::Siblings))
}

/// Members on which today's partitioners place keys where format 1 had them: it took a data centre
/// as part of the name of a rack.
pub fn members(topology: &Topology) -> Vec<Member> {
    let flatten = |member: &Member| Member {
        rack: format!("{:?}/{:?}", member.data_center, member.rack),
        data_center: String::new(),
        ..member.clone()
    };
    topology.members.iter().map(flatten).collect()
}
