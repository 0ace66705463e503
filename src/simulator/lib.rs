//! A simulator for a whole cluster. Time, network, disks and clocks are simulated, but the nodes
//! run the real protocol code. All random choices depend on one seed, so each run can be repeated.
//!
//! ```text
//!   scenario/ ──┐                 SimEvent            Input
//!   explore/ ───┼─► World ◄─► event queue ───► machine ───► protocol::Node, the real one
//!   experiment ─┘     │ ▲     (time, sequence)  clock, disk ◄─── Output
//!       SimOutput ◄───┘ └───────── network ◄──────── packets
//! ```
//!
//! `protocol/` gets time, randomness and storage as arguments. So the same code runs here and in a
//! real process. Only the storage engine is different: a simple log on a disk that can be slow,
//! full or corrupted (`disk.rs`).
//!
//! All that happens is a note (`note.rs`). The log prints the notes, and `page/` makes a web page
//! of them.
//!
//! # Invariants
//!
//! * The same configuration and the same calls always give the same event log. So nothing here
//!   reads a real clock, uses random numbers without a seed, or depends on the order of a hash map.
//! * Virtual time advances only after all events of the current moment were handled.
//! * A process that has ended gets no more events.
//! * Synchronised data is lost only if a bit flips or the disk is replaced.
//!
//! # Caveats
//!
//! * A lost packet is not sent again. Between real nodes, TCP sends it again, and a broken
//!   connection loses many packets at once. A cut link is similar to that.
//! * All messages that a node sends to a peer in one step are one packet. Under load, a real node
//!   combines the messages of several steps.
//! * Computing takes no time, unless the CPU model is on (`world/cpu.rs`). That gives each message
//!   a fixed time, and sheds load by the rules of the server.
//! * No real engine runs here, so there are no flushes, compactions or write stalls.
//! * Each host has one node. A member has a rack only once an order has given it one.

mod clock;
mod config;
mod disk;
mod event_queue;
pub mod explore;
mod log;
mod machine;
mod network;
mod note;
mod page;
mod random;
pub mod scenario;
mod stats;
#[cfg(test)]
mod tests;
pub mod text;
mod world;

use clock::WALL_START_US;
pub use config::{Config, DiskSpeed};
pub use log::Log;
pub use page::{Checks, Narrowing, PAGE_START, PageError, Story};
pub use quorate_faults::{Delay, InvalidDelay, Link, Model};
pub use quorate_protocol::Event;
pub use random::{Purpose, stream};
pub use stats::SimStats;
pub use world::{Change, Crash, InvalidAction, SimOutput, StartOptions, World};
pub use world::{consent_from_now, rebalance, set_serial_reads};
