//! What the scans of background jobs need to know of the changes in progress, and who gets their
//! results.

use super::{Load, Replica, refuse};
use crate::Ticket;
use crate::cluster::storage;
use crate::context::StepContext;
use bytes::Bytes;
use quorate_api::Refused;

impl Replica {
    /// The topology has changed. Refuses the changes that still wait for a record which this node
    /// does not own any more.
    pub fn enter_epoch(&mut self, ctx: &mut StepContext) {
        let epoch = ctx.routing.epoch();
        self.pages = Default::default();
        self.blocks.enter_epoch();
        for (place, latch) in &mut self.latches {
            latch.old_saves = if latch.loading { usize::MAX } else { latch.saves };
            if latch.waiting.is_empty() || is_owned(ctx, place) {
                continue;
            }
            self.queued -= latch.waiting.len();
            for work in latch.waiting.drain(..) {
                self.queued_bytes -= work.job.bytes();
                refuse(ctx, work.from, work.id, Refused::OtherEpoch { epoch });
            }
        }
    }

    /// Does what is due at a judgement.
    pub fn tend(&mut self, ctx: &mut StepContext) {
        self.damage.forget_old(ctx);
        self.go_on_sending(ctx);
        self.go_on_stripping(ctx);
    }

    /// Whether a record that this node does not own is still being changed. A scan would miss it.
    pub fn changes_what_it_gave_away(&self, ctx: &StepContext) -> bool {
        self.loads_from_before(ctx.routing.epoch())
            || self.latches.keys().any(|place| !storage::is_copy(place) && !is_owned(ctx, place))
    }

    /// The same for a record that it has yet to read from the others.
    pub fn changes_what_it_lacks(&self, ctx: &StepContext) -> bool {
        self.is_loading()
            || self.changes(|key| ctx.bootstrap.is_some_and(|it| it.lacks(ctx.routing, key)))
    }

    /// The storage keys of the records that are being saved, with their newest hashes.
    pub fn unsaved(&self) -> impl Iterator<Item = (Bytes, u64)> {
        let saved = self.latches.iter().filter(|(key, it)| it.saves > 0 && !storage::is_copy(key));
        saved.map(|(key, latch)| (key.clone(), latch.hash))
    }

    pub fn scanned(
        &mut self,
        ctx: &mut StepContext,
        ticket: Ticket,
        result: Result<Vec<(Bytes, Bytes)>, String>,
    ) {
        match self.loads.remove(ticket) {
            Some(Load::List { from, request }) => self.listed(ctx, from, &request, result),
            Some(Load::Search { epoch }) => self.searched(ctx, epoch, result),
            Some(Load::Expiries) => self.found_expiries(ctx, result),
            Some(Load::Page(reading)) => self.scanned_page(ctx, reading, result),
            _ => {}
        }
    }
}

fn is_owned(ctx: &StepContext, place: &Bytes) -> bool {
    ctx.routing.stores(ctx.settings.id, &storage::client_key(place))
}
