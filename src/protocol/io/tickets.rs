//! The tickets of the storage operations that have no entry in a table.
//!
//! Nobody waits for the ticket 0, and those that tables hand out are far greater than these.

use crate::Ticket;

/// Who gets the result.
enum Waiter {
    Hints = 1,
    Tombstones,
    Copies,
    Progress,
    NextEpoch,
    Refusals,
    Purge,
    Summary,
    Cleanup,
    Floor,
    Discard,
    Census,
    Blocks,
    Mark,
}

/// Saves and pages of hints.
pub const HINTS: Ticket = Waiter::Hints as Ticket;
/// Pages of the notes on tombstones.
pub const TOMBSTONES: Ticket = Waiter::Tombstones as Ticket;
/// Pages of the copies for other owners.
pub const COPIES: Ticket = Waiter::Copies as Ticket;
/// Loads how far an earlier incarnation has streamed.
pub const PROGRESS: Ticket = Waiter::Progress as Ticket;
/// Loads this node's own vote on the next epoch, when it starts.
pub const NEXT_EPOCH: Ticket = Waiter::NextEpoch as Ticket;
/// Loads [`crate::cluster::storage::REFUSED`].
pub const REFUSALS: Ticket = Waiter::Refusals as Ticket;
/// All operations of a purge, which has one at a time.
pub const PURGE: Ticket = Waiter::Purge as Ticket;
/// Pages for the Merkle summary.
pub const SUMMARY: Ticket = Waiter::Summary as Ticket;
/// All operations of the cleanup, which has one at a time.
pub const CLEANUP: Ticket = Waiter::Cleanup as Ticket;
/// Loads the ballot floor.
pub const FLOOR: Ticket = Waiter::Floor as Ticket;
/// All operations of discard, which has one at a time.
pub const DISCARD: Ticket = Waiter::Discard as Ticket;
/// Pages of the measurement for a rebalance.
pub const CENSUS: Ticket = Waiter::Census as Ticket;
/// The marks before the loads of blocks.
pub const BLOCKS: Ticket = Waiter::Blocks as Ticket;
/// Saves [`crate::cluster::storage::LATEST`].
pub const MARK: Ticket = Waiter::Mark as Ticket;
