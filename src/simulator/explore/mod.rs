//! The search for bugs with random scenarios. Each scenario is generated from a seed. While it
//! runs, a checker watches it. If an invariant is violated, the scenario is reduced to a short
//! script.
//!
//! ```text
//!   seed, options ─► generate ─► Plan ─► statements ─► Player ─► World
//!                                 ▲                      │ Checker
//!                                 └────── shrink ◄───────┘ an invariant is violated
//!                                            │
//!                                            └─► a script in the scenario language
//! ```
//!
//! [`Guided`] search also continues scenarios that have reached something new.
//!
//! A plan has a cluster, and a list of requests, faults, repairs and pauses (the body). Each
//! scenario ends in the same way: all faults end, every key is read from all its replicas, and all
//! replicas must be equal. So any part of the body can be removed, and the rest is still a valid
//! scenario. This makes it simple to shorten a scenario.
//!
//! The checker sees the replies, the disks and the counters of the nodes. [`Invariant`] lists what
//! it checks.
//!
//! # Invariants
//!
//! * The same seed and the same options always give the same scenario, and it always runs in the
//!   same way.
//! * A violation can be repeated with its script: `quorate sim --check --script FILE`.
//! * No value is written twice. So the checker knows which write a read has seen.
//!
//! # Caveats
//!
//! * Full linearizability is checked only for linearizable keys. For other keys, the checker
//!   compares each read with the acknowledged writes. This finds lost writes and writes in the
//!   wrong order, but not all anomalies between concurrent writes.
//! * An increment that a delete may have seen may be in a counter's sum or not.
//! * A node that is forced to leave counts as lost if it, or any link, has a fault meanwhile.
//! * Values are small, and a client does not retry.
//! * If a node with a new disk restarts within the same second, it may use the same incarnation
//!   again. Then the final reads and the replicas are not checked.

mod active_faults;
#[cfg(test)]
mod ceilings;
mod checker;
pub(crate) mod coverage;
mod excuses;
mod fault;
mod generate;
pub(crate) mod guided;
mod plan;
mod run;
pub(crate) mod search;
#[cfg(test)]
mod seeds;
mod shrink;
#[cfg(test)]
mod tests;

pub use checker::{Checker, Invariant, Outcomes, Violation};
pub use coverage::{Coverage, excuses, excuses_so_far};
pub use fault::{Fault, Faults, UnknownFault};
pub use generate::{ScenarioOptions, generate};
pub use guided::{Guided, guided_by};
pub use plan::Plan;
pub use run::{FoundViolation, Run, Totals, play};
pub use search::{Search, Stopped, Summary};
#[cfg(test)]
pub(crate) use seeds::{cover_seeds, explore_seeds};
pub use shrink::{Shrunk, shrink};
