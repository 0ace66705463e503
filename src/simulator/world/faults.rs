//! Faults, and their ends: what can be done to machines and links.

use super::{InvalidAction, ProcessEvent, SimEvent, World, index};
use crate::clock;
use crate::disk::Durability;
use crate::machine::Process;
use crate::note::{Incident, Note, Rewiring};
use quorate_faults::{Conditions, Delay, Link};
use quorate_protocol::storage::{BOOTSTRAPPED, STREAMED};
use quorate_protocol::{Age, Boot, Data, Disk, Marks, Node, Output, Shell, Space, Start, Uptime};
use quorate_storage::Engine;
use quorate_strategies::NodeId;
use rand::Rng;

/// How a process ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Crash {
    /// The process ends unnoticed. What it had handed to the operating system survives.
    Process,
    /// The same, but its peers see their connections close, and keep their messages for a while.
    Kill,
    /// The machine loses power. What was not synchronised may be gone.
    PowerCut,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StartOptions {
    /// With an empty disk.
    pub empty: bool,
    /// Its last snapshot was restored to that disk, if it has one.
    pub restored: bool,
    /// That was done as with an image of the disk, so nothing in the folder tells it.
    pub image: bool,
    /// With another epoch of the topology than it had.
    pub epoch: Option<u64>,
}

impl World {
    /// Starts a node on what its disk holds.
    ///
    /// # Errors
    /// It is running, or its disk is damaged.
    pub fn start(&mut self, id: NodeId, options: StartOptions) -> Result<(), InvalidAction> {
        let is_blank = options.empty && !options.restored && !self.files.keeps_identity;
        let machine = self.machine_mut(id)?;
        if machine.process.is_some() {
            return Err(InvalidAction::Running { node: id });
        }
        machine.is_off = false;
        if options.empty {
            machine.disk.replace();
            (machine.is_formatted, machine.is_image) = (false, false);
        }
        if options.restored && !(options.image && machine.restore_image()) {
            machine.disk.restore(&[BOOTSTRAPPED, STREAMED]);
        }
        if is_blank {
            (machine.boot, machine.has_founded) = (None, false);
            (machine.is_blank, machine.is_fenced) = (true, false);
            self.forget_topology(id);
        }
        if is_blank || self.is_seeking(id) {
            self.machines[index(id)].search = self.new_search(id);
        }
        if let Some(epoch) = options.epoch {
            self.machines[index(id)].settings.topology.epoch = epoch;
        }
        if self.waits_to_join(id) { Ok(()) } else { self.boot(id) }
    }

    /// Turns a new cluster, in which all features are active, into one of a release without any.
    #[cfg(test)]
    pub(crate) fn remove_features(&mut self) {
        self.founding = None;
        for machine in &mut self.machines {
            (machine.features, machine.agreement) = Default::default();
            if let Some(process) = &mut machine.process {
                process.node.negotiate(machine.features.clone(), 0, None);
            }
        }
    }

    /// Whether the cluster is older than the feature `disks`, so that it has been without it.
    pub(crate) fn has_lacked_features(&self) -> bool {
        self.founding.is_none()
    }

    /// Installs a release with these features. A running node takes them at once, so stop it first
    /// to simulate a rolling upgrade or a rollback.
    ///
    /// # Errors
    /// If there is no such node.
    pub fn install(&mut self, id: NodeId, features: &[&str]) -> Result<(), InvalidAction> {
        self.note(Note::Machine(id, Incident::Supports(features)));
        let machine = self.machine_mut(id)?;
        machine.features = features.iter().map(ToString::to_string).collect();
        if let Some(process) = &mut machine.process {
            process.node.negotiate(machine.features.clone(), 0, machine.agreement.clone());
        }
        Ok(())
    }

    pub(super) fn boot(&mut self, id: NodeId) -> Result<(), InvalidAction> {
        let cannot_start = |reason| InvalidAction::CannotStart { node: id, reason };
        let fresh_actor = self.random.next_u64();
        let now_us = self.now_us;
        self.read_file(id);
        let machine = self.machine_mut(id)?;
        let now = clock::read(&machine.clock, now_us);
        if let Some(feature) =
            machine.agreement.as_ref().and_then(|it| it.unsupported(&machine.features))
        {
            return Err(cannot_start(format!("its data needs the feature `{feature}`")));
        }
        machine.disk.open().map_err(|error| cannot_start(error.to_string()))?;
        let boot = Boot::after(machine.boot, fresh_actor, now.wall_us / 1_000_000);
        machine.previous_actor = machine.boot.replace(boot).map(|it| it.actor);
        machine.pid += 1;
        // A node that has left had nothing to read any more. It is in an earlier epoch now.
        let is_marked = machine.disk.get(&BOOTSTRAPPED).is_ok_and(|it| it.is_some());
        machine.is_formatted |= is_marked && !machine.has_left;
        self.launch(id)
    }

