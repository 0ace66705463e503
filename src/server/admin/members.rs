//! How nodes join and leave a cluster that runs.
//!
//! ```text
//!   new node ──ChangeMembers(who it is)──► a member
//!            ◄──connects to its address───     └──► the members agree on the next epoch
//!            ◄──the epoch and its members──
//!   keeps them, starts, and reads the ranges that it gains from their present owners
//! ```
//!
//! A node that is a member already gets the same answer. So a node may be killed at any moment
//! while it joins, and a member that has lost its disk comes back in the same way.

use crate::inbox::{Inbound, Report};
use crate::net::ask::{CONNECT_LIMIT, channel};
use crate::node::handle::{NodeHandle, STOPPING};
use crate::peers::admission::check_features;
use quorate_api::cluster::Hello;
use quorate_api::factor::Factor;
use quorate_api::guarantees::{self, Guarantees};
use quorate_api::{Failure, Outcome, Reply, shortened};
use quorate_folder::layout::Layout;
use quorate_protocol::Address;
use quorate_protocol::topology::{ClusterState, EpochState, TopologyChange};
use quorate_security::Connector;
use quorate_strategies::{Member, NodeId};
use quorate_wire::frame::{Kind, single};
use quorate_wire::{MemberStatus, MembersChange, MembersReply, Told};
use serde::{Deserialize, Serialize};
use std::net::ToSocketAddrs;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::AsyncReadExt;
use tokio::sync::{OwnedSemaphorePermit, oneshot};
use tokio::time::timeout;
use tonic::{Code, Status};

const NO_MAJORITY: &str = "A change of the members needs a majority of the first seven. Start \
                           all that are down; if their disks are lost, with empty folders. If they \
                           are gone for good, see `quorate cluster recover`";

/// Between two attempts to join.
pub const PAUSE: Duration = Duration::from_millis(500);

/// How long an operator's change waits for the previous one to settle.
const SETTLE_LIMIT: Duration = Duration::from_secs(10);

/// The `settings` of a request to join.
#[derive(Serialize, Deserialize)]
pub struct Applicant {
    #[serde(flatten)]
    pub layout: Layout,
    pub hello: Option<Hello>,
}

/// A node that has left hears nobody, so it would call all others down.
pub fn are_members(members: &ClusterState, own: NodeId, leaving: &[NodeId]) -> Result<(), Status> {
    if let Some(stranger) = leaving.iter().find(|id| !members.has(**id)) {
        return Err(Status::invalid_argument(format!("{stranger} is not a member")));
    }
    let why = || Status::unavailable(format!("{own} is not a member, or has left; ask a member"));
    members.has(own).then_some(()).ok_or_else(why)
}

/// A change cannot end while a member that stays is down.
pub fn are_up(
    members: &[quorate_protocol::MemberStatus],
    change: &TopologyChange,
) -> Result<(), Status> {
    let down = || members.iter().filter(|it| it.health.is_down()).map(|it| it.id);
    let Some(staying) = down().find(|id| !change.leave.contains(id)) else { return Ok(()) };
    let all = down().map(|id| id.to_string()).collect::<Vec<_>>().join(" ");
    let or = match down().count() {
        1 => "; without `sloppy`, `quorate cluster replace` also adds a new node in its place",
        _ => "",
    };
    Err(Status::unavailable(format!(
        "{staying} is down, and the change could not end without it; start it (with an empty \
         folder, if its disk is lost). If at least N nodes would remain, you may instead run \
         `quorate cluster leave {all}`{or}"
    )))
}

/// Carries out a change, and answers with the members after it.
pub async fn change(node: &NodeHandle, asked: MembersChange) -> Result<MembersReply, Status> {
    let short = |it: Status| Status::new(it.code(), shortened(it.message().to_string()));
    let report = node.report().await.ok_or_else(|| Status::unavailable(STOPPING))?;
    match &report.wait {
        Some(wait) => Err(super::founding::refusal(node, wait)),
        None => try_change(node, asked, *report).await.map_err(short),
    }
}

