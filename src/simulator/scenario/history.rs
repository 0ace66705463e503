//! The events of a scenario, and their text for the output.

use super::lexer::Quoted;
use super::{ClientRequest, atomic};
use crate::text::format_ms;
use crate::world::World;
use quorate_api::atomic::Report;
use quorate_api::scan::{Entry, Page};
use quorate_api::{Operation, Outcome, Reply};
use quorate_protocol::Event;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Answer;
use std::collections::{BTreeMap, BTreeSet};

/// An event that happened during a statement.
#[derive(Clone, Debug, PartialEq)]
pub enum HistoryEntry {
    Reply {
        request: Box<ClientRequest>,
        at_us: u64,
        took_us: u64,
        reply: Reply,
    },
    Event {
        at_us: u64,
        node: NodeId,
        event: Event,
    },
    /// The cluster is idle: all requests have their replies, and no node has work left.
    Settled {
        at_us: u64,
    },
    /// A line of the output of `stored`, `status` or `owners`.
    Inspected(String),
}

/// Formats a history. Some events are repeated with every batch or gossip round. They are shown
/// once.
pub(super) fn describe(world: &World, history: &[HistoryEntry]) -> Vec<String> {
    let mut lines = Vec::new();
    let mut repeated = BTreeSet::new();
    let mut rest = history;
    while let Some((first, others)) = rest.split_first() {
        rest = others;
        let (at_us, text) = match first {
            HistoryEntry::Inspected(text) => {
                lines.push(text.clone());
                continue;
            }
            HistoryEntry::Event { node, event, .. }
                if repeats(*node, event).is_some_and(|pair| !repeated.insert(pair)) =>
            {
                continue;
            }
            HistoryEntry::Settled { at_us } => (*at_us, "settled".to_string()),
            HistoryEntry::Reply { request, at_us, took_us, reply } => {
                (*at_us, reply_text(world, request, *took_us, reply))
            }
            HistoryEntry::Event { at_us, event: Event::PeerUp { .. }, .. } => {
                let up = peers_up(first, rest);
                rest = &rest[up.len() - 1..];
                (*at_us, peers_up_text(world, &up))
            }
            HistoryEntry::Event { at_us, node, event } => (*at_us, event_text(*node, event)),
        };
        lines.push(format!("{:>10} ms  {text}", format_ms(at_us as i64)));
    }
    lines
}

/// For events that are repeated: the node that reports the event, and the peer that it is about.
fn repeats(node: NodeId, event: &Event) -> Option<(NodeId, NodeId)> {
    match event {
        Event::ClockDrift { peer, .. } => Some((node, *peer)),
        Event::NewerSelfSeen { .. } => Some((node, node)),
        _ => None,
    }
}

/// The pairs of nodes whose connection came up at the same time as in `first`.
fn peers_up(first: &HistoryEntry, rest: &[HistoryEntry]) -> Vec<(NodeId, NodeId)> {
    let up = |entry: &HistoryEntry| match entry {
        HistoryEntry::Event { at_us, node, event: Event::PeerUp { peer } } => {
            Some((*at_us, *node, *peer))
        }
        _ => None,
    };
    let at_us = up(first).map(|(at_us, ..)| at_us);
    let all = std::iter::once(first).chain(rest).map_while(up);
    all.take_while(|up| Some(up.0) == at_us).map(|(_, node, peer)| (node, peer)).collect()
}

fn peers_up_text(world: &World, up: &[(NodeId, NodeId)]) -> String {
    let nodes = world.ids().count();
    if nodes > 1 && up.len() == nodes * (nodes - 1) {
        return "all nodes hear each other".to_string();
    }
    let mut by_node = BTreeMap::<NodeId, Vec<String>>::new();
    for (node, peer) in up {
        by_node.entry(*node).or_default().push(peer.to_string());
    }
    let one = |(node, peers): (&NodeId, &Vec<String>)| format!("{node} hears {}", peers.join(" "));
    by_node.iter().map(one).collect::<Vec<_>>().join(", ")
}

