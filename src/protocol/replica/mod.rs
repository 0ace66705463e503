//! The replica stores this node's copies of records, and answers requests of coordinators.
//!
//! ```text
//!   Apply, Merge ──► load the record ──► change it ──► save it ──► reply Stored
//!                                            └──► reply Applied (Apply only)
//!   Read ──────────► load the record ──► reply Found
//! ```
//!
//! Each key that is being changed has a latch. It holds the newest record of the key while this
//! record is saved. So the next change to a hot key does not wait for the disk, and many changes
//! are saved with one fsync.
//!
//! Requests for linearizable keys are handled in the same way, but by the rules of Paxos
//! ([`crate::records::acceptor`]).
//!
//! # Invariants
//!
//! * Changes to one key are made one after the other. Each starts from the result of the one
//!   before.
//! * `Stored` is sent only when the record is durable here. If a merge changes nothing, and an
//!   equal record is still being saved, `Stored` waits for that save.
//! * A read returns only durable records, which a crash cannot undo, and only in its own epoch.
//! * If a save fails, this replica refuses all changes until the node is restarted.
//! * A request is refused before anything is changed if its epoch is another one, if its deadline
//!   has passed, or if this node does not own the key.
//! * A damaged copy is replaced only by a rebuild that began after its last use: see `damage`.
//! * After a damaged copy was replaced, this replica uses a new actor id for its versions. It no
//!   longer knows which versions it has created for the key with the old id.

mod arrivals;
mod block_reads;
pub(crate) mod blocks;
mod change;
mod damage;
mod holds;
mod latch;
mod listing;
pub(crate) mod pages;
mod reads;
mod recount;
mod removal;
mod scans;
mod search;
mod space;

use crate::cluster::storage;
use crate::cluster::storage::SYSTEM_PREFIX;
use crate::context::StepContext;
use crate::context::table::Table;
use crate::records::key_protocol::KeyProtocol;
use crate::removal::stripping::Stripping;
use crate::time::peer_clocks::Sender;
use crate::{Branch, Effect, InFlight, Space, Ticket};
use arrivals::Arrivals;
use bytes::Bytes;
use change::{make_change, mark};
use damage::Damage;
use latch::{Job, Latch, Work};
use quorate_api::{Ballot, KeyRequest, Message, Refused, RequestId, room};
use quorate_strategies::KeyHash;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;
use reads::Asked;
use search::Search;
use space::Takes;
use std::collections::hash_map::{Entry, HashMap};

pub(crate) struct Replica {
    latches: HashMap<Bytes, Latch, KeyHash>,
    loads: Table<Load>,
    saves: Saves,
    damage: Damage,
    /// Changes that wait in latches until the record is loaded, and the bytes that they bring.
    queued: usize,
    queued_bytes: usize,
    /// What the listings in progress have asked for.
    listing_bytes: usize,
    /// The records that all listings have read.
    pub listed_records: u64,
    /// The most loads, saves and queued changes. Further requests are refused as "overloaded".
    limit: usize,
    /// Set after a save has failed. Other replicas may have the version that could not be saved
    /// here. A new version would not build on it, so this replica must not create any.
    pub read_only: bool,
    pub space: Space,
    /// Until [`storage::BOOTSTRAPPED`] is saved, what was streamed or removed may not be synced.
    pub unsaved_marks: usize,
    pub search: Search,
    pages: pages::Pages,
    blocks: block_reads::Blocks,
    holds: holds::Holds,
    /// For the shell.
    pub block_jobs: Vec<crate::replica::blocks::BlockJob>,
    pub stripping: Stripping,
}

/// The most that changes may bring while they wait for their records.
const QUEUED_BYTES: usize = 128 << 20;

/// Behind so many changes or bytes, a change below this size is copied out of its frame.
const BACKLOG: usize = 256;
const BACKLOG_BYTES: usize = 8 << 20;
const DETACHED_BYTES: usize = 1 << 20;

/// Why a record is being loaded.
enum Load {
    /// To answer a Read, or a ReadSynced. `hash`: see [`Damage::hash`].
    Read { asked: Asked, hash: u64 },
    /// Before a ReadSynced. An owner may still have a copy from its time as a stand-in, which would
    /// bring the value back once the tombstone is gone.
    Copy { asked: Asked, storage_key: Bytes },
    /// To make a change, and then those that wait in the latch of the key.
    Change { key: Bytes, first: Work },
    /// To answer a List.
    List { from: NodeId, request: Box<quorate_api::scan::ListRequest> },
    /// To see whether a register without a value has its note.
    Note { place: Bytes, record: Record },
    /// For streaming.
    Page(Box<pages::Reading>),
    /// To find keys under a fenced prefix.
    Search { epoch: u64 },
    /// To find the values that have expired.
    Expiries,
}

