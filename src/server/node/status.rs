//! How a node describes itself and its members to clients and operators.

use super::handle::NodeHandle;
use super::space;
use crate::inbox::Report;
use quorate_api::cluster::{NodeInfo, portable_partitioning};
use quorate_api::condition::Condition;
use quorate_config::NodeConfig;
use quorate_protocol::availability::Witness;
use quorate_protocol::{Health, MemberChange};
use quorate_strategies::{Member, NodeId};
use quorate_wire::{HotKey, MemberStatus, StatusReply};
use std::time::Duration;

impl NodeHandle {
    /// Members, their health and what they own: for clients that route requests, and for operators.
    pub async fn status(&self, report: &Report) -> StatusReply {
        let status = &report.node;
        let cluster = &self.config.cluster;
        let strategies = &cluster.strategies;
        let json = |value: serde_json::Result<String>| value.unwrap_or_default();
        let stored = self.engine_stats(Duration::from_millis(200)).await;
        let hot_keys = report.driver.hot_keys.iter().cloned();
        let open_us = status.unacknowledged.values().chain(&status.unseen_copies_us);
        let excluded = report.exclusion.as_ref();
        let takes_no_writes = match self.shared.why_not_ready() {
            Some(why @ (quorate_api::READ_ONLY | crate::storage::HANGS)) => {
                Some(why.replace("this node ", ""))
            }
            Some(why @ quorate_protocol::CLOCK_AHEAD) => Some(format!("says: {why}")),
            _ => None,
        };
        StatusReply {
            fingerprint: self.shared.fingerprint(),
            id: status.id.0,
            incarnation: status.incarnation,
            epoch: status.epoch,
            ready: status.ready
                && !self.storage.hangs()
                && self.shared.is_open()
                && !self.shared.is_stopping(),
            members: status.members.iter().map(|it| member_status(it, report)).collect(),
            partitioning: portable_partitioning(&strategies.partitioning).to_string(),
            replicas: status.replicas as u32,
            conflict: json(serde_json::to_string(&strategies.conflict)),
            compaction: json(serde_json::to_string(&strategies.compaction)),
            detection: json(serde_json::to_string(&strategies.detection)),
            handoff: json(serde_json::to_string(&strategies.handoff)),
            repair: json(serde_json::to_string(&strategies.repair)),
            engine: json(serde_json::to_string(&cluster.sized_engine())),
            version: env!("CARGO_PKG_VERSION").to_string(),
            data_bytes: stored.memtable_bytes
                + stored.table_bytes
                + stored.value_bytes.saturating_sub(stored.dead_value_bytes),
            behind: status.behind.iter().map(|(id, _)| id.0).collect(),
            comparing: status.is_comparing,
            differing_keys: status.counters.differing_keys,
            behind_for_ms: status.behind.iter().map(|(_, for_us)| for_us / 1_000).collect(),
            hints_dropped: status.counters.hints_dropped,
            hints_paused: status.hints_paused,
            oldest_write_ms: open_us.max().map_or(0, |us| us / 1_000 + 1),
            problem: self
                .storage
                .problem()
                .or_else(|| space::problem(status.space).map(str::to_string))
                .or(takes_no_writes)
                .or_else(|| report.wait.as_ref().map(ToString::to_string))
                .or(excluded.map(|why| format!("cannot link to most members: {why}")))
                .or_else(|| report.awaits_admission.then(|| super::losses::UNADMITTED.into()))
                .or_else(|| waits_for_data(status))
                .unwrap_or_default(),
            hot_keys: hot_keys.map(|(key, share)| HotKey { key, share }).collect(),
        }
    }
}

fn waits_for_data(status: &quorate_protocol::Status) -> Option<String> {
    if let Some(what) = status.outdated {
        return Some(format!("is outdated: {what}"));
    }
    let unheard = status.members.iter().find(|it| it.health == Health::Unheard);
    if let Some(unheard) = unheard.filter(|_| !status.ready) {
        return Some(format!(
            "has just started, and waits to hear from {} (see its log)",
            unheard.id
        ));
    }
    let down = status.members.iter().find(|it| status.has_empty_disk && it.health.is_down())?.id;
    Some(format!(
        "has a new, empty or restored disk, and may need the data of {down}, which it does not \
         hear. If {down} runs, the logs of both say why. If the data of {down} is lost, start it \
         with an empty folder. If enough nodes have their data, it can also leave, once no node \
         joins: `quorate cluster leave --force {down}`"
    ))
}

fn member_status(status: &quorate_protocol::MemberStatus, report: &Report) -> MemberStatus {
    let score = if let Health::Suspect(score) = status.health { score } else { 0.0 };
    let resizes = report.agreement.as_ref().is_some_and(|it| it.next_factor.is_some())
        || super::racks::is_rebalancing(report)
        || super::racks::relocated(&report.members).any(|it| it.id == status.id);
    let Member { id, weight, rack, data_center } = status.member.clone();
    MemberStatus {
        id: id.0,
        incarnation: status.incarnation,
        grpc: status.grpc.clone(),
        http: status.http.clone(),
        verdict: status.health.name().to_string(),
        score,
        weight,
        rack,
        data_center,
        owns_first: status.share.primary,
        owns_any: status.share.replica,
        epoch: status.epoch,
        change: match status.change {
            MemberChange::Stays if resizes => "resizing".to_string(),
            MemberChange::Stays => String::new(),
            MemberChange::Joins => "joining".to_string(),
            MemberChange::Leaves => "leaving".to_string(),
        },
    }
}

/// What a node says about itself, as far as its file tells.
pub fn own_info(config: &NodeConfig) -> NodeInfo {
    let own = config.members.iter().find(|it| it.id == config.id).map(|it| it.grpc.to_string());
    NodeInfo::new(own.unwrap_or_default(), config.cluster.replication.defaults())
}

/// Which reads and writes work here: the protocol's answer, and what only the server knows.
pub fn condition(node: &NodeHandle, report: &Report) -> Condition {
    let mut condition = report.condition.clone();
    condition.is_closed |= !node.shared.is_open() || node.shared.is_stopping();
    condition.is_read_only |= node.storage.hangs();
    condition
}

/// Reads a member's answer. One of release 0.4.0 does not tell whether its disk takes writes.
pub fn witness(status: &StatusReply, info: &NodeInfo) -> Witness {
    let living = [Health::Up, Health::Suspect(0.0)].map(Health::name);
    let alive = status.members.iter().filter(|it| living.contains(&&it.verdict[..]));
    let condition = info.condition.clone().unwrap_or_else(|| Condition {
        is_closed: info.is_seeking || info.is_listening,
        is_outdated: info.is_fenced,
        lacks_all: info.is_rebuilding,
        is_unclear: !status.problem.is_empty(),
        ..Condition::default()
    });
    let alive = alive.map(|it| NodeId(it.id)).collect();
    Witness { id: NodeId(status.id), alive, defaults: info.defaults, condition }
}