pub(crate) fn event_text(node: NodeId, event: &Event) -> String {
    match event {
        Event::PeerUp { peer } | Event::PeerHeard { peer } => format!("{node} hears {peer}"),
        Event::PeerSuspect { peer, score } => format!("{node} suspects {peer}, score {score:.2}"),
        Event::PeerDown { peer } => format!("{node} marks {peer} down"),
        Event::PeerFailed { peer } => format!("{node} counts {peer} as failed"),
        Event::PeerDeaf { peer } => {
            format!("{node} learns that {peer} does not hear it")
        }
        Event::ClockDrift { peer, ahead_ms } => {
            format!("{node} ignores {peer}, whose clock is {ahead_ms} ms ahead")
        }
        Event::Paused { late_ms } => {
            format!("{node} was paused for {late_ms} ms beyond its heartbeat and suspects nobody")
        }
        Event::Reached(branch) => format!("{node}: {}", branch.name()),
        Event::TopologyChanged { epoch } => format!("{node} lives in epoch {epoch}"),
        Event::TooLarge { key } => format!("{node} finds {} too large", Quoted(key)),
        Event::OutdatedDisk => format!("{node} finds that its disk has gone back"),
        Event::Bootstrapped => format!("{node} has read its data from the other owners"),
        Event::NewerSelfSeen { incarnation } => {
            format!("{node} learns of a later incarnation of itself, {incarnation}")
        }
    }
}

fn page_text(page: &Page) -> String {
    let entry = |entry: &Entry| {
        let values = entry.answer.values.iter().map(|it| format!("={}", Quoted(&it.payload.value)));
        format!("{}{}, ", Quoted(&entry.key), String::from_iter(values))
    };
    let end = if page.cursor.is_some() { "more" } else { "end" };
    let gaps = String::from_iter(page.gaps.iter().map(|gap| format!("[{gap}], ")));
    String::from_iter(page.entries.iter().map(entry)) + &gaps + end
}

pub fn answer_text(operation: &Operation, answer: &Answer) -> String {
    match operation {
        Operation::Scan(_) => page_text(&Page::unpack(answer).unwrap_or_default()),
        Operation::Atomic(_) => Report::unpack(answer).map(atomic::report_text).unwrap_or_default(),
        Operation::Sum(_) => {
            atomic::sum_report(answer).map(atomic::report_text).unwrap_or_default()
        }
        _ => {
            let values: Vec<String> =
                answer.values.iter().map(|it| Quoted(&it.payload.value).to_string()).collect();
            let elements = answer.elements().unwrap_or_default();
            let elements =
                Vec::from_iter(elements.iter().map(|it| Quoted(it.as_bytes()).to_string()));
            match values.as_slice() {
                _ if !elements.is_empty() => format!("{{{}}}", elements.join(" ")),
                [] => "nothing".to_string(),
                [one] => one.clone(),
                several => format!("siblings {}", several.join(" and ")),
            }
        }
    }
}

fn reply_text(world: &World, request: &ClientRequest, took_us: u64, reply: &Reply) -> String {
    let replication = &world.config().cluster.replication;
    let level = request.clone().in_keyspace(world.keyspaces()).level(replication);
    let n = world.owners(&request.key).len();
    let met = match level == level.plain() {
        true => format!("({level}, {} of {n})", level.needed(n)),
        false => format!("({level})"),
    };
    let took = format!("after {} ms", format_ms(took_us as i64));
    let outcome = match reply {
        Reply::Written { .. } => format!("done {met} {took}"),
        Reply::Read(answer) => format!("{} {met} {took}", answer_text(&request.operation, answer)),
        Reply::Sum(stored) => format!("{} {met} {took}", answer_text(&request.operation, stored)),
        Reply::Failed(failure) => {
            let outcome = match failure.outcome() {
                Outcome::NotDone => "not done",
                Outcome::Unknown => "unknown",
            };
            format!("{outcome} {took}: {failure}")
        }
    };
    format!("{} {} {}: {outcome}", request.node, request.verb(), request.arguments())
}
