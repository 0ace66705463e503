//! The former streaming check for stale reads, kept for programs that use it.
//!
//! A read is stale if some write W was acknowledged before the read began, and the value that it
//! returned was acknowledged before W began. So it is enough to know F(t), the latest beginning of
//! a write that ended before t. Only recent writes are kept; older reads may stay unjudged.
#![allow(deprecated)]

use std::collections::{BTreeMap, VecDeque};

/// Writes of one key that are remembered exactly.
const KEPT: usize = 32;

/// What a write left behind, and what a read returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Version {
    /// What stood there before the history began.
    Loaded,
    /// Writer and sequence are unique in a history.
    Written { writer: u32, sequence: u64 },
    /// Nothing: never written, or deleted.
    Absent,
}

/// How a write ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    Acknowledged,
    /// Certainly not done: nobody will read it.
    NotDone,
    /// Perhaps done, perhaps later.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    Fresh,
    Stale,
    /// The remembered history does not say.
    Unjudged,
}

/// Verdicts, counted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    pub fresh: u64,
    pub stale: u64,
    pub unjudged: u64,
}

impl Tally {
    pub fn count(&mut self, verdict: Verdict) {
        match verdict {
            Verdict::Fresh => self.fresh += 1,
            Verdict::Stale => self.stale += 1,
            Verdict::Unjudged => self.unjudged += 1,
        }
    }

    /// Reads that could be judged.
    pub fn judged(&self) -> u64 {
        self.fresh + self.stale
    }
}

/// Judges the reads of a history that is told in the order of time: a write's beginning before any
/// read that may return it is told, and every end when it comes. Times are of any unit and of one
/// clock.
#[derive(Clone, Debug)]
#[deprecated(note = "use `staleness::measure`")]
pub struct Judge {
    keys: BTreeMap<Box<[u8]>, History>,
    kept: usize,
}

impl Default for Judge {
    fn default() -> Self {
        Judge { keys: BTreeMap::new(), kept: KEPT }
    }
}

/// What is remembered of one key.
#[derive(Clone, Debug, Default)]
struct History {
    /// Writes that began and have not ended.
    open: Vec<Version>,
    /// Writes that ended without acknowledgement: perhaps done, perhaps later.
    unsettled: VecDeque<Version>,
    /// One of those was forgotten: an unknown version may be it.
    lost_unsettled: bool,
    /// Acknowledged writes with their ends, oldest first.
    settled: VecDeque<(Version, u64)>,
    /// The latest end of a settled write that was forgotten.
    forgotten_until: Option<u64>,
    /// The latest end of a deletion.
    deleted_at: Option<u64>,
    /// (end, beginning) of the acknowledged writes that raised F, both ascending.
    staircase: VecDeque<(u64, u64)>,
    /// The first steps were forgotten.
    forgot_steps: bool,
}

impl Judge {
    /// With a memory of so many writes for each key.
    pub fn with_memory(kept: usize) -> Judge {
        Judge { kept: kept.max(1), ..Judge::default() }
    }

    /// A write, or a deletion as [`Version::Absent`], is about to be sent.
    pub fn write_began(&mut self, key: &[u8], version: Version) {
        self.history(key).open.push(version);
    }

    /// The same write has ended.
    pub fn write_ended(&mut self, key: &[u8], version: Version, began: u64, ended: u64, end: End) {
        let kept = self.kept;
        let history = self.history(key);
        if let Some(at) = history.open.iter().position(|open| *open == version) {
            history.open.swap_remove(at);
        }
        match end {
            End::Acknowledged => history.settle(version, began, ended, kept),
            End::Unknown => history.leave_unsettled(version, kept),
            End::NotDone => {}
        }
    }

