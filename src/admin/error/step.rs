//! The steps that stand before the cause in a message.

use bytes::Bytes;
use quorate_api::Failure;
use quorate_strategies::NodeId;
use quorate_strategies::partitioning::text_of_key;
use std::path::PathBuf;

/// What was being done, and what has become of the work.
#[derive(Debug, thiserror::Error)]
pub enum Step {
    #[error("cannot read {}", .0.display())]
    Read(PathBuf),
    #[error("cannot write {}", .0.display())]
    Write(PathBuf),
    #[error("cannot remove {}", .0.display())]
    Remove(PathBuf),
    #[error("cannot write to {}", .0.display())]
    Lock(PathBuf),
    #[error("{}", .0.display())]
    ParseManifest(PathBuf),
    #[error("{} is damaged", .0.display())]
    ParsePart(PathBuf),
    #[error("key `{}`", text_of_key(.0))]
    Key(Bytes),
    #[error(
        "the backup is incomplete (run it again to resume{})",
        if *.partial_may_help { ", or with `--partial` to save what is readable" } else { "" }
    )]
    FillBackup { partial_may_help: bool },
    #[error("the backup is incomplete")]
    FinishBackup,
    #[error("nothing was restored")]
    CheckRestore,
    #[error("{node} (see `cluster.limits.{limit}`)")]
    CheckLimit { node: NodeId, limit: &'static str },
    #[error("cannot create the keyspace `{0}`")]
    CheckKeyspace(String),
    #[error("no key was restored: cannot create the keyspace `{0}`")]
    CreateKeyspace(String),
    #[error("the restore is incomplete (it can be repeated)")]
    Restore,
    #[error("`--bump {prefix}={amount}` is incomplete")]
    Bump { prefix: String, amount: i64 },
    #[error("the import is incomplete: line {line}")]
    Import { line: u64 },
    /// After this failure of the ordinary writes.
    #[error("{0}; writing it as one record failed too")]
    ImportRecord(Failure),
    #[error(
        "the export is incomplete after {keys} keys{}",
        if *.partial_may_help { " (`--partial` exports what is readable)" } else { "" }
    )]
    Export { keys: u64, partial_may_help: bool },
}
