//! The nodes agree on the members of the cluster, one epoch after the other.
//!
//! ```text
//!   epoch 1   members n1 n2 n3
//!   epoch 2   members n1 n2 n3, next n1 n2 n3 n4      ranges move to n4
//!   epoch 3   members n1 n2 n3 n4                     n4 holds all that it owns
//! ```
//!
//! Each epoch is a linearizable key that is written only once: the put requires that the key has no
//! value yet. A committee decides on it, the first members of the previous epoch. So two changes at
//! the same time cannot both happen.
//!
//! While ranges move, a read and a write need their level among the old owners and also among the
//! new owners, as in Raft's joint consensus. If a new owner lacks what a read finds, it is
//! repaired. The nodes that gain ranges read them from the others, and tell by gossip when they
//! have them. Then the old members decide the next epoch.
//!
//! A node that receives a message of an older epoch sends its own state back. If a replica is in
//! another epoch, it refuses the request, and the coordinator tries again after a pause.

pub use super::storage::SYSTEM_PREFIX;

use crate::{Address, Settings};
use bytes::Bytes;
use quorate_api::Failure;
use quorate_api::cluster::Agreement;
use quorate_api::factor::Factor;
use quorate_api::recovery::Recovery;
use quorate_strategies::{Member, NodeId, Topology};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The members of one epoch.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterState {
    pub epoch: u64,
    pub members: Vec<Member>,
    /// The members of the next epoch, while ranges move.
    pub next: Option<Vec<Member>>,
    pub addresses: Vec<(NodeId, Address)>,
    /// Nodes that have left. Their ids are never used again. During a recovery the lost nodes are
    /// here, and also among the `members`, whose placement says where the remaining copies are.
    #[serde(default)]
    pub removed: BTreeSet<NodeId>,
    #[serde(default)]
    pub lost: Lost,
}

/// All that is agreed in one epoch. Its JSON is also a valid [`ClusterState`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct EpochState {
    #[serde(flatten)]
    pub members: ClusterState,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agreement: Option<Agreement>,
}

impl EpochState {
    pub fn new(members: ClusterState, agreement: Option<Agreement>) -> Self {
        EpochState { members, agreement }
    }

    pub fn encode(&self) -> Bytes {
        serde_json::to_vec(self).unwrap_or_default().into()
    }

    pub fn recoveries(&self) -> &[Recovery] {
        self.agreement.as_ref().map_or(&[], |it| &it.recoveries)
    }
}

/// What a change of the members does without.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lost {
    /// Leaving nodes that were down when the change was asked for.
    pub nodes: BTreeSet<NodeId>,
    /// The operator accepts that acknowledged writes are lost with the leaving nodes.
    pub is_forced: bool,
}

/// What an operator wants changed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TopologyChange {
    pub join: Vec<(Member, Address)>,
    pub leave: Vec<NodeId>,
    /// Take back the change for which ranges still move. A node that must receive some may be lost.
    pub cancel: bool,
    /// Let nodes leave although acknowledged writes may be lost with them. This also gets a change
    /// going that waits for them.
    pub force: bool,
}

impl ClusterState {
    pub fn of(settings: &Settings) -> ClusterState {
        ClusterState {
            epoch: settings.topology.epoch,
            members: settings.topology.members.clone(),
            next: settings.next.as_ref().map(|next| next.members.clone()),
            addresses: settings.addresses.iter().map(|(id, at)| (*id, at.clone())).collect(),
            removed: settings.removed.clone(),
            lost: settings.lost.clone(),
        }
    }

    /// Puts this state into the settings of a node.
    pub fn apply(&self, settings: &mut Settings) {
        settings.topology = Topology::new(self.epoch, self.members.clone());
        settings.next = self.next.clone().map(|members| Topology::new(self.epoch, members));
        settings.addresses = self.addresses.iter().cloned().collect();
        settings.removed = self.removed.clone();
        settings.lost = self.lost.clone();
    }

