//! A Merkle tree: a hash for each small part of the token space, and hashes of 16 parts together.
//!
//! ```text
//!   level 2   one hash of everything ──────────► equal: the comparison has ended
//!   level 1   16 hashes ───────────────────────► of each node that differs, its 16 children
//!   level 0   16 hashes for each of those ─────► the parts whose records differ
//! ```
//!
//! Only the hashes of the parts are stored. The hash of a part is the sum of its records' hashes.
//! So a write changes one number, and the sum of neighbouring parts is their hash further up. The
//! nodes take turns: each answers with the next level.
//!
//! Two nodes share only some of their ranges. Each range has parts of its own, and the tree of a
//! comparison stands on the parts of all shared ranges, one after the other.
//!
//! # Caveats
//!
//! * While clients write, owners differ for a moment. So a comparison may name parts that are equal
//!   a moment later.
//! * One message names at most 1,024 nodes of the tree. If more differ, it begins at another one
//!   each time. So differences that last do not hide the others from later comparisons.

use super::{Comparison, Repairer, Summary};
use crate::partitioning::TokenRange;
use crate::{Entry, Token, read};
use bytes::{Buf, BufMut, BytesMut};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::cell::Cell;
use xxhash_rust::xxh3::xxh3_64_with_seed;

pub(super) const ENTRY: Entry<dyn Repairer> = Entry {
    name: "merkle",
    about: "replicas compare hash trees of their records, and repair what differs",
    paper: "Dynamo, SOSP 2007, section 4.7; Merkle, CRYPTO 1987",
    schema: of::<Merkle>,
    build: |settings| Ok(Box::new(read::<Merkle>(settings)?)),
};

/// How many nodes of one level a node of the next level covers.
const FANOUT: usize = 16;

/// The most nodes whose children are sent in one message.
const NODES_MAX: usize = 1_024;

/// So many changes are added together. Then their cache misses overlap.
const PENDING_MAX: usize = 256;

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Merkle {
    /// Tree depth. Each of the 2^depth leaves takes 8 bytes of memory; deeper trees locate
    /// differences more precisely. Must be equal on all nodes.
    #[schemars(range(min = 1, max = 22))]
    depth: u32,
    /// Time between the comparisons that a node starts, each with a different peer.
    #[schemars(range(min = 10, max = 604_800_000))]
    interval_ms: u64,
}

impl Default for Merkle {
    fn default() -> Self {
        Merkle { depth: 16, interval_ms: 60_000 }
    }
}

impl Repairer for Merkle {
    fn summary(&self, ranges: &[TokenRange]) -> Option<Box<dyn Summary>> {
        let mut first = 0;
        let divided = ranges.iter().map(|bounds| {
            let parts = ((width(bounds) << self.depth) >> u64::BITS).max(1) as usize;
            first += parts;
            Divided { bounds: *bounds, first: first - parts, parts }
        });
        let ranges = divided.collect();
        Some(Box::new(Tree {
            ranges,
            hashes: vec![0; first],
            pending: Vec::new(),
            cuts: Cell::new(0),
        }))
    }

    fn interval_ms(&self) -> u64 {
        self.interval_ms
    }
}

/// How many tokens a range has.
fn width(range: &TokenRange) -> u128 {
    u128::from(range.end.0 - range.start.0) + 1
}

struct Tree {
    ranges: Vec<Divided>,
    /// One for each part of each range.
    hashes: Vec<u64>,
    /// What must still be added to the hashes of some tokens' parts.
    pending: Vec<(Token, u64)>,
    /// How many messages had no room for all nodes that differed.
    cuts: Cell<u64>,
}

/// A range that is divided into equal parts.
struct Divided {
    bounds: TokenRange,
    /// The position of its first part in `hashes`.
    first: usize,
    parts: usize,
}

impl Divided {
    fn part_of(&self, token: Token) -> usize {
        let offset = u128::from(token.0 - self.bounds.start.0);
        (offset * self.parts as u128 / width(&self.bounds)) as usize
    }

    fn part(&self, number: usize) -> TokenRange {
        let begin = |number: usize| {
            let offset = (number as u128 * width(&self.bounds)).div_ceil(self.parts as u128);
            u128::from(self.bounds.start.0) + offset
        };
        let (start, end) = (begin(number) as u64, (begin(number + 1) - 1) as u64);
        TokenRange { start: Token(start), end: Token(end) }
    }
}

impl Summary for Tree {
    fn change(&mut self, token: Token, before: u64, after: u64) {
        self.pending.push((token, after.wrapping_sub(before)));
        if self.pending.len() == PENDING_MAX {
            add(&self.pending, &self.ranges, &mut self.hashes);
            self.pending.clear();
        }
    }

