//! When a node begins to read its data, what it does with the pages, and when it ends.

use super::batches::{Batches, oldest_us};
use super::epoch_check::Answer;
use super::source::Size;
use super::{Bootstrap, Pace, Page, Storing, Terms};
use crate::cluster::storage::{self, SYSTEM_PREFIX};
use crate::context::bootstrap::Bootstrapping;
use crate::io::tickets::PROGRESS;
use crate::jobs::Jobs;
use crate::membership::Membership;
use crate::removal::discard::Discard;
use crate::replica::Replica;
use crate::replica::blocks::Packed;
use crate::time::clock::Clock;
use crate::time::passed_time::Age;
use crate::{Branch, Counters, Effect, Event, Now, Routing, Settings, Space};
use bytes::Bytes;
use quorate_api::guarantees::Guarantees;
use quorate_api::jobs::Job;
use quorate_api::loss::Loss;
use quorate_api::{Ballot, Message, Refused, RequestId};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;
use std::collections::BTreeMap;

/// Pages are stored with request ids up to this one. Those of coordinators are greater.
const LAST_ID: RequestId = (1 << 20) - 2;

/// What this node has yet to get from the other owners.
pub(crate) struct Receiver {
    pub(super) bootstrap: Option<Bootstrap>,
    terms: Terms,
    /// By the id with which the replica answers. Some may be of an earlier epoch.
    pub(super) storing: BTreeMap<RequestId, Storing>,
    pub(super) batches: Batches,
    last_id: RequestId,
    /// All members can leave out the records that this node has.
    pub can_spare: bool,
    /// They all say where a page was cut, so that several can be in flight.
    pub can_pipeline: bool,
    /// They can all send blocks.
    pub can_ask_for_blocks: bool,
    /// The disk has proved outdated since the start.
    has_gone_back: bool,
    pub discard: Option<Box<Discard>>,
    /// That of the records at the start, until they have been shed.
    pub age: Age,
}

/// What the replica is to do for the receiver.
pub(crate) enum Next {
    /// Ask the sources for what it lacks of these pages.
    Fetch(Vec<Page>),
    /// Save that it has all its data.
    Finish,
}

/// The answer of a source to a question for a page.
pub(crate) struct Answered {
    pub from: NodeId,
    pub id: u64,
    /// How far the source has read. None: to the end.
    pub next: Option<Bytes>,
    pub is_new: bool,
    pub content: Content,
}

pub(crate) enum Content {
    Records(Vec<(Bytes, Record)>),
    Block(Packed),
}

impl Receiver {
    pub fn new() -> Receiver {
        let (bootstrap, terms, storing, last_id, can_spare, can_pipeline) = Default::default();
        let (has_gone_back, discard, age) = (false, None, Age::NoRecords);
        Receiver {
            bootstrap,
            terms,
            storing,
            batches: Batches::default(),
            can_ask_for_blocks: false,
            last_id,
            can_spare,
            can_pipeline,
            has_gone_back,
            discard,
            age,
        }
    }

    /// None: the node has all its data.
    #[inline]
    pub fn bootstrap(&self) -> Option<&Bootstrap> {
        self.bootstrap.as_ref()
    }

    /// Treats the disk as empty.
    pub fn begin(&mut self, routing: &Routing, settings: &Settings, now: Now) {
        self.bootstrap = Some(Bootstrap::new(routing, settings, &self.terms, now));
    }

    /// The disk may have gone back. Call it before [`Self::begin`].
    pub fn doubt_records(&mut self, settings: &Settings, now: Now) {
        // Without `can_spare`, two such nodes could not ask each other for an empty page.
        let is_old = self.can_spare && self.age.exceeds(settings.timing.grace_ms(), now);
        if is_old && self.discard.is_none() {
            (self.discard, self.terms.is_old) = (Some(Discard::begin(self.age).into()), true);
        }
    }

    /// No record is left that the others may have deleted, so the reading can begin.
    pub fn has_discarded(&mut self) {
        (self.terms.is_old, self.age) = (false, Age::NoRecords);
        self.bootstrap.iter_mut().for_each(|it| it.is_old = false);
    }

    /// The same, without waiting for writes that counted on a lost disk.
    pub fn begin_at_once(&mut self, routing: &Routing, settings: &Settings, now: Now) {
        self.bootstrap =
            Some(Bootstrap { begins_us: 0, ..Bootstrap::new(routing, settings, &self.terms, now) });
    }

    pub fn keep(&mut self, kept: &[Guarantees], routing: &Routing, settings: &Settings) {
        self.terms.kept = kept.to_vec();
        self.bootstrap.iter_mut().for_each(|it| it.keep(kept, routing, settings));
    }

    /// Whether the folder was created empty, and has not been admitted since.
    #[inline]
    pub fn is_blank(&self) -> bool {
        self.terms.standing.is_blank
    }

    /// It counts for the reading that begins next.
    pub fn set_blank(&mut self, is_blank: bool) {
        self.terms.standing.is_blank = is_blank;
    }

