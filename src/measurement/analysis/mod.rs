//! From what a backend has observed to the metrics and checks of a trial.
//!
//! ```text
//!   LoadResult ───┬─► judge: stale reads, broken promises ─► prediction ─┐
//!   Observations ─┼─► impact: what clients saw of each fault ────────────┼─► conclusion ─► Trial
//!                 └─► measures, detection, placement, convergence ───────┘
//! ```
//!
//! Nothing here does I/O or reads a clock, so equal observations give equal trials, on every
//! backend.

mod clients;
pub mod closed_form;
pub mod conclusion;
pub mod convergence;
pub mod detection;
pub mod detection_measures;
pub mod impact;
pub mod judge;
pub mod measures;
pub mod noticed;
pub mod placement;
pub mod prediction;
pub mod ranges;
pub mod simulated;
pub mod strategy_metrics;
