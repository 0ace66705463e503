//! What the backends and the runner share: the display of progress, and words for a shell.

pub mod progress;
pub mod shell;
pub mod status;
