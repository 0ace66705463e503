//! Starting, stopping and losing real nodes.

use crate::common;
use crate::common::{Cluster, until_some as until};
use quorate_api::cluster::Hello;
use rustix::process::Signal;
use std::fs;
use std::io::Write;
use std::net::TcpListener;
use std::process::{Command, ExitStatus};

const QUICK: &str = "timing: {heartbeat_interval_ms: 100, gossip_interval_ms: 100, \
    write_timeout_ms: 1000}\n  strategies: {detection: {heartbeat: {interval_ms: 100, \
    suspect_after_ms: 300, down_after_ms: 600}}}";

fn terminate(cluster: &mut Cluster, node: usize) -> ExitStatus {
    cluster.signal(node, Signal::TERM);
    cluster.wait_exit(node)
}

fn put(cluster: &Cluster, node: usize, path: &str, value: &str) -> common::http::Response {
    cluster.request(node, "PUT", path, &[], value.as_bytes())
}

fn verdict(cluster: &Cluster, node: usize, of: usize) -> String {
    let status = cluster.request(node, "GET", "/v1/status", &[], b"").json();
    status["members"][of - 1]["verdict"].as_str().unwrap().to_string()
}

#[test]
fn a_stopped_node_exits_in_order_and_comes_back_with_its_data() {
    let mut cluster = Cluster::start(3, QUICK);
    assert_eq!(put(&cluster, 1, "/v1/kv/k?w=3", "kept").status, 200);
    let incarnation = |cluster: &Cluster| {
        cluster.request(2, "GET", "/v1/status", &[], b"").json()["incarnation"].as_u64().unwrap()
    };
    let first = incarnation(&cluster);

    let status = terminate(&mut cluster, 2);
    assert_eq!(status.code(), Some(0), "{}", cluster.log(2));
    let actor = |cluster: &Cluster| {
        let identity = fs::read_to_string(cluster.data_path(2).join("identity.json")).unwrap();
        let stored: serde_json::Value = serde_json::from_str(&identity).unwrap();
        stored["actor"].as_u64().unwrap()
    };
    let first_actor = actor(&cluster);
    assert_eq!(put(&cluster, 3, "/v1/kv/other?w=2", "v").status, 200, "a quorum is left");

    cluster.restart(2);
    assert!(incarnation(&cluster) > first);
    assert_ne!(actor(&cluster), first_actor, "no actor has two lives");
    let read = cluster.request(2, "GET", "/v1/kv/k?r=1", &[], b"");
    assert_eq!((read.status, read.text().as_str()), (200, "kept"));
}

/// Peers ignore an incarnation that they have seen stop.
#[test]
fn quick_starts_on_restored_empty_and_earlier_folders_repeat_no_incarnation() {
    // Scanning a large log would spread the starts over several seconds.
    let settings = "{replication: {n: 1}, engine: {lsm: {wal_segment_mib: 1, wal_spares: 0}}}";
    let mut cluster = Cluster::prepare(1, settings);
    let data = cluster.data_path(1);
    let mut incarnations = Vec::new();
    let mut start_and_move_to = |name: &str| {
        cluster.spawn(1);
        cluster.wait_for(1, "/v1/status", 200);
        let status = cluster.request(1, "GET", "/v1/status", &[], b"").json();
        incarnations.push(status["incarnation"].as_u64().unwrap());
        cluster.kill(1);
        fs::rename(&data, data.with_file_name(name)).unwrap();
    };
    let engine = |words: [&str; 3]| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
        command.arg("engine").args(words).current_dir(data.parent().unwrap());
        assert!(common::output(&mut command).status.success(), "{words:?}");
    };
    start_and_move_to("first");
    engine(["snapshot", "first", "snapshot"]);
    for name in ["restored", "restored again"] {
        engine(["restore", "snapshot", "n1"]);
        start_and_move_to(name);
    }
    start_and_move_to("empty");
    fs::rename(data.with_file_name("first"), &data).unwrap();
    start_and_move_to("earlier");
    assert!(incarnations.is_sorted_by(|a, b| a < b), "{incarnations:?}");
}

