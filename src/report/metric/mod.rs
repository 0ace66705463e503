//! The registry of metrics: one row for each, which says all that a report knows about it.
//!
//! ```text
//! recorded, computed ─┐                      ┌─ obtain:  a trial ─► Value
//! register(..) ───────┼─► registry ─► Metric ┼─ combine: the trials of a cell ─► Estimate
//! a run's files ──────┘                      └─ show:    names and numbers as text
//! ```
//!
//! A [`Metric`] is a handle on its row. Tables, verdicts, comparisons and plots get every value
//! through one, and take its direction, scale and unit from the row, never from its name.

mod combine;
mod computed;
mod definition;
mod obtain;
pub mod recorded;
mod registry;
mod show;
mod unit;
mod windowed;

pub(crate) use combine::{Estimate, MOST_FAILED};
pub(crate) use computed::{FAULT_P99, LONGEST_OUTAGE};
pub(crate) use definition::{Bias, Statistic, Timing};
pub use definition::{Definition, Direction, LEAST_FLUSHES, LeastSample, Metric, Scale};
pub use obtain::percentile_with_failures;
pub(crate) use obtain::{has_lost_writes, proves_a_loss};
pub use registry::{RegistryError, register};
pub(crate) use registry::{added, adopt, headlines, listed, measured};
pub use show::measure_in_words;
pub use unit::Unit;
