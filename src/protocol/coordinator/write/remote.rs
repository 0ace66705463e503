//! A write crosses to each remote data centre once, to an owner that relays it there.
//!
//! Owners behind a silent relay get the write directly if the client still waits. Otherwise they
//! get a hint, like every owner that has not acknowledged it.

use super::Write;
use crate::cluster::routing::Set;
use crate::context::StepContext;
use quorate_api::{Message, RequestId};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;

impl Write {
    /// Relays get a quarter of the attempt. Only releases that know them accept such a factor.
    #[inline]
    pub(super) fn allow_relays(&mut self, ctx: &StepContext) {
        if self.owners.sites.is_some() && ctx.settings.replication.is_per_center() {
            let now_us = ctx.now.mono_us;
            self.current.relays_until_us = Some(now_us + self.ends_us.saturating_sub(now_us) / 4);
        }
    }

    pub(super) fn bypass_at_us(&self) -> u64 {
        self.current.relays_until_us.unwrap_or(u64::MAX)
    }

    pub(super) fn send_to_relays(&mut self, ctx: &mut StepContext, id: RequestId, record: &Record) {
        let (Some(sites), Some(_)) = (&self.owners.sites, self.current.relays_until_us) else {
            return;
        };
        let direct = sites.local.union(self.owners.stand_ins()).union(self.current.asked);
        let remote = ctx.membership.alive(&self.owners).minus(direct);
        for center in sites.centers.iter().map(|center| center.intersection(remote)) {
            // An owner that has been silent comes last until it acknowledges a write.
            let relay = ctx.membership.issuer(
                &self.owners,
                center,
                true,
                (ctx.now.mono_us, ctx.hedge_us()),
            );
            let Some(relay) = relay else { continue };
            let behind = center.minus(Set::one(relay));
            let others = behind.positions().map(|position| self.owners.at(position)).collect();
            let (request, record) = (self.request(id, relay), record.clone());
            ctx.send(self.owners.at(relay), Message::Relay { request, record, others });
            self.current.asked = self.current.asked.union(center);
            self.current.relayed = self.current.relayed.union(behind);
            self.current.relays.insert(relay);
        }
    }

    /// The relays have had their time, so the hedge now applies to remote owners.
    pub(super) fn end_relaying(&mut self, ctx: &mut StepContext, id: RequestId) {
        self.bypass_relays(ctx, id);
        (self.current.relays_until_us, self.current.relays) = (None, Set::default());
        if self.hedge_at_us == u64::MAX && self.current.issued.is_some() {
            self.hedge_at_us = ctx.now.mono_us;
        }
    }

    pub(super) fn bypass_relays(&mut self, ctx: &mut StepContext, id: RequestId) {
        let silent = std::mem::take(&mut self.current.relayed).intersection(self.current.awaited());
        let Some(issued) = self.current.issued.as_ref().filter(|_| self.is_waiting()) else {
            return;
        };
        for position in silent.positions() {
            // An owner may refuse one message and store the other.
            self.maybe_done = true;
            let (request, record) = (self.request(id, position), issued.record.clone());
            ctx.send(self.owners.at(position), Message::Merge { request, record, replaces: None });
        }
    }

    #[inline]
    pub(super) fn record_lag(&self, ctx: &mut StepContext, owner: NodeId) {
        let name = self.owners.sites.as_ref().and_then(|_| ctx.routing.locations.name(owner));
        let Some(name) = name else { return };
        let lag_us = ctx.now.mono_us.saturating_sub(self.admitted.at_us);
        match ctx.counters.lag_by_center.get_mut(name) {
            Some(lag) => lag.record(lag_us),
            None => ctx.counters.lag_by_center.entry(name.into()).or_default().record(lag_us),
        }
    }
}
