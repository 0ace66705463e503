//! Reads the arguments of commands.

use super::error::Error;
use super::parser;
use std::borrow::Cow;

pub fn integer(argument: &[u8]) -> Result<i64, Error> {
    parser::integer(argument).ok_or_else(Error::not_an_integer)
}

/// The start of an argument, for a message.
pub fn shown(argument: &[u8]) -> Cow<'_, str> {
    String::from_utf8_lossy(&argument[..argument.len().min(128)])
}

/// An option or subcommand in lower case.
pub fn keyword(argument: &[u8]) -> String {
    shown(argument).to_ascii_lowercase()
}
