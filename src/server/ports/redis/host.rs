//! Gives a Redis connection its user, its slot and its memory.

use crate::access::{Caller, Denied, Remote};
use crate::budget::{Activity, Class, FEW_REPLIES_BYTES, Permit, Room, SMALL_BYTES};
use crate::node::handle::NodeHandle;
use crate::system::process::Process;
use quorate_api::{Failure, Request};
use quorate_redis::{Budget, Error, Host, Prefix, Session};
use quorate_security::{Role, Stream};
use std::fmt::Arguments;
use std::sync::Arc;
use tokio::sync::oneshot;

/// The slot of a connection before its first authenticated command. A newer one may take it.
pub struct Newcomer {
    pub permit: Permit,
    pub activity: Arc<Activity>,
    /// Dropping it ends the task that waits for an eviction.
    pub _watched: oneshot::Sender<()>,
}

struct Admitted {
    node: Arc<NodeHandle>,
    remote: Remote,
    is_encrypted: bool,
    newcomer: Option<Newcomer>,
    _permit: Option<Permit>,
}

pub fn session(node: Arc<NodeHandle>, stream: &Stream, newcomer: Newcomer) -> Session {
    let remote = Remote::of(stream, &node.security);
    let needs_no_token = !node.security.has_users() || stream.subject().is_some();
    let caller = needs_no_token.then(|| remote.authenticate(&node.security, None).ok());
    let budget = Budget {
        granted_bytes: FEW_REPLIES_BYTES,
        share_bytes: node.open.memory.share_bytes(),
        // It is generous because many clients send a whole pipeline before they read.
        unread_bytes: node.open.memory.limit / 16,
        small_bytes: SMALL_BYTES,
    };
    let (id, config) = (newcomer.activity.serial, Arc::clone(&node.config));
    let is_encrypted = stream.is_encrypted();
    let host = Admitted { node, remote, is_encrypted, newcomer: Some(newcomer), _permit: None };
    Session::new(id, config, budget, Box::new(host), caller.flatten().map(|it| it as _))
}

impl Admitted {
    fn unauthenticated(&self, usual: Error) -> Error {
        if let Err(denied) = self.remote.check_account() {
            return denied.into();
        }
        let plaintext = "this node requires TLS; use rediss:// or `redis-cli --tls`";
        if self.is_encrypted { usual } else { Prefix::NoAuth.with(plaintext) }
    }
}

impl Host for Admitted {
    fn has_users(&self) -> bool {
        self.node.security.has_users()
    }

    fn log_in(&self, user: &[u8], token: &str) -> Result<Arc<dyn quorate_redis::Caller>, Error> {
        let wrong =
            || Prefix::WrongPass.with("invalid username-password pair or user is disabled.");
        let caller = self.remote.authenticate(&self.node.security, Some(token));
        let caller = caller.map_err(|_| self.unauthenticated(wrong()))?;
        if user != b"default" && caller.user().is_none_or(|it| it.as_bytes() != user) {
            self.remote.deny(Denied::Unauthenticated("the token is not that of the named user"));
            return Err(wrong());
        }
        Ok(caller)
    }

    fn refuse_anonymous(&self) -> Error {
        let early = Denied::Unauthenticated("a Redis command before AUTH");
        self.remote.deny(self.remote.check_account().err().unwrap_or(early));
        self.unauthenticated(Prefix::NoAuth.with("Authentication required."))
    }

    fn note_foreign(&self) {
        self.remote.deny(Denied::Forbidden("HTTP or another protocol on the Redis port".into()));
    }

    fn settle(&mut self) -> Result<(), Error> {
        if let Some(Newcomer { activity, .. }) = &self.newcomer {
            self.node.slots.settle(activity, Class::Client)?;
            self._permit = self.newcomer.take().map(|it| it.permit.into_session());
        }
        Ok(())
    }

    fn address(&self) -> String {
        self.remote.address().map(|it| it.to_string()).unwrap_or_default()
    }

    fn why_closed(&self) -> String {
        self.node.shared.why_closed()
    }

    fn allows_more(&self, held: usize) -> bool {
        self.node.open.memory.allows_more(Room::Redis, held)
    }

    fn reserve(&self, bytes: usize) -> Result<Option<Box<dyn Send>>, Failure> {
        Ok(self.node.bodies.take(bytes)?.map(|it| Box::new(it) as _))
    }

    fn memory_use(&self) -> (Option<u64>, Option<u64>) {
        let process = Process::read();
        (process.allocated_bytes, process.resident_bytes)
    }
}

impl quorate_redis::Caller for Caller {
    fn check_login(&self) -> Result<(), Error> {
        Ok(Caller::check_login(self)?)
    }

    fn check_key(&self, role: Role, key: &[u8]) -> Result<(), Error> {
        Ok(Caller::check_key(self, role, key)?)
    }

    fn check_request(&self, request: &Request) -> Result<(), Error> {
        Ok(Caller::check_request(self, request)?)
    }

    fn check_admin_of(&self, prefix: &[u8], action: Arguments) -> Result<(), Error> {
        Ok(Caller::check_admin_of(self, prefix, action)?)
    }

    fn may(&self, role: Role, key: &[u8]) -> bool {
        Caller::may(self, role, key)
    }

    fn user(&self) -> Option<String> {
        Caller::user(self)
    }
}

impl From<Denied> for Error {
    fn from(denied: Denied) -> Error {
        match denied {
            Denied::Unauthenticated(_) => Prefix::NoAuth.with(denied.to_string()),
            Denied::Forbidden(_) | Denied::NoRule => Prefix::NoPerm.with(denied.to_string()),
            // Clients recognise this text.
            Denied::Full(_) => Error::new("max number of clients reached"),
        }
    }
}