    /// Judges a read that began at `began` and returned these versions: siblings are several, none
    /// of them means that nothing was found. Of several the newest decides.
    pub fn read(&self, key: &[u8], began: u64, returned: &[Version]) -> Verdict {
        let Some(history) = self.keys.get(key) else { return Verdict::Fresh };
        let absent = [Version::Absent];
        let returned = if returned.is_empty() { &absent } else { returned };
        let mut verdict = Verdict::Stale;
        for version in returned {
            match history.judge(began, *version) {
                Verdict::Fresh => return Verdict::Fresh,
                Verdict::Unjudged => verdict = Verdict::Unjudged,
                Verdict::Stale => {}
            }
        }
        verdict
    }

    fn history(&mut self, key: &[u8]) -> &mut History {
        // Two look-ups for a known key are cheaper than a copy of it.
        if !self.keys.contains_key(key) {
            self.keys.insert(key.into(), History::default());
        }
        self.keys.get_mut(key).expect("it was inserted if it was missing")
    }
}

/// When the write of a returned version ended, as far as is known.
enum Ended {
    /// Not before the read: it overlaps, or was never acknowledged.
    Later,
    /// Before everything that is told here.
    Before,
    At(u64),
    /// Not later than this.
    By(u64),
    Unknown,
}

impl History {
    fn settle(&mut self, version: Version, began: u64, ended: u64, kept: usize) {
        if version == Version::Absent {
            self.deleted_at = self.deleted_at.max(Some(ended));
        } else {
            self.settled.push_back((version, ended));
        }
        if self.settled.len() > kept
            && let Some((_, ended)) = self.settled.pop_front()
        {
            self.forgotten_until = self.forgotten_until.max(Some(ended));
        }
        self.raise(began, ended);
        if self.staircase.len() > kept && self.staircase.pop_front().is_some() {
            self.forgot_steps = true;
        }
    }

    /// Adds a step, unless one that ended earlier began later; drops those that it makes useless.
    fn raise(&mut self, began: u64, ended: u64) {
        let at = self.staircase.partition_point(|(end, _)| *end <= ended);
        if at > 0 && self.staircase[at - 1].1 >= began {
            return;
        }
        let after = self.staircase.iter().skip(at);
        let useless = after.take_while(|(_, beginning)| *beginning <= began).count();
        self.staircase.drain(at..at + useless);
        self.staircase.insert(at, (ended, began));
    }

    fn leave_unsettled(&mut self, version: Version, kept: usize) {
        self.unsettled.push_back(version);
        if self.unsettled.len() > kept {
            self.unsettled.pop_front();
            self.lost_unsettled = true;
        }
    }

    fn judge(&self, began: u64, version: Version) -> Verdict {
        let ended = self.ended(version);
        if matches!(ended, Ended::Later) {
            return Verdict::Fresh;
        }
        let before = self.staircase.partition_point(|(end, _)| *end < began);
        let Some(index) = before.checked_sub(1) else {
            return if self.forgot_steps { Verdict::Unjudged } else { Verdict::Fresh };
        };
        let latest = self.staircase[index].1;
        match ended {
            Ended::Before => Verdict::Stale,
            Ended::At(ended) if ended < latest => Verdict::Stale,
            Ended::At(_) | Ended::Later => Verdict::Fresh,
            Ended::By(ended) if ended < latest => Verdict::Stale,
            Ended::By(_) | Ended::Unknown => Verdict::Unjudged,
        }
    }

    fn ended(&self, version: Version) -> Ended {
        if self.open.contains(&version) || self.unsettled.contains(&version) {
            return Ended::Later;
        }
        match version {
            Version::Loaded => return Ended::Before,
            Version::Absent if self.lost_unsettled => return Ended::Unknown,
            Version::Absent => return self.deleted_at.map_or(Ended::Before, Ended::At),
            Version::Written { .. } => {}
        }
        let found = self.settled.iter().rev().find(|(settled, _)| *settled == version);
        match (found, self.forgotten_until) {
            (Some((_, ended)), _) => Ended::At(*ended),
            (None, Some(until)) if !self.lost_unsettled => Ended::By(until),
            (None, _) => Ended::Unknown,
        }
    }
}
