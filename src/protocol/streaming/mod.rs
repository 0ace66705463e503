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
//! The sources follow each other, local ones first. Each is told what this node has by then, and
//! sends only the rest. So a record travels once, although several owners are read.
//!
//! Where the members and the engine allow it, a page is a large [block](crate::replica::blocks),
//! whose records other threads read and store. Otherwise each record goes through the replica.
//!
//! # Invariants
//!
//! * A range is complete when the owners that were read, and whose own disks were not empty,
//!   intersect every write quorum: see `overlap`. Or when all others have been read.
//!   If that finds too few, the cluster must first record a possible loss: see `losses`.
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
//! * A disk that has gone back first drops what may have been deleted since: see `discard`.
//! * A disk that lacks a commit of which a peer knows counts as empty: see `witnesses`.
//! * Every copy that is left is read: that of each survivor in a recovery, and that of each owner
//!   before a loss ends.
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

mod batches;
pub(crate) mod epoch_check;
mod losses;
mod receiver;
mod source;
pub(crate) mod witnesses;

pub(crate) use receiver::{Answered, Content, Next, Receiver};

use super::membership::Membership;
use crate::cluster::overlap::Overlap;
use crate::cluster::routing::{Group, Routing};
use crate::cluster::storage;
use crate::cluster::storage::SYSTEM_PREFIX;
use crate::context::bootstrap::Bootstrapping;
use crate::replica::blocks::Recent;
use crate::replica::pages::Page;
use crate::time::passed_time::Age;
use crate::{Effect, Now, Settings};
use bytes::Bytes;
use epoch_check::{Answer, EpochCheck, Standing};
use quorate_api::guarantees::Guarantees;
use quorate_strategies::NodeId;
use source::{PATIENCE_MAX_US, Pace, Source};
use std::collections::BTreeSet;

/// A node that leaves, and was down for as long, is not waited for.
pub(crate) const LOST_US: u64 = 30_000_000;

/// The pause after a record that could not be stored.
const AGAIN_US: u64 = 5_000_000;

/// An epoch, and the last storage key that each source has sent in it.
type Progress = (u64, Vec<(NodeId, Vec<u8>)>);

struct Range {
    owners: Group,
    overlap: Overlap,
    /// False: the owners are the committee, and share no key.
    has_data: bool,
    /// An owner was lost, so all survivors are read.
    is_scattered: bool,
    /// All owners are read.
    is_read_anew: bool,
}

/// What must hold once a node has its data.
#[derive(Default)]
pub(crate) struct Terms {
    pub kept: Vec<Guarantees>,
    pub standing: Standing,
    pub is_old: bool,
}

impl Range {
    fn new(owners: Group, routing: &Routing, settings: &Settings, kept: &[Guarantees]) -> Range {
        let overlap = Overlap::new(settings, routing, kept, &owners.before);
        let moves = owners.before != owners.after;
        let overlap = if moves { overlap } else { overlap.counting_on(settings.id) };
        let has_data = routing.owns_a_range(&owners.before);
        let is_scattered = routing.has_lost_some(&owners.before);
        let is_read_anew = has_data && routing.is_read_anew(&owners.before);
        Range { owners, overlap, has_data, is_scattered, is_read_anew }
    }
}

pub(crate) struct Bootstrap {
    own: NodeId,
    /// The disk was empty. Otherwise this node gains ranges.
    pub is_new: bool,
    /// The disk may hold records that were deleted since: see `discard`.
    pub is_old: bool,
    ranges: Vec<Range>,
    /// The votes on the next epoch, if this node has lost its own.
    committee: Option<Range>,
    epoch_check: EpochCheck,
    standing: Standing,
    /// The nodes of each loss that counts for this one.
    recorded: Vec<BTreeSet<NodeId>>,
    /// With a sloppy quorum, one owner may be the only one that has a write. So all must be read.
    reads_all: bool,
    /// Any number of leaving owners may be lost.
    is_forced: bool,
    sources: Vec<Source>,
    /// Forgotten whenever the questions are, because records may be removed then.
    pub recent: Recent,
    /// When reading begins.
    begins_us: u64,
    /// While ranges move, no source answers before this time.
    settled_us: u64,
    /// Numbers the questions, so that a late answer is not taken for the present one. It begins
    /// at the wall clock, and so differs from those of earlier incarnations and epochs.
    asked: u64,
    has_failed: bool,
    /// When the throttle allows the next question.
    next_us: u64,
    /// Whether records have come since the last questions.
    has_news: bool,
    /// Whether the saved progress is out of date.
    has_moved: bool,
}

