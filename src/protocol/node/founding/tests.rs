//! The decision of an empty node, for each thing that it can see.
#![allow(clippy::unwrap_used)]

use super::*;
use crate::cluster::topology::ClusterState;
use quorate_api::cluster::NodeInfo;
use quorate_config::{Override, Sources};
use serde_json::json;

const FINGERPRINT: u64 = 7;
const FOUNDS: Result<Start, Wait> = Ok(Start { cluster: None });

fn file(nodes: u64) -> Settings {
    let member = |id| json!({"id": id, "grpc": format!("n{id}:1"), "http": format!("n{id}:2")});
    let overrides = vec![
        Override::new("members", Vec::from_iter((1..=nodes).map(member))),
        Override::new("cluster.replication.n", nodes),
    ];
    let sources = Sources { overrides, ..Sources::default() };
    Settings::from_config(&sources.load().unwrap(), 0)
}

fn seeker(founders: u64, found: Found) -> Seeker {
    Seeker::new(&file(founders), FINGERPRINT, None, found, 0)
}

fn grown() -> EpochState {
    let agreement = Agreement::new(99, FINGERPRINT, supported_features(), file(3).shared());
    EpochState::new(ClusterState { epoch: 7, ..ClusterState::of(&file(3)) }, Some(agreement))
}

fn hello() -> Hello {
    let mut hello = Hello::new(grown().agreement);
    hello.node = Some(NodeInfo::new("n3:1".into(), file(3).replication.defaults()).into());
    hello
}

fn listen(seeker: &mut Seeker) -> Result<Start, Wait> {
    for _ in 1..LISTEN_US / POLL_US {
        let _ = seeker.decide(seeker.polled_us + POLL_US);
    }
    seeker.decide(seeker.polled_us + POLL_US)
}

#[test]
fn a_pause_does_not_count_as_listening() {
    let mut seeker = seeker(1, Found::Auto);
    assert_eq!(seeker.decide(10 * LISTEN_US), Err(Wait::Listening));
    assert_eq!(listen(&mut seeker), FOUNDS);
}

#[test]
fn one_call_of_its_cluster_keeps_a_node_from_founding() {
    let mut seeker = seeker(1, Found::Auto);
    seeker.called(NodeId(3), 7, FINGERPRINT, Some(&hello()));
    assert_eq!(listen(&mut seeker), Err(Wait::Called(NodeId(3))));
    assert_eq!(seeker.order(), Err(Wait::Called(NodeId(3))));
    assert_eq!(Vec::from_iter(seeker.contacts()), ["n3:1"]);
    seeker.answered("n3:1".into(), Answer::Member(FINGERPRINT, grown().into()));
    assert_eq!(listen(&mut seeker).unwrap().cluster, Some((FINGERPRINT, grown())));
}

#[test]
fn a_caller_with_another_file_is_followed_only_by_its_id() {
    let mut seeker = seeker(1, Found::Auto);
    seeker.called(NodeId(3), 7, 8, Some(&hello()));
    assert_eq!(seeker.decide(0), Err(Wait::Foreign { caller: NodeId(3), id: 99 }));
    assert_eq!((seeker.contacts().count(), listen(&mut seeker)), (0, FOUNDS));
    seeker.cluster_id = Some(99);
    seeker.called(NodeId(3), 7, 8, Some(&hello()));
    assert_eq!(seeker.contacts().count(), 1);
}

#[test]
fn an_order_needs_all_founders_and_they_follow() {
    let mut first = seeker(2, Found::Never);
    first.answered("n2:1".into(), Answer::Seeks(FINGERPRINT));
    assert_eq!(first.order(), Err(Wait::Listening));
    assert_eq!(listen(&mut first), Err(Wait::NoOrder));
    assert_eq!(first.order(), Err(Wait::Absent(NodeId(2), "n2:1".into())));
    first.answered("n2:1".into(), Answer::Seeks(8));
    assert_eq!(first.order(), Err(Wait::OtherFile(NodeId(2), SHARED.into())));
    first.answered("n2:1".into(), Answer::Seeks(FINGERPRINT));
    assert_eq!((first.order(), listen(&mut first)), (Ok(()), FOUNDS));

    let (mut other, new) = (seeker(2, Found::Never), ClusterState::of(&file(2)));
    other.answered("n2:1".into(), Answer::Member(FINGERPRINT, EpochState::new(new, None).into()));
    assert_eq!(listen(&mut other), FOUNDS);
}

#[test]
fn a_cluster_that_does_not_fit_is_neither_entered_nor_founded_again() {
    let refusal = |edit: fn(&mut EpochState)| {
        let (mut seeker, mut state) = (seeker(2, Found::Auto), grown());
        edit(&mut state);
        seeker.answered("n2:1".into(), Answer::Member(8, state.into()));
        listen(&mut seeker).err().map(|it| it.to_string()).unwrap_or_default()
    };
    assert_eq!(refusal(|_| {}), "");
    assert!(refusal(|it| it.members.addresses.clear()).contains("n1 is not a member"));
    assert!(refusal(|it| it.members.addresses[0].1.grpc = "x:1".into()).contains("n1 at x:1"));
    let other = refusal(|it| it.agreement.as_mut().unwrap().settings.conflict = "crdt".into());
    assert!(other.contains("was crdt and is lww"), "{other}");
}

#[test]
fn a_file_that_names_its_cluster_never_founds() {
    let mut seeker = Seeker::new(&file(1), FINGERPRINT, Some(99), Found::Auto, 0);
    assert_eq!(listen(&mut seeker), Err(Wait::Named(99)));
    assert_eq!(seeker.order(), Err(Wait::Named(99)));
}

#[test]
fn no_founder_begins_before_all_agree() {
    let mut seeker = seeker(2, Found::Auto);
    assert_eq!(listen(&mut seeker), Err(Wait::Absent(NodeId(2), "n2:1".into())));
    seeker.answered("n2:1".into(), Answer::Differs("`n`".into()));
    assert_eq!(seeker.decide(LISTEN_US), Err(Wait::OtherFile(NodeId(2), "`n`".into())));
    seeker.answered("n2:1".into(), Answer::Seeks(FINGERPRINT));
    assert_eq!(seeker.decide(LISTEN_US), FOUNDS);
}
