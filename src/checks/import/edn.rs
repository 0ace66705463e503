//! Reads EDN, the data format of Clojure (github.com/edn-format/edn), as far as histories need it:
//! a form is its text, and collections also have parts. With colons as white space and `null` as
//! `nil`, the same grammar reads JSON.

use super::{Error, shorten};

/// A value, and where it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Form<'a> {
    pub text: &'a str,
    pub line: usize,
    pub parts: Parts<'a>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Parts<'a> {
    /// A number, string, keyword, symbol or character.
    None,
    List(Vec<Form<'a>>),
    Set(Vec<Form<'a>>),
    /// Keys and values in turn.
    Map(Vec<Form<'a>>),
}

/// How deep collections may lie in each other.
const DEPTH_MAX: usize = 64;

#[derive(Debug)]
pub struct Reader<'a> {
    text: &'a str,
    at: usize,
    line: usize,
    pub is_json: bool,
}

impl<'a> Reader<'a> {
    pub fn new(text: &'a str, line: usize) -> Reader<'a> {
        let first_map = text.trim_start_matches(|it: char| it.is_whitespace() || it == '[');
        let first_key =
            first_map.strip_prefix('{').and_then(|it| it.trim_start().strip_prefix('"'));
        let after_key = first_key.and_then(|it| it.split_once('"'));
        let is_json = after_key.is_some_and(|(_, it)| it.trim_start().starts_with(':'));
        Reader::of(text, line, is_json)
    }

    /// For a part of a text whose kind is known.
    pub fn of(text: &'a str, line: usize, is_json: bool) -> Reader<'a> {
        Reader { text, at: 0, line, is_json }
    }

    pub fn line(&self) -> usize {
        self.line
    }

    /// The bytes that were read.
    pub fn position(&self) -> usize {
        self.at
    }

    /// The next character that is not white space, a comma or in a comment.
    pub fn peek(&mut self) -> Option<char> {
        loop {
            let rest = self.rest();
            let code = rest.trim_start_matches(|it: char| {
                it.is_whitespace() || it == ',' || it == ':' && self.is_json
            });
            self.skip(rest.len() - code.len());
            if !code.starts_with(';') {
                return code.chars().next();
            }
            self.skip(code.find('\n').unwrap_or(code.len()));
        }
    }

    /// Skips so many bytes.
    pub fn skip(&mut self, bytes: usize) {
        let passed = &self.text.as_bytes()[self.at..self.at + bytes];
        self.line += passed.iter().filter(|byte| **byte == b'\n').count();
        self.at += bytes;
    }

    /// Reads the next form.
    pub fn form(&mut self) -> Result<Form<'a>, Error> {
        self.form_at(0)
    }

    pub fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn form_at(&mut self, depth: usize) -> Result<Form<'a>, Error> {
        let first = self.peek_form(depth)?;
        let (start, line) = (self.at, self.line);
        if depth > DEPTH_MAX {
            return Err(Error::new(
                line,
                format!("collections are nested more than {DEPTH_MAX} deep"),
            ));
        }
        let parts = match first {
            None => return Err(Error::cut(line)),
            Some('{') => self.map(depth)?,
            Some('[') => Parts::List(self.parts(']', depth)?),
            Some('(') => Parts::List(self.parts(')', depth)?),
            Some('"') => self.string()?,
            Some('#') if self.rest().starts_with("#{") => {
                self.skip(1);
                Parts::Set(self.parts('}', depth)?)
            }
            // A tag says what the next form stands for. `##Inf` and `##NaN` are numbers.
            Some('#') if !self.rest().starts_with("##") => {
                self.atom();
                return self.form_at(depth + 1);
            }
            Some(found @ (')' | ']' | '}')) => {
                return Err(Error::new(line, format!("found `{found}`; expected a value")));
            }
            Some(_) => self.atom(),
        };
        let text = &self.text[start..self.at];
        Ok(Form { text: if self.is_json && text == "null" { "nil" } else { text }, line, parts })
    }

    /// Like [`Reader::peek`], but also skips forms that `#_` discards.
    pub(crate) fn peek_form(&mut self, depth: usize) -> Result<Option<char>, Error> {
        while depth <= DEPTH_MAX && self.peek() == Some('#') && self.rest().starts_with("#_") {
            self.skip(2);
            self.form_at(depth + 1)?;
        }
        Ok(self.peek())
    }

    /// The forms up to a closing bracket.
    fn parts(&mut self, close: char, depth: usize) -> Result<Vec<Form<'a>>, Error> {
        let line = self.line;
        self.skip(1);
        let mut parts = Vec::new();
        loop {
            match self.peek_form(depth)? {
                None => return Err(Error::cut(line)),
                Some(next) if next == close => break,
                Some(_) => parts.push(self.form_at(depth + 1)?),
            }
        }
        self.skip(1);
        Ok(parts)
    }

    fn map(&mut self, depth: usize) -> Result<Parts<'a>, Error> {
        let parts = self.parts('}', depth)?;
        match parts.last().filter(|_| parts.len() % 2 == 1) {
            Some(last) => {
                Err(Error::new(last.line, format!("`{}` has no value", shorten(last.text))))
            }
            None => Ok(Parts::Map(parts)),
        }
    }

    fn string(&mut self) -> Result<Parts<'a>, Error> {
        let mut is_escaped = false;
        let end = self.rest()[1..].find(|character| {
            let ends = character == '"' && !is_escaped;
            is_escaped = character == '\\' && !is_escaped;
            ends
        });
        self.skip(end.ok_or_else(|| Error::cut(self.line))? + 2);
        Ok(Parts::None)
    }

    fn atom(&mut self) -> Parts<'a> {
        let ends = |it: char| it.is_whitespace() || ",;\"()[]{}".contains(it);
        let rest = self.rest();
        // A character literal may be a bracket.
        let taken = if rest.starts_with('\\') { 2 } else { 1 };
        let first: usize = rest.chars().take(taken).map(char::len_utf8).sum();
        self.skip(rest[first..].find(ends).map_or(rest.len(), |length| first + length));
        Parts::None
    }
}

impl<'a> Form<'a> {
    pub fn word(text: &'a str, line: usize) -> Form<'a> {
        Form { text, line, parts: Parts::None }
    }

    /// Whether it is this keyword, which JSON spells as a string.
    pub fn is_word(&self, word: &str) -> bool {
        self.content().trim_start_matches(':').eq_ignore_ascii_case(word)
    }

    pub fn is_string(&self) -> bool {
        self.text.starts_with('"')
    }

    pub fn integer(&self) -> Option<i128> {
        super::values::integer(self.text.strip_suffix(['N', 'M']).unwrap_or(self.text))
    }

    pub fn elements(&self) -> Option<&[Form<'a>]> {
        match &self.parts {
            Parts::List(parts) | Parts::Set(parts) => Some(parts),
            _ => None,
        }
    }

    pub fn error(&self, allowed: &str) -> Error {
        Error::unexpected(self.line, self.text, allowed)
    }

    pub(crate) fn is_nil(&self) -> bool {
        self.text == "nil"
    }

    /// The text of a string without its quotes, and of any other form as it is.
    pub fn content(&self) -> &'a str {
        let inner = self.text.strip_prefix('"').and_then(|text| text.strip_suffix('"'));
        inner.unwrap_or(self.text)
    }

    /// The two parts of a vector of two.
    pub fn pair(&self) -> Option<(&Form<'a>, &Form<'a>)> {
        match &self.parts {
            Parts::List(parts) if parts.len() == 2 => Some((&parts[0], &parts[1])),
            _ => None,
        }
    }
}
