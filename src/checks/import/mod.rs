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

mod edn;
mod event;
pub mod table;
#[cfg(test)]
mod tests;

use crate::history::{Action, LOADER, Operation, Outcome, Suffix, Value};
use edn::Form;
use event::{Event, Kind};
use std::collections::BTreeMap;

/// What is wrong with a file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {problem}")]
pub struct Error {
    pub line: usize,
    pub problem: String,
}

impl Error {
    fn new(line: usize, problem: String) -> Error {
        Error { line, problem }
    }

    fn cut(line: usize) -> Error {
        Error::new(line, "unexpected end of file in the item that starts here".to_string())
    }

    fn unexpected(line: usize, found: &str, allowed: &str) -> Error {
        Error::new(line, format!("found `{}`; allowed: {allowed}", shorten(found)))
    }
}

/// A history, and the names of what is only a number in it. In a table of ours numbers are names.
#[derive(Debug)]
pub struct Imported<'a> {
    pub operations: Vec<Operation>,
    keys: Vec<&'a str>,
    values: BTreeMap<Value, &'a str>,
    /// The line of each event. None in a table.
    lines: Vec<usize>,
}

impl<'a> Imported<'a> {
    /// Whether it was a table of ours, which says itself what was there before.
    pub fn is_table(&self) -> bool {
        self.lines.is_empty()
    }

    /// Lets each key of a history of others hold a value before the first event.
    pub fn start_with(&mut self, text: &'a str) {
        let content = if text == "nil" { "" } else { text.trim_matches('"') };
        let value = Value::of(content.as_bytes());
        self.values.entry(value).or_insert(text);
        let loaded = |key| Operation {
            client: LOADER,
            key,
            action: Action::Write(value),
            version: None,
            is_update: false,
            invoked_us: 0,
            ended_us: 0,
            outcome: Outcome::Done,
        };
        let keys = (0..self.keys.len() as u32).filter(|_| value != Value::NOTHING);
        self.operations.extend(keys.map(loaded));
    }

    /// Empty where the history has a single key without a name.
    pub fn key(&self, key: u32) -> String {
        self.keys.get(key as usize).map_or_else(|| key.to_string(), |name| name.to_string())
    }

    pub fn value(&self, value: Value) -> String {
        if self.is_table() {
            return value.to_string();
        }
        let text = self.values.get(&value).copied();
        text.filter(|_| value != Value::NOTHING).map_or("nothing".to_string(), shorten)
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
    const LONGEST: usize = 40;
    match text.char_indices().nth(LONGEST) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_string(),
    }
}

/// Reads a history of registers: one, or one for each key.
///
/// # Errors
/// With the line, what was found, and what is allowed.
pub fn import(text: &str) -> Result<Imported<'_>, Error> {
    if table::is_table(text) {
        let (keys, values, lines) = Default::default();
        return Ok(Imported { operations: table::read(text)?, keys, values, lines });
    }
    let events = event::events(text)?;
    in_order_of_time(&events)?;
    let mut importer = Importer {
        imported: Imported {
            operations: Vec::with_capacity(events.len() / 2),
            keys: Vec::new(),
            values: BTreeMap::new(),
            lines: events.iter().map(|event| event.line).collect(),
        },
        keys: BTreeMap::new(),
        open: BTreeMap::new(),
    };
    for (at, event) in (1..).zip(&events) {
        match event.client {
            Some(client) if event.kind == Kind::Invoke => importer.begin(at, client, event)?,
            Some(client) => importer.end(at, client, event)?,
            None => {}
        }
    }
    importer.all_or_none_have_keys()?;
    Ok(importer.imported)
}

