//! Hash slots: a fixed number of slots, distributed evenly over the nodes. Redis Cluster does the
//! same.
//!
//! ```text
//!   key ─CRC16─► slot 0 … 16383 ─► owners [first, others …]
//!   token = slot in the upper 14 bits, a hash of the key below: a slot is a range of tokens
//! ```
//!
//! With `seed` 0, the slot of a key is the same as in Redis Cluster. Hash tags work with any seed:
//! of `{user1}:name` only `user1` is hashed, so all keys with this tag are on the same nodes.
//!
//! # Which nodes own a slot
//!
//! The owners are computed as if the members had joined one after the other, in the order of their
//! ids.
//!
//! * *First owner*: a new node takes slots until it has its share. It takes each slot from the
//!   member that has the most slots above its own share. With equal weights, each of n nodes has
//!   ⌊S/n⌋ or ⌈S/n⌉ of S slots.
//! * *Further owners*: each member has a random score for each slot (highest random weight
//!   hashing). The members with the best scores are the further owners. Members in other racks come
//!   first.
//!
//! So when a node joins, only this node gets new slots.
//!
//! Random scores balance the further owners only if each node has many slots. `balance: all` deals
//! every replica instead: see [`super::balanced_slots`].
//!
//! # Caveats
//!
//! * New nodes should get higher ids than all members. If a node joins with a lower id, or if a
//!   node leaves, slots also move between other members.
//! * Redis has an explicit table of slots instead, which an operator can edit. Here the table would
//!   have to be part of the topology.
//! * With different weights, a node may have one slot more or less than its rounded share.
//! * Racks have no influence on the first owner.

