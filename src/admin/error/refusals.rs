//! Why a backup, a restore, an export or a bump of fencing tokens is refused, or cannot go on.

use bytes::Bytes;
use quorate_api::keyspace::InvalidKeyspace;
use quorate_strategies::NodeId;
use quorate_strategies::partitioning::text_of_key;
use std::path::PathBuf;

#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    #[error("another backup is writing to it")]
    Locked,
    #[error("found {} without a {manifest}; name a new folder", .part.display())]
    StrayPart { part: PathBuf, manifest: &'static str },
    #[error(
        "{} holds a {} backup; name a new folder",
        .folder.display(),
        if *.is_partial { "finished, partial" } else { "complete" }
    )]
    Finished { folder: PathBuf, is_partial: bool },
    #[error(
        "{} holds an incomplete backup of cluster {cluster_id} with prefix {prefix:?} at level \
         {level}; resume it with the same, or name a new folder",
        .folder.display()
    )]
    OtherSource { folder: PathBuf, cluster_id: String, prefix: String, level: String },
    #[error("a record is missing")]
    NoRecord,
    /// With what has become of one key.
    #[error("the backup has failed: {0}; name a new folder")]
    KeyspaceChanged(String),
    #[error(
        "the backup in {} has failed, because the keyspace of {prefix:?} changed while it ran; \
         name a new folder. `quorate export --from DIR --partial` reads what it holds",
        .folder.display()
    )]
    Overtaken { folder: PathBuf, prefix: String },
}

#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    #[error(
        "the backup in {} is incomplete; run `quorate backup` again to resume it",
        .0.display()
    )]
    Incomplete(PathBuf),
    #[error(
        "the user lacks the role admin for `{}`; choose other keys with `--prefix`",
        text_of_key(.0)
    )]
    NoAdmin(Bytes),
    #[error(
        "the key `{}` is `{was}` in the backup and `{is}` in this cluster; restore into a cluster \
         with the same strategy, and convert with `quorate export` and `import`",
        text_of_key(.key)
    )]
    OtherStrategy { key: Bytes, was: String, is: String },
    #[error(
        "the key `{}` is in Redis database {database} of the backup, but would not be in this \
         cluster; restore into a new cluster with `--profile redis`, or choose other databases \
         with `--prefix`",
        text_of_key(.key)
    )]
    OtherDatabase { key: Bytes, database: u8 },
    /// With the options that select nothing.
    #[error("the backup has no key that matches {}", .0.join(" or "))]
    Unmatched(Vec<String>),
    /// A keyspace of the backup cannot stand beside those of the cluster, for this reason.
    #[error("{0}")]
    KeyspaceClash(String),
    #[error("{0}; create it yourself with other settings")]
    InvalidKeyspace(InvalidKeyspace),
    #[error("{0} is down, and every member must take part")]
    MemberDown(NodeId),
    #[error(
        "the cluster has keys with its prefix, such as `{}`; delete them, or restore other keys \
         with `--prefix`",
        text_of_key(.0)
    )]
    PrefixTaken(Bytes),
    #[error("the restore has ended")]
    Ended,
}

#[derive(Debug, thiserror::Error)]
pub enum BumpError {
    #[error(
        "`--bump`: keys under `{prefix}` are not linearizable; allowed: a prefix within a \
         linearizable keyspace ({})",
        .allowed.as_deref().unwrap_or("there is none")
    )]
    NotLinearizable { prefix: String, allowed: Option<String> },
    #[error("the counter `{}` would overflow", text_of_key(.0))]
    Overflow(Bytes),
}

#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    #[error(
        "the backup in {} {}: {summary}; `--partial` exports what it holds",
        .folder.display(),
        if *.is_finished { "has gaps" } else { "was not finished" }
    )]
    Gaps { folder: PathBuf, is_finished: bool, summary: String },
    #[error("{}; `--partial` exports what is readable", .0.join("; "))]
    Damage(Vec<String>),
    #[error("{}: run `quorate engine migrate` on this data of format 1", .0.display())]
    FirstFormat(PathBuf),
    #[error(
        "the folder has no readable identity, which says what its records mean; name its node \
         file with `--config`"
    )]
    NoIdentity,
    #[error("this program lacks the conflict strategy `{name}`")]
    UnknownStrategy { name: String, source: serde_json::Error },
}
