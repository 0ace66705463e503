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