    /// Sets whether disks need an admission, and losses a record. An empty node that began to
    /// read without knowing that begins anew.
    pub fn guard(&mut self, is_guarded: bool) {
        self.terms.standing.is_guarded = is_guarded;
        let gaining = self.bootstrap.iter_mut().filter(|it| !it.is_new);
        gaining.for_each(|it| it.standing.is_guarded = is_guarded);
    }

    /// Notes that the disk is admitted, or begins anew in the same epoch if the reading so far
    /// cannot lead to that.
    pub fn review_admission(&mut self, routing: &Routing, settings: &Settings, now: Now) {
        let is_void = |it: &&mut Bootstrap| {
            it.is_new && it.standing.is_guarded != self.terms.standing.is_guarded
                || self.storing.is_empty() && it.has_lost_its_witnesses()
        };
        if let Some(void) = self.bootstrap.as_mut().filter(is_void) {
            *void = void.renewed(routing, settings, &self.terms, now);
        }
        if self.storing.is_empty() && self.bootstrap.as_ref().is_some_and(|it| it.is_admitted()) {
            self.terms.standing.is_blank = false;
        }
    }

    /// A member of the committee has said that it is a witness.
    pub fn witnessed(&mut self, from: NodeId, id: u64) {
        self.bootstrap.iter_mut().for_each(|it| it.confirmed(from, id, None));
    }

    /// Goes on in an epoch with the same owners, in which this `loss` is in force. False: it must
    /// begin anew, because nobody had confirmed the former one.
    pub fn carry_over(&mut self, loss: Option<&Loss>) -> bool {
        let Some(bootstrap) = &mut self.bootstrap else { return true };
        loss.into_iter().for_each(|it| bootstrap.note_loss(it));
        // The saved progress names its epoch.
        let (start, _) = storage::all_records();
        bootstrap.has_moved |= bootstrap.sources.iter().any(|it| it.after != start);
        bootstrap.knows_epoch()
    }

