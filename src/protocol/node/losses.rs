//! Refuses the linearizable keys that may have gone back, until an operator has acknowledged that.
//!
//! Until then the lost folders may come back. So such a key takes part in no Paxos round, which
//! would give an old value a newer ballot, and no restored disk discards it.

use crate::cluster::routing::Routing;
use crate::context::loss::affects_key;
use crate::{Effect, Node, Now};
use quorate_api::loss::Loss;
use quorate_api::scan::Detail;
use quorate_api::{Operation, Request};

/// Whether a scan may meet an affected key under one of the prefixes of `locks`.
fn affects_scan(loss: &Loss, routing: &Routing, locks: &[String], prefix: &[u8]) -> bool {
    let overlaps =
        |it: &String| it.as_bytes().starts_with(prefix) || prefix.starts_with(it.as_ref());
    locks.iter().any(overlaps) && routing.owner_sets().any(|owners| loss.affects(owners))
}

impl Node {
    /// An epoch in which all members have recorded the loss of their own data may be one of a
    /// second cluster. It does not make up for a change that the caller knows and they lack.
    pub(super) fn called_by_stranger(&mut self, epoch: u64, is_foreign: bool) {
        let (own, members) = (self.routing.epoch(), &self.settings.topology.members);
        let is_of_all = |loss: &Loss| members.iter().all(|it| loss.nodes.contains(&it.id));
        let is_doubtful = self.epochs.loss().is_some_and(|it| it.epoch == own && is_of_all(it));
        self.peer_reports.called(epoch.saturating_add(is_doubtful.into()), is_foreign, own);
    }

    /// The loss because of which a key is refused.
    pub(crate) fn loss_of(&self, key: &[u8]) -> Option<&Loss> {
        self.epochs.loss().filter(|loss| affects_key(loss, &self.routing, &self.keyspaces, key))
    }

    /// A backup is served: it saves what is left, and reports the loss. A partial scan reports it
    /// as a gap.
    #[inline]
    pub(super) fn refusal_for_loss(&self, request: &Request) -> Option<String> {
        let loss = self.epochs.loss()?;
        let is_refused = match &request.operation {
            Operation::Scan(scan) => {
                scan.detail != Detail::Records
                    && !scan.partial
                    && affects_scan(loss, &self.routing, self.keyspaces.locks(), &scan.prefix)
            }
            _ => self.loss_of(&request.key).is_some(),
        };
        is_refused.then(|| {
            format!(
                "{loss}. Linearizable keys that may have gone back are refused until an operator \
                 runs `quorate cluster recover`"
            )
        })
    }

    /// Requests of the former epoch would be tried again in this one.
    pub(super) fn end_affected_requests(&mut self, now: Now, out: &mut Vec<Effect>) {
        let Some(loss) = self.epochs.loss().cloned() else { return };
        let (coordinator, _, mut ctx) = self.split(now, out);
        let (routing, keyspaces) = (ctx.routing, ctx.keyspaces);
        let is_affected = |key: &[u8]| affects_key(&loss, routing, keyspaces, key);
        let scans = |prefix: &[u8]| affects_scan(&loss, routing, keyspaces.locks(), prefix);
        coordinator.end_requests(&mut ctx, is_affected, scans);
    }
}