impl Bootstrap {
    /// For a node whose disk is empty.
    pub fn new(routing: &Routing, settings: &Settings, terms: &Terms, now: Now) -> Self {
        let begins_us = now.mono_us + u64::from(settings.timing.write_timeout_ms) * 1_000;
        let groups = &routing.owned(settings.id) | &routing.gained(settings.id);
        // The node may just have asked for gained ranges alone. Those answers must not count.
        let asked = now.wall_us | 1 << 60;
        let epoch_check = EpochCheck::new(routing, settings.id, terms.standing, now);
        let voters = BTreeSet::from_iter(routing.owners(SYSTEM_PREFIX).iter().copied());
        let voters = Some(voters).filter(|it| it.contains(&settings.id));
        let committee = voters.map(|before| Group { after: before.clone(), before });
        let committee = committee.map(|it| Range::new(it, routing, settings, &terms.kept));
        let gaining = Bootstrap::of(groups, routing, settings, terms, now);
        Bootstrap { is_new: true, begins_us, asked, committee, epoch_check, ..gaining }
    }

    /// The same node in a later epoch. It reads again, but does not wait again for the writes that
    /// counted on its lost disk.
    pub fn renewed(&self, routing: &Routing, settings: &Settings, terms: &Terms, now: Now) -> Self {
        Bootstrap { begins_us: self.begins_us, ..Bootstrap::new(routing, settings, terms, now) }
    }

    /// For a node that gains ranges. `groups`: who has them.
    pub fn of(
        groups: BTreeSet<Group>,
        routing: &Routing,
        settings: &Settings,
        terms: &Terms,
        now: Now,
    ) -> Self {
        let own = settings.id;
        // A recovery has removed former owners already.
        let can_answer = |id: &NodeId| *id != own && !settings.removed.contains(id);
        let is_scattered = groups.iter().any(|it| routing.has_lost_some(&it.before));
        let survivors = settings.addresses.keys().filter(|_| is_scattered);
        let others = groups.iter().flat_map(|it| &it.before).chain(survivors);
        let others = others.copied().filter(can_answer);
        let mut sources = Vec::from_iter(BTreeSet::from_iter(others).into_iter().map(Source::new));
        sources.sort_by_key(|it| !routing.locations.are_together(it.id, own));
        let range = |owners| Range::new(owners, routing, settings, &terms.kept);
        let reads_all = settings.replication.sloppy;
        let settle_us = u64::from(settings.timing.write_timeout_ms) * 1_000;
        let (is_new, begins_us, asked, has_failed) = (false, 0, now.wall_us, false);
        Bootstrap {
            own,
            is_new,
            is_old: terms.is_old,
            ranges: groups.into_iter().map(range).collect(),
            committee: None,
            epoch_check: EpochCheck::default(),
            standing: terms.standing,
            recorded: Vec::new(),
            reads_all,
            is_forced: settings.lost.is_forced,
            sources,
            recent: Recent::default(),
            begins_us,
            settled_us: settings.next.as_ref().map_or(0, |_| now.mono_us + settle_us),
            asked,
            has_failed,
            next_us: 0,
            has_news: false,
            has_moved: false,
        }
    }

    /// Other guarantees may need more sources, but none has to be read again.
    fn keep(&mut self, kept: &[Guarantees], routing: &Routing, settings: &Settings) {
        for range in self.ranges.iter_mut().chain(&mut self.committee) {
            *range = Range::new(range.owners.clone(), routing, settings, kept);
        }
    }

    /// The disk takes nothing. True for the first time.
    pub fn fails(&mut self) -> bool {
        !std::mem::replace(&mut self.has_failed, true)
    }

    /// Makes the open questions older.
    pub fn age(&mut self, by_us: i64) {
        self.sources.iter_mut().for_each(|it| it.age(by_us));
    }

    /// A member of the committee is in this epoch. Until enough are, pages were stored in part.
    /// Without an `answer`, it says that it is a witness.
    pub fn confirmed(&mut self, from: NodeId, id: u64, answer: Option<Answer>) {
        let was_in_part = self.epoch_check.allows_reading() && !self.epoch_check.is_passed();
        match answer {
            Some(answer) => self.epoch_check.answered(from, id, answer),
            None => self.epoch_check.witnessed(from, id),
        }
        if was_in_part && self.epoch_check.is_passed() {
            self.start_over();
        }
    }

