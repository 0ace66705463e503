//! A node takes an input, and its effects become events.

use super::topology::OPERATOR;
use super::{ProcessEvent, Scan, SimEvent, SimOutput, World, index};
use crate::clock;
use crate::machine::{Machine, Saves};
use crate::network::{Delivery, Packet};
use crate::note::Note;
use bytes::Bytes;
use quorate_api::{Failure, Message, Reply};
use quorate_config::SyncPolicy;
use quorate_faults::MessageKind;
use quorate_protocol::storage::{BOOTSTRAPPED, needs_sync};
use quorate_protocol::{ClientTag, Effect, Input, Output, Task, Ticket, Timer};
use quorate_storage::{Engine, Write};
use quorate_strategies::NodeId;
use std::ops::Bound;

/// What a read or a write of a failing disk says.
pub(super) const IO_ERROR: &str = "input/output error";

/// A link on which a packet takes longer is not healthy.
const LATE_US: u64 = 400_000;

/// So often a real node drops its messages for a peer without a connection.
const OUTBOX_US: u64 = 1_000_000;

/// With true, each disk serves one read at a time from now on, in the order of their arrival.
pub fn set_serial_reads(world: &mut World, is_serial: bool) {
    world.has_serial_reads = is_serial;
}

/// The other inputs are in the log already, or too long for it.
fn is_noted(input: &Input) -> bool {
    use Input::{Block, Introduced, LoaderFree, Order, Placed, Prepared};
    !matches!(input, Order(..) | Introduced(..) | Placed(_) | Prepared(_) | Block(_) | LoaderFree)
}

impl World {
    /// Hands an event to the running process of a node. A paused one gets it when it is resumed.
    pub(super) fn dispatch(&mut self, node: NodeId, event: ProcessEvent) {
        let Machine { pid, process, .. } = &mut self.machines[index(node)];
        let paused = process.as_mut().and_then(|process| process.paused.as_mut());
        // The disk goes on without the process.
        if let Some(deferred) = paused.filter(|_| !matches!(event, ProcessEvent::Synced)) {
            deferred.push(SimEvent::Process { node, pid: *pid, event });
            return;
        }
        match event {
            ProcessEvent::Request { tag, request } => {
                let request = self.as_program(node, tag, request);
                self.step(node, Input::Client { tag, request });
            }
            ProcessEvent::Loaded { ticket, key, took_us } => {
                let result = self.read(node, &key, took_us);
                self.step(node, Input::Loaded { ticket, result });
            }
            ProcessEvent::Scanned(scan) => {
                let input = self.scan(node, &scan);
                self.step(node, input);
            }
            ProcessEvent::Change(change) => {
                self.step(node, Input::Change { tag: OPERATOR, change });
            }
            ProcessEvent::CreateKeyspace(keyspace) => {
                self.step(node, Input::CreateKeyspace { tag: OPERATOR, keyspace });
            }
            ProcessEvent::Order(order) => self.step(node, Input::Order(OPERATOR, order)),
            ProcessEvent::Resize(factor, change) => {
                self.step(node, Input::Resize { tag: OPERATOR, factor, change });
            }
            ProcessEvent::Space => self.step(node, Input::Space(self.machines[index(node)].space)),
            ProcessEvent::Disconnected(peer) => self.step(node, Input::Disconnected { peer }),
            ProcessEvent::Worked => self.worked(node),
            ProcessEvent::Placed(placed) => self.step(node, Input::Placed(placed)),
            ProcessEvent::Prepared(preparation) => self.prepared(node, &preparation),
            ProcessEvent::BlockJob(job) => self.run_block_job(node, job),
            ProcessEvent::BlockResult { result, is_load } => {
                self.end_block_job(node, result, is_load)
            }
            ProcessEvent::Seek => self.seek(node),
            ProcessEvent::Committed => self.committed(node),
            ProcessEvent::Synced => self.synced(node),
            ProcessEvent::Timer(timer) => self.timer_due(node, timer),
        }
    }