#[test]
fn requests_that_need_a_dead_node_are_refused_with_numbers() {
    let mut cluster = Cluster::start(3, QUICK);
    cluster.kill(3);
    assert_eq!(put(&cluster, 1, "/v1/kv/k?w=2", "v").status, 200, "no wait for the verdict");
    until("n3 is down", || (verdict(&cluster, 1, 3) == "down").then_some(()));
    let refused = put(&cluster, 1, "/v1/kv/k?w=3", "v");
    assert_eq!(refused.status, 503, "{}", refused.text());
    let body = refused.json();
    assert_eq!((body["needed"].as_u64(), body["alive"].as_u64()), (Some(3), Some(2)));
    assert_eq!((body["outcome"].as_str(), body["retry"].as_bool()), (Some("not_done"), Some(true)));
    assert_eq!(put(&cluster, 2, "/v1/kv/k?w=2", "v").status, 200);
    cluster.kill(2);
    until("n1 is not ready", || {
        let ready = cluster.request(1, "GET", "/health/ready", &[], b"");
        (ready.status == 503).then_some(())
    });
}

#[test]
fn a_write_that_times_out_is_unknown() {
    let cluster = Cluster::start(3, &QUICK.replace("down_after_ms: 600", "down_after_ms: 600000"));
    cluster.signal(3, Signal::STOP);
    assert_eq!(put(&cluster, 1, "/v1/kv/k?w=2", "v").status, 200, "one paused peer delays nobody");
    let late = put(&cluster, 1, "/v1/kv/k?w=3", "v");
    cluster.signal(3, Signal::CONT);
    assert_eq!(late.status, 504, "{}", late.text());
    let body = late.json();
    assert_eq!((body["acks"].as_u64(), body["needed"].as_u64()), (Some(2), Some(3)));
    assert_eq!((body["outcome"].as_str(), body["retry"].as_bool()), (Some("unknown"), Some(false)));
    until("n3 takes part again", || {
        (put(&cluster, 1, "/v1/kv/k?w=3", "v").status == 200).then_some(())
    });
}

#[test]
fn members_may_have_names_and_listen_on_all_interfaces() {
    let settings = "{replication: {n: 2}, engine: memory, trusted_network: true}";
    let mut cluster = Cluster::prepare(2, settings);
    for node in [1, 2] {
        let (grpc, http) = (cluster.grpc(node).port(), cluster.http(node).port());
        let listen = format!("listen: {{grpc: \"0.0.0.0:{grpc}\", http: \"0.0.0.0:{http}\"}}\n");
        let file = fs::read_to_string(cluster.config_path(node)).unwrap();
        let named = file.replace("127.0.0.1", "localhost");
        fs::write(cluster.config_path(node), listen + &named).unwrap();
    }
    cluster.start_all();
    assert_eq!(put(&cluster, 1, "/v1/kv/k?w=2", "v").status, 200);
    let members = cluster.request(1, "GET", "/v1/status", &[], b"").json()["members"].clone();
    assert_eq!(members[1]["grpc"], format!("localhost:{}", cluster.grpc(2).port()));
}

#[test]
fn a_port_in_use_is_one_clear_error_and_leaves_nothing_behind() {
    let cluster = Cluster::prepare(1, "replication: {n: 1}");
    let _squatter = TcpListener::bind(cluster.http(1)).unwrap();
    let output = Command::new(env!("CARGO_BIN_EXE_quorate"))
        .args(["serve", "--config"])
        .arg(cluster.config_path(1))
        .output()
        .unwrap();
    let said = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(2), "{said}");
    assert!(said.contains(&cluster.http(1).to_string()), "{said}");
    assert_eq!(said.lines().count(), 1, "{said}");
    assert!(!cluster.data_path(1).exists());
}

#[test]
fn a_bad_configuration_is_one_clear_error() {
    let cluster = Cluster::prepare(1, "replication: {n: 2}");
    let serve = |path: &std::path::Path| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
        command.args(["serve", "--config"]).arg(path).output().unwrap()
    };
    let output = serve(&cluster.config_path(1));
    let said = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(2), "{said}");
    assert!(said.contains("`cluster.replication.n` is 2; allowed: 1 to 1"), "{said}");
    assert!(!cluster.data_path(1).exists());
    assert_eq!(serve(std::path::Path::new("/nowhere.yaml")).status.code(), Some(2));
}

