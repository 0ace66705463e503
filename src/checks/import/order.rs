//! Holds the order of Jepsen's events against their `:time`.
//!
//! That refuses the logs of several clients one after the other: an operation must not seem to
//! follow one that began only after it had ended.

use super::Error;
use super::event::{Event, Kind};
use std::collections::BTreeMap;

/// The time and the line of an invocation.
type Start = (u64, usize);

#[derive(Default)]
pub struct Order {
    /// By client: the start of its open operation, and `latest` as it was then.
    open: BTreeMap<u32, (Start, Option<Start>)>,
    /// The latest start of an operation that has ended.
    latest: Option<Start>,
}

impl Order {
    pub fn check(&mut self, event: &Event<'_>, time: u64) -> Result<(), Error> {
        let Some(client) = event.client else { return Ok(()) };
        if event.kind == Kind::Invoke {
            self.open.insert(client, ((time, event.line), self.latest));
            return Ok(());
        }
        let Some((begun, before)) = self.open.remove(&client) else { return Ok(()) };
        self.latest = self.latest.max(Some(begun));
        let problem = match (begun, before) {
            ((start, line), _) if time < start => {
                format!("the operation ends at {time}, before it begins at {start}, on line {line}")
            }
            (_, Some((start, line))) if time < start => format!(
                "the operation ends at {time}, before that of line {line} begins at {start}; \
                 allowed: lines in the order of `:time`"
            ),
            _ => return Ok(()),
        };
        Err(Error::new(event.line, problem))
    }
}
