//! Which requests work, by the members' answers.

use super::members::newest;
use super::placement::{Intent, intents};
use crate::error::ClusterError;
use quorate_client::{Description, Descriptions};
use quorate_protocol::availability::{Availability, Layout, Side};
use quorate_server::witness;
use quorate_strategies::registry::read_written;
use std::sync::Arc;

fn layout(view: &Description) -> Result<Layout, ClusterError> {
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
pub fn assess(all: &Descriptions) -> Result<Availability, ClusterError> {
    let layout = layout(newest(all).ok_or(ClusterError::NoMemberAnswers)?)?;
    let answers = all.nodes.iter().flat_map(|it| &it.1);
    let witnesses = answers.filter_map(|it| Some(witness(&it.status, it.hello.node.as_ref()?)));
    let silent = all.nodes.iter().filter(|it| it.1.is_err()).map(|it| it.0);
    Ok(layout.assess(&Vec::from_iter(witnesses), &silent.collect()))
}
