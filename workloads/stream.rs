//! Creates the operations of a workload, and the records that exist at the start of a run.

use crate::distribution::{GrayZipf, KeyChooser, YCSB_THETA};
use crate::inserts::{Inserts, WindowFull};
use crate::keys::KeyNames;
use crate::lengths::Lengths;
use crate::seed::{Purpose, generator, random_seed};
use crate::share::Share;
use crate::size::Size;
use crate::spec::{Proportions, ScanLength, ScanLengthDistribution, Workload};
use crate::values::{LOADER, Values};
use bytes::Bytes;
use rand::{Rng, RngExt, SeedableRng};
use rand_xoshiro::{SplitMix64, Xoshiro256PlusPlus};
use std::sync::Arc;

/// What an operation does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Kind {
    Read,
    /// Writes the value over an existing record.
    Update,
    /// Writes a new record. When it ends, whatever its outcome, call [`Inserts::acknowledge`].
    Insert,
    /// Reads `scan_length` records from the key on, in the order of keys.
    Scan,
    /// Reads the key and then writes the value to it, timed as one operation.
    ReadModifyWrite,
    Delete,
}

impl Kind {
    /// All kinds, in the same order as [`Proportions::named`](crate::Proportions::named).
    pub const ALL: [Kind; 6] =
        [Kind::Read, Kind::Update, Kind::Insert, Kind::Scan, Kind::ReadModifyWrite, Kind::Delete];

    /// The name in YAML, tables and plots.
    pub fn name(self) -> &'static str {
        match self {
            Kind::Read => "read",
            Kind::Update => "update",
            Kind::Insert => "insert",
            Kind::Scan => "scan",
            Kind::ReadModifyWrite => "read_modify_write",
            Kind::Delete => "delete",
        }
    }
}

/// One operation for the store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    pub kind: Kind,
    /// The number of the record. [`Inserts::acknowledge`] and [`crate::SkewCounter`] need it.
    pub number: u64,
    pub key: Bytes,
    /// The value to write. None for reads, scans and deletes.
    pub value: Option<Bytes>,
    /// How many records to scan; 0 for other kinds.
    pub scan_length: u32,
}

/// An endless stream of random operations, for one thread that generates load.
///
/// The same workload, seed and stream number always give the same operations. A workload with
/// inserts is an exception. Operations may use a new record only after its insert has ended, so
/// they also depend on the timing of the inserts.
#[derive(Clone, Debug)]
pub struct OperationStream {
    /// What is asked, and from which second on.
    asked: Vec<(f64, Kinds, KeyChooser)>,
    /// The one that holds now.
    now: usize,
    moves: Moves,
    names: KeyNames,
    values: Values,
    scans: Scans,
    scan_size: Option<Size>,
    lengths: Lengths,
    inserts: Arc<Inserts>,
    share: Share,
    random: Xoshiro256PlusPlus,
}

impl OperationStream {
    /// Creates a stream with its own counter of inserts. Use it if there is only one stream, or if
    /// the workload has no inserts. `records` were loaded before the run.
    pub fn new(workload: &Workload, records: u64, seed: u64, stream: u32) -> Self {
        Self::with_inserts(workload, Arc::new(Inserts::new(records)), seed, stream)
    }

    /// Creates a stream that shares its counter of inserts with the other streams of the run.
    pub(crate) fn with_inserts(
        workload: &Workload,
        inserts: Arc<Inserts>,
        seed: u64,
        stream: u32,
    ) -> Self {
        let chooser = |distribution| {
            let expected = workload.expected_inserts();
            KeyChooser::new(distribution, inserts.records(), expected, seed, stream)
        };
        let mut mix = workload.proportions;
        let mut keys = KeyChooser::of(workload, inserts.records(), seed, stream);
        let mut asked = vec![(0.0, Kinds::new(&mix), keys.clone())];
        for later in &workload.later {
            mix = later.proportions.unwrap_or(mix);
            keys = later.request_distribution.map_or(keys, chooser);
            asked.push((later.from_s, Kinds::new(&mix), keys.clone()));
        }
        OperationStream {
            asked,
            now: 0,
            moves: Moves { every_s: workload.popular_for_s, records: inserts.records() },
            names: workload.key_names(),
            values: Values::new(seed, stream),
            scans: Scans::new(workload.scan_length),
            scan_size: workload.scan_size.clone(),
            lengths: Lengths::new(workload),
            inserts,
            share: Share::default(),
            random: generator(seed, Purpose::Operations, stream),
        }
    }

