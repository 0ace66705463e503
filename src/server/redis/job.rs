//! Runs one command through its requests to the node.

use super::context::Context;
use super::error::{Error, Prefix};
use super::reply::Value;
use bytes::Bytes;
use quorate_api::{Failure, Request};
use quorate_strategies::conflict::Answer;

/// The keys of one command that are in flight together.
pub const LANES: usize = 32;

pub type Next = Result<Step, Error>;

/// Takes the arguments after the command's name.
pub type Handler = fn(&mut Context, &[Bytes]) -> Next;

/// Continues a command. A closure that captures nothing needs no allocation.
pub type Then<T> = Box<dyn FnOnce(&mut Context, T) -> Next + Send>;

/// The result of a request. That of a plain write is an empty answer.
pub type Answered = Result<Answer, Failure>;

pub enum Step {
    Reply(Value),
    Call(Request, Then<Answered>),
    Each(Box<Each>),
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
    let (then, (replies, bytes, running, error)) = (Box::new(then), Default::default());
    let each = Each { arguments, width, handler, then, replies, bytes, running, error };
    Ok(Step::Each(Box::new(each)))
}

pub struct Each {
    arguments: Vec<Bytes>,
    width: usize,
    handler: Handler,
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
        let arguments = self.arguments.chunks(self.width).nth(part)?;
        self.replies.push(Value::Null);
        self.running += 1;
        Some((part, (self.handler)(cx, arguments)))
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
    start: Option<Result<(Handler, Vec<Bytes>), Error>>,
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
}

impl Job {
    pub fn new(start: Result<(Handler, Vec<Bytes>), Error>, weight: usize, begun_us: u64) -> Job {
        let arguments = start.iter().flat_map(|it| &it.1);
        Job {
            argument_bytes: arguments.map(|it| size_of::<Bytes>() + it.len()).sum(),
            start: Some(start),
            each: None,
            weight,
            begun_us,
            may_have_written: false,
            silence: None,
            reply: None,
        }
    }

    pub fn bytes(&self) -> usize {
        let running = || self.argument_bytes + self.each.as_ref().map_or(0, |it| it.bytes);
        self.reply.as_ref().map_or_else(running, Value::bytes)
    }

    pub fn start(&mut self, cx: &mut Context) -> Next {
        let (handler, arguments) = self.start.take().expect("the pipeline starts a job once")?;
        handler(cx, &arguments[1..])
    }

    /// Follows the steps until the job has its reply or waits for the requests given to `send`.
    pub fn advance(
        &mut self,
        cx: &mut Context,
        (mut part, mut next): (usize, Next),
        mut send: impl FnMut(usize, Request, Then<Answered>),
    ) {
        loop {
            let result = match next {
                Ok(Step::Call(request, then)) => {
                    let allowed = cx.session.authorize(&request);
                    allowed.map(|()| send(part, request, then)).err().map(Err)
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
