//! Who gets in by default: no other machine, web page or account, and no withdrawn certificate.

use crate::common::{Cluster, free_addresses, output, until};
use rustix::process::Signal;
use std::fs::{self, Permissions};
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::Command;

const SECURE: &str = "users: certs/users.yaml, \
    tls: {ca: certs/ca.crt, certificate: 'certs/n{id}.crt', key: 'certs/n{id}.key'}";

/// One node, and its Redis port.
fn start(settings: &str) -> (Cluster, SocketAddr) {
    let mut cluster = Cluster::prepare(1, &format!("{{replication: {{n: 1}}, {settings}}}"));
    let redis = free_addresses(1)[0];
    let mut file = fs::File::options().append(true).open(cluster.config_path(1)).unwrap();
    writeln!(file, "listen: {{redis: '{redis}'}}").unwrap();
    cluster.start_all();
    assert_eq!(cluster.cli("put k mine").code, 0);
    (cluster, redis)
}

/// All that comes back until the node closes the connection.
fn exchange(address: SocketAddr, request: &str) -> String {
    let (mut stream, mut reply) = (TcpStream::connect(address).unwrap(), Vec::new());
    stream.write_all(request.as_bytes()).unwrap();
    let _ = stream.read_to_end(&mut reply);
    String::from_utf8_lossy(&reply).into_owned()
}

fn get_as(host: &str, cluster: &Cluster, path: &str) -> String {
    let request = format!("GET {path} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n");
    exchange(cluster.http(1), &request)
}

#[test]
fn a_node_without_users_stays_on_loopback_and_names_both_cures() {
    let cluster = Cluster::prepare(1, "{replication: {n: 1}}");
    let join = "cluster join n2 --like n1.yaml --grpc 127.0.0.1:1 --http 127.0.0.1:2";
    for command in ["serve --config n1.yaml", "serve --check --config n1.yaml", join] {
        let said = cluster.cli(&format!("{command} --listen-redis 192.0.2.1:3"));
        let parts = ["192.0.2.1:3", "`cluster.users`", "`cluster.trusted_network: true`"];
        assert!(said.code == 2 && parts.iter().all(|it| said.error.contains(it)), "{said:?}");
    }
    assert_eq!(cluster.config_path(1).with_file_name("").read_dir().unwrap().count(), 1);
    let mut check = cluster.command("serve --check --config n1.yaml --listen-redis 192.0.2.1:3");
    let checked = output(check.env("QUORATE_CLUSTER__TRUSTED_NETWORK", "true"));
    assert!(checked.status.success() && checked.stderr.is_empty(), "{checked:?}");
}

#[test]
fn a_web_page_neither_writes_nor_reads_nor_runs() {
    let (cluster, redis) = start("http_hosts: [kv.example]");
    let batch = br#"{"requests": [{"op": "delete", "key": "k"}]}"#;
    for header in [("origin", "https://page.example"), ("sec-fetch-site", "same-site")] {
        assert_eq!(cluster.request(1, "POST", "/v1/batch", &[header], batch).status, 403);
        assert_eq!(cluster.request(1, "GET", "/v1/kv/k", &[header], b"").status, 403);
        let linked = cluster.request(1, "GET", "/", &[header], b"");
        assert_eq!(linked.status, 200);
        assert!(!linked.header("content-security-policy").unwrap().contains("sandbox"));
    }
    for port in [redis, cluster.grpc(1)] {
        exchange(port, "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 7\r\n\r\nDEL k\r\n");
    }
    for path in ["/v1/kv/k", "/metrics"] {
        assert!(get_as("page.example:7201", &cluster, path).contains("`cluster.http_hosts`"));
    }
    assert!(get_as("page.example", &cluster, "/health/ready").ends_with("ready\n"));
    assert!(get_as("kv.example:80", &cluster, "/v1/kv/k").contains("mine"));

    cluster.request(1, "PUT", "/v1/kv/page", &[("content-type", "text/html")], b"<script>");
    let page = cluster.request(1, "GET", "/v1/kv/page", &[], b"");
    assert_eq!((page.header("content-type"), &*page.text()), (Some("text/html"), "<script>"));
    assert!(page.header("content-security-policy").unwrap().starts_with("sandbox;"));
    assert_eq!(page.header("x-content-type-options"), Some("nosniff"));
    assert_eq!(page.header("cross-origin-resource-policy"), Some("same-origin"));
}

