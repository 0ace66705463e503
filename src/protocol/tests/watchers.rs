//! Clusters in which a node exchanges heartbeats with some of the others only.
use super::members::health;
use super::*;

/// Thirty nodes that know each other. Each exchanges heartbeats with six.
fn thirty(change: fn(&mut Settings)) -> Cluster {
    let mut settings = settings(30, 3);
    settings.timing.heartbeat_peers = 6;
    change(&mut settings);
    let mut cluster = Cluster::start(settings);
    cluster.run(3_000 * MS);
    cluster.events.clear();
    cluster
}

/// Who sends heartbeats to a node again and again. The others have only greeted it.
fn watchers(cluster: &Cluster, of: u64) -> Vec<NodeId> {
    let is_beat = |line: &&String| line.contains("Heartbeat") && line.contains("Send");
    let to = format!("to: {:?}", NodeId(of));
    let mut beats: BTreeMap<NodeId, usize> = BTreeMap::new();
    for line in cluster.log.iter().filter(is_beat).filter(|line| line.contains(&to)) {
        let from = line.split(' ').nth(1).unwrap()[1..].parse().unwrap();
        *beats.entry(NodeId(from)).or_default() += 1;
    }
    beats.into_iter().filter(|(_, beats)| *beats > 9).map(|(id, _)| id).collect()
}

#[test]
fn all_learn_of_a_death_and_of_a_restart_from_those_who_watch() {
    let mut cluster = thirty(|_| {});
    assert!((3..=6).contains(&watchers(&cluster, 9).len()), "{:?}", watchers(&cluster, 9));
    assert!((1..=30).all(|at| health(&cluster, at, 9) == Health::Up));
    cluster.crash(NodeId(9));
    cluster.run(1_500 * MS);
    let others: Vec<u64> = (1..=30).filter(|id| *id != 9).collect();
    assert!(others.iter().all(|at| health(&cluster, *at, 9) == Health::Down));
    cluster.boot(NodeId(9), 101);
    cluster.run(1_500 * MS);
    assert!(others.iter().all(|at| health(&cluster, *at, 9) == Health::Up));
    assert!((1..=30).all(|of| health(&cluster, 9, of) == Health::Up));
    let down = |(_, event): &&(NodeId, Event)| matches!(event, Event::PeerDown { .. });
    assert_eq!(cluster.events.iter().filter(down).count(), 29, "nobody else was taken for down");
}

#[test]
fn a_broken_link_makes_a_member_down_only_for_the_other_end() {
    let mut cluster = thirty(|_| {});
    let watcher = watchers(&cluster, 9)[0];
    cluster.lose(move |from, to, _| [from, to] == [NodeId(9), watcher]);
    cluster.run(3_000 * MS);
    let down = (1..=30).filter(|at| !health(&cluster, *at, 9).is_alive());
    assert_eq!(down.collect::<Vec<_>>(), [watcher.0]);
}

#[test]
fn heartbeats_and_gossip_do_not_grow_with_the_cluster() {
    let sent = |members: u64| {
        let mut settings = settings(members, 3);
        settings.timing.heartbeat_peers = 6;
        let mut cluster = Cluster::start(settings);
        cluster.run(5_000 * MS);
        cluster.log.clear();
        cluster.run(1_000 * MS);
        let bytes = |line: &String| if line.contains("Send") { line.len() } else { 0 };
        cluster.log.iter().map(bytes).sum::<usize>() / members as usize
    };
    let (few, many) = (sent(20), sent(80));
    assert!(many < few * 12 / 10, "{few} and {many} bytes of text");
}

