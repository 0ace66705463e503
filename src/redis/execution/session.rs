//! The state of a connection that commands see: its user, settings and limits.

use super::commands::transactions::Transaction;
use crate::host::{Budget, Caller, Host};
use crate::resp::error::Error;
use crate::resp::parser::{Excess, Limit, Limits};
use crate::resp::reply::Protocol;
use bytes::Bytes;
use quorate_api::{Failure, Level, Request};
use quorate_config::{NodeConfig, RedisMulti};
use std::sync::Arc;

/// The writes that a connection has in flight before further commands wait.
const WINDOW: usize = 128;

/// Enough for `HELLO` with all its options.
const UNAUTHENTICATED: Limits =
    Limits { arguments: 10, argument_bytes: 16 << 10, request_bytes: 32 << 10, discards: false };

/// Who a client is, and what it has chosen.
pub struct Session {
    pub(crate) config: Arc<NodeConfig>,
    pub(crate) host: Box<dyn Host>,
    pub(crate) budget: Budget,
    /// Unique within this process.
    pub(crate) id: u64,
    pub(crate) protocol: Protocol,
    pub(crate) read_level: Option<Level>,
    pub(crate) write_level: Option<Level>,
    pub(crate) name: Bytes,
    /// The name and version of the client library.
    pub(crate) library: [Bytes; 2],
    /// The one that it has last asked for, also in vain. None: that was no possible number.
    pub(crate) database: Option<u8>,
    pub(crate) transaction: Transaction,
    /// No further commands are taken.
    pub(crate) is_closing: bool,
    /// It counts against the limit for clients.
    pub(crate) is_settled: bool,
    caller: Option<Arc<dyn Caller>>,
}

impl Session {
    /// `caller`: None if the client must log in.
    pub fn new(
        id: u64,
        config: Arc<NodeConfig>,
        budget: Budget,
        host: Box<dyn Host>,
        caller: Option<Arc<dyn Caller>>,
    ) -> Session {
        Session {
            config,
            host,
            budget,
            id,
            protocol: Protocol::Resp2,
            read_level: None,
            write_level: None,
            name: Bytes::new(),
            library: Default::default(),
            database: Some(0),
            transaction: Transaction::default(),
            is_closing: false,
            is_settled: false,
            caller,
        }
    }

    pub(crate) fn caller(&self) -> Result<&dyn Caller, Error> {
        self.caller.as_deref().ok_or_else(|| self.host.refuse_anonymous())
    }

    pub(crate) fn authorize(&self, request: &Request) -> Result<(), Error> {
        self.caller()?.check_request(request)
    }

    /// A failure logs the connection out: the commands behind it must not run under the certificate
    /// of a proxy.
    pub(crate) fn log_in(&mut self, user: &[u8], token: &[u8]) -> Result<(), Error> {
        self.caller.take_if(|_| self.host.has_users());
        self.caller = Some(self.host.log_in(user, String::from_utf8_lossy(token).trim())?);
        self.settle()
    }

    /// Counts an authenticated connection against the limit for clients, or ends it.
    pub(crate) fn settle(&mut self) -> Result<(), Error> {
        self.caller()?.check_login()?;
        if !self.is_settled {
            self.host.settle().inspect_err(|_| self.is_closing = true)?;
            self.is_settled = true;
        }
        Ok(())
    }

    /// Whether it may get more replies while it holds so many bytes of them.
    pub(crate) fn allows_more(&self, held: usize) -> bool {
        held <= self.budget.granted_bytes || self.host.allows_more(held)
    }

    /// Whether commands are atomic and ordered only for each key.
    pub(crate) fn batches(&self) -> bool {
        self.config.cluster.redis_multi == Some(RedisMulti::Batch)
    }

    pub(crate) fn window(&self) -> usize {
        WINDOW.min(self.config.cluster.limits.in_flight.div_ceil(4))
    }

    /// Above this many bytes of unread replies, commands wait.
    pub(crate) fn unread_limit(&self) -> usize {
        match self.caller {
            Some(_) => self.budget.unread_bytes,
            None => UNAUTHENTICATED.request_bytes,
        }
    }

    pub(crate) fn limits(&self) -> Limits {
        if self.caller.is_none() {
            return UNAUTHENTICATED;
        }
        let argument_bytes = self.config.cluster.limits.value_bytes.max(64 << 10);
        // `SET IFEQ` has two values.
        let request_bytes = (3 * argument_bytes).max(16 << 20);
        Limits { arguments: 1 << 18, argument_bytes, request_bytes, discards: true }
    }

    pub(crate) fn too_large(&self, Excess { limit, found, allowed }: Excess) -> Error {
        Error::new(match limit {
            Limit::Memory => {
                let what = "too many large requests are in transit (`limits.buffer_mib`)".into();
                return Failure::Overloaded { what }.into();
            }
            Limit::Arguments => {
                format!("the request has {found} arguments; allowed: at most {allowed}")
            }
            Limit::ArgumentBytes => format!(
                "an argument has {found} bytes; allowed: at most {} (`limits.value_bytes`)",
                self.config.cluster.limits.value_bytes
            ),
            Limit::RequestBytes => format!(
                "the request has at least {found} bytes; allowed: at most {allowed} (the larger \
                 of 16 MiB and three times `limits.value_bytes`)"
            ),
        })
    }
}
