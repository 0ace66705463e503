//! A replica lists a range of its records for a client's scan.
//!
//! After a read error it tries fewer records. So a listing reaches up to the damage, and is refused
//! only there. Replicas that are damaged in different places can then stand in for each other.

use super::{Load, Replica, refuse};
use crate::cluster::storage::SYSTEM_PREFIX;
use crate::cluster::{cursor, storage};
use crate::context::StepContext;
use crate::{Effect, Ticket};
use bytes::Bytes;
use quorate_api::scan::ListRequest;
use quorate_api::{Message, Refused};
use quorate_strategies::NodeId;

/// The listings in progress may together ask for this many bytes.
const LISTING_BYTES: usize = 256 << 20;

impl Replica {
    pub fn list(&mut self, ctx: &mut StepContext, from: NodeId, request: Box<ListRequest>) {
        if let Err(reason) = check(ctx, &request) {
            return refuse(ctx, from, request.id, reason);
        }
        if self.is_full() || self.listing_bytes >= ctx.settings.limits.queue_bytes(LISTING_BYTES) {
            return refuse(ctx, from, request.id, Refused::Overloaded);
        }
        let (after, until) = (request.after.clone(), request.until.clone());
        let (limit, bytes) = (request.limit as usize, request.bytes as usize);
        self.listing_bytes += bytes;
        let ticket = self.loads.insert(Load::List { from, request });
        ctx.out.push(Effect::Scan { ticket, after, until, limit, bytes });
    }

    pub fn is_listing(&self, ticket: Ticket) -> bool {
        matches!(self.loads.get(ticket), Some(Load::List { .. }))
    }

    pub(super) fn listed(
        &mut self,
        ctx: &mut StepContext,
        from: NodeId,
        request: &ListRequest,
        result: Result<Vec<(Bytes, Bytes)>, String>,
    ) {
        self.listing_bytes -= request.bytes as usize;
        if result.is_err() && request.limit > 1 {
            let fewer = ListRequest { limit: request.limit.div_ceil(4), ..request.clone() };
            return self.list(ctx, from, Box::new(fewer));
        }
        // In a later epoch this node may already have removed records that it gave away.
        let mut records = match check(ctx, request).and(result.map_err(Refused::Storage)) {
            Ok(records) => records,
            Err(reason) => return refuse(ctx, from, request.id, reason),
        };
        self.listed_records += records.len() as u64;
        let bytes: usize = records.iter().map(|(place, record)| place.len() + record.len()).sum();
        let is_cut = records.len() >= request.limit as usize || bytes >= request.bytes as usize;
        let last = records.last().filter(|_| is_cut);
        let next = last.map(|(place, _)| cursor::skip_to(&request.prefix, place));
        records.retain(|(place, _)| {
            let key = &place[storage::prefix_bytes(place)..];
            key.starts_with(&request.prefix) && !key.starts_with(SYSTEM_PREFIX)
        });
        ctx.send(from, Message::Listed { id: request.id, records, next });
    }
}

fn check(ctx: &StepContext, request: &ListRequest) -> Result<(), Refused> {
    let epoch = ctx.routing.epoch();
    if request.epoch != epoch {
        return Err(Refused::OtherEpoch { epoch });
    }
    if ctx.bootstrap.is_some_and(|bootstrap| bootstrap.lacks_any()) {
        // A joining node only waits for the others to confirm its epoch, so a retry will succeed.
        let joins = ctx.settings.topology.members.iter().all(|it| it.id != ctx.settings.id);
        return Err(if joins { Refused::OtherEpoch { epoch } } else { Refused::Bootstrapping });
    }
    Ok(())
}
