//! Finds the protocol, the resolver, the defaults and the guarantees of a key.

use crate::Settings;
use crate::key_protocol::KeyProtocol;
use crate::storage::{self, SYSTEM_PREFIX};
use quorate_api::Failure;
use quorate_api::cluster::SharedSettings;
use quorate_api::factor::Factor;
use quorate_api::guarantees::{self, Defaults, Guarantees};
use quorate_api::keyspace::Keyspace;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Resolver;
use std::collections::BTreeMap;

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
    /// What each peer has last said of its file.
    peer_defaults: BTreeMap<NodeId, Defaults>,
    guarantees: Vec<Guarantees>,
    /// The engine fsyncs only on request.
    pub must_ask_for_sync: bool,
}

impl Keyspaces {
    pub fn new(default: Box<dyn Resolver>, locks: Vec<String>) -> Keyspaces {
        Keyspaces {
            active: Vec::new(),
            default,
            locks,
            fenced: None,
            declared: Vec::new(),
            peer_defaults: BTreeMap::new(),
            guarantees: Vec::new(),
            must_ask_for_sync: false,
        }
    }

    /// Returns whether this is news. Then [`Self::assess`] must follow.
    pub fn note_defaults(&mut self, own: &Settings, peer: NodeId, defaults: Defaults) -> bool {
        self.peer_defaults.insert(peer, defaults).unwrap_or(own.replication.defaults()) != defaults
    }

    /// Computes the guarantees, after a change of the keyspaces, the members or their defaults.
    pub fn assess(&mut self, settings: &Settings) {
        self.guarantees = self.guarantees_with(settings, &settings.replication.factor());
    }

    pub fn guarantees_with(&self, settings: &Settings, factor: &Factor) -> Vec<Guarantees> {
        let peers = settings.addresses.keys().filter_map(|id| self.peer_defaults.get(id).copied());
        let defaults = Vec::from_iter(peers.chain([settings.replication.defaults()]));
        let keyspaces = Vec::from_iter(self.active.iter().map(|it| it.0.clone()));
        guarantees::of(
            &keyspaces,
            &settings.conflict,
            factor,
            &settings.topology.members,
            &defaults,
        )
    }

    pub fn guarantees(&self) -> &[Guarantees] {
        &self.guarantees
    }

    pub fn guarantees_of(&self, key: &[u8]) -> &[Guarantees] {
        let place = self.active.iter().position(|it| it.0.matches(key)).map_or(0, |at| at + 1);
        &self.guarantees[place..=place]
    }

    /// Takes the keyspaces of the cluster, and the one that it is creating. [`Self::assess`] must
    /// follow.
    pub fn load(&mut self, shared: &SharedSettings, fenced: Option<&Keyspace>) {
        let mut all = shared.all_keyspaces();
        self.locks = all.iter().filter(|it| it.linearizable).map(|it| it.prefix.clone()).collect();
        all.sort_by_key(|it| std::cmp::Reverse(it.prefix.len()));
        let build = |it: Keyspace| (it.clone(), it.conflict.map(|choice| choice.build()));
        self.active = all.into_iter().map(build).collect();
        self.fenced = fenced.cloned();
    }

    /// Refuses the keys of these keyspaces until [`Self::settle`].
    pub fn declare(&mut self, keyspaces: Vec<Keyspace>) {
        self.declared = keyspaces;
    }

    pub fn settle(&mut self, keyspaces: &[Keyspace]) {
        self.declared.retain(|it| !keyspaces.contains(it));
    }

    pub fn has_declared(&self) -> bool {
        !self.declared.is_empty()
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
    pub fn would_take(&self, new: &Keyspace, key: &[u8]) -> bool {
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
