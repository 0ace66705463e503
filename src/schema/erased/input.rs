//! The side that is compiled once for each type. It is as small as it can be.

use super::{Access, Ask, Error, Found, Seed, Sink};
use serde::Deserializer;
use serde::de::{
    DeserializeSeed, EnumAccess, Error as _, Expected, IgnoredAny, MapAccess, SeqAccess,
    Unexpected, VariantAccess, Visitor,
};
use std::fmt;

/// A value, or the inside of one, in any format.
pub struct Input<'a> {
    pub(super) access: &'a mut dyn Access,
    pub(super) is_text: bool,
}

type Names = &'static [&'static str];
type Visit<V, T> = fn(V, Found<'_>) -> Result<T, Error>;

/// A visitor, and then its value.
struct Slot<V, T> {
    visitor: Option<V>,
    visit: Visit<V, T>,
    value: Option<T>,
}

impl<'de, V: Visitor<'de>> Sink for Slot<V, V::Value> {
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.visitor {
            Some(visitor) => visitor.expecting(f),
            None => Ok(()),
        }
    }

    fn take(&mut self, found: Found<'_>) -> Result<(), Error> {
        let Some(visitor) = self.visitor.take() else { unreachable!() };
        (self.visit)(visitor, found).map(|value| self.value = Some(value))
    }
}

impl Input<'_> {
    fn visit<'de, V: Visitor<'de>>(
        self,
        ask: Ask,
        visitor: V,
        visit: Visit<V, V::Value>,
    ) -> Result<V::Value, Error> {
        let mut slot = Slot { visitor: Some(visitor), visit, value: None };
        match (self.access.visit(ask, &mut slot), slot.value) {
            (Err(error), _) => Err(error),
            (Ok(()), Some(value)) => Ok(value),
            (Ok(()), None) => unreachable!(),
        }
    }

    fn feed(&mut self, is_value: bool, seed: Seed<'_>) -> Result<(), Error> {
        if is_value { self.access.value(seed) } else { self.access.next(seed) }
    }

    /// None at the end of a list or a map.
    fn item<'de, S: DeserializeSeed<'de>>(
        &mut self,
        is_value: bool,
        seed: S,
    ) -> Result<Option<S::Value>, Error> {
        let (mut seed, mut value) = (Some(seed), None);
        let fed = self.feed(is_value, &mut |input| {
            let Some(seed) = seed.take() else { unreachable!() };
            seed.deserialize(input).map(|it| value = Some(it))
        });
        fed.map(|()| value)
    }

    fn certain<'de, S: DeserializeSeed<'de>>(
        &mut self,
        is_value: bool,
        seed: S,
    ) -> Result<S::Value, Error> {
        match self.item(is_value, seed) {
            Err(error) => Err(error),
            Ok(Some(value)) => Ok(value),
            Ok(None) => unreachable!(),
        }
    }
}

fn refuse(found: &Found<'_>, wanted: &dyn Expected) -> Error {
    let found = match *found {
        Found::Bool(it) => Unexpected::Bool(it),
        Found::I64(it) => Unexpected::Signed(it),
        Found::U64(it) => Unexpected::Unsigned(it),
        Found::I128(_) | Found::U128(_) => Unexpected::Other("a large integer"),
        Found::F64(it) => Unexpected::Float(it),
        Found::Str(it) => Unexpected::Str(it),
        Found::Bytes(it) => Unexpected::Bytes(it),
        Found::None | Found::Some(_) => Unexpected::Option,
        Found::Unit => Unexpected::Unit,
        Found::Newtype(_) => Unexpected::NewtypeStruct,
        Found::Seq(_) => Unexpected::Seq,
        Found::Map(_) => Unexpected::Map,
        Found::Enum(_) => Unexpected::Enum,
    };
    Error::invalid_type(found, wanted)
}

/// Each function passes only these kinds to a visitor, so its other methods are not compiled.
macro_rules! kinds {
    ($($name:ident { $($kind:ident $(($it:ident))? => $method:ident),* })*) => {$(
        fn $name<'de, V: Visitor<'de>>(visitor: V, found: Found<'_>) -> Result<V::Value, Error> {
            #[allow(unreachable_patterns)]
            match found {
                $(Found::$kind $(($it))? => visitor.$method($($it)?),)*
                other => Err(refuse(&other, &visitor)),
            }
        }
    )*};
}

