//! Authenticates and authorizes the callers of every API.
//!
//! ```text
//!   connection ─► Remote ─┬─ as a peer ─► the node id that its frames must carry
//!                         └─ + token ───► Caller ─┬─► check: a route, an RPC or an `Ask`
//!                                                 └─► check_request: each key
//! ```
//!
//! `rules` says what each of them needs. Anything without a rule is refused. A node without users
//! asks for no credentials, so it keeps out other accounts, and web `pages`, by other means.

mod audit;
mod pages;
pub mod rules;
pub mod security;
mod splits;
#[cfg(test)]
mod tests;

pub use audit::note_denial;
use axum::http::{HeaderMap, header};
use quorate_api::cluster::Hello;
use quorate_api::trace::Trace;
use quorate_api::{Failure, Request};
use quorate_config::NodeConfig;
use quorate_security::{Fingerprint, Role, Stream, Subject, TokenHash, User, UserName, Users};
use quorate_strategies::{Choice, NodeId, Partitioning};
use quorate_wire::{Ask, StatusReply};
use rules::Rule;
use security::Security;
use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

const PLAINTEXT: &str = "this node requires TLS; use https:// or `--tls-ca`";
const MISSING: &str = "send a bearer token or a client certificate";
const BROWSER: &str = "a browser must send a bearer token";
const EXPIRED: &str = "the token has expired";
const UNKNOWN: &str = "the token or user is unknown or has been revoked";
const REVOKED: &str = "the certificate was revoked when its user was removed; issue a new one with \
                       `quorate certs DIR --user NAME --renew`, or see `quorate users allow`";
const OTHER_ACCOUNT: &str = "this node has no users, so it serves only its own account and root, \
                             if they wait for their first reply; set `cluster.users`, or \
                             `cluster.trusted_network: true` to serve every account";

/// Why a request is not served. It has had no effect.
#[derive(Clone, Debug, thiserror::Error)]
pub enum Denied {
    #[error("not authenticated: {0}")]
    Unauthenticated(&'static str),
    #[error("permission denied: {0}")]
    Forbidden(String),
    #[error("no such method")]
    NoRule,
    /// The connection budget is used up.
    #[error("{0}")]
    Full(String),
}

/// The other end of a connection, as far as its handshake tells.
#[derive(Clone, Default)]
pub struct Remote {
    address: Option<SocketAddr>,
    is_encrypted: bool,
    subject: Option<Subject>,
    certificate: Option<Fingerprint>,
    /// Another account, at a node that serves only its own.
    is_stranger: bool,
}

/// An authenticated client or node.
pub struct Caller {
    remote: Remote,
    /// None: a node, or anyone if access control is off.
    login: Option<Login>,
    /// A node, which counts until it leaves the cluster.
    node: Option<(Arc<Security>, NodeId)>,
    /// Whether its first refused and first allowed record were logged. A restore sends millions.
    is_audited: [AtomicBool; 2],
}

/// Looked up for every request, so that a reload also applies to open sessions.
struct Login {
    security: Arc<Security>,
    name: UserName,
    proof: Proof,
}

enum Proof {
    Token(TokenHash),
    Certificate(Fingerprint),
}

impl Login {
    /// Its entry in the present users file, or why it no longer counts.
    fn user<'a>(&self, all: &'a Users) -> Result<&'a User, &'static str> {
        let user = all.users.get(&self.name).ok_or(UNKNOWN)?;
        match &self.proof {
            Proof::Token(token) if !user.tokens.contains(token) => Err(UNKNOWN),
            Proof::Token(token) if user.has_expired(token) => Err(EXPIRED),
            Proof::Certificate(it) if !all.allows(&self.name, it) => Err(REVOKED),
            _ => Ok(user),
        }
    }
}

impl Remote {
    pub fn of(stream: &Stream, security: &Security) -> Remote {
        let tcp = stream.tcp();
        Remote {
            address: tcp.peer_addr().ok(),
            is_encrypted: stream.is_encrypted(),
            subject: stream.subject(),
            certificate: stream.fingerprint(),
            is_stranger: security.is_private()
                && quorate_platform::is_other_account(tcp.peer_addr(), tcp.local_addr()),
        }
    }

    pub fn check_account(&self) -> Result<(), Denied> {
        if self.is_stranger { Err(Denied::Forbidden(OTHER_ACCOUNT.into())) } else { Ok(()) }
    }

    /// The only sender that a peer link may claim. None: any, since the link is plaintext.
    pub fn as_peer(&self, security: &Security) -> Result<Option<NodeId>, Denied> {
        self.check_account()?;
        match self.subject {
            Some(Subject::Node(id)) => Ok(Some(id)),
            _ if !self.is_encrypted && !security.requires_tls() => Ok(None),
            _ => Err(Denied::Forbidden("a peer link needs TLS with a node certificate".into())),
        }
    }

