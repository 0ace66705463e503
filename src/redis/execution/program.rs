//! Everything that runs on one linearizable key: commands, `MULTI` blocks and scripts.
//!
//! Each of them is a [`Unit`], which takes effect whole or not at all. A [`Program`] is the units
//! that share one request. It is a function of the key's value, which the coordinator calls within
//! a Paxos round, and applies at most once. Scripts and long blocks are computed by threads of
//! the server.

use super::context::Context;
use super::job::{Next, Step};
use super::scripts::Script;
use super::table::Command;
use super::time_limit::{Limit, Patience};
use crate::resp::error::{Error, Prefix};
use crate::resp::reply::{OK, Value};
use crate::value::cell::{Cell, Inactive, Replied};
use bytes::Bytes;
use quorate_api::atomic::program::{self, Held, Logic, Updated};
use quorate_api::atomic::{ATOMICS, Atomic, Report, Status, Update};
use quorate_api::keyspace::REDIS;
use quorate_strategies::conflict::{Answer, Payload};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

/// More instructions than this are too slow for the event loop.
const QUICK_INSTRUCTIONS: usize = 128;

/// The version that `WATCH` has found, once it has replied.
pub type Watched = Arc<OnceLock<Bytes>>;

#[derive(Clone)]
pub enum Instruction {
    /// The request begins with the command's name.
    Command(&'static Command, Vec<Bytes>),
    Script(Script),
}

pub enum Unit {
    Single(Instruction),
    /// It is skipped unless the key still has the watched version.
    Block(Vec<Instruction>, Option<Watched>),
    Watch(Watched),
}

impl Instruction {
    pub fn bytes(&self) -> usize {
        let sum = |all: &[Bytes]| all.iter().map(|it| size_of::<Bytes>() + it.len()).sum();
        match self {
            Instruction::Command(_, request) => sum(request),
            Instruction::Script(it) => it.source.len() + sum(&it.keys) + sum(&it.arguments),
        }
    }

    fn only_reads(&self) -> bool {
        match self {
            Instruction::Command(command, _) => !command.writes(),
            Instruction::Script(script) => script.only_reads,
        }
    }
}

impl Unit {
    fn instructions(&self) -> &[Instruction] {
        match self {
            Unit::Single(instruction) => std::slice::from_ref(instruction),
            Unit::Block(all, _) => all,
            Unit::Watch(_) => &[],
        }
    }

    pub fn bytes(&self) -> usize {
        self.instructions().iter().map(Instruction::bytes).sum()
    }

    pub fn only_reads(&self) -> bool {
        self.instructions().iter().all(Instruction::only_reads)
    }

