//! Finds out whether this node's disk has gone back, as an image does that is put back.
//!
//! Each synchronised commit saves a higher *mark*. The node tells its watchers the latest durable
//! one. They keep the highest that they were told, also on their disks, and echo it in front of
//! every batch. The marks of a run begin at its wall clock, so a disk has a gap before each run.
//! An echo within a gap is of a commit that the disk has lost.
//!
//! ```text
//!   marks on the disk   ──run 1──┤    gap    ├──run 2──┤    gap     ├─ this run
//!   the lost commits                                    ├─────echo
//! ```
//!
//! # Invariants
//!
//! * A mark is told only when it is durable, so a crash alone never looks like a loss.
//! * A node that has run before answers no request until all its watchers have spoken, or have had
//!   time to.
//!
//! # Caveats
//!
//! * A busy node tells its mark once in a heartbeat interval. A disk that has lost less than that
//!   may go unnoticed.

#[cfg(test)]
mod tests;

use crate::cluster::storage;
use crate::io::tickets::MARK;
use crate::time::peer_clocks::Sender;
use crate::{Effect, Now};
use bytes::Bytes;
use quorate_api::Message;
use quorate_api::peer::{Class, Mark};
use quorate_storage::Engine;
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Lower echoes are those of releases up to 0.4.0, which mean something else.
const FIRST_MARK: u64 = 1 << 40;
const MOST_GAPS: usize = 100;
/// A running peer calls at least once a second.
const WAIT_US: u64 = 1_200_000;
/// Further requests are dropped meanwhile.
const MOST_HELD: usize = 16_384;
/// Between two saves of the peers' marks. They ride in other commits, unless none comes so long.
const SAVE_US: u64 = 1_000_000;

/// The marks that a disk holds.
#[derive(Clone, Debug, Default)]
pub struct Marks {
    latest: u64,
    /// Without their ends.
    gaps: Vec<[u64; 2]>,
    of_peers: BTreeMap<NodeId, u64>,
}

impl Marks {
    /// What cannot be read counts as missing. At worst the node then reads its data again.
    pub fn of(engine: &dyn Engine) -> Marks {
        Marks::read(|key| engine.get(key).ok().flatten())
    }

    fn read(get: impl Fn(&Bytes) -> Option<Bytes>) -> Marks {
        let numbers = |key| storage::numbers(&get(key).unwrap_or_default());
        let pairs = |key| numbers(key).as_chunks::<2>().0.to_vec();
        let (latest, gaps, of_peers) = (storage::LATEST, storage::GAPS, storage::PEER_MARKS);
        Marks {
            latest: numbers(&latest).first().copied().unwrap_or(0),
            gaps: pairs(&gaps),
            of_peers: pairs(&of_peers).into_iter().map(|[id, mark]| (NodeId(id), mark)).collect(),
        }
    }
}

/// A request with its sender.
pub(crate) type Held = (NodeId, Sender, Message);

#[derive(Default)]
pub(crate) struct Witnesses {
    /// `latest` may not be durable yet. 0: this node keeps no marks.
    marks: Marks,
    syncs_all: bool,
    has_run: bool,
    durable: u64,
    /// The marks that are being saved. 0: that one proves nothing any more.
    unsaved: VecDeque<u64>,
    /// The saves since the last seal have their mark.
    is_marked: bool,
    are_gaps_saved: bool,
    /// The latest of each peer.
    echoes: BTreeMap<NodeId, u64>,
    tell_at_us: u64,
    has_news: bool,
    save_at_us: u64,
    marked_us: u64,
    /// Until when requests are held.
    wait: Option<(u64, Vec<Held>)>,
}

impl Witnesses {
    /// Unless the engine `syncs_all` commits, only the first one gets a mark, and those that ask
    /// for an fsync. Without `marks`, no node has run on the disk.
    pub fn new(marks: Option<Marks>, syncs_all: bool, now: Now) -> Witnesses {
        let (has_run, mut marks) = (marks.is_some(), marks.unwrap_or_default());
        let (durable, last) = (marks.latest, marks.latest.max(FIRST_MARK));
        marks.latest = last.max(now.wall_us);
        marks.gaps.drain(..marks.gaps.len().saturating_sub(MOST_GAPS - 1));
        marks.gaps.push([last, marks.latest + 1]);
        Witnesses { marks, syncs_all, has_run, durable, ..Witnesses::default() }
    }

    /// The disk is read anew, so no earlier commit matters.
    pub fn start_over(&mut self) {
        self.marks.gaps.clear();
        self.unsaved.iter_mut().for_each(|it| *it = 0);
        (self.durable, self.is_marked, self.are_gaps_saved) = (0, false, false);
    }

