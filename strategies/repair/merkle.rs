//! A Merkle tree: a hash for each small part of the token space, and hashes of 16 parts together.
//!
//! ```text
//!   level 2   one hash of everything ──────────► equal: the comparison has ended
//!   level 1   16 hashes ───────────────────────► of each node that differs, its 16 children
//!   level 0   16 hashes for each of those ─────► the parts whose records differ
//! ```
//!
//! The hash of a part is the sum of its records' hashes, and the sum of neighbouring parts is their
//! hash further up. So only the parts are stored, and the sums of blocks of them. The nodes take
//! turns: each answers with the next level. Each step of refinement adds a level.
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
use std::cell::{Cell, Ref, RefCell};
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

/// So many parts have a sum of their own. Then no message has to add up all of them.
const BLOCK: usize = 64;

/// Refinement stops at 64 MiB of parts.
const PARTS_MAX: usize = 8 << 20;
const DEPTH_MAX: u32 = 40;

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Merkle {
    /// Initial tree depth. Each of the 2^depth leaves takes 8 bytes of memory; deeper trees locate
    /// differences more precisely. Must be equal on all nodes.
    #[schemars(range(min = 1, max = 22))]
    depth: u32,
    /// The cluster raises the depth by four when a node's leaves average more keys than this, up to
    /// 64 MiB of leaves. 0 keeps the depth fixed.
    #[schemars(range(min = 0, max = 1_000_000_000), extend("x-omit-default" = true))]
    keys_per_leaf: u64,
    /// Time between the comparisons that a node starts, each with a different peer.
    #[schemars(range(min = 10, max = 604_800_000))]
    interval_ms: u64,
}

impl Default for Merkle {
    fn default() -> Self {
        Merkle { depth: 16, keys_per_leaf: 1_024, interval_ms: 60_000 }
    }
}

impl Repairer for Merkle {
    fn summary(&self, ranges: &[TokenRange]) -> Option<Box<dyn Summary>> {
        self.refined(ranges, 0)
    }

    fn refined(&self, ranges: &[TokenRange], steps: u8) -> Option<Box<dyn Summary>> {
        let (depth, mut first) = (deeper(self.depth, steps), 0);
        let divided = ranges.iter().map(|bounds| {
            let parts = parts(bounds, depth);
            first += parts;
            Divided { bounds: *bounds, first: first - parts, parts }
        });
        let ranges: Vec<Divided> = divided.collect();
        let sums = Sums {
            parts: vec![0; first],
            blocks: vec![0; first.div_ceil(BLOCK)],
            records: vec![0; ranges.len()],
            pending: Vec::new(),
        };
        let (sums, keys_per_leaf) = (RefCell::new(sums), self.keys_per_leaf);
        Some(Box::new(Tree { ranges, sums, depth, keys_per_leaf, cuts: Cell::new(0) }))
    }

    fn interval_ms(&self) -> u64 {
        self.interval_ms
    }
}

/// How many tokens a range has.
fn width(range: &TokenRange) -> u128 {
    u128::from(range.end.0 - range.start.0) + 1
}

fn parts(range: &TokenRange, depth: u32) -> usize {
    ((width(range) << depth) >> u64::BITS).max(1) as usize
}

fn deeper(depth: u32, steps: u8) -> u32 {
    (depth + FANOUT.ilog2() * u32::from(steps)).min(DEPTH_MAX)
}

struct Tree {
    ranges: Vec<Divided>,
    sums: RefCell<Sums>,
    depth: u32,
    keys_per_leaf: u64,
    /// How many messages had no room for all nodes that differed.
    cuts: Cell<u64>,
}

struct Sums {
    /// One for each part of each range.
    parts: Vec<u64>,
    /// One for each [`BLOCK`] of those.
    blocks: Vec<u64>,
    /// How many records each range has.
    records: Vec<i64>,
    /// What must still be added to the hash and to the number of records at some tokens.
    pending: Vec<(Token, u64, i8)>,
}

impl Sums {
    #[inline]
    fn add(&mut self, part: usize, difference: u64) {
        self.parts[part] = self.parts[part].wrapping_add(difference);
        self.blocks[part / BLOCK] = self.blocks[part / BLOCK].wrapping_add(difference);
    }

