//! The data centres and racks of the members, and of the owners of one key.

use super::routing::{Owners, Set};
use crate::Settings;
use quorate_strategies::{Member, NodeId};
use smallvec::SmallVec;
use std::collections::{BTreeMap, BTreeSet};

/// Of one epoch, including the nodes that join in it.
pub(crate) struct Locations {
    names: Vec<String>,
    /// Indexes of `names`.
    centers: BTreeMap<NodeId, usize>,
    racks: BTreeMap<NodeId, String>,
}

/// Where the owners of a key are, as its coordinator sees them.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Sites {
    /// The owners in each data centre. Some may be empty.
    pub centers: SmallVec<[Set; 4]>,
    pub local: Set,
    /// Stand-ins outside the data centre of the owner that they replace.
    pub strays: Set,
}

impl Locations {
    pub fn new(settings: &Settings) -> Locations {
        let topologies = [&settings.topology].into_iter().chain(&settings.next);
        Locations::of(topologies.flat_map(|it| &it.members))
    }

    /// If a member appears twice, its later location counts.
    pub fn of<'a>(members: impl Iterator<Item = &'a Member> + Clone) -> Locations {
        let racks = members.clone().map(|it| (it.id, it.rack.clone())).collect();
        let named = BTreeMap::from_iter(members.map(|it| (it.id, it.data_center.clone())));
        let names = Vec::from_iter(BTreeSet::from_iter(named.values().cloned()));
        let centers = named.iter().map(|(id, name)| (*id, names.partition_point(|it| it < name)));
        Locations { centers: centers.collect(), racks, names }
    }

    #[inline]
    pub fn are_several(&self) -> bool {
        self.names.len() > 1
    }

    /// None: it is no member.
    pub fn center(&self, id: NodeId) -> Option<usize> {
        self.centers.get(&id).copied()
    }

    pub fn name(&self, id: NodeId) -> Option<&str> {
        self.center(id).map(|center| self.names[center].as_str())
    }

    pub fn are_together(&self, one: NodeId, other: NodeId) -> bool {
        self.center(one) == self.center(other)
    }

    pub fn share_a_rack(&self, one: NodeId, other: NodeId) -> bool {
        self.are_together(one, other) && self.racks.get(&one) == self.racks.get(&other)
    }

    pub fn sites(&self, owners: &[NodeId], coordinator: NodeId) -> Sites {
        let mut centers: SmallVec<[Set; 4]> = SmallVec::from_elem(Set::default(), self.names.len());
        for (position, owner) in owners.iter().enumerate() {
            if let Some(center) = self.center(*owner) {
                centers[center].insert(position);
            }
        }
        let local = self.center(coordinator).map_or(Set::default(), |center| centers[center]);
        Sites { centers, local, strays: Set::default() }
    }

    /// Lets other members that are alive stand in for the `absent` owners. All coordinators that
    /// see the same members alive choose the same ones. `spread` differs between keys, so that the
    /// work of one owner is not that of one stand-in. Each comes from the owner's data centre if
    /// possible, and there from a rack that has no other copy.
    pub fn stand_in(
        &self,
        owners: &mut Owners,
        absent: Set,
        alive: impl Iterator<Item = NodeId>,
        spread: usize,
    ) {
        if absent.is_empty() {
            return;
        }
        let mut helpers = Vec::from_iter(alive.filter(|id| owners.position(*id).is_none()));
        let first = spread.checked_rem(helpers.len()).unwrap_or(0);
        helpers.rotate_left(first);
        for position in absent.positions() {
            let holders = owners.all().minus(absent).union(owners.stand_ins());
            let shares = |id| holders.positions().any(|at| self.share_a_rack(id, owners.at(at)));
            let near = helpers.iter().enumerate();
            let near = near.filter(|(_, id)| self.are_together(**id, owners.at(position)));
            if let Some((near, _)) = near.min_by_key(|(_, id)| shares(**id)) {
                owners.replace(position, helpers.remove(near));
            }
        }
        for (position, far) in absent.minus(owners.stand_ins()).positions().zip(helpers) {
            owners.replace(position, far);
            owners.sites.iter_mut().for_each(|sites| _ = sites.strays.insert(position));
        }
    }
}
