//! What each keyspace guarantees to requests that name no level.
//!
//! That depends on the agreed keyspaces and replication factor, and on the defaults in the file of
//! each member. Every rule that protects a guarantee asks [`of`], so none sees only a part.

use crate::Level;
use crate::factor::Factor;
use crate::keyspace::Keyspace;
use crate::spread::Spread;
use quorate_strategies::{Choice, Conflict, Member, NodeId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;

/// The settings of one member that bear on guarantees. They may differ between members.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Defaults {
    pub r: Level,
    pub w: Level,
    pub sloppy: bool,
    #[serde(default, skip_serializing_if = "ReadRepair::blocks")]
    pub read_repair: ReadRepair,
}

/// What a read does about the stale replicas that it meets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ReadRepair {
    #[default]
    Blocking,
    Background,
    None,
}

impl ReadRepair {
    /// Whether the reply waits until R replicas have what it shows.
    pub fn blocks(&self) -> bool {
        *self == ReadRepair::Blocking
    }
}

impl Defaults {
    pub fn new(r: Level, w: Level, sloppy: bool) -> Defaults {
        Defaults { r, w, sloppy, read_repair: ReadRepair::Blocking }
    }

    #[must_use]
    pub fn with_read_repair(self, read_repair: ReadRepair) -> Defaults {
        Defaults { read_repair, ..self }
    }
}

/// Which acknowledged writes a read sees, from weak to strong.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reads {
    Eventual,
    /// All, but two writes need not meet, so only the clocks say which is later.
    FreshByClocks,
    /// Those that were coordinated in its data centre.
    FreshLocally,
    Fresh,
    Linearizable,
}

impl fmt::Display for Reads {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Reads::Eventual => "possibly stale",
            Reads::FreshByClocks => "fresh only if clocks agree",
            Reads::FreshLocally => "fresh within a data centre",
            Reads::Fresh => "fresh",
            Reads::Linearizable => "linearizable",
        })
    }
}

/// The guarantees of one keyspace, whichever members coordinate its requests.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Guarantees {
    /// None: the keys outside all keyspaces.
    pub keyspace: Option<String>,
    pub prefix: String,
    pub reads: Reads,
    /// The fewest nodes that have an acknowledged write.
    pub copies: usize,
    /// What one read has returned, every later one finds, even if its write has not ended or has
    /// failed.
    pub reads_last: bool,
    #[serde(skip)]
    r: Vec<Level>,
    #[serde(skip)]
    w: Vec<Level>,
    /// The first default that needs more replicas than there are, and its field.
    #[serde(skip)]
    excessive: Option<(&'static str, Level)>,
    #[serde(skip)]
    counts_stand_ins: bool,
    #[serde(skip)]
    spread: Spread,
}

/// The guarantees of the keys outside all keyspaces, and then those of each keyspace. `conflict`
/// is the cluster's strategy.
pub fn of(
    keyspaces: &[Keyspace],
    conflict: &Choice<Conflict>,
    factor: &Factor,
    members: &[Member],
    defaults: &[Defaults],
) -> Vec<Guarantees> {
    let spread = match *factor {
        Factor::PerCenter(_) => factor.spread(),
        Factor::Total(n) => {
            let named = BTreeSet::from_iter(members.iter().map(|it| &it.data_center));
            let centers = named.len().min(n).max(1);
            Spread::new((0..centers).map(|at| (n + at) / centers))
        }
    };
    let is_sloppy = defaults.iter().any(|it| it.sloppy) && members.len() > factor.total();
    let all = [None].into_iter().chain(keyspaces.iter().map(Some));
    all.map(|it| Guarantees::new(it, conflict, spread.clone(), defaults, is_sloppy)).collect()
}

impl Guarantees {
    fn new(
        of: Option<&Keyspace>,
        conflict: &Choice<Conflict>,
        spread: Spread,
        defaults: &[Defaults],
        is_sloppy: bool,
    ) -> Self {
        let is_paxos = of.is_some_and(|it| it.linearizable);
        let levels = |own: Option<Level>, default: fn(&Defaults) -> Level| {
            let own = own.or(is_paxos.then_some(Level::Quorum));
            let mut distinct = Vec::new();
            for level in defaults.iter().map(|it| own.unwrap_or(default(it))) {
                distinct.extend((!distinct.contains(&level)).then_some(level));
            }
            distinct
        };
        let r = levels(of.and_then(|it| it.r), |it| it.r);
        let w = levels(of.and_then(|it| it.w), |it| it.w);
        let n = spread.needed(Level::All);
        let excessive = (r.iter().map(|it| ("r", *it)).chain(w.iter().map(|it| ("w", *it))))
            .find(|(_, level)| !(1..=n).contains(&level.needed(n)));
        let [r, w] = [r, w].map(|all| Vec::from_iter(all.into_iter().map(|it| it.within(n))));
        let meet = |all: &[Level], holds: fn(&Spread, Level, Level) -> bool| {
            !is_sloppy && all.iter().all(|it| w.iter().all(|w| holds(&spread, *it, *w)))
        };
        let resolver = of.and_then(|it| it.conflict.as_ref()).unwrap_or(conflict).build();
        let always = |holds| meet(&r, holds) && (resolver.keeps_concurrent() || meet(&w, holds));
        let reads = if is_paxos {
            Reads::Linearizable
        } else if always(Spread::is_fresh) {
            Reads::Fresh
        } else if always(Spread::is_fresh_locally) {
            Reads::FreshLocally
        } else if meet(&r, Spread::is_fresh) {
            Reads::FreshByClocks
        } else {
            Reads::Eventual
        };
        let repairs = !is_sloppy && defaults.iter().all(|it| it.read_repair.blocks());
        let reads_meet = r.iter().all(|later| r.iter().all(|it| spread.is_fresh(*later, *it)));
        Guarantees {
            reads_last: is_paxos || repairs && reads_meet,
            keyspace: of.map(|it| it.name.clone()),
            prefix: of.map(|it| it.prefix.clone()).unwrap_or_default(),
            reads,
            copies: w.iter().map(|it| spread.needed(*it)).min().unwrap_or(0),
            counts_stand_ins: is_sloppy && !is_paxos,
            r,
            w,
            excessive,
            spread,
        }
    }