    /// Builds the node of a machine that has booted.
    pub(super) fn launch(&mut self, id: NodeId) -> Result<(), InvalidAction> {
        let cannot_start = |reason| InvalidAction::CannotStart { node: id, reason };
        let previous_actor = self.machine_mut(id)?.previous_actor.take();
        let (machine, now_us) = (self.machine(id)?, self.now_us);
        let boot = machine.boot.ok_or(InvalidAction::NotRunning { node: id })?;
        let now = clock::read(&machine.clock, now_us);
        let has_progress = || machine.disk.get(&STREAMED).is_ok_and(|it| it.is_some());
        let disk = Disk {
            data: match machine.is_formatted {
                true => Data::Whole,
                false if has_progress() => Data::Partial,
                false => Data::Lost,
            },
            age: Age::of(&machine.disk),
            is_blank: machine.is_blank,
            may_be_empty: machine.durability == Durability::Memory || machine.has_founded,
            founding: self.config.cluster.keyspaces.clone(),
            fingerprint: 0,
            agreement: machine.agreement.clone(),
            marks: (machine.pid > 1).then(|| Marks::of(&machine.disk)),
            suits_paxos: machine.durability == machine.durability.on_request(),
            space: machine.space,
            is_fenced: machine.is_fenced,
            outdated_by: None,
        };
        let start = Start {
            settings: machine.settings.clone(),
            routing: Some(self.routing_for(machine)),
            boot,
            features: machine.features.clone(),
            declared: self.files.declared(id).cloned().collect(),
            disk,
            shell: Shell {
                uptime: Uptime { boot: machine.power_cuts + 1, offset_us: 0 },
                computes_placements: self.files.placing.is_some(),
                blocks: Some(self.block_sizes()),
                explains_requests: false,
                watches: self.recorder.is_some(),
                audited_as: Some(format!("{id} with seed {}", self.config.seed)),
            },
        };
        let mut output = Output::default();
        let mut node = Node::start(start, now, &mut output)
            .map_err(|error| cannot_start(error.to_string()))?;
        if machine.durability != Durability::Memory {
            node.resume_journal(&machine.disk, previous_actor);
        }
        self.machine_mut(id)?.process = Some(Process::new(node));
        self.note(Note::Machine(id, Incident::Starts(boot)));
        if self.is_seeking(id) {
            output = Output::default();
            self.schedule(now_us, id, ProcessEvent::Seek);
        }
        self.carry_out(id, &mut output);
        if let Some(loaded) = self.inputs.pop_front() {
            self.step(id, loaded);
        }
        self.reconnect(id);
        Ok(())
    }

    /// Of a node that is no member at first. Nobody can tell when it begins, so its process may be
    /// stopped or paused at any time.
    fn has_never_run(&self, id: NodeId) -> bool {
        id.0 > self.config.members.into() && self.machine(id).is_ok_and(|it| it.pid == 0)
    }

    /// Ends a node's process. Its clients lose their connections at once.
    ///
    /// # Errors
    /// It is not running.
    pub fn crash(&mut self, id: NodeId, how: Crash) -> Result<(), InvalidAction> {
        self.note(Note::Machine(id, Incident::Crashes(how)));
        if self.has_never_run(id) {
            self.machines[index(id)].is_off = true;
            return Ok(());
        }
        self.process_mut(id)?;
        let machine = &mut self.machines[index(id)];
        let committing = machine.process.take().and_then(|process| process.committing);
        if let Some(saves) = committing {
            machine.disk.interrupt(&saves.writes, &mut self.random);
        }
        if how == Crash::PowerCut {
            machine.disk.lose_power(&mut self.random);
            machine.power_cuts += 1;
        }
        machine.disk.stop();
        machine.is_formatted &= machine.durability != Durability::Memory;
        self.record(|it, world| it.review_disk(world, id));
        // As on processes, what a fault delays waits in its sender.
        self.queue.remove(|at_us, event| {
            matches!(event, SimEvent::Deliver(it) if it.header.from == id
                && it.travel_us.is_some_and(|us| at_us > self.now_us + us))
        });
        self.disconnect(id);
        if how == Crash::Kill {
            self.machines[index(id)].killed_us = Some(self.now_us);
            for peer in self.ids().filter(|peer| *peer != id) {
                self.schedule(self.now_us, peer, ProcessEvent::Disconnected(id));
            }
        }
        Ok(())
    }

