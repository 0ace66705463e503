//! Which replicas a request can do without.

use super::*;

type Harm = fn(&mut Cluster, NodeId);

fn linearizable() -> Cluster {
    let mut settings = settings(3, 3);
    settings.replication.linearizable = vec!["apple".to_string()];
    let mut cluster = Cluster::start(settings);
    token(cluster.call(1, put("apple", "red")));
    cluster.run(10 * MS);
    cluster
}

/// Begins a request on node 1. Returns its messages, which have not left yet.
fn begin(cluster: &mut Cluster, request: Request) -> (ClientTag, Vec<Effect>) {
    let (now, tag) = (cluster.now(NodeId(1)), cluster.next_tag);
    cluster.next_tag += 1;
    (tag, effects(&mut cluster.process(1).node, now, Input::Client { tag, request }))
}

fn sent(effects: &[Effect]) -> impl Iterator<Item = (NodeId, &Message)> {
    effects.iter().filter_map(|it| match it {
        Effect::Send { to, message } => Some((*to, message)),
        _ => None,
    })
}

/// The value that a get finds, and how long it takes, if `harm` befalls the one peer that it asks.
fn get_despite(mut cluster: Cluster, harm: Harm) -> (Vec<Bytes>, u64) {
    let (tag, effects) = begin(&mut cluster, get("apple"));
    let [(asked, _)] = Vec::from_iter(sent(&effects))[..] else { panic!("{effects:?}") };
    let began_us = cluster.now_us;
    harm(&mut cluster, asked);
    cluster.perform(NodeId(1), effects);
    (values(cluster.wait(tag)), cluster.replied_at_us[&tag] - began_us)
}

#[test]
fn a_linearizable_get_asks_the_third_owner_only_if_it_must() {
    let hedge_us = u64::from(Timing::default().hedge_ms) * MS;
    let harms: [(Harm, bool); 5] = [
        (|_, _| {}, false),
        (|it, id| it.isolate(id.0), true),
        (|it, id| it.disks.get_mut(&id).unwrap().retain(|key, _| !key.ends_with(b"apple")), false),
        (|it, id| it.disks.get_mut(&id).unwrap().values_mut().for_each(Bytes::clear), false),
        (
            |it, peer| {
                it.isolate(peer.0);
                it.step(NodeId(1), Input::Disconnected { peer });
            },
            false,
        ),
    ];
    for (number, (harm, hedges)) in harms.into_iter().enumerate() {
        let (found, took_us) = get_despite(linearizable(), harm);
        assert_eq!((found, took_us >= hedge_us), (vec!["red".into()], hedges), "{number}");
    }
}

#[test]
fn a_write_can_do_without_one_replica_unless_a_minority_reads_or_writes() {
    let mut cluster = Cluster::three();
    let spare = |cluster: &mut Cluster, level| {
        let (tag, effects) = begin(cluster, at(level, put("apple", "red")));
        let (node, now) = (cluster.node(1), cluster.now(NodeId(1)));
        let ids = sent(&effects).filter_map(|(to, it)| node.can_do_without(to, it, now));
        let ids = Vec::from_iter(ids);
        assert!(ids.iter().all(|id| node.is_waiting(*id)));
        cluster.perform(NodeId(1), effects);
        token(cluster.wait(tag));
        assert!(ids.iter().all(|id| !cluster.node(1).is_waiting(*id)));
        ids.len()
    };
    let levels = [Level::One, Level::Quorum, Level::All];
    assert_eq!(levels.map(|level| spare(&mut cluster, level)), [0, 2, 0]);
    cluster.call(1, at(Level::One, get("apple")));
    assert_eq!(spare(&mut cluster, Level::Quorum), 0);
    cluster.run(10_000 * MS);
    cluster.call(1, get("apple"));
    assert_eq!(spare(&mut cluster, Level::Quorum), 2);
}
