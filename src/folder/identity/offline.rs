//! What tools read and change in the identity of a node that does not run.

use super::copies::load;
use super::files::create;
use super::stored::Stored;
use super::{is_bound, privacy};
use crate::clock::wall_us;
use crate::error::{FolderError, io_error};
use quorate_api::cluster::{Agreement, SharedSettings};
use quorate_protocol::topology::ClusterState;
use quorate_strategies::NodeId;
use std::path::Path;

/// Gives a data folder the identity of another one, unless it has that of the same node already.
/// False: there is none to give.
///
/// # Errors
/// If the folder belongs to another node, holds other settings, or an earlier identity.
pub fn copy_identity(from: &Path, to: &Path) -> Result<bool, FolderError> {
    let wall_s = wall_us() / 1_000_000;
    let Some(stored) = load(from, wall_s)? else { return Ok(false) };
    match load(to, wall_s)? {
        Some(there) if there.id != stored.id || there.conflict(&stored.layout).is_some() => {
            return Err(FolderError::OtherSnapshot {
                path: to.display().to_string(),
                of: NodeId(stored.id),
            });
        }
        Some(Stored { agreement: Some(own), .. })
            if stored.agreement.as_ref().is_some_and(|it| it.id != own.id) =>
        {
            let why = format!("this folder is of cluster {}, and the data of another", own.id);
            return Err(FolderError::refused(to, why));
        }
        // It would bring back the members of its time.
        Some(there) if there.incarnation < stored.incarnation => {
            return Err(FolderError::Older { path: to.display().to_string() });
        }
        Some(_) => {}
        // Even if the copy ends early, no node takes it for all its data.
        None => create(to).map_err(io_error(to)).and_then(|()| stored.incomplete().write(to))?,
    }
    privacy::restrict(to);
    Ok(true)
}

/// The checkpoint that the engine of a data folder has made durable. 0 without an identity.
///
/// # Errors
/// If the identity cannot be read.
pub fn checkpoint_of(folder: &Path) -> Result<u64, FolderError> {
    let wall_s = wall_us() / 1_000_000;
    Ok(load(folder, wall_s)?.map_or(0, |stored| stored.checkpoint))
}

/// The revision of the latest purge that the node of a data folder has heard of.
///
/// # Errors
/// If the identity cannot be read.
pub fn latest_purge(folder: &Path) -> Result<Option<u64>, FolderError> {
    let agreement = load(folder, u64::MAX)?.and_then(|it| it.agreement);
    Ok(agreement.and_then(|it| Some(it.purges.last()?.revision)))
}

/// What the identity of a data folder says about its records.
pub struct Known {
    pub settings: SharedSettings,
    pub agreement: Option<Agreement>,
}

/// None if the folder has no identity.
///
/// # Errors
/// If the identity cannot be read.
pub fn known_of(folder: &Path) -> Result<Option<Known>, FolderError> {
    Ok(load(folder, u64::MAX)?.map(|Stored { layout, agreement, .. }| {
        let settings = agreement.as_ref().map_or(layout.shared, |it| it.settings.clone());
        Known { settings, agreement }
    }))
}

/// Whether a node has founded or joined a cluster with this folder, or may have.
pub fn has_cluster(folder: &Path) -> bool {
    match load(folder, u64::MAX) {
        Ok(earlier) => is_bound(folder, earlier.as_ref()),
        Err(_) => true,
    }
}

/// The members that a start would find in the identity. None if the folder has a cluster id.
pub fn members_without_id(folder: &Path) -> Result<Option<ClusterState>, FolderError> {
    let stored = load(folder, u64::MAX)?;
    Ok(stored.filter(|it| it.agreement.is_none()).and_then(|it| it.members))
}

/// Notes in a data folder that its engine is about to lose writes. Its node then reads its data
/// from the others, however far that has got.
///
/// # Errors
/// If the folder has an identity that cannot be changed.
pub fn mark_incomplete(folder: &Path) -> Result<(), FolderError> {
    let wall_s = wall_us() / 1_000_000;
    let Some(stored) = load(folder, wall_s)? else { return Ok(()) };
    stored.incomplete().write(folder)
}
