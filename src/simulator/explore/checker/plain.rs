//! The history of a linearizable key without expiry and atomic operations, for the checker of
//! experiments. That needs no search if each value is written once.

use super::atomics::Verdict;
use crate::scenario::SentRequest;
use bytes::Bytes;
use quorate_api::{self as api, Failure, Reply};
use quorate_checks::linearizable;
use quorate_checks::{Action, Names, Operation, Outcome, Value, Version};
use quorate_protocol::ClientTag;
use quorate_strategies::conflict::Answer;
use std::collections::BTreeMap;
use std::ops::Range;

/// The most states that a search visits. Most need far fewer.
const BUDGET: usize = 100_000;

#[derive(Default)]
pub struct PlainHistory {
    /// Each with the checker's sequence at its request and its reply.
    operations: Vec<(Operation, Range<u64>)>,
    /// The position of each request.
    positions: BTreeMap<ClientTag, usize>,
    /// The value of each version that clients know. None for a counter, because only a read tells
    /// its value.
    values: BTreeMap<Bytes, Option<Value>>,
    /// The text of each written value, for error messages.
    texts: BTreeMap<Value, String>,
}

impl PlainHistory {
    fn name(&self, value: Value) -> String {
        self.texts.get(&value).cloned().unwrap_or_else(|| match value {
            Value::NOTHING => "nothing".to_string(),
            Value(number) => number.cast_signed().to_string(),
        })
    }

    fn action(&self, sent: &SentRequest) -> Action {
        let new = match &sent.request.operation {
            api::Operation::Get
            | api::Operation::GetNewest
            | api::Operation::Set(_)
            | api::Operation::Atomic(_)
            | api::Operation::Sum(_) => {
                return Action::Read(Value::NOTHING);
            }
            api::Operation::Increment(by) => return Action::Increment(*by),
            api::Operation::Put { value, .. } => checker_value(value),
            api::Operation::Scan(_) | api::Operation::Restore(_) => {
                unreachable!("a scan is checked as gets, and a restore by the full model")
            }
            api::Operation::Guarded(_) => unreachable!("no scenario has a guard"),
            api::Operation::Delete => Value::NOTHING,
        };
        // An unknown version matches no value. An empty version means that the key has no value.
        let expected = sent.context.as_ref().and_then(|version| {
            self.values.get(version).copied().unwrap_or_else(|| Some(Value::of(version)))
        });
        match expected {
            Some(expected) => Action::CompareAndSet { expected, new },
            None if sent.request.operation == api::Operation::Delete => Action::Delete,
            None => Action::Write(new),
        }
    }
}

/// The number in a value, or a hash of the value if it is not a number.
fn checker_value(value: &Bytes) -> Value {
    let parsed = std::str::from_utf8(value).ok().and_then(|text| text.parse::<i64>().ok());
    parsed.map_or_else(|| Value::of(value), |number| Value(number.cast_unsigned()))
}

impl PlainHistory {
    pub fn was_busy(&self, since_us: u64) -> bool {
        let mut all = self.operations.iter().map(|it| it.0);
        all.any(|it| it.outcome == Outcome::Unknown || it.ended_us >= since_us)
    }

    pub fn sent(&mut self, sent: &SentRequest, sequence: u64) {
        if let api::Operation::Put { value, .. } = &sent.request.operation {
            self.texts.insert(checker_value(value), String::from_utf8_lossy(value).into_owned());
        }
        self.positions.insert(sent.tag, self.operations.len());
        let operation = Operation {
            // Linearizability needs no sessions, so each request is a client of its own.
            client: sent.tag as u32,
            key: 0,
            action: self.action(sent),
            version: None,
            is_update: false,
            invoked_us: sent.at_us,
            ended_us: sent.at_us,
            outcome: Outcome::Unknown,
        };
        self.operations.push((operation, sequence..u64::MAX));
    }

    pub fn replied(&mut self, tag: ClientTag, (now_us, sequence): (u64, u64), reply: &Reply) {
        let Some(position) = self.positions.get(&tag) else { return };
        let (mut operation, during) = self.operations[*position].clone();
        (operation.ended_us, operation.outcome) = (now_us, Outcome::Done);
        let mut read = |answer: &Answer| {
            let shown = answer.values.first();
            let value = shown.map_or(Value::NOTHING, |shown| checker_value(&shown.payload.value));
            operation.action = Action::Read(value);
            operation.version = shown.map(|shown| Version::of(&shown.version.0));
            self.values.insert(answer.context.clone(), Some(value));
        };
        match reply {
            Reply::Read(answer) => read(answer),
            Reply::Sum(stored) => read(stored),
            Reply::Written { context, .. } => {
                operation.version = Some(Version::of(context));
                let new = match operation.action {
                    Action::Write(new) | Action::CompareAndSet { new, .. } => Some(new),
                    Action::Delete => Some(Value::NOTHING),
                    _ => None,
                };
                self.values.insert(context.clone(), new);
            }
            // The error has the key's current version, so this is a read of that version.
            Reply::Failed(Failure::OtherVersion { context }) => {
                match self.values.get(context).copied().flatten() {
                    Some(value) => operation.action = Action::Read(value),
                    None => operation.outcome = Outcome::NotDone,
                }
            }
            Reply::Failed(failure) => {
                operation.outcome = match failure.outcome() {
                    api::Outcome::NotDone => Outcome::NotDone,
                    api::Outcome::Unknown => Outcome::Unknown,
                };
            }
        }
        self.operations[*position] = (operation, during.start..sequence);
    }

    /// Judges it up to that value of the checker's sequence. None: the budget does not suffice.
    pub fn judge(&self, until: u64) -> Option<Verdict> {
        let clip = |(it, during): &(Operation, Range<u64>)| match it.outcome {
            Outcome::Done if during.end >= until => Operation { outcome: Outcome::Unknown, ..*it },
            _ => *it,
        };
        let sent = self.operations.iter().filter(|it| it.1.start < until);
        let mut operations = Vec::from_iter(sent.map(clip));
        // The reads of a scan are added when its reply comes.
        operations.sort_by_key(|operation| operation.invoked_us);
        match linearizable::judge(&operations, BUDGET) {
            linearizable::Verdict::Linearizable => Some(Verdict::Linearizable),
            linearizable::Verdict::Undecided => None,
            linearizable::Verdict::Violated(found) => {
                let names = Names { value: &|value| self.name(value), time: &|us| us.to_string() };
                let why = format!("{}\n{}", found.reason, found.timeline(&names));
                let answered = found.window.iter().filter(|it| it.outcome != Outcome::Unknown);
                let last = answered.max_by_key(|it| it.ended_us);
                Some(Verdict::Violated(why, last.map(|it| it.client.into())))
            }
        }
    }
}
