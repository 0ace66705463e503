//! What all commands write: results, messages, progress and files, and their exit codes.
//!
//! Nothing else writes to standard output or standard error.

mod exit;
mod progress;
pub mod replace;
mod streams;
pub mod text;
pub mod traces;

pub use exit::{COULD_NOT_RUN, FAILED, PARTIAL, sentence};
pub use progress::Terminal;
pub use streams::{
    is_closed, print, print_bytes, print_json, print_result, restrict_output, say, warn, write,
};
