//! Fencing tokens are linearizable counters, and a restore or a recovery can take them back.

use crate::error::{BumpError, During, Result, Step};
use crate::observer::Observer;
use crate::transfer::Retries;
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

/// The counters to raise: each prefix, with a positive amount.
#[derive(Clone, Debug, Default)]
pub struct Bump(pub Vec<(String, i64)>);

impl Bump {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn prefixes(&self) -> impl Iterator<Item = &[u8]> {
        self.0.iter().map(|it| it.0.as_bytes())
    }

    /// Fails unless all prefixes are linearizable among these keyspaces.
    pub fn check(&self, keyspaces: &[Keyspace]) -> Result<()> {
        for (prefix, _) in &self.0 {
            if !Keyspace::of(prefix.as_bytes(), keyspaces).is_some_and(|it| it.linearizable) {
                let (prefix, allowed) = (prefix.clone(), linearizable_prefixes(keyspaces));
                return Err(BumpError::NotLinearizable { prefix, allowed }.into());
            }
        }
        Ok(())
    }
}

fn linearizable_prefixes(keyspaces: &[Keyspace]) -> Option<String> {
    let all = keyspaces.iter().filter(|it| it.linearizable).map(|it| format!("`{}`", it.prefix));
    Some(Vec::from_iter(all).join(", ")).filter(|it| !it.is_empty())
}

/// Warns if one of the keyspaces that may go back in time is linearizable.
pub fn warn(bump: &Bump, keyspaces: &[Keyspace], observer: &dyn Observer) {
    let Some(prefixes) = linearizable_prefixes(keyspaces) else { return };
    let cure = match bump.is_empty() {
        true => "`--bump PREFIX=N` raises every number under PREFIX, so name only their counters",
        false => "`--bump` raises only the counters that still exist",
    };
    observer.warn(&format!(
        "fencing tokens under {prefixes} can repeat, and leases can be granted twice; \
         {cure}. Wait out the longest lease before granting another"
    ));
}

/// Raises the counters, and returns their number. It can be repeated: a counter that is raised
/// twice only skips more tokens.
pub async fn apply(bump: &Bump, client: &Client, observer: &dyn Observer) -> Result<u64> {
    if !bump.is_empty() {
        bump.check(&client.keyspaces().await?)?;
    }
    let mut total = 0;
    for (prefix, amount) in &bump.0 {
        let raised = raise_all(client, prefix, *amount).await;
        let raised = raised.during(|| Step::Bump { prefix: prefix.clone(), amount: *amount })?;
        match raised {
            0 => observer.warn(&format!("`--bump` found no counter under `{prefix}`")),
            _ => observer.note(&format!("raised {raised} counters under `{prefix}` by {amount}")),
        }
        total += raised;
    }
    Ok(total)
}

async fn raise_all(client: &Client, prefix: &str, amount: i64) -> Result<u64> {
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
async fn raise(client: Client, key: Bytes, amount: i64) -> Result<bool> {
    let add = Atomic::new(Update::Add(amount)).only_if(Condition::Present);
    let options = CallOptions::default();
    let call = || client.atomic(key.clone(), add.clone(), &options);
    let report = Retries::new(PATIENCE).repeat(call).await;
    match report.during(|| Step::Key(key.clone()))?.status {
        Status::Applied => Ok(true),
        Status::Skipped | Status::NotANumber => Ok(false),
        _ => Err(BumpError::Overflow(key).into()),
    }
}