#[test]
fn a_node_that_stays_down_has_failed_and_is_removed_if_the_settings_say_so() {
    for removes in [false, true] {
        let mut settings = settings(5, 3);
        settings.timing.failed_after_ms = 2_000;
        settings.replication.remove_failed = removes;
        let mut cluster = Cluster::start(settings);
        cluster.run(1_000 * MS);
        token(cluster.call(1, put("apple", "red")));
        cluster.crash(NodeId(4));
        cluster.run(2_000 * MS);
        assert_eq!(health(&cluster, 1, 4), Health::Down);
        cluster.run(1_000 * MS);
        let failed = (NodeId(1), Event::PeerFailed { peer: NodeId(4) });
        assert_eq!(cluster.events.iter().filter(|event| **event == failed).count(), 1);
        cluster.run(10_000 * MS);
        let status = cluster.node(1).status();
        assert_eq!(status.members.len(), if removes { 4 } else { 5 });
        assert_eq!(values(cluster.call(2, get("apple"))), ["red"]);
    }
}

#[test]
fn a_node_that_comes_and_goes_is_asked_last() {
    let mut cluster = Cluster::three();
    cluster.run(1_000 * MS);
    for incarnation in 101..=103 {
        cluster.crash(NodeId(3));
        cluster.run(1_000 * MS);
        cluster.boot(NodeId(3), incarnation);
        cluster.run(500 * MS);
        let now_us = cluster.now_us;
        let is_flapping = cluster.node(1).membership.is_flapping(NodeId(3), now_us);
        assert_eq!(is_flapping, incarnation > 101, "{incarnation}");
    }
    cluster.step(NodeId(2), Input::CompareRecords);
    assert!(!cluster.node(2).membership.is_flapping(NodeId(3), cluster.now_us), "a repair waits");
    cluster.run(21_000 * MS);
    assert!(!cluster.node(1).membership.is_flapping(NodeId(3), cluster.now_us));
}

#[test]
fn nodes_that_do_not_watch_each_other_serve_requests_and_probe_a_broken_link() {
    let mut cluster = thirty(|_| {});
    for id in 1..=30 {
        token(cluster.call(id, at(Level::All, put("apple", "red"))));
        assert_eq!(values(cluster.call(id, at(Level::All, get("apple")))), ["red"]);
    }
    let owners = cluster.node(1).routing.owners(b"apple").to_vec();
    let is_far = |id: &u64| {
        let id = NodeId(*id);
        !owners.contains(&id) && !watchers(&cluster, owners[0].0).contains(&id)
    };
    let far = (1..=30).find(is_far).unwrap();
    let lost = [NodeId(far), owners[0]];
    cluster.lose(move |from, to, _| lost.contains(&from) && lost.contains(&to));
    for _ in 0..5 {
        cluster.send(far, at(Level::All, put("apple", "blue")));
        cluster.run(500 * MS);
    }
    assert_eq!(health(&cluster, far, owners[0].0), Health::Down, "only for this one");
    assert_eq!(health(&cluster, owners[1].0, owners[0].0), Health::Up);
    token(cluster.call(far, put("apple", "green")));
}

#[test]
fn a_node_without_its_watchers_is_up_and_one_that_is_alone_takes_all_for_down() {
    let mut cluster = thirty(|_| {});
    let others = watchers(&cluster, 9);
    others.iter().for_each(|id| cluster.crash(*id));
    cluster.run(5_000 * MS);
    let left = (1..=30).filter(|id| !others.contains(&NodeId(*id)) && *id != 9);
    for at in left.clone() {
        assert!(health(&cluster, at, 9).is_alive(), "n{at}");
    }
    cluster.isolate(left.clone().next().unwrap());
    cluster.run(2_000 * MS);
    let alone = left.clone().next().unwrap();
    assert!((1..=30).all(|of| of == alone || !health(&cluster, alone, of).is_alive()));
}

#[test]
fn dead_watchers_do_not_keep_each_other_up() {
    let mut cluster = thirty(|it| it.timing.heartbeat_peers = 2);
    let mut dead = vec![NodeId(9)];
    for last in 0..4 {
        let next = watchers(&cluster, dead[last].0).into_iter().find(|it| !dead.contains(it));
        dead.extend(next);
    }
    dead.iter().for_each(|id| cluster.crash(*id));
    cluster.run(5_000 * MS);
    for at in (1..=30).filter(|id| !dead.contains(&NodeId(*id))) {
        assert!(dead.iter().all(|id| health(&cluster, at, id.0) == Health::Down), "n{at}");
    }
}
