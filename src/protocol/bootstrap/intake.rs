//! When a node begins to read its data, what it does with the pages, and when it ends.

use super::{Bootstrap, PROGRESS, Page};
use crate::clock::Clock;
use crate::epoch_check::Answer;
use crate::membership::Membership;
use crate::replica::Replica;
use crate::storage::{self, SYSTEM_PREFIX};
use crate::{Branch, Counters, Effect, Event, Now, Routing, Settings, Space};
use bytes::Bytes;
use quorate_api::guarantees::Guarantees;
use quorate_api::{Message, Refused};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;

/// What this node has yet to get from the other owners.
pub(crate) struct Intake {
    bootstrap: Option<Bootstrap>,
    /// What must still hold once it has its data.
    kept: Vec<Guarantees>,
    /// How many records from other owners are still being written to this disk.
    restoring: usize,
    /// The incarnations that ran on this disk, oldest first. It has what those before the first
    /// one did, or is reading it. None: it was found to be outdated.
    starts_on_disk: Option<Vec<u64>>,
}

/// What the replica is to do for the intake.
pub(crate) enum Next {
    /// Ask the sources for what it lacks of these pages.
    Fetch(Vec<Page>),
    /// Save that it has all its data.
    Finish,
}

impl Intake {
    pub fn new() -> Intake {
        Intake { bootstrap: None, kept: Vec::new(), restoring: 0, starts_on_disk: Some(Vec::new()) }
    }

    /// None: the node has all its data.
    #[inline]
    pub fn bootstrap(&self) -> Option<&Bootstrap> {
        self.bootstrap.as_ref()
    }

    /// Treats the disk as empty.
    pub fn begin(&mut self, routing: &Routing, settings: &Settings, now: Now) {
        self.bootstrap = Some(Bootstrap::new(routing, settings, &self.kept, now));
    }

    /// The same, without waiting for writes that counted on a lost disk.
    pub fn begin_at_once(&mut self, routing: &Routing, settings: &Settings, now: Now) {
        self.bootstrap =
            Some(Bootstrap { begins_us: 0, ..Bootstrap::new(routing, settings, &self.kept, now) });
    }

    pub fn keep(&mut self, kept: &[Guarantees], routing: &Routing, settings: &Settings) {
        self.kept = kept.to_vec();
        self.bootstrap.iter_mut().for_each(|it| it.keep(kept, routing, settings));
    }

    /// Goes on in an epoch with the same owners. False: it must begin anew, because nobody had
    /// confirmed the former one.
    pub fn carry_over(&mut self) -> bool {
        let Some(bootstrap) = &mut self.bootstrap else { return true };
        // The saved progress names its epoch.
        let (start, _) = storage::all_records();
        bootstrap.has_news |= bootstrap.sources.iter().any(|it| it.after != start);
        bootstrap.knows_epoch()
    }

    /// Takes no page that was asked for so far.
    pub fn forget_questions(&mut self) {
        self.bootstrap.iter_mut().flat_map(|it| &mut it.sources).for_each(|it| it.open = None);
    }

    /// Turns to the ranges that this node lacks in a new epoch.
    pub fn enter_epoch(
        &mut self,
        routing: &Routing,
        settings: &Settings,
        clock: &mut Clock,
        now: Now,
    ) {
        let gained = routing.gained(settings.id);
        self.bootstrap = match &self.bootstrap {
            Some(empty) if empty.is_new => Some(empty.renewed(routing, settings, &self.kept, now)),
            _ if gained.is_empty() => None,
            _ => {
                // The others may lack versions that this node had created when it owned them.
                clock.renew_actor();
                Some(Bootstrap::of(gained, routing, settings, &self.kept, now))
            }
        };
    }

    pub fn follows(&mut self, starts: Vec<u64>) {
        self.starts_on_disk = Some(starts);
    }

    /// A peer has heard this node vote in that incarnation. If it did so with another disk, this
    /// one lacks writes that were acknowledged.
    pub fn has_voted(
        &mut self,
        routing: &Routing,
        settings: &Settings,
        now: Now,
        incarnation: u64,
        out: &mut Vec<Effect>,
    ) {
        let is_missed = |starts: &mut Vec<u64>| {
            starts.binary_search(&incarnation).is_err_and(|place| 0 < place && place < starts.len())
        };
        if self.starts_on_disk.take_if(is_missed).is_none() {
            return;
        }
        for key in [storage::STREAMED, storage::BOOTSTRAPPED] {
            out.push(Effect::Remove { ticket: 0, key });
        }
        self.begin(routing, settings, now);
        out.push(Effect::Event(Event::OutdatedDisk));
    }

