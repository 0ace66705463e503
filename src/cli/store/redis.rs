//! `quorate redis`, and the flags of `serve` and `dev` for Redis applications.

use super::keyspace;
use crate::cli::arguments::ClusterArgs;
use crate::cli::output::print_result;
use quorate_api::keyspace::Keyspace;
use quorate_client::Client;
use quorate_config::{NodeConfig, Override, Sources};
use serde_json::json;
use std::process::ExitCode;

/// Set a cluster up for Redis applications
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Add the databases 1 to 15, whose keys are all linearizable. Database 0 keeps its keys
    Enable {
        /// Store their keys under this prefix, which no key may have yet [default: redis/]
        #[arg(long, value_parser = prefix)]
        prefix: Option<String>,
        #[command(flatten)]
        access: ClusterArgs,
    },
}

#[derive(Debug, clap::Args)]
#[group(skip)]
pub struct Flags {
    /// `redis` gives a new cluster 16 linearizable Redis databases, and allows long keys. With
    /// `none`, Redis clients share the keys of HTTP and gRPC clients. Without this flag and without
    /// a node file, a new cluster gets the databases, but not the long keys
    #[arg(long, value_parser = ["redis", "none"])]
    profile: Option<String>,
    /// `batch` allows a Redis MSET, DEL or MULTI block with several keys, and runs a pipeline's
    /// commands on different keys in any order [default: refuse]
    #[arg(long, value_name = "MODE", value_parser = ["refuse", "batch"])]
    redis_multi: Option<String>,
    /// `estimate` allows DEL, INCR, SADD and SREM on keys that are not linearizable, where two
    /// clients can get the same count [default: refuse]
    #[arg(long, value_name = "MODE", value_parser = ["refuse", "estimate"])]
    redis_counts: Option<String>,
}

impl Flags {
    pub fn overrides(&self) -> impl Iterator<Item = Override> {
        let all = [
            ("cluster.profile", &self.profile),
            ("cluster.redis_multi", &self.redis_multi),
            ("cluster.redis_counts", &self.redis_counts),
        ];
        all.into_iter().filter_map(|(path, value)| {
            Some(Override::new(path, Some(value.clone()?).filter(|it| it != "none")))
        })
    }
}

/// Gives a cluster that is about to be founded the Redis databases, so that all commands work. Not
/// if its settings say what its keys are: Redis clients then share those.
pub fn found_with_databases(sources: &mut Sources) {
    const CHOICES: [&str; 5] =
        ["profile", "keyspaces", "redis_counts", "replication.linearizable", "strategies.conflict"];
    if !CHOICES.iter().any(|it| sources.is_overridden(&format!("cluster.{it}"))) {
        let databases = json!([Keyspace::for_redis(true)]);
        sources.overrides.push(Override::new("cluster.keyspaces", databases));
    }
}

/// What a user must know who has not asked for the databases.
pub fn note_on_databases(config: &NodeConfig) -> Option<&'static str> {
    let has_all = config.cluster.keyspaces.iter().any(Keyspace::holds_database_zero);
    (has_all && config.cluster.profile.is_none()).then_some(
        "Redis clients have their own keys; to share those of HTTP and gRPC clients, found the \
         cluster with `--profile none`",
    )
}

/// Otherwise ordinary keys could begin with it by chance.
fn prefix(text: &str) -> Result<String, String> {
    let is_valid = text.ends_with(['/', ':']);
    is_valid.then(|| text.to_string()).ok_or("allowed: a prefix that ends with `/` or `:`".into())
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let Command::Enable { prefix, access } = args.command;
    let mut new = Keyspace::for_redis(false);
    new.prefix = prefix.clone().unwrap_or(new.prefix);
    let enable = async |client: &Client| {
        let all = client.keyspaces().await.map_err(|it| it.to_string())?;
        match all.into_iter().find(|it| it.redis_databases().is_some()) {
            Some(it) if prefix.as_ref().is_none_or(|given| *given == it.prefix) => Ok(it),
            Some(Keyspace { name, prefix, .. }) => Err(format!(
                "the databases are stored under {prefix:?}; to choose another prefix, first run \
                 `quorate keyspace drop {name}`"
            )),
            None => client
                .create_keyspace(&new)
                .await
                .map(|()| new.clone())
                .map_err(|it| it.to_string()),
        }
    };
    let keyspace = match access.as_operator(async |it: &Client| access.within(enable(it)).await)? {
        Ok(Ok(keyspace)) => keyspace,
        Ok(Err(why)) | Err(why) => return keyspace::refused(&access, &why),
    };
    let first = keyspace.redis_databases().and_then(Iterator::min).unwrap_or_default();
    let text =
        || format!("the Redis databases {first} to 15 are stored under {:?}\n", keyspace.prefix);
    print_result(access.json, || json!(keyspace), text)?;
    Ok(ExitCode::SUCCESS)
}
