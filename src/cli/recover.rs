//! `quorate cluster recover`: goes on without members or disks that are lost for good.

mod assessment;
pub(super) mod losses;

use super::access::{ClusterArgs, node_id};
use super::data::{Bump, apply_bump, warn_of_fencing};
use super::{FAILED, guarantees, print, print_result, resize, say, wait};
use assessment::Assessment;
use quorate_api::factor::Factor;
use quorate_api::order::Order;
use quorate_client::{Client, Options};
use quorate_strategies::NodeId;
use serde_json::json;
use std::collections::BTreeSet;
use std::io::IsTerminal;
use std::process::ExitCode;

/// Go on without nodes or disks that are lost for good, even if they were a majority
///
/// Shows what may be lost, and asks for confirmation. Then it admits empty disks, and acknowledges
/// the loss that `quorate status` reports. To give up nodes, name them; all other members must be
/// up. Stop the lost nodes first: those that return are fenced as soon as they reach a survivor,
/// but serve their clients until then. If the command is interrupted, repeat it.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The lost nodes, e.g. n4,n5,n6 [default: none; only disks were lost]
    #[arg(long, value_name = "ID[,ID]", value_delimiter = ',')]
    #[arg(value_parser = node_id)]
    lost: Vec<NodeId>,
    /// The replication factor afterwards, e.g. n=east:3 [default: as much of the present one as
    /// the survivors can hold]
    #[arg(value_name = "n=FACTOR", value_parser = resize::factor, requires = "lost")]
    factor: Option<Factor>,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    bump: Bump,
    #[command(flatten)]
    access: ClusterArgs,
}

fn names<'a>(ids: impl IntoIterator<Item = &'a NodeId>, separator: &str) -> String {
    Vec::from_iter(ids.into_iter().map(NodeId::to_string)).join(separator)
}

/// Nodes that wait for this command may take no requests yet.
fn options() -> Options {
    Options { awaits_sessions: false, needs_room: false, ..Options::default() }
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let (access, lost) = (&args.access, BTreeSet::from_iter(args.lost.iter().copied()));
    let assess = async |it: &Client| {
        if lost.is_empty() {
            losses::await_starts(it).await;
        }
        Assessment::of(it, &lost, args.factor.as_ref()).await
    };
    // Whatever turns up beyond what the operator has seen is shown to him in a further round.
    let (plan, members) = loop {
        let plan = match access.with_options(options(), assess)? {
            Ok(plan) => plan,
            Err(why) => return refuse(access, &why, None),
        };
        if !is_confirmed(&args, &plan)? {
            return refuse(access, "nothing was changed; `--yes` recovers", Some(&plan));
        }
        let recover = async |it: &Client| access.within(carry_out(it, &plan, &lost)).await?;
        match access.with_options(options(), recover)? {
            Ok(Some(members)) => break (plan, members),
            Ok(None) => say("the cluster has meanwhile found that more may be lost"),
            Err(why) => return refuse(access, &why, Some(&plan)),
        }
    };
    if !args.bump.is_empty() {
        access.with_client(async |it: &Client| apply_bump(&args.bump, it).await)??;
    }
    let is_idle = lost.is_empty() && !plan.needs_consent();
    let state = if is_idle { "nothing to recover" } else { "recovered" };
    let text = || format!("{state}: {} with n={}\n", members.join(", "), plan.factor);
    let document = || json!({ "state": state, "members": members, "plan": plan.as_json() });
    print_result(access.json, document, text)?;
    Ok(ExitCode::SUCCESS)
}

fn refuse(access: &ClusterArgs, why: &str, plan: Option<&Assessment>) -> anyhow::Result<ExitCode> {
    let document = || json!({ "error": why, "plan": plan.map(Assessment::as_json) });
    print_result(access.json, document, String::new)?;
    say(format!("quorate: {why}"));
    Ok(ExitCode::from(FAILED))
}

/// Shows what may be lost, if anything, and asks.
fn is_confirmed(args: &Args, plan: &Assessment) -> anyhow::Result<bool> {
    if !args.bump.is_empty() {
        args.bump.check(&plan.keyspaces)?;
    }
    if !plan.needs_consent() {
        return Ok(true);
    }
    if !args.access.json {
        print(plan.as_text())?;
    }
    guarantees::warn(&plan.warnings);
    warn_of_fencing(&args.bump, &plan.rolled_back());
    if args.yes || !std::io::stdin().is_terminal() {
        return Ok(args.yes);
    }
    let what = match plan.lost.is_empty() {
        true => format!("what was only on the disks of {}", names(&plan.emptied, ", ")),
        false => names(&plan.lost, ", "),
    };
    say(format!("This cannot be undone. Type `yes` to give up {what}:"));
    let mut answer = String::new();
    std::io::stdin().read_line(&mut answer)?;
    Ok(answer.trim() == "yes")
}

/// Returns the members once they hold all ranges. None: the plan does not cover all that is lost.
async fn carry_out(
    client: &Client,
    plan: &Assessment,
    named: &BTreeSet<NodeId>,
) -> Result<Option<Vec<String>>, String> {
    let give = async |order: Order| client.order(&order).await.map_err(|error| error.to_string());
    let recover = Order::Recover { lost: plan.lost.clone(), factor: plan.factor.clone() };
    if !plan.lost.is_empty() || plan.admits {
        give(if plan.lost.is_empty() { Order::AdmitDisks } else { recover }).await?;
        say("the survivors have agreed; each now reads the data of the others");
    }
    // A loss may be acknowledged while a member is down, but nothing would come to rest then.
    let mut members = Vec::from_iter(plan.survivors.iter().map(NodeId::to_string));
    if plan.are_all_up {
        if !losses::until_filled(client).await {
            return Ok(None);
        }
        members = wait::until_at_rest(client, named, |_| Ok(true)).await?;
    }
    match losses::in_force(&client.describe_all().await) {
        Some(loss) if !plan.covers(loss) => return Ok(None),
        Some(loss) => give(Order::AcknowledgeLoss { epoch: loss.epoch }).await?,
        None => {}
    }
    Ok(losses::until_ended(client).await.then_some(members))
}
