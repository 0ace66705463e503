//! Partitioning: which nodes own a key.
//!
//! ```text
//!   key ──token()──► Token ──Placement::owners()──► [n4, n1, n3]   the preference list
//!                               ▲
//!   Topology, state ──place()───┘   computed once for each epoch
//!               ▲
//!   next_state()┘                   computed by the proposer of a change, and agreed with it
//! ```
//!
//! The token of a key is a `u64`: its hash, or a number that keeps the order of the keys. A
//! placement divides all tokens into ranges, and names the owners of each range.
//!
//! # Invariants (tested for every strategy in `quorate-laws`)
//!
//! * A range has `min(N, members)` different owners. They are spread as evenly as can be over the
//!   data centres, and within each over different racks.
//! * The same topology and state always give the same placement, on every node.
//! * When a node joins, no range moves from one old member to another. `maglev`, `copysets` and
//!   `bounded_load` give this up for their own aims.
//! * The tokens of a prefix include those of all its keys.
//! * If the partitioner is ordered, a greater key never has a lower token.
//!
//! # Caveats
//!
//! * Two racks with the same name in different data centres count as different racks.
//! * The replicas of a key are spread evenly over data centres, however few nodes they have. An odd
//!   one goes where a rack has none yet. For a number in each, each is placed by itself.
//! * Until an operator rebalances, all keys are assumed to get the same load.
//! * Under `hash_slots` and `ranges`, a join spares the old members only if the new one has a
//!   higher id than all members.

mod balanced_slots;
mod bounded_load;
mod copysets;
mod hash_slots;
mod key_order;
mod maglev;
mod placement;
mod racks;
mod ranges;
mod splits;
mod tablets;
#[cfg(test)]
mod tests;
pub(crate) mod transition;
mod vnodes;

pub use placement::{Move, Placement, Share, TokenRange};
pub use racks::Racks;
pub use splits::{RANGES_MAX, key_of_text, splits_of, text_of_key};
pub use transition::oversize;
pub use transition::{Load, STATE_BYTES_MAX, Transition, Usage, place};

use crate::{Entry, Family, Metric, Registry, Token, Topology};

/// A 64-bit hash (XXH3) that is the same in every process and release. With seed 0, it is the token
/// that `vnodes` gives a key.
pub fn hash(bytes: &[u8], seed: u64) -> u64 {
    xxhash_rust::xxh3::xxh3_64_with_seed(bytes, seed)
}

/// Decides who owns which tokens.
///
/// The node calls `token` for every request and `place` once per topology epoch. Both must be pure:
/// two processes that hold the same topology route alike, or replicas would refuse each other.
pub trait Partitioner: Send + Sync {
    /// Where a key lies.
    fn token(&self, key: &[u8]) -> Token;

    /// The preference list of every range: `min(replicas, members)` distinct owners, first choice
    /// first. An empty topology gives a placement whose ranges have no owners.
    fn place(&self, topology: &Topology, replicas: usize) -> Placement;

    /// Takes the place of [`Self::place`] while the state is not empty, under the same rules. The
    /// state is what [`Self::next_state`] has returned for these members and replicas.
    fn place_with(&self, topology: &Topology, replicas: usize, _state: &[u8]) -> Placement {
        self.place(topology, replicas)
    }

    /// What to remember after a change of the members or the replicas, or after a rebalance: at
    /// most [`STATE_BYTES_MAX`] bytes. Only the node that proposes the change calls this, and the
    /// proposal may be refused or be a dry run.
    fn next_state(&self, _change: &Transition) -> Vec<u8> {
        Vec::new()
    }

    /// Whether [`Self::next_state`] uses the measured [`Usage`]. If not, a rebalance is refused.
    fn rebalances(&self) -> bool {
        false
    }

    /// Where the data lay at the last rebalance, in `bytes` of any unit. Commands weigh ranges by
    /// it when they report a share of the keys. If it is empty, all tokens count the same.
    fn measured(&self, _topology: &Topology, _replicas: usize, _state: &[u8]) -> Usage {
        Usage::default()
    }

    /// Whether a greater key never has a lower token. Scans are then in the order of the keys, and
    /// read only between their bounds.
    fn is_ordered(&self) -> bool {
        false
    }

    /// Tokens that include those of all keys with this prefix. A scan reads no others.
    fn tokens_of_prefix(&self, _prefix: &[u8]) -> TokenRange {
        TokenRange { start: Token(0), end: Token(u64::MAX) }
    }

    /// The metrics that this strategy records.
    fn metrics(&self) -> &'static [Metric] {
        &[]
    }
}

/// Stands for all partitioners: `Choice<Partitioning>` is one of them, with its settings. YAML
/// names it under `partitioning`.
pub enum Partitioning {}

impl Family for Partitioning {
    type Strategy = dyn Partitioner;
    const NAME: &'static str = "partitioning";
    const KIND: &'static str = "partitioning strategy";
    const ABOUT: &'static str = "Which nodes own a key?";
    const DEFAULT: &'static str = "vnodes";

    fn entries() -> &'static [Entry<dyn Partitioner>] {
        &Registry::installed().partitioning
    }
}

/// One row for each strategy.
#[rustfmt::skip]
pub(crate) const ENTRIES: &[Entry<dyn Partitioner>] = &[
    vnodes::ENTRY,
    hash_slots::ENTRY,
    ranges::ENTRY,
    maglev::ENTRY,
    copysets::ENTRY,
    bounded_load::ENTRY,
];