    /// A token takes precedence over a certificate, which may be that of a proxy.
    pub fn authenticate(
        &self,
        security: &Arc<Security>,
        token: Option<&str>,
    ) -> Result<Arc<Caller>, Denied> {
        self.check_account().map_err(|it| self.deny(it))?;
        let refuse = |why| self.deny(Denied::Unauthenticated(why));
        if security.requires_tls() && !self.is_encrypted {
            return Err(refuse(PLAINTEXT));
        }
        if !security.has_users() {
            return Ok(Caller::new(self).into());
        }
        let (name, proof) = match (token.map(TokenHash::of), &self.subject, self.certificate) {
            (Some(token), ..) => {
                let name = security.with_users(|it| it.owner_of(&token).cloned());
                (name.ok_or_else(|| refuse(UNKNOWN))?, Proof::Token(token))
            }
            (None, Some(Subject::User(name)), Some(it)) => (name.clone(), Proof::Certificate(it)),
            (None, Some(Subject::Node(id)), _) => {
                let node = Some((Arc::clone(security), *id));
                return Ok(Caller { node, ..Caller::new(self) }.into());
            }
            (None, ..) => return Err(refuse(MISSING)),
        };
        let login = Login { security: Arc::clone(security), name, proof };
        security.with_users(|all| login.user(all).map(drop)).map_err(|why| {
            let denied = Denied::Unauthenticated(why);
            note_denial(self.address, &format_args!("{denied} (user {})", login.name));
            denied
        })?;
        Ok(Caller { login: Some(login), ..Caller::new(self) }.into())
    }

    /// The same for HTTP and gRPC. A browser presents its certificate on behalf of any page, even
    /// one that is stored as a value, so there only a token counts.
    pub fn authenticate_request(
        &self,
        security: &Arc<Security>,
        config: &NodeConfig,
        rule: Option<Rule>,
        headers: &HeaderMap,
    ) -> Result<Arc<Caller>, Denied> {
        if !security.has_users() {
            let is_monitor = rule == Some(Rule::Metrics);
            pages::check_origin(headers).map_err(|it| self.deny(it))?;
            // With TLS, the browser has verified the name.
            if !(self.is_encrypted || is_monitor && config.cluster.trusted_network) {
                pages::check_host(headers, config).map_err(|it| self.deny(it))?;
            }
            let is_stranger = self.is_stranger && !is_monitor;
            return Remote { is_stranger, ..self.clone() }.authenticate(security, None);
        }
        let token = bearer(headers);
        let is_browser = || ["origin", "sec-fetch-site"].iter().any(|it| headers.contains_key(*it));
        if self.subject.is_some() && token.is_none() && is_browser() {
            return Err(self.deny(Denied::Unauthenticated(BROWSER)));
        }
        self.authenticate(security, token)
    }

    pub fn address(&self) -> Option<SocketAddr> {
        self.address
    }

    pub fn deny(&self, denied: Denied) -> Denied {
        note_denial(self.address, &denied);
        denied
    }
}

/// The refusal of a node's certificate.
pub fn has_left(id: NodeId) -> Denied {
    Denied::Forbidden(format!(
        "{id} has left the cluster, so its certificate no longer counts; give a new node another \
         `id`, and a client the credentials of a user"
    ))
}

/// The token of an HTTP or gRPC request. A malformed header yields one that no user has.
fn bearer(headers: &HeaderMap) -> Option<&str> {
    let parts = headers.get(header::AUTHORIZATION)?.to_str().unwrap_or_default().split_once(' ');
    let parts = parts.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"));
    Some(parts.map_or("", |(_, token)| token.trim()))
}

impl Caller {
    fn new(remote: &Remote) -> Caller {
        Caller { remote: remote.clone(), login: None, node: None, is_audited: Default::default() }
    }

    #[cfg(test)]
    pub fn unrestricted() -> Arc<Caller> {
        Caller::new(&Remote::default()).into()
    }

    /// Fails once its credentials are withdrawn.
    pub fn check_login(&self) -> Result<(), Denied> {
        let known = self.login.as_ref().map_or_else(
            || self.check_node(),
            |login| {
                let known = login.security.with_users(|all| login.user(all).map(drop));
                known.map_err(Denied::Unauthenticated)
            },
        );
        known.map_err(|denied| self.remote.deny(denied))
    }

    fn check_node(&self) -> Result<(), Denied> {
        match &self.node {
            Some((security, id)) if security.has_left(*id) => Err(has_left(*id)),
            _ => Ok(()),
        }
    }

    /// Every decision on a role is made here.
    fn require(&self, role: Role, key: &[u8]) -> Result<(), Denied> {
        let Some(login @ Login { security, name, .. }) = &self.login else {
            return self.check_node();
        };
        security.with_users(|all| {
            if login.user(all).map_err(Denied::Unauthenticated)?.has(role, key) {
                return Ok(());
            }
            let scope = if key.is_empty() { "all keys" } else { "this key or prefix" };
            Err(Denied::Forbidden(format!("user {name} lacks the role {role} for {scope}")))
        })
    }

