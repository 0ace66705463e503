//! How a new node asks to join a cluster that runs. `admin::members` has the side of the member.

use super::health::answer_each;
use crate::access::Remote;
use crate::access::security::Security;
use crate::admin::members::{Applicant, PAUSE, greeting};
use crate::net::ask::{QUESTION_LIMIT, ask, receive};
use crate::net::listener::Listener;
use crate::node::status::own_info;
use futures_util::future::LocalBoxFuture;
use parking_lot::Mutex;
use quorate_api::cluster::Hello;
use quorate_api::{Header, Message};
use quorate_config::NodeConfig;
use quorate_folder::layout::Layout;
use quorate_protocol::topology::EpochState;
use quorate_security::{Connector, Stream};
use quorate_strategies::NodeId;
use quorate_wire::frame::{Frames, Kind, single};
use quorate_wire::{MemberStatus, MembersChange};
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tonic::{Code, Status};

const CHANGE_LIMIT: Duration = Duration::from_secs(10);

/// A node that was just lost is still up for some attempts, and a new name may not resolve at once.
/// After so many, the id or the address was a mistake.
const ATTEMPTS_IN_DOUBT: u32 = 20;

/// The most that the first frame of a peer's link may have.
const HELLO_BYTES: u64 = 1 << 20;

/// The addresses of the nodes that have called this one as their member.
pub type Callers = Arc<Mutex<BTreeMap<NodeId, String>>>;

/// How a member identifies its cluster.
#[derive(Clone, Copy)]
struct ClusterName {
    id: Option<u64>,
    /// Node files from before the cluster had an id have this as their `cluster_id`.
    fingerprint: u64,
}

impl ClusterName {
    fn shown(self) -> u64 {
        self.id.unwrap_or(self.fingerprint)
    }

    fn is_called(self, name: u64) -> bool {
        self.id == Some(name) || self.fingerprint == name
    }
}

/// The addresses to ask. Only the id of its cluster lets a node trust a caller.
fn seeds(config: &NodeConfig, callers: &Callers) -> Vec<String> {
    let called = callers.lock().clone().into_values().filter(|_| config.cluster_id.is_some());
    config.join.iter().map(ToString::to_string).chain(called).collect()
}

/// Asks the members that the configuration names, in turn, until one lets this node join.
///
/// # Errors
/// If this node cannot join whoever is asked.
pub async fn join(config: &NodeConfig, callers: &Callers) -> Result<(u64, EpochState), String> {
    let hello = Some(Hello { node: Some(own_info(config).into()), ..Hello::new(None) });
    let applicant = Applicant { layout: Layout::of(config), hello };
    let change = MembersChange {
        cancel: false,
        force: false,
        join: config.members.iter().find(|member| member.id == config.id).map(|member| {
            MemberStatus {
                id: member.id.0,
                grpc: member.grpc.to_string(),
                http: member.http.to_string(),
                weight: member.weight,
                rack: member.rack.clone(),
                data_center: member.data_center.clone(),
                ..MemberStatus::default()
            }
        }),
        settings: serde_json::to_string(&applicant).unwrap_or_default(),
        leave: config.replaces.iter().map(|replaced| replaced.0).collect(),
    };
    let (mut logged, mut in_doubt) = (BTreeSet::new(), 0);
    let cluster_id = cluster_id(config).await?;
    let connector = &connector(config)?;
    let rounds = std::iter::repeat_with(|| seeds(config, callers));
    for address in rounds.take_while(|it| !it.is_empty()).flatten() {
        let asked = async {
            let found = cluster_at(connector, &address).await?;
            if let Some(own) = cluster_id.filter(|own| !found.is_called(*own)) {
                let found = found.shown();
                let why = format!(
                    "that node is of the cluster {found}, and `cluster_id` is {own}; if that \
                     cluster is meant, correct the file of this node, and start it again"
                );
                return Err(Status::unavailable(why));
            }
            ask(connector, &address, change.clone(), CHANGE_LIMIT).await
        };
        let error = match asked.await {
            Ok(reply) => {
                let members = quorate_schema::json::read(&reply.state);
                let members = members.map_err(|error| format!("{address}: {error}"))?;
                return Ok((reply.fingerprint, members));
            }
            Err(it) if matches!(it.code(), Code::InvalidArgument | Code::PermissionDenied) => {
                return Err(format!("{address}: {}", it.message()));
            }
            Err(status) => {
                in_doubt += u32::from(status.code() == Code::FailedPrecondition);
                format!("{address}: {}", status.message())
            }
        };
        if in_doubt == ATTEMPTS_IN_DOUBT {
            return Err(error);
        }
        if logged.insert(error.clone()) {
            tracing::warn!("cannot join yet: {error}");
        }
        tokio::time::sleep(PAUSE).await;
    }
    Err("`join` names no member".to_string())
}

