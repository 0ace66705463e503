//! Whatever commit a crash ends with, the journal describes the records that are there.

use super::*;
use crate::jobs::summary::journal::{Sealing, TORN};
use crate::storage::Span;
use quorate_config::SyncPolicy;
use quorate_storage::{Engine, EngineError, Peek, Show, Stats, Write, show};
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;
use std::ops::Bound;

/// The entries of a journal.
#[derive(Clone, Default)]
struct Entries(BTreeMap<Bytes, Bytes>);

impl Engine for Entries {
    fn commit_with(&self, _: Vec<Write>, _: Option<SyncPolicy>) -> Result<(), EngineError> {
        unreachable!("the shell writes")
    }

    fn peek(&self, _: &[u8]) -> Result<Peek, EngineError> {
        Ok(Peek::OnDisk)
    }

    fn get(&self, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        Ok(self.0.get(key).cloned())
    }

    fn scan_with(
        &self,
        from: Bound<&[u8]>,
        to: Bound<&[u8]>,
        _: usize,
        each: &mut Show<'_>,
    ) -> Result<usize, EngineError> {
        show(self.0.range::<[u8], _>((from, to)).map(Ok), each)
    }

    fn stats(&self) -> Stats {
        Stats::default()
    }

    fn close(&self) -> Result<(), EngineError> {
        Ok(())
    }
}

impl Entries {
    fn seal(&mut self, summary: &mut RecordSummary, sealing: Sealing) {
        let mut writes = Vec::new();
        summary.seal(sealing, &mut writes);
        for write in writes {
            match write {
                Write::Put { key, value } => drop(self.0.insert(key, value)),
                Write::Remove { key } => drop(self.0.remove(&key)),
                Write::PutUntil { .. } => unreachable!(),
            }
        }
    }

    fn resumed(&self, writer: u64, previous: u64) -> RecordSummary {
        let mut summary = summary();
        summary.follow_terms(&setup(), &[]);
        summary.resume(self, writer, Some(previous));
        summary
    }
}

fn write(summary: &mut RecordSummary, disk: &mut Disk, number: u64, hash: u64) {
    let before = disk.insert(key(number), hash).unwrap_or(0);
    summary.change(&key(number), before, hash);
}

/// A journal whose writer is 1, with a change after its states.
fn written() -> (Disk, Entries) {
    let (mut disk, mut entries) = (disk(), Entries::default());
    let mut summary = entries.resumed(1, 0);
    read_all(&mut summary, &disk);
    entries.seal(&mut summary, Sealing::Last);
    write(&mut summary, &mut disk, 3, 300);
    entries.seal(&mut summary, Sealing::Least);
    (disk, entries)
}

#[test]
fn a_crash_after_any_round_leaves_the_summary_of_its_records() {
    for seed in 0..40 {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(seed);
        let ((mut disk, mut entries), mut writer, mut is_whole) = (written(), 1, true);
        let mut summary = entries.resumed(2, 1);
        for round in 0..300 {
            let (number, hash) = (random.random_range(0..32), random.random_range(1..u64::MAX));
            match random.random_range(0..40) {
                0 if !disk.contains_key(&key(number)) => {
                    let span = Span(key(number).slice(..9), key(number));
                    summary.begin_load(&span);
                    entries.seal(&mut summary, Sealing::Usual);
                    disk.insert(key(number), hash);
                    read_all(&mut entries.resumed(0, writer + 1), &disk);
                    summary.end_load(&span, [(&key(number)[..], hash)].into_iter(), 100);
                    is_whole = false;
                }
                1 => {
                    summary.forget(&key(number));
                    disk.insert(key(number), hash);
                    is_whole = false;
                }
                2 | 3 => {
                    read_all(&mut summary, &disk);
                    summary.catch_up();
                    is_whole = true;
                }
                _ => write(&mut summary, &mut disk, number, hash),
            }
            entries.seal(&mut summary, Sealing::Usual);
            let read = read_all(&mut entries.resumed(0, writer + 1), &disk);
            assert!(read == 0 || !is_whole, "seed {seed}, round {round}: {read} records");
            if round % 70 == 69 {
                writer += 1;
                summary = entries.resumed(writer + 1, writer);
            }
        }
        assert!(entries.0.len() < 60, "old laps are overwritten: {}", entries.0.len());
    }
}

