//! Parses requests: arrays of bulk strings, and inline commands.
//!
//! Lengths are checked as soon as their header has arrived, and nothing is allocated until a
//! request is complete. The fuzz target includes this file, so it uses only `std` and `bytes`.

use bytes::Bytes;
use std::fmt;
use std::ops::Range;

/// The longest inline command, as in Redis.
const INLINE_BYTES: usize = 64 << 10;
/// A type byte, a 64-bit integer and CRLF.
const HEADER_BYTES: usize = 23;
/// The arguments of a request up to this size share one allocation.
const SHARED_BYTES: usize = 2 << 10;

#[derive(Clone, Copy, Debug)]
pub struct Limits {
    pub arguments: usize,
    pub argument_bytes: usize,
    pub request_bytes: usize,
}

/// Ends the connection, since the start of the next request is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProtocolError {
    ArrayLength,
    BulkLength,
    NotBulk(u8),
    Unterminated,
    Quotes,
    LongInline,
    TooLarge { what: &'static str, found: usize, allowed: usize },
}

impl fmt::Display for ProtocolError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Protocol error: ")?;
        match self {
            Self::ArrayLength => f.write_str("invalid multibulk length"),
            Self::BulkLength => f.write_str("invalid bulk length"),
            Self::NotBulk(found) => write!(f, "expected '$', got '{}'", found.escape_ascii()),
            Self::Unterminated => f.write_str("invalid CRLF in request"),
            Self::Quotes => f.write_str("unbalanced quotes in request"),
            Self::LongInline => f.write_str("too big inline request"),
            Self::TooLarge { what, found, allowed } => {
                write!(f, "invalid {what} length {found}; allowed: at most {allowed}")
            }
        }
    }
}

/// None: more input is needed.
type Parsed<T> = Result<Option<T>, ProtocolError>;

/// Remembers how much of a request was checked, so that a slow one takes linear time.
#[derive(Debug, Default)]
pub struct Parser {
    bytes: usize,
    arguments: usize,
}

impl Parser {
    /// The arguments and the length of the request at the start of `input`. A blank line and an
    /// empty array have no arguments. After None, the next input must begin with the same bytes.
    pub fn parse(&mut self, input: &[u8], limits: Limits) -> Parsed<(Vec<Bytes>, usize)> {
        let parsed = match input.first() {
            None => Ok(None),
            Some(b'*') => self.array(input, limits),
            Some(_) => self.inline(input, limits),
        };
        if !matches!(parsed, Ok(None)) {
            *self = Parser::default();
        }
        parsed
    }

    fn array(&mut self, input: &[u8], limits: Limits) -> Parsed<(Vec<Bytes>, usize)> {
        let Some((count, mut at)) = header(input, ProtocolError::ArrayLength)? else {
            return Ok(None);
        };
        let count = usize::try_from(count.max(0)).unwrap_or(usize::MAX);
        at_most("multibulk", count, limits.arguments)?;
        self.bytes = self.bytes.max(at);
        while self.arguments < count {
            let Some(range) = bulk(input, self.bytes, limits)? else { return Ok(None) };
            (self.bytes, self.arguments) = (range.end + 2, self.arguments + 1);
        }
        let request = &input[..self.bytes];
        let shared = (request.len() <= SHARED_BYTES).then(|| Bytes::copy_from_slice(request));
        let mut arguments = Vec::with_capacity(count);
        while let Some(range) = bulk(request, at, limits)? {
            at = range.end + 2;
            arguments.push(match &shared {
                Some(shared) => shared.slice(range),
                None => Bytes::copy_from_slice(&request[range]),
            });
        }
        Ok(Some((arguments, request.len())))
    }

    fn inline(&mut self, input: &[u8], limits: Limits) -> Parsed<(Vec<Bytes>, usize)> {
        let most = INLINE_BYTES.min(limits.request_bytes);
        let input = &input[..input.len().min(most)];
        let Some(end) = (self.bytes..input.len()).find(|at| input[*at] == b'\n') else {
            self.bytes = input.len();
            return if input.len() == most { Err(ProtocolError::LongInline) } else { Ok(None) };
        };
        let (mut line, mut arguments) = (input[..end].trim_ascii(), Vec::new());
        while !line.is_empty() {
            at_most("multibulk", arguments.len() + 1, limits.arguments)?;
            let (word, rest) = word(line).ok_or(ProtocolError::Quotes)?;
            at_most("bulk", word.len(), limits.argument_bytes)?;
            arguments.push(word.into());
            line = rest.trim_ascii_start();
        }
        Ok(Some((arguments, end + 1)))
    }
}

