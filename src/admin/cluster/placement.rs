//! Who owns which range, before and after the present change.

use super::members::member;
use crate::error::ClusterError;
use quorate_api::cluster::Hello;
use quorate_api::factor::Factor;
use quorate_api::placement::PlacementState;
use quorate_client::Description;
use quorate_strategies::partitioning::Partitioner;
use quorate_strategies::registry::read_written;
use quorate_strategies::{Choice, Member, Partitioning, Topology};
use quorate_wire::StatusReply;

/// All that a placement depends on, beside the partitioner.
pub type Intent = (Topology, Factor, PlacementState);

/// The partitioning strategy of a cluster.
pub fn partitioning(status: &StatusReply) -> Result<Choice<Partitioning>, ClusterError> {
    read_written(&status.partitioning).map_err(ClusterError::UnknownStrategy)
}

/// The partitioner's state now, and after the present move.
pub fn states(hello: &Hello) -> Result<[PlacementState; 2], ClusterError> {
    if hello.node.as_ref().is_some_and(|it| it.hides_placement) {
        return Err(ClusterError::HiddenPlacement);
    }
    Ok(hello.placement_states())
}

/// The partitioner, and what it places before and after the present change.
pub fn intents(view: &Description) -> Result<(Box<dyn Partitioner>, [Intent; 2]), ClusterError> {
    let status = &view.status;
    let partitioner = partitioning(status)?.build();
    let [now, then] = states(&view.hello)?;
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
