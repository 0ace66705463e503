//! Operations of one node take turns to propose for a linearizable key. Concurrent proposals would
//! only overtake each other.
//!
//! Gets and writes wait in two queues, and the turn goes from one to the other, so neither shuts
//! the other out. Those that wait *ride* in the round of the one that has the turn: their commands
//! are applied after its own, and one Accept carries the result. Riders stay in their queues, with
//! their own deadlines, so they go on if that round fails.
//!
//! Ballots follow the clock, so a busy node would overtake every rival with its next round. To be
//! fair, a round that directly follows a won one takes only the next ballot number, and gives way
//! to any rival that has begun since.
//!
//! A program may be too slow for the event loop. Its round is then held between the two phases,
//! while the shell computes its result and those of the programs that would ride with it. So it
//! competes with other writes as they do with each other, and cannot starve.

use super::proposal::Chosen;
use super::streaks::{self, Streaks};
use super::{Coordinator, Pending, Proposal};
use crate::context::StepContext;
use crate::context::watch::Sight;
use bytes::Bytes;
use quorate_api::RequestId;
use quorate_api::atomic::program::{Held, Program};
use std::collections::{BTreeMap, VecDeque};
use xxhash_rust::xxh3::xxh3_64;

/// The most riders from each queue.
const RIDERS: usize = 256;

/// Programs that the shell must prepare, before it answers with [`crate::Input::Prepared`].
#[derive(Clone, Debug)]
pub struct Preparation {
    pub round: RequestId,
    pub held: Held,
    /// Each will see what the one before has left. All but the first are optional.
    pub programs: Vec<Program>,
}

pub(super) struct Turns {
    preparations: Vec<Preparation>,
    /// The keys with a proposal in progress.
    waiting: BTreeMap<Bytes, Waiting>,
    /// The latest rounds that this node has won, by one byte of the key's hash.
    wins: BTreeMap<u8, Win>,
    streaks: Streaks,
}

struct Win {
    key_hash: u64,
    ballot_number: u64,
    /// A round that begins before this time follows it directly.
    until_us: u64,
}

/// Who waits for the turn. Some of them may have ended since.
#[derive(Default)]
struct Waiting {
    gets: VecDeque<RequestId>,
    writes: VecDeque<RequestId>,
    /// Whether a get has the turn.
    follows_get: bool,
}

impl Waiting {
    fn next(&mut self) -> Option<RequestId> {
        let is_of_get = !self.gets.is_empty() && (!self.follows_get || self.writes.is_empty());
        if is_of_get { self.gets.pop_front() } else { self.writes.pop_front() }
    }
}

impl Turns {
    pub fn new(seed: u64) -> Turns {
        let (preparations, waiting, wins) = Default::default();
        Turns { preparations, waiting, wins, streaks: Streaks::new(seed) }
    }

    fn give(&mut self, ctx: &StepContext, proposal: &mut Proposal) {
        self.waiting.entry(proposal.key().clone()).or_default().follows_get = !proposal.is_write();
        let hash = xxh3_64(proposal.key());
        let win = self.wins.remove(&(hash as u8));
        let win = win.filter(|it| it.key_hash == hash && ctx.now.mono_us < it.until_us);
        (proposal.has_turn, proposal.follows) = (true, win.map(|it| it.ballot_number));
        let epoch = ctx.routing.epoch();
        let won = self.streaks.take(proposal.key(), epoch).filter(|_| proposal.shares());
        proposal.streak = won.map(|ballot| (epoch, ballot));
    }
}

impl Coordinator {
    /// Gives a request the turn, if it wants that. Returns until when it waits if it has to.
    pub(super) fn waits_for_turn(&mut self, ctx: &StepContext, id: RequestId) -> Option<u64> {
        let Some(Pending::Proposal(proposal)) = self.pending.get_mut(id) else { return None };
        if !proposal.wants_turn() {
            return None;
        }
        let Some(waiting) = self.turns.waiting.get_mut(proposal.key()) else {
            self.turns.give(ctx, proposal);
            return None;
        };
        let queue = if proposal.is_write() { &mut waiting.writes } else { &mut waiting.gets };
        queue.push_back(id);
        let until_us = proposal.queue();
        while queue.pop_front_if(|id| !self.pending.contains(*id)).is_some() {}
        Some(until_us)
    }