    /// Creates the stream of one of several generators that share no memory. They insert distinct
    /// records, and each reads only its own inserts.
    pub fn of_share(workload: &Workload, records: u64, seed: u64, share: Share) -> Self {
        OperationStream { share, ..Self::new(workload, records, seed, share.index) }
    }

    /// Reports that the insert of one of this stream's operations has ended.
    pub fn acknowledge(&self, number: u64) -> Result<(), WindowFull> {
        let records = self.inserts.records();
        self.inserts.acknowledge(records + self.share.part(number.saturating_sub(records)))
    }

    /// The counter of inserts. Call its `acknowledge` when an insert has ended.
    pub fn inserts(&self) -> &Arc<Inserts> {
        &self.inserts
    }

    /// The next operation, of a workload that never changes.
    pub fn draw(&mut self) -> Operation {
        self.draw_at(0.0)
    }

    /// The next operation, so many seconds after the measured phase began. Time never goes back.
    pub fn draw_at(&mut self, at_s: f64) -> Operation {
        let (kind, number) = self.choose(at_s);
        let scan_length = match (kind, &self.scan_size) {
            (Kind::Scan, Some(size)) => size.draw(&mut self.random),
            (Kind::Scan, None) => self.scans.draw(&mut self.random),
            _ => 0,
        };
        let key = self.names.name(number);
        let length = match kind {
            Kind::Insert => Some(self.lengths.of_record(&mut self.random)),
            Kind::Update | Kind::ReadModifyWrite => Some(self.lengths.of_update(&mut self.random)),
            Kind::Read | Kind::Scan | Kind::Delete => None,
        };
        let value = length.map(|length| self.values.next(&key, length));
        Operation { kind, number, key, value, scan_length }
    }

    /// The number of a further record for the latest operation, which is no insert.
    pub fn draw_record(&mut self, at_s: f64) -> u64 {
        let drawn = self.asked[self.now].2.draw(self.inserts.acknowledged(), &mut self.random);
        self.own(self.moves.moved(drawn, at_s))
    }

    /// What the next operation does, and to which record.
    pub(crate) fn choose(&mut self, at_s: f64) -> (Kind, u64) {
        while self.asked.get(self.now + 1).is_some_and(|next| next.0 <= at_s) {
            self.now += 1;
        }
        match self.asked[self.now].1.draw(&mut self.random) {
            Kind::Insert => (Kind::Insert, self.own(self.inserts.issue())),
            kind => (kind, self.draw_record(at_s)),
        }
    }

    /// Streams take turns in the numbers of the records that they insert.
    fn own(&self, number: u64) -> u64 {
        let records = self.inserts.records();
        number.checked_sub(records).map_or(number, |nth| records + self.share.nth(nth))
    }
}

/// The iterator never ends.
impl Iterator for OperationStream {
    type Item = Operation;

    fn next(&mut self) -> Option<Operation> {
        Some(self.draw())
    }
}

impl Workload {
    /// Names the keys of its records.
    pub fn key_names(&self) -> KeyNames {
        KeyNames::of(self)
    }

    /// The key and the value of record `number`, which is written before the run. The writer of the
    /// value is [`LOADER`].
    pub fn record(&self, seed: u64, number: u64) -> (Bytes, Bytes) {
        let key = self.key_names().name(number);
        let length = self.loaded_bytes(&Lengths::new(self), seed, number);
        let value = Values::new(seed, LOADER).at(&key, length, number);
        (key, value)
    }

