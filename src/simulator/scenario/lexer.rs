//! Divides a line of a scenario into tokens.

use super::parse::SyntaxError;
use quorate_schema::text::excerpt;
use std::fmt::{self, Display, Formatter, Write};

/// A token: a word, a text in quotes, or `name=value`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Token {
    /// The column where the token begins, from 1.
    pub column: usize,
    /// The text before `=`, if there is one.
    pub name: Option<String>,
    pub value: Vec<u8>,
    /// Whether the value was in quotes. Then it has no special meaning in the language.
    pub quoted: bool,
}

impl Token {
    pub fn text(&self) -> String {
        String::from_utf8_lossy(&self.value).into_owned()
    }

    /// Whether this is the given word or sign, without quotes.
    pub fn is(&self, sign: &str) -> bool {
        self.name.is_none() && !self.quoted && self.value == sign.as_bytes()
    }

    /// The token for error messages.
    pub fn found(&self) -> String {
        let name = self.name.as_ref().map(|it| format!("{it}=")).unwrap_or_default();
        format!("`{}`", excerpt(&(name + &self.text())))
    }
}

/// The tokens of a line, without its comment.
pub(super) fn tokenize(line: &str) -> Result<Vec<Token>, SyntaxError> {
    let characters: Vec<char> = line.chars().collect();
    let mut lexer = Lexer { characters, at: 0 };
    let mut tokenize = Vec::new();
    loop {
        while lexer.peek().is_some_and(char::is_whitespace) {
            lexer.at += 1;
        }
        match lexer.peek() {
            None | Some('#') => return Ok(tokenize),
            Some(_) => tokenize.push(lexer.token()?),
        }
    }
}

struct Lexer {
    characters: Vec<char>,
    at: usize,
}

impl Lexer {
    fn peek(&self) -> Option<char> {
        self.characters.get(self.at).copied()
    }

    fn next(&mut self) -> Option<char> {
        let next = self.peek();
        self.at += 1;
        next
    }

    fn token(&mut self) -> Result<Token, SyntaxError> {
        let column = self.at + 1;
        if self.peek() == Some('"') {
            let value = self.quoted()?;
            return Ok(Token { column, name: None, value, quoted: true });
        }
        let mut text = String::new();
        while let Some(next) = self.peek().filter(|next| !next.is_whitespace()) {
            self.at += 1;
            if next != '=' {
                text.push(next);
                continue;
            }
            let quoted = self.peek() == Some('"');
            let value = if quoted { self.quoted()? } else { self.bare() };
            return Ok(Token { column, name: Some(text), value, quoted });
        }
        Ok(Token { column, name: None, value: text.into_bytes(), quoted: false })
    }

    fn bare(&mut self) -> Vec<u8> {
        let mut text = String::new();
        while let Some(next) = self.peek().filter(|next| !next.is_whitespace()) {
            self.at += 1;
            text.push(next);
        }
        text.into_bytes()
    }

    fn quoted(&mut self) -> Result<Vec<u8>, SyntaxError> {
        let open = self.at + 1;
        self.at += 1;
        let mut bytes = Vec::new();
        loop {
            let next = match self.next() {
                None => {
                    return Err(SyntaxError::new(open, "unterminated quote; allowed: \"…\""));
                }
                Some('"') => break,
                Some('\\') => match self.escaped()? {
                    Escaped::Byte(byte) => {
                        bytes.push(byte);
                        continue;
                    }
                    Escaped::Character(next) => next,
                },
                Some(next) => next,
            };
            bytes.extend_from_slice(next.encode_utf8(&mut [0; 4]).as_bytes());
        }
        match self.peek() {
            Some(next) if !next.is_whitespace() => {
                let problem = format!("found `{next}` after a quote; allowed: a space");
                Err(SyntaxError::new(self.at + 1, problem))
            }
            _ => Ok(bytes),
        }
    }

    fn escaped(&mut self) -> Result<Escaped, SyntaxError> {
        let column = self.at;
        let escaped = match self.next() {
            Some('n') => '\n',
            Some('r') => '\r',
            Some('t') => '\t',
            Some(sign @ ('"' | '\\')) => sign,
            Some('x') => {
                let digits: String = (0..2).filter_map(|_| self.next()).collect();
                return u8::from_str_radix(&digits, 16)
                    .map(Escaped::Byte)
                    .map_err(|_| SyntaxError::new(column, "found `\\x`; allowed: two hex digits"));
            }
            _ => {
                let allowed = "allowed after `\\`: n, r, t, x and two digits, \\ and \"";
                return Err(SyntaxError::new(column, allowed));
            }
        };
        Ok(Escaped::Character(escaped))
    }
}

enum Escaped {
    Byte(u8),
    Character(char),
}

/// Formats bytes as a token. Uses quotes if they are necessary.
pub(crate) struct Quoted<'a>(pub &'a [u8]);

impl Display for Quoted<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let plain = |byte: &u8| byte.is_ascii_alphanumeric() || b"_-.:/(),+".contains(byte);
        let is_sign = self.0 == b"nothing";
        if !self.0.is_empty() && self.0.iter().all(plain) && !is_sign {
            return self.0.iter().try_for_each(|byte| f.write_char(char::from(*byte)));
        }
        f.write_char('"')?;
        for chunk in self.0.utf8_chunks() {
            chunk.valid().chars().try_for_each(|character| escape(f, character))?;
            chunk.invalid().iter().try_for_each(|byte| write!(f, "\\x{byte:02x}"))?;
        }
        f.write_char('"')
    }
}

fn escape(f: &mut Formatter<'_>, character: char) -> fmt::Result {
    match character {
        '"' | '\\' => write!(f, "\\{character}"),
        '\n' => f.write_str("\\n"),
        '\r' => f.write_str("\\r"),
        '\t' => f.write_str("\\t"),
        control if control.is_control() => {
            let mut bytes = [0; 4];
            let encoded = control.encode_utf8(&mut bytes);
            encoded.bytes().try_for_each(|byte| write!(f, "\\x{byte:02x}"))
        }
        other => f.write_char(other),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn any_bytes_come_back_as_one_word(bytes in prop::collection::vec(any::<u8>(), 0..20)) {
            let line = format!("{} x={} # more", Quoted(&bytes), Quoted(&bytes));
            let found = tokenize(&line).unwrap();
            prop_assert_eq!(found.len(), 2, "{}", line);
            prop_assert_eq!(&found[0].value, &bytes);
            prop_assert_eq!((found[1].name.as_deref(), &found[1].value), (Some("x"), &bytes));
        }

        #[test]
        fn any_line_is_taken_or_refused_with_a_column(line in "\\PC{0,40}") {
            if let Err(wrong) = tokenize(&line) {
                prop_assert!((1..=line.chars().count() + 1).contains(&wrong.column));
            }
        }
    }

    #[test]
    fn words_know_their_columns() {
        let found = tokenize("  put n1 \"a b\"  level=one &# no comment").unwrap();
        let columns: Vec<usize> = found.iter().map(|token| token.column).collect();
        assert_eq!(columns, [3, 7, 10, 17, 27, 30, 33]);
        assert_eq!(tokenize("x # y").unwrap().len(), 1);
        assert_eq!(tokenize("put \"a").unwrap_err().column, 5);
        assert_eq!(tokenize("put \"a\"b").unwrap_err().column, 8);
    }
}
