//! Distributions of key sizes, value sizes and scan lengths.

use quorate_schema::OutOfRange;
use rand::{Rng, RngExt};
use schemars::JsonSchema;
use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use std::fmt;

/// A constant, or a distribution of whole numbers.
#[derive(Clone, Debug, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Size {
    /// `[min, max]`, both included.
    Uniform([u32; 2]),
    Pareto(Pareto),
    /// A list of `[size, weight]`.
    Histogram(Vec<(u32, f64)>),
    #[serde(untagged)]
    Constant(u32),
}

/// The generalised Pareto distribution, rounded up.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Pareto {
    /// Sigma.
    #[schemars(extend("exclusiveMinimum" = 0))]
    pub scale: f64,
    /// The weight of the tail, k. 0 is the exponential distribution.
    #[schemars(range(min = -10, max = 10))]
    pub shape: f64,
    /// Theta, which is added to each draw.
    #[serde(default)]
    #[schemars(range(min = 0))]
    pub location: f64,
    /// Smaller draws are raised to this.
    #[serde(default = "one")]
    pub min: u32,
    /// Larger draws are taken modulo this, as in RocksDB's `db_bench`.
    pub max: u32,
}

fn one() -> u32 {
    1
}

impl Pareto {
    fn draw<R: Rng>(&self, random: &mut R) -> u32 {
        let Pareto { scale, shape, location, min, max } = *self;
        let exponential = -(1.0 - random.random::<f64>()).ln();
        let excess =
            if shape == 0.0 { exponential } else { (shape * exponential).exp_m1() / shape };
        let (drawn, max) = ((location + scale * excess).ceil(), f64::from(max));
        min.max((if drawn > max { drawn % max } else { drawn }) as u32)
    }
}

impl Size {
    pub(crate) fn draw<R: Rng>(&self, random: &mut R) -> u32 {
        match self {
            Size::Constant(size) => *size,
            Size::Uniform([min, max]) => random.random_range(*min..=*max),
            Size::Pareto(pareto) => pareto.draw(random),
            Size::Histogram(buckets) => {
                let mut left = random.random::<f64>() * buckets.iter().map(|it| it.1).sum::<f64>();
                let found = buckets.iter().find(|(_, weight)| {
                    left -= weight;
                    left < 0.0
                });
                found.map_or_else(|| self.bounds()[1], |bucket| bucket.0)
            }
        }
    }

    /// The smallest and the largest possible draw.
    pub(crate) fn bounds(&self) -> [u32; 2] {
        match self {
            Size::Constant(size) => [*size; 2],
            Size::Uniform(bounds) => *bounds,
            Size::Pareto(pareto) => [pareto.min, pareto.max],
            Size::Histogram(buckets) => {
                let sizes = buckets.iter().filter(|it| it.1 > 0.0).map(|it| it.0);
                [sizes.clone().min(), sizes.max()].map(Option::unwrap_or_default)
            }
        }
    }

    pub(crate) fn validate(&self, field: &str, limit: u64) -> Result<(), OutOfRange> {
        if let Size::Histogram(buckets) = self {
            let total: f64 = buckets.iter().map(|it| it.1).sum();
            if !total.is_normal() || buckets.iter().any(|it| it.1 < 0.0) {
                let found = "a histogram with a negative weight or no positive one";
                return Err(OutOfRange::new(field, found, "[size, weight] pairs, weights from 0"));
            }
        }
        match self.bounds() {
            [min, max] if 1 <= min && min <= max && u64::from(max) <= limit => Ok(()),
            [min, max] => {
                Err(OutOfRange::new(field, format!("{min} to {max}"), format!("1 to {limit}")))
            }
        }
    }
}

/// The derived reader of an untagged enum would not say which setting is wrong.
impl<'de> Deserialize<'de> for Size {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Size, D::Error> {
        deserializer.deserialize_any(SizeVisitor)
    }
}

struct SizeVisitor;

