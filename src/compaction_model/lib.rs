//! A model of what compaction strategies cost. It needs no engine, no disk and no values.
//!
//! ```text
//!   Workload ─► memtable ─flush─► Store: tables = TableMeta + Content ─► Sampler ─► Outcome
//!               shares of keys      ▲                     │ View
//!                                   │                     ▼
//!                            merge, cut, move ◄── Job ── Picker (strategies/compaction)
//!                            at the machine's speed
//! ```
//!
//! The pickers are those of the engine. Jobs move, merge, cut and drop by the engine's rules. Only
//! the entries are missing: for each range of keys, a table knows which share of them it holds.
//!
//! Which keys were overwritten is chance. So two tables with the shares a and b of a range merge
//! into 1 − (1 − a)(1 − b) of it. Under Zipf's law some keys are more popular than others: there,
//! keys are divided into classes by popularity, each with its own share. Entries of the fill are
//! counted apart, because each key is inserted once: their shares add up. A merge takes
//! microseconds, however large the tables are.
//!
//! The idea of a simulator for strategies comes from the mini-lsm course.
//!
//! # Invariants
//!
//! * Deterministic: the same load, machine, picker and seed give the same outcome to the last bit.
//! * A merge keeps the entries that the shares say, and a cut loses none.
//! * Tables keep the contract of the pickers: those of one run are disjoint, their sequence numbers
//!   and times enclose those of the inputs, and histograms of expiry add up to the entries.
//! * Write amplification is within 5 % of that of exact sets of keys, and within 10 % of that of
//!   the engine (`tests/`).
//!
//! # Caveats: what is left out, and what it would take
//!
//! * Shares are means, so differences between flushes are left out. That shows with less than some
//!   hundred entries per table.
//! * Within a table all entries are equally likely to have expired, though popular ones are
//!   younger. It would take a histogram of expiry for each class.
//! * A key never changes its popularity, and no key is inserted after the fill.
//! * All running jobs share one bandwidth, in bytes written. Reads, flushes and the processor cost
//!   nothing. Large jobs are not divided into slices as in the engine, whose worst space is
//!   therefore smaller. A flush writes one table, where the engine cuts large ones.
//! * The store is never quiet, so runs that wait on level 0 under `leveled` wait to the end.
//! * Where the data is about as large as a target, model and engine may differ by one level, and
//!   then by more than 10 %.
//! * Under writes in the order of the keys, the tables of the model are disjoint. Those of the
//!   engine may overlap by a few keys, and be merged more often.
//! * The engine also flushes when its log is four memtables long, which a load of very few keys
//!   reaches first. The model waits for the memtable.
//! * Compression and large values outside the tables are left out.

mod content;
mod measure;
mod run;
mod store;
#[cfg(test)]
mod tests;
mod workload;

pub use measure::{Reads, Sample};
pub use run::{Machine, Outcome, run};
pub use store::Counters;
pub use workload::{Distribution, MEMTABLE_OVERHEAD_BYTES, Workload, table_overhead_bytes};
