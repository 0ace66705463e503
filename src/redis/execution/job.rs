//! Runs one command through its requests to the node.

use super::context::Context;
use super::program::{self, Program, Unit};
use crate::ordering::reads::Answered;
use crate::resp::error::{Error, Prefix};
use crate::resp::reply::Value;
use bytes::Bytes;
use quorate_api::Request;
use quorate_api::atomic::program::Held;
use std::sync::Arc;

/// The keys of one command that are in flight together.
pub const LANES: usize = 32;

pub type Next = Result<Step, Error>;

/// Takes the arguments after the command's name.
pub type Handler = fn(&mut Context, &[Bytes]) -> Next;

/// Continues a command. A closure that captures nothing needs no allocation.
pub type Then<T> = Box<dyn FnOnce(&mut Context, T) -> Next + Send>;

pub enum Step {
    Reply(Value),
    Call(Request, Then<Answered>),
    /// Has a worker compute a program that needs no round.
    Work(Box<(Arc<Program>, Held)>, Then<Answered>),
    Each(Box<Each>),
}

/// What a command waits for.
pub enum Errand {
    Request(Request),
    Work(Box<(Arc<Program>, Held)>),
}

/// What a job runs when its turn comes.
pub enum Task {
    Done(Result<Value, Error>),
    /// The request begins with the command's name.
    Handler(Handler, Vec<Bytes>),
    /// On this linearizable key. It can share a program with the units that follow it.
    Unit(Bytes, Unit),
    /// With the size of what it holds.
    Other(Then<()>, usize),
}

impl Task {
    pub fn bytes(&self) -> usize {
        match self {
            Task::Done(result) => result.as_ref().map_or(0, Value::bytes),
            Task::Handler(_, all) => all.iter().map(|it| size_of::<Bytes>() + it.len()).sum(),
            Task::Unit(_, unit) => unit.bytes(),
            Task::Other(_, bytes) => *bytes,
        }
    }
}

pub fn reply(value: impl Into<Value>) -> Next {
    Ok(Step::Reply(value.into()))
}

/// Runs `handler` concurrently on each `width` arguments, and passes on the replies in order. The
/// first error ends it. The handler must not use `each` itself.
pub fn each(
    arguments: Vec<Bytes>,
    width: usize,
    handler: Handler,
    then: impl FnOnce(&mut Context, Vec<Value>) -> Next + Send + 'static,
) -> Next {
    let part = move |cx: &mut Context, part| Some(handler(cx, arguments.chunks(width).nth(part)?));
    each_part(part, then)
}

/// The same for the parts that a function starts by their numbers, until it returns None.
pub fn each_part(
    part: impl FnMut(&mut Context, usize) -> Option<Next> + Send + 'static,
    then: impl FnOnce(&mut Context, Vec<Value>) -> Next + Send + 'static,
) -> Next {
    let (replies, bytes, running, error) = Default::default();
    let (part, then) = (Box::new(part), Box::new(then));
    Ok(Step::Each(Box::new(Each { part, then, replies, bytes, running, error })))
}

type Part = Box<dyn FnMut(&mut Context, usize) -> Option<Next> + Send>;

pub struct Each {
    part: Part,
    then: Then<Vec<Value>>,
    /// One for each part that has started.
    replies: Vec<Value>,
    bytes: usize,
    running: usize,
    error: Option<Error>,
}

impl Each {
    fn start_part(&mut self, cx: &mut Context) -> Option<(usize, Next)> {
        if self.error.is_some() || self.running >= LANES.min(cx.session.window()) {
            return None;
        }
        let part = self.replies.len();
        let next = (self.part)(cx, part)?;
        self.replies.push(Value::Null);
        self.running += 1;
        Some((part, next))
    }

    fn end_part(&mut self, part: usize, result: Result<Value, Error>) {
        self.running -= 1;
        match result {
            Ok(value) => {
                self.bytes += value.bytes();
                self.replies[part] = value;
            }
            Err(error) => self.error = self.error.take().or(Some(error)),
        }
    }
}

