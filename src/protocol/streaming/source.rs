//! The questions to one source, as a sliding window over the storage keys.
//!
//! ```text
//!   ├──── stored ────┤ storing │ asked │ asked │──── not asked yet ────┤
//!                  after                             frontier: as far as the earlier sources are
//! ```
//!
//! The first question is for everything. Once an answer was cut, it is known how many tokens fill a
//! page, and several pages of that width are asked for at once. The window grows for as long as
//! that does not make the answers slower, so a slow link gets no long queue. Blocks also begin
//! small, and grow for as long as each takes little time.

use crate::cluster::storage;
use crate::cluster::tokens::Tokens;
use crate::storage::Span;
use bytes::Bytes;
use quorate_strategies::NodeId;
use std::collections::VecDeque;

/// How long a peer has to answer before it is asked again, at first and at most.
const PATIENCE_US: u64 = 200_000;
pub(super) const PATIENCE_MAX_US: u64 = 1_000_000;
/// On top of that comes the time of its last page, but no more than a link of 1 Mbit/s needs.
const SLOWEST_BYTE_US: u64 = 8;

/// After so many questions without an answer, the next source goes ahead.
const SILENT_AFTER: u64 = 3;

/// The least and the most pages in flight. With two, one is read while the other is stored.
const WINDOW: [usize; 2] = [2, 64];
/// A page has at least one record, however large. Then fewer pages are in flight.
const WINDOW_BYTES: usize = 16 << 20;

/// Ordered keys crowd into few tokens. After so many empty pages, the question is for everything
/// again.
const MOST_VOID: u8 = 4;

/// A block passes through four threads, and each should have one.
const LEAST_BLOCKS: usize = 4;
/// So many may be asked for or wait for their load.
const MOST_BLOCKS: usize = 256;
/// The first block and the smallest one are the largest one, halved so often.
const HALVINGS: u32 = 4;
/// Blocks grow while they take less than the first time on top of a round trip, and shrink above
/// the second one.
const BLOCK_US: [u64; 2] = [8_000, 24_000];

/// How pages are asked for.
#[derive(Clone, Copy)]
pub(super) enum Pace {
    Records,
    Blocks {
        most_bytes: usize,
        /// There is memory for further ones.
        has_room: bool,
    },
}

/// What an answer has.
pub(super) struct Size {
    pub bytes: usize,
    /// The source is known to have no record in the page.
    pub is_void: bool,
}

pub(super) struct Source {
    pub id: NodeId,
    /// All that it has up to this storage key is stored here.
    pub after: Bytes,
    /// They follow each other without gaps, from `after` on.
    pages: VecDeque<Page>,
    window: usize,
    width: Option<Width>,
    /// How often the largest size of a block is halved.
    halvings: u32,
    /// It was asked before reading began, so its answer may lack writes.
    is_early: bool,
    /// When to repeat the first open question.
    again_us: u64,
    patience_us: u64,
    /// How long the last page took, and the fastest one. Each repeat brings a whole page again.
    page_us: u64,
    fastest_us: u64,
    /// How often it was asked since its last answer.
    pub unanswered: u64,
    /// It has sent all that it holds.
    pub is_read: bool,
    /// Since when it is down and leaves the cluster.
    pub lost_since_us: Option<u64>,
    /// It was so already when the change was asked for.
    pub was_lost: bool,
    /// It has been down for long, and will never answer.
    pub is_gone: bool,
    /// It still has to read its own data. None: it has not answered yet.
    pub is_new: Option<bool>,
    /// It had not when it sent a page. Then it stays new, since that page may lack writes.
    was_new: bool,
    /// The timestamp of its [floor](crate::records::floor).
    pub floor: u64,
}

struct Page {
    after: Bytes,
    /// The last storage key. None: to the end.
    through: Option<Bytes>,
    stage: Stage,
}

enum Stage {
    Unasked,
    /// `at_us`: when it was first asked, less the time for which this node's clock has stood still.
    Asked {
        id: u64,
        at_us: i64,
    },
    Storing {
        id: u64,
        at_us: i64,
    },
    Stored,
}

/// How many of the source's wanted tokens fill a page.
struct Width {
    wanted: Tokens,
    tokens: u128,
    /// The pages in a row that were not full.
    sparse: u128,
    /// Those in a row that had no record.
    void: u8,
}

/// The number of a question, and the storage keys of its page.
pub(super) type Question = (u64, Bytes, Option<Bytes>);

impl Source {
    pub fn new(id: NodeId) -> Source {
        Source {
            id,
            after: storage::all_records().0,
            pages: VecDeque::new(),
            window: WINDOW[0],
            width: None,
            halvings: HALVINGS,
            is_early: false,
            again_us: 0,
            patience_us: PATIENCE_US,
            page_us: 0,
            fastest_us: u64::MAX,
            unanswered: 0,
            is_read: false,
            lost_since_us: None,
            was_lost: false,
            is_gone: false,
            is_new: None,
            was_new: false,
            floor: 0,
        }
    }

    /// Goes on from a storage key, and takes no page that was asked for so far.
    pub fn move_to(&mut self, after: Bytes) {
        (self.after, self.is_read) = (after, false);
        self.forget_questions();
    }