    fn settle(&mut self, ranges: &[Divided]) {
        let mut pending = std::mem::take(&mut self.pending);
        for (token, difference, records) in pending.drain(..) {
            let at = ranges.partition_point(|range| range.bounds.end < token);
            if let Some(range) = ranges.get(at).filter(|range| range.bounds.start <= token) {
                self.add(range.first + range.part_of(token), difference);
                self.records[at] = self.records[at].wrapping_add(records.into());
            }
        }
        self.pending = pending;
    }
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
        let (sums, records) = (self.sums.get_mut(), i8::from(after != 0) - i8::from(before != 0));
        sums.pending.push((token, after.wrapping_sub(before), records));
        if sums.pending.len() == PENDING_MAX {
            sums.settle(&self.ranges);
        }
    }

    /// The number of records, and the hash of each part, in 8 little-endian bytes each.
    fn export(&self, range: usize) -> Option<Vec<u8>> {
        let (&Divided { first, parts, .. }, sums) = (self.ranges.get(range)?, self.settled());
        let hashes = sums.parts[first..first + parts].iter().flat_map(|it| it.to_le_bytes());
        Some(sums.records[range].to_le_bytes().into_iter().chain(hashes).collect())
    }

    fn import(&mut self, range: usize, state: &[u8]) -> bool {
        let (Some(divided), ([records, hashes @ ..], [])) =
            (self.ranges.get(range), state.as_chunks::<8>())
        else {
            return false;
        };
        if hashes.len() != divided.parts {
            return false;
        }
        let sums = self.sums.get_mut();
        sums.settle(&self.ranges);
        sums.records[range] = i64::from_le_bytes(*records);
        for (part, hash) in (divided.first..).zip(hashes) {
            sums.add(part, u64::from_le_bytes(*hash).wrapping_sub(sums.parts[part]));
        }
        true
    }

    fn wanted_steps(&self) -> u8 {
        let records = self.settled().records.iter().sum::<i64>().max(0) as u64;
        let parts_after = |steps: u8| -> usize {
            self.ranges.iter().map(|it| parts(&it.bounds, deeper(self.depth, steps))).sum()
        };
        let goes_on = |steps: &u8| {
            self.keys_per_leaf > 0
                && records > self.keys_per_leaf * parts_after(*steps) as u64
                && deeper(self.depth, *steps) < DEPTH_MAX
                && parts_after(*steps + 1) <= PARTS_MAX
        };
        (0..).take_while(goes_on).count() as u8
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

impl Tree {
    fn settled(&self) -> Ref<'_, Sums> {
        self.sums.borrow_mut().settle(&self.ranges);
        self.sums.borrow()
    }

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
struct Levels<'a> {
    sums: Ref<'a, Sums>,
    /// The sum of all blocks before each one, and of all blocks.
    before_block: Vec<u64>,
    shared: Vec<Shared>,
    parts: usize,
    /// The level whose only node covers all parts.
    top: u32,
}

/// Where the parts of a shared range begin.
struct Shared {
    /// Among the parts of the shared ranges.
    position: usize,
    /// Among all parts of the node.
    first: usize,
    /// The sum of the parts before it that are not shared.
    skipped: u64,
}

impl<'a> Levels<'a> {
    fn new(tree: &'a Tree, shared: &[usize]) -> Levels<'a> {
        let (sums, mut before_block) = (tree.settled(), vec![0]);
        before_block.extend(sums.blocks.iter().scan(0u64, |sum, hash| {
            *sum = sum.wrapping_add(*hash);
            Some(*sum)
        }));
        let mut levels = Levels { sums, before_block, shared: Vec::new(), parts: 0, top: 0 };
        for &Divided { first, parts, .. } in shared.iter().filter_map(|at| tree.ranges.get(*at)) {
            let position = levels.parts;
            let skipped = levels.before_part(first).wrapping_sub(levels.before(position));
            levels.shared.push(Shared { position, first, skipped });
            levels.parts += parts;
        }
        levels.top = (0..).find(|level| FANOUT.pow(*level) >= levels.parts).unwrap_or_default();
        levels
    }

    /// The sum of all parts of the node before this one.
    fn before_part(&self, part: usize) -> u64 {
        let in_block = self.sums.parts[part - part % BLOCK..part].iter();
        in_block.fold(self.before_block[part / BLOCK], |sum, hash| sum.wrapping_add(*hash))
    }

    /// The sum of the shared parts before this position.
    fn before(&self, position: usize) -> u64 {
        let earlier = &self.shared[..self.shared.partition_point(|it| it.position <= position)];
        earlier.last().map_or(0, |range| {
            self.before_part(range.first + position - range.position).wrapping_sub(range.skipped)
        })
    }

    /// The nodes of a level below one node of the next level.
    fn children(&self, level: u32, parent: usize) -> std::ops::Range<usize> {
        let nodes = self.parts.div_ceil(FANOUT.pow(level));
        let first = parent.saturating_mul(FANOUT);
        first.min(nodes)..first.saturating_add(FANOUT).min(nodes)
    }

    fn hash(&self, level: u32, node: usize) -> u64 {
        let sum = |node: usize| self.before((node * FANOUT.pow(level)).min(self.parts));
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
