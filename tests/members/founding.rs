//! What nodes with empty folders do, and how their files yield to the cluster.

use super::*;

fn run(cluster: &Cluster, node: usize, line: &str) -> (bool, String) {
    let seed = format!("--cluster={}", cluster.grpc(node));
    let output = quorate(&Vec::from_iter(line.split(' ').chain([seed.as_str()])));
    (output.status.success(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
}

fn must(cluster: &Cluster, node: usize, line: &str) -> String {
    let (succeeded, said) = run(cluster, node, line);
    assert!(succeeded, "{line}: {said}");
    said
}

fn lose_disk(cluster: &mut Cluster, node: usize) {
    cluster.kill(node);
    fs::remove_dir_all(cluster.data_path(node)).unwrap();
}

/// With a log, the node is not told that this is its first start.
fn spawn_unaware(cluster: &mut Cluster, node: usize) {
    fs::write(cluster.log_path(node), "").unwrap();
    cluster.spawn(node);
    cluster.wait_for(node, "/health/live", 200);
}

fn await_problem(cluster: &Cluster, node: usize, words: &str) {
    common::until(words, || {
        cluster.request(node, "GET", "/v1/status", &[], b"").text().contains(words)
    });
}

/// n1 founds a cluster alone, and the others join it with N = 3 in their files.
fn grown(nodes: usize) -> Cluster {
    let mut cluster = Cluster::prepare(nodes, "timing: {gossip_interval_ms: 100}");
    for node in 1..=nodes {
        change_file(&cluster, node, |file| {
            let is_kept =
                |it: &&str| !it.contains("{id: ") || it.contains(&format!("{{id: {node},"));
            let alone = Vec::from_iter(file.lines().filter(is_kept)).join("\n");
            match node {
                1 => format!("{alone}\n  replication: {{n: 1}}\n"),
                _ => format!("{alone}\njoin: [\"{}\"]\n", cluster.grpc(1)),
            }
        });
        cluster.spawn(node);
        must(&cluster, 1, &format!("cluster wait n{node}"));
    }
    must(&cluster, 1, "cluster set n=2");
    must(&cluster, 1, "put old kept");
    cluster
}

#[test]
fn an_emptied_founder_returns_to_its_grown_cluster() {
    let mut cluster = grown(2);
    let id = cluster.agreed_id(1);
    // Any but a first start leaves the mark, so it waits although no member runs.
    cluster.kill(1);
    cluster.restart(1);
    cluster.kill(2);
    lose_disk(&mut cluster, 1);
    spawn_unaware(&mut cluster, 1);
    await_problem(&cluster, 1, "waits for a member of its cluster");
    assert_eq!(cluster.request(1, "PUT", "/v1/kv/k", &[], b"v").status, 503);
    cluster.spawn(2);
    common::until("a write", || cluster.request(1, "PUT", "/v1/kv/new", &[], b"v").status == 200);
    assert_eq!(cluster.request(2, "GET", "/v1/kv/new?r=own", &[], b"").status, 200);
    assert_eq!(cluster.agreed_id(1), id);

    // With that line it waits for as long as it takes, whatever else its file says by now.
    cluster.kill(2);
    lose_disk(&mut cluster, 1);
    change_file(&cluster, 1, |file| {
        let file = file.replace("{n: 1}", "{n: 2, w: 2}");
        format!("cluster_id: {id}\n{file}  keyspaces: [{{name: c, prefix: c}}]\n")
    });
    for _start in 0..2 {
        cluster.kill(1);
        spawn_unaware(&mut cluster, 1);
        await_problem(&cluster, 1, "waits for a member");
        assert_eq!(cluster.request(1, "PUT", "/v1/kv/k?w=one", &[], b"v").status, 503);
    }
    assert!(
        run(&cluster, 1, "status").1.contains("none yet") && !run(&cluster, 1, "cluster init").0
    );
    cluster.spawn(2);
    must(&cluster, 2, "cluster wait");
    assert!(must(&cluster, 1, "get old --node n1 --level own").starts_with("kept"));
    assert!(!must(&cluster, 2, "status").contains("warning"));
}

#[test]
fn a_joined_node_is_rebuilt_after_its_seeds_have_left() {
    let mut cluster = grown(3);
    let id = cluster.agreed_id(3);
    must(&cluster, 2, "cluster leave n1");
    cluster.kill(1);
    lose_disk(&mut cluster, 3);
    change_file(&cluster, 3, |file| format!("cluster_id: {id}\n{file}"));
    cluster.restart(3);
    assert!(must(&cluster, 3, "get old --node n3 --level own").starts_with("kept"));
}

#[test]
fn init_founds_once_and_only_with_all_founders() {
    let mut cluster = Cluster::prepare(2, "replication: {n: 2}\nfound: never");
    spawn_unaware(&mut cluster, 1);
    await_problem(&cluster, 1, "quorate cluster init");
    let (founded, said) = run(&cluster, 1, "cluster init --timeout-ms=1");
    assert!(!founded && said.contains("without n2"), "{said}");

    change_file(&cluster, 2, |file| file.replace("{n: 2}", "{n: 1}"));
    spawn_unaware(&mut cluster, 2);
    common::until("it names the setting", || {
        let (founded, said) = run(&cluster, 1, "cluster init --timeout-ms=1");
        assert!(!founded, "{said}");
        said.ends_with("n2, whose file differs in `cluster.replication.n`\n")
    });

    cluster.kill(2);
    change_file(&cluster, 2, |file| file.replace("{n: 1}", "{n: 2}"));
    spawn_unaware(&mut cluster, 2);
    assert!(must(&cluster, 1, "cluster init").contains("founded the cluster"));
    must(&cluster, 1, "cluster wait");
    assert!(must(&cluster, 1, "cluster init").contains("exists already"));
    must(&cluster, 1, "put k v --level all");
}

#[test]
fn founders_hold_requests_while_they_listen() {
    let mut cluster = Cluster::prepare(2, "replication: {n: 2}");
    spawn_unaware(&mut cluster, 2);
    await_problem(&cluster, 2, "without n1");
    spawn_unaware(&mut cluster, 1);
    std::thread::scope(|scope| {
        scope.spawn(|| must(&cluster, 1, "put a v"));
        assert_eq!(cluster.request(1, "PUT", "/v1/kv/b", &[], b"v").status, 200);
    });
}

#[test]
fn changes_wait_for_each_other_and_name_what_they_weaken() {
    let mut cluster = Cluster::prepare(3, "replication: {n: 2, remove_failed: true}");
    change_file(&cluster, 3, |file| file.replace("{n: 2,", "{n: 2, w: 2,"));
    cluster.start_all();
    assert!(!must(&cluster, 1, "keyspace create cfg -r 1 -w 2").contains("warning"));
    let suspended = "n2 has suspended `remove_failed`: keyspace `cfg` reads from one replica";
    assert!(must(&cluster, 1, "status").contains(suspended));

    let (succeeded, said) = run(&cluster, 1, "cluster set n=1");
    assert!(!succeeded && said.contains("the default keyspace: `w` is 2"), "{said}");
    let said = must(&cluster, 1, "cluster set n=3");
    assert!(
        said.contains("reads in keyspace `cfg` change from `fresh` to `possibly stale`"),
        "{said}"
    );
    let backup = format!("backup {} --level one", cluster.data_path(9).display());
    assert!(must(&cluster, 1, &backup).contains("may miss acknowledged writes in keyspace `cfg`"));
}

#[test]
fn removing_a_node_that_is_down_names_the_writes_at_risk() {
    let mut cluster = Cluster::start(3, "replication: {n: 2}");
    must(&cluster, 1, "keyspace create fast -w one");
    // A forced change does not wait for the nodes to finish the previous one.
    must(&cluster, 1, "cluster wait");
    cluster.kill(3);
    let said = must(&cluster, 1, "cluster leave n3 --no-wait --force");
    assert!(said.contains("n3 may have the only copy of writes in keyspace `fast`"), "{said}");
}

#[test]
fn a_node_that_joins_like_another_has_its_own_redis_port() {
    let (mut cluster, [grpc, http, redis]) = (
        Cluster::prepare(1, "replication: {n: 1}"),
        [(); 3].map(|()| common::free_addresses(1)[0]),
    );
    change_file(&cluster, 1, |file| format!("{file}listen: {{redis: \"{redis}\"}}\n"));
    cluster.start_all();
    // Like a file that all members share.
    change_file(&cluster, 1, |file| file.replacen("id: 1\n", "", 1));
    let mut joined = Cluster::prepare(1, "{}");
    let mut join = Command::new(env!("CARGO_BIN_EXE_quorate"));
    join.args(["cluster", "join", "n2", &format!("--grpc={grpc}"), &format!("--http={http}")]);
    join.arg("--like")
        .arg(cluster.config_path(1))
        .current_dir(joined.data_path(1).with_file_name(""));
    joined.adopt(1, join.stderr(fs::File::create(joined.log_path(1)).unwrap()).spawn().unwrap());
    must(&cluster, 1, "cluster wait n2");
}

#[test]
fn a_founder_on_a_copy_from_before_a_join_stops_serving_when_that_member_calls() {
    let mut cluster = Cluster::prepare(2, &format!("replication: {{n: 1}}\n  {QUICK}"));
    let seed = cluster.grpc(1);
    for (node, other, first) in [(1, 2, String::new()), (2, 1, format!("join: [\"{seed}\"]\n"))] {
        change_file(&cluster, node, |file| {
            let alone = file.lines().filter(|it| !it.contains(&format!("{{id: {other},")));
            alone.fold(first, |all, line| all + line + "\n")
        });
    }
    cluster.spawn(1);
    cluster.wait_ready(1);
    write_all(&cluster, 1, "before");
    cluster.kill(1);
    let (folder, copy) = (cluster.data_path(1), cluster.data_path(1).with_extension("copy"));
    assert!(common::output(Command::new("cp").arg("-Rp").args([&folder, &copy])).status.success());
    cluster.restart(1);
    cluster.spawn(2);
    cluster.wait_ready(2);
    (1..=2).for_each(|node| wait_for_members(&cluster, node, &[1, 2]));
    (1..=2).for_each(|node| cluster.kill(node));
    fs::remove_dir_all(&folder).unwrap();
    fs::rename(&copy, &folder).unwrap();

    // Alone, it records the loss in an epoch of its own.
    cluster.restart(1);
    common::until("a loss", || cluster.log(1).contains("may have been lost with the data of n1"));
    cluster.spawn(2);
    common::until("n1 is outdated", || folder.join("outdated").exists());
    cluster.kill(2);
    cluster.kill(1);
    fs::write(cluster.log_path(1), "").unwrap();
    cluster.spawn(1);
    common::until("n1 remembers", || cluster.log(1).contains("not ready: nodes of a later epoch"));
    cluster.wait_for(1, "/v1/kv/key0", 503);
}
