//! Reads histories from text: the tables of our own experiments, and what others recorded: Jepsen,
//! and the examples of Porcupine, which have the same form.
//!
//! ```text
//!   line 4   3  :invoke  :write  7  ──┐
//!   line 5   1  :invoke  :read   nil  ├─► client 3 writes 7, from event 4 to event 6
//!   line 6   3  :ok      :write  7  ──┘
//! ```
//!
//! The order of the events is the order of time, as for Jepsen itself. So the times of the history
//! are the numbers of events, from 1.
//!
//! An operation that ended with `:info`, or not at all, has an unknown outcome: it may still be
//! done. One that ended with `:fail` was certainly not done.
//!
//! The text is read once, and only keys and values are kept of it. Their size and the number of
//! rows are limited.

mod calls;
mod edn;
mod event;
mod keys;
mod log;
mod model;
mod order;
mod sheet;
mod source;
pub mod table;
#[cfg(test)]
mod tests;
mod values;

use crate::history::{Action, LOADER, Operation, Outcome, Value};
use crate::sets::{SetAction, SetOperation};
use model::Model;
use source::Source;
use std::io::BufRead;

/// The most rows of a table, or events of Jepsen. An experiment records ten million operations, and
/// adds the loaded values and the last reads.
const ENTRIES_MAX: usize = 11_000_000;
/// Up to so many operations, a history of any shape is judged within 4 GB. Jepsen's have at most a
/// tenth more.
const ANY_SHAPE_MAX: usize = 5_000_000;
/// A longer table may have so many rows of one key, which are judged together, and so many keys and
/// values that are no numbers.
const LONG_PART_MAX: usize = 2_000_000;
/// The most text that is kept: the keys of a table, or the functions, keys and values of events.
const KEPT_BYTES: usize = 512 << 20;

/// What is wrong with a file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {problem}")]
pub struct Error {
    pub line: usize,
    pub problem: String,
    /// More text might have completed the item.
    is_cut: bool,
}

impl Error {
    fn new(line: usize, problem: String) -> Error {
        Error { line, problem, is_cut: false }
    }

    fn cut(line: usize) -> Error {
        let problem = "unexpected end of file in the item that starts here".to_string();
        Error { line, problem, is_cut: true }
    }

    fn unexpected(line: usize, found: &str, allowed: &str) -> Error {
        Error::new(line, format!("found `{}`; allowed: {allowed}", shorten(found)))
    }
}

fn beyond(most: usize, what: &str) -> String {
    format!("found more than {most} {what}; allowed: at most {most}. Split the history by key")
}

/// Refuses the entry on this line, if the history has outgrown a limit with it.
fn within_limits(line: usize, entries: usize, kept_bytes: usize) -> Result<(), Error> {
    if entries > ENTRIES_MAX {
        Err(Error::new(line, beyond(ENTRIES_MAX, "rows or events")))
    } else if kept_bytes > KEPT_BYTES {
        Err(Error::new(line, beyond(KEPT_BYTES, "bytes of keys and values")))
    } else {
        Ok(())
    }
}

/// Refuses the row on this line, if a table of this length and shape would take too much memory.
fn within_shape(line: usize, rows: usize, of_one_key: usize, names: usize) -> Result<(), Error> {
    let parts = [(of_one_key, "rows of one key"), (names, "keys and values that are no numbers")];
    let excess = parts.iter().find(|it| rows > ANY_SHAPE_MAX && it.0 > LONG_PART_MAX);
    excess.map_or(Ok(()), |(_, what)| {
        let problem = format!(
            "found more than {ANY_SHAPE_MAX} rows, with more than {LONG_PART_MAX} {what}; allowed: \
             only one of these. Split the history by key, or check its first {ANY_SHAPE_MAX} rows"
        );
        Err(Error::new(line, problem))
    })
}

