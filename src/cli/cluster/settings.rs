//! `quorate cluster settings`: what the members have agreed on.

use super::status::list;
use crate::cli::arguments::ClusterArgs;
use crate::cli::output::text::plain;
use crate::cli::output::{FAILED, print_result, say};
use quorate_api::cluster::{Agreement, CLUSTER_STATE};
use quorate_client::{Client, Options};
use serde_json::{Value, json};
use std::process::ExitCode;

/// Show the cluster id, the active features and the settings that all members share
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    access: ClusterArgs,
}

pub fn run(Args { access }: Args) -> anyhow::Result<ExitCode> {
    let options = Options { awaits_sessions: false, ..Options::default() };
    let ask = async |client: &Client| client.require(CLUSTER_STATE).await;
    match access.with_options(options, ask)? {
        Ok(agreement) => {
            print_result(access.json, || as_json(&agreement), || as_text(&agreement))?;
            Ok(ExitCode::SUCCESS)
        }
        Err(inactive) => {
            say(format!("quorate: {inactive}"));
            Ok(ExitCode::from(FAILED))
        }
    }
}

fn as_json(Agreement { id, revision, features, settings, .. }: &Agreement) -> Value {
    json!({
        "cluster_id": id.to_string(),
        "revision": revision,
        "features": features,
        "replicas": settings.replicas,
        "data_centers": settings.data_centers,
        "partitioning": settings.partitioning,
        "conflict": settings.conflict,
        "linearizable": settings.linearizable,
        "keyspaces": settings.keyspaces,
        "keeps_copies": settings.keeps_copies,
    })
}

fn as_text(Agreement { id, revision, features, settings, .. }: &Agreement) -> String {
    format!(
        "cluster_id    {id}\nrevision      {revision}\nfeatures      {}\nreplicas      {}\n\
         partitioning  {}\nconflict      {}\nlinearizable  {:?}\nkeeps_copies  {}\n",
        list(features),
        settings.factor(),
        plain(&json!(settings.partitioning).to_string()),
        settings.conflict,
        settings.linearizable,
        settings.keeps_copies,
    )
}
