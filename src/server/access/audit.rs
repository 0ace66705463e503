//! The audit log: every admin action, and a sample of the refusals.

use super::Caller;
use crate::system::clocks::wall_us;
use quorate_api::shortened;
use quorate_wire::Ask;
use std::fmt::{Arguments, Display};
use std::net::SocketAddr;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use tracing::field;

/// In the words of the command line.
pub fn describe(ask: &Ask) -> String {
    let leaving = |ids: &[u64], force: bool| {
        let ids = String::from_iter(ids.iter().map(|id| format!(" leave n{id}")));
        ids + if force { " --force" } else { "" }
    };
    match ask {
        Ask::Status => "status".into(),
        Ask::Repair => "cluster repair".into(),
        Ask::Scrub => "cluster scrub".into(),
        Ask::Order(order) => order.to_string(),
        Ask::Compact { .. } => "cluster compact".into(),
        Ask::Hints { pause: true } => "hints pause".into(),
        Ask::Hints { pause: false } => "hints resume".into(),
        Ask::CreateKeyspace(it) => format!("keyspace create {} --prefix {}", it.name, it.prefix),
        Ask::SetFactor(it) => format!("cluster set n {}{}", it.n, leaving(&it.leave, it.force)),
        Ask::Members(it) => {
            let join = it.join.as_ref().map(|new| format!(" join n{} at {}", new.id, new.grpc));
            let cancel = if it.cancel { " cancel" } else { "" };
            format!("cluster{cancel}{}{}", join.unwrap_or_default(), leaving(&it.leave, it.force))
        }
    }
}

pub fn note_action(caller: &Caller, action: Arguments, allowed: bool) {
    let user = caller.user().or_else(|| caller.remote.subject.as_ref().map(ToString::to_string));
    let (from, action) = (caller.remote.address.map(field::display), shortened(action.to_string()));
    tracing::info!(target: "quorate_audit", user, from, action, allowed, "admin action");
}

/// Logs one refusal a second at most, so that a stranger cannot fill the disk.
pub fn note_denial(from: Option<SocketAddr>, why: &dyn Display) {
    static TOTAL: AtomicU64 = AtomicU64::new(0);
    static LOGGED_S: AtomicU64 = AtomicU64::new(0);
    let (total, now_s) = (TOTAL.fetch_add(1, Relaxed) + 1, wall_us() / 1_000_000);
    if LOGGED_S.swap(now_s, Relaxed) != now_s {
        let from = from.map(field::display);
        tracing::warn!(target: "quorate_audit", from, total, "access refused: {why}");
    }
}
