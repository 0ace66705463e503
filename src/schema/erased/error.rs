//! What a type has refused, on its way to the format.

use serde::de::{self, Expected, Unexpected};
use std::fmt::{self, Display};

type Names = &'static [&'static str];

/// Only types see it: their callers get the error of the format.
#[derive(Debug)]
pub struct Error(Box<Kind>);

#[derive(Debug)]
enum Kind {
    /// The text of an error that the format has made, and still holds.
    Passing(String),
    Custom(String),
    /// What was found, and what was expected.
    Type(String, String),
    Value(String, String),
    Length(usize, String),
    UnknownVariant(String, Names),
    UnknownField(String, Names),
    MissingField(&'static str),
    DuplicateField(&'static str),
}

impl Error {
    pub(super) fn passing(error: &dyn Display) -> Error {
        Error(Box::new(Kind::Passing(error.to_string())))
    }

    /// The same as an error of the format. `held` is the one that it has made last.
    pub(super) fn into_format<E: de::Error>(self, held: Option<E>) -> E {
        held.filter(|_| matches!(*self.0, Kind::Passing(_))).unwrap_or_else(|| self.again())
    }

    fn again<E: de::Error>(&self) -> E {
        match &*self.0 {
            Kind::Passing(text) | Kind::Custom(text) => E::custom(text),
            Kind::Type(found, wanted) => E::invalid_type(Unexpected::Other(found), &&wanted[..]),
            Kind::Value(found, wanted) => E::invalid_value(Unexpected::Other(found), &&wanted[..]),
            Kind::Length(found, wanted) => E::invalid_length(*found, &&wanted[..]),
            Kind::UnknownVariant(found, names) => E::unknown_variant(found, names),
            Kind::UnknownField(found, names) => E::unknown_field(found, names),
            Kind::MissingField(name) => E::missing_field(name),
            Kind::DuplicateField(name) => E::duplicate_field(name),
        }
    }
}

impl Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.again::<de::value::Error>().fmt(f)
    }
}

impl std::error::Error for Error {}

impl de::Error for Error {
    fn custom<T: Display>(text: T) -> Error {
        Error(Box::new(Kind::Custom(text.to_string())))
    }

    fn invalid_type(found: Unexpected<'_>, wanted: &dyn Expected) -> Error {
        Error(Box::new(Kind::Type(found.to_string(), wanted.to_string())))
    }

    fn invalid_value(found: Unexpected<'_>, wanted: &dyn Expected) -> Error {
        Error(Box::new(Kind::Value(found.to_string(), wanted.to_string())))
    }

    fn invalid_length(found: usize, wanted: &dyn Expected) -> Error {
        Error(Box::new(Kind::Length(found, wanted.to_string())))
    }

    fn unknown_variant(found: &str, names: Names) -> Error {
        Error(Box::new(Kind::UnknownVariant(found.to_string(), names)))
    }

    fn unknown_field(found: &str, names: Names) -> Error {
        Error(Box::new(Kind::UnknownField(found.to_string(), names)))
    }

    fn missing_field(name: &'static str) -> Error {
        Error(Box::new(Kind::MissingField(name)))
    }

    fn duplicate_field(name: &'static str) -> Error {
        Error(Box::new(Kind::DuplicateField(name)))
    }
}
