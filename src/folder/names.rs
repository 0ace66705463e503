//! The names in a data folder, and the numbers of its formats.

/// The folder of the engine's files within the data folder.
pub const ENGINE: &str = "engine";

/// The identity.
pub const FILE: &str = "identity.json";

/// Every release locks this file while it uses the folder.
pub const LOCK: &str = "identity.lock";

/// Keeps room for the members of a new epoch, in case the disk is full by then.
pub const RESERVE: &str = "identity.reserve";

/// Holds the epoch of members that this node does not know. An operator may remove it.
pub const OUTDATED: &str = "outdated";

/// Exists once the cluster has recovered without this node.
pub const FENCED: &str = "fenced";

/// The second copy of the identity.
pub const BACKUP: &str = "identity.backup";

/// Of everything in the folder. It grows whenever an older version could misread the data. Files
/// without a number are of format 1. Format 2 differs only in how it placed keys.
pub const FORMAT: u32 = 3;

/// Format 3 with an agreement, whose features name all further changes. A folder gets this number
/// only when the first feature is activated, so until then the previous release can open it.
pub const NEWEST_FORMAT: u32 = 4;
