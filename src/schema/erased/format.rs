//! The side that is compiled once for each format.

use super::{Access, Ask, Error, Found, Input, Seed, Sink};
use serde::Deserializer;
use serde::de::{self, DeserializeSeed, EnumAccess, MapAccess, SeqAccess, VariantAccess, Visitor};
use std::fmt;

/// Lets `seed` read from a format.
///
/// # Errors
/// What either of them refuses.
pub fn feed<'de, D: Deserializer<'de>>(format: D, seed: Seed<'_>) -> Result<(), D::Error> {
    let is_text = format.is_human_readable();
    lend(Single(Some(format)), is_text, seed)
}

/// Like [`Access`], with the format's errors.
trait Part<'de> {
    type Error: de::Error;

    fn visit(&mut self, _: Ask, _: Relay<'_>) -> Result<(), Self::Error> {
        unreachable!("a list or a map has only items")
    }

    fn next(&mut self, _: Feed<'_>) -> Result<(), Self::Error> {
        unreachable!("a single value has no items")
    }

    fn value(&mut self, _: Feed<'_>) -> Result<(), Self::Error> {
        unreachable!("only maps and enums have names")
    }
}

struct Lent<'de, P: Part<'de>> {
    part: P,
    is_text: bool,
    /// It waits here while the type passes its text back.
    error: Option<P::Error>,
}

fn lend<'de, P: Part<'de>>(part: P, is_text: bool, seed: Seed<'_>) -> Result<(), P::Error> {
    let mut lent = Lent { part, is_text, error: None };
    seed(Input { access: &mut lent, is_text }).map_err(|it| it.into_format(lent.error))
}

impl<'de, P: Part<'de>> Lent<'de, P> {
    fn hold(&mut self, result: Result<(), P::Error>) -> Result<(), Error> {
        result.map_err(|error| Error::passing(self.error.insert(error)))
    }
}

impl<'de, P: Part<'de>> Access for Lent<'de, P> {
    fn visit(&mut self, ask: Ask, sink: &mut dyn Sink) -> Result<(), Error> {
        let result = self.part.visit(ask, Relay { sink, is_text: self.is_text });
        self.hold(result)
    }

    fn next(&mut self, seed: Seed<'_>) -> Result<(), Error> {
        let result = self.part.next(Feed(seed));
        self.hold(result)
    }

    fn value(&mut self, seed: Seed<'_>) -> Result<(), Error> {
        let result = self.part.value(Feed(seed));
        self.hold(result)
    }
}

const ONCE: &str = "an `Input` is consumed by its use";

struct Single<D>(Option<D>);

impl<'de, D: Deserializer<'de>> Part<'de> for Single<D> {
    type Error = D::Error;

    fn visit(&mut self, ask: Ask, to: Relay<'_>) -> Result<(), D::Error> {
        let it = self.0.take().expect(ONCE);
        match ask {
            Ask::Any => it.deserialize_any(to),
            Ask::Bool => it.deserialize_bool(to),
            Ask::I8 => it.deserialize_i8(to),
            Ask::I16 => it.deserialize_i16(to),
            Ask::I32 => it.deserialize_i32(to),
            Ask::I64 => it.deserialize_i64(to),
            Ask::I128 => it.deserialize_i128(to),
            Ask::U8 => it.deserialize_u8(to),
            Ask::U16 => it.deserialize_u16(to),
            Ask::U32 => it.deserialize_u32(to),
            Ask::U64 => it.deserialize_u64(to),
            Ask::U128 => it.deserialize_u128(to),
            Ask::F32 => it.deserialize_f32(to),
            Ask::F64 => it.deserialize_f64(to),
            Ask::Char => it.deserialize_char(to),
            Ask::Str => it.deserialize_str(to),
            Ask::String => it.deserialize_string(to),
            Ask::Bytes => it.deserialize_bytes(to),
            Ask::ByteBuf => it.deserialize_byte_buf(to),
            Ask::Option => it.deserialize_option(to),
            Ask::Unit => it.deserialize_unit(to),
            Ask::UnitStruct(name) => it.deserialize_unit_struct(name, to),
            Ask::Newtype(name) => it.deserialize_newtype_struct(name, to),
            Ask::Seq => it.deserialize_seq(to),
            Ask::Tuple(length) => it.deserialize_tuple(length, to),
            Ask::TupleStruct(name, length) => it.deserialize_tuple_struct(name, length, to),
            Ask::Map => it.deserialize_map(to),
            Ask::Struct(name, fields) => it.deserialize_struct(name, fields, to),
            Ask::Enum(name, variants) => it.deserialize_enum(name, variants, to),
            Ask::Identifier => it.deserialize_identifier(to),
            Ask::Ignored => it.deserialize_ignored_any(to),
        }
    }
}

