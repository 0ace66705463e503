//! The scripts that `EVALSHA` can name on this node. Clients send one again after `NOSCRIPT`.

use bytes::Bytes;
use ring::digest::SHA1_FOR_LEGACY_USE_ONLY;
use std::collections::{BTreeMap, HashMap};

/// Beyond this size, the script that was unused for longest is forgotten.
const BYTES: usize = 8 << 20;
const OVERHEAD_BYTES: usize = 256;

/// The name of a script: its SHA-1 in lower-case hexadecimal digits.
pub fn digest(source: &[u8]) -> String {
    hex::encode(ring::digest::digest(&SHA1_FOR_LEGACY_USE_ONLY, source))
}

#[derive(Default)]
pub struct Cache {
    /// Each with the number of its latest use.
    sources: HashMap<String, (Bytes, u64)>,
    by_use: BTreeMap<u64, String>,
    bytes: usize,
}

impl Cache {
    pub fn get(&mut self, digest: &str) -> Option<Bytes> {
        let next = self.next_use();
        let (source, used) = self.sources.get_mut(digest)?;
        let digest = self.by_use.remove(&std::mem::replace(used, next))?;
        self.by_use.insert(next, digest);
        Some(source.clone())
    }

    pub fn insert(&mut self, source: &[u8]) {
        let digest = digest(source);
        if self.get(&digest).is_none() {
            let next = self.next_use();
            self.sources.insert(digest.clone(), (Bytes::copy_from_slice(source), next));
            self.by_use.insert(next, digest);
            self.bytes += source.len() + OVERHEAD_BYTES;
        }
        while self.bytes > BYTES
            && let Some((oldest, _)) =
                self.by_use.pop_first().and_then(|it| self.sources.remove(&it.1))
        {
            self.bytes -= oldest.len() + OVERHEAD_BYTES;
        }
    }

    fn next_use(&self) -> u64 {
        self.by_use.last_key_value().map_or(0, |it| it.0 + 1)
    }

    /// The number of scripts, and their size.
    pub fn size(&self) -> (usize, usize) {
        (self.sources.len(), self.bytes)
    }
}
