//! Tries a request on every range, with the quorums and the stand-ins of a real coordinator.

use super::{Layout, Witness};
use crate::cluster::locations::Locations;
use crate::cluster::quorum::Quorum;
use crate::cluster::routing::{Owners, Set, overlaps};
use crate::cluster::tokens::width;
use quorate_api::condition::Condition;
use quorate_api::{Failure, Level};
use quorate_strategies::NodeId;
use std::collections::{BTreeMap, BTreeSet};

const ALL_TOKENS: u128 = 1 << 64;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Rule {
    Paxos,
    /// `owner_issues`: only an owner can create the version of a write.
    Quorum {
        owner_issues: bool,
    },
}

/// A get or a put.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Probe {
    pub is_write: bool,
    pub level: Level,
    pub rule: Rule,
}

/// For which keys a request fails.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Extent {
    None,
    /// The percentage, from 1 to 99, if it is known.
    Part(Option<u8>),
    All,
}

/// The old and the new owners of a range.
type Lists<'a> = (&'a [NodeId], &'a [NodeId]);

pub(super) struct Ranges<'a> {
    layout: &'a Layout,
    locations: Locations,
    /// How many tokens have these owners.
    widths: BTreeMap<Lists<'a>, u128>,
    /// The members that are not healthy. None: it is silent.
    impaired: BTreeMap<NodeId, Option<&'a Condition>>,
    /// Most coordinators see the same, and most keyspaces have the same levels.
    tried: Vec<(&'a Witness, Probe, (Extent, bool))>,
}

impl<'a> Ranges<'a> {
    pub fn new(layout: &'a Layout, witnesses: &'a [Witness], silent: &BTreeSet<NodeId>) -> Self {
        let (old, new) = (&layout.before, layout.after.as_ref().unwrap_or(&layout.before));
        let mut widths = BTreeMap::new();
        for (range, before, after) in overlaps(&old.placement, &new.placement) {
            *widths.entry((before, after)).or_default() += width(range);
        }
        let ailing = witnesses.iter().filter(|it| it.condition != Condition::default());
        let ailing = ailing.map(|it| (it.id, Some(&it.condition)));
        Ranges {
            layout,
            locations: Locations::of(layout.sides().flat_map(|it| &it.members)),
            widths,
            impaired: silent.iter().map(|id| (*id, None)).chain(ailing).collect(),
            tried: Vec::new(),
        }
    }

    /// For which keys the request fails, and whether its level is invalid for some of them.
    pub fn try_all(&mut self, via: &'a Witness, probe: Probe) -> (Extent, bool) {
        let is_alike = |other: &Witness| {
            self.locations.are_together(via.id, other.id)
                && (via.defaults.sloppy, &via.alive) == (other.defaults.sloppy, &other.alive)
        };
        if let Some(known) = self.tried.iter().find(|it| it.1 == probe && is_alike(it.0)) {
            return known.2;
        }
        let (helpers, mut failing, mut is_invalid) = (self.helpers(via, probe), 0, false);
        // A hash of the key picks the stand-ins, which matters only if they differ.
        let differ = helpers.iter().any(|id| self.impaired.contains_key(id));
        for (lists, width) in &self.widths {
            let is_whole = lists.0.iter().all(|id| via.alive.contains(id));
            let others = || helpers.iter().filter(|id| !lists.0.contains(id)).count().max(1);
            let choices = if differ && !is_whole { others() } else { 1 };
            let outcomes = (0..choices).map(|it| self.succeeds(via, probe, *lists, &helpers, it));
            let outcomes = outcomes.inspect(|it| is_invalid |= it.is_err());
            failing +=
                width * outcomes.filter(|it| *it != Ok(true)).count() as u128 / choices as u128;
        }
        let percent = ((100 * failing + ALL_TOKENS / 2) / ALL_TOKENS).clamp(1, 99) as u8;
        let extent = match failing {
            0 => Extent::None,
            ALL_TOKENS => Extent::All,
            _ => Extent::Part((!self.layout.is_ordered).then_some(percent)),
        };
        self.tried.push((via, probe, (extent, is_invalid)));
        (extent, is_invalid)
    }

    /// The members that count for an owner that is down.
    fn helpers(&self, via: &Witness, probe: Probe) -> Vec<NodeId> {
        let Layout { before, after, .. } = self.layout;
        if !via.defaults.sloppy || after.is_some() || probe.rule == Rule::Paxos {
            return Vec::new();
        }
        let named = before.factor.data_centers();
        let members = before.members.iter().filter(|it| via.alive.contains(&it.id));
        let members = members.filter(|it| named.is_empty() || named.contains_key(&it.data_center));
        members.map(|it| it.id).collect()
    }

    /// Fails if the level is invalid here.
    fn succeeds(
        &self,
        via: &Witness,
        Probe { is_write, level, rule }: Probe,
        (before, after): Lists,
        helpers: &[NodeId],
        spread: usize,
    ) -> Result<bool, Failure> {
        let mut owners = Owners::changing(before, after);
        if self.locations.are_several() {
            owners.sites = Some(Box::new(self.locations.sites(owners.as_slice(), via.id)));
        }
        let those = |owners: &Owners, holds: &dyn Fn(usize, NodeId) -> bool| {
            let all = owners.all().positions().filter(|at| holds(*at, owners.at(*at)));
            all.map(Set::one).fold(Set::default(), Set::union)
        };
        let absent = those(&owners, &|_, id| !via.alive.contains(&id));
        self.locations.stand_in(&mut owners, absent, helpers.iter().copied(), spread);
        let takes_part = |at, id| match self.impaired.get(&id) {
            None => true,
            Some(None) => false,
            Some(Some(it)) if it.is_outdated || is_write && (it.is_full || it.is_read_only) => {
                false
            }
            Some(Some(it)) if owners.stand_ins().contains(at) => !(is_write && it.lacks_all),
            Some(Some(it)) => {
                !it.lacks_all && !it.lacks.contains(&BTreeSet::from_iter(before.iter().copied()))
            }
        };
        let able = those(&owners, &|at, id| via.alive.contains(&id) && takes_part(at, id));
        let quorum = Quorum::new(level, &owners)?;
        let counted = able.intersection(quorum.voters()).minus(owners.stand_ins());
        Ok(quorum.is_met(able)
            && match rule {
                Rule::Paxos => !self.layout.loss.as_ref().is_some_and(|it| it.affects(before)),
                // Stand-ins alone cannot say that there is no record.
                Rule::Quorum { .. } if !is_write => !counted.is_empty(),
                Rule::Quorum { owner_issues } => {
                    !owner_issues || !counted.intersection(owners.holders()).is_empty()
                }
            })
    }
}
