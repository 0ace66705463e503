//! Which reads and writes work now, for the status page and `quorate status`.
//!
//! No node knows this alone: each has its own defaults and its own view of who is alive, and none
//! hears of another's disk. So the caller collects a [`Witness`] from every member that answers.
//! `ranges` then tries a get and a put on every range through each of them, and `sentence` puts
//! the outcome into words.
//!
//! # Caveats
//!
//! * Load, damaged records and faults that no detector has noticed are not considered.
//! * Which reads must repair a replica that takes no writes, or meet a TTL through a clock that is
//!   ahead, is unknown. The text only warns of them.
//! * All coordinators are taken to know this epoch. One that is cut off may still use the last.
//! * With a sloppy quorum, a key without a live owner counts as unreadable, although a stand-in
//!   shows what it has taken meanwhile.

mod ranges;
mod sentence;

use quorate_api::Level;
use quorate_api::condition::Condition;
use quorate_api::factor::Factor;
use quorate_api::guarantees::Defaults;
use quorate_api::keyspace::Keyspace;
use quorate_api::loss::Loss;
use quorate_strategies::partitioning::Placement;
use quorate_strategies::{Choice, Conflict, Member, NodeId};
use ranges::{Extent, Probe, Ranges, Rule};
use serde::Serialize;
use std::collections::BTreeSet;
use std::sync::Arc;

/// What all members of an epoch know.
#[derive(Clone)]
pub struct Layout {
    pub before: Side,
    /// None: no ranges move.
    pub after: Option<Side>,
    /// A share of the tokens then says nothing about the keys.
    pub is_ordered: bool,
    pub keyspaces: Vec<Keyspace>,
    /// The cluster's strategy. None: this program lacks it.
    pub conflict: Option<Choice<Conflict>>,
    pub loss: Option<Loss>,
}

/// The owners of all keys, before or after a move.
#[derive(Clone)]
pub struct Side {
    pub members: Vec<Member>,
    pub factor: Factor,
    pub placement: Arc<Placement>,
}

/// What one member has answered.
pub struct Witness {
    pub id: NodeId,
    /// The members to which it sends requests.
    pub alive: BTreeSet<NodeId>,
    pub defaults: Defaults,
    pub condition: Condition,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Availability {
    pub state: State,
    /// One sentence.
    pub summary: String,
    /// Sentences for which it has no room.
    pub details: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    Ok,
    /// Something is wrong, but all requests at default levels work.
    Degraded,
    Failing,
}

/// A keyspace, as far as it matters here.
struct Keys {
    /// None: the default one.
    name: Option<String>,
    /// Its own levels for reads and writes.
    levels: [Option<Level>; 2],
    rule: Rule,
}

/// How one kind of request fares through one coordinator.
struct Fact<'a> {
    via: NodeId,
    keyspace: Option<&'a str>,
    is_write: bool,
    level: Level,
    fails: Extent,
    /// The level has no meaning for some keys in the coordinator's data centre.
    is_invalid: bool,
}

/// What the sentence is made of.
struct Findings<'a> {
    layout: &'a Layout,
    witnesses: &'a [Witness],
    silent: &'a BTreeSet<NodeId>,
    coordinators: Vec<&'a Witness>,
    /// Of requests that name no level.
    usual: Vec<Fact<'a>>,
    /// Of those that name one, outside linearizable keyspaces.
    named: Vec<Fact<'a>>,
}

impl Layout {
    fn sides(&self) -> impl Iterator<Item = &Side> + Clone {
        [&self.before].into_iter().chain(&self.after)
    }

    fn members(&self) -> BTreeSet<NodeId> {
        self.sides().flat_map(|it| &it.members).map(|it| it.id).collect()
    }

    /// The keyspaces that have keys, and those that some node is about to create.
    fn keys(&self, witnesses: &[Witness]) -> Vec<Keys> {
        let keys = |name: Option<&String>, of: Option<&Keyspace>| {
            let conflict = of.and_then(|it| it.conflict.as_ref()).or(self.conflict.as_ref());
            let (levels, rule) = match of {
                Some(it) if it.linearizable => ([Some(Level::Quorum); 2], Rule::Paxos),
                _ => {
                    let owner_issues = conflict.is_none_or(|it| it.build().needs_record());
                    (of.map_or([None; 2], |it| [it.r, it.w]), Rule::Quorum { owner_issues })
                }
            };
            Keys { name: name.cloned(), levels, rule }
        };
        let held = witnesses.iter().flat_map(|it| &it.condition.held_writes);
        let names = BTreeSet::from_iter(self.keyspaces.iter().map(|it| &it.name).chain(held));
        let named = |name| keys(Some(name), self.keyspaces.iter().find(|it| it.name == *name));
        let has_default = self.keyspaces.iter().all(|it| !it.prefix.is_empty());
        let default = has_default.then(|| keys(None, None));
        default.into_iter().chain(names.into_iter().map(named)).collect()
    }

    fn named_levels(&self) -> Vec<Level> {
        let mut levels = vec![Level::One, Level::Quorum, Level::All];
        if matches!(self.before.factor, Factor::PerCenter(_)) {
            levels.extend([Level::LocalOne, Level::LocalQuorum, Level::EachQuorum]);
        }
        levels
    }

    /// `silent`: members that were asked in vain. Any other that is no witness counts as healthy
    /// for the coordinators that take it for alive.
    pub fn assess(&self, witnesses: &[Witness], silent: &BTreeSet<NodeId>) -> Availability {
        let (members, keys) = (self.members(), self.keys(witnesses));
        let is_open = |it: &&Witness| {
            members.contains(&it.id) && !it.condition.is_closed && !it.condition.is_outdated
        };
        let coordinators = Vec::from_iter(witnesses.iter().filter(is_open));
        let n = self.sides().map(|it| it.factor.total()).min().unwrap_or(0);
        let mut ranges = Ranges::new(self, witnesses, silent);
        let (mut usual, mut named) = (Vec::new(), Vec::new());
        for (via, keys) in coordinators.iter().flat_map(|via| keys.iter().map(move |it| (via, it)))
        {
            let Condition { is_ahead, held_reads, held_writes, .. } = &via.condition;
            let kinds = [(false, via.defaults.r, held_reads), (true, via.defaults.w, held_writes)];
            for ((is_write, default, held), own) in kinds.into_iter().zip(keys.levels) {
                let keyspace = keys.name.as_deref();
                let is_refused =
                    is_write && *is_ahead || keyspace.is_some_and(|it| held.contains(it));
                let mut fact = |level| {
                    let (fails, is_invalid) = match is_refused {
                        true => (Extent::All, false),
                        false => ranges.try_all(via, Probe { is_write, level, rule: keys.rule }),
                    };
                    Fact { via: via.id, keyspace, is_write, level, fails, is_invalid }
                };
                usual.push(fact(own.unwrap_or(default).within(n)));
                if keys.rule != Rule::Paxos {
                    named.extend(self.named_levels().into_iter().map(fact));
                }
            }
        }
        Findings { layout: self, witnesses, silent, coordinators, usual, named }.in_words()
    }
}
