//! The members, as their statuses describe them.

use crate::error::ClusterError;
use quorate_client::{ClientError, Description, Descriptions};
use quorate_strategies::{Member, NodeId};
use quorate_wire::{MemberStatus, StatusReply};
use std::collections::BTreeMap;

/// The status of each node.
pub type Answers = Vec<(NodeId, Result<StatusReply, ClientError>)>;

pub type Racks = BTreeMap<NodeId, String>;

pub fn member(it: &MemberStatus) -> Member {
    let (rack, data_center) = (it.rack.clone(), it.data_center.clone());
    Member { id: NodeId(it.id), weight: it.weight, rack, data_center }
}

pub fn with_rack(member: Member, racks: &Racks) -> Member {
    Member { rack: racks.get(&member.id).cloned().unwrap_or(member.rack), ..member }
}

/// What the members will warn of after a change.
pub fn rack_warnings(before: &[Member], after: &[Member]) -> Vec<String> {
    let all = quorate_server::missing_racks(before, after);
    all.into_iter().map(|(id, text)| format!("{id} {text}")).collect()
}

/// The newest state, from the side of a partition that hears most members.
pub(crate) fn newest(all: &Descriptions) -> Option<&Description> {
    let heard = |it: &Description| it.status.members.iter().filter(|it| it.verdict == "up").count();
    all.nodes.iter().flat_map(|it| &it.1).max_by_key(|it| (it.position(), heard(it)))
}

/// The seed may be behind, and name nodes that have left. What those say counts for nothing.
pub fn of_members(mut answers: Answers) -> Answers {
    let newest = answers.iter().flat_map(|(_, answer)| answer).max_by_key(|it| it.epoch);
    if let Some(members) = newest.map(|it| it.members.clone()) {
        answers.retain(|(id, _)| members.iter().any(|it| it.id == id.0));
    }
    answers
}

/// Names a node that runs, as its peers say, but is not among those that have answered.
pub fn unreached<'a>(
    running: impl Iterator<Item = &'a StatusReply> + Clone,
) -> Option<ClusterError> {
    let members = running.clone().flat_map(|status| &status.members);
    let mut silent = members.filter(|member| running.clone().all(|it| it.id != member.id));
    let member = silent.find(|member| member.verdict == "up")?;
    Some(ClusterError::Unreached { id: NodeId(member.id), at: member.grpc.clone() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_that_only_its_peers_reach_is_named() {
        let found = |verdict: &str| {
            let member = |id| MemberStatus { id, verdict: verdict.into(), ..Default::default() };
            let members = vec![member(1), member(3)];
            unreached([StatusReply { id: 1, members, ..Default::default() }].iter())
                .map(|it| it.to_string())
        };
        assert!(found("up").is_some_and(|why| why.starts_with("n3 is up")));
        assert_eq!(found("down"), None);
    }

    #[test]
    fn nodes_that_have_left_do_not_speak_for_the_cluster() {
        let answer = |id, epoch, members: &[u64]| {
            let member = |id: &u64| MemberStatus { id: *id, ..Default::default() };
            let members = members.iter().map(member).collect();
            (NodeId(id), Ok(StatusReply { id, epoch, members, ..Default::default() }))
        };
        let all = vec![answer(1, 3, &[2, 3]), answer(2, 5, &[3]), answer(3, 5, &[3])];
        assert_eq!(Vec::from_iter(of_members(all).iter().map(|it| it.0)), [NodeId(3)]);
    }
}
