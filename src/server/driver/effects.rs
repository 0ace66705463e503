//! Carries out what the node has asked for, and ends a round.

use super::event_loop::Owner;
use super::{Driver, State};
use crate::storage::{BackgroundScan, Range};
use bytes::Bytes;
use quorate_api::Message;
use quorate_engine::Write;
use quorate_protocol::{Effect, Input, Ticket};

/// A round loads records of so many bytes. Then it leaves them to the readers, even those that are
/// in memory: each costs time by its size, and one batch can ask for thousands.
const ROUND_BYTES: usize = 32 << 20;

/// So many loads take longer than an additional send.
const MANY_LOADS: usize = 8;

/// Background jobs yield for so long after an answer to a client or a coordinator.
const SERVES_US: u64 = 1_000_000;

impl Driver {
    /// Carries out all effects, and those that follow from them at once.
    pub(super) fn carry_out(&mut self) {
        self.state.waiting.end_joining();
        while !self.state.output.effects.is_empty() {
            let mut effects = std::mem::take(&mut self.state.spare);
            std::mem::swap(&mut effects, &mut self.state.output.effects);
            self.send_before_loads(&mut effects);
            let mut keys = effects.iter().filter_map(|effect| match effect {
                Effect::Load { key, .. } => Some(&key[..]),
                _ => None,
            });
            if keys.clone().nth(1).is_some() {
                self.storage.engine().prefetch(&mut keys);
            }
            for effect in effects.drain(..) {
                self.apply(effect);
            }
            self.state.spare = effects;
            self.begin_waiting_reads();
        }
    }

    /// Lets the peers work on a batch while this node loads its own records. Leaves the loads.
    pub(super) fn send_before_loads(&mut self, effects: &mut Vec<Effect>) {
        let is_load = |effect: &Effect| matches!(effect, Effect::Load { .. });
        if effects.iter().filter(|it| is_load(it)).count() < MANY_LOADS
            || !effects.iter().any(|it| matches!(it, Effect::Send { .. }))
        {
            return;
        }
        effects.extract_if(.., |it| !is_load(it)).for_each(|effect| self.apply(effect));
        // No message of an epoch may leave unless its members are on disk.
        if self.state.failed.is_none() && self.state.output.effects.is_empty() {
            self.flush_peers();
        }
    }

    pub(super) fn flush_peers(&mut self) {
        let now = self.clocks.now();
        let held = self.state.stragglers.choose(now.mono_us, |id| self.node.is_waiting(id));
        for peer in self.peers.flush(&self.node, now, held) {
            self.step(Input::Disconnected { peer });
            // What follows from it leaves at once, in the next round.
            self.state.at_once = true;
        }
    }

    /// Carries out what is left to do, then saves and sends everything.
    pub(super) fn finish_round(&mut self) {
        self.carry_out();
        self.continue_redis();
        while self.storage.commits_inline() && !self.state.saves.is_empty() {
            let saved = self.storage.commit(std::mem::take(&mut self.state.saves));
            self.handle(saved);
            self.carry_out();
        }
        self.seal(false);
        self.begin_tasks();
        self.state.loaded_bytes = 0;
        self.collect_steps();
        // While few requests come, the next round commits, unless something arrives before it. That
        // is cheaper and quicker than to wake the writer.
        let waits = self.state.pace.is_calm() && self.storage.is_calm(&self.state.saves);
        if !waits && !self.state.saves.is_empty() {
            self.storage.queue(&mut self.state.saves);
        }
        if self.state.failed.is_some() {
            return;
        }
        self.flush_peers();
        // A message that a link delays must not wait for that commit as well.
        if !self.state.saves.is_empty() && self.peers.next_delayed_send().is_some() {
            self.storage.queue(&mut self.state.saves);
        }
        let State { clients, ready, at_once, redis, .. } = &mut self.state;
        clients.flush(self.now.mono_us, |place| ready.push((Owner::Client(place), true)));
        *at_once |= !redis.calls.is_empty();
        if self.state.draining.is_some()
            && self.state.waiting.is_empty()
            && self.state.redis.calls.is_empty()
            && self.state.clients.have_caught_up()
            && let Some(reply) = self.state.draining.take()
        {
            let _ = reply.send(());
        }
    }

    /// Ends the saves so far with their entry in the journal of the summary.
    pub(super) fn seal(&mut self, is_last: bool) {
        self.carry_out();
        if self.state.search.is_none() {
            let State { seal, saves, .. } = &mut self.state;
            self.node.seal(is_last, seal);
            seal.drain(..).for_each(|write| saves.push(0, write));
        }
    }

    /// Whether requests have come lately. Then background work yields.
    pub(super) fn serves(&self) -> bool {
        self.now.mono_us < self.state.serves_until_us
    }

    pub(super) fn apply(&mut self, effect: Effect) {
        match effect {
            Effect::Send { to, message } => {
                self.state.stats.sent.count(&message);
                if matches!(message, Message::Found { .. } | Message::Stored { .. }) {
                    self.state.serves_until_us = self.now.mono_us + SERVES_US;
                }
                let spare = || self.node.can_do_without(to, &message, self.now);
                self.state.stragglers.note(to, self.state.waiting.len(), spare);
                self.peers.send(to, message);
            }
            Effect::Load { ticket, key, expires_us } => {
                let Some(result) = self.may_load().then(|| self.storage.peek(&key)).flatten()
                else {
                    return self.storage.load(ticket, key, expires_us);
                };
                self.state.loaded_bytes += result.iter().flatten().map(Bytes::len).sum::<usize>();
                // To time a read from memory would take about as long as the read.
                self.node.set_service_us(0);
                self.step(Input::Loaded { ticket, result });
                // Otherwise all that a round reads would be in memory at once.
                if let Some(answer) = self.state.output.effects.pop_if(|it| it.answers_read()) {
                    self.apply(answer);
                }
            }
            Effect::Scan { ticket, after, until, limit, bytes } => {
                self.scan(ticket, Range { after, until, limit, bytes });
            }
            Effect::Save { ticket, key, record, expires_s } => {
                self.state.saves.put(ticket, key, record, expires_s);
            }
            Effect::Expire { up_to_s } => self.storage.engine().expire(up_to_s),
            Effect::Remove { ticket, key } => self.state.saves.push(ticket, Write::Remove { key }),
            Effect::Reply { tag, reply } => {
                self.state.serves_until_us = self.now.mono_us + SERVES_US;
                self.reply(tag, reply);
            }
            Effect::Timer { at_us, timer } => self.state.timers.set(timer, at_us),
            Effect::Topology(_) => self.follow(),
            Effect::Event(event) => self.log_event(event),
        }
    }

    pub(super) fn may_load(&self) -> bool {
        self.state.loaded_bytes < self.node.limits().queue_bytes(ROUND_BYTES)
    }

    pub(super) fn scan(&self, ticket: Ticket, range: Range) {
        let Some(percent) = self.node.background_percent(ticket) else {
            return self.storage.scan(ticket, range);
        };
        let percent = if self.serves() { percent } else { 100 };
        self.storage.scan_in_background(BackgroundScan { ticket, range, percent });
    }
}
