//! From JSON to Lua's values.

use super::{Bounds, DEPTH, ESCAPES};
use crate::execution::scripts::host::in_time;
use mlua::{Error, Lua, Result, Table, Value};

pub fn decode(lua: &Lua, bounds: &Bounds, text: &[u8]) -> Result<Value> {
    bounds.admit(text.len())?;
    if text.get(..2).is_some_and(|it| it.contains(&0)) {
        return Err(Error::runtime("JSON parser does not support UTF-16 or UTF-32"));
    }
    let mut decoder = Decoder { lua, bounds, text, at: 0, token_at: 0 };
    let first = decoder.token()?;
    let value = decoder.value(first, 0)?;
    match decoder.token()? {
        Token::End => Ok(value),
        other => Err(decoder.expected("the end", &other)),
    }
}

enum Token {
    /// A bracket, comma or colon.
    Mark(u8),
    Scalar(Value),
    End,
    Invalid(&'static str),
}

struct Decoder<'a> {
    lua: &'a Lua,
    bounds: &'a Bounds,
    text: &'a [u8],
    at: usize,
    /// Where the latest token begins, or where it is invalid.
    token_at: usize,
}

impl Decoder<'_> {
    fn value(&mut self, token: Token, depth: usize) -> Result<Value> {
        let (end, after_item) = match token {
            Token::Scalar(value) => return Ok(value),
            Token::Mark(b'[') => (b']', "comma or array end"),
            Token::Mark(b'{') => (b'}', "comma or object end"),
            other => return Err(self.expected("value", &other)),
        };
        if depth == DEPTH {
            let (depth, at) = (depth + 1, self.at);
            let why = format!("Found too many nested data structures ({depth}) at character {at}");
            return Err(Error::runtime(why));
        }
        let (table, mut token) = (self.lua.create_table()?, self.token()?);
        if matches!(token, Token::Mark(it) if it == end) {
            return Ok(Value::Table(table));
        }
        loop {
            match end {
                b']' => table.raw_push(self.value(token, depth + 1)?)?,
                _ => self.field(&table, token, depth + 1)?,
            }
            match self.token()? {
                Token::Mark(b',') => token = self.token()?,
                Token::Mark(it) if it == end => return Ok(Value::Table(table)),
                other => return Err(self.expected(after_item, &other)),
            }
        }
    }

    fn field(&mut self, table: &Table, first: Token, depth: usize) -> Result<()> {
        let Token::Scalar(Value::String(name)) = first else {
            return Err(self.expected("object key string", &first));
        };
        match self.token()? {
            Token::Mark(b':') => {
                let token = self.token()?;
                table.raw_set(name, self.value(token, depth)?)
            }
            other => Err(self.expected("colon", &other)),
        }
    }

    fn expected(&self, wanted: &str, found: &Token) -> Error {
        let found = match found {
            Token::Mark(b'[') => "T_ARR_BEGIN",
            Token::Mark(b']') => "T_ARR_END",
            Token::Mark(b'{') => "T_OBJ_BEGIN",
            Token::Mark(b'}') => "T_OBJ_END",
            Token::Mark(b',') => "T_COMMA",
            Token::Mark(_) => "T_COLON",
            Token::Scalar(Value::String(_)) => "T_STRING",
            Token::Scalar(Value::Number(_)) => "T_NUMBER",
            Token::Scalar(Value::Boolean(_)) => "T_BOOLEAN",
            Token::Scalar(_) => "T_NULL",
            Token::End => "T_END",
            Token::Invalid(why) => why,
        };
        let at = self.token_at + 1;
        Error::runtime(format!("Expected {wanted} but found {found} at character {at}"))
    }

    /// A zero byte ends the text.
    fn peek(&self, ahead: usize) -> u8 {
        self.text.get(self.at + ahead).copied().unwrap_or(0)
    }

    fn token(&mut self) -> Result<Token> {
        in_time(&self.bounds.limit)?;
        while b" \t\r\n".contains(&self.peek(0)) {
            self.at += 1;
        }
        self.token_at = self.at;
        let (token, length) = match &self.text[self.at..] {
            [] | [0, ..] => (Token::End, 0),
            [mark @ (b'[' | b']' | b'{' | b'}' | b',' | b':'), ..] => (Token::Mark(*mark), 1),
            [b'"', ..] => return self.string(),
            rest if rest.starts_with(b"true") => (Token::Scalar(Value::Boolean(true)), 4),
            rest if rest.starts_with(b"false") => (Token::Scalar(Value::Boolean(false)), 5),
            rest if rest.starts_with(b"null") => (Token::Scalar(Value::NULL), 4),
            [b'.', ..] => (Token::Invalid("invalid token"), 0),
            rest @ [first, ..] => match number(rest) {
                Some((number, length)) => (Token::Scalar(Value::Number(number)), length),
                None if b"+-".contains(first) => (Token::Invalid("invalid number"), 0),
                None => (Token::Invalid("invalid token"), 0),
            },
        };
        self.at += length;
        Ok(token)
    }

    fn string(&mut self) -> Result<Token> {
        let mut bytes = Vec::new();
        self.at += 1;
        let why = loop {
            match (self.peek(0), self.peek(1)) {
                (b'"', _) => {
                    self.at += 1;
                    return Ok(Token::Scalar(Value::String(self.lua.create_string(bytes)?)));
                }
                (0, _) => break "unexpected end of string",
                (b'\\', b'u') => {
                    let Some(it) = self.character() else { break "invalid unicode escape code" };
                    bytes.extend_from_slice(it.encode_utf8(&mut [0; 4]).as_bytes());
                    self.at += 6 * it.len_utf16();
                }
                (b'\\', letter) => {
                    let found = ESCAPES.iter().find(|it| it.1 == letter);
                    let Some((byte, _)) = found else { break "invalid escape code" };
                    bytes.push(*byte);
                    self.at += 2;
                }
                (byte, _) => {
                    bytes.push(byte);
                    self.at += 1;
                }
            }
        };
        self.token_at = self.at;
        Ok(Token::Invalid(why))
    }

    /// The character of one `\u` escape, or of a surrogate pair.
    fn character(&self) -> Option<char> {
        let unit = |escape: &[u8]| {
            let digits = escape.strip_prefix(b"\\u")?.iter().map(|it| char::from(*it).to_digit(16));
            digits.into_iter().try_fold(0, |sum: u16, it| Some(sum << 4 | it? as u16))
        };
        char::decode_utf16(self.text[self.at..].chunks_exact(6).map_while(unit)).next()?.ok()
    }
}

/// The number with which the text begins, and its length. Unlike in JSON, it may have a plus sign
/// or leading zeros, lack the digits on one side of its point, or be infinite or NaN.
fn number(text: &[u8]) -> Option<(f64, usize)> {
    let after =
        |at: usize, any: &[u8]| at + usize::from(text.get(at).is_some_and(|it| any.contains(it)));
    let digits = |at: usize| at + text[at..].iter().take_while(|it| it.is_ascii_digit()).count();
    let start = after(0, b"+-");
    let mantissa = digits(after(digits(start), b"."));
    let exponent = after(mantissa, b"eE");
    let whole = if exponent > mantissa { digits(after(exponent, b"+-")) } else { mantissa };
    let is_word = text.get(start).is_some_and(u8::is_ascii_alphabetic);
    let ends =
        if is_word { [start + "infinity".len(), start + "nan".len()] } else { [whole, mantissa] };
    ends.into_iter()
        .find_map(|end| Some((str::from_utf8(text.get(..end)?).ok()?.parse().ok()?, end)))
}
