//! One client: moves commands from its input into its pipeline, and replies into its output.

pub mod buffer;
pub mod service;

use crate::execution::context::Context;
use crate::execution::dispatch::{self, READ_WEIGHT};
use crate::execution::job::{Errand, Job, Next, Task, Then};
use crate::execution::program::Unit;
use crate::execution::session::Session;
use crate::execution::shared::Shared;
use crate::ordering::pipeline::{Order, Pipeline, Place};
use crate::ordering::reads::{Answered, Reads};
use crate::resp::error::{Error, Prefix};
use crate::resp::parser::Parser;
use crate::resp::reply::Value;
use buffer::Buffer;
use bytes::Bytes;
use quorate_api::atomic::{Report, Status};
use quorate_api::{Failure, Outcome, Reply};
use quorate_protocol::{Node, Now};
use quorate_strategies::conflict::Answer;
use quorate_wire::TracedReply;
use std::collections::VecDeque;

/// After so many commands, other connections have their turn.
const TURN: usize = 256;

/// Above this many bytes in the pipeline, further commands wait.
const PIPELINE_BYTES: usize = 4 << 20;

const AFTER_DOUBT: &str =
    "not run, because an earlier write of this pipeline has failed or may still take effect";

/// Names a connection. Its place is used again after it has ended, but its serial number is not.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClientId {
    pub place: usize,
    pub serial: u64,
}

/// Travels with a request to the node, and says how its command continues.
pub struct Ticket {
    pub client: ClientId,
    number: u64,
    part: u32,
    is_write: bool,
    then: Then<Answered>,
}

/// A request for the node, and when the first bytes of its command were read.
pub type Call = (Ticket, u64, Errand);

/// What a connection borrows for its turn.
pub struct Turn<'a> {
    pub(crate) node: &'a Node,
    pub(crate) now: Now,
    pub(crate) client: ClientId,
    pub(crate) shared: &'a mut Shared,
    pub(crate) calls: &'a mut VecDeque<Call>,
}

/// What the server knows after it has read a socket.
#[derive(Clone, Copy)]
pub struct Arrival {
    /// When the bytes were read. None: in this turn.
    pub read_us: Option<u64>,
    /// The socket may have more.
    pub has_more: bool,
    /// What a read will probably return.
    pub reply_bytes: usize,
}

pub struct Connection {
    session: Session,
    input: Buffer,
    output: Buffer,
    parser: Parser,
    pipeline: Pipeline<Job>,
    reads: Reads<Ticket>,
    /// The commands below this number were sent behind a write that may yet take effect, by
    /// itself or because its client repeats it.
    doubted: u64,
    /// Sums over the jobs in the pipeline.
    job_bytes: usize,
    weight: usize,
    /// When the first and the last bytes of `input` were read.
    begun_us: Option<u64>,
    received_us: Option<u64>,
    /// `input` holds no complete request.
    needs_input: bool,
    /// It has stopped taking commands, so no event will announce those that wait.
    is_paused: bool,
    /// The client sends no more.
    is_at_end: bool,
}

impl Connection {
    pub fn new(session: Session) -> Connection {
        Connection {
            session,
            input: Buffer::default(),
            output: Buffer::default(),
            parser: Parser::default(),
            pipeline: Pipeline::default(),
            reads: Reads::default(),
            doubted: 0,
            job_bytes: 0,
            weight: 0,
            begun_us: None,
            received_us: None,
            needs_input: false,
            is_paused: false,
            is_at_end: false,
        }
    }

    pub fn bytes(&self) -> usize {
        let held = self.held_bytes() + self.session.transaction.bytes();
        let queues = self.pipeline.bytes() + self.reads.bytes();
        self.input.capacity() + self.output.capacity() + queues + held
    }

    /// Of arguments and replies.
    fn held_bytes(&self) -> usize {
        self.job_bytes + self.reads.answer_bytes()
    }

    /// None: it has not settled, so its slot can be taken without the driver.
    pub fn weight(&self) -> Option<usize> {
        self.session.is_settled.then_some(self.weight)
    }

    /// The serial number of its slot.
    pub fn slot(&self) -> u64 {
        self.session.id
    }