    /// Checks the rule of a route or an RPC, and logs admin actions.
    pub fn check(&self, rule: Rule, action: fmt::Arguments) -> Result<(), Denied> {
        match rule {
            Rule::Probe | Rule::Static => return Ok(()),
            Rule::Metrics | Rule::User | Rule::Keys => return self.check_login(),
            Rule::AdminQuery if self.node.is_some() => return Ok(()),
            Rule::AdminQuery | Rule::Admin => {}
        }
        let result = self.require(Role::Admin, b"");
        if rule == Rule::Admin || result.is_err() {
            audit::note_action(self, action, result.is_ok());
        }
        result
    }

    pub fn check_ask(&self, ask: &Ask) -> Result<(), Denied> {
        self.check(rules::of_ask(ask), format_args!("{}", audit::describe(ask)))
    }

    /// None: a node, or anyone if access control is off.
    pub fn user(&self) -> Option<String> {
        self.login.as_ref().map(|login| login.name.to_string())
    }

    /// None: it needs no role.
    pub fn admin_prefixes(&self) -> Option<Vec<String>> {
        self.prefixes(Role::Admin)
    }

    fn prefixes(&self, role: Role) -> Option<Vec<String>> {
        let Login { security, name, .. } = self.login.as_ref()?;
        Some(security.with_users(|all| {
            let grants = all.users.get(name).into_iter().flat_map(|user| &user.grants);
            grants.filter(|it| it.role >= role).map(|it| it.prefix.clone()).collect()
        }))
    }

    /// For what is left out of a reply, not refused.
    pub fn may(&self, role: Role, key: &[u8]) -> bool {
        self.require(role, key).is_ok()
    }

    /// Checks and logs an admin's action on the keys with a prefix.
    pub fn check_admin_of(&self, prefix: &[u8], action: fmt::Arguments) -> Result<(), Denied> {
        let result = self.require(Role::Admin, prefix);
        audit::note_action(self, action, result.is_ok());
        result
    }

    pub fn check_key(&self, role: Role, key: &[u8]) -> Result<(), Denied> {
        self.require(role, key).map_err(|denied| self.remote.deny(denied))
    }

    pub fn check_request(&self, request: &Request) -> Result<(), Denied> {
        let (role, key) = rules::of_request(request);
        let result = self.check_key(role, key);
        if role == Role::Admin && !self.is_audited[usize::from(result.is_ok())].swap(true, Relaxed)
        {
            audit::note_action(self, format_args!("restore records"), result.is_ok());
        }
        result
    }

    /// Removes the names of keys that the caller may not read.
    pub fn redact(&self, mut status: StatusReply) -> StatusReply {
        status.hot_keys.retain(|hot| self.require(Role::Read, &hot.key).is_ok());
        let partitioning = serde_json::from_str(&status.partitioning).ok();
        if let Some(shown) = partitioning.and_then(|it| self.hide_splits(&it)) {
            status.partitioning = quorate_api::cluster::portable_partitioning(&shown).to_string();
        }
        status
    }

    /// The same for a node's greeting.
    pub fn redact_hello(&self, mut hello: Hello) -> Hello {
        hello.node.iter_mut().for_each(|it| self.redact_traces(&mut it.slow_requests));
        if let Some(settings) = hello.agreement.as_mut().map(|it| &mut it.settings)
            && let Some(shown) = self.hide_splits(&settings.partitioning)
        {
            settings.partitioning = shown;
        }
        if let Some(it) = hello.agreement.as_mut().filter(|it| self.must_not_see_tokens(it)) {
            (it.placement, it.next_placement) = Default::default();
            hello.node.iter_mut().for_each(|it| it.hides_placement = true);
        }
        hello
    }

    /// Whether ranges may end at the ordered tokens of keys that the caller may not read. Its
    /// client then routes as before the first rebalance, and any node serves it.
    pub fn must_not_see_tokens(&self, agreement: &quorate_api::cluster::Agreement) -> bool {
        (!agreement.placement.is_empty() || agreement.next_placement.is_some())
            && self.require(Role::Read, b"").is_err()
            && agreement.settings.partitioning.build().is_ordered()
    }

    fn hide_splits(&self, partitioning: &Choice<Partitioning>) -> Option<Choice<Partitioning>> {
        splits::hidden(partitioning, &self.prefixes(Role::Read)?)
    }

    /// The same for a slow log.
    pub fn redact_traces(&self, traces: &mut [Trace]) {
        for trace in traces {
            trace.key.take_if(|key| self.require(Role::Read, key).is_err());
        }
    }
}

/// For sessions. Clients of every release treat `Invalid` as not done, and do not retry it.
impl From<Denied> for Failure {
    fn from(denied: Denied) -> Failure {
        Failure::Invalid(denied.to_string())
    }
}

impl From<Denied> for tonic::Status {
    fn from(denied: Denied) -> tonic::Status {
        let code = match denied {
            Denied::Unauthenticated(_) => tonic::Code::Unauthenticated,
            Denied::Forbidden(_) => tonic::Code::PermissionDenied,
            Denied::NoRule => tonic::Code::Unimplemented,
            Denied::Full(_) => tonic::Code::Unavailable,
        };
        tonic::Status::new(code, denied.to_string())
    }
}

impl From<Denied> for std::io::Error {
    fn from(denied: Denied) -> std::io::Error {
        std::io::Error::other(denied)
    }
}
