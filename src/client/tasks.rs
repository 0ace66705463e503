//! The background tasks of a client. They connect to the nodes, fail requests that time out, and
//! follow changes of the topology.

use super::connection::{self, Connection, SessionContext};
use super::routing::{ClusterLayout, Node, Routing};
use super::{ClientError, Description, Options, Shared, socket};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use quorate_api::Reply;
use quorate_api::cluster::Hello;
use quorate_security::Connector;
use quorate_strategies::NodeId;
use quorate_strategies::registry::lacking;
use quorate_wire::frame::{Frame, Frames, Kind};
use quorate_wire::{Ask, Question, StatusReply, Told};
use std::cmp::Reverse;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;

/// How often to check for timeouts.
const TICK: Duration = Duration::from_millis(5);
/// The least time between two updates of the topology.
const REFRESH_SPACING: Duration = Duration::from_millis(200);
/// How long a client may route by an old topology. Until then its requests take one hop more.
const REFRESH_MOST: Duration = Duration::from_secs(5);

/// How long the members may take to agree on a change.
const CHANGE_LIMIT: Duration = Duration::from_secs(30);
/// How long one may take to begin some work. A frozen member costs each order so much.
const ORDER_LIMIT: Duration = Duration::from_secs(5);

/// Returns the members of `layout`, with their connections. Takes a member from `known` if its
/// address is unchanged, and connects to every other member. Each new connection has a receiver,
/// which gets a message when the first attempt to connect has ended.
pub(super) fn open_nodes(
    layout: &ClusterLayout,
    known: &[Node],
    options: &Options,
    context: &SessionContext,
    stop: &CancellationToken,
) -> (Vec<Node>, Vec<oneshot::Receiver<Option<ClientError>>>) {
    let mut tried = Vec::new();
    let nodes = layout.addresses.iter().map(|(id, address)| {
        let same = |node: &&Node| node.id == *id && node.address() == address;
        if let Some(node) = known.iter().find(same) {
            return node.clone();
        }
        let stop = stop.child_token();
        let open = |_| {
            let connection = Arc::new(Connection::new(*id, address.clone(), options));
            let (sender, receiver) = oneshot::channel();
            tried.push(receiver);
            let task = connection::run(connection.clone(), context.clone(), sender);
            tokio::spawn(connection::until(stop.clone(), connection.clone(), task));
            connection
        };
        let connections = (0..options.connections_per_node.max(1)).map(open).collect();
        Node { id: *id, connections, stop, avoided: Arc::default() }
    });
    (nodes.collect(), tried)
}

/// Waits for them, and returns the first refusal. Members that are `down` have one more `timeout`
/// once the others are up.
pub(super) async fn first_attempts(
    tried: Vec<oneshot::Receiver<Option<ClientError>>>,
    nodes: &[Node],
    down: &[NodeId],
    timeout: Duration,
) -> Option<ClientError> {
    let late = async {
        while !nodes.iter().all(|it| it.is_up() || down.contains(&it.id)) {
            tokio::time::sleep(TICK).await;
        }
        tokio::time::sleep(timeout).await;
    };
    tokio::select! {
        all = futures_util::future::join_all(tried) => all.into_iter().find_map(|it| it.ok()?),
        () = late => None,
    }
}

/// Fails requests that have timed out or could not be queued, until the client is dropped.
pub(super) async fn tick(shared: Arc<Shared>) {
    let mut ticks = tokio::time::interval(TICK);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut overdue = Vec::new();
    let ticking = async {
        loop {
            ticks.tick().await;
            report_refusals(&shared);
            let now_us = shared.clock.now_us();
            let routing = shared.routing.load_full();
            routing.nodes.iter().for_each(Node::tick);
            for connection in routing.nodes.iter().flat_map(|node| &node.connections) {
                connection.sweep(now_us, &mut overdue);
            }
        }
    };
    shared.stop.run_until_cancelled(ticking).await;
    report_refusals(&shared);
}

/// Reports the requests that could not be queued. A callback may submit the next request, so the
/// lock must be released before the callbacks run.
fn report_refusals(shared: &Shared) {
    let refusals = std::mem::take(&mut *shared.refusals.lock());
    for refusal in refusals {
        refusal.sink.complete(refusal.tag, refusal.node, Reply::Failed(refusal.failure));
    }
}

/// Asks a live node for the topology: after each lost connection, and now and then.
pub(super) async fn refresh(shared: Arc<Shared>, context: SessionContext) {
    let refreshing = async {
        for turn in 1.. {
            // The end of the timeout is as good a reason.
            let _ = tokio::time::timeout(REFRESH_MOST, shared.lost.notified()).await;
            tokio::time::sleep(REFRESH_SPACING).await;
            update_layout(&shared, &context, turn).await;
        }
    };
    shared.stop.run_until_cancelled(refreshing).await;
}

