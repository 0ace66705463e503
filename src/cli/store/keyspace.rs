//! `quorate keyspace`: creates, lists, alters and drops keyspaces.

mod changes;

use crate::cli::arguments::ClusterArgs;
use crate::cli::output::text::{TextTable, plain};
use crate::cli::output::{FAILED, print_json, print_result, say, warn};
use quorate_admin::cluster::guarantees::{self, Basis};
use quorate_api::guarantees::Guarantees;
use quorate_api::keyspace::Keyspace;
use quorate_api::{Level, ttl};
use quorate_client::Client;
use quorate_strategies::{Choice, Conflict};
use serde_json::json;
use std::process::ExitCode;

/// Manage keyspaces: key prefixes with their own conflict strategy and defaults
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Create a keyspace. All members must be up, and no key with its prefix may have a value
    Create(Box<Create>),
    /// List the keyspaces and their guarantees; `-` stands for the cluster's setting
    List(ClusterArgs),
    Alter(changes::Alter),
    Drop(changes::Drop),
}

#[derive(Debug, clap::Args)]
struct Create {
    /// Unique name
    name: String,
    /// Prefix of its keys [default: the name and a colon]
    #[arg(long)]
    prefix: Option<String>,
    /// lww, vector_clock, g_counter, pn_counter, g_set, or_set, or a strategy with its settings in
    /// YAML [default: the cluster's]
    #[arg(long, value_name = "STRATEGY", value_parser = conflict)]
    conflict: Option<Choice<Conflict>>,
    /// Use Paxos, with compare-and-set
    #[arg(long, conflicts_with_all = ["conflict", "r", "w"])]
    linearizable: bool,
    /// Default read consistency level
    #[arg(long, short, value_name = "LEVEL")]
    r: Option<Level>,
    /// Default write consistency level
    #[arg(long, short, value_name = "LEVEL")]
    w: Option<Level>,
    /// Default time to live
    #[arg(long = "ttl", value_name = "SECONDS", value_parser = ttl::parse)]
    ttl_ms: Option<u64>,
    #[command(flatten)]
    access: ClusterArgs,
}

fn conflict(text: &str) -> Result<Choice<Conflict>, String> {
    let of_type = quorate_schema::json::from_value(&json!({ "crdt": { "type": text } }));
    of_type.or_else(|_| quorate_schema::yaml::read_loosely(text)).map_err(|error| {
        format!("{error}; the types g_counter, pn_counter, g_set and or_set are allowed, too")
    })
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    match args.command {
        Command::Create(args) => create(*args),
        Command::Alter(args) => changes::alter(args),
        Command::Drop(args) => changes::drop(args),
        Command::List(access) => {
            let ask = async |it: &Client| anyhow::Ok((it.keyspaces().await?, Basis::of(it).await));
            let (all, basis) = access.as_operator(ask)??;
            let kept = basis.map(|it| it.guarantees());
            let text = || table(&all) + &kept.as_deref().map(guarantees_table).unwrap_or_default();
            print_result(access.json, || json!({ "keyspaces": all, "guarantees": kept }), text)?;
            Ok(ExitCode::SUCCESS)
        }
    }
}

/// The command line that creates a keyspace.
pub fn creation(keyspace: &Keyspace) -> String {
    let flags = [
        Some(format!("--prefix={}", keyspace.prefix)),
        keyspace.conflict.as_ref().map(|it| format!("--conflict={}", json!(it))),
        keyspace.linearizable.then(|| "--linearizable".to_string()),
        keyspace.r.map(|it| format!("--r={it}")),
        keyspace.w.map(|it| format!("--w={it}")),
        keyspace.ttl_ms.map(|ms| format!("--ttl={}", ms as f64 / 1e3)),
        Some("--".to_string()),
        Some(keyspace.name.clone()),
    ];
    let words = flags.iter().flatten().map(String::as_str);
    let words = shlex::Quoter::new().allow_nul(true).join(words).unwrap_or_default();
    format!("quorate keyspace create {words}")
}

fn create(args: Create) -> anyhow::Result<ExitCode> {
    let Create { name, prefix, conflict, linearizable, r, w, ttl_ms, access } = args;
    let mut new = Keyspace::new(&name, prefix.unwrap_or_else(|| format!("{name}:")));
    (new.conflict, new.linearizable, new.r, new.w, new.ttl_ms) =
        (conflict, linearizable, r, w, ttl_ms);
    if new.prefix.contains('*') {
        say(format!(
            "warning: a prefix is no pattern, so keys must begin with {:?} itself",
            new.prefix
        ));
    }
    if new.holds_database_zero() {
        say("warning: Redis clients will see only the keys of this keyspace; to keep those of \
             database 0, `quorate redis enable` adds only the others");
    }
    let create = async |client: &Client| {
        let warnings = guarantees::weakened_by(client, |it| it.keyspaces.push(new.clone())).await;
        client.create_keyspace(&new).await.map(|()| warn(&warnings))
    };
    let create = async |client: &Client| access.within(create(client)).await;
    let created = access.as_operator(create)?.and_then(|it| it.map_err(|it| it.to_string()));
    if let Err(why) = created {
        return refused(&access, &why);
    }
    let text = || format!("keyspace {name} is active for the prefix {:?}\n", new.prefix);
    print_result(access.json, || json!(new), text)?;
    Ok(ExitCode::SUCCESS)
}

pub fn refused(access: &ClusterArgs, why: &str) -> anyhow::Result<ExitCode> {
    if access.json {
        print_json(&json!({ "error": why }))?;
    }
    say(format!("quorate: {why}"));
    Ok(ExitCode::from(FAILED))
}

fn table(all: &[Keyspace]) -> String {
    let mut table = TextTable::plain(&["name", "prefix", "r", "w", "ttl", "conflict"], &[]);
    for it in all {
        let conflict = it.conflict.as_ref().map(|it| plain(&json!(it).to_string()));
        let cells = [
            Some(it.name.clone()),
            Some(format!("{:?}", it.prefix)),
            it.r.map(|level| level.to_string()),
            it.w.map(|level| level.to_string()),
            it.ttl_ms.map(|ms| format!("{} s", ms as f64 / 1e3)),
            conflict.or(it.linearizable.then(|| "linearizable".to_string())),
        ];
        table.row(cells.map(|cell| cell.unwrap_or_else(|| "-".to_string())).into());
    }
    table.render(usize::MAX)
}

fn guarantees_table(all: &[Guarantees]) -> String {
    let mut table =
        TextTable::plain(&["guarantees", "copies of a write", "reads", "may go back"], &[]);
    for it in all {
        let name = it.keyspace.clone().unwrap_or_else(|| "(default)".to_string());
        let goes_back = if it.reads_last { "no" } else { "yes" }.to_string();
        table.row(vec![name, it.copies.to_string(), it.reads.to_string(), goes_back]);
    }
    format!("\n{}", table.render(usize::MAX))
}