    fn start_over(&mut self) {
        self.sources.iter_mut().for_each(Source::start_over);
        self.forget_questions();
    }

    fn forget_questions(&mut self) {
        self.sources.iter_mut().for_each(Source::forget_questions);
        self.recent = Recent::default();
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

    /// If live sources counted as silent because the epoch has not settled, they would not follow
    /// each other, and each would send its first page in full.
    fn excuse_sources(&mut self, now: Now, membership: &Membership) {
        if now.mono_us < self.settled_us {
            let live = self.sources.iter_mut().filter(|it| membership.health(it.id).is_alive());
            live.for_each(Source::excuse);
        }
    }

    /// Whether only an operator can admit this disk.
    pub fn needs_operator(&self) -> bool {
        self.epoch_check.needs_operator()
    }

    pub fn is_finished(&self) -> bool {
        self.epoch_check.is_passed()
            && !self.is_old
            && self.ranges.iter().all(|range| self.is_complete(range))
            && !self.has_lost_its_witnesses()
    }

    fn is_complete(&self, range: &Range) -> bool {
        self.is_read(range) && self.lost_owners(range).is_none()
    }

    /// Whether no further source needs to be read for a range.
    fn is_read(&self, range: &Range) -> bool {
        let Range { owners, overlap, .. } = range;
        if range.is_scattered && self.sources.iter().any(|it| !it.is_read && !it.is_gone) {
            return false;
        }
        let others = || self.sources.iter().filter(|source| owners.before.contains(&source.id));
        let is_missing = |id: NodeId| match id == self.own {
            true => self.is_new,
            false => !others().any(|it| it.id == id && it.is_read && it.is_new == Some(false)),
        };
        let unread = || others().filter(|source| !source.is_read);
        // It alone may have a write of a lower level than W.
        if self.is_new && unread().any(Source::is_worth_waiting_for) {
            return false;
        }
        if !overlap.may_hide_a_write(is_missing) && !self.reads_all && !range.is_read_anew {
            let leaving = || unread().filter(|it| !owners.after.contains(&it.id));
            return leaving().all(|it| it.was_lost || it.is_gone)
                && (self.is_forced || overlap.can_lose(|id| leaving().any(|it| it.id == id)));
        }
        let is_bearable = self.is_forced || overlap.can_lose(is_missing);
        unread().all(|source| source.is_gone && is_bearable)
    }

    pub fn lacks_all(&self) -> bool {
        self.is_new && (!self.epoch_check.is_passed() || self.is_old)
    }

    /// The owners of each of its ranges that it has yet to read.
    pub fn lacking(&self) -> impl Iterator<Item = &BTreeSet<NodeId>> {
        let owned = self.ranges.iter().filter(|it| it.owners.before.contains(&self.own));
        owned.filter(|it| self.is_new && !self.is_complete(it)).map(|it| &it.owners.before)
    }

    /// How far the slowest source is that answers.
    pub fn progress(&self) -> f64 {
        let slowest = |counts: fn(&Source) -> bool| {
            self.sources.iter().filter(|it| !it.is_read && counts(it)).map(|it| &it.after).min()
        };
        let after = slowest(|it| !it.is_silent()).or_else(|| slowest(|_| true));
        after.map_or(1.0, |it| storage::share_before(it))
    }

    /// Saves the progress, and repeats the questions for the epoch.
    fn tend(&mut self, now: Now, epoch: u64, out: &mut Vec<Effect>) {
        if std::mem::take(&mut self.has_moved) && self.epoch_check.is_passed() {
            let whole = self.sources.iter().filter(|source| source.is_new != Some(true));
            let progress: Progress = (epoch, whole.map(|it| (it.id, it.after.to_vec())).collect());
            let record = serde_json::to_vec(&progress).unwrap_or_default();
            out.push(Effect::note(storage::STREAMED, record.into()));
        }
        self.epoch_check.ask(now, epoch, out);
    }

    /// The pages to ask for now. If sources `spare` what this node has, none overtakes an earlier
    /// one, unless that is silent. Until reading begins, it only asks whether they answer.
    fn ask(&mut self, now: Now, spare: bool, pace: Pace) -> Vec<Page> {
        let has_waited = now.mono_us >= self.begins_us;
        if now.mono_us < self.next_us || self.is_old && !has_waited {
            return Vec::new();
        }
        self.has_news = false;
        let begins = has_waited && !self.is_old && self.epoch_check.allows_reading();
        let (mut pages, mut frontier) = (Vec::new(), None::<Bytes>);
        for source in self.sources.iter_mut().filter(|source| !source.is_read) {
            let (peer, only_gained) = (source.id, !self.is_new);
            let asked = source.ask(now.mono_us, (begins, pace), frontier.as_ref(), &mut self.asked);
            let block_bytes = source.block_bytes(pace).filter(|_| begins);
            let page =
                |(id, after, through)| Page { peer, id, after, through, only_gained, block_bytes };
            pages.extend(asked.into_iter().map(page));
            if spare && begins && !source.is_silent() {
                frontier = frontier.into_iter().chain([source.after.clone()]).min();
            }
        }
        pages
    }

    /// Skips what an earlier incarnation has read in this epoch.
    pub fn resume(&mut self, epoch: u64, saved: &[u8]) {
        let saved = quorate_schema::json::read::<Progress>(saved).ok().filter(|it| it.0 == epoch);
        for (id, after) in saved.into_iter().flat_map(|(_, sources)| sources) {
            if let Some(source) = self.source(id).filter(|it| it.after < after && !it.is_read) {
                source.move_to(after.into());
            }
        }
    }

    fn source(&mut self, id: NodeId) -> Option<&mut Source> {
        self.sources.iter_mut().find(|source| source.id == id)
    }

    /// Records have come. The next ones must wait for as long as these take at the allowed rate.
    fn received(&mut self, now: Now, bytes: usize, settings: &Settings) {
        // An idle node wakes up only for its judgements, and must make up for that.
        let slept_us = u64::from(settings.timing.judged_every_ms()) * 1_000;
        let take_us = bytes as u64 * 1_000_000 / (settings.limits.stream_kib_per_s << 10);
        self.next_us = self.next_us.max(now.mono_us.saturating_sub(slept_us)) + take_us;
        self.has_news |= bytes > 0;
    }

    /// The replica has answered for a page. One with a record that it could not store is asked for
    /// again, until that is smaller or the disk readable.
    fn stored(&mut self, now: Now, page: &Storing) {
        let Some(source) = self.source(page.from) else { return };
        let before = source.after.clone();
        source.stored(page.question, page.has_all);
        self.has_moved |= source.after != before;
        if !page.has_all {
            self.next_us = now.mono_us + AGAIN_US;
        }
    }
}

impl Bootstrapping for Bootstrap {
    fn is_new(&self) -> bool {
        self.is_new
    }

