//! What a run has found out about the strategies of other crates, and which code it has run.

use super::RunInfo;
use serde::{Deserialize, Serialize};

/// The entry of [`RunInfo::made_with`] that holds the hash of the program.
pub const PROGRAM_HASH: &str = "the program's SHA-256";
/// The entry that names the crate of the added strategies, and its commit.
pub const STRATEGY_CRATE: &str = "the crate of the strategies";

/// A strategy with its settings that is broken, or lacks a quality.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StrategyFinding {
    pub family: String,
    /// Its name, with the settings that are not the default.
    pub strategy: String,
    /// A clause without a subject, such as "panicked in `pick`".
    pub what: String,
    /// False: it only lacks a quality.
    pub is_broken: bool,
    /// The trials that used it before it turned out to be broken. No report counts them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub trials: Vec<String>,
}

impl StrategyFinding {
    /// Without a capital letter or a full stop.
    pub fn clause(&self) -> String {
        format!("the {} strategy `{}` {}", self.family, self.strategy, self.what)
    }
}

impl RunInfo {
    pub(crate) fn has_broken_strategy(&self) -> bool {
        self.strategies.iter().any(|it| it.is_broken)
    }

    /// Twelve digits of the program's hash. None in older results.
    pub(crate) fn short_hash(&self) -> Option<&str> {
        self.made_with.get(PROGRAM_HASH)?.get(..12)
    }

    pub(crate) fn strategy_crate(&self) -> Option<&str> {
        self.made_with.get(STRATEGY_CRATE).map(String::as_str)
    }
}