#[test]
fn a_node_refuses_data_of_another_topology() {
    let mut cluster = Cluster::start(1, "replication: {n: 1}");
    assert_eq!(put(&cluster, 1, "/v1/kv/k", "kept").status, 200);
    terminate(&mut cluster, 1);
    let file = cluster.config_path(1);
    let before = fs::read_to_string(&file).unwrap();
    let mut refused = |changed: &str| {
        fs::write(&file, before.replace("cluster:\n", changed)).unwrap();
        cluster.spawn(1);
        let status = cluster.wait_exit(1);
        let log = cluster.log(1);
        assert_eq!(status.code(), Some(2), "{log}");
        log.lines().last().unwrap().to_string()
    };
    let added = "  - {id: 2, grpc: \"127.0.0.1:1\", http: \"127.0.0.1:2\"}\ncluster:\n";
    let said = refused(added);
    assert!(said.contains("`members` was n1 and is n1, n2, but it only names"), "{said}");
    let said = refused("cluster:\n  strategies: {conflict: vector_clock}\n");
    assert!(said.contains("was lww and is vector_clock; keys would be looked"), "{said}");
    assert!(said.contains("Change the settings back"), "{said}");
    let said = refused("cluster:\n  engine: memory\n");
    assert!(said.contains("`engine: memory` would start without this data"), "{said}");

    let timing = "cluster:\n  timing: {hedge_ms: 7}\n";
    fs::write(&file, before.replace("cluster:\n", timing)).unwrap();
    cluster.restart(1);
    assert_eq!(cluster.request(1, "GET", "/v1/kv/k", &[], b"").text(), "kept");
}

#[test]
fn nodes_that_are_configured_differently_refuse_each_other() {
    let mut cluster = Cluster::prepare(2, "{replication: {n: 2}, engine: memory}");
    let other = fs::read_to_string(cluster.config_path(2)).unwrap().replace("n: 2}", "n: 1}");
    fs::write(cluster.config_path(2), other).unwrap();
    cluster.spawn(1);
    cluster.spawn(2);
    for node in [1, 2] {
        until("both sides say why", || {
            cluster.log(node).contains("are configured differently").then_some(())
        });
    }
    assert_eq!(verdict(&cluster, 1, 2), "unheard");
    let ready = cluster.request(1, "GET", "/health/ready", &[], b"");
    assert_eq!(ready.status, 503);
}

#[cfg(target_os = "linux")]
#[test]
fn connections_leave_file_descriptors_for_the_engine() {
    use rustix::process::{Pid, Resource, Rlimit, prlimit};
    let mut cluster = Cluster::start(1, "replication: {n: 1}");
    let pid = cluster.child(1).id();
    let limit = Rlimit { current: Some(100), maximum: Some(100) };
    prlimit(Pid::from_raw(pid as i32), Resource::Nofile, limit).unwrap();
    let ports = [cluster.http(1), cluster.grpc(1)].repeat(100);
    let idle: Vec<_> = ports.iter().map(std::net::TcpStream::connect).collect();
    common::until("some are refused", || cluster.log(1).contains("too many connections for 100"));
    assert!(std::fs::read_dir(format!("/proc/{pid}/fd")).unwrap().count() < 85);
    drop(idle);
    cluster.wait_ready(1);
}

#[cfg(target_os = "linux")]
#[test]
fn idle_connections_shut_out_neither_health_checks_nor_peers() {
    use rustix::process::{Pid, Resource, Rlimit, prlimit};
    let mut cluster = Cluster::start(1, "replication: {n: 1}");
    let limit = Rlimit { current: Some(200), maximum: Some(200) };
    prlimit(Pid::from_raw(cluster.child(1).id() as i32), Resource::Nofile, limit).unwrap();
    const HTTP2: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    let grpc = cluster.grpc(1);
    for (port, said) in [(cluster.http(1), HTTP2), (grpc, HTTP2), (grpc, b"q"), (grpc, b"")] {
        let ping = |_| {
            let mut stream = std::net::TcpStream::connect(port).ok()?;
            std::io::Write::write_all(&mut stream, said).ok()?;
            Some(stream)
        };
        let _idle: Vec<_> = (0..300).map(ping).collect();
        common::until("some are refused", || cluster.log(1).contains("too many connections"));
        cluster.wait_for(1, "/health/live", 200);
        // It comes in as a peer does.
        let mut status = Command::new(env!("CARGO_BIN_EXE_quorate"));
        status.args(["status", "--cluster", &cluster.grpc(1).to_string()]);
        common::until("there is room for peers", || status.output().unwrap().status.success());
    }
}