    fn is_old(&self) -> bool {
        self.is_old
    }

    fn knows_epoch(&self) -> bool {
        self.epoch_check.is_passed()
    }

    fn lacks(&self, routing: &Routing, key: &[u8]) -> bool {
        if !self.is_new {
            return false;
        }
        if key.starts_with(SYSTEM_PREFIX) {
            let lacks_votes = |it| !self.is_read(it) || self.has_lost_its_witnesses();
            return self.committee.as_ref().is_some_and(lacks_votes);
        }
        if !self.epoch_check.is_passed() || self.is_old {
            return true;
        }
        let owners: BTreeSet<NodeId> = routing.owners(key).iter().copied().collect();
        // While a range moves here, its old owners answer for what it had before.
        let range = self.ranges.iter().find(|range| range.owners.before == owners);
        owners.contains(&self.own) && range.is_some_and(|range| !self.is_complete(range))
    }

    fn lacks_any(&self) -> bool {
        self.lacks_all() || self.lacking().next().is_some()
    }

    fn has_heard_all(&self) -> bool {
        self.sources.iter().all(|it| it.is_new.is_some() || it.is_gone)
    }

    fn horizon(&self, age: Age, is_among: &dyn Fn(&NodeId) -> bool) -> Option<u64> {
        let sources = || self.sources.iter().filter(|it| is_among(&it.id) && !it.is_gone);
        let whole = sources().filter(|it| it.is_new == Some(false));
        // Earlier releases raise the floor only for registers.
        let highest = whole.map(|it| if age == Age::Unknown { u64::MAX } else { it.floor }).max();
        highest.or_else(|| sources().all(|it| it.is_new.is_some()).then_some(0))
    }
}

/// A page whose records are being written to this disk.
struct Storing {
    from: NodeId,
    question: u64,
    /// The records for which the replica has not answered yet, and one for the rest of a block.
    left: usize,
    has_all: bool,
    /// The size of its block.
    block_bytes: Option<usize>,
}