#[test]
fn what_a_catch_up_leaves_is_not_spent_on_the_next_writes() {
    let sizes = [false, true].map(|catches_up| {
        let (mut disk, mut entries) = (disk(), Entries::default());
        let mut summary = entries.resumed(1, 0);
        read_all(&mut summary, &disk);
        if catches_up {
            summary.catch_up();
        }
        entries.seal(&mut summary, if catches_up { Sealing::Usual } else { Sealing::Last });
        let mut writes = Vec::new();
        for hash in 1..20 {
            write(&mut summary, &mut disk, 3, 1_000 + hash);
            summary.seal(Sealing::Usual, &mut writes);
        }
        writes.iter().map(Write::bytes).sum::<usize>()
    });
    assert!(sizes[0] > 0 && sizes[1] < 2 * sizes[0], "{sizes:?}");
}

#[test]
fn a_journal_counts_only_whole_and_for_the_next_process() {
    let (disk, entries) = written();
    let read = |entries: &Entries, previous| read_all(&mut entries.resumed(9, previous), &disk);
    assert_eq!([1, 2].map(|previous| read(&entries, previous)), [0, 20]);
    let mut torn = entries.clone();
    torn.0.insert(TORN, Bytes::new());
    assert_eq!(read(&torn, 1), 20);
    let mut other_terms = summary();
    other_terms.follow_terms(&setup(), &["lock/".to_string()]);
    other_terms.resume(&entries, 9, Some(1));
    assert_eq!(read_all(&mut other_terms, &disk), 20);
    // The engine has checksums, so a reader need only survive this.
    for (key, value) in &entries.0 {
        for at in 0..value.len() {
            let mut flipped = value.to_vec();
            flipped[at] ^= 0x81;
            for damaged in [flipped.into(), value.slice(..at)] {
                let mut entries = entries.clone();
                entries.0.insert(key.clone(), damaged);
                entries.resumed(9, 1);
            }
        }
    }
}

#[test]
fn a_run_without_anti_entropy_voids_the_journal() {
    let (mut disk, mut entries) = (disk(), Entries::default());
    let mut first = entries.resumed(1, 0);
    read_all(&mut first, &disk);
    entries.seal(&mut first, Sealing::Last);
    let mut settings = crate::tests::settings(2, 2);
    settings.partitioning = setup().partitioning.clone();
    settings.repair = serde_json::from_str(r#""none""#).unwrap();
    let mut second = RecordSummary::new(&settings, &Routing::new(&settings));
    second.resume(&entries, 2, Some(1));
    write(&mut second, &mut disk, 3, 300);
    entries.seal(&mut second, Sealing::Last);
    assert_eq!(read_all(&mut entries.resumed(3, 2), &disk), 20);
}

#[test]
fn an_ordered_scrub_survives_a_crash() {
    let (disk, mut entries) = written();
    let mut summary = entries.resumed(2, 1);
    summary.order_scrub();
    entries.seal(&mut summary, Sealing::Usual);
    let mut summary = entries.resumed(3, 2);
    assert!(summary.has_read_all());
    assert_eq!(read_all(&mut summary, &disk), 20);
    entries.seal(&mut summary, Sealing::Last);
    assert_eq!(read_all(&mut entries.resumed(4, 3), &disk), 0);
}

#[test]
fn the_journal_of_format_1_is_read() {
    let hex = |bytes: &[u8]| String::from_iter(bytes.iter().map(|it| format!("{it:02x}")));
    let (disk, entries) = written();
    let lines = entries.0.iter().map(|(key, value)| format!("{} {}\n", hex(key), hex(value)));
    let fixture = include_str!("journal-1.hex");
    assert_eq!(String::from_iter(lines), fixture, "another encoding needs another `FORMAT`");
    assert_eq!(read_all(&mut entries.resumed(2, 1), &disk), 0);
}
