//! Watches the free space of the disk. A full disk makes the engine read-only until the node is
//! restarted, so the node stops writes before that, and takes them again by itself.

use super::handle::NodeHandle;
use crate::inbox::Inbound;
use quorate_config::EngineConfig;
use quorate_engine::Stats;
use quorate_engine::disk::{Disk, Real, free_bytes};
use quorate_folder::Identity;
use quorate_protocol::{Input, Space};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

/// Between two looks at the disk.
const LONGEST_MS: u64 = 250;
/// After a compaction has ended, its files are deleted within this time.
const GIVING_BACK: Duration = Duration::from_secs(1);
/// Clients fill a disk no faster, with log and tables together.
const MOST_BYTES_PER_MS: u64 = 4 << 20;

/// What an operator must know of a node with this space.
pub fn problem(space: Space) -> Option<&'static str> {
    match space {
        Space::Enough => None,
        Space::Low => Some(
            "has less free space than `cluster.limits.disk_reserve_mib` and an eighth more, and \
             takes only deletes",
        ),
        Space::Exhausted => Some(
            "has less free space than about an eighth of `cluster.limits.disk_reserve_mib`, beside \
             what its memtables will take, and takes no writes, nor removes anything",
        ),
        Space::Critical => Some(
            "has less free space than about half of `cluster.limits.disk_reserve_mib`, and takes \
             no writes except those that free space",
        ),
    }
}

/// Tells the node whenever the free space crosses the reserve or half of it, and when its engine
/// has failed or its folder is gone. Also keeps the identity in the folder.
pub async fn watch_space(node: Arc<NodeHandle>, identity: Weak<Identity>) {
    if node.config.cluster.engine == EngineConfig::Memory {
        return;
    }
    node.storage.engine().set_reserve(node.config.cluster.limits.disk_reserve_mib << 20);
    let (mut before, mut has_failed) = (Space::Enough, false);
    let lock = Arc::new(LockFile::of(&node.config.data).ok());
    let (mut unfinished, mut stored) = ((0, Instant::now()), None);
    loop {
        let (watched, lock, identity) = (Arc::clone(&node), Arc::clone(&lock), identity.clone());
        let look = move || {
            let seen = look(&watched, Option::as_ref(&lock).filter(|_| !has_failed));
            if let Some(identity) =
                identity.upgrade().filter(|_| !has_failed && !seen.0.is_read_only)
                && let Err(error) = identity.restore_files()
            {
                tracing::debug!("cannot write the identity again: {error}");
            }
            if before == Space::Enough {
                watched.storage.mark_if_idle();
            }
            seen
        };
        let Ok((stats, mut room)) = tokio::task::spawn_blocking(look).await else { return };
        if stored.replace((stats.tables, stats.value_bytes)) != stored {
            let node = Arc::clone(&node);
            tokio::task::spawn_blocking(move || count_files(&node));
        }
        if room.unfinished >= unfinished.0 || unfinished.1.elapsed() > GIVING_BACK {
            unfinished = (room.unfinished, Instant::now());
        }
        room.unfinished = unfinished.0;
        // Sending fails while the node stops.
        if stats.is_read_only && !std::mem::replace(&mut has_failed, true) {
            let _ = node.inbox.send(Inbound::Input(Input::ReadOnly)).await;
        }
        let (space, free_mib) = (room.after(before), room.free >> 20);
        if std::mem::replace(&mut before, space) != space {
            match problem(space) {
                Some(problem) => tracing::error!(free_mib, "this node {problem}"),
                None => tracing::info!(free_mib, "the disk has space again"),
            }
            let _ = node.inbox.send(Inbound::Input(Input::Space(space))).await;
        }
        tokio::time::sleep(room.next_look()).await;
    }
}

/// Connections get only descriptors that the engine does not need.
fn count_files(node: &NodeHandle) {
    if let Ok(files) = node.config.data.join(quorate_folder::ENGINE).read_dir() {
        node.slots.set_engine_files(files.count() as u64);
    }
    if let count @ 1.. = node.slots.shed() {
        let _ = node.inbox.blocking_send(Inbound::Shed(count));
    }
}

/// The file that every engine holds open.
struct LockFile {
    /// Absolute, since the working directory moves along with a folder above the data.
    path: PathBuf,
    inode: Option<(u64, u64)>,
}

impl LockFile {
    fn of(data: &Path) -> io::Result<LockFile> {
        let path = absolute(data)?.join(quorate_folder::ENGINE).join("LOCK");
        Ok(LockFile { inode: Real.inode(&path)?, path })
    }

    fn is_gone(&self) -> bool {
        match Real.inode(&self.path) {
            Ok(found) => found != self.inode,
            Err(error) => error.kind() == io::ErrorKind::NotFound,
        }
    }
}

