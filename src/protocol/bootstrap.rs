//! A node with an empty disk reads what it owns from the other owners before it answers. A node
//! that gains ranges, because the topology changes, reads them in the same way.
//!
//! ```text
//!   new node ──Fetch(after)──────────────► every peer that shares a range
//!            ◄─Fetched(records, next)───── those of its records that the new node owns
//!            merges them, and asks for what is next, until there is nothing next
//! ```
//!
//! Otherwise a disk that was lost would vote "nothing": together with a replica that had missed a
//! write it would form a quorum that does not know an acknowledged write.
//!
//! It reads at most `limits.stream_kib_per_s`. After each page it saves how far it has come, and
//! after a crash it goes on from there. It begins again only in an epoch that moves ranges.
//!
//! With replicas per data centre, or for another factor, the sources follow each other, local ones
//! first. Each is told what this node has by then, and sends only the rest.
//!
//! # Invariants
//!
//! * A range is complete when the owners that were read, and whose own disks were not empty,
//!   intersect every write quorum: see `overlap`. Or when all others have been read.
//!   Sloppy quorums need all others. An empty node also waits for every owner that keeps answering.
//! * An empty node neither reads nor votes in an epoch that may be over: see `epoch_check`.
//! * An owner that gives a range away is read in any case: it alone may have a write of level ONE.
//! * Nodes that leave and stay down are not waited for, unless W owners of a range would be lost or
//!   empty then, or quorums count stand-ins. That takes an operator who forces it.
//! * What is read was there after all writes had ended that may have counted on the lost disk. An
//!   attempt of a write ends after `write_timeout_ms`, so reading begins that late. What others
//!   say cannot shorten this. Only whoever starts the node may know that it has lost no disk.
//! * No page is taken that was first asked for more than a grace of tombstones ago, freezes
//!   included.
//! * A disk that knows nothing of a start in which this node voted counts as empty. Peers remember
//!   such a start while they run, and tell it in front of every batch.
//!
//! # Caveats
//!
//! * A node waits for as long as another owner cannot read all that it has, because some of that is
//!   damaged, and too few others are left.
//! * It also waits while the copies of a key are together too large for one record. It logs the
//!   key, which must then be deleted. And it waits while its own copy of a key cannot be read.
//! * A node that leaves counts as lost when most of the others have not heard it for 30 s. Writes
//!   that only it has, as with W = 1, are lost with it. With force it is lost once it is down, or
//!   has not answered for as long.
//! * Peers read all their records and send those that match. Reading by token range would be less
//!   work where a cluster has many more nodes than copies.

mod intake;

pub(crate) use intake::{Intake, Next};

use super::epoch_check::{Answer, EpochCheck};
use super::membership::Membership;
use super::overlap::Overlap;
use super::routing::{Group, Routing};
use super::storage::SYSTEM_PREFIX;
use super::{Effect, Now, Settings, Ticket, storage};
use bytes::Bytes;
use quorate_api::Message;
use quorate_api::guarantees::Guarantees;
use quorate_strategies::NodeId;
use std::collections::BTreeSet;

/// How long a peer has to answer before it is asked again, at first and at most.
const PATIENCE_US: u64 = 200_000;
const PATIENCE_MAX_US: u64 = 1_000_000;
/// On top of that comes the time of its last page, but no more than a link of 1 Mbit/s needs.
const SLOWEST_BYTE_US: u64 = 8;

/// A node that leaves, and was down for as long, is not waited for.
pub(super) const LOST_US: u64 = 30_000_000;

/// After so many questions without an answer, the next source goes ahead.
const SILENT_AFTER: u64 = 3;

/// The pause after a record that could not be stored.
const AGAIN_US: u64 = 5_000_000;

/// The ticket with which the progress of an earlier incarnation is loaded.
pub(super) const PROGRESS: Ticket = 4;

/// An epoch, and the last storage key that each source has sent in it.
type Progress = (u64, Vec<(NodeId, Vec<u8>)>);

/// The records that one question to a source is about.
pub(super) struct Page {
    pub peer: NodeId,
    pub id: u64,
    pub after: Bytes,
    /// The last storage key. None: to the end.
    pub through: Option<Bytes>,
    pub only_gained: bool,
}

struct Range {
    owners: Group,
    overlap: Overlap,
}

impl Range {
    fn new(owners: Group, routing: &Routing, settings: &Settings, kept: &[Guarantees]) -> Range {
        let overlap = Overlap::new(settings, routing, kept, &owners.before);
        let moves = owners.before != owners.after;
        Range { owners, overlap: if moves { overlap } else { overlap.counting_on(settings.id) } }
    }
}