async fn try_change(
    node: &NodeHandle,
    asked: MembersChange,
    report: Report,
) -> Result<MembersReply, Status> {
    let stopping = || Status::unavailable(STOPPING);
    // A second cluster must neither grow nor hand out its fingerprint.
    report.node.outdated.map_or(Ok(()), |why| Err(Status::unavailable(why)))?;
    let members = report.members;
    let (named, known) = (asked.leave.len(), members.addresses.len());
    if named > known {
        let why = format!("{named} nodes are to leave, but the cluster has {known}");
        return Err(Status::invalid_argument(why));
    }
    let mut change =
        TopologyChange { cancel: asked.cancel, force: asked.force, ..TopologyChange::default() };
    let leaving = asked.leave.iter().copied().map(NodeId);
    if let Some(new) = &asked.join {
        check_applicant(node, &members, NodeId(new.id), &asked.settings)?;
        // A node that has joined, and asks again, has replaced the other one already.
        if let Some(new) = joining(&members, new)? {
            let busy = |_| Status::unavailable("other nodes ask to join at this moment");
            let turn = Arc::clone(&node.joins).try_acquire_owned().map_err(busy)?;
            let is_up = |it: &&quorate_protocol::MemberStatus| {
                asked.leave.contains(&it.id.0) && it.health.is_alive()
            };
            if let Some(healthy) = report.node.members.iter().find(is_up) {
                // Only a node that does not answer may turn out to be lost.
                let answers =
                    channel(&node.security.connector(), &healthy.grpc, CONNECT_LIMIT).await.is_ok();
                let code = if answers { Code::InvalidArgument } else { Code::FailedPrecondition };
                return Err(Status::new(
                    code,
                    format!(
                        "{} is up, and `replaces` is for a node that is lost; is that its `id`? To \
                     remove it, run `quorate cluster leave`",
                        healthy.id
                    ),
                ));
            }
            if members.addresses.len() == 1 {
                rule_out_founding(node)?;
            }
            call_back(node.security.connector(), new.0.id, &new.1.grpc, turn).await?;
            change.join.push(new);
            change.leave.extend(leaving);
        }
    } else {
        change.leave.extend(leaving);
    }
    if change != TopologyChange::default() {
        are_members(&members, node.shared.id(), &change.leave)?;
        if members.next.is_none() && !change.cancel {
            are_up(&report.node.members, &change)?;
        }
        decide(node, change, None).await.map_err(|it| it.status)?;
    }
    let report = node.report().await.ok_or_else(stopping)?;
    let state = EpochState::new(report.members, report.agreement).encode();
    Ok(MembersReply { state, fingerprint: node.shared.fingerprint() })
}

/// A single node needs nobody to found its cluster again, so it takes no member while it could.
fn rule_out_founding(node: &NodeHandle) -> Result<(), Status> {
    node.shared.founder.mark().map_err(|why| {
        let (own, id) = (node.shared.id(), node.shared.hello().cluster_id());
        let id = id.unwrap_or(node.shared.fingerprint());
        Status::invalid_argument(format!(
            "{own} would found a second cluster if it ever started without its data folder, and \
             cannot keep a mark against that ({why}). Restart {own} with `--set cluster_id={id}`, \
             keep that setting, and start the new node again"
        ))
    })
}

/// What a node says on its port until it has joined.
pub fn greeting(new: NodeId) -> Told {
    Told::Refused(format!("{new} asks to join a cluster; see its log"))
}

/// Requests count on a node from the moment at which it joins, so its address must be right.
async fn call_back(
    connector: Connector,
    new: NodeId,
    address: &str,
    turn: OwnedSemaphorePermit,
) -> Result<(), Status> {
    let expected = single(Kind::Told, &greeting(new));
    let mut found = vec![0; expected.len()];
    let name = address.to_string();
    let greeted = async {
        // A look-up cannot be cancelled, so it keeps the turn.
        let look_up = move || (name.to_socket_addrs(), turn);
        let (addresses, _turn) = tokio::task::spawn_blocking(look_up).await?;
        let mut stream = connector.connect(addresses?.as_slice(), Some(new), CONNECT_LIMIT).await?;
        std::io::Result::Ok(timeout(CONNECT_LIMIT, stream.read_exact(&mut found)).await)
    };
    let error = match greeted.await {
        Ok(Ok(Ok(_))) if found == expected[..] => return Ok(()),
        Err(error) | Ok(Ok(Err(error))) => error.to_string(),
        _ => "something else listens there, or nothing answers".to_string(),
    };
    Err(Status::failed_precondition(format!(
        "this member cannot reach {new} at {address}: {error}; its `grpc` must be an address that \
         leads the other nodes to it"
    )))
}

pub async fn decide(
    node: &NodeHandle,
    change: TopologyChange,
    factor: Option<Factor>,
) -> Result<(), Failed> {
    let stopping = || Status::unavailable(STOPPING);
    // A node that joins asks again by itself, and an emergency must not wait.
    if change.join.is_empty() && !change.cancel && !change.force {
        let settled = async {
            while node.report().await.is_some_and(|it| it.is_settling) {
                tokio::time::sleep(PAUSE / 10).await;
            }
        };
        // After that, the refusal says what it has waited for.
        let _ = timeout(SETTLE_LIMIT, settled).await;
    }
    let (reply, answered) = oneshot::channel();
    let sent = node.inbox.send(Inbound::Change { change, factor, reply }).await;
    sent.map_err(|_| stopping())?;
    let Reply::Failed(failure) = answered.await.map_err(|_| Failed::unknown(stopping()))? else {
        return Ok(());
    };
    Err(match failure {
        Failure::Invalid(_) => Status::invalid_argument(failure.to_string()).into(),
        Failure::TooFewReplicas { .. } => {
            Status::unavailable(format!("{failure}. {NO_MAJORITY}")).into()
        }
        Failure::Overloaded { what } => Status::unavailable(what).into(),
        _ => {
            let open = "The change may still take place: see `quorate status` in some seconds";
            Failed::unknown(Status::unavailable(format!("{failure}. {open}")))
        }
    })
}

