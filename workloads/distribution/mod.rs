//! Chooses the records that operations use, at random.
//!
//! ```text
//!   YAML          class in YCSB                  popular are            grows with inserts
//!   zipfian       ScrambledZipfianGenerator      hashed ranks           by redraws
//!   zipfian:      (none: the law itself)         permuted ranks         by redraws
//!     exact
//!   latest        SkewedLatestGenerator          the newest             yes
//!   exponential   ExponentialGenerator           the newest             yes
//!   hotspot       HotspotIntegerGenerator        the first fifth        no
//!   uniform       UniformLongGenerator           none                   no
//!   sequential    SequentialGenerator            none                   no
//! ```
//!
//! [`Distribution`] is the choice in YAML, and [`KeyChooser`] chooses the records.
//!
//! "By redraws" means the following, as in YCSB. A workload with inserts chooses from more records
//! than exist: all that it expects at the end of the run, and some more. If the chosen record does
//! not exist yet, another one is chosen. So inserts do not change which keys are popular.
//!
//! # Invariants
//!
//! * A chosen record exists: its insert has ended.
//! * A choice takes constant time and no memory, for any number of records.
//!
//! # Caveats
//!
//! * YCSB does not work with more than 2^31 records, because it uses 32-bit numbers (`intValue()`).
//!   This is different here.
//! * With `zipfian: exact`, another seed makes other keys popular. With `zipfian: ycsb`, the
//!   popular keys are always the same.

mod choice;
mod flat;
mod latest;
mod popularity;
mod ranges;
mod zipfian;

pub use flat::{Hotspot, Sequential};
pub use latest::{Exponential, Latest};
pub use ranges::HotRanges;
pub(crate) use zipfian::YCSB_THETA;
pub use zipfian::{ExactZipf, GrayZipf, ScrambledZipf, zeta};

use rand::{Rng, RngExt};

/// Chooses from a fixed number of records.
trait Source {
    fn draw<R: Rng>(&mut self, random: &mut R) -> u64;
}

/// The distribution of requests over the records, by name or as `name: {settings}` in YAML.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Distribution {
    Zipfian(Zipfian),
    /// The newest record is the most popular. Popularity falls with age by Zipf's law.
    Latest,
    /// A share of the operations uses a small set of hot records.
    Hotspot {
        /// The share of the records that is hot, from 0 to 1.
        data_fraction: f64,
        /// The share of the operations that uses hot records, from 0 to 1.
        operation_fraction: f64,
    },
    /// All records that were loaded are equally popular. Inserted records are never used, as in
    /// YCSB.
    Uniform,
    /// Popularity falls exponentially with age.
    Exponential {
        /// This many per cent of the operations use the newest `fraction` of the records.
        percentile: f64,
        /// A share of the loaded records, above 0.
        fraction: f64,
    },
    /// One record after the other.
    Sequential,
}

/// The two meanings of "zipfian".
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Zipfian {
    /// The same distribution as in YCSB. It is less skewed than Zipf's law.
    Ycsb,
    /// Zipf's law: the share of the k-th most popular key is proportional to 1/k^theta.
    Exact { theta: f64 },
}

impl Distribution {
    /// Every name that YAML may use.
    pub const NAMES: [&'static str; 6] =
        ["zipfian", "latest", "hotspot", "uniform", "exponential", "sequential"];

    pub fn name(&self) -> &'static str {
        match self {
            Distribution::Zipfian(_) => "zipfian",
            Distribution::Latest => "latest",
            Distribution::Hotspot { .. } => "hotspot",
            Distribution::Uniform => "uniform",
            Distribution::Exponential { .. } => "exponential",
            Distribution::Sequential => "sequential",
        }
    }
}

/// YCSB's default is uniform; its six workload files all name another.
impl Default for Distribution {
    fn default() -> Self {
        Distribution::Uniform
    }
}

/// Chooses existing records at random, by one [`Distribution`].
#[derive(Clone, Debug)]
pub struct KeyChooser {
    law: Law,
}

#[derive(Clone, Debug)]
enum Law {
    Scrambled(ScrambledZipf),
    Exact(ExactZipf),
    Latest(Latest),
    Hotspot(Hotspot),
    Uniform(u64),
    Exponential(Exponential),
    Sequential(Sequential),
    Ranges(ranges::Ranges),
}

