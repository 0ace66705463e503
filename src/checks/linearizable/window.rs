//! Finds the smallest part of a history that no order explains.
//!
//! ```text
//!   ├────────────────────── all operations ────────────────────────┤
//!   ├──────────── up to the first end that is wrong ───┤
//!                   ├── from the latest start on that is wrong, ───┤
//!                       whatever the key may have held before
//!                     without the operations that do not matter
//! ```
//!
//! Each cut keeps this: if there is an order for all operations, there is one for the window. So
//! what is wrong with the window is wrong with the history.

use super::decide;
use super::search::Answer;
use crate::history::{Action, Operation, Outcome, Value};
use crate::violation::Violation;

/// Acknowledged writes from before the window that may have taken effect in it: up to so many, all
/// possibilities are tried.
const EARLY_MAX: usize = 4;

/// A window that stays as it is.
const LARGE: usize = 500;

/// How many starts are tried.
const STARTS: usize = 4;

/// Configurations for each attempt. A small window needs few, and there are many attempts.
const BUDGET: usize = 10_000;

#[derive(Clone)]
pub struct Window<'a> {
    operations: &'a [Operation],
    places: Vec<usize>,
    from_us: u64,
    until_us: u64,
    /// There was something before it.
    continues: bool,
    accumulates: bool,
}

impl<'a> Window<'a> {
    pub fn new(operations: &'a [Operation], places: Vec<usize>) -> Window<'a> {
        let (from_us, until_us) = (0, u64::MAX);
        let accumulates = operations.iter().any(Operation::accumulates);
        Window { operations, places, from_us, until_us, continues: false, accumulates }
    }

    /// The smallest window that was found, of one that is wrong.
    pub fn shrunk(mut self) -> Window<'a> {
        let mut ends: Vec<u64> = self.done().map(|it| it.ended_us).collect();
        ends.sort_unstable();
        let until = |until_us| Window { until_us, ..self.clone() };
        let right = ends.partition_point(|end| !until(*end).is_wrong());
        self = until(ends.get(right).copied().unwrap_or(u64::MAX));

        let starts: Vec<u64> = self.done().map(|it| it.invoked_us).collect();
        let from = |from_us| Window { from_us, continues: true, ..self.clone() };
        let wrong = starts.partition_point(|start| from(*start).is_wrong());
        // A later start may leave more that matters.
        let latest = starts[wrong.saturating_sub(STARTS)..wrong].iter().rev();
        let windows = latest.map(|start| from(*start).without_needless());
        windows.min_by_key(|window| window.places.len()).unwrap_or_else(|| self.without_needless())
    }

