//! A node is made of parts that own their state. This module passes inputs and results between
//! them.

/// A function would borrow all of the node, also its `epochs`.
macro_rules! view {
    ($node:ident) => {
        View {
            now_us: $node.time.stepped_us(),
            boot: $node.boot,
            settings: &$node.settings,
            routing: &$node.routing,
            keyspaces: &$node.keyspaces,
            membership: &$node.membership,
            peer_clocks: &$node.peer_clocks,
            replica: &$node.replica,
            peer_reports: &$node.peer_reports,
            bootstrap: $node.receiver.bootstrap(),
            is_blank: $node.receiver.is_blank(),
            is_ahead: $node.time.is_ahead(),
            awaits_witnesses: $node.witnesses.is_waiting(),
        }
    };
}

mod audit;
pub(crate) mod door;
pub mod founding;
mod losses;
mod maintenance;
mod orders;
mod proposing;
mod purging;
mod queries;
mod rebalancing;
mod receive;
mod shell;
mod start;
mod step;
mod streaming;
mod traces;
mod transition;
mod witnesses;

use crate::context::{Loopback, StepContext};
use crate::coordinator::Coordinator;
use crate::coordinator::census::Census;
use crate::coordinator::relay::Relays;
use crate::epochs::Epochs;
use crate::epochs::placing::Placer;
use crate::health::readiness::PeerReports;
use crate::health::view::View;
use crate::jobs::Jobs;
use crate::jobs::backlog::Backlog;
use crate::jobs::summary::RecordSummary;
use crate::membership::{Membership, MembershipContext};
use crate::records::floor::Floor;
use crate::records::keyspaces::Keyspaces;
use crate::removal::cleanup::Cleanup;
use crate::removal::purge::Purger;
use crate::replica::Replica;
use crate::streaming::Receiver;
use crate::streaming::witnesses::Witnesses;
use crate::time::clock::Clock;
use crate::time::passed_time::PassedTime;
use crate::time::peer_clocks::PeerClocks;
use crate::time::suspension::Timekeeper;
use crate::{Boot, Counters, Effect, Now, Routing, Settings};
use audit::Audit;
use quorate_strategies::handoff::HintKeeper;
use std::sync::Arc;

/// The whole protocol state of one node.
pub struct Node {
    coordinator: Coordinator,
    replica: Replica,
    pub(crate) membership: Membership,
    epochs: Epochs,
    receiver: Receiver,
    /// For the jobs of other threads.
    rules: Arc<crate::replica::blocks::Rules>,
    purger: Purger,
    cleanup: Cleanup,
    census: Census,
    placer: Placer,
    relays: Relays,
    time: Timekeeper,
    passed_time: PassedTime,
    peer_clocks: PeerClocks,
    peer_reports: PeerReports,
    witnesses: Witnesses,
    audit: Option<Box<Audit>>,
    /// See [`crate::Disk::may_be_empty`].
    may_be_empty: bool,

    // What the parts share through a `StepContext`.
    pub(crate) settings: Settings,
    boot: Boot,
    pub(crate) routing: Arc<Routing>,
    keyspaces: Keyspaces,
    hint_keeper: Box<dyn HintKeeper>,
    keeps_copies: bool,
    clock: Clock,
    pub(crate) summary: RecordSummary,
    jobs: Jobs,
    backlog: Backlog,
    floor: Floor,
    counters: Counters,
    expiry_floor_s: u64,
    loopback: Loopback,
}

impl Node {
    #[inline]
    fn view(&self) -> View<'_> {
        view!(self)
    }

    /// Lets the epochs handle an event, and the coordinator run what they propose.
    fn decide<T>(
        &mut self,
        now: Now,
        out: &mut Vec<Effect>,
        event: impl FnOnce(&mut Epochs, &View, &mut Vec<Effect>) -> T,
    ) -> T {
        let result = event(&mut self.epochs, &view!(self), out);
        self.propose(now, out);
        for (to, question) in self.epochs.take_questions() {
            self.split(now, out).2.send(to, question);
        }
        result
    }

    /// Borrows the coordinator and the replica, together with all that they need.
    fn split<'a>(
        &'a mut self,
        now: Now,
        out: &'a mut Vec<Effect>,
    ) -> (&'a mut Coordinator, &'a mut Replica, StepContext<'a>) {
        let ctx = StepContext {
            now,
            incarnation: self.boot.incarnation,
            settings: &self.settings,
            routing: self.routing.as_ref(),
            keyspaces: &self.keyspaces,
            hint_keeper: self.hint_keeper.as_ref(),
            keeps_copies: self.keeps_copies,
            summary: &mut self.summary,
            jobs: &mut self.jobs,
            backlog: &mut self.backlog,
            floor: &mut self.floor,
            agreement: self.epochs.agreement(),
            membership: &mut self.membership,
            clock: &mut self.clock,
            counters: &mut self.counters,
            expiry_floor_s: &mut self.expiry_floor_s,
            bootstrap: self.receiver.bootstrap().map(|it| it as _),
            suspended_ms: self.time.suspended_ms(),
            is_ahead: self.time.is_ahead(),
            passed_s: self.passed_time.seconds.min(now.wall_us / 1_000_000),
            passed_time: &mut self.passed_time,
            loopback: &mut self.loopback,
            out,
        };
        (&mut self.coordinator, &mut self.replica, ctx)
    }

    fn membership_context<'a>(
        &'a mut self,
        now: Now,
        out: &'a mut Vec<Effect>,
    ) -> (&'a mut Membership, MembershipContext<'a>) {
        (&mut self.membership, MembershipContext { now, counters: &mut self.counters, out })
    }
}
