//! One `Deserializer` in front of all formats.
//!
//! ```text
//!   T::deserialize ─► Input ─► dyn Access ─► the reader of YAML, JSON or CBOR
//!   once for each type                       once for each format
//! ```
//!
//! serde compiles the reader of a format again for each type, and each type again for each format.
//! With hundreds of settings and records, that would be a fifth of the program. `erased-serde`
//! compiles every method of each visitor instead. Here a struct takes only a map.
//!
//! Errors are made by the format, at the place where the type has refused a value. So they keep
//! their kind, line and column. Texts are copied, and each value costs indirect calls: do not read
//! requests in this way.

mod error;
mod format;
mod input;
#[cfg(test)]
mod tests;

pub use error::Error;
pub use format::feed;
pub use input::Input;

use serde::de::DeserializeOwned;
use std::fmt;

/// Reads one value, and keeps it.
pub type Seed<'a> = &'a mut dyn FnMut(Input<'_>) -> Result<(), Error>;

/// Reads a `T`. `format` must [`feed`] its argument.
///
/// # Errors
/// Those of `format`.
///
/// # Panics
/// If `format` succeeds without that.
pub fn read<T: DeserializeOwned, E>(
    format: &mut dyn FnMut(Seed<'_>) -> Result<(), E>,
) -> Result<T, E> {
    let mut value = None;
    format(&mut |input| {
        value = Some(instance(input)?);
        Ok(())
    })?;
    Ok(value.expect("the format has fed the seed"))
}

/// A crate does not compile a function with this attribute again if one below it has.
#[inline(never)]
fn instance<T: DeserializeOwned>(input: Input<'_>) -> Result<T, Error> {
    T::deserialize(input)
}

/// Which method of a `Deserializer` a type has called.
#[derive(Clone, Copy)]
enum Ask {
    Any,
    Bool,
    I8,
    I16,
    I32,
    I64,
    I128,
    U8,
    U16,
    U32,
    U64,
    U128,
    F32,
    F64,
    Char,
    Str,
    String,
    Bytes,
    ByteBuf,
    Option,
    Unit,
    UnitStruct(&'static str),
    Newtype(&'static str),
    Seq,
    Tuple(usize),
    TupleStruct(&'static str, usize),
    Map,
    Struct(&'static str, &'static [&'static str]),
    Enum(&'static str, &'static [&'static str]),
    Identifier,
    Ignored,
}

/// Which method of a `Visitor` a format has called.
enum Found<'a> {
    Bool(bool),
    I64(i64),
    I128(i128),
    U64(u64),
    U128(u128),
    F64(f64),
    Str(&'a str),
    Bytes(&'a [u8]),
    None,
    Some(Input<'a>),
    Unit,
    Newtype(Input<'a>),
    Seq(Input<'a>),
    Map(Input<'a>),
    Enum(Input<'a>),
}

/// A type's visitor.
trait Sink {
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
    fn take(&mut self, found: Found<'_>) -> Result<(), Error>;
}

/// A format, at one value or inside a list, a map or an enum.
trait Access {
    /// Reads the value, or the content of an enum's variant.
    fn visit(&mut self, _: Ask, _: &mut dyn Sink) -> Result<(), Error> {
        unreachable!("a list or a map has only items")
    }

    /// Feeds the next element, key or name of a variant, if there is one.
    fn next(&mut self, _: Seed<'_>) -> Result<(), Error> {
        unreachable!("a single value has no items")
    }

    /// Feeds what belongs to that key or name.
    fn value(&mut self, _: Seed<'_>) -> Result<(), Error> {
        unreachable!("only maps and enums have names")
    }
}