    /// The state in which ranges begin to move.
    pub(crate) fn changed(
        &self,
        change: TopologyChange,
        factor: &Factor,
    ) -> Result<ClusterState, Failure> {
        if change.cancel {
            let nothing = || Failure::Invalid("no membership change is in progress".to_string());
            return match self.next {
                Some(_) if self.is_recovering() => Err(Failure::Invalid(
                    "a recovery cannot be cancelled; if another node is lost, name it in \
                     `quorate cluster recover`"
                        .to_string(),
                )),
                Some(_) => Ok(self.ended(self.members.clone())),
                None => Err(nothing()),
            };
        }
        if self.next.is_some() {
            if change.force && self.leaving() == change.leave.iter().copied().collect() {
                return Ok(ClusterState { epoch: self.epoch + 1, ..self.clone() });
            }
            let what =
                "a membership change is still moving data (run `quorate cluster wait`; if a node \
                 is down, start it, run `quorate cluster cancel`, or name all leaving nodes with \
                 `--force`)"
                    .to_string();
            return Err(Failure::Overloaded { what });
        }
        if let Some((member, _)) =
            change.join.iter().find(|(member, _)| self.removed.contains(&member.id))
        {
            let id = member.id;
            return Err(Failure::Invalid(format!("{id} has left; give the new node another `id`")));
        }
        let most = Member::MAX_WEIGHT;
        let is_wrong = |member: &Member| !(1..=most).contains(&member.weight);
        if let Some((member, _)) = change.join.iter().find(|(member, _)| is_wrong(member)) {
            let weight = member.weight;
            return Err(Failure::Invalid(format!("weight {weight}; allowed: 1 to {most}")));
        }
        let is_member = |id: NodeId| self.members.iter().any(|member| member.id == id);
        if let Some((member, _)) = change.join.iter().find(|(member, _)| is_member(member.id)) {
            return Err(Failure::Invalid(format!("{} is a member already", member.id)));
        }
        if let Some(id) = change.leave.iter().find(|id| !is_member(**id)) {
            return Err(Failure::Invalid(format!("{id} is not a member")));
        }
        let stay = self.members.iter().filter(|member| !change.leave.contains(&member.id));
        let joining = change.join.iter().map(|(member, _)| member);
        let next: Vec<Member> = stay.chain(joining).cloned().collect();
        if let (Factor::PerCenter(_), Err(why)) = (factor, factor.check(&next)) {
            let or = "see `quorate cluster set` and `quorate cluster replace`";
            return Err(Failure::Invalid(format!("after this change, {why}; {or}")));
        }
        let n = factor.total();
        if next.len() < n {
            let (left, or) = (next.len(), "for a lost node, see `quorate cluster replace`");
            let why = format!("{left} nodes would remain, but {n} copies need {n}; {or}");
            return Err(Failure::Invalid(why));
        }
        let mut addresses: BTreeMap<_, _> = self.addresses.iter().cloned().collect();
        addresses.extend(change.join.into_iter().map(|(member, at)| (member.id, at)));
        let addresses = addresses.into_iter().collect();
        let (epoch, members) = (self.epoch + 1, self.members.clone());
        let removed = self.removed.clone();
        Ok(ClusterState {
            epoch,
            members,
            next: Some(next),
            addresses,
            removed,
            lost: Lost::default(),
        })
    }

    /// The members that are none after the change.
    pub(crate) fn leaving(&self) -> BTreeSet<NodeId> {
        let next = self.next.as_ref().unwrap_or(&self.members);
        let ids = self.members.iter().map(|it| it.id);
        ids.filter(|id| next.iter().all(|it| it.id != *id)).collect()
    }

    /// Whether ranges move away from members that a recovery has given up.
    pub fn is_recovering(&self) -> bool {
        self.members.iter().any(|it| self.removed.contains(&it.id))
    }

    /// The members and the joining nodes that are left without the `lost` ones.
    pub(crate) fn survivors(&self, lost: &BTreeSet<NodeId>) -> Vec<Member> {
        let all = self.members.iter().chain(self.next.iter().flatten());
        let left = all.filter(|it| !lost.contains(&it.id) && !self.removed.contains(&it.id));
        BTreeMap::from_iter(left.map(|it| (it.id, it.clone()))).into_values().collect()
    }

    /// The state in which the survivors take over all ranges. It replaces a change in progress.
    pub(crate) fn recovered(&self, lost: &BTreeSet<NodeId>) -> ClusterState {
        let (next, removed) = (self.survivors(lost), &self.removed | lost);
        let ids = BTreeSet::from_iter(self.members.iter().map(|it| it.id));
        let is_known = |id: &NodeId| ids.contains(id) || !removed.contains(id);
        ClusterState {
            epoch: self.epoch + 1,
            members: self.members.clone(),
            next: Some(next),
            addresses: self.addresses.iter().filter(|it| is_known(&it.0)).cloned().collect(),
            lost: Lost { nodes: &ids & &removed, is_forced: true },
            removed,
        }
    }

    /// The state after all ranges have moved.
    pub(crate) fn moved(&self) -> Option<ClusterState> {
        Some(self.ended(self.next.clone()?))
    }

    /// The state in which these are the members, and no ranges move.
    fn ended(&self, members: Vec<Member>) -> ClusterState {
        let stays = |id: &NodeId| members.iter().any(|member| member.id == *id);
        let (stay, leave): (Vec<_>, Vec<_>) =
            self.addresses.iter().cloned().partition(|(id, _)| stays(id));
        let removed = self.removed.iter().copied().chain(leave.into_iter().map(|(id, _)| id));
        let removed = removed.collect();
        ClusterState {
            epoch: self.epoch + 1,
            members,
            next: None,
            addresses: stay,
            removed,
            lost: Lost::default(),
        }
    }

    /// Whether a node is a member, or becomes one.
    pub fn has(&self, id: NodeId) -> bool {
        self.members.iter().chain(self.next.iter().flatten()).any(|member| member.id == id)
    }

    pub fn encode(&self) -> Bytes {
        serde_json::to_vec(self).unwrap_or_default().into()
    }
}

pub(crate) fn epoch_key(epoch: u64) -> Bytes {
    [SYSTEM_PREFIX, format!("epoch/{epoch}").as_bytes()].concat().into()
}

pub(crate) fn agreement_key(epoch: u64) -> Bytes {
    [SYSTEM_PREFIX, format!("agreement/{epoch}").as_bytes()].concat().into()
}

/// The system keys on which the committee of an epoch votes.
pub(crate) fn open_keys(epoch: u64) -> [Bytes; 2] {
    [agreement_key(epoch), epoch_key(epoch + 1)]
}
