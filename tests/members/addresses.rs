//! Members move to other addresses.

use super::*;

fn relocate(old: &Cluster, new: &Cluster, nodes: usize) {
    for node in 1..=nodes {
        fs::rename(old.data_path(node), new.data_path(node)).unwrap();
    }
}

pub fn assert_refuses(cluster: &mut Cluster, node: usize, words: &str) {
    cluster.spawn(node);
    cluster.wait_exit(node);
    assert!(cluster.log(node).contains(words), "{}", cluster.log(node));
}

#[test]
fn the_data_of_another_node_is_refused() {
    let mut other = Cluster::start(3, QUICK);
    write_all(&other, 1, "kept");
    (1..=3).for_each(|node| other.kill(node));
    let [first, third] = [1, 3].map(|node| other.data_path(node).join("engine"));
    fs::remove_dir_all(&third).and_then(|()| fs::rename(&first, &third)).unwrap();
    assert_refuses(&mut other, 3, "holds the data of n1, not of n3");
    fs::rename(&third, &first).unwrap();
    other.start_all();
    assert_all(&other, 2, "kept");
}

#[test]
fn a_grown_cluster_moves_only_with_all_its_addresses() {
    let (mut old, mut new) = (three_and_one(), Cluster::prepare(4, QUICK));
    old.start_all();
    (1..=4).for_each(|node| wait_for_members(&old, node, &[1, 2, 3, 4]));
    write_all(&old, 1, "kept");
    let id = kill_with_id(&mut old, 4);

    // With the addresses of only some, it would call the others at their old ones.
    let (was, is) = (old.grpc(1).to_string(), new.grpc(1).to_string());
    change_file(&old, 1, |file| file.replace(&was, &is));
    assert_refuses(&mut old, 1, "name all of n1, n2, n3, n4");

    // Its members and its later epoch must do no harm in another cluster.
    new.start_all();
    kill_with_id(&mut new, 4);
    let [own, copy] = [&old, &new].map(|it| it.data_path(2).join("identity.json"));
    fs::remove_dir_all(new.data_path(2).join("engine")).and_then(|()| fs::copy(own, copy)).unwrap();
    (1..=4).for_each(|node| new.spawn(node));
    common::until("n2 has called", || new.log(1).contains("refused a link"));
    new.wait_ready(1);
    assert_eq!(new.request(1, "GET", "/v1/status", &[], b"").json()["epoch"], 1);
    for node in 1..=4 {
        new.kill(node);
        fs::remove_dir_all(new.data_path(node)).unwrap();
    }

    relocate(&old, &new, 4);
    new.start_all();
    assert_all(&new, 4, "kept");
    assert_eq!(new.agreed_id(4), id);
}

#[test]
fn a_member_that_has_joined_again_moves_with_the_others() {
    let two = format!("{QUICK}\n  replication: {{n: 2}}");
    let (mut old, mut new) = (Cluster::start(2, &two), Cluster::prepare(2, &two));
    old.kill(2);
    fs::remove_dir_all(old.data_path(2)).unwrap();
    change_file(&old, 2, |file| {
        let alone = Vec::from_iter(file.lines().filter(|it| !it.contains("{id: 1,")));
        format!("join: [\"{}\"]\n{}", old.grpc(1), alone.join("\n"))
    });
    old.spawn(2);
    old.wait_ready(2);
    write_all(&old, 2, "kept");
    kill_with_id(&mut old, 2);
    relocate(&old, &new, 2);
    change_file(&new, 1, |file| format!("moved_from: \"{}\"\n{file}", old.grpc(2)));
    new.start_all();
    assert_all(&new, 2, "kept");
}

#[test]
fn empty_members_whose_files_were_rewritten_do_not_stay_a_second_cluster() {
    let mut cluster = three_and_one();
    cluster.start_all();
    wait_for_members(&cluster, 4, &[1, 2, 3, 4]);
    for node in 1..=3 {
        cluster.kill(node);
        fs::remove_dir_all(cluster.data_path(node)).unwrap();
        change_file(&cluster, node, |file| file.replace("{id: 1,", "{id: 1, weight: 2,"));
    }
    let refuses = |cluster: &mut Cluster, node| {
        cluster.wait_for(node, "/health/live", 200);
        cluster.request(node, "GET", "/health/ready", &[], b"").text().contains("a later epoch")
    };
    // A start that nobody has called changes nothing.
    cluster.arguments.push("--new-cluster");
    cluster.kill(4);
    cluster.spawn(1);
    assert!(!refuses(&mut cluster, 1));
    cluster.kill(1);
    cluster.spawn(4);
    for _start in 0..2 {
        cluster.spawn(1);
        common::until("n1 refuses", || refuses(&mut cluster, 1));
        cluster.kill(1);
    }
}