    pub(crate) fn loaded_bytes(&self, lengths: &Lengths, seed: u64, number: u64) -> usize {
        if let Some(trace) = &self.trace {
            let key = trace.index.keys.get(number as usize);
            return key.and_then(|key| key.preload).unwrap_or(0) as usize;
        }
        let seed = random_seed(seed, Purpose::Lengths, LOADER) ^ number;
        lengths.of_record(&mut SplitMix64::seed_from_u64(seed))
    }
}

/// Chooses the kinds of operations at random, in the proportions of the workload.
#[derive(Clone, Debug)]
struct Kinds {
    /// For each kind, the sum of its proportion and those of all kinds before it.
    ends: [f64; 6],
    /// The last kind with a proportion above 0.
    last: Kind,
}

impl Kinds {
    fn new(mix: &Proportions) -> Self {
        let parts = mix.named().map(|(_, part)| part);
        let total: f64 = parts.iter().sum();
        let mut end = 0.0;
        let ends = parts.map(|part| {
            end += part / total;
            end
        });
        let last =
            parts.iter().rposition(|part| *part > 0.0).map_or(Kind::Read, |at| Kind::ALL[at]);
        Kinds { ends, last }
    }

    fn draw<R: Rng>(&self, random: &mut R) -> Kind {
        let at = random.random::<f64>();
        // Rounding may leave the last sum just below 1.
        let found = self.ends.iter().position(|end| at < *end);
        found.map_or(self.last, |index| Kind::ALL[index])
    }
}

/// The steps of a hot set that moves leave no gap and no heap (Weyl 1916): the golden ratio.
const EVENLY: f64 = 0.618_033_988_749_894_9;

/// Lets the popular records be others from time to time.
#[derive(Clone, Copy, Debug)]
struct Moves {
    every_s: Option<f64>,
    /// Loaded ones; those that are inserted stay where they are.
    records: u64,
}

impl Moves {
    fn moved(self, number: u64, at_s: f64) -> u64 {
        let moves = self.every_s.map_or(0.0, |every_s| (at_s / every_s).floor().max(0.0));
        if moves == 0.0 || number >= self.records {
            return number;
        }
        let shift = (moves * EVENLY).fract() * self.records as f64;
        (number + shift as u64) % self.records
    }
}

/// Chooses the lengths of scans at random.
#[derive(Clone, Debug)]
struct Scans {
    min: u32,
    max: u32,
    zipf: Option<GrayZipf>,
}

impl Scans {
    fn new(ScanLength { min, max, distribution }: ScanLength) -> Self {
        let lengths = u64::from(max.saturating_sub(min)) + 1;
        let zipf = match distribution {
            ScanLengthDistribution::Uniform => None,
            ScanLengthDistribution::Zipfian => Some(GrayZipf::new(lengths, YCSB_THETA)),
        };
        Scans { min, max: max.max(min), zipf }
    }

