//! Virtual nodes: consistent hashing with several tokens per node.
//!
//! ```text
//!        t1(n2)   t2(n1)        t3(n3)  t4(n2)
//!   0 ─────┼────────┼──────●──────┼───────┼───── u64::MAX, then round to t1
//!                       token(key) └─► owners: n3, n2, n1: the tokens met clockwise,
//!                                      each node once, each rack once as far as there are racks
//! ```
//!
//! The tokens of a node are computed from the seed and the id of the node. So all nodes know all
//! tokens, and the tokens do not change when other nodes join.
//!
//! With more tokens per node, the load is distributed more evenly: the standard deviation of a
//! node's share is about 1/√`per_node` of the mean. A new node also gets its data from more nodes.
//! But there are more different groups of owners. So if three disks are lost at the same time, it
//! is more likely that all copies of some key are lost.
//!
//! # Caveats
//!
//! The tokens are random. Cassandra can choose tokens that make the shares more equal. For this,
//! the tokens would have to be part of the topology.

use super::racks::Racks;
use super::{Partitioner, Placement};
use crate::{Entry, Member, NodeId, Token, Topology, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

pub(super) const ENTRY: Entry<dyn Partitioner> = Entry {
    name: "vnodes",
    about: "consistent hashing, several random tokens per node; shares are uneven, joins are local",
    paper: "Karger et al., STOC 1997; Dynamo, SOSP 2007, section 6.2, strategy 1",
    schema: of::<Vnodes>,
    build: |settings| Ok(Box::new(read::<Vnodes>(settings)?)),
};

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Vnodes {
    /// Tokens of a node of weight 1. The shares of nodes deviate by about 1/√per_node.
    #[schemars(range(min = 1, max = 4096))]
    per_node: u32,
    /// Another seed draws other tokens. It must be equal on every node.
    seed: u64,
}

impl Default for Vnodes {
    fn default() -> Self {
        Vnodes { per_node: 16, seed: 0 }
    }
}

impl Partitioner for Vnodes {
    fn token(&self, key: &[u8]) -> Token {
        Token(xxh3_64(key))
    }

    fn place(&self, topology: &Topology, replicas: usize) -> Placement {
        let width = replicas.min(topology.members.len());
        if width == 0 {
            return Placement::unowned();
        }
        let ring = self.ring(topology);
        let racks = Racks::new(&topology.members);
        // Twice around the ring, backwards, with the members that come next clockwise. A walk from
        // each token to a member with few tokens would take quadratic time.
        let backwards = ring.iter().rev().map(|(_, member)| *member as usize);
        let mut next = Vec::new();
        backwards.clone().for_each(|member| racks.put_first(&mut next, member, width));
        let owners = backwards.map(|member| {
            racks.put_first(&mut next, member, width);
            let list = racks.spread(next.iter().copied(), width);
            list.into_iter().map(|member| topology.members[member].id).collect()
        });
        let mut lists: Vec<Vec<NodeId>> = owners.collect();
        lists.reverse();
        let ends = ring.iter().map(|(token, _)| *token).zip(lists.iter().map(Vec::as_slice));
        // The arc after the last token belongs to the first token. Ranges do not continue at 0, so
        // this arc is a separate range.
        let wrapped = ring.last().filter(|(token, _)| *token != u64::MAX);
        Placement::new(width, ends.chain(wrapped.map(|_| (u64::MAX, lists[0].as_slice()))))
    }
}

impl Vnodes {
    /// All tokens in ascending order, each with the index of its member. If two members have the
    /// same token, the one with the lower index keeps it.
    fn ring(&self, topology: &Topology) -> Vec<(u64, u32)> {
        let mut ring = Vec::new();
        for (index, member) in topology.members.iter().enumerate() {
            let count = u64::from(self.per_node) * u64::from(member.weight.max(1));
            ring.extend((0..count).map(|number| (self.node_token(member, number), index as u32)));
        }
        ring.sort_unstable();
        ring.dedup_by_key(|(token, _)| *token);
        ring
    }

    fn node_token(&self, member: &Member, number: u64) -> u64 {
        let mut name = [0; 16];
        name[..8].copy_from_slice(&member.id.0.to_le_bytes());
        name[8..].copy_from_slice(&number.to_le_bytes());
        xxh3_64_with_seed(&name, self.seed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Member;

    #[test]
    fn owners_are_those_of_a_walk_from_each_token() {
        for seed in 0..200_u64 {
            let member = |id: u64| {
                let place = xxh3_64(&(seed << 8 | id).to_le_bytes());
                let data_center = (place % (1 + seed % 3)).to_string();
                Member { data_center, rack: (place >> 63).to_string(), ..Member::new(NodeId(id)) }
            };
            let topology = Topology::new(1, (0..12).map(member).collect());
            let (vnodes, width) = (Vnodes { per_node: 4, seed }, 1 + seed as usize % 5);
            let (ring, placement) = (vnodes.ring(&topology), vnodes.place(&topology, width));
            for (start, (token, _)) in ring.iter().enumerate() {
                let walk = ring[start..].iter().chain(&ring).map(|it| it.1 as usize);
                let owners = Racks::new(&topology.members).spread(walk, width);
                assert!(placement.owners(Token(*token)).iter().map(|it| it.0 as usize).eq(owners));
            }
        }
    }
}
