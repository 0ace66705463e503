//! Reads the pages of streaming. A source sends their records. The receiver reads its own first, to
//! tell the source which ones it has.
//!
//! Both read only the ranges that the one streams to the other. So a page may take several scans.

use super::blocks::known_hash;
use super::{Load, Replica};
use crate::cluster::storage;
use crate::cluster::tokens::Tokens;
use crate::context::StepContext;
use crate::jobs::PAGE;
use crate::jobs::walk::{Walk, size};
use crate::records;
use bytes::Bytes;
use quorate_api::Message;
use quorate_api::jobs::Job;
use quorate_strategies::conflict::Record;
use quorate_strategies::{NodeId, Token};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

/// The records that one question to a source is about.
pub(crate) struct Page {
    pub peer: NodeId,
    pub id: u64,
    pub after: Bytes,
    /// The last storage key. None: to the end.
    pub through: Option<Bytes>,
    pub only_gained: bool,
    /// The size of its block. None: it is read record by record.
    pub block_bytes: Option<usize>,
}

/// A low rate means a slow link, so it makes the pages smaller.
pub(super) const PAGES_PER_S: u64 = 100;
/// A page takes no further scan after so long, or its receiver would ask again.
const PAGE_US: u64 = 20_000;
/// So many questions may wait for the budget. Further ones are asked again.
pub(super) const WAITING: usize = 1_024;

#[derive(Default)]
pub(super) struct Pages {
    /// The results of `Routing::streamed` in this epoch.
    tokens: BTreeMap<(NodeId, NodeId, bool), Arc<Tokens>>,
    /// Each with the hashes of the records that its receiver has.
    waiting: VecDeque<(Page, Bytes)>,
}

/// A page that is being read.
pub(super) struct Reading {
    page: Page,
    /// None: this node is the receiver.
    source: Option<Source>,
    walk: Walk,
    epoch: u64,
    began_us: u64,
    entries: Vec<(Bytes, Bytes)>,
}

struct Source {
    known: Bytes,
    /// This node did not have all its data when it began to read.
    is_new: bool,
}

impl Replica {
    /// Answers a node that fills its disk. If this replica is overloaded it does not, and the node
    /// asks again.
    pub fn fetch(&mut self, ctx: &mut StepContext, page: Page, known: Bytes) {
        let waiting = &mut self.pages.waiting;
        if waiting.len() < WAITING
            && waiting.iter().all(|it| (it.0.peer, it.0.id) != (page.peer, page.id))
        {
            waiting.push_back((page, known));
        }
        self.go_on_sending(ctx);
    }

    /// Begins the pages that have waited for the budget.
    pub fn go_on_sending(&mut self, ctx: &mut StepContext) {
        while ctx.jobs.allows(ctx.now.mono_us)
            && let Some((page, known)) = self.pages.waiting.pop_front()
        {
            if self.may_send(ctx) {
                let is_new = ctx.bootstrap.is_some_and(|bootstrap| bootstrap.is_new());
                self.begin_page(ctx, page, Some(Source { known, is_new }));
            }
        }
    }

    /// A change of an earlier epoch counts without the new owners, so they must find it here.
    pub(super) fn may_send(&self, ctx: &StepContext) -> bool {
        ctx.floor.is_loaded() && self.latches.values().all(|it| it.old_saves == 0)
    }

    /// Over the records of a page that one node streams to another.
    pub(super) fn walk(
        &mut self,
        ctx: &StepContext,
        page: &Page,
        from: NodeId,
        to: NodeId,
    ) -> Walk {
        let tokens = self.pages.tokens.entry((from, to, page.only_gained));
        let tokens =
            tokens.or_insert_with(|| ctx.routing.streamed(from, to, page.only_gained).into());
        Walk::between(Arc::clone(tokens), page.after.clone(), page.through.clone())
    }

    /// Reads what this node has of a page, and then asks its source for the rest.
    pub fn fetch_missing(&mut self, ctx: &mut StepContext, page: Page) {
        self.begin_page(ctx, page, None);
    }