    /// Takes no page that was asked for so far.
    pub fn forget_questions(&mut self) {
        self.bootstrap.iter_mut().for_each(Bootstrap::forget_questions);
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
            Some(empty) if empty.is_new => Some(empty.renewed(routing, settings, &self.terms, now)),
            _ if gained.is_empty() => None,
            _ => {
                // The others may lack versions that this node had created when it owned them.
                clock.renew_actor();
                Some(Bootstrap::of(gained, routing, settings, &self.terms, now))
            }
        };
    }

    /// The disk lacks writes that were acknowledged.
    pub fn has_gone_back(
        &mut self,
        routing: &Routing,
        settings: &Settings,
        now: Now,
        out: &mut Vec<Effect>,
    ) {
        self.has_gone_back = true;
        for key in [storage::STREAMED, storage::BOOTSTRAPPED] {
            out.push(Effect::Remove { ticket: 0, key });
        }
        self.doubt_records(settings, now);
        self.begin(routing, settings, now);
        out.push(Effect::Event(Event::OutdatedDisk));
    }

    /// Whether it answers for some range as a replica.
    pub fn votes(&self) -> bool {
        let empty = self.bootstrap.as_ref().filter(|it| it.is_new);
        empty.is_none_or(|it| it.ranges.iter().any(|range| it.is_read(range)))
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

    /// That progress has come. It does not count if the disk has proved outdated meanwhile.
    pub fn resume(&mut self, epoch: u64, saved: Result<Option<Bytes>, String>) {
        let is_valid = !self.has_gone_back && !self.terms.is_old;
        let saved = saved.ok().flatten().filter(|_| is_valid);
        if let (Some(bootstrap), Some(saved)) = (&mut self.bootstrap, saved) {
            bootstrap.resume(epoch, &saved);
        }
    }

    /// The machine was frozen for so long.
    pub fn age(&mut self, frozen_us: i64) {
        self.bootstrap.iter_mut().for_each(|it| it.age(frozen_us));
    }

    /// A source has sent its floor.
    pub fn heard_floor(&mut self, from: NodeId, floor: Ballot) {
        if let Some(source) = self.bootstrap.as_mut().and_then(|it| it.source(from)) {
            source.floor = source.floor.max(floor.number);
        }
    }

    /// A member of the committee is in this node's epoch.
    pub fn confirmed(&mut self, from: NodeId, id: u64, answer: Answer) {
        self.bootstrap.iter_mut().for_each(|it| it.confirmed(from, id, Some(answer)));
    }

    /// Takes a page. Unless it is a block, returns the records to store, and the id with which the
    /// replica is to answer for each: see [`Self::stored`].
    pub fn answered(
        &mut self,
        (settings, routing): (&Settings, &Routing),
        (counters, jobs): (&mut Counters, &mut Jobs),
        now: Now,
        Answered { from, id, next, is_new, content }: Answered,
    ) -> Option<(RequestId, Vec<(Bytes, Record)>)> {
        let bootstrap = self.bootstrap.as_mut()?;
        let (count, bytes) = match &content {
            Content::Records(all) => {
                (all.len(), all.iter().map(|(key, it)| key.len() + it.bytes().len()).sum())
            }
            Content::Block(block) => (block.counts()[0], block.data_bytes()),
        };
        let is_void = matches!(&content, Content::Block(it) if it.counts() == [0, 0]);
        let size = Size { bytes, is_void };
        let (times, only_gained) = ((now.mono_us, oldest_us(now, settings)), !bootstrap.is_new);
        let wanted = || self.can_pipeline.then(|| routing.streamed(from, settings.id, only_gained));
        let span = bootstrap.source(from)?.answered(times, (id, next), (is_new, size), wanted)?;
        bootstrap.received(now, bytes, settings);
        counters.streamed_bytes += bytes as u64;
        jobs.cost(Job::StreamIn).written.add(count, bytes);
        let mut page = Storing { from, question: id, left: 0, has_all: true, block_bytes: None };
        match content {
            Content::Block(block) => {
                let id = self.begin_storing(page);
                self.add_block(now, id, span, block);
                None
            }
            Content::Records(mut records) => {
                let is_confirmed = bootstrap.epoch_check.is_passed();
                records.retain(|(key, _)| is_confirmed || key.starts_with(SYSTEM_PREFIX));
                page.left = records.len();
                if records.is_empty() {
                    bootstrap.stored(now, &page);
                    return None;
                }
                Some((self.begin_storing(page), records))
            }
        }
    }

    fn begin_storing(&mut self, page: Storing) -> RequestId {
        self.last_id = self.last_id % LAST_ID + 1;
        self.storing.insert(self.last_id, page);
        self.last_id
    }

    #[inline]
    pub fn awaits(&self, id: RequestId) -> bool {
        id <= LAST_ID && self.storing.contains_key(&id)
    }

    /// The replica has answered for one of those records.
    pub fn stored(&mut self, now: Now, id: RequestId, answer: &Message) {
        let is_of_block = self.storing.get(&id).is_some_and(|it| it.block_bytes.is_some());
        self.batches.merging -= usize::from(is_of_block);
        // In another epoch this node does not own it any more.
        let is_done = matches!(
            answer,
            Message::Stored { .. } | Message::Refused { reason: Refused::OtherEpoch { .. }, .. }
        );
        self.count_down(now, id, is_done);
    }

    /// One part of a page is stored, or has failed.
    pub(super) fn count_down(&mut self, now: Now, id: RequestId, is_done: bool) {
        let Some(page) = self.storing.get_mut(&id) else { return };
        (page.left, page.has_all) = (page.left - 1, page.has_all && is_done);
        if page.left == 0
            && let Some(page) = self.storing.remove(&id)
        {
            self.batches.bytes -= page.block_bytes.unwrap_or(0);
            self.bootstrap.iter_mut().for_each(|it| it.stored(now, &page));
        }
    }

    /// Asks the other owners for more records. If the disk fails, the node cannot finish this until
    /// it is restarted.
    #[inline]
    pub fn go_on(
        &mut self,
        settings: &Settings,
        (membership, replica, jobs): (&Membership, &Replica, &Jobs),
        now: Now,
        out: &mut Vec<Effect>,
    ) -> Option<Next> {
        let bootstrap = self.bootstrap.as_mut()?;
        if replica.read_only {
            if bootstrap.fails() {
                out.push(Effect::Event(Event::Reached(Branch::FullDiskAtStart)));
            }
            return None;
        }
        // With thousands of ranges this is too slow for each record that is stored.
        if self.storing.is_empty() || jobs.is_judging {
            bootstrap.give_up(now, settings, membership);
            if bootstrap.is_finished() {
                self.bootstrap.take_if(|_| self.storing.is_empty())?;
                self.terms.standing.is_blank = false;
                return Some(Next::Finish);
            }
        }
        // A node without space still finds out whether there is anything to read.
        if replica.space != Space::Enough && bootstrap.has_news {
            return None;
        }
        let epoch = settings.topology.epoch;
        bootstrap.tend(now, epoch, out);
        bootstrap.excuse_sources(now, membership);
        // Until the epoch is confirmed, only system keys are taken.
        let may_load = self.can_ask_for_blocks && bootstrap.epoch_check.is_passed();
        let (pace, is_allowed) = match self.batches.sizes.filter(|it| may_load && it.loaders > 0) {
            Some(sizes) => {
                let (most_bytes, has_room) = (sizes.block_bytes, self.batches.has_room());
                (Pace::Blocks { most_bytes, has_room }, jobs.allows_block(now.mono_us))
            }
            None => (Pace::Records, jobs.allows(now.mono_us)),
        };
        let pages = is_allowed.then(|| bootstrap.ask(now, self.can_spare, pace))?;
        if self.can_spare {
            return (!pages.is_empty()).then_some(Next::Fetch(pages));
        }
        for Page { peer, id, after, only_gained, .. } in pages {
            out.push(Effect::Send {
                to: peer,
                message: Message::Fetch { id, epoch, after, only_gained },
            });
        }
        None
    }
}
