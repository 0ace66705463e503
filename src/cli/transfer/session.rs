//! The options of all transfers, and the session in which one runs.

use crate::cli::arguments::ClusterArgs;
use crate::cli::output::{FAILED, PARTIAL, Terminal, say, sentence};
use quorate_admin::transfer::Session;
use quorate_api::Level;
use quorate_client::{Client, Options, Trace, Tracing};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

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
    pub access: ClusterArgs,
}

impl TransferArgs {
    /// Connects and runs `work`. If the cluster fails a valid request, the exit code is 1.
    pub fn run(
        self,
        work: impl FnOnce(&Arc<Session>) -> anyhow::Result<ExitCode> + Send + 'static,
    ) -> anyhow::Result<ExitCode> {
        if self.access.local_dc.is_some() && self.level == Level::Quorum {
            say("note: `quorum` spans all data centres; see `--level local_quorum`");
        }
        let (level, timeout_ms) = (self.level, self.access.timeout_ms);
        let patience = Duration::from_secs(self.retry_s.into());
        let run = async move |client: &Client| {
            let session =
                Session::new(client.clone(), level, timeout_ms, patience, Arc::new(Terminal));
            (tokio::task::spawn_blocking(move || work(&session)).await, client.take_traces())
        };
        let (result, traces) =
            self.access.with_tracing(Options::default(), Tracing::Failures, run)?;
        let result = result?;
        let Err(error) = result else { return result };
        let Some(failure) = error.downcast_ref().and_then(quorate_admin::Error::failure) else {
            return Err(error);
        };
        let silence = traces.last().filter(|_| failure.lacks_answers()).and_then(Trace::silence);
        let silence = silence.map(|it| format!("; {it}")).unwrap_or_default();
        say(format!("quorate: {}{silence}", sentence(&error)));
        Ok(ExitCode::from(FAILED))
    }
}

/// The exit code of a transfer that has come to its end.
pub fn ended(has_gaps: bool) -> ExitCode {
    if has_gaps { ExitCode::from(PARTIAL) } else { ExitCode::SUCCESS }
}
