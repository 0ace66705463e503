//! Decides a register whose reads all name their write, in n log n.
//!
//! In a linearization, a write and its reads stand together: no other write comes between them. The
//! **zone** of a write lies between the earliest end and the latest invocation of this group. It is
//! *forward* if that end comes first. Then the register held the value throughout, and another
//! group fits neither across the zone nor into it:
//!
//! ```text
//!   write 7 ├───┤                           7: forward    ├──────────────┤
//!   read 7              ├───┤               8: backward         ◄──►            not linearizable
//!   write 8       ├───┤
//! ```
//!
//! Any two groups that do not exclude each other can be ordered, and then all groups can: a cycle
//! has two that do. (Gibbons and Korach, "Testing shared memories", 1997, theorem 4.2; Lee and
//! Mathur, "Efficient decrease-and-conquer linearizability monitoring", 2025, have the same bound
//! for other types.)

use crate::contents::{Contents, NONE};
use crate::history::{Operation, Outcome};

/// An instant, and the operation that began or ended at it. Instants are one later than in the
/// history: 0 is its beginning.
#[derive(Clone, Copy, Debug)]
struct Mark {
    at: u64,
    place: u32,
}

fn instant(at_us: u64) -> u64 {
    at_us.saturating_add(1)
}

/// A write and its reads.
#[derive(Clone, Copy, Debug)]
struct Zone {
    first_end: Mark,
    last_start: Mark,
    writer: u32,
}

impl Zone {
    fn of(writer: u32) -> Zone {
        // The beginning of the history has ended before all else.
        let at = if writer == NONE { 0 } else { u64::MAX };
        let (first_end, last_start) = (Mark { at, place: NONE }, Mark { at: 0, place: NONE });
        Zone { first_end, last_start, writer }
    }

    fn add(&mut self, place: u32, operation: &Operation) {
        let (start, end) = (instant(operation.invoked_us), instant(operation.ended_us));
        if operation.outcome == Outcome::Done && end < self.first_end.at {
            self.first_end = Mark { at: end, place };
        }
        if start > self.last_start.at {
            self.last_start = Mark { at: start, place };
        }
    }

    fn is_forward(&self) -> bool {
        self.first_end.at < self.last_start.at
    }

    /// Whether both orders are impossible: each has something that ended before something of the
    /// other one began.
    fn excludes(&self, other: &Zone) -> bool {
        self.first_end.at < other.last_start.at && other.first_end.at < self.last_start.at
    }

    fn places(&self) -> [u32; 3] {
        [self.writer, self.first_end.place, self.last_start.place]
    }
}

/// Whether every content that was read has one write, as this judge needs it.
pub(crate) fn suffice(operations: &[Operation], contents: &Contents) -> bool {
    let is_clear = |content: &u32| *content == NONE || contents.writers(*content).len() <= 1;
    let is_simple = |place: usize| contents.found[place] == NONE || contents.left[place] == NONE;
    (0..operations.len()).all(is_simple) && contents.found.iter().all(is_clear)
}

/// # Errors
/// With the positions of the few operations that no order explains.
pub fn check(operations: &[Operation], contents: &Contents) -> Result<(), Vec<u32>> {
    let mut zones = zones(operations, contents)?;
    zones.sort_unstable_by_key(|zone| zone.first_end.at);
    let forward: Vec<&Zone> = zones.iter().filter(|zone| zone.is_forward()).collect();
    let overlap = forward.windows(2).find(|pair| pair[0].excludes(pair[1]));
    if let Some(pair) = overlap {
        return Err(window(pair[0], pair[1]));
    }
    for zone in zones.iter().filter(|zone| !zone.is_forward()) {
        // Forward zones are disjoint now, so only the last one that began before can contain it.
        let before = forward.partition_point(|it| it.first_end.at < zone.last_start.at);
        let last = before.checked_sub(1).map(|at| forward[at]);
        if let Some(around) = last.filter(|around| around.excludes(zone)) {
            return Err(window(around, zone));
        }
    }
    Ok(())
}

/// The zones of all writes that certainly took effect: those that were acknowledged or read.
fn zones(operations: &[Operation], contents: &Contents) -> Result<Vec<Zone>, Vec<u32>> {
    let writer = |content| contents.writers(content as u32).first().copied();
    let mut zones: Vec<Zone> = Vec::with_capacity(contents.len());
    zones.extend((0..contents.len()).map(|content| Zone::of(writer(content).unwrap_or(NONE))));
    for (place, operation) in (0..).zip(operations) {
        let found = contents.found[place as usize];
        if found != NONE && contents.writers(found).is_empty() {
            return Err(vec![place]);
        }
        let content = if found == NONE { contents.left[place as usize] } else { found };
        if content != NONE {
            zones[content as usize].add(place, operation);
        }
    }
    let early = zones.iter().find(|zone| {
        let begins = |writer: u32| instant(operations[writer as usize].invoked_us);
        zone.writer != NONE && zone.first_end.at < begins(zone.writer)
    });
    if let Some(zone) = early {
        return Err(vec![zone.first_end.place, zone.writer]);
    }
    zones.retain(|zone| zone.first_end.at != u64::MAX);
    Ok(zones)
}

fn window(one: &Zone, other: &Zone) -> Vec<u32> {
    let mut places = [one.places(), other.places()].concat();
    places.retain(|place| *place != NONE);
    places.sort_unstable();
    places.dedup();
    places
}
