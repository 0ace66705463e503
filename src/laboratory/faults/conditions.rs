//! What faults of links, disks and clocks mean for each node.

use super::kinds::{
    ClockTrouble, CpuTrouble, DiskTrouble, Fault, Kill, LinkTrouble, Partition, Pause, Shape,
};
use super::target::Node;
use quorate_faults::{Conditions, Link, LinkFault, MessageKind};
use quorate_strategies::NodeId;

/// What is wrong around each node of a cluster while these faults are there. Node 1 comes first.
pub fn conditions<'a>(active: impl Iterator<Item = &'a Fault>, nodes: u16) -> Vec<Conditions> {
    with_joined(active, nodes, 0)
}

/// The same, if so many more nodes have joined since a partition began. It keeps its shape.
pub fn with_joined<'a>(
    active: impl Iterator<Item = &'a Fault>,
    nodes: u16,
    joined: u16,
) -> Vec<Conditions> {
    let mut all = vec![Conditions::default(); (nodes + joined).into()];
    for fault in active {
        match fault {
            // Done by signals, or drawn before.
            Fault::Pause(_) | Fault::Kill(_) | Fault::Stop(_) => {}
            Fault::Cpu(_) | Fault::Join(_) | Fault::Leave(_) | Fault::Random(_) => {}
            Fault::Disk(trouble) => {
                at(&mut all, trouble.node, |conditions| conditions.disk = trouble.disk());
            }
            Fault::Clock(trouble) => {
                at(&mut all, trouble.node, |conditions| conditions.clock = trouble.clock());
            }
            Fault::Partition(partition) => {
                let cut = |to| LinkFault { to, messages: None, link: Link::CUT };
                add(&mut all, |from, to| is_cut(partition, nodes, from, to), cut);
            }
            Fault::Link(trouble) => {
                let fault = |to| LinkFault { to, messages: trouble.messages, link: trouble.link() };
                add(&mut all, |from, to| is_hit(trouble, from, to), fault);
            }
        }
    }
    all
}

/// Whether a fault may let node `to` mark node `from` as down.
pub fn may_silence(fault: &Fault, nodes: u16, from: u16, to: u16) -> bool {
    match fault {
        Fault::Link(link) => is_hit(link, from, to),
        Fault::Partition(partition) => is_cut(partition, nodes, from, to),
        Fault::Kill(Kill { node, .. })
        | Fault::Stop(Kill { node, .. })
        | Fault::Pause(Pause { node, .. })
        | Fault::Disk(DiskTrouble { node, .. })
        | Fault::Clock(ClockTrouble { node, .. })
        | Fault::Cpu(CpuTrouble { node, .. }) => node.contains(from) && !node.contains(to),
        Fault::Join(_) | Fault::Leave(_) | Fault::Random(_) => false,
    }
}

/// Whom each node may mark as down because of a fault. Each death has an entry of its own, as each
/// must be detected.
pub fn unheard(fault: &Fault, nodes: u16) -> Vec<(NodeId, Vec<NodeId>)> {
    let of = |to: u16| {
        let lost = (1..=nodes).filter(|from| *from != to && may_silence(fault, nodes, *from, to));
        let lost = Vec::from_iter(lost.map(|from| NodeId(from.into())));
        let together = if fault.process().is_none() { usize::MAX } else { 1 };
        Vec::from_iter(lost.chunks(together).map(|it| (NodeId(to.into()), it.to_vec())))
    };
    (1..=nodes).flat_map(of).collect()
}

/// Whether these faults let one node hear nothing of another. It cannot time that node's death.
pub fn is_silenced<'a>(
    mut active: impl Iterator<Item = &'a Fault>,
    nodes: u16,
    from: u16,
    to: u16,
) -> bool {
    active.any(|fault| match fault {
        Fault::Partition(partition) => is_cut(partition, nodes, from, to),
        Fault::Link(it) => {
            matches!(it.messages, None | Some(MessageKind::Other))
                && it.loss >= 1.0
                && is_hit(it, from, to)
        }
        _ => false,
    })
}

fn at(all: &mut [Conditions], node: Node, change: impl Fn(&mut Conditions)) {
    (1..).zip(all).filter(|(number, _)| node.contains(*number)).for_each(|(_, it)| change(it));
}

/// Adds a fault to each link that it hits.
fn add(
    all: &mut [Conditions],
    hits: impl Fn(u16, u16) -> bool,
    fault: impl Fn(NodeId) -> LinkFault,
) {
    let nodes = all.len() as u16;
    for (from, conditions) in (1..).zip(all) {
        let hit = (1..=nodes).filter(|to| *to != from && hits(from, *to));
        conditions.links.extend(hit.map(|to| fault(NodeId(to.into()))));
    }
}

fn is_hit(trouble: &LinkTrouble, from: u16, to: u16) -> bool {
    trouble.node.is_none_or(|node| node.contains(from) != node.contains(to))
        && trouble.from.is_none_or(|node| node.contains(from) && !node.contains(to))
        && trouble.to.is_none_or(|node| node.contains(to) && !node.contains(from))
}

