//! Injects the faults of a trial into the nodes of any backend.
//!
//! ```text
//!   faults ─► schedule ─► dispatch ─┬─► pauses, kills, starts, joins ──────┬─► Nodes: real or
//!                                   └─► conditions of links, disks, clocks ┘   simulated
//! ```
//!
//! What a condition means is in `quorate-faults`, and the nodes carry it out themselves. So nothing
//! needs root rights, and nothing outlives the run: a node heals itself when its orders are not
//! renewed.

pub mod conditions;
pub mod dispatch;
pub mod schedule;
pub mod window;