struct Saves {
    open: Table<Save>,
    /// Of their records, and the sum of [`Save::again`].
    bytes: usize,
    rewritten: usize,
    /// When the work that refused writes have caused is paid off.
    wasted_until_us: u64,
    /// `lww` only.
    arrivals: Arrivals,
}

/// A record that is being saved.
struct Save {
    key: Bytes,
    bytes: usize,
    /// Of these bytes, those that a new sibling or a promise saves once more.
    again: usize,
    /// The time of its new entry among the expiring values.
    expiry_s: Option<u64>,
    request: Option<Change>,
    /// Later requests whose result is the same record. They are acknowledged with this save.
    also: Vec<Change>,
}

impl Save {
    /// Nobody waits for it.
    fn unasked(key: &Bytes) -> Save {
        let (bytes, again, expiry_s, request, also) = Default::default();
        Save { key: key.clone(), bytes, again, expiry_s, request, also }
    }
}

/// The answer to send when a change is durable.
struct Change {
    from: NodeId,
    id: RequestId,
    answer: Confirmation,
}

enum Confirmation {
    /// `newer_version`: the token of this replica's version, if it is newer than the merged one.
    Stored { newer_version: Option<Bytes> },
    /// The record of this replica: with a promise of Paxos, or for a ReadSynced.
    Found(Option<Record>),
}

impl Change {
    fn confirm(self, ctx: &mut StepContext) {
        let Change { from, id, answer } = self;
        ctx.send(
            from,
            match answer {
                Confirmation::Stored { newer_version } => Message::Stored { id, newer_version },
                Confirmation::Found(record) => Message::Found { id, record },
            },
        );
    }
}

impl Replica {
    /// The limit allows each coordinator to send `in_flight_each` requests at the same time.
    pub fn new(sequence: u64, coordinators: usize, in_flight_each: usize) -> Self {
        Replica {
            latches: HashMap::with_hasher(KeyHash::seeded(sequence)),
            loads: Table::new(sequence),
            // The distance ensures that loads and saves never have the same ticket.
            saves: Saves {
                rewritten: 0,
                open: Table::new(sequence ^ (1 << 43)),
                bytes: 0,
                wasted_until_us: 0,
                arrivals: Arrivals::new(sequence),
            },
            damage: Damage::new(sequence),
            queued: 0,
            queued_bytes: 0,
            listing_bytes: 0,
            listed_records: 0,
            limit: in_flight_each.saturating_mul(coordinators).min(quorate_config::IN_FLIGHT_MAX),
            read_only: false,
            space: Space::Enough,
            unsaved_marks: 0,
            search: Search::default(),
            pages: Default::default(),
            blocks: Default::default(),
            holds: Default::default(),
            block_jobs: Vec::new(),
            stripping: Default::default(),
        }
    }

    /// Whether some copy for another owner is being changed.
    pub fn changes_copies(&self) -> bool {
        self.latches.keys().any(|key| storage::is_copy(key))
    }

    pub fn in_flight(&self) -> InFlight {
        InFlight {
            loads: self.loads.len(),
            saves: self.saves.open.len(),
            queued: self.queued,
            queued_bytes: self.queued_bytes,
            ..InFlight::default()
        }
    }

