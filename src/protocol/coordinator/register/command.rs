//! One client's operation on a register, which takes effect at most once.
//!
//! After an Accept was sent, its value may be chosen even if no owner replies. The next round has
//! to find out. Each round has a version, and a record lists the latest one of each of its last
//! eight coordinators:
//!
//! * The list has a round of this command: it was done, with the reply computed in that round.
//! * The list is not full, or has a version from before this command was applied: it was not done,
//!   and is applied again.
//! * Otherwise too many other coordinators have written, and the outcome stays unknown.
//!
//! A round replaces its coordinator's entry in the list. So a command that may be done must take
//! part in every later round of its node that can write, until it has its reply.

use super::{Register, atomic, number};
use crate::Branch;
use crate::context::StepContext;
use crate::coordinator::request::no_set;
use crate::records::acceptor::{self, VERSION_BYTES};
use bytes::Bytes;
use quorate_api::atomic::program::Program;
use quorate_api::atomic::{Atomic, Expiry, Update};
use quorate_api::room::change_bytes;
use quorate_api::{Failure, Reply};
use quorate_strategies::conflict::{Answer, Change, Payload};

const HIDDEN: &str = "the key's value may only seem expired, since the clock has stepped or the \
    machine has just restarted, so only a plain put or delete can change it for now";

pub enum Action {
    Get,
    /// A get whose context is also the version of a delete.
    GetVersioned,
    /// A get that leaves an expired value alone.
    Repair,
    Change(Change),
    /// An increment that replies with the value that it has written.
    Sum(i64),
    Atomic(Box<Atomic>),
    /// A write that keeps its version, and has no effect if the key was ever written.
    Restore {
        version: Bytes,
        value: Option<Payload>,
    },
}

pub struct Command {
    pub action: Action,
    /// A write requires this version. Empty: the key must have no value.
    expected: Option<Bytes>,
    /// The rounds whose values contain its write, each with the reply.
    rounds: Vec<(Bytes, Reply)>,
    /// The list of versions when it was last applied.
    versions_before: Vec<u8>,
    is_forgotten: bool,
}

impl Command {
    pub fn new(action: Action, expected: Option<Bytes>) -> Command {
        let (rounds, versions_before, is_forgotten) = Default::default();
        Command { action, expected, rounds, versions_before, is_forgotten }
    }

    pub fn is_write(&self) -> bool {
        !matches!(self.action, Action::Get | Action::GetVersioned | Action::Repair)
    }

    pub fn is_get(&self) -> bool {
        matches!(self.action, Action::Get | Action::GetVersioned)
    }

    pub fn is_delete(&self) -> bool {
        match &self.action {
            Action::Change(Change::Delete) | Action::Restore { value: None, .. } => true,
            Action::Atomic(atomic) => atomic.only_deletes(),
            _ => false,
        }
    }

    /// Whether it is a write that a read can often answer.
    pub fn is_often_skipped(&self) -> bool {
        match &self.action {
            Action::Atomic(atomic) => atomic.is_often_skipped(),
            _ => self.expected.as_ref().is_some_and(Bytes::is_empty),
        }
    }

    pub fn program(&self) -> Option<&Program> {
        let Action::Atomic(atomic) = &self.action else { return None };
        if let Update::Program(program) = &atomic.update { Some(program) } else { None }
    }

    pub fn maybe_done(&self) -> bool {
        !self.rounds.is_empty()
    }

    pub fn retract(&mut self, round: &[u8]) {
        self.rounds.retain(|it| it.0 != round);
    }

    /// The size of what it brings.
    pub fn bytes(&self) -> usize {
        match &self.action {
            Action::Get | Action::GetVersioned | Action::Repair | Action::Sum(_) => 0,
            Action::Change(change) => change_bytes(change, None),
            Action::Atomic(atomic) => atomic.bytes(),
            Action::Restore { value, .. } => value.as_ref().map_or(0, |it| it.value.len()),
        }
    }

    /// The reply, if it would leave the register unchanged.
    pub fn read(&self, ctx: &mut StepContext, mut register: Register) -> Option<Reply> {
        let (reply, _) = self.apply(ctx, &mut register)?;
        (!register.is_changed() && !register.is_hidden).then_some(reply)
    }

