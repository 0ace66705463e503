//! Whose data this is: a small file in the data folder.
//!
//! ```text
//!   {"format":3,"id":1,"incarnation":1763683200,"actor":1311768467463790320,"layout":{…}}
//! ```
//!
//! # Invariants
//!
//! * The file is on disk before this incarnation sends its first message.
//! * `incarnation` grows with every start, whatever the wall clock does. Peers ignore messages of
//!   earlier incarnations.
//! * No two incarnations share an `actor`, the id under which a replica issues versions. Otherwise
//!   a replica that has lost data, for instance after a restored backup, could issue a version that
//!   other replicas have seen already. They would ignore the new value as old.
//! * A data folder belongs to one node id, and to one process at a time.
//! * A node starts only on data of its present [`Layout`]. If members had been added to the
//!   configuration, for instance, some keys would be looked for where nobody has stored them.
//! * Members change while the cluster runs. The members of the latest epoch that this node knows
//!   are kept here before it acts by them, and count for more than those in its configuration.

mod copies;
mod files;
mod offline;
mod privacy;
mod stored;
#[cfg(test)]
mod tests;

pub use copies::{needs_backup, repair_identity};
pub use offline::{
    Known, checkpoint_of, copy_identity, has_cluster, known_of, latest_purge, mark_incomplete,
    members_without_id,
};
pub(crate) use stored::other_version;

use crate::error::{FolderError, io_error};
use crate::layout::Layout;
use crate::log;
use crate::names::{ENGINE, FENCED, FILE, FORMAT, LOCK, NEWEST_FORMAT, OUTDATED, RESERVE};
use files::{create, lock, random, reserve, stamp};
use parking_lot::Mutex;
use quorate_api::cluster::{Agreement, SharedSettings};
use quorate_engine::lock::Lock;
use quorate_protocol::topology::{ClusterState, EpochState};
use quorate_protocol::{Boot, Settings};
use quorate_strategies::NodeId;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use stored::{Stored, read};

/// A locked data folder. The lock ends with this value, or with the process.
#[derive(Debug)]
pub struct Identity {
    folder: PathBuf,
    stored: Mutex<Stored>,
    /// No incarnation has had the folder before this one.
    pub is_first: bool,
    /// At this start the folder had no data, and knew of no cluster.
    pub is_empty: bool,
    /// The actor of the incarnation before this one, and its last checkpoint.
    pub last_stop: Option<(u64, u64)>,
    stamp: u64,
    _lock: Lock,
}

impl Identity {
    /// Locks the folder, creating it if necessary, and starts a new incarnation. `wall_s`: seconds
    /// since 1970.
    ///
    /// # Errors
    /// If the folder is in use, or holds data of another node, layout or format. Then nothing in it
    /// was changed.
    pub fn claim(
        folder: &Path,
        id: NodeId,
        layout: Layout,
        wall_s: u64,
    ) -> Result<Identity, FolderError> {
        if folder.join("CURRENT").exists() {
            return Err(FolderError::IsEngine { path: folder.display().to_string() });
        }
        create(folder).map_err(io_error(folder))?;
        let lock = lock(&folder.join(LOCK))?;
        let stamps @ [stamp, _] = [folder, &folder.join(FILE)].map(stamp);
        let earlier = copies::take(folder, wall_s)?;
        let is_seeking = earlier.as_ref().is_some_and(|it| it.is_seeking);
        let has_data = has_data(folder, earlier.as_ref());
        let is_bound = is_bound(folder, earlier.as_ref());
        match &earlier {
            Some(earlier) => earlier.check(folder, id, is_bound.then_some(&layout))?,
            None if has_data => {
                return Err(FolderError::Missing { path: folder.display().to_string() });
            }
            None => {}
        }
        let placement_sample =
            same_placement(folder, earlier.as_ref().filter(|_| has_data), &layout)?;
        let (fingerprint, members) =
            earlier.as_ref().map_or((None, None), |it| (it.fingerprint, it.members.clone()));
        // Other settings on a folder without data make another cluster.
        let same_cluster = earlier.as_ref().filter(|it| is_bound || it.layout == layout);
        let agreement = same_cluster.and_then(|it| it.agreement.clone());
        // The members of the first configuration stay allowed, whatever was accepted since.
        let layout = earlier.as_ref().filter(|_| is_bound).map_or(layout, |it| it.layout.clone());
        let checkpoint = earlier.as_ref().map_or(0, |it| it.checkpoint);
        let before =
            earlier.as_ref().map(|it| Boot { incarnation: it.incarnation, actor: it.actor });
        let Boot { incarnation, actor } = Boot::after(before, random(&folder.join(FILE))?, wall_s);
        let is_blank = earlier.as_ref().is_none_or(|it| it.is_blank);
        let needs_features = agreement.is_some() || !layout.shared.keyspaces.is_empty();
        let format = if needs_features { NEWEST_FORMAT } else { FORMAT };
        let stored = Stored {
            format,
            id: id.0,
            incarnation,
            actor,
            layout,
            fingerprint,
            members,
            agreement,
            checkpoint,
            running_in: Some(stamps),
            is_seeking,
            is_blank,
            placement_sample,
        };
        privacy::restrict(folder);
        stored.write(folder)?;
        reserve(folder);
        let is_empty = !is_bound && stored.agreement.is_none();
        let (folder, stored, is_first) = (folder.to_path_buf(), stored.into(), before.is_none());
        let last_stop = before.map(|it| (it.actor, checkpoint));
        Ok(Identity { folder, stored, is_first, is_empty, last_stop, stamp, _lock: lock })
    }