/// Only root can act as another account.
#[test]
#[cfg(all(target_os = "linux", not(feature = "portable")))]
fn another_account_is_served_only_in_a_trusted_network() {
    use quorate_client::{Client, Options};
    use std::net::Shutdown;
    for is_trusted in [false, true] {
        let (cluster, redis) = start(&format!("trusted_network: {is_trusted}"));
        let as_nobody = || {
            rustix::thread::set_thread_uid(rustix::process::Uid::from_raw(65_534)).ok()?;
            assert!(get_as("localhost", &cluster, "/health/ready").ends_with("ready\n"));
            assert!(get_as("localhost", &cluster, "/metrics").contains("quorate_node_info"));
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
            let seeds = [cluster.grpc(1)];
            let client = runtime.unwrap().block_on(async {
                Client::connect(&seeds, Options::default()).await.map(|_| "mine".to_string())
            });
            let http = get_as("localhost", &cluster, "/v1/kv/k");
            Some([
                client.unwrap_or_else(|it| it.to_string()),
                http,
                exchange(redis, "GET k\nQUIT\n"),
            ])
        };
        let answers = std::thread::scope(|scope| scope.spawn(as_nobody).join().unwrap());
        for answer in answers.into_iter().flatten() {
            let expected = if is_trusted { "mine" } else { "`cluster.trusted_network: true`" };
            assert!(answer.contains(expected), "{answer}");
        }
        // A client that has only stopped sending still has its account.
        let (mut stream, mut reply) = (TcpStream::connect(redis).unwrap(), String::new());
        stream.write_all(b"GET k\n").and(stream.shutdown(Shutdown::Write)).unwrap();
        stream.read_to_string(&mut reply).unwrap();
        assert_eq!(reply, "$4\r\nmine\r\n");
        assert_eq!(get_as("service", &cluster, "/metrics").contains("node_info"), is_trusted);
    }
}

fn is_private(path: &Path) -> bool {
    path.metadata().unwrap().permissions().mode() & 0o077 == 0
}

#[test]
fn data_is_private_whatever_the_umask_and_whoever_made_its_folder() {
    let (mut cluster, _) = start("engine: {lsm: {wal_segment_mib: 1}}");
    let (data, folder) = (cluster.data_path(1), cluster.config_path(1).with_file_name(""));
    let open = |path: &Path| fs::set_permissions(path, Permissions::from_mode(0o755)).unwrap();
    assert!(is_private(&data));
    // A folder that it shares keeps its mode.
    for is_shared in [false, true] {
        [&data, &data.join("engine")].into_iter().for_each(|it| open(it));
        is_shared.then(|| fs::write(data.join("notes.txt"), "").unwrap());
        cluster.restart(1);
        assert_eq!([is_private(&data), is_private(&data.join("engine"))], [!is_shared, true]);
    }
    cluster.signal(1, Signal::TERM);
    cluster.wait_exit(1);
    let script =
        "umask 0; set -e; mkdir made; $0 engine snapshot n1 new; $0 engine snapshot n1 made
        $0 engine restore new restored; $0 export --from n1 > export; $0 engine dump n1 > dump
        $0 users add ./users.yaml app > token";
    let mut shell = Command::new("sh");
    let done =
        output(shell.args(["-c", script, env!("CARGO_BIN_EXE_quorate")]).current_dir(&folder));
    assert!(done.status.success(), "{done:?}");
    for name in ["new", "made", "restored", "export", "dump", "token"] {
        assert!(is_private(&folder.join(name)), "{name}");
    }
}

#[test]
fn the_certificates_of_a_removed_user_and_of_a_node_that_has_left_stay_refused() {
    let mut cluster = Cluster::prepare(2, &format!("{{replication: {{n: 1}}, {SECURE}}}"));
    let must = |cluster: &Cluster, line: &str| {
        let said = cluster.cli(line);
        assert_eq!(said.code, 0, "{line}: {said:?}");
    };
    must(&cluster, "certs certs --nodes 2 --user shop");
    must(&cluster, "users add certs/users.yaml shop --write k");
    (1..=2).for_each(|node| cluster.spawn(node));
    (1..=2).for_each(|node| cluster.wait_ready(node));
    let login = |name| format!("--tls-ca certs/ca.crt --tls-cert {name}.crt --tls-key {name}.key");
    let put = |cluster: &Cluster, name| cluster.cli(&format!("put k v {}", login(name)));
    until("shop writes", || put(&cluster, "certs/shop").code == 0);

    let file = |name: &str| cluster.config_path(1).with_file_name(name);
    for (from, to) in [("certs/shop.crt", "old.crt"), ("certs/shop.key", "old.key")] {
        fs::copy(file(from), file(to)).unwrap();
    }
    must(&cluster, "users remove certs/users.yaml shop");
    must(&cluster, "users add certs/users.yaml shop --write k");
    must(&cluster, "certs certs --user shop --renew");
    let is_revoked = || put(&cluster, "old").error.contains("was revoked");
    until("only the new one counts", || is_revoked() && put(&cluster, "certs/shop").code == 0);
    let other = cluster.cli("users allow certs/users.yaml shop certs/admin.crt");
    assert!(other.error.contains("shop.user.quorate.internal"), "{other:?}");
    must(&cluster, "users allow certs/users.yaml shop old.crt");
    until("the operator has allowed it", || put(&cluster, "old").code == 0);

    assert_eq!(put(&cluster, "certs/n2").code, 0);
    must(&cluster, &format!("cluster leave n2 {}", login("certs/admin")));
    cluster.kill(2);
    for _ in ["at once", "after a restart"] {
        let refused = put(&cluster, "certs/n2");
        assert!(refused.error.contains("n2 has left the cluster"), "{refused:?}");
        cluster.restart(1);
    }
    let at = free_addresses(2);
    let join = format!("--data again --grpc {} --http {}", at[0], at[1]);
    fs::remove_file(cluster.config_path(2)).unwrap();
    let refused = cluster.cli(&format!("cluster join n2 --like n1.yaml {join}"));
    assert!(refused.error.contains("another `id`"), "{refused:?}");
}
