//! The reason why an engine is read-only.

use quorate_storage::EngineError;
use std::path::Path;
use std::sync::OnceLock;

/// The first error of an engine. It stays until the folder is opened again, because after a failed
/// fsync a later one may succeed although data was lost.
#[derive(Debug, Default)]
pub struct Failure(OnceLock<String>);

impl Failure {
    /// # Errors
    /// [`EngineError::ReadOnly`] with the reason, if there was an error.
    pub fn check(&self) -> Result<(), EngineError> {
        match self.reason() {
            Some(reason) => Err(EngineError::ReadOnly(reason.to_string())),
            None => Ok(()),
        }
    }

    pub fn reason(&self) -> Option<&str> {
        self.0.get().map(String::as_str)
    }

    /// Makes the engine read-only. Returns false if it was before.
    pub fn set(&self, reason: &str) -> bool {
        self.0.set(reason.to_string()).is_ok()
    }

    /// Makes the engine read-only after an error. Logs only the first error.
    pub(crate) fn set_after(&self, error: &str, dir: &Path) {
        if self.set(error) {
            let dir = dir.display();
            tracing::error!(%error, %dir, "the engine is read-only from now on");
        }
    }
}
