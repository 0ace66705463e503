//! While another thread [loads](crate::replica::blocks) a span of keys, the changes to those keys
//! wait.
//!
//! ```text
//!   hold ─► a mark is saved ─► the load runs ─► release: the waiting changes load their records
//! ```
//!
//! A load stores only keys that have no record, and merges nothing. So no other change may create
//! one meanwhile. Those that have begun go on, and the load leaves their keys alone.
//!
//! The mark makes all earlier saves durable before the table, as if that had gone through the log.

use super::Replica;
use super::blocks::{Load, Loaded, Packed, Rules, Work};
use crate::cluster::storage;
use crate::context::StepContext;
use crate::io::tickets::BLOCKS;
use crate::removal::notes::Times;
use crate::storage::Span;
use crate::{Effect, Ticket};
use bytes::Bytes;
use quorate_api::RequestId;
use std::collections::VecDeque;
use std::sync::Arc;

#[derive(Default)]
pub(super) struct Holds {
    /// Their spans do not overlap.
    held: Vec<Hold>,
    /// These wait for their marks, in that order.
    unmarked: VecDeque<Load>,
}

struct Hold {
    span: Span,
    epoch: u64,
    deferred: Vec<Effect>,
}

impl Holds {
    /// Loads the record for a change, now or after the release of its key.
    #[inline]
    pub fn load(&mut self, ticket: Ticket, key: Bytes, out: &mut Vec<Effect>) {
        let hold = self.held.iter_mut().find(|it| it.span.contains(&key));
        hold.map_or(out, |it| &mut it.deferred).push(Effect::Load {
            ticket,
            key,
            expires_us: u64::MAX,
        });
    }
}

impl Replica {
    pub fn holds_part_of(&self, span: &Span) -> bool {
        self.holds.held.iter().any(|it| it.span.overlaps(span))
    }

    /// Whether a load runs that has begun before this epoch.
    pub fn loads_from_before(&self, epoch: u64) -> bool {
        self.holds.held.iter().any(|it| it.epoch < epoch)
    }

    pub fn is_loading(&self) -> bool {
        !self.holds.held.is_empty()
    }

    /// Begins a load.
    pub fn hold(
        &mut self,
        ctx: &mut StepContext,
        (span, blocks): (Span, Vec<(RequestId, Packed)>),
        rules: Arc<Rules>,
    ) {
        let busy = self.latches.keys().filter(|it| span.contains(it)).cloned().collect();
        ctx.summary.begin_load(&span);
        let (epoch, deferred) = (ctx.routing.epoch(), Vec::new());
        self.holds.held.push(Hold { span: span.clone(), epoch, deferred });
        self.holds.unmarked.push_back(Load { span, blocks, busy, rules, times: Times::of(ctx) });
        let (key, record) = (storage::SYNCED, Bytes::from_static(b"1"));
        ctx.out.push(Effect::Save { ticket: BLOCKS, key, record, expires_s: 0 });
    }

    /// The oldest mark is saved. After an error the engine takes nothing, and so the load fails.
    pub fn marked(&mut self) {
        self.block_jobs.extend(self.holds.unmarked.pop_front().map(|it| Work::Load(it).into()));
    }

    /// Counts what a load has stored, and lets the changes go on.
    pub fn release(&mut self, ctx: &mut StepContext, loaded: &Loaded) {
        self.read_only |= loaded.has_failed;
        ctx.summary.end_load(&loaded.stored.span, loaded.stored.digests(), loaded.bytes);
        loaded.notes.iter().for_each(|it| it.count(ctx));
        loaded.expiry_s.into_iter().for_each(|at_s| self.stripping.expect(at_s));
        let released = self.holds.held.extract_if(.., |it| it.span == loaded.stored.span);
        ctx.out.extend(released.flat_map(|it| it.deferred));
    }
}
