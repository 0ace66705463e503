//! Access control, against a running node.
#![allow(clippy::unwrap_used)]

mod calls;
mod table;

use super::*;
use crate::system::faults::UnderTest;
use calls::Outcome;
use quorate_config::NodeConfig;
use quorate_platform::ReservedPort;
use quorate_security::{Authority, Credentials, Grant, Users};
use std::thread::JoinHandle;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Each user's token is its name.
const USERS: [(&str, Option<(Role, &str)>); 6] = [
    ("monitor", None),
    ("reader", Some((Role::Read, "app-"))),
    ("writer", Some((Role::Write, "app-"))),
    ("owner", Some((Role::Admin, "app-"))),
    ("neighbour", Some((Role::Admin, "app-other-"))),
    ("admin", Some((Role::Admin, ""))),
];

struct Node {
    config: NodeConfig,
    authority: Authority,
    security: Arc<Security>,
    stop: CancellationToken,
    thread: Option<JoinHandle<()>>,
    folder: tempfile::TempDir,
    _ports: [ReservedPort; 3],
    /// Handshakes are slow without optimisation, so each caller keeps its HTTP/2 connections.
    channels: tokio::sync::Mutex<Vec<(calls::Who, String, tonic::transport::Channel)>>,
}

fn users() -> Users {
    let mut users = Users::default();
    for (name, grant) in USERS {
        let user = users.users.entry(name.parse().unwrap()).or_default();
        user.grants.extend(grant.map(|(role, prefix)| Grant::new(role, prefix)));
        user.tokens.push(TokenHash::of(name));
    }
    users
}

