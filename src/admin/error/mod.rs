//! Why work fails, and the step at which it did. A whole message is an error with its sources.

mod cluster;
mod formats;
mod refusals;
mod step;

pub use cluster::{ClusterError, Pending, names};
pub use formats::{FormatError, LineError};
pub use refusals::{BackupError, BumpError, ExportError, RestoreError};
pub use step::Step;

use quorate_api::Failure;
use quorate_api::token::BadToken;
use quorate_client::ClientError;
use quorate_config::ConfigError;
use quorate_engine::EngineError;
use quorate_folder::FolderError;
use quorate_strategies::conflict::Malformed;
use std::io;
use tokio::task::JoinError;

pub type Result<T, E = Error> = std::result::Result<T, E>;

/// Why work on keys or on their files has failed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{step}")]
    During { step: Box<Step>, source: Box<Error> },
    /// The cluster has failed a request, after all retries.
    #[error(transparent)]
    Request(#[from] Failure),
    #[error(transparent)]
    Client(#[from] ClientError),
    #[error(transparent)]
    Cluster(#[from] ClusterError),
    #[error(transparent)]
    Format(#[from] FormatError),
    #[error(transparent)]
    Backup(#[from] BackupError),
    #[error(transparent)]
    Restore(#[from] RestoreError),
    #[error(transparent)]
    Bump(#[from] BumpError),
    #[error(transparent)]
    Export(#[from] ExportError),
    #[error("line {number}: {error}")]
    Line { number: u64, error: LineError },
    #[error("line {number}: {error}; the {keys} keys before it were imported")]
    Import { number: u64, error: LineError, keys: u64 },
    /// The caller could not take what it was passed.
    #[error(transparent)]
    Output(io::Error),
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error(transparent)]
    Cursor(#[from] BadToken),
    #[error(transparent)]
    Record(#[from] Malformed),
    #[error(transparent)]
    Engine(#[from] EngineError),
    #[error(transparent)]
    DataFolder(Box<FolderError>),
    #[error(transparent)]
    NodeFile(Box<ConfigError>),
    #[error(transparent)]
    Task(#[from] JoinError),
}

impl Error {
    /// The error without the steps that led to it.
    pub fn root(&self) -> &Error {
        match self {
            Error::During { source, .. } => source.root(),
            root => root,
        }
    }

    /// Why the cluster has failed a valid request, if that is the cause.
    pub fn failure(&self) -> Option<&Failure> {
        match self.root() {
            Error::Request(Failure::Invalid(_)) => None,
            Error::Request(failure) => Some(failure),
            _ => None,
        }
    }

    pub(crate) fn during(self, step: Step) -> Error {
        Error::During { step: Box::new(step), source: Box::new(self) }
    }
}

/// Names the step at which a result has failed.
pub(crate) trait During<T> {
    fn during(self, step: impl FnOnce() -> Step) -> Result<T>;
}

impl<T, E: Into<Error>> During<T> for Result<T, E> {
    fn during(self, step: impl FnOnce() -> Step) -> Result<T> {
        self.map_err(|error| error.into().during(step()))
    }
}
