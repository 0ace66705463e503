//! An operator's request that fails is "not done" only if it can no longer take effect.

use super::scans::start;
use super::*;
use crate::cluster::topology::{ClusterState, EpochState, TopologyChange};
use quorate_api::Outcome;
use quorate_api::order::Order;

const N1: NodeId = NodeId(1);
const TAG: ClientTag = 1_000;

/// The others store what n1 proposes, and n1 never hears so.
fn with_lost_votes() -> Cluster {
    let mut cluster = start(settings(4, 3));
    cluster.lose(|_, to, message| to == N1 && matches!(message, Message::Stored { .. }));
    cluster
}

#[test]
fn an_order_is_in_doubt_once_its_node_has_proposed_it_and_fallen_behind() {
    for (has_time_to_propose, outcome) in [(false, Outcome::NotDone), (true, Outcome::Unknown)] {
        let mut cluster = with_lost_votes();
        let order = Order::SetRacks { racks: [(N1, "a".to_string())].into() };
        cluster.step(N1, Input::Order(TAG, order.into()));
        cluster.run(u64::from(has_time_to_propose) * 500 * MS);
        cluster.step(N1, Input::Stranger { epoch: 3, is_foreign: false });
        assert_eq!(failure(cluster.wait(TAG)).outcome(), outcome);
    }
}

/// The next epoch shows that another change has won. A later one does not show which has.
#[test]
fn a_change_of_the_members_is_in_doubt_if_its_node_misses_the_decided_epoch() {
    for (epoch, outcome) in [(2, Outcome::NotDone), (3, Outcome::Unknown)] {
        let mut cluster = with_lost_votes();
        let change = TopologyChange { leave: vec![NodeId(4)], ..TopologyChange::default() };
        cluster.step(N1, Input::Change { tag: TAG, change });
        cluster.run(20 * MS);
        let node = cluster.node(1);
        let members = ClusterState { epoch, ..node.cluster_state() };
        let state = EpochState::new(members, node.agreement().cloned());
        cluster.step(N1, Input::Removed(state.encode()));
        assert_eq!(failure(cluster.wait(TAG)).outcome(), outcome, "in epoch {epoch}");
    }
}

/// Its quorum is that of a cluster that is no more.
#[test]
fn an_open_write_ends_once_its_node_finds_that_it_has_missed_a_change_of_the_members() {
    for has_missed in [false, true] {
        let mut cluster = with_lost_votes();
        cluster.step(N1, Input::Client { tag: TAG, request: put("apple", "red") });
        cluster.run(20 * MS);
        let (node, told_us) = (cluster.node(1), cluster.now_us);
        let mut members = ClusterState { epoch: 3, ..node.cluster_state() };
        members.members.retain(|it| !has_missed || it.id != NodeId(4));
        let state = EpochState::new(members, node.agreement().cloned());
        cluster.step(N1, Input::Removed(state.encode()));
        let outcome = failure(cluster.wait(TAG)).outcome();
        assert_eq!((outcome, cluster.now_us < told_us + 10 * MS), (Outcome::Unknown, has_missed));
    }
}
