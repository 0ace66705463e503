//! `quorate cluster`: plans and makes changes of the members, and repairs what their data lacks.

use super::access::{ClusterArgs, node_id};
use super::hints::{PAUSED, POLLS_UNTIL_DOWN, of_members, unreached};
use super::{FAILED, join, plan, print_result, say, status};
use quorate_client::{Client, Description};
use quorate_strategies::NodeId;
use quorate_wire::StatusReply;
use serde_json::json;
use std::process::ExitCode;
use std::time::{Duration, Instant};

/// Add, remove and replace nodes, and repair their data
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    Init(super::found::Args),
    Plan(plan::Args),
    Splits(super::data::splits::Args),
    /// Add a node: write its configuration file and run it in the foreground
    Join(join::Args),
    /// Replace a lost node: write the new node's configuration file and run it in the foreground
    Replace {
        /// The lost node, e.g. n3
        #[arg(value_parser = node_id)]
        lost: NodeId,
        #[command(flatten)]
        new: join::Args,
    },
    #[command(visible_alias = "remove")]
    Leave(Leave),
    Cancel(Cancel),
    Rebalance(super::rebalance::Args),
    Recover(super::recover::Args),
    Repair(Repair),
    Compact(super::compact::Args),
    Set(super::resize::Args),
    Settings(super::settings::Args),
    Status(status::Args),
    Wait(super::wait::Args),
    CanStop(super::can_stop::Args),
}

/// Cancel a join, leave or rebalance, or a change of the replication factor or of a keyspace
///
/// Use this when a node that must still receive data is lost. The previous members still hold all
/// data. A node that was joining needs a new id to try again. A keyspace that was being created or
/// dropped stays as it was.
#[derive(Debug, clap::Args)]
struct Cancel {
    #[command(flatten)]
    access: ClusterArgs,
}

/// Run anti-entropy now and wait until all replicas agree
///
/// Nodes also do this periodically, as set by their `repair` strategy. Each node additionally reads
/// all its records once; the command fails if any are corrupt.
#[derive(Debug, clap::Args)]
struct Repair {
    #[command(flatten)]
    access: ClusterArgs,
}

/// Remove nodes from the cluster after moving their data to the others
///
/// Keep the leaving nodes running until the command returns. Lost nodes can also be removed.
#[derive(Debug, clap::Args)]
struct Leave {
    /// The nodes to remove, e.g. n3
    #[arg(required = true, value_name = "ID", value_parser = node_id)]
    nodes: Vec<NodeId>,
    /// Return as soon as the members have agreed, before the data has moved
    #[arg(long)]
    no_wait: bool,
    /// Do not wait for leaving nodes that are down or send no data for the write timeout plus 30 s.
    /// Acknowledged writes may be lost. Stop these nodes first and never restart them. A running
    /// node that may hold fallback copies is still waited for
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    access: ClusterArgs,
}

/// Between two looks at the members.
const POLL: Duration = Duration::from_millis(200);
/// After so many rounds of comparisons, or so many looks, a command says that it goes on.
const ROUNDS_UNTIL_WORD: u32 = 6;
const POLLS_UNTIL_WORD: u32 = 50;

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    match args.command {
        Command::Init(args) => super::found::run(args),
        Command::Plan(args) => plan::run(args),
        Command::Splits(args) => super::data::splits::run(args),
        Command::Join(new) => join::run(new, None),
        Command::Replace { lost, new } => join::run(new, Some(lost)),
        Command::Rebalance(args) => super::rebalance::run(args),
        Command::Recover(args) => super::recover::run(args),
        Command::Set(args) => super::resize::run(args),
        Command::Settings(args) => super::settings::run(args),
        Command::Compact(args) => super::compact::run(args),
        Command::Status(args) => status::run(args),
        Command::Wait(args) => super::wait::run(args),
        Command::CanStop(args) => super::can_stop::run(args),
        Command::Leave(leave) => run_leave(leave),
        Command::Cancel(Cancel { access }) => cancel(&access),
        Command::Repair(Repair { access }) => repair(&access),
    }
}

fn run_leave(Leave { nodes, no_wait, force, access }: Leave) -> anyhow::Result<ExitCode> {
    let left = access.as_operator(async |client: &Client| {
        let epoch = client.epoch();
        let lost = super::guarantees::lost_with(client, &nodes).await;
        client.leave(&nodes, force).await.map_err(|error| error.to_string())?;
        super::guarantees::warn(&lost);
        if !no_wait {
            say("membership change accepted; moving data");
            access.within(wait(client, epoch, &nodes, force)).await??;
        }
        Ok::<(), String>(())
    })?;
    if let Err(error) = left {
        say(format!("quorate: {error}"));
        return Ok(ExitCode::from(FAILED));
    }
    let names = nodes.iter().map(NodeId::to_string).collect::<Vec<_>>();
    let state = if no_wait { "leaving" } else { "left" };
    let text = match no_wait {
        true => {
            format!("{}: leaving; run `quorate cluster wait` to wait for it\n", names.join(", "))
        }
        false => format!("{}: removed from the cluster; safe to stop\n", names.join(", ")),
    };
    print_result(access.json, || json!({ "nodes": names, "state": state }), || text)?;
    Ok(ExitCode::SUCCESS)
}

