//! Hot key ranges, as in RocksDB's `mixgraph` benchmark.

use super::zipfian::Permutation;
use quorate_schema::OutOfRange;
use rand::{Rng, RngExt};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

/// Ranks beyond this are treated as evenly spread when popularity is computed.
const WEIGHED_RANKS: u64 = 1 << 16;

/// Splits the records into equal ranges of unequal popularity.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct HotRanges {
    /// Number of ranges (`keyrange_num`).
    #[schemars(range(min = 1, max = 1_000))]
    pub count: u32,
    /// `[a, b, c, d]`: range x, from 1, has the weight `a*exp(b*x) + c*exp(d*x)`.
    pub range_dist: [f64; 4],
    /// `[a, b]`: the top x ranks get the fraction `a*x^b` of a range's requests. Ranks are hashed
    /// onto its keys.
    pub key_dist: [f64; 2],
}

impl HotRanges {
    fn weight(&self, range: u64) -> f64 {
        let ([a, b, c, d], x) = (self.range_dist, (range + 1) as f64);
        (a * (b * x).exp() + c * (d * x).exp()).max(0.0)
    }

    pub(crate) fn validate(&self) -> Result<(), OutOfRange> {
        let total: f64 = (0..self.count.into()).map(|range| self.weight(range)).sum();
        if self.weight(0) == 0.0 || !total.is_finite() {
            let (found, allowed) = (format!("{:?}", self.range_dist), "positive, finite weights");
            return Err(OutOfRange::new("hot_ranges.range_dist", found, allowed));
        }
        if self.key_dist.iter().any(|it| *it <= 0.0) {
            let found = format!("{:?}", self.key_dist);
            return Err(OutOfRange::new("hot_ranges.key_dist", found, "two numbers above 0"));
        }
        Ok(())
    }
}

#[derive(Clone, Debug)]
pub(super) struct Ranges {
    records: u64,
    /// Cumulative weights, in key order.
    ends: Vec<f64>,
    key_dist: [f64; 2],
}

impl Ranges {
    pub fn new(settings: &HotRanges, records: u64) -> Ranges {
        let count = records.min(settings.count.into());
        let (order, mut total) = (Permutation::new(count, 0), 0.0);
        let ends = (0..count).map(|range| {
            total += settings.weight(order.at(range));
            total
        });
        Ranges { records, ends: ends.collect(), key_dist: settings.key_dist }
    }

    fn first(&self, range: usize) -> u64 {
        self.records * range as u64 / self.ends.len() as u64
    }

    fn record(&self, range: usize, rank: f64) -> u64 {
        let first = self.first(range);
        first + xxh3_64(&rank.to_le_bytes()) % (self.first(range + 1) - first)
    }

    pub fn draw<R: Rng>(&self, random: &mut R) -> u64 {
        let ([a, b], last) = (self.key_dist, self.ends.len() - 1);
        let at = random.random::<f64>() * self.ends[last];
        let range = self.ends.partition_point(|end| *end <= at).min(last);
        self.record(range, (random.random::<f64>() / a).powf(1.0 / b).ceil())
    }

    pub fn weigh(&self, weights: &mut [f64]) {
        let [a, b] = self.key_dist;
        let up_to = |rank: u64| (a * (rank as f64).powf(b)).min(1.0);
        let mut before = 0.0;
        for (range, end) in self.ends.iter().enumerate() {
            let keys = self.first(range) as usize..self.first(range + 1) as usize;
            let Some(own) = weights.get_mut(keys) else { return };
            let (weight, ranks) = (end - before, WEIGHED_RANKS.min(16 * own.len() as u64));
            own.fill(weight * (1.0 - up_to(ranks)) / own.len() as f64);
            for rank in 1..=ranks {
                let share = up_to(rank) - up_to(rank - 1);
                weights[self.record(range, rank as f64) as usize] += weight * share;
            }
            before = *end;
        }
    }
}