    /// Takes part in a round. The reply holds once the round's value is chosen. None: it was not
    /// done so far, and its program is not prepared for this value.
    pub fn run(&mut self, ctx: &mut StepContext, register: &mut Register) -> Option<Reply> {
        let versions = acceptor::versions(&register.base);
        let has = |version: &[u8]| versions.chunks(VERSION_BYTES).any(|one| one == version);
        if let Some((_, reply)) = self.rounds.iter().find(|it| has(&it.0)).cloned() {
            ctx.reached(Branch::FinishedByOther);
            self.rounds.push((register.round.clone(), reply.clone()));
            return Some(reply);
        }
        self.is_forgotten |= self.maybe_done()
            && acceptor::has_forgotten(&register.base)
            && !self.versions_before.chunks(VERSION_BYTES).any(has);
        if self.is_forgotten {
            ctx.reached(Branch::ForgottenVersion);
            let reason = "many later writes came before the outcome was known".to_string();
            let failure = Failure::Refused { acks: 0, needed: 0, reason, maybe_done: true };
            return Some(Reply::Failed(failure));
        }
        self.versions_before = versions.to_vec();
        register.overrules |= self.maybe_done();
        let (reply, has_written) = self.apply(ctx, register)?;
        if has_written {
            self.rounds.push((register.round.clone(), reply.clone()));
        }
        Some(reply)
    }

    /// The reply, and whether it has written anything but an expiry.
    fn apply(&self, ctx: &mut StepContext, register: &mut Register) -> Option<(Reply, bool)> {
        let expired = match self.action {
            Action::Repair => Ok(()),
            _ => register.expire(ctx),
        };
        let (writes, was_hidden) = (register.writes, register.is_hidden);
        let reply = expired.and_then(|()| self.act(ctx, register)).transpose()?;
        if register.is_hidden && self.is_delete() && self.is_blind() {
            register.write(ctx, None);
            self.program().inspect(|it| it.logic.leaves(&register.version));
        } else if was_hidden && register.is_changed() && register.is_guarded && !self.is_blind() {
            register.hide();
            return Some((Reply::Failed(Failure::Overloaded { what: HIDDEN.to_string() }), false));
        }
        Some((reply.unwrap_or_else(Reply::Failed), register.writes > writes))
    }

    /// Whether it leaves the same whatever value the key has.
    fn is_blind(&self) -> bool {
        let replaces = match &self.action {
            Action::Change(Change::Put(_) | Change::Delete) => true,
            Action::Atomic(atomic) => match atomic.update {
                Update::Put { expiry, .. } => expiry != Expiry::Keep && !atomic.is_conditional(),
                _ => atomic.only_deletes() && !atomic.is_conditional(),
            },
            _ => false,
        };
        replaces && self.expected.is_none()
    }

    fn act(
        &self,
        ctx: &mut StepContext,
        register: &mut Register,
    ) -> Result<Option<Reply>, Failure> {
        if self.is_write() && self.expected.as_ref().is_some_and(|it| !register.has_version(it)) {
            return Err(Failure::OtherVersion { context: register.version.clone() });
        }
        match &self.action {
            Action::Get | Action::Repair => return Ok(Some(Reply::Read(register.answer()))),
            Action::GetVersioned => {
                let context = register.version.clone();
                return Ok(Some(Reply::Read(Answer { context, ..register.answer() })));
            }
            Action::Atomic(atomic) => {
                let updated = atomic::apply_atomic(atomic, &register.held(ctx));
                return Ok(updated.map(|it| {
                    it.write.into_iter().for_each(|value| register.write(ctx, value));
                    self.program().inspect(|it| it.logic.leaves(&register.version));
                    Reply::Read(it.report.pack())
                }));
            }
            Action::Change(Change::Set(_)) => return Err(no_set()),
            Action::Change(Change::Put(payload)) => register.write(ctx, Some(payload.clone())),
            Action::Change(Change::Delete) => register.write(ctx, None),
            Action::Change(Change::Increment(by)) | Action::Sum(by) => {
                let sum = number::increment(register.bytes(), *by)?;
                let sum = atomic::edited(&register.held(ctx), sum.into());
                register.write(ctx, Some(sum));
            }
            Action::Restore { version, value } if register.version.is_empty() => {
                register.write(ctx, value.clone());
                register.version = version.clone();
            }
            Action::Restore { .. } => {}
        }
        Ok(Some(match self.action {
            Action::Sum(_) => Reply::Sum(register.answer().into()),
            _ => Reply::Written { context: register.version.clone(), stand_ins: 0 },
        }))
    }
}