    /// Drops operations in ever smaller pieces, while the rest stays wrong.
    fn without_needless(mut self) -> Window<'a> {
        let visible = |place: &usize| self.clipped(*place).is_some();
        self.places = self.places.iter().copied().filter(visible).collect();
        let mut size = match self.places.len() {
            // That would take too long.
            LARGE.. => 0,
            count => count.div_ceil(2),
        };
        while size > 0 {
            let before = self.places.len();
            let mut at = 0;
            while at < self.places.len() {
                let mut rest = self.clone();
                let dropped: Vec<usize> =
                    rest.places.drain(at..(at + size).min(self.places.len())).collect();
                match rest.can_do_without(&dropped) && rest.is_wrong() {
                    true => self = rest,
                    false => at += size,
                }
            }
            // With single operations, until nothing changes.
            let repeats = size == 1 && self.places.len() < before;
            size = if repeats { 1 } else { size / 2 };
        }
        self
    }

    /// Whether an order without the dropped operations follows from an order with them.
    fn can_do_without(&self, dropped: &[usize]) -> bool {
        let rest: Vec<Operation> =
            self.places.iter().map(|place| self.operations[*place]).collect();
        dropped.iter().all(|place| {
            let operation = self.operations[*place];
            !operation.writes() || !self.matters(operation, &rest)
        })
    }

    /// Where values accumulate, each write changes what all later reads show.
    fn matters(&self, write: Operation, to: &[Operation]) -> bool {
        self.accumulates || is_seen(write, to)
    }

    /// A window may have millions of operations, so it is copied as rarely as possible.
    fn is_wrong(&self) -> bool {
        let mut rest = Vec::with_capacity(self.places.len());
        rest.extend(self.places.iter().filter_map(|place| self.clipped(*place)));
        let is_early = |it: &Operation| it.outcome == Outcome::Done && it.invoked_us < self.from_us;
        let early = rest.iter().copied().filter(|it| is_early(it) && self.matters(*it, &rest));
        let mut early = Vec::from_iter(early);
        rest.retain(|it| !is_early(it));
        if early.len() > EARLY_MAX {
            rest.extend(early.drain(..).map(|it| Operation { outcome: Outcome::Unknown, ..it }));
        }
        let is_wrong = |operations: &mut [Operation]| {
            if !operations.is_sorted_by_key(|it| it.invoked_us) {
                operations.sort_by_key(|it| it.invoked_us);
            }
            decide(operations, self.continues, BUDGET) == Answer::NotLinearizable
        };
        // Each of them took effect before the window or in it.
        is_wrong(&mut rest)
            && (1u32..1 << early.len()).all(|within| {
                let within = (0..).zip(&early).filter(|(bit, _)| within >> bit & 1 == 1);
                is_wrong(&mut Vec::from_iter(within.map(|it| it.1).chain(&rest).copied()))
            })
    }

    /// What is certain of an operation within the window. One that ends later may have taken effect
    /// or not.
    fn clipped(&self, place: usize) -> Option<Operation> {
        let operation = self.operations[place];
        let is_done = operation.outcome == Outcome::Done;
        if operation.invoked_us > self.until_us || (is_done && operation.ended_us < self.from_us) {
            return None;
        }
        match is_done && operation.ended_us <= self.until_us {
            true if operation.invoked_us >= self.from_us || operation.writes() => Some(operation),
            false if operation.writes() => {
                Some(Operation { outcome: Outcome::Unknown, ..operation })
            }
            _ => None,
        }
    }

    fn done(&self) -> impl Iterator<Item = Operation> + '_ {
        let clipped = self.places.iter().filter_map(|place| self.clipped(*place));
        clipped.filter(|operation| operation.outcome == Outcome::Done)
    }

    /// The operations, and in a few words what is wrong with them.
    pub fn explained(self) -> Violation {
        let shown = match self.places[..] {
            [place] => match self.operations[place].action {
                Action::Read(value) => Some(value),
                _ => None,
            },
            _ => None,
        };
        let refused = shown.and_then(|value| {
            let is_refused = |it: &Operation| {
                it.outcome == Outcome::NotDone && it.action == Action::Write(value)
            };
            self.operations.iter().position(is_refused)
        });
        let reason = match (shown, refused, self.continues) {
            (_, Some(_), _) => "the write of this value was refused",
            (Some(_), None, false) => "nobody had written this",
            (_, _, true) => "no order explains these answers, whatever was there before",
            (None, _, false) => "no order explains these answers",
        };
        let writes = self.writes_shown();
        Violation::new(
            reason,
            self.operations,
            self.places.into_iter().chain(refused).chain(writes),
        )
    }

    /// The writes of the values that the window shows. Without them nobody would see what is wrong.
    fn writes_shown(&self) -> Vec<usize> {
        let write = |place: &usize| {
            let read = self.operations[*place];
            let began = self.operations.partition_point(|it| it.invoked_us <= read.ended_us);
            let is_shown = |it: &Operation| {
                matches!(it.action, Action::Write(_)) && it.writes() && is_seen(*it, &[read])
            };
            self.operations[..began].iter().rposition(is_shown)
        };
        self.places.iter().filter_map(write).collect()
    }
}

/// Whether one of these operations shows the value that a write left.
fn is_seen(write: Operation, by: &[Operation]) -> bool {
    let left = match write.action {
        Action::Write(new) | Action::CompareAndSet { new, .. } => new,
        Action::Delete => Value::NOTHING,
        // It changes what every later one shows.
        _ => return true,
    };
    by.iter().any(|operation| match operation.action {
        Action::Read(value) | Action::Sibling(value) => {
            let versions = (write.version, operation.version);
            value == left && !matches!(versions, (Some(left), Some(shown)) if left != shown)
        }
        Action::CompareAndSet { expected, .. } => expected == left,
        Action::Increment(_) | Action::Append(_) => true,
        Action::Write(_) | Action::Delete => false,
    })
}
