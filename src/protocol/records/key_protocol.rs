//! How the owners of a key agree on its value, and what its records therefore mean.

use super::acceptor;
use crate::records;
use bytes::Bytes;
use quorate_api::Ballot;
use quorate_api::guard::Writes;
use quorate_strategies::conflict::{Record, Resolver};

/// What is left of a stripped value has expired by then, and so on any clock.
pub(crate) const STRIPPED_MS: u64 = 1;

/// `Keyspaces::protocol` finds that of a key.
#[derive(Clone, Copy)]
pub(crate) enum KeyProtocol<'a> {
    /// Reads and writes wait for their level, and this conflict strategy merges the copies.
    Quorum(&'a dyn Resolver),
    /// The key is a linearizable register. A system key holds a decision of the cluster.
    Paxos { is_system: bool },
}

impl<'a> KeyProtocol<'a> {
    /// None: there are no concurrent versions to resolve.
    #[inline]
    pub fn resolver(self) -> Option<&'a dyn Resolver> {
        match self {
            KeyProtocol::Quorum(resolver) => Some(resolver),
            KeyProtocol::Paxos { .. } => None,
        }
    }

    /// What a write with a context does to those that it has not seen.
    pub fn writes(self) -> Writes {
        match self {
            KeyProtocol::Quorum(resolver) if resolver.keeps_concurrent() => Writes::Lossless,
            KeyProtocol::Quorum(_) => Writes::Ordered,
            KeyProtocol::Paxos { .. } => Writes::Conditional,
        }
    }

    /// Whether other nodes may store the key for owners that are down.
    pub fn has_stand_ins(self) -> bool {
        matches!(self, KeyProtocol::Quorum(_))
    }

    /// Whether a record is removed in the end. The value of a register must first expire by Paxos.
    pub fn ends(self, record: &Record) -> bool {
        match self {
            KeyProtocol::Quorum(_) => record.ends_at_ms().is_some(),
            KeyProtocol::Paxos { is_system } => !is_system && !acceptor::has_value(record),
        }
    }

    /// The highest timestamp in a record. For a register that is its promise.
    pub fn latest(self, record: &Record) -> u64 {
        match self {
            KeyProtocol::Quorum(resolver) => resolver.latest(&resolver.answer(record, 0).context),
            KeyProtocol::Paxos { .. } => acceptor::ballots(record).0.number,
        }
    }

    /// The record without the values that have expired by this time. None: there are none.
    pub fn stripped(self, record: &Record, up_to_ms: u64) -> Option<Record> {
        match self {
            KeyProtocol::Quorum(resolver) => resolver.stripped(record, up_to_ms),
            KeyProtocol::Paxos { .. } => acceptor::expires_at_ms(record)
                .filter(|ms| (STRIPPED_MS + 1..=up_to_ms).contains(ms))
                .map(|_| acceptor::strip(record)),
        }
    }

    /// Names the record that all owners have confirmed for removal; 0: none. For a register that is
    /// its accepted ballot, since the floor keeps any later promise.
    pub fn mark(self, storage_key: &[u8], record: Option<&Record>) -> u64 {
        match (self, record) {
            (KeyProtocol::Quorum(_), Some(record)) => records::hash(storage_key, record.bytes()),
            (KeyProtocol::Paxos { .. }, Some(record)) if record.first().is_some() => {
                let (_, Ballot { number, actor }) = acceptor::ballots(record);
                records::hash(storage_key, &[number, actor].map(u64::to_be_bytes).concat())
            }
            _ => 0,
        }
    }

    /// Merges the record of another node into that of this one.
    #[inline]
    pub fn merge(self, held: Option<&Record>, other: Record) -> Record {
        match (self, held) {
            (KeyProtocol::Quorum(_), None) => other,
            (KeyProtocol::Quorum(resolver), Some(held)) => resolver.merge(held, &other),
            (KeyProtocol::Paxos { .. }, held) => acceptor::merge(held, other),
        }
    }

    /// The hash by which owners compare an encoded record, or 0 if they do not. Of a register only
    /// the value counts: its ballots may differ by the rules of Paxos.
    #[inline]
    pub fn digest(self, storage_key: &[u8], record: &Bytes) -> u64 {
        match self {
            KeyProtocol::Quorum(_) => records::hash(storage_key, record),
            KeyProtocol::Paxos { is_system: true } => 0,
            KeyProtocol::Paxos { is_system: false } => {
                let Ok(record) = Record::decode(record.clone()) else { return 0 };
                let version = acceptor::versions(&record).get(..acceptor::VERSION_BYTES);
                version.map_or(0, |version| records::hash(storage_key, version))
            }
        }
    }

    /// What a backup keeps of a record.
    pub fn backed_up(self, record: Record) -> Option<Record> {
        match self {
            // An empty record only stands where an unreadable copy of no known write was.
            KeyProtocol::Quorum(_) => Some(record).filter(|it| *it != Record::default()),
            // Ballots mean nothing in another cluster, and a mere promise is not data.
            KeyProtocol::Paxos { .. } => record.first().map(|_| record.with_context(&[])),
        }
    }
}