    /// The keys, as the subject of a message.
    pub fn subject(&self) -> String {
        self.keyspace
            .as_ref()
            .map_or("the default keyspace".into(), |it| format!("keyspace `{it}`"))
    }

    /// The levels at which members write.
    pub fn write_levels(&self) -> &[Level] {
        &self.w
    }

    /// The levels at which members read, and rely on seeing the writes of some member.
    pub fn fresh_read_levels(&self) -> impl Iterator<Item = Level> {
        let is_fresh = |r: &Level| self.w.iter().any(|w| self.spread.is_fresh_locally(*r, *w));
        self.r.iter().copied().filter(is_fresh)
    }

    /// Whether a single replica answers such a read.
    pub fn reads_alone(&self) -> bool {
        self.fresh_read_levels().any(|level| self.spread.needed(level) == 1)
    }

    /// Whether a read at this level sees every acknowledged write. Paxos ignores the level.
    pub fn is_fresh_at(&self, level: Level) -> bool {
        self.reads == Reads::Linearizable
            || !self.counts_stand_ins && self.w.iter().all(|w| self.spread.is_fresh(level, *w))
    }

    /// Why a default level does not suit the replication factor. It then acts as `all`.
    pub fn why_unusable(&self) -> Option<String> {
        let (n, (field, level)) = (self.spread.needed(Level::All), self.excessive?);
        Some(format!(
            "{}: `{field}` is {level}; allowed: a level that needs 1 to {n} replicas, since `n` is \
             {n}",
            self.subject()
        ))
    }

    /// Why a node that has failed must not be removed unless an operator asks.
    pub fn why_no_automatic_removal(&self) -> Option<String> {
        let why = if self.counts_stand_ins {
            "has sloppy quorums, so a failed node may be the only owner with a write"
        } else if self.copies == 1 {
            "writes to one replica, so a failed node may be the only owner with a write"
        } else if self.reads_alone() {
            "reads from one replica, so a node that is only cut off would serve old data"
        } else {
            return None;
        };
        Some(format!("{} {why}", self.subject()))
    }
}

/// Which acknowledged writes the removal of a node that is down may lose.
pub fn lost_with(all: &[Guarantees], down: NodeId) -> Option<String> {
    let alone = Vec::from_iter(all.iter().filter(|it| it.copies == 1).map(Guarantees::subject));
    (!alone.is_empty()).then(|| {
        format!(
            "{down} may have the only copy of writes in {}. They are lost unless it returns \
             before the change ends; `quorate cluster cancel` undoes that change",
            alone.join(" and ")
        )
    })
}

