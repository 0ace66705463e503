//! A broken promise: the few operations that show it, and their timeline.

use crate::history::{Action, LAST_READER, LOADER, Operation, Outcome, Value};
use std::fmt::Write;

/// Columns between two instants of a timeline, and the most that all of them take.
const STEP: usize = 4;
const WIDTH: usize = 64;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// What is wrong with these operations, in a few words.
    pub reason: &'static str,
    /// Then values are numbers, and have no names.
    pub is_of_counter: bool,
    /// In the order of their invocation.
    pub window: Vec<Operation>,
}

/// How readers of a timeline know values and instants.
pub struct Names<'a> {
    pub value: &'a dyn Fn(Value) -> String,
    pub time: &'a dyn Fn(u64) -> String,
}

impl Violation {
    pub fn new(
        reason: &'static str,
        operations: &[Operation],
        places: impl IntoIterator<Item = usize>,
    ) -> Violation {
        // An answer is shown with all its values.
        let is_sibling = |it: &&Operation| matches!(it.action, Action::Sibling(_));
        let rows = |at: usize| at..=at + operations[at + 1..].iter().take_while(is_sibling).count();
        let mut places: Vec<usize> = places.into_iter().flat_map(rows).collect();
        places.sort_unstable();
        places.dedup();
        let window = places.into_iter().map(|place| operations[place]).collect();
        let is_of_counter = operations.iter().any(|it| matches!(it.action, Action::Increment(_)));
        Violation { reason, is_of_counter, window }
    }

    /// Draws one line for each operation:
    ///
    /// ```text
    ///   client 1  ├───┤              write 7  10…20 µs
    ///   client 2          ├───┤      write 8  30…40 µs
    ///   client 1                  │  read 7   50…50 µs
    /// ```
    pub fn timeline(&self, names: &Names) -> String {
        let mut instants: Vec<u64> =
            self.window.iter().flat_map(|it| [it.invoked_us, it.ended_us]).collect();
        instants.sort_unstable();
        instants.dedup();
        let step = (WIDTH / instants.len().max(1)).clamp(1, STEP);
        let column = |at_us| instants.partition_point(|instant| *instant < at_us) * step;
        let width = instants.len().saturating_sub(1) * step + 1;
        let number = |Value(number): Value| number.cast_signed().to_string();
        let value: &dyn Fn(Value) -> String =
            if self.is_of_counter { &number } else { names.value };
        let rows = self.window.iter().map(|operation| {
            let bar =
                bar(operation, column(operation.invoked_us), column(operation.ended_us), width);
            (client(operation.client), bar, text(operation, value))
        });
        let rows: Vec<(String, String, String)> = rows.collect();
        let longest = |texts: &mut dyn Iterator<Item = &String>| {
            texts.map(|text| text.chars().count()).max().unwrap_or_default()
        };
        let client_width = longest(&mut rows.iter().map(|row| &row.0));
        let text_width = longest(&mut rows.iter().map(|row| &row.2));
        let mut out = String::new();
        for ((client, bar, text), operation) in rows.iter().zip(&self.window) {
            let (from, to) = ((names.time)(operation.invoked_us), (names.time)(operation.ended_us));
            let _ = writeln!(
                out,
                "  {client:client_width$}  {bar:width$}  {text:text_width$}  {from} … {to}",
            );
        }
        out
    }
}

fn client(id: u32) -> String {
    match id {
        LOADER => "before".to_string(),
        LAST_READER => "at the end".to_string(),
        id => format!("client {id}"),
    }
}

/// From the start to the end, or open where the operation may still be done.
fn bar(operation: &Operation, start: usize, end: usize, width: usize) -> String {
    let space = " ".repeat(start);
    let line = |length: usize| "─".repeat(length);
    match (operation.outcome, end - start) {
        (Outcome::Unknown, _) => format!("{space}├{}", line(width - start - 1)),
        (_, 0) => format!("{space}│"),
        (_, length) => format!("{space}├{}┤", line(length - 1)),
    }
}

fn text(operation: &Operation, name: &dyn Fn(Value) -> String) -> String {
    let text = match operation.action {
        Action::Read(value) => format!("read {}", name(value)),
        Action::Sibling(value) => format!("and its sibling {}", name(value)),
        Action::Write(value) => format!("write {}", name(value)),
        Action::Delete => "delete".to_string(),
        Action::CompareAndSet { expected, new } => {
            format!("compare-and-set {} to {}", name(expected), name(new))
        }
        Action::Increment(amount) => format!("increment by {amount}"),
        Action::Append(suffix) => format!("append {}", name(Value::NOTHING.with(suffix))),
    };
    match operation.outcome {
        Outcome::Done => text,
        Outcome::NotDone => format!("{text}, refused"),
        Outcome::Unknown => format!("{text}, no answer"),
    }
}
