//! A node that has won the latest round of a key needs no Prepare for the next one.
//!
//! The ballots of a *streak* differ only by one in their actor, so no other node has a ballot
//! between two of them. A majority that has accepted one has thereby promised the next, and its
//! value is the latest one below that. So the next round begins with its Accept. The Prepare of any
//! rival is above the whole streak, and ends it. Acceptors follow their usual rules.
//!
//! Only the ballot is remembered. The value comes from this node's replica, which also shows
//! whether a rival has come since. So only an owner of the key has streaks.
//!
//! # Invariants
//!
//! * A won ballot is continued at most once, and only in its epoch.
//! * To forget one costs only a Prepare.

use crate::context::StepContext;
use quorate_api::Ballot;
use quorate_strategies::KeyHash;
use std::collections::HashMap;
use std::hash::BuildHasher;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// The most rounds of a streak. Two of 2^64 random actors are hardly ever so close.
const ROUNDS: u64 = 1 << 20;

/// A larger record ends a streak. A small command can cause it to be saved again, and it is the
/// Prepare that owners refuse if too much of that waits.
pub(super) const RECORD_BYTES: usize = 16 << 10;

/// The keys of one generation. They fit a hash table of 2^16 entries, or 1.6 MiB.
const KEYS: usize = 56 << 10;

/// The actor of a ballot that is prepared. It is hashed, since actors may be neighbours in tests.
pub(super) fn first_actor(actor: u64) -> u64 {
    xxh3_64_with_seed(&actor.to_le_bytes(), ROUNDS)
}

/// Whether the ballot is of the present actor of this node.
pub(super) fn is_own(ctx: &StepContext, ballot: Ballot) -> bool {
    ballot.actor.checked_sub(first_actor(ctx.clock.actor())).is_some_and(|rounds| rounds < ROUNDS)
}

/// The ballot that continues a won one, unless this node's own replica would refuse it.
pub(super) fn successor(ctx: &StepContext, won: Ballot) -> Option<Ballot> {
    let next = Ballot { actor: won.actor.checked_add(1)?, ..won };
    (is_own(ctx, next) && ctx.floor.admit(next).is_ok()).then_some(next)
}

/// The ballots that this node has won last, by the hash of their key.
pub(super) struct Streaks {
    hash: KeyHash,
    epoch: u64,
    /// The newer one first.
    generations: [HashMap<u64, Ballot, KeyHash>; 2],
}

impl Streaks {
    /// With a seed that clients know, they could make one key pass for another.
    pub fn new(seed: u64) -> Streaks {
        let generations = [seed; 2].map(|it| HashMap::with_hasher(KeyHash::seeded(it)));
        Streaks { hash: KeyHash::seeded(seed), epoch: 0, generations }
    }

    pub fn note(&mut self, key: &[u8], epoch: u64, won: Ballot) {
        if std::mem::replace(&mut self.epoch, epoch) != epoch {
            self.generations.iter_mut().for_each(HashMap::clear);
        }
        if self.generations[0].len() >= KEYS {
            self.generations.swap(0, 1);
            self.generations[0].clear();
        }
        self.generations[0].insert(self.hash.hash_one(key), won);
    }

    /// Each round takes it, and only a won one notes another.
    pub fn take(&mut self, key: &[u8], epoch: u64) -> Option<Ballot> {
        let hash = self.hash.hash_one(key);
        let won = self.generations.iter_mut().find_map(|it| it.remove(&hash));
        won.filter(|_| self.epoch == epoch)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ballot_is_taken_once_in_its_epoch_and_old_ones_are_forgotten() {
        let (mut streaks, won) = (Streaks::new(1), Ballot { number: 5, actor: 6 });
        [b"a", b"b", b"c"].into_iter().for_each(|key| streaks.note(key, 3, won));
        assert_eq!([streaks.take(b"a", 3), streaks.take(b"a", 3)], [Some(won), None]);
        assert_eq!(streaks.take(b"b", 4), None);
        streaks.note(b"a", 4, won);
        assert_eq!(streaks.take(b"c", 4), None);
        (0..2 * KEYS).for_each(|key| streaks.note(&key.to_le_bytes(), 4, won));
        assert_eq!(streaks.take(b"a", 4), None);
        assert_eq!(streaks.take(&KEYS.to_le_bytes(), 4), Some(won));
    }
}