/// Addresses are those that the first node knows. But it may be cut off, or even removed, so the
/// others are asked in turn for a later epoch.
async fn update_layout(shared: &Shared, context: &SessionContext, turn: usize) {
    let routing = shared.routing.load_full();
    let mut up = Vec::from_iter(routing.nodes.iter().filter(|node| node.is_up()));
    let others = up.get_mut(1..).unwrap_or_default();
    others.rotate_left(turn.checked_rem(others.len()).unwrap_or_default());
    let mut is_first = true;
    for node in up {
        let Ok(answer) = describe(shared, node.id, node.address()).await else { continue };
        let Ok(layout) = ClusterLayout::of(&answer) else { continue };
        let least = (routing.layout.recoveries, routing.layout.epoch() + u64::from(!is_first));
        if answer.position() >= least && layout != routing.layout {
            return install(shared, &routing, layout, context).await;
        } else if !std::mem::take(&mut is_first) {
            return;
        }
    }
}

async fn install(shared: &Shared, old: &Routing, layout: ClusterLayout, context: &SessionContext) {
    let (nodes, _) = open_nodes(&layout, &old.nodes, &shared.options, context, &shared.stop);
    let kept =
        |node: &Node| nodes.iter().any(|new| new.id == node.id && new.address() == node.address());
    let gone: Vec<_> = old.nodes.iter().filter(|node| !kept(node)).cloned().collect();
    // Placing thousands of slots takes long, and requests go on meanwhile.
    let Ok(routing) = tokio::task::spawn_blocking(|| Routing::new(layout, nodes)).await else {
        return;
    };
    shared.routing.store(Arc::new(routing));
    let clock = shared.clock;
    for node in gone {
        // It still answers the requests that it has, and each of them has a deadline.
        tokio::spawn(async move {
            tokio::time::sleep(REFRESH_SPACING).await;
            while !node.connections.iter().all(|it| it.is_idle()) {
                node.connections.iter().for_each(|it| it.sweep(clock.now_us(), &mut Vec::new()));
                tokio::time::sleep(TICK).await;
            }
            node.stop.cancel();
        });
    }
}

/// The newest status of the seeds. Some may be of another cluster by now, so all are asked.
pub(super) async fn first_status(
    connector: &Connector,
    seeds: &[SocketAddr],
    timeout: Duration,
) -> Result<Description, ClientError> {
    let asked = seeds.iter().map(async |seed| {
        (seed, exchange(connector, &seed.to_string(), &Ask::Status, timeout).await)
    });
    let (mut tried, mut found) = (Vec::new(), Vec::new());
    let mut refusal: Option<ClientError> = None;
    for (&seed, answer) in futures_util::future::join_all(asked).await {
        let answer = answer.map_err(|error| {
            let cause = error.to_string();
            refusal = refusal.take().or(error.downcast::<ClientError>().ok());
            cause
        });
        match answer.and_then(description) {
            Ok(status) => found.push((seed, status)),
            Err(cause) => tried.push(format!("{seed} ({cause})")),
        }
    }
    found.sort_by_key(|(_, it)| Reverse((it.position(), it.status.ready)));
    let mut found = found.into_iter();
    let error = refusal.unwrap_or(ClientError::NoSeed { tried: tried.join(", ") });
    let (first, best) = found.next().ok_or(error)?;
    // A member with the wrong volume does not serve, and must not lock clients out.
    let id = |it: &Description| it.hello.cluster_id().filter(|_| it.status.ready);
    let has_other_id = |it: &Description| id(it).zip(id(&best)).is_some_and(|(a, b)| a != b);
    match found.find(|(seed, it)| has_other_id(it) || !belongs(&it.status, *seed, &best.status)) {
        Some((second, _)) => Err(ClientError::TwoClusters { first, second }),
        None => Ok(best),
    }
}

/// A restored copy has the fingerprint of its original, but none of its addresses. A member with a
/// new disk may have another fingerprint, but then it does not serve.
fn belongs(node: &StatusReply, at: SocketAddr, cluster: &StatusReply) -> bool {
    let has = |id, grpc: &str| cluster.members.iter().any(|it| it.id == id && it.grpc == grpc);
    let mut common = node.members.iter().filter(|it| has(it.id, &it.grpc));
    match node.fingerprint == cluster.fingerprint {
        true => common.next().is_some(),
        false => {
            !node.ready && (has(node.id, &at.to_string()) || common.any(|it| it.id == node.id))
        }
    }
}

/// Fails if another node has taken the address.
pub(super) fn describe<'a>(
    shared: &'a Shared,
    node: NodeId,
    address: &'a str,
) -> BoxFuture<'a, Result<Description, ClientError>> {
    Box::pin(async move {
        let timeout = Duration::from_millis(shared.options.connect_timeout_ms.into());
        let is_back = shared.routing.load().nodes.iter().any(|it| it.id == node && it.is_up());
        let may_hang = shared.down.contains(&node) && !is_back;
        let answer = tokio::select! {
            answer = status_at(&shared.connector, address, timeout) => answer,
            () = tokio::time::sleep(2 * timeout), if may_hang => Err("DNS lookup timeout".into()),
        };
        let address = address.to_string();
        let what = match answer {
            Err(cause) => return Err(ClientError::Unreachable { node, address, cause }),
            Ok(Description { status: it, .. }) if it.fingerprint != shared.fingerprint => {
                let which = if it.problem.is_empty() { "" } else { ", which " };
                format!("a node of another cluster, or with other settings{which}{}", it.problem)
            }
            Ok(Description { status: it, .. }) if it.id != node.0 => NodeId(it.id).to_string(),
            Ok(it) => return Ok(it),
        };
        Err(ClientError::Replaced { node, address, what })
    })
}