/// What becomes weaker, in one sentence each. A new keyspace is compared with the one that had its
/// keys.
pub fn weakened(before: &[Guarantees], after: &[Guarantees]) -> Vec<String> {
    let mut said = Vec::new();
    for new in after {
        let outer = before.iter().filter(|it| match new.keyspace {
            Some(_) => new.prefix.starts_with(&it.prefix),
            None => it.keyspace.is_none(),
        });
        let Some(old) = outer.max_by_key(|it| it.prefix.len()) else { continue };
        let subject = new.subject();
        if new.reads < old.reads {
            said.push(format!("reads in {subject} change from `{}` to `{}`", old.reads, new.reads));
        }
        if new.copies < old.copies {
            let (new, old) = (new.copies, old.copies);
            said.push(format!("writes in {subject} will wait for {new} instead of {old} copies"));
        }
    }
    said
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use Level::*;
    use quorate_strategies::Topology;

    fn cluster(n: &str, levels: &[(Level, Level)], keyspaces: &[Keyspace]) -> Vec<Guarantees> {
        let defaults = Vec::from_iter(levels.iter().map(|it| Defaults::new(it.0, it.1, false)));
        let members = Topology::first(6, 1).members;
        of(keyspaces, &Choice::default(), &n.parse().unwrap(), &members, &defaults)
    }

    fn with(r: Option<Level>, w: Option<Level>) -> [Keyspace; 1] {
        [Keyspace { r, w, ..Keyspace::new("k", "k:") }]
    }

    #[test]
    fn the_weakest_pair_of_members_decides() {
        for (n, levels, reads, copies) in [
            ("3", &[(Quorum, Quorum)][..], Reads::Fresh, 2),
            ("3", &[(One, All)], Reads::Fresh, 3),
            ("3", &[(One, All), (Quorum, Quorum)], Reads::Eventual, 2),
            ("3", &[(All, One)], Reads::FreshByClocks, 1),
            ("5", &[(Two, Two)], Reads::Eventual, 2),
            ("a:3,b:3", &[(LocalQuorum, LocalQuorum)], Reads::FreshLocally, 2),
            ("a:3,b:3", &[(LocalQuorum, EachQuorum)], Reads::Fresh, 4),
        ] {
            let found = &cluster(n, levels, &[])[0];
            assert_eq!((found.reads, found.copies), (reads, copies), "{n} {levels:?}");
        }
    }

    #[test]
    fn a_keyspace_has_the_guarantees_of_a_cluster_with_its_levels() {
        let levels = [One, Two, Quorum, All, Exactly(4)];
        let facts = |it: &Guarantees| {
            let refusals =
                [it.why_unusable(), it.why_no_automatic_removal()].map(|it| it.is_some());
            (it.reads, it.copies, refusals, it.is_fresh_at(Quorum))
        };
        for (r, w) in levels.into_iter().flat_map(|r| levels.map(|w| (r, w))) {
            let expected = facts(&cluster("3", &[(r, w)], &[])[0]);
            assert_eq!(facts(&cluster("3", &[(One, One)], &with(Some(r), Some(w)))[1]), expected);
            assert_eq!(facts(&cluster("3", &[(r, One)], &with(None, Some(w)))[1]), expected);
        }
    }

    #[test]
    fn a_level_above_the_factor_counts_as_all() {
        let found = &cluster("1", &[(Two, Exactly(3))], &[])[0];
        assert_eq!(
            (found.reads, found.copies, found.write_levels()),
            (Reads::Fresh, 1, &[All][..])
        );
        assert!(found.why_unusable().unwrap().contains("`r` is two;"));
    }

    #[test]
    fn siblings_need_no_clocks_and_a_single_copy_goes_with_its_node() {
        let mut keyspaces = with(Some(All), Some(One));
        keyspaces[0].conflict = Choice::named("vector_clock").ok();
        let all = cluster("3", &[(Quorum, Quorum)], &keyspaces);
        assert_eq!((all[1].reads, lost_with(&all[..1], NodeId(3))), (Reads::Fresh, None));
        assert!(lost_with(&all, NodeId(3)).unwrap().contains("of writes in keyspace `k`."));
    }

    #[test]
    fn sloppy_quorums_spare_linearizable_keys() {
        let (members, sloppy) =
            (Topology::first(4, 1).members, Defaults::new(Quorum, Quorum, true));
        let all =
            of(&[Keyspace::locks("l")], &Choice::default(), &Factor::Total(3), &members, &[sloppy]);
        assert_eq!([all[0].reads, all[1].reads], [Reads::Eventual, Reads::Linearizable]);
        assert!(all[0].why_no_automatic_removal().is_some() && !all[0].is_fresh_at(All));
    }

    #[test]
    fn without_blocking_repair_reads_stay_fresh_but_may_go_back() {
        let members = Topology::first(3, 1).members;
        for (r, mode, lasts) in [
            (Quorum, ReadRepair::Blocking, true),
            (Quorum, ReadRepair::Background, false),
            (Quorum, ReadRepair::None, false),
            (One, ReadRepair::Blocking, false),
        ] {
            let usual = Defaults::new(Quorum, All, false);
            let defaults = [usual, Defaults::new(r, All, false).with_read_repair(mode)];
            let (locks, factor) = ([Keyspace::locks("l")], Factor::Total(3));
            let all = of(&locks, &Choice::default(), &factor, &members, &defaults);
            assert_eq!(
                (all[0].reads, all[0].reads_last, all[1].reads_last),
                (Reads::Fresh, lasts, true)
            );
        }
    }

    #[test]
    fn only_what_becomes_weaker_is_named() {
        let at = |n| cluster(n, &[(Quorum, Quorum)], &with(Some(Two), Some(Two)));
        let stale = "reads in keyspace `k` change from `fresh` to `possibly stale`";
        assert_eq!(weakened(&at("3"), &at("5")), [stale]);
        assert_eq!(weakened(&at("5")[..1], &at("5")).len(), 2);
        let fewer = "writes in the default keyspace will wait for 2 instead of 3 copies";
        assert_eq!(weakened(&at("5"), &at("3")), [fewer]);
    }
}