kinds! {
    any {
        Bool(it) => visit_bool, I64(it) => visit_i64, I128(it) => visit_i128, U64(it) => visit_u64,
        U128(it) => visit_u128, F64(it) => visit_f64, Str(it) => visit_str,
        Bytes(it) => visit_bytes, None => visit_none, Some(it) => visit_some, Unit => visit_unit,
        Newtype(it) => visit_newtype_struct, Seq(it) => visit_seq, Map(it) => visit_map,
        Enum(it) => visit_enum
    }
    option { None => visit_none, Unit => visit_unit, Some(it) => visit_some }
    newtype { Newtype(it) => visit_newtype_struct }
    list { Seq(it) => visit_seq }
    map { Map(it) => visit_map }
    variant { Enum(it) => visit_enum }
    name { Str(it) => visit_str }
}

macro_rules! methods {
    ($($method:ident($($argument:ident: $of:ty),*) => $ask:ident, $kinds:ident;)*) => {$(
        fn $method<V: Visitor<'de>>(self, $($argument: $of,)* to: V) -> Result<V::Value, Error> {
            self.visit(methods!(@ $ask $($argument)*), to, $kinds)
        }
    )*};
    (@ $ask:ident) => { Ask::$ask };
    (@ $ask:ident $($argument:ident)+) => { Ask::$ask($($argument),+) };
}

impl<'de> Deserializer<'de> for Input<'_> {
    type Error = Error;

    methods! {
        deserialize_any() => Any, any;
        deserialize_bool() => Bool, any;
        deserialize_i8() => I8, any;
        deserialize_i16() => I16, any;
        deserialize_i32() => I32, any;
        deserialize_i64() => I64, any;
        deserialize_i128() => I128, any;
        deserialize_u8() => U8, any;
        deserialize_u16() => U16, any;
        deserialize_u32() => U32, any;
        deserialize_u64() => U64, any;
        deserialize_u128() => U128, any;
        deserialize_f32() => F32, any;
        deserialize_f64() => F64, any;
        deserialize_char() => Char, any;
        deserialize_str() => Str, any;
        deserialize_string() => String, any;
        deserialize_bytes() => Bytes, any;
        deserialize_byte_buf() => ByteBuf, any;
        deserialize_option() => Option, option;
        deserialize_unit() => Unit, any;
        deserialize_unit_struct(of: &'static str) => UnitStruct, any;
        deserialize_newtype_struct(of: &'static str) => Newtype, newtype;
        deserialize_seq() => Seq, list;
        deserialize_tuple(length: usize) => Tuple, list;
        deserialize_tuple_struct(of: &'static str, length: usize) => TupleStruct, list;
        deserialize_map() => Map, map;
        deserialize_struct(of: &'static str, fields: Names) => Struct, map;
        deserialize_enum(of: &'static str, variants: Names) => Enum, variant;
        deserialize_identifier() => Identifier, name;
        deserialize_ignored_any() => Ignored, any;
    }

    fn is_human_readable(&self) -> bool {
        self.is_text
    }
}

impl<'de> SeqAccess<'de> for Input<'_> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Error> {
        self.item(false, seed)
    }
}

impl<'de> MapAccess<'de> for Input<'_> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Error> {
        self.item(false, seed)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Error> {
        self.certain(true, seed)
    }
}

impl<'de> EnumAccess<'de> for Input<'_> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(mut self, seed: S) -> Result<(S::Value, Self), Error> {
        Ok((self.certain(false, seed)?, self))
    }
}

impl<'de> VariantAccess<'de> for Input<'_> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        self.visit(Ask::Unit, IgnoredAny, any).map(drop)
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(mut self, seed: S) -> Result<S::Value, Error> {
        self.certain(true, seed)
    }

    fn tuple_variant<V: Visitor<'de>>(self, length: usize, to: V) -> Result<V::Value, Error> {
        self.visit(Ask::Tuple(length), to, list)
    }

    fn struct_variant<V: Visitor<'de>>(self, fields: Names, to: V) -> Result<V::Value, Error> {
        self.visit(Ask::Struct("", fields), to, map)
    }
}
