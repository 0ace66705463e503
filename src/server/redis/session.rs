//! The state of a connection that commands see: its user, settings and limits.

use super::commands::transactions::Transaction;
use super::error::{Error, Prefix};
use super::parser::{Excess, Limit, Limits};
use super::reply::Protocol;
use crate::access::{Caller, Denied, Remote};
use crate::budget::{Class, Permit};
use crate::connection::Activity;
use crate::handle::NodeHandle;
use bytes::Bytes;
use quorate_api::{Failure, Level, Request};
use quorate_config::RedisMulti;
use quorate_security::Stream;
use std::sync::Arc;
use tokio::sync::oneshot;

/// The writes that a connection has in flight before further commands wait.
const WINDOW: usize = 128;

/// Enough for `HELLO` with all its options.
const UNAUTHENTICATED: Limits =
    Limits { arguments: 10, argument_bytes: 16 << 10, request_bytes: 32 << 10, discards: false };

pub struct Session {
    pub handle: Arc<NodeHandle>,
    /// Unique within this process.
    pub id: u64,
    pub protocol: Protocol,
    pub read_level: Option<Level>,
    pub write_level: Option<Level>,
    pub name: Bytes,
    /// The name and version of the client library.
    pub library: [Bytes; 2],
    /// The one that it has last asked for, also in vain. None: that was no possible number.
    pub database: Option<u8>,
    pub transaction: Transaction,
    /// No further commands are taken.
    pub is_closing: bool,
    remote: Remote,
    is_encrypted: bool,
    caller: Option<Arc<Caller>>,
    newcomer: Option<Newcomer>,
    permit: Option<Permit>,
}

/// The slot of a connection before its first authenticated command. A newer one may take it.
pub struct Newcomer {
    pub permit: Permit,
    pub activity: Arc<Activity>,
    /// Dropping it ends the task that waits for an eviction.
    pub _watched: oneshot::Sender<()>,
}

impl Session {
    pub fn new(handle: Arc<NodeHandle>, stream: &Stream, newcomer: Newcomer) -> Session {
        let remote = Remote::of(stream, &handle.security);
        let needs_no_token = !handle.security.has_users() || stream.subject().is_some();
        let caller = needs_no_token.then(|| remote.authenticate(&handle.security, None).ok());
        Session {
            handle,
            id: newcomer.activity.serial,
            protocol: Protocol::Resp2,
            read_level: None,
            write_level: None,
            name: Bytes::new(),
            library: Default::default(),
            database: Some(0),
            transaction: Transaction::default(),
            is_closing: false,
            remote,
            is_encrypted: stream.is_encrypted(),
            caller: caller.flatten(),
            newcomer: Some(newcomer),
            permit: None,
        }
    }

    pub fn caller(&self) -> Result<&Caller, Error> {
        self.caller.as_deref().ok_or_else(|| {
            let early = Denied::Unauthenticated("a Redis command before AUTH");
            self.remote.deny(self.remote.check_account().err().unwrap_or(early));
            self.unauthenticated(Prefix::NoAuth.with("Authentication required."))
        })
    }

    fn unauthenticated(&self, usual: Error) -> Error {
        if let Err(denied) = self.remote.check_account() {
            return denied.into();
        }
        let plaintext = "this node requires TLS; use rediss:// or `redis-cli --tls`";
        if self.is_encrypted { usual } else { Prefix::NoAuth.with(plaintext) }
    }

    pub fn authorize(&self, request: &Request) -> Result<(), Error> {
        Ok(self.caller()?.check_request(request)?)
    }

    /// The user `default` stands for the owner of the token. A failure logs the connection out:
    /// the commands behind it must not run under the certificate of a proxy.
    pub fn log_in(&mut self, user: &[u8], token: &[u8]) -> Result<(), Error> {
        let wrong =
            || Prefix::WrongPass.with("invalid username-password pair or user is disabled.");
        self.caller.take_if(|_| self.handle.security.has_users());
        let token = String::from_utf8_lossy(token);
        let caller = self.remote.authenticate(&self.handle.security, Some(token.trim()));
        let caller = caller.map_err(|_| self.unauthenticated(wrong()))?;
        if user != b"default" && caller.user().is_none_or(|it| it.as_bytes() != user) {
            self.remote.deny(Denied::Unauthenticated("the token is not that of the named user"));
            return Err(wrong());
        }
        self.caller = Some(caller);
        self.settle()
    }

    /// Counts an authenticated connection against the limit for clients, or ends it.
    pub fn settle(&mut self) -> Result<(), Error> {
        self.caller()?.check_login()?;
        if let Some(Newcomer { activity, .. }) = &self.newcomer {
            let settled = self.handle.slots.settle(activity, Class::Client);
            settled.inspect_err(|_| self.is_closing = true)?;
            self.permit = self.newcomer.take().map(|it| it.permit.into_session());
        }
        Ok(())
    }

    pub fn is_settled(&self) -> bool {
        self.permit.is_some()
    }

    pub fn address(&self) -> String {
        self.remote.address().map(|it| it.to_string()).unwrap_or_default()
    }

    pub fn note_foreign(&self) {
        self.remote.deny(Denied::Forbidden("HTTP or another protocol on the Redis port".into()));
    }

    /// Whether commands are atomic and ordered only for each key.
    pub fn batches(&self) -> bool {
        self.handle.config.cluster.redis_multi == Some(RedisMulti::Batch)
    }

    pub fn window(&self) -> usize {
        WINDOW.min(self.handle.config.cluster.limits.in_flight.div_ceil(4))
    }

    /// Above this many bytes of unread replies, commands wait. It is generous because many clients
    /// send a whole pipeline before they read.
    pub fn unread_limit(&self) -> usize {
        match self.caller {
            Some(_) => self.handle.open.memory.limit / 16,
            None => UNAUTHENTICATED.request_bytes,
        }
    }

    pub fn limits(&self) -> Limits {
        if self.caller.is_none() {
            return UNAUTHENTICATED;
        }
        let argument_bytes = self.handle.config.cluster.limits.value_bytes.max(64 << 10);
        // `SET IFEQ` has two values.
        let request_bytes = (3 * argument_bytes).max(16 << 20);
        Limits { arguments: 1 << 18, argument_bytes, request_bytes, discards: true }
    }

    pub fn too_large(&self, Excess { limit, found, allowed }: Excess) -> Error {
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
                self.handle.config.cluster.limits.value_bytes
            ),
            Limit::RequestBytes => format!(
                "the request has at least {found} bytes; allowed: at most {allowed} (the larger \
                 of 16 MiB and three times `limits.value_bytes`)"
            ),
        })
    }
}
