//! The statements `stored`, `status` and `owners`: the state of disks and nodes, as text.

use super::display::Definition;
use super::lexer::Quoted;
use super::stored::Stored;
use super::{Inspect, ScenarioError};
use crate::world::{InvalidAction, World};
use quorate_protocol::{Counters, InFlight, Node, Status};
use quorate_strategies::NodeId;

impl Inspect {
    /// The output of the statement.
    pub(super) fn run(&self, world: &World) -> Result<Vec<String>, ScenarioError> {
        match self {
            Inspect::Stored { node, key } => {
                let stored = Stored::read(world, *node, key)?.describe(world);
                Ok(vec![format!("{node} holds {}: {stored}", Quoted(key))])
            }
            Inspect::Status { node } => {
                world.disk(*node)?;
                Ok(world.node(*node).map_or_else(
                    || vec![format!("{node} is not running")],
                    |it| [status(&it.status(), world.is_paused(*node)), losses(*node, it)].concat(),
                ))
            }
            Inspect::Keyspaces { node } => {
                let running = world.node(*node).ok_or(InvalidAction::NotRunning { node: *node })?;
                let active = running.shared_settings().all_keyspaces().into_iter();
                let mut all = Vec::from_iter(active.map(|it| format!("has {}", Definition(&it))));
                let creation = running.agreement().and_then(|it| it.creation.as_ref());
                all.extend(creation.map(|it| match &it.obstacle {
                    None => format!("has fenced {}", Definition(&it.keyspace)),
                    Some(why) => format!("has refused {}: {why}", Definition(&it.keyspace)),
                }));
                let dropping = running.agreement().and_then(|it| it.dropping.as_ref());
                all.extend(dropping.map(|it| match &it.obstacle {
                    None => format!("is dropping {}", Definition(&it.keyspace)),
                    Some(why) => format!("has not dropped {}: {why}", Definition(&it.keyspace)),
                }));
                all.extend(all.is_empty().then(|| "has no keyspace".to_string()));
                Ok(all.iter().map(|line| format!("{node} {line}")).collect())
            }
            Inspect::Owners { key } => {
                let owners: Vec<String> = world.owners(key).iter().map(NodeId::to_string).collect();
                Ok(vec![format!("{} belongs to {}", Quoted(key), owners.join(", "))])
            }
        }
    }
}

fn status(status: &Status, paused: bool) -> Vec<String> {
    let id = status.id;
    let state = if paused { "is paused" } else { "runs" };
    let ready = if status.ready { "ready" } else { "not ready" };
    let others = status.members.iter().filter(|member| member.id != id);
    let seen: Vec<String> = others.map(|it| format!("{} {}", it.id, it.health.name())).collect();
    let mut epoch = format!("epoch {}", status.epoch);
    if status.newest_epoch > status.epoch {
        epoch.push_str(&format!(", has heard of epoch {}", status.newest_epoch));
    }
    let mut lines = vec![format!("{id} {state}, {ready}, {epoch}; sees {}", seen.join(", "))];
    lines.extend(waits(id, &status.in_flight));
    lines.extend(non_zero(counted(&status.counters)).map(|counts| format!("{id} counts {counts}")));
    lines
}

fn losses(id: NodeId, node: &Node) -> Vec<String> {
    let loss = node.agreement().and_then(|it| it.loss.as_ref());
    let waits = node.awaits_admission().then(|| format!("{id} waits for an operator to admit it"));
    waits.into_iter().chain(loss.map(|it| format!("{id} reports that {it}"))).collect()
}

fn non_zero(counts: Vec<(&str, u64)>) -> Option<String> {
    let shown = counts.into_iter().filter(|(_, count)| *count > 0);
    let shown: Vec<String> = shown.map(|(name, count)| format!("{name} {count}")).collect();
    (!shown.is_empty()).then(|| shown.join(", "))
}

/// Describes the work that a node still has to do. Returns None if it is idle.
pub(super) fn waits(id: NodeId, in_flight: &InFlight) -> Option<String> {
    non_zero(waiting(in_flight)).map(|waits| format!("{id} waits for {waits}"))
}

fn waiting(in_flight: &InFlight) -> Vec<(&'static str, u64)> {
    let InFlight { reads, writes, lingering, loads, saves, queued, .. } = *in_flight;
    let all = [
        ("reads", reads),
        ("writes", writes),
        ("late acknowledgements", lingering),
        ("loads", loads),
        ("saves", saves),
        ("queued changes", queued),
    ];
    all.map(|(name, count)| (name, count as u64)).to_vec()
}

fn counted(counters: &Counters) -> Vec<(&'static str, u64)> {
    vec![
        ("hedges", counters.hedges),
        ("read repairs", counters.read_repairs),
        ("repair merges", counters.repair_merges),
        ("replicas that never acknowledged", counters.never_acknowledged),
        ("hints", counters.hints),
        ("hints done", counters.hints_done),
        ("writes saved for owners that were down", counters.copies_held),
        ("copies handed back", counters.copies_returned),
        ("comparisons of records", counters.comparisons),
        ("keys that differed", counters.differing_keys),
        ("tombstones removed", counters.collected),
        ("records removed after a move", counters.cleaned_up),
        ("late answers", counters.late_dropped),
        ("refused for another epoch", counters.refused_other_epoch),
        ("refused for a higher ballot", counters.refused_ballot),
        ("refused as no owner", counters.refused_not_owner),
        ("refused as overloaded", counters.refused_overloaded),
        ("refused as expired", counters.refused_expired),
        ("refused for the storage", counters.refused_storage),
        ("refused by the resolver", counters.refused_resolver),
        ("unchanged", counters.unchanged),
        ("batches of a clock too far ahead", counters.clock_drift_dropped),
        ("messages of an earlier incarnation", counters.incarnations_ignored),
        ("pauses", counters.pauses),
    ]
}