/// However many came before, the oldest make room and the newest are open.
#[cfg(target_os = "linux")]
#[test]
fn each_new_connection_takes_the_place_of_an_idle_one() {
    use quorate_wire::Ask;
    use rustix::process::{Pid, Resource, Rlimit, prlimit};
    use std::io::{Read, Write};
    let settings = "{replication: {n: 1}, timing: {read_timeout_ms: 50, write_timeout_ms: 50}}";
    let mut cluster = Cluster::start(1, settings);
    let limit = Rlimit { current: Some(100), maximum: Some(100) };
    prlimit(Pid::from_raw(cluster.child(1).id() as i32), Resource::Nofile, limit).unwrap();
    let mut idle = Vec::new();
    for _ in 0..150 {
        until("a health check is answered", || {
            let mut stream = std::net::TcpStream::connect(cluster.http(1)).ok()?;
            stream.write_all(b"GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n").ok()?;
            stream.read_exact(&mut [0]).ok().map(|()| idle.push(stream))
        });
    }
    idle.clear();
    let ask = quorate_wire::frame::single(
        quorate_wire::frame::Kind::Ask,
        &(Ask::Status, Hello::new(None)),
    );
    idle.extend((0..150).map(|_| std::net::TcpStream::connect(cluster.grpc(1)).unwrap()));
    for stream in idle.iter_mut().rev().take(4) {
        stream.write_all(&ask).unwrap();
        stream.read_exact(&mut [0]).unwrap();
    }
}

#[cfg(target_os = "linux")]
#[test]
fn connections_that_trickle_lose_their_place_and_refused_clients_learn_why() {
    use quorate_wire::frame::{Kind, single};
    use rustix::process::{Pid, Resource, Rlimit, prlimit};
    let mut cluster = Cluster::start(1, "replication: {n: 1}");
    let limit = Rlimit { current: Some(100), maximum: Some(100) };
    prlimit(Pid::from_raw(cluster.child(1).id() as i32), Resource::Nofile, limit).unwrap();
    let begin = |port, said: &[u8]| {
        let mut stream = std::net::TcpStream::connect(port).ok()?;
        stream.write_all(said).ok().map(|()| stream)
    };
    let upload = b"PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9999\r\n\r\n";
    let mut http: Vec<_> = (0..40).filter_map(|_| begin(cluster.http(1), upload)).collect();
    let (mut grpc, mut put) = (Vec::new(), Command::new(env!("CARGO_BIN_EXE_quorate")));
    put.args(["put", "k", "v", "--cluster", &cluster.grpc(1).to_string()]);
    common::until("a client is told", || {
        grpc.extend(
            (0..10).map(|_| begin(cluster.grpc(1), &single(Kind::Ping, &Hello::new(None)))),
        );
        format!("{:?}", put.output()).contains("n1 says: too many connections for 100 open files")
    });
    assert_eq!(cluster.request(1, "GET", "/health/live", &[], b"").status, 200);
    common::until("both ports have room again", || {
        http.retain_mut(|it| it.write_all(b"P").is_ok());
        std::thread::sleep(std::time::Duration::from_millis(300));
        let live = common::http::try_request(cluster.http(1), "GET", "/health/live", &[], b"");
        live.is_ok() && put.output().unwrap().status.success()
    });
}

