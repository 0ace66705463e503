//! The files of a run's record: their names, formats and seal, and reading them back.

pub(crate) mod added;
pub(crate) mod files;
pub mod history;
pub(crate) mod hlog;
pub mod hosts;
pub mod intervals;
mod links;
pub(crate) mod reader;
pub(crate) mod seal;

pub use files::PYTHON_FOLDER;
pub use reader::{read, read_findings, read_spec};
