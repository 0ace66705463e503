//! The files of a run's record: their names, formats and seal, and reading them back.

pub(crate) mod added;
pub(crate) mod files;
pub(crate) mod history;
pub(crate) mod hlog;
pub(crate) mod hosts;
pub(crate) mod intervals;
mod links;
pub(crate) mod reader;
pub(crate) mod seal;