#[cfg(target_os = "linux")]
#[test]
fn idle_clients_stop_neither_a_growing_engine_nor_the_operator() {
    use quorate_wire::frame::{Kind, single};
    use rustix::process::{Pid, Resource, Rlimit, prlimit};
    use std::io::Read;
    let mut cluster = Cluster::start(1, "{replication: {n: 1}, engine: {lsm: {memtable_mib: 1}}}");
    let (pid, limit) = (cluster.child(1).id(), Rlimit { current: Some(200), maximum: Some(200) });
    prlimit(Pid::from_raw(pid as i32), Resource::Nofile, limit).unwrap();
    // Each has a poll and a waker.
    let io_threads = std::fs::read_dir(format!("/proc/{pid}/task")).unwrap().flatten();
    let names = io_threads.flat_map(|it| std::fs::read_to_string(it.path().join("comm")));
    let of_threads = 2 * names.filter(|it| it.starts_with("io-")).count();
    let idle = |port, said: &[u8]| {
        let mut stream = std::net::TcpStream::connect(port).unwrap();
        stream.write_all(said).and_then(|()| stream.read_exact(&mut [0])).map(|()| stream)
    };
    let _sessions =
        [(); 70].map(|()| idle(cluster.grpc(1), &single(Kind::Ping, &Hello::new(None))));
    let _http =
        [(); 35].map(|()| idle(cluster.http(1), b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"));
    let mut repair = Command::new(env!("CARGO_BIN_EXE_quorate"));
    let repair = repair.args(["cluster", "repair", "--cluster", &cluster.grpc(1).to_string()]);
    assert!(common::output(repair).status.success());
    // They count like tables.
    for file in 0..150 {
        std::fs::write(cluster.data_path(1).join(format!("engine/other{file}")), "").unwrap();
    }
    common::until("connections have given way", || {
        let _ = common::http::try_request(cluster.http(1), "PUT", "/v1/kv/k", &[], &[7; 200_000]);
        std::fs::read_dir(format!("/proc/{pid}/fd")).unwrap().count() < 50 + of_threads
    });
}

/// Of HTTP/2.
fn frame(kind: u8, flags: u8, stream: u32, body: &[u8]) -> Vec<u8> {
    let length = (body.len() as u32).to_be_bytes();
    [&length[1..], &[kind, flags], &stream.to_be_bytes(), body].concat()
}

/// Each small frame that waits keeps the buffer of the large ones around it.
#[test]
fn a_connection_that_goes_on_sending_behind_a_stalled_session_is_closed() {
    let mut cluster = Cluster::start(1, "{replication: {n: 1}}");
    let session = b"\x83\x86\x01\x01x\x04\x19/quorate.v1.Store/Session\x0f\x10\x10application/grpc";
    // No reply has room, so a session stalls at a few requests.
    let is_closed = |requests: usize| {
        let mut stream = std::net::TcpStream::connect(cluster.grpc(1)).unwrap();
        let mut said = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".to_vec();
        said.extend([frame(4, 0, 0, &[0, 4, 0, 0, 0, 0]), frame(1, 4, 1, session)].concat());
        said.extend(frame(0, 0, 1, b"\0\0\0\0\x02\x0a\0").repeat(requests));
        stream.write_all(&said).unwrap();
        let mebibyte = frame(99, 0, 0, &[0; 16 << 10]).repeat(64);
        (0..600).any(|_| stream.write_all(&mebibyte).is_err())
    };
    assert_eq!([0, 20].map(is_closed), [false, true]);
    cluster.wait_for(1, "/health/ready", 200);
}

/// They allow no byte of a response, and each of their requests keeps its place.
#[test]
fn silent_clients_of_http2_do_not_keep_the_room_of_others() {
    let settings = "{replication: {n: 1}, timing: {read_timeout_ms: 900, write_timeout_ms: 900}}";
    let mut cluster = Cluster::start(1, settings);
    // In HPACK: `GET http://x/`, whose response is not read, and a call whose request never comes.
    let call = b"\x83\x86\x01\x01x\x04\x16/quorate.v1.Store/Call\x0f\x10\x10application/grpc";
    let get: &[u8] = b"\x82\x86\x84\x01\x01x";
    // The third is a read, and room for one byte of each reply.
    let (http, grpc) = (cluster.http(1), cluster.grpc(1));
    for (address, flags, head, window) in
        [(http, 5, get, 0), (grpc, 4, call, 0), (grpc, 4, call, 1)]
    {
        let mut said = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".to_vec();
        said.extend(frame(4, 0, 0, &[0, 4, 0, 0, 0, window]));
        for id in (1..256).step_by(2) {
            said.extend(frame(1, flags, id, head));
            said.extend(
                frame(0, 1, id, b"\0\0\0\0\x05\x12\x01k\x1a\0").iter().filter(|_| window > 0),
            );
        }
        let mut silent = Vec::new();
        let is_full = || {
            let answer = common::http::try_request(cluster.http(1), "GET", "/nothing", &[], b"");
            answer.ok().map(|response| response.status == 503)
        };
        until("the room is taken", || {
            for _ in 0..8 {
                let mut stream = std::net::TcpStream::connect(address).unwrap();
                stream.write_all(&said).unwrap();
                silent.push(stream);
            }
            is_full().filter(|it| *it)
        });
        until("the room is free", || {
            // The connections are in use, but the calls are not.
            for stream in &mut silent {
                let _ = stream.write_all(&frame(6, 0, 0, &[0; 8]));
            }
            is_full().filter(|it| !it)
        });
        cluster.wait_for(1, "/health/ready", 200);
    }
}

#[test]
fn a_node_that_waits_for_its_peers_tells_its_status() {
    let mut cluster = Cluster::prepare(3, QUICK);
    cluster.spawn(1);
    cluster.wait_for(1, "/v1/status", 200);
    let mut status = Command::new(env!("CARGO_BIN_EXE_quorate"));
    let told = status.args(["status", "--cluster", &cluster.grpc(1).to_string()]).output().unwrap();
    assert!(told.status.success(), "{told:?}");
}

/// The identity knows of the loss before the log is changed, since a salvage may be interrupted.
#[test]
fn a_node_with_a_cut_log_starts_only_after_a_salvage_which_it_remembers() {
    let mut cluster = Cluster::start(1, "replication: {n: 1}");
    assert_eq!(put(&cluster, 1, "/v1/kv/k", "v").status, 200);
    cluster.kill(1);
    let data = cluster.data_path(1);
    let log = fs::File::options().write(true).open(data.join("engine/000000000001.wal"));
    log.unwrap().set_len(3_000).unwrap();
    let run = |arguments: [&str; 2], path| {
        Command::new(env!("CARGO_BIN_EXE_quorate")).args(arguments).arg(path).output().unwrap()
    };
    let said =
        String::from_utf8(run(["serve", "--config"], cluster.config_path(1)).stderr).unwrap();
    assert!(said.contains("a hole") && said.contains("keep the data folder"), "{said}");
    assert!(run(["engine", "salvage"], data).status.success());
    cluster.start_all();
    assert!(cluster.log(1).contains("has lost its latest writes"), "{}", cluster.log(1));
}

/// Its clock was two hours ahead at one start, and later its disk was lost.
#[test]
fn a_restart_helps_a_node_of_which_the_others_know_a_later_start() {
    let mut cluster = Cluster::start(3, QUICK);
    cluster.kill(1);
    let path = cluster.data_path(1).join("identity.json");
    let mut identity: serde_json::Value =
        serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    identity["incarnation"] = (identity["incarnation"].as_u64().unwrap() + 7_200).into();
    fs::write(path, identity.to_string()).unwrap();
    cluster.spawn(1);
    cluster.wait_ready(1);
    cluster.wait_complete(1);
    cluster.kill(1);
    fs::remove_dir_all(cluster.data_path(1)).unwrap();
    cluster.spawn(1);
    cluster.wait_for(1, "/health/live", 200);
    let ready = |cluster: &Cluster| cluster.request(1, "GET", "/health/ready", &[], b"");
    common::until("it says why", || ready(&cluster).text().contains("a later start"));
    cluster.restart(1);
    assert_eq!(ready(&cluster).status, 200);
}

#[test]
fn a_node_that_has_lost_the_end_of_its_log_does_not_vote() {
    let mut cluster = Cluster::start(3, QUICK);
    assert_eq!(put(&cluster, 1, "/v1/kv/first?w=3", "v").status, 200);
    terminate(&mut cluster, 3);
    assert_eq!(put(&cluster, 2, "/v1/kv/k", "on two disks").status, 200);
    for node in [1, 2] {
        terminate(&mut cluster, node);
    }
    for file in fs::read_dir(cluster.data_path(1).join("engine")).unwrap() {
        let path = file.unwrap().path();
        let mut bytes = fs::read(&path).unwrap();
        if let Some(at) = bytes.windows(12).take(1 << 16).position(|it| it == b"on two disks") {
            bytes[at..].fill(0);
            fs::write(path, bytes).unwrap();
        }
    }
    cluster.spawn(1);
    cluster.spawn(3);
    cluster.wait_ready(3);
    let read = |cluster: &Cluster| cluster.request(3, "GET", "/v1/kv/k", &[], b"");
    assert!(read(&cluster).status >= 500, "{}", cluster.log(1));
    cluster.spawn(2);
    until("the write is read", || (read(&cluster).text() == "on two disks").then_some(()));
}

#[test]
fn a_node_that_gets_an_earlier_folder_back_reads_what_it_has_acknowledged_since() {
    let mut cluster = Cluster::start(3, QUICK);
    assert_eq!(put(&cluster, 1, "/v1/kv/k?w=3", "old").status, 200);
    let (data, aside) = (cluster.data_path(3), cluster.data_path(3).with_extension("aside"));
    terminate(&mut cluster, 3);
    fs::rename(&data, &aside).unwrap();
    cluster.spawn(3);
    cluster.wait_ready(3);
    terminate(&mut cluster, 2);
    until("n3 acknowledges", || (put(&cluster, 1, "/v1/kv/k", "new").status == 200).then_some(()));
    terminate(&mut cluster, 3);
    fs::remove_dir_all(&data).unwrap();
    fs::rename(&aside, &data).unwrap();
    // A start that no peer hears of changes nothing.
    cluster.signal(1, Signal::STOP);
    let starts = |cluster: &Cluster| cluster.log(3).matches(" starting ").count();
    let before = starts(&cluster);
    cluster.spawn(3);
    until("n3 starts", || (starts(&cluster) > before).then_some(()));
    cluster.kill(3);
    cluster.signal(1, Signal::CONT);
    cluster.spawn(3);
    until("n3 is told", || cluster.log(3).contains("as an old copy does").then_some(()));

    // It does not forget that, and n2 alone cannot give it the write.
    terminate(&mut cluster, 3);
    terminate(&mut cluster, 1);
    [2, 3].into_iter().for_each(|node| cluster.spawn(node));
    let read = |cluster: &Cluster| cluster.request(2, "GET", "/v1/kv/k", &[], b"");
    cluster.wait_ready(2);
    assert!(read(&cluster).status >= 500, "{}", cluster.log(3));
    cluster.spawn(1);
    cluster.wait_ready(3);
    terminate(&mut cluster, 1);
    until("the write is read", || (read(&cluster).text() == "new").then_some(()));
}

#[test]
fn a_node_whose_folder_is_gone_takes_no_more_writes() {
    let mut cluster = Cluster::start(3, QUICK);
    cluster.agreed_id(1);
    fs::rename(cluster.data_path(1), cluster.data_path(1).with_extension("old")).unwrap();
    cluster.wait_for(1, "/health/ready", 503);
    assert!(cluster.log(1).contains("was removed or replaced"), "{}", cluster.log(1));
    assert_ne!(put(&cluster, 2, "/v1/kv/k?w=3", "lost").status, 200);
    let mut repair = Command::new(env!("CARGO_BIN_EXE_quorate"));
    repair.args(["cluster", "repair", "--cluster", &cluster.grpc(2).to_string()]);
    let said = format!("{:?}", common::output(&mut repair));
    assert!(said.contains("n1 takes no writes since an error"), "{said}");

    // As in a copy that has taken the place of the folder.
    let copy = cluster.data_path(2).join("copy");
    fs::write(&copy, "").unwrap();
    fs::rename(copy, cluster.data_path(2).join("engine/LOCK")).unwrap();
    cluster.wait_for(2, "/health/ready", 503);
}

#[test]
fn a_node_notices_that_its_working_directory_has_moved_with_its_data() {
    let mut cluster = Cluster::prepare(1, "replication: {n: 1}");
    let home = cluster.data_path(1).with_extension("home");
    fs::create_dir(&home).unwrap();
    let yaml = fs::read_to_string(cluster.config_path(1)).unwrap();
    let yaml = yaml.replace(cluster.data_path(1).to_str().unwrap(), "n1");
    fs::write(home.join("n1.yaml"), yaml).unwrap();
    let mut serve = Command::new(env!("CARGO_BIN_EXE_quorate"));
    serve.args(["serve", "--config", "n1.yaml"]).current_dir(&home);
    cluster.adopt(1, serve.stderr(fs::File::create(cluster.log_path(1)).unwrap()).spawn().unwrap());
    cluster.wait_ready(1);
    cluster.agreed_id(1);
    fs::rename(&home, home.with_extension("old")).unwrap();
    cluster.wait_for(1, "/health/ready", 503);
}

#[test]
fn the_cli_refuses_a_delete_with_an_empty_token() {
    let mut delete = Command::new(env!("CARGO_BIN_EXE_quorate"));
    let output = delete.args(["delete", "k", "--context="]).output().unwrap();
    assert!(String::from_utf8_lossy(&output.stderr).contains("`--context` is empty"), "{output:?}");
}

#[test]
fn forbidden_orders_are_not_read_and_long_questions_are_refused() {
    use quorate_wire::frame::{Kind, single};
    use std::io::{Read, Write};
    let cluster = Cluster::start(1, "{replication: {n: 1}}");
    let answer = |address, sent: &[u8]| {
        let (mut stream, mut all) = (std::net::TcpStream::connect(address).unwrap(), Vec::new());
        stream.set_read_timeout(Some(std::time::Duration::from_secs(30))).unwrap();
        stream.write_all(sent).unwrap();
        stream.read_to_end(&mut all).unwrap();
        String::from_utf8_lossy(&all).into_owned()
    };
    let order = b"PUT /v1/faults HTTP/1.1\r\nHost: localhost\r\nContent-Length: 99\r\n\r\n";
    assert!(answer(cluster.http(1), order).contains("403"));
    let ask = single(Kind::Ask, &"x".repeat(70_000));
    assert!(answer(cluster.grpc(1), &ask).contains("allowed: 65536"));
    let settings = format!("{{\"replicas\": \"{}\"}}", "\u{7f}".repeat(60_000));
    let join = Some(Default::default());
    let change = quorate_wire::MembersChange { join, settings, ..Default::default() };
    let question = (quorate_wire::Ask::Members(change), Hello::new(None));
    let told = answer(cluster.grpc(1), &single(Kind::Ask, &question));
    assert!(told.contains("the settings of the new node") && told.len() < 2048);
}

#[test]
fn callers_and_peers_before_0_4_0_are_refused_and_change_nothing() {
    use quorate_api::{Header, Message, order::Order};
    use quorate_strategies::NodeId;
    use quorate_wire::Ask;
    use quorate_wire::frame::{Batch, Kind, single};
    use std::io::Read;
    let cluster = Cluster::start(2, "{replication: {n: 2}}");
    let old = Hello { version: "0.3.0".into(), features: Default::default(), ..Hello::new(None) };
    let order = Some(Order::NameDataCenter { name: "east".into() }.into());
    let status = || cluster.request(1, "GET", "/v1/status", &[], b"").json();
    let (from, to, fingerprint) = (NodeId(2), NodeId(1), fingerprint(&cluster));
    let (epoch, clock, incarnation, sent_us, wall_us, sequence, heard, votes) = Default::default();
    let header =
        Header { from, to, epoch, clock, incarnation, sent_us, wall_us, sequence, heard, votes };
    let batch = |message: Message| {
        let mut batch = Batch::new(Kind::Messages);
        batch.push(&message);
        batch.seal(&(header, fingerprint)).to_vec()
    };
    for frame in [
        single(Kind::Ping, &()),
        single(Kind::Ping, &old),
        single(Kind::Ask, &Ask::Status),
        single(Kind::Ask, &(Ask::Status, Hello { order, ..old.clone() })),
        batch(Message::Hello(old.clone().into())),
        batch(Message::Gossip { digests: Vec::new() }),
    ] {
        let (mut stream, mut said) =
            (std::net::TcpStream::connect(cluster.grpc(1)).unwrap(), vec![]);
        stream.set_read_timeout(Some(std::time::Duration::from_secs(30))).unwrap();
        stream.write_all(&frame).and_then(|()| stream.read_to_end(&mut said)).unwrap();
        let said = String::from_utf8_lossy(&said);
        assert!(said.contains("roll to 0.4.0 first, or stop all nodes"), "{said}");
    }
    assert!(!status().to_string().contains("east"));
    assert!(put(&cluster, 1, "/v1/kv/k?w=all", "v").status < 300);
}

fn fingerprint(cluster: &Cluster) -> u64 {
    use quorate_wire::frame::{Frames, Kind, single};
    use quorate_wire::{Ask, Told};
    let (mut stream, mut said) = (std::net::TcpStream::connect(cluster.grpc(1)).unwrap(), vec![]);
    stream.write_all(&single(Kind::Ask, &(Ask::Status, Hello::new(None)))).unwrap();
    std::io::Read::read_to_end(&mut stream, &mut said).unwrap();
    let mut frames = Frames::default();
    frames.room().extend_from_slice(&said);
    match frames.next_frame().unwrap().unwrap().open().unwrap().0 {
        Told::Status(status) => status.fingerprint,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_connection_whose_streams_must_be_reset_again_and_again_is_closed() {
    use std::io::Read;
    let cluster = Cluster::start(1, "{replication: {n: 1}}");
    let mut stream = std::net::TcpStream::connect(cluster.grpc(1)).unwrap();
    let mut said = [&b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"[..], &frame(4, 0, 0, &[])].concat();
    // Each stream is to depend on itself.
    for id in (1..=2049u32).step_by(2) {
        said.extend(frame(2, 0, id, &[&id.to_be_bytes()[..], &[0]].concat()));
    }
    stream.write_all(&said).unwrap();
    let mut all = Vec::new();
    stream.read_to_end(&mut all).unwrap();
    assert!(String::from_utf8_lossy(&all).contains("too_many_internal_resets"));
}
