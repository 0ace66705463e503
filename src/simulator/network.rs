//! The network: one link for each ordered pair of nodes.
//!
//! A packet is a batch: all that one step of a node sends to one peer. A link delays packets. It
//! may also lose, duplicate or reorder them, have a limited capacity, be cut, or hold packets back
//! until they are released.

use quorate_api::{Header, Message};
use quorate_faults::{Conditions, Link, LinkState, MessageKind, Wire};
use quorate_strategies::NodeId;
use rand::SeedableRng;
use rand_xoshiro::Xoshiro256PlusPlus;
use std::collections::BTreeMap;

#[derive(Clone, Debug)]
pub(super) struct Packet {
    pub header: Header,
    pub messages: Vec<Message>,
    /// It passed an injected fault: so long before its arrival it leaves its sender.
    pub travel_us: Option<u64>,
}

impl Packet {
    /// Whether it contains no requests.
    pub(crate) fn only_answers(&self) -> bool {
        let answers = |message: &Message| {
            matches!(
                message,
                Message::Applied { .. }
                    | Message::Stored { .. }
                    | Message::Relayed { .. }
                    | Message::Found { .. }
                    | Message::Refused { .. }
                    | Message::Fetched { .. }
                    | Message::Listed { .. }
                    | Message::InEpoch { .. }
                    | Message::Block(_)
            )
        };
        self.messages.iter().all(answers)
    }

    /// The kind of the packet: `Write` if it contains a write, otherwise that of its first message.
    fn kind(&self) -> MessageKind {
        let writes =
            self.messages.iter().any(|message| MessageKind::of(message) == MessageKind::Write);
        let first = || self.messages.first().map_or(MessageKind::Other, MessageKind::of);
        if writes { MessageKind::Write } else { first() }
    }
}

/// What the network does with a packet.
#[derive(Debug)]
pub(super) enum Delivery {
    Lost(Cause),
    /// It is kept back until the link is released.
    Held,
    /// It arrives once, at this virtual time in microseconds.
    At(u64, Packet),
    /// It arrives at each of these times.
    Copies(Vec<u64>, Packet),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    Cut,
    Loss,
}

#[derive(Clone, Copy, Default)]
struct State {
    link: LinkState,
    cut: bool,
    holds: bool,
    /// Packets so far.
    sent: u64,
    /// Position in `settings`. Most links share one entry.
    settings: u16,
}

pub(super) struct Network {
    nodes: usize,
    settings: Vec<Link>,
    links: Vec<State>,
    /// Injected faults, by link. They come on top of the link's own settings.
    wires: BTreeMap<usize, Wire>,
    held: BTreeMap<usize, Vec<Packet>>,
    random: Xoshiro256PlusPlus,
}

impl Network {
    pub fn new(nodes: usize, link: Link, seed: u64) -> Self {
        Network {
            nodes,
            settings: vec![link],
            links: vec![State::default(); nodes * nodes],
            wires: BTreeMap::new(),
            held: BTreeMap::new(),
            random: Xoshiro256PlusPlus::seed_from_u64(seed),
        }
    }

    /// Ids are 1 to the number of nodes.
    fn index(&self, from: NodeId, to: NodeId) -> usize {
        (from.0 as usize - 1) * self.nodes + (to.0 as usize - 1)
    }

    /// Gives all links the same settings. Cuts, holds and injected faults stay.
    pub(crate) fn set_all(&mut self, link: Link) {
        self.settings = vec![link];
        self.links.iter_mut().for_each(|state| state.settings = 0);
    }

    pub(crate) fn set_link(&mut self, from: NodeId, to: NodeId, link: Link) {
        let known = self.settings.iter().position(|settings| *settings == link);
        let settings = known.unwrap_or(self.settings.len());
        if known.is_none() {
            self.settings.push(link);
        }
        let index = self.index(from, to);
        self.links[index].settings = settings as u16;
    }

    /// Replaces the injected faults of all links that begin at a node.
    pub fn set_faults(&mut self, from: NodeId, conditions: &Conditions) {
        for to in (1..=self.nodes as u64).map(NodeId) {
            let index = self.index(from, to);
            let mut wire = self.wires.remove(&index).unwrap_or_default();
            wire.set(to, conditions);
            if !wire.is_healthy() {
                self.wires.insert(index, wire);
            }
        }
    }

    /// Whether a packet on this link may contain only one kind of message, because an injected
    /// fault applies to one kind.
    pub fn tells_kinds_apart(&self, from: NodeId, to: NodeId) -> bool {
        let wire = || self.wires.get(&self.index(from, to));
        !self.wires.is_empty() && wire().is_some_and(Wire::tells_kinds_apart)
    }

    pub fn cut(&mut self, from: NodeId, to: NodeId) {
        let index = self.index(from, to);
        self.links[index].cut = true;
    }

    /// Ends every cut. Lost packets stay lost.
    pub fn heal(&mut self) {
        self.links.iter_mut().for_each(|state| state.cut = false);
    }

    /// Keeps packets back from now on.
    pub fn hold(&mut self, from: NodeId, to: NodeId) {
        let index = self.index(from, to);
        self.links[index].holds = true;
    }

    /// Ends a hold; hands over what was kept back, oldest first.
    pub fn release(&mut self, from: NodeId, to: NodeId) -> Vec<Packet> {
        let index = self.index(from, to);
        self.links[index].holds = false;
        self.held.remove(&index).unwrap_or_default()
    }

