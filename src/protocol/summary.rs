//! What this node remembers of all its records, to compare them with those of other owners.
//!
//! The summary begins empty when the node starts or gets other ranges. Then the node reads all its
//! records in the order of their tokens, some at a time, and adds them. It removes those that it
//! does not own any more. Otherwise an old value could come back once the node owns its range
//! again. Meanwhile clients write:
//!
//! ```text
//!   storage keys   ├──── counted ────┤── being read ──┤──── not read yet ────┤
//!   a change       goes into the      is remembered,   is ignored: it will
//!                  summary at once    and replaces     be read
//!                                     what was read
//! ```
//!
//! The record of a key that is still being saved may be missing in what is read. So such keys count
//! as changed when reading begins.
//!
//! The hash of a damaged record is unknown, so it cannot be taken out when the record is replaced.
//! Then the summary begins anew.

use super::routing::Routing;
use super::{Settings, storage};
use bytes::Bytes;
use quorate_strategies::partitioning::TokenRange;
use quorate_strategies::repair::{Comparison, Summary};
use quorate_strategies::{Choice, NodeId, Repair};
use std::collections::BTreeMap;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

/// The hash of a record with its key. `record` is encoded.
pub(super) fn hash(storage_key: &[u8], record: &[u8]) -> u64 {
    xxh3_64_with_seed(record, xxh3_64(storage_key))
}

pub(super) struct RecordSummary {
    /// None: the repair strategy needs no summary.
    hashes: Option<Box<dyn Summary>>,
    /// The ranges that this node owns, with all their owners.
    ranges: Vec<(TokenRange, Vec<NodeId>)>,
    /// The last storage key that was read. None: all were, or none need to be.
    counted: Option<Bytes>,
    /// While records are being read: the hashes of keys that have changed since.
    changed: Option<BTreeMap<Bytes, u64>>,
    /// The records that are being read were asked for before the summary began anew.
    is_read_outdated: bool,
}

impl RecordSummary {
    pub fn new(settings: &Settings, routing: &Routing) -> Self {
        // While ranges move, owners differ anyway.
        let moves = settings.next.is_some();
        let ranges = if moves { Vec::new() } else { routing.ranges_of(settings.id) };
        let bounds: Vec<TokenRange> = ranges.iter().map(|(range, _)| *range).collect();
        let hashes = settings.repair.build().summary(&bounds).filter(|_| !moves);
        // In the first epoch a node has nothing that it does not own.
        let is_read = !moves && (hashes.is_some() || settings.topology.epoch > 1);
        let counted = is_read.then(|| storage::all_records().0);
        RecordSummary { hashes, ranges, counted, changed: None, is_read_outdated: false }
    }

    /// A damaged record is about to be replaced. If it was counted, all records are read again.
    pub fn forget(&mut self, repair: &Choice<Repair>, storage_key: &Bytes) {
        let is_counted = self.counted.as_ref().is_none_or(|counted| storage_key <= counted);
        if self.hashes.is_some() && is_counted && !storage::is_copy(storage_key) {
            let bounds: Vec<TokenRange> = self.ranges.iter().map(|(range, _)| *range).collect();
            self.hashes = repair.build().summary(&bounds);
            self.counted = Some(storage::all_records().0);
            self.is_read_outdated = self.changed.is_some();
        }
    }

    /// A record was changed on this node. The hashes are 0 if there is no record.
    pub fn change(&mut self, storage_key: &Bytes, before: u64, after: u64) {
        let Some(hashes) = &mut self.hashes else { return };
        if self.counted.as_ref().is_none_or(|counted| storage_key <= counted) {
            hashes.change(storage::token(storage_key), before, after);
        } else if let Some(changed) = &mut self.changed {
            changed.insert(storage_key.clone(), after);
        }
    }

    /// Where to go on reading, or None if there is nothing to read. `in_progress` are the keys that
    /// are being saved, with the hashes of their newest records.
    pub fn read_next(
        &mut self,
        in_progress: impl Iterator<Item = (Bytes, u64)>,
    ) -> Option<(Bytes, Bytes)> {
        let after = self.counted.clone()?;
        if self.changed.is_some() {
            return None;
        }
        self.changed = Some(in_progress.filter(|(key, _)| *key > after).collect());
        Some((after, storage::all_records().1))
    }

    /// Adds the records that were read: their storage keys and hashes. If there are none, all
    /// records were read. None: the disk could not read them.
    pub fn add(&mut self, read: Option<Vec<(Bytes, u64)>>) {
        let read = if std::mem::take(&mut self.is_read_outdated) { None } else { read };
        let (Some(mut changed), Some(read)) = (self.changed.take(), read) else { return };
        self.counted = read.last().map(|(key, _)| key.clone());
        let Some(hashes) = &mut self.hashes else { return };
        let later = match &self.counted {
            Some(counted) => changed.split_off(counted),
            None => BTreeMap::new(),
        };
        let last = later.into_iter().next().filter(|(key, _)| self.counted.as_ref() == Some(key));
        changed.extend(last);
        let unchanged = read.into_iter().filter(|(key, _)| !changed.contains_key(key));
        for (key, hash) in unchanged.collect::<Vec<_>>().into_iter().chain(changed) {
            hashes.change(storage::token(&key), 0, hash);
        }
    }

