//! Chooses where the range of a scan ends.
//!
//! etcd counts all keys in a range, whatever the limit. So the client keeps a sample of the keys
//! that it has written or scanned, the marks, and ends a range at one that should leave enough
//! records. If it does not, a wider range is read in its place. The marks therefore affect only
//! the cost: a result is always the answer to one request.

use super::KeyValue;
use bytes::Bytes;
use parking_lot::Mutex;
use std::collections::BTreeSet;
use std::ops::Bound::{Excluded, Included, Unbounded};

/// One key in so many is a mark.
const SPACING: usize = 8;
/// A range has half as many marks again as its limit needs on average, and these. Fewer than 1 %
/// of the ranges are then too short.
const SPARE: usize = 4;
/// By this factor, a range that was too short grows.
const GROWTH: usize = 4;

#[derive(Default)]
pub struct Marks(Mutex<BTreeSet<Bytes>>);

fn is_mark(key: &[u8]) -> bool {
    (crc32fast::hash(key) as usize).is_multiple_of(SPACING)
}

impl Marks {
    pub fn add(&self, key: &[u8]) {
        if is_mark(key) {
            let mut marks = self.0.lock();
            if !marks.contains(key) {
                // A copy, or it would keep a whole response alive.
                marks.insert(Bytes::copy_from_slice(key));
            }
        }
    }

    pub fn remove(&self, key: &[u8]) {
        if is_mark(key) {
            self.0.lock().remove(key);
        }
    }

    fn nth_after(&self, key: &[u8], n: usize) -> Option<Bytes> {
        self.0.lock().range::<[u8], _>((Excluded(key), Unbounded)).nth(n).cloned()
    }

    fn forget(&self, start: &[u8], end: &[u8]) {
        let mut marks = self.0.lock();
        let within = marks.range::<[u8], _>((Included(start), Excluded(end)));
        for mark in Vec::from_iter(within.cloned()) {
            marks.remove(&mark);
        }
    }

    /// The first `limit` records from `start` up to before `end`. `read` returns the first `limit`
    /// ones from `start` up to before its argument. None is no end.
    pub async fn scan<E, F: Future<Output = Result<Vec<KeyValue>, E>>>(
        &self,
        start: &[u8],
        end: Option<Bytes>,
        limit: usize,
        read: impl Fn(Option<Bytes>) -> F,
    ) -> Result<Vec<KeyValue>, E> {
        let mut width = (limit * 3 / 2).div_ceil(SPACING) + SPARE;
        loop {
            let is_before_end = |mark: &Bytes| end.as_ref().is_none_or(|end| mark < end);
            let mark = self.nth_after(start, width).filter(is_before_end);
            let found = read(mark.clone().or(end.clone())).await?;
            let too_short = mark.filter(|_| found.len() < limit);
            if let Some(mark) = &too_short {
                // Another client may have deleted them. Those that exist return just below.
                self.forget(start, mark);
            }
            found.iter().for_each(|it| self.add(&it.key));
            if too_short.is_none() {
                return Ok(found);
            }
            width *= GROWTH;
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_workloads::{InsertOrder, KeyNames};
    use std::cell::Cell;

    /// Sorted keys, and the requests and counted keys that etcd would have spent on them.
    #[derive(Default)]
    struct Database {
        keys: Vec<Bytes>,
        requests: Cell<usize>,
        counted: Cell<usize>,
    }

    impl Database {
        fn of(keys: impl IntoIterator<Item = Bytes>) -> Database {
            Database { keys: Vec::from_iter(BTreeSet::from_iter(keys)), ..Database::default() }
        }

        fn range(&self, start: &Bytes, end: &Option<Bytes>) -> &[Bytes] {
            let rest = &self.keys[self.keys.partition_point(|it| it < start)..];
            &rest[..rest.partition_point(|it| end.as_ref().is_none_or(|end| it < end))]
        }

        /// Asserts that the scan returns what a single request for the whole range would.
        async fn scan(&self, marks: &Marks, start: &Bytes, end: Option<Bytes>, limit: usize) {
            let read = |end| {
                let range = self.range(start, &end);
                self.requests.set(self.requests.get() + 1);
                self.counted.set(self.counted.get() + range.len());
                let record = |key: &Bytes| KeyValue { key: key.clone(), value: Bytes::new() };
                std::future::ready(Ok::<_, ()>(range.iter().take(limit).map(record).collect()))
            };
            let found = marks.scan(start, end.clone(), limit, read).await.unwrap();
            let expected = self.range(start, &end).iter().take(limit);
            assert!(found.iter().map(|it| &it.key).eq(expected), "{start:?} {end:?} {limit}");
        }

        /// The requests and the counted keys of a mean scan, with the lengths of YCSB E.
        async fn cost(&self, marks: &Marks) -> (f64, usize) {
            const SCANS: usize = 2_000;
            for at in 0..SCANS {
                let start = &self.keys[at * 7_919 % self.keys.len()];
                self.scan(marks, start, None, at % 100 + 1).await;
            }
            (self.requests.take() as f64 / SCANS as f64, self.counted.take() / SCANS)
        }
    }

    fn keys(prefix: &str, order: InsertOrder, count: u64) -> Vec<Bytes> {
        let mut names = KeyNames::new(prefix, order);
        (0..count).map(|number| names.name(number)).collect()
    }

    fn marks_of(keys: &[Bytes]) -> Marks {
        let marks = Marks::default();
        keys.iter().for_each(|key| marks.add(key));
        marks
    }

    #[tokio::test]
    async fn the_cost_of_a_scan_does_not_grow_with_the_database() {
        for order in [InsertOrder::Hashed, InsertOrder::Ordered] {
            for count in [1_000, 50_000] {
                let database = Database::of(keys("user", order, count));
                let (requests, counted) = database.cost(&marks_of(&database.keys)).await;
                assert!(requests < 1.01 && counted < 150, "{order:?} {count} {requests} {counted}");
            }
        }
    }

    #[tokio::test]
    async fn scans_learn_the_keys_that_another_client_has_loaded() {
        let database = Database::of(keys("user", InsertOrder::Hashed, 50_000));
        let marks = Marks::default();
        database.cost(&marks).await;
        let (requests, counted) = database.cost(&marks).await;
        assert!(requests < 1.01 && counted < 150, "{requests} {counted}");
    }

    #[tokio::test]
    async fn wrong_marks_do_not_change_a_result() {
        let mut all = keys("user", InsertOrder::Ordered, 3_000);
        all.extend(keys("a", InsertOrder::Hashed, 300));
        all.extend([&b"\0"[..], b"user", b"uses", b"\xff\xff"].map(Bytes::from_static));
        for kept in [1, 2, 50, 5_000] {
            let database = Database::of(all.iter().step_by(kept).cloned());
            for (at, start) in all.iter().rev().enumerate().filter(|it| it.0 < 4 || it.0 % 97 == 0)
            {
                let end = (at % 2 == 0).then(|| Bytes::from_static(b"user2"));
                for limit in [1, 10, 1_000] {
                    database.scan(&marks_of(&all), start, end.clone(), limit).await;
                }
            }
        }
    }

    #[tokio::test]
    async fn the_marks_of_deleted_keys_are_forgotten() {
        let all = keys("user", InsertOrder::Hashed, 20_000);
        let (database, marks) = (Database::of(all[..2_000].iter().cloned()), marks_of(&all));
        assert!(database.cost(&marks).await.0 > 1.01);
        assert!(database.cost(&marks).await.0 < 1.01);
        all.iter().for_each(|key| marks.remove(key));
        assert!(marks.0.lock().is_empty());
    }
}