fn cancel(access: &ClusterArgs) -> anyhow::Result<ExitCode> {
    let cancelled = access.as_operator(async |client: &Client| {
        let all = client.describe_all().await;
        let newest = all.nodes.iter().flat_map(|it| &it.1).max_by_key(|it| it.position());
        let what = newest.and_then(keyspace_change);
        client.cancel_change().await.map(|()| what)
    })?;
    let text = match cancelled {
        Ok(Some(change)) => format!("cancelled the {change}\n"),
        Ok(None) => {
            "membership change cancelled; if a node was joining, it needs a new id to try again\n"
                .to_string()
        }
        Err(error) => {
            say(format!("quorate: {error}"));
            return Ok(ExitCode::from(FAILED));
        }
    };
    print_result(access.json, || json!({ "state": "cancelled" }), || text)?;
    Ok(ExitCode::SUCCESS)
}

/// The one that is in progress, unless members change too.
fn keyspace_change(node: &Description) -> Option<String> {
    let is_moving = node.status.members.iter().any(|it| !it.change.is_empty());
    let agreed = node.hello.agreement.as_ref().filter(|_| !is_moving)?;
    let dropping = agreed.dropping.as_ref().filter(|it| it.obstacle.is_none());
    let creation = agreed.creation.as_ref().filter(|it| it.obstacle.is_none());
    let (what, keyspace) = dropping
        .map(|it| ("drop", &it.keyspace))
        .or(creation.map(|it| ("creation", &it.keyspace)))?;
    Some(format!("{what} of keyspace {}", keyspace.name))
}

fn repair(access: &ClusterArgs) -> anyhow::Result<ExitCode> {
    let rounds = async |client: &Client| {
        let (began, mut first, mut before, mut round) = (Instant::now(), None, None, 0);
        let mut known = Vec::new();
        loop {
            round += 1;
            if round == ROUNDS_UNTIL_WORD {
                say("keys still differ; this may continue until clients stop writing");
            }
            // Those that are down get what they miss when they are back.
            let asked = of_members(client.compare_records().await);
            if asked.iter().all(|(_, answer)| answer.is_err()) {
                return Err(asked.into_iter().find_map(|(_, answer)| answer.err()));
            }
            if let Some((_, Ok(status))) =
                asked.iter().find(|(_, it)| it.as_ref().is_ok_and(|it| it.repair == "\"none\""))
            {
                let why = "does not compare records: its strategy `repair` is `none`";
                return Ok(Err(format!("{} {why}", NodeId(status.id))));
            }
            if asked.iter().any(|(_, it)| it.as_ref().is_ok_and(|it| it.hints_paused)) {
                return Ok(Err(PAUSED.to_string()));
            }
            let running = settled(client, began).await;
            let why = running.iter().find_map(|it| not_compared(it, &running));
            if let Some(why) = why.or_else(|| unreached(running.iter())) {
                return Ok(Err(why));
            }
            // A node may have started since the others compared their records.
            let starts: Vec<_> = running.iter().map(|it| (it.id, it.incarnation)).collect();
            let is_same = std::mem::replace(&mut known, starts) == known;
            // After all that fails quickly. The next round waits for its end.
            if !is_same && let Err(why) = scrub(client, &running).await {
                return Ok(Err(why));
            }
            let differing = running.iter().map(|status| status.differing_keys);
            let sum = differing.sum::<u64>();
            let begun = asked.iter().filter_map(|(_, it)| Some(it.as_ref().ok()?.differing_keys));
            let first = *first.get_or_insert(begun.sum::<u64>());
            // A difference may be found only after all comparisons have begun. One that was cut
            // short counts as a difference, so an unchanged sum is that of complete ones.
            if before.replace(sum) == Some(sum) && is_same {
                let down = asked.iter().filter(|(id, _)| running.iter().all(|it| it.id != id.0));
                down.for_each(|(id, _)| say(format!("{id} is down and was not compared")));
                return Ok(Ok(sum.saturating_sub(first)));
            }
        }
    };
    let found = access.as_operator(async |client: &Client| {
        // This program orders each round, so the cluster does not finish a repair by itself.
        let late = || "timed out before all replicas were found to agree; run it again".to_string();
        access.within(rounds(client)).await.unwrap_or_else(|_| Ok(Err(late())))
    })?;
    match found {
        Ok(Ok(differences)) => {
            // Each pair of owners counts a key.
            let text = || match differences {
                0 => "all running replicas agree\n",
                _ => "repaired differing keys; all running replicas agree\n",
            };
            let document = || json!({ "differences": differences });
            print_result(access.json, document, || text().to_string())?;
            return Ok(ExitCode::SUCCESS);
        }
        Ok(Err(why)) => say(format!("quorate: {why}")),
        Err(error) => {
            say(format!("quorate: {}", error.map_or_else(String::new, |it| it.to_string())))
        }
    }
    Ok(ExitCode::from(FAILED))
}

