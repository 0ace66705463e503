//! When a node begins to read its data, what it does with the pages, and when it ends.

use super::{Bootstrap, PROGRESS};
use crate::storage::SYSTEM_PREFIX;
use crate::{Branch, Effect, Event, Node, Now, storage};
use bytes::Bytes;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;

impl Node {
    /// Must be called before the first step if the disk is empty, that is, without
    /// [`storage::BOOTSTRAPPED`]. The node then reads its data from the other owners before it
    /// answers requests as a replica.
    pub fn bootstrap(&mut self, now: Now, out: &mut Vec<Effect>) {
        self.bootstrap = Some(Bootstrap::new(&self.routing, &self.settings, now));
        self.go_on_bootstrapping(now, out);
        self.load_progress(out);
    }

    /// The same for a node that has never run, on any disk. No write can have counted on it.
    pub fn bootstrap_at_once(&mut self, now: Now, out: &mut Vec<Effect>) {
        let waiting = Bootstrap::new(&self.routing, &self.settings, now);
        self.bootstrap = Some(Bootstrap { begins_us: 0, ..waiting });
        self.go_on_bootstrapping(now, out);
    }

    /// Tells a node which incarnations have run on its disk since that was empty, oldest first.
    pub fn follows(&mut self, starts: Vec<u64>) {
        self.starts_on_disk = Some(starts);
    }

    /// A peer has heard this node vote in that incarnation. If it did so with another disk, this
    /// one lacks writes that were acknowledged.
    pub(crate) fn has_voted(&mut self, now: Now, incarnation: u64, out: &mut Vec<Effect>) {
        let is_missed = |starts: &mut Vec<u64>| {
            starts.binary_search(&incarnation).is_err_and(|place| 0 < place && place < starts.len())
        };
        if self.starts_on_disk.take_if(is_missed).is_none() {
            return;
        }
        for key in [storage::STREAMED, storage::BOOTSTRAPPED] {
            out.push(Effect::Remove { ticket: 0, key });
        }
        self.bootstrap = Some(Bootstrap::new(&self.routing, &self.settings, now));
        out.push(Effect::Event(Event::OutdatedDisk));
    }

    /// Whether it answers for some range as a replica.
    pub(crate) fn votes(&self) -> bool {
        let empty = self.bootstrap.as_ref().filter(|it| it.is_new);
        empty.is_none_or(|it| it.ranges.iter().any(|range| it.is_complete(range)))
    }

    /// An earlier incarnation may have read a part of the data.
    pub(crate) fn load_progress(&self, out: &mut Vec<Effect>) {
        if self.bootstrap.is_some() {
            out.push(Effect::Load {
                ticket: PROGRESS,
                key: storage::STREAMED,
                expires_us: u64::MAX,
            });
        }
    }

    /// That progress has come. It does not count if the disk was found to be outdated meanwhile.
    pub(crate) fn resume(&mut self, saved: Result<Option<Bytes>, String>) {
        let saved = saved.ok().flatten().filter(|_| self.starts_on_disk.is_some());
        if let (Some(bootstrap), Some(saved)) = (&mut self.bootstrap, saved) {
            bootstrap.resume(self.routing.epoch(), &saved);
        }
    }

    /// Stores a page of records.
    pub(crate) fn restore(
        &mut self,
        now: Now,
        from: NodeId,
        mut records: Vec<(Bytes, Record)>,
        out: &mut Vec<Effect>,
    ) {
        let bytes = records.iter().map(|(key, it)| key.len() + it.bytes().len()).sum();
        self.bootstrap.iter_mut().for_each(|it| it.received(now, from, bytes, &self.settings));
        self.counters.streamed_bytes += bytes as u64;
        let is_confirmed = self.bootstrap.as_ref().is_some_and(|it| it.epoch_check.is_passed());
        records.retain(|(key, _)| is_confirmed || key.starts_with(SYSTEM_PREFIX));
        self.restoring += records.len();
        let (_, replica, mut ctx) = self.split(now, out);
        for (key, record) in records {
            replica.restore(&mut ctx, &key, record);
        }
    }

    /// Asks the other owners for more records, after the last ones were written to the disk. If the
    /// disk fails, the node cannot finish this until it is restarted.
    pub(crate) fn go_on_bootstrapping(&mut self, now: Now, out: &mut Vec<Effect>) {
        let Some(bootstrap) = self.bootstrap.as_mut().filter(|_| self.restoring == 0) else {
            return;
        };
        if self.replica.read_only {
            if bootstrap.fails() {
                out.push(Effect::Event(Event::Reached(Branch::FullDiskAtStart)));
            }
            return;
        }
        bootstrap.give_up(now, &self.settings, &self.membership);
        if !bootstrap.is_finished() {
            // A node without space still finds out whether there is anything to read.
            if self.replica.space == crate::Space::Enough || !bootstrap.has_news {
                let pages = bootstrap.ask(now, self.routing.epoch(), out);
                let (_, replica, mut ctx) = self.split(now, out);
                pages.into_iter().for_each(|page| replica.fetch_missing(&mut ctx, page));
            }
            return;
        }
        self.bootstrap = None;
        let (_, replica, mut ctx) = self.split(now, out);
        replica.mark_bootstrapped(&mut ctx);
        out.push(Effect::Event(Event::Bootstrapped));
    }
}
