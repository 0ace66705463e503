//! What the operations of one key do to its state, as the search sees them.

use crate::contents::{Contents, NONE};
use crate::history::{Action, Operation, Outcome, Suffix, Value};

/// An operation as a function of the state: the content that a register has, or the number of a
/// counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Step {
    Read(u64),
    Write(u64),
    /// Needs a state from `first` to `last`.
    Swap {
        first: u64,
        last: u64,
        new: u64,
    },
    Add(u64),
    Append(Suffix),
}

impl Step {
    /// The state after it. None if it is impossible in this state. A state of None is any state.
    pub fn apply(self, state: Option<u64>) -> Option<Option<u64>> {
        match self {
            Step::Read(found) => state.is_none_or(|state| state == found).then_some(Some(found)),
            Step::Write(new) => Some(Some(new)),
            Step::Swap { first, last, new } => {
                state.is_none_or(|state| (first..=last).contains(&state)).then_some(Some(new))
            }
            Step::Add(amount) => Some(state.map(|state| state.wrapping_add(amount))),
            Step::Append(suffix) => Some(state.map(|state| Value(state).with(suffix).0)),
        }
    }

    /// The states of which it needs one.
    pub fn needs(self) -> Option<(u64, u64)> {
        match self {
            Step::Read(state) => Some((state, state)),
            Step::Swap { first, last, .. } => Some((first, last)),
            Step::Write(_) | Step::Add(_) | Step::Append(_) => None,
        }
    }

    /// The one state that it needs.
    pub(crate) fn needs_just(self) -> Option<u64> {
        self.needs().filter(|(first, last)| first == last).map(|(state, _)| state)
    }

    /// The state that it always leaves.
    pub fn makes(self) -> Option<u64> {
        match self {
            Step::Write(state) | Step::Swap { new: state, .. } => Some(state),
            Step::Read(_) | Step::Add(_) | Step::Append(_) => None,
        }
    }
}

/// A step, and when it may be taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Timed {
    pub step: Step,
    pub start: u64,
    pub end: u64,
}

/// The steps of one key.
#[derive(Debug, Default)]
pub struct Steps {
    /// Done, in the order of their start.
    pub required: Vec<Timed>,
    /// With an unknown outcome, in the order of their effect and then of their start.
    pub optional: Vec<Timed>,
    /// How many states of a register there are; they are numbered from 0. None: any number may be a
    /// state.
    pub states: Option<usize>,
    /// None: it may have been any.
    pub initial: Option<u64>,
}

impl Steps {
    /// The steps of a counter or of a value that grows.
    pub fn of_numbers(operations: &[Operation]) -> Steps {
        let step = |operation: &Operation| match operation.action {
            Action::Read(value) | Action::Sibling(value) => Step::Read(value.0),
            Action::Write(value) => Step::Write(value.0),
            Action::Delete => Step::Write(Value::NOTHING.0),
            Action::CompareAndSet { expected, new } => {
                Step::Swap { first: expected.0, last: expected.0, new: new.0 }
            }
            Action::Increment(amount) => Step::Add(amount.cast_unsigned()),
            Action::Append(suffix) => Step::Append(suffix),
        };
        Steps {
            initial: Some(Value::NOTHING.0),
            ..Steps::new(operations, |place| step(&operations[place]))
        }
    }

    /// The steps of a register.
    pub(crate) fn of_contents(operations: &[Operation], contents: &Contents) -> Steps {
        let mut steps =
            Steps::new(operations, |place| match (contents.found[place], contents.left[place]) {
                (found, NONE) => Step::Read(found.into()),
                (NONE, left) => Step::Write(left.into()),
                (found, left) => Step::Swap {
                    first: found.into(),
                    last: contents.last_equal(found).into(),
                    new: left.into(),
                },
            });
        steps.states = Some(contents.len());
        steps.initial = Some(contents.initial().into());
        steps.drop_unseen(contents.len());
        steps
    }

    fn new(operations: &[Operation], step: impl Fn(usize) -> Step) -> Steps {
        let mut steps = Steps::default();
        for (place, operation) in operations.iter().enumerate() {
            let (start, end) = (operation.invoked_us, operation.ended_us);
            match operation.outcome {
                Outcome::Done => {
                    steps.required.push(Timed { step: step(place), start, end });
                }
                Outcome::Unknown if operation.writes() => {
                    steps.optional.push(Timed { step: step(place), start, end: u64::MAX });
                }
                Outcome::Unknown | Outcome::NotDone => {}
            }
        }
        steps.optional.sort_unstable();
        steps
    }

    /// Drops writes without an answer that nobody saw: they need not have happened.
    fn drop_unseen(&mut self, states: usize) {
        let mut is_seen = vec![false; states];
        let all = self.required.iter().chain(&self.optional);
        mark(&mut is_seen, all.filter_map(|it| it.step.needs()));
        self.optional.retain(|it| it.step.makes().is_some_and(|state| is_seen[state as usize]));
    }
}

/// Marks all states in these ranges. Many are equal.
pub fn mark(marks: &mut [bool], ranges: impl Iterator<Item = (u64, u64)>) {
    let mut ranges: Vec<(u64, u64)> = ranges.collect();
    ranges.sort_unstable();
    ranges.dedup();
    ranges.into_iter().for_each(|(first, last)| marks[first as usize..=last as usize].fill(true));
}