/// Lets the nodes that run read all their records: equal summaries say nothing of the disks.
async fn scrub(client: &Client, running: &[StatusReply]) -> Result<(), String> {
    let answers = client.scrub().await.into_iter();
    let mut answers = answers.filter(|(id, _)| running.iter().any(|status| status.id == id.0));
    answers.try_for_each(|(_, answer)| answer.map(drop).map_err(|error| error.to_string()))
}

/// Why a node has not compared its records with all others that run.
fn not_compared(status: &StatusReply, running: &[StatusReply]) -> Option<String> {
    let id = NodeId(status.id);
    if !status.problem.is_empty() {
        return Some(format!("{id} {}", status.problem));
    }
    let depth = |it: &StatusReply| {
        let repair: serde_json::Value = serde_json::from_str(&it.repair).unwrap_or_default();
        repair.pointer("/merkle/depth").cloned()
    };
    if let Some(other) = running.iter().find(|it| depth(it) != depth(status)) {
        return Some(format!("{id} and {} differ in `merkle.depth`", NodeId(other.id)));
    }
    if status.members.iter().any(|member| !member.change.is_empty()) {
        return Some("records are not compared while nodes join or leave; try again later".into());
    }
    let runs = |peer: u64| peer != status.id && running.iter().any(|it| it.id == peer);
    let peer = status.members.iter().find(|it| runs(it.id) && it.verdict != "up")?;
    let (verdict, peer) = (&peer.verdict, NodeId(peer.id));
    Some(format!(
        "{id} could not compare its records with {peer}, which runs but is {verdict} to it"
    ))
}

/// Waits until all nodes have compared their records and repaired what differed. Returns those that
/// run.
async fn settled(client: &Client, began: Instant) -> Vec<StatusReply> {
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
            say("still repairing; each node must read all its records");
        }
    }
    Vec::new()
}

/// Until the newest epoch has none of these members, and those of them that run know it.
async fn wait(
    client: &Client,
    mut epoch: u64,
    nodes: &[NodeId],
    is_forced: bool,
) -> Result<(), String> {
    let (mut has_begun, mut is_over) = (false, false);
    for poll in 1_u32.. {
        let answers = client.status_all().await;
        let running = || answers.iter().filter_map(|(_, answer)| answer.as_ref().ok());
        // A member with a new disk starts in the first epoch, which they may not be part of.
        if let Some(view) = running().filter(|it| it.epoch >= epoch).max_by_key(|it| it.epoch) {
            epoch = view.epoch;
            match view.members.iter().find(|member| nodes.contains(&NodeId(member.id))) {
                // A node that is cut off from the others may never know.
                None if is_over && poll.is_multiple_of(10) => break,
                None if running().all(|it| it.epoch == view.epoch) => break,
                None => is_over = true,
                Some(member) if !member.change.is_empty() => has_begun = true,
                Some(_) if has_begun => return Err("the change was cancelled".to_string()),
                Some(_) => {}
            }
        }
        if poll.is_multiple_of(POLLS_UNTIL_WORD) {
            let troubles = answers.iter().filter_map(|(id, answer)| match answer {
                Err(it @ quorate_client::ClientError::Replaced { .. }) => Some(format!("; {it}")),
                Err(_) => Some(format!("; {id} does not answer")),
                Ok(it) => (!it.problem.is_empty()).then(|| format!("; {id} {}", it.problem)),
            });
            let deaf = running().flat_map(|it| &it.members).find(|it| it.verdict == "deaf");
            let deaf = deaf.map(|it| format!("; {} does not hear all others", NodeId(it.id)));
            let runs = |id| running().any(|it| it.id == id);
            let cut = running().find_map(|at| {
                let peer = at.members.iter().find(|it| it.verdict != "up" && runs(it.id))?;
                Some(format!("; {} is {} to {}", NodeId(peer.id), peer.verdict, NodeId(at.id)))
            });
            let troubles: String = troubles.chain(deaf.or(cut)).collect();
            let advice = ". If that lasts, see `--force` and `quorate cluster cancel`";
            say(format!(
                "still moving{troubles}{}",
                if troubles.is_empty() || is_forced { "" } else { advice }
            ));
        }
        tokio::time::sleep(POLL).await;
    }
    Ok(())
}
