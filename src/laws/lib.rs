//! Property tests that every strategy of a family should pass, built in or not.
//!
//! A law is of one of two kinds. Without a law of *safety*, the store or a measurement would be
//! wrong, so an experiment rules the strategy out. A *quality*, such as moving the least data, only
//! describes a strategy.
//!
//! ```
//! use quorate_strategies::{Choice, Detection};
//!
//! let report = quorate_laws::check(&Choice::<Detection>::named("heartbeat").unwrap());
//! assert!(report.is_safe(), "{report}");
//! ```
//!
//! The function with the name of a family requires the qualities as well, and panics with the
//! report. `Choice::from_entry` takes a strategy that is not registered. Inputs come from a fixed
//! seed; `PROPTEST_RNG_SEED` sets another one.
//!
//! # Caveats
//!
//! * The laws test a strategy in isolation. `quorate sim --seeds` tests it in a cluster.
//! * Only `quorate laws` also compares the results of two processes.

mod compaction;
mod conflict;
mod detection;
mod handoff;
mod law;
mod partitioning;
mod partitioning_state;
mod property;
mod repair;
mod report;
mod retry;
#[cfg(test)]
mod rollback;
mod selection;
mod sets;
#[cfg(test)]
mod tests;

pub use law::{Elsewhere, check_any, names, transcript};
pub use report::{Checked, Failure, Kind, Outcome, Report};

use quorate_strategies::registry::AnyChoice;
use quorate_strategies::{
    Choice, Compaction, Conflict, Detection, Family, Handoff, Partitioning, Repair, Retry,
    Selection,
};

/// Runs all laws of a strategy with its settings. Engines and targets have none.
pub fn check<F: Family>(choice: &Choice<F>) -> Report {
    match AnyChoice::of(choice) {
        Some(choice) => check_any(&choice, None),
        None => Report::new(F::NAME, choice.name().to_string(), Vec::new()),
    }
}

macro_rules! require_all {
    ($($name:ident: $family:ident),*) => {$(
        #[doc = concat!("Checks the laws of a ", stringify!($name), " strategy.")]
        ///
        /// # Panics
        /// If any of them fails, even a quality.
        #[track_caller]
        pub fn $name(choice: &Choice<$family>) {
            let report = check(choice);
            assert!(report.has_no_failure(), "{report}");
        }
    )*};
}

require_all! {
    partitioning: Partitioning, conflict: Conflict, compaction: Compaction, detection: Detection,
    handoff: Handoff, repair: Repair, selection: Selection, retry: Retry
}
