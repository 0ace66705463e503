//! The first pass over a trace: its keys, which of them to preload, and its totals.

use super::rows::{Row, Rows};
use super::{Format, Trace};
use crate::error::WorkloadError;
use crate::spec::KEY_BYTES;
use crate::stream::Kind;
use hashbrown::HashTable;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::SystemTime;
use xxhash_rust::xxh3::xxh3_64;

/// Logs of several threads or hosts are slightly out of order. More than this is an unsorted file.
const DISORDER_S: f64 = 10.0;

#[derive(Default)]
pub(crate) struct Index {
    /// A key's position is its record number. Preloaded keys come first.
    pub keys: Vec<Key>,
    numbers: HashTable<usize>,
    pub preloaded: u64,
    /// Requests of each [`Kind`].
    pub kinds: [u64; 6],
    /// The smallest and the largest value that is written.
    pub value_sizes: Option<[u32; 2]>,
    pub longest_ttl_s: u32,
    pub duration_s: Option<f64>,
    /// Some time is not a whole second.
    pub has_fractions: bool,
    pub unsorted_line: Option<usize>,
    pub format: &'static str,
    pub remarks: Vec<String>,
}

pub(crate) struct Key {
    pub name: Box<[u8]>,
    /// The length to which the name is padded.
    pub size: u32,
    /// The size of its preloaded value.
    pub preload: Option<u32>,
    is_written: bool,
    pub requests: u64,
}

/// A trace's settings, and the length and modification time of its file.
type Identity = (Trace, Option<(u64, SystemTime)>);

impl Index {
    /// Every cell of a matrix loads its workload, and all share one pass over the file.
    pub(super) fn cached(trace: &Trace) -> Result<Arc<Index>, WorkloadError> {
        static CACHE: Mutex<Vec<(Identity, Arc<Index>)>> = Mutex::new(Vec::new());
        let file = trace.file.metadata().and_then(|it| Ok((it.len(), it.modified()?))).ok();
        let identity = (Trace { speed: None, index: Arc::default(), ..trace.clone() }, file);
        let mut cache = CACHE.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, index)) = cache.iter().find(|(known, _)| *known == identity) {
            return Ok(Arc::clone(index));
        }
        cache.retain(|(_, index)| Arc::strong_count(index) > 1);
        let index = Arc::new(Index::read(trace)?);
        cache.push((identity, Arc::clone(&index)));
        Ok(index)
    }

    fn read(trace: &Trace) -> Result<Index, WorkloadError> {
        let (mut rows, mut index, mut last_s) = (Rows::open(trace)?, Index::default(), None);
        let mut late = 0;
        while let Some(row) = rows.read()? {
            index.add(&rows.key, &row);
            let Some(at_s) = row.at_s else { continue };
            let latest_s = *last_s.insert(at_s.max(last_s.unwrap_or(0.0)));
            late += u64::from(at_s < latest_s);
            index.has_fractions |= at_s.fract() != 0.0;
            if at_s < latest_s - DISORDER_S && index.unsorted_line.is_none() {
                index.unsorted_line = Some(rows.line());
            }
        }
        let requests = index.kinds.iter().sum::<u64>() as f64;
        if requests == 0.0 {
            return Err(trace.error(None, "the trace is empty: no request follows its header"));
        }
        // The last request is followed by a mean gap, or by the rest of its second.
        index.duration_s = last_s.map(|last_s| match index.has_fractions && last_s > 0.0 {
            true => last_s * requests / (requests - 1.0),
            false => last_s + 1.0,
        });
        index.keys.sort_by_key(|key| key.preload.is_none());
        index.preloaded = index.keys.partition_point(|key| key.preload.is_some()) as u64;
        index.numbers.clear();
        (0..index.keys.len()).for_each(|number| index.register(number));
        index.remarks.extend(
            (late > 0).then(|| format!("{late} rows are out of time order, and keep their place")),
        );
        index.format = match rows.layout.format {
            Format::Twitter => "twitter",
            Format::Meta => "meta",
            Format::Csv => "csv",
        };
        index.remarks.extend(rows.layout.remarks().chain(rows.remarks()));
        index.remarks.extend(rows.has_more.then(|| "the rest is beyond `trace.limit`".into()));
        Ok(index)
    }

    fn register(&mut self, number: usize) {
        let hash = |number: &usize| xxh3_64(&self.keys[*number].name);
        self.numbers.insert_unique(hash(&number), number, hash);
    }

    pub fn number(&self, name: &[u8]) -> Option<usize> {
        self.numbers.find(xxh3_64(name), |number| *self.keys[*number].name == *name).copied()
    }

    fn add(&mut self, name: &[u8], row: &Row) {
        let number = self.number(name).unwrap_or_else(|| {
            let size = row.key_size.min(KEY_BYTES as u32).max(name.len() as u32);
            let key =
                Key { name: name.into(), size, preload: None, is_written: false, requests: 0 };
            self.keys.push(key);
            self.register(self.keys.len() - 1);
            self.keys.len() - 1
        });
        let key = &mut self.keys[number];
        let reads = matches!(row.kind, Kind::Read | Kind::Scan | Kind::ReadModifyWrite);
        let writes = matches!(row.kind, Kind::Update | Kind::Insert | Kind::ReadModifyWrite);
        let preloads = reads && !row.is_miss && !key.is_written && key.preload.is_none();
        if preloads {
            key.preload = Some(row.value_size);
        }
        if preloads || writes {
            let [min, max] = self.value_sizes.unwrap_or([row.value_size; 2]);
            self.value_sizes = Some([min.min(row.value_size), max.max(row.value_size)]);
        }
        key.is_written |= writes || row.kind == Kind::Delete;
        key.requests += row.count;
        self.kinds[row.kind as usize] += row.count;
        self.longest_ttl_s = self.longest_ttl_s.max(row.ttl_s);
    }
}

/// The keys follow from the file, which [`Trace`] compares.
impl PartialEq for Index {
    fn eq(&self, other: &Index) -> bool {
        (self.kinds, self.keys.len()) == (other.kinds, other.keys.len())
    }
}

impl std::fmt::Debug for Index {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Index of {} keys", self.keys.len())
    }
}
