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
mod error;
mod privacy;

pub(crate) use copies::BACKUP;
pub use copies::{needs_backup, repair_identity};
pub use error::IdentityError;

use super::layout::Layout;
use copies::load;
use parking_lot::Mutex;
use quorate_api::cluster::{Agreement, FEATURES, SharedSettings};
use quorate_engine::lock::Lock;
use quorate_platform::private;
use quorate_protocol::topology::{ClusterState, EpochState};
use quorate_protocol::{Boot, Settings};
use quorate_strategies::internal::lacking;
use quorate_strategies::{Member, NodeId};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::os::unix::fs::MetadataExt;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use xxhash_rust::xxh3::xxh3_64;

/// The folder of the engine's files within the data folder.
pub const ENGINE: &str = "engine";
pub(crate) const FILE: &str = "identity.json";
const CHECKSUM: &str = "checksum";
const LOCK: &str = "identity.lock";
/// Keeps room for the members of a new epoch, in case the disk is full by then.
const RESERVE: &str = "identity.reserve";
const RESERVE_BYTES: usize = 64 << 10;
/// Holds the epoch of members that this node does not know. An operator may remove it.
const OUTDATED: &str = "outdated";
/// Exists once the cluster has recovered without this node.
const FENCED: &str = "fenced";

/// Of everything in the folder. It grows whenever an older version could misread the data. Files
/// without a number are of format 1. Format 2 differs only in how it placed keys.
const FORMAT: u32 = 3;

/// Format 3 with an agreement, whose features name all further changes. A folder gets this number
/// only when the first feature is activated, so until then the previous release can open it.
pub const NEWEST_FORMAT: u32 = 4;

/// A stored incarnation this far ahead of the clock is a mistake: peers ignore such a node.
const YEAR_S: u64 = 366 * 24 * 3600;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Stored {
    format: u32,
    id: u64,
    incarnation: u64,
    /// The actor of the latest incarnation.
    actor: u64,
    layout: Layout,
    /// Tells the nodes of one cluster from those of others. None: as the configuration says.
    #[serde(default)]
    fingerprint: Option<u64>,
    /// The members of the latest epoch. None: still those of the configuration.
    #[serde(default)]
    members: Option<ClusterState>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    agreement: Option<Agreement>,
    /// The engine had made this checkpoint durable.
    #[serde(default)]
    checkpoint: u64,
    /// The [`stamp`]s of the folder and this file, from a start until an orderly stop. A copy that
    /// was made meanwhile has other ones, and may lack writes.
    #[serde(default)]
    running_in: Option<[u64; 2]>,
    /// The engine was opened while the node looked for its cluster, so it holds no data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_seeking: bool,
    /// The folder was created empty, and the cluster has not admitted it since.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_blank: bool,
    /// [`Layout::sample_placement`] when the data was written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    placement_sample: Option<u64>,
}

/// What every format has in common.
#[derive(Deserialize)]
struct AnyFormat {
    #[serde(default = "first_format")]
    format: u32,
    #[serde(default)]
    agreement: Value,
}

