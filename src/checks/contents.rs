//! Finds out which write each answer shows.
//!
//! A **content** is what a key held between two writes. Mostly one write left it: values are
//! unique, or the answers name versions. Where neither helps, equal values share one content, and
//! it stays open which of their writes a read shows.
//!
//! ```text
//!   write 7, version a ──► content 0 ◄── read 7, version a
//!   write 7, version b ──► content 1 ◄── read 7, version b
//!   write 8            ──► content 2 ◄── read 8
//!   write 9, unknown  ┬──► content 3 ◄┬─ read 9, version c
//!   write 9, unknown  ┘               └─ read 9, version d
//! ```

use crate::history::{Action, Operation, Outcome, Value, Version};
use std::ops::Range;

/// No content, or no operation.
pub const NONE: u32 = u32::MAX;

/// The contents that a key had, as far as the history tells.
#[derive(Debug, Default)]
pub struct Contents {
    /// For each operation the content that it found. For a compare-and-set the first of those with
    /// the expected value.
    pub found: Vec<u32>,
    /// For each operation the content that it left.
    pub left: Vec<u32>,
    /// The writes of each content, in the order of their invocation; [`NONE`] stands for the
    /// beginning of the history.
    writers: Vec<u32>,
    /// Where the writes of each content begin, and where the last ones end.
    bounds: Vec<u32>,
    /// For each content the last one with the same value.
    last_equal: Vec<u32>,
}

/// An operation that found or left a value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Access {
    value: Value,
    version: Option<Version>,
    kind: Kind,
    /// Position plus one, so that the beginning of the history comes first.
    place: u32,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Write,
    Read,
    /// Of a compare-and-set: any version will do.
    Expect,
}

impl Contents {
    /// The contents of a register. Operations of one key, in the order of their invocation.
    pub fn new(operations: &[Operation]) -> Contents {
        let mut accesses = accesses(operations);
        accesses.sort_unstable();
        let mut contents = Contents {
            found: vec![NONE; operations.len()],
            left: vec![NONE; operations.len()],
            writers: Vec::new(),
            bounds: vec![0],
            last_equal: Vec::new(),
        };
        for equal in accesses.chunk_by(|a, b| a.value == b.value) {
            contents.add_value(equal, operations);
        }
        contents
    }

    pub fn len(&self) -> usize {
        self.bounds.len() - 1
    }

    /// The content at the beginning of the history.
    pub fn initial(&self) -> u32 {
        let at = self.writers.iter().position(|place| *place == NONE).unwrap_or_default() as u32;
        self.bounds.partition_point(|bound| *bound <= at) as u32 - 1
    }

    /// The last content with the same value. Those between are equal, too.
    pub(crate) fn last_equal(&self, content: u32) -> u32 {
        self.last_equal[content as usize]
    }

    /// The writes that may have left a content.
    pub fn writers(&self, content: u32) -> &[u32] {
        &self.writers[self.range(content)]
    }

    /// Where these writes are in [`Self::all_writers`].
    pub fn range(&self, content: u32) -> Range<usize> {
        let at = content as usize;
        self.bounds[at] as usize..self.bounds[at + 1] as usize
    }

    /// The writes of all contents, one content after the other.
    pub(crate) fn all_writers(&self) -> &[u32] {
        &self.writers
    }

    /// Adds the contents of one value: one for each version, if that tells its writes apart.
    fn add_value(&mut self, equal: &[Access], operations: &[Operation]) {
        let is_unknown = |it: &Access| {
            let operation = it.place.checked_sub(1).map(|place| &operations[place as usize]);
            it.kind == Kind::Write && operation.is_some_and(|it| it.outcome != Outcome::Done)
        };
        let is_clear =
            |it: &Access| it.version.is_some() || it.kind == Kind::Expect || is_unknown(it);
        let first = self.len() as u32;
        let writes = equal.iter().filter(|it| it.kind == Kind::Write).count();
        match writes > 1 && equal.iter().all(is_clear) {
            true => self.add_versions(equal),
            false => self.add(equal.iter()),
        }
        self.last_equal.resize(self.len(), self.len() as u32 - 1);
        for access in equal.iter().filter(|it| it.kind == Kind::Expect) {
            self.found[access.place as usize - 1] = first;
        }
    }

    fn add_versions(&mut self, equal: &[Access]) {
        let mut unanswered = Vec::new();
        for same in equal.chunk_by(|a, b| a.version == b.version) {
            match same.iter().any(|it| it.kind == Kind::Write && it.version.is_some()) {
                true => self.add(same.iter()),
                false => unanswered.extend(same.iter().filter(|it| it.kind != Kind::Expect)),
            }
        }
        if !unanswered.is_empty() {
            self.add(unanswered.into_iter());
        }
    }

    /// Adds one content with all who found or left it. Writes that nobody found are told apart.
    fn add<'a>(&mut self, accesses: impl Iterator<Item = &'a Access> + Clone) {
        let was_found = accesses.clone().any(|access| access.kind != Kind::Write);
        let first = self.writers.len();
        for access in accesses {
            let (content, place) = (self.len() as u32, access.place.wrapping_sub(1));
            if access.kind != Kind::Write {
                self.found[place as usize] = content;
                continue;
            }
            self.writers.push(place);
            if place != NONE {
                self.left[place as usize] = content;
            }
            if !was_found {
                self.bounds.push(self.writers.len() as u32);
            }
        }
        if was_found {
            self.writers[first..].sort_unstable_by_key(|place| place.wrapping_add(1));
            self.bounds.push(self.writers.len() as u32);
        }
    }
}

fn accesses(operations: &[Operation]) -> Vec<Access> {
    let beginning = Access {
        value: Value::NOTHING,
        version: Some(Version::INITIAL),
        kind: Kind::Write,
        place: 0,
    };
    let mut accesses = Vec::with_capacity(operations.len() + 1);
    accesses.push(beginning);
    for (place, operation) in (1..).zip(operations) {
        let version = operation.version;
        let mut add = |value, version, kind| {
            accesses.push(Access { value, version, kind, place });
        };
        match operation.action {
            _ if operation.outcome == Outcome::NotDone => {}
            Action::Read(value) | Action::Sibling(value) => {
                if operation.outcome == Outcome::Done {
                    add(value, version, Kind::Read);
                }
            }
            Action::Write(value) => add(value, version, Kind::Write),
            Action::Delete => add(Value::NOTHING, version, Kind::Write),
            Action::CompareAndSet { expected, new } => {
                add(expected, None, Kind::Expect);
                add(new, version, Kind::Write);
            }
            Action::Increment(_) | Action::Append(_) => {}
        }
    }
    accesses
}
