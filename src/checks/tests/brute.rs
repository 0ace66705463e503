//! Linearizability by its definition: tries every order.

use crate::{Action, Operation, Outcome, Value, Version};
use std::num::NonZeroU64;

/// The version of all writes without an answer.
const UNANSWERED: Option<Version> = Some(Version(NonZeroU64::MAX));

/// What a key holds.
#[derive(Clone, Copy, Debug, PartialEq)]
struct State {
    value: Value,
    version: Option<Version>,
}

/// Whether some order explains all answers.
pub fn is_linearizable(operations: &[Operation]) -> bool {
    is_part_linearizable(operations, false, operations)
}

/// The same for a part of a history. `continues`: whatever the key held before.
pub(crate) fn is_part_linearizable(part: &[Operation], continues: bool, all: &[Operation]) -> bool {
    let initial = State { value: Value::NOTHING, version: Some(Version::INITIAL) };
    let counts = |it: &&Operation| it.outcome == Outcome::Done || it.writes();
    let mut left: Vec<Operation> = part.iter().filter(counts).copied().collect();
    for operation in &mut left {
        // A value that was written once needs no version to be known.
        let is_known = |version: &Version| {
            *version == Version::INITIAL
                || all.iter().any(|it| it.writes() && it.version == Some(*version))
        };
        operation.version = match operation.version.filter(|_| repeats(operation.action, all)) {
            // What nobody acknowledged comes from a write without an answer.
            Some(version) => Some(version).filter(is_known).or(UNANSWERED),
            None if operation.outcome == Outcome::Unknown => UNANSWERED,
            None => None,
        };
    }
    complete((!continues).then_some(initial), &mut left)
}

/// Whether several writes have left the value that an operation shows or leaves.
fn repeats(action: Action, operations: &[Operation]) -> bool {
    let value = |action| match action {
        Action::Read(value) | Action::Sibling(value) | Action::Write(value) => Some(value),
        Action::CompareAndSet { new, .. } => Some(new),
        Action::Delete => Some(Value::NOTHING),
        Action::Increment(_) | Action::Append(_) => None,
    };
    let writes = operations.iter().filter(|it| it.writes() && value(it.action) == value(action));
    writes.count() + usize::from(value(action) == Some(Value::NOTHING)) > 1
}

fn complete(state: Option<State>, left: &mut Vec<Operation>) -> bool {
    if left.iter().all(|operation| operation.outcome != Outcome::Done) {
        return true;
    }
    for at in 0..left.len() {
        let next = left[at];
        let is_first =
            left.iter().all(|other| other.outcome != Outcome::Done || !other.precedes(&next));
        let Some(after) = apply(next, state).filter(|_| is_first) else { continue };
        left.remove(at);
        let found = complete(after, left);
        left.insert(at, next);
        if found {
            return true;
        }
    }
    false
}

fn apply(operation: Operation, state: Option<State>) -> Option<Option<State>> {
    let left = |value| Some(Some(State { value, version: operation.version }));
    let holds = |expected: Value| state.is_none_or(|state| state.value == expected);
    match operation.action {
        Action::Read(value) | Action::Sibling(value) => {
            let versions = (state.and_then(|state| state.version), operation.version);
            let agrees = !matches!(versions, (Some(held), Some(shown)) if held != shown);
            (holds(value) && agrees)
                .then(|| state.or(Some(State { value, version: operation.version })))
        }
        Action::Write(value) => left(value),
        Action::Delete => left(Value::NOTHING),
        Action::CompareAndSet { expected, new } => holds(expected).then(|| left(new))?,
        Action::Increment(amount) => {
            let add = |state: State| Value(state.value.0.wrapping_add_signed(amount));
            Some(state.map(|state| State { value: add(state), version: None }))
        }
        Action::Append(suffix) => {
            let grown = |state: State| State { value: state.value.with(suffix), version: None };
            Some(state.map(grown))
        }
    }
}