    fn begin_page(&mut self, ctx: &mut StepContext, page: Page, source: Option<Source>) {
        if self.is_full() {
            return;
        }
        let own = ctx.settings.id;
        let (from, to) = if source.is_some() { (own, page.peer) } else { (page.peer, own) };
        let walk = self.walk(ctx, &page, from, to);
        let (epoch, began_us, entries) = (ctx.routing.epoch(), ctx.now.mono_us, Vec::new());
        self.read_on(ctx, Reading { page, source, walk, epoch, began_us, entries }.into());
    }

    /// Begins the next scan, or ends the page.
    fn read_on(&mut self, ctx: &mut StepContext, reading: Box<Reading>) {
        let most = ((ctx.settings.limits.stream_kib_per_s << 10) / PAGES_PER_S) as usize;
        let limit = PAGE.0.saturating_sub(reading.entries.len());
        let bytes = PAGE.1.min(most).saturating_sub(size(&reading.entries));
        let has_room = limit > 0 && bytes > 0 && ctx.now.mono_us <= reading.began_us + PAGE_US;
        if !has_room || reading.walk.position().is_none() {
            return reading.finish(ctx);
        }
        let ticket = self.loads.insert(Load::Page(reading));
        if let Some(Load::Page(reading)) = self.loads.get_mut(ticket) {
            ctx.out.extend(reading.walk.scan(ticket, (limit, bytes)));
        }
    }

    /// After a change of the epoch or a source's read error nothing is sent, and the receiver asks
    /// again. One that cannot read its own records asks for all.
    pub(super) fn scanned_page(
        &mut self,
        ctx: &mut StepContext,
        mut reading: Box<Reading>,
        result: Result<Vec<(Bytes, Bytes)>, String>,
    ) {
        let job = if reading.source.is_some() { Job::StreamOut } else { Job::StreamIn };
        ctx.jobs.read(job, ctx.now.mono_us, &result);
        match result {
            _ if reading.epoch != ctx.routing.epoch() => {}
            Ok(mut entries) => {
                reading.walk.turn(&mut entries);
                reading.entries.extend(entries);
                self.read_on(ctx, reading);
            }
            Err(_) if reading.source.is_none() => ask(ctx, reading.page, &[]),
            Err(_) => {}
        }
    }
}

impl Reading {
    fn finish(self, ctx: &mut StepContext) {
        let Reading { page, source, walk, entries, .. } = self;
        let page = Page { through: walk.position().cloned().or(page.through), ..page };
        match source {
            Some(source) => answer(ctx, page, source, entries),
            None => ask(ctx, page, &entries),
        }
    }
}

/// Asks for a page without this node's `own` records in it.
fn ask(ctx: &mut StepContext, page: Page, own: &[(Bytes, Bytes)]) {
    let Page { peer, id, after, through, only_gained, .. } = page;
    let hash =
        |(place, it): &(Bytes, Bytes)| known_hash(ctx.keyspaces.protocol_at(place), place, it);
    let (known, epoch) = (own.iter().flat_map(hash).collect(), ctx.routing.epoch());
    ctx.send(peer, Message::FetchMissing { id, epoch, after, through, known, only_gained });
}

/// Sends the records of a page that the receiver owns and lacks.
fn answer(ctx: &mut StepContext, page: Page, source: Source, entries: Vec<(Bytes, Bytes)>) {
    let (Page { peer, id, through, only_gained, .. }, Source { known, is_new }) = (page, source);
    // The last answer has no records. Earlier releases vote on its arrival.
    let last_token = || storage::record_key(Token(u64::MAX), b"");
    let next = through.or_else(|| entries.last().map(|it| it.0.clone().max(last_token())));
    let (known, mut records) = (BTreeSet::from_iter(known.as_chunks::<8>().0), Vec::new());
    for (place, record) in entries {
        let key = storage::client_key(&place);
        let is_shared = ctx.routing.streams_key(ctx.settings.id, peer, only_gained, &key);
        let hash = || records::hash(&place, &record).to_le_bytes();
        if !is_shared || !known.is_empty() && known.contains(&hash()) {
            continue;
        }
        // A damaged record is skipped. The next client read will rebuild it.
        if let Ok(record) = Record::decode(record) {
            ctx.jobs.cost(Job::StreamOut).sent.add(1, key.len() + record.bytes().len());
            records.push((key, record));
        }
    }
    ctx.floor.attach(&mut records);
    ctx.send(peer, Message::Fetched { id, records, next, is_new });
}
