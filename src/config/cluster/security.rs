//! The settings of TLS and access control. They name files, and hold no secrets themselves.

use crate::ClusterConfig;
use crate::address::is_name;
use quorate_schema::OutOfRange;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

/// PEM files, relative to the node's file. `{id}` in a path stands for the node's id.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Tls {
    /// The CA certificates that sign those of nodes and users: a file, or a folder with files
    /// `*.ca.crt`.
    pub ca: PathBuf,
    /// This node's certificate, followed by any intermediate ones. `{id}` stands for its id.
    pub certificate: PathBuf,
    /// This node's private key. `{id}` stands for its id.
    pub key: PathBuf,
    /// `allow` and `prefer` are the steps by which a running cluster reaches `require`.
    #[serde(default)]
    pub mode: TlsMode,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum TlsMode {
    /// Accept TLS and plaintext; connect to peers in plaintext.
    Allow,
    /// Accept TLS and plaintext; connect to peers with TLS.
    Prefer,
    /// Serve only probes and static files in plaintext.
    #[default]
    Require,
}

impl Tls {
    /// Requires TLS, with the files that `quorate certs` writes to `folder`.
    pub fn in_folder(folder: &Path) -> Tls {
        let [ca, certificate, key] = ["ca.crt", "n{id}.crt", "n{id}.key"].map(|it| folder.join(it));
        Tls { ca, certificate, key, mode: TlsMode::Require }
    }
}

impl ClusterConfig {
    /// Makes the relative paths of `tls` and `users` start at `folder`.
    pub(crate) fn resolve_paths(&mut self, folder: &Path) {
        let tls = self.tls.iter_mut().flat_map(|it| [&mut it.ca, &mut it.certificate, &mut it.key]);
        tls.chain(&mut self.users).for_each(|path| *path = folder.join(&*path));
    }

    pub(crate) fn check_users(&self) -> Result<(), OutOfRange> {
        let requires_tls = self.tls.as_ref().is_some_and(|tls| tls.mode == TlsMode::Require);
        let Some(users) = self.users.as_ref().filter(|_| !requires_tls) else { return Ok(()) };
        let allowed = "only with `cluster.tls` in mode `require`: otherwise anyone can bypass the \
                       roles by connecting as a peer";
        Err(OutOfRange::new("cluster.users", users.display(), allowed))
    }

    pub(crate) fn check_http_hosts(&self) -> Result<(), OutOfRange> {
        let bad = self.http_hosts.iter().enumerate().find(|(_, name)| !is_name(name));
        let Some((index, name)) = bad else { return Ok(()) };
        let allowed = "a DNS name without a port, such as kv.example.com";
        Err(OutOfRange::new(format!("cluster.http_hosts[{index}]"), name, allowed))
    }

    /// Whether nothing but the account that runs the node says who may use it.
    pub fn is_private(&self) -> bool {
        self.users.is_none() && !self.trusted_network
    }
}
