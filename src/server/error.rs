//! Why a node does not start, or has ended.

use quorate_config::Address;
use quorate_engine::EngineError;
use quorate_folder::FolderError;
use quorate_protocol::BadSettings;
use quorate_security::SecurityError;
use quorate_strategies::guard::Breach;
use std::io;

#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    #[error("cannot listen on {address} ({what} of this node): {source}{}", hint(source))]
    Bind { address: Address, what: &'static str, source: io::Error },
    #[error(
        "this node has no users, so anyone who reaches {address} would have full access. Either \
         set `cluster.tls` and `cluster.users` (see `quorate certs` and \
         docs/operate/security.md), or, if all who can reach it are trusted, set \
         `cluster.trusted_network: true`"
    )]
    Unprotected { address: Address },
    #[error(
        "this node has no users, and cannot learn which account has connected, so every local \
         account would have full access. On Linux, allow it netlink sockets (for systemd, add \
         `AF_NETLINK` to `RestrictAddressFamilies`). Otherwise set `cluster.tls` and \
         `cluster.users`, or, if all accounts are trusted, `cluster.trusted_network: true`"
    )]
    UnknownAccounts,
    #[error(transparent)]
    Settings(#[from] BadSettings),
    #[error(transparent)]
    Folder(#[from] FolderError),
    #[error(transparent)]
    Security(#[from] SecurityError),
    #[error("cannot join the cluster: {0}")]
    Join(String),
    #[error("{0}")]
    Strategy(String),
    #[error("cannot start: {0}")]
    Threads(io::Error),
    #[error("{what} ended: {reason}")]
    Ended { what: &'static str, reason: String },
}

impl From<EngineError> for ServeError {
    fn from(error: EngineError) -> ServeError {
        ServeError::Folder(error.into())
    }
}

impl From<Breach> for ServeError {
    fn from(breach: Breach) -> ServeError {
        ServeError::Strategy(breach.to_string())
    }
}

/// What helps where the address is not of this machine.
fn hint(source: &io::Error) -> &'static str {
    match source.kind() {
        io::ErrorKind::AddrInUse | io::ErrorKind::PermissionDenied => "",
        _ => {
            "; if others reach this node at an address that its machine does not have, set `listen`"
        }
    }
}