    /// From now on, each end of a process loses all that was not synchronised.
    pub fn make_disks_volatile(&mut self) {
        self.machines.iter_mut().for_each(|it| it.disk.is_volatile = true);
    }

    /// Disks with `sync: interval` synchronise so long after each multiple of the interval, which
    /// must be longer. None: one interval after their first unsynchronised write.
    pub fn set_sync_phase_us(&mut self, phase_us: Option<u64>) {
        self.sync_phase_us = phase_us;
    }

    /// Lets a running node tell its peers that it is about to end, as it does after SIGTERM.
    pub fn announce_stop(&mut self, id: NodeId) {
        if self.process_mut(id).is_ok_and(|process| process.paused.is_none()) {
            self.step(id, quorate_protocol::Input::Stop);
        }
    }

    /// Synchronises a node's disk, as an orderly stop does.
    pub fn sync(&mut self, id: NodeId) {
        self.machines[index(id)].disk.sync();
    }

    /// Stops a process where it is. Its disk and the network go on without it.
    ///
    /// # Errors
    /// It is not running.
    pub fn pause(&mut self, id: NodeId) -> Result<(), InvalidAction> {
        self.note(Note::Machine(id, Incident::Pauses));
        if !self.has_never_run(id) {
            self.process_mut(id)?.paused.get_or_insert_default();
        }
        Ok(())
    }

    /// Pauses a process together with the monotonic clock of its machine.
    ///
    /// # Errors
    /// It is not running.
    pub fn suspend(&mut self, id: NodeId) -> Result<(), InvalidAction> {
        let now_us = self.now_us;
        if !self.has_never_run(id) {
            self.process_mut(id)?.suspended_us.get_or_insert(now_us);
        }
        self.pause(id)
    }

    /// Lets a process go on. It first handles the events that it missed, in order.
    ///
    /// # Errors
    /// It is not running.
    pub fn resume(&mut self, id: NodeId) -> Result<(), InvalidAction> {
        self.note(Note::Machine(id, Incident::Resumes));
        if self.has_never_run(id) {
            return Ok(());
        }
        if let Some(from_us) = self.process_mut(id)?.suspended_us.take() {
            self.machines[index(id)].clock.wake(from_us, self.now_us);
        }
        let mut missed = self.process_mut(id)?.paused.take().unwrap_or_default();
        // A search asks its questions only now, so it cannot end before what has waited.
        missed.sort_by_key(|it| matches!(it, SimEvent::Process { event: ProcessEvent::Seek, .. }));
        missed.into_iter().for_each(|event| self.queue.push(self.now_us, event));
        Ok(())
    }

    /// Steps a node's wall clock: `offset_us` from the truth.
    pub(crate) fn set_clock_offset(
        &mut self,
        id: NodeId,
        offset_us: i64,
    ) -> Result<(), InvalidAction> {
        self.note(Note::Machine(id, Incident::ClockOffsetUs(offset_us)));
        self.machine_mut(id)?.clock.set_offset(offset_us);
        Ok(())
    }

    /// Makes both clocks of a node gain `drift_ppm` parts per million from now on. Timers that were
    /// set keep their instants of true time if the clock gets faster.
    pub(crate) fn set_clock_drift(
        &mut self,
        id: NodeId,
        drift_ppm: i32,
    ) -> Result<(), InvalidAction> {
        let now_us = self.now_us;
        self.note(Note::Machine(id, Incident::ClockDriftPpm(drift_ppm)));
        self.machine_mut(id)?.clock.set_drift(now_us, drift_ppm);
        Ok(())
    }

    /// Adds to every read and every commit of a disk.
    pub(crate) fn set_disk_slow(&mut self, id: NodeId, slow_us: u64) -> Result<(), InvalidAction> {
        self.note(Note::Machine(id, Incident::DiskSlowerUs(slow_us)));
        self.machine_mut(id)?.disk_fault.slow = (slow_us > 0).then(|| Delay::constant_us(slow_us));
        Ok(())
    }

