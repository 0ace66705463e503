//! `quorate hints`: what brings owners up to date that have missed writes.

use super::access::ClusterArgs;
use super::text::TextTable;
use super::{FAILED, print_result, say};
use quorate_client::{Client, ClientError};
use quorate_strategies::NodeId;
use quorate_wire::StatusReply;
use serde_json::{Value, json};
use std::process::ExitCode;
use std::time::{Duration, Instant};

/// Show, pause and resume hinted handoff
///
/// A coordinator stores a hint for each replica that misses a write, and repairs it when it
/// returns.
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Show which nodes have missed writes, which nodes hold their hints, and for how long
    Status(ClusterArgs),
    /// Pause delivery until `resume` or a restart. Hints are still stored, and fallback replicas
    /// still return their copies
    Pause(ClusterArgs),
    /// Resume hint delivery
    Resume(ClusterArgs),
    /// Wait until all hints for running nodes are delivered
    Wait(ClusterArgs),
}

/// How often `wait` asks for the status.
const POLL: Duration = Duration::from_millis(200);
/// After so many times it shows what it waits for.
const POLLS_UNTIL_WORD: u32 = 25;
/// By then its peers have noticed that a node has ended.
pub(super) const POLLS_UNTIL_DOWN: u32 = 50;

pub(super) const PAUSED: &str = "hint delivery is paused: see `quorate hints resume`";

type Answers = Vec<(NodeId, Result<StatusReply, ClientError>)>;

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let is_order = matches!(args.command, Command::Pause(_) | Command::Resume(_));
    let (access, answers) = match args.command {
        Command::Status(access) => {
            let answers = access.as_operator(async |client: &Client| client.status_all().await)?;
            (access, of_members(answers))
        }
        Command::Pause(access) => order(access, true)?,
        Command::Resume(access) => order(access, false)?,
        Command::Wait(access) => {
            match access.as_operator(async |client: &Client| access.within(wait(client)).await?)? {
                Ok(answers) => (access, answers),
                Err(why) => {
                    say(format!("quorate: {why}"));
                    return Ok(ExitCode::from(FAILED));
                }
            }
        }
    };
    if let Some((_, Err(error))) = answers.iter().find(|_| answers.iter().all(|it| it.1.is_err())) {
        say(format!("quorate: {error}"));
        return Ok(ExitCode::from(FAILED));
    }
    print_result(access.json, || as_json(&answers), || as_text(&answers))?;
    if is_order && let Some(why) = unreached(answers.iter().flat_map(|it| &it.1)) {
        say(format!("quorate: {why}; run it again"));
        return Ok(ExitCode::from(FAILED));
    }
    Ok(ExitCode::SUCCESS)
}

fn order(access: ClusterArgs, pause: bool) -> anyhow::Result<(ClusterArgs, Answers)> {
    let answers = access.as_operator(async |client: &Client| client.pause_hints(pause).await)?;
    Ok((access, of_members(answers)))
}

async fn wait(client: &Client) -> Result<Answers, String> {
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
            return Err(PAUSED.to_string());
        }
        polls += 1;
        if polls.is_multiple_of(POLLS_UNTIL_WORD) {
            say(format!("still waiting:\n{}", as_text(&answers)));
        }
        tokio::time::sleep(POLL).await;
    }
}

/// The seed may be behind, and name nodes that have left. What those say counts for nothing.
pub(super) fn of_members(mut answers: Answers) -> Answers {
    let newest = answers.iter().flat_map(|(_, answer)| answer).max_by_key(|it| it.epoch);
    if let Some(members) = newest.map(|it| it.members.clone()) {
        answers.retain(|(id, _)| members.iter().any(|it| it.id == id.0));
    }
    answers
}

/// Names a node that runs, as its peers say, but is not among those that have answered.
pub(super) fn unreached<'a>(
    running: impl Iterator<Item = &'a StatusReply> + Clone,
) -> Option<String> {
    let members = running.clone().flat_map(|status| &status.members);
    let mut silent = members.filter(|member| running.clone().all(|it| it.id != member.id));
    let member = silent.find(|member| member.verdict == "up")?;
    let (id, at) = (NodeId(member.id), &member.grpc);
    Some(format!("{id} is up according to its peers, but does not answer this command at {at}"))
}