/// Refuses the logs of several clients one after the other: an operation must not seem to follow
/// one that, by its `:time`, began only after it had ended.
fn in_order_of_time(events: &[Event<'_>]) -> Result<(), Error> {
    // By client: when its open operation began, and the latest one that had ended before that line.
    let (mut open, mut latest) = (BTreeMap::new(), None);
    for event in events.iter().filter(|event| event.client.is_some()) {
        let Some(time) = event.time else { continue };
        if event.kind == Kind::Invoke {
            open.insert(event.client, ((time, event.line), latest));
        } else if let Some((begun, before)) = open.remove(&event.client) {
            if let Some((start, line)) = before.filter(|(start, _)| time < *start) {
                let problem = format!(
                    "the operation ends at {time}, before that of line {line} begins at {start}; \
                     allowed: lines in the order of `:time`"
                );
                return Err(Error::new(event.line, problem));
            }
            latest = latest.max(Some(begun));
        }
    }
    Ok(())
}

struct Importer<'a> {
    imported: Imported<'a>,
    keys: BTreeMap<&'a str, u32>,
    /// The operation that each client has begun, and its invocation.
    open: BTreeMap<u32, (usize, Event<'a>)>,
}

impl<'a> Importer<'a> {
    fn begin(&mut self, at: u64, client: u32, event: &Event<'a>) -> Result<(), Error> {
        let place = self.imported.operations.len();
        if let Some((_, open)) = self.open.insert(client, (place, event.clone())) {
            let problem = format!(
                "client {client} begins an operation, but that of line {} has not ended",
                open.line
            );
            return Err(Error::new(event.line, problem));
        }
        let (key, value) = split(event);
        let action = self.action(event, value.as_ref())?;
        let key = self.key(key.map_or("", |key| key.content()));
        self.imported.operations.push(Operation {
            client,
            key,
            action,
            version: None,
            is_update: false,
            invoked_us: at,
            ended_us: self.imported.lines.len() as u64 + 1,
            outcome: Outcome::Unknown,
        });
        Ok(())
    }

    /// Otherwise those without one would be judged as a register of their own.
    fn all_or_none_have_keys(&self) -> Result<(), Error> {
        let Imported { operations, lines, .. } = &self.imported;
        let counts =
            |it: &&Operation| it.outcome == Outcome::Done || !matches!(it.action, Action::Read(_));
        let has_key = |it: &&Operation| self.keys.get("") != Some(&it.key);
        let line = |it: &Operation| lines[it.invoked_us as usize - 1];
        let without = operations.iter().filter(counts).find(|it| !has_key(it));
        let Some((with, without)) = operations.iter().find(has_key).zip(without) else {
            return Ok(());
        };
        let problem = format!(
            "the operation has no key, but that of line {} has; allowed: `:key`, or [KEY VALUE], \
             with `nil` for a delete",
            line(with)
        );
        Err(Error::new(line(without), problem))
    }

    fn key(&mut self, name: &'a str) -> u32 {
        let next = self.keys.len() as u32;
        let index = *self.keys.entry(name).or_insert(next);
        if index == next {
            self.imported.keys.push(name);
        }
        index
    }

    fn end(&mut self, at: u64, client: u32, event: &Event<'a>) -> Result<(), Error> {
        let Some((place, begun)) = self.open.remove(&client) else {
            let problem = format!("client {client} ends an operation that it has not begun");
            return Err(Error::new(event.line, problem));
        };
        if event.function != begun.function {
            let allowed = format!("{}, as it began on line {}", begun.function, begun.line);
            return Err(Error::unexpected(event.line, event.function, &allowed));
        }
        if let (Some(end), Some(start)) = (event.time, begun.time)
            && end < start
        {
            let problem = format!(
                "the operation ends at {end}, before it begins at {start}, on line {}",
                begun.line
            );
            return Err(Error::new(event.line, problem));
        }
        let returned = match event.kind {
            Kind::Ok => Some(self.action(event, split(event).1.as_ref())?),
            _ => None,
        };
        // A read may begin with `nil`, and name its key only with its result.
        match [&begun, event].map(|it| split(it).0.map(|key| key.content())) {
            [None, Some(key)] => self.imported.operations[place].key = self.key(key),
            [Some(first), Some(key)] if key != first && event.kind == Kind::Ok => {
                let allowed = format!("the key {first}, as it began on line {}", begun.line);
                return Err(Error::unexpected(event.line, key, &allowed));
            }
            _ => {}
        }
        let operation = &mut self.imported.operations[place];
        let is_other = |it: &Action| !matches!(it, Action::Read(_)) && *it != operation.action;
        if let Some(found) = split(event).1.filter(|it| !it.is_nil())
            && returned.as_ref().is_some_and(is_other)
        {
            let allowed = format!("the value with which it began on line {}", begun.line);
            return Err(Error::unexpected(event.line, found.text, &allowed));
        }
        operation.ended_us = at;
        operation.outcome = match event.kind {
            Kind::Ok => Outcome::Done,
            Kind::Fail => Outcome::NotDone,
            Kind::Info | Kind::Invoke => Outcome::Unknown,
        };
        if let (Action::Read(_), Some(returned)) = (operation.action, returned) {
            operation.action = returned;
        }
        Ok(())
    }

    fn action(&mut self, event: &Event<'a>, value: Option<&Form<'a>>) -> Result<Action, Error> {
        let unexpected = |found: &str, allowed| Err(Error::unexpected(event.line, found, allowed));
        let found = value.map_or("nil", |value| value.text);
        Ok(match event.function {
            ":read" | ":get" => Action::Read(self.value(value)?),
            ":write" | ":put" => Action::Write(self.value(value)?),
            ":delete" => Action::Delete,
            ":cas" => match value.and_then(Form::pair) {
                Some((expected, new)) => Action::CompareAndSet {
                    expected: self.value(Some(expected))?,
                    new: self.value(Some(new))?,
                },
                None => return unexpected(found, "[EXPECTED NEW]"),
            },
            ":append" if found.starts_with('"') => {
                self.value(value)?;
                Action::Append(Suffix::of(value.map_or("", Form::content).as_bytes()))
            }
            ":append" => return unexpected(found, "a string"),
            other => return unexpected(other, ":read, :write, :cas, :get, :put, :append, :delete"),
        })
    }

    fn value(&mut self, form: Option<&Form<'a>>) -> Result<Value, Error> {
        let Some(form) = form.filter(|form| !form.is_nil()) else { return Ok(Value::NOTHING) };
        let value = Value::of(form.content().as_bytes());
        match self.imported.values.insert(value, form.text) {
            Some(other) if other.len() != form.text.len() => {
                let allowed = format!("this or `{}`, which cannot be told apart", shorten(other));
                Err(Error::unexpected(form.line, form.text, &allowed))
            }
            _ => Ok(value),
        }
    }
}

/// The key and the value. Jepsen writes both as one vector where it tests several keys.
fn split<'a>(event: &Event<'a>) -> (Option<Form<'a>>, Option<Form<'a>>) {
    let value = event.value.as_ref();
    let pair = value.and_then(Form::pair);
    let keyed = pair.filter(|(_, value)| event.function != ":cas" || value.pair().is_some());
    match keyed {
        Some((key, value)) if event.key.is_none() => (Some(key.clone()), Some(value.clone())),
        _ => (event.key.clone(), event.value.clone()),
    }
}