fn first_format() -> u32 {
    1
}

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
    ) -> Result<Identity, IdentityError> {
        if folder.join("CURRENT").exists() {
            return Err(IdentityError::IsEngine { path: folder.display().to_string() });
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
                return Err(IdentityError::Missing { path: folder.display().to_string() });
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
    fn save(&self, stored: &Stored) -> Result<(), IdentityError> {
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

    pub fn keep_checkpoint(&self, checkpoint: u64) -> Result<(), IdentityError> {
        let mut stored = self.stored.lock();
        stored.checkpoint = checkpoint;
        self.save(&stored)
    }

    /// Makes the next incarnation later than this one.
    pub fn go_above(&self, incarnation: u64) -> Result<(), IdentityError> {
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
    pub fn apply(&self, settings: &mut Settings) -> Result<(), IdentityError> {
        settings.replication.linearizable = self.founding().linearizable;
        if let Some(Agreement { settings: shared, .. }) = self.agreement() {
            if settings.replication.factor() != shared.factor() {
                tracing::warn!("ignoring `replication.n`: the cluster has N = {}", shared.factor());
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
                return Err(IdentityError::OtherAddress { path, id, was, is, all });
            }
            kept.clone_from(named);
        }
        state.apply(settings);
        let mut stored = self.stored.lock();
        stored.members = Some(state);
        self.save(&stored)
    }

    pub(crate) fn is_blank(&self) -> bool {
        self.stored.lock().is_blank
    }

    pub(crate) fn keep_admission(&self) -> Result<(), IdentityError> {
        let mut stored = self.stored.lock();
        stored.is_blank = false;
        self.save(&stored)
    }

    pub fn set_seeking(&self, is_seeking: bool) -> Result<(), IdentityError> {
        let mut stored = self.stored.lock();
        let was_seeking = std::mem::replace(&mut stored.is_seeking, is_seeking);
        if was_seeking == is_seeking { Ok(()) } else { self.save(&stored) }
    }

    /// Ends the search with a cluster that exists, whatever the node file says of its settings.
    pub fn return_to(&self, fingerprint: u64, state: EpochState) -> Result<(), IdentityError> {
        if let Some(agreement) = &state.agreement {
            self.stored.lock().layout.shared.clone_from(&agreement.settings);
        }
        self.keep(fingerprint, state)
    }

    /// Keeps the members and the agreement of an epoch. When this returns they are on disk.
    ///
    /// # Errors
    /// If the file cannot be written. Then the node must not act by them.
    pub fn keep(&self, fingerprint: u64, state: EpochState) -> Result<(), IdentityError> {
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

/// Gives a data folder the identity of another one, unless it has that of the same node already.
/// False: there is none to give.
///
/// # Errors
/// If the folder belongs to another node, holds other settings, or an earlier identity.
pub fn copy_identity(from: &Path, to: &Path) -> Result<bool, IdentityError> {
    let wall_s = super::clocks::wall_us() / 1_000_000;
    let Some(stored) = load(from, wall_s)? else { return Ok(false) };
    match load(to, wall_s)? {
        Some(there) if there.id != stored.id || there.conflict(&stored.layout).is_some() => {
            return Err(IdentityError::OtherSnapshot {
                path: to.display().to_string(),
                of: NodeId(stored.id),
            });
        }
        Some(Stored { agreement: Some(own), .. })
            if stored.agreement.as_ref().is_some_and(|it| it.id != own.id) =>
        {
            let why = format!("this folder is of cluster {}, and the data of another", own.id);
            return Err(IdentityError::refused(to, why));
        }
        // It would bring back the members of its time.
        Some(there) if there.incarnation < stored.incarnation => {
            return Err(IdentityError::Older { path: to.display().to_string() });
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
pub fn checkpoint_of(folder: &Path) -> Result<u64, IdentityError> {
    let wall_s = super::clocks::wall_us() / 1_000_000;
    Ok(load(folder, wall_s)?.map_or(0, |stored| stored.checkpoint))
}

/// The revision of the latest purge that the node of a data folder has heard of.
///
/// # Errors
/// If the identity cannot be read.
pub fn latest_purge(folder: &Path) -> Result<Option<u64>, IdentityError> {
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
pub fn known_of(folder: &Path) -> Result<Option<Known>, IdentityError> {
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

fn has_data(folder: &Path, earlier: Option<&Stored>) -> bool {
    folder.join(ENGINE).exists() && !earlier.is_some_and(|it| it.is_seeking)
}

/// Without data, settings may be corrected. But not under a fingerprint that is kept: the peers
/// would take that for a proof of equal settings.
fn is_bound(folder: &Path, earlier: Option<&Stored>) -> bool {
    has_data(folder, earlier) || earlier.is_some_and(|it| it.fingerprint.is_some())
}

/// What [`Identity::members`] would be, without a start. None if the folder has a cluster id.
pub fn members_without_id(folder: &Path) -> Result<Option<ClusterState>, IdentityError> {
    let stored = load(folder, u64::MAX)?;
    Ok(stored.filter(|it| it.agreement.is_none()).and_then(|it| it.members))
}

/// Notes in a data folder that its engine is about to lose writes. Its node then reads its data
/// from the others, however far that has got.
///
/// # Errors
/// If the folder has an identity that cannot be changed.
pub fn mark_incomplete(folder: &Path) -> Result<(), IdentityError> {
    let wall_s = super::clocks::wall_us() / 1_000_000;
    let Some(stored) = load(folder, wall_s)? else { return Ok(()) };
    stored.incomplete().write(folder)
}

impl Stored {
    fn incomplete(self) -> Stored {
        // The checkpoint of the engine may be one ahead.
        Stored { checkpoint: self.checkpoint.saturating_add(2), ..self }
    }

    /// Replaces each file atomically: writes and synchronises a new one, then renames it.
    fn write(&self, folder: &Path) -> Result<(), IdentityError> {
        let path = folder.join(FILE);
        let new = folder.join("identity.json.new");
        let write = |path: &Path| -> io::Result<()> {
            let mut options = File::options();
            options.write(true).create(true).truncate(true).mode(private::FILE_MODE);
            let mut file = options.open(&new)?;
            let running_in = self.running_in.map(|_| [folder, &new].map(stamp));
            let mut fields = serde_json::to_value(Stored { running_in, ..self.clone() })?;
            fields[CHECKSUM] = checksum(&fields).into();
            file.write_all(&serde_json::to_vec(&fields)?)?;
            file.sync_all()?;
            fs::rename(&new, path)
        };
        let write_both = || {
            write(&path)?;
            copies::back_up(folder, || write(&folder.join(BACKUP)))?;
            File::open(folder)?.sync_all()
        };
        write_both().map_err(io_error(&path))
    }

    /// Why a node with this layout in its file cannot use the data.
    fn conflict(&self, file: &Layout) -> Option<String> {
        match &self.agreement {
            Some(agreed) => file.shared.mismatch(&agreed.settings),
            None => file.shared.conflicts_with(&self.layout.shared, false),
        }
    }

    /// Refuses a node that the data is not for.
    fn check(
        &self,
        folder: &Path,
        id: NodeId,
        layout: Option<&Layout>,
    ) -> Result<(), IdentityError> {
        let path = folder.display().to_string();
        if self.id != id.0 {
            return Err(IdentityError::OtherNode { path, found: NodeId(self.id), expected: id });
        }
        let Some(layout) = layout else { return Ok(()) };
        let names_no_stranger = self.members.as_ref().is_some_and(|state| {
            let known = || state.members.iter().chain(state.next.iter().flatten());
            let mut named = layout.members.iter();
            // The cluster may have changed its place since, which the file need not repeat.
            let fits = |own: &str, known: &str| own.is_empty() || own == known;
            let is = |it: &Member, known: &Member| {
                (it.id, it.weight) == (known.id, known.weight)
                    && fits(&it.rack, &known.rack)
                    && fits(&it.data_center, &known.data_center)
            };
            named.all(|it| {
                known().any(|known| is(it, known))
                    || self.layout.members.contains(it)
                    || state.removed.contains(&it.id)
            })
        });
        if layout.members != self.layout.members && !names_no_stranger {
            let (was, is) = (self.layout.describe_members(), layout.describe_members());
            return Err(IdentityError::OtherMembers { path, was, is });
        }
        if self.members.as_ref().is_some_and(|state| !state.has(id)) {
            return Err(IdentityError::HasLeft { path, id });
        }
        match self.conflict(layout) {
            Some(changes) => Err(IdentityError::OtherLayout { path, changes }),
            None => Ok(()),
        }
    }
}

/// As far as it fits. The node can run without it.
fn reserve(folder: &Path) {
    let _ = fs::write(folder.join(RESERVE), vec![1; RESERVE_BYTES]);
}

/// Creates a folder and its parents, and synchronises them so that they survive a power failure.
fn create(folder: &Path) -> io::Result<()> {
    if folder.exists() && !folder.is_dir() {
        let message = "`data` is a file; allowed: a folder, or what can become one";
        return Err(io::Error::new(io::ErrorKind::NotADirectory, message));
    }
    let missing: Vec<&Path> = folder.ancestors().take_while(|it| !it.exists()).collect();
    private::create_folder(folder)?;
    for made in missing {
        let above = made.parent().filter(|above| !above.as_os_str().is_empty());
        File::open(above.unwrap_or(Path::new(".")))?.sync_all()?;
    }
    Ok(())
}

/// Tells a file or a folder from its copies, by its inode and its birth. 0: there is none.
fn stamp(path: &Path) -> u64 {
    let Ok(file) = path.metadata() else { return 0 };
    let born = file.created().ok().and_then(|at| at.duration_since(std::time::UNIX_EPOCH).ok());
    file.ino() ^ born.unwrap_or_default().as_micros() as u64
}

fn lock(path: &Path) -> Result<Lock, IdentityError> {
    let mut options = File::options();
    let options = options.read(true).write(true).create(true).truncate(false);
    let file = options.open(path).map_err(io_error(path))?;
    let in_use = || IdentityError::InUse { path: path.display().to_string() };
    Lock::take(file).map_err(io_error(path))?.ok_or_else(in_use)
}

fn read(path: &Path, wall_s: u64) -> Result<Option<Stored>, IdentityError> {
    let bytes = match fs::read(path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(io_error(path)(error)),
    };
    let damaged = |what: String| IdentityError::Damaged { path: path.display().to_string(), what };
    let malformed = |error: serde_json::Error| damaged(error.to_string());
    let AnyFormat { format: found, agreement } =
        serde_json::from_slice(&bytes).map_err(malformed)?;
    let fields: Value = serde_json::from_slice(&bytes).map_err(malformed)?;
    if !(2..=NEWEST_FORMAT).contains(&found) {
        let other = IdentityError::OtherFormat { path: path.display().to_string(), found };
        return Err(other_version(path, &fields, other));
    }
    let active = agreement["features"].as_array().into_iter().flatten();
    if let Some(feature) = active.filter_map(Value::as_str).find(|it| !FEATURES.contains(it)) {
        let why = format!(
            "the data needs the feature `{feature}`, which this version of quorate lacks; use the \
             version that wrote it"
        );
        return Err(other_version(path, &fields, IdentityError::refused(path, why)));
    }
    if let Some(why) = lacking(&fields).filter(|_| !fails_checksum(&fields)) {
        return Err(IdentityError::refused(path, format!("the data {why}")));
    }
    let stored: Stored = serde_json::from_slice(&bytes).map_err(malformed)?;
    if fails_checksum(&fields) {
        return Err(damaged("it does not match its checksum".to_string()));
    }
    let later = || stored.members.iter().flat_map(|it| it.next.iter().chain([&it.members]));
    let moves = |members: &Vec<_>| stored.layout.was_placed_otherwise(members);
    if found == 2 && (moves(&stored.layout.members) || later().any(moves)) {
        return Err(IdentityError::OtherPlacement { path: path.display().to_string() });
    }
    if stored.incarnation > wall_s.saturating_add(YEAR_S) {
        let (path, incarnation) = (path.display().to_string(), stored.incarnation);
        return Err(IdentityError::AheadOfTime { path, incarnation, wall_s });
    }
    Ok(Some(stored))
}

/// The sample of a layout's placement, unless the data was written with another one.
fn same_placement(
    folder: &Path,
    of_data: Option<&Stored>,
    layout: &Layout,
) -> Result<Option<u64>, IdentityError> {
    let (was, is) = (of_data.and_then(|it| it.placement_sample), layout.sample_placement());
    if was.is_none() || was == is {
        return Ok(is);
    }
    let why = format!(
        "the partitioning strategy `{}` placed keys otherwise when this data was written, so they \
         would not be found; use that binary, or move the data with `quorate export` and `import`",
        layout.shared.partitioning.name()
    );
    Err(IdentityError::refused(folder, why))
}

/// Earlier versions wrote none.
fn fails_checksum(fields: &Value) -> bool {
    fields.get(CHECKSUM).is_some_and(|written| *written != checksum(fields))
}

/// A file that claims another version is never replaced unasked, but damage can look like that.
pub(crate) fn other_version(path: &Path, fields: &Value, refusal: IdentityError) -> IdentityError {
    if !fails_checksum(fields) {
        return refusal;
    }
    let (refusal, place) = (refusal.to_string(), format!("{}: ", path.display()));
    let why = format!(
        "{}. The file also fails its checksum, so it may only be damaged: rename it, and the node \
         uses its copy, {BACKUP}",
        refusal.trim_start_matches(&place)
    );
    IdentityError::refused(path, why)
}

/// Of all fields but the incarnation, which an operator may have to correct.
fn checksum(fields: &Value) -> u32 {
    let mut fields = fields.as_object().cloned().unwrap_or_default();
    fields.retain(|name, _| name != CHECKSUM && name != "incarnation");
    xxh3_64(Value::Object(fields).to_string().as_bytes()) as u32
}

/// 64 bits of the operating system's randomness; never 0, which would read as "none".
fn random(path: &Path) -> Result<u64, IdentityError> {
    let mut bytes = [0; 8];
    let mut source = File::open("/dev/urandom").map_err(io_error(path))?;
    source.read_exact(&mut bytes).map_err(io_error(path))?;
    Ok(u64::from_le_bytes(bytes).max(1))
}

fn io_error(path: &Path) -> impl Fn(io::Error) -> IdentityError + '_ {
    move |source| IdentityError::Io { path: path.display().to_string(), source }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    /// The layout of a cluster of so many nodes.
    fn layout(nodes: u64) -> Layout {
        let member = |id| format!("{{id: {id}, grpc: '127.0.0.1:{id}', http: '127.0.0.1:9{id}'}}");
        let members = (1..=nodes).map(member).collect::<Vec<_>>().join(", ");
        let yaml = format!("{{id: 1, data: d, members: [{members}]}}");
        Layout::of(&serde_yaml::from_str(&yaml).unwrap())
    }

    fn claim(folder: &Path, id: u64) -> Result<Identity, IdentityError> {
        Identity::claim(folder, NodeId(id), layout(3), 1)
    }

    fn start(folder: &Path, wall_s: u64) -> Boot {
        Identity::claim(folder, NodeId(1), layout(3), wall_s).unwrap().boot()
    }

    #[test]
    fn data_of_format_2_is_refused_only_if_its_keys_would_move() {
        for (rack, is_taken) in [("", true), ("a", false)] {
            let (folder, mut layout) = (tempfile::tempdir().unwrap(), layout(5));
            layout.members[0].data_center = "far".to_string();
            layout.members[1].rack = rack.to_string();
            let claim = || Identity::claim(folder.path(), NodeId(1), layout.clone(), 1);
            let stored = claim().unwrap().stored.lock().clone();
            Stored { format: 2, ..stored }.write(folder.path()).unwrap();
            assert_eq!(claim().is_ok(), is_taken);
        }
    }

    #[test]
    fn incarnations_grow_even_when_the_clock_goes_back() {
        let folder = tempfile::tempdir().unwrap();
        let boots = [1_000, 1_000, 10, 5_000].map(|at| start(folder.path(), at));
        assert_eq!(boots.map(|boot| boot.incarnation), [1_000, 1_001, 1_002, 5_000]);
    }

    #[test]
    fn a_plain_copy_is_trusted_only_after_an_orderly_stop() {
        let node = tempfile::tempdir().unwrap();
        let checkpoint_of_copy = || {
            let copy = tempfile::tempdir().unwrap();
            fs::hard_link(node.path().join(FILE), copy.path().join(FILE)).unwrap();
            claim(copy.path(), 1).unwrap().checkpoint()
        };
        start(node.path(), 1);
        fs::remove_file(node.path().join(LOCK)).unwrap();
        let identity = claim(node.path(), 1).unwrap();
        let backup = fs::read(node.path().join(FILE)).unwrap();
        assert_eq!([identity.checkpoint(), checkpoint_of_copy()], [0, 2]);
        identity.stop();
        identity.keep_checkpoint(1).unwrap();
        assert_eq!(checkpoint_of_copy(), 1);
        drop(identity);
        fs::write(node.path().join(FILE), backup).unwrap();
        assert_eq!(claim(node.path(), 1).unwrap().checkpoint(), 2, "it was put back in place");
    }

    #[test]
    fn a_folder_that_replaces_that_of_a_running_node_keeps_its_identity() {
        let dir = tempfile::tempdir().unwrap();
        let [data, volume, under] = ["data", "volume", "under"].map(|it| dir.path().join(it));
        start(&volume, 100);
        let running = claim(&data, 1).unwrap();
        fs::rename(&data, under).and_then(|()| fs::rename(volume, &data)).unwrap();
        assert!(running.keep_checkpoint(1).is_err());
        assert_eq!(claim(&data, 1).unwrap().boot().incarnation, 101);
    }

    #[test]
    fn a_copy_counts_as_incomplete_and_never_keeps_an_earlier_identity() {
        let (node, backup) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        start(node.path(), 100);
        assert!(copy_identity(node.path(), backup.path()).unwrap());
        assert_eq!(read(&backup.path().join(FILE), 100).unwrap().unwrap().checkpoint, 2);
        start(node.path(), 200);
        let again = copy_identity(node.path(), backup.path());
        assert!(matches!(again, Err(IdentityError::Older { .. })), "{again:?}");
        assert!(
            copy_identity(backup.path(), node.path()).unwrap(),
            "a restore keeps the later one"
        );
    }

    #[test]
    fn no_two_incarnations_share_an_actor() {
        let folder = tempfile::tempdir().unwrap();
        let actors = [1, 2, 3].map(|at| start(folder.path(), at).actor);
        assert!(actors[0] != actors[1] && actors[1] != actors[2] && actors[0] != actors[2]);
    }

    #[test]
    fn a_folder_has_one_owner_at_a_time_and_for_ever() {
        let folder = tempfile::tempdir().unwrap();
        let first = claim(folder.path(), 1).unwrap();
        assert!(matches!(claim(folder.path(), 1).unwrap_err(), IdentityError::InUse { .. }));
        drop(first);
        let error = claim(folder.path(), 2).unwrap_err().to_string();
        assert!(error.contains("belongs to node n1, not to n2"), "{error}");
        claim(folder.path(), 1).unwrap();
    }

    #[test]
    fn data_of_another_layout_is_refused_and_left_as_it_is() {
        let folder = tempfile::tempdir().unwrap();
        start(folder.path(), 1_000);
        // Without data, the members may still be corrected.
        Identity::claim(folder.path(), NodeId(1), layout(4), 1_000).unwrap();
        start(folder.path(), 1_000);
        fs::create_dir(folder.path().join(ENGINE)).unwrap();
        let before = fs::read(folder.path().join(FILE)).unwrap();
        let refused = Identity::claim(folder.path(), NodeId(1), layout(4), 2_000).unwrap_err();
        let said = "`members` was n1, n2, n3 and is n1, n2, n3, n4, but it only names";
        assert!(refused.to_string().contains(said), "{refused}");
        assert_eq!(fs::read(folder.path().join(FILE)).unwrap(), before);
        start(folder.path(), 2_000);
    }

    #[test]
    fn a_kept_fingerprint_binds_a_node_without_files_to_its_settings() {
        let folder = tempfile::tempdir().unwrap();
        let start = |layout| Identity::claim(folder.path(), NodeId(1), layout, 5);
        let mut other = serde_json::to_value(layout(3)).unwrap();
        other["conflict"] = "vector_clock".into();
        let other: Layout = serde_json::from_value(other).unwrap();
        drop(start(other.clone()).unwrap());
        let state = serde_json::json!({
            "epoch": 3, "members": layout(3).members, "next": null, "addresses": []
        });
        start(layout(3)).unwrap().keep(7, serde_json::from_value(state).unwrap()).unwrap();
        assert!(matches!(start(other), Err(IdentityError::OtherLayout { .. })));
        assert_eq!(start(layout(3)).unwrap().fingerprint(), Some(7));
        // A new lock prefix is accepted, but only the agreement can make it active.
        let mut with_locks = layout(3);
        with_locks.shared.linearizable.push("lock/".into());
        assert_eq!(start(with_locks).unwrap().founding(), layout(3).shared);
    }

    #[test]
    fn a_folder_keeps_format_3_until_it_has_an_agreement() {
        let folder = tempfile::tempdir().unwrap();
        let format = || read(&folder.path().join(FILE), 1).unwrap().unwrap().format;
        let identity = claim(folder.path(), 1).unwrap();
        let state = serde_json::json!({"epoch": 1, "members": layout(3).members, "addresses": []});
        let mut state: EpochState = serde_json::from_value(state).unwrap();
        identity.keep(7, state.clone()).unwrap();
        assert_eq!(format(), 3);
        state.agreement = Some(Agreement::new(9, 7, Default::default(), layout(3).shared));
        identity.keep(7, state.clone()).unwrap();
        drop(identity);
        assert_eq!(claim(folder.path(), 1).unwrap().agreement(), state.agreement);
        assert_eq!(format(), 4);
    }

    #[test]
    fn format_4_opens_unless_it_needs_an_unknown_feature() {
        let (folder, fixture) =
            (tempfile::tempdir().unwrap(), include_str!("identity/format-4.json"));
        let (path, later) = (folder.path().join(FILE), fixture.replace("cluster_state", "later"));
        let claim = || Identity::claim(folder.path(), NodeId(1), layout(3), 2_000_000_000);
        fs::write(&path, &later).unwrap();
        let error = claim().unwrap_err().to_string();
        assert!(error.contains("needs the feature `later`"), "{error}");
        assert_eq!(fs::read_to_string(&path).unwrap(), later);
        fs::write(&path, fixture).unwrap();
        assert_eq!(claim().unwrap().agreement().unwrap().settings, layout(3).shared);
    }

    #[test]
    fn data_without_an_identity_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        start(folder.path(), 1_000);
        fs::create_dir(folder.path().join(ENGINE)).unwrap();
        start(folder.path(), 1_000);
        [FILE, BACKUP].iter().for_each(|it| fs::remove_file(folder.path().join(it)).unwrap());
        assert!(matches!(claim(folder.path(), 1).unwrap_err(), IdentityError::Missing { .. }));
    }

    #[test]
    fn either_file_can_be_lost_also_after_a_crash() {
        let folder = tempfile::tempdir().unwrap();
        start(folder.path(), 1);
        fs::create_dir(folder.path().join(ENGINE)).unwrap();
        for (name, is_removed) in [(FILE, false), (BACKUP, true), (FILE, true), (BACKUP, false)] {
            claim(folder.path(), 1).unwrap().keep_checkpoint(5).unwrap();
            let path = folder.path().join(name);
            if is_removed { fs::remove_file(path) } else { fs::write(path, "") }.unwrap();
            assert_eq!(needs_backup(folder.path()).unwrap(), name == FILE);
            assert_eq!(claim(folder.path(), 1).unwrap().checkpoint(), 5);
            assert!(!needs_backup(folder.path()).unwrap());
        }
    }

    #[test]
    fn a_file_in_the_place_of_the_folder_is_refused() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let error = claim(file.path(), 1).unwrap_err().to_string();
        assert!(error.ends_with("`data` is a file; allowed: a folder, or what can become one"));
    }

    #[test]
    fn a_damaged_identity_and_one_of_another_format_are_refused() {
        let folder = tempfile::tempdir().unwrap();
        start(folder.path(), 1_000);
        let good = fs::read_to_string(folder.path().join(FILE)).unwrap();
        fs::remove_file(folder.path().join(BACKUP)).unwrap();
        let claim = |stored: &str| {
            fs::write(folder.path().join(FILE), stored).unwrap();
            claim(folder.path(), 1).unwrap_err()
        };
        let flipped = good.replace("\"checkpoint\":0", "\"checkpoint\":8");
        for bad in ["", "7", "{\"format\":2}", &flipped] {
            assert!(matches!(claim(bad), IdentityError::Damaged { .. }), "{bad}");
        }
        let old = claim(r#"{"id":1,"incarnation":7,"actor":1}"#).to_string();
        assert!(
            old.contains("is of format 1, and this version of quorate reads formats up to 4"),
            "{old}"
        );
        let ahead = claim(&good.replace(":1000,", ":99999999999,"));
        assert!(matches!(ahead, IdentityError::AheadOfTime { .. }), "{ahead}");
    }
}