    fn compare(&self, shared: &[usize], message: Option<&[u8]>) -> Comparison {
        let levels = Levels::new(self, shared);
        let Some(mut message) = message else {
            return levels.next(levels.top, &[0]);
        };
        let Ok(level) = message.try_get_u8() else { return Comparison::default() };
        let mut differing = Vec::new();
        while message.has_remaining() && u32::from(level) <= levels.top {
            let Ok(parent) = message.try_get_u32() else { return Comparison::default() };
            for node in levels.children(u32::from(level), parent as usize) {
                match message.try_get_u64() {
                    Ok(hash) if hash == levels.hash(u32::from(level), node) => {}
                    Ok(_) => differing.push(node),
                    Err(_) => return Comparison::default(),
                }
            }
        }
        match level.checked_sub(1) {
            _ if differing.is_empty() => Comparison::default(),
            Some(below) => Comparison {
                is_partial: differing.len() > NODES_MAX,
                ..levels.next(below.into(), &self.some_of(level, differing))
            },
            None => {
                let differing = self.parts_at(shared, &differing);
                Comparison { differing, ..Comparison::default() }
            }
        }
    }
}

/// Adds changes to the hashes of their parts.
fn add(changes: &[(Token, u64)], ranges: &[Divided], hashes: &mut [u64]) {
    for &(token, difference) in changes {
        let at = ranges.partition_point(|range| range.bounds.end < token);
        if let Some(range) = ranges.get(at).filter(|range| range.bounds.start <= token) {
            let hash = &mut hashes[range.first + range.part_of(token)];
            *hash = hash.wrapping_add(difference);
        }
    }
}

impl Tree {
    /// As many of these nodes of a level as one message has room for, ascending.
    fn some_of(&self, level: u8, mut nodes: Vec<usize>) -> Vec<usize> {
        if nodes.len() > NODES_MAX {
            // Fixed steps could fall in with the turns of the peers, and always skip the same.
            let drawn = xxh3_64_with_seed(&[level], self.cuts.replace(self.cuts.get() + 1));
            let first = (drawn % nodes.len() as u64) as usize;
            nodes.rotate_left(first);
            nodes.truncate(NODES_MAX);
            nodes.sort_unstable();
        }
        nodes
    }

    /// The parts with these positions among those of the shared ranges, ascending.
    fn parts_at(&self, shared: &[usize], positions: &[usize]) -> Vec<TokenRange> {
        let (mut found, mut first, mut rest) = (Vec::new(), 0, positions);
        for range in shared.iter().filter_map(|at| self.ranges.get(*at)) {
            let inside = rest.partition_point(|position| *position < first + range.parts);
            found.extend(rest[..inside].iter().map(|position| range.part(position - first)));
            (first, rest) = (first + range.parts, &rest[inside..]);
        }
        found
    }
}

/// The tree over the parts of all shared ranges.
struct Levels {
    /// The sum of all hashes before each part, and of all hashes.
    sums: Vec<u64>,
    /// The level whose only node covers all parts.
    top: u32,
}

impl Levels {
    fn new(tree: &Tree, shared: &[usize]) -> Levels {
        let ranges = shared.iter().filter_map(|at| tree.ranges.get(*at));
        let mut all = tree.hashes.clone();
        add(&tree.pending, &tree.ranges, &mut all);
        let hashes = ranges.flat_map(|range| &all[range.first..range.first + range.parts]);
        let mut sums = vec![0];
        sums.extend(hashes.scan(0u64, |sum, hash| {
            *sum = sum.wrapping_add(*hash);
            Some(*sum)
        }));
        let parts = sums.len() - 1;
        let top = (0..).find(|level| FANOUT.pow(*level) >= parts).unwrap_or_default();
        Levels { sums, top }
    }

    /// The nodes of a level below one node of the next level.
    fn children(&self, level: u32, parent: usize) -> std::ops::Range<usize> {
        let nodes = (self.sums.len() - 1).div_ceil(FANOUT.pow(level));
        let first = parent.saturating_mul(FANOUT);
        first.min(nodes)..first.saturating_add(FANOUT).min(nodes)
    }

    fn hash(&self, level: u32, node: usize) -> u64 {
        let sum = |node: usize| self.sums[(node * FANOUT.pow(level)).min(self.sums.len() - 1)];
        sum(node + 1).wrapping_sub(sum(node))
    }

    /// A message with the hashes of the children of these nodes.
    fn next(&self, level: u32, parents: &[usize]) -> Comparison {
        let mut message = BytesMut::new();
        message.put_u8(level as u8);
        for parent in parents {
            message.put_u32(*parent as u32);
            for node in self.children(level, *parent) {
                message.put_u64(self.hash(level, node));
            }
        }
        Comparison { reply: Some(message.freeze()), ..Comparison::default() }
    }
}
