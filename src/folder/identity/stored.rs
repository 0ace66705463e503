//! The contents of `identity.json`: how they are written and read, and whom they refuse.

use super::copies;
use super::files::stamp;
use crate::error::{FolderError, io_error};
use crate::layout::Layout;
use crate::names::{BACKUP, FILE, NEWEST_FORMAT};
use quorate_api::cluster::{Agreement, FEATURES};
use quorate_platform::private;
use quorate_protocol::topology::ClusterState;
use quorate_strategies::registry::lacking;
use quorate_strategies::{Member, NodeId};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use xxhash_rust::xxh3::xxh3_64;

const CHECKSUM: &str = "checksum";

/// A stored incarnation this far ahead of the clock is a mistake: peers ignore such a node.
const YEAR_S: u64 = 366 * 24 * 3600;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Stored {
    pub format: u32,
    pub id: u64,
    pub incarnation: u64,
    /// The actor of the latest incarnation.
    pub actor: u64,
    pub layout: Layout,
    /// Tells the nodes of one cluster from those of others. None: as the configuration says.
    #[serde(default)]
    pub fingerprint: Option<u64>,
    /// The members of the latest epoch. None: still those of the configuration.
    #[serde(default)]
    pub members: Option<ClusterState>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agreement: Option<Agreement>,
    /// The engine had made this checkpoint durable.
    #[serde(default)]
    pub checkpoint: u64,
    /// The [`stamp`]s of the folder and this file, from a start until an orderly stop. A copy that
    /// was made meanwhile has other ones, and may lack writes.
    #[serde(default)]
    pub running_in: Option<[u64; 2]>,
    /// The engine was opened while the node looked for its cluster, so it holds no data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_seeking: bool,
    /// The folder was created empty, and the cluster has not admitted it since.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_blank: bool,
    /// [`Layout::sample_placement`] when the data was written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub placement_sample: Option<u64>,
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

impl Stored {
    pub fn incomplete(self) -> Stored {
        // The checkpoint of the engine may be one ahead.
        Stored { checkpoint: self.checkpoint.saturating_add(2), ..self }
    }

    /// Replaces each file atomically: writes and synchronises a new one, then renames it.
    pub fn write(&self, folder: &Path) -> Result<(), FolderError> {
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
    pub fn conflict(&self, file: &Layout) -> Option<String> {
        match &self.agreement {
            Some(agreed) => file.shared.mismatch(&agreed.settings),
            None => file.shared.conflicts_with(&self.layout.shared, false),
        }
    }

    /// Refuses a node that the data is not for.
    pub fn check(
        &self,
        folder: &Path,
        id: NodeId,
        layout: Option<&Layout>,
    ) -> Result<(), FolderError> {
        let path = folder.display().to_string();
        if self.id != id.0 {
            return Err(FolderError::OtherNode { path, found: NodeId(self.id), expected: id });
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
            return Err(FolderError::OtherMembers { path, was, is });
        }
        if self.members.as_ref().is_some_and(|state| !state.has(id)) {
            return Err(FolderError::HasLeft { path, id });
        }
        match self.conflict(layout) {
            Some(changes) => Err(FolderError::OtherLayout { path, changes }),
            None => Ok(()),
        }
    }
}

pub fn read(path: &Path, wall_s: u64) -> Result<Option<Stored>, FolderError> {
    let bytes = match fs::read(path) {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(io_error(path)(error)),
    };
    let damaged = |what: String| FolderError::Damaged { path: path.display().to_string(), what };
    let malformed = |error: serde_json::Error| damaged(error.to_string());
    let AnyFormat { format: found, agreement } =
        quorate_schema::json::read(&bytes).map_err(malformed)?;
    let fields: Value = quorate_schema::json::read(&bytes).map_err(malformed)?;
    if !(2..=NEWEST_FORMAT).contains(&found) {
        let other = FolderError::OtherFormat { path: path.display().to_string(), found };
        return Err(other_version(path, &fields, other));
    }
    let active = agreement["features"].as_array().into_iter().flatten();
    if let Some(feature) = active.filter_map(Value::as_str).find(|it| !FEATURES.contains(it)) {
        let why = format!(
            "the data needs the feature `{feature}`, which this version of quorate lacks; use the \
             version that wrote it"
        );
        return Err(other_version(path, &fields, FolderError::refused(path, why)));
    }
    if let Some(why) = lacking(&fields).filter(|_| !fails_checksum(&fields)) {
        return Err(FolderError::refused(path, format!("the data {why}")));
    }
    let stored: Stored = quorate_schema::json::read(&bytes).map_err(malformed)?;
    if fails_checksum(&fields) {
        return Err(damaged("it does not match its checksum".to_string()));
    }
    let later = || stored.members.iter().flat_map(|it| it.next.iter().chain([&it.members]));
    let moves = |members: &Vec<_>| stored.layout.was_placed_otherwise(members);
    if found == 2 && (moves(&stored.layout.members) || later().any(moves)) {
        return Err(FolderError::OtherPlacement { path: path.display().to_string() });
    }
    if stored.incarnation > wall_s.saturating_add(YEAR_S) {
        let (path, incarnation) = (path.display().to_string(), stored.incarnation);
        return Err(FolderError::AheadOfTime { path, incarnation, wall_s });
    }
    Ok(Some(stored))
}

/// A file that claims another version is never replaced unasked, but damage can look like that.
pub fn other_version(path: &Path, fields: &Value, refusal: FolderError) -> FolderError {
    if !fails_checksum(fields) {
        return refusal;
    }
    let (refusal, place) = (refusal.to_string(), format!("{}: ", path.display()));
    let why = format!(
        "{}. The file also fails its checksum, so it may only be damaged: rename it, and the node \
         uses its copy, {BACKUP}",
        refusal.trim_start_matches(&place)
    );
    FolderError::refused(path, why)
}

/// Earlier versions wrote none.
fn fails_checksum(fields: &Value) -> bool {
    fields.get(CHECKSUM).is_some_and(|written| *written != checksum(fields))
}

/// Of all fields but the incarnation, which an operator may have to correct.
fn checksum(fields: &Value) -> u32 {
    let mut fields = fields.as_object().cloned().unwrap_or_default();
    fields.retain(|name, _| name != CHECKSUM && name != "incarnation");
    xxh3_64(Value::Object(fields).to_string().as_bytes()) as u32
}
