//! Hands each input to the part of the node that it is for.

use crate::cluster::storage::SYSTEM_PREFIX;
use crate::context::watch::Sight;
use crate::io::tickets::{
    BLOCKS, CENSUS, CLEANUP, DISCARD, FLOOR, HINTS, MARK, NEXT_EPOCH, PROGRESS, PURGE, REFUSALS,
    SUMMARY,
};
use crate::records::key_protocol::KeyProtocol;
use crate::time::peer_clocks::Sender;
use crate::{ClientTag, Effect, Input, Node, Now, Output, Task, Timer, coordinator};
use quorate_api::keyspace::Keyspace;
use quorate_api::{Failure, Operation, Reply, Request};
use quorate_strategies::NodeId;

impl Node {
    /// Handles one input, and appends to `out` what the shell must do.
    #[inline]
    pub fn step(&mut self, now: Now, input: Input, out: &mut Output) {
        let (was_fenced, was_blank) = (self.is_fenced(), self.receiver.is_blank());
        let effects = &mut out.effects;
        std::mem::swap(&mut out.steps, &mut self.coordinator.recorder.steps);
        // The first three leave the node's time and its queue to the next step.
        match input {
            Input::Order(tag, order) => self.order(tag, *order, effects),
            Input::Introduced(peer, defaults) => self.introduce(peer, defaults),
            Input::Placed(placed) => self.placer.placed(now.mono_us, *placed),
            input => self.audited(now, input, effects),
        }
        std::mem::swap(&mut out.steps, &mut self.coordinator.recorder.steps);
        if let Some(watched) = &mut self.loopback.watched {
            out.watched.append(watched);
        }
        if let Some(placing) = self.placer.take(now.mono_us) {
            out.tasks.push(Task::Place(placing));
        }
        if self.coordinator.has_preparations() {
            out.tasks.extend(self.coordinator.take_preparations().into_iter().map(Task::Prepare));
        }
        if !self.replica.block_jobs.is_empty() {
            out.tasks.extend(self.replica.block_jobs.drain(..).map(Task::Block));
        }
        if was_blank && !self.receiver.is_blank() {
            out.tasks.push(Task::KeepAdmission);
        }
        if self.is_fenced() && !was_fenced {
            out.tasks.push(Task::KeepFence);
        }
    }

    fn audited(&mut self, now: Now, input: Input, out: &mut Vec<Effect>) {
        let Some(mut audit) = self.audit.take() else { return self.run(now, input, out) };
        audit.input(&input);
        // A wrong count stays wrong, so not every step needs to pay for a recount.
        let recounts = matches!(input, Input::Timer(Timer::Judge));
        let position = |it: &Node| (it.epoch(), it.agreement().map_or(0, |it| it.revision));
        let (before, first) = (position(self), out.len());
        self.run(now, input, out);
        audit.effects(&self.keyspaces, &out[first..]);
        audit.moved(before, position(self), &out[first..]);
        if recounts {
            let held = self.coordinator.open_tags().chain(self.epochs.open_tags());
            audit.recount(held, self.coordinator.balances().chain(self.replica.balances()));
        }
        self.audit = Some(audit);
    }

    fn run(&mut self, now: Now, input: Input, out: &mut Vec<Effect>) {
        let first = out.len();
        self.time.notice_suspension(now, self.membership.judge_due_us());
        let jump = self.time.advance(now);
        if let Some(frozen_us) = jump.frozen_us {
            self.passed_time.steps.forward(now, frozen_us.unsigned_abs());
            self.ask_for_time(now, out);
            self.age(now, frozen_us, out);
        }
        if let Some(back_us) = jump.back_us {
            self.passed_time.steps.back(now, back_us);
        }
        if jump.needs_comparison {
            self.time.compare_wall_clocks(now, &self.settings, &mut self.peer_clocks);
        }
        self.handle(now, input, out);
        if self.witnesses.is_waiting() {
            self.end_wait(now, out);
        }
        self.finish_step(now, out);
        self.witnesses.mark(now, first, out);
    }