pub(super) async fn change(shared: &Shared, node: &Node, change: Ask) -> Result<(), ClientError> {
    match ask(&shared.connector, node.address(), &change, CHANGE_LIMIT).await {
        Ok((Told::Refused(why), _)) => Err(ClientError::Refused { node: node.id, why }),
        Ok(_) => Ok(()),
        Err(cause) => Err(ClientError::Undecided { node: node.id, cause }),
    }
}

/// Asks for something whose answer is the status.
pub(super) async fn order(
    shared: &Shared,
    node: NodeId,
    address: &str,
    order: &Ask,
) -> Result<Description, ClientError> {
    let status = describe(shared, node, address).await?;
    if *order == Ask::Status {
        return Ok(status);
    }
    let answer = ask(&shared.connector, address, order, ORDER_LIMIT).await;
    if let Ok((Told::Refused(why), _)) = answer {
        return Err(ClientError::Refused { node, why });
    }
    let answer = answer.and_then(description);
    answer.map_err(|cause| ClientError::Unreachable { node, address: address.to_string(), cause })
}

pub(super) async fn status_at(
    connector: &Connector,
    address: &str,
    timeout: Duration,
) -> Result<Description, String> {
    description(ask(connector, address, &Ask::Status, timeout).await?)
}

fn description(answer: (Told, Hello)) -> Result<Description, String> {
    match answer {
        (Told::Status(status), hello) => Ok(Description { status, hello }),
        (Told::Refused(why), _) => Err(why),
        (other, _) => Err(format!("unexpected reply to a status request: {other:?}")),
    }
}

/// Asks a node over a connection of its own.
pub(super) async fn ask(
    connector: &Connector,
    address: &str,
    question: &Ask,
    timeout: Duration,
) -> Result<(Told, Hello), String> {
    exchange(connector, address, question, timeout).await.map_err(|error| error.to_string())
}

/// If the node refuses the connection, the error holds a [`ClientError::Refused`]. If its status
/// needs a strategy that this program lacks, it holds a [`ClientError::BadStatus`].
pub(super) fn exchange<'a>(
    connector: &'a Connector,
    address: &'a str,
    question: &'a Ask,
    timeout: Duration,
) -> BoxFuture<'a, io::Result<(Told, Hello)>> {
    Box::pin(async move {
        let mut stream = connector.connect(address, None, timeout).await?;
        let answer = async {
            let mut hello = connector.hello();
            hello.forward_to = connector.is_indirect().then(|| address.to_string());
            stream.send(&Question { ask: question.clone(), hello }.encode()).await?;
            let frame = socket::receive(&mut stream, &mut Frames::default()).await?;
            match frame.kind {
                Kind::End => Err(
                    match (Frame { kind: Kind::End, body: frame.body.clone() })
                        .open::<(String, NodeId)>()
                    {
                        Ok(((why, node), _)) => {
                            io::Error::other(ClientError::Refused { node, why })
                        }
                        Err(_) => io::Error::other(frame.open::<String>()?.0),
                    },
                ),
                kind => match (Frame { kind, body: frame.body.clone() }).open::<(Told, Hello)>() {
                    Ok(((told, hello), _)) => {
                        Hello::check_release(Some(&hello)).map_err(io::Error::other)?;
                        Ok((told, hello))
                    }
                    Err(malformed) => {
                        Err(lacking_in(frame).map_or(malformed.into(), io::Error::other))
                    }
                },
            }
        };
        match tokio::time::timeout(timeout, answer).await {
            Ok(answer) => answer,
            Err(_) => Err(io::Error::other(format!("no answer within {} ms", timeout.as_millis()))),
        }
    })
}

/// A hello cannot be read without the strategies that it names.
fn lacking_in(answer: Frame) -> Option<ClientError> {
    let ((Told::Status(status), hello), _) = answer.open::<(Told, Bytes)>().ok()? else {
        return None;
    };
    let why = lacking(&serde_json::from_slice(&hello).ok()?)?;
    Some(ClientError::BadStatus { node: NodeId(status.id), what: format!("its cluster {why}") })
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_wire::MemberStatus;

    #[test]
    fn a_restored_copy_is_another_cluster_and_an_emptied_member_is_not() {
        let status = |fingerprint, ready, grpc: &str| {
            let members = vec![MemberStatus { grpc: grpc.into(), ..Default::default() }];
            StatusReply { fingerprint, ready, members, ..Default::default() }
        };
        let (cluster, at) = (status(1, true, "a:1"), ([127, 0, 0, 1], 1).into());
        let cases = [(1, true, "a:1"), (1, true, "b:1"), (2, false, "a:1"), (2, true, "a:1")];
        let found = cases.map(|(id, ready, grpc)| belongs(&status(id, ready, grpc), at, &cluster));
        assert_eq!(found, [true, false, true, false]);
    }
}
