//! Expiry and deletion: every way in which data leaves a node. Each has one verb.
//!
//! | Verb | What goes | When | Module |
//! |---|---|---|---|
//! | strip | An expired value. Its version stays. | All clocks have passed it | `stripping` |
//! | collect | A tombstone or a stripped record | All owners confirm it twice | `collection` |
//! | prune | Old actors of a context or a counter | The same | `collection` |
//! | purge | The records of a keyspace | It was dropped | `purge` |
//! | clean up | The records of a range | It has moved away | `cleanup` |
//! | discard | Records that may have been deleted since | The disk has gone back | `discard` |
//!
//! `expiry_index` finds the records to strip, and `notes` those to collect or prune. The modules
//! here decide. Where a change needs the latch of its key, `replica/removal.rs` carries it out.
//!
//! They rely on [`PassedTime`](crate::time::passed_time), and leave the
//! [floor](crate::records::floor) in place of what they have collected.

pub(crate) mod cleanup;
pub(crate) mod collection;
pub(crate) mod discard;
pub(crate) mod expiry_index;
pub(crate) mod notes;
pub(crate) mod purge;
pub(crate) mod stripping;
