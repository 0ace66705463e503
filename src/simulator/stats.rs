//! Counters of a simulation.

use super::network::Packet;
use quorate_api::Message;
use quorate_wire::frame::{Batch, Kind};

/// The counters. They start with the simulation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SimStats {
    /// Events that were handled.
    pub events: u64,
    /// Inputs that nodes have handled.
    pub steps: u64,
    pub packets: u64,
    /// Messages in those packets, by what they are for.
    pub request_messages: u64,
    pub heartbeats: u64,
    pub gossip_messages: u64,
    /// What nodes tell each other of their disks and clocks.
    pub witness_messages: u64,
    /// What failure detectors send beside heartbeats, also to nodes that are not running.
    pub detector_messages: u64,
    /// Summaries of anti-entropy. They count among the request messages, too.
    pub summaries: u64,
    /// Packets that a link lost.
    pub lost: u64,
    /// Bytes of all packets. Counted only where [`SimStats::count_bytes`] was called, since
    /// encoding costs more than everything else.
    pub bytes: u64,
    /// Requests that a node has refused before its protocol saw them, because it was overloaded.
    pub shed_requests: u64,
    /// Packets that have waited for a busy CPU for longer than a request's timeout.
    pub late_packets: u64,
    counts_bytes: bool,
}

impl SimStats {
    /// Counts bytes from now on.
    pub fn count_bytes(&mut self) {
        self.counts_bytes = true;
    }

    /// A node has a message for a peer. It is not [sent](Self::sent) while that is not running.
    pub(super) fn made(&mut self, message: &Message) {
        self.detector_messages += u64::from(matches!(message, Message::Detector(_)));
    }

    pub(super) fn sent(&mut self, packet: &Packet) {
        self.packets += 1;
        for message in &packet.messages {
            self.summaries += u64::from(matches!(message, Message::Compare { .. }));
            match message {
                Message::Heartbeat { .. } => self.heartbeats += 1,
                Message::Gossip { .. } | Message::GossipReply { .. } => self.gossip_messages += 1,
                Message::Detector(_) => {}
                Message::Mark(_) | Message::AskTime(_) | Message::Time(_) => {
                    self.witness_messages += 1
                }
                _ => self.request_messages += 1,
            }
        }
        if self.counts_bytes {
            self.bytes += packet.bytes();
        }
    }
}

impl Packet {
    /// The size that the packet would have between real nodes, without the headers of TCP and IP.
    pub fn bytes(&self) -> u64 {
        let mut batch = Batch::new(Kind::Messages);
        self.messages.iter().for_each(|message| batch.push(message));
        batch.len() as u64
    }
}
