//! Certificates, handshakes and the users file.
#![allow(clippy::unwrap_used)]

use super::*;
use proptest::prelude::*;
use quorate_strategies::NodeId;
use std::time::Duration;

const N1: Subject = Subject::Node(NodeId(1));

#[test]
fn an_unusable_certificate_is_explained() {
    let [ca, other] = [(); 2].map(|()| Authority::generate().unwrap());
    let issue = |subject, days| ca.issue(&subject, &["::1".into()], days).unwrap();
    issue(N1, 1).verify(&N1).unwrap();
    let mut mixed = issue(N1, 1);
    mixed.certificate.as_mut().unwrap().1 = other.key();
    for (credentials, said) in [
        (issue(N1, -1), "expired"),
        (issue(Subject::Node(NodeId(2)), 1), "names n2"),
        (issue(Subject::User(UserName::admin()), 1), "names admin"),
        (Credentials { ca: other.certificate().into(), ..issue(N1, 1) }, "UnknownIssuer"),
        (mixed, "does not match"),
    ] {
        let error = credentials.verify(&N1).unwrap_err().to_string();
        assert!(error.contains(said), "{error}");
    }
    for host in ["a:1", "", "*.node.quorate.internal"] {
        assert!(ca.issue(&N1, &[host.into()], 1).is_err(), "{host}");
    }
    let shown = format!("{:?}", issue(N1, 1).with_token("hidden"));
    assert!(!shown.contains("PRIVATE") && !shown.contains("hidden"), "{shown}");
}

#[tokio::test]
async fn a_connector_accepts_only_the_node_that_it_dials() {
    let [ca, other] = [(); 2].map(|()| Authority::generate().unwrap());
    let connector = Connector::new(&Credentials::new(ca.certificate())).unwrap();
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    for (issuer, subject, days, dialled, connects) in [
        (&ca, N1, 1, Some(1), true),
        (&ca, N1, 1, None, true),
        (&ca, N1, 1, Some(2), false),
        (&ca, N1, -1, None, false),
        (&other, N1, 1, None, false),
        (&ca, Subject::User(UserName::admin()), 1, None, false),
    ] {
        let acceptor = Acceptor::new(&issuer.issue(&subject, &[], days).unwrap()).unwrap();
        let (address, limit) = (listener.local_addr().unwrap(), Duration::from_secs(60));
        let server = async { acceptor.accept(listener.accept().await.unwrap().0).await };
        let (client, _) =
            tokio::join!(connector.connect(address, dialled.map(NodeId), limit), server);
        assert_eq!(client.is_ok(), connects, "{subject} {days} {dialled:?}");
    }
}

#[test]
fn mistakes_in_a_users_file_grant_nothing_and_quote_no_token() {
    let token = new_token().unwrap();
    let [hash, empty] = ["x", ""].map(|it| String::from(TokenHash::of(it)));
    for (users, said) in [
        (format!("a: {{tokens: {}}}", token.expose()), "line 2: found a token"),
        ("a: {tokens: [hidden]}".into(), "64 hexadecimal digits"),
        (format!("a: {{tokens: ['{empty}']}}"), "empty token"),
        (format!("a: {{tokens: ['{hash}']}}\n  b: {{tokens: ['{hash}']}}"), "a and b share"),
        (format!("a: {{tokens: [{{hash: '{hash}', expires: hidden}}]}}"), "not a time"),
        (format!("a: {{tokens: [{{hash: '{hash}', expiry: 2030-01-01}}]}}"), "expiry"),
        ("a: {grants: [{role: root}]}".into(), "read, write, admin"),
        ("a: {grants: [{role: read, prefx: a}]}".into(), "prefx"),
        ("a:\n    grants:\n    - role: read\n      prefix:".into(), "line"),
        ("a: {}\n  a: {}".into(), "line 3"),
        ("n1: {}".into(), "user name"),
    ] {
        let error = Users::parse(&format!("users:\n  {users}\n")).unwrap_err();
        assert!(error.contains(said), "{error}");
        assert!(!error.contains(token.expose()) && !error.contains("hidden"), "{error}");
    }
    assert!(Users::parse("").is_err());
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: proptest::test_runner::RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn users_read_back(name in "[o-z0-9]{1,9}", prefix in "[ -~é\n]{0,6}", key in "[ -~]{0,3}") {
        let (mut users, name) = (Users::default(), name.parse::<UserName>().unwrap());
        let token = users.add(name.clone(), vec![Grant::new(Role::Write, &prefix)]).unwrap();
        prop_assert_eq!(&Users::parse(&users.to_yaml()).unwrap(), &users);
        prop_assert_eq!(users.owner_of(&TokenHash::of(token.expose())), Some(&name));
        let has = |role| users.users[&name].has(role, [&*prefix, &key].concat().as_bytes());
        prop_assert_eq!([Role::Read, Role::Write, Role::Admin].map(has), [true, true, false]);
    }

    #[test]
    fn only_the_exact_name_identifies_a_node(id: u64, extra in "[a-z0-9.*+-]{1,4}") {
        let node = Subject::Node(NodeId(id));
        let name = node.dns_name();
        prop_assert_eq!(Subject::from_dns_name(&name), Some(node));
        prop_assert_eq!(Subject::from_dns_name(&[&*extra, &name].concat()), None);
        prop_assert_eq!(Subject::from_dns_name(&(name + &extra)), None);
    }
}