    #[inline]
    fn handle(&mut self, now: Now, input: Input, out: &mut Vec<Effect>) {
        match input {
            Input::Client { tag, request } => self.client(now, tag, request, out),
            Input::Change { tag, change } => {
                self.decide(now, out, |it, view, out| it.change(view, tag, change, out))
            }
            Input::CreateKeyspace { tag, keyspace } => self.create(now, tag, *keyspace, out),
            Input::Resize { tag, factor, change } => {
                self.decide(now, out, |it, view, out| it.resize(view, tag, factor, change, out))
            }
            Input::CompareRecords => self.compare_records(),
            Input::Scrub => self.summary.order_scrub(),
            Input::PauseHints(pause) => self.coordinator.handoff.is_paused = pause,
            Input::Stop => self.stop(now, out),
            Input::ReadOnly => self.replica.read_only = true,
            Input::Space(space) => {
                self.replica.space = space;
                self.coordinator.handoff.space = space;
            }
            Input::Removed(_) if self.settings.removed.contains(&self.settings.id) => {}
            Input::Removed(state) => self.told_topology(now, &state, out),
            Input::Stranger { epoch, is_foreign } => self.called_by_stranger(epoch, is_foreign),
            Input::Peer { header, messages } => self.peer(now, header, messages, out),
            Input::Timer(timer) => self.timer(now, timer, out),
            Input::Disconnected { peer } => self.disconnected(now, peer, out),
            Input::Loaded { .. }
            | Input::Skipped { .. }
            | Input::Scanned { .. }
            | Input::Saved { .. } => self.stored(now, input, out),
            Input::Prepared(round) => {
                let (coordinator, _, mut ctx) = self.split(now, out);
                coordinator.prepared(&mut ctx, round);
            }
            Input::Block(result) => self.take_result(now, result, out),
            Input::LoaderFree => self.receiver.free_loader(),
            // `step` has taken these.
            Input::Order(..) | Input::Introduced(..) | Input::Placed(_) => {}
        }
    }

    /// Hands the result of a storage operation to the part that has asked for it.
    #[inline]
    fn stored(&mut self, now: Now, input: Input, out: &mut Vec<Effect>) {
        match input {
            Input::Scanned { ticket: CLEANUP, .. } | Input::Saved { ticket: CLEANUP, .. } => {
                self.cleaned(now, input, out)
            }
            Input::Scanned { ticket: DISCARD, .. } | Input::Saved { ticket: DISCARD, .. } => {
                self.go_on_discarding(now, Some(input), out)
            }
            Input::Scanned { ticket: SUMMARY, result } => self.summarized(now, result, out),
            Input::Scanned { ticket: CENSUS, result } => {
                self.with_census(now, out, |it, ctx| it.scanned(ctx, result))
            }
            Input::Loaded { ticket: FLOOR, result } => self.floor.loaded(result),
            Input::Loaded { ticket: PURGE, .. }
            | Input::Scanned { ticket: PURGE, .. }
            | Input::Saved { ticket: PURGE, .. } => self.purged(now, input, out),
            Input::Loaded { ticket: PROGRESS, result } => {
                self.receiver.resume(self.epoch(), result)
            }
            Input::Loaded { ticket: NEXT_EPOCH, result } => {
                self.decide(now, out, |it, view, _| it.loaded_next(view, result))
            }
            Input::Loaded { ticket: REFUSALS, result } => self.epochs.loaded_refusals(result),
            Input::Loaded { ticket, result } => {
                let (_, replica, mut ctx) = self.split(now, out);
                replica.loaded(&mut ctx, ticket, result);
            }
            Input::Skipped { ticket } => {
                let (_, replica, mut ctx) = self.split(now, out);
                replica.skipped(&mut ctx, ticket);
            }
            Input::Scanned { ticket, result } if self.coordinator.has_asked(ticket) => {
                let (coordinator, _, mut ctx) = self.split(now, out);
                coordinator.scanned(&mut ctx, ticket, result);
            }
            Input::Scanned { ticket, result } => {
                let (_, replica, mut ctx) = self.split(now, out);
                replica.scanned(&mut ctx, ticket, result);
                self.tell_complete();
            }
            Input::Saved { ticket: BLOCKS, result } => {
                self.replica.read_only |= result.is_err();
                self.replica.marked();
            }
            Input::Saved { ticket: MARK, result } => {
                self.witnesses.saved(result.is_ok());
                self.exchange_marks(now, out);
            }
            Input::Saved { ticket: HINTS, result } => {
                let is_lost = self.coordinator.handoff.saved() && result.is_err();
                self.counters.hints_dropped += u64::from(is_lost);
            }
            Input::Saved { ticket, result } => {
                let (_, replica, mut ctx) = self.split(now, out);
                let was_marking = replica.unsaved_marks > 0;
                replica.saved(&mut ctx, ticket, result);
                if was_marking {
                    self.tell_complete();
                }
            }
            _ => {}
        }
    }

    /// Handles what the node has sent to itself.
    #[inline]
    fn finish_step(&mut self, now: Now, out: &mut Vec<Effect>) {
        loop {
            if let Some(message) = self.loopback.messages.pop_front() {
                self.loopback.watch(out, || Sight::Own(message.clone()));
                self.message(now, self.settings.id, Sender::own(), message, out);
            } else if let Some(reply) = self.loopback.reply.take() {
                self.decided(now, reply, out);
            } else if !self.receiver.has_blocks() || !self.store_blocks(now, out) {
                break;
            }
        }
        if self.is_purging() {
            self.go_on_purging(now, out);
        }
        self.go_on_bootstrapping(now, out);
        self.coordinator.arm_sweep(self.membership.selecting.next_hedge_us(), out);
    }

