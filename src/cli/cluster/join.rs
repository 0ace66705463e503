//! `quorate cluster join` and `replace`: write the file of a new node, and run it.

use crate::cli::arguments::node_id;
use crate::cli::output::say;
use crate::cli::store::serve;
use anyhow::Context;
use quorate_config::{Address, Found, Listen, MemberConfig, NodeConfig, Override, Sources};
use quorate_folder::FolderError;
use quorate_server::ServeError;
use quorate_strategies::{Member, NodeId};
use std::fs;
use std::path::PathBuf;
use std::process::ExitCode;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Id of the new node, e.g. n4; also the name of its configuration file
    #[arg(value_name = "ID", value_parser = node_id)]
    id: NodeId,
    /// Configuration file of an existing member. Supplies `cluster`, `threads` and the seed
    /// addresses
    #[arg(long, value_name = "FILE")]
    like: PathBuf,
    /// Advertised address for peers and gRPC clients
    #[arg(long, value_name = "HOST:PORT", value_parser = address)]
    grpc: Address,
    /// Advertised address for HTTP clients
    #[arg(long, value_name = "HOST:PORT", value_parser = address)]
    http: Address,
    /// Data folder [default: the node's name, in the current folder]
    #[arg(long, value_name = "FOLDER")]
    data: Option<PathBuf>,
    /// Local bind address, if different from `--grpc`
    #[arg(long, value_name = "HOST:PORT", value_parser = address)]
    listen_grpc: Option<Address>,
    /// Local bind address, if different from `--http`
    #[arg(long, value_name = "HOST:PORT", value_parser = address)]
    listen_http: Option<Address>,
    /// Bind address for Redis clients [default: none]
    #[arg(long, value_name = "HOST:PORT", value_parser = address)]
    listen_redis: Option<Address>,
    #[command(flatten)]
    place: Place,
}

// What decides, beside its id, which keys a new node gets.
#[derive(Clone, Debug, clap::Args)]
pub struct Place {
    /// A new node's share of the data, relative to other nodes
    #[arg(long, default_value_t = 1)]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=Member::MAX_WEIGHT.into()))]
    pub weight: u32,
    /// Rack of the new node
    #[arg(long, default_value = "", hide_default_value = true)]
    pub rack: String,
    /// Data centre of the new node
    #[arg(long, default_value = "", hide_default_value = true)]
    pub data_center: String,
}

fn address(text: &str) -> Result<Address, String> {
    text.to_string().try_into()
}

/// A file that all members share has no `id`, and any of theirs will do. Nor need it have `data`.
fn as_a_member(file: PathBuf) -> anyhow::Result<Sources> {
    let mut sources = Sources::from_file(file);
    let tree: serde_json::Value = quorate_schema::yaml::read(&sources.merged()?)?;
    let id = tree.pointer("/members/0/id").filter(|_| tree.get("id").is_none());
    sources.overrides.extend(id.map(|id| Override::new("id", id.clone())));
    sources.overrides.extend(tree.get("data").is_none().then(|| Override::new("data", "data")));
    Ok(sources)
}

pub fn run(args: Args, replaces: Option<NodeId>) -> anyhow::Result<ExitCode> {
    let Args { id, like, grpc, http, data, listen_grpc, listen_http, listen_redis, place } = args;
    let Place { weight, rack, data_center } = place;
    let like = as_a_member(like)?.load()?;
    if like.listen.redis.is_some() && listen_redis.is_none() {
        say(format!(
            "unlike the other node, {id} has no Redis port; `--listen-redis` gives it one"
        ));
    }
    let others = like.members.into_iter().filter(|member| member.id != id);
    let file = format!("{id}.yaml");
    let earlier = Sources::from_file(&file).load().ok();
    let mut config = NodeConfig {
        id,
        data: data.unwrap_or_else(|| id.to_string().into()),
        members: vec![MemberConfig { id, grpc, http, weight, rack, data_center }],
        join: others.map(|member| member.grpc).chain(like.join).collect(),
        replaces,
        listen: Listen { grpc: listen_grpc, http: listen_http, redis: listen_redis },
        moved_from: None,
        seed: None,
        found: Found::Auto,
        ..like
    };
    config.check()?;
    quorate_server::check(&config).context("the file after `--like` does not suit the new node")?;
    config.cluster_id = match earlier {
        Some(earlier) => earlier.cluster_id,
        None => {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            runtime.block_on(quorate_server::cluster_id(&config)).map_err(ServeError::Join)?
        }
    };
    let text = serde_yaml::to_string(&config)?;
    let again = format!("`quorate serve --config {file}`");
    let is_new = !fs::exists(&file)?;
    match fs::read(&file) {
        Ok(found) => anyhow::ensure!(
            found == text.as_bytes(),
            "{file} exists and has other settings. If {id} runs, give the new node another id. If \
             it has lost its disk or has never joined, remove the file, and move its folder away"
        ),
        Err(_) => {
            fs::write(&file, text).with_context(|| format!("cannot write {file}"))?;
            let data = std::path::absolute(&config.data)?;
            say(format!("wrote {file}; the data of {id} goes to {} (`--data`)", data.display()));
            say(format!("starting {id}; to restart it later, run {again}"));
        }
    }
    serve::run_node(file.as_ref(), false, Default::default()).inspect_err(|error| {
        let advice = match error.downcast_ref() {
            Some(ServeError::Bind { .. }) => "; `--listen-grpc` and `--listen-http` set `listen`",
            // The folder has data, which may need this file.
            Some(ServeError::Folder(
                FolderError::Engine(_)
                | FolderError::HasFiles { .. }
                | FolderError::OtherEngine { .. }
                | FolderError::OtherCluster { .. }
                | FolderError::Migration { .. },
            )) => return,
            Some(ServeError::Join(_) | ServeError::Folder(_) | ServeError::Security(_)) => "",
            _ => return,
        };
        // It would only be in the way of the corrected command.
        if is_new && fs::remove_file(&file).is_ok() {
            say(format!("removed {file} again{advice}"));
        }
    })
}
