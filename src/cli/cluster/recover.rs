//! `quorate cluster recover`: goes on without members or disks that are lost for good.

use super::set;
use crate::cli::arguments::{BumpArgs, ClusterArgs, node_id};
use crate::cli::output::text::TextTable;
use crate::cli::output::{FAILED, Terminal, print, print_result, say, warn};
use quorate_admin::error::names;
use quorate_admin::fencing::{self, Bump};
use quorate_admin::recovery::{Assessment, Risk, carry_out};
use quorate_api::factor::Factor;
use quorate_client::{Client, Options};
use quorate_strategies::NodeId;
use serde_json::{Value, json};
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
    #[arg(value_name = "n=FACTOR", value_parser = set::factor, requires = "lost")]
    factor: Option<Factor>,
    /// Do not ask for confirmation
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    bump: BumpArgs,
    #[command(flatten)]
    access: ClusterArgs,
}

/// Nodes that wait for this command may take no requests yet.
fn options() -> Options {
    Options { awaits_sessions: false, needs_room: false, ..Options::default() }
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let (access, lost) = (&args.access, BTreeSet::from_iter(args.lost.iter().copied()));
    let bump = Bump::from(args.bump.clone());
    let assess = async |it: &Client| Assessment::of(it, &lost, args.factor.as_ref()).await;
    // Whatever turns up beyond what the operator has seen is shown in a further round.
    let (plan, members) = loop {
        let plan = match access.with_options(options(), assess)? {
            Ok(plan) => plan,
            Err(why) => return refuse(access, &why.to_string(), None),
        };
        if !is_confirmed(&args, &bump, &plan)? {
            return refuse(access, "nothing was changed; `--yes` recovers", Some(&plan));
        }
        let recover =
            async |it: &Client| access.try_within(carry_out(it, &plan, &lost, &Terminal)).await;
        match access.with_options(options(), recover)? {
            Ok(Some(members)) => break (plan, members),
            Ok(None) => say("the cluster has meanwhile found that more may be lost"),
            Err(why) => return refuse(access, &why, Some(&plan)),
        }
    };
    if !bump.is_empty() {
        access.with_client(async |it: &Client| fencing::apply(&bump, it, &Terminal).await)??;
    }
    let is_idle = lost.is_empty() && !plan.needs_consent();
    let state = if is_idle { "nothing to recover" } else { "recovered" };
    let text = || format!("{state}: {} with n={}\n", members.join(", "), plan.factor);
    let document = || json!({ "state": state, "members": members, "plan": as_json(&plan) });
    print_result(access.json, document, text)?;
    Ok(ExitCode::SUCCESS)
}

fn refuse(access: &ClusterArgs, why: &str, plan: Option<&Assessment>) -> anyhow::Result<ExitCode> {
    let document = || json!({ "error": why, "plan": plan.map(as_json) });
    print_result(access.json, document, String::new)?;
    say(format!("quorate: {why}"));
    Ok(ExitCode::from(FAILED))
}

/// Shows what may be lost, if anything, and asks.
fn is_confirmed(args: &Args, bump: &Bump, plan: &Assessment) -> anyhow::Result<bool> {
    if !bump.is_empty() {
        bump.check(&plan.keyspaces)?;
    }
    if !plan.needs_consent() {
        return Ok(true);
    }
    if !args.access.json {
        print(as_text(plan))?;
    }
    warn(&plan.warnings);
    fencing::warn(bump, &plan.rolled_back(), &Terminal);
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

/// Rounds up, so that only nothing is 0.
fn percent(share: f64) -> String {
    format!("{} %", (share * 1e3).ceil() / 10.0)
}

fn as_text(plan: &Assessment) -> String {
    // A salvaged or restored disk may have kept everything.
    let percent = |share: f64| match plan.emptied.is_empty() || share == 0.0 {
        true => percent(share),
        false => format!("up to {}", percent(share)),
    };
    let mut table = TextTable::plain(&["keyspace", "writes at", "keys that may lose writes"], &[]);
    for Risk { keyspace, levels, share } in &plan.risks {
        let name = keyspace.as_deref().unwrap_or("(default)").to_string();
        table.row(vec![name, levels.clone(), percent(*share)]);
    }
    let n = match plan.before == plan.factor {
        true => format!("stays {}", plan.factor),
        false => format!("{} becomes {}", plan.before, plan.factor),
    };
    let disks = match plan.emptied.is_empty() {
        true => String::new(),
        false => format!("lost disks: {}\n", names(&plan.emptied, ", ")),
    };
    format!(
        "lost: {}\n{disks}survivors: {}\nn: {n}\nkeys without any copy: {}\n\
         keys that may lose a `quorum` write: {}\n\n{}\n",
        if plan.lost.is_empty() { "no node".to_string() } else { names(&plan.lost, ", ") },
        names(&plan.survivors, ", "),
        percent(plan.without_copy),
        percent(plan.without_quorum),
        table.render(usize::MAX)
    )
}

fn as_json(plan: &Assessment) -> Value {
    let risk = |it: &Risk| json!({ "keyspace": it.keyspace, "w": it.levels, "share": it.share });
    json!({
        "lost": Vec::from_iter(plan.lost.iter().map(NodeId::to_string)),
        "lost_disks": Vec::from_iter(plan.emptied.iter().map(NodeId::to_string)),
        "survivors": Vec::from_iter(plan.survivors.iter().map(NodeId::to_string)),
        "n": plan.factor,
        "share_without_copy": plan.without_copy,
        "share_without_quorum": plan.without_quorum,
        "at_risk": Vec::from_iter(plan.risks.iter().map(risk)),
        "warnings": plan.warnings,
    })
}