    #[inline]
    pub fn is_closing(&self) -> bool {
        self.session.is_closing
    }

    /// Takes no more commands, and ends after its last reply.
    pub fn close(&mut self) {
        self.session.is_closing = true;
    }

    fn has_room(&self, reply_bytes: usize) -> bool {
        // Each open command may bring a value of the usual size.
        let coming = self.held_bytes() + self.weight.div_ceil(READ_WEIGHT) * reply_bytes;
        !self.pipeline.has_barrier()
            && self.weight < self.session.window()
            && self.held_bytes() < PIPELINE_BYTES
            && self.session.allows_more(2 * coming)
            && self.output.contents().len() < self.session.unread_limit()
    }

    /// Whether its socket should be read.
    #[inline]
    pub fn wants_input(&self) -> bool {
        self.needs_input || self.session.is_closing
    }

    /// Takes bytes of the client. A connection that is closing discards them.
    #[inline]
    pub fn receive(&mut self, part: &[u8]) {
        if !self.session.is_closing {
            self.input.end().extend_from_slice(part);
            (self.needs_input, self.received_us) = (false, None);
        }
    }

    /// The client sends no more.
    #[inline]
    pub fn end_input(&mut self) {
        self.is_at_end = true;
    }

    #[inline]
    pub fn is_at_end(&self) -> bool {
        self.is_at_end
    }

    /// Starts the commands that were received. Returns whether it needs another turn.
    pub fn take_commands(&mut self, turn: &mut Turn, arrival: Arrival) -> bool {
        let has_more = self.admit_all(turn, arrival);
        if self.needs_input && !has_more {
            self.doubted = self.doubted.min(self.pipeline.end());
        }
        // Commands that take turns start only now, so that those on one key can share a request.
        self.run(turn);
        has_more
    }

    fn admit_all(&mut self, turn: &mut Turn, arrival: Arrival) -> bool {
        let read_us = arrival.read_us.unwrap_or(turn.now.mono_us);
        let received_us = *self.received_us.get_or_insert(read_us);
        for _ in 0..TURN {
            self.needs_input |= self.input.contents().is_empty();
            self.session.is_closing |= self.needs_input && self.is_at_end;
            if self.needs_input || self.session.is_closing {
                return arrival.has_more;
            }
            self.is_paused = !self.has_room(arrival.reply_bytes);
            if self.is_paused {
                return false;
            }
            let begun_us = self.begun_us.take().unwrap_or(received_us);
            if let Some(request) = self.parse(begun_us) {
                self.admit(turn, request, begun_us);
            }
            if self.pipeline.has_ready() {
                self.run(turn);
            }
        }
        true
    }

    fn parse(&mut self, begun_us: u64) -> Option<Vec<Bytes>> {
        let mut rest = self.input.contents();
        let is_inline = !rest.starts_with(b"*");
        let parsed = self.parser.parse(&mut rest, self.session.limits());
        let taken = self.input.contents().len() - rest.len();
        self.input.consume(taken);
        match parsed {
            Ok(None) => (self.needs_input, self.begun_us) = (true, Some(begun_us)),
            Ok(Some(Ok(words))) if is_inline && dispatch::is_foreign(&words) => {
                self.session.is_closing = true;
                self.session.host.note_foreign();
            }
            Ok(Some(Ok(request))) => return Some(request),
            Ok(Some(Err(excess))) => self.refuse(self.session.too_large(excess)),
            Err(error) => {
                self.session.is_closing = true;
                self.refuse(Error::new(error.to_string()));
            }
        }
        None
    }

    /// The memory that [`Self::abandon_request`] may free.
    pub fn incomplete_bytes(&self) -> usize {
        let is_large =
            self.needs_input && self.input.contents().len() > self.session.budget.small_bytes;
        if is_large && self.session.is_settled { self.input.capacity() } else { 0 }
    }

    /// Drops the request that is being received, which gets an error once it has ended.
    pub fn abandon_request(&mut self) -> bool {
        let mut rest = self.input.contents();
        if !self.parser.abandon(&mut rest) {
            return false;
        }
        self.input.consume(self.input.contents().len() - rest.len());
        self.parse(self.begun_us.unwrap_or_default());
        true
    }

