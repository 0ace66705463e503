//! Distributes the owners of a key over different racks. All partitioners use this.

use crate::Member;

/// The rack of each member. Racks in different data centres are different, even if they have the
/// same name.
pub(super) struct Racks {
    /// The number of the rack of each member, in the order of the topology.
    rack_of: Vec<u32>,
    count: usize,
}

impl Racks {
    pub(super) fn new(members: &[Member]) -> Self {
        let name = |member: &Member| (member.data_center.clone(), member.rack.clone());
        let mut names = members.iter().map(name).collect::<Vec<_>>();
        names.sort_unstable();
        names.dedup();
        let number = |member| names.binary_search(&name(member)).expect("every name is listed");
        let rack_of = members.iter().map(|member| number(member) as u32).collect();
        Racks { rack_of, count: names.len() }
    }

    /// Whether all members are in one rack, so that there is nothing to spread.
    pub(super) fn is_single(&self) -> bool {
        self.count == 1
    }

    /// Whether `member` should replace one of `owners`: two of them are in the same rack, and
    /// `member` is in a new one.
    pub(super) fn adds_rack(&self, member: usize, owners: impl Iterator<Item = usize>) -> bool {
        let mut met = Vec::new();
        let mut shared = false;
        for owner in owners {
            shared |= met.contains(&self.rack_of[owner]);
            met.push(self.rack_of[owner]);
        }
        shared && !met.contains(&self.rack_of[member])
    }

    /// Chooses `width` members from `candidates`. First come the first member of each rack, and
    /// then the others, both in their order.
    ///
    /// If a new candidate is added, the result may change only by this candidate. So when a node
    /// joins, ranges move only to this node.
    pub(super) fn spread(
        &self,
        candidates: impl IntoIterator<Item = usize>,
        width: usize,
    ) -> Vec<usize> {
        let mut chosen = Vec::with_capacity(width);
        let mut racks_met = Vec::with_capacity(width);
        let mut left_out = Vec::new();
        for member in candidates {
            if chosen.len() == width {
                break;
            }
            if chosen.contains(&member) || left_out.contains(&member) {
                continue;
            }
            if racks_met.len() == self.count {
                chosen.push(member);
            } else if !racks_met.contains(&self.rack_of[member]) {
                racks_met.push(self.rack_of[member]);
                chosen.push(member);
            } else if left_out.len() < width {
                left_out.push(member);
            }
            if racks_met.len() == self.count {
                fill(&mut chosen, &mut left_out, width);
            }
        }
        fill(&mut chosen, &mut left_out, width);
        chosen
    }
}

fn fill(chosen: &mut Vec<usize>, left_out: &mut Vec<usize>, width: usize) {
    let room = width - chosen.len();
    chosen.extend(left_out.drain(..).take(room));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::NodeId;

    fn racks(names: &[&str]) -> Racks {
        let member = |(id, rack): (usize, &&str)| Member {
            rack: rack.to_string(),
            ..Member::new(NodeId(id as u64))
        };
        Racks::new(&names.iter().enumerate().map(member).collect::<Vec<_>>())
    }

    #[test]
    fn racks_come_before_repeats() {
        let racks = racks(&["a", "a", "b", "a", "c"]);
        assert_eq!(racks.spread(0..5, 3), [0, 2, 4]);
        assert_eq!(racks.spread(0..5, 4), [0, 2, 4, 1]);
        assert_eq!(racks.spread([3, 1, 3, 2, 1, 0, 4], 5), [3, 2, 4, 1, 0]);
    }

    #[test]
    fn candidates_of_too_few_racks_are_filled_up_in_order() {
        let racks = racks(&["a", "a", "b", "a", "c"]);
        assert_eq!(racks.spread([3, 1, 0, 1], 3), [3, 1, 0]);
        assert_eq!(racks.spread([3, 1], 1), [3]);
    }

    #[test]
    fn one_rack_is_like_none() {
        assert_eq!(racks(&["", "", ""]).spread([2, 2, 0, 1], 2), [2, 0]);
    }
}
