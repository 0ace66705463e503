//! The changes of a commit.

use bytes::Bytes;

/// One change of a batch. A batch is written completely or not at all, even if the process crashes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Write {
    Put {
        key: Bytes,
        value: Bytes,
    },
    /// Writes a value that expires at `expires_s`, in seconds since 1970. Reads return it until a
    /// compaction removes it, which [`Engine::expire`](crate::Engine::expire) must allow.
    PutUntil {
        key: Bytes,
        value: Bytes,
        expires_s: u64,
    },
    Remove {
        key: Bytes,
    },
}

impl Write {
    /// The size of the key and the value.
    pub fn bytes(&self) -> usize {
        match self {
            Write::Put { key, value } | Write::PutUntil { key, value, .. } => {
                key.len() + value.len()
            }
            Write::Remove { key } => key.len(),
        }
    }
}
