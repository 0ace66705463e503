//! Reads the file `summary`, in which release 0.3.0 keeps the Merkle summary after an orderly stop.
//!
//! It begins with a stamp: the actor of the process that wrote it, and the checkpoint of that stop.
//! The actor is drawn at each start. So the file counts only for the very next start on the same
//! folder, and only if the engine has lost nothing. The node checks the rest by its checksum.

use super::assembly::Data;
use quorate_folder::Identity;
use std::{fs, io};

const FILE: &str = "summary";

fn stamp(actor: u64, checkpoint: u64) -> Vec<u8> {
    [actor, checkpoint].map(u64::to_be_bytes).concat()
}

/// The summary, if it is of the present records. Removes the file.
pub fn take(identity: &Identity, data: Data) -> Option<Vec<u8>> {
    let path = identity.folder().join(FILE);
    let saved = match fs::read(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return None,
        read => read.unwrap_or_default(),
    };
    let expected = identity.last_stop.filter(|_| matches!(data, Data::Whole | Data::Partial));
    let summary = expected.and_then(|(actor, at)| saved.strip_prefix(&stamp(actor, at)[..]));
    if summary.is_none() {
        warn_of_rebuild();
    }
    // The next start would refuse it anyway.
    let _ = fs::remove_file(path);
    summary.map(<[u8]>::to_vec)
}

pub fn warn_of_rebuild() {
    tracing::warn!(
        "the saved Merkle summary is damaged, stale, of another folder or of other `repair` \
         settings; rebuilding it"
    );
}
