//! What each route, RPC, frame and operation requires. The matches have no catch-all arm, so a new
//! variant does not compile without a rule.

use axum::http::Method;
use quorate_api::atomic::Update;
use quorate_api::{Operation, Request};
use quorate_security::Role;
use quorate_wire::{Ask, MembersChange};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// A health check: open to anyone, and served from the reserve of the budget.
    Probe,
    /// The same content on every node: open to anyone.
    Static,
    /// Figures without keys, for a monitor that runs under its own account or on another machine.
    /// With users it is like the next one.
    Metrics,
    /// Describes the cluster: any authenticated user.
    User,
    /// Any authenticated user; each request in it is then checked by [`of_request`].
    Keys,
    /// Changes the cluster: the role admin for all keys. Logged.
    Admin,
    /// The same role, for what is not yet known to change anything. Only a refusal is logged.
    /// A node that has left may ask this much, since that is how it learns of its removal.
    AdminQuery,
}

/// HTTP routes as the router names them, and gRPC methods.
pub(super) const ROUTES: &[(&str, &str, Rule)] = &[
    ("GET", "/v1/kv/{key}", Rule::Keys),
    ("PUT", "/v1/kv/{key}", Rule::Keys),
    ("DELETE", "/v1/kv/{key}", Rule::Keys),
    ("POST", "/v1/kv/{key}/increment", Rule::Keys),
    ("GET", "/v1/kv/", Rule::Keys),
    ("PUT", "/v1/kv/", Rule::Keys),
    ("DELETE", "/v1/kv/", Rule::Keys),
    ("GET", "/v1/status", Rule::User),
    ("GET", "/metrics", Rule::Metrics),
    ("GET", "/v1/admin/compact", Rule::Admin),
    ("POST", "/v1/admin/compact", Rule::Admin),
    ("PUT", "/v1/faults", Rule::Admin),
    ("POST", "/v1/batch", Rule::Keys),
    ("GET", "/v1/ring", Rule::User),
    ("GET", "/", Rule::Static),
    ("GET", "/openapi.json", Rule::Static),
    ("GET", "/v1/kv", Rule::Keys),
    ("PUT", "/v1/kv/{key}/record", Rule::Keys),
    ("GET", "/v1/sets/{key}", Rule::Keys),
    ("POST", "/v1/sets/{key}", Rule::Keys),
    ("GET", "/v1/keyspaces", Rule::User),
    ("POST", "/v1/keyspaces", Rule::Admin),
    ("PATCH", "/v1/keyspaces/{name}", Rule::Admin),
    ("DELETE", "/v1/keyspaces/{name}", Rule::Admin),
    ("GET", "/v1/replication", Rule::User),
    ("PUT", "/v1/replication", Rule::Admin),
    ("GET", "/health/live", Rule::Probe),
    ("GET", "/health/ready", Rule::Probe),
    ("GET", "/health/serving", Rule::Probe),
    ("GET", "/v1/activity", Rule::User),
    ("RPC", "/quorate.v1.Store/Call", Rule::Keys),
    ("RPC", "/quorate.v1.Store/Session", Rule::Keys),
    ("RPC", "/quorate.v1.Store/Status", Rule::User),
    ("RPC", "/quorate.v1.Store/ChangeMembers", Rule::AdminQuery),
    ("RPC", "/grpc.health.v1.Health/Check", Rule::Probe),
    ("RPC", "/grpc.health.v1.Health/Watch", Rule::Probe),
    ("RPC", "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", Rule::User),
    ("RPC", "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", Rule::User),
    ("RPC", "/quorate.v1.Counters/Increment", Rule::Keys),
    ("RPC", "/quorate.v1.Scans/Scan", Rule::Keys),
    ("RPC", "/quorate.v1.BoundedScans/Scan", Rule::Keys),
    ("RPC", "/quorate.v1.Keyspaces/ListKeyspaces", Rule::User),
    ("RPC", "/quorate.v1.Keyspaces/CreateKeyspace", Rule::Admin),
    ("RPC", "/quorate.v1.KeyspaceChanges/AlterKeyspace", Rule::Admin),
    ("RPC", "/quorate.v1.KeyspaceChanges/DropKeyspace", Rule::Admin),
    ("RPC", "/quorate.v1.Replication/GetFactor", Rule::User),
    ("RPC", "/quorate.v1.Replication/SetFactor", Rule::Admin),
    ("RPC", "/quorate.v1.Compaction/Compact", Rule::Admin),
    ("RPC", "/quorate.v1.Founding/Init", Rule::Admin),
];

fn find(method: &str, path: &str) -> Option<Rule> {
    ROUTES.iter().find(|it| (it.0, it.1) == (method, path)).map(|it| it.2)
}

/// `route` is the pattern that the router has matched. Without one, the answer is a 404.
pub fn of_route(method: &Method, route: Option<&str>) -> Option<Rule> {
    let Some(route) = route else { return Some(Rule::User) };
    let method = if method == Method::HEAD { "GET" } else { method.as_str() };
    find(method, if route.starts_with("/api/v1/") { &route["/api".len()..] } else { route })
}

pub fn of_rpc(path: &str) -> Option<Rule> {
    find("RPC", path)
}

pub(super) fn of_ask(ask: &Ask) -> Rule {
    match ask {
        Ask::Status | Ask::Compact { start: false } => Rule::User,
        Ask::Members(change) if *change == MembersChange::default() => Rule::AdminQuery,
        Ask::Members(_)
        | Ask::SetFactor(_)
        | Ask::Repair
        | Ask::Hints { .. }
        | Ask::Scrub
        | Ask::Compact { start: true }
        | Ask::CreateKeyspace(_)
        | Ask::Order(_) => Rule::Admin,
    }
}

/// The role that a request needs, and a prefix of every key that it can touch.
pub(super) fn of_request(request: &Request) -> (Role, &[u8]) {
    let role = match request.operation.unguarded() {
        // The request's key only says where the page starts.
        Operation::Scan(scan) => return (Role::Read, &scan.prefix),
        Operation::Get | Operation::GetNewest => Role::Read,
        Operation::Atomic(it) if matches!(&it.update, Update::Program(it) if it.only_reads) => {
            Role::Read
        }
        Operation::Put { .. }
        | Operation::Delete
        | Operation::Increment(_)
        | Operation::Sum(_)
        | Operation::Set(_)
        | Operation::Atomic(_) => Role::Write,
        // A record can claim any version.
        Operation::Restore(_) => Role::Admin,
        // Nothing puts a guard into another.
        Operation::Guarded(_) => Role::Admin,
    };
    (role, &request.key)
}