    pub fn start_over(&mut self) {
        self.was_new = false;
        self.move_to(storage::all_records().0);
    }

    pub fn forget_questions(&mut self) {
        self.pages.clear();
    }

    /// It could not have answered so far.
    pub fn excuse(&mut self) {
        self.unanswered = 0;
        if self.is_early {
            self.patience_us = PATIENCE_US;
        }
    }

    pub fn is_silent(&self) -> bool {
        self.unanswered >= SILENT_AFTER
    }

    /// Whether it may have data, and has not been found silent.
    pub fn is_worth_waiting_for(&self) -> bool {
        self.is_new != Some(true) && self.patience_us < PATIENCE_MAX_US
    }

    /// Makes the open questions older.
    pub fn age(&mut self, by_us: i64) {
        for page in &mut self.pages {
            if let Stage::Asked { at_us, .. } | Stage::Storing { at_us, .. } = &mut page.stage {
                *at_us = at_us.saturating_sub(by_us);
            }
        }
    }

    pub fn block_bytes(&self, pace: Pace) -> Option<usize> {
        let Pace::Blocks { most_bytes, .. } = pace else { return None };
        Some(most_bytes >> self.halvings)
    }

    /// Whether the page of a question is still to be stored, and was asked for since `oldest_us`.
    pub fn awaits(&self, question: u64, oldest_us: i64) -> bool {
        self.pages.iter().any(|page| match page.stage {
            Stage::Storing { id, at_us } => id == question && at_us >= oldest_us,
            _ => false,
        })
    }

    /// Where the first page begins that has no answer, also one that was not asked for yet.
    pub fn first_unanswered(&self) -> Option<&Bytes> {
        let open = self.pages.iter().find(|it| it.is_open()).map(|it| &it.after);
        open.or_else(|| self.end())
    }

    /// Where the window ends. None: at the end of all keys.
    fn end(&self) -> Option<&Bytes> {
        self.pages.back().map_or(Some(&self.after), |it| it.through.as_ref())
    }

    /// The questions that are due. Before reading `begins` there is one, to see whether it answers.
    pub fn ask(
        &mut self,
        now_us: u64,
        (begins, pace): (bool, Pace),
        frontier: Option<&Bytes>,
        last_id: &mut u64,
    ) -> Vec<Question> {
        if std::mem::replace(&mut self.is_early, !begins) && begins {
            self.forget_questions();
        } else if !begins && self.is_new.is_some() {
            return Vec::new();
        }
        let first_open = self.pages.iter().position(|it| matches!(it.stage, Stage::Asked { .. }));
        let overdue = first_open.filter(|_| now_us >= self.again_us);
        if let Some(first) = overdue {
            self.pages.truncate(first + 1);
            (self.window, self.halvings) = (WINDOW[0], HALVINGS);
        }
        while (overdue.is_none() && self.unanswered == 0 || self.pages.is_empty())
            && let Some(page) = self.next_page(frontier, pace)
        {
            self.pages.push_back(page);
        }
        let mut questions = Vec::new();
        for (at, page) in self.pages.iter_mut().enumerate() {
            if let Stage::Unasked = page.stage {
                *last_id += 1;
                page.stage = Stage::Asked { id: *last_id, at_us: now_us as i64 };
            } else if overdue != Some(at) {
                continue;
            }
            if let Stage::Asked { id, .. } = page.stage {
                // The records of an early answer are not taken, so none are asked for.
                let through = if begins { page.through.clone() } else { Some(page.after.clone()) };
                questions.push((id, page.after.clone(), through));
            }
        }
        if !questions.is_empty() && (first_open.is_none() || overdue.is_some()) {
            self.again_us = now_us + self.patience_us + 2 * self.page_us;
            self.patience_us = (2 * self.patience_us).min(PATIENCE_MAX_US);
            self.unanswered += 1;
        }
        questions
    }

    /// The page that follows the window, if that has room.
    fn next_page(&self, frontier: Option<&Bytes>, pace: Pace) -> Option<Page> {
        let (after, window) = (self.end()?, self.width.as_ref().map_or(1, |_| self.window));
        let is_full = match pace {
            Pace::Records => self.pages.len() >= window,
            Pace::Blocks { has_room, .. } => {
                let open = self.pages.iter().filter(|it| it.is_open()).count();
                !has_room || open >= window.max(LEAST_BLOCKS) || self.pages.len() >= MOST_BLOCKS
            }
        };
        if is_full || frontier.is_some_and(|it| it <= after) {
            return None;
        }
        let end = |it: &Width| it.wanted.nth(it.wanted.below(storage::token(after)) + it.tokens);
        let end = self.width.as_ref().and_then(end).map(|token| storage::record_key(token, b""));
        let through = end.into_iter().chain(frontier.cloned()).min();
        Some(Page { after: after.clone(), through, stage: Stage::Unasked })
    }