pub(super) struct Bootstrap {
    own: NodeId,
    /// The disk was empty. Otherwise this node gains ranges.
    pub is_new: bool,
    ranges: Vec<Range>,
    epoch_check: EpochCheck,
    /// With a sloppy quorum, one owner may be the only one that has a write. So all must be read.
    reads_all: bool,
    /// Any number of leaving owners may be lost.
    is_forced: bool,
    /// Sources send only what this node lacks.
    is_sparing: bool,
    sources: Vec<Source>,
    /// When reading begins.
    begins_us: u64,
    /// Numbers the questions, so that a late answer is not taken for the present one. It begins
    /// at the wall clock, and so differs from those of earlier incarnations and epochs.
    asked: u64,
    has_failed: bool,
    /// When the throttle allows the next question.
    next_us: u64,
    /// Whether records have come since the progress was saved.
    pub has_news: bool,
}

struct Source {
    id: NodeId,
    after: Bytes,
    /// The open question, and when to ask it again.
    open: Option<(u64, u64)>,
    /// It was asked before reading began, so its answer may lack writes.
    is_early: bool,
    patience_us: u64,
    /// When the open question was first asked, and how long the last page took. Each repeat brings
    /// the whole page again.
    asked_us: u64,
    page_us: u64,
    /// For how long this node's clock has stood still since it was asked.
    frozen_us: i64,
    /// How often it was asked since its last answer.
    unanswered: u64,
    /// It has sent all that it holds.
    is_read: bool,
    /// Since when it is down and leaves the cluster.
    lost_since_us: Option<u64>,
    /// It was so already when the change was asked for.
    was_lost: bool,
    /// It has been down for long, and will never answer.
    is_gone: bool,
    /// It still has to read its own data. None: it has not answered yet.
    is_new: Option<bool>,
}

impl Source {
    fn new(id: NodeId) -> Source {
        Source {
            id,
            after: storage::all_records().0,
            open: None,
            is_early: false,
            patience_us: PATIENCE_US,
            asked_us: 0,
            page_us: 0,
            frozen_us: 0,
            unanswered: 0,
            is_read: false,
            lost_since_us: None,
            was_lost: false,
            is_gone: false,
            is_new: None,
        }
    }

    fn rewind(&mut self) {
        (self.after, self.open, self.is_read) = (storage::all_records().0, None, false);
    }
}

impl Bootstrap {
    /// For a node whose disk is empty.
    pub fn new(routing: &Routing, settings: &Settings, kept: &[Guarantees], now: Now) -> Self {
        let begins_us = now.mono_us + u64::from(settings.timing.write_timeout_ms) * 1_000;
        let groups = &routing.owned(settings.id) | &routing.gained(settings.id);
        // The node may just have asked for gained ranges alone. Those answers must not count.
        let asked = now.wall_us | 1 << 60;
        let epoch_check = EpochCheck::new(routing, settings.id, now);
        let gaining = Bootstrap::of(groups, routing, settings, kept, now);
        Bootstrap { is_new: true, begins_us, asked, epoch_check, ..gaining }
    }

    /// The same node in a later epoch. It reads again, but does not wait again for the writes that
    /// counted on its lost disk.
    pub fn renewed(
        &self,
        routing: &Routing,
        settings: &Settings,
        kept: &[Guarantees],
        now: Now,
    ) -> Self {
        Bootstrap { begins_us: self.begins_us, ..Bootstrap::new(routing, settings, kept, now) }
    }

    /// For a node that gains ranges. `groups`: who has them.
    pub fn of(
        groups: BTreeSet<Group>,
        routing: &Routing,
        settings: &Settings,
        kept: &[Guarantees],
        now: Now,
    ) -> Self {
        let own = settings.id;
        // A recovery has removed former owners already.
        let can_answer = |id: &NodeId| *id != own && !settings.removed.contains(id);
        let others = groups.iter().flat_map(|it| &it.before).copied().filter(can_answer);
        let mut sources = Vec::from_iter(BTreeSet::from_iter(others).into_iter().map(Source::new));
        let is_sparing =
            settings.replication.is_per_center() || settings.replication.next_factor.is_some();
        sources.sort_by_key(|it| is_sparing && !routing.locations.are_together(it.id, own));
        let ranges = groups.into_iter().map(|it| Range::new(it, routing, settings, kept)).collect();
        let reads_all = settings.replication.sloppy;
        let (is_new, begins_us, asked, has_failed) = (false, 0, now.wall_us, false);
        Bootstrap {
            own,
            is_new,
            ranges,
            epoch_check: EpochCheck::default(),
            reads_all,
            is_forced: settings.lost.is_forced,
            is_sparing,
            sources,
            begins_us,
            asked,
            has_failed,
            next_us: 0,
            has_news: false,
        }
    }