fn at_most(what: &'static str, found: usize, allowed: usize) -> Result<(), ProtocolError> {
    if found <= allowed { Ok(()) } else { Err(ProtocolError::TooLarge { what, found, allowed }) }
}

/// The number after a type byte, and the length of that line.
fn header(input: &[u8], invalid: ProtocolError) -> Parsed<(i64, usize)> {
    let Some(end) = input.iter().take(HEADER_BYTES).position(|it| *it == b'\n') else {
        return if input.len() < HEADER_BYTES { Ok(None) } else { Err(invalid) };
    };
    let number = input[1..end].strip_suffix(b"\r").and_then(integer).ok_or(invalid)?;
    Ok(Some((number, end + 1)))
}

/// The contents of the bulk string that begins at `at`.
fn bulk(input: &[u8], at: usize, limits: Limits) -> Parsed<Range<usize>> {
    let head = match input.get(at) {
        None => None,
        Some(b'$') => header(&input[at..], ProtocolError::BulkLength)?,
        Some(other) => return Err(ProtocolError::NotBulk(*other)),
    };
    let Some((length, head)) = head else { return Ok(None) };
    let length = usize::try_from(length).or(Err(ProtocolError::BulkLength))?;
    at_most("bulk", length, limits.argument_bytes)?;
    let end = at + head + length;
    at_most("request", end + 2, limits.request_bytes)?;
    match input.get(end..end + 2) {
        None => Ok(None),
        Some(b"\r\n") => Ok(Some(at + head..end)),
        Some(_) => Err(ProtocolError::Unterminated),
    }
}

/// An integer as Redis accepts it: no plus sign, spaces or leading zeros.
pub fn integer(text: &[u8]) -> Option<i64> {
    let (sign, digits) = match text {
        b"0" | [b'1'..=b'9', ..] => (1, text),
        [b'-', b'1'..=b'9', ..] => (-1, &text[1..]),
        _ => return None,
    };
    digits.iter().try_fold(0_i64, |number, digit| {
        number.checked_mul(10)?.checked_add(sign * i64::from(char::from(*digit).to_digit(10)?))
    })
}

/// The first word of an inline command, and what follows it. None: its quotes are unbalanced.
fn word(mut line: &[u8]) -> Option<(Vec<u8>, &[u8])> {
    let (mut word, mut quote) = (Vec::new(), None);
    let is_end = |rest: &[u8]| rest.first().is_none_or(u8::is_ascii_whitespace);
    while quote.is_some() || !is_end(line) {
        let (byte, rest) = match (quote, line) {
            (_, []) => return None,
            (None, [first @ (b'"' | b'\''), rest @ ..]) => {
                (quote, line) = (Some(*first), rest);
                continue;
            }
            (Some(quote), [first, rest @ ..]) if *first == quote => {
                return is_end(rest).then_some((word, rest));
            }
            (Some(b'"'), [b'\\', first, rest @ ..]) => unescape(*first, rest),
            (Some(b'\''), [b'\\', b'\'', rest @ ..]) => (b'\'', rest),
            (_, [first, rest @ ..]) => (*first, rest),
        };
        word.push(byte);
        line = rest;
    }
    Some((word, line))
}

fn unescape(first: u8, rest: &[u8]) -> (u8, &[u8]) {
    let digit = |at: usize| char::from(*rest.get(at)?).to_digit(16);
    match (first, digit(0).zip(digit(1))) {
        (b'x', Some((high, low))) => ((high * 16 + low) as u8, &rest[2..]),
        (b'n', _) => (b'\n', rest),
        (b'r', _) => (b'\r', rest),
        (b't', _) => (b'\t', rest),
        (b'a', _) => (7, rest),
        (b'b', _) => (8, rest),
        _ => (first, rest),
    }
}
