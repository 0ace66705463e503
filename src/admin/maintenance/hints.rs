//! Waits for hinted handoff.

use crate::cluster::members::{Answers, of_members, unreached};
use crate::error::ClusterError;
use quorate_client::Client;
use std::time::{Duration, Instant};

/// How often `wait` asks for the status.
const POLL: Duration = Duration::from_millis(200);
/// After so many times it shows what it waits for.
const POLLS_UNTIL_WORD: u32 = 25;
/// By then its peers have noticed that a node has ended.
pub(super) const POLLS_UNTIL_DOWN: u32 = 50;

/// Returns when all hints for running nodes are delivered. `show` gets the statuses now and then.
pub async fn wait(client: &Client, show: impl Fn(&Answers)) -> Result<Answers, ClusterError> {
    let (began, mut polls, mut unreached_polls) = (Instant::now(), 0_u32, 0);
    loop {
        let waited_ms = began.elapsed().as_millis() as u64;
        let answers = of_members(client.status_all().await);
        let runs = |id: &u64| answers.iter().any(|(node, it)| node.0 == *id && it.is_ok());
        let mut running = answers.iter().filter_map(|(_, answer)| answer.as_ref().ok());
        let has_hints = running.clone().any(|status| status.behind.iter().any(runs));
        // A write that began before this command may still leave a hint, or lie on a stand-in.
        let is_writing = running.clone().any(|status| status.oldest_write_ms > waited_ms);
        match unreached(running.clone()) {
            Some(why) if unreached_polls == POLLS_UNTIL_DOWN => return Err(why),
            Some(_) => unreached_polls += 1,
            None if !has_hints && !is_writing => return Ok(answers),
            None => unreached_polls = 0,
        }
        if has_hints && running.any(|status| status.hints_paused) {
            return Err(ClusterError::HintsPaused);
        }
        polls += 1;
        if polls.is_multiple_of(POLLS_UNTIL_WORD) {
            show(&answers);
        }
        tokio::time::sleep(POLL).await;
    }
}