    /// Whether this node has read all its records since the summary began.
    pub fn has_read_all(&self) -> bool {
        self.counted.is_none()
    }

    /// One step of a comparison with a peer. None: this node is not ready to compare.
    pub fn compare(&self, peer: NodeId, message: Option<&[u8]>) -> Option<Comparison> {
        let hashes = self.hashes.as_ref().filter(|_| self.counted.is_none())?;
        let owners = self.ranges.iter().enumerate();
        let shared: Vec<usize> =
            owners.filter(|(_, (_, owners))| owners.contains(&peer)).map(|(at, _)| at).collect();
        (!shared.is_empty()).then(|| hashes.compare(&shared, message))
    }

    /// Whether it is the summary of these storage keys and digests.
    pub fn matches<'a>(
        &self,
        settings: &Settings,
        routing: &Routing,
        digests: impl Iterator<Item = (&'a Bytes, u64)>,
    ) -> bool {
        let mut right = RecordSummary { counted: None, ..RecordSummary::new(settings, routing) };
        digests.for_each(|(key, digest)| right.change(key, 0, digest));
        right.compare(settings.id, None) == self.compare(settings.id, None)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_strategies::Token;

    fn summary() -> RecordSummary {
        let all = TokenRange { start: Token(0), end: Token(u64::MAX) };
        RecordSummary {
            hashes: Choice::<Repair>::default().build().summary(&[all]),
            ranges: vec![(all, vec![NodeId(1), NodeId(2)])],
            counted: Some(storage::all_records().0),
            changed: None,
            is_read_outdated: false,
        }
    }

    fn key(number: u64) -> Bytes {
        storage::record_key(Token(number << 55), b"key")
    }

    /// Whatever is written while records are read, in the end the summary is that of what the disk
    /// has.
    #[test]
    fn writes_while_the_records_are_read_count_once() {
        let mut disk: BTreeMap<Bytes, u64> = (1..=20).map(|it| (key(it), it)).collect();
        let mut summary = summary();
        let mut next = 1;
        let mut write = |summary: &mut RecordSummary, disk: &mut BTreeMap<Bytes, u64>| {
            next = next * 7 % 31;
            let before = disk.insert(key(next), 100 + next).unwrap_or(0);
            summary.change(&key(next), before, 100 + next);
        };
        write(&mut summary, &mut disk);
        // This one is being saved when reading begins, and the disk does not show it yet.
        let (unsaved, hash) = (key(12), 77);
        while let Some((after, _)) = summary.read_next([(unsaved.clone(), hash)].into_iter()) {
            write(&mut summary, &mut disk);
            let read = disk.range(after.clone()..).skip_while(|(key, _)| **key == after).take(3);
            let read = read.map(|(key, hash)| (key.clone(), *hash)).collect();
            write(&mut summary, &mut disk);
            summary.add(Some(read));
            write(&mut summary, &mut disk);
        }
        let mut expected = self::summary();
        expected.read_next(std::iter::empty());
        disk.insert(unsaved, hash);
        expected.add(Some(disk.into_iter().collect()));
        expected.read_next(std::iter::empty());
        expected.add(Some(Vec::new()));
        let begun = summary.compare(NodeId(2), None).unwrap().reply.unwrap();
        assert_eq!(expected.compare(NodeId(2), Some(&begun)), Some(Comparison::default()));
    }

    #[test]
    fn reading_begins_anew_if_a_damaged_record_was_counted() {
        let mut summary = summary();
        let next = |summary: &mut RecordSummary| summary.read_next(std::iter::empty()).unwrap().0;
        let first = next(&mut summary);
        summary.add(Some(vec![(key(1), 1)]));
        summary.forget(&Choice::default(), &key(2));
        assert_eq!(next(&mut summary), key(1), "it was not counted");
        summary.forget(&Choice::default(), &key(1));
        summary.add(Some(vec![(key(2), 2)]));
        assert_eq!(next(&mut summary), first);
        assert!(!summary.is_read_outdated);
    }

    #[test]
    fn a_node_compares_only_when_it_has_read_everything_and_with_owners_of_its_ranges() {
        let mut summary = summary();
        assert_eq!(summary.compare(NodeId(2), None), None);
        assert!(summary.read_next(std::iter::empty()).is_some());
        assert!(summary.read_next(std::iter::empty()).is_none(), "one at a time");
        summary.add(None);
        assert!(summary.read_next(std::iter::empty()).is_some(), "after an error, again");
        summary.add(Some(Vec::new()));
        assert!(summary.compare(NodeId(2), None).is_some());
        assert_eq!(summary.compare(NodeId(3), None), None);
    }
}