    /// Other guarantees may need more sources, but none has to be read again.
    fn keep(&mut self, kept: &[Guarantees], routing: &Routing, settings: &Settings) {
        let ranges = self.ranges.drain(..).map(|it| Range::new(it.owners, routing, settings, kept));
        self.ranges = ranges.collect();
    }

    /// The disk takes nothing. True for the first time.
    pub fn fails(&mut self) -> bool {
        !std::mem::replace(&mut self.has_failed, true)
    }

    /// Makes the open questions older.
    pub fn age(&mut self, by_us: i64) {
        self.sources.iter_mut().for_each(|it| it.frozen_us = it.frozen_us.saturating_add(by_us));
    }

    /// A record could not be stored. All is read again, until it is smaller or the disk readable.
    pub fn start_over(&mut self, now: Now) {
        self.sources.iter_mut().for_each(Source::rewind);
        (self.next_us, self.has_news) = (now.mono_us + AGAIN_US, true);
    }

    /// A member of the committee is in this epoch. Until enough are, pages were stored in part.
    pub fn confirmed(&mut self, from: NodeId, id: u64, answer: Answer) {
        let was_in_part = self.epoch_check.allows_reading() && !self.epoch_check.is_passed();
        self.epoch_check.answered(from, id, answer);
        if was_in_part && self.epoch_check.is_passed() {
            self.sources.iter_mut().for_each(Source::rewind);
        }
    }

    /// Notes which sources are down and leave the cluster.
    fn give_up(&mut self, now: Now, settings: &Settings, membership: &Membership) {
        let lost = &settings.lost;
        let patience_us = if lost.is_forced { 0 } else { LOST_US };
        // For so long no source answers in a new epoch.
        let settle_us = u64::from(settings.timing.write_timeout_ms) * 1_000;
        for source in self.sources.iter_mut().filter(|it| settings.is_leaving(it.id)) {
            let since_us = *source.lost_since_us.get_or_insert(now.mono_us);
            source.lost_since_us = membership.is_agreed_down(source.id).then_some(since_us);
            source.unanswered *= u64::from(!membership.is_cut_off());
            let is_silent = source.unanswered * PATIENCE_MAX_US >= settle_us + LOST_US;
            // Those that are left may be too few to agree on that.
            let is_still_down =
                lost.nodes.contains(&source.id) && membership.health(source.id).is_down();
            source.is_gone = source.lost_since_us.is_some_and(|us| us + patience_us <= now.mono_us)
                || lost.is_forced && (is_silent || is_still_down);
            let is_back = membership.health(source.id).is_alive();
            source.was_lost = lost.nodes.contains(&source.id) && !is_back;
        }
    }

    /// Whether the committee has confirmed that this node's epoch is the present one.
    pub fn knows_epoch(&self) -> bool {
        self.epoch_check.is_passed()
    }

    pub fn is_finished(&self) -> bool {
        self.epoch_check.is_passed() && self.ranges.iter().all(|range| self.is_complete(range))
    }

    fn is_complete(&self, Range { owners, overlap }: &Range) -> bool {
        let others = || self.sources.iter().filter(|source| owners.before.contains(&source.id));
        let is_missing = |id: NodeId| match id == self.own {
            true => self.is_new,
            false => !others().any(|it| it.id == id && it.is_read && it.is_new == Some(false)),
        };
        let unread = || others().filter(|source| !source.is_read);
        // It alone may have a write of a lower level than W.
        let answers = |it: &Source| it.is_new == Some(false) && it.patience_us < PATIENCE_MAX_US;
        if self.is_new && unread().any(answers) {
            return false;
        }
        if !overlap.may_hide_a_write(is_missing) && !self.reads_all {
            let leaving = || unread().filter(|it| !owners.after.contains(&it.id));
            return leaving().all(|it| it.was_lost || it.is_gone)
                && (self.is_forced || overlap.can_lose(|id| leaving().any(|it| it.id == id)));
        }
        let is_bearable = self.is_forced || overlap.can_lose(is_missing);
        unread().all(|source| source.is_gone && is_bearable)
    }

    /// Whether this node does not know yet what it should answer for a key.
    pub fn lacks(&self, routing: &Routing, key: &[u8]) -> bool {
        if !self.is_new {
            return false;
        }
        if !self.epoch_check.is_passed() && !key.starts_with(SYSTEM_PREFIX) {
            return true;
        }
        let owners: BTreeSet<NodeId> = routing.owners(key).iter().copied().collect();
        // While a range moves here, its old owners answer for what it had before.
        let range = self.ranges.iter().find(|range| range.owners.before == owners);
        owners.contains(&self.own) && range.is_some_and(|range| !self.is_complete(range))
    }