    /// Notes an answer, and returns the keys that it covers. Then
    /// [`Self::stored`] must follow. None: it is not to be taken, as none is that was asked for
    /// before `oldest_us`. `wanted` gives the tokens of this source, or None if it takes one
    /// question at a time.
    pub fn answered(
        &mut self,
        (now_us, oldest_us): (u64, i64),
        (id, next): (u64, Option<Bytes>),
        (is_new, Size { bytes, is_void }): (bool, Size),
        wanted: impl FnOnce() -> Option<Tokens>,
    ) -> Option<Span> {
        let (at, at_us) =
            self.pages.iter().enumerate().find_map(|(at, page)| match page.stage {
                Stage::Asked { id: open, at_us } if open == id => Some((at, at_us)),
                _ => None,
            })?;
        (self.patience_us, self.unanswered) = (PATIENCE_US, 0);
        let is_taken = !self.is_early && at_us >= oldest_us;
        self.was_new |= is_new && is_taken;
        self.is_new = Some(is_new || self.was_new);
        self.pages[at].stage = if is_taken { Stage::Storing { id, at_us } } else { Stage::Unasked };
        if is_taken {
            self.measure((now_us as i64 - at_us).max(0) as u64, bytes);
            self.end_page(at, (next, is_void), wanted);
        }
        self.again_us = now_us + self.patience_us + 2 * self.page_us;
        let Page { after, through, .. } = &self.pages[at];
        is_taken.then(|| Span(after.clone(), through.clone().unwrap_or(storage::all_records().1)))
    }

    fn measure(&mut self, took_us: u64, bytes: usize) {
        self.page_us = took_us.min(bytes as u64 * SLOWEST_BYTE_US);
        self.fastest_us = self.fastest_us.min(took_us);
        let queues = took_us > self.fastest_us + self.fastest_us / 2;
        let window = if queues { self.window - 1 } else { self.window + 1 };
        self.window = window.min(WINDOW_BYTES / bytes.max(1)).clamp(WINDOW[0], WINDOW[1]);
        self.halvings = match took_us - self.fastest_us {
            us if us < BLOCK_US[0] => self.halvings.saturating_sub(1),
            us if us > BLOCK_US[1] => HALVINGS.min(self.halvings + 1),
            _ => self.halvings,
        };
    }

    /// The source has read a page as far as `next`. What it has cut off becomes another page.
    fn end_page(
        &mut self,
        at: usize,
        (next, is_void): (Option<Bytes>, bool),
        wanted: impl FnOnce() -> Option<Tokens>,
    ) {
        let is_last = at + 1 == self.pages.len();
        let page = &mut self.pages[at];
        let Some(next) = next.filter(|next| page.through.as_ref().is_none_or(|last| next < last))
        else {
            if let Some((width, last)) = self.width.as_mut().zip(page.through.as_ref()) {
                width.widen(&page.after, last, is_void);
            }
            self.width.take_if(|it| it.void >= MOST_VOID);
            return;
        };
        let first = || wanted().map(|wanted| Width { wanted, tokens: 0, sparse: 0, void: 0 });
        self.width = self.width.take().or_else(first);
        self.width.iter_mut().for_each(|it| it.fit(&page.after, &next));
        let through = page.through.replace(next.clone());
        if !is_last {
            self.pages.insert(at + 1, Page { after: next, through, stage: Stage::Unasked });
        }
    }

    /// The replica has answered for all records of a page. Unless it `has_all`, the page is asked
    /// for again.
    pub fn stored(&mut self, question: u64, has_all: bool) {
        let is_it =
            |it: &&mut Page| matches!(it.stage, Stage::Storing { id, .. } if id == question);
        let Some(page) = self.pages.iter_mut().find(is_it) else { return };
        page.stage = if has_all { Stage::Stored } else { Stage::Unasked };
        while let Some(page) = self.pages.pop_front_if(|it| matches!(it.stage, Stage::Stored)) {
            self.is_read = page.through.is_none();
            self.after = page.through.unwrap_or(page.after);
        }
        if let Some(first) = self.pages.front() {
            self.after = first.after.clone();
        }
    }
}

impl Page {
    fn is_open(&self) -> bool {
        matches!(self.stage, Stage::Unasked | Stage::Asked { .. })
    }
}

impl Width {
    /// The wanted tokens between two storage keys.
    fn between(&self, after: &[u8], last: &[u8]) -> u128 {
        let [from, to] = [after, last].map(|key| self.wanted.below(storage::token(key)));
        to.saturating_sub(from)
    }

    /// A page between these storage keys was full. Most of the next ones shall not be.
    fn fit(&mut self, after: &[u8], last: &[u8]) {
        let covered = self.between(after, last);
        (self.tokens, self.sparse, self.void) = ((covered - covered / 8).max(1), 0, 0);
    }

    /// One was not. The next ones are a little wider than it, or twice as wide after sixteen such
    /// pages. So the width at most doubles in a round trip, however many are in flight.
    fn widen(&mut self, after: &[u8], last: &[u8], is_void: bool) {
        self.sparse = (self.sparse + 1).min(16);
        let covered = self.between(after, last);
        self.tokens = self.tokens.max(covered + covered * self.sparse / 16 + 1);
        self.void = if is_void { self.void + 1 } else { 0 };
    }
}
