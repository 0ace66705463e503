//! Tells whether a tombstone must stay, because an SSTable outside the job has an older entry.

use crate::lsm::version::Version;
use crate::table::BlockCache;
use bytes::Bytes;
use quorate_storage::EngineError;

pub enum Older {
    /// The first and last keys of the older SSTables, merged into disjoint ranges. Unlike the
    /// SSTables themselves, these keep no file on the disk while a long job runs.
    Ranges(Vec<(Bytes, Bytes)>),
    /// The older SSTables, to look each key up.
    Tables(Version, Box<BlockCache>),
}

impl Older {
    pub fn ranges(older: &Version) -> Self {
        let tables = older.runs().flat_map(|(_, run)| run.tables.iter().map(|it| it.properties()));
        let mut ranges =
            Vec::from_iter(tables.map(|it| (it.first_key.clone(), it.last_key.clone())));
        ranges.sort_unstable();
        ranges.dedup_by(|(first, last), (_, kept_last)| {
            let overlaps = first <= kept_last;
            if overlaps && last > kept_last {
                std::mem::swap(last, kept_last);
            }
            overlaps
        });
        Older::Ranges(ranges)
    }

    pub fn tables(older: Version) -> Self {
        Older::Tables(older, Box::new(BlockCache::new(1 << 20, 4_096)))
    }

    pub(crate) fn may_have(&self, key: &[u8]) -> Result<bool, EngineError> {
        Ok(match self {
            Older::Ranges(ranges) => {
                let at = ranges.partition_point(|(_, last)| **last < *key);
                ranges.get(at).is_some_and(|(first, _)| **first <= *key)
            }
            Older::Tables(older, cache) => older.find(key, cache, |_| true)?.is_some(),
        })
    }
}
