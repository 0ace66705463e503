//! What faults of links, disks and clocks mean for each node.

use quorate_experiment::settings::faults::Fault;
use quorate_faults::Conditions;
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
    active.for_each(|fault| fault.trouble().impose(nodes, &mut all));
    all
}

/// Whom each node may mark as down because of a fault. Each death has an entry of its own, as each
/// must be detected.
pub fn unheard(fault: &Fault, nodes: u16) -> Vec<(NodeId, Vec<NodeId>)> {
    let of = |to: u16| {
        let lost =
            (1..=nodes).filter(|from| *from != to && fault.trouble().may_silence(nodes, *from, to));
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
    active.any(|fault| fault.trouble().cuts_off(nodes, from, to))
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_experiment::settings::faults::Partition;
    use quorate_experiment::settings::faults::Shape;
    use quorate_experiment::settings::faults::is_cut;
    use quorate_experiment::settings::faults::node::Node;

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
        use quorate_experiment::settings::faults::node::{DataCenter, Node};
        let kill = serde_yaml::from_str("{node: 1, at_s: 0}").expect("a kill");
        let node = Node::Nodes { data_center: DataCenter(1), first: 1, last: 2 };
        let fault = Fault::Kill(quorate_experiment::settings::faults::Kill { node, ..kill });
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