    pub(super) fn deliver(&mut self, packet: Packet) {
        let (from, to) = (packet.header.from, packet.header.to);
        let defaults = self.files.levels_differ().then(|| self.replication_of(from).defaults());
        let Some(process) = &mut self.machines[index(to)].process else {
            self.note(Note::Missed(&packet));
            return;
        };
        if let Some(deferred) = &mut process.paused {
            deferred.push(SimEvent::Deliver(packet));
            return;
        }
        if self.is_stranger(from, to) {
            self.note(Note::Refused(&packet));
            return self
                .step(to, Input::Stranger { epoch: packet.header.epoch, is_foreign: false });
        }
        defaults.into_iter().for_each(|it| self.step(to, Input::Introduced(from, it)));
        self.note(Note::Arrives(&packet));
        let Packet { header, messages, .. } = packet;
        self.step(to, Input::Peer { header, messages });
    }

    /// A timer is due by the node's clock, unless it was replaced or the clock was slowed.
    fn timer_due(&mut self, node: NodeId, timer: Timer) {
        let machine = &mut self.machines[index(node)];
        let clock = machine.clock;
        let Some(process) = machine.process.as_mut() else { return };
        let Some(due_us) = *process.timer(timer) else { return };
        if clock.mono_us(self.now_us) < due_us {
            // Otherwise the events of replaced timers would pile up for as long as one is set.
            let at_us = clock.true_us(due_us);
            let last_us = std::mem::replace(&mut process.timer_events_us[timer as usize], at_us);
            if last_us != at_us || at_us <= self.now_us {
                self.schedule(at_us, node, ProcessEvent::Timer(timer));
            }
            return;
        }
        *process.timer(timer) = None;
        self.step(node, Input::Timer(timer));
    }

    /// Steps a node, and then again with whatever memory answers at once.
    pub(super) fn step(&mut self, node: NodeId, input: Input) {
        if self.machines[index(node)].search.is_some() {
            return self.step_seeker(node, input);
        }
        let mut next = Some(input);
        while let Some(input) = next {
            if is_noted(&input) {
                self.note(Note::Takes(node, &input));
                self.stats.steps += 1;
            }
            let machine = &mut self.machines[index(node)];
            let now = clock::read(&machine.clock, self.now_us);
            let Some(process) = machine.process.as_mut() else { return };
            let mut output = std::mem::take(&mut self.output);
            process.node.set_backlog(process.cpu.backlog());
            process.node.step(now, input, &mut output);
            self.carry_out(node, &mut output);
            self.output = output;
            next = self.inputs.pop_front();
        }
    }

    pub(super) fn carry_out(&mut self, node: NodeId, output: &mut Output) {
        for task in output.tasks.drain(..) {
            let (delay, result) = match task {
                Task::Place(it) => (self.files.placing, ProcessEvent::Placed(it.run().into())),
                Task::Prepare(it) => (self.files.programs, ProcessEvent::Prepared(it.into())),
                Task::Block(job) => {
                    self.begin_block_job(node, job);
                    continue;
                }
                Task::KeepFence => {
                    self.machines[index(node)].is_fenced = true;
                    continue;
                }
                Task::KeepAdmission => {
                    let machine = &mut self.machines[index(node)];
                    (machine.is_blank, machine.has_founded) = (false, false);
                    continue;
                }
            };
            let us = delay.map_or(0, |it| it.sample(MessageKind::Read, &mut self.random));
            self.schedule(self.now_us + us, node, result);
        }
        if !output.watched.is_empty() {
            let sights = std::mem::take(&mut output.watched);
            self.record(|it, _| it.expect_sights(sights));
        }
        self.apply(node, &mut output.effects);
    }

