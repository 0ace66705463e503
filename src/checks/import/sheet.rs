//! Reads the rows of a CSV history, however a spreadsheet or script saved it.

use super::source::Source;
use super::table::HEADER;
use super::{Error, shorten};
use csv::{ReaderBuilder, StringRecord};
use std::io::{self, Read};

const COLUMNS: usize = 7;
const SEPARATORS: [char; 5] = [',', ';', '\t', '|', ' '];
/// Titles and comments may precede the header.
const HEADER_WITHIN_LINES: usize = 100;
const HEADER_BYTES: usize = 1 << 20;

#[derive(Clone, Copy)]
pub struct Cell<'a> {
    pub text: &'a str,
    pub line: usize,
    column: usize,
}

impl Cell<'_> {
    pub fn error(self, allowed: &str) -> Error {
        let (column, found) =
            (HEADER.split(',').nth(self.column).unwrap_or_default(), shorten(self.text));
        Error::new(self.line, format!("{column}: found `{found}`; allowed: {allowed}"))
    }

    pub fn word<T: Copy>(self, words: &[(&str, T)]) -> Option<T> {
        words.iter().find(|(word, _)| is_word(self.text, word)).map(|(_, meaning)| *meaning)
    }
}

/// Ignores letter case and punctuation: `Invoked (µs)` is `invoked_us`.
fn is_word(text: &str, word: &str) -> bool {
    let plain = |it: char| if matches!(it, 'µ' | 'μ') { 'u' } else { it.to_ascii_lowercase() };
    let letters = text.chars().filter(|it| it.is_alphanumeric()).map(plain);
    text == word || letters.eq(word.chars().filter(|it| *it != '_'))
}

/// Lends the rest of a source to the CSV reader, which reads ahead.
struct Feed<'a> {
    source: Source<'a>,
    given: usize,
}

impl Read for Feed<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let bytes = (&self.source.rest().as_bytes()[self.given..]).read(buffer)?;
        self.given += bytes;
        Ok(bytes)
    }
}

/// The header of a table.
pub struct Sheet {
    header: String,
    line: usize,
    separator: char,
}

impl Sheet {
    /// Moves to the header, which is the first of the lines that name the most columns.
    pub fn find(source: &mut Source) -> Result<Option<Sheet>, Error> {
        let (text, mut start, mut most, mut found) = (source.rest(), 0, 0, None);
        for (line, header) in (1..=HEADER_WITHIN_LINES).zip(text.split_inclusive('\n')) {
            let may_be_one = header.len() <= HEADER_BYTES && !header.contains('{');
            for separator in SEPARATORS.into_iter().filter(|_| may_be_one) {
                // Jepsen's `:key` and `"key":` are no columns.
                let cells = || header.split(separator).filter(|it| !it.contains(':'));
                let named = HEADER.split(',').filter(|name| cells().any(|it| is_word(it, name)));
                let named = named.count();
                // Prose in a log may have some of these words.
                let enough = if separator == ' ' { COLUMNS } else { 2 };
                if named >= enough && named > most {
                    let header = super::first_characters(header.trim_end(), 100);
                    (most, found) = (named, Some((start, Sheet { header, line, separator })));
                }
            }
            start += header.len();
        }
        found.map(|(start, sheet)| source.pass(start).map(|()| sheet)).transpose()
    }

    /// Passes the cells of each row, in the order of [`HEADER`].
    pub fn for_each(
        &self,
        source: Source,
        mut each: impl FnMut([Cell; COLUMNS]) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let mut builder = ReaderBuilder::new();
        builder.delimiter(self.separator as u8).flexible(true);
        let (mut reader, mut row) =
            (builder.from_reader(Feed { source, given: 0 }), StringRecord::new());
        let unreadable = |error: csv::Error| Error::new(self.line, error.to_string());
        let header = reader.headers().map_err(unreadable)?.clone();
        let (places, mut start) = (self.places(&header)?, 0);
        loop {
            let bytes = (reader.position().byte() - start) as usize;
            start += bytes as u64;
            reader.get_mut().source.pass(bytes)?;
            reader.get_mut().given -= bytes;
            let has_row = reader.read_record(&mut row).map_err(unreadable)?;
            let (bytes, text) =
                ((reader.position().byte() - start) as usize, &reader.get_ref().source);
            text.admit(bytes)?;
            if !has_row {
                return Ok(());
            }
            let source = text.rest()[..bytes].trim_start_matches('\n');
            let line = text.line() + bytes - source.len();
            let is_blank_from = |place| row.iter().skip(place).all(|it| it.trim().is_empty());
            // Concatenated files repeat the header.
            if is_blank_from(0) || row == header {
                continue;
            }
            // It would swallow all later rows.
            if row.as_slice().contains('\n') && source.matches('"').count() % 2 == 1 {
                return Err(Error::new(line, "a quote is not closed".to_string()));
            }
            let is_short = places.iter().any(|place| *place >= row.len());
            if is_short && !source.ends_with('\n') {
                return Err(Error::cut(line));
            } else if is_short || !is_blank_from(header.len()) {
                return Err(Error::unexpected(line, source.trim_end(), &self.header));
            }
            each(std::array::from_fn(|column| Cell {
                text: unpadded(&row[places[column]]),
                line,
                column,
            }))?;
        }
    }

    fn places(&self, header: &StringRecord) -> Result<Vec<usize>, Error> {
        let place = |name: &str| {
            let mut places = (0..header.len()).filter(|place| is_word(&header[*place], name));
            let problem = match (places.next(), places.next()) {
                (Some(place), None) => return Ok(place),
                (None, _) => "is missing",
                _ => "appears twice",
            };
            let allowed = format!("{HEADER} in any order, but `{name}` {problem}");
            Err(Error::unexpected(self.line, &self.header, &allowed))
        };
        HEADER.split(',').map(place).collect()
    }
}

/// After `, ` the CSV reader takes quotes for text.
fn unpadded(cell: &str) -> &str {
    let quoted = cell.trim().strip_prefix('"').and_then(|it| it.strip_suffix('"'));
    quoted.filter(|_| cell.starts_with(' ')).unwrap_or(cell.trim())
}