    fn admit(&mut self, turn: &mut Turn, request: Vec<Bytes>, begun_us: u64) {
        if request.is_empty() {
            return;
        }
        let session = &mut self.session;
        let mut cx = Context { node: turn.node, now: turn.now, shared: turn.shared, session };
        match dispatch::job(&mut cx, request, begun_us) {
            Ok((job, order)) => self.push(job, order),
            Err(error) => self.refuse(error),
        }
    }

    fn refuse(&mut self, error: Error) {
        self.session.transaction.abort(&error);
        self.push(Job::new(Task::Done(Err(error)), 1, 0), Order::Keys(Default::default()));
    }

    fn push(&mut self, job: Job, order: Order) {
        self.job_bytes += job.bytes();
        self.weight += job.weight;
        self.pipeline.push(job, order);
    }

    /// Encodes the replies that are due, and starts the commands that may start.
    fn run(&mut self, turn: &mut Turn) {
        loop {
            while let Some(job) = self.pipeline.pop() {
                self.job_bytes -= job.bytes();
                self.weight -= job.weight;
                let reply = job.reply.expect("a job finishes with its reply");
                turn.shared.stats.commands += 1;
                if let Value::Error(error) = &reply {
                    turn.shared.stats.errors[error.prefix as usize] += 1;
                }
                // A large reply would otherwise grow the buffer to twice its size.
                self.output.reserve(reply.bytes());
                reply.encode(self.session.protocol, self.output.end());
            }
            let Some(number) = self.pipeline.next_ready() else { return };
            if number < self.doubted && self.pipeline.place(number).is_some() {
                self.pipeline.item(number).cancel(Prefix::TryAgain.with(AFTER_DOUBT));
            }
            let riding = self.gather(number);
            self.advance(turn, number, |job, cx| (0, job.start(cx, riding)));
        }
    }

    /// Takes the units that follow a job on its key, so that all share one request.
    fn gather(&mut self, first: u64) -> Vec<Unit> {
        let (mut last, mut units) = (first, Vec::new());
        let Some(key) = self.pipeline.item(first).shared_key().cloned() else { return units };
        while let Some(next) = self.pipeline.successor(last, |it| it.shared_key() == Some(&key)) {
            units.extend(self.pipeline.item(next).take_unit());
            self.pipeline.item(first).riders.push(next);
            last = next;
        }
        units
    }

    /// Gives a job and each of its riders their part of its reply.
    fn distribute(&mut self, first: u64) {
        let leader = self.pipeline.item(first);
        let Some(all) = leader.reply.take_if(|_| !leader.riders.is_empty()) else { return };
        let riders = std::mem::take(&mut leader.riders);
        let replies = match all {
            Value::Array(replies) => replies,
            failure => vec![failure; 1 + riders.len()],
        };
        for (number, mut reply) in [first].into_iter().chain(riders).zip(replies) {
            let job = self.pipeline.item(number);
            if let Value::Error(error @ Error { prefix: Prefix::Uncertain, .. }) = &mut reply
                && job.only_reads
            {
                *error = Prefix::TryAgain.with("a write that shared its request has failed");
            }
            if number == first { job.reply = Some(reply) } else { job.receive(reply) }
        }
    }

    fn advance(
        &mut self,
        turn: &mut Turn,
        number: u64,
        step: impl FnOnce(&mut Job, &mut Context) -> (usize, Next),
    ) {
        let overlaps = self.pipeline.place(number) == Some(Place::Shared);
        let (session, moment) = (&mut self.session, turn.shared.versions.now());
        let mut cx = Context { node: turn.node, now: turn.now, shared: turn.shared, session };
        let job = self.pipeline.item(number);
        self.job_bytes -= job.bytes();
        let (next, begun_us) = (step(job, &mut cx), job.begun_us);
        job.advance(&mut cx, next, |part, errand, then| {
            let is_write = matches!(&errand, Errand::Request(it) if !it.operation.is_read());
            if let (Errand::Request(request), true) = (&errand, overlaps) {
                self.reads.begin(number, request.clone(), moment);
            }
            let ticket = Ticket { client: turn.client, number, part: part as u32, is_write, then };
            turn.calls.push_back((ticket, begun_us, errand));
        });
        self.distribute(number);
        let job = self.pipeline.item(number);
        self.job_bytes += job.bytes();
        if job.reply.is_some() {
            turn.shared.slow_log.note(&self.session, job, turn.now);
            self.pipeline.finish(number);
        }
    }

