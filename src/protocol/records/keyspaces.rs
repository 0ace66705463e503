//! Finds the protocol, the resolver, the defaults and the guarantees of a key.

use super::key_protocol::KeyProtocol;
use crate::Settings;
use crate::cluster::storage::{self, SYSTEM_PREFIX};
use quorate_api::Failure;
use quorate_api::cluster::SharedSettings;
use quorate_api::factor::Factor;
use quorate_api::guarantees::{self, Defaults, Guarantees};
use quorate_api::keyspace::{Keyspace, Purge};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Resolver;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A prefix whose keys no replica changes, while the cluster creates or drops its keyspace.
#[derive(Clone)]
pub(crate) struct Fence {
    pub keyspace: Keyspace,
    pub drops: bool,
    pub tolerates: Tolerated,
}

/// What the disks may hold under a fenced prefix.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Tolerated {
    /// Some member cannot purge.
    Nothing,
    /// Records that show no value.
    Remnants,
    Everything,
}

#[derive(Clone)]
pub(crate) struct Keyspaces {
    /// Longest prefix first, each with its resolver unless that is the default one.
    active: Vec<(Keyspace, Option<Arc<dyn Resolver>>)>,
    default: Arc<dyn Resolver>,
    /// The prefixes of linearizable keys.
    locks: Vec<String>,
    fence: Option<Fence>,
    /// Those that this disk has not finished. It serves none of their keys.
    purges: Vec<Purge>,
    /// Keyspaces that only the node file has so far. This node coordinates no write for them.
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
            default: default.into(),
            locks,
            fence: None,
            purges: Vec::new(),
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
        let keyspaces = Vec::from_iter(self.active.iter().map(|it| it.0.clone()));
        self.guarantees_for(&keyspaces, settings, factor)
    }

    /// What these keyspaces would guarantee, after those of the default one.
    pub fn guarantees_for(
        &self,
        keyspaces: &[Keyspace],
        settings: &Settings,
        factor: &Factor,
    ) -> Vec<Guarantees> {
        let peers = settings.addresses.keys().filter_map(|id| self.peer_defaults.get(id).copied());
        let defaults = Vec::from_iter(peers.chain([settings.replication.defaults()]));
        guarantees::of(keyspaces, &settings.conflict, factor, &settings.topology.members, &defaults)
    }

    pub fn guarantees(&self) -> &[Guarantees] {
        &self.guarantees
    }

    pub fn guarantees_of(&self, key: &[u8]) -> &[Guarantees] {
        let place = self.active.iter().position(|it| it.0.matches(key)).map_or(0, |at| at + 1);
        &self.guarantees[place..=place]
    }

    /// Takes the keyspaces of the cluster, and its fence. [`Self::assess`] must follow.
    pub fn load(&mut self, shared: &SharedSettings, fence: Option<Fence>) {
        let mut all = shared.all_keyspaces();
        self.locks = all.iter().filter(|it| it.linearizable).map(|it| it.prefix.clone()).collect();
        all.sort_by_key(|it| std::cmp::Reverse(it.prefix.len()));
        let build = |it: Keyspace| (it.clone(), it.conflict.map(|choice| choice.build().into()));
        self.active = all.into_iter().map(build).collect();
        self.fence = fence;
    }

    pub fn of_redis(&self) -> Option<&Keyspace> {
        self.active.iter().map(|it| &it.0).find(|it| it.redis_databases().is_some())
    }

    /// The prefixes of linearizable keys.
    pub fn locks(&self) -> &[String] {
        &self.locks
    }

    pub fn fence(&self) -> Option<&Fence> {
        self.fence.as_ref()
    }

    pub fn set_purges(&mut self, pending: Vec<Purge>) {
        self.purges = pending;
    }

    pub fn purges(&self) -> &[Purge] {
        &self.purges
    }

    #[inline]
    pub fn is_purging(&self) -> bool {
        !self.purges.is_empty()
    }

    /// Whether this disk may still have a void record of a key.
    #[inline]
    pub fn is_void(&self, key: &[u8]) -> bool {
        is_purged(&self.purges, key)
    }

    /// Whether a listing could show values that a drop has deleted. Behind its fence, the other
    /// members may have ended it already.
    pub fn may_list_dropped(&self, prefix: &[u8]) -> bool {
        let deletes =
            self.fence.as_ref().filter(|it| matches!(it.tolerates, Tolerated::Everything));
        deletes.is_some_and(|it| {
            self.is_fenced(prefix) || it.keyspace.prefix.as_bytes().starts_with(prefix)
        }) || self.purges.iter().any(|it| it.overlaps(prefix))
    }

    /// Refuses writes to the keys of these keyspaces until [`Self::settle`].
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
    fn entry(&self, key: &[u8]) -> Option<&(Keyspace, Option<Arc<dyn Resolver>>)> {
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
        self.fence.as_ref().is_some_and(|Fence { keyspace, drops, .. }| match drops {
            true => self.of(key).is_some_and(|it| it.prefix == keyspace.prefix),
            false => self.would_take(keyspace, key),
        })
    }

    /// The keyspaces to which a key may move, by the changes in progress. None: the default one.
    #[inline]
    pub fn successors(&self, key: &[u8]) -> impl Iterator<Item = Option<&Keyspace>> {
        let fenced = self.fence.iter().filter(|_| self.is_fenced(key));
        let around = || self.active.iter().map(|it| &it.0).filter(|it| it.matches(key)).nth(1);
        let declared = self.declared.iter().filter(|it| self.would_take(it, key));
        fenced
            .map(move |it| if it.drops { around() } else { Some(&it.keyspace) })
            .chain(declared.map(Some))
    }

    /// The keyspaces whose reads or writes [`Self::admit`] refuses.
    pub fn held(&self, is_read: bool) -> impl Iterator<Item = &Keyspace> {
        let coming = self.fence.iter().map(|it| &it.keyspace).chain(&self.declared);
        let all = self.active.iter().map(|it| &it.0).chain(coming);
        all.filter(move |it| self.admit(it.prefix.as_bytes(), is_read).is_err())
    }

    /// Refuses a client's write while it is undecided which keyspace its key belongs to. A read is
    /// refused only once it is certain that the values go.
    #[inline]
    pub fn admit(&self, key: &[u8], is_read: bool) -> Result<(), Failure> {
        let applies = |it: &&Fence| !is_read || it.tolerates == Tolerated::Everything;
        let fenced = self.fence.as_ref().filter(|it| applies(it) && self.is_fenced(key));
        let declared = || self.declared.iter().find(|it| !is_read && self.would_take(it, key));
        let what = match fenced.map(|it| (&it.keyspace, it.drops)).or(declared().zip(Some(false))) {
            Some((Keyspace { name, .. }, drops)) => {
                let what = if drops { "dropped" } else { "created" };
                format!("keyspace `{name}` is being {what}, which needs all members")
            }
            None if self.is_void(key) => {
                "this node still removes the former keys of that prefix".into()
            }
            None => return Ok(()),
        };
        Err(Failure::Overloaded { what })
    }
}

/// Whether one of the purges applies to a key.
#[inline]
pub(crate) fn is_purged(purges: &[Purge], key: &[u8]) -> bool {
    purges.iter().any(|it| it.covers(key) && !key.starts_with(storage::SYSTEM_PREFIX))
}
