//! Works out from the members' answers who owns which range, and which requests work.

use super::relocate::member;
use quorate_api::factor::Factor;
use quorate_api::placement::PlacementState;
use quorate_client::{Description, Descriptions};
use quorate_protocol::availability::{Availability, Layout, Side};
use quorate_server::internal::witness;
use quorate_strategies::partitioning::Partitioner;
use quorate_strategies::registry::read_written;
use quorate_strategies::{Member, Topology};
use std::sync::Arc;

/// All that a placement depends on, beside the partitioner.
pub(super) type Intent = (Topology, Factor, PlacementState);

/// The newest state, from the side of a partition that hears most members.
pub(super) fn newest(all: &Descriptions) -> Option<&Description> {
    let heard = |it: &Description| it.status.members.iter().filter(|it| it.verdict == "up").count();
    all.nodes.iter().flat_map(|it| &it.1).max_by_key(|it| (it.position(), heard(it)))
}

/// The partitioner, and what it places before and after the present change.
pub(super) fn intents(view: &Description) -> Result<(Box<dyn Partitioner>, [Intent; 2]), String> {
    let status = &view.status;
    let partitioner = super::plan::partitioning(status)?.build();
    let [now, then] = super::plan::states(&view.hello)?;
    let before = view.hello.factor().unwrap_or(Factor::Total(status.replicas as usize));
    let after = view.hello.agreement.as_ref().and_then(|it| it.next_factor.clone());
    let without = |not| status.members.iter().filter(move |it| it.change != not).map(member);
    let relocated = view.hello.node.iter().flat_map(|it| &it.relocated);
    let moved = |old: Member| relocated.clone().find(|it| it.id == old.id).cloned().unwrap_or(old);
    let topology = |members| Topology::new(status.epoch, members);
    let intents = [
        (topology(without("joining").collect()), before.clone(), now),
        (topology(without("leaving").map(moved).collect()), after.unwrap_or(before), then),
    ];
    Ok((partitioner, intents))
}

fn layout(view: &Description) -> Result<Layout, String> {
    let (partitioner, [before, after]) = intents(view)?;
    let side = |(topology, factor, state): Intent| {
        let placement = Arc::new(state.place(&*partitioner, &topology, &factor));
        Side { members: topology.members, factor, placement }
    };
    let is_moving = view.status.members.iter().any(|it| !it.change.is_empty());
    let agreement = view.hello.agreement.as_ref();
    Ok(Layout {
        before: side(before),
        after: is_moving.then(|| side(after)),
        is_ordered: partitioner.is_ordered(),
        keyspaces: agreement.map(|it| it.settings.all_keyspaces()).unwrap_or_default(),
        conflict: read_written(&view.status.conflict).ok(),
        loss: agreement.and_then(|it| it.loss.clone()),
    })
}

/// Fails if this program, or this user, cannot tell who owns the ranges.
pub(super) fn assess(all: &Descriptions) -> Result<Availability, String> {
    let layout = layout(newest(all).ok_or("no member answers")?)?;
    let answers = all.nodes.iter().flat_map(|it| &it.1);
    let witnesses = answers.filter_map(|it| Some(witness(&it.status, it.hello.node.as_ref()?)));
    let silent = all.nodes.iter().filter(|it| it.1.is_err()).map(|it| it.0);
    Ok(layout.assess(&Vec::from_iter(witnesses), &silent.collect()))
}
