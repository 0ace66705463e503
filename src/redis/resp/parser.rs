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
/// Redis takes longer arrays and bulk strings for malformed.
const VALID_ARGUMENTS: usize = i32::MAX as usize;
const VALID_BULK_BYTES: usize = 512 << 20;

#[derive(Clone, Copy, Debug)]
pub struct Limits {
    pub arguments: usize,
    pub argument_bytes: usize,
    pub request_bytes: usize,
    /// An array above these limits is discarded, and the connection continues.
    pub discards: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    Arguments,
    ArgumentBytes,
    RequestBytes,
    /// The node has no room for it now.
    Memory,
}

/// The first limit that a request exceeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Excess {
    pub limit: Limit,
    pub found: usize,
    pub allowed: usize,
}

/// The arguments of a request, or why it was discarded.
pub type Received = Result<Vec<Bytes>, Excess>;

/// Ends the connection, since the start of the next request is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProtocolError {
    ArrayLength,
    BulkLength,
    NotBulk(u8),
    Unterminated,
    Quotes,
    LongInline,
    TooLarge(Excess),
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
            Self::TooLarge(Excess { limit, found, allowed }) => {
                let what = match limit {
                    Limit::Arguments => "multibulk",
                    Limit::ArgumentBytes => "bulk",
                    Limit::RequestBytes | Limit::Memory => "request",
                };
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
    discard: Option<Discard>,
}

impl Parser {
    /// Takes the next request off `input`. A blank line and an empty array have no arguments.
    /// The next input must begin with what is left of this one, which may also shrink with None.
    pub fn parse(&mut self, input: &mut &[u8], limits: Limits) -> Parsed<Received> {
        let parsed = match (&mut self.discard, input.first()) {
            (_, None) => Ok(None),
            (Some(discard), _) => discard.advance(input),
            (None, Some(b'*')) => self.array(input, limits),
            (None, Some(_)) => self.inline(input, limits),
        };
        if !matches!(parsed, Ok(None)) {
            *self = Parser::default();
        }
        parsed
    }

    /// Gives up the array that the last call has found incomplete. The next calls discard the rest
    /// of it. Returns false if there is none.
    pub fn abandon(&mut self, input: &mut &[u8]) -> bool {
        let is_open = self.discard.is_none() && self.bytes > 0 && input.starts_with(b"*");
        let head = is_open.then(|| header(input, ProtocolError::ArrayLength));
        let Some(Ok(Some((count, at)))) = head else { return false };
        if is_login(&input[at..self.bytes]) {
            return false;
        }
        let excess = Excess { limit: Limit::Memory, found: input.len(), allowed: 0 };
        let arguments = count as usize - self.arguments;
        self.discard = Some(Discard { excess, arguments, bytes: None });
        *input = &input[self.bytes..];
        true
    }