    /// Turns effects into events. All that one step sends to one peer is one packet.
    pub(super) fn apply(&mut self, node: NodeId, effects: &mut Vec<Effect>) {
        for effect in effects.drain(..) {
            self.note(Note::Does(node, &effect));
            match effect {
                Effect::Send { to, message } => self.add_to_packet(node, to, message),
                Effect::Load { ticket, key, .. } => self.load(node, ticket, key),
                Effect::Scan { ticket, after, until, limit, bytes } => {
                    self.start_scan(node, Scan { ticket, after, until, limit, bytes });
                }
                Effect::Expire { .. } => {}
                Effect::Save { ticket, key, record, .. } => {
                    self.write(node, ticket, Write::Put { key, value: record });
                }
                Effect::Remove { ticket, key } => self.write(node, ticket, Write::Remove { key }),
                // An operator reads the outcome in the epochs of the nodes.
                Effect::Reply { tag: OPERATOR, .. } => {}
                Effect::Reply { tag, reply } => {
                    self.clients.remove(&tag);
                    self.outputs.push_back(SimOutput::Reply { tag, node, reply });
                }
                Effect::Timer { at_us, timer } => self.set_timer(node, at_us, timer),
                Effect::Topology(state) => self.follow(node, &state),
                Effect::Event(event) => {
                    self.outputs.push_back(SimOutput::Event { node, event });
                }
            }
        }
        self.record(|it, world| it.stepped(world, node));
        self.start_commit(node);
        self.send_packets(node);
    }

    fn add_to_packet(&mut self, from: NodeId, to: NodeId, message: Message) {
        self.stats.made(&message);
        let message = self.maybe_damaged(message);
        let apart = self.network.tells_kinds_apart(from, to);
        let fits = |(receiver, messages): &&mut (NodeId, Vec<Message>)| {
            *receiver == to
                && (!apart || MessageKind::of(&messages[0]) == MessageKind::of(&message))
        };
        match self.packets.iter_mut().rev().find(fits) {
            Some((_, messages)) => messages.push(message),
            None => self.packets.push((to, vec![message])),
        }
    }

    /// A node has started. Its peers send what they have kept for it, unless that is too old.
    pub(super) fn reconnect(&mut self, node: NodeId) {
        let Some(_) = self.machines[index(node)].killed_us.take() else { return };
        for peer in self.ids() {
            let Some(process) = &mut self.machines[index(peer)].process else { continue };
            let kept = process.outbox.extract_if(.., |(_, to, _)| *to == node);
            let fresh = kept.filter(|it| self.now_us < it.0 && process.paused.is_none());
            self.packets.extend(fresh.map(|(_, to, messages)| (to, messages)));
            self.send_packets(peer);
        }
    }

    fn send_packets(&mut self, node: NodeId) {
        let until_us = |to| {
            let dead_us = self.now_us - self.machines[index(to)].killed_us?;
            Some(self.now_us + OUTBOX_US - dead_us % OUTBOX_US)
        };
        let kept = self.packets.extract_if(.., |(to, _)| until_us(*to).is_some());
        let kept: Vec<_> = kept.filter_map(|(to, all)| Some((until_us(to)?, to, all))).collect();
        let machine = &mut self.machines[index(node)];
        let Some(process) = machine.process.as_mut() else { return };
        if process.outbox.first().is_some_and(|it| it.0 <= self.now_us) {
            process.outbox.retain(|it| it.0 > self.now_us);
        }
        process.outbox.extend(kept);
        let now = clock::read(&machine.clock, self.now_us);
        let mut packets = std::mem::take(&mut self.packets);
        for (to, messages) in packets.drain(..) {
            let Some(process) = &self.machines[index(node)].process else { break };
            let header = process.node.header(to, now, self.network.number(node, to));
            let packet = Packet { header, messages, travel_us: None };
            self.stats.sent(&packet);
            self.record(|it, _| it.departs(&packet));
            match self.network.send(self.now_us, packet, Packet::bytes) {
                Delivery::At(at_us, packet) => {
                    if at_us > self.now_us + LATE_US {
                        self.late_until_us = self.late_until_us.max(at_us);
                    }
                    self.queue.push(at_us, SimEvent::Deliver(packet));
                }
                Delivery::Copies(all_us, packet) => {
                    for (copy, at_us) in all_us.into_iter().enumerate() {
                        let mut packet = packet.clone();
                        // The protocol counts replicas, not answers. So it must also bear an
                        // answer that was sent again under a number of its own.
                        if copy > 0 && packet.only_answers() {
                            packet.header.sequence = self.network.number(node, to);
                        }
                        if copy > 0 {
                            self.record(|it, _| it.duplicated(&header, &packet.header));
                        }
                        self.queue.push(at_us, SimEvent::Deliver(packet));
                    }
                }
                Delivery::Held => self.record(|it, _| it.held(&header)),
                Delivery::Lost(cause) => {
                    self.stats.lost += 1;
                    self.note(Note::Lost(node, to, cause));
                }
            }
        }
        self.packets = packets;
    }