/// Whether nothing gets from one node to another.
pub fn is_cut(partition: &Partition, nodes: u16, from: u16, to: u16) -> bool {
    let is_its = |node: u16| partition.node.contains(node);
    match partition.shape {
        Shape::Halves => (from <= nodes / 2) != (to <= nodes / 2),
        Shape::Node => is_its(from) != is_its(to),
        Shape::OneWay => is_its(from) && !is_its(to),
        Shape::Bridge => {
            let node = *partition.node.numbers().start();
            // The place among the others.
            let place = |one: u16| one - u16::from(one > node);
            let first = |one: u16| place(one) <= (nodes - 1) / 2;
            from != node && to != node && first(from) != first(to)
        }
        Shape::MajorityRing => {
            let apart = from.min(nodes).abs_diff(to.min(nodes));
            let majority = nodes / 2 + 1;
            apart.min(nodes - apart) > majority / 2
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_that_joins_is_on_one_side_of_the_partition() {
        let node = Node::Number(1);
        let halves = Partition { shape: Shape::Halves, node, at_s: 0.0, for_s: None };
        let all = with_joined([Fault::Partition(halves)].iter(), 5, 1);
        assert_eq!(all.iter().map(|it| it.links.len()).collect::<Vec<_>>(), [4, 4, 2, 2, 2, 2]);
    }

    /// For each node whom it hears, itself included.
    fn hears(shape: Shape, node: u16, nodes: u16) -> Vec<Vec<u16>> {
        let partition = Partition { shape, node: Node::Number(node), at_s: 0.0, for_s: None };
        let hears = |to: u16| {
            let heard = |from: &u16| *from == to || !is_cut(&partition, nodes, *from, to);
            (1..=nodes).filter(heard).collect()
        };
        (1..=nodes).map(hears).collect()
    }

    #[test]
    fn partitions_have_the_shapes_of_their_names() {
        let five: Vec<u16> = (1..=5).collect();
        let halves = hears(Shape::Halves, 1, 5);
        assert_eq!((&halves[0][..], &halves[4][..]), (&[1, 2][..], &[3, 4, 5][..]));
        let one = hears(Shape::Node, 3, 5);
        assert_eq!((&one[2][..], &one[0][..]), (&[3][..], &[1, 2, 4, 5][..]));
        let deaf = hears(Shape::OneWay, 3, 5);
        assert_eq!((&deaf[2], &deaf[0][..]), (&five, &[1, 2, 4, 5][..]));
        let bridge = hears(Shape::Bridge, 3, 5);
        assert_eq!(bridge, [vec![1, 2, 3], vec![1, 2, 3], five, vec![3, 4, 5], vec![3, 4, 5]]);
    }

    #[test]
    fn in_a_majority_ring_each_node_hears_another_majority() {
        for nodes in 4..12 {
            let mut all = hears(Shape::MajorityRing, 1, nodes);
            assert!(all.iter().all(|heard| heard.len() > usize::from(nodes / 2)), "{all:?}");
            assert!(all.iter().all(|heard| heard.len() < nodes.into()), "{all:?}");
            all.sort();
            all.dedup();
            assert_eq!(all.len(), usize::from(nodes));
        }
    }

    #[test]
    fn a_death_and_a_cut_are_noticed_by_those_who_lose_somebody() {
        let lost = |yaml: &str| {
            let fault: Fault = serde_yaml::from_str(yaml).expect("a fault");
            let of =
                |(id, lost): (NodeId, Vec<NodeId>)| (id.0, lost.iter().map(|it| it.0).collect());
            unheard(&fault, 3).into_iter().map(of).collect::<Vec<(u64, Vec<u64>)>>()
        };
        assert_eq!(lost("kill: {node: 2, at_s: 0}"), [(1, vec![2]), (3, vec![2])]);
        let halves = [(1, vec![2, 3]), (2, vec![1]), (3, vec![1])];
        assert_eq!(lost("partition: {shape: halves, at_s: 0}"), halves);
        let one_way = [(1, vec![3]), (2, vec![3])];
        assert_eq!(lost("partition: {shape: one_way, node: 3, at_s: 0}"), one_way);
        assert_eq!(lost("link: {node: 1, loss: 1, at_s: 0}"), halves);
        assert_eq!(lost("link: {node: 1, loss: 0.5, at_s: 0}"), halves);
        let paused = lost("pause: {node: 3, at_s: 0, every_s: 9, for_s: 5}");
        assert_eq!(paused, one_way);
    }

    #[test]
    fn each_death_in_a_data_centre_must_be_noticed() {
        use crate::faults::target::{DataCenter, Node};
        let kill = serde_yaml::from_str("{node: 1, at_s: 0}").expect("a kill");
        let node = Node::Nodes { data_center: DataCenter(1), first: 1, last: 2 };
        let fault = Fault::Kill(crate::faults::kinds::Kill { node, ..kill });
        assert_eq!(unheard(&fault, 3), [1, 2].map(|id| (NodeId(3), vec![NodeId(id)])));
    }

    #[test]
    fn a_link_fault_hits_the_links_that_it_names() {
        let hit = |yaml: &str| {
            let fault: Fault = serde_yaml::from_str(yaml).expect("a fault");
            let all = conditions([fault].iter(), 3);
            let links = |one: &Conditions| one.links.iter().map(|it| it.to.0).collect::<Vec<_>>();
            all.iter().map(links).collect::<Vec<_>>()
        };
        assert_eq!(hit("link: {at_s: 0, loss: 1}"), [[2, 3], [1, 3], [1, 2]]);
        assert_eq!(hit("link: {node: 1, at_s: 0}"), [vec![2, 3], vec![1], vec![1]]);
        assert_eq!(hit("link: {from: 1, to: 3, at_s: 0}"), [vec![3], vec![], vec![]]);
    }
}
