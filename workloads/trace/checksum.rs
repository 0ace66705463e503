//! Tells whether a file is still the trace that a run has read.

use super::Trace;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::SystemTime;
use xxhash_rust::xxh3::Xxh3;

/// Published traces have hundreds of gigabytes, of which a trial replays the beginning.
const HASHED_BYTES: u64 = 1 << 30;

impl Trace {
    /// The XXH3 hash of a file's length and its first GiB, in hexadecimal.
    pub fn checksum(file: &Path) -> io::Result<String> {
        static KNOWN: Mutex<BTreeMap<(PathBuf, u64, SystemTime), u64>> =
            Mutex::new(BTreeMap::new());
        let metadata = file.metadata()?;
        let identity = (file.to_path_buf(), metadata.len(), metadata.modified()?);
        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        let sum = known.get(&identity).map_or_else(|| hash(file, metadata.len()), |it| Ok(*it))?;
        known.insert(identity, sum);
        Ok(format!("{sum:016x}"))
    }
}

fn hash(file: &Path, length: u64) -> io::Result<u64> {
    let mut input = BufReader::with_capacity(1 << 16, File::open(file)?.take(HASHED_BYTES));
    let mut hasher = Xxh3::with_seed(length);
    while let count @ 1.. = input.fill_buf()?.len() {
        hasher.update(input.buffer());
        input.consume(count);
    }
    Ok(hasher.digest())
}
