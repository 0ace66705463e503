//! Fencing tokens are linearizable counters, and a restore or a recovery can take them back.

use super::scan::escaped;
use super::session::Retries;
use crate::cli::say;
use anyhow::{Context, bail, ensure};
use bytes::Bytes;
use quorate_api::Level;
use quorate_api::atomic::{Atomic, Condition, Status, Update};
use quorate_api::keyspace::Keyspace;
use quorate_api::scan::{Detail, Scan};
use quorate_client::{CallOptions, Client};
use std::time::Duration;
use tokio::task::JoinSet;

/// Counters that are raised at the same time.
const PAGE_KEYS: u32 = 256;
/// How long a failing request is retried.
const PATIENCE: Duration = Duration::from_secs(30);

// The counters to raise. As a doc comment, this would replace the help of its command.
#[derive(Clone, Debug, Default, clap::Args)]
pub struct Bump {
    /// Afterwards, add N to each linearizable counter under PREFIX, so that fencing tokens do not
    /// repeat; N must exceed the number of tokens that may be lost (repeatable)
    #[arg(long = "bump", value_name = "PREFIX=N", value_parser = prefix_and_amount)]
    bump: Vec<(String, i64)>,
}

fn prefix_and_amount(text: &str) -> Result<(String, i64), String> {
    let parsed = text.rsplit_once('=').and_then(|(prefix, amount)| {
        Some((prefix.to_string(), amount.parse().ok().filter(|it| *it > 0)?))
    });
    parsed.ok_or_else(|| "expected PREFIX=N with a positive N, such as lock:token=1000000".into())
}

impl Bump {
    pub fn is_empty(&self) -> bool {
        self.bump.is_empty()
    }

    pub fn prefixes(&self) -> impl Iterator<Item = &[u8]> {
        self.bump.iter().map(|it| it.0.as_bytes())
    }

    /// Fails unless all prefixes are linearizable among these keyspaces.
    pub fn check(&self, keyspaces: &[Keyspace]) -> anyhow::Result<()> {
        for (prefix, _) in &self.bump {
            ensure!(
                Keyspace::of(prefix.as_bytes(), keyspaces).is_some_and(|it| it.linearizable),
                "`--bump`: keys under `{prefix}` are not linearizable; allowed: a prefix within a \
                 linearizable keyspace ({})",
                linearizable_prefixes(keyspaces).as_deref().unwrap_or("there is none")
            );
        }
        Ok(())
    }
}

fn linearizable_prefixes(keyspaces: &[Keyspace]) -> Option<String> {
    let all = keyspaces.iter().filter(|it| it.linearizable).map(|it| format!("`{}`", it.prefix));
    Some(Vec::from_iter(all).join(", ")).filter(|it| !it.is_empty())
}

/// Warns on standard error if one of the keyspaces that may go back in time is linearizable.
pub fn warn_of_fencing(bump: &Bump, keyspaces: &[Keyspace]) {
    let Some(prefixes) = linearizable_prefixes(keyspaces) else { return };
    let cure = match bump.is_empty() {
        true => "`--bump PREFIX=N` raises every number under PREFIX, so name only their counters",
        false => "`--bump` raises only the counters that still exist",
    };
    say(format!(
        "warning: fencing tokens under {prefixes} can repeat, and leases can be granted twice; \
         {cure}. Wait out the longest lease before granting another"
    ));
}

/// Raises the counters, reports that on standard error, and returns their number. It can be
/// repeated: a counter that is raised twice only skips more tokens.
pub async fn apply_bump(bump: &Bump, client: &Client) -> anyhow::Result<u64> {
    if !bump.is_empty() {
        bump.check(&client.keyspaces().await?)?;
    }
    let mut total = 0;
    for (prefix, amount) in &bump.bump {
        let raised = raise_all(client, prefix, *amount).await;
        let raised = raised.with_context(|| format!("`--bump {prefix}={amount}` is incomplete"))?;
        say(match raised {
            0 => format!("warning: `--bump` found no counter under `{prefix}`"),
            _ => format!("raised {raised} counters under `{prefix}` by {amount}"),
        });
        total += raised;
    }
    Ok(total)
}

async fn raise_all(client: &Client, prefix: &str, amount: i64) -> anyhow::Result<u64> {
    let options = CallOptions { level: Some(Level::Quorum), ..CallOptions::default() };
    let (mut next, mut raised) = (Some(Scan::new(prefix.to_string(), PAGE_KEYS, Detail::Keys)), 0);
    while let Some(scan) = next {
        let page = Retries::new(PATIENCE).repeat(|| client.scan(&scan, &options)).await?;
        let all = page.entries.into_iter().map(|it| raise(client.clone(), it.key, amount));
        for was_counter in JoinSet::from_iter(all).join_all().await {
            raised += u64::from(was_counter?);
        }
        next = page.cursor.map(|cursor| scan.at(cursor));
    }
    Ok(raised)
}

/// Returns false if the key holds no number.
async fn raise(client: Client, key: Bytes, amount: i64) -> anyhow::Result<bool> {
    let add = Atomic::new(Update::Add(amount)).only_if(Condition::Present);
    let options = CallOptions::default();
    let call = || client.atomic(key.clone(), add.clone(), &options);
    let report = Retries::new(PATIENCE).repeat(call).await;
    match report.with_context(|| format!("key `{}`", escaped(&key)))?.status {
        Status::Applied => Ok(true),
        Status::Skipped | Status::NotANumber => Ok(false),
        _ => bail!("the counter `{}` would overflow", escaped(&key)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_may_contain_an_equals_sign_and_an_amount_is_positive() {
        assert_eq!(prefix_and_amount("a=b:=7"), Ok(("a=b:".to_string(), 7)));
        for bad in ["lock:", "lock:=", "lock:=0", "lock:=-1", "lock:=1e6"] {
            assert!(prefix_and_amount(bad).is_err(), "{bad}");
        }
    }
}