use super::racks::Racks;
use super::{Partitioner, Placement, TokenRange, balanced_slots};
use crate::{Entry, Invalid, Member, NodeId, Settings, Token, Topology, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BinaryHeap;
use std::hint::select_unpredictable;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

pub(super) const ENTRY: Entry<dyn Partitioner> = Entry {
    name: "hash_slots",
    about: "a fixed number of slots dealt evenly; exact balance, hash tags, moves by whole slots",
    paper: "Redis Cluster specification; Thaler and Ravishankar, IEEE/ACM ToN 6(1), 1998",
    schema: of::<HashSlots>,
    build,
};

fn build(settings: &Settings) -> Result<Box<dyn Partitioner>, Invalid> {
    let slots = read::<HashSlots>(settings)?;
    if !slots.slots.is_power_of_two() {
        return Err(Invalid::setting("slots", slots.slots, "a power of two, 2 to 65536"));
    }
    Ok(Box::new(slots))
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct HashSlots {
    /// Number of slots: a power of two.
    #[schemars(range(min = 2, max = 65_536))]
    slots: u32,
    /// Hash only the `{tag}` part of keys that have one.
    hash_tags: bool,
    /// Each seed gives keys other slots, and slots other owners. 0: the slots of Redis Cluster.
    seed: u64,
    /// Which replicas of a slot are dealt evenly: the `first` one, or `all`. `all` balances better
    /// with few slots per node. A cluster cannot change this later.
    #[schemars(extend("x-omit-default" = true))]
    balance: Balance,
}

#[derive(Clone, Copy, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum Balance {
    First,
    All,
}

impl Default for HashSlots {
    fn default() -> Self {
        HashSlots { slots: 16_384, hash_tags: true, seed: 0, balance: Balance::First }
    }
}

impl Partitioner for HashSlots {
    fn token(&self, key: &[u8]) -> Token {
        let slot = u64::from(self.slot(key)) << self.shift();
        Token(slot | xxh3_64(key) >> (u64::BITS - self.shift()))
    }

    fn place(&self, topology: &Topology, replicas: usize) -> Placement {
        let members = &topology.members;
        let width = replicas.min(members.len());
        if width == 0 {
            return Placement::unowned();
        }
        let racks = Racks::new(members);
        let table = match self.balance {
            Balance::All => balanced_slots::deal(self.slots, self.seed, members, &racks, width),
            Balance::First if racks.is_single() => self.by_score(members, width),
            Balance::First => self.by_rack_and_score(members, &racks, width),
        };
        let ids: Vec<NodeId> = table.into_iter().map(|member| members[member].id).collect();
        let ends = (1..=u64::from(self.slots)).map(|next| (next << self.shift()).wrapping_sub(1));
        Placement::new(width, ends.zip(ids.chunks_exact(width)))
    }

    fn tokens_of_prefix(&self, prefix: &[u8]) -> TokenRange {
        // The first tag counts, so no further byte changes a complete one.
        if !self.hash_tags || tag(prefix).len() == prefix.len() {
            return TokenRange { start: Token(0), end: Token(u64::MAX) };
        }
        let start = u64::from(self.slot(prefix)) << self.shift();
        TokenRange { start: Token(start), end: Token(start | ((1 << self.shift()) - 1)) }
    }
}

impl HashSlots {
    /// The `width` owners of each slot in turn, as indices of members.
    fn by_rack_and_score(&self, members: &[Member], racks: &Racks, width: usize) -> Vec<usize> {
        let mut firsts = vec![vec![0]; self.slots as usize];
        self.deal(members, |slot, joiner| firsts[slot].push(joiner as u32));
        let mut held = Vec::new();
        let slots = firsts.iter().enumerate();
        slots
            .flat_map(|(slot, it)| owners(it, self.salt(slot), members, racks, width, &mut held))
            .collect()
    }

    /// The same table for a single rack, where the further owners do not depend on earlier joins.
    /// A node serves no requests while this runs, so it does not allocate per slot.
    fn by_score(&self, members: &[Member], width: usize) -> Vec<usize> {
        let mut table = vec![0; self.slots as usize * width];
        self.deal(members, |slot, joiner| table[slot * width] = joiner);
        let mut scores = Vec::with_capacity(members.len());
        for (slot, owners) in table.chunks_exact_mut(width).enumerate() {
            scores.clear();
            scores.extend(members.iter().map(|it| Score::new(it, self.salt(slot))).enumerate());
            scores.remove(owners[0]);
            for owner in &mut owners[1..] {
                let better = |best: usize, at: usize| {
                    select_unpredictable(scores[at].1.beats(scores[best].1), at, best)
                };
                let best = (1..scores.len()).fold(0, better);
                *owner = scores.remove(best).0;
            }
        }
        table
    }

    fn salt(&self, slot: usize) -> u64 {
        self.seed.rotate_left(u16::BITS) ^ slot as u64
    }

    /// The number of bits in a token below the slot number.
    fn shift(&self) -> u32 {
        u64::BITS - self.slots.trailing_zeros()
    }

    fn slot(&self, key: &[u8]) -> u32 {
        let hashed = if self.hash_tags { tag(key) } else { key };
        let hash = match self.seed {
            0 => u32::from(crc16(hashed)),
            seed => xxh3_64_with_seed(hashed, seed) as u32,
        };
        hash & (self.slots - 1)
    }

    /// Replays the joins, and calls `takes(slot, member)` whenever a slot gets a new first owner.
    /// Member 0 starts with all slots.
    fn deal(&self, members: &[Member], mut takes: impl FnMut(usize, usize)) {
        let slots = i128::from(self.slots);
        let mut held = vec![(0..self.slots).collect::<Vec<_>>()];
        let mut weights = weight(&members[0]);
        for (joiner, member) in members.iter().enumerate().skip(1) {
            weights += weight(member);
            let part = slots * weight(member) / weights;
            let mut taken = Vec::with_capacity(part as usize);
            let excess = |giver: usize| {
                held[giver].len() as i128 * weights - slots * weight(&members[giver])
            };
            let mut givers = BinaryHeap::from_iter((0..joiner).map(|it| (excess(it), it)));
            for _ in 0..part {
                let slot = givers.peek_mut().and_then(|mut giver| {
                    giver.0 -= weights;
                    held[giver.1].pop()
                });
                let slot = slot.expect("members above their part hold slots");
                takes(slot as usize, joiner);
                taken.push(slot);
            }
            taken.sort_unstable();
            held.push(taken);
        }
    }
}

fn weight(member: &Member) -> i128 {
    i128::from(member.weight.max(1))
}

/// The owners of one slot after all joins. `firsts` has the members that have been its first owner,
/// in order. `salt` is of the slot and the seed. `held` is a buffer for the owners at each step,
/// best score first.
fn owners(
    firsts: &[u32],
    salt: u64,
    members: &[Member],
    racks: &Racks,
    width: usize,
    held: &mut Vec<(Score, usize)>,
) -> Vec<usize> {
    held.clear();
    let mut list = Vec::new();
    let mut coming = firsts.iter().map(|first| *first as usize).peekable();
    let mut first = 0;
    for (joiner, member) in members.iter().enumerate() {
        let score = Score::new(member, salt);
        if coming.next_if_eq(&joiner).is_some() {
            first = joiner;
        } else if held.len() == width
            && held.last().is_some_and(|(last, _)| !score.beats(*last))
            && !racks.improves(joiner, &list)
        {
            // This member has a worse score than all owners, and does not spread them better.
            continue;
        }
        let place = held.partition_point(|(other, _)| !score.beats(*other));
        held.insert(place, (score, joiner));
        let others = held.iter().map(|(_, owner)| *owner).filter(|owner| *owner != first);
        let candidates = std::iter::once(first).chain(others);
        list = racks.spread(candidates, width);
        held.retain(|(_, owner)| list.contains(owner));
    }
    list
}

/// The random score of a member for a slot. The lowest score is the best. The scores have an
/// exponential distribution whose rate is the weight. So the chance to be the best is proportional
/// to the weight.
#[derive(Clone, Copy)]
struct Score {
    hash: u64,
    weight: u32,
}

impl Score {
    /// Hashes this far apart have logarithms that differ by far more than their error.
    const CLEARLY_APART: u64 = 1 << 40;

    #[inline]
    fn new(member: &Member, salt: u64) -> Score {
        Score {
            hash: xxh3_64_with_seed(&member.id.0.to_le_bytes(), salt),
            weight: member.weight.max(1),
        }
    }

    /// Whether its value is lower. Logarithms are slow, and rarely needed to tell.
    #[inline]
    fn beats(self, other: Score) -> bool {
        if self.weight == other.weight && self.hash.abs_diff(other.hash) > Self::CLEARLY_APART {
            return self.hash > other.hash;
        }
        let ((low, high), (other_low, other_high)) = (self.bounds(), other.bounds());
        high < other_low || low <= other_high && self.value() < other.value()
    }

    /// From 1 - u ≤ -ln u ≤ (1 - u) / u, with a margin for the error of the logarithm.
    fn bounds(self) -> (f64, f64) {
        let (uniform, weight) = (self.uniform(), f64::from(self.weight));
        ((1.0 - uniform - 1e-7) / weight, (1.0 - uniform + 1e-7) / (uniform * weight))
    }

    #[cold]
    fn value(self) -> f64 {
        -logarithm(self.uniform()) / f64::from(self.weight)
    }

    fn uniform(self) -> f64 {
        // This uses the upper 53 bits. The result is between 0 and 1, but never equal to them.
        ((self.hash >> 11) as f64 + 0.5) / (1u64 << 53) as f64
    }
}

/// The natural logarithm. The one of the standard library may differ slightly between platforms,
/// but all nodes must compute the same owners. So this uses only operations with an exact
/// definition in IEEE 754.
fn logarithm(number: f64) -> f64 {
    let bits = number.to_bits();
    let exponent = (bits >> 52) as i64 - 1023;
    let mantissa = f64::from_bits(bits & ((1 << 52) - 1) | 1023 << 52);
    // This uses ln m = 2 artanh((m - 1)/(m + 1)). The argument is at most 1/3, so ten terms give
    // eleven digits.
    let x = (mantissa - 1.0) / (mantissa + 1.0);
    let series = (0..10).rev().fold(0.0, |sum, k| sum * x * x + 1.0 / f64::from(2 * k + 1));
    exponent as f64 * std::f64::consts::LN_2 + 2.0 * x * series
}

/// The part of a key that is hashed: the text between the first `{` and the next `}`. Without such
/// a text it is the whole key (Redis Cluster specification, "Hash tags").
fn tag(key: &[u8]) -> &[u8] {
    let Some(open) = key.iter().position(|byte| *byte == b'{') else {
        return key;
    };
    let inner = &key[open + 1..];
    match inner.iter().position(|byte| *byte == b'}') {
        None | Some(0) => key,
        Some(close) => &inner[..close],
    }
}

/// CRC-16/XMODEM: polynomial 0x1021, start 0, nothing reflected.
fn crc16(bytes: &[u8]) -> u16 {
    let step = |crc: u16, byte: &u8| crc << 8 ^ CRC16[usize::from((crc >> 8) as u8 ^ byte)];
    bytes.iter().fold(0, step)
}

const CRC16: [u16; 256] = crc16_table();

const fn crc16_table() -> [u16; 256] {
    let mut table = [0; 256];
    let mut byte = 0;
    while byte < 256 {
        let mut crc = (byte as u16) << 8;
        let mut bit = 0;
        while bit < 8 {
            crc = if crc & 0x8000 != 0 { crc << 1 ^ 0x1021 } else { crc << 1 };
            bit += 1;
        }
        table[byte] = crc;
        byte += 1;
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;

    fn slot(key: &str) -> u32 {
        HashSlots::default().slot(key.as_bytes())
    }

    #[test]
    fn slots_are_those_of_redis_cluster() {
        assert_eq!(crc16(b"123456789"), 0x31c3);
        assert_eq!(slot("foo"), 12_182);
        assert_eq!(slot("bar"), 5_061);
        assert_eq!(slot("hello"), 866);
        assert_eq!(slot(""), 0);
    }

    /// The examples of the specification.
    #[test]
    fn tags_are_those_of_redis_cluster() {
        assert_eq!(slot("{user1000}.following"), slot("user1000"));
        assert_eq!(tag(b"foo{}{bar}"), b"foo{}{bar}");
        assert_eq!(tag(b"foo{{bar}}zap"), b"{bar");
        assert_eq!(tag(b"foo{bar}{zap}"), b"bar");
        assert_eq!(tag(b"foo{bar"), b"foo{bar");
        let plain = HashSlots { hash_tags: false, ..HashSlots::default() };
        assert_ne!(plain.slot(b"{user1000}.following"), plain.slot(b"user1000"));
    }

    #[test]
    fn a_seed_moves_keys_and_keeps_those_of_a_tag_together() {
        let seeded = HashSlots { seed: 7, ..HashSlots::default() };
        assert_ne!(seeded.slot(b"user1000"), HashSlots::default().slot(b"user1000"));
        assert_eq!(seeded.slot(b"{user1000}.following"), seeded.slot(b"user1000"));
    }

    #[test]
    fn a_slot_is_the_upper_bits_of_its_tokens() {
        for slots in [2, 1_024, 16_384, 65_536] {
            let partitioner = HashSlots { slots, ..HashSlots::default() };
            for key in ["foo", "bar", "{foo}1", "{foo}2"] {
                let token = partitioner.token(key.as_bytes()).0;
                let slot = token >> (u64::BITS - slots.trailing_zeros());
                assert_eq!(slot, u64::from(partitioner.slot(key.as_bytes())));
            }
        }
    }

    #[test]
    fn first_owners_are_dealt_to_the_slot() {
        let slots = HashSlots::default();
        for count in [1, 2, 3, 5, 7, 10, 30, 100] {
            let members = (1..=count).map(|id| Member::new(NodeId(id))).collect::<Vec<_>>();
            let mut held = vec![0; count as usize];
            slots.by_score(&members, 1).into_iter().for_each(|first| held[first] += 1);
            let fair = 16_384 / count;
            assert!(held.iter().all(|slots| (fair..=fair + 1).contains(slots)), "{held:?}");
        }
    }

    /// Nodes of all releases must agree on the owners. The digest is that of release 0.1.0.
    #[test]
    fn the_default_placement_never_changes() {
        let mut bytes = Vec::new();
        for case in 0..120_u64 {
            let member = |id: u64| Member {
                weight: 1 + (id % (1 + case % 3)) as u32,
                rack: (id % [1, 1, 2, 4][case as usize % 4]).to_string(),
                ..Member::new(NodeId(3 * id + case % 2))
            };
            let topology = Topology::new(1, (1..=1 + case % 11).map(member).collect());
            let slots = if case == 17 { 16_384 } else { 128 };
            let partitioner = HashSlots { slots, seed: case / 60, ..HashSlots::default() };
            for (range, owners) in partitioner.place(&topology, 1 + case as usize % 5).ranges() {
                bytes.extend(range.end.0.to_le_bytes());
                bytes.extend(owners.iter().flat_map(|id| id.0.to_le_bytes()));
            }
        }
        assert_eq!(xxh3_64(&bytes), 0x1be9_c0e0_8411_3958);
    }

    /// The settings are part of the layout fingerprint, and are sent to older clients.
    #[test]
    fn balance_is_serialised_only_if_it_is_not_the_default() {
        let written = |json: &str| {
            let choice: crate::Choice<super::super::Partitioning> =
                serde_json::from_str(json).expect("valid settings");
            serde_json::json!(choice)["hash_slots"].to_string()
        };
        let earlier = serde_json::json!({"slots": 16_384, "hash_tags": true, "seed": 0});
        assert_eq!(written(r#""hash_slots""#), earlier.to_string());
        assert_eq!(written(r#"{"hash_slots": {"balance": "first"}}"#), earlier.to_string());
        assert!(written(r#"{"hash_slots": {"balance": "all"}}"#).contains(r#""balance":"all""#));
    }

    #[test]
    fn the_logarithm_is_one() {
        for number in [1e-16, 0.1, 0.25, 0.5, 0.7, 0.999_999] {
            assert!((logarithm(number) - f64::ln(number)).abs() < 1e-10, "{number}");
        }
    }
}
