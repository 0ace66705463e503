//! Asks other nodes for their cluster, while this one has none.

use crate::admin::founding::{PARTS, SEEKS};
use crate::inbox::{Inbound, Sighting};
use crate::net::ask::{QUESTION_LIMIT, ask};
use crate::node::handle::NodeHandle;
use quorate_folder::layout::parts;
use quorate_protocol::founding::{Answer, POLL_US};
use quorate_wire::MembersChange;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::task::JoinSet;

/// Between two questions to one address.
const PAUSE: Duration = Duration::from_millis(500);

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
            let state = quorate_schema::json::read(&reply.state).map_err(|it| it.to_string())?;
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
