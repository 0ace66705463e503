//! Orders rounds of anti-entropy until all running replicas agree.

use super::hints::POLLS_UNTIL_DOWN;
use crate::cluster::members::{of_members, unreached};
use crate::error::ClusterError;
use crate::observer::Observer;
use quorate_client::Client;
use quorate_strategies::NodeId;
use quorate_wire::StatusReply;
use std::time::{Duration, Instant};

/// Between two looks at the members.
const POLL: Duration = Duration::from_millis(200);
/// After so many rounds of comparisons, or so many looks, the repair says that it goes on.
const ROUNDS_UNTIL_WORD: u32 = 6;
const POLLS_UNTIL_WORD: u32 = 50;

/// Returns how many differences were found; each pair of owners counts a key. The cluster does not
/// finish a repair by itself if this is dropped.
pub async fn run(client: &Client, observer: &dyn Observer) -> Result<u64, ClusterError> {
    let (began, mut first, mut before, mut round) = (Instant::now(), None, None, 0);
    let mut known = Vec::new();
    loop {
        round += 1;
        if round == ROUNDS_UNTIL_WORD {
            observer.note("keys still differ; this may continue until clients stop writing");
        }
        // Those that are down get what they miss when they are back.
        let asked = of_members(client.compare_records().await);
        if asked.iter().all(|(_, answer)| answer.is_err()) {
            let error = asked.into_iter().find_map(|(_, answer)| answer.err());
            return Err(error.map_or(ClusterError::NoMemberAnswers, ClusterError::Client));
        }
        if let Some((_, Ok(status))) =
            asked.iter().find(|(_, it)| it.as_ref().is_ok_and(|it| it.repair == "\"none\""))
        {
            return Err(ClusterError::NoRepair(NodeId(status.id)));
        }
        if asked.iter().any(|(_, it)| it.as_ref().is_ok_and(|it| it.hints_paused)) {
            return Err(ClusterError::HintsPaused);
        }
        let running = settled(client, began, observer).await;
        let why = running.iter().find_map(|it| not_compared(it, &running));
        if let Some(why) = why.or_else(|| unreached(running.iter())) {
            return Err(why);
        }
        // A node may have started since the others compared their records.
        let starts: Vec<_> = running.iter().map(|it| (it.id, it.incarnation)).collect();
        let is_same = std::mem::replace(&mut known, starts) == known;
        // After all that fails quickly. The next round waits for its end.
        if !is_same {
            scrub(client, &running).await?;
        }
        let differing = running.iter().map(|status| status.differing_keys);
        let sum = differing.sum::<u64>();
        let begun = asked.iter().filter_map(|(_, it)| Some(it.as_ref().ok()?.differing_keys));
        let first = *first.get_or_insert(begun.sum::<u64>());
        // A difference may be found only after all comparisons have begun. One that was cut short
        // counts as a difference, so an unchanged sum is that of complete ones.
        if before.replace(sum) == Some(sum) && is_same {
            let down = asked.iter().filter(|(id, _)| running.iter().all(|it| it.id != id.0));
            down.for_each(|(id, _)| observer.note(&format!("{id} is down and was not compared")));
            return Ok(sum.saturating_sub(first));
        }
    }
}

/// Lets the nodes that run read all their records: equal summaries say nothing of the disks.
async fn scrub(client: &Client, running: &[StatusReply]) -> Result<(), ClusterError> {
    let answers = client.scrub().await.into_iter();
    let mut answers = answers.filter(|(id, _)| running.iter().any(|status| status.id == id.0));
    answers.try_for_each(|(_, answer)| answer.map(drop).map_err(ClusterError::Client))
}

/// Why a node has not compared its records with all others that run.
fn not_compared(status: &StatusReply, running: &[StatusReply]) -> Option<ClusterError> {
    let id = NodeId(status.id);
    if !status.problem.is_empty() {
        return Some(ClusterError::Problem { id, problem: status.problem.clone() });
    }
    let depth = |it: &StatusReply| {
        let repair: serde_json::Value = quorate_schema::json::read(&it.repair).unwrap_or_default();
        repair.pointer("/merkle/depth").cloned()
    };
    if let Some(other) = running.iter().find(|it| depth(it) != depth(status)) {
        return Some(ClusterError::OtherDepth(id, NodeId(other.id)));
    }
    if status.members.iter().any(|member| !member.change.is_empty()) {
        return Some(ClusterError::Moving);
    }
    let runs = |peer: u64| peer != status.id && running.iter().any(|it| it.id == peer);
    let peer = status.members.iter().find(|it| runs(it.id) && it.verdict != "up")?;
    Some(ClusterError::CutOff { id, peer: NodeId(peer.id), verdict: peer.verdict.clone() })
}

/// Waits until all nodes have compared their records and repaired what differed. Returns those that
/// run.
async fn settled(client: &Client, began: Instant, observer: &dyn Observer) -> Vec<StatusReply> {
    let mut cut_polls = 0;
    for poll in 1.. {
        tokio::time::sleep(POLL).await;
        let waited_ms = began.elapsed().as_millis() as u64;
        let answers = of_members(client.status_all().await);
        let running: Vec<_> = answers.into_iter().filter_map(|(_, it)| it.ok()).collect();
        let is_up = |id: u64| running.iter().any(|status| status.id == id);
        let is_busy = |it: &StatusReply| {
            it.comparing || it.oldest_write_ms > waited_ms || it.behind.iter().any(|id| is_up(*id))
        };
        let is_unsure = poll < POLLS_UNTIL_DOWN && unreached(running.iter()).is_some();
        let is_settled = !is_unsure && !running.iter().any(is_busy);
        // Hints do not cross a cut.
        let mut peers = running.iter().flat_map(|it| it.members.iter().filter(|of| of.id != it.id));
        cut_polls =
            if peers.any(|it| is_up(it.id) && it.verdict != "up") { cut_polls + 1 } else { 0 };
        if is_settled
            || cut_polls == POLLS_UNTIL_DOWN
            || running.iter().any(|it| !it.problem.is_empty())
        {
            return running;
        }
        if poll == POLLS_UNTIL_WORD {
            observer.note("still repairing; each node must read all its records");
        }
    }
    Vec::new()
}
