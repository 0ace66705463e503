//! Fingerprints of values of any type, and their names in timelines.

use super::edn::{Form, Parts};
use super::shorten;
use crate::history::{Suffix, Value};
use std::borrow::Cow;
use std::collections::BTreeMap;

#[derive(Debug, Default)]
pub struct Values(BTreeMap<Value, Box<str>>);

impl Values {
    pub fn name(&self, value: Value) -> Option<&str> {
        self.0.get(&value).map(|name| &**name)
    }

    pub fn count(&self) -> usize {
        self.0.len()
    }

    pub fn named(&mut self, value: Value, text: &str) -> Value {
        if value != Value::NOTHING {
            self.0.entry(value).or_insert_with(|| shorten(text).into());
        }
        value
    }

    /// The fingerprint of the content. Of `1` and `"1"`, the one that comes second gets another.
    fn fingerprint(&self, form: &Form) -> Value {
        let value =
            if form.is_nil() { Value::NOTHING } else { Value::of(content(form).as_bytes()) };
        match self.name(value) {
            // No text contains this byte.
            Some(name) if name.starts_with('"') != form.is_string() => {
                value.with(Suffix::of(&[0xff]))
            }
            _ => value,
        }
    }

    pub fn of(&mut self, form: &Form) -> Value {
        self.named(self.fingerprint(form), form.text)
    }

    /// For the command line, where a shell may have removed the quotes of a string.
    pub(crate) fn of_argument(&mut self, form: &Form) -> Value {
        let known = [self.fingerprint(form), Value::of(content(form).as_bytes())].into_iter();
        let mut known = known.filter(|it| !form.is_nil() && self.name(*it).is_some());
        known.next().unwrap_or_else(|| self.of(form))
    }
}

/// An element at the end of a list.
pub fn element(form: &Form) -> Suffix {
    Suffix::of(format!("{} ", canonical(form)).as_bytes())
}

/// The characters of a string, or the canonical text of any other value.
pub fn content<'a>(form: &Form<'a>) -> Cow<'a, str> {
    if !form.is_string() {
        return canonical(form);
    }
    // EDN's escapes are a subset of JSON's.
    let unescaped = form.text.contains('\\').then(|| serde_json::from_str(form.text).ok());
    unescaped.flatten().map_or(Cow::Borrowed(form.content()), Cow::Owned)
}

/// The same text for equal values, whatever their spacing, or the order in maps and sets.
pub(crate) fn canonical<'a>(form: &Form<'a>) -> Cow<'a, str> {
    let all = |parts: &[Form<'a>]| parts.iter().map(canonical).collect::<Vec<_>>();
    let sorted = |parts: &[Form<'a>], width: usize| {
        let mut entries: Vec<String> = all(parts).chunks(width).map(|it| it.join(" ")).collect();
        entries.sort_unstable();
        entries.join(", ")
    };
    Cow::Owned(match &form.parts {
        Parts::List(parts) => format!("[{}]", all(parts).join(" ")),
        Parts::Set(parts) => format!("#{{{}}}", sorted(parts, 1)),
        Parts::Map(parts) => format!("{{{}}}", sorted(parts, 2)),
        Parts::None if form.is_string() => format!("{:?}", content(form)),
        Parts::None => match form.integer() {
            Some(number) => number.to_string(),
            None => return Cow::Borrowed(form.text),
        },
    })
}

/// A whole number in decimal notation, such as `12`, `12.0` or `1.2E+01`, without rounding.
pub fn integer(text: &str) -> Option<i128> {
    if let Ok(number) = text.parse() {
        return Some(number);
    }
    let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let fraction = fraction.trim_end_matches('0');
    let shift = exponent.parse::<u32>().ok()?.checked_sub(fraction.len().try_into().ok()?)?;
    format!("{whole}{fraction}").parse::<i128>().ok()?.checked_mul(10_i128.checked_pow(shift)?)
}
