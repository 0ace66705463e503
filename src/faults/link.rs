//! A link between two nodes: when does a packet arrive, if it does?

use crate::delay::{Delay, MessageKind, unit};
use crate::{Conditions, LinkFault};
use quorate_strategies::NodeId;
use rand::Rng;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How a link behaves.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Link {
    /// One-way delay.
    pub delay: Delay,
    /// Probability that a message batch is lost permanently. To model packet loss that TCP
    /// retransmits, use `delay`.
    #[schemars(range(min = 0, max = 1))]
    pub loss: f64,
    /// Probability that a packet arrives twice, the copy with a delay of its own. A copy of answers
    /// gets a new sequence number, as if the sender had sent them again.
    #[schemars(range(min = 0, max = 1))]
    pub duplicate: f64,
    /// Deliver packets in order, as TCP does. Head-of-line blocking then raises the mean delay
    /// under load.
    pub ordered: bool,
    /// Probability that a packet is delayed again and can be overtaken.
    #[schemars(range(min = 0, max = 1))]
    pub reorder: f64,
    /// Bandwidth per link. Default: unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(range(min = 1))]
    pub bytes_per_s: Option<u64>,
}

impl Default for Link {
    fn default() -> Self {
        Link { delay: Delay::constant_us(200), ..Link::PERFECT }
    }
}

impl Link {
    /// Delivers everything at once.
    pub const PERFECT: Link = Link {
        delay: Delay::constant_us(0),
        loss: 0.0,
        duplicate: 0.0,
        ordered: true,
        reorder: 0.0,
        bytes_per_s: None,
    };

    /// Delivers nothing.
    pub const CUT: Link = Link { loss: 1.0, ..Link::PERFECT };

    /// Whether the next packet is lost.
    pub fn loses(&self, random: &mut impl Rng) -> bool {
        self.loss > 0.0 && unit(random) < self.loss
    }

    /// Whether the next packet arrives twice.
    pub fn duplicates(&self, random: &mut impl Rng) -> bool {
        self.duplicate > 0.0 && unit(random) < self.duplicate
    }
}

/// What earlier packets mean for the next one.
#[derive(Clone, Copy, Debug, Default)]
pub struct LinkState {
    /// Nothing on this link arrives before this.
    last_us: u64,
    /// Until when the link is busy with earlier bytes.
    busy_until_us: u64,
}

impl LinkState {
    /// When a packet that is not lost arrives.
    pub fn arrival(
        &mut self,
        link: &Link,
        now_us: u64,
        kind: MessageKind,
        bytes: u64,
        random: &mut impl Rng,
    ) -> u64 {
        let mut leaves_us = now_us;
        if let Some(bytes_per_s) = link.bytes_per_s {
            leaves_us = now_us.max(self.busy_until_us) + bytes * 1_000_000 / bytes_per_s.max(1);
            self.busy_until_us = leaves_us;
        }
        let mut at_us = leaves_us + link.delay.sample(kind, random);
        if link.reorder > 0.0 && unit(random) < link.reorder {
            // Others overtake it, so it does not delay them.
            return at_us + link.delay.sample(kind, random);
        }
        if link.ordered {
            at_us = at_us.max(self.last_us);
            self.last_us = at_us;
        }
        at_us
    }
}

/// The faults of the way to one peer, one behind the other.
#[derive(Clone, Debug, Default)]
pub struct Wire {
    faults: Vec<(LinkFault, LinkState)>,
}

impl Wire {
    /// Takes the faults of the way to `to`. Those that were there before go on as they are.
    pub fn set(&mut self, to: NodeId, conditions: &Conditions) {
        let before = std::mem::take(&mut self.faults);
        let state_of = |fault: &LinkFault| {
            let known = before.iter().find(|(known, _)| known == fault);
            known.map_or(LinkState::default(), |(_, state)| *state)
        };
        let faults = conditions.links.iter().filter(|fault| fault.to == to);
        self.faults = faults.map(|fault| (*fault, state_of(fault))).collect();
    }

    pub fn is_healthy(&self) -> bool {
        self.faults.is_empty()
    }

    /// Whether kinds of messages have faults or delays of their own. Then a packet must hold only
    /// one kind.
    pub fn tells_kinds_apart(&self) -> bool {
        let apart =
            |fault: &LinkFault| fault.messages.is_some() || fault.link.delay.tells_kinds_apart();
        self.faults.iter().any(|(fault, _)| apart(fault))
    }

    /// When copies of a packet arrive that would arrive `at_us` without these faults. Lost ones
    /// are removed, and duplicates added.
    pub fn pass(
        &mut self,
        at_us: &mut Vec<u64>,
        kind: MessageKind,
        bytes: u64,
        random: &mut impl Rng,
    ) {
        for (fault, state) in &mut self.faults {
            if fault.messages.is_some_and(|only| only != kind) {
                continue;
            }
            let link = &fault.link;
            for leaves_us in std::mem::take(at_us) {
                if link.loses(random) {
                    continue;
                }
                at_us.push(state.arrival(link, leaves_us, kind, bytes, random));
                if link.duplicates(random) {
                    at_us.push(state.arrival(link, leaves_us, kind, bytes, random));
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::SeedableRng;
    use rand_xoshiro::Xoshiro256PlusPlus;

    const TWO: NodeId = NodeId(2);

    fn wire(faults: &[(Option<MessageKind>, Link)]) -> Wire {
        let fault = |(messages, link): &(Option<MessageKind>, Link)| LinkFault {
            to: TWO,
            messages: *messages,
            link: *link,
        };
        let links = faults.iter().map(fault).collect();
        let mut wire = Wire::default();
        wire.set(TWO, &Conditions { links, ..Conditions::default() });
        wire
    }

    fn pass(wire: &mut Wire, kind: MessageKind) -> Vec<u64> {
        let mut random = Xoshiro256PlusPlus::seed_from_u64(1);
        let mut at_us = vec![1_000];
        wire.pass(&mut at_us, kind, 100, &mut random);
        at_us
    }

    #[test]
    fn faults_of_one_link_add_up() {
        let slow = |us| (None, Link { delay: Delay::constant_us(us), ..Link::PERFECT });
        let twice = (None, Link { duplicate: 1.0, ..Link::PERFECT });
        assert_eq!(pass(&mut wire(&[slow(10), twice, slow(500)]), MessageKind::Other), [1_510; 2]);
        assert!(pass(&mut wire(&[slow(10), (None, Link::CUT)]), MessageKind::Other).is_empty());
    }

    #[test]
    fn a_fault_of_one_kind_of_message_leaves_the_others_alone() {
        let mut wire = wire(&[(Some(MessageKind::Write), Link::CUT)]);
        assert!(wire.tells_kinds_apart());
        assert!(pass(&mut wire, MessageKind::Write).is_empty());
        assert_eq!(pass(&mut wire, MessageKind::Ack), [1_000]);
    }

    #[test]
    fn a_fault_that_stays_keeps_its_queue() {
        let narrow = Link { bytes_per_s: Some(1_000), ..Link::PERFECT };
        let mut wire = wire(&[(None, narrow)]);
        assert_eq!(pass(&mut wire, MessageKind::Other), [101_000]);
        let fault = |link| LinkFault { to: TWO, messages: None, link };
        let links = vec![fault(Link::PERFECT), fault(narrow)];
        wire.set(TWO, &Conditions { links, ..Conditions::default() });
        assert_eq!(pass(&mut wire, MessageKind::Other), [201_000]);
        wire.set(NodeId(3), &Conditions::default());
        assert!(wire.is_healthy());
    }
}