    /// A folder that has replaced the locked one keeps its own identity, which shows what it lacks.
    fn save(&self, stored: &Stored) -> Result<(), FolderError> {
        let there = read(&self.folder.join(FILE), u64::MAX).ok().flatten();
        if stamp(&self.folder) != self.stamp || there.is_some_and(|it| it.actor != stored.actor) {
            return Err(io_error(&self.folder)(io::Error::other("the folder was replaced")));
        }
        stored.write(&self.folder)
    }

    /// No write follows, so a copy is as good as the folder. The next checkpoint saves this.
    pub fn stop(&self) {
        self.stored.lock().running_in = None;
    }

    pub fn folder(&self) -> &Path {
        &self.folder
    }

    pub fn boot(&self) -> Boot {
        let stored = self.stored.lock();
        Boot { incarnation: stored.incarnation, actor: stored.actor }
    }

    pub fn checkpoint(&self) -> u64 {
        self.stored.lock().checkpoint
    }

    pub(crate) fn keep_checkpoint(&self, checkpoint: u64) -> Result<(), FolderError> {
        let mut stored = self.stored.lock();
        stored.checkpoint = checkpoint;
        self.save(&stored)
    }

    /// Makes the next incarnation later than this one.
    pub fn go_above(&self, incarnation: u64) -> Result<(), FolderError> {
        let mut stored = self.stored.lock();
        if stored.incarnation >= incarnation {
            return Ok(());
        }
        stored.incarnation = incarnation;
        self.save(&stored)
    }

    /// Keeps a node from serving as a second cluster after its restart, too.
    pub fn mark_outdated(&self, epoch: u64) -> io::Result<()> {
        let mut file = File::create(self.folder.join(OUTDATED))?;
        write!(file, "{epoch}").and_then(|()| file.sync_all())?;
        File::open(&self.folder)?.sync_all()
    }

    pub fn mark_fenced(&self) -> io::Result<()> {
        File::create(self.folder.join(FENCED))?.sync_all()?;
        File::open(&self.folder)?.sync_all()
    }

    pub fn is_fenced(&self) -> bool {
        self.folder.join(FENCED).exists()
    }

    pub fn outdated_by(&self) -> Option<u64> {
        fs::read_to_string(self.folder.join(OUTDATED)).ok()?.parse().ok()
    }

    pub fn fingerprint(&self) -> Option<u64> {
        self.stored.lock().fingerprint
    }

    /// The settings of the file with which this folder was created.
    pub fn founding(&self) -> SharedSettings {
        self.stored.lock().layout.shared.clone()
    }

    pub fn agreement(&self) -> Option<Agreement> {
        self.stored.lock().agreement.clone()
    }

    /// The members of the latest epoch, if they have changed since the configuration was written.
    pub fn members(&self) -> Option<ClusterState> {
        self.stored.lock().members.clone()
    }

