//! The answer of a run: which choice does what the experiment wants, by how much, and how sure that
//! is.
//!
//! ```text
//!   answer: in the YAML ─► wanted ─► Goal ──────────┐
//!   trials ─► choices ─► a row for each choice,     ├─► decide ─► words ─► one sentence
//!             a column for each load ───────────────┘     │
//!                                          statistics ◄───┘ is it more than chance?
//! ```
//!
//! A **choice** is what the experimenter can decide: R, W, a strategy, an engine. A **load** is
//! what the world decides: the workload, its rate, the size of the cluster, the network. The
//! choices that meet every condition at every load are compared by the figure that is wanted low or
//! high.
//!
//! # Invariants
//!
//! * The trial is the unit. Requests of one trial share its luck, so a million of them prove no
//!   more than one trial does.
//! * One trial is enough to miss a condition with `=`, or `fresh`. Any other condition is held
//!   against the median of the trials at each load; for rare events, the mean; for a ceiling on a
//!   share, both.
//! * A rate is kept by one rule, [`super::trial::RunInfo::is_rate_kept`], here and in the search.
//! * A rate that late sends have limited is a lower bound: `late.rs`.
//! * Only a broken promise rules a rival out by one trial. Any other miss must be more than chance.
//! * Where chance could have made the difference, the answer is "no verdict", with what would bring
//!   one.
//! * What a closed loop hides can withhold a verdict. It never makes another choice win.
//! * A disturbed trial decides nothing while a calm one of the same cell exists. It can still break
//!   a promise. And if a rival has no calm one, the best choice must win with all its trials, too.
//!   Where the calm ones are too few to tell chance, all trials may confirm what these show.
//!   An answer that rests on leaving trials out says so: `left_out.rs`.
//!
//! # Caveats: what is left out, and what it would take
//!
//! * All loads weigh the same. An experiment that cares for one of them should measure only that.
//! * Whether a choice meets a condition has no interval; the number of trials that missed it is
//!   said instead. `luck.rs` asks only whether a rival that has missed it differs from the first.

mod choices;
mod conditions;
mod decide;
mod doubts;
mod effects;
mod expect;
mod fairness;
mod figure;
mod implied;
mod late;
mod left_out;
mod loads;
mod luck;
mod notes;
mod rates;
mod samples;
mod setup;
mod simulated;
#[cfg(test)]
mod tests;
mod unended;
mod wanted;
mod words;
mod zero;

pub(super) use choices::{Choice, Table};
pub use choices::{same_choice, same_load, share_a_load};
pub use decide::{Answer, Failure, Judged, Outcome, RATE_PRECISION, Ratio, answer};
pub(super) use doubts::most_in_time;
pub use effects::Effect;
pub use figure::{Figure, KINDS, STALL_US};
pub(super) use implied::{MANY_EMPTY, MOST_OUTAGE, gains_by_failures};
pub(super) use left_out::{counting, may_be_own};
pub(super) use luck::is_sure_miss;
use quorate_checks::statistics;
pub use samples::LEAST_FLUSHES;
pub(crate) use setup::is_stale_only_in_warm_up;
pub use simulated::simulates;
pub use statistics::{ALPHA, Comparison, compare, fisher, holm, zeros_agree};
pub use wanted::{Condition, Conditions, Goal, Refused, Wanted, figures};
