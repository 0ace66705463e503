//! The paged pass over local storage keys that background jobs share.

use super::StepContext;
use crate::{Effect, Ticket};
use bytes::Bytes;

/// Storage keys with their values, or the error of the disk.
pub type Entries = Result<Vec<(Bytes, Bytes)>, String>;

/// Who reads a page. The number is its ticket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub enum Job {
    Hints = crate::io::tickets::HINTS,
    Tombstones = crate::io::tickets::TOMBSTONES,
    Copies = crate::io::tickets::COPIES,
}

impl Job {
    pub fn of(ticket: Ticket) -> Option<Job> {
        let all = [Job::Hints, Job::Tombstones, Job::Copies];
        all.into_iter().find(|job| *job as Ticket == ticket)
    }
}

/// The position of a pass. It reads one page at a time.
#[derive(Default)]
pub struct Pager {
    /// The last key that the pass has handled. None: the next page begins a pass.
    pub after: Option<Bytes>,
    is_reading: bool,
}

impl Pager {
    pub fn is_reading(&self) -> bool {
        self.is_reading
    }

    pub fn has_begun(&self) -> bool {
        self.after.is_some()
    }

    /// Reads the next page between two storage keys, unless one is being read.
    pub fn read(
        &mut self,
        ctx: &mut StepContext,
        job: Job,
        (first, until): (Bytes, Bytes),
        limit: usize,
    ) {
        if std::mem::replace(&mut self.is_reading, true) {
            return;
        }
        let bytes = match job {
            Job::Hints | Job::Tombstones => 1 << 20,
            Job::Copies => 4 << 20,
        };
        let (ticket, after) = (job as Ticket, self.after.clone().unwrap_or(first));
        ctx.out.push(Effect::Scan { ticket, after, until, limit, bytes });
    }

    /// Moves past a page and returns it. An empty page or an error ends the pass.
    pub fn turn(&mut self, page: Entries) -> Vec<(Bytes, Bytes)> {
        let page = page.unwrap_or_default();
        *self = Pager { after: page.last().map(|(key, _)| key.clone()), is_reading: false };
        page
    }
}
