//! The connection of a long transfer. It outlasts node failures by retrying.
//!
//! A command runs as blocking code beside the client's runtime, so a slow pipe or disk delays no
//! reply, and the next page is read while the last one is written.

use crate::cli::access::ClusterArgs;
use crate::cli::{FAILED, say, sentence};
use bytes::Bytes;
use quorate_api::scan::{Page, Scan};
use quorate_api::{Failure, Level, Outcome};
use quorate_client::{CallOptions, Client, Options, Trace, Tracing};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::runtime::Handle;

/// Keys per page. Larger pages are no faster.
pub const PAGE_KEYS: u32 = 4_000;

/// The options of all transfers.
#[derive(Clone, Debug, clap::Args)]
pub struct TransferArgs {
    /// Consistency level: one, quorum, all, local_quorum, each_quorum, or a number of replicas
    #[arg(long, ignore_case = true, default_value = "quorum")]
    pub level: Level,
    /// How long to retry a failing request, in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 30)]
    retry_s: u32,
    #[command(flatten)]
    pub(super) access: ClusterArgs,
}

pub struct Session {
    pub client: Client,
    pub runtime: Handle,
    pub options: CallOptions,
    patience: Duration,
}

impl TransferArgs {
    /// Connects and runs `work`. If the cluster fails a valid request, the exit code is 1.
    pub fn run(
        self,
        work: impl FnOnce(&Arc<Session>) -> anyhow::Result<()> + Send + 'static,
    ) -> anyhow::Result<ExitCode> {
        self.run_for_code(|session| work(session).map(|()| ExitCode::SUCCESS))
    }

    /// The same for work that has an exit code of its own.
    pub fn run_for_code(
        self,
        work: impl FnOnce(&Arc<Session>) -> anyhow::Result<ExitCode> + Send + 'static,
    ) -> anyhow::Result<ExitCode> {
        if self.access.local_dc.is_some() && self.level == Level::Quorum {
            crate::cli::say("note: `quorum` spans all data centres; see `--level local_quorum`");
        }
        let (level, timeout_ms) = (Some(self.level), self.access.timeout_ms);
        let options = CallOptions { level, timeout_ms, sloppy: Some(false), ..Default::default() };
        let patience = Duration::from_secs(self.retry_s.into());
        let run = async move |client: &Client| {
            let runtime = Handle::current();
            let session = Arc::new(Session { client: client.clone(), runtime, options, patience });
            (tokio::task::spawn_blocking(move || work(&session)).await, client.take_traces())
        };
        let (result, traces) =
            self.access.with_tracing(Options::default(), Tracing::Failures, run)?;
        let result = result?;
        let Err(error) = result else { return result };
        let failure = match error.downcast_ref::<Failure>() {
            None | Some(Failure::Invalid(_)) => return Err(error),
            Some(failure) => failure,
        };
        let silence = traces.last().filter(|_| failure.lacks_answers()).and_then(Trace::silence);
        let silence = silence.map(|it| format!("; {it}")).unwrap_or_default();
        say(format!("quorate: {}{silence}", sentence(&error)));
        Ok(ExitCode::from(FAILED))
    }
}

impl Session {
    /// The options of a request for one key. Linearizable keys take no level.
    pub fn options_for(&self, is_linearizable: bool) -> CallOptions {
        let level = self.options.level.filter(|_| !is_linearizable);
        CallOptions { level, ..self.options.clone() }
    }

    /// The retries of one request.
    pub fn retries(&self) -> Retries {
        Retries::new(self.patience)
    }

    /// Passes all pages to `consume`, with at most `most` entries in total.
    pub fn pages(
        self: &Arc<Self>,
        (start, scan): (Bytes, Scan),
        mut most: u64,
        mut consume: impl FnMut(Page) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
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

pub struct Retries {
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