/// A history, and the names of what is only a number in it. In a table of ours numbers are names.
#[derive(Debug, Default)]
pub struct Imported {
    pub operations: Vec<Operation>,
    /// The operations on keys that are sets, for [`crate::sets::check`].
    pub sets: Vec<SetOperation>,
    keys: keys::Keys,
    values: values::Values,
    /// The data type of each key. None in a table.
    models: Vec<Model>,
    /// The line of each event. None in a table.
    lines: Vec<u32>,
}

impl Imported {
    /// Whether it was a table of ours, which says itself what was there before.
    pub fn is_table(&self) -> bool {
        self.lines.is_empty()
    }

    /// Lets each key of a history of others hold a value before the first event.
    pub fn start_with(&mut self, text: &str) {
        let mut reader = edn::Reader::new(text, 0);
        let form = reader.form().ok().filter(|_| reader.peek().is_none());
        let form = form.unwrap_or(edn::Form::word(text, 0));
        let plain = self.values.of_argument(&form);
        for (key, model) in (0..).zip(&self.models) {
            if *model == Model::Set {
                let elements = form.elements().unwrap_or(std::slice::from_ref(&form));
                self.sets.extend(elements.iter().filter(|it| !it.is_nil()).map(|it| {
                    SetOperation {
                        client: LOADER,
                        key,
                        action: SetAction::Add(self.values.of_argument(it)),
                        invoked_us: 0,
                        ended_us: 0,
                        outcome: Outcome::Done,
                    }
                }));
                continue;
            }
            let typed = (*model != Model::Register).then(|| model.value(&form, &mut self.values));
            let action = match typed.and_then(Result::ok).unwrap_or(plain) {
                Value::NOTHING => continue,
                Value(number) if *model == Model::Counter => {
                    Action::Increment(number.cast_signed())
                }
                value => Action::Write(value),
            };
            self.operations.push(Operation {
                client: LOADER,
                key,
                action,
                version: None,
                is_update: false,
                invoked_us: 0,
                ended_us: 0,
                outcome: Outcome::Done,
            });
        }
    }

    /// Empty where the history has a single key without a name.
    pub fn key(&self, key: u32) -> String {
        self.keys.name(key).map_or_else(|| key.to_string(), String::from)
    }

    pub fn value(&self, value: Value) -> String {
        self.values.name(value).map_or_else(|| value.to_string(), String::from)
    }

    pub fn time(&self, at_us: u64) -> String {
        if self.is_table() {
            return format!("{:.3} ms", at_us as f64 / 1e3);
        }
        let line = (at_us as usize).checked_sub(1).and_then(|event| self.lines.get(event));
        let outside = if at_us == 0 { "the start" } else { "the end" };
        line.map_or(outside.to_string(), |line| format!("line {line}"))
    }
}

/// The first characters of a long text.
fn shorten(text: &str) -> String {
    first_characters(text, 40)
}

fn first_characters(text: &str, most: usize) -> String {
    match text.char_indices().nth(most) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_string(),
    }
}

/// Reads a history in any supported format. Its lines end with a line feed.
///
/// # Errors
/// With the line, what was found, and what is allowed.
pub fn import(text: &str) -> Result<Imported, Error> {
    read(text.as_bytes(), false)
}

/// Like [`import`], from a decoder that gives whole characters. `single_key`: a pair in a Jepsen
/// history is a value, never `[KEY VALUE]`.
///
/// # Errors
/// Those of [`import`], also if the input cannot be read or is not text.
pub fn read(mut input: impl BufRead, single_key: bool) -> Result<Imported, Error> {
    parse(Source::new(&mut input, source::ITEM_BYTES)?, single_key)
}

fn parse(mut source: Source, single_key: bool) -> Result<Imported, Error> {
    if let Some(sheet) = sheet::Sheet::find(&mut source)? {
        return table::import(sheet, source);
    }
    let events = event::events(source)?;
    let mut imported = Imported { lines: events.lines(), ..Imported::default() };
    let calls = calls::calls(events, single_key, &mut imported.keys)?;
    model::convert(&calls, &mut imported)?;
    Ok(imported)
}
