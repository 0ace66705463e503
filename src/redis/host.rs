//! What a connection needs of the server that has its socket.
//!
//! What each command asks for is plain data, in a [`Budget`]. The exceptions are the checks of its
//! [`Caller`], which must see a reload of the users at once.

use crate::resp::error::Error;
use quorate_api::{Failure, Request};
use quorate_security::Role;
use std::fmt::Arguments;
use std::sync::Arc;

/// The server's side of one connection.
pub trait Host: Send {
    fn has_users(&self) -> bool;

    /// The user `default` stands for the owner of the token.
    fn log_in(&self, user: &[u8], token: &str) -> Result<Arc<dyn Caller>, Error>;

    /// Logs a command without a caller, and gives its error.
    fn refuse_anonymous(&self) -> Error;

    /// Logs that the client speaks another protocol.
    fn note_foreign(&self);

    /// Counts the connection against the limit for clients.
    fn settle(&mut self) -> Result<(), Error>;

    /// Of the client.
    fn address(&self) -> String;

    /// Why the node takes no requests yet.
    fn why_closed(&self) -> String;

    /// Whether a connection that holds so many bytes of replies may get more.
    fn allows_more(&self, held: usize) -> bool;

    /// Counts the bytes of a growing reply until the result is dropped.
    fn reserve(&self, bytes: usize) -> Result<Option<Box<dyn Send>>, Failure>;

    /// The allocated and the resident bytes of the process, as far as they are known.
    fn memory_use(&self) -> (Option<u64>, Option<u64>);
}

/// An authenticated client. Its checks log what they refuse.
pub trait Caller: Send + Sync {
    /// Fails once its credentials are withdrawn.
    fn check_login(&self) -> Result<(), Error>;

    fn check_key(&self, role: Role, key: &[u8]) -> Result<(), Error>;

    fn check_request(&self, request: &Request) -> Result<(), Error>;

    /// Also logs an action that is allowed.
    fn check_admin_of(&self, prefix: &[u8], action: Arguments) -> Result<(), Error>;

    /// For what is left out of a reply, not refused.
    fn may(&self, role: Role, key: &[u8]) -> bool;

    /// None: a node, or anyone if access control is off.
    fn user(&self) -> Option<String>;
}

/// The memory that one connection may hold.
#[derive(Clone, Copy)]
pub struct Budget {
    /// Of replies, without asking [`Host::allows_more`].
    pub granted_bytes: usize,
    /// Of one reply.
    pub share_bytes: usize,
    /// Above this many bytes of unread replies, commands wait.
    pub unread_bytes: usize,
    /// A request up to this size is never abandoned.
    pub small_bytes: usize,
}
