//! The start and the step of [`crate::internal`].

use crate::internal::{Data, Disk, Output, Signal, Start, Task, Uptime};
use crate::jobs::summary::journal::Sealing;
use crate::membership::selecting::Selecting;
use crate::streaming::witnesses::Witnesses;
use crate::{BadSettings, Input, Node, Now, Routing, Space};
use quorate_storage::{Engine, Write};

impl Node {
    pub(crate) fn start(start: Start, now: Now, out: &mut Output) -> Result<Node, BadSettings> {
        let Start { settings, routing, boot, features, declared, mut disk, shell } = start;
        let agreed = || Routing::agreed(&settings, disk.agreement.as_ref()).into();
        settings.check()?;
        let routing = Some(routing.unwrap_or_else(agreed));
        let mut node = Node::with_routing(settings, routing, boot, now, &mut out.effects)?;
        shell.audited_as.into_iter().for_each(|name| node.assert_invariants(name));
        node.placer.is_enabled = shell.computes_placements;
        node.coordinator.recorder.is_on = shell.explains_requests;
        node.receiver.set_block_sizes(shell.blocks);
        node.loopback.watched = shell.watches.then(Vec::new);
        node.may_be_empty = disk.may_be_empty;
        node.receiver.set_blank(disk.is_blank && disk.data != Data::Whole);
        node.receiver.age = disk.age;
        node.resume(&mut disk, shell.uptime, now);
        node.found_keyspaces(&disk.founding);
        node.negotiate(features, disk.fingerprint, disk.agreement);
        node.declare_keyspaces(declared, disk.suits_paxos);
        if disk.is_fenced {
            node.fence();
            out.tasks.push(Task::KeepFence);
        }
        if disk.space != Space::Enough {
            node.take_signal(now, Input::Space(disk.space).into(), out);
        }
        match disk.data {
            Data::Whole => {}
            Data::Lost => {
                node.receiver.doubt_records(&node.settings, now);
                node.bootstrap(now, &mut out.effects);
            }
            Data::Partial => node.bootstrap(now, &mut out.effects),
            Data::Unused => node.bootstrap_at_once(now, &mut out.effects),
        }
        if disk.is_blank && !node.receiver.is_blank() {
            out.tasks.push(Task::KeepAdmission);
        }
        if let Some(epoch) = disk.outdated_by {
            node.take_signal(now, Input::Stranger { epoch, is_foreign: false }.into(), out);
        }
        Ok(node)
    }

    /// Takes up what earlier runs have left, and doubts what they cannot vouch for.
    fn resume(&mut self, disk: &mut Disk, uptime: Uptime, now: Now) {
        let is_newcomer = disk.data != Data::Whole && disk.agreement.is_some();
        let doubt_us = if is_newcomer { self.clock.drift_max_us } else { 0 };
        self.passed_time.resume((disk.age, uptime), doubt_us, now);
        if disk.may_be_empty {
            return;
        }
        let has_run = disk.marks.is_some();
        self.witnesses = Witnesses::new(disk.marks.take(), disk.suits_paxos, now);
        match disk.data {
            Data::Lost | Data::Unused => self.witnesses.start_over(),
            _ if has_run && self.membership.watchers().next().is_some() => {
                self.witnesses.begin_to_wait(now);
            }
            _ => {}
        }
    }

    pub(crate) fn resume_journal(&mut self, engine: &dyn Engine, previous: Option<u64>) -> bool {
        self.summary.resume(engine, self.boot.actor, previous)
    }

    #[inline]
    pub(crate) fn seal(&mut self, is_last: bool, out: &mut Vec<Write>) {
        self.witnesses.seal();
        let sealing = match self.replica.space {
            Space::Enough if is_last => Sealing::Last,
            Space::Enough => Sealing::Usual,
            _ => Sealing::Least,
        };
        // After a failed load, the hashes may lack some records.
        self.summary.seal(if self.replica.read_only { Sealing::Least } else { sealing }, out);
    }

    pub(crate) fn set_idle(&mut self, is_idle: bool) {
        self.jobs.is_idle = is_idle;
    }

    #[inline]
    pub(crate) fn selecting(&mut self) -> &mut Selecting {
        &mut self.membership.selecting
    }

    pub(crate) fn background_share(&self) -> u32 {
        self.jobs.core_percent()
    }

    pub(crate) fn awaits_admission(&self) -> bool {
        self.receiver.bootstrap().is_some_and(|it| it.needs_operator())
    }

    #[inline]
    pub(crate) fn take_signal(&mut self, now: Now, signal: Signal, out: &mut Output) {
        let (was_fenced, was_blank) = (self.is_fenced(), self.receiver.is_blank());
        let effects = &mut out.effects;
        std::mem::swap(&mut out.steps, &mut self.coordinator.recorder.steps);
        match signal {
            Signal::Input(input) => self.step(now, input, effects),
            Signal::Order(tag, order) => self.order(tag, *order, effects),
            Signal::Introduced(peer, defaults) => self.introduce(peer, defaults),
            Signal::Placed(placed) => self.placed(now, *placed),
            Signal::Prepared(round) => self.prepared(now, round, effects),
            Signal::Block(result) => {
                self.audited(now, false, effects, |it, out| it.take_result(now, result, out));
            }
            Signal::LoaderFree => {
                self.audited(now, false, effects, |it, _| it.receiver.free_loader())
            }
        }
        std::mem::swap(&mut out.steps, &mut self.coordinator.recorder.steps);
        if let Some(watched) = &mut self.loopback.watched {
            out.watched.append(watched);
        }
        if let Some(placing) = self.take_placing(now) {
            out.tasks.push(Task::Place(placing));
        }
        if self.coordinator.has_preparations() {
            out.tasks.extend(self.take_preparations().into_iter().map(Task::Prepare));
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
}