    /// A majority has promised. Applies the commands of the proposal and of its riders.
    pub(super) fn decide(&mut self, ctx: &mut StepContext, id: RequestId) {
        let Some(Pending::Proposal(leader)) = self.pending.get_mut(id) else { return };
        let Some((mut register, reply)) = leader.open_round(ctx) else { return };
        let Some(reply) = reply else { return self.hold(id, register.held(ctx)) };
        let (takes_writes, mut riders) = (leader.is_write(), Vec::new());
        if let Some(waiting) = self.turns.waiting.get(leader.key()).filter(|_| leader.shares()) {
            // A rider only moves forward in its queue, so it is also in all later rounds.
            for id in waiting.writes.iter().take(RIDERS).chain(waiting.gets.iter().take(RIDERS)) {
                if let Some(Pending::Proposal(rider)) = self.pending.get_mut(*id) {
                    riders.extend(rider.ride(ctx, &mut register, takes_writes).map(|it| (*id, it)));
                }
            }
        }
        // Some owners have not answered the Prepare yet. Their refusals say nothing of the Accept.
        let Some(accept) = self.pending.renew(id) else { return };
        self.admission.renew(id, accept);
        ctx.loopback.watch(ctx.out, || {
            let riders =
                riders.iter().filter_map(|it| self.pending.get_mut(it.0)?.waiting_client());
            Sight::Renewed { id, next: accept, riders: riders.collect() }
        });
        self.touch(ctx, accept, |pending, ctx| {
            if let Pending::Proposal(leader) = pending {
                leader.propose(ctx, accept, register, reply, riders);
            }
        });
    }

    fn hold(&mut self, round: RequestId, held: Held) {
        let Some(key) = self.pending.get_mut(round).and_then(|it| it.key()) else { return };
        let riders = self.turns.waiting.get(key).into_iter().flat_map(|it| &it.writes);
        let mut programs = Vec::new();
        for id in [&round].into_iter().chain(riders.take(RIDERS)) {
            if let Some(Pending::Proposal(it)) = self.pending.get_mut(*id) {
                let Some(program) = it.program() else { break };
                programs.push(program.clone());
            }
        }
        self.turns.preparations.push(Preparation { round, held, programs });
    }

    /// All owners have refused the leader's round, so the writes of its riders are not done.
    pub(super) fn retract(&mut self, leader: RequestId, round: &[u8]) {
        let Some(key) = self.pending.get_mut(leader).and_then(|it| it.key()) else { return };
        let riders = self.turns.waiting.get(key).into_iter().flat_map(|it| &it.writes);
        for id in riders.take(RIDERS) {
            if let Some(Pending::Proposal(rider)) = self.pending.get_mut(*id) {
                rider.retract(round);
            }
        }
    }

    #[inline]
    pub fn has_preparations(&self) -> bool {
        !self.turns.preparations.is_empty()
    }

    pub fn take_preparations(&mut self) -> Vec<Preparation> {
        std::mem::take(&mut self.turns.preparations)
    }

    pub fn prepared(&mut self, ctx: &mut StepContext, round: RequestId) {
        if let Some(Pending::Proposal(leader)) = self.pending.get_mut(round)
            && let Some(at_us) = leader.release(ctx)
        {
            self.wheel.insert(round, at_us);
            self.decide(ctx, round);
        }
    }

    /// The proposal that had the turn has ended. Answers its riders, and begins the next one.
    pub(super) fn pass_turn(
        &mut self,
        ctx: &mut StepContext,
        key: &Bytes,
        won: Option<Box<Chosen>>,
    ) {
        if let Some(Chosen { epoch, ballot, took_us, record, riders }) = won.map(|it| *it) {
            // By then a rival would have sent its Accept.
            let (key_hash, until_us) = (xxh3_64(key), ctx.now.mono_us + took_us / 2);
            let win = Win { key_hash, ballot_number: ballot.number, until_us };
            self.turns.wins.insert(key_hash as u8, win);
            if record.bytes().len() <= streaks::RECORD_BYTES {
                self.turns.streaks.note(key, epoch, ballot);
            }
            for (id, reply) in riders {
                self.touch(ctx, id, |pending, ctx| {
                    if let Pending::Proposal(rider) = pending {
                        rider.conclude(ctx, Some(record.clone()), reply);
                    }
                });
            }
        }
        while let Some(id) = self.turns.waiting.get_mut(key).and_then(Waiting::next) {
            if let Some(Pending::Proposal(next)) = self.pending.get_mut(id) {
                self.turns.give(ctx, next);
                return self.start(ctx, id);
            }
        }
        self.turns.waiting.remove(key);
    }
}
