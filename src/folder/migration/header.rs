//! The part of `identity.json` that all formats have in common.

use super::folder;
use super::install::Commit;
use crate::error::FolderError;
use crate::identity::other_version;
use crate::names::NEWEST_FORMAT;
use quorate_engine::EngineError;
use quorate_strategies::NodeId;
use serde::Deserialize;
use serde_json::{Value, json};
use std::path::Path;

pub const IDENTITY: &str = "identity.json";

#[derive(Deserialize)]
#[serde(untagged)]
pub enum Header {
    Node(Node),
    /// A migration was interrupted after its commit.
    Committed(Commit),
    /// Opening the identity reports what is wrong with it.
    Unreadable,
}

#[derive(Deserialize)]
pub struct Node {
    #[serde(default = "first_format")]
    pub format: u32,
    pub id: NodeId,
    pub incarnation: u64,
    pub actor: u64,
    #[serde(default)]
    pub checkpoint: u64,
    /// Format 1 only: the engine may lack writes that this node has acknowledged.
    #[serde(default)]
    pub restored: bool,
}

fn first_format() -> u32 {
    1
}

impl Header {
    /// None if the folder has no identity. Fails for a format that this build does not know.
    pub fn read(data: &Path) -> Result<Option<Header>, FolderError> {
        Header::read_file(&data.join(IDENTITY))
    }

    pub fn read_file(path: &Path) -> Result<Option<Header>, FolderError> {
        if !path.exists() {
            return Ok(None);
        }
        let bytes = std::fs::read(path).unwrap_or_default();
        let fields: Value = quorate_schema::json::read(&bytes).unwrap_or_default();
        if let Ok(found) = u32::deserialize(&fields["format"])
            && found > NEWEST_FORMAT
        {
            let other = FolderError::OtherFormat { path: path.display().to_string(), found };
            return Err(other_version(path, &fields, other));
        }
        Ok(Some(Header::deserialize(fields).unwrap_or(Header::Unreadable)))
    }

    pub fn into_node(self) -> Option<Node> {
        if let Header::Node(node) = self { Some(node) } else { None }
    }
}

/// Whether the identity of a data folder is of format 1.
///
/// # Errors
/// If the format is newer than this build, or if a migration has to finish first.
pub fn is_first_format(data: &Path) -> Result<bool, FolderError> {
    match Header::read(data)? {
        Some(Header::Committed(_)) => {
            let what = "its migration was interrupted; start the node to finish it";
            Err(EngineError::refused(data, what).into())
        }
        header => Ok(header.and_then(Header::into_node).is_some_and(|node| node.format == 1)),
    }
}

/// What [`mark_incomplete`](crate::mark_incomplete) does, for a data folder of format 1. Other
/// folders are left alone.
///
/// # Errors
/// If the identity cannot be changed.
pub fn mark_restored(data: &Path) -> Result<(), FolderError> {
    let node = Header::read(data)?.and_then(Header::into_node);
    let Some(Node { format: 1, id, incarnation, actor, .. }) = node else { return Ok(()) };
    let fields = json!({"id": id, "incarnation": incarnation, "actor": actor, "restored": true});
    Ok(write(data, &fields)?)
}

/// Replaces the identity atomically and durably.
pub fn write(data: &Path, fields: &Value) -> Result<(), EngineError> {
    folder(data).replace(IDENTITY, fields.to_string().as_bytes())
}
