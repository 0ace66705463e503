//! A replica answers a read. That takes no latch.

use super::{Change, Confirmation, Load, Replica, decode, is_expired, mark, refuse};
use crate::cluster::storage;
use crate::context::StepContext;
use crate::{Effect, Ticket};
use bytes::Bytes;
use quorate_api::peer;
use quorate_api::{Message, Refused, RequestId};
use quorate_strategies::NodeId;

/// A read that waits for the disk.
#[derive(Clone, Copy)]
pub(super) struct Asked {
    pub from: NodeId,
    pub id: RequestId,
    pub epoch: u64,
    pub expires_us: u64,
    pub syncs: bool,
}

impl Replica {
    pub(super) fn read(&mut self, ctx: &mut StepContext, asked: Asked, key: Bytes) {
        let ticket = self.loads.insert(Load::Read { asked, hash: self.damage.hash(&key) });
        ctx.out.push(Effect::Load { ticket, key, expires_us: asked.expires_us });
    }

    pub(super) fn answer(
        &mut self,
        ctx: &mut StepContext,
        asked: Asked,
        hash: u64,
        result: Result<Option<Bytes>, String>,
    ) {
        let (Asked { from, id, .. }, epoch) = (asked, ctx.routing.epoch());
        // This node may have given the record away since, or taken a write of another quorum.
        if asked.epoch != epoch {
            return refuse(ctx, from, id, Refused::OtherEpoch { epoch });
        }
        match result.and_then(decode).inspect(|_| self.damage.was_whole(hash)) {
            Err(error) => refuse(ctx, from, id, self.damage.failed(ctx, hash, error)),
            Ok(_) if is_expired(ctx, asked.expires_us) => refuse(ctx, from, id, Refused::Expired),
            Ok(record) if asked.syncs => {
                let change = Change { from, id, answer: Confirmation::Found(record) };
                mark(ctx, &mut self.saves.open, storage::SYNCED, Some(change));
            }
            Ok(record) => {
                if ctx.membership.selecting.reports_to(from, ctx.now.mono_us) {
                    self.report_load(ctx, from);
                }
                ctx.send(from, Message::Found { id, record })
            }
        }
    }

    pub fn report_load(&self, ctx: &mut StepContext, to: NodeId) {
        let own = &ctx.membership.selecting;
        let load = peer::Load::new((self.loads.len() + own.backlog) as u32, own.service_us);
        ctx.send(to, Message::Load(load));
    }

    /// Only the loads of reads expire.
    pub fn skipped(&mut self, ctx: &mut StepContext, ticket: Ticket) {
        if let Some(Load::Read { asked, .. } | Load::Copy { asked, .. }) = self.loads.remove(ticket)
        {
            refuse(ctx, asked.from, asked.id, Refused::Expired);
        }
    }
}
