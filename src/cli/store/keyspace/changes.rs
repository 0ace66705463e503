//! `quorate keyspace alter` and `quorate keyspace drop`.

use super::{refused, table};
use crate::cli::arguments::ClusterArgs;
use crate::cli::output::{print_result, warn};
use quorate_admin::cluster::guarantees::weakened_by_alteration;
use quorate_api::keyspace::Alteration;
use quorate_api::order::Order;
use quorate_api::{Level, ttl};
use quorate_client::Client;
use serde_json::json;
use std::process::ExitCode;

/// Change the name or the defaults of a keyspace. Stored values keep their expiry
///
/// `default` as a value returns to the cluster's setting. For another prefix or conflict strategy,
/// drop the keyspace and create it again.
#[derive(Debug, clap::Args)]
#[command(group(clap::ArgGroup::new("change").required(true).multiple(true)
                .args(["rename", "r", "w", "ttl_ms"])))]
pub struct Alter {
    /// Its name
    name: String,
    /// Its new name
    #[arg(long, value_name = "NAME")]
    rename: Option<String>,
    /// Default read consistency level
    #[arg(long, short, value_name = "LEVEL", value_parser = level)]
    r: Option<Own<Level>>,
    /// Default write consistency level
    #[arg(long, short, value_name = "LEVEL", value_parser = level)]
    w: Option<Own<Level>>,
    /// Default time to live
    #[arg(long = "ttl", value_name = "SECONDS", value_parser = time_to_live)]
    ttl_ms: Option<Own<u64>>,
    #[command(flatten)]
    access: ClusterArgs,
}

/// Drop a keyspace. All members must be up. Keyspaces within its prefix stay
#[derive(Debug, clap::Args)]
pub struct Drop {
    /// Its name
    name: String,
    /// Delete its values for good. Without this, a keyspace with a value is not dropped
    #[arg(long)]
    delete_data: bool,
    #[command(flatten)]
    access: ClusterArgs,
}

/// A keyspace's own setting. None: that of the cluster.
#[derive(Clone, Copy, Debug)]
struct Own<T>(Option<T>);

fn own<T, E: std::fmt::Display>(
    text: &str,
    parse: impl FnOnce(&str) -> Result<T, E>,
) -> Result<Own<T>, String> {
    let parsed = (text != "default").then(|| parse(text)).transpose();
    parsed.map(Own).map_err(|error| format!("{error}; or `default`"))
}

fn level(text: &str) -> Result<Own<Level>, String> {
    own(text, str::parse::<Level>)
}

fn time_to_live(text: &str) -> Result<Own<u64>, String> {
    own(text, ttl::parse)
}

pub fn alter(Alter { name, rename, r, w, ttl_ms, access }: Alter) -> anyhow::Result<ExitCode> {
    let mut change = Alteration::default();
    (change.r, change.w) = (r.map(|it| it.0), w.map(|it| it.0));
    (change.name, change.ttl_ms) = (rename, ttl_ms.map(|it| it.0));
    let new_name = change.name.clone().unwrap_or_else(|| name.clone());
    let alter = async |client: &Client| {
        let warnings = weakened_by_alteration(client, &name, &change).await.unwrap_or_default();
        client.order(&Order::AlterKeyspace { name: name.clone(), change: change.clone() }).await?;
        warn(&warnings);
        client.keyspaces().await
    };
    let altered = access.as_operator(async |it: &Client| access.within(alter(it)).await)?;
    let mut all = match altered.and_then(|it| it.map_err(|error| error.to_string())) {
        Ok(all) => all,
        Err(why) => return refused(&access, &why),
    };
    all.retain(|it| it.name == new_name);
    print_result(access.json, || json!(all.first()), || table(&all))?;
    Ok(ExitCode::SUCCESS)
}

pub fn drop(Drop { name, delete_data, access }: Drop) -> anyhow::Result<ExitCode> {
    let order = Order::DropKeyspace { name: name.clone(), deletes_data: delete_data };
    let dropped = access.as_operator(async |it: &Client| access.within(it.order(&order)).await)?;
    if let Err(why) = dropped.and_then(|it| it.map_err(|error| error.to_string())) {
        return refused(&access, &why);
    }
    print_result(
        access.json,
        || json!({ "dropped": name }),
        || format!("keyspace {name} is dropped\n"),
    )?;
    Ok(ExitCode::SUCCESS)
}