    /// Adds a mark to the effects of a step, which begin at `first`, if their commit needs one.
    #[inline]
    pub fn mark(&mut self, now: Now, first: usize, out: &mut Vec<Effect>) {
        // The peers must learn of each run that has followed a copy of the disk.
        let takes_any = self.syncs_all || self.has_run && !self.are_gaps_saved;
        let counts = |it: &Effect| match it {
            Effect::Save { key, .. } | Effect::Remove { key, .. } if takes_any => {
                *key != storage::PEER_MARKS
            }
            Effect::Save { key, .. } | Effect::Remove { key, .. } => storage::needs_sync(key),
            _ => false,
        };
        if self.is_marked || self.marks.latest == 0 || !out[first..].iter().any(counts) {
            return;
        }
        if !std::mem::replace(&mut self.are_gaps_saved, true) {
            let gaps = storage::of_numbers(self.marks.gaps.iter().flatten().copied());
            out.push(Effect::note(storage::GAPS, gaps));
        }
        (self.marks.latest, self.is_marked) = (self.marks.latest + 1, true);
        self.unsaved.push_back(self.marks.latest);
        let record = storage::of_numbers([self.marks.latest]);
        out.push(Effect::Save { ticket: MARK, key: storage::LATEST, record, expires_s: 0 });
        self.marked_us = now.mono_us;
        if now.mono_us >= self.save_at_us {
            self.save_peers(now, out);
        }
    }

    /// Later saves are in another commit.
    #[inline]
    pub fn seal(&mut self) {
        self.is_marked = false;
    }

    pub fn saved(&mut self, is_durable: bool) {
        if let Some(mark) = self.unsaved.pop_front().filter(|_| is_durable) {
            self.durable = mark;
        }
    }

    /// Tells these watchers the latest mark, unless they have echoed it. Then it pauses so long.
    pub fn tell(
        &mut self,
        (now, pause_us): (Now, u64),
        watchers: impl Iterator<Item = NodeId>,
        out: &mut Vec<Effect>,
    ) {
        if now.mono_us < self.tell_at_us && pause_us > 0 {
            return;
        }
        let mark = self.durable;
        for to in watchers.filter(|id| self.echoes.get(id).is_some_and(|echo| *echo < mark)) {
            out.push(Effect::Send { to, message: Message::Mark(Mark { mark }) });
            self.tell_at_us = now.mono_us + pause_us;
        }
    }

    /// A peer has told its mark.
    pub fn told(&mut self, peer: NodeId, mark: u64) {
        let known = self.marks.of_peers.entry(peer).or_default();
        self.has_news |= mark > *known;
        *known = mark.max(*known);
    }

    /// Saves the peers' marks if no other commit has, or if the process `is_ending`.
    pub fn keep(&mut self, now: Now, is_ending: bool, out: &mut Vec<Effect>) {
        let due_us = self.save_at_us.max(self.marked_us + SAVE_US);
        if is_ending || self.unsaved.is_empty() && now.mono_us >= due_us {
            self.save_peers(now, out);
        }
    }

    fn save_peers(&mut self, now: Now, out: &mut Vec<Effect>) {
        if std::mem::take(&mut self.has_news) && self.marks.latest > 0 {
            self.save_at_us = now.mono_us + SAVE_US;
            let all = self.marks.of_peers.iter().flat_map(|(id, mark)| [id.0, *mark]);
            out.push(Effect::note(storage::PEER_MARKS, storage::of_numbers(all)));
        }
    }

    pub fn forget(&mut self, removed: &BTreeSet<NodeId>) {
        self.marks.of_peers.retain(|id, _| !removed.contains(id));
    }

    /// For the headers of batches to a peer.
    pub fn echo_for(&self, peer: NodeId) -> u64 {
        self.marks.of_peers.get(&peer).copied().unwrap_or(0)
    }

    /// Notes the echo of a peer. True: the disk has gone back.
    #[inline]
    pub fn echoed(&mut self, peer: NodeId, echo: u64) -> bool {
        let Marks { latest, gaps, .. } = &mut self.marks;
        if self.echoes.insert(peer, echo) == Some(echo) || *latest == 0 {
            return false;
        }
        // A higher one is from a run with a faster clock.
        let is_lost =
            echo > *latest || gaps.iter().any(|[from, to]| (from + 1..*to).contains(&echo));
        *latest = echo.max(*latest);
        is_lost
    }

    pub fn begin_to_wait(&mut self, now: Now) {
        self.wait = Some((now.mono_us + WAIT_US, Vec::new()));
    }

    #[inline]
    pub fn is_waiting(&self) -> bool {
        self.wait.is_some()
    }

    /// Whether a message may ask for something of the disk.
    pub fn holds(&self, message: &Message) -> bool {
        self.is_waiting()
            && !matches!(message.class(), Class::Control | Class::Ack | Class::Answer)
            && !matches!(message, Message::Refused { .. })
    }

    pub fn hold(&mut self, request: Held) {
        if let Some((_, held)) = self.wait.as_mut().filter(|it| it.1.len() < MOST_HELD) {
            held.push(request);
        }
    }

    /// Returns the requests that have waited, once these watchers have spoken or had time to.
    pub fn end_wait(&mut self, now: Now, mut watchers: impl Iterator<Item = NodeId>) -> Vec<Held> {
        let is_over = |(until_us, _): &mut (u64, _)| {
            now.mono_us >= *until_us || watchers.all(|id| self.echoes.contains_key(&id))
        };
        self.wait.take_if(is_over).map(|it| it.1).unwrap_or_default()
    }
}
