//! Keeps two starts of a node from getting the same incarnation.
//!
//! An incarnation is the second of the start, or one more than the data folder's last. A folder
//! that is new, restored or put back does not know the previous start. Within the same second it
//! would repeat that incarnation, and peers that saw it stop would ignore the node for good.
//!
//! Creating, renaming or starting on a folder sets its change time. So a node does not start in the
//! second of that time. This also keeps quick restarts from counting ahead of the clock.

use crate::clock::wall_us;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::Duration;

const SECOND_US: u64 = 1_000_000;
/// File times come from a coarse clock, which is up to one kernel tick behind.
const TICK_US: u64 = 20_000;

/// How long a node must wait before it starts on this folder: at most a second.
pub fn until_new_incarnation(folder: &Path) -> Duration {
    let changes = [folder.metadata(), folder.symlink_metadata()].into_iter().flatten();
    let changed_us = changes.map(|it| it.ctime() * 1_000_000 + it.ctime_nsec() / 1_000).max();
    Duration::from_micros(wait_us(changed_us.and_then(|it| it.try_into().ok()), wall_us()))
}

fn wait_us(changed_us: Option<u64>, now_us: u64) -> u64 {
    match changed_us {
        Some(at_us) if (at_us + TICK_US) / SECOND_US < now_us / SECOND_US => 0,
        _ => SECOND_US - now_us % SECOND_US,
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_folder_that_may_have_changed_in_this_second_waits() {
        let changes = [Some(6_900_000), Some(6_999_000), Some(7_100_000), Some(99_000_000), None];
        let waits_ms = changes.map(|it| super::wait_us(it, 7_300_000) / 1_000);
        assert_eq!(waits_ms, [0, 700, 700, 700, 700]);
    }
}
