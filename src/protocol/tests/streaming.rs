//! A node reads its data from the others.

use super::protection::{large, limited};
use super::*;

#[test]
fn streaming_keeps_its_rate_and_resumes_after_a_crash() {
    let mut cluster =
        limited(settings(3, 3), Limits { stream_kib_per_s: 400, ..Limits::default() });
    (0..100).for_each(|number| drop(token(cluster.call(1, large(number, 8)))));
    cluster.settle();
    let id = NodeId(3);
    let all = cluster.disks.insert(id, BTreeMap::new()).unwrap();
    // Two sources have 1 MB each. Each start waits for 2 s, and then has time for 1.2 MB.
    for (incarnation, bytes) in [(101, 1_200_000..1_350_000), (102, 650_000..850_000)] {
        cluster.boot(id, incarnation);
        let (now, mut out) = (cluster.now(id), Vec::new());
        cluster.process(3).node.bootstrap(now, &mut out);
        cluster.perform(id, out);
        cluster.run(5_050 * MS);
        let streamed = cluster.counters(3).streamed_bytes;
        assert!(bytes.contains(&streamed), "{incarnation}: {streamed}");
        assert_eq!(cluster.node(3).is_bootstrapping(), incarnation == 101);
    }
    assert!(all.iter().all(|(key, record)| cluster.disks[&id].get(key) == Some(record)));
}

#[test]
fn members_stay_ready_while_a_node_leaves_and_read_only_what_they_gain() {
    let mut cluster =
        limited(settings(4, 3), Limits { stream_kib_per_s: 100, ..Limits::default() });
    (0..100).for_each(|number| drop(token(cluster.call(1, large(number, 8)))));
    cluster.settle();
    let moves: usize = cluster.disks[&NodeId(4)].values().map(Bytes::len).sum();
    let change = crate::topology::TopologyChange { leave: vec![NodeId(4)], ..Default::default() };
    cluster.step(NodeId(1), Input::Change { tag: u64::MAX, change });
    cluster.run(3_000 * MS);
    assert!((1..=3).all(|id| cluster.node(id).is_bootstrapping() && cluster.node(id).is_ready()));
    cluster.run(30_000 * MS);
    assert!((1..=3).all(|id| !cluster.node(id).is_bootstrapping()));
    // Each record comes from two or three of its old owners.
    let streamed: u64 = (1..=3).map(|id| cluster.counters(id).streamed_bytes).sum();
    assert!((1.9..3.1).contains(&(streamed as f64 / moves as f64)), "{streamed} for {moves}");
}