    /// Handles a request of a coordinator. `copies_bytes`: what this node keeps for other owners.
    pub fn request(
        &mut self,
        ctx: &mut StepContext,
        (from, sender): (NodeId, Sender),
        message: Message,
        copies_bytes: u64,
    ) {
        let collects = matches!(message, Message::ReadSynced { .. });
        let (request, job) = match message {
            Message::Apply { request, change, context, attempt } => {
                (request, Some(Job::Apply { change, context, attempt }))
            }
            Message::Merge { request, record, replaces } => {
                (request, Some(Job::Merge { record, replaces }))
            }
            Message::Prepare { request, ballot } => (request, Some(Job::Prepare { ballot })),
            Message::Accept { request, ballot, record } => {
                (request, Some(Job::Accept { ballot, record }))
            }
            Message::Collect { request, hash } => (request, Some(Job::Collect { hash })),
            Message::Read { request } | Message::ReadSynced { request } => (request, None),
            _ => return,
        };
        let KeyRequest { id, key, epoch, deadline_us, stand_in, for_read, syncs } = request;
        let syncs = syncs || collects;
        let mut storage_key = ctx.routing.storage_key(&key);
        if stand_in {
            storage_key = storage::copy_key(&storage_key);
        }
        // This check must come first. All refusals below say that this replica has certainly
        // created no version for the write. And nobody knows how old such a change is.
        if !sender.knows_us && job.is_some() {
            return refuse(ctx, from, id, Refused::EarlierIncarnation);
        }
        // This node may own the key by now.
        let removes_copy = stand_in && matches!(job, Some(Job::Collect { .. }));
        if !removes_copy
            && let Err(reason) = self.admit(ctx, &key, epoch, (stand_in, for_read), &job)
        {
            return refuse(ctx, from, id, reason);
        }
        if self.read_only && (job.is_some() || syncs) {
            return refuse(ctx, from, id, Refused::ReadOnly);
        }
        let takes = match self.space == Space::Enough || key.starts_with(SYSTEM_PREFIX) {
            true => Takes::Yes,
            false => space::takes(self.space, ctx.protocol_of(&key), &job, (for_read, syncs)),
        };
        if takes == Takes::No {
            return refuse(ctx, from, id, Refused::DiskFull);
        }
        if stand_in
            && job.is_some()
            && !removes_copy
            && copies_bytes >> 20 >= ctx.settings.limits.hints_mib
        {
            ctx.counters.hints_dropped += 1;
            return refuse(ctx, from, id, Refused::Overloaded);
        }
        let (sent_us, expires_us) = (sender.latest_us, sender.own_us(deadline_us));
        let asked = Asked { from, id, epoch, expires_us, syncs };
        match job {
            Some(job) => {
                let work = Work { sent_us, expires_us, syncs, ..Work::new(from, id, job) };
                self.change(ctx, storage_key, Work { must_free: takes != Takes::Yes, ..work })
            }
            None if collects && !stand_in && ctx.keeps_copies => {
                let key = storage::copy_key(&storage_key);
                let ticket = self.loads.insert(Load::Copy { asked, storage_key });
                ctx.out.push(Effect::Load { ticket, key, expires_us });
            }
            None => self.read(ctx, asked, storage_key),
        }
    }

    /// Merges a record that this node has fetched from another owner, and answers itself.
    pub fn restore(&mut self, ctx: &mut StepContext, id: RequestId, key: &[u8], record: Record) {
        let work = Work::new(ctx.settings.id, id, Job::Merge { record, replaces: None });
        self.change(ctx, ctx.routing.storage_key(key), Work { is_streamed: true, ..work });
    }

    /// Promises a ballot of a recovery, or accepts its `record`, as a system key's owner would.
    pub fn vote(
        &mut self,
        ctx: &mut StepContext,
        (from, id): (NodeId, RequestId),
        key: &[u8],
        (ballot, record): (Ballot, Option<Record>),
    ) {
        if self.read_only {
            return refuse(ctx, from, id, Refused::ReadOnly);
        } else if self.is_full() {
            return refuse(ctx, from, id, Refused::Overloaded);
        }
        let job = record.map_or(Job::Prepare { ballot }, |record| Job::Accept { ballot, record });
        self.change(ctx, ctx.routing.storage_key(key), Work::new(from, id, job));
    }

    /// Whether the record or the copy of such a key is being changed.
    pub fn changes(&self, is_among: impl Fn(&[u8]) -> bool) -> bool {
        self.latches.keys().any(|place| is_among(&storage::client_key(place)))
    }

    /// Saves [`storage::BOOTSTRAPPED`].
    pub fn mark_bootstrapped(&mut self, ctx: &mut StepContext) {
        self.unsaved_marks += 1;
        ctx.passed_time.save(ctx.out);
        mark(ctx, &mut self.saves.open, storage::BOOTSTRAPPED, None);
    }

