//! Why a data folder is refused, and what to do about it.

use crate::advice::{FOREIGN, SALVAGE, WITHOUT_SALVAGE};
use crate::names::{ENGINE, FILE, NEWEST_FORMAT};
use quorate_engine::EngineError;
use quorate_strategies::NodeId;
use std::io;
use std::path::Path;

#[derive(Debug, thiserror::Error)]
pub enum FolderError {
    #[error("{path}: {source}")]
    Io { path: String, source: io::Error },
    #[error("{path}: another process uses this data folder")]
    InUse { path: String },
    #[error("{path}: the data is of {of}, and this folder of another node or of other settings")]
    OtherSnapshot { path: String, of: NodeId },
    #[error("{path}: this is the folder of an engine; a node has these files in `{ENGINE}` below")]
    IsEngine { path: String },
    #[error(
        "{path}: the data folder belongs to node {found}, not to {expected}; correct `id` or `data`"
    )]
    OtherNode { path: String, found: NodeId, expected: NodeId },
    #[error(
        "{path}: the data is of format {found}, and this version of quorate reads formats up to \
         {NEWEST_FORMAT}; use the version that wrote it"
    )]
    OtherFormat { path: String, found: u32 },
    #[error(
        "{path}: the version that wrote this data spread keys over data centres in another way. Go \
         on with it, or read the keys with it and write them into a new cluster"
    )]
    OtherPlacement { path: String },
    #[error(
        "{path}: this data was written with other settings: {changes}; keys would be looked for \
         where they are not. Change the settings back; addresses, timing and limits may change, \
         and keyspaces may be added. `quorate cluster set` changes N. For other settings, start a \
         new cluster, and move the data with `quorate export` and `import`"
    )]
    OtherLayout { path: String, changes: String },
    #[error(
        "{path}: `members` was {was} and is {is}, but it only names the nodes of a new cluster: \
         change it back. To add a node, run `quorate cluster join`; to remove one, run \
         `quorate cluster leave`; to name their racks or their data centre, run \
         `quorate cluster set rack=ID:RACK,…` or `quorate cluster set data_center=NAME`. If this \
         node was to join, but was started without `join` before, keep its folder, and give it a \
         new one"
    )]
    OtherMembers { path: String, was: String, is: String },
    #[error(
        "{path}: the cluster of this data knows {id} at {was}, but `members` says {is}. To change \
         addresses, name all of {all} under `members`, without `join`, in the file of every node. \
         A restored copy must name no address of a cluster that runs: it would take that node out"
    )]
    OtherAddress { path: String, id: NodeId, was: String, is: String, all: String },
    #[error(
        "{path}: {id} has left the cluster, and its id is not used again; give the node another \
         `id` and `data`, and start it with `join`"
    )]
    HasLeft { path: String, id: NodeId },
    #[error("{path}: there is data, but no {FILE} that says whose it is; {WITHOUT_SALVAGE}")]
    Missing { path: String },
    #[error("{path}: not an identity ({what}), and it has no sound copy; {WITHOUT_SALVAGE}")]
    Damaged { path: String, what: String },
    #[error(
        "{path}: `incarnation` is {incarnation}, over a year ahead of the clock ({wall_s} seconds \
         since 1970); correct the clock, or if it was wrong at an earlier start, put its present \
         reading in the place of that number; the data is not affected"
    )]
    AheadOfTime { path: String, incarnation: u64, wall_s: u64 },
    #[error("{path}: holds the {FILE} of an earlier start of this node; allowed: a new folder")]
    Older { path: String },
    #[error(
        "{path}: an engine has its files here, and `engine: memory` would start without this data; \
         set that engine again, or give the node another `data`"
    )]
    HasFiles { path: String },
    #[error("{path}: `{ENGINE}` holds the data of {found}, not of {expected}; {FOREIGN}")]
    OtherEngine { path: String, found: NodeId, expected: NodeId },
    #[error(
        "{path}: this is the data of a cluster at {was}, and no member has such an address now. If \
         it is the wrong backup or volume, it would overwrite the other replicas: {FOREIGN}. If \
         the cluster has moved, put one of those addresses into each file, as `moved_from`"
    )]
    OtherCluster { path: String, was: String },
    #[error("engine: {0}{advice}", advice = way_out(.0))]
    Engine(#[from] EngineError),
    #[error("{path}: cannot migrate, and the data is unchanged: {what}")]
    Migration { path: String, what: String },
    /// The data needs another binary, or is of another cluster.
    #[error("{path}: {why}")]
    Refused { path: String, why: String },
}

impl FolderError {
    pub(crate) fn refused(path: &Path, why: String) -> Self {
        FolderError::Refused { path: path.display().to_string(), why }
    }
}

pub(crate) fn io_error(path: &Path) -> impl Fn(io::Error) -> FolderError + '_ {
    move |source| FolderError::Io { path: path.display().to_string(), source }
}

fn way_out(error: &EngineError) -> String {
    match error {
        EngineError::Corrupt { .. } => format!(". To go on, {SALVAGE}"),
        _ => String::new(),
    }
}
