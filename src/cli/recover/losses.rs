//! What the members say about lost disks.

use crate::cli::say;
use quorate_api::cluster::NodeInfo;
use quorate_api::loss::Loss;
use quorate_client::{Client, Descriptions};
use quorate_strategies::NodeId;
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(100);
/// So often the command says what it waits for.
const WORD: Duration = Duration::from_secs(10);
/// How long a node that was just started may take to answer.
const START: Duration = Duration::from_secs(5);

fn nodes(all: &Descriptions) -> impl Iterator<Item = (NodeId, &NodeInfo)> {
    let infos =
        all.nodes.iter().map(|(id, it)| Some((*id, it.as_ref().ok()?.hello.node.as_deref()?)));
    infos.flatten().filter(|it| !it.1.is_fenced)
}

/// The possible loss that the latest epoch records.
pub fn in_force(all: &Descriptions) -> Option<&Loss> {
    let answers = all.nodes.iter().flat_map(|it| &it.1);
    answers.max_by_key(|it| it.position())?.hello.agreement.as_ref()?.loss.as_ref()
}

pub fn warning(loss: &Loss) -> String {
    format!(
        "{loss}. Linearizable keys that may have gone back are refused; other keys may be old or \
         missing. `quorate cluster recover` shows how many, and acknowledges the loss"
    )
}

pub fn awaits_admission(all: &Descriptions) -> bool {
    nodes(all).any(|it| it.1.awaits_admission)
}

/// Whether a loss is only to be acknowledged, which does not need all members.
pub fn awaits_only_consent(all: &Descriptions) -> bool {
    in_force(all).is_some() && !awaits_admission(all)
}

/// Gives members that are needed a moment to answer.
pub async fn await_starts(client: &Client) {
    let begin = Instant::now();
    while begin.elapsed() < START {
        let all = client.describe_all().await;
        if awaits_only_consent(&all) || all.nodes.iter().all(|it| it.1.is_ok()) {
            return;
        }
        tokio::time::sleep(POLL).await;
    }
}

/// Returns when no member has an empty disk, or with false when one waits for an operator.
pub async fn until_filled(client: &Client) -> bool {
    let mut said = Instant::now();
    loop {
        let all = client.describe_all().await;
        let Some((id, _)) = nodes(&all).find(|it| it.1.is_rebuilding || it.1.is_seeking) else {
            return true;
        };
        if awaits_admission(&all) {
            return false;
        } else if said.elapsed() >= WORD {
            say(format!("still waiting: {id} reads its data from the others"));
            said = Instant::now();
        }
        tokio::time::sleep(POLL).await;
    }
}

/// Returns when an acknowledged loss has ended, or with false when another one was recorded.
pub async fn until_ended(client: &Client) -> bool {
    let mut said = Instant::now();
    loop {
        let all = client.describe_all().await;
        let mut answers = all.nodes.iter().flat_map(|it| &it.1).peekable();
        let is_known = answers.peek().is_some();
        let has_loss = answers.any(|it| it.hello.agreement.iter().any(|it| it.loss.is_some()));
        if in_force(&all).is_some_and(|it| it.acknowledged_in.is_none()) {
            return false;
        } else if is_known && in_force(&all).is_none() && (!has_loss || said.elapsed() >= START) {
            return true;
        } else if said.elapsed() >= WORD {
            let down = all.nodes.iter().find(|it| it.1.is_err());
            let down = down.map(|it| format!("; {} does not answer", it.0)).unwrap_or_default();
            say(format!("still waiting: the replicas compare their linearizable keys{down}"));
            said = Instant::now();
        }
        tokio::time::sleep(POLL).await;
    }
}
