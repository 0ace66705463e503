#![allow(clippy::unwrap_used)]

mod crash;
mod merge;
mod model;
mod threads;

use super::*;
use crate::disk::Simulated;
use std::path::Path;
use std::time::Duration;

/// Small enough that a few hundred writes meet every path.
fn options() -> Options {
    Options {
        space: crate::disk::FreeSpace::new(|_| u64::MAX),
        sync: SyncPolicy::Always,
        sync_interval: Duration::from_millis(5),
        file_bytes: 4_096,
        merge_dead_percent: 50,
        store: 7,
        inline: true,
        expired_s: Arc::default(),
    }
}

fn open_with(disk: &Simulated, options: Options) -> Result<HashLog, EngineError> {
    HashLog::open_with(Folder::new(Arc::new(disk.clone()), Path::new("/db")), options)
}

fn open(disk: &Simulated) -> HashLog {
    open_with(disk, options()).unwrap()
}

fn put(key: impl AsRef<[u8]>, value: impl AsRef<[u8]>) -> Write {
    let key = Bytes::copy_from_slice(key.as_ref());
    Write::Put { key, value: Bytes::copy_from_slice(value.as_ref()) }
}

fn remove(key: impl AsRef<[u8]>) -> Write {
    Write::Remove { key: Bytes::copy_from_slice(key.as_ref()) }
}

fn everything(engine: &HashLog) -> Vec<(Bytes, Bytes)> {
    engine.scan(Bound::Unbounded, Bound::Unbounded, usize::MAX).unwrap()
}

#[test]
fn a_commit_that_would_write_zeros_finds_no_room() {
    let engine = open(&Simulated::new(1));
    assert!(!engine.has_room(100));
    engine.commit(vec![put("a", "1")]).unwrap();
    assert!(engine.has_room(100) && !engine.has_room(300 << 10));
}
