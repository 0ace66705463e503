//! TLS, users and the connection budget, on clusters of processes.

use crate::common::experiment::{SHORT, experiment, stderr};
use crate::common::load::Load;
use crate::common::{Cluster, free_addresses, output, until};
use quorate_client::{Connector, Credentials, Options};
use rustix::process::Signal;
use std::fs;
use std::io::{Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

const TLS: &str = "ca: certs/ca.crt, certificate: 'certs/n{id}.crt', key: 'certs/n{id}.key'";
const ADMIN: &str = "--tls-ca certs/ca.crt --token-file certs/admin.token";

fn command(folder: &Path, line: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    command.current_dir(folder).args(line.split_whitespace());
    command
}

/// Standard output, or all output of a command that fails.
fn run(folder: &Path, line: &str) -> Result<String, String> {
    let output = output(&mut command(folder, line));
    let [out, error] = [output.stdout, output.stderr].map(|it| String::from_utf8(it).unwrap());
    if output.status.success() { Ok(out) } else { Err(out + &error) }
}

#[track_caller]
fn fails(result: Result<String, String>, said: &str) {
    assert!(result.as_ref().is_err_and(|error| error.contains(said)), "{result:?}");
}

#[test]
fn rolling_restarts_turn_on_tls_and_access_control_without_a_failed_request() {
    let mut cluster =
        Cluster::start(3, "timing: {write_timeout_ms: 20000, read_timeout_ms: 20000}");
    let folder = &cluster.config_path(1).with_file_name("");
    let seeds = [1, 2, 3].map(|node| cluster.grpc(node));
    let plain = [1, 2, 3].map(|node| fs::read_to_string(cluster.config_path(node)).unwrap());
    let ask = |line: &str| run(folder, &format!("{line} --cluster {}", seeds[0]));
    ask("put early value").unwrap();
    run(folder, "certs certs").unwrap();
    let token = fs::read_to_string(folder.join("certs/admin.token")).unwrap();
    let admin = Credentials::load(&folder.join("certs/ca.crt")).unwrap().with_token(&token);
    for (mode, users) in [("allow", ""), ("prefer", ""), ("require", "users: certs/users.yaml")] {
        let (connector, flags) = match mode {
            "allow" => (Connector::default(), ""),
            _ => (Connector::new(&admin).unwrap(), ADMIN),
        };
        let options = Options { timeout_ms: 20_000, ..Options::default() };
        let mut load = Load::start_with(seeds.to_vec(), 2, options, connector);
        for node in 1..=3 {
            load.wait_for_successes(20);
            let file = format!("{}  tls: {{{TLS}, mode: {mode}}}\n  {users}\n", plain[node - 1]);
            fs::write(cluster.config_path(node), file).unwrap();
            cluster.signal(node, Signal::TERM);
            assert!(cluster.wait_exit(node).success());
            cluster.restart(node);
            for via in 1..=3 {
                let read = format!("get early --level all --timeout-ms 2000 --node {via} {flags}");
                until("all nodes are linked", || ask(&read).is_ok_and(|it| it.trim() == "value"));
            }
        }
        load.wait_for_successes(20);
        assert_eq!(load.stop(), [""; 0], "{mode}");
    }
    fails(ask("get early"), "requires TLS");
    fails(ask("get early --tls-ca certs/ca.crt"), "quorate: n1 says: not authenticated");
}

#[test]
fn a_secured_cluster_grows_moves_large_values_and_logs_no_secret() {
    let settings = "replication: {n: 1}, limits: {value_bytes: 9000000}, users: certs/users.yaml";
    let mut cluster = Cluster::prepare(1, &format!("{{{settings}, tls: {{{TLS}}}}}"));
    let (folder, seed) = (&cluster.config_path(1).with_file_name(""), cluster.grpc(1));
    let ask = |line: &str, who: &str| run(folder, &format!("{line} {who} --cluster {seed}"));
    run(folder, "certs certs --nodes 1 --user app").unwrap();
    let token = run(folder, "users add certs/users.yaml app --write app/").unwrap();
    // As Windows PowerShell saves it.
    let saved = format!("\u{feff}{}\r\n", token.trim());
    let saved = Vec::from_iter(saved.encode_utf16().flat_map(u16::to_le_bytes));
    fs::write(folder.join("token"), saved).unwrap();
    cluster.restart(1);
    for app in ["--token-file token", "--tls-cert certs/app.crt --tls-key certs/app.key"] {
        fails(ask("get app/k", app), "only sent over TLS");
        let app = &format!("{app} --tls-ca certs/ca.crt");
        until("it takes a write", || ask("put app/k v", app).is_ok());
        fails(ask("get other", app), "user app lacks the role read");
        fails(ask("cluster repair", app), "user app lacks the role admin");
    }

    let at = free_addresses(2);
    let join = format!("cluster join n2 --like n1.yaml --grpc {} --http {}", at[0], at[1]);
    fails(run(folder, &join), "n2.crt");
    run(folder, "certs certs --node 2").unwrap();
    let mut joined = Cluster::prepare(1, "{}");
    let log = fs::File::create(joined.log_path(1)).unwrap();
    joined.adopt(1, command(folder, &join).stderr(log).spawn().unwrap());
    // Larger than the buffers of TLS and of the sockets.
    let large = String::from_iter((0..1_200_000).map(|number| number.to_string()));
    fs::write(folder.join("large"), &large).unwrap();
    until("n2 takes a write", || ask("put small v --node 2", ADMIN).is_ok());
    for (to, from) in [(1, 2), (2, 1)] {
        until("it is written", || ask(&format!("put k --file large --node {to}"), ADMIN).is_ok());
        let read = || ask(&format!("get k --node {from}"), ADMIN);
        until("it is read", || read().is_ok_and(|it| it.trim() == large));
    }
    let log = cluster.log(1) + &joined.log(1);
    let has = |parts: [&str; 3]| log.lines().any(|line| parts.iter().all(|it| line.contains(it)));
    assert!(has(["user=\"app\"", "cluster repair", "allowed=false"]), "{log}");
    assert!(has(["user=\"n2\"", "cluster join n2", "allowed=true"]), "{log}");
    assert!(!log.contains(token.trim()) && !log.contains("PRIVATE KEY"));
}

#[test]
fn certificates_and_users_change_only_on_request() {
    let folder = tempfile::tempdir().unwrap();
    let run = |line| run(folder.path(), line);
    let read = |name| fs::read_to_string(folder.path().join(name)).unwrap();
    fails(run("certs . --host db:7101"), "without a port");
    assert_eq!(folder.path().read_dir().unwrap().count(), 0);
    run("certs . --host db.example").unwrap();
    for secret in ["ca.key", "n3.key", "admin.key", "admin.token"] {
        assert_eq!(folder.path().join(secret).metadata().unwrap().permissions().mode() & 0o77, 0);
    }
    let files = || ["ca.crt", "users.yaml", "hosts.txt", "n1.crt", "admin.crt"].map(read);
    let before = files();
    assert_eq!((run("certs . --nodes 3").unwrap(), files()), (String::new(), before.clone()));
    run("certs . --renew").unwrap();
    assert_eq!(files().map(|it| before.contains(&it)), [true, true, true, false, false]);
    run("certs other").unwrap();
    fs::copy(folder.path().join("other/ca.key"), folder.path().join("ca.key")).unwrap();
    fails(run("certs . --node 4"), "not the key");

    fails(run("users add users.yaml admin"), "exists already");
    fails(run("users token users.yaml nobody"), "no such user");
    let tokens = [read("admin.token"), run("users token users.yaml admin").unwrap()];
    let hashes = tokens.map(|it| String::from(quorate_security::TokenHash::of(it.trim())));
    let valid = || hashes.each_ref().map(|it| read("users.yaml").contains(it));
    assert_eq!(valid(), [true, true]);
    run("users prune users.yaml admin").unwrap();
    assert_eq!(valid(), [false, true]);
    run("users remove users.yaml monitor").unwrap();
    assert_eq!(run("users list users.yaml").unwrap(), "admin: admin \"\", tokens: 1\n");
}

#[test]
fn probes_operators_and_peers_get_in_when_clients_have_used_their_connections() {
    let settings =
        "{replication: {n: 2}, limits: {connections: 40}, timing: {read_timeout_ms: 600000}}";
    let mut cluster = Cluster::start(2, settings);
    let keep_alive = |_| {
        let (mut stream, mut status) =
            (std::net::TcpStream::connect(cluster.http(1)).unwrap(), [0; 12]);
        stream.write_all(b"GET /v1/kv/k?r=1 HTTP/1.1\r\nHost: localhost\r\n\r\n").unwrap();
        stream.read_exact(&mut status).unwrap();
        (&status != b"HTTP/1.1 503").then_some(stream)
    };
    let clients = Vec::from_iter((0..60).filter_map(keep_alive));
    assert_eq!(clients.len(), 30);
    let _silent = [(); 60].map(|()| std::net::TcpStream::connect(cluster.http(1)).unwrap());
    for path in ["/health/live", "/health/ready", "/metrics"] {
        assert_eq!(cluster.request(1, "GET", path, &[], b"").status, 200, "{path}");
    }
    cluster.restart(2);
    cluster.wait_for(2, "/v1/kv/k?r=2", 404);
    assert!(cluster.request(1, "GET", "/v1/kv/k", &[], b"").text().contains("limits.connections"));
}

fn texts(path: &Path) -> Vec<String> {
    match path.read_dir() {
        Ok(entries) => entries.flat_map(|entry| texts(&entry.unwrap().path())).collect(),
        Err(_) => vec![String::from_utf8_lossy(&fs::read(path).unwrap()).into_owned()],
    }
}

#[test]
fn an_experiment_with_tls_leaves_no_key_behind() {
    let folder = tempfile::tempdir().unwrap();
    let yaml = format!("{SHORT}matrix: {{target: [quorate, http], tls: [true]}}\n");
    let mut command = experiment(folder.path(), &yaml);
    let output = command.arg("--keep-data").env("TMPDIR", folder.path()).output().unwrap();
    assert!(output.status.success(), "{}", stderr(&output));
    let left = texts(folder.path());
    let has = |part| left.iter().any(|text| text.contains(part));
    assert!(has("mode: require") && has("users.yaml"));
    assert!(!has("PRIVATE KEY") && !has("access refused"));
}
