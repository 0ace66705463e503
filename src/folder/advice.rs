//! What an operator is told about a damaged data folder.
//!
//! A node cannot know that other replicas have its keys: there may be none, or they may be damaged
//! too. So each advice is safe for the only copy.

/// A salvage keeps all that is readable, and says what is not.
pub const SALVAGE: &str = "keep the data folder, and run `quorate engine salvage` on it while the \
    node is stopped. That keeps what is readable, and the node then reads the rest from any other \
    replicas";

/// For a folder that no node can start on.
pub const WITHOUT_SALVAGE: &str = "keep the data folder: `quorate export --from DIR --partial` \
    saves what is readable in it. Then give the node a new folder, and import that if no other \
    replica has its keys";

/// For a sound folder in the wrong place.
pub(crate) const FOREIGN: &str = "keep it, since it may be the only copy of that data, and give \
    this node its own folder or a new one";
