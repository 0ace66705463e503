//! How long a unit may compute.

use crate::resp::error::Error;
use rustix::time::{ClockId, clock_gettime};
use std::cell::Cell;
use std::rc::Rc;
use std::time::{Duration, Instant};

const QUICK: Duration = Duration::from_millis(5);
const FULL: Duration = Duration::from_millis(250);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Patience {
    /// A unit that needs longer is computed again with `Full`.
    Quick,
    Full,
    /// For what is short anyway.
    Endless,
}

/// It counts the CPU time of this thread, so a busy machine fails no script.
#[derive(Clone)]
pub struct Limit {
    patience: Patience,
    /// The CPU time at which it ends.
    ends: Duration,
    /// Until then it cannot have ended. This clock is much cheaper to read.
    safe_until: Cell<Option<Instant>>,
    /// Shared with its clones.
    is_exceeded: Rc<Cell<bool>>,
}

fn thread_time() -> Duration {
    clock_gettime(ClockId::ThreadCPUTime).try_into().unwrap_or_default()
}

impl Limit {
    pub fn new(patience: Patience) -> Limit {
        let allowed = [Some(QUICK), Some(FULL), None][patience as usize];
        Limit {
            patience,
            ends: allowed.map(|it| thread_time() + it).unwrap_or_default(),
            safe_until: allowed.map(|it| Instant::now() + it).into(),
            is_exceeded: Rc::default(),
        }
    }

    /// Once it has failed, it always does.
    pub fn check(&self) -> Result<(), Error> {
        if !self.is_exceeded.get() && self.safe_until.get().is_some_and(|it| it <= Instant::now()) {
            let left = self.ends.checked_sub(thread_time());
            self.safe_until.set(left.map(|it| Instant::now() + it));
            self.is_exceeded.set(left.is_none());
        }
        if !self.is_exceeded.get() {
            return Ok(());
        }
        let ms = FULL.as_millis();
        Err(Error::new(format!(
            "the script or block needs more CPU time than the limit of {ms} ms"
        )))
    }

    pub fn wants_more(&self) -> bool {
        self.patience == Patience::Quick && self.is_exceeded.get()
    }
}