    fn set_timer(&mut self, node: NodeId, due_us: u64, timer: Timer) {
        let machine = &mut self.machines[index(node)];
        let at_us = machine.clock.true_us(due_us).max(self.now_us);
        if let Some(process) = &mut machine.process {
            *process.timer(timer) = Some(due_us);
            process.timer_events_us[timer as usize] = at_us;
            self.schedule(at_us, node, ProcessEvent::Timer(timer));
        }
    }

    pub(super) fn read_takes_us(&mut self, node: NodeId) -> u64 {
        self.begin_read(node).iter().sum()
    }

    /// How long a read waits for the disk, and how long that then works on it.
    fn begin_read(&mut self, node: NodeId) -> [u64; 2] {
        let slow_us = self.machines[index(node)].slow_us(MessageKind::Read, &mut self.random);
        let own_us = slow_us + self.config.disk.read.sample(MessageKind::Read, &mut self.random);
        match &mut self.machines[index(node)].process {
            Some(process) if self.has_serial_reads => {
                let waits_us = process.reads_until_us.saturating_sub(self.now_us);
                process.reads_until_us = self.now_us + waits_us + own_us;
                [waits_us, own_us]
            }
            _ => [0, own_us],
        }
    }

    fn start_scan(&mut self, node: NodeId, scan: Scan) {
        let at_us = self.now_us + self.read_takes_us(node);
        self.schedule(at_us, node, ProcessEvent::Scanned(scan));
    }

    fn scan(&mut self, node: NodeId, scan: &Scan) -> Input {
        if self.machines[index(node)].read_fails(&mut self.random) {
            return Input::Scanned { ticket: scan.ticket, result: Err(IO_ERROR.to_string()) };
        }
        let (after, until) = (Bound::Excluded(&scan.after[..]), Bound::Excluded(&scan.until[..]));
        let found = self.machines[index(node)].disk.scan(after, until, scan.limit);
        let mut room = scan.bytes;
        let fits = |(key, value): &(Bytes, Bytes)| {
            let had_room = room > 0;
            room = room.saturating_sub(key.len() + value.len());
            had_room
        };
        let found = found.map(|found| found.into_iter().take_while(fits).collect());
        Input::Scanned { ticket: scan.ticket, result: found.map_err(|error| error.to_string()) }
    }

    fn load(&mut self, node: NodeId, ticket: Ticket, key: Bytes) {
        let [waits_us, took_us] = self.begin_read(node);
        let delay_us = waits_us + took_us;
        if delay_us == 0 {
            let result = self.read(node, &key, 0);
            self.inputs.push_back(Input::Loaded { ticket, result });
            return;
        }
        self.schedule(self.now_us + delay_us, node, ProcessEvent::Loaded { ticket, key, took_us });
    }

