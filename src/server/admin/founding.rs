//! The network side of [`quorate_protocol::founding`]: what a node without a cluster tells others,
//! and the order to found one.

use crate::net::ask::{CONNECT_LIMIT, QUESTION_LIMIT, chain, channel};
use crate::node::handle::NodeHandle;
use futures_util::future::LocalBoxFuture;
use quorate_folder::layout::parts;
use quorate_protocol::founding::Wait;
use quorate_security::Connector;
use quorate_wire::InitRequest;
use quorate_wire::founding_client::FoundingClient;
use tonic::{Code, Request, Status};

/// The metadata in which a node without a cluster tells the fingerprint of its file.
pub const SEEKS: &str = "quorate-seeks";
/// And the hashes of its [`parts`].
pub const PARTS: &str = "quorate-parts";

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

/// Why a node has not founded its cluster.
#[derive(Debug)]
pub struct NotFounded {
    pub why: String,
    /// The same order may succeed later.
    pub is_passing: bool,
}

/// Orders a node to found the cluster in its file. False: it is a member already.
///
/// # Errors
/// If it cannot be reached, or refuses.
pub fn init<'a>(
    connector: &'a Connector,
    address: &'a str,
) -> LocalBoxFuture<'a, Result<bool, NotFounded>> {
    Box::pin(async move {
        let ordered = async {
            let mut request = Request::new(InitRequest {});
            request.set_timeout(QUESTION_LIMIT);
            if let Some(token) = connector.hello().token {
                let header = format!("Bearer {}", token.expose()).parse();
                let header =
                    header.map_err(|_| Status::unauthenticated("the token is not ASCII"))?;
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
                let lasting =
                    [Code::FailedPrecondition, Code::Unauthenticated, Code::PermissionDenied];
                let why = format!("{address}: {}", status.message());
                Err(NotFounded { why, is_passing: !lasting.contains(&status.code()) })
            }
        }
    })
}
