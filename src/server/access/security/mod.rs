//! A node's certificates and users, which can be replaced while it runs.

mod watcher;

pub(crate) use watcher::watch;

use arc_swap::ArcSwap;
use parking_lot::Mutex;
use quorate_config::{NodeConfig, Tls, TlsMode};
use quorate_security::{
    Acceptor, Connector, Credentials, SecurityError, Subject, Timestamp, Users,
};
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// A node warns so long before a certificate expires. Tools that renew one of 90 days after two
/// thirds of its life stay clear of that.
const WARNING_DAYS: u16 = 21;

/// Who may use a node: the contents of the files that `cluster.tls` and `cluster.users` name.
#[derive(Default)]
pub struct Security {
    tls: Option<(NodeId, Tls)>,
    users: Option<PathBuf>,
    /// Only the node's own account and root may connect.
    is_private: bool,
    /// The nodes that have left the cluster. Their certificates no longer count.
    removed: ArcSwap<BTreeSet<NodeId>>,
    loaded_tls: ArcSwap<LoadedTls>,
    loaded_users: ArcSwap<Users>,
    /// Held from reading files until their contents are in use, so that old ones never win.
    reloading: Mutex<()>,
    /// Why the present files of a part are not in use.
    failures: Mutex<BTreeMap<Part, String>>,
}

/// Files that are replaced together.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    Certificates,
    Users,
}

#[derive(Default)]
struct LoadedTls {
    acceptor: Acceptor,
    connector: Connector,
    expiries: Vec<Expiry>,
}

#[derive(Clone)]
pub(crate) struct Expiry {
    /// `node` or `ca`.
    pub of: &'static str,
    pub time: Timestamp,
}

/// For the metrics.
pub(crate) struct Status {
    pub expiries: Vec<Expiry>,
    pub failures: Vec<String>,
}

impl Security {
    /// Reads and verifies the files.
    ///
    /// # Errors
    /// If one is invalid, or if the certificate has expired or belongs to another node.
    pub fn load(config: &NodeConfig) -> Result<Arc<Security>, SecurityError> {
        let tls = config.cluster.tls.clone().map(|tls| (config.id, tls));
        let (users, is_private) = (config.cluster.users.clone(), config.cluster.is_private());
        let security = Security { tls, users, is_private, ..Security::default() };
        security.reload()?;
        Ok(Arc::new(security))
    }

    /// Reads the same files again, as a running node does by itself when they change. Certificates
    /// apply to new connections, and users to every following request.
    ///
    /// # Errors
    /// As for [`Security::load`]. Nothing changes then.
    pub fn reload(&self) -> Result<(), SecurityError> {
        let _turn = self.reloading.lock();
        let (tls, users) = (self.read_tls()?, self.read_users()?);
        self.loaded_tls.store(Arc::new(tls));
        self.loaded_users.store(Arc::new(users));
        self.failures.lock().clear();
        Ok(())
    }

    fn read_tls(&self) -> Result<LoadedTls, SecurityError> {
        let Some((id, tls)) = &self.tls else { return Ok(LoadedTls::default()) };
        let [ca, chain, key] = tls_files(*id, tls);
        let own = Credentials::load(&ca)?.with_certificate(&chain, &key)?;
        own.verify(&Subject::Node(*id)).map_err(|it| SecurityError::at(chain.display(), it))?;
        let connects = tls.mode != TlsMode::Allow;
        let times = [("node", own.certificate_expiry()), ("ca", own.ca_expiry())].into_iter();
        Ok(LoadedTls {
            acceptor: Acceptor::new(&own)?,
            connector: if connects { Connector::new(&own)? } else { Connector::default() },
            expiries: times.filter_map(|(of, time)| Some(Expiry { of, time: time? })).collect(),
        })
    }

    fn read_users(&self) -> Result<Users, SecurityError> {
        self.users.as_deref().map_or(Ok(Users::default()), Users::load)
    }

    /// Certificates that expire soon, and changed files that cannot be used. Each is a sentence
    /// about the node, without its subject.
    pub fn warnings(&self) -> Vec<String> {
        let failures = self.status().failures.into_iter();
        let failures = failures
            .map(|why| format!("keeps its previous credentials, and would not start again: {why}"));
        self.expiry_warnings(Timestamp::now()).into_iter().chain(failures).collect()
    }

    fn expiry_warnings(&self, now: Timestamp) -> Vec<String> {
        let warning = |Expiry { of, time }: &Expiry| {
            let what = if *of == "ca" { "a CA certificate" } else { "a certificate" };
            let verb = if *time < now { "expired" } else { "expires" };
            let is_soon = *time < now.after_days(WARNING_DAYS);
            is_soon
                .then(|| format!("has {what} that {verb} at {time}; see docs/operate/security.md"))
        };
        self.loaded_tls.load().expiries.iter().filter_map(warning).collect()
    }

    /// Whether no client can connect any more.
    pub(crate) fn has_expired(&self) -> bool {
        let now = Timestamp::now();
        self.requires_tls() && self.loaded_tls.load().expiries.iter().any(|it| it.time < now)
    }

    pub(crate) fn status(&self) -> Status {
        let failures = self.failures.lock().values().cloned().collect();
        Status { expiries: self.loaded_tls.load().expiries.clone(), failures }
    }

    /// Whether these are the files that `config` names.
    pub(crate) fn belongs_to(&self, config: &NodeConfig) -> bool {
        self.users == config.cluster.users
            && self.is_private == config.cluster.is_private()
            && self.tls == config.cluster.tls.clone().map(|tls| (config.id, tls))
    }

    /// For connections to other nodes.
    pub(crate) fn connector(&self) -> Connector {
        self.loaded_tls.load().connector.clone()
    }

    pub(crate) fn acceptor(&self) -> Acceptor {
        self.loaded_tls.load().acceptor.clone()
    }

    pub(crate) fn has_tls(&self) -> bool {
        self.tls.is_some()
    }

    pub(crate) fn requires_tls(&self) -> bool {
        self.has_users() || self.tls.as_ref().is_some_and(|(_, tls)| tls.mode == TlsMode::Require)
    }

    pub(crate) fn has_users(&self) -> bool {
        self.users.is_some()
    }

    pub(crate) fn is_private(&self) -> bool {
        self.is_private
    }

    pub(crate) fn set_removed(&self, removed: BTreeSet<NodeId>) {
        self.removed.store(Arc::new(removed));
    }

    pub(crate) fn has_left(&self, id: NodeId) -> bool {
        self.removed.load().contains(&id)
    }

    pub(crate) fn with_users<T>(&self, read: impl FnOnce(&Users) -> T) -> T {
        read(&self.loaded_users.load())
    }
}

fn tls_files(id: NodeId, tls: &Tls) -> [PathBuf; 3] {
    [&tls.ca, &tls.certificate, &tls.key].map(|it| expand(it, id))
}

fn expand(path: &Path, id: NodeId) -> PathBuf {
    path.to_str().map_or(path.into(), |text| text.replace("{id}", &id.0.to_string()).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_expired_certificate_counts_only_where_clients_need_it() {
        let (past, future) = (Timestamp::from_unix_s(0), Timestamp::now().after_days(1));
        for (users, time, has_expired) in
            [(true, past, true), (true, future, false), (false, past, false)]
        {
            let security = Security { users: users.then(PathBuf::new), ..Security::default() };
            let expiries = vec![Expiry { of: "node", time: future }, Expiry { of: "ca", time }];
            security.loaded_tls.store(Arc::new(LoadedTls { expiries, ..LoadedTls::default() }));
            assert_eq!(security.has_expired(), has_expired, "{users} {time}");
        }
    }
}