    /// Continues a command with the node's reply.
    pub fn answer(&mut self, turn: &mut Turn, ticket: Ticket, reply: TracedReply) {
        let (silence, reply) = (reply.silence(), reply.reply);
        let held = self.held_bytes() + self.output.contents().len();
        let share = self.session.budget.share_bytes;
        let (may_have_written, answered) = match reply {
            Reply::Written { context, .. } => (true, Ok(Answer { values: Vec::new(), context })),
            Reply::Failed(failure) => (failure.outcome() == Outcome::Unknown, Err(failure)),
            Reply::Read(answer) if ticket.is_write => {
                (Report::unpack(&answer).is_none_or(|it| it.status == Status::Applied), Ok(answer))
            }
            Reply::Read(_) if self.pipeline.item(ticket.number).bytes() > share => {
                let why = format!(
                    "the reply exceeds {} MiB, a quarter of `limits.buffer_mib`; read fewer keys",
                    share >> 20
                );
                (false, Err(Failure::Invalid(why)))
            }
            Reply::Read(_) if !self.session.allows_more(held) => {
                let what = "this connection's replies exceed its share of `limits.buffer_mib`";
                (false, Err(Failure::Overloaded { what: what.into() }))
            }
            Reply::Read(answer) => (false, Ok(answer)),
            Reply::Sum(stored) => (true, Ok(*stored)),
        };
        let job = self.pipeline.item(ticket.number);
        job.may_have_written |= may_have_written;
        job.silence = job.silence.take().or(silence);
        let is_repeatable = |it: &Failure| ticket.is_write && it.may_be_retried();
        if answered.as_ref().is_err_and(|it| may_have_written || is_repeatable(it)) {
            // With a backlog, all commands count until the socket is empty.
            self.doubted = if self.needs_input { self.pipeline.end() } else { u64::MAX };
        }
        if self.reads.has(ticket.number) {
            self.order_read(turn, ticket, answered);
        } else {
            self.resume(turn, ticket, answered);
        }
        self.run(turn);
    }

    fn resume(&mut self, turn: &mut Turn, ticket: Ticket, answered: Answered) {
        let Ticket { number, part, then, .. } = ticket;
        self.advance(turn, number, |_, cx| (part as usize, then(cx, answered)));
    }

    /// Continues the reads whose answers fit their order, and repeats those that came too early.
    fn order_read(&mut self, turn: &mut Turn, ticket: Ticket, answered: Answered) {
        self.reads.answer(ticket.number, ticket, answered, &mut turn.shared.versions);
        while let Some((ticket, answered)) = self.reads.pop() {
            self.resume(turn, ticket, answered);
        }
        self.reads.repeat(turn.shared.versions.now(), |ticket, request| {
            turn.calls.push_back((ticket, turn.now.mono_us, Errand::Request(request)));
        });
    }

    /// The replies that wait for the socket.
    #[inline]
    pub fn output(&self) -> &[u8] {
        self.output.contents()
    }

    /// The socket has taken so many bytes of them.
    #[inline]
    pub fn consume_output(&mut self, count: usize) {
        self.output.consume(count);
    }

    /// Whether it is closing, and no further reply will come.
    #[inline]
    pub fn is_finished(&self) -> bool {
        self.session.is_closing && self.pipeline.is_empty()
    }

    /// Has it ask for a turn as soon as it has room.
    pub fn pause(&mut self) {
        self.is_paused = true;
    }

    /// Whether a pause has just ended. `reply_bytes`: as in [`Arrival`].
    #[inline]
    pub fn resumes(&mut self, reply_bytes: usize) -> bool {
        self.is_paused && self.has_room(reply_bytes) && std::mem::take(&mut self.is_paused)
    }
}
