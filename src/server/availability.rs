//! What a member contributes to the answer which reads and writes work.

use crate::handle::NodeHandle;
use crate::inbox::Report;
use quorate_api::cluster::NodeInfo;
use quorate_api::internal::condition::Condition;
use quorate_protocol::Health;
use quorate_protocol::availability::Witness;
use quorate_strategies::NodeId;
use quorate_wire::StatusReply;

/// That of the protocol, and what only the server knows.
pub(crate) fn condition(node: &NodeHandle, report: &Report) -> Condition {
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
