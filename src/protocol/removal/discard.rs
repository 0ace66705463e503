//! Before a disk that has gone back reads from the others, it discards its old records.
//!
//! The others may have removed the tombstone of such a record since. Nothing that they send would
//! replace it, so a deleted key would return, and a released lock would be held again. Their
//! [floor](crate::records::floor) is above every removed tombstone, so all records up to the floor
//! go. Streaming brings back those that still exist, as it does to an empty disk. An owner that was
//! down for long has a low floor, so what it has missed stays.
//!
//! Only a disk that is [older](Age::exceeds) than a grace needs this.
//!
//! # Invariants
//!
//! * Until the pass has ended, the node neither votes, nor sends or takes a page, nor hands back
//!   a copy. It only tells others that it lacks its data.
//! * A record goes only by the floor of an owner with a whole disk. It stays if all owners have
//!   answered and none is whole, as when a whole cluster is restored. Until then the node waits.
//! * The floors are asked for after all removals have ended that counted on this node.
//! * A record stays while a recorded loss affects it: whole owners may have refilled without it.
//! * Progress is saved only afterwards, so an interrupted pass is repeated.

use crate::cluster::storage;
use crate::context::StepContext;
use crate::io::tickets::DISCARD;
use crate::records::key_protocol::KeyProtocol;
use crate::time::passed_time::Age;
use crate::{Branch, Effect};
use bytes::Bytes;
use quorate_api::jobs::Job;
use quorate_strategies::conflict::Record;

/// A pass through the records and the copies of this node.
pub(crate) struct Discard {
    age: Age,
    /// None: all were read.
    after: Option<Bytes>,
    waits_for: Option<Wait>,
}

#[derive(Clone, Copy, PartialEq)]
enum Wait {
    Scan,
    Removal,
    /// Then it reads the same page again.
    Judgement,
}

impl Discard {
    pub fn begin(age: Age) -> Discard {
        Discard { age, after: Some(storage::all_records_and_copies().0), waits_for: None }
    }

    pub fn is_done(&self) -> bool {
        self.waits_for.is_none() && self.after.is_none()
    }

    /// Whether a scan may still show a record that it has removed.
    pub fn is_removing(&self) -> bool {
        self.waits_for == Some(Wait::Removal)
    }

    /// A scan begins only if it `may_read`.
    pub fn go_on(&mut self, ctx: &mut StepContext, may_read: impl FnOnce(&StepContext) -> bool) {
        self.waits_for.take_if(|it| *it == Wait::Judgement && ctx.jobs.is_judging);
        let Some(bootstrap) = ctx.bootstrap.filter(|_| self.waits_for.is_none()) else { return };
        match bootstrap.horizon(self.age, &|_| true) {
            None => {}
            Some(0) if bootstrap.has_heard_all() => self.after = None,
            _ if !ctx.jobs.allows(ctx.now.mono_us) || !may_read(ctx) => {}
            _ => {
                let Some(after) = self.after.clone() else { return };
                let (until, (limit, bytes)) =
                    (storage::all_records_and_copies().1, ctx.jobs.page());
                ctx.out.push(Effect::Scan { ticket: DISCARD, after, until, limit, bytes });
                self.waits_for = Some(Wait::Scan);
            }
        }
    }

    /// Removes the old records of a page.
    pub fn scanned(&mut self, ctx: &mut StepContext, page: Result<Vec<(Bytes, Bytes)>, String>) {
        ctx.jobs.read(Job::StreamIn, ctx.now.mono_us, &page);
        self.waits_for = Some(Wait::Judgement);
        let Ok(page) = page else { return };
        let judged = page.iter().map(|(place, stored)| self.must_go(ctx, place, stored));
        let Some(judged) = judged.collect::<Option<Vec<bool>>>() else { return };
        self.after = page.last().map(|it| it.0.clone());
        let gone = Vec::from_iter(page.into_iter().zip(judged).filter(|it| it.1).map(|it| it.0));
        self.waits_for = gone.last().map(|_| Wait::Removal);
        if !gone.is_empty() {
            ctx.reached(Branch::ShedOldRecords);
        }
        for (left, (place, stored)) in (0..gone.len()).rev().zip(gone) {
            if !storage::is_copy(&place) {
                let hash = ctx.keyspaces.protocol_at(&place).digest(&place, &stored);
                ctx.summary.change(&place, hash, 0);
            }
            let ticket = if left == 0 { DISCARD } else { 0 };
            ctx.out.push(Effect::Remove { ticket, key: place });
        }
    }

    /// The removals of a page are done.
    pub fn saved(&mut self) {
        self.waits_for = None;
    }

    /// None: that depends on an owner that has not answered yet.
    fn must_go(&self, ctx: &StepContext, place: &Bytes, stored: &Bytes) -> Option<bool> {
        let protocol = ctx.keyspaces.protocol_at(place);
        let owners = ctx.routing.owners(&storage::client_key(place));
        // A key of a kind that is never deleted has the time 0.
        let time = Record::decode(stored.clone()).map_or(0, |it| protocol.latest(&it));
        if time == 0
            || matches!(protocol, KeyProtocol::Paxos { is_system: true })
            || ctx.loss().is_some_and(|it| it.affects(owners))
        {
            return Some(false);
        }
        // This node may know no owner of a key that it does not own.
        let is_owner = owners.contains(&ctx.settings.id);
        let horizon = ctx.bootstrap?.horizon(self.age, &|id| !is_owner || owners.contains(id))?;
        Some(time <= horizon)
    }
}
