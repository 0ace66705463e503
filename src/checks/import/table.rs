//! The history of an experiment as a table: one line for each operation, for other programs, too.
//!
//! ```text
//!   client,key,operation,value,invoked_us,ended_us,outcome
//!   before,17,write,1,0,0,done
//!   3,17,read,1,1200,1630,done
//!   3,17,update,42,1631,2310,done          what client 3 made of the 1
//!   end,17,read,42,9000000,9000410,done    from one copy, after the load
//! ```
//!
//! A value is a number that stands for the bytes. Each is written once, so it also names the
//! version. In the tables of other programs, keys and values may be any text.

use super::sheet::{Cell, Sheet};
use super::source::Source;
use super::values::{Values, integer};
use super::{Error, Imported, within_limits, within_shape};
use crate::history::{Action, LAST_READER, LOADER, Operation, Outcome, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

/// The first line.
pub const HEADER: &str = "client,key,operation,value,invoked_us,ended_us,outcome";

const CLIENTS: [(&str, u32); 2] = [("before", LOADER), ("end", LAST_READER)];
const OUTCOMES: [(&str, Outcome); 3] =
    [("done", Outcome::Done), ("not_done", Outcome::NotDone), ("unknown", Outcome::Unknown)];

const JEPSEN_OUTCOMES: [(&str, Outcome); 3] =
    [("ok", Outcome::Done), ("fail", Outcome::NotDone), ("info", Outcome::Unknown)];

type ActionOf = fn(Value) -> Action;

/// With whether it is the write of a read-modify-write.
const OPERATIONS: [(&str, (ActionOf, bool)); 8] = [
    ("read", (Action::Read, false)),
    ("write", (Action::Write, false)),
    ("update", (Action::Write, true)),
    ("sibling", (Action::Sibling, false)),
    ("delete", (|_| Action::Delete, false)),
    ("increment", (|by| Action::Increment(by.0.cast_signed()), false)),
    ("get", (Action::Read, false)),
    ("put", (Action::Write, false)),
];

/// How scripts and databases spell a missing value.
const MISSING: [&str; 8] = ["", "nil", "null", "none", "nan", "na", "n/a", "\\N"];
/// From here on, spreadsheets round numbers and save them with an exponent.
const ROUNDED_FROM: u128 = 100_000_000_000;

/// Appends the line of an operation. Those that no load of an experiment has are left out:
/// compare-and-set, and values that grow.
pub fn append(text: &mut String, operation: &Operation) {
    let Operation { client, key, action, is_update, invoked_us, ended_us, outcome, .. } = operation;
    let (word, Value(value)) = match action {
        Action::Read(value) => ("read", *value),
        Action::Sibling(value) => ("sibling", *value),
        Action::Write(value) if *is_update => ("update", *value),
        Action::Write(value) => ("write", *value),
        Action::Delete => ("delete", Value::NOTHING),
        Action::Increment(by) => ("increment", Value(by.cast_unsigned())),
        Action::CompareAndSet { .. } | Action::Append(_) => return,
    };
    // Writing to a string cannot fail.
    let _ = match CLIENTS.iter().find(|(_, id)| id == client) {
        Some((name, _)) => write!(text, "{name}"),
        None => write!(text, "{client}"),
    };
    let outcome = OUTCOMES.iter().find(|(_, it)| it == outcome).map_or("", |(name, _)| name);
    let _ = writeln!(text, ",{key},{word},{value},{invoked_us},{ended_us},{outcome}");
}

pub(super) fn import(sheet: Sheet, source: Source) -> Result<Imported, Error> {
    let mut imported = Imported::default();
    let Imported { operations, values, keys, .. } = &mut imported;
    // For each row, whether its key is a position among the names, and not a small number.
    let mut are_named = Vec::new();
    let mut last_read = None;
    let (mut rows_by_key, mut most_rows) = (BTreeMap::<_, u32>::new(), 0);
    // Rows with the number 0, and whether some read spells a missing value differently.
    let (mut zeros, mut has_missing) = (Vec::new(), false);
    sheet.for_each(source, |cells| {
        let (mut operation, key) = (row(cells, values)?, cells[1]);
        let number = number(key)?.and_then(|it| it.try_into().ok());
        if key.text.is_empty() {
            return Err(key.error("a number or a name"));
        }
        operation.key = number.unwrap_or_else(|| keys.place(key.text));
        are_named.push(number.is_none());
        within_limits(key.line, are_named.len(), keys.bytes)?;
        let rows = rows_by_key.entry((operation.key, number.is_none())).or_default();
        *rows += 1;
        most_rows = most_rows.max(*rows as usize);
        within_shape(key.line, are_named.len(), most_rows, keys.count() + values.count())?;
        let place = Some((operation.client, operation.key, number, operation.invoked_us));
        last_read = match operation.action {
            Action::Sibling(_) if last_read != place => {
                let allowed = "directly behind the read that returned it";
                return Err(Error::unexpected(key.line, "sibling", allowed));
            }
            Action::Read(_) | Action::Sibling(_) => place,
            _ => None,
        };
        match operation.action {
            Action::Read(_) | Action::Sibling(_) if is_missing(cells[3]) => {
                has_missing |= operation.outcome == Outcome::Done
            }
            Action::Read(Value(0)) | Action::Sibling(Value(0)) | Action::Write(Value(0)) => {
                zeros.push(operations.len())
            }
            _ => {}
        }
        operations.push(operation);
        Ok(())
    })?;
    if are_named.contains(&true) {
        let numbered = operations.iter().zip(&are_named).filter(|(_, is_named)| !**is_named);
        let taken: BTreeSet<u32> = numbered.map(|(it, _)| it.key).collect();
        let numbers = keys.number((0..).filter(|it| !taken.contains(it)));
        let named = operations.iter_mut().zip(&are_named).filter(|(_, is_named)| **is_named);
        named.for_each(|(it, _)| it.key = numbers[it.key as usize]);
    }
    if has_missing {
        keep_zeros(operations, &zeros, values);
    }
    Ok(imported)
}

/// Makes 0 a value of its own on the keys to which it is written, except on counters.
fn keep_zeros(operations: &mut [Operation], rows: &[usize], values: &mut Values) {
    let increments = operations.iter().filter(|it| matches!(it.action, Action::Increment(_)));
    let counters: BTreeSet<u32> = increments.map(|it| it.key).collect();
    let writes = operations.iter().filter(|it| it.action == Action::Write(Value::NOTHING));
    let keys: BTreeSet<u32> = writes.map(|it| it.key).filter(|it| !counters.contains(it)).collect();
    for row in rows {
        let Operation { key, action, .. } = &mut operations[*row];
        if let Action::Read(value) | Action::Sibling(value) | Action::Write(value) = action
            && keys.contains(key)
        {
            *value = values.named(Value::of(b"'0"), "0");
        }
    }
}

/// All of an operation but its key.
fn row(cells: [Cell; 7], values: &mut Values) -> Result<Operation, Error> {
    let [client, _, operation, value, invoked, ended, outcome] = cells;
    let (action, is_update) = operation
        .word(&OPERATIONS)
        .ok_or_else(|| operation.error("read, sibling, write, update, delete, increment"))?;
    let number = number(value)?;
    let negative = number.filter(|it| *it < 0).and_then(|it| i64::try_from(it).ok());
    let action = action(
        match (number.and_then(|it| it.try_into().ok()), negative, action(Value::NOTHING)) {
            (Some(number), ..) => Value(number),
            (_, Some(number), _) => values.named(Value(number.cast_unsigned()), value.text),
            (.., Action::Increment(_)) => return Err(value.error("a whole number")),
            (.., Action::Write(_)) if is_missing(value) => {
                return Err(value.error("the value that was written"));
            }
            _ if is_missing(value) => Value::NOTHING,
            // The fingerprint of a single letter would be a small number.
            _ => values.named(Value::of(format!("'{}", value.text).as_bytes()), value.text),
        },
    );
    let client = match client.word(&CLIENTS) {
        Some(client) => client,
        None => whole(client, "the number of a client, `before` or `end`")?,
    };
    let known = outcome.word(&OUTCOMES).or_else(|| outcome.word(&JEPSEN_OUTCOMES));
    let outcome = known.ok_or_else(|| outcome.error("done, not_done, unknown"))?;
    let time = |cell| whole::<u64>(cell, "a whole number without thousands separators");
    let invoked_us = time(invoked)?;
    let ended_us =
        if outcome != Outcome::Done && is_missing(ended) { invoked_us } else { time(ended)? };
    if ended_us < invoked_us {
        return Err(ended.error(&format!("from invoked_us on, {invoked_us}")));
    }
    Ok(Operation {
        client,
        key: 0,
        action,
        version: None,
        is_update,
        invoked_us,
        ended_us,
        outcome,
    })
}

fn is_missing(cell: Cell) -> bool {
    MISSING.iter().any(|it| it.eq_ignore_ascii_case(cell.text))
}

fn whole<T: TryFrom<i128>>(cell: Cell, allowed: &str) -> Result<T, Error> {
    number(cell)?.and_then(|it| it.try_into().ok()).ok_or_else(|| cell.error(allowed))
}

/// None for text. Refuses a cell that a spreadsheet has damaged.
fn number(cell: Cell) -> Result<Option<i128>, Error> {
    let text = cell.text;
    if let Ok(number) = text.parse::<u64>() {
        return Ok(Some(number.into()));
    }
    if text == "#N/A" || text.starts_with('#') && text.ends_with(['!', '?', '#']) {
        return Err(cell.error("data, not the error of a spreadsheet formula"));
    }
    let Some(number) = integer(text) else { return Ok(None) };
    match text.split_once(['e', 'E']) {
        // A hash such as `12e4`.
        Some((_, exponent)) if !exponent.starts_with('+') => Ok(None),
        Some((mantissa, _)) => {
            let (size, digits) =
                (number.unsigned_abs(), mantissa.matches(char::is_numeric).count());
            if size >= ROUNDED_FROM && digits <= size.ilog10() as usize {
                return Err(cell.error("all digits; this number was rounded, so save it as text"));
            }
            Ok(Some(number))
        }
        // `2.000` may be two, or two thousand.
        None => Ok(Some(number)
            .filter(|it| !text.ends_with(".000") || !(1..1_000).contains(&it.unsigned_abs()))),
    }
}
