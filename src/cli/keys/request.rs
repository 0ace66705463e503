//! What the commands for one key share: its options, the call, and how a failure is told.

use crate::cli::arguments::{ClusterArgs, LOCAL, node_id};
use crate::cli::output::{COULD_NOT_RUN, FAILED, print_json, print_result, say, traces};
use bytes::Bytes;
use quorate_api::{Failure, Level, Outcome, token};
use quorate_client::{CallOptions, Client, Options, Route, Tracing};
use quorate_strategies::NodeId;
use serde_json::json;
use std::process::ExitCode;

/// A key, and the options of a request.
#[derive(Clone, Debug, clap::Args)]
pub struct KeyArgs {
    /// The key; its maximum length is `cluster.limits.key_bytes`
    #[arg(value_parser = nonempty)]
    pub key: String,
    /// Consistency level: one, two, quorum, all, local_one, local_quorum, each_quorum, or a number
    /// of replicas (`own` reads only the copy on `--node`)
    #[arg(long, ignore_case = true)]
    pub level: Option<Level>,
    /// Count fallback replicas in place of owners that are down [default: the cluster's setting]
    #[arg(long, value_name = "BOOL")]
    pub sloppy: Option<bool>,
    /// Coordinator for this request [default: a replica of the key]
    #[arg(long, value_name = "ID", value_parser = node_id, required_if_eq("level", "own"))]
    pub node: Option<NodeId>,
    /// Show on standard error which replicas were asked, and when each answered
    #[arg(long)]
    pub trace: bool,
    #[command(flatten)]
    pub access: ClusterArgs,
}

/// The context token of a write.
#[derive(Clone, Debug, clap::Args)]
pub struct ContextArgs {
    /// Context token from an earlier response. With vector_clock the write replaces the versions it
    /// covers; with lww it is only ordered after them. A linearizable key checks it as it does
    /// `--if-version`
    #[arg(long, value_name = "TOKEN", value_parser = token::decode, allow_hyphen_values = true)]
    pub context: Option<Bytes>,
    /// Write only if the key has this version ('' requires that it has no value). Keys that are not
    /// linearizable refuse this
    #[arg(long, value_name = "TOKEN", value_parser = token::decode, allow_hyphen_values = true)]
    #[arg(conflicts_with = "context")]
    pub if_version: Option<Bytes>,
}

fn nonempty(text: &str) -> Result<String, String> {
    if text.is_empty() {
        return Err("the key must not be empty".to_string());
    }
    Ok(text.to_string())
}

/// Why a request has failed.
pub struct Failed {
    failure: Failure,
    /// Names the replicas that have not answered its last attempt.
    silence: Option<String>,
}

impl Failed {
    /// If the key's type has refused the change, names the command that gives such keys the type
    /// `conflict`, which holds `values`.
    pub fn suggest_keyspace(&self, key: &KeyArgs, values: &str, conflict: &str) {
        if matches!(self.failure, Failure::RejectedByResolver(_)) {
            let command = key.keyspace_command(values, conflict);
            say(format!("tip: if the key is in no keyspace for {values}, create one: {command}"));
        }
    }
}

impl KeyArgs {
    /// Creates a keyspace for the key's part up to its first colon, or else for the whole key.
    fn keyspace_command(&self, name: &str, conflict: &str) -> String {
        let prefix = self.key.split_inclusive(':').next().unwrap_or_default();
        let is_name = |it: &&str| it.len() <= 80 && it.starts_with(char::is_alphanumeric);
        let quoted = |it: &str| shlex::try_quote(it).unwrap_or_default().into_owned();
        let keys = match prefix.strip_suffix(':').filter(is_name) {
            Some(name) => quoted(name),
            None => format!("{name} --prefix={}", quoted(prefix)),
        };
        let cluster = match self.access.cluster.join(",") {
            seeds if seeds == LOCAL => String::new(),
            seeds => format!(" --cluster {}", quoted(&seeds)),
        };
        format!("quorate keyspace create {keys} --conflict {conflict}{cluster}")
    }