impl Node {
    async fn start() -> Node {
        let (folder, authority) = (tempfile::tempdir().unwrap(), Authority::generate().unwrap());
        let own = authority.issue(&Subject::Node(NodeId(1)), &[], 1).unwrap();
        let (chain, key) = own.certificate.unwrap();
        let ports = [(); 3].map(|()| ReservedPort::any([127, 0, 0, 1].into()).unwrap());
        let [grpc, http, redis] = ports.each_ref().map(ReservedPort::address);
        let yaml = format!(
            "{{id: 1, data: data, members: [{{id: 1, grpc: '{grpc}', http: '{http}'}}], cluster: \
             {{replication: {{n: 1}}, engine: memory, users: users, \
             keyspaces: [{{name: 'redis:1-15', prefix: redis/, linearizable: true}}], \
             tls: {{ca: ca, certificate: 'chain{{id}}', key: key}}}}, \
             listen: {{redis: '{redis}'}}}}"
        );
        let texts = [yaml, own.ca, chain, key.expose().into(), users().to_yaml()];
        for (name, text) in ["node", "ca", "chain1", "key", "users"].into_iter().zip(texts) {
            std::fs::write(folder.path().join(name), text).unwrap();
        }
        let config = NodeConfig::load(&folder.path().join("node")).unwrap();
        let (security, stop) = (Security::load(&config).unwrap(), CancellationToken::new());
        let test = UnderTest { first_start: true, allow_faults: true, ..UnderTest::default() };
        let run = (config.clone(), Arc::clone(&security), Box::pin(stop.clone().cancelled_owned()));
        let thread = Some(std::thread::spawn(move || {
            crate::start::run(run.0, test.into(), run.1, run.2).unwrap()
        }));
        let node = Node {
            config,
            authority,
            security,
            stop,
            thread,
            folder,
            _ports: ports,
            channels: Default::default(),
        };
        let admin = Some(node.token("admin"));
        let is_open = |answer: String| answer.starts_with("HTTP/1.1 404");
        while !node.http(&admin, "GET /v1/kv/k").await.is_ok_and(is_open) {
            assert!(!node.thread.as_ref().unwrap().is_finished());
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        node
    }

    fn token(&self, token: &str) -> Credentials {
        Credentials::new(self.authority.certificate()).with_token(token)
    }

    fn reload(&self, file: &str, text: &str) -> bool {
        std::fs::write(self.folder.path().join(file), text).unwrap();
        self.security.reload().is_ok()
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.stop.cancel();
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

#[tokio::test]
async fn a_reload_applies_to_open_sessions_and_a_failed_one_changes_nothing() {
    let node = Node::start().await;
    let mut session = node.session(&Some(node.token("writer"))).await.unwrap();
    let mut delete = async || session.request(&quorate_api::Operation::Delete).await.unwrap();
    assert_eq!(delete().await, Outcome::Served);
    assert!(!node.reload("users", "users: {"));
    assert_eq!(delete().await, Outcome::Served);

    let (mut users, writer) = (users(), "writer".parse().unwrap());
    users.users.get_mut(&writer).unwrap().grants[0].role = Role::Read;
    assert!(node.reload("users", &users.to_yaml()));
    assert_eq!(delete().await, Outcome::Forbidden);
    users.add(writer, vec![Grant::new(Role::Admin, "")]).unwrap();
    assert!(node.reload("users", &users.to_yaml()));
    assert_eq!(delete().await, Outcome::Unauthenticated);
}

#[tokio::test]
async fn a_name_that_is_used_again_revives_no_certificate_and_no_session() {
    let (node, name) = (Node::start().await, "writer".parse::<UserName>().unwrap());
    let issue = || Some(node.authority.issue(&Subject::User(name.clone()), &[], 1).unwrap());
    let [old, new] = [issue(), issue()];
    let mut open = node.session(&old).await.unwrap();
    let mut users = users();
    let user = users.remove(&name).unwrap();
    users.users.insert(name.clone(), user);
    let chain = &new.as_ref().unwrap().certificate.as_ref().unwrap().0;
    assert!(users.allow(&name, Fingerprint::of_pem(chain).unwrap()));
    assert!(node.reload("users", &users.to_yaml()));
    let get = quorate_api::Operation::Get;
    assert_eq!(open.request(&get).await, Ok(Outcome::Unauthenticated));
    for (who, outcome) in [(old, Outcome::Unauthenticated), (new, Outcome::Served)] {
        assert_eq!(node.call(&who, &calls::Call::Requests(get.clone())).await, outcome);
        assert_eq!(node.redis(&who, &["get app-k"]).await.unwrap(), [outcome]);
    }
}

#[tokio::test]
async fn a_reload_replaces_the_certificate_once_all_files_fit() {
    let (node, next) = (Node::start().await, Authority::generate().unwrap());
    let own = next.issue(&Subject::Node(NodeId(1)), &[], 1).unwrap();
    let (chain, key) = own.certificate.unwrap();
    let is_from = async |ca: &Authority| {
        node.http(&Some(Credentials::new(ca.certificate())), "GET /health/live").await.is_ok()
    };
    assert!(!node.reload("chain1", &chain) && !node.reload("key", key.expose()));
    assert!(is_from(&node.authority).await && !is_from(&next).await);
    assert!(node.reload("ca", &[node.authority.certificate(), next.certificate()].concat()));
    assert!(!is_from(&node.authority).await && is_from(&next).await);
}

#[tokio::test]
async fn the_status_names_only_keys_that_the_caller_may_read() {
    let node = Node::start().await;
    let hot =
        ["app-key", "private"].map(|key| quorate_wire::HotKey { key: key.into(), share: 0.5 });
    let shown = ["monitor", "reader", "admin"].map(|token| {
        let remote = Remote { is_encrypted: true, ..Remote::default() };
        let caller = remote.authenticate(&node.security, Some(token)).unwrap();
        caller.redact(StatusReply { hot_keys: hot.to_vec(), ..Default::default() }).hot_keys
    });
    assert_eq!(shown, [&hot[..0], &hot[..1], &hot[..]]);
}

#[tokio::test]
async fn only_who_may_read_all_keys_learns_where_ordered_ranges_were_split() {
    let node = Node::start().await;
    let sees = |partitioning: &str, token| {
        let agreement = serde_json::json!({
            "id": 1, "revision": 1, "fingerprint": 1, "features": [], "placement": {"": "AAAA"},
            "settings": {
                "replicas": 3, "partitioning": partitioning, "conflict": "lww", "linearizable": [],
            },
        });
        let mut hello = Hello::new(Some(serde_json::from_value(agreement).unwrap()));
        let level = quorate_api::Level::One;
        let defaults = quorate_api::guarantees::Defaults::new(level, level, false);
        let info = quorate_api::cluster::NodeInfo::new(String::new(), defaults);
        hello.node = Some(info.into());
        let remote = Remote { is_encrypted: true, ..Remote::default() };
        let shown = remote.authenticate(&node.security, Some(token)).unwrap().redact_hello(hello);
        let sees = shown.placement_states().iter().any(|it| !it.is_empty());
        assert_eq!(shown.node.unwrap().hides_placement, !sees);
        sees
    };
    assert_eq!(["monitor", "reader", "admin"].map(|it| sees("ranges", it)), [false, false, true]);
    assert!(sees("quorate.bounded_load", "reader"));
}

#[tokio::test]
async fn a_web_page_cannot_borrow_the_certificate_of_its_browser() {
    let (node, subject) = (Node::start().await, Some(Subject::User(UserName::admin())));
    let certificate = Fingerprint::of_pem(node.authority.certificate()).ok();
    let remote = Remote { is_encrypted: true, subject, certificate, ..Remote::default() };
    let mut headers = HeaderMap::new();
    for (name, value, passes) in [
        ("accept", "*/*", true),
        ("origin", "null", false),
        ("authorization", "bearer admin", true),
    ] {
        headers.insert(name, value.parse().unwrap());
        let caller = remote.authenticate_request(&node.security, &node.config, None, &headers);
        assert_eq!(caller.is_ok(), passes, "{name}");
    }
}
