//! What happens in a simulation, as data. The log prints each note as a line, and a page shows it.

use crate::network::{Cause, Packet};
use crate::world::{Crash, InvalidAction};
use quorate_api::Request;
use quorate_api::factor::Factor;
use quorate_api::order::Order;
use quorate_faults::{Conditions, Link};
use quorate_protocol::topology::TopologyChange;
use quorate_protocol::{Boot, ClientTag, Effect, Input};
use quorate_strategies::NodeId;
use std::fmt::{self, Display, Formatter};

#[derive(Clone, Copy)]
pub(crate) enum Note<'a> {
    Request(ClientTag, NodeId, &'a Request),
    /// The coordinator of a request is gone.
    Disconnected(ClientTag, NodeId),
    Arrives(&'a Packet),
    /// A packet finds no process.
    Missed(&'a Packet),
    /// Its receiver does not know its sender.
    Refused(&'a Packet),
    /// The network has lost the packet that was just sent.
    Lost(NodeId, NodeId, Cause),
    Takes(NodeId, &'a Input),
    Does(NodeId, &'a Effect),
    Machine(NodeId, Incident<'a>),
    Network(Rewiring<'a>),
    Operator(Operation<'a>),
}

/// What happens to one machine.
#[derive(Clone, Copy)]
pub(crate) enum Incident<'a> {
    Starts(Boot),
    DoesNotStart(&'a InvalidAction),
    Supports(&'a [&'a str]),
    Crashes(Crash),
    Pauses,
    Resumes,
    ClockOffsetUs(i64),
    ClockDriftPpm(i32),
    DiskSlowerUs(u64),
    DiskFailsPercent(u8),
    DiskFull(bool),
    /// False: the disk was empty.
    DiskCorrupted(bool),
    Snapshot,
    Conditions(&'a Conditions),
    PlansNoRebalance(&'a dyn Display),
}

/// A change of the network. Each pair is a sender and a receiver.
#[derive(Clone, Copy)]
pub(crate) enum Rewiring<'a> {
    All(&'a Link),
    Link(NodeId, NodeId, &'a Link),
    Cut(NodeId, NodeId),
    Heal,
    Hold(NodeId, NodeId),
    Release(NodeId, NodeId),
}

/// What an operator asks for.
#[derive(Clone, Copy)]
pub(crate) enum Operation<'a> {
    Resize(&'a Factor),
    Change(&'a TopologyChange),
    Order(NodeId, &'a Order),
}

impl Display for Note<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Note::Request(tag, node, request) => write!(f, "client {tag} to {node}: {request:?}"),
            Note::Disconnected(tag, node) => {
                write!(f, "client {tag} lost its connection to {node}")
            }
            Note::Arrives(packet) => write!(f, "{} gets {packet:?}", packet.header.to),
            Note::Missed(packet) => write!(f, "{} is down: {packet:?}", packet.header.to),
            Note::Refused(packet) => write!(f, "{} refuses {packet:?}", packet.header.to),
            Note::Lost(from, to, Cause::Cut) => write!(f, "{from} to {to}: packet cut"),
            Note::Lost(from, to, Cause::Loss) => write!(f, "{from} to {to}: packet lost"),
            Note::Takes(node, input) => write!(f, "{node} takes {input:?}"),
            Note::Does(node, effect) => write!(f, "{node} does {effect:?}"),
            Note::Machine(node, incident) => write!(f, "{node} {incident}"),
            Note::Network(rewiring) => rewiring.fmt(f),
            Note::Operator(operation) => write!(f, "an operator {operation}"),
        }
    }
}

impl Display for Incident<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Incident::Starts(boot) => write!(f, "starts {boot:?}"),
            Incident::DoesNotStart(error) => write!(f, "does not start: {error}"),
            Incident::Supports(features) => write!(f, "supports {features:?}"),
            Incident::Crashes(how) => write!(f, "crashes {how:?}"),
            Incident::Pauses => f.write_str("pauses"),
            Incident::Resumes => f.write_str("resumes"),
            Incident::ClockOffsetUs(us) => write!(f, "clock offset {us} us"),
            Incident::ClockDriftPpm(ppm) => write!(f, "clock drift {ppm} ppm"),
            Incident::DiskSlowerUs(us) => write!(f, "disk slower by {us} us"),
            Incident::DiskFailsPercent(share) => write!(f, "disk fails {share} % of its reads"),
            Incident::DiskFull(is_full) => write!(f, "disk full {is_full}"),
            Incident::Snapshot => f.write_str("snapshot"),
            Incident::DiskCorrupted(is_hit) => write!(f, "disk corrupted {is_hit}"),
            Incident::Conditions(conditions) => write!(f, "conditions {conditions:?}"),
            Incident::PlansNoRebalance(why) => write!(f, "plans no rebalance: {why}"),
        }
    }
}

impl Display for Rewiring<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Rewiring::All(link) => write!(f, "network {link:?}"),
            Rewiring::Link(from, to, link) => write!(f, "link {from} to {to} {link:?}"),
            Rewiring::Cut(from, to) => write!(f, "cut {from} to {to}"),
            Rewiring::Heal => f.write_str("heal"),
            Rewiring::Hold(from, to) => write!(f, "hold {from} to {to}"),
            Rewiring::Release(from, to) => write!(f, "release {from} to {to}"),
        }
    }
}

impl Display for Operation<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Resize(factor) => write!(f, "sets n={factor}"),
            Operation::Change(change) => write!(f, "wants {change:?}"),
            Operation::Order(node, order) => write!(f, "tells {node}: {order}"),
        }
    }
}
