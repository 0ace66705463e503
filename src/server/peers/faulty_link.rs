//! The way from a link's outbox to its socket, where links can be slow or cut.

use crate::net::outbox::Outbox;
use crate::system::faults::Faults;
use quorate_api::Message;
use quorate_faults::{MessageKind, Wire};
use quorate_strategies::NodeId;
use quorate_wire::frame::{Batch, Kind};
use rand::SeedableRng;
use rand_xoshiro::Xoshiro256PlusPlus;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

/// What may be under way. What is sent above that is lost.
const UNDER_WAY_BYTES: usize = 32 << 20;

/// Frames that are under way to one peer.
pub struct FaultyLink {
    faults: Arc<Faults>,
    to: NodeId,
    /// Of the conditions that `wire` has.
    version: u64,
    wire: Wire,
    random: Xoshiro256PlusPlus,
    /// Messages of this round.
    held: Vec<Message>,
    /// By the time of their arrival, then in the order in which they left.
    under_way: BTreeMap<(u64, u64), Batch>,
    bytes: usize,
    sent: u64,
}

impl FaultyLink {
    pub fn new(faults: &Arc<Faults>, to: NodeId) -> FaultyLink {
        FaultyLink {
            faults: Arc::clone(faults),
            to,
            version: 0,
            wire: Wire::default(),
            random: Xoshiro256PlusPlus::seed_from_u64(faults.seed << 32 ^ to.0),
            held: Vec::new(),
            under_way: BTreeMap::new(),
            bytes: 0,
            sent: 0,
        }
    }

    /// Whether nothing is wrong with it, and nothing still under way.
    pub fn is_clear(&mut self) -> bool {
        let version = self.faults.version.load(Relaxed);
        if version != self.version {
            self.version = version;
            self.wire.set(self.to, &self.faults.conditions.lock());
        }
        self.wire.is_healthy() && self.under_way.is_empty() && self.held.is_empty()
    }

    /// Sends a message on its way, together with those of the same round.
    pub fn hold(&mut self, message: Message) {
        self.held.push(message);
    }

    /// Moves what arrives now to the outbox. `stamp` seals a frame when it leaves.
    pub fn pass(&mut self, outbox: &mut Outbox, stamp: &mut impl FnMut(&mut Batch)) {
        if self.held.is_empty() && self.under_way.is_empty() {
            return;
        }
        let mut packets: Vec<(MessageKind, Vec<Message>)> = Vec::new();
        let apart = self.wire.tells_kinds_apart();
        for message in std::mem::take(&mut self.held) {
            let kind = MessageKind::of(&message);
            match packets.iter_mut().find(|(of, _)| !apart || *of == kind) {
                Some((_, messages)) => messages.push(message),
                None => packets.push((kind, vec![message])),
            }
        }
        for (kind, messages) in packets {
            let writes =
                messages.iter().any(|message| MessageKind::of(message) == MessageKind::Write);
            self.send(if writes { MessageKind::Write } else { kind }, &messages, stamp);
        }
        let now_us = self.faults.clocks.true_us();
        while let Some(entry) = self.under_way.first_entry().filter(|it| it.key().0 <= now_us) {
            let frame = entry.remove();
            self.bytes -= frame.len();
            if outbox.bytes() < UNDER_WAY_BYTES {
                outbox.push_frame(frame);
            }
        }
    }

    fn send(
        &mut self,
        kind: MessageKind,
        messages: &[Message],
        stamp: &mut impl FnMut(&mut Batch),
    ) {
        let mut seal = || {
            let mut batch = Batch::new(Kind::Messages);
            messages.iter().for_each(|message| batch.push(message));
            stamp(&mut batch);
            batch
        };
        let frame = seal();
        let mut copies = vec![self.faults.clocks.true_us()];
        self.wire.pass(&mut copies, kind, frame.len() as u64, &mut self.random);
        for (copy, at_us) in copies.into_iter().enumerate() {
            if self.bytes > UNDER_WAY_BYTES {
                return;
            }
            // The receiver drops a number that it has seen. Answers come as if sent again.
            let again = copy > 0 && matches!(kind, MessageKind::Ack | MessageKind::Answer);
            let frame = if again { seal() } else { frame.clone() };
            self.sent += 1;
            self.bytes += frame.len();
            self.under_way.insert((at_us, self.sent), frame);
        }
    }

    /// When the next frame arrives.
    pub fn next(&self) -> Option<u64> {
        self.under_way.first_key_value().map(|((at_us, _), _)| *at_us)
    }
}
