//! Passes the writes of a remote coordinator on to the other owners in this data centre.
//!
//! ```text
//!   coordinator ══Relay═══► relay ──Merge──► other owners
//!               ◄═Stored═══       ◄─Stored──
//!               ◄═Relayed══
//! ```
//!
//! The relay sends under its own name and clock, and keeps no record. The coordinator remains
//! responsible for each owner until that one has acknowledged the write.

use crate::cluster::routing::OWNERS_MAX;
use crate::context::table::Table;
use crate::time::peer_clocks::Sender;
use crate::{Effect, Now, Settings};
use quorate_api::{KeyRequest, Message, Refused, RequestId};
use quorate_config::IN_FLIGHT_MAX;
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;

/// One entry for each Merge that has no answer yet.
pub(crate) struct Relays(Table<Origin>);

struct Origin {
    coordinator: NodeId,
    id: RequestId,
    expires_us: u64,
}

impl Relays {
    pub fn new(sequence: u64) -> Relays {
        // The distance keeps these ids apart from the coordinator's.
        Relays(Table::new(sequence ^ (1 << 39)))
    }

    #[inline]
    pub fn awaits(&self, id: RequestId) -> bool {
        self.0.contains(id)
    }

    /// Returns the answer of an owner to the coordinator.
    pub fn answered(&mut self, owner: NodeId, answer: Message, out: &mut Vec<Effect>) {
        let (id, newer_version, refused) = match answer {
            Message::Stored { id, newer_version } => (id, newer_version, None),
            Message::Refused { id, reason } => (id, None, Some(reason)),
            _ => return,
        };
        let Some(Origin { coordinator: to, id, .. }) = self.0.remove(id) else { return };
        out.push(Effect::Send {
            to,
            message: Message::Relayed { id, owner, newer_version, refused },
        });
    }

    pub fn expire(&mut self, now: Now) {
        for id in self.0.ids() {
            if self.0.get_mut(id).is_some_and(|it| it.expires_us <= now.mono_us) {
                self.0.remove(id);
            }
        }
    }

    /// Sends a Merge to each of the `others`.
    pub fn forward(
        &mut self,
        settings: &Settings,
        now: Now,
        (from, sender): (NodeId, Sender),
        (request, record): (&KeyRequest, &Record),
        others: &[NodeId],
        out: &mut Vec<Effect>,
    ) {
        let deadline_us = sender.own_us(request.deadline_us);
        let attempt_us = u64::from(settings.timing.write_timeout_ms) * 1_000;
        let expires_us = deadline_us.min(now.mono_us + attempt_us);
        let limit = (settings.limits.in_flight * OWNERS_MAX).min(IN_FLIGHT_MAX);
        let is_peer = |id: &&NodeId| **id != settings.id && settings.addresses.contains_key(id);
        for &owner in others.iter().take(OWNERS_MAX).filter(is_peer) {
            let id = request.id;
            if !sender.knows_us {
                // Its age is unknown, and must not be hidden behind a fresh header.
                let refused = Some(Refused::EarlierIncarnation);
                let message = Message::Relayed { id, owner, newer_version: None, refused };
                out.push(Effect::Send { to: from, message });
            } else if self.0.len() < limit && now.mono_us < deadline_us {
                let id = self.0.insert(Origin { coordinator: from, id, expires_us });
                let request = KeyRequest { id, deadline_us, ..request.clone() };
                let message = Message::Merge { request, record: record.clone(), replaces: None };
                out.push(Effect::Send { to: owner, message });
            }
        }
    }
}