    /// Such a unit shares no program, since a write gets its version only afterwards.
    pub fn needs_version(&self) -> bool {
        matches!(self, Unit::Watch(_) | Unit::Block(_, Some(_)))
    }
}

/// The result of a program for one value.
#[derive(Clone)]
struct Run {
    write: Option<Option<Payload>>,
    /// One for each unit.
    replies: Vec<Value>,
    version: Bytes,
}

#[derive(Default)]
struct Runs {
    /// By a worker, with the value that it is for.
    prepared: Option<(Option<Payload>, Arc<Run>)>,
    /// Those that the coordinator may still choose, each with the number in its report and the
    /// version that it leaves.
    proposed: Vec<(u64, Arc<Run>, Bytes)>,
}

pub struct Program {
    units: Vec<Unit>,
    inactive: Inactive,
    /// The size of the replies of one unit, and the memory of a script.
    most_bytes: usize,
    is_slow: bool,
    runs: Mutex<Runs>,
    is_abandoned: AtomicBool,
}

/// Tells the workers when nobody waits for a program any more.
struct Awaited(Arc<Program>);

impl Drop for Awaited {
    fn drop(&mut self) {
        self.0.is_abandoned.store(true, Relaxed);
    }
}

/// Continues with the replies of the units.
pub trait Then: FnOnce(&mut Context, Vec<Value>) -> Next + Send + 'static {}

impl<F: FnOnce(&mut Context, Vec<Value>) -> Next + Send + 'static> Then for F {}

/// Runs one unit, and replies with its result.
pub fn run_one(cx: &mut Context, key: Option<Bytes>, unit: Unit) -> Next {
    run(cx, key, vec![unit], |_, mut replies| replies.remove(0).into_result().map(Step::Reply))
}

/// Runs a command whose only key is its first argument.
pub fn run_command(cx: &mut Context, name: &'static str, arguments: &[Bytes]) -> Next {
    let command = Command::named(name.as_bytes()).ok_or_else(Error::syntax)?;
    let request = [&[Bytes::from(name)], arguments].concat();
    run_one(cx, Some(arguments[0].clone()), Unit::Single(Instruction::Command(command, request)))
}

/// Without a key, the units see an absent value.
pub fn run(cx: &mut Context, key: Option<Bytes>, units: Vec<Unit>, then: impl Then) -> Next {
    let program = Arc::new(Program::new(cx, units));
    let awaited = Awaited(Arc::clone(&program));
    let Some(key) = key else { return awaited.run_on(cx, None, then) };
    let described = Arc::clone(&program).described();
    if described.only_reads && !program.needs_version() {
        return cx.read(&key, |cx, mut answer| {
            awaited.run_on(cx, answer.values.pop().map(|it| it.payload), then)
        });
    }
    let request = cx.request(key.clone(), Atomic::new(Update::Program(described)).into());
    super::context::call(request, move |cx, answer| {
        let (run, version) = awaited.chosen(&answer)?;
        if let Some(value) = run.write.as_ref().filter(|_| !cx.session.batches()) {
            cx.shared.versions.note(&key, &version, value.is_some());
        }
        then(cx, run.replies)
    })
}

impl Awaited {
    /// For a program that writes nothing.
    fn run_on(self, cx: &mut Context, value: Option<Payload>, then: impl Then) -> Next {
        let mut held = Held::default();
        (held.value, held.now_us) = (value, cx.now.wall_us);
        if !self.0.is_slow {
            return then(
                cx,
                self.0.compute(&held, Patience::Endless).map_or_else(Vec::new, |it| it.replies),
            );
        }
        let work = (Arc::clone(&self.0), held);
        Ok(Step::Work(
            Box::new(work),
            Box::new(move |cx, _| {
                let busy = || Prefix::TryAgain.with("the threads for scripts are busy");
                let (_, run) = self.0.runs().prepared.take().ok_or_else(busy)?;
                then(cx, Arc::unwrap_or_clone(run).replies)
            }),
        ))
    }

    /// The run that has taken effect, and the version that it has left.
    fn chosen(&self, answer: &Answer) -> Result<(Run, Bytes), Error> {
        let number = Report::unpack(answer).map(|it| it.length);
        let proposed = std::mem::take(&mut *self.0.runs()).proposed;
        let (_, run, version) = proposed
            .into_iter()
            .find(|it| Some(it.0) == number)
            .ok_or_else(|| Error::new("malformed report"))?;
        if let [Unit::Watch(watched)] = &self.0.units[..] {
            watched.get_or_init(|| run.version.clone());
        }
        Ok((Arc::unwrap_or_clone(run), version))
    }
}

impl Program {
    fn new(cx: &Context, units: Vec<Unit>) -> Program {
        let all = || units.iter().flat_map(Unit::instructions);
        let is_slow = all().any(|it| matches!(it, Instruction::Script(_)))
            || all().nth(QUICK_INSTRUCTIONS).is_some();
        let why = |feature| cx.node.require(feature).err().map(|it| it.to_string());
        let inactive = Inactive { expiry: why(ATOMICS), types: why(REDIS) };
        let most_bytes = 16 * cx.session.config.cluster.limits.value_bytes.max(1 << 20);
        let (runs, is_abandoned) = Default::default();
        Program { units, inactive, most_bytes, is_slow, runs, is_abandoned }
    }

    fn described(self: Arc<Program>) -> program::Program {
        let all = |test: fn(&Command, &[Bytes]) -> bool| {
            self.units.iter().flat_map(Unit::instructions).all(|it| match it {
                Instruction::Command(command, request) => {
                    !command.writes() || test(command, request)
                }
                Instruction::Script(_) => false,
            })
        };
        let bytes = self.units.iter().map(Unit::bytes).sum();
        let mut described = program::Program::new(Arc::clone(&self) as _, bytes);
        described.only_reads = self.units.iter().all(Unit::only_reads);
        described.only_deletes = all(|command, _| command.only_deletes());
        described.is_often_skipped = !self.is_slow && all(Command::is_often_skipped);
        let is_plain = all(|command, _| matches!(command.name, "del" | "unlink" | "getdel"));
        described.is_conditional = !is_plain || described.only_reads || self.needs_version();
        described
    }