    /// Neither cut nor held.
    pub fn is_open(&self, from: NodeId, to: NodeId) -> bool {
        let State { cut, holds, .. } = self.links[self.index(from, to)];
        !cut && !holds
    }

    /// What is kept back, link by link, oldest first.
    pub fn held(&self) -> impl Iterator<Item = &Packet> {
        self.held.values().flatten()
    }

    /// Returns the next sequence number of a link, from 1.
    pub fn number(&mut self, from: NodeId, to: NodeId) -> u64 {
        let index = self.index(from, to);
        self.links[index].sent += 1;
        self.links[index].sent
    }

    /// Sends a packet. `bytes` is called only if the size matters: for a limited capacity or an
    /// injected fault.
    pub fn send(
        &mut self,
        now_us: u64,
        mut packet: Packet,
        bytes: impl Fn(&Packet) -> u64,
    ) -> Delivery {
        let index = self.index(packet.header.from, packet.header.to);
        let State { cut, holds, settings, .. } = self.links[index];
        if cut {
            return Delivery::Lost(Cause::Cut);
        }
        let link = self.settings[settings as usize];
        if link.loses(&mut self.random) {
            return Delivery::Lost(Cause::Loss);
        }
        if holds {
            self.held.entry(index).or_default().push(packet);
            return Delivery::Held;
        }
        let kind = packet.kind();
        let size = link.bytes_per_s.map_or(0, |_| bytes(&packet));
        let (state, random) = (&mut self.links[index].link, &mut self.random);
        let mut arrival =
            |random: &mut Xoshiro256PlusPlus| state.arrival(&link, now_us, kind, size, random);
        let first_us = arrival(random);
        let second_us = link.duplicates(random).then(|| arrival(random));
        let wire = if self.wires.is_empty() { None } else { self.wires.get_mut(&index) };
        if second_us.is_none() && wire.is_none() {
            return Delivery::At(first_us, packet);
        }
        let mut copies: Vec<u64> = [first_us].into_iter().chain(second_us).collect();
        if let Some(wire) = wire {
            packet.travel_us = Some(first_us.max(second_us.unwrap_or_default()) - now_us);
            wire.pass(&mut copies, kind, bytes(&packet), random);
        }
        match copies.is_empty() {
            true => Delivery::Lost(Cause::Loss),
            false => Delivery::Copies(copies, packet),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_api::LastHeard;
    use quorate_faults::Delay;

    const ONE: NodeId = NodeId(1);
    const TWO: NodeId = NodeId(2);

    fn packet() -> Packet {
        let (epoch, clock, incarnation, sent_us) = (1, 0, 1, 0);
        let (from, to, wall_us, sequence) = (ONE, TWO, 0, 1);
        let heard = LastHeard::default();
        let header = Header {
            from,
            to,
            epoch,
            clock,
            incarnation,
            sent_us,
            wall_us,
            sequence,
            heard,
            votes: true,
        };
        Packet {
            header,
            messages: vec![Message::Heartbeat { incarnation: 1, hears: 0, unscheduled: false }],
            travel_us: None,
        }
    }

    fn arrivals(link: Link, count: u64) -> Vec<u64> {
        let mut network = Network::new(3, link, 9);
        let sent = (0..count).map(|number| network.send(number * 10, packet(), |_| 1_000));
        sent.flat_map(|delivery| match delivery {
            Delivery::At(at_us, _) => vec![at_us],
            Delivery::Copies(all, _) => all,
            Delivery::Lost(_) | Delivery::Held => Vec::new(),
        })
        .collect()
    }

    fn exponential() -> Link {
        Link { delay: Delay::Exponential { mean_us: 5_000.0 }, ..Link::default() }
    }

    #[test]
    fn an_ordered_link_keeps_the_order_and_another_one_does_not() {
        assert!(arrivals(exponential(), 1_000).is_sorted());
        assert!(!arrivals(Link { ordered: false, ..exponential() }, 1_000).is_sorted());
        assert!(!arrivals(Link { reorder: 0.1, ..exponential() }, 1_000).is_sorted());
    }

    #[test]
    fn loss_and_duplication_have_the_configured_rates() {
        let lossy = arrivals(Link { loss: 0.05, ..Link::default() }, 20_000).len();
        assert!((18_800..19_200).contains(&lossy), "{lossy}");
        let doubled = arrivals(Link { duplicate: 0.05, ..Link::default() }, 20_000).len();
        assert!((20_800..21_200).contains(&doubled), "{doubled}");
    }

    #[test]
    fn capacity_makes_packets_queue() {
        let link = Link { bytes_per_s: Some(1_000_000), ..Link::default() };
        assert_eq!(arrivals(link, 3), [1_200, 2_200, 3_200]);
    }

    #[test]
    fn a_cut_has_a_direction_and_a_hold_keeps_what_it_holds() {
        let mut network = Network::new(2, Link::default(), 1);
        network.cut(TWO, ONE);
        network.hold(ONE, TWO);
        assert!(matches!(network.send(0, packet(), |_| 0), Delivery::Held));
        assert_eq!(network.held().count(), 1);
        assert_eq!(network.release(ONE, TWO).len(), 1);
        assert!(matches!(network.send(0, packet(), |_| 0), Delivery::At(200, _)));
        network.cut(ONE, TWO);
        assert!(matches!(network.send(0, packet(), |_| 0), Delivery::Lost(Cause::Cut)));
        network.heal();
        assert!(matches!(network.send(0, packet(), |_| 0), Delivery::At(200, _)));
    }
}