    fn array(&mut self, input: &mut &[u8], limits: Limits) -> Parsed<Received> {
        let Some((count, mut at)) = header(input, ProtocolError::ArrayLength)? else {
            return Ok(None);
        };
        let count = usize::try_from(count.max(0)).unwrap_or(usize::MAX);
        self.bytes = self.bytes.max(at);
        match self.check(input, count, limits) {
            Ok(Some(())) => {}
            Ok(None) => return Ok(None),
            Err(ProtocolError::TooLarge(excess))
                if limits.discards
                    && count <= VALID_ARGUMENTS
                    && !is_login(&input[at..self.bytes]) =>
            {
                *input = &input[self.bytes..];
                let discard = Discard { excess, arguments: count - self.arguments, bytes: None };
                return self.discard.insert(discard).advance(input);
            }
            Err(error) => return Err(error),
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
        *input = &input[self.bytes..];
        Ok(Some(Ok(arguments)))
    }

    /// Checks the arguments that have arrived since the last call.
    fn check(&mut self, input: &[u8], count: usize, limits: Limits) -> Parsed<()> {
        at_most(Limit::Arguments, count, limits.arguments)?;
        while self.arguments < count {
            let Some(range) = bulk(input, self.bytes, limits)? else { return Ok(None) };
            (self.bytes, self.arguments) = (range.end + 2, self.arguments + 1);
        }
        Ok(Some(()))
    }

    fn inline(&mut self, input: &mut &[u8], limits: Limits) -> Parsed<Received> {
        let most = INLINE_BYTES.min(limits.request_bytes);
        let length = input.len().min(most);
        let Some(end) = (self.bytes..length).find(|at| input[*at] == b'\n') else {
            self.bytes = length;
            return if length == most { Err(ProtocolError::LongInline) } else { Ok(None) };
        };
        let (mut line, mut arguments) = (input[..end].trim_ascii(), Vec::new());
        while !line.is_empty() {
            at_most(Limit::Arguments, arguments.len() + 1, limits.arguments)?;
            let (word, rest) = word(line).ok_or(ProtocolError::Quotes)?;
            at_most(Limit::ArgumentBytes, word.len(), limits.argument_bytes)?;
            arguments.push(word.into());
            line = rest.trim_ascii_start();
        }
        *input = &input[end + 1..];
        Ok(Some(Ok(arguments)))
    }
}

/// What is still to come of a request that is too large.
#[derive(Debug)]
struct Discard {
    excess: Excess,
    arguments: usize,
    /// Of the current argument, without its CRLF. None: its header is next.
    bytes: Option<usize>,
}

impl Discard {
    /// Until the request ends, leaves only an incomplete header or CRLF in `input`.
    fn advance(&mut self, input: &mut &[u8]) -> Parsed<Received> {
        while self.arguments > 0 {
            let (left, taken) = match self.bytes {
                None => match bulk_header(input)? {
                    None => return Ok(None),
                    Some((length @ ..=VALID_BULK_BYTES, head)) => (Some(length), head),
                    Some(_) => return Err(ProtocolError::BulkLength),
                },
                Some(0) => {
                    let Some(()) = terminator(input, 0)? else { return Ok(None) };
                    self.arguments -= 1;
                    (None, 2)
                }
                Some(_) if input.is_empty() => return Ok(None),
                Some(left) => (Some(left.saturating_sub(input.len())), left.min(input.len())),
            };
            (self.bytes, *input) = (left, &input[taken..]);
        }
        Ok(Some(Err(self.excess)))
    }
}

/// After a discarded login, the commands behind it would run as the previous user.
fn is_login(arguments: &[u8]) -> bool {
    ["$4\r\nauth", "$5\r\nhello"].iter().any(|name| {
        arguments.get(..name.len()).is_some_and(|it| it.eq_ignore_ascii_case(name.as_bytes()))
    })
}

fn at_most(limit: Limit, found: usize, allowed: usize) -> Result<(), ProtocolError> {
    if found <= allowed {
        Ok(())
    } else {
        Err(ProtocolError::TooLarge(Excess { limit, found, allowed }))
    }
}

/// The number after a type byte, and the length of that line.
fn header(input: &[u8], invalid: ProtocolError) -> Parsed<(i64, usize)> {
    let Some(end) = input.iter().take(HEADER_BYTES).position(|it| *it == b'\n') else {
        return if input.len() < HEADER_BYTES { Ok(None) } else { Err(invalid) };
    };
    let number = input[1..end].strip_suffix(b"\r").and_then(integer).ok_or(invalid)?;
    Ok(Some((number, end + 1)))
}

/// The lengths of a bulk string and of its header.
fn bulk_header(input: &[u8]) -> Parsed<(usize, usize)> {
    let head = match input.first() {
        None => None,
        Some(b'$') => header(input, ProtocolError::BulkLength)?,
        Some(other) => return Err(ProtocolError::NotBulk(*other)),
    };
    let Some((length, head)) = head else { return Ok(None) };
    Ok(Some((usize::try_from(length).or(Err(ProtocolError::BulkLength))?, head)))
}

/// The contents of the bulk string that begins at `at`.
fn bulk(input: &[u8], at: usize, limits: Limits) -> Parsed<Range<usize>> {
    let Some((length, head)) = bulk_header(&input[at..])? else { return Ok(None) };
    at_most(Limit::ArgumentBytes, length, limits.argument_bytes)?;
    let end = at + head + length;
    at_most(Limit::RequestBytes, end + 2, limits.request_bytes)?;
    Ok(terminator(input, end)?.map(|()| at + head..end))
}

fn terminator(input: &[u8], at: usize) -> Parsed<()> {
    match input.get(at..at + 2) {
        None => Ok(None),
        Some(b"\r\n") => Ok(Some(())),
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