/// Why a change of the members or of the factor has failed, and whether it may take effect.
pub struct Failed {
    pub status: Status,
    pub outcome: Outcome,
}

impl Failed {
    pub fn unknown(status: Status) -> Failed {
        Failed { status, outcome: Outcome::Unknown }
    }
}

/// For a failure before anything was proposed.
impl From<Status> for Failed {
    fn from(status: Status) -> Failed {
        Failed { status, outcome: Outcome::NotDone }
    }
}

fn check_applicant(
    node: &NodeHandle,
    members: &ClusterState,
    id: NodeId,
    settings: &str,
) -> Result<(), Status> {
    let theirs: Applicant = quorate_schema::json::read(settings).map_err(|error| {
        Status::invalid_argument(format!("the settings of the new node: {error}"))
    })?;
    let own = node.shared.hello();
    let hello = Hello::check_release(theirs.hello.as_ref());
    let hello = hello.map_err(|why| Status::invalid_argument(why.to_string()))?;
    own.common_format(hello).map_err(Status::invalid_argument)?;
    let supported = check_features(&own, id, hello);
    supported.map_err(|why| Status::invalid_argument(why.to_string()))?;
    let file = &theirs.layout.shared;
    let conflict = match (&own.agreement, &hello.node) {
        (Some(agreed), Some(info)) => file.mismatch(&agreed.settings).or_else(|| {
            let keyspaces = agreed.settings.all_keyspaces();
            let (conflict, factor) =
                (&node.config.cluster.strategies.conflict, agreed.settings.factor());
            let why_unusable = |defaults| {
                let all =
                    guarantees::of(&keyspaces, conflict, &factor, &members.members, &[defaults]);
                all.iter().find_map(Guarantees::why_unusable)
            };
            // A recovery can leave the members with such levels, until new nodes have joined.
            let is_shared = why_unusable(node.config.cluster.replication.defaults()).is_some();
            why_unusable(info.defaults).filter(|_| !is_shared)
        }),
        // A node of an earlier release checks its file like this at each start.
        (Some(agreed), None) => file.conflicts_with(&agreed.settings, agreed.revision > 1),
        // Without an agreement, the new node goes by its file, which must have the same keyspaces.
        (None, _) if file.all_keyspaces() != node.keyspaces() => {
            Some("`cluster.keyspaces` or `cluster.replication.linearizable` differs".to_string())
        }
        (None, _) => file.conflicts_with(&Layout::of(&node.config).shared, false),
    };
    let Some(changes) = conflict else { return Ok(()) };
    // A new cluster is about to agree.
    let may_pass =
        own.agreement.is_none() && file.mismatch(&Layout::of(&node.config).shared).is_none();
    let code = if may_pass { Code::FailedPrecondition } else { Code::InvalidArgument };
    Err(Status::new(code, format!("the new node must have the settings of the cluster: {changes}")))
}

/// The new member. None: it is one already.
fn joining(
    members: &ClusterState,
    new: &MemberStatus,
) -> Result<Option<(Member, Address)>, Status> {
    let (id, address) =
        (NodeId(new.id), Address { grpc: new.grpc.clone(), http: new.http.clone() });
    if members.is_recovering() && members.removed.contains(&id) {
        return Err(Status::invalid_argument(format!(
            "{id} was lost; give the new node another `id`"
        )));
    }
    if members.has(id) {
        let known = members.addresses.iter().find(|(other, _)| *other == id);
        return match known {
            Some((_, known)) if *known != address => Err(Status::invalid_argument(format!(
                "{id} is a member already, at {}; give the new node another `id`",
                known.grpc
            ))),
            _ => Ok(None),
        };
    }
    if let Some((other, _)) = members.addresses.iter().find(|(_, known)| {
        [&known.grpc, &known.http].iter().any(|it| [&address.grpc, &address.http].contains(it))
    }) {
        return Err(Status::invalid_argument(format!(
            "{other} has the address of the new node; to keep the address, start {other} itself \
             with an empty data folder"
        )));
    }
    let member = Member {
        id,
        weight: new.weight.max(1),
        rack: new.rack.clone(),
        data_center: new.data_center.clone(),
    };
    check_location(&members.members, &member).map_err(Status::invalid_argument)?;
    Ok(Some((member, address)))
}

/// A node without a location would be alone in a nameless one, and could get a copy of every key.
///
/// # Errors
/// If all members name a data centre or a rack, and the new one does not.
pub fn check_location(members: &[Member], new: &Member) -> Result<(), String> {
    let check = |field: &str, of: fn(&Member) -> &str| match members.iter().map(of).min() {
        Some(name) if !name.is_empty() && of(new).is_empty() => Err(format!(
            "all members have a `{field}`, and {} has none; name one in its file, or as in \
             `--{} {name}`",
            new.id,
            field.replace('_', "-")
        )),
        _ => Ok(()),
    };
    check("data_center", |it| &it.data_center).and(check("rack", |it| &it.rack))
}
