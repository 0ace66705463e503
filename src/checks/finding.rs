//! What a judge says of a history.

use crate::history::Operation;
use crate::violation::Violation;

/// What the judges need to know beside the history.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// Configurations that the search for a linearization may visit, for each key.
    pub budget: usize,
    /// Reads show the end state if they began after this, and after the last write of their key.
    /// A history with reads of [`crate::LAST_READER`] says so itself.
    pub settled_us: u64,
    /// For the judge of one key; [`crate::Check::judge`] takes it from the history.
    pub keeps_siblings: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Settings { budget: 1_000_000, settled_us: 0, keeps_siblings: false }
    }
}

/// How often a promise was kept, and the smallest window that shows that it was not.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Finding {
    pub kept: u64,
    pub broken: u64,
    /// What the history or the budget did not suffice for.
    pub undecided: u64,
    pub example: Option<Violation>,
}

impl Finding {
    /// Counts one verdict. The first violation becomes the example.
    pub fn judge(&mut self, kept: bool, violation: impl FnOnce() -> Violation) {
        match kept {
            true => self.kept += 1,
            false => {
                self.broken += 1;
                self.example.get_or_insert_with(violation);
            }
        }
    }

    /// Both findings together.
    #[must_use]
    pub fn and(mut self, other: Finding) -> Finding {
        self.kept += other.kept;
        self.broken += other.broken;
        self.undecided += other.undecided;
        self.keep_smaller(other.example);
        self
    }

    /// Keeps the smaller example; of equal ones the earlier.
    fn keep_smaller(&mut self, other: Option<Violation>) {
        let size = |violation: &Violation| {
            let first = violation.window.first();
            (violation.window.len(), first.map(|it: &Operation| (it.invoked_us, it.key)))
        };
        let Some(other) = other else { return };
        if self.example.as_ref().is_none_or(|example| size(&other) < size(example)) {
            self.example = Some(other);
        }
    }
}
