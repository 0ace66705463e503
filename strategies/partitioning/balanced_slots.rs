//! Deals all replicas of all slots evenly, for `ranges` and `hash_slots: {balance: all}`.
//!
//! Members join in the order of their ids. A new member first takes the replicas that it spreads
//! better over racks. Then it takes one replica at a time from the most loaded member, as long as
//! that evens out their loads. With equal weights in one rack, the replica counts of any two
//! members differ by at most one. This is the aim of strategy 3 in Dynamo (SOSP 2007, section 6.2).
//!
//! Every node computes this table by itself, so the result must never change between releases.

use super::racks::Racks;
use crate::Member;
use std::collections::BinaryHeap;
use xxhash_rust::xxh3::xxh3_64;

/// The `width` owners of each slot in turn, as indices of members.
pub(super) fn deal(
    slots: u32,
    seed: u64,
    members: &[Member],
    racks: &Racks,
    width: usize,
) -> Vec<usize> {
    let mut loads = Loads::new(members);
    loads.counts[..width].fill(slots.into());
    let owners = Vec::from_iter(0..width).repeat(slots as usize);
    let mut table = Table { owners, width, loads, racks };
    for joiner in width..members.len() {
        let givers = table.spread_over_racks(joiner);
        let pair = |giver: &Member| [seed, members[joiner].id.0, giver.id.0];
        let orders = members[..joiner].iter().map(|giver| shuffled(slots, pair(giver)));
        table.even_out(joiner, givers, orders.collect());
    }
    let mut firsts = Loads::new(members);
    for owners in table.owners.chunks_exact_mut(width) {
        let first = (0..width).min_by_key(|at| firsts.of_next(owners[*at])).unwrap_or(0);
        owners.swap(0, first);
        firsts.counts[owners[0]] += 1;
    }
    table.owners
}

/// Replicas per unit of weight, rounded as in the Sainte-Laguë method.
struct Loads {
    counts: Vec<u64>,
    /// The inverse of each member's weight, in fixed point.
    scales: Vec<u64>,
}

impl Loads {
    fn new(members: &[Member]) -> Loads {
        let scales = members.iter().map(|it| (1 << 44) / u64::from(it.weight.max(1))).collect();
        Loads { counts: vec![0; members.len()], scales }
    }

    /// The load at the member's last replica.
    fn of_last(&self, member: usize) -> u64 {
        (2 * self.counts[member]).saturating_sub(1) * self.scales[member]
    }

    /// The load at one more replica.
    fn of_next(&self, member: usize) -> u64 {
        (2 * self.counts[member] + 1) * self.scales[member]
    }
}

struct Table<'a> {
    owners: Vec<usize>,
    width: usize,
    loads: Loads,
    racks: &'a Racks,
}

impl Table<'_> {
    fn owners(&self, slot: usize) -> &[usize] {
        &self.owners[slot * self.width..][..self.width]
    }

    fn replace(&mut self, slot: usize, giver: usize, joiner: usize) {
        for owner in &mut self.owners[slot * self.width..][..self.width] {
            *owner = if *owner == giver { joiner } else { *owner };
        }
        self.loads.counts[giver] -= 1;
        self.loads.counts[joiner] += 1;
    }

    /// Gives the joiner every slot that it spreads better. Returns the members that it could
    /// replace in other slots.
    fn spread_over_racks(&mut self, joiner: usize) -> Vec<usize> {
        if self.racks.is_single() {
            return (0..joiner).collect();
        }
        let mut gives = vec![false; joiner];
        for slot in 0..self.owners.len() / self.width {
            let owners = self.owners(slot);
            if !self.racks.improves(joiner, owners) {
                for &owner in owners {
                    gives[owner] = gives[owner] || self.racks.can_replace(joiner, owner, owners);
                }
                continue;
            }
            let mut candidates = [&[joiner], owners].concat();
            candidates[1..].sort_by_key(|owner| self.loads.of_last(*owner));
            let kept = self.racks.spread(candidates.iter().copied(), self.width);
            if let Some(&giver) = owners.iter().find(|owner| !kept.contains(owner)) {
                self.replace(slot, giver, joiner);
            }
        }
        (0..joiner).filter(|member| gives[*member]).collect()
    }

    /// `orders`: for each member, the order in which it offers slots to the joiner.
    fn even_out(
        &mut self,
        joiner: usize,
        givers: Vec<usize>,
        mut orders: Vec<impl Iterator<Item = usize>>,
    ) {
        let mut givers: BinaryHeap<_> =
            givers.into_iter().map(|giver| (self.loads.of_last(giver), giver)).collect();
        while let Some((load, giver)) = givers.pop()
            && self.loads.of_next(joiner) < load
        {
            let offered = orders[giver].find(|slot| {
                let owners = self.owners(*slot);
                owners.contains(&giver)
                    && !owners.contains(&joiner)
                    && self.racks.can_replace(joiner, giver, owners)
            });
            if let Some(slot) = offered {
                self.replace(slot, giver, joiner);
                givers.push((self.loads.of_last(giver), giver));
            }
        }
    }
}