    fn create(&mut self, now: Now, tag: ClientTag, keyspace: Keyspace, out: &mut Vec<Effect>) {
        match self.epochs.create_keyspace(now.mono_us, tag, keyspace) {
            Ok(()) => self.tend_keyspaces(now, out),
            Err(failure) => out.push(Effect::Reply { tag, reply: Reply::Failed(failure) }),
        }
    }

    fn stop(&mut self, now: Now, out: &mut Vec<Effect>) {
        let (membership, mut ctx) = self.membership_context(now, out);
        membership.stop(&mut ctx);
        self.exchange_marks(now, out);
    }

    fn disconnected(&mut self, now: Now, peer: NodeId, out: &mut Vec<Effect>) {
        self.membership.found_slow(peer, now.mono_us);
        self.epochs.disconnected(peer);
        let (coordinator, _, mut ctx) = self.split(now, out);
        coordinator.disconnected(&mut ctx, peer);
    }

    fn client(&mut self, now: Now, tag: ClientTag, request: Request, out: &mut Vec<Effect>) {
        let failure = if request.key.starts_with(SYSTEM_PREFIX) {
            let why = "keys that begin with a zero byte and `quorate/` are reserved";
            Failure::Invalid(why.to_string())
        } else if let Some(why) = self.view().refusal() {
            Failure::Refused { acks: 0, needed: 0, reason: why.to_string(), maybe_done: false }
        } else if let Some(reason) = self.refusal_for_loss(&request) {
            Failure::Refused { acks: 0, needed: 0, reason, maybe_done: false }
        } else if let Operation::Scan(_) = request.operation
            && let Err(inactive) = self.require(quorate_api::cluster::SCANS)
            // A scan stores nothing new, so it is enough that all members understand it.
            && !inactive.waits_for().is_empty()
        {
            Failure::Refused { acks: 0, needed: 0, reason: inactive.to_string(), maybe_done: false }
        } else if let KeyProtocol::Paxos { .. } = self.keyspaces.protocol(&request.key)
            && let Err(inactive) = self.require(quorate_api::atomic::ATOMICS)
            && let default_ms = self.keyspaces.of(&request.key).and_then(|it| it.ttl_ms)
            && coordinator::sets_expiry(&request.operation, default_ms.is_some())
        {
            Failure::Refused { acks: 0, needed: 0, reason: inactive.to_string(), maybe_done: false }
        } else {
            let (coordinator, _, mut ctx) = self.split(now, out);
            return coordinator.client(&mut ctx, tag, request);
        };
        out.push(Effect::Reply { tag, reply: Reply::Failed(failure) });
    }

    fn timer(&mut self, now: Now, timer: Timer, out: &mut Vec<Effect>) {
        match timer {
            Timer::Sweep => {
                let (coordinator, _, mut ctx) = self.split(now, out);
                coordinator.sweep(&mut ctx);
            }
            Timer::Heartbeat => {
                let (membership, mut ctx) = self.membership_context(now, out);
                membership.beat(&mut ctx);
                self.relays.expire(now);
                self.decide(now, out, |it, view, _| it.end_change(view));
                let (coordinator, _, mut ctx) = self.split(now, out);
                // Hints go with each round of gossip, but must not wait for a rare one.
                if ctx.settings.timing.gossip_interval_ms > 1_000 {
                    coordinator.hand_off(&mut ctx);
                }
            }
            Timer::Gossip => {
                let (membership, mut ctx) = self.membership_context(now, out);
                if membership.gossip_due(&mut ctx) {
                    let (coordinator, _, mut ctx) = self.split(now, out);
                    coordinator.hand_off(&mut ctx);
                }
            }
            Timer::Judge => {
                let may_probe = self.epochs.is_active(quorate_api::cluster::PROBES);
                let (membership, mut ctx) = self.membership_context(now, out);
                membership.judgement_due(&mut ctx);
                if may_probe {
                    membership.seek_monitors(&mut ctx);
                }
                self.exchange_marks(now, out);
                self.ask_for_time(now, out);
                self.tend_jobs(now, out);
            }
        }
    }

    /// An operator waits for a repair, also of nodes that went down again and again.
    fn compare_records(&mut self) {
        self.membership.end_damping();
        let members = self.settings.topology.members.iter().map(|member| member.id);
        self.coordinator.compare_all(members.filter(|id| *id != self.settings.id));
    }

    /// The machine was frozen for so long.
    pub(super) fn age(&mut self, now: Now, frozen_us: i64, out: &mut Vec<Effect>) {
        self.peer_clocks.stood_still(frozen_us, now.mono_us);
        self.receiver.age(frozen_us);
        let (coordinator, _, mut ctx) = self.split(now, out);
        coordinator.age(&mut ctx, frozen_us as u64);
    }
}