impl<'de> Visitor<'de> for SizeVisitor {
    type Value = Size;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a whole number, or one of `uniform`, `pareto` and `histogram` with settings")
    }

    fn visit_u64<E: de::Error>(self, size: u64) -> Result<Size, E> {
        let too_large = |_| E::invalid_value(de::Unexpected::Unsigned(size), &self);
        u32::try_from(size).map(Size::Constant).map_err(too_large)
    }

    fn visit_i64<E: de::Error>(self, size: i64) -> Result<Size, E> {
        let outside = |_| E::invalid_value(de::Unexpected::Signed(size), &self);
        u32::try_from(size).map(Size::Constant).map_err(outside)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Size, A::Error> {
        let size = match map.next_key::<String>()?.unwrap_or_default().as_str() {
            "uniform" => Size::Uniform(map.next_value()?),
            "pareto" => Size::Pareto(map.next_value()?),
            "histogram" => Size::Histogram(map.next_value()?),
            other => {
                let names = ["uniform", "pareto", "histogram"];
                return Err(de::Error::custom(quorate_schema::unknown("size", other, &names)));
            }
        };
        match map.next_key::<String>()? {
            None => Ok(size),
            Some(_) => Err(de::Error::invalid_length(2, &self)),
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use crate::{Kind, OperationStream, Workload};
    use std::collections::BTreeSet;

    #[test]
    fn pareto_values_have_the_mean_of_the_formula() {
        for shape in [-0.5, 0.0, 0.25] {
            let yaml = format!("value_size: {{pareto: {{scale: 90, shape: {shape}, max: 99999}}}}");
            let workload = Workload::from_yaml(&yaml).unwrap();
            let total: usize = (0..20_000).map(|it| workload.record(1, it).1.len()).sum();
            let expected = 90.0 / (1.0 - shape) + 0.5;
            assert!((total as f64 / 20_000.0 / expected - 1.0).abs() < 0.04, "{shape}: {total}");
        }
    }

    #[test]
    fn keys_of_varying_size_are_distinct_and_stable() {
        let yaml = "{insert_order: ordered, key_size: {histogram: [[10, 3], [20, 0], [40, 1]]}}";
        let workload = Workload::from_yaml(yaml).unwrap();
        let keys: BTreeSet<_> = (0..4_000).map(|it| workload.record(1, it).0).collect();
        let count = |size| keys.iter().filter(|key| key.len() == size).count();
        assert_eq!(count(10) + count(40), 4_000);
        assert!((900..1_100).contains(&count(40)));
        let mut operations = OperationStream::new(&workload, 4_000, 2, 0).take(500);
        assert!(operations.all(|it| keys.contains(&it.key)));
    }

    #[test]
    fn mixgraph_has_the_published_sizes_and_one_hot_range() {
        let workload = Workload::named("mixgraph").unwrap();
        let written = serde_yaml::to_string(&workload).unwrap();
        assert_eq!(Workload::from_yaml(&written).unwrap(), workload);
        let all: Vec<_> = OperationStream::new(&workload, 3_000, 1, 0).take(100_000).collect();
        assert!(all.iter().all(|it| it.key.len() == 48));
        let median = |mut sizes: Vec<usize>| {
            sizes.sort_unstable();
            sizes[sizes.len() / 2]
        };
        // The median is sigma * (2^k - 1) / k: 19.3 and 26.7.
        assert_eq!(median(all.iter().flat_map(|it| &it.value).map(|it| it.len()).collect()), 20);
        let scans = all.iter().filter(|it| it.kind == Kind::Scan);
        assert!((20..35).contains(&median(scans.map(|it| it.scan_length as usize).collect())));
        let mut ranges = [0; 30];
        all.iter().for_each(|it| ranges[it.number as usize / 100] += 1);
        assert!((78_000..80_000).contains(ranges.iter().max().unwrap()), "{ranges:?}");
        assert!(workload.realised_skew(3_000, 1, 20_000, 1.0).top_10_percent > 0.84);
    }

    #[test]
    fn impossible_sizes_are_refused() {
        for (yaml, expected) in [
            ("key_size: 300", "`key_size` is 300 to 300; allowed: 1 to 256"),
            ("value_size: {uniform: [9, 3]}", "`value_size` is 9 to 3"),
            ("value_size: {histogram: []}", "no positive one"),
            ("value_size: {paretto: {}}", "did you mean `pareto`?"),
            ("value_size: {pareto: {scale: 0, shape: 1, max: 9}}", "pareto.scale` is 0"),
            ("{value_size: 5, field_length: 7}", "only one of them"),
        ] {
            let error = Workload::from_yaml(yaml).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
