//! Orders that change the data centre or the rack of members.
//!
//! Each begins a move to the same members in other places, over two epochs like a join. It has
//! succeeded once that move is agreed.

use super::Epochs;
use super::members::allowed;
use super::orders::{Progress, Pursuit, undecided};
use crate::cluster::topology::TopologyChange;
use crate::health::view::View;
use quorate_api::Failure;
use quorate_api::cluster::RACKS;
use quorate_api::recovery::RECOVERY;
use quorate_strategies::{Member, NodeId};
use std::collections::BTreeMap;

const MAX_RACK_BYTES: usize = 255;

impl Epochs {
    /// Names the data centre of all members without one, or of all if they share it. Usually no
    /// range moves.
    pub(super) fn name_center(
        &mut self,
        view: &View,
        it: &mut Pursuit,
        name: &str,
    ) -> Result<Progress, Failure> {
        let (members, replication) = (coming_members(view), &view.settings.replication);
        let is_counted = replication.is_per_center() || replication.next_factor.is_some();
        let is_mistyped =
            |it: &Member| it.data_center == members[0].data_center && it.data_center != name;
        let may_rename = !is_counted && members.iter().all(is_mistyped);
        let are_named = members.iter().all(|it| !it.data_center.is_empty());
        if are_named && !may_rename {
            let why = "all members have a data centre already. It cannot be changed once there \
                       are several, or `n` names it";
            let is_done = members.iter().any(|it| it.data_center == name);
            return if is_done { Ok(Progress::Done) } else { Err(Failure::Invalid(why.into())) };
        }
        let is_special = |it: char| it.is_control() || it.is_whitespace() || ":,{}\"".contains(it);
        if !(1..=64).contains(&name.len()) || name.contains(is_special) {
            let allowed = "1 to 64 bytes without spaces, colons, commas, braces or quotes";
            let why = format!("the data centre is {name:?}; allowed: {allowed}");
            return Err(Failure::Invalid(why));
        }
        self.relocate(view, it, RECOVERY, |member| {
            if are_named || member.data_center.is_empty() {
                member.data_center = name.to_string();
            }
        })
    }

    pub(super) fn set_racks(
        &mut self,
        view: &View,
        it: &mut Pursuit,
        racks: &BTreeMap<NodeId, String>,
    ) -> Result<Progress, Failure> {
        let (members, mut is_done) = (coming_members(view), true);
        for (id, rack) in racks {
            let Some(member) = members.iter().find(|it| it.id == *id) else {
                let all = Vec::from_iter(members.iter().map(|it| it.id.to_string())).join(", ");
                return Err(Failure::Invalid(format!("{id} is not a member; allowed: {all}")));
            };
            if rack.len() > MAX_RACK_BYTES || rack.contains(char::is_control) {
                return Err(Failure::Invalid(format!(
                    "the rack of {id} is {rack:?}; allowed: up to {MAX_RACK_BYTES} bytes \
                     without control characters"
                )));
            }
            is_done &= member.rack == *rack;
        }
        if is_done {
            return Ok(Progress::Done);
        }
        self.relocate(view, it, RACKS, |member| {
            member.rack = racks.get(&member.id).unwrap_or(&member.rack).clone();
        })
    }

    fn relocate(
        &mut self,
        view: &View,
        it: &mut Pursuit,
        feature: &str,
        change: impl FnMut(&mut Member),
    ) -> Result<Progress, Failure> {
        match (allowed(view, TopologyChange::default()), self.hindrance(view, feature)) {
            (Err(invalid @ Failure::Invalid(_)), _) => return Err(invalid),
            (_, Some(why)) | (Err(Failure::Overloaded { what: why }), _) => {
                return Ok(Progress::Waits(why));
            }
            (Ok(mut state), None) if it.takes_turn(view, self) => {
                state.next.iter_mut().flatten().for_each(change);
                self.propose(view, self.changed_state(view, state)?, None);
            }
            _ => {}
        }
        Ok(undecided())
    }
}

/// As they are once the change in progress has ended.
fn coming_members<'a>(view: &View<'a>) -> &'a [Member] {
    &view.settings.next.as_ref().unwrap_or(&view.settings.topology).members
}
