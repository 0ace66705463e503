//! Records in words: their versions, and why a merge keeps some and drops others.

use super::trace::{Replica, Version, list, quoted};
use crate::WALL_START_US;
use crate::scenario::time_text;
use crate::text::format_ms;
use crate::world::World;
use bytes::Bytes;
use quorate_api::Ballot;
use quorate_api::keyspace::Keyspace;
use quorate_protocol::next_actor;
use quorate_protocol::watch::ballots;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::{Record, Resolver, Sibling, Stamp};
use quorate_strategies::registry::is_outside;
use std::collections::{BTreeMap, BTreeSet};

/// Where versions and ballots have come from.
#[derive(Default)]
pub(super) struct Origins {
    /// By the upper half of the actor id, which is all that some versions have.
    actors: BTreeMap<u64, NodeId>,
    /// The request that has created each version of a key. None: several have together.
    writes: BTreeMap<Bytes, BTreeMap<Vec<u8>, Option<usize>>>,
    pub proposers: BTreeMap<Ballot, NodeId>,
}

impl Origins {
    /// A node takes another actor after it has lost a record, or its clock was wrong.
    pub fn starts(&mut self, node: NodeId, actor: u64) {
        let actors = std::iter::successors(Some(actor), |it| Some(next_actor(*it)));
        self.actors.extend(actors.take(64).map(|actor| (actor >> 32, node)));
    }

    /// The versions that nobody has had before are those of this request.
    pub fn claim(&mut self, key: &Bytes, record: &Record, request: Option<usize>) {
        let known = self.writes.entry(key.clone()).or_default();
        for sibling in record.siblings() {
            known.entry(sibling.version.to_vec()).or_insert(request);
        }
    }

    pub fn ballot(&self, ballot: Ballot) -> String {
        let by = self.proposers.get(&ballot).map_or(String::new(), |it| format!("{it} at "));
        format!("ballot ({by}{})", time_text(ballot.number))
    }
}

/// The name of a key's conflict strategy, or `linearizable`.
pub(super) fn rule_of(world: &World, key: &[u8]) -> &'static str {
    if is_linearizable(world, key) { "linearizable" } else { world.conflict_of(key).name() }
}

pub(super) fn is_linearizable(world: &World, key: &[u8]) -> bool {
    let in_keyspace = |it: &Keyspace| it.linearizable && it.matches(key);
    world.config().cluster.replication.is_linearizable(key)
        || world.keyspaces().iter().any(in_keyspace)
}

/// Reads the records of one key. It never asks a resolver for an answer or a new version, since the
/// checker watches those calls.
pub(super) struct Reader<'a> {
    origins: &'a Origins,
    key: &'a Bytes,
    rule: &'static str,
    /// None: the key is linearizable.
    pub resolver: Option<Box<dyn Resolver>>,
    /// Only then is it known why the resolver does what it does.
    is_built_in: bool,
}

/// What has become of the versions of two records.
pub(super) struct Merged<'a> {
    /// Those that the first record lacked.
    pub added: Vec<Sibling<'a>>,
    /// Those of either record that the result lacks.
    pub dropped: Vec<Sibling<'a>>,
    pub kept: Vec<Sibling<'a>>,
}

impl<'a> Merged<'a> {
    pub fn of(first: Option<&'a Record>, second: Option<&'a Record>, result: &'a Record) -> Self {
        let all = |record: Option<&'a Record>| record.into_iter().flat_map(Record::siblings);
        let had = BTreeSet::from_iter(all(first).map(|it| it.version));
        let mut seen = BTreeSet::from_iter(result.siblings().map(|it| it.version));
        Merged {
            added: result.siblings().filter(|it| !had.contains(it.version)).collect(),
            dropped: all(first).chain(all(second)).filter(|it| seen.insert(it.version)).collect(),
            kept: result.siblings().collect(),
        }
    }
}

impl<'a> Reader<'a> {
    pub fn new(world: &World, origins: &'a Origins, key: &'a Bytes) -> Self {
        let resolver = (!is_linearizable(world, key)).then(|| world.resolver_of(key));
        let is_built_in = !is_outside(world.conflict_of(key));
        Reader { origins, key, rule: rule_of(world, key), resolver, is_built_in }
    }

    pub fn is_counter(&self) -> bool {
        self.resolver.as_ref().is_some_and(|it| it.is_counter())
    }

    fn is_set(&self) -> bool {
        self.resolver.as_ref().is_some_and(|it| it.is_set())
    }