pub struct Job {
    /// What to run, until it starts.
    task: Option<Task>,
    argument_bytes: usize,
    each: Option<Box<Each>>,
    /// Its share of the connection's window.
    pub weight: usize,
    /// When its first bytes were read.
    pub begun_us: u64,
    pub may_have_written: bool,
    /// Names the replicas for whose lack its first failed request has failed.
    pub silence: Option<String>,
    pub reply: Option<Value>,
    /// The later jobs whose units run in its program. Its reply then is an array of all theirs.
    pub riders: Vec<u64>,
    pub only_reads: bool,
    /// For the slow log: its command and first key, and when it started.
    pub subject: Option<(&'static str, Option<Bytes>)>,
    pub started_us: u64,
}

impl Job {
    pub fn new(task: Task, weight: usize, begun_us: u64) -> Job {
        Job {
            argument_bytes: task.bytes(),
            only_reads: matches!(&task, Task::Unit(_, unit) if unit.only_reads()),
            task: Some(task),
            each: None,
            weight,
            begun_us,
            may_have_written: false,
            silence: None,
            reply: None,
            riders: Vec::new(),
            subject: None,
            started_us: 0,
        }
    }

    pub fn bytes(&self) -> usize {
        let running = || self.argument_bytes + self.each.as_ref().map_or(0, |it| it.bytes);
        self.reply.as_ref().map_or_else(running, Value::bytes)
    }

    /// The key of its unit, if that may share a program.
    pub fn shared_key(&self) -> Option<&Bytes> {
        let Some(Task::Unit(key, unit)) = &self.task else { return None };
        (!unit.needs_version()).then_some(key)
    }

    /// Gives its unit to the program of an earlier job.
    pub fn take_unit(&mut self) -> Option<Unit> {
        if let Some(Task::Unit(_, unit)) = self.task.take() { Some(unit) } else { None }
    }

    /// The program of an earlier job has run its unit, or has failed.
    pub fn receive(&mut self, reply: Value) {
        self.task = Some(Task::Done(Ok(reply)));
    }

    /// Makes it fail when it starts, unless it has its reply already.
    pub fn cancel(&mut self, why: Error) {
        if !matches!(self.task, Some(Task::Done(_))) {
            self.task = Some(Task::Done(Err(why)));
        }
    }

    /// `riding` are the units of its riders.
    pub fn start(&mut self, cx: &mut Context, mut riding: Vec<Unit>) -> Next {
        self.started_us = cx.now.mono_us;
        match self.task.take().expect("the pipeline starts a job once") {
            Task::Done(result) => result.map(Step::Reply),
            Task::Handler(handler, request) => handler(cx, &request[1..]),
            Task::Unit(key, unit) if riding.is_empty() => program::run_one(cx, Some(key), unit),
            Task::Unit(key, unit) => {
                riding.insert(0, unit);
                program::run(cx, Some(key), riding, |_, replies| reply(Value::Array(replies)))
            }
            Task::Other(start, _) => start(cx, ()),
        }
    }

    /// Follows the steps until the job has its reply or waits for the requests given to `send`.
    pub fn advance(
        &mut self,
        cx: &mut Context,
        (mut part, mut next): (usize, Next),
        mut send: impl FnMut(usize, Errand, Then<Answered>),
    ) {
        loop {
            let result = match next {
                Ok(Step::Call(request, then)) => {
                    let allowed = cx.session.authorize(&request);
                    allowed.map(|()| send(part, Errand::Request(request), then)).err().map(Err)
                }
                Ok(Step::Work(work, then)) => {
                    send(part, Errand::Work(work), then);
                    None
                }
                Ok(Step::Each(each)) => {
                    debug_assert!(self.each.is_none());
                    self.each = Some(each);
                    None
                }
                Ok(Step::Reply(value)) => Some(Ok(value)),
                Err(error) => Some(Err(error)),
            };
            let Some(each) = &mut self.each else {
                self.reply = result.map(|it| it.unwrap_or_else(|error| self.failed(error)));
                return;
            };
            if let Some(result) = result {
                each.end_part(part, result);
            }
            if let Some(started) = each.start_part(cx) {
                (part, next) = started;
            } else if let Some(each) = self.each.take_if(|it| it.running == 0) {
                let Each { error, then, replies, .. } = *each;
                next = error.map_or_else(|| then(cx, replies), Err);
            } else {
                return;
            }
        }
    }

    fn failed(&self, mut error: Error) -> Value {
        if let Some(silence) = &self.silence {
            error = error.prefix.with(format!("{}; {silence}", error.message));
        }
        if !self.may_have_written {
            return Value::Error(error);
        }
        let message = format!("the command may have taken effect: {}", error.message);
        Value::Error(Prefix::Uncertain.with(message))
    }
}