struct List<A>(A);

impl<'de, A: SeqAccess<'de>> Part<'de> for List<A> {
    type Error = A::Error;

    fn next(&mut self, seed: Feed<'_>) -> Result<(), A::Error> {
        self.0.next_element_seed(seed).map(drop)
    }
}

struct Map<A>(A);

impl<'de, A: MapAccess<'de>> Part<'de> for Map<A> {
    type Error = A::Error;

    fn next(&mut self, seed: Feed<'_>) -> Result<(), A::Error> {
        self.0.next_key_seed(seed).map(drop)
    }

    fn value(&mut self, seed: Feed<'_>) -> Result<(), A::Error> {
        self.0.next_value_seed(seed)
    }
}

struct Enum<'de, A: EnumAccess<'de>> {
    name: Option<A>,
    content: Option<A::Variant>,
}

impl<'de, A: EnumAccess<'de>> Part<'de> for Enum<'de, A> {
    type Error = A::Error;

    fn next(&mut self, seed: Feed<'_>) -> Result<(), A::Error> {
        self.content = Some(self.name.take().expect(ONCE).variant_seed(seed)?.1);
        Ok(())
    }

    fn value(&mut self, seed: Feed<'_>) -> Result<(), A::Error> {
        self.content.take().expect(ONCE).newtype_variant_seed(seed)
    }

    fn visit(&mut self, ask: Ask, to: Relay<'_>) -> Result<(), A::Error> {
        let content = self.content.take().expect(ONCE);
        match ask {
            Ask::Tuple(length) => content.tuple_variant(length, to),
            Ask::Struct(_, fields) => content.struct_variant(fields, to),
            _ => content.unit_variant().and_then(|()| to.visit_unit()),
        }
    }
}

struct Feed<'a>(Seed<'a>);

impl<'de> DeserializeSeed<'de> for Feed<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, format: D) -> Result<(), D::Error> {
        feed(format, self.0)
    }
}

/// The only visitor that a format sees.
struct Relay<'a> {
    sink: &'a mut dyn Sink,
    is_text: bool,
}

impl Relay<'_> {
    fn scalar<E: de::Error>(self, found: Found<'_>) -> Result<(), E> {
        self.sink.take(found).map_err(|it| it.into_format(None))
    }

    fn nested<'de, P: Part<'de>>(
        self,
        part: P,
        found: fn(Input<'_>) -> Found<'_>,
    ) -> Result<(), P::Error> {
        lend(part, self.is_text, &mut |input| self.sink.take(found(input)))
    }
}

macro_rules! scalars {
    ($($method:ident($kind:ty) => $found:ident,)*) => {$(
        fn $method<E: de::Error>(self, value: $kind) -> Result<(), E> {
            self.scalar(Found::$found(value))
        }
    )*};
}

#[allow(clippy::redundant_closure, reason = "a variant's function has one fixed lifetime")]
impl<'de> Visitor<'de> for Relay<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.sink.expecting(f)
    }

    scalars! {
        visit_bool(bool) => Bool,
        visit_i64(i64) => I64,
        visit_i128(i128) => I128,
        visit_u64(u64) => U64,
        visit_u128(u128) => U128,
        visit_f64(f64) => F64,
        visit_str(&str) => Str,
        visit_bytes(&[u8]) => Bytes,
    }

    fn visit_none<E: de::Error>(self) -> Result<(), E> {
        self.scalar(Found::None)
    }

    fn visit_unit<E: de::Error>(self) -> Result<(), E> {
        self.scalar(Found::Unit)
    }

    fn visit_some<D: Deserializer<'de>>(self, format: D) -> Result<(), D::Error> {
        self.nested(Single(Some(format)), |it| Found::Some(it))
    }

    fn visit_newtype_struct<D: Deserializer<'de>>(self, format: D) -> Result<(), D::Error> {
        self.nested(Single(Some(format)), |it| Found::Newtype(it))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, items: A) -> Result<(), A::Error> {
        self.nested(List(items), |it| Found::Seq(it))
    }

    fn visit_map<A: MapAccess<'de>>(self, entries: A) -> Result<(), A::Error> {
        self.nested(Map(entries), |it| Found::Map(it))
    }

    fn visit_enum<A: EnumAccess<'de>>(self, name: A) -> Result<(), A::Error> {
        self.nested(Enum { name: Some(name), content: None }, |it| Found::Enum(it))
    }
}