/// Who knows of whom, and for how many milliseconds.
fn known(answers: &Answers) -> impl Iterator<Item = (NodeId, NodeId, u64)> {
    let running = answers.iter().filter_map(|(id, answer)| Some((id, answer.as_ref().ok()?)));
    running.flat_map(|(id, status)| {
        let behind = status.behind.iter().zip(&status.behind_for_ms);
        behind.map(|(behind, for_ms)| (NodeId(*behind), *id, *for_ms))
    })
}

fn dropped(answers: &Answers) -> u64 {
    answers.iter().flat_map(|(_, answer)| answer).map(|status| status.hints_dropped).sum()
}

fn as_text(answers: &Answers) -> String {
    let mut text = String::new();
    let mut known: Vec<_> = known(answers).collect();
    known.sort_unstable();
    let dropped = dropped(answers);
    if known.is_empty() {
        text.push_str("no hints are left; `quorate cluster repair` finds writes that left none\n");
    } else {
        let mut table = TextTable::plain(&["behind", "known to", "for"], &[2]);
        for (behind, id, for_ms) in known {
            let seconds = format!("{:.1} s", for_ms as f64 / 1e3);
            table.row(vec![behind.to_string(), id.to_string(), seconds]);
        }
        text.push_str(&table.to_string());
    }
    if dropped > 0 {
        text.push_str(&format!(
            "{dropped} hints were dropped since the nodes started, so replicas may lack writes \
             unless `quorate cluster repair` has run since\n"
        ));
    }
    for (id, answer) in answers {
        match answer {
            Ok(status) if status.hints_paused => text.push_str(&format!("{id} has paused\n")),
            Err(error) => text.push_str(&format!("{error}\n")),
            Ok(status) if !status.problem.is_empty() => {
                text.push_str(&format!("{id} {}\n", status.problem));
            }
            Ok(_) => {}
        }
    }
    text
}

fn as_json(answers: &Answers) -> Value {
    let row = |(behind, id, for_ms): (NodeId, NodeId, u64)| {
        let (behind, known_to) = (behind.0, id.0);
        json!({ "behind": behind, "known_to": known_to, "for_ms": for_ms })
    };
    let paused = answers.iter().filter(|(_, it)| it.as_ref().is_ok_and(|it| it.hints_paused));
    json!({
        "behind": known(answers).map(row).collect::<Vec<_>>(),
        "dropped": dropped(answers),
        "unreached": Vec::from_iter(answers.iter().filter(|it| it.1.is_err()).map(|it| it.0.0)),
        "paused": paused.map(|(id, _)| id.0).collect::<Vec<_>>(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_wire::MemberStatus;

    #[test]
    fn a_node_that_only_its_peers_reach_is_named() {
        let found = |verdict: &str| {
            let member = |id| MemberStatus { id, verdict: verdict.into(), ..Default::default() };
            let members = vec![member(1), member(3)];
            unreached([StatusReply { id: 1, members, ..Default::default() }].iter())
        };
        assert!(found("up").is_some_and(|why| why.starts_with("n3 is up")));
        assert_eq!(found("down"), None);
    }

    #[test]
    fn after_dropped_hints_nobody_is_called_complete() {
        let status = StatusReply { hints_dropped: 20, ..Default::default() };
        let text = as_text(&vec![(NodeId(1), Ok(status))]);
        assert!(text.contains("\n20 hints were dropped"), "{text}");
    }

    #[test]
    fn nodes_that_have_left_do_not_speak_for_the_cluster() {
        let answer = |id, epoch, members: &[u64]| {
            let member = |id: &u64| quorate_wire::MemberStatus { id: *id, ..Default::default() };
            let members = members.iter().map(member).collect();
            (NodeId(id), Ok(StatusReply { id, epoch, members, ..Default::default() }))
        };
        let all = vec![answer(1, 3, &[2, 3]), answer(2, 5, &[3]), answer(3, 5, &[3])];
        assert_eq!(Vec::from_iter(of_members(all).iter().map(|it| it.0)), [NodeId(3)]);
    }
}
