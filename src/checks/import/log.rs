//! Events as lines: Jepsen's `history.txt` and `jepsen.log`.
//!
//! ```text
//!   3   :info   :write   7   an error, printed as it is
//!   2026-01-31 23:59:59,000{GMT}  INFO  [jepsen worker 3] jepsen.print: 3  :invoke  :write  7
//! ```

use super::Error;
use super::edn::{Form, Reader};
use super::event::{Event, Events, client, kind};
use super::source::Source;

const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];

#[derive(Clone, Copy, PartialEq)]
pub enum Format {
    History,
    Log,
    /// A log that was written with `--logging-json`.
    JsonLog,
}

/// The kind of log that begins with this text, if it is one.
pub fn format(text: &str) -> Option<Format> {
    let first = text.trim_start().lines().next().filter(|it| it.starts_with('{'));
    if first.and_then(plain).is_some() {
        return Some(Format::JsonLog);
    }
    let has_logger = LOGGERS.iter().any(|it| text.contains(it));
    (has_logger && text.lines().any(|it| logged(it).is_some())).then_some(Format::Log)
}

/// The event in a line of a log. The same loggers also print other messages.
fn logged(line: &str) -> Option<&str> {
    LOGGERS.iter().find_map(|logger| {
        let (_, rest) = line.split_once(logger)?;
        let message = rest.strip_prefix(':').unwrap_or(rest).trim_start().trim_start_matches("- ");
        is_event(message).then_some(message)
    })
}

fn is_event(line: &str) -> bool {
    let mut words = line.split_whitespace();
    let Some((first, second)) = words.next().zip(words.next()) else { return false };
    second.starts_with(':') && (first.parse::<u64>().is_ok() || first == ":nemesis")
}

/// An entry of a JSON log as a line of a plain one.
fn plain(line: &str) -> Option<String> {
    let entry: serde_json::Value = serde_json::from_str(line).ok()?;
    let message = entry["message"].as_str()?.lines().next().unwrap_or_default();
    Some(format!("{}: {message}\n", entry["logger_name"].as_str()?))
}

pub fn events(mut source: Source, format: Format) -> Result<Events, Error> {
    let (mut events, mut may_continue) = (Events::default(), false);
    while let Some(line) = source.rest().split_inclusive('\n').next() {
        let (number, bytes) = (source.line(), line.len());
        source.admit(bytes)?;
        let converted = (format == Format::JsonLog).then(|| plain(line)).flatten();
        let text = match format {
            _ if line.trim().is_empty() => None,
            Format::History => Some(line),
            Format::Log => logged(line),
            Format::JsonLog => {
                let no_entry = || Error::unexpected(number, line.trim_end(), "a JSON log entry");
                logged(converted.as_ref().ok_or_else(no_entry)?)
            }
        };
        if let Some(text) = text.filter(|it| !may_continue || is_event(it))
            && let Some((event, has_error)) = event(text, number)?
        {
            may_continue = has_error;
            events.push(&event)?;
        }
        source.pass(bytes)?;
    }
    Ok(events)
}

/// None for a comment. Also returns whether an error follows the value: it may have several lines.
fn event(line: &str, number: usize) -> Result<Option<(Event<'_>, bool)>, Error> {
    let mut reader = Reader::of(line, number, false);
    if reader.peek().is_none() {
        return Ok(None);
    }
    let mut next = || match reader.peek() {
        Some(_) => reader.form(),
        None if !line.ends_with('\n') => Err(Error::cut(number)),
        None => Err(Error::unexpected(number, line.trim_end(), "CLIENT :TYPE :FUNCTION VALUE")),
    };
    let (client, name, function) = (client(&next()?)?, next()?, next()?);
    // The nemesis prints any Java object.
    let value = if client.is_some() { next()? } else { Form::word("nil", number) };
    if reader.rest().is_empty() && !value.is_nil() && !line.ends_with([']', ')', '}', '"']) {
        let problem = "unexpected end of file; if the value is complete, add a line break";
        return Err(Error::new(number, problem.to_string()));
    }
    let has_error = reader.rest().starts_with('\t') || !reader.rest().trim().is_empty();
    let event = Event { line: number, client, kind: kind(&name)?, function, key: None, value };
    Ok(Some((event, has_error)))
}
