//! Has other threads do the reads for [blocks](crate::replica::blocks), and sends what they find.

use super::Replica;
use super::blocks::Recent;
use super::blocks::{Pack, Packed, Read, Rules, Survey, Work};
use super::pages::{PAGES_PER_S, WAITING};
use crate::cluster::routing::Routing;
use crate::cluster::tokens::Tokens;
use crate::context::StepContext;
use crate::replica::pages::Page;
use bytes::Bytes;
use quorate_api::Message;
use quorate_api::jobs::Job;
use quorate_api::peer::{AskBlock, Block};
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

/// So many blocks are packed at once. Then the thread always finds its next one.
const PACKING: usize = 2;

#[derive(Default)]
pub(super) struct Blocks {
    /// The results of `Routing::streamed_ranges` in this epoch.
    ranges: BTreeMap<(NodeId, bool), Arc<Tokens>>,
    /// Each with the hashes of the records that its receiver has.
    waiting: VecDeque<(Page, Bytes)>,
    /// By receiver and question: whether this node lacked data when it began to read.
    packing: BTreeMap<(NodeId, u64), bool>,
}

impl Blocks {
    pub fn enter_epoch(&mut self) {
        (self.ranges, self.waiting) = Default::default();
    }
}

/// A low rate means a slow link, so it makes the blocks smaller.
fn limited(ctx: &StepContext, page: Page) -> Page {
    let most = ((ctx.settings.limits.stream_kib_per_s << 10) / PAGES_PER_S) as usize;
    let limit = |bytes: usize| bytes.min(most).min(ctx.jobs.block_bytes()).max(1);
    Page { block_bytes: page.block_bytes.map(limit), ..page }
}

impl Replica {
    /// Reads what this node has of a page. [`Self::surveyed`] then asks for the rest.
    pub fn survey(&mut self, ctx: &StepContext, page: Page, rules: Arc<Rules>, recent: Recent) {
        let (walk, epoch) =
            (self.walk(ctx, &page, page.peer, ctx.settings.id), ctx.routing.epoch());
        let survey = Survey { page: limited(ctx, page), epoch, walk, rules, recent };
        self.block_jobs.push(Work::Survey(survey).into());
    }

    /// A receiver that cannot read its own records asks for all.
    pub fn surveyed(&mut self, ctx: &mut StepContext, read: Read) {
        let Read { page, epoch, found, records, bytes } = read;
        ctx.jobs.read_block(Job::StreamIn, ctx.now.mono_us, records, bytes);
        let Page { peer, id, after, through, only_gained, block_bytes } = page;
        let (bytes, known) = (block_bytes.unwrap_or(0) as u32, found.unwrap_or_default());
        if epoch == ctx.routing.epoch() {
            let question = AskBlock { id, epoch, bytes, only_gained, after, through, known };
            ctx.send(peer, Message::AskBlock(question.into()));
        }
    }

    /// Takes a question for a block. If too many wait, the receiver has to ask again.
    pub fn asked_for_block(&mut self, page: Page, known: Bytes) {
        let (Blocks { waiting, packing, .. }, name) = (&mut self.blocks, (page.peer, page.id));
        let is_repeated =
            packing.contains_key(&name) || waiting.iter().any(|it| (it.0.peer, it.0.id) == name);
        if waiting.len() < WAITING && !is_repeated {
            waiting.push_back((page, known));
        }
    }

    /// Begins the blocks that wait, as far as the budget allows.
    pub fn go_on_packing(&mut self, ctx: &StepContext, routing: &Arc<Routing>) {
        while self.blocks.packing.len() < PACKING
            && ctx.jobs.allows_block(ctx.now.mono_us)
            && let Some((page, known)) = self.blocks.waiting.pop_front()
        {
            if !self.may_send(ctx) {
                continue;
            }
            let (own, peer, only_gained) = (ctx.settings.id, page.peer, page.only_gained);
            let ranges = self.blocks.ranges.entry((peer, only_gained));
            let all = || Arc::new(routing.streamed_ranges(own, peer, only_gained).collect());
            let (ranges, routing) = (Arc::clone(ranges.or_insert_with(all)), Arc::clone(routing));
            self.blocks
                .packing
                .insert((peer, page.id), ctx.bootstrap.is_some_and(|it| it.is_new()));
            let walk = self.walk(ctx, &page, own, peer);
            let pack = Pack { page: limited(ctx, page), walk, known, own, routing, ranges };
            self.block_jobs.push(Work::Pack(pack).into());
        }
    }

    /// Nothing is sent after a change of the epoch or a read error, and the receiver asks again.
    pub fn packed(&mut self, ctx: &mut StepContext, read: Read) {
        let Read { page: Page { peer, id, through: next, .. }, epoch, found, records, bytes } =
            read;
        ctx.jobs.read_block(Job::StreamOut, ctx.now.mono_us, records, bytes);
        let was_new = self.blocks.packing.remove(&(peer, id));
        let is_current = epoch == ctx.routing.epoch() && !ctx.keyspaces.is_purging();
        let (Some(is_new), Some(block), true) = (was_new, found.map(Packed), is_current) else {
            return;
        };
        ctx.jobs.cost(Job::StreamOut).sent.add(block.counts()[0], block.data_bytes());
        let answer = Block { id, floor: ctx.floor.ballot(), is_new, next, records: block.0 };
        ctx.send(peer, Message::Block(answer.into()));
    }
}
