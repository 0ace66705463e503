//! The settings of the benchmarks that a plain `cargo bench` runs.

use criterion::Criterion;
use std::time::Duration;

/// Short samples, so that all of them end within minutes. Criterion's flags override these.
pub fn brief() -> Criterion {
    Criterion::default()
        .warm_up_time(Duration::from_millis(300))
        .measurement_time(Duration::from_secs(1))
        .sample_size(30)
        .nresamples(10_000)
}