    fn none(&self) -> &'static str {
        if self.is_set() { "no element" } else { "nothing" }
    }

    /// Whether only one version stays, whatever its writer had seen.
    pub fn keeps_one(&self) -> bool {
        self.resolver.as_ref().is_some_and(|it| !it.keeps_concurrent() && !it.needs_record())
    }

    pub fn stamp(&self, sibling: &Sibling) -> Option<Stamp> {
        if let Some(resolver) = &self.resolver {
            return resolver.origin(sibling.version);
        }
        let ([time, actor], []) = sibling.version.as_chunks() else { return None };
        Some(Stamp::new(u64::from_be_bytes(*actor), u64::from_be_bytes(*time)))
    }

    pub fn write_of(&self, sibling: &Sibling) -> Option<usize> {
        let known = self.origins.writes.get(self.key).filter(|_| !self.is_counter())?;
        *known.get(sibling.version)?
    }

    pub fn value(&self, sibling: &Sibling) -> String {
        let start_ms = WALL_START_US / 1_000;
        match sibling.payload {
            None if self.is_set() => "a removal".to_string(),
            None => "a tombstone".to_string(),
            // The elements of a grow-only set are its versions.
            Some(_) if self.is_set() && self.stamp(sibling).is_none() => quoted(sibling.version),
            Some(payload) => match payload.expires_at_ms.map(|ms| ms.checked_sub(start_ms)) {
                None => quoted(payload.value),
                Some(None) => "an expired value".to_string(),
                Some(Some(ms)) => {
                    let until =
                        format_ms(i64::try_from(ms.saturating_mul(1_000)).unwrap_or(i64::MAX));
                    format!("{} until {until} ms", quoted(payload.value))
                }
            },
        }
    }

    fn version(&self, sibling: &Sibling) -> Version {
        let stamp = self.stamp(sibling).map_or(String::new(), |stamp| {
            let node = self.origins.actors.get(&(stamp.actor >> 32));
            let node = node.map_or("an unknown actor".to_string(), NodeId::to_string);
            format!("{node} at {}", time_text(stamp.time))
        });
        Version { value: self.value(sibling), stamp, request: self.write_of(sibling) }
    }

    /// `red (n1 at 10.000 ms) and blue (n2 at 11.150 ms)`.
    pub fn versions<'s>(&self, siblings: impl IntoIterator<Item = Sibling<'s>>) -> String {
        let text = |sibling| match self.version(&sibling) {
            Version { value, stamp, .. } if stamp.is_empty() => value,
            Version { value, stamp, .. } => format!("{value} ({stamp})"),
        };
        list(siblings.into_iter().map(text), self.none())
    }

    /// `red and blue`.
    pub fn values<'s>(&self, siblings: impl IntoIterator<Item = Sibling<'s>>) -> String {
        list(siblings.into_iter().map(|it| self.value(&it)), self.none())
    }

    pub fn replica(&self, record: &Record) -> Replica {
        let versions = record.siblings().map(|it| self.version(&it)).collect();
        let (promised, accepted) = ballots(record);
        let name = |ballot| self.origins.ballot(ballot);
        let remark = match () {
            () if self.resolver.is_some() => String::new(),
            () if accepted == Ballot::default() => format!("promised {}", name(promised)),
            () if accepted == promised => format!("accepted in {}", name(accepted)),
            () => format!("accepted in {}, promised {}", name(accepted), name(promised)),
        };
        Replica { versions, remark }
    }

    /// By what rule the versions have stayed or gone. Empty if there was nothing to decide.
    pub fn reason(&self, Merged { dropped, kept, .. }: &Merged) -> String {
        let (rule, gone) = (self.rule, self.values(dropped.iter().copied()));
        let it = if dropped.len() == 1 { "it" } else { "them" };
        let mut reason = match (&kept[..], &dropped[..]) {
            ([sum], _) if self.is_counter() && self.is_built_in && sum.payload.is_some() => {
                return " The counter is the sum of one entry for each writing replica, and a \
                        merge keeps the newest state of each entry."
                    .into();
            }
            _ if self.is_counter() => return String::new(),
            (_, []) => String::new(),
            _ if self.resolver.is_none() => " The value with the higher ballot stays.".to_string(),
            ([winner], [loser]) if self.keeps_one() => self.duel(winner, loser),
            _ if !self.is_built_in || self.keeps_one() => {
                format!(" The strategy {rule} drops {gone}.")
            }
            _ => format!(
                " A later write has {gone} in its context: it has seen {it}, and replaces {it}."
            ),
        };
        if kept.len() > 1 && !self.is_set() {
            let all = self.values(kept.iter().copied());
            reason += &match self.is_built_in {
                true => {
                    format!(
                        " The writes of {all} have not seen each other, so they stay as siblings."
                    )
                }
                false => format!(" The strategy {rule} keeps {all}."),
            };
        }
        reason
    }

    fn duel(&self, winner: &Sibling, loser: &Sibling) -> String {
        let (rule, won, lost) = (self.rule, self.value(winner), self.value(loser));
        let times = self.stamp(winner).zip(self.stamp(loser)).map(|it| (it.0.time, it.1.time));
        match times {
            Some((later, earlier)) if later > earlier && self.is_built_in => format!(
                " Under {rule} the last write wins: only the version with the later timestamp \
                 stays. {} is later than {}, so {won} wins, and {lost} is dropped.",
                time_text(later),
                time_text(earlier),
            ),
            Some((one, other)) if one == other && self.is_built_in => format!(
                " Under {rule} only one version stays. The timestamps are equal, so a fixed order \
                 of the versions decides: {won} wins, and {lost} is dropped."
            ),
            _ => format!(" The strategy {rule} keeps only {won}, and drops {lost}."),
        }
    }
}
