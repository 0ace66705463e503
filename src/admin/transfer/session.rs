//! The connection of a long transfer. It outlasts node failures by retrying.
//!
//! The work runs as blocking code beside the client's runtime, so a slow pipe or disk delays no
//! reply, and the next page is read while the last one is written.

use crate::error::Error;
use crate::observer::Observer;
use bytes::Bytes;
use quorate_api::scan::{Page, Scan};
use quorate_api::{Failure, Level, Outcome};
use quorate_client::{CallOptions, Client};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::runtime::Handle;

/// Keys per page. Larger pages are no faster.
pub const PAGE_KEYS: u32 = 4_000;

pub struct Session {
    pub(crate) client: Client,
    pub(crate) runtime: Handle,
    pub(crate) options: CallOptions,
    pub(crate) observer: Arc<dyn Observer>,
    patience: Duration,
}

impl Session {
    /// Call it within the client's runtime. A failing request is retried for as long as `patience`.
    pub fn new(
        client: Client,
        level: Level,
        timeout_ms: Option<u32>,
        patience: Duration,
        observer: Arc<dyn Observer>,
    ) -> Arc<Session> {
        let level = Some(level);
        let options = CallOptions { level, timeout_ms, sloppy: Some(false), ..Default::default() };
        Arc::new(Session { client, runtime: Handle::current(), options, observer, patience })
    }

    pub(crate) fn level(&self) -> Level {
        self.options.level.unwrap_or(Level::Quorum)
    }

    /// The options of a request for one key. Linearizable keys take no level.
    pub(crate) fn options_for(&self, is_linearizable: bool) -> CallOptions {
        let level = self.options.level.filter(|_| !is_linearizable);
        CallOptions { level, ..self.options.clone() }
    }

    /// The retries of one request.
    pub(crate) fn retries(&self) -> Retries {
        Retries::new(self.patience)
    }

    /// Passes all pages to `consume`, with at most `most` entries in total.
    pub fn pages(
        self: &Arc<Self>,
        (start, scan): (Bytes, Scan),
        mut most: u64,
        mut consume: impl FnMut(Page) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let fetch = |mut scan: Scan, most: u64| {
            scan.limit = most.min(scan.limit.into()) as u32;
            self.runtime.spawn(Arc::clone(self).page(start.clone(), scan))
        };
        let mut next = Some(fetch(scan.clone(), most));
        while let Some(fetching) = next {
            let page = self.runtime.block_on(fetching)??;
            most = most.saturating_sub(page.entries.len() as u64);
            next = page.cursor.clone().filter(|_| most > 0).map(|it| fetch(scan.at(it), most));
            consume(page)?;
        }
        Ok(())
    }

    async fn page(self: Arc<Self>, start: Bytes, scan: Scan) -> Result<Page, Failure> {
        let mut retries = self.retries();
        loop {
            match self.client.scan_from(start.clone(), &scan, &self.options).await {
                Ok(page) => return Ok(page),
                Err(failure) => retries.after(failure).await?,
            }
        }
    }
}

pub(crate) struct Retries {
    until: Instant,
    pause: Duration,
}

impl Retries {
    pub fn new(patience: Duration) -> Retries {
        Retries { until: Instant::now() + patience, pause: Duration::from_millis(20) }
    }

    /// Sends an idempotent request until it succeeds, or gives up with its failure.
    pub async fn repeat<T, F>(mut self, request: impl Fn() -> F) -> Result<T, Failure>
    where
        F: Future<Output = Result<T, Failure>>,
    {
        loop {
            let failure = match request().await {
                Ok(result) => return Ok(result),
                Err(failure) => failure,
            };
            self.after(failure).await?;
        }
    }

    /// Pauses before the next attempt of an idempotent request, or gives up with the failure.
    pub async fn after(&mut self, failure: Failure) -> Result<(), Failure> {
        let may_pass = failure.may_be_retried() || failure.outcome() == Outcome::Unknown;
        if !may_pass || Instant::now() >= self.until {
            return Err(failure);
        }
        tokio::time::sleep(self.pause).await;
        self.pause = (2 * self.pause).min(Duration::from_secs(1));
        Ok(())
    }
}