    /// Whether [`Self::lacks`] may hold for some key.
    pub fn lacks_any(&self) -> bool {
        let mut owned = self.ranges.iter().filter(|it| it.owners.before.contains(&self.own));
        self.is_new && (!self.epoch_check.is_passed() || owned.any(|it| !self.is_complete(it)))
    }

    /// Asks every source that owes no answer. Before reading begins each is asked once, to see
    /// whether it answers. All records that have come must be durable. Returns the questions for
    /// which this node reads its own records first.
    pub fn ask(&mut self, now: Now, epoch: u64, out: &mut Vec<Effect>) -> Vec<Page> {
        if std::mem::take(&mut self.has_news) && self.epoch_check.is_passed() {
            let whole = self.sources.iter().filter(|source| source.is_new == Some(false));
            let progress: Progress = (epoch, whole.map(|it| (it.id, it.after.to_vec())).collect());
            let record = serde_json::to_vec(&progress).unwrap_or_default();
            out.push(Effect::note(storage::STREAMED, record.into()));
        }
        self.epoch_check.ask(now, epoch, out);
        if now.mono_us < self.next_us {
            return Vec::new();
        }
        let begins = now.mono_us >= self.begins_us && self.epoch_check.allows_reading();
        let (mut pages, mut frontier) = (Vec::new(), None::<Bytes>);
        for source in self.sources.iter_mut().filter(|source| !source.is_read) {
            // It does not overtake an earlier source, unless that one is silent.
            let through = frontier.clone();
            if through.as_ref().is_some_and(|it| *it <= source.after) {
                continue;
            }
            if self.is_sparing && begins && source.unanswered < SILENT_AFTER {
                frontier = Some(source.after.clone());
            }
            if begins && source.is_early {
                source.open = None;
            }
            source.is_early = !begins;
            let waits = source.open.is_some_and(|(_, again_us)| now.mono_us < again_us);
            if waits || (!begins && source.is_new.is_some()) {
                continue;
            }
            let id = source.open.map_or(self.asked + 1, |(id, _)| id);
            self.asked = self.asked.max(id);
            if source.open.is_none() {
                (source.asked_us, source.frozen_us) = (now.mono_us, 0);
            }
            source.open = Some((id, now.mono_us + source.patience_us + 2 * source.page_us));
            source.patience_us = (2 * source.patience_us).min(PATIENCE_MAX_US);
            source.unanswered += 1;
            let (after, only_gained) = (source.after.clone(), !self.is_new);
            if self.is_sparing {
                pages.push(Page { peer: source.id, id, after, through, only_gained });
            } else {
                let message = Message::Fetch { id, epoch, after, only_gained };
                out.push(Effect::Send { to: source.id, message });
            }
        }
        pages
    }

    /// Skips what an earlier incarnation has read in this epoch.
    pub fn resume(&mut self, epoch: u64, saved: &[u8]) {
        let saved = serde_json::from_slice::<Progress>(saved).ok().filter(|it| it.0 == epoch);
        for (id, after) in saved.into_iter().flat_map(|(_, sources)| sources) {
            if let Some(source) = self.sources.iter_mut().find(|it| it.id == id && it.after < after)
            {
                (source.after, source.open) = (after.into(), None);
            }
        }
    }

    /// Records have come. The next ones must wait for as long as these take at the allowed rate.
    fn received(&mut self, now: Now, from: NodeId, bytes: usize, settings: &Settings) {
        if let Some(source) = self.sources.iter_mut().find(|source| source.id == from) {
            source.page_us = (now.mono_us - source.asked_us).min(bytes as u64 * SLOWEST_BYTE_US);
        }
        // An idle node wakes up only for its judgements, and must make up for that.
        let slept_us = u64::from(settings.timing.judged_every_ms()) * 1_000;
        let take_us = bytes as u64 * 1_000_000 / (settings.limits.stream_kib_per_s << 10);
        self.next_us = self.next_us.max(now.mono_us.saturating_sub(slept_us)) + take_us;
        self.has_news |= bytes > 0;
    }

    /// Notes an answer. False: its records are not to be taken. None are from before `oldest_us`.
    pub fn answered(
        &mut self,
        (from, id): (NodeId, u64),
        next: Option<Bytes>,
        is_new: bool,
        oldest_us: i64,
    ) -> bool {
        let source = self.sources.iter_mut().find(|source| source.id == from);
        let Some(source) = source.filter(|it| it.open.is_some_and(|(open, _)| open == id)) else {
            return false;
        };
        (source.open, source.patience_us, source.unanswered) = (None, PATIENCE_US, 0);
        source.is_new = Some(is_new || source.is_new == Some(true));
        if source.is_early || source.asked_us as i64 - source.frozen_us < oldest_us {
            return false;
        }
        match next {
            Some(after) => source.after = after,
            None => source.is_read = true,
        }
        true
    }
}