    fn read(&mut self, node: NodeId, key: &[u8], took_us: u64) -> Result<Option<Bytes>, String> {
        let machine = &mut self.machines[index(node)];
        if let Some(process) = &mut machine.process {
            let cpu_us = self.cpu_us_per_message.unwrap_or(0);
            process.node.set_service_us(cpu_us + took_us);
        }
        if machine.read_fails(&mut self.random) {
            return Err(IO_ERROR.to_string());
        }
        machine.disk.get(key).map_err(|error| error.to_string())
    }

    fn write(&mut self, node: NodeId, ticket: Ticket, write: Write) {
        if let Some(process) = &mut self.machines[index(node)].process {
            process.saves.tickets.push(ticket);
            process.saves.writes.push(write);
        }
    }

    /// One commit at a time takes everything that waits, as the writer of a real node does.
    fn start_commit(&mut self, node: NodeId) {
        let machine = &mut self.machines[index(node)];
        let waits = machine.durability.syncs_each_commit();
        let slow_us = if waits { machine.slow_us(MessageKind::Write, &mut self.random) } else { 0 };
        let Some(process) = &mut machine.process else { return };
        if process.committing.is_some() || process.saves.tickets.is_empty() {
            return;
        }
        // Nobody waits for these writes, so they need no tickets.
        process.node.seal(false, &mut process.saves.writes);
        let bytes = process.saves.writes.iter().map(Write::bytes).sum();
        let slow_us = slow_us + machine.disk_fault.write_us(bytes);
        process.committing = Some(std::mem::take(&mut process.saves));
        let commit = self.config.disk.commit;
        let takes_us = slow_us + commit.sample(MessageKind::Write, &mut self.random);
        self.schedule(self.now_us + takes_us, node, ProcessEvent::Committed);
    }

    fn committed(&mut self, node: NodeId) {
        let machine = &mut self.machines[index(node)];
        let committing = machine.process.as_mut().and_then(|process| process.committing.take());
        let Some(Saves { tickets, writes }) = committing else { return };
        if machine.disk_fails(&mut self.random) {
            machine.disk.break_down(IO_ERROR);
        }
        let must_sync = |it: &Write| matches!(it, Write::Put { key, .. } if needs_sync(key));
        let sync = writes.iter().any(must_sync).then_some(SyncPolicy::Always);
        let unmarks = |it: &Write| matches!(it, Write::Remove { key } if *key == BOOTSTRAPPED);
        let is_unmarked = writes.iter().any(unmarks);
        let result = machine.disk.commit_with(writes, sync).map_err(|error| error.to_string());
        machine.is_formatted &= !(is_unmarked && result.is_ok());
        if machine.durability.syncs_at_intervals()
            && let Some(process) = machine.process.as_mut().filter(|process| !process.syncs)
        {
            process.syncs = true;
            let interval_us = self.config.sync_interval_us();
            let passed_us = |us: u64| (self.now_us + interval_us - us).checked_rem(interval_us);
            let passed_us = self.sync_phase_us.and_then(passed_us).unwrap_or(0);
            self.schedule(self.now_us + interval_us - passed_us, node, ProcessEvent::Synced);
        }
        self.start_commit(node);
        for ticket in tickets {
            self.step(node, Input::Saved { ticket, result: result.clone() });
        }
    }

    fn synced(&mut self, node: NodeId) {
        let machine = &mut self.machines[index(node)];
        machine.disk.sync();
        if let Some(process) = &mut machine.process {
            process.syncs = false;
        }
    }

    /// Fails the requests of all clients whose coordinator is gone.
    pub(super) fn disconnect(&mut self, node: NodeId) {
        let tags: Vec<ClientTag> =
            self.clients.iter().filter(|(_, it)| it.node == node).map(|(tag, _)| *tag).collect();
        for tag in tags {
            let Some(client) = self.clients.remove(&tag) else { continue };
            let reply = Reply::Failed(Failure::Disconnected { maybe_done: client.writes });
            self.note(Note::Disconnected(tag, node));
            self.outputs.push_back(SimOutput::Reply { tag, node, reply });
        }
    }
}
