//! Finds the protocol, the resolver and the defaults of a key.

mod creation;
mod wishes;

pub(crate) use creation::{PROGRESS_PREFIX, Verification};
pub(crate) use wishes::Wishes;

use crate::key_protocol::KeyProtocol;
use crate::storage::{self, SYSTEM_PREFIX};
use crate::{Effect, Node, Now};
use quorate_api::Failure;
use quorate_api::cluster::SharedSettings;
use quorate_api::keyspace::Keyspace;
use quorate_strategies::conflict::Resolver;

pub(crate) struct Keyspaces {
    /// Longest prefix first, each with its resolver unless that is the default one.
    active: Vec<(Keyspace, Option<Box<dyn Resolver>>)>,
    default: Box<dyn Resolver>,
    /// The prefixes of linearizable keys.
    locks: Vec<String>,
    /// The keyspace that the cluster is creating. No replica changes its keys.
    fenced: Option<Keyspace>,
    /// Keyspaces that only the node file has so far. This node coordinates no request for them.
    declared: Vec<Keyspace>,
    /// What applies until the node has an agreement.
    founding: SharedSettings,
}

impl Keyspaces {
    pub fn new(default: Box<dyn Resolver>, founding: SharedSettings) -> Keyspaces {
        let locks = founding.linearizable.clone();
        Keyspaces {
            active: Vec::new(),
            default,
            locks,
            fenced: None,
            declared: Vec::new(),
            founding,
        }
    }

    #[inline]
    fn entry(&self, key: &[u8]) -> Option<&(Keyspace, Option<Box<dyn Resolver>>)> {
        self.active.iter().find(|it| it.0.matches(key) && !key.starts_with(SYSTEM_PREFIX))
    }

    #[inline]
    pub fn of(&self, key: &[u8]) -> Option<&Keyspace> {
        self.entry(key).map(|it| &it.0)
    }

    #[inline]
    pub fn resolver(&self, key: &[u8]) -> &dyn Resolver {
        self.entry(key).and_then(|it| it.1.as_deref()).unwrap_or(&*self.default)
    }

    #[inline]
    pub fn protocol(&self, key: &[u8]) -> KeyProtocol<'_> {
        let is_system = key.starts_with(SYSTEM_PREFIX);
        if is_system || self.locks.iter().any(|prefix| key.starts_with(prefix.as_bytes())) {
            return KeyProtocol::Paxos { is_system };
        }
        KeyProtocol::Quorum(self.resolver(key))
    }

    /// The same for the storage key of a record or a copy.
    #[inline]
    pub fn protocol_at(&self, storage_key: &[u8]) -> KeyProtocol<'_> {
        self.protocol(&storage_key[storage::prefix_bytes(storage_key)..])
    }

    /// Whether a client's key with this prefix can be linearizable.
    pub fn has_linearizable_keys(&self, prefix: &[u8]) -> bool {
        let mut locks = self.locks.iter().map(String::as_bytes);
        locks.any(|lock| lock.starts_with(prefix) || prefix.starts_with(lock))
    }

    /// Whether a key would move into a new keyspace.
    fn would_take(&self, new: &Keyspace, key: &[u8]) -> bool {
        new.matches(key)
            && !key.starts_with(SYSTEM_PREFIX)
            && self.of(key).is_none_or(|it| it.prefix.len() < new.prefix.len())
    }

    #[inline]
    pub fn is_fenced(&self, key: &[u8]) -> bool {
        self.fenced.as_ref().is_some_and(|it| self.would_take(it, key))
    }

    /// Refuses a client's request while it is undecided which keyspace its key belongs to.
    #[inline]
    pub fn admit(&self, key: &[u8]) -> Result<(), Failure> {
        let new = self.fenced.iter().chain(&self.declared).find(|it| self.would_take(it, key));
        new.map_or(Ok(()), |Keyspace { name, .. }| {
            let what = format!("keyspace `{name}` is being created, which needs all members");
            Err(Failure::Overloaded { what })
        })
    }
}

impl Node {
    /// Sets the keyspaces that the cluster was founded with. Call it before [`Node::negotiate`].
    pub fn found_keyspaces(&mut self, keyspaces: &[Keyspace]) {
        self.keyspaces.founding = self.settings.shared().with_keyspaces(keyspaces);
        self.load_keyspaces();
    }

    /// The agreed settings, or those that the first agreement will have.
    pub fn shared_settings(&self) -> &SharedSettings {
        self.agreement().map_or(&self.keyspaces.founding, |it| &it.settings)
    }

    /// The conflict strategy of a client's key. None: the key is linearizable.
    #[inline]
    pub fn resolver_of(&self, key: &[u8]) -> Option<&dyn Resolver> {
        self.keyspaces.protocol(key).resolver()
    }

    /// Whether the prefix of a new keyspace is fenced.
    pub fn is_creating_keyspace(&self) -> bool {
        self.keyspaces.fenced.is_some()
    }

    pub(crate) fn load_keyspaces(&mut self) {
        let mut all = self.shared_settings().all_keyspaces();
        let locks = all.iter().filter(|it| it.linearizable);
        self.keyspaces.locks = locks.map(|it| it.prefix.clone()).collect();
        all.sort_by_key(|it| std::cmp::Reverse(it.prefix.len()));
        let build = |it: Keyspace| (it.clone(), it.conflict.map(|choice| choice.build()));
        self.keyspaces.active = all.into_iter().map(build).collect();
        let creation = self.agreement().and_then(|it| it.creation.as_ref());
        let fenced = creation.filter(|it| it.obstacle.is_none());
        self.keyspaces.fenced = fenced.map(|it| it.keyspace.clone());
    }

    /// Applies a new agreement. Requests for keys that change their keyspace end first: a retry in
    /// the new epoch would store a record of the former resolver.
    pub(crate) fn follow_keyspaces(&mut self, now: Now, out: &mut Vec<Effect>) {
        let all = self.shared_settings().all_keyspaces();
        let (coordinator, _, mut ctx) = self.split(now, out);
        let before = ctx.keyspaces;
        coordinator.end_requests(&mut ctx, |key| all.iter().any(|it| before.would_take(it, key)));
        self.load_keyspaces();
    }
}
