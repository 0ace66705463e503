//! `quorate cluster rebalance`: moves ranges by their measured size and load.

use crate::cli::arguments::ClusterArgs;
use crate::cli::output::text::{TextTable, size};
use crate::cli::output::{FAILED, Terminal, print_result, say};
use quorate_admin::maintenance::wait::until_at_rest;
use quorate_api::rebalance::{Forecast, WINDOW_MS_MAX};
use quorate_client::Client;
use serde_json::{Value, json};
use std::cell::Cell;
use std::collections::BTreeSet;
use std::process::ExitCode;
use std::time::Duration;

/// Measure the size and the load of all ranges, and move data to even them out
///
/// Run it under the usual load. The members count their requests for some time, and together read
/// one copy of all data. The partitioning strategy then decides: `ranges` splits, merges and moves
/// ranges, and `bounded_load` moves slots. Data moves as in a join, and `quorate cluster cancel`
/// takes that back.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Measure and show the plan, but move nothing
    #[arg(long, conflicts_with = "no_wait")]
    dry_run: bool,
    /// How long to count requests, in seconds. With 0, only sizes count
    #[arg(long, value_name = "SECONDS", default_value = "10", value_parser = window)]
    window: Duration,
    /// Return as soon as the members have agreed, before the data has moved
    #[arg(long)]
    no_wait: bool,
    #[command(flatten)]
    access: ClusterArgs,
}

fn window(text: &str) -> Result<Duration, String> {
    let most = f64::from(WINDOW_MS_MAX) / 1e3;
    let seconds = text.parse().ok().filter(|it| (0.0..=most).contains(it));
    seconds.map(Duration::from_secs_f64).ok_or_else(|| format!("allowed: 0 to {most} seconds"))
}

#[derive(Clone, Copy)]
enum State {
    Unchanged,
    Planned,
    Moving,
    Done,
}

impl State {
    /// For JSON, and for people.
    fn words(self) -> (&'static str, &'static str) {
        match self {
            State::Unchanged => ("unchanged", "nothing to move"),
            State::Planned => ("planned", "dry run: nothing has moved"),
            State::Moving => ("moving", "accepted; data is moving"),
            State::Done => ("done", "rebalanced"),
        }
    }
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let access = &args.access;
    let is_ordered = Cell::new(false);
    let work = async |client: &Client| match access
        .within(rebalance(client, &args, &is_ordered))
        .await
    {
        Err(_) if !is_ordered.get() => Err("timed out while measuring; nothing moves".to_string()),
        ended => ended?,
    };
    match access.as_operator(work)? {
        Ok((forecast, state)) => {
            print_result(access.json, || as_json(&forecast, state), || as_text(&forecast, state))?;
            Ok(ExitCode::SUCCESS)
        }
        Err(error) => {
            say(format!("quorate: {error}"));
            Ok(ExitCode::from(FAILED))
        }
    }
}

async fn rebalance(
    client: &Client,
    args: &Args,
    is_ordered: &Cell<bool>,
) -> Result<(Forecast, State), String> {
    say(format!("measuring for at least {} s", args.window.as_secs_f64()));
    let plan = client.plan_rebalance(args.window).await.map_err(|it| it.to_string())?;
    if !plan.forecast.has_changes {
        return Ok((plan.forecast, State::Unchanged));
    } else if args.dry_run {
        return Ok((plan.forecast, State::Planned));
    }
    is_ordered.set(true);
    client.rebalance(&plan).await.map_err(|it| it.to_string())?;
    if args.no_wait {
        return Ok((plan.forecast, State::Moving));
    }
    say("rebalance accepted; moving data");
    let gone = BTreeSet::new();
    let at_rest = until_at_rest(client, &gone, |it| Ok(it.epoch > plan.epoch), &Terminal);
    at_rest.await.map_err(|it| it.to_string())?;
    let state = placement(client).await.ok_or("no member answers; see `quorate status`")?;
    match state.digest() == plan.forecast.digest {
        true => Ok((plan.forecast, State::Done)),
        false => {
            Err("the cluster does not have the planned placement: the rebalance was cancelled, \
                      or another change has replaced it; `--dry-run` shows the present shares"
                .to_string())
        }
    }
}

/// The partitioner's state in the latest epoch.
async fn placement(client: &Client) -> Option<quorate_api::placement::PlacementState> {
    let answers = client.describe_all().await.nodes.into_iter().flat_map(|it| it.1);
    Some(answers.max_by_key(|it| it.status.epoch)?.hello.agreement?.placement)
}

fn moved_bytes(forecast: &Forecast) -> u64 {
    forecast.nodes.values().map(|it| it.received_bytes).sum()
}

fn requests(forecast: &Forecast) -> f64 {
    forecast.nodes.values().map(|it| it.requests[0]).sum()
}

fn percent(share: f64) -> String {
    if share.is_finite() { format!("{:.1} %", 100.0 * share) } else { "–".to_string() }
}

fn as_text(forecast: &Forecast, state: State) -> String {
    let headings = ["node", "requests now", "requests then", "data now", "data then", "receives"];
    let (mut table, all) = (TextTable::plain(&headings, &[1, 2, 3, 4, 5]), requests(forecast));
    for (id, node) in &forecast.nodes {
        let shares = node.requests.map(|it| percent(it / all));
        let sizes = [node.bytes[0], node.bytes[1], node.received_bytes].map(|it| size(it as f64));
        table.row([id.to_string()].into_iter().chain(shares).chain(sizes).collect());
    }
    let load = match forecast.busiest_share().map(|it| it.map(percent)) {
        Some([now, then]) => {
            format!(
                "of {all:.0} requests to replicas, the busiest node has {now} now and {then} then"
            )
        }
        None => "no requests were counted".to_string(),
    };
    format!("{table}\n{load}\n{}\n", state.words().1)
}

fn as_json(forecast: &Forecast, state: State) -> Value {
    let nodes = forecast.nodes.iter().map(|(id, node)| {
        json!({
            "id": id.0,
            "requests_now": node.requests[0],
            "requests_then": node.requests[1],
            "bytes_now": node.bytes[0],
            "bytes_then": node.bytes[1],
            "receives_bytes": node.received_bytes,
        })
    });
    json!({
        "state": state.words().0,
        "requests": requests(forecast).round() as u64,
        "busiest_share_now": forecast.busiest_share().map(|it| it[0]),
        "busiest_share_then": forecast.busiest_share().map(|it| it[1]),
        "moves_bytes": moved_bytes(forecast),
        "nodes": Value::from_iter(nodes),
    })
}