    fn admit(
        &self,
        ctx: &StepContext,
        key: &[u8],
        epoch: u64,
        (stand_in, for_read): (bool, bool),
        job: &Option<Job>,
    ) -> Result<(), Refused> {
        let own_epoch = ctx.routing.epoch();
        let lacks_floor = || {
            !ctx.floor.is_loaded()
                && matches!(ctx.protocol_of(key), KeyProtocol::Paxos { is_system: false })
        };
        // A fence ends with the epoch. A purge and the load of the floor are worth the same retry.
        let is_fenced = |job| ctx.keyspaces.is_fenced(key) && !search::passes(ctx, job, for_read);
        let is_held_up = job.as_ref().is_some_and(|it| is_fenced(it) || lacks_floor())
            || ctx.keyspaces.is_void(key);
        if epoch != own_epoch || is_held_up {
            return Err(Refused::OtherEpoch { epoch: own_epoch });
        }
        let is_owner = ctx.routing.stores(ctx.settings.id, key);
        if is_owner == stand_in {
            return Err(Refused::NotOwner);
        }
        if is_owner && ctx.bootstrap.is_some_and(|bootstrap| bootstrap.lacks(ctx.routing, key)) {
            // A node that joins lacks only the others' word on the epoch. That is worth a retry.
            let gains = !ctx.routing.owners(key).contains(&ctx.settings.id);
            return Err(if gains { Refused::OtherEpoch { epoch } } else { Refused::Bootstrapping });
        }
        // It may have forgotten a keyspace, and would hand back a record of the wrong resolver.
        if stand_in && job.is_some() && ctx.bootstrap.is_some_and(|it| !it.knows_epoch()) {
            return Err(Refused::Bootstrapping);
        }
        if stand_in && ctx.bootstrap.is_some_and(|it| it.is_old()) {
            return Err(Refused::Bootstrapping);
        }
        if self.is_full() {
            return Err(Refused::Overloaded);
        }
        Ok(())
    }

    fn is_full(&self) -> bool {
        self.open_operations() >= self.limit
    }

    fn open_operations(&self) -> usize {
        self.loads.len() + self.saves.open.len() + self.queued
    }

    /// Makes a change, after loading the record if the key has no latch yet.
    fn change(&mut self, ctx: &mut StepContext, key: Bytes, mut work: Work) {
        let bytes = work.job.bytes();
        let most = ctx.settings.limits.queue_bytes(QUEUED_BYTES);
        if !room::has_room(self.queued_bytes, most, bytes) && !work.is_streamed {
            return refuse(ctx, work.from, work.id, Refused::Overloaded);
        }
        let is_behind = self.queued_bytes + self.saves.bytes > BACKLOG_BYTES
            || self.queued + self.saves.open.len() > BACKLOG;
        if is_behind && bytes < DETACHED_BYTES {
            work.job.detach();
        }
        match self.latches.entry(key.clone()) {
            Entry::Vacant(latch) => {
                latch.insert(Latch { loading: true, ..Latch::default() });
                let ticket = self.loads.insert(Load::Change { key: key.clone(), first: work });
                self.holds.load(ticket, key, ctx.out);
            }
            Entry::Occupied(latch) if latch.get().loading => latch.into_mut().waiting.push(work),
            Entry::Occupied(latch) => {
                self.damage.was_whole(self.damage.hash(&key));
                return make_change(ctx, latch.into_mut(), &mut self.saves, &key, work);
            }
        }
        self.queued += 1;
        self.queued_bytes += bytes;
    }

    pub fn loaded(
        &mut self,
        ctx: &mut StepContext,
        ticket: Ticket,
        result: Result<Option<Bytes>, String>,
    ) {
        match self.loads.remove(ticket) {
            Some(Load::Change { key, first }) => {
                let has_failed = result.is_err();
                self.make_waiting_changes(ctx, &key, first, result);
                if self.stripping.loaded(ctx.now.mono_us, &key, has_failed) {
                    self.go_on_stripping(ctx);
                }
            }
            Some(Load::Copy { asked, storage_key }) => match result {
                Ok(None) => self.read(ctx, asked, storage_key),
                _ => refuse(ctx, asked.from, asked.id, Refused::Overloaded),
            },
            Some(Load::Read { asked, hash }) => self.answer(ctx, asked, hash, result),
            Some(Load::Note { place, record }) if result == Ok(None) => {
                removal::note_late(ctx, &place, &record);
            }
            _ => {}
        }
    }

