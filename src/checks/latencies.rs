//! Histograms of latencies, and the operations that visit all their 23,000 buckets.
//!
//! Generic code is compiled with its caller. These functions stand here because this crate is
//! optimised in every build: elsewhere they take a fifth of the time of a test's experiment.

use hdrhistogram::{AdditionError, Histogram};

/// Latencies in microseconds, three significant digits, up to an hour.
pub type Latencies = Histogram<u64>;

/// An empty histogram of the kind that every file of a run holds.
pub fn latencies() -> Latencies {
    Histogram::new_with_bounds(1, 3_600_000_000, 3).expect("constant bounds are valid")
}

/// # Errors
/// `other` has a value beyond the bounds of `sum`.
pub fn add(sum: &mut Latencies, other: &Latencies) -> Result<(), AdditionError> {
    sum.add(other)
}

pub fn quantile(of: &Latencies, quantile: f64) -> u64 {
    // 99.9 / 100 is a little more than 0.999, and ranks are rounded up.
    of.value_at_quantile(quantile * (1.0 - 1e-14))
}

pub fn mean(of: &Latencies) -> f64 {
    of.mean()
}

/// Returns the median, the 99th percentile and the maximum, and empties the histogram.
pub fn drain(of: &mut Latencies) -> [u64; 3] {
    let found = [quantile(of, 0.5), quantile(of, 0.99), of.max()];
    of.reset();
    found
}

#[cfg(test)]
mod tests {
    #[test]
    fn p999_of_a_thousand_is_not_their_maximum() {
        let mut all = super::latencies();
        (1..=1_000).for_each(|us| all += us);
        assert_eq!([99.9, 100.0].map(|it| super::quantile(&all, it / 100.0)), [999, 1_000]);
    }
}
