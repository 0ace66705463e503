//! When the checker looks at the world, and what it marks as reached.

use super::{Checker, Invariant, Violation};
use crate::scenario::{Expect, Observer, SentRequest, Statement};
use crate::world::{SimOutput, World};
use quorate_api::{Failure, Reply};
use quorate_protocol::{Branch, Event, storage};
use std::ops::Bound::Excluded;

/// Queues are checked every so many events.
const QUEUE_CHECK_EVERY: u64 = 64;

fn mark(output: &SimOutput) -> Option<&'static str> {
    Some(match output {
        SimOutput::Event { event, .. } => match event {
            Event::Reached(branch) => branch.name(),
            Event::PeerDeaf { .. } => "a peer did not hear another one",
            Event::ClockDrift { .. } => "a clock was too far ahead",
            Event::Paused { .. } => "a node had paused",
            Event::TooLarge { .. } => "the copies of a key were too large to be merged",
            Event::Bootstrapped => "a node read its data from the others",
            Event::OutdatedDisk => "a node found that its disk had gone back",
            Event::NewerSelfSeen { .. } => "a node heard of a later incarnation of itself",
            _ => return None,
        },
        SimOutput::Reply { reply: Reply::Failed(failure), .. } => match failure {
            Failure::TimedOut { maybe_done: false, .. } => "a request timed out without effect",
            Failure::Refused { maybe_done: true, .. } => "a refused write had an unknown outcome",
            Failure::Refused { maybe_done: false, .. } => "a request was refused",
            Failure::OtherVersion { .. } => "a condition was not met",
            Failure::Overloaded { .. } | Failure::RateLimited { .. } => "a node was overloaded",
            _ => return None,
        },
        SimOutput::Reply { reply: Reply::Read(answer), .. } if answer.values.len() > 1 => {
            "a reader was shown siblings"
        }
        SimOutput::Reply { .. } => return None,
    })
}

/// Messages that multiply would keep virtual time from passing.
fn check_storm(world: &World) -> Result<(), Violation> {
    let (found, limit) = (world.scheduled(), 100_000 + world.ids().count().pow(2));
    if found <= limit {
        return Ok(());
    }
    let text = format!("over {limit} messages and other events are pending");
    Err(Violation::new(Invariant::QueueLimits, text))
}

impl Checker {
    fn check_summaries(&self, world: &World) -> Result<(), Violation> {
        let (after, until) = storage::all_records();
        let is_wrong = |id| {
            let records = world.disk(id).ok()?.scan(Excluded(&after), Excluded(&until), usize::MAX);
            Some(world.node(id)?.has_wrong_summary(&records.ok()?))
        };
        world.ids().find(|id| is_wrong(*id) == Some(true)).map_or(Ok(()), |id| {
            let text = format!("the summary of {id} is not that of its records");
            Err(Violation::new(Invariant::Convergence, text))
        })
    }

    fn stop(&mut self, checked: Result<(), Violation>) -> Result<(), String> {
        checked.map_err(|violation| {
            let mut text = violation.to_string();
            if self.keys.values().any(|history| history.has_equal_values()) {
                text += ". This may be a false alarm: two writes of a key have the same value, so \
                         the checker cannot tell them apart";
            }
            self.violation.get_or_insert(violation);
            text
        })
    }
}

impl Observer for Checker {
    fn on_request(&mut self, world: &World, sent: &SentRequest) -> Result<(), String> {
        self.follow_files(world);
        self.note_fences(world);
        self.note_rebuilds(world);
        self.request_sent(world, sent);
        Ok(())
    }

    fn on_output(
        &mut self,
        world: &World,
        output: &SimOutput,
        sent: Option<&SentRequest>,
    ) -> Result<(), String> {
        self.marks.extend(mark(output));
        match *output {
            SimOutput::Event { event: Event::TooLarge { .. }, .. } => self.has_oversized_key = true,
            SimOutput::Event { event: Event::Reached(Branch::HidValue), node } => {
                self.clocks.hid_us.insert(node, world.now_us());
            }
            SimOutput::Event { event: Event::Bootstrapped, node } => {
                self.faulty.rebuilds(node, world.now_us());
                self.note_refills(world);
                if world.is_in_latest_epoch(node) && !world.has_removed(node) {
                    self.data_loss.refilled(node, world.now_us());
                }
            }
            _ => {}
        }
        let SimOutput::Reply { tag, reply, .. } = output else { return Ok(()) };
        let checked = self.replied(world, sent, *tag, reply);
        self.witness = checked.is_err().then_some(*tag);
        self.stop(checked)
    }

    fn on_event(&mut self, world: &World) -> Result<(), String> {
        self.events += 1;
        self.sequence += 1;
        let checked = self.follow_recoveries(world);
        self.follow_epochs(world);
        let checked = checked.and(self.follow_losses(world));
        let checked = checked.and_then(|()| self.check_deadlines(world));
        let mut checked = checked.and_then(|()| self.follow_keyspaces(world));
        if checked.is_ok() && self.events.is_multiple_of(QUEUE_CHECK_EVERY) {
            checked = self.check_queues(world).and_then(|()| check_storm(world));
        }
        self.stop(checked)
    }

    fn waits(&self, world: &World) -> bool {
        self.awaits_progress(world)
    }

    fn on_end(&mut self, world: &World) -> Result<(), String> {
        self.note_end(world);
        let state = self.check_state(world).and_then(|()| self.check_summaries(world));
        let state = state.and_then(|()| self.check_progress(world));
        self.count_copies(world);
        let checked = state.and_then(|()| {
            self.linearizable.judge(&self.cuts, &mut self.marks, &mut self.tally, &mut self.witness)
        });
        self.stop(checked)
    }

    fn on_statement(&mut self, world: &World, statement: &Statement) -> Result<(), String> {
        self.sequence += 1;
        self.follow_files(world);
        self.note_statement(world, statement);
        for (key, history) in &mut self.keys {
            history.note_owners(world.owners(key));
        }
        for (key, history) in &mut self.sets {
            history.owners.extend(world.owners(key));
        }
        self.clocks.note(world);
        self.note_rebuilds(world);
        self.note_refills(world);
        self.end_gaps(world);
        let mut checked = self.check_state(world).and_then(|()| self.check_fences(world));
        if let (Ok(()), Statement::Expect(Expect::Agree { key })) = (&checked, statement) {
            checked = self.check_agreement(world, key);
        }
        self.apply(world, statement);
        self.stop(checked)
    }
}
