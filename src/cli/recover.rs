//! `quorate cluster recover`: goes on without members that are lost for good.

mod assessment;

use super::access::{ClusterArgs, node_id};
use super::data::{Bump, apply_bump, warn_of_fencing};
use super::{FAILED, guarantees, print, print_result, resize, say, wait};
use assessment::Assessment;
use quorate_api::factor::Factor;
use quorate_api::order::Order;
use quorate_client::Client;
use quorate_strategies::NodeId;
use serde_json::json;
use std::collections::BTreeSet;
use std::io::IsTerminal;
use std::process::ExitCode;

/// Go on without nodes that are lost for good, even if they were a majority
///
/// Shows what may be lost, and asks for confirmation. All other members must be up. Stop the lost
/// nodes first: those that return are fenced as soon as they reach a survivor, but serve their
/// clients until then. If the command is interrupted, repeat it.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The lost nodes, e.g. n4,n5,n6
    #[arg(long, required = true, value_name = "ID[,ID]", value_delimiter = ',')]
    #[arg(value_parser = node_id)]
    lost: Vec<NodeId>,
    /// The replication factor afterwards, e.g. n=east:3 [default: as much of the present one as
    /// the survivors can hold]
    #[arg(value_name = "n=FACTOR", value_parser = resize::factor)]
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

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let (access, lost) = (&args.access, BTreeSet::from_iter(args.lost.iter().copied()));
    let assess = async |it: &Client| Assessment::of(it, &lost, args.factor.as_ref()).await;
    let plan = match access.as_operator(assess)? {
        Ok(plan) => plan,
        Err(why) => return refuse(access, &why, None),
    };
    if !args.bump.is_empty() {
        args.bump.check(&plan.keyspaces)?;
    }
    if !plan.lost.is_empty() {
        if !access.json {
            print(plan.as_text())?;
        }
        guarantees::warn(&plan.warnings);
        warn_of_fencing(&args.bump, &plan.rolled_back());
        if !args.yes && !confirms(&plan)? {
            return refuse(access, "nothing was changed; `--yes` recovers", Some(&plan));
        }
    }
    let recover = async |client: &Client| access.within(carry_out(client, &plan, &lost)).await?;
    let members = match access.as_operator(recover)? {
        Ok(members) => members,
        Err(why) => return refuse(access, &why, Some(&plan)),
    };
    if !args.bump.is_empty() {
        access.with_client(async |it: &Client| apply_bump(&args.bump, it).await)??;
    }
    let text = || format!("recovered: {} with n={}\n", members.join(", "), plan.factor);
    let document = || json!({ "state": "recovered", "members": members, "plan": plan.as_json() });
    print_result(access.json, document, text)?;
    Ok(ExitCode::SUCCESS)
}

fn refuse(access: &ClusterArgs, why: &str, plan: Option<&Assessment>) -> anyhow::Result<ExitCode> {
    let document = || json!({ "error": why, "plan": plan.map(Assessment::as_json) });
    print_result(access.json, document, String::new)?;
    say(format!("quorate: {why}"));
    Ok(ExitCode::from(FAILED))
}

fn confirms(plan: &Assessment) -> anyhow::Result<bool> {
    if !std::io::stdin().is_terminal() {
        return Ok(false);
    }
    say(format!("This cannot be undone. Type `yes` to give up {}:", names(&plan.lost, ", ")));
    let mut answer = String::new();
    std::io::stdin().read_line(&mut answer)?;
    Ok(answer.trim() == "yes")
}

/// Returns the members once they hold all ranges.
async fn carry_out(
    client: &Client,
    plan: &Assessment,
    named: &BTreeSet<NodeId>,
) -> Result<Vec<String>, String> {
    if !plan.lost.is_empty() {
        let order = Order::Recover { lost: plan.lost.clone(), factor: plan.factor.clone() };
        client.order(&order).await.map_err(|error| error.to_string())?;
        say("the survivors have agreed; each now reads the data of the others");
    }
    wait::until_at_rest(client, named, |_| Ok(true)).await
}
