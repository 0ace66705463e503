//! What the command line needs to read and repair the data folder of a stopped node, to start the
//! nodes of an experiment, and to read a status as the status page does.

pub use crate::advice::WITHOUT_SALVAGE;
pub use crate::availability::witness;
pub use crate::checkpoint::lost_writes;
pub use crate::identity::{Known, known_of, needs_backup, repair_identity};
pub use crate::purge_mark::{doubt_purge_mark, purged_up_to, settle_purge_mark};
pub use crate::strategies::keep_breaches_in;
