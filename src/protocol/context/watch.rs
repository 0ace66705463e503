//! What a node does within a step, which its effects do not tell. The simulator explains a scenario
//! with it. Watching changes nothing, and a node that nobody watches builds none of this.

use super::Loopback;
use crate::cluster::storage;
use crate::records::acceptor;
use crate::{ClientTag, Effect, Routing};
use bytes::Bytes;
use quorate_api::{Ballot, Message, RequestId};
use quorate_strategies::conflict::Record;
use quorate_strategies::{NodeId, Token};

pub use crate::context::purpose::Purpose;

/// A sight, and its place in the step.
#[derive(Debug)]
pub struct Watched {
    /// So many effects came before it.
    pub effects: usize,
    /// So many messages of the node to itself were waiting.
    pub own_messages: usize,
    pub sight: Sight,
}

#[derive(Debug)]
pub enum Sight {
    /// The node handles the next message of a peer's batch.
    Heard,
    /// It handles a message that it has sent to itself, and that no longer counts as waiting.
    Own(Message),
    /// The coordinator begins an attempt. A scan has no key.
    Begun { id: RequestId, client: Option<ClientTag>, purpose: Purpose, key: Option<Bytes> },
    /// An attempt goes on under another id, and now also carries the commands of other clients.
    Renewed { id: RequestId, next: RequestId, riders: Vec<ClientTag> },
    /// The replica has computed the next record of a key, which it will save if that differs.
    Decided(Decision),
}

#[derive(Debug)]
pub struct Decision {
    /// Who has asked for it, and in which request.
    pub from: NodeId,
    pub id: RequestId,
    pub storage_key: Bytes,
    pub before: Option<Record>,
    /// The record of a Merge or an Accept.
    pub offered: Option<Record>,
    pub after: Record,
}

impl Loopback {
    #[inline]
    pub(crate) fn watch(&mut self, out: &[Effect], sight: impl FnOnce() -> Sight) {
        if let Some(watched) = &mut self.watched {
            let (effects, own_messages) = (out.len(), self.messages.len());
            watched.push(Watched { effects, own_messages, sight: sight() });
        }
    }
}

/// What a storage key holds, with the client's key.
#[derive(Debug)]
pub enum Holding {
    Record(Bytes),
    /// A copy for an owner that was down.
    StandIn(Bytes),
    /// That this node may have missed a write.
    Hint(NodeId, Bytes),
}

impl Holding {
    /// None: the node's own bookkeeping.
    pub fn at(storage_key: &Bytes) -> Option<Holding> {
        let (after, until) = storage::all_hints();
        if storage::is_record(storage_key) {
            Some(Holding::Record(storage::client_key(storage_key)))
        } else if storage::is_copy(storage_key) {
            Some(Holding::StandIn(storage::client_key(storage_key)))
        } else {
            let hint = || (storage::hinted_node(storage_key), storage::hinted_key(storage_key));
            (after..until).contains(storage_key).then(hint).map(|it| Holding::Hint(it.0, it.1))
        }
    }

    pub fn key(&self) -> &Bytes {
        let (Holding::Record(key) | Holding::StandIn(key) | Holding::Hint(_, key)) = self;
        key
    }
}

/// The promised ballot in the record of a linearizable key, and the ballot of its value.
pub fn ballots(record: &Record) -> (Ballot, Ballot) {
    acceptor::ballots(record)
}

/// The position of a key on the ring.
pub fn token_of(routing: &Routing, key: &[u8]) -> Token {
    routing.partitioner().token(key)
}

/// Where an owner stores its copy of a key.
pub fn place_of(routing: &Routing, key: &[u8]) -> Bytes {
    storage::record_key(token_of(routing, key), key)
}

/// The preference list at a position on the ring.
pub fn owners_at(routing: &Routing, token: Token) -> &[NodeId] {
    routing.placement.owners(token)
}

/// The nodes that a key is moving to, and that do not own it yet.
pub fn coming_owners(routing: &Routing, key: &[u8]) -> Vec<NodeId> {
    let mut all = routing.write_owners(key).as_slice().to_vec();
    all.retain(|id| !routing.owners(key).contains(id));
    all
}