    /// The record of a key was loaded. Makes the changes that have waited for it, in order.
    fn make_waiting_changes(
        &mut self,
        ctx: &mut StepContext,
        key: &Bytes,
        first: Work,
        result: Result<Option<Bytes>, String>,
    ) {
        let Some(latch) = self.latches.get_mut(key) else { return };
        self.queued -= 1 + latch.waiting.len();
        self.queued_bytes -=
            latch.waiting.iter().chain([&first]).map(|it| it.job.bytes()).sum::<usize>();
        let waiting = std::iter::once(first).chain(std::mem::take(&mut latch.waiting));
        latch.loading = false;
        if let Ok(Some(record)) = &result {
            latch.hash = ctx.keyspaces.protocol_at(key).digest(key, record);
        }
        let hash = self.damage.hash(key);
        match result.and_then(decode).inspect(|_| self.damage.was_whole(hash)) {
            Ok(_) if self.read_only => {
                for work in waiting {
                    refuse(ctx, work.from, work.id, Refused::ReadOnly);
                }
            }
            Ok(record) => {
                latch.record = record;
                for work in waiting {
                    make_change(ctx, latch, &mut self.saves, key, work);
                }
            }
            Err(error) => {
                let refusal = self.damage.failed(ctx, hash, error);
                for work in waiting {
                    let replaces = matches!(work.job, Job::Merge { replaces: Some(token), .. }
                        if self.damage.may_replace(hash, token));
                    // After the copy is replaced, the other changes can be made.
                    if latch.record.is_none() && !replaces {
                        refuse(ctx, work.from, work.id, refusal.clone());
                        continue;
                    }
                    if latch.record.is_none() {
                        self.damage.was_whole(hash);
                        ctx.reached(Branch::NewActor);
                        ctx.clock.renew_actor();
                        ctx.summary.forget(key);
                    }
                    make_change(ctx, latch, &mut self.saves, key, work);
                }
            }
        }
        latch.old_saves = latch.old_saves.min(latch.saves);
        if latch.is_idle() {
            self.latches.remove(key);
        }
    }

    pub fn saved(&mut self, ctx: &mut StepContext, ticket: Ticket, result: Result<(), String>) {
        let Some(save) = self.saves.open.remove(ticket) else { return };
        self.saves.bytes -= save.bytes;
        self.saves.rewritten -= save.again;
        save.expiry_s.into_iter().for_each(|at_s| self.stripping.expect(at_s));
        let is_mark = save.key == storage::BOOTSTRAPPED || save.key == storage::SYNCED;
        self.unsaved_marks -= usize::from(result.is_ok() && is_mark && save.request.is_none());
        self.read_only |= result.is_err();
        for change in save.request.into_iter().chain(save.also) {
            match &result {
                // A mark vouches for the saves before it.
                Ok(()) if is_mark && self.read_only => {
                    refuse(ctx, change.from, change.id, Refused::ReadOnly);
                }
                Ok(()) => change.confirm(ctx),
                Err(error) => {
                    refuse(ctx, change.from, change.id, Refused::Storage(error.clone()));
                }
            }
        }
        ctx.counters.copies_held += u64::from(save.bytes > 0 && storage::is_copy(&save.key));
        let Entry::Occupied(mut latch) = self.latches.entry(save.key) else { return };
        latch.get_mut().saved();
        if latch.get().is_idle() {
            latch.remove();
        }
    }
}

fn decode(bytes: Option<Bytes>) -> Result<Option<Record>, String> {
    bytes.map(Record::decode).transpose().map_err(|malformed| malformed.to_string())
}

fn is_expired(ctx: &StepContext, expires_us: u64) -> bool {
    ctx.now.mono_us >= expires_us
}

/// Refuses a request, and counts the reason.
fn refuse(ctx: &mut StepContext, to: NodeId, id: RequestId, reason: Refused) {
    match reason {
        Refused::OtherEpoch { .. } => ctx.counters.refused_other_epoch += 1,
        Refused::NotOwner => ctx.counters.refused_not_owner += 1,
        Refused::Overloaded => ctx.counters.refused_overloaded += 1,
        Refused::Expired | Refused::EarlierIncarnation => ctx.counters.refused_expired += 1,
        Refused::Resolver(_) => ctx.counters.refused_resolver += 1,
        Refused::OtherBallot { .. } => ctx.counters.refused_ballot += 1,
        Refused::Bootstrapping
        | Refused::ReadOnly
        | Refused::DiskFull
        | Refused::Storage(_)
        | Refused::Unreadable { .. } => ctx.counters.refused_storage += 1,
    }
    ctx.send(to, Message::Refused { id, reason });
}