    fn needs_version(&self) -> bool {
        self.units.iter().any(Unit::needs_version)
    }

    fn runs(&self) -> MutexGuard<'_, Runs> {
        self.runs.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Computes the result for this value, and moves `held` on to what it leaves. Returns whether
    /// the patience was enough.
    pub fn prepare(&self, held: &mut Held, patience: Patience) -> bool {
        let Some(run) = self.prepared(held).or_else(|| self.compute(held, patience).map(Arc::new))
        else {
            return false;
        };
        self.runs().prepared = Some((held.value.clone(), Arc::clone(&run)));
        if let Some(value) = &run.write {
            (held.value, held.version) = (value.clone(), Bytes::from_static(b"unknown"));
        }
        true
    }

    fn prepared(&self, held: &Held) -> Option<Arc<Run>> {
        let (value, run) = self.runs().prepared.clone()?;
        (value == held.value && (run.version == held.version || !self.needs_version()))
            .then_some(run)
    }

    /// None: it needs more patience, or was abandoned.
    fn compute(&self, held: &Held, patience: Patience) -> Option<Run> {
        let (mut cell, mut replies) = (Cell::new(held.clone(), &self.inactive), Vec::new());
        for unit in &self.units {
            let limit = Limit::new(patience);
            let replied = match unit {
                Unit::Single(instruction) => self.execute(&mut cell, instruction, &limit),
                Unit::Block(_, Some(watched)) if watched.get() != Some(&held.version) => {
                    Ok(Value::NoArray)
                }
                Unit::Block(all, _) => {
                    undone_on_error(&mut cell, |cell| self.block(cell, all, &limit))
                }
                Unit::Watch(_) => Ok(OK),
            };
            if limit.wants_more()
                || patience != Patience::Endless && self.is_abandoned.load(Relaxed)
            {
                return None;
            }
            replies.push(replied.unwrap_or_else(Value::Error));
        }
        Some(Run { write: cell.into_write(), replies, version: held.version.clone() })
    }

    fn execute(&self, cell: &mut Cell, instruction: &Instruction, limit: &Limit) -> Replied {
        match instruction {
            Instruction::Command(command, request) => command.apply(cell, request),
            Instruction::Script(script) => {
                undone_on_error(cell, |cell| script.run(cell, limit, self.most_bytes))
            }
        }
    }

    /// As in Redis, the other commands take effect if one replies with an error.
    fn block(&self, cell: &mut Cell, all: &[Instruction], limit: &Limit) -> Replied {
        let (mut replies, mut bytes) = (Vec::with_capacity(all.len()), 0);
        for instruction in all {
            let reply = self.execute(cell, instruction, limit).unwrap_or_else(Value::Error);
            bytes += reply.bytes();
            replies.push(reply);
            limit.check()?;
            if bytes > self.most_bytes {
                return Err(Error::reply_too_large(self.most_bytes));
            }
        }
        Ok(Value::Array(replies))
    }
}

fn undone_on_error(cell: &mut Cell, run: impl FnOnce(&mut Cell) -> Replied) -> Replied {
    let checkpoint = cell.checkpoint();
    let replied = run(cell);
    if replied.as_ref().is_ok_and(|it| !it.is_error()) {
        return replied;
    }
    cell.restore(checkpoint);
    replied
}

impl Logic for Program {
    fn run(&self, held: &Held) -> Option<Updated> {
        let run = match self.is_slow {
            true => self.prepared(held)?,
            false => Arc::new(self.compute(held, Patience::Endless)?),
        };
        let proposed = &mut self.runs().proposed;
        let number = proposed.last().map_or(0, |it| it.0 + 1);
        // Only a write can turn out to be done after a later attempt has begun.
        proposed.retain(|it| it.1.write.is_some());
        let (write, status) = (
            run.write.clone(),
            if run.write.is_some() { Status::Applied } else { Status::Skipped },
        );
        proposed.push((number, run, Bytes::new()));
        Some(Updated::new(write, Report::new(status, None, number)))
    }

    fn leaves(&self, version: &Bytes) {
        if let Some(latest) = self.runs().proposed.last_mut() {
            latest.2 = version.clone();
        }
    }
}
