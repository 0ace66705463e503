//! Error replies. Clients decide by the prefix whether to retry.

use quorate_api::Failure;
use quorate_api::shortened;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Prefix {
    Err,
    WrongType,
    NoAuth,
    WrongPass,
    NoPerm,
    NoProto,
    NoScript,
    ExecAbort,
    Loading,
    TryAgain,
    /// Redis has no such prefix, so no client retries it by itself.
    Uncertain,
}

/// By [`Prefix`].
pub const PREFIXES: [&str; Prefix::Uncertain as usize + 1] = [
    "ERR",
    "WRONGTYPE",
    "NOAUTH",
    "WRONGPASS",
    "NOPERM",
    "NOPROTO",
    "NOSCRIPT",
    "EXECABORT",
    "LOADING",
    "TRYAGAIN",
    "UNCERTAIN",
];

#[derive(Clone, Debug, PartialEq, thiserror::Error)]
#[error("{} {message}", PREFIXES[*prefix as usize])]
pub struct Error {
    pub prefix: Prefix,
    pub message: String,
}

impl Prefix {
    pub fn with(self, message: impl Into<String>) -> Error {
        Error { prefix: self, message: shortened(message.into()) }
    }
}

impl Error {
    pub fn new(message: impl Into<String>) -> Error {
        Prefix::Err.with(message)
    }

    pub(crate) fn syntax() -> Error {
        Error::new("syntax error")
    }

    pub(crate) fn not_an_integer() -> Error {
        Error::new("value is not an integer or out of range")
    }

    pub(crate) fn arity(command: &str) -> Error {
        Error::new(format!("wrong number of arguments for '{command}' command"))
    }

    pub(crate) fn too_large() -> Error {
        Error::new("string exceeds maximum allowed size (`limits.value_bytes`)")
    }

    pub(crate) fn reply_too_large(most_bytes: usize) -> Error {
        Error::new(format!("the reply exceeds the limit of {} MiB", most_bytes >> 20))
    }

    pub(crate) fn wrong_type() -> Error {
        Prefix::WrongType.with("Operation against a key holding the wrong kind of value")
    }
}

/// The job replaces the prefix if any of its requests may have been applied.
impl From<Failure> for Error {
    fn from(failure: Failure) -> Error {
        let prefix = if failure.may_be_retried() { Prefix::TryAgain } else { Prefix::Err };
        prefix.with(failure.to_string())
    }
}