    /// Lets so many of a hundred reads fail. The data stays whole.
    pub(crate) fn set_disk_flaky(&mut self, id: NodeId, percent: u8) -> Result<(), InvalidAction> {
        self.note(Note::Machine(id, Incident::DiskFailsPercent(percent)));
        self.machine_mut(id)?.flaky_percent = percent;
        Ok(())
    }

    pub(crate) fn set_disk_full(&mut self, id: NodeId, full: bool) -> Result<(), InvalidAction> {
        self.note(Note::Machine(id, Incident::DiskFull(full)));
        let machine = self.machine_mut(id)?;
        machine.disk.set_full(full);
        // Only a disk that fills slowly is noticed in time.
        let is_noticed = full && machine.space == Space::Critical;
        if is_noticed { self.set_space(id, Space::Exhausted) } else { Ok(()) }
    }

    /// What the node is told of its free space, now and after each start.
    pub(crate) fn set_space(&mut self, id: NodeId, space: Space) -> Result<(), InvalidAction> {
        let machine = self.machine_mut(id)?;
        if std::mem::replace(&mut machine.space, space) != space && machine.process.is_some() {
            self.dispatch(id, ProcessEvent::Space);
        }
        Ok(())
    }

    /// Copies a disk as a power cut would leave it, unless it is damaged.
    pub(crate) fn take_snapshot(&mut self, id: NodeId) -> Result<(), InvalidAction> {
        self.note(Note::Machine(id, Incident::Snapshot));
        self.machine_mut(id)?.take_snapshot();
        Ok(())
    }

    /// Flips a bit on a disk. False: it is empty.
    pub(crate) fn rot_disk(&mut self, id: NodeId) -> Result<bool, InvalidAction> {
        let index = self.check(id)?;
        let corrupted = self.machines[index].disk.rot(&mut self.random);
        self.note(Note::Machine(id, Incident::DiskCorrupted(corrupted)));
        Ok(corrupted)
    }

    /// Replaces all that is wrong around a node. What the other methods did to its links stays.
    pub fn set_conditions(
        &mut self,
        id: NodeId,
        conditions: &Conditions,
    ) -> Result<(), InvalidAction> {
        let now_us = self.now_us;
        self.note(Note::Machine(id, Incident::Conditions(conditions)));
        let machine = self.machine_mut(id)?;
        machine.clock.set_fault(now_us, conditions.clock);
        machine.disk_fault = conditions.disk;
        machine.disk.set_full(conditions.disk.full);
        machine.disk.ignore_syncs(conditions.disk.ignores_syncs);
        self.network.set_faults(id, conditions);
        Ok(())
    }

    pub fn set_network(&mut self, link: Link) {
        self.note(Note::Network(Rewiring::All(&link)));
        self.network.set_all(link);
    }

    pub(crate) fn set_link(
        &mut self,
        from: NodeId,
        to: NodeId,
        link: Link,
    ) -> Result<(), InvalidAction> {
        self.check_pair(from, to)?;
        self.note(Note::Network(Rewiring::Link(from, to, &link)));
        self.network.set_link(from, to, link);
        Ok(())
    }

    /// Loses everything that is sent from now on in this direction. What is on its way arrives.
    pub fn cut(&mut self, from: NodeId, to: NodeId) -> Result<(), InvalidAction> {
        self.check_pair(from, to)?;
        self.note(Note::Network(Rewiring::Cut(from, to)));
        self.network.cut(from, to);
        Ok(())
    }

    /// Mends all cuts.
    pub fn heal(&mut self) {
        self.note(Note::Network(Rewiring::Heal));
        self.network.heal();
    }

    /// Keeps back what is sent in this direction until it is released.
    pub fn hold(&mut self, from: NodeId, to: NodeId) -> Result<(), InvalidAction> {
        self.check_pair(from, to)?;
        self.note(Note::Network(Rewiring::Hold(from, to)));
        self.network.hold(from, to);
        Ok(())
    }

    /// Ends a hold: what was kept back arrives at once, in order.
    pub fn release(&mut self, from: NodeId, to: NodeId) -> Result<(), InvalidAction> {
        self.check_pair(from, to)?;
        self.note(Note::Network(Rewiring::Release(from, to)));
        for packet in self.network.release(from, to) {
            self.queue.push(self.now_us, SimEvent::Deliver(packet));
        }
        Ok(())
    }

    fn check_pair(&self, from: NodeId, to: NodeId) -> Result<(), InvalidAction> {
        self.check(from)?;
        self.check(to).map(drop)
    }
}