#[test]
fn a_client_writes_nothing_into_another_cluster_at_the_address_of_a_member() {
    let mut cluster = Cluster::start(3, "replication: {n: 3}");
    cluster.kill(1);
    fs::remove_dir_all(cluster.data_path(1)).unwrap();
    change_file(&cluster, 1, |file| {
        let alone = file.lines().filter(|it| !it.contains("{id: 2,") && !it.contains("{id: 3,"));
        Vec::from_iter(alone).join("\n").replace("{n: 3}", "{n: 1}")
    });
    cluster.arguments.push("--new-cluster");
    cluster.spawn(1);
    cluster.wait_ready(1);
    for key in (0..20).map(|it| format!("k{it}")) {
        let put = quorate(&["put", &key, "v", "--cluster", &cluster.grpc(2).to_string()]);
        assert!(put.status.success(), "{put:?}");
        assert_eq!(cluster.request(2, "GET", &format!("/v1/kv/{key}"), &[], b"").status, 200);
    }
    let status = quorate(&["cluster", "status", "--cluster", &cluster.grpc(2).to_string()]);
    assert!(format!("{status:?}").contains("a node of another cluster"), "{status:?}");

    let seeds = [1, 2, 3].map(|it| cluster.grpc(it).to_string());
    let gone = format!("no..name:1,{}", seeds[1]);
    assert!(quorate(&["get", "k0", "--cluster", &gone]).status.success());
    let put = quorate(&["put", "k0", "v", "--cluster", &seeds.join(",")]);
    assert!(format!("{put:?}").contains("of different clusters"), "{put:?}");

    // Nor does a new node guess which of the two is meant, or join one that is not.
    cluster.kill(3);
    fs::remove_dir_all(cluster.data_path(3)).unwrap();
    change_file(&cluster, 3, |file| {
        let alone = file.lines().filter(|it| !it.contains("{id: 1,") && !it.contains("{id: 2,"));
        let (alone, [a, b]) = (Vec::from_iter(alone).join("\n"), [1, 2].map(|it| cluster.grpc(it)));
        format!("join: [\"{a}\", \"{b}\"]\n{alone}")
    });
    cluster.spawn(3);
    assert!(!cluster.wait_exit(3).success());
    assert!(cluster.log(3).contains("as `cluster_id`"));
    let status = quorate(&["status", "--cluster", &cluster.grpc(2).to_string()]).stdout;
    let status = String::from_utf8(status).unwrap();
    let id = status.lines().find_map(|it| it.strip_prefix("cluster_id")).unwrap();
    change_file(&cluster, 3, |file| format!("cluster_id:{id}\n{file}"));
    cluster.spawn(3);
    common::until("n3 has passed n1 over, and joined n2", || {
        let log = cluster.log(3);
        log.split_once("and `cluster_id` is").is_some_and(|it| it.1.contains("is up peer=n2"))
    });
}

#[test]
fn an_order_reaches_members_that_its_seed_does_not_know() {
    let mut cluster = Cluster::start(3, "replication: {n: 1}");
    let [left, stays] = [1, 2].map(|it| format!("--cluster={}", cluster.grpc(it)));
    assert!(quorate(&["cluster", "leave", "n1", "n3", &stays]).status.success());
    cluster.kill(3);
    fs::remove_dir_all(cluster.data_path(3)).unwrap();
    change_file(&cluster, 3, |file| {
        let alone = file.lines().filter(|it| !it.contains("{id: 1,") && !it.contains("{id: 2,"));
        let alone = Vec::from_iter(alone).join("\n").replace("id: 3", "id: 4");
        format!("join: [\"{}\"]\n{alone}", cluster.grpc(2))
    });
    cluster.spawn(3);
    assert!(quorate(&["cluster", "wait", "n4", &stays]).status.success());
    assert!(quorate(&["hints", "pause", &left]).status.success());
    assert_eq!(cluster.request(3, "GET", "/v1/status", &[], b"").json()["hints_paused"], true);

    assert!(quorate(&["cluster", "leave", "n2", &stays]).status.success());
    let put = quorate(&["put", "k", "v", &left, &format!("--cluster={}", cluster.grpc(3))]);
    assert!(format!("{put:?}").contains("has long left"), "n4 might be a copy: {put:?}");
}

#[test]
fn a_node_that_cannot_be_reached_does_not_join() {
    let mut cluster = three_and_one();
    let right = fs::read_to_string(cluster.config_path(4)).unwrap();
    let own = cluster.grpc(4).to_string();
    (1..=3).for_each(|node| cluster.spawn(node));
    let other = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    for wrong in ["127.0.0.1:1".to_string(), other.local_addr().unwrap().to_string()] {
        let file = format!("listen: {{grpc: \"{own}\"}}\n{}", right.replace(&own, &wrong));
        change_file(&cluster, 4, |_| file);
        cluster.spawn(4);
        let told = format!("cannot reach n4 at {wrong}");
        common::until("n4 is told", || cluster.log(4).contains(&told));
        wait_for_members(&cluster, 1, &[1, 2, 3]);
        cluster.wait_for(4, "/health/live", 200);
        cluster.kill(4);
    }
    fs::write(cluster.config_path(4), right).unwrap();
    cluster.spawn(4);
    wait_for_members(&cluster, 1, &[1, 2, 3, 4]);
}

#[test]
fn a_removed_node_is_told_so_although_nobody_calls_it() {
    let mut cluster = Cluster::start(5, QUICK);
    (4..=5).for_each(|node| cluster.kill(node));
    let seed = format!("--cluster={}", cluster.grpc(1));
    let left = quorate(&["cluster", "leave", "--force", "n4", "n5", &seed]);
    assert!(left.status.success(), "{left:?}");
    (1..=3).for_each(|node| wait_for_members(&cluster, node, &[1, 2, 3]));
    let is_told = |cluster: &mut Cluster, node| {
        cluster.spawn(node);
        common::until("it knows", || cluster.log(node).contains("has left the cluster; stop"));
        assert_eq!(cluster.request(node, "PUT", "/v1/kv/k?w=one", &[], b"v").status, 503);
        cluster.kill(node);
    };
    let elsewhere = common::free_addresses(1)[0];
    change_file(&cluster, 5, |file| format!("listen: {{grpc: \"{elsewhere}\"}}\n{file}"));
    is_told(&mut cluster, 5);
    (1..=3).for_each(|node| cluster.restart(node));
    is_told(&mut cluster, 4);
}