    fn draw<R: Rng>(&self, random: &mut R) -> u32 {
        match &self.zipf {
            None => random.random_range(self.min..=self.max),
            Some(zipf) => self.min + zipf.rank(random) as u32,
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::distribution::Distribution;
    use crate::values::{Verdict, check};
    use std::collections::BTreeSet;

    fn drawn(name: &str, seed: u64, stream: u32, count: usize) -> Vec<Operation> {
        let workload = Workload::named(name).unwrap();
        OperationStream::new(&workload, 1_000, seed, stream).take(count).collect()
    }

    #[test]
    fn the_same_seed_and_stream_give_the_same_bytes() {
        for name in ["a", "b", "c", "d", "e", "f"] {
            let first = drawn(name, 7, 3, 2_000);
            assert_eq!(first, drawn(name, 7, 3, 2_000), "workload {name}");
            assert_ne!(first, drawn(name, 8, 3, 2_000), "another seed, workload {name}");
            assert_ne!(first, drawn(name, 7, 4, 2_000), "another stream, workload {name}");
        }
    }

    /// A change of the generators would silently change every recorded experiment.
    #[test]
    fn the_first_operations_of_seed_one_never_change() {
        let shown: Vec<(Kind, u64)> = drawn("a", 1, 0, 6)
            .iter()
            .map(|operation| (operation.kind, operation.number))
            .collect();
        assert_eq!(shown, GOLDEN);
    }

    const GOLDEN: [(Kind, u64); 6] = [
        (Kind::Read, 695),
        (Kind::Update, 324),
        (Kind::Read, 880),
        (Kind::Update, 948),
        (Kind::Read, 671),
        (Kind::Update, 377),
    ];

    #[test]
    fn workloads_a_to_f_have_ycsbs_proportions() {
        for (name, expected) in [
            ("a", [0.5, 0.5, 0.0, 0.0, 0.0, 0.0]),
            ("b", [0.95, 0.05, 0.0, 0.0, 0.0, 0.0]),
            ("c", [1.0, 0.0, 0.0, 0.0, 0.0, 0.0]),
            ("d", [0.95, 0.0, 0.05, 0.0, 0.0, 0.0]),
            ("e", [0.0, 0.0, 0.05, 0.95, 0.0, 0.0]),
            ("f", [0.5, 0.0, 0.0, 0.0, 0.5, 0.0]),
        ] {
            let workload = Workload::named(name).unwrap();
            let mut stream = OperationStream::new(&workload, 1_000, 5, 0);
            let draws = 1_000_000;
            let mut counts = [0u32; 6];
            for _ in 0..draws {
                let operation = stream.draw();
                counts[Kind::ALL.iter().position(|kind| *kind == operation.kind).unwrap()] += 1;
                if operation.kind == Kind::Insert {
                    stream.inserts().acknowledge(operation.number).unwrap();
                }
            }
            for (count, expected) in counts.into_iter().zip(expected) {
                let part = f64::from(count) / f64::from(draws);
                // Five standard errors of a half; exact where the part is 0 or 1.
                let tolerance = if expected == 0.0 || expected == 1.0 { 0.0 } else { 0.0025 };
                assert!((part - expected).abs() <= tolerance, "{name}: {counts:?}");
            }
        }
    }

    #[test]
    fn each_kind_carries_what_it_needs() {
        let mut workload = Workload::named("a").unwrap();
        let part = 1.0 / 6.0;
        workload.proportions = crate::Proportions {
            read: part,
            update: part,
            insert: part,
            scan: part,
            read_modify_write: part,
            delete: part,
        };
        workload.update = crate::spec::Update::Field;
        workload.validate().unwrap();
        let mut seen = BTreeSet::new();
        for operation in OperationStream::new(&workload, 50, 1, 9).take(600) {
            seen.insert(operation.kind);
            let written = match operation.kind {
                Kind::Insert => Some(1_000),
                Kind::Update | Kind::ReadModifyWrite => Some(100),
                _ => None,
            };
            assert_eq!(operation.value.as_ref().map(Bytes::len), written);
            assert_eq!(operation.scan_length > 0, operation.kind == Kind::Scan);
            assert_eq!(operation.number >= 50, operation.kind == Kind::Insert);
            let name = KeyNames::new("user", workload.insert_order).name(operation.number);
            assert_eq!(operation.key, name);
            if let Some(value) = operation.value {
                let verdict = check(&operation.key, &value);
                assert!(matches!(verdict, Verdict::Genuine(stamp) if stamp.writer == 9));
            }
        }
        assert_eq!(seen.len(), Kind::ALL.len());
    }

    #[test]
    fn streams_share_inserts_and_read_them_once_acknowledged() {
        let workload = Workload::named("d").unwrap();
        let inserts = Arc::new(Inserts::new(1_000));
        let mut streams: Vec<OperationStream> = (0..3)
            .map(|stream| OperationStream::with_inserts(&workload, inserts.clone(), 1, stream))
            .collect();
        let mut inserted = BTreeSet::new();
        let mut newest_read = 0;
        for round in 0..20_000 {
            let operation = streams[round % 3].draw();
            if operation.kind == Kind::Insert {
                assert!(inserted.insert(operation.number), "a number was issued twice");
                inserts.acknowledge(operation.number).unwrap();
            } else {
                assert!(operation.number < inserts.acknowledged());
                newest_read = newest_read.max(operation.number);
            }
        }
        assert_eq!(inserts.acknowledged(), 1_000 + inserted.len() as u64);
        assert!(newest_read > 1_900, "reads follow the newest records: {newest_read}");
    }

    #[test]
    fn scans_of_workload_e_are_uniform_from_1_to_100() {
        let lengths: Vec<u32> = drawn("e", 2, 0, 50_000)
            .iter()
            .filter(|operation| operation.kind == Kind::Scan)
            .map(|operation| operation.scan_length)
            .collect();
        assert_eq!((lengths.iter().min(), lengths.iter().max()), (Some(&1), Some(&100)));
        let mean = lengths.iter().sum::<u32>() as f64 / lengths.len() as f64;
        assert!((mean - 50.5).abs() < 0.7, "{mean}");
    }

    #[test]
    fn the_mix_and_the_popular_records_change_when_their_time_comes() {
        let workload = Workload::from_yaml(
            "base: c\n\
             request_distribution: {hotspot: {data_fraction: 0.1, operation_fraction: 1}}\n\
             popular_for_s: 10\nlater: [{from_s: 20, proportions: {update: 1}}]",
        );
        let workload = workload.unwrap();
        let mut stream = OperationStream::new(&workload, 1_000, 1, 0);
        let mut seen = |at_s: f64| {
            let drawn: Vec<Operation> = (0..5_000).map(|_| stream.draw_at(at_s)).collect();
            let numbers = drawn.iter().map(|operation| operation.number);
            (drawn[0].kind, numbers.clone().min().unwrap(), numbers.max().unwrap())
        };
        // A tenth of the records is hot, and all of it moves by the golden ratio.
        assert_eq!(seen(-3.0), (Kind::Read, 0, 99));
        assert_eq!(seen(9.9), (Kind::Read, 0, 99));
        assert_eq!(seen(10.0), (Kind::Read, 618, 717));
        assert_eq!(seen(20.0), (Kind::Update, 236, 335));
    }

    #[test]
    fn zipfian_scans_are_mostly_short() {
        let scans = Scans::new(ScanLength {
            min: 5,
            max: 50,
            distribution: ScanLengthDistribution::Zipfian,
        });
        let mut random = generator(1, Purpose::Operations, 0);
        let lengths: Vec<u32> = (0..50_000).map(|_| scans.draw(&mut random)).collect();
        assert!(lengths.iter().all(|length| (5..=50).contains(length)));
        let shortest = lengths.iter().filter(|length| **length == 5).count() as f64 / 50_000.0;
        assert!((shortest - 1.0 / crate::distribution::zeta(46, 0.99)).abs() < 0.01, "{shortest}");
    }

    #[test]
    fn a_record_is_the_same_whoever_loads_it() {
        let workload = Workload::named("a").unwrap();
        let (key, value) = workload.record(7, 41);
        assert_eq!((key.clone(), value.clone()), workload.record(7, 41));
        assert_eq!(value.len(), 1_000);
        let verdict = check(&key, &value);
        let Verdict::Genuine(stamp) = verdict else { panic!("{verdict:?}") };
        assert_eq!((stamp.writer, stamp.sequence), (LOADER, 41));
        assert_eq!(workload.record(8, 41).0, key, "the key does not depend on the seed");
        assert_ne!(workload.record(8, 41).1, value);
    }

    #[test]
    fn sequential_streams_read_every_record_equally_often() {
        let workload = Workload {
            request_distribution: Distribution::Sequential,
            ..Workload::named("c").unwrap()
        };
        let mut counts = [0; 100];
        for stream in 0..4 {
            for operation in OperationStream::new(&workload, 100, 1, stream).take(300) {
                counts[operation.number as usize] += 1;
            }
        }
        assert_eq!(counts, [12; 100]);
    }
}