/// The cluster that a node is to join. None: its file does not say, and no member answers.
///
/// # Errors
/// If nodes of several clusters answer.
pub fn cluster_id(config: &NodeConfig) -> LocalBoxFuture<'_, Result<Option<u64>, String>> {
    Box::pin(async move {
        if config.cluster_id.is_some() {
            return Ok(config.cluster_id);
        }
        let connector = &connector(config)?;
        let asked = config.join.iter().map(|address| async move {
            Some((cluster_at(connector, &address.to_string()).await.ok()?, address))
        });
        let answers = futures_util::future::join_all(asked).await;
        let found = || answers.iter().flatten();
        // Some members may not have heard of the id yet.
        let Some((name, first)) = found().min_by_key(|it| it.0.id.is_none()) else {
            return Ok(None);
        };
        let id = name.shown();
        match found().map(|(other, at)| (other.shown(), at)).find(|it| !name.is_called(it.0)) {
            None => Ok(Some(id)),
            Some((other, second)) => Err(format!(
                "{first} is of the cluster {id}, and {second} of {other}; put the right one into \
                 the file of this node, or into that after `--like`, as `cluster_id`"
            )),
        }
    })
}

fn connector(config: &NodeConfig) -> Result<Connector, String> {
    Security::load(config).map(|it| it.connector()).map_err(|error| error.to_string())
}

async fn cluster_at(connector: &Connector, address: &str) -> Result<ClusterName, Status> {
    let reply = ask(connector, address, MembersChange::default(), QUESTION_LIMIT).await?;
    let state = quorate_schema::json::read::<EpochState>(&reply.state).ok();
    let id = state.and_then(|state| state.agreement).map(|agreement| agreement.id);
    Ok(ClusterName { id, fingerprint: reply.fingerprint })
}

/// Greets whoever connects, for ever.
pub async fn greet(listener: &mut Listener, own: NodeId, callers: &Callers) -> Infallible {
    answer_each(listener, |security, tcp| greet_one(security, tcp, own, Arc::clone(callers))).await
}

async fn greet_one(
    security: Arc<Security>,
    tcp: TcpStream,
    own: NodeId,
    callers: Callers,
) -> std::io::Result<()> {
    // A member that dials in plaintext waits in silence.
    let speaks = security.has_tls() && timeout(PAUSE, tcp.peek(&mut [0])).await.is_ok();
    let mut stream =
        if speaks { security.acceptor().accept(tcp).await? } else { Stream::from(tcp) };
    // A member's link begins with its hello, and would end at the greeting.
    let is_peer = Remote::of(&stream, &security).as_peer(&security).is_ok();
    if is_peer
        && let Ok(Some((caller, address))) =
            timeout(PAUSE / 10, read_caller(&mut stream, own)).await
        && callers.lock().insert(caller, address.clone()).is_none()
    {
        tracing::info!(%caller, %address, "called as a member; if no seed answers, add this one");
    }
    stream.send(&single(Kind::Told, &greeting(own))).await
}

async fn read_caller(stream: &mut Stream, own: NodeId) -> Option<(NodeId, String)> {
    let frame = receive(&mut stream.take(HELLO_BYTES), &mut Frames::default(), None).await.ok();
    let frame = frame.filter(|it| it.kind == Kind::Messages)?;
    let ((header, _), mut items) = frame.open::<(Header, u64)>().ok()?;
    let first = items.next_item().ok()?.then(|| items.rest::<Message>())?.ok()?;
    let Message::Hello(hello) = first else { return None };
    let node = hello.node?;
    (header.to == own).then_some((header.from, node.address))
}
