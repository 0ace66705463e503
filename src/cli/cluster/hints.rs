//! `quorate hints`: what brings owners up to date that have missed writes.

use crate::cli::arguments::ClusterArgs;
use crate::cli::output::text::TextTable;
use crate::cli::output::{FAILED, print_result, say};
use quorate_admin::cluster::members::{Answers, of_members, unreached};
use quorate_admin::maintenance::hints::wait;
use quorate_client::Client;
use quorate_strategies::NodeId;
use serde_json::{Value, json};
use std::process::ExitCode;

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
            let show = |it: &Answers| say(format!("still waiting:\n{}", as_text(it)));
            match access.as_operator(async |it: &Client| access.try_within(wait(it, show)).await)? {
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
    use quorate_wire::StatusReply;

    #[test]
    fn after_dropped_hints_nobody_is_called_complete() {
        let status = StatusReply { hints_dropped: 20, ..Default::default() };
        let text = as_text(&vec![(NodeId(1), Ok(status))]);
        assert!(text.contains("\n20 hints were dropped"), "{text}");
    }
}
