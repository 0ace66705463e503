//! TLS, certificates, tokens and roles, shared by nodes, clients and the laboratory.
//!
//! ```text
//!   Authority ─issues─► Credentials ─┬─► Connector ─┐
//!                                    └─► Acceptor ──┴─► Stream ─► Subject ─┐
//!                                                       token ─► TokenHash ┴─► Users ─► Role
//! ```
//!
//! # Invariants
//!
//! * A certificate is verified by the node or user that it names, never by an address.
//! * A token is sent only over TLS, and stored only as a hash.
//! * No error message and no `Debug` output contains a token or a private key.
//! * TLS sessions are not resumed, so every connection verifies its certificates.
//!
//! # Caveats
//!
//! A CA's revocation lists are not read, and an open connection outlives the expiry of its
//! certificates.

mod acceptor;
mod authority;
mod connector;
mod credentials;
mod expiry;
mod fingerprint;
mod stream;
mod subject;
#[cfg(test)]
mod tests;
mod token;
mod trust;
mod user_entry;
mod users;

pub use acceptor::Acceptor;
pub use authority::Authority;
pub use connector::Connector;
pub use credentials::{Credentials, provider};
pub use expiry::Timestamp;
pub use fingerprint::Fingerprint;
pub use quorate_api::cluster::Secret;
pub use stream::Stream;
pub use subject::{ANY_NODE, Subject, UserName};
pub use token::{TokenHash, new_token};
pub use trust::read_cas;
pub use users::{Grant, Role, User, Users};

use quorate_schema::text::read_file;
use std::fmt::Display;
use std::path::Path;

/// Why a certificate, key, token or users file cannot be used.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{0}")]
pub struct SecurityError(String);

impl SecurityError {
    /// Prefixes the message with the file or setting that it is about.
    pub fn at(place: impl Display, cause: impl Display) -> SecurityError {
        SecurityError(format!("{place}: {cause}"))
    }
}

/// Reads a text file without its byte order marks.
///
/// # Errors
/// If the file cannot be read, is not text, or has more than 16 MiB.
pub fn read_text(path: &Path) -> Result<String, SecurityError> {
    let text = read_file(path).map_err(|it| SecurityError::at(path.display(), it))?;
    // Concatenated PEM files can have several marks.
    Ok(text.replace("\n\u{feff}", "\n"))
}
