//! What a recovery waits for.

use crate::cluster::losses::{awaits_admission, awaits_only_consent, in_force, nodes};
use crate::observer::Observer;
use quorate_client::Client;
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(100);
/// So often the observer hears what is waited for.
const WORD: Duration = Duration::from_secs(10);
/// How long a node that was just started may take to answer.
const START: Duration = Duration::from_secs(5);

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
pub async fn until_filled(client: &Client, observer: &dyn Observer) -> bool {
    let mut said = Instant::now();
    loop {
        let all = client.describe_all().await;
        let Some((id, _)) = nodes(&all).find(|it| it.1.is_rebuilding || it.1.is_seeking) else {
            return true;
        };
        if awaits_admission(&all) {
            return false;
        } else if said.elapsed() >= WORD {
            observer.note(&format!("still waiting: {id} reads its data from the others"));
            said = Instant::now();
        }
        tokio::time::sleep(POLL).await;
    }
}

/// Returns when an acknowledged loss has ended, or with false when another one was recorded.
pub async fn until_ended(client: &Client, observer: &dyn Observer) -> bool {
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
            observer.note(&format!(
                "still waiting: the replicas compare their linearizable keys{down}"
            ));
            said = Instant::now();
        }
        tokio::time::sleep(POLL).await;
    }
}