    /// Connects, makes one call, and shows its traces if the user has asked for them.
    pub fn call<T>(
        &self,
        call: impl AsyncFnOnce(&Client) -> Result<T, Failure>,
    ) -> anyhow::Result<Result<T, Failed>> {
        let tracing = if self.trace { Tracing::All } else { Tracing::Failures };
        let traced = async |client: &Client| (call(client).await, client.take_traces());
        let (result, traces) = self.access.with_tracing(Options::default(), tracing, traced)?;
        if self.trace {
            traces::show(&traces, self.access.json);
        }
        Ok(result.map_err(|failure| {
            let last = traces.last().filter(|_| failure.lacks_answers());
            Failed { failure, silence: last.and_then(|it| it.silence()) }
        }))
    }

    pub fn key(&self) -> Bytes {
        Bytes::from(self.key.clone())
    }

    pub fn options(&self, context: Option<Bytes>) -> CallOptions {
        CallOptions {
            level: self.level,
            context,
            timeout_ms: self.access.timeout_ms,
            sloppy: self.sloppy,
            route: self.node.map_or(Route::Replica, Route::Node),
        }
    }
}

/// Prints the token of a write, or its failure.
pub fn finish_write(
    access: &ClusterArgs,
    written: Result<Bytes, Failed>,
) -> anyhow::Result<ExitCode> {
    let context = match written {
        Ok(context) => token::encode(&context),
        Err(failure) => return failed(access, &failure, true),
    };
    print_result(access.json, || json!({ "context": context }), || format!("{context}\n"))?;
    Ok(ExitCode::SUCCESS)
}

/// Reports a failure, and whether the store may have changed.
pub fn failed(
    access: &ClusterArgs,
    Failed { failure, silence }: &Failed,
    write: bool,
) -> anyhow::Result<ExitCode> {
    let (word, meaning) = match (failure.outcome(), write) {
        (Outcome::NotDone, true) => ("not_done", "the write was certainly not done"),
        (Outcome::NotDone, false) => ("not_done", "nothing was read, and a read changes nothing"),
        (Outcome::Unknown, _) => {
            ("unknown", "the outcome is unknown: the write may have been done or may still appear")
        }
    };
    let error = silence.as_ref().map_or(failure.to_string(), |it| format!("{failure}; {it}"));
    if access.json {
        print_json(&json!({ "error": error, "outcome": word }))?;
    }
    say(format!("quorate: {error}; {meaning}"));
    if let (Some(name), false, Failure::Disconnected { .. }) =
        (&access.local_dc, access.failover, failure)
    {
        say(format!("only nodes in `{name}` were tried; `--failover` allows other data centres"));
    }
    // Invalid requests count as invalid arguments.
    let invalid = matches!(failure, Failure::Invalid(_));
    Ok(ExitCode::from(if invalid { COULD_NOT_RUN } else { FAILED }))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use crate::cli::commands::{Cli, Command};
    use clap::{Args, FromArgMatches, Parser};

    #[test]
    fn the_suggested_keyspace_holds_the_key_and_is_in_the_same_cluster() {
        for (key, cluster, expected) in [
            ("visits:home:1", super::LOCAL, "visits --conflict pn_counter"),
            ("hits", "db1:7101", "counters --prefix=hits --conflict pn_counter --cluster db1:7101"),
            (":a", super::LOCAL, "counters --prefix=: --conflict pn_counter"),
        ] {
            let parser = super::KeyArgs::augment_args(clap::Command::new("increment"));
            let matches = parser.get_matches_from(["increment", key, "--cluster", cluster]);
            let args = super::KeyArgs::from_arg_matches(&matches).unwrap();
            let command = args.keyspace_command("counters", "pn_counter");
            assert_eq!(command, format!("quorate keyspace create {expected}"));
            let parsed = Cli::try_parse_from(shlex::split(&command).unwrap()).unwrap();
            assert!(matches!(parsed.command, Command::Keyspace(_)));
        }
    }
}
