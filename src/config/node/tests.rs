//! Node files: what loads, what is refused, and what is written.

#![allow(clippy::unwrap_used)]
use super::*;
use crate::Override;

const THREE: &str = "
id: 1
data: data/n1
members:
  - {id: 1, grpc: '127.0.0.1:1', http: '127.0.0.1:2'}
  - {id: 2, grpc: '127.0.0.1:3', http: '127.0.0.1:4'}
  - {id: 3, grpc: '127.0.0.1:5', http: '127.0.0.1:6'}
";

fn load(text: &str) -> Result<NodeConfig, ConfigError> {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("node.yaml");
    std::fs::write(&path, text).unwrap();
    NodeConfig::load(&path)
}

#[test]
fn a_data_folder_is_relative_to_its_file() {
    let config = load(THREE).unwrap();
    assert!(config.data.is_absolute() && config.data.ends_with("data/n1"));
}

#[test]
fn a_node_listens_at_its_own_address_or_where_it_is_told() {
    let at = |config: NodeConfig| config.listens_at().map(|(a, b)| format!("{a} {b}"));
    let named = THREE.replace("127.0.0.1:1", "node1.example:1");
    assert_eq!(at(load(&named).unwrap()).unwrap(), "node1.example:1 127.0.0.1:2");
    let elsewhere = format!("{named}listen: {{grpc: '0.0.0.0:7'}}\n");
    assert_eq!(at(load(&elsewhere).unwrap()).unwrap(), "0.0.0.0:7 127.0.0.1:2");
}

#[test]
fn a_written_configuration_reads_back() {
    let config = load(THREE).unwrap();
    assert_eq!(load(&serde_yaml::to_string(&config).unwrap()).unwrap(), config);
}

#[test]
fn what_cannot_run_is_refused_by_field() {
    let with = |cluster: &str| format!("{THREE}cluster: {cluster}\n");
    for (text, field) in [
        (THREE.replace("id: 1\ndata", "id: 9\ndata"), "`id` is 9"),
        (THREE.replace("id: 3", "id: 2"), "members[2].id"),
        (THREE.replace(":5'", ":2'"), "members[2].grpc"),
        (THREE.replace(":6'", ":5'"), "members[2].http"),
        (THREE.replace(":6'", ":0'"), "a port from 1"),
        (
            "{id: 1, data: d, join: [a:1], members: [{id: 1, grpc: '0.0.0.0:5', http: a:2}]}"
                .to_string(),
            "members[0].grpc` is 0.0.0.0:5; allowed: an",
        ),
        (format!("{THREE}listen: {{grpc: '[::]:0'}}\n"), "listen.grpc"),
        (format!("{THREE}listen: {{grpc: '0.0.0.0:2'}}\n"), "`listen.http` is 127.0.0.1:2"),
        (with("{replication: {n: 4}}"), "allowed: 1 to 3"),
        (with("{replication: {n: 2, w: 3}}"), "`cluster.replication.w` is 3"),
        (with("{timing: {hedge_ms: 0}}"), "hedge_ms"),
        (with("{timing: {judge_interval_ms: 0}}"), "judge_interval_ms"),
        (with("{users: u}"), "`cluster.users` is u"),
        (with("{users: u, tls: {ca: a, certificate: b, key: c, mode: prefer}}"), "`require`"),
        (with("{http_hosts: [a, 'b:7201']}"), "`cluster.http_hosts[1]` is b:7201"),
        (with("{limits: {key_bytes: 0}}"), "key_bytes"),
        (format!("{THREE}threads: 0\n"), "threads"),
        (format!("{THREE}replaces: 2\n"), "`replaces` is 2; allowed: nothing, or `join`"),
    ] {
        let error = load(&text).unwrap_err().to_string();
        assert!(error.contains(field) && error.contains("node.yaml"), "{field}: {error}");
    }
}

#[test]
fn doubtful_settings_load_with_a_warning() {
    assert_eq!(load(THREE).unwrap().warnings(), []);
    let with = |cluster: &str| format!("{THREE}cluster: {cluster}\n");
    let removes = "cluster.replication.remove_failed";
    let siblings = "{limits: {value_bytes: 16777216}, strategies: {conflict: vector_clock}}";
    for (text, field) in [
        (THREE.replace("127.0.0.1:5", "0.0.0.0:5"), "members[2].grpc"),
        (with("{timing: {heartbeat_interval_ms: 5000}}"), "cluster.timing.heartbeat_interval_ms"),
        (with("{limits: {key_bytes: 65535}}"), "cluster.limits.key_bytes"),
        (with("{limits: {memory_mib: 256, value_bytes: 9000000}}"), "cluster.limits.memory_mib"),
        (with("{limits: {buffer_mib: 64, value_bytes: 9000000}}"), "cluster.limits.buffer_mib"),
        (with(siblings), "cluster.limits.value_bytes"),
        (with("{replication: {w: one, remove_failed: true}}"), removes),
        (with("{replication: {n: 2, sloppy: true, remove_failed: true}}"), removes),
        (with("{replication: {r: one, w: all, remove_failed: true}}"), removes),
    ] {
        let warnings = load(&text).unwrap().warnings();
        assert_eq!(Vec::from_iter(warnings.iter().map(|it| &it.field)), [field]);
    }
}

#[test]
fn a_typo_is_refused_with_its_line() {
    let error = load(&THREE.replace("data:", "dta:")).unwrap_err().to_string();
    let said = "node.yaml:3: unknown field `dta`, did you mean `data`? allowed: id, data,";
    assert!(error.contains(said), "{error}");
    let error = load(&THREE.replace("127.0.0.1:3", "foo")).unwrap_err().to_string();
    let said = "node.yaml:6: members[1].grpc: found `foo`; allowed: a name or an IP address";
    assert!(error.contains(said), "{error}");
    assert!(matches!(
        NodeConfig::load(Path::new("/nowhere/node.yaml")),
        Err(ConfigError::Read { .. })
    ));
}

#[test]
fn the_redis_address_is_checked_and_written_only_if_set() {
    let load = |address: Option<&str>| {
        let overrides = vec![Override::new("listen.redis", address)];
        Sources { overrides, ..Sources::default() }.load()
    };
    for address in [None, Some("127.0.0.1:7301")] {
        let text = serde_yaml::to_string(&load(address).unwrap()).unwrap();
        assert_eq!(text.contains("redis"), address.is_some());
        let again: NodeConfig = serde_yaml::from_str(&text).unwrap();
        assert_eq!(again.listen.redis.as_ref().map(ToString::to_string).as_deref(), address);
    }
    for bad in ["0.0.0.0:7101", "127.0.0.1:7201", "127.0.0.1:0"] {
        assert!(load(Some(bad)).unwrap_err().to_string().contains("`listen.redis` is"));
    }
}