    /// Whether it answers for some range as a replica.
    pub fn votes(&self) -> bool {
        let empty = self.bootstrap.as_ref().filter(|it| it.is_new);
        empty.is_none_or(|it| it.ranges.iter().any(|range| it.is_complete(range)))
    }

    /// An earlier incarnation may have read a part of the data.
    pub fn load_progress(&self, out: &mut Vec<Effect>) {
        if self.bootstrap.is_some() {
            out.push(Effect::Load {
                ticket: PROGRESS,
                key: storage::STREAMED,
                expires_us: u64::MAX,
            });
        }
    }

    /// That progress has come. It does not count if the disk was found to be outdated meanwhile.
    pub fn resume(&mut self, epoch: u64, saved: Result<Option<Bytes>, String>) {
        let saved = saved.ok().flatten().filter(|_| self.starts_on_disk.is_some());
        if let (Some(bootstrap), Some(saved)) = (&mut self.bootstrap, saved) {
            bootstrap.resume(epoch, &saved);
        }
    }

    /// The machine was frozen for so long.
    pub fn age(&mut self, frozen_us: i64) {
        self.bootstrap.iter_mut().for_each(|it| it.age(frozen_us));
    }

    /// Handles the answer of a source. Returns the records to store; [`Self::stored`] must follow
    /// for each.
    pub fn answered(
        &mut self,
        settings: &Settings,
        counters: &mut Counters,
        now: Now,
        from: NodeId,
        answer: Message,
    ) -> Option<Vec<(Bytes, Record)>> {
        let bootstrap = self.bootstrap.as_mut()?;
        if let Message::InEpoch { id, is_new, is_undecided } = answer {
            bootstrap.confirmed(from, id, Answer { is_new, is_undecided });
        }
        let Message::Fetched { id, mut records, next, is_new } = answer else { return None };
        // An older page may hold values whose tombstones are gone. It is asked for again.
        let oldest_us = now.mono_us as i64 - i64::from(settings.timing.grace_ms()) * 1_000;
        if !bootstrap.answered((from, id), next, is_new, oldest_us) {
            return None;
        }
        let bytes = records.iter().map(|(key, it)| key.len() + it.bytes().len()).sum();
        bootstrap.received(now, from, bytes, settings);
        counters.streamed_bytes += bytes as u64;
        let is_confirmed = bootstrap.epoch_check.is_passed();
        records.retain(|(key, _)| is_confirmed || key.starts_with(SYSTEM_PREFIX));
        self.restoring += records.len();
        Some(records)
    }

    /// The replica has answered for one of those records.
    pub fn stored(&mut self, now: Now, answer: &Message) {
        self.restoring = self.restoring.saturating_sub(1);
        if let (Message::Refused { reason, .. }, Some(bootstrap)) = (answer, &mut self.bootstrap)
            && !matches!(reason, Refused::OtherEpoch { .. })
        {
            bootstrap.start_over(now);
        }
    }

    /// Asks the other owners for more records, after the last ones were written to the disk. If the
    /// disk fails, the node cannot finish this until it is restarted.
    #[inline]
    pub fn go_on(
        &mut self,
        settings: &Settings,
        membership: &Membership,
        replica: &Replica,
        now: Now,
        out: &mut Vec<Effect>,
    ) -> Option<Next> {
        let bootstrap = self.bootstrap.as_mut().filter(|_| self.restoring == 0)?;
        if replica.read_only {
            if bootstrap.fails() {
                out.push(Effect::Event(Event::Reached(Branch::FullDiskAtStart)));
            }
            return None;
        }
        bootstrap.give_up(now, settings, membership);
        if bootstrap.is_finished() {
            self.bootstrap = None;
            return Some(Next::Finish);
        }
        // A node without space still finds out whether there is anything to read.
        let may_ask = replica.space == Space::Enough || !bootstrap.has_news;
        may_ask.then(|| Next::Fetch(bootstrap.ask(now, settings.topology.epoch, out)))
    }
}
