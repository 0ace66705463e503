//! The network side of [`quorate_protocol::founding`]: questions to other nodes, and the order to
//! found a cluster.

use crate::handle::{NodeHandle, STOPPING};
use crate::inbox::Inbound;
use crate::join::{CONNECT_LIMIT, QUESTION_LIMIT, ask, chain, channel};
use quorate_folder::layout::parts;
use quorate_protocol::founding::{Answer, POLL_US, Wait};
use quorate_security::Connector;
use quorate_wire::founding_client::FoundingClient;
use quorate_wire::founding_server::{Founding, FoundingServer};
use quorate_wire::{InitReply, InitRequest, MembersChange};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::task::JoinSet;
use tonic::{Code, Request, Response, Status};

/// The metadata in which a node without a cluster tells the fingerprint of its file.
const SEEKS: &str = "quorate-seeks";
/// And the hashes of its [`parts`].
const PARTS: &str = "quorate-parts";
/// Between two questions to one address.
const PAUSE: Duration = Duration::from_millis(500);

/// What the driver is told while it looks for its cluster.
pub enum Sighting {
    /// Time has passed. The reply has the addresses to ask, and is dropped after the search.
    Poll(oneshot::Sender<BTreeSet<String>>),
    Answer(String, Answer),
    /// The reply says whether this order has founded the cluster.
    Order(oneshot::Sender<Result<bool, Wait>>),
}

/// Runs until the node has a cluster.
pub async fn seek(node: Arc<NodeHandle>) -> Option<()> {
    let (mut asked, mut tasks) = (BTreeSet::new(), JoinSet::new());
    loop {
        let (reply, contacts) = oneshot::channel();
        node.inbox.send(Inbound::Search(Sighting::Poll(reply))).await.ok()?;
        for address in contacts.await.ok()?.into_iter().filter(|it| asked.insert(it.clone())) {
            tasks.spawn(keep_asking(Arc::clone(&node), address));
        }
        tokio::time::sleep(Duration::from_micros(POLL_US)).await;
    }
}

async fn keep_asking(node: Arc<NodeHandle>, address: String) -> Option<()> {
    let mut logged = String::new();
    loop {
        match answer_of(&node, &address).await {
            Ok(answer) => {
                let answer = Sighting::Answer(address.clone(), answer);
                node.inbox.send(Inbound::Search(answer)).await.ok()?;
            }
            Err(why) if why == logged => {}
            Err(why) => {
                tracing::info!(%address, "cannot ask for its cluster: {why}");
                logged = why;
            }
        }
        tokio::time::sleep(PAUSE).await;
    }
}

async fn answer_of(node: &NodeHandle, address: &str) -> Result<Answer, String> {
    match ask(&node.security.connector(), address, MembersChange::default(), QUESTION_LIMIT).await {
        Ok(reply) => {
            let state = serde_json::from_slice(&reply.state).map_err(|it| it.to_string())?;
            Ok(Answer::Member(reply.fingerprint, state))
        }
        Err(status) => {
            let told = |name| status.metadata().get(name)?.to_str().ok();
            let hashes = told(PARTS).unwrap_or_default().split_whitespace();
            let differing = parts(&node.config).into_iter().zip(hashes).filter(|it| it.0.1 != it.1);
            let names = Vec::from_iter(differing.map(|it| format!("`{}`", it.0.0)));
            if !names.is_empty() {
                return Ok(Answer::Differs(names.join(" and ")));
            }
            let theirs = told(SEEKS).and_then(|it| it.parse().ok());
            theirs.map(Answer::Seeks).ok_or_else(|| status.message().to_string())
        }
    }
}

/// What a node without a cluster says when it is asked for one.
pub fn refusal(node: &NodeHandle, wait: &Wait) -> Status {
    let mut status = Status::unavailable(format!("that node {wait}"));
    status.metadata_mut().insert(SEEKS, node.shared.fingerprint().into());
    if let Ok(hashes) =
        Vec::from_iter(parts(&node.config).into_iter().map(|it| it.1)).join(" ").parse()
    {
        status.metadata_mut().insert(PARTS, hashes);
    }
    status
}

pub struct Service(Arc<NodeHandle>);

pub fn service(node: &Arc<NodeHandle>) -> FoundingServer<Service> {
    FoundingServer::new(Service(Arc::clone(node))).max_decoding_message_size(1_024)
}

#[tonic::async_trait]
impl Founding for Service {
    async fn init(&self, _: Request<InitRequest>) -> Result<Response<InitReply>, Status> {
        let (reply, answered) = oneshot::channel();
        // If the node is stopping, the reply is dropped.
        let _ = self.0.inbox.send(Inbound::Search(Sighting::Order(reply))).await;
        let founded =
            answered.await.map_err(|_| Status::unavailable(STOPPING))?.map_err(|wait| {
                let code = match wait {
                    Wait::Named(_) | Wait::Refused { .. } => Code::FailedPrecondition,
                    _ => Code::Unavailable,
                };
                Status::new(code, format!("{} {wait}", self.0.shared.id()))
            })?;
        Ok(Response::new(InitReply { founded }))
    }
}

/// Why a node has not founded its cluster.
#[derive(Debug)]
#[non_exhaustive]
pub struct NotFounded {
    pub why: String,
    /// The same order may succeed later.
    pub is_passing: bool,
}

/// Orders a node to found the cluster in its file. False: it is a member already.
///
/// # Errors
/// If it cannot be reached, or refuses.
pub async fn init(connector: &Connector, address: &str) -> Result<bool, NotFounded> {
    let ordered = async {
        let mut request = Request::new(InitRequest {});
        request.set_timeout(QUESTION_LIMIT);
        if let Some(token) = connector.hello().token {
            let header = format!("Bearer {}", token.expose()).parse();
            let header = header.map_err(|_| Status::unauthenticated("the token is not ASCII"))?;
            request.metadata_mut().insert("authorization", header);
        }
        let channel = channel(connector, address, CONNECT_LIMIT).await;
        let channel = channel.map_err(|error| Status::unavailable(chain(&error)))?;
        FoundingClient::new(channel).init(request).await
    };
    match ordered.await {
        Ok(reply) => Ok(reply.into_inner().founded),
        // Nodes of earlier releases never wait for the order.
        Err(status) if status.code() == Code::Unimplemented => Ok(false),
        Err(status) => {
            let lasting = [Code::FailedPrecondition, Code::Unauthenticated, Code::PermissionDenied];
            let why = format!("{address}: {}", status.message());
            Err(NotFounded { why, is_passing: !lasting.contains(&status.code()) })
        }
    }
}