    /// Puts the agreed settings and members into the settings of a configuration. Its addresses
    /// count if it names all members.
    ///
    /// # Errors
    /// If it names only some, at other addresses. This may be a restored copy of a cluster, which
    /// must not call the original.
    pub fn apply(&self, settings: &mut Settings) -> Result<(), FolderError> {
        settings.replication.linearizable = self.founding().linearizable;
        if let Some(Agreement { settings: shared, .. }) = self.agreement() {
            if settings.replication.factor() != shared.factor() {
                log::warn!("ignoring `replication.n`: the cluster has N = {}", shared.factor());
            }
            settings.replication.linearizable = shared.linearizable;
            settings.partitioning = shared.partitioning;
        }
        settings.follow_factor(self.agreement().as_ref());
        let Some(mut state) = self.members() else { return Ok(()) };
        let all: Vec<_> = state.addresses.iter().map(|(id, _)| id.to_string()).collect();
        let names_all = state.addresses.iter().all(|(id, _)| settings.addresses.contains_key(id));
        for (id, kept) in &mut state.addresses {
            let Some(named) = settings.addresses.get(id) else { continue };
            if !names_all && named.grpc != kept.grpc {
                let (path, all) = (self.folder.display().to_string(), all.join(", "));
                let (id, was, is) = (*id, kept.grpc.clone(), named.grpc.clone());
                return Err(FolderError::OtherAddress { path, id, was, is, all });
            }
            kept.clone_from(named);
        }
        state.apply(settings);
        let mut stored = self.stored.lock();
        stored.members = Some(state);
        self.save(&stored)
    }

    pub fn is_blank(&self) -> bool {
        self.stored.lock().is_blank
    }

    pub fn keep_admission(&self) -> Result<(), FolderError> {
        let mut stored = self.stored.lock();
        stored.is_blank = false;
        self.save(&stored)
    }

    pub fn set_seeking(&self, is_seeking: bool) -> Result<(), FolderError> {
        let mut stored = self.stored.lock();
        let was_seeking = std::mem::replace(&mut stored.is_seeking, is_seeking);
        if was_seeking == is_seeking { Ok(()) } else { self.save(&stored) }
    }

    /// Ends the search with a cluster that exists, whatever the node file says of its settings.
    pub fn return_to(&self, fingerprint: u64, state: EpochState) -> Result<(), FolderError> {
        if let Some(agreement) = &state.agreement {
            self.stored.lock().layout.shared.clone_from(&agreement.settings);
        }
        self.keep(fingerprint, state)
    }

    /// Keeps the members and the agreement of an epoch. When this returns they are on disk.
    ///
    /// # Errors
    /// If the file cannot be written. Then the node must not act by them.
    pub fn keep(&self, fingerprint: u64, state: EpochState) -> Result<(), FolderError> {
        let mut stored = self.stored.lock();
        stored.is_seeking = false;
        // The first epoch is that of the node file, whose addresses may still change.
        let is_from_file = state.members.epoch == 1
            && stored.members.is_none()
            && state.members.members == stored.layout.members;
        if !is_from_file {
            (stored.fingerprint, stored.members) = (Some(fingerprint), Some(state.members));
        }
        if state.agreement.is_some() {
            (stored.format, stored.agreement) = (NEWEST_FORMAT, state.agreement);
        }
        self.save(&stored).or_else(|error| {
            fs::remove_file(self.folder.join(RESERVE)).map_err(|_| error)?;
            self.save(&stored)
        })?;
        reserve(&self.folder);
        Ok(())
    }
}

fn has_data(folder: &Path, earlier: Option<&Stored>) -> bool {
    folder.join(ENGINE).exists() && !earlier.is_some_and(|it| it.is_seeking)
}

/// Without data, settings may be corrected. But not under a fingerprint that is kept: the peers
/// would take that for a proof of equal settings.
fn is_bound(folder: &Path, earlier: Option<&Stored>) -> bool {
    has_data(folder, earlier) || earlier.is_some_and(|it| it.fingerprint.is_some())
}

/// The sample of a layout's placement, unless the data was written with another one.
fn same_placement(
    folder: &Path,
    of_data: Option<&Stored>,
    layout: &Layout,
) -> Result<Option<u64>, FolderError> {
    let (was, is) = (of_data.and_then(|it| it.placement_sample), layout.sample_placement());
    if was.is_none() || was == is {
        return Ok(is);
    }
    let why = format!(
        "the partitioning strategy `{}` placed keys otherwise when this data was written, so they \
         would not be found; use that binary, or move the data with `quorate export` and `import`",
        layout.shared.partitioning.name()
    );
    Err(FolderError::refused(folder, why))
}