/// Follows no link, which may be changed, and does not lead through a working directory that the
/// path leaves at once.
fn absolute(path: &Path) -> io::Result<PathBuf> {
    if path.is_absolute() {
        return Ok(path.to_path_buf());
    }
    let (mut base, mut rest) = (std::env::current_dir()?, path.strip_prefix(".").unwrap_or(path));
    while let Ok(below) = rest.strip_prefix("..") {
        base.pop();
        rest = below;
    }
    Ok(base.join(rest))
}

/// The files that the engine keeps for reuse go before any write is refused.
fn look(node: &NodeHandle, lock: Option<&LockFile>) -> (Stats, Room) {
    let (engine, reserve) = (node.storage.engine(), node.config.cluster.limits.disk_reserve_mib);
    let mut stats = engine.stats();
    node.last_stats.lock().clone_from(&stats);
    // Open files take writes even then, but no restart would find them.
    if lock.is_some_and(LockFile::is_gone) {
        let folder = node.config.data.display();
        tracing::error!("the data in {folder}/ was removed or replaced; no more writes are taken");
        stats.is_read_only = true;
    }
    let room = || {
        let free = free_bytes(&node.config.data).unwrap_or(u64::MAX);
        Room::of(free, &stats, node.storage.waiting_bytes() as u64, reserve << 20)
    };
    if stats.spare_bytes > 0 && room().free < reserve << 20 {
        engine.release_spares();
    }
    let room = room();
    (stats, room)
}

/// In bytes.
struct Room {
    /// Once all that the node has taken is in tables.
    free: u64,
    /// What running compactions hold, and give back when they end.
    unfinished: u64,
    reserve: u64,
}

impl Room {
    /// A save that is `waiting` goes to the log, and then to a table.
    fn of(free_now: u64, engine: &Stats, waiting: u64, reserve: u64) -> Room {
        let free = free_now.saturating_sub(engine.memtable_bytes + 2 * waiting);
        Room { free, unfinished: engine.unfinished_bytes, reserve }
    }

    fn space(&self) -> Space {
        if self.free < self.reserve / 8 {
            Space::Exhausted
        } else if self.free < self.reserve / 2 {
            Space::Critical
        } else if self.free.saturating_add(self.unfinished) < self.reserve {
            Space::Low
        } else {
            Space::Enough
        }
    }

    /// It gets better only by a margin, so that it does not change with every flush.
    fn after(&self, before: Space) -> Space {
        let strict = Room { free: self.free.saturating_sub(self.reserve / 8), ..*self };
        strict.space().min(before).max(self.space())
    }

    /// Before the quickest clients can have used half of what is left.
    fn next_look(&self) -> Duration {
        let ms = (self.free / 2 / MOST_BYTES_PER_MS).clamp(10, LONGEST_MS);
        Duration::from_millis(if self.space() == Space::Exhausted { LONGEST_MS } else { ms })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn room(free_mib: u64, memtables_mib: u64, waiting_mib: u64, compacted_mib: u64) -> Room {
        let (memtable_bytes, unfinished_bytes) = (memtables_mib << 20, compacted_mib << 20);
        let engine = Stats { memtable_bytes, unfinished_bytes, ..Stats::default() };
        Room::of(free_mib << 20, &engine, waiting_mib << 20, 256 << 20)
    }

    #[test]
    fn what_is_not_flushed_counts_as_used_and_the_output_of_a_compaction_does_not() {
        assert_eq!(room(400, 0, 0, 0).space(), Space::Enough);
        assert_eq!(room(400, 192, 0, 0).space(), Space::Low);
        assert_eq!(room(400, 192, 64, 0).space(), Space::Critical);
        assert_eq!(room(200, 0, 0, 300).space(), Space::Enough);
        assert_eq!(room(100, 0, 0, 400).space(), Space::Critical);
        assert_eq!(room(100, 192, 0, 0).space(), Space::Exhausted);
        assert_eq!(room(31, 0, 0, 0).space(), Space::Exhausted);
    }

    #[test]
    fn a_node_takes_writes_again_only_well_above_the_reserve() {
        let after = |free_mib, before| room(free_mib, 0, 0, 0).after(before);
        assert_eq!(
            [Space::Enough, Space::Low].map(|it| after(260, it)),
            [Space::Enough, Space::Low]
        );
        assert_eq!(
            [250, 300].map(|free| after(free, Space::Critical)),
            [Space::Low, Space::Enough]
        );
    }

    #[test]
    fn data_beside_the_working_directory_is_not_looked_for_through_it() {
        let beside = std::env::current_dir().map(|it| it.with_file_name("n1"));
        assert_eq!(absolute(Path::new("./../n1")).ok(), beside.ok());
    }

    #[test]
    fn a_disk_is_watched_more_closely_as_it_fills() {
        let ms = |free_mib| room(free_mib, 0, 0, 0).next_look().as_millis();
        assert_eq!([100_000, 400, 130, 40, 20].map(ms), [250, 50, 16, 10, 250]);
    }
}
