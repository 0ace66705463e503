//! Bulk writes: the entries that an engine ingests, and commits of a bounded size.

use crate::{Engine, EngineError, Write};
use bytes::Bytes;
use quorate_config::SyncPolicy;

/// Other commits wait for at most so much of a bulk write.
const COMMIT_BYTES: usize = 1 << 20;

/// An entry for [`Engine::ingest`].
#[derive(Clone, Copy, Debug)]
pub struct Entry<'a> {
    pub key: &'a [u8],
    pub value: &'a [u8],
    /// As in [`Write::PutUntil`]. 0: never.
    pub expires_s: u64,
}

impl Entry<'_> {
    pub fn bytes(&self) -> usize {
        self.key.len() + self.value.len()
    }
}

impl From<Entry<'_>> for Write {
    fn from(entry: Entry<'_>) -> Write {
        let [key, value] = [entry.key, entry.value].map(Bytes::copy_from_slice);
        match entry.expires_s {
            0 => Write::Put { key, value },
            expires_s => Write::PutUntil { key, value, expires_s },
        }
    }
}

/// Writes any number of changes, in several commits. Each is synchronised.
///
/// # Errors
/// Those of a commit. The earlier ones stay.
pub fn commit_in_parts(
    engine: &(impl Engine + ?Sized),
    writes: impl IntoIterator<Item = impl Into<Write>>,
) -> Result<(), EngineError> {
    let (mut batch, mut bytes) = (Vec::new(), 0);
    let mut writes = writes.into_iter().map(Into::into).peekable();
    while let Some(write) = writes.next() {
        bytes += write.bytes();
        batch.push(write);
        if writes.peek().is_none_or(|next| bytes + next.bytes() > COMMIT_BYTES) {
            engine.commit_with(std::mem::take(&mut batch), Some(SyncPolicy::Always))?;
            bytes = 0;
        }
    }
    Ok(())
}