impl KeyChooser {
    /// `records` were loaded before the run, and about `expected_inserts` will be added. `seed` is
    /// that of the run, and `stream` is the number of the operation stream.
    pub fn new(
        distribution: Distribution,
        records: u64,
        expected_inserts: u64,
        seed: u64,
        stream: u32,
    ) -> Self {
        let records = records.max(1);
        let enlarged = records.saturating_add(expected_inserts.saturating_mul(2));
        let law = match distribution {
            // YCSB includes the upper bound by mistake, so it has one key more. This does the same.
            Distribution::Zipfian(Zipfian::Ycsb) => {
                Law::Scrambled(ScrambledZipf::new(enlarged.saturating_add(1)))
            }
            Distribution::Zipfian(Zipfian::Exact { theta }) => {
                Law::Exact(ExactZipf::new(enlarged, theta, seed))
            }
            Distribution::Latest => Law::Latest(Latest::new(records)),
            Distribution::Hotspot { data_fraction, operation_fraction } => {
                Law::Hotspot(Hotspot::new(records, data_fraction, operation_fraction))
            }
            Distribution::Uniform => Law::Uniform(records),
            Distribution::Exponential { percentile, fraction } => {
                Law::Exponential(Exponential::new(records, percentile, fraction))
            }
            Distribution::Sequential => Law::Sequential(Sequential::new(records, stream)),
        };
        KeyChooser { law }
    }

    /// The chooser that a workload begins with.
    pub(crate) fn of(workload: &crate::Workload, records: u64, seed: u64, stream: u32) -> Self {
        let inserts = workload.expected_inserts();
        match &workload.hot_ranges {
            Some(hot) => KeyChooser { law: Law::Ranges(ranges::Ranges::new(hot, records.max(1))) },
            None => KeyChooser::new(workload.request_distribution, records, inserts, seed, stream),
        }
    }

    /// Chooses a record, and returns its number. `acknowledged` is the number of records that
    /// exist.
    pub fn draw<R: Rng>(&mut self, acknowledged: u64, random: &mut R) -> u64 {
        let newest = acknowledged.saturating_sub(1);
        loop {
            let number = match &mut self.law {
                Law::Scrambled(zipf) => zipf.draw(random),
                Law::Exact(zipf) => zipf.draw(random),
                Law::Latest(latest) => latest.draw(newest, random),
                Law::Hotspot(hotspot) => hotspot.draw(random),
                Law::Ranges(ranges) => ranges.draw(random),
                Law::Uniform(records) => random.random_range(0..*records),
                Law::Exponential(exponential) => exponential.draw(newest, random),
                Law::Sequential(sequential) => sequential.draw(random),
            };
            if number <= newest {
                return number;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::seed::{Purpose, generator};

    fn every() -> [Distribution; 7] {
        [
            Distribution::Zipfian(Zipfian::Ycsb),
            Distribution::Zipfian(Zipfian::Exact { theta: 0.99 }),
            Distribution::Latest,
            Distribution::Hotspot { data_fraction: 0.2, operation_fraction: 0.8 },
            Distribution::Uniform,
            Distribution::Exponential { percentile: 95.0, fraction: 0.857_142_857_1 },
            Distribution::Sequential,
        ]
    }

    #[test]
    fn every_distribution_draws_only_records_that_exist() {
        let mut random = generator(1, Purpose::Operations, 0);
        for distribution in every() {
            for (records, acknowledged) in [(1, 1), (2, 2), (1_000, 1_000), (1_000, 1_137)] {
                let mut chooser = KeyChooser::new(distribution, records, 500, 1, 0);
                for _ in 0..3_000 {
                    let number = chooser.draw(acknowledged, &mut random);
                    assert!(number < acknowledged, "{distribution:?}: {number}");
                }
            }
        }
    }

    #[test]
    fn inserted_records_are_drawn_by_those_that_grow_only() {
        let mut random = generator(2, Purpose::Operations, 0);
        for distribution in every() {
            let mut chooser = KeyChooser::new(distribution, 1_000, 500, 1, 0);
            let newer = (0..20_000).filter(|_| chooser.draw(1_500, &mut random) >= 1_000).count();
            let grows = matches!(
                distribution,
                Distribution::Zipfian(_) | Distribution::Latest | Distribution::Exponential { .. }
            );
            assert_eq!(newer > 0, grows, "{distribution:?}: {newer} of 20,000");
        }
    }

    #[test]
    fn expected_inserts_do_not_change_which_key_is_popular() {
        let mut random = generator(3, Purpose::Operations, 0);
        let mut chooser = KeyChooser::new(Distribution::Zipfian(Zipfian::Ycsb), 1_000, 1_000, 1, 0);
        let mut counts = vec![0u32; 3_001];
        for acknowledged in [1_000, 2_000, 3_001] {
            counts.fill(0);
            for _ in 0..200_000 {
                counts[chooser.draw(acknowledged, &mut random) as usize] += 1;
            }
            let top = (0..counts.len()).max_by_key(|number| counts[*number]);
            // Ranks 0, 1, 2 hash onto these numbers; the first that exists is the most popular.
            let first = [0, 1, 2].map(|rank| crate::keys::fnv(rank) as usize % 3_001);
            assert_eq!(top, first.into_iter().find(|number| *number < acknowledged as usize));
        }
    }
}
