//! `quorate cluster set`: changes the replication factor of a running cluster, or where its members
//! are.

use super::relocate;
use crate::cli::arguments::{ClusterArgs, node_id};
use crate::cli::output::{FAILED, Terminal, print_result, say, warn};
use quorate_admin::cluster::guarantees;
use quorate_admin::cluster::members::Racks;
use quorate_admin::maintenance::wait::until_factor;
use quorate_api::factor::Factor;
use quorate_client::Client;
use quorate_strategies::NodeId;
use serde_json::json;
use std::process::ExitCode;

/// Change the replication factor, the racks or the data centre while the cluster serves requests
#[derive(Debug, clap::Args)]
pub struct Args {
    /// n=5, or a number per data centre: n=east:3,west:3. One that is left out drops its data. Or
    /// data_center=east, for all members that have none. Or rack=n1:a,n2:b, for these members
    #[arg(value_name = "n=FACTOR|data_center=NAME|rack=ID:RACK,…", value_parser = setting)]
    setting: Setting,
    /// Remove these nodes in the same change
    #[arg(long, value_name = "ID[,ID]", value_delimiter = ',', value_parser = node_id)]
    leave: Vec<NodeId>,
    /// Do not wait for leaving nodes that are down. Writes that only they have are lost
    #[arg(long, requires = "leave")]
    force: bool,
    /// Return as soon as the members have agreed, before the data has moved
    #[arg(long)]
    no_wait: bool,
    #[command(flatten)]
    access: ClusterArgs,
}

#[derive(Clone, Debug)]
enum Setting {
    Factor(Factor),
    DataCenter(String),
    Racks(Racks),
}

fn setting(text: &str) -> Result<Setting, String> {
    match text.split_once('=') {
        Some(("data_center", name)) => Ok(Setting::DataCenter(name.to_string())),
        Some(("n" | "N" | "replication.n", _)) => factor(text).map(Setting::Factor),
        Some(("rack" | "racks", pairs)) => relocate::racks(pairs).map(Setting::Racks),
        _ => Err("expected n=FACTOR, such as n=5 or n=east:3,west:3, data_center=NAME, or \
                  rack=ID:RACK, such as rack=n1:a,n2:b"
            .into()),
    }
}

pub fn factor(text: &str) -> Result<Factor, String> {
    match text.split_once('=') {
        Some(("n" | "N" | "replication.n", it)) => {
            it.parse::<Factor>().map_err(|it| it.to_string())
        }
        _ => Err("expected n=FACTOR, such as n=5 or n=east:3,west:3".to_string()),
    }
}

pub fn run(Args { setting, leave, force, no_wait, access }: Args) -> anyhow::Result<ExitCode> {
    let factor = match setting {
        Setting::Factor(factor) => factor,
        _ if !leave.is_empty() => anyhow::bail!("`--leave` goes only with n=FACTOR"),
        Setting::DataCenter(name) => return relocate::name_center(&name, no_wait, &access),
        Setting::Racks(racks) => return relocate::set_racks(&racks, no_wait, &access),
    };
    let mut warnings = Vec::new();
    let set = access.as_operator(async |client: &Client| {
        warnings = guarantees::weakened_by(client, |it| it.factor = factor.clone()).await;
        client.set_factor(&factor, &leave, force).await.map_err(|error| error.to_string())?;
        warn(&warnings);
        if !no_wait {
            say("change accepted; moving data");
            access.try_within(until_factor(client, &factor, &Terminal)).await?;
        }
        Ok::<(), String>(())
    })?;
    if let Err(error) = set {
        say(format!("quorate: {error}"));
        return Ok(ExitCode::from(FAILED));
    }
    let (state, text) = match no_wait {
        true => ("moving", "moving data; run `quorate cluster wait` to wait for it"),
        false => ("done", "in effect"),
    };
    let document = || json!({ "n": factor, "state": state, "warnings": warnings });
    print_result(access.json, document, || format!("n={factor}: {text}\n"))?;
    Ok(ExitCode::SUCCESS)
}
