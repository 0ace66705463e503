//! What a command knows of its node and connection, and the requests that it can make.

use super::job::{Next, Step};
use super::session::Session;
use super::shared::Shared;
use super::suggestion;
use crate::resp::error::Error;
use bytes::Bytes;
use quorate_api::{Operation, Request};
use quorate_config::RedisCounts;
use quorate_protocol::{Node, Now};
use quorate_strategies::conflict::Answer;

const SEVERAL_KEYS: &str = "the command writes several keys, and nothing is atomic across keys. \
    Send a command for each, or set `cluster.redis_multi: batch` (`--redis-multi batch`), with \
    which commands and pipelines are atomic and ordered only for each key";

pub struct Context<'a> {
    pub node: &'a Node,
    pub now: Now,
    pub shared: &'a mut Shared,
    pub session: &'a mut Session,
}

/// What the keyspace of a key offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Linearizable,
    /// A write replaces the value.
    Register,
    /// A write replaces only the versions that its context covers.
    Siblings,
    Counter,
    Set,
}

/// A closure that continues a command.
pub trait Continuation<T>: FnOnce(&mut Context, T) -> Next + Send + 'static {}

impl<T, F: FnOnce(&mut Context, T) -> Next + Send + 'static> Continuation<T> for F {}

impl Context<'_> {
    pub fn kind(&self, key: &[u8]) -> Kind {
        match self.node.resolver_of(key) {
            None => Kind::Linearizable,
            Some(it) if !it.keeps_concurrent() && !it.needs_record() => Kind::Register,
            Some(it) if it.is_counter() => Kind::Counter,
            Some(it) if it.is_set() => Kind::Set,
            Some(_) => Kind::Siblings,
        }
    }

    /// For a write that replies with a count. Only a linearizable key has an exact one.
    pub fn require_count(&self, key: &[u8]) -> Result<(), Error> {
        let counts = self.session.config.cluster.redis_counts;
        let is_allowed =
            counts == Some(RedisCounts::Estimate) || self.kind(key) == Kind::Linearizable;
        if is_allowed { Ok(()) } else { Err(suggestion::no_exact_count(self)) }
    }

    /// For a write of so many different keys.
    pub fn require_batch_for(&self, keys: usize) -> Result<(), Error> {
        if keys <= 1 || self.session.batches() { Ok(()) } else { Err(Error::new(SEVERAL_KEYS)) }
    }

    pub fn now_ms(&self) -> u64 {
        self.now.wall_us / 1_000
    }

    /// A request at the connection's level. Linearizable keys always take a majority.
    pub fn request(&self, key: Bytes, operation: Operation) -> Request {
        let Session { read_level, write_level, .. } = &*self.session;
        let level = if operation.is_read() { *read_level } else { *write_level };
        let level = level.filter(|_| self.kind(operation.subject(&key)) != Kind::Linearizable);
        Request { key, operation, level, context: None, timeout_ms: None, sloppy: None }
    }

    /// The answer has at most one value, and a context that covers all siblings and deletes.
    pub fn read(&self, key: &Bytes, then: impl Continuation<Answer>) -> Next {
        let operation = match self.kind(key) {
            Kind::Siblings | Kind::Linearizable => Operation::GetNewest,
            Kind::Register | Kind::Counter | Kind::Set => Operation::Get,
        };
        call(self.request(key.clone(), operation), then)
    }

    /// `seen` is the context of an earlier read, or empty.
    pub fn write(
        &self,
        key: Bytes,
        operation: Operation,
        seen: Bytes,
        then: impl Continuation<Answer>,
    ) -> Next {
        let context = (!seen.is_empty()).then_some(seen);
        call(Request { context, ..self.request(key, operation) }, then)
    }
}

/// A request whose failure ends the command.
pub fn call(request: Request, then: impl Continuation<Answer>) -> Next {
    Ok(Step::Call(request, Box::new(|cx, answered| then(cx, answered?))))
}
