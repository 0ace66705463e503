//! Counts what a restore has made of each key.

/// What a read of the key shows after the restore.
#[derive(Debug)]
pub enum Outcome {
    /// The values of the backup, which it did not show before.
    Written,
    /// No value, like the backup, and it had one before.
    Deleted,
    /// The values of the backup, as before.
    Unchanged,
    /// Other values, as before.
    Superseded,
    /// Other values, to which the backup has contributed.
    Merged,
    /// Other values, as before. What the backup would add may have been deleted, or lost.
    Undecided,
    /// Other values, for this reason.
    Impossible(String),
}

/// How many keys have each [`Outcome`].
#[derive(Debug, Default)]
pub struct Tally {
    pub written: u64,
    /// Among those that were written.
    pub deleted: u64,
    pub unchanged: u64,
    pub superseded: u64,
    pub merged: u64,
    pub undecided: u64,
    pub impossible: u64,
    /// Those that were not selected.
    pub skipped: u64,
    /// The fencing tokens that were raised afterwards.
    pub bumped: u64,
}

impl Tally {
    pub(super) fn add(&mut self, outcome: &Outcome) {
        self.deleted += u64::from(matches!(outcome, Outcome::Deleted));
        let count = match outcome {
            Outcome::Written | Outcome::Deleted => &mut self.written,
            Outcome::Unchanged => &mut self.unchanged,
            Outcome::Superseded => &mut self.superseded,
            Outcome::Merged => &mut self.merged,
            Outcome::Undecided => &mut self.undecided,
            Outcome::Impossible(_) => &mut self.impossible,
        };
        *count += 1;
    }
}
