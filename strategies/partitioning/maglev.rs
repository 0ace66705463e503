//! Maglev hashing: the members take turns to fill a table, each in its own order of the entries.
//!
//! ```text
//!   n1 prefers 3 0 4 1 5 2 6
//!   n2 prefers 0 2 4 6 1 3 5       table   0   1   2   3   4   5   6
//!   n3 prefers 3 4 5 6 0 1 2               n2  n1  n2  n1  n3  n3  n1
//! ```
//!
//! So equal members have equally many entries, up to one. The price is that a change of the members
//! also moves some entries between those that stay.
//!
//! The paper has one owner for each entry. Here the further owners are those of the next entries.
//! Their shares are random, and more even with a larger table.
//!
//! Every node computes the table by itself, so the result must never change between releases.

use super::{Partitioner, Placement, Racks, hash};
use crate::{Entry, Invalid, Member, Metric, NodeId, Token, Topology, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn Partitioner> = Entry {
    name: "maglev",
    about: "a table that the nodes fill in turns; even shares, but a join moves more than it must",
    paper: "Eisenbud et al., NSDI 2016 (Maglev), section 3.4",
    schema: of::<Maglev>,
    build: |settings| Ok(Box::new(read::<Maglev>(settings)?.checked()?)),
};

const SPREAD: Metric =
    Metric::gauge("maglev_spread", "The most entries of a node in the table, minus the fewest")
        .in_unit("entries");

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Maglev {
    /// Entries of the table, a prime number. With 100 for each node, the shares of first replicas
    /// differ by at most 1 %. The default suffices for that up to 40 nodes; the paper's is 65537.
    #[schemars(range(min = 2, max = 655_373))]
    entries: u32,
    /// Each seed gives the nodes other preferences.
    seed: u64,
}

impl Default for Maglev {
    fn default() -> Self {
        Maglev { entries: 4_099, seed: 0 }
    }
}

fn is_prime(number: u32) -> bool {
    (2..=number.isqrt()).all(|divisor| !number.is_multiple_of(divisor))
}

impl Maglev {
    /// Only with a prime does every step size visit all entries.
    fn checked(self) -> Result<Maglev, Invalid> {
        match (self.entries..).find(|it| is_prime(*it)) {
            Some(prime) if prime != self.entries => {
                let allowed = format!(
                    "a prime number, such as {prime}. It is the size of the table, which should \
                     have about 100 entries for each node"
                );
                Err(Invalid::setting("entries", self.entries, allowed))
            }
            _ => Ok(self),
        }
    }

    /// The entries in the order in which a member wants them.
    fn preferences(&self, member: &Member) -> impl Iterator<Item = usize> + use<> {
        let size = u64::from(self.entries);
        let draw =
            |which: u64| hash([member.id.0, which].map(u64::to_le_bytes).as_flattened(), self.seed);
        let (offset, skip) = (draw(0) % size, draw(1) % (size - 1) + 1);
        (0..size).map(move |step| ((offset + step * skip) % size) as usize)
    }

    /// The index of each entry's member. A lighter member sits out some rounds.
    fn table(&self, members: &[Member]) -> Vec<usize> {
        let heaviest = members.iter().map(|it| it.weight).max().unwrap_or(1);
        let mut wishes = Vec::from_iter(members.iter().map(|it| (self.preferences(it), 0)));
        let mut table = vec![None; self.entries as usize];
        let mut free = table.len();
        while free > 0 {
            for (member, (preferences, credit)) in wishes.iter_mut().enumerate() {
                *credit += members[member].weight;
                if *credit >= heaviest
                    && let Some(entry) = preferences.find(|it| table[*it].is_none())
                {
                    (table[entry], free, *credit) = (Some(member), free - 1, *credit - heaviest);
                }
            }
        }
        table.into_iter().flatten().collect()
    }
}

impl Partitioner for Maglev {
    fn token(&self, key: &[u8]) -> Token {
        Token(hash(key, 0))
    }

    fn place(&self, topology: &Topology, replicas: usize) -> Placement {
        let (members, width) = (&topology.members, replicas.min(topology.members.len()));
        if width == 0 {
            return Placement::unowned();
        }
        let (table, racks) = (self.table(members), Racks::new(members));
        let mut counts = vec![0; members.len()];
        table.iter().for_each(|member| counts[*member] += 1);
        counts.sort_unstable();
        SPREAD.record(f64::from(counts[members.len() - 1] - counts[0]));
        let owners = |entry: usize| -> Vec<NodeId> {
            // A very light member may have no entry nearby, or none at all.
            let next = table[entry..].iter().chain(&table).copied().take(16 * members.len());
            let all = (0..members.len()).map(|step| (entry + step) % members.len());
            racks.spread(next.chain(all), width).into_iter().map(|it| members[it].id).collect()
        };
        Placement::of_slots(&Vec::from_iter((0..table.len()).map(owners)))
    }

    fn metrics(&self) -> &'static [Metric] {
        &[SPREAD]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn counts(maglev: &Maglev, members: &[Member]) -> Vec<usize> {
        let table = maglev.table(members);
        Vec::from_iter((0..members.len()).map(|at| table.iter().filter(|it| **it == at).count()))
    }

    #[test]
    fn entries_differ_by_at_most_one_and_follow_weights() {
        for (nodes, seed) in [1, 2, 7, 30, 100].into_iter().zip(0..) {
            let found =
                counts(&Maglev { entries: 4_099, seed }, &Topology::first(nodes, 1).members);
            let fair = 4_099 / usize::from(nodes);
            assert!(found.iter().all(|it| (fair..=fair + 1).contains(it)), "{found:?}");
        }
        let mut members = Topology::first(3, 1).members;
        (members[1].weight, members[2].weight) = (2, 5);
        assert_eq!(counts(&Maglev { entries: 809, seed: 0 }, &members), [101, 202, 506]);
    }

    #[test]
    fn a_removal_moves_more_than_the_minimum_and_less_with_a_larger_table() {
        let members = Topology::first(50, 1).members;
        let astray = |entries: u32| {
            let maglev = Maglev { entries, seed: 0 };
            let tables = maglev.table(&members).into_iter().zip(maglev.table(&members[..49]));
            tables.filter(|(old, new)| old != new && *old != 49).count() as f64 / f64::from(entries)
        };
        let (small, large) = (astray(5_003), astray(65_537));
        assert!(0.0 < large && large < small && small < 0.05, "{small} {large}");
    }

    #[test]
    fn a_size_that_is_no_prime_is_refused_with_the_next_one() {
        let said = Maglev { entries: 65_536, seed: 0 }.checked().err().map(|it| it.to_string());
        assert!(said.is_some_and(|it| it.contains("a prime number, such as 65537.")));
    }
}