/// All slots, in an order that depends only on `key`. Each step is a bijection of the numbers below
/// the next power of two.
fn shuffled(slots: u32, key: [u64; 3]) -> impl Iterator<Item = usize> {
    let hash = xxh3_64(key.map(u64::to_le_bytes).as_flattened());
    let all = u64::from(slots).next_power_of_two();
    let (mask, half) = (all - 1, all.trailing_zeros().div_ceil(2));
    let round = move |slot: u64, key: u64| {
        let mixed = (slot ^ key >> 16).wrapping_mul(key | 1) & mask;
        mixed ^ mixed >> half
    };
    let drawn = (0..all).map(move |slot| round(round(slot, hash), hash >> 32) as usize);
    drawn.filter(move |slot| *slot < slots as usize)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::NodeId;

    fn even(nodes: u64) -> Vec<Member> {
        (1..=nodes).map(|id| Member::new(NodeId(id))).collect()
    }

    fn counts(slots: u32, members: &[Member]) -> Vec<u32> {
        let mut counts = vec![0; members.len()];
        deal(slots, 0, members, &Racks::new(members), 3).into_iter().for_each(|it| counts[it] += 1);
        counts
    }

    /// For 30 nodes that is a mean/max of 0.91 with 64 slots, and 0.99 with 1,024.
    #[test]
    fn replica_counts_differ_by_at_most_one() {
        for slots in [1, 2, 64, 100, 1_024] {
            for nodes in [3, 4, 5, 7, 30, 100] {
                let (counts, fair) = (counts(slots, &even(nodes)), 3 * slots / nodes as u32);
                assert!(counts.iter().all(|it| (fair..=fair + 1).contains(it)), "{counts:?}");
            }
        }
    }

    #[test]
    fn replicas_follow_weights_and_racks() {
        let mut members = even(7);
        members[4].weight = 2;
        assert_eq!(counts(256, &members), [96, 96, 96, 96, 192, 96, 96]);
        for (member, rack) in members.iter_mut().zip("aaaabbc".chars()) {
            (member.weight, member.rack) = (1, rack.to_string());
        }
        // A new rack takes its replicas in one greedy pass, which is nearly even.
        assert_eq!(counts(256, &members), [64, 63, 63, 66, 128, 128, 256]);
    }

    #[test]
    fn owners_are_spread_and_only_the_joiner_gains() {
        let mut state = 0_u64;
        let mut below = |limit: u64| {
            state = xxh3_64(&state.to_le_bytes());
            state % limit
        };
        let mut tables = Vec::new();
        for seed in 0..200 {
            let width = 1 + below(5) as usize;
            let mut members = even(6 + below(6));
            for member in &mut members {
                member.weight = 1 + below(3) as u32;
                member.rack = below(1 + seed % 4).to_string();
                member.data_center = below(1 + seed % 3).to_string();
            }
            let (joiner, racks) = (members.len() - 1, Racks::new(&members));
            let [old, new] = [&members[..joiner], &members]
                .map(|members| deal(32, seed, members, &Racks::new(members), width));
            for (old, new) in old.chunks(width).zip(new.chunks(width)) {
                assert!(new.iter().all(|it| *it == joiner || old.contains(it)), "{seed}");
                let others = Vec::from_iter((0..=joiner).filter(|it| !new.contains(it)));
                assert_eq!(others.len() + width, members.len(), "{seed}: distinct owners");
                assert!(others.iter().all(|it| !racks.improves(*it, new)), "{seed}");
            }
            tables.extend(new.iter().map(|it| *it as u8));
        }
        assert_eq!(xxh3_64(&tables), 0xbe35_c4c5_0304_9c1f, "placements must never change");
    }
}
